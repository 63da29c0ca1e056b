//! A gate in front of a small shop: on phones, and across two regions without a browser.

use axum::http::Uri;
use axum::response::{Html, IntoResponse as _, Redirect};
use harness::{TestRegion, TestRegionSpec};
use region_api::gate_pass::{GateKey, pass_in};
use region_api::{RegionName, Timestamp};
use serde_json::json;
use std::net::Ipv4Addr;
use tests::proxy::free_address;
use tests::wait_until;
use tokio::net::TcpListener;
use url::form_urlencoded::byte_serialize;

use super::cookie_client::CookieClient;
use super::web_phone::WebPhone;

const SHOP: &str = "https://shop.example/start";

/// Opens the gate `sale` for one visitor at a time.
async fn open_gate(region: &TestRegion, shop_url: &str) {
    let price = json!({ "amount": 0, "currency": "EUR" });
    let definition = json!({
        "title": "Harbour Festival",
        "hold_ms": 600_000,
        "gate": { "shop_url": shop_url, "admit_per_min": 6_000 },
        "tiers": [{ "tier": "visit", "title": "Visit", "price": price, "total": 1 }],
    });
    region.create_concert("sale", definition).await.unwrap();
}

async fn end_visit_in(region: &TestRegion, seconds: i32) {
    let end = "UPDATE reservation SET hold_expires_at = now() + $1::integer * interval '1 s'
               WHERE state = 'held'";
    assert_eq!(region.sql().await.unwrap().execute(end, &[&seconds]).await.unwrap(), 1);
}

fn encode(text: &str) -> String {
    byte_serialize(text.as_bytes()).collect()
}

/// Starts a shop that shows the path of a request with a valid pass, and sends all others to the
/// gate. At `/broken` it refuses every pass.
async fn start_shop(region: &TestRegion) -> String {
    let (key, gate) = (GateKey::new(&region.gate_secret().unwrap()), region.public());
    let answer = async move |uri: Uri| {
        let now = Timestamp::from_ms(store::clock::now_ms());
        let pass = uri.query().unwrap_or_default().split('&').find_map(pass_in);
        if pass.is_some_and(|it| key.verify(it, "sale", now).is_some()) && uri.path() != "/broken" {
            return Html(format!("<h1>Shop {}</h1>", uri.path())).into_response();
        }
        let target = encode(&uri.to_string());
        Redirect::to(&format!("http://{gate}/?e=sale&t={target}")).into_response()
    };
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.unwrap();
    let address = format!("http://{}", listener.local_addr().unwrap());
    tokio::spawn(axum::serve(listener, axum::Router::new().fallback(answer)).into_future());
    address
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn visitors_reach_the_page_that_they_wanted_one_after_the_other() {
    let region = TestRegion::start(TestRegionSpec::default()).await.unwrap();
    let shop = start_shop(&region).await;
    open_gate(&region, &shop).await;
    let (mut plain, mut phone) = tokio::join!(
        WebPhone::start("gate-plain", "zh-CN", false),
        WebPhone::start("gate", "en", true)
    );

    plain.open(&format!("{shop}/first")).await;
    plain.tap("button", "开始排队").await;
    plain.wait_for_heading("Shop /first").await;
    phone.open(&format!("{shop}/second#/event/12")).await;
    wait_until("the fragment is reported", async || phone.address().await.fragment().is_none())
        .await;
    phone.inspect("open").await;
    phone.tap("button", "Join the queue").await;
    phone.wait_for_heading("You are next").await;
    phone.inspect("queued").await;

    plain.open(&format!("{shop}/broken")).await;
    plain.wait_for_heading("商店未让您进入").await;
    plain.tap("a", "我的访问").await;
    plain.tap("a", "Harbour Festival").await;
    plain.wait_for_heading("您的访问最迟于").await;
    plain.inspect("running").await;
    end_visit_in(&region, -1).await;
    phone.wait_for_heading("Shop /second").await;
    assert_eq!(phone.address().await.fragment(), Some("/event/12"));

    wait_until("the visitor can queue again", async || {
        plain.reload().await;
        plain.text().await.contains("如需再次进入商店")
    })
    .await;
    plain.inspect("ended").await;
}

/// Starts two regions that are peers, each with the gate.
async fn east_and_west() -> (TestRegion, TestRegion) {
    let (east_at, west_at) = (free_address(), free_address());
    let spec = |region, own, other, at| TestRegionSpec {
        region,
        peer: Some(own),
        peers: vec![(RegionName::new(other).unwrap(), at)],
        ..TestRegionSpec::default()
    };
    let east = TestRegion::start(spec("east", east_at, "west", west_at)).await.unwrap();
    let west = TestRegionSpec {
        shared_secrets_folder: Some(east.secrets().folder.clone()),
        sandbox_url: Some(east.sandbox_url.clone()),
        ..spec("west", west_at, "east", east_at)
    };
    let west = TestRegion::start(west).await.unwrap();
    tokio::join!(open_gate(&east, SHOP), open_gate(&west, SHOP));
    (east, west)
}

/// Follows the redirects within this site. Returns the last address, without a pass.
async fn follow(client: &mut CookieClient, link: &str) -> String {
    let mut link = link.to_owned();
    while link.starts_with('/') {
        match client.get(&link).await {
            answer if answer.status == 303 => link = answer.location,
            _ => break,
        }
    }
    link.split("e_sale~q_").next().unwrap().to_owned()
}

/// Sends a visitor with a running visit to the gate with each target, as for the first time.
async fn check_targets(client: &CookieClient, visit: &str) {
    let start = format!("{SHOP}?queueittoken=");
    let huge = format!("/{}", "a".repeat(3_000));
    let foreign = [
        "https://other.example/",
        "https://shop.example.other.example/",
        "https://shop.example:444/",
        "http://shop.example/",
        "//other.example",
        "/\\other.example",
        "\\\\other.example",
        "/\t/other.example",
        "javascript:alert(1)",
        "blob:https://shop.example/a",
        "https://shop.example@other.example/",
        "https://ann:secret@shop.example/",
        &huge,
    ];
    let own = [
        ("/a?b=c%20d&queueittoken=old", "https://shop.example/a?b=c%20d&queueittoken="),
        ("https://shop.example//b.example", "https://shop.example//b.example?queueittoken="),
        ("/a\r\nset-cookie: b", "https://shop.example/aset-cookie:%20b?queueittoken="),
    ];
    for (target, expected) in foreign.into_iter().map(|it| (it, start.as_str())).chain(own) {
        let arrival = format!("/?c=seller&e=sale&t={}", encode(target));
        assert_eq!(follow(&mut client.clone(), &arrival).await, expected, "{target:?}");
        let cancel = format!("/cancel/seller/sale/?r={}", encode(target));
        let without_pass = expected.trim_end_matches("queueittoken=").trim_end_matches(['?', '&']);
        assert_eq!(follow(&mut client.clone(), &cancel).await, without_pass, "{target:?}");
        let mut forged = client.clone();
        let cookie = format!("gate=sale&target={}", encode(target));
        forged.cookies.insert("boxoffice_gate".into(), cookie);
        assert_eq!(follow(&mut forged, &format!("{visit}/shop")).await, expected, "{target:?}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_region_leads_a_visitor_only_into_the_shop_and_never_in_a_circle() {
    let (east, west) = east_and_west().await;
    let mut client = CookieClient::new(east.public());
    client.get("/?e=newsletter").await.assert_shows(200, "Waiting room");
    assert_eq!(client.get("/error/hash/?e=other").await.status, 404);
    for arrival in ["/error/hash/?e=sale&t=/a", "/?e=SALE&t=/wanted", "/?e=sale"] {
        assert_eq!(follow(&mut client, arrival).await, "/concerts/sale");
    }
    let (cancel, thanks) = ("/cancel/seller/sale/?r=/thanks", "https://shop.example/thanks");
    assert_eq!(follow(&mut client, cancel).await, thanks);
    assert_eq!(follow(&mut client, "/cancel/seller/sale/visit-id").await, SHOP);
    let picture = client.http.get(format!("http://{}/?e=sale&t=/logo.png", client.node));
    client.send(picture.header("sec-fetch-dest", "image")).await;
    let prefetch = client.http.get(format!("http://{}/?e=sale&t=/next", client.node));
    assert_eq!(client.send(prefetch.header("sec-purpose", "prefetch")).await.status, 403);
    let long = "a".repeat(3_000);
    for (path, fragment, status) in [("/concerts/sale", long.as_str(), 400), ("/r/x", "a", 404)] {
        let form = [("path", path), ("fragment", fragment)];
        assert_eq!(client.post("/gate-fragment", &form).await.status, status, "{path}");
    }
    let visit = client.post("/concerts/sale/join", &[]).await.location;
    CookieClient::new(client.node).get(&visit).await.assert_shows(401, "Your place is safe");

    client.node = west.public();
    let shows = async |client: &CookieClient, text: &str| {
        wait_until(text, async || client.clone().get(&visit).await.text.contains(text)).await;
    };
    shows(&client, "It is your turn").await;
    let again = client.http.post(format!("http://{}/concerts/sale/join", client.node));
    let again = again.header("sec-fetch-site", "same-origin");
    let answer = client.send(again.header("prefer", "return=representation")).await;
    assert_eq!((answer.status, &answer.location), (200, &visit), "the page from the home region");
    let forward = format!("{visit}/shop?by=page");
    assert_eq!(follow(&mut client, &forward).await, "https://shop.example/wanted?queueittoken=");
    assert_eq!(follow(&mut client, &forward).await, format!("{visit}?visit=running"));
    check_targets(&client, &visit).await;
    let contact = [("email", "ann@example.org")];
    assert_eq!(client.post(&format!("{visit}/contact"), &contact).await.status, 409);

    let refused = format!("{visit}?visit=refused");
    assert_eq!(follow(&mut client, "/error/hash/?e=sale&t=/a").await, refused);
    let mut late = client.clone();
    assert_eq!(follow(&mut client, "/?e=sale&t=/a").await, "https://shop.example/a?queueittoken=");
    assert_eq!(follow(&mut client, cancel).await, thanks);
    assert_eq!(follow(&mut client, "/?e=sale").await, refused);

    end_visit_in(&east, 119).await;
    shows(&late, "Your visit is almost over").await;
    assert_eq!(follow(&mut late, cancel).await, thanks);
    assert_eq!(follow(&mut late, "/?e=sale&t=/pay").await, format!("{visit}?visit=running"));
    assert_eq!(follow(&mut late, &format!("{visit}/shop")).await, "https://shop.example/pay");
    end_visit_in(&east, -1).await;
    shows(&late, "Join the queue again").await;
    assert_eq!(follow(&mut late, cancel).await, thanks);
    assert_ne!(late.post("/concerts/sale/join", &[]).await.location, visit);
}
