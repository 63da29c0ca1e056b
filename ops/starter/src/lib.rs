//! `up` and `down` for a cluster on this machine, with its demo, sandbox and mail viewer.
//!
//! A first `cargo ops up` builds this crate and the servers, so it holds only what `up` needs.

pub mod build_profile;
pub mod cargo;
pub mod cli;
pub mod concert;
pub mod down;
pub mod local_schema;
pub mod mail_viewer;
pub mod sandbox;
pub mod server_programs;
pub mod up;
