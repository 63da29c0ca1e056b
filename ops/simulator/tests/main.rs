//! Simulated clusters: faults, skewed and seated sales, the size of the log, and the command line.

#![allow(clippy::unwrap_used, reason = "a test may panic")]

mod command;
mod gates;
mod leaving_crowd;
mod log_sizes;
mod passes;
mod seat_choice;
mod seated_sales;
mod seeds;
mod skewed_sales;
