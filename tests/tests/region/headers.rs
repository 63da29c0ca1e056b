//! Tests of the security headers, and of what pages of other origins may read.

use serde_json::json;
use tests::buyer::session;
use tests::raw_http::{self, RawAnswer, assert_refused, bearer};

use super::endpoints::{ADMIN, PUBLIC};
use super::fixtures::*;

const ALLOWED_ORIGIN: &str = "https://tickets.test";

#[track_caller]
fn assert_security_headers(answer: &RawAnswer, what: &str) {
    let is =
        |name: &str, value: &str| answer.header(name).is_some_and(|found| found.contains(value));
    let all = is("x-content-type-options", "nosniff")
        && is("content-security-policy", "frame-ancestors 'none'")
        && is("referrer-policy", "no-referrer")
        && is("permissions-policy", "camera=()")
        && is("cross-origin-resource-policy", "same-origin")
        && is("x-request-id", "");
    assert!(all, "{what}: {answer:?}");
    let is_stored = is("cache-control", "max-age=") || is("cache-control", "no-cache");
    assert!(is_stored || is("cache-control", "private, no-store"), "{what}: {answer:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_answer_of_every_port_has_the_security_headers() {
    let mut test_region = region(10).await;
    let session = session(test_region.public()).await;
    let operator = test_region.admin().unwrap().token;
    let ports =
        [(test_region.public(), PUBLIC, session), (test_region.nodes[0].admin, ADMIN, operator)];
    for (address, endpoints, token) in ports {
        for endpoint in endpoints.iter().filter(|endpoint| !endpoint.path.ends_with("/drain")) {
            for token in [token.as_str(), ""] {
                let headers = [("authorization", bearer(token))];
                let headers = headers.each_ref().map(|(name, value)| (*name, value.as_str()));
                let answer =
                    raw_http::ask(address, endpoint.method, &endpoint.about("x"), &headers, b"")
                        .await;
                assert_security_headers(&answer, &format!("{} {}", endpoint.method, endpoint.path));
            }
        }
        assert_security_headers(
            &raw_http::ask(address, "GET", "/nowhere", &[], b"").await,
            "no route",
        );
    }
    assert_healthy(&mut test_region).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn pages_of_configured_origins_may_call_with_a_bearer_token() {
    let mut test_region = region(10).await;
    let join = "/v1/concerts/demo/reservations";
    let preflight = [
        ("origin", ALLOWED_ORIGIN),
        ("access-control-request-method", "POST"),
        ("access-control-request-headers", "authorization,content-type"),
    ];
    let answer = raw_http::ask(test_region.public(), "OPTIONS", join, &preflight, b"").await;
    assert_refused(&answer, 405, "method_not_allowed", "no origin is allowed");
    assert_eq!(answer.header("access-control-allow-origin"), None);

    test_region.nodes[0].stop();
    let origins = format!("[\"{ALLOWED_ORIGIN}\"]");
    test_region.nodes[0]
        .start_again(&[("BOXOFFICE_NODE_PUBLIC__ALLOWED_ORIGINS", &origins)])
        .unwrap();
    test_region.wait_until_ready().await.unwrap();
    let answer = raw_http::ask(test_region.public(), "OPTIONS", join, &preflight, b"").await;
    assert_eq!(
        (answer.status, answer.header("access-control-allow-origin")),
        (200, Some(ALLOWED_ORIGIN)),
        "{answer:?}"
    );
    assert!(answer.header("access-control-allow-methods").unwrap().contains("POST"), "{answer:?}");
    assert!(
        answer.header("access-control-allow-headers").unwrap().contains("authorization"),
        "{answer:?}"
    );
    assert_security_headers(&answer, "preflight");

    let authorization = bearer(&session(test_region.public()).await);
    let body =
        json!({ "request_id": uuid::Uuid::new_v4(), "quantity": 1, "tiers": ["A"] }).to_string();
    let ask = async |origin: &str, authorization: &str| {
        let headers = [("origin", origin), ("authorization", authorization)];
        raw_http::ask(test_region.public(), "POST", join, &headers, body.as_bytes()).await
    };
    for (answer, status) in [
        (ask(ALLOWED_ORIGIN, &authorization).await, 202),
        (ask(ALLOWED_ORIGIN, "Bearer x").await, 401),
    ] {
        assert_eq!(
            (answer.status, answer.header("access-control-allow-origin")),
            (status, Some(ALLOWED_ORIGIN)),
            "{answer:?}"
        );
        let exposed = answer.header("access-control-expose-headers").unwrap();
        assert!(
            ["x-request-id", "retry-after", "x-boxoffice-home"]
                .iter()
                .all(|name| exposed.contains(name))
        );
        assert_eq!(answer.header("access-control-allow-credentials"), None, "never with cookies");
    }
    let stranger = ask("https://evil.test", &authorization).await;
    assert_eq!(stranger.header("access-control-allow-origin"), None, "{stranger:?}");
    assert_healthy(&mut test_region).await;
}
