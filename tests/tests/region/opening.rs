//! The guests of `bench crowd` in a real region.

use harness::{TestRegion, TestRegionSpec};
use load::opening::{Opening, run_opening};
use load::opening_visits::{find_holders, run_polls, run_purchases};
use load::visit::{VisitCrowd, VisitPlan, VisitStep};
use serde_json::json;
use std::time::Duration;
use tests::wait_until;

use super::fixtures::{definition, region};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn guests_join_by_pages_and_by_api_then_leave_poll_and_pay() {
    let test_region = region(200).await;
    let opening = Opening::new("demo", "A", vec![(test_region.public(), 1)], 80);
    let crowd = run_opening(Opening { open_max: 8, sample: 40, ..opening }).await.unwrap();
    assert_eq!((crowd.joined, crowd.left, crowd.join_latency_us.len()), (80, 2, 80));

    let sql = test_region.sql().await.unwrap();
    let count = async |state: &str| -> i64 {
        let query = "SELECT count(*) FROM reservation WHERE state::text = $1";
        sql.query_one(query, &[&state]).await.unwrap().get(0)
    };
    wait_until("all who stayed hold tickets", || async { count("held").await == 78 }).await;
    assert_eq!(count("cancelled").await, 2);

    let guests = [crowd.first_guests, crowd.last_guests].concat();
    assert_eq!(run_polls(guests.clone()).await.unwrap(), 78);
    let mut holders = Vec::new();
    wait_until("the node shows all holds", async || {
        // Faster polls would void the reservations.
        tokio::time::sleep(Duration::from_secs(1)).await;
        holders = find_holders(guests.clone()).await.unwrap();
        holders.len() == 39
    })
    .await;

    let provider = test_region.sandbox_url.trim_start_matches("http://").parse().unwrap();
    assert_eq!(run_purchases(holders[..2].to_vec(), provider).await.unwrap(), 2);
    assert_eq!(count("sold").await, 2);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn simulated_browsers_connect_again_with_their_cookies_after_the_server_has_closed() {
    let mut test_region = TestRegion::start_with_tls(TestRegionSpec::default(), "").await.unwrap();
    test_region.create_concert("demo", definition(10, json!({}))).await.unwrap();
    let tls = test_region.nodes[0].tls().unwrap();
    let plan = VisitPlan {
        concert: "demo".to_owned(),
        tier: "A".to_owned(),
        targets: vec![(tls.address, 1)],
        authority_file: tls.files.ca_file.clone(),
        buyers: 3,
        speed: 1,
    };
    let mut crowd = VisitCrowd::new(plan).unwrap();
    assert_eq!(crowd.run(&[VisitStep::Arrive], Duration::ZERO).await.unwrap().handshakes, 3);

    test_region.nodes[0].kill();
    test_region.nodes[0].start_again(&[]).unwrap();
    test_region.wait_until_ready().await.unwrap();
    let counts = crowd.run(&[VisitStep::Join, VisitStep::Leave], Duration::ZERO).await.unwrap();
    assert_eq!((counts.handshakes, counts.requests - counts.retries), (3, 3), "{counts:?}");
}
