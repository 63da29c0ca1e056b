//! Tests of what a region asks of the provider when it opens a payment.

use super::payment_region::{ID_TEXT, LONG_HOLD_MS, PRICE, PaymentRegion};
use orders::payments::refunds::sql::manual_refund::{RefundRequester, refund_order};
use orders::provider::ReturnUrls;
use region_api::Entry;
use serde_json::{Value, json};

/// Opens a payment page, and returns it as the provider has it.
async fn open_page(region: &PaymentRegion, entry: Entry, language: Option<&str>) -> Value {
    let back = ReturnUrls { paid: region.url.clone(), unpaid: region.url.clone() };
    let started =
        region.payments.open(region.concert_id, entry, ID_TEXT, Some(&back), language, None);
    let url = format!("{}/v1/checkout/sessions/{}", region.url, started.await.unwrap().intent);
    region.http.get(url).bearer_auth("sk_test").send().await.unwrap().json().await.unwrap()
}

async fn set_currency(region: &PaymentRegion, code: &str) {
    region.sql.execute("UPDATE tier SET price_currency = $1", &[&code]).await.unwrap();
}

/// Refunds the first ticket of the only order. Returns the refund in the provider's units.
async fn refund_one(region: &PaymentRegion, entry: Entry) -> i64 {
    region.wait_for_state(entry, "sold").await;
    let by = RefundRequester::Operator { name: "ann", why: "ill", numbers: Some(&[1]) };
    let (db, fencing) = (&region.db, &*region.context);
    refund_order(db, region.concert_id, entry.to_i64(), by, fencing).await.unwrap().unwrap();
    region.wait_until_settled().await;
    assert_eq!(region.query_number("SELECT sum(amount)::bigint FROM reversal").await, PRICE);
    assert_eq!(region.state(entry).await.0, "sold");
    region.provider_payments().await[0].amount_refunded
}

#[tokio::test]
async fn kronur_and_ariary_are_charged_and_refunded_in_the_provider_s_units() {
    for (code, price, shown) in
        [("ISK", PRICE * 100, "ISK 10,000"), ("MGA", PRICE / 100, "MGA 100.00")]
    {
        let region = PaymentRegion::new(2).await;
        set_currency(&region, code).await;
        let entry = region.hold(2, LONG_HOLD_MS).await;
        let page = open_page(&region, entry, None).await;
        assert_eq!(page["amount_total"], 2 * price);
        let html = region.http.get(page["url"].as_str().unwrap()).send().await.unwrap();
        assert!(html.text().await.unwrap().contains(shown));

        region.provider_action(page["id"].as_str().unwrap(), "succeed").await;
        assert_eq!(refund_one(&region, entry).await, price);
    }
}

#[tokio::test]
async fn a_payment_that_was_opened_without_conversion_completes_and_is_refunded_in_its_unit() {
    let region = PaymentRegion::new(2).await;
    set_currency(&region, "ISK").await;
    let entry = region.hold(2, LONG_HOLD_MS).await;
    let form = json!({"amount": 2 * PRICE, "currency": "isk", "metadata[region]": "east",
        "metadata[concert]": "demo", "metadata[entry]": entry.to_i64()});
    let open = region.http.post(format!("{}/v1/payment_intents", region.url)).form(&form);
    let intent: Value = open.bearer_auth("sk_test").send().await.unwrap().json().await.unwrap();

    region.provider_action(intent["id"].as_str().unwrap(), "succeed").await;
    assert_eq!(refund_one(&region, entry).await, PRICE);
}

#[tokio::test]
async fn a_day_long_hold_can_be_paid_in_its_first_and_last_minutes() {
    let region = PaymentRegion::without_background(2, |_| {}).await;
    let ending = region.hold(1, LONG_HOLD_MS).await;
    let age = "UPDATE reservation SET held_at = hold_expires_at - interval '24 hours'";
    region.sql.execute(age, &[]).await.unwrap();
    for entry in [ending, region.hold(1, 86_400_000.0).await] {
        assert_eq!(open_page(&region, entry, None).await["status"], "open");
    }
}

#[tokio::test]
async fn the_page_gets_the_buyer_s_language_and_address_also_after_an_interrupted_attempt() {
    let region = PaymentRegion::without_background(1, |_| {}).await;
    let entry = region.hold(1, LONG_HOLD_MS).await;
    assert_eq!(open_page(&region, entry, Some("en")).await["locale"], "en");
    let changes = "UPDATE reservation SET intent = NULL; DELETE FROM payment;
        INSERT INTO contact (concert_id, entry, user_hash, signed_id, name, email, language)
        SELECT concert_id, entry, user_hash, '', '', 'li@example.org', 'zh-Hans' FROM reservation";
    region.sql.batch_execute(changes).await.unwrap();

    let page = open_page(&region, entry, None).await;
    assert_eq!([&page["locale"], &page["customer_email"]], ["zh", "li@example.org"]);
}

#[tokio::test]
async fn each_currency_has_its_methods_and_cards_remain_if_the_provider_refuses_one() {
    let all = json!(["card", "ideal", "wechat_pay"]);
    let methods = serde_json::from_value(json!({"EUR": all, "CHF": all})).unwrap();
    let region = PaymentRegion::without_background(3, |config| config.methods = methods).await;
    for (code, offered) in [("EUR", all), ("USD", json!(["card"])), ("CHF", json!(["card"]))] {
        set_currency(&region, code).await;
        let page = open_page(&region, region.hold(1, LONG_HOLD_MS).await, None).await;
        assert_eq!(page["payment_method_types"], offered, "{code}");
    }
}
