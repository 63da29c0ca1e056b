//! Tests of a region with thousands of concerts: idle ones cost nothing, all can be found, and
//! active ones do not disturb each other.

use futures::future::join_all;
use harness::{TestRegion, TestRegionSpec};
use serde_json::{Value, json};
use std::time::{Duration, Instant};
use tests::buyer::{Buyer, reservation};
use tests::raw_http::{self, RawAnswer};
use tests::region::{MARKS_KEY, marked_concerts};
use tests::wait_until;
use uuid::Uuid;

use super::fixtures::*;

const SHARDS: i64 = 2;

/// Adds the concerts `PREFIX-1` and so on, with three tiers. The times of the sale are in SQL.
async fn add_concerts(test_region: &TestRegion, prefix: &str, count: u32, sale_times: &str) {
    let insert = format!(
        "WITH c AS (
             INSERT INTO concert (concert, title, venue, sale_opens_at, sale_closes_at, hold_ms,
                 max_per_order, max_per_person, shards)
             SELECT '{prefix}-' || n, 'Évening {prefix} (' || n || ')', 'Tidal Hall', {sale_times},
                 600000, 4, 4, {SHARDS}
             FROM generate_series(1, {count}) n RETURNING concert_id
         ), locks AS (
             INSERT INTO concert_lock (concert_id) SELECT concert_id FROM c
         ), t AS (
             INSERT INTO tier (concert_id, tier, name, title, price_amount, price_currency)
             SELECT concert_id, n, chr(65 + n), 'Seats', 1000, 'EUR' FROM c, generate_series(0, 2) n
             RETURNING concert_id, tier
         )
         INSERT INTO quota (concert_id, tier, granted) SELECT concert_id, tier, 100 FROM t"
    );
    execute(test_region, &insert).await;
}

/// Gives 1,000 concerts a waiting list whose entry does not fit. Rounds find that out for the open
/// sales; for all, they would take too long.
const IDLE_LISTS: &str = "
    UPDATE concert SET settings = jsonb_build_object('waiting_list_hold_ms', 60000)
    WHERE concert_id IN (
        SELECT concert_id FROM concert WHERE closed_at IS NULL ORDER BY concert_id LIMIT 1000);
    SET CONSTRAINTS ALL IMMEDIATE;
    INSERT INTO list_entry (concert_id, user_hash, quantity, any_quantity, tiers, name, email,
        language, place_ms, state)
    SELECT concert_id, gen_random_uuid(), 101, false, '{0}', '', 'a@example.org', 'en', 1, 'waiting'
    FROM concert WHERE settings ? 'waiting_list_hold_ms';
    DELETE FROM list_due WHERE concert_id IN (SELECT concert_id FROM concert WHERE NOT has_queue)";

async fn execute(test_region: &TestRegion, sql: &str) {
    test_region.sql().await.unwrap().batch_execute(sql).await.unwrap();
}

async fn wait_for_number(test_region: &TestRegion, query: &str, wanted: i64) {
    let sql = test_region.sql().await.unwrap();
    let number = async || sql.query_one(query, &[]).await.unwrap().get::<_, i64>(0);
    wait_until(&format!("{query} is {wanted}"), async || {
        tokio::time::sleep(Duration::from_millis(100)).await;
        number().await == wanted
    })
    .await;
}

async fn get(test_region: &TestRegion, path: &str) -> RawAnswer {
    raw_http::ask(test_region.public(), "GET", path, &[], b"").await
}

/// Transactions and rows read in PostgreSQL, and commands in Redis, since the servers started.
async fn work_so_far(test_region: &TestRegion) -> [i64; 3] {
    let select = "SELECT (SELECT xact_commit + xact_rollback FROM pg_stat_database
                          WHERE datname = current_database()),
                         (SELECT sum(seq_tup_read)::bigint FROM pg_stat_user_tables)
                         + (SELECT sum(idx_tup_read)::bigint FROM pg_stat_user_indexes)";
    let row = test_region.sql().await.unwrap().query_one(select, &[]).await.unwrap();
    let mut redis = test_region.redis.connect().await.unwrap();
    let info: redis::InfoDict = redis::cmd("INFO").query_async(&mut redis).await.unwrap();
    [row.get(0), row.get(1), info.get("total_commands_processed").unwrap()]
}

/// The work of five seconds in which only an edge asks for the status. Empty commits keep the
/// background tasks from resting, which would hide their cost.
async fn idle_work(test_region: &TestRegion) -> [i64; 3] {
    let sql = test_region.sql().await.unwrap();
    let before = work_so_far(test_region).await;
    for _ in 0..5 {
        sql.batch_execute("SELECT pg_current_xact_id()").await.unwrap();
        test_region.status().await.unwrap();
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
    let after = work_so_far(test_region).await;
    std::array::from_fn(|n| after[n] - before[n])
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn five_thousand_idle_concerts_cost_no_more_than_a_few() {
    let mut test_region = TestRegion::start(TestRegionSpec::default()).await.unwrap();
    let queues = "SELECT count(*) FROM concert WHERE has_queue";
    add_concerts(&test_region, "first", 20, "now(), NULL::timestamptz").await;
    wait_for_number(&test_region, queues, 20).await;
    // PostgreSQL reports its statistics with a delay.
    tokio::time::sleep(Duration::from_secs(2)).await;
    let few = idle_work(&test_region).await;

    add_concerts(&test_region, "past", 2_450, "now() - interval '9 days', now()").await;
    add_concerts(&test_region, "open", 80, "now(), NULL::timestamptz").await;
    add_concerts(&test_region, "later", 2_450, "now() + interval '9 days', NULL::timestamptz")
        .await;
    wait_for_number(&test_region, queues, 100).await;
    wait_for_number(&test_region, "SELECT count(closed_at) FROM concert", 2_450).await;
    execute(&test_region, IDLE_LISTS).await;
    wait_for_number(&test_region, "SELECT count(*) FROM list_due", 0).await;
    execute(&test_region, "ANALYZE").await;
    let begun = Instant::now();
    loop {
        let many = idle_work(&test_region).await;
        println!("transactions, rows, Redis commands in 5 s: {few:?} with 20, {many:?} with 5,000");
        // One walk through all concerts would exceed each of these.
        if many.iter().zip(few).zip([100, 2_000, 100]).all(|((m, f), more)| *m < f * 3 / 2 + more) {
            break;
        }
        assert!(begun.elapsed() < Duration::from_secs(40), "{many:?} instead of {few:?}");
    }
    let mut redis = test_region.redis.connect().await.unwrap();
    let keys: i64 = redis::cmd("DBSIZE").query_async(&mut redis).await.unwrap();
    assert_eq!(keys, 100 * SHARDS, "only concerts on sale have a queue");
    wait_until("the status sums up the concerts on sale", async || {
        let status = test_region.status().await.unwrap();
        assert!(status.concerts.len() <= 20, "{} concerts", status.concerts.len());
        (status.other_concerts.concerts, status.other_concerts.available) == (100, 30_000)
    })
    .await;
    assert_healthy(&mut test_region).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn any_concert_is_found_and_follows_changes_until_it_is_deleted() {
    let mut test_region = TestRegion::start(TestRegionSpec::default()).await.unwrap();
    assert_eq!(get(&test_region, "/v1/concerts/later-1").await.status, 404);
    add_concerts(&test_region, "later", 120, "now() + interval '9 days', NULL::timestamptz").await;
    add_concerts(&test_region, "past", 30, "now() - interval '9 days', now()").await;
    assert_eq!(get(&test_region, "/v1/concerts/later-1").await.json()["state"], "announced");

    let list = async |query: &str| {
        let (mut names, mut after) = (Vec::new(), json!(""));
        while let Some(place) = after.as_str() {
            let path = format!("/v1/concerts?limit=50&{query}&after={place}");
            let page = get(&test_region, &path).await.json();
            names.extend(page["concerts"].as_array().unwrap().iter().map(|c| c["concert"].clone()));
            after = page["next"].clone();
        }
        names
    };
    let all = list("search=tidal").await;
    assert_eq!((all.len(), &all[0], &all[30]), (150, &json!("past-1"), &json!("later-1")));
    assert_eq!(std::collections::HashSet::<&Value>::from_iter(&all).len(), 150);
    assert_eq!(list("state=closed").await.len(), 30);
    assert_eq!(list("state=open").await.len(), 0);
    assert_eq!(list("search=%20%C3%A9VENING%20later%20(7)&state=announced").await, ["later-7"]);
    assert_eq!(list("search=.*%00%5C").await.len(), 0);

    let change = "UPDATE concert SET title = 'Changed', version = version + 1 WHERE concert_id = 1";
    execute(&test_region, change).await;
    let shown = async || get(&test_region, "/v1/concerts/later-1").await;
    wait_until("the change shows", async || shown().await.json()["title"] == "Changed").await;
    let tables = ["quota", "tier", "concert_lock", "concert"];
    let delete = tables.map(|table| format!("DELETE FROM {table} WHERE concert_id = 1;")).concat();
    execute(&test_region, &delete).await;
    wait_until("the concert is gone", async || shown().await.status == 404).await;
    assert_healthy(&mut test_region).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn concerts_that_open_together_are_served_although_one_of_them_fails() {
    let test_region = TestRegion::start(TestRegionSpec::default()).await.unwrap();
    let break_first = "ALTER TABLE reservation ADD CONSTRAINT broken CHECK (concert_id <> 1)";
    execute(&test_region, break_first).await;
    add_concerts(&test_region, "night", 60, "now(), NULL::timestamptz").await;
    for _ in 0..5 {
        let buyer = &Buyer::new(&test_region).await;
        let join =
            |n| async move { buyer.ask_for(&format!("night-{n}"), "A", Uuid::new_v4(), 1).await };
        for answer in join_all((1..=60).map(join)).await {
            assert_eq!(answer.status, 202, "{}", answer.text());
        }
    }
    let held = "SELECT count(*) FROM reservation WHERE state = 'held'";
    wait_for_number(&test_region, held, 59 * 5).await;
    execute(&test_region, "ALTER TABLE reservation DROP CONSTRAINT broken").await;
    wait_for_number(&test_region, held, 60 * 5).await;
    let log = std::fs::read_to_string(test_region.nodes[0].log()).unwrap();
    assert!(log.contains("allocator.concert_failed") && !log.contains("allocator.restarting"));
}

/// Starts a region with `on_sale` concerts, and leaves a join without a mark in each of `numbers`.
async fn join_without_a_mark(on_sale: u32, numbers: &[u32]) -> (TestRegion, Buyer, Vec<RawAnswer>) {
    let nodes = vec![vec!["intake"], vec!["intake", "allocator", "recycler"]];
    let spec = TestRegionSpec { nodes, ..TestRegionSpec::default() };
    let mut test_region = TestRegion::start(spec).await.unwrap();
    add_concerts(&test_region, "night", on_sale, "now(), NULL::timestamptz").await;
    // Nodes watch the newest concerts anyway.
    add_concerts(&test_region, "later", 30, "now() + interval '9 days', NULL::timestamptz").await;
    let queues = "SELECT count(*) FROM concert WHERE has_queue";
    wait_for_number(&test_region, queues, on_sale.into()).await;
    test_region.nodes[1].stop();
    let buyer = Buyer::new(&test_region).await;
    let mut joined = Vec::new();
    for number in numbers {
        joined.push(buyer.ask_for(&format!("night-{number}"), "A", Uuid::new_v4(), 1).await);
    }
    test_region.nodes[0].kill();
    let mut redis = test_region.redis.connect().await.unwrap();
    let () = redis::cmd("DEL").arg(MARKS_KEY).query_async(&mut redis).await.unwrap();
    for node in &mut test_region.nodes {
        node.start_again(&[]).unwrap();
    }
    test_region.wait_until_ready().await.unwrap();
    (test_region, buyer, joined)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_buyer_whose_join_left_no_mark_is_served() {
    // The sweep would take most of a minute to reach the last of these.
    let (_test_region, buyer, joined) = join_without_a_mark(150, &[150]).await;
    buyer.until(&reservation(&joined[0]), &["held"]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_sweep_finds_a_buyer_without_a_mark_and_skips_a_sale_that_ended_meanwhile() {
    // The sweep's first step takes ten concerts, and its second one the others.
    let (test_region, _, _) = join_without_a_mark(15, &[1, 15]).await;
    let held =
        |id| format!("SELECT count(*) FROM reservation WHERE state = 'held' AND concert_id = {id}");
    wait_for_number(&test_region, &held(1), 1).await;
    // Between the two steps, another concert loses its queue as an archived one does.
    let end = "UPDATE concert SET closed_at = now() WHERE concert_id = 14;
               DELETE FROM queue_generation WHERE concert_id = 14";
    execute(&test_region, end).await;
    wait_for_number(&test_region, &held(15), 1).await;
    assert_eq!(marked_concerts(&test_region.redis).await, [1, 15].into());
}
