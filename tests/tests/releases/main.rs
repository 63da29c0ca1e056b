//! Tests that the interfaces and the data of all releases still work.

#![allow(clippy::unwrap_used, reason = "a test may panic")]

mod data;
mod intended_breaks;
mod interfaces;
mod release;
