//! Data of release afaddab: `ops upgrade`, and the parts of other commands that read such data.

mod arbiter_logs;
pub(crate) mod audit;
mod command;
mod key_conversion;
mod local_cluster;
mod region_data;
pub(crate) mod ticket_check;

pub use command::{UpgradeArgs, run};
