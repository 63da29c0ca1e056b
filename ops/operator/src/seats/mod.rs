//! `ops seats …`: imports seat maps, shows them, and moves seats between the tiers of a concert.
//! The readers of files are in the crate `table-files`.

mod command;
mod house;
mod import;
mod limits;
mod list;
mod moves;
mod name;
mod selection;
mod show;
#[cfg(test)]
mod tests;

pub(crate) use command::fetch_seated_concert;
pub use command::{SeatsArgs, run};
pub(crate) use moves::send_move;
pub(crate) use selection::SeatSelection;
