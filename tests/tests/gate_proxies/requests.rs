//! What visitors with and without a pass get from each proxy.

use super::proxies::{start_haproxy, start_nginx};
use axum::http::{Method, Uri};
use harness::{TestRegion, TestRegionSpec};
use region_api::gate_pass::{GateKey, Visit};
use region_api::{Entry, Timestamp, UserHash};
use reqwest::Url;
use serde_json::json;
use std::net::SocketAddr;
use std::time::{SystemTime, UNIX_EPOCH};
use tests::buyer::{Buyer, reservation};
use tests::proxy::{TestProxy, free_address};
use tests::raw_http::{RawAnswer, ask};
use uuid::Uuid;

const PAGE: &str = "/event/caf%C3%A9?seat=1&note=a%26b+c";
const COOKIE: &str = "boxoffice_pass_spring";

/// The passes of one test.
struct TestPasses {
    /// Of a visitor whom the region has admitted.
    real: String,
    /// Its TIME has passed, but not its MINUTES.
    older: String,
    refused: Vec<(&'static str, String)>,
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nginx_and_haproxy_admit_only_visitors_with_a_valid_pass() {
    let mut region = TestRegion::start(TestRegionSpec::default()).await.unwrap();
    let (shop, node, secret) = (start_shop().await, region.public(), region.gate_secret().unwrap());
    // The first of its nodes is down.
    let nginx = start_nginx(shop, [free_address(), node]).await;
    let haproxy = start_haproxy(shop, node, &secret).await;
    let passes = TestPasses::new(admit_visitor(&region).await, &secret);

    for proxy in [&nginx, &haproxy] {
        a_pass_becomes_a_cookie(proxy, &passes).await;
        other_passes_lead_to_the_gate(proxy, &passes, node).await;
        only_the_open_paths_need_no_pass(proxy).await;
    }
    let elsewhere = format!("//other.example/?queueittoken={}", passes.real);
    let answer = ask(haproxy.address, "GET", &elsewhere, &[], b"").await;
    assert_eq!(answer.header("location"), Some("https://shop.example//other.example/"));

    region.nodes[0].kill();
    let cookie = format!("{COOKIE}={}", passes.real);
    assert_eq!(visit(&haproxy, PAGE, &cookie).await.answer.status, 200);
    assert_eq!(visit(&nginx, PAGE, &cookie).await.answer.status, 500);
}

/// A shop that answers with the request.
async fn start_shop() -> SocketAddr {
    let listener = tokio::net::TcpListener::bind(free_address()).await.unwrap();
    let address = listener.local_addr().unwrap();
    let echo = async |method: Method, uri: Uri, body: String| format!("{method} {uri} {body}");
    tokio::spawn(axum::serve(listener, axum::Router::new().fallback(echo)).into_future());
    address
}

/// Creates the gate, and returns the pass of its first visitor.
async fn admit_visitor(region: &TestRegion) -> String {
    let price = json!({"amount": 0, "currency": "EUR"});
    let tier = json!({"tier": "visit", "title": "", "total": 5, "price": price});
    let gate = json!({"shop_url": "https://shop.example/", "admit_per_min": 600});
    region.create_concert("spring", json!({"gate": gate, "tiers": [tier]})).await.unwrap();

    let visitor = Buyer::new(region).await;
    let joined = visitor.ask_for("spring", "visit", Uuid::new_v4(), 1).await;
    let held = visitor.until(&reservation(&joined), &["held"]).await;
    let url = held["pass_url"].as_str().unwrap();
    url.strip_prefix("https://shop.example/?queueittoken=").unwrap().to_owned()
}

impl TestPasses {
    fn new(real: String, secret: &str) -> Self {
        let now_s = SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs();
        // For a visit of ten minutes.
        let sign = |secret: &str, gate: &str, age_s: u64| {
            let issued_at = Timestamp::from_ms((now_s - age_s) * 1_000);
            let visit = Visit {
                concert: &gate.parse().unwrap(),
                region: &tests::region::east(),
                entry: Entry::from_i64(1).unwrap(),
                user: UserHash([1; 16]),
                ends_at: issued_at.plus_ms(600_000),
            };
            GateKey::new(secret).sign(&visit, issued_at).unwrap()
        };

        let expired = sign(secret, "spring", 600);
        let refused = vec![
            ("forged", sign("another secret", "spring", 0)),
            ("prolonged", expired.replace("~cv_9~", "~cv_99~")),
            ("expired", expired),
            ("of another gate", sign(secret, "spring-2", 0)),
            ("without a signature", real.rsplit_once('~').unwrap().0.to_owned()),
            ("with an empty signature", format!("{}~h_", real.rsplit_once('~').unwrap().0)),
            ("cut", real[..real.len() - 1].to_owned()),
            ("with a further field", format!("{real}~cv_99")),
            ("malformed", "e_spring~%zz~~".to_owned()),
            ("empty", String::new()),
        ];
        Self { real, older: sign(secret, "spring", 120), refused }
    }
}

/// The end of a browser's request.
struct PageVisit {
    answer: RawAnswer,
    set_cookie: Option<String>,
}

/// Asks like a browser, which follows one redirect within the shop and keeps a new cookie.
async fn visit(proxy: &TestProxy, page: &str, cookie: &str) -> PageVisit {
    let answer = ask(proxy.address, "GET", page, &[("cookie", cookie)], b"").await;
    let set_cookie = answer.header("set-cookie").map(str::to_owned);
    let next = answer.header("location").and_then(|to| to.strip_prefix("https://shop.example"));
    let Some(next) = next else { return PageVisit { answer, set_cookie } };

    let cookie = set_cookie.as_ref().map_or(cookie, |new| new.split(';').next().unwrap());
    let answer = ask(proxy.address, "GET", next, &[("cookie", cookie)], b"").await;
    PageVisit { answer, set_cookie }
}

async fn a_pass_becomes_a_cookie(proxy: &TestProxy, passes: &TestPasses) {
    let (program, real) = (proxy.program, &passes.real);
    let encoded = real.replace('~', "%7E");
    for sent in [real, &encoded] {
        let entered = visit(proxy, &format!("{PAGE}&queueittoken={sent}"), "a=b").await;
        let page = entered.answer.text();
        assert_eq!(page, format!("GET {PAGE} "), "{program}: {:?}", entered.answer);
        let cookie = entered.set_cookie.unwrap();
        assert!(cookie.starts_with(&format!("{COOKIE}={real}; ")), "{program}: {cookie}");
        assert!(cookie.contains("; Path=/;") && cookie.contains("; HttpOnly"), "{cookie}");
        let age = cookie.split("; ").find_map(|part| part.strip_prefix("Max-Age=")).unwrap();
        assert!((1..=600).contains(&age.parse::<u32>().unwrap()), "{program}: {cookie}");
    }

    let at_start = visit(proxy, &format!("/?queueittoken={real}"), "a=b").await;
    assert!(at_start.answer.status == 200 && at_start.set_cookie.is_some(), "{program}");

    let cookies = format!("a=b; {COOKIE}={}; c=d", passes.older);
    let posted = ask(proxy.address, "POST", "/cart", &[("cookie", &cookies)], b"seats=2").await;
    assert_eq!(posted.text(), "POST /cart seats=2", "{program}");
    assert_eq!(posted.header("set-cookie"), None, "{program}");
    // Without `redirect=401`, the pass stays in the address beyond its TIME.
    let reloaded = visit(proxy, &format!("/?queueittoken={}", passes.older), &cookies).await;
    assert_eq!(reloaded.answer.status, 200, "{program}");
    // A bookmark with an old pass does not end a new visit.
    let bookmark = visit(proxy, "/?queueittoken=old", &cookies).await;
    assert_eq!((bookmark.answer.status, bookmark.set_cookie), (200, None), "{program}");
}

async fn other_passes_lead_to_the_gate(proxy: &TestProxy, passes: &TestPasses, node: SocketAddr) {
    let assert_sent_to_gate = |answer: &RawAnswer, what: &str| {
        let what = format!("{}, {what}: {answer:?}", proxy.program);
        assert_eq!((answer.status, answer.header("set-cookie")), (302, None), "{what}");
        let to = Url::parse(answer.header("location").unwrap()).unwrap();
        assert!(to.as_str().starts_with(&format!("http://{node}/?")), "{what}");
        let query: Vec<_> = to.query_pairs().collect();
        assert_eq!(query, [("e".into(), "spring".into()), ("t".into(), PAGE.into())], "{what}");
    };
    for (what, pass) in &passes.refused {
        let in_address = visit(proxy, &format!("{PAGE}&queueittoken={pass}"), "a=b").await;
        assert_sent_to_gate(&in_address.answer, what);
        assert_eq!(in_address.set_cookie, None, "{what}");
        assert_sent_to_gate(&visit(proxy, PAGE, &format!("{COOKIE}={pass}")).await.answer, what);
    }

    let shared = visit(proxy, &format!("{PAGE}&queueittoken={}", passes.older), "a=b").await;
    assert_sent_to_gate(&shared.answer, "a shared address");
    assert_sent_to_gate(&ask(proxy.address, "GET", PAGE, &[], b"").await, "no pass");
    assert_sent_to_gate(&ask(proxy.address, "POST", PAGE, &[], b"seats=2").await, "a form");
    let claimed = format!("/static/?queueittoken={}", passes.real);
    let answer = ask(proxy.address, "GET", PAGE, &[("x-forwarded-uri", &claimed)], b"").await;
    assert_sent_to_gate(&answer, "the client's own X-Forwarded-Uri");
}

async fn only_the_open_paths_need_no_pass(proxy: &TestProxy) {
    let webhook = ask(proxy.address, "POST", "/webhooks/paid?id=1", &[], b"{}").await;
    assert_eq!(webhook.text(), "POST /webhooks/paid?id=1 {}", "{}", proxy.program);
    for path in ["/static/../event", "/static/%2E%2e/event", "/event?/static/"] {
        let answer = ask(proxy.address, "GET", path, &[], b"").await;
        assert_eq!(answer.status, 302, "{}, {path}", proxy.program);
    }
    for path in ["/static/..;/event", "/static/%2e.%5Cevent"] {
        let answer = ask(proxy.address, "GET", path, &[], b"").await;
        assert!([302, 400].contains(&answer.status), "{}, {path}: {answer:?}", proxy.program);
    }
}
