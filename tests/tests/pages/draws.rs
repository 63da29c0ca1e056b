//! A draw on phones: entering, winning, waiting as a reserve, losing, and checking the result.

use harness::TestRegion;
use region_api::Timestamp;
use region_api::draw::{BeaconSignature, DrawSeed, ListEntry};
use serde_json::{Value, json};
use std::collections::HashMap;
use std::time::{SystemTime, UNIX_EPOCH};
use tests::buyer::Buyer;
use tests::raw_http::ask;
use tests::wait_until;
use uuid::Uuid;

use super::purchases::{come_back, join, pay_with};
use super::shop::TestShop;
use super::web_phone::WebPhone;

const HOUR_MS: u64 = 3_600_000;
const IN_THE_DRAW: [&str; 2] = ["You are in the draw", "您已参加抽签"];

/// Makes the script check the page again, after one digit of these values has changed.
const TAMPER: &str = "
const change = text => text.replace(/.$/, digit => digit === '0' ? '1' : '0');
for (const id of ['path', 'number']) {
    document.getElementById(id).textContent = change(document.getElementById(id).textContent);
}
const values = document.getElementById('draw-values');
values.dataset.seals = change(values.dataset.seals);
document.getElementById('receipt').dataset.wishes = '1:standing';
values.replaceWith(values.cloneNode());";

/// A phone: in English with scripts, or in Chinese without.
struct Entrant {
    phone: WebPhone,
    is_english: bool,
    /// Addresses of its entries, by concert.
    pages: HashMap<&'static str, String>,
}

impl Entrant {
    fn says(&self, [english, chinese]: [&'static str; 2]) -> &'static str {
        if self.is_english { english } else { chinese }
    }

    async fn enter(&mut self, shop: &TestShop, concert: &'static str) {
        self.phone.open(&shop.address(&format!("/concerts/{concert}"))).await;
        self.find("p", ["It does not matter when you enter", "报名早晚不影响结果"]).await;
        if concert == "win" {
            self.phone.fill("#second", "standing").await;
        }
        join(&self.phone, self.says(["Enter the draw", "报名抽签"])).await;
        self.find("h2", ["You asked for 2 tickets", "您选了 2 张票"]).await;
        self.pages.insert(concert, self.phone.address().await.into());
    }

    async fn open(&self, concert: &str, heading: [&'static str; 2]) {
        self.phone.open(&self.pages[concert]).await;
        self.phone.reload_until_heading(self.says(heading)).await;
    }

    async fn tap(&self, selector: &str, text: [&'static str; 2]) {
        self.phone.tap(selector, self.says(text)).await;
    }

    async fn find(&self, selector: &str, text: [&'static str; 2]) {
        self.phone.find(selector, self.says(text)).await;
    }
}

pub(super) fn in_ms(later_ms: u64) -> Timestamp {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap();
    Timestamp::from_ms(now.as_millis() as u64 + later_ms)
}

/// Announces a concert whose entry is open, and which has `total` front seats.
async fn announce(shop: &TestShop, name: &str, total: u32, factor: f64, save_card: bool) {
    let price = |cents: u32| json!({ "amount": cents, "currency": "EUR" });
    let more = json!({
        "sale_opens_at": in_ms(HOUR_MS),
        "draw": { "entry_opens_at": in_ms(0), "save_card": save_card },
        "waitlist_factor": factor,
        "tiers": [
            { "tier": "front", "title": "Front seats", "price": price(12_000), "total": total },
            { "tier": "standing", "title": "Standing", "price": price(6_800), "total": 1 },
        ],
    });
    shop.announce(name, "The Night Ferries", more).await;
}

/// Closes the entry of all draws, which operators cannot do, and opens their sales.
pub(super) async fn close_entry(region: &TestRegion, draw_in_ms: u64) {
    let times = json!({ "entry_closes_at": in_ms(1), "draw_at": in_ms(draw_in_ms) });
    let close =
        "UPDATE concert SET draw = draw || $1, sale_opens_at = now(), version = version + 1";
    region.sql().await.unwrap().execute(close, &[&times]).await.unwrap();
}

async fn sealed_list(shop: &TestShop, draw: &str) -> Vec<ListEntry> {
    let path = format!("/v1/draws/{draw}/lists/east");
    let list = async || ask(shop.region.public(), "GET", &path, &[], b"").await;
    wait_until("the list is sealed", async || list().await.status == 200).await;
    list().await.text().lines().skip(1).map(|line| line.parse().unwrap()).collect()
}

/// Enters with the API. Rivals take fewer tickets too, which marks their lines.
async fn enter_rival(shop: &TestShop, concert: &str) {
    let rival = Buyer::new(&shop.region).await;
    let body = json!({
        "request_id": Uuid::new_v4(), "quantity": 2, "tiers": ["front"], "any_quantity": true,
    });
    let answer = rival.call("POST", &format!("/v1/concerts/{concert}/reservations"), &body).await;
    assert_eq!((answer.status, &answer.json()["position"]), (202, &Value::Null));
}

/// Stores a made-up random value by which all rivals come before the phones. The pages do not
/// check its signature, and say so.
async fn draw_rivals_first(shop: &TestShop, draw: &str) {
    let list = sealed_list(shop, draw).await;
    let has_rivals_first = |beacon: &BeaconSignature| {
        let (seed, mut order) = (DrawSeed::new(&draw.parse().unwrap(), beacon), list.clone());
        order.sort_by_key(|entry| seed.number(entry.person));
        order.is_sorted_by_key(|entry| entry.least)
    };
    let beacon = (0..=255).map(|byte| BeaconSignature([byte; 48])).find(has_rivals_first);
    let (store, beacon) = ("UPDATE draw SET beacon = $2 WHERE draw = $1", beacon.unwrap());
    shop.region.sql().await.unwrap().execute(store, &[&draw, &beacon.to_string()]).await.unwrap();
}

async fn enter_all(shop: &TestShop, entrant: &mut Entrant) {
    entrant.phone.open(&shop.address("/concerts/lose")).await;
    entrant.phone.inspect("concert").await;
    for concert in ["lose", "reserve", "win"] {
        entrant.enter(shop, concert).await;
    }
    entrant.find("h1", IN_THE_DRAW).await;
    entrant.phone.fill("#email", "ann@example.org").await;
    entrant.tap("button", ["Send me an e-mail", "发邮件给我"]).await;
    entrant.find("[role=status]", ["an e-mail with your result", "把抽签结果发给您"]).await;
    entrant.phone.inspect("entered").await;

    entrant.tap("a", ["Rank your wishes", "排列志愿顺序"]).await;
    entrant.phone.fill("#wish-2", "1").await;
    entrant.tap("button", ["Save this ranking", "保存此顺序"]).await;
    entrant.find("[role=status]", ["Your ranking is saved", "顺序已保存"]).await;
    entrant.phone.find("label[for=wish-1]", "Standing").await;
    entrant.phone.inspect("wishes").await;

    entrant.enter(shop, "card").await;
    entrant.find("h1", ["You are not in the draw yet", "您尚未参加抽签"]).await;
    entrant.phone.inspect("card").await;
    entrant.tap("button", ["Agree and save a card", "同意并保存银行卡"]).await;
    entrant.phone.tap("button[value=declined]", "").await;
    entrant.phone.find("#place", "").await;
    entrant.open("card", IN_THE_DRAW).await;
}

async fn see_results(entrant: &mut Entrant) {
    entrant.open("win", ["2 tickets are yours until", "2 张票为您保留至"]).await;
    entrant.find("p", ["You have won these tickets", "您已通过抽签获得这些票"]).await;
    entrant.open("reserve", ["You are on the reserve list", "您在候补名单上"]).await;
    entrant.phone.inspect("reserve").await;
    entrant.open("card", ["your saved card was refused", "您保存的银行卡扣款失败"]).await;
    entrant.phone.inspect("card-refused").await;
    entrant.phone.fill("#email", "ann@example.org").await;
    entrant.phone.tap("button", "€240.00").await;
    pay_with(&entrant.phone, "pm_card_visa").await;
    entrant.phone.find("a.brand", "").await;
    entrant.open("card", ["You have 2 tickets", "购票成功"]).await;

    entrant.open("lose", ["Sorry, you did not win the draw", "很抱歉，您未中签"]).await;
    entrant.phone.inspect("lost").await;
    entrant.tap("a", ["See your number", "查看您的号码"]).await;
    entrant.find("h1", ["Your entry in the draw", "您的抽签报名"]).await;
    entrant.find("p", ["of 4 people", "在 4 人中"]).await;
    entrant.phone.inspect("proof").await;
}

async fn open_mail(shop: &TestShop, phone: &WebPhone, subject: &str) {
    wait_until(subject, async || {
        phone.open(&shop.mails).await;
        phone.text().await.contains(subject)
    })
    .await;
    phone.tap("a", subject).await;
    phone.find("a", "/r/").await;
}

/// The English winner pays in the Chinese browser, and leaves the form to read the code.
async fn pay_win_from_mail(shop: &TestShop, other: &WebPhone) {
    open_mail(shop, other, "You have won 2 tickets").await;
    other.tap("a", "/r/").await;
    other.tap("a", "前往付款").await;
    other.tap("#send", "").await;
    other.find("#code", "").await;

    open_mail(shop, other, "Your code for this order").await;
    let mail = other.text().await;
    let code = mail.lines().find(|line| line.len() == 8 && line.parse::<u32>().is_ok());
    other.tap("a", "/access").await;
    other.fill("#code", code.unwrap()).await;
    other.tap("#confirm", "").await;
    other.find("p", "您已通过抽签获得这些票").await;

    let order = other.address().await;
    other.tap("button", "€240.00").await;
    pay_with(other, "pm_card_visa").await;
    come_back(other, &order).await;
    other.reload_until_heading("购票成功").await;
}

async fn find_checks(phone: &WebPhone, result: &str) {
    for check in ["entry", "path", "number", "seals"] {
        phone.find(&format!("[data-check={check}][data-result={result}]"), "").await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn phones_enter_draws_and_a_loser_checks_the_result() {
    let shop = &TestShop::open().await;
    announce(shop, "win", 4, 3.0, false).await;
    announce(shop, "card", 4, 3.0, true).await;
    announce(shop, "reserve", 2, 3.0, false).await;
    announce(shop, "lose", 2, 1.0, false).await;
    for concert in ["reserve", "lose", "lose"] {
        enter_rival(shop, concert).await;
    }
    let start = async |name, language, is_english| {
        let phone = WebPhone::start(name, language, is_english).await;
        Entrant { phone, is_english, pages: HashMap::new() }
    };
    let (mut scripted, mut plain) =
        tokio::join!(start("draw", "en-GB", true), start("draw-plain", "zh-CN", false));
    tokio::join!(enter_all(shop, &mut scripted), enter_all(shop, &mut plain));

    close_entry(&shop.region, HOUR_MS).await;
    scripted.open("lose", IN_THE_DRAW).await;
    wait_until("the page saves the seals", async || {
        scripted.phone.reload().await;
        scripted.phone.text().await.contains("This browser saved seals")
    })
    .await;
    let sql = shop.region.sql().await.unwrap();
    let postpone = "ALTER TABLE card_charge ALTER try_after SET DEFAULT 'infinity'";
    sql.batch_execute(postpone).await.unwrap();
    for draw in ["win", "card", "reserve", "lose"] {
        draw_rivals_first(shop, draw).await;
    }
    for entrant in [&plain, &scripted] {
        entrant.open("card", ["We are charging your saved card", "正在从您保存的银行卡扣款"]).await;
    }
    // Without scripts this page reloads itself so often that a photo may never finish.
    scripted.phone.inspect("card-charging").await;
    sql.batch_execute("UPDATE card_charge SET try_after = now()").await.unwrap();
    tokio::join!(see_results(&mut scripted), see_results(&mut plain));

    plain.phone.find("[data-check=script]", "未核验").await;
    find_checks(&scripted.phone, "passed").await;
    assert!(!scripted.phone.text().await.contains("A check has failed"));
    let saved = "return decodeURIComponent(document.querySelector('[data-saved] a').href)";
    let saved = scripted.phone.evaluate(saved, vec![]).await;
    let seals = ask(shop.region.public(), "GET", "/draws/lose/seals", &[], b"").await.text();
    assert_eq!(saved, format!("data:text/plain,{seals}"));

    scripted.phone.evaluate(TAMPER, vec![]).await;
    scripted.phone.find("[role=alert]", "A check has failed").await;
    find_checks(&scripted.phone, "failed").await;
    scripted.phone.inspect("tampered").await;
    scripted.phone.open(&shop.address("/draws/lose")).await;
    scripted.phone.find("[data-check=seals][data-result=passed]", "").await;
    scripted.phone.inspect("public").await;

    pay_win_from_mail(shop, &plain.phone).await;
    scripted.open("win", ["You have 2 tickets", "购票成功"]).await;
}
