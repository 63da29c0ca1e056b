//! `backup continuous`: the service that keeps the store current.
//!
//! The uploader reads the home anew in each round, so a changed login needs no restart. The watcher
//! never waits for the store: it writes the status, and keeps the log from filling the disk.

use super::database::{ArchiveState, ArchivedDatabase};
use super::recovery_file;
use super::status::{BackupCondition, ConditionHistory, ContinuousStatus, WORK_FOLDER};
use super::store::{OpenStore, POSTGRES, StoreListing};
use crate::backup::limits::{
    BACKUP_AGE_MAX, CHANGE_POLL, DELAY_TOLERATED, FAILURE_PAUSE, FREE_MIN_PERCENT, STATUS_INTERVAL,
    STORE_CHECK,
};
use crate::backup::writer::{BackupWriter, HomeVersion};
use crate::backup::{ARBITERS_FILE, BackupPlan, HOME_FILE, daily};
use crate::{CommandFailure, output};
use anyhow::{Context as _, Result, anyhow};
use arbiter_api::ClusterView;
use arbiter_api::audit::OperatorActionPage;
use cluster::ClusterFile;
use cluster::arbiter_client::ArbiterClient;
use cluster::home::ClusterHome;
use common::disks::DiskSpace;
use quota_protocol::Incarnation;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant, UNIX_EPOCH};
use tokio::sync::watch;
use tokio::task::JoinSet;

/// Runs until the process is ended.
pub(in crate::backup) async fn run(home: &ClusterHome) -> Result<()> {
    if !recovery_file::file(home).exists() {
        let problem = "this home has no continuous backup: add [backup.continuous] to the \
                       installation's file, and run `cargo ops init FILE`";
        return Err(CommandFailure::Usage(problem.to_owned()).into());
    }
    let work = Path::new(WORK_FOLDER);
    std::fs::create_dir_all(work).with_context(|| format!("creating {WORK_FOLDER}"))?;
    let lock = std::fs::File::create(work.join(".lock"))?;
    lock.try_lock().context("the continuous backup is running already")?;

    let mut uploader = Uploader::new(home, work);
    let (sender, progress) = watch::channel(uploader.progress.clone());
    let uploading = async {
        loop {
            let is_done = uploader.round().await;
            sender.send_replace(uploader.progress.clone());
            tokio::time::sleep(if is_done { CHANGE_POLL } else { FAILURE_PAUSE }).await;
        }
    };
    let home = home.clone();
    // A task of its own, because the uploader touches the store's folder, which may hang.
    let watching = tokio::spawn(async move {
        let (mut database, mut last) = (None, None);
        let mut history = ConditionHistory::after(ContinuousStatus::read_in(work));
        loop {
            let progress = progress.borrow().clone();
            let mut status = watch_log(&home, &mut database, &progress, FREE_MIN_PERCENT).await;
            status.condition = history.judge(status.condition, Instant::now());
            if let Err(error) = status.write_in(work) {
                output::note(format_args!("backup.status_not_written error={error:#}"));
            }
            if last.replace(status.condition.clone()).as_ref() != Some(&status.condition) {
                output::note(format_args!("backup.condition now={:?}", status.condition));
            }
            tokio::time::sleep(STATUS_INTERVAL).await;
        }
    });
    tokio::select! { never = uploading => never, panicked = watching => panicked? }
}

/// The uploader's results.
#[derive(Clone)]
pub(super) struct UploadProgress {
    pub(super) succeeded_at: Instant,
    /// Of the last round.
    pub(super) error: Option<String>,
    /// The store has everything that a restore needs.
    pub(super) is_complete: bool,
    is_on_own_disk: bool,
}

/// The position of the arbiters.
#[derive(Clone, Copy, PartialEq)]
struct ArbitersVersion {
    incarnation: Incarnation,
    /// Number of the last command of staff.
    action: u64,
    index: u64,
}

pub(super) struct Uploader<'a> {
    home: &'a ClusterHome,
    work: PathBuf,
    database: Option<ArchivedDatabase>,
    uploaded_home: Option<HomeVersion>,
    uploaded_arbiters: Option<ArbitersVersion>,
    /// `None` if the last round has failed.
    checked_at: Option<Instant>,
    /// The running full copy of the database. It ends with this value.
    copy: JoinSet<Result<()>>,
    /// When and why the last one has failed.
    copy_failure: Option<(Instant, String)>,
    pub(super) progress: UploadProgress,
}

impl<'a> Uploader<'a> {
    pub(super) fn new(home: &'a ClusterHome, work: &Path) -> Self {
        let succeeded_at = Instant::now();
        Self {
            home,
            work: work.to_owned(),
            database: None,
            uploaded_home: None,
            uploaded_arbiters: None,
            checked_at: None,
            copy: JoinSet::new(),
            copy_failure: None,
            progress: UploadProgress {
                succeeded_at,
                error: None,
                is_complete: false,
                is_on_own_disk: false,
            },
        }
    }

    /// Uploads what has changed. Returns whether all went well.
    pub(super) async fn round(&mut self) -> bool {
        let error = self.upload_changes().await.err().map(|error| format!("{error:#}"));
        if error.is_some() {
            self.checked_at = None;
        }
        let of_copy = self.copy_failure.as_ref().map(|(_, why)| why.clone());
        self.progress.error = error.clone().or(of_copy);
        if self.progress.error.is_none() {
            self.progress.succeeded_at = Instant::now();
        }
        error.is_none()
    }

    /// A part that fails does not cost the others.
    async fn upload_changes(&mut self) -> Result<()> {
        let state = read_state(self.home, &mut self.database).await;
        let known = state.as_ref().ok().and_then(Option::as_ref);
        // Until PostgreSQL has answered, this may be a restored machine with a stale home.
        let may_be_restored = state.is_err() && self.uploaded_home.is_none();
        if may_be_restored || known.is_some_and(ArchiveState::awaits_continuation) {
            self.progress.is_complete = false;
            return state.map(drop);
        }
        let cluster = ClusterFile::read(self.home)?;
        let (home, arbiters) = (HomeVersion::of(self.home)?, self.read_arbiters(&cluster).await);
        let by_staff = |version: ArbitersVersion| (version.incarnation, version.action);
        let is_due = self.take_finished_copy()
            || self.checked_at.is_none_or(|at| at.elapsed() > STORE_CHECK)
            || self.uploaded_home.as_ref() != Some(&home)
            || arbiters.as_ref().ok().map(|it| it.map(by_staff))
                != Some(self.uploaded_arbiters.map(by_staff))
            || known.is_some_and(|state| state.path().is_none());
        if !is_due {
            return state.map(drop);
        }

        let store = OpenStore::new(&recovery_file::file(self.home), &self.work)?;
        let listing = store.list().await?;
        let disk = |folder: &Path| folder.metadata().ok().map(|it| it.dev());
        self.progress.is_on_own_disk =
            store.folder().is_some_and(|it| disk(it) == disk(&self.work));
        // The database is last, so that a new path knows no later arbiters than the store.
        let of_home = self.upload_home(&store, &listing, home).await;
        let of_arbiters = async { self.upload_arbiters(&store, &listing, arbiters?).await }.await;
        let has_copy = match state? {
            Some(state) => self.archive(&store, &listing, &state).await?,
            None => true,
        };
        of_home.and(of_arbiters)?;
        (self.progress.is_complete, self.checked_at) = (has_copy, Some(Instant::now()));
        Ok(())
    }

    /// `None` without arbiters. Reads their actions, a large page, only if the log has grown.
    async fn read_arbiters(&self, cluster: &ClusterFile) -> Result<Option<ArbitersVersion>> {
        if cluster.arbiters.is_empty() {
            return Ok(None);
        }
        let arbiters = ArbiterClient::of(cluster)?.with_patience(Duration::ZERO);
        let ClusterView { incarnation, meta, .. } = arbiters.get("/v1/cluster").await?;
        let is_same =
            |it: &ArbitersVersion| (it.incarnation, it.index) == (incarnation, meta.index);
        if self.uploaded_arbiters.as_ref().is_some_and(is_same) {
            return Ok(self.uploaded_arbiters);
        }
        let page: OperatorActionPage = arbiters.get("/v1/operator-actions").await?;
        let action = page.actions.first().map_or(0, |last| last.number);
        Ok(Some(ArbitersVersion { incarnation, action, index: meta.index }))
    }

    async fn upload_home(
        &mut self,
        store: &OpenStore,
        listing: &StoreListing,
        version: HomeVersion,
    ) -> Result<()> {
        if self.uploaded_home.as_ref() != Some(&version) || listing.of(HOME_FILE).is_empty() {
            BackupWriter::OfHome(self.home).write_home(&self.work, self.home)?;
            store.upload(listing, &self.work.join(HOME_FILE)).await?;
            // The home may name another store now.
            (self.uploaded_home, self.uploaded_arbiters) = (Some(version), None);
        }
        Ok(())
    }

    async fn upload_arbiters(
        &mut self,
        store: &OpenStore,
        listing: &StoreListing,
        version: Option<ArbitersVersion>,
    ) -> Result<()> {
        let is_stored = self.uploaded_arbiters == version && !listing.of(ARBITERS_FILE).is_empty();
        if version.is_some() && !is_stored {
            let cluster = ClusterFile::read(self.home)?;
            BackupWriter::OfHome(self.home).write_arbiters(&self.work, &cluster).await?;
            store.upload(listing, &self.work.join(ARBITERS_FILE)).await?;
            self.uploaded_arbiters = version;
        }
        Ok(())
    }

    /// Keeps the database's path usable. Returns whether it has a full copy.
    async fn archive(
        &mut self,
        store: &OpenStore,
        listing: &StoreListing,
        state: &ArchiveState,
    ) -> Result<bool> {
        let plan = BackupPlan::read(self.home)?.context("the home has no backup.json")?;
        let database = self.database.as_ref().context("PostgreSQL is away")?;
        store.configure(&state.data, plan.keep_days.get())?;
        let age = |began_s: &u64| (UNIX_EPOCH + Duration::from_secs(*began_s)).elapsed();
        let mut usable = None;
        if let Some(path) = state.path_in(store, listing) {
            // pgBackRest adds no copy to a path that has one from the future of a wrong clock.
            let copies = store.contents(path).await?.copies;
            let ahead = copies.last().and_then(|last| age(last).err());
            let is_usable = ahead.is_none_or(|ahead| ahead.duration() < STORE_CHECK);
            usable = is_usable.then(|| (path.to_owned(), copies));
        }
        let (path, copies) = match usable {
            Some(usable) => usable,
            None => {
                self.copy.shutdown().await;
                (self.progress.is_complete, self.copy_failure) = (false, None);
                (database.begin_path(state, store, listing).await?, Vec::new())
            }
        };

        // A full copy follows each daily backup, and so does not fall into a sale.
        let of_daily = plan.read_folder(|plan| daily::newest_age(plan).ok().flatten()).await;
        let age_max = of_daily.flatten().unwrap_or(BACKUP_AGE_MAX).min(BACKUP_AGE_MAX);
        let is_due = copies.last().is_none_or(|last| age(last).unwrap_or_default() > age_max);
        if !is_due {
            self.copy_failure = None;
        }
        let may_begin = self.copy_failure.as_ref().is_none_or(|(at, _)| at.elapsed() > STORE_CHECK);
        if is_due && may_begin && self.copy.is_empty() {
            self.copy = database.start_copy(store, &path)?;
        }

        if copies.len() >= usize::from(plan.keep_days.get()) {
            for former in listing.of(POSTGRES).into_iter().filter(|other| *other < path.as_str()) {
                store.remove_path(former).await;
            }
        }
        Ok(!copies.is_empty())
    }

    /// Returns whether a copy has ended since the last call.
    fn take_finished_copy(&mut self) -> bool {
        let Some(result) = self.copy.try_join_next() else { return false };
        let error = result.map_err(|error| anyhow!(error)).flatten().err();
        self.copy_failure = error.map(|it| (Instant::now(), format!("copying PostgreSQL: {it:#}")));
        true
    }
}

/// `None` if the installation has no database of its own. Connects if necessary.
async fn read_state(
    home: &ClusterHome,
    database: &mut Option<ArchivedDatabase>,
) -> Result<Option<ArchiveState>> {
    let region = BackupPlan::read(home)?.and_then(|plan| plan.archived_region);
    let Some(region) = region else { return Ok(None) };
    let connected = match database.take() {
        Some(connected) => connected,
        None => ArchivedDatabase::connect(ClusterFile::read(home)?.region(Some(&region))?).await?,
    };
    let state = connected.state().await?;
    *database = Some(connected);
    Ok(Some(state))
}

/// Judges the backup, and gives up a waiting log when less than this share of its disk is free.
pub(super) async fn watch_log(
    home: &ClusterHome,
    database: &mut Option<ArchivedDatabase>,
    progress: &UploadProgress,
    free_min_percent: u8,
) -> ContinuousStatus {
    // The uploader reports a database that is away.
    let state = read_state(home, database).await.ok().flatten();
    let (waiting_bytes, waiting_s) =
        state.as_ref().map_or((0, 0), |it| (it.waiting_bytes, it.waiting_s));
    let is_upload_late = progress.succeeded_at.elapsed() > DELAY_TOLERATED;
    let is_log_late = waiting_s > DELAY_TOLERATED.as_secs();

    if let (Some(state), Some(database)) = (&state, database)
        && is_log_late
        && let Some(disk) = DiskSpace::measure(&state.data.join("pg_wal"))
        && disk.free_ratio * 100.0 < f64::from(free_min_percent)
    {
        let result = database.give_up_log().await;
        output::note(format_args!("backup.log_given_up bytes={waiting_bytes} result={result:?}"));
    }

    let condition = if state.as_ref().is_some_and(ArchiveState::awaits_continuation) {
        BackupCondition::AwaitsContinuation
    } else if is_upload_late || is_log_late {
        let unknown = match is_upload_late {
            true => "the store does not answer",
            false => "PostgreSQL cannot archive its log; its own log has the cause",
        };
        BackupCondition::Failing(progress.error.clone().unwrap_or_else(|| unknown.to_owned()))
    } else if progress.is_complete && state.is_none_or(|state| state.path().is_some()) {
        BackupCondition::Current
    } else {
        BackupCondition::Beginning
    };
    ContinuousStatus {
        condition,
        waiting_bytes,
        waiting_s,
        is_on_own_disk: progress.is_on_own_disk,
    }
}
