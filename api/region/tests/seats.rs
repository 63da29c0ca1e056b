//! Seat maps, and the seats in a concert's definition.

use region_api::body::Checked as _;
use region_api::seat_map::{MapPoint, SeatBlock, SeatNames, SeatPlan};
use region_api::wire::{ConcertDefinition, HouseAction, SeatMove};
use region_api::{InvalidField, SeatMap, SeatMapId};
use serde_json::{Value, json};

/// Seats 0-3, 5-7 and 9-10. Seat 5 is a wheelchair space with two companions.
fn plan() -> Value {
    json!({
        "version": 1,
        "blocks": [
            { "section": "Stalls", "row": "A", "seats": [7, -2, 4] },
            { "section": "Stalls", "row": "A", "seats": ["W", "2a", "2b"] },
            { "row": "1", "seats": [1, 1, 2] },
        ],
        "categories": [{ "name": "Front", "seats": "0-3" }, { "name": "Rear", "seats": "9-10" }],
        "wheelchair_spaces": [{ "space": 5, "companions": "6-7" }],
    })
}

fn read(plan: &Value) -> Result<SeatMap, InvalidField> {
    SeatMap::from_json(plan.to_string().as_bytes())
}

fn concert() -> Value {
    let price = json!({ "amount": 1000, "currency": "EUR" });
    json!({
        "title": "Play", "sale_opens_at": "2030-01-01T00:00:00Z",
        "seat_map": read(&plan()).unwrap().id(),
        "tiers": [
            { "tier": "front", "price": price, "total": 4, "seats": "0-3", "wheelchair": false },
            { "tier": "access", "price": price, "total": 1, "seats": "5", "wheelchair": true },
            { "tier": "standing", "price": price, "total": 50, "seats": null, "wheelchair": false },
        ],
    })
}

fn changed(mut value: Value, pointer: &str, new: Value) -> Value {
    *value.pointer_mut(pointer).unwrap() = new;
    value
}

fn definition(value: Value) -> ConcertDefinition {
    serde_json::from_value(value).unwrap()
}

#[test]
fn a_map_names_each_number_and_skips_one_after_each_block() {
    let map = read(&plan()).unwrap();
    assert_eq!(map.seats().to_string(), "0-3,5-7,9-10");
    let name = |number| map.seat(number).map(|seat| seat.to_string());
    assert_eq!(name(3).unwrap(), "Stalls, row A, seat 1");
    assert_eq!(name(6).unwrap(), "Stalls, row A, seat 2a");
    assert_eq!(name(10).unwrap(), "row 1, seat 2");
    assert_eq!([4, 8, 11].map(name), [None, None, None]);
    let summary = map.summary();
    assert_eq!((summary.seats, summary.rows, summary.blocks), (9, 2, 3));
}

#[test]
fn a_map_keeps_its_id_within_other_json() {
    let json = serde_json::to_vec_pretty(&plan()).unwrap();
    let map = SeatMap::with_id(SeatMapId::of(&json), &json).unwrap();
    let again: SeatMap = serde_json::from_value(json!(map)).unwrap();
    assert_eq!(again.id(), SeatMapId::of(&json));
    assert!(SeatMap::with_id(read(&plan()).unwrap().id(), &json).is_err());
}

#[test]
fn names_and_points_are_read_as_they_were_given() {
    for names in [&["1", "3", "5"][..], &["01", "02"], &["9"], &["2", "1", "5"], &["+1", "2"]] {
        let names = Vec::from_iter(names.iter().map(|name| name.to_string()));
        assert_eq!(Vec::from_iter(SeatNames::new(names.clone()).iter()), names);
    }
    let points = [MapPoint { x: 40, y: -3 }, MapPoint { x: 25, y: 7 }];
    let block = SeatBlock::new(String::new(), "A".into(), vec!["1".into(), "2".into()], &points);
    assert_eq!(Vec::from_iter(block.points()), points);
}

#[test]
fn the_largest_map_fits_with_its_coordinates() {
    let blocks = (0..10_000).map(|block| {
        let point = |seat| MapPoint { x: block % 100 * 200 + seat * 10, y: block / 100 * 20 };
        let names = (1..=15).map(|seat| seat.to_string()).collect();
        let (section, row) = (format!("Upper ring {}", block / 40), (block % 40).to_string());
        SeatBlock::new(section, row, names, &Vec::from_iter((0..15).map(point)))
    });
    let map = SeatMap::new(&SeatPlan::new(blocks.collect())).unwrap();
    assert_eq!(map.seats().count(), 150_000);
}

#[test]
fn a_wrong_map_is_refused_with_its_place() {
    for (pointer, value, field) in [
        ("/version", json!(2), "version"),
        ("/blocks/0/seats", json!([1, 1, 5_000]), "blocks[0]"),
        ("/blocks/0/seats", json!([1, 1, i32::MAX]), "blocks"),
        ("/blocks/0/seats", json!([1, 0, 4]), "blocks[0]"),
        ("/blocks/1/seats/0", json!("7"), "blocks[1]"),
        ("/blocks/1/row", json!("A\nB"), "blocks[1]"),
        ("/blocks/2", json!({ "row": "1", "seats": ["1"], "x": [1], "y": [1] }), "blocks[2]"),
        ("/categories/1/seats", json!("3"), "categories[1]"),
        ("/wheelchair_spaces/0/companions", json!("5-6"), "wheelchair_spaces[0]"),
        ("/wheelchair_spaces/0/space", json!(4), "wheelchair_spaces[0]"),
    ] {
        assert_eq!(read(&changed(plan(), pointer, value)).unwrap_err().field, field, "{pointer}");
    }
}

#[test]
fn wrong_seats_of_a_tier_are_refused() {
    let map = read(&plan()).unwrap();
    let check = |value| {
        let definition = definition(value);
        definition.check().and_then(|()| definition.check_seats_in(&map))
    };
    assert_eq!(check(concert()), Ok(()));
    for (pointer, value, message) in [
        ("/seat_map", Value::Null, "needs seat_map"),
        ("/tiers/0/total", json!(5), "must be 4"),
        ("/tiers/0/seats", json!("0-2,5"), "earlier tier"),
        ("/tiers/0/seats", json!("1-4"), "number 4: not in the map"),
        ("/tiers/0/seats", json!("0-2,6"), "seat 2a: sold with a wheelchair space"),
        ("/tiers/1/seats", json!("9"), "not a wheelchair space"),
        ("/tiers/2/wheelchair", json!(true), "needs seats"),
    ] {
        let error = check(changed(concert(), pointer, value)).unwrap_err();
        assert!(error.message.contains(message), "{error}");
    }
}

#[test]
fn only_a_move_changes_the_seats_of_a_tier() {
    let before = definition(concert());
    let check =
        |pointer, value| definition(changed(concert(), pointer, value)).check_seats_stay(&before);
    assert_eq!(check("/tiers/2/total", json!(60)), Ok(()));
    for (pointer, value) in [
        ("/seat_map", json!(SeatMapId::of(b"other"))),
        ("/tiers/0/seats", json!("0-1,9-10")),
        ("/tiers/0/seats", Value::Null),
        ("/tiers/1/wheelchair", json!(false)),
        ("/tiers/2/seats", json!("9")),
    ] {
        assert!(check(pointer, value).is_err(), "{pointer}");
    }
}

#[test]
fn companion_seats_move_only_with_their_space() {
    let map = read(&plan()).unwrap();
    let moved = |from: &ConcertDefinition, seats: &str, to: Option<&str>| {
        let request: SeatMove =
            serde_json::from_value(json!({ "seats": seats, "to": to })).unwrap();
        from.with_seats_moved(&map, &request)
    };
    let before = definition(concert());
    assert!(moved(&before, "6", Some("front")).unwrap_err().message.contains("companion"));
    assert_eq!(moved(&before, "9", Some("standing")).unwrap_err().field, "to");
    assert_eq!(moved(&before, "2-3", None).unwrap().tiers[0].total, 2);

    let released = moved(&before, "5", Some("front")).unwrap();
    assert_eq!(released.tiers[0].seats.as_ref().unwrap().to_string(), "0-3,5-7");
    assert_eq!((released.tiers[0].total, released.tiers[1].total), (7, 0));
    assert_eq!(moved(&released, "5", Some("access")).unwrap(), before);
}

/// The concert with a second tier of seats, whose name is too long for a prefix.
fn with_rear(amount: u32) -> ConcertDefinition {
    let price = json!({ "amount": amount, "currency": "EUR" });
    let rear = json!({ "tier": "front-of-the-box", "price": price, "total": 2, "seats": "9-10" });
    definition(changed(concert(), "/tiers/2", rear))
}

fn after(before: &ConcertDefinition, action: HouseAction, seats: &str) -> ConcertDefinition {
    let map = read(&plan()).unwrap();
    let planned = before.plan_house_move(action, &seats.parse().unwrap(), &map).unwrap();
    let with_tier = planned.with_new_tier.as_ref().unwrap_or(before);
    let after = with_tier.with_seats_moved(&map, &planned.moved).unwrap();
    after.check().unwrap();
    after
}

#[test]
fn released_house_seats_go_back_to_the_tier_that_they_were_blocked_in() {
    let (map, before) = (read(&plan()).unwrap(), with_rear(1000));
    let mut concert = before.clone();
    for seats in ["0-1", "1-2", "5-7", "9"] {
        concert = after(&concert, HouseAction::Block, seats);
    }
    let house = concert.tiers[3..].iter().filter(|it| concert.is_house_tier(it.tier.as_str()));
    let house = house.map(|it| format!("{} {}", it.title, it.seats.as_ref().unwrap()));
    let expected = ["front (house) 0-2", "access (house) 5", "front-of-the-box (house) 9"];
    assert_eq!(Vec::from_iter(house), expected);

    for seats in ["0-3", "5", "9-10"] {
        concert = after(&concert, HouseAction::Release, seats);
    }
    assert_eq!(concert.tiers[..3], before.tiers);
    concert.tiers[3].hidden = false;
    for (seats, why) in [("3,9", "one tier at a time"), ("6", "not for sale"), ("0", "be hidden")] {
        let refused = concert.plan_house_move(HouseAction::Block, &seats.parse().unwrap(), &map);
        assert!(refused.unwrap_err().message.contains(why), "{seats}");
    }
}

#[test]
fn a_cancelled_tier_leaves_no_house_seats_that_admit() {
    let mut concert = after(&with_rear(1000), HouseAction::Block, "0");
    let now = concert.sale_opens_at;
    let mut cancel = |name: &str| concert.cancel_tier(&name.parse().unwrap(), now);
    assert!(cancel("front").unwrap_err().to_string().contains("house seats"));
    assert_eq!([cancel("house-front"), cancel("front")], [Ok(true), Ok(true)]);

    let (map, seat) = (read(&plan()).unwrap(), "1".parse().unwrap());
    let refused = concert.plan_house_move(HouseAction::Block, &seat, &map);
    assert!(refused.unwrap_err().message.contains("is cancelled"));
}

#[test]
fn a_sold_ticket_may_get_house_seats_and_those_of_other_tiers_at_its_price() {
    for (rear_price, seats, expected) in [
        (1000, "1-2", "no move"),
        (1000, "0-1", "move 0"),
        (1000, "3,9-10", "move 9-10"),
        (999, "9", "another price (€9.99)"),
        (999, "10", "another price (€9.99)"),
        (1000, "5", "of another kind"),
        (1000, "6", "not for sale"),
    ] {
        let concert = after(&with_rear(rear_price), HouseAction::Block, "0");
        let (concert, map) = (after(&concert, HouseAction::Block, "10"), read(&plan()).unwrap());
        let found = match concert.seat_move_for(&concert.tiers[0], &seats.parse().unwrap(), &map) {
            Ok(moved) => moved.map_or("no move".to_owned(), |it| format!("move {}", it.seats)),
            Err(invalid) => invalid.message,
        };
        assert!(found.contains(expected), "{seats}: {found}");
    }
}
