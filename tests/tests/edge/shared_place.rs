//! A place outgrows one region: two regions at the same coordinates share its buyers and one
//! concert, each with its own PostgreSQL and Redis.

use harness::cluster::edge_config::EdgeRegion;
use harness::cluster::home::ClusterHome;
use harness::cluster::secrets::SecretFiles;
use harness::local::own_addresses;
use harness::{TestCluster, TestClusterSpec, TestEdge, TestEdgeSpec, dns};
use hickory_proto::rr::RecordType;
use lab::test_sale::TestSale as _;
use serde_json::json;
use std::net::Ipv4Addr;
use tests::buyer::{Buyer, reservation};
use tests::{wait_until, wait_until_stocked};
use uuid::Uuid;

use super::edge_setup::{CHECK_EVERY, ZONE};

const FRANKFURT: [f64; 2] = [50.1, 8.7];
/// Client networks in Germany.
const NETWORKS: u8 = 200;
/// The first networks each send one buyer, and there is one ticket for each of them.
const BUYERS: u8 = 30;

/// Asks for a host of one of the networks. Returns the index of the region.
async fn region_for(edge: &TestEdge, network: u8, host: u8) -> usize {
    let client = (Ipv4Addr::new(84, 128, network, host).into(), 32);
    let answer = dns::addresses(edge.edge.dns, ZONE, RecordType::A, Some(client)).await.unwrap();
    own_addresses().iter().position(|address| answer.addresses == [*address]).unwrap()
}

async fn start_edge(cluster: &TestCluster, name: &str) -> TestEdge {
    let regions = cluster.regions.iter().zip(own_addresses()).map(|(region, address)| EdgeRegion {
        name: region.region.to_string(),
        addresses: vec![address.into()],
        position: FRANKFURT,
        public: region.node.public,
        admin: region.node.admin,
    });
    let home = ClusterHome::new(Some(cluster.write_cluster_file().unwrap().to_owned())).unwrap();
    let names = cluster.regions.iter().map(|region| &region.region);
    let spec = TestEdgeSpec {
        name,
        zone: ZONE,
        regions: &regions.collect::<Vec<_>>(),
        secrets: &SecretFiles::ensure(&home, names).unwrap(),
        check_every_ms: CHECK_EVERY.as_millis() as u64,
        extra_config: "",
    };
    TestEdge::start(&spec).await.unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_regions_at_one_place_share_its_buyers_and_a_network_keeps_its_region() {
    let spec = TestClusterSpec { regions: vec!["east", "west"], arbiters: 1, ..Default::default() };
    let mut cluster = TestCluster::start(spec).await.unwrap();
    let tier = json!({"tier": "A", "price": {"amount": 4500, "currency": "EUR"}, "total": BUYERS});
    cluster.create_concert("shared", json!({"tiers": [tier]})).await.unwrap();
    wait_until_stocked(&cluster, "shared").await;
    let edges = [start_edge(&cluster, "edge-1").await, start_edge(&cluster, "edge-2").await];

    let mut chosen = Vec::new();
    wait_until("both edges give all hosts of a network the same region", async || {
        chosen.clear();
        for network in 0..NETWORKS {
            let region = region_for(&edges[0], network, 1).await;
            if region != region_for(&edges[1], network, 200).await {
                return false;
            }
            chosen.push(region);
        }
        (70..=130).contains(&chosen.iter().filter(|region| **region == 0).count())
    })
    .await;

    let buyers = chosen[..usize::from(BUYERS)].iter().map(async |at| {
        let buyer = Buyer::at(cluster.regions[*at].node.public).await;
        let joined = buyer.ask_for("shared", "A", Uuid::new_v4(), 1).await;
        let held = buyer.until(&reservation(&joined), &["held"]).await;
        assert_eq!(held["region"], cluster.regions[*at].region.as_str());
    });
    futures::future::join_all(buyers).await;
    let verdict = cluster.verify().await.unwrap();
    assert!(verdict.ok, "{:#?}", verdict.problems);

    cluster.regions[0].node.kill();
    let moved = chosen.iter().position(|region| *region == 0).unwrap() as u8;
    wait_until("the other region gets the buyers", async || {
        region_for(&edges[0], moved, 1).await == 1
    })
    .await;
}
