//! `cargo ops`: the command line that starts, loads, measures and verifies Boxoffice clusters.
//!
//! Depends on the pure crates and on the servers' public interfaces, never on a server's
//! internals, so that what it verifies is verified from outside.
//!
//! This crate has the dispatch and the developers' commands. All other commands are in
//! [`operator`].

pub mod bench;
pub mod cli;
pub mod docker;
pub mod drill;
pub mod full_cluster;
pub mod package;
pub mod simulate;
pub mod test;
pub mod test_sale;
