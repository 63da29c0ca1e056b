//! `cargo ops`: the dispatch of its commands, and the test runner.
//!
//! The operators' commands are in [`operator`], and the benches and drills in [`lab`].

pub mod cli;
pub mod test;
