//! Checks the offers of a waiting list: each is a hold of its own buyer, and passes nobody.
//!
//! The order is checked within a region only, because regions without contact call their own
//! entries.

use crate::concert_books::ConcertBooks;
use crate::problems::ProblemList;
use region_api::Timestamp;
use region_api::wire::WaitingListStatus::{Ended, Offered, Waiting};
use region_api::wire::ledger::{ListEntryRow, ReservationRow};
use std::collections::HashMap;

const INVARIANT: &str = "invariant_waiting_list";
/// A round reads the entries before it calls one, so it may miss an entry younger than this.
const ROUND_MAX_MS: u64 = 60_000;

pub(crate) fn invariant_waiting_list(books: &ConcertBooks, problems: &mut ProblemList) {
    if books.list_entries.is_empty() {
        return;
    }
    let holds = books.reservations.iter().filter(|row| row.held_at.is_some());
    let holds: HashMap<i64, &ReservationRow> = holds.map(|row| (row.entry, row)).collect();
    let uncalled = foremost_uncalled(&books.list_entries);

    for offer in books.list_entries.iter().filter(|row| matches!(row.state, Offered | Ended)) {
        let place = offer.place_ms;
        let hold = offer.entry.and_then(|entry| holds.get(&entry));
        let Some(hold) = hold.filter(|hold| hold.user_hash == offer.user_hash) else {
            if offer.state == Offered {
                let detail = format!("the offer to place {place} is no hold of its buyer");
                problems.add(INVARIANT, &books.label(), detail);
            }
            continue;
        };

        let mut ahead = uncalled.iter().take_while(|row| row.place_ms < place);
        if let Some(passed) = ahead.find(|row| could_take(row, offer, hold)) {
            let detail = format!(
                "entry {} was offered to place {place}, although place {} waited for such tickets",
                hold.entry, passed.place_ms
            );
            problems.add(INVARIANT, &books.label(), detail);
        }
    }
}

/// The uncalled entries by place. Leaves out one behind an entry that has waited at least as long
/// for the same tickets: an offer that passes it has passed that entry too.
fn foremost_uncalled(entries: &[ListEntryRow]) -> Vec<&ListEntryRow> {
    let waiting = entries.iter().filter(|row| row.state == Waiting && row.waiting_since.is_some());
    let mut uncalled = Vec::from_iter(waiting.filter(|row| row.called_at.is_none()));
    uncalled.sort_by_key(|row| row.place_ms);

    let mut earliest: HashMap<(Option<i16>, i16, i16), Option<Timestamp>> = HashMap::new();
    uncalled.retain(|row| {
        let wish = (row.tiers.first().copied(), row.min_quantity, row.quantity);
        let is_earliest = earliest.get(&wish).is_none_or(|since| row.waiting_since < *since);
        if is_earliest {
            earliest.insert(wish, row.waiting_since);
        }
        is_earliest
    });
    uncalled
}

/// Whether an entry waited for the tickets of an offer when that was made. One that prefers more
/// or other tickets may have been about to get those.
fn could_take(entry: &ListEntryRow, offer: &ListEntryRow, hold: &ReservationRow) -> bool {
    let times = entry.waiting_since.zip(offer.called_at);
    times.is_some_and(|(since, called_at)| since.plus_ms(ROUND_MAX_MS) < called_at)
        && entry.min_quantity <= offer.min_quantity
        && entry.quantity <= hold.quantity
        && entry.tiers.first() == hold.tier.as_ref()
}

/// What the check has proven; `None` if no list has called anybody.
pub(crate) fn describe_proven(all: &[ConcertBooks]) -> Option<String> {
    let mut entries = all.iter().flat_map(|books| &books.list_entries);
    entries.any(|row| row.entry.is_some()).then(|| {
        "each offer of a waiting list is a hold of its buyer, and passed no entry that still waits \
         in its region; the books do not show the order between regions"
            .to_owned()
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};
    use uuid::Uuid;

    const ENTERED: &str = "2020-01-01T00:00:00Z";
    const CALLED: &str = "2020-01-02T00:00:00Z";

    /// Place 20 has an offer of two tickets. Place 10 waits for the same.
    fn books_with_a_passed_entry() -> Value {
        let [ann, bob] = [1, 2].map(Uuid::from_u128);
        let state = json!({"concert": "demo", "concert_id": 1, "region": "east", "identity": ann,
            "version": 1, "commit_seq": 9, "quota": [], "counts": [], "generations": [],
            "definition": {"title": "demo", "sale_opens_at": ENTERED, "tiers": []},
            "as_of": CALLED});
        let hold = json!({"entry": 7, "user_hash": bob, "arrival_ms": 1, "state": "held", "tier": 0,
            "quantity": 2, "held_at": CALLED, "extended": false, "revived": false,
            "changed_at": CALLED});
        let waiting = json!({"user_hash": ann, "state": "waiting", "place_ms": 10, "quantity": 2,
            "min_quantity": 2, "tiers": [0, 1], "waiting_since": ENTERED});
        let offer = json!({"user_hash": bob, "state": "offered", "place_ms": 20, "quantity": 2,
            "min_quantity": 2, "tiers": [0], "called_at": CALLED, "entry": 7});
        json!({"state": state, "reservations": [hold], "list_entries": [waiting, offer],
            "ledger": [], "rejected_ranges": [], "sales_rollup": [], "sales_to_roll_up": [],
            "waitlist": [], "payments": [], "refunds": [], "tickets": []})
    }

    #[test]
    fn offers_are_compared_with_few_entries_of_a_long_list() {
        let books: ConcertBooks = serde_json::from_value(books_with_a_passed_entry()).unwrap();
        let at = |place_ms| ListEntryRow { place_ms, ..books.list_entries[0].clone() };
        let mut entries: Vec<ListEntryRow> = (0..1_000).map(at).collect();
        entries[300].quantity = 3;
        entries[700].waiting_since = Some(Timestamp::from_ms(1));

        let places = foremost_uncalled(&entries).into_iter().map(|row| row.place_ms);
        assert_eq!(Vec::from_iter(places), [0, 300, 700]);
    }

    #[test]
    fn an_offer_needs_its_hold_and_passes_only_entries_that_could_not_take_it() {
        for (row, field, value, expected) in [
            (0, "min_quantity", json!(1), Some("place 10 waited")),
            (1, "state", json!("ended"), Some("place 10 waited")),
            (1, "entry", json!(8), Some("no hold")),
            (1, "user_hash", json!(Uuid::nil()), Some("no hold")),
            (0, "place_ms", json!(30), None),
            (0, "quantity", json!(3), None),
            (0, "tiers", json!([1, 0]), None),
            (0, "state", json!("unconfirmed"), None),
            (0, "waiting_since", json!(CALLED), None),
            (0, "called_at", json!(ENTERED), None),
        ] {
            let (mut books, mut problems) = (books_with_a_passed_entry(), ProblemList::default());
            books["list_entries"][row][field] = value;
            invariant_waiting_list(&serde_json::from_value(books).unwrap(), &mut problems);

            let found = problems.into_problems();
            assert_eq!(found.len(), usize::from(expected.is_some()), "{field}: {found:?}");
            assert!(expected.is_none_or(|words| found[0].detail.contains(words)), "{found:?}");
        }
    }
}
