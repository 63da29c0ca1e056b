//! Ordinary times: how many tickets each region should have. Each region has a share by its demand,
//! of which it is granted only what it can sell before the next grant could reach it.

use super::{
    PoolView, RebalancingPolicy,
    planner::{ActiveRegion, StockGap},
};
use crate::tickets::Tickets;

/// Compares every region's tickets with its target. `free_sum` are the free tickets of the pool and
/// of all regions. A region that is far from its target for the first time is left alone, to avoid
/// moving tickets back and forth.
pub(super) fn stock_gaps(
    active: &mut [ActiveRegion<'_>],
    free_sum: Tickets,
    view: &PoolView,
    policy: &RebalancingPolicy,
) -> Vec<StockGap> {
    let weights = active.iter().map(|region| weight(region, policy)).collect::<Vec<_>>();
    let shares = free_sum.split_by_weight(&weights);
    let gaps = active.iter_mut().zip(shares).map(|(region, share)| {
        let (free, target) = (region.free, share.min(grant_limit(region, policy)));
        let (missing, surplus) = (target.saturating_sub(free), free.saturating_sub(target));
        let difference = missing.max(surplus);
        let tolerated = u128::from(target.get()) * u128::from(policy.tolerance_percent) / 100;
        let off_target = difference >= policy.batch && u128::from(difference.get()) > tolerated;
        let rounds = region.memory.rounds_off_target;
        region.memory.rounds_off_target = if off_target { rounds.saturating_add(1) } else { 0 };
        let settled = region.memory.rounds_off_target < 2 || region.is_cooling_down(view, policy);
        let wait = settled && !view.at_once;
        let demand = &region.stock.demand;
        if region.is_dry() {
            // At least as many as the first request asks for.
            let first = demand.head_quantities.first().copied().unwrap_or(Tickets::from_u32(1));
            let total = missing.max(first.saturating_sub(free));
            StockGap::Missing { for_queue: total, total }
        } else if !missing.is_zero() && (!wait || free < target.half()) {
            StockGap::Missing { for_queue: missing, total: missing }
        } else if !surplus.is_zero() && (!wait || demand.queued <= target) {
            StockGap::Surplus(surplus)
        } else {
            StockGap::None
        }
    });
    gaps.collect()
}

/// Weight of a region's share: its queue and its expected demand, but at least the floor. A
/// draining region has no floor.
fn weight(region: &ActiveRegion<'_>, policy: &RebalancingPolicy) -> u64 {
    let operator_weight = if region.stock.draining { 0 } else { region.stock.weight };
    let floor = policy.weight_floor.get().saturating_mul(u64::from(operator_weight));
    let queued = region.stock.demand.queued.get();
    queued.saturating_add(expected_demand(region, policy.horizon_ms)).max(floor)
}

/// Tickets that buyers will ask for within the given time, at the present rate.
pub(super) fn expected_demand(region: &ActiveRegion<'_>, within_ms: u64) -> u64 {
    let demand_milli_per_min = u128::from(region.memory.demand_milli_per_min);
    (demand_milli_per_min * u128::from(within_ms) / 60_000_000) as u64
}

/// Most tickets that a region should have at once: two batches, and what it sells during a round
/// trip, a heartbeat and the autonomy target. A draining region should have none beyond its queue.
pub(super) fn grant_limit(region: &ActiveRegion<'_>, policy: &RebalancingPolicy) -> Tickets {
    let within_ms = policy.round_trip_ms + policy.heartbeat_ms + policy.autonomy_target_ms;
    let demand = Tickets::new(expected_demand(region, within_ms)).unwrap_or(Tickets::ZERO);
    let most = demand + policy.batch + policy.batch;
    if region.stock.draining { most.min(region.stock.demand.queued) } else { most }
}
