//! The protocol's invariants, one function each. The model, the simulation and `ops verify` use the
//! same functions. They only read.

use common_api::SeatSet;

pub use crate::broken_invariant::{BrokenInvariant, invariant_row};
use crate::{
    counters::{CounterDecrease, SliceCounters},
    holder::{Holder, OrderState, SliceSeats},
    issuer::{Issuer, Pool, Slice, first_runs},
    tickets::Tickets,
};

/// I1: the unallocated tickets and the tickets in the regions add up to the pool's total. During a
/// recovery the number of unallocated tickets is unknown, so only the regions are checked. For a
/// pool with seats, this includes [`invariant_seats`].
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
    if issuer.recovering().is_none() && !pool.is_disputed() && unallocated + outstanding != total {
        return Err(BrokenInvariant::Conservation { unallocated, outstanding, total });
    }
    invariant_seats(issuer, pool)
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

/// I5: each seat of a pool is unallocated or in exactly one slice, and each set has as many seats
/// as its counters say. During a recovery some slices are outdated, so only sizes are checked. The
/// same holds for a pool that the issuer has stopped because it [is disputed](Pool::is_disputed).
///
/// # Errors
/// If the invariant is broken.
pub fn invariant_seats(issuer: &Issuer, pool: &Pool) -> Result<(), BrokenInvariant> {
    let Some(seats) = &pool.seats else { return Ok(()) };
    check_count("the pool", &seats.all, pool.total)?;
    for region in pool.slices.keys().chain(seats.slices.keys()) {
        let Slice { granted, accepted, .. } = pool.slices.get(region).copied().unwrap_or_default();
        check_count("a slice", seats.slice(region), granted.saturating_sub(accepted))?;
    }
    if issuer.recovering().is_some() || pool.is_disputed() {
        return Ok(());
    }

    check_count("the unallocated part", &seats.unallocated, pool.unallocated)?;
    let mut found = seats.unallocated.clone();
    for slice in seats.slices.values() {
        check_none(&found.intersection(slice), "are in two places")?;
        found = found.union(slice);
    }
    check_none(&found.difference(&seats.all), "are not in the pool")?;
    check_none(&seats.all.difference(&found), "are neither unallocated nor in a slice")
}

/// I5 in a region: the free seats are owned, the returning ones are not, and the sets have as many
/// seats as the counters say.
///
/// # Errors
/// If the invariant is broken.
pub fn invariant_slice_seats(
    counters: &SliceCounters,
    seats: &SliceSeats,
) -> Result<(), BrokenInvariant> {
    check_count("owned", &seats.owned, counters.granted.saturating_sub(counters.returned))?;
    check_count("free", &seats.free, counters.available())?;
    check_none(&seats.free.difference(&seats.owned), "are free, but not owned")?;
    check_none(&seats.returning.intersection(&seats.owned), "are returned, but still owned")
}

/// I5 between the two: a region's registered database owns only seats of its slice. Not during a
/// recovery, and not for regions that are written off.
///
/// # Errors
/// If the invariant is broken.
#[cfg(test)]
pub(crate) fn invariant_seat_agreement(
    slice: &SeatSet,
    own: &SliceSeats,
) -> Result<(), BrokenInvariant> {
    check_none(&own.owned.difference(slice), "are owned, but not in the region's slice")
}

/// No seat twice, no order apart: each order that is held or sold has one run of its size, of seats
/// that are owned, not free and in no other order. Includes [`invariant_slice_seats`].
///
/// # Errors
/// If the invariant is broken.
pub fn invariant_order_seats(holder: &Holder) -> Result<(), BrokenInvariant> {
    for (pool, row) in holder.rows() {
        let Some(seats) = holder.seats(pool) else { continue };
        invariant_slice_seats(&row.counters, seats)?;
        let mut left = seats.owned.difference(&seats.free);
        for (id, order) in holder.orders() {
            if order.pool != *pool || !matches!(order.state, OrderState::Held | OrderState::Sold) {
                continue;
            }
            let run: SeatSet = holder.order_seats().get(id).copied().into_iter().collect();
            check_count("an order", &run, order.tickets)?;
            check_none(&run.difference(&left), "are in an order, but free or in another one too")?;
            left = left.difference(&run);
        }
        check_count("the seed", &left, row.seeded)?;
    }
    Ok(())
}

fn check_count(
    set: &'static str,
    seats: &SeatSet,
    tickets: Tickets,
) -> Result<(), BrokenInvariant> {
    if Tickets::of_seats(seats) != tickets {
        return Err(BrokenInvariant::SeatCount { set, seats: seats.count(), tickets });
    }
    Ok(())
}

fn check_none(seats: &SeatSet, problem: &'static str) -> Result<(), BrokenInvariant> {
    if !seats.is_empty() {
        return Err(BrokenInvariant::Seats { seats: first_runs(seats), problem });
    }
    Ok(())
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
