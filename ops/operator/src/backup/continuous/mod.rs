//! The continuous backup: PostgreSQL's log, the arbiters' state and the home in a store elsewhere.
//!
//! pgBackRest archives the log, and rclone moves the other files, which `age` has encrypted. The
//! `service` steers both, and writes a `status`. The `recovery_file` alone opens the `store`.

mod database;
mod folder_archive;
mod recovery_file;
mod replay;
mod service;
mod status;
mod store;
#[cfg(test)]
mod tests;

pub use folder_archive::archive_into_folder;
pub use recovery_file::{BackupStore, BucketLogin};
pub(super) use recovery_file::{file as recovery_file, write as write_recovery_file};
pub(super) use replay::restore_database;
pub(super) use service::run;
pub use status::{BackupCondition, ContinuousStatus};
pub(super) use store::OpenStore;
