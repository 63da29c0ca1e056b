//! The servers of one round of `bench crowd`: a cluster or echo servers, with or without HAProxy.
//!
//! All of them end with their round, so that they take no processor time from the next one.

use super::BenchOptions;
use super::bench_region::{count_queued_in, read_memory_of};
use super::processor_time::{ProgramUsage, usage_of};
use anyhow::{Context as _, Result, ensure};
use cluster::certificates::{CertificateAuthority, CertificateFiles, CertificateRequest};
use cluster::client::{http, http_trusting};
use load::opening::Opening;
use local::server_start::{check_url, launch_in, repeat_check, wait_until_ready};
use local::servers::process::StartedProcess;
use local::servers::{ProcessLifetime, TemporaryFolder, own_address, testing};
use local::{TestCluster, TestClusterSpec, free_address, program};
use nix::sys::signal::Signal;
use serde_json::json;
use std::ffi::OsString;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;

pub(super) const TIER: &str = "A";
/// Buyers per region, in percent.
pub(super) const SPREAD: [u32; 3] = [60, 25, 15];
/// So long that no hold expires during a round.
pub(super) const HOLD_MS: u64 = 3_600_000;
/// Time limit for the start and the end of a program, and for work that a crowd leaves behind.
pub(super) const WAIT_MAX: Duration = Duration::from_mins(2);
/// Pause between two looks at the databases, which count as their processor time.
const CHECK_EVERY: Duration = Duration::from_millis(100);

/// The processes of a round, and the addresses for its guests.
#[derive(Default)]
pub(super) struct CrowdServers {
    pub(super) entrances: Vec<SocketAddr>,
    authority_file: Option<PathBuf>,
    /// Process ids by kind of server.
    kinds: Vec<(&'static str, Vec<u32>)>,
    launched: Vec<(StartedProcess, TemporaryFolder)>,
    certificates: Option<TemporaryFolder>,
}

impl CrowdServers {
    /// The running processes of a cluster, with the nodes' plain ports as entrances.
    pub(super) fn of_cluster(cluster: &TestCluster) -> Result<Self> {
        let mut servers = Self::default();
        for region in &cluster.regions {
            servers.entrances.push(region.node.public);
            servers.register("nodes", region.node.pid())?;
            servers.register("Redis", region.redis.record().map(|it| it.pid()))?;
            servers.register("PostgreSQL", region.postgres.record().map(|it| it.pid()))?;
        }
        for arbiter in &cluster.arbiters {
            servers.register("arbiters", arbiter.pid())?;
        }
        Ok(servers)
    }

    /// Starts an echo server in the place of each region.
    pub(super) async fn start_echo(options: &BenchOptions) -> Result<Self> {
        let (mut servers, http) = (Self::default(), http()?);
        for _ in SPREAD {
            let (address, folder) = (free_address()?, testing::temporary_folder("echo")?);
            let args = vec![address.to_string().into(), worker_threads(options).to_string().into()];
            let url = format!("http://{address}/readyz");
            let pid = servers.launch(&program("echo")?, args, folder, &http, &url).await?;
            servers.register("echo", Some(pid))?;
            servers.entrances.push(address);
        }
        if options.tls {
            servers.start_proxies().await?;
        }
        Ok(servers)
    }

    /// Puts the product's HAProxy before each entrance.
    async fn start_proxies(&mut self) -> Result<()> {
        let folder = self.certificates.insert(testing::temporary_folder("tls")?);
        let files = issue_shop_certificate(folder.path())?;

        for node in std::mem::take(&mut self.entrances) {
            let address = free_address()?;
            let pid = self.launch_proxy(&program("edge")?, address, node, &files).await?;
            self.register("proxies", Some(pid))?;
            self.entrances.push(address);
        }
        self.authority_file = Some(files.ca_file);
        Ok(())
    }

    /// Starts `edge proxy` before a node, and returns its process id.
    pub(super) async fn launch_proxy(
        &mut self,
        edge: &Path,
        address: SocketAddr,
        node: SocketAddr,
        files: &CertificateFiles,
    ) -> Result<i32> {
        let folder = testing::temporary_folder("proxy")?;
        let file = folder.path().join("proxy.toml");
        std::fs::write(&file, proxy_config(folder.path(), address, node, files)?)?;
        let args = vec!["--config".into(), file.into(), "proxy".into(), "bench".into()];
        let (http, url) = (http_trusting([&files.ca_file])?, format!("https://{address}/readyz"));
        self.launch(edge, args, folder, &http, &url).await
    }

    /// Stops the program that was launched last, and returns its folder.
    pub(super) fn stop_last(&mut self) -> Option<TemporaryFolder> {
        let (mut process, folder) = self.launched.pop()?;
        process.stop(Signal::SIGTERM, WAIT_MAX);
        Some(folder)
    }

    /// Starts a program, waits until it answers `url`, and returns its process id.
    pub(super) async fn launch(
        &mut self,
        program: &Path,
        args: Vec<OsString>,
        folder: TemporaryFolder,
        http: &reqwest::Client,
        url: &str,
    ) -> Result<i32> {
        let lifetime = ProcessLifetime::WithOwner(Signal::SIGTERM);
        let mut started = launch_in(folder.path(), "server", program, args, &[], lifetime)?;
        let has_ended = || started.ended().is_some();
        let ready = wait_until_ready(folder.path(), WAIT_MAX, || check_url(http, url), has_ended);
        ready.await.with_context(|| format!("starting {}", program.display()))?;
        let pid = started.record.pid();
        self.launched.push((started, folder));
        Ok(pid)
    }

    pub(super) fn register(&mut self, kind: &'static str, pid: Option<i32>) -> Result<()> {
        let pid = pid.with_context(|| format!("{kind}: a server has ended"))?.cast_unsigned();
        match self.kinds.iter_mut().find(|(known, _)| *known == kind) {
            Some((_, pids)) => pids.push(pid),
            None => self.kinds.push((kind, vec![pid])),
        }
        Ok(())
    }

    /// A crowd for these servers.
    pub(super) fn opening(&self, concert: &str, buyers: u64) -> Opening {
        let targets = self.entrances.iter().copied().zip(SPREAD).collect();
        let authority_file = self.authority_file.clone();
        Opening { authority_file, ..Opening::new(concert, TIER, targets, buyers) }
    }

    /// Usage so far by kind of server, always in the same order.
    pub(super) fn read_usage(&self) -> Result<Vec<(&'static str, ProgramUsage)>> {
        self.kinds.iter().map(|(kind, pids)| Ok((*kind, usage_of(pids)?))).collect()
    }
}

impl Drop for CrowdServers {
    fn drop(&mut self) {
        while self.stop_last().is_some() {}
    }
}

/// A certificate for the addresses of this bench, with a key of type ECDSA P-256.
pub(super) fn issue_shop_certificate(folder: &Path) -> Result<CertificateFiles> {
    let request = CertificateRequest::new(None, &[own_address().into()]);
    CertificateAuthority::ensure(folder)?.issue("shop", &request)
}

pub(super) fn worker_threads(options: &BenchOptions) -> usize {
    match options.processors {
        0 => std::thread::available_parallelism().map_or(2, Into::into),
        processors => processors,
    }
}

/// Configuration of `edge proxy`, with its default limits.
fn proxy_config(
    folder: &Path,
    address: SocketAddr,
    node: SocketAddr,
    files: &CertificateFiles,
) -> Result<String> {
    Ok(toml::to_string(&json!({
        "state_folder": folder,
        "region": [{"name": "bench", "addresses": [address.ip()], "nodes": [node]}],
        "haproxy": {
            "port": address.port(),
            "certificate": files.certificate_file,
            "certificate_key": files.key_file,
            // The full path of the folder may be too long for a socket.
            "socket": "/proc/self/cwd/haproxy.sock",
            "master_socket": "/proc/self/cwd/master.sock",
        },
    }))?)
}

/// The state of all regions' Redis servers.
#[derive(Default)]
pub(super) struct QueueTotals {
    /// Buyers who ever joined.
    pub(super) buyers: u64,
    pub(super) memory_bytes: u64,
}

/// Three regions with three arbiters. Their state is read from the databases, because the nodes'
/// status differs between releases.
pub(super) struct CrowdCluster {
    pub(super) servers: CrowdServers,
    databases: Vec<tokio_postgres::Client>,
    pub(super) cluster: TestCluster,
}

impl CrowdCluster {
    /// Starts the programs in a folder, or those of this build.
    pub(super) async fn start(options: &BenchOptions, programs: Option<&Path>) -> Result<Self> {
        let worker_threads = Some(worker_threads(options));
        let spec = TestClusterSpec { worker_threads, ..TestClusterSpec::for_benches() };
        let cluster = TestCluster::start_durable(spec, programs).await?;

        let (mut servers, mut databases) = (CrowdServers::of_cluster(&cluster)?, Vec::new());
        for at in 0..cluster.regions.len() {
            databases.push(cluster.sql(at).await?);
        }
        if options.tls {
            servers.start_proxies().await?;
        }
        Ok(Self { servers, databases, cluster })
    }

    pub(super) async fn create_concert(&self, concert: &str, tickets: u64) -> Result<()> {
        let price = json!({"amount": 10_000, "currency": "EUR"});
        let tier = json!({"tier": TIER, "price": price, "total": tickets});
        self.cluster.create_concert(concert, json!({"hold_ms": HOLD_MS, "tiers": [tier]})).await
    }

    pub(super) fn provider(&self) -> Result<SocketAddr> {
        Ok(self.cluster.sandbox_url.trim_start_matches("http://").parse()?)
    }

    /// Waits until this many tickets of all concerts are on hold, and returns their number.
    pub(super) async fn wait_until_held(&self, tickets: u64) -> Result<u64> {
        const HELD: &str = "SELECT coalesce(sum(held_in - released), 0)::bigint FROM quota";
        let check = || async {
            let held = self.sum_over_regions(HELD).await?;
            ensure!(held >= tickets, "only {held} of {tickets} tickets are on hold");
            Ok(())
        };
        repeat_check(WAIT_MAX, CHECK_EVERY, check, || false).await?;
        self.sum_over_regions(HELD).await
    }

    /// Waits for the work that follows sales.
    pub(super) async fn wait_until_booked(&self) -> Result<()> {
        const PENDING: &str = "SELECT (SELECT count(*) FROM sale_to_roll_up) \
            + (SELECT count(*) FROM webhook_event WHERE processed_at IS NULL) \
            + (SELECT count(*) FROM outbox)";
        let check = || async {
            let pending = self.sum_over_regions(PENDING).await?;
            ensure!(pending == 0, "{pending} sales, webhooks and outbox rows are pending");
            Ok(())
        };
        repeat_check(WAIT_MAX, CHECK_EVERY, check, || false).await
    }

    async fn sum_over_regions(&self, query: &str) -> Result<u64> {
        let mut sum = 0;
        for database in &self.databases {
            sum += u64::try_from(database.query_one(query, &[]).await?.get::<_, i64>(0))?;
        }
        Ok(sum)
    }

    pub(super) async fn read_queues(&self) -> Result<QueueTotals> {
        let mut totals = QueueTotals::default();
        for region in &self.cluster.regions {
            let mut redis = region.redis.connect().await?;
            totals.buyers += count_queued_in(&mut redis).await?;
            totals.memory_bytes += read_memory_of(&mut redis).await?;
        }
        Ok(totals)
    }
}

impl Drop for CrowdCluster {
    fn drop(&mut self) {
        self.cluster.regions.iter_mut().for_each(|region| region.node.kill());
        self.cluster.arbiters.iter_mut().for_each(|arbiter| arbiter.kill());
    }
}
