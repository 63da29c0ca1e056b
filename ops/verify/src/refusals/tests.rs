//! Judges rejections at each step of one sale.

use super::*;
use serde_json::{Value, json};

const AT: &str = "2020-01-01T00:00:00Z";

/// A row of five seats, and one rejected range.
fn books(unsold: i16, decisions: Value) -> ConcertBooks {
    let ledger = [
        (Some(1), "grant", None, 5, "1-5"),
        (Some(2), "hold", Some(1), 1, "3-3"),
        (None, "sell", Some(1), 1, "3-3"),
        (Some(3), "return", None, 2, "4-5"),
        (Some(4), "hold", Some(2), 2, "1-2"),
        (Some(5), "release", Some(2), 2, "1-2"),
        (Some(6), "refund", Some(1), 1, "3-3"),
    ]
    .map(|(commit_seq, kind, entry, tickets, seats)| {
        json!({"ledger_id": 1, "commit_seq": commit_seq, "kind": kind, "tier": 0, "entry": entry,
            "tickets": tickets, "seats": seats, "at": AT})
    });
    let state = json!({"concert": "demo", "concert_id": 1, "region": "east",
        "identity": uuid::Uuid::nil(), "version": 1, "commit_seq": 9, "quota": [], "counts": [],
        "definition": {"title": "demo", "sale_opens_at": AT, "tiers": []},
        "generations": [], "as_of": AT});
    let range = json!({"shard": 0, "generation": 1, "from_seq": 3, "to_seq": 9, "at": AT,
        "reason": "sold_out", "unsold": [unsold], "commit_seq": 0, "decisions": decisions});
    serde_json::from_value(json!({"state": state, "ledger": ledger, "rejected_ranges": [range],
        "sales_rollup": [], "sales_to_roll_up": [], "reservations": [], "waitlist": [],
        "payments": [], "refunds": [], "tickets": []}))
    .unwrap()
}

fn decided(last_seq: i64, waitlist_full: bool) -> Value {
    json!([{"first_seq": 0, "last_seq": last_seq, "waitlist_full": waitlist_full}])
}

fn count_problems(books: &ConcertBooks) -> usize {
    let mut problems = ProblemList::default();
    invariant_fair_refusal(books, &mut problems);
    problems.into_problems().len()
}

#[test]
fn a_rejection_is_judged_by_the_adjacent_seats_of_its_moment() {
    for (commit_seq, waitlist_full, largest_order) in
        [(1, false, 5), (2, false, 2), (4, false, 2), (4, true, 0), (5, true, 2), (6, false, 3)]
    {
        for unsold in [0, 1, 2, 3, 4, 5, i16::MAX] {
            let found = count_problems(&books(unsold, decided(commit_seq, waitlist_full)));
            assert_eq!(found, usize::from(unsold < largest_order), "{unsold} at {commit_seq}");
        }
    }
}

#[test]
fn the_end_of_the_queue_excuses_only_its_own_transaction() {
    for (ends_queue, last_seq, expected) in [(true, 1, 0), (false, 1, 1), (true, 2, 1)] {
        let decisions = json!([{"first_seq": 1, "last_seq": last_seq, "waitlist_full": false,
            "ends_queue": ends_queue}]);
        assert_eq!(count_problems(&books(0, decisions)), expected, "{ends_queue}, {last_seq}");
    }
}

#[test]
fn tickets_that_a_lost_database_has_sold_serve_nobody() {
    for (seeded, unsold, expected) in [(5, 0, 0), (4, 0, 1), (1, 2, 0)] {
        let mut books = books(unsold, decided(1, false));
        let quota = json!([{"tier": 0, "granted": 5, "returned": 0, "held_in": 0, "released": 0,
            "sold": 0, "refunded": 0, "epoch": 2, "seeded": seeded}]);
        books.state.quota = serde_json::from_value(quota).unwrap();
        assert_eq!(count_problems(&books), expected, "{seeded} seeded");
    }
}

#[test]
fn what_the_books_cannot_show_is_listed_and_is_no_problem() {
    for (decisions, words) in [(json!([]), "earlier release"), (decided(4, true), "who waited")] {
        let (books, mut not_proven) = (books(0, decisions), Vec::new());
        assert_eq!(count_problems(&books), 0);
        describe_refusals(&[books], &mut Vec::new(), &mut not_proven);
        assert!(not_proven.len() == 1 && not_proven[0].contains(words), "{not_proven:?}");
    }
}

#[test]
fn a_pass_is_rejected_fairly_if_one_of_its_tiers_is_short() {
    let price = json!({"amount": 100, "currency": "EUR"});
    let tiers = ["fri", "sat"].map(|day| json!({"tier": day, "price": price, "total": 5}));
    let festival = json!({"title": "demo", "sale_opens_at": AT, "tiers": tiers,
        "passes": [{"tier": "weekend", "price": price, "takes": ["fri", "sat"]}]});
    let rejected = json!([{"entry": 7, "user_hash": uuid::Uuid::nil(), "arrival_ms": 1,
        "state": "rejected", "reason": "sold_out", "quantity": 2, "extended": false,
        "revived": false, "changed_at": AT,
        "refusal": {"commit_seq": 1, "tiers": [64], "min_quantity": 2, "waitlist_full": false}}]);

    for (tickets, expected) in [(1, 0), (2, 1)] {
        let mut books = books(0, json!([]));
        books.state.definition = serde_json::from_value(festival.clone()).unwrap();
        books.reservations = serde_json::from_value(rejected.clone()).unwrap();
        let saturday = LedgerRow { tier: 1, tickets, seats: None, ..books.ledger[0].clone() };
        books.ledger.insert(0, saturday);
        assert_eq!(count_problems(&books), expected, "{tickets} for Saturday");
    }
}
