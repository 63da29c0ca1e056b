//! The command `proxy`, and renewals of the public certificate.

use std::net::{IpAddr, SocketAddr};
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use common::named_client::read_proxy_header;
use local::servers::own_address;
use nix::sys::signal::Signal;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};

use crate::common::haproxy::{FakeNode, ServerProcess};
use crate::common::running_edge::EdgeSetup;
use crate::common::until;

const PATIENCE: Duration = Duration::from_secs(20);

struct ShopCertificate {
    chain: String,
    key: String,
}

impl ShopCertificate {
    fn generate() -> Self {
        let made = rcgen::generate_simple_self_signed([own_address().to_string()]).unwrap();
        Self { chain: made.cert.pem(), key: made.signing_key.serialize_pem() }
    }

    async fn until_served(&self, proxy: &ServerProcess, port: u16) {
        let client = client(vec![reqwest::Certificate::from_pem(self.chain.as_bytes()).unwrap()]);
        until_status(proxy, &client, &format!("https://{}:{port}/", own_address()), 200).await;
    }
}

fn client(trusted: Vec<reqwest::Certificate>) -> reqwest::Client {
    let client =
        common::http_client::builder().no_proxy().tls_certs_only(trusted).timeout(PATIENCE);
    client.pool_max_idle_per_host(0).build().unwrap()
}

async fn until_status(proxy: &ServerProcess, client: &reqwest::Client, url: &str, status: u16) {
    let answers = || async { client.get(url).send().await.is_ok_and(|it| it.status() == status) };
    proxy.0.wait_until(&format!("{url} answers {status}"), PATIENCE, answers).await.unwrap();
}

fn free_port() -> u16 {
    local::servers::free_port(own_address()).unwrap()
}

/// `head` has keys of the top level, `tail` of the region.
fn write_config(folder: &Path, head: &str, tail: &str) {
    let text = format!(
        "state_folder = 'state'\nhealth.interval_ms = 100\n{head}\n\
         [[region]]\nname = 'east'\naddresses = ['{}']\n{tail}",
        own_address()
    );
    std::fs::write(folder.join("proxy.toml"), text).unwrap();
}

/// Arguments of `sh` for `edge proxy east` with 1,024 open files.
const PROXY: [&str; 3] = [
    "-c",
    "ulimit -n 1024 && exec \"$0\" --config proxy.toml proxy east \"$@\" 2>&1",
    env!("CARGO_BIN_EXE_edge"),
];

fn start_proxy(folder: &Path, head: &str, tail: &str) -> ServerProcess {
    write_config(folder, head, tail);
    ServerProcess::start(folder, "sh", &PROXY)
}

fn log(folder: &Path) -> String {
    std::fs::read_to_string(folder.join("log")).unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn the_proxy_serves_each_new_certificate_and_outlasts_a_half_written_pair() {
    let (node, acme) = (FakeNode::start().await, FakeNode::start().await);
    let (temporary, port, plain_port) = (tempfile::tempdir().unwrap(), free_port(), free_port());
    let folder = temporary.path();
    let write = |name: &str, text: &str| std::fs::write(folder.join(name), text).unwrap();
    let head = format!(
        "[haproxy]\nport = {port}\nredirect_port = {plain_port}\nacme_client = '{}'\n\
         certificate = 'tls.crt'\ncertificate_key = 'tls.key'",
        acme.address
    );
    let tail = format!("nodes = ['{}']", node.address);
    let mut proxy = start_proxy(folder, &head, &tail);

    let (plain, url) = (client(Vec::new()), format!("http://{}:{plain_port}", own_address()));
    until_status(&proxy, &plain, &format!("{url}/.well-known/acme-challenge/token"), 200).await;
    assert!(acme.served.load(std::sync::atomic::Ordering::Relaxed) > 0);
    assert!(TcpStream::connect((own_address(), port)).await.is_err(), "no shop without TLS");
    let mapped = plain.get(&url).header("host", "sale.test").send().await.unwrap();
    assert_eq!(mapped.headers()["location"], "https://sale.test/");

    let (first, second) = (ShopCertificate::generate(), ShopCertificate::generate());
    write("tls.crt", &first.chain);
    write("tls.key", &first.key);
    first.until_served(&proxy, port).await;

    write("tls.crt", &second.chain);
    let is_refused = || async { log(folder).contains("no matching key") };
    proxy.0.wait_until("refused", PATIENCE, is_refused).await.unwrap();
    first.until_served(&proxy, port).await;
    proxy.0.record.signal(Signal::SIGTERM);
    assert!(proxy.0.exits_within(PATIENCE).await.unwrap().success(), "{}", log(folder));
    let proxy = start_proxy(folder, &head, &tail);
    first.until_served(&proxy, port).await;

    write("tls.key", &second.key);
    second.until_served(&proxy, port).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_console_shares_the_port_of_the_shop_and_both_see_the_client() {
    let (node, temporary, port) =
        (FakeNode::start().await, tempfile::tempdir().unwrap(), free_port());
    let arbiter = TcpListener::bind((own_address(), 0)).await.unwrap();
    let (folder, plain_port) = (temporary.path(), free_port());
    let head = format!(
        "[haproxy]\nport = {port}\nredirect_port = {plain_port}\nacme_client = '{}'\n\
         certificate = 'tls.pem'\nclient_connections_max = 2\nclient_requests_per_10s = 20\n\
         console = {{ name = 'office.test', address = '{}' }}",
        node.address,
        arbiter.local_addr().unwrap()
    );
    let proxy = start_proxy(folder, &head, &format!("nodes = ['{}']", node.address));
    let challenge = format!("http://{}:{plain_port}/.well-known/acme-challenge/a", own_address());
    until_status(&proxy, &client(Vec::new()), &challenge, 200).await;
    let for_console = client(Vec::new()).get(&challenge).header("host", "office.test");
    assert_eq!(for_console.send().await.unwrap().status(), 200);

    // Each reload must keep the socket between both frontends.
    let [first, shop] = [(); 2].map(|()| ShopCertificate::generate());
    for certificate in [&first, &shop] {
        std::fs::write(folder.join("tls.pem"), certificate.chain.clone() + &certificate.key)
            .unwrap();
        certificate.until_served(&proxy, port).await;
    }
    let address = SocketAddr::from((own_address(), port));
    let client_at = |source: IpAddr| {
        let trusted = [reqwest::Certificate::from_pem(shop.chain.as_bytes()).unwrap()];
        let client = common::http_client::builder().no_proxy().tls_certs_only(trusted);
        client.local_address(source).resolve("office.test", address).build().unwrap()
    };
    let url = format!("https://{address}/client");

    // Two connections are within the limit, although each passes two frontends.
    let source = IpAddr::from([127, 66, 0, 2]);
    let buyers = [client_at(source), client_at(source)];
    for buyer in &buyers {
        assert_eq!(buyer.get(&url).send().await.unwrap().text().await.unwrap(), "127.66.0.2");
    }
    assert!(client_at(source).get(&url).send().await.is_err());
    let misdirected = buyers[0].get(&url).header("host", "office.test").send().await.unwrap();
    assert_eq!(misdirected.status(), 421);
    until_status(&proxy, &buyers[1], &url, 429).await;

    let source = IpAddr::from([127, 66, 0, 3]);
    tokio::spawn(client_at(source).get(format!("https://office.test:{port}/")).send());
    let (mut stream, _) = tokio::time::timeout(PATIENCE, arbiter.accept()).await.unwrap().unwrap();
    assert_eq!(read_proxy_header(&mut stream).await.unwrap(), Some(source));
    assert_eq!(stream.read_u8().await.unwrap(), 22, "the browser's own handshake");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_edge_reloads_its_haproxy_for_a_renewed_certificate() {
    let (node, port) = (FakeNode::start().await, free_port());
    let setup = EdgeSetup::new(&format!(
        "[[region]]\nname = 'here'\ncountry = 'FR'\naddresses = ['{}']\nnodes = ['{}']\n\
         [haproxy]\nregion = 'here'\nport = {port}\nuser = ''\nlog = ''\nfile = 'haproxy.cfg'\n\
         certificate = 'sale.pem'\nsocket = 'socket'\nmaster_socket = 'master'",
        own_address(),
        node.address
    ))
    .await;
    let path = |name: &str| setup.folder.path().join(name);
    let renew = || {
        let new = ShopCertificate::generate();
        std::fs::write(path("sale.pem"), format!("{}{}", new.chain, new.key)).unwrap();
        new
    };
    let first = renew();
    let edge = setup.start().await;
    until("the file is written", PATIENCE, || async { path("haproxy.cfg").exists() }).await;
    let master = path("master").display().to_string();
    let args = ["-W", "-db", "-S", &master, "-f", "haproxy.cfg"];
    let proxy = ServerProcess::start(setup.folder.path(), "haproxy", &args);
    first.until_served(&proxy, port).await;

    renew().until_served(&proxy, port).await;
    edge.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_proxy_starts_before_its_nodes_have_names_and_completes_requests_when_it_stops() {
    let (node, port, setup) = (FakeNode::start().await, free_port(), EdgeSetup::new("").await);
    let (dns, folder) = (setup.start().await, tempfile::tempdir().unwrap());
    let head = format!("resolvers = ['{}']\nhaproxy.port = {port}", dns.dns[0]);
    let tail = format!("node_names = ['nodes.sale.test:{}']", node.address.port());
    let mut proxy = start_proxy(folder.path(), &head, &tail);
    let (client, url) = (client(Vec::new()), format!("http://{}:{port}/", own_address()));
    until_status(&proxy, &client, &url, 503).await;

    setup
        .write(&format!("[[zone.record]]\nname = 'nodes'\ntype = 'A'\ndata = '{}'", own_address()));
    dns.reloader.reload(&dns.table).await.unwrap();
    until_status(&proxy, &client, &url, 200).await;

    let mut stream = TcpStream::connect((own_address(), port)).await.unwrap();
    let request = "POST / HTTP/1.1\r\nhost: a\r\nexpect: 100-continue\r\ncontent-length: 2\r\n\r\n";
    stream.write_all(request.as_bytes()).await.unwrap();
    // The interim answer shows that HAProxy has the request.
    stream.read_u8().await.unwrap();
    proxy.0.record.signal(Signal::SIGTERM);
    let is_closed = || async { TcpStream::connect((own_address(), port)).await.is_err() };
    until("the port closes", PATIENCE, is_closed).await;
    stream.write_all(b"{}").await.unwrap();
    let mut answer = String::new();
    stream.read_to_string(&mut answer).await.unwrap();
    assert!(answer.contains("HTTP/1.1 200"), "{answer}");
    assert!(proxy.0.exits_within(PATIENCE).await.unwrap().success(), "{}", log(folder.path()));
    dns.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn waiting_buyers_keep_their_connections_until_a_new_buyer_would_find_none() {
    let (node, port, folder) = (FakeNode::start().await, free_port(), tempfile::tempdir().unwrap());
    let head = format!("[haproxy]\nport = {port}\nconnections_max = 20");
    let tail = format!("nodes = ['{}']", node.address);
    let proxy = start_proxy(folder.path(), &head, &tail);
    let (client, url) = (client(Vec::new()), format!("http://{}:{port}/", own_address()));
    until_status(&proxy, &client, &url, 200).await;

    let idle_s = || {
        let file = std::fs::read_to_string(folder.path().join("state/haproxy.cfg")).unwrap();
        ["timeout client ", "timeout http-keep-alive "].map(|key| {
            file.split_once(key).unwrap().1.split_once('s').unwrap().0.parse::<u64>().unwrap()
        })
    };
    assert!(idle_s().iter().all(|seconds| *seconds > common_api::limits::POLL_GAP_MAX_S));

    let mut waiting = Vec::new();
    for _ in 0..20 {
        let mut stream = TcpStream::connect((own_address(), port)).await.unwrap();
        stream.write_all(b"GET / HTTP/1.1\r\nhost: a\r\n\r\n").await.unwrap();
        waiting.push(stream);
    }
    let is_short = || async { idle_s() == [10, 10] };
    proxy.0.wait_until("the timeout is short", PATIENCE, is_short).await.unwrap();
    until_status(&proxy, &client, &url, 200).await;
}

#[test]
fn the_check_of_a_proxy_names_mistakes_and_writes_nothing() {
    let (folder, nodes) = (tempfile::tempdir().unwrap(), "node_names = ['nodes.test:8080']");
    for (head, tail, says) in [
        ("haproxy.certificate = 'later.pem'", nodes, "config.valid"),
        ("", "", "needs `nodes` or `node_names`"),
        ("", "node_names = ['nodes.test']", "name:port"),
        ("haproxy.proxy_protocol = true", nodes, "need trusted_proxies"),
    ] {
        write_config(folder.path(), head, tail);
        let run =
            Command::new("sh").args(PROXY).arg("--check").current_dir(&folder).output().unwrap();
        assert!(String::from_utf8_lossy(&run.stdout).contains(says), "{run:?}");
        assert_eq!(run.status.success(), says == "config.valid");
    }
    assert!(!folder.path().join("state").exists());
}
