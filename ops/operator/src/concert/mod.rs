//! `ops concert …`: creates, shows, pauses, closes and reopens concerts. `command` has the
//! arguments and the short subcommands. The longer ones have modules of their own: those declared
//! here, [`crate::excess_orders`] and [`crate::settlement`].
//!
//! With arbiters, a concert exists in every region, and commands return when all reachable regions
//! have applied the change. A standalone region has its own concerts and their whole quota.

pub mod cancellation;
mod catalogue_fields;
mod catalogue_flags;
mod catalogue_parsers;
#[cfg(test)]
mod catalogue_tests;
pub mod change;
mod command;
mod create;
mod dates;
mod demand;
mod differences;
mod drafts;
mod draw_flags;
pub(crate) mod export;
mod gate_flags;
pub mod import;
pub mod import_file;
mod limits;
pub mod list;
mod messages;
mod pass_fields;
mod pass_flags;
#[cfg(test)]
mod pass_tests;
pub(crate) mod picture_upload;
mod queue_end;
mod revenue;
mod review;
mod seat_fields;
#[cfg(test)]
mod seat_tests;
mod series_flag;
#[cfg(test)]
mod setting_tests;
mod show;
mod translation_flag;
mod typed_tiers;
mod value_parsers;
mod waiting_list;
mod warnings;

pub(crate) use cluster::concert::save;
pub use command::{ConcertArgs, run};
