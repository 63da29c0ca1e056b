//! `backup daily`: makes the backup of an installation, copies it away, and removes old ones.
//!
//! The folders are the only record: each has its time as its name. The newest complete backups are
//! never removed, nor is anything with another name.

use super::continuous::{OpenStore, recovery_file};
use super::plan::{BackupPlan, PLAN_FILE};
use super::writer::{self, BackupWriter};
use super::{key, report_to_console};
use crate::{CommandFailure, living_regions, output};
use anyhow::{Context as _, Result, ensure};
use cluster::home::ClusterHome;
use cluster::{ClusterFile, RegionAccess};
use region_api::RegionName;
use std::fs::{DirBuilder, File};
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;
use time::format_description::BorrowedFormatItem;
use time::macros::format_description;
use time::{OffsetDateTime, PrimitiveDateTime};

/// Without colons, which `scp` and `rsync` take for the end of a host's name.
const NAME_FORMAT: &[BorrowedFormatItem<'_>] =
    format_description!("[year]-[month]-[day]T[hour][minute][second]Z");
/// Appears in a backup when the plan's command has copied it.
const COPIED_FILE: &str = "copied";
/// Beside the backups, with the error of the last run if that has failed.
const FAILURE_FILE: &str = ".failure";

/// The folder of one daily backup.
#[derive(Debug)]
pub struct StoredBackup {
    pub folder: PathBuf,
    pub age: Duration,
    pub is_complete: bool,
    pub is_copied: bool,
}

/// The facts that `doctor` judges.
#[derive(Debug)]
pub struct BackupSurvey {
    /// Whether the databases of each region in the plan can be copied now.
    pub regions: Vec<(RegionName, Result<()>)>,
    /// Whether `age` accepts the key.
    pub encryption: Result<()>,
    /// The newest first.
    pub stored: Vec<StoredBackup>,
    /// Time since the plan was last changed.
    pub plan_age: Duration,
    pub key_file: PathBuf,
    pub is_key_confirmed: bool,
    /// Whether the recovery file opens the store. `None` without a continuous backup.
    pub store: Option<Result<()>>,
}

impl BackupSurvey {
    /// Changes nothing.
    pub async fn take(
        home: &ClusterHome,
        cluster: &ClusterFile,
        plan: &BackupPlan,
    ) -> Result<Self> {
        let mut regions = Vec::new();
        for region in planned_regions(cluster, plan).await {
            regions.push((region.region.clone(), writer::probe_region(region).await));
        }
        let download = async {
            let work = tempfile::tempdir()?;
            OpenStore::new(&recovery_file(home), work.path())?.download(work.path()).await
        };
        let store = if recovery_file(home).exists() { Some(download.await) } else { None };
        let planned_at = home.path().join(PLAN_FILE).metadata()?.modified()?;
        let stored = plan.read_folder(|plan| list(&plan.folder, OffsetDateTime::now_utc())).await;
        let stored = stored.with_context(|| format!("{} does not answer", plan.folder.display()));
        Ok(Self {
            regions,
            encryption: writer::probe_key(&key::file(home)),
            stored: stored??,
            plan_age: planned_at.elapsed().unwrap_or_default(),
            key_file: key::file_to_keep(home),
            store,
            is_key_confirmed: key::is_confirmed(home),
        })
    }
}

/// Returns the folder of the new backup.
pub(super) async fn run(home: &ClusterHome) -> Result<PathBuf> {
    let unplanned = "this home has no daily backup: run `cargo ops init FILE`, or use \
                     `cargo ops backup create`";
    let plan = BackupPlan::read(home)?.ok_or(CommandFailure::Usage(unplanned.to_owned()))?;
    let created = DirBuilder::new().recursive(true).mode(0o700).create(&plan.folder);
    created.with_context(|| format!("creating {}", plan.folder.display()))?;
    let lock = File::create(plan.folder.join(".lock"))?;
    lock.try_lock().context("another backup is running")?;

    let (made, failure) = (make(home, &plan).await, plan.folder.join(FAILURE_FILE));
    // On a full disk the record may be empty or missing. The backups' age then shows the failure.
    let _ = match &made {
        Ok(_) => std::fs::remove_file(failure),
        Err(error) => std::fs::write(failure, format!("{error:#}")),
    };
    made
}

/// The error of the last run, if that has failed.
pub(super) fn last_failure(plan: &BackupPlan) -> Option<String> {
    std::fs::read_to_string(plan.folder.join(FAILURE_FILE)).ok()
}

/// The age of the newest complete backup.
pub(super) fn newest_age(plan: &BackupPlan) -> Result<Option<Duration>> {
    let stored = list(&plan.folder, OffsetDateTime::now_utc())?;
    Ok(stored.into_iter().find(|backup| backup.is_complete).map(|backup| backup.age))
}

async fn make(home: &ClusterHome, plan: &BackupPlan) -> Result<PathBuf> {
    let (cluster, now) = (ClusterFile::read(home)?, OffsetDateTime::now_utc());
    prune(plan, now)?;
    require_space(&plan.folder, now)?;

    let folder = plan.folder.join(now.format(NAME_FORMAT)?);
    let regions = planned_regions(&cluster, plan).await;
    let written = BackupWriter::OfHome(home).write(&folder, &cluster, &regions).await?;
    let copied =
        plan.copy_command.as_ref().map_or(Ok(()), |command| copy(command, &written.folder));
    if let Err(error) = &copied {
        output::note(format_args!("  ✗ {error:#}"));
    }
    written.require_complete()?;
    report_to_console(&cluster, "The daily backup").await;
    ensure!(copied.is_ok(), "{} is complete, but only on this machine", folder.display());
    Ok(folder)
}

async fn planned_regions<'a>(cluster: &'a ClusterFile, plan: &BackupPlan) -> Vec<&'a RegionAccess> {
    let mut regions = living_regions::fetch(cluster).await;
    regions.retain(|region| !plan.skip_regions.contains(&region.region));
    regions
}

pub(super) fn copy(command: &str, backup: &Path) -> Result<()> {
    let mut shell = Command::new("sh");
    shell.args(["-ec", command]).env("BACKUP", backup).stdout(std::io::stderr());
    let status = shell.status().context("running backup.copy_command")?;
    ensure!(status.success(), "backup.copy_command failed ({status})");
    Ok(std::fs::write(backup.join(COPIED_FILE), "")?)
}

/// The backups in a folder, the newest first. Leaves out those from the future of a wrong clock,
/// which would hide that no backup is made any more.
fn list(folder: &Path, now: OffsetDateTime) -> Result<Vec<StoredBackup>> {
    let describe = |folder: PathBuf| {
        let name = folder.file_stem()?.to_str()?;
        let made_at = PrimitiveDateTime::parse(name, NAME_FORMAT).ok()?.assume_utc();
        let is_complete = match folder.extension().and_then(|it| it.to_str()) {
            None => true,
            Some(ending) if ending == "partial" || ending.starts_with("incomplete-") => false,
            Some(_) => return None,
        };
        let age = Duration::try_from(now - made_at).ok()?;
        let is_copied = folder.join(COPIED_FILE).exists();
        folder.is_dir().then_some(StoredBackup { folder, age, is_complete, is_copied })
    };
    let mut stored: Vec<StoredBackup> = Vec::new();
    if folder.exists() {
        let entries = std::fs::read_dir(folder);
        for entry in entries.with_context(|| format!("reading {}", folder.display()))? {
            stored.extend(describe(entry?.path()));
        }
    }
    stored.sort_by_key(|backup| backup.age);
    Ok(stored)
}

fn prune(plan: &BackupPlan, now: OffsetDateTime) -> Result<()> {
    let kept_for = Duration::from_secs(u64::from(plan.keep_days.get()) * 86_400);
    let mut complete = 0_usize;
    for StoredBackup { folder, age, is_complete, .. } in list(&plan.folder, now)? {
        complete += usize::from(is_complete);
        // By age alone, a long pause or a jump of the clock would remove all backups.
        let is_needed = is_complete && complete <= usize::from(plan.keep_days.get());
        if age > kept_for && !is_needed {
            let removed = std::fs::remove_dir_all(&folder);
            removed.with_context(|| format!("removing {}", folder.display()))?;
        }
    }
    Ok(())
}

/// The databases may be on the same disk, and stop when it is full.
fn require_space(folder: &Path, now: OffsetDateTime) -> Result<()> {
    let mut needed_bytes = 0_u64;
    for backup in list(folder, now)? {
        let sizes = std::fs::read_dir(backup.folder)?.map(|file| Ok(file?.metadata()?.len()));
        needed_bytes = needed_bytes.max(2 * sizes.sum::<Result<u64>>()?);
    }
    let disk = nix::sys::statvfs::statvfs(folder)?;
    let free_bytes = u128::from(disk.blocks_available()) * u128::from(disk.fragment_size());
    ensure!(
        free_bytes >= u128::from(needed_bytes),
        "{} needs {} MiB free, twice its largest backup: free space, or lower backup.keep_days",
        folder.display(),
        needed_bytes >> 20
    );
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn old_backups_go_but_never_the_newest_complete_ones_or_other_folders() {
        let folder = tempfile::tempdir().unwrap();
        let plan = json!({ "folder": folder.path(), "keep_days": 2, "skip_regions": [] });
        let cases = [
            ("2031-01-01T030000Z", true),
            ("2030-01-29T030000Z.incomplete-1", true),
            ("2030-01-20T030000Z.incomplete-1", false),
            ("2030-01-19T030000Z.partial", false),
            ("2030-01-18T030000Z", true),
            ("2030-01-17T030000Z", true),
            ("2030-01-16T030000Z", false),
            ("2030-01-16T030000Z.keep", true),
            ("before-the-upgrade", true),
        ];
        for (name, _) in cases {
            std::fs::create_dir(folder.path().join(name)).unwrap();
        }
        let now = time::macros::datetime!(2030-01-30 03:00 UTC);
        prune(&serde_json::from_value(plan).unwrap(), now).unwrap();
        assert_eq!(cases.map(|(name, _)| (name, folder.path().join(name).exists())), cases);
    }

    #[tokio::test]
    async fn a_region_that_cannot_be_copied_costs_no_other_part_and_a_failed_copy_is_an_error() {
        let folder = tempfile::tempdir().unwrap();
        let home = ClusterHome::new(Some(folder.path().join("state"))).unwrap();
        home.create().unwrap();
        let west =
            json!({ "region": "west", "public": "", "admin": "", "operator_token_file": "token" });
        std::fs::write(home.cluster_file(), json!({ "regions": [west] }).to_string()).unwrap();

        for (name, skipped, command, error, expected) in [
            ("a", vec![], "test -s $BACKUP/home.tar.age", "`postgres`", (false, true)),
            ("b", vec!["west"], "false", "only on this machine", (true, false)),
        ] {
            let backups = folder.path().join(name);
            let plan = json!({
                "folder": backups, "keep_days": 7, "skip_regions": skipped, "copy_command": command,
            });
            let plan = serde_json::from_value::<BackupPlan>(plan).unwrap();
            plan.set_up(&home, None).unwrap();
            let found = format!("{:#}", run(&home).await.unwrap_err());
            assert!(found.contains(error), "{found}");
            assert!(crate::backup::of_daily(&plan).unwrap().meaning.contains(error));
            let stored = list(&backups, OffsetDateTime::now_utc()).unwrap();
            assert_eq!((stored[0].is_complete, stored[0].is_copied), expected);
        }
    }
}
