//! The protocol's invariants, one function each. The model, the simulation and `ops verify` use the
//! same functions. They only read.

pub use crate::broken_invariant::{BrokenInvariant, invariant_row};
use crate::{
    counters::{CounterDecrease, SliceCounters},
    holder::{Holder, OrderState},
    issuer::{Issuer, Pool, Slice},
    tickets::Tickets,
};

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
