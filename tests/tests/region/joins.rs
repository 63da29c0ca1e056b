//! Tests of joins: what the answer says, when new joins are refused, and free tickets.

use harness::TestRegionSpec;
use region_api::wire::{PaymentAnswer, Reservation};
use serde_json::{Value, json};
use tests::buyer::{Buyer, reservation};
use tests::raw_http::{self, assert_refused};
use tests::wait_until;
use uuid::Uuid;

use super::fixtures::*;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_buyer_can_follow_and_cancel_a_queued_reservation() {
    let mut test_region = region(2).await;
    let (first, buyer) = (Buyer::new(&test_region).await, Buyer::new(&test_region).await);
    first.hold(2).await;
    let joined = buyer.ask(Uuid::new_v4(), 2).await;
    assert_eq!(joined.status, 202, "{}", joined.text());
    let (id, joined) = (reservation(&joined), joined.json());
    assert_eq!((&joined["status"], &joined["region"]), (&json!("queued"), &json!("east")));
    assert_eq!(joined["url"], format!("http://{}/v1/reservations/{id}", test_region.public()));
    assert!(joined["position"].as_u64().unwrap() >= 1, "{joined}");
    assert!(joined["poll_after_ms"].as_u64().unwrap() >= 5_000, "{joined}");

    let shown: Reservation = serde_json::from_slice(&buyer.poll(&id).await.body).unwrap();
    assert_eq!(shown.reservation, id);
    let encoded = buyer.call("GET", &format!("/v1/%72eservations/{id}"), &Value::Null).await;
    assert_refused(&encoded, 404, "not_found", "only the last segment may be percent-encoded");
    let path = format!("/v1/reservations/{id}/payment");
    let unpaid = buyer.call("POST", &path, &Value::Null).await;
    assert_refused(&unpaid, 409, "conflict", "only a held reservation can be paid");

    for _ in 0..2 {
        let cancelled = buyer.cancel(&id).await;
        assert_eq!(
            (cancelled.status, &cancelled.json()["status"]),
            (200, &json!("cancelled")),
            "{}",
            cancelled.text()
        );
    }
    let shown = buyer.poll(&id).await.json();
    assert!(shown["status"] == "cancelled" && shown["poll_after_ms"].is_null(), "{shown}");
    assert_healthy(&mut test_region).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_repeated_join_returns_its_reservation_while_new_joins_are_refused() {
    // All tickets go to the first buyer, so the second one waits.
    let mut test_region = region(2).await;
    let [first, second, new_buyer] = [
        Buyer::new(&test_region).await,
        Buyer::new(&test_region).await,
        Buyer::new(&test_region).await,
    ];
    let (request, other_request) = (Uuid::new_v4(), Uuid::new_v4());
    let held = reservation(&first.ask(request, 2).await);
    first.until(&held, &["held"]).await;
    let queued = reservation(&second.ask(other_request, 2).await);

    operate(&test_region, "/v1/drain").await;
    let ready = raw_http::ask(test_region.public(), "GET", "/readyz", &[], b"").await;
    assert_eq!(ready.status, 503, "a draining node is not ready");
    for (buyer, request, had, status) in
        [(&first, request, &held, "held"), (&second, other_request, &queued, "queued")]
    {
        let again = buyer.ask(request, 2).await;
        assert_eq!(again.status, 200, "{}", again.text());
        assert_eq!((&reservation(&again), &again.json()["status"]), (had, &json!(status)));
        assert_refused(&buyer.ask(request, 1).await, 409, "conflict", "other content");
    }
    let refused = new_buyer.ask(Uuid::new_v4(), 1).await;
    assert_refused(&refused, 503, "overloaded", "a new join at a draining node");
    operate(&test_region, "/v1/resume").await;

    operate(&test_region, "/v1/concerts/demo/close").await;
    let again = first.ask(request, 2).await;
    assert_eq!((again.status, reservation(&again)), (200, held), "{}", again.text());
    assert_eq!(again.json()["status"], "held");
    assert_eq!(second.until(&queued, &["rejected"]).await["reason"], "sale_closed");
    let refused = new_buyer.ask(Uuid::new_v4(), 1).await;
    assert_refused(&refused, 409, "sale_closed", "a new join after the end of the sale");
    assert_healthy(&mut test_region).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_without_the_intake_role_refuses_joins() {
    let mut test_region = region(10).await;
    test_region.nodes[0].stop();
    let roles = [("BOXOFFICE_NODE_ROLES", r#"["allocator","recycler"]"#)];
    test_region.nodes[0].start_again(&roles).unwrap();
    let address = test_region.public();
    test_region.nodes[0].wait_for_port(address).await.unwrap();
    wait_until("only the role is missing", async || {
        let ready = raw_http::ask(address, "GET", "/readyz", &[], b"").await;
        assert_eq!(ready.status, 503, "{}", ready.text());
        ready.json()["missing"].as_array().is_some_and(|missing| missing.len() == 1)
            && ready.text().contains("role intake")
    })
    .await;
    let refused = Buyer::new(&test_region).await.ask(Uuid::new_v4(), 1).await;
    assert_refused(&refused, 503, "overloaded", "a node without the role intake");
    assert!(refused.text().contains("role intake"), "{}", refused.text());
    let tails = "SELECT sum(tail_seq)::bigint FROM queue_generation";
    assert_eq!(query_number(&test_region, tails).await, 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_free_reservation_is_sold_by_one_call_and_its_ticket_has_the_same_reservation_id() {
    let price = json!({ "amount": 0, "currency": "EUR" });
    let free = json!({ "tiers": [{ "tier": "A", "price": price, "total": 10 }] });
    let mut test_region = region_with_spec(TestRegionSpec::default(), 10, free).await;
    let buyer = Buyer::new(&test_region).await;
    let id = buyer.join(2).await;
    assert_eq!(buyer.until(&id, &["held"]).await["amount"], price);
    let (first, again) = (buyer.payment(&id).await, buyer.payment(&id).await);
    assert_eq!(first, again);
    // The buyer can join again at once.
    let next = buyer.join(1).await;
    assert_ne!(next, id);
    assert_eq!(buyer.cancel(&next).await.status, 200);
    let payment: PaymentAnswer = serde_json::from_value(first).unwrap();
    assert_eq!((payment.intent.as_str(), payment.client_secret.as_deref()), ("free", Some("")));
    assert_eq!(payment.checkout_url, None);
    let sold = buyer.until(&id, &["sold"]).await;
    let tickets = sold["tickets"].as_array().unwrap();
    assert_eq!(tickets.len(), 2);
    let path = format!("/v1/tickets/{}", tickets[0].as_str().unwrap());
    let ticket = buyer.call("GET", &path, &Value::Null).await;
    assert_eq!((ticket.status, reservation(&ticket)), (200, id), "{}", ticket.text());
    assert_healthy(&mut test_region).await;
}
