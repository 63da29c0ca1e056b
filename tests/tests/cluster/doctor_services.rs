//! `doctor` and the outside services of one region: provider, mail server, Google Wallet and cache.
//! A server in front of the sandbox or the shop makes their mistakes.

use crate::doctor::{doctor, expect, has, mail_section, replace_in, replace_secret};
use axum::Router;
use axum::body::Bytes;
use axum::http::{HeaderMap, Method, StatusCode, Uri};

use harness::cluster::{client, read_secret};
use harness::local::own_address;
use harness::mail_server::MailServer;
use harness::{TestRegion, TestRegionSpec};
use parking_lot::Mutex;
use serde_json::{Value, json};
use std::collections::HashMap;
use std::sync::Arc;
use tests::proxy::TestProxy;
use tests::wallet_files::WalletFiles;
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::TcpListener;

type Answer = (StatusCode, HeaderMap, Bytes);

const MAIL_TO: [&str; 2] = ["--mail-to", "ann@example.org"];

async fn serve(router: Router) -> String {
    let listener = TcpListener::bind((own_address(), 0)).await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    tokio::spawn(async move { axum::serve(listener, router).await });
    url
}

async fn answer_of(request: reqwest::RequestBuilder) -> Answer {
    let answer = request.send().await.unwrap();
    (answer.status(), answer.headers().clone(), answer.bytes().await.unwrap())
}

async fn restart(region: &mut TestRegion) {
    region.nodes[0].kill();
    region.nodes[0].start_again(&[]).unwrap();
    region.wait_until_ready().await.unwrap();
}

fn assert_has(lines: &[String], expected: &[(&str, &str)]) {
    for (beginning, fix) in expected {
        assert!(has(lines, beginning, fix), "no {beginning} with {fix:?} in {lines:#?}");
    }
}

/// A text that a stand-in refuses, and the requests that it has got.
#[derive(Default)]
struct StandIn {
    refused: Mutex<Option<&'static str>>,
    requests: Mutex<Vec<String>>,
}

impl StandIn {
    fn refuse(&self, text: Option<&'static str>) {
        *self.refused.lock() = text;
    }

    fn refuses(&self, request: &str) -> bool {
        self.requests.lock().push(request.to_owned());
        self.refused.lock().is_some_and(|text| request.contains(text))
    }
}

/// Takes every key, and passes the calls on to the sandbox. Also answers as Google Wallet.
async fn start_account(region: &TestRegion, account: Arc<StandIn>) -> String {
    let key = read_secret(&region.own_secrets().payment_key).unwrap();
    let (sandbox, http) = (region.sandbox_url.clone(), client::http().unwrap());
    serve(Router::new().fallback(move |method: Method, uri: Uri, body: String| async move {
        let own = |status, body: &'static str| (status, HeaderMap::new(), body.into());
        if account.refuses(&format!("{method} {uri} {body}")) {
            return own(StatusCode::FORBIDDEN, r#"{"error": {"message": "not allowed"}}"#);
        } else if !uri.path().starts_with("/v1/") {
            return own(StatusCode::OK, r#"{"access_token": "granted"}"#);
        }
        answer_of(http.request(method, format!("{sandbox}{uri}")).bearer_auth(key).body(body)).await
    }))
    .await
}

/// A mail server that answers `554` to the refused command.
async fn start_relay(relay: Arc<StandIn>) -> String {
    let listener = TcpListener::bind((own_address(), 0)).await.unwrap();
    let url = format!("smtp://{}", listener.local_addr().unwrap());
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            let (mut client, relay) = (BufReader::new(stream), relay.clone());
            tokio::spawn(async move {
                let (mut answer, mut line) = ("220 ready\r\n", String::new());
                while client.write_all(answer.as_bytes()).await.is_ok()
                    && client.read_line(&mut line).await.is_ok_and(|bytes| bytes > 0)
                {
                    answer =
                        if relay.refuses(&line) { "554 not verified\r\n" } else { "250 ok\r\n" };
                    line.clear();
                }
            });
        }
    });
    url
}

#[tokio::test(flavor = "multi_thread")]
async fn the_money_path_passes_at_the_sandbox_and_leaves_no_alarm() {
    let mails = MailServer::start().await.unwrap();
    let spec = TestRegionSpec { extra_config: mail_section(&mails.url()), ..Default::default() };
    let mut region = TestRegion::start(spec).await.unwrap();
    let methods = "[payments]\nmethods = { EUR = ['card', 'ideal'], CHF = ['twint'] }";
    replace_in(region.nodes[0].config(), "[payments]", methods);
    restart(&mut region).await;
    let (profile, file) = (region.cluster_file(), tempfile::NamedTempFile::new().unwrap());
    let saved = file.path().to_str().unwrap();

    let arguments = ["--money-path", "--save-answers", saved, MAIL_TO[0], MAIL_TO[1]];
    let lines = doctor(&profile, &arguments).await;
    assert!(!has(&lines, "failed", ""), "{lines:#?}");
    let count = |beginning| lines.iter().filter(|line| line.starts_with(beginning)).count();
    let passed = ["ok money", "ok checkout http", "ok mail"].map(count);
    assert_eq!(passed, [9, 2, 2], "{lines:#?}");
    let mailed = mails.mails_to(MAIL_TO[1]);
    let tickets = mailed.iter().filter(|mail| mail.content.contains("tickets.pdf"));
    assert_eq!(tickets.count(), 2, "the free ticket and the payer's");

    let saved = std::fs::read_to_string(saved).unwrap();
    assert!(!saved.contains("_secret_") && !saved.contains("://"), "{saved}");
    let steps = &serde_json::from_str::<Value>(&saved).unwrap()["steps"];
    assert_eq!(steps["declined"][0]["status"], 402);
    assert!(steps["failed refund"].to_string().contains("expired_or_canceled_card"), "{saved}");

    expect(&profile, &["--no-purchase"], &[("ok node", "")]).await;
    let audit = operator::verify_command::audit_cluster(&profile, None, Vec::new()).await.unwrap();
    assert!(audit.ok, "{:?}", audit.problems);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_live_key_moves_no_money_and_each_refusal_of_a_service_is_found() {
    let (account, relay) = (Arc::<StandIn>::default(), Arc::<StandIn>::default());
    let extra_config = mail_section(&start_relay(relay.clone()).await);
    let spec = TestRegionSpec { extra_config, ..Default::default() };
    let mut region = TestRegion::start(spec).await.unwrap();
    let (profile, config) = (region.cluster_file(), region.nodes[0].config().to_owned());
    let sound_config = std::fs::read(&config).unwrap();
    check_caches(&region).await;

    let (url, files) = (start_account(&region, account.clone()).await, WalletFiles::create());
    let google = json!({"client_email": "shop@example.org", "private_key": files.read("pass.key"),
        "token_uri": format!("{url}/token")});
    files.write("google.json", &google.to_string());
    let (key, keys) = (files.path("google.json"), "[keys]");
    let wallet = format!("[seller.google_wallet]\nissuer_id = '33'\nkey_file = {key:?}");
    replace_in(&config, keys, &format!("{wallet}\napi_url = '{url}'\n{keys}"));
    replace_in(&config, &region.sandbox_url, &url);
    replace_secret(&config, &region.own_secrets().payment_key, "sk_live_example");
    restart(&mut region).await;

    // The sandbox's pages are not at the origin of the node's API, like those of a custom domain.
    account.refuse(Some("eventTicketClass"));
    relay.refuse(Some("MAIL FROM"));
    let expected = [
        ("failed checkout", "payments.checkout_origin"),
        ("failed wallet", "issuer_id"),
        ("failed mail", "mail.from"),
    ];
    assert_has(&doctor(&profile, &[]).await, &expected);
    relay.refuse(Some("DATA"));

    let origin = format!("checkout_origin = '{}'", region.sandbox_url);
    let payments = format!("[payments]\n{origin}\nmethods = {{ EUR = ['card', 'ideal'] }}");
    replace_in(&config, "[payments]", &payments);
    restart(&mut region).await;
    for (refused, result, fix) in [
        ("POST /v1/checkout/sessions", "warning checkout", "write checkout sessions"),
        ("/expire", "warning checkout", "write checkout sessions"),
        ("ideal", "warning checkout", "payments.methods"),
    ] {
        account.refuse(Some(refused));
        assert_has(&doctor(&profile, &[]).await, &[(result, fix)]);
    }

    account.refuse(None);
    check_live_key(&region, &account).await;

    // As at Amazon SES, only a whole mail shows the refusal.
    let lines = doctor(&profile, &MAIL_TO).await;
    assert_has(&lines, &[("ok mail", ""), ("failed mail http", "mail.from")]);

    replace_in(&region.own_secrets().payment_key.with_extension("replaced"), "live", "test");
    restart(&mut region).await;
    account.refuse(Some("pm_card_refundFail"));
    let expected = [
        ("skipped money payer", ""),
        ("failed money failed refund", ""),
        ("ok money dispute", ""),
        ("ok money books", ""),
    ];
    assert_has(&doctor(&profile, &["--money-path", "--unattended"]).await, &expected);

    std::fs::write(&config, sound_config).unwrap();
    replace_secret(&config, &region.own_secrets().webhook_secret, "whsec_of_another_endpoint");
    restart(&mut region).await;
    let expected = [("failed webhook", "payments.webhook_secret_file"), ("ok refund", "")];
    expect(&profile, &["--webhook-timeout", "2s"], &expected).await;
}

async fn check_live_key(region: &TestRegion, account: &StandIn) {
    let profile = region.cluster_file();
    account.requests.lock().clear();
    doctor(&profile, &["--no-purchase"]).await;
    let expected = [
        ("ok provider", ""),
        ("ok checkout", ""),
        ("ok wallet", ""),
        ("skipped purchase all: a key is or may be live", ""),
        ("failed money all", "test key"),
    ];
    assert_has(&doctor(&profile, &["--money-path"]).await, &expected);

    let (access, price) = (&profile.regions[0], json!({"amount": 500, "currency": "EUR"}));
    for (path, body, status) in [
        ("", json!({"intent": "pi_1"}), 409),
        ("/trials", json!({"trial": "pay", "payment": "pi_1", "card": "pm_card_visa"}), 409),
        ("/trials", json!({"trial": "read", "payment": "cs_1"}), 409),
        ("/trials", json!({"trial": "read_related", "payment": "pi_1"}), 409),
        ("/trials", json!({"trial": "close_disputes", "payment": "pi_1"}), 409),
        ("/trials", json!({"trial": "saved_card", "price": price}), 409),
        ("/trials", json!({"trial": "read", "payment": "pi_1/cancel"}), 400),
    ] {
        let request = region.http().post(format!("{}/v1/diagnosis{path}", access.admin));
        let request = request.bearer_auth(read_secret(&access.operator_token_file).unwrap());
        assert_eq!(request.json(&body).send().await.unwrap().status(), status, "{body}");
    }
    assert!(region.status().await.unwrap().concerts.is_empty());

    let mut writes = account.requests.lock().clone();
    assert!(!writes.concat().contains("/pi_1"), "{writes:#?}");
    writes.retain(|request| request.contains(" /v1/") && !request.starts_with("GET"));
    let [opened, expired] = &writes[..] else { panic!("{writes:#?}") };
    assert!(opened.starts_with("POST /v1/checkout/sessions ") && expired.contains("/expire "));
}

/// The manual's nginx passes. The other cache keeps everything for hours, by its address alone,
/// unless a request says otherwise.
async fn check_caches(region: &TestRegion) {
    let (mut profile, nginx) = (region.cluster_file(), TestProxy::cache(region.public()).await);
    let shop = profile.regions[0].public.clone();
    profile.regions[0].public = format!("http://{}", nginx.address);
    let passed = format!("ok cache {}", profile.regions[0].public);
    assert_has(&doctor(&profile, &["--no-purchase"]).await, &[(&passed, "")]);

    let (kept, http) = (Arc::<Mutex<HashMap<Uri, Answer>>>::default(), client::http().unwrap());
    let cache = Router::new().fallback(move |uri: Uri, headers: HeaderMap| async move {
        let mut answer = answer_of(http.get(format!("{shop}{uri}"))).await;
        answer.1.insert("cache-control", "max-age=14400".parse().unwrap());
        match headers.contains_key("cache-control") {
            true => answer,
            false => kept.lock().entry(uri).or_insert(answer).clone(),
        }
    });
    profile.regions[0].public = serve(cache).await;
    let expected = [
        ("failed cache", "minimum lifetime"),
        ("warning cache", "Browser Cache TTL"),
        ("warning cache", "in requests"),
        ("warning cache", "Accept-Language"),
    ];
    assert_has(&doctor(&profile, &["--no-purchase"]).await, &expected);
}
