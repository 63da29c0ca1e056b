//! The preparation of an older copy of the database, and the copies that it needs.

use super::seat_books::ADD_SEATS;
use super::{connect, name, store_sale_in_first_schema};
use arbiter_api::continuation::SliceRoom;
use harness::local::testing::{self, TestDatabase};
use orders::continuation::{fit_into_rooms, restore_invoices, restore_tickets};
use orders::payments::refunds::sql::written_off;
use orders::tickets::sql::{inherited_tickets, invoice_copies, ticket_copies, tickets};
use region_api::wire::invoice_copies::{InvoiceCopy, SeriesPosition};
use region_api::wire::{CopyPosition, FormerSeat, SoldTicket, TicketChangesAnswer, TicketStatus};
use region_api::{
    Entry, MasterKeys, OrderNumber, ReservationId, TierPreferences, Timestamp, UserHash,
};
use serde_json::json;
use std::assert_matches;
use store::db::{Db, DbError, EnabledChannels};
use store::holder::continuation::{self, ContinuedConcert};
use tests::region::east;
use uuid::Uuid;

/// The halted database of `sale.sql`: 100 tickets, of which two are held and four sold.
pub(super) async fn halted_sale(change: &str) -> (TestDatabase, Db, ContinuedConcert) {
    let database = testing::database().await.unwrap();
    let db = connect(&database).await;
    store_sale_in_first_schema(&db).await;
    db.migrate(&east()).await.unwrap();
    db.client().await.unwrap().batch_execute(change).await.unwrap();
    let identity = continuation::begin(&db, "ann", "burnt").await.unwrap().unwrap();
    (database, db, ContinuedConcert { identity, concert: "demo".parse().unwrap() })
}

/// The room of a region that was granted 120 tickets.
pub(super) fn room(tickets: u64, seats: Option<&str>) -> SliceRoom {
    let floor = json!({"granted": 0, "returned": 0, "held_in": 0, "released": 0, "sold": 0,
        "refunded": 0});
    let former = json!({"granted": 120, "accepted": 0, "floor": floor});
    serde_json::from_value(json!({"former": former, "tickets": tickets, "seats": seats})).unwrap()
}

/// The counters and seats that the arbiters would get.
pub(super) async fn slice(db: &Db) -> String {
    let own = continuation::describe(db).await.unwrap().registration.database.unwrap();
    let seats: String = own.owned.values().map(ToString::to_string).collect();
    format!("{:?} [{seats}]", own.rows.values().next().unwrap())
}

/// The copy of an order of one seat.
fn copy(sequence: u64, seat: u32) -> SoldTicket {
    let mut keys = MasterKeys::new(&std::array::from_fn(|_| rand::random())).unwrap();
    keys.add_region(&east());
    let (entry, user) = (Entry::new(0, 1, sequence).unwrap(), Uuid::now_v7());
    let id = ReservationId {
        region: east(),
        concert: name(),
        entry,
        arrival_ms: 5,
        user: UserHash::from_uuid(user),
        quantity: 1,
        tiers: TierPreferences::from([0]),
        any_quantity: false,
        identity: None,
    };
    let copy = json!({
        "ticket_id": Uuid::now_v7(), "region": "east", "concert": "demo", "tier": "A", "seat": seat,
        "entry": entry.to_i64(), "number": 1, "quantity": 1, "user_hash": user, "code": "",
        "reservation": id.sign(&keys.rings()[&east()]), "amount": 1000, "currency": "EUR",
        "intent": format!("pi_{sequence}"), "status": "valid", "issued_at": "2020-01-01T12:00:00Z",
    });
    serde_json::from_value(copy).unwrap()
}

#[tokio::test]
async fn seats_that_were_given_back_are_given_up_whether_free_held_or_sold() {
    let (_database, db, concert) = halted_sale(ADD_SEATS).await;
    for (seats, voided, left) in [
        ("0-9", 0, "g100 ret94 in9 rel3 sold4 ref0 [0-5]"),
        ("1-4", 1, "g100 ret97 in9 rel5 sold4 ref1 [2-4]"),
        ("1-4", 0, "g100 ret97 in9 rel5 sold4 ref1 [2-4]"),
    ] {
        let room = room(10, Some(seats));
        assert_eq!(fit_into_rooms(&db, concert, &[("A", &room)], false).await.unwrap(), voided);
        assert_eq!(slice(&db).await, left);
    }

    continuation::begin(&db, "bob", "burnt").await.unwrap();
    let overtaken = fit_into_rooms(&db, concert, &[], false).await;
    assert_matches!(overtaken, Err(DbError::ConcurrentWrite));
}

#[tokio::test]
async fn without_seats_only_holds_give_way_and_forgotten_grants_are_booked() {
    let (_database, db, concert) = halted_sale("").await;
    for (tickets, left) in
        [(6, "g120 ret114 in9 rel3 sold4 ref0 []"), (3, "g120 ret116 in9 rel5 sold4 ref0 []")]
    {
        fit_into_rooms(&db, concert, &[("A", &room(tickets, None))], false).await.unwrap();
        assert_eq!(slice(&db).await, left);
    }
}

#[tokio::test]
async fn a_copied_order_replaces_a_hold_but_no_sale_and_is_booked_once() {
    let (_database, db, concert) = halted_sale(ADD_SEATS).await;
    let refunded = "INSERT INTO refund (refund_id, intent, concert_id, entry, amount, currency,
                        reason) VALUES (gen_random_uuid(), 'pi_34', 1, 0, 1000, 'EUR', 'unknown')";
    db.execute(refunded, &[]).await.unwrap();
    let returned = SoldTicket { refund_id: Some(Uuid::now_v7()), ..copy(30, 1) };
    let kept = [returned, copy(31, 1), copy(32, 200)];
    // A sold seat, a refunded payment, the entry of another buyer, and a forged code.
    let refused = [copy(33, 5), copy(34, 7), copy(3, 8), copy(35, 9)];
    let all = [kept.as_slice(), &refused].concat();
    let is_signed = |copy: &SoldTicket| copy.seat != Some(9);

    for added in [3, 0] {
        let result = restore_tickets(&db, concert, &all, "sandbox", &is_signed).await.unwrap();
        assert_eq!((result.added, result.refused), (added, refused.to_vec()));
        assert_eq!(slice(&db).await, "g103 ret97 in12 rel5 sold7 ref1 [1-5,200]");
    }
}

#[tokio::test]
async fn a_copied_order_may_have_fewer_tickets_than_the_hold_of_its_join_that_gave_way() {
    let (_database, db, concert) = halted_sale(ADD_SEATS).await;
    let sold = [copy(1, 7)];
    let set_join = "UPDATE reservation SET user_hash = $1, arrival_ms = $2 WHERE entry = $3";
    for (arrival_ms, added) in [(4_i64, 0), (5, 1)] {
        db.execute(set_join, &[&sold[0].user_hash, &arrival_ms, &sold[0].entry]).await.unwrap();
        let result = restore_tickets(&db, concert, &sold, "sandbox", &|_| true).await.unwrap();
        assert_eq!(result.added, added, "a hold of the join at {arrival_ms}");
    }
}

#[tokio::test]
async fn a_copied_order_asks_once_for_its_mail_unless_the_concert_is_over() {
    let (_database, db, concert) = halted_sale(ADD_SEATS).await;
    let db = db.with_notifications(EnabledChannels { mail: true, webhook: true });
    let link = |copy| SoldTicket { link_digest: Some(Uuid::now_v7()), ..copy };
    let copies = [link(copy(31, 7)), copy(32, 8), link(copy(33, 9))];
    for (copies, days) in [(&copies[..2], 1), (&copies[..2], 1), (&copies[..], -1)] {
        let start = "UPDATE concert SET starts_at = now() + make_interval(days => $1)";
        db.execute(start, &[&days]).await.unwrap();
        restore_tickets(&db, concert, copies, "sandbox", &|_| true).await.unwrap();
        let select = "SELECT event, entry, link_digest FROM notification JOIN ticket USING (entry)";
        let stored = db.query_one(select, &[]).await.unwrap();
        let expected = ("payer.asked", copies[0].entry, copies[0].link_digest);
        assert_eq!((stored.get(0), stored.get(1), stored.get(2)), expected);
    }
}

#[tokio::test]
async fn a_ticket_loses_its_name_if_a_copy_has_a_newer_code() {
    let (_database, db, concert) = halted_sale(ADD_SEATS).await;
    let sold = copy(31, 1);
    let transferred = |transfers| SoldTicket {
        owner_hash: Some(Uuid::nil()),
        holder_hash: Some(Uuid::now_v7()),
        transfers: Some(transfers),
        ..sold.clone()
    };
    let is_signed = |_: &SoldTicket| true;
    let restore = async |copy: SoldTicket| {
        restore_tickets(&db, concert, &[copy], "sandbox", &is_signed).await.unwrap();
    };
    restore(transferred(1)).await;
    let name = "INSERT INTO contact VALUES (1, $1, $2, '', '', '', '') ON CONFLICT DO NOTHING";
    db.execute(name, &[&sold.entry, &sold.user_hash]).await.unwrap();
    db.execute("UPDATE contact SET names = '{Ann}'", &[]).await.unwrap();

    for (transfers, expected) in [(1, Some("Ann")), (2, None)] {
        restore(transferred(transfers)).await;
        let row =
            db.query_one("SELECT names[1] FROM contact WHERE entry = $1", &[&sold.entry]).await;
        assert_eq!(row.unwrap().get::<_, Option<&str>>(0), expected);
    }
}

#[tokio::test]
async fn another_seat_in_a_copy_replaces_a_hold_but_no_sale_and_no_older_copy_takes_it_back() {
    let (_database, db, concert) = halted_sale(ADD_SEATS).await;
    let moved = |ticket: &SoldTicket, seat| {
        let former = FormerSeat { seat: ticket.seat.unwrap(), until: ticket.issued_at };
        let former_seats = Some([ticket.former_seats(), &[former]].concat());
        SoldTicket { seat: Some(seat), former_seats, ..ticket.clone() }
    };
    let sold = copy(30, 200);
    let on_hold = moved(&sold, 1);
    let steps = [(&sold, 200), (&on_hold, 1), (&sold, 1), (&on_hold, 1), (&moved(&on_hold, 5), 1)];
    for (copy, seat) in steps {
        let copies = std::slice::from_ref(copy);
        restore_tickets(&db, concert, copies, "sandbox", &|_| true).await.unwrap();
        assert_eq!(tickets::load(&db, sold.ticket_id).await.unwrap().unwrap().seat, Some(seat));
    }
    assert_eq!(slice(&db).await, "g102 ret97 in10 rel5 sold5 ref0 [1-5]");

    let latest = moved(&on_hold, 9);
    for (copy, changed) in [(&sold, 0), (&on_hold, 1), (&latest, 1), (&on_hold, 0)] {
        let position = CopyPosition { database: "east".to_owned(), change: 1 };
        let tickets = vec![sold.clone()];
        let answer = TicketChangesAnswer { position, more: false, is_blocked: false, tickets };
        ticket_copies::store(&db, &east(), Some(&answer.position), &[], &answer).await.unwrap();
        let merged = inherited_tickets::merge(&db, std::slice::from_ref(copy), None).await;
        assert_eq!(merged.unwrap(), changed);
    }
    assert_eq!(ticket_copies::load(&db, sold.ticket_id).await.unwrap(), Some(latest));
}

#[tokio::test]
async fn a_refunded_part_in_a_copy_is_booked_once_and_before_the_refund_of_its_ticket() {
    let (_database, db, concert) = halted_sale(ADD_SEATS).await;
    let part = json!({"id": Uuid::new_v4(), "amount": 300, "at": "2020-01-02T12:00:00Z"});
    let line = serde_json::from_value(json!({"amount": 1000, "refunds": [part]})).unwrap();
    let sold = copy(30, 200);
    let with_part = SoldTicket { line, ..sold.clone() };
    let returned = SoldTicket { refund_id: Some(Uuid::now_v7()), ..with_part.clone() };

    let refunds = "SELECT coalesce(array_agg(amount ORDER BY amount), '{}') FROM refund
                   WHERE intent = 'pi_30'";
    for (copy, amounts) in [(sold, vec![]), (with_part, vec![300]), (returned, vec![300, 700])] {
        restore_tickets(&db, concert, &[copy], "sandbox", &|_| true).await.unwrap();
        assert_eq!(db.query_one(refunds, &[]).await.unwrap().get::<_, Vec<i64>>(0), amounts);
    }
}

#[tokio::test]
async fn cash_that_a_copy_shows_as_paid_back_is_not_owed_after_a_restore_or_a_write_off() {
    let (_database, db, concert) = halted_sale(ADD_SEATS).await;
    let (part, rest) = (Uuid::new_v4(), Uuid::new_v4());
    let parts = json!([{"id": part, "amount": 300, "at": "2020-01-02T12:00:00Z"}]);
    let returned = SoldTicket {
        line: serde_json::from_value(json!({"amount": 1000, "refunds": parts})).unwrap(),
        intent: None,
        paid_by: Some(region_api::wire::PaidBy::Cash),
        status: TicketStatus::Void,
        refunded: true,
        refund_id: Some(rest),
        ..copy(30, 200)
    };
    let copies = [None, Some(vec![part]), Some(vec![part, rest])]
        .map(|paid_refunds| [SoldTicket { paid_refunds, ..returned.clone() }]);
    let owed = async |copied_user: Option<Uuid>| {
        let select = "SELECT owed_by_hand(1, $1, $2)";
        db.query_one(select, &[&returned.entry, &copied_user]).await.unwrap().get::<_, i64>(0)
    };

    for (copy, left) in copies.iter().zip([1000, 700, 0]) {
        restore_tickets(&db, concert, copy, "sandbox", &|_| true).await.unwrap();
        assert_eq!(owed(None).await, left);
    }
    let noted = "SELECT paid_refunds FROM ticket WHERE ticket_id = $1";
    let noted = db.query_one(noted, &[&returned.ticket_id]).await.unwrap();
    assert_eq!(noted.get::<_, Vec<Uuid>>(0), [part, rest]);

    for copy in &copies[..2] {
        assert_eq!(inherited_tickets::merge(&db, copy, None).await.unwrap(), 1);
    }
    written_off::mark_checked(&db, returned.ticket_id).await.unwrap();
    assert_eq!(owed(Some(returned.user_hash)).await, 700);

    // The next heir gets only the copy.
    let pay = "UPDATE hand_refund SET done_at = now(); DELETE FROM hand_refund;
               UPDATE ticket_copy SET refund_checked = NULL";
    db.client().await.unwrap().batch_execute(pay).await.unwrap();
    written_off::mark_checked(&db, returned.ticket_id).await.unwrap();
    assert_eq!(owed(Some(returned.user_hash)).await, 0);
}

#[tokio::test]
async fn the_payment_of_a_copied_order_is_marked_if_a_test_key_has_made_it() {
    let (_database, db, concert) = halted_sale(ADD_SEATS).await;
    let copies = [SoldTicket { is_test: Some(true), ..copy(31, 7) }, copy(32, 8)];
    restore_tickets(&db, concert, &copies, "stripe", &|_| true).await.unwrap();

    let marked = "SELECT intent FROM payment WHERE provider = 'stripe_test'";
    assert_eq!(db.query_one(marked, &[]).await.unwrap().get::<_, &str>(0), "pi_31");
}

#[tokio::test]
async fn a_copied_order_keeps_the_seats_that_were_chosen_after_the_backup() {
    let (_database, db, concert) = halted_sale(ADD_SEATS).await;
    let first = SoldTicket { quantity: 2, ..copy(1, 7) };
    let own = "UPDATE reservation SET user_hash = $1 WHERE state = 'held'";
    db.execute(own, &[&first.user_hash]).await.unwrap();
    let second =
        SoldTicket { ticket_id: Uuid::now_v7(), number: 2, seat: Some(8), ..first.clone() };

    let result = restore_tickets(&db, concert, &[first, second], "sandbox", &|_| true).await;
    assert_eq!(result.unwrap().added, 2);
    assert!(slice(&db).await.ends_with("[2-5,7-8]"));
    let exchanged = "SELECT first_seat FROM reservation WHERE state = 'sold' AND exchanges = 1";
    assert_eq!(db.query_one(exchanged, &[]).await.unwrap().get::<_, i32>(0), 7);
}

/// Adds tier B and the pass `AB`. The hold becomes one of that pass, and B gets a later one.
const ADD_PASS: &str = r#"
UPDATE concert SET settings = '{"passes": [
    {"tier": "AB", "price": {"amount": 1000, "currency": "EUR"}, "takes": ["A", "B"]}]}';
INSERT INTO tier (concert_id, tier, name, title, price_amount, price_currency, takes)
VALUES (1, 1, 'B', '', 1000, 'EUR', NULL), (1, 64, 'AB', '', 1000, 'EUR', '{0,1}');
INSERT INTO quota (concert_id, tier, granted, held_in) VALUES (1, 1, 5, 5);
UPDATE reservation SET tier = 64, pools = '{0,1}' WHERE state = 'held';
UPDATE reservation SET tier = 1, state = 'held', hold_expires_at = now() WHERE state = 'expired'"#;

#[tokio::test]
async fn a_pass_gives_way_and_its_copy_is_counted_and_booked_in_each_of_its_tiers() {
    let (_database, db, concert) = halted_sale(ADD_PASS).await;
    let (a, b) = (room(4, None), room(2, None));
    fit_into_rooms(&db, concert, &[("A", &a), ("B", &b)], false).await.unwrap();

    let copy_of = |sequence, tier: &str| SoldTicket {
        tier: tier.parse().unwrap(),
        seat: None,
        ..copy(sequence, 0)
    };
    let tickets = vec![copy_of(30, "AB"), copy_of(31, "B")];
    let result = restore_tickets(&db, concert, &tickets, "sandbox", &|_| true).await.unwrap();
    assert_eq!(result.added, 2);
    let taken = "SELECT array_agg(held_in - released ORDER BY tier) FROM quota";
    assert_eq!(db.query_one(taken, &[]).await.unwrap().get::<_, Vec<i64>>(0), [5, 2]);

    let position = CopyPosition { database: "same".to_owned(), change: 1 };
    let answer = TicketChangesAnswer { position, more: false, is_blocked: false, tickets };
    ticket_copies::store(&db, &east(), None, &[], &answer).await.unwrap();
    let copied = inherited_tickets::count(&db, &east(), None).await.unwrap();
    let mut sold = Vec::from_iter(copied.tiers.iter().map(|it| (it.tier.as_str(), it.sold)));
    sold.sort_unstable();
    assert_eq!(sold, [("A", 1), ("B", 2)]);
}

#[tokio::test]
async fn an_older_database_takes_back_no_refund_transfer_or_admission_of_a_copy() {
    let database = tests::region::migrated_database().await;
    let db = connect(&database).await;
    let older = vec![copy(1, 1), copy(2, 2), copy(3, 3)];
    let mut newer = older.clone();
    (newer[0].status, newer[0].refunded) = (TicketStatus::Void, true);
    newer[1].transfers = Some(1);
    (newer[2].status, newer[2].used_at) = (TicketStatus::Used, Some(Timestamp::from_ms(7)));

    let mut before = None;
    for (change, tickets) in [(9, newer.clone()), (4, older)] {
        let position = CopyPosition { database: "same".to_owned(), change };
        let answer = TicketChangesAnswer { position, more: false, is_blocked: false, tickets };
        ticket_copies::store(&db, &east(), before.as_ref(), &[], &answer).await.unwrap();
        before = Some(answer.position);
    }
    for copy in newer {
        assert_eq!(ticket_copies::load(&db, copy.ticket_id).await.unwrap(), Some(copy));
    }
}

/// The copy of an order's invoice, or with a later ordinal of a credit note without a ticket.
fn document(of: &SoldTicket, series: &str, position: i32, ordinal: i32) -> InvoiceCopy {
    let order = OrderNumber::of(&ReservationId::parse_unverified(&of.reservation).unwrap());
    let (kind, ticket) = if ordinal == 1 { ("invoice", Some(1)) } else { ("credit_note", None) };
    let document = json!({
        "number": format!("{series}-{position}"), "kind": kind, "issued_at": of.issued_at,
        "order": order.to_string(), "paid_at": of.issued_at, "currency": "EUR", "vat_rate": 7,
        "seller": {"name": "S", "address": "A"}, "amount": 1000, "tax": 65,
        "concert": {"name": "demo", "title": "T", "venue": "", "tier": "A"},
        "lines": [{"ticket": ticket, "amount": 1000, "tax": 65}],
    });
    let at = SeriesPosition { series: series.to_owned(), position };
    InvoiceCopy { at, ordinal, document: serde_json::from_value(document).unwrap() }
}

#[tokio::test]
async fn copied_documents_keep_their_numbers_and_are_copied_again_without_their_buyer() {
    let (_database, db, concert) = halted_sale(ADD_SEATS).await;
    let (sold, lost) = ([copy(31, 7), copy(32, 8)], copy(33, 9));
    restore_tickets(&db, concert, &sold, "sandbox", &|_| true).await.unwrap();
    let copies = [
        document(&sold[0], "a", 1, 1),
        document(&lost, "a", 2, 1),
        document(&sold[1], "a", 3, 1),
        document(&sold[0], "b", 1, 2),
        document(&sold[1], "b", 2, 1),
    ];
    let give = "INSERT INTO billing_address VALUES (1, $1, $2, '{}')";
    db.execute(give, &[&sold[0].entry, &sold[0].user_hash]).await.unwrap();
    for without_order in [vec!["a-2", "b-2"], vec![]] {
        let result = restore_invoices(&db, &east(), concert.identity, &copies).await.unwrap();
        assert_eq!(result.without_order, without_order);
        assert_eq!(json!(result.last_positions), json!({"a": 3, "b": 2}));
    }
    for (rows, expected) in [
        ("invoice WHERE document ? 'buyer'", 2_i64),
        ("reservation WHERE lines = '[{\"amount\": 1000, \"vat_rate\": 7}]'", 2),
        ("(SELECT DISTINCT entry FROM invoice_due) not_postponed", 1),
    ] {
        let select = format!("SELECT count(*) FROM {rows}");
        assert_eq!(db.query_one(&select, &[]).await.unwrap().get::<_, i64>(0), expected, "{rows}");
    }

    let mut after = SeriesPosition { series: "of-another-database".to_owned(), position: 9 };
    for expected in [&copies[..3], &copies[3..]] {
        assert_eq!(invoice_copies::load_own(&db, &after).await.unwrap(), expected);
        invoice_copies::store_page(&db, &east(), expected).await.unwrap();
        after = expected.last().unwrap().at.clone();
    }
    assert!(invoice_copies::load_own(&db, &after).await.unwrap().is_empty());
    assert_eq!(
        invoice_copies::load_copied(&db, &east(), &copies[0].at).await.unwrap(),
        &copies[1..]
    );

    continuation::begin(&db, "bob", "burnt").await.unwrap();
    let overtaken = restore_invoices(&db, &east(), concert.identity, &[]).await;
    assert_matches!(overtaken, Err(DbError::ConcurrentWrite));
}
