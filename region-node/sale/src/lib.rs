//! The rules of a sale: who gets tickets, who is rejected, and what a payment leads to.
//!
//! Pure functions: no I/O, no clock, no randomness. Times and counts are arguments, so that every
//! rule can be tested without a server.

pub mod allocate;
mod deprecated;
pub mod early_rejection;
mod free_runs;
pub mod gate;
pub mod invoices;
pub mod limits;
pub mod overload;
#[doc(hidden)]
pub mod pass_demand;
#[doc(hidden)]
pub mod passes;
pub mod payment;
pub mod presence;
pub mod prices;
pub mod reservation_state;
#[doc(hidden)]
pub mod seat_choice;
pub mod tax;
mod tickets_by_tier;
pub mod tickets_elsewhere;
pub mod waiting;
#[doc(hidden)]
pub mod waiting_list;
