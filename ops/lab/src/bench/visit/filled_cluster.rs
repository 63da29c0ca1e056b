//! A cluster in which every new buyer is far back: all tickets are on hold, and each region has a
//! long queue.

use super::limits::{
    FAR_POSITION, FILL_CONNECTIONS, FILL_MARGIN, FILL_QUANTITY_MAX, POSITION_CHECK_EVERY,
};
use crate::bench::crowd_servers::{CrowdCluster, CrowdServers, HOLD_MS, TIER, WAIT_MAX};
use crate::bench::{BenchOptions, FILL_TIME_MAX};
use anyhow::{Context as _, Result, ensure};
use cluster::certificates::CertificateFiles;
use cluster::client::fetch_json;
use common_api::limits::BUYER_IDLE_TIMEOUT_S;
use futures::future::try_join_all;
use load::bench_requests::{BenchUsers, JoinRequests};
use load::generator::{GeneratorLimits, run_generator};
use local::server_start::repeat_check;
use local::{TestCluster, free_address};
use serde_json::{Value, json};
use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::sync::Arc;

pub(super) const CONCERT: &str = "crowd";
/// Source of the cache's connections. No buyer has this address.
pub(super) const CACHE_SOURCE: Ipv4Addr = Ipv4Addr::LOCALHOST;

pub(super) struct FilledCluster {
    crowd: CrowdCluster,
    /// Folder of the programs, if they are of another build. Its nodes get no port with TLS.
    pub(super) programs: Option<PathBuf>,
    pub(super) tls_ports: Vec<SocketAddr>,
}

impl FilledCluster {
    pub(super) async fn start(options: &BenchOptions, programs: Option<&Path>) -> Result<Self> {
        let crowd = CrowdCluster::start(options, programs).await?;
        let price = json!({"amount": 10_000, "currency": "EUR"});
        let definition = json!({
            "hold_ms": HOLD_MS,
            "max_per_order": FILL_QUANTITY_MAX,
            "max_per_person": FILL_QUANTITY_MAX,
            "tiers": [{"tier": TIER, "price": price, "total": options.tickets}],
        });
        crowd.cluster.create_concert(CONCERT, definition).await?;

        // An entry wants more than two tickets on average.
        let entries = FAR_POSITION + FILL_MARGIN + options.tickets / 2;
        let regions = crowd.cluster.regions.len();
        let filling = (0..regions).map(|at| fill_queue(&crowd.cluster, at, entries));
        try_join_all(filling).await.context("filling the queues")?;
        crowd.wait_until_held(options.tickets - regions as u64 * FILL_QUANTITY_MAX).await?;

        let tls_ports = (0..regions).map(|_| free_address()).collect::<Result<_>>()?;
        Ok(Self { crowd, programs: programs.map(Path::to_path_buf), tls_ports })
    }

    /// Restarts the nodes with the idle timeout of buyers divided by `speed`. That also resets
    /// their memory, and their overload level, which lengthens pauses.
    pub(super) async fn restart_nodes(
        &mut self,
        files: &CertificateFiles,
        speed: u32,
    ) -> Result<()> {
        let cluster = &mut self.crowd.cluster;
        for (at, address) in self.tls_ports.iter().enumerate() {
            let node = &mut cluster.regions[at].node;
            let mut config: Value = toml::from_str(&std::fs::read_to_string(node.config())?)?;
            config["public"]["base_url"] = json!(format!("https://{address}"));
            if self.programs.is_none() {
                config["public"]["tls"] = json!({
                    "listen": address,
                    "certificate_file": files.certificate_file,
                    "key_file": files.key_file,
                    "idle_timeout_ms": BUYER_IDLE_TIMEOUT_S * 1_000 / u64::from(speed),
                    "clients": {"trusted_proxies": [format!("{CACHE_SOURCE}/32")]},
                });
            }
            node.stop();
            std::fs::write(node.config(), toml::to_string(&config)?)?;
            cluster.restart_node(at)?;
        }
        cluster.wait_until_ready().await?;
        self.check_queues().await
    }

    /// Fails unless a new buyer is far back in each region. An earlier entry would not show that:
    /// a restarted node estimates its position from samples.
    pub(super) async fn check_queues(&self) -> Result<()> {
        let cluster = &self.crowd.cluster;
        for at in 0..cluster.regions.len() {
            let entry = fill_queue(cluster, at, 1).await?;
            let check = || async {
                let poll = cluster.http().get(&entry.url).bearer_auth(&entry.session);
                let status: Value = fetch_json(poll).await?;
                let position = status["position"].as_u64().unwrap_or(0);
                ensure!(position >= FAR_POSITION, "a new buyer is not far back: {status}");
                Ok(())
            };
            repeat_check(WAIT_MAX, POSITION_CHECK_EVERY, check, || false).await?;
        }
        Ok(())
    }

    /// The processes since the last restart.
    pub(super) fn servers(&self) -> Result<CrowdServers> {
        CrowdServers::of_cluster(&self.crowd.cluster)
    }

    pub(super) fn node_pids(&self) -> Vec<u32> {
        let pids = self.crowd.cluster.regions.iter().filter_map(|region| region.node.pid());
        pids.map(i32::cast_unsigned).collect()
    }
}

struct FirstQueueEntry {
    session: String,
    url: String,
}

/// Adds entries of new buyers to a region's queue, and returns the first of them.
async fn fill_queue(cluster: &TestCluster, at: usize, entries: u64) -> Result<FirstQueueEntry> {
    let (region, address) = (&cluster.regions[at].region, cluster.regions[at].node.public);
    let users = BenchUsers::new(cluster.ring(region)?, region.clone(), rand::random::<u64>() / 2);
    let joins = JoinRequests::new(users.clone(), CONCERT, address.to_string());
    let joins = Arc::new(joins.in_parties().keep_ids(entries));
    let (connections, time_max) = (FILL_CONNECTIONS.min(entries as usize), FILL_TIME_MAX);
    let limits = GeneratorLimits { address, connections, requests_max: entries, time_max };
    run_generator(limits, joins.clone()).await?;

    let (buyer, id) = joins.take_ids().pop().context("no join was accepted")?;
    let url = format!("http://{address}/v1/reservations/{id}");
    Ok(FirstQueueEntry { session: users.session(buyer), url })
}
