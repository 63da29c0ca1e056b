//! The two tables of pools that the sync task keeps in memory, one for each direction. Pure;
//! [`super::pool_exchange`] owns and fills them.
//!
//! - [`ReportedPools`]: this region's counters and demand, and which of them the arbiters' leader
//!   does not have yet.
//! - [`PendingSlices`]: the leader's grants and requests to return tickets.
//!
//! Invariants: a changed row is reported until the leader acknowledges it. A grant or request stays
//! pending until the counters show it, because the arbiters send each only once.

use super::limits::QUIET_MOVES_MAX;
use arbiter_api::limits::POOLS_PER_PAGE_MAX;
use arbiter_api::{ChangeCursor, ChangeLog, ChangeSpan};
use quota_protocol::holder::SliceRow;
use quota_protocol::message::{PoolReport, QueueDemand, SliceGrant};
use quota_protocol::page_size::PageSize;
use quota_protocol::{ConcertId, PoolId, SeatSet, SliceCounters, TierId};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;

/// This region's counters and demand by pool. Reports keep the leader's copy of them current.
pub(super) struct ReportedPools {
    /// Committed counters of all pools with a grant, as they were last read.
    counters: BTreeMap<ConcertId, Vec<(TierId, SliceCounters)>>,
    /// The counters that the latest read has replaced.
    replaced: BTreeMap<PoolId, SliceCounters>,
    /// For each of these pools that has seats, those of its open return; empty if none is open.
    returning: BTreeMap<PoolId, SeatSet>,
    /// For each pool with seat choice, the seats that are held or sold.
    taken: BTreeMap<PoolId, SeatSet>,
    /// Only pools with demand. Those without a grant have no counters, but may have a queue.
    demands: BTreeMap<PoolId, QueueDemand>,
    changes: ChangeLog<PoolId>,
    /// The changes that the leader has, by its latest answer.
    pub(super) acknowledged: Option<ChangeCursor>,
}

impl ReportedPools {
    /// Begins with all rows of the database. `source` is random.
    pub(super) fn new(source: u64, rows: &BTreeMap<PoolId, SliceRow>) -> Self {
        let mut reported = Self {
            counters: BTreeMap::new(),
            replaced: BTreeMap::new(),
            returning: BTreeMap::new(),
            taken: BTreeMap::new(),
            demands: BTreeMap::new(),
            changes: ChangeLog::new(source),
            acknowledged: None,
        };
        reported.store_counters(&BTreeSet::new(), rows);
        reported.replaced.clear();
        reported
    }

    /// Takes the rows that were read for some concerts. A row that is gone counts as zeros, which
    /// the leader answers with its floor.
    pub(super) fn store_counters(
        &mut self,
        concerts: &BTreeSet<ConcertId>,
        rows: &BTreeMap<PoolId, SliceRow>,
    ) {
        let mut before = BTreeMap::new();
        for &concert in concerts {
            let tiers = self.counters.remove(&concert).unwrap_or_default().into_iter();
            before.extend(tiers.map(|(tier, counters)| (PoolId { concert, tier }, counters)));
        }
        for pool in before.keys().filter(|pool| !rows.contains_key(pool)) {
            self.returning.remove(pool);
        }
        for (pool, row) in rows {
            self.counters.entry(pool.concert).or_default().push((pool.tier, row.counters));
            before.entry(*pool).or_default();
        }
        before.retain(|pool, before| rows.get(pool).is_none_or(|row| row.counters != *before));
        for pool in before.keys() {
            self.changes.note(*pool);
        }
        self.replaced = before;
    }

    /// Takes the open returns that were read together with the latest counters. A new return has
    /// changed its counters, and the end of one needs no report.
    pub(super) fn store_returning(&mut self, returning: &BTreeMap<PoolId, SeatSet>) {
        self.returning.extend(returning.clone());
    }

    /// Replaces the taken seats of some concerts. A pool that is missing has no seat choice.
    pub(super) fn store_taken(
        &mut self,
        concerts: &BTreeSet<ConcertId>,
        taken: &BTreeMap<PoolId, SeatSet>,
    ) {
        self.taken.retain(|pool, _| !concerts.contains(&pool.concert) || taken.contains_key(pool));
        for (pool, seats) in taken {
            if self.taken.get(pool) != Some(seats) {
                self.taken.insert(*pool, seats.clone());
                self.changes.note(*pool);
            }
        }
    }

    /// Whether any pool with a grant has seats.
    pub(super) fn has_any_seats(&self) -> bool {
        !self.returning.is_empty()
    }

    /// Whether the latest read has changed a pool with seat choice in which nobody waits.
    pub(super) fn has_changed_quiet_seats(&self) -> bool {
        let is_quiet = |pool: &PoolId| self.demand(pool).is_none_or(|it| it.queued.is_zero());
        self.replaced.keys().any(|pool| self.taken.contains_key(pool) && is_quiet(pool))
    }

    /// Replaces the demand for all pools. A pool that is missing has none.
    pub(super) fn store_demands(&mut self, mut demands: BTreeMap<PoolId, QueueDemand>) {
        demands.retain(|_, demand| *demand != QueueDemand::default());
        for pool in demands.keys().chain(self.demands.keys()) {
            if demands.get(pool) != self.demands.get(pool) {
                self.changes.note(*pool);
            }
        }
        self.demands = demands;
    }

    pub(super) fn counters(&self, pool: &PoolId) -> SliceCounters {
        let mut tiers = self.counters.get(&pool.concert).into_iter().flatten();
        tiers.find(|(tier, _)| *tier == pool.tier).map(|(_, found)| *found).unwrap_or_default()
    }

    /// A pool's counters before the latest read.
    pub(super) fn earlier_counters(&self, pool: &PoolId) -> SliceCounters {
        self.replaced.get(pool).copied().unwrap_or_else(|| self.counters(pool))
    }

    pub(super) fn demand(&self, pool: &PoolId) -> Option<&QueueDemand> {
        self.demands.get(pool)
    }

    /// Whether a pool has a grant with numbered seats.
    pub(super) fn has_seats(&self, pool: &PoolId) -> bool {
        self.returning.contains_key(pool)
    }

    pub(super) fn open_return(&self, pool: &PoolId) -> Option<&SeatSet> {
        self.returning.get(pool).filter(|seats| !seats.is_empty())
    }

    /// The pools for which buyers wait.
    pub(super) fn pools_with_queue(&self) -> impl Iterator<Item = PoolId> + '_ {
        let waiting = self.demands.iter().filter(|(_, demand)| !demand.head_quantities.is_empty());
        waiting.map(|(pool, _)| *pool)
    }

    /// At most `count` concerts with tickets, in the order of their names.
    pub(super) fn concerts_after(&self, after: Option<ConcertId>, count: usize) -> Vec<ConcertId> {
        let after = after.map_or(Bound::Unbounded, Bound::Excluded);
        let later = self.counters.range((after, Bound::Unbounded));
        later.take(count).map(|(concert, _)| *concert).collect()
    }

    /// The next page of rows that the leader does not have. Every page also has the pools with
    /// demand: they changed most recently, and would otherwise wait for the last page.
    pub(super) fn next_page(&self) -> (ChangeSpan, Vec<PoolReport>) {
        let mut size = PageSize::default();
        let mut fits = |pool: &PoolId| {
            let won = self.demand(pool).and_then(|demand| demand.won_seats.as_ref());
            size.admits_all(
                self.open_return(pool).into_iter().chain(won).chain(self.taken.get(pool)),
            )
        };
        let (mut span, mut pools) = self.changes.page(self.acknowledged, POOLS_PER_PAGE_MAX);
        if let Some(fitting) = pools.iter().position(|pool| !fits(pool)) {
            (span, pools) = self.changes.page(self.acknowledged, fitting);
        }
        let mut pools: BTreeSet<PoolId> = pools.into_iter().collect();
        if !span.is_last {
            pools.extend(self.demands.keys().take(POOLS_PER_PAGE_MAX).filter(|pool| fits(pool)));
        }
        let rows = pools.into_iter().map(|pool| PoolReport {
            pool,
            counters: self.counters(&pool),
            demand: self.demand(&pool).cloned().unwrap_or_default(),
            returning: self.open_return(&pool).cloned(),
            taken: self.taken.get(&pool).cloned(),
        });
        (span, rows.collect())
    }
}

/// The latest slice of each pool with a grant or a return that is not carried out yet.
///
/// Concerts with waiting buyers come first. The others take turns, so that neither thousands of
/// first grants nor a concert that fails can delay a running sale.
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
            |slice: &SliceGrant| SliceGrant { floor: SliceCounters::ZERO, ..slice.clone() };
        self.slices.extend(answered.iter().map(|slice| (slice.pool, without_floor(slice))));
        self.slices.retain(|pool, slice| {
            let own = reported.counters(pool);
            // Another node may have begun a return that these counters do not show yet.
            let ends_return = slice.accepted.is_some_and(|accepted| {
                accepted > own.returned
                    || (accepted == own.returned && reported.open_return(pool).is_some())
            });
            // A recall stays until an answer withdraws it.
            let asks_for_return = slice.return_up_to > own.returned || slice.recall.is_some();
            slice.granted > own.granted || asks_for_return || ends_return
        });
    }

    /// The pools of which the leader recalls seats.
    pub(super) fn pools_with_recall(&self) -> impl Iterator<Item = PoolId> + '_ {
        self.slices.values().filter(|slice| slice.recall.is_some()).map(|slice| slice.pool)
    }

    pub(super) fn get(&self, pool: &PoolId) -> Option<&SliceGrant> {
        self.slices.get(pool)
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
    use quota_protocol::{DatabaseIdentity, Epoch, Tickets};

    /// Rows with these numbers of granted tickets.
    fn rows(granted: &[(&str, u32)]) -> BTreeMap<PoolId, SliceRow> {
        let row = |granted| SliceRow {
            counters: SliceCounters { granted: Tickets::from_u32(granted), ..SliceCounters::ZERO },
            epoch: Epoch::new(1),
            registered_as: DatabaseIdentity { system: 1, timeline: 1, copy: 1 },
            seeded: Tickets::ZERO,
        };
        granted.iter().map(|(pool, granted)| (pool.parse().unwrap(), row(*granted))).collect()
    }

    /// Sends a page that arrives. Returns its pools with their granted and queued tickets.
    fn send(reported: &mut ReportedPools) -> Vec<String> {
        let (span, rows) = reported.next_page();
        reported.acknowledged = Some(span.end());
        let text = |row: PoolReport| {
            format!("{} {} {}", row.pool, row.counters.granted, row.demand.queued)
        };
        rows.into_iter().map(text).collect()
    }

    #[test]
    fn a_running_sale_is_in_the_first_of_several_pages() {
        let names: Vec<_> = (0..=POOLS_PER_PAGE_MAX).map(|number| format!("c{number}/A")).collect();
        let quiet: Vec<_> = names.iter().map(|name| (name.as_str(), 5)).collect();
        let mut reported = ReportedPools::new(7, &rows(&quiet));
        let queue = QueueDemand { queued: Tickets::from_u32(3), ..QueueDemand::default() };
        reported.store_demands([("hot/A".parse().unwrap(), queue)].into());
        let first = send(&mut reported);
        assert!(first.len() == POOLS_PER_PAGE_MAX + 1 && first.contains(&"hot/A 0 3".to_owned()));
        assert_eq!(send(&mut reported).len(), 2);
    }

    #[test]
    fn a_report_has_only_the_rows_that_the_leader_lacks() {
        let mut reported =
            ReportedPools::new(7, &rows(&[("one/A", 5), ("one/B", 5), ("two/A", 9)]));
        assert_eq!(send(&mut reported), ["one/A 5 0", "one/B 5 0", "two/A 9 0"]);
        let one = BTreeSet::from(["one".parse().unwrap()]);
        reported.store_counters(&one, &rows(&[("one/A", 5), ("one/B", 8)]));
        assert_eq!(send(&mut reported), ["one/B 8 0"]);
        assert!(send(&mut reported).is_empty());

        let queue = QueueDemand { queued: Tickets::from_u32(3), ..QueueDemand::default() };
        reported.store_demands([("new/A".parse().unwrap(), queue)].into());
        assert_eq!(send(&mut reported), ["new/A 0 3"]);
        reported.store_demands(BTreeMap::new());
        assert_eq!(send(&mut reported), ["new/A 0 0"], "the end of a queue is a change");
        reported.store_counters(&one, &rows(&[("one/B", 8)]));
        assert_eq!(send(&mut reported), ["one/A 0 0"], "so is a lost row");

        reported.acknowledged = None;
        assert_eq!(send(&mut reported).len(), 4, "a new leader gets everything");
    }

    #[test]
    fn a_page_ends_when_its_open_returns_are_too_large() {
        let names: Vec<_> = (0..6).map(|number| format!("c{number}/A")).collect();
        let rows = rows(&Vec::from_iter(names.iter().map(|name| (name.as_str(), 5))));
        let mut reported = ReportedPools::new(7, &rows);
        let scattered: SeatSet = (0..70_000_u32).map(|seat| 2 * seat).collect();
        reported.store_returning(&rows.keys().map(|pool| (*pool, scattered.clone())).collect());

        let (span, page) = reported.next_page();
        assert!(!span.is_last && page.iter().all(|row| row.returning.as_ref() == Some(&scattered)));
        assert_eq!([(); 3].map(|()| send(&mut reported).len()), [4, 2, 0]);
    }

    #[test]
    fn taken_seats_are_reported_only_while_a_concert_has_seat_choice() {
        let mut reported = ReportedPools::new(7, &rows(&[("one/A", 5)]));
        send(&mut reported);
        let pool: PoolId = "one/A".parse().unwrap();
        let (read, taken) = (BTreeSet::from([pool.concert]), SeatSet::from_iter([3_u32]));
        for reports in [1, 0] {
            reported.store_taken(&read, &[(pool, taken.clone())].into());
            assert!(reported.next_page().1.iter().all(|row| row.taken.as_ref() == Some(&taken)));
            assert_eq!(send(&mut reported).len(), reports);
        }

        reported.store_taken(&BTreeSet::new(), &BTreeMap::new());
        assert!(!reported.taken.is_empty(), "the concert was not read");
        reported.store_taken(&read, &BTreeMap::new());
        assert!(reported.taken.is_empty());
    }

    fn grant(pool: &str) -> SliceGrant {
        let (pool, granted) = (pool.parse().unwrap(), Tickets::from_u32(5));
        SliceGrant {
            pool,
            granted,
            floor: SliceCounters::ZERO,
            return_up_to: Tickets::ZERO,
            accepted: None,
            seats: None,
            recall: None,
        }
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
