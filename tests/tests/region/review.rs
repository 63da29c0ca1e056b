//! `concert review` after a script with one card has bought beside a family and a fan.

use harness::cluster::home::ClusterHome;
use harness::mail_server::MailServer;
use harness::{TestRegion, TestRegionSpec, program};
use region_api::{OrderNumber, ReservationId};
use serde_json::{Value, json};
use std::time::Duration;
use tests::buyer::{Buyer, pay_by_number};
use tests::crowd::verify_books;
use tests::raw_http::{assert_refused, call};
use tests::wait_until;

use super::fixtures::*;
use super::key_ring::change_ring;
use super::mails::{give_address, mail_config};
use super::waiting_list_ends::{enter_for, wait_for_status};

const SCRIPT_CARD: &str = "4000000000000101";
const FAMILY_CARD: &str = "4000000000000202";
const FAN: &str = "fan@example.org";
const REFUNDED: &str = "SELECT count(*) FROM reservation WHERE state = 'refunded'";

struct PaidOrder {
    buyer: Buyer,
    number: String,
    id: ReservationId,
    ticket: String,
}

async fn buy(region: &TestRegion, quantity: u32, card: &str, email: &str) -> PaidOrder {
    let buyer = Buyer::new(region).await;
    let hold = buyer.hold(quantity).await;
    assert_eq!(give_address(&buyer, &hold, email).await, 204);
    pay_by_number(region.http(), &region.sandbox_url, &buyer.payment(&hold).await, card).await;
    let sold = buyer.until(&hold, &["sold"]).await;
    let id = ReservationId::parse_unverified(&hold).unwrap();
    let ticket = sold["tickets"][0].as_str().unwrap().to_owned();
    PaidOrder { buyer, number: OrderNumber::of(&id).to_string(), id, ticket }
}

async fn review(region: &TestRegion, flags: &[&str]) -> Value {
    run_ops(region, &[&["concert", "review", "demo"], flags].concat()).await
}

/// Each group's kind, tickets and selected orders.
fn groups(review: &Value) -> Value {
    let describe = |group: &Value| {
        let selected =
            group["orders"].as_array().unwrap().iter().filter(|it| it["selected"] == true);
        json!([group["by"], group["tickets"], Vec::from_iter(selected.map(|it| &it["order"]))])
    };
    review["groups"].as_array().unwrap().iter().map(describe).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_review_gives_a_script_s_surplus_to_the_waiting_list_and_spares_honest_buyers() {
    let server = &MailServer::start().await.unwrap();
    let extra_config = mail_config(&server.url()) + "[seller]\ncontact = 'help@shop.example'\n";
    let spec = TestRegionSpec { extra_config, ..TestRegionSpec::default() };
    let terms = json!({ "max_per_person": 4, "transferable": true, "hold_ms": 600_000,
        "waiting_list_hold_ms": 600_000 });
    let region = &region_with_spec(spec, 26, terms).await;

    // The script types the fan's address once.
    let first = buy(region, 4, SCRIPT_CARD, FAN).await;
    let (fan, ..) = tokio::join!(
        buy(region, 2, "4000000000000303", FAN),
        buy(region, 2, FAMILY_CARD, "family@example.org"),
        buy(region, 2, FAMILY_CARD, "family@example.org"),
    );
    assert_eq!(groups(&review(region, &[]).await), json!([["mailbox", 6, []]]));

    change_ring(region, &["keys", "add", "person"]).await;
    change_ring(region, &["keys", "activate", "person", "2"]).await;
    let mut later = Vec::new();
    for email in ["tout@example.org", "t.out@example.org", "Tout+3@example.org", "x@example.org"] {
        later.push(buy(region, 4, SCRIPT_CARD, email).await);
    }
    let waiting = enter_for(region, server, "ann", "A").await;
    let numbers = Vec::from_iter(later.iter().map(|order| order.number.as_str()));
    let found = review(region, &[]).await;
    assert_eq!(groups(&found), json!([["payer", 20, numbers], ["mailbox", 6, []]]));
    assert_eq!([&found["orders"], &found["without_payer"], &found["unsearched"]], [8, 0, 0]);
    let by_mailbox = review(region, &["--by", "mailbox", "--refund", "--yes"]).await;
    assert_eq!(groups(&by_mailbox), json!([["mailbox", 12, []], ["mailbox", 6, []]]));
    check_mistakes(region, &fan).await;

    transfer_after_the_listing(region, &later[3]).await;
    refund_with_an_interruption(region, &later[..3]).await;
    let left = review(region, &["--by", "payer", "--refund", "--yes"]).await;
    assert_eq!((groups(&left), &left["refunded"]), (json!([["payer", 8, []]]), &json!(0)));
    for refunded in [1, 0] {
        let run = review(region, &["--refund", "--yes", "--also", numbers[3]]).await;
        assert_eq!(run["refunded"], refunded);
    }

    pay_for_the_offer(region, &waiting).await;
    check_mail(server).await;
    let kept = "SELECT count(*) FROM ticket WHERE status = 'valid'";
    assert_eq!(query_number(region, kept).await, 4 + 2 + 2 + 2 + 1);
    check_export(region, &first, &found["groups"][0]["orders"][0]["payer"]).await;
    region.wait_until_settled(Duration::from_mins(1)).await.unwrap();
    assert_eq!(query_number(region, "SELECT count(done_at) FROM refund").await, 4);
    verify_books(region).await;
}

async fn check_mistakes(region: &TestRegion, fan: &PaidOrder) {
    let unknown = fan.number.replacen("EAST", "WEST", 1);
    for (flags, problem) in [
        (&["--refund"][..], "no terminal"),
        (&["--refund", "--yes", "--except", &unknown], "nothing was done"),
        (&["--except", "EAST-0-1-1"], "lacks its last four letters"),
        (&["--limit", "0"], "1..=1000"),
    ] {
        let output = try_ops(region, &[&["concert", "review", "demo"], flags].concat()).await;
        let said = String::from_utf8(output.stderr).unwrap();
        assert!(output.status.code() == Some(2) && said.contains(problem), "{flags:?}: {said}");
    }
    assert_eq!(query_number(region, REFUNDED).await, 0);
}

async fn transfer_after_the_listing(region: &TestRegion, order: &PaidOrder) {
    order.buyer.give(&order.ticket, &Buyer::new(region).await).await;
    let (node, token) = (region.nodes[0].admin, region.admin().unwrap().token);
    for (limit, status, code) in [(4, 409, "conflict"), (0, 400, "invalid_request")] {
        let body = json!({ "entry": order.id.entry.to_i64(), "reason": "review",
            "above_limit": { "limit": limit } });
        let answer = call(node, &token, "POST", "/v1/concerts/demo/refund-order", &body).await;
        assert_refused(&answer, status, code, "a transferred ticket");
    }
}

/// Spares two of the three orders at first. The next run is killed while it waits for the last.
async fn refund_with_an_interruption(region: &TestRegion, orders: &[PaidOrder]) {
    let mut orders = Vec::from_iter(orders);
    orders.sort_by_key(|order| order.number.clone());
    let spared = ["--refund", "--yes", "--except", &orders[1].number, &orders[2].number];
    assert_eq!(review(region, &spared).await["refunded"], 1);

    let sql = region.sql().await.unwrap();
    let entry = orders[2].id.entry.to_i64();
    let lock = format!("BEGIN; SELECT FROM reservation WHERE entry = {entry} FOR NO KEY UPDATE");
    sql.batch_execute(&lock).await.unwrap();
    let home = ClusterHome::new(Some(region.folder().to_owned())).unwrap();
    let mut command = tokio::process::Command::new(program("ops").unwrap());
    command.arg("--home").arg(home.path()).args(["concert", "review", "demo", "--refund", "--yes"]);
    let mut running = command.stdout(std::process::Stdio::piped()).spawn().unwrap();
    wait_until("a second refund", async || query_number(region, REFUNDED).await == 2).await;
    running.start_kill().unwrap();
    let table = String::from_utf8(running.wait_with_output().await.unwrap().stdout).unwrap();
    for part in ["One card or account: 4 orders, 16 tickets", "keep: transferred", "cancel"] {
        assert!(table.contains(part), "{table}");
    }
    sql.batch_execute("ROLLBACK").await.unwrap();

    review(region, &["--refund", "--yes"]).await;
    assert_eq!(query_number(region, REFUNDED).await, 3);
}

async fn pay_for_the_offer(region: &TestRegion, buyer: &Buyer) {
    wait_for_status(buyer, "offered").await;
    let entry = super::waiting_list_entries::entry(buyer).await;
    let hold = entry["reservation"].as_str().unwrap();
    buyer.confirm(region, &buyer.payment(hold).await).await;
    buyer.until(hold, &["sold"]).await;
}

async fn check_mail(server: &MailServer) {
    let find = |to| server.mails_to(to).into_iter().find(|it| it.text.contains("cancelled 4"));
    wait_until("the script gets a mail", async || find("tout@example.org").is_some()).await;
    let mail = find("tout@example.org").unwrap();
    mail.save_for_review("above-limit").unwrap();
    for part in ["€200.00 back", "One person can buy 4 tickets.", "help@shop.example"] {
        assert!(mail.text.contains(part), "{}", mail.text);
    }
    assert!(find(FAN).is_none());
}

async fn check_export(region: &TestRegion, order: &PaidOrder, payer: &Value) {
    let (node, token) = (region.nodes[0].admin, region.admin().unwrap().token);
    let person = json!({ "users": [order.id.user.to_uuid()] });
    let data = call(node, &token, "POST", "/v1/people/export", &person).await.json();
    assert!(payer.is_string());
    assert_eq!(data["reservations"][0]["payments"][0]["payer"], *payer);
}
