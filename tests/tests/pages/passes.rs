//! Steps for a train's From and To, and for a festival's pass.

use serde_json::{Value, json};

use super::purchases::{choose, come_back, pay_with};
use super::shop::TestShop;
use super::web_phone::WebPhone;

fn euros(cents: u32) -> Value {
    json!({ "amount": cents, "currency": "EUR" })
}

async fn open_train(shop: &TestShop, phone: &WebPhone) {
    let times = ["18:00", "19:15", "19:50", "22:10"].map(|at| format!("2047-06-12T{at}:00Z"));
    let train = json!({
        "venue": "",
        "time_zone": "Europe/Berlin",
        "starts_at": times[0],
        "stop_times": times,
        "tiers": [],
        "stops": ["Berlin", "Halle", "Erfurt", "München"],
        "classes": [
            { "class": "second", "title": "2nd class", "total": 300, "price": euros(1_200) },
            { "class": "first", "title": "1st class", "total": 40, "price": euros(2_000) },
        ],
    });
    shop.announce("express", "Holiday Express", train).await;
    phone.open(&shop.address("/concerts/express?lang=en")).await;
    phone.find("h2", "Berlin – München, 2nd class").await;
}

/// Another stop changes the price, and keeps the chosen tickets.
pub(crate) async fn buy_a_trip(shop: &TestShop, phone: &mut WebPhone) {
    const FROM_HALLE: &str = "
const from = Object.assign(document.getElementById('from'), { value: 2 });
from.dispatchEvent(new Event('change', { bubbles: true }))";
    open_train(shop, phone).await;
    choose(phone, "second-full", 2).await;
    phone.evaluate(FROM_HALLE, vec![]).await;
    phone.find("#total", "2 tickets €48.00").await;
    phone.inspect("train").await;
    phone.tap("#join", "").await;
    phone.wait_for_heading("2 tickets are yours until").await;
    let reservation = phone.address().await;
    phone.fill("#payment #email", "ben@example.org").await;
    phone.tap("button", "Pay €48.00").await;
    pay_with(phone, "pm_card_visa").await;
    come_back(phone, &reservation).await;
    phone.find("[role=status]", "to ben@example.org").await;
    phone.find("article b", "Halle – München, 2nd class").await;
    let text = phone.text().await;
    assert!(text.contains("21:15 – 00:10") && !text.to_lowercase().contains("concert"), "{text}");
    phone.photograph("train-sold").await;
}

/// A buyer who changes a stop sees the new price before the join.
pub(crate) async fn hold_a_trip_and_a_pass_without_scripts(shop: &TestShop, phone: &mut WebPhone) {
    open_train(shop, phone).await;
    phone.fill("#to", "2").await;
    phone.tap("button", "Show prices").await;
    phone.find("h2", "Berlin – Halle, 1st class").await;
    choose(phone, "first-full", 1).await;
    phone.fill("#to", "3").await;
    phone.tap("#join", "").await;
    phone.find("[role=alert]", "You chose other stops").await;
    phone.photograph("other-stops").await;
    phone.tap("#join", "").await;
    phone.find("button", "Pay €40.00").await;

    let days = [("Friday", 14), ("Saturday", 15)].map(|(tier, day)| {
        json!({
            "tier": tier, "price": euros(8_000), "total": 100,
            "admits_from": format!("2047-06-{day}T12:00:00Z"),
            "admits_until": format!("2047-06-{day}T21:00:00Z"),
        })
    });
    let pass =
        json!({ "tier": "Weekend", "price": euros(15_000), "takes": ["Friday", "Saturday"] });
    shop.announce("dunes", "Dune Festival", json!({ "tiers": days, "passes": [pass] })).await;
    phone.open(&shop.address("/concerts/dunes?lang=en")).await;
    phone.find("small", "Includes: Friday + Saturday").await;
    phone.photograph("festival").await;
    choose(phone, "Weekend-full", 1).await;
    phone.tap("#join", "").await;
    phone.find("button", "Pay €150.00").await;
}
