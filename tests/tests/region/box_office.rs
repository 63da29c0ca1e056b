//! The guest list and the box office: issuing, repeating, refunds by hand, and the books.

use futures::future::join_all;
use harness::local::testing::temporary_folder;
use harness::mail_server::MailServer;
use harness::{TestRegion, TestRegionSpec};
use region_api::Timestamp;
use serde_json::{Value, json};
use tests::buyer::Buyer;
use tests::crowd::verify_books;
use tests::gates::gate_definition;
use tests::raw_http::{RawAnswer, assert_refused, call};
use tests::wait_until;
use uuid::Uuid;

use super::fixtures::*;
use super::mails::{ADDRESS, mail_config};

/// A concert that asks everything of its buyers: a code, a challenge and an account.
fn strict_concert() -> Value {
    let price = json!({ "amount": 5000, "currency": "EUR" });
    let prices = json!([
        { "name": "child", "amount": 2000, "needs_full_price": true },
        { "name": "member", "amount": 4000, "needs_code": true },
    ]);
    json!({
        "guests": false, "challenge": true, "vat_rate": 19,
        "public_opens_at": "2047-01-22T09:00:00Z",
        "codes": [{ "code": "FANS-31", "presale": true }],
        "tiers": [
            { "tier": "A", "price": price, "total": 20, "fee": 200, "prices": prices },
            { "tier": "guests", "price": price, "total": 2, "hidden": true },
        ],
    })
}

/// A new request for a ticket of tier A in cash. `more` overrides its fields.
fn request(more: Value) -> Value {
    let mut body = json!({
        "request_id": Uuid::new_v4(), "tier": "A", "quantity": 1, "paid_by": "cash",
        "reason": "at the door",
    });
    body.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    body
}

async fn issue(region: &TestRegion, concert: &str, body: &Value) -> RawAnswer {
    let (node, token) = (region.nodes[0].admin, region.admin().unwrap().token);
    call(node, &token, "POST", &format!("/v1/concerts/{concert}/issue"), body).await
}

/// Checks the answer with tickets, and returns their order number.
#[track_caller]
fn order_of(answer: &RawAnswer, amount: &str) -> String {
    assert!(answer.status == 200 && answer.body.starts_with(b"%PDF"), "{}", answer.text());
    assert_eq!(answer.header("x-boxoffice-amount"), Some(amount));
    answer.header("x-boxoffice-order").unwrap().to_owned()
}

/// A buyer holds the only ticket of `demo`, and gives it back after the request has ended.
async fn check_nothing_is_left_of_a_late_request(region: &TestRegion) {
    let buyer = Buyer::new(region).await;
    let held = buyer.hold(1).await;
    let body = request(json!({}));
    let late = issue(region, "demo", &body).await;
    assert_refused(&late, 409, "conflict", "no ticket in time");
    assert!(late.text().contains("no tickets were issued"), "{}", late.text());

    buyer.cancel(&held).await;
    assert_refused(&issue(region, "demo", &body).await, 409, "conflict", "the same request");
    Buyer::new(region).await.hold(1).await;
}

async fn check_refusals(region: &TestRegion) {
    let [now, tomorrow] = [0, 86_400_000].map(|later_ms| Timestamp::from_ms(now_ms() + later_ms));
    let draw = json!({ "entry_opens_at": now, "draw_at": tomorrow.plus_ms(60_000) });
    for (name, concert, status, code) in [
        ("gate", gate_definition(5, 60), 409, "conflict"),
        (
            "gala",
            definition(5, json!({ "draw": draw, "sale_opens_at": tomorrow })),
            409,
            "conflict",
        ),
        ("later", definition(5, json!({ "sale_opens_at": tomorrow })), 409, "sale_not_open"),
        ("named", definition(5, json!({ "max_per_identity": 1 })), 400, "invalid_request"),
    ] {
        region.create_concert(name, concert).await.unwrap();
        assert_refused(&issue(region, name, &request(json!({}))).await, status, code, name);
    }
    let document = |name: &str| request(json!({ "name": name, "identity_number": "AB 123" }));
    order_of(&issue(region, "named", &document("Zoë O'Neil")).await, "5000");
    let second = issue(region, "named", &document("zoe oneil")).await;
    assert_refused(&second, 422, "limit_exceeded", "the same document");

    for more in [
        json!({ "tier": "Z" }),
        json!({ "prices": ["child"] }),
        json!({ "prices": ["senior"] }),
        json!({ "language": "xx" }),
    ] {
        let refused = issue(region, "strict", &request(more.clone())).await;
        assert_refused(&refused, 400, "invalid_request", &more.to_string());
    }
}

/// The first attempt fails between hold and sale. Returns the order number.
async fn sell_to_a_family(region: &TestRegion) -> String {
    let family = json!({ "quantity": 3, "prices": ["full", "child", "member"], "email": ADDRESS });
    let (mut body, sql) = (request(family), region.sql_superuser().await.unwrap());
    let fail = "ALTER TABLE reservation ADD CONSTRAINT fails CHECK (lines IS NULL) NOT VALID";
    sql.batch_execute(fail).await.unwrap();
    assert!(issue(region, "strict", &body).await.status >= 500);
    sql.batch_execute("ALTER TABLE reservation DROP CONSTRAINT fails").await.unwrap();

    let (one, other) = tokio::join!(issue(region, "strict", &body), issue(region, "strict", &body));
    let order = order_of(&one, "11000");
    assert_eq!(order_of(&other, "11000"), order);
    body["paid_by"] = json!("terminal");
    assert_refused(&issue(region, "strict", &body).await, 409, "conflict", "another payment");
    order
}

async fn invite_two_guests(region: &TestRegion) {
    let folder = temporary_folder("guests").unwrap();
    let files = ["first.pdf", "second.pdf"].map(|name| folder.path().join(name));
    let [first, second] = [0, 1].map(|index| files[index].to_str().unwrap());
    let command = ["ticket", "issue", "strict", "--tier=guests", "--quantity=2", "--reason=band"];
    let run = |more: &[&'static str], file| [&command[..], more, &["--output", file]].concat();
    let issued = run_ops(region, &run(&["--name=Ann"], first)).await;
    assert_eq!(issued["amount"]["amount"], 0);
    assert!(std::fs::read(first).unwrap().starts_with(b"%PDF"));
    assert_eq!(try_ops(region, &run(&[], first)).await.status.code(), Some(2), "the file exists");

    let id = ["--request-id", issued["request_id"].as_str().unwrap()];
    let again = run_ops(region, &[&run(&["--name=Ann"], second)[..], &id].concat()).await;
    assert_eq!(again["order"], issued["order"]);
    let third = issue(region, "strict", &request(json!({ "tier": "guests" }))).await;
    assert_refused(&third, 409, "sold_out", "a third guest");
}

/// Refunds the child's ticket, and then the rest with the cancellation.
async fn refund_by_hand(region: &TestRegion, order: &str) {
    let refund = ["ticket", "refund", "strict", order, "--ticket=2", "--reason=ill", "--yes"];
    let refunded = run_ops(region, &refund).await;
    assert_eq!(
        (&refunded["paid_by"], &refunded["amount"]["amount"]),
        (&json!("cash"), &json!(2000))
    );
    let sums = json!(verify_books(region).await.box_office);
    let cash = json!({
        "concert": "strict", "paid_by": "cash", "currency": "EUR", "tickets_sold": 3,
        "tickets_refunded": 1, "received": 11_000, "refunded": 2000,
    });
    assert_eq!((&sums[2], &sums[1]["paid_by"]), (&cash, &json!("guest")));

    assert_cash(region, order, "20.00", "0.00").await;
    pay_back_all(region).await;
    assert_cash(region, order, "0.00", "20.00").await;

    let cancelled = run_ops(region, &["concert", "cancel", "strict", "--yes"]).await;
    let amount = json!({ "amount": 9000, "currency": "EUR" });
    let by_hand = json!([{ "order": order, "paid_by": "cash", "amount": amount }]);
    assert_eq!(cancelled["regions"][0]["by_hand"], by_hand);
    assert_eq!(query_number(region, "SELECT count(*) FROM refund").await, 0);

    assert_cash(region, order, "90.00", "20.00").await;
    let refused = try_ops(region, &["concert", "settle", "strict", "--wait=0s"]).await;
    let said = String::from_utf8([refused.stdout, refused.stderr].concat()).unwrap();
    assert!(!refused.status.success() && said.contains("1 refunds to pay back by hand"), "{said}");

    let path = format!("/v1/concerts/strict/orders/{order}/pay-back");
    let (node, token) = (region.nodes[0].admin, region.admin().unwrap().token);
    let pay_back = async |cents: i64| {
        let body = json!({ "amount": { "amount": cents, "currency": "EUR" } });
        call(node, &token, "POST", &path, &body).await
    };
    let other_sum = pay_back(2000).await;
    assert!(other_sum.status == 409 && other_sum.text().contains("is owed €90.00"));
    for applied in [true, false] {
        assert_eq!(pay_back(9000).await.json(), json!({ "applied": applied }));
    }
    assert_cash(region, order, "0.00", "110.00").await;
}

/// The list of refunds, the export and the till agree on the only order that was paid in cash.
async fn assert_cash(region: &TestRegion, order: &str, owed: &str, refunded: &str) {
    let cents = |text: &str| text.replace('.', "").parse::<i64>().unwrap();
    let open = run_ops(region, &["refund", "list"]).await;
    let open = open["refunds"].as_array().unwrap();
    assert!(open.iter().all(|it| it["order"] == order && it["status"] == "by_hand"), "{open:?}");
    let listed: i64 = open.iter().map(|it| it["owed"]["amount"].as_i64().unwrap()).sum();

    let lines = super::export::export(region, "strict").await;
    let exported = |column: &str| lines.iter().map(|line| cents(&line[column])).sum::<i64>();
    let (node, token) = (region.nodes[0].admin, region.admin().unwrap().token);
    let till = call(node, &token, "GET", "/v1/till", &Value::Null).await.json();
    let rows = till["rows"].as_array().unwrap().iter();
    let paid_back: i64 = rows.map(|row| row["paid_back"].as_i64().unwrap()).sum();
    assert_eq!([listed, exported("owed")], [cents(owed); 2]);
    assert_eq!([paid_back, exported("refunded")], [cents(refunded); 2]);
}

/// Records all open refunds of the box office as paid.
pub(super) async fn pay_back_all(region: &TestRegion) {
    for refund in run_ops(region, &["refund", "list"]).await["refunds"].as_array().unwrap() {
        if refund["status"] == "by_hand" {
            let id = refund["id"].as_str().unwrap();
            run_ops(region, &["refund", "paid", id, "--reason=cash", "--yes"]).await;
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_box_office_issues_each_request_once_and_its_money_stays_apart() {
    let mails = MailServer::start().await.unwrap();
    let extra_config =
        mail_config(&mails.url()) + "\n[seller]\nname = 'Tide'\naddress = 'Quay 1'\n";
    let spec = TestRegionSpec { extra_config, ..TestRegionSpec::default() };
    let region = &region_with_spec(spec, 1, json!({})).await;
    region.create_concert("strict", strict_concert()).await.unwrap();
    let sell_and_refund = async {
        check_refusals(region).await;
        let order = sell_to_a_family(region).await;
        assert!(mails.wait_for(1).await.unwrap()[0].content.contains("tickets.pdf"));
        invite_two_guests(region).await;
        refund_by_hand(region, &order).await;
    };
    tokio::join!(check_nothing_is_left_of_a_late_request(region), sell_and_refund);
    // Both of the simultaneous requests may have mailed the tickets.
    let first = mails.wait_for(3).await.unwrap();
    assert!(first.iter().any(|mail| mail.content.contains("You paid at the box office")));
    let reasons = "SELECT count(*) FROM operator_action
                   WHERE action = 'issue tickets' AND details ? 'reason'";
    assert_eq!(query_number(region, reasons).await, 3);
    wait_until("the invoice and two credit notes exist", async || {
        query_number(region, "SELECT count(*) FROM invoice").await == 3
    })
    .await;

    let settled = run_ops(region, &["concert", "settle", "strict"]).await;
    let account = &settled["settled"]["strict"];
    assert_eq!(
        (&account["money"], &account["box_office"][1]["refunded"]),
        (&json!({}), &json!(11_000))
    );
    let sql = region.sql().await.unwrap();
    sql.batch_execute("UPDATE reservation SET paid_by = 'guest' WHERE paid_by = 'cash'")
        .await
        .unwrap();
    let wrong = try_ops(region, &["verify"]).await;
    assert!(String::from_utf8_lossy(&wrong.stdout).contains("invariant_box_office"), "{wrong:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_undone_sale_is_paid_back_and_an_earlier_refund_of_it_stays_open() {
    let region = &region_with_spec(TestRegionSpec::default(), 5, json!({})).await;
    let order = order_of(&issue(region, "demo", &request(json!({ "quantity": 2 }))).await, "10000");
    let refund = ["ticket", "refund", "demo", &order, "--ticket=2", "--reason=ill", "--yes"];
    run_ops(region, &refund).await;

    let (node, token) = (region.nodes[0].admin, region.admin().unwrap().token);
    let path = format!("/v1/concerts/demo/orders/{order}/undo");
    let undone = call(node, &token, "POST", &path, &Value::Null).await;
    assert_eq!(undone.status, 200, "{}", undone.text());
    let refunds = "SELECT count(*) FROM hand_refund h JOIN ticket t USING (refund_id)";
    for state in ["t.number = 1 AND h.done_at IS NOT NULL", "t.number = 2 AND h.done_at IS NULL"] {
        assert_eq!(query_number(region, &format!("{refunds} WHERE {state}")).await, 1, "{state}");
    }
}

/// Asks without `anytime`, which the refusal must name, and then with it.
async fn check_lifted(region: &TestRegion, concert: &str, more: Value, amount: &str) {
    let mut body = request(more);
    let refused = issue(region, concert, &body).await.text();
    assert!(refused.contains("--anytime"), "{concert}: {refused}");

    body["anytime"] = json!(true);
    let (one, other) = tokio::join!(issue(region, concert, &body), issue(region, concert, &body));
    assert_eq!(order_of(&one, amount), order_of(&other, amount));
}

async fn check_not_lifted(region: &TestRegion, concert: &str, code: &str) {
    for anytime in [false, true] {
        let refused = issue(region, concert, &request(json!({ "anytime": anytime }))).await;
        assert_refused(&refused, 409, code, concert);
        assert!(!refused.text().contains("--anytime"), "{}", refused.text());
    }
}

fn in_hours(hours: i64) -> Timestamp {
    Timestamp::from_ms(now_ms().saturating_add_signed(hours * 3_600_000))
}

async fn issue_before_and_after_the_sale(region: &TestRegion) {
    let draw = json!({ "entry_opens_at": in_hours(1), "draw_at": in_hours(25) });
    let price = json!({ "amount": 5000, "currency": "EUR" });
    let tiers = json!([
        { "tier": "A", "price": price, "total": 5 },
        { "tier": "press", "price": price, "total": 2, "hidden": true },
    ]);
    let began = |hours| json!({ "sale_opens_at": in_hours(-48), "starts_at": in_hours(hours) });
    let gala = json!({ "sale_opens_at": in_hours(24), "draw": draw, "tiers": tiers });
    for (name, more) in [
        ("later", json!({ "sale_opens_at": in_hours(24) })),
        ("named", json!({ "max_per_identity": 1 })),
        ("tonight", began(-1)),
        ("past", began(-13)),
        ("gala", gala),
    ] {
        region.create_concert(name, definition(5, more)).await.unwrap();
    }

    for concert in ["later", "named", "tonight"] {
        check_lifted(region, concert, json!({}), "5000").await;
    }
    check_lifted(region, "gala", json!({ "tier": "press", "quantity": 2 }), "10000").await;
    check_not_lifted(region, "gala", "conflict").await;
    check_not_lifted(region, "past", "sale_closed").await;

    let drawn = definition(5, json!({ "sale_opens_at": in_hours(24), "draw": draw }));
    let refused = region.create_concert("later", drawn).await.err().unwrap();
    assert!(format!("{refused:#}").contains("some are issued"), "{refused:#}");
    run_ops(region, &["concert", "cancel", "tonight", "--yes"]).await;
    check_not_lifted(region, "tonight", "sale_closed").await;
}

/// Sells one ticket of `demo` with the command, to somebody without an e-mail address.
async fn sell_to_a_firm(region: &TestRegion) {
    let folder = temporary_folder("firm").unwrap();
    let tickets = folder.path().join("tickets.pdf");
    let more =
        [format!("--output={}", tickets.display()), format!("--request-id={}", Uuid::new_v4())];
    let command = "ticket issue demo --anytime --tier=A --paid-by=cash --reason=door --name=Zoë \
                   --billing-name=Reef --billing-address=Pier --billing-address=Kiel";
    let words = Vec::from_iter(command.split(' ').chain(more.iter().map(String::as_str)));
    let mut issued = Value::Null;
    // On a busy machine, the invoice may get its number only after the first answer.
    wait_until("the invoice is written", async || {
        issued = run_ops(region, &words).await;
        std::fs::remove_file(&tickets).unwrap();
        issued["invoice"].is_object()
    })
    .await;

    let invoice = std::fs::read(issued["invoice"]["file"].as_str().unwrap()).unwrap();
    assert!(invoice.starts_with(b"%PDF"));
    let billed = "SELECT count(*) FROM invoice WHERE document #>> '{buyer,name}' = 'Reef'
                  AND document #>> '{buyer,address}' = E'Pier\\nKiel'";
    assert_eq!(query_number(region, billed).await, 1);

    let named = "SELECT count(*) FROM contact WHERE name = 'Zoë'";
    assert_eq!(query_number(region, named).await, 1);
    assert_eq!(query_number(region, "SELECT count(*) FROM notification").await, 0);
    run_ops(region, &["people", "forget", "--yes", "--user", issued["user"].as_str().unwrap()])
        .await;
    assert_eq!(query_number(region, named).await, 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn with_anytime_only_the_stock_limits_staff_until_the_concert_ends() {
    let mails = MailServer::start().await.unwrap();
    let extra_config =
        mail_config(&mails.url()) + "\n[seller]\nname = 'Tide'\naddress = 'Quay 1'\n";
    let spec = TestRegionSpec { extra_config, ..TestRegionSpec::default() };
    let region = &region_with_spec(spec, 26, json!({ "vat_rate": 19, "max_per_order": 2 })).await;
    issue_before_and_after_the_sale(region).await;
    check_lifted(region, "demo", json!({ "quantity": 20, "paid_by": "guest" }), "0").await;

    run_ops(region, &["concert", "pause", "demo"]).await;
    let buyer = Buyer::new(region).await;
    let waiting = buyer.join(1).await;
    check_lifted(region, "demo", json!({}), "5000").await;
    assert_eq!(buyer.poll(&waiting).await.json()["status"], "queued");

    run_ops(region, &["concert", "close", "demo"]).await;
    buyer.until(&waiting, &["rejected"]).await;
    check_lifted(region, "demo", json!({}), "5000").await;
    sell_to_a_firm(region).await;

    // Five counters ask for the last three tickets.
    let bodies = [(); 5].map(|()| request(json!({ "anytime": true })));
    let answers = join_all(bodies.iter().map(|body| issue(region, "demo", body))).await;
    let mut statuses = Vec::from_iter(answers.iter().map(|answer| answer.status));
    statuses.sort_unstable();
    assert_eq!(statuses, [200, 200, 200, 409, 409]);
    let further = issue(region, "demo", &request(json!({ "anytime": true }))).await;
    assert_refused(&further, 409, "sold_out", "no ticket is left");
    verify_books(region).await;

    run_ops(region, &["concert", "settle", "demo"]).await;
    let late = issue(region, "demo", &request(json!({ "anytime": true }))).await;
    assert_refused(&late, 409, "sale_closed", "a settled concert");
}
