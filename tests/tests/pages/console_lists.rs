//! A guest list, a message to one of its tiers, and the entries of a waiting list, before the sale.

use harness::TestCluster;
use harness::mail_server::MailServer;
use serde_json::json;
use tests::wait_until;

use super::web_phone::WebPhone;

const ENTRIES: &str = "
INSERT INTO list_entry (concert_id, user_hash, quantity, any_quantity, tiers, name, email, language,
    place_ms, state)
SELECT concert_id, gen_random_uuid(), 2, false, '{0}', $1, $2, 'en', 1800000000000, 'unconfirmed'
FROM concert WHERE concert = 'guest-night'";

/// Begins at a page of the console, as an admin.
pub(super) async fn run(cluster: &TestCluster, mail: &MailServer, browser: &mut WebPhone) {
    let price = json!({ "amount": 900, "currency": "EUR" });
    let definition = json!({ "title": "Guest Night", "sale_opens_at": "2047-01-01T00:00:00Z",
        "waiting_list_hold_ms": 600_000, "time_zone": "Europe/Amsterdam",
        "tiers": [{ "tier": "A", "title": "Stalls", "price": price, "total": 90 },
                  { "tier": "B", "title": "Balcony", "price": price, "total": 90 }] });
    cluster.create_concert("guest-night", definition).await.unwrap();
    cluster.wait_until_shown("guest-night").await.unwrap();
    let box_office = browser.address().await.join("/console/concerts/guest-night/box-office");
    browser.open(box_office.unwrap().as_str()).await;

    import_guests(browser).await;
    write_to_a_tier(browser, mail).await;
    remove_an_entry(cluster, browser).await;
}

async fn import_guests(browser: &mut WebPhone) {
    let folder = WebPhone::shared_folder();
    let file = folder.path().join("guests.csv");
    let table = b"Name;E-Mail;Anzahl;Kategorie\r\nJ\xfcrgen M\xfcller;jm@example.org;2;Balcony\r\n\
        Gus Friend;;1;B\r\nIda Lind;ida@example.org\r\nNo Body;nobody@;1\r\n";
    std::fs::write(&file, table).unwrap();

    browser.tap("a", "Import a guest list").await;
    browser.choose_file("#file", &file).await;
    browser.evaluate("document.getElementById('tier').value = 'A'", Vec::new()).await;
    browser.tap("button", "Preview").await;
    browser.find("th", "Jürgen Müller").await;
    browser.find(".alarm li", "line 5: e-mail address").await;
    assert!(!browser.text().await.contains("Too few tickets"));
    browser.inspect_wide("guest-list").await;
    browser.tap("button", "Issue 4 tickets and send 2 mails").await;
    browser.find("b", "Issued: 4 tickets for 3 guests.").await;
    browser.inspect_wide("guest-list-issued").await;
    browser.tap("button", "Preview").await;
    browser.find("b", "Issued earlier, and skipped: 4 tickets").await;
}

async fn write_to_a_tier(browser: &mut WebPhone, mail: &MailServer) {
    browser.tap(".tabs a", "Messages").await;
    browser.fill("#subject", "Stairs closed").await;
    browser.fill("#text", "Please take the lift.").await;
    browser.evaluate("document.getElementById('to').value = 'B'", Vec::new()).await;
    browser.inspect_wide("message-form").await;
    browser.tap("button", "Preview").await;
    browser.find("h2", "This mails 1 buyer of these tickets").await;
    browser.fill("#test_to", "me@example.org").await;
    browser.tap("button", "Send a test").await;
    browser.find(".done", "The test was sent to me@example.org").await;
    browser.find(".notice a", "1 order has no address").await;
    browser.inspect_wide("message-preview").await;

    browser.tap("button", "Send now").await;
    let has_message =
        |to: &str| mail.mails_to(to).iter().any(|it| it.header("Subject") == "Stairs closed");
    wait_until("the balcony has the message", async || has_message("jm@example.org")).await;
    assert!(has_message("me@example.org") && !has_message("ida@example.org"));
    browser.reload().await;
    browser.find("small", "Buyers of Balcony").await;
    browser.inspect_wide("message-record").await;
    browser.tap("small a", "1 order has no address").await;
    browser.find("[aria-current]", "No address").await;
    super::back_office::reload_until(browser, "Gus Friend").await;
}

async fn remove_an_entry(cluster: &TestCluster, browser: &mut WebPhone) {
    for (at, name, email) in [(0, "Zoë Weiß", "zw@example.org"), (2, "", "max@example.org")] {
        cluster.sql(at).await.unwrap().execute(ENTRIES, &[&name, &email]).await.unwrap();
    }
    browser.tap(".tabs a", "Waiting list").await;
    browser.find("th", "max@example.org").await;
    browser.tap("summary", "Remove").await;
    browser.inspect_wide("waiting-list").await;
    browser.fill("#q", "ZOE").await;
    browser.tap("button", "Find").await;
    browser.tap("tr:only-child summary", "Remove").await;
    browser.tap("button", "Remove the entry").await;
    browser.find(".done", "The entry is removed").await;
    browser.find(".lead", "No entry was found").await;
}
