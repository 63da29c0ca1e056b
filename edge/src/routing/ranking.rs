//! Ranks the regions for one client network: configured network, operator, country, continent,
//! distance.
//!
//! Pure; runs once per query and does not allocate for up to eight regions.

use std::hash::Hasher;
use std::net::IpAddr;

use siphasher::sip::SipHasher13;
use smallvec::SmallVec;

use super::{RegionIndex, RoutingPolicy, private_network_scope};
use crate::geo::{Continent, CountryCode, GeoDatabases, NetworkLocation};

/// The network that a region is chosen for: the client's, as its resolver states it, or the
/// resolver's own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClientNetwork {
    /// First address of the network.
    pub address: IpAddr,
    /// Prefix length.
    pub prefix: u8,
}

/// Reason for a region's position.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum RankingReason {
    /// Configured for the network; index into the policy's lists.
    Override(u32),
    /// The client's autonomous system prefers the region.
    Operator(u32),
    /// Configured for the country.
    Country(CountryCode),
    /// Configured for the continent.
    Continent(Continent),
    /// Distance.
    Nearest,
    /// Weight alone, because the position of the client or the region is unknown.
    NoPlace,
}

/// One region of a ranking.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct RankedRegion {
    pub region: RegionIndex,
    /// Reason for its position.
    pub why: RankingReason,
    /// Distance times bias in kilometres, if both positions are known.
    pub effective_km: Option<f64>,
    /// Equally near as another region, so weight and hash decided the order.
    pub tied: bool,
}

/// All regions, in order.
#[derive(Clone, Debug)]
pub struct RegionRanking {
    /// Regions in order.
    pub entries: SmallVec<RankedRegion, 8>,
    /// Location of the client network.
    pub located: NetworkLocation,
    /// Number of address bits that location and preferences depend on.
    pub scope: u8,
    /// Hash of the client network, which stays the same for a household.
    pub network_hash: u64,
    /// Number of address bits in the hash.
    pub hashed_bits: u8,
}

/// Ranks all regions for a client network.
pub fn rank_regions(
    policy: &RoutingPolicy,
    geo: &GeoDatabases,
    client: ClientNetwork,
) -> RegionRanking {
    // Geo databases are ignored for private networks of clients, resolvers and operators.
    let located = if private_network_scope(policy, client).is_some() {
        NetworkLocation::default()
    } else {
        geo.find(client.address)
    };
    let (override_found, override_scope) = policy.overrides.find(client.address);
    let override_list = override_found.map(|(at, _)| (at, &policy.override_lists[at as usize].1));
    let country = located.country.and_then(|c| Some((c, policy.countries.get(&c)?)));
    let continent = located.continent.and_then(|c| Some((c, policy.continents.get(&c)?)));
    let (network_hash, hashed_bits) = hash_network(policy.sticky_seed, client);

    let mut sorted: SmallVec<(u8, usize, RankedRegion), 8> = SmallVec::new();
    for (at, spec) in policy.regions.iter().enumerate() {
        let region = RegionIndex(at as u8);
        let place = |list: &Vec<RegionIndex>| list.iter().position(|r| *r == region);
        let operator = located.asn.filter(|asn| spec.asns.contains(asn));
        let km = located.position.zip(spec.position).map(|(a, b)| a.distance_km(b) * spec.bias);
        let (class, position, why) =
            if let Some((at, p)) = override_list.and_then(|(at, l)| Some((at, place(l)?))) {
                (0, p, RankingReason::Override(at))
            } else if let Some(asn) = operator {
                (1, 0, RankingReason::Operator(asn))
            } else if let Some((c, p)) = country.and_then(|(c, l)| Some((c, place(l)?))) {
                (2, p, RankingReason::Country(c))
            } else if let Some((c, p)) = continent.and_then(|(c, l)| Some((c, place(l)?))) {
                (3, p, RankingReason::Continent(c))
            } else {
                (4, 0, if km.is_some() { RankingReason::Nearest } else { RankingReason::NoPlace })
            };
        sorted.push((class, position, RankedRegion { region, why, effective_km: km, tied: false }));
    }
    let km = |r: &RankedRegion| r.effective_km.unwrap_or(f64::INFINITY);
    sorted.sort_by(|a, b| (a.0, a.1).cmp(&(b.0, b.1)).then(km(&a.2).total_cmp(&km(&b.2))));
    settle_ties(policy, network_hash, &mut sorted);
    RegionRanking {
        entries: sorted.into_iter().map(|(_, _, ranked)| ranked).collect(),
        scope: located.scope.max(override_scope),
        located,
        network_hash,
        hashed_bits,
    }
}

/// Orders equally near regions of the same preference by weight and hash.
fn settle_ties(
    policy: &RoutingPolicy,
    network_hash: u64,
    sorted: &mut [(u8, usize, RankedRegion)],
) {
    let mut start = 0;
    while start < sorted.len() {
        let (class, position, head) = sorted[start];
        let same = |e: &(u8, usize, RankedRegion)| {
            (e.0, e.1) == (class, position)
                && match (head.effective_km, e.2.effective_km) {
                    (Some(nearest), Some(km)) => km <= nearest + policy.tie_km,
                    (None, None) => true,
                    _ => false,
                }
        };
        let len = sorted[start..].iter().take_while(|e| same(e)).count().max(1);
        if len > 1 {
            let group = &mut sorted[start..start + len];
            group.iter_mut().for_each(|e| e.2.tied = true);
            let score = |e: &(u8, usize, RankedRegion)| {
                rendezvous(network_hash, e.2.region, policy.region(e.2.region).weight)
            };
            group.sort_by(|a, b| score(a).total_cmp(&score(b)));
        }
        start += len;
    }
}

/// Weighted rendezvous hashing: the smallest score wins. Each region gets buyers in proportion to
/// its weight, and a changed weight moves only the buyers whom that region gains or loses.
fn rendezvous(network_hash: u64, region: RegionIndex, weight: u32) -> f64 {
    if weight == 0 {
        return f64::INFINITY;
    }
    let unit = (salted_hash(network_hash, u64::from(region.0)) >> 11) as f64 / (1u64 << 53) as f64;
    -unit.max(f64::MIN_POSITIVE).ln() / f64::from(weight)
}

/// Another hash of the same client network.
pub(super) fn salted_hash(network_hash: u64, salt: u64) -> u64 {
    let mut hasher = SipHasher13::new_with_keys(network_hash, salt);
    hasher.write_u64(salt);
    hasher.finish()
}

/// Hashes the part of an address that stays the same for a household or company: the /24 or /56, or
/// less if less is known.
fn hash_network(seed: u64, client: ClientNetwork) -> (u64, u8) {
    let (bits, width) = match client.address {
        IpAddr::V4(a) => (u128::from(a.to_bits()) << 96, client.prefix.min(24)),
        IpAddr::V6(a) => (a.to_bits(), client.prefix.min(56)),
    };
    let masked = if width == 0 { 0 } else { bits & (u128::MAX << (128 - u32::from(width))) };
    let mut hasher = SipHasher13::new_with_keys(seed, u64::from(client.address.is_ipv6()));
    hasher.write_u128(masked);
    (hasher.finish(), width)
}
