//! Passes and trips from the join to the refund: each takes and frees a ticket of all its tiers.

use harness::{TestRegion, TestRegionSpec};
use lab::test_sale::TestSale as _;
use serde_json::{Value, json};
use std::time::Duration;
use tests::buyer::{Buyer, reservation};
use tests::crowd::verify_books;
use tests::raw_http::assert_refused;
use tests::wait_until;
use uuid::Uuid;
use verify::account::ConcertRecords;
use verify::ledger::invariant_state_is_in_the_ledger;
use verify::problems::ProblemList;

use super::export::{assert_revenue_equals, cells, export};
use super::fixtures::*;
use super::refunds::refund;

fn euros(amount: i64) -> Value {
    json!({ "amount": amount * 100, "currency": "EUR" })
}

/// Waits until the node shows a product as sold out, or as on sale.
async fn wait_for_stock(test_region: &TestRegion, product: &str, is_sold_out: bool) {
    wait_until(&format!("{product} is sold out: {is_sold_out}"), async || {
        let concert = test_region.public_concert("demo").await.unwrap();
        let availability = json!(concert.product(product).unwrap().availability);
        (availability == "sold_out") == is_sold_out
    })
    .await;
}

async fn assert_sold_out(test_region: &TestRegion, product: &str) {
    wait_for_stock(test_region, product, true).await;
    let answer = Buyer::new(test_region).await.ask_for("demo", product, Uuid::new_v4(), 1).await;
    assert_refused(&answer, 409, "sold_out", product);
}

/// Returns a new buyer and the id of the hold.
async fn hold(test_region: &TestRegion, product: &str, quantity: u32) -> (Buyer, String) {
    wait_for_stock(test_region, product, false).await;
    let buyer = Buyer::new(test_region).await;
    let id = reservation(&buyer.ask_for("demo", product, Uuid::new_v4(), quantity).await);
    buyer.until(&id, &["held"]).await;
    (buyer, id)
}

async fn pay(test_region: &TestRegion, buyer: &Buyer, id: &str) -> Value {
    buyer.confirm(test_region, &buyer.payment(id).await).await;
    buyer.until(id, &["sold"]).await
}

/// Verifies the books, and returns the available tickets of each tier.
async fn audited_stock(test_region: &TestRegion) -> Vec<i64> {
    test_region.wait_until_settled(Duration::from_secs(40)).await.unwrap();
    let verdict = verify_books(test_region).await;
    verdict.concerts.iter().map(|tier| tier.regions["east"].available).collect()
}

async fn the_archive_counts_each_pass_once(test_region: &TestRegion) {
    let folder = test_region.folder().join("archives");
    run_ops(test_region, &["concert", "settle", "demo", "--yes"]).await;
    let archive = ["concert", "archive", "demo", "--yes", "--into", folder.to_str().unwrap()];
    run_ops(test_region, &archive).await;

    let file = folder.join("demo.archive");
    let verdict = run_ops(test_region, &["verify", "--archive", file.to_str().unwrap()]).await;
    assert_eq!(verdict["account"]["tickets_sold"], 2, "{verdict}");
    assert_eq!(query_number(test_region, "SELECT tickets_sold FROM concert").await, 2);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_pass_sells_out_with_one_day_and_its_refund_frees_a_ticket_of_each() {
    let festival = json!({
        "refundable": true, "transferable": true,
        "tiers": [{"tier": "fri", "price": euros(80), "total": 5},
                  {"tier": "sat", "price": euros(90), "total": 2}],
        "passes": [{"tier": "weekend", "price": euros(150), "takes": ["fri", "sat"],
                    "prices": [{"name": "reduced", "title": "Reduced", "amount": 10_000}]}],
    });
    let mut test_region = region_with_spec(TestRegionSpec::default(), 0, festival).await;
    let (buyer, id) = hold(&test_region, "weekend", 2).await;
    let prices = json!({ "prices": ["full", "reduced"] });
    let chosen = buyer.call("PUT", &format!("/v1/reservations/{id}/prices"), &prices).await;
    assert_eq!(chosen.status, 200, "{}", chosen.text());
    let sold = pay(&test_region, &buyer, &id).await;
    assert_eq!((&sold["tier"], &sold["amount"]), (&json!("weekend"), &euros(250)));
    assert_sold_out(&test_region, "sat").await;
    assert_sold_out(&test_region, "weekend").await;

    assert_eq!(refund(&buyer, &sold, &[&sold["tickets"][1]]).await.status, 202);
    assert_eq!(audited_stock(&test_region).await, [4, 1]);
    let records = ConcertRecords::split(test_region.evidence().await.unwrap());
    let mut records = records.into_values().next().unwrap();
    let account = records.account();
    assert_eq!((account.tickets_sold, account.tickets_refunded), (2, 1));
    assert_eq!(account.money["EUR"].kept, 15_000);

    // The audit notices a pass that has left out one of its days.
    let mut problems = ProblemList::default();
    records.books[0].ledger.retain(|row| row.tier == 0);
    invariant_state_is_in_the_ledger(&records.books[0], &mut problems);
    assert_eq!(problems.into_problems().len(), 1);

    let friend = Buyer::new(&test_region).await;
    buyer.give(sold["tickets"][0].as_str().unwrap(), &friend).await;
    let lines = export(&test_region, "demo").await;
    let exported = Vec::from_iter(lines.iter().map(|line| cells(line, "tier price")));
    assert_eq!(exported, ["weekend|150.00", "weekend|100.00"]);
    assert_revenue_equals(&test_region, &lines).await;

    hold(&test_region, "weekend", 1).await;
    operate(&test_region, "/v1/concerts/demo/cancel").await;
    let kept = "SELECT count(*) FROM reservation WHERE state IN ('held', 'sold')";
    wait_until("both orders end", async || query_number(&test_region, kept).await == 0).await;
    assert_eq!(audited_stock(&test_region).await, [5, 2]);
    the_archive_counts_each_pass_once(&test_region).await;
    assert_healthy(&mut test_region).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_place_of_a_train_is_sold_for_trips_that_share_no_leg() {
    let stops = Vec::from_iter((1..=20).map(|number| format!("Stop {number}")));
    let classes = ["first", "second", "third"]
        .map(|class| json!({ "class": class, "total": 1, "price": euros(12) }));
    let mut test_region = TestRegion::start(TestRegionSpec::default()).await.unwrap();
    let train = json!({ "stops": stops, "classes": classes });
    test_region.create_concert("demo", train).await.unwrap();

    for (trip, legs) in [("first-1-10", 9), ("first-10-20", 10), ("third-18-20", 2)] {
        let (buyer, id) = hold(&test_region, trip, 1).await;
        let sold = pay(&test_region, &buyer, &id).await;
        assert_eq!((&sold["tier"], &sold["amount"]), (&json!(trip), &euros(12 * legs)));
    }
    assert_sold_out(&test_region, "first-9-11").await;

    let expected = [vec![0_i64; 19], vec![1; 19 + 17], vec![0; 2]].concat();
    assert_eq!(audited_stock(&test_region).await, expected);
    assert_healthy(&mut test_region).await;
}
