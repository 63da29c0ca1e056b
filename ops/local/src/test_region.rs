//! One standalone region: PostgreSQL, Redis, payment provider and region nodes on free ports.
//!
//! One task owns a [`TestRegion`]; the addresses, clients and keys that it returns may be shared.

use crate::cluster_plan::{ClusterPlan, NodePlan, RegionPlan, SharedServerSettings};
use crate::node_process::{RegionNodeProcess, wait_until_shown};
use crate::region_servers::{
    RegionServers, connect, free_address, start_sandbox, wait_until_settled, webhook_url,
};
use crate::servers::redis_cluster::RedisCluster;
use crate::servers::{
    LocalPostgres, LocalRedis, PostgresPurpose, TemporaryFolder, postgres_copies, testing,
};
use anyhow::{Context as _, Result, bail};
use cluster::certificates::CertificateFiles;
use cluster::client::{self, AdminAccess};
use cluster::home::ClusterHome;
use cluster::node_config::{ALL_ROLES, TEST_REDIS_TIMEOUT_MS};
use cluster::secrets::{RegionSecretFiles, SecretFiles, write_once};
use cluster::{ClusterFile, RegionAccess, read_secret};
use region_api::wire::{Concert, ConcertStatus, NodeStatus};
use region_api::{KeyRing, RegionName};
use sandbox::payment_provider::SandboxConfig;
use sandbox::payment_provider::faults::SandboxFaults;
use serde_json::json;
use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};
use std::time::Duration;
use tokio_util::sync::CancellationToken;

/// Configuration of a [`TestRegion`].
#[derive(Debug, Clone)]
pub struct TestRegionSpec {
    /// Roles of each node. One entry per node.
    pub nodes: Vec<Vec<&'static str>>,
    /// Threads of each node's runtime.
    pub worker_threads: Option<usize>,
    /// How long nodes wait for Redis. `None` keeps the node's default.
    pub redis_timeout_ms: Option<u64>,
    /// PostgreSQL settings to use.
    pub purpose: PostgresPurpose,
    /// Time that the sandbox provider needs for a payment.
    pub processing: Duration,
    /// Name of the region.
    pub region: &'static str,
    /// Public address of the first node. Default: a free port.
    pub public: Option<SocketAddr>,
    /// Address of the first node for other regions. Default: a free port, if there are `peers`.
    pub peer: Option<SocketAddr>,
    /// Names of other regions, and addresses of their peer ports.
    pub peers: Vec<(RegionName, SocketAddr)>,
    /// Folder with the secrets of another test region, so that both accept each other's sessions
    /// and certificates.
    pub shared_secrets_folder: Option<PathBuf>,
    /// Payment provider of another test region. Default: a new one.
    pub sandbox_url: Option<String>,
    /// Further TOML sections for every node's configuration.
    pub extra_config: String,
    /// Further lines for the section `[payments]`.
    pub payment_keys: &'static str,
}

impl Default for TestRegionSpec {
    fn default() -> Self {
        Self {
            nodes: vec![ALL_ROLES.to_vec()],
            worker_threads: None,
            redis_timeout_ms: Some(TEST_REDIS_TIMEOUT_MS),
            purpose: PostgresPurpose::Tests,
            processing: Duration::from_secs(1),
            region: "east",
            public: None,
            peer: None,
            peers: Vec::new(),
            shared_secrets_folder: None,
            sandbox_url: None,
            extra_config: String::new(),
            payment_keys: "",
        }
    }
}

impl TestRegionSpec {
    fn cluster_plan(&self, folder: &Path, region: &RegionName) -> Result<ClusterPlan> {
        let home = ClusterHome::new(Some(folder.to_owned()))?;
        if let Some(folder) = &self.shared_secrets_folder {
            home.create()?;
            copy_secrets(folder, &home)?;
        }
        let regions = self.peers.iter().map(|(peer, _)| peer).chain([region]);
        Ok(ClusterPlan {
            authority_folder: home.secrets(),
            peers: self.peers.clone(),
            settings: SharedServerSettings {
                worker_threads: self.worker_threads,
                redis_timeout_ms: self.redis_timeout_ms,
                payment_keys: format!("{}\n", self.payment_keys),
                extra_config: self.extra_config.clone(),
                ..Default::default()
            },
            ..ClusterPlan::new(&home, regions.cloned().collect())?
        })
    }

    fn node_plan(&self, home: &ClusterHome, number: usize) -> Result<NodePlan> {
        let address =
            |of_first: Option<_>| of_first.filter(|_| number == 0).map_or_else(free_address, Ok);
        let has_peer_port = self.peer.is_some() || !self.peers.is_empty();
        let peer = has_peer_port.then(|| address(self.peer)).transpose()?;
        let folder = home.subfolder(&format!("node-{number}"));
        Ok(NodePlan {
            roles: self.nodes[number].clone(),
            hosts: peer.iter().map(SocketAddr::ip).collect(),
            ..NodePlan::new(folder, address(self.public)?, free_address()?, peer)
        })
    }
}

/// A running region with its own PostgreSQL, Redis and payment provider.
pub struct TestRegion {
    /// The queue's server.
    pub redis: LocalRedis,
    /// The database server.
    pub postgres: LocalPostgres,
    pub nodes: Vec<RegionNodeProcess>,
    /// Base URL of the payment provider, which runs inside this process.
    pub sandbox_url: String,
    plan: ClusterPlan,
    region: RegionPlan,
    http: reqwest::Client,
    sandbox_stop: CancellationToken,
    // Dropped last, because all servers write into it.
    _folder: TemporaryFolder,
}

impl TestRegion {
    /// Starts all servers and waits until the nodes accept reservations.
    pub async fn start(spec: TestRegionSpec) -> Result<TestRegion> {
        Self::start_servers(spec, None).await
    }

    /// Like [`Self::start`], with nodes that end TLS. `keys` are further lines of `[public.tls]`.
    pub async fn start_with_tls(spec: TestRegionSpec, keys: &str) -> Result<TestRegion> {
        Self::start_servers(spec, Some(keys)).await
    }

    async fn start_servers(spec: TestRegionSpec, tls_keys: Option<&str>) -> Result<TestRegion> {
        let folder = testing::temporary_folder("region")?;
        let name = RegionName::new(spec.region)?;
        let mut plan = spec.cluster_plan(folder.path(), &name)?;
        let (names, postgres) =
            (["postgres", "redis"].map(String::from), postgres_copies::start(spec.purpose));
        let RegionServers { postgres, redis, plan: region } =
            RegionServers::start(&plan.home, &name, names, postgres).await?;
        let node_plans = (0..spec.nodes.len()).map(|number| spec.node_plan(&plan.home, number));
        let node_plans = node_plans.collect::<Result<Vec<_>>>()?;

        let sandbox_stop = CancellationToken::new();
        plan.sandbox_url = match &spec.sandbox_url {
            Some(url) => {
                plan.secrets.share_payment_key(&name)?;
                url.clone()
            }
            None => {
                let configure = |config: &mut SandboxConfig| {
                    config.processing = spec.processing;
                    // The node forwards the events of other regions that use this provider.
                    node_plans.first().map_or(Ok(()), |node| {
                        config.add_region(&plan.secrets.of(&name), None, webhook_url(node.public))
                    })
                };
                start_sandbox(&plan.secrets, sandbox_stop.clone(), configure).await?
            }
        };

        let mut started = TestRegion {
            redis,
            postgres,
            nodes: Vec::new(),
            sandbox_url: plan.sandbox_url.clone(),
            plan,
            region,
            http: client::http()?,
            sandbox_stop,
            _folder: folder,
        };
        for (number, node) in node_plans.iter().enumerate() {
            let file = started.plan.write_node(&started.region, node)?;
            let mut process = RegionNodeProcess::new(number, file, node.public, node.admin);
            if let Some(keys) = tls_keys {
                process.add_tls(&started.plan.authority()?, keys)?;
            }
            process.start_again(&[])?;
            started.nodes.push(process);
        }
        started.wait_until_ready().await?;
        Ok(started)
    }

    /// Restarts the nodes on a new Redis Cluster instead of [`Self::redis`], until their next
    /// restart. Call before creating a concert.
    pub async fn restart_on_redis_cluster(&mut self, primaries: usize) -> Result<RedisCluster> {
        for node in &mut self.nodes {
            node.stop();
        }
        let cluster = RedisCluster::start_nodes(primaries, self.redis.password()).await?;

        let urls: Vec<String> = cluster.nodes.iter().map(LocalRedis::url).collect();
        let urls = serde_json::to_string(&urls)?;
        let env = [
            ("BOXOFFICE_NODE_REDIS__CLUSTER", "true"),
            ("BOXOFFICE_NODE_REDIS__URLS", urls.as_str()),
        ];
        for node in &mut self.nodes {
            node.start_again(&env)?;
        }
        self.wait_until_ready().await?;
        Ok(cluster)
    }

    /// The region's certificate, valid at least for these addresses. The authority is among the
    /// secrets that regions share.
    pub fn certificate(&self, addresses: &[IpAddr]) -> Result<CertificateFiles> {
        self.plan.region_certificate(&self.region.name, addresses)
    }

    /// Waits until every running node is ready.
    pub async fn wait_until_ready(&mut self) -> Result<()> {
        for node in &mut self.nodes {
            node.wait_until_ready(&self.http).await?;
        }
        Ok(())
    }

    /// Public address of the first node.
    pub fn public(&self) -> SocketAddr {
        self.nodes[0].public
    }

    /// Name of the region.
    pub fn region(&self) -> RegionName {
        self.region.name.clone()
    }

    /// Describes the region as in `cluster.json`, with the addresses of the first node.
    pub fn cluster_file_entry(&self, position: Option<[f64; 2]>) -> RegionAccess {
        RegionAccess {
            position,
            ..self.plan.region_access(&self.region, &self.nodes[0].plan(None))
        }
    }

    /// Describes the region and its payment provider as `cluster.json` does.
    pub fn cluster_file(&self) -> ClusterFile {
        let plan = ClusterPlan { sandbox_url: self.sandbox_url.clone(), ..self.plan.clone() };
        plan.cluster_file(vec![self.cluster_file_entry(None)])
    }

    /// HTTP client for any request.
    pub fn http(&self) -> &reqwest::Client {
        &self.http
    }

    /// Keys that sign the region's ids and sessions.
    pub fn ring(&self) -> Result<KeyRing> {
        Ok(KeyRing::from_json(&std::fs::read(self.own_secrets().ring)?)?)
    }

    /// The secret that signs the passes of gates.
    pub fn gate_secret(&self) -> Result<String> {
        read_secret(&self.plan.secrets.gate_secret)
    }

    /// Paths of the secrets that only this region has.
    pub fn own_secrets(&self) -> RegionSecretFiles {
        self.plan.secrets.of(&self.region.name)
    }

    /// Paths of the secrets that it shares with other servers.
    pub fn secrets(&self) -> &SecretFiles {
        &self.plan.secrets
    }

    /// Address and credential of the first node's port for operators.
    pub fn admin(&self) -> Result<AdminAccess> {
        AdminAccess::of(&self.cluster_file_entry(None))
    }

    /// Connects to the database as the region's role.
    pub async fn sql(&self) -> Result<tokio_postgres::Client> {
        connect(&self.postgres, &self.region.postgres).await
    }

    /// Connects to the database as superuser.
    pub async fn sql_superuser(&self) -> Result<tokio_postgres::Client> {
        Ok(self.postgres.superuser(&self.region.postgres.database).connect().await?)
    }

    /// Creates a concert. Fills in `title` and `sale_opens_at` where `body` lacks them.
    pub async fn create_concert(&self, concert: &str, mut body: serde_json::Value) -> Result<()> {
        let access = self.admin()?;
        let fields =
            body.as_object_mut().context("the concert definition must be a JSON object")?;
        fields.entry("title").or_insert_with(|| json!(concert));
        fields.entry("sale_opens_at").or_insert_with(|| json!("2020-01-01T00:00:00Z"));
        let answer = self
            .http
            .put(format!("{}/v1/concerts/{concert}", access.url))
            .bearer_auth(&access.token)
            .json(&body)
            .send()
            .await?;
        if !answer.status().is_success() {
            bail!("creating concert {concert}: {} {}", answer.status(), answer.text().await?);
        }
        let nodes = self.nodes.iter().map(|node| node.public).collect();
        wait_until_shown(&self.http, nodes, concert).await
    }

    /// Fetches a concert as buyers see it.
    pub async fn public_concert(&self, concert: &str) -> Result<Concert> {
        let url = format!("http://{}/v1/concerts/{concert}", self.public());
        Ok(self.http.get(url).send().await?.error_for_status()?.json().await?)
    }

    /// Fetches the status of the first node.
    pub async fn status(&self) -> Result<NodeStatus> {
        let access = self.admin()?;
        let answer = self
            .http
            .get(format!("{}/v1/status", access.url))
            .bearer_auth(&access.token)
            .send()
            .await?;
        Ok(answer.error_for_status()?.json().await?)
    }

    /// Fetches the first node's status of one concert.
    pub async fn concert_status(&self, concert: &str) -> Result<ConcertStatus> {
        let status = self.status().await?;
        let found = status.concerts.into_iter().find(|found| found.concert.as_str() == concert);
        found.with_context(|| format!("the status does not list {concert}"))
    }

    /// Changes the faults that the payment provider simulates.
    pub async fn set_provider_faults(&self, faults: &SandboxFaults) -> Result<()> {
        let token = read_secret(&self.plan.secrets.sandbox_control_token)?;
        // A new connection, because the provider may just have restarted.
        let request = cluster::client::http()?
            .put(format!("{}/control/faults", self.sandbox_url))
            .bearer_auth(token)
            .json(faults);
        request.send().await?.error_for_status()?;
        Ok(())
    }

    /// Waits until no work is pending: holds, refunds, sales to roll up, webhooks, outbox rows.
    pub async fn wait_until_settled(&self, most: Duration) -> Result<()> {
        wait_until_settled(&self.sql().await?, most).await
    }

    /// Folder of all servers.
    pub fn folder(&self) -> &Path {
        self.plan.home.path()
    }
}

impl Drop for TestRegion {
    fn drop(&mut self) {
        self.sandbox_stop.cancel();
    }
}

/// Copies the secrets that regions share.
fn copy_secrets(from: &Path, home: &ClusterHome) -> Result<()> {
    for entry in std::fs::read_dir(from).with_context(|| format!("reading {}", from.display()))? {
        let file = entry?.path();
        // Every server has its own password.
        if let Some(name) =
            file.file_name().filter(|name| !name.to_string_lossy().ends_with("-password"))
        {
            write_once(&home.secrets().join(name), &std::fs::read_to_string(&file)?)?;
        }
    }
    Ok(())
}
