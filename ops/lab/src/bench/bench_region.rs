//! The servers of a bench: a region with databases configured as by `ops up`, and the echo server
//! for baselines.

use super::BenchOptions;
use super::processor_time::processor_time_of;
use anyhow::{Context as _, Result};
use cluster::client::AdminClient;
use cluster::secrets::write_if_changed;
use local::TestRegionSpec;
use local::servers::process::{self, LaunchSpec, StartedProcess};
use local::servers::{PostgresPurpose, ProcessLifetime};
use nix::sys::signal::Signal;
use redis::aio::MultiplexedConnection;
use region_api::wire::ConcertStatus;
use region_api::{KeyRing, RegionName, SeatMap};
use serde_json::json;
use std::net::SocketAddr;
use std::time::Duration;

/// A region with one node, and an echo server.
pub struct BenchRegion {
    region: local::TestRegion,
    echo: SocketAddr,
    _echo: StartedProcess,
}

/// Processor time that the servers of a region have used.
#[derive(Debug, Clone, Copy)]
pub struct RegionProcessorTimes {
    /// The node alone.
    pub node: Duration,
    /// Node, Redis and PostgreSQL.
    pub all: Duration,
}

/// A Redis server's `used_memory` in bytes.
pub(super) async fn read_memory_of(redis: &mut MultiplexedConnection) -> Result<u64> {
    let info: String = redis::cmd("INFO").arg("memory").query_async(redis).await?;
    let line = info.lines().find_map(|line| line.strip_prefix("used_memory:"));
    line.context("INFO without used_memory")?.trim().parse().context("reading used_memory")
}

impl BenchRegion {
    /// Starts a node with these roles. Node and echo server get as many threads as the bench has
    /// processors.
    pub async fn start(roles: &[&'static str], options: &BenchOptions) -> Result<BenchRegion> {
        let worker_threads = (options.processors > 0).then_some(options.processors);
        let region = local::TestRegion::start(TestRegionSpec {
            nodes: vec![roles.to_vec()],
            worker_threads,
            purpose: PostgresPurpose::Region,
            // Benches also measure queues longer than a region should accept.
            extra_config: format!("[intake]\nqueue_max = {}\n", u64::MAX >> 1),
            redis_timeout_ms: None,
            ..TestRegionSpec::default()
        })
        .await?;
        let threads = worker_threads
            .unwrap_or_else(|| std::thread::available_parallelism().map_or(2, Into::into));
        let echo = local::free_address()?;
        let (folder, record) = (region.folder(), process::record_file(region.folder(), "echo"));
        let started = process::launch(&LaunchSpec {
            program: &local::program("echo")?,
            args: vec![echo.to_string().into(), threads.to_string().into()],
            env: Vec::new(),
            cwd: folder,
            log: &folder.join("echo.log"),
            record: &record,
            user: None,
            lifetime: ProcessLifetime::WithOwner(Signal::SIGKILL),
        })?;
        started.wait_for_port(echo).await?;
        Ok(BenchRegion { region, echo, _echo: started })
    }

    /// Public address of the node.
    pub fn public(&self) -> SocketAddr {
        self.region.public()
    }

    /// Address of the payment provider.
    pub fn provider(&self) -> Result<SocketAddr> {
        let address = self.region.sandbox_url.trim_start_matches("http://");
        address.parse().with_context(|| format!("the provider's address {address}"))
    }

    /// Address of the echo server.
    pub fn echo(&self) -> SocketAddr {
        self.echo
    }

    /// Keys that sign sessions.
    pub fn ring(&self) -> Result<KeyRing> {
        self.region.ring()
    }

    /// The secret that signs the passes of gates.
    pub fn gate_secret(&self) -> Result<String> {
        self.region.gate_secret()
    }

    pub fn name(&self) -> RegionName {
        self.region.region()
    }

    /// Connects to the region's database.
    pub async fn sql(&self) -> Result<tokio_postgres::Client> {
        self.region.sql().await
    }

    /// Runs a script as the database's superuser.
    pub(super) async fn fill_database(&self, script: &str) -> Result<()> {
        Ok(self.region.sql_superuser().await?.batch_execute(script).await?)
    }

    /// Lets the database archive its log as that of an installation does. Returns a connection of
    /// its superuser.
    pub(super) async fn archive_log(&mut self) -> Result<tokio_postgres::Client> {
        self.fill_database("ALTER SYSTEM SET archive_mode = on").await?;
        self.region.postgres.stop();
        self.region.postgres.start_again().await?;
        self.region.wait_until_ready().await?;

        let (mut access, file) =
            (self.region.cluster_file_entry(None), self.region.folder().join("superuser"));
        write_if_changed(&file, &self.region.postgres.superuser("postgres").password)?;
        access.postgres.superuser_password_file = Some(file);
        operator::backup::archive_into_folder(&access, self.region.folder()).await?;
        self.region.sql_superuser().await
    }

    /// A client of the operators' port.
    pub(super) fn admin_client(&self) -> Result<AdminClient> {
        AdminClient::of(&self.region.cluster_file().regions[0])
    }

    /// Fills PostgreSQL's write-ahead log once, because creating a log file of 16 MiB delays
    /// commits and reusing one does not. Call before measuring writes.
    pub(crate) async fn warm_up_log(&self) -> Result<()> {
        const LOG_MIB: usize = 512;
        let sql = self.region.sql_superuser().await?;
        let write = "SELECT pg_logical_emit_message(false, 'run in', repeat('x', 1048576))";
        for _ in 0..LOG_MIB {
            sql.batch_execute(write).await?;
        }
        Ok(sql.batch_execute("CHECKPOINT").await?)
    }

    /// Creates a concert with two tiers of `tickets` each, and returns its name.
    pub async fn create_concert(&self, name: &str, tickets: u64, hold: &str) -> Result<String> {
        let hold_ms = humantime::parse_duration(hold)?.as_millis() as u64;
        let tier = |name: &str| {
            json!({"tier": name, "price": {"amount": 1000, "currency": "EUR"},
            "total": tickets})
        };
        self.region
            .create_concert(name, json!({"hold_ms": hold_ms, "tiers": [tier("A"), tier("B")]}))
            .await?;
        Ok(name.to_owned())
    }

    /// Creates a concert with any definition.
    pub async fn define_concert(&self, name: &str, definition: serde_json::Value) -> Result<()> {
        self.region.create_concert(name, definition).await
    }

    /// Stores a map, so that concerts can name it.
    pub(crate) async fn store_seat_map(&self, map: &SeatMap) -> Result<()> {
        let access = self.region.admin()?;
        let request = self.region.http().put(format!("{}/v1/seat-maps/{}", access.url, map.id()));
        let request = request.header(http::header::CONTENT_TYPE, "application/json");
        let answer = request.bearer_auth(access.token).body(map.json().to_owned()).send().await?;
        Ok(answer.error_for_status().map(drop)?)
    }

    /// Status of a concert according to the node.
    pub async fn concert_status(&self, concert: &str) -> Result<ConcertStatus> {
        self.region.concert_status(concert).await
    }

    /// Number of queued reservations, counted in Redis. Equals the number of deduplication entries,
    /// because every buyer of a bench joins once.
    pub(crate) async fn count_queued(&self) -> Result<u64> {
        count_queued_in(&mut self.region.redis.connect().await?).await
    }

    /// Reads the processor time of the servers.
    pub(crate) fn processor_times(&self) -> Result<RegionProcessorTimes> {
        let of = |pid: Option<i32>| processor_time_of(pid.context("a server has ended")? as u32);
        let node = of(self.region.nodes[0].pid())?;
        let redis = of(self.region.redis.record().map(|process| process.pid()))?;
        let postgres = of(self.region.postgres.record().map(|process| process.pid()))?;
        Ok(RegionProcessorTimes { node, all: node + redis + postgres })
    }

    /// Fetches the node's metrics, as Prometheus does.
    pub(crate) async fn fetch_metrics(&self) -> Result<String> {
        let access = self.region.admin()?;
        let request = self.region.http().get(format!("{}/metrics", access.url));
        Ok(request.bearer_auth(access.token).send().await?.error_for_status()?.text().await?)
    }

    /// Redis's `used_memory` in bytes.
    pub(crate) async fn read_redis_memory(&self) -> Result<u64> {
        read_memory_of(&mut self.region.redis.connect().await?).await
    }

    /// Waits until the node has read its queues again, which it does about once a second.
    pub(crate) async fn wait_for_queue_read(&self) {
        tokio::time::sleep(Duration::from_millis(2_500)).await;
    }

    /// Restarts the node with other roles.
    pub async fn restart_node(&mut self, roles: &[&'static str]) -> Result<()> {
        // Does not wait: a node without intake never becomes ready to accept.
        self.restart_changed(&format!("roles = {roles:?}"))
    }

    /// Restarts the node with other sections in its configuration, and waits until it is ready.
    pub(crate) async fn reconfigure_node(&mut self, sections: &str) -> Result<()> {
        self.restart_changed(sections)?;
        self.region.wait_until_ready().await
    }

    fn restart_changed(&mut self, changes: &str) -> Result<()> {
        let node = &mut self.region.nodes[0];
        node.stop();
        let mut config: toml::Table = std::fs::read_to_string(node.config())?.parse()?;
        config.extend(changes.parse::<toml::Table>()?);
        std::fs::write(node.config(), toml::to_string(&config)?)?;
        node.start_again(&[])
    }
}

/// Like [`BenchRegion::count_queued`], for any Redis server.
pub(super) async fn count_queued_in(redis: &mut MultiplexedConnection) -> Result<u64> {
    let mut queued = 0;
    for key in redis::cmd("KEYS").arg("bq{*}u").query_async::<Vec<String>>(redis).await? {
        queued += redis::cmd("HLEN").arg(&key).query_async::<u64>(redis).await?;
    }
    Ok(queued)
}
