//! More pools than fit into one message: tickets still move, also after an election and after a new
//! registration.

use crate::support::{concert_definition, hold, start_cluster};
use harness::{TestCluster, TestClusterSpec};
use ops::verify::command::audit_cluster;
use quota_protocol::limits::POOLS_PER_MESSAGE_MAX;
use region_api::ConcertName;
use serde_json::{Value, json};
use std::time::{Duration, Instant};

const TIERS: usize = 64;
const CONCERTS: usize = POOLS_PER_MESSAGE_MAX / TIERS + 1;

/// Waits until a query in a region gives `true`.
async fn wait_for_sql(test_cluster: &TestCluster, at: usize, query: &str) {
    let sql = test_cluster.sql(at).await.unwrap();
    let end = Instant::now() + Duration::from_secs(240);
    while !sql.query_one(query, &[]).await.unwrap().get::<_, bool>(0) {
        assert!(Instant::now() < end, "region {at}: {query}");
        tokio::time::sleep(Duration::from_millis(250)).await;
    }
}

/// Defines a concert whose tickets all go to region west.
async fn define(test_cluster: &TestCluster, concert: &str, tiers: usize, opens_at: &str) {
    let price = json!({"amount": 1000, "currency": "EUR"});
    let tier = |number| json!({"tier": format!("T{number}"), "price": price, "total": 40});
    let mut definition = concert_definition(0);
    definition["title"] = json!(concert);
    definition["sale_opens_at"] = json!(opens_at);
    definition["shards"] = json!(1);
    definition["hold_ms"] = json!(3_600_000);
    definition["tiers"] = (0..tiers).map(tier).collect();
    definition["weights"] = json!({"east": 0, "west": 1});
    let path = format!("/v1/concerts/{concert}");
    test_cluster.operator().unwrap().put::<Value>(&path, &definition).await.unwrap();
}

/// A buyer in region east gets tickets that west has to return first.
async fn tickets_move_east(test_cluster: &TestCluster, concert: &str) {
    let before = test_cluster.quota(concert).await.unwrap();
    assert!(before.tiers[5].pool.is_zero(), "{:?}", before.tiers[5]);
    hold(test_cluster, 0, concert, "T5", 2).await;
    let after = test_cluster.quota(concert).await.unwrap();
    let west = &after.tiers[5].regions[&"west".parse().unwrap()];
    assert!(west.returned.get() >= 2, "{west:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn tickets_move_among_more_than_ten_thousand_pools() {
    let spec = TestClusterSpec { regions: vec!["east", "west"], ..TestClusterSpec::default() };
    let exclusive = start_cluster(spec).await;
    let test_cluster = &exclusive.test_cluster;
    define(test_cluster, "announced", 3, "2099-01-01T00:00:00Z").await;
    for number in 0..CONCERTS {
        define(test_cluster, &format!("c{number}"), TIERS, "2020-01-01T00:00:00Z").await;
    }
    let all_granted =
        format!("SELECT count(*) = {} FROM quota WHERE granted = 40", CONCERTS * TIERS);
    wait_for_sql(test_cluster, 1, &all_granted).await;
    test_cluster.wait_until_shown("c99").await.unwrap();
    tickets_move_east(test_cluster, "c99").await;

    let announced = test_cluster.quota("announced").await.unwrap();
    assert!(announced.tiers.iter().map(|tier| tier.pool.get()).eq([40; 3]), "{announced:?}");
    let stock = "SELECT sum(unsold_at_most) = 120 FROM global_stock JOIN concert USING (concert_id)
                 WHERE concert = 'announced'";
    wait_for_sql(test_cluster, 0, stock).await;

    let leader = test_cluster.leader().await.unwrap();
    let operator = test_cluster.operator().unwrap();
    while test_cluster.leader().await.unwrap() == leader {
        drop(operator.post::<Value>("/v1/cluster/transfer", &json!({})).await);
    }
    tickets_move_east(test_cluster, "c98").await;

    // As after a promotion: west registers again, with all its rows.
    let west = test_cluster.sql_superuser(1).await.unwrap();
    west.batch_execute("UPDATE region SET copy_id = gen_random_uuid()").await.unwrap();
    let registered = "SELECT registered_identity = database_identity() FROM region";
    wait_for_sql(test_cluster, 1, registered).await;
    tickets_move_east(test_cluster, "c97").await;
    let (servers, concert) = (test_cluster.cluster_file(), ConcertName::new("c97").unwrap());
    let verdict = audit_cluster(&servers, Some(concert), Vec::new()).await.unwrap();
    assert!(verdict.ok && verdict.looked_at.log_entries > 0, "{:#?}", verdict.problems);
}
