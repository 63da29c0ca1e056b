//! `ops seats …`: imports seat maps, shows them, and moves seats between the tiers of a concert.
//! The readers of files are in the crate `table-files`.

mod command;
mod import;
mod limits;
mod list;
mod moves;
mod recall;
mod selection;
mod show;
#[cfg(test)]
mod tests;

pub use command::{SeatsArgs, run};
