//! Input and output of the planner.

use std::collections::BTreeMap;

use crate::{counters::SliceCounters, ids::RegionId, message::QueueDemand, tickets::Tickets};

/// Settings. Large grants let a region sell through long partitions, but leave more tickets in
/// regions without demand; small grants do the opposite.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RebalancingPolicy {
    /// Tickets that an allocator decides in one batch.
    pub batch: Tickets,
    /// Replaces `batch` in a pool with numbered seats. The seats that a region keeps for its next
    /// buyers are the best of their time, so it keeps few.
    pub seat_batch: Tickets,
    /// Lowest weight of a region with an operator's weight of 1, even without demand.
    pub weight_floor: Tickets,
    /// How far into the future demand counts.
    pub horizon_ms: u64,
    /// Time between two reports of a region.
    pub heartbeat_ms: u64,
    /// Time from a region to the arbiters and back.
    pub round_trip_ms: u64,
    /// How long a region should be able to sell without the arbiters.
    pub autonomy_target_ms: u64,
    /// Largest difference between a region's tickets and its target that is tolerated.
    pub tolerance_percent: u64,
    /// Time after a move during which a region is not asked for tickets, unless another region has
    /// none for its queue.
    pub cooldown_ms: u64,
}

impl Default for RebalancingPolicy {
    fn default() -> Self {
        Self {
            batch: Tickets::from_u32(200),
            seat_batch: Tickets::from_u32(10),
            weight_floor: Tickets::from_u32(10),
            horizon_ms: 30_000,
            heartbeat_ms: 1_000,
            round_trip_ms: 250,
            autonomy_target_ms: 10_000,
            tolerance_percent: 5,
            cooldown_ms: 2_000,
        }
    }
}

/// A pool as the planner sees it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PoolView {
    /// Present time, on the planner's own clock.
    pub now_ms: u64,
    /// Unallocated tickets that may be granted; zero while the pool is frozen.
    pub grantable: Tickets,
    /// An operator asked for a plan that ignores tolerance and cooldown.
    pub at_once: bool,
    /// Every region that is not written off.
    pub regions: BTreeMap<RegionId, RegionStock>,
}

/// One region's slice as the planner sees it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RegionStock {
    /// The region gets tickets only for its queue, and should return all others.
    pub draining: bool,
    /// The region has not reported lately. The planner leaves it alone.
    pub silent: bool,
    /// Weight that an operator gave the region. A region of weight 0 gets tickets only for its
    /// demand.
    pub weight: u32,
    /// Tickets ever granted to the region.
    pub granted: Tickets,
    /// Counters of the latest report.
    pub counters: SliceCounters,
    /// Demand of the latest report.
    pub demand: QueueDemand,
}

/// A move of tickets. It names a new total, so carrying it out twice is harmless.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum PlannedMove {
    /// Grants tickets to a region.
    Grant {
        region: RegionId,
        /// New total of tickets ever granted.
        granted: Tickets,
    },
    /// Asks a region to return tickets.
    RequestReturn {
        region: RegionId,
        /// New total of tickets ever returned.
        return_up_to: Tickets,
    },
}

impl PlannedMove {
    /// The region that gets or returns tickets.
    pub fn region(&self) -> RegionId {
        match self {
            Self::Grant { region, .. } | Self::RequestReturn { region, .. } => *region,
        }
    }
}
