//! Tests of the sandbox payment provider over HTTP: Stripe's format, and all simulated faults.

#![allow(clippy::unwrap_used, reason = "helpers of tests")]

use axum::Router;
use axum::body::Bytes;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use axum::routing::post;
use local::StateWait;
use local::servers::python_program::PYTHON_WITH_STRIPE;
use parking_lot::Mutex;
use sandbox::payment_provider::{SandboxConfig, run, signature};
use serde_json::{Value, json};
use std::fs::File;
use std::io::Write;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;
use tokio::net::TcpListener;
use tokio_util::sync::{CancellationToken, DropGuard};

const SECRET: &str = "whsec_test";
/// Time that a slow bank needs for a payment.
const PROCESSING: Duration = Duration::from_millis(50);

#[derive(Default)]
struct WebhookInbox {
    received: Mutex<Vec<(String, Value)>>,
    refuse: AtomicU32,
    /// Also gets every webhook: one line of JSON with signature and body.
    file: Mutex<Option<File>>,
}

struct TestSandbox {
    url: String,
    client: reqwest::Client,
    inbox: Arc<WebhookInbox>,
    stop: DropGuard,
    server: tokio::task::JoinHandle<()>,
}

async fn receive(
    State(inbox): State<Arc<WebhookInbox>>,
    headers: HeaderMap,
    body: Bytes,
) -> StatusCode {
    let header = headers["stripe-signature"].to_str().unwrap();
    let t: i64 = header.strip_prefix("t=").unwrap().split(',').next().unwrap().parse().unwrap();
    let text = std::str::from_utf8(&body).unwrap();
    assert_eq!(header, signature(&[SECRET.to_owned()], t, text));
    if inbox.refuse.load(Ordering::SeqCst) > 0 {
        inbox.refuse.fetch_sub(1, Ordering::SeqCst);
        return StatusCode::INTERNAL_SERVER_ERROR;
    }
    if let Some(file) = inbox.file.lock().as_mut() {
        let line = format!("{}\n", json!({"signature": header, "body": text}));
        file.write_all(line.as_bytes()).unwrap();
    }
    let event: Value = serde_json::from_slice(&body).unwrap();
    inbox.received.lock().push((event["type"].as_str().unwrap().to_owned(), event));
    StatusCode::OK
}

async fn start_sandbox(record: Option<std::path::PathBuf>) -> TestSandbox {
    start_sandbox_for(record, None, PROCESSING).await
}

/// The inbox receives the webhooks of one region, or all.
async fn start_sandbox_for(
    record: Option<std::path::PathBuf>,
    region: Option<&str>,
    processing: Duration,
) -> TestSandbox {
    let stop = CancellationToken::new();
    let inbox = Arc::new(WebhookInbox::default());
    let hook = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let hook_url = format!("http://{}/hook", hook.local_addr().unwrap());
    let app = Router::new().route("/hook", post(receive)).with_state(inbox.clone());
    tokio::spawn(
        axum::serve(hook, app).with_graceful_shutdown(stop.clone().cancelled_owned()).into_future(),
    );
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let mut config = SandboxConfig::new(&url, "sk_test", "control");
    config.add_webhook(region, hook_url, SECRET);
    // These tests are not about the pace of payments.
    config.has_rate_limits = false;
    config.record = record;
    config.processing = processing;
    config.retry_first = Duration::from_millis(20);
    let token = stop.clone();
    let server = tokio::spawn(async move { run(listener, config, token).await.unwrap() });
    common::server::install_crypto_provider();
    TestSandbox { url, client: reqwest::Client::new(), inbox, stop: stop.drop_guard(), server }
}

impl TestSandbox {
    async fn call(&self, path: &str, form: &[(&str, &str)], key: Option<&str>) -> (u16, Value) {
        let mut request =
            self.client.post(format!("{}{path}", self.url)).bearer_auth("sk_test").form(form);
        if let Some(key) = key {
            request = request.header("idempotency-key", key);
        }
        let response = request.send().await.unwrap();
        (response.status().as_u16(), response.json().await.unwrap())
    }
    async fn open(&self, key: Option<&str>) -> Value {
        let form = [("amount", "500"), ("currency", "eur"), ("metadata[entry]", "7")];
        let (status, intent) = self.call("/v1/payment_intents", &form, key).await;
        assert_eq!(status, 200, "{intent}");
        intent
    }
    async fn pay(&self, intent: &Value, method: &str) -> (u16, Value) {
        let path = format!("/v1/payment_intents/{}/confirm", intent["id"].as_str().unwrap());
        let form = [
            ("client_secret", intent["client_secret"].as_str().unwrap()),
            ("payment_method", method),
        ];
        let response =
            self.client.post(format!("{}{path}", self.url)).form(&form).send().await.unwrap();
        (response.status().as_u16(), response.json().await.unwrap())
    }
    async fn control(&self, method: reqwest::Method, path: &str, body: Value) -> Value {
        let request =
            self.client.request(method, format!("{}{path}", self.url)).bearer_auth("control");
        let response = request.json(&body).send().await.unwrap();
        assert_eq!(response.status(), 200, "{path}");
        response.json().await.unwrap()
    }
    async fn faults(&self, faults: Value) {
        self.control(reqwest::Method::PUT, "/control/faults", faults).await;
    }
    async fn event_types(&self, count: usize) -> Vec<String> {
        for _ in 0..3_000 {
            if self.inbox.received.lock().len() >= count {
                break;
            }
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
        // Waits a moment, to notice events beyond `count`.
        tokio::time::sleep(Duration::from_millis(60)).await;
        self.inbox.received.lock().iter().map(|(kind, _)| kind.clone()).collect()
    }
    async fn list_payments(&self) -> Vec<Value> {
        let page = self.control(reqwest::Method::GET, "/control/payments", Value::Null).await;
        page["payments"].as_array().unwrap().clone()
    }
}

#[tokio::test]
async fn payments_refunds_and_idempotency_keys_behave_like_stripes() {
    let sandbox = start_sandbox(None).await;
    let intent = sandbox.open(Some("k")).await;
    assert_eq!(intent["status"], "requires_payment_method");
    assert_eq!(sandbox.open(Some("k")).await["id"], intent["id"]);
    let other = sandbox
        .call("/v1/payment_intents", &[("amount", "1"), ("currency", "eur")], Some("k"))
        .await;
    assert_eq!((other.0, &other.1["error"]["type"]), (400, &json!("idempotency_error")));
    let declined = sandbox.pay(&intent, "pm_card_visa_chargeDeclined").await;
    assert_eq!((declined.0, &declined.1["error"]["code"]), (402, &json!("card_declined")));
    assert_eq!(sandbox.pay(&intent, "pm_card_visa").await.1["status"], "succeeded");
    let cancel = format!("/v1/payment_intents/{}/cancel", intent["id"].as_str().unwrap());
    let refused = sandbox.call(&cancel, &[], None).await;
    assert_eq!(
        (refused.0, &refused.1["error"]["code"]),
        (400, &json!("payment_intent_unexpected_state"))
    );
    assert_eq!(refused.1["error"]["payment_intent"]["status"], "succeeded");
    let id = intent["id"].as_str().unwrap();
    let first = sandbox.call("/v1/refunds", &[("payment_intent", id)], Some("r")).await;
    assert_eq!(
        (first.0, &first.1["amount"], &first.1["status"]),
        (200, &json!(500), &json!("succeeded"))
    );
    assert_eq!(
        sandbox.call("/v1/refunds", &[("payment_intent", id)], Some("r")).await.1["id"],
        first.1["id"]
    );
    let twice = sandbox.call("/v1/refunds", &[("payment_intent", id)], None).await;
    assert_eq!((twice.0, &twice.1["error"]["code"]), (400, &json!("charge_already_refunded")));
    let mut event_types = sandbox.event_types(3).await;
    event_types.sort();
    assert_eq!(
        event_types,
        ["charge.refunded", "payment_intent.payment_failed", "payment_intent.succeeded"]
    );
    assert_eq!(sandbox.list_payments().await[0]["kept"], 0);
}

#[tokio::test]
async fn requests_without_the_right_secret_are_refused() {
    let sandbox = start_sandbox(None).await;
    let intent = sandbox.open(None).await;
    let id = intent["id"].as_str().unwrap();
    let base = format!("{}/v1/payment_intents", sandbox.url);
    for token in ["", "control", "sk_tesT"] {
        let form = [("amount", "1"), ("currency", "eur")];
        let response =
            sandbox.client.post(&base).bearer_auth(token).form(&form).send().await.unwrap();
        assert_eq!(response.status(), 401);
        let get =
            sandbox.client.get(format!("{base}/{id}")).bearer_auth(token).send().await.unwrap();
        assert_eq!(get.status(), 401);
    }
    for path in ["payments", "faults", "webhooks", "refunds"] {
        let get = sandbox
            .client
            .get(format!("{}/control/{path}", sandbox.url))
            .bearer_auth("sk_test")
            .send()
            .await
            .unwrap();
        assert_eq!(get.status(), 401);
    }
    let mut wrong = intent.clone();
    wrong["client_secret"] = json!("guess");
    assert_eq!(sandbox.pay(&wrong, "pm_card_visa").await.0, 400);
    let page = |secret: &str| {
        sandbox.client.get(format!("{}/bank/{id}?client_secret={secret}", sandbox.url)).send()
    };
    assert_eq!(page("guess").await.unwrap().status(), 404);
    assert_eq!(page(intent["client_secret"].as_str().unwrap()).await.unwrap().status(), 200);
    assert_eq!(sandbox.list_payments().await[0]["status"], "requires_payment_method");
}

#[tokio::test]
async fn invalid_requests_get_errors_in_stripes_format() {
    let sandbox = start_sandbox(None).await;
    for form in [
        &[("amount", "0"), ("currency", "eur")][..],
        &[("amount", "49"), ("currency", "eur")],
        &[("amount", "1000000000000"), ("currency", "idr")],
        &[("amount", "990050"), ("currency", "isk")],
        &[("amount", "5124"), ("currency", "kwd")],
        &[("amount", "500"), ("currency", "euo")],
        &[("amount", "x"), ("currency", "eur")],
        &[("amount", "500"), ("currency", "euro")],
        &[("amount", "500")],
        &[("amount", "500"), ("currency", "eur"), ("colour", "red")],
    ] {
        let (status, body) = sandbox.call("/v1/payment_intents", form, None).await;
        assert_eq!(
            (status, &body["error"]["type"]),
            (400, &json!("invalid_request_error")),
            "{form:?}"
        );
    }
    assert_eq!(sandbox.call("/v1/payment_intents/pi_none/cancel", &[], None).await.0, 404);
    assert!(sandbox.list_payments().await.is_empty());
}

#[tokio::test]
async fn webhooks_can_be_retried_duplicated_dropped_and_reordered() {
    let sandbox = start_sandbox(None).await;
    sandbox.inbox.refuse.store(2, Ordering::SeqCst);
    sandbox.pay(&sandbox.open(None).await, "pm_card_visa").await;
    assert_eq!(sandbox.event_types(1).await, ["payment_intent.succeeded"]);
    sandbox.inbox.received.lock().clear();
    sandbox.faults(json!({"webhook_copies": 3})).await;
    sandbox.pay(&sandbox.open(None).await, "pm_card_visa").await;
    assert_eq!(sandbox.event_types(3).await.len(), 3);
    let ids: std::collections::HashSet<_> =
        sandbox.inbox.received.lock().drain(..).map(|(_, e)| e["id"].to_string()).collect();
    assert_eq!(ids.len(), 1, "copies are of one event");
    sandbox.faults(json!({"webhook_drop": 1.0})).await;
    sandbox.pay(&sandbox.open(None).await, "pm_card_visa").await;
    assert!(sandbox.event_types(0).await.is_empty());
    sandbox.faults(json!({"webhook_hold": true})).await;
    let intent = sandbox.open(None).await;
    sandbox.pay(&intent, "pm_card_visa_chargeDeclined").await;
    sandbox.pay(&intent, "pm_card_visa").await;
    assert!(sandbox.event_types(0).await.is_empty());
    sandbox
        .control(reqwest::Method::POST, "/control/webhooks/release?reversed=true", Value::Null)
        .await;
    sandbox.event_types(2).await;
    // The inbox has an event before the sandbox has the answer.
    let wait = StateWait::seconds(30).every_ms(10);
    let webhooks = || sandbox.control(reqwest::Method::GET, "/control/webhooks", Value::Null);
    while webhooks().await["pending"] != 0 {
        assert!(wait.pause().await, "webhooks stay pending");
    }
    assert_eq!(sandbox.inbox.received.lock().len(), 2);
}

#[tokio::test]
async fn a_failure_before_or_after_the_effect_stays_with_its_idempotency_key() {
    let sandbox = start_sandbox(None).await;
    let form = [("amount", "500"), ("currency", "eur")];
    sandbox.faults(json!({"fail_before": 1.0, "operations": ["create"]})).await;
    assert_eq!(sandbox.call("/v1/payment_intents", &form, Some("k")).await.0, 500);
    assert_eq!(sandbox.list_payments().await.len(), 0);
    sandbox.faults(json!({"fail_after": 1.0})).await;
    assert_eq!(sandbox.call("/v1/payment_intents", &form, Some("l")).await.0, 500);
    assert_eq!(sandbox.list_payments().await.len(), 1);
    sandbox.faults(json!({})).await;
    for (key, status) in [("k", 500), ("l", 500), ("m", 200)] {
        assert_eq!(sandbox.call("/v1/payment_intents", &form, Some(key)).await.0, status);
    }
    assert_eq!(sandbox.list_payments().await.len(), 2);
    sandbox.control(reqwest::Method::POST, "/control/idempotency-keys/expire", Value::Null).await;
    assert_eq!(sandbox.call("/v1/payment_intents", &form, Some("k")).await.0, 200);
}

#[tokio::test]
async fn payments_can_succeed_after_a_cancellation_or_after_processing() {
    let sandbox = start_sandbox(None).await;
    for (fault, status) in [("cancel_ok", 200), ("cancel_fails", 500)] {
        sandbox.faults(json!({"paid_after_cancel": fault, "paid_after_cancel_ms": 10})).await;
        let intent = sandbox.open(None).await;
        let path = format!("/v1/payment_intents/{}/cancel", intent["id"].as_str().unwrap());
        assert_eq!(sandbox.call(&path, &[], None).await.0, status);
    }
    sandbox.faults(json!({})).await;
    assert_eq!(
        sandbox.pay(&sandbox.open(None).await, "pm_card_processing").await.1["status"],
        "processing"
    );
    let succeeded = |event_types: Vec<String>| {
        event_types.iter().filter(|kind| *kind == "payment_intent.succeeded").count()
    };
    assert_eq!(succeeded(sandbox.event_types(5).await), 3);
    assert!(sandbox.list_payments().await.iter().all(|row| row["kept"] == 500));
}

#[tokio::test]
async fn payments_and_undelivered_events_survive_a_restart() {
    let folder = tempfile::tempdir().unwrap();
    let record = folder.path().join("record");
    let first = start_sandbox(Some(record.clone())).await;
    first.faults(json!({"webhook_hold": true})).await;
    let intent = first.open(Some("k")).await;
    first.pay(&intent, "pm_card_visa").await;
    let rows = first.list_payments().await;
    drop((first.stop, first.client));
    first.server.await.unwrap();
    let second = start_sandbox(Some(record)).await;
    assert_eq!(second.event_types(1).await, ["payment_intent.succeeded"]);
    assert_eq!(second.list_payments().await, rows);
    assert_eq!(second.open(Some("k")).await["id"], intent["id"]);
}

#[tokio::test]
async fn a_saved_card_is_announced_and_can_be_charged_once_after_a_restart() {
    let folder = tempfile::tempdir().unwrap();
    let record = folder.path().join("record");
    let first = start_sandbox(Some(record.clone())).await;
    let customer = first.call("/v1/customers", &[], None).await.1["id"].clone();
    let customer = ("customer", customer.as_str().unwrap());
    let form = [("mode", "setup"), ("success_url", "https://shop.example"), customer];
    assert_eq!(first.call("/v1/checkout/sessions", &form, None).await.0, 400, "no currency");
    let form = [&form[..], &[("currency", "eur")]].concat();
    let (_, session) = first.call("/v1/checkout/sessions", &form, None).await;
    let wrong = first.client.post(session["url"].as_str().unwrap());
    let wrong =
        wrong.form(&[("card", "good"), ("number", "４２４２４２４２")]).send().await.unwrap();
    assert!(wrong.text().await.unwrap().contains("8 to 19 digits"));
    let save = format!("/control/sessions/{}/save-card?card=good", session["id"].as_str().unwrap());
    let saved = first.control(reqwest::Method::POST, &save, Value::Null).await;
    let mut events = first.event_types(2).await;
    events.sort();
    assert_eq!(events, ["checkout.session.completed", "setup_intent.succeeded"]);
    drop((first.stop, first.client));
    first.server.await.unwrap();

    let second = start_sandbox(Some(record)).await;
    let card = ("payment_method", saved["setup"]["payment_method"].as_str().unwrap());
    let form = [("amount", "500"), ("currency", "eur"), card, customer];
    assert_eq!(second.call("/v1/payment_intents", &form[..3], None).await.0, 400, "no customer");
    let (_, intent) = second.call("/v1/payment_intents", &form, None).await;
    let confirm = format!("/v1/payment_intents/{}/confirm", intent["id"].as_str().unwrap());
    for expected in [200, 400] {
        assert_eq!(second.call(&confirm, &[("off_session", "true")], None).await.0, expected);
    }
    assert_eq!(second.list_payments().await[0]["kept"], 500);
}

#[tokio::test]
async fn stripe_s_official_library_works_with_the_sandbox() {
    let python = tokio::task::spawn_blocking(|| PYTHON_WITH_STRIPE.path()).await.unwrap();
    // The script ends the processing itself, after it has seen the page that waits for the bank.
    let sandbox = start_sandbox_for(None, None, Duration::from_mins(10)).await;
    let folder = tempfile::tempdir().unwrap();
    let webhooks = folder.path().join("webhooks");
    *sandbox.inbox.file.lock() = Some(File::create(&webhooks).unwrap());
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/stripe_library.py");
    let output = tokio::process::Command::new(python.unwrap())
        .args([script, &sandbox.url, "sk_test", "control", SECRET])
        .arg(&webhooks)
        .kill_on_drop(true)
        .output();
    let output = tokio::time::timeout(Duration::from_mins(1), output).await.unwrap().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
}

#[tokio::test]
async fn the_beacon_publishes_past_rounds_unless_it_is_withheld() {
    let sandbox = start_sandbox(None).await;
    let get = async |path: &str| {
        let answer = sandbox.client.get(format!("{}{path}", sandbox.url)).send().await.unwrap();
        (answer.status().as_u16(), answer.json::<Value>().await.unwrap_or_default())
    };
    let (info, latest) = (get("/beacon/info").await.1, get("/beacon/public/latest").await.1);
    assert_eq!((&info["genesis_time"], &info["period"]), (&json!(1_692_803_367), &json!(3)));
    let key: region_api::draw::BeaconKey = info["public_key"].as_str().unwrap().parse().unwrap();
    let round = latest["round"].as_u64().unwrap();
    key.verify(round, &latest["signature"].as_str().unwrap().parse().unwrap()).unwrap();
    let (public, control) = (format!("/beacon/public/{round}"), format!("/control/beacon/{round}"));
    assert_eq!(get(&public).await, (200, latest.clone()));
    assert_eq!(get(&format!("/beacon/public/{}", round + 1_000)).await.0, 404);
    assert_eq!(get("/beacon/public/soon").await.0, 400);

    sandbox.faults(json!({"beacon_withheld": true})).await;
    assert_eq!((get(&public).await.0, get(&control).await.0), (404, 401));
    assert_eq!(sandbox.control(reqwest::Method::GET, &control, Value::Null).await, latest);
}

#[tokio::test]
async fn a_region_receives_only_the_events_of_its_payments() {
    let sandbox = start_sandbox_for(None, Some("east"), PROCESSING).await;
    for region in ["east", "west"] {
        let form = [("amount", "500"), ("currency", "eur"), ("metadata[region]", region)];
        let (_, intent) = sandbox.call("/v1/payment_intents", &form, None).await;
        assert_eq!(sandbox.pay(&intent, "pm_card_visa").await.0, 200);
        let path = format!("/control/payments/{}/dispute", intent["id"].as_str().unwrap());
        sandbox.control(reqwest::Method::POST, &path, Value::Null).await;
    }
    let events = sandbox.event_types(2).await;
    assert_eq!(events.len(), 2, "{events:?}");
    let succeeded = sandbox.inbox.received.lock();
    let paid = succeeded.iter().find(|(kind, _)| kind == "payment_intent.succeeded").unwrap();
    assert_eq!(paid.1["data"]["object"]["metadata"]["region"], "east");
}
