//! Tests of concerts: who may join under their rules, how they are cached, and bounded deferred
//! queues.

use harness::{StateWait, TestRegionSpec};
use region_api::Timestamp;
use region_api::wire::{Concert, TierAvailability};
use serde_json::{Value, json};
use tests::buyer::{Buyer, reservation};
use tests::raw_http::{self, assert_refused};
use uuid::Uuid;

use super::fixtures::*;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn joins_that_do_not_meet_the_rules_of_a_concert_are_refused() {
    let mut test_region = region(10).await;
    let tomorrow = Timestamp::from_ms(now_ms() + 86_400_000).to_string();
    let price = json!({ "amount": 100, "currency": "EUR" });
    for (concert, rules) in [
        ("later", json!({ "sale_opens_at": tomorrow })),
        ("over", json!({})),
        ("known", json!({ "guests": false })),
        ("hard", json!({ "challenge": true })),
        ("named", json!({ "max_per_identity": 1 })),
        ("none", json!({ "tiers": [{ "tier": "A", "price": price, "total": 0 }] })),
    ] {
        test_region.create_concert(concert, definition(10, rules)).await.unwrap();
    }
    operate(&test_region, "/v1/concerts/over/close").await;
    let buyer = Buyer::new(&test_region).await;
    for (concert, status, code) in [
        ("later", 409, "sale_not_open"),
        ("over", 409, "sale_closed"),
        ("known", 403, "forbidden"),
        ("hard", 401, "challenge_required"),
        ("named", 400, "invalid_request"),
        ("none", 409, "sold_out"),
        ("nobody", 404, "not_found"),
    ] {
        let answer = buyer.ask_for(concert, "A", Uuid::new_v4(), 1).await;
        assert_refused(&answer, status, code, concert);
    }
    let named = json!({ "request_id": Uuid::new_v4(), "quantity": 1, "tiers": ["A"],
        "identity": "0f" });
    let joined = buyer.call("POST", "/v1/concerts/named/reservations", &named).await;
    assert_eq!(joined.status, 202, "{}", joined.text());
    let listed = buyer.call("GET", "/v1/concerts", &Value::Null).await.json();
    for (concert, state) in [("later", "announced"), ("over", "closed"), ("hard", "open")] {
        let concerts = listed["concerts"].as_array().unwrap();
        let shown = concerts.iter().find(|shown| shown["concert"] == concert).unwrap();
        assert_eq!(shown["state"], state, "{shown}");
    }
    assert_healthy(&mut test_region).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn concerts_have_an_etag_and_every_described_route_exists() {
    let mut test_region = region(100).await;
    let address = test_region.public();
    for path in ["/v1/concerts/demo", "/v1/concerts"] {
        let answer = raw_http::ask(address, "GET", path, &[], b"").await;
        assert_eq!(answer.status, 200, "{}", answer.text());
        assert_eq!(answer.header("cache-control"), Some("public, max-age=1"));
        let known = [("if-none-match", answer.header("etag").unwrap())];
        let again = raw_http::ask(address, "GET", path, &known, b"").await;
        assert_eq!((again.status, again.text().as_str()), (304, ""));
    }
    let concert = raw_http::ask(address, "GET", "/v1/concerts/demo", &[], b"").await;
    let concert: Concert = serde_json::from_slice(&concert.body).unwrap();
    assert_eq!(concert.tiers[0].availability, TierAvailability::Plenty);

    let description = raw_http::ask(address, "GET", "/openapi.json", &[], b"").await.json();
    for (path, methods) in description["paths"].as_object().unwrap() {
        let path = path.replace("{concert}", "demo").replace("{id}", "x").replace("{ticket}", "x");
        for method in methods.as_object().unwrap().keys() {
            let answer = raw_http::ask(address, &method.to_uppercase(), &path, &[], b"").await;
            assert_ne!(answer.status, 405, "{method} {path}");
            assert!(!answer.text().contains("no such route"), "{method} {path}");
        }
    }
    assert_healthy(&mut test_region).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_bounded_deferred_queue_keeps_the_first_entries_and_rejects_the_rest() {
    let price = json!({ "amount": 100, "currency": "EUR" });
    let bounded = json!({ "tiers": [{ "tier": "A", "price": price, "total": 2 }],
        "waitlist_factor": 2.0, "max_per_order": 1, "max_per_person": 1 });
    let mut test_region = region_with_spec(TestRegionSpec::default(), 2, bounded).await;
    let mut buyers = Vec::new();
    for _ in 0..14 {
        let buyer = Buyer::new(&test_region).await;
        let answer = buyer.ask(Uuid::new_v4(), 1).await;
        buyers.push((buyer, reservation(&answer)));
    }
    let expected = [("held", 2), ("queued", 4), ("rejected", 8)];
    let wait = StateWait::seconds(20).every_ms(1_000);
    let seen = loop {
        let mut seen = Vec::new();
        for (buyer, reservation) in &buyers {
            seen.push(buyer.poll(reservation).await.json());
        }
        let count = |wanted: &str| seen.iter().filter(|seen| seen["status"] == wanted).count();
        if expected.iter().all(|(status, buyers)| count(status) == *buyers) {
            break seen;
        }
        assert!(wait.pause().await, "not decided: {seen:?}");
    };
    let mut rejected = seen.iter().filter(|seen| seen["status"] == "rejected");
    assert!(rejected.all(|seen| seen["reason"] == "sold_out"), "{seen:?}");
    assert_eq!(seen[0]["status"], "held");

    let not_proven = tests::crowd::verify_books(&test_region).await.not_proven.join("\n");
    assert!(not_proven.contains("were full") && !not_proven.contains("earlier"), "{not_proven}");
    assert_healthy(&mut test_region).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_shop_does_not_list_the_concert_of_a_test_purchase() {
    let test_region = region(10).await;
    for concert in ["boxoffice-doctor-1", "doctor-who"] {
        test_region.create_concert(concert, definition(10, json!({}))).await.unwrap();
    }
    tests::wait_until("the real concert is listed", async || {
        let page = raw_http::ask(test_region.public(), "GET", "/", &[], b"").await.text();
        assert!(!page.contains("boxoffice-doctor-1"), "{page}");
        page.contains("doctor-who")
    })
    .await;
}
