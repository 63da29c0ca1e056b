//! Turns the difference between what each region has and what it should have into moves.

use std::{cmp::Reverse, collections::BTreeMap};

use super::{PlannedMove, PoolView, RebalancingPolicy, RegionStock, endgame, targets};
use crate::{ids::RegionId, message::QueueDemand, tickets::Tickets};

/// State that one plan passes to the next. A new leader starts without it, which delays some moves
/// by a round or two.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PlannerMemory {
    regions: BTreeMap<RegionId, RegionMemory>,
}

impl PlannerMemory {
    /// Whether earlier demand still counts, so that the next plan may differ without a new report.
    pub fn expects_demand(&self) -> bool {
        self.regions.values().any(|region| region.demand_milli_per_min > 0)
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct RegionMemory {
    /// Moving average of the demand, in thousandths of a ticket per minute.
    pub(super) demand_milli_per_min: u64,
    /// Consecutive rounds in which the region was far from its target.
    pub(super) rounds_off_target: u8,
    /// Time of the region's last move.
    moved_at_ms: Option<u64>,
}

/// A region that reports. A draining one gets tickets only for the buyers who already wait there.
pub(super) struct ActiveRegion<'a> {
    pub(super) id: RegionId,
    pub(super) stock: &'a RegionStock,
    pub(super) memory: RegionMemory,
    /// Available tickets by the latest report.
    pub(super) available: Tickets,
    /// Available tickets including grants that have not arrived yet.
    pub(super) free: Tickets,
}

impl ActiveRegion<'_> {
    /// Whether the region has too few tickets for every request at the head of its queue.
    pub(super) fn is_dry(&self) -> bool {
        let QueueDemand { queued, head_quantities, .. } = &self.stock.demand;
        let least = head_quantities.iter().min().copied().unwrap_or(Tickets::from_u32(1));
        !queued.is_zero() && self.free < least
    }

    pub(super) fn is_cooling_down(&self, view: &PoolView, policy: &RebalancingPolicy) -> bool {
        let moved_at_ms = self.memory.moved_at_ms;
        moved_at_ms.is_some_and(|at_ms| view.now_ms.saturating_sub(at_ms) < policy.cooldown_ms)
    }
}

/// Difference between the tickets that a region has and those that it should have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum StockGap {
    None,
    /// The region needs more tickets.
    Missing {
        /// Tickets for buyers who already wait.
        for_queue: Tickets,
        /// The same, and a reserve for the next buyers.
        total: Tickets,
    },
    /// The region can spare tickets.
    Surplus(Tickets),
}

/// The moves that are worth making now, and the state to pass to the next plan. Grants never exceed
/// the grantable tickets, and no region is asked for more than it has available.
pub fn plan_moves(
    view: &PoolView,
    memory: &PlannerMemory,
    policy: &RebalancingPolicy,
) -> (Vec<PlannedMove>, PlannerMemory) {
    let mut next_memory = PlannerMemory::default();
    let mut active = Vec::new();
    for (&id, stock) in &view.regions {
        let mut memory = memory.regions.get(&id).copied().unwrap_or_default();
        let rate_milli = u128::from(stock.demand.rate_per_min.get()) * 1_000;
        let average = (u128::from(memory.demand_milli_per_min) * 3 + rate_milli) / 4;
        // The next buyers of a draining region join elsewhere.
        memory.demand_milli_per_min = if stock.draining { 0 } else { average as u64 };
        if stock.silent {
            next_memory.regions.insert(id, memory);
            continue;
        }
        let available = stock.counters.available();
        let free = available + stock.granted.saturating_sub(stock.counters.granted);
        active.push(ActiveRegion { id, stock, memory, available, free });
    }
    let mut moves = rebalance(&mut active, view, policy);
    let returns = returns_of_draining_regions(&active, &moves);
    moves.retain(|planned| !returns.iter().any(|more| more.region() == planned.region()));
    moves.extend(returns);
    for mut region in active {
        if moves.iter().any(|planned| planned.region() == region.id) {
            region.memory.moved_at_ms = Some(view.now_ms);
            region.memory.rounds_off_target = 0;
        }
        next_memory.regions.insert(region.id, region.memory);
    }
    moves.sort();
    (moves, next_memory)
}

/// Asks draining regions for all tickets that their queues do not need, whether or not another
/// region needs them. These requests replace smaller ones.
fn returns_of_draining_regions(
    active: &[ActiveRegion<'_>],
    planned: &[PlannedMove],
) -> Vec<PlannedMove> {
    let gets_tickets = |id: RegionId| {
        let is_grant = |planned: &PlannedMove| matches!(planned, PlannedMove::Grant { .. });
        planned.iter().any(|planned| planned.region() == id && is_grant(planned))
    };
    let draining = active.iter().filter(|region| region.stock.draining && !gets_tickets(region.id));
    let returns = draining.filter_map(|region| {
        let spare = region.available.saturating_sub(region.stock.demand.queued);
        let return_up_to = region.stock.counters.returned + spare;
        (!spare.is_zero()).then_some(PlannedMove::RequestReturn { region: region.id, return_up_to })
    });
    returns.collect()
}

fn rebalance(
    active: &mut [ActiveRegion<'_>],
    view: &PoolView,
    policy: &RebalancingPolicy,
) -> Vec<PlannedMove> {
    let free_sum = view.grantable + active.iter().map(|region| region.free).sum();
    let has_queue = active.iter().any(|region| !region.stock.demand.queued.is_zero());
    let one_batch_each = policy.batch.get().saturating_mul(active.len() as u64);
    if !has_queue || free_sum.get() >= one_batch_each {
        let gaps = targets::stock_gaps(active, free_sum, view, policy);
        if !has_queue || !is_stuck(active, &gaps, view.grantable) {
            return moves_for(active, &gaps, view, policy, false);
        }
    }
    // A pool may stay sold out for hours: then there is nothing to plan.
    if free_sum.is_zero() {
        return Vec::new();
    }
    let gaps = endgame::stock_gaps(active, free_sum, policy);
    moves_for(active, &gaps, view, policy, true)
}

/// Whether a request needs more tickets than its region and the pool have, and no region has a
/// surplus. Several regions may then have a few tickets that their own queues cannot use. Only the
/// endgame puts such tickets together.
fn is_stuck(active: &[ActiveRegion<'_>], gaps: &[StockGap], grantable: Tickets) -> bool {
    let has_surplus = gaps.iter().any(|gap| matches!(gap, StockGap::Surplus(_)));
    let has_need = active.iter().zip(gaps).any(|(region, gap)| {
        region.is_dry() && matches!(gap, StockGap::Missing { total, .. } if *total > grantable)
    });
    has_need && !has_surplus
}

/// Grants from the pool first, then asks regions with a surplus for what is still missing.
fn moves_for(
    active: &[ActiveRegion<'_>],
    gaps: &[StockGap],
    view: &PoolView,
    policy: &RebalancingPolicy,
    near_end: bool,
) -> Vec<PlannedMove> {
    let mut grantable = view.grantable;
    let mut has_urgent_need = false;
    // First regions without tickets for their queue, then by waiting time, then by queue length.
    let mut order = (0..active.len()).collect::<Vec<_>>();
    order.sort_by_key(|&index| {
        let region = &active[index];
        let QueueDemand { waited_ms, queued, .. } = region.stock.demand;
        (!region.is_dry(), Reverse((waited_ms, queued)), region.id)
    });
    let mut grants = vec![Tickets::ZERO; active.len()];
    for &index in &order {
        let (region, StockGap::Missing { for_queue, .. }) = (&active[index], gaps[index]) else {
            continue;
        };
        let mut grant = for_queue.min(grantable);
        if near_end && grant < for_queue {
            // Tickets that no waiting request can use would only be stranded in another region.
            grant = endgame::usable(region, grant);
        }
        grantable -= grant;
        grants[index] = grant;
        has_urgent_need |= grant < for_queue && region.is_dry();
    }
    let mut moves = Vec::new();
    let mut missing = Tickets::ZERO;
    // Reserves for the next buyers come after all buyers who already wait.
    for index in order {
        let (region, StockGap::Missing { for_queue, total }) = (&active[index], gaps[index]) else {
            continue;
        };
        let grant = &mut grants[index];
        if *grant >= for_queue {
            let reserve = (total - for_queue).min(grantable);
            grantable -= reserve;
            *grant += reserve;
        }
        if !grant.is_zero() {
            let granted = region.stock.granted + *grant;
            moves.push(PlannedMove::Grant { region: region.id, granted });
        }
        missing += total - *grant;
    }
    let may_ask = |region: &ActiveRegion<'_>| {
        near_end || has_urgent_need || view.at_once || !region.is_cooling_down(view, policy)
    };
    let donors = active.iter().zip(gaps).filter_map(|(region, gap)| match gap {
        StockGap::Surplus(surplus) if may_ask(region) => Some((region, *surplus)),
        _ => None,
    });
    moves.extend(return_requests(donors.collect(), missing, near_end));
    moves
}

/// Asks the regions with the largest surplus for the missing tickets.
fn return_requests(
    mut donors: Vec<(&ActiveRegion<'_>, Tickets)>,
    mut missing: Tickets,
    near_end: bool,
) -> Vec<PlannedMove> {
    donors.sort_by_key(|(region, surplus)| (Reverse(*surplus), region.id));
    if near_end {
        // A region with more than twice its share returns the surplus before others need it: from
        // the pool it reaches them sooner.
        let oversupplied =
            donors.iter().filter(|(region, surplus)| *surplus > region.free - *surplus);
        missing = missing.max(oversupplied.map(|(_, surplus)| *surplus).sum());
    }
    let mut moves = Vec::new();
    for (region, surplus) in donors {
        // Ordinarily a region keeps half, in case its demand rises.
        let half = Tickets::from_u32(1).max(region.available.half()).min(region.available);
        let returnable = if near_end { region.available } else { half };
        let requested = surplus.min(returnable).min(missing);
        if !requested.is_zero() {
            missing -= requested;
            let return_up_to = region.stock.counters.returned + requested;
            moves.push(PlannedMove::RequestReturn { region: region.id, return_up_to });
        }
    }
    moves
}
