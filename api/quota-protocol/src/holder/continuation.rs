//! A database's steps in a continuation, for the model. A region does the same in SQL.

use common_api::{SeatRun, SeatSet};

use super::{BuyerOrder, Holder, OrderState, SliceRow};
use crate::{
    counters::SliceCounters,
    ids::{OrderId, PoolId},
    issuer::SliceRoom,
    tickets::Tickets,
};

impl Holder {
    /// Books the sales and refunds that copies of the tickets show.
    pub(crate) fn restore_sales(&mut self, pool: PoolId, sold: Tickets, seats: &SeatSet) {
        self.end_orders(pool, |state, own, counters| match (state, own) {
            (OrderState::Held, own) => own.is_some_and(|own| !own.is_disjoint(seats)),
            (_, Some(own)) => !seats.contains_all(&own),
            (_, None) => counters.sold_net() > sold,
        });

        let tickets = Tickets::from_u32(1);
        while self.counters(&pool).sold_net() < sold {
            let id = OrderId::new(self.orders.len() as u128);
            self.orders.insert(id, BuyerOrder { pool, tickets, state: OrderState::Sold });
            if !seats.is_empty() {
                let owned = &mut self.stored.seats.entry(pool).or_default().owned;
                let run = SeatRun::new(seats.difference(owned).runs()[0].first, 1);
                owned.insert(run);
                self.order_seats.insert(id, run);
            }
            let counters = self.counters_mut(pool);
            counters.granted += tickets;
            counters.held_in += tickets;
            counters.sold += tickets;
        }
    }

    /// Gives up all free tickets, and the orders outside the room. Sales without seats stay.
    pub(crate) fn fit_into(&mut self, pool: PoolId, room: &SliceRoom) {
        self.end_orders(pool, |state, own, counters| match own.zip(room.seats.as_ref()) {
            Some((own, room)) => !room.contains_all(&own),
            None => {
                state == OrderState::Held && counters.held() + counters.sold_net() > room.tickets
            }
        });

        let SliceCounters { granted, returned, .. } = self.counters(&pool);
        let moved = Tickets::new(room.forgotten_moves(granted.get(), returned.get())).unwrap();
        if !moved.is_zero() {
            self.counters_mut(pool).granted += moved;
            self.counters_mut(pool).returned += moved;
        }
    }

    /// Releases or refunds the chosen orders, and returns all free tickets.
    fn end_orders(
        &mut self,
        pool: PoolId,
        must_end: impl Fn(OrderState, Option<SeatSet>, SliceCounters) -> bool,
    ) {
        for (id, order) in self.orders.clone() {
            let seats = self.order_seats.get(&id).copied().map(SeatSet::from);
            let counters = self.counters_mut(pool);
            let is_chosen = must_end(order.state, seats, *counters);
            let (counter, state) = match order.state {
                OrderState::Held if is_chosen => (&mut counters.released, OrderState::Released),
                OrderState::Sold if is_chosen => (&mut counters.refunded, OrderState::Refunded),
                _ => continue,
            };
            *counter += order.tickets;
            self.orders.insert(id, BuyerOrder { state, ..order });
            self.free_seats_of(id);
        }

        if let Some(row) = self.stored.rows.get_mut(&pool) {
            let free = row.counters.available();
            row.counters.returned += free;
        }
        if let Some(seats) = self.stored.seats.get_mut(&pool) {
            seats.owned = seats.owned.difference(&seats.free);
            (seats.free, seats.returning) = (SeatSet::EMPTY, SeatSet::EMPTY);
        }
    }

    fn counters_mut(&mut self, pool: PoolId) -> &mut SliceCounters {
        let stored = self.stored_registration().unwrap();
        let new = SliceRow {
            counters: SliceCounters::ZERO,
            epoch: stored.epoch,
            registered_as: stored.registered_as,
            seeded: Tickets::ZERO,
        };
        &mut self.stored.rows.entry(pool).or_insert(new).counters
    }
}
