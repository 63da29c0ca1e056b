//! Requests and settings of release afaddab.

pub(crate) mod guests;
pub(crate) mod key_files;
