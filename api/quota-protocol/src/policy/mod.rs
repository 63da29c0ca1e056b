//! The rebalancing policy: decides which tickets to move between regions. It is a pure function
//! from a view of one pool to planned moves. The issuer checks every move again, so a bad plan can
//! be slow or unfair, but never sells a ticket twice.
//!
//! As long as there are plenty of tickets, each region gets a share by its demand. Only a small
//! part of the share is granted; the rest stays in the pool. Near the end, free tickets go to the
//! buyers who have waited longest, in any region. The design follows FoundationDB's data
//! distributor, whose planner also only returns moves.

mod endgame;
mod gate;
mod planner;
mod seat_returns;
#[cfg(test)]
mod seat_tests;
mod seat_wishes;
mod seats;
mod targets;
#[cfg(test)]
mod tests;
mod ticket_returns;
mod view;
mod won_seats;

pub use gate::{GatePlan, plan_gate};
pub use planner::{PlannerMemory, plan_moves};
pub use seat_returns::seats_to_return;
pub use seat_wishes::{SeatWishPlan, plan_seat_wishes, recalled_seats};
pub use seats::{SeatMoves, SeatSupply, draw_margin, plan_seat_moves};
pub use ticket_returns::returnable_tickets;
pub use view::{PlannedMove, PoolView, RebalancingPolicy, RegionStock};
pub use won_seats::plan_won_seats;
