//! Buyers behind Debian's nginx with the rules of `docs/operations/cache.md`, and the script that
//! reads the progress document.

use serde_json::Value;
use std::net::SocketAddr;
use tests::buyer::{Buyer, fill_queue};
use tests::proxy::TestProxy;
use tests::raw_http::{RawAnswer, ask, assert_refused};
use tests::wait_until;

use super::fixtures::{assert_healthy, operate, region};

const POSTER: &[u8] = include_bytes!("../../../ops/starter/src/concert/demo_posters/demo.png");

/// Asks until the cache answers by itself.
async fn cached(cache: SocketAddr, path: &str, headers: &[(&str, &str)]) -> RawAnswer {
    let mut hit = None;
    wait_until("the cache has the answer", async || {
        let answer = ask(cache, "GET", path, headers, b"").await;
        assert_eq!((answer.status, answer.header("set-cookie")), (200, None), "{path}");
        hit = Some(answer).filter(|it| it.header("cache-status") == Some("nginx; detail=HIT"));
        hit.is_some()
    })
    .await;
    hit.unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_cache_gives_nobody_the_answer_or_the_language_of_another_buyer() {
    // With CORS, an answer has two `Vary` headers.
    let origins = ("BOXOFFICE_NODE_PUBLIC__ALLOWED_ORIGINS", r#"["https://fans.example"]"#);
    let mut test_region = region(10).await;
    test_region.nodes[0].stop();
    test_region.nodes[0].start_again(&[origins]).unwrap();
    test_region.wait_until_ready().await.unwrap();
    let proxy = TestProxy::cache(test_region.public()).await;
    let cache = proxy.address;

    for (path, asked, shown) in [
        ("/concerts/demo", "zh-CN", "zh-Hans"),
        ("/concerts/demo", "en", "en"),
        ("/concerts/demo?lang=en", "zh-CN", "en"),
        ("/concerts/demo?lang=zh-Hans", "en", "zh-Hans"),
        ("/concerts/demo?lang=xx", "zh-CN", "zh-Hans"),
        ("/concerts/demo?lang=xx", "en", "en"),
        ("/", "zh-CN", "zh-Hans"),
        ("/", "en", "en"),
    ] {
        let page = cached(cache, path, &[("accept-language", asked)]).await.text();
        assert!(page.contains(&format!("<html lang=\"{shown}\"")), "{path} in {asked}: {page}");
    }

    let token = format!("Bearer {}", test_region.admin().unwrap().token);
    let (admin, headers) = (test_region.nodes[0].admin, [("authorization", token.as_str())]);
    let stored = ask(admin, "POST", "/v1/pictures", &headers, POSTER).await.json();
    let poster = format!("/pictures/{}-small.jpg", stored["picture"].as_str().unwrap());
    assert_eq!(cached(cache, &poster, &[]).await.header("content-type"), Some("image/jpeg"));

    let (owner, other) = (Buyer::at(cache).await, Buyer::at(cache).await);
    assert_ne!(owner.token, other.token);
    let held = owner.hold(1).await;
    for path in [format!("/r/{held}"), format!("/v1/reservations/{held}"), "/v1/me".to_owned()] {
        let own = owner.call("GET", &path, &Value::Null).await;
        assert!(own.status == 200 && own.text().contains(&held), "{path}: {own:?}");
        // Also a cache without the rules for paths would not store it.
        assert_eq!(own.header("cache-control"), Some("private, no-store"), "{path}");
        let foreign = other.call("GET", &path, &Value::Null).await;
        assert!(foreign.status == 403 || !foreign.text().contains(&held), "{path}: {foreign:?}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_cached_progress_shows_the_place_a_small_order_that_passes_and_the_end_of_the_sale() {
    let mut test_region = region(3).await;
    let proxy = TestProxy::cache(test_region.public()).await;
    let cache = proxy.address;
    operate(&test_region, "/v1/concerts/demo/pause").await;
    fill_queue(test_region.public(), "demo", "A").await;
    let (large, small) = (Buyer::at(cache).await, Buyer::at(cache).await);
    let (passed, passing) = (large.join(2).await, small.join(1).await);

    wait_until("the node has counted the queue", async || {
        small.call("GET", &format!("/r/{passing}"), &Value::Null).await.text().contains("data-url")
    })
    .await;
    let link = small.poll(&passing).await.json()["progress"].take();
    let url = link["url"].as_str().unwrap();
    let read = async || cached(cache, url, &[]).await.json();
    let is_reached = |progress: &Value| {
        progress["tiers"][0]["last_served_arrival_ms"].as_u64() >= link["arrival_ms"].as_u64()
    };
    // A crowd that joins between two readings of the queue has only a few points.
    let has_all =
        |points: &Value| points.as_array().unwrap().last().is_some_and(|it| it[1] == 2_152);
    wait_until("the document has all buyers", async || has_all(&read().await["ahead"])).await;
    let paused = read().await;
    assert!(paused["epoch"] == link["epoch"] && !is_reached(&paused), "{paused} {link}");

    // The first buyer takes two of the three tickets, and only the last wants a single one.
    operate(&test_region, "/v1/concerts/demo/resume").await;
    wait_until("the document shows the hold", async || is_reached(&read().await)).await;
    small.until(&passing, &["held"]).await;
    assert_eq!(large.poll(&passed).await.json()["status"], "queued");
    let open = read().await;
    assert_ne!(open["epoch"], paused["epoch"]);
    let front = &open["tiers"][0]["fronts"][0];
    assert!(front[0] == 2 && front[1].as_u64() < link["arrival_ms"].as_u64(), "{open}");

    operate(&test_region, "/v1/concerts/demo/close").await;
    wait_until("the epoch changes", async || read().await["epoch"] != open["epoch"]).await;
    assert!(large.poll(&passed).await.json()["progress"].is_null());
    assert_eq!(large.until(&passed, &["rejected"]).await["reason"], "sale_closed");

    for unknown in [format!("{url}-2"), "/v1/queues/nowhere/demo".to_owned()] {
        assert_refused(&ask(cache, "GET", &unknown, &[], b"").await, 404, "not_found", &unknown);
    }
    assert_healthy(&mut test_region).await;
}

#[test]
fn the_script_loads_the_page_whenever_the_progress_concerns_its_buyer() {
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/region/queue_watch.mjs");
    let output = std::process::Command::new("/usr/bin/node").arg(script).output().unwrap();
    let said = [output.stdout, output.stderr].concat();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&said));
}
