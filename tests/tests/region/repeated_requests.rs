//! Tests of repeated requests, too frequent polls, and orders over the limits.

use harness::{StateWait, TestRegionSpec};
use load::LoadOptions;
use serde_json::{Value, json};
use std::time::{Duration, Instant};
use tests::buyer::{Buyer, reservation};
use tests::crowd::verify_books;
use tests::raw_http::{RawAnswer, assert_refused};
use uuid::Uuid;

use super::fixtures::*;
use tests::unpaid_holds::{LONG_HOLD_MS, run_crowd};

/// A concert with one ticket. The second buyer waits in the queue.
pub(crate) fn one_ticket_concert() -> Value {
    let price = json!({ "amount": 5000, "currency": "EUR" });
    json!({ "tiers": [{ "tier": "A", "title": "Front", "price": price, "total": 1 }] })
}

/// A crowd that arrives within a few seconds.
pub(crate) fn crowd(users: u64, double: f64) -> LoadOptions {
    LoadOptions {
        cancel: 0.1,
        double,
        ..tests::crowd::crowd("demo", users, Duration::from_secs(4))
    }
}

/// Checks the HTTP status and the state of the reservation.
#[track_caller]
fn assert_reservation(answer: &RawAnswer, status: u16, expected: &str) {
    assert_eq!(answer.status, status, "{}", answer.text());
    assert_eq!(reservation(answer), expected);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_repeated_request_creates_one_reservation() {
    let mut test_region =
        region_with_spec(TestRegionSpec::default(), 10, json!({ "max_per_person": 10 })).await;
    let buyer = Buyer::new(&test_region).await;
    let request = Uuid::new_v4();
    let answers = futures::future::join_all((0..20).map(|_| buyer.ask(request, 1))).await;
    assert_eq!(answers.iter().filter(|answer| answer.status == 202).count(), 1);
    let reservation_id = reservation(&answers[0]);
    for answer in &answers {
        assert!(matches!(answer.status, 200 | 202), "{}", answer.text());
        assert_eq!(reservation(answer), reservation_id);
    }
    assert_refused(&buyer.ask(request, 2).await, 409, "conflict", "other content");
    assert_reservation(&buyer.ask(Uuid::new_v4(), 1).await, 200, &reservation_id);

    buyer.until(&reservation_id, &["held"]).await;
    let payments = futures::future::join_all((0..4).map(|_| buyer.payment(&reservation_id))).await;
    assert!(
        payments.iter().all(|payment| payment["intent"] == payments[0]["intent"]),
        "{payments:?}"
    );
    buyer.confirm(&test_region, &payments[0]).await;
    buyer.until(&reservation_id, &["sold"]).await;
    // The same request keeps returning the final state, and a new request creates a new
    // reservation.
    let begun = Instant::now();
    while begun.elapsed() < Duration::from_secs(2) {
        let again = buyer.ask(request, 1).await;
        assert_reservation(&again, 200, &reservation_id);
        assert_eq!(again.json()["status"], "sold");
        assert_refused(
            &buyer.ask(request, 2).await,
            409,
            "conflict",
            "other content after the sale",
        );
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
    let next = buyer.ask(Uuid::new_v4(), 1).await;
    assert_eq!(next.status, 202, "{}", next.text());
    let next = reservation(&next);
    buyer.until(&next, &["held"]).await;
    let cancelled = futures::future::join_all((0..4).map(|_| buyer.cancel(&next))).await;
    for answer in cancelled {
        assert_eq!(answer.status, 200, "{}", answer.text());
        assert_eq!(answer.json()["status"], "cancelled");
    }
    assert_refused(
        &buyer.cancel(&reservation_id).await,
        409,
        "conflict",
        "cancelling a sold \
        reservation",
    );
    verify_books(&test_region).await;
    assert_healthy(&mut test_region).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_crowd_that_sends_every_join_twice_gets_every_ticket_once() {
    let mut test_region =
        region_with_spec(TestRegionSpec::default(), 300, json!({ "hold_ms": LONG_HOLD_MS })).await;
    // These buyers poll as often as the node recommends.
    let done = run_crowd(&test_region, &LoadOptions { poll_every: None, ..crowd(250, 1.0) }).await;
    let report = done.report(250, true);
    assert_eq!(report.errors, 0, "{report:?}");
    assert!(report.sold > 50, "{report:?}");
    verify_books(&test_region).await;
    assert_healthy(&mut test_region).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn cancelling_or_polling_too_fast_ends_only_the_own_reservation() {
    let mut test_region =
        region_with_spec(TestRegionSpec::default(), 1, one_ticket_concert()).await;
    let [first, quitter, hasty, last] = [
        Buyer::new(&test_region).await,
        Buyer::new(&test_region).await,
        Buyer::new(&test_region).await,
        Buyer::new(&test_region).await,
    ];
    let held = first.hold(1).await;
    let (left, voided, waits) = (quitter.join(1).await, hasty.join(1).await, last.join(1).await);
    let cancelled = quitter.cancel(&left).await;
    assert_eq!((cancelled.status, cancelled.json()["status"].clone()), (200, json!("cancelled")));

    let mut polls = 0;
    let refused = loop {
        let answer = hasty.poll(&voided).await;
        polls += 1;
        if answer.status != 200 {
            break answer;
        }
        assert!(polls < 40, "polls were not limited");
    };
    assert_refused(&refused, 429, "rate_limited", "a poll above the limit");
    assert_eq!(polls, 21);
    let voided_at = Instant::now();
    // Redis learns of the void a moment later, and then refuses joins of this buyer for a minute.
    let wait = StateWait::seconds(5).every_ms(50);
    let refused = loop {
        let answer = hasty.ask(Uuid::new_v4(), 1).await;
        if answer.status == 429 {
            break answer;
        }
        assert_reservation(&answer, 200, &voided);
        assert_eq!(answer.json()["status"], "voided");
        assert!(wait.pause().await, "the cool-down did not begin");
    };
    assert_refused(&refused, 429, "rate_limited", "joining again at once");
    let wait_ms = refused.json()["retry_after_ms"].as_u64().unwrap();
    assert!((50_000..=60_000).contains(&wait_ms), "{wait_ms}");

    // The ticket of a cancelled hold goes to the waiting buyer at once.
    assert_eq!(first.cancel(&held).await.json()["status"], "cancelled");
    last.until(&waits, &["held"]).await;
    assert_eq!(quitter.poll(&left).await.json()["status"], "cancelled");
    // Polls are answered again ten seconds later.
    tokio::time::sleep(Duration::from_millis(10_100).saturating_sub(voided_at.elapsed())).await;
    let shown = hasty.poll(&voided).await.json();
    assert_eq!((&shown["status"], &shown["reason"]), (&json!("voided"), &json!("too_many_polls")));
    verify_books(&test_region).await;
    assert_healthy(&mut test_region).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_buyer_gets_more_tickets_than_the_limits_allow() {
    let mut test_region = region_with_spec(
        TestRegionSpec::default(),
        50,
        json!({ "max_per_order": 4, "max_per_person": 6 }),
    )
    .await;
    let buyer = Buyer::new(&test_region).await;
    let refused = buyer.ask(Uuid::new_v4(), 5).await;
    assert_refused(&refused, 422, "limit_exceeded", "over the limit per order");
    let detail = refused.json()["detail"].as_str().unwrap().to_owned();
    assert!(detail.contains("per order") && detail.contains("4 are left"), "{detail}");
    buyer.buy(&test_region, 4).await;
    // The allocator enforces the limit until the node has read the sale from the database.
    let mut over = buyer.ask(Uuid::new_v4(), 3).await;
    for _ in 0..20 {
        if over.status != 202 {
            break;
        }
        let decided = buyer.until(&reservation(&over), &["rejected", "held"]).await;
        assert_eq!((&decided["status"], &decided["reason"]), (&json!("rejected"), &json!("limit")));
        over = buyer.ask(Uuid::new_v4(), 3).await;
    }
    assert_refused(&over, 422, "limit_exceeded", "over the limit per person");
    assert!(over.json()["detail"].as_str().unwrap().contains("2 are left"), "{}", over.text());
    let rest = buyer.buy(&test_region, 2).await;
    assert_eq!(rest["tickets"].as_array().unwrap().len(), 2);
    verify_books(&test_region).await;
    assert_healthy(&mut test_region).await;
}
