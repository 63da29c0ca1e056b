//! The rules of a sale.

#![allow(clippy::unwrap_used, reason = "a test may panic")]

mod allocate;
mod gate;
mod invoices;
mod overload;
mod passes;
mod payment;
mod presence;
mod seats;
mod simulation;
mod tickets_elsewhere;
mod waiting;
mod waiting_list;
