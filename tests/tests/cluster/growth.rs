//! A cluster grows during a sale: a new region, and a new node for a region whose first node then
//! fails.

use crate::support::{
    buyers, concert_definition, hold, run_ops, run_ops_json, run_ops_text, start_buyers,
    start_cluster, verify_books, wait_for_next_report, wait_until_settled, wait_until_stocked,
};
use harness::TestClusterSpec;
use std::time::Duration;

#[tokio::test(flavor = "multi_thread")]
async fn a_region_and_a_node_are_added_while_the_others_sell() {
    let spec = TestClusterSpec { regions: vec!["east", "west"], ..TestClusterSpec::default() };
    let test_cluster = &mut start_cluster(spec).await;
    test_cluster.add_keys_of("south").await.unwrap();
    test_cluster.create_concert("grown", concert_definition(600)).await.unwrap();
    wait_until_stocked(test_cluster, "grown").await;
    let running_sale = start_buyers(test_cluster, &buyers("grown", 300, Duration::from_secs(12)));

    let reserved = run_ops(test_cluster, &["region", "add", "pool"]).await;
    assert!(!reserved.status.success(), "`pool` is no valid name of a region");
    assert_eq!(run_ops_json(test_cluster, &["region", "add", "south"]).await["changed"], true);
    assert_eq!(run_ops_json(test_cluster, &["region", "add", "south"]).await["changed"], false);
    let listed = run_ops_text(test_cluster, &["region", "list"]).await;
    assert!(listed.contains("south") && listed.contains("none yet"), "{listed}");
    test_cluster.add_region("south").await.unwrap();
    test_cluster.wait_until_ready().await.unwrap();
    wait_until_stocked(test_cluster, "grown").await;
    hold(test_cluster, 2, "grown", "A", 2).await;

    // Two nodes in region east. The one that talks to the arbiters is killed.
    let mut second = test_cluster.add_second_node(0).unwrap();
    second.wait_until_ready(test_cluster.http()).await.unwrap();
    let done = running_sale.await.unwrap();
    test_cluster.regions[0].node.kill();
    std::mem::swap(&mut test_cluster.regions[0].node, &mut second);
    hold(test_cluster, 0, "grown", "A", 1).await;
    wait_for_next_report(test_cluster, "grown", "east").await;
    let east = run_ops_json(test_cluster, &["region", "list"]).await["regions"][0].clone();
    assert_eq!((&east["region"], &east["silent"]), (&"east".into(), &false.into()), "{east}");
    wait_until_settled(test_cluster, &done).await;
    verify_books(test_cluster).await;
}
