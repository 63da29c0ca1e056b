//! A buyer sees the seats and their map before paying, and the door reads them.

use harness::cluster::read_secret;
use region_api::SeatMap;
use region_api::seat_map::{MapPoint, SeatBlock, SeatPlan};
use serde_json::json;
use tests::buyer::{Buyer, reservation};
use tests::seats::{BALCONY, create_in_region, hall, one_tier_definition, seated_definition};
use uuid::Uuid;

use super::door::film;
use super::purchases::{come_back, pay_with};
use super::shop::{TestShop, concert_definition};
use super::stadium_map::choose_in_a_stadium;
use super::web_phone::WebPhone;

/// 12,000 seats around a pitch, too many to draw, with the longest names for sections and rows.
fn arena() -> SeatMap {
    let block = |at: u32| {
        let (ring, sector) = (at / 24, at % 24);
        let point = |step: u32| {
            let angle = f64::from(sector * 28 + step) / 672.0 * std::f64::consts::TAU;
            let radius = f64::from(3_000 + ring * 70);
            MapPoint { x: (radius * 1.4 * angle.cos()) as i32, y: (radius * angle.sin()) as i32 }
        };
        let names = (1..=25).map(|name| name.to_string()).collect();
        let points: Vec<_> = (0..25).map(point).collect();
        SeatBlock::new(format!("{sector:W>60}"), format!("{ring:M>20}"), names, &points)
    };
    let plan = SeatPlan::new((0..480).map(block).collect());
    let plan = SeatPlan { stage: Some(MapPoint { x: 0, y: 0 }), ..plan };
    SeatMap::from_json(json!(plan).to_string().as_bytes()).unwrap()
}

/// Pays the hold on the page, and waits for its tickets.
pub(super) async fn pay(phone: &WebPhone, button: &str, heading: &str) {
    let order = phone.address().await;
    phone.tap("button", button).await;
    pay_with(phone, "pm_card_visa").await;
    come_back(phone, &order).await;
    phone.wait_for_heading(heading).await;
}

async fn buy_wheelchair_space(shop: &TestShop) -> String {
    let buyer = Buyer::new(&shop.region).await;
    let id = reservation(&buyer.ask_for("play", "W", Uuid::new_v4(), 1).await);
    buyer.until(&id, &["held"]).await;
    buyer.confirm(&shop.region, &buyer.payment(&id).await).await;
    buyer.until(&id, &["sold"]).await;
    let mine = buyer.call("GET", "/v1/me", &json!(null)).await.json();
    mine["tickets"][0]["code"].as_str().unwrap().to_owned()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_buyer_sees_the_seats_on_a_map_and_the_door_sees_how_many_a_space_admits() {
    let shop = TestShop::open().await;
    for (name, map, seats) in
        [("play", hall(), seated_definition()), ("match", arena(), one_tier_definition(&arena()))]
    {
        create_in_region(&shop.region, name, &map, concert_definition("The Tempest", seats)).await;
    }
    let folder = WebPhone::shared_folder();
    let camera = folder.path().join("camera.y4m");
    film(&buy_wheelchair_space(&shop).await, &camera);
    let mut phone = WebPhone::with_camera("seats", &camera).await;

    phone.open(&shop.address("/concerts/play")).await;
    phone.find(".tier small", "One ticket is one wheelchair space").await;
    phone.find(".plan text", "€30.00").await;
    phone.inspect("concert").await;
    for _ in 0..2 {
        phone.tap(".stepper button", "More: Balcony").await;
    }
    phone.tap("button", "Get tickets").await;
    phone.find(".seats", &format!("{BALCONY}, Row 1, Seats 1, 2")).await;
    phone.find(".seat-map[aria-label$='Seats 1, 2']", "Stage").await;
    phone.inspect("held").await;
    phone.fill("#email", "ann@example.org").await;
    pay(&phone, "Pay €60.00", "You have 2 tickets").await;
    phone.find(".seats", "Row 1, Seat 2").await;

    phone.open(&shop.address("/concerts/match?lang=zh-Hans")).await;
    phone.find(".plan", "舞台").await;
    phone.inspect("arena-prices").await;
    phone.tap("button", "购票").await;
    phone.find(".seats", "排，1、2 座").await;
    phone.fill("#email", "ann@example.org").await;
    pay(&phone, "€100.00", "购票成功").await;
    phone.find(".seat-map", "舞台").await;
    phone.inspect("arena").await;

    phone.open(&shop.address("/door")).await;
    phone.fill("#token", &read_secret(&shop.region.own_secrets().door_token).unwrap()).await;
    phone.fill("#concert", "play").await;
    phone.tap("button", "Start scanning").await;
    phone.find("#answer .admits", "People to admit: 3").await;
    phone.find("#answer .row", "C").await;
    phone.inspect("door").await;

    Box::pin(choose_in_a_stadium(&shop, &mut phone)).await;
}
