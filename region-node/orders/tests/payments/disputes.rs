//! Tests of disputes: who has the money decides whether the tickets are valid.

use super::payment_region::{AVAILABLE, LONG_HOLD_MS, PRICE, PaymentRegion};
use orders::payments::WebhookError;
use orders::tickets::sql::ticket_copies::record_uses;
use region_api::Timestamp;
use region_api::wire::TicketUse;
use serde_json::json;
use tokio_postgres::Row;

const VOID_TICKETS: &str = "SELECT count(*) FROM ticket WHERE status = 'void'";

/// Sells two tickets of three. Returns the reservation and its payment intent.
async fn sell(region: &PaymentRegion) -> (region_api::Entry, String) {
    let entry = region.hold(2, LONG_HOLD_MS).await;
    let started = region.start_payment(entry).await;
    region.pay(&started, "pm_card_visa").await;
    region.wait_for_state(entry, "sold").await;
    (entry, started.intent)
}

#[tokio::test]
async fn disputed_tickets_are_void_until_the_seller_wins() {
    let region = PaymentRegion::new(3).await;
    let (entry, intent) = sell(&region).await;
    let used = "UPDATE ticket SET status = 'used', used_at = now() WHERE number = 1";
    region.sql.execute(used, &[]).await.unwrap();
    region.provider_action(&intent, "dispute").await;
    region.wait_until_true("SELECT count(*) = 2 FROM ticket WHERE status = 'void'").await;
    assert_eq!(region.state(entry).await.0, "sold");
    assert_eq!(region.query_number(AVAILABLE).await, 1, "disputed tickets are not sold again");
    region.provider_action(&intent, "dispute-won").await;
    region.wait_until_true("SELECT count(*) = 0 FROM ticket WHERE status = 'void'").await;
    let used = "SELECT count(*) FROM ticket WHERE status = 'used' AND number = 1";
    assert_eq!(region.query_number(used).await, 1, "a used ticket does not become valid again");
    region.assert_books_balance().await;
}

#[tokio::test]
async fn a_dispute_voids_a_ticket_that_is_being_admitted() {
    let region = PaymentRegion::new(3).await;
    let (_, intent) = sell(&region).await;
    let admit = "UPDATE ticket SET status = 'used', used_at = now() WHERE number = 1";
    region.during_change(admit, region.provider_action(&intent, "dispute")).await;
    region.wait_until_true("SELECT disputed FROM payment").await;
    assert_eq!(region.query_number(VOID_TICKETS).await, 2);
}

#[tokio::test]
async fn an_admission_in_the_backup_region_is_recorded_while_its_ticket_is_being_voided() {
    let region = PaymentRegion::new(3).await;
    sell(&region).await;
    let tickets = region.sql.query("SELECT ticket_id, number::bigint FROM ticket", &[]).await;
    let admission = |row: &Row| TicketUse {
        ticket: row.get("ticket_id"),
        used_at: Timestamp::from_ms(row.get::<_, i64>("number").unsigned_abs() * 1_000),
    };
    let uses: Vec<_> = tickets.unwrap().iter().map(admission).collect();
    let record = record_uses(&region.db, &uses);
    region.during_change("UPDATE ticket SET status = 'void'", record).await.unwrap();
    let used = "SELECT count(*) FROM ticket WHERE used_at = to_timestamp(number)";
    assert_eq!(region.query_number(used).await, 2, "else a won dispute would make them valid");
    assert_eq!(region.query_number(VOID_TICKETS).await, 2);
}

#[tokio::test]
async fn a_lost_dispute_frees_the_tickets() {
    let region = PaymentRegion::new(3).await;
    let (entry, intent) = sell(&region).await;
    region.provider_action(&intent, "dispute").await;
    region.wait_until_true("SELECT count(*) = 2 FROM ticket WHERE status = 'void'").await;
    region.provider_action(&intent, "dispute-lost").await;
    region.wait_for_state(entry, "refunded").await;
    assert_eq!(region.query_number(AVAILABLE).await, 3);
    region.assert_books_balance().await;
}

#[tokio::test]
async fn an_inquiry_changes_nothing_until_it_becomes_a_dispute() {
    let region = PaymentRegion::new(3).await;
    let (_, intent) = sell(&region).await;
    region.provider_action(&intent, "inquiry").await;
    region.wait_until_settled().await;
    assert_eq!(region.query_number(VOID_TICKETS).await, 0);
    region.provider_action(&intent, "dispute").await;
    region.wait_until_true("SELECT count(*) = 2 FROM ticket WHERE status = 'void'").await;
}

#[tokio::test]
async fn an_event_of_an_earlier_stage_does_not_undo_a_later_one() {
    let region = PaymentRegion::new(3).await;
    let (_, intent) = sell(&region).await;
    region.faults(json!({"webhook_hold": true})).await;
    region.provider_action(&intent, "dispute").await;
    region.provider_action(&intent, "dispute-won").await;
    let release = format!("{}/control/webhooks/release?reversed=true", region.url);
    region.http.post(release).bearer_auth("control").send().await.unwrap();
    region.wait_until_settled().await;
    assert_eq!(region.query_number(VOID_TICKETS).await, 0);
}

/// A payment that bought nothing is disputed before its refund has been made.
#[tokio::test]
async fn a_refund_waits_for_the_end_of_a_dispute() {
    for (end, refunds) in [("dispute-won", 1), ("dispute-lost", 0)] {
        let region = PaymentRegion::new(3).await;
        region.faults(json!({"fail_before": 1.0, "operations": ["refund"]})).await;
        let entry = region.hold(2, LONG_HOLD_MS).await;
        let stray = region.stray_payment(entry, PRICE).await;
        region.wait_until_true("SELECT count(*) = 1 FROM refund").await;
        region.provider_action(&stray, "dispute").await;
        region.faults(json!({})).await;
        region.wait_until_true("SELECT try_after > now() + interval '1 hour' FROM refund").await;
        region.provider_action(&stray, end).await;
        region.wait_until_true("SELECT done_at IS NOT NULL FROM refund").await;
        assert_eq!(region.provider_refunds().await.len(), refunds, "{end}");
        region.assert_books_balance().await;
    }
}

#[tokio::test]
async fn a_dispute_about_another_region_s_payment_is_forwarded() {
    let region = PaymentRegion::new(3).await;
    let form = [
        ("amount", "500"),
        ("currency", "eur"),
        ("metadata[region]", "west"),
        ("metadata[concert]", "demo"),
        ("metadata[entry]", "7"),
    ];
    let url = format!("{}/v1/payment_intents", region.url);
    let made = region.http.post(&url).bearer_auth("sk_test").form(&form).send().await.unwrap();
    let made: serde_json::Value = made.json().await.unwrap();
    let intent = made["id"].as_str().unwrap();
    region.faults(json!({"webhook_drop": 1.0})).await;
    region.provider_action(intent, "succeed").await;
    region.provider_action(intent, "dispute").await;
    let dispute = json!({"id": intent.replace("pi_", "dp_"), "payment_intent": intent,
                         "amount": 500, "currency": "eur", "status": "needs_response"});
    let event = region.webhook("evt_1", "charge.dispute.created", dispute.clone()).await;
    assert!(matches!(event, Err(WebhookError::Foreign(region)) if region == "west"));
    // Without an answer, nobody knows whose payment it is. The provider repeats the webhook.
    region.faults(json!({"fail_before": 1.0, "operations": ["retrieve"]})).await;
    let event = region.webhook("evt_1", "charge.dispute.created", dispute).await;
    assert!(matches!(event, Err(WebhookError::Provider(_))));
    assert_eq!(region.query_number("SELECT count(*) FROM webhook_event").await, 0);
}
