//! Cache of all concerts: definition, stock and queue.
//!
//! One task refreshes it about once a second, concerts without waiting buyers every
//! [`QUIET_REFRESHES`] seconds; requests never do. They read a snapshot without
//! waiting. While the database or Redis is unavailable, the old snapshot remains in use and states
//! its age.

pub mod concert_view;
pub mod known_buyers;
pub mod revocations;
pub mod status_reader;

use arc_swap::{ArcSwap, Guard};
use foldhash::fast::RandomState;
use metrics::gauge;
use parking_lot::Mutex;
use region_api::{ConcertName, Entry, RegionName};
use sale::waiting::DecisionRate;
use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Instant;
use tokio::sync::Notify;
use tokio_util::sync::CancellationToken;

use crate::catalog::concert_view::{ConcertView, ConcertViewParts, ShardProgress};
use crate::catalog::known_buyers::{BuyersProgress, KnownBuyers};
use crate::catalog::revocations::Revocations;
use crate::clock;
use crate::db::concerts::{self, ConcertRow};
use crate::db::{Db, DbError, snapshot};
use crate::limits;
use crate::queue::Queue;
use crate::queue::positions::PositionTracker;

/// Concerts by name.
pub type ConcertViews = HashMap<ConcertName, Arc<ConcertView>, RandomState>;

/// How long after its own timestamp a row may become visible (the timestamp is the start of its
/// transaction), milliseconds.
const LATE_ROWS_MS: u64 = 30_000;
/// A quiet concert is read again in one of so many refreshes, unless it has changed. Only the stock
/// of other regions can be out of date by then.
const QUIET_REFRESHES: u32 = 5;
/// Cancelled queue entries remembered per concert. The polls of further ones read the database.
const CANCELLED_MAX: u32 = 200_000;

/// Cache of all concerts.
pub struct ConcertCatalog {
    views: ArcSwap<ConcertViews>,
    wake: Notify,
    refreshed: Notify,
    /// The database's clock when this node started, milliseconds since 1970. This machine's clock
    /// until the first refresh.
    clock_base_ms: AtomicU64,
    /// Entries cancelled through this node since their concert was last refreshed.
    cancelled: Mutex<Vec<(i32, Entry)>>,
    /// Whether `cancelled` has entries: checked by every poll, so that few need the lock.
    any_cancelled: AtomicBool,
    /// Users who have bought tickets.
    pub buyers: KnownBuyers,
    /// Revoked sessions.
    pub revocations: Revocations,
    started: Instant,
    refreshed_at_ms: AtomicU64,
    /// Undecided reservations of all concerts, as of the last refresh.
    waiting: AtomicU64,
    /// Joins through this node that may be missing in `waiting`.
    joined: AtomicU64,
}

impl Default for ConcertCatalog {
    fn default() -> Self {
        Self {
            views: ArcSwap::default(),
            wake: Notify::new(),
            refreshed: Notify::new(),
            clock_base_ms: AtomicU64::new(clock::now_ms()),
            cancelled: Mutex::default(),
            any_cancelled: AtomicBool::new(false),
            buyers: KnownBuyers::default(),
            revocations: Revocations::default(),
            started: Instant::now(),
            refreshed_at_ms: AtomicU64::new(0),
            waiting: AtomicU64::new(0),
            joined: AtomicU64::new(0),
        }
    }
}

impl ConcertCatalog {
    /// All concerts.
    pub fn views(&self) -> Guard<Arc<ConcertViews>> {
        self.views.load()
    }
    /// One concert.
    pub fn view(&self, concert: &str) -> Option<Arc<ConcertView>> {
        self.views.load().get(concert).cloned()
    }
    /// Undecided reservations of all concerts: as of the last refresh, plus later joins through
    /// this node. So the number keeps growing while the database is unavailable and nothing is
    /// decided.
    pub fn waiting(&self) -> u64 {
        self.waiting.load(Ordering::Relaxed) + self.joined.load(Ordering::Relaxed)
    }
    /// Counts a new queue entry.
    pub fn note_joined(&self) {
        self.joined.fetch_add(1, Ordering::Relaxed);
    }
    /// Estimate of the database's clock, milliseconds since 1970, for sale windows and webhook
    /// signatures. It advances steadily between refreshes, even if this machine's clock is changed.
    pub fn now_ms(&self) -> u64 {
        self.clock_base_ms.load(Ordering::Relaxed) + self.started.elapsed().as_millis() as u64
    }
    /// Time since the last refresh, milliseconds. `None` before the first one.
    pub fn age_ms(&self) -> Option<u64> {
        let at = self.refreshed_at_ms.load(Ordering::Relaxed);
        (at > 0).then(|| (self.started.elapsed().as_millis() as u64).saturating_sub(at))
    }

    /// Remembers a cancelled queue entry until the next refresh reads it.
    pub fn note_cancelled(&self, concert_id: i32, entry: Entry) {
        let mut cancelled = self.cancelled.lock();
        cancelled.push((concert_id, entry));
        self.any_cancelled.store(true, Ordering::Release);
    }
    /// Whether this entry was cancelled through this node since the last refresh.
    pub fn is_cancelled(&self, concert_id: i32, entry: Entry) -> bool {
        self.any_cancelled.load(Ordering::Acquire)
            && self.cancelled.lock().contains(&(concert_id, entry))
    }

    /// Forgets the oldest `noted` entries, because their concerts have been read.
    fn forget_cancelled(&self, noted: usize) {
        let mut cancelled = self.cancelled.lock();
        cancelled.drain(..noted);
        self.any_cancelled.store(!cancelled.is_empty(), Ordering::Release);
    }

    /// Triggers a refresh after a change made here, and waits for it, at most twice the refresh
    /// interval.
    pub async fn refresh_now(&self) {
        // The first refresh may have begun before the change, so wait for two.
        for _ in 0..2 {
            let done = self.refreshed.notified();
            self.wake.notify_one();
            if tokio::time::timeout(limits::CATALOG_REFRESH * 2, done).await.is_err() {
                return;
            }
        }
    }
}

/// State of one concert that the task keeps between refreshes.
#[derive(Default)]
struct RefreshMemory {
    rate: DecisionRate,
    positions: PositionTracker,
    /// Shards whose stored arrival samples have been read.
    loaded: HashSet<u16>,
    cancelled: HashSet<Entry>,
    cancelled_since_ms: u64,
}

/// Refreshes the catalog about once a second until shutdown.
pub async fn run(
    catalog: Arc<ConcertCatalog>,
    db: Db,
    queue: Queue,
    region: RegionName,
    shutdown: CancellationToken,
) {
    let mut memory: HashMap<i32, RefreshMemory> = HashMap::new();
    let mut buyers_progress = BuyersProgress::default();
    let mut failing = false;
    for turn in (0..QUIET_REFRESHES).cycle() {
        let refreshed = async {
            // First, because the node becomes ready once the concerts have been read.
            catalog.revocations.refresh(&db).await?;
            refresh(&catalog, &db, &queue, &region, &mut memory, turn).await?;
            catalog.buyers.refresh(&db, &mut buyers_progress).await
        };
        match refreshed.await {
            Ok(()) => {
                if std::mem::take(&mut failing) {
                    tracing::info!("catalog.refresh_recovered");
                }
            }
            Err(error) => {
                if !std::mem::replace(&mut failing, true) {
                    tracing::warn!(%error, "catalog.refresh_failed");
                }
            }
        }
        catalog.refreshed.notify_waiters();
        tokio::select! {
            () = shutdown.cancelled() => return,
            () = tokio::time::sleep(limits::CATALOG_REFRESH) => {}
            () = catalog.wake.notified() => {}
        }
    }
}

async fn refresh(
    catalog: &ConcertCatalog,
    db: &Db,
    queue: &Queue,
    region: &RegionName,
    memory: &mut HashMap<i32, RefreshMemory>,
    turn: u32,
) -> Result<(), DbError> {
    let (known, mut views) = (catalog.views.load_full(), ConcertViews::default());
    // Without Redis nobody can join.
    let active = queue.active_concerts().await.unwrap_or_default();
    let noted = catalog.cancelled.lock().len();
    let joined = catalog.joined.load(Ordering::Relaxed);
    for concert in concerts::load_all(db).await? {
        let (id, name) = (concert.concert_id, concert.concert.clone());
        let has_turn = id.unsigned_abs() % QUIET_REFRESHES == turn;
        let is_quiet = |view: &&Arc<ConcertView>| {
            !active.contains(&id) && view.waiting() == 0 && view.parts().concert == concert
        };
        let view = match known.get(&name).filter(is_quiet) {
            Some(view) if !has_turn => view.clone(),
            _ => {
                let memory = memory.entry(id).or_default();
                Arc::new(build_view(catalog, db, queue, region, concert, memory).await?)
            }
        };
        views.insert(name, view);
    }
    catalog.waiting.store(views.values().map(|view| view.waiting()).sum(), Ordering::Relaxed);
    let halted = views.values().filter(|view| view.parts().snapshot.halted.is_some());
    gauge!("boxoffice_halted_concerts").set(halted.count() as f64);
    catalog.joined.fetch_sub(joined, Ordering::Relaxed);
    catalog.views.store(Arc::new(views));
    // These entries had been written to the database before it was read.
    catalog.forget_cancelled(noted);
    let elapsed_ms = (catalog.started.elapsed().as_millis() as u64).max(1);
    catalog.refreshed_at_ms.store(elapsed_ms, Ordering::Relaxed);
    Ok(())
}

async fn build_view(
    catalog: &ConcertCatalog,
    db: &Db,
    queue: &Queue,
    region: &RegionName,
    concert: ConcertRow,
    memory: &mut RefreshMemory,
) -> Result<ConcertView, DbError> {
    let concert_id = concert.concert_id;
    let snapshot = snapshot::load_snapshot(db, concert_id).await?;
    let clock_base_ms =
        snapshot.now_ms.saturating_sub(catalog.started.elapsed().as_millis() as u64);
    catalog.clock_base_ms.store(clock_base_ms, Ordering::Relaxed);
    let since_ms = memory.cancelled_since_ms.saturating_sub(LATE_ROWS_MS);
    let cancelled = snapshot::departures_since(db, concert_id, since_ms, CANCELLED_MAX).await?;
    memory.cancelled_since_ms =
        cancelled.last().map_or(memory.cancelled_since_ms, |last| last.at_ms);
    memory.cancelled.extend(cancelled.iter().map(|row| row.entry));
    let shards = load_shard_progress(queue, &concert, &snapshot, memory).await;
    // Entries behind the cursor have a database row anyway.
    memory.cancelled.retain(|entry| {
        let shard = shards.get(usize::from(entry.shard()));
        shard.is_some_and(|s| s.generation == entry.generation() && s.cursor_seq < entry.sequence())
    });
    let decided: u64 = snapshot.generations.iter().map(|generation| generation.cursor_seq).sum();
    memory.rate.observe(snapshot.now_ms, decided);
    Ok(ConcertView::new(ConcertViewParts {
        region: region.clone(),
        concert,
        snapshot,
        shards,
        positions: memory.positions.snapshot(),
        cancelled: memory.cancelled.clone(),
        decided_per_s: memory.rate.per_s(),
    }))
}

/// Progress of each shard: cursors come from the database, tails from Redis or, if it is
/// unavailable, from the database.
async fn load_shard_progress(
    queue: &Queue,
    concert: &ConcertRow,
    snapshot: &snapshot::ConcertSnapshot,
    memory: &mut RefreshMemory,
) -> Vec<ShardProgress> {
    let (count, name) = (concert.shards, concert.queue());
    let mut shards = vec![ShardProgress::default(); usize::from(count)];
    for generation in
        snapshot.generations.iter().filter(|generation| generation.survived_seq.is_none())
    {
        if let Some(shard) = shards.get_mut(usize::from(generation.shard)) {
            shard.generation = generation.generation;
            shard.cursor_seq = generation.cursor_seq;
            shard.tail_seq = generation.tail_seq;
        }
    }
    for generation in &snapshot.generations {
        let (shard, number) = (generation.shard, generation.generation);
        memory.positions.set_cursor(shard, number, generation.cursor_seq, generation.survived_seq);
    }
    for shard in (0..count).filter(|shard| !memory.loaded.contains(shard)).collect::<Vec<_>>() {
        // Without Redis, the samples are read by a later refresh.
        let Ok(samples) = queue.arrival_samples(name, shard).await else { break };
        memory.positions.add_samples(shard, &samples);
        memory.loaded.insert(shard);
    }
    // Without Redis, positions do not advance.
    for state in queue.shards(name).await.unwrap_or_default() {
        memory.positions.observe(&state);
        if let Some(shard) = shards.get_mut(usize::from(state.shard))
            && state.generation == shard.generation
        {
            shard.tail_seq = state.tail_seq.max(shard.cursor_seq);
        }
    }
    shards
}
