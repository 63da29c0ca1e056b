//! The protocol's invariants, one function each. The model, the simulation and `ops verify` use the
//! same functions. They only read.

use thiserror::Error;

use crate::{
    counters::{CounterColumn, CounterDecrease, SliceCounters},
    holder::{Holder, OrderState},
    issuer::{Issuer, Pool, Slice},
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
    Row {
        /// The broken rule.
        rule: &'static str,
        /// The counters.
        counters: SliceCounters,
    },
    /// I3: issuer and holder contradict each other.
    #[error("agreement: {rule} does not hold: issuer {issuer}, holder {holder}")]
    Agreement {
        /// The broken rule.
        rule: &'static str,
        /// The issuer's number.
        issuer: Tickets,
        /// The holder's number.
        holder: Tickets,
    },
    /// I4: a counter went down.
    #[error("growth: {column} went from {before} to {after}")]
    Growth {
        /// The counter.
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
}

/// I1: the unallocated tickets and the tickets in the regions add up to the pool's total. During a
/// recovery the number of unallocated tickets is unknown, so only the regions are checked.
///
/// # Errors
/// If the invariant is broken.
pub fn invariant_conservation(issuer: &Issuer, pool: &Pool) -> Result<(), BrokenInvariant> {
    let mut outstanding = Tickets::ZERO;
    for Slice { granted, accepted, .. } in pool.slices.values().copied() {
        let over_granted = BrokenInvariant::AcceptedOverGranted { accepted, granted };
        outstanding += granted.checked_sub(accepted).ok_or(over_granted)?;
    }
    let Pool { total, unallocated, .. } = *pool;
    if issuer.recovering().is_none() && unallocated + outstanding != total {
        return Err(BrokenInvariant::Conservation { unallocated, outstanding, total });
    }
    Ok(())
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

/// I3: a region's registered database has at most the tickets that the issuer granted, and has
/// returned at least those that the issuer accepted. Not for regions that are written off.
///
/// # Errors
/// If the invariant is broken.
pub fn invariant_agreement(slice: &Slice, counters: &SliceCounters) -> Result<(), BrokenInvariant> {
    let broken = |rule, issuer, holder| Err(BrokenInvariant::Agreement { rule, issuer, holder });
    if counters.granted > slice.granted {
        return broken("holder.granted ≤ issuer.granted", slice.granted, counters.granted);
    }
    if slice.accepted > counters.returned {
        return broken("issuer.accepted ≤ holder.returned", slice.accepted, counters.returned);
    }
    Ok(())
}

/// I4: no counter goes down. `before` are earlier counters of the same database, or the floor.
///
/// # Errors
/// If the invariant is broken.
pub fn invariant_growth(
    before: &SliceCounters,
    after: &SliceCounters,
) -> Result<(), BrokenInvariant> {
    match after.first_decrease(before) {
        Some(CounterDecrease { column, before, now: after }) => {
            Err(BrokenInvariant::Growth { column, before, after })
        }
        None => Ok(()),
    }
}

/// The orders of a region, and the sales that its slices were seeded with, add up to its counters.
///
/// # Errors
/// If the invariant is broken.
pub fn invariant_orders(holder: &Holder) -> Result<(), BrokenInvariant> {
    for (pool, row) in holder.rows() {
        let sum = |state| {
            let orders = holder.orders().values();
            let orders = orders.filter(|order| order.pool == *pool && order.state == state);
            orders.map(|order| order.tickets).sum::<Tickets>()
        };
        let refunded = sum(OrderState::Refunded);
        let counters = &row.counters;
        for (column, row, orders) in [
            ("held", counters.held(), sum(OrderState::Held)),
            ("sold", counters.sold, row.seeded + sum(OrderState::Sold) + refunded),
            ("refunded", counters.refunded, refunded),
        ] {
            if row != orders {
                return Err(BrokenInvariant::Orders { column, row, orders });
            }
        }
    }
    Ok(())
}

/// No oversell: at most as many tickets are held, or sold and not refunded, as the pool has.
///
/// # Errors
/// If the invariant is broken.
pub fn invariant_no_oversell(promised: Tickets, total: Tickets) -> Result<(), BrokenInvariant> {
    if promised > total {
        return Err(BrokenInvariant::Oversell { promised, total });
    }
    Ok(())
}

/// Nothing is stranded: once all messages have arrived, every ticket is unallocated, available in a
/// region, on hold or sold.
///
/// # Errors
/// If the invariant is broken.
pub fn invariant_nothing_stranded(
    unallocated: Tickets,
    slices: impl Iterator<Item = SliceCounters>,
    total: Tickets,
) -> Result<(), BrokenInvariant> {
    let in_regions = slices.map(|row| row.available() + row.held() + row.sold_net());
    let found = unallocated + in_regions.sum();
    if found != total {
        return Err(BrokenInvariant::Stranded { found, total });
    }
    Ok(())
}
