//! The demand in deferred queues, without reading a long one for every report.
//!
//! A rush has several reports a second, and tens of thousands of entries for each stadium. So a
//! report reads only the entries that have arrived since the last count. New buyers are reported at
//! once, and the few who have left a little later.

use foldhash::HashMap;
use quota_protocol::limits::HEAD_QUANTITIES_MAX;
use std::time::Instant;
use store::db::{Db, DbError};

use super::limits::{DEFERRED_QUEUE_COUNT_LIFE, DEFERRED_QUEUE_RECOUNT_ONE_IN};
use crate::allocator::deferred_queue::{self, ArrivedDemand, DeferredDemand};

/// The latest counts of long deferred queues, by concert id.
#[derive(Default)]
pub(super) struct DeferredCounts(HashMap<i32, CountedDeferredQueue>);

struct CountedDeferredQueue {
    demand: ArrivedDemand,
    at: Instant,
    /// All tickets that the concert had put on hold by then.
    held_in: u64,
    /// Tickets of the later entries.
    added: u64,
}

impl CountedDeferredQueue {
    fn is_current(&self, held_in: u64, now: Instant) -> bool {
        let changed = held_in.abs_diff(self.held_in) + self.added;
        now - self.at < DEFERRED_QUEUE_COUNT_LIFE
            && changed < self.demand.tickets() / DEFERRED_QUEUE_RECOUNT_ONE_IN
    }
}

impl DeferredCounts {
    /// Returns the demand by concert id. `long` has the concerts whose count may be used again,
    /// each with all tickets that it has put on hold.
    pub(super) async fn load(
        &mut self,
        db: &Db,
        concert_ids: &[i32],
        long: &HashMap<i32, u64>,
    ) -> Result<HashMap<i32, Vec<DeferredDemand>>, DbError> {
        let now = Instant::now();
        let (after_ms, head) = (self.keep_current(long, now), HEAD_QUANTITIES_MAX as u32);
        let read = deferred_queue::load_demand_after(db, concert_ids, head, &after_ms).await?;
        Ok(self.add(read, long, now))
    }

    /// Drops outdated counts, and returns the last arrival in each of the others.
    fn keep_current(&mut self, long: &HashMap<i32, u64>, now: Instant) -> Vec<(i32, i64)> {
        self.0.retain(|id, it| long.get(id).is_some_and(|held_in| it.is_current(*held_in, now)));
        self.0.iter().map(|(id, it)| (*id, it.demand.last_ms)).collect()
    }

    fn add(
        &mut self,
        read: HashMap<i32, ArrivedDemand>,
        long: &HashMap<i32, u64>,
        at: Instant,
    ) -> HashMap<i32, Vec<DeferredDemand>> {
        let mut all: HashMap<i32, Vec<DeferredDemand>> =
            self.0.iter().map(|(id, it)| (*id, it.demand.groups.clone())).collect();
        for (id, demand) in read {
            all.entry(id).or_default().extend_from_slice(&demand.groups);
            if let Some(counted) = self.0.get_mut(&id) {
                counted.added = demand.tickets();
            } else if let Some(&held_in) = long.get(&id) {
                self.0.insert(id, CountedDeferredQueue { demand, at, held_in, added: 0 });
            }
        }
        all
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    fn read(tickets: u64, last_ms: i64) -> HashMap<i32, ArrivedDemand> {
        let group = DeferredDemand { tiers: vec![0], tickets, least: 1, first_ms: 1, head: vec![] };
        HashMap::from_iter([(7, ArrivedDemand { groups: vec![group], last_ms })])
    }

    fn long(held_in: u64) -> HashMap<i32, u64> {
        HashMap::from_iter([(7, held_in)])
    }

    #[test]
    fn a_long_deferred_queue_is_counted_again_only_after_many_changes_or_some_time() {
        for (added, later, age, is_kept) in [
            (200, long(299), Duration::ZERO, true),
            (200, long(300), Duration::ZERO, false),
            (500, long(0), Duration::ZERO, false),
            (1, long(0), DEFERRED_QUEUE_COUNT_LIFE, false),
            (1, HashMap::default(), Duration::ZERO, false),
        ] {
            let (mut counts, now) = (DeferredCounts::default(), Instant::now());
            counts.add(read(10_000, 50), &long(0), now);
            let reported = counts.add(read(added, 60), &long(0), now);
            assert_eq!(Vec::from_iter(reported[&7].iter().map(|it| it.tickets)), [10_000, added]);
            assert_eq!(counts.keep_current(&later, now + age).pop(), is_kept.then_some((7, 50)));
        }
    }
}
