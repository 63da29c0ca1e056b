//! The arbiters. They plan each pool alone, and know nothing of passes.

use std::collections::BTreeMap;

use quota_protocol::{
    RegionId, SliceCounters, Tickets,
    message::QueueDemand,
    policy::{PlannedMove, PlannerMemory, PoolView, RebalancingPolicy, RegionStock, plan_moves},
};

use super::HEARTBEAT_MS;

const SILENT_AFTER_MS: u64 = 4 * HEARTBEAT_MS;

/// One pool in a region's report.
#[derive(Clone, Default)]
pub(crate) struct ReportedSlice {
    pub(crate) counters: SliceCounters,
    pub(crate) demand: QueueDemand,
}

/// One pool in the answer to a region.
pub(super) struct AnsweredSlice {
    pub(super) granted: Tickets,
    pub(super) return_up_to: Tickets,
    pub(super) unsold: Tickets,
}

#[derive(Default)]
struct PlannedPool {
    view: PoolView,
    memory: PlannerMemory,
    requested_returns: BTreeMap<RegionId, Tickets>,
    unsold: Tickets,
    is_urgent: bool,
}

pub(crate) struct SteppedLeader {
    regions: Vec<RegionId>,
    reported_at_ms: BTreeMap<RegionId, u64>,
    pools: Vec<PlannedPool>,
}

impl SteppedLeader {
    pub(crate) fn new(slices: &[Vec<u32>]) -> Self {
        let names = (0..slices.len()).map(|index| format!("region-{index}"));
        let regions: Vec<RegionId> = names.filter_map(|name| name.parse().ok()).collect();
        let mut pools = Vec::from_iter(slices[0].iter().map(|_| PlannedPool::default()));
        for (region, slice) in regions.iter().zip(slices) {
            for (pool, tickets) in pools.iter_mut().zip(slice) {
                let granted = Tickets::from_u32(*tickets);
                let stock = RegionStock { weight: 1, granted, ..RegionStock::default() };
                pool.view.regions.insert(*region, stock);
                pool.unsold += granted;
            }
        }
        Self { regions, reported_at_ms: BTreeMap::new(), pools }
    }

    pub(crate) fn unallocated(&self) -> Vec<u64> {
        self.pools.iter().map(|pool| pool.view.grantable.get()).collect()
    }

    pub(super) fn receive(&mut self, region: usize, report: Vec<ReportedSlice>, now_ms: u64) {
        let region = self.regions[region];
        self.reported_at_ms.insert(region, now_ms);
        for (pool, ReportedSlice { counters, demand }) in self.pools.iter_mut().zip(report) {
            let stock = pool.view.regions.entry(region).or_default();
            let returned = counters.returned - stock.counters.returned;
            pool.view.grantable += returned;
            pool.unsold -= counters.sold - stock.counters.sold;
            pool.is_urgent |= !returned.is_zero() || demand.queued > counters.available();
            (stock.counters, stock.demand) = (counters, demand);
        }
    }

    /// Plans urgent pools, and all once in a heartbeat.
    pub(crate) fn plan(&mut self, now_ms: u64) {
        let is_due = now_ms.is_multiple_of(HEARTBEAT_MS);
        for pool in self.pools.iter_mut().filter(|pool| is_due || pool.is_urgent) {
            for (region, stock) in &mut pool.view.regions {
                let reported_at_ms = self.reported_at_ms.get(region);
                stock.silent = reported_at_ms.is_none_or(|at_ms| now_ms - at_ms > SILENT_AFTER_MS);
            }
            pool.view.now_ms = now_ms;
            let (moves, memory) =
                plan_moves(&pool.view, &pool.memory, &RebalancingPolicy::default());

            (pool.memory, pool.is_urgent) = (memory, false);
            pool.requested_returns.clear();
            for planned in moves {
                match planned {
                    PlannedMove::Grant { region, granted } => {
                        let stock = pool.view.regions.entry(region).or_default();
                        pool.view.grantable -= granted - stock.granted;
                        stock.granted = granted;
                    }
                    PlannedMove::RequestReturn { region, return_up_to } => {
                        pool.requested_returns.insert(region, return_up_to);
                    }
                }
            }
        }
    }

    pub(super) fn answer(&self, region: usize) -> Vec<AnsweredSlice> {
        let region = &self.regions[region];
        let answer = |pool: &PlannedPool| AnsweredSlice {
            granted: pool.view.regions[region].granted,
            return_up_to: pool.requested_returns.get(region).copied().unwrap_or_default(),
            unsold: pool.unsold,
        };
        self.pools.iter().map(answer).collect()
    }
}
