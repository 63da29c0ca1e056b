//! Test of the extension of a hold that its buyer asks for.

use region_api::wire::Reservation;
use serde_json::Value;
use tests::buyer::Buyer;
use tests::raw_http::assert_refused;

use super::fixtures::*;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_hold_lasts_three_minutes_longer_if_its_buyer_asks_once() {
    let test_region = region(2).await;
    let (buyer, other) = (Buyer::new(&test_region).await, Buyer::new(&test_region).await);
    let id = buyer.join(2).await;
    let held = buyer.until(&id, &["held"]).await;
    let held: Reservation = serde_json::from_value(held).unwrap();
    assert!(held.more_time_available);
    // The payment may have begun.
    buyer.payment(&id).await;

    let path = format!("/v1/reservations/{id}/more-time");
    let refused = other.call("POST", &path, &Value::Null).await;
    assert_refused(&refused, 403, "forbidden", "another buyer asks");
    let answer = buyer.call("POST", &path, &Value::Null).await;
    assert_eq!(answer.status, 200, "{}", answer.text());
    let extended: Reservation = serde_json::from_slice(&answer.body).unwrap();
    let ends_ms = |reservation: &Reservation| reservation.hold_expires_at.unwrap().ms();
    assert_eq!(ends_ms(&extended), ends_ms(&held) + 180_000);
    assert!(!extended.more_time_available);
    let again = buyer.call("POST", &path, &Value::Null).await;
    assert_refused(&again, 409, "conflict", "the second request");

    let queued = other.join(2).await;
    let path = format!("/v1/reservations/{queued}/more-time");
    let refused = other.call("POST", &path, &Value::Null).await;
    assert_refused(&refused, 409, "conflict", "without a hold");
}
