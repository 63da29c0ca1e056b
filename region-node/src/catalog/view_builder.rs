//! Builds the view of one concert from the database and Redis, and remembers what the next view of
//! that concert builds on.

use parking_lot::Mutex;
use region_api::{Entry, RegionName};
use sale::waiting::DecisionRate;
use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use super::concert_view::{ConcertView, ConcertViewParts, ShardProgress};
use crate::db::concerts::{self, ConcertRow};
use crate::db::{Db, DbError, snapshot};
use crate::queue::positions::PositionTracker;
use crate::queue::{Queue, ShardState};
use futures::{StreamExt as _, stream};

/// How long after its own timestamp a row may become visible (the timestamp is the start of its
/// transaction), milliseconds.
const LATE_ROWS_MS: u64 = 30_000;
/// Cancelled queue entries remembered per concert. The polls of further ones read the database.
const CANCELLED_MAX: u32 = 200_000;
/// Views that one task builds at once, each on a pooled connection.
const VIEWS_AT_ONCE: usize = 3;

/// State of one concert that is kept from one view to the next.
#[derive(Default)]
struct RefreshMemory {
    rate: DecisionRate,
    positions: PositionTracker,
    /// Shards whose stored arrival samples have been read.
    loaded: HashSet<u16>,
    cancelled: HashSet<Entry>,
    cancelled_since_ms: u64,
}

/// Builds views for both tasks of the catalog.
pub(super) struct ViewBuilder {
    pub(super) db: Db,
    pub(super) queue: Queue,
    region: RegionName,
    memory: Mutex<HashMap<i32, Arc<tokio::sync::Mutex<RefreshMemory>>>>,
}

impl ViewBuilder {
    pub(super) fn new(db: Db, queue: Queue, region: RegionName) -> Self {
        Self { db, queue, region, memory: Mutex::default() }
    }

    /// Drops what is remembered about a concert that has left the cache.
    pub(super) fn forget(&self, concert_id: i32) {
        self.memory.lock().remove(&concert_id);
    }

    /// Builds the views of these concerts. Leaves out those that were deleted.
    pub(super) async fn build_all(&self, ids: &[i32]) -> Result<Vec<Arc<ConcertView>>, DbError> {
        let rows = concerts::load_these(&self.db, ids).await?;
        let mut built = stream::iter(rows).map(|row| self.build(row)).buffered(VIEWS_AT_ONCE);
        let mut views = Vec::new();
        while let Some(view) = built.next().await {
            match view {
                Ok(view) => views.push(Arc::new(view)),
                Err(DbError::NoConcert) => {}
                Err(error) => return Err(error),
            }
        }
        Ok(views)
    }

    async fn build(&self, concert: ConcertRow) -> Result<ConcertView, DbError> {
        let (db, concert_id) = (&self.db, concert.concert_id);
        let memory = self.memory.lock().entry(concert_id).or_default().clone();
        let memory = &mut *memory.lock().await;
        let snapshot = snapshot::load_snapshot(db, concert_id).await?;
        let since_ms = memory.cancelled_since_ms.saturating_sub(LATE_ROWS_MS);
        let cancelled = snapshot::departures_since(db, concert_id, since_ms, CANCELLED_MAX).await?;
        memory.cancelled_since_ms =
            cancelled.last().map_or(memory.cancelled_since_ms, |last| last.at_ms);
        memory.cancelled.extend(cancelled.iter().map(|row| row.entry));
        let shards = load_shard_progress(&self.queue, &concert, &snapshot, memory).await;
        // Entries behind the cursor have a database row anyway.
        memory.cancelled.retain(|entry| {
            let shard = shards.get(usize::from(entry.shard()));
            shard.is_some_and(|s| {
                s.generation == entry.generation() && s.cursor_seq < entry.sequence()
            })
        });
        let decided: u64 = snapshot.generations.iter().map(|g| g.cursor_seq).sum();
        memory.rate.observe(snapshot.now_ms, decided);
        Ok(ConcertView::new(ConcertViewParts {
            region: self.region.clone(),
            concert,
            snapshot,
            shards,
            positions: memory.positions.snapshot(),
            cancelled: memory.cancelled.clone(),
            decided_per_s: memory.rate.per_s(),
        }))
    }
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
    if snapshot.generations.is_empty() {
        return shards;
    }
    for shard in (0..count).filter(|shard| !memory.loaded.contains(shard)).collect::<Vec<_>>() {
        // Without Redis, the samples are read by a later refresh.
        let Ok(samples) = queue.arrival_samples(name, shard).await else { break };
        memory.positions.add_samples(shard, &samples);
        memory.loaded.insert(shard);
    }
    // Without Redis, positions do not advance.
    let Ok(states) = queue.shards(name).await else { return shards };
    if concert.closed_at_ms.is_none() && has_lost_entries(&shards, &states) {
        // The allocator repairs only the queues of active concerts. The next view tries again.
        let _ = queue.mark_active(concert.concert_id).await;
    }
    for state in states {
        memory.positions.observe(&state);
        if let Some(shard) = shards.get_mut(usize::from(state.shard))
            && state.generation == shard.generation
        {
            shard.tail_seq = state.tail_seq.max(shard.cursor_seq);
        }
    }
    shards
}

/// Whether Redis lacks entries that the database knows of.
fn has_lost_entries(recorded: &[ShardProgress], states: &[ShardState]) -> bool {
    let is_complete = |state: &&ShardState| {
        recorded.get(usize::from(state.shard)).is_some_and(|shard| {
            (state.generation, state.tail_seq) >= (shard.generation, shard.tail_seq)
        })
    };
    states.iter().filter(is_complete).count() < recorded.len()
}
