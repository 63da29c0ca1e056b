//! In the demo's theatre, two phones in different regions tap the same seats, and the box office
//! sells on the same map.

use harness::cluster::read_secret;
use harness::{TestCluster, program};
use serde_json::{Value, json};
use std::process::Command;
use tests::wait_until;

use super::seats::pay;
use super::web_phone::WebPhone;

const TAKEN: &str = "Somebody else has just taken";

/// Selects a seat of the map in one of its states.
fn seat(name: &str, state: &str) -> String {
    format!("[role=option][aria-label^='{name}:'][aria-{state}]")
}

pub(super) async fn tap_seats(phone: &WebPhone, row: &str, numbers: [u32; 2]) {
    for number in numbers {
        let name = format!("{row}, Seat {number}");
        phone.tap(&seat(&name, "disabled=false"), "").await;
        phone.find(&seat(&name, "selected=true"), "").await;
    }
    let [first, second] = numbers;
    phone.find("seat-picker p", &format!("{row}, Seats {first}, {second}")).await;
}

/// Waits for the answer to a choice. On a stalled machine a wish expires, or a slow join closes
/// the choice for a moment: the same seats are then sent again.
pub(super) async fn wait_for_answer(phone: &WebPhone, selector: &str, text: &str) {
    const IS_ANSWERED: &str = "
const [selector, text] = arguments, query = new URLSearchParams(location.search);
if (document.readyState !== 'complete') return false;
const form = document.querySelector('.exchange');
const isClosed = query.has('problem') && !document.getElementById('rows');
if (form && (isClosed || query.get('problem') === 'pick-failed') && !form.dataset.sent) {
    form.elements.first_seat.value = form.dataset.sent = query.get('near');
    form.submit();
}
const found = document.querySelector(selector);
return !!found?.checkVisibility() && found.textContent.includes(text);";
    let values = vec![json!(selector), json!(text)];
    wait_until(text, async || phone.evaluate(IS_ANSWERED, values.clone()).await == true).await;
}

async fn open_theatre(cluster: &TestCluster, region: usize, photos: &'static str) -> WebPhone {
    let shop = format!("http://{}", cluster.regions[region].node.public);
    wait_until("the region knows all free seats", async || {
        let answer = cluster.http().get(format!("{shop}/v1/concerts/theatre/seats")).send().await;
        let seats: Value = answer.unwrap().json().await.unwrap();
        seats["complete"] == true && seats["tiers"]["A"]["open"] == true
    })
    .await;
    let phone = WebPhone::start(photos, "en", true).await;
    phone.open(&format!("{shop}/concerts/theatre")).await;
    phone
}

/// Pays, and returns the seats that the region's door reads from the tickets.
async fn pay_and_enter(cluster: &TestCluster, region: usize, phone: &WebPhone) -> Vec<String> {
    pay(phone, "Pay €136.00", "You have 2 tickets").await;
    let mine = phone.evaluate("return fetch('/v1/me').then(it => it.json())", vec![]).await;
    let (file, mut seats) = (cluster.cluster_file(), Vec::new());
    let door = &file.regions[region];
    for ticket in mine["tickets"].as_array().unwrap() {
        let check = cluster.http().post(format!("{}/v1/tickets/check", door.public));
        let check = check.bearer_auth(read_secret(&door.door_token_file).unwrap());
        let answer = check.json(&json!({ "code": ticket["code"] })).send().await.unwrap();
        let answer: Value = answer.json().await.unwrap();
        assert_eq!(answer["valid"], true, "{answer}");
        seats.push(["row", "seat"].map(|part| answer["seat"][part].as_str().unwrap()).concat());
    }
    seats.sort();
    seats
}

pub(super) async fn two_phones_tap_the_same_pair(cluster: &TestCluster) {
    let mut demo = Command::new(program("ops").unwrap());
    demo.arg("--home").arg(cluster.write_cluster_file().unwrap()).args(["concert", "demo"]);
    let created = tokio::task::spawn_blocking(move || demo.output().unwrap()).await.unwrap();
    assert!(created.status.success(), "{created:?}");
    let (mut east, mut west) =
        tokio::join!(open_theatre(cluster, 0, "map-east"), open_theatre(cluster, 1, "map-west"));

    for phone in [&east, &west] {
        tap_seats(phone, "Stalls, Row D", [1, 2]).await;
        phone.find("#total", "€136.00").await;
    }
    east.inspect("tapped").await;
    east.tap("#join", "").await;
    wait_for_answer(&east, "#hold .seats", "Stalls, Row D, Seats 1, 2").await;
    east.photograph("held").await;

    // The other map changes by itself. A buyer who overlooks that is told again after the join.
    west.find(&seat("Stalls, Row D, Seat 1", "disabled=true"), "").await;
    west.find("seat-picker p", TAKEN).await;
    west.tap("#join", "").await;
    wait_for_answer(&west, "[role=alert]", TAKEN).await;
    tap_seats(&west, "Stalls, Row E", [1, 2]).await;
    west.inspect("taken").await;
    west.tap("button:enabled", "Take these seats").await;
    wait_for_answer(&west, "#hold .seats", "Stalls, Row E, Seats 1, 2").await;

    let seats = tokio::join!(pay_and_enter(cluster, 0, &east), pay_and_enter(cluster, 1, &west));
    assert_eq!([seats.0, seats.1], [["D1", "D2"], ["E1", "E2"]]);
}

/// Unlike a buyer, the box office may leave a single seat.
pub(super) async fn the_box_office_chooses_on_the_map(browser: &mut WebPhone, console: &str) {
    browser.open(&format!("{console}/concerts/theatre/box-office")).await;
    browser.find(&seat("Stalls, Row E, Seat 1", "disabled=true"), "").await;
    tap_seats(browser, "Balcony, Row C", [2, 3]).await;
    browser.find("button", "in cash").await;
    browser.inspect_wide("box-office").await;
    browser.illustrate("selling/box-office", "html").await;
    wait_until("the box office gets its seats", async || {
        browser.evaluate("document.querySelector('.alarm')?.remove()", vec![]).await;
        browser.tap("button", "Issue tickets").await;
        browser.find(".done, .alarm", "ssued").await;
        browser.text().await.contains("Issued 2 tickets")
    })
    .await;
    browser.find(".done", "Balcony, row C, seat 2 to 3").await;
}
