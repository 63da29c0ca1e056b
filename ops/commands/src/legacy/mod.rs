//! `ops upgrade`: converts the data of release afaddab.

mod arbiter_logs;
mod command;
mod key_conversion;
mod local_cluster;
mod region_data;

pub use command::{UpgradeArgs, run};
