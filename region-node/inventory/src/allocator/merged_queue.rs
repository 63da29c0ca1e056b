//! Reads ahead in all queue shards of a concert and merges their entries by arrival time.
//!
//! Invariant: an entry is only returned when no shard can still contain an earlier, unread one.

use foldhash::quality::FixedState;
use queue::{ConcertQueue, Queue, QueueEntry, QueueError, ReadPosition};
use std::collections::VecDeque;
use std::hash::BuildHasher as _;
use store::concerts::snapshot::QueueGeneration;

/// Entries read from a shard at once (a batch may come from a single shard), and the buffer size
/// below which more are read.
const READ_MAX: usize = super::BATCH_MAX;
const REFILL_BELOW: usize = 800;

/// The queue shards of a concert, read from their cursors on.
#[derive(Debug)]
pub(crate) struct MergedQueue {
    queue: ConcertQueue,
    shards: Vec<ShardQueue>,
    /// Every entry that arrived up to this time has been read, in every exhausted shard.
    horizon_ms: u64,
}

/// Buffered entries of one shard and generation.
#[derive(Debug)]
struct ShardQueue {
    /// Numbers of the shard and the generation.
    key: (u16, u16),
    /// The last sequence number that was read.
    read_seq: u64,
    /// For a lost generation: the last sequence number that survived in Redis.
    end_seq: Option<u64>,
    buffer: VecDeque<QueueEntry>,
    /// The last refill has read the shard to its end.
    exhausted: bool,
}

impl ShardQueue {
    fn is_low(&self) -> bool {
        self.buffer.len() < REFILL_BELOW
    }
}

/// The generations that have undecided entries, or may get some.
fn unfinished(generations: &[QueueGeneration]) -> impl Iterator<Item = &QueueGeneration> {
    generations.iter().filter(|g| g.survived_seq.is_none_or(|end| g.cursor_seq < end))
}

impl MergedQueue {
    /// Starts at the generations' cursors.
    pub(crate) fn new(queue: ConcertQueue, generations: &[QueueGeneration]) -> Self {
        let shard = |g: &QueueGeneration| ShardQueue {
            key: (g.shard, g.generation),
            read_seq: g.cursor_seq,
            end_seq: g.survived_seq,
            buffer: VecDeque::new(),
            exhausted: false,
        };
        Self { queue, shards: unfinished(generations).map(shard).collect(), horizon_ms: 0 }
    }

    /// Whether no entries are buffered.
    pub(crate) fn is_empty(&self) -> bool {
        self.shards.iter().all(|shard| shard.buffer.is_empty())
    }

    /// The first buffered entry of each shard.
    pub(crate) fn heads(&self) -> impl Iterator<Item = &QueueEntry> {
        self.shards.iter().filter_map(|shard| shard.buffer.front())
    }

    /// Whether the buffers belong to these generations, and have nothing that their cursors have
    /// passed. If not, the merged queue has to be created again.
    pub(crate) fn covers(&self, generations: &[QueueGeneration]) -> bool {
        let is_here = |g: &QueueGeneration| {
            let key = (g.shard, g.generation);
            self.shards.iter().any(|shard| {
                let first_seq = shard.buffer.front().map(|first| first.entry.sequence());
                let is_current = first_seq.unwrap_or(shard.read_seq + 1) > g.cursor_seq;
                shard.key == key && shard.end_seq == g.survived_seq && is_current
            })
        };
        unfinished(generations).all(is_here)
    }

    fn shard(&mut self, key: (u16, u16)) -> Option<&mut ShardQueue> {
        self.shards.iter_mut().find(|shard| shard.key == key)
    }

    /// Reads more entries from the shards whose buffers are low.
    pub(crate) async fn refill(&mut self, source: &Queue) -> Result<(), QueueError> {
        let position = |&ShardQueue { key: (shard, generation), read_seq, .. }: &ShardQueue| {
            ReadPosition { shard, generation, after_seq: read_seq }
        };
        let low = self.shards.iter().filter(|shard| shard.is_low());
        let positions: Vec<ReadPosition> = low.map(position).collect();
        let found = source.read_shards(self.queue, &positions, READ_MAX).await?;
        self.add(found, positions.len() <= source.shards_per_read_call());
        Ok(())
    }

    /// Adds what was found in each low shard. Shards assign entries in order of time, so whatever a
    /// shard receives later also arrived later: all entries that were buffered before can now be
    /// merged. So can the new ones, if they were read in one atomic call.
    fn add(&mut self, found: Vec<Vec<QueueEntry>>, was_one_call: bool) {
        let buffered_before_ms = self.latest_buffered_ms();
        let mut found = found.into_iter();
        for shard in &mut self.shards {
            // A shard that was not read may have received entries since its last read.
            shard.exhausted = false;
            if shard.is_low()
                && let Some(entries) = found.next()
            {
                shard.exhausted = entries.len() < READ_MAX;
                shard.read_seq =
                    entries.last().map_or(shard.read_seq, |last| last.entry.sequence());
                shard.buffer.extend(entries);
            }
        }
        let complete_ms = if was_one_call { self.latest_buffered_ms() } else { buffered_before_ms };
        self.horizon_ms = self.horizon_ms.max(complete_ms);
    }

    fn latest_buffered_ms(&self) -> u64 {
        let last_entries = self.shards.iter().filter_map(|shard| shard.buffer.back());
        last_entries.map(|entry| entry.arrival_ms).max().unwrap_or(0)
    }

    /// Takes up to `most` entries in order of arrival. Within a millisecond the shards draw lots,
    /// because a buyer always has the same shard, and hundreds of joins have the same arrival.
    pub(crate) fn take(&mut self, most: usize) -> Vec<QueueEntry> {
        let concert_id = self.queue.concert_id;
        let buffered: usize = self.shards.iter().map(|shard| shard.buffer.len()).sum();
        let mut taken = Vec::with_capacity(most.min(buffered));
        while taken.len() < most {
            // A shard with an empty buffer may still contain an entry earlier than all buffered
            // ones.
            let mut empty = self.shards.iter().filter(|shard| shard.buffer.is_empty()).peekable();
            let some_empty = empty.peek().is_some();
            if empty.any(|shard| !shard.exhausted) {
                break;
            }
            let head = |shard: &ShardQueue| {
                let arrival_ms = shard.buffer.front()?.arrival_ms;
                let (number, generation) = shard.key;
                let lot = FixedState::default().hash_one((concert_id, arrival_ms, number));
                Some((arrival_ms, (lot, generation)))
            };
            let buffered = self.shards.iter_mut().filter(|shard| !shard.buffer.is_empty());
            let Some(first) = buffered.min_by_key(|shard| head(shard)) else { break };
            let arrived_ms = head(first).map_or(0, |(arrival_ms, _)| arrival_ms);
            if some_empty && arrived_ms > self.horizon_ms {
                break;
            }
            taken.extend(first.buffer.pop_front());
        }
        taken
    }

    /// Returns entries that were not decided, in the order in which they were taken.
    pub(crate) fn put_back(&mut self, entries: Vec<QueueEntry>) {
        for entry in entries.into_iter().rev() {
            if let Some(shard) = self.shard((entry.entry.shard(), entry.entry.generation())) {
                shard.buffer.push_front(entry);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use queue::QueueItem;
    use region_api::{Entry, UserHash};

    fn entry(shard: u16, sequence: u64, arrival_ms: u64) -> QueueEntry {
        let item = QueueItem {
            user: UserHash([0; 16]),
            request_id: uuid::Uuid::nil(),
            quantity: 1,
            tiers: [0].into_iter().collect(),
            any_quantity: false,
            identity: None,
        };
        QueueEntry { entry: Entry::new(shard, 1, sequence).unwrap(), arrival_ms, item }
    }

    fn merged_queue(shards: u16) -> MergedQueue {
        let generation = |shard| QueueGeneration {
            shard,
            generation: 1,
            cursor_seq: 0,
            tail_seq: 0,
            survived_seq: None,
        };
        let generations: Vec<_> = (0..shards).map(generation).collect();
        MergedQueue::new(ConcertQueue { concert_id: 1, shards }, &generations)
    }

    fn sequences(taken: &[QueueEntry]) -> Vec<(u16, u64)> {
        taken.iter().map(|entry| (entry.entry.shard(), entry.entry.sequence())).collect()
    }

    #[test]
    fn entries_are_merged_by_arrival_and_put_back_in_order() {
        let mut merged_queue = merged_queue(2);
        merged_queue.shards[0].buffer.extend([entry(0, 1, 10), entry(0, 2, 30), entry(0, 3, 50)]);
        merged_queue.shards[1].buffer.extend([entry(1, 1, 20), entry(1, 2, 40), entry(1, 3, 60)]);
        let taken = merged_queue.take(4);
        assert_eq!(sequences(&taken), [(0, 1), (1, 1), (0, 2), (1, 2)]);
        merged_queue.put_back(taken[2..].to_vec());
        assert_eq!(sequences(&merged_queue.take(2)), [(0, 2), (1, 2)]);
    }

    #[test]
    fn new_entries_wait_for_another_refill_unless_all_shards_were_read_in_one_call() {
        let found = || vec![vec![entry(0, 1, 10)], vec![]];
        let (mut in_one_call, mut one_by_one) = (merged_queue(2), merged_queue(2));
        in_one_call.add(found(), true);
        assert_eq!(sequences(&in_one_call.take(9)), [(0, 1)]);
        one_by_one.add(found(), false);
        assert!(one_by_one.take(9).is_empty(), "shard 1 may have been read before 10 ms");
        one_by_one.add(vec![vec![], vec![entry(1, 1, 9)]], false);
        assert_eq!(sequences(&one_by_one.take(9)), [(1, 1), (0, 1)]);
    }

    #[test]
    fn no_entry_overtakes_those_of_a_shard_that_was_too_full_to_be_read_again() {
        let mut merged_queue = merged_queue(2);
        let many = (1..=REFILL_BELOW as u64).map(|sequence| entry(0, sequence, 10)).collect();
        merged_queue.add(vec![many, vec![]], true);
        // Shard 0 receives an entry at 20 ms, but only shard 1 is read.
        merged_queue.add(vec![vec![entry(1, 1, 30)]], true);
        assert_eq!(merged_queue.take(READ_MAX).len(), REFILL_BELOW);
        let next = REFILL_BELOW as u64 + 1;
        merged_queue.add(vec![vec![entry(0, next, 20)], vec![]], true);
        assert_eq!(sequences(&merged_queue.take(9)), [(0, next), (1, 1)]);
    }

    #[test]
    fn no_shard_is_favoured_among_entries_of_the_same_millisecond() {
        let mut wins = [0; 4];
        for arrival_ms in 0..400 {
            let mut merged_queue = merged_queue(4);
            for (shard, queue) in (0..).zip(&mut merged_queue.shards) {
                queue.buffer.push_back(entry(shard, 1, arrival_ms));
            }
            wins[usize::from(merged_queue.take(1)[0].entry.shard())] += 1;
        }
        assert!(wins.iter().all(|wins| (60..140).contains(wins)), "{wins:?}");
    }

    #[test]
    fn no_entry_is_taken_while_a_shard_may_have_an_earlier_one() {
        let mut merged_queue = merged_queue(2);
        merged_queue.shards[0].buffer.extend([entry(0, 1, 10)]);
        assert!(merged_queue.take(9).is_empty(), "shard 1 may have an earlier entry");
        merged_queue.shards[1].exhausted = true;
        assert!(
            merged_queue.take(9).is_empty(),
            "shard 1 was read, but perhaps before an entry arrived at 9 ms"
        );
        merged_queue.horizon_ms = 10;
        assert_eq!(sequences(&merged_queue.take(9)), [(0, 1)]);
    }
}
