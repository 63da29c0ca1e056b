//! An admin follows the readiness list to the shop's settings, and gives the shop a name and logo.

use harness::TestCluster;
use image::{Rgba, RgbaImage};
use serde_json::{Value, json};
use tests::wait_until;

use super::promoter::fill_all;
use super::web_phone::WebPhone;

const NAME: &str = "Ebb & <Flow>";

pub(super) async fn run(cluster: &TestCluster, browser: &mut WebPhone, concert: &str) {
    let console = format!("{}/console", cluster.members()[0].operator_url);
    browser.open(&format!("{console}/concerts/{concert}/readiness")).await;
    browser.find("h3", "Terms: Missing").await;
    browser.inspect_wide("readiness").await;
    browser.tap("a[href$='#terms_url']", "").await;

    let folder = WebPhone::shared_folder();
    let logo = folder.path().join("logo.png");
    let wave = |x: u32, y: u32| Rgba([0x0a, 0x7d, 0x55, 255 * u8::from((x / 2 + y) % 400 < 200)]);
    RgbaImage::from_fn(2_400, 1_200, wave).save(&logo).unwrap();
    browser.choose_file("#logo", &logo).await;
    let terms = ("terms_url", "www.example.org/terms");
    fill_all(browser, &[("name", NAME), ("colour", "#ff0"), terms]).await;
    browser.tap("button", "Save").await;
    browser.find(".mistake", "contrast").await;
    browser.inspect_wide("shop-mistake").await;

    browser.fill("#colour", "#0a7d55").await;
    browser.tap("button", "Save").await;
    browser.find(".done", "saved").await;
    browser.find("label", "Go back to that of the servers' file: Tide Concerts").await;
    const PREVIEW: &str = "const page = document.querySelector('iframe').contentDocument;
        const pictures = [...page.querySelectorAll('.brand img, main li:first-child img')];
        return pictures.every(it => it.naturalWidth) && page.querySelector('bdi')?.textContent";
    let has_preview = async || browser.evaluate(PREVIEW, vec![]).await == NAME;
    wait_until("the preview has name and pictures", has_preview).await;
    browser.inspect_wide("shop").await;

    browser.tap("a", "Open it").await;
    browser.find(".brand", NAME).await;
    browser.wait_for_picture(".brand img").await;
    browser.find("footer a[href='https://www.example.org/terms']", "").await;

    // Later steps expect the seller of the nodes' files.
    let unset = json!({ "name": null, "logo": null, "colour": null, "terms_url": null });
    let (arbiters, change) = (cluster.operator().unwrap(), json!({ "settings": unset }));
    arbiters.post::<Value>("/v1/shop", &change).await.unwrap();
}
