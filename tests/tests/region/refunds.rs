//! Refunds of some of an order's tickets, by the buyer and by an operator.

use harness::cluster::secrets::write_once;
use harness::local::testing::temporary_folder;
use harness::webhook_receiver::WebhookReceiver;
use harness::{TestRegion, TestRegionSpec};
use lab::test_sale::TestSale as _;
use region_api::Entry;
use serde_json::{Value, json};
use std::time::Duration;
use tests::buyer::{Buyer, change_payment};
use tests::crowd::verify_books;
use tests::raw_http::{RawAnswer, assert_refused};
use tests::wait_until;
use uuid::Uuid;

use super::fixtures::*;
use super::other_regions::check_ticket;

pub(super) async fn refund(buyer: &Buyer, sold: &Value, tickets: &[&Value]) -> RawAnswer {
    let path = format!("/v1/reservations/{}/refund", sold["reservation"].as_str().unwrap());
    buyer.call("POST", &path, &json!({ "tickets": tickets })).await
}

/// Shows a ticket at the door. Returns whether it is valid.
pub(super) async fn is_admitted(test_region: &TestRegion, buyer: &Buyer, ticket: &Value) -> bool {
    let path = format!("/v1/tickets/{}", ticket.as_str().unwrap());
    let shown = buyer.call("GET", &path, &Value::Null).await.json();
    check_ticket(test_region, shown["code"].as_str().unwrap(), None).await.json()["valid"] == true
}

/// Verifies the books, and that the provider keeps this much of the first payment.
async fn assert_first_payment_keeps(test_region: &TestRegion, amount: i64) {
    test_region.wait_until_settled(Duration::from_secs(40)).await.unwrap();
    verify_books(test_region).await;
    assert_eq!(test_region.evidence().await.unwrap().provider.unwrap()[0].kept, amount);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_buyer_returns_unused_tickets_and_can_buy_them_again() {
    let receiver = WebhookReceiver::start().await.unwrap();
    let folder = temporary_folder("seller").unwrap();
    let secret_file = folder.path().join("webhook-secret");
    write_once(&secret_file, &receiver.secret()).unwrap();
    let (url, file) = (receiver.url(), secret_file.display());
    let extra_config = format!("\n[seller_webhook]\nurl = \"{url}\"\nsecret_file = \"{file}\"\n");
    let spec = TestRegionSpec { extra_config, ..TestRegionSpec::default() };
    let mut test_region = region_with_spec(spec, 4, json!({})).await;
    let buyer = Buyer::new(&test_region).await;
    let sold = buyer.buy(&test_region, 4).await;
    let [used, second, third] = [0, 1, 2].map(|index| &sold["tickets"][index]);
    assert_refused(&refund(&buyer, &sold, &[second]).await, 409, "conflict", "not refundable");

    test_region.create_concert("demo", definition(4, json!({ "refundable": true }))).await.unwrap();
    assert!(is_admitted(&test_region, &buyer, used).await);
    let (stranger, unknown) = (Buyer::new(&test_region).await, json!(Uuid::new_v4()));
    assert_refused(&refund(&stranger, &sold, &[second]).await, 403, "forbidden", "a stranger");
    assert_refused(&refund(&buyer, &sold, &[&unknown]).await, 400, "invalid_request", "unknown");
    assert_refused(&refund(&buyer, &sold, &[second, used]).await, 409, "conflict", "used");
    for _ in 0..2 {
        let answer = refund(&buyer, &sold, &[second, third, third]).await;
        assert_eq!(answer.status, 202, "{}", answer.text());
        assert_eq!(answer.json()["status"], "sold");
        assert_eq!(answer.json()["refunded_tickets"], json!([second, third]));
    }
    assert!(!is_admitted(&test_region, &buyer, second).await);
    assert_first_payment_keeps(&test_region, 10_000).await;
    let received = receiver.wait_for(3).await.unwrap();
    let message = received.iter().find(|message| message.body["type"] == "tickets.refunded");
    let data = &message.unwrap().body["data"];
    assert_eq!(data["tickets"], json!([second, third]));
    assert_eq!(data["amount"]["amount"], 10_000);

    assert_refused(&buyer.ask(Uuid::new_v4(), 3).await, 422, "limit_exceeded", "two are kept");
    wait_until("the tickets are on sale again", async || {
        let shown = buyer.call("GET", "/v1/concerts/demo", &Value::Null).await.json();
        shown["tiers"][0]["availability"] == "few"
    })
    .await;
    buyer.buy(&test_region, 2).await;
    assert_first_payment_keeps(&test_region, 10_000).await;
    assert_healthy(&mut test_region).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_books_stay_exact_when_a_partly_refunded_payment_is_disputed() {
    for (end, valid_tickets, kept) in [("dispute-won", 2, 10_000), ("dispute-lost", 0, 0)] {
        let mut test_region = region(3).await;
        Buyer::new(&test_region).await.buy(&test_region, 3).await;
        let sql = test_region.sql().await.unwrap();
        let order = sql.query_one("SELECT entry, intent FROM reservation", &[]).await.unwrap();
        let entry = Entry::from_i64(order.get(0)).unwrap();
        let number = format!("EAST-{}-{}-{}", entry.shard(), entry.generation(), entry.sequence());
        let refund = ["ticket", "refund", "demo", &number, "--reason", "ill", "--yes"];
        let second = [refund.as_slice(), &["--ticket", "2"]].concat();
        assert_eq!(run_ops(&test_region, &second).await["amount"]["amount"], 5000);
        assert_eq!(try_ops(&test_region, &second).await.status.code(), Some(1), "only once");
        assert_first_payment_keeps(&test_region, 10_000).await;

        let (http, cluster) = (test_region.http(), test_region.cluster_file());
        for (step, valid_tickets, kept) in [("dispute", 0, 0), (end, valid_tickets, kept)] {
            let applied = "SELECT count(processed_at) FROM webhook_event WHERE kind LIKE 'disp%'";
            let before = query_number(&test_region, applied).await;
            change_payment(http, &cluster, order.get(1), step).await;
            wait_until(step, async || query_number(&test_region, applied).await > before).await;
            let valid = "SELECT count(*) FROM ticket WHERE status = 'valid'";
            assert_eq!(query_number(&test_region, valid).await, valid_tickets, "{step}");
            assert_first_payment_keeps(&test_region, kept).await;
        }
        if valid_tickets > 0 {
            // The audit notices a refund that is too small.
            sql.execute("UPDATE refund SET amount = amount - 1", &[]).await.unwrap();
            let problems = format!("{:?}", test_region.verify().await.unwrap().problems);
            for invariant in ["invariant_payments", "invariant_provider"] {
                assert!(problems.contains(invariant), "{problems}");
            }
            sql.execute("UPDATE refund SET amount = amount + 1", &[]).await.unwrap();
            assert_eq!(run_ops(&test_region, &refund).await["tickets"], 2);
            assert_first_payment_keeps(&test_region, 0).await;
        }
        assert_eq!(query_number(&test_region, "SELECT sum(refunded)::int8 FROM quota").await, 3);
        assert_healthy(&mut test_region).await;
    }
}
