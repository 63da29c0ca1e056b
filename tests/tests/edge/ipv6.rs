//! A region with an IPv6 address: the edge answers with it, and it leads to the region.

use harness::dns;
use harness::{TestEdge, TestEdgeSpec, TestRegion, TestRegionSpec};
use hickory_proto::rr::RecordType;
use serde_json::json;
use std::net::{IpAddr, Ipv6Addr, SocketAddr};
use tests::buyer::Buyer;
use tokio::net::{TcpListener, TcpStream};
use uuid::Uuid;

use super::edge_setup::{ZONE, edge_region};

/// Forwards connections from `::1`, the only IPv6 address of loopback, to the region's node.
async fn forward_from_ipv6(to: SocketAddr) -> SocketAddr {
    let listener = TcpListener::bind((Ipv6Addr::LOCALHOST, 0)).await.unwrap();
    let entrance = listener.local_addr().unwrap();
    tokio::spawn(async move {
        while let Ok((mut from, _)) = listener.accept().await {
            tokio::spawn(async move {
                let mut to = TcpStream::connect(to).await.unwrap();
                tokio::io::copy_bidirectional(&mut from, &mut to).await
            });
        }
    });
    entrance
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_region_is_reachable_at_the_ipv6_address_in_the_edge_s_answer() {
    let test_region = TestRegion::start(TestRegionSpec::default()).await.unwrap();
    let tier = json!({"tier": "A", "price": {"amount": 4500, "currency": "EUR"}, "total": 10});
    test_region.create_concert("demo", json!({"tiers": [tier]})).await.unwrap();
    let entrance = forward_from_ipv6(test_region.public()).await;
    let mut region = edge_region(&test_region, [50.1, 8.7]);
    region.addresses.push(entrance.ip());
    let (name, regions, secrets) = ("edge-1", [region], test_region.secrets());
    let spec = TestEdgeSpec {
        name,
        zone: ZONE,
        regions: &regions,
        secrets,
        check_every_ms: 100,
        extra_config: "",
    };
    let edge = TestEdge::start(&spec).await.unwrap();
    let ask = async |kind| {
        let client: (IpAddr, u8) = ("2a00:1450:4001::".parse().unwrap(), 48);
        dns::addresses(edge.edge.dns, ZONE, kind, Some(client)).await.unwrap()
    };
    let answer = ask(RecordType::AAAA).await;
    assert_eq!(answer.addresses, [IpAddr::from(Ipv6Addr::LOCALHOST)]);
    assert!(answer.scope.is_some() && answer.ttl_s >= 2, "{answer:?}");
    assert_eq!(
        ask(RecordType::A).await.addresses,
        [test_region.public().ip()],
        "A queries get the IPv4 address"
    );
    let buyer = Buyer::at(SocketAddr::new(answer.addresses[0], entrance.port())).await;
    assert_eq!(buyer.ask(Uuid::new_v4(), 1).await.json()["region"], "east");
}
