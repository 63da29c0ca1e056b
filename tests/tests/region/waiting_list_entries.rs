//! The waiting list as buyers see it: entries, their mails, and the key of an offer.

use harness::mail_server::MailServer;
use harness::{TestRegion, TestRegionSpec};
use region_api::{ReservationId, Session, Timestamp};
use serde_json::{Value, json};
use tests::buyer::{Buyer, reservation};
use tests::raw_http::{RawAnswer, ask, assert_refused};
use tests::wait_until;
use uuid::Uuid;

use super::fixtures::*;
use super::forwarding::east_and_west_with;
use super::mails::mail_config;
use super::order_links::open;

const LIST: &str = "/v1/concerts/demo/waiting-list";
const FORM: &str = "/concerts/demo/waiting-list";
const ANN: &str = "ann@example.org";
const BEN: &str = "ben@example.org";
const CODE: &str = "FANS-31";

/// Asks for one ticket. `more` overrides fields.
pub(super) async fn enter(buyer: &Buyer, email: &str, more: Value) -> RawAnswer {
    let mut body = json!({ "quantity": 1, "tiers": ["A"], "name": "Kim", "email": email });
    body.as_object_mut().unwrap().extend(more.as_object().cloned().unwrap_or_default());
    buyer.call("PUT", LIST, &body).await
}

pub(super) async fn entry(buyer: &Buyer) -> Value {
    buyer.call("GET", LIST, &Value::Null).await.json()
}

/// The link with this `part` in the mail with this number, from 0, among those that have one.
pub(super) async fn mailed_link(
    server: &MailServer,
    email: &str,
    part: &str,
    number: usize,
) -> String {
    wait_until("the mail arrives", async || server.linked_paths(email, part).len() > number).await;
    server.linked_paths(email, part).remove(number)
}

/// Sends a request without a session.
pub(super) async fn send(region: &TestRegion, method: &str, path: &str) -> RawAnswer {
    ask(region.public(), method, path, &[], b"").await
}

pub(super) async fn send_form(buyer: &Buyer, path: &str, form: &str) -> RawAnswer {
    let cookie = format!("boxoffice_session={}", buyer.token);
    let headers = [("cookie", cookie.as_str()), ("sec-fetch-site", "same-origin")];
    ask(buyer.address, "POST", path, &headers, form.as_bytes()).await
}

#[track_caller]
pub(super) fn assert_shows(answer: &RawAnswer, status: u16, text: &str) {
    let page = answer.text();
    let is_right = answer.status == status && page.contains(text) && !page.contains('⟦');
    assert!(is_right, "expected {status} with {text:?}, got {}: {page}", answer.status);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_entry_counts_once_its_address_is_confirmed_and_can_be_reached_from_any_region() {
    let server = MailServer::start().await.unwrap();
    let terms = json!({ "waiting_list_hold_ms": 3_600_000 });
    let (east, west) = east_and_west_with(&mail_config(&server.url()), terms).await;
    // A paused sale makes no offers.
    operate(&east, "/v1/concerts/demo/pause").await;
    wait_until("it is paused", async || east.public_concert("demo").await.unwrap().paused).await;

    let ann = Buyer { address: west.public(), ..Buyer::new(&east).await };
    let first = enter(&ann, "typo@example.org", Value::Null).await.json();
    let mistyped = mailed_link(&server, "typo@example.org", "/confirm", 0).await;
    let expected = json!({ "status": "unconfirmed", "since": first["since"], "quantity": 2,
        "tiers": ["A"], "reservation": null });
    for _ in 0..2 {
        assert_eq!(enter(&ann, ANN, json!({ "quantity": 2 })).await.json(), expected);
    }
    assert_eq!(query_number(&east, "SELECT count(*) FROM notification").await, 2);
    let link = mailed_link(&server, ANN, "/confirm", 0).await;
    assert_shows(&send(&west, "POST", &mistyped).await, 404, "no longer works");
    assert_shows(&open(&west, &link).await, 200, "Confirm my place");
    let page = ann.call("GET", FORM, &Value::Null).await;
    assert_shows(&page, 200, "Check your e-mail");
    assert!(!page.text().contains("entry="), "the session alone must not confirm");
    assert_eq!(entry(&ann).await, expected);
    assert_shows(&send(&west, "POST", &link).await, 200, "You are on the waiting list");

    assert_shows(&ann.call("GET", "/me", &Value::Null).await, 200, FORM);
    check_full_list(&west, &server, &link).await;

    // Only the reader of the mailbox can replace its entry.
    let session = Session::begin("kim".parse().unwrap(), false, east.region(), now_ms());
    let account = Buyer { address: west.public(), token: session.sign(&east.ring().unwrap()) };
    assert_eq!(enter(&account, ANN, Value::Null).await.json()["status"], "unconfirmed");
    assert_eq!(entry(&ann).await["status"], "waiting");
    send(&east, "POST", &mailed_link(&server, ANN, "/confirm", 1).await).await;
    assert_eq!(entry(&ann).await["code"], "not_found");

    assert_eq!(enter(&account, BEN, Value::Null).await.json()["status"], "waiting");
    assert_shows(&open(&west, &mailed_link(&server, BEN, "/leave", 0).await).await, 200, BEN);
    assert_eq!(entry(&account).await["status"], "waiting");
    assert_shows(&send_form(&account, &format!("{FORM}/leave"), "").await, 200, "no longer on");
    assert_eq!(query_number(&east, "SELECT count(*) FROM list_entry").await, 0);
    check_refusals(&east).await;
    check_used_identity(&east).await;
}

async fn check_used_identity(region: &TestRegion) {
    let terms = json!({ "waiting_list_hold_ms": 3_600_000, "max_per_identity": 2 });
    region.create_concert("named", definition(1, terms)).await.unwrap();
    let buyer = Buyer::new(region).await;
    let join = json!({ "request_id": Uuid::new_v4(), "quantity": 1, "tiers": ["A"],
        "identity": "a" });
    let id = reservation(&buyer.call("POST", "/v1/concerts/named/reservations", &join).await);
    buyer.until(&id, &["held"]).await;
    buyer.confirm(region, &buyer.payment(&id).await).await;
    buyer.until(&id, &["sold"]).await;

    for (quantity, status) in [(2, 422), (1, 200)] {
        let body = json!({ "quantity": quantity, "tiers": ["A"], "identity": "a", "email": ANN });
        let answer = buyer.call("PUT", "/v1/concerts/named/waiting-list", &body).await;
        assert_eq!(answer.status, status, "{}", answer.text());
    }
}

/// Fills the region's list with entries that are earlier than that of `link`, and fit no stock.
async fn check_full_list(region: &TestRegion, server: &MailServer, link: &str) {
    let guest = Buyer::new(region).await;
    assert_eq!(enter(&guest, "late@example.org", Value::Null).await.status, 200);
    let fill = "SET session_replication_role = replica;
        INSERT INTO list_entry (concert_id, user_hash, quantity, any_quantity, tiers, name, email,
            language, place_ms, state)
        SELECT concert_id, gen_random_uuid(), 999, false, '{0}', '', n, 'en', n, 'waiting'
        FROM concert, generate_series(1, 100000) n";
    region.sql_superuser().await.unwrap().batch_execute(fill).await.unwrap();
    wait_until("the page counts the entries of both regions", async || {
        open(region, link).await.text().contains("You are number 100,001.")
    })
    .await;

    let refused = enter(&Buyer::new(region).await, BEN, Value::Null).await;
    assert_refused(&refused, 409, "conflict", "a full list");
    let confirm = mailed_link(server, "late@example.org", "/confirm", 0).await;
    assert_shows(&send(region, "POST", &confirm).await, 409, "The waiting list is full");
}

/// The sale must be paused. Returns the cancelled reservation.
async fn enter_from_the_queue_and_leave(buyer: &Buyer) -> String {
    let queued = buyer.join(1).await;
    let page = buyer.call("GET", &format!("{FORM}?reservation={queued}"), &Value::Null).await;
    assert_shows(&page, 200, &format!("name=\"reservation\" value=\"{queued}\""));
    let form = format!("quantity=1&email=queued@example.org&reservation={queued}&later_tiers=true");
    assert_eq!(send_form(buyer, FORM, &form).await.header("location"), Some(FORM));
    let arrival = Timestamp::from_ms(ReservationId::parse_unverified(&queued).unwrap().arrival_ms);
    let entered = entry(buyer).await;
    assert!(entered["since"] == json!(arrival) && entered["later_tiers"] == true, "{entered}");
    assert_eq!(buyer.poll(&queued).await.json()["status"], "queued");

    assert_eq!(buyer.call("DELETE", LIST, &Value::Null).await.status, 204);
    buyer.cancel(&queued).await;
    buyer.until(&queued, &["cancelled"]).await;
    let own_page = format!("/r/{queued}");
    wait_until("the form leads to the ended wait", async || {
        send_form(buyer, FORM, &form).await.header("location") == Some(own_page.as_str())
    })
    .await;
    queued
}

async fn check_refusals(region: &TestRegion) {
    for email in ["eve@example.org", "Eve+1@example.org", "e.ve@example.org"] {
        let guest = Buyer::new(region).await;
        assert_eq!(enter(&guest, email, Value::Null).await.status, 200);
        assert_eq!(guest.call("DELETE", LIST, &Value::Null).await.status, 204);
    }
    let (guest, other) = (Buyer::new(region).await, Buyer::new(region).await);
    let left = enter_from_the_queue_and_leave(&guest).await;
    for (more, status, code) in [
        (json!({ "email": "eve+2@example.org" }), 429, "rate_limited"),
        (json!({ "email": "eve" }), 400, "invalid_request"),
        (json!({ "tiers": ["Z"] }), 400, "invalid_request"),
        (json!({ "quantity": 99 }), 422, "limit_exceeded"),
        (json!({ "reservation": "x" }), 400, "invalid_request"),
        (json!({ "reservation": left }), 400, "invalid_request"),
        (json!({ "reservation": other.join(1).await }), 403, "forbidden"),
    ] {
        assert_refused(&enter(&guest, ANN, more.clone()).await, status, code, &more.to_string());
    }
    assert_shows(&send_form(&guest, FORM, "quantity=1&email=%3Ci%3E").await, 422, "&#60;i&#62;");
    assert_eq!(query_number(region, "SELECT count(*) FROM list_entry").await, 0);

    region.create_concert("plain", definition(1, Value::Null)).await.unwrap();
    let body = json!({ "quantity": 1, "tiers": ["A"], "email": ANN });
    let answer = guest.call("PUT", "/v1/concerts/plain/waiting-list", &body).await;
    assert_refused(&answer, 409, "conflict", "a concert without a list");
}

async fn join_presale(buyer: &Buyer) -> String {
    let body = json!({ "request_id": Uuid::new_v4(), "quantity": 1, "tiers": ["A"], "code": CODE });
    reservation(&buyer.call("POST", "/v1/concerts/demo/reservations", &body).await)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_rejected_buyer_is_first_for_one_offer_and_a_key_pays_its_hold_without_a_session() {
    let server = MailServer::start().await.unwrap();
    let spec = TestRegionSpec { extra_config: mail_config(&server.url()), ..Default::default() };
    let terms = json!({ "waiting_list_hold_ms": 3_600_000, "refundable": true,
        "public_opens_at": "2047-01-22T09:00:00Z", "codes": [{ "code": CODE, "presale": true }] });
    let region = region_with_spec(spec, 1, terms.clone()).await;
    let (first, ann) = (Buyer::new(&region).await, Buyer::new(&region).await);
    let taken = join_presale(&first).await;
    first.until(&taken, &["held"]).await;
    let rejected = join_presale(&ann).await;
    first.confirm(&region, &first.payment(&taken).await).await;
    ann.until(&rejected, &["rejected"]).await;

    let ben = Buyer::new(&region).await;
    assert_refused(&enter(&ben, BEN, Value::Null).await, 403, "code_required", "no code");
    assert_eq!(enter(&ben, BEN, json!({ "code": CODE })).await.status, 200);
    let change = format!("entry_region=east&quantity=2&any_quantity=true&email={BEN}");
    assert_eq!(send_form(&ben, FORM, &change).await.header("location"), Some(FORM));
    let changed = entry(&ben).await;
    assert!(changed["quantity"] == 2 && changed["tiers"] == json!(["A"]), "{changed}");

    let page = ann.call("GET", &format!("/r/{rejected}"), &Value::Null).await;
    assert_shows(&page, 200, &format!("name=\"reservation\" value=\"{rejected}\""));
    let form = format!("quantity=1&email={ANN}&reservation={rejected}");
    assert_eq!(send_form(&ann, FORM, &form).await.header("location"), Some(FORM));
    let arrival =
        Timestamp::from_ms(ReservationId::parse_unverified(&rejected).unwrap().arrival_ms);
    assert_eq!(entry(&ann).await["since"], json!(arrival));
    for email in [BEN, ANN] {
        let link = mailed_link(&server, email, "/confirm", 0).await;
        assert_eq!(send(&region, "POST", &link).await.status, 200);
    }

    region.create_concert("demo", definition(2, terms)).await.unwrap();
    let given_back = mailed_link(&server, ANN, "/r/", 0).await;
    let offered = enter(&ann, ANN, Value::Null).await.json();
    assert!(given_back.contains(offered["reservation"].as_str().unwrap()), "{offered}");
    let leave = mailed_link(&server, ANN, "/leave", 1).await;
    // A mail program leaves as RFC 8058 describes.
    let mail = server.mails_to(ANN).pop().unwrap().content.replace("\n ", " ");
    let header = format!("List-Unsubscribe: <http://{}{leave}>\n", region.public());
    assert!(mail.replace(":  <", ": <").contains(&header), "{mail}");
    let kind = [("content-type", "application/x-www-form-urlencoded")];
    let left = ask(region.public(), "POST", &leave, &kind, b"List-Unsubscribe=One-Click").await;
    assert_shows(&left, 200, "no longer on");
    assert_shows(&open(&region, &given_back).await, 200, "not been charged");
    let again = enter(&ann, ANN, json!({ "reservation": rejected })).await.json();
    assert!(again["status"] == "unconfirmed" && again["since"] != json!(arrival), "{again}");

    let offer = mailed_link(&server, BEN, "/r/", 0).await;
    for (mail, name) in server.mails_to(BEN).iter().zip(["list-entry", "list-offer"]) {
        mail.save_for_review(name).unwrap();
    }
    let either = json!({ "request_id": Uuid::new_v4(), "quantity": 1, "tiers": ["A", "B"],
        "code": CODE });
    let (late, joins) = (Buyer::new(&region).await, "/v1/concerts/demo/reservations");
    let joined = reservation(&late.call("POST", joins, &either).await);
    assert_eq!(late.until(&joined, &["held"]).await["tier"], "B");
    pay_with_key(&region, &offer, given_back.split_once('?').unwrap().1).await;
    wait_until("the entry ends", async || entry(&ben).await["status"] == "ended").await;

    // A retry finds its join, whether or not a tier is still kept for the list.
    wait_until("no tier is kept", async || {
        query_number(&region, "SELECT count(*) FROM list_due").await == 0
    })
    .await;
    assert_eq!(reservation(&late.call("POST", joins, &either).await), joined);
    check_length_of_offers(&region, &server).await;
}

/// Tier A was sold out, and tier B is on sale.
async fn check_length_of_offers(region: &TestRegion, server: &MailServer) {
    let (buyer, email) = (Buyer::new(region).await, "kim@example.org");
    assert_eq!(enter(&buyer, email, json!({ "tiers": ["B"], "code": CODE })).await.status, 200);
    send(region, "POST", &mailed_link(server, email, "/confirm", 0).await).await;
    mailed_link(server, email, "/r/", 0).await;
    let long = "SELECT count(*) FROM list_entry JOIN reservation USING (concert_id, entry)
        WHERE hold_expires_at > held_at + interval '50 min' AND tier =";
    assert_eq!(query_number(region, &format!("{long} 0")).await, 1);
    assert_eq!(query_number(region, &format!("{long} 1")).await, 0);
    check_codes_of_offer(region, email).await;
}

/// The one-time code of an offer passes the limit of a mailbox, unless the address was changed.
async fn check_codes_of_offer(region: &TestRegion, confirmed: &str) {
    let codes = "SELECT count(*) FROM notification WHERE event = 'access.requested' AND state";
    for email in [confirmed, "stranger@example.org"] {
        let ask_for_code = format!(
            "INSERT INTO list_mail_limit VALUES (sha256('{email}'), now() + interval '2 days');
             UPDATE contact SET email = '{email}' WHERE email = '{confirmed}';
             UPDATE contact SET access_code = '01234567',
                 access_code_until = now() + interval '15 min' WHERE email = '{email}';
             INSERT INTO notification (notification_id, channel, event, concert_id, entry)
             SELECT gen_random_uuid(), 'mail', 'access.requested', concert_id, entry FROM contact
             WHERE email = '{email}'"
        );
        region.sql().await.unwrap().batch_execute(&ask_for_code).await.unwrap();
        let waiting = format!("{codes} = 'waiting'");
        wait_until("the mail has its result", async || query_number(region, &waiting).await == 0)
            .await;
        assert_eq!(query_number(region, &format!("{codes} = 'delivered'")).await, 1, "{email}");
    }
    assert_eq!(query_number(region, &format!("{codes} = 'failed'")).await, 1);
}

async fn pay_with_key(region: &TestRegion, link: &str, other_key: &str) {
    let (page, key) = link.split_once('?').unwrap();
    let api = page.replace("/r/", "/v1/reservations/");
    for path in [page, api.as_str()] {
        assert_eq!(send(region, "GET", &format!("{path}?{other_key}")).await.status, 403);
    }
    let shown = open(region, link).await;
    assert_shows(&shown, 200, &format!("{page}/pay?{key}"));
    assert_eq!(shown.header("set-cookie"), None);
    assert_eq!(send(region, "GET", &format!("{api}?{key}")).await.json()["status"], "held");
    assert_eq!(send(region, "PUT", &format!("{api}/contact?{key}")).await.status, 401);

    let payment = send(region, "POST", &format!("{api}/payment?{key}")).await.json();
    tests::buyer::pay(region.http(), &region.sandbox_url, &payment).await;
    wait_until("the hold is sold", async || send(region, "GET", link).await.status == 303).await;
    assert_shows(&open(region, link).await, 200, "You have 1 ticket");
    assert_eq!(send(region, "DELETE", &format!("{api}?{key}")).await.status, 409);
    assert_eq!(send(region, "POST", &format!("{api}/refund?{key}")).await.status, 401);
}
