//! Test of a region whose queue is a Redis Cluster of three nodes, while a slot moves.

use harness::TestRegionSpec;
use harness::local::redis_cluster::{RedisCluster, ask};
use serde_json::json;
use std::time::Duration;
use tests::crowd::verify_books;
use tests::watch_until;

use super::fixtures::*;
use super::repeated_requests::crowd;
use crate::sale::support::start_crowd;
use tests::unpaid_holds::{LONG_HOLD_MS, finish_crowd};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_region_on_a_redis_cluster_sells_while_a_slot_moves() {
    let mut test_region = harness::TestRegion::start(TestRegionSpec::default()).await.unwrap();
    let mut cluster = test_region.restart_on_redis_cluster(3).await.unwrap();
    test_region
        .create_concert("demo", definition(300, json!({ "hold_ms": LONG_HOLD_MS })))
        .await
        .unwrap();
    let options = crowd(250, 0.2);
    let buyers = start_crowd(&test_region, options.clone()).await;
    let sql = test_region.sql().await.unwrap();
    let concert: i32 = sql.query_one("SELECT concert_id FROM concert", &[]).await.unwrap().get(0);
    let slot = cluster.slot_of(&format!("bq{{{concert}.0}}q")).await.unwrap();
    let from = RedisCluster::first_holder(slot);
    // Until its first join, a shard has only the key of its state.
    let (holder, slot_text) = (&mut cluster.connections[from], slot.to_string());
    watch_until("a buyer has joined the shard", async || {
        let keys: usize = ask(holder, &["CLUSTER", "COUNTKEYSINSLOT", &slot_text]).await.unwrap();
        keys >= 2
    })
    .await;
    let moved =
        cluster.move_slot(slot, from, (from + 1) % 3, Duration::from_millis(150)).await.unwrap();
    assert!(moved.keys >= 2, "{moved:?}");
    let report = finish_crowd(&test_region, &options, buyers).await.unwrap().report(250, true);
    assert_eq!(report.errors, 0, "{report:?}");
    assert!(report.sold > 50, "{report:?}");
    let mut spread = 0;
    for connection in &mut cluster.connections {
        let keys: usize = ask(connection, &["DBSIZE"]).await.unwrap();
        spread += usize::from(keys > 0);
    }
    assert!(spread >= 2, "the shards lie on several nodes");
    verify_books(&test_region).await;
    assert_healthy(&mut test_region).await;
}
