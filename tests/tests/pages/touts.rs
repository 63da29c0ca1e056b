//! A tout and some fans buy a concert out in three regions. The promoter cancels the tout's surplus
//! orders, and fans of the waiting list pay for those tickets. Their codes arrive on time, and the
//! door shows their names.

use futures::future::join_all;
use harness::TestCluster;
use harness::cluster::read_secret;
use harness::mail_server::MailServer;
use lab::test_sale::TestSale as _;
use load::LoadOptions;
use load::crowd_orders::KeptTickets;
use region_api::Timestamp;
use serde_json::{Value, json};
use std::time::{Duration, SystemTime};
use tests::buyer::{Buyer, pay};
use tests::{wait_until, wait_until_stocked};

use super::door::{film, reload_with_code};
use super::promoter::provider_cents;
use super::web_phone::WebPhone;

const CONCERT: &str = "glass-harbour";
const PRICE: i64 = 3_000;
const DAY_MS: u64 = 86_400_000;
/// One fan of the waiting list in each region.
const GUESTS: [&str; 3] = ["Noor Example", "Zoë <Example>", "山田 花子"];

fn now() -> Timestamp {
    Timestamp::from_datetime(SystemTime::now().into())
}

fn address(region: usize) -> String {
    format!("listed{region}@example.org")
}

async fn define(cluster: &TestCluster, starts_at: Timestamp, codes_from: Timestamp) {
    let tier = json!({"tier": "A", "total": 12, "price": {"amount": PRICE, "currency": "EUR"}});
    let definition = json!({"title": "Glass Harbour", "tiers": [tier], "max_per_order": 1,
        "max_per_person": 2, "waiting_list_hold_ms": DAY_MS, "named": true,
        "starts_at": starts_at, "codes_before_ms": starts_at.ms() - codes_from.ms()});
    cluster.create_concert(CONCERT, definition).await.unwrap();
}

/// Two of the fans share a card and two an address, and the tout types the address of a fifth.
async fn buy_out(cluster: &TestCluster) {
    let fans = tests::crowd::crowd(CONCERT, 7, Duration::from_secs(1));
    let crowd = LoadOptions { touts: 5, lapse: 0.0, cancel: 0.0, ..fans };
    let done = cluster.run_load(&crowd).await.unwrap();
    let tickets = done.touts.unwrap();
    let expected = [5, 7].map(|bought| KeptTickets { bought, kept: bought });
    assert_eq!([tickets.touts, tickets.fans], expected, "{:?}", done.crowd.tally.problems());
}

async fn enter_list(cluster: &TestCluster, mail: &MailServer, region: usize) -> Buyer {
    let fan = Buyer::at(cluster.regions[region].node.public).await;
    let entry = json!({"quantity": 1, "tiers": ["A"], "email": address(region)});
    let path = format!("/v1/concerts/{CONCERT}/waiting-list");
    wait_until("the list is open", async || fan.call("PUT", &path, &entry).await.status < 300)
        .await;
    let link = || mail.linked_paths(&address(region), "/confirm?").pop();
    wait_until("the entry can be confirmed", async || link().is_some()).await;
    let confirm = cluster.http().post(format!("http://{}{}", fan.address, link().unwrap()));
    assert_eq!(confirm.send().await.unwrap().status(), 200);
    fan
}

async fn cancel_surplus(browser: &WebPhone) {
    let review = browser.address().await.join(&format!("/console/concerts/{CONCERT}/review"));
    browser.open(review.unwrap().as_str()).await;
    browser.find("h3", "One card or account: 5 orders, 5 tickets").await;
    browser.tap("button", "Cancel the ticked orders").await;
    browser.find("h2", "Cancel 3 orders with 3 tickets?").await;
    browser.tap("button", "Cancel and refund").await;
    browser.find("[role=status]", "3 of 3 orders are cancelled").await;
}

/// Returns the path of the ticket.
async fn pay_offer(cluster: &TestCluster, fan: &Buyer, guest: &str) -> String {
    let path = format!("/v1/concerts/{CONCERT}/waiting-list");
    let entry = async || fan.call("GET", &path, &Value::Null).await.json();
    wait_until("the fan has an offer", async || entry().await["status"] == "offered").await;
    let offer = entry().await["reservation"].as_str().unwrap().to_owned();
    fan.until(&offer, &["held"]).await;

    let path = format!("/v1/reservations/{offer}/names");
    let named = fan.call("PUT", &path, &json!({"names": [guest]})).await;
    assert_eq!(named.status, 204, "{}", named.text());
    pay(cluster.http(), &cluster.sandbox_url, &fan.payment(&offer).await).await;
    format!("/v1/tickets/{}", fan.until(&offer, &["sold"]).await["tickets"][0].as_str().unwrap())
}

async fn wait_for_mail(mail: &MailServer, region: usize, text: &str) {
    let has_come = || mail.mails_to(&address(region)).iter().any(|it| it.content.contains(text));
    wait_until(text, async || has_come()).await;
}

async fn show_at_door(cluster: &TestCluster, codes: &[String]) {
    let folder = WebPhone::shared_folder();
    let camera = folder.path().join("camera.y4m");
    film(&codes[0], &camera);
    let mut door = WebPhone::with_camera("named-door", &camera).await;
    let east = &cluster.cluster_file().regions[0];
    door.open(&format!("{}/door", east.public)).await;
    door.fill("#token", &read_secret(&east.door_token_file).unwrap()).await;
    door.tap("button", "Start scanning").await;

    for (number, (code, guest)) in codes.iter().zip(GUESTS).enumerate() {
        if number > 0 {
            reload_with_code(&door, code, &camera).await;
        }
        door.find("#answer", guest).await;
        door.find("#answer h1", "Valid").await;
    }
    door.photograph("valid").await;
}

/// Begins at a page of the console.
pub(super) async fn run(cluster: &TestCluster, mail: &MailServer, browser: &WebPhone) {
    let (starts_at, earlier_cents) = (now().plus_ms(9 * DAY_MS), provider_cents(cluster).await);
    define(cluster, starts_at, now().plus_ms(7 * DAY_MS)).await;
    wait_until_stocked(cluster, CONCERT).await;
    buy_out(cluster).await;
    let fans = join_all([0, 1, 2].map(|region| enter_list(cluster, mail, region))).await;

    cancel_surplus(browser).await;
    let offers = fans.iter().zip(GUESTS).map(|(fan, guest)| pay_offer(cluster, fan, guest));
    let tickets = join_all(offers).await;
    let is_even = async || provider_cents(cluster).await - earlier_cents == 12 * PRICE;
    wait_until("the tout has the money of three tickets back", is_even).await;

    let read = async |at: usize| fans[at].call("GET", &tickets[at], &Value::Null).await.json();
    for (region, guest) in GUESTS.iter().enumerate() {
        // Only the mail of the sale has the name.
        let mails = || mail.mails_to(&address(region));
        wait_until(guest, async || mails().iter().any(|it| it.text.contains(guest))).await;
        assert!(mails().iter().all(|it| !it.content.contains("tickets.pdf")));
        assert_eq!(read(region).await["code"], "");
    }

    let codes_from = now().plus_ms(2_000);
    define(cluster, starts_at, codes_from).await;
    let mut codes = Vec::new();
    for region in 0..GUESTS.len() {
        wait_for_mail(mail, region, "Your codes are ready").await;
        assert!(now() >= codes_from, "the mail came before the codes");
        codes.push(read(region).await["code"].as_str().unwrap().to_owned());
    }
    show_at_door(cluster, &codes).await;
}
