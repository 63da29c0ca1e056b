//! HAProxy behind a CDN or load balancer, with a limit of three sessions per client.

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpSocket;

use crate::common::haproxy::{FakeNode, TestHaproxy, client_at};

const TRUSTED: [u8; 4] = [127, 77, 0, 1];
const UNTRUSTED: [u8; 4] = [127, 66, 0, 1];
const FIVE_BUYERS: [u8; 5] = [1, 2, 3, 4, 5];
const ONE_CLIENT: [u16; 5] = [200, 200, 200, 429, 429];

async fn start(node: &FakeNode, header: Option<&str>, proxy_protocol: bool) -> TestHaproxy {
    TestHaproxy::start(&[node], |config| {
        config.client_sessions_per_10min = 3;
        config.trusted_proxies = vec!["127.77.0.0/24".parse().unwrap()];
        config.client_address_header = header.map(str::to_owned);
        config.proxy_protocol = proxy_protocol;
    })
    .await
}

/// Statuses of the buyers' requests for a session, over one connection.
async fn by_header(proxy: &TestHaproxy, from: [u8; 4], header: &str, buyers: [u8; 5]) -> Vec<u16> {
    let (client, mut statuses) = (client_at(from.into()), Vec::new());
    for buyer in buyers {
        let request = client.post(format!("{}/v1/session", proxy.url));
        let answer = request.header(header, format!("192.0.2.{buyer}")).send().await.unwrap();
        statuses.push(answer.status().as_u16());
        answer.bytes().await.unwrap();
    }
    statuses
}

/// Like [`by_header`], with a connection for each buyer. Status 0 stands for no answer.
async fn by_protocol(proxy: &TestHaproxy, from: [u8; 4], buyers: [u8; 5]) -> Vec<u16> {
    let mut statuses = Vec::new();
    for buyer in buyers {
        let socket = TcpSocket::new_v4().unwrap();
        socket.bind((from, 0).into()).unwrap();
        let mut stream = socket.connect(proxy.address).await.unwrap();
        let request = format!(
            "PROXY TCP4 192.0.2.{buyer} 127.0.0.1 4000 80\r\n\
             POST /v1/session HTTP/1.1\r\nhost: sale\r\nconnection: close\r\n\r\n"
        );
        stream.write_all(request.as_bytes()).await.unwrap();
        let mut answer = String::new();
        let _ = stream.read_to_string(&mut answer).await;
        statuses.push(answer.split(' ').nth(1).map_or(0, |status| status.parse().unwrap()));
    }
    statuses
}

#[tokio::test(flavor = "multi_thread")]
async fn five_buyers_in_a_header_count_as_five_only_behind_a_trusted_proxy() {
    let (node, header) = (FakeNode::start().await, "CF-Connecting-IP");
    let proxy = start(&node, Some(header), false).await;
    assert_eq!(by_header(&proxy, TRUSTED, header, FIVE_BUYERS).await, [200; 5]);
    assert_eq!(by_header(&proxy, TRUSTED, header, [9; 5]).await, ONE_CLIENT);
    assert_eq!(by_header(&proxy, UNTRUSTED, header, FIVE_BUYERS).await, ONE_CLIENT);
    assert_eq!(by_header(&proxy, TRUSTED, "x-forwarded-for", FIVE_BUYERS).await, ONE_CLIENT);
}

#[tokio::test(flavor = "multi_thread")]
async fn five_buyers_by_proxy_protocol_count_as_five_only_behind_a_trusted_proxy() {
    let node = FakeNode::start().await;
    let proxy = start(&node, None, true).await;
    assert_eq!(by_protocol(&proxy, TRUSTED, FIVE_BUYERS).await, [200; 5]);
    assert_eq!(by_protocol(&proxy, TRUSTED, [9; 5]).await, ONE_CLIENT);
    assert!(!by_protocol(&proxy, UNTRUSTED, FIVE_BUYERS).await.contains(&200));
    assert_eq!(by_header(&proxy, UNTRUSTED, "x-forwarded-for", FIVE_BUYERS).await, ONE_CLIENT);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_gets_only_an_address_that_a_trusted_proxy_wrote() {
    let node = FakeNode::start().await;
    let proxy = start(&node, None, false).await;
    for (from, forwarded, expected) in [
        (TRUSTED, "2001:db8::1", "2001:db8::1"),
        (TRUSTED, "192.0.2.1, 192.0.2.2", "192.0.2.2"),
        (TRUSTED, "192.0.2.1, 127.77.0.2", "192.0.2.1"),
        (TRUSTED, "192.0.2.1, unknown", "127.77.0.1"),
        (TRUSTED, "\"192.0.2.1, 192.0.2.2", "192.0.2.2"),
        (UNTRUSTED, "192.0.2.1, 127.77.0.2", "127.66.0.1"),
    ] {
        let request = client_at(from.into()).get(format!("{}/client", proxy.url));
        let answer = request.header("x-forwarded-for", forwarded).send().await.unwrap();
        assert_eq!(answer.text().await.unwrap(), expected, "{forwarded}");
    }
}
