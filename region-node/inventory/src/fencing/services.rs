//! Services shared by all tasks that move tickets: the database, the queue, the rollback guard and
//! the arbiter lease.
//!
//! Invariant: no task works on a concert whose database is older than the commit sequence noted
//! outside it. A task that finds such a database halts the concert durably before it does anything
//! else.

use super::rollback_guard::{RollbackGuard, RollbackGuardError};
use super::{generations, restore_search};
use crate::peers::buyer_limits::BuyerLimits;
use arbiter_api::vitals::SettingFinding;
use common::http::Refusal;
use foldhash::HashMap;
use futures::future::BoxFuture;
use futures::{StreamExt as _, stream};
use parking_lot::RwLock;
use queue::{ConcertQueue, Queue, QueueError};
use region_api::{ConcertName, RegionName};
use std::path::PathBuf;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;
use store::concerts::concert_lock::{self, FencingSource, FencingToken};
use store::concerts::{self, ConcertRow, settlement};
use store::db::{Db, DbError, ReadColumns as _, query, to_i64};
use store::holder::arbiter_lease::ArbiterLease;
use store::payment_pace::PaymentPace;
use store::storage_checks::DatabaseFindings;
use tokio::sync::Notify;

/// One per node; shared by the allocator, the recycler, the sales rollup, the outbox, payments and
/// the admin API.
#[derive(Debug)]
pub struct RegionServices {
    /// The region's database.
    pub db: Db,
    pub queue: Queue,
    pub region: RegionName,
    /// Concerts that passed [`RegionServices::check_not_rolled_back`], by concert id.
    concerts: RwLock<HashMap<i32, VerifiedConcert>>,
    rollback_guard: RollbackGuard,
    /// How often [`RegionServices::check_not_rolled_back`] has found an older database.
    rollbacks_found: AtomicU64,
    /// That number plus [`Db::connects`] when the database last had all noted commits.
    complete_at: AtomicU64,
    /// Cached state of the region's registration with the arbiters.
    pub arbiter_lease: Arc<ArbiterLease>,
    /// Result of the latest check of the database's settings.
    pub database_findings: Arc<DatabaseFindings>,
    /// Asks the other regions about buyers; empty in a region without others.
    pub buyer_limits: OnceLock<Arc<BuyerLimits>>,
    /// How fast payments may open.
    pub payment_pace: PaymentPace,
    /// Notified when tickets were returned, so that an allocator without stock looks again at once.
    pub stock_returned: Notify,
    /// Notified when this node has archived a concert, so that its deletion begins.
    pub concert_archived: Notify,
    /// Serialises generation changes on this node, because each holds a pooled connection while it
    /// waits for the advisory lock.
    pub(crate) generation_changes: tokio::sync::Mutex<()>,
}

#[derive(Debug, Clone)]
struct VerifiedConcert {
    name: ConcertName,
    queue: ConcertQueue,
    checked_at_connect: u64,
}

/// Commits that a crash can leave unnoted outside the database: notes are written some 20 times a
/// second. A region must sell after a crash, also without arbiters.
const COMMITS_NOT_NOTED_MAX: u64 = 100;

/// Concerts whose commit sequences are written at once, so that they share fsyncs.
const GUARD_WRITES_AT_ONCE: usize = 16;

/// Why a task cannot work on a concert.
#[derive(Debug, thiserror::Error)]
pub enum RegionServicesError {
    /// See [`DbError`].
    #[error(transparent)]
    Db(#[from] DbError),
    /// See [`QueueError`].
    #[error(transparent)]
    Queue(#[from] QueueError),
    /// The state folder cannot be read or written.
    #[error(transparent)]
    RollbackGuard(#[from] RollbackGuardError),
    /// Only under arbiters, right after a start: the commit sequence in the database is much higher
    /// than the noted one. Only the arbiters can tell whether it is the current database.
    #[error(
        "the database is at commit sequence {found}, but this node knows only {noted_seq}: waiting \
         for the arbiters to confirm that it is the current database"
    )]
    AwaitingArbiters {
        /// Commit sequence in the database.
        found: u64,
        /// Highest commit sequence noted outside the database.
        noted_seq: u64,
    },
    /// The database lacks a concert for which this region has opened a payment.
    #[error(
        "the database lacks {0}, which this region has sold: bring the newer database back. If \
         it is lost, create the concert again and run `boxoffice region continue`, or without \
         arbiters `boxoffice region accept-books`"
    )]
    ConcertLost(ConcertName),
}

impl RegionServicesError {
    /// Whether a later attempt may succeed without an operator.
    pub fn is_transient(&self) -> bool {
        match self {
            Self::Db(error) => error.is_transient(),
            Self::Queue(error) => {
                matches!(error, QueueError::Unavailable(_) | QueueError::Unknown(_))
            }
            Self::RollbackGuard(_) | Self::AwaitingArbiters { .. } => true,
            Self::ConcertLost(_) => false,
        }
    }

    /// Whether the primary database is away, or no longer the primary.
    pub(crate) fn is_primary_lost(&self) -> bool {
        let Self::Db(error) = self else { return false };
        (error.is_server_unreachable() && !error.is_busy()) || error.is_read_only()
    }
}

impl FencingSource for RegionServices {
    fn fencing_token(&self, concert_id: i32) -> FencingToken {
        FencingToken {
            commit_seq: self.rollback_guard.highest(concert_id),
            epoch: self.arbiter_lease.epoch(),
        }
    }

    fn check_may_sell(&self) -> Result<(), DbError> {
        if self.has_unsafe_setting() { Err(DbError::UnsafeSetting) } else { Ok(()) }
    }
}

impl RegionServices {
    /// Creates the services of a standalone region. The rollback guard writes to `books/` in
    /// `state_dir`.
    pub fn new(
        db: Db,
        queue: Queue,
        region: RegionName,
        state_dir: PathBuf,
    ) -> Result<Arc<Self>, RollbackGuardError> {
        Self::with_arbiter_lease(Arc::new(ArbiterLease::standalone()), db, queue, region, state_dir)
    }

    /// Creates the services of a region that may be under arbiters.
    pub fn with_arbiter_lease(
        arbiter_lease: Arc<ArbiterLease>,
        db: Db,
        queue: Queue,
        region: RegionName,
        state_dir: PathBuf,
    ) -> Result<Arc<Self>, RollbackGuardError> {
        let rollback_guard = RollbackGuard::open(state_dir.join("books"))?;
        let concerts = RwLock::default();
        Ok(Arc::new(Self {
            db,
            queue,
            region,
            concerts,
            rollback_guard,
            rollbacks_found: AtomicU64::new(0),
            complete_at: AtomicU64::new(0),
            arbiter_lease,
            database_findings: Arc::default(),
            buyer_limits: OnceLock::new(),
            payment_pace: PaymentPace::default(),
            stock_returned: Notify::new(),
            concert_archived: Notify::new(),
            generation_changes: tokio::sync::Mutex::default(),
        }))
    }

    /// Findings about PostgreSQL and Redis, the gravest first.
    pub fn setting_findings(&self) -> Vec<SettingFinding> {
        let mut findings = [self.database_findings.all(), self.queue.setting_findings()].concat();
        findings.extend(self.db.clock().finding());
        findings.sort();
        findings.dedup();
        findings
    }

    /// Whether one of these findings stops sales.
    pub fn has_unsafe_setting(&self) -> bool {
        self.database_stops_sales() || self.queue.has_unsafe_setting()
    }

    /// The same without the settings of Redis. Takes no lock.
    pub fn database_stops_sales(&self) -> bool {
        self.database_findings.stops_sales() || self.db.clock().is_wrong()
    }

    /// Whether the arbiters and the settings let the allocator make holds.
    pub fn may_allocate(&self) -> bool {
        self.arbiter_lease.may_hold() && !self.has_unsafe_setting()
    }

    /// Notes the commit sequence of a committed transaction. Cheap: the rollback guard's task
    /// writes it to disk and Redis.
    pub fn note_commit_seq(&self, concert_id: i32, commit_seq: u64) {
        self.rollback_guard.note(concert_id, commit_seq);
    }

    /// The highest commit sequence of a concert noted in Redis, on disk or in memory.
    async fn noted_seq(&self, concert: &ConcertRow) -> Result<u64, RegionServicesError> {
        let in_redis = self.queue.noted_commit_seq(concert.queue()).await?.unwrap_or(0);
        let in_file = self.rollback_guard.read(&concert.concert)?;
        Ok(in_redis.max(in_file).max(self.rollback_guard.highest(concert.concert_id)))
    }

    /// Checks that the database is not older than the commit sequences noted in Redis and in the
    /// state folder, and halts the concert if it is. Cheap unless the pool has opened a new
    /// connection since the last check, because only then the server can be another one.
    pub fn check_not_rolled_back<'a>(
        &'a self,
        concert: &'a ConcertRow,
    ) -> BoxFuture<'a, Result<(), RegionServicesError>> {
        Box::pin(async move {
            let connects = self.db.connects();
            let verified = self
                .concerts
                .read()
                .get(&concert.concert_id)
                .is_some_and(|k| k.checked_at_connect == connects);
            if verified {
                return Ok(());
            }
            let noted_seq = self.noted_seq(concert).await?;
            let (found, halted) = concert_lock::read(&self.db, concert.concert_id).await?;
            if found < noted_seq && !common::fail_points::is_switched_off("fencing.rollback_guard")
            {
                // Stops this node's transactions at once. The halt may have to wait for a standby.
                self.rollback_guard.note(concert.concert_id, noted_seq);
                self.rollbacks_found.fetch_add(1, Ordering::Release);
                let error = DbError::DatabaseRolledBack {
                    concert_id: concert.concert_id,
                    found,
                    noted_seq,
                };
                if halted.is_none() {
                    self.halt_if_rolled_back(&concert.concert, &error).await?;
                    tracing::error!(
                        concert = %concert.concert, found, noted_seq,
                        "concert.halted_older_database"
                    );
                }
                return Err(error.into());
            }
            let first = !self.concerts.read().contains_key(&concert.concert_id);
            let is_far_ahead = found > noted_seq.saturating_add(COMMITS_NOT_NOTED_MAX);
            if first && is_far_ahead && !self.arbiter_lease.contacted_since_start() {
                return Err(RegionServicesError::AwaitingArbiters { found, noted_seq });
            }
            self.rollback_guard.note(concert.concert_id, noted_seq);
            let verified = VerifiedConcert {
                name: concert.concert.clone(),
                queue: concert.queue(),
                checked_at_connect: connects,
            };
            self.concerts.write().insert(concert.concert_id, verified);
            Ok(())
        })
    }

    /// Like [`Self::check_not_rolled_back`], for a concert that may be newer than the database.
    /// A missing concert is an error also at a node that has never worked on it.
    pub async fn check_not_rolled_back_by_name(
        &self,
        concert: &ConcertName,
    ) -> Result<(), RegionServicesError> {
        if let Some(row) = concerts::load(&self.db, concert).await? {
            return self.check_not_rolled_back(&row).await;
        }
        let is_archived =
            !settlement::find_archived(&self.db, &[concert.as_str()]).await?.is_empty();
        if is_archived {
            return Ok(());
        }
        Err(RegionServicesError::ConcertLost(concert.clone()))
    }

    /// Fails if the database lacks commits that this node has seen: of one concert, or with `None`
    /// of any. For answers about tickets, so it needs neither Redis nor the arbiters. Makes a query
    /// only after the pool has opened a new connection, or while commits are missing.
    pub async fn check_has_all_commits(&self, of: Option<&ConcertName>) -> Result<(), DbError> {
        const BEHIND: &str = "
            SELECT noted.concert_id, noted.seq, l.commit_seq,
                   (SELECT concert FROM concert c WHERE c.concert_id = noted.concert_id) AS concert
            FROM unnest($1::int[], $2::bigint[]) noted (concert_id, seq) CROSS JOIN LATERAL (
                SELECT commit_seq FROM concert_lock l WHERE l.concert_id = noted.concert_id LIMIT 1
            ) l WHERE l.commit_seq < noted.seq";
        let changes = || self.db.connects() + self.rollbacks_found.load(Ordering::Acquire);
        let changes_before = changes();
        // After an outage, this is the connection that reaches the other server first.
        let client = self.db.client().await?;
        if self.complete_at.load(Ordering::Relaxed) == changes()
            || common::fail_points::is_switched_off("fencing.rollback_guard")
        {
            return Ok(());
        }

        let noted = self.rollback_guard.all_highest().into_iter();
        let (ids, seqs): (Vec<i32>, Vec<i64>) = noted.map(|(id, seq)| (id, to_i64(seq))).unzip();
        let mut behind = query(&client, BEHIND, &[&ids, &seqs]).await?;
        if behind.is_empty() {
            self.complete_at.store(changes_before, Ordering::Relaxed);
        }

        behind.retain(|row| of.is_none_or(|of| of.as_str() == row.get::<_, &str>("concert")));
        let Some(row) = behind.first() else { return Ok(()) };
        let (found, noted_seq) = (row.number("commit_seq"), row.number("seq"));
        Err(DbError::DatabaseRolledBack { concert_id: row.get("concert_id"), found, noted_seq })
    }

    /// Halts a concert if `error` says that its database is an older copy.
    pub async fn halt_if_rolled_back(
        &self,
        concert: &ConcertName,
        error: &DbError,
    ) -> Result<(), DbError> {
        match error {
            DbError::DatabaseRolledBack { concert_id, found, noted_seq } => {
                concert_lock::halt_unless_accepted(
                    &self.db,
                    *concert_id,
                    *noted_seq,
                    &rollback_instructions(concert, *found, *noted_seq),
                )
                .await
            }
            _ => Ok(()),
        }
    }

    /// An operator accepts the database as it is. Its commit sequence is raised above every noted
    /// one, and the concert is no longer halted. Buyers whose decisions the database lacks can
    /// reclaim their places, and a search for the payments of the lost time begins.
    /// Returns the new commit sequence.
    pub async fn accept_database(
        &self,
        concert: &ConcertRow,
        operator: &str,
    ) -> Result<u64, RegionServicesError> {
        let noted_seq = self.noted_seq(concert).await?;
        if !common::fail_points::is_switched_off("fencing.restore_repair") {
            generations::replace_after_rollback(self, concert).await?;
            restore_search::begin(&self.db).await?;
        }
        let (concert_id, commit_seq) =
            concert_lock::accept(&self.db, &concert.concert, noted_seq, operator).await?;
        self.note_commit_seq(concert_id, commit_seq);
        tracing::warn!(
            concert = %concert.concert, commit_seq, operator, "concert.database_accepted"
        );
        Ok(commit_seq)
    }

    /// Writes newly noted commit sequences to the state folder and to Redis. Returns the number of
    /// concerts written. A concert that fails is written again later, and does not keep the others
    /// from being written.
    pub async fn write_rollback_guard(&self) -> Result<usize, RegionServicesError> {
        let unwritten = self.rollback_guard.take_unwritten();
        let mut result = Ok(unwritten.len());
        let write = |(concert_id, commit_seq)| async move {
            let written = self.write_commit_seq(concert_id, commit_seq).await;
            written.inspect_err(|_| self.rollback_guard.mark_unwritten(concert_id))
        };
        let mut writes = stream::iter(unwritten).map(write).buffer_unordered(GUARD_WRITES_AT_ONCE);
        while let Some(written) = writes.next().await {
            if let Err(error) = written {
                result = Err(error);
            }
        }
        result
    }

    /// Names of the concerts that have a commit sequence in the state folder.
    pub(crate) fn concerts_in_guard(&self) -> Result<Vec<String>, RollbackGuardError> {
        self.rollback_guard.concerts()
    }

    async fn write_commit_seq(
        &self,
        concert_id: i32,
        commit_seq: u64,
    ) -> Result<(), RegionServicesError> {
        let verified = self.concerts.read().get(&concert_id).cloned();
        let (name, queue) = match verified {
            Some(verified) => (verified.name, verified.queue),
            // Grants and refunds also move tickets of concerts that no task here has worked on.
            None => match concerts::load_these(&self.db.urgent(), &[concert_id]).await?.pop() {
                Some(row) => (row.concert.clone(), row.queue()),
                None => return Ok(()),
            },
        };
        let written = self.rollback_guard.write(&name, commit_seq).await;
        let noted = self.queue.note_commit_seq(queue, commit_seq).await;
        written?;
        Ok(noted?)
    }

    /// Removes what this node has of a concert whose rows are deleted.
    pub async fn forget_concert(
        &self,
        concert_id: i32,
        concert: &ConcertName,
    ) -> Result<(), RollbackGuardError> {
        self.concerts.write().remove(&concert_id);
        self.queue.forget_concert(concert_id);
        self.rollback_guard.remove(concert_id, concert).await
    }

    /// Waits until a commit sequence was noted.
    pub(crate) async fn guard_changed(&self) {
        self.rollback_guard.changed().await;
    }
}

fn rollback_instructions(concert: &ConcertName, found: u64, noted_seq: u64) -> String {
    format!(
        "the database of {concert} is an older copy (a restore, a snapshot or an outdated \
         standby): it is at commit sequence {found}, but {noted_seq} was noted outside it. No \
         tickets are held until this is resolved. Bring the newer database back. If it is lost \
         for good and can never commit again, continue with this one: `boxoffice region \
         continue`, or without arbiters `boxoffice region accept-books`"
    )
}

/// Pause after `failures` failures in a row: 50 ms, doubling up to 5 s.
pub(crate) fn backoff(failures: u32) -> Duration {
    Duration::from_millis(50u64 << failures.min(7)).min(Duration::from_secs(5))
}

impl From<RegionServicesError> for Refusal {
    fn from(error: RegionServicesError) -> Self {
        match error {
            RegionServicesError::Db(error) => error.into(),
            RegionServicesError::Queue(error) => error.into(),
            RegionServicesError::AwaitingArbiters { .. } => {
                Self::unavailable("the region is waiting for its arbiters", error)
            }
            RegionServicesError::ConcertLost(_) => {
                Self::unavailable("the database is an older copy", error)
            }
            RegionServicesError::RollbackGuard(error) => {
                Self::unavailable("the node's state folder cannot be used", error)
            }
        }
    }
}
