//! Tests of a Redis that returns without entries that it had confirmed.

use harness::{StateWait, TestRegionSpec};
use serde_json::Value;
use std::os::unix::fs::{MetadataExt as _, chown};
use std::path::Path;
use tests::buyer::Buyer;
use tests::crowd::verify_books;
use tests::raw_http::assert_refused;

use super::fixtures::*;
use super::repeated_requests::one_ticket_concert;

/// Copies a folder with its owner, because Redis runs as another user.
fn copy_folder(from: &Path, to: &Path) {
    let own = |from: &Path, to: &Path| {
        let owner = std::fs::metadata(from).unwrap();
        chown(to, Some(owner.uid()), Some(owner.gid())).unwrap();
    };
    std::fs::create_dir_all(to).unwrap();
    own(from, to);
    for file in std::fs::read_dir(from).unwrap() {
        let file = file.unwrap();
        let copy = to.join(file.file_name());
        std::fs::copy(file.path(), &copy).unwrap();
        own(&file.path(), &copy);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_buyer_whose_number_went_to_somebody_else_gets_a_final_answer() {
    let test_region = region_with_spec(TestRegionSpec::default(), 1, one_ticket_concert()).await;
    let buyer = Buyer::new(&test_region).await;
    let reservation = buyer.hold(1).await;
    let give_away = "UPDATE reservation SET user_hash = gen_random_uuid()";
    test_region.sql().await.unwrap().batch_execute(give_away).await.unwrap();
    assert_eq!(buyer.until(&reservation, &["rejected"]).await["reason"], "region_lost");

    for route in ["payment", "more-time"] {
        let path = format!("/v1/reservations/{reservation}/{route}");
        assert_refused(&buyer.call("POST", &path, &Value::Null).await, 409, "conflict", route);
    }
    let changed = "SELECT count(*) FROM reservation WHERE more_time OR intent IS NOT NULL";
    assert_eq!(query_number(&test_region, changed).await, 0, "the other buyer's hold");
}

/// Nobody is served meanwhile, so the cursors say nothing about the lost entries.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn joins_go_on_after_redis_lost_confirmed_entries_of_a_long_queue() {
    let mut test_region =
        region_with_spec(TestRegionSpec::default(), 1, one_ticket_concert()).await;
    let first = Buyer::new(&test_region).await;
    let held = first.hold(1).await;
    let mut waiting = Vec::new();
    for _ in 0..6 {
        let buyer = Buyer::new(&test_region).await;
        let reservation = buyer.join(1).await;
        waiting.push((buyer, reservation));
    }
    test_region.redis.stop();
    let folder = test_region.redis.folder();
    let (log, backup) = (folder.join("appendonlydir"), folder.join("backup"));
    copy_folder(&log, &backup);
    test_region.redis.start_again().await.unwrap();
    test_region.wait_until_ready().await.unwrap();
    for _ in 0..24 {
        let buyer = Buyer::new(&test_region).await;
        let reservation = buyer.join(1).await;
        waiting.push((buyer, reservation));
    }
    test_region.redis.kill();
    std::fs::remove_dir_all(&log).unwrap();
    copy_folder(&backup, &log);
    test_region.redis.start_again().await.unwrap();
    // One join per shard meets the loss.
    for _ in 0..16 {
        let newcomer = Buyer::new(&test_region).await;
        let wait = StateWait::seconds(20).every_ms(100);
        loop {
            let answer = newcomer.ask(uuid::Uuid::new_v4(), 1).await;
            if answer.status == 202 {
                break;
            }
            assert_eq!(answer.status, 503, "{}", answer.text());
            assert!(wait.pause().await, "still refused: {}", answer.text());
        }
    }
    // The lost entries return to their places when their buyers poll.
    let wait = StateWait::seconds(20).every_ms(600);
    let reclaimed = "SELECT count(DISTINCT entry) FROM waitlist";
    while query_number(&test_region, reclaimed).await < 24 {
        for (buyer, reservation) in &waiting {
            assert_eq!(buyer.poll(reservation).await.json()["status"], "queued");
        }
        assert!(wait.pause().await, "not all entries came back");
    }
    first.cancel(&held).await;
    let wait = StateWait::seconds(20).every_ms(600);
    // The ticket goes to somebody who waited before the loss, not to a newcomer.
    'served: loop {
        for (buyer, reservation) in &waiting {
            if buyer.poll(reservation).await.json()["status"] == "held" {
                break 'served;
            }
        }
        assert!(wait.pause().await, "nobody gets the returned ticket");
    }
    verify_books(&test_region).await;
}
