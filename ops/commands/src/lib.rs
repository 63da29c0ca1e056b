//! The commands that `boxoffice` and `cargo ops` share: those of [`operator`], and those of a
//! trial on this machine.
//!
//! `load` and `upgrade` are here, because they need the load generator and the local servers.

mod cli;
pub mod legacy;
mod load_command;

pub use cli::SharedCommand;
