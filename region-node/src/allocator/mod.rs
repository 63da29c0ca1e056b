//! The allocator decides the requests in the queues, in batches of up to [`BATCH_MAX`], one SQL
//! transaction per batch.
//!
//! One allocator per region is active: the one whose connection holds an advisory lock. The
//! advisory lock only avoids duplicate work. Two active allocators are safe, because each
//! transaction moves the cursors by compare-and-set under the concert lock.
//!
//! While one batch is written, the next one is read from Redis and its buyers are looked up in SQL,
//! and decided entries are trimmed from Redis.
//!
//! Only active concerts cost work: those that buyers joined in the last minute, and those with
//! undecided entries. The others have their turn now and then, see [`housekeeping_pass`].
//!
//! While an operator has paused a sale, its queue is neither read nor decided, and nobody in it is
//! rejected. The pause raises the version of the concert's definition, which each transaction
//! compares, so at most the one that is running then still writes its batch. Housekeeping sees the
//! end of the pause within a second.
//!
//! A region with others first asks them about the buyers of a batch, see [`buyer_check`].
//!
//! Invariant: no decision exists only in memory. After any error the allocator starts again from
//! the state in SQL.

mod buyer_check;
pub(crate) mod decide;
pub(crate) mod housekeeping;
mod housekeeping_pass;
pub(crate) mod merged_queue;
mod prepared_batch;
mod transaction;

use crate::db::allocate::{AllocatorConnection, CursorMove};
use crate::db::concerts::ConcertRow;
use crate::db::waitlist::HAS_STOCK_AND_WAITLIST;
use crate::db::{DbError, buyer_limits, db_fail_point};
use crate::fencing::services::{RegionServices, RegionServicesError, backoff};
use crate::limits;
use buyer_check::{BusyBuyers, BuyerCheck, ServableRequests, check_buyers, end_check};
use foldhash::HashMap;
use merged_queue::MergedQueue;
use metrics::{counter, gauge, histogram};
use prepared_batch::PreparedBatch;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};
use tokio::sync::Notify;
use tokio_util::sync::CancellationToken;
use transaction::{BatchInput, BatchResult, WaitlistLimit, run_transaction};

/// Requests per batch. Each batch takes the concert lock once.
pub const BATCH_MAX: usize = 2_000;
/// Pause between batches that were not full.
pub const BATCH_WAIT: Duration = Duration::from_millis(50);
/// Full batches that are trimmed from Redis together, because each trim costs an fsync there.
const TRIM_EVERY: usize = 8;
/// How often a standby allocator tries to take the advisory lock.
const LOCK_RETRY_INTERVAL: Duration = Duration::from_secs(1);
/// An allocator transaction older than this is stuck: the server's limits for statements and idle
/// transactions are shorter.
const STUCK_AFTER: Duration = Duration::from_secs(60);
/// Key of the advisory lock that the active allocator holds (an arbitrary number).
pub const ALLOCATOR_LOCK: i64 = 0x626f_786f_6666_0002;

/// Whether this node's allocator is active; shared with the status pages.
#[derive(Debug, Default)]
pub struct AllocatorState {
    active: AtomicBool,
}

impl AllocatorState {
    /// Whether this node holds the advisory lock.
    pub fn is_active(&self) -> bool {
        self.active.load(Ordering::Relaxed)
    }
}

/// Runs until shutdown. Takes the advisory lock, decides batches, and reconnects after every
/// failure.
pub async fn run(
    services: Arc<RegionServices>,
    state: Arc<AllocatorState>,
    shutdown: CancellationToken,
) {
    let mut failures = 0;
    while !shutdown.is_cancelled() {
        let result = tokio::select! {
            result = lead(&services, &state) => result,
            () = shutdown.cancelled() => break,
        };
        state.active.store(false, Ordering::Relaxed);
        gauge!("boxoffice_allocator_active").set(0.0);
        let pause = match result {
            Ok(()) => {
                failures = 0;
                LOCK_RETRY_INTERVAL
            }
            Err(error) => {
                failures += 1;
                counter!("boxoffice_allocator_failures_total").increment(1);
                tracing::warn!(%error, failures, "allocator.restarting");
                backoff(failures)
            }
        };
        tokio::select! {
            () = tokio::time::sleep(pause) => {}
            () = shutdown.cancelled() => break,
        }
    }
    state.active.store(false, Ordering::Relaxed);
}

/// Takes the advisory lock and decides batches until an error occurs. Returns `Ok` if another node
/// holds the lock.
async fn lead(
    services: &RegionServices,
    state: &AllocatorState,
) -> Result<(), RegionServicesError> {
    let dedicated = services.db.dedicated("region-node allocator").await?;
    let locked =
        dedicated.client.query_one("SELECT pg_try_advisory_lock($1)", &[&ALLOCATOR_LOCK]).await;
    if !locked.map_err(DbError::from)?.get::<_, bool>(0) {
        terminate_stuck_allocator(&dedicated.client, STUCK_AFTER).await?;
        return Ok(());
    }
    buyer_limits::withdraw_of_earlier_allocator(&services.db).await?;
    let connection = AllocatorConnection::prepare(&services.db, dedicated).await?;
    let is_standalone = services.arbiter_lease.is_standalone();
    services.payment_pace.resume(&services.db, is_standalone).await?;
    let mut active = Allocator::new(services, connection);
    state.active.store(true, Ordering::Relaxed);
    gauge!("boxoffice_allocator_active").set(1.0);
    loop {
        active.round().await?;
    }
}

/// Terminates the connection that holds the advisory lock if its transaction is older than `after`.
/// Returns whether one was terminated.
///
/// The server ends long statements and idle transactions by itself, but not a `COPY` whose client
/// stopped sending: that one would keep the concert locked for ever.
pub async fn terminate_stuck_allocator(
    client: &tokio_postgres::Client,
    after: Duration,
) -> Result<bool, DbError> {
    let query = "SELECT count(pg_terminate_backend(a.pid)) FROM pg_stat_activity a
                 JOIN pg_locks l ON l.pid = a.pid AND l.database = a.datid
                 WHERE a.datname = current_database() AND l.locktype = 'advisory' AND l.granted
                     AND l.objsubid = 1
                     AND (l.classid::bigint << 32) | l.objid::bigint = $1
                     AND a.xact_start < clock_timestamp() - $2 * interval '1 ms'";
    let ended: i64 =
        client.query_one(query, &[&ALLOCATOR_LOCK, &(after.as_millis() as f64)]).await?.get(0);
    if ended > 0 {
        tracing::warn!("allocator.stuck_connection_terminated");
    }
    Ok(ended > 0)
}

/// The active allocator of a region. After an error, drop it and create a new one.
pub struct Allocator<'a> {
    services: &'a RegionServices,
    connection: AllocatorConnection,
    concerts: HashMap<i32, AllocatedConcert>,
    waitlist_max: u64,
    busy_buyers: BusyBuyers,
    /// When the next housekeeping pass is due, and how many there were.
    housekeeping_at: Instant,
    passes: u32,
}

/// State of one concert in the allocator's memory.
struct AllocatedConcert {
    concert: ConcertRow,
    merged_queue: MergedQueue,
    /// The next batch, already taken from `merged_queue`.
    next: Option<PreparedBatch>,
    /// No tickets are available: nothing is decided, the cursors stay.
    no_stock: bool,
    /// The arbiters already know that buyers here wait for tickets that this region does not have.
    notified_arbiters: bool,
    /// The last batch was full: decide the next one without a pause.
    more_to_do: bool,
    /// Entries on the waitlist: counted by housekeeping, plus those added since.
    waitlist: u64,
    /// Cursors that are decided in SQL and not yet trimmed in Redis.
    to_trim: Vec<CursorMove>,
    untrimmed_batches: usize,
    /// Halted, or not yet verified. Only housekeeping looks at it again.
    paused: bool,
    /// Housekeeping found no undecided entry, and no buyer has joined since.
    quiet: bool,
}

impl AllocatedConcert {
    /// Takes the cursors that have to be trimmed now.
    fn take_trims(&mut self) -> Vec<CursorMove> {
        self.untrimmed_batches = 0;
        std::mem::take(&mut self.to_trim)
    }

    /// Remembers the cursors that a batch moved, for the next trim.
    fn note_cursors(&mut self, cursors: Vec<CursorMove>) {
        self.untrimmed_batches += 1;
        let of = |cursor: &CursorMove| (cursor.shard, cursor.generation);
        self.to_trim.retain(|earlier| cursors.iter().all(|cursor| of(cursor) != of(earlier)));
        self.to_trim.extend(cursors);
    }

    /// Whether every entry that was read is decided.
    fn is_idle(&self) -> bool {
        self.next.is_none() && self.merged_queue.is_empty()
    }

    /// A concert that is left alone until the next housekeeping pass.
    fn paused(concert: ConcertRow) -> Self {
        let merged_queue = MergedQueue::new(concert.queue(), &[]);
        Self {
            concert,
            merged_queue,
            next: None,
            no_stock: true,
            notified_arbiters: false,
            more_to_do: false,
            waitlist: 0,
            to_trim: vec![],
            untrimmed_batches: 0,
            paused: true,
            quiet: false,
        }
    }

    /// Whether a quiet concert is still as the last pass found it. Every transaction that moves
    /// tickets raises the commit sequence.
    fn is_unchanged(&self, row: &ConcertRow) -> bool {
        let known = &self.concert;
        self.quiet
            && (known.version, known.commit_seq) == (row.version, row.commit_seq)
            && known.halted == row.halted
    }
}

impl<'a> Allocator<'a> {
    fn new(services: &'a RegionServices, connection: AllocatorConnection) -> Self {
        Self {
            services,
            connection,
            concerts: HashMap::default(),
            waitlist_max: limits::WAITLIST_MAX,
            busy_buyers: BusyBuyers::default(),
            housekeeping_at: Instant::now(),
            passes: 0,
        }
    }

    /// Creates an allocator without taking the advisory lock: for benchmarks, and for tests that
    /// run two at once.
    pub async fn without_lock(services: &'a RegionServices) -> Result<Self, RegionServicesError> {
        Ok(Self::new(services, AllocatorConnection::connect(&services.db).await?))
    }

    /// Replaces the waitlist limit, [`limits::WAITLIST_MAX`].
    #[must_use]
    pub fn with_waitlist_max(self, waitlist_max: u64) -> Self {
        Self { waitlist_max, ..self }
    }

    /// Decides one batch of every active concert, then pauses unless one of them has more to
    /// decide.
    pub async fn round(&mut self) -> Result<(), RegionServicesError> {
        let began = Instant::now();
        if self.housekeeping_at <= began {
            self.services.payment_pace.follow_limits(&self.services.db).await?;
            self.run_housekeeping().await?;
        }
        for id in self.services.queue.active_concerts().await? {
            match self.concerts.get_mut(&id) {
                Some(state) => state.quiet = false,
                // A new concert.
                None => self.housekeeping_at = began,
            }
        }
        let mut more_to_do = false;
        let active = self.concerts.iter().filter(|(_, state)| !state.quiet);
        let ids: Vec<i32> = active.map(|(id, _)| *id).collect();
        for id in ids {
            let Some(mut state) = self.concerts.remove(&id) else { continue };
            // On an error the concert's state is dropped and read again from SQL.
            self.decide_batch(&mut state).await?;
            more_to_do |= state.more_to_do;
            self.concerts.insert(id, state);
        }
        if !more_to_do {
            let rest = BATCH_WAIT.saturating_sub(began.elapsed()).max(Duration::from_millis(1));
            tokio::select! {
                () = tokio::time::sleep(rest) => {}
                () = self.services.stock_returned.notified() => {}
            }
        }
        Ok(())
    }

    /// Decides one batch of a concert, if it has open requests and available tickets.
    async fn decide_batch(
        &mut self,
        state: &mut AllocatedConcert,
    ) -> Result<(), RegionServicesError> {
        state.more_to_do = false;
        let closed = state.concert.closed_at_ms.is_some();
        let waits = state.paused || state.concert.sale_paused;
        if waits || closed || !self.services.arbiter_lease.may_hold() {
            return Ok(());
        }
        let had_no_stock = state.no_stock;
        let id = state.concert.concert_id;
        if state.is_idle() {
            state.merged_queue.refill(&self.services.queue).await?;
        }
        let (stock, waitlist) = if state.no_stock || state.is_idle() {
            self.check_stock_and_waitlist(id).await?
        } else {
            (true, true)
        };
        if !stock {
            state.no_stock = true;
            trim_all(self.services, state).await?;
            self.notify_arbiters(state, waitlist || !state.is_idle());
            return Ok(());
        }
        let mut batch = state
            .next
            .take()
            .unwrap_or_else(|| PreparedBatch::of(state.merged_queue.take(BATCH_MAX)));
        if batch.taken.is_empty() && !waitlist {
            if had_no_stock {
                // Tickets were returned and no request here needs them; another region may.
                state.no_stock = false;
                self.services.arbiter_lease.request_report();
            }
            trim_all(self.services, state).await?;
            return state.merged_queue.refill(&self.services.queue).await.map_err(Into::into);
        }
        let check = self.check_batch(state, &mut batch).await?;
        let PreparedBatch { taken, requests, prefetched } = batch;
        let full = taken.len() >= BATCH_MAX / 2;
        let prefetched = prefetched.as_ref();
        let input = BatchInput { check: &check, requests: &requests, prefetched };
        let written = self.write_batch(state, input, full).await;
        end_check(self.services, &check).await;
        let (batch, mut next) = written?;
        state.note_cursors(batch.cursors);
        if let (Some(prefetched), Some(commit_seq)) =
            (next.as_mut().and_then(|next| next.prefetched.as_mut()), batch.exact_commit_seq)
        {
            prefetched.note_own_batch(commit_seq, batch.rows);
        }
        if batch.undecided > 0 {
            // Undecided entries go back in front of those that were read after them.
            state.merged_queue.put_back(next.take().map_or_else(Vec::new, |next| next.taken));
            let decided = requests.len() - batch.undecided;
            state.merged_queue.put_back(taken.into_iter().skip(decided).collect());
        }
        state.next = next;
        state.waitlist += batch.waitlisted as u64;
        state.no_stock = batch.no_stock;
        if batch.no_stock || batch.waitlisted == 0 {
            state.notified_arbiters = false;
        }
        self.notify_arbiters(state, batch.waitlisted > 0 || (batch.no_stock && !state.is_idle()));
        state.more_to_do = (full || batch.decided >= BATCH_MAX / 2) && !batch.no_stock;
        if batch.definition_changed {
            self.housekeeping_at = Instant::now();
            state.more_to_do = true;
        }
        Ok(())
    }

    /// Asks the other regions about the buyers who may get tickets next. Leaves the rest of the
    /// batch in the queue.
    async fn check_batch(
        &mut self,
        state: &mut AllocatedConcert,
        batch: &mut PreparedBatch,
    ) -> Result<BuyerCheck, RegionServicesError> {
        let Some(buyer_limits) = self.services.buyer_limits.get() else {
            return Ok(BuyerCheck::default());
        };
        let id = state.concert.concert_id;
        let (available, waitlist) = self.connection.preview(id, BATCH_MAX as i64).await?;
        let servable =
            ServableRequests::find(&available, &waitlist, &batch.requests, &self.busy_buyers);
        let decided_now = servable.queued;
        let busy = &mut self.busy_buyers;
        let check =
            check_buyers(self.services, buyer_limits, busy, &state.concert, &servable).await?;
        batch.requests.truncate(decided_now);
        state.merged_queue.put_back(batch.taken.split_off(decided_now));
        Ok(check)
    }

    /// Writes one batch. Meanwhile prepares the next one and trims decided entries from Redis.
    async fn write_batch(
        &self,
        state: &mut AllocatedConcert,
        input: BatchInput<'_>,
        full: bool,
    ) -> Result<(BatchResult, Option<PreparedBatch>), RegionServicesError> {
        let began = Instant::now();
        let trims =
            if full && state.untrimmed_batches < TRIM_EVERY { vec![] } else { state.take_trims() };
        let (services, connection) = (self.services, &self.connection);
        let (concert, merged_queue) = (&state.concert, &mut state.merged_queue);
        let limit = WaitlistLimit { waitlist: state.waitlist, extra_max: self.waitlist_max };
        // The next batch is prepared only once this one has nothing but rows left to write: before
        // that, both would compete for the processor while the concert lock is held.
        let writing = Notify::new();
        let transaction = async {
            let done = run_transaction(services, connection, concert, input, limit, &writing).await;
            if done.is_err() {
                // Rolls back at once to free the concert lock. The result is ignored: a broken
                // connection rolls back by itself.
                let _ = connection.roll_back().await;
            }
            writing.notify_one();
            done
        };
        let meanwhile = async {
            writing.notified().await;
            tokio::join!(
                PreparedBatch::read(services, connection, concert.concert_id, merged_queue),
                trim(services, concert, trims)
            )
        };
        let (done, (next, trimmed)) = tokio::join!(transaction, meanwhile);
        let batch = match done {
            Ok(batch) => batch,
            Err(error) => {
                services.halt_if_rolled_back(&concert.concert, &error).await?;
                return Err(error.into());
            }
        };
        let next = next?;
        trimmed?;
        histogram!("boxoffice_allocator_batch_duration_seconds").record(began.elapsed());
        counter!("boxoffice_allocator_decided_total").increment(batch.decided as u64);
        Ok((batch, next))
    }

    /// Notifies the arbiters once when buyers wait for tickets that this region does not have.
    fn notify_arbiters(&self, state: &mut AllocatedConcert, buyers_wait: bool) {
        if buyers_wait && !state.notified_arbiters {
            self.services.arbiter_lease.request_report();
        }
        state.notified_arbiters = buyers_wait;
    }

    /// Returns whether tickets are available and whether the waitlist has entries.
    async fn check_stock_and_waitlist(
        &self,
        concert_id: i32,
    ) -> Result<(bool, bool), RegionServicesError> {
        let row = self.services.db.query_one(HAS_STOCK_AND_WAITLIST.sql, &[&concert_id]).await?;
        Ok((row.get("has_stock"), row.get("has_waitlist")))
    }
}

/// Trims everything that is decided in SQL and still in Redis.
async fn trim_all(
    services: &RegionServices,
    state: &mut AllocatedConcert,
) -> Result<(), RegionServicesError> {
    let trims = state.take_trims();
    trim(services, &state.concert, trims).await
}

/// Removes decided entries from Redis.
async fn trim(
    services: &RegionServices,
    concert: &ConcertRow,
    trims: Vec<CursorMove>,
) -> Result<(), RegionServicesError> {
    for decided in trims {
        services
            .queue
            .trim(concert.queue(), decided.shard, decided.generation, decided.to_seq, false)
            .await?;
        db_fail_point!("allocator.between_trims");
    }
    Ok(())
}
