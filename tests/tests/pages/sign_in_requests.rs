//! Sign-in, challenge and identity document on the pages, without a browser.

use harness::{TestRegion, TestRegionSpec};
use region_api::challenge::is_solution;
use region_api::wire::diagnosis::NodeDiagnosis;
use region_api::{KeyRing, RegionName, Session, Timestamp, UserId};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::time::Duration;
use tests::buyer::Buyer;
use tests::proxy::free_address;
use tests::raw_http;
use url::{Position, Url};

use super::cookie_client::{CookieClient, PageAnswer};
use super::identity_provider::OidcProvider;
use super::shop::concert_definition;

const SESSION: &str = "boxoffice_session";
const JOIN: &str = "/concerts/demo/join";
const CHOICES: [(&str, &str); 2] = [("first", "front"), ("quantity", "1")];
/// The example of docs/api/buyers.md: `demo|ZOEONEIL|AB123456`.
const ZOE: &str = "b457fcb7f38a79726b06510c80e8cc8857effd8f0e3d29a6a89b4c5a54dd3696";

async fn announce(region: &TestRegion, name: &str, more: Value) {
    region.create_concert(name, concert_definition("The Night Ferries", more)).await.unwrap();
}

/// Follows a sign-in link, and returns the address of the provider's page.
async fn begin(client: &mut CookieClient, link: &str) -> Url {
    client.get(link).await.location.parse().unwrap()
}

/// Signs in on the provider's page, and returns the link to which the provider redirects.
async fn authorize(client: &CookieClient, page: &Url, user: &str) -> String {
    let answer = client.http.post(page.clone()).form(&[("sub", user)]).send().await.unwrap();
    let back: Url = answer.headers()["location"].to_str().unwrap().parse().unwrap();
    back[Position::BeforePath..].to_owned()
}

async fn sign_in(client: &mut CookieClient, link: &str, user: &str) -> PageAnswer {
    let page = begin(client, link).await;
    let done = authorize(client, &page, user).await;
    client.get(&done).await
}

/// The provider's form comes from another site, so it has no cookies.
async fn sign_in_by_form_post(client: &mut CookieClient, link: &str, user: &str) -> PageAnswer {
    let page = begin(client, link).await;
    let done = authorize(client, &page, user).await;
    let (path, form) = done.split_once('?').unwrap();
    let request = client.http.post(format!("http://{}{path}", client.node));
    let request = request.header("origin", page.origin().ascii_serialization());
    let request = request.header("content-type", "application/x-www-form-urlencoded");
    let answer = request.body(format!("{form}&user=private")).send().await.unwrap();
    assert_eq!(answer.status().as_u16(), 303);
    let location = answer.headers()["location"].to_str().unwrap();
    assert!(!location.contains("private"), "{location}");
    client.get(location).await
}

fn with_parameter(address: &Url, name: &str, value: &str) -> Url {
    let mut pairs: BTreeMap<_, _> = address.query_pairs().collect();
    pairs.insert(name.into(), value.into());
    let mut changed = address.clone();
    changed.query_pairs_mut().clear().extend_pairs(pairs);
    changed
}

/// Gets a user's identity token as an app of the seller would.
async fn identity_token(provider: &OidcProvider, user: &str) -> Value {
    let mut client = CookieClient::new(provider.shop);
    let page = begin(&mut client, "/sign-in").await;
    // The pair of RFC 7636, appendix B.
    let page =
        with_parameter(&page, "code_challenge", "E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM");
    let done = page.join(&authorize(&client, &page, user).await).unwrap();
    let (_, code) = done.query_pairs().find(|(name, _)| name == "code").unwrap();
    let request = client.http.post(format!("{}/oauth2/token", provider.url)).form(&[
        ("grant_type", "authorization_code"),
        ("code", &code),
        ("redirect_uri", &format!("http://{}/sign-in/done", provider.shop)),
        ("code_verifier", "dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk"),
    ]);
    let answer = request.basic_auth(&provider.client_id, Some(&provider.client_secret)).send();
    answer.await.unwrap().json::<Value>().await.unwrap()["id_token"].take()
}

/// Checks the facts from which `doctor` judges the sign-in.
async fn assert_sound_diagnosis(region: &TestRegion) {
    let access = region.cluster_file().regions.remove(0);
    let token = harness::cluster::read_secret(&access.operator_token_file).unwrap();
    let request = region.http().get(format!("{}/v1/diagnosis", access.admin)).bearer_auth(token);
    let diagnosis: NodeDiagnosis = request.send().await.unwrap().json().await.unwrap();
    let found = diagnosis.sign_in.unwrap();
    let discovered = found.discovered.unwrap();
    assert_eq!(discovered.issuer, found.configured.issuer);
    assert_eq!(discovered.token_endpoint, found.configured.token_endpoint);
    assert_eq!(found.keys, Ok(1));
    assert_eq!(found.exchange.unwrap().unwrap().error.as_deref(), Some("invalid_grant"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_the_providers_answer_to_this_browser_signs_in() {
    let mut provider = OidcProvider::start().await;
    let region = provider.start_region().await;
    assert_sound_diagnosis(&region).await;
    let mut client = CookieClient::new(region.public());

    for (parameter, status, text) in [
        ("state", 400, "This sign-in is too old"),
        ("nonce", 403, "We could not confirm"),
        ("code_challenge", 400, "This sign-in is too old"),
    ] {
        let page = with_parameter(&begin(&mut client, "/sign-in").await, parameter, "another");
        let done = authorize(&client, &page, "ann").await;
        client.get(&done).await.assert_shows(status, text);
    }
    for user in ["eve", "without-the-claim"] {
        sign_in(&mut client, "/sign-in", user).await.assert_shows(403, "not verified yet");
    }
    client.cookies.clear();
    let first_tab = begin(&mut client, "/sign-in?return=/concerts/demo").await;
    let page = begin(&mut client, "/sign-in?lang=zh-Hans").await;
    client.get("/sign-in/done?error=access_denied").await.assert_shows(403, "登录已取消");
    let done = authorize(&client, &page, "ann").await;
    CookieClient::new(client.node).get(&done).await.assert_shows(400, "another browser");
    assert!(!client.cookies.contains_key(SESSION));

    let mut copy = client.clone();
    assert_eq!(client.get(&done).await.location, "/me?lang=zh-Hans");
    let first_done = authorize(&client, &first_tab, "ann").await;
    assert_eq!(copy.clone().get(&first_done).await.location, "/concerts/demo", "two tabs");
    let first_done = authorize(&client, &first_tab, "ann").await;
    assert_eq!(client.get(&first_done).await.location, "/concerts/demo", "after the other tab");
    assert_eq!(client.cookies.keys().collect::<Vec<_>>(), [SESSION]);
    assert_eq!(copy.get(&done).await.status, 400, "a code works once");
    assert!(!copy.cookies.contains_key(SESSION));
    for foreign in ["https://other.example/", "//other.example", "/%5Cother.example"] {
        let link = format!("/sign-in?return={foreign}");
        assert_eq!(sign_in(&mut copy.clone(), &link, "ben").await.location, "/me");
        assert_eq!(client.get(&link).await.location, "/me", "already signed in");
    }

    for (user, status) in [("ann", 201), ("eve", 403)] {
        let body = json!({ "id_token": identity_token(&provider, user).await }).to_string();
        let answer = raw_http::ask(client.node, "POST", "/v1/session", &[], body.as_bytes()).await;
        assert_eq!(answer.status, status, "{}", answer.text());
    }

    let page = begin(&mut copy, "/sign-in").await;
    let done = authorize(&copy, &page, "ben").await;
    provider.stop();
    copy.get(&done).await.assert_shows(503, "does not work at the moment");
    let log = std::fs::read_to_string(region.nodes[0].log()).unwrap();
    assert!(log.contains("sign_in.failed") && !log.contains(&provider.client_secret), "{log}");
}

/// Starts two regions that are peers. The provider knows the address of the first.
async fn east_and_west(provider: &OidcProvider) -> (TestRegion, TestRegion) {
    let (east_at, west_at) = (free_address(), free_address());
    let peer = |name, address| vec![(RegionName::new(name).unwrap(), address)];
    let east = TestRegionSpec {
        peer: Some(east_at),
        peers: peer("west", west_at),
        ..provider.region_spec()
    };
    let east = TestRegion::start(east).await.unwrap();
    let west = TestRegionSpec {
        region: "west",
        public: None,
        peer: Some(west_at),
        peers: peer("east", east_at),
        shared_secrets_folder: Some(east.secrets().folder.clone()),
        sandbox_url: Some(east.sandbox_url.clone()),
        ..provider.region_spec()
    };
    (east, TestRegion::start(west).await.unwrap())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn guests_are_refused_and_keep_their_places_when_they_sign_in_at_another_region() {
    let provider = OidcProvider::start().await;
    let (east, west) = east_and_west(&provider).await;
    announce(&east, "open", json!({})).await;
    announce(&east, "demo", json!({ "guests": false })).await;
    announce(&west, "demo", json!({ "guests": false })).await;
    let mut client = CookieClient::new(east.public());
    let place = client.post("/concerts/open/join", &CHOICES).await.location;
    client.post("/sign-out", &[]).await;
    assert_eq!(client.get(&place).await.status, 200, "a guest cannot sign out");

    let other_keys = KeyRing::new(&[[1; 32], [2; 32], [3; 32], [4; 32], [5; 32]]).unwrap();
    let user: UserId = "ann".parse().unwrap();
    let forged =
        Session::begin(user, true, east.region(), store::clock::now_ms()).sign(&other_keys);
    for (token, status) in [(forged, 401), (client.cookies[SESSION].clone(), 403)] {
        let mut guest = CookieClient::new(client.node);
        guest.cookies.insert(SESSION.to_owned(), token.clone());
        guest.post(JOIN, &CHOICES).await.assert_shows(403, "Sign in to get these tickets");
        let body = json!({ "request_id": uuid::Uuid::new_v4(), "quantity": 1, "tiers": ["front"] });
        let path = "/v1/concerts/demo/reservations";
        assert_eq!(raw_http::call(client.node, &token, "POST", path, &body).await.status, status);
    }

    let link = client.post(JOIN, &CHOICES).await.value_after("class=\"button primary\" href=\"");
    let page = begin(&mut client, &link).await;
    let done = authorize(&client, &page, "ann").await;
    client.node = west.public();
    let form = client.get(&done).await.location;
    assert_eq!(form, format!("{JOIN}?any_quantity=false&first=front&quantity=1"));
    client.get(&form).await.assert_shows(200, "You are signed in");
    client.get("/concerts/demo").await.assert_shows(200, "You need an account");
    assert!(client.post(JOIN, &CHOICES).await.location.starts_with("/r/"));
    client.node = east.public();
    assert_eq!(client.post("/concerts/open/join", &CHOICES).await.location, place);

    let mut copy = client.clone();
    assert_eq!(client.post("/sign-out", &[]).await.location, "/sign-out");
    assert_eq!((client.get(&place).await.status, copy.get(&place).await.status), (401, 401));
    sign_in(&mut client, "/sign-in", "ann").await;
    assert_eq!(client.get(&place).await.status, 200, "the guest's place returns");
}

/// Opens the entry of the draws `ballot`, which takes guests, and `members`, which does not.
async fn open_draws(region: &TestRegion) {
    let at = |later_ms| Timestamp::from_ms(store::clock::now_ms() + later_ms);
    for (name, guests) in [("ballot", true), ("members", false)] {
        let draw = json!({ "entry_opens_at": at(0) });
        let rules = json!({ "guests": guests, "sale_opens_at": at(3_600_000), "draw": draw });
        announce(region, name, rules).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_draw_keeps_the_entry_of_a_guest_who_signs_in_and_can_demand_an_account() {
    // Like Apple, this provider takes the secret in a form, and answers with one.
    let provider = OidcProvider::start_with("client_secret_post").await;
    let mut spec = provider.region_spec();
    spec.extra_config += "client_secret_post = true\n";
    let region = TestRegion::start(spec).await.unwrap();
    open_draws(&region).await;
    let mut client = CookieClient::new(region.public());
    let [ballot, members] = ["/concerts/ballot/join", "/concerts/members/join"];
    let entry = client.post(ballot, &CHOICES).await.location;
    let asked = client.post(members, &CHOICES).await;
    asked.assert_shows(403, "Sign in to get these tickets");

    let link = asked.value_after("class=\"button primary\" href=\"");
    let form = sign_in_by_form_post(&mut client, &link, "ann").await.location;
    client.get(&form).await.assert_shows(200, "Enter the draw");
    let as_member = client.post(members, &CHOICES).await.location;
    assert_eq!(client.post(ballot, &CHOICES).await.location, entry, "no second entry");
    for page in [&entry, &as_member] {
        client.get(page).await.assert_shows(200, "You are in the draw");
    }

    super::draws::close_entry(&region, 2).await;
    for page in [&entry, &as_member] {
        let has_won = async || client.get(page).await.text.contains("You have won");
        tests::wait_within(Duration::from_mins(2), "the only entry wins", has_won).await;
    }
    let entries = "SELECT count(*) FROM draw_entry";
    let entries = region.sql().await.unwrap().query_one(entries, &[]).await.unwrap();
    assert_eq!(entries.get::<_, i64>(0), 2);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_form_needs_a_new_solution_and_hashes_a_document_as_other_clients_do() {
    let region = TestRegion::start(TestRegionSpec::default()).await.unwrap();
    let free = json!({ "tier": "front", "price": { "amount": 0, "currency": "EUR" }, "total": 9 });
    let rules = json!({ "challenge": true, "max_per_identity": 1, "tiers": [free] });
    announce(&region, "demo", rules).await;
    announce(&region, "members", json!({ "guests": false })).await;
    let mut client = CookieClient::new(region.public());
    client.get("/concerts/members").await.assert_shows(200, "not sold on this page");
    assert_eq!(client.get("/sign-in").await.status, 404);

    let nonce = client.post(JOIN, &CHOICES).await.value_after("name=\"nonce\" value=\"");
    let find = |is_right| {
        let mut numbers = (0_u64..).map(|number| number.to_string());
        numbers.find(|text| is_solution(&nonce, text, 18) == is_right).unwrap()
    };
    let (wrong, right) = (find(false), find(true));
    let form = |solution| [CHOICES[0], CHOICES[1], ("nonce", &nonce), ("solution", solution)];
    client.post(JOIN, &form(&wrong)).await.assert_shows(403, "was not accepted");
    let mut copy = client.clone();
    let failing = [&form(&right)[..], &[("instead_of", "no-reservation")]].concat();
    assert_eq!(client.post(JOIN, &failing).await.status, 404, "a failed join keeps the solution");
    client.post(JOIN, &CHOICES).await.assert_shows(422, "id=\"identity_number-wrong\"");
    copy.post(JOIN, &form(&right)).await.assert_shows(403, "was not accepted");

    let document = [("identity_name", "zoë o'neil"), ("identity_number", "ＡＢ－１２３ 456")];
    let place = client.post(JOIN, &[CHOICES, document].concat()).await.location;
    let buyer = Buyer { address: client.node, token: client.cookies[SESSION].clone() };
    let id = place.strip_prefix("/r/").unwrap();
    buyer.until(id, &["held"]).await;
    client.post(&format!("{place}/pay"), &[]).await;
    buyer.until(id, &["sold"]).await;
    let code = buyer.call("GET", "/v1/me", &Value::Null).await.json()["tickets"][0]["code"].take();
    let door = std::fs::read_to_string(region.own_secrets().door_token).unwrap();
    for (identity, is_holder) in [("another", false), (ZOE, true)] {
        let body = json!({ "code": code, "identity": identity });
        let answer = raw_http::call(client.node, door.trim(), "POST", "/v1/tickets/check", &body);
        assert_eq!(answer.await.json()["holder"], is_holder);
    }
}
