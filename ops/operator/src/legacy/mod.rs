//! The parts of commands that read data of release afaddab.

pub(crate) mod audit;
pub(crate) mod ticket_check;
