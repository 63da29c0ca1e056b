//! The console's own address: its routes, its certificate, and the way to the leader.

use std::{
    net::Ipv4Addr,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
    time::Instant,
};

use harness::local::own_address;
use reqwest::{Client, Method, Response};
use serde_json::json;
use tokio::{
    io::AsyncWriteExt as _,
    net::{TcpListener, TcpStream},
    task::JoinSet,
};

use super::arbiter_cluster::{ArbiterCluster, TOKEN, write_secret};

/// A browser at the local address of one arbiter.
struct LocalBrowser {
    http: Client,
    origin: String,
    cookie: String,
}

impl LocalBrowser {
    fn new(cluster: &ArbiterCluster, id: u64) -> Self {
        let http = common::http_client::builder().no_proxy().build().unwrap();
        Self { http, origin: cluster.console_url(id), cookie: String::new() }
    }

    async fn signed_in(cluster: &ArbiterCluster, id: u64) -> Self {
        let mut link = String::new();
        tests::wait_until("the leader gives a link", async || {
            let (_, reply) = cluster.send_to_leader(Method::POST, "/v1/local-link", None).await;
            link = reply["link"].as_str().unwrap_or_default().to_owned();
            !link.is_empty()
        })
        .await;
        let (browser, (_, secret)) = (Self::new(cluster, id), link.split_once('#').unwrap());
        let accepted = browser.send("/console/invitation", &[("secret", secret)]).await;
        let cookie = accepted.headers()["set-cookie"].to_str().unwrap().split(';').next().unwrap();
        Self { cookie: cookie.to_owned(), ..browser }
    }

    async fn open(&self, path: &str) -> Response {
        let request = self.http.get(format!("{}{path}", self.origin));
        request.header("cookie", &self.cookie).bearer_auth(TOKEN).send().await.unwrap()
    }

    async fn send(&self, path: &str, fields: &[(&str, &str)]) -> Response {
        let request = self.http.post(format!("{}{path}", self.origin));
        let request = request.header("origin", &self.origin).header("cookie", &self.cookie);
        request.form(fields).send().await.unwrap()
    }
}

async fn strangers_find_only_the_console(cluster: &ArbiterCluster, id: u64) {
    let stranger = LocalBrowser::new(cluster, id);
    for path in ["/v1/concerts", "/metrics", "/readyz", "/raft", "/console-relay"] {
        assert_eq!(stranger.open(path).await.status(), 404, "{path}");
    }
    let start = format!("{}/console", stranger.origin);
    assert_eq!(stranger.open("/").await.headers()["location"], start);
    let by_address = stranger.http.get(start.replace("localhost", "127.0.0.1"));
    assert_eq!(by_address.send().await.unwrap().headers()["location"], start);

    assert_eq!(stranger.open("/console").await.headers()["location"], "/console/login");
    let with_token = stranger.send("/console/login", &[("token", TOKEN)]).await;
    assert!(with_token.status() == 403 && !with_token.headers().contains_key("set-cookie"));
    let forged = cluster.operator.post(cluster.arbiters[&id].url("/console-relay"));
    assert_eq!(forged.send().await.unwrap().status(), 403);
}

/// More silent connections than the port has places, and 100 clients that ask without a pause.
async fn a_flood_delays_no_member(cluster: &ArbiterCluster, member: &LocalBrowser, id: u64) {
    common::open_files::raise_open_files_limit().unwrap();
    let mut silent = Vec::new();
    for _ in 0..2_200 {
        let port = cluster.arbiters[&id].console_port;
        silent.push(TcpStream::connect((Ipv4Addr::LOCALHOST, port)).await.unwrap());
    }
    let (began, answered, mut flood) =
        (Instant::now(), Arc::<AtomicU64>::default(), JoinSet::new());
    for _ in 0..100 {
        let (http, url) = (member.http.clone(), format!("{}/console/login", member.origin));
        let answered = answered.clone();
        flood.spawn(async move {
            loop {
                answered.fetch_add(http.get(&url).send().await.is_ok().into(), Relaxed);
            }
        });
    }
    tests::wait_until("strangers get answers", async || answered.load(Relaxed) > 20).await;

    // In the strangers' line, each page would come after 100 of theirs.
    let before = answered.load(Relaxed);
    for _ in 0..20 {
        assert_eq!(member.open("/console/concerts").await.status(), 200);
    }
    let after = answered.load(Relaxed);
    assert!(after - before < 1_000, "{after}");
    assert!(u128::from(after) <= began.elapsed().as_millis() / 40, "{after}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_follower_serves_the_console_through_a_flood_and_the_death_of_the_leader() {
    let mut cluster = ArbiterCluster::start_steady("").await;
    let leader = cluster.wait_for_leader().await;
    let follower = leader % 3 + 1;
    cluster.put_concert("demo", 100).await;
    for id in [leader, follower] {
        strangers_find_only_the_console(&cluster, id).await;
    }

    let member = LocalBrowser::signed_in(&cluster, follower).await;
    let before = cluster.get("/v1/cluster").await;
    a_flood_delays_no_member(&cluster, &member, follower).await;
    let after = cluster.get("/v1/cluster").await;
    assert!(before["term"].is_u64() && after["term"] == before["term"], "{after}");

    let (pause, upload) = ("/console/concerts/demo/pause", "x".repeat(1 << 20));
    let count_commands = async |cluster: &ArbiterCluster| {
        let log = cluster.get("/v1/log?after=0").await;
        log["entries"].as_array().unwrap().iter().filter(|it| it["who"] == "local-admin").count()
    };
    let commands = count_commands(&cluster).await;
    cluster.arbiters.get_mut(&leader).unwrap().kill();
    assert_eq!(member.send(pause, &[("padding", &upload)]).await.status(), 200);
    assert_eq!(cluster.get("/v1/concerts").await["concerts"][0]["paused"], true);
    assert_eq!(count_commands(&cluster).await, commands + 1);
}

/// Passes connections on like HAProxy, in the name of 192.0.2.7.
async fn run_proxy(listener: TcpListener, port: u16) {
    while let Ok((mut client, _)) = listener.accept().await {
        let mut server = TcpStream::connect((Ipv4Addr::LOCALHOST, port)).await.unwrap();
        server.write_all(b"PROXY TCP4 192.0.2.7 127.0.0.1 4000 443\r\n").await.unwrap();
        tokio::spawn(async move { tokio::io::copy_bidirectional(&mut client, &mut server).await });
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_public_port_takes_each_new_certificate_and_the_client_that_its_proxy_names() {
    let mut cluster = ArbiterCluster::prepare(1, "");
    let listener = TcpListener::bind((own_address(), 0)).await.unwrap();
    let address = listener.local_addr().unwrap();
    let origin = format!("https://office.test:{}", address.port());
    let arbiter = cluster.arbiters.get_mut(&1).unwrap();
    let public = format!(
        "url = '{origin}'\ncertificate_file = 'public.pem'\nkey_file = 'public.pem'\n\
         trusted_proxies = ['127.0.0.0/8']\n#"
    );
    let config = std::fs::read_to_string(arbiter.config()).unwrap();
    let config = config.replace("url = \"http://localhost", &public);
    std::fs::write(arbiter.config(), config).unwrap();
    arbiter.start_with(&[]);
    tokio::spawn(run_proxy(listener, arbiter.console_port));
    cluster.wait_for_leader().await;
    let arbiter = &cluster.arbiters[&1];
    assert!(arbiter.log().contains("console.waiting_for_certificate"));

    for _ in 0..2 {
        let made = rcgen::generate_simple_self_signed(["office.test".to_owned()]).unwrap();
        let pem = made.cert.pem() + &made.signing_key.serialize_pem();
        write_secret(&arbiter.folder.join("public.pem"), &pem);
        let trusted = [reqwest::Certificate::from_der(made.cert.der()).unwrap()];
        let http = common::http_client::builder().no_proxy().tls_certs_only(trusted);
        let http = http.resolve("office.test", address).build().unwrap();
        tests::wait_until("the certificate is shown", async || {
            let login = http.post(format!("{origin}/console/login")).header("origin", &origin);
            let answer = login.form(&[("token", TOKEN)]).send().await;
            answer.is_ok_and(|it| it.headers().contains_key("strict-transport-security"))
        })
        .await;
    }
    assert!(arbiter.log().contains("192.0.2.7"), "{}", arbiter.log());
    let link = cluster.send_to_leader(Method::POST, "/v1/local-link", Some(&json!({}))).await;
    assert!((400..500).contains(&link.0), "{link:?}");
}
