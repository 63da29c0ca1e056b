//! Tests that need several crates or real servers, each subject in its own module.
//!
//! The tests of whole clusters are another program, because they run one after another.

#![allow(clippy::unwrap_used, reason = "a test may panic")]

mod containers;
mod draw_files;
mod edge;
mod gate_proxies;
mod packages;
mod programs;
mod region;
mod sale;
mod short_variables;
mod trial;
