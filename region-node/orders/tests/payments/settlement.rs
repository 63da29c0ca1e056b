//! Tests of every decision about a payment, and of the signature of webhooks.

use super::payment_region::{ANNOUNCEMENT, AVAILABLE, ID_TEXT, LONG_HOLD_MS, PRICE, PaymentRegion};
use orders::payments::sql::settle::QueueTail;
use orders::payments::{PaymentStartError, WebhookError};
use serde_json::json;
use std::assert_matches;
use store::hold_clock::HoldClock;
use tests::wait_until;
use uuid::Uuid;

#[tokio::test]
async fn a_held_reservation_that_is_paid_is_sold_with_its_tickets() {
    let region = PaymentRegion::new(10).await;
    let entry = region.hold(2, LONG_HOLD_MS).await;
    let started = region.start_payment(entry).await;
    assert_eq!(started.provider, "sandbox");
    assert_eq!(region.pay(&started, "pm_card_visa").await, 200);
    region.wait_for_state(entry, "sold").await;
    assert_eq!(region.query_number("SELECT count(*) FROM ticket WHERE status = 'valid'").await, 2);
    assert_eq!(region.query_number("SELECT count(*) FROM outbox WHERE state = 'sold'").await, 1);
    assert!(region.context.noted.lock().is_empty(), "a sale does not take the concert lock");
    region.assert_books_balance().await;
}

#[tokio::test]
async fn buyers_who_pay_together_get_their_tickets_in_one_transaction() {
    let region = PaymentRegion::without_background(40, |_| {}).await;
    let mut crowd = Vec::new();
    for _ in 0..30 {
        crowd.push(region.hold(1, LONG_HOLD_MS).await);
    }
    for &entry in &crowd {
        assert_eq!(region.pay(&region.start_payment(entry).await, "pm_card_visa").await, 200);
    }
    region.stray_payment(crowd[7], PRICE).await;
    let underpaid = region.hold(1, LONG_HOLD_MS).await;
    region.stray_payment(underpaid, PRICE - 1).await;
    region.wait_until_true("SELECT count(*) = 32 FROM webhook_event").await;
    region.start_background();
    for &entry in &crowd {
        region.wait_for_state(entry, "sold").await;
    }
    let transactions = "SELECT count(DISTINCT xmin::text) FROM reservation WHERE state = 'sold'";
    assert_eq!(region.query_number(transactions).await, 1);
    region.assert_books_balance().await;
    assert_eq!(region.state(underpaid).await.0, "held");
    let reasons = "SELECT count(*) FROM refund WHERE reason IN ('second_payment', 'wrong_amount')";
    assert_eq!(region.query_number(reasons).await, 2, "other payments are decided one by one");
}

#[tokio::test]
async fn simultaneous_payment_starts_get_one_intent_with_the_amount_of_the_hold() {
    let region = PaymentRegion::new(10).await;
    let entry = region.hold(2, LONG_HOLD_MS).await;
    let calls = (0..8).map(|_| region.payments.start(region.concert_id, entry, ID_TEXT));
    let started = futures::future::join_all(calls).await;
    let first = started[0].as_ref().unwrap();
    assert!(started.iter().all(|one| one.as_ref().unwrap() == first));
    assert_eq!(&region.start_payment(entry).await, first);
    let provider = region.provider_payments().await;
    assert_eq!(
        (provider.len(), provider[0].amount, provider[0].currency.as_str()),
        (1, 2 * PRICE, "eur")
    );
    assert_eq!(provider[0].metadata["entry"], entry.to_i64().to_string());
}

#[tokio::test]
async fn only_held_reservations_can_be_paid() {
    let region = PaymentRegion::without_background(10, |_| {}).await;
    let (late, cancelled) = (region.hold(1, 0.0).await, region.hold(1, LONG_HOLD_MS).await);
    assert!(region.cancel(cancelled).await);
    let nobody = region_api::Entry::new(0, 1, 999).unwrap();
    for entry in [late, cancelled, nobody] {
        assert!(
            matches!(
                region.payments.start(region.concert_id, entry, ID_TEXT).await,
                Err(PaymentStartError::NotHeld)
            ),
            "{entry:?}"
        );
    }
    assert!(region.provider_payments().await.is_empty());
}

#[tokio::test]
async fn a_hold_whose_time_ran_out_in_an_outage_is_not_refused_as_ended() {
    let region = PaymentRegion::without_background(10, |_| {}).await;
    let (ended, owed) = (region.hold(1, -120_000.0).await, region.hold(1, 0.0).await);
    let outage = "UPDATE hold_clock SET running_at = now() - interval '1 min';
        UPDATE reservation
        SET held_at = now() - interval '5 min', changed_at = now() - interval '5 min'";
    region.sql.batch_execute(outage).await.unwrap();

    let refused = region.payments.start(region.concert_id, ended, ID_TEXT).await;
    assert_matches!(refused, Err(PaymentStartError::NotHeld));
    let early = region.payments.start(region.concert_id, owed, ID_TEXT).await;
    assert_matches!(early, Err(PaymentStartError::OwedTime));

    HoldClock::default().round(&region.db, true).await.unwrap();
    region.start_payment(owed).await;
}

#[tokio::test]
async fn paying_an_alias_pays_its_reservation() {
    let region = PaymentRegion::without_background(10, |_| {}).await;
    let entry = region.hold(1, LONG_HOLD_MS).await;
    let alias = region_api::Entry::new(0, 1, 500).unwrap();
    let insert = "INSERT INTO reservation (concert_id, entry, user_hash, arrival_ms, state,
        quantity, alias_of)
                  SELECT concert_id, $1, user_hash, 1, 'alias', 1, entry FROM reservation";
    region.sql.execute(insert, &[&alias.to_i64()]).await.unwrap();
    assert_eq!(region.start_payment(alias).await, region.start_payment(entry).await);
}

#[tokio::test]
async fn a_declined_card_keeps_the_hold_and_a_second_attempt_sells_it() {
    let region = PaymentRegion::new(10).await;
    let entry = region.hold(1, LONG_HOLD_MS).await;
    let started = region.start_payment(entry).await;
    assert_eq!(region.pay(&started, "pm_card_visa_chargeDeclined").await, 402);
    region.wait_until_true(
        "SELECT count(*) = 1 FROM webhook_event WHERE kind = 'failed' AND processed_at IS NOT NULL",
    )
    .await;
    assert_eq!(region.state(entry).await.0, "held");
    assert_eq!(region.start_payment(entry).await, started);
    region.pay(&started, "pm_card_visa").await;
    region.wait_for_state(entry, "sold").await;
    region.assert_books_balance().await;
}

#[tokio::test]
async fn further_events_of_a_settled_payment_have_no_effect() {
    let region = PaymentRegion::new(10).await;
    region.faults(json!({"webhook_copies": 5})).await;
    let entry = region.hold(2, LONG_HOLD_MS).await;
    let started = region.start_payment(entry).await;
    region.pay(&started, "pm_card_visa").await;
    region.wait_for_state(entry, "sold").await;
    let object = json!({"id": started.intent, "amount_received": 2 * PRICE, "currency": "eur"});
    for id in ["evt_x", "evt_x", "evt_y"] {
        region.webhook(id, "payment_intent.succeeded", object.clone()).await.unwrap();
    }
    region.assert_books_balance().await;
    assert_eq!(region.query_number("SELECT count(*) FROM webhook_event").await, 3);
    assert_eq!(region.query_number("SELECT count(*) FROM ledger WHERE kind = 'sell'").await, 1);
    assert_eq!(region.query_number("SELECT count(*) FROM refund").await, 0);
}

#[tokio::test]
async fn a_second_payment_is_refunded_and_the_first_kept() {
    let region = PaymentRegion::new(10).await;
    let entry = region.hold(1, LONG_HOLD_MS).await;
    region.pay(&region.start_payment(entry).await, "pm_card_visa").await;
    region.wait_for_state(entry, "sold").await;
    let stray = region.stray_payment(entry, PRICE).await;
    region.wait_until_true(
        "SELECT count(*) = 1 FROM refund WHERE reason = 'second_payment' AND done_at IS NOT NULL",
    )
    .await;
    assert_eq!(region.state(entry).await, ("sold".into(), None));
    region.assert_books_balance().await;
    let provider = region.provider_payments().await;
    assert_eq!(provider.iter().find(|row| row.intent == stray).unwrap().kept, 0);
}

#[tokio::test]
async fn the_first_of_two_payments_sells_and_the_other_is_cancelled_or_refunded() {
    let region = PaymentRegion::new(10).await;
    let entry = region.hold(1, LONG_HOLD_MS).await;
    let started = region.start_payment(entry).await;
    region.stray_payment(entry, PRICE).await;
    region.wait_for_state(entry, "sold").await;
    // The buyer's own intent is cancelled at the provider, or refunded if it was paid before that.
    region.pay(&started, "pm_card_visa").await;
    region.assert_books_balance().await;
    assert_eq!(region.query_number("SELECT count(*) FROM ledger WHERE kind = 'sell'").await, 1);
}

#[tokio::test]
async fn a_payment_of_a_wrong_amount_is_refunded_and_sells_nothing() {
    let region = PaymentRegion::new(10).await;
    let entry = region.hold(2, LONG_HOLD_MS).await;
    region.stray_payment(entry, PRICE).await;
    region
        .wait_until_true(
            "SELECT count(*) = 1 FROM refund WHERE reason = 'wrong_amount' AND done_at IS NOT NULL",
        )
        .await;
    assert_eq!(region.state(entry).await.0, "held");
    region.assert_books_balance().await;
}

/// Pays for a hold after it has expired.
async fn pay_after_expiry(region: &PaymentRegion, user: Uuid, quantity: i16) -> region_api::Entry {
    let entry = region.hold_for(user, quantity, LONG_HOLD_MS).await;
    let started = region.start_payment(entry).await;
    region.end_hold(entry).await;
    region.wait_for_state(entry, "expired").await;
    region.provider_action(&started.intent, "succeed").await;
    entry
}

#[tokio::test]
async fn a_late_payment_gets_free_tickets_without_other_demand_once() {
    let region = PaymentRegion::new(10).await;
    let announce = "INSERT INTO hold_intent (concert_id, buyer, batch, expires_at)
                    VALUES ($1, gen_random_uuid(), $2, now() + interval '1 minute')";
    region.sql.execute(announce, &[&region.concert_id, &ANNOUNCEMENT]).await.unwrap();
    let entry = pay_after_expiry(&region, Uuid::new_v4(), 2).await;
    region.wait_for_state(entry, "sold").await;
    // Until then, the buyer has to wait in other regions.
    region.wait_until_true("SELECT count(*) = 0 FROM hold_intent").await;
    region.assert_books_balance().await;
    assert_eq!(region.query_number("SELECT count(*) FROM ledger WHERE kind = 'hold'").await, 2);
    assert_eq!(region.query_number("SELECT count(*) FROM reservation WHERE revived").await, 1);
    let commit_seq = region.query_number("SELECT commit_seq FROM concert_lock").await as u64;
    // The number is noted only when the database has confirmed the end of the announcement.
    let is_noted = || region.context.noted.lock().contains(&commit_seq);
    wait_until("the rollback guard has the number", async || is_noted()).await;
    // A second late payment for the same reservation is refunded.
    region.stray_payment(entry, 2 * PRICE).await;
    region.assert_books_balance().await;
    assert_eq!(region.query_number("SELECT count(*) FROM refund").await, 1);
}

/// Checks that a late payment was refunded in full, once, and that the reservation gives the
/// reason.
async fn assert_refunded(region: &PaymentRegion, entry: region_api::Entry) {
    region
        .wait_until_true(
            "SELECT count(*) = 1 FROM refund WHERE reason = 'late_payment' AND done_at IS NOT NULL",
        )
        .await;
    assert_eq!(region.state(entry).await, ("expired".into(), Some("late_payment".into())));
    region.assert_books_balance().await;
}

#[tokio::test]
async fn without_permission_for_new_holds_late_payments_are_refunded_and_current_holds_are_sold() {
    let region = PaymentRegion::new(10).await;
    region.context.no_new_holds.store(true, std::sync::atomic::Ordering::Relaxed);
    let held = region.hold(2, LONG_HOLD_MS).await;
    let started = region.start_payment(held).await;
    region.provider_action(&started.intent, "succeed").await;
    region.wait_for_state(held, "sold").await;
    let entry = pay_after_expiry(&region, Uuid::new_v4(), 2).await;
    assert_refunded(&region, entry).await;
    assert_eq!(region.query_number("SELECT count(*) FROM reservation WHERE revived").await, 0);
}

#[tokio::test]
async fn a_late_payment_is_refunded_when_the_tickets_are_gone() {
    let region = PaymentRegion::new(2).await;
    let entry = region.hold(2, LONG_HOLD_MS).await;
    let started = region.start_payment(entry).await;
    region.end_hold(entry).await;
    region.wait_for_state(entry, "expired").await;
    region.hold(1, LONG_HOLD_MS).await;
    region.provider_action(&started.intent, "succeed").await;
    assert_refunded(&region, entry).await;
}

#[tokio::test]
async fn a_late_payment_is_refunded_when_the_deferred_queue_has_demand() {
    let region = PaymentRegion::new(10).await;
    let insert =
        "INSERT INTO waitlist (concert_id, entry, tier, min_quantity, arrival_ms, user_hash,
         quantity, any_quantity, tiers)
                  VALUES ($1, 900, 0, 4, 1, gen_random_uuid(), 4, false, '{0}')";
    region.sql.execute(insert, &[&region.concert_id]).await.unwrap();
    let entry = pay_after_expiry(&region, Uuid::new_v4(), 1).await;
    assert_refunded(&region, entry).await;
}

#[tokio::test]
async fn a_late_payment_is_refunded_while_the_queue_has_undecided_entries() {
    let region = PaymentRegion::new(10).await;
    *region.context.queue_tails.lock() = vec![QueueTail { shard: 0, generation: 1, tail_seq: 50 }];
    let entry = pay_after_expiry(&region, Uuid::new_v4(), 1).await;
    assert_refunded(&region, entry).await;
}

#[tokio::test]
async fn rejected_queue_entries_do_not_count_as_demand() {
    let region = PaymentRegion::new(10).await;
    *region.context.queue_tails.lock() = vec![QueueTail { shard: 0, generation: 1, tail_seq: 50 }];
    let insert =
        "INSERT INTO rejected_range (concert_id, shard, generation, from_seq, to_seq, reason,
         commit_seq)
                  VALUES ($1, 0, 1, 1, 50, 'sale_closed', 1)";
    region.sql.execute(insert, &[&region.concert_id]).await.unwrap();
    let entry = pay_after_expiry(&region, Uuid::new_v4(), 1).await;
    region.wait_for_state(entry, "sold").await;
    region.assert_books_balance().await;
}

#[tokio::test]
async fn a_late_payment_is_refunded_when_its_buyer_would_exceed_the_limit() {
    let region = PaymentRegion::new(10).await;
    let user = Uuid::new_v4();
    let first = region.hold_for(user, 3, LONG_HOLD_MS).await;
    region.pay(&region.start_payment(first).await, "pm_card_visa").await;
    region.wait_for_state(first, "sold").await;
    let entry = pay_after_expiry(&region, user, 2).await;
    assert_refunded(&region, entry).await;
}

#[tokio::test]
async fn a_late_payment_for_a_cancelled_concert_is_refunded() {
    let region = PaymentRegion::new(10).await;
    region.sql.execute("UPDATE concert SET cancelled_at = now()", &[]).await.unwrap();
    let entry = pay_after_expiry(&region, Uuid::new_v4(), 1).await;
    assert_refunded(&region, entry).await;
}

#[tokio::test]
async fn a_refund_at_the_provider_voids_the_tickets_and_frees_the_stock() {
    let region = PaymentRegion::new(3).await;
    let entry = region.hold(3, LONG_HOLD_MS).await;
    let started = region.start_payment(entry).await;
    region.pay(&started, "pm_card_visa").await;
    region.wait_for_state(entry, "sold").await;
    region.provider_action(&started.intent, "refund").await;
    region.wait_for_state(entry, "refunded").await;
    region.assert_books_balance().await;
    assert_eq!(
        region.query_number("SELECT count(*) FROM sales_rollup").await,
        1,
        "the sale is rolled up before the refund"
    );
    assert_eq!(region.query_number(AVAILABLE).await, 3);
    assert_eq!(
        region.query_number("SELECT count(*) FROM refund").await,
        0,
        "the provider's refund is not repeated"
    );
}

#[tokio::test]
async fn a_payment_whose_refund_is_reported_first_sells_nothing() {
    let region = PaymentRegion::new(3).await;
    region.faults(json!({"webhook_drop": 1.0})).await;
    let entry = region.hold(1, LONG_HOLD_MS).await;
    let started = region.start_payment(entry).await;
    region.pay(&started, "pm_card_visa").await;
    region.provider_action(&started.intent, "refund").await;
    let charge = json!({"id": "ch_1", "payment_intent": started.intent, "amount": PRICE,
        "currency": "eur", "refunded": true});
    region.webhook("evt_refund", "charge.refunded", charge).await.unwrap();
    region.wait_until_true("SELECT count(*) = 1 FROM payment WHERE status = 'refunded'").await;
    let paid = json!({"id": started.intent, "amount_received": PRICE, "currency": "eur"});
    region.webhook("evt_success", "payment_intent.succeeded", paid).await.unwrap();
    region.wait_until_settled().await;
    region.end_hold(entry).await;
    region.wait_for_state(entry, "expired").await;
    region.assert_books_balance().await;
    assert_eq!(region.query_number("SELECT count(*) FROM ticket").await, 0);
}

#[tokio::test]
async fn events_of_unknown_payments_are_ignored_or_forwarded() {
    let region = PaymentRegion::new(3).await;
    let stranger = json!({"id": "pi_stranger", "amount_received": 5, "currency": "eur"});
    region.webhook("evt_1", "payment_intent.succeeded", stranger.clone()).await.unwrap();
    region.webhook("evt_3", "customer.created", json!({})).await.unwrap();
    let mut elsewhere = stranger;
    elsewhere["metadata"] = json!({"region": "west", "concert": "demo", "entry": "7"});
    let passed_on = region.webhook("evt_4", "payment_intent.succeeded", elsewhere).await;
    assert!(matches!(passed_on, Err(WebhookError::Foreign(region)) if region == "west"));
    region.assert_books_balance().await;
    assert_eq!(region.query_number("SELECT count(*) FROM payment").await, 0);
    assert_eq!(region.query_number("SELECT count(*) FROM webhook_event").await, 1);
}

#[tokio::test]
async fn money_that_arrives_for_an_archived_concert_is_refunded() {
    let region = PaymentRegion::new(3).await;
    let archive = "UPDATE concert SET closed_at = now(), settling_since = now(), \
                   settled_at = now(), archived_at = now(); DELETE FROM concert_lock";
    region.sql.batch_execute(archive).await.unwrap();
    let metadata = json!({"region": "east", "concert": "demo", "entry": "7"});
    let late =
        json!({"id": "pi_late", "amount_received": 5, "currency": "eur", "metadata": metadata});
    region.webhook("evt_1", "payment_intent.succeeded", late).await.unwrap();
    let refunds = "SELECT count(*) FROM refund WHERE intent = 'pi_late' AND concert_id <> 0";
    tests::wait_until("a refund is stored", async || region.query_number(refunds).await == 1).await;
}

#[tokio::test]
async fn a_webhook_with_a_wrong_signature_changes_nothing() {
    let region = PaymentRegion::new(3).await;
    let entry = region.hold(1, LONG_HOLD_MS).await;
    let started = region.start_payment(entry).await;
    let object = json!({"id": started.intent, "amount_received": PRICE, "currency": "eur"});
    let body =
        json!({"id": "evt_1", "type": "payment_intent.succeeded", "data": {"object": object}})
            .to_string();
    let now_ms = store::clock::now_ms();
    let now = i64::try_from(now_ms / 1_000).unwrap();
    let sign = |secret: &str, t: i64, text: &str| {
        harness::sandbox::signature(&[secret.to_owned()], t, text)
    };
    let secret = super::payment_region::SECRET;
    for header in [
        String::new(),
        sign("guess", now, &body),
        sign(secret, now - 301, &body),
        sign(secret, now + 301, &body),
        sign(secret, now, &format!("{body} ")),
        sign(secret, now, &body).replace("v1=", "v0="),
    ] {
        let refused = region.payments.receive_webhook(body.as_bytes(), &header, now_ms).await;
        assert!(matches!(refused, Err(WebhookError::Signature(_))), "{header}");
    }
    assert!(matches!(
        region.payments.receive_webhook(b"{", &sign(secret, now, "{"), now_ms).await,
        Err(WebhookError::Malformed(_))
    ));
    assert_eq!(region.query_number("SELECT count(*) FROM webhook_event").await, 0);
    assert_eq!(region.state(entry).await.0, "held");
    region
        .payments
        .receive_webhook(body.as_bytes(), &sign(secret, now, &body), now_ms)
        .await
        .unwrap();
    region.wait_for_state(entry, "sold").await;
}

#[tokio::test]
async fn a_free_reservation_is_sold_at_once_without_the_provider() {
    let region = PaymentRegion::new(6).await;
    let (entry, late) = (region.hold(2, 600_000.0).await, region.hold(1, 0.0).await);
    region.sql.execute("UPDATE reservation SET amount = 0", &[]).await.unwrap();
    let calls = (0..8).map(|_| region.payments.start(region.concert_id, entry, ID_TEXT));
    let answers = futures::future::join_all(calls).await;
    let first = answers[0].as_ref().unwrap();
    assert_eq!((first.intent.as_str(), first.client_secret.as_str()), ("free", ""));
    assert_eq!(first.checkout_url, None);
    assert!(
        answers.iter().all(|answer| answer.as_ref().unwrap() == first),
        "repeated calls return the same payment"
    );
    assert_eq!(region.state(entry).await.0, "sold");
    assert_eq!(region.query_number("SELECT count(*) FROM ticket WHERE status = 'valid'").await, 2);
    let refused = region.payments.start(region.concert_id, late, ID_TEXT).await;
    assert_matches!(refused, Err(PaymentStartError::NotHeld), "the hold has ended: {refused:?}");
    assert!(region.provider_payments().await.is_empty());
    region.assert_books_balance().await;
}

/// An older copy of the database lacks the reservation that the buyer paid for.
#[tokio::test]
async fn money_for_a_reservation_that_the_database_lacks_goes_back() {
    let region = PaymentRegion::new(10).await;
    let lost = region_api::Entry::new(0, 1, 777).unwrap();
    let intent = region.stray_payment(lost, PRICE).await;
    let done = "SELECT count(*) = 1 FROM refund WHERE done_at IS NOT NULL";
    region.wait_until_true(done).await;
    let provider = region.provider_payments().await;
    let payment = provider.iter().find(|payment| payment.intent == intent).unwrap();
    assert_eq!((payment.kept, region.provider_refunds().await.len()), (0, 1), "{payment:?}");
    region.assert_books_balance().await;
}
