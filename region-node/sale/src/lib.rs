//! The rules of a sale: who gets tickets, who is rejected, and what a payment leads to.
//!
//! Pure functions: no I/O, no clock, no randomness. Times and counts are arguments, so that every
//! rule can be tested without a server.

pub mod allocate;
pub mod early_rejection;
mod free_runs;
pub mod gate;
pub mod invoices;
pub mod limits;
pub mod overload;
pub mod pass_demand;
pub mod passes;
pub mod payment;
pub mod presence;
pub mod prices;
pub mod reservation_state;
pub mod seat_choice;
pub mod tax;
mod tickets_by_tier;
pub mod tickets_elsewhere;
pub mod waiting;
pub mod waiting_list;
