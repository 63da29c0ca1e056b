//! One standalone region: PostgreSQL, Redis, payment provider and region nodes on free ports.
//!
//! One task owns a [`TestRegion`]; the addresses, clients and keys that it returns may be shared.

use crate::node_process::RegionNodeProcess;
use crate::region_servers::{
    free_address, start_postgres, start_redis, start_sandbox, wait_until_settled, webhook_url,
};
use crate::servers::{LocalPostgres, LocalRedis, PostgresPurpose, TemporaryFolder, testing};
use anyhow::{Context as _, Result, bail};
use arbiter_api::CertificateRole;
use cluster::certificates::{CertificateAuthority, CertificateFiles};
use cluster::client::{self, AdminAccess};
use cluster::home::ClusterHome;
use cluster::node_config::{ALL_ROLES, NodeConfig, PeerPortSection, TEST_REDIS_TIMEOUT_MS};
use cluster::secrets::{RegionSecretFiles, SecretFiles, write_once};
use cluster::{ClusterFile, PostgresAccess, RedisAccess, RegionAccess, SandboxAccess, read_secret};
use region_api::wire::{Concert, ConcertStatus, NodeStatus};
use region_api::{KeyRing, RegionName};
use sandbox::payment_provider::SandboxConfig;
use sandbox::payment_provider::faults::SandboxFaults;
use serde_json::json;
use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};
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

/// A running region with its own PostgreSQL, Redis and payment provider.
pub struct TestRegion {
    /// The queue's server.
    pub redis: LocalRedis,
    /// The database server.
    pub postgres: LocalPostgres,
    /// The region nodes.
    pub nodes: Vec<RegionNodeProcess>,
    /// Base URL of the payment provider, which runs inside this process.
    pub sandbox_url: String,
    region: RegionName,
    home: ClusterHome,
    secrets: SecretFiles,
    postgres_access: PostgresAccess,
    redis_access: RedisAccess,
    http: reqwest::Client,
    sandbox_stop: CancellationToken,
    // Dropped last, because all servers write into it.
    _folder: TemporaryFolder,
}

impl TestRegion {
    /// Starts all servers and waits until the nodes accept reservations.
    pub async fn start(spec: TestRegionSpec) -> Result<TestRegion> {
        let folder = testing::temporary_folder("region")?;
        let home = ClusterHome::new(Some(folder.path().to_owned()))?;
        home.create()?;
        if let Some(folder) = &spec.shared_secrets_folder {
            copy_secrets(folder, &home)?;
        }
        let region = RegionName::new(spec.region)?;
        let peers = spec.peers.iter().map(|(peer, _)| peer);
        let secrets = SecretFiles::ensure(&home, peers.chain([&region]))?;
        let (postgres, postgres_access) = start_postgres(&home, "postgres", spec.purpose).await?;
        let (redis, redis_access) = start_redis(&home, "redis").await?;
        let mut addresses = Vec::new();
        for number in 0..spec.nodes.len() {
            let named = spec.public.filter(|_| number == 0);
            addresses.push((named.map_or_else(free_address, Ok)?, free_address()?));
        }
        let sandbox_stop = CancellationToken::new();
        let sandbox_url = match &spec.sandbox_url {
            Some(url) => {
                secrets.share_payment_key(&region)?;
                url.clone()
            }
            None => {
                let configure = |config: &mut SandboxConfig| {
                    config.processing = spec.processing;
                    // The node forwards the events of other regions that use this provider.
                    addresses.first().map_or(Ok(()), |(public, _)| {
                        config.add_region(&secrets.of(&region), None, webhook_url(*public))
                    })
                };
                start_sandbox(&secrets, sandbox_stop.clone(), configure).await?
            }
        };
        let mut test_region = TestRegion {
            redis,
            postgres,
            nodes: Vec::new(),
            sandbox_url,
            region,
            home,
            secrets,
            postgres_access,
            redis_access,
            http: client::http()?,
            sandbox_stop,
            _folder: folder,
        };
        for (number, (roles, (public, admin))) in spec.nodes.iter().zip(addresses).enumerate() {
            let config = test_region.write_config(&spec, number, roles, (public, admin))?;
            test_region.nodes.push(RegionNodeProcess::start(number, config, public, admin, &[])?);
        }
        test_region.wait_until_ready().await?;
        Ok(test_region)
    }

    fn write_config(
        &self,
        spec: &TestRegionSpec,
        number: usize,
        roles: &[&str],
        (public, admin): (SocketAddr, SocketAddr),
    ) -> Result<PathBuf> {
        let folder = self.home.subfolder(&format!("node-{number}"));
        let state_dir = folder.join("state");
        std::fs::create_dir_all(&state_dir)
            .with_context(|| format!("creating {}", state_dir.display()))?;
        let peer_port = match spec.peer.is_some() || !spec.peers.is_empty() {
            true => {
                let listen = spec.peer.filter(|_| number == 0).map_or_else(free_address, Ok)?;
                Some(PeerPortSection { listen, tls: self.certificate(&[listen.ip()])? })
            }
            false => None,
        };
        let config = NodeConfig {
            region: &self.region,
            state_dir: &state_dir,
            roles,
            worker_threads: spec.worker_threads,
            public,
            admin,
            postgres: &self.postgres_access,
            redis: &self.redis_access,
            secrets: &self.secrets,
            sandbox_url: &self.sandbox_url,
            smtp: None,
            peer_port: peer_port.as_ref(),
            peers: &spec.peers,
            arbiter: None,
            capacity: None,
        };
        let file = folder.join("node.toml");
        let text = config.text_with_redis_timeout(spec.redis_timeout_ms)?;
        let text = text.replace("[payments]\n", &format!("[payments]\n{}\n", spec.payment_keys));
        std::fs::write(&file, text + &spec.extra_config)
            .with_context(|| format!("writing {}", file.display()))?;
        Ok(file)
    }

    /// The region's certificate, valid at least for these addresses. The authority is among the
    /// secrets that regions share.
    pub fn certificate(&self, addresses: &[IpAddr]) -> Result<CertificateFiles> {
        let (name, authority) = (self.region.as_str(), &self.secrets.folder);
        let role = CertificateRole::Region(name.parse()?);
        CertificateAuthority::ensure(authority)?.ensure_issued(name, &role, addresses)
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
        self.region.clone()
    }

    /// Describes the region as in `cluster.json`, with the addresses of the first node.
    pub fn cluster_file_entry(&self, position: Option<[f64; 2]>) -> RegionAccess {
        let (node, secrets) = (&self.nodes[0], &self.secrets);
        RegionAccess {
            region: self.region.clone(),
            public: format!("http://{}", node.public),
            admin: format!("http://{}", node.admin),
            position,
            operator_token_file: self.own_secrets().operator_token,
            door_token_file: self.own_secrets().door_token,
            ticket_public_key_file: secrets.ticket_public_keys.clone(),
            postgres: self.postgres_access.clone(),
            redis: self.redis_access.clone(),
            node_folder: node.folder().to_owned(),
            admin_ca_file: None,
        }
    }

    /// Describes the region and its payment provider as `cluster.json` does.
    pub fn cluster_file(&self) -> ClusterFile {
        ClusterFile {
            regions: vec![self.cluster_file_entry(None)],
            edges: Vec::new(),
            arbiters: Vec::new(),
            operator_certificate: None,
            arbiter_token_file: None,
            sandbox: Some(SandboxAccess::of(self.sandbox_url.clone(), &self.secrets)),
            stripe: None,
            mail_viewer: None,
            master_keys_file: self.secrets.master_keys.clone(),
            records_folder: self.home.subfolder("records"),
        }
    }

    /// HTTP client for any request.
    pub fn http(&self) -> &reqwest::Client {
        &self.http
    }

    /// Keys that sign the region's ids and sessions.
    pub fn ring(&self) -> Result<KeyRing> {
        Ok(KeyRing::from_json(&std::fs::read(self.own_secrets().ring)?)?)
    }

    /// Paths of the secrets that only this region has.
    pub fn own_secrets(&self) -> RegionSecretFiles {
        self.secrets.of(&self.region)
    }

    /// Paths of the secrets that it shares with other servers.
    pub fn secrets(&self) -> &SecretFiles {
        &self.secrets
    }

    /// Address and credential of the first node's port for operators.
    pub fn admin(&self) -> Result<AdminAccess> {
        AdminAccess::of(&self.cluster_file_entry(None))
    }

    /// Connects to the database as the region's role.
    pub async fn sql(&self) -> Result<tokio_postgres::Client> {
        let mut address = self.postgres.superuser(&self.postgres_access.database);
        address.user.clone_from(&self.postgres_access.user);
        address.password = read_secret(&self.postgres_access.password_file)?;
        Ok(address.connect().await?)
    }

    /// Connects to the database as superuser.
    pub async fn sql_superuser(&self) -> Result<tokio_postgres::Client> {
        Ok(self.postgres.superuser(&self.postgres_access.database).connect().await?)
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
        self.wait_until_on_sale(concert).await
    }

    /// Waits until every node shows the concert to buyers.
    async fn wait_until_on_sale(&self, concert: &str) -> Result<()> {
        let deadline = Instant::now() + Duration::from_secs(20);
        for node in &self.nodes {
            loop {
                let url = format!("http://{}/v1/concerts/{concert}", node.public);
                let shown = self
                    .http
                    .get(&url)
                    .send()
                    .await
                    .is_ok_and(|answer| answer.status().is_success());
                if shown {
                    break;
                }
                if Instant::now() > deadline {
                    bail!("{url} does not show the new concert");
                }
                tokio::time::sleep(Duration::from_millis(20)).await;
            }
        }
        Ok(())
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
        let token = read_secret(&self.secrets.sandbox_control_token)?;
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
        self.home.path()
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
