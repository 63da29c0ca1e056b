//! Chooses a region from a ranking by health, drains and spillover.
//!
//! There is always a result: if no region is usable, the first that is not drained.

use smallvec::SmallVec;

use super::ranking::salted_hash;
use super::{RegionIndex, RegionRanking};

/// Distribution of a region's buyers.
#[derive(Clone, Debug, PartialEq)]
pub enum SpilloverShares {
    /// All stay. If the region is down, each goes to the next in its own ranking.
    None,
    /// Cumulative parts of 65,536: a client network goes to the first region whose limit is above
    /// its hash. Above the last limit it stays.
    Shares(SmallVec<(RegionIndex, u32), 4>),
}

/// State of a region, as far as it affects routing.
#[derive(Clone, Debug, PartialEq)]
pub struct RegionAvailability {
    /// The health checks succeed, or the region still answers while too few others are up.
    pub healthy: bool,
    /// Drained by an operator.
    pub drained: bool,
    /// Health in words, with the counts of checks.
    pub state: String,
    /// Minimum time until the health can change, in milliseconds.
    pub change_ms: u64,
    /// Distribution of its buyers.
    pub handover: SpilloverShares,
}

impl RegionAvailability {
    /// Whether buyers may be sent to the region.
    pub(crate) fn is_usable(&self) -> bool {
        self.healthy && !self.drained
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DecisionReason {
    /// The first usable region of the ranking.
    First,
    /// The first region of the ranking sends this client network there.
    HandedOver,
    /// No region is usable, so health is ignored.
    AllDown,
}

/// The region for one client network.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RoutingDecision {
    pub region: RegionIndex,
    pub why: DecisionReason,
    /// Number of leading entries of the ranking that the decision depends on.
    pub regions_considered: usize,
    /// Number of bits of the client's address that the decision depends on.
    pub scope: u8,
    /// Minimum time until the decision can change, in milliseconds.
    pub change_ms: u64,
}

/// Chooses a region. `availability` has one entry per region, `step_ms` is the time between two
/// steps of spillover.
pub fn choose_region(
    ranking: &RegionRanking,
    availability: &[RegionAvailability],
    step_ms: u64,
) -> RoutingDecision {
    let usable = |r: RegionIndex| availability[r.index()].is_usable();
    let first = ranking.entries[0].region;
    let done = |region, why, regions_considered: usize, hashed: bool, change_ms: u64| {
        let hashed = hashed || ranking.entries[..regions_considered].iter().any(|e| e.tied);
        let scope = if hashed { ranking.scope.max(ranking.hashed_bits) } else { ranking.scope };
        let health_ms = ranking.entries[..regions_considered]
            .iter()
            .map(|e| availability[e.region.index()].change_ms)
            .min();
        RoutingDecision {
            region,
            why,
            regions_considered,
            scope,
            change_ms: change_ms.min(health_ms.unwrap_or(0)),
        }
    };
    let mut hashed = false;
    let mut change_ms = u64::MAX;
    if let SpilloverShares::Shares(shares) = &availability[first.index()].handover {
        hashed = true;
        change_ms = step_ms;
        let part = (salted_hash(ranking.network_hash, 0x5711 + u64::from(first.0)) >> 48) as u32;
        if let Some((to, _)) = shares.iter().find(|(to, below)| part < *below && usable(*to)) {
            let change_ms = change_ms.min(availability[to.index()].change_ms);
            return done(*to, DecisionReason::HandedOver, 1, true, change_ms);
        }
    }
    if let Some(at) = ranking.entries.iter().position(|e| usable(e.region)) {
        return done(ranking.entries[at].region, DecisionReason::First, at + 1, hashed, change_ms);
    }
    // A drained region was taken out on purpose; an unhealthy one may still answer some buyers.
    let at =
        ranking.entries.iter().position(|e| !availability[e.region.index()].drained).unwrap_or(0);
    done(ranking.entries[at].region, DecisionReason::AllDown, ranking.entries.len(), hashed, 0)
}
