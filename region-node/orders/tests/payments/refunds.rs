//! Tests of refunds for which the provider has to be asked: after their idempotency keys have
//! expired, and after a lost dispute.

use super::payment_region::{LONG_HOLD_MS, PRICE, PaymentRegion};
use orders::payments::refunds::sql::manual_refund::{RefundRequester, refund_order};
use serde_json::json;
use tests::wait_until;

#[tokio::test]
async fn a_partial_refund_is_not_repeated_after_its_idempotency_key_has_expired() {
    let region = PaymentRegion::without_background(4, |_| {}).await;
    let background = region.start_background();
    let entry = region.hold(4, LONG_HOLD_MS).await;
    region.pay(&region.start_payment(entry).await, "pm_card_visa").await;
    region.wait_for_state(entry, "sold").await;
    let refund = async |number: u16| {
        let by = RefundRequester::Operator { name: "ann", why: "ill", numbers: Some(&[number]) };
        let (db, fencing) = (&region.db, &*region.context);
        refund_order(db, region.concert_id, entry.to_i64(), by, fencing).await.unwrap().unwrap();
    };
    // The provider makes the first refund, but its answers are lost. The second is never requested.
    region.faults(json!({"fail_after": 1.0, "operations": ["refund"]})).await;
    refund(1).await;
    let made = async || region.provider_refunds().await.len();
    wait_until("the provider has made the refund", async || made().await == 1).await;
    background.abort();
    assert!(background.await.unwrap_err().is_cancelled());
    refund(2).await;

    region.faults(json!({})).await;
    let expire = format!("{}/control/idempotency-keys/expire", region.url);
    let expired = region.http.post(expire).bearer_auth("control").send().await.unwrap();
    assert_eq!(expired.status(), 200);
    let a_day_passes = "UPDATE refund SET created_at = created_at - interval '1 day'";
    region.sql.execute(a_day_passes, &[]).await.unwrap();
    region.start_background();
    region.wait_until_true("SELECT count(DISTINCT provider_refund) = 2 FROM refund").await;
    let payment = region.provider_payments().await.remove(0);
    assert_eq!((made().await, payment.kept), (2, 2 * PRICE), "{payment:?}");
}

#[tokio::test]
async fn a_refund_ends_if_its_payment_was_lost_in_a_dispute_without_a_webhook() {
    let region = PaymentRegion::new(1).await;
    let entry = region.hold(1, LONG_HOLD_MS).await;
    let started = region.start_payment(entry).await;
    region.pay(&started, "pm_card_visa").await;
    region.wait_for_state(entry, "sold").await;
    region.faults(json!({"webhook_drop": 1.0})).await;
    region.provider_action(&started.intent, "dispute").await;
    region.provider_action(&started.intent, "dispute-lost").await;
    let cancel = "UPDATE concert SET cancelled_at = now(), voiding_due_at = now()";
    region.sql.execute(cancel, &[]).await.unwrap();
    region.wait_until_true("SELECT count(done_at) = 1 FROM refund").await;
    assert!(region.provider_refunds().await.is_empty());
    region.assert_books_balance().await;
}
