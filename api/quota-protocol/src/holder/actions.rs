//! Actions of a holder. Each is one transaction: it takes effect as a whole, or is refused and
//! changes nothing. Holds, releases, sales, refunds and returns need no contact to the arbiters.

use common_api::SeatSet;
use thiserror::Error;

use super::{HaltReason, Holder, SliceRow};
use crate::{
    ids::{Epoch, Incarnation, OrderId, PoolId},
    message::{GrantUpdate, RegistrationAccepted},
    tickets::Tickets,
};

/// A transaction of a holder.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum HolderAction {
    /// Puts tickets on hold for a new order, or for one whose earlier hold was released.
    Hold {
        pool: PoolId,
        order: OrderId,
        /// Number of tickets, at least one.
        tickets: Tickets,
    },
    /// Ends a hold without a sale.
    Release { order: OrderId },
    /// Ends a hold with a sale.
    Sell { order: OrderId },
    /// Undoes a sale, so that its tickets are available again.
    Refund { order: OrderId },
    /// Returns available tickets to the arbiters. The next report tells them. Of a pool with seats,
    /// it returns the worst free ones.
    Return {
        pool: PoolId,
        /// Number of tickets, at least one.
        tickets: Tickets,
    },
    /// Returns free seats to the arbiters, unless an earlier return is still open.
    ReturnSeats {
        pool: PoolId,
        /// The seats, at least one.
        seats: SeatSet,
    },
    /// Stores new grants.
    Deliver(GrantUpdate),
    /// Stores an incarnation before the database registers with these arbiters. From then on the
    /// database ignores messages of earlier incarnations.
    Observe(Incarnation),
    /// Stores a registration. This allows the database to sell.
    Adopt(RegistrationAccepted),
    /// Stops the database forever, because the arbiters refuse it.
    Halt(HaltReason),
}

/// Effect of an action that was not refused.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ActionEffect {
    /// The database changed.
    Changed,
    /// Nothing changed, because the message came late or twice.
    Unchanged,
    /// The database has halted.
    Halted(HaltReason),
}

/// Why an action was refused. The rules are checked in this order.
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
pub enum ActionRefused {
    /// The database has halted.
    #[error("the database has halted")]
    Halted,
    /// The order does not exist.
    #[error("the order does not exist")]
    NoSuchOrder,
    /// The region was never granted tickets of the pool.
    #[error("the region was never granted tickets of this pool")]
    NoRow,
    /// The database is not registered. It was just restored, promoted or replaced.
    #[error("the database is not registered")]
    NotRegistered,
    /// The node works in another epoch than the database.
    #[error("the region's epoch has changed")]
    OtherEpoch,
    /// The action asks for zero tickets.
    #[error("zero tickets were requested")]
    NothingAsked,
    /// The order's state does not allow the action.
    #[error("the order is {0:?}")]
    OrderState(OrderState),
    /// Too few tickets are available.
    #[error("only {0} tickets are available")]
    TooFew(Tickets),
    /// Enough seats are free, but not next to each other.
    #[error("too few adjacent seats are free")]
    NoRun,
    /// No answer has shown the last return as accepted.
    #[error("an earlier return is still open")]
    ReturnOpen,
    /// Some of the seats are not free.
    #[error("some of the seats are not free")]
    SeatsNotFree,
}

/// Tickets of one pool for one buyer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct BuyerOrder {
    pub pool: PoolId,
    /// Number of tickets.
    pub tickets: Tickets,
    pub state: OrderState,
}

/// State of an order. An order passes through each state once, even if an event arrives twice.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum OrderState {
    /// The tickets are on hold.
    Held,
    /// The hold ended without a sale. The order may be held again.
    Released,
    /// The tickets are sold.
    Sold,
    /// The sale was undone.
    Refunded,
}

impl Holder {
    /// Runs one transaction for a node that works in epoch `node`.
    ///
    /// # Errors
    /// If a rule forbids the action. Then nothing has changed.
    pub fn apply(
        &mut self,
        node: Epoch,
        action: &HolderAction,
    ) -> Result<ActionEffect, ActionRefused> {
        match action {
            HolderAction::Hold { pool, order, tickets } => self.hold(node, pool, *order, *tickets),
            HolderAction::Release { order } => self.release(node, *order),
            HolderAction::Sell { order } => self.sell(node, *order),
            HolderAction::Refund { order } => self.refund(node, *order),
            HolderAction::Return { pool, tickets } => self.return_tickets(node, pool, *tickets),
            HolderAction::ReturnSeats { pool, seats } => self.return_seats(node, pool, seats),
            HolderAction::Deliver(update) => self.deliver(update),
            HolderAction::Observe(incarnation) => Ok(self.observe(*incarnation)),
            HolderAction::Adopt(accepted) => self.adopt(accepted),
            HolderAction::Halt(reason) => Ok(self.halt(reason.clone())),
        }
    }

    /// The slice's row, if the node may spend it. This check belongs into the transaction that
    /// spends: a restored copy contains the epoch too, and a pooled connection does not notice when
    /// another database answers.
    pub(super) fn spendable_row(
        &mut self,
        node: Epoch,
        pool: &PoolId,
    ) -> Result<&mut SliceRow, ActionRefused> {
        if self.halted().is_some() {
            return Err(ActionRefused::Halted);
        }
        let identity = self.identity();
        let row = self.stored.rows.get_mut(pool).ok_or(ActionRefused::NoRow)?;
        if row.registered_as != identity && !mutated!(SpendsBeforeRegistration) {
            return Err(ActionRefused::NotRegistered);
        }
        if row.epoch != node {
            return Err(ActionRefused::OtherEpoch);
        }
        Ok(row)
    }

    fn hold(
        &mut self,
        node: Epoch,
        pool: &PoolId,
        order: OrderId,
        tickets: Tickets,
    ) -> Result<ActionEffect, ActionRefused> {
        let state = self.orders.get(&order).map(|order| order.state);
        let row = self.spendable_row(node, pool)?;
        if tickets.is_zero() {
            return Err(ActionRefused::NothingAsked);
        }
        if let Some(state) = state.filter(|state| *state != OrderState::Released) {
            return Err(ActionRefused::OrderState(state));
        }
        let available = row.counters.available();
        if available < tickets {
            return Err(ActionRefused::TooFew(available));
        }
        self.hold_seats(pool, order, tickets)?;
        self.spendable_row(node, pool)?.counters.held_in += tickets;
        self.orders.insert(order, BuyerOrder { pool: *pool, tickets, state: OrderState::Held });
        Ok(ActionEffect::Changed)
    }

    fn release(&mut self, node: Epoch, id: OrderId) -> Result<ActionEffect, ActionRefused> {
        let (row, order) = self.order_in_state(node, id, OrderState::Held)?;
        row.counters.released += order.tickets;
        order.state = OrderState::Released;
        self.free_seats_of(id);
        Ok(ActionEffect::Changed)
    }

    fn sell(&mut self, node: Epoch, order: OrderId) -> Result<ActionEffect, ActionRefused> {
        let (row, order) = self.order_in_state(node, order, OrderState::Held)?;
        row.counters.sold += order.tickets;
        order.state = OrderState::Sold;
        Ok(ActionEffect::Changed)
    }

    fn refund(&mut self, node: Epoch, id: OrderId) -> Result<ActionEffect, ActionRefused> {
        let mut from = OrderState::Sold;
        let state = self.orders.get(&id).map(|order| order.state);
        if mutated!(RefundsOrderTwice) && state == Some(OrderState::Refunded) {
            from = OrderState::Refunded;
        }
        let (row, order) = self.order_in_state(node, id, from)?;
        row.counters.refunded += order.tickets;
        order.state = OrderState::Refunded;
        self.free_seats_of(id);
        Ok(ActionEffect::Changed)
    }

    /// An order and the row of its slice, if the order is in state `from` and the node may spend
    /// the slice.
    pub(super) fn order_in_state(
        &mut self,
        node: Epoch,
        id: OrderId,
        from: OrderState,
    ) -> Result<(&mut SliceRow, &mut BuyerOrder), ActionRefused> {
        if self.halted().is_some() {
            return Err(ActionRefused::Halted);
        }
        let pool = self.orders.get(&id).ok_or(ActionRefused::NoSuchOrder)?.pool;
        self.spendable_row(node, &pool)?;
        let row = self.stored.rows.get_mut(&pool).ok_or(ActionRefused::NoRow)?;
        let order = self.orders.get_mut(&id).ok_or(ActionRefused::NoSuchOrder)?;
        if order.state != from {
            return Err(ActionRefused::OrderState(order.state));
        }
        Ok((row, order))
    }

    fn return_tickets(
        &mut self,
        node: Epoch,
        pool: &PoolId,
        tickets: Tickets,
    ) -> Result<ActionEffect, ActionRefused> {
        let worst = self.seats(pool).map(|seats| seats.free.highest(tickets.get()));
        let row = self.spendable_row(node, pool)?;
        if tickets.is_zero() {
            return Err(ActionRefused::NothingAsked);
        }
        let mut returnable = row.counters.available();
        if mutated!(ReturnsHeldTickets) {
            returnable += row.counters.held();
        }
        if returnable < tickets {
            return Err(ActionRefused::TooFew(returnable));
        }
        if let Some(worst) = worst {
            return self.return_seats(node, pool, &worst);
        }
        #[cfg(test)]
        if mutated!(ReportsReturnBeforeDebit) {
            *self.undebited.entry(*pool).or_default() += tickets;
            return Ok(ActionEffect::Changed);
        }
        row.counters.returned += tickets;
        Ok(ActionEffect::Changed)
    }
}

/// For the mutant `ReportsReturnBeforeDebit`, which keeps debits in memory for a while.
#[cfg(test)]
impl Holder {
    pub(crate) fn debit_reported_returns(&mut self, node: Epoch) {
        for (pool, tickets) in std::mem::take(&mut self.undebited) {
            if let Ok(row) = self.spendable_row(node, &pool) {
                row.counters.returned += row.counters.available().min(tickets);
            }
        }
    }

    pub(crate) fn undebited_sum(&self) -> Tickets {
        self.undebited.values().copied().sum()
    }

    /// Loses the debits that exist only in memory.
    pub(crate) fn crash(&mut self) {
        self.undebited.clear();
    }
}
