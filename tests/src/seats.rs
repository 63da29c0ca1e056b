//! A small hall with numbered seats, and concerts in it.
//!
//! | numbers | section     | row | seats   | tier                                           |
//! |---------|-------------|-----|---------|------------------------------------------------|
//! | 0-5     | Stalls      | A   | 1 to 6  | A                                              |
//! | 7-12    | Stalls      | A   | 7 to 12 | A                                              |
//! | 14-21   | Stalls      | B   | 1 to 8  | A                                              |
//! | 23-25   | Stalls      | C   | 1 to 3  | W: a wheelchair space and its two companions   |
//! | 27-36   | [`BALCONY`] | 1   | 1 to 10 | B                                              |
//! | 38-47   | [`BALCONY`] | 2   | 1 to 10 | B                                              |

use crate::buyer::Buyer;
use crate::raw_http::{RawAnswer, ask};
use crate::wait_until;
use harness::cluster::client::AdminClient;
use harness::{TestCluster, TestRegion};
use region_api::seat_map::{MapPoint, SeatBlock, SeatCategory, SeatPlan, WheelchairSpace};
use region_api::wire::ConcertDefinition;
use region_api::{SeatMap, SeatSet};
use serde_json::{Value, json};
use std::net::SocketAddr;

/// Name of the second section. Its markup must be shown as text.
pub const BALCONY: &str = "<b>Balcony</b> & Co";
/// The 20 seats of tier A.
pub const STALLS_SEATS: &str = "0-5,7-12,14-21";
/// The 20 seats of tier B.
pub(crate) const BALCONY_SEATS: &str = "27-36,38-47";
/// The only seat of tier W.
pub(crate) const WHEELCHAIR_SPACE: u32 = 23;

/// Parses a set like `0-3,7`.
pub fn seats(text: &str) -> SeatSet {
    text.parse().unwrap()
}

/// The hall of the table above, with coordinates and the categories Stalls and Balcony.
pub fn hall() -> SeatMap {
    let block = |section: &str, row: &str, names: std::ops::RangeInclusive<i32>, y: i32| {
        let aisle = if *names.start() > 1 { 30 } else { 0 };
        let points: Vec<_> = names.clone().map(|it| MapPoint { x: it * 30 + aisle, y }).collect();
        let names = names.map(|name| name.to_string()).collect();
        SeatBlock::new(section.to_owned(), row.to_owned(), names, &points)
    };
    let category = |name: &str, text| SeatCategory { name: name.to_owned(), seats: seats(text) };
    let blocks = vec![
        block("Stalls", "A", 1..=6, 100),
        block("Stalls", "A", 7..=12, 100),
        block("Stalls", "B", 1..=8, 140),
        block("Stalls", "C", 1..=3, 180),
        block(BALCONY, "1", 1..=10, 260),
        block(BALCONY, "2", 1..=10, 300),
    ];
    let space = WheelchairSpace { space: WHEELCHAIR_SPACE, companions: seats("24-25") };
    map_of(&SeatPlan {
        categories: vec![
            category("Stalls", "0-5,7-12,14-21,23-25"),
            category("Balcony", BALCONY_SEATS),
        ],
        wheelchair_spaces: vec![space],
        stage: Some(MapPoint { x: 210, y: 0 }),
        ..SeatPlan::new(blocks)
    })
}

/// A hall without sections and coordinates, whose rows have these numbers of seats.
pub fn hall_with_rows(lengths: &[u32]) -> SeatMap {
    let block = |(row, length): (u32, &u32)| {
        let names = (1..=*length).map(|name| name.to_string()).collect();
        SeatBlock::new(String::new(), row.to_string(), names, &[])
    };
    map_of(&SeatPlan::new((1..).zip(lengths).map(block).collect()))
}

/// The JSON is that of a [`Value`], so that the clients of the tests send exactly these bytes.
fn map_of(plan: &SeatPlan) -> SeatMap {
    SeatMap::from_json(json!(plan).to_string().as_bytes()).unwrap()
}

fn tier(name: &str, title: &str, amount: u32, seats: &SeatSet) -> Value {
    let price = json!({"amount": amount, "currency": "EUR"});
    json!({"tier": name, "title": title, "price": price, "total": seats.count(), "seats": seats})
}

/// A concert in [`hall`] with the tiers A (50 euros), B (30 euros) and W (50 euros).
pub fn seated_definition() -> Value {
    let mut wheelchair = tier("W", "Wheelchair", 5000, &[WHEELCHAIR_SPACE].into_iter().collect());
    wheelchair["wheelchair"] = json!(true);
    let stalls = tier("A", "Stalls", 5000, &seats(STALLS_SEATS));
    let balcony = tier("B", "Balcony", 3000, &seats(BALCONY_SEATS));
    json!({"seat_map": hall().id(), "tiers": [stalls, balcony, wheelchair]})
}

/// A concert whose only tier A has all seats of a map, at 50 euros.
pub fn one_tier_definition(map: &SeatMap) -> Value {
    json!({"seat_map": map.id(), "tiers": [tier("A", "Stalls", 5000, map.seats())]})
}

/// Like [`crate::region::definition`], with these seats of a map in the tiers A, B and C.
pub fn definition_with_seats(map: &SeatMap, tiers: &[&str], shards: u16) -> ConcertDefinition {
    let mut definition = crate::region::definition(&vec![0; tiers.len()], shards);
    for (tier, text) in definition.tiers.iter_mut().zip(tiers) {
        *tier = tier.clone().with_seats(seats(text));
    }
    ConcertDefinition { seat_map: Some(map.id()), ..definition }
}

fn path_and_body(map: &SeatMap) -> (String, Value) {
    (format!("/v1/seat-maps/{}", map.id()), serde_json::from_str(map.json()).unwrap())
}

/// Stores a map of this module in a standalone region, and creates a concert in it.
pub async fn create_in_region(test_region: &TestRegion, concert: &str, map: &SeatMap, body: Value) {
    let (path, plan) = path_and_body(map);
    let operator = AdminClient::of(&test_region.cluster_file_entry(None)).unwrap();
    let _: Value = operator.put(&path, &plan).await.unwrap();
    test_region.create_concert(concert, body).await.unwrap();
}

/// Like [`create_in_region`], through the arbiters. Waits until every region shows the concert.
pub async fn create_in_cluster(
    test_cluster: &TestCluster,
    concert: &str,
    map: &SeatMap,
    body: Value,
) {
    let (path, plan) = path_and_body(map);
    let _: Value = test_cluster.operator().unwrap().put(&path, &plan).await.unwrap();
    test_cluster.create_concert(concert, body).await.unwrap();
}

/// The answer to `GET /v1/concerts/{concert}/seats`.
pub async fn free_seats(node: SocketAddr, concert: &str) -> Value {
    ask(node, "GET", &format!("/v1/concerts/{concert}/seats"), &[], b"").await.json()
}

/// A reservation with seats on hold.
pub struct SeatedHold {
    /// Its owner.
    pub buyer: Buyer,
    /// Its signed id.
    pub id: String,
}

impl SeatedHold {
    /// Waits until a join has its hold.
    pub async fn wait_for(buyer: Buyer, id: String) -> Self {
        buyer.until(&id, &["held"]).await;
        Self { buyer, id }
    }

    /// The reservation.
    pub async fn shown(&self) -> Value {
        self.buyer.until(&self.id, &["held"]).await
    }

    /// Its first seat.
    pub async fn seat(&self) -> u32 {
        serde_json::from_value(self.shown().await["first_seat"].take()).unwrap()
    }

    /// Asks for other seats.
    pub async fn choose(&self, first_seat: u32) -> RawAnswer {
        let path = format!("/v1/reservations/{}/seats", self.id);
        self.buyer.call("PUT", &path, &json!({ "first_seat": first_seat })).await
    }

    /// Repeats the choice after a `503`. An attempt ends after 8 s, which a busy machine may need.
    pub async fn choose_until_decided(&self, first_seat: u32) -> RawAnswer {
        let mut decided = None;
        wait_until("the choice of seats is decided", async || {
            decided = Some(self.choose(first_seat).await).filter(|answer| answer.status != 503);
            decided.is_some()
        })
        .await;
        decided.unwrap()
    }
}
