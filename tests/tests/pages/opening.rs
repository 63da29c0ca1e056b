//! Steps for a buyer who comes before the sale opens.

use serde_json::{Value, json};
use tests::human_check::SANDBOX_SECTION;
use tests::wait_until;

use super::purchases::{chosen, join};
use super::shop::TestShop;
use super::web_phone::WebPhone;

/// Records the answers to what the page posts. Can lose one. Answers in place of `/clock`.
const WATCH_REQUESTS: &str = "
const send = window.fetch;
window.network = { posts: [] };
window.fetch = async (address, options) => {
    if (address === '/clock') return new Response(network.now ?? Date.now());
    const answer = await send(address, options);
    if (options?.method !== 'POST') return answer;
    network.posts.push(answer.redirected ? 'redirected' : answer.status);
    if (network.lost !== 'next') return answer;
    network.lost = answer.headers.get('content-location');
    throw new TypeError('lost');
};";
/// Lets the phone wake up shortly before the opening, with a clock that is wrong by years.
const WAKE_UP: &str = "
network.now = Date.parse(arguments[0]) - 300;
const now = Date.now;
Date.now = () => now() + 60000;
document.dispatchEvent(new Event('visibilitychange'));";
const DOUBLE_CLICK: &str = "
network.lost = 'next';
for (const _ of [1, 2]) document.getElementById('join').click();";
const OPENS_AT: &str = "2047-01-22T09:00:00Z";

async fn read(phone: &WebPhone, expression: &str) -> Value {
    phone.evaluate(&format!("return {expression}"), vec![]).await
}

async fn reach_opening(phone: &WebPhone) {
    phone.evaluate(WAKE_UP, vec![OPENS_AT.into()]).await;
    phone.find("#join[aria-disabled=false]", "").await;
}

/// The phone must not have a session yet.
pub(crate) async fn join_at_the_opening(shop: &TestShop, phone: &mut WebPhone) {
    let open_at = |at: &str| shop.announce("dawn", "Dawn Chorus", json!({ "sale_opens_at": at }));
    open_at("2046-01-22T09:00:00Z").await;
    phone.open(&shop.address("/concerts/dawn")).await;
    let has_time = "performance.getEntriesByName(location.origin + '/clock').length > 0";
    wait_until("the page has the time", async || read(phone, has_time).await == true).await;
    phone.evaluate(WATCH_REQUESTS, vec![]).await;
    phone.find("#join[aria-disabled=true]", "").await;
    join(phone, "Join the queue").await;
    wait_until("the touch has begun a session", async || {
        read(phone, "network.posts").await == json!([201])
    })
    .await;

    // A refresh brings the new time of a moved opening, and keeps the choices.
    open_at(OPENS_AT).await;
    let is_moved = "refresh().then(() => !!document.querySelector('[data-opens^=\"2047\"]'))";
    wait_until("the opening has moved", async || read(phone, is_moved).await == true).await;
    phone.wait_for_heading("22 January 2047").await;
    assert_eq!(chosen(phone).await, "front-full=2");

    // The server decides, whatever time the page has.
    reach_opening(phone).await;
    phone.find("#opening b", "The sale is open").await;
    phone.photograph("opening").await;
    phone.tap("#join", "").await;
    phone.find("[role=alert]", "The sale was not open yet").await;
    assert_eq!(chosen(phone).await, "front-full=2");
    phone.find("#join[aria-disabled=true]", "").await;
    phone.inspect("too-early").await;

    open_at("2020-01-01T00:00:00Z").await;
    let is_open = "fetch('/v1/concerts/dawn').then(it => it.json()).then(it => it.state)";
    wait_until("the sale opens", async || read(phone, is_open).await == "open").await;
    reach_opening(phone).await;
    phone.evaluate(DOUBLE_CLICK, vec![]).await;
    phone.wait_for_heading("2 tickets are yours until").await;
    assert_eq!(read(phone, "network.posts").await, json!([201, 422, 200, 200]));
    let address = read(phone, "location.pathname + location.search").await;
    assert_eq!(read(phone, "network.lost").await, address);

    phone.reload_until_heading("2 tickets are yours until").await;
    phone.go_back().await;
    phone.find("#join", "").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_phone_passes_the_check_for_humans_before_the_opening_or_learns_why_it_cannot() {
    const OUTSIDE: &str = "performance.getEntriesByType('resource')
        .some(({ name }) => !name.startsWith(location.origin))";
    const WRONG_TOKEN: &str = "document.querySelector('[name=human_check]').value = 'x'";
    const ALLOWS_FRAMES: &str = "fetch(location)
        .then(it => it.headers.get('content-security-policy').includes('frame-src'))";
    let seller = "[seller]\nname = 'Harbour Live'\ncontact = 'help@tickets.example'\n";
    let shop = TestShop::with_sections(&format!("{SANDBOX_SECTION}{seller}")).await;
    let mut phone = WebPhone::start("human-check", "en", true).await;
    shop.announce("plain", "Ninety Lanterns", json!({})).await;
    phone.open(&shop.address("/concerts/plain")).await;
    phone.find("#join", "").await;
    assert_eq!([read(&phone, OUTSIDE).await, read(&phone, ALLOWS_FRAMES).await], [false, false]);

    // The check waits for the last half hour, and the opening then needs one request.
    let open_at = |at: &str| {
        shop.announce("dawn", "Dawn Chorus", json!({ "sale_opens_at": at, "human_check": true }))
    };
    open_at(OPENS_AT).await;
    phone.open(&shop.address("/concerts/dawn")).await;
    let has_time = "performance.getEntriesByName(location.origin + '/clock').length > 0";
    wait_until("the page has the time", async || read(&phone, has_time).await == true).await;
    assert_eq!([read(&phone, OUTSIDE).await, read(&phone, ALLOWS_FRAMES).await], [false, true]);
    phone.evaluate(WATCH_REQUESTS, vec![]).await;
    reach_opening(&phone).await;
    phone.evaluate("startCheck()", vec![]).await;
    phone.find("#check-passed", "You have passed the check").await;
    open_at("2020-01-01T00:00:00Z").await;
    let is_open = "fetch('/v1/concerts/dawn').then(it => it.json()).then(it => it.state)";
    wait_until("the sale opens", async || read(&phone, is_open).await == "open").await;
    reach_opening(&phone).await;
    join(&phone, "").await;
    phone.wait_for_heading("2 tickets are yours until").await;
    assert_eq!(read(&phone, "network.posts").await, json!([201, 200]));

    // Another visitor has a content blocker.
    phone.command("Network.enable", json!({})).await;
    phone.command("Network.clearBrowserCookies", json!({})).await;
    phone.command("Network.setBlockedURLs", json!({ "urls": ["*/human-check/api.js*"] })).await;
    phone.evaluate("sessionStorage.clear()", vec![]).await;
    phone.open(&shop.address("/concerts/dawn")).await;
    phone.find("#check-failed", "The check for bots could not run").await;
    phone.inspect("failed").await;
    join(&phone, "").await;
    phone.find("#check-blocked", "Allow it in your content blocker").await;
    phone.find("main p", "help@tickets.example").await;
    phone.inspect("blocked").await;

    // A wrong token is refused, and the choices outlast all tries.
    phone.evaluate(WRONG_TOKEN, vec![]).await;
    phone.tap("button", "Try again").await;
    phone.find("[role=alert]", "was not accepted").await;
    phone.command("Network.setBlockedURLs", json!({ "urls": [] })).await;
    phone.evaluate(WRONG_TOKEN, vec![]).await;
    phone.tap("button", "Try again").await;
    phone.find("#check-passed", "You have passed the check").await;
    phone.inspect("repeated").await;
    phone.tap("button", "Try again").await;
    phone.wait_for_heading("2 tickets are yours until").await;

    phone.evaluate("sessionStorage.clear()", vec![]).await;
    phone.command("Network.setBlockedURLs", json!({ "urls": ["*/human-check/token"] })).await;
    phone.open(&shop.address("/concerts/dawn")).await;
    phone.find("#check-widget iframe", "").await;
    phone.find(".bar a", "A short check").await;
    join(&phone, "").await;
    phone.find("#check-first", "Please finish this check first").await;
    phone.photograph("open").await;
}

/// A phone without scripts has a button that always works.
pub(crate) async fn press_too_early_in_chinese(shop: &TestShop, phone: &mut WebPhone) {
    shop.announce("dawn", "Dawn Chorus", json!({ "sale_opens_at": OPENS_AT })).await;
    phone.open(&shop.address("/concerts/dawn")).await;
    join(phone, "开始排队").await;
    phone.find("[role=alert]", "尚未开售").await;
    assert_eq!(chosen(phone).await, "front-full=2");
    phone.photograph("too-early").await;
}
