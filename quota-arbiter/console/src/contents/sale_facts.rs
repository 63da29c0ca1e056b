//! The leader's view of the sale, as plain figures. Each has its age, by the leader's clock.
//!
//! Reading them blocks the node's thread. It takes one pass over the pools, which exist only around
//! a sale, and never one over all concerts. Tickets come from the floors in the log, so they add up
//! to the total and outlast a change of leader.

use std::{
    borrow::Cow,
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};

use arbiter_api::{
    ConcertOrder, ReplyMeta,
    overview::{ConcertFigures, ConsoleAlarm, NextOpening, SalesCurve},
};
use quota_protocol::{ChannelId, ConcertId, PoolId, RegionId, issuer::Pool};
use region_api::{SeatMap, Timestamp, VenueZone, shop::ShopKey, wire::AccessCode};

pub(crate) use super::region_facts::RegionFacts;
use arbiter_common::{
    limits::SALES_RATE_PERIOD_S,
    node_reports::RegionVitals,
    view::{NodeView, unsold},
};
use arbiter_state::state::ReplicatedState;

use super::{
    concert_state::SoldTickets,
    draw_facts::{DrawEnds, DrawFacts, concerts_before_draw, draw_ends},
    gate_facts::GateFacts,
};
use crate::limits::{
    DRAW_SHOWN_MS, LISTED_CONCERTS_MAX, RECENT_MOVES_MS, SALES_STALLED_MS, UNSERVED_WAIT_MS,
};

/// The sale of the selected concerts in all regions: of one concert, or of all that are on sale.
pub(crate) struct SaleFacts {
    /// The answering arbiter, and the present time.
    pub(crate) meta: ReplyMeta,
    /// Whether all concerts on sale are selected.
    pub(crate) is_whole_sale: bool,
    /// Number of selected concerts.
    pub(crate) selected: usize,
    /// Number of those that are on sale.
    pub(crate) on_sale: usize,
    /// The busiest of the selected concerts.
    pub(crate) busiest: Vec<ConcertFigures>,
    /// The selected concert, if there is only one.
    pub(crate) only: Option<ConcertOrder>,
    /// Its map, if it has numbered seats.
    pub(crate) seat_map: Option<SeatMap>,
    /// The zone that the selected concerts have in common, or else the shop's.
    pub(crate) time_zone: Option<VenueZone>,
    /// Whether a buyer who is there waits for tickets that are free, or mostly on hold and unpaid.
    pub(crate) has_unserved_buyers: bool,
    /// How long the sale that opened or was resumed last has been going on. `None` if all sales are
    /// paused or in a draw.
    pub(crate) opened_ms: Option<u64>,
    pub(crate) next_opening: Option<NextOpening>,
    /// All tickets.
    pub(crate) total: u64,
    /// Tickets that no region holds.
    pub(crate) unallocated: u64,
    /// All regions, sorted by name.
    pub(crate) regions: Vec<RegionFacts>,
    /// Time since this arbiter became the leader.
    pub(crate) elected_age_ms: u64,
    pub(crate) last_sale_age_ms: Option<u64>,
    pub(crate) history: SalesCurve,
    /// Concerts on sale that an operator has paused.
    pub(crate) paused: BTreeSet<ConcertId>,
    /// Concerts whose tickets an operator has stopped from moving.
    pub(crate) frozen: BTreeSet<ConcertId>,
    /// After a restore of the arbiters: the regions that have not registered again.
    pub(crate) awaited: Option<Vec<RegionId>>,
    /// Evidence that the arbiters have lost grants.
    pub(crate) forgotten: Option<String>,
    /// The draws of the selected concerts, and of coming ones. Unfinished draws are first.
    pub(crate) draws: Vec<DrawFacts>,
    pub(crate) gates: GateFacts,
    /// Tickets that channels have. They are not part of `total`.
    pub(crate) in_channels: u64,
    /// House seats that are not issued. They are part of `total`.
    pub(crate) blocked: u64,
    /// After a restore of the arbiters: the channels whose counters are not confirmed.
    pub(crate) awaited_channels: BTreeSet<ChannelId>,
    /// The voters, and whether each answers the leader.
    pub(crate) arbiters: BTreeMap<u64, bool>,
    /// The findings that `alerts watch` has reported lately.
    pub(crate) watched: Vec<ConsoleAlarm>,
}

/// A concert with its sums over all tiers and regions.
pub(super) struct ConcertTally<'a> {
    pub(super) order: &'a ConcertOrder,
    total: u64,
    sold: u64,
    pub(super) waiting: u64,
    /// Tickets sold in the period of the rate.
    recent: u64,
}

pub(super) type ConcertTallies<'a> = BTreeMap<ConcertId, ConcertTally<'a>>;

impl SaleFacts {
    /// Reads the figures of this moment. `None` if `concert` does not exist.
    pub(crate) fn of(
        view: &NodeView<'_>,
        concert: Option<ConcertId>,
        mut vitals: BTreeMap<RegionId, RegionVitals>,
    ) -> Option<Self> {
        let (issuer, meta) = (view.state().issuer(), view.meta());
        let now = meta.as_of;
        let orders = match &concert {
            Some(concert) => vec![view.state().concert(concert)?],
            None => concerts_with_pools(view).collect(),
        };
        let selected = orders.iter().filter(|order| concert.is_some() || is_on_sale(order, now));
        let tally = |order| ConcertTally { order, total: 0, sold: 0, waiting: 0, recent: 0 };
        let tallies: ConcertTallies = selected.map(|order| (order.concert, tally(order))).collect();
        let on_sale = || orders.iter().filter(|order| is_on_sale(order, now));
        let series = view.sales().of_concert(concert.as_ref());
        let regions = issuer.regions().iter().map(|(region, record)| {
            RegionFacts::new(view, region, record, vitals.remove(region).unwrap_or_default())
        });
        let regions: Vec<_> = regions.collect();

        let ahead = concert.is_none().then(|| concerts_before_draw(view.state(), now));
        let drawn = orders.iter().copied().chain(ahead.into_iter().flatten());
        let draws = DrawFacts::of_concerts(view.state(), drawn, &regions, now);
        let draw_ends = draw_ends(&draws, now);
        let opened_at = on_sale().filter(|order| !order.paused).filter_map(|order| {
            let opens_at = order.definition.sale_opens_at;
            let served_at = draw_ends.get(&order.concert).copied().unwrap_or(Some(opens_at))?;
            Some(opens_at.max(served_at).max(order.resumed_at.unwrap_or(opens_at)))
        });

        let only = tallies.values().next().filter(|_| tallies.len() == 1);
        let voters = view.driver().members().voters.into_iter();
        let mut facts = Self {
            meta,
            is_whole_sale: concert.is_none(),
            selected: tallies.len(),
            on_sale: on_sale().count(),
            busiest: Vec::new(),
            only: only.map(|tally| tally.order.clone()),
            seat_map: only
                .and_then(|it| view.state().seat_maps().of(&it.order.definition).cloned()),
            time_zone: common_zone(view.state(), &tallies),
            has_unserved_buyers: false,
            opened_ms: opened_at.max().map(|at| now.ms().saturating_sub(at.ms())),
            next_opening: next_opening(&orders, now),
            total: 0,
            unallocated: 0,
            regions,
            elected_age_ms: view.now_ms().saturating_sub(view.leader().elected_ms()),
            last_sale_age_ms: series.map(|series| now.ms().saturating_sub(series.last_sale_ms())),
            history: series.map(|series| series.curve(now.ms())).unwrap_or_default(),
            paused: on_sale().filter(|order| order.paused).map(|order| order.concert).collect(),
            frozen: BTreeSet::new(),
            awaited: issuer.recovering().map(|regions| regions.iter().copied().collect()),
            forgotten: issuer.forgotten().map(ToString::to_string),
            draws,
            gates: GateFacts::among(&tallies),
            in_channels: 0,
            blocked: 0,
            awaited_channels: view.state().channels().awaited.clone(),
            arbiters: voters.map(|id| (id, view.is_in_contact(id))).collect(),
            watched: Vec::new(),
        };
        facts.count(view, tallies, &draw_ends);
        Some(facts)
    }

    fn count(&mut self, view: &NodeView<'_>, mut tallies: ConcertTallies<'_>, ends: &DrawEnds) {
        self.count_tickets(view.state(), &mut tallies);
        self.count_recent(view, &mut tallies);
        for region in &mut self.regions {
            region.count_buyers(view, &mut tallies, ends, !self.is_whole_sale);
        }
        self.gates.list(view.state(), &mut tallies);
        let active = tallies.values().filter(|it| it.waiting > 0 && !it.order.paused);
        let mut active = active.filter(|it| ends.get(&it.order.concert) != Some(&None));
        self.has_unserved_buyers = active.any(|ConcertTally { order, .. }| {
            // The winners of a draw have hours to pay.
            let pays_at_once = order.definition.draw.is_none();
            pays_at_once && SoldTickets::of(view.state(), order).are_mostly_unpaid()
                || pools_of(view.state(), order)
                    .any(|(id, pool)| self.could_serve(view, &id, &pool))
        });
        self.busiest = busiest(tallies);
    }

    /// Whether the free tickets of a pool fit a waiting request, and have had time to reach it.
    fn could_serve(&self, view: &NodeView<'_>, id: &PoolId, pool: &Pool) -> bool {
        let slices = self.reporting().filter_map(|region| pool.slices.get(&region.region));
        let in_regions = slices.map(|it| unsold(it).saturating_sub(it.floor.held()).get());
        let free = pool.unallocated.get() + in_regions.sum::<u64>();
        // The arbiters do not know which free seats of a region are adjacent.
        let largest_order = match &pool.seats {
            Some(seats) => free.min(seats.unallocated.longest_run().max(1).into()),
            None => free,
        };

        let rows = self.reporting().filter_map(|region| view.leader().row(&region.region, id));
        let waiting = rows.filter(|row| row.demand.waited_ms >= UNSERVED_WAIT_MS);
        let smallest = waiting.flat_map(|row| &row.demand.head_quantities).map(|it| it.get()).min();
        smallest.is_some_and(|it| it <= largest_order) && !view.leader().was_freed_lately(id)
    }

    fn count_tickets(&mut self, state: &ReplicatedState, tallies: &mut ConcertTallies<'_>) {
        for (concert, tally) in tallies {
            let is_counted = self.gates.are_alone || !self.gates.names.contains(concert);
            for (id, pool) in pools_of(state, tally.order) {
                if pool.frozen {
                    self.frozen.insert(*concert);
                }
                if !is_counted {
                    continue;
                }
                self.in_channels += state.channels().kept(&id).get();
                tally.total += pool.total.get();
                if tally.order.definition.is_house_tier(id.tier.as_str()) {
                    let issued = pool.slices.values().map(|it| it.floor.sold_net().get()).sum();
                    self.blocked += pool.total.get().saturating_sub(issued);
                }
                self.unallocated += pool.unallocated.get();
                // Slices and regions are sorted alike, so one pass finds them all.
                let mut regions = self.regions.iter_mut();
                for (name, slice) in &pool.slices {
                    let Some(region) = regions.find(|region| region.region == *name) else { break };
                    let (sold, unsold) = (slice.floor.sold_net().get(), unsold(slice).get());
                    tally.sold += sold;
                    region.sold += sold;
                    region.unsold += unsold;
                    region.held += slice.floor.held().get().min(unsold);
                }
            }
            self.total += tally.total;
        }
    }

    /// Adds the sales and the moves of the latest seconds.
    fn count_recent(&mut self, view: &NodeView<'_>, tallies: &mut ConcertTallies<'_>) {
        for sale in view.sales().recent(self.meta.as_of.ms()) {
            if let Some(tally) = tallies.get_mut(&sale.concert)
                && let Some(region) = self.region_mut(Some(sale.region))
            {
                tally.recent += sale.tickets;
                region.sold_per_s += sale.tickets as f64 / SALES_RATE_PERIOD_S as f64;
            }
        }
        let since_ms = view.now_ms().saturating_sub(RECENT_MOVES_MS);
        let moves = view.leader().moves().filter(|made| made.at_ms >= since_ms);
        for made in moves.filter(|made| tallies.contains_key(&made.pool.concert)) {
            if !self.gates.are_alone && self.gates.names.contains(&made.pool.concert) {
                continue;
            }
            if let Some(region) = self.region_mut(made.to) {
                region.received += made.tickets.get();
            }
            if let Some(region) = self.region_mut(made.from) {
                region.returned += made.tickets.get();
            }
        }
    }

    fn region_mut(&mut self, name: Option<RegionId>) -> Option<&mut RegionFacts> {
        let index = self.regions.binary_search_by_key(&name?, |region| region.region).ok()?;
        self.regions.get_mut(index)
    }

    /// Regions that report. Only their figures are recent.
    pub(crate) fn reporting(&self) -> impl Iterator<Item = &RegionFacts> + Clone {
        self.regions.iter().filter(|region| region.is_reporting())
    }

    /// Regions that may be selling without the arbiters' knowledge.
    pub(crate) fn cut_off(&self) -> impl Iterator<Item = &RegionFacts> {
        self.regions.iter().filter(|region| region.is_cut_off())
    }

    /// Buyers who wait, as far as regions report them.
    pub(crate) fn waiting(&self) -> u64 {
        self.reporting().filter_map(|region| region.waiting).sum()
    }

    /// The draws whose entry has opened and that hold their queues back.
    pub(crate) fn running_draws(&self) -> impl Iterator<Item = &DrawFacts> {
        let has_opened = |draw: &&DrawFacts| draw.settings.entry_opens_at <= self.meta.as_of;
        self.draws.iter().filter(|draw| !draw.is_done()).filter(has_opened)
    }

    /// Among all sales, a finished draw is shown only for a day.
    pub(crate) fn shown_draws(&self) -> impl Iterator<Item = &DrawFacts> {
        self.draws.iter().filter(|draw| {
            let is_recent = self.meta.as_of < draw.settings.draw_at.plus_ms(DRAW_SHOWN_MS);
            !draw.is_done() || is_recent || !self.is_whole_sale
        })
    }

    /// Buyers who wait for concerts that are neither paused nor in a draw, and no gates.
    pub(crate) fn waiting_for_active_sales(&self) -> u64 {
        let queues = self.reporting().flat_map(|region| &region.queues);
        let drawn = self.running_draws().flat_map(|it| &it.concerts);
        let held_back: BTreeSet<_> = drawn.chain(&self.gates.names).collect();
        if !held_back.is_empty() {
            // A region's sum may include entries for sales that have not opened.
            let active = queues.filter(|queue| {
                !held_back.contains(&queue.concert) && !self.paused.contains(&queue.concert)
            });
            return active.map(|queue| u64::from(queue.waiting)).sum();
        }
        let paused = queues.filter(|queue| self.paused.contains(&queue.concert));
        self.waiting().saturating_sub(paused.map(|queue| u64::from(queue.waiting)).sum())
    }

    /// Tickets that nobody has on hold.
    pub(crate) fn free(&self) -> u64 {
        self.unallocated + self.reporting().map(|region| region.unsold - region.held).sum::<u64>()
    }

    /// Tickets that buyers are paying for.
    pub(crate) fn held(&self) -> u64 {
        self.reporting().map(|region| region.held).sum()
    }

    /// Tickets sold in all regions, also in those that do not report.
    pub(crate) fn sold(&self) -> u64 {
        self.regions.iter().map(|region| region.sold).sum()
    }

    /// Tickets sold in all regions per second.
    pub(crate) fn sold_per_s(&self) -> f64 {
        self.reporting().fold(0.0, |sum, region| sum + region.sold_per_s)
    }

    /// How long nothing has been sold, if there are unserved buyers and it is too long.
    pub(crate) fn stalled_ms(&self) -> Option<u64> {
        let since_sale_ms = self.last_sale_age_ms.unwrap_or(self.elected_age_ms);
        let stalled_ms = since_sale_ms.min(self.opened_ms?);
        let is_sale_due = self.waiting_for_active_sales() > 0 && self.has_unserved_buyers;
        (is_sale_due && stalled_ms >= SALES_STALLED_MS).then_some(stalled_ms)
    }

    /// The tickets for buyers: without house seats that are not issued.
    pub(crate) fn tickets(&self) -> SoldTickets {
        let total = self.total.saturating_sub(self.blocked);
        SoldTickets { sold: self.sold(), held: self.held(), total }
    }

    /// Whether sales are open and have no free ticket, but unpaid ones may come back.
    pub(crate) fn is_all_on_hold(&self) -> bool {
        self.on_sale > 0 && !self.gates.are_alone && self.tickets().are_all_on_hold()
    }

    /// While one concert is all on hold: when its last hold ends, if each region with holds says.
    pub(crate) fn on_hold_until(&self) -> Option<Timestamp> {
        let [only] = &self.busiest[..] else { return None };
        let ends = self.reporting().filter(|region| region.held > 0).map(|region| {
            let nodes = region.vitals.0.iter();
            nodes.filter_map(|node| node.last_hold_ends.get(&only.concert).copied()).max()
        });
        let last = ends.collect::<Option<Vec<_>>>()?.into_iter().max()?;
        (self.is_all_on_hold() && last > self.meta.as_of).then_some(last)
    }

    /// Whether every ticket is sold.
    pub(crate) fn is_sold_out(&self) -> bool {
        self.total > 0 && self.sold() + self.blocked >= self.total
    }
}

/// Whether buyers can join the queue. A paused sale counts, too.
pub(crate) fn is_on_sale(order: &ConcertOrder, now: Timestamp) -> bool {
    !order.definition.draft && !order.has_ended(now) && order.definition.sale_opens_at <= now
}

/// The concerts that are on sale, will be soon, or are not settled yet.
pub(crate) fn concerts_with_pools<'a>(
    view: &'a NodeView<'_>,
) -> impl Iterator<Item = &'a ConcertOrder> {
    let (state, mut previous) = (view.state(), None);
    let names = state.issuer().pools().keys().map(|pool| pool.concert);
    let names = names.filter(move |name| previous.replace(*name) != Some(*name));
    names.filter_map(|name| state.concert(&name))
}

/// Like [`all_pools_of`], without the limits of codes, which are no tickets.
pub(crate) fn pools_of<'a>(
    state: &'a ReplicatedState,
    order: &'a ConcertOrder,
) -> impl Iterator<Item = (PoolId, Cow<'a, Pool>)> {
    all_pools_of(state, order).filter(|(id, _)| !AccessCode::is_limit_name(id.tier.as_str()))
}

/// The pools of a concert in the order of its tiers, also if it is only announced.
pub(crate) fn all_pools_of<'a>(
    state: &'a ReplicatedState,
    order: &'a ConcertOrder,
) -> impl Iterator<Item = (PoolId, Cow<'a, Pool>)> {
    order.totals().filter_map(|(id, _)| Some((id, state.pool_counters(&id)?)))
}

fn common_zone(state: &ReplicatedState, tallies: &ConcertTallies<'_>) -> Option<VenueZone> {
    let mut zones = tallies.values().map(|tally| &tally.order.definition.time_zone);
    let first = zones.next();
    match first.filter(|first| zones.all(|zone| zone == *first)) {
        Some(zone) => zone.clone(),
        None => state.shop().settings.get(ShopKey::TIME_ZONE)?.parse().ok(),
    }
}

fn next_opening(orders: &[&ConcertOrder], now: Timestamp) -> Option<NextOpening> {
    let upcoming = orders.iter().filter(|order| !order.has_ended(now) && !is_on_sale(order, now));
    let upcoming = upcoming.filter(|order| !order.definition.draft);
    let next = upcoming.min_by_key(|order| order.definition.sale_opens_at)?;
    let (title, at) = (next.definition.title.clone(), next.definition.sale_opens_at);
    Some(NextOpening {
        concert: next.concert,
        title,
        at,
        time_zone: next.definition.time_zone.clone(),
    })
}

fn busiest(tallies: ConcertTallies<'_>) -> Vec<ConcertFigures> {
    let mut tallies = tallies.into_values().collect::<Vec<_>>();
    tallies.sort_by_key(|tally| Reverse((tally.waiting + tally.recent, tally.sold)));
    let figures = tallies.into_iter().take(LISTED_CONCERTS_MAX).map(|tally| ConcertFigures {
        concert: tally.order.concert,
        title: tally.order.definition.title.clone(),
        paused: tally.order.paused,
        total: tally.total,
        sold: tally.sold,
        waiting: tally.waiting,
        sold_per_s: tally.recent as f64 / SALES_RATE_PERIOD_S as f64,
    });
    figures.collect()
}
