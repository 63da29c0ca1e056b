//! Tests that late webhooks, a locked concert and a failing provider add no work and delay no other
//! buyers. Rows with the same time were written by one transaction.

use super::payment_region::{ID_TEXT, LONG_HOLD_MS, PRICE, PaymentRegion, insert_concert};
use inventory::holds::outbox::sql::load_oldest;
use inventory::holds::release::expire_holds;
use orders::payments::sql::store_events;
use orders::provider::provider_event::ProviderEvent;
use queue::FinalOutcome;
use region_api::Entry;
use serde_json::json;
use std::time::Duration;
use store::concerts::concert_lock::NoFencing;
use store::payment_pace::PaymentPace;

/// The locks that wait for the test's transaction.
const WAITING: &str =
    "pg_locks WHERE NOT granted AND pg_backend_pid() = ANY (pg_blocking_pids(pid))";
const SALE_TRANSACTIONS: &str =
    "SELECT count(DISTINCT changed_at) FROM reservation WHERE state = 'sold'";

/// A region without background work, whose provider sends no webhooks.
async fn quiet_region() -> PaymentRegion {
    let region =
        PaymentRegion::without_background(10, |config| config.jitter = Duration::ZERO).await;
    region.faults(json!({"webhook_drop": 1.0})).await;
    region
}

/// Continues with a new concert. Returns the id of the former one.
async fn change_concert(region: &mut PaymentRegion) -> i32 {
    region.sql.batch_execute("UPDATE concert SET concert = 'former'").await.unwrap();
    let concert_id = insert_concert(&region.sql, 10).await;
    std::mem::replace(&mut region.concert_id, concert_id)
}

fn event(kind: &str, intent: &str, entry: Entry) -> ProviderEvent {
    let event = json!({"event": format!("{kind}_{intent}"), "kind": kind, "intent": intent,
        "amount": PRICE, "currency": "EUR",
        "attached": {"region": "east", "concert": "demo", "entry": entry.to_i64()}});
    serde_json::from_value(event).unwrap()
}

/// Returns a paid hold and its undelivered event.
async fn paid_hold(region: &PaymentRegion) -> (Entry, ProviderEvent) {
    let entry = region.hold(1, LONG_HOLD_MS).await;
    let started = region.start_payment(entry).await;
    assert_eq!(region.pay(&started, "pm_card_visa").await, 200);
    (entry, event("succeeded", &started.intent, entry))
}

#[tokio::test]
async fn expired_paid_holds_share_a_transaction_and_so_do_their_late_webhooks() {
    let region = quiet_region().await;
    let mut late = Vec::new();
    for _ in 0..5 {
        let (entry, paid) = paid_hold(&region).await;
        region.end_hold(entry).await;
        late.extend(["failed", "processing"].map(|kind| event(kind, &paid.intent, entry)));
        late.push(paid);
    }

    region.start_background();
    region.wait_until_true("SELECT bool_and(state = 'sold') FROM reservation").await;
    assert_eq!(region.query_number(SALE_TRANSACTIONS).await, 1);

    store_events(&region.db, &late).await.unwrap();
    region.assert_books_balance().await;
    let transactions = "SELECT count(DISTINCT processed_at) FROM webhook_event";
    assert_eq!(region.query_number(transactions).await, 1);
}

#[tokio::test]
async fn the_sales_beside_those_of_a_halted_concert_share_a_transaction() {
    let mut region = quiet_region().await;
    let mut events = vec![paid_hold(&region).await.1];
    let halted = change_concert(&mut region).await;
    let halt = "UPDATE concert_lock SET halt_reason = 'a test' WHERE concert_id = $1";
    region.sql.execute(halt, &[&halted]).await.unwrap();
    for _ in 0..3 {
        events.push(paid_hold(&region).await.1);
    }
    store_events(&region.db, &events).await.unwrap();

    region.start_background();
    region.wait_until_true("SELECT count(processed_at) = 3 FROM webhook_event").await;
    assert_eq!(region.query_number(SALE_TRANSACTIONS).await, 1);
    assert_eq!(region.query_number("SELECT count(*) FROM ticket").await, 3);
}

#[tokio::test]
async fn a_locked_concert_delays_neither_the_expiry_nor_the_webhooks_of_another() {
    let mut region = quiet_region().await;
    let (cancelled, late_money) = paid_hold(&region).await;
    assert!(region.cancel(cancelled).await);
    store_events(&region.db, &[late_money]).await.unwrap();
    let expired = region.hold(1, LONG_HOLD_MS).await;
    region.start_payment(expired).await;
    region.end_hold(expired).await;

    let locked = change_concert(&mut region).await;
    let (paid, webhook) = paid_hold(&region).await;
    let unpaid = region.hold(1, LONG_HOLD_MS).await;
    region.start_payment(unpaid).await;

    let lock = format!("SELECT FROM concert_lock WHERE concert_id = {locked} FOR NO KEY UPDATE");
    region.sql.batch_execute(&format!("BEGIN; {lock}")).await.unwrap();
    region.start_background();
    region.wait_until_true(&format!("SELECT count(*) > 0 FROM {WAITING}")).await;
    let waiting = format!("SELECT min(virtualtransaction) FROM {WAITING}");
    let first: String = region.sql.query_one(&waiting, &[]).await.unwrap().get(0);

    store_events(&region.db, &[webhook]).await.unwrap();
    let end = "UPDATE reservation SET hold_expires_at = now() WHERE entry = $1";
    region.db.execute(end, &[&unpaid.to_i64()]).await.unwrap();
    region.wait_for_state(paid, "sold").await;
    region.wait_for_state(unpaid, "expired").await;
    let still_waiting =
        format!("SELECT count(*) FROM {WAITING} AND virtualtransaction = '{first}'");
    assert_eq!(region.query_number(&still_waiting).await, 1);

    region.sql.batch_execute("COMMIT").await.unwrap();
    region.concert_id = locked;
    region.wait_for_state(expired, "expired").await;
    region.wait_for_state(cancelled, "sold").await;
}

#[tokio::test]
async fn batches_with_the_same_webhooks_in_another_order_do_not_deadlock() {
    let region = quiet_region().await;
    let events = ["b", "a"].map(|intent| event("failed", intent, Entry::new(0, 1, 1).unwrap()));
    let insert = "INSERT INTO webhook_event (event_id, kind, payload) VALUES ($1, 'failed', '{}')";
    region.sql.batch_execute("BEGIN").await.unwrap();
    region.sql.execute(insert, &[&"failed_a"]).await.unwrap();

    let other_batch = async {
        region.wait_until_true(&format!("SELECT count(*) > 0 FROM {WAITING}")).await;
        region.sql.execute(insert, &[&"failed_b"]).await.unwrap();
        region.sql.batch_execute("COMMIT").await.unwrap();
    };
    assert_eq!(tokio::join!(store_events(&region.db, &events), other_batch).0.unwrap(), 0);
}

#[tokio::test]
async fn a_hold_whose_payment_does_not_open_lasts_longer_and_ends_without_a_lapse() {
    let region = PaymentRegion::without_background(12, |_| {}).await;
    let (tried, idle) = (region.hold(1, LONG_HOLD_MS).await, region.hold(1, LONG_HOLD_MS).await);
    let age = "UPDATE reservation SET held_at = held_at - interval '1 hour',
        hold_expires_at = now() + interval '1 min'";
    region.sql.batch_execute(age).await.unwrap();

    region.faults(json!({"fail_before": 1.0, "operations": ["create"]})).await;
    for _ in 0..10 {
        region.payments.start(region.concert_id, tried, ID_TEXT).await.unwrap_err();
    }
    for _ in 0..9 {
        assert!(!region.context.opening_watch.is_failing());
        let other = region.hold(1, LONG_HOLD_MS).await;
        region.payments.start(region.concert_id, other, ID_TEXT).await.unwrap_err();
    }
    assert!(region.context.opening_watch.is_failing());
    let renewed =
        "SELECT count(*) FROM reservation WHERE hold_expires_at > now() + interval '8 min'";
    assert_eq!(region.query_number(renewed).await, 10, "all but the idle one");

    let day = "UPDATE tier SET admits_from = now(), admits_until = now() + interval '5 min'";
    region.sql.batch_execute(&format!("{age}; {day}")).await.unwrap();
    region.payments.start(region.concert_id, tried, ID_TEXT).await.unwrap_err();
    let capped = "SELECT count(*) FROM reservation, tier WHERE hold_expires_at = admits_until";
    assert_eq!(region.query_number(capped).await, 1, "no hold outlasts its day");

    let refuse_card = "UPDATE reservation SET last_payment = 'refused', last_payment_at = now()
        WHERE entry = $1";
    region.sql.execute(refuse_card, &[&idle.to_i64()]).await.unwrap();
    for entry in [tried, idle] {
        region.end_hold(entry).await;
        expire_holds(&region.db, region.concert_id, 10, &NoFencing).await.unwrap();
    }
    let messages = load_oldest(&region.db, 10).await.unwrap();
    let outcomes = Vec::from_iter(messages.iter().map(|message| message.final_entry.outcome));
    assert_eq!(outcomes, [FinalOutcome::Unserved, FinalOutcome::Lapsed]);

    region.faults(json!({})).await;
    region.start_payment(region.hold(1, LONG_HOLD_MS).await).await;
    assert!(!region.context.opening_watch.is_failing());
}

#[tokio::test]
async fn waiting_buyers_follow_a_new_limit_in_batches_for_which_the_caller_does_not_wait() {
    let (region, pace) = (quiet_region().await, PaymentPace::default());
    pace.set_own_limits(Some(4), None);
    pace.follow_limits(&region.db).await.unwrap();
    let crowd = "UPDATE provider_limit SET opened_until = now() + interval '2 h';
        INSERT INTO reservation (concert_id, entry, user_hash, arrival_ms, state, tier, quantity,
            amount, commit_seq, held_at, pay_opens_at, hold_expires_at)
        SELECT concert_id, n, gen_random_uuid(), n, 'held', 0, 1, 1, 1, now(),
            now() + (3600 + n) * interval '1 s', now() + (4200 + n) * interval '1 s'
        FROM concert, generate_series(1, 1500) n";
    region.sql.batch_execute(crowd).await.unwrap();

    region.sql.batch_execute("BEGIN; LOCK reservation IN SHARE MODE").await.unwrap();
    pace.set_own_limits(Some(2), None);
    pace.follow_limits(&region.db).await.unwrap();
    region.sql.batch_execute("COMMIT").await.unwrap();

    let is_spread = "SELECT count(DISTINCT pay_opens_at - entry * interval '2 s') = 1
        AND bool_and(hold_expires_at - pay_opens_at = interval '10 min') FROM reservation";
    region.wait_until_true(is_spread).await;
    assert_eq!(region.query_number("SELECT count(DISTINCT xmin::text) FROM reservation").await, 2);
}

#[tokio::test]
async fn waiting_buyers_get_the_openings_of_cancelled_holds_and_keep_the_end_of_their_own() {
    let (region, pace) = (quiet_region().await, PaymentPace::default());
    pace.set_own_limits(Some(2), None);
    pace.follow_limits(&region.db).await.unwrap();
    let crowd = "UPDATE provider_limit SET opened_until = now() + interval '3001 s';
        INSERT INTO reservation (concert_id, entry, user_hash, arrival_ms, state, tier, quantity,
            amount, commit_seq, held_at, pay_opens_at, hold_expires_at)
        SELECT concert_id, n, gen_random_uuid(), n, 'held', 0, 1, 1, 1, now(),
            now() + n * interval '1 s', now() + (600 + n) * interval '1 s'
        FROM concert, generate_series(1, 3000) n;
        UPDATE reservation SET state = 'cancelled' WHERE entry % 2 = 1 OR entry BETWEEN 1 AND 100";
    region.sql.batch_execute(crowd).await.unwrap();

    let wait_s = "SELECT extract(epoch FROM opened_until - now())::bigint FROM provider_limit";
    tests::wait_until("the next hold needs to wait only for the remaining ones", async || {
        pace.follow_limits(&region.db).await.unwrap();
        region.query_number(wait_s).await <= 1_451
    })
    .await;
    let wrong = "SELECT count(*) FROM (
        SELECT *, pay_opens_at - lag(pay_opens_at) OVER (ORDER BY entry) AS gap
        FROM reservation WHERE state = 'held'
    ) r WHERE gap <> interval '1 s' OR hold_expires_at <> held_at + (600 + entry) * interval '1 s'";
    assert_eq!(region.query_number(wrong).await, 0);
}

#[tokio::test]
async fn a_webhook_is_answered_after_its_sale_and_also_if_that_fails() {
    let region = PaymentRegion::new(10).await;
    let states = "SELECT count(*) FROM webhook_event WHERE kind = 'succeeded'";
    for (number, is_halted) in [(1, false), (2, true)] {
        let entry = region.hold(1, LONG_HOLD_MS).await;
        let started = region.start_payment(entry).await;
        let halt = "UPDATE concert_lock SET halt_reason = CASE WHEN $1 THEN 'a test' END";
        region.sql.execute(halt, &[&is_halted]).await.unwrap();
        region.pay(&started, "pm_card_visa").await;
        region.wait_until_true(&format!("SELECT ({states}) = {number}")).await;
        assert_eq!(region.state(entry).await.0, if is_halted { "held" } else { "sold" });
    }
    let unclaimed = format!("{states} AND processed_at IS NOT NULL AND attempts = 0");
    assert_eq!(region.query_number(&unclaimed).await, 1);

    region.sql.execute("UPDATE concert_lock SET halt_reason = NULL", &[]).await.unwrap();
    region.assert_books_balance().await;
    assert_eq!(region.query_number("SELECT count(*) FROM ticket").await, 2);
}
