//! Queue positions, computed in memory.
//!
//! A [`PositionTracker`] collects the arrivals and cursors of all shards of a concert, about once a
//! second. Its immutable snapshots, [`QueuePositions`], answer polls. Within the shard of an entry
//! the position is exact. For other shards it is interpolated between two samples. So a buyer never
//! gets a better position than an earlier one of the same shard.

use crate::types::{ArrivalSample, ShardState};
use region_api::Entry;
use std::collections::BTreeMap;

/// Most points of a curve. When there are more, every second one is removed: two hours with one
/// point per second, then fewer.
const CURVE_POINTS_MAX: usize = 8_192;

/// `entries` entries arrived before `time_ms`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct CurvePoint {
    time_ms: u64,
    entries: u64,
}

/// Number of entries over time: linear between the points, constant before and after them. Times
/// increase from point to point, and numbers never decrease.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
struct ArrivalCurve(Vec<CurvePoint>);

impl ArrivalCurve {
    fn entries_before(&self, time_ms: u64) -> u64 {
        let after = self.0.partition_point(|point| point.time_ms <= time_ms);
        let Some(from) = after.checked_sub(1).and_then(|index| self.0.get(index)) else { return 0 };
        let Some(to) = self.0.get(after) else { return from.entries };
        let (elapsed_ms, interval_ms) = (time_ms - from.time_ms, to.time_ms - from.time_ms);
        // 64 bits are enough for 500 million entries between two points that are a year apart.
        from.entries + (to.entries - from.entries).saturating_mul(elapsed_ms) / interval_ms
    }

    fn add(&mut self, point: CurvePoint) {
        let index = self.0.partition_point(|known| known.time_ms < point.time_ms);
        let before = index.checked_sub(1).map_or(0, |index| self.0[index].entries);
        match self.0.get_mut(index) {
            Some(known) if known.time_ms == point.time_ms => {
                known.entries = known.entries.max(point.entries);
            }
            _ => self.0.insert(index, CurvePoint { entries: point.entries.max(before), ..point }),
        }
        let least = self.0[index].entries;
        let later = self.0[index + 1..].iter_mut();
        later.take_while(|point| point.entries < least).for_each(|point| point.entries = least);
        if self.0.len() > CURVE_POINTS_MAX {
            self.remove_every_second_point();
        }
    }

    /// Keeps the first and the last point.
    fn remove_every_second_point(&mut self) {
        let last = self.0.len() - 1;
        let mut index = 0..;
        self.0.retain(|_| index.next().is_some_and(|index| index % 2 == 0 || index == last));
    }

    /// Removes the points before the first `entries` entries, except for the last of them.
    fn remove_before(&mut self, entries: u64) {
        let first_after = self.0.partition_point(|point| point.entries <= entries);
        self.0.drain(..first_after.saturating_sub(1));
    }
}

/// One generation of a queue shard.
#[derive(Debug, Clone, Default)]
struct GenerationProgress {
    arrivals: ArrivalCurve,
    /// Last sequence number that was decided.
    cursor_seq: u64,
    /// Last sequence number that was assigned or, in a lost generation, that has survived.
    end_seq: u64,
}

impl GenerationProgress {
    /// Number of undecided entries up to a sequence number.
    fn undecided(&self, upto_seq: u64) -> u64 {
        upto_seq.min(self.end_seq).saturating_sub(self.cursor_seq)
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct GenerationKey {
    shard: u16,
    generation: u16,
}

/// Collects the arrivals and cursors of a concert's queue shards.
#[derive(Debug, Clone, Default)]
pub struct PositionTracker {
    generations: BTreeMap<GenerationKey, GenerationProgress>,
}

impl PositionTracker {
    /// Adds arrival samples of a shard. Needed once, after the start of the node.
    pub fn add_samples(&mut self, shard: u16, samples: &[ArrivalSample]) {
        for sample in samples {
            let progress = self.progress(shard, sample.generation);
            progress.end_seq = progress.end_seq.max(sample.sequence);
            let point = CurvePoint { time_ms: sample.arrival_ms, entries: sample.sequence };
            progress.arrivals.add(point);
        }
    }

    /// Adds the current state of a shard.
    pub fn observe(&mut self, state: &ShardState) {
        let progress = self.progress(state.shard, state.generation);
        progress.end_seq = progress.end_seq.max(state.tail_seq);
        if state.tail_seq > 0 {
            let time_ms = state.tail_arrival_ms + 1;
            progress.arrivals.add(CurvePoint { time_ms, entries: state.tail_seq });
        }
    }

    /// Sets the last sequence number that was decided. `survived_seq`: the last one that a lost
    /// generation still has.
    pub fn set_cursor(
        &mut self,
        shard: u16,
        generation: u16,
        cursor_seq: u64,
        survived_seq: Option<u64>,
    ) {
        let progress = self.progress(shard, generation);
        progress.cursor_seq = progress.cursor_seq.max(cursor_seq);
        progress.end_seq = survived_seq.unwrap_or(progress.end_seq.max(cursor_seq));
        progress.arrivals.remove_before(progress.cursor_seq);
    }

    /// Returns the current positions.
    pub fn snapshot(&self) -> QueuePositions {
        let undecided =
            self.generations.iter().filter(|(_, progress)| progress.undecided(u64::MAX) > 0);
        let undecided = undecided.map(|(key, progress)| (*key, progress.clone())).collect();
        let cursors = self.generations.iter().map(|(key, progress)| (*key, progress.cursor_seq));
        QueuePositions { undecided, cursors: cursors.collect() }
    }

    fn progress(&mut self, shard: u16, generation: u16) -> &mut GenerationProgress {
        self.generations.entry(GenerationKey { shard, generation }).or_default()
    }
}

/// The positions of all entries at one time; see [`PositionTracker::snapshot`].
#[derive(Debug, Clone, Default)]
pub struct QueuePositions {
    /// Generations with undecided entries.
    undecided: Vec<(GenerationKey, GenerationProgress)>,
    cursors: BTreeMap<GenerationKey, u64>,
}

impl QueuePositions {
    /// Number of undecided entries that arrived before this one; 0 if it is decided. An entry that
    /// Redis has lost keeps its position within its shard.
    pub fn ahead(&self, entry: Entry, arrival_ms: u64) -> u64 {
        let own = GenerationKey { shard: entry.shard(), generation: entry.generation() };
        let cursor_seq = self.cursors.get(&own).copied().unwrap_or(0);
        if entry.sequence() <= cursor_seq {
            return 0;
        }
        let others = self.undecided.iter().filter(|(key, _)| *key != own);
        let before_in_others = others
            .map(|(_, progress)| progress.undecided(progress.arrivals.entries_before(arrival_ms)));
        before_in_others.sum::<u64>() + entry.sequence() - 1 - cursor_seq
    }

    /// Number of undecided entries that arrived before a time.
    pub fn before(&self, time_ms: u64) -> u64 {
        let generations = self.undecided.iter().map(|(_, progress)| progress);
        generations.map(|it| it.undecided(it.arrivals.entries_before(time_ms))).sum()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn state(shard: u16, generation: u16, tail_seq: u64, tail_arrival_ms: u64) -> ShardState {
        ShardState { shard, generation, head_seq: 1, tail_seq, tail_arrival_ms }
    }

    /// A tracker that observed every `step`-th time of arrival of each shard.
    fn tracker(arrivals: &[Vec<u64>], cursors: &[u64], step: usize) -> PositionTracker {
        let mut tracker = PositionTracker::default();
        for (shard, times) in arrivals.iter().enumerate() {
            let shard_number = shard as u16;
            let is_new_time = |index: &usize| *index == 0 || times[index - 1] < times[*index];
            for index in (0..times.len()).filter(is_new_time).step_by(step) {
                let arrival_ms = times[index];
                let sample = ArrivalSample { arrival_ms, generation: 1, sequence: index as u64 };
                tracker.add_samples(shard_number, &[sample]);
                let same_time = times[index..].iter().take_while(|time| **time == arrival_ms);
                let tail_seq = (index + same_time.count()) as u64;
                tracker.observe(&state(shard_number, 1, tail_seq, arrival_ms));
            }
            let entries = times.len() as u64;
            let last_ms = times.last().copied().unwrap_or(0);
            tracker.observe(&state(shard_number, 1, entries, last_ms));
            tracker.set_cursor(shard_number, 1, cursors[shard].min(entries), None);
        }
        tracker
    }

    /// Ascending times of arrival for 1 to 5 shards.
    fn any_arrivals() -> impl Strategy<Value = Vec<Vec<u64>>> {
        let gaps_ms = prop::collection::vec(0u64..40, 0..200);
        let times = gaps_ms.prop_map(|gaps_ms| {
            let mut now_ms = 1_000;
            gaps_ms
                .into_iter()
                .map(|gap_ms| {
                    now_ms += gap_ms;
                    now_ms
                })
                .collect()
        });
        prop::collection::vec(times, 1..6)
    }

    fn any_cursors() -> impl Strategy<Value = Vec<u64>> {
        prop::collection::vec(0u64..150, 6)
    }

    fn nth_entry(shard: usize, index: usize) -> Entry {
        Entry::new(shard as u16, 1, index as u64 + 1).unwrap()
    }

    proptest! {
        #[test]
        fn positions_are_exact_if_every_arrival_was_observed(
            arrivals in any_arrivals(),
            cursors in any_cursors(),
        ) {
            let positions = tracker(&arrivals, &cursors, 1).snapshot();
            for (shard, times) in arrivals.iter().enumerate() {
                for (index, time) in times.iter().enumerate().skip(cursors[shard] as usize) {
                    let others = arrivals.iter().enumerate().filter(|(other, _)| *other != shard);
                    let before_in_others = others.map(|(other, times)| {
                        let earlier = times.iter().filter(|other| *other < time).count() as u64;
                        earlier.saturating_sub(cursors[other])
                    });
                    let expected =
                        before_in_others.sum::<u64>() + index as u64 - cursors[shard];
                    let entry = nth_entry(shard, index);
                    prop_assert_eq!(positions.ahead(entry, *time), expected, "{:?}", entry);
                }
            }
        }

        #[test]
        fn later_entries_of_a_shard_never_have_a_better_position(
            arrivals in any_arrivals(),
            cursors in any_cursors(),
            step in 1usize..60,
        ) {
            let positions = tracker(&arrivals, &cursors, step).snapshot();
            let shards = arrivals.iter().zip(&cursors);
            let undecided: u64 = shards
                .map(|(times, cursor)| (times.len() as u64).saturating_sub(*cursor))
                .sum();
            for (shard, times) in arrivals.iter().enumerate() {
                let mut previous = 0;
                for (index, time) in times.iter().enumerate().skip(cursors[shard] as usize) {
                    let ahead = positions.ahead(nth_entry(shard, index), *time);
                    prop_assert!(ahead >= previous, "{previous} then {ahead}");
                    prop_assert!(ahead <= undecided);
                    previous = ahead;
                }
            }
        }

        #[test]
        fn a_curve_never_decreases(
            points in prop::collection::vec((0u64..500, 0u64..500), 0..100),
        ) {
            let mut curve = ArrivalCurve::default();
            for (time_ms, entries) in points {
                curve.add(CurvePoint { time_ms, entries });
            }
            let is_ordered = |pair: &[CurvePoint]| {
                pair[0].time_ms < pair[1].time_ms && pair[0].entries <= pair[1].entries
            };
            prop_assert!(curve.0.windows(2).all(is_ordered));
        }
    }

    #[test]
    fn surviving_entries_of_a_lost_generation_come_first() {
        let mut tracker = PositionTracker::default();
        tracker.observe(&state(0, 1, 100, 5_000));
        tracker.set_cursor(0, 1, 20, Some(60));
        tracker.observe(&state(0, 2, 10, 9_000));
        let positions = tracker.snapshot();
        assert_eq!(positions.ahead(Entry::new(0, 2, 3).unwrap(), 8_000), 40 + 2);
        assert_eq!(positions.ahead(Entry::new(0, 1, 20).unwrap(), 100), 0);
        assert_eq!(positions.ahead(Entry::new(0, 1, 31).unwrap(), 5_000), 10);
    }

    #[test]
    fn a_curve_has_a_bounded_number_of_points() {
        let mut tracker = PositionTracker::default();
        for second in 1..100_000u64 {
            tracker.observe(&state(0, 1, second * 100, second * 1_000));
        }
        let points = tracker.progress(0, 1).arrivals.0.len();
        assert!(points <= CURVE_POINTS_MAX, "{points}");
        let ahead = tracker.snapshot().ahead(Entry::new(1, 1, 1).unwrap(), 50_000_000);
        assert!(ahead.abs_diff(5_000_000) < 2_000, "{ahead}");
    }
}
