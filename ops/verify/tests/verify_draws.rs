//! Tests the checks of draws. Damages the books of a correct draw, and expects each damage to be
//! reported.

#![allow(clippy::unwrap_used)]

use region_api::draw::{merkle, time_of_round};
use serde_json::{Value, json};
use verify::concert_books::ConcertBooks;
use verify::draws::{DrawFindings, audit_draws, invariant_draw};
use verify::problems::ProblemList;
use verify::reservations::invariant_cursors;
use verify::winner_served::invariant_winner_served;

const TERMS: &str = "boxoffice-draw-1 demo 123 demo/A=2,demo/B=1";
const EARLY: &str = "2020-01-01T00:00:00Z";
const DONE: &str = "2030-01-01T00:10:00Z";
const USER: &str = "00000000-0000-0000-0000-0000000000aa";

fn entry(sequence: u64) -> i64 {
    region_api::Entry::new(0, 1, sequence).unwrap().to_i64()
}

fn hold(sequence: u64, tier: i16, tickets: i32, at: &str) -> Value {
    json!({"ledger_id": sequence, "commit_seq": sequence, "kind": "hold", "tier": tier,
        "entry": entry(sequence), "tickets": tickets, "at": at})
}

/// Of three entries in east, the first has won two tickets of A, and the second is a reserve.
fn books(region: &str) -> Value {
    let lines = [TERMS.to_owned(), format!("east demo {} A 2", entry(1))];
    let root = merkle::root(&lines.map(|line| merkle::leaf(&line))).to_string();
    let tier = |tier| json!({"tier": tier, "price": {"amount": 0, "currency": "EUR"}, "total": 2});
    let entered = |sequence| {
        json!({"entry": entry(sequence), "user_hash": USER, "arrival_ms": 1, "quantity": 2,
            "any_quantity": false, "tiers": [0]})
    };
    let mut books = json!({
        "state": {"concert": "demo", "concert_id": 1, "region": region, "identity": USER,
            "definition": {"title": "demo", "sale_opens_at": EARLY, "tiers": [tier("A"), tier("B")],
                "draw": {"entry_opens_at": EARLY}},
            "draw": {"draw": "demo", "state": "drawn", "changed_at": DONE, "terms": TERMS,
                "lists": [{"region": "east", "entries": 3, "root": "", "sealed_at": EARLY}],
                "missing": [], "winners": 1, "winners_root": root},
            "version": 1, "commit_seq": 9, "quota": [], "generations": [], "counts": [],
            "as_of": DONE},
        "draw_places": [
            {"place": 0, "region": "east", "entry": entry(1), "tier": 0, "tickets": 2},
            {"place": 1, "region": "east", "entry": entry(2)}],
        "ledger": [], "sales_rollup": [], "sales_to_roll_up": [], "reservations": [],
        "waitlist": [], "rejected_ranges": [], "payments": [], "refunds": [], "tickets": [],
    });
    if region == "east" {
        books["draw_entries"] = json!([1, 2, 3].map(entered));
        books["ledger"] = json!([hold(1, 0, 2, EARLY)]);
        books["state"]["generations"] =
            json!([{"shard": 0, "generation": 1, "cursor_seq": 3, "tail_seq": 3}]);
    }
    books
}

/// Returns the problems, and what is not proven, after a change to the books of east.
fn audit(change: impl FnOnce(&mut Value)) -> [Vec<String>; 2] {
    let mut east = books("east");
    change(&mut east);
    let all: Vec<ConcertBooks> = serde_json::from_value(json!([east, books("west")])).unwrap();
    let mut problems = ProblemList::default();
    for books in &all {
        invariant_draw(books, &mut problems);
        invariant_cursors(books, &mut problems);
    }
    let findings = audit_draws(&all, &mut problems);
    [problems.into_problems().into_iter().map(|it| it.detail).collect(), findings.not_proven]
}

/// Ends the draw, and rejects all entries that have no other answer.
fn finish(books: &mut Value) {
    books["state"]["draw"]["state"] = json!("done");
    books["rejected_ranges"] = json!([{"shard": 0, "generation": 1, "from_seq": 1, "to_seq": 3,
        "reason": "sold_out", "commit_seq": 5, "at": DONE}]);
}

fn assert_lines(found: &[String], expected: &[&str]) {
    assert_eq!(found.len(), expected.len(), "{expected:?}: {found:#?}");
    for (line, words) in found.iter().zip(expected) {
        assert!(line.contains(words), "{words}: {line}");
    }
}

type Change = fn(&mut Value);

#[test]
fn a_correct_draw_passes_while_it_runs_and_when_a_reserve_is_served() {
    let serve_reserve = |books: &mut Value| {
        finish(books);
        books["ledger"] = json!([hold(1, 0, 2, EARLY), hold(2, 1, 1, EARLY)]);
        books["ledger"][1]["commit_seq"] = json!(6);
    };
    let restore_sale = |books: &mut Value| {
        books["ledger"] = json!([1, 2, 2].map(|sequence| hold(sequence, 0, 2, EARLY)));
        books["ledger"][1]["kind"] = json!("grant");
    };
    for lines in [audit(|_| {}), audit(serve_reserve), audit(restore_sale)].concat() {
        assert_lines(&lines, &[]);
    }
}

#[test]
fn each_damage_to_a_draw_is_a_problem() {
    let cases: [(Change, &str); 8] = [
        (|it| it["ledger"][0]["tier"] = json!(1), "but got 2 of tier 1"),
        (|it| it["ledger"][0]["tickets"] = json!(1), "but got 1 of tier 0"),
        (|it| it["ledger"][0] = hold(2, 0, 2, DONE), "has not won"),
        (
            |it| {
                finish(it);
                it["ledger"][0] = hold(2, 0, 2, EARLY);
            },
            "has not won",
        ),
        (
            |it| {
                it["draw_places"][0]["entry"] = json!(entry(3));
                it["ledger"][0] = hold(3, 0, 2, EARLY);
            },
            "do not give the root",
        ),
        (
            |it| {
                finish(it);
                it["draw_entries"] = json!([]);
            },
            "is no entry of the draw",
        ),
        (|it| it["draw_entries"][2]["entry"] = json!(entry(4)), "was never decided"),
        (
            |it| {
                finish(it);
                it["rejected_ranges"][0]["to_seq"] = json!(2);
            },
            "was never decided",
        ),
    ];
    for (damage, words) in cases {
        assert_lines(&audit(damage)[0], &[words]);
    }
}

#[test]
fn missing_and_late_lists_other_winners_and_winners_without_a_hold_are_only_reported() {
    let draw_without_winners: Change = |it| {
        (it["draw_places"], it["ledger"]) = (json!([]), json!([]));
        it["state"]["draw"]["winners"] = json!(0);
        it["state"]["draw"]["winners_root"] = json!(merkle::leaf(TERMS).to_string());
    };
    let cases: [(Change, &str); 4] = [
        (|it| it["ledger"] = json!([]), "1 have had no hold, of whom 0 still wait (east/demo"),
        (|it| it["state"]["draw"]["missing"] = json!(["west"]), "east drew without the lists of"),
        (
            |it| it["state"]["draw"]["lists"][0]["sealed_at"] = json!(time_of_round(123)),
            "east sealed after the round",
        ),
        (draw_without_winners, "different winners: east; west"),
    ];
    for (change, words) in cases {
        let [problems, not_proven] = audit(change);
        assert_lines(&problems, &[]);
        assert_lines(&not_proven, &[words]);
    }
}

/// Like [`audit`], for `winner_served` after a draw without faults.
fn audit_served(change: impl FnOnce(&mut Value)) -> [Vec<String>; 2] {
    let mut east = books("east");
    finish(&mut east);
    east["state"]["draw"]["had_contact"] = json!(true);
    east["draw_entries"][2]["user_hash"] = json!(USER.replace("aa", "bb"));
    change(&mut east);
    let all: Vec<ConcertBooks> = serde_json::from_value(json!([east])).unwrap();
    let (mut problems, mut findings) = (ProblemList::default(), DrawFindings::default());
    invariant_winner_served(&all, &mut problems, &mut findings);
    [problems.into_problems().into_iter().map(|it| it.detail).collect(), findings.not_proven]
}

#[test]
fn a_refused_winner_is_a_problem_unless_the_books_show_a_cause() {
    let withdraw: Change = |it| {
        it["reservations"] = json!([{"entry": entry(1), "user_hash": USER, "arrival_ms": 1,
            "state": "cancelled", "quantity": 2, "extended": false, "revived": false,
            "changed_at": EARLY}]);
    };
    let cases: [(Change, &[&str], &[&str]); 8] = [
        (|_| {}, &["has won, but was refused"], &[]),
        (withdraw, &[], &[]),
        (|it| it["state"]["cancelled_at"] = json!(EARLY), &[], &[]),
        (|it| it["state"]["draw"]["state"] = json!("drawn"), &[], &["is not done"]),
        (|it| it["state"]["draw"]["had_contact"] = json!(null), &[], &["an earlier release"]),
        (|it| it["state"]["draw"]["had_contact"] = json!(false), &[], &["were missing"]),
        (|it| it["state"]["draw"]["missing"] = json!(["west"]), &[], &["were missing"]),
        (|it| it["state"]["draw"]["lists"][0]["region"] = json!("west"), &[], &["not read"]),
    ];
    for (change, problems, not_proven) in cases {
        let found = audit_served(|books| {
            books["ledger"] = json!([]);
            change(books);
        });
        assert_lines(&found[0], problems);
        assert_lines(&found[1], not_proven);
    }
}

#[test]
fn a_loser_whose_party_fits_what_the_winners_leave_is_a_problem() {
    let cases: [(&str, &[&str], &[&str]); 5] = [
        ("1 demo 123 demo/A=3", &[], &[]),
        ("1 demo 123 demo/A=4", &["its tickets were left"], &[]),
        ("2 demo 123 demo/A=4:3+1", &[], &[]),
        ("2 demo 123 demo/A=4:2x2", &["its tickets were left"], &[]),
        ("1 demo 123 demo/A=4,other/A=2", &[], &["a concert of it was not read"]),
    ];
    for (terms, problems, not_proven) in cases {
        let terms = json!(format!("boxoffice-draw-{terms}"));
        let found = audit_served(|books| books["state"]["draw"]["terms"] = terms);
        assert_lines(&found[0], problems);
        assert_lines(&found[1], not_proven);
    }
}
