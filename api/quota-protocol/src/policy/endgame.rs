//! Near the end, when less than one batch per region is left: the order is that of a single queue
//! for all regions. Free tickets go to the requests that have waited longest, wherever they are.
//! Tickets that no waiting request can use go where the next buyers are expected.
//!
//! A report contains the quantities of the first requests in the queue, and the time that the first
//! one has waited. The smallest quantity in the queue is always included, since the last single
//! ticket has to find the one buyer who wants a single ticket. A request counts for its first tier
//! that has unsold tickets. These may all be on hold, so after 3 s each further tier also reports
//! the smallest request that accepts it.

use std::cmp::Reverse;

use super::{
    RebalancingPolicy,
    planner::{ActiveRegion, StockGap},
    targets,
};
use crate::tickets::Tickets;

/// Parts into which the queue behind the reported head is divided. Only its sum is known, so each
/// part gets an estimated waiting time.
const QUEUE_PARTS: u64 = 16;

/// Compares every region's tickets with its target. `free_sum` are the free tickets of the pool and
/// of all regions.
pub(super) fn stock_gaps(
    active: &[ActiveRegion<'_>],
    free_sum: Tickets,
    policy: &RebalancingPolicy,
) -> Vec<StockGap> {
    // Tickets stay where they are if the region's own queue can use them: moving them would only
    // make buyers wait.
    let (mut needed, mut unserved) = (Vec::with_capacity(active.len()), Vec::new());
    for (index, region) in active.iter().enumerate() {
        needed.push(serve_locally(index, region, &mut unserved));
    }
    let mut left = free_sum - needed.iter().copied().sum();
    unserved.sort_by_key(|request| (Reverse(request.waited_ms), request.region));
    for request in unserved {
        if request.least <= left {
            let given = request.tickets.min(left);
            needed[request.region] += given;
            left -= given;
        }
    }
    let weights = active.iter().map(|region| targets::expected_demand(region, policy.horizon_ms));
    let reserves = left.split_by_weight(&weights.collect::<Vec<_>>());
    let gaps = active.iter().zip(needed).zip(reserves).map(|((region, needed), reserve)| {
        let free = region.free;
        let target = needed + reserve.min(targets::grant_limit(region, policy));
        if free < target && (free < needed || free < target.half()) {
            let for_queue = needed.saturating_sub(free);
            StockGap::Missing { for_queue, total: target - free }
        } else if free > target {
            StockGap::Surplus(free - target)
        } else {
            StockGap::None
        }
    });
    gaps.collect()
}

/// A request that its region cannot serve, or a part of the queue behind the reported head.
struct UnservedRequest {
    /// Index among the active regions.
    region: usize,
    waited_ms: u64,
    tickets: Tickets,
    /// Fewer tickets than this are of no use.
    least: Tickets,
}

/// Serves a region's queue from the region's own tickets. Returns the tickets used, and adds the
/// requests that are left to `unserved`.
///
/// Only the first request's waiting time is known. The others are assumed to have arrived evenly
/// since then.
fn serve_locally(
    index: usize,
    region: &ActiveRegion<'_>,
    unserved: &mut Vec<UnservedRequest>,
) -> Tickets {
    let demand = &region.stock.demand;
    let waited_ms = |tickets_before: Tickets| {
        let behind = u128::from(demand.queued.saturating_sub(tickets_before).get());
        let queued = u128::from(demand.queued.get().max(1));
        (behind * u128::from(demand.waited_ms) / queued) as u64
    };
    let (mut left, mut before) = (region.free, Tickets::ZERO);
    for &quantity in &demand.head_quantities {
        match left.checked_sub(quantity) {
            Some(rest) => left = rest,
            None => unserved.push(UnservedRequest {
                region: index,
                waited_ms: waited_ms(before),
                tickets: quantity,
                least: quantity,
            }),
        }
        before += quantity;
    }
    let least = demand.head_quantities.iter().min().copied().unwrap_or_default();
    let mut rest = demand.queued.saturating_sub(before);
    if left >= least {
        let served = rest.min(left);
        (left, rest, before) = (left - served, rest - served, before + served);
    }
    let part = Tickets::new(rest.get().div_ceil(QUEUE_PARTS)).unwrap_or(rest);
    while !rest.is_zero() {
        let (waited_ms, tickets) = (waited_ms(before), part.min(rest));
        unserved.push(UnservedRequest { region: index, waited_ms, tickets, least });
        (rest, before) = (rest - tickets, before + tickets);
    }
    region.free - left
}

/// Of `more` tickets, those that the region's queue can use together with the region's own.
pub(super) fn usable(region: &ActiveRegion<'_>, more: Tickets) -> Tickets {
    let demand = &region.stock.demand;
    let mut left = region.free + more;
    for quantity in &demand.head_quantities {
        // Allocators skip a request that is too large.
        left = left.checked_sub(*quantity).unwrap_or(left);
    }
    let least = demand.head_quantities.iter().min().copied().unwrap_or_default();
    if left >= least {
        let head_sum = demand.head_quantities.iter().copied().sum();
        left = left.saturating_sub(demand.queued.saturating_sub(head_sum));
    }
    more.saturating_sub(left)
}
