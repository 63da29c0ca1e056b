//! Explains a routing decision in words.
//!
//! Only describes the results of `rank_regions` and `choose_region`; decides nothing.

use std::net::IpAddr;

use serde::{Deserialize, Serialize};

use super::{
    ClientNetwork, DecisionReason, RankedRegion, RankingReason, RegionAvailability, RegionRanking,
    RoutingDecision, RoutingPolicy, SpilloverShares, choose_region, rank_regions,
};
use crate::geo::GeoDatabases;

/// One region of the ranking.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq)]
pub struct ExplainedRegion {
    /// Name of the region.
    pub region: String,
    /// Reason for its position.
    pub why: String,
    /// Distance times bias, in kilometres.
    pub effective_km: Option<u32>,
    /// Health and drain.
    pub state: String,
    /// Result for this client network.
    pub verdict: String,
}

/// The regions for one client network, in order, with reasons.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq)]
pub struct RoutingExplanation {
    /// The client network.
    pub network: String,
    /// Country from the geo databases.
    pub country: Option<String>,
    /// Continent from the geo databases.
    pub continent: Option<String>,
    /// Autonomous system number from the geo databases.
    pub asn: Option<u32>,
    /// Name of the chosen region.
    pub region: String,
    /// Addresses of the chosen region.
    pub addresses: Vec<IpAddr>,
    /// Time to live of the answer, in seconds.
    pub ttl_s: u32,
    /// Number of address bits that the answer holds for.
    pub scope: u8,
    /// All regions, in order.
    pub steps: Vec<ExplainedRegion>,
}

/// Explains the decision for a client network; `ttl_s` computes the answer's time to live.
pub fn explain_routing(
    policy: &RoutingPolicy,
    geo: &GeoDatabases,
    availability: &[RegionAvailability],
    step_ms: u64,
    client: ClientNetwork,
    ttl_s: impl Fn(&RoutingDecision) -> u32,
) -> RoutingExplanation {
    let ranking = rank_regions(policy, geo, client);
    let pick = choose_region(&ranking, availability, step_ms);
    let chosen = policy.region(pick.region);
    let located = ranking.located;
    let v4 = chosen.v4.iter().map(|a| IpAddr::V4(*a));
    let addresses = v4.chain(chosen.v6.iter().map(|a| IpAddr::V6(*a))).collect();
    let step = |(at, ranked): (usize, &RankedRegion)| ExplainedRegion {
        region: policy.region(ranked.region).name.clone(),
        why: why(policy, ranked),
        effective_km: ranked.effective_km.map(|km| km.round() as u32),
        state: state(&availability[ranked.region.index()]),
        verdict: verdict(&ranking, &pick, at, &availability[ranked.region.index()]),
    };
    RoutingExplanation {
        network: format!("{}/{}", client.address, client.prefix),
        country: located.country.map(|c| c.to_string()),
        continent: located.continent.map(|c| c.to_string()),
        asn: located.asn,
        region: chosen.name.clone(),
        addresses,
        ttl_s: ttl_s(&pick),
        scope: pick.scope,
        steps: ranking.entries.iter().enumerate().map(step).collect(),
    }
}

fn why(policy: &RoutingPolicy, ranked: &RankedRegion) -> String {
    let spec = policy.region(ranked.region);
    let tie = if ranked.tied {
        format!(", by weight {} among equally near ones", spec.weight)
    } else {
        String::new()
    };
    match ranked.why {
        RankingReason::Override(at) => {
            format!("configured for network {}", policy.override_lists[at as usize].0)
        }
        RankingReason::Operator(asn) => format!("same operator, AS{asn}{tie}"),
        RankingReason::Country(country) => format!("configured for country {country}"),
        RankingReason::Continent(continent) => format!("configured for continent {continent}"),
        RankingReason::Nearest if spec.bias == 1.0 => format!("by distance{tie}"),
        RankingReason::Nearest => format!("by distance times {}{tie}", spec.bias),
        RankingReason::NoPlace => format!("no place known{tie}"),
    }
}

fn state(availability: &RegionAvailability) -> String {
    if availability.drained {
        format!("{}, drained by the operator", availability.state)
    } else {
        availability.state.clone()
    }
}

fn verdict(
    ranking: &RegionRanking,
    pick: &RoutingDecision,
    at: usize,
    availability: &RegionAvailability,
) -> String {
    let entry = &ranking.entries[at];
    let shares = match &availability.handover {
        SpilloverShares::Shares(shares) if at == 0 => {
            let share = f64::from(shares.last().map_or(0, |(_, below)| *below)) / 655.36;
            format!("hands over {share:.0} % of its users")
        }
        _ => String::new(),
    };
    let chosen = entry.region == pick.region;
    match (chosen, pick.why) {
        (true, DecisionReason::First) if shares.is_empty() => "chosen".to_owned(),
        (true, DecisionReason::First) => format!("chosen; {shares}, not this network"),
        (true, DecisionReason::HandedOver) => {
            "chosen: takes this network over from the first".to_owned()
        }
        (true, DecisionReason::AllDown) => {
            "chosen: none is usable, so the first is named as if it were".to_owned()
        }
        (false, DecisionReason::HandedOver) if at == 0 => {
            format!("{shares}, this network among them")
        }
        (false, _) if !availability.is_usable() => "passed over: not usable".to_owned(),
        (false, DecisionReason::First) if at >= pick.regions_considered => "not needed".to_owned(),
        (false, _) => "passed over".to_owned(),
    }
}
