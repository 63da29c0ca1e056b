//! What the leader knows about the sale, as plain figures. Each has its age, by the leader's clock.

use std::collections::{BTreeMap, BTreeSet};

use arbiter_api::{ConcertOrder, ReplyMeta};
use quota_protocol::{
    ConcertId, RegionId,
    issuer::{RegionRecord, RegionState},
};
use region_api::Timestamp;

use crate::{
    http::views::unsold,
    limits::{RECENT_MOVES_MS, SALES_STALLED_MS},
    node::NodeView,
};

/// The sale in all regions. Numbers of tickets are those of the concerts on sale.
pub(super) struct SalesOverview {
    /// The answering arbiter, and the present time.
    pub(super) meta: ReplyMeta,
    /// Titles of the concerts on sale.
    pub(super) on_sale: Vec<String>,
    /// How long the sale that opened or was resumed last has been going on. `None` if all sales are
    /// paused.
    pub(super) opened_ms: Option<u64>,
    /// The next concert to go on sale, and when.
    pub(super) next_opening: Option<(Timestamp, String)>,
    /// All tickets.
    pub(super) total: u64,
    /// Tickets that no region holds.
    pub(super) unallocated: u64,
    /// All regions, sorted by name.
    pub(super) regions: Vec<RegionFigures>,
    /// Time since this arbiter became the leader.
    pub(super) elected_age_ms: u64,
    /// Age of the first report that this leader received.
    pub(super) first_report_age_ms: Option<u64>,
    /// Time since the latest sale that this leader noticed.
    pub(super) last_sale_age_ms: Option<u64>,
    /// Tickets sold in each of the latest intervals, oldest first.
    pub(super) sold_by_interval: Vec<u64>,
    /// Concerts on sale that an operator has paused.
    pub(super) paused: Vec<ConcertId>,
    /// Concerts whose tickets an operator has stopped from moving.
    pub(super) frozen: BTreeSet<ConcertId>,
    /// After a restore of the arbiters: the regions that have not registered again.
    pub(super) awaited: Option<Vec<RegionId>>,
    /// Evidence that the arbiters have lost grants.
    pub(super) forgotten: Option<String>,
}

/// One region. Its figures are those of its latest report.
pub(super) struct RegionFigures {
    pub(super) region: RegionId,
    pub(super) state: RegionState,
    /// Whether it has ever started.
    pub(super) is_registered: bool,
    /// Whether it has not reported for too long.
    pub(super) is_silent: bool,
    /// `None` if it has not reported to this leader. The figures then come from the arbiters' log.
    pub(super) report_age_ms: Option<u64>,
    /// Set if the region ignores the arbiters: the reason, and what to do.
    pub(super) behind: Option<String>,
    pub(super) free: u64,
    pub(super) held: u64,
    pub(super) sold: u64,
    /// Tickets that the region can still sell without a connection to the arbiters.
    pub(super) unsold_at_most: u64,
    /// Buyers without a decision.
    pub(super) waiting: Option<u64>,
    /// Tickets that buyers wait for, without those of paused concerts.
    pub(super) requested: u64,
    /// How long the first buyer has waited.
    pub(super) longest_wait_ms: u64,
    pub(super) sold_per_s: Option<f64>,
    /// Tickets that the region received lately.
    pub(super) received: u64,
    /// Tickets that it returned lately.
    pub(super) returned: u64,
}

impl SalesOverview {
    /// Reads the figures of this moment.
    pub(super) fn of(view: &NodeView<'_>) -> Self {
        let (state, issuer, now_ms) = (view.state(), view.state().issuer(), view.now_ms());
        let (meta, sales) = (view.meta(), view.leader().sales_history());
        let now = meta.as_of;
        let on_sale = state.concerts().values().filter(|order| is_on_sale(order, now));
        let on_sale = on_sale.collect::<Vec<_>>();
        let (paused, active) = (
            on_sale.iter().filter(|order| order.paused),
            on_sale.iter().filter(|order| !order.paused),
        );
        let opened_at = active.map(|order| {
            let opened_at = order.definition.sale_opens_at;
            order.resumed_at.map_or(opened_at, |resumed_at| resumed_at.max(opened_at))
        });
        let upcoming = state
            .concerts()
            .values()
            .filter(|order| order.closed_at.is_none() && order.definition.sale_opens_at > now);
        let next_opening = upcoming.min_by_key(|order| order.definition.sale_opens_at);
        let concerts = on_sale.iter().map(|order| order.concert).collect::<BTreeSet<_>>();
        let mut overview = Self {
            meta,
            on_sale: on_sale.iter().map(|order| order.definition.title.clone()).collect(),
            opened_ms: opened_at.max().map(|at| now.ms().saturating_sub(at.ms())),
            next_opening: next_opening
                .map(|order| (order.definition.sale_opens_at, order.definition.title.clone())),
            total: 0,
            unallocated: 0,
            regions: Vec::new(),
            elected_age_ms: now_ms.saturating_sub(view.leader().elected_ms()),
            first_report_age_ms: sales.first_report_ms().map(|at| now_ms.saturating_sub(at)),
            last_sale_age_ms: sales.last_sale_ms().map(|at| now_ms.saturating_sub(at)),
            sold_by_interval: sales.sold_by_interval(now_ms),
            paused: paused.map(|order| order.concert).collect(),
            frozen: BTreeSet::new(),
            awaited: issuer.recovering().map(|regions| regions.iter().copied().collect()),
            forgotten: issuer.forgotten().map(ToString::to_string),
        };
        for (id, pool) in issuer.pools() {
            if !concerts.contains(&id.concert) {
                continue;
            }
            overview.total += pool.total.get();
            overview.unallocated += pool.unallocated.get();
            if pool.frozen {
                overview.frozen.insert(id.concert);
            }
        }
        let moved = RecentMoves::of(view);
        let regions = issuer.regions().iter();
        let figures = regions.map(|(region, record)| {
            let mut figures = RegionFigures::new(view, region, record);
            figures.count_tickets(view, &concerts, &overview.paused);
            figures.received = moved.received.get(region).copied().unwrap_or_default();
            figures.returned = moved.returned.get(region).copied().unwrap_or_default();
            figures
        });
        overview.regions = figures.collect();
        overview
    }

    /// Regions that report. Only their figures are recent.
    pub(super) fn reporting(&self) -> impl Iterator<Item = &RegionFigures> {
        self.regions.iter().filter(|region| !region.is_silent)
    }

    /// Regions that may be selling without the arbiters' knowledge.
    pub(super) fn cut_off(&self) -> impl Iterator<Item = &RegionFigures> {
        self.regions.iter().filter(|region| region.is_cut_off())
    }

    /// Buyers who wait, as far as regions report them.
    pub(super) fn waiting(&self) -> u64 {
        self.reporting().filter_map(|region| region.waiting).sum()
    }

    /// Tickets that buyers wait for, without those of paused concerts.
    pub(super) fn requested(&self) -> u64 {
        self.reporting().map(|region| region.requested).sum()
    }

    /// Tickets that nobody has on hold.
    pub(super) fn free(&self) -> u64 {
        self.unallocated + self.reporting().map(|region| region.free).sum::<u64>()
    }

    /// Tickets that buyers are paying for.
    pub(super) fn held(&self) -> u64 {
        self.reporting().map(|region| region.held).sum()
    }

    /// Tickets sold in all regions, also in those that do not report.
    pub(super) fn sold(&self) -> u64 {
        self.regions.iter().map(|region| region.sold).sum()
    }

    /// Tickets sold in all regions per second.
    pub(super) fn sold_per_s(&self) -> f64 {
        self.reporting().filter_map(|region| region.sold_per_s).sum()
    }

    /// How long nothing has been sold, if buyers wait for tickets that are left and it is too long.
    pub(super) fn stalled_ms(&self) -> Option<u64> {
        let since_sale_ms = self.last_sale_age_ms.or(self.first_report_age_ms)?;
        let stalled_ms = since_sale_ms.min(self.opened_ms?);
        // The number of buyers is known for all concerts together, also while a region's Redis is
        // away. The requested tickets of each concert are not known then.
        let buyers_wait =
            if self.paused.is_empty() { self.waiting() > 0 } else { self.requested() > 0 };
        let is_sale_due = buyers_wait && self.free() + self.held() > 0;
        (is_sale_due && stalled_ms >= SALES_STALLED_MS).then_some(stalled_ms)
    }

    /// Whether every ticket is sold.
    pub(super) fn is_sold_out(&self) -> bool {
        let may_have_tickets = |region: &RegionFigures| region.unsold_at_most > 0;
        self.total > 0 && self.free() + self.held() == 0 && !self.cut_off().any(may_have_tickets)
    }
}

impl RegionFigures {
    fn new(view: &NodeView<'_>, region: &RegionId, record: &RegionRecord) -> Self {
        let (leader, issuer) = (view.leader(), view.state().issuer());
        let received_ms = leader.last_report_ms(region);
        Self {
            region: *region,
            state: record.state,
            is_registered: record.identity.is_some(),
            is_silent: view.is_silent(region),
            report_age_ms: received_ms.map(|at| view.now_ms().saturating_sub(at)),
            behind: leader.behind(issuer, region).map(|behind| behind.to_string()),
            free: 0,
            held: 0,
            sold: 0,
            unsold_at_most: 0,
            waiting: leader.waiting_buyers(region),
            requested: 0,
            longest_wait_ms: 0,
            sold_per_s: leader.sales_history().sold_per_s(region),
            received: 0,
            returned: 0,
        }
    }

    fn count_tickets(
        &mut self,
        view: &NodeView<'_>,
        concerts: &BTreeSet<ConcertId>,
        paused: &[ConcertId],
    ) {
        let pools = view.state().issuer().pools().iter();
        for (id, pool) in pools.filter(|(id, _)| concerts.contains(&id.concert)) {
            let slice = pool.slices.get(&self.region).copied().unwrap_or_default();
            // A region that was written off sells nothing, whatever it reported before.
            let is_active = self.state != RegionState::WrittenOff;
            let row = view.leader().row(&self.region, id).filter(|_| is_active);
            let counters = row.map_or(slice.floor, |row| row.counters);
            self.free += counters.available().get();
            self.held += counters.held().get();
            self.sold += counters.sold_net().get();
            self.unsold_at_most += unsold(&slice).get();
            if !paused.contains(&id.concert) {
                self.requested += row.map_or(0, |row| row.demand.queued.get());
            }
            let waited_ms = row.map_or(0, |row| row.demand.waited_ms);
            self.longest_wait_ms = self.longest_wait_ms.max(waited_ms);
        }
    }

    /// Whether the region has a database that may be selling, but does not report.
    pub(super) fn is_cut_off(&self) -> bool {
        self.is_silent && self.is_registered && self.state != RegionState::WrittenOff
    }
}

/// Whether buyers can join the queue. A paused sale counts, too.
pub(super) fn is_on_sale(order: &ConcertOrder, now: Timestamp) -> bool {
    !order.has_ended(now) && order.definition.sale_opens_at <= now
}

/// Tickets that moved lately, by region.
#[derive(Default)]
struct RecentMoves {
    received: BTreeMap<RegionId, u64>,
    returned: BTreeMap<RegionId, u64>,
}

impl RecentMoves {
    fn of(view: &NodeView<'_>) -> Self {
        let mut moves = Self::default();
        let since_ms = view.now_ms().saturating_sub(RECENT_MOVES_MS);
        for ticket_move in view.leader().moves().filter(|one| one.at_ms >= since_ms) {
            if let Some(region) = ticket_move.to {
                *moves.received.entry(region).or_default() += ticket_move.tickets.get();
            }
            if let Some(region) = ticket_move.from {
                *moves.returned.entry(region).or_default() += ticket_move.tickets.get();
            }
        }
        moves
    }
}
