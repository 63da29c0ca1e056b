//! Plans the places of a gate. The policy for tickets does not fit: it moves only what a region's
//! own queue cannot use, and keeps most of a large pool unallocated. A place is used again and
//! again, so a region with a queue would keep it for ever; and a place in the pool would leave its
//! part of the rate unused.
//!
//! So all places are divided between the regions, by the visitors whose turn is next. A region
//! above its target returns places as their visits end.

use std::cmp::Reverse;

use super::{PlannedMove, PoolView, RebalancingPolicy, RegionStock};
use crate::{
    ids::RegionId,
    limits::{GATE_ARRIVAL_WINDOW_MS, GATE_QUEUE_AFTER_MS},
    message::QueueDemand,
    tickets::Tickets,
};

/// The next steps towards the right division of a gate's capacity.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct GatePlan {
    /// The next total of the pool: as near to the capacity as the unallocated places allow.
    pub total: Tickets,
    /// Grants never exceed what is left to grant with that total.
    pub moves: Vec<PlannedMove>,
}

/// `total` is that of the pool. It exceeds the `capacity` for a while after that was lowered.
pub fn plan_gate(
    view: &PoolView,
    total: Tickets,
    capacity: Tickets,
    policy: &RebalancingPolicy,
) -> GatePlan {
    let removed = total.saturating_sub(capacity).min(view.grantable);
    let mut plan = GatePlan { total: total.max(capacity) - removed, moves: Vec::new() };
    let mut grantable = view.grantable - removed;

    let (silent, mut active): (Vec<_>, Vec<_>) = (view.regions.iter())
        .map(|(region, stock)| (*region, stock))
        .partition(|(_, stock)| stock.silent);
    active.sort_by_key(|(_, stock)| Reverse(waited_ms(&stock.demand)));
    let places = capacity.saturating_sub(silent.iter().map(|(_, stock)| slice(stock)).sum());
    let targets = places.split_by_weight(&weights(&active, places, policy));

    // After the capacity is lowered, every region is asked for the whole excess, so that nobody is
    // admitted until enough visits have ended anywhere.
    let excess = view.regions.values().map(slice).sum::<Tickets>().saturating_sub(capacity);
    for ((region, stock), mut target) in active.into_iter().zip(targets) {
        if !excess.is_zero() {
            target = slice(stock).saturating_sub(excess);
        }
        let grant = target.saturating_sub(slice(stock)).min(grantable);
        if slice(stock) > target {
            let return_up_to = stock.granted - target;
            plan.moves.push(PlannedMove::RequestReturn { region, return_up_to });
        } else if !grant.is_zero() {
            grantable -= grant;
            plan.moves.push(PlannedMove::Grant { region, granted: stock.granted + grant });
        }
    }
    plan
}

/// Includes grants that have not arrived.
fn slice(stock: &RegionStock) -> Tickets {
    stock.granted.saturating_sub(stock.counters.returned)
}

fn waited_ms(demand: &QueueDemand) -> u64 {
    if demand.queued.is_zero() { 0 } else { demand.waited_ms }
}

/// The shares of the regions, of which the first has the longest wait.
fn weights(
    regions: &[(RegionId, &RegionStock)],
    places: Tickets,
    policy: &RebalancingPolicy,
) -> Vec<u64> {
    let longest_ms = regions.first().map_or(0, |(_, stock)| waited_ms(&stock.demand));
    if longest_ms < GATE_QUEUE_AFTER_MS {
        return regions.iter().map(|(_, stock)| expected_visitors(stock, policy)).collect();
    }

    let mut weights: Vec<u64> =
        regions.iter().map(|(_, stock)| next_visitors_milli(&stock.demand, longest_ms)).collect();
    // Rounding must not leave the longest wait without a place.
    let one_place = weights.iter().sum::<u64>() / places.get().saturating_sub(1).max(1) + 1;
    if let Some(first) = weights.first_mut() {
        *first = one_place.max(*first);
    }
    weights
}

/// While nobody has to wait: every region has places for those who may come next.
fn expected_visitors(stock: &RegionStock, policy: &RebalancingPolicy) -> u64 {
    let QueueDemand { queued, rate_per_min, .. } = stock.demand;
    if stock.draining {
        return queued.get();
    }
    queued.get() + rate_per_min.get() + policy.weight_floor.get() * u64::from(stock.weight)
}

/// Thousandths of the visitors of a queue who arrived about as early as the first one of all
/// regions. Like the policy for tickets, assumes that the visitors of a queue arrived evenly.
fn next_visitors_milli(demand: &QueueDemand, longest_ms: u64) -> u64 {
    let waited_ms = waited_ms(demand).max(1);
    let behind_ms = longest_ms.saturating_sub(waited_ms);
    let window_ms = GATE_ARRIVAL_WINDOW_MS.saturating_sub(behind_ms).min(waited_ms);
    demand.queued.get() * 1_000 * window_ms / waited_ms
}
