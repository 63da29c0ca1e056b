//! Tests of access: buyers cannot use what belongs to others, and invalid tokens are refused.

use harness::StateWait;
use region_api::{RegionName, UserId};
use serde_json::{Value, json};
use std::time::{Duration, Instant};
use tests::buyer::Buyer;
use tests::node_values::{REFUSED_CREDENTIALS_EVERY, REFUSED_CREDENTIALS_FREE};
use tests::raw_http::{self, assert_refused, call};

use super::endpoints::{ADMIN, BodyKind, Caller, PUBLIC};
use super::fixtures::*;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_buyer_can_neither_read_nor_change_what_belongs_to_another() {
    let mut test_region = region(10).await;
    let (owner, stranger) = (Buyer::new(&test_region).await, Buyer::new(&test_region).await);
    let sold = owner.buy(&test_region, 1).await;
    let ticket = sold["tickets"][0].as_str().unwrap().to_owned();
    let sold = sold["reservation"].as_str().unwrap().to_owned();
    let held = owner.hold(1).await;
    let payment = owner.payment(&held).await;
    let before = settled(&test_region).await;
    for endpoint in PUBLIC.iter().filter(|endpoint| endpoint.path.contains('{')) {
        let ids = if endpoint.path.contains("{id}") { vec![&sold, &held] } else { vec![&ticket] };
        for id in ids {
            let path = endpoint.about(id);
            let what = format!("{} {}", endpoint.method, endpoint.path);
            let answer = stranger.call(endpoint.method, &path, &Value::Null).await;
            assert_refused(&answer, 403, "forbidden", &what);
            let text = answer.text();
            let secret = payment["client_secret"].as_str().unwrap();
            assert!(
                !text.contains(secret) && !text.contains("held") && !text.contains("sold"),
                "{what}: {text}"
            );
            assert_refused(
                &raw_http::ask(test_region.public(), endpoint.method, &path, &[], b"").await,
                401,
                "unauthenticated",
                &what,
            );
        }
    }
    assert_eq!(settled(&test_region).await, before);
    assert_eq!(owner.poll(&held).await.json()["status"], "held");
    assert_eq!(
        owner.call("GET", &format!("/v1/tickets/{ticket}"), &Value::Null).await.json()["status"],
        "valid"
    );
    assert_healthy(&mut test_region).await;
}

/// Invalid session tokens, each with the reason.
fn invalid_sessions(test_region: &harness::TestRegion, good: &str) -> Vec<(String, String)> {
    let (ring, region) = (test_region.ring().unwrap(), test_region.region());
    let minute = 60_000;
    let mut bad = vec![
        ("of another key", session_signed(&other_keys(), &region, [7; 16], now_ms())),
        ("expired", session_signed(&ring, &region, [7; 16], now_ms() - 31 * minute)),
        ("expired long ago", session_signed(&ring, &region, [7; 16], now_ms() - 30 * 60 * minute)),
        ("empty", String::new()),
        ("cut", good[..good.len() - 2].to_owned()),
        ("longer", format!("{good}AA")),
        ("nothing like it", "eyJhbGciOiJub25lIn0.eyJzdWIiOiJhZG1pbiJ9.".to_owned()),
        (
            "the door's",
            harness::cluster::read_secret(&test_region.own_secrets().door_token).unwrap(),
        ),
        ("the operator's", test_region.admin().unwrap().token),
    ]
    .into_iter()
    .map(|(what, token)| (what.to_owned(), token))
    .collect::<Vec<_>>();
    for at in (0..good.len()).step_by(5) {
        let mut forged = good.as_bytes().to_vec();
        forged[at] = if forged[at] == b'Q' { b'R' } else { b'Q' };
        bad.push((format!("changed at {at}"), String::from_utf8(forged).unwrap()));
    }
    bad
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn forged_expired_and_foreign_tokens_are_refused() {
    let mut test_region = region(10).await;
    let owner = Buyer::new(&test_region).await;
    let held = owner.hold(1).await;
    let before = settled(&test_region).await;
    for endpoint in PUBLIC.iter().filter(|endpoint| endpoint.caller == Caller::Session) {
        for (what, token) in invalid_sessions(&test_region, &owner.token) {
            let answer = call(
                test_region.public(),
                &token,
                endpoint.method,
                &endpoint.about(&held),
                &Value::Null,
            )
            .await;
            assert_refused(
                &answer,
                401,
                "unauthenticated",
                &format!("{} {}: {what}", endpoint.method, endpoint.path),
            );
        }
        let basic = raw_http::ask(
            test_region.public(),
            endpoint.method,
            &endpoint.about(&held),
            &[("authorization", "Basic YTpi")],
            b"",
        )
        .await;
        assert_refused(&basic, 401, "unauthenticated", endpoint.path);
        assert!(basic.header("www-authenticate").is_some(), "{basic:?}");
    }
    // An expired session can be renewed for a day by its own user, a forged one never.
    let (ring, region) = (test_region.ring().unwrap(), test_region.region());
    for (what, token) in invalid_sessions(&test_region, &owner.token) {
        let answer = call(test_region.public(), &token, "POST", "/v1/session", &json!({})).await;
        if what == "expired" {
            assert_eq!(answer.status, 201, "{}", answer.text());
            assert_eq!(answer.json()["user_id"], UserId::Guest([7; 16]).to_string());
        } else if what == "empty" {
            assert!(matches!(answer.status, 201 | 401), "{}", answer.text());
        } else {
            assert_refused(&answer, 401, "unauthenticated", &format!("renewing: {what}"));
        }
    }
    for body in [json!({ "id_token": 1 }), json!({ "id_token": "a.b.c" })] {
        let answer = call(test_region.public(), "", "POST", "/v1/session", &body).await;
        assert_refused(&answer, 400, "invalid_request", &body.to_string());
    }
    let theirs = session_signed(&ring, &region, [9; 16], now_ms());
    let answer = call(
        test_region.public(),
        &theirs,
        "GET",
        &format!("/v1/reservations/{held}"),
        &Value::Null,
    )
    .await;
    assert_refused(&answer, 403, "forbidden", "a valid session of another buyer");
    assert_eq!(settled(&test_region).await, before);
    // The session of a region that no longer exists is valid here, and this region takes the join.
    let west = session_signed(&ring, &RegionName::new("west").unwrap(), [9; 16], now_ms());
    let join = json!({ "request_id": uuid::Uuid::new_v4(), "quantity": 1, "tiers": ["A"] });
    let answer =
        call(test_region.public(), &west, "POST", "/v1/concerts/demo/reservations", &join).await;
    assert_eq!(answer.status, 202, "{}", answer.text());
    assert_healthy(&mut test_region).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn operator_routes_and_the_ticket_check_require_their_credentials() {
    let mut test_region = region(10).await;
    let buyer = Buyer::new(&test_region).await;
    let sold = buyer.buy(&test_region, 1).await;
    let ticket = sold["tickets"][0].as_str().unwrap();
    let shown = buyer.call("GET", &format!("/v1/tickets/{ticket}"), &Value::Null).await.json();
    let check = json!({ "code": shown["code"] });
    let door = harness::cluster::read_secret(&test_region.own_secrets().door_token).unwrap();
    let operator = test_region.admin().unwrap().token;
    let before = settled(&test_region).await;
    let (cut, longer) = (&operator[1..], format!("{operator}x"));
    for token in ["", "x", buyer.token.as_str(), door.as_str(), cut, longer.as_str()] {
        for endpoint in ADMIN {
            let answer = call(
                test_region.nodes[0].admin,
                token,
                endpoint.method,
                endpoint.path,
                &Value::Null,
            )
            .await;
            assert_refused(
                &answer,
                401,
                "unauthenticated",
                &format!("{} {} {token:.8}", endpoint.method, endpoint.path),
            );
        }
    }
    for endpoint in ADMIN.iter().filter(|endpoint| endpoint.body == BodyKind::Nothing) {
        let answer =
            raw_http::ask(test_region.nodes[0].admin, endpoint.method, endpoint.path, &[], b"")
                .await;
        assert_refused(&answer, 401, "unauthenticated", endpoint.path);
    }
    // The operator token is not valid on the public port either.
    for token in ["", "x", buyer.token.as_str(), &door[1..], &operator] {
        let answer = call(test_region.public(), token, "POST", "/v1/tickets/check", &check).await;
        assert_refused(&answer, 401, "unauthenticated", "the ticket check");
    }
    assert_eq!(settled(&test_region).await, before);
    let checked =
        call(test_region.public(), &door, "POST", "/v1/tickets/check", &check).await.json();
    assert!(checked["valid"] == true && checked["first_use"] == true, "{checked}");
    let checked =
        call(test_region.public(), &door, "POST", "/v1/tickets/check", &check).await.json();
    assert!(checked["valid"] == true && checked["first_use"] == false, "{checked}");
    let status =
        call(test_region.nodes[0].admin, &operator, "GET", "/v1/status", &Value::Null).await;
    assert_eq!(status.status, 200, "{}", status.text());
    assert_healthy(&mut test_region).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_read_only_token_can_read_the_state_and_change_nothing() {
    let mut test_region = region(10).await;
    let buyer = Buyer::new(&test_region).await;
    buyer.hold(1).await;
    let read = |file: &std::path::Path| harness::cluster::read_secret(file).unwrap();
    let (reader, of_the_edges) =
        (read(&test_region.own_secrets().reader_token), read(&test_region.secrets().edge_token));
    let before = settled(&test_region).await;
    let node = test_region.nodes[0].admin;
    let open = ["/metrics", "/readyz", "/v1/status"];
    for endpoint in ADMIN {
        let what = format!("{} {}", endpoint.method, endpoint.path);
        let answer = call(node, &reader, endpoint.method, endpoint.path, &Value::Null).await;
        if endpoint.method == "GET" && open.contains(&endpoint.path) {
            assert_eq!(answer.status, 200, "{what}: {}", answer.text());
        } else {
            assert_refused(&answer, 403, "forbidden", &what);
        }
        // The token of the edge's operators is not valid here.
        let answer = call(node, &of_the_edges, endpoint.method, endpoint.path, &Value::Null).await;
        assert_refused(&answer, 401, "unauthenticated", &what);
    }
    for path in ["/v1/status/", "/v1/statuses", "/v1/status/../ledger?concert=demo", "/v1/nowhere"]
    {
        assert_refused(
            &call(node, &reader, "GET", path, &Value::Null).await,
            403,
            "forbidden",
            path,
        );
    }
    for (method, path) in [("POST", "/v1/status"), ("DELETE", "/v1/status"), ("PUT", "/metrics")] {
        assert_refused(
            &call(node, &reader, method, path, &Value::Null).await,
            403,
            "forbidden",
            path,
        );
    }
    let check = json!({ "code": "x" });
    assert_refused(
        &call(test_region.public(), &reader, "POST", "/v1/tickets/check", &check).await,
        401,
        "unauthenticated",
        "the ticket check",
    );
    assert_refused(
        &call(node, &reader[1..], "GET", "/v1/status", &Value::Null).await,
        401,
        "unauthenticated",
        "a truncated token",
    );
    let status = call(node, &reader, "GET", "/v1/status", &Value::Null).await.json();
    assert_eq!(
        (status["draining"].as_bool(), status["ready"].as_bool()),
        (Some(false), Some(true)),
        "{status}"
    );
    assert_eq!(settled(&test_region).await, before);
    assert_healthy(&mut test_region).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_webhook_without_the_signature_of_the_provider_has_no_effect() {
    let mut test_region = region(10).await;
    let buyer = Buyer::new(&test_region).await;
    let held = buyer.hold(2).await;
    let payment = buyer.payment(&held).await;
    let secret = harness::cluster::read_secret(&test_region.own_secrets().webhook_secret).unwrap();
    let before = settled(&test_region).await;
    let object = json!({
        "id": payment["intent"], "object": "payment_intent", "amount": 10_000,
            "amount_received": 10_000,
        "currency": "eur", "status": "succeeded", "metadata": {},
    });
    let event = json!({ "id": "evt_forged", "type": "payment_intent.succeeded",
        "data": { "object": object } });
    let body = event.to_string();
    let now_s = i64::try_from(now_ms() / 1000).unwrap();
    let signed = |secret: &str, at: i64, body: &str| {
        harness::sandbox::signature(&[secret.to_owned()], at, body)
    };
    let good = signed(&secret, now_s, &body);
    let headers = [
        ("none", String::new()),
        ("rubbish", "v1=00,t=".to_owned()),
        ("of another secret", signed("whsec_guessed", now_s, &body)),
        ("of another body", signed(&secret, now_s, &body.replace("10000", "9"))),
        ("old", signed(&secret, now_s - 3_600, &body)),
        ("from the future", signed(&secret, now_s + 3_600, &body)),
        ("another time", good.replace(&format!("t={now_s}"), &format!("t={}", now_s + 1))),
        ("in capitals", good.replace("v1=", "V1=")),
        ("of another scheme", good.replace("v1=", "v0=")),
        ("long", format!("{good}{}", ",v1=00".repeat(400))),
    ];
    for (what, header) in &headers {
        let signed = [("stripe-signature", header.as_str())];
        let answer = raw_http::ask(
            test_region.public(),
            "POST",
            "/v1/webhooks/stripe",
            &signed,
            body.as_bytes(),
        )
        .await;
        assert_refused(&answer, 400, "invalid_request", what);
    }
    assert_eq!(settled(&test_region).await, before);
    assert_eq!(buyer.poll(&held).await.json()["status"], "held");
    assert_healthy(&mut test_region).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn failed_authentication_is_logged_and_slows_down_its_client_only() {
    let mut test_region = region(10).await;
    let door = harness::cluster::read_secret(&test_region.own_secrets().door_token).unwrap();
    let check = async |token: &str| {
        call(test_region.public(), token, "POST", "/v1/tickets/check", &json!({ "code": "x" }))
            .await
    };
    let (every, free) = (REFUSED_CREDENTIALS_EVERY, REFUSED_CREDENTIALS_FREE);
    let begun = Instant::now();
    for _ in 0..free {
        assert_refused(&check("guessed").await, 401, "unauthenticated", "a wrong token");
    }
    // The failures of a client are forgiven one by one after a while.
    let forgiven = begun.elapsed().as_millis() / every.as_millis();
    for _ in 0..=forgiven {
        check("guessed").await;
    }
    let answer = check("guessed").await;
    assert_refused(&answer, 401, "unauthenticated", "a wrong token above the limit");
    // Measured from the first failure, because a pause between two calls shortens the next delay.
    let took = begun.elapsed();
    assert!(took.as_millis() >= (forgiven + 2) * every.as_millis(), "answered within {took:?}");
    assert_eq!(check(&door).await.status, 200, "a valid token is accepted without delay");
    let log = std::fs::read_to_string(test_region.nodes[0].log()).unwrap();
    let lines = log.lines().filter(|line| line.contains("http.credentials_refused")).count();
    assert!((1..free as usize).contains(&lines), "{lines} lines");
    assert_healthy(&mut test_region).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_guessable_token_is_refused_at_start() {
    let mut test_region = region(10).await;
    test_region.nodes[0].stop();
    let short = test_region.folder().join("secrets/short-token");
    harness::cluster::secrets::write_once(&short, "letmein").unwrap();
    test_region.nodes[0]
        .start_again(&[("BOXOFFICE_NODE_ADMIN__DOOR_TOKEN_FILE", short.to_str().unwrap())])
        .unwrap();
    let ended = test_region.nodes[0].exits_within(Duration::from_secs(30)).await;
    assert!(ended.is_some_and(|status| !status.success()), "{ended:?}");
    let log = std::fs::read_to_string(test_region.nodes[0].log()).unwrap();
    assert!(
        log.contains("admin.door_token_file") && log.contains("at least 22 characters"),
        "{log}"
    );
    assert!(!log.contains("letmein"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn readiness_names_the_missing_part_to_everyone_and_the_cause_to_operators() {
    let mut test_region = region(10).await;
    let (operator, server) = (test_region.admin().unwrap().token, test_region.redis.url());
    let server = server.rsplit('/').next().unwrap();
    test_region.redis.kill();
    let ready =
        async |address, token: &str| call(address, token, "GET", "/readyz", &Value::Null).await;
    let wait = StateWait::seconds(20).every_ms(50);
    while ready(test_region.public(), "").await.status == 200 {
        assert!(wait.pause().await, "the node is ready without a queue");
    }
    let shown = ready(test_region.public(), "").await;
    assert_eq!(shown.json()["missing"], json!(["redis"]), "{}", shown.text());
    let why = ready(test_region.nodes[0].admin, &operator).await;
    assert!(why.status == 503 && why.text().contains(server), "{}", why.text());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_content_of_a_refused_database_row_is_not_logged() {
    let test_region = region(10).await;
    let sql = test_region.sql_superuser().await.unwrap();
    sql.batch_execute("ALTER TABLE operator_action ADD CHECK (action <> 'close')").await.unwrap();
    let operator = test_region.admin().unwrap().token;
    let path = "/v1/concerts/demo/close";
    let answer = call(test_region.nodes[0].admin, &operator, "POST", path, &Value::Null).await;
    assert_eq!(answer.status, 500, "{}", answer.text());
    let log = std::fs::read_to_string(test_region.nodes[0].log()).unwrap();
    assert!(
        log.contains("violates check constraint") && log.contains("23514"),
        "the log lacks the cause: {log}"
    );
    assert!(!log.contains("Failing row"), "the log has the content of the row: {log}");
}
