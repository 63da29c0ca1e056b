//! The page of the door staff: a phone scans tickets, with and without a connection.

use harness::cluster::read_secret;
use qrcode::{Color, QrCode};
use region_api::legacy::{LegacyCode, LegacyTickets};
use region_api::{KeyPurpose, PrivateKey, TicketCode};
use serde_json::{Value, json};
use std::fs::File;
use std::io::Write as _;
use std::path::Path;
use tests::buyer::{Buyer, reservation};
use tests::raw_http::call;
use tests::wait_until;
use uuid::Uuid;

use super::prices::with_categories;
use super::shop::{LONG_TITLE, TestShop};
use super::web_phone::WebPhone;

/// Buys front seats and returns the codes of the tickets. The first is a child's, if they have one.
async fn buy(shop: &TestShop, quantity: u32) -> Vec<String> {
    let buyer = Buyer::new(&shop.region).await;
    let joined = buyer.ask_for("night-ferries", "front", Uuid::new_v4(), quantity).await;
    let id = reservation(&joined);
    if buyer.until(&id, &["held"]).await.get("prices").is_some() {
        let prices: Vec<_> = (0..quantity).map(|n| if n == 0 { "child" } else { "full" }).collect();
        let path = format!("/v1/reservations/{id}/prices");
        assert_eq!(buyer.call("PUT", &path, &json!({ "prices": prices })).await.status, 200);
    }
    buyer.confirm(&shop.region, &buyer.payment(&id).await).await;
    let sold = buyer.until(&id, &["sold"]).await;
    let mut codes = Vec::new();
    for ticket in sold["tickets"].as_array().unwrap() {
        let path = format!("/v1/tickets/{}", ticket.as_str().unwrap());
        let ticket = buyer.call("GET", &path, &Value::Null).await.json();
        codes.push(ticket["code"].as_str().unwrap().to_owned());
    }
    codes
}

/// Writes a film (YUV4MPEG2) that shows a QR code. The browser uses it as its camera.
pub(super) fn film(code: &str, file: &Path) {
    const WIDTH: usize = 640;
    const HEIGHT: usize = 480;
    let code = QrCode::new(code).unwrap();
    let (modules, colors) = (code.width(), code.to_colors());
    let module_pixels = HEIGHT / (modules + 8);
    let (left, top) =
        ((WIDTH - modules * module_pixels) / 2, (HEIGHT - modules * module_pixels) / 2);
    let brightness = |pixel: usize| {
        let column = (pixel % WIDTH).checked_sub(left).map(|x| x / module_pixels);
        let row = (pixel / WIDTH).checked_sub(top).map(|y| y / module_pixels);
        let is_dark = |(column, row)| {
            column < modules && row < modules && colors[row * modules + column] == Color::Dark
        };
        if column.zip(row).is_some_and(is_dark) { 16 } else { 235 }
    };
    let mut film = format!("YUV4MPEG2 W{WIDTH} H{HEIGHT} F10:1 Ip A1:1 C420jpeg\n").into_bytes();
    for _ in 0..2 {
        film.extend(b"FRAME\n");
        film.extend((0..WIDTH * HEIGHT).map(brightness));
        // Two planes of colour, at half the resolution.
        film.extend([128; WIDTH * HEIGHT / 2]);
    }
    // Chromium crashes if the file is truncated while it reads a frame. All films have one size.
    let mut file = File::options().write(true).create(true).truncate(false).open(file).unwrap();
    file.write_all(&film).unwrap();
}

/// Reloads the page with another code in front of the camera. Stops the camera first, because the
/// present page would otherwise admit the ticket, and the next one would show it as used.
pub(super) async fn reload_with_code(phone: &WebPhone, code: &str, camera: &Path) {
    const STOP_CAMERA: &str = "
document.querySelector('video').srcObject.getTracks().forEach(track => track.stop());";
    phone.evaluate(STOP_CAMERA, vec![]).await;
    film(code, camera);
    phone.reload().await;
}

/// Chooses what a scan does, and scans the same code again.
async fn scan_for(phone: &WebPhone, task: &str) {
    const CHOOSE: &str = "
const task = document.getElementById('task');
task.value = arguments[0];
task.dispatchEvent(new Event('change'));";
    phone.evaluate(CHOOSE, vec![json!(task)]).await;
    phone.reload().await;
}

/// The service worker takes control once it has stored the page.
pub(super) async fn wait_until_page_is_kept(phone: &WebPhone) {
    wait_until("the service worker answers for the page", async || {
        phone.evaluate("return !!navigator.serviceWorker.controller", vec![]).await == true
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn door_staff_check_tickets_with_and_without_a_connection() {
    let mut shop = TestShop::open().await;
    shop.announce("night-ferries", LONG_TITLE, with_categories()).await;
    let codes = buy(&shop, 3).await;
    let sql = shop.region.sql().await.unwrap();
    let refund = "UPDATE ticket SET status = 'void' WHERE number = 3";
    assert_eq!(sql.execute(refund, &[]).await.unwrap(), 1);
    let folder = WebPhone::shared_folder();
    let camera = folder.path().join("camera.y4m");
    film(&codes[0], &camera);
    let mut phone = WebPhone::with_camera("door", &camera).await;

    phone.open(&shop.address("/door")).await;
    wait_until_page_is_kept(&phone).await;
    phone.inspect("settings").await;
    phone.fill("#token", "a-wrong-token").await;
    phone.tap("button", "Start scanning").await;
    phone.find("[role=alert]", "This access code is wrong").await;
    phone.fill("#token", &read_secret(&shop.region.own_secrets().door_token).unwrap()).await;
    phone.tap("button", "Start scanning").await;
    phone.find("#answer h1", "Valid").await;
    phone.find("#answer .tier", "Front seats, Child <12").await;
    phone.find("#answer .proof", "Ask to see: Proof of <b>age</b>").await;
    phone.inspect("valid").await;
    phone.reload().await;
    phone.find("#answer h1", "Already used").await;
    phone.find("#answer .when", "Used at").await;
    phone.inspect("used").await;

    scan_for(&phone, "exit").await;
    phone.find("#answer h1", "Checked out").await;
    phone.inspect("exit").await;
    // The page admits again after one mistake.
    scan_for(&phone, "mistake").await;
    phone.find("#answer", "This ticket is not checked in").await;
    let mut personal = with_categories();
    personal["max_per_identity"] = json!(4);
    shop.announce("night-ferries", LONG_TITLE, personal).await;
    phone.reload().await;
    phone.find("#answer h1", "Valid").await;
    phone.evaluate("document.getElementById('answer').hidden = true", vec![]).await;
    phone.inspect("scanning").await;
    wait_until("the page knows that the tickets are personal", async || {
        phone.reload().await;
        phone.evaluate("return !!document.querySelector('[data-personal]')", vec![]).await == true
    })
    .await;
    phone.find("#answer h1", "Already used").await;

    shop.region.nodes[0].kill();
    scan_for(&phone, "exit").await;
    phone.find("#answer", "This needs a connection").await;
    scan_for(&phone, "admit").await;
    phone.find("#answer h1", "Already used").await;
    reload_with_code(&phone, &codes[1], &camera).await;
    phone.find("#answer h1", "Valid").await;
    phone.find("#answer", "has not checked who shows it").await;
    phone.reload().await;
    phone.find("#answer h1", "Already used").await;
    reload_with_code(&phone, &codes[2], &camera).await;
    phone.find("#answer", "The ticket was refunded").await;
    phone.inspect("void").await;
    let forger = PrivateKey::from_seed(&[1; 32]);
    let ticket = TicketCode {
        region: "east".parse().unwrap(),
        ticket: Uuid::new_v4(),
        concert: "night-ferries".parse().unwrap(),
        tier: "front".parse().unwrap(),
        holder: [0; 16],
    };
    let of_west = TicketCode { region: "west".parse().unwrap(), ..ticket.clone() };
    let signed_by_east = of_west.sign(shop.region.ring().unwrap().private_key(KeyPurpose::Ticket));
    for forged in [ticket.sign(&forger), signed_by_east] {
        reload_with_code(&phone, &forged, &camera).await;
        phone.find("#answer", "This is not one of our tickets").await;
    }

    // The region learns which ticket was admitted while it was away.
    shop.region.nodes[0].start_again(&[]).unwrap();
    shop.region.wait_until_ready().await.unwrap();
    phone.reload().await;
    wait_until("both tickets are used", async || {
        let used = "SELECT count(*) FROM ticket WHERE status = 'used'";
        sql.query_one(used, &[]).await.unwrap().get::<_, i64>(0) == 2
    })
    .await;
    phone.find("#answer", "This is not one of our tickets").await;
    scan_legacy_codes(&mut shop, &phone, &camera, [&codes[0], &codes[2]]).await;

    shop.region.nodes[0].start_again(&[]).unwrap();
    shop.region.wait_until_ready().await.unwrap();
    scan_on_other_days(&mut shop, &mut phone, &camera, &codes[1]).await;
    sign_in_by_link_and_admit_by_name(&shop, &mut phone).await;
}

/// Gives a used ticket a later window, which begins while the phone has no connection. The ticket
/// stays used, unless the list says that another day begins then, as it does for a pass.
async fn scan_on_other_days(shop: &mut TestShop, phone: &mut WebPhone, camera: &Path, code: &str) {
    // The page checks a code again when it has been out of sight.
    const HIDE_SCANNER: &str = "document.getElementById('scanning').hidden = true";
    const LET_DAYS_PASS: &str = "
const shift = Date.parse(arguments[0]) - Date.now(), now = Date.now;
Date.now = () => now() + shift;";
    const HAS_WINDOWS: &str = "
return caches.match('/v1/tickets/void?concert=night-ferries').then(list => list.text()).then(text =>
  atob(text.split('.')[1].replace(/-/g, '+').replace(/_/g, '/')).includes('windows'));";
    // The page keeps its list to itself, so that inherits the field.
    const ADD_DAY: &str = "
const days = { front: [{ from: '2020-01-01T00:00:00Z', tiers: [0] },
  { from: arguments[0], tiers: [1] }] };
Object.defineProperty(Object.prototype, 'days', { value: days, configurable: true });";
    const SCAN_AGAIN: &str = "document.getElementById('scanning').hidden = false";
    let (mut later, from) = (with_categories(), json!("2047-06-12T17:00:00Z"));
    later["max_per_identity"] = json!(4);
    later["tiers"][0]["admits_from"] = from.clone();
    later["tiers"][0]["admits_until"] = json!("2047-06-12T23:00:00Z");
    shop.announce("night-ferries", LONG_TITLE, later).await;
    reload_with_code(phone, code, camera).await;
    wait_until("the phone has the new list", async || {
        phone.reload().await;
        phone.find("#answer h1", "").await;
        phone.evaluate(HAS_WINDOWS, vec![]).await == true
    })
    .await;
    // The answer on the screen may be older than that list.
    phone.reload().await;
    phone.find("#answer", "for another day or time").await;
    phone.inspect("other-day").await;

    shop.region.nodes[0].kill();
    phone.reload().await;
    phone.find("#answer", "for another day or time").await;
    for (script, answer) in [(LET_DAYS_PASS, "Already used"), (ADD_DAY, "Valid")] {
        phone.evaluate(script, vec![from.clone()]).await;
        phone.evaluate(HIDE_SCANNER, vec![]).await;
        phone.find("#scanner:has(#answer[hidden])", "").await;
        phone.evaluate(SCAN_AGAIN, vec![]).await;
        phone.find("#answer h1", answer).await;
    }

    // By the region's clock, the report would be of a second admission.
    phone.evaluate("localStorage.removeItem('door-admitted')", vec![]).await;
    phone.open("about:blank").await;
    shop.region.nodes[0].start_again(&[]).unwrap();
    shop.region.wait_until_ready().await.unwrap();
}

async fn sign_in_by_link_and_admit_by_name(shop: &TestShop, phone: &mut WebPhone) {
    shop.announce("club", "Club night", json!({ "door_search": true, "unlisted": true })).await;
    let operate = async |route: &str, body: Value| {
        let (token, path) =
            (shop.region.admin().unwrap().token, format!("/v1/concerts/club/{route}"));
        let answer = call(shop.region.nodes[0].admin, &token, "POST", &path, &body).await;
        assert!(answer.status < 300, "{}", answer.text());
        answer.json()
    };
    let guest = json!({ "request_id": Uuid::new_v4(), "tier": "front", "quantity": 2,
        "paid_by": "guest", "reason": "press", "name": "Ann <b>Lee", "anytime": true });
    operate("issue?format=json", guest).await;
    let sql = shop.region.sql().await.unwrap();
    let words = "SELECT FROM contact_word WHERE word = 'ann'";
    wait_until("the name is indexed", async || sql.execute(words, &[]).await.unwrap() > 0).await;

    let sign_in = operate("door-tokens", json!({})).await;
    let fragment = sign_in["link"].as_str().unwrap().split_once("/door#").unwrap().1;
    phone.open("about:blank").await;
    phone.open(&shop.address(&format!("/door#{fragment}"))).await;
    phone.find("#chosen", "Club night").await;
    phone.find("#count", "Inside: 0 of 2").await;
    assert_eq!(phone.address().await.fragment(), None);

    // The answer about the code before the camera covers the button.
    phone.find("#answer h1", "Not valid").await;
    phone.evaluate("document.getElementById('open-search').click()", vec![]).await;
    phone.find("#scanner:has(#answer[hidden])", "").await;
    phone.fill("#guest", "ann").await;
    phone.tap("button", "Search").await;
    phone.find("#found b", "Ann <b>Lee").await;
    phone.inspect("search").await;
    phone.tap("button", "Admit").await;
    phone.find("#answer .tier", "Front seats").await;
    phone.tap("#answer button", "Back").await;
    phone.find("#found", "Already used").await;

    operate("door-tokens/revoke", json!({})).await;
    phone.reload().await;
    phone.find("[role=alert]", "or has ended").await;
}

/// Scans the codes that release afaddab would have issued for a used and a void ticket.
async fn scan_legacy_codes(shop: &mut TestShop, phone: &WebPhone, camera: &Path, codes: [&str; 2]) {
    let keys = shop.region.ring().unwrap().ticket_keys();
    let [used, void] = codes.map(|code| TicketCode::verify_issuer(code, &keys).unwrap());
    let (old_key, mut tickets) = (PrivateKey::from_seed(&[5; 32]), LegacyTickets::default());
    tickets.add(&used, &old_key);
    tickets.add(&void, &old_key);
    let file = camera.with_file_name(LegacyTickets::FILE_NAME);
    std::fs::write(&file, tickets.to_json()).unwrap();
    let setting = ("BOXOFFICE_NODE_LEGACY__TICKETS_FILE", file.to_str().unwrap());
    shop.region.nodes[0].kill();
    shop.region.nodes[0].start_again(&[setting]).unwrap();
    shop.region.wait_until_ready().await.unwrap();

    reload_with_code(phone, &LegacyCode::sign(&used, &old_key), camera).await;
    phone.find("#answer h1", "Already used").await;
    scan_for(phone, "exit").await;
    phone.find("#answer h1", "Checked out").await;
    scan_for(phone, "admit").await;
    phone.find("#answer h1", "Valid").await;

    shop.region.nodes[0].kill();
    let forged = TicketCode { ticket: Uuid::new_v4(), ..used };
    for (ticket, answer) in [(void, "The ticket was refunded"), (forged, "not one of our tickets")]
    {
        reload_with_code(phone, &LegacyCode::sign(&ticket, &old_key), camera).await;
        phone.find("#answer", answer).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_phone_that_has_kept_the_page_gets_later_concerts_and_keeps_them() {
    let mut shop = TestShop::open().await;
    let phone = WebPhone::start("door", "en", true).await;
    phone.open(&shop.address("/door")).await;
    wait_until_page_is_kept(&phone).await;
    let zone = json!({ "time_zone": "America/Los_Angeles" });
    shop.announce("night-ferries", "The Night Ferries", zone).await;
    let offers_the_concert = async || {
        phone.reload().await;
        let choice = "12 June 2047, 11:00 · The Night Ferries · Tidal Hall, Rotterdam";
        phone.text().await.contains(choice)
    };
    wait_until("the page offers the new concert", offers_the_concert).await;
    shop.region.nodes[0].kill();
    wait_until("the kept page offers it too", offers_the_concert).await;
}
