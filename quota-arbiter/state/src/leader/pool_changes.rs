//! Which pools have changed: those that the leader plans, and those that it tells the regions of.
//! A pool in which nothing happens costs no work.

use std::collections::BTreeMap;

use arbiter_api::{
    ChangeCursor, ChangeLog, ChangeSpan, ConcertOrder, PoolStock, concerts::needs_pools,
    limits::POOLS_PER_PAGE_MAX,
};
use quota_protocol::{
    ConcertId, Issuer, PoolId, RegionId, Tickets,
    issuer::{Pool, RegionState},
    message::SliceGrant,
    page_size::PageSize,
    wire::SyncResponse,
};
use region_api::Timestamp;

use super::QuotaLeader;
use crate::{
    limits::UPCOMING_SALES_INTERVAL_MS,
    state::{ChangeSet, ReplicatedState},
};

/// The changes since this leader's election.
#[derive(Debug)]
pub(super) struct PoolChanges {
    log: ChangeLog<PoolId>,
    /// Number of the latest change that a region must hear of at once.
    urgent: BTreeMap<RegionId, u64>,
    /// Pools that are planned once per heartbeat, each with the time of its latest change.
    pub(super) planned: BTreeMap<PoolId, u64>,
    /// Changed concerts without pools, whose sales may be near now.
    announced: Vec<ConcertId>,
    /// When all announced concerts are checked next.
    check_announced_at_ms: u64,
    /// False until this node works as the leader. A follower records nothing.
    is_recording: bool,
}

/// The next page of changed pools for a region.
#[derive(Clone, Debug)]
pub struct ChangedPools {
    /// The region's registration, and its slices of these pools.
    pub answer: SyncResponse,
    /// Tickets left in all regions together.
    pub stock: BTreeMap<PoolId, PoolStock>,
    /// The changes in this page.
    pub span: ChangeSpan,
}

impl PoolChanges {
    /// `source` must differ from that of every earlier leader.
    pub(super) fn new(source: u64) -> Self {
        Self {
            log: ChangeLog::new(source),
            urgent: BTreeMap::new(),
            planned: BTreeMap::new(),
            announced: Vec::new(),
            check_announced_at_ms: 0,
            is_recording: false,
        }
    }

    /// Plans a pool in the next rounds.
    pub(super) fn plan(&mut self, pool: PoolId, now_ms: u64) {
        self.planned.insert(pool, now_ms);
    }

    /// Plans all pools in the next rounds, also those of upcoming sales.
    pub(super) fn plan_all(&mut self, issuer: &Issuer, now_ms: u64) {
        self.planned.extend(issuer.pools().keys().map(|pool| (*pool, now_ms)));
        self.check_announced_at_ms = 0;
    }

    /// Puts a pool into the next answers, and plans it.
    pub(super) fn note(&mut self, pool: PoolId, now_ms: u64) {
        self.log.note(pool);
        self.plan(pool, now_ms);
    }

    /// Ends a region's waiting for an answer, because of the changes so far.
    pub(super) fn note_urgent(&mut self, region: RegionId) {
        self.urgent.insert(region, self.log.latest());
    }

    /// Begins to record, with every pool as changed. Does nothing the second time.
    pub(super) fn start(&mut self, state: &ReplicatedState, now_ms: u64) {
        if !std::mem::replace(&mut self.is_recording, true) {
            self.note_all(state, now_ms);
        }
    }

    fn note_all(&mut self, state: &ReplicatedState, now_ms: u64) {
        for pool in state.issuer().pools().keys() {
            self.log.note(*pool);
        }
        self.plan_all(state.issuer(), now_ms);
    }

    /// Records the changes of an applied log entry.
    pub(super) fn record(&mut self, state: &ReplicatedState, now_ms: u64, changes: &ChangeSet) {
        if !self.is_recording {
            return;
        }
        if changes.all_pools {
            self.note_all(state, now_ms);
        }
        for concert in &changes.concerts {
            if !state.has_pools(concert) {
                self.announced.push(*concert);
            }
            for (pool, _) in state.issuer().pools_of(*concert) {
                self.note(*pool, now_ms);
            }
        }
        for pool in &changes.pools {
            self.note(*pool, now_ms);
        }
        for (region, ..) in &changes.granted {
            self.note_urgent(*region);
        }
        // Until it hears of that, a region returns no further seats and takes no grant.
        for region in &changes.accepted_seats {
            self.note_urgent(*region);
        }
    }
}

impl QuotaLeader {
    /// Plans the pools of sales that open soon, so that the regions have tickets beforehand. `now`
    /// is the time of day, `now_ms` the leader's own clock.
    pub fn plan_upcoming_sales(&mut self, state: &ReplicatedState, now: Timestamp, now_ms: u64) {
        self.draws.now = Some(now);
        self.kept_slices.remove_expired(now);
        let changes = &mut self.pool_changes;
        let changed = std::mem::take(&mut changes.announced);
        let is_upcoming = |order: &&ConcertOrder| {
            needs_pools(&order.definition, now)
                && !order.has_ended(now)
                && !state.has_pools(&order.concert)
        };
        let upcoming: Vec<_> = if now_ms >= changes.check_announced_at_ms {
            changes.check_announced_at_ms = now_ms + UPCOMING_SALES_INTERVAL_MS;
            state.concerts(..).filter(is_upcoming).collect()
        } else {
            let orders = changed.iter().filter_map(|concert| state.concert(concert));
            orders.filter(is_upcoming).collect()
        };
        for (pool, _) in upcoming.into_iter().flat_map(ConcertOrder::totals) {
            changes.plan(pool, now_ms);
        }
    }

    /// Must precede this leader's first answer. Further calls do nothing.
    pub fn begin_answers(&mut self, state: &ReplicatedState, now_ms: u64) {
        self.pool_changes.start(state, now_ms);
    }

    /// Whether a region lacks a grant or a request to return tickets, or has no answer of this
    /// leader yet.
    pub fn has_changes(&self, region: &RegionId, cursor: Option<ChangeCursor>) -> bool {
        let PoolChanges { log, urgent, .. } = &self.pool_changes;
        let first = log.latest().min(1);
        log.received_up_to(cursor) < urgent.get(region).copied().unwrap_or_default().max(first)
    }

    /// The pools that changed after a region's cursor, and the stock of those `concerts` that have
    /// pools: the region could not store it before it had them.
    pub fn changed_pools(
        &self,
        state: &ReplicatedState,
        region: &RegionId,
        cursor: Option<ChangeCursor>,
        concerts: &[ConcertOrder],
    ) -> ChangedPools {
        let issuer = state.issuer();
        let (span, slices) = self.page_of_slices(issuer, region, cursor);
        let pools: Vec<PoolId> = slices.keys().copied().collect();
        let mut answer = SyncResponse::new(&issuer.current_registration(region), None);
        let record = issuer.regions().get(region);
        if record.is_some_and(|record| record.state != RegionState::WrittenOff) {
            answer.slices = slices.into_values().collect();
        }
        let of_concerts = concerts.iter().flat_map(|order| issuer.pools_of(order.concert));
        let of_concerts = of_concerts.map(|(pool, _)| *pool);
        let stock = pools
            .into_iter()
            .chain(of_concerts)
            .filter_map(|id| Some((id, PoolStock::of(issuer, &*state.pool(&id)?))));
        ChangedPools { answer, stock: stock.collect(), span }
    }

    /// A region's slices of the next page of changed pools. Large sets of seats end it early.
    fn page_of_slices(
        &self,
        issuer: &Issuer,
        region: &RegionId,
        cursor: Option<ChangeCursor>,
    ) -> (ChangeSpan, BTreeMap<PoolId, SliceGrant>) {
        let (log, no_pool) = (&self.pool_changes.log, Pool::new(Tickets::ZERO));
        let slice_of = |id: PoolId| {
            let pool = issuer.pools().get(&id).unwrap_or(&no_pool);
            let slice = pool.slice_grant(id, region, self.requested_return(region, &id));
            (id, SliceGrant { recall: self.recall(region, &id), ..slice })
        };
        let mut size = PageSize::default();
        let mut fits = |(_, slice): &(PoolId, SliceGrant)| size.admits(slice.seats.as_ref());

        let (mut span, pools) = log.page(cursor, POOLS_PER_PAGE_MAX);
        let changed = pools.iter().copied().map(slice_of);
        let mut slices: BTreeMap<_, _> = changed.take_while(&mut fits).collect();
        if slices.len() < pools.len() {
            span = log.page(cursor, slices.len()).0;
        }

        // The grants and floors of running sales do not wait for the last page.
        if let Some(received) = self.reports.get(region).filter(|_| !span.is_last) {
            let running = received.pools_with_demand().take(POOLS_PER_PAGE_MAX);
            let running = running.filter(|pool| !slices.contains_key(pool)).map(slice_of);
            let running: Vec<_> = running.filter(fits).collect();
            slices.extend(running);
        }
        (span, slices)
    }
}
