//! A promoter adds personal codes and a waiting list to a presale, downloads the codes and revokes
//! one. A step of [`super::promoter`].

use super::promoter::fill_all;
use super::web_phone::WebPhone;

/// Begins on the overview of a concert with a presale.
pub(super) async fn run(browser: &mut WebPhone, concert: &str) {
    browser.tap(".head a", "Edit").await;
    browser.tap("summary", "Personal codes").await;
    browser.tap("button", "Add personal codes").await;
    browser.find("#series-0-name", "").await;
    browser.tap("summary", "Codes").await;
    let texts = [
        ("series-0-name", "fans"),
        ("series-0-count", "20"),
        ("code-0-limit", "150"),
        ("max_per_code", "2"),
        ("waiting_list_hold_ms", "12h"),
    ];
    fill_all(browser, &texts).await;
    browser.tap("label[for=series-0-presale]", "").await;
    browser.inspect_wide("series-form").await;
    browser.tap("button", "Save").await;
    browser.find("#waiting-list dd", "0 buyers, 0 tickets").await;
    browser.find("#code-limits td[data-unit=left]", "150").await;
    browser.inspect_wide("list-counts").await;

    browser.tap(".tabs a", "Codes").await;
    browser.find("p", "Each code buys up to 2 tickets").await;
    let file = browser.download("Download", &format!("{concert}-codes-fans.csv")).await;
    let (number, code) = file.lines().last().unwrap().split_once(',').unwrap();
    assert_eq!(number, "20");
    browser.fill("#codes", code).await;
    browser.tap("button", "Revoke").await;
    browser.find("td[data-unit=revoked]", "1").await;
    browser.inspect_wide("personal-codes").await;
}
