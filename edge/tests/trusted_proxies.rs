//! The client's address that HAProxy gives to a node, behind a CDN or load balancer.

use crate::common::haproxy::{FakeNode, TestHaproxy, client_at};

const TRUSTED: [u8; 4] = [127, 77, 0, 1];
const UNTRUSTED: [u8; 4] = [127, 66, 0, 1];

#[tokio::test(flavor = "multi_thread")]
async fn a_node_gets_only_an_address_that_a_trusted_proxy_wrote() {
    let node = FakeNode::start().await;
    let proxy = TestHaproxy::start(&[&node], |config| {
        config.trusted_proxies = vec!["127.77.0.0/24".parse().unwrap()];
    })
    .await;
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
