//! A payment provider that accepts few calls: buyers wait until they can pay.

use crate::support::{concert_definition, join, start_cluster, wait_until_stocked};
use futures::future::join_all;
use harness::TestClusterSpec;
use region_api::wire::Reservation;
use serde_json::{Value, json};
use std::time::Duration;
use tests::raw_http::assert_refused;
use tests::{wait_until, watch_until};

#[tokio::test(flavor = "multi_thread")]
async fn the_provider_s_calls_go_to_the_region_whose_buyers_wait_to_pay() {
    // At most two payments a second, in all three regions together.
    let arbiter_env = &[
        ("BOXOFFICE_ARBITER_PAYMENTS__CALLS_PER_S", "4"),
        ("BOXOFFICE_ARBITER_PAYMENTS__ENDPOINT_CALLS_PER_S", "3"),
    ];
    let spec = TestClusterSpec { arbiter_env, ..TestClusterSpec::default() };
    let test_cluster = &start_cluster(spec).await;
    let mut definition = concert_definition(100);
    definition["hold_ms"] = json!(60_000);
    test_cluster.create_concert("pace", definition).await.unwrap();
    wait_until_stocked(test_cluster, "pace").await;
    let sql = test_cluster.sql(0).await.unwrap();
    let payments_per_s = async || {
        let row = sql.query_opt("SELECT payments_per_s FROM provider_limit", &[]).await.unwrap();
        row.map_or(0.0, |row| row.get::<_, f64>(0))
    };
    wait_until("the region knows its limit", async || payments_per_s().await > 0.0).await;
    let part = "SELECT round(100 * endpoint_per_s / (payments_per_s + follow_ups_per_s))::integer
        FROM provider_limit";
    assert_eq!(sql.query_one(part, &[]).await.unwrap().get::<_, i32>(0), 75);

    // Opening times move with the limit, so only the order of the joins shows who pays last.
    join_all((0..11).map(|_| join(test_cluster, 0, "pace", "A", 1))).await;
    let (buyer, id) = join(test_cluster, 0, "pace", "A", 1).await;
    let mut held = buyer.until(&id, &["held"]).await;
    assert!(held["pay_opens_at"].is_string() && held["hold_expires_at"].is_null(), "{held}");
    // An equal part would be 0.7 payments a second.
    watch_until("the region has most of the calls", async || payments_per_s().await > 1.5).await;
    let path = format!("/v1/reservations/{id}/payment");
    let early = buyer.call("POST", &path, &Value::Null).await;
    assert_refused(&early, 503, "overloaded", "before the payment opens");

    while !held["pay_opens_at"].is_null() {
        let shown: Reservation = serde_json::from_value(held).unwrap();
        let wait_ms = shown.pay_opens_at.unwrap().ms().saturating_sub(shown.as_of.ms());
        assert!(shown.poll_after_ms.unwrap() <= wait_ms + 1_000, "{shown:?}");
        tokio::time::sleep(Duration::from_millis(550)).await;
        held = buyer.until(&id, &["held"]).await;
    }
    assert!(held["hold_expires_at"].is_string(), "{held}");
    buyer.payment(&id).await;
}
