//! One node with two entrances that have the same limits: HAProxy, and the node's own TLS port.

use futures::StreamExt as _;
use harness::local::process::{self, LaunchSpec, StartedProcess};
use harness::local::{ProcessLifetime, TemporaryFolder, testing};
use harness::{TestRegion, TestRegionSpec, program};
use nix::sys::signal::Signal;
use reqwest::{Client, RequestBuilder};
use serde_json::{Value, json};
use std::net::{IpAddr, SocketAddr};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;
use tests::proxy::free_address;
use tests::raw_http::PATIENCE;
use tokio::io::AsyncWriteExt as _;
use tokio::net::{TcpSocket, TcpStream};
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use uuid::Uuid;

/// Attackers' addresses; each is a client of its own.
pub(super) const STRANGERS: [[u8; 4]; 4] =
    [[127, 66, 0, 1], [127, 66, 0, 2], [127, 66, 0, 3], [127, 66, 0, 4]];
/// Requests of one kind that the node gets at once, so that few attackers could use them all.
pub(super) const PLACES: usize = 20;
/// The same for the connections of an entrance.
const CONNECTIONS_MAX: usize = 200;

pub(super) struct RegionEntrances {
    pub(super) both: [ShopEntrance; 2],
    pub(super) test_region: TestRegion,
    /// Address at which both expect an ACME client.
    pub(super) acme_client: SocketAddr,
    haproxy: StartedProcess,
    _folder: TemporaryFolder,
}

impl RegionEntrances {
    /// Starts a region with the concert `demo`. `clients` are lines of `[public.tls.clients]`.
    pub(super) async fn start(clients: &[&str]) -> Self {
        let [proxy, proxy_plain, node_plain, acme_client] = std::array::from_fn(|_| free_address());
        let acme = format!("acme_client = '{acme_client}'\n");

        // Sessions get a tenth of the node's slots.
        let extra_config = format!(
            "[public.limits]\nconnections_max = {CONNECTIONS_MAX}\nrequests_max = {}\n",
            10 * PLACES
        );
        let mut keys = format!("{acme}redirect_listen = '{node_plain}'\n");
        keys.extend(clients.iter().map(|line| format!("clients.{line}\n")));
        let spec = TestRegionSpec { extra_config, ..TestRegionSpec::default() };
        let test_region = TestRegion::start_with_tls(spec, &keys).await.unwrap();
        let tier = json!({"tier": "A", "price": {"amount": 4500, "currency": "EUR"}, "total": 500});
        test_region.create_concert("demo", json!({"tiers": [tier]})).await.unwrap();

        let folder = testing::temporary_folder("proxy").unwrap();
        let mut keys = format!("{acme}redirect_port = {}\n", proxy_plain.port());
        keys.extend(clients.iter().copied().map(haproxy_line));
        let haproxy = start_haproxy(&test_region, proxy, &keys, folder.path());

        let node = test_region.nodes[0].tls().unwrap();
        let tls = node.client_config(&["http/1.1"]).unwrap();
        let both = [
            ShopEntrance { name: "HAProxy", address: proxy, plain: proxy_plain, tls: tls.clone() },
            ShopEntrance { name: "the node", address: node.address, plain: node_plain, tls },
        ];
        let started = Self { both, test_region, acme_client, haproxy, _folder: folder };
        let [proxy, _] = &started.both;
        let client = proxy.client([127, 2, 0, 1]);
        let answers = || async { client.get(proxy.url("/healthz")).send().await.is_ok() };
        started
            .haproxy
            .wait_until("HAProxy answers", Duration::from_secs(40), answers)
            .await
            .unwrap();
        started
    }
}

impl Drop for RegionEntrances {
    fn drop(&mut self) {
        // Otherwise HAProxy would wait for the end of event streams.
        self.test_region.nodes[0].kill();
        self.haproxy.stop(Signal::SIGTERM, PATIENCE);
    }
}

/// The line of `[haproxy]` for one of `[public.tls.clients]`.
fn haproxy_line(line: &str) -> String {
    match line.split_once(" = ").unwrap() {
        ("trusted_proxies" | "proxy_protocol", _) => format!("{line}\n"),
        ("unlimited_networks", networks) => format!("peer_networks = {networks}\n"),
        _ => format!("client_{line}\n"),
    }
}

fn start_haproxy(region: &TestRegion, at: SocketAddr, keys: &str, folder: &Path) -> StartedProcess {
    let files = &region.nodes[0].tls().unwrap().files;
    let config = format!(
        "state_folder = {folder:?}\n[[region]]\nname = 'east'\naddresses = ['{}']\nnodes = ['{}']\n\
         [haproxy]\nport = {}\ncertificate = {:?}\ncertificate_key = {:?}\nqueue_ms = 3000\n\
         connections_max = {CONNECTIONS_MAX}\nnode_requests_max = {PLACES}\n{keys}",
        at.ip(),
        region.public(),
        at.port(),
        files.certificate_file,
        files.key_file,
    );
    let file = folder.join("proxy.toml");
    std::fs::write(&file, config).unwrap();
    process::launch(&LaunchSpec {
        program: &program("edge").unwrap(),
        args: vec!["--config".into(), file.into(), "proxy".into(), "east".into()],
        env: Vec::new(),
        cwd: folder,
        log: &folder.join("log"),
        record: &process::record_file(folder, "proxy"),
        user: None,
        lifetime: ProcessLifetime::WithOwner(Signal::SIGTERM),
    })
    .unwrap()
}

/// A server that ends the buyers' TLS.
pub(super) struct ShopEntrance {
    pub(super) name: &'static str,
    pub(super) address: SocketAddr,
    /// The port that redirects to https.
    pub(super) plain: SocketAddr,
    tls: Arc<rustls::ClientConfig>,
}

impl ShopEntrance {
    pub(super) fn url(&self, path: &str) -> String {
        format!("https://{}{path}", self.address)
    }

    /// A client that connects from the given loopback address.
    pub(super) fn client(&self, from: [u8; 4]) -> Client {
        let client = common::http_client::builder().no_proxy().timeout(PATIENCE);
        let client = client.tls_backend_preconfigured((*self.tls).clone());
        client.local_address(IpAddr::from(from)).build().unwrap()
    }

    /// Connects from the given loopback address, and sends nothing.
    pub(super) async fn connect(&self, from: [u8; 4]) -> std::io::Result<TcpStream> {
        let socket = TcpSocket::new_v4()?;
        socket.bind((from, 0).into())?;
        socket.connect(self.address).await
    }

    /// Sends `before_tls`, shakes hands, and sends `bytes`.
    pub(super) async fn send(
        &self,
        from: [u8; 4],
        before_tls: &str,
        bytes: &[u8],
    ) -> std::io::Result<TlsStream<TcpStream>> {
        let mut stream = self.connect(from).await?;
        stream.write_all(before_tls.as_bytes()).await?;
        let connector = TlsConnector::from(self.tls.clone());
        let mut stream = connector.connect(self.address.ip().into(), stream).await?;
        // The server may refuse a request and close the connection before it has read everything.
        let _ = stream.write_all(bytes).await;
        let _ = stream.flush().await;
        Ok(stream)
    }

    /// Joins as a new guest. Returns a request for the reservation, with `suffix` behind its path.
    pub(super) async fn join(&self, client: &Client, suffix: &str) -> RequestBuilder {
        let session = self.json(client.post(self.url("/v1/session"))).await;
        let token = session["session"].as_str().unwrap();
        let wish = json!({"request_id": Uuid::new_v4(), "quantity": 1, "tiers": ["A"]});
        let join = client.post(self.url("/v1/concerts/demo/reservations")).json(&wish);
        let joined = self.json(join.bearer_auth(token)).await;
        let path = format!("/v1/reservations/{}{suffix}", joined["reservation"].as_str().unwrap());
        client.get(self.url(&path)).bearer_auth(token)
    }

    /// Panics unless twenty buyers, each from an own address, can join and poll.
    pub(super) async fn assert_buyers_are_served(&self) {
        let buy = |number| async move {
            self.json(self.join(&self.client([127, 1, 0, number]), "").await).await;
        };
        futures::stream::iter(1..=20_u8).for_each_concurrent(5, buy).await;
    }

    async fn json(&self, request: RequestBuilder) -> Value {
        let answer = request.send().await.and_then(reqwest::Response::error_for_status);
        answer.expect(self.name).json().await.unwrap()
    }
}

/// Sends a request, reads the whole answer, and returns its status.
pub(super) async fn status_of(request: RequestBuilder) -> u16 {
    let answer = request.send().await.unwrap();
    let status = answer.status().as_u16();
    answer.bytes().await.unwrap();
    status
}
