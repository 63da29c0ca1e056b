//! The error of all invariants, and the one invariant that the issuer checks itself.

use common_api::SeatSet;
use thiserror::Error;

use crate::{
    counters::{CounterColumn, SliceCounters},
    tickets::Tickets,
};

/// A broken invariant, with the numbers that show it.
#[derive(Clone, Debug, Error, PartialEq, Eq)]
pub enum BrokenInvariant {
    /// I1: unallocated tickets and slices do not add up to the total.
    #[error("conservation: {unallocated} unallocated + {outstanding} in regions is not {total}")]
    Conservation {
        /// Tickets that no region holds.
        unallocated: Tickets,
        /// Tickets granted to regions and not returned.
        outstanding: Tickets,
        /// Tickets in the pool.
        total: Tickets,
    },
    /// I1, in one region: more tickets were accepted as returned than were granted.
    #[error("conservation: {accepted} returned tickets accepted of {granted} granted")]
    AcceptedOverGranted {
        /// Returned tickets that the issuer accepted.
        accepted: Tickets,
        /// Tickets granted to the region.
        granted: Tickets,
    },
    /// I2: the counters of a slice contradict each other.
    #[error("row: {rule} does not hold in {counters:?}")]
    Row { rule: &'static str, counters: SliceCounters },
    /// I3: issuer and holder contradict each other.
    #[error("agreement: {rule} does not hold: issuer {issuer}, holder {holder}")]
    Agreement {
        rule: &'static str,
        /// The issuer's number.
        issuer: Tickets,
        /// The holder's number.
        holder: Tickets,
    },
    /// I4: a counter went down.
    #[error("growth: {column} went from {before} to {after}")]
    Growth {
        column: CounterColumn,
        /// Its earlier value, or its floor.
        before: Tickets,
        /// Its present value.
        after: Tickets,
    },
    /// The orders of a region do not add up to the counters of its slice.
    #[error("orders: {column} is {row}, but the orders add up to {orders}")]
    Orders {
        /// The number that differs.
        column: &'static str,
        /// Its value by the counters.
        row: Tickets,
        /// Its value by the orders.
        orders: Tickets,
    },
    /// More tickets are held or sold than there are.
    #[error("oversell: {promised} tickets held or sold of {total}")]
    Oversell {
        /// Tickets held, or sold and not refunded.
        promised: Tickets,
        /// Tickets in the pool.
        total: Tickets,
    },
    /// Some tickets can no longer be sold by anybody.
    #[error("stranded: pool, slices, holds and sales add up to {found} tickets of {total}")]
    Stranded {
        /// Tickets that were found.
        found: Tickets,
        /// Tickets in the pool.
        total: Tickets,
    },
    /// I5: a set has not as many seats as its counters say.
    #[error("seats: {set} has {seats} seats, but its counters say {tickets}")]
    SeatCount {
        set: &'static str,
        /// Its size.
        seats: u64,
        /// Its size by the counters.
        tickets: Tickets,
    },
    /// I5: seats are in two places, or in none.
    #[error("seats: {seats} {problem}")]
    Seats {
        /// The first of the seats.
        seats: SeatSet,
        /// What is wrong with them.
        problem: &'static str,
    },
}

/// I2: the counters of one slice do not contradict each other.
///
/// # Errors
/// If the invariant is broken.
pub fn invariant_row(counters: &SliceCounters) -> Result<(), BrokenInvariant> {
    let SliceCounters { granted, returned, held_in, released, sold, refunded } = *counters;
    for (holds, rule) in [
        (returned + held_in <= granted + released + refunded, "available ≥ 0"),
        (released + sold <= held_in, "held ≥ 0"),
        (refunded <= sold, "refunded ≤ sold"),
    ] {
        if !holds {
            return Err(BrokenInvariant::Row { rule, counters: *counters });
        }
    }
    Ok(())
}
