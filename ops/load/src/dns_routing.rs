//! `load --via dns`: buyers look up their region by DNS, and the answer is compared with the
//! nearest region.
//!
//! Answers are cached per network for their TTL, as by an internet provider's resolver. The nearest
//! region is computed here from coordinates, independently of the edge.

use crate::buyer_client::CallError;
use crate::sample_networks::{SAMPLE_NETWORKS, SampleNetwork};
use cluster::client::http_trusting;
use cluster::edge_client::explain_network;
use cluster::{ClusterFile, EdgeAccess, RegionAccess, dns};
use hickory_proto::rr::RecordType;
use parking_lot::Mutex;
use serde::Serialize;
use std::collections::BTreeMap;
use std::net::IpAddr;
use std::time::{Duration, Instant};

/// The edges' name servers, and the regions that they may name.
#[derive(Debug, Clone)]
pub struct DnsTargets {
    pub edges: Vec<EdgeAccess>,
    /// The regions, in the order of the load target.
    pub regions: Vec<RegionLocation>,
}

impl DnsTargets {
    /// `None` for a cluster without edges, or if a region has no position or address.
    pub fn of(cluster: &ClusterFile) -> Option<Self> {
        let location = |region: &RegionAccess| {
            let url = url::Url::parse(&region.public).ok()?;
            let address = url.host_str()?.trim_matches(['[', ']']).parse().ok()?;
            Some(RegionLocation {
                region: region.region.to_string(),
                address,
                position: region.position?,
            })
        };
        let regions: Vec<RegionLocation> =
            cluster.regions.iter().map(location).collect::<Option<_>>()?;
        (!cluster.edges.is_empty()).then(|| Self { edges: cluster.edges.clone(), regions })
    }
}

/// A region with its address and position.
#[derive(Debug, Clone, PartialEq)]
pub struct RegionLocation {
    /// Region name.
    pub region: String,
    /// Public IP address.
    pub address: IpAddr,
    /// Latitude and longitude in degrees.
    pub position: [f64; 2],
}

/// Whether an answer named the nearest region.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum RoutingOutcome {
    /// The nearest region.
    Nearest,
    /// Another region, since the nearest one is unavailable or hands buyers over.
    Elsewhere,
    /// Another region without a reason.
    Misplaced,
}

#[derive(Debug, Clone, Copy)]
struct CachedRoute {
    until: Instant,
    region: usize,
    outcome: RoutingOutcome,
}

/// Looks up the region of each buyer.
pub struct DnsRouting {
    targets: DnsTargets,
    /// For the edges' operators' ports.
    http: reqwest::Client,
    positions: Vec<[f64; 2]>,
    cache: Vec<tokio::sync::Mutex<Option<CachedRoute>>>,
    report: Mutex<RoutingReport>,
}

/// Where `load --via dns` sent buyers.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct RoutingReport {
    /// DNS queries sent.
    pub questions: u64,
    /// Buyers sent to the nearest region.
    pub nearest: u64,
    /// Buyers sent to another region for a reason that the edge states.
    pub elsewhere: u64,
    /// Buyers sent to another region without a reason.
    pub misplaced: u64,
    /// Buyers who continued in another region, as after a changed DNS answer.
    pub wandered: u64,
    /// Buyers whose place in a queue could not be reached any more, and who got another one.
    pub lost_places: u64,
    /// Longest time from the last answer about such a place to the new one, in milliseconds.
    pub lost_places_max_ms: u64,
    /// Buyers by country and region.
    pub countries: BTreeMap<&'static str, BTreeMap<String, u64>>,
}

impl DnsRouting {
    /// Creates an empty cache and report.
    pub fn new(targets: DnsTargets) -> anyhow::Result<Self> {
        let positions = targets.regions.iter().map(|place| place.position).collect();
        Ok(Self {
            http: http_trusting(targets.edges.iter().flat_map(|edge| &edge.admin_ca_file))?,
            targets,
            positions,
            cache: SAMPLE_NETWORKS.iter().map(|_| Default::default()).collect(),
            report: Mutex::default(),
        })
    }

    /// Where buyers were sent so far.
    pub fn report(&self) -> RoutingReport {
        self.report.lock().clone()
    }

    /// Looks up the region of a buyer who arrives, and returns its index. `draw` selects the
    /// buyer's network.
    pub(crate) async fn route_buyer(&self, draw: u64) -> Result<usize, CallError> {
        let (network, CachedRoute { region, outcome, .. }) = self.look_up(draw).await?;
        let mut report = self.report.lock();
        match outcome {
            RoutingOutcome::Nearest => report.nearest += 1,
            RoutingOutcome::Elsewhere => report.elsewhere += 1,
            RoutingOutcome::Misplaced => report.misplaced += 1,
        }
        *report
            .countries
            .entry(network.country)
            .or_default()
            .entry(self.targets.regions[region].region.clone())
            .or_default() += 1;
        Ok(region)
    }

    /// Looks up the region of a buyer who has arrived before.
    pub async fn current_region(&self, draw: u64) -> Result<usize, CallError> {
        Ok(self.look_up(draw).await?.1.region)
    }

    async fn look_up(&self, draw: u64) -> Result<(&'static SampleNetwork, CachedRoute), CallError> {
        let at = (draw % SAMPLE_NETWORKS.len() as u64) as usize;
        let networks: &'static [SampleNetwork] = &SAMPLE_NETWORKS;
        let network = &networks[at];
        let mut cached = self.cache[at].lock().await;
        let route = match *cached {
            Some(cached) if cached.until > Instant::now() => cached,
            // Boxed, so that the query's state is not part of every buyer's task.
            _ => *cached.insert(Box::pin(self.query_edges(network, draw)).await?),
        };
        Ok((network, route))
    }

    /// Checks that the address belongs to the region that answered.
    pub(crate) fn check_arrival(&self, region: usize, answered_by: &str) -> Result<(), CallError> {
        let named = &self.targets.regions[region];
        if named.region == answered_by {
            return Ok(());
        }
        Err(CallError::Broken(format!(
            "{} is {}'s address, and {answered_by} answers there",
            named.address, named.region
        )))
    }

    /// Counts a buyer who continues in another region.
    pub(crate) fn count_region_switch(&self) {
        self.report.lock().wandered += 1;
    }

    /// Counts a buyer who lost a place in a queue and got another one `after` some time.
    pub(crate) fn count_lost_place(&self, after: Duration) {
        let mut report = self.report.lock();
        report.lost_places += 1;
        report.lost_places_max_ms = report.lost_places_max_ms.max(after.as_millis() as u64);
    }

    async fn query_edges(
        &self,
        network: &SampleNetwork,
        draw: u64,
    ) -> Result<CachedRoute, CallError> {
        let client = network.network();
        let first = (draw / SAMPLE_NETWORKS.len() as u64) as usize;
        let mut failed = "the cluster has no name server".to_owned();
        for number in 0..self.targets.edges.len() {
            let edge = &self.targets.edges[(first + number) % self.targets.edges.len()];
            self.report.lock().questions += 1;
            let Ok(server) = edge.dns_address().await else {
                failed = format!("{} has no address", edge.dns_server());
                continue;
            };
            match dns::addresses(server, &edge.zone, RecordType::A, Some(client)).await {
                Ok(answer) => return self.evaluate_answer(network, edge, &answer).await,
                Err(error) => failed = error.to_string(),
            }
        }
        Err(CallError::NoAnswer(failed))
    }

    async fn evaluate_answer(
        &self,
        network: &SampleNetwork,
        edge: &EdgeAccess,
        answer: &dns::DnsAnswer,
    ) -> Result<CachedRoute, CallError> {
        let named = |address: &IpAddr| {
            self.targets.regions.iter().position(|place| place.address == *address)
        };
        let region = answer.addresses.iter().find_map(named).ok_or_else(|| {
            CallError::Broken(format!(
                "{} names {:?}, which is no region's address",
                edge.edge, answer.addresses
            ))
        })?;
        let nearest = network.nearest(&self.positions).unwrap_or(region);
        let outcome = if region == nearest {
            RoutingOutcome::Nearest
        } else {
            self.classify_detour(network, edge, region, nearest).await
        };
        Ok(CachedRoute {
            until: Instant::now() + Duration::from_secs(answer.ttl_s.into()),
            region,
            outcome,
        })
    }

    /// Asks the edge why it did not name the nearest region.
    async fn classify_detour(
        &self,
        network: &SampleNetwork,
        edge: &EdgeAccess,
        region: usize,
        nearest: usize,
    ) -> RoutingOutcome {
        let (address, prefix) = network.network();
        let network = format!("{address}/{prefix}");
        let Ok(explanation) = explain_network(&self.http, edge, &network).await else {
            return RoutingOutcome::Misplaced;
        };
        let regions = &self.targets.regions;
        let first = explanation.steps.first().filter(|step| step.region == regions[nearest].region);
        let nearest_unavailable =
            first.is_some_and(|step| step.state != "up" || step.verdict.contains("hands over"));
        if nearest_unavailable && explanation.region == regions[region].region {
            RoutingOutcome::Elsewhere
        } else {
            RoutingOutcome::Misplaced
        }
    }
}
