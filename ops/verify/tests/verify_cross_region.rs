//! Tests the checks across regions and arbiters. Damages the records of a correct sale in two
//! regions, and expects the right invariant to report each damage.

#![allow(clippy::unwrap_used)]

use arbiter_api::{CommittedLogItem, QuotaView};
use operator::excess_orders::find_excess_orders;
use region_api::Timestamp;
use region_api::wire::TicketStatus;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use verify::account::ConcertRecords;
use verify::admissions::invariant_admissions;
use verify::arbiter_history::{self, ArbiterEvidence, ReplayStart};
use verify::arbiter_log::{ArbiterLog, ReplayBase};
use verify::buyer_limits::invariant_buyer_limits;
use verify::concert_books::ConcertBooks;
use verify::cross_region;
use verify::problems::ProblemList;
use verify::replay::LogReplay;
use verify::reservations::invariant_limits;

const NOW: &str = "2030-01-01T00:00:00Z";
const PERSON: &str = "00000000-0000-0000-0000-0000000000aa";

/// Evidence about one sale.
#[derive(Clone)]
struct SaleEvidence {
    books: Vec<ConcertBooks>,
    arbiter_evidence: ArbiterEvidence,
}

fn definition(total: u64) -> Value {
    json!({"title": "demo", "sale_opens_at": NOW, "max_per_person": 4,
        "tiers": [{"tier": "A", "price": {"amount": 1, "currency": "EUR"}, "total": total}]})
}

fn log(id: u64) -> ArbiterLog {
    let register = |region: &str, copy: u8| {
        json!({"quota": [{"register": {"region": region, "identity": format!("7:1:{copy:032x}"),
            "incarnation": 0,
            "epoch_as_read": 0, "database": null}}]})
    };
    let grant = |region: &str, granted: u64| {
        json!({"quota": [{"grant_up_to": {"region": region,
        "epoch": 1, "pool": "demo/A", "granted": granted}}]})
    };
    let put = json!({"request": {"id": 77, "who": "ann",
        "order": {"put_concert": {"concert": "demo",
        "definition": definition(10)}}}});
    let row =
        json!({"granted": 6, "returned": 2, "held_in": 3, "released": 0, "sold": 2, "refunded": 0});
    let work = [
        json!({"found": {"members": {}, "regions": ["east", "west"]}}),
        put.clone(),
        // Repeated by a client that lost the response; must count once.
        put,
        register("east", 1),
        register("west", 2),
        grant("east", 6),
        grant("west", 4),
        json!({"quota": [{"accept_return": {"region": "east", "epoch": 1, "pool": "demo/A",
            "returned": 2}}]}),
        json!({"quota": [{"raise_floors": {"heard": [{"region": "east", "epoch": 1,
            "pool": "demo/A", "counters": row}]}}]}),
        grant("west", 6),
    ];
    let item = |(at, work): (usize, Value)| {
        json!({"index": at + 2, "term": 1, "proposed_at": NOW,
        "work": work})
    };
    let entries: Vec<CommittedLogItem> = work
        .into_iter()
        .enumerate()
        .map(|entry| serde_json::from_value(item(entry)).unwrap())
        .collect();
    ArbiterLog {
        id,
        base: ReplayBase::default(),
        first_index: 1,
        read_to: entries.last().unwrap().index,
        entries,
    }
}

fn view(index: u64) -> QuotaView {
    let region = |granted: u64, returned: u64| {
        json!({"granted": granted, "returned": returned, "held": 0, "sold": 0, "refunded": 0,
            "available": 0, "queue": 0,
            "last_report": null, "silent": false, "state": "active"})
    };
    serde_json::from_value(json!({"node": 1, "term": 1, "index": index, "as_of": NOW,
        "concert": "demo", "moves": [],
        "tiers": [{"tier": "A", "total": 10, "pool": 0, "frozen": false, "quarantined": 0,
        "sold_out": false,
            "regions": {"east": region(6, 2), "west": region(6, 0)}}]}))
    .unwrap()
}

/// Tables of a region: its quota row, and ledger rows with the same sums.
fn books(region: &str, row: [i64; 6], sold_to: &str) -> ConcertBooks {
    let [granted, returned, held_in, released, sold, refunded] = row;
    let kinds = ["grant", "return", "hold", "release", "sell", "refund"];
    let ledger = kinds.iter().zip(row).enumerate().map(|(id, (kind, tickets))| {
        json!({"ledger_id": id, "commit_seq": 1, "kind": kind, "tier": 0, "entry": null,
            "tickets": tickets, "at": NOW})
    });
    let reservation = json!({"entry": 1, "user_hash": sold_to, "request_id": null,
        "identity_hash": null, "arrival_ms": 1,
        "state": "sold", "reason": null, "tier": 0, "quantity": sold, "amount": sold,
        "held_at": NOW,
        "hold_expires_at": null, "extended": false, "revived": false, "intent": null,
        "alias_of": null, "commit_seq": 1,
        "changed_at": NOW});
    let state = json!({"concert": "demo", "concert_id": 1, "region": region, "identity": PERSON,
        "definition": definition(10), "version": 1, "closed_at": null, "cancelled_at": null,
        "commit_seq": 1, "halted": null,
        "quota": [{"tier": 0, "granted": granted, "returned": returned, "held_in": held_in,
        "released": released,
            "sold": sold, "refunded": refunded, "epoch": 1, "seeded": 0}],
        "generations": [], "counts": [], "as_of": NOW});
    ConcertBooks {
        state: serde_json::from_value(state).unwrap(),
        ledger: ledger.map(|row| serde_json::from_value(row).unwrap()).collect(),
        sales_rollup: Vec::new(),
        sales_to_roll_up: Vec::new(),
        reservations: vec![serde_json::from_value(reservation).unwrap()],
        deferred_queue: Vec::new(),
        rejected_ranges: Vec::new(),
        payments: Vec::new(),
        refunds: Vec::new(),
        tickets: Vec::new(),
        written_off_tickets: Vec::new(),
        draw_entries: Vec::new(),
        draw_places: Vec::new(),
        invoices: Vec::new(),
        invoices_due: Vec::new(),
        list_entries: Vec::new(),
        queue_demand: None,
    }
}

fn correct_sale() -> SaleEvidence {
    let logs: Vec<ArbiterLog> = (1..=3).map(log).collect();
    let end = logs[0].read_to;
    let other = "00000000-0000-0000-0000-0000000000bb";
    SaleEvidence {
        books: vec![
            books("east", [6, 2, 3, 0, 2, 0], PERSON),
            books("west", [6, 0, 4, 0, 3, 0], other),
        ],
        arbiter_evidence: ArbiterEvidence {
            logs,
            unreachable_arbiters: Vec::new(),
            index_before_ledgers: end,
            quota_views: vec![view(end)],
            at_rest: true,
        },
    }
}

fn broken_invariants(sale: &SaleEvidence) -> BTreeSet<&'static str> {
    let mut problems = ProblemList::default();
    invariant_buyer_limits(&sale.books, &mut problems);
    if let Some(history) = arbiter_history::invariant_logs(&sale.arbiter_evidence, &mut problems) {
        cross_region::invariant_regions(&sale.books, &history, &mut problems);
        invariant_admissions(&sale.books, &history, &mut problems);
        cross_region::invariant_all_tickets(
            &sale.books,
            &sale.arbiter_evidence,
            &history,
            &mut problems,
        );
    }
    problems.into_problems().into_iter().map(|problem| problem.invariant).collect()
}

fn ledger(sale: &mut SaleEvidence, region: usize, kind: usize, by: i32) {
    sale.books[region].ledger[kind].tickets += by;
}

fn edit(log: &mut ArbiterLog, at: usize, path: &str, value: Value) {
    *log.entries[at].work.pointer_mut(path).unwrap() = value;
}

#[test]
fn a_correct_sale_has_no_problems() {
    assert_eq!(broken_invariants(&correct_sale()), BTreeSet::new());
}

#[test]
fn a_sale_may_be_reported_before_its_rollup() {
    let mut sale = correct_sale();
    sale.books[0].state.quota[0].columns.sold = 0;
    assert_eq!(broken_invariants(&sale), BTreeSet::new());
}

type Corruption = (&'static str, fn(&mut SaleEvidence), &'static str);

const CORRUPTIONS: &[Corruption] = &[
    ("a region has more tickets than granted", |sale| ledger(sale, 1, 0, 1), "invariant_agreement"),
    (
        "the arbiters accepted a return that the region never made",
        |sale| ledger(sale, 0, 1, -1),
        "invariant_agreement",
    ),
    ("a region sold returned tickets", |sale| ledger(sale, 0, 2, 3), "invariant_row"),
    ("more sold than held", |sale| ledger(sale, 1, 4, 9), "invariant_row"),
    ("more refunded than sold", |sale| ledger(sale, 1, 5, 7), "invariant_row"),
    (
        "a database has less than it reported earlier",
        |sale| ledger(sale, 0, 4, -1),
        "invariant_growth",
    ),
    (
        "a database has an epoch that was never assigned",
        |sale| sale.books[0].state.quota[0].epoch = 2,
        "invariant_agreement",
    ),
    (
        "an additional ticket is not offered to a waiting buyer",
        |sale| add_ticket(sale),
        "invariant_nothing_stranded",
    ),
    (
        "a deferred buyer wants a ticket that is in the pool",
        |sale| strand_returned_ticket(sale),
        "invariant_nothing_stranded",
    ),
    (
        "a queued buyer wants a ticket that is in the pool",
        |sale| {
            strand_returned_ticket(sale);
            sale.books[1].deferred_queue.clear();
            sale.books[1].queue_demand = Some(queue_demand(&[0], 1));
        },
        "invariant_nothing_stranded",
    ),
    (
        "a buyer exceeds the limit over two regions",
        |sale| {
            sale.books[1].reservations[0].user_hash = PERSON.parse().unwrap();
            sale.books[1].reservations[0].quantity = 3;
        },
        "invariant_limits",
    ),
    (
        "a buyer has holds in two regions",
        |sale| {
            for books in &mut sale.books {
                books.reservations[0].user_hash = PERSON.parse().unwrap();
                books.reservations[0].state = region_api::wire::ledger::ReservationRowState::Held;
            }
        },
        "invariant_one_place",
    ),
    (
        "one log lacks an entry",
        |sale| drop(sale.arbiter_evidence.logs[1].entries.remove(4)),
        "invariant_logs",
    ),
    (
        "one log has a different entry",
        |sale| {
            edit(&mut sale.arbiter_evidence.logs[2], 5, "/quota/0/grant_up_to/granted", json!(5))
        },
        "invariant_logs",
    ),
    (
        "one log has an entry of another term",
        |sale| sale.arbiter_evidence.logs[0].entries[3].term = 2,
        "invariant_logs",
    ),
    (
        "all logs have a grant that the leader's totals lack",
        |sale| {
            for log in &mut sale.arbiter_evidence.logs {
                edit(log, 5, "/quota/0/grant_up_to/granted", json!(5));
            }
        },
        "invariant_logs",
    ),
    (
        "all logs lack a grant",
        |sale| {
            for log in &mut sale.arbiter_evidence.logs {
                log.entries.remove(9);
                log.read_to -= 1;
            }
            sale.arbiter_evidence.quota_views.clear();
        },
        "invariant_agreement",
    ),
    (
        "the arbiters accepted twice the returned tickets",
        |sale| {
            for log in &mut sale.arbiter_evidence.logs {
                edit(log, 7, "/quota/0/accept_return/returned", json!(4));
            }
            sale.arbiter_evidence.quota_views.clear();
        },
        "invariant_agreement",
    ),
    (
        "an entry cannot be parsed",
        |sale| {
            for log in &mut sale.arbiter_evidence.logs {
                log.entries[6].work = json!({"quota": [{"sell_everything": {}}]});
            }
        },
        "invariant_logs",
    ),
    (
        "a log lacks its first entries",
        |sale| {
            for log in &mut sale.arbiter_evidence.logs {
                log.first_index = 7;
                log.entries.drain(..5);
            }
        },
        "invariant_logs",
    ),
    (
        "a snapshot differs from the replayed log",
        |sale| {
            let mut base = state_after(&sale.arbiter_evidence.logs[2], 6);
            base.index = 7;
            sale.arbiter_evidence.logs[2].base = base;
        },
        "invariant_logs",
    ),
    (
        "a snapshot is inconsistent",
        |sale| {
            let mut base = state_after(&sale.arbiter_evidence.logs[0], 7);
            let mut text = serde_json::to_value(&base.issuer).unwrap();
            text["pools"]["demo/A"]["pool"] = json!(9);
            base.issuer = serde_json::from_value(text).unwrap();
            for log in &mut sale.arbiter_evidence.logs {
                (log.base, log.first_index) = (base.clone(), 8);
                log.entries.drain(..6);
            }
        },
        "invariant_logs",
    ),
    (
        "a written-off region sold more than was counted",
        |sale| write_west_off(sale, 2),
        "invariant_no_oversell",
    ),
    ("a region is unknown to the arbiters", unknown_region, "invariant_agreement"),
    ("a tier is unknown to the arbiters", unknown_tier, "invariant_agreement"),
];

/// Adds an eleventh ticket, which stays in the pool while a buyer in west waits for one.
fn add_ticket(sale: &mut SaleEvidence) {
    for log in &mut sale.arbiter_evidence.logs {
        edit(log, 1, "/request/order/put_concert/definition/tiers/0/total", json!(11));
        // The repeated definition has the old total.
        log.entries.remove(2);
    }
    sale.arbiter_evidence.quota_views.clear();
    sale.books[0].ledger[0].tickets = 6;
    sale.books[0].ledger[1].tickets = 2;
    sale.books[1].deferred_queue = vec![waits(1)];
}

/// Returns one more ticket from east to the pool while a buyer in west waits for one.
fn strand_returned_ticket(sale: &mut SaleEvidence) {
    ledger(sale, 0, 1, 1);
    sale.books[0].state.quota[0].columns.returned = 3;
    for log in &mut sale.arbiter_evidence.logs {
        edit(log, 7, "/quota/0/accept_return/returned", json!(3));
    }
    sale.arbiter_evidence.quota_views.clear();
    sale.books[1].deferred_queue = vec![waits(1)];
}

fn waits(min_quantity: i16) -> region_api::wire::ledger::DeferredRow {
    serde_json::from_value(
        json!({"entry": 9, "tier": 0, "min_quantity": min_quantity, "arrival_ms": 1,
        "user_hash": PERSON,
        "request_id": null, "identity_hash": null, "quantity": min_quantity, "any_quantity": false,
        "tiers": [0]}),
    )
    .unwrap()
}

fn queue_demand(tiers: &[u8], least: u64) -> region_api::wire::QueueDemand {
    let wishes = json!([{"tiers": tiers, "requests": 1, "least": least}]);
    let queue = json!({"concert": "demo", "region": "west", "requests": 1, "complete": true,
        "wishes": wishes});
    serde_json::from_value(queue).unwrap()
}

/// State after an entry, as a snapshot contains it.
fn state_after(log: &ArbiterLog, index: u64) -> ReplayBase {
    let mut replay = LogReplay::from(&log.base);
    replay.advance(log, index).unwrap();
    let LogReplay { issuer, concerts, .. } = replay;
    ReplayBase {
        index,
        founded: true,
        issuer,
        concerts,
        handled_requests: ["77".to_owned()].into(),
        ..ReplayBase::default()
    }
}

/// Writes west off. The operator counts `counted` sales; the database has three.
fn write_west_off(sale: &mut SaleEvidence, counted: u64) {
    let sales = json!([{"pool": "demo/A", "sold": counted, "refunded": 0}]);
    let order = json!({"quota": {"write_off": {"region": "west",
        "fenced": "its disks were destroyed", "sales": sales}}});
    append_order(sale, 78, &order);
}

fn append_order(sale: &mut SaleEvidence, id: u64, order: &Value) {
    let work = json!({"request": {"id": id, "who": "ann", "order": order}});
    let index = sale.arbiter_evidence.logs[0].read_to + 1;
    for log in &mut sale.arbiter_evidence.logs {
        let item = json!({"index": index, "term": 1, "proposed_at": NOW, "work": work});
        log.entries.push(serde_json::from_value(item).unwrap());
        log.read_to = index;
    }
    sale.arbiter_evidence.quota_views.clear();
}

#[test]
fn a_truncated_log_is_replayed_from_its_oldest_snapshot() {
    let mut sale = correct_sale();
    let start = |sale: &SaleEvidence| {
        arbiter_history::invariant_logs(&sale.arbiter_evidence, &mut ProblemList::default())
            .unwrap()
            .start
    };
    assert_eq!(start(&sale), ReplayStart::Beginning);
    for (log, index) in sale.arbiter_evidence.logs.iter_mut().zip([6, 6, 8]) {
        (log.base, log.first_index) = (state_after(log, index), index + 1);
        log.entries.retain(|item| item.index > index);
    }
    assert_eq!(broken_invariants(&sale), BTreeSet::new());
    assert_eq!(start(&sale), ReplayStart::Snapshot { index: 6, confirmed_by: 1 });
    for log in &mut sale.arbiter_evidence.logs {
        let ReplayBase { issuer, concerts, .. } = log.base.clone();
        log.base =
            ReplayBase { index: 1, founded: true, issuer, concerts, ..ReplayBase::default() };
        log.first_index = 2;
    }
    sale.arbiter_evidence.logs.truncate(2);
    assert_eq!(start(&sale), ReplayStart::Restored);
}

#[test]
fn a_written_off_region_counts_with_the_sales_that_its_operator_counted() {
    let mut sale = correct_sale();
    write_west_off(&mut sale, 3);
    assert_eq!(broken_invariants(&sale), BTreeSet::new(), "its database can still be read");
    sale.books.pop();
    assert_eq!(broken_invariants(&sale), BTreeSet::new(), "its database is gone");
    // One ticket is back in the pool while a buyer in east waits.
    sale.books[0].queue_demand = Some(queue_demand(&[0], 1));
    assert_eq!(broken_invariants(&sale), ["invariant_nothing_stranded"].into());

    // No region has copied its tickets. That is a problem until their loss is accepted.
    for (id, region, expected) in [(79, "east", 1), (80, "west", 0)] {
        append_order(&mut sale, id, &json!({"quota": {"accept_loss": {"region": region}}}));
        let mut found = ProblemList::default();
        let history = arbiter_history::invariant_logs(&sale.arbiter_evidence, &mut found).unwrap();
        verify::lost_tickets::invariant_sold_tickets_known(&sale.books, &history, &mut found);
        assert_eq!(found.into_problems().len(), expected, "accepted for {region}");
    }
}

/// West has sold four tickets, which east has copied, and is written off with a count of none. East
/// then sells all ten.
fn sale_after_a_write_off_below_the_copies() -> SaleEvidence {
    let mut sale = correct_sale();
    write_west_off(&mut sale, 0);
    let order = json!({"move": {"pool": "demo/A", "from": "pool", "to": "east", "tickets": 6}});
    append_order(&mut sale, 79, &order);

    let ticket = |number: u128, tier: Value| {
        json!({"ticket_id": uuid::Uuid::from_u128(number), "region": "west", "entry": 1,
            "number": 1, "quantity": 1, "tier": tier, "user_hash": PERSON, "holder_hash": PERSON,
            "amount": 1, "currency": "EUR", "status": "valid", "refunded": false, "issued_at": NOW})
    };
    let mut east = books("east", [12, 2, 10, 0, 10, 0], PERSON);
    east.reservations.clear();
    east.tickets =
        serde_json::from_value((0..10).map(|it| ticket(it, json!(0))).collect()).unwrap();
    let copies = (10..14).map(|it| ticket(it, json!("A")));
    east.written_off_tickets = serde_json::from_value(copies.collect()).unwrap();
    sale.books = vec![east];
    sale
}

#[test]
fn an_audit_fails_while_more_tickets_admit_than_the_tier_has_places() {
    let mut sale = sale_after_a_write_off_below_the_copies();
    assert_eq!(broken_invariants(&sale), ["invariant_admissions"].into(), "all counters agree");
    sale.arbiter_evidence.at_rest = false;
    assert_eq!(broken_invariants(&sale), ["invariant_admissions"].into(), "during a sale");

    let statuses = [TicketStatus::Void, TicketStatus::Void, TicketStatus::Void, TicketStatus::Used];
    for (copy, status) in sale.books[0].written_off_tickets.iter_mut().zip(statuses) {
        copy.status = status;
    }
    assert_eq!(broken_invariants(&sale), ["invariant_admissions"].into(), "one too many");

    let mut resold = sale.clone();
    resold.books[0].tickets[0].issued_at = NOW.parse::<Timestamp>().unwrap().plus_ms(1);
    assert_eq!(broken_invariants(&resold), BTreeSet::new(), "sold after the first reading");
    sale.books[0].tickets[0].status = TicketStatus::Void;
    assert_eq!(broken_invariants(&sale), BTreeSet::new(), "four are void");
}

#[test]
fn the_tickets_that_a_continued_region_keeps_are_stranded_only_after_two_minutes() {
    let mut sale = correct_sale();
    let row =
        json!({"granted": 6, "returned": 3, "held_in": 3, "released": 0, "sold": 2, "refunded": 0});
    let registration = json!({"region": "east", "identity": format!("7:1:{:032x}", 3),
        "incarnation": 0, "epoch_as_read": 1, "database": {"epoch": 1, "rows": {"demo/A": row}}});
    let order = json!({"quota": {"continue": {"fenced": "wiped", "registration": registration}}});
    append_order(&mut sale, 78, &order);
    ledger(&mut sale, 0, 1, 1);
    sale.books[1].deferred_queue = vec![waits(1)];
    assert_eq!(broken_invariants(&sale), BTreeSet::new());

    for books in &mut sale.books {
        books.state.as_of = books.state.as_of.plus_ms(120_000);
    }
    assert_eq!(broken_invariants(&sale), ["invariant_nothing_stranded"].into());
}

fn unknown_region(sale: &mut SaleEvidence) {
    sale.books[1].state.region = "north".parse().unwrap();
}

fn unknown_tier(sale: &mut SaleEvidence) {
    let mut more = sale.books[0].state.definition.tiers[0].clone();
    more.tier = "B".parse().unwrap();
    sale.books[0].state.definition.tiers.push(more);
}

#[test]
fn every_damage_is_reported_by_the_right_invariant() {
    let mut missed = Vec::new();
    for (what, corrupt, invariant) in CORRUPTIONS {
        let mut sale = correct_sale();
        corrupt(&mut sale);
        let problems = broken_invariants(&sale);
        if !problems.contains(invariant) {
            missed.push(format!("{what}: {invariant} did not notice; broken: {problems:?}"));
        }
    }
    assert!(missed.is_empty(), "{missed:#?}");
}

#[test]
fn tickets_in_transit_cause_no_problem() {
    // One ticket is returned but not accepted yet, two are granted but not delivered yet.
    let mut sale = correct_sale();
    ledger(&mut sale, 0, 1, 1);
    ledger(&mut sale, 1, 0, -2);
    sale.books[1].deferred_queue = vec![waits(1)];
    assert_eq!(broken_invariants(&sale), BTreeSet::new());
    // The ledgers were read after the return and before the last grant to west.
    sale.arbiter_evidence.index_before_ledgers = 9;
    assert_eq!(broken_invariants(&sale), BTreeSet::new());
}

#[test]
fn the_latest_orders_above_a_limit_are_refunded_and_no_others() {
    let mut sale = correct_sale();
    assert_eq!(find_excess_orders(&sale.books), [], "two persons with two and three tickets");
    for books in &mut sale.books {
        books.reservations[0].user_hash = PERSON.parse().unwrap();
    }
    assert_eq!(find_excess_orders(&sale.books), [], "all regions answered");
    for books in &mut sale.books {
        let period = json!([{"region": "south", "began_at": "2029-12-31T00:00:00Z",
            "ended_at": null}]);
        books.state.unchecked_regions = serde_json::from_value(period).unwrap();
    }
    let found = find_excess_orders(&sale.books);
    let found: Vec<_> =
        found.iter().map(|order| (order.region.as_str(), order.tickets, order.bought)).collect();
    assert_eq!(found, [("west", 3, 5)], "two tickets are within the limit of four");
    sale.books[1].reservations[0].held_at = None;
    assert_eq!(find_excess_orders(&sale.books)[0].region.as_str(), "east", "the later order");
}

#[test]
fn a_lower_limit_applies_only_to_later_holds() {
    // Counts the problems of east and of all regions, and the orders to refund. East has sold two
    // tickets to one buyer on day 2, and west three on day 4.
    let on_day = |day: u8| format!("2030-01-0{day}T00:00:00Z").parse::<Timestamp>().unwrap();
    let lowered_at = |days: [u8; 2], revived: bool| {
        let mut books = correct_sale().books;
        for (ConcertBooks { state, reservations, .. }, day) in books.iter_mut().zip(days) {
            let (rules, order) = (&mut state.definition, &mut reservations[0]);
            (rules.max_per_order, rules.max_per_person, rules.max_per_identity) = (1, 1, Some(1));
            order.user_hash = PERSON.parse().unwrap();
            (order.identity_hash, order.revived) = (Some(order.user_hash), revived);
            order.held_at = Some(on_day(if state.region.as_str() == "east" { 2 } else { 4 }));
            let former = json!([
                {"replaced_at": on_day(day), "max_per_order": 3, "max_per_person": 5},
                {"replaced_at": on_day(9), "max_per_order": 1, "max_per_person": 1,
                    "max_per_identity": 1}]);
            state.former_limits = serde_json::from_value(former).unwrap();
        }
        let (mut in_east, mut in_all) = (ProblemList::default(), ProblemList::default());
        invariant_limits(&books[0], &mut in_east);
        invariant_buyer_limits(&books, &mut in_all);
        let period = json!([{"region": "east", "began_at": NOW, "ended_at": null}]);
        books[1].state.unchecked_regions = serde_json::from_value(period).unwrap();
        let to_refund = find_excess_orders(&books).len();
        [in_east.into_problems().len(), in_all.into_problems().len(), to_refund]
    };
    assert_eq!(lowered_at([4, 4], false), [0, 0, 0], "after both holds");
    assert_eq!(lowered_at([3, 5], false), [0, 0, 0], "west got the change late");
    assert_eq!(lowered_at([3, 3], false), [0, 2, 1], "between them");
    assert_eq!(lowered_at([1, 1], false), [3, 2, 2], "before both");
    assert_eq!(lowered_at([1, 1], true), [2, 2, 2], "before late payments");
}

#[test]
fn tickets_above_a_limit_are_listed_if_a_region_did_not_answer_when_they_were_held() {
    let over_limit = |unchecked: &str, ended_at: &str| {
        let mut sale = correct_sale();
        sale.books[1].reservations[0].user_hash = PERSON.parse().unwrap();
        let period = json!([{"region": unchecked, "began_at": "2029-12-31T00:00:00Z",
            "ended_at": ended_at}]);
        sale.books[1].state.unchecked_regions = serde_json::from_value(period).unwrap();
        let mut problems = ProblemList::default();
        let listed = invariant_buyer_limits(&sale.books, &mut problems);
        (listed.len(), problems.into_problems().len())
    };
    assert_eq!(over_limit("east", "2030-01-02T00:00:00Z"), (1, 0));
    assert_eq!(over_limit("east", "2029-12-31T12:00:00Z"), (0, 1), "east answered by then");
    assert_eq!(
        over_limit("south", "2030-01-02T00:00:00Z"),
        (1, 0),
        "it may know of east's tickets"
    );
}

#[test]
fn an_open_dispute_of_a_copied_ticket_is_no_refund_in_the_account() {
    let void_copy = |intent: &str, amount: i64, refunded: bool| {
        let row = json!({"ticket_id": PERSON, "region": "west", "entry": 1, "number": 1,
            "quantity": 1, "tier": "A", "user_hash": PERSON, "amount": amount, "currency": "EUR",
            "intent": intent, "status": "void", "refunded": refunded, "issued_at": NOW});
        serde_json::from_value(row).unwrap()
    };
    let mut east = books("east", [0; 6], PERSON);
    east.written_off_tickets = vec![void_copy("pi_1", 700, false), void_copy("pi_2", 300, true)];
    let account = ConcertRecords { books: vec![east], provider: None }.account();
    let money = account.money["EUR"];
    assert_eq!((account.tickets_refunded, money.refunded, money.kept), (1, 300, 700));
}
