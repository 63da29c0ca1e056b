//! Section, row and seat in everything that buyers, doors and the seller get about a ticket.

use harness::TestRegion;
use harness::cluster::secrets::write_once;
use harness::local::testing::temporary_folder;
use harness::mail_server::MailServer;
use harness::webhook_receiver::WebhookReceiver;
use region_api::{OrderNumber, ReservationId};
use serde_json::{Value, json};
use tests::buyer::{Buyer, reservation};
use tests::raw_http::call;
use tests::seats::{BALCONY, create_in_region, hall, seated_definition};
use tests::wait_until;
use uuid::Uuid;

use super::copied_tickets::{codes, decided};
use super::export::export;
use super::fixtures::*;
use super::forwarding::east_and_west_with;
use super::mails::{ADDRESS, give_address, mail_config};
use super::refunds::refund;

const FRIEND: &str = "kim@example.org";
const BALCONY_HTML: &str = "&lt;b&gt;Balcony&lt;/b&gt; &amp; Co";

fn seat(section: &str, row: &str, seat: &str) -> Value {
    json!({ "section": section, "row": row, "seat": seat })
}

fn wheelchair_space() -> Value {
    let companions = ["2", "3"].map(|name| seat("Stalls", "C", name));
    json!({ "section": "Stalls", "row": "C", "seat": "1", "admits": 3, "companions": companions })
}

async fn get(buyer: &Buyer, path: &str) -> String {
    let answer = buyer.call("GET", path, &Value::Null).await;
    assert_eq!(answer.status, 200, "{path}: {}", answer.text());
    answer.text()
}

async fn get_json(buyer: &Buyer, path: &str) -> Value {
    serde_json::from_str(&get(buyer, path).await).unwrap()
}

/// Buys these seats, which the hold names already.
async fn buy(buyer: &Buyer, provider: &TestRegion, tier: &str, seats: &[Value]) -> Value {
    let id = reservation(&buyer.ask_for("play", tier, Uuid::new_v4(), seats.len() as u32).await);
    assert_eq!(buyer.until(&id, &["held"]).await["seats"], json!(seats));
    assert_eq!(give_address(buyer, &id, ADDRESS).await, 204);
    buyer.confirm(provider, &buyer.payment(&id).await).await;
    let sold = buyer.until(&id, &["sold"]).await;
    assert_eq!(sold["seats"], json!(seats));
    sold
}

async fn wait_for_mail(server: &MailServer, text: &str) {
    wait_until(text, async || {
        let mails = server.wait_for(1).await.unwrap();
        // Long lines of quoted-printable text are folded.
        mails.iter().any(|mail| mail.content.replace("=\n", "").contains(text))
    })
    .await;
}

async fn assert_pages(buyer: &Buyer, sold: &Value) {
    let (id, ticket) =
        (sold["reservation"].as_str().unwrap(), sold["tickets"][1].as_str().unwrap());
    for (path, seats) in [
        (format!("/r/{id}"), "Seat 2"),
        (format!("/r/{id}/receipt"), "Seats 1, 2, 3"),
        (format!("/r/{id}/refund"), "Seat 3"),
        (format!("/tickets/{ticket}"), "Seat 2"),
        (format!("/tickets/{ticket}/transfer"), "Seat 2"),
        ("/me".to_owned(), "Seats 1, 2, 3"),
    ] {
        let html = get(buyer, &path).await;
        let is_named = html.contains(BALCONY_HTML) && html.contains(&format!("Row 1, {seats}<"));
        assert!(is_named && !html.contains(BALCONY), "{path}: {html}");
    }
}

async fn assert_seller_sees_seats(east: &TestRegion, sold: &Value) {
    let folder = temporary_folder("tickets").unwrap();
    let file = format!("--output={}", folder.path().join("guests.pdf").display());
    let command = ["ticket", "issue", "play", "--tier=A", "--quantity=2", "--reason=band", &file];
    assert_eq!(run_ops(east, &command).await["seats"], "Stalls, row A, seat 1 to 2");

    let lines = export(east, "play").await;
    let seats: Vec<&str> = lines.iter().map(|line| line["seat"].as_str()).collect();
    let balcony = format!("{BALCONY}, row 1, seat 3");
    for expected in [balcony.as_str(), "Stalls, row C, seat 1 (wheelchair space, admits 3)"] {
        assert!(seats.contains(&expected), "{seats:?}");
    }

    let path = format!("/v1/reservations/{}/history", sold["reservation"].as_str().unwrap());
    let token = east.admin().unwrap().token;
    let history = call(east.nodes[0].admin, &token, "GET", &path, &Value::Null).await.text();
    assert!(history.contains(&format!("{BALCONY}, row 1, seat 1 to 3")), "{history}");
}

/// Of the order's tickets, the second is refunded, and the third belongs to [`FRIEND`].
async fn staff_change_seats(east: &TestRegion, buyer: &Buyer, sold: &Value, mails: &MailServer) {
    let id = sold["reservation"].as_str().unwrap();
    let number = OrderNumber::of(&ReservationId::parse_unverified(id).unwrap());
    let run = async |line: &str| {
        let output = try_ops(east, &Vec::from_iter(line.split(' '))).await;
        String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
    };
    let printed = codes(buyer, sold).await.remove(0);
    let reseat = format!("order reseat play {number} --numbers");
    run("seats block play --numbers 47").await;
    let with_house =
        "SELECT count(*) FROM tier WHERE cardinality(tier_products(concert_id, name)) = 2";
    assert_eq!(query_number(east, with_house).await, 1, "a tier's message reaches its house seats");
    let sale_times = "SELECT sum(extract(epoch FROM changed_at) * 1000)::bigint FROM reservation";
    let times_before = query_number(east, sale_times).await;
    for (seats, expected) in [
        ("7-8", "at another price (€50.00)"),
        ("38", "must be 2, one for each ticket"),
        ("38 --ticket 2", "ticket 2 is refunded, void"),
        ("38 --ticket 4", "no ticket 4"),
        ("29 --ticket 1", "row 1, seat 3: sold or on hold"),
        ("28,47", "row 2, seat 10"),
        ("28,47", "false"),
    ] {
        let said = run(&format!("{reseat} {seats}")).await;
        assert!(said.contains(expected), "{seats}: {said}");
    }
    assert_eq!(query_number(east, sale_times).await, times_before, "the receipt keeps its time");
    let (path, token) =
        (format!("/v1/concerts/play/orders/{number}/seats"), east.admin().unwrap().token);
    let used = "SELECT details ->> 'request_id' FROM operator_action WHERE action = 'change seats'";
    let used: String = east.sql().await.unwrap().query_one(used, &[]).await.unwrap().get(0);
    for (seats, status) in [("28,47", 200), ("38-39", 409)] {
        let body = json!({ "seats": seats, "request_id": used });
        assert_eq!(call(east.nodes[0].admin, &token, "PUT", &path, &body).await.status, status);
    }
    let said = run("seats block play --numbers 27-28").await;
    assert!(said.contains("row 1, seat 2"), "{said}");

    let now = [seat(BALCONY, "1", "2"), seat(BALCONY, "1", "2"), seat(BALCONY, "2", "10")];
    assert_eq!(get_json(buyer, &format!("/v1/reservations/{id}")).await["seats"], json!(now));
    assert!(get(buyer, "/me").await.contains("Row 1, Seat 2<"));
    for to in [ADDRESS, FRIEND] {
        let find = || mails.mails_to(to).into_iter().find(|it| it.text.starts_with("Your seats"));
        wait_until("the owner gets the ticket", async || find().is_some()).await;
        find().unwrap().save_for_review(&format!("other-seats-{}", &to[..3])).unwrap();
        assert!(find().unwrap().content.contains("tickets.pdf"));
    }
    let last = format!("{BALCONY}, row 2, seat 10");
    assert!(export(east, "play").await.iter().any(|line| line["seat"] == last));

    assert_eq!(decided(east, &printed).await["seat"], now[0]);
    assert!(run(&format!("{reseat} 38 --ticket 1")).await.contains("was used at the door"));
    let free = "SELECT count(*) FROM quota WHERE free_seats = '{[27,28),[29,37),[38,47)}'";
    assert_eq!(query_number(east, free).await, 1);
}

/// The backup region names the seats of a lost region's tickets.
async fn assert_copies_have_seats(east: &mut TestRegion, west: &TestRegion, owner: &Buyer) {
    let sold = get_json(owner, "/v1/me").await["reservations"][0].clone();
    let code = codes(owner, &sold).await.remove(0);
    assert_eq!(decided(east, &code).await["seat"], wheelchair_space());
    let copied = "SELECT count(*) FROM ticket_copy WHERE tier = 'W'";
    wait_until("the ticket is copied", async || query_number(west, copied).await == 1).await;

    east.nodes[0].kill();
    assert_eq!(decided(west, &code).await["seat"], wheelchair_space());
    let owner = Buyer { address: west.public(), ..owner.clone() };
    let mine = get_json(&owner, "/v1/me").await;
    assert_eq!(mine["reservations"][0]["seats"], json!([wheelchair_space()]), "{mine}");
    assert_eq!(mine["tickets"][0]["seat"], wheelchair_space(), "{mine}");
    let html = get(&owner, &format!("/r/{}", sold["reservation"].as_str().unwrap())).await;
    assert!(html.contains("<b>3 people</b>") && html.contains("class=\"seat-map\""), "{html}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_seat_is_named_from_its_hold_to_the_door() {
    let (mails, receiver) = (MailServer::start().await.unwrap(), WebhookReceiver::start().await);
    let (receiver, folder) = (receiver.unwrap(), temporary_folder("seller").unwrap());
    let secret_file = folder.path().join("webhook-secret");
    write_once(&secret_file, &receiver.secret()).unwrap();
    let (url, mail) = (receiver.url(), mail_config(&mails.url()));
    let config = format!("{mail}[seller_webhook]\nurl = {url:?}\nsecret_file = {secret_file:?}\n");
    let (mut east, west) = east_and_west_with(&config, json!({})).await;
    let mut play = seated_definition();
    (play["refundable"], play["transferable"]) = (json!(true), json!(true));
    for region in [&east, &west] {
        create_in_region(region, "play", &hall(), play.clone()).await;
    }

    let (buyer, friend) = (Buyer::new(&east).await, Buyer::new(&east).await);
    let tiers = get_json(&buyer, "/v1/concerts/play").await["tiers"].clone();
    let kinds = [0, 2].map(|no| json!([tiers[no]["seated"], tiers[no]["wheelchair"]]));
    assert_eq!(kinds, [json!([true, null]), json!([true, true])]);
    let seats = ["1", "2", "3"].map(|name| seat(BALCONY, "1", name));
    let sold = buy(&buyer, &west, "B", &seats).await;
    assert_eq!(receiver.wait_for(1).await.unwrap()[0].body["data"]["seats"], json!(seats));
    wait_for_mail(&mails, &format!("{BALCONY}, Row 1, Seats 1, 2, 3")).await;
    assert_pages(&buyer, &sold).await;

    let refunded = refund(&buyer, &sold, &[&sold["tickets"][1]]).await;
    assert_eq!(refunded.json()["seats"], json!(seats), "{}", refunded.text());
    assert_eq!(receiver.wait_for(2).await.unwrap()[1].body["data"]["seats"], json!([seats[1]]));
    wait_for_mail(&mails, &format!("Returned: {BALCONY}, Row 1, Seat 2")).await;
    let given = sold["tickets"][2].as_str().unwrap();
    let link = buyer.call("POST", &format!("/v1/tickets/{given}/transfer"), &Value::Null).await;
    let body = json!({ "key": link.json()["key"], "email": FRIEND });
    friend.call("POST", &format!("/v1/tickets/{given}/accept"), &body).await;
    assert_eq!(get_json(&friend, &format!("/v1/tickets/{given}")).await["seat"], seats[2]);
    assert!(get(&friend, "/me").await.contains("Row 1, Seat 3<"));
    assert!(get(&buyer, "/me").await.contains("Row 1, Seat 1<"));

    let owner = Buyer::new(&east).await;
    buy(&owner, &west, "W", &[wheelchair_space()]).await;
    assert_seller_sees_seats(&east, &sold).await;
    Box::pin(staff_change_seats(&east, &buyer, &sold, &mails)).await;
    let copied = "SELECT count(*) FROM ticket_copy WHERE seat = 47";
    wait_until("the copy has the new seat", async || query_number(&west, copied).await == 1).await;
    assert_copies_have_seats(&mut east, &west, &owner).await;
}
