//! Tickets that get their codes late, and the links that lead to them while their region is lost.

use harness::mail_server::{MailServer, ReceivedMail};
use harness::{TestRegion, TestRegionSpec};
use region_api::{OrderNumber, ReservationId, Timestamp};
use serde_json::{Value, json};
use tests::buyer::{Buyer, reservation};
use tests::raw_http::{RawAnswer, assert_refused};
use tests::wait_until;
use uuid::Uuid;

use super::copied_tickets::{assert_used, codes, decided};
use super::fixtures::*;
use super::forwarding::east_and_west_with;
use super::mails::{ADDRESS, give_address, mail_config};
use super::order_links::open;
use super::transfers::read_pdf;

const FRIEND: &str = "kim@example.org";
const READY: &str = "Your codes are ready";
const HOUR_MS: u64 = 3_600_000;

/// A concert whose codes come on Monday 10 June 2047 at 17:00.
fn concert() -> Value {
    json!({ "starts_at": "2047-06-12T18:00:00Z", "doors_open_at": "2047-06-12T17:00:00Z",
        "time_zone": "Africa/Accra", "codes_before_ms": 48 * HOUR_MS, "transferable": true })
}

/// The same concert tomorrow, so that its codes are ready.
fn tomorrow() -> Value {
    let mut moved = concert();
    moved["starts_at"] = json!(Timestamp::from_ms(now_ms() + 24 * HOUR_MS));
    moved["doors_open_at"] = Value::Null;
    moved
}

async fn buy(seller: &TestRegion, tier: &str, quantity: u32, email: &str) -> (Buyer, Value) {
    let buyer = Buyer::new(seller).await;
    let id = reservation(&buyer.ask_for("demo", tier, Uuid::new_v4(), quantity).await);
    buyer.until(&id, &["held"]).await;
    let early = buyer.call("POST", &format!("/v1/reservations/{id}/payment"), &Value::Null).await;
    assert_refused(&early, 409, "conflict", "no address");
    assert_eq!(give_address(&buyer, &id, email).await, 204);
    buyer.confirm(seller, &buyer.payment(&id).await).await;
    let sold = buyer.until(&id, &["sold"]).await;
    (buyer, sold)
}

/// Gives a ticket to a new session with the address [`FRIEND`], which cannot be left out.
async fn give(owner: &Buyer, ticket: &Value) -> Buyer {
    let path = format!("/v1/tickets/{}", ticket.as_str().unwrap());
    let key = &owner.call("POST", &format!("{path}/transfer"), &Value::Null).await.json()["key"];
    let (friend, path) = (Buyer::at(owner.address).await, format!("{path}/accept"));
    let refused = friend.call("POST", &path, &json!({ "key": key })).await;
    assert_refused(&refused, 400, "invalid_request", "no address");
    let accepted = friend.call("POST", &path, &json!({ "key": key, "email": FRIEND })).await;
    assert_eq!(accepted.json()["code"], "");
    friend
}

/// Waits for the mail number `nth` with a heading, which must have neither a code nor a file.
async fn receive(server: &MailServer, to: &str, heading: &str, nth: usize) -> ReceivedMail {
    let all = || server.mails_to(to).into_iter().filter(|mail| mail.text.starts_with(heading));
    wait_until(&format!("{to} gets {heading}"), async || all().count() >= nth).await;
    let mail = all().nth(nth - 1).unwrap();
    mail.save_for_review(&format!("late-{}-{}", &to[..3], heading.replace(' ', "-"))).unwrap();
    assert!(!mail.content.contains("tickets.pdf") && !mail.html.contains("data:image/png"));
    assert!(!mail.text.contains("attached") && !mail.text.contains("at the door"), "{}", mail.text);
    mail
}

fn link(mail: &ReceivedMail) -> String {
    let url = mail.text.lines().find(|line| line.contains("?key=")).unwrap();
    format!("/{}", url.splitn(4, '/').nth(3).unwrap())
}

fn count_codes(page: &RawAnswer) -> Option<usize> {
    (page.status == 200).then(|| page.text().matches("class=\"qr\"").count())
}

async fn wait_for_codes(at: &TestRegion, link: &str, expected: usize) {
    let shows = async || count_codes(&open(at, link).await) == Some(expected);
    wait_until(&format!("the link shows {expected} codes"), shows).await;
}

/// No route of the holder, and no link, has the ticket's code.
async fn assert_withheld(at: &TestRegion, holder: &Buyer, ticket: &Value, link: &str) {
    let holder = Buyer { address: at.public(), ..holder.clone() };
    let get = async |path: &str| holder.call("GET", path, &Value::Null).await;
    let path = format!("/tickets/{}", ticket.as_str().unwrap());
    let shown = get(&format!("/v1{path}")).await.json();
    assert_eq!([&shown["status"], &shown["code"]], ["valid", ""]);
    assert!(shown["code_from"].as_str().unwrap().starts_with("2047-06-10T17:00:00"), "{shown}");
    let mine = get("/v1/me").await.json();
    assert_eq!(mine["tickets"][0]["code"], "", "{mine}");

    assert_refused(&get(&format!("/v1{path}.svg")).await, 409, "conflict", "no code");
    for suffix in [".pdf", ".pkpass", ".google"] {
        assert_eq!(get(&format!("{path}{suffix}")).await.status, 409, "{suffix}");
        assert_eq!(open(at, &format!("{link}&ticket=1{suffix}")).await.status, 409, "{suffix}");
    }
    for page in [get(&path).await, get(link).await, open(at, link).await] {
        assert_eq!(count_codes(&page), Some(0), "{}", page.text());
        assert!(page.header("cache-control").unwrap().contains("no-store"));
        assert!(page.text().contains("Monday 10 June 2047, 17:00"), "{}", page.text());
    }
}

/// Staff print the codes of an order, and the box office mails those of its guests.
async fn assert_staff_have_codes(region: &TestRegion, server: &MailServer, sold: &Value) {
    let id = ReservationId::parse_unverified(sold["reservation"].as_str().unwrap()).unwrap();
    let files = ["order.pdf", "guest.pdf"].map(|name| region.folder().join(name));
    let [order, guest] = [0, 1].map(|index| files[index].to_str().unwrap());
    let number = OrderNumber::of(&id).to_string();
    run_ops(region, &["order", "pdf", "demo", &number, "--output", order]).await;
    let issue = "ticket issue demo --tier=B --quantity=1 --reason=band --email=gil@example.org";
    run_ops(region, &Vec::from_iter(issue.split(' ').chain(["--output", guest]))).await;
    for file in &files {
        assert!(read_pdf(&std::fs::read(file).unwrap()).contains("Show this code"));
    }
    let mails = || server.mails_to("gil@example.org");
    wait_until("the guest has a mail", async || !mails().is_empty()).await;
    assert!(mails()[0].content.contains("tickets.pdf"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_buyer_has_a_code_before_its_time_and_the_first_link_shows_it_without_its_region() {
    let server = &MailServer::start().await.unwrap();
    let (mut east, west) = east_and_west_with(&mail_config(&server.url()), concert()).await;
    let (buyer, sold) = buy(&east, "A", 3, "eve@example.org").await;
    let former = link(&receive(server, "eve@example.org", "You have 3 tickets", 1).await);
    let digests = "SELECT count(DISTINCT link_digest) FROM ticket_copy";
    wait_until("the order is copied", async || query_number(&west, digests).await == 1).await;
    assert_eq!(give_address(&buyer, sold["reservation"].as_str().unwrap(), ADDRESS).await, 204);
    let first = receive(server, ADDRESS, "You have 3 tickets", 1).await;
    assert!(first.text.contains("later, on Monday 10 June 2047, 17:00"), "{}", first.text);
    let friend = give(&buyer, &sold["tickets"][2]).await;
    let given = link(&receive(server, FRIEND, "You were given a ticket", 1).await);
    for at in [&east, &west] {
        assert_withheld(at, &buyer, &sold["tickets"][0], &link(&first)).await;
        assert_withheld(at, &friend, &sold["tickets"][2], &given).await;
    }

    // The former link ends in the backup region too. Then the copies are as a release left them.
    let copied = "SELECT count(*) FROM ticket_copy WHERE transfers = 2";
    wait_until("the transfer is copied", async || query_number(&west, copied).await == 1).await;
    assert_eq!(query_number(&west, digests).await, 1, "the change of address was not copied");
    let sql = west.sql().await.unwrap();
    sql.batch_execute("UPDATE ticket_copy SET link_digest = NULL WHERE number = 1").await.unwrap();
    let linked = "SELECT count(link_digest) FROM ticket_copy";
    wait_until("the copy is completed", async || query_number(&west, linked).await == 3).await;
    assert_staff_have_codes(&east, server, &sold).await;
    run_ops(&east, &["people", "forget", "--yes", "--email", "gil@example.org"]).await;
    let ended = format!("{linked} WHERE link_digest = '{}'", Uuid::nil());
    wait_until("the guest's link ends", async || query_number(&west, &ended).await == 1).await;

    east.nodes[0].kill();
    wait_for_codes(&west, &link(&first), 0).await;
    assert_withheld(&west, &friend, &sold["tickets"][2], &given).await;
    west.create_concert("demo", definition(100, tomorrow())).await.unwrap();
    wait_for_codes(&west, &link(&first), 2).await;
    wait_for_codes(&west, &given, 1).await;
    assert!(!open(&west, &link(&first)).await.text().contains("/access"), "nothing can be changed");
    assert_eq!(open(&west, &former).await.status, 503);
    let of_other_ticket = given.replace(&given[9..45], sold["tickets"][0].as_str().unwrap());
    assert_eq!(open(&west, &of_other_ticket).await.status, 403);
    let file = open(&west, &format!("{given}&ticket=1.pdf")).await;
    assert!(read_pdf(&file.body).contains("Show this code"));
    let code = &codes(&Buyer { address: west.public(), ..buyer }, &sold).await[0];
    assert_used(&decided(&west, code).await, true);
    assert_used(&decided(&west, code).await, false);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_mail_about_ready_codes_follows_each_ticket_s_day_and_every_change() {
    let server = &MailServer::start().await.unwrap();
    let at = |hours: u64| Timestamp::from_ms(now_ms() / HOUR_MS * HOUR_MS + hours * HOUR_MS);
    let price = json!({ "amount": 8000, "currency": "EUR" });
    let day = |name: &str, hours: u64| {
        json!({ "tier": name, "price": price, "total": 9,
            "admits_from": at(hours), "admits_until": at(hours + 10) })
    };
    let mut festival = json!({ "starts_at": at(100), "ends_at": at(999), "transferable": true,
        "codes_before_ms": 48 * HOUR_MS, "tiers": [day("fri", 100), day("sat", 124)],
        "passes": [{ "tier": "weekend", "price": price, "takes": ["fri", "sat"] }] });
    let spec = TestRegionSpec { extra_config: mail_config(&server.url()), ..Default::default() };
    let region = &region_with_spec(spec, 0, festival.clone()).await;
    let change = async |festival: &Value| {
        region.create_concert("demo", definition(0, festival.clone())).await.unwrap();
    };
    // Two orders of one address, and one whose day is later.
    let (buyer, pass) = buy(region, "weekend", 2, ADDRESS).await;
    buy(region, "fri", 1, ADDRESS).await;
    let (late_buyer, late) = buy(region, "sat", 1, "sam@example.org").await;
    give(&buyer, &pass["tickets"][1]).await;
    let waiting = "SELECT count(*) FROM codes_mail_due WHERE due_at > now()";
    wait_until("all wait for a mail", async || query_number(region, waiting).await == 4).await;
    let shown = format!("/v1/tickets/{}", late["tickets"][0].as_str().unwrap());
    let code_from = late_buyer.call("GET", &shown, &Value::Null).await.json()["code_from"].take();
    let due = "SELECT (extract(epoch FROM max(due_at)) * 1000)::bigint FROM codes_mail_due";
    assert_eq!(json!(Timestamp::from_ms(query_number(region, due).await as u64)), code_from);

    festival["codes_before_ms"] = json!(110 * HOUR_MS);
    change(&festival).await;
    let mut links = Vec::new();
    for (to, nth) in [(ADDRESS, 1), (ADDRESS, 2), (FRIEND, 1)] {
        links.push(link(&receive(server, to, READY, nth).await));
        wait_for_codes(region, links.last().unwrap(), 1).await;
    }
    assert_ne!(links[0], links[1]);
    wait_until("Saturday waits on", async || query_number(region, waiting).await == 1).await;
    assert_eq!(server.mails_to("sam@example.org").len(), 1);
    assert_eq!(codes(&late_buyer, &late).await, [""]);

    // A postponement hides the codes again, and the end of the setting shows all.
    let saved = codes(&buyer, &pass).await.remove(0);
    festival["tiers"] = json!([day("fri", 500), day("sat", 524)]);
    change(&festival).await;
    for to in [ADDRESS, FRIEND, "sam@example.org"] {
        let text = receive(server, to, "New date or venue", 1).await.text;
        assert!(text.contains("come later, on") && text.contains("stay valid"), "{text}");
    }
    wait_for_codes(region, &links[2], 0).await;
    wait_until("all wait again", async || query_number(region, waiting).await == 4).await;
    festival["codes_before_ms"] = Value::Null;
    change(&festival).await;
    for (to, nth) in [(ADDRESS, 4), (FRIEND, 2), ("sam@example.org", 1)] {
        wait_for_codes(region, &link(&receive(server, to, READY, nth).await), 1).await;
    }
    assert_eq!(codes(&buyer, &pass).await[0], saved);
    assert_eq!(query_number(region, "SELECT count(*) FROM codes_mail_due").await, 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_mail_that_is_written_while_the_codes_become_ready_is_followed_by_the_mail_about_them() {
    let server = &MailServer::start().await.unwrap();
    let spec = TestRegionSpec { extra_config: mail_config(&server.url()), ..Default::default() };
    let region = &region_with_spec(spec, 100, concert()).await;
    let (buyer, sold) = buy(region, "A", 1, "eve@example.org").await;
    receive(server, "eve@example.org", "You have", 1).await;

    // As before the order's first mail, there is no promise that the change could advance.
    let sql = region.sql().await.unwrap();
    sql.batch_execute("DELETE FROM codes_mail_due").await.unwrap();

    // The mail to the new address still reads the former time, and does not wait for the change.
    let change = "BEGIN;
        UPDATE concert SET settings = settings - 'codes_before_ms', version = version + 1";
    sql.batch_execute(change).await.unwrap();
    assert_eq!(give_address(&buyer, sold["reservation"].as_str().unwrap(), ADDRESS).await, 204);
    receive(server, ADDRESS, "You have", 1).await;
    sql.batch_execute("COMMIT").await.unwrap();

    wait_for_codes(region, &link(&receive(server, ADDRESS, READY, 1).await), 1).await;
}
