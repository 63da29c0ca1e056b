//! Passes for wallets. OpenSSL checks those for Apple, and Authlib the tokens for Google.

use axum::Router;
use axum::extract::State;
use axum::http::{HeaderMap, Method, StatusCode, Uri};
use harness::TestRegion;
use harness::local::python_program::PYTHON_WITH_OIDC_PROVIDER;
use harness::mail_server::MailServer;
use parking_lot::Mutex;
use region_api::{OrderNumber, ReservationId};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::process::Command;
use std::sync::Arc;
use tests::buyer::Buyer;
use tests::raw_http::RawAnswer;
use tests::seats::{create_in_region, hall, seated_definition};
use tests::wait_until;
use tests::wallet_files::WalletFiles;
use tokio::net::TcpListener;

use super::fixtures::{definition, operate, query_number, run_ops};
use super::forwarding::east_and_west_with;
use super::mails::{ADDRESS, give_address, mail_config};
use super::refunds::refund;
use super::ticket_names::give_names;

const ACCOUNT: &str = "passes@tickets.example";
const VERIFY_TOKEN: &str = "
import json, sys
from authlib.jose import JsonWebToken
claims = JsonWebToken(['RS256']).decode(sys.argv[1], open('pass.pem').read())
claims.validate()
print(json.dumps(claims))";

/// Stands in for Google's API. Cannot load pictures. Its statuses are those of
/// <https://developers.google.com/wallet/tickets/events/resources/error-codes>.
#[derive(Default)]
struct GoogleStandIn {
    assertions: Vec<String>,
    resources: BTreeMap<String, Value>,
    is_refusing: bool,
    /// So many of the next calls are above its limit.
    excess_calls: u32,
}

async fn answer_as_google(
    State(google): State<Arc<Mutex<GoogleStandIn>>>,
    method: Method,
    uri: Uri,
    headers: HeaderMap,
    body: String,
) -> (StatusCode, &'static str) {
    let mut google = google.lock();
    if uri.path() == "/token" {
        google.assertions.push(body.split_once("jwt-bearer&assertion=").unwrap().1.to_owned());
        return (StatusCode::OK, r#"{"access_token": "granted"}"#);
    }
    if google.is_refusing || headers["authorization"] != "Bearer granted" {
        return (StatusCode::FORBIDDEN, r#"{"error": {"message": "no such issuer"}}"#);
    }
    if google.excess_calls > 0 {
        google.excess_calls -= 1;
        return (StatusCode::TOO_MANY_REQUESTS, r#"{"error": {"status": "RESOURCE_EXHAUSTED"}}"#);
    }

    let resource: Value = serde_json::from_str(&body).unwrap();
    let path = uri.path().strip_prefix("/walletobjects/v1/eventTicket").unwrap();
    let (kind, id) = path.split_once('/').unwrap_or_else(|| (path, text(&resource["id"])));
    let id = id.to_owned();
    match (method.as_str(), google.resources.get(&id)) {
        ("POST", Some(_)) => return (StatusCode::CONFLICT, "{}"),
        ("PUT", None) => return (StatusCode::NOT_FOUND, "{}"),
        _ => assert_eq!(path.contains('/'), method == Method::PUT),
    }
    assert_eq!(resource["id"], id);
    assert_eq!(kind, if resource["classId"].is_null() { "Class" } else { "Object" });
    if resource["classId"].as_str().is_some_and(|class| !google.resources.contains_key(class)) {
        return (StatusCode::NOT_FOUND, "{}");
    }
    if resource["logo"].is_object() {
        return (StatusCode::BAD_REQUEST, "{}");
    }
    google.resources.insert(id, resource);
    (StatusCode::OK, "{}")
}

struct TestWallets {
    files: WalletFiles,
    google: Arc<Mutex<GoogleStandIn>>,
    url: String,
}

impl TestWallets {
    async fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        let google = Arc::new(Mutex::new(GoogleStandIn::default()));
        let router: Router = Router::new().fallback(answer_as_google).with_state(google.clone());
        tokio::spawn(async move { axum::serve(listener, router).await });

        let files = WalletFiles::create();
        let (key, token) = (files.read("pass.key"), format!("{url}/token"));
        let account = json!({ "client_email": ACCOUNT, "private_key": key, "token_uri": token });
        files.write("google.json", &account.to_string());
        Self { files, google, url }
    }

    fn config(&self) -> String {
        let [certificate, wwdr, key, account] =
            ["pass.pem", "wwdr.pem", "pass.key", "google.json"].map(|it| self.files.path(it));
        format!(
            "\n[seller]\npicture_hosts = ['pictures.example']\n[seller.apple_wallet]\n\
             certificate_file = {certificate:?}\nintermediate_file = {wwdr:?}\nkey_file = {key:?}\n\
             [seller.google_wallet]\nissuer_id = '33'\nkey_file = {account:?}\napi_url = '{}'\n",
            self.url
        )
    }

    fn python(&self, arguments: &[&str]) -> Vec<u8> {
        let mut python = Command::new(PYTHON_WITH_OIDC_PROVIDER.path().unwrap());
        let output = python.args(arguments).current_dir(self.files.path("")).output().unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        output.stdout
    }

    fn verify_token(&self, token: &str) -> Value {
        serde_json::from_slice(&self.python(&["-c", VERIFY_TOKEN, token])).unwrap()
    }

    /// Checks the signature up to the root, and all hashes. Returns `pass.json`.
    async fn add_to_apple(&self, holder: &Buyer, ticket: &str) -> Value {
        let (files, answer) = (&self.files, get(holder, ticket, ".pkpass").await);
        assert_eq!(answer.header("content-type"), Some("application/vnd.apple.pkpass"));
        std::fs::write(files.path("pass.zip"), &answer.body).unwrap();
        self.python(&["-m", "zipfile", "-e", "pass.zip", "in"]);

        let read = "cms -inform der -in in/signature";
        let signed = format!("{read} -verify -binary -content in/manifest.json -CAfile root.pem");
        let manifest: BTreeMap<String, String> =
            serde_json::from_str(&files.openssl(&signed)).unwrap();
        let parts = files.openssl(&format!("{read} -cmsout -print"));
        assert!(parts.contains("signingTime") && parts.contains("eContent: <ABSENT>"), "{parts}");
        assert_eq!(Vec::from_iter(manifest.keys()), ["icon.png", "icon@2x.png", "pass.json"]);
        assert_eq!(files.path("in").read_dir().unwrap().count(), manifest.len() + 2);
        for (name, hash) in manifest {
            assert_eq!(files.openssl(&format!("sha1 -r in/{name}"))[..40], hash);
        }
        serde_json::from_str(&files.read("in/pass.json")).unwrap()
    }

    /// Checks the link's token. Returns the class and the object that it names.
    async fn add_to_google(&self, holder: &Buyer, ticket: &str) -> [Value; 2] {
        let answer = get(holder, ticket, ".google").await;
        assert_eq!(answer.status, 303, "{}", answer.text());
        let link = answer.header("location").unwrap();
        assert!(link.len() < 1_800, "{link}");
        let token = link.strip_prefix("https://pay.google.com/gp/v/save/").unwrap();
        let claims = self.verify_token(token);
        let named = ["iss", "aud", "typ"].map(|key| text(&claims[key]));
        assert_eq!(named, [ACCOUNT, "google", "savetowallet"]);
        let saved = &claims["payload"]["eventTicketObjects"][0];
        ["classId", "id"].map(|key| self.google.lock().resources[text(&saved[key])].clone())
    }

    /// Waits until Google has this value in a field of a resource. Returns the resource.
    async fn wait_for_google(&self, resource: &Value, field: &str, value: &str) -> Value {
        let stored = || self.google.lock().resources[text(&resource["id"])].clone();
        let has_value = async || stored().pointer(field).is_some_and(|it| it == value);
        wait_until(&format!("Google has {value} in {field}"), has_value).await;
        stored()
    }
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_else(|| panic!("no text: {value}"))
}

async fn get(holder: &Buyer, ticket: &str, suffix: &str) -> RawAnswer {
    holder.call("GET", &format!("/tickets/{ticket}{suffix}"), &Value::Null).await
}

async fn code_of(holder: &Buyer, ticket: &str) -> Value {
    holder.call("GET", &format!("/v1/tickets/{ticket}"), &Value::Null).await.json()["code"].take()
}

async fn assert_no_pass(holder: &Buyer, ticket: &str, status: u16) {
    for suffix in [".pkpass", ".google"] {
        assert_eq!(get(holder, ticket, suffix).await.status, status, "{suffix}");
    }
}

fn concert(starts_at: &str) -> Value {
    json!({
        "title": "今夜 <渡轮> & \"Co\"",
        "starts_at": starts_at,
        "time_zone": "America/Los_Angeles",
        "picture_url": "https://pictures.example/stage.jpg",
        "transferable": true,
        "refundable": true,
    })
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_the_holder_of_a_valid_ticket_gets_signed_passes_in_any_region() {
    let (wallets, first) = (TestWallets::start().await, concert("2047-06-13T03:00:00Z"));
    let mails = MailServer::start().await.unwrap();
    let config = mail_config(&mails.url()) + &wallets.config();
    let (east, west) = east_and_west_with(&config, first.clone()).await;
    let (buyer, friend) = (Buyer::new(&east).await, Buyer::new(&west).await);
    let sold = buyer.buy(&east, 3).await;
    assert_eq!(give_address(&buyer, text(&sold["reservation"]), ADDRESS).await, 204);
    mails.wait_for(1).await.unwrap();
    let ticket = text(&sold["tickets"][0]);
    let page = get(&buyer, ticket, "").await.text();
    assert!(page.contains(".pkpass\"") && page.contains(".google\""), "{page}");
    assert_no_pass(&friend, ticket, 403).await;

    let (code, pass) = (code_of(&buyer, ticket).await, wallets.add_to_apple(&buyer, ticket).await);
    let keys = ["passTypeIdentifier", "teamIdentifier", "serialNumber", "relevantDate"];
    let expected = ["pass.example.tickets", "TEAM123456", ticket, "2047-06-12T20:00:00-07:00"];
    assert_eq!(keys.map(|key| text(&pass[key])), expected);
    assert_eq!(pass["eventTicket"]["primaryFields"][0]["value"], first["title"]);
    wallets.google.lock().excess_calls = 2;
    let [class, object] = wallets.add_to_google(&buyer, ticket).await;
    assert_eq!(class["eventName"]["defaultValue"]["value"], first["title"]);
    assert_eq!([&pass["barcodes"][0]["message"], &object["barcode"]["value"]], [&code; 2]);

    let [_, returned] = wallets.add_to_google(&buyer, text(&sold["tickets"][1])).await;
    assert!(refund(&buyer, &sold, &[&sold["tickets"][1]]).await.status < 300);
    assert_no_pass(&buyer, text(&sold["tickets"][1]), 410).await;
    wallets.wait_for_google(&returned, "/state", "INACTIVE").await;
    assert_eq!(wallets.wait_for_google(&object, "/state", "ACTIVE").await, object);

    buyer.give(ticket, &friend).await;
    assert_no_pass(&buyer, ticket, 410).await;
    let given = wallets.wait_for_google(&object, "/state", "INACTIVE").await;
    let emptied = json!({ "id": object["id"], "classId": class["id"], "state": "INACTIVE" });
    assert_eq!(given, emptied, "an ended pass has no name and no code");
    check_busy_google(&wallets, &friend, ticket).await;
    let [_, received] = wallets.add_to_google(&friend, ticket).await;
    assert_eq!(received["barcode"]["value"], code_of(&friend, ticket).await);
    assert_ne!(received["id"], object["id"], "the buyer's phone would get the new code");

    east.create_concert("demo", definition(100, concert("2048-01-13T04:00:00Z"))).await.unwrap();
    let is_moved = async || get(&friend, ticket, "").await.text().contains("January 2048");
    wait_until("the ticket has the new date", is_moved).await;
    let advises =
        async || mails.mails_to(ADDRESS).iter().any(|it| it.text.contains("add it again"));
    wait_until("the mail asks for a new pass", advises).await;
    let start = json!("2048-01-12T20:00:00-08:00");
    assert_eq!(wallets.add_to_apple(&friend, ticket).await["relevantDate"], start);
    wallets.wait_for_google(&class, "/dateTime/start", text(&start)).await;
    assert_eq!(wallets.wait_for_google(&received, "/state", "ACTIVE").await, received);
    let [moved, _] = wallets.add_to_google(&friend, ticket).await;
    assert_eq!([&moved["id"], &moved["dateTime"]["start"]], [&class["id"], &start]);

    let mut festival = concert("2048-01-13T04:00:00Z");
    festival["ends_at"] = json!("2048-01-15T07:00:00Z");
    east.create_concert("demo", definition(100, festival)).await.unwrap();
    let is_longer = async || get(&friend, ticket, "").await.text().contains("14 January 2048");
    wait_until("the ticket is for three days", is_longer).await;
    let (pass, end) = (wallets.add_to_apple(&friend, ticket).await, "2048-01-14T23:00:00-08:00");
    assert_eq!((pass.get("relevantDate"), text(&pass["expirationDate"])), (None, end));
    assert_eq!(pass["eventTicket"]["secondaryFields"][1]["value"], end);
    assert_eq!(wallets.add_to_google(&friend, ticket).await[0]["dateTime"]["end"], end);

    let assertions = wallets.google.lock().assertions.clone();
    assert_eq!(assertions.len(), 1, "the access token is kept");
    assert_eq!(wallets.verify_token(&assertions[0])["aud"], format!("{}/token", wallets.url));
    check_failures(&wallets, &east, &friend, ticket).await;

    wallets.google.lock().is_refusing = false;
    operate(&east, "/v1/concerts/demo/cancel").await;
    wallets.wait_for_google(&received, "/state", "INACTIVE").await;
}

/// Google stays above its limit. The buyer's page tries again, also through another region.
async fn check_busy_google(wallets: &TestWallets, holder: &Buyer, ticket: &str) {
    wallets.google.lock().excess_calls = u32::MAX;
    let delayed = get(holder, ticket, ".google").await;
    assert_eq!((delayed.status, delayed.header("refresh")), (424, Some("10")));
    assert!(delayed.text().contains("tries again by itself"));
    wallets.google.lock().excess_calls = 0;
}

/// The certificate expires, and Google refuses the account. Buyer and operator learn of both.
async fn check_failures(wallets: &TestWallets, home: &TestRegion, holder: &Buyer, ticket: &str) {
    let warns = async || home.status().await.unwrap().warnings.concat().contains("Apple Wallet");
    assert!(!warns().await);
    wallets.files.issue_pass_certificate(0);
    wallets.google.lock().is_refusing = true;
    wait_until("the operator is warned", warns).await;

    assert!(!get(holder, ticket, "").await.text().contains(".pkpass"));
    assert_eq!(get(holder, ticket, ".pkpass").await.status, 404);
    let refused = get(holder, ticket, ".google").await;
    assert_eq!((refused.status, refused.header("refresh")), (424, None));
    assert!(refused.text().contains("Your ticket is still valid"));
    let reason = "Google refused the ticket with 403 Forbidden: no such issuer";
    let is_logged = async || std::fs::read_to_string(home.nodes[0].log()).unwrap().contains(reason);
    wait_until("the reason is logged", is_logged).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn passes_have_the_present_names_and_seats_of_their_tickets() {
    let (wallets, mails) = (TestWallets::start().await, MailServer::start().await.unwrap());
    let extra_config = mail_config(&mails.url()) + &wallets.config();
    let spec = harness::TestRegionSpec { extra_config, ..Default::default() };
    let (region, mut play) = (TestRegion::start(spec).await.unwrap(), seated_definition());
    (play["named"], play["transferable"]) = (json!(true), json!(true));
    play["starts_at"] = json!("2047-06-13T03:00:00Z");
    create_in_region(&region, "demo", &hall(), play).await;
    let (buyer, friend) = (Buyer::new(&region).await, Buyer::new(&region).await);
    let id = buyer.hold(2).await;
    assert_eq!(give_names(&buyer, &id, &["Ann Lee", "王小明"]).await.status, 204);
    buyer.confirm(&region, &buyer.payment(&id).await).await;
    let sold = buyer.until(&id, &["sold"]).await;
    let [given, kept] = [0, 1].map(|index| text(&sold["tickets"][index]));

    let pass = wallets.add_to_apple(&buyer, kept).await;
    assert_eq!(pass["eventTicket"]["auxiliaryFields"][0]["value"], "王小明");
    let [_, object] = wallets.add_to_google(&buyer, kept).await;
    assert_eq!(object["ticketHolderName"], "王小明");
    assert_eq!(object["seatInfo"]["row"]["defaultValue"]["value"], "A");

    let link = buyer.call("POST", &format!("/v1/tickets/{given}/transfer"), &Value::Null).await;
    let body = json!({ "key": link.json()["key"], "email": ADDRESS, "name": "Kim Friend" });
    friend.call("POST", &format!("/v1/tickets/{given}/accept"), &body).await;
    let [_, received] = wallets.add_to_google(&friend, given).await;
    assert_eq!(received["ticketHolderName"], "Kim Friend");
    let due = "SELECT count(due_at) FROM google_pass";
    wait_until("no pass is due", async || query_number(&region, due).await == 0).await;

    let number = OrderNumber::of(&ReservationId::parse_unverified(&id).unwrap());
    let reseat = format!("order reseat demo {number} --numbers 21 --ticket 2");
    run_ops(&region, &Vec::from_iter(reseat.split(' '))).await;
    let moved = wallets.wait_for_google(&object, "/seatInfo/row/defaultValue/value", "B").await;
    assert_eq!([&moved["barcode"], &moved["state"]], [&object["barcode"], &object["state"]]);

    run_ops(&region, &["people", "forget", "--yes", "--email", ADDRESS]).await;
    let stored = || wallets.google.lock().resources[text(&received["id"])].to_string();
    wait_until("Google has lost the name", async || !stored().contains("Kim Friend")).await;

    // Contacts expire by a deletion.
    let sql = region.sql().await.unwrap();
    let stored = || wallets.google.lock().resources[text(&object["id"])].to_string();
    assert!(stored().contains("王小明"));
    sql.batch_execute("DELETE FROM contact").await.unwrap();
    wait_until("Google has lost the expired name", async || !stored().contains("王小明")).await;
    assert!(stored().contains("barcode"));

    let archive = "UPDATE concert SET archived_at = now(); UPDATE google_pass SET due_at = now()";
    sql.batch_execute(archive).await.unwrap();
    let rows = "SELECT count(*) FROM google_pass";
    wait_until("no pass is left", async || query_number(&region, rows).await == 0).await;
    assert!(stored().contains("INACTIVE") && !stored().contains("barcode"));
}
