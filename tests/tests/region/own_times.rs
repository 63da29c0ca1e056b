//! A ticket's own day or trip in its mails, its calendar entry, its invoice and its deadlines.

use harness::mail_server::{MailServer, ReceivedMail};
use harness::{TestRegion, TestRegionSpec};
use region_api::Timestamp;
use serde_json::{Value, json};
use tests::buyer::{Buyer, reservation};
use tests::crowd::verify_books;
use tests::raw_http::{ask, assert_refused};
use tests::wait_until;
use uuid::Uuid;

use super::fixtures::*;
use super::mails::mail_config;
use super::refunds::refund;
use super::waiting_list_ends::enter_for;

const MOVED: &str = "New date or";

/// A region with its mail server.
struct MailingShop {
    region: TestRegion,
    server: MailServer,
}

fn in_hours(hours: i64) -> Timestamp {
    let minute_ms = now_ms() / 60_000 * 60_000;
    Timestamp::from_ms(minute_ms.saturating_add_signed(hours * 3_600_000))
}

fn clock(at: Timestamp) -> String {
    at.to_string()[11..16].to_owned()
}

impl MailingShop {
    async fn start(concert: &Value) -> Self {
        let server = MailServer::start().await.unwrap();
        let seller = "[seller]\nname = 'Tide'\naddress = 'Quay 1'\nvat_id = 'DE123456789'\n";
        let extra_config = mail_config(&server.url()) + seller;
        let spec = TestRegionSpec { extra_config, ..Default::default() };
        Self { region: region_with_spec(spec, 0, concert.clone()).await, server }
    }

    /// Buys a ticket with the address `NAME@example.org`.
    async fn buy(&self, name: &str, tier: &str) -> (Buyer, Value) {
        let buyer = Buyer::new(&self.region).await;
        let id = reservation(&buyer.ask_for("demo", tier, Uuid::new_v4(), 1).await);
        buyer.until(&id, &["held"]).await;
        let contact = json!({ "name": name, "email": format!("{name}@example.org") });
        let path = format!("/v1/reservations/{id}/contact");
        assert!(buyer.call("PUT", &path, &contact).await.status < 300);
        buyer.confirm(&self.region, &buyer.payment(&id).await).await;
        let sold = buyer.until(&id, &["sold"]).await;
        (buyer, sold)
    }

    async fn receive(&self, name: &str, heading: &str) -> ReceivedMail {
        let mails = || self.server.mails_to(&format!("{name}@example.org")).into_iter();
        let find = || mails().find(|mail| mail.text.contains(heading));
        wait_until(&format!("{name} gets {heading}"), async || find().is_some()).await;
        let mail = find().unwrap();
        mail.save_for_review(&format!("own-{name}-{}", heading.replace(' ', "-"))).unwrap();
        mail
    }

    /// The mails that are stored once all moves and reminders have theirs.
    async fn count(&self, events: &str) -> i64 {
        let open =
            "SELECT (SELECT count(mailed_to_entry) FROM concert) + count(mailed_to) FROM message";
        wait_until("all are stored", async || query_number(&self.region, open).await == 0).await;
        let count = format!("SELECT count(*) FROM notification WHERE event LIKE '{events}'");
        query_number(&self.region, &count).await
    }

    async fn calendar(&self, tier: &str) -> String {
        let path = format!("/concerts/demo/calendar.ics?tier={tier}");
        ask(self.region.public(), "GET", &path, &[], b"").await.text()
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_moved_day_reaches_only_its_guests_and_returns_and_reminders_follow_each_day() {
    let price = json!({ "amount": 8000, "currency": "EUR" });
    let day = |name: &str, hours: i64, total: u32| {
        json!({ "tier": name, "price": price, "total": total,
            "admits_from": in_hours(hours), "admits_until": in_hours(hours + 10) })
    };
    let mut festival = json!({ "starts_at": in_hours(-1), "ends_at": in_hours(99),
        "time_zone": "Africa/Accra", "sale_opens_at": "2020-01-01T00:00:00Z", "refundable": true,
        "transferable": true, "waiting_list_hold_ms": 600_000,
        "tiers": [day("fri", -1, 2), day("sat", 23, 3)],
        "passes": [{ "tier": "weekend", "price": price, "takes": ["fri", "sat"] }] });
    let shop = MailingShop::start(&festival).await;
    let (friday, friday_order) = shop.buy("fay", "fri").await;
    let (saturday, saturday_order) = shop.buy("sam", "sat").await;
    shop.buy("wes", "weekend").await;
    let (giver, gift) = shop.buy("gil", "sat").await;
    let path = format!("/v1/tickets/{}", gift["tickets"][0].as_str().unwrap());
    let link = giver.call("POST", &format!("{path}/transfer"), &Value::Null).await.json();
    let accept = json!({ "key": link["key"], "email": "ola@example.org" });
    Buyer::new(&shop.region).await.call("POST", &format!("{path}/accept"), &accept).await;
    for (name, tier) in [("lee", "sat"), ("fin", "fri")] {
        let listed = async || shop.region.public_concert("demo").await.unwrap();
        let is_sold_out =
            async || json!(listed().await.product(tier))["availability"] == "sold_out";
        wait_until("the day is sold out", is_sold_out).await;
        enter_for(&shop.region, &shop.server, name, tier).await;
    }

    let before = shop.calendar("sat").await;
    let former = clock(serde_json::from_value(festival["tiers"][1]["admits_from"].take()).unwrap());
    festival["tiers"][1] = day("sat", 50, 3);
    let new = clock(serde_json::from_value(festival["tiers"][1]["admits_from"].clone()).unwrap());
    shop.region.create_concert("demo", definition(0, festival.clone())).await.unwrap();
    for (name, has_former_date) in [("sam", true), ("wes", true), ("ola", false), ("lee", false)] {
        let text = shop.receive(name, MOVED).await.text;
        assert!(text.contains(&format!(", {new}")), "{text}");
        let mut former_dates = text.lines().filter(|line| line.starts_with("The date was"));
        assert_eq!(former_dates.any(|it| it.contains(&former)), has_former_date, "{text}");
    }
    assert_eq!(shop.count("%.moved").await, 5, "these four, and the buyer of the gift");
    let sequence = |entry: &str| entry.lines().find(|it| it.starts_with("SEQ")).map(String::from);
    let is_revised = async || sequence(&shop.calendar("sat").await) > sequence(&before);
    wait_until("calendars take the new date", is_revised).await;

    festival["remind_before_ms"] = json!(60 * 3_600_000);
    shop.region.create_concert("demo", definition(0, festival)).await.unwrap();
    for name in ["sam", "ola"] {
        assert!(shop.receive(name, "is coming up").await.text.contains(&format!(", {new}")));
    }
    assert_eq!(shop.count("%.message").await, 3, "these two, and the buyer of the gift");

    let late = refund(&friday, &friday_order, &[&friday_order["tickets"][0]]).await;
    assert_refused(&late, 409, "conflict", "Friday has begun");
    let early = refund(&saturday, &saturday_order, &[&saturday_order["tickets"][0]]).await;
    assert_eq!(early.status, 202, "{}", early.text());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_departure_from_its_own_stop_decides_about_a_trip() {
    let class = json!({ "class": "x", "total": 9, "price": { "amount": 900, "currency": "EUR" } });
    let mut times = [-1, 2, 4, 7].map(in_hours);
    let mut train = json!({ "stops": ["Gilroy", "Millbray", "Bayshore", "Gilroy"], "tiers": [],
        "stop_times": times, "starts_at": times[0], "classes": [class], "time_zone": "Africa/Accra",
        "venue": "Gilroy Depot", "vat_rate": 7, "sale_opens_at": "2020-01-01T00:00:00Z",
        "refundable": true });
    let shop = MailingShop::start(&train).await;
    let gone = Buyer::new(&shop.region).await.ask_for("demo", "x-1-3", Uuid::new_v4(), 1).await;
    assert_refused(&gone, 409, "sale_closed", "the train has left that stop");

    let (buyer, order) = shop.buy("mia", "x-2-4").await;
    let (last, last_order) = shop.buy("bo", "x-3-4").await;
    let text = shop.receive("mia", "Departure and arrival").await.text;
    let way = format!("{} – ", clock(times[1]));
    assert!(
        text.contains(&way) && !text.contains("Depot") && !text.contains("first stop"),
        "{text}"
    );
    let path = format!("/v1/reservations/{}/invoices", order["reservation"].as_str().unwrap());
    let invoices = buyer.call("GET", &path, &Value::Null).await.json();
    let invoiced = &invoices["invoices"][0]["concert"];
    assert_eq!(
        (&invoiced["venue"], &invoiced["starts_at"]),
        (&json!("Millbray"), &json!(times[1]))
    );

    // The train leaves the second stop early, and that stop gets its right name.
    times[1] = in_hours(0);
    (train["stop_times"], train["stops"][1]) = (json!(times), json!("Millbrae"));
    train["stops_corrected"] = json!(true);
    shop.region.create_concert("demo", definition(0, train)).await.unwrap();
    assert!(shop.receive("mia", MOVED).await.text.contains("Millbrae – Gilroy"));
    assert_eq!(shop.count("%.moved").await, 1);
    let is_corrected = async || shop.calendar("x-2-4").await.contains("LOCATION:Millbrae\r");
    wait_until("the calendar has the stop", is_corrected).await;
    let start = times[1].to_string()[..16].replace(['-', ':'], "");
    assert!(shop.calendar("x-2-4").await.contains(&format!("DTSTART:{start}")));

    let late = refund(&buyer, &order, &[&order["tickets"][0]]).await;
    assert_refused(&late, 409, "conflict", "the trip has begun");
    assert_eq!(refund(&last, &last_order, &[&last_order["tickets"][0]]).await.status, 202);
    shop.region.wait_until_settled(std::time::Duration::from_secs(40)).await.unwrap();
    verify_books(&shop.region).await;
}
