//! More concerts and pools than fit into one message: a region catches up in pages, idle ones cost
//! nothing, and tickets still move, also after an election and after a new registration.

use crate::support::{concert_definition, hold, read_counter, start_cluster};
use arbiter_api::limits::{CONCERTS_PER_PAGE_MAX, IMPORT_CONCERTS_MAX, POOLS_PER_PAGE_MAX};
use harness::{StateWait, TestCluster, TestClusterSpec};
use operator::verify_command::audit_cluster;
use quota_protocol::limits::POOLS_PER_MESSAGE_MAX;
use region_api::ConcertName;
use serde_json::{Value, json};
use std::ops::Range;
use std::time::{Duration, Instant};

const TIERS: usize = 64;
const CONCERTS: usize = POOLS_PER_MESSAGE_MAX / TIERS + 1;

/// Waits until a query in a region gives `true`.
async fn wait_for_sql(test_cluster: &TestCluster, at: usize, query: &str) {
    let sql = test_cluster.sql(at).await.unwrap();
    let wait = StateWait::seconds(240).every_ms(250);
    while !sql.query_one(query, &[]).await.unwrap().get::<_, bool>(0) {
        assert!(wait.pause().await, "region {at}: {query}");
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

/// Checks that region east has received at least so many concerts and pools, and no large answer.
fn assert_caught_up_in_pages(test_cluster: &TestCluster, concerts: usize, pools: usize) {
    let log = std::fs::read_to_string(test_cluster.regions[0].node.log()).unwrap();
    let pages = log.lines().filter(|line| line.contains("quota.page_received"));
    let pages: Vec<Value> = pages.map(|line| serde_json::from_str(line).unwrap()).collect();
    // An answer has a page of changed pools, and the pools of a page of concerts.
    let limits =
        [("concerts", concerts, CONCERTS_PER_PAGE_MAX), ("pools", pools, 2 * POOLS_PER_PAGE_MAX)];
    for (field, all, page_max) in limits {
        let sizes = pages.iter().map(|page| page["fields"][field].as_u64().unwrap() as usize);
        let sizes: Vec<usize> = sizes.collect();
        assert!(sizes.iter().sum::<usize>() >= all, "{field}: {sizes:?}");
        assert!(sizes.iter().all(|size| *size <= page_max), "{field}: {sizes:?}");
    }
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
    let test_cluster = &start_cluster(spec).await;
    define(test_cluster, "announced", 3, "2099-01-01T00:00:00Z").await;
    test_cluster.cut_region(0);
    for number in 0..CONCERTS {
        define(test_cluster, &format!("c{number}"), TIERS, "2020-01-01T00:00:00Z").await;
    }
    let all_granted =
        format!("SELECT count(*) = {} FROM quota WHERE granted = 40", CONCERTS * TIERS);
    wait_for_sql(test_cluster, 1, &all_granted).await;
    test_cluster.partition_proxy.heal();
    let all_stock = format!("SELECT count(*) = {} FROM global_stock", CONCERTS * TIERS);
    wait_for_sql(test_cluster, 0, &all_stock).await;
    assert_caught_up_in_pages(test_cluster, CONCERTS, CONCERTS * TIERS);
    tickets_move_east(test_cluster, "c99").await;

    let announced = test_cluster.quota("announced").await.unwrap();
    assert!(announced.tiers.iter().map(|tier| tier.pool.get()).eq([40; 3]), "{announced:?}");
    let without_stock = "SELECT count(tier) = 0 FROM concert
                         LEFT JOIN global_stock USING (concert_id)
                         WHERE concert = 'announced' GROUP BY concert";
    wait_for_sql(test_cluster, 0, without_stock).await;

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

/// Creates or changes concerts with three tiers. The first 20 are on sale.
async fn import(test_cluster: &TestCluster, numbers: Range<usize>, title: &str) {
    let price = json!({"amount": 1000, "currency": "EUR"});
    let tiers = ["A", "B", "C"].map(|tier| json!({"tier": tier, "price": price, "total": 40}));
    let definition = |number: usize| {
        let opens_at = format!("{}-01-01T00:00:00Z", if number < 20 { 2020 } else { 2099 });
        json!({"concert": format!("c{number}"), "title": title, "sale_opens_at": opens_at,
               "shards": 1, "tiers": tiers})
    };
    let operator = test_cluster.operator().unwrap();
    for concerts in numbers.map(definition).collect::<Vec<_>>().chunks(IMPORT_CONCERTS_MAX) {
        operator.post::<Value>("/v1/concerts", &json!({"concerts": concerts})).await.unwrap();
    }
}

/// Transactions, rows read, and reports to the arbiters of region east in four seconds.
async fn idle_work(test_cluster: &TestCluster) -> [i64; 3] {
    let select = "SELECT (SELECT xact_commit + xact_rollback FROM pg_stat_database
                          WHERE datname = current_database()),
                         (SELECT sum(seq_tup_read)::bigint FROM pg_stat_user_tables)
                         + (SELECT sum(idx_tup_read)::bigint FROM pg_stat_user_indexes)";
    let (sql, node) = (test_cluster.sql(0).await.unwrap(), &test_cluster.regions[0].node);
    let so_far = async || -> [i64; 3] {
        let row = sql.query_one(select, &[]).await.unwrap();
        let reports = read_counter(test_cluster, 0, node, "boxoffice_quota_syncs_total").await;
        [row.get(0), row.get(1), reports]
    };
    let before = so_far().await;
    for _ in 0..4 {
        // An empty commit keeps the background tasks from resting, which would hide their cost.
        sql.batch_execute("SELECT pg_current_xact_id()").await.unwrap();
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
    let after = so_far().await;
    std::array::from_fn(|n| after[n] - before[n])
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_region_catches_up_with_five_thousand_concerts_which_then_cost_nothing() {
    let spec = TestClusterSpec { regions: vec!["east"], arbiters: 1, ..TestClusterSpec::default() };
    let test_cluster = &start_cluster(spec).await;
    let (early, all) = (CONCERTS_PER_PAGE_MAX + 20, 5_000);
    import(test_cluster, 0..early, "Early").await;
    wait_for_sql(test_cluster, 0, &format!("SELECT count(*) = {early} FROM concert")).await;
    wait_for_sql(test_cluster, 0, "SELECT count(*) = 20 FROM concert WHERE has_queue").await;
    // PostgreSQL reports its statistics with a delay.
    tokio::time::sleep(Duration::from_secs(2)).await;
    let few = idle_work(test_cluster).await;

    test_cluster.cut_region(0);
    import(test_cluster, 0..all, "Late").await;
    let late = |count| format!("SELECT count(*) = {count} FROM concert WHERE title = 'Late'");
    wait_for_sql(test_cluster, 0, &late(0)).await;
    test_cluster.partition_proxy.heal();
    wait_for_sql(test_cluster, 0, &late(all)).await;
    assert_caught_up_in_pages(test_cluster, early + all, 3 * 20);

    let begun = Instant::now();
    loop {
        let many = idle_work(test_cluster).await;
        println!("transactions, rows, reports in 4 s: {few:?} with {early}, {many:?} with {all}");
        // One walk through all concerts would exceed each of these.
        let is_similar =
            many.iter().zip(few).zip([100, 2_000, 4]).all(|((m, f), more)| *m < f * 3 / 2 + more);
        if is_similar && many[2] > 0 {
            break;
        }
        assert!(begun.elapsed() < Duration::from_secs(40), "{many:?} instead of {few:?}");
    }
}
