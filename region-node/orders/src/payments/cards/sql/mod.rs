//! Saved cards and their charges in the database.

pub(crate) mod charges;
pub(crate) mod saved_cards;
