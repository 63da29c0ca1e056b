//! Buyers and their orders: arrivals, holds, payments, refunds, and the transactions in which a
//! region carries them out.

use quota_protocol::{
    ActionEffect, HolderAction, OrderId, PoolId, Tickets,
    holder::{BuyerOrder, OrderState},
};

use super::{Event, Simulation, region::QueuedBuyer};
use crate::random::{SeededRandom, mix};

/// Shortest time between two reports that do not wait for the heartbeat.
const URGENT_REPORT_GAP_MS: u64 = 100;

impl Simulation {
    /// Adds new buyers. Most of them come to the first region, so that tickets have to move.
    pub(crate) fn add_random_buyers(&mut self) {
        if self.buyers_to_come == 0 {
            return;
        }
        let crowd_max = 1 + u64::from(self.settings.tickets) / 20;
        let crowd = self.random.between(1, crowd_max).min(self.buyers_to_come);
        self.buyers_to_come -= crowd;
        for _ in 0..crowd {
            let in_first = self.random.per_mille(800);
            let region = if in_first { 0 } else { self.random_region() };
            self.last_order += 1;
            let pool = self.pools[self.random.below(self.pools.len() as u64) as usize];
            let quantity = Tickets::from_u32(self.random.between(1, 4) as u32);
            let order = OrderId::new(u128::from(self.last_order));
            let buyer = QueuedBuyer { order, pool, quantity, joined_ms: self.now_ms };
            self.regions[region].join_queue(buyer);
        }
        let delay_ms = self.random.between(100, 2_000);
        self.schedule(delay_ms, Event::Buyers);
    }

    /// Runs a region's allocator, and sends a report at once if it is urgent.
    pub(crate) fn allocate(&mut self, region: usize) {
        self.follow_wishes(region);
        let now_ms = self.now_ms;
        let served = self.regions[region].select_servable(now_ms, self.hall.is_some());
        if self.settings.people > 0 {
            self.begin_check(region, served);
        } else {
            self.regions[region].hold_tickets(&served);
        }
        if let Some(node) = &mut self.regions[region].node
            && node.needs_report
            && now_ms >= node.reported_at_ms + URGENT_REPORT_GAP_MS
        {
            (node.needs_report, node.reported_at_ms) = (false, now_ms);
            self.send_heartbeat(region);
        }
        self.begin_commit(region);
    }

    /// Lets a region's disk write the waiting transactions, unless it is still writing others.
    pub(crate) fn begin_commit(&mut self, region: usize) {
        let delay_ms = self.random.between(1, self.disk_delay_max_ms);
        let here = &mut self.regions[region];
        let node_generation = here.node_generation;
        if let Some(node) = &mut here.node
            && !node.is_committing
            && !node.transactions.is_empty()
        {
            node.is_committing = true;
            self.schedule(delay_ms, Event::Commit { region, node_generation });
        }
    }

    /// Commits all transactions that have begun, as one flush of a disk does.
    pub(crate) fn commit(&mut self, region: usize) {
        let id = self.regions[region].id;
        let count = self.regions[region].node.as_ref().map_or(0, |node| node.transactions.len());
        let mut must_report = false;
        for _ in 0..count {
            let Some((action, result)) = self.regions[region].commit() else { break };
            self.add_to_hash(region as u64 ^ u64::from(result.is_ok()));
            if let Some(database) = &self.regions[region].database {
                self.auditor.check_database(id, database);
            }
            // With seats, old reports cost fairness. So they are sent exactly when a node would.
            if let HolderAction::Deliver(update) = &action
                && self.hall.is_some()
            {
                must_report |= self.regions[region].note_seat_request(update);
                must_report |= result == Ok(ActionEffect::Changed);
            }
            match result {
                Ok(ActionEffect::Changed) => self.follow_up(region, &action),
                Ok(ActionEffect::Halted(reason)) => self.trace(|| format!("{id} halts: {reason}")),
                Ok(ActionEffect::Unchanged) | Err(_) => {}
            }
        }
        if let Some(node) = &mut self.regions[region].node {
            node.is_committing = false;
        }
        if let Some(database) = &self.regions[region].database {
            self.auditor.check_seats(database);
        }
        if must_report {
            self.send_heartbeat(region);
        }
        self.end_check(region);
        self.begin_commit(region);
    }

    /// Schedules the consequences of a committed action, and records sales and refunds.
    fn follow_up(&mut self, region: usize, action: &HolderAction) {
        let id = self.regions[region].id;
        match *action {
            HolderAction::Hold { order, .. } => {
                if self.settings.people > 0 {
                    self.note_hold(region, order);
                }
                self.offer_seat_choice(region, order);
                // Whether a buyer pays must not depend on the region or the time of the hold, so
                // that runs with different settings have the same buyers.
                let mut buyer = SeededRandom::new(order.get() as u64 ^ mix(self.seed));
                let (delay_ms, action) = if buyer.per_mille(self.pays_per_mille) {
                    (buyer.between(100, 2_500), HolderAction::Sell { order })
                } else {
                    (buyer.between(1_500, 3_000), HolderAction::Release { order })
                };
                self.schedule(delay_ms + self.added_hold_ms, Event::OrderAction { region, action });
            }
            HolderAction::Sell { order } => {
                let Some(sold) = self.order(region, &order) else { return };
                let total = self.highest_total(&sold.pool);
                if let Some(database) = &self.regions[region].database {
                    self.auditor.note_sale(database, order, &sold, total);
                }
                self.last_sale_ms = self.now_ms;
                if self.has_refunds && self.random.per_mille(60) {
                    // The event may arrive several times.
                    for _ in 0..self.random.between(1, 3) {
                        let delay_ms = self.random.between(100, 4_000);
                        let action = HolderAction::Refund { order };
                        self.schedule(delay_ms, Event::OrderAction { region, action });
                    }
                }
            }
            HolderAction::Refund { order } => self.auditor.note_refund(id, order),
            // Other regions may be waiting for the tickets.
            HolderAction::Return { .. } => self.send_heartbeat(region),
            _ => {}
        }
    }

    fn order(&self, region: usize, order: &OrderId) -> Option<BuyerOrder> {
        self.regions[region].database.as_ref()?.orders().get(order).copied()
    }

    /// Highest total that any arbiter or the operator knows: a higher total may not have reached
    /// every arbiter yet.
    fn highest_total(&self, pool: &PoolId) -> Tickets {
        let processes = self.arbiters.values().filter_map(|arbiter| arbiter.process.as_ref());
        let issuers = processes.map(|process| process.driver.machine().issuer());
        let totals = issuers.filter_map(|issuer| issuer.pools().get(pool).map(|pool| pool.total));
        totals.max().unwrap_or(self.total).max(self.operator.highest_total)
    }

    /// Begins the transaction for an event of an order. Repeats the event until the order's state
    /// shows that it was handled, or no longer allows it.
    pub(crate) fn handle_order_event(&mut self, region: usize, action: HolderAction) {
        let (order, expected) = match action {
            HolderAction::Sell { order } | HolderAction::Release { order } => {
                (order, OrderState::Held)
            }
            HolderAction::Refund { order } => (order, OrderState::Sold),
            _ => return,
        };
        let state = self.order(region, &order).map(|order| order.state);
        if self.regions[region].database.is_some() && state != Some(expected) {
            return;
        }
        self.regions[region].begin_transaction(action.clone());
        self.begin_commit(region);
        let delay_ms = self.random.between(1_000, 3_000);
        self.schedule(delay_ms, Event::OrderAction { region, action });
    }
}
