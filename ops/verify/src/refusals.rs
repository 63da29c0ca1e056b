//! The promise `fair_refusal`: no request is rejected as sold out while its tiers can serve it.
//!
//! Replays a region's ledger up to the commit sequence of each rejection. Sales have none, so the
//! tickets of an order that was sold count as gone from its hold on. The result is never more than
//! the region had. Clocks decide nothing, so the tickets of other regions are left out.
//!
//! The books do not show whether a hold that was sold was still unpaid at a rejection. The choice
//! of seats is not judged, nor who was passed: the books do not keep who was away.

use crate::concert_books::ConcertBooks;
use crate::problems::ProblemList;
use crate::product_pools::ProductPools;
use region_api::wire::ReservationReason;
use region_api::wire::ledger::{LedgerKind, LedgerRow, RejectedRangeRow, ReservationRow};
use region_api::{FIRST_PASS, SeatSet};
use std::collections::{BTreeMap, HashSet};

/// A rejection that the ledger can judge.
struct CheckedRefusal<'a> {
    commit_seq: i64,
    /// Only free tickets count against it, and no holds.
    waitlist_full: bool,
    requests: RefusedRequests<'a>,
}

enum RefusedRequests<'a> {
    One { entry: i64, tiers: &'a [i16], min_quantity: i16 },
    Range(&'a RejectedRangeRow),
}

impl RefusedRequests<'_> {
    /// The smallest order of this tier that is rejected.
    fn smallest_order(&self, tier: i16) -> Option<i64> {
        match self {
            Self::One { tiers, min_quantity, .. } => {
                tiers.contains(&tier).then_some(i64::from(*min_quantity))
            }
            Self::Range(range) => {
                let Some(unsold) = &range.unsold else { return Some(1) };
                // The highest value rejects nobody.
                unsold.get(usize::try_from(tier).ok()?)?.checked_add(1).map(i64::from)
            }
        }
    }

    /// The wished passes and trips. A range rejects them by one of their tiers.
    fn passes(&self) -> impl Iterator<Item = &i16> {
        let wishes: &[i16] = match self {
            Self::One { tiers, .. } => tiers,
            Self::Range(_) => &[],
        };
        wishes.iter().filter(|wish| wish.unsigned_abs() >= FIRST_PASS)
    }

    fn describe(&self) -> String {
        match self {
            Self::One { entry, .. } => format!("entry {entry}"),
            Self::Range(it) => {
                format!("the range {} to {} of shard {}", it.from_seq, it.to_seq, it.shard)
            }
        }
    }
}

/// Some tickets of one tier.
#[derive(Clone, Default)]
struct ReplayedStock {
    /// Sold before a write-off. The ledger has their grant, but no hold.
    seeded: i64,
    tickets: i64,
    seats: Option<SeatSet>,
}

impl ReplayedStock {
    fn apply(&mut self, row: &LedgerRow) {
        use LedgerKind::{Grant, Refund, Release, Unseat};
        let adds = matches!(row.kind, Grant | Release | Refund | Unseat);
        self.tickets += i64::from(if adds { row.tickets } else { -row.tickets });
        for run in row.seats.iter().flat_map(SeatSet::runs) {
            let seats = self.seats.get_or_insert_default();
            if adds { seats.insert(*run) } else { seats.remove(*run) }
        }
    }

    fn serves(&self, quantity: i64) -> bool {
        // The seeded seats are among `seats`, so a run of them proves nothing.
        let has_run = |seats: &SeatSet| {
            quantity == 1 || (self.seeded == 0 && i64::from(seats.longest_run()) >= quantity)
        };
        self.tickets - self.seeded >= quantity && self.seats.as_ref().is_none_or(has_run)
    }
}

/// Checks that the region's unsold tickets could serve no request that it rejected as sold out,
/// and its free tickets none that it rejected for a full deferred queue.
pub(crate) fn invariant_fair_refusal(books: &ConcertBooks, problems: &mut ProblemList) {
    const INVARIANT: &str = "invariant_fair_refusal";
    let mut refusals = SortedRefusals::of(books).checked;
    refusals.sort_by_key(|refusal| refusal.commit_seq);
    let sales = books.ledger.iter().filter(|row| row.kind == LedgerKind::Sell);
    let sold: HashSet<i64> = sales.filter_map(|row| row.entry).collect();

    let pools = ProductPools::new(&books.state.definition);
    let mut free = BTreeMap::new();
    for quota in &books.state.quota {
        free.insert(quota.tier, ReplayedStock { seeded: quota.seeded, ..Default::default() });
    }
    let mut unsold = free.clone();
    let mut rows = books.ledger.iter().filter(|row| row.kind != LedgerKind::Sell).peekable();
    for CheckedRefusal { commit_seq, waitlist_full, requests } in refusals {
        while let Some(row) = rows.next_if(|row| row.commit_seq <= Some(commit_seq)) {
            free.entry(row.tier).or_default().apply(row);
            if row.entry.is_none_or(|entry| sold.contains(&entry)) {
                unsold.entry(row.tier).or_default().apply(row);
            }
        }

        let (tiers, state) = if waitlist_full { (&free, "free") } else { (&unsold, "unsold") };
        for tier in tiers.keys().chain(requests.passes()) {
            let is_served = |quantity: &i64| {
                let mut stocks = pools.of(tier).iter().map(|pool| tiers.get(pool));
                stocks.all(|stock| stock.is_some_and(|stock| stock.serves(*quantity)))
            };
            if let Some(quantity) = requests.smallest_order(*tier).filter(is_served) {
                let detail = format!(
                    "{} was rejected as sold out at commit sequence {commit_seq}, although tier \
                     {tier} had {state} tickets for an order of {quantity}",
                    requests.describe()
                );
                problems.add(INVARIANT, &books.label(), detail);
            }
        }
    }
}

/// The rejections as sold out, by what the books show of them. Leaves out the losers of a draw.
#[derive(Default)]
struct SortedRefusals<'a> {
    checked: Vec<CheckedRefusal<'a>>,
    has_unrecorded: bool,
    has_full_deferred_queue: bool,
}

impl<'a> SortedRefusals<'a> {
    fn of(books: &'a ConcertBooks) -> Self {
        let (mut sorted, definition) = (Self::default(), &books.state.definition);
        let in_draw: HashSet<i64> = books.draw_entries.iter().map(|row| row.entry).collect();
        let is_sold_out = |row: &&ReservationRow| row.reason == Some(ReservationReason::SoldOut);
        for ReservationRow { entry, refusal, .. } in books.reservations.iter().filter(is_sold_out) {
            match refusal {
                None => sorted.has_unrecorded |= !in_draw.contains(entry),
                // Its batch may have given the free tickets to a buyer who left at that moment.
                Some(refusal) if refusal.waitlist_full => sorted.has_full_deferred_queue = true,
                Some(refusal) => {
                    let (tiers, min_quantity) = (&refusal.tiers[..], refusal.min_quantity);
                    let requests = RefusedRequests::One { entry: *entry, tiers, min_quantity };
                    let (commit_seq, waitlist_full) = (refusal.commit_seq, false);
                    sorted.checked.push(CheckedRefusal { commit_seq, waitlist_full, requests });
                }
            }
        }

        let ranges = books.rejected_ranges.iter();
        for range in ranges.filter(|range| range.reason == ReservationReason::SoldOut) {
            let ends_draw =
                definition.draw.is_some() && range.from_seq == 1 && range.unsold.is_none();
            let is_recorded = range.decisions.iter().any(|it| it.first_seq == range.commit_seq);
            sorted.has_unrecorded |= !is_recorded && !ends_draw;
            for decision in &range.decisions {
                let waitlist_full = decision.waitlist_full;
                sorted.has_full_deferred_queue |= waitlist_full;
                // The free places of a gate wait for its rate.
                if waitlist_full && definition.gate.is_some() {
                    continue;
                }
                let mut commit_seqs = HashSet::from([decision.first_seq, decision.last_seq]);
                // An operator may end the queue at any time. A later extension is judged as usual.
                if decision.ends_queue {
                    commit_seqs.remove(&decision.first_seq);
                }
                for commit_seq in commit_seqs {
                    let requests = RefusedRequests::Range(range);
                    sorted.checked.push(CheckedRefusal { commit_seq, waitlist_full, requests });
                }
            }
        }
        sorted
    }
}

/// Adds what the check has proven, and what the books cannot show.
pub(crate) fn describe_refusals(
    all: &[ConcertBooks],
    proven: &mut Vec<String>,
    not_proven: &mut Vec<String>,
) {
    let mut has_checked = false;
    for books in all {
        let (refusals, place) = (SortedRefusals::of(books), books.label());
        has_checked |= !refusals.checked.is_empty();
        if refusals.has_unrecorded {
            not_proven.push(format!(
                "that all rejections in {place} were fair: an earlier release has not recorded \
                 its reasons"
            ));
        }
        if refusals.has_full_deferred_queue {
            not_proven.push(format!(
                "that the deferred queues of {place} were full when they rejected buyers: the \
                 books do not keep who waited"
            ));
        }
    }
    if has_checked {
        proven.push(
            "no recorded rejection for lack of tickets contradicts its region's ledger; the books \
             show neither joins that were refused at once, nor what other regions had then"
                .to_owned(),
        );
    }
}

#[cfg(test)]
mod tests;
