//! Tests of buyers who join and cancel again and again.

use tests::buyer::Buyer;
use tests::raw_http::assert_refused;
use uuid::Uuid;

use super::fixtures::*;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_buyer_who_keeps_cancelling_holds_or_places_has_to_wait() {
    let test_region = region(10).await;
    let hoarder = Buyer::new(&test_region).await;
    for _ in 0..2 {
        let held = hoarder.hold(1).await;
        assert_eq!(hoarder.cancel(&held).await.json()["status"], "cancelled");
    }
    let refused = hoarder.ask(Uuid::new_v4(), 1).await;
    assert_refused(&refused, 429, "rate_limited", "a join after two cancelled holds");

    operate(&test_region, "/v1/concerts/demo/pause").await;
    let undecided = Buyer::new(&test_region).await;
    for _ in 0..8 {
        let queued = undecided.join(1).await;
        assert_eq!(undecided.cancel(&queued).await.json()["status"], "cancelled");
    }
    let refused = undecided.ask(Uuid::new_v4(), 1).await;
    assert_refused(&refused, 429, "rate_limited", "a join after eight cancelled places");
}
