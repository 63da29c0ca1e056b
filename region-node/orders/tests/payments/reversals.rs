//! The provider's state counts: pending, failed and outside refunds, and partial disputes.

use super::paid_order::PaidOrder;
use super::payment_region::{AVAILABLE, PRICE, PaymentRegion, SECRET, shorten_timeouts};
use common::reloaded::Reloaded;
use common::secret_versions::SecretVersions;
use orders::payments::refunds::sql::open_refunds::FailedRefundDecision::{PaidOtherwise, Retry};
use orders::payments::{PaymentService, PaymentsConfig};
use orders::provider::stripe::StripeClient;
use orders::settlement::archive;
use region_api::wire::reversal::OpenRefundStatus::{Disputed, Failed, Pending, Unsent};
use serde_json::json;
use tests::region::east;
use tokio_util::sync::DropGuard;
use uuid::Uuid;

const POSTPONE_REFUNDS: &str = "ALTER TABLE refund ALTER try_after SET DEFAULT 'infinity'";

/// Runs the background work against the region's sandbox, with this provider name and API key.
fn new_node(region: &PaymentRegion, name: &'static str, api_key: &'static str) -> PaymentService {
    let fixed = |secret: &'static str| Reloaded::fixed(SecretVersions::single(secret));
    let provider = StripeClient::new(name, region.url.parse().unwrap(), fixed(api_key)).unwrap();
    let mut config = PaymentsConfig::new(east(), fixed(SECRET));
    shorten_timeouts(&mut config);
    PaymentService::new(region.db.clone(), provider, region.context.clone(), config)
}

fn start_node(region: &PaymentRegion, name: &'static str, api_key: &'static str) -> DropGuard {
    let payments = new_node(region, name, api_key);
    let stop = region.stop.child_token();
    let guard = stop.clone().drop_guard();
    tokio::spawn(async move { payments.run(stop).await });
    guard
}

/// Requests a refund as another node did. Release 76d8c98 sent no `metadata[tickets]`.
async fn send(region: &PaymentRegion, order: &PaidOrder<'_>, id: Uuid, more: &[(&str, &str)]) {
    let id = id.to_string();
    let form = [&[("payment_intent", order.intent.as_str()), ("metadata[refund]", &id)], more];
    let request = region.http.post(format!("{}/v1/refunds", region.url)).bearer_auth("sk_test");
    let request = request.header("idempotency-key", &id).form(&form.concat());
    assert_eq!(request.send().await.unwrap().status(), 200);
}

#[tokio::test]
async fn money_is_owed_until_it_has_arrived_and_again_if_it_comes_back() {
    let region = PaymentRegion::new(2).await;
    let order = region.buy(2).await;
    region.faults(json!({"refunds_pending": true})).await;
    region.cancel_concert().await;
    order.expect(0, 0, &[(Pending, 2 * PRICE)]).await;
    let id = region.open_refunds().await[0].id;
    assert!(!region.decide(id, Retry).await, "it has not failed");
    order.then("refund-succeeded").await;
    order.expect(0, 2 * PRICE, &[]).await;
    order.then("refund-failed").await;
    order.expect(0, 0, &[(Failed, 2 * PRICE)]).await;

    assert!(region.decide(id, Retry).await);
    order.expect(0, 0, &[(Pending, 2 * PRICE)]).await;
    region.faults(json!({"webhook_drop": 1.0})).await;
    order.then("refund-succeeded").await;
    let hours_pass = "UPDATE refund SET try_after = now() RETURNING done_at IS NOT NULL";
    region.wait_until_true(hours_pass).await;
    order.expect(0, 2 * PRICE, &[]).await;
}

#[tokio::test]
async fn a_failed_refund_that_was_paid_in_another_way_is_not_sent_with_the_rest() {
    let region = PaymentRegion::new(4).await;
    let (by_transfer, in_dashboard) = (region.buy(2).await, region.buy(2).await);
    for order in [&by_transfer, &in_dashboard] {
        order.return_ticket(1).await;
        order.then("refund-failed").await;
        order.expect(1, 0, &[(Failed, PRICE)]).await;
    }
    in_dashboard.then("refund?amount=5000").await;
    in_dashboard.expect(1, PRICE, &[]).await;
    let id = region.open_refunds().await[0].id;
    assert!(region.decide(id, PaidOtherwise("transfer")).await);
    assert!(!region.decide(id, PaidOtherwise("transfer")).await, "only once");

    region.cancel_concert().await;
    by_transfer.expect(0, PRICE, &[]).await;
    in_dashboard.expect(0, 2 * PRICE, &[]).await;
}

#[tokio::test]
async fn an_outside_refund_is_subtracted_from_later_ones_even_without_its_webhook() {
    let region = PaymentRegion::new(3).await;
    let order = region.buy(3).await;
    order.then("refund?amount=5000").await;
    order.expect(3, PRICE, &[]).await;
    assert_eq!(region.query_number("SELECT amount FROM reversal").await, PRICE);
    order.return_ticket(1).await;
    order.expect(2, PRICE, &[]).await;

    region.faults(json!({"webhook_drop": 1.0})).await;
    order.then("refund?amount=500").await;
    order.return_ticket(2).await;
    order.expect(1, 2 * PRICE, &[]).await;
}

#[tokio::test]
async fn an_outside_refund_that_fails_is_owed() {
    let region = PaymentRegion::new(2).await;
    let (goodwill, whole) = (region.buy(1).await, region.buy(1).await);
    goodwill.then("refund?amount=500").await;
    goodwill.then("refund-failed").await;
    goodwill.expect(1, 0, &[(Failed, 500)]).await;
    assert!(region.decide(region.open_refunds().await[0].id, Retry).await);
    goodwill.expect(1, 500, &[]).await;

    whole.then("refund").await;
    whole.then("refund-failed").await;
    whole.expect(0, PRICE, &[]).await;
}

#[tokio::test]
async fn a_lost_partial_dispute_leaves_the_buyer_the_rest_of_the_money_or_the_tickets() {
    let region = PaymentRegion::new(12).await;
    let (unused, used, owed) = (region.buy(4).await, region.buy(4).await, region.buy(4).await);
    let admit = "UPDATE ticket SET status = 'used', used_at = now() WHERE entry = $1";
    region.sql.execute(admit, &[&used.entry.to_i64()]).await.unwrap();
    owed.return_ticket(1).await;
    owed.then("refund-failed").await;
    for order in [&unused, &used, &owed] {
        order.then("dispute?amount=5000").await;
        order.then("dispute-lost").await;
    }
    unused.expect(0, 3 * PRICE, &[]).await;
    used.expect(4, 0, &[]).await;
    owed.expect(3, 0, &[]).await;
    assert_eq!(region.query_number(AVAILABLE).await, 5);
}

#[tokio::test]
async fn a_partial_dispute_refunds_nothing_to_a_guest_who_has_entered_and_left() {
    let region = PaymentRegion::new(2).await;
    let order = region.buy(2).await;
    let leave = "INSERT INTO door_event (ticket_id, kind, admitted_at, concert)
                 SELECT ticket_id, 'exit', now(), concert FROM ticket, concert";
    region.sql.batch_execute(leave).await.unwrap();
    order.then("dispute?amount=5000").await;
    order.then("dispute-lost").await;
    order.expect(2, 0, &[]).await;
}

#[tokio::test]
async fn a_dispute_that_is_won_after_a_whole_refund_ends_in_the_books() {
    let region = PaymentRegion::new(1).await;
    let order = region.buy(1).await;
    order.return_ticket(1).await;
    order.then("dispute?amount=500").await;
    order.then("dispute-won").await;
    order.expect(0, PRICE, &[]).await;
    region.wait_until_quiet().await;
    let won = "SELECT count(*) FROM reversal WHERE status = 'dispute_won'";
    assert_eq!(region.query_number(won).await, 1);
}

#[tokio::test]
async fn a_cancellation_waits_for_all_disputes_and_refunds_what_they_leave() {
    let region = PaymentRegion::new(4).await;
    let order = region.buy(4).await;
    for action in ["dispute?amount=1000", "dispute?amount=6000", "dispute-won"] {
        order.then(action).await;
    }
    order.expect(0, 0, &[]).await;
    region.cancel_concert().await;
    order.expect(0, 0, &[(Disputed, 4 * PRICE)]).await;
    order.then("dispute-lost").await;
    order.expect(0, 4 * PRICE - 6000, &[]).await;
}

#[tokio::test]
async fn a_ticket_whose_return_a_restore_has_lost_is_not_refunded_again() {
    let region = PaymentRegion::new(6).await;
    let (unnamed, named) = (region.buy(3).await, region.buy(3).await);
    region.faults(json!({"webhook_drop": 1.0})).await;
    send(&region, &unnamed, Uuid::now_v7(), &[("amount", "5000")]).await;
    unnamed.return_ticket(1).await;
    unnamed.expect(2, PRICE, &[]).await;

    send(&region, &named, Uuid::now_v7(), &[("amount", "5000"), ("metadata[tickets]", "2")]).await;
    named.return_ticket(3).await;
    named.expect(1, 2 * PRICE, &[]).await;
    assert_eq!(named.reversals().await[0].ticket_numbers, [3]);
}

/// The old node stored each refund, and stopped before its request, after it, or after it had taken
/// a pending refund for paid.
#[tokio::test]
async fn refunds_that_release_76d8c98_began_complete_once() {
    let region = PaymentRegion::new(12).await;
    region.sql.batch_execute(POSTPONE_REFUNDS).await.unwrap();
    let mut orders = Vec::new();
    for stage in ["stored", "sent", "done"] {
        for quantity in [1, 3] {
            orders.push((stage, i64::from(quantity) - 1, region.buy(quantity).await));
        }
    }
    for (stage, tickets_left, order) in &orders {
        region.faults(json!({"webhook_drop": 1.0, "refunds_pending": *stage == "done"})).await;
        order.return_ticket(1).await;
        let stop = "UPDATE refund SET attempts = 1, done_at = CASE WHEN $2 = 'done' THEN now() END
                    WHERE intent = $1 RETURNING refund_id";
        let id = region.sql.query_one(stop, &[&order.intent, stage]).await.unwrap().get(0);
        if *stage != "stored" {
            let amount = (*tickets_left > 0).then_some(("amount", "5000"));
            send(&region, order, id, amount.as_slice()).await;
        }
    }

    region.faults(json!({})).await;
    region.sql.execute("UPDATE refund SET try_after = now()", &[]).await.unwrap();
    for (stage, tickets_left, order) in &orders {
        if *stage == "done" {
            order.then("refund-failed").await;
            order.expect(*tickets_left, 0, &[(Failed, PRICE)]).await;
            assert!(region.decide(region.open_refunds().await[0].id, Retry).await);
        }
        order.expect(*tickets_left, PRICE, &[]).await;
    }
}

#[tokio::test]
async fn a_node_of_release_76d8c98_cannot_claim_a_refund_that_it_would_overpay() {
    let region = PaymentRegion::new(4).await;
    region.sql.batch_execute(POSTPONE_REFUNDS).await.unwrap();
    let (plain, with_goodwill) = (region.buy(2).await, region.buy(2).await);
    with_goodwill.then("refund?amount=500").await;
    region.wait_until_quiet().await;
    plain.return_ticket(1).await;
    with_goodwill.return_ticket(1).await;

    let old_claim = "UPDATE refund SET attempts = attempts + 1 RETURNING intent";
    let claimed: String = region.sql.query_one(old_claim, &[]).await.unwrap().get(0);
    assert_eq!(claimed, plain.intent);
    region.sql.execute("UPDATE refund SET try_after = now()", &[]).await.unwrap();
    with_goodwill.expect(1, PRICE, &[]).await;
}

#[tokio::test]
async fn a_refund_gets_a_new_key_after_an_error_that_the_provider_has_stored() {
    let region = PaymentRegion::new(2).await;
    for (fault, spent_keys) in [("fail_after", 0), ("fail_before", 1)] {
        let order = region.buy(1).await;
        region.faults(json!({fault: 1.0, "operations": ["refund"]})).await;
        order.return_ticket(1).await;
        region.wait_until_true("SELECT min(attempts) >= 2 FROM refund").await;
        region.faults(json!({})).await;
        order.expect(0, PRICE, &[]).await;
        assert_eq!(region.query_number("SELECT sum(spent_keys) FROM refund").await, spent_keys);
    }
}

#[tokio::test]
async fn only_the_tickets_that_a_test_key_has_sold_end_with_the_live_key() {
    let mut region = PaymentRegion::new(3).await;
    let real = region.buy(1).await.entry;
    region.payments = new_node(&region, "stripe", "sk_test_1");
    let test = region.buy(2).await;
    assert_eq!(test.count_tickets("status = 'valid'").await, 2);
    let inherit = "
        UPDATE region SET write_offs = jsonb_build_object(
            'west', jsonb_build_object('at', '2099-01-01T00:00:00Z', 'heir', region));
        INSERT INTO ticket_copy (ticket_id, region, concert, tier, entry, number, quantity,
            user_hash, reservation, code, amount, currency, status, issued_at, is_test)
        SELECT gen_random_uuid(), 'west', 'other', 'A', 1, 1, 1, gen_random_uuid(), '', '', 1000,
            'EUR', 'valid', now(), is_test
        FROM unnest(ARRAY[true, NULL]) is_test";
    region.db.client().await.unwrap().batch_execute(inherit).await.unwrap();

    let _node = start_node(&region, "stripe", "sk_live_1");
    let ended = "SELECT bool_and((status = 'void') = (is_test IS TRUE)) FROM ticket_copy";
    region.wait_until_true(ended).await;
    region.wait_for_state(test.entry, "refunded").await;
    assert_eq!(test.count_tickets("status = 'void'").await, 2);
    region.wait_for_state(real, "sold").await;
    assert_eq!(region.query_number("SELECT sum(refunded)::bigint FROM quota").await, 2);
    assert_eq!(region.open_refunds().await, []);
}

#[tokio::test]
async fn a_partial_refund_that_stripe_makes_after_its_error_is_paid_once() {
    let region = PaymentRegion::without_background(3, |_| {}).await;
    region.sql.batch_execute(POSTPONE_REFUNDS).await.unwrap();
    let _node = start_node(&region, "stripe", "sk_test");
    let order = region.buy(3).await;
    order.return_ticket(1).await;
    let id = region.open_refunds().await[0].id.to_string();
    let form = [
        ("payment_intent", order.intent.as_str()),
        ("metadata[refund]", id.as_str()),
        ("amount", "5000"),
    ];
    let url = format!("{}/v1/refunds", region.url);
    let request = || region.http.post(&url).bearer_auth("sk_test").form(&form);
    region.faults(json!({"fail_before": 1.0, "operations": ["refund"]})).await;
    assert_eq!(request().header("idempotency-key", &id).send().await.unwrap().status(), 500);

    region.faults(json!({})).await;
    region.sql.execute("UPDATE refund SET try_after = now()", &[]).await.unwrap();
    region.wait_until_true("SELECT attempts >= 3 OR done_at IS NOT NULL FROM refund").await;
    // Stripe completes the first request.
    assert_eq!(request().send().await.unwrap().status(), 200);
    order.expect(2, PRICE, &[]).await;
}

#[tokio::test]
async fn a_refund_stays_unsent_until_an_ended_api_key_is_replaced() {
    let region = PaymentRegion::without_background(1, |_| {}).await;
    let node = start_node(&region, "sandbox", "sk_ended");
    let order = region.buy(1).await;
    order.return_ticket(1).await;
    region.wait_until_true("SELECT attempts > 5 OR status <> 'unsent' FROM refund").await;
    let refund = region.open_refunds().await.remove(0);
    assert_eq!((refund.status, refund.owed.amount), (Unsent, PRICE));

    drop(node);
    region.start_background();
    order.expect(0, PRICE, &[]).await;
}

#[tokio::test]
async fn a_refund_that_the_provider_keeps_refusing_is_left_to_an_operator() {
    let region = PaymentRegion::new(1).await;
    let insert =
        "INSERT INTO refund (refund_id, intent, concert_id, entry, amount, currency, reason)
                  VALUES (gen_random_uuid(), 'pi_unknown', 0, 1, 500, 'EUR', 'late_payment')";
    region.sql.execute(insert, &[]).await.unwrap();
    region.wait_until_quiet().await;
    let refund = region.open_refunds().await.remove(0);
    assert_eq!((refund.status, refund.owed.amount), (Failed, 500));
    assert!(refund.failure.unwrap().contains("resource_missing"));
}

async fn archive_concert(region: &PaymentRegion) {
    let archive = "UPDATE concert SET closed_at = now(), settling_since = now(),
                   settled_at = now(), archived_at = now(); DELETE FROM concert_lock";
    region.sql.batch_execute(archive).await.unwrap();
    archive::delete_rows(&region.db, &[region.concert_id]).await.unwrap();
}

#[tokio::test]
async fn a_refund_that_was_paid_in_another_way_stays_paid_after_the_archiving() {
    let region = PaymentRegion::new(3).await;
    let orders = [region.buy(1).await, region.buy(2).await];
    for order in &orders {
        order.then("refund?amount=500").await;
        order.return_ticket(1).await;
        order.then("refund-failed").await;
        region.wait_until_quiet().await;
        assert!(region.decide(region.open_refunds().await[0].id, PaidOtherwise("transfer")).await);
    }
    archive_concert(&region).await;

    for order in &orders {
        region.payments.reconcile_payment(&order.intent).await.unwrap();
        order.expect(0, 500, &[]).await;
    }
}

#[tokio::test]
async fn a_refund_that_fails_after_the_archiving_is_owed_again() {
    let region = PaymentRegion::new(2).await;
    let order = region.buy(2).await;
    order.then("refund?amount=500").await;
    order.return_ticket(1).await;
    order.expect(1, PRICE, &[]).await;
    archive_concert(&region).await;

    order.then("refund-failed").await;
    order.expect(0, 500, &[(Failed, PRICE - 500)]).await;
    assert!(region.decide(region.open_refunds().await[0].id, Retry).await);
    order.expect(0, PRICE, &[]).await;
}

#[tokio::test]
async fn an_unreadable_event_does_not_fail_its_batch() {
    let region = PaymentRegion::without_background(1, |_| {}).await;
    let insert =
        "INSERT INTO webhook_event (event_id, kind, payload) VALUES ('evt_1', 'new', '{}')";
    region.sql.execute(insert, &[]).await.unwrap();
    let order = region.pay_order(1).await;
    region.wait_until_true("SELECT count(*) = 2 FROM webhook_event").await;
    let claimed = orders::payments::sql::claim_events(&region.db, 10, Default::default()).await;
    let intents: Vec<String> = claimed.unwrap().into_iter().map(|event| event.intent).collect();
    assert_eq!(intents, [order.intent]);
}
