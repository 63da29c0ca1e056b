//! A promoter's work in a browser without scripts: from a hall and a draft, through sales in three
//! regions, to a revenue that equals the provider's.

use harness::TestCluster;
use harness::mail_server::MailServer;
use serde_json::json;
use std::path::Path;
use tests::buyer::{Buyer, change_payment, pay, reservation};
use tests::{wait_until, wait_until_stocked};
use uuid::Uuid;

use super::promoter::{fill_all, provider_cents};
use super::web_phone::WebPhone;

const CONCERT: &str = "moonlight-strings";
const TITLE: &str = "Moonlight Strings";
/// One buyer in each region. The second mistypes her address.
const BUYERS: [(&str, &str); 3] = [
    ("Ann Lee", "ann@example.org"),
    ("Béa Example", "bae@example.org"),
    ("Cem Ada", "cem@example.org"),
];
const CORRECTED: &str = "bea@example.org";

/// Begins at a page of the console.
pub(super) async fn run(cluster: &TestCluster, mail: &MailServer, browser: &mut WebPhone) {
    let earlier_cents = provider_cents(cluster).await;
    browser.turn_scripts_off().await;
    store_hall(browser).await;
    draft_and_publish(browser).await;
    sell(cluster).await;
    correct_and_refund(browser).await;
    add_guest(browser).await;
    write_to_buyers(browser, mail).await;

    // Six tickets at €49.50, of which one is refunded.
    let is_refunded = async || provider_cents(cluster).await - earlier_cents == 24_750;
    wait_until("the provider has refunded the ticket", is_refunded).await;
    read_money(browser, "€247.50").await;
    undo_a_sale(browser).await;
    Box::pin(refund_an_amount_and_erase(cluster, browser)).await;
}

async fn undo_a_sale(browser: &mut WebPhone) {
    go_to(browser, ".tabs", "Box office").await;
    browser.fill("#count-1", "2").await;
    browser.tap("button", "Issue tickets").await;
    browser.find(".notice", "Nothing is issued yet").await;
    browser.inspect_wide("box-office-total").await;
    browser.tap("button", "Issue tickets: €99.00 in cash").await;
    browser.tap(".done a", "Undo").await;
    browser.tap("button", "Undo the sale and pay back €99.00").await;
    browser.find(".done", "pay it back yourself").await;

    go_to(browser, ".side", "Box office").await;
    browser.tap("a", TITLE).await;
    browser.tap("a", "Count the till").await;
    browser.find("td", "€99.00").await;
    browser.inspect_wide("till").await;
}

async fn refund_an_amount_and_erase(cluster: &TestCluster, browser: &mut WebPhone) {
    go_to(browser, ".side", "Orders").await;
    browser.tap(".row-link", BUYERS[2].0).await;
    browser.tap("a", "Refund an amount").await;
    fill_all(browser, &[("amount", "10,-"), ("reason", "Restricted view")]).await;
    browser.inspect_wide("refund-amount").await;
    browser.tap("button", "Refund an amount").await;
    browser.find(".events", "Restricted view · €10.00").await;

    let sql = cluster.sql(2).await.unwrap();
    let sent = "SELECT intent FROM refund WHERE reason = 'amount' AND done_at IS NOT NULL";
    wait_until("the amount is sent", async || !sql.query(sent, &[]).await.unwrap().is_empty())
        .await;
    let intent: String = sql.query_one(sent, &[]).await.unwrap().get(0);
    change_payment(cluster.http(), &cluster.cluster_file(), &intent, "refund-failed").await;
    go_to(browser, ".side", "Orders").await;
    browser.tap("a", "Failed refunds").await;
    browser.wait_for_heading("Failed refunds").await;
    reload_until(browser, "Send €10.00 again").await;
    browser.inspect_wide("failed-refunds").await;
    browser.tap("button", "Find the order").await;
    browser.tap("tr:only-child .row-link", BUYERS[2].0).await;
    browser.find("a", "failed refunds").await;
    let order = browser.address().await;
    browser.tap("a", "failed refunds").await;
    browser.tap("button", "Send €10.00 again").await;
    browser.find(".done", "being sent again").await;

    browser.open(order.as_str()).await;
    browser.tap("button", "Erase buyer").await;
    browser.find("h2", "This is kept").await;
    browser.inspect_wide("erase").await;
    browser.tap("button", "Erase this buyer").await;
    browser.find(".done", "erased in all regions").await;
}

/// Follows a link of the navigation or of a concert's tabs.
async fn go_to(browser: &WebPhone, menu: &str, name: &str) {
    browser.tap(&format!("{menu} a"), name).await;
    browser.find(&format!("{menu} [aria-current]"), name).await;
}

/// For figures that the regions add up in the background.
pub(super) async fn reload_until(browser: &WebPhone, text: &str) {
    wait_until(text, async || {
        browser.reload().await;
        browser.text().await.contains(text)
    })
    .await;
}

async fn store_hall(browser: &mut WebPhone) {
    let folder = WebPhone::shared_folder();
    let (file, mut table) = (folder.path().join("hall.csv"), "row,seat,category\n".to_owned());
    table.extend((0..120).map(|seat| format!("{},{},Stalls\n", seat / 10 + 1, seat % 10 + 1)));
    std::fs::write(&file, table).unwrap();

    go_to(browser, ".side", "Halls").await;
    browser.inspect_wide("halls").await;
    browser.fill("#name", "Lantern, seated").await;
    browser.choose_file("#hall", &file).await;
    browser.tap("button", "Preview the hall").await;
    browser.wait_for_picture("main img").await;
    browser.inspect_wide("hall").await;
    browser.tap("button", "Store this hall").await;
    browser.find("button", "Save the name").await;
    browser.find("h1", "Lantern, seated").await;
    browser.inspect_wide("stored-hall").await;
}

async fn draft_and_publish(browser: &mut WebPhone) {
    browser.tap("a", "New concert in this hall").await;
    let fields = [
        ("title", TITLE),
        ("venue", "Lantern Theatre"),
        ("starts_at", "2047-03-20T20:00"),
        ("sale_opens_at", "2020-01-10T10:00"),
        ("vat_rate", "9"),
        ("tier-0-price", "49.505"),
    ];
    fill_all(browser, &fields).await;
    let poster = Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("../ops/starter/src/concert/demo_posters/demo-seoul.png");
    browser.choose_file("#picture", &poster).await;
    browser.tap("summary", "Rules").await;
    browser.tap("label", "Door staff may search").await;
    browser.tap("button", "Save").await;
    browser.find("#tier-0-price[aria-invalid]", "").await;
    browser.fill("#tier-0-price", "49.50").await;
    browser.tap("button", "Save").await;
    browser.find("h1 .tag", "Draft").await;
    browser.wait_for_picture("img[src*=pictures]").await;
    browser.inspect_wide("draft").await;

    let overview = browser.address().await;
    browser.tap(".head a", "Edit").await;
    browser.wait_for_picture(".upload img[src*=pictures]").await;
    browser.illustrate("selling/form", "html").await;
    browser.open(overview.as_str()).await;
    try_preview(browser).await;
    browser.open(overview.as_str()).await;
    browser.tap("a", "Delete").await;
    browser.wait_for_heading("Delete Moonlight Strings?").await;
    browser.inspect_wide("delete").await;
    browser.tap("a", "Go back").await;
    browser.tap("button", "Publish").await;
    browser.find("h1 .tag", "On sale").await;
}

/// The preview has the buyers' map and steppers, which need scripts.
async fn try_preview(browser: &mut WebPhone) {
    browser.allow_scripts(true).await;
    browser.tap("a", "Preview").await;
    browser.find(".notice", "This is a preview").await;
    browser.wait_for_heading(TITLE).await;
    // The map moves the steppers when it appears.
    browser.find("#seat-0.tier-1", "").await;
    browser.tap("button", "More: Stalls").await;
    // The page begins with two tickets.
    browser.find("#total", "€148.50").await;
    browser.find("#join:disabled", "").await;
    browser.inspect_wide("preview").await;
}

async fn sell(cluster: &TestCluster) {
    wait_until_stocked(cluster, CONCERT).await;
    cluster.wait_until_shown(CONCERT).await.unwrap();
    for (region, (name, email)) in cluster.regions.iter().zip(BUYERS) {
        let buyer = Buyer::at(region.node.public).await;
        let id = reservation(&buyer.ask_for(CONCERT, "stalls", Uuid::new_v4(), 2).await);
        buyer.until(&id, &["held"]).await;
        let contact = json!({ "name": name, "email": email });
        let given = buyer.call("PUT", &format!("/v1/reservations/{id}/contact"), &contact).await;
        assert!(given.status < 300, "{}", given.text());
        pay(cluster.http(), &cluster.sandbox_url, &buyer.payment(&id).await).await;
        buyer.until(&id, &["sold"]).await;
    }
}

async fn correct_and_refund(browser: &mut WebPhone) {
    go_to(browser, ".side", "Orders").await;
    for (name, _) in BUYERS {
        reload_until(browser, name).await;
    }
    browser.inspect_wide("orders").await;
    browser.fill("#q", "bea exa").await;
    browser.tap("button", "Find").await;
    browser.find("#q[value='bea exa']", "").await;
    browser.tap("tr:only-child .row-link", "").await;

    browser.tap("a", "Change address").await;
    browser.fill("#email", CORRECTED).await;
    browser.tap("button", "Change address").await;
    browser.find(".panel", CORRECTED).await;
    // The narrowest screen with two columns leaves a ticket's text room beside its buttons.
    let screen = json!({ "width": 1100, "height": 900, "deviceScaleFactor": 1, "mobile": false });
    browser.command("Emulation.setDeviceMetricsOverride", screen).await;
    let width = browser.evaluate("return document.querySelector('.pass p').offsetWidth", vec![]);
    assert!(width.await.as_u64().unwrap() >= 180);
    browser.tap(".pass a", "Refund").await;
    browser.fill("#reason", "Cannot come").await;
    browser.inspect_wide("refund").await;
    browser.tap("button", "Refund").await;
    browser.find(".pass[data-state=ended]", "").await;
    browser.find(".pass[data-state=sold]", "").await;
    browser.inspect_wide("order").await;
    browser.illustrate("selling/order", "html").await;
}

async fn add_guest(browser: &mut WebPhone) {
    go_to(browser, ".side", "Box office").await;
    browser.tap("a", TITLE).await;
    fill_all(browser, &[("count-1", "1"), ("name", "Gus Friend")]).await;
    browser.tap("label", "Guest").await;
    browser.tap("button", "Issue tickets").await;
    browser.find(".notice.done a", "Tickets as PDF").await;
    browser.inspect_wide("box-office").await;

    go_to(browser, ".tabs", "Door").await;
    browser.fill("[name=search]", "Example").await;
    browser.tap("button", "Search").await;
    browser.find("button", "Admit").await;
    browser.inspect_wide("door").await;
    browser.illustrate("selling/door", "html").await;
    browser.tap("button", "Show a QR code").await;
    browser.find(".qr svg", "").await;
    browser.inspect_wide("door-code").await;
}

async fn write_to_buyers(browser: &mut WebPhone, mail: &MailServer) {
    go_to(browser, ".tabs", "Messages").await;
    fill_all(browser, &[("subject", "No parking"), ("text", "Please come by tram.")]).await;
    browser.tap("button", "Preview").await;
    browser.find("h2", "This mails 3 buyers").await;
    browser.find("blockquote", "Please come by tram.").await;
    browser.tap("button", "Send now").await;
    browser.find(".notice.done", "").await;
    browser.inspect_wide("messages").await;

    let has_message =
        |to: &str| mail.mails_to(to).iter().any(|it| it.header("Subject").contains("No parking"));
    for address in [BUYERS[0].1, CORRECTED, BUYERS[2].1] {
        wait_until(address, async || has_message(address)).await;
    }
    assert!(!has_message(BUYERS[1].1));
}

async fn read_money(browser: &mut WebPhone, revenue: &str) {
    go_to(browser, ".tabs", "Revenue").await;
    reload_until(browser, &format!(" provider\n{revenue}")).await;
    browser.find(".figures > :first-child b", revenue).await;
    browser.inspect_wide("revenue").await;
    browser.illustrate("selling/revenue", "html").await;
    go_to(browser, ".side", "Invoices").await;
    browser.inspect_wide("invoices").await;
    go_to(browser, ".side", "Concerts").await;
    browser.find("td", revenue).await;
    browser.inspect_wide("concerts").await;

    browser.tap("a", TITLE).await;
    browser.find(".rows .sum", revenue).await;
    browser.inspect_wide("overview").await;
    browser.illustrate("console", "html").await;
    browser.prefer_dark().await;
    browser.inspect_wide("overview-dark").await;
    browser.tap("summary", "Cancellation").await;
    browser.tap("a", "Cancel the concert").await;
    browser.find(".lead", "goes back.").await;
    // The guest's order adds no revenue, so nothing has waited for its summary yet.
    reload_until(browser, &format!("4 orders, {revenue} goes back.")).await;
    browser.inspect_wide("cancellation-dark").await;
}
