//! A payment belongs to one installation and one hold.

use super::payment_region::{LONG_HOLD_MS, PRICE, PaymentRegion};
use serde_json::json;

async fn region_of_installation() -> PaymentRegion {
    PaymentRegion::with(10, |config| config.installation = Some("ours".to_owned())).await
}

#[tokio::test]
async fn events_of_another_installation_are_acknowledged_and_have_no_effect() {
    let region = region_of_installation().await;
    let held = region.hold(1, LONG_HOLD_MS).await;
    for (name, entry) in [("east", held.to_i64()), ("east", 77), ("unknown", 78)] {
        let metadata = json!({ "installation": "theirs", "region": name, "concert": "demo",
            "entry": entry.to_string() });
        let payment = json!({ "id": format!("pi_{entry}"), "amount_received": PRICE,
            "currency": "eur", "metadata": metadata });
        region.webhook(&format!("evt_{entry}"), "payment_intent.succeeded", payment).await.unwrap();
    }
    assert_eq!(region.query_number("SELECT count(*) FROM webhook_event").await, 0);

    region.pay(&region.start_payment(held).await, "pm_card_visa").await;
    region.wait_for_state(held, "sold").await;
    assert_eq!(region.provider_payments().await[0].metadata["installation"], "ours");
    region.assert_books_balance().await;
}

#[tokio::test]
async fn a_payment_that_names_no_installation_buys_its_hold() {
    let region = region_of_installation().await;
    let held = region.hold(1, LONG_HOLD_MS).await;
    region.stray_payment(held, PRICE).await;
    region.wait_for_state(held, "sold").await;
    region.assert_books_balance().await;
}

#[tokio::test]
async fn the_payment_of_a_lost_hold_is_refunded_and_changes_no_other_hold_of_its_entry() {
    let region = region_of_installation().await;
    let (first, second) = (region.hold(1, LONG_HOLD_MS).await, region.hold(1, LONG_HOLD_MS).await);
    let (lost_intent, lost_page) =
        (region.start_payment(first).await, region.open_page(second).await);
    let assign_again = "DELETE FROM payment;
        UPDATE reservation SET user_hash = gen_random_uuid(), intent = NULL,
            held_at = held_at + interval '1 s'";
    region.sql.batch_execute(assign_again).await.unwrap();
    let new_page = region.open_page(second).await;

    region.pay(&lost_intent, "pm_card_visa_chargeDeclined").await;
    region.pay(&lost_intent, "pm_card_visa").await;
    region.pay_on_page(&lost_page, "pm_card_visa").await;
    region.assert_books_balance().await;
    let untouched =
        "SELECT count(*) FROM reservation WHERE state = 'held' AND last_payment IS NULL";
    assert_eq!(region.query_number(untouched).await, 2);
    assert_eq!(region.provider_refunds().await.len(), 2);

    region.pay_on_page(&new_page, "pm_card_visa").await;
    region.wait_for_state(second, "sold").await;
    region.assert_books_balance().await;
}

#[tokio::test]
async fn an_opening_that_a_node_without_an_installation_id_began_does_not_block_its_hold() {
    let region = region_of_installation().await;
    let held = region.hold(1, LONG_HOLD_MS).await;
    let old_key = "SELECT concat_ws('-', 'boxoffice-east-demo', entry,
        replace(user_hash::text, '-', ''), (extract(epoch FROM held_at) * 1e6)::bigint)
        FROM reservation";
    let old_key: String = region.sql.query_one(old_key, &[]).await.unwrap().get(0);
    let request = region.http.post(format!("{}/v1/payment_intents", region.url));
    let request = request.bearer_auth("sk_test").header("idempotency-key", old_key);
    let begun = request.form(&[("amount", "5000"), ("currency", "eur")]).send().await.unwrap();
    assert_eq!(begun.status(), 200);

    region.pay(&region.start_payment(held).await, "pm_card_visa").await;
    region.wait_for_state(held, "sold").await;
    region.assert_books_balance().await;
}
