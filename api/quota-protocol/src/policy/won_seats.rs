//! The policy for a pool whose seats a draw has given away: each region gets exactly the seats of
//! its winners. A share by numbers would cut the runs elsewhere, and leave parties without seats.

use super::{PlannedMove, PoolView, SeatMoves};
use crate::{SeatSet, tickets::Tickets};

/// Replaces [`super::plan_seat_moves`] while winners wait in a region that reports; else `None`.
pub fn plan_won_seats(view: &PoolView, grantable: &SeatSet) -> Option<SeatMoves> {
    let reporting = || view.regions.iter().filter(|(_, stock)| !stock.silent);
    if reporting().all(|(_, stock)| stock.demand.won_seats.is_none()) {
        return None;
    }

    let (mut planned, mut left) = (SeatMoves::default(), grantable.clone());
    for (&region, stock) in reporting() {
        let available = stock.counters.available();
        match stock.demand.won_seats.as_ref().map(|won| won.intersection(&left)) {
            Some(seats) if !seats.is_empty() => {
                // Regions that drew with different lists may ask for the same seats.
                left = left.difference(&seats);
                let granted = stock.granted + Tickets::of_seats(&seats);
                planned.moves.push(PlannedMove::Grant { region, granted });
                planned.seats.insert(region, seats);
            }
            // A region with winners returns its other seats unasked.
            None if !available.is_zero() => {
                let return_up_to = stock.counters.returned + available;
                planned.moves.push(PlannedMove::RequestReturn { region, return_up_to });
            }
            _ => {}
        }
    }
    Some(planned)
}
