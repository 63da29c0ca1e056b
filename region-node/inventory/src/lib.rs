//! The tickets of a region until they are paid: stock, allocation, holds, and the exchange with
//! arbiters and other regions.

pub mod allocator;
pub mod catalog;
#[doc(hidden)]
pub mod demand;
pub mod draws;
pub mod fencing;
pub mod holds;
pub mod limits;
pub mod more_time;
pub mod peers;
#[doc(hidden)]
pub mod permits;
#[doc(hidden)]
pub mod pictures;
pub mod presence;
pub mod quota;
#[doc(hidden)]
pub mod seat_choice;
pub mod statement_list;
#[doc(hidden)]
pub mod waiting_list;
