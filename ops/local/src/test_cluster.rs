//! Several regions and their arbiters, for tests that cut networks and kill processes.
//!
//! The arbiters, and the regions for each other, are reached through the [`PartitionProxy`], so
//! that a test can cut off a region without root. One task owns a [`TestCluster`]; the clients and
//! addresses that it returns may be shared.

use crate::cluster_arbiter::ClusterArbiter;
use crate::node_process::RegionNodeProcess;
use crate::partition_proxy::PartitionProxy;
use crate::region_servers::{
    free_address, start_postgres, start_redis, start_sandbox, wait_until_settled, webhook_url,
};
use crate::servers::{
    LocalPostgres, LocalRedis, PostgresPurpose, TemporaryFolder, own_address, testing,
};
use anyhow::{Context as _, Result, bail};
use arbiter_api::{CertificateRole, ClusterView, CommandReply, QuotaView};
use cluster::arbiter_client::ArbiterClient;
use cluster::arbiter_config::ArbiterConfig;
use cluster::certificates::{CertificateAuthority, CertificateFiles};
use cluster::home::ClusterHome;
use cluster::node_config::{
    ALL_ROLES, ArbiterSection, NodeConfig, PeerPortSection, TEST_REDIS_TIMEOUT_MS,
};
use cluster::secrets::SecretFiles;
use cluster::{
    ArbiterAccess, ClusterFile, PostgresAccess, RedisAccess, RegionAccess, SandboxAccess, client,
    read_secret,
};
use region_api::RegionName;
use region_api::wire::NodeStatus;
use serde_json::{Value, json};
use std::net::{IpAddr, SocketAddr};
use std::path::Path;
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
    /// Name of the region.
    pub region: RegionName,
    /// The region node.
    pub node: RegionNodeProcess,
    /// The database server.
    pub postgres: LocalPostgres,
    /// The queue's server.
    pub redis: LocalRedis,
    /// Address of the node for other regions, behind the proxy.
    pub(crate) peer: SocketAddr,
    pub(crate) postgres_access: PostgresAccess,
    pub(crate) redis_access: RedisAccess,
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
    pub(crate) spec: TestClusterSpec,
    pub(crate) authority: CertificateAuthority,
    /// Addresses at which the regions reach each other.
    pub(crate) peers: Vec<(RegionName, SocketAddr)>,
    operator: CertificateFiles,
    pub(crate) secrets: SecretFiles,
    pub(crate) home: ClusterHome,
    http: reqwest::Client,
    sandbox_stop: CancellationToken,
    // Dropped last, because all servers write into it.
    _folder: TemporaryFolder,
}

/// A region whose node is not started yet.
pub(crate) struct PreparedRegion {
    pub(crate) region: RegionName,
    public: SocketAddr,
    admin: SocketAddr,
    pub(crate) peer: SocketAddr,
    postgres: (LocalPostgres, PostgresAccess),
    redis: (LocalRedis, RedisAccess),
}

impl TestCluster {
    /// Starts all servers and waits until they are ready.
    pub async fn start(spec: TestClusterSpec) -> Result<TestCluster> {
        let folder = testing::temporary_folder("cluster")?;
        let mut cluster = Self::start_without_nodes(spec, folder).await?;
        for at in 0..cluster.regions.len() {
            cluster.restart_node(at)?;
        }
        cluster.wait_until_ready().await?;
        Ok(cluster)
    }

    /// Starts all servers but the region nodes, which [`Self::restart_node`] starts. `folder`
    /// becomes the state folder, and may already hold secrets and the arbiters' logs.
    pub async fn start_without_nodes(
        spec: TestClusterSpec,
        folder: TemporaryFolder,
    ) -> Result<TestCluster> {
        let home = ClusterHome::new(Some(folder.path().to_owned()))?;
        home.create()?;
        let names =
            spec.regions.iter().map(|name| RegionName::new(name)).collect::<Result<Vec<_>, _>>()?;
        let secrets = SecretFiles::ensure(&home, &names)?;
        let authority = CertificateAuthority::ensure(&home.secrets().join("tls"))?;
        let operator = authority.ensure_issued(
            "operator",
            &CertificateRole::Operator("test".to_owned()),
            &[],
        )?;
        let partition_proxy = PartitionProxy::default();
        let arbiters =
            start_arbiters(&spec, &home, &secrets, &authority, &partition_proxy, &names).await?;
        let prepared_regions =
            futures::future::try_join_all(names.iter().map(|region| prepare_region(&home, region)))
                .await?;
        let sandbox_stop = CancellationToken::new();
        let sandbox_url = start_sandbox(&secrets, sandbox_stop.clone(), |config| {
            config.has_rate_limits =
                spec.arbiter_env.iter().any(|(name, _)| name.ends_with("PAYMENTS__CALLS_PER_S"));
            config.processing = Duration::from_secs(1);
            for prepared in &prepared_regions {
                let (region, url) = (&prepared.region, webhook_url(prepared.public));
                config.add_region(&secrets.of(region), None, url)?;
            }
            Ok(())
        })
        .await?;
        let http = client::http()?;
        let mut peers = Vec::new();
        for PreparedRegion { region, peer, .. } in &prepared_regions {
            let listener = TcpListener::bind(free_address()?).await;
            let listener = listener.context("binding the proxy's port of a region")?;
            peers.push((region.clone(), listener.local_addr()?));
            partition_proxy.open(region.as_str(), listener, *peer);
        }
        let mut cluster = TestCluster {
            regions: Vec::new(),
            arbiters,
            partition_proxy,
            sandbox_url,
            peers,
            spec,
            authority,
            operator,
            secrets,
            home,
            http,
            sandbox_stop,
            _folder: folder,
        };
        cluster.wait_until_arbiters_ready().await?;
        for prepared in prepared_regions {
            let region = cluster.configure_region(prepared)?;
            cluster.regions.push(region);
        }
        Ok(cluster)
    }

    pub(crate) fn configure_region(&self, prepared: PreparedRegion) -> Result<ClusterRegion> {
        let PreparedRegion {
            region,
            public,
            admin,
            peer,
            postgres: (postgres, postgres_access),
            redis: (redis, redis_access),
        } = prepared;
        let file = self.home.subfolder(&format!("{region}/node")).join("node.toml");
        let text = self.node_config(
            &region,
            "state",
            [public, admin, peer],
            (&postgres_access, &redis_access),
        )?;
        std::fs::write(&file, text).with_context(|| format!("writing {}", file.display()))?;
        let node = RegionNodeProcess::new(self.regions.len(), file, public, admin);
        Ok(ClusterRegion { region, node, postgres, redis, peer, postgres_access, redis_access })
    }

    /// Returns a node's configuration. `state` names the node's state folder.
    pub(crate) fn node_config(
        &self,
        region: &RegionName,
        state: &str,
        [public, admin, peer]: [SocketAddr; 3],
        (postgres, redis): (&PostgresAccess, &RedisAccess),
    ) -> Result<String> {
        let state_dir = self.home.subfolder(&format!("{region}/node")).join(state);
        std::fs::create_dir_all(&state_dir)
            .with_context(|| format!("creating {}", state_dir.display()))?;
        let role = CertificateRole::Region(region.as_str().parse()?);
        let access = ArbiterSection {
            urls: self.arbiters.iter().map(|arbiter| arbiter.member.peer_url.clone()).collect(),
            tls: self.authority.ensure_issued(region.as_str(), &role, &[])?,
            autonomy_ms: self.spec.autonomy_ms,
        };
        let peers: Vec<_> =
            self.peers.iter().filter(|(other, _)| other != region).cloned().collect();
        let config = NodeConfig {
            region,
            state_dir: &state_dir,
            roles: &ALL_ROLES,
            worker_threads: self.spec.worker_threads,
            public,
            admin,
            postgres,
            redis,
            secrets: &self.secrets,
            sandbox_url: &self.sandbox_url,
            smtp: None,
            peer_port: Some(&PeerPortSection { listen: peer, tls: access.tls.clone() }),
            peers: &peers,
            arbiter: Some(&access),
            capacity: None,
        };
        config.text_with_redis_timeout(self.spec.redis_timeout_ms)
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
        arbiter.start_again(self.spec.arbiter_env)?;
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
        let deadline = Instant::now() + Duration::from_secs(20);
        for region in &self.regions {
            let url = format!("http://{}/v1/concerts/{concert}", region.node.public);
            while !self.http.get(&url).send().await.is_ok_and(|answer| answer.status().is_success())
            {
                if Instant::now() > deadline {
                    bail!("{url} does not show the new concert");
                }
                tokio::time::sleep(Duration::from_millis(20)).await;
            }
        }
        Ok(())
    }

    /// Fetches the leader's view of a concert's tickets.
    pub async fn quota(&self, concert: &str) -> Result<QuotaView> {
        self.operator()?.get(&format!("/v1/quota/{concert}")).await
    }

    /// Keys that sign a region's ids and sessions.
    pub fn ring(&self, region: &RegionName) -> Result<region_api::KeyRing> {
        Ok(region_api::KeyRing::from_json(&std::fs::read(self.secrets.of(region).ring)?)?)
    }

    /// Fetches the status of one region's node.
    pub async fn status(&self, at: usize) -> Result<NodeStatus> {
        let url = format!("http://{}/v1/status", self.regions[at].node.admin);
        let token = read_secret(&self.secrets.of(&self.regions[at].region).operator_token)?;
        client::fetch_json(self.http.get(url).bearer_auth(token)).await
    }

    /// Connects to a region's database as the region's role.
    pub async fn sql(&self, at: usize) -> Result<tokio_postgres::Client> {
        let region = &self.regions[at];
        let mut address = region.postgres.superuser(&region.postgres_access.database);
        address.user.clone_from(&region.postgres_access.user);
        address.password = read_secret(&region.postgres_access.password_file)?;
        Ok(address.connect().await?)
    }

    /// Connects to a region's database as superuser.
    pub async fn sql_superuser(&self, at: usize) -> Result<tokio_postgres::Client> {
        let region = &self.regions[at];
        Ok(region.postgres.superuser(&region.postgres_access.database).connect().await?)
    }

    /// Writes `cluster.json` as `up` does, so that tests can run commands. Returns the value for
    /// `--home`.
    pub fn write_cluster_file(&self) -> Result<&Path> {
        self.cluster_file().write(&self.home)?;
        Ok(self.home.path())
    }

    /// Describes the cluster as `cluster.json` does.
    pub fn cluster_file(&self) -> ClusterFile {
        let region = |region: &ClusterRegion| RegionAccess {
            region: region.region.clone(),
            public: format!("http://{}", region.node.public),
            admin: format!("http://{}", region.node.admin),
            position: None,
            operator_token_file: self.secrets.of(&region.region).operator_token,
            door_token_file: self.secrets.of(&region.region).door_token,
            ticket_public_key_file: self.secrets.ticket_public_keys.clone(),
            postgres: region.postgres_access.clone(),
            redis: region.redis_access.clone(),
            node_folder: region.node.folder().to_owned(),
            admin_ca_file: None,
        };
        ClusterFile {
            regions: self.regions.iter().map(region).collect(),
            edges: Vec::new(),
            arbiters: self.members(),
            operator_certificate: Some(self.operator.clone()),
            arbiter_token_file: Some(self.secrets.arbiter_token.clone()),
            sandbox: Some(SandboxAccess::of(self.sandbox_url.clone(), &self.secrets)),
            stripe: None,
            mail_viewer: None,
            master_keys_file: self.secrets.master_keys.clone(),
            records_folder: self.home.subfolder("records"),
        }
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

/// Name of an arbiter in the partition proxy, and of its folder.
pub(crate) fn arbiter_name(id: u64) -> String {
    format!("arbiter-{id}")
}

async fn start_arbiters(
    spec: &TestClusterSpec,
    home: &ClusterHome,
    secrets: &SecretFiles,
    authority: &CertificateAuthority,
    partition_proxy: &PartitionProxy,
    regions: &[RegionName],
) -> Result<Vec<ClusterArbiter>> {
    let (mut members, mut listen_addresses) = (Vec::new(), Vec::new());
    for id in 1..=spec.arbiters {
        let (peer_listen, operator_listen) = (free_address()?, free_address()?);
        let proxy_listener = TcpListener::bind(free_address()?)
            .await
            .context("binding the proxy's port of an arbiter")?;
        let data_dir = home.subfolder(&arbiter_name(id)).join("data");
        std::fs::create_dir_all(&data_dir)
            .with_context(|| format!("creating {}", data_dir.display()))?;
        let (peer_url, operator_url) = (
            format!("https://{}", proxy_listener.local_addr()?),
            format!("https://{operator_listen}"),
        );
        members.push(ArbiterAccess { id, peer_url, operator_url, data_dir });
        partition_proxy.open(&arbiter_name(id), proxy_listener, peer_listen);
        listen_addresses.push((peer_listen, operator_listen));
    }
    let mut arbiters = Vec::new();
    for (member, (peer_listen, operator_listen)) in members.iter().zip(listen_addresses) {
        let name = arbiter_name(member.id);
        let tls = authority.ensure_issued(
            &name,
            &CertificateRole::Arbiter(member.id),
            &[IpAddr::from(own_address())],
        )?;
        let config = ArbiterConfig {
            id: member.id,
            data_dir: &member.data_dir,
            peer_listen,
            operator_listen,
            tls: &tls,
            operator_token_file: &secrets.arbiter_token,
            reader_token_file: &secrets.arbiter_reader_token,
            join: false,
            members: &members,
            regions,
            heartbeat_ms: spec.heartbeat_ms,
        };
        let file = home.subfolder(&name).join("arbiter.toml");
        std::fs::write(&file, config.text()?)
            .with_context(|| format!("writing {}", file.display()))?;
        let arbiter = ClusterArbiter::start(member.clone(), file, spec.arbiter_env)?;
        if let Some(pid) = arbiter.pid() {
            partition_proxy.register_caller(pid, &name);
        }
        arbiters.push(arbiter);
    }
    Ok(arbiters)
}

/// Starts the PostgreSQL and Redis of a region and picks the addresses of its node.
pub(crate) async fn prepare_region(
    home: &ClusterHome,
    region: &RegionName,
) -> Result<PreparedRegion> {
    let names = [format!("{region}-postgres"), format!("{region}-redis")];
    let starting =
        (start_postgres(home, &names[0], PostgresPurpose::Tests), start_redis(home, &names[1]));
    let (postgres, redis) = tokio::try_join!(starting.0, starting.1)?;
    Ok(PreparedRegion {
        region: region.clone(),
        public: free_address()?,
        admin: free_address()?,
        peer: free_address()?,
        postgres,
        redis,
    })
}
