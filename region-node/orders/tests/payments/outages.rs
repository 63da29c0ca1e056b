//! Tests of payments during faults: calls that fail before or after they take effect, webhooks that
//! are late, duplicate or lost, and crashes at every fail point.

use super::payment_region::{ID_TEXT, LONG_HOLD_MS, PaymentRegion, WAIT_MAX};
use serde_json::json;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

/// Fail points of the payment service. Each lies between two steps that a crash can separate.
const FAIL_POINTS: &[&str] = &[
    "payments.webhook.after_claim",
    "payments.settle.before_lock",
    "payments.settle.before_commit",
    "payments.settle.after_commit",
    "payments.expiry.after_mark",
    "payments.expiry.after_claim",
    "payments.expiry.after_ask",
    "payments.expiry.after_cancel",
    "payments.expiry.after_extend",
    "payments.expiry.before_expire",
    "payments.expire.before_commit",
    "payments.expiry.after_commit",
    "payments.refund.before_call",
    "payments.refund.after_call",
    "payments.refund.after_commit",
];

#[tokio::test]
async fn a_refund_is_retried_until_it_succeeds_and_is_made_once() {
    let region = PaymentRegion::new(1).await;
    let entry = region.hold(1, LONG_HOLD_MS).await;
    let started = region.start_payment(entry).await;
    assert!(region.cancel(entry).await);
    region.hold(1, LONG_HOLD_MS).await;
    region.wait_until_true("SELECT count(*) = 1 FROM payment WHERE status = 'cancelled'").await;
    region.faults(json!({"fail_before": 1.0, "operations": ["refund"]})).await;
    region.provider_action(&started.intent, "succeed").await;
    region.wait_until_true("SELECT max(attempts) >= 2 FROM refund").await;
    assert_eq!(region.query_number("SELECT count(done_at) FROM refund").await, 0);
    // Every answer to a request is lost. The node finds its refund in the provider's list.
    region.faults(json!({"fail_after": 1.0, "operations": ["refund"]})).await;
    region.wait_until_true("SELECT count(done_at) = 1 FROM refund").await;
    region.faults(json!({})).await;
    region.assert_books_balance().await;
    assert_eq!(region.provider_refunds().await.len(), 1);
    assert_eq!(
        region.query_number("SELECT count(*) FROM refund WHERE provider_refund IS NOT NULL").await,
        1
    );
}

#[tokio::test]
async fn a_manual_refund_at_the_provider_is_not_repeated() {
    let region = PaymentRegion::new(1).await;
    region.faults(json!({"fail_before": 1.0, "operations": ["refund"]})).await;
    let entry = region.hold(2 - 1, LONG_HOLD_MS).await;
    let started = region.start_payment(entry).await;
    assert!(region.cancel(entry).await);
    region.hold(1, LONG_HOLD_MS).await;
    region.provider_action(&started.intent, "succeed").await;
    region.wait_until_true("SELECT count(*) = 1 FROM refund").await;
    region.provider_action(&started.intent, "refund").await;
    region.faults(json!({})).await;
    region.assert_books_balance().await;
    assert_eq!(region.provider_refunds().await.len(), 1);
}

/// Takes a crowd through every course of a payment. With `strays`, some buyers pay twice, the
/// second time by an intent that this region only learns of by webhook.
async fn buy_as_crowd(region: &PaymentRegion, buyers: u64, strays: bool) {
    let mut opened = Vec::new();
    for number in 0..buyers {
        let entry = region.hold(1, LONG_HOLD_MS).await;
        if let Ok(started) = region.payments.start(region.concert_id, entry, ID_TEXT).await {
            opened.push((number, entry, started));
        }
    }
    for (number, entry, started) in &opened {
        match number % 6 {
            0 => drop(region.pay(started, "pm_card_visa").await),
            1 => {
                region.pay(started, "pm_card_visa").await;
                if strays {
                    region.stray_payment(*entry, super::payment_region::PRICE).await;
                }
            }
            2 => drop(region.pay(started, "pm_card_processing").await),
            3 => {
                region.cancel(*entry).await;
                // If a payment succeeds after it was closed, only its webhook says so. The test
                // without strays loses webhooks.
                let payments = region.provider_payments().await;
                let is_closed = |id: &str| {
                    payments.iter().any(|paid| paid.intent == id && paid.status == "canceled")
                };
                if strays || !is_closed(&started.intent) {
                    region.provider_action(&started.intent, "succeed").await;
                }
            }
            4 => drop(region.pay(started, "pm_card_visa_chargeDeclined").await),
            _ => {}
        }
        region.end_hold_in(*entry, (number * 31 % 200) as f64).await;
    }
}

/// Waits until all holds have ended, lets the remaining payments succeed, and checks the books.
async fn settle_and_check(region: &PaymentRegion) {
    region.faults(json!({})).await;
    region
        .wait_until_true(
            "SELECT count(*) = 0 FROM reservation WHERE state IN ('held', 'expiring') \
             AND intent IS NOT NULL",
        )
        .await;
    for row in region.provider_payments().await.iter().filter(|row| row.status == "processing") {
        region.provider_action(&row.intent, "succeed").await;
    }
    region.assert_books_balance().await;
}

// Without strays: a payment of an unknown intent whose only webhook is lost cannot be found.
#[tokio::test]
async fn the_books_balance_after_a_crowd_meets_every_provider_fault() {
    let region = PaymentRegion::new(100).await;
    region.start_background();
    region
        .faults(json!({
            "webhook_jitter_ms": 300, "webhook_copies": 3, "webhook_drop": 0.2, "fail_before": 0.2,
                "fail_after": 0.2,
            "slow_ms": 10,
        }))
        .await;
    buy_as_crowd(&region, 48, false).await;
    tokio::time::sleep(Duration::from_millis(1500)).await;
    settle_and_check(&region).await;
}

#[tokio::test]
async fn a_crash_at_any_fail_point_neither_loses_nor_repeats_a_payment() {
    let mut missed = Vec::new();
    for point in FAIL_POINTS {
        let region = PaymentRegion::without_background(6, |config| {
            // A hold is extended only if its payment is checked within this time.
            if *point == "payments.expiry.after_extend" {
                config.keep = Duration::from_secs(4);
            }
        })
        .await;
        // The task panics there. Its transaction is either rolled back or committed, and another
        // task continues.
        let crashed = CancellationToken::new();
        let crash = crashed.clone();
        let panic_once = move || {
            if !crash.is_cancelled() {
                crash.cancel();
                panic!("a crash at {point}");
            }
        };
        fail::cfg_callback(*point, panic_once).unwrap();
        let first = region.start_background();
        buy_as_crowd(&region, 6, true).await;
        if tokio::time::timeout(WAIT_MAX, crashed.cancelled()).await.is_err() {
            missed.push(*point);
        }
        // The task that stores webhooks also sells, and is not a part of this one.
        first.abort();
        fail::remove(*point);
        region.start_background();
        settle_and_check(&region).await;
    }
    assert!(missed.is_empty(), "fail points not reached: {missed:?}");
}

#[tokio::test]
async fn a_write_to_a_fenced_primary_is_refused_as_unavailable() {
    let region = PaymentRegion::without_background(1, |_| {}).await;
    region.sql.batch_execute("SET default_transaction_read_only = on").await.unwrap();
    let error = region.sql.batch_execute("DELETE FROM payment").await.unwrap_err();
    let refusal = common::http::Refusal::from(store::db::DbError::from(error));
    assert_eq!(refusal.code(), region_api::Code::Unavailable);
}
