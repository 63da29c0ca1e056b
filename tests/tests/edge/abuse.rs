//! Attackers with a few addresses against HAProxy and against a node with TLS, while buyers are
//! served.

use common::http::SECURITY_HEADERS;
use futures::StreamExt as _;
use reqwest::{RequestBuilder, Response};
use serde_json::Value;
use tests::raw_http::{ask, call, request};
use tests::wait_until;
use tokio::io::AsyncReadExt as _;
use tokio::process::Command;

use super::entrances::{PLACES, RegionEntrances, STRANGERS, ShopEntrance, status_of};

const CHALLENGE: &str = "/.well-known/acme-challenge/to-ken_1";

/// Incomplete requests, each in a form that could get past a proxy's buffer.
fn half_requests() -> [Vec<u8>; 4] {
    let head = |more: &str| {
        format!("POST /v1/session HTTP/1.1\r\nhost: sale\r\n{more}\r\n\r\n").into_bytes()
    };
    let large_headers = format!("a: {0}\r\nb: {0}\r\ncontent-length: 9000", "x".repeat(14_000));
    [
        [head("content-length: 100"), b"{".to_vec()].concat(),
        [head("content-length: 16000"), vec![b' '; 15_900]].concat(),
        [head("transfer-encoding: chunked"), b"1\r\n{\r\n".to_vec()].concat(),
        [head(&large_headers), vec![b' '; 8_000]].concat(),
    ]
}

/// Sends a request many times, five at once, and counts the successes. All others must get `429`.
async fn answered(request: RequestBuilder, times: usize) -> usize {
    let all = futures::stream::iter(0..times).map(|_| status_of(request.try_clone().unwrap()));
    let mut statuses: Vec<u16> = all.buffer_unordered(5).collect().await;
    statuses.retain(|status| *status != 429);
    assert!(statuses.iter().all(|status| matches!(status, 200 | 201)), "{statuses:?}");
    statuses.len()
}

#[tokio::test(flavor = "multi_thread")]
async fn incomplete_requests_and_event_streams_leave_room_for_buyers() {
    let entrances = RegionEntrances::start(&[]).await;
    for entrance in &entrances.both {
        let webhook = request("POST", "/v1/webhooks/stripe", &[], &vec![b' '; 200_000]);
        let mut open = Vec::new();
        for _ in 0..=PLACES {
            open.push(entrance.send(STRANGERS[0], "", &webhook[..50_000]).await.unwrap());
        }
        let (stranger, mut streams) = (entrance.client(STRANGERS[1]), Vec::new());
        for _ in 0..PLACES {
            let events = entrance.join(&stranger, "/events").await.send().await;
            streams.push(events.and_then(Response::error_for_status).expect(entrance.name));
        }
        let unsigned = stranger.post(entrance.url("/v1/webhooks/stripe")).body("{}");
        assert_eq!(status_of(unsigned).await, 400, "{}", entrance.name);

        for stranger in STRANGERS {
            for half in half_requests().iter().cycle().take(12) {
                open.push(entrance.send(stranger, "", half).await.unwrap());
            }
        }
        entrance.assert_buyers_are_served().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn silent_connections_leave_room_for_buyers() {
    let entrances = RegionEntrances::start(&["connections_max = 20"]).await;
    for entrance in &entrances.both {
        let (mut silent, mut with_tls) = (Vec::new(), Vec::new());
        for stranger in STRANGERS {
            for _ in 0..60 {
                // The server may close the connection at once; then it takes no place.
                silent.extend(entrance.connect(stranger).await);
            }
            while let Ok(stream) = entrance.send(stranger, "", b"").await {
                with_tls.push(stream);
                assert!(with_tls.len() < 20, "{} counts no silent connections", entrance.name);
            }
        }
        entrance.assert_buyers_are_served().await;

        drop((silent, with_tls));
        let connects = async || entrance.send(STRANGERS[0], "", b"").await.is_ok();
        wait_until("closed connections free their places", connects).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_sessions_of_one_network_are_limited_and_its_polls_are_not() {
    let entrances = RegionEntrances::start(&[]).await;
    for entrance in &entrances.both {
        let (name, stranger) = (entrance.name, entrance.client(STRANGERS[0]));
        let poll = entrance.join(&stranger, "").await;
        let url = entrance.url("/concerts/demo/join");
        let form = || stranger.post(&url).header("sec-fetch-site", "same-origin");
        for _ in 0..49 {
            assert_eq!(status_of(form()).await, 307, "{name}");
        }
        let sessions = answered(stranger.post(entrance.url("/v1/session")), 1_000).await;
        // HAProxy's threads check and count in two steps.
        assert!((945..=955).contains(&sessions), "{name}: {sessions}");

        let refused = form().send().await.unwrap();
        assert_eq!(refused.status(), 429, "{name}");
        assert!(!refused.headers().contains_key("set-cookie"), "{name}");
        assert_eq!(status_of(poll).await, 200, "{name}");
        entrance.assert_buyers_are_served().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_flood_of_requests_is_refused_unless_its_network_is_exempt() {
    let keys = ["requests_per_10s = 20", "unlimited_networks = ['127.77.1.0/24']"];
    let entrances = RegionEntrances::start(&keys).await;
    for entrance in &entrances.both {
        let (name, url) = (entrance.name, entrance.url("/v1/concerts?key=hush"));
        assert_eq!(answered(entrance.client([127, 77, 1, 9]).get(&url), 100).await, 100, "{name}");
        let stranger = entrance.client(STRANGERS[0]);
        let served = answered(stranger.get(&url), 100).await;
        assert!((15..=25).contains(&served), "{name}: {served}");

        assert_rate_limited(stranger.get(&url).send().await.unwrap()).await;
        let page = stranger.get(entrance.url("/concerts/demo")).header("accept", "text/html");
        assert_busy_page(page.send().await.unwrap()).await;
        let report = h2load(entrance, 100).await;
        assert!(report.contains(" 20 2xx, 0 3xx, 80 4xx"), "{name}: {report}");
        entrance.assert_buyers_are_served().await;
    }

    // Refusals take a node's own processors, so it closes the connections of a flood that goes on.
    let [_, tls_port] = &entrances.both;
    let report = h2load(tls_port, 2_000).await;
    assert!(report.contains(" errored") && !report.contains(" 0 errored"), "{report}");
    let stranger = tls_port.client(STRANGERS[1]);
    let mut answers = 0;
    while let Ok(answer) = stranger.get(tls_port.url("/healthz")).send().await {
        answers += usize::from(answer.bytes().await.is_ok());
        assert!(answers < 2_000, "a flood over HTTP/1.1 is still answered");
    }
    assert!(answers > 200, "{answers}");

    let node = &entrances.test_region.nodes[0];
    let log = std::fs::read_to_string(node.log()).unwrap();
    let line = log.lines().find(|line| line.contains("http.client_refused")).unwrap();
    assert!(line.contains("127.66.0.1") && !log.contains("hush"), "{log}");
    let token = entrances.test_region.admin().unwrap().token;
    let metrics = call(node.admin, &token, "GET", "/metrics", &Value::Null).await.text();
    let line = metrics.lines().find(|line| line.contains(r#"limit="requests""#)).unwrap();
    assert!(line.starts_with("boxoffice_http_clients_refused_total") && !line.ends_with(" 0"));
}

async fn assert_rate_limited(refused: Response) {
    let headers = refused.headers();
    assert_eq!(refused.status(), 429, "{refused:?}");
    assert_eq!(headers["retry-after"], "10", "{refused:?}");
    assert_eq!(headers["content-type"], "application/problem+json", "{refused:?}");
    assert_eq!(headers["strict-transport-security"], "max-age=31536000", "{refused:?}");
    for (name, value) in &SECURITY_HEADERS {
        assert_eq!(headers.get(name), Some(value), "{refused:?}");
    }
    let problem: Value = refused.json().await.unwrap();
    assert!(problem["code"] == "rate_limited" && problem["retry_after_ms"] == 10_000, "{problem}");
}

async fn assert_busy_page(page: Response) {
    let headers = page.headers().clone();
    assert_eq!(page.status(), 429, "{page:?}");
    assert_eq!(headers["x-content-type-options"], "nosniff", "{page:?}");
    assert!(headers["content-security-policy"].to_str().unwrap().contains("style-src"), "{page:?}");
    let html = page.text().await.unwrap();
    assert!(html.contains("Too many people at once"), "{html}");
    assert!(headers.contains_key("refresh") || html.contains(r#"http-equiv="refresh""#), "{html}");
}

/// Sends requests over one connection with HTTP/2, and returns the report.
async fn h2load(entrance: &ShopEntrance, requests: u32) -> String {
    let mut h2load = Command::new("h2load");
    h2load.arg(format!("--requests={requests}")).arg(entrance.url("/v1/concerts"));
    let output = h2load.output().await.expect("h2load, of Debian's package nghttp2-client");
    let report = String::from_utf8_lossy(&output.stdout).into_owned();
    assert!(report.contains("Application protocol: h2"), "{}: {report}", entrance.name);
    report
}

#[tokio::test(flavor = "multi_thread")]
async fn large_bodies_the_operators_paths_and_plain_http_do_not_reach_the_shop() {
    let mut entrances = RegionEntrances::start(&[]).await;
    let acme_client = tokio::net::TcpListener::bind(entrances.acme_client).await.unwrap();
    let echo = axum::Router::new().fallback(async |uri: axum::http::Uri| uri.path().to_owned());
    tokio::spawn(async { axum::serve(acme_client, echo).await.unwrap() });

    for entrance in &entrances.both {
        let (name, client) = (entrance.name, entrance.client(STRANGERS[0]));
        let large = request("POST", "/v1/session", &[], &vec![b' '; 20_000]);
        let (mut stream, mut answer) =
            (entrance.send(STRANGERS[0], "", &large).await.unwrap(), Vec::new());
        let _ = stream.read_to_end(&mut answer).await;
        let answer = String::from_utf8_lossy(&answer);
        assert!(answer.starts_with("HTTP/1.1 413 ") && answer.contains("too_large"), "{answer}");
        // A provider's events may be larger; this one only lacks its signature.
        let webhook = client.post(entrance.url("/v1/webhooks/stripe")).body(vec![b' '; 200_000]);
        assert_eq!(status_of(webhook).await, 400, "{name}");

        for path in ["/metrics", "/v1/status", "/v1/ledger", "/v1/drain", "/v1/resume"] {
            assert_eq!(status_of(client.get(entrance.url(path))).await, 404, "{name}: {path}");
        }

        let plain = |path: &str| format!("http://{}{path}", entrance.plain);
        let moved = client.get(plain("/me?lang=en")).send().await.unwrap();
        assert_eq!(moved.status(), 301, "{name}");
        assert_eq!(moved.headers()["location"], entrance.url("/me?lang=en"), "{name}");
        for url in [plain(CHALLENGE), entrance.url(CHALLENGE)] {
            let answer = client.get(url).send().await.unwrap();
            assert_eq!(answer.text().await.unwrap(), CHALLENGE, "{name}");
        }
    }

    let [_, node] = &entrances.both;
    let outside = "/.well-known/acme-challenge/../../secret";
    assert_eq!(ask(node.plain, "GET", outside, &[], b"").await.status, 404);
    assert_challenges_pass_before_the_first_certificate(&mut entrances).await;
}

async fn assert_challenges_pass_before_the_first_certificate(entrances: &mut RegionEntrances) {
    let node = &mut entrances.test_region.nodes[0];
    let file = node.tls().unwrap().files.certificate_file.clone();
    let issued = file.with_extension("issued");
    node.kill();
    std::fs::rename(&file, &issued).unwrap();
    node.start_again(&[]).unwrap();
    entrances.test_region.wait_until_ready().await.unwrap();

    let [_, tls_port] = &entrances.both;
    let shakes_hands = async || tls_port.send(STRANGERS[0], "", b"").await.is_ok();
    assert!(!shakes_hands().await);
    assert_eq!(ask(tls_port.plain, "GET", CHALLENGE, &[], b"").await.text(), CHALLENGE);
    std::fs::rename(&issued, &file).unwrap();
    wait_until("the first certificate is served", shakes_hands).await;
}
