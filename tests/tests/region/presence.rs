//! Test of the signs of life that polls give. Time passes by SQL.

use harness::StateWait;
use serde_json::Value;
use tests::buyer::Buyer;
use tests::wait_until;
use tokio_postgres::Client;

use super::fixtures::{assert_healthy, region};

/// Tells the row of the single buyer from that of the pair.
const SINGLE: &str = "quantity = 1";

async fn has_rows(sql: &Client, from: &str) -> bool {
    !sql.query(&format!("SELECT FROM {from}"), &[]).await.unwrap().is_empty()
}

/// Returns after a whole round of the coordinator. Each begins by deleting such a row.
async fn wait_for_round(sql: &Client) {
    let add_ended = "INSERT INTO unseen_hold SELECT concert_id, 0, 1, false, '{0}' FROM concert";
    for _ in 0..2 {
        sql.batch_execute(add_ended).await.unwrap();
        wait_until("a round begins", async || !has_rows(sql, "unseen_hold").await).await;
    }
}

/// Lets the single buyer be away and come back.
async fn leave_and_come_back(sql: &Client, buyer: &Buyer, id: &str) {
    let silence = format!("UPDATE waitlist SET there_until = now() WHERE {SINGLE}");
    sql.batch_execute(&silence).await.unwrap();
    wait_until("the silent buyer is away", async || {
        // The node's first write of the clock counts as the end of a silence.
        let listen = "UPDATE poll_clock SET silent_at = now() - interval '5 min'";
        sql.batch_execute(listen).await.unwrap();
        has_rows(sql, "waitlist WHERE is_away").await
    })
    .await;

    let wait = StateWait::seconds(40).every_ms(550);
    while has_rows(sql, "waitlist WHERE is_away").await {
        assert_eq!(buyer.poll(id).await.json()["status"], "queued");
        assert!(wait.pause().await, "the buyer stays away");
    }

    let select = format!("SELECT there_until::text FROM waitlist WHERE {SINGLE}");
    let read = async || sql.query_one(&select, &[]).await.unwrap().get::<_, String>(0);
    let stored = read().await;
    for _ in 0..3 {
        assert_eq!(buyer.poll(id).await.json()["status"], "queued");
    }
    assert_eq!(read().await, stored, "the next polls write nothing");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn polls_keep_places_and_holds_and_a_restart_passes_nobody() {
    // Tier B keeps tickets, so requests for A reach the deferred queue at once.
    let mut test_region = region(2).await;
    let sql = test_region.sql().await.unwrap();
    let winner = Buyer::new(&test_region).await;
    let (single, pair) = (Buyer::new(&test_region).await, Buyer::new(&test_region).await);
    let won = winner.hold(2).await;
    let (single_id, pair_id) = (single.join(1).await, pair.join(2).await);
    wait_until("both wait", async || has_rows(&sql, "waitlist OFFSET 1").await).await;
    leave_and_come_back(&sql, &single, &single_id).await;

    let age = format!("UPDATE waitlist SET arrival_ms = arrival_ms - 121000 WHERE {SINGLE}");
    sql.batch_execute(&age).await.unwrap();
    assert_eq!(winner.cancel(&won).await.status, 200);
    wait_until("the late hold is unseen", async || has_rows(&sql, "unseen_hold").await).await;
    single.until(&single_id, &["held"]).await;
    assert!(!has_rows(&sql, "unseen_hold").await, "an answer has shown the hold");

    let add_earlier = "INSERT INTO waitlist (concert_id, entry, tier, min_quantity, arrival_ms,
            user_hash, quantity, any_quantity, tiers, there_until)
        SELECT concert_id, entry + 1000 + n, 0, 2, arrival_ms - n, gen_random_uuid(), 2, false,
            tiers, NULL
        FROM waitlist, generate_series(1, 2100) n";
    sql.batch_execute(add_earlier).await.unwrap();
    pair.poll_until(&pair_id, "the link", |seen: &Value| seen["progress"].is_object()).await;
    assert!(has_rows(&sql, "waitlist WHERE there_until > now() + interval '8 min'").await);

    test_region.nodes[0].stop();
    let outage = "UPDATE waitlist SET there_until = there_until - interval '1 h';
        UPDATE poll_clock SET (running_at, silent_at) = (now() - interval '1 h', '-infinity')";
    sql.batch_execute(outage).await.unwrap();
    test_region.nodes[0].start_again(&[]).unwrap();
    test_region.wait_until_ready().await.unwrap();
    wait_for_round(&sql).await;
    assert!(!has_rows(&sql, "waitlist WHERE is_away").await);
    assert_healthy(&mut test_region).await;
}
