//! Tests of two regions, of which one is lost after a sale: the other one shows its tickets and
//! admits each once.

use harness::{StateWait, TestRegion};
use serde_json::{Value, json};
use tests::buyer::{Buyer, change_payment};
use tests::raw_http::{RawAnswer, assert_refused, call};
use tests::region::MARKS_KEY;
use tests::wait_until;
use uuid::Uuid;

use super::fixtures::*;
use super::forwarding::east_and_west_with;
use super::other_regions::{check_ticket, door_list};

async fn check(at: &TestRegion, code: &str) -> RawAnswer {
    check_ticket(at, code, None).await
}

/// Checks a ticket until the region knows enough to answer.
pub(super) async fn decided(at: &TestRegion, code: &str) -> Value {
    let wait = StateWait::seconds(40).every_ms(200);
    loop {
        let answer = check(at, code).await;
        if answer.status == 200 {
            return answer.json();
        }
        assert_refused(&answer, 503, "unavailable", "the selling region may be restarting");
        assert!(wait.pause().await, "{}", answer.text());
    }
}

#[track_caller]
pub(super) fn assert_used(answer: &Value, first_use: bool) {
    assert_eq!(
        (&answer["valid"], &answer["first_use"]),
        (&json!(true), &json!(first_use)),
        "{answer}"
    );
}

/// The codes of a sold reservation.
pub(super) async fn codes(buyer: &Buyer, sold: &Value) -> Vec<String> {
    let mut codes = Vec::new();
    for ticket in sold["tickets"].as_array().unwrap() {
        let path = format!("/v1/tickets/{}", ticket.as_str().unwrap());
        let ticket = buyer.call("GET", &path, &Value::Null).await.json();
        codes.push(ticket["code"].as_str().unwrap().to_owned());
    }
    codes
}

/// Lets the buyer's bank take the money of the region's latest payment back.
async fn dispute_latest(east: &TestRegion, provider: &TestRegion) {
    let latest = "SELECT intent FROM payment ORDER BY created_at DESC LIMIT 1";
    let intent: String = east.sql().await.unwrap().query_one(latest, &[]).await.unwrap().get(0);
    change_payment(provider.http(), &provider.cluster_file(), &intent, "dispute").await;
}

/// Waits for the copies of four tickets, one of them void. Then copies them again: for a position
/// that east's database has not reached, as after a restore from a backup.
async fn assert_copied(east: &TestRegion, west: &TestRegion) {
    let copied = "SELECT count(*) + count(*) FILTER (WHERE status = 'void') FROM ticket_copy";
    wait_until("all tickets are copied", async || query_number(west, copied).await == 5).await;
    let sql = west.sql().await.unwrap();
    sql.batch_execute("UPDATE copied_region SET change = 1099511627776; DELETE FROM ticket_copy")
        .await
        .unwrap();
    wait_until("they are copied again", async || query_number(west, copied).await == 5).await;
    let path = "/v1/tickets/changes";
    let nothing_yet = json!({ "copied": null, "used": [] });
    let refused = call(east.public(), "", "POST", path, &nothing_yet).await;
    assert_refused(&refused, 405, "method_not_allowed", "the public port has no such route");
}

/// The lost region's buyer sees everything that was bought there.
async fn assert_shown(buyer: &Buyer, sold: &Value) {
    // The second one: used tickets have no code on their page.
    let (id, ticket) = (&sold["reservation"], sold["tickets"][1].as_str().unwrap());
    let get = async |path: &str| buyer.call("GET", path, &Value::Null).await;
    let picture = get(&format!("/v1/tickets/{ticket}.svg")).await;
    assert_eq!((picture.status, picture.header("content-type")), (200, Some("image/svg+xml")));
    for page in [format!("/tickets/{ticket}"), format!("/r/{}", id.as_str().unwrap())] {
        let page = get(&page).await;
        assert!(page.status == 200 && page.text().contains("<svg"), "{}", page.text());
    }
    let seen = buyer.poll(id.as_str().unwrap()).await.json();
    for field in ["status", "tickets", "tier", "quantity", "amount", "region"] {
        assert_eq!(seen[field], sold[field], "{field}");
    }
    let mine = get("/v1/me").await.json();
    assert_eq!(mine["tickets"].as_array().unwrap().len(), 3, "{mine}");
    assert_eq!(
        (&mine["reservations"][0]["reservation"], &mine["unreachable"]),
        (id, &json!(["east"]))
    );
    let stranger = Buyer::at(buyer.address).await;
    let refused = stranger.call("GET", &format!("/v1/tickets/{ticket}"), &Value::Null).await;
    assert_refused(&refused, 403, "forbidden", "a ticket of somebody else");
}

/// Waits until both regions are idle, so that east answers the copier with `304`.
async fn wait_until_idle(east: &TestRegion, west: &TestRegion) {
    let (node, token) = (east.nodes[0].admin, east.admin().unwrap().token);
    wait_until("the copier's requests are conditional", async || {
        // A new concert may count as active for a minute.
        for region in [east, west] {
            let mut redis = region.redis.connect().await.unwrap();
            redis::cmd("DEL").arg(MARKS_KEY).exec_async(&mut redis).await.unwrap();
        }
        let metrics = call(node, &token, "GET", "/metrics", &Value::Null).await.text();
        metrics.lines().any(|line| line.contains("status=\"3xx\"") && !line.ends_with(" 0"))
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn tickets_of_a_lost_region_are_shown_and_admitted_once() {
    let (mut east, west) = east_and_west_with("", json!({})).await;
    wait_until_idle(&east, &west).await;
    let at_east = Buyer::new(&east).await;
    let buyer = Buyer { address: west.public(), ..at_east.clone() };
    let sold = at_east.buy(&west, 3).await;
    let [first, second, used_before] = <[_; 3]>::try_from(codes(&buyer, &sold).await).unwrap();
    assert_used(&decided(&west, &used_before).await, true);
    let debtor = Buyer::new(&east).await;
    let disputed = codes(&debtor, &debtor.buy(&west, 1).await).await;
    dispute_latest(&east, &west).await;
    assert_copied(&east, &west).await;

    east.nodes[0].kill();
    assert_used(&decided(&west, &first).await, true);
    assert_used(&check(&west, &first).await.json(), false);
    assert_used(&check(&west, &used_before).await.json(), false);
    assert_eq!(check(&west, &disputed[0]).await.json()["reason"], "void");
    assert_shown(&buyer, &sold).await;
    let list = door_list(&west).await;
    assert_eq!((list.void.len(), list.used.len()), (1, 2), "{list:?}");
    assert_used(&check(&west, &second).await.json(), true);
    // As if east had only been cut off, and had admitted the same ticket.
    let sql = east.sql().await.unwrap();
    let admit =
        "UPDATE ticket SET status = 'used', used_at = now() WHERE status = 'valid' AND number = 2";
    assert_eq!(sql.execute(admit, &[]).await.unwrap(), 1);

    // The lock delays west's report.
    let backup = west.sql().await.unwrap();
    backup.batch_execute("BEGIN; LOCK copied_region").await.unwrap();
    east.nodes[0].start_again(&[]).unwrap();
    east.wait_until_ready().await.unwrap();
    assert_ne!(check(&east, &first).await.json()["first_use"], true);
    backup.batch_execute("COMMIT").await.unwrap();
    assert_used(&decided(&east, &first).await, false);
    let unreported = "SELECT count(*) FROM ticket_copy WHERE use_to_report";
    wait_until("west has reported", async || query_number(&west, unreported).await == 0).await;
    let admitted_twice = async || {
        let log = std::fs::read_to_string(east.nodes[0].log()).unwrap();
        let lines = log.lines().filter(|line| line.contains("tickets.admitted_twice"));
        lines.map(str::to_owned).collect::<Vec<_>>()
    };
    wait_until("the log names a ticket", async || !admitted_twice().await.is_empty()).await;
    let expected = sold["tickets"][1].as_str().unwrap();
    assert!(admitted_twice().await.iter().all(|line| line.contains(expected)));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_region_without_its_database_counts_as_lost() {
    let (mut east, west) = east_and_west_with("", json!({})).await;
    let buyer = Buyer::new(&east).await;
    let codes = codes(&buyer, &buyer.buy(&west, 2).await).await;
    let copied = "SELECT count(*) FROM ticket_copy";
    wait_until("the tickets are copied", async || query_number(&west, copied).await == 2).await;

    east.postgres.kill();
    assert_used(&decided(&west, &codes[0]).await, true);
    assert_used(&check(&east, &codes[0]).await.json(), false);
    for (region, name) in [(&west, "west"), (&east, "east")] {
        let buyer = Buyer { address: region.public(), ..Buyer::new(&east).await };
        let joined = buyer.ask(Uuid::new_v4(), 1).await;
        assert_eq!((joined.status, &joined.json()["region"]), (202, &json!(name)));
    }

    assert_used(&check(&west, &codes[1]).await.json(), true);
    east.postgres.start_again().await.unwrap();
    assert_used(&decided(&east, &codes[1]).await, false);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn neither_an_open_transaction_nor_a_damaged_ticket_stops_the_copying() {
    let (east, west) = east_and_west_with("", json!({})).await;
    let (open, sql) = (east.sql().await.unwrap(), east.sql().await.unwrap());
    open.batch_execute("BEGIN; SELECT pg_current_xact_id()").await.unwrap();
    let sold = Buyer::new(&east).await.buy(&west, 2).await;
    let copied = "SELECT count(*) FROM ticket_copy";
    wait_until("the tickets are copied", async || query_number(&west, copied).await == 2).await;
    open.batch_execute("COMMIT").await.unwrap();

    let damage = "ALTER TABLE ticket DROP CONSTRAINT ticket_status_check;
                  UPDATE ticket SET status = CASE number WHEN 1 THEN 'odd' ELSE 'void' END";
    sql.batch_execute(damage).await.unwrap();
    let void = "SELECT count(*) FROM ticket_copy WHERE status = 'void'";
    wait_until("the other one is copied", async || query_number(&west, void).await == 1).await;

    let tickets: Vec<Uuid> = serde_json::from_value(sold["tickets"].clone()).unwrap();
    let log = std::fs::read_to_string(east.nodes[0].log()).unwrap();
    let names_it = |line: &str| line.contains(&tickets[0].to_string());
    assert!(log.lines().any(|line| line.contains("tickets.unreadable") && names_it(line)));
    assert_eq!(door_list(&east).await.void.len(), 2);
}
