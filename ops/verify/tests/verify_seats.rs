//! Tests the checks of seats. Damages the records of a correct sale in two regions without changing
//! a counter, and expects the right invariant to report each damage.

#![allow(clippy::unwrap_used)]

use region_api::seat_map::{SeatBlock, SeatPlan};
use region_api::{SeatMap, SeatSet};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use uuid::Uuid;
use verify::arbiter_history::{ArbiterEvidence, ReplayedHistory, invariant_logs};
use verify::arbiter_log::{ArbiterLog, ReplayBase};
use verify::concert_books::ConcertBooks;
use verify::problems::ProblemList;
use verify::{cross_region, seat_ledger, seat_owners};

const NOW: &str = "2030-01-01T00:00:00Z";
const EAST: usize = 0;
const WEST: usize = 1;

/// The records as JSON, so that a damage is one assignment.
struct Sale {
    books: Vec<Value>,
    log: Vec<Value>,
    map: SeatMap,
}

fn count(seats: &str) -> u64 {
    seats.parse::<SeatSet>().unwrap().count()
}

/// Rows of these lengths. With four seats each, they have the numbers 0-3, 5-8 and 10-13.
fn map(lengths: [u32; 3]) -> SeatMap {
    let block = |(row, length): (u32, u32)| {
        let names = (1..=length).map(|name| name.to_string()).collect();
        SeatBlock::new(String::new(), row.to_string(), names, &[])
    };
    SeatMap::new(&SeatPlan::new((1..).zip(lengths).map(block).collect())).unwrap()
}

fn definition(seats: &str) -> Value {
    let price = json!({"amount": 1, "currency": "EUR"});
    json!({"title": "demo", "sale_opens_at": NOW, "seat_map": map([4; 3]).id(),
        "tiers": [{"tier": "A", "price": price, "total": count(seats), "seats": seats}]})
}

fn request(id: u64, order: Value) -> Value {
    json!({"request": {"id": id, "who": "ann", "order": order}})
}

fn grant(region: &str, granted: u64, seats: &str) -> Value {
    json!({"quota": [{"grant_up_to":
        {"region": region, "epoch": 1, "pool": "demo/A", "granted": granted, "seats": seats}}]})
}

fn accept(region: &str, returned: u64, seats: &str) -> Value {
    json!({"quota": [{"accept_return":
        {"region": region, "epoch": 1, "pool": "demo/A", "returned": returned, "seats": seats}}]})
}

fn write_off_west(seats: &str) -> Value {
    let sales = json!([{"pool": "demo/A", "sold": count(seats), "refunded": 0, "seats": seats}]);
    request(9, json!({"quota": {"write_off": {"region": "west", "fenced": "x", "sales": sales}}}))
}

fn log() -> Vec<Value> {
    let register = |region: &str, copy: u8| {
        json!({"quota": [{"register": {"region": region, "identity": format!("7:1:{copy:032x}"),
            "incarnation": 0, "epoch_as_read": 0, "database": null}}]})
    };
    let put = json!({"concert": "demo", "definition": definition("0-3,5-8,10-13")});
    let take_out = |seats: &str| {
        let moved = json!({"seats": seats, "to": null});
        json!({"move_seats": {"concert": "demo", "moved": moved}})
    };
    let by_hand = json!({"pool": "demo/A", "from": "pool", "to": "east", "tickets": 1});
    vec![
        json!({"found": {"members": {}, "regions": ["east", "west"]}}),
        request(1, json!({"put_seat_map": {"map": map([4; 3])}})),
        request(2, json!({"put_concert": put})),
        register("east", 1),
        register("west", 2),
        grant("east", 8, "0-3,5-8"),
        accept("east", 4, "5-8"),
        grant("west", 4, "5-8"),
        request(3, take_out("13")),
        // Refused, because west has this seat.
        request(4, take_out("8")),
        request(5, json!({"move": by_hand})),
    ]
}

/// `movements`: kind, entry and seats. `orders`: first seat and quantity, from entry 1 on.
/// `tickets`: entry, number and seat.
fn books(
    region: &str,
    [owned, free]: [&str; 2],
    movements: &[(&str, i64, &str)],
    orders: &[(u32, u32)],
    tickets: &[(i64, u32, u32)],
) -> Value {
    let ledger = (0..).zip(movements).map(|(id, (kind, entry, seats)): (i64, _)| {
        json!({"ledger_id": id, "commit_seq": id, "kind": kind, "tier": 0, "at": NOW,
            "entry": (*entry > 0).then_some(entry), "tickets": count(seats), "seats": seats})
    });
    let reservations = (1..).zip(orders).map(|(entry, (first, quantity)): (i64, _)| {
        json!({"entry": entry, "user_hash": Uuid::nil(), "arrival_ms": 1, "state": "sold",
            "tier": 0, "quantity": quantity, "first_seat": first, "extended": false,
            "revived": false, "changed_at": NOW})
    });
    let tickets = tickets.iter().map(|(entry, number, seat)| {
        json!({"ticket_id": Uuid::from_u128((*seat).into()), "entry": entry, "number": number,
            "tier": 0, "seat": seat, "holder_hash": Uuid::nil(), "status": "valid",
            "issued_at": NOW})
    });
    let quota = json!({"tier": 0, "granted": 0, "returned": 0, "held_in": 0, "released": 0,
        "sold": 0, "refunded": 0, "epoch": 1, "owned_seats": owned, "free_seats": free});
    json!({
        "state": {"concert": "demo", "concert_id": 1, "region": region, "identity": Uuid::nil(),
            "definition": definition("0-3,5-8,10-12"), "version": 1, "commit_seq": 9,
            "quota": [quota], "generations": [], "counts": [], "as_of": NOW},
        "ledger": Vec::from_iter(ledger), "reservations": Vec::from_iter(reservations),
        "tickets": Vec::from_iter(tickets), "sales_rollup": [], "sales_to_roll_up": [],
        "waitlist": [], "rejected_ranges": [], "payments": [], "refunds": [],
    })
}

fn correct_sale() -> Sale {
    let east = [
        ("grant", 0, "0-3,5-8"),
        ("return", 0, "5-8"),
        ("hold", 1, "0-1"),
        ("hold", 2, "2-3"),
        ("sell", 1, "0-1"),
        ("refund", 1, "1"),
    ];
    let mut east = books("east", ["0-3", "1"], &east, &[(0, 2), (2, 2)], &[(1, 1, 0), (1, 2, 1)]);
    east["tickets"][1]["refund_id"] = json!(Uuid::nil());
    // A late payment, whose sale has a lower id than its second hold.
    let west = [
        ("grant", 0, "5-8"),
        ("hold", 1, "5-6"),
        ("release", 1, "5-6"),
        ("sell", 1, "5-6"),
        ("hold", 1, "5-6"),
    ];
    let west = books("west", ["5-8", "7-8"], &west, &[(5, 2)], &[(1, 1, 5), (1, 2, 6)]);
    Sale { books: vec![east, west], log: log(), map: map([4; 3]) }
}

impl Sale {
    fn arbiter_evidence(&self) -> ArbiterEvidence {
        let item = |(index, work): (u64, &Value)| {
            json!({"index": index, "term": 1, "proposed_at": NOW,
                "work": work})
        };
        let entries = serde_json::from_value((2..).zip(&self.log).map(item).collect()).unwrap();
        let (base, read_to) = (ReplayBase::default(), self.log.len() as u64 + 1);
        ArbiterEvidence {
            logs: vec![ArbiterLog { id: 1, base, first_index: 1, entries, read_to }],
            unreachable_arbiters: Vec::new(),
            index_before_ledgers: read_to,
            quota_views: Vec::new(),
            at_rest: true,
        }
    }

    fn read(&self, problems: &mut ProblemList) -> (Vec<ConcertBooks>, Option<ReplayedHistory>) {
        let evidence = self.arbiter_evidence();
        (serde_json::from_value(json!(self.books)).unwrap(), invariant_logs(&evidence, problems))
    }

    fn broken_invariants(&self) -> BTreeSet<&'static str> {
        let mut problems = ProblemList::default();
        let (all, history) = self.read(&mut problems);
        for books in &all {
            seat_ledger::invariant_seat_ledger(books, &mut problems);
            seat_ledger::invariant_seats_of_orders(books, &mut problems);
            seat_owners::invariant_seat_map(books, Some(&self.map), &mut problems);
        }
        seat_owners::invariant_seat_sold_once(&all, &mut problems);
        if let Some(history) = history {
            seat_owners::invariant_seat_slices(&all, &history, &mut problems);
        }
        problems.into_problems().into_iter().map(|problem| problem.invariant).collect()
    }

    fn account(&self) -> Value {
        let (books, history) = self.read(&mut ProblemList::default());
        json!(seat_owners::account_for_seats(&books, Some(&history.unwrap().after)))["demo/A"]
            .take()
    }

    /// West is gone, and east has the copy of its ticket for seat 5.
    fn lose_west(&mut self, counted: &str) {
        self.log.push(write_off_west(counted));
        self.books.pop();
        self.books[EAST]["written_off_tickets"] = json!([{"ticket_id": Uuid::from_u128(5),
            "region": "west", "entry": 1, "number": 1, "quantity": 2, "tier": "A", "seat": 5,
            "user_hash": Uuid::nil(), "amount": 2, "currency": "EUR", "status": "valid",
            "refunded": false, "issued_at": NOW}]);
    }

    /// West begins again on an empty database, with these seats as sold.
    fn restart_west(&mut self, seeded: &str) {
        self.lose_west("5-6");
        self.log.push(json!({"quota": [{"register": {"region": "west", "incarnation": 0,
            "identity": format!("8:1:{:032x}", 3), "epoch_as_read": 2, "database": null}}]}));
        let mut west =
            books("west", [seeded, ""], &[("grant", 0, seeded), ("return", 0, "")], &[], &[]);
        (west["ledger"][0]["tickets"], west["ledger"][1]["tickets"]) = (json!(4), json!(2));
        (west["ledger"][1]["commit_seq"], west["state"]["quota"][0]["seeded"]) =
            (json!(0), json!(2));
        self.books.push(west);
    }
}

#[test]
fn a_ticket_has_another_seat_only_as_the_ledger_says() {
    let sold = [("grant", 0, "5-8"), ("hold", 1, "5-6"), ("sell", 1, "5-6")];
    let moved = [("unseat", 1, "5"), ("reseat", 1, "8")];
    for (rows, free, seat, is_right) in [
        (&moved[..], "5,7", 8, true),
        (&moved, "5,7", 5, false),
        (&moved[1..], "7", 8, false),
        (&[], "7-8", 8, false),
    ] {
        let (mut sale, rows) = (correct_sale(), [&sold, rows].concat());
        sale.books[WEST] =
            books("west", ["5-8", free], &rows, &[(5, 2)], &[(1, 1, seat), (1, 2, 6)]);
        let broken = BTreeSet::from_iter((!is_right).then_some("invariant_seats_of_orders"));
        assert_eq!(sale.broken_invariants(), broken, "{rows:?}, seat {seat}");
    }
}

#[test]
fn every_seat_of_a_correct_sale_is_accounted_for() {
    let mut sale = correct_sale();
    assert_eq!(sale.broken_invariants(), BTreeSet::new());
    let expected = json!({"sold": "0,5-6", "held": "2-3", "free": "1,7-8", "unallocated": "11-12",
        "in_transit": "10"});
    assert_eq!(sale.account(), expected);

    sale.lose_west("5-6");
    assert_eq!(sale.broken_invariants(), BTreeSet::new());
    let expected = json!({"sold": "0,5-6", "held": "2-3", "free": "1", "unallocated": "7-8,11-12",
        "in_transit": "10"});
    assert_eq!(sale.account(), expected);

    let mut sale = correct_sale();
    sale.restart_west("5-6");
    assert_eq!(sale.broken_invariants(), BTreeSet::new());
    assert_eq!(sale.account(), expected);
}

#[test]
fn seats_that_move_after_their_region_was_read_are_no_problem() {
    let mut sale = correct_sale();
    sale.log.extend([accept("west", 2, "7-8"), grant("east", 10, "7")]);
    assert_eq!(sale.broken_invariants(), BTreeSet::new());
    assert_eq!(sale.account(), correct_sale().account());
}

#[test]
fn a_standalone_region_owns_the_seats_of_its_definition() {
    for (defined, expected) in [("5-8", 0), ("5-7,10", 1)] {
        let (mut sale, mut problems) = (correct_sale(), ProblemList::default());
        sale.books[WEST]["state"]["definition"] = definition(defined);
        let (books, _) = sale.read(&mut problems);
        seat_owners::invariant_standalone_seats(&books[WEST], &mut problems);
        assert_eq!(problems.into_problems().len(), expected, "{defined}");
    }
}

#[test]
fn seats_are_stranded_only_if_the_waiting_party_could_sit_together() {
    // Without the last grant, the seats 1, 7-8 and 10-12 are available.
    // An away buyer gets them only after a while.
    for (party, is_away, expected) in [(3, false, 1), (4, false, 0), (3, true, 0)] {
        let (mut sale, mut problems) = (correct_sale(), ProblemList::default());
        sale.log.pop();
        sale.books[EAST]["waitlist"] = json!([{"entry": 3, "tier": 0, "min_quantity": party,
            "arrival_ms": 1, "user_hash": Uuid::nil(), "quantity": party, "any_quantity": false,
            "tiers": [0], "is_away": is_away}]);
        let (books, history) = sale.read(&mut problems);
        let (evidence, history) = (sale.arbiter_evidence(), history.unwrap());
        let found = cross_region::invariant_all_tickets(&books, &evidence, &history, &mut problems);
        assert_eq!(
            [found.stranded.len(), problems.into_problems().len()],
            [expected; 2],
            "{party}"
        );
    }
}

#[test]
fn an_order_may_have_had_other_seats_only_in_a_hold_that_was_released() {
    for (released, first, broken) in [
        ("6-8", 5, None),
        ("6-8", 6, Some("invariant_seats_of_orders")),
        ("5-7", 5, Some("invariant_seat_ledger")),
    ] {
        let ledger = [
            ("grant", 0, "5-8"),
            ("hold", 1, "6-8"),
            ("release", 1, released),
            ("hold", 1, "5-6"),
            ("sell", 1, "5-6"),
        ];
        let mut sale = correct_sale();
        sale.books[WEST] = books("west", ["5-8", "7-8"], &ledger, &[(first, 2)], &[]);
        assert_eq!(sale.broken_invariants(), BTreeSet::from_iter(broken), "{released}, {first}");
    }
}

type Damage = (&'static str, fn(&mut Sale), &'static [&'static str]);

const DAMAGES: &[Damage] = &[
    (
        "two seats are exchanged between holds",
        |sale| {
            sale.books[EAST]["ledger"][2]["seats"] = json!("0,2");
            sale.books[EAST]["ledger"][3]["seats"] = json!("1,3");
        },
        &["invariant_seat_ledger", "invariant_seats_of_orders"],
    ),
    (
        "a grant has fewer seats than tickets",
        |sale| sale.books[WEST]["ledger"][0]["tickets"] = json!(5),
        &["invariant_seat_ledger"],
    ),
    (
        "a held seat is free",
        |sale| sale.books[EAST]["state"]["quota"][0]["free_seats"] = json!("2"),
        &["invariant_seat_ledger"],
    ),
    (
        "a region owns a seat without a grant",
        |sale| sale.books[WEST]["state"]["quota"][0]["owned_seats"] = json!("5-7,11"),
        &["invariant_seat_ledger"],
    ),
    (
        "a region reports another return",
        |sale| sale.books[EAST]["state"]["quota"][0]["returning_seats"] = json!("10-13"),
        &["invariant_seat_ledger"],
    ),
    (
        "a ticket is apart from its order",
        |sale| sale.books[WEST]["tickets"][1]["seat"] = json!(8),
        &["invariant_seats_of_orders"],
    ),
    (
        "a refund has freed the neighbour's seat",
        |sale| {
            sale.books[EAST]["ledger"][5]["seats"] = json!("0");
            sale.books[EAST]["state"]["quota"][0]["free_seats"] = json!("0");
        },
        &["invariant_seats_of_orders"],
    ),
    (
        "two regions have a ticket for one seat",
        |sale| sale.books[WEST]["tickets"][0]["seat"] = json!(0),
        &["invariant_seat_sold_once", "invariant_seats_of_orders"],
    ),
    (
        "the arbiters granted other seats",
        |sale| sale.log[7] = grant("west", 4, "6-8,10"),
        &["invariant_seat_slices"],
    ),
    ("a write-off omits a sold seat", |sale| sale.lose_west("6-7"), &["invariant_seat_slices"]),
    (
        "a written-off database has sold other seats",
        |sale| sale.log.push(write_off_west("6-7")),
        &["invariant_seat_slices"],
    ),
    (
        "a new database begins with other seats",
        |sale| sale.restart_west("5,7"),
        &["invariant_seat_slices"],
    ),
    (
        "the seat of a copy is sold again",
        |sale| {
            sale.lose_west("5-6");
            sale.books[EAST]["written_off_tickets"][0]["seat"] = json!(0);
        },
        &["invariant_seat_slices", "invariant_seat_sold_once"],
    ),
    ("the map is another one", |sale| sale.map = map([4, 4, 5]), &["invariant_seat_map"]),
    (
        "an order reaches across an aisle",
        |sale| {
            sale.map = map([1, 6, 4]);
            for books in &mut sale.books {
                books["state"]["definition"] = definition("0,2-7");
                books["state"]["definition"]["seat_map"] = json!(sale.map.id());
            }
        },
        &["invariant_seat_map"],
    ),
];

#[test]
fn each_damage_is_reported_by_its_invariant() {
    for (what, damage, expected) in DAMAGES {
        let mut sale = correct_sale();
        damage(&mut sale);
        assert_eq!(Vec::from_iter(sale.broken_invariants()), *expected, "{what}");
    }
}
