//! The timeline of a drill: its own steps, and what the cluster reported to operators meanwhile.
//!
//! One task for each source asks it once a second, and adds an event when the answer changes.

use super::drill_run::STEADY;
use anyhow::Result;
use arbiter_api::RegionsView;
use cluster::arbiter_client::ArbiterClient;
use cluster::client::fetch_json;
use cluster::output;
use cluster::{ClusterFile, EdgeAccess, RegionAccess};
use futures::future::join_all;
use operator::edge::EdgeRegionsReply;
use operator::failover::postgres_server::PostgresServer;
use operator::failover::{PairRole, ServerPair};
use parking_lot::Mutex;
use region_api::wire::{NodeStatus, ReadinessAnswer};
use reqwest::Client;
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

const WATCH_INTERVAL: Duration = Duration::from_secs(1);
/// A server that takes longer counts as not answering.
const ANSWER_WITHIN: Duration = Duration::from_secs(3);
/// The same for the leader of the arbiters. The client may first lose 2 s on a silent machine.
const LEADER_WITHIN: Duration = Duration::from_secs(5);

/// One line of the timeline.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct TimelineEvent {
    /// Time since the first buyers arrived.
    pub at_ms: i64,
    /// True for a report of the cluster, false for a step of the drill.
    pub is_report: bool,
    /// The event in words.
    pub text: String,
}

impl std::fmt::Display for TimelineEvent {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let source = if self.is_report { "cluster" } else { "drill" };
        write!(f, "{:6.1} s  {source:7}  {}", self.at_ms as f64 / 1e3, self.text)
    }
}

/// Collects events, and prints them as progress. Cheap to clone.
#[derive(Clone)]
pub(super) struct Timeline {
    /// Beginning, in milliseconds since 1970.
    pub(super) start_ms: i64,
    start: Instant,
    events: Arc<Mutex<Vec<TimelineEvent>>>,
}

/// Addresses of one node, and the operators' token.
#[derive(Clone)]
pub(super) struct NodeAccess {
    pub(super) name: String,
    pub(super) public_url: String,
    pub(super) admin_url: String,
    pub(super) token: String,
}

/// Something that operators look at.
enum WatchedSource {
    Readiness(RegionAccess),
    Allocator(Vec<NodeAccess>),
    Postgres(RegionAccess),
    Arbiters(ArbiterClient),
    Edge(EdgeAccess),
}

impl Timeline {
    pub(super) fn begin() -> Self {
        let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        Self { start_ms: since.as_millis() as i64, start: Instant::now(), events: Arc::default() }
    }

    pub(super) fn now_ms(&self) -> i64 {
        self.start.elapsed().as_millis() as i64
    }

    /// Adds a step of the drill.
    pub(super) fn act(&self, text: String) {
        self.add(false, text);
    }

    pub(super) fn events(&self) -> Vec<TimelineEvent> {
        self.events.lock().clone()
    }

    fn add(&self, is_report: bool, text: String) {
        let event = TimelineEvent { at_ms: self.now_ms(), is_report, text };
        output::note(&event);
        self.events.lock().push(event);
    }

    /// Watches the cluster until the returned tasks are dropped. `nodes` are those of east.
    pub(super) fn watch(
        &self,
        http: &Client,
        cluster: &ClusterFile,
        nodes: &[NodeAccess],
    ) -> Result<JoinSet<()>> {
        let mut sources = vec![
            WatchedSource::Allocator(nodes.to_vec()),
            WatchedSource::Postgres(cluster.region(None)?.clone()),
            WatchedSource::Arbiters(ArbiterClient::of(cluster)?),
        ];
        sources.extend(cluster.regions.iter().cloned().map(WatchedSource::Readiness));
        sources.extend(cluster.edges.iter().cloned().map(WatchedSource::Edge));
        Ok(sources.into_iter().map(|source| self.clone().follow(http.clone(), source)).collect())
    }

    async fn follow(self, http: Client, source: WatchedSource) {
        let mut before = source.report(&http).await;
        loop {
            sleep(WATCH_INTERVAL).await;
            let now = source.report(&http).await;
            for line in now.iter().filter(|line| !before.contains(line)) {
                self.add(true, line.clone());
            }
            if !now.is_empty() {
                before = now;
            }
        }
    }
}

impl WatchedSource {
    /// The present state in sentences.
    async fn report(&self, http: &Client) -> Vec<String> {
        match self {
            Self::Readiness(region) => vec![report_readiness(http, region).await],
            Self::Allocator(nodes) => report_allocator(fetch_nodes(http, nodes).await),
            Self::Postgres(region) => report_postgres(region).await,
            Self::Arbiters(arbiters) => report_arbiters(arbiters).await,
            Self::Edge(edge) => report_edge(http, edge).await,
        }
    }
}

async fn report_readiness(
    http: &Client,
    RegionAccess { region, public, .. }: &RegionAccess,
) -> String {
    let request = http.get(format!("{public}/readyz")).timeout(ANSWER_WITHIN);
    match async { request.send().await?.json::<ReadinessAnswer>().await }.await {
        Ok(answer) if answer.ready => format!("{region} is ready"),
        Ok(answer) => format!("{region} is not ready: {}", answer.missing.join(", ")),
        Err(_) => format!("{region} does not answer"),
    }
}

/// Whether a node decides the concert whose buyers arrive during the whole drill.
pub(super) fn decides_steady(status: &NodeStatus) -> bool {
    status.concerts.iter().any(|concert| concert.concert.as_str() == STEADY && concert.allocating)
}

fn report_allocator(nodes: Vec<(String, NodeStatus)>) -> Vec<String> {
    let Some((node, status)) = nodes.iter().find(|(_, status)| decides_steady(status)) else {
        return Vec::new();
    };
    let region = &status.region;
    let halted = status.concerts.iter().filter(|concert| concert.halted.is_some());
    let halted = halted.map(|concert| format!("{} is halted in {region}", concert.concert));
    halted.chain([format!("{node} decides the queue of {region}")]).collect()
}

async fn report_postgres(region: &RegionAccess) -> Vec<String> {
    let servers =
        ServerPair::<PostgresServer>::read(region).await.into_iter().flat_map(|pair| pair.0);
    let line = |((_, role), name)| match role {
        PairRole::Unreachable { .. } => format!("{}-{name} does not answer", region.region),
        role => format!("{}-{name} is {role}", region.region),
    };
    servers.zip(["postgres", "postgres-standby"]).map(line).collect()
}

async fn report_arbiters(arbiters: &ArbiterClient) -> Vec<String> {
    let Ok(Ok(view)) = timeout(LEADER_WITHIN, arbiters.get::<RegionsView>("/v1/regions")).await
    else {
        return vec!["no leader of the arbiters answers".to_owned()];
    };
    let silent = view.regions.iter().filter(|region| region.silent);
    let silent = silent.map(|region| format!("arbiters: {} is silent", region.region));
    silent.chain([format!("arbiter {} leads", view.meta.node)]).collect()
}

async fn report_edge(http: &Client, EdgeAccess { edge, admin, .. }: &EdgeAccess) -> Vec<String> {
    let request = http.get(format!("{admin}/v1/regions")).timeout(ANSWER_WITHIN);
    let Ok(reply) = fetch_json::<EdgeRegionsReply>(request).await else {
        return vec![format!("{edge} does not answer")];
    };
    let line = |row: &operator::edge::EdgeRegionStatus| {
        format!("name server {edge}: {} is {}", row.region, row.state)
    };
    reply.regions.iter().map(line).collect()
}

/// Name and status of those nodes that answer.
pub(super) async fn fetch_nodes(http: &Client, nodes: &[NodeAccess]) -> Vec<(String, NodeStatus)> {
    let mut requests = Vec::new();
    for node in nodes {
        let request = http
            .get(format!("{}/v1/status", node.admin_url))
            .bearer_auth(&node.token)
            .timeout(ANSWER_WITHIN);
        requests.push(fetch_json(request));
    }
    let answers = join_all(requests).await.into_iter().zip(nodes);
    answers.filter_map(|(status, node)| Some((node.name.clone(), status.ok()?))).collect()
}
