//! The guests of `bench crowd` in a real region.

use load::opening::{Opening, run_opening};
use load::opening_visits::{find_holders, run_polls, run_purchases};
use tests::wait_until;

use super::fixtures::region;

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
        tokio::time::sleep(std::time::Duration::from_secs(1)).await;
        holders = find_holders(guests.clone()).await.unwrap();
        holders.len() == 39
    })
    .await;

    let provider = test_region.sandbox_url.trim_start_matches("http://").parse().unwrap();
    assert_eq!(run_purchases(holders[..2].to_vec(), provider).await.unwrap(), 2);
    assert_eq!(count("sold").await, 2);
}
