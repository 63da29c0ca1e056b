//! Regions and preferences from the configuration, checked.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::net::{Ipv4Addr, Ipv6Addr};
use std::str::FromStr;

use ipnet::IpNet;

use super::RegionIndex;
use crate::config::{RegionConfig, RoutingConfig};
use crate::geo::{Continent, CountryCode, GlobePosition, NetworkPrefixMap, countries};
use crate::limits::{OVERRIDES_MAX, REGIONS_MAX};

/// A region or preference is wrong.
#[derive(Debug, thiserror::Error, PartialEq)]
pub enum RoutingPolicyError {
    /// No region, or too many.
    #[error("{0} regions: from 1 to {REGIONS_MAX} are possible")]
    Count(usize),
    /// A region has a bad value.
    #[error("region {0:?}: {1}")]
    Region(String, &'static str),
    /// A preference names an unknown region.
    #[error("{0}: there is no region {1:?}")]
    Unknown(String, String),
    /// Not a country or continent code.
    #[error("{0:?} is no country or continent code")]
    Code(String),
    /// Too many networks with preferred regions.
    #[error("more than {OVERRIDES_MAX} overrides")]
    Overrides,
}

/// Configured properties of a region.
#[derive(Clone, Debug, PartialEq)]
pub struct RegionProfile {
    pub name: String,
    /// IPv4 addresses for buyers.
    pub v4: Vec<Ipv4Addr>,
    /// IPv6 addresses for buyers.
    pub v6: Vec<Ipv6Addr>,
    pub position: Option<GlobePosition>,
    /// Factor on distances.
    pub bias: f64,
    /// Relative share among equally near regions.
    pub weight: u32,
    /// Autonomous system numbers whose customers prefer this region.
    pub asns: Vec<u32>,
}

/// Regions and the preferences between them.
#[derive(Clone, Debug)]
pub struct RoutingPolicy {
    /// Regions in the order of the configuration.
    pub regions: Vec<RegionProfile>,
    /// Preferences by network: the value is an index into `override_lists`.
    pub overrides: NetworkPrefixMap,
    /// Preferred regions of each network.
    pub override_lists: Vec<(IpNet, Vec<RegionIndex>)>,
    /// Preferences by country.
    pub countries: HashMap<CountryCode, Vec<RegionIndex>, foldhash::fast::RandomState>,
    /// Preferences by continent.
    pub continents: HashMap<Continent, Vec<RegionIndex>, foldhash::fast::RandomState>,
    /// Maximum difference of distances that count as equal, in kilometres.
    pub tie_km: f64,
    /// Seed that assigns client networks to equally near regions.
    pub sticky_seed: u64,
    /// For each region the others, nearest first: the order of spillover.
    pub neighbours: Vec<Vec<RegionIndex>>,
}

impl RoutingPolicy {
    /// Checks the configuration and builds the policy.
    ///
    /// # Errors
    /// [`RoutingPolicyError`] with the first problem.
    pub fn build(
        choice: &RoutingConfig,
        regions: &[RegionConfig],
    ) -> Result<Self, RoutingPolicyError> {
        if regions.is_empty() || regions.len() > REGIONS_MAX {
            return Err(RoutingPolicyError::Count(regions.len()));
        }
        if choice.overrides.len() > OVERRIDES_MAX {
            return Err(RoutingPolicyError::Overrides);
        }
        let mut names = HashSet::new();
        if let Some(twice) = regions.iter().find(|r| !names.insert(&r.name)) {
            return Err(RoutingPolicyError::Region(twice.name.clone(), "configured twice"));
        }
        let find = |place: &str, name: &String| {
            let at = regions.iter().position(|r| r.name == *name);
            at.map(|at| RegionIndex(at as u8))
                .ok_or_else(|| RoutingPolicyError::Unknown(place.to_owned(), name.clone()))
        };
        let list = |place: &str, names: &[String]| {
            names.iter().map(|n| find(place, n)).collect::<Result<Vec<_>, _>>()
        };
        let mut overrides = NetworkPrefixMap::default();
        let mut override_lists = Vec::with_capacity(choice.overrides.len());
        for one in &choice.overrides {
            overrides.insert(one.network, override_lists.len() as u32);
            override_lists.push((one.network, list(&one.network.to_string(), &one.regions)?));
        }
        let regions = regions.iter().map(region).collect::<Result<Vec<_>, _>>()?;
        Ok(Self {
            neighbours: neighbours(&regions),
            regions,
            overrides,
            override_lists,
            countries: preferences(&choice.countries, list)?,
            continents: preferences(&choice.continents, list)?,
            tie_km: choice.tie_km.max(0.0),
            sticky_seed: choice.sticky_seed,
        })
    }

    /// Finds a region by its name.
    pub fn find(&self, name: &str) -> Option<RegionIndex> {
        self.regions.iter().position(|r| r.name == name).map(|at| RegionIndex(at as u8))
    }

    /// Properties of a region.
    pub fn region(&self, region: RegionIndex) -> &RegionProfile {
        &self.regions[region.index()]
    }
}

fn preferences<K: FromStr + Eq + std::hash::Hash>(
    from: &BTreeMap<String, Vec<String>>,
    list: impl Fn(&str, &[String]) -> Result<Vec<RegionIndex>, RoutingPolicyError>,
) -> Result<HashMap<K, Vec<RegionIndex>, foldhash::fast::RandomState>, RoutingPolicyError> {
    let one = |(code, names): (&String, &Vec<String>)| {
        let key = code.parse().map_err(|_| RoutingPolicyError::Code(code.clone()))?;
        Ok((key, list(code, names)?))
    };
    from.iter().map(one).collect()
}

fn region(config: &RegionConfig) -> Result<RegionProfile, RoutingPolicyError> {
    let wrong = |why| RoutingPolicyError::Region(config.name.clone(), why);
    let name = &config.name;
    let label = name.bytes().all(|b| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-');
    if !label || !(1..=63).contains(&name.len()) {
        return Err(wrong("a name is 1 to 63 of a-z, 0-9, '-'"));
    }
    if config.addresses.is_empty() || config.addresses.len() > 16 {
        return Err(wrong("needs 1 to 16 addresses"));
    }
    // A bias of 0 would make a region the first everywhere.
    if !(0.01..=100.0).contains(&config.bias) {
        return Err(wrong("bias is from 0.01 to 100"));
    }
    let position = match (&config.position, &config.country) {
        (Some([lat, lon]), _) => Some(
            GlobePosition::from_degrees(*lat, *lon)
                .ok_or_else(|| wrong("position is [latitude, longitude] in degrees"))?,
        ),
        (None, Some(code)) => {
            let country: CountryCode =
                code.parse().map_err(|_| RoutingPolicyError::Code(code.clone()))?;
            Some(countries().get(&country).ok_or_else(|| RoutingPolicyError::Code(code.clone()))?.1)
        }
        (None, None) => None,
    };
    let (mut v4, mut v6) = (Vec::new(), Vec::new());
    for address in &config.addresses {
        match address {
            std::net::IpAddr::V4(a) => v4.push(*a),
            std::net::IpAddr::V6(a) => v6.push(*a),
        }
    }
    Ok(RegionProfile {
        name: name.clone(),
        v4,
        v6,
        position,
        bias: config.bias,
        weight: config.weight,
        asns: config.asns.clone(),
    })
}

/// Lists for each region the others, nearest first. Regions without a position come last, in the
/// order of the configuration.
fn neighbours(regions: &[RegionProfile]) -> Vec<Vec<RegionIndex>> {
    let from = |at: usize| {
        let km = |to: usize| match (regions[at].position, regions[to].position) {
            (Some(a), Some(b)) => a.distance_km(b) * regions[to].bias,
            _ => f64::INFINITY,
        };
        let mut others: Vec<usize> = (0..regions.len()).filter(|to| *to != at).collect();
        others.sort_by(|a, b| km(*a).total_cmp(&km(*b)));
        others.into_iter().map(|to| RegionIndex(to as u8)).collect()
    };
    (0..regions.len()).map(from).collect()
}
