//! The form that creates, copies and edits a concert.
//!
//! The server keeps no unsaved form: the page carries the typed texts, and the definition from
//! which they began. That one also supplies all settings for which the form has no field.

mod confirmation;
mod draw_and_gate;
#[cfg(test)]
mod fold_tests;
mod following_dates;
mod form;
mod hall;
mod languages;
mod layout;
mod merge;
mod mistakes;
mod parts;
#[cfg(test)]
mod pass_tests;
mod passes;
mod reader;
mod row_reader;
mod sections;
mod series;
#[cfg(test)]
mod setting_tests;
mod submit;
#[cfg(test)]
mod tests;
mod train;
mod values;

pub(crate) use confirmation::gaps_before_publishing;
pub(crate) use submit::{save_copy, save_edit, save_new, show_copy, show_edit, show_new};
