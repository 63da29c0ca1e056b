//! Attackers with a few addresses against HAProxy with the edge's configuration, while buyers are
//! measured.

use std::io::{Read, Write};
use std::net::{IpAddr, SocketAddr};
use std::os::unix::net::UnixStream;
use std::sync::atomic::Ordering;

use crate::common::haproxy::{FakeNode, TestHaproxy, client_at, region};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpSocket, TcpStream};
use tokio::task::JoinSet;

/// Attackers' addresses; each is a client of its own.
const STRANGERS: [[u8; 4]; 4] =
    [[127, 66, 0, 1], [127, 66, 0, 2], [127, 66, 0, 3], [127, 66, 0, 4]];

/// Connects from the given loopback address.
async fn connect(from: impl Into<IpAddr>, to: SocketAddr) -> std::io::Result<TcpStream> {
    let socket = TcpSocket::new_v4()?;
    socket.bind(SocketAddr::new(from.into(), 0))?;
    socket.connect(to).await
}

/// Sends a command to HAProxy's socket, and returns the answer.
fn command(proxy: &TestHaproxy, line: &str) -> String {
    let mut stream = UnixStream::connect(proxy.socket()).unwrap();
    stream.write_all(format!("{line}\n").as_bytes()).unwrap();
    let mut shown = String::new();
    stream.read_to_string(&mut shown).unwrap();
    shown
}

/// Share of buyers who get a session and a poll in time. Every buyer has an own address.
async fn share_of_buyers_served(proxy: &TestHaproxy) -> f64 {
    const BUYERS: u8 = 60;
    let mut buyers = JoinSet::new();
    for number in 1..=BUYERS {
        let (client, url) = (client_at([127, 1, 0, number].into()), proxy.url.clone());
        buyers.spawn(async move {
            let session = client.post(format!("{url}/v1/session")).body("{}").send().await;
            let poll = client.get(format!("{url}/v1/reservations/r{number}")).send().await;
            [session, poll]
                .into_iter()
                .all(|answer| answer.is_ok_and(|answer| answer.status() == 200))
        });
    }
    let served = buyers.join_all().await.into_iter().filter(|served| *served).count();
    served as f64 / f64::from(BUYERS)
}

/// Incomplete requests, each in a form that could get past a proxy's buffer.
fn half_requests() -> [Vec<u8>; 4] {
    let head = |more: &str| {
        format!("POST /v1/session HTTP/1.1\r\nhost: sale\r\n{more}\r\n\r\n").into_bytes()
    };
    let large_headers = format!("a: {0}\r\nb: {0}\r\ncontent-length: 9000", "x".repeat(14_000));
    [
        [head("content-length: 100"), b"{".to_vec()].concat(),
        [head("content-length: 16000"), vec![b' '; 15_900]].concat(),
        [head("transfer-encoding: chunked"), b"1\r\n{\r\n".to_vec()].concat(),
        [head(&large_headers), vec![b' '; 8_000]].concat(),
    ]
}

#[tokio::test(flavor = "multi_thread")]
async fn incomplete_requests_do_not_reach_a_node() {
    let node = FakeNode::start().await;
    let proxy = TestHaproxy::start(&[&node], |config| {
        (config.node_requests_max, config.queue_ms) = (20, 3_000)
    })
    .await;
    let mut open = Vec::new();
    for stranger in STRANGERS {
        for half in half_requests().iter().cycle().take(12) {
            let mut stream = connect(stranger, proxy.address).await.unwrap();
            stream.write_all(half).await.unwrap();
            open.push(stream);
        }
    }
    let served = share_of_buyers_served(&proxy).await;
    assert!(served >= 0.95, "{served}");
}

#[tokio::test(flavor = "multi_thread")]
async fn silent_connections_leave_room_for_buyers() {
    let node = FakeNode::start().await;
    let proxy = TestHaproxy::start(&[&node], |config| {
        (config.connections_max, config.client_connections_max) = (200, 20);
    })
    .await;
    let mut open = Vec::new();
    for stranger in STRANGERS {
        for _ in 0..60 {
            // HAProxy may close the connection at once; then it takes no place.
            open.extend(connect(stranger, proxy.address).await);
        }
    }
    let served = share_of_buyers_served(&proxy).await;
    assert!(served >= 0.95, "{served}");
}

#[tokio::test(flavor = "multi_thread")]
async fn event_streams_do_not_block_polls() {
    let node = FakeNode::start().await;
    let proxy = TestHaproxy::start(&[&node], |config| {
        (config.node_requests_max, config.queue_ms) = (20, 3_000)
    })
    .await;
    let mut open = Vec::new();
    for _ in 0..30 {
        let mut stream = connect(STRANGERS[0], proxy.address).await.unwrap();
        stream
            .write_all(b"GET /v1/reservations/r/events HTTP/1.1\r\nhost: sale\r\n\r\n")
            .await
            .unwrap();
        open.push(stream);
    }
    proxy
        .until(
            "they are open",
            || async { node.served.load(Ordering::Relaxed) },
            |open| *open >= 20,
        )
        .await;
    let served = share_of_buyers_served(&proxy).await;
    assert!(served >= 0.95, "{served}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_payment_overtakes_a_waiting_poll() {
    let node = FakeNode::start().await;
    let proxy = TestHaproxy::start(&[&node], |config| {
        (config.node_requests_max, config.queue_ms) = (1, 30_000)
    })
    .await;
    let url = format!("{}/v1/reservations/endless", proxy.url);
    let until_waiting = async |requests: u8| {
        let line = format!("reservations,node1,{requests},");
        let stats = || async { command(&proxy, "show stat") };
        proxy.until(&line, stats, |stats| stats.contains(&line)).await;
    };

    let _served = proxy.client.get(&url).send().await.unwrap();
    let _waiting = tokio::spawn(proxy.client.get(&url).send());
    until_waiting(1).await;
    let payment = tokio::spawn(proxy.client.post(format!("{url}/payment")).send());
    until_waiting(2).await;

    // The poll would keep this place for ever.
    command(&proxy, "set maxconn server reservations/node1 2");
    assert_eq!(payment.await.unwrap().unwrap().status(), 200);
}

#[tokio::test(flavor = "multi_thread")]
async fn half_sent_large_webhooks_do_not_block_event_streams() {
    let node = FakeNode::start().await;
    let proxy = TestHaproxy::start(&[&node], |config| {
        (config.node_requests_max, config.queue_ms) = (5, 200)
    })
    .await;
    let head = b"POST /v1/webhooks/stripe HTTP/1.1\r\nhost: sale\r\ncontent-length: 200000\r\n\r\n";
    let mut webhooks = JoinSet::new();
    for _ in 0..6 {
        let mut stream = connect(STRANGERS[0], proxy.address).await.unwrap();
        stream.write_all(&[&head[..], &vec![b' '; 50_000]].concat()).await.unwrap();
        webhooks.spawn(async move { stream.read_u8().await.ok() });
    }
    // One is refused when the others have taken all places.
    webhooks.join_next().await;
    let events = proxy.client.get(format!("{}/v1/reservations/r/events", proxy.url));
    assert_eq!(events.send().await.unwrap().status(), 200);
    let webhook = proxy.client.post(format!("{}/v1/webhooks/stripe", proxy.url)).body("{}");
    assert_eq!(webhook.send().await.unwrap().status(), 200);
}

/// Sends equal requests, ten at a time, and counts the answers with `200`.
async fn answered(
    client: &reqwest::Client,
    method: reqwest::Method,
    url: String,
    requests: usize,
) -> usize {
    let mut all = JoinSet::new();
    for _ in 0..10 {
        let (client, method, url) = (client.clone(), method.clone(), url.clone());
        all.spawn(async move {
            let mut good = 0;
            for _ in 0..requests / 10 {
                let answer = client.request(method.clone(), &url).send().await;
                good += usize::from(answer.is_ok_and(|answer| answer.status() == 200));
            }
            good
        });
    }
    all.join_all().await.into_iter().sum()
}

#[tokio::test(flavor = "multi_thread")]
async fn the_sessions_of_one_network_are_limited_and_its_polls_are_not() {
    let node = FakeNode::start().await;
    let proxy = TestHaproxy::start(&[&node], |_| {}).await;
    let stranger = client_at(STRANGERS[0].into());
    let sessions =
        answered(&stranger, reqwest::Method::POST, format!("{}/v1/session", proxy.url), 1_500)
            .await;
    assert!((900..=1_010).contains(&sessions), "{sessions}");
    let polls =
        answered(&stranger, reqwest::Method::GET, format!("{}/v1/reservations/r", proxy.url), 100)
            .await;
    assert!(polls >= 95, "{polls}");
    let served = share_of_buyers_served(&proxy).await;
    assert!(served >= 0.95, "{served}");
}

#[tokio::test(flavor = "multi_thread")]
async fn requests_forwarded_by_other_regions_do_not_count_as_one_client() {
    let (node, west) = (FakeNode::start().await, region("west", "'127.77.0.1'", &[]));
    let change = |config: &mut edge::haproxy::HaproxyConfig| {
        config.client_requests_per_10s = 50;
        config.peer_networks = vec!["127.77.1.0/24".parse().unwrap()];
    };
    let proxy = TestHaproxy::start_with(&[&node], "'127.0.0.1'", &[west], change, []).await;
    let url = format!("{}/v1/reservations/r", proxy.url);
    for peer in [[127, 77, 0, 1], [127, 77, 1, 9]] {
        assert_eq!(
            answered(&client_at(peer.into()), reqwest::Method::GET, url.clone(), 200).await,
            200
        );
    }
    let stranger = answered(&client_at(STRANGERS[0].into()), reqwest::Method::GET, url, 200).await;
    assert!((40..=55).contains(&stranger), "{stranger}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_household_is_one_client_over_ipv6() {
    let node = FakeNode::start().await;
    let proxy = TestHaproxy::start_with(&[&node], "'127.0.0.1', '::1'", &[], |_| {}, []).await;
    let url = format!("http://[::1]:{}/", proxy.address.port());
    assert_eq!(proxy.client.get(url).send().await.unwrap().status().as_u16(), 200);
    for name in ["clients", "sites"] {
        let shown = command(&proxy, &format!("show table {name}"));
        assert!(
            shown.contains("key=:: ") && !shown.contains("key=::1 "),
            "counted by network: {shown}"
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn haproxys_own_refusals_look_like_a_nodes() {
    let node = FakeNode::start().await;
    let proxy = TestHaproxy::start(&[&node], |config| config.client_requests_per_10s = 30).await;
    let large = proxy
        .client
        .post(format!("{}/v1/session", proxy.url))
        .body(vec![b' '; 20_000])
        .send()
        .await
        .unwrap();
    assert_eq!(large.status().as_u16(), 413);
    let large: serde_json::Value = serde_json::from_slice(&large.bytes().await.unwrap()).unwrap();
    assert_eq!(large["code"], "too_large");
    let webhook =
        proxy.client.post(format!("{}/v1/webhooks/stripe", proxy.url)).body(vec![b' '; 200_000]);
    assert_eq!(
        webhook.send().await.unwrap().status().as_u16(),
        200,
        "a provider's events may be larger"
    );
    let refused = loop {
        let answer = proxy.client.get(&proxy.url).send().await.unwrap();
        if answer.status() != 200 {
            break answer;
        }
    };
    assert_eq!(
        (refused.status().as_u16(), refused.headers()["retry-after"].to_str().unwrap()),
        (429, "10")
    );
    assert_eq!(refused.headers()["content-type"], "application/problem+json");
    for (name, value) in &::common::http::SECURITY_HEADERS {
        assert_eq!(refused.headers().get(name), Some(value), "{name}");
    }
    let page = proxy.client.get(&proxy.url).header("accept", "text/html").send().await.unwrap();
    assert_eq!(page.headers()["x-content-type-options"], "nosniff");
    assert!(page.headers()["content-security-policy"].to_str().unwrap().contains("style-src"));
    let refused: serde_json::Value =
        serde_json::from_slice(&refused.bytes().await.unwrap()).unwrap();
    assert_eq!(
        (&refused["code"], &refused["retry_after_ms"]),
        (&"rate_limited".into(), &10_000.into())
    );
}

/// Only HAProxy answers with 408: no node has seen the request.
#[tokio::test(flavor = "multi_thread")]
async fn a_body_that_never_comes_ends_with_408() {
    let node = FakeNode::start().await;
    let proxy = TestHaproxy::start(&[&node], |_| {}).await;
    let before = node.served.load(Ordering::Relaxed);
    let mut stream = connect(STRANGERS[0], proxy.address).await.unwrap();
    stream.write_all(&half_requests()[0]).await.unwrap();
    let mut answer = String::new();
    stream.read_to_string(&mut answer).await.unwrap();
    assert!(answer.starts_with("HTTP/1.1 408 "), "{answer}");
    assert!(answer.contains("x-content-type-options: nosniff"), "{answer}");
    assert_eq!(node.served.load(Ordering::Relaxed), before);
}
