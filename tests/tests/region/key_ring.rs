//! A running node follows the files of its key ring and of its secrets at the payment provider.

use harness::TestRegion;
use harness::cluster::read_secret;
use harness::cluster::secrets::write_once;
use region_api::{KeyPurpose, ReservationId};
use serde_json::{Value, json};
use tests::buyer::{Buyer, reservation};
use tests::raw_http::{self, assert_refused};
use tests::wait_until;
use uuid::Uuid;

use super::fixtures::*;
use super::other_regions::check_ticket;
use super::transfers::assert_replaced;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_damaged_ring_changes_nothing_and_a_retired_key_is_refused_without_a_restart() {
    let test_region = region(10).await;
    let (file, mut ring) = (test_region.own_secrets().ring, test_region.ring().unwrap());
    let is_logged =
        |event| std::fs::read_to_string(test_region.nodes[0].log()).unwrap().contains(event);
    let status = async |buyer: &Buyer| buyer.call("GET", "/v1/me", &Value::Null).await.status;
    let early = Buyer::new(&test_region).await;

    write_once(&file, &ring.to_json()[..100]).unwrap();
    wait_until("the node reports the file", async || is_logged("keys.new_ring_refused")).await;
    assert_eq!(status(&early).await, 200);

    ring.rotate(KeyPurpose::Session, &rand::random(), true).unwrap();
    write_once(&file, &ring.to_json()).unwrap();
    wait_until("the node uses the new ring", async || is_logged("keys.ring_reloaded")).await;
    assert_eq!(status(&early).await, 200);
    let late = Buyer::new(&test_region).await;

    ring.retire(KeyPurpose::Session, 1).unwrap();
    write_once(&file, &ring.to_json()).unwrap();
    wait_until("the retired key is refused", async || status(&early).await == 401).await;
    assert_eq!(status(&late).await, 200);
}

/// Runs a command of `ops` that changes the ring, and waits until the node uses the new one.
pub(super) async fn change_ring(test_region: &TestRegion, arguments: &[&str]) {
    run_until_logged(test_region, arguments, "keys.ring_reloaded").await;
}

/// Runs a command of `ops`, and waits until the node logs the event once more.
async fn run_until_logged(test_region: &TestRegion, arguments: &[&str], event: &str) {
    let log = || std::fs::read_to_string(test_region.nodes[0].log()).unwrap();
    let before = log().matches(event).count();
    run_ops(test_region, arguments).await;
    wait_until(event, async || log().matches(event).count() > before).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_secrets_of_the_payment_provider_are_replaced_without_a_restart() {
    let test_region = region(10).await;
    let files = test_region.own_secrets();
    let [old_key, old_secret] =
        [&files.payment_key, &files.webhook_secret].map(|file| read_secret(file).unwrap());
    let call_with_old_key = async || {
        let url = format!("{}/v1/payment_intents/pi_unknown", test_region.sandbox_url);
        test_region.http().get(url).bearer_auth(&old_key).send().await.unwrap().status()
    };
    let send_with_old_secret = async || {
        let body = json!({ "id": "evt_1", "type": "ping", "data": { "object": {} } }).to_string();
        let now_s = i64::try_from(now_ms() / 1000).unwrap();
        let signed = harness::sandbox::signature(std::slice::from_ref(&old_secret), now_s, &body);
        let (path, headers) = ("/v1/webhooks/stripe", [("stripe-signature", signed.as_str())]);
        raw_http::ask(test_region.public(), "POST", path, &headers, body.as_bytes()).await.status
    };
    let change = async |arguments: &[&str]| {
        run_until_logged(&test_region, arguments, "secrets.reloaded").await;
    };

    for purpose in ["webhook", "payment"] {
        change(&["keys", "add", purpose]).await;
        change(&["keys", "activate", purpose, "2"]).await;
    }
    assert_eq!((call_with_old_key().await.as_u16(), send_with_old_secret().await), (404, 200));
    for (arguments, problem) in [
        (&["keys", "retire", "payment", "2", "--yes"][..], "key 2 is active"),
        (&["keys", "add", "payment", "--region", "north"], "has no region north"),
        (&["keys", "add", "ticket", "--region", "east"], "omit --region"),
    ] {
        let said = String::from_utf8(try_ops(&test_region, arguments).await.stderr).unwrap();
        assert!(said.contains(problem), "{said}");
    }

    for purpose in ["payment", "webhook"] {
        change(&["keys", "retire", purpose, "1", "--yes"]).await;
    }
    wait_until("the provider refuses the old key", async || call_with_old_key().await == 401).await;
    wait_until("the node refuses the old secret", async || send_with_old_secret().await == 400)
        .await;
    Buyer::new(&test_region).await.buy(&test_region, 1).await;
}

/// The codes that the shop shows now for the two tickets of a sold reservation.
async fn fetch_codes(buyer: &Buyer, sold: &Value) -> [String; 2] {
    let mut codes = Vec::new();
    for ticket in sold["tickets"].as_array().unwrap() {
        let path = format!("/v1/tickets/{}", ticket.as_str().unwrap());
        let answer = buyer.call("GET", &path, &Value::Null).await;
        assert_eq!(answer.status, 200, "{}", answer.text());
        codes.push(answer.json()["code"].as_str().unwrap().to_owned());
    }
    codes.try_into().unwrap()
}

async fn assert_admitted(test_region: &TestRegion, code: &str, what: &str) {
    let answer = check_ticket(test_region, code, None).await.json();
    assert!(answer["valid"] == true && answer["first_use"] == true, "{what}: {answer}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn sold_tickets_stay_valid_under_a_new_ticket_key_until_their_key_is_retired() {
    let terms = json!({ "transferable": true });
    let test_region = region_with_spec(Default::default(), 10, terms).await;
    let (early, late) = (Buyer::new(&test_region).await, Buyer::new(&test_region).await);
    let sold_early = early.buy(&test_region, 2).await;
    let old_codes = fetch_codes(&early, &sold_early).await;
    let given = early.buy(&test_region, 2).await;
    let former_codes = fetch_codes(&early, &given).await;
    let [first, second] = [0, 1].map(|at| given["tickets"][at].as_str().unwrap());
    let received = early.give(first, &late).await;
    early.give(second, &late).await;

    change_ring(&test_region, &["keys", "add", "ticket"]).await;
    assert_eq!(fetch_codes(&early, &sold_early).await, old_codes, "an added key signs nothing");
    change_ring(&test_region, &["keys", "activate", "ticket", "2"]).await;
    let new_codes = fetch_codes(&late, &late.buy(&test_region, 2).await).await;
    assert_admitted(&test_region, &old_codes[0], "a code of the former key").await;
    assert_admitted(&test_region, &new_codes[0], "a code of the active key").await;
    assert_replaced(&check_ticket(&test_region, &former_codes[0], None).await.json());
    assert_admitted(&test_region, &received, "a transferred code of the former key").await;

    change_ring(&test_region, &["keys", "retire", "ticket", "1", "--yes"]).await;
    let refused = check_ticket(&test_region, &old_codes[1], None).await.json();
    assert!(refused["valid"] == false && refused["reason"] == "forged", "{refused}");
    assert_admitted(&test_region, &new_codes[1], "a code of the remaining key").await;
    let shown_again = fetch_codes(&early, &sold_early).await;
    assert_admitted(&test_region, &shown_again[1], "the new code of an old ticket").await;
    assert_eq!(fetch_codes(&early, &given).await, ["", ""], "the former owner gets no new code");
    let received = fetch_codes(&late, &given).await;
    assert_admitted(&test_region, &received[1], "the new code of a transferred ticket").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_key_for_people_applies_to_later_concerts_and_the_older_ring_stays_refused() {
    let terms = json!({ "transferable": true });
    let mut test_region = region_with_spec(Default::default(), 10, terms).await;
    let (buyer, first_ring) = (Buyer::new(&test_region).await, test_region.ring().unwrap());
    let (sold, friend) = (buyer.buy(&test_region, 2).await, Buyer::new(&test_region).await);
    let given = sold["tickets"][1].as_str().unwrap();
    let code = buyer.give(given, &friend).await;
    test_region.nodes[0].stop();
    run_ops(&test_region, &["keys", "add", "person"]).await;
    run_ops(&test_region, &["keys", "activate", "person", "2"]).await;
    let retired = try_ops(&test_region, &["keys", "retire", "person", "1", "--yes"]).await;
    assert!(String::from_utf8_lossy(&retired.stderr).contains("never retired"));
    test_region.nodes[0].start_again(&[]).unwrap();
    test_region.wait_until_ready().await.unwrap();
    let ticket = format!("/v1/tickets/{}", sold["tickets"][0].as_str().unwrap());
    for path in [ticket.clone(), format!("{ticket}.svg")] {
        let answer = buyer.call("GET", &path, &Value::Null).await;
        assert_eq!(answer.status, 200, "{path}: {}", answer.text());
    }
    let foreign = Buyer::new(&test_region).await.call("GET", &ticket, &Value::Null).await;
    assert_refused(&foreign, 403, "forbidden", "a ticket of another buyer");
    assert_eq!(friend.call("GET", "/v1/me", &Value::Null).await.json()["tickets"][0]["code"], code);
    let code = friend.give(given, &buyer).await;
    let mine = buyer.call("GET", "/v1/me", &Value::Null).await.json();
    let back = &mine["tickets"][1];
    assert_eq!((&back["code"], &back["reservation"]), (&json!(code), &sold["reservation"]));

    let hash_in = |id: &str| ReservationId::parse_unverified(id).unwrap().user;
    let first_hash = hash_in(sold["reservation"].as_str().unwrap());
    for (concert, has_first_key) in [("demo", true), ("later", false)] {
        // Changes `demo`, and creates `later`.
        test_region.create_concert(concert, definition(20, json!({}))).await.unwrap();
        let joined = reservation(&buyer.ask_for(concert, "A", Uuid::new_v4(), 1).await);
        assert_eq!(hash_in(&joined) == first_hash, has_first_key, "{concert}");
        buyer.until(&joined, &["held"]).await;
    }
    assert_healthy(&mut test_region).await;

    let unknown = "UPDATE concert SET hash_key = 3, version = version + 1 WHERE concert = 'later'";
    test_region.sql().await.unwrap().batch_execute(unknown).await.unwrap();
    wait_until("a node without the concert's key refuses joins", async || {
        buyer.ask_for("later", "A", Uuid::new_v4(), 1).await.text().contains("lacks the key")
    })
    .await;

    test_region.nodes[0].stop();
    write_once(&test_region.own_secrets().ring, &first_ring.to_json()).unwrap();
    test_region.nodes[0].start_again(&[]).unwrap();
    wait_until("the node refuses to start", async || {
        let log = std::fs::read_to_string(test_region.nodes[0].log()).unwrap();
        log.contains("has version 0, but the node has used version 2")
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_key_for_people_is_not_activated_while_a_node_lacks_it() {
    let mut test_region = region(10).await;
    let first_ring = test_region.ring().unwrap();
    test_region.nodes[0].stop();
    run_ops(&test_region, &["keys", "add", "person"]).await;
    write_once(&test_region.own_secrets().ring, &first_ring.to_json()).unwrap();
    test_region.nodes[0].start_again(&[]).unwrap();
    test_region.wait_until_ready().await.unwrap();
    let refused = try_ops(&test_region, &["keys", "activate", "person", "2"]).await;
    let message = String::from_utf8_lossy(&refused.stderr);
    assert!(!refused.status.success() && message.contains("copy the rings"), "{message}");
}
