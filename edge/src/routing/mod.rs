//! Chooses the region for a client network.
//!
//! Two pure steps: `rank_regions` orders the regions by configuration and distance, `choose_region`
//! selects one by health, drains and spillover. Answers and explanations use the same two
//! functions.

mod decision;
mod explanation;
mod policy;
mod private_networks;
mod ranking;

pub use decision::{
    DecisionReason, RegionAvailability, RoutingDecision, SpilloverShares, choose_region,
};
pub use explanation::{ExplainedRegion, RoutingExplanation, explain_routing};
pub use policy::{RegionProfile, RoutingPolicy, RoutingPolicyError};
pub use private_networks::private_network_scope;
pub use ranking::{ClientNetwork, RankedRegion, RankingReason, RegionRanking, rank_regions};

/// Position of a region in the configuration.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct RegionIndex(pub u8);

impl RegionIndex {
    /// Index into lists with one entry per region.
    pub fn index(self) -> usize {
        usize::from(self.0)
    }
}
