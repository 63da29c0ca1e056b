//! Guests' tokens of release afaddab, and the files of its conversion.

pub(crate) mod guests;
pub(crate) mod key_files;
