//! The check for humans: who gets a place, who keeps one, and what operators learn of faults.

use harness::cluster::read_secret;
use harness::cluster::secrets::write_once;
use harness::mail_server::MailServer;
use harness::sandbox::faults::SandboxFaults;
use harness::{TestRegion, TestRegionSpec};
use region_api::session::Subject;
use region_api::wire::ServerFindingKind;
use region_api::{Session, Timestamp, UserId};
use serde_json::{Value, json};
use tests::buyer::{Buyer, reservation};
use tests::human_check::{SANDBOX_SECTION, fetch_aged_token, fetch_token};
use tests::raw_http::{RawAnswer, ask, assert_refused};
use tests::wait_until;
use uuid::Uuid;

use super::fixtures::*;
use super::forwarding::east_and_west_with;
use super::mails::mail_config;
use super::waiting_list_entries::enter;

const HOUR_MS: u64 = 3_600_000;

async fn send_token(region: &TestRegion, token: &str) -> RawAnswer {
    let body = json!({ "human_check": token }).to_string();
    ask(region.public(), "POST", "/v1/session", &[], body.as_bytes()).await
}

async fn new_token(region: &TestRegion) -> String {
    fetch_token(region.http(), &region.sandbox_url, &region.public().ip().to_string()).await
}

fn buyer_of(region: &TestRegion, session: &RawAnswer) -> Buyer {
    assert_eq!(session.status, 201, "{}", session.text());
    let token = session.json()["session"].as_str().unwrap().to_owned();
    Buyer { address: region.public(), token }
}

/// The session of a guest of this region who has passed the check so long ago.
fn checked_guest(region: &TestRegion, number: u8, ago_ms: u64) -> Session {
    let session = Session::begin(UserId::Guest([number; 16]), false, region.region(), now_ms());
    Session { human_checked_at_ms: Some(now_ms() - ago_ms), ..session }
}

fn signed(region: &TestRegion, session: &Session) -> Buyer {
    Buyer { address: region.public(), token: session.sign(&region.ring().unwrap()) }
}

async fn assert_gets_no_place(buyer: &Buyer, what: &str) {
    assert_refused(&buyer.ask(Uuid::new_v4(), 1).await, 403, "forbidden", what);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_place_needs_a_check_of_the_last_hour_in_every_region() {
    let mails = MailServer::start().await.unwrap();
    let config = mail_config(&mails.url()) + SANDBOX_SECTION;
    let concert = json!({ "human_check": true, "waiting_list_hold_ms": 60_000 });
    let (mut east, west) = east_and_west_with(&config, concert).await;
    let widget = east.public_concert("demo").await.unwrap().human_check_widget.unwrap();
    assert_eq!(widget.script_url, format!("{}/human-check/api.js", east.sandbox_url));

    let stranger = Buyer::new(&east).await;
    assert_gets_no_place(&stranger, "no check").await;
    assert_refused(&enter(&stranger, "a@example.org", json!({})).await, 403, "forbidden", "list");
    let (http, sandbox, host) = (east.http(), &east.sandbox_url, east.public().ip().to_string());
    let token = new_token(&east).await;
    let ann = buyer_of(&east, &send_token(&east, &token).await);
    for wrong in [
        token,
        fetch_aged_token(http, sandbox, &host, 301).await,
        fetch_token(http, sandbox, "other.example").await,
        String::new(),
    ] {
        for region in [&east, &west] {
            assert_refused(&send_token(region, &wrong).await, 403, "forbidden", &wrong);
        }
    }

    // A renewal in another region keeps the check, and does not make an old one new.
    let renew = async |buyer: Buyer| {
        let in_west = Buyer { address: west.public(), ..buyer };
        buyer_of(&west, &in_west.call("POST", "/v1/session", &json!({})).await)
    };
    renew(ann).await.join(1).await;
    let collected = signed(&east, &checked_guest(&east, 1, HOUR_MS));
    assert_gets_no_place(&renew(collected.clone()).await, "an old check").await;

    // A place outlasts the check, and a sign-in.
    let joined = signed(&east, &checked_guest(&east, 2, 0)).join(1).await;
    let later = checked_guest(&east, 2, HOUR_MS);
    let account = UserId::Subject(Subject::new("ben").unwrap());
    let signed_in = Session::sign_in(account, Some(&later), east.region(), now_ms());
    for session in [later, signed_in] {
        let again = signed(&east, &session).ask(Uuid::new_v4(), 1).await;
        assert_eq!((again.status, reservation(&again)), (200, joined.clone()));
    }
    let listed = signed(&east, &checked_guest(&east, 3, 0));
    let changing = signed(&east, &checked_guest(&east, 3, HOUR_MS));
    for buyer in [listed, changing] {
        let entered = enter(&buyer, "c@example.org", json!({})).await;
        assert!(entered.status < 300, "{}", entered.text());
    }

    // The buyers of a lost region may have had a place there, if they ever passed the check.
    east.nodes[0].kill();
    let [had_check, had_none] =
        [collected, stranger].map(|buyer| Buyer { address: west.public(), ..buyer });
    wait_until("west takes the buyers of east", async || {
        had_check.ask(Uuid::new_v4(), 1).await.status == 202
    })
    .await;
    assert_gets_no_place(&had_none, "no check, and a lost region").await;
}

async fn has_finding(region: &TestRegion, kind: ServerFindingKind) -> bool {
    region.status().await.unwrap().findings.iter().any(|finding| finding.kind == kind)
}

/// What `doctor` prints once a node has this finding.
async fn advice_for(region: &TestRegion, kind: ServerFindingKind) -> String {
    wait_until("the node has the finding", async || has_finding(region, kind).await).await;
    let doctor = try_ops(region, &["doctor", "--no-purchase"]).await;
    String::from_utf8(doctor.stdout).unwrap()
}

/// A standalone region takes a change as a whole definition.
async fn set_check(region: &TestRegion, is_on: bool) {
    region.create_concert("demo", definition(40, json!({ "human_check": is_on }))).await.unwrap();
    let has_it = async || region.public_concert("demo").await.unwrap().human_check == is_on;
    wait_until("the node has the setting", has_it).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn alarms_advise_the_check_against_unpaid_holds_and_its_end_while_the_provider_is_silent() {
    let folder = tempfile::tempdir().unwrap();
    let secret = folder.path().join("secret");
    write_once(&secret, "wrong").unwrap();
    let extra_config = format!("{SANDBOX_SECTION}secret_file = {secret:?}\n");
    let spec = TestRegionSpec { extra_config, ..TestRegionSpec::default() };
    let opened = json!({ "sale_opens_at": Timestamp::from_ms(now_ms() - 1_000) });
    let region = region_with_spec(spec, 40, opened).await;

    // Guests who never pay hold all tickets twice, and a buyer waits behind them.
    for _ in 0..20 {
        Buyer::new(&region).await.join(4).await;
    }
    let fan = Buyer::new(&region).await;
    let place = fan.join(1).await;
    let held = "SELECT count(*) FROM reservation WHERE state = 'held'";
    wait_until("all tickets are held", async || query_number(&region, held).await == 10).await;
    let end_holds = "UPDATE reservation SET hold_expires_at = now() WHERE state = 'held'";
    region.sql().await.unwrap().batch_execute(end_holds).await.unwrap();
    let said = advice_for(&region, ServerFindingKind::UnpaidHolds).await;
    for words in ["holds of 40 tickets", "concert change demo --human-check", "so join once"] {
        assert!(said.contains(words), "{words}: {said}");
    }

    // Only the tokens of buyers show that the secret is wrong.
    set_check(&region, true).await;
    for number in 1..=20 {
        let body = json!({ "human_check": new_token(&region).await }).to_string();
        let client = format!("192.0.2.{number}");
        let headers = [("x-forwarded-for", client.as_str())];
        let answer = ask(region.public(), "POST", "/v1/session", &headers, body.as_bytes()).await;
        assert_eq!(answer.status, 503);
    }
    let said = advice_for(&region, ServerFindingKind::HumanCheck).await;
    assert!(said.contains("invalid-input-secret"), "{said}");

    // The right secret needs no restart.
    std::fs::write(&secret, read_secret(&region.own_secrets().payment_key).unwrap()).unwrap();
    assert_gets_no_place(&Buyer::new(&region).await, "a program").await;
    wait_until("the node has the secret, and no alarm", async || {
        send_token(&region, &new_token(&region).await).await.status == 201
            && !has_finding(&region, ServerFindingKind::HumanCheck).await
    })
    .await;

    let faults = SandboxFaults { human_check_silent: true, ..SandboxFaults::default() };
    region.set_provider_faults(&faults).await.unwrap();
    let refused = send_token(&region, &new_token(&region).await).await;
    assert_refused(&refused, 503, "unavailable", "a silent provider");
    assert_ne!(refused.json()["retry_after_ms"], Value::Null);
    region.sql().await.unwrap().batch_execute(end_holds).await.unwrap();
    fan.until(&place, &["held"]).await;
    fan.confirm(&region, &fan.payment(&place).await).await;
    fan.until(&place, &["sold"]).await;

    let said = advice_for(&region, ServerFindingKind::HumanCheck).await;
    assert!(said.contains("concert change demo --human-check=false"), "{said}");
    set_check(&region, false).await;
    Buyer::new(&region).await.hold(1).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_shop_without_keys_warns_of_the_check_and_lets_nobody_pass() {
    let region = TestRegion::start(TestRegionSpec::default()).await.unwrap();
    let create = ["concert", "create", "demo", "--tier", "A=10@50.00EUR", "--human-check"];
    let said = String::from_utf8(try_ops(&region, &create).await.stderr).unwrap();
    assert!(
        said.contains("until the nodes have [human_check]") && said.contains("--yes"),
        "{said}"
    );
    assert!(try_ops(&region, &[&create[..], &["--yes"]].concat()).await.status.success());

    assert_gets_no_place(&Buyer::new(&region).await, "no keys").await;
    let refused = send_token(&region, &new_token(&region).await).await;
    assert_refused(&refused, 400, "invalid_request", "no keys");
}
