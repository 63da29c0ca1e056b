//! A sale that closes when its concert starts, is reopened, and shows a notice to waiting buyers.

use harness::TestRegionSpec;
use region_api::Timestamp;
use serde_json::{Value, json};
use tests::buyer::Buyer;
use tests::crowd::verify_books;
use tests::raw_http::assert_refused;
use tests::wait_until;
use uuid::Uuid;

use super::fixtures::*;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_sale_closes_when_the_concert_starts_and_rejected_buyers_join_again_after_reopening() {
    let mut test_region = region_with_spec(TestRegionSpec::default(), 5, json!({})).await;
    operate(&test_region, "/v1/concerts/demo/pause").await;
    let buyer = Buyer::new(&test_region).await;
    let queued = buyer.join(1).await;

    let notice = "We start <late>";
    run_ops(&test_region, &["concert", "notice", "demo", notice]).await;
    assert_eq!(buyer.poll(&queued).await.json()["notice"], notice);
    let page = buyer.call("GET", "/concerts/demo", &Value::Null).await.text();
    assert!(page.contains("We start ") && !page.contains("<late>"), "{page}");
    let removed = run_ops(&test_region, &["concert", "notice", "demo", "--remove"]).await;
    assert_eq!(removed["notice"], Value::Null);

    let starts = json!({ "starts_at": Timestamp::from_ms(now_ms() + 500) });
    test_region.create_concert("demo", definition(5, starts)).await.unwrap();
    assert_eq!(buyer.until(&queued, &["rejected"]).await["reason"], "sale_closed");
    wait_until("the sale is closed", async || {
        query_number(&test_region, "SELECT count(closed_at) FROM concert").await == 1
    })
    .await;
    assert_refused(&buyer.ask(Uuid::new_v4(), 1).await, 409, "sale_closed", "after the start");

    // A settlement that was interrupted does not prevent the reopening.
    let sql = test_region.sql().await.unwrap();
    sql.execute("UPDATE concert SET settling_since = now()", &[]).await.unwrap();
    let refused = try_ops(&test_region, &["concert", "reopen", "demo"]).await;
    let said = String::from_utf8_lossy(&refused.stderr);
    assert!(!refused.status.success() && said.contains("give a later closing time"), "{said}");
    let reopen = ["concert", "reopen", "demo", "--closes", "2047-01-01T00:00:00Z", "--yes"];
    assert_eq!(run_ops(&test_region, &reopen).await["state"], "open");
    operate(&test_region, "/v1/concerts/demo/resume").await;
    buyer.buy(&test_region, 1).await;
    assert_eq!(buyer.poll(&queued).await.json()["status"], "rejected", "an answer is final");
    verify_books(&test_region).await;
    assert_healthy(&mut test_region).await;
}
