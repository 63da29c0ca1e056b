//! The replication state of a region's PostgreSQL, as nodes and operators' commands share it.

/// Setting of the server that is `on` while an operator lets the region sell without its standby.
pub const STANDBY_RELEASED_SETTING: &str = "boxoffice.standby_released";
