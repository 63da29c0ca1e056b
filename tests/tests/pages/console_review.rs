//! The tab "Review" for orders of one card in three regions, of which one is cut off for a while.

use harness::TestCluster;
use serde_json::json;
use tests::buyer::{Buyer, pay_by_number, reservation};
use tests::wait_until_stocked;
use uuid::Uuid;

use super::back_office::reload_until;
use super::web_phone::WebPhone;

const CONCERT: &str = "sold-fast";

/// Buys one ticket, and returns its id.
async fn buy(cluster: &TestCluster, at: usize, card: &str) -> (Buyer, String) {
    let buyer = Buyer::at(cluster.regions[at].node.public).await;
    let hold = reservation(&buyer.ask_for(CONCERT, "A", Uuid::new_v4(), 1).await);
    buyer.until(&hold, &["held"]).await;
    let contact = json!({ "name": "Ann", "email": "one@example.org" });
    let path = format!("/v1/reservations/{hold}/contact");
    assert_eq!(buyer.call("PUT", &path, &contact).await.status, 204);
    pay_by_number(cluster.http(), &cluster.sandbox_url, &buyer.payment(&hold).await, card).await;
    let sold = buyer.until(&hold, &["sold"]).await;
    (buyer, sold["tickets"][0].as_str().unwrap().to_owned())
}

/// Begins at a page of the console, as an admin.
pub(super) async fn run(cluster: &TestCluster, browser: &mut WebPhone) {
    let definition = json!({ "title": "Sold Fast", "max_per_person": 1, "max_per_order": 1,
        "transferable": true, "hold_ms": 600_000,
        "tiers": [{ "tier": "A", "price": { "amount": 900, "currency": "EUR" }, "total": 90 }] });
    cluster.create_concert(CONCERT, definition).await.unwrap();
    wait_until_stocked(cluster, CONCERT).await;
    let card = "4000000000000101";
    buy(cluster, 0, card).await;
    let ((owner, ticket), ..) = tokio::join!(
        buy(cluster, 1, card),
        buy(cluster, 0, "4000000000000202"),
        buy(cluster, 1, card),
        buy(cluster, 2, card),
    );
    owner.give(&ticket, &Buyer::at(owner.address).await).await;

    let orders = browser.address().await.join(&format!("/console/concerts/{CONCERT}/orders"));
    browser.open(orders.unwrap().as_str()).await;
    browser.tap(".tabs a", "Review").await;
    browser.find("h3", "One card or account: 4 orders, 4 tickets").await;
    browser.find("h3", "One e-mail address: 3 orders, 3 tickets").await;
    browser.find(".tag", "Transferred").await;
    browser.inspect_wide("review").await;
    browser.tap("button", "Cancel the ticked orders").await;
    browser.find("h2", "Cancel 2 orders with 2 tickets?").await;
    browser.inspect_wide("review-confirmation").await;

    cluster.cut_region(2);
    browser.tap("button", "Cancel and refund").await;
    browser.find(".notice", "1 of 2 orders are cancelled").await;
    browser.find(".alarm", "its orders are missing").await;
    browser.inspect_wide("review-interrupted").await;
    cluster.partition_proxy.heal();
    browser.tap("button", "Go on").await;
    // A reload sends the form again, until the region is back.
    reload_until(browser, "2 of 2 orders are cancelled").await;

    browser.tap("a", "Back to the review").await;
    browser.find("h3", "One card or account: 2 orders, 2 tickets").await;
    browser.tap("button", "Cancel the ticked orders").await;
    browser.find(".alarm", "no order with tickets is ticked").await;
    browser.evaluate("document.querySelector('[value=used]').checked = true", Vec::new()).await;
    browser.tap("button", "Cancel the ticked orders").await;
    browser.tap("button", "Cancel and refund").await;
    browser.find(".done", "1 of 1 order is cancelled").await;

    browser.tap("a", "Back to the review").await;
    browser.tap("summary", "Review with another limit").await;
    browser.fill("#limit", "2").await;
    browser.tap("button", "Review again").await;
    browser.find(".lead", "No payer and no e-mail address has more than 2 tickets").await;
}
