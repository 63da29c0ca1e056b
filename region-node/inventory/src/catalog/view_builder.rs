//! Builds the views of concerts from the database and Redis, and remembers what the next view of
//! each concert builds on.

use crate::limits::LATE_ROWS_MS;
use futures::future::join_all;
use parking_lot::Mutex;
use queue::positions::PositionTracker;
use queue::{Queue, ShardState};
use region_api::{Entry, RegionName, SeatMap};
use sale::waiting::DecisionRate;
use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use store::concerts::{self, ConcertRow, snapshot};
use store::db::{Db, DbError};
use store::seat_maps;

use super::all_on_hold;
use super::concert_view::{ConcertView, ConcertViewParts, ShardProgress};
use super::deferred_queue_fronts;

/// Cancelled queue entries of a concert that are read for one view. The next view continues.
const CANCELLED_MAX: u32 = 200_000;
/// Concerts whose rows are read together: some milliseconds of the database.
const VIEWS_AT_ONCE: usize = 100;

/// State of one concert that is kept from one view to the next.
#[derive(Default)]
struct RefreshMemory {
    rate: DecisionRate,
    positions: PositionTracker,
    /// Shards whose stored arrival samples have been read.
    loaded: HashSet<u16>,
    cancelled: HashSet<Entry>,
    /// Where the next read of departures begins.
    cancelled_since_ms: u64,
    /// Kept here, because the cache of maps may be too small for all cached concerts.
    seat_map: Option<SeatMap>,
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
        let mut views = Vec::new();
        for ids in ids.chunks(VIEWS_AT_ONCE) {
            views.extend(self.build_together(ids).await?.into_iter().map(Arc::new));
        }
        Ok(views)
    }

    async fn build_together(&self, ids: &[i32]) -> Result<Vec<ConcertView>, DbError> {
        let rows = concerts::load_these(&self.db, ids).await?;
        // Locked before anything is read, so that no view builds on a newer one. Both tasks lock in
        // the order of the ids.
        let (mut memories, mut since_ms) = (Vec::new(), Vec::new());
        for row @ &ConcertRow { concert_id, .. } in &rows {
            let memory = self.memory.lock().entry(concert_id).or_default().clone();
            let mut memory = memory.lock_owned().await;
            self.load_seat_map(row, &mut memory).await?;
            since_ms.push((concert_id, memory.cancelled_since_ms));
            memories.push(memory);
        }
        let ids: Vec<i32> = rows.iter().map(|row| row.concert_id).collect();
        let mut snapshots = snapshot::load_snapshots(&self.db, &ids).await?;
        let mut departures = snapshot::departures_since(&self.db, &since_ms, CANCELLED_MAX).await?;
        let mut views = Vec::new();
        for (concert, memory) in rows.into_iter().zip(&mut memories) {
            let cancelled = departures.remove(&concert.concert_id).unwrap_or_default();
            if let Some(snapshot) = snapshots.remove(&concert.concert_id) {
                views.push(self.build(concert, snapshot, cancelled, memory));
            }
        }
        let mut views = join_all(views).await;
        for view in &mut views {
            view.hold_ends = all_on_hold::load(&self.db, view).await?;
            view.fronts = deferred_queue_fronts::load(&self.db, view).await?;
        }
        Ok(views)
    }

    async fn load_seat_map(
        &self,
        concert: &ConcertRow,
        memory: &mut RefreshMemory,
    ) -> Result<(), DbError> {
        match concert.definition.seat_map {
            Some(id) if memory.seat_map.as_ref().is_some_and(|map| map.id() == id) => {}
            Some(id) => {
                let map = seat_maps::load(&self.db, id).await?;
                memory.seat_map = Some(map.clone());
                // Otherwise the first buyer's request would block its thread to draw a stadium.
                tokio::task::spawn_blocking(move || map.sketch().is_some());
            }
            None => memory.seat_map = None,
        }
        Ok(())
    }

    async fn build(
        &self,
        concert: ConcertRow,
        snapshot: snapshot::ConcertSnapshot,
        cancelled: Vec<snapshot::QueueDeparture>,
        memory: &mut RefreshMemory,
    ) -> ConcertView {
        memory.cancelled_since_ms = next_departures_since_ms(&cancelled, snapshot.now_ms);
        memory.cancelled.extend(cancelled.iter().map(|row| row.entry));
        let shards = load_shard_progress(&self.queue, &concert, &snapshot, memory).await;
        // Entries behind the cursor have a database row anyway.
        memory.cancelled.retain(|entry| {
            let shard = shards.get(usize::from(entry.shard()));
            shard.is_some_and(|s| {
                s.generation == entry.generation() && s.cursor_seq < entry.sequence()
            })
        });
        // A move to the deferred queue brings nobody nearer to a hold.
        let read: u64 = snapshot.generations.iter().map(|g| g.cursor_seq).sum();
        memory.rate.observe(snapshot.now_ms, read.saturating_sub(snapshot.deferred_queue.count));
        ConcertView::new(ConcertViewParts {
            region: self.region.clone(),
            concert,
            snapshot,
            shards,
            positions: memory.positions.snapshot(),
            cancelled: memory.cancelled.clone(),
            decided_per_s: memory.rate.per_s(),
        })
        .with_seat_map(memory.seat_map.clone())
    }
}

/// Continues a read that reached its limit. Otherwise repeats the time in which rows may be late.
fn next_departures_since_ms(read: &[snapshot::QueueDeparture], now_ms: u64) -> u64 {
    match read.get(CANCELLED_MAX as usize - 1) {
        // The time may be rounded up.
        Some(last) => last.at_ms.saturating_sub(1),
        None => now_ms.saturating_sub(LATE_ROWS_MS),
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
        // Before a join can use the view: an older copy of Redis would assign these numbers again.
        let assigned = generation.tail_seq.max(generation.cursor_seq);
        queue.note_assigned(name, generation.shard, generation.generation, assigned);
    }
    for generation in &snapshot.generations {
        let (shard, number) = (generation.shard, generation.generation);
        memory.positions.set_cursor(shard, number, generation.cursor_seq, generation.survived_seq);
    }
    if snapshot.generations.is_empty() {
        return shards;
    }
    // Without Redis, positions do not advance.
    let Ok(states) = queue.shards(name).await else { return shards };
    for &ShardState { shard, generation, tail_seq, .. } in &states {
        let had_entries = (generation, tail_seq) != (1, 0);
        if had_entries && !memory.loaded.contains(&shard) {
            // A later refresh tries again.
            let Ok(samples) = queue.arrival_samples(name, shard).await else { return shards };
            memory.positions.add_samples(shard, &samples);
        }
        memory.loaded.insert(shard);
    }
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn old_departures_are_not_read_again_and_a_full_read_is_continued() {
        let old = snapshot::QueueDeparture { entry: Entry::new(0, 1, 1).unwrap(), at_ms: 50_000 };
        let full = vec![old; CANCELLED_MAX as usize];
        assert_eq!(next_departures_since_ms(&full[1..], 100_000), 70_000);
        assert_eq!(next_departures_since_ms(&full, 100_000), 49_999);
    }
}
