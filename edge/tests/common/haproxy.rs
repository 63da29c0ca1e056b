//! HAProxy with the edge's configuration in front of small servers of this process.

use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use axum::Router;
use axum::body::{Body, Bytes};
use axum::http::{HeaderMap, StatusCode, Uri};
use axum::routing::{get, post};
use edge::config::RegionConfig;
use edge::haproxy::{HaproxyConfig, check_with_haproxy, server_statuses};
use futures::FutureExt as _;
use local::server_start::launch_in;
use local::servers::process::StartedProcess;
use local::servers::{ProcessLifetime, free_port, own_address};
use nix::sys::signal::Signal;
use tokio_util::task::AbortOnDropHandle;

const MISSING: &str = "haproxy is not installed: apt-get install haproxy";

/// Whether the installed HAProxy is that of Debian 12.
pub(crate) fn is_version_2_6() -> bool {
    let version = std::process::Command::new("haproxy").arg("-v").output().expect(MISSING);
    version.stdout.starts_with(b"HAProxy version 2.6.")
}

/// A region on loopback with the given nodes.
pub(crate) fn region(name: &str, addresses: &str, nodes: &[SocketAddr]) -> RegionConfig {
    let nodes: Vec<String> = nodes.iter().map(|n| format!("\"{n}\"")).collect();
    toml::from_str(&format!(
        "name = '{name}'\naddresses = [{addresses}]\nnodes = [{}]",
        nodes.join(", ")
    ))
    .unwrap()
}

/// A node that reads whole requests, like a real one, and counts them. It ends when `server` is
/// dropped.
pub(crate) struct FakeNode {
    pub(crate) address: SocketAddr,
    pub(crate) served: Arc<AtomicU64>,
    pub(crate) ready: Arc<AtomicBool>,
    /// Time that each answer to a health check takes.
    pub(crate) check_delay_ms: Arc<AtomicU64>,
    pub(crate) server: Option<AbortOnDropHandle<()>>,
}

impl FakeNode {
    pub(crate) async fn start() -> Self {
        let (served, ready) = (Arc::new(AtomicU64::new(0)), Arc::new(AtomicBool::new(true)));
        let (count, counted, is_ready) = (served.clone(), served.clone(), ready.clone());
        let check_delay_ms = Arc::new(AtomicU64::new(0));
        let check = |passes: Arc<AtomicBool>| {
            let delay_ms = check_delay_ms.clone();
            move || async move {
                tokio::time::sleep(Duration::from_millis(delay_ms.load(Ordering::Relaxed))).await;
                let passes = passes.load(Ordering::Relaxed);
                if passes { StatusCode::OK } else { StatusCode::SERVICE_UNAVAILABLE }
            }
        };
        // Makes the node unready, and answers when it is ready again.
        let stall = move || async move {
            is_ready.store(false, Ordering::Relaxed);
            while !is_ready.load(Ordering::Relaxed) {
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
        };
        let serve = move |uri: Uri, _body: Bytes| {
            count.fetch_add(1, Ordering::Relaxed);
            async move { uri.path().to_owned() }
        };
        // Sends headers at once, then nothing.
        let events = move || {
            counted.fetch_add(1, Ordering::Relaxed);
            async { Body::from_stream(futures::stream::pending::<Result<Bytes, std::io::Error>>()) }
        };
        // A panic closes the connection, as the end of the process does.
        let crash = async || -> StatusCode { std::panic::resume_unwind(Box::new("the node ends")) };
        let client =
            |headers: HeaderMap| async move { headers["x-forwarded-for"].as_bytes().to_vec() };
        let router = Router::new()
            .route("/client", get(client))
            .route("/v1/crash", post(crash))
            .route("/v1/stall", post(stall))
            .route("/readyz", get(check(ready.clone())))
            .route("/healthz", get(check(Arc::new(AtomicBool::new(true)))))
            .route("/v1/reservations/endless", get(events.clone()))
            .route("/v1/reservations/{id}/events", get(events))
            .fallback(serve);
        // On a shared address, another test could take the port of a node that has ended.
        let address = SocketAddr::from((own_address(), free_port(own_address()).unwrap()));
        let listener = tokio::net::TcpListener::bind(address).await.unwrap();
        let server = tokio::spawn(async move { axum::serve(listener, router).await.unwrap() });
        Self {
            address,
            served,
            ready,
            check_delay_ms,
            server: Some(AbortOnDropHandle::new(server)),
        }
    }
}

/// A server that ends when it is dropped. Its output is the file `log` in its folder.
pub(crate) struct ServerProcess(pub(crate) StartedProcess);

impl ServerProcess {
    pub(crate) fn start(folder: &Path, program: &str, args: &[&str]) -> Self {
        let args = args.iter().map(Into::into).collect();
        let lifetime = ProcessLifetime::WithOwner(Signal::SIGTERM);
        Self(launch_in(folder, "server", Path::new(program), args, &[], lifetime).unwrap())
    }
}

impl Drop for ServerProcess {
    fn drop(&mut self) {
        self.0.stop(Signal::SIGTERM, Duration::from_secs(10));
    }
}

/// A running HAProxy on the test's own address.
pub(crate) struct TestHaproxy {
    process: ServerProcess,
    folder: tempfile::TempDir,
    pub(crate) address: SocketAddr,
    pub(crate) url: String,
    pub(crate) client: reqwest::Client,
}

impl TestHaproxy {
    pub(crate) async fn start(nodes: &[&FakeNode], change: impl Fn(&mut HaproxyConfig)) -> Self {
        Self::start_with(nodes, "", &[], change, []).await
    }

    /// Starts HAProxy with further addresses of the region, other regions, and certificates that
    /// the client trusts.
    pub(crate) async fn start_with<const N: usize>(
        nodes: &[&FakeNode],
        addresses: &str,
        others: &[RegionConfig],
        change: impl Fn(&mut HaproxyConfig),
        trusted: [reqwest::Certificate; N],
    ) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let mut config = HaproxyConfig {
            port: free_port(own_address()).unwrap(),
            slow_start_ms: 1_000,
            socket: Some(folder.path().join("socket")),
            ..HaproxyConfig::default()
        };
        if !nix::unistd::geteuid().is_root() {
            config.user = String::new();
        }
        change(&mut config);
        let addresses = format!("'{}', {addresses}", own_address());
        let own = region("east", &addresses, &nodes.iter().map(|n| n.address).collect::<Vec<_>>());
        let regions = [std::slice::from_ref(&own), others].concat();
        config.check(&regions).unwrap();
        let file = folder.path().join("haproxy.cfg");
        std::fs::write(&file, config.write(&own, &regions).unwrap()).unwrap();
        check_with_haproxy(&file).unwrap_or_else(|e| panic!("{e} ({MISSING})"));
        let process = ServerProcess::start(folder.path(), "haproxy", &["-db", "-f", "haproxy.cfg"]);
        let client = common::http_client::builder()
            .no_proxy()
            .tls_certs_only(trusted)
            .pool_max_idle_per_host(0)
            .build()
            .unwrap();
        let scheme = if config.certificate.is_some() { "https" } else { "http" };
        let address = SocketAddr::from((own_address(), config.port));
        let proxy = Self { process, folder, address, url: format!("{scheme}://{address}"), client };
        proxy.until("HAProxy answers", || proxy.client.get(&proxy.url).send(), |r| r.is_ok()).await;
        proxy
    }

    pub(crate) fn socket(&self) -> PathBuf {
        self.folder.path().join("socket")
    }

    pub(crate) async fn get(&self, path: &str) -> u16 {
        self.client
            .get(format!("{}{path}", self.url))
            .send()
            .await
            .map_or(0, |r| r.status().as_u16())
    }

    pub(crate) async fn until<T, F: Future<Output = T>>(
        &self,
        what: &str,
        mut ask: impl FnMut() -> F,
        holds: impl Fn(&T) -> bool,
    ) {
        let holds = &holds;
        let check = || ask().map(move |answer| holds(&answer));
        self.process.0.wait_until(what, Duration::from_secs(15), check).await.unwrap();
    }

    /// States of a node in all groups.
    pub(crate) fn states(&self, node: usize) -> Vec<String> {
        let all = server_statuses(&self.socket()).unwrap();
        all.into_iter()
            .filter(|(_, server, _)| *server == format!("node{node}"))
            .map(|(_, _, state)| state)
            .collect()
    }
}

/// A client that connects from the given loopback address and gives up after four seconds:
/// before HAProxy closes the connections of attackers, after five.
pub(crate) fn client_at(address: IpAddr) -> reqwest::Client {
    let client =
        common::http_client::builder().no_proxy().tls_certs_only([]).local_address(address);
    client.timeout(Duration::from_secs(4)).build().unwrap()
}
