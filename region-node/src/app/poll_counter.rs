//! Counts the polls of each reservation.

use foldhash::fast::RandomState;
use parking_lot::Mutex;
use region_api::Entry;
use sale::waiting;
use std::collections::HashMap;
use std::hash::BuildHasher;
use std::time::Instant;

/// Number of locks: many more than threads, so that threads rarely wait for one another.
const SHARDS: usize = 64;
/// A shard with fewer entries than this is not cleaned up.
const SWEEP_FROM: usize = 1024;

struct PollShard {
    polls: HashMap<(i32, Entry), waiting::PollHistory, RandomState>,
    sweep_at: usize,
}

/// Recent polls by reservation, to detect those that are polled far too often: `sale::waiting`
/// defines the limit. A reservation costs a few dozen bytes for one window. Each shard removes
/// expired entries when it has doubled in size. Every node counts separately.
pub struct PollCounter {
    started: Instant,
    hasher: RandomState,
    shards: Box<[Mutex<PollShard>]>,
}

impl Default for PollCounter {
    fn default() -> Self {
        let shard = || Mutex::new(PollShard { polls: HashMap::default(), sweep_at: SWEEP_FROM });
        Self {
            started: Instant::now(),
            hasher: RandomState::default(),
            shards: std::iter::repeat_with(shard).take(SHARDS).collect(),
        }
    }
}

impl PollCounter {
    /// Counts a poll. Returns whether it exceeds the limit.
    pub(crate) fn record_poll(&self, concert_id: i32, entry: Entry) -> bool {
        self.record_poll_at(concert_id, entry, self.started.elapsed().as_millis() as u64)
    }

    fn record_poll_at(&self, concert_id: i32, entry: Entry, now_ms: u64) -> bool {
        let key = (concert_id, entry);
        let which = self.hasher.hash_one(key) as usize % SHARDS;
        let mut shard = self.shards[which].lock();
        if shard.polls.len() >= shard.sweep_at {
            let window_ms = sale::limits::POLL_WINDOW_MS;
            shard.polls.retain(|_, history| {
                history.last_ms().is_some_and(|last| now_ms.saturating_sub(last) < window_ms)
            });
            shard.sweep_at = (shard.polls.len() * 2).max(SWEEP_FROM);
        }
        shard.polls.entry(key).or_default().record(now_ms)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(sequence: u64) -> Entry {
        Entry::new(3, 1, sequence).unwrap()
    }

    #[test]
    fn the_twenty_first_poll_in_ten_seconds_is_too_many() {
        let counter = PollCounter::default();
        let over: Vec<bool> =
            (0..21).map(|i| counter.record_poll_at(1, entry(1), i * 100)).collect();
        assert_eq!(over.iter().position(|&over| over), Some(20));
        assert!(
            !counter.record_poll_at(1, entry(2), 2_100)
                && !counter.record_poll_at(2, entry(1), 2_100)
        );
        assert!(!counter.record_poll_at(1, entry(1), 30_000));
    }

    #[test]
    fn polling_at_the_requested_interval_is_never_too_much() {
        let counter = PollCounter::default();
        assert!((0..10_000).all(|i| !counter.record_poll_at(1, entry(7), i * 501)));
    }

    #[test]
    fn memory_stays_bounded() {
        let counter = PollCounter::default();
        for second in 0..100 {
            for i in 0..2_000 {
                assert!(!counter.record_poll_at(1, entry(second * 2_000 + i + 1), second * 1_000));
            }
        }
        let kept: usize = counter.shards.iter().map(|s| s.lock().polls.len()).sum();
        assert!(kept <= 2 * SHARDS * SWEEP_FROM, "{kept} kept");
    }
}
