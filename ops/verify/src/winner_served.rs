//! The invariant `winner_served`: a winner gets a hold unless a region was missing, and no entrant
//! goes without tickets that the draw has left over.
//!
//! It is checked once a draw is done. Where the books cannot show it, the verdict says why.
//!
//! That is so if a region or the arbiters were missing, or an earlier release ran the draw. The
//! part about entrants also needs all concerts of the draw, and a draw that gives its numbers per
//! user and saves no cards.

use crate::concert_books::ConcertBooks;
use crate::draws::{DrawFindings, RegionDraw, award_of, by_draw};
use crate::problems::ProblemList;
use region_api::RegionName;
use region_api::draw::{DrawTerms, TermsPool, time_of_round};
use region_api::wire::ledger::DrawRow;
use region_api::wire::{DrawPer, DrawState, ReservationReason};
use std::collections::{BTreeMap, HashMap, HashSet};
use uuid::Uuid;

const INVARIANT: &str = "invariant_winner_served";

type DrawRegions<'a> = BTreeMap<&'a RegionName, RegionDraw<'a>>;

/// Checks all draws, and adds to `findings` what is proven and what is not.
pub fn invariant_winner_served(
    books: &[ConcertBooks],
    problems: &mut ProblemList,
    findings: &mut DrawFindings,
) {
    for (draw, regions) in &by_draw(books) {
        let of_winners = format!("no winner of the draw {draw} was refused as sold out");
        let of_entrants = format!("the draw {draw} passed over no entrant whose wish still fitted");
        if let Some(reason) = regions.values().find_map(|it| find_obstacle(it.row, regions)) {
            findings
                .not_proven
                .push(format!("that {of_winners}, and that {of_entrants}: {reason}"));
            continue;
        }

        for books in regions.values().flat_map(concerts_on_sale) {
            check_winners(books, problems);
        }
        findings.proven.push(of_winners);
        match regions.values().try_for_each(|region| check_entrants(region, regions, problems)) {
            Ok(()) => findings.proven.push(of_entrants),
            Err(reason) => findings.not_proven.push(format!("that {of_entrants}: {reason}")),
        }
    }
}

/// Why the draw, as one region has it, promises nothing.
fn find_obstacle(row: &DrawRow, regions: &DrawRegions<'_>) -> Option<&'static str> {
    if row.state != DrawState::Done {
        Some("it is not done")
    } else if row.had_contact.is_none() {
        Some("an earlier release ran it")
    } else if row.had_contact == Some(false) || !row.missing.is_empty() {
        Some("a region or the arbiters were missing")
    } else if row.lists.iter().any(|list| !regions.contains_key(&list.region)) {
        Some("the books of a region were not read")
    } else {
        None
    }
}

/// The concerts whose sale lasted until the draw was done.
fn concerts_on_sale<'a>(region: &RegionDraw<'a>) -> Vec<&'a ConcertBooks> {
    let has_lasted = |books: &&ConcertBooks| {
        // A closed sale can be opened again, but its ranges stay.
        let closes =
            books.rejected_ranges.iter().filter(|it| it.reason != ReservationReason::SoldOut);
        let state = &books.state;
        let ends = [state.cancelled_at, state.closed_at, state.definition.sale_ends_at()];
        let mut ends = ends.into_iter().flatten().chain(closes.map(|range| range.at));
        ends.all(|at| at > region.row.changed_at)
    };
    region.concerts.iter().copied().filter(has_lasted).collect()
}

/// The entries that have had a hold, or that their buyers or a ticket limit have ended.
fn settled_entries(books: &ConcertBooks) -> HashSet<i64> {
    let ended =
        books.reservations.iter().filter(|it| it.reason != Some(ReservationReason::SoldOut));
    ended.map(|row| row.entry).chain(books.holds().map(|(entry, _)| entry)).collect()
}

fn check_winners(books: &ConcertBooks, problems: &mut ProblemList) {
    let mut not_refused = settled_entries(books);
    not_refused.extend(books.deferred_queue.iter().map(|row| row.entry));
    for winner in books.own_winners().filter(|winner| !not_refused.contains(&winner.entry)) {
        let detail = format!("entry {} has won, but was refused without any fault", winner.entry);
        problems.add(INVARIANT, &books.label(), detail);
    }
}

/// Fails with the reason if the books cannot tell.
fn check_entrants(
    region: &RegionDraw<'_>,
    regions: &DrawRegions<'_>,
    problems: &mut ProblemList,
) -> Result<(), &'static str> {
    let mut settings = region.concerts.iter().filter_map(|it| it.state.definition.draw.as_ref());
    if settings.any(|draw| draw.save_card || draw.per != DrawPer::User) {
        return Err("the books do not show which cards, codes or documents took part");
    }
    let terms = region.terms().ok_or("its terms cannot be read")?;
    let served = served_users(region, regions, &terms).ok_or("a concert of it was not read")?;

    for books in concerts_on_sale(region) {
        let pools = terms.pools.iter().filter(|pool| pool.concert == books.state.concert);
        let left: HashMap<i16, i64> =
            (0..).zip(pools).map(|(tier, pool)| (tier, largest_rest(books, tier, pool))).collect();
        let settled = settled_entries(books);
        for row in &books.draw_entries {
            let least = i64::from(if row.any_quantity { 1 } else { row.quantity });
            let fits = row.tiers.iter().any(|tier| left.get(tier).is_some_and(|it| *it >= least));
            if fits && !served.contains(&row.user_hash) && !settled.contains(&row.entry) {
                let detail = format!("entry {} got nothing, but its tickets were left", row.entry);
                problems.add(INVARIANT, &books.label(), detail);
            }
        }
    }
    Ok(())
}

/// The users who are winners or substitutes, unless their concert was cancelled before the draw.
/// `None` if books are lacking.
fn served_users(
    region: &RegionDraw<'_>,
    regions: &DrawRegions<'_>,
    terms: &DrawTerms,
) -> Option<HashSet<Uuid>> {
    let mut served = HashSet::new();
    for pools in terms.pools.chunk_by(|one, next| one.concert == next.concert) {
        let is_wanted = |books: &&&ConcertBooks| books.state.concert == pools[0].concert;
        let own = region.concerts.iter().find(is_wanted)?;
        if own.state.cancelled_at.is_some_and(|at| at < time_of_round(terms.round)) {
            continue;
        }
        let awarded = own.draw_places.iter().filter(|place| award_of(place).is_some());
        let awarded: HashSet<_> = awarded.map(|place| (&place.region, place.entry)).collect();
        for (&name, other) in regions {
            let entries = other.concerts.iter().find(is_wanted)?.draw_entries.iter();
            let won = entries.filter(|row| awarded.contains(&(name, row.entry)));
            served.extend(won.map(|row| row.user_hash));
        }
    }
    Some(served)
}

/// The largest party that still fits a tier after its winners and substitutes.
fn largest_rest(books: &ConcertBooks, tier: i16, pool: &TermsPool) -> i64 {
    let mut left = pool.total as i64;
    let mut runs: Vec<i64> = pool.runs.iter().copied().map(i64::from).collect();
    let awards = books.draw_places.iter().filter_map(award_of).filter(|(of, _)| *of == tier);
    for tickets in awards.map(|(_, tickets)| i64::from(tickets)) {
        left -= tickets;
        if let Some(run) = runs.iter_mut().find(|run| **run >= tickets) {
            *run -= tickets;
        }
    }
    runs.into_iter().max().map_or(left, |longest| longest.min(left))
}
