//! Reads a hall from a file.
//!
//! The readers `pretix` and `table` list the rows of a file. `spacing` or `numbering` divides
//! those into blocks, `sale_order` ranks them, and `access` adds the wheelchair spaces.

mod access;
mod columns;
mod doubts;
mod first_rules;
mod hall;
#[cfg(test)]
mod hall_tests;
mod import;
mod labels;
mod limits;
mod numbering;
mod numbers;
pub mod picture;
mod pretix;
mod sale_order;
pub mod seat_names;
pub mod selection;
mod spacing;
mod stage;
mod table;
#[cfg(test)]
mod tests;

pub use columns::{ColumnChoice, parse_column};
pub use hall::{FilePoint, ListedHall};
pub use import::{ImportRules, ImportedHall, add_spaces, list_hall, map_hall, parse_point};
pub use limits::MISTAKES_MAX;
