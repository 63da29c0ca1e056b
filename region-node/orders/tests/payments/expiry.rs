//! Tests of holds that end while a payment is under way.

use super::payment_region::{
    ID_TEXT, LONG_HOLD_MS, LONG_TIMEOUT, PRICE, PaymentRegion, lasting_extension,
};
use serde_json::json;
use std::assert_matches;
use std::time::Duration;
use tests::watch_until;

#[tokio::test]
async fn an_unpaid_hold_expires_after_its_intent_was_cancelled() {
    let region = PaymentRegion::new(3).await;
    let entry = region.hold(3, LONG_HOLD_MS).await;
    let started = region.start_payment(entry).await;
    region.end_hold(entry).await;
    region.wait_for_state(entry, "expired").await;
    assert_eq!(region.provider_payments().await[0].status, "canceled");
    assert_eq!(
        region.pay(&started, "pm_card_visa").await,
        400,
        "an expired reservation cannot be paid"
    );
    region.assert_books_balance().await;
    assert_eq!(region.query_number("SELECT count(*) FROM outbox WHERE state = 'expired'").await, 1);
    assert_eq!(
        region.query_number("SELECT count(*) FROM payment WHERE status = 'cancelled'").await,
        1
    );
}

#[tokio::test]
async fn a_payment_whose_webhook_was_lost_is_found_when_time_is_up() {
    let region = PaymentRegion::new(3).await;
    region.faults(json!({"webhook_drop": 1.0})).await;
    let entry = region.hold(1, LONG_HOLD_MS).await;
    region.pay(&region.start_payment(entry).await, "pm_card_visa").await;
    region.end_hold(entry).await;
    region.wait_for_state(entry, "sold").await;
    region.assert_books_balance().await;
    assert_eq!(region.query_number("SELECT count(*) FROM webhook_event").await, 0);
}

#[tokio::test]
async fn a_processing_payment_gets_one_extension_and_is_sold_when_the_money_comes() {
    let region = PaymentRegion::with(3, lasting_extension).await;
    let entry = region.hold(1, LONG_HOLD_MS).await;
    let started = region.start_payment(entry).await;
    region.pay(&started, "pm_card_processing").await;
    region.end_hold(entry).await;
    region.wait_until_true("SELECT extended AND state = 'held' FROM reservation").await;
    region.provider_action(&started.intent, "succeed").await;
    region.wait_for_state(entry, "sold").await;
    region.assert_books_balance().await;
}

#[tokio::test]
async fn a_payment_that_stays_processing_loses_its_tickets_and_is_refunded_when_it_succeeds() {
    let region = PaymentRegion::with(1, |config| config.keep = LONG_TIMEOUT).await;
    let entry = region.hold(1, LONG_HOLD_MS).await;
    let started = region.start_payment(entry).await;
    region.pay(&started, "pm_card_processing").await;
    region.end_hold(entry).await;
    region.wait_until_true("SELECT extended AND state = 'expiring' FROM reservation").await;
    let overdue = "UPDATE reservation SET changed_at = changed_at - make_interval(secs => $1)";
    region.sql.execute(overdue, &[&LONG_TIMEOUT.as_secs_f64()]).await.unwrap();
    region.wait_for_state(entry, "expired").await;
    assert_eq!(region.query_number("SELECT count(*) FROM reservation WHERE extended").await, 1);
    assert_eq!(region.provider_payments().await[0].status, "processing");
    region.hold(1, LONG_HOLD_MS).await;
    region.provider_action(&started.intent, "succeed").await;
    region
        .wait_until_true(
            "SELECT count(*) = 1 FROM refund WHERE reason = 'late_payment' AND done_at IS NOT NULL",
        )
        .await;
    region.assert_books_balance().await;
}

#[tokio::test]
async fn a_processing_payment_that_fails_is_cancelled() {
    let region = PaymentRegion::with(1, lasting_extension).await;
    let entry = region.hold(1, LONG_HOLD_MS).await;
    let started = region.start_payment(entry).await;
    region.pay(&started, "pm_card_processing").await;
    region.end_hold(entry).await;
    region.wait_until_true("SELECT extended FROM reservation").await;
    region.provider_action(&started.intent, "fail").await;
    region.end_hold(entry).await;
    region.wait_for_state(entry, "expired").await;
    assert_eq!(region.provider_payments().await[0].status, "canceled");
    region.assert_books_balance().await;
}

#[tokio::test]
async fn payments_of_expired_holds_are_closed_no_faster_than_the_provider_allows() {
    let region = PaymentRegion::new(12).await;
    // Ten calls a second, and each payment needs two.
    let limit = "INSERT INTO provider_limit (payments_per_s, follow_ups_per_s, reserved_per_s)
                 VALUES (10, 10, 10)";
    region.sql.execute(limit, &[]).await.unwrap();
    for _ in 0..12 {
        let entry = region.hold(1, LONG_HOLD_MS).await;
        region.start_payment(entry).await;
    }
    region.sql.execute("UPDATE reservation SET hold_expires_at = now()", &[]).await.unwrap();
    region.wait_until_true("SELECT count(*) = 12 FROM reservation WHERE state = 'expired'").await;
    // The last batch has at most five payments, and waits for the 14 calls of the others.
    let took = "SELECT (extract(epoch FROM max(changed_at - hold_expires_at)) * 1000)::bigint
                FROM reservation";
    let took_ms = region.query_number(took).await;
    assert!(took_ms >= 1_000, "24 calls within {took_ms} ms");
}

#[tokio::test]
async fn no_hold_with_a_price_ends_while_the_provider_is_down() {
    let region = PaymentRegion::with(3, |config| config.keep = LONG_TIMEOUT).await;
    tokio::spawn(region.payments.clone().keep_holds_in_outages(region.stop.clone()));
    let paying = region.hold(1, LONG_HOLD_MS).await;
    let started = region.start_payment(paying).await;
    let (_unopened, free) = (region.hold(1, 50_000.0).await, region.hold(1, 50_000.0).await);
    let make_free = "UPDATE reservation SET amount = 0 WHERE entry = $1";
    region.sql.execute(make_free, &[&free.to_i64()]).await.unwrap();

    // Only the check at the end of the first hold shows the outage.
    region.faults(json!({"fail_before": 1.0})).await;
    region.end_hold(paying).await;
    region.wait_for_state(paying, "expiring").await;
    region.wait_for_state(paying, "held").await;
    let moved = "SELECT bool_and((hold_expires_at > held_at + interval '51 s') = (amount > 0))
                 FROM reservation WHERE intent IS NULL";
    region.wait_until_true(moved).await;

    region.faults(json!({})).await;
    assert_eq!(region.pay(&started, "pm_card_visa").await, 200);
    region.wait_for_state(paying, "sold").await;
}

#[tokio::test]
async fn a_hold_whose_payment_cannot_be_read_outlasts_its_end_for_a_while_and_then_expires() {
    let region = PaymentRegion::new(3).await;
    let entry = region.hold(1, LONG_HOLD_MS).await;
    let started = region.start_payment(entry).await;
    region.faults(json!({"fail_before": 1.0, "operations": ["retrieve", "cancel"]})).await;
    region.end_hold(entry).await;
    region.wait_for_state(entry, "expired").await;
    let kept =
        "SELECT (extract(epoch FROM changed_at - hold_expires_at) * 1000)::bigint FROM reservation";
    let kept_ms = region.query_number(kept).await;
    assert!(kept_ms >= 500, "kept only {kept_ms} ms past its end");
    assert_eq!(
        region.query_number("SELECT count(*) FROM reservation WHERE extended").await,
        0,
        "only processing payments extend a hold"
    );
    // Once the provider works again, the open intent is cancelled.
    region.faults(json!({})).await;
    region.assert_books_balance().await;
    let provider = region.provider_payments().await;
    assert_eq!(
        (provider[0].intent.as_str(), provider[0].status.as_str()),
        (started.intent.as_str(), "canceled")
    );
}

#[tokio::test]
async fn starting_a_payment_fails_while_the_provider_is_down_and_can_be_repeated() {
    let region = PaymentRegion::new(3).await;
    let entry = region.hold(1, LONG_HOLD_MS).await;
    region.faults(json!({"fail_after": 1.0, "operations": ["create"]})).await;
    let refused = region.payments.start(region.concert_id, entry, ID_TEXT).await;
    assert_matches!(refused, Err(orders::payments::PaymentStartError::Unavailable(_)));
    region.faults(json!({})).await;
    let started = region.start_payment(entry).await;
    assert_eq!(region.start_payment(entry).await, started, "buyers learn of one payment");
    region.pay(&started, "pm_card_visa").await;
    region.wait_for_state(entry, "sold").await;
    region.assert_books_balance().await;
}

#[tokio::test]
async fn cancelling_a_reservation_cancels_its_payment_intent() {
    let region = PaymentRegion::new(3).await;
    let entry = region.hold(1, LONG_HOLD_MS).await;
    let started = region.start_payment(entry).await;
    assert!(region.cancel(entry).await);
    region.wait_until_true("SELECT count(*) = 1 FROM payment WHERE status = 'cancelled'").await;
    assert_eq!(region.pay(&started, "pm_card_visa").await, 400);
    region.assert_books_balance().await;
}

#[tokio::test]
async fn a_payment_after_a_cancel_is_refunded_when_the_tickets_are_gone() {
    for fault in ["cancel_ok", "cancel_fails"] {
        let region = PaymentRegion::without_background(1, |_| {}).await;
        region.faults(json!({"paid_after_cancel": fault, "paid_after_cancel_ms": 300})).await;
        let entry = region.hold(1, LONG_HOLD_MS).await;
        region.start_payment(entry).await;
        assert!(region.cancel(entry).await);
        // Another buyer gets the only ticket in the meantime.
        let other = region.hold(1, LONG_HOLD_MS).await;
        region.start_background();
        region.wait_until_true(
            "SELECT count(*) = 1 FROM refund WHERE reason = 'late_payment' AND done_at IS NOT NULL",
        )
        .await;
        assert_eq!(region.state(entry).await, ("cancelled".into(), Some("late_payment".into())));
        assert_eq!(region.state(other).await.0, "held");
        region.assert_books_balance().await;
    }
}

/// Without a webhook, the late payment is found because the provider is asked again after a while.
#[tokio::test]
async fn a_payment_after_a_cancel_is_found_without_its_webhook() {
    let region = PaymentRegion::with(2, |config| config.rechecks.first = LONG_TIMEOUT).await;
    region.faults(json!({"webhook_drop": 1.0})).await;
    let (early, late) = (region.hold(1, LONG_HOLD_MS).await, region.hold(1, LONG_HOLD_MS).await);
    let (kept, lapsed) = (region.start_payment(early).await, region.start_payment(late).await);
    assert!(region.cancel(early).await);
    region.end_hold(late).await;
    region.wait_for_state(late, "expired").await;
    region.wait_until_true("SELECT count(*) = 2 FROM payment WHERE status = 'cancelled'").await;
    // One ticket is still free, and the other one is held by another buyer.
    let other = region.hold(1, LONG_HOLD_MS).await;
    region.provider_action(&kept.intent, "succeed").await;
    region.bring_check_forward(&kept.intent).await;
    region.wait_for_state(early, "sold").await;
    region.provider_action(&lapsed.intent, "succeed").await;
    region.bring_check_forward(&lapsed.intent).await;
    region
        .wait_until_true(
            "SELECT count(*) = 1 FROM refund WHERE reason = 'late_payment' AND done_at IS NOT NULL",
        )
        .await;
    assert_eq!(region.state(late).await, ("expired".into(), Some("late_payment".into())));
    assert_eq!(region.state(other).await.0, "held");
    assert_eq!(region.query_number("SELECT count(*) FROM webhook_event").await, 0);
    region.assert_books_balance().await;
}

#[tokio::test]
async fn a_cancelled_payment_is_checked_twice_more() {
    let region = PaymentRegion::with(1, |config| config.rechecks.first = LONG_TIMEOUT).await;
    let entry = region.hold(1, LONG_HOLD_MS).await;
    let started = region.start_payment(entry).await;
    assert!(region.cancel(entry).await);
    region
        .wait_until_true("SELECT status = 'cancelled' AND check_after < 'infinity' FROM payment")
        .await;
    // While the provider is down, the check stays due.
    region.faults(json!({"fail_before": 1.0, "operations": ["retrieve"]})).await;
    region.bring_check_forward(&started.intent).await;
    region.wait_until_true("SELECT now() > changed_at + interval '2 seconds' FROM payment").await;
    assert_eq!(
        region.query_number("SELECT count(*) FROM payment WHERE check_after < 'infinity'").await,
        1
    );
    region.faults(json!({})).await;
    region.wait_until_true("SELECT check_after = 'infinity' FROM payment").await;
    region.assert_books_balance().await;
}

#[tokio::test]
async fn an_intent_that_was_opened_after_the_end_of_the_hold_is_cancelled() {
    let region = PaymentRegion::without_background(3, |_| {}).await;
    let entry = region.hold(1, LONG_HOLD_MS).await;
    // The end of the hold becomes visible after the intent is opened and before it is stored.
    region.sql.batch_execute("BEGIN").await.unwrap();
    region.end_hold(entry).await;
    let commit = async {
        watch_until("the intent is open", async || !region.provider_payments().await.is_empty())
            .await;
        region.sql.batch_execute("COMMIT").await.unwrap();
    };
    let (refused, ()) =
        tokio::join!(region.payments.start(region.concert_id, entry, ID_TEXT), commit);
    assert_matches!(refused, Err(orders::payments::PaymentStartError::NotHeld));
    region.start_background();
    region.wait_until_true("SELECT count(*) = 1 FROM payment WHERE status = 'cancelled'").await;
    assert_eq!(region.provider_payments().await[0].status, "canceled");
}

/// Webhooks, expiry, cancels and several nodes race for 120 reservations.
#[tokio::test]
async fn payments_and_tickets_agree_when_payment_expiry_and_cancel_race() {
    const BUYERS: usize = 120;
    let region = PaymentRegion::new(4 * BUYERS as i64).await;
    // Two more nodes work on the same database.
    region.start_background();
    region.start_background();
    region.faults(json!({"webhook_jitter_ms": 150, "webhook_copies": 2})).await;
    let mut entries = Vec::new();
    for number in 0..BUYERS {
        // Holds last 100 to 400 ms, so that payments and expiries coincide. On a slow machine
        // no payment starts in that time, so every fourth hold waits for its payment.
        let hold_ms =
            if number % 4 == 1 { LONG_HOLD_MS } else { 100.0 + (number * 37 % 300) as f64 };
        let entry = region.hold(1 + (number % 3) as i16, hold_ms).await;
        entries.push(entry);
    }
    let buying = entries.iter().enumerate().map(|(number, entry)| {
        let region = &region;
        async move {
            tokio::time::sleep(Duration::from_millis((number * 53 % 250) as u64)).await;
            let Ok(started) = region.payments.start(region.concert_id, *entry, ID_TEXT).await
            else {
                return;
            };
            if number % 4 == 1 {
                region.end_hold_in(*entry, (number * 37 % 300) as f64).await;
            }
            let method = if number % 7 == 0 { "pm_card_processing" } else { "pm_card_visa" };
            region.pay(&started, method).await;
            if number % 5 == 0 {
                region.cancel(*entry).await;
            }
            if number % 11 == 0 {
                region.provider_action(&started.intent, "succeed").await;
            }
        }
    });
    futures::future::join_all(buying).await;
    // Holds without a payment are released by the recycler, which does not run here.
    region
        .wait_until_true(
            "SELECT count(*) = 0 FROM reservation WHERE state IN ('held', 'expiring') \
             AND intent IS NOT NULL",
        )
        .await;
    // Half of the payments that are still processing succeed, the others fail.
    for (number, row) in region
        .provider_payments()
        .await
        .iter()
        .enumerate()
        .filter(|(_, row)| row.status == "processing")
    {
        region.provider_action(&row.intent, if number % 2 == 0 { "succeed" } else { "fail" }).await;
    }
    region.assert_books_balance().await;
    let sold = region.query_number("SELECT count(*) FROM reservation WHERE state = 'sold'").await;
    assert!(
        sold > 0 && region.query_number("SELECT count(*) FROM reservation").await == BUYERS as i64
    );
    assert_eq!(
        region.query_number("SELECT count(*) FROM payment WHERE amount % 5000 <> 0").await,
        0,
        "{PRICE}"
    );
}
