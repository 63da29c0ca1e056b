//! A running full cluster whose servers and links can be broken, for drills and tests.
//!
//! One task owns it. Other tasks use copies of its description, which stays valid when servers end
//! and start.

use super::configuration;
use super::layout::{FullLayout, NamedServer};
use super::server_folder::ServerFolder;
use super::server_runner::{RunMode, ServerRunner, run_captured};
use super::session_priority::StartingSession;
use anyhow::{Context as _, Result, anyhow, ensure};
use cluster::ClusterFile;
use cluster::home::ClusterHome;
use cluster::layout::REGIONS;
use local::server_start::{check_url, repeat_check};
use local::servers::{TemporaryFolder, testing};
use local::{LinkQuality, PartitionProxy};
use nix::sys::signal::Signal;
use operator::failover::PairedServer as _;
use operator::failover::postgres_server::PostgresServer;
use operator::failover::redis_server::RedisServer;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;
use tokio::net::{TcpListener, TcpStream};
use tokio::time::timeout;

/// Second bytes of the loopback blocks for clusters of processes. Other tests use higher ones.
const LOOPBACK_BLOCKS: std::ops::Range<u8> = 31..64;
/// Time limit for the start of one server on a busy machine.
const READY_WITHIN: Duration = Duration::from_secs(90);
/// Time limit for one check whether a server is ready.
const CHECK_WITHIN: Duration = Duration::from_secs(3);

/// Shows whether a server is ready.
enum ReadinessCheck {
    Url(String),
    Port(SocketAddr),
    Postgres(PostgresServer),
    Redis(RedisServer),
}

struct ClusterServer {
    name: String,
    /// Servers start when all with a lower number are ready.
    start_order: usize,
    check: ReadinessCheck,
}

/// A full cluster. Dropping it ends all servers and removes their data.
pub struct FullCluster {
    /// Addresses and credentials, as in `cluster.json`.
    pub description: ClusterFile,
    /// Carries all traffic between regions and arbiters. Knows them as `east` and `arbiter-1`.
    pub network: PartitionProxy,
    pub(crate) layout: FullLayout,
    home: ClusterHome,
    servers: Vec<ClusterServer>,
    http: reqwest::Client,
    runner: ServerRunner,
    // Dropped after the servers have ended.
    _folder: TemporaryFolder,
    _block_lock: std::net::TcpListener,
}

impl FullCluster {
    /// Prepares a cluster; [`Self::start_missing`] starts it. Containers need built images.
    pub async fn new(mode: RunMode) -> Result<Self> {
        common::server::install_crypto_provider();
        common::open_files::raise_open_files_limit()?;
        let (layout, block_lock) = reserve_addresses(mode)?;
        let folder = testing::temporary_server_folder("full-cluster")?;
        let home = ClusterHome::new(Some(folder.path().canonicalize()?))?;
        home.create()?;
        let description = configuration::write(&home, &layout)?;
        let servers = list_servers(&layout, &description)?;
        let names: Vec<String> = servers.iter().map(|server| server.name.clone()).collect();
        let runner = ServerRunner::new(home.clone(), layout, &names).await?;
        let certificate = description.operator_certificate.as_ref();
        Ok(Self {
            http: certificate
                .context("no operator's certificate")?
                .client()?
                .https_only(false)
                .build()?,
            network: open_network(&layout).await?,
            description,
            layout,
            home,
            servers,
            runner,
            _folder: folder,
            _block_lock: block_lock,
        })
    }

    /// Names of the servers that contain `part`, in the order of their start.
    pub fn names_with(&self, part: &str) -> Vec<String> {
        let names = self.servers.iter().map(|server| &server.name);
        names.filter(|name| name.contains(part)).cloned().collect()
    }

    /// Starts all servers that are not running, and waits until all are ready. Returns the names of
    /// those that it started.
    pub async fn start_missing(&mut self) -> Result<Vec<String>> {
        let groups = self.servers.chunk_by(|a, b| a.start_order == b.start_order);
        let groups: Vec<Vec<String>> =
            groups.map(|group| group.iter().map(|server| server.name.clone()).collect()).collect();
        let mut started = Vec::new();
        for group in groups {
            for server in &group {
                if !self.runner.is_running(server).await? {
                    self.runner.end_remains(server);
                    self.start(server).await?;
                    started.push(server.clone());
                }
            }
            for server in &group {
                self.wait_until_ready(server).await?;
            }
        }
        Ok(started)
    }

    /// Starts a server without waiting for it.
    pub async fn start(&mut self, server: &str) -> Result<()> {
        if let Some(pid) = self.runner.start(server).await? {
            let region = server.split_once("-node-").map(|(region, _)| region);
            if region.is_some() || server.starts_with("arbiter") {
                self.network.register_caller(pid, region.unwrap_or(server));
            }
        }
        Ok(())
    }

    /// Starts a further process whose folder is written, and waits until it listens on `port`.
    pub(super) async fn add_server(&mut self, server: &NamedServer, port: u16) -> Result<()> {
        let (name, check) = (&server.name, ReadinessCheck::Port((server.address, port).into()));
        std::fs::create_dir_all(self.data_folder_of(name))?;
        self.servers.insert(0, ClusterServer { name: name.clone(), start_order: 0, check });
        self.start(name).await?;
        self.wait_until_ready(name).await
    }

    pub(super) fn data_folder_of(&self, server: &str) -> PathBuf {
        configuration::data_folder(&self.home, server)
    }

    /// Waits until a server does its work.
    pub async fn wait_until_ready(&self, name: &str) -> Result<()> {
        let server = self.servers.iter().find(|server| server.name == name);
        let server = server.with_context(|| format!("there is no server {name}"))?;
        let check = async || match &server.check {
            ReadinessCheck::Url(url) => check_url(&self.http, url).await,
            ReadinessCheck::Port(address) => Ok(TcpStream::connect(*address).await.map(drop)?),
            ReadinessCheck::Postgres(postgres) => postgres.role().await.map(drop),
            ReadinessCheck::Redis(redis) => redis.role().await.map(drop),
        };
        let session = self.runner.starting_session(name);
        let check = || async {
            session.iter().for_each(StartingSession::raise);
            timeout(CHECK_WITHIN, check()).await.context("no answer")?
        };
        let has_ended = || self.runner.ensure_not_exited(name).is_err();
        let ready = repeat_check(READY_WITHIN, Duration::from_millis(100), check, has_ended).await;
        self.runner.ensure_not_exited(name).with_context(|| format!("starting {name}"))?;
        ready.map_err(|error| anyhow!("{name} is not ready after {READY_WITHIN:?}: {error:#}"))
    }

    /// Ends servers with SIGKILL or SIGTERM. Fails unless they ran before and have stopped.
    pub async fn end(&mut self, servers: &[&str], signal: Signal) -> Result<()> {
        for server in servers {
            ensure!(self.is_running(server).await?, "{server} was not running");
        }
        self.runner.end(servers, signal).await?;
        for server in servers {
            ensure!(!self.is_running(server).await?, "{server} still runs after {signal}");
        }
        Ok(())
    }

    /// Whether the process of a server exists.
    pub async fn is_running(&mut self, server: &str) -> Result<bool> {
        self.runner.is_running(server).await
    }

    /// Sets the quality of all links between regions and arbiters.
    pub(crate) fn set_link_quality(&self, quality: LinkQuality) {
        for server in self.names_with("arbiter").iter().map(String::as_str).chain(REGIONS) {
            self.network.set_quality(server, quality);
        }
    }

    /// Writes the servers' folders again, for instance with a changed key ring.
    pub fn write_configuration(&mut self) -> Result<()> {
        self.description = configuration::write(&self.home, &self.layout)?;
        Ok(())
    }

    /// Configures `arbiter-{number}` as a new member with an unused id.
    pub(crate) fn renumber_arbiter(&mut self, number: usize) -> Result<()> {
        let ids = &mut self.layout.arbiter_ids;
        ids[number - 1] = ids.iter().max().unwrap_or(&0) + 1;
        self.write_configuration()
    }

    /// Folder in which [`Self::run_as_operator`] runs commands.
    pub fn operator_folder(&self) -> &Path {
        self.home.path()
    }

    /// Runs shell commands in which `cargo ops` operates this cluster. Returns their output.
    pub async fn run_as_operator(&self, commands: &str) -> Result<String> {
        let shell = local::operator_shell(self.home.path(), commands)?;
        run_captured(shell).await.with_context(|| commands.to_owned())
    }

    /// Folder of a server's configuration. A file `environment` there sets variables at its start.
    pub fn folder_of(&self, server: &str) -> PathBuf {
        self.runner.folder(server)
    }

    /// Writes a file into that folder, so that the server can read it also in a container.
    pub(crate) fn write_for(
        &self,
        server: &str,
        name: &str,
        content: impl AsRef<[u8]>,
    ) -> Result<()> {
        ServerFolder::create(&self.home, &self.layout, server)?.write(name, content)
    }

    /// Runs a script beside a running server, whose process is `$PID`.
    pub(crate) async fn run_beside(&self, server: &str, script: &str) -> Result<String> {
        self.runner.run_beside(server, script).await
    }

    /// Runs a script in the data folder of a stopped server.
    pub async fn run_on_data(&self, server: &str, script: &str) -> Result<String> {
        self.runner.run_on_data(server, script, Stdio::null()).await
    }

    /// Moves a subfolder of [`Self::operator_folder`] into the data folder of a stopped server.
    pub async fn move_to_server(&self, folder: &str, server: &str) -> Result<()> {
        self.run_as_operator(&format!("tar -cf moved.tar --remove-files {folder}")).await?;
        let archive = std::fs::File::open(self.home.subfolder("moved.tar"))?;
        let unpack = format!("tar -x; chown -R --reference=. {folder}");
        self.runner.run_on_data(server, &unpack, archive.into()).await.map(drop)
    }

    /// Copies the logs of all servers that have one into a folder.
    pub(crate) fn copy_logs(&self, folder: &Path) {
        for ClusterServer { name, .. } in &self.servers {
            let _ = self.runner.copy_log(name, &folder.join(format!("{name}.log")));
        }
    }
}

impl Drop for FullCluster {
    fn drop(&mut self) {
        self.network.heal();
        self.network.close();
    }
}

/// Finds a block of addresses that no other drill uses. It is reserved while the socket is open.
fn reserve_addresses(mode: RunMode) -> Result<(FullLayout, std::net::TcpListener)> {
    let blocks = match mode {
        RunMode::Processes => LOOPBACK_BLOCKS.map(|block| [127, block]).collect(),
        RunMode::Containers => vec![FullLayout::CONTAINERS.block],
    };
    let reserve = |block| {
        let layout = FullLayout { block, is_for_drill: true, ..FullLayout::CONTAINERS };
        Some((layout, std::net::TcpListener::bind(layout.lock_address()).ok()?))
    };
    let reserved = blocks.into_iter().find_map(reserve);
    reserved.context("the addresses for a drill are in use: wait until other drills have ended")
}

fn list_servers(layout: &FullLayout, description: &ClusterFile) -> Result<Vec<ClusterServer>> {
    let mut servers = Vec::new();
    let mut add =
        |start_order, name, check| servers.push(ClusterServer { name, start_order, check });
    let ready = |base: &str| ReadinessCheck::Url(format!("{base}/readyz"));
    add(
        0,
        "sandbox".to_owned(),
        ReadinessCheck::Url(format!("http://{}/healthz", layout.sandbox())),
    );
    for (arbiter, member) in layout.arbiters().iter().zip(&description.arbiters) {
        add(0, arbiter.name(), ready(&member.operator_url));
    }
    for (region, access) in layout.regions().iter().zip(&description.regions) {
        for (at, server) in PostgresServer::all_of(access)?.into_iter().enumerate() {
            add(at, region.postgres()[at].name.clone(), ReadinessCheck::Postgres(server));
        }
        for (at, server) in RedisServer::all_of(access)?.into_iter().enumerate() {
            add(at, region.redis()[at].name.clone(), ReadinessCheck::Redis(server));
        }
        for node in region.nodes() {
            add(2, node.name, ready(&format!("http://{}", region.public_port(node.address))));
        }
        add(3, format!("{}-haproxy", access.region), ready(&access.public));
    }
    for edge in &description.edges {
        add(4, edge.edge.clone(), ready(&edge.admin));
    }
    servers.sort_by_key(|server| server.start_order);
    Ok(servers)
}

async fn open_network(layout: &FullLayout) -> Result<PartitionProxy> {
    let network = PartitionProxy::default();
    let bind = async |address| {
        TcpListener::bind(address).await.with_context(|| format!("listening on {address}"))
    };
    for arbiter in layout.arbiters() {
        let listener = bind(layout.route_to_arbiter(&arbiter)).await?;
        network.open(&arbiter.name(), listener, arbiter.peer_address());
        network.register_host(arbiter.address.into(), &arbiter.name());
    }
    for from in layout.regions() {
        let caller = &from.layout.region;
        for node in from.nodes() {
            network.register_host(node.address.into(), caller.as_str());
        }
        for to in layout.regions().iter().filter(|to| to.layout.region != *caller) {
            let listener = bind(layout.route_to_region(&from, to)).await?;
            network.open_for(
                Some(caller.to_string()),
                to.layout.region.as_str(),
                listener,
                to.haproxy_for_peers(),
            );
        }
    }
    Ok(network)
}
