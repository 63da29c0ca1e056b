//! Reference model of a sale.
//!
//! The server changes reservations and ticket counters in SQL. [`lifecycle`] says which changes are
//! allowed and [`ledger`] which numbers must add up; tests compare the database with both.

pub mod ledger;
pub mod lifecycle;
