//! Intervals and limits of the backups.

use std::time::Duration;

/// Greatest age of the newest daily backup: a day, with room for summer time and a slow copy.
pub const BACKUP_AGE_MAX: Duration = Duration::from_hours(30);
/// PostgreSQL's `archive_timeout`: half of the minute that a lost machine may cost.
pub(super) const LOG_SWITCH_S: u64 = 30;
/// Pause between two looks for changes. It leaves most of ten seconds for their upload.
pub(super) const CHANGE_POLL: Duration = Duration::from_secs(2);
/// Pause after a failed round. Each attempt starts programs.
pub(super) const FAILURE_PAUSE: Duration = Duration::from_secs(5);
/// Interval for the check of the store, and for uploads of what the arbiters change by themselves.
/// Their state can have tens of megabytes.
pub(super) const STORE_CHECK: Duration = Duration::from_mins(1);
/// Time for which uploads may fail or wait before that is a finding. A store may restart.
pub(super) const DELAY_TOLERATED: Duration = Duration::from_secs(45);
/// Time for which a path may lack its first full copy before that is a finding.
pub(super) const FIRST_COPY_TOLERATED: Duration = Duration::from_mins(10);
/// Time for a look at the folder of the daily backups. `status` waits for it.
pub(super) const FOLDER_TIMEOUT: Duration = Duration::from_secs(3);
/// Interval at which the service writes its status.
pub(super) const STATUS_INTERVAL: Duration = Duration::from_secs(5);
/// Age of the status from which the service counts as stopped. It may wait for the lock of `init`.
pub(super) const STATUS_AGE_MAX: Duration = Duration::from_mins(1);
/// Time for one request to the store. A mounted folder can hang without end.
pub(super) const STORE_TIMEOUT: Duration = Duration::from_mins(2);
/// Time for a question to PostgreSQL on this machine.
pub(super) const DATABASE_TIMEOUT: Duration = Duration::from_secs(10);
/// Time to copy, restore or remove a whole database, as for the daily backup.
pub(super) const COPY_TIMEOUT: Duration = Duration::from_hours(6);
/// Uploads of the home, and of the arbiters, that stay. An earlier one replaces an interrupted one.
pub(super) const UPLOADS_KEPT: usize = 10;
/// The waiting log is given up when less of its disk is free, because a full disk stops the sale.
/// A large disk counts as 100 GiB. The note about the disk comes earlier.
pub(super) const FREE_MIN_PERCENT: u8 = 5;
