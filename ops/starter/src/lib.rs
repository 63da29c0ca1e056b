//! `up` and `down` for a cluster on this machine, with its demo, sandbox and mail viewer.
//!
//! A first `cargo ops up` builds this crate and the servers, so it holds only what `up` needs. The
//! crate `operator` has the other commands.

pub mod build_profile;
pub mod cargo;
pub mod cli;
pub mod clock;
pub mod concert;
mod context;
pub mod down;
mod failure;
pub mod living_regions;
pub mod local_schema;
pub mod mail_viewer;
pub mod output;
pub mod packages;
pub mod sandbox;
pub mod seat_maps;
pub mod server_programs;
pub mod up;

pub use context::CommandContext;
pub use failure::CommandFailure;
