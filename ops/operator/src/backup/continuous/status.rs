//! The file in which the service tells `status` and `doctor` how far the store is behind.

use crate::backup::limits::{FIRST_COPY_TOLERATED, LOG_SWITCH_S, STATUS_AGE_MAX};
use anyhow::Result;
use serde::{Deserialize, Serialize};
use std::path::Path;
use std::time::Instant;

/// Has the status, and pgBackRest's configuration.
pub(super) const WORK_FOLDER: &str = "/var/lib/boxoffice-continuous-backup";
const STATUS_FILE: &str = "status.json";

/// The state of the continuous backup.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum BackupCondition {
    /// A restore would have all but the last seconds.
    Current,
    /// The first uploads, or the first full copy of this database, have not ended.
    Beginning,
    /// The database is restored, so nothing is uploaded until `region continue`.
    AwaitsContinuation,
    /// With the cause.
    Failing(String),
    /// The service has not written its status lately.
    Stopped,
}

/// Makes a failure of a beginning that follows a failure, or that does not end.
pub(super) struct ConditionHistory {
    was_failing: bool,
    beginning_since: Option<Instant>,
}

impl ConditionHistory {
    /// Goes on from the status of the service's last run.
    pub(super) fn after(last: Option<ContinuousStatus>) -> Self {
        let was_failing =
            last.is_some_and(|it| matches!(it.condition, BackupCondition::Failing(_)));
        Self { was_failing, beginning_since: None }
    }

    pub(super) fn judge(
        &mut self,
        mut condition: BackupCondition,
        now: Instant,
    ) -> BackupCondition {
        let is_beginning = condition == BackupCondition::Beginning;
        self.beginning_since = is_beginning.then(|| self.beginning_since.unwrap_or(now));
        if let Some(since) = self.beginning_since
            && (self.was_failing || now - since > FIRST_COPY_TOLERATED)
        {
            condition = BackupCondition::Failing("no full copy yet".to_owned());
        }
        self.was_failing = matches!(condition, BackupCondition::Failing(_));
        condition
    }
}

/// What the service has last seen.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct ContinuousStatus {
    pub condition: BackupCondition,
    /// The finished segments of the log that are not archived yet, and the age of the oldest.
    pub waiting_bytes: u64,
    pub waiting_s: u64,
    /// The store is a folder on the disk of this machine.
    pub is_on_own_disk: bool,
}

impl ContinuousStatus {
    /// `None` if the service has never run on this machine.
    pub fn read() -> Option<Self> {
        Self::read_in(Path::new(WORK_FOLDER))
    }

    /// The most that a loss of the machine would cost now, if the backup is current.
    pub fn loss_max_s(&self) -> u64 {
        LOG_SWITCH_S + self.waiting_s
    }

    pub(super) fn read_in(work: &Path) -> Option<Self> {
        let file = work.join(STATUS_FILE);
        let age = file.metadata().ok()?.modified().ok()?.elapsed().unwrap_or_default();
        let mut status: Self = serde_json::from_slice(&std::fs::read(file).ok()?).ok()?;
        if age > STATUS_AGE_MAX {
            status.condition = BackupCondition::Stopped;
        }
        Some(status)
    }

    /// Not synced: it is written every few seconds, to the disk of the databases.
    pub(super) fn write_in(&self, work: &Path) -> Result<()> {
        let new = work.join(STATUS_FILE).with_extension("new");
        std::fs::write(&new, serde_json::to_vec(self)?)?;
        Ok(std::fs::rename(new, work.join(STATUS_FILE))?)
    }
}

#[cfg(test)]
mod tests {
    use super::BackupCondition::{Beginning, Current, Failing};
    use super::*;
    use std::time::Duration;

    #[test]
    fn a_missing_full_copy_fails_after_ten_minutes_and_at_once_after_a_failure() {
        let (mut history, start) = (ConditionHistory::after(None), Instant::now());
        let no_copy = || Failing("no full copy yet".to_owned());
        for (at_s, seen, expected) in [
            (0, Beginning, Beginning),
            (600, Beginning, Beginning),
            (601, Beginning, no_copy()),
            (602, Current, Current),
            (603, Beginning, Beginning),
            (604, Failing("refused".to_owned()), Failing("refused".to_owned())),
            (605, Beginning, no_copy()),
            (606, Beginning, no_copy()),
            (607, Current, Current),
        ] {
            assert_eq!(history.judge(seen, start + Duration::from_secs(at_s)), expected, "{at_s}");
        }
    }
}
