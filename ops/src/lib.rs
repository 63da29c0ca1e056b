//! `cargo ops`: the dispatch of its commands, and the test runner.
//!
//! Those that `boxoffice` has too are in [`commands`], and the benches and drills in [`lab`].

pub mod cli;
pub mod test;
