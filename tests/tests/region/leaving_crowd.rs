//! Simulated buyers who leave the queue.

use harness::{TestRegion, TestRegionSpec};
use lab::test_sale::TestSale as _;
use load::LoadOptions;
use serde_json::json;
use std::time::Duration;
use tests::buyer::Buyer;
use tests::crowd::{crowd, verify_books};
use tests::wait_until;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_crowd_of_leavers_ends_by_itself_and_only_silent_ones_come_back() {
    let region = TestRegion::start(TestRegionSpec::default()).await.unwrap();
    let tier = json!({"tier": "A", "price": {"amount": 900, "currency": "EUR"}, "total": 1});
    let concert = json!({"tiers": [tier], "max_per_order": 1, "hold_ms": 600_000});
    region.create_concert("demo", concert).await.unwrap();
    Buyer::new(&region).await.hold(1).await;

    for (users, say_goodbye) in [(100, false), (20, true)] {
        let (buyers, patience) =
            (crowd("demo", users, Duration::ZERO), Some(Duration::from_millis(300)));
        let options = LoadOptions { patience, say_goodbye, cancel: 0.0, ..buyers };
        let done = region.run_load(&options).await.unwrap();
        let report = done.report(users, true);
        assert_eq!(report.left, users, "{report:?} {:?}", done.crowd.tally.problems());
        assert_eq!(report.came_back == 0, say_goodbye, "{report:?}");
    }

    let sql = region.sql().await.unwrap();
    let cancelled = "SELECT FROM reservation WHERE state = 'cancelled'";
    let are_stored = async || sql.query(cancelled, &[]).await.unwrap().len() == 20;
    wait_until("only the goodbyes are cancelled", are_stored).await;
    assert_eq!(verify_books(&region).await.looked_at.accepted, 120);
}
