//! Starts and stops an edge.
//!
//! A start checks the whole configuration, then binds all addresses, then serves.

use std::net::{IpAddr, SocketAddr};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use common::config::ConfigError;
use common::http_server::{admin_connections, serve};
use common::tls::AdminTls;
use metrics_exporter_prometheus::PrometheusHandle;
use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;

use crate::admin::{AdminState, router};
use crate::config::EdgeSettings;
use crate::config_reloader::{ConfigReloader, rate_limiter, read_secrets};
use crate::dns::snapshot::{AnswerSnapshot, SnapshotError};
use crate::haproxy::HaproxySync;
use crate::name_lookup::{NameLookupError, ResolvedNames};
use crate::net::{DnsTcpService, DnsUdpService, SharedDnsState};
use crate::regions::{
    DrainFileError, Drains, RegionTable, RegionTableError, RegionTableHandle, spawn_table_task,
};
use crate::routing::{RegionIndex, RoutingPolicy, RoutingPolicyError};

/// The edge cannot start.
#[derive(Debug, thiserror::Error)]
pub enum EdgeStartError {
    /// The configuration cannot be read.
    #[error(transparent)]
    Config(#[from] ConfigError),
    /// The configuration has a bad value.
    #[error(transparent)]
    Build(#[from] SnapshotError),
    /// A name has no address.
    #[error(transparent)]
    Name(#[from] NameLookupError),
    /// The file with the operator's drains cannot be read.
    #[error(transparent)]
    Drains(#[from] DrainFileError),
    /// The client for health checks cannot be built.
    #[error(transparent)]
    RegionTable(#[from] RegionTableError),
    /// An address or thread is not available.
    #[error("{0}: {1}")]
    Io(String, std::io::Error),
}

/// Checks a configuration file without serving.
///
/// # Errors
/// [`EdgeStartError`] with the first problem.
pub fn check(path: &Path) -> Result<(EdgeSettings, AnswerSnapshot), EdgeStartError> {
    let as_written = EdgeSettings::load(path)?;
    read_secrets(&as_written)?;
    AdminTls::acceptor("admin_tls", as_written.admin_tls.as_ref())?;
    let names = ResolvedNames::look_up_blocking(&as_written)?;
    let config = names.apply(&as_written);
    let policy =
        RoutingPolicy::build(&config.choice, &config.regions).map_err(SnapshotError::from)?;
    let table = RegionTable::new(&config, &policy, None, 0);
    let snapshot = AnswerSnapshot::build(&config, table.availability(), table.step_ms(), [0; 16])?;
    Ok((config, snapshot))
}

#[derive(Debug)]
pub struct RunningEdge {
    /// Addresses served over UDP and TCP, with the ports that the system chose.
    pub dns: Vec<SocketAddr>,
    /// Address of the admin port.
    pub admin: SocketAddr,
    /// Reloads the configuration.
    pub reloader: Arc<ConfigReloader>,
    /// Access to the region table.
    pub table: RegionTableHandle,
    udp: Vec<DnsUdpService>,
    stop: CancellationToken,
    tasks: tokio::task::JoinSet<()>,
}

impl RunningEdge {
    /// Starts an edge. It serves as soon as this returns. `metrics` renders the process's recorder.
    ///
    /// # Errors
    /// [`EdgeStartError`]. Then no address stays bound.
    pub async fn start(
        path: &Path,
        metrics: Option<PrometheusHandle>,
    ) -> Result<Self, EdgeStartError> {
        let as_written = EdgeSettings::load(path)?;
        let secret = rand::random();
        let token = read_secrets(&as_written)?;
        let tls = AdminTls::acceptor("admin_tls", as_written.admin_tls.as_ref())?;
        let names = ResolvedNames::look_up(&as_written, &ResolvedNames::default()).await?;
        let config = names.apply(&as_written);
        let mut drains = Drains::open(&config.state_folder)?;
        let (table, snapshot) = build(&config, &mut drains, secret)?;
        let sockets = bind_all(&config).await?;
        let admin_listener = TcpListener::bind(config.admin)
            .await
            .map_err(|e| EdgeStartError::Io(format!("admin {}", config.admin), e))?;

        let shared = SharedDnsState::new(snapshot, rate_limiter(&config, secret));
        let stop = CancellationToken::new();
        let (table, watch) =
            spawn_table_task(&config, table, drains, shared.clone(), stop.clone())?;
        let mut tasks = tokio::task::JoinSet::new();
        tasks.spawn(async move {
            let _ = watch.await;
        });
        let mut udp = Vec::new();
        let mut dns = Vec::new();
        let tcp = DnsTcpService::new(shared.clone(), config.tcp.clone(), stop.clone());
        for (address, datagrams, listener) in sockets {
            let thread = |e| EdgeStartError::Io("UDP thread".to_owned(), e);
            udp.push(DnsUdpService::start(datagrams, &shared).map_err(thread)?);
            tasks.spawn(tcp.clone().supervise(listener));
            dns.push(address);
        }
        let reloader = ConfigReloader::new(path, secret, as_written, names, token);
        tasks.spawn(reloader.clone().follow_names(table.clone(), stop.clone()));
        let haproxy = Arc::new(HaproxySync::default());
        let current = reloader.clone();
        tasks.spawn(haproxy.clone().run(move || current.config(), stop.clone()));
        let admin =
            admin_listener.local_addr().map_err(|e| EdgeStartError::Io("admin".to_owned(), e))?;
        let node: Arc<str> = dns.first().map_or_else(String::new, ToString::to_string).into();
        let service = router(AdminState {
            node,
            shared,
            dns_connections: tcp.open_connections(),
            table: table.clone(),
            reloader: reloader.clone(),
            haproxy,
            metrics,
        });
        let service = move |client: IpAddr| service.clone().layer(axum::Extension(client));
        tasks.spawn(serve(admin_listener, tls, service, admin_connections(), stop.clone()));
        Ok(Self { dns, admin, reloader, table, udp, stop, tasks })
    }

    /// Stops serving. Open connections get up to 5 s to end.
    pub async fn stop(mut self) {
        self.stop.cancel();
        let udp = std::mem::take(&mut self.udp);
        let _ = tokio::task::spawn_blocking(move || udp.into_iter().for_each(DnsUdpService::stop))
            .await;
        let all = async { while self.tasks.join_next().await.is_some() {} };
        let _ = tokio::time::timeout(Duration::from_secs(5), all).await;
    }
}

fn build(
    config: &EdgeSettings,
    drains: &mut Drains,
    secret: [u8; 16],
) -> Result<(RegionTable, AnswerSnapshot), EdgeStartError> {
    let policy = RoutingPolicy::build(&config.choice, &config.regions)
        .map_err(|e: RoutingPolicyError| SnapshotError::from(e))?;
    let mut table = RegionTable::new(config, &policy, None, 0);
    for (at, region) in config.regions.iter().enumerate() {
        table.set_drained(RegionIndex(at as u8), drains.contains(&region.name), 0);
    }
    let snapshot = AnswerSnapshot::build(config, table.availability(), table.step_ms(), secret)?;
    Ok((table, snapshot))
}

type ListenSockets = (SocketAddr, Vec<std::net::UdpSocket>, TcpListener);

/// Binds UDP and TCP of every address. Where the system chooses the port, both get the same one.
async fn bind_all(config: &EdgeSettings) -> Result<Vec<ListenSockets>, EdgeStartError> {
    let threads = match config.udp_threads {
        0 => std::thread::available_parallelism().map_or(1, usize::from),
        n => n.min(256),
    };
    let mut all = Vec::new();
    for address in &config.listen {
        let wrong = |e| EdgeStartError::Io(format!("listen {address}"), e);
        let mut tries = if address.port() == 0 { 20 } else { 1 };
        loop {
            tries -= 1;
            let datagrams = DnsUdpService::bind(*address, threads).map_err(wrong)?;
            let bound = datagrams
                .first()
                .map_or(Ok(*address), std::net::UdpSocket::local_addr)
                .map_err(wrong)?;
            match TcpListener::bind(bound).await {
                Ok(listener) => {
                    all.push((bound, datagrams, listener));
                    break;
                }
                // The port was free for UDP only: try another one.
                Err(e) if tries > 0 && e.kind() == std::io::ErrorKind::AddrInUse => {}
                Err(e) => return Err(wrong(e)),
            }
        }
    }
    Ok(all)
}
