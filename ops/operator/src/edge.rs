//! `ops edge …`: explains which region a network is sent to, shows the regions' health, and drains
//! regions.
//!
//! A drain is only effective if every edge applies it. The command therefore fails if one edge
//! cannot be reached.

use crate::{CommandContext, CommandFailure, output};
use anyhow::{Context as _, Result, anyhow};
use cluster::client::{self, http_trusting};
use cluster::edge_client::{Explanation, explain_network};
use cluster::{ClusterFile, EdgeAccess, read_secret};
use region_api::RegionName;
use serde::{Deserialize, Serialize};
use std::net::IpAddr;

/// Arguments of `ops edge`.
#[derive(Debug, clap::Args)]
pub struct EdgeArgs {
    #[command(subcommand)]
    command: EdgeSubcommand,
}

#[derive(Debug, clap::Subcommand)]
enum EdgeSubcommand {
    /// Explain which region a network is sent to
    Explain {
        /// IP address or network, such as 193.99.144.1 or 2001:db8::/48
        #[arg(value_name = "IP", value_parser = parse_network)]
        network: String,
        /// Name of the edge to ask [default: the first that answers]
        #[arg(long)]
        edge: Option<String>,
    },
    /// Show health, load and stock of every region as each edge sees them
    Status,
    /// Send no new buyers to a region. Buyers who are there stay. Survives restarts
    Drain {
        /// The region
        region: RegionName,
    },
    /// Send buyers to a drained region again
    Resume {
        /// The region
        region: RegionName,
    },
}

fn parse_network(text: &str) -> Result<String, String> {
    let (address, prefix) =
        text.split_once('/').map_or((text, None), |(address, prefix)| (address, Some(prefix)));
    let most = address
        .parse::<IpAddr>()
        .map_err(|_| format!("{text:?} is not an IP address or network"))?;
    let most = if most.is_ipv4() { 32 } else { 128 };
    match prefix.map(str::parse::<u8>) {
        None => Ok(text.to_owned()),
        Some(Ok(bits)) if bits <= most => Ok(text.to_owned()),
        Some(_) => Err(format!("{text:?}: the prefix must have 0 to {most} bits")),
    }
}

/// State of a region as region by an edge.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct EdgeRegionStatus {
    /// Name of the region.
    pub region: String,
    /// `up`, `down` or `drained`.
    pub state: String,
    /// Health in words, with the number of checks that point to a change.
    pub health: String,
    /// Reason of the last failed health check.
    pub last_error: Option<String>,
    /// Load and stock that the region reported.
    pub report: Option<ReportedLoad>,
    /// Age of the report.
    pub report_age_ms: Option<u64>,
    /// Shares of buyers that are sent to other regions, by region.
    pub handover: Vec<(String, f64)>,
}

/// Load and stock of a region.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct ReportedLoad {
    /// Joins per second.
    pub arrivals_per_s: f64,
    /// Number of waiting buyers.
    pub queue: u64,
    /// Number of available tickets. `None` if nothing is on sale.
    pub stock: Option<u64>,
}

/// An edge's list of its regions.
#[derive(Deserialize)]
pub struct EdgeRegionsReply {
    /// All regions.
    pub regions: Vec<EdgeRegionStatus>,
    as_of: String,
}

/// State of an edge in `edge status` and `status`.
#[derive(Debug, Clone, Serialize)]
pub struct EdgeStatus {
    /// Name of the edge.
    pub edge: String,
    /// Address for DNS queries.
    pub dns: String,
    /// Base URL for operators.
    pub admin: String,
    /// `serving`, or `unreachable: …`.
    pub state: String,
    /// Time of the answer. `None` if the edge does not answer.
    pub as_of: Option<String>,
    /// The regions as region by the edge.
    pub regions: Vec<EdgeRegionStatus>,
}

/// Runs the subcommand.
pub async fn run(context: &CommandContext, args: EdgeArgs) -> Result<()> {
    let cluster = ClusterFile::read(&context.home)?;
    if cluster.edges.is_empty() {
        let advice = match cluster.is_local() {
            true => "start them with `cargo ops up`",
            false => "add `edges` to cluster.json",
        };
        return Err(
            CommandFailure::Unreachable(format!("this cluster has no edges: {advice}")).into()
        );
    }
    match args.command {
        EdgeSubcommand::Explain { network, edge } => {
            explain(context, &cluster, &network, edge.as_deref()).await
        }
        EdgeSubcommand::Status => status(context, &cluster).await,
        EdgeSubcommand::Drain { region } => set_drained(context, &cluster, &region, true).await,
        EdgeSubcommand::Resume { region } => set_drained(context, &cluster, &region, false).await,
    }
}

async fn explain(
    context: &CommandContext,
    cluster: &ClusterFile,
    network: &str,
    named: Option<&str>,
) -> Result<()> {
    let asked: Vec<&EdgeAccess> =
        cluster.edges.iter().filter(|edge| named.is_none_or(|named| edge.edge == named)).collect();
    if asked.is_empty() {
        let names: Vec<&str> = cluster.edges.iter().map(|edge| edge.edge.as_str()).collect();
        return Err(
            CommandFailure::Usage(format!("no such edge; there are {}", names.join(", "))).into()
        );
    }
    let mut last = None;
    for edge in asked {
        let reply =
            async { explain_network(&http_trusting(&edge.admin_ca_file)?, edge, network).await };
        match reply.await {
            Ok(reply) if context.json => return output::json(&reply),
            Ok(reply) => {
                print_explanation(edge, &reply);
                return Ok(());
            }
            Err(error) => last = Some(error),
        }
    }
    Err(last.unwrap_or_else(|| anyhow!("no edge was asked")))
}

fn print_explanation(edge: &EdgeAccess, reply: &Explanation) {
    let known = |value: &Option<String>| value.clone().unwrap_or_else(|| "?".to_owned());
    let asn = reply.asn.map_or_else(|| "?".to_owned(), |asn| asn.to_string());
    output::line(format_args!(
        "{}: country {}, continent {}, operator AS{asn}",
        reply.network,
        known(&reply.country),
        known(&reply.continent)
    ));
    let addresses: Vec<String> = reply.addresses.iter().map(ToString::to_string).collect();
    output::line(format_args!(
        "is sent to {} ({}) for {} s, like all addresses with the same first {} bits",
        reply.region,
        addresses.join(", "),
        reply.ttl_s,
        reply.scope
    ));
    let mut table = output::table(&["", "region", "why here", "km", "state", "result"]);
    for (number, step) in reply.steps.iter().enumerate() {
        table.add_row([
            (number + 1).to_string(),
            step.region.clone(),
            step.why.clone(),
            step.effective_km.map_or_else(|| "?".to_owned(), |km| km.to_string()),
            step.state.clone(),
            step.verdict.clone(),
        ]);
    }
    output::line(table);
    output::line(format_args!("answered by {} at {}", edge.edge, reply.as_of));
}

/// Fetches the state of every edge, in the order of `cluster.json`.
pub async fn statuses(cluster: &ClusterFile) -> Vec<EdgeStatus> {
    futures::future::join_all(cluster.edges.iter().map(fetch_status)).await
}

async fn fetch_status(edge: &EdgeAccess) -> EdgeStatus {
    let reply = async {
        client::fetch_json::<EdgeRegionsReply>(
            http_trusting(&edge.admin_ca_file)?.get(format!("{}/v1/regions", edge.admin)),
        )
        .await
    }
    .await;
    let (name, dns, admin) = (edge.edge.clone(), edge.dns_server(), edge.admin.clone());
    match reply {
        Ok(reply) => EdgeStatus {
            edge: name,
            dns,
            admin,
            state: "serving".to_owned(),
            as_of: Some(reply.as_of),
            regions: reply.regions,
        },
        Err(error) => {
            let state = format!("unreachable: {error:#}");
            EdgeStatus { edge: name, dns, admin, state, as_of: None, regions: Vec::new() }
        }
    }
}

async fn status(context: &CommandContext, cluster: &ClusterFile) -> Result<()> {
    let edges = statuses(cluster).await;
    if context.json {
        output::json(&serde_json::json!({ "edges": edges }))?;
    } else {
        output::line(table(&edges));
    }
    if edges.iter().all(|edge| edge.as_of.is_none()) {
        return Err(CommandFailure::Unreachable(format!(
            "no edge answers; {}",
            cluster.start_advice()
        ))
        .into());
    }
    Ok(())
}

/// Formats the states as a table with one row per edge and region.
pub fn table(edges: &[EdgeStatus]) -> output::TextTable {
    let mut table = output::table(&[
        "edge",
        "DNS",
        "region",
        "state",
        "health",
        "joins/s",
        "queue",
        "stock",
        "handed over",
        "as of",
    ]);
    for edge in edges {
        if edge.regions.is_empty() {
            table.add_row([edge.edge.as_str(), edge.dns.as_str(), "-", edge.state.as_str()]);
        }
        for region in &edge.regions {
            let load = region.report.as_ref();
            let shares: Vec<String> = region
                .handover
                .iter()
                .map(|(to, share)| format!("{:.0} % to {to}", share * 100.0))
                .collect();
            table.add_row([
                edge.edge.clone(),
                edge.dns.clone(),
                region.region.clone(),
                region.state.clone(),
                region.last_error.as_ref().map_or_else(
                    || region.health.clone(),
                    |why| format!("{}: {why}", region.health),
                ),
                load.map_or("?".to_owned(), |load| format!("{:.1}", load.arrivals_per_s)),
                load.map_or("?".to_owned(), |load| load.queue.to_string()),
                load.and_then(|load| load.stock).map_or("?".to_owned(), |stock| stock.to_string()),
                if shares.is_empty() { "-".to_owned() } else { shares.join(", ") },
                edge.as_of.clone().unwrap_or_default(),
            ]);
        }
    }
    table
}

#[derive(Serialize)]
struct DrainResult {
    region: String,
    drained: bool,
    edges: Vec<String>,
}

async fn set_drained(
    context: &CommandContext,
    cluster: &ClusterFile,
    region: &RegionName,
    drained: bool,
) -> Result<()> {
    if cluster.regions.iter().all(|known| known.region != *region) {
        let names: Vec<&str> = cluster.regions.iter().map(|known| known.region.as_str()).collect();
        return Err(CommandFailure::Usage(format!(
            "no region {region}; there are {}",
            names.join(", ")
        ))
        .into());
    }
    let (mut applied, mut failed) = (Vec::new(), None);
    for edge in &cluster.edges {
        match send_drain(edge, region, drained).await {
            Ok(()) => applied.push(edge.edge.clone()),
            Err(error) => failed = failed.or(Some((edge.edge.clone(), error))),
        }
    }
    if let Some((edge, error)) = failed {
        let have = if applied.is_empty() {
            "no edge has applied it".to_owned()
        } else {
            format!("applied by {}", applied.join(", "))
        };
        return Err(error.context(format!(
            "changing the drain at {edge}; {have}. Repeat the command when all edges answer"
        )));
    }
    let done = DrainResult { region: region.to_string(), drained, edges: applied };
    if context.json {
        return output::json(&done);
    }
    let what = if drained { "gets no new buyers" } else { "gets new buyers again" };
    output::line(format_args!("{region} {what} from {}", done.edges.join(", ")));
    Ok(())
}

async fn send_drain(edge: &EdgeAccess, region: &RegionName, drained: bool) -> Result<()> {
    let act = if drained { "drain" } else { "resume" };
    let token = read_secret(edge.required_token_file()?).with_context(|| edge.edge.clone())?;
    let request = http_trusting(&edge.admin_ca_file)?
        .post(format!("{}/v1/regions/{region}/{act}", edge.admin))
        .bearer_auth(token);
    client::fetch_json::<serde_json::Value>(request).await.map(drop)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_network_is_an_address_with_or_without_a_prefix() {
        for good in ["193.99.144.1", "193.99.144.0/24", "0.0.0.0/0", "2001:db8::/48", "::1/128"] {
            assert_eq!(parse_network(good).as_deref(), Ok(good));
        }
        for bad in ["", "germany", "1.2.3.4/33", "::/129", "1.2.3.4/", "1.2.3.4/-1"] {
            assert!(parse_network(bad).is_err(), "{bad}");
        }
    }
}
