//! Tests of the end of sessions (sign-out here or in another region, revocation by an operator),
//! and of the cookies that carry them.

use harness::cluster::node_config::ALL_ROLES;
use harness::{StateWait, TestRegion, TestRegionSpec};
use region_api::RegionName;
use region_api::challenge::is_solution;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::net::SocketAddr;
use tests::buyer::{Buyer, session};
use tests::raw_http::{self, RawAnswer, assert_refused, call};
use uuid::Uuid;

use super::fixtures::*;
use super::identity::{ProviderKey, provider};

/// No reservation has this path. A node answers with `REFUSED` to an invalid session, and with
/// `ACCEPTED` to a valid one.
const PROBE: &str = "/v1/reservations/x";
const REFUSED: u16 = 401;
const ACCEPTED: u16 = 404;

async fn probe(address: SocketAddr, session: &str) -> u16 {
    call(address, session, "GET", PROBE, &Value::Null).await.status
}

/// Waits until a node refuses a session. Nodes read the stored revocations about once a second.
async fn until_refused(address: SocketAddr, session: &str) {
    let refuses = || async { Ok(probe(address, session).await == REFUSED) };
    StateWait::seconds(20).until(&format!("{address} refuses the session"), refuses).await.unwrap();
}

fn cookies(answer: &RawAnswer) -> Vec<&str> {
    answer
        .headers
        .iter()
        .filter(|(name, _)| name == "set-cookie")
        .map(|(_, value)| value.as_str())
        .collect()
}

/// Returns `name=value` of a cookie in an answer.
fn cookie<'a>(answer: &'a RawAnswer, name: &str) -> &'a str {
    let set = cookies(answer).into_iter().find(|cookie| cookie.starts_with(&format!("{name}=")));
    set.unwrap_or_else(|| panic!("no cookie {name}: {answer:?}")).split(';').next().unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_sign_out_ends_renewed_sessions_and_the_recovery_cookie_on_every_node() {
    let nodes = vec![ALL_ROLES.to_vec(), ALL_ROLES.to_vec()];
    let mut test_region =
        region_with_spec(TestRegionSpec { nodes, ..TestRegionSpec::default() }, 10, json!({}))
            .await;
    let (here, beside) = (test_region.nodes[0].public, test_region.nodes[1].public);
    let begun = raw_http::ask(here, "POST", "/v1/session", &[], b"{}").await;
    let first = begun.json()["session"].as_str().unwrap().to_owned();
    let renewed = call(beside, &first, "POST", "/v1/session", &json!({})).await.json();
    let (user, renewed) =
        (renewed["user_id"].clone(), renewed["session"].as_str().unwrap().to_owned());
    let somebody_else = session(here).await;

    let answer = call(here, &first, "DELETE", "/v1/session", &Value::Null).await;
    assert_eq!(answer.status, 204, "{}", answer.text());
    for name in ["boxoffice_session", "boxoffice_guest"] {
        assert!(
            cookies(&answer)
                .iter()
                .any(|set| set.starts_with(&format!("{name}=; ")) && set.contains("Max-Age=0"))
        );
    }
    for session in [&first, &renewed] {
        assert_refused(
            &call(here, session, "GET", PROBE, &Value::Null).await,
            401,
            "unauthenticated",
            "signed out",
        );
        assert_refused(
            &call(here, session, "POST", "/v1/session", &json!({})).await,
            401,
            "unauthenticated",
            "renewing",
        );
        until_refused(beside, session).await;
    }
    let headers =
        [("cookie", cookie(&begun, "boxoffice_guest")), ("sec-fetch-site", "same-origin")];
    for node in [here, beside] {
        let answer = raw_http::ask(node, "POST", "/v1/session", &headers, b"{}").await;
        assert_eq!(answer.status, 201, "{}", answer.text());
        assert_ne!(answer.json()["user_id"], user, "the browser gets a new guest");
        assert_eq!(probe(node, &somebody_else).await, ACCEPTED);
    }
    test_region.nodes[1].stop();
    test_region.nodes[1].start_again(&[]).unwrap();
    test_region.wait_until_ready().await.unwrap();
    assert_eq!(
        probe(beside, &renewed).await,
        REFUSED,
        "a restarted node has loaded the revocations once it is ready"
    );
    assert_eq!(probe(beside, &somebody_else).await, ACCEPTED);
    assert_healthy(&mut test_region).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_sign_out_ends_event_streams_that_are_open() {
    let test_region = region(10).await;
    let buyer = Buyer::new(&test_region).await;
    let url =
        format!("http://{}/v1/reservations/{}/events", test_region.public(), buyer.hold(1).await);
    let mut stream = test_region.http().get(url).bearer_auth(&buyer.token).send().await.unwrap();
    let first = stream.chunk().await.unwrap().expect("the stream sent no event");
    assert!(first.starts_with(b"event: reservation"), "{first:?}");
    buyer.call("DELETE", "/v1/session", &Value::Null).await;
    tokio::time::timeout(raw_http::PATIENCE, stream.text())
        .await
        .expect("the stream did not end")
        .unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn another_region_learns_of_a_sign_out_even_after_an_outage() {
    let peer = tests::proxy::free_address();
    let peers = vec![(RegionName::new("west").unwrap(), peer)];
    let mut east =
        TestRegion::start(TestRegionSpec { peers, ..TestRegionSpec::default() }).await.unwrap();
    let secrets_of = Some(east.secrets().folder.clone());
    let spec = TestRegionSpec {
        region: "west",
        peer: Some(peer),
        shared_secrets_folder: secrets_of,
        ..TestRegionSpec::default()
    };
    let mut west =
        TestRegion::start(TestRegionSpec { sandbox_url: Some(east.sandbox_url.clone()), ..spec })
            .await
            .unwrap();
    let west_at = west.public();
    let (signed_out, missed, kept) =
        (session(east.public()).await, session(east.public()).await, session(east.public()).await);
    assert_eq!(
        probe(west_at, &signed_out).await,
        ACCEPTED,
        "one region accepts the sessions of \
        another"
    );
    call(east.public(), &signed_out, "DELETE", "/v1/session", &Value::Null).await;
    until_refused(west_at, &signed_out).await;
    west.nodes[0].stop();
    call(east.public(), &missed, "DELETE", "/v1/session", &Value::Null).await;
    west.nodes[0].start_again(&[]).unwrap();
    west.wait_until_ready().await.unwrap();
    until_refused(west_at, &missed).await;
    assert_eq!(probe(west_at, &kept).await, ACCEPTED);
    let forged = json!({ "revocations": [session(west_at).await] });
    let as_east = east.certificate(&[]).unwrap().client().unwrap().build().unwrap();
    let answer = as_east.post(format!("https://{peer}/v1/revocations")).json(&forged).send().await;
    assert_eq!(answer.unwrap().status(), 400, "not signed as a revocation");
    assert_healthy(&mut east).await;
    assert_healthy(&mut west).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_operator_can_end_all_sessions_of_a_user_and_is_recorded_by_name() {
    let token = "a-token-that-only-ann-has";
    let digest = "019824ac988ff791b5c6a6681317a7eb9cc78b99272a53590c126649b16d0d08";
    let more = format!("\n[[admin.operators]]\nname = \"ann\"\ntoken_sha256 = \"{digest}\"\n");
    let mut test_region = region_with_spec(
        TestRegionSpec { extra_config: more, ..TestRegionSpec::default() },
        10,
        json!({}),
    )
    .await;
    let begun = raw_http::ask(test_region.public(), "POST", "/v1/session", &[], b"{}").await;
    let (session, other) =
        (begun.json()["session"].as_str().unwrap().to_owned(), session(test_region.public()).await);
    let revoke = json!({ "user_id": begun.json()["user_id"] });
    let path = "/v1/sessions/revoke";
    assert_refused(
        &call(test_region.public(), token, "POST", path, &revoke).await,
        404,
        "not_found",
        "the public port",
    );
    let answer = call(test_region.nodes[0].admin, token, "POST", path, &revoke).await;
    assert_eq!(answer.status, 200, "{}", answer.text());
    assert_eq!(probe(test_region.public(), &session).await, REFUSED);
    assert_eq!(probe(test_region.public(), &other).await, ACCEPTED);
    call(test_region.nodes[0].admin, token, "POST", "/v1/concerts/demo/close", &Value::Null).await;
    let sql = test_region.sql().await.unwrap();
    let acts = sql
        .query("SELECT operator, action FROM operator_action ORDER BY action_id", &[])
        .await
        .unwrap();
    let acts: Vec<(String, String)> = acts.iter().map(|act| (act.get(0), act.get(1))).collect();
    let expected = [("operator", "put concert"), ("ann", "revoke sessions"), ("ann", "close")];
    assert_eq!(acts, expected.map(|(who, act)| (who.to_owned(), act.to_owned())));
    assert_healthy(&mut test_region).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn behind_https_cookies_are_bound_to_this_host() {
    let mut test_region = region(10).await;
    let plain = raw_http::ask(test_region.public(), "POST", "/v1/session", &[], b"{}").await;
    let planted = cookie(&plain, "boxoffice_session").to_owned();
    assert!(!cookies(&plain).iter().any(|set| set.contains("Secure")), "{plain:?}");
    assert_eq!(plain.header("strict-transport-security"), None);

    test_region.nodes[0].stop();
    test_region.nodes[0]
        .start_again(&[("BOXOFFICE_NODE_PUBLIC__BASE_URL", "https://tickets.test")])
        .unwrap();
    test_region.wait_until_ready().await.unwrap();
    let begun = raw_http::ask(test_region.public(), "POST", "/v1/session", &[], b"{}").await;
    assert!(
        begun
            .header("strict-transport-security")
            .is_some_and(|value| value.starts_with("max-age=")),
        "{begun:?}"
    );
    for name in ["__Host-boxoffice_session", "__Host-boxoffice_guest"] {
        cookie(&begun, name);
    }
    for set in cookies(&begun) {
        assert!(
            set.contains("; Path=/;") && set.ends_with("; Secure") && !set.contains("Domain"),
            "{set}"
        );
    }
    let ask = async |cookie: &str| {
        raw_http::ask(test_region.public(), "GET", PROBE, &[("cookie", cookie)], b"").await.status
    };
    assert_eq!(ask(cookie(&begun, "__Host-boxoffice_session")).await, ACCEPTED);
    assert_eq!(ask(&planted).await, REFUSED, "a neighbouring host can set a cookie of this name");
    let description =
        raw_http::ask(test_region.public(), "GET", "/openapi.json", &[], b"").await.json();
    assert_eq!(
        description["components"]["securitySchemes"]["cookie"]["name"],
        "__Host-boxoffice_session"
    );
    assert_healthy(&mut test_region).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn session_cookies_work_for_own_pages_only_and_restore_a_guest() {
    let mut test_region = region(10).await;
    let node = test_region.public();
    let begun = raw_http::ask(node, "POST", "/v1/session", &[], b"{}").await;
    assert_eq!(cookies(&begun).len(), 2, "{begun:?}");
    for set in cookies(&begun) {
        assert!(set.contains("; HttpOnly; SameSite=Lax") && !set.contains("Secure"), "{set}");
    }
    let session = cookie(&begun, "boxoffice_session");
    let join = async |name: &str, value: &str| {
        let body = json!({ "request_id": Uuid::new_v4(), "quantity": 1, "tiers": ["A"] });
        let headers = [("cookie", session), (name, value)];
        let path = "/v1/concerts/demo/reservations";
        raw_http::ask(node, "POST", path, &headers, body.to_string().as_bytes()).await
    };
    for (name, value) in
        [("sec-fetch-site", "cross-site"), ("origin", "https://evil.example"), ("x-nothing", "1")]
    {
        assert_refused(&join(name, value).await, 403, "forbidden", name);
    }
    let own = join("origin", &format!("http://{node}")).await;
    assert_eq!(own.status, 202, "{}", own.text());
    // Without the session cookie, the recovery cookie restores the same guest.
    let headers =
        [("cookie", cookie(&begun, "boxoffice_guest")), ("sec-fetch-site", "same-origin")];
    let again = raw_http::ask(node, "POST", "/v1/session", &headers, b"{}").await;
    assert_eq!((again.status, &again.json()["user_id"]), (201, &begun.json()["user_id"]));
    assert_healthy(&mut test_region).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_solved_challenge_can_be_used_once() {
    let mut test_region = region(10).await;
    let node = test_region.public();
    let rules = json!({ "challenge": true });
    test_region.create_concert("hard", definition(10, rules)).await.unwrap();
    let challenge = raw_http::ask(node, "GET", "/v1/challenge", &[], b"").await.json();
    let nonce = challenge["nonce"].as_str().unwrap();
    let bits = u8::try_from(challenge["difficulty_bits"].as_u64().unwrap()).unwrap();
    let mut numbers = (0_u64..).map(|number| number.to_string());
    let solution = numbers.find(|text| is_solution(nonce, text, bits)).unwrap();
    let solve = async |nonce: &str, solution: &str| {
        let body = json!({ "challenge": { "nonce": nonce, "solution": solution } }).to_string();
        raw_http::ask(node, "POST", "/v1/session", &[], body.as_bytes()).await
    };
    for (nonce, solution) in [(nonce, "wrong"), ("AAAA", solution.as_str()), ("", "")] {
        assert_refused(&solve(nonce, solution).await, 400, "invalid_request", solution);
    }
    let solved = solve(nonce, &solution).await;
    assert_eq!(solved.status, 201, "{}", solved.text());
    assert_refused(&solve(nonce, &solution).await, 400, "invalid_request", "a second use");
    let token = solved.json()["session"].as_str().unwrap().to_owned();
    let joined = Buyer { address: node, token }.ask_for("hard", "A", Uuid::new_v4(), 1).await;
    assert_eq!(joined.status, 202, "{}", joined.text());
    assert_healthy(&mut test_region).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_user_who_signs_in_again_still_has_the_tickets_bought_as_a_guest() {
    let (identities, extra_config) = provider().await;
    let key = ProviderKey::new("key");
    *identities.keys.lock() = vec![key.public()];
    let spec = TestRegionSpec { extra_config, ..TestRegionSpec::default() };
    let test_region = region_with_spec(spec, 10, json!({})).await;
    let address = test_region.public();
    let mut jar = BTreeMap::<String, String>::new();
    let mut browser = async |method: &str, path: &str, body: &str| {
        let sent = jar.values().cloned().collect::<Vec<_>>().join("; ");
        let headers = [("cookie", sent.as_str()), ("sec-fetch-site", "same-origin")];
        let answer = raw_http::ask(address, method, path, &headers, body.as_bytes()).await;
        assert!(answer.status < 300, "{method} {path}: {}", answer.text());
        for set in cookies(&answer) {
            let name = set.split('=').next().unwrap();
            jar.insert(name.to_owned(), cookie(&answer, name).to_owned());
        }
        answer
    };
    let guest = browser("POST", "/v1/session", "").await.json();
    let token = guest["session"].as_str().unwrap().to_owned();
    Buyer { address, token }.buy(&test_region, 2).await;
    for (user, tickets) in [("ann", 2), ("bea", 0), ("ann", 2)] {
        let sign_in = json!({ "id_token": key.token(json!({ "sub": user })) });
        browser("POST", "/v1/session", &sign_in.to_string()).await;
        let mine = browser("GET", "/v1/me", "").await.json();
        assert_eq!(mine["tickets"].as_array().unwrap().len(), tickets, "{user}: {mine}");
        browser("DELETE", "/v1/session", "").await;
        browser("POST", "/v1/session", "").await;
        assert_eq!(browser("GET", "/v1/me", "").await.json()["tickets"], json!([]), "a new guest");
    }
    let (admin, revoke) = (test_region.nodes[0].admin, json!({ "user_id": guest["user_id"] }));
    let operator = &test_region.cluster_file().regions[0].operator_token_file;
    let operator = harness::cluster::read_secret(operator).unwrap();
    assert_eq!(call(admin, &operator, "POST", "/v1/sessions/revoke", &revoke).await.status, 200);
    let sign_in = json!({ "id_token": key.token(json!({ "sub": "ann" })) });
    browser("POST", "/v1/session", &sign_in.to_string()).await;
    assert_eq!(browser("GET", "/v1/me", "").await.json()["tickets"], json!([]), "a revoked guest");
}
