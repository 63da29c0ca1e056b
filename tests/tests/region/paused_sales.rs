//! A paused sale on a real region: who is served, and who keeps what.

use serde_json::{Value, json};
use tests::buyer::{Buyer, reservation};
use uuid::Uuid;

use super::fixtures::*;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_paused_sale_makes_no_holds_and_keeps_places_until_it_is_resumed() {
    let mut test_region = region(10).await;
    test_region.create_concert("other", definition(10, json!({}))).await.unwrap();
    let (paying, waiting) = (Buyer::new(&test_region).await, Buyer::new(&test_region).await);
    let held = paying.hold(1).await;

    operate(&test_region, "/v1/concerts/demo/pause").await;
    let shown = waiting.call("GET", "/v1/concerts/demo", &Value::Null).await.json();
    assert_eq!((&shown["state"], &shown["paused"]), (&json!("open"), &json!(true)), "{shown}");
    let queued = waiting.join(1).await;
    // The allocator gives each concert a turn before any has its next one. So after two holds one
    // after the other, `demo` has had at least one.
    for _ in 0..2 {
        let buyer = Buyer::new(&test_region).await;
        let joined = buyer.ask_for("other", "A", Uuid::new_v4(), 1).await;
        buyer.until(&reservation(&joined), &["held"]).await;
    }
    let of_demo = "SELECT count(*) FROM reservation JOIN concert USING (concert_id)
                   WHERE concert = 'demo'";
    assert_eq!(query_number(&test_region, of_demo).await, 1, "only the hold from before");
    assert_eq!(waiting.poll(&queued).await.json()["status"], "queued");

    let payment = paying.payment(&held).await;
    paying.confirm(&test_region, &payment).await;
    paying.until(&held, &["sold"]).await;

    operate(&test_region, "/v1/concerts/demo/resume").await;
    waiting.until(&queued, &["held"]).await;
    assert_healthy(&mut test_region).await;
}
