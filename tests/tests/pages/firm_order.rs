//! On a small German phone, a firm holds two seats, changes to three, and gets its invoice as XML.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD_NO_PAD;
use harness::TestRegion;
use harness::mail_server::MailServer;
use serde_json::json;
use tests::seats::{create_in_region, hall_with_rows, seats};
use tests::wait_until;

use super::purchases::{choose, come_back, pay_with};
use super::shop::concert_definition;
use super::web_phone::WebPhone;

/// The seller of a region for this scenario.
pub(super) const SELLER: &str = "[seller]\nname = 'Tide GmbH'\naddress = 'Kai 1, 24103 Kiel'\n\
    vat_id = 'DE123456789'\ncountry = 'DE'\ne_invoices = true\n\
    terms_url = 'https://tide.example/agb'\naccessibility_url = 'https://tide.example/zugang'\n";
const ADDRESS: &str = "einkauf@example.org";

/// The texts of the elements whose upper and lower edges can be seen without scrolling.
const ON_FIRST_SCREEN: &str = "
scrollTo(0, 0);
const isSeen = (element) => {
    const { left, top, right, bottom } = element.getBoundingClientRect(), x = (left + right) / 2;
    return [top + 2, bottom - 2].every(y => element.contains(document.elementFromPoint(x, y)));
};
return [...document.querySelectorAll('h1, #pay p, #pay button')].filter(isSeen)
    .map(element => element.textContent).join('|');";
/// The class and the number of rows of each coloured area of the map.
const AREAS: &str = "
return [...document.querySelectorAll('.far path[class]')]
    .map(area => [area.getAttribute('class'), area.getAttribute('d').split('M').length - 1])";

/// Thirty rows of forty seats in one section, of which the first ten rows cost more.
async fn announce(region: &TestRegion) {
    let map = hall_with_rows(&[40; 30]);
    let tier = |name: &str, title: &str, amount: u32, rows: std::ops::Range<u32>| {
        let runs = Vec::from_iter(rows.map(|row| format!("{}-{}", row * 41, row * 41 + 39)));
        json!({ "tier": name, "title": title, "price": { "amount": amount, "currency": "EUR" },
            "total": runs.len() * 40, "seats": seats(&runs.join(",")) })
    };
    let more = json!({ "seat_map": map.id(), "seat_choice": "always", "vat_rate": 7,
        "tiers": [tier("A", "Parkett", 9_900, 0..10), tier("B", "Rang", 3_900, 10..30)],
        "conditions": "Einlass ab 16 Jahren." });
    create_in_region(region, "sturm", &map, concert_definition("Der Sturm", more)).await;
}

async fn hold_two_and_change_to_three(concert: &str, phone: &mut WebPhone) {
    phone.open(concert).await;
    let label = "[aria-label*='Freie Plätze: 400, Rang'][aria-label$='Freie Plätze: 800']";
    phone.find(label, "").await;
    assert_eq!(phone.evaluate(AREAS, vec![]).await, json!([["tier-1", 10], ["tier-2", 20]]));
    phone.find("footer a[href$=zugang]", "Barrierefreiheit").await;
    phone.photograph("two-prices").await;
    choose(phone, "A-full", 2).await;
    phone.tap("#join", "").await;
    phone.find("#pay button", "198,00").await;

    phone.open(concert).await;
    choose(phone, "A-full", 3).await;
    phone.tap("#join", "").await;
    phone.wait_for_heading("Sie haben schon 2 Tickets reserviert").await;
    phone.photograph("other-choice").await;
    phone.tap("button", "Neue Auswahl nehmen").await;
    phone.find("#pay button", "297,00").await;
}

pub(super) async fn buy_as_a_firm(region: &TestRegion, mails: &MailServer, phone: &mut WebPhone) {
    announce(region).await;
    let concert = format!("http://{}/concerts/sturm", region.public());
    hold_two_and_change_to_three(&concert, phone).await;

    phone.inspect("terms").await;
    let screen = json!({ "width": 390, "height": 760, "deviceScaleFactor": 2, "mobile": true });
    phone.command("Emulation.setDeviceMetricsOverride", screen).await;
    let seen = phone.evaluate(ON_FIRST_SCREEN, vec![]).await.to_string();
    phone.photograph_screen("first-screen").await;
    for text in ["3 Tickets", "kein gesetzliches Widerrufsrecht", "ab 16", "AGB", "297,00"] {
        assert!(seen.contains(text), "{text}: {seen}");
    }

    let order = phone.address().await;
    phone.fill("#email", ADDRESS).await;
    phone.tap("#billing summary", "").await;
    phone.fill("#billing-name", "Ebbe & Flut GmbH").await;
    phone.fill("#billing-address", "Deich 2\n20457 Hamburg").await;
    phone.fill("#billing-country", "DE").await;
    phone.tap("#pay button", "297,00").await;
    pay_with(phone, "pm_card_visa").await;
    come_back(phone, &order).await;

    wait_until("the invoice arrives", async || !mails.mails_to(ADDRESS).is_empty()).await;
    let mail = mails.mails_to(ADDRESS).remove(0);
    assert!(mail.text.contains("Widerrufsrecht") && mail.text.contains("ab 16"), "{}", mail.text);
    let part = mail.content.split_once(".xml").expect("the XML is attached").1;
    let encoded = part.split_once("\n\n").unwrap().1.split("--").next().unwrap();
    let xml = STANDARD_NO_PAD.decode(encoded.replace(['\n', '='], "")).unwrap();
    let xml = String::from_utf8(xml).unwrap();
    for text in ["urn:cen.eu:en16931:2017", "Flut GmbH", ">297.00<"] {
        assert!(xml.contains(text), "{xml}");
    }
    mail.save_for_review("firm").unwrap();
    // For `packages/checks/e-invoices.sh`.
    if std::env::var_os("SCREENSHOTS").is_some() {
        let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../target/screenshots/firm.xml");
        std::fs::write(file, xml).unwrap();
    }
}
