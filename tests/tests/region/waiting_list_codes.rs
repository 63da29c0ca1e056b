//! A code for access beside a code for a price: in a join, on a hold, and on the waiting list.

use harness::mail_server::MailServer;
use harness::{TestRegion, TestRegionSpec};
use region_api::SeriesKey;
use region_api::wire::CodeSeries;
use serde_json::{Value, json};
use tests::buyer::{Buyer, reservation};
use tests::crowd::verify_books;
use tests::raw_http::{RawAnswer, call};
use tests::wait_until;
use uuid::Uuid;

use super::fixtures::*;
use super::mails::mail_config;
use super::order_links::open;
use super::waiting_list_entries::{assert_shows, enter, entry, mailed_link, send, send_form};

const RADIO: &str = "RADIO-7";
const CLUB: &str = "CLUB-31";
const FORM: &str = "/concerts/demo/waiting-list";

fn series() -> CodeSeries {
    CodeSeries { presale: true, ..CodeSeries::new("fans", 9, [7; 32]) }
}

fn personal(number: u32) -> String {
    SeriesKey::new(&series()).code(number)
}

/// A presale with `total` tickets in A.
fn presale(total: u32, limit: u32) -> Value {
    let codes = json!([{ "code": RADIO, "prices": ["radio"], "limit": limit },
        { "code": CLUB, "presale": true, "limit": 9 }]);
    let more = json!({ "codes": codes, "personal_codes": [series()], "hold_ms": 3_600_000,
        "public_opens_at": "2047-01-22T09:00:00Z", "waiting_list_hold_ms": 3_600_000 });
    let mut concert = definition(total, more);
    concert["tiers"][0]["prices"] =
        json!([{ "name": "radio", "amount": 4000, "needs_code": true }]);
    concert
}

async fn join(buyer: &Buyer, code: &str, price_code: Option<&str>) -> RawAnswer {
    let body = json!({ "request_id": Uuid::new_v4(), "quantity": 1, "tiers": ["A"], "code": code,
        "price_code": price_code });
    buyer.call("POST", "/v1/concerts/demo/reservations", &body).await
}

async fn buy_for(region: &TestRegion, buyer: &Buyer, id: &str, amount: u64) {
    let has_price = |seen: &Value| seen["status"] == "held" && seen["amount"]["amount"] == amount;
    buyer.poll_until(id, "a hold with its price", has_price).await;
    buyer.confirm(region, &buyer.payment(id).await).await;
    buyer.until(id, &["sold"]).await;
}

async fn add_to_hold(buyer: &Buyer, id: &str) -> String {
    buyer.until(id, &["held"]).await;
    let path = format!("/v1/reservations/{id}/prices");
    buyer.call("PUT", &path, &json!({ "code": RADIO })).await.text()
}

/// Sells both tickets of A with the discount.
async fn buy_with_two_codes(region: &TestRegion) {
    let fan = Buyer::new(region).await;
    assert_shows(&join(&fan, CLUB, Some("GUESS")).await, 403, "price_code: is not a code");
    let id = reservation(&join(&fan, CLUB, None).await);
    assert!(add_to_hold(&fan, &id).await.contains("must come with a join"));
    fan.cancel(&id).await;

    let fan = Buyer::new(region).await;
    let first = reservation(&join(&fan, &personal(1), Some(RADIO)).await);
    buy_for(region, &fan, &first, 4000).await;

    let (fan, path) = (Buyer::new(region).await, "/concerts/demo/join");
    assert_shows(&open(region, "/concerts/demo").await, 200, "name=\"price_code\"");
    let form = |code: &str| format!("first=A&quantity=1&code={}&price_code={code}", personal(2));
    assert_shows(&send_form(&fan, path, &form("GUESS")).await, 422, "id=\"price-code-wrong\"");
    let joined = send_form(&fan, path, &form(RADIO)).await;
    buy_for(region, &fan, joined.header("location").unwrap().trim_start_matches("/r/"), 4000).await;

    let (admin, token) = (region.nodes[0].admin, region.admin().unwrap().token);
    wait_until("the revenue names both codes", async || {
        let path = "/v1/revenue?concerts=demo&by=code";
        let row = &call(admin, &token, "GET", path, &Value::Null).await.json()["rows"][0];
        row["key"] == "RADIO-7 + series:fans" && row["orders"] == 2
    })
    .await;
}

async fn enter_with(region: &TestRegion, server: &MailServer, number: u32, more: Value) -> Buyer {
    let (buyer, email) = (Buyer::new(region).await, format!("fan{number}@example.org"));
    assert_eq!(enter(&buyer, &email, more).await.status, 200);
    send(region, "POST", &mailed_link(server, &email, "/confirm", 0).await).await;
    buyer
}

/// "Any tickets" are those of A: B is on sale, and W has wheelchair spaces. C comes later.
async fn check_any_tickets(region: &TestRegion, server: &MailServer) {
    let mut hall = definition(0, json!({ "waiting_list_hold_ms": 3_600_000 }));
    let spaces = json!({ "tier": "W", "price": hall["tiers"][0]["price"], "total": 0 });
    hall["tiers"].as_array_mut().unwrap().push(spaces);
    region.create_concert("hall", hall.clone()).await.unwrap();
    let mark = "UPDATE tier SET wheelchair = true WHERE name = 'W';
        UPDATE concert SET version = version + 1 WHERE concert = 'hall'";
    region.sql().await.unwrap().batch_execute(mark).await.unwrap();
    wait_until("W has spaces", async || {
        region.public_concert("hall").await.unwrap().tiers[2].wheelchair
    })
    .await;

    let (buyer, form) = (Buyer::new(region).await, "/concerts/hall/waiting-list");
    send_form(&buyer, form, "first=&quantity=1&email=any@example.org").await;
    let entry = buyer.call("GET", "/v1/concerts/hall/waiting-list", &Value::Null).await.json();
    assert_eq!(entry["tiers"], json!(["A"]), "{entry}");
    let confirm = mailed_link(server, "any@example.org", "/confirm", 0).await;
    assert_shows(&send(region, "POST", &confirm).await, 200, "that go on sale later");
    for (first, later_tiers) in [("A", Value::Null), ("*", json!(true)), ("", json!(true))] {
        let change = format!("entry_region=east&first={first}&quantity=1&email=any@example.org");
        assert_eq!(send_form(&buyer, form, &change).await.header("location"), Some(form));
        let entry = buyer.call("GET", "/v1/concerts/hall/waiting-list", &Value::Null).await.json();
        assert_eq!(entry["later_tiers"], later_tiers, "{first:?}: {entry}");
    }

    // Only a seat map can have wheelchair spaces.
    region.sql().await.unwrap().batch_execute("UPDATE tier SET wheelchair = NULL").await.unwrap();
    let price = json!({ "amount": 7_700, "currency": "EUR" });
    let added = json!({ "tier": "C", "title": "Balcony", "price": price, "total": 1 });
    hall["tiers"].as_array_mut().unwrap().push(added);
    region.create_concert("hall", hall).await.unwrap();
    let offer = mailed_link(server, "any@example.org", "/r/", 0).await;
    let mail = server.mails_to("any@example.org").pop().unwrap().text;
    assert!(mail.contains("Balcony") && mail.contains("€77"), "{mail}");
    assert_shows(&open(region, &offer).await, 200, "€77");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_join_and_an_entry_take_two_codes_and_the_list_checks_them_again_at_its_turn() {
    let server = MailServer::start().await.unwrap();
    let spec = TestRegionSpec { extra_config: mail_config(&server.url()), ..Default::default() };
    let region = region_with_spec(spec, 2, presale(2, 2)).await;
    buy_with_two_codes(&region).await;

    let tout = enter_with(&region, &server, 3, json!({ "code": personal(3) })).await;
    let since = entry(&tout).await["since"].take();
    let both = |number| json!({ "code": personal(number), "price_code": RADIO });
    let lucky = enter_with(&region, &server, 4, both(4)).await;
    let late = enter_with(&region, &server, 5, both(5)).await;
    wait_until("the entry shows that its code is used up", async || {
        entry(&late).await["reason"] == "discount_gone"
    })
    .await;

    for mut changed in [presale(2, 2), presale(4, 3)] {
        changed["personal_codes"][0]["revoked"] = json!("3");
        region.create_concert("demo", changed).await.unwrap();
    }
    let offer = mailed_link(&server, "fan5@example.org", "/r/", 0).await;
    let gone = "The discount of your code is no longer available";
    assert_shows(&open(&region, &offer).await, 200, gone);
    assert!(server.mails_to("fan5@example.org").pop().unwrap().text.contains(gone));
    for (buyer, amount) in [(&lucky, 4000), (&late, 5000)] {
        wait_until("the offer", async || entry(buyer).await["status"] == "offered").await;
        buy_for(&region, buyer, entry(buyer).await["reservation"].as_str().unwrap(), amount).await;
    }

    mailed_link(&server, "fan3@example.org", "/leave", 1).await;
    let mail = server.mails_to("fan3@example.org").pop().unwrap();
    mail.save_for_review("list-passed").unwrap();
    assert!(mail.text.contains("your code no longer opens them"), "{}", mail.text);
    assert_shows(&tout.call("GET", FORM, &Value::Null).await, 200, "no longer opens them");
    let again = enter(&tout, "fan3@example.org", json!({ "code": personal(6) })).await.json();
    assert_eq!(again["since"], since, "an entry without an offer passes its place on");
    verify_books(&region).await;
    check_any_tickets(&region, &server).await;
}
