//! A buyer learns before the purchase that the codes come late, and finds them at their time.

use serde_json::{Value, json};
use tests::wait_until;

use super::purchases::{come_back, join, pay_with};
use super::shop::TestShop;
use super::web_phone::WebPhone;

const DAY: &str = "Monday 10 June 2047";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn pages_name_the_day_of_late_codes_until_they_show_them() {
    let shop = TestShop::open().await;
    let mut terms = json!({ "codes_before_ms": 48 * 3_600_000, "transferable": true });
    shop.announce("night-ferries", "The Night Ferries", terms.clone()).await;
    let mut phone = WebPhone::start("late-codes", "en", true).await;

    phone.open(&shop.address("/concerts/night-ferries")).await;
    phone.find(".notice", DAY).await;
    phone.photograph("concert").await;
    join(&phone, "Get tickets").await;
    phone.wait_for_heading("2 tickets are yours until").await;
    phone.find(".notice", DAY).await;
    phone.photograph("held").await;
    let order = phone.address().await;
    phone.fill("#email", "ann@example.org").await;
    phone.tap("button", "Pay €240.00").await;
    pay_with(&phone, "pm_card_visa").await;
    come_back(&phone, &order).await;
    phone.find(".late-code", DAY).await;
    phone.inspect("withheld").await;

    terms["codes_before_ms"] = Value::Null;
    shop.announce("night-ferries", "The Night Ferries", terms).await;
    wait_until("the page shows the codes", async || {
        phone.reload().await;
        phone.text().await.contains("Each person shows one code")
    })
    .await;
    phone.photograph("ready").await;
}
