//! Pages that an ordinary purchase does not pass.

use serde_json::{Value, json};
use tests::buyer::change_payment;
use tests::raw_http::call;

use super::opening::join_at_the_opening;
use super::purchases::{come_back, join, pay_with};
use super::shop::TestShop;
use super::web_phone::WebPhone;

/// Keeps the page from repeating a refused join while it is inspected.
const STOP_RESENDING: &str = "HTMLFormElement.prototype.requestSubmit = () => {}";

/// Sends a command to the operators' port.
async fn operate(shop: &TestShop, path: &str) {
    let (node, token) = (shop.region.nodes[0].admin, shop.region.admin().unwrap().token);
    let answer = call(node, &token, "POST", path, &Value::Null).await;
    assert_eq!(answer.status, 200, "{path}: {}", answer.text());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn pages_of_a_delayed_join_and_a_cancelled_hold_are_accessible() {
    let shop = TestShop::open().await;
    shop.announce("night-ferries", "The Night Ferries", json!({})).await;
    // A short list has no search.
    for number in 1..=8 {
        shop.announce(&format!("other-{number}"), "Ninety Lanterns", json!({})).await;
    }
    operate(&shop, "/v1/concerts/night-ferries/pause").await;
    let mut phone = WebPhone::start("delayed-join", "en", true).await;
    join_at_the_opening(&shop, &mut phone).await;
    phone.open(&shop.address("/?search=ferries")).await;
    phone.find("[role=search]", "").await;
    phone.inspect("search").await;
    phone.tap("a", "The Night Ferries").await;

    phone.find("button", "Join the queue").await;
    operate(&shop, "/v1/drain").await;
    join(&phone, "Join the queue").await;
    phone.wait_for_heading("Too many people at once").await;
    phone.evaluate(STOP_RESENDING, vec![]).await;
    phone.inspect("overloaded").await;
    operate(&shop, "/v1/resume").await;
    phone.tap("button.primary", "").await;
    phone.wait_for_heading("The sale is paused").await;
    phone.inspect("paused").await;

    operate(&shop, "/v1/concerts/night-ferries/resume").await;
    phone.reload_until_heading("2 tickets are yours until").await;
    phone.tap("summary", "Give the tickets back now").await;
    phone.tap("button", "Give back").await;
    phone.wait_for_heading("You gave the tickets back").await;
    phone.inspect("cancelled").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn pages_of_a_delayed_payment_and_its_refund_are_accessible() {
    let shop = TestShop::open().await;
    shop.announce("night-ferries", "The Night Ferries", json!({})).await;
    let mut phone = WebPhone::start("delayed-payment", "en", true).await;
    phone.open(&shop.address("/concerts/night-ferries")).await;
    join(&phone, "Get tickets").await;
    phone.wait_for_heading("2 tickets are yours until").await;
    let reservation = phone.address().await;

    // Set in the database, because these states would end by themselves during an inspection.
    let database = shop.region.sql().await.unwrap();
    let set = async |columns: &str| {
        database.batch_execute(&format!("UPDATE reservation SET {columns}")).await.unwrap();
    };
    set("pay_opens_at = now() + interval '5 minutes'").await;
    phone.reload_until_heading("Payment opens in about").await;
    phone.inspect("opening").await;
    set("pay_opens_at = NULL, last_payment = 'processing'").await;
    phone.reload_until_heading("Your bank is still working on it").await;
    phone.inspect("processing").await;
    set("last_payment = NULL").await;

    phone.fill("#email", "ann@example.org").await;
    phone.tap("button", "Pay €240.00").await;
    pay_with(&phone, "pm_card_visa").await;
    come_back(&phone, &reservation).await;
    phone.tap("a", "Receipt").await;
    phone.wait_for_heading("Receipt").await;
    phone.inspect("receipt").await;
    let sold = database.query_one("SELECT intent FROM reservation", &[]).await.unwrap();
    change_payment(shop.region.http(), &shop.region.cluster_file(), sold.get(0), "refund").await;
    phone.open(reservation.as_str()).await;
    phone.reload_until_heading("Your payment was reversed").await;
    phone.inspect("refunded").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_buyer_returns_a_ticket_and_learns_that_the_concert_is_cancelled() {
    let shop = TestShop::open().await;
    shop.announce("night-ferries", "The Night Ferries", json!({ "refundable": true })).await;
    operate(&shop, "/v1/concerts/night-ferries/pause").await;
    let mut phone = WebPhone::start("refund", "en", true).await;
    phone.open(&shop.address("/concerts/night-ferries")).await;
    join(&phone, "Join the queue").await;
    phone.wait_for_heading("The sale is paused").await;
    let (node, token) = (shop.region.nodes[0].admin, shop.region.admin().unwrap().token);
    let notice = json!({ "notice": "The sale goes on at 10:30." });
    call(node, &token, "PUT", "/v1/concerts/night-ferries/notice", &notice).await;
    phone.find("[role=status]", "The sale goes on at 10:30.").await;
    phone.inspect("notice").await;

    operate(&shop, "/v1/concerts/night-ferries/resume").await;
    phone.reload_until_heading("2 tickets are yours until").await;
    let reservation = phone.address().await;
    phone.fill("#email", "ann@example.org").await;
    phone.tap("button", "Pay €240.00").await;
    pay_with(&phone, "pm_card_visa").await;
    come_back(&phone, &reservation).await;
    phone.tap("a", "Return tickets").await;
    phone.tap("button", "Return these tickets").await;
    phone.find("[role=alert]", "Choose at least one ticket").await;
    phone.tap("label", "Ticket 2 of 2").await;
    phone.inspect("form").await;
    phone.tap("button", "Return these tickets").await;
    phone.wait_for_heading("You have 1 ticket").await;
    phone.find("p", "You returned 1 ticket. You get €120.00 back").await;
    phone.inspect("partly-refunded").await;

    operate(&shop, "/v1/concerts/night-ferries/cancel").await;
    phone.reload_until_heading("This concert is cancelled. You get €120.00 back").await;
    phone.find("p", "You returned 1 ticket. You get €120.00 back").await;
    phone.inspect("concert-cancelled").await;
}
