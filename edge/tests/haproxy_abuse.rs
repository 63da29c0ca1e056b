//! HAProxy's own queues and tables under abuse. The cases that a node with TLS must pass too are in
//! `tests/tests/edge/abuse.rs` of the workspace.

use std::io::{Read, Write};
use std::net::{IpAddr, SocketAddr};
use std::os::unix::net::UnixStream;
use std::sync::atomic::Ordering;

use crate::common::haproxy::{FakeNode, TestHaproxy, client_at, is_version_2_6, region};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpSocket, TcpStream};
use tokio::task::JoinSet;

/// An attacker's address.
const STRANGER: [u8; 4] = [127, 66, 0, 1];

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
async fn requests_forwarded_by_other_regions_do_not_count_as_one_client() {
    let (node, west) = (FakeNode::start().await, region("west", "'127.77.0.1'", &[]));
    let change = |config: &mut edge::haproxy::HaproxyConfig| {
        config.client_requests_per_10s = 50;
        config.peer_networks = vec!["127.77.1.0/24".parse().unwrap()];
    };
    let proxy = TestHaproxy::start_with(&[&node], "", &[west], change, []).await;
    let url = format!("{}/v1/reservations/r", proxy.url);
    for peer in [[127, 77, 0, 1], [127, 77, 1, 9]] {
        assert_eq!(
            answered(&client_at(peer.into()), reqwest::Method::GET, url.clone(), 200).await,
            200
        );
    }
    let stranger = answered(&client_at(STRANGER.into()), reqwest::Method::GET, url, 200).await;
    assert!((40..=55).contains(&stranger), "{stranger}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_household_is_one_client_over_ipv6() {
    let node = FakeNode::start().await;
    // All tests share the one loopback address of IPv6.
    let port = local::servers::free_port(std::net::Ipv4Addr::LOCALHOST).unwrap();
    let proxy = TestHaproxy::start_with(&[&node], "'::1'", &[], |it| it.port = port, []).await;
    let url = format!("http://[::1]:{}/", proxy.address.port());
    assert_eq!(proxy.client.get(url).send().await.unwrap().status().as_u16(), 200);
    for name in ["clients", "sites"] {
        let shown = command(&proxy, &format!("show table {name}"));
        // The mask of HAProxy 3.0 takes `::1` for the IPv4-compatible form of 0.0.0.1.
        let is_masked =
            shown.contains("key=:: ") || !is_version_2_6() && shown.contains("key=::ffff:0.0.0.1 ");
        assert!(is_masked && !shown.contains("key=::1 "), "counted by network: {shown}");
    }
}

/// Only HAProxy answers with 408: no node has seen the request.
#[tokio::test(flavor = "multi_thread")]
async fn a_body_that_never_comes_ends_with_408() {
    let node = FakeNode::start().await;
    let proxy = TestHaproxy::start(&[&node], |_| {}).await;
    let before = node.served.load(Ordering::Relaxed);
    let mut stream = connect(STRANGER, proxy.address).await.unwrap();
    let half = b"POST /v1/session HTTP/1.1\r\nhost: sale\r\ncontent-length: 100\r\n\r\n{";
    stream.write_all(half).await.unwrap();
    let mut answer = String::new();
    stream.read_to_string(&mut answer).await.unwrap();
    assert!(answer.starts_with("HTTP/1.1 408 "), "{answer}");
    assert!(answer.contains("x-content-type-options: nosniff"), "{answer}");
    assert_eq!(node.served.load(Ordering::Relaxed), before);
}
