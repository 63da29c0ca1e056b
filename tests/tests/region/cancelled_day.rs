//! One day of a festival is cancelled, and then another: refunds, mails, doors and the books.

use harness::mail_server::{MailServer, ReceivedMail};
use harness::{TestRegion, TestRegionSpec};
use region_api::Timestamp;
use serde_json::{Value, json};
use std::time::Duration;
use tests::buyer::{Buyer, change_payment, reservation};
use tests::crowd::verify_books;
use tests::raw_http::{ask, assert_refused, call};
use tests::wait_until;
use uuid::Uuid;

use super::box_office::pay_back_all;
use super::copied_tickets::{codes, decided};
use super::export::{assert_revenue_equals, cells, export};
use super::fixtures::*;
use super::invoices::SELLER;
use super::mails::{give_address, mail_config};

const HOUR_MS: u64 = 3_600_000;

/// Three days, of which Friday has begun. `two` is a pass for Friday and Saturday.
fn festival(friday: Timestamp) -> Value {
    let euros = |amount: i64| json!({ "amount": amount * 100, "currency": "EUR" });
    let day = |name: &str, title: &str, price, number: u64| {
        let from = friday.plus_ms(number * 24 * HOUR_MS);
        json!({ "tier": name, "title": title, "price": euros(price), "total": 20,
            "admits_from": from, "admits_until": from.plus_ms(12 * HOUR_MS) })
    };
    json!({
        "tiers": [day("fri", "Friday", 80, 0), day("sat", "Saturday", 90, 1),
                  day("sun", "Sunday", 30, 2)],
        "passes": [{ "tier": "all", "price": euros(150), "takes": ["fri", "sat", "sun"] },
                   { "tier": "two", "price": euros(150), "takes": ["fri", "sat"] }],
        "sale_opens_at": "2020-01-01T00:00:00Z", "starts_at": friday, "vat_rate": 19,
        "transferable": true,
    })
}

struct Festival {
    region: TestRegion,
    mails: MailServer,
}

impl Festival {
    async fn ops(&self, command: &str) -> Value {
        run_ops(&self.region, &command.split(' ').collect::<Vec<_>>()).await
    }

    /// Returns a new buyer and the id of the hold.
    async fn hold(&self, tier: &str, quantity: u32) -> (Buyer, String) {
        let buyer = Buyer::new(&self.region).await;
        let id = reservation(&buyer.ask_for("demo", tier, Uuid::new_v4(), quantity).await);
        buyer.until(&id, &["held"]).await;
        (buyer, id)
    }

    /// The buyer's address is named after the tier.
    async fn buy(&self, tier: &str, quantity: u32) -> (Buyer, Value) {
        let (buyer, id) = self.hold(tier, quantity).await;
        buyer.confirm(&self.region, &buyer.payment(&id).await).await;
        let sold = buyer.until(&id, &["sold"]).await;
        assert_eq!(give_address(&buyer, &id, &format!("{tier}@example.org")).await, 204);
        (buyer, sold)
    }

    /// As if the order's first ticket had gone to somebody with an address before Friday began.
    async fn give(&self, (_, sold): &(Buyer, Value), name: &str) {
        let ticket = sold["tickets"][0].as_str().unwrap();
        let transfer = format!(
            "WITH given AS (
                UPDATE ticket SET owner_hash = gen_random_uuid(), holder_hash = gen_random_uuid(),
                    transfers = 1, transferred_at = now()
                WHERE ticket_id = '{ticket}' RETURNING ticket_id, transfers, concert_id, owner_hash)
            INSERT INTO owner_contact SELECT *, '{name}@example.org', 'en' FROM given"
        );
        self.region.sql().await.unwrap().batch_execute(&transfer).await.unwrap();
    }

    /// Runs a command, and returns its result and the mails that it causes, by address.
    async fn run_with_mails(&self, command: &str) -> (Value, Vec<ReceivedMail>) {
        let before = self.all_mails().await.len();
        let result = self.ops(command).await;
        let mut mails = self.all_mails().await.split_off(before);
        mails.sort_by(|left, right| left.recipients.cmp(&right.recipients));
        (result, mails)
    }

    async fn all_mails(&self) -> Vec<ReceivedMail> {
        let work = "SELECT (SELECT count(*) FROM notification WHERE state = 'waiting')
            + (SELECT count(*) FROM invoice_due) + (SELECT count(mailed_to_entry) FROM concert)";
        wait_until("all mails are sent", async || query_number(&self.region, work).await == 0)
            .await;
        self.mails.wait_for(1).await.unwrap()
    }

    async fn assert_not_sold(&self, tier: &str) {
        let join = Buyer::new(&self.region).await.ask_for("demo", tier, Uuid::new_v4(), 1).await;
        assert_refused(&join, 409, "sale_closed", tier);
        let issue = json!({ "request_id": Uuid::new_v4(), "tier": tier, "quantity": 1,
            "paid_by": "cash", "reason": "at the door", "anytime": true });
        let (node, token) = (self.region.nodes[0].admin, self.region.admin().unwrap().token);
        let issued = call(node, &token, "POST", "/v1/concerts/demo/issue", &issue).await;
        assert_refused(&issued, 409, "sale_closed", tier);
    }

    async fn assert_exported(&self, expected: &[&str]) {
        self.region.wait_until_settled(Duration::from_secs(40)).await.unwrap();
        pay_back_all(&self.region).await;
        verify_books(&self.region).await;
        let lines = export(&self.region, "demo").await;
        let sold = lines.iter().map(|line| cells(line, "tier state refunded"));
        let mut sold = Vec::from_iter(sold.filter(|line| !line.starts_with('|')));
        sold.sort();
        assert_eq!(sold, expected);
        let tickets = Vec::from_iter(lines.into_iter().filter(|it| !cells(it, "tier").is_empty()));
        assert_revenue_equals(&self.region, &tickets).await;
    }
}

#[track_caller]
fn assert_mails(mails: &[ReceivedMail], expected: &[(&str, &str, &str)]) {
    let all = Vec::from_iter(mails.iter().map(|mail| (&mail.recipients[0], &mail.text)));
    assert_eq!(mails.len(), expected.len(), "{all:#?}");
    for (mail, (name, heading, line)) in mails.iter().zip(expected) {
        mail.save_for_review(&format!("cancelled-day-{name}")).unwrap();
        assert_eq!(mail.recipients, [format!("{name}@example.org")], "{all:#?}");
        assert!(mail.text.contains(heading) && mail.text.contains(line), "{}", mail.text);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_cancelled_day_refunds_its_tickets_and_its_share_of_each_pass() {
    let mails = MailServer::start().await.unwrap();
    let spec =
        TestRegionSpec { extra_config: mail_config(&mails.url()) + SELLER, ..Default::default() };
    let definition = festival(Timestamp::from_ms(now_ms() - HOUR_MS));
    let festival = Festival { region: region_with_spec(spec, 0, definition.clone()).await, mails };
    let region = &festival.region;
    let (friday, all, two) =
        (festival.buy("fri", 1).await, festival.buy("all", 2).await, festival.buy("two", 1).await);
    festival.give(&friday, "fri-friend").await;
    festival.give(&all, "all-friend").await;
    festival.buy("sat", 1).await;
    let issue = async |file: &str, paid_by: &str| {
        let file = region.folder().join(file);
        let more = format!("--reason door --output {} --paid-by {paid_by}", file.display());
        festival.ops(&format!("ticket issue demo --tier all {more}")).await["order"].take()
    };
    let cash = issue("cash.pdf", "cash").await;
    issue("guest.pdf", "guest --name Gus --email guest@example.org").await;
    let (holder, held) = festival.hold("two", 1).await;
    let late = holder.payment(&held).await;

    let (account, mails) = festival.run_with_mails("concert cancel demo --tier fri --yes").await;
    let by_hand = &account["regions"][0]["by_hand"];
    assert_eq!((&by_hand[0]["order"], &by_hand[0]["amount"]["amount"]), (&cash, &json!(6_000)));
    assert_eq!(account["totals"][0]["refunded_amount"], 8_000 + 12_000 + 7_059, "{account}");
    assert_mails(
        &mails,
        &[
            ("all-friend", "Cancelled: Friday", "stays valid for the other days"),
            ("all", "Cancelled: Friday. You get €120.00 back", "other days: tickets 1, 2"),
            ("fri-friend", "Cancelled: Friday", "no longer valid"),
            ("fri", "Cancelled: Friday. You get €80.00 back", "No longer valid: ticket 1"),
            ("guest", "Cancelled: Friday", "other days: ticket 1"),
            ("two", "Cancelled: Friday. You get €70.59 back", "other days: ticket 1"),
        ],
    );
    assert_eq!(mails[5].content.matches("application/pdf").count(), 3, "tickets and two documents");
    let link = festival.mails.linked_paths("two@example.org", "/r/").pop().unwrap();
    let page_of = |order: &Value| format!("/r/{}", order["reservation"].as_str().unwrap());
    for page in [
        two.0.call("GET", &page_of(&two.1), &Value::Null).await.text(),
        ask(region.public(), "GET", &link, &[], b"").await.text(),
    ] {
        assert!(page.contains("Cancelled: ") && page.contains("70.59"), "{page}");
    }
    let page = friday.0.call("GET", &page_of(&friday.1), &Value::Null).await.text();
    assert!(page.contains(">Cancelled<"), "{page}");
    assert_eq!(decided(region, &codes(&two.0, &two.1).await[0]).await["reason"], "other_day");

    assert_eq!(holder.poll(&held).await.json()["reason"], "day_cancelled");
    let intent = late["intent"].as_str().unwrap();
    change_payment(region.http(), &region.cluster_file(), intent, "succeed").await;
    let returned = "SELECT count(done_at) FROM refund WHERE reason = 'late_payment'";
    wait_until("the late payment is back", async || query_number(region, returned).await == 1)
        .await;

    // The definition without the cancellation does not take it back.
    region.create_concert("demo", definition).await.unwrap();
    festival.assert_not_sold("fri").await;
    festival.assert_not_sold("all").await;
    assert_eq!(festival.run_with_mails("concert cancel demo --tier fri --yes").await.1.len(), 0);

    let amount = format!("--amount 10.00EUR --request-id {} --reason mud --yes", Uuid::new_v4());
    let command = format!("ticket refund demo {} {amount}", cash.as_str().unwrap());
    for is_new in [true, false] {
        assert_eq!(festival.ops(&command).await["refunded"], is_new);
    }
    let (_, mails) = festival.run_with_mails("concert cancel demo --tier sat --yes").await;
    assert_mails(
        &mails[3..],
        &[
            ("sat", "Cancelled: Saturday. You get €90.00 back", "No longer valid"),
            ("two", "Cancelled: two. You get €79.41 back", "already got €70.59"),
        ],
    );
    let (pass, cash, guest) = ("all|valid|127.50", "all|valid|137.50", "all|valid|0.00");
    let refunded = ["fri|refunded|80.00", "sat|refunded|90.00", "two|refunded|150.00"];
    festival.assert_exported(&[[guest, pass, pass, cash].as_slice(), &refunded].concat()).await;

    let rest = festival.ops("concert cancel demo --yes").await;
    assert_eq!(rest["totals"][0]["refunded_amount"], 2 * 2_250, "{rest}");
    assert_eq!(rest["regions"][0]["by_hand"][0]["amount"]["amount"], 1_250, "{rest}");
    pay_back_all(&festival.region).await;
    festival.ops("concert settle demo --yes").await;
}
