//! `ops seats …`: imports seat maps, shows them, and moves seats between the tiers of a concert.
//!
//! The readers `pretix` and `table` list the rows of a file. `hall` divides those into blocks and
//! ranks them, and `access` adds the wheelchair spaces. All four are pure.

mod access;
mod columns;
mod command;
mod hall;
mod import;
mod labels;
mod limits;
mod moves;
mod numbers;
mod pretix;
mod recall;
mod selection;
mod show;
mod table;
#[cfg(test)]
mod tests;

pub use command::{SeatsArgs, run};
