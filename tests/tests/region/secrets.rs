//! Test of the logs: even at the most detailed level they contain no secret after a sale.

use serde_json::{Value, json};
use std::path::{Path, PathBuf};
use tests::buyer::Buyer;
use tests::raw_http::{self, call};

use super::fixtures::*;

/// Everything but the bytes on the wire, which contain all requests.
const FILTER: &str = "trace,hyper=info,h2=info";

/// Collects every useful part of a secret file: whole lines and the strings inside JSON.
fn words(text: &str, into: &mut Vec<String>) {
    match serde_json::from_str::<Value>(text) {
        Ok(value @ Value::Object(_)) => texts(&value, into),
        _ => into.extend(
            text.lines()
                .map(str::trim)
                .filter(|line| !line.starts_with("-----"))
                .map(str::to_owned),
        ),
    }
}

fn texts(value: &Value, into: &mut Vec<String>) {
    match value {
        Value::String(text) => into.push(text.clone()),
        Value::Array(all) => all.iter().for_each(|value| texts(value, into)),
        Value::Object(all) => all.values().for_each(|value| texts(value, into)),
        _ => {}
    }
}

fn files_below(folder: &Path, into: &mut Vec<PathBuf>) {
    for entry in std::fs::read_dir(folder).unwrap().flatten() {
        let path = entry.path();
        if path.is_dir() {
            files_below(&path, into);
        } else {
            into.push(path);
        }
    }
}

const WRONG_TOKEN: &str = "a-token-that-is-wrong";

async fn send_refused_requests(test_region: &mut harness::TestRegion, buyer: &Buyer) {
    let path = "/v1/reservations/x";
    call(test_region.public(), WRONG_TOKEN, "GET", path, &Value::Null).await;
    buyer.call("POST", "/v1/session", &json!({ "id_token": WRONG_TOKEN })).await;
    test_region.redis.kill();
    Buyer::new(test_region).await.ask(uuid::Uuid::new_v4(), 1).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_secret_is_in_any_log_after_a_sale() {
    let mut test_region = region(10).await;
    test_region.nodes[0].stop();
    test_region.nodes[0].start_again(&[("BOXOFFICE_NODE_LOG__FILTER", FILTER)]).unwrap();
    test_region.wait_until_ready().await.unwrap();
    let mut secrets = Vec::new();
    let mut files = Vec::new();
    files_below(&test_region.folder().join("secrets"), &mut files);
    for file in files.iter().filter(|file| !file.to_string_lossy().contains("public")) {
        words(&std::fs::read_to_string(file).unwrap(), &mut secrets);
    }
    let known = secrets.len();
    assert!(known >= 10, "{known} secrets of a region");

    // A sale with all kinds of refused requests.
    let buyer = Buyer::new(&test_region).await;
    let sold = buyer.buy(&test_region, 2).await;
    let held = buyer.hold(1).await;
    let payment = buyer.payment(&held).await;
    let ticket = format!("/v1/tickets/{}", sold["tickets"][0].as_str().unwrap());
    let shown = buyer.call("GET", &ticket, &Value::Null).await.json();
    let code = shown["code"].as_str().unwrap().to_owned();
    let door = harness::cluster::read_secret(&test_region.own_secrets().door_token).unwrap();
    let checked =
        call(test_region.public(), &door, "POST", "/v1/tickets/check", &json!({ "code": code }))
            .await;
    assert_eq!(checked.status, 200);
    let identity = "c0ffee-identity-of-somebody";
    let body = json!({ "request_id": "x", "quantity": 1, "tiers": ["A"], "identity": identity });
    buyer.call("POST", "/v1/concerts/demo/reservations", &body).await;
    let operator = test_region.admin().unwrap().token;
    for path in ["/v1/status", "/metrics", "/v1/ledger?concert=demo", "/v1/nowhere"] {
        call(test_region.nodes[0].admin, &operator, "GET", path, &Value::Null).await;
    }
    let cookie = format!("boxoffice_session={}", buyer.token);
    raw_http::ask(
        test_region.public(),
        "POST",
        "/v1/session",
        &[("cookie", &cookie), ("origin", "http://evil.test")],
        b"{}",
    )
    .await;
    buyer
        .call(
            "POST",
            "/v1/session",
            &json!({ "id_token": "eyJhbGciOiJSUzI1NiJ9.e30.c2lnbmF0dXJl" }),
        )
        .await;
    secrets.extend([buyer.token.clone(), code, identity.to_owned()]);
    secrets.push(payment["client_secret"].as_str().unwrap().to_owned());
    secrets.push(WRONG_TOKEN.to_owned());
    // Boxed, because the future of the whole test does not fit on the stack of its thread.
    Box::pin(send_refused_requests(&mut test_region, &buyer)).await;
    test_region.nodes[0].stop();

    let mut logs = vec![test_region.postgres.log(), test_region.redis.log()];
    let mut all = Vec::new();
    files_below(test_region.folder(), &mut all);
    logs.extend(all.into_iter().filter(|file| {
        file.file_name().is_some_and(|name| name.to_string_lossy().contains("log"))
    }));
    let mut read = 0;
    for log in &logs {
        let text = String::from_utf8_lossy(&std::fs::read(log).unwrap()).into_owned();
        read += text.len();
        for secret in secrets.iter().filter(|secret| secret.len() >= 8) {
            let line = text.lines().find(|line| line.contains(secret.as_str()));
            assert!(
                line.is_none(),
                "{} contains a secret: {}",
                log.display(),
                line.unwrap_or_default()
            );
        }
    }
    assert!(logs.len() >= 3 && read > 1_000, "{} logs of {read} bytes", logs.len());
}
