//! Doors: the concert of a check, check-ins that are taken back, and wrong admissions.

use harness::cluster::read_secret;
use harness::mail_server::MailServer;
use harness::{TestRegion, TestRegionSpec};
use region_api::{OrderNumber, ReservationId, Timestamp};
use serde_json::{Value, json};
use tests::buyer::Buyer;
use tests::raw_http::{assert_refused, call};
use tests::wait_until;
use uuid::Uuid;

use super::copied_tickets::{assert_used, codes, decided};
use super::fixtures::*;
use super::forwarding::east_and_west_with;
use super::mails::{give_address, mail_config};
use super::refunds::refund;
use super::transfers::assert_replaced;

pub(super) async fn ask(at: &TestRegion, route: &str, body: Value) -> Value {
    let door = read_secret(&at.own_secrets().door_token).unwrap();
    let answer = call(at.public(), &door, "POST", &format!("/v1/tickets/{route}"), &body).await;
    assert_eq!(answer.status, 200, "{}", answer.text());
    answer.json()
}

pub(super) async fn undo(at: &TestRegion, code: &str, cause: &str) -> Value {
    ask(at, "undo-check", json!({ "code": code, "cause": cause })).await
}

/// What the order's history says about doors.
pub(super) async fn door_steps(at: &TestRegion, sold: &Value) -> Vec<String> {
    let token = read_secret(&at.own_secrets().operator_token).unwrap();
    let path = format!("/v1/reservations/{}/history", sold["reservation"].as_str().unwrap());
    let history = call(at.nodes[0].admin, &token, "GET", &path, &Value::Null).await.json();
    let steps = history["steps"].as_array().unwrap().iter();
    let names = steps.filter_map(|step| step["step"].as_str()?.strip_prefix("ticket."));
    names.map(str::to_owned).collect()
}

fn count_in_log(at: &TestRegion, event: &str) -> usize {
    std::fs::read_to_string(at.nodes[0].log()).unwrap().matches(event).count()
}

async fn refundable_region() -> TestRegion {
    region_with_spec(Default::default(), 4, json!({ "refundable": true })).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_check_in_is_taken_back_after_a_mistake_and_for_an_exit() {
    let east = refundable_region().await;
    let buyer = Buyer::new(&east).await;
    let sold = buyer.buy(&east, 2).await;
    let [guest, absent] = <[_; 2]>::try_from(codes(&buyer, &sold).await).unwrap();

    let other = ask(&east, "check", json!({ "code": guest, "concert": "tomorrow" })).await;
    assert_eq!((&other["valid"], &other["reason"]), (&json!(false), &json!("other_concert")));
    let scanned = json!({ "code": format!("]Q1{guest}\r\n"), "concert": "demo" });
    assert_used(&ask(&east, "check", scanned).await, true);
    let other = json!({ "code": guest, "cause": "exit", "concert": "tomorrow" });
    assert_eq!(ask(&east, "undo-check", other).await["reason"], "other_concert");

    let exits = futures::future::join_all((0..4).map(|_| undo(&east, &guest, "exit"))).await;
    assert_eq!(exits.iter().filter(|exit| exit["undone"] == true).count(), 1, "{exits:?}");
    let returned = refund(&buyer, &sold, &[&sold["tickets"][0]]).await;
    assert_refused(&returned, 409, "conflict", "the guest was inside");
    assert_used(&decided(&east, &guest).await, true);
    assert_used(&decided(&east, &guest).await, false);

    assert_used(&decided(&east, &absent).await, true);
    assert_eq!(undo(&east, &absent, "mistake").await["undone"], true);
    assert_eq!(refund(&buyer, &sold, &[&sold["tickets"][1]]).await.status, 202);
    assert_eq!(undo(&east, &absent, "mistake").await["reason"], "void");
    assert_eq!(undo(&east, "rubbish", "mistake").await["reason"], "forged");
    assert_eq!(door_steps(&east, &sold).await, ["used", "exit", "used", "used", "mistake"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn wrong_admissions_of_doors_without_a_connection_are_recorded_once() {
    let east = refundable_region().await;
    let buyer = Buyer::new(&east).await;
    let sold = buyer.buy(&east, 2).await;
    let [shared, returned] = <[_; 2]>::try_from(codes(&buyer, &sold).await).unwrap();
    assert_eq!(refund(&buyer, &sold, &[&sold["tickets"][1]]).await.status, 202);
    let [unanswered, second, third] = [(); 3].map(|()| format!("check?scan={}", Uuid::new_v4()));
    let report = async |scan: &str, code: &str| {
        ask(&east, &format!("{scan}&admitted=true"), json!({ "code": code })).await
    };

    assert_used(&ask(&east, &unanswered, json!({ "code": shared })).await, true);
    for _ in 0..2 {
        assert_used(&report(&unanswered, &shared).await, false);
        assert_used(&report(&second, &shared).await, false);
        assert_eq!(report(&third, &returned).await["reason"], "void");
    }
    assert_eq!(door_steps(&east, &sold).await, ["used", "admitted_twice", "admitted_void"]);
    wait_until("both are logged", async || count_in_log(&east, "tickets.admitted_") == 2).await;

    assert_eq!(undo(&east, &shared, "exit").await["undone"], true);
    report(&unanswered, &shared).await;
    assert_used(&decided(&east, &shared).await, true);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_region_that_returns_learns_who_entered_and_left_before_it_takes_a_ticket_back() {
    let (mut east, west) = east_and_west_with("", json!({ "refundable": true })).await;
    let buyer = Buyer::new(&east).await;
    let sold = buyer.buy(&west, 4).await;
    let [back, outside, late, void] = <[_; 4]>::try_from(codes(&buyer, &sold).await).unwrap();
    assert_used(&decided(&west, &back).await, true);
    assert_eq!(undo(&west, &back, "mistake").await["undone"], true, "west forwards it");
    for code in [&back, &outside] {
        assert_used(&decided(&west, code).await, true);
    }
    let used = "SELECT count(*) FROM ticket_copy WHERE status = 'used'";
    wait_until("the check-ins are copied", async || query_number(&west, used).await == 2).await;

    east.nodes[0].kill();
    for code in [&late, &void] {
        assert_used(&decided(&west, code).await, true);
    }
    for code in [&back, &outside] {
        assert_eq!(undo(&west, code, "exit").await["undone"], true);
    }
    assert_used(&decided(&west, &back).await, true);
    // As if east had only been cut off, and had refunded the ticket.
    let sql = east.sql().await.unwrap();
    sql.execute("UPDATE ticket SET status = 'void' WHERE number = 4", &[]).await.unwrap();

    // The lock delays west's report.
    let backup = west.sql().await.unwrap();
    backup.batch_execute("BEGIN; LOCK copied_region").await.unwrap();
    east.nodes[0].start_again(&[]).unwrap();
    east.wait_until_ready().await.unwrap();
    assert_ne!(refund(&buyer, &sold, &[&sold["tickets"][2]]).await.status, 202);
    backup.batch_execute("COMMIT").await.unwrap();

    wait_until("the report is logged", async || count_in_log(&east, "admitted_void") == 1).await;
    assert_used(&decided(&east, &back).await, false);
    assert_used(&decided(&east, &outside).await, true);
    let steps = door_steps(&east, &sold).await;
    let count = |name: &str| steps.iter().filter(|step| *step == name).count();
    assert_eq!(["exit", "admitted_void", "admitted_twice"].map(count), [2, 1, 0], "{steps:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_replaced_code_that_the_backup_region_admits_leaves_the_ticket_to_its_owner() {
    let concert = json!({ "transferable": true, "door_search": true });
    let (mut east, west) = east_and_west_with("", concert).await;
    let (buyer, friend) = (Buyer::new(&east).await, Buyer::new(&east).await);
    let sold = buyer.buy(&west, 3).await;
    let ticket = |at: usize| sold["tickets"][at].as_str().unwrap();
    let old = codes(&buyer, &sold).await;
    let copied = "SELECT count(*) FROM ticket_copy";
    wait_until("the tickets are copied", async || query_number(&west, copied).await == 3).await;

    // West stores no further change.
    let backup = west.sql().await.unwrap();
    let refuse = "ALTER TABLE ticket_copy ADD CONSTRAINT outdated CHECK (transfers IS NULL)";
    backup.batch_execute(refuse).await.unwrap();
    let mut new = Vec::new();
    for at in 0..3 {
        new.push(buyer.give(ticket(at), &friend).await);
    }
    east.nodes[0].kill();
    for code in [&old[0], &old[1], &new[2]] {
        assert_used(&decided(&west, code).await, true);
    }
    assert_eq!(undo(&west, &old[1], "exit").await["undone"], true);
    let id = ReservationId::parse_unverified(sold["reservation"].as_str().unwrap()).unwrap();
    let search = json!({ "concert": "demo", "search": OrderNumber::of(&id).to_string() });
    let found = ask(&west, "search", search).await;
    assert_eq!(found["missing_regions"], json!(["east"]));
    assert_eq!(found["tickets"][0]["ticket"], ticket(1), "the copy that is valid");

    backup.batch_execute("ALTER TABLE ticket_copy DROP CONSTRAINT outdated").await.unwrap();
    east.nodes[0].start_again(&[]).unwrap();
    east.wait_until_ready().await.unwrap();
    let unused = "SELECT count(*) FROM ticket_copy WHERE transfers = 1 AND status = 'valid'";
    wait_until("the copies are corrected", async || query_number(&west, unused).await == 2).await;
    wait_until("both are logged", async || count_in_log(&east, "admitted_void") == 2).await;

    for (code, is_first) in new.iter().zip([true, true, false]) {
        assert_used(&decided(&east, code).await, is_first);
    }
    let steps = door_steps(&east, &sold).await;
    let count = |name: &str| steps.iter().filter(|step| *step == name).count();
    assert_eq!(["exit", "admitted_void", "admitted_twice"].map(count), [0, 2, 0], "{steps:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nobody_gets_a_second_code_or_the_money_once_the_doors_are_open() {
    let server = MailServer::start().await.unwrap();
    let spec = TestRegionSpec { extra_config: mail_config(&server.url()), ..Default::default() };
    let in_minutes = |it: i64| Timestamp::from_ms(now_ms().saturating_add_signed(it * 60_000));
    let mut concert = json!({ "refundable": true, "refundable_until": in_minutes(600),
        "transferable": true, "named": true, "starts_at": in_minutes(180) });
    let east = region_with_spec(spec, 2, concert.clone()).await;
    let (buyer, friend) = (Buyer::new(&east).await, Buyer::new(&east).await);
    let id = buyer.hold(2).await;
    let names = json!({ "names": ["Ann Lee", "Bo Lee"] });
    assert!(buyer.call("PUT", &format!("/v1/reservations/{id}/names"), &names).await.status < 300);
    assert_eq!(give_address(&buyer, &id, "ann@exmaple.org").await, 204);
    buyer.confirm(&east, &buyer.payment(&id).await).await;
    let sold = buyer.until(&id, &["sold"]).await;

    // Only another mailbox ends the codes.
    let astray = codes(&buyer, &sold).await;
    assert_eq!(give_address(&buyer, &id, "ANN@exmaple.org").await, 204);
    assert_eq!(codes(&buyer, &sold).await, astray);
    assert_eq!(give_address(&buyer, &id, "ann@example.org").await, 204);
    let kept = codes(&buyer, &sold).await;
    for code in &astray {
        assert_replaced(&decided(&east, code).await);
    }

    let ticket = format!("/v1/tickets/{}", sold["tickets"][0].as_str().unwrap());
    let offer = async || buyer.call("POST", &format!("{ticket}/transfer"), &Value::Null).await;
    let accept = json!({ "key": offer().await.json()["key"], "name": "Kim Friend" });
    let number = OrderNumber::of(&ReservationId::parse_unverified(&id).unwrap());
    let (node, token) = (east.nodes[0].admin, east.admin().unwrap().token);
    for (round, doors, start) in [(1, Some(in_minutes(-1)), 180), (2, None, 119)] {
        (concert["doors_open_at"], concert["starts_at"]) = (json!(doors), json!(in_minutes(start)));
        east.create_concert("demo", definition(2, concert.clone())).await.unwrap();
        let is_shown = async || east.public_concert("demo").await.unwrap().doors_open_at == doors;
        wait_until("the node has the new times", is_shown).await;

        assert_refused(&offer().await, 409, "conflict", "no link");
        let accepted = friend.call("POST", &format!("{ticket}/accept"), &accept).await;
        assert_refused(&accepted, 409, "conflict", "an earlier link has ended");
        let returned = refund(&buyer, &sold, &[&sold["tickets"][1]]).await;
        assert_refused(&returned, 409, "conflict", "a door may have admitted the ticket");
        assert_eq!(give_address(&buyer, &id, &format!("own{round}@example.org")).await, 204);
        for (route, body) in [
            ("contact", json!({ "email": format!("staff{round}@example.org") })),
            ("name", json!({ "ticket_number": 1, "name": format!("Ann {round}") })),
        ] {
            let path = format!("/v1/concerts/demo/orders/{number}/{route}");
            let done = call(node, &token, "PUT", &path, &body).await.json();
            assert_eq!(done, json!({ "changed": true, "mailed": true, "tickets": 0 }));
        }
        assert_eq!(codes(&buyer, &sold).await, kept);
        let page = buyer.call("GET", &format!("/r/{id}"), &Value::Null).await.text();
        assert!(page.contains("Returns ended on") && !page.contains("/transfer"), "{page}");
    }
    assert_used(&decided(&east, &kept[0]).await, true);
}
