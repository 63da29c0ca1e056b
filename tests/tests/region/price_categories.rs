//! Price categories through the API: from the choice to the door, the returns and the audit.

use harness::cluster::secrets::write_once;
use harness::local::testing::temporary_folder;
use harness::webhook_receiver::WebhookReceiver;
use harness::{TestRegion, TestRegionSpec};
use lab::test_sale::TestSale as _;
use serde_json::{Value, json};
use std::time::Duration;
use tests::buyer::{Buyer, reservation};
use tests::crowd::verify_books;
use tests::raw_http::{RawAnswer, ask, assert_refused, bearer};
use tests::wait_until;
use uuid::Uuid;

use super::fixtures::*;
use super::other_regions::check_ticket;
use super::refunds::refund;

const CODE: &str = "HARBOUR-FRIENDS";

fn with_categories(full_price: i64) -> Value {
    let prices = json!([
        { "name": "child", "title": "Child", "amount": 1_500, "needs_full_price": true,
          "proof": "Proof of age" },
        { "name": "member", "amount": 4_000, "fee": 0, "needs_code": true },
    ]);
    let tier = json!({ "tier": "A", "price": { "amount": full_price, "currency": "EUR" },
        "total": 30, "fee": 200, "prices": prices });
    let codes = json!([{ "code": CODE, "prices": ["member"] }]);
    json!({ "tiers": [tier], "vat_rate": 19, "refundable": true, "transferable": true,
        "codes": codes })
}

async fn put_prices(buyer: &Buyer, id: &str, body: Value) -> RawAnswer {
    let answer = buyer.call("PUT", &format!("/v1/reservations/{id}/prices"), &body).await;
    assert!(!answer.text().to_uppercase().contains("FRIENDS"), "{}", answer.text());
    answer
}

/// One field of each element of a list.
fn column(list: &Value, field: &str) -> Value {
    list.as_array().unwrap().iter().map(|element| element[field].clone()).collect()
}

/// Chooses a child, a member and a child, after each mistake that a client can make.
async fn choose(region: &TestRegion, buyer: &Buyer, id: &str) {
    let held = buyer.poll(id).await.json();
    assert_eq!(column(&held["prices"], "name"), json!(["full", "child"]));
    for (body, status, code) in [
        (json!({}), 400, "invalid_request"),
        (json!({ "prices": ["full"] }), 400, "invalid_request"),
        (json!({ "prices": ["full", "full", "nobody"] }), 400, "invalid_request"),
        (json!({ "prices": ["child", "child", "child"] }), 400, "invalid_request"),
        (json!({ "prices": ["full", "full", "member"] }), 400, "invalid_request"),
        (json!({ "prices": ["full", "full", "child"], "code": "guess" }), 403, "code_required"),
    ] {
        assert_refused(&put_prices(buyer, id, body.clone()).await, status, code, &body.to_string());
    }
    let family = json!({ "prices": ["child", "full", "child"] });
    let stranger = put_prices(&Buyer::new(region).await, id, family.clone()).await;
    assert_refused(&stranger, 403, "forbidden", "a stranger");
    assert_eq!(buyer.poll(id).await.json()["amount"]["amount"], 15_000);

    region.create_concert("demo", with_categories(9_000)).await.unwrap();
    assert_eq!(put_prices(buyer, id, family.clone()).await.json()["amount"]["amount"], 8_000);
    let opened = put_prices(buyer, id, json!({ "code": "harbour friends" })).await.json();
    assert_eq!(column(&opened["prices"], "amount"), json!([5_000, 1_500, 4_000]));
    let chosen = put_prices(buyer, id, json!({ "prices": ["child", "member", "child"] })).await;
    assert_eq!(column(&chosen.json()["lines"], "fee"), json!([200, 0, 200]));

    buyer.payment(id).await;
    assert_refused(&put_prices(buyer, id, family).await, 409, "conflict", "a begun payment");
    assert!(buyer.poll(id).await.json().get("prices").is_none());
}

async fn assert_provider_keeps(region: &TestRegion, amount: i64) {
    region.wait_until_settled(Duration::from_secs(40)).await.unwrap();
    verify_books(region).await;
    assert_eq!(region.evidence().await.unwrap().provider.unwrap()[0].kept, amount);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_ticket_keeps_its_own_price_from_the_choice_to_its_refund() {
    let receiver = WebhookReceiver::start().await.unwrap();
    let folder = temporary_folder("seller").unwrap();
    let secret_file = folder.path().join("webhook-secret");
    write_once(&secret_file, &receiver.secret()).unwrap();
    let (url, file) = (receiver.url(), secret_file.display());
    let extra_config = format!("\n[seller_webhook]\nurl = \"{url}\"\nsecret_file = \"{file}\"\n");
    let spec = TestRegionSpec { extra_config, ..TestRegionSpec::default() };
    let mut region = region_with_spec(spec, 30, with_categories(5_000)).await;
    let buyer = Buyer::new(&region).await;
    let id = buyer.hold(3).await;
    choose(&region, &buyer, &id).await;
    buyer.confirm(&region, &buyer.payment(&id).await).await;
    let sold = buyer.until(&id, &["sold"]).await;
    assert_eq!(sold["amount"]["amount"], 7_000);
    assert_eq!(column(&sold["lines"], "vat_rate"), json!([19, 19, 19]));
    assert_eq!(receiver.wait_for(1).await.unwrap()[0].body["data"]["lines"], sold["lines"]);

    let [first, member, last] = [0, 1, 2].map(|index| &sold["tickets"][index]);
    assert_refused(&refund(&buyer, &sold, &[member]).await, 409, "conflict", "children alone");
    assert_eq!(refund(&buyer, &sold, &[first]).await.status, 202);
    assert_provider_keeps(&region, 5_500).await;
    let returned = &receiver.wait_for(2).await.unwrap()[1].body["data"];
    assert_eq!(returned["amount"]["amount"], 1_500);

    let page = async |path: String| buyer.call("GET", &path, &Value::Null).await.text();
    for (ticket, is_warned) in [(member, false), (last, true)] {
        let offer = page(format!("/tickets/{}/transfer", ticket.as_str().unwrap())).await;
        assert_eq!(offer.contains("you cannot return the last"), is_warned, "{offer}");
    }

    let path = format!("/v1/tickets/{}", last.as_str().unwrap());
    let ticket = buyer.call("GET", &path, &Value::Null).await.json();
    assert_eq!(ticket["line"], sold["lines"][2]);
    let door = check_ticket(&region, ticket["code"].as_str().unwrap(), None).await.json();
    let shown = ["category", "category_title", "proof"].map(|field| door[field].as_str());
    assert_eq!(shown, [Some("child"), Some("Child"), Some("Proof of age")]);
    let refused = page(format!("/r/{id}/refund")).await;
    assert!(refused.contains("You have to keep one") && !refused.contains("<form"), "{refused}");
    let history = run_ops(&region, &["trace", &id]).await.to_string();
    assert!(history.contains("(valid, member, 4000 minor units)"), "{history}");

    let sql = region.sql().await.unwrap();
    let damage = "UPDATE reservation SET lines = jsonb_set(lines, '{1,amount}', '4001')";
    sql.batch_execute(damage).await.unwrap();
    let problems = format!("{:?}", region.verify().await.unwrap().problems);
    for invariant in ["invariant_lines", "invariant_payments"] {
        assert!(problems.contains(invariant), "{problems}");
    }
    assert_healthy(&mut region).await;
}

async fn join_with_code(buyer: &Buyer, code: &str) -> String {
    let body = json!({ "request_id": Uuid::new_v4(), "quantity": 2, "tiers": ["A"], "code": code });
    reservation(&buyer.call("POST", "/v1/concerts/demo/reservations", &body).await)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_code_of_a_join_gives_its_price_to_one_hold_of_its_buyer() {
    let region = region_with_spec(TestRegionSpec::default(), 30, with_categories(5_000)).await;
    let (member, other) = (Buyer::new(&region).await, Buyer::new(&region).await);
    let wait_for_discount = async || {
        let held = "SELECT count(*) FROM join_discount JOIN reservation USING (user_hash)
                    WHERE state = 'held'";
        wait_until("a hold awaits its discount", async || query_number(&region, held).await == 1)
            .await;
    };
    let id = join_with_code(&member, CODE).await;
    wait_for_discount().await;
    let guessed = join_with_code(&other, "guess").await;
    assert_eq!(other.until(&guessed, &["held"]).await["amount"]["amount"], 10_000);
    let held = member.until(&id, &["held"]).await;
    assert_eq!(column(&held["lines"], "category"), json!(["member", "member"]));
    assert_eq!(held["amount"]["amount"], 8_000);

    member.cancel(&id).await;
    let id = member.hold(2).await;
    assert_eq!(member.poll(&id).await.json()["amount"]["amount"], 10_000, "a join without a code");

    // This client pays without a look at its hold.
    let hasty = Buyer::new(&region).await;
    let id = join_with_code(&hasty, CODE).await;
    wait_for_discount().await;
    hasty.confirm(&region, &hasty.payment(&id).await).await;
    assert_eq!(hasty.until(&id, &["sold"]).await["amount"]["amount"], 8_000);

    // A repeated join leaves the buyer's own choice.
    put_prices(&other, &guessed, json!({ "prices": ["member", "full"], "code": CODE })).await;
    assert_eq!(join_with_code(&other, CODE).await, guessed);
    assert_eq!(other.poll(&guessed).await.json()["amount"]["amount"], 9_000);
}

async fn wait_for_amount(buyer: &Buyer, id: &str, field: &str, amount: i64) {
    let fits =
        |seen: &Value| seen["status"] == "held" && seen.pointer(field) == Some(&json!(amount));
    buyer.poll_until(id, &format!("a hold whose {field} is {amount}"), fits).await;
}

async fn send_form(buyer: &Buyer, form: &str) -> RawAnswer {
    let token = bearer(&buyer.token);
    let headers = [
        ("authorization", token.as_str()),
        ("content-type", "application/x-www-form-urlencoded"),
        ("sec-fetch-site", "same-origin"),
    ];
    ask(buyer.address, "POST", "/concerts/demo/join", &headers, form.as_bytes()).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_hold_has_the_prices_of_the_steppers_in_its_form() {
    let region = region_with_spec(TestRegionSpec::default(), 30, with_categories(5_000)).await;
    let buyer = Buyer::new(&region).await;
    for (form, mistake) in [
        ("n.A.full=0&n.A.child=", "Choose which tickets you would like</a>"),
        ("n.A.full=1&n.B.full=1", "in one area only"),
        ("n.B.full=1", "no longer available"),
        ("n.A.full=1&n.A.child=-1", "Choose how many"),
        ("n.A.full=60000&n.A.child=60000", "Choose fewer tickets"),
        ("n.A.child=2", "Choose the full price"),
        ("n.A.member=2", "no longer offered"),
    ] {
        let refused = send_form(&buyer, form).await;
        assert!(refused.status == 422 && refused.text().contains(mistake), "{form}");
    }

    for (form, code, tickets, total) in [
        ("n.A.full=1&n.A.child=2", "", 3, 8_000),
        ("n.A.full=1&n.A.child=1", CODE, 2, 5_500),
        ("n.A.full=1&n.A.child=0&n.A.member=1", CODE, 2, 9_000),
        ("first=A&quantity=2", CODE, 2, 8_000),
    ] {
        let buyer = Buyer::new(&region).await;
        let joined = send_form(&buyer, &format!("{form}&code={code}")).await;
        let id = joined.header("location").unwrap().strip_prefix("/r/").unwrap();
        wait_for_amount(&buyer, id, "/amount/amount", total).await;

        // A repeated join for as many tickets gives its prices to the same hold.
        send_form(&buyer, &format!("n.A.full={tickets}")).await;
        wait_for_amount(&buyer, id, "/lines/1/amount", 5_000).await;
    }

    let (link, gzip) = (format!("/concerts/demo?code={CODE}"), [("accept-encoding", "gzip")]);
    let page = ask(region.public(), "GET", &link, &gzip, b"").await;
    assert_eq!(page.header("content-encoding"), Some("gzip"));
    let picture = [("sec-fetch-dest", "image")];
    let ignored = ask(region.public(), "GET", "/concerts/demo?code=guess", &picture, b"").await;
    assert_eq!(ignored.status, 200);
    for (query, status, is_opened) in [(CODE, 200, true), ("guess", 422, false), ("", 200, false)] {
        let link = format!("/concerts/demo?code={query}");
        let page = ask(region.public(), "GET", &link, &[], b"").await;
        assert_eq!((page.status, page.text().contains("n.A.member")), (status, is_opened));
        assert_eq!(page.header("cache-control") == Some("private, no-store"), !query.is_empty());
    }
}
