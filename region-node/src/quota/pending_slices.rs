//! Grants and requests to return tickets that this region has not carried out yet. The arbiters
//! send each only once. Pure; the sync task owns it.
//!
//! Concerts with waiting buyers come first. The others take turns, so that neither thousands of
//! first grants nor a concert that fails can delay a running sale.

use quota_protocol::message::SliceGrant;
use quota_protocol::{ConcertId, PoolId, SliceCounters};
use std::collections::{BTreeMap, BTreeSet};

use super::limits::QUIET_MOVES_MAX;
use super::reported_pools::ReportedPools;

/// The latest slice of each pool in which something is left to do.
#[derive(Default)]
pub(super) struct PendingSlices {
    slices: BTreeMap<PoolId, SliceGrant>,
    /// The last concert that had its turn.
    last_turn: Option<ConcertId>,
}

impl PendingSlices {
    /// Takes the slices of an answer, and drops all that are carried out.
    pub(super) fn update(&mut self, answered: &[SliceGrant], reported: &ReportedPools) {
        // A floor is checked on arrival only: later its concert may be archived and without rows.
        let without_floor =
            |slice: &SliceGrant| SliceGrant { floor: SliceCounters::ZERO, ..*slice };
        self.slices.extend(answered.iter().map(|slice| (slice.pool, without_floor(slice))));
        self.slices.retain(|pool, slice| {
            let own = reported.counters(pool);
            slice.granted > own.granted || slice.return_up_to > own.returned
        });
    }

    /// The slices to work on in this exchange.
    pub(super) fn next_turn(&mut self, reported: &ReportedPools) -> Vec<SliceGrant> {
        let mut concerts: Vec<_> = self.slices.keys().map(|pool| pool.concert).collect();
        concerts.dedup();
        let had_turn = concerts.partition_point(|concert| Some(*concert) <= self.last_turn);
        concerts.rotate_left(had_turn);
        concerts.truncate(QUIET_MOVES_MAX);
        self.last_turn = concerts.last().copied();
        let concerts: BTreeSet<_> = concerts.into_iter().collect();
        let slices = self.slices.values().filter(|slice| {
            concerts.contains(&slice.pool.concert) || reported.demand(&slice.pool).is_some()
        });
        slices.cloned().collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quota_protocol::holder::SliceRow;
    use quota_protocol::message::QueueDemand;
    use quota_protocol::{DatabaseIdentity, Epoch, Tickets};

    fn grant(pool: &str) -> SliceGrant {
        let (pool, granted) = (pool.parse().unwrap(), Tickets::from_u32(5));
        SliceGrant { pool, granted, floor: SliceCounters::ZERO, return_up_to: Tickets::ZERO }
    }

    #[test]
    fn waiting_buyers_come_first_and_all_other_grants_get_their_turn() {
        let stored = grant("stored/A");
        let row = SliceRow {
            counters: SliceCounters { granted: stored.granted, ..SliceCounters::ZERO },
            epoch: Epoch::new(1),
            registered_as: DatabaseIdentity { system: 1, timeline: 1, copy: 1 },
            seeded: Tickets::ZERO,
        };
        let mut reported = ReportedPools::new(7, &[(stored.pool, row)].into());
        let hot = grant("z-hot/A");
        let queue = QueueDemand { queued: Tickets::from_u32(3), ..QueueDemand::default() };
        reported.store_demands([(hot.pool, queue)].into());
        let quiet = (0..2 * QUIET_MOVES_MAX).map(|number| grant(&format!("quiet-{number}/A")));
        let answered: Vec<_> = quiet.chain([hot.clone(), stored]).collect();
        let mut pending = PendingSlices::default();
        pending.update(&answered, &reported);
        // No grant succeeds.
        let mut tried = BTreeSet::new();
        for _ in 0..3 {
            let turn = pending.next_turn(&reported);
            assert!(turn.contains(&hot) && turn.len() <= QUIET_MOVES_MAX + 1);
            tried.extend(turn.iter().map(|slice| slice.pool));
            pending.update(&[], &reported);
        }
        assert_eq!(tried.len(), answered.len() - 1, "all but the stored one");
    }
}
