//! Data of release afaddab: `ops upgrade`, and the parts of other commands that read such data.

pub(crate) mod audit;
pub(crate) mod ticket_check;
