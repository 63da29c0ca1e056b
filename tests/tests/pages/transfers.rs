//! A buyer gives a ticket to somebody who has never been here, and a door tells the codes apart.

use harness::cluster::read_secret;
use serde_json::{Value, json};
use std::path::Path;

use super::door::{film, reload_with_code, wait_until_page_is_kept};
use super::purchases::{come_back, join, pay_with};
use super::shop::TestShop;
use super::web_phone::WebPhone;

/// Reads the code of a ticket with the phone's session.
async fn read_code(shop: &TestShop, phone: &WebPhone, ticket: &str) -> String {
    phone.open(&shop.address(&format!("/v1/tickets/{ticket}"))).await;
    let shown = phone.evaluate("return document.querySelector('pre').textContent", vec![]).await;
    let shown: Value = serde_json::from_str(shown.as_str().unwrap()).unwrap();
    shown["code"].as_str().unwrap().to_owned()
}

async fn make_link(phone: &WebPhone) -> String {
    phone.tap("button", "Make a link").await;
    phone.wait_for_heading("Send this link").await;
    let link = phone.evaluate("return document.getElementById('link').value", vec![]).await;
    link.as_str().unwrap().to_owned()
}

/// The door refuses the old code with and without a connection, and admits the new one.
async fn scan(shop: &mut TestShop, phone: &mut WebPhone, camera: &Path, [old, new]: [&str; 2]) {
    film(old, camera);
    phone.open(&shop.address("/door")).await;
    wait_until_page_is_kept(phone).await;
    phone.fill("#token", &read_secret(&shop.region.own_secrets().door_token).unwrap()).await;
    phone.tap("button", "Start scanning").await;
    phone.find("#answer", "This code was replaced").await;

    shop.region.nodes[0].kill();
    phone.reload().await;
    phone.find("#answer", "This code was replaced").await;
    phone.inspect("door").await;
    reload_with_code(phone, new, camera).await;
    phone.find("#answer h1", "Valid").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_ticket_is_given_away_and_only_its_new_code_admits() {
    let mut shop = TestShop::open().await;
    let terms = json!({ "transferable": true, "refundable": true, "refundable_if_wanted": true });
    shop.announce("night-ferries", "The Night Ferries", terms).await;
    let folder = WebPhone::shared_folder();
    let camera = folder.path().join("camera.y4m");
    film("no ticket", &camera);
    let (mut buyer, mut friend) = tokio::join!(
        WebPhone::with_camera("transfer", &camera),
        WebPhone::start("transfer-friend", "zh-CN", false)
    );

    buyer.open(&shop.address("/concerts/night-ferries")).await;
    buyer.find("p", "for their full price until Wednesday 12 June 2047").await;
    join(&buyer, "Get tickets").await;
    buyer.wait_for_heading("2 tickets are yours until").await;
    buyer.find("p", "You can give an unused ticket to somebody else").await;
    let order = buyer.address().await;
    buyer.fill("#email", "ann@example.org").await;
    buyer.tap("button", "Pay €240.00").await;
    pay_with(&buyer, "pm_card_visa").await;
    come_back(&buyer, &order).await;

    buyer.tap("a", "Give this ticket away").await;
    let withdrawn = make_link(&buyer).await;
    buyer.tap("button", "Withdraw the link").await;
    buyer.find("[role=status]", "The link no longer works").await;
    buyer.inspect("offer").await;
    let link = make_link(&buyer).await;
    buyer.tap("button", "Copy the link").await;
    buyer.find("[role=status]", "The link is copied").await;
    buyer.inspect("link").await;
    let ticket = link.rsplit('/').nth(1).unwrap();
    let old_code = read_code(&shop, &buyer, ticket).await;

    friend.open(&withdrawn).await;
    friend.wait_for_heading("此链接无效").await;
    friend.inspect("ended").await;
    friend.open(&link).await;
    friend.inspect("accept").await;
    friend.tap("button", "接受此票").await;
    friend.find("p", "此票由他人转赠给您").await;
    friend.inspect("received").await;
    friend.tap("a", "我的票").await;
    friend.find("li", "他人转赠").await;
    let new_code = read_code(&shop, &friend, ticket).await;

    buyer.open(order.as_str()).await;
    buyer.wait_for_heading("You have 1 ticket").await;
    buyer.find("p", "You gave this ticket away").await;
    buyer.inspect("given").await;
    buyer.tap("a", "Return tickets").await;
    buyer.wait_for_heading("Nobody is waiting for these tickets now").await;
    buyer.inspect("unwanted").await;
    scan(&mut shop, &mut buyer, &camera, [&old_code, &new_code]).await;

    drop((shop, buyer));
    Box::pin(super::second_browser::give_ticket_away(&friend)).await;
}
