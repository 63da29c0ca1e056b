//! The policy for buyers who choose their seats: it brings the wished seats to their regions, with
//! ordinary returns and grants.
//!
//! The leader alone decides between wishes that overlap, and a recall outranks a region's own wish.
//! Otherwise two regions that each have one seat of a wished pair would both keep it.

use std::collections::BTreeMap;

use super::{PlannedMove, PoolView, SeatMoves};
use crate::{SeatSet, ids::RegionId, message::QueueDemand, tickets::Tickets};

/// The next steps for the wishes of one pool.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SeatWishPlan {
    /// All seats of the wishes that are being served. No other plan may grant them.
    pub kept: SeatSet,
    /// Unallocated seats that complete wishes of a region.
    pub grants: BTreeMap<RegionId, SeatSet>,
    /// Seats that a region should return.
    pub recalls: BTreeMap<RegionId, SeatSet>,
}

impl SeatWishPlan {
    /// Adds the grants to a plan for the seats that are not kept.
    pub fn add_grants_to(&self, planned: &mut SeatMoves, view: &PoolView) {
        for (&region, stock) in &view.regions {
            let Some(wished) = self.grants.get(&region) else { continue };
            let seats = planned.seats.entry(region).or_default();
            *seats = seats.union(wished);
            let granted = stock.granted + Tickets::of_seats(seats);
            planned.moves.retain(|other| other.region() != region);
            planned.moves.push(PlannedMove::Grant { region, granted });
        }
        planned.moves.sort();
    }
}

/// Serves each wish whose seats are all free. `free` has the free seats in the slice of each region
/// that reports.
pub fn plan_seat_wishes(
    view: &PoolView,
    unallocated: &SeatSet,
    free: &BTreeMap<RegionId, SeatSet>,
) -> SeatWishPlan {
    let mut wishes = Vec::new();
    for (&region, stock) in &view.regions {
        let Some(own) = free.get(&region) else { continue };
        wishes.extend(stock.demand.wishes.iter().map(|wish| (region, wish, wish.difference(own))));
    }
    // A granted wish comes first, so its seats are never recalled. The order of all others does not
    // depend on where their seats are, so it stays the same while they move.
    wishes.sort_by_key(|(_, _, missing)| !missing.is_empty());

    let anywhere = free.values().fold(unallocated.clone(), |all, seats| all.union(seats));
    let mut plan = SeatWishPlan::default();
    for (region, wish, missing) in wishes {
        if !anywhere.contains_all(wish) || !plan.kept.is_disjoint(wish) {
            continue;
        }
        plan.kept = plan.kept.union(wish);
        if unallocated.contains_all(&missing) {
            add_seats(&mut plan.grants, region, &missing);
        } else {
            for (&owner, seats) in free {
                add_seats(&mut plan.recalls, owner, &missing.intersection(seats));
            }
        }
    }
    plan
}

fn add_seats(by_region: &mut BTreeMap<RegionId, SeatSet>, region: RegionId, more: &SeatSet) {
    if !more.is_empty() {
        let seats = by_region.entry(region).or_default();
        *seats = seats.union(more);
    }
}

/// The region's half: the seats that it returns for a recall. It keeps those of its winners, and of
/// wishes that it can serve at once.
pub fn recalled_seats(free: &SeatSet, recall: &SeatSet, demand: &QueueDemand) -> SeatSet {
    let servable = demand.wishes.iter().filter(|wish| free.contains_all(wish));
    let kept = servable.chain(&demand.won_seats);
    kept.fold(free.intersection(recall), |seats, kept| seats.difference(kept))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::policy::{RegionStock, seats_to_return};

    fn seats(text: &str) -> SeatSet {
        text.parse().unwrap()
    }

    fn wishing(wishes: &str) -> QueueDemand {
        let wishes = wishes.split_whitespace().map(seats).collect();
        QueueDemand { wishes, ..QueueDemand::default() }
    }

    fn text(by_region: &BTreeMap<RegionId, SeatSet>) -> String {
        let parts = by_region.iter().map(|(region, seats)| format!("{region} {seats}"));
        parts.collect::<Vec<_>>().join("; ")
    }

    /// Free are 0-3 in east, 4-7 in west and 8-11 in the pool.
    #[test]
    fn a_wish_is_granted_as_a_whole_after_its_seats_were_recalled() {
        for (east, west, kept, grants, recalls) in [
            ("0-1", "", "0-1", "", ""),
            ("9-10", "7-8", "7-10", "east 9-10; west 8", ""),
            ("7-8", "", "7-8", "", "west 7"),
            ("5", "1", "1,5", "", "east 1; west 5"),
            ("11-12 10-11", "", "10-11", "east 10-11", ""),
            ("3-4", "3-4", "3-4", "", "west 4"),
            ("5-6", "6-7", "6-7", "", ""),
            ("9 9 11", "9-10", "9,11", "east 9,11", ""),
        ] {
            let (mut view, mut free) = (PoolView::default(), BTreeMap::new());
            for (name, own, wishes) in [("east", "0-3", east), ("west", "4-7", west)] {
                let region: RegionId = name.parse().unwrap();
                let stock = RegionStock { demand: wishing(wishes), ..RegionStock::default() };
                view.regions.insert(region, stock);
                free.insert(region, seats(own));
            }
            let plan = plan_seat_wishes(&view, &seats("8-11"), &free);
            let found = [plan.kept.to_string(), text(&plan.grants), text(&plan.recalls)];
            assert_eq!(found, [kept, grants, recalls], "east {east}, west {west}");
        }
    }

    #[test]
    fn only_a_recall_takes_wished_seats_and_only_those_of_an_incomplete_wish() {
        let (free, demand) = (seats("0-5"), wishing("1-2 5-6"));
        assert_eq!(seats_to_return(&free, Tickets::from_u32(6), &demand), seats("0,3-4"));
        assert_eq!(recalled_seats(&free, &seats("2-3,5,9"), &demand), seats("3,5"));
    }
}
