//! A buyer orders in German on a phone, and gives a ticket away from the mail on a laptop.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use harness::mail_server::MailServer;
use harness::{TestRegion, TestRegionSpec};
use serde_json::json;
use tests::raw_http::ask;
use tests::wait_until;

use super::firm_order::{SELLER, buy_as_a_firm};
use super::purchases::{come_back, pay_with};
use super::shop::concert_definition;
use super::web_phone::WebPhone;

const ADDRESS: &str = "familie@example.org";
const POSTER: &[u8] =
    include_bytes!("../../../ops/starter/src/concert/demo_posters/demo-los-angeles.png");

/// Starts a shop whose concert has a poster, a price for children, and German texts.
async fn start_shop(mails: &MailServer) -> TestRegion {
    let extra_config =
        format!("\n[mail]\nsmtp_url = '{}'\nfrom = 'shop@example.org'\n{SELLER}", mails.url());
    let spec = TestRegionSpec { extra_config, ..TestRegionSpec::default() };
    let region = TestRegion::start(spec).await.unwrap();
    let token = format!("Bearer {}", region.admin().unwrap().token);
    let headers = [("authorization", token.as_str())];
    let stored = ask(region.nodes[0].admin, "POST", "/v1/pictures", &headers, POSTER).await;
    assert_eq!(stored.status, 200, "{}", stored.text());

    let child =
        json!({ "name": "child", "title": "Child", "amount": 2_500, "needs_full_price": true });
    let tier = json!({ "tier": "front", "title": "Front seats", "total": 100,
        "price": { "amount": 4_950, "currency": "EUR" }, "prices": [child] });
    let german = json!({ "title": "Die Nachtfähren",
        "texts": { "Child": "Kind", "Front seats": "Parkett" } });
    let more = json!({ "tiers": [tier], "transferable": true, "refundable": true,
        "time_zone": "Europe/Amsterdam",
        "picture": stored.json()["picture"], "translations": { "de": german } });
    let concert = concert_definition("The Night Ferries", more);
    region.create_concert("night-ferries", concert).await.unwrap();
    region
}

async fn buy_for_adult_and_child(region: &TestRegion, phone: &mut WebPhone) {
    phone.open(&format!("http://{}/", region.public())).await;
    phone.tap("a", "Die Nachtfähren").await;
    phone.find("html[lang=de] h1", "Die Nachtfähren").await;
    phone.wait_for_picture("img.poster").await;
    phone.tap("#n-front-full + button", "").await;
    phone.tap("#n-front-child + button", "").await;
    phone.find("#total", "74,50").await;
    phone.photograph("concert").await;

    phone.tap("#join", "").await;
    // The page of the queue has such a field too.
    phone.fill("#payment #email", ADDRESS).await;
    phone.photograph("held").await;
    let order = phone.address().await;
    phone.tap("button.primary", "74,50").await;
    pay_with(phone, "pm_card_visa").await;
    come_back(phone, &order).await;
    phone.find(".pass", "49,50").await;
    phone.photograph("tickets").await;
    phone.find(".pass", "Parkett, Kind").await;
}

/// From the mail with the tickets to the link that gives the child's ticket away.
async fn make_link_from_mail(mails: &MailServer, laptop: &mut WebPhone) -> String {
    let find = || mails.mails_to(ADDRESS).into_iter().find(|it| it.content.contains("tickets.pdf"));
    wait_until("the tickets arrive", async || find().is_some()).await;
    let html = STANDARD.encode(find().unwrap().html);
    laptop.open(&format!("data:text/html;charset=utf-8;base64,{html}")).await;
    laptop.find("html[lang=de] body", "Die Nachtfähren").await;
    laptop.photograph("mail").await;
    laptop.tap("td.button a", "").await;
    laptop.find(".pass", "Parkett, Kind").await;
    laptop.inspect_wide("linked").await;

    laptop.tap(".pass + .pass a[href*=transfer]", "").await;
    laptop.find("#send", "").await;
    laptop.inspect_wide("ask").await;
    laptop.tap("#send", "").await;
    laptop.fill("#code", "123").await;
    laptop.tap("#confirm", "").await;
    laptop.find("[role=alert]", "8").await;
    laptop.inspect("wrong-code").await;

    wait_until("the code arrives", async || !mails.one_time_codes(ADDRESS).is_empty()).await;
    laptop.fill("#code", &mails.one_time_codes(ADDRESS)[0]).await;
    laptop.tap("#confirm", "").await;
    laptop.tap("form[action$='/transfer'] button", "").await;
    laptop.find("#link", "").await;
    laptop.inspect_wide("link").await;
    let link = laptop.evaluate("return document.getElementById('link').value", vec![]).await;
    link.as_str().unwrap().to_owned()
}

/// Runs the scenario in a shop of its own. The laptop has no scripts.
pub(super) async fn give_ticket_away(friend: &WebPhone) {
    let mails = MailServer::start().await.unwrap();
    let (region, mut phone, mut laptop) = tokio::join!(
        start_shop(&mails),
        WebPhone::start("german", "de-DE", true),
        WebPhone::start("german-laptop", "de-DE", false)
    );
    buy_for_adult_and_child(&region, &mut phone).await;
    let link = make_link_from_mail(&mails, &mut laptop).await;

    friend.open(&link).await;
    friend.tap("button.primary", "").await;
    friend.find(".pass:has(.qr)", "Child").await;
    phone.reload().await;
    phone.find(".pass:not(:has(.qr))", "Parkett, Kind").await;
    phone.find(".pass:has(.qr)", "49,50").await;
    phone.photograph("given").await;

    Box::pin(buy_as_a_firm(&region, &mails, &mut phone)).await;
}
