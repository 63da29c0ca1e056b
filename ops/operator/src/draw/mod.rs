//! `ops draw …`: shows, watches and exports draws, and verifies their public files.
//!
//! Buyers and journalists use these commands too. `verify` reads only files, and `show`, `watch`
//! and `export` need only a shop's URL.

mod beacon;
mod command;
mod demand;
mod export;
mod limits;
mod saved_seals;
mod show;
mod skip;
mod source;
mod text_file;
mod verify;
mod watch;

pub use command::{DrawArgs, run};
