//! Codes for a presale and for hidden tiers, in two regions that forward joins to each other.

use harness::TestRegion;
use region_api::Timestamp;
use serde_json::{Value, json};
use tests::buyer::{Buyer, reservation};
use tests::gates::gate_definition;
use tests::raw_http::{RawAnswer, ask, assert_refused, bearer, call};
use tests::{wait_until, watch_until};
use uuid::Uuid;

use super::fixtures::*;
use super::forwarding::east_and_west_with;

const FANS: &str = "Fanclub-31";
const PRESS: &str = "Pressebox7";
const MEMBERS: &str = "Mitglied99";
const FORM: [(&str, &str); 2] = [("accept", "text/html"), ("sec-fetch-site", "same-origin")];

/// A presale with one public ticket, a discount, and two hidden tiers, of which a code opens one.
fn presale() -> Value {
    let price = |amount: u32| json!({ "amount": amount, "currency": "EUR" });
    let discount = json!([{ "name": "member", "amount": 4000, "needs_code": true }]);
    json!({
        "public_opens_at": "2047-01-22T09:00:00Z",
        "tiers": [
            { "tier": "crew", "title": "Backstage", "price": price(100), "total": 5,
              "hidden": true },
            { "tier": "A", "price": price(5000), "total": 1, "prices": discount },
            { "tier": "balcony", "title": "Balcony", "price": price(100), "total": 2,
              "hidden": true },
        ],
        "codes": [
            { "code": FANS, "presale": true },
            { "code": PRESS, "tiers": ["balcony"] },
            { "code": MEMBERS, "prices": ["member"] },
        ],
    })
}

async fn join(buyer: &Buyer, concert: &str, tiers: &[&str], code: Option<&str>) -> RawAnswer {
    let body = json!({ "request_id": Uuid::new_v4(), "quantity": 1, "tiers": tiers, "code": code });
    buyer.call("POST", &format!("/v1/concerts/{concert}/reservations"), &body).await
}

async fn get(region: &TestRegion, path: &str) -> String {
    let answer = ask(region.public(), "GET", path, &[], b"").await;
    assert_eq!(answer.status, 200, "{path}: {}", answer.text());
    answer.text()
}

#[track_caller]
fn assert_lacks(text: &str, words: &[&str]) {
    for word in words {
        assert!(!text.to_lowercase().contains(&word.to_lowercase()), "{word} in {text}");
    }
}

async fn check_what_is_shown(region: &TestRegion, buyer: &Buyer) {
    for path in ["/", "/concerts/demo", "/v1/concerts", "/v1/concerts/demo"] {
        let text = get(region, path).await;
        assert_lacks(&text, &[FANS, PRESS, MEMBERS, "balcony", "crew", "member", "€1.00"]);
    }
    assert!(get(region, "/").await.contains("Presale with a code"));

    let try_code = async |code: &str| {
        buyer.call("POST", "/v1/concerts/demo/code", &json!({ "code": code })).await
    };
    let opened = try_code("presse box 7").await;
    assert_eq!(opened.header("cache-control"), Some("private, no-store"));
    assert_eq!(opened.json()["concert"]["tiers"][1]["tier"], "balcony");
    assert_lacks(&opened.text(), &[PRESS, "crew", "member"]);
    let discount = try_code(MEMBERS).await.json();
    assert_eq!(discount["concert"]["tiers"][0]["prices"][0]["name"], "member");
    assert_eq!(try_code(FANS).await.json()["presale"], true);
    assert_refused(&try_code("guess").await, 403, "code_required", "a wrong code");
    assert_refused(&try_code(&"x".repeat(65)).await, 400, "invalid_request", "a long code");

    let (node, token) = (region.nodes[0].admin, region.admin().unwrap().token);
    let details = call(node, &token, "GET", "/v1/concerts/demo/details", &Value::Null).await;
    assert_eq!(details.json()["tiers"].as_array().unwrap().len(), 3);
}

async fn check_refused_joins(buyer: &Buyer) {
    for (tiers, code) in [
        (&["A"][..], None),
        (&["A"], Some("guess")),
        (&["A"], Some(MEMBERS)),
        (&["A"], Some(PRESS)),
        (&["balcony", "A"], Some(PRESS)),
        (&["balcony"], None),
        (&["A", "balcony"], Some(FANS)),
        (&["crew"], Some(PRESS)),
    ] {
        let answer = join(buyer, "demo", tiers, code).await;
        assert_refused(&answer, 403, "code_required", &format!("{tiers:?} with {code:?}"));
        assert_lacks(&answer.text(), &[FANS, PRESS, MEMBERS, "guess"]);
    }
}

/// The guesses come from one client behind a proxy, and the home region counts them.
async fn check_limit_of_guesses(abroad: &Buyer) {
    let guess = async |client: &str, code: &str| {
        let body =
            json!({ "request_id": Uuid::new_v4(), "quantity": 1, "tiers": ["crew"], "code": code });
        let token = bearer(&abroad.token);
        let headers = [
            ("authorization", token.as_str()),
            ("content-type", "application/json"),
            ("x-forwarded-for", client),
        ];
        let path = "/v1/concerts/demo/reservations";
        ask(abroad.address, "POST", path, &headers, body.to_string().as_bytes()).await
    };
    // The limit allows another guess every few seconds, which may fall between these two.
    watch_until("a right and a wrong code get the same refusal", async || {
        for _ in 0..10 {
            guess("192.0.2.1", "wrong").await;
        }
        let (wrong, right) = (guess("192.0.2.1", "wrong").await, guess("192.0.2.1", FANS).await);
        wrong.status == 429 && wrong.text() == right.text()
    })
    .await;
    assert_refused(&guess("192.0.2.2", "wrong").await, 403, "code_required", "another network");
}

/// A buyer who waits for the last public ticket asks for other ones, and lacks their code.
async fn check_place_is_kept(east: &TestRegion) {
    let buyer = Buyer::new(east).await;
    let id = reservation(&join(&buyer, "demo", &["A"], Some(FANS)).await);
    let token = bearer(&buyer.token);
    let headers = [FORM[0], FORM[1], ("authorization", token.as_str())];
    let page = ask(east.public(), "GET", &format!("/r/{id}"), &headers, b"").await;
    assert_eq!(page.status, 200);
    assert_lacks(&page.text(), &["balcony", "backstage"]);

    let send = async |form: &str| {
        ask(east.public(), "POST", "/concerts/demo/join", &headers, form.as_bytes()).await
    };
    let refused = send(&format!("first=balcony&quantity=1&instead_of={id}")).await;
    assert!(refused.status == 422 && refused.text().contains(&id), "{}", refused.text());
    assert_eq!(refused.header("cache-control"), Some("private, no-store"));
    let again = send("first=A&quantity=1").await;
    assert_eq!(again.header("location"), Some(format!("/r/{id}").as_str()));
    assert_eq!(buyer.cancel(&id).await.json()["status"], "cancelled");
}

async fn check_draw_and_gate(east: &TestRegion) {
    let [now, tomorrow] = [0, 86_400_000].map(|later_ms| Timestamp::from_ms(now_ms() + later_ms));
    let mut gala = presale();
    gala["draw"] = json!({ "entry_opens_at": now, "draw_at": tomorrow.plus_ms(60_000) });
    gala["sale_opens_at"] = json!(tomorrow);
    let mut gate = gate_definition(5, 6_000);
    gate["public_opens_at"] = gala["public_opens_at"].clone();
    gate["codes"] = json!([{ "code": FANS, "presale": true }]);
    for (name, definition) in [("gala", gala), ("gate", gate)] {
        east.create_concert(name, definition).await.unwrap();
        assert!(get(east, &format!("/concerts/{name}")).await.contains("name=\"code\""));
        let buyer = Buyer::new(east).await;
        assert_refused(&join(&buyer, name, &["A"], None).await, 403, "code_required", name);
        assert_eq!(join(&buyer, name, &["A"], Some(FANS)).await.status, 202, "{name}");
    }
    for path in ["/v1/draws/gala", "/draws/gala"] {
        assert_lacks(&get(east, path).await, &[FANS, PRESS, MEMBERS]);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_code_opens_the_presale_or_its_tier_and_no_answer_reveals_it() {
    let (mut east, west) = east_and_west_with("", presale()).await;
    let fan = Buyer { address: west.public(), ..Buyer::new(&east).await };
    check_what_is_shown(&west, &fan).await;
    check_refused_joins(&fan).await;
    check_limit_of_guesses(&fan).await;

    let joined = join(&fan, "demo", &["A"], Some(" fanclub31")).await;
    assert_eq!((joined.status, joined.header("x-boxoffice-home")), (202, Some("east")));
    let id = reservation(&joined);
    fan.until(&id, &["held"]).await;
    let again = join(&fan, "demo", &["A"], None).await;
    assert_eq!((again.status, reservation(&again)), (200, id.clone()), "a place needs no code");
    check_place_is_kept(&east).await;
    check_draw_and_gate(&east).await;
    fan.confirm(&west, &fan.payment(&id).await).await;
    fan.until(&id, &["sold"]).await;

    let mut public_sale = definition(1, presale());
    public_sale["public_opens_at"] = json!("2021-01-01T00:00:00Z");
    east.create_concert("demo", public_sale).await.unwrap();
    wait_until("the page says sold out", async || {
        get(&east, "/concerts/demo").await.contains("no tickets are left")
    })
    .await;
    let late = Buyer::new(&east).await;
    assert_refused(&join(&late, "demo", &["A"], None).await, 409, "sold_out", "the public tier");
    let refused = join(&late, "demo", &["balcony"], None).await;
    assert_refused(&refused, 403, "code_required", "a hidden tier after the presale");
    let id = reservation(&join(&late, "demo", &["balcony"], Some(PRESS)).await);
    assert_eq!(late.until(&id, &["held"]).await["tier"], "balcony");
    let page = late.call("GET", &format!("/r/{id}"), &Value::Null).await.text();
    assert!(page.contains("Balcony") && !page.contains("Backstage"), "{page}");

    for region in [&east, &west] {
        let log = std::fs::read_to_string(region.nodes[0].log()).unwrap();
        assert_lacks(&log, &["fanclub", PRESS, MEMBERS]);
    }
    assert_healthy(&mut east).await;
}
