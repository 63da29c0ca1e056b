//! The buyers of a time that a restore has lost: their tickets, money and links, and the audit.

use harness::TestRegion;
use harness::cluster::client::AdminClient;
use harness::mail_server::MailServer;
use lab::test_sale::TestSale as _;
use serde_json::{Value, json};
use tests::buyer::{Buyer, change_payment, pay_as, pay_other_installation, reservation};
use tests::crowd::verify_books;
use tests::wait_until;
use uuid::Uuid;

use super::fixtures::*;
use super::mails::{ADDRESS, give_address, pay_for_lost_hold, region_with_mail};
use super::order_links::open;

const SENT: &str = "We have sent all of your money back";

/// Buys a ticket, and returns the buyer with the link in the mail.
async fn order(region: &TestRegion, mail: &MailServer, concert: &str) -> (Buyer, String) {
    let (buyer, email) = (Buyer::new(region).await, format!("{}@example.org", Uuid::new_v4()));
    let id = reservation(&buyer.ask_for(concert, "A", Uuid::new_v4(), 1).await);
    buyer.until(&id, &["held"]).await;
    buyer.confirm(region, &buyer.payment(&id).await).await;
    buyer.until(&id, &["sold"]).await;
    assert_eq!(give_address(&buyer, &id, &email).await, 204);
    wait_until("the mail has come", async || !mail.mails_to(&email).is_empty()).await;
    (buyer, mail.linked_paths(&email, "key=").remove(0))
}

/// PostgreSQL copies and drops only a database without connections.
async fn restart_after(region: &mut TestRegion, statements: &[&str]) {
    region.nodes[0].stop();
    let admin = region.postgres.superuser("postgres").connect().await.unwrap();
    for statement in statements {
        admin.batch_execute(statement).await.unwrap();
    }
    region.nodes[0].start_again(&[]).unwrap();
    region.wait_until_ready().await.unwrap();
}

async fn wait_for_page(region: &TestRegion, link: &str, status: u16, text: &str) {
    wait_until(text, async || {
        let page = open(region, link).await;
        page.status == status && page.text().contains(text)
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn lost_orders_are_refunded_also_without_their_concert_and_their_links_say_so() {
    let mail = MailServer::start().await.unwrap();
    let mut region = region_with_mail(&mail.url(), 9).await;
    let (_, saved) = order(&region, &mail, "demo").await;
    restart_after(&mut region, &["CREATE DATABASE older TEMPLATE boxoffice OWNER boxoffice"]).await;

    region.create_concert("tonight", definition(9, json!({}))).await.unwrap();
    let (buyer, paid) = order(&region, &mail, "demo").await;
    let unpaid = format!("/r/{}?key={:032}", Buyer::new(&region).await.hold(1).await, 0);
    let (_, of_lost_concert) = order(&region, &mail, "tonight").await;
    let replace = ["DROP DATABASE boxoffice", "ALTER DATABASE older RENAME TO boxoffice"];
    restart_after(&mut region, &replace).await;

    let admin = AdminClient::of(&region.cluster_file().regions[0]).unwrap();
    let books: Value = admin.get("/v1/ledger?concert=demo").await.unwrap();
    let now_s = (now_ms() / 1_000).to_string();
    let metadata = [
        ("payment_intent_data[metadata][concert]", "tonight"),
        ("payment_intent_data[metadata][held_at]", now_s.as_str()),
        (
            "payment_intent_data[metadata][installation]",
            books["state"]["installation"].as_str().unwrap(),
        ),
    ];
    pay_for_lost_hold(&region, &metadata).await;
    pay_other_installation(&region.cluster_file(), "east", "tonight").await;
    // Another program names no installation.
    pay_for_lost_hold(&region, &metadata[..2]).await;

    wait_for_page(&region, &paid, 503, "We are restoring our records").await;
    let problems = region.verify().await.unwrap().problems;
    let of_tonight = problems.iter().filter(|problem| problem.place == "east/tonight");
    assert_eq!(of_tonight.count(), 2, "{problems:#?}");
    assert_eq!(query_number(&region, "SELECT count(*) FROM refund").await, 0);

    run_ops(&region, &["region", "accept-books", "east", "--reason", "lost", "--yes"]).await;
    wait_for_page(&region, &paid, 410, SENT).await;
    wait_for_page(&region, &of_lost_concert, 410, SENT).await;
    wait_for_page(&region, &unpaid, 410, "If you paid online").await;
    assert!(buyer.call("GET", &paid, &Value::Null).await.text().contains(SENT));
    assert_eq!(open(&region, &saved).await.status, 200);
    let wrong_key = format!("{}key={:032}", saved.split_once("key=").unwrap().0, 0);
    assert_eq!(open(&region, &wrong_key).await.status, 403, "this order is not lost");

    wait_until("the payer has a mail", async || !mail.mails_to(ADDRESS).is_empty()).await;
    let text = mail.mails_to(ADDRESS).remove(0).text;
    assert!(text.contains("tonight") && !text.contains("/concerts/"), "{text}");
    let sent = async || query_number(&region, "SELECT count(done_at) FROM refund").await == 3;
    wait_until("the money has gone back", sent).await;
    verify_books(&region).await;
    assert_eq!(query_number(&region, "SELECT count(*) FROM refund").await, 3);

    // No event concerns this payment, so the node leaves its row alone.
    let sql = region.sql().await.unwrap();
    let second = "
        INSERT INTO refund (refund_id, intent, concert_id, entry, amount, currency, reason,
                            lost_order, status, try_after)
        SELECT gen_random_uuid(), $1, concert_id, entry, amount, currency, reason, lost_order, $1,
               'infinity'
        FROM refund WHERE concert_id <> 0 LIMIT 1";
    for (status, text) in [("pending", "is not complete yet"), ("failed", "We still owe you")] {
        sql.execute(second, &[&status]).await.unwrap();
        assert!(open(&region, &paid).await.text().contains(text), "{status}");
    }
}

/// A paid order of two tickets.
struct PaidPair {
    buyer: Buyer,
    id: String,
    intent: String,
    email: String,
}

impl PaidPair {
    /// Only the provider gets the address. In the tier B, one ticket is for a child.
    async fn buy(region: &TestRegion, concert: &str, product: &str, email: &str) -> Self {
        let buyer = Buyer::new(region).await;
        let id = reservation(&buyer.ask_for(concert, product, Uuid::new_v4(), 2).await);
        buyer.until(&id, &["held"]).await;
        if product == "B" {
            let (path, prices) = (format!("/v1/reservations/{id}/prices"), ["full", "child"]);
            let chosen = buyer.call("PUT", &path, &json!({ "prices": prices })).await;
            assert!(chosen.status < 300, "{}", chosen.text());
        }
        let payment = buyer.payment(&id).await;
        pay_as(region.http(), &region.sandbox_url, &payment, email).await;
        buyer.until(&id, &["sold"]).await;
        let intent = payment["intent"].as_str().unwrap().to_owned();
        Self { buyer, id, intent, email: email.to_owned() }
    }

    /// The tickets as the buyer sees them, with codes and prices.
    async fn tickets(&self) -> Vec<Value> {
        let mut tickets = Vec::new();
        for id in self.buyer.until(&self.id, &["sold"]).await["tickets"].as_array().unwrap() {
            let path = format!("/v1/tickets/{}", id.as_str().unwrap());
            let mut ticket = self.buyer.call("GET", &path, &Value::Null).await.json();
            assert!(ticket["code"].is_string(), "{ticket}");
            // The provider has this time only in seconds.
            ticket["issued_at"].take();
            tickets.push(ticket);
        }
        tickets
    }
}

async fn create_dated_concerts(region: &TestRegion) {
    let hour = |hours: u64| region_api::Timestamp::from_ms(now_ms() + hours * 3_600_000);
    let price = json!({ "amount": 900, "currency": "EUR" });
    let pass = json!({ "tier": "AB", "price": price, "takes": ["A", "B"] });
    let mut fair = definition(9, json!({ "starts_at": hour(48), "passes": [pass] }));
    fair["tiers"][1]["prices"] = json!([{ "name": "child", "amount": 1_700, "proof": "ID" }]);
    let times = [2, 3, 4].map(hour);
    let train = json!({
        "tiers": [], "stops": ["A", "B", "C"], "stop_times": times, "starts_at": times[0],
        "classes": [{ "class": "x", "total": 2, "price": price }], "time_zone": "UTC",
    });
    let tonight = definition(9, json!({ "starts_at": hour(1) }));
    for (name, definition) in [("fair", fair), ("train", train), ("tonight", tonight)] {
        region.create_concert(name, definition).await.unwrap();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn lost_orders_with_an_address_get_their_codes_again_until_the_doors_open() {
    let mail = MailServer::start().await.unwrap();
    let mut region = region_with_mail(&mail.url(), 9).await;
    create_dated_concerts(&region).await;
    restart_after(&mut region, &["CREATE DATABASE older TEMPLATE boxoffice OWNER boxoffice"]).await;

    let mut kept = Vec::new();
    for (concert, product) in [("fair", "B"), ("fair", "AB"), ("train", "x-1-3")] {
        let email = format!("{}@example.org", kept.len());
        let order = PaidPair::buy(&region, concert, product, &email).await;
        kept.push((order.tickets().await, order));
    }
    for (concert, email) in [("fair", ""), ("tonight", ADDRESS), ("demo", ADDRESS)] {
        PaidPair::buy(&region, concert, "A", email).await;
    }
    for reversal in ["refund", "dispute"] {
        let order = PaidPair::buy(&region, "fair", "A", ADDRESS).await;
        change_payment(region.http(), &region.cluster_file(), &order.intent, reversal).await;
    }
    let replace = ["DROP DATABASE boxoffice", "ALTER DATABASE older RENAME TO boxoffice"];
    restart_after(&mut region, &replace).await;

    let accept = ["region", "accept-books", "east", "--reason", "lost", "--yes"];
    for issued in [3, 0] {
        assert_eq!(run_ops(&region, &accept).await["issued_again"], issued);
    }
    for (tickets, order) in &kept {
        assert_eq!(&order.tickets().await, tickets);
        wait_until("the buyer has the tickets by mail", async || {
            let mails = mail.mails_to(&order.email);
            mails.iter().any(|it| it.text.contains("we have issued this order again"))
        })
        .await;
    }
    let sent = async || query_number(&region, "SELECT count(done_at) FROM refund").await >= 3;
    wait_until("the other payments have gone back", sent).await;
    verify_books(&region).await;
    assert_eq!(query_number(&region, "SELECT count(*) FROM ticket").await, 6);
    let of_kept = "SELECT count(*) FROM refund JOIN reservation USING (intent)";
    assert_eq!(query_number(&region, of_kept).await, 0);
}
