//! Lost orders that are issued again: the tickets that they may take, and until when.

use super::continuation::{halted_sale, room, slice};
use super::name;
use super::seat_books::ADD_SEATS;
use arbiter_api::continuation::{LostPayment, ReissueRooms, SliceRoom};
use orders::continuation::{LostOrder, OrderReissue};
use region_api::{Entry, KeyRing, MasterKeys, ReservationId, TierPreferences, Timestamp, UserHash};
use serde_json::json;
use store::concerts::concert_lock::FencingToken;
use store::db::Db;
use store::holder::continuation::ContinuedConcert;
use tests::region::east;
use uuid::Uuid;

const HOUR_MS: u64 = 3_600_000;
const DATED: &str = "UPDATE concert SET starts_at = now() + '1 day'";

fn keys() -> KeyRing {
    let mut keys = MasterKeys::new(&[1, 2, 3, 4, 5].map(|byte| [byte; 32])).unwrap();
    keys.add_region(&east());
    keys.rings().remove(&east()).unwrap()
}

/// The payment `pi_SEQUENCE` for two tickets.
fn payment(sequence: u64, seat: Option<u32>) -> LostPayment {
    let entry = Entry::new(0, 1, sequence).unwrap();
    let id = ReservationId {
        region: east(),
        concert: name(),
        entry,
        arrival_ms: 5,
        user: UserHash::from_uuid(Uuid::now_v7()),
        quantity: 2,
        tiers: TierPreferences::from([0]),
        any_quantity: false,
        identity: None,
    };
    let mut payment = json!({
        "intent": format!("pi_{sequence}"), "concert": "demo", "entry": entry.to_i64(),
        "held_at_s": 1_000, "paid_at_s": 1_060, "amount": 2_000, "currency": "EUR",
        "email": "ann@example.org",
        "metadata": { "order": id.sign(&keys()), "order_product": "A", "order_quantity": "2" },
    });
    if let Some(seat) = seat {
        payment["metadata"]["order_seat"] = json!(seat.to_string());
    }
    serde_json::from_value(payment).unwrap()
}

/// Returns the payments whose orders were issued.
async fn issue(
    db: &Db,
    ContinuedConcert { identity, concert }: ContinuedConcert,
    room: SliceRoom,
    payments: &[LostPayment],
) -> Vec<String> {
    let tiers = [("A".parse().unwrap(), room)].into();
    let row = store::concerts::load(db, &name()).await.unwrap().unwrap();
    let now = Timestamp::from_ms(store::clock::now_ms());
    let orders = payments.iter().filter_map(|it| LostOrder::read(it, &row, &keys(), now));
    let reissue = OrderReissue {
        db,
        concert: &row,
        rooms: Some(&ReissueRooms { identity, concert, tiers }),
        fencing: FencingToken::default(),
        paid_entries: &payments.iter().map(|payment| payment.entry).collect(),
        provider: "sandbox",
        operator: "ann",
    };
    reissue.issue(&Vec::from_iter(orders)).await.unwrap()
}

#[tokio::test]
async fn a_lost_order_gets_its_seats_once_unless_they_are_sold_or_in_another_region() {
    let (_database, db, concert) = halted_sale(&format!("{ADD_SEATS}; {DATED}")).await;
    // On hold, free, just taken, sold in the backup, in another region, and granted later.
    let seats = [(30, 0), (31, 8), (32, 9), (33, 5), (34, 19), (35, 200)];
    let payments = seats.map(|(sequence, seat)| payment(sequence, Some(seat)));

    for expected in [vec!["pi_30", "pi_31", "pi_35"], vec![]] {
        assert_eq!(issue(&db, concert, room(22, Some("0-19,200-201")), &payments).await, expected);
        assert_eq!(slice(&db).await, "g106 ret96 in15 rel5 sold10 ref0 [0-5,8-9,200-201]");
    }
}

#[tokio::test]
async fn without_seats_only_an_unpaid_hold_gives_way_to_a_lost_order() {
    let (_database, db, concert) = halted_sale(DATED).await;
    let for_hold = LostPayment { email: None, ..payment(1, None) };
    let payments = [for_hold, payment(30, None), payment(31, None), payment(32, None)];

    assert_eq!(issue(&db, concert, room(8, None), &payments).await, ["pi_30"]);
    assert_eq!(issue(&db, concert, room(8, None), &payments[1..]).await, ["pi_31"]);
    assert_eq!(slice(&db).await, "g104 ret96 in13 rel5 sold8 ref0 []");

    db.execute("UPDATE concert SET cancelled_at = now()", &[]).await.unwrap();
    assert!(issue(&db, concert, room(100, None), &payments).await.is_empty());
}

#[tokio::test]
async fn only_a_sound_order_is_issued_again_and_only_before_its_doors_open() {
    let (_database, db, _) = halted_sale("").await;
    let mut row = store::concerts::load(&db, &name()).await.unwrap().unwrap();
    let hour = |hour: u64| Timestamp::from_ms(hour * HOUR_MS);
    for (starts, doors, window, now, expected) in [
        (None, None, None, 1, false),
        (Some(20), None, None, 17, true),
        (Some(20), None, None, 18, false),
        (Some(20), Some(19), None, 18, true),
        (Some(20), Some(19), None, 19, false),
        (Some(20), Some(19), Some(44), 43, true),
        (Some(20), Some(19), Some(44), 44, false),
    ] {
        let definition = &mut row.definition;
        (definition.starts_at, definition.doors_open_at) = (starts.map(hour), doors.map(hour));
        definition.tiers[0].admits_from = window.map(hour);
        definition.tiers[0].admits_until = window.map(|from| hour(from + 5));
        let order = LostOrder::read(&payment(30, None), &row, &keys(), hour(now));
        assert_eq!(order.is_some(), expected, "{starts:?} {doors:?} {window:?} {now}");
    }

    let lines = |amount: i64| json!([[{ "amount": amount }], [0, 0]]).to_string();
    for (key, value, expected) in [
        ("order_lines_1", lines(1_000), true),
        ("order_lines_1", lines(999), false),
        ("order", "forged".to_owned(), false),
        ("order_product", "B".to_owned(), false),
        ("order_quantity", "3".to_owned(), false),
        ("order_quantity", "0".to_owned(), false),
        ("order_seat", u32::MAX.to_string(), false),
    ] {
        let mut payment = payment(30, None);
        payment.metadata.insert(key.to_owned(), value.clone());
        let order = LostOrder::read(&payment, &row, &keys(), hour(1));
        assert_eq!(order.is_some(), expected, "{key}={value}");
    }
}
