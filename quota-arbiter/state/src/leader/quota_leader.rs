//! The regions' reports and what the leader derives from them.

use std::collections::{BTreeMap, BTreeSet};

use arbiter_api::{ChangeCursor, ChangeSpan, ProviderCalls, SpanOrder};
use quota_protocol::{
    ArbitersBehind, Incarnation, Issuer, PoolId, RegionId, RegionReport, Tickets,
    message::PoolReport,
    policy::{PlannerMemory, RebalancingPolicy},
    wire::SyncResponse,
};

use super::{
    kept_slices::KeptSlices,
    manual_transfers::ManualTransfers,
    move_history::{MoveHistory, TicketMove},
    pool_changes::PoolChanges,
    provider_calls,
    received_report::ReceivedReport,
    seat_choice::SeatRecalls,
    seat_claims::SeatClaim,
    seat_grants::AwaitedGrants,
    seated_draws::DrawProgress,
};
use crate::{
    limits::{DEMAND_MAX_TICKETS, FREED_LATELY_MS, SILENT_AFTER_HEARTBEATS},
    state::{ChangeSet, ReplicatedState},
};

/// The leader's knowledge beside the replicated state.
#[derive(Debug)]
pub struct QuotaLeader {
    pub(super) policy: RebalancingPolicy,
    pub(super) reports: BTreeMap<RegionId, ReceivedReport>,
    /// Regions that were not silent when pools were last planned.
    pub(super) reporting: BTreeSet<RegionId>,
    pub(super) pool_changes: PoolChanges,
    /// The highest incarnation that each region knows.
    incarnations: BTreeMap<RegionId, Incarnation>,
    /// Calls to the payment provider that wait, by region.
    waiting_provider_calls: BTreeMap<RegionId, u64>,
    pub(super) planner_memory: BTreeMap<PoolId, PlannerMemory>,
    /// Totals of returns that the policy requests.
    pub(super) requested_returns: BTreeMap<PoolId, BTreeMap<RegionId, Tickets>>,
    /// Seats that regions should return, because buyers in others wish for them.
    pub(super) recalls: BTreeMap<PoolId, SeatRecalls>,
    pub(super) seat_claims: BTreeMap<quota_protocol::ConcertId, SeatClaim>,
    /// When the changed pools are planned next.
    pub(super) plan_at_ms: u64,
    /// Changed pools that were due then and have not had their turn.
    pub(super) due_pools: Vec<PoolId>,
    /// Pools to plan earlier: a region has run out, or tickets were returned.
    pub(super) urgent_pools: BTreeSet<PoolId>,
    /// Pools to plan without tolerance and cooldown, because an operator asked for it.
    pub(super) forced_pools: BTreeSet<PoolId>,
    pub(super) manual_transfers: ManualTransfers,
    pub(super) kept_slices: KeptSlices,
    pub(super) awaited_grants: AwaitedGrants,
    pub(super) draws: DrawProgress,
    move_history: MoveHistory,
    /// Buyers without a decision, as each region counted them last.
    waiting_buyers: BTreeMap<RegionId, u64>,
    /// When a release or a refund was last reported, for the pools that had one lately.
    freed_ms: BTreeMap<PoolId, u64>,
    /// When this node became the leader.
    elected_ms: u64,
}

impl QuotaLeader {
    /// A leader that has received no report yet.
    pub fn new(policy: RebalancingPolicy) -> Self {
        Self {
            policy,
            reports: BTreeMap::new(),
            reporting: BTreeSet::new(),
            pool_changes: PoolChanges::new(0),
            incarnations: BTreeMap::new(),
            waiting_provider_calls: BTreeMap::new(),
            planner_memory: BTreeMap::new(),
            requested_returns: BTreeMap::new(),
            recalls: BTreeMap::new(),
            seat_claims: BTreeMap::new(),
            plan_at_ms: 0,
            due_pools: Vec::new(),
            urgent_pools: BTreeSet::new(),
            forced_pools: BTreeSet::new(),
            manual_transfers: ManualTransfers::default(),
            kept_slices: KeptSlices::default(),
            awaited_grants: AwaitedGrants::default(),
            draws: DrawProgress::default(),
            move_history: MoveHistory::default(),
            waiting_buyers: BTreeMap::new(),
            freed_ms: BTreeMap::new(),
            elected_ms: 0,
        }
    }

    /// Forgets all that only a leader knows, because another node leads now.
    pub fn resign(&mut self) {
        let kept_slices = std::mem::take(&mut self.kept_slices);
        *self = Self { kept_slices, ..Self::new(self.policy.clone()) };
    }

    /// Remembers when this node became the leader. `random` tells its answers from those of all
    /// other leaders.
    pub fn note_election(&mut self, now_ms: u64, random: u64) {
        self.pool_changes = PoolChanges::new(random);
        self.elected_ms = now_ms;
    }

    /// Takes a report with all pools of a region.
    pub fn receive_report(&mut self, now_ms: u64, report: RegionReport) {
        self.receive_changes(now_ms, report, None);
    }

    /// Takes a report with the pools that changed within `span`. Its syntax has been checked
    /// already. The issuer judges its counters when it applies what follows from them.
    pub fn receive_changes(
        &mut self,
        now_ms: u64,
        mut report: RegionReport,
        span: Option<ChangeSpan>,
    ) -> SpanOrder {
        let region = report.region;
        let order = ReceivedReport::order(self.reports.get(&region), &report, span);
        if matches!(order, SpanOrder::Late | SpanOrder::Gap) {
            return order;
        }
        self.freed_ms.retain(|_, at_ms| now_ms.saturating_sub(*at_ms) < FREED_LATELY_MS);
        for row in &mut report.pools {
            let freed = |row: &PoolReport| (row.counters.released, row.counters.refunded);
            if self.row(&region, &row.pool).is_some_and(|before| freed(before) != freed(row)) {
                self.freed_ms.insert(row.pool, now_ms);
            }
            let most = Tickets::from_u32(DEMAND_MAX_TICKETS);
            row.demand.queued = row.demand.queued.min(most);
            row.demand.rate_per_min = row.demand.rate_per_min.min(most);
            for quantity in &mut row.demand.head_quantities {
                *quantity = (*quantity).min(most);
            }
            let serves_wish = !row.demand.wishes.is_empty() || self.recalls.contains_key(&row.pool);
            if row.demand.queued > row.counters.available() || serves_wish {
                self.urgent_pools.insert(row.pool);
            }
        }
        let received = self.reports.entry(region).or_insert_with(|| ReceivedReport::new(&report));
        for pool in received.take(report, span, order) {
            self.pool_changes.plan(pool, now_ms);
        }
        received.at_ms = now_ms;
        order
    }

    /// The changes that this leader has from the reports of a region's present registration.
    pub fn report_cursor(&self, issuer: &Issuer, region: &RegionId) -> Option<ChangeCursor> {
        self.reports.get(region).filter(|received| received.is_current(issuer))?.cursor
    }

    /// Remembers the highest incarnation that a region knows.
    pub fn note_incarnation(&mut self, region: RegionId, known: Incarnation) {
        self.incarnations.insert(region, known);
    }

    /// Remembers how many calls to the payment provider wait in a region.
    pub fn note_provider_calls(&mut self, region: RegionId, waiting: u64) {
        self.waiting_provider_calls.insert(region, waiting.min(DEMAND_MAX_TICKETS.into()));
    }

    /// A region's part of the calls that the payment provider accepts.
    pub fn provider_calls(
        &self,
        issuer: &Issuer,
        region: &RegionId,
        calls_per_s: u32,
        now_ms: u64,
    ) -> ProviderCalls {
        let waiting = self.waiting_provider_calls.iter();
        let in_contact = waiting.filter(|(other, _)| !self.is_silent(other, now_ms));
        let in_contact = in_contact.map(|(other, calls)| (*other, *calls)).collect();
        provider_calls::divide(calls_per_s, issuer.regions().len(), &in_contact, region)
    }

    /// Remembers how many buyers wait in a region.
    pub fn note_waiting_buyers(&mut self, region: RegionId, buyers: u64) {
        self.waiting_buyers.insert(region, buyers.min(DEMAND_MAX_TICKETS.into()));
    }

    /// Whether a region knows a later incarnation of the arbiters than this one.
    pub fn behind(&self, issuer: &Issuer, region: &RegionId) -> Option<ArbitersBehind> {
        self.incarnations.get(region).and_then(|known| issuer.behind(*known))
    }

    /// An answer with all pools; see also [`Self::changed_pools`].
    pub fn answer(&self, issuer: &Issuer, region: &RegionId) -> SyncResponse {
        let requested = |pool: &PoolId| self.requested_return(region, pool);
        let update = issuer.grant_update(region, requested);
        let mut answer = SyncResponse::new(&issuer.current_registration(region), update);
        for slice in &mut answer.slices {
            slice.recall = self.recall(region, &slice.pool);
        }
        answer
    }

    /// The total that a region should have returned to a pool.
    pub(super) fn requested_return(&self, region: &RegionId, pool: &PoolId) -> Tickets {
        let by_policy = self.requested_returns.get(pool).and_then(|regions| regions.get(region));
        let by_operators = self.manual_transfers.requested_return(region, pool);
        by_operators.max(by_policy.copied().unwrap_or_default())
    }

    /// Processes the changes of an applied log entry. Returned tickets are planned at once, since
    /// another region waits for them.
    pub fn applied(&mut self, state: &ReplicatedState, now_ms: u64, changes: &ChangeSet) {
        for (region, pool, tickets) in &changes.returned {
            self.urgent_pools.insert(*pool);
            self.manual_transfers.note_returned(state.issuer(), region, pool, *tickets);
        }
        if let Some(continued) = &changes.continued {
            self.kept_slices.record(continued);
        }
        self.pool_changes.record(state, now_ms, changes);
        self.move_history.record(now_ms, changes);
    }

    /// Plans these pools in the next round, without tolerance and cooldown.
    pub fn rebalance(&mut self, pools: impl IntoIterator<Item = PoolId>) {
        for pool in pools {
            self.forced_pools.insert(pool);
            self.urgent_pools.insert(pool);
        }
    }

    /// Requests tickets from a region, for another region or for the pool.
    pub fn begin_manual_transfer(
        &mut self,
        state: &ReplicatedState,
        now_ms: u64,
        pool: PoolId,
        (from, to): (RegionId, Option<RegionId>),
        tickets: Tickets,
    ) {
        let accepted = state.issuer().slice(&from, &pool).accepted;
        let returned = self.row(&from, &pool).map_or(accepted, |row| row.counters.returned);
        self.manual_transfers.begin(now_ms, pool, (from, to), returned, tickets);
        self.pool_changes.note(pool, now_ms);
        self.pool_changes.note_urgent(from);
    }

    /// Whether the next round should not wait for the next tick.
    pub fn wants_early_round(&self) -> bool {
        !self.urgent_pools.is_empty()
    }

    /// When a region's latest report arrived, on the caller's clock.
    pub fn last_report_ms(&self, region: &RegionId) -> Option<u64> {
        self.reports.get(region).map(|received| received.at_ms)
    }

    /// Whether a region has not reported for too long.
    pub fn is_silent(&self, region: &RegionId, now_ms: u64) -> bool {
        self.reports.get(region).is_none_or(|received| !self.is_fresh(received, now_ms))
    }

    /// A region's latest counters and demand for a pool.
    pub fn row(&self, region: &RegionId, pool: &PoolId) -> Option<&PoolReport> {
        self.reports.get(region).and_then(|received| received.row(pool))
    }

    /// Whether tickets of a pool have just come back, and may be on their way to the next buyer.
    pub fn was_freed_lately(&self, pool: &PoolId) -> bool {
        self.freed_ms.contains_key(pool)
    }

    /// How many buyers wait in a region; `None` if it has not said so.
    pub fn waiting_buyers(&self, region: &RegionId) -> Option<u64> {
        self.waiting_buyers.get(region).copied()
    }

    /// When this node became the leader.
    pub fn elected_ms(&self) -> u64 {
        self.elected_ms
    }

    /// The latest ticket moves, oldest first.
    pub fn moves(&self) -> impl Iterator<Item = &TicketMove> {
        self.move_history.iter()
    }

    /// A region's report, if it is recent and tells the present state of this pool.
    pub(super) fn usable_report(
        &self,
        issuer: &Issuer,
        region: &RegionId,
        pool: &PoolId,
        now_ms: u64,
    ) -> Option<&ReceivedReport> {
        self.reports.get(region).filter(|received| {
            let covers_pool = received.is_complete || received.row(pool).is_some();
            covers_pool && received.is_current(issuer) && self.is_fresh(received, now_ms)
        })
    }

    pub(super) fn is_fresh(&self, received: &ReceivedReport, now_ms: u64) -> bool {
        let age_max_ms = SILENT_AFTER_HEARTBEATS * self.policy.heartbeat_ms;
        now_ms.saturating_sub(received.at_ms) < age_max_ms
    }
}
