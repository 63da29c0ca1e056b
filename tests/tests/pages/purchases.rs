//! Purchases from the list of concerts to the ticket, and what can go wrong on the way.

use serde_json::{Value, json};
use tests::wait_until;
use url::Url;

use super::opening::press_too_early_in_chinese;
use super::shop::TestShop;
use super::web_phone::{Key, WebPhone};

/// Loads the ticket as a file. Returns its type and its first letters.
const LOAD_FILE: &str = "
return fetch(document.querySelector('a[href$=\".pdf\"]').href).then(async answer =>
    [answer.headers.get('content-type'), (await answer.text()).slice(0, 4)]);";

/// Returns the words of the concert's title that have more than one line.
const BROKEN_WORDS: &str = r"
const title = document.querySelector('.concert-name').firstChild, range = new Range();
return [...title.data.matchAll(/\S+/g)].filter(word => {
    range.setStart(title, word.index);
    range.setEnd(title, word.index + word[0].length);
    return range.getClientRects().length > 1;
}).map(word => word[0]);";

/// Types a number into the stepper of a tier and price, such as `front-full`.
pub(crate) async fn choose(phone: &WebPhone, price: &str, count: u16) {
    const TYPED: &str =
        "document.querySelector(arguments[0]).dispatchEvent(new Event('input', { bubbles: true }))";
    let field = format!("#n-{price}");
    phone.fill(&field, &count.to_string()).await;
    phone.evaluate(TYPED, vec![field.into()]).await;
}

/// The steppers that are not at 0, such as `front-full=2 front-child=1`.
pub(crate) async fn chosen(phone: &WebPhone) -> Value {
    const CHOSEN: &str = "
return [...document.querySelectorAll('.stepper input')].filter(field => field.value > 0)
    .map(field => `${field.id.slice(2)}=${field.value}`).join(' ')";
    phone.evaluate(CHOSEN, vec![]).await
}

/// Chooses two front seats on the page of a concert and presses its button.
pub(crate) async fn join(phone: &WebPhone, button: &str) {
    choose(phone, "front-full", 2).await;
    phone.tap("#join", button).await;
}

/// Pays on the provider's page with a test card.
pub(crate) async fn pay_with(phone: &WebPhone, card: &str) {
    phone.tap(&format!("button[value={card}]"), "").await;
}

/// Waits until the provider's page has sent the buyer back to the reservation.
pub(crate) async fn come_back(phone: &WebPhone, reservation: &Url) {
    wait_until("the buyer is back from the provider", async || {
        phone.address().await.path() == reservation.path()
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_phone_buys_tickets_after_a_refused_card() {
    let shop = TestShop::open().await;
    shop.announce("night-ferries", "The Night Ferries", json!({})).await;
    let opens_later = json!({ "sale_opens_at": "2047-01-22T09:00:00Z" });
    shop.announce("ninety-lanterns", "Ninety Lanterns", opens_later).await;
    shop.announce("demonstration", "The Demonstration", json!({})).await;
    let mut phone = WebPhone::start("purchase", "en-GB", true).await;

    phone.open(&shop.address("/")).await;
    phone.inspect("concerts").await;
    phone.tap("a", "Ninety Lanterns").await;
    phone.wait_for_heading("Tickets go on sale on").await;
    phone.inspect("announced").await;
    phone.go_back().await;
    phone.tap("a", "The Night Ferries").await;
    phone.wait_for_heading("The Night Ferries").await;
    phone.inspect("concert").await;
    join(&phone, "Get tickets").await;
    phone.wait_for_heading("2 tickets are yours until").await;
    phone.inspect("held").await;
    let reservation = phone.address().await;
    phone.tap("button", "Pay €240.00").await;
    phone.find("#email:focus", "").await;
    phone.fill("#name", "Ann").await;
    phone.fill("#email", "ann@example,org").await;
    phone.tap("button", "Pay €240.00").await;
    phone.find("#name[value=Ann]", "").await;
    phone.find("[role=alert]", "Enter an e-mail address such as").await;
    phone.find("#email[value='ann@example,org']", "").await;
    phone.inspect("contact").await;

    phone.open(reservation.as_str()).await;
    phone.fill("#email", "ann@example.org").await;
    phone.tap("button", "Pay €240.00").await;
    phone.find("button[value=pm_card_visa]", "").await;
    phone.go_back().await;
    phone.wait_for_heading("2 tickets are yours until").await;
    phone.tap("button", "Pay €240.00").await;
    pay_with(&phone, "pm_card_visa_chargeDeclined").await;
    phone.find("[role=alert]", "").await;
    phone.tap("a", "Back to the seller").await;
    phone.wait_for_heading("There is a problem: your bank refused the payment").await;
    phone.inspect("refused").await;
    phone.tap("button", "Pay €240.00").await;
    pay_with(&phone, "pm_card_visa").await;
    come_back(&phone, &reservation).await;
    phone.wait_for_heading("You have 2 tickets").await;
    phone.find("[role=status]", "to ann@example.org").await;
    phone.inspect("sold").await;

    phone.open(&shop.mails).await;
    phone.tap("a", "You have 2 tickets").await;
    phone.find("a", "tickets.pdf").await;
    phone.tap("a", "/r/").await;
    phone.find("a", "Show only this ticket").await;
    correct_address(&mut phone).await;
    phone.tap("a", "Show only this ticket").await;
    phone.wait_for_heading("Ticket 1 of 2").await;
    phone.inspect("ticket").await;
    let file = phone.evaluate(LOAD_FILE, vec![]).await;
    assert_eq!(file, json!(["application/pdf", "%PDF"]));
    phone.open_in_new_tab(&shop.address("/me")).await;
    phone.wait_for_heading("My tickets").await;
    phone.inspect("mine").await;
    phone.tap("a", "The Night Ferries").await;
    phone.wait_for_heading("You have 2 tickets").await;

    // Two more are allowed, and then none.
    phone.open(&shop.address("/concerts/night-ferries")).await;
    choose(&phone, "front-full", 3).await;
    phone.tap("#join", "").await;
    phone.tap("a", "You can buy 2 more tickets for this concert").await;
    phone.inspect("limit").await;
    phone.open(&shop.address("/nothing")).await;
    phone.wait_for_heading("There is nothing at this address").await;
    phone.inspect("not-found").await;
    phone.open(&shop.address("/concerts/demonstration")).await;
    phone.wait_for_heading("The Demonstration").await;
    phone.inspect("long-title").await;
    find_tickets_on_another_phone(&shop).await;
    super::steppers::buy_with_few_taps(&shop, &mut phone).await;
    super::passes::buy_a_trip(&shop, &mut phone).await;
}

/// A wrong address keeps the form open. A right one gets the tickets again.
async fn correct_address(phone: &mut WebPhone) {
    phone.tap("summary", "Change").await;
    phone.find("#stored-email[value='ann@example.org']", "").await;
    phone.fill("#stored-email", "ann@example,org").await;
    phone.tap("button", "Send my tickets to this address").await;
    phone.find("[role=alert]", "Enter an e-mail address such as").await;
    phone.inspect("address").await;

    phone.fill("#email", "ANN@example.org").await;
    phone.tap("button", "Send my tickets to this address").await;
    phone.find("[role=status]", "to ANN@example.org").await;
    wait_until("the page says that the mail is sent", async || {
        phone.reload().await;
        phone.text().await.contains("Sent to ANN@example.org")
    })
    .await;
}

async fn find_tickets_on_another_phone(shop: &TestShop) {
    let title = "Demonstration der Rundfunkorchester";
    shop.announce("night-ferries", title, json!({})).await;
    let mut phone = WebPhone::start("second-phone", "en-GB", true).await;
    phone.open(&shop.address("/me")).await;
    phone.tap("a", "Find my tickets").await;
    phone.fill("#email", "Ann@example.org").await;
    phone.tap("button", "Send me the link").await;
    phone.wait_for_heading("Check your e-mail").await;
    phone.inspect("find").await;
    wait_until("the link arrives", async || {
        phone.open(&shop.mails).await;
        phone.text().await.contains("Your tickets –")
    })
    .await;
    phone.tap("a", "Your tickets –").await;
    phone.tap("a", "/r/").await;
    phone.tap("a", "Show only this ticket").await;
    phone.wait_for_heading("Ticket 1 of 2").await;
    wait_until("the ticket has the new title", async || {
        phone.reload().await;
        phone.text().await.contains(title)
    })
    .await;
    assert_eq!(phone.evaluate(BROKEN_WORDS, vec![]).await, json!([]));
    assert_eq!(phone.evaluate(LOAD_FILE, vec![]).await, json!(["application/pdf", "%PDF"]));
    phone.tap("footer summary", "Language").await;
    phone.tap("footer a[lang=zh-Hans]", "").await;
    phone.wait_for_heading("购票成功").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_phone_without_scripts_buys_tickets_in_chinese() {
    let shop = TestShop::open().await;
    shop.announce("night-ferries", "The Night Ferries", json!({})).await;
    let mut phone = WebPhone::start("no-scripts", "zh-CN", false).await;
    phone.open(&shop.address("/")).await;
    phone.wait_for_heading("演出").await;
    phone.tap("a", "The Night Ferries").await;
    phone.wait_for_heading("The Night Ferries").await;
    phone.inspect("concert").await;
    join(&phone, "购票").await;
    phone.wait_for_heading("2 张票为您保留至").await;
    phone.inspect("held").await;
    let reservation = phone.address().await;
    phone.fill("#email", "ann@example.org").await;
    phone.tap("button", "支付 €240.00").await;
    pay_with(&phone, "pm_card_visa").await;
    come_back(&phone, &reservation).await;
    phone.wait_for_heading("购票成功，共 2 张").await;
    phone.inspect("sold").await;
    // The language can be changed on every page, and stays.
    phone.tap("footer summary", "语言").await;
    phone.tap("footer a", "English").await;
    phone.wait_for_heading("You have 2 tickets").await;
    phone.tap("header a", "My tickets").await;
    phone.wait_for_heading("My tickets").await;
    press_too_early_in_chinese(&shop, &mut phone).await;
    super::passes::hold_a_trip_and_a_pass_without_scripts(&shop, &mut phone).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_last_tickets_go_to_the_next_buyer_when_nobody_pays() {
    let mut shop = TestShop::open().await;
    let price = json!({ "amount": 12_000, "currency": "EUR" });
    let front = json!({ "tier": "front", "title": "Front seats", "price": price, "total": 2 });
    let two_tickets = json!({ "hold_ms": 100_000, "tiers": [front] });
    shop.announce("night-ferries", "The Night Ferries", two_tickets).await;
    let mut first = WebPhone::start("lapsed", "en", true).await;
    let mut second = WebPhone::start("waiting", "en", true).await;
    let concert = shop.address("/concerts/night-ferries");
    first.open(&concert).await;
    join(&first, "Get tickets").await;
    first.wait_for_heading("2 tickets are yours until").await;
    // The second buyer uses the keyboard.
    second.open(&concert).await;
    second.find("#on-hold", "All tickets are sold or on hold").await;
    second.find("#join", "Join the queue").await;
    second.press_at("Fewer: Front seats", Key::Space).await;
    second.find("#total", "1 ticket €120.00").await;
    second.press_at("More: Front seats", Key::Space).await;
    second.press_at("Join the queue", Key::Enter).await;
    second.wait_for_heading("There are probably not enough tickets").await;
    second.find("#place", "Those that are not paid by about").await;
    second.find("#place", "Keep this page open").await;
    second.inspect("queued").await;
    shop.region.nodes[0].kill();
    second.find("#offline", "No connection. Your place is kept").await;
    shop.region.nodes[0].start_again(&[]).unwrap();
    shop.region.wait_until_ready().await.unwrap();
    shop.end_holds().await;
    second.wait_for_heading("2 tickets are yours until").await;
    second.fill("#email", "kim@example.org").await;
    second.tap("button", "I need more time").await;
    second.find("#email[value='kim@example.org']", "").await;
    second.find("[role=timer]", "4:").await;
    second.inspect("more-time").await;
    second.press_at("Pay €240.00", Key::Enter).await;
    pay_with(&second, "pm_card_visa").await;
    second.wait_for_heading("You have 2 tickets").await;
    first.wait_for_heading("Your time to pay is over").await;
    first.inspect("expired").await;
    first.tap("main a", "The Night Ferries").await;
    first.wait_for_heading("Sorry, no tickets are left").await;
    first.inspect("sold-out").await;
    crate::far_back::wait_behind_a_cache(&shop, &mut first).await;
}
