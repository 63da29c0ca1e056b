//! Several regions and their arbiters, for tests that cut networks and kill processes.
//!
//! The arbiters, and the regions for each other, are reached through the [`PartitionProxy`], so
//! that a test can cut off a region without root. One task owns a [`TestCluster`]; the clients and
//! addresses that it returns may be shared.

use crate::cluster_arbiter::ClusterArbiter;
use crate::cluster_plan::{
    ArbiterPlan, ClusterPlan, RegionPlan, SharedServerSettings, arbiter_name,
};
use crate::node_process::{RegionNodeProcess, wait_until_shown};
use crate::partition_proxy::PartitionProxy;
use crate::region_servers::{
    RegionServers, connect, free_address, start_sandbox, wait_until_settled, webhook_url,
};
use crate::servers::testing::ROLE;
use crate::servers::{
    LocalPostgres, LocalRedis, PostgresPurpose, TemporaryFolder, postgres_copies, testing,
};
use anyhow::{Context as _, Result};
use arbiter_api::{ClusterView, CommandReply, OperatorRole, QuotaView};
use cluster::arbiter_client::ArbiterClient;
use cluster::certificates::CertificateFiles;
use cluster::home::ClusterHome;
use cluster::node_config::TEST_REDIS_TIMEOUT_MS;
use cluster::persons::PersonToken;
use cluster::{ArbiterAccess, ClusterFile, client, read_secret};
use region_api::RegionName;
use region_api::wire::NodeStatus;
use serde_json::{Value, json};
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};
use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;

/// Configuration of a [`TestCluster`].
#[derive(Debug, Clone)]
pub struct TestClusterSpec {
    /// Names of the regions.
    pub regions: Vec<&'static str>,
    /// Number of arbiters.
    pub arbiters: u64,
    /// Time that a region sells without contact to the arbiters. Default: the node's.
    pub autonomy_ms: Option<u64>,
    /// Interval of the regions' reports. Default: the arbiters'.
    pub heartbeat_ms: Option<u64>,
    /// Threads of each node's runtime.
    pub worker_threads: Option<usize>,
    /// How long nodes wait for Redis. `None` keeps the node's default.
    pub redis_timeout_ms: Option<u64>,
    /// Environment of the arbiters. `BOXOFFICE_ARBITER_…` overrides their configuration files.
    pub arbiter_env: &'static [(&'static str, &'static str)],
}

impl Default for TestClusterSpec {
    fn default() -> Self {
        let regions = cluster::layout::REGIONS.to_vec();
        Self {
            regions,
            arbiters: 3,
            autonomy_ms: None,
            heartbeat_ms: None,
            worker_threads: Some(2),
            redis_timeout_ms: Some(TEST_REDIS_TIMEOUT_MS),
            arbiter_env: &[],
        }
    }
}

impl TestClusterSpec {
    /// The default cluster, whose nodes wait for Redis as long as in production.
    pub fn for_benches() -> Self {
        Self { redis_timeout_ms: None, ..Self::default() }
    }
}

/// One region of a test cluster.
pub struct ClusterRegion {
    pub region: RegionName,
    pub node: RegionNodeProcess,
    /// The database server.
    pub postgres: LocalPostgres,
    /// The queue's server.
    pub redis: LocalRedis,
    /// Address of the node for other regions, behind the proxy.
    pub(crate) peer: SocketAddr,
    pub(crate) plan: RegionPlan,
}

/// Running regions and arbiters.
pub struct TestCluster {
    /// The regions, in the order of the configuration.
    pub regions: Vec<ClusterRegion>,
    /// The arbiters. The one with raft id `n` is at index `n - 1`.
    pub arbiters: Vec<ClusterArbiter>,
    /// Separates regions from arbiters and from each other.
    pub partition_proxy: PartitionProxy,
    /// Base URL of the payment provider, which runs inside this process.
    pub sandbox_url: String,
    pub(crate) plan: ClusterPlan,
    arbiter_env: &'static [(&'static str, &'static str)],
    purpose: PostgresPurpose,
    /// Folder of the programs, if they are of another build.
    programs: Option<PathBuf>,
    operator: CertificateFiles,
    http: reqwest::Client,
    sandbox_stop: CancellationToken,
    // Dropped last, because all servers write into it.
    _folder: TemporaryFolder,
}

impl TestCluster {
    /// Starts all servers and waits until they are ready.
    pub async fn start(spec: TestClusterSpec) -> Result<TestCluster> {
        let folder = testing::temporary_folder("cluster")?;
        let cluster = Self::start_servers(spec, folder, PostgresPurpose::Tests, None).await?;
        cluster.with_started_nodes().await
    }

    /// Like [`Self::start`], with databases configured as by `ops up`. `programs` is the absolute
    /// path of a folder with `region-node` and `quota-arbiter` of another build.
    pub async fn start_durable(spec: TestClusterSpec, programs: Option<&Path>) -> Result<Self> {
        let folder = testing::temporary_folder("cluster")?;
        let cluster = Self::start_servers(spec, folder, PostgresPurpose::Region, programs).await?;
        cluster.with_started_nodes().await
    }

    /// Like [`Self::start`], with nodes that end TLS. `keys` are further lines of `[public.tls]`.
    pub async fn start_with_tls(spec: TestClusterSpec, keys: &str) -> Result<Self> {
        let folder = testing::temporary_folder("cluster")?;
        let mut cluster = Self::start_servers(spec, folder, PostgresPurpose::Tests, None).await?;
        for region in &mut cluster.regions {
            region.node.add_tls(&cluster.plan.authority()?, keys)?;
        }
        cluster.with_started_nodes().await
    }

    /// Like [`Self::start_durable`], for nodes that end TLS and send mails. `sections` are added to
    /// their configuration. [`Self::restart_node`] starts them.
    pub async fn prepare_shop(
        spec: TestClusterSpec,
        smtp: SocketAddr,
        sections: &str,
        tls_keys: &str,
        programs: Option<&Path>,
    ) -> Result<Self> {
        let folder = testing::temporary_folder("cluster")?;
        let mut cluster =
            Self::start_servers(spec, folder, PostgresPurpose::Region, programs).await?;
        // A build that can run a shop knows these sections.
        cluster.plan.settings.omits_new_sections = false;
        cluster.plan.settings.smtp = Some(smtp);
        // As `init` configures regions that each have an endpoint at the provider.
        cluster.plan.settings.payment_keys = "webhooks_to_all_regions = true\n".to_owned();
        cluster.plan.settings.extra_config.push_str(sections);
        for region in &cluster.regions {
            cluster.write_node(region, "state")?;
        }
        for region in &mut cluster.regions {
            region.node.add_tls(&cluster.plan.authority()?, tls_keys)?;
        }
        Ok(cluster)
    }

    async fn with_started_nodes(mut self) -> Result<Self> {
        for at in 0..self.regions.len() {
            self.restart_node(at)?;
        }
        self.wait_until_ready().await?;
        Ok(self)
    }

    /// Starts all servers but the region nodes, which [`Self::restart_node`] starts. `folder`
    /// becomes the state folder, and may already hold secrets and the arbiters' logs. The databases
    /// are empty, so that a dump can be loaded.
    pub async fn start_without_nodes(
        spec: TestClusterSpec,
        folder: TemporaryFolder,
    ) -> Result<TestCluster> {
        let cluster = Self::start_servers(spec, folder, PostgresPurpose::Tests, None).await?;
        for region in &cluster.regions {
            let sql = region.postgres.superuser("postgres").connect().await?;
            sql.batch_execute(&format!("DROP DATABASE {ROLE}")).await?;
            sql.batch_execute(&format!("CREATE DATABASE {ROLE} OWNER {ROLE}")).await?;
        }
        Ok(cluster)
    }

    async fn start_servers(
        spec: TestClusterSpec,
        folder: TemporaryFolder,
        purpose: PostgresPurpose,
        programs: Option<&Path>,
    ) -> Result<TestCluster> {
        let names =
            spec.regions.iter().map(|name| RegionName::new(name)).collect::<Result<Vec<_>, _>>()?;
        let mut plan = ClusterPlan::new(&ClusterHome::new(Some(folder.path().to_owned()))?, names)?;
        plan.settings = SharedServerSettings {
            worker_threads: spec.worker_threads,
            redis_timeout_ms: spec.redis_timeout_ms,
            autonomy_ms: spec.autonomy_ms,
            heartbeat_ms: spec.heartbeat_ms,
            omits_new_sections: programs.is_some(),
            accepts_members: programs.is_none(),
            ..Default::default()
        };
        // Programs of another build may not know roles.
        if programs.is_none() {
            for role in OperatorRole::ALL {
                PersonToken::ensure(&plan.home, &role.to_string(), *role)?;
            }
        }
        let mut cluster = TestCluster {
            regions: Vec::new(),
            arbiters: Vec::new(),
            partition_proxy: PartitionProxy::default(),
            sandbox_url: String::new(),
            operator: plan.add_operator("test")?,
            plan: plan.clone(),
            arbiter_env: spec.arbiter_env,
            purpose,
            programs: programs.map(Path::to_path_buf),
            http: client::http()?,
            sandbox_stop: CancellationToken::new(),
            _folder: folder,
        };

        let mut arbiters = Vec::new();
        for _ in 0..spec.arbiters {
            arbiters.push(cluster.plan_arbiter(&mut plan).await?);
        }
        for arbiter in &arbiters {
            cluster.start_arbiter(&plan, arbiter)?;
        }

        let preparing =
            plan.regions.iter().enumerate().map(|(at, name)| cluster.prepare_region(name, at));
        let regions = futures::future::try_join_all(preparing).await?;
        cluster.regions = regions;
        cluster.sandbox_url =
            start_sandbox(&plan.secrets, cluster.sandbox_stop.clone(), |config| {
                config.has_rate_limits = spec
                    .arbiter_env
                    .iter()
                    .any(|(name, _)| name.ends_with("PAYMENTS__CALLS_PER_S"));
                config.processing = Duration::from_secs(1);
                for ClusterRegion { region, node, .. } in &cluster.regions {
                    config.add_region(&plan.secrets.of(region), None, webhook_url(node.public))?;
                }
                Ok(())
            })
            .await?;
        for ClusterRegion { region, peer, .. } in &cluster.regions {
            let route = cluster.open_route(region.as_str(), *peer).await?;
            cluster.plan.peers.push((region.clone(), route));
        }

        cluster.wait_until_arbiters_ready().await?;
        for region in &cluster.regions {
            cluster.write_node(region, "state")?;
        }
        Ok(cluster)
    }

    /// Starts the PostgreSQL and Redis of a region and picks the addresses of its node.
    pub(crate) async fn prepare_region(
        &self,
        region: &RegionName,
        at: usize,
    ) -> Result<ClusterRegion> {
        let home = &self.plan.home;
        let names = [format!("{region}-postgres"), format!("{region}-redis")];
        let postgres = postgres_copies::start(self.purpose);
        let RegionServers { postgres, redis, plan } =
            RegionServers::start(home, region, names, postgres).await?;
        let file = home.subfolder(&format!("{region}/node")).join("node.toml");
        let mut node = RegionNodeProcess::new(at, file, free_address()?, free_address()?);
        node.programs.clone_from(&self.programs);
        Ok(ClusterRegion {
            region: region.clone(),
            node,
            postgres,
            redis,
            peer: free_address()?,
            plan,
        })
    }

    /// The plan with the present values of the public fields, which a test may change.
    pub(crate) fn current_plan(&self) -> ClusterPlan {
        let (arbiters, sandbox_url) = (self.members(), self.sandbox_url.clone());
        ClusterPlan { arbiters, sandbox_url, ..self.plan.clone() }
    }

    /// Opens a port of the proxy that leads to a server, and returns its address.
    async fn open_route(&self, server: &str, to: SocketAddr) -> Result<SocketAddr> {
        let route = free_address()?;
        let listener = TcpListener::bind(route).await;
        let listener = listener.with_context(|| format!("binding the proxy's port of {server}"))?;
        self.partition_proxy.open(server, listener, to);
        Ok(route)
    }

    /// Adds the next arbiter to `plan`, on free ports behind the proxy.
    pub(crate) async fn plan_arbiter(&self, plan: &mut ClusterPlan) -> Result<ArbiterPlan> {
        let (id, peer_listen) = (plan.arbiters.len() as u64 + 1, free_address()?);
        let route = self.open_route(&arbiter_name(id), peer_listen).await?;
        let mut arbiter = plan.add_arbiter(id, route, peer_listen, free_address()?);
        if plan.settings.accepts_members {
            let address = std::net::Ipv4Addr::LOCALHOST;
            arbiter.console_listen = Some((address, crate::servers::free_port(address)?).into());
        }
        Ok(arbiter)
    }

    pub(crate) fn start_arbiter(
        &mut self,
        plan: &ClusterPlan,
        arbiter: &ArbiterPlan,
    ) -> Result<()> {
        let file = plan.write_arbiter(arbiter)?;
        let mut started = ClusterArbiter::new(arbiter.member.clone(), file);
        started.console_url = arbiter.console_url();
        started.programs.clone_from(&self.programs);
        started.start_again(self.arbiter_env)?;
        self.register_caller(started.pid(), &arbiter.name);
        self.arbiters.push(started);
        Ok(())
    }

    /// Writes the configuration of a region's node. `state` names the node's state folder.
    pub(crate) fn write_node(&self, region: &ClusterRegion, state: &str) -> Result<()> {
        let mut node = region.node.plan(Some(region.peer));
        node.state_dir.set_file_name(state);
        self.current_plan().write_node(&region.plan, &node).map(drop)
    }

    pub(crate) fn register_caller(&self, pid: Option<i32>, name: &str) {
        if let Some(pid) = pid {
            self.partition_proxy.register_caller(pid, name);
        }
    }

    /// Restarts a region's node after it ended.
    pub fn restart_node(&mut self, at: usize) -> Result<()> {
        self.regions[at].node.start_again(&[])?;
        self.register_caller(self.regions[at].node.pid(), self.regions[at].region.as_str());
        Ok(())
    }

    /// Restarts an arbiter after it ended.
    pub fn restart_arbiter(&mut self, id: u64) -> Result<()> {
        let arbiter = &mut self.arbiters[id as usize - 1];
        arbiter.start_again(self.arbiter_env)?;
        let pid = arbiter.pid();
        self.register_caller(pid, &arbiter_name(id));
        Ok(())
    }

    /// Waits until every running node is ready.
    pub async fn wait_until_ready(&mut self) -> Result<()> {
        for region in self.regions.iter_mut().filter(|region| region.node.pid().is_some()) {
            region
                .node
                .wait_until_ready(&self.http)
                .await
                .with_context(|| format!("region {}", region.region))?;
        }
        Ok(())
    }

    /// Waits until every running arbiter is ready.
    pub async fn wait_until_arbiters_ready(&mut self) -> Result<()> {
        let http = self.operator.client()?.timeout(Duration::from_secs(5)).build()?;
        for arbiter in self.arbiters.iter_mut().filter(|arbiter| arbiter.pid().is_some()) {
            arbiter.wait_until_ready(&http).await?;
        }
        Ok(())
    }

    /// Separates a region from all arbiters.
    pub fn cut_region(&self, at: usize) {
        for arbiter in &self.arbiters {
            let arbiter = arbiter_name(arbiter.member.id);
            self.partition_proxy.cut(self.regions[at].region.as_str(), &arbiter);
        }
    }

    /// Separates a region from another one. The other one still reaches it.
    pub fn cut_one_way(&self, from: usize, to: usize) {
        let [from, to] = [from, to].map(|at| self.regions[at].region.as_str());
        self.partition_proxy.cut(from, to);
    }

    /// Client with the operator's certificate.
    pub fn operator(&self) -> Result<ArbiterClient> {
        ArbiterClient::new(&self.operator, &self.members())
    }

    /// A person's token for the console. Each role has a person of its name; that of `admin` has
    /// the shared token.
    pub fn person_token(&self, name: &str) -> Result<String> {
        if name == "admin" {
            return read_secret(&self.plan.secrets.arbiter_token);
        }
        Ok(PersonToken::find(&self.plan.home, name)?.context("no such person")?.token)
    }

    /// HTTP client for buyers' requests.
    pub fn http(&self) -> &reqwest::Client {
        &self.http
    }

    /// Files of the operator's certificate.
    pub fn operator_files(&self) -> &CertificateFiles {
        &self.operator
    }

    /// The arbiters as described in `cluster.json`.
    pub fn members(&self) -> Vec<ArbiterAccess> {
        self.arbiters.iter().map(|arbiter| arbiter.member.clone()).collect()
    }

    /// Returns the leader's raft id.
    pub async fn leader(&self) -> Result<u64> {
        let view: ClusterView = self.operator()?.get("/v1/cluster").await?;
        view.leader.context("the arbiter that answered knows no leader")
    }

    /// Creates or changes a concert, and waits until every region shows it.
    pub async fn create_concert(&self, concert: &str, mut body: Value) -> Result<()> {
        let fields =
            body.as_object_mut().context("the concert definition must be a JSON object")?;
        fields.entry("title").or_insert_with(|| json!(concert));
        fields.entry("sale_opens_at").or_insert_with(|| json!("2020-01-01T00:00:00Z"));
        let _: CommandReply =
            self.operator()?.put(&format!("/v1/concerts/{concert}"), &body).await?;
        self.wait_until_shown(concert).await
    }

    /// Waits until every region shows a concert.
    pub async fn wait_until_shown(&self, concert: &str) -> Result<()> {
        let nodes = self.regions.iter().map(|region| region.node.public).collect();
        wait_until_shown(&self.http, nodes, concert).await
    }

    /// Fetches the leader's view of a concert's tickets.
    pub async fn quota(&self, concert: &str) -> Result<QuotaView> {
        self.operator()?.get(&format!("/v1/quota/{concert}")).await
    }

    /// Keys that sign a region's ids and sessions.
    pub fn ring(&self, region: &RegionName) -> Result<region_api::KeyRing> {
        Ok(region_api::KeyRing::from_json(&std::fs::read(self.plan.secrets.of(region).ring)?)?)
    }

    /// The secret that signs the passes of gates in all regions.
    pub fn gate_secret(&self) -> Result<String> {
        cluster::read_secret(&self.plan.secrets.gate_secret)
    }

    /// Fetches the status of one region's node.
    pub async fn status(&self, at: usize) -> Result<NodeStatus> {
        let url = format!("http://{}/v1/status", self.regions[at].node.admin);
        let token = read_secret(&self.plan.secrets.of(&self.regions[at].region).operator_token)?;
        client::fetch_json(self.http.get(url).bearer_auth(token)).await
    }

    /// Connects to a region's database as the region's role.
    pub async fn sql(&self, at: usize) -> Result<tokio_postgres::Client> {
        connect(&self.regions[at].postgres, &self.regions[at].plan.postgres).await
    }

    /// Connects to a region's database as superuser.
    pub async fn sql_superuser(&self, at: usize) -> Result<tokio_postgres::Client> {
        let region = &self.regions[at];
        Ok(region.postgres.superuser(&region.plan.postgres.database).connect().await?)
    }

    /// Writes `cluster.json` as `up` does, so that tests can run commands. Returns the value for
    /// `--home`.
    pub fn write_cluster_file(&self) -> Result<&Path> {
        self.cluster_file().write(&self.plan.home)?;
        Ok(self.plan.home.path())
    }

    /// Describes the cluster as `cluster.json` does.
    pub fn cluster_file(&self) -> ClusterFile {
        let access = |it: &ClusterRegion| self.plan.region_access(&it.plan, &it.node.plan(None));
        self.current_plan().cluster_file(self.regions.iter().map(access).collect())
    }

    /// Waits until no work is pending in any region, see [`crate::TestRegion::wait_until_settled`].
    pub async fn wait_until_settled(&self, most: Duration) -> Result<()> {
        let deadline = Instant::now() + most;
        for (at, region) in self.regions.iter().enumerate() {
            let sql = self.sql(at).await?;
            let left = deadline.saturating_duration_since(Instant::now());
            wait_until_settled(&sql, left)
                .await
                .with_context(|| format!("region {}", region.region))?;
        }
        Ok(())
    }
}

impl Drop for TestCluster {
    fn drop(&mut self) {
        self.sandbox_stop.cancel();
        self.partition_proxy.close();
    }
}
