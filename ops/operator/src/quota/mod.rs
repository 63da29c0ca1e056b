//! `ops quota …`: shows where a concert's tickets are, and moves them manually.
//!
//! The arbiters check every command, so no command can cause a ticket to be sold twice.

mod command;
mod flow;
pub mod show;
mod watch;

pub use command::{QuotaArgs, run};
