//! The revenue is what buyers have paid, a period has each document once, and a day can be
//! cancelled.

use super::office::Office;
use crate::support::{run_ops, run_ops_json, run_ops_text};
use serde_json::{Value, json};
use tests::buyer::{Buyer, pay, reservation};
use tests::wait_until;
use uuid::Uuid;

const PAGES: &str = "/console/concerts/takings";

fn definition(price: i64) -> Value {
    let tier = json!({
        "tier": "A", "title": "Stalls", "price": {"amount": price, "currency": "EUR"}, "total": 90,
        "prices": [{"name": "fan", "title": "Fan club", "amount": 2500, "needs_code": true}],
    });
    json!({"tiers": [tier], "vat_rate": 19, "codes": [{"code": "FANS-27", "prices": ["fan"]}]})
}

pub(super) async fn run(office: &mut Office) {
    office.open_concert("takings", definition(4950)).await;
    tokio::join!(office.buy(0, "takings", "A", 1, "tam@example.org"), buy_with_code(office));
    office.cluster.create_concert("takings", definition(5950)).await.unwrap();

    the_revenue_keeps_the_prices_that_were_paid(office).await;
    a_period_has_the_documents_of_a_correction(office).await;
    a_day_is_cancelled_after_a_confirmation(office).await;
}

async fn a_day_is_cancelled_after_a_confirmation(office: &Office) {
    let euros = |amount: i64| json!({"amount": amount * 100, "currency": "EUR"});
    let days = json!([
        {"tier": "fri", "title": "Friday", "price": euros(80), "total": 90},
        {"tier": "sat", "title": "Saturday", "price": euros(90), "total": 90},
    ]);
    let pass = json!({"tier": "weekend", "price": euros(150), "takes": ["fri", "sat"]});
    let festival = json!({"tiers": days, "passes": [pass]});
    office.open_concert("storm", festival.clone()).await;
    let (buyer, sold) = office.buy(0, "storm", "weekend", 1, "sam@example.org").await;

    let admin = office.log_in("admin").await;
    let (page, action) =
        ("/console/concerts/storm/cancellation", "/console/concerts/storm/cancel-tier");
    admin.get(page).await.assert_shows(200, "?tier=sat");
    admin.get(&format!("{page}?tier=sat")).await.assert_shows(200, "gets €79.41 back");
    let form = |typed| [("concert", typed), ("tier", "sat"), ("then", "tier")];
    admin.post(action, &form("sat")).await.assert_shows(400, "type storm to confirm");
    let next = admin.post(action, &form("storm")).await.location;

    office.cluster.create_concert("storm", festival).await.unwrap();
    admin.get(&next).await.assert_shows(200, "Saturday is cancelled");
    let ticket = format!("/v1/tickets/{}", sold["tickets"][0].as_str().unwrap());
    wait_until("the pass has its share", async || {
        let shown = buyer.call("GET", &ticket, &Value::Null).await.json();
        shown["line"]["refunds"][0]["amount"] == 7_941 && shown["status"] == "valid"
    })
    .await;
}

async fn buy_with_code(Office { cluster, .. }: &Office) {
    let buyer = Buyer::at(cluster.regions[1].node.public).await;
    let join =
        json!({"request_id": Uuid::new_v4(), "quantity": 1, "tiers": ["A"], "code": "fans27"});
    let send = async || buyer.call("POST", "/v1/concerts/takings/reservations", &join).await;
    wait_until("the queue takes the join", async || send().await.status < 300).await;
    let id = reservation(&send().await);

    assert_eq!(buyer.until(&id, &["held"]).await["amount"]["amount"], 2500);
    pay(cluster.http(), &cluster.sandbox_url, &buyer.payment(&id).await).await;
    buyer.until(&id, &["sold"]).await;
}

async fn the_revenue_keeps_the_prices_that_were_paid(office: &Office) {
    let command = ["concert", "revenue", "takings", "--by", "code"];
    let read = async || run_ops_json(&office.cluster, &command).await;
    wait_until("all orders are summed up", async || {
        let report = read().await;
        report["is_behind"] == false && report["rows"][1].is_object()
    })
    .await;
    let report = read().await;
    let rows = report["rows"].as_array().unwrap().iter().map(|it| json!([it["key"], it["paid"]]));
    assert_eq!(Value::from_iter(rows), json!([["", 4950], ["FANS-27", 2500]]));
    assert!(run_ops_text(&office.cluster, &command).await.contains("€74.50"));
    assert!(!run_ops(&office.cluster, &["concert", "revenue", "unknown"]).await.status.success());

    let programme = office.log_in("programme").await;
    for (page, words) in [
        ("revenue", "Stalls"),
        ("revenue?by=category", "Fan club"),
        ("revenue?by=code", "FANS-27"),
        ("revenue?by=day", "Tickets by day"),
        ("report", "Paid by buyers"),
    ] {
        let shown = programme.get(&format!("{PAGES}/{page}")).await;
        shown.assert_shows(200, words);
        shown.assert_shows(200, "€74.50");
    }
    let hidden = office.log_in("finance").await.get(&format!("{PAGES}/revenue?by=code")).await;
    hidden.assert_shows(200, "With a code");
    assert!(!hidden.text.contains("FANS"), "{}", hidden.text);
}

async fn a_period_has_the_documents_of_a_correction(office: &Office) {
    let finance = office.log_in("finance").await;
    let download = async |format: &str| {
        let fields = [("from", "2020-01-01"), ("to", "2999-12-31"), ("format", format)];
        finance.post("/console/invoices", &fields).await
    };
    let numbers = async || -> Vec<String> {
        let table = download("csv").await.text.replace('"', "");
        let lines = table.lines().filter(|line| line.contains(",takings,"));
        lines.map(|line| line.split(',').next().unwrap().to_owned()).collect()
    };
    wait_until("both invoices are issued", async || numbers().await.len() == 2).await;
    let correct = "invoice correct takings --all --vat-rate 7 --reason rate --yes";
    run_ops_json(&office.cluster, &Vec::from_iter(correct.split(' '))).await;

    let (numbers, archive) = (numbers().await, download("zip").await);
    assert!(numbers.len() == 6 && numbers.is_sorted(), "{numbers:?}");
    assert!(archive.bytes.starts_with(b"PK"), "{}", archive.text);
    let listed = finance.get("/console/invoices?from=2020-01-01&to=2999-12-31").await;
    for number in &numbers {
        // Files are stored as they are, each after its name.
        assert!(archive.text.contains(&format!("{number}.pdf%PDF")), "{number}");
        listed.assert_shows(200, &format!("/console/invoices/{number}/pdf"));
    }
    finance.get(&format!("/console/invoices/{}/pdf", numbers[5])).await.assert_shows(200, "%PDF");

    let backwards = finance.get("/console/invoices?from=2031-06-02&to=2031-06-01").await;
    backwards.assert_shows(400, "The last day is before the first day");
    assert_eq!(backwards.field("from"), "2031-06-02");
}
