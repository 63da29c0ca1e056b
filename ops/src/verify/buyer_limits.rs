//! Limits of buyers who use several regions.
//!
//! A region asks the others before it holds tickets. While one does not answer, it holds them
//! without, and records when. Tickets above a limit are then no defect, but an operator can refund
//! them, so they are listed.

use super::concert_books::ConcertBooks;
use super::problems::ProblemList;
use super::reservations::has_tickets;
use region_api::Timestamp;
use region_api::wire::ledger::{ReservationRowState, UncheckedPeriod};
use std::collections::BTreeMap;
use uuid::Uuid;

/// Reservations with tickets of one user, or for one identity document, in all regions.
#[derive(Default)]
struct BuyerTotal<'a> {
    most: i64,
    tickets: i64,
    holds: Vec<TicketHold<'a>>,
}

struct TicketHold<'a> {
    region: &'a str,
    held_at: Option<Timestamp>,
    is_active: bool,
    unchecked: &'a [UncheckedPeriod],
}

impl BuyerTotal<'_> {
    /// Whether a part was held while another region did not answer: one with tickets of the buyer,
    /// or the one that knows which regions may have some.
    fn is_excused(&self) -> bool {
        self.holds.iter().any(|hold| is_unchecked(hold.held_at, hold.unchecked))
    }

    /// The regions in which tickets are on hold now.
    fn active_regions(&self) -> Vec<&str> {
        let active = self.holds.iter().filter(|hold| hold.is_active);
        let mut regions: Vec<&str> = active.map(|hold| hold.region).collect();
        regions.dedup();
        regions
    }
}

/// Whether tickets were held while another region did not answer. `periods` are those of the region
/// that held them.
pub(crate) fn is_unchecked(held_at: Option<Timestamp>, periods: &[UncheckedPeriod]) -> bool {
    let covers = |period: &UncheckedPeriod| {
        held_at >= Some(period.began_at) && period.ended_at.is_none_or(|end| held_at <= Some(end))
    };
    periods.iter().any(covers)
}

/// Checks limits per buyer and identity over all regions, and that no buyer has holds in two
/// regions. Returns what exceeds them because a region did not answer.
pub fn invariant_buyer_limits(books: &[ConcertBooks], problems: &mut ProblemList) -> Vec<String> {
    let mut totals: BTreeMap<(&str, &str, Uuid), BuyerTotal<'_>> = BTreeMap::new();
    for books in books {
        let (concert, rules) = (books.state.concert.as_str(), &books.state.definition);
        for row in books.reservations.iter().filter(|row| has_tickets(row)) {
            let identity = row.identity_hash.zip(rules.max_per_identity);
            let buyers = [("person", row.user_hash, rules.max_per_person)]
                .into_iter()
                .chain(identity.map(|(identity, most)| ("identity", identity, most)));
            for (kind, buyer, most) in buyers {
                let total = totals.entry((concert, kind, buyer)).or_default();
                total.most = i64::from(most);
                total.tickets += i64::from(row.quantity - row.refunded_tickets);
                total.holds.push(TicketHold {
                    region: books.state.region.as_str(),
                    held_at: row.held_at,
                    is_active: matches!(
                        row.state,
                        ReservationRowState::Held | ReservationRowState::Expiring
                    ),
                    unchecked: &books.state.unchecked_regions,
                });
            }
        }
    }
    let mut excused = Vec::new();
    for ((concert, kind, who), total) in totals {
        let mut found = Vec::new();
        let active = total.active_regions();
        if let ("person", [first, second, ..]) = (kind, active.as_slice()) {
            let detail = format!("buyer {who} has holds in {first} and in {second}");
            found.push(("invariant_one_place", detail));
        }
        if total.tickets > total.most {
            let (tickets, most) = (total.tickets, total.most);
            let detail =
                format!("{kind} {who} has {tickets} tickets over all regions, of at most {most}");
            found.push(("invariant_limits", detail));
        }
        for (invariant, detail) in found {
            if total.is_excused() {
                excused.push(format!(
                    "limits of {concert}: {detail}, held while a region did not answer"
                ));
            } else {
                problems.add(invariant, concert, detail);
            }
        }
    }
    excused
}
