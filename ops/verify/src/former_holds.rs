//! Separates the former holds of an entry from the hold that its reservation describes.
//!
//! A hold is former if it was released, and its entry then got another hold or has no reservation
//! with tickets: it gave way unseen, its seats were exchanged, or a late payment replaced it. It
//! may have had another tier, quantity and seats. Counters and the replay of seats include it.

use crate::box_office::is_of_staff;
use crate::concert_books::ConcertBooks;
use region_api::wire::ledger::{LedgerKind, LedgerRow};
use std::collections::{HashMap, HashSet};

/// Positions in the ledger of one entry's holds and releases.
#[derive(Default)]
struct EntryHolds {
    open: Vec<usize>,
    /// The pairs that no later hold has followed yet.
    released: Vec<usize>,
}

impl ConcertBooks {
    /// The ledger without each former hold and its release. A row that lacks its partner stays.
    pub(crate) fn ledger_without_former_holds(&self) -> impl Iterator<Item = &LedgerRow> {
        let mut entries: HashMap<i64, EntryHolds> = HashMap::new();
        let mut former: HashSet<usize> = HashSet::new();
        for (position, row) in self.ledger.iter().enumerate() {
            let Some(entry) = row.entry else { continue };
            let holds = entries.entry(entry).or_default();
            let is_same = |hold: &LedgerRow| (hold.tier, hold.tickets) == (row.tier, row.tickets);
            if row.kind == LedgerKind::Hold {
                former.extend(holds.released.drain(..));
                holds.open.push(position);
            } else if row.kind == LedgerKind::Release
                && let Some(index) = holds.open.iter().position(|it| is_same(&self.ledger[*it]))
            {
                holds.released.extend([holds.open.remove(index), position]);
            }
        }

        for reservation in self.reservations.iter().filter(|row| row.tier.is_some()) {
            entries.remove(&reservation.entry);
        }
        // The holds of staff never give way.
        let gave_way = entries.into_iter().filter(|(entry, _)| !is_of_staff(*entry));
        former.extend(gave_way.flat_map(|(_, holds)| holds.released));

        let rows = self.ledger.iter().enumerate();
        rows.filter(move |(position, _)| !former.contains(position)).map(|(_, row)| row)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::problems::ProblemList;
    use crate::{ledger, reservations};
    use serde_json::{Value, json};
    use uuid::Uuid;

    const AT: &str = "2020-01-01T00:00:00Z";

    /// Kind, tier and tickets of a row of entry 1.
    type Movement = (&'static str, i16, i32);
    const GAVE_WAY: [Movement; 4] =
        [("hold", 1, 3), ("release", 1, 3), ("hold", 0, 1), ("release", 0, 1)];

    /// A reservation of two tickets. One that was held has tier 0, and the commit sequence 4.
    fn reservation(state: &str, was_held: bool) -> Value {
        json!({"entry": 1, "user_hash": Uuid::nil(), "arrival_ms": 1, "state": state,
            "tier": was_held.then_some(0), "commit_seq": was_held.then_some(4), "quantity": 2,
            "extended": false, "revived": false, "changed_at": AT})
    }

    fn has_problems(movements: &[Movement], reservations: &[Value]) -> bool {
        let rows = (0_i64..).zip(movements).map(|(id, (kind, tier, tickets))| {
            json!({"ledger_id": id, "commit_seq": id, "kind": kind, "tier": tier, "entry": 1,
                "tickets": tickets, "at": AT})
        });
        let price = json!({"amount": 100, "currency": "EUR"});
        let tiers = ["A", "B"].map(|tier| json!({"tier": tier, "price": price, "total": 5}));
        let state = json!({"concert": "demo", "concert_id": 1, "region": "east",
            "identity": Uuid::nil(), "version": 1, "commit_seq": 9, "quota": [], "counts": [],
            "definition": {"title": "demo", "sale_opens_at": AT, "tiers": tiers},
            "generations": [], "as_of": AT});
        let books = json!({"state": state, "ledger": Vec::from_iter(rows),
            "reservations": reservations, "sales_rollup": [], "sales_to_roll_up": [],
            "waitlist": [], "rejected_ranges": [], "payments": [], "refunds": [], "tickets": []});
        let books: ConcertBooks = serde_json::from_value(books).unwrap();

        let mut problems = ProblemList::default();
        ledger::invariant_state_is_in_the_ledger(&books, &mut problems);
        ledger::invariant_commit_order(&books, &mut problems);
        reservations::invariant_one_place(&books, &mut problems);
        !problems.into_problems().is_empty()
    }

    #[test]
    fn holds_that_gave_way_are_no_problem_and_hide_none() {
        let (hold, release, sell) = (("hold", 0, 2), ("release", 0, 2), ("sell", 0, 2));
        let cases = [
            (&[][..], None, false),
            (&[], Some(("rejected", false)), false),
            (&[], Some(("cancelled", false)), false),
            (&[hold], Some(("held", true)), false),
            (&[hold, release], Some(("expired", true)), false),
            (&[hold, sell], Some(("sold", true)), false),
            (&[release], None, true),
            (&[hold], None, true),
            (&[hold], Some(("rejected", false)), true),
            (&[hold, ("release", 0, 1)], None, true),
            (&[hold, ("release", 1, 2)], None, true),
            (&[hold, sell, release], None, true),
            (&[hold, hold, release], Some(("held", true)), true),
            (&[hold, sell, sell], Some(("sold", true)), true),
        ];
        for (last, stored, expected) in cases {
            let stored = stored.map(|(state, was_held)| reservation(state, was_held));
            let found = has_problems(&[&GAVE_WAY[..], last].concat(), stored.as_slice());
            assert_eq!(found, expected, "{last:?}, {stored:?}");
        }
    }

    #[test]
    fn an_alias_lacks_its_reservation_only_after_a_hold_gave_way() {
        let mut alias = reservation("alias", false);
        (alias["entry"], alias["alias_of"]) = (json!(2), json!(1));
        let alias = [alias];
        assert!(!has_problems(&GAVE_WAY, &alias));
        assert!(has_problems(&[], &alias));
    }
}
