//! State of the regions: health, load, stock, drains, and the spillover between them.
//!
//! `region_health`, `spillover` and the `region_table` that combines them are pure: time is an
//! argument. `table_task` owns the table, starts the checks and publishes new snapshots.

mod drains;
mod load_report;
mod region_check;
mod region_health;
mod region_table;
mod spillover;
mod table_task;

pub use drains::{DrainFileError, Drains};
pub use load_report::{LoadReport, LoadReportError, StatusMeter};
pub(crate) use region_check::{http_client, read_bounded};
pub use region_health::{HealthState, HealthThresholds, RegionHealth};
pub use region_table::{RegionTable, RegionView};
pub use spillover::{RegionLoad, Spillover, SpilloverRules};
pub use table_task::{RegionTableError, RegionTableHandle, spawn_table_task};
