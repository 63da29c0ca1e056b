//! The seats of a region's slices. They change in the same transaction as the counters.
//!
//! A region gives up a seat before it reports the return, and takes a set of seats only from an
//! answer that has accepted all its returns. So no answer can bring a returned seat back.

use std::collections::BTreeMap;

use common_api::{SeatRun, SeatSet};

use super::{ActionEffect, ActionRefused, Holder, OrderState};
use crate::{
    counters::SliceCounters,
    ids::{Epoch, OrderId, PoolId},
    message::SliceGrant,
    tickets::Tickets,
};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct SliceSeats {
    /// Seats that were granted and not returned: free, on hold or sold.
    pub owned: SeatSet,
    /// The owned seats that are available.
    pub free: SeatSet,
    /// Seats of the last return, until an answer shows it as accepted. They are not owned.
    pub returning: SeatSet,
}

impl SliceSeats {
    /// First seats of a region that starts on an empty database after a write-off.
    pub fn seed(sold: &SeatSet) -> Self {
        Self { owned: sold.clone(), ..Self::default() }
    }

    /// The seats that are held or sold.
    pub fn taken(&self) -> SeatSet {
        self.owned.difference(&self.free)
    }

    /// The seats of the open return, if there is one.
    pub fn open_return(&self) -> Option<&SeatSet> {
        Some(&self.returning).filter(|seats| !seats.is_empty())
    }

    /// The seats that an answer adds to a slice with these counters; `None` if it has no higher
    /// grant, or one that the region must not take.
    pub(crate) fn added_by(&self, counters: &SliceCounters, slice: &SliceGrant) -> Option<SeatSet> {
        let more = slice.granted.checked_sub(counters.granted).filter(|more| !more.is_zero())?;
        let all = slice.seats.as_ref()?;
        let added = all.difference(&self.owned);
        // A set from before a return has the returned seats too, so each of the two tests shows it.
        let is_current = (slice.accepted == Some(counters.returned)
            && Tickets::of_seats(&added) == more)
            || mutated!(TakesSeatsFromBeforeReturn);
        (is_current && all.contains_all(&self.owned)).then_some(added)
    }
}

impl Holder {
    /// The seats of one slice; `None` if the pool has no seats, or nothing was granted.
    pub fn seats(&self, pool: &PoolId) -> Option<&SliceSeats> {
        self.stored.seats.get(pool)
    }

    /// The seats of the last hold of each order that has seats, also if that hold has ended.
    pub fn order_seats(&self) -> &BTreeMap<OrderId, SeatRun> {
        &self.order_seats
    }

    /// Sets the blocks that are filled from their middle.
    pub fn fill_from_middle(&mut self, blocks: SeatSet) {
        self.from_middle = blocks;
    }

    /// The blocks that are filled from their middle.
    pub fn filled_from_middle(&self) -> &SeatSet {
        &self.from_middle
    }

    /// Gives an order the best adjacent seats, if the pool has seats.
    pub(super) fn hold_seats(
        &mut self,
        pool: &PoolId,
        order: OrderId,
        tickets: Tickets,
    ) -> Result<(), ActionRefused> {
        let Some(seats) = self.stored.seats.get_mut(pool) else {
            self.order_seats.remove(&order);
            return Ok(());
        };
        let quantity = u32::try_from(tickets.get()).ok();
        let run = quantity.and_then(|quantity| seats.free.best_run_in(quantity, &self.from_middle));
        let run = run.ok_or(ActionRefused::NoRun)?;
        seats.free.remove(run);
        self.order_seats.insert(order, run);
        Ok(())
    }

    /// Moves a hold to the adjacent seats from `first` on. No counter changes.
    ///
    /// # Errors
    /// If the order is not held, or a seat is neither free nor its own. Then nothing has changed.
    pub fn exchange_seats(
        &mut self,
        node: Epoch,
        id: OrderId,
        first: u32,
    ) -> Result<(), ActionRefused> {
        let order = *self.order_in_state(node, id, OrderState::Held)?.1;
        let old = *self.order_seats.get(&id).ok_or(ActionRefused::SeatsNotFree)?;
        let seats = self.stored.seats.get_mut(&order.pool).ok_or(ActionRefused::SeatsNotFree)?;
        let (usable, new) = (seats.free.union(&old.into()), SeatRun::new(first, old.length));
        if !usable.contains(first) || !usable.contains_all(&new.into()) {
            return Err(ActionRefused::SeatsNotFree);
        }

        seats.free = usable.difference(&new.into());
        self.order_seats.insert(id, new);
        Ok(())
    }

    pub(super) fn free_seats_of(&mut self, id: OrderId) {
        if let Some((order, run)) = self.orders.get(&id).zip(self.order_seats.get(&id))
            && let Some(seats) = self.stored.seats.get_mut(&order.pool)
        {
            seats.free.insert(*run);
        }
    }

    pub(super) fn return_seats(
        &mut self,
        node: Epoch,
        pool: &PoolId,
        returned: &SeatSet,
    ) -> Result<ActionEffect, ActionRefused> {
        self.spendable_row(node, pool)?;
        if returned.is_empty() {
            return Err(ActionRefused::NothingAsked);
        }
        let seats = self.stored.seats.get_mut(pool).ok_or(ActionRefused::SeatsNotFree)?;
        if seats.open_return().is_some() && !mutated!(BeginsSecondReturn) {
            return Err(ActionRefused::ReturnOpen);
        }
        if !seats.free.contains_all(returned) {
            return Err(ActionRefused::SeatsNotFree);
        }

        seats.owned = seats.owned.difference(returned);
        seats.free = seats.free.difference(returned);
        seats.returning = returned.clone();
        self.spendable_row(node, pool)?.counters.returned += Tickets::of_seats(returned);
        Ok(ActionEffect::Changed)
    }

    /// Ends the open return if the answer shows it as accepted. Returns whether it did.
    pub(super) fn close_return(&mut self, slice: &SliceGrant) -> bool {
        let Some(accepted) = slice.accepted else { return false };
        let returned = self.counters(&slice.pool).returned;
        let seats = self.stored.seats.get_mut(&slice.pool).filter(|_| accepted == returned);
        seats.is_some_and(|seats| !std::mem::take(&mut seats.returning).is_empty())
    }

    /// Takes the seats of a higher grant. Returns whether it did; then `granted` must be raised.
    pub(super) fn take_granted_seats(&mut self, slice: &SliceGrant) -> bool {
        let counters = self.counters(&slice.pool);
        let added = match self.seats(&slice.pool) {
            Some(seats) => seats.added_by(&counters, slice),
            None if counters.granted.is_zero() => SliceSeats::default().added_by(&counters, slice),
            None => None,
        };
        let Some(added) = added else { return false };
        let seats = self.stored.seats.entry(slice.pool).or_default();
        seats.owned = seats.owned.union(&added);
        seats.free = seats.free.union(&added);
        true
    }
}
