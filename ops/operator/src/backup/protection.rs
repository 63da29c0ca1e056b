//! What an installation with a live key needs to survive a lost disk, and to report faults.

use super::{BackupPlan, key};
use arbiter_api::advice::{BACKUP_CONFIRM_KEY, INIT};
use arbiter_api::findings::urgent;
use arbiter_api::overview::ConsoleAlarm;
use cluster::home::ClusterHome;
use region_api::RegionName;
use serde::{Deserialize, Serialize};
use std::fmt;

/// Something that the installation's file lacks. Its text says what to write there.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ProtectionGap {
    /// The continuous backup could save the installation's own database, and has no store away.
    Store,
    /// No copy of the home and the arbiters' state leaves the machine.
    HomeCopy,
    /// No copy of a database that the continuous backup cannot reach leaves its machine.
    DatabaseCopy(RegionName),
    /// Urgent findings reach nobody.
    AlertReceiver,
}

impl fmt::Display for ProtectionGap {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Store => formatter.write_str(
                "give [backup.continuous] a `store` on another machine, in a bucket or a mount",
            ),
            Self::HomeCopy => formatter.write_str(
                "set `backup.copy_command`, so that keys and concerts leave this machine",
            ),
            Self::DatabaseCopy(region) => write!(
                formatter,
                "copy the database of {region} away with `backup.copy_command` (one of yours needs \
                 `postgres.superuser_password_file`), or name {region} in `backup.skip_regions` if \
                 its provider makes the backups"
            ),
            Self::AlertReceiver => {
                formatter.write_str("set `alerts.webhook_url` or `alerts.mail_to`")
            }
        }
    }
}

impl ProtectionGap {
    /// The steps that close all these gaps.
    pub fn steps(gaps: &[Self]) -> String {
        Vec::from_iter(gaps.iter().map(ToString::to_string)).join("; ")
    }
}

impl BackupPlan {
    /// The step that is left while only this machine can open the backups.
    pub fn key_step(home: &ClusterHome) -> Option<String> {
        let file = key::file_to_keep(home);
        let step = format!("store {} elsewhere, and run `{BACKUP_CONFIRM_KEY}`", file.display());
        (!key::is_confirmed(home)).then_some(step)
    }

    /// `None` without a live key, and if nothing is missing. The sale goes on in any case.
    pub fn protection_finding(&self, home: &ClusterHome) -> Option<ConsoleAlarm> {
        let gaps = self.live_gaps.as_deref()?;
        let (next_step, command) = match gaps {
            [] => {
                Self::key_step(home)?;
                let file = key::file_to_keep(home);
                (format!("Store {} elsewhere. Then:", file.display()), BACKUP_CONFIRM_KEY)
            }
            _ => {
                (format!("In the installation's file, {}. Then:", ProtectionGap::steps(gaps)), INIT)
            }
        };
        let heading = "Paid orders are not protected".to_owned();
        let meaning = "Buyers pay real money, but a lost disk would destroy their orders, or a \
                       fault would reach nobody.";
        Some(urgent(heading, meaning, &next_step, command.to_owned()))
    }
}
