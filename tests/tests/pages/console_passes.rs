//! A promoter drafts a train and a festival. A step of [`super::console_seats`].

use super::promoter::fill_all;
use super::web_phone::WebPhone;

/// Begins on any page of the console.
pub(super) async fn run(browser: &mut WebPhone) {
    draft_train(browser).await;
    draft_festival(browser).await;
}

async fn open(browser: &WebPhone, path: &str) {
    browser.open(browser.address().await.join(path).unwrap().as_str()).await;
}

async fn begin_form(browser: &WebPhone, title: &str) {
    open(browser, "/console/new-concert").await;
    let texts = [
        ("title", title),
        ("time_zone", "Europe/Berlin"),
        ("starts_at", "2047-06-14T14:00"),
        ("sale_opens_at", "2047-01-12T10:00"),
        ("currency", "EUR"),
    ];
    fill_all(browser, &texts).await;
}

async fn draft_train(browser: &mut WebPhone) {
    begin_form(browser, "Express").await;
    browser.tap("summary", "Train").await;
    browser.fill("#stops", "Berlin\nHalle\nErfurt").await;
    browser.fill("#stop_times", "14:00, 15:10, 15:45").await;
    browser.tap("button", "Add a class").await;
    let class = [("class-0-title", "Second"), ("class-0-price", "12"), ("class-0-total", "300")];
    fill_all(browser, &class).await;
    browser.tap("button", "Give a trip its own price").await;
    let trip = [("trip-0-from", "0"), ("trip-0-to", "2"), ("trip-0-class", "0")];
    fill_all(browser, &trip).await;
    browser.fill("#trip-0-price", "20").await;
    browser.tap("button", "Save").await;
    browser.find("h2", "By leg").await;

    browser.tap(".head a", "Edit").await;
    browser.tap("summary", "Tickets and prices · 3 stops").await;
    browser.find("summary", "Halle – Erfurt, Second: 300 at 12.00").await;
    browser.inspect_wide("train-form").await;
    browser.illustrate("selling/train", "fieldset:has(#stops)").await;

    open(browser, "/console/concerts/express/overview").await;
    let overview = browser.address().await;
    browser.tap("a", "Preview").await;
    browser.find("label", "€20.00").await;
    let choose = "const to = document.querySelector('#trip [name=to]'); to.selectedIndex = 0;
                  to.dispatchEvent(new Event('change', { bubbles: true }))";
    browser.find("#trip:has(#show-trip[hidden])", "").await;
    browser.evaluate(choose, vec![]).await;
    browser.find("label", "€12.00").await;
    browser.open(overview.as_str()).await;

    open(browser, "/console/concerts/express/box-office").await;
    browser.find("td", "€20.00").await;
    browser.fill("[name=from]", "Halle").await;
    browser.tap("button", "Show this trip").await;
    browser.find("th", "Halle – Erfurt").await;
    browser.inspect_wide("train-box-office").await;
}

async fn draft_festival(browser: &mut WebPhone) {
    begin_form(browser, "Meadow").await;
    browser.tap("button", "Add a tier").await;
    // Only the new page has the second row, so it is filled first.
    for (row, day) in [(1, "Saturday"), (0, "Friday")] {
        for (word, text) in [("title", day), ("price", "80"), ("total", "100")] {
            browser.fill(&format!("#tier-{row}-{word}"), text).await;
        }
    }
    browser.tap("button", "Add a pass").await;
    fill_all(browser, &[("pass-0-title", "Weekend"), ("pass-0-price", "150")]).await;
    browser.tap("label", "Takes a ticket of “Friday”").await;
    browser.tap("label", "Takes a ticket of “Saturday”").await;
    browser.inspect_wide("festival-form").await;
    browser.illustrate("selling/festival", "fieldset:has(#tier-1-title)").await;
    browser.tap("button", "Save").await;
    browser.find("th", "Weekend").await;
    browser.inspect_wide("festival-overview").await;
    browser.tap("button", "Publish").await;
    browser.find(".lead", "It has no venue.").await;
    browser.inspect_wide("publish-question").await;
    browser.tap("a", "Go back").await;
    browser.find("h1 .tag", "Draft").await;
}
