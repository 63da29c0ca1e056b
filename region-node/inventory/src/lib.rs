//! The tickets of a region until they are paid: stock, allocation, holds, and the exchange with
//! arbiters and other regions.

pub mod allocator;
pub mod catalog;
pub mod demand;
pub mod draws;
pub mod fencing;
pub mod holds;
pub mod limits;
pub mod more_time;
pub mod peers;
pub mod permits;
pub mod pictures;
pub mod presence;
pub mod quota;
pub mod seat_choice;
pub mod statement_list;
pub mod waiting_list;
