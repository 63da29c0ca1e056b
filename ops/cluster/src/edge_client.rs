//! Asks an edge which region it chooses for a client network, and why.

use crate::{EdgeAccess, client};
use anyhow::Result;
use serde::{Deserialize, Serialize};
use std::net::IpAddr;

/// Explanation of an edge's answer for one network.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Explanation {
    /// The network that was asked for.
    pub network: String,
    /// Country, if the databases contain the network.
    pub country: Option<String>,
    /// Continent, if known.
    pub continent: Option<String>,
    /// Autonomous system number, if known.
    pub asn: Option<u32>,
    /// Region that the network is sent to.
    pub region: String,
    /// IP addresses of that region.
    pub addresses: Vec<IpAddr>,
    /// Time for which resolvers may cache the answer.
    pub ttl_s: u32,
    /// Prefix length, in bits, of the networks that get the same answer.
    pub scope: u8,
    /// All regions, in the order of preference.
    pub steps: Vec<RoutingStep>,
    /// Name of the edge.
    pub node: String,
    /// Time of the answer.
    pub as_of: String,
}

/// One region in an explanation.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct RoutingStep {
    /// Name of the region.
    pub region: String,
    /// Reason for the region's position.
    pub why: String,
    /// Distance multiplied by the region's bias.
    pub effective_km: Option<u32>,
    /// Health and drain of the region.
    pub state: String,
    /// Whether the region was chosen, and why.
    pub verdict: String,
}

/// Asks an edge which region it sends a network to. `http` must trust the edge's authority.
pub async fn explain_network(
    http: &reqwest::Client,
    edge: &EdgeAccess,
    network: &str,
) -> Result<Explanation> {
    let request = http.get(format!("{}/v1/where", edge.admin)).query(&[("ip", network)]);
    client::fetch_json(request).await
}
