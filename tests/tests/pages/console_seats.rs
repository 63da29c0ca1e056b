//! The console's map has the seats of all regions, and names a region that does not answer.

use harness::{TestCluster, TestClusterSpec};
use tests::buyer::{Buyer, pay, reservation};
use tests::seats::{BALCONY, create_in_cluster, hall, seated_definition};
use tests::wait_until;
use uuid::Uuid;

use super::console::log_in;
use super::seat_choice::{
    tap_seats, the_box_office_chooses_on_the_map, two_phones_tap_the_same_pair,
};
use super::shop::concert_definition;
use super::web_phone::WebPhone;

async fn hold(cluster: &TestCluster, region: usize, tier: &str, quantity: u32) -> (Buyer, String) {
    let buyer = Buyer::at(cluster.regions[region].node.public).await;
    let id = reservation(&buyer.ask_for("play", tier, Uuid::new_v4(), quantity).await);
    buyer.until(&id, &["held"]).await;
    (buyer, id)
}

/// Begins at the receipt of the box office, which has sold seats 2 and 3 of the balcony's row C.
async fn staff_block_seats_and_give_some_to_an_order(browser: &mut WebPhone, console: &str) {
    browser.tap(".done a", "Order ").await;
    browser.find(".pass", "seat 2").await;
    let order = browser.address().await;
    browser.open(&format!("{console}/concerts/theatre/seats")).await;
    browser.tap("a", "Block or release seats").await;
    browser.tap("summary", "Seats by name").await;
    for (field, text) in [("[name=section]", "Balcony"), ("#row", "C"), ("#seats", "3-7")] {
        browser.fill(field, text).await;
    }
    browser.tap("button", "Block seats").await;
    browser.find(".alarm", "Sold: Balcony, row C, seat 3.").await;
    browser.inspect_wide("house-refused").await;
    browser.fill("#seats", "4-7").await;
    browser.tap("button", "Block seats").await;
    browser.find(".done", "Blocked: Balcony, row C").await;

    browser.open(&format!("{console}/concerts/theatre/edit")).await;
    browser.tap("button", "Save").await;
    browser.find(".tabs a", "Seats").await;
    browser.open(&format!("{console}/concerts/theatre/house-seats")).await;
    tap_seats(browser, "Balcony, Row C", [6, 7]).await;
    browser.tap("button", "Release seats").await;
    browser.find(".done", "On sale again: Balcony, row C").await;
    browser.tap(".tabs a", "Seats").await;
    browser.find(".legend .blocked", "2 blocked").await;
    browser.inspect_wide("house-seats").await;

    browser.open(order.as_str()).await;
    browser.tap("a", "Other seats").await;
    tap_seats(browser, "Balcony, Row C", [4, 5]).await;
    browser.inspect_wide("other-seats").await;
    browser.tap("button", "Change seats").await;
    browser.find(".done", "The seats are changed").await;
    browser.find(".events li", "seat 3” to “Balcony, row C, seat 4").await;
    browser.inspect_wide("reseated").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_operator_sees_the_sold_seats_of_all_regions() {
    let regions = vec!["east", "west"];
    let spec = TestClusterSpec { regions, arbiters: 1, ..Default::default() };
    let mut cluster = TestCluster::start(spec).await.unwrap();
    let definition = concert_definition("The Tempest", seated_definition());
    create_in_cluster(&cluster, "play", &hall(), definition).await;
    for (region, tier, quantity) in [(0, "A", 3), (1, "W", 1)] {
        let (buyer, id) = hold(&cluster, region, tier, quantity).await;
        pay(cluster.http(), &cluster.sandbox_url, &buyer.payment(&id).await).await;
        buyer.until(&id, &["sold"]).await;
    }
    Box::pin(two_phones_tap_the_same_pair(&cluster)).await;
    let (mut browser, console) = log_in(&cluster, "console-seats").await;
    Box::pin(the_box_office_chooses_on_the_map(&mut browser, &console)).await;
    Box::pin(staff_block_seats_and_give_some_to_an_order(&mut browser, &console)).await;
    Box::pin(super::console_passes::run(&mut browser)).await;

    hold(&cluster, 1, "B", 2).await;
    browser.open(&format!("{console}/concerts/play")).await;
    browser.tap(".tabs a", "Seats").await;
    browser.find("caption", "Seats by section").await;
    let shows = async |text: &str| {
        browser.reload().await;
        browser.text().await.contains(text)
    };
    // The wheelchair space has two companion seats.
    wait_until("both regions answer", async || shows("6 sold\n2 on hold\n35 free").await).await;
    browser.find("tr", &format!("{BALCONY}0218")).await;

    cluster.regions[0].node.kill();
    wait_until("east is missed", async || shows("No answer from east").await).await;
    browser.find(".legend .sold", "3 sold").await;
    browser.find(".legend .not-known", "not known").await;
    browser.inspect_wide("lost-region").await;
}
