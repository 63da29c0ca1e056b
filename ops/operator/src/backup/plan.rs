//! `backup.json`: the settings of the daily backup, which `init` writes into the home.

use super::ProtectionGap;
use super::continuous::{BackupStore, write_recovery_file};
use super::limits::FOLDER_TIMEOUT;
use anyhow::{Context as _, Result};
use cluster::home::ClusterHome;
use cluster::secrets::write_if_changed;
use region_api::RegionName;
use serde::{Deserialize, Serialize};
use std::num::NonZeroU16;
use std::path::PathBuf;

pub(super) const PLAN_FILE: &str = "backup.json";

/// The settings of the daily backup.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct BackupPlan {
    /// Has one folder for each backup.
    pub folder: PathBuf,
    pub keep_days: NonZeroU16,
    /// Shell command that copies the folder in `$BACKUP` to another machine.
    pub copy_command: Option<String>,
    /// Regions whose databases the seller saves in another way.
    pub skip_regions: Vec<RegionName>,
    /// The region whose log the continuous backup archives: the one whose PostgreSQL is ours.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub archived_region: Option<RegionName>,
    /// What the installation's file lacks for real money. `None` without a live key.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub live_gaps: Option<Vec<ProtectionGap>>,
}

impl BackupPlan {
    /// `None` unless `init` has set up a daily backup in this home.
    pub fn read(home: &ClusterHome) -> Result<Option<Self>> {
        let file = home.path().join(PLAN_FILE);
        let read = || -> Result<Self> { Ok(serde_json::from_slice(&std::fs::read(&file)?)?) };
        file.exists().then(read).transpose().with_context(|| format!("reading {}", file.display()))
    }

    /// Reads from the folder, which may be a mount that hangs. `None` if it does not answer.
    pub(crate) async fn read_folder<T: Send + 'static>(&self, read: fn(&Self) -> T) -> Option<T> {
        // At most one thread hangs.
        static READER: tokio::sync::Mutex<()> = tokio::sync::Mutex::const_new(());
        let answer = async {
            let (turn, plan) = (READER.lock().await, self.clone());
            let (sender, answer) = tokio::sync::oneshot::channel();
            std::thread::spawn(move || drop((sender.send(read(&plan)), turn)));
            answer.await.ok()
        };
        tokio::time::timeout(FOLDER_TIMEOUT, answer).await.ok().flatten()
    }

    /// Stores the plan and the store of a continuous backup. Generates the key unless there is one.
    pub fn set_up(&self, home: &ClusterHome, store: Option<&BackupStore>) -> Result<()> {
        super::key::ensure(home)?;
        write_recovery_file(home, store)?;
        let text = serde_json::to_string_pretty(self)?;
        write_if_changed(&home.path().join(PLAN_FILE), &text).map(drop)
    }
}
