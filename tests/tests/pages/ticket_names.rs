//! A buyer types names in the queue and before the payment, a friend types one to accept a ticket,
//! and the door shows them.

use harness::cluster::read_secret;
use serde_json::{Value, json};
use tests::raw_http::call;

use super::door::{film, reload_with_code, wait_until_page_is_kept};
use super::draws::in_ms;
use super::purchases::{come_back, join, pay_with};
use super::shop::TestShop;
use super::web_phone::WebPhone;

const READ_TICKETS: &str = "return fetch('/v1/me').then(it => it.json()).then(it => it.tickets)";
const MAKE_LINK: &str = "
return fetch(`/v1/tickets/${arguments[0]}/transfer`, { method: 'POST' }).then(it => it.json())";

async fn operate(shop: &TestShop, action: &str) {
    let (node, token) = (shop.region.nodes[0].admin, shop.region.admin().unwrap().token);
    let path = format!("/v1/concerts/ferries/{action}");
    assert_eq!(call(node, &token, "POST", &path, &Value::Null).await.status, 200);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn names_that_are_typed_in_the_queue_reach_the_tickets_and_the_door() {
    let mut shop = TestShop::open().await;
    let terms = json!({ "named": true, "transferable": true });
    shop.announce("ferries", "The Night Ferries", terms).await;
    let folder = WebPhone::shared_folder();
    let camera = folder.path().join("camera.y4m");
    film("nothing", &camera);
    let mut phone = WebPhone::with_camera("names", &camera).await;
    buy_two_tickets(&shop, &mut phone).await;
    enter_a_draw(&shop, &mut phone).await;

    let tickets = phone.evaluate(READ_TICKETS, vec![]).await;
    let ticket = |name: &str| tickets.as_array().unwrap().iter().find(|it| it["name"] == name);
    let (own, given) = (ticket("Ann <b>Lee").unwrap(), ticket("Bo Quill").unwrap());
    let link = phone.evaluate(MAKE_LINK, vec![given["ticket"].clone()]).await;
    phone.command("Network.clearBrowserCookies", json!({})).await;
    phone.open(link["url"].as_str().unwrap()).await;
    phone.fill("#email", "kim@example.org").await;
    phone.tap("button.primary", "").await;
    phone.find("[role=alert]", "Type a name").await;
    phone.find("#email[value='kim@example.org']", "").await;
    phone.inspect("accept").await;
    phone.fill("#ticket-name-1", "Kim Friend").await;
    phone.tap("button.primary", "").await;
    phone.find("article", "Kim Friend").await;
    let received = phone.evaluate(READ_TICKETS, vec![]).await;

    film(own["code"].as_str().unwrap(), &camera);
    phone.open(&shop.address("/door")).await;
    wait_until_page_is_kept(&phone).await;
    phone.fill("#token", &read_secret(&shop.region.own_secrets().door_token).unwrap()).await;
    phone.tap("button", "Start scanning").await;
    phone.find("#answer[data-colour=green] .name", "Ann <b>Lee").await;
    phone.inspect("door").await;
    shop.region.nodes[0].kill();
    reload_with_code(&phone, received[0]["code"].as_str().unwrap(), &camera).await;
    phone.find("#answer[data-colour=green] .name", "Compare the name on the ticket").await;
    phone.inspect("door-offline").await;
}

/// The button for the address also stores the names beside it.
async fn enter_a_draw(shop: &TestShop, phone: &mut WebPhone) {
    let draw = json!({ "entry_opens_at": in_ms(0), "save_card": true });
    let terms = json!({ "named": true, "sale_opens_at": in_ms(3_600_000), "draw": draw,
        "starts_at": "2048-06-12T18:00:00Z" });
    shop.announce("ballot", "Ninety Lanterns", terms).await;
    phone.open(&shop.address("/concerts/ballot")).await;
    join(phone, "").await;
    phone.find("#card", "Save the names first").await;
    phone.inspect("draw").await;
    phone.fill("#ticket-name-1", "Ida Lamp").await;
    phone.fill("#ticket-name-2", "Ole Wick").await;
    phone.fill("#email", "ida@example.org").await;
    phone.tap("#contact-form button", "").await;
    phone.find("[role=status]", "The names are saved").await;
    phone.find("summary", "Use another address").await;
    phone.find("#card button", "").await;
}

async fn buy_two_tickets(shop: &TestShop, phone: &mut WebPhone) {
    phone.open(&shop.address("/concerts/ferries")).await;
    phone.find(".notice", "Tickets are personal").await;
    operate(shop, "pause").await;
    join(phone, "").await;
    phone.find("button", "Save the names").await;
    phone.fill("#ticket-name-1", "Ann <b>Lee").await;
    phone.tap("button", "Save the names").await;
    phone.find("#ticket-name-2-wrong", "Type a name").await;
    phone.fill("#ticket-name-2", "Bo Qill").await;
    phone.tap("button", "Save the names").await;
    phone.find("[role=status]", "The names are saved").await;
    phone.inspect("queued").await;

    // This address does not say that names are stored, so its fields are empty until the hold.
    let mut reservation = phone.address().await;
    reservation.set_query(None);
    phone.open(reservation.as_str()).await;
    operate(shop, "resume").await;
    phone.wait_for_heading("2 tickets are yours until").await;
    let typed = "return [...document.getElementsByName('ticket_name')].map(it => it.value)";
    assert_eq!(phone.evaluate(typed, vec![]).await, json!(["Ann <b>Lee", "Bo Qill"]));
    phone.inspect("held").await;
    phone.fill("#email", "ann@example.org").await;
    phone.fill("#ticket-name-2", "").await;
    phone.tap("button", "€240.00").await;
    phone.find("#ticket-name-2:focus:not([aria-invalid])", "").await;
    phone.fill("#ticket-name-2", " ").await;
    phone.tap("button", "€240.00").await;
    phone.find("#ticket-name-2-wrong", "Type a name").await;
    phone.find("#email[value='ann@example.org']", "").await;
    phone.inspect("name-missing").await;
    phone.fill("#ticket-name-2", "Bo Quill").await;
    phone.tap("button", "€240.00").await;
    pay_with(phone, "pm_card_visa").await;
    come_back(phone, &reservation).await;
    phone.wait_for_heading("You have 2 tickets").await;
    phone.find("article", "Bo Quill").await;
    phone.inspect("sold").await;
}
