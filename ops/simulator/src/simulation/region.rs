//! A region: its database, its queue, and the node that works on both. A transaction takes some
//! time and takes effect when it commits. A crash before that loses it, and all that the node has
//! in memory.

use std::collections::VecDeque;

use quota_protocol::{
    ActionEffect, ActionRefused, DatabaseIdentity, Epoch, Holder, HolderAction, OrderId, PoolId,
    RegionId, RegionReport, SeatSet, SliceCounters, Tickets,
    holder::{OrderState, RegistrationStep, SliceSeats},
    limits::HEAD_QUANTITIES_MAX,
    message::{CurrentRegistration, PoolReport, QueueDemand},
    wire::{RegisterResponse, SyncResponse},
};

use super::{
    limit_checks::{LimitMemory, LimitTables},
    seat_wishes::OpenWish,
    seats::FreeTickets,
};
use crate::messages::{ArbiterReply, RegionRequest};

/// A buyer in a region's queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct QueuedBuyer {
    pub(crate) order: OrderId,
    pub(crate) pool: PoolId,
    pub(crate) quantity: Tickets,
    pub(crate) joined_ms: u64,
}

pub(crate) struct SimulatedRegion {
    pub(crate) index: usize,
    pub(crate) id: RegionId,
    /// The database, and its synchronous standby with the same rows. `None` after its disk is lost.
    pub(crate) database: Option<Holder>,
    /// The queue is durable: it survives crashes of the node and the loss of the database.
    pub(crate) queue: VecDeque<QueuedBuyer>,
    pub(crate) node: Option<RegionNode>,
    /// Number of starts and stops of the node.
    pub(crate) node_generation: u64,
    /// Tickets requested since the last heartbeat.
    requested: Tickets,
    requested_per_min: Tickets,
    /// Orders that the allocator holds in one batch.
    pub(crate) batch_orders: usize,
    /// Number of databases, for new identities.
    databases: u64,
    pub(crate) limit_tables: LimitTables,
    /// The database is not the first one, or was restored from a backup.
    pub(crate) has_lost_rows: bool,
    /// All processes of the region have stopped, and nobody starts them.
    pub(crate) is_lost: bool,
    pub(crate) has_seat_choice: bool,
    /// Oldest first.
    pub(crate) wishes: Vec<OpenWish>,
}

/// State that a crash of the node loses.
#[derive(Debug, Default)]
pub(crate) struct RegionNode {
    /// Transactions that have begun and not committed, in order, each with the node's epoch.
    pub(crate) transactions: VecDeque<(Epoch, HolderAction)>,
    /// The disk is writing the first transactions.
    pub(crate) is_committing: bool,
    /// The next report cannot wait for the heartbeat: a buyer waits for more tickets than are free
    /// here, or tickets became free that nobody here waits for.
    pub(crate) needs_report: bool,
    pub(crate) reported_at_ms: u64,
    /// The allocator found no free tickets in its last round.
    was_empty: bool,
    /// It found buyers whom it could not serve.
    had_shortage: bool,
    /// The total of returns that the latest answer requests of the pool with seats.
    pub(crate) seats_asked_up_to: Tickets,
    /// The seats that the latest answer recalls.
    pub(crate) recall: SeatSet,
    /// The region's registration as last read from the arbiters.
    current: Option<CurrentRegistration>,
    pub(crate) limits: LimitMemory,
}

impl SimulatedRegion {
    pub(crate) fn new(index: usize, id: RegionId) -> Self {
        let mut region = Self {
            index,
            id,
            database: None,
            queue: VecDeque::new(),
            node: None,
            node_generation: 0,
            requested: Tickets::ZERO,
            requested_per_min: Tickets::ZERO,
            batch_orders: 20,
            databases: 0,
            limit_tables: LimitTables::default(),
            has_lost_rows: false,
            is_lost: false,
            has_seat_choice: false,
            wishes: Vec::new(),
        };
        region.start_empty();
        region
    }

    pub(crate) fn new_identity(&mut self) -> DatabaseIdentity {
        self.databases += 1;
        let (system, copy) = (self.index as u64 + 1, u128::from(self.databases));
        DatabaseIdentity { system, timeline: 1, copy }
    }

    /// Starts the region on an empty database.
    pub(crate) fn start_empty(&mut self) {
        self.has_lost_rows = self.databases > 0;
        let identity = self.new_identity();
        self.database = Some(Holder::new(self.id, identity));
        self.limit_tables = LimitTables::default();
        self.start_node();
    }

    pub(crate) fn start_node(&mut self) {
        self.node_generation += 1;
        self.limit_tables.clear_announcements();
        let database = self.database.as_ref().filter(|_| !self.is_lost);
        self.node = database.map(|_| RegionNode::default());
    }

    pub(crate) fn stop_node(&mut self) {
        self.node_generation += 1;
        self.node = None;
    }

    fn epoch(&self) -> Option<Epoch> {
        self.database.as_ref().and_then(Holder::epoch)
    }

    pub(crate) fn begin_transaction(&mut self, action: HolderAction) {
        let epoch = self.epoch().unwrap_or_default();
        if let Some(node) = &mut self.node {
            node.transactions.push_back((epoch, action));
        }
    }

    /// Commits the next transaction.
    pub(crate) fn commit(&mut self) -> Option<(HolderAction, Result<ActionEffect, ActionRefused>)> {
        let (epoch, action) = self.node.as_mut()?.transactions.pop_front()?;
        let result = self.database.as_mut()?.apply(epoch, &action);
        if let (HolderAction::Hold { order, .. }, Ok(ActionEffect::Changed)) = (&action, &result)
            && let Some(position) = self.queue.iter().position(|buyer| buyer.order == *order)
        {
            self.queue.remove(position);
        }
        Some((action, result))
    }

    /// Tickets of a pool that are available in the database.
    pub(crate) fn available(&self, pool: &PoolId) -> Tickets {
        let database = self.database.as_ref();
        database.map(|database| database.counters(pool).available()).unwrap_or_default()
    }

    /// Orders in the database that are in the given state.
    pub(crate) fn orders(&self, state: OrderState) -> Vec<OrderId> {
        let orders = self.database.iter().flat_map(|database| database.orders());
        orders.filter(|(_, order)| order.state == state).map(|(id, _)| *id).collect()
    }

    pub(crate) fn join_queue(&mut self, buyer: QueuedBuyer) {
        self.requested += buyer.quantity;
        self.queue.push_back(buyer);
    }

    /// Measures the demand of the second since the last heartbeat.
    pub(crate) fn measure_demand(&mut self) {
        self.requested_per_min = (0..60).map(|_| self.requested).sum();
        self.requested = Tickets::ZERO;
    }

    pub(super) fn demand(&self, pool: &PoolId, now_ms: u64) -> QueueDemand {
        let buyers = || self.queue.iter().filter(|buyer| buyer.pool == *pool);
        let quantities = || buyers().map(|buyer| buyer.quantity);
        let mut head_quantities = quantities().take(HEAD_QUANTITIES_MAX).collect::<Vec<_>>();
        if let (Some(least), Some(last)) = (quantities().min(), head_quantities.last_mut()) {
            *last = (*last).min(least);
        }
        QueueDemand {
            queued: quantities().sum(),
            head_quantities,
            waited_ms: buyers().next().map_or(0, |buyer| now_ms - buyer.joined_ms),
            rate_per_min: self.requested_per_min,
            won_seats: None,
            wishes: self.wished_seats(pool),
        }
    }

    fn report(&self, now_ms: u64) -> Option<RegionReport> {
        let database = self.database.as_ref()?;
        let mut report = database.report(|pool| self.demand(pool, now_ms))?;
        if self.has_seat_choice {
            for row in &mut report.pools {
                row.taken = database.seats(&row.pool).map(SliceSeats::taken);
            }
        }
        // A pool may have a queue here before the first grant creates its row.
        let mut queued_pools = Vec::new();
        for buyer in &self.queue {
            if !queued_pools.contains(&buyer.pool) {
                queued_pools.push(buyer.pool);
            }
        }
        queued_pools.sort();
        for pool in queued_pools {
            if !report.pools.iter().any(|slice| slice.pool == pool) {
                let (counters, demand) = (SliceCounters::ZERO, self.demand(&pool, now_ms));
                report.pools.push(PoolReport {
                    pool,
                    counters,
                    demand,
                    returning: None,
                    taken: None,
                });
            }
        }
        Some(report)
    }

    /// The request to send to the arbiters now.
    pub(crate) fn heartbeat(&mut self, now_ms: u64) -> Option<RegionRequest> {
        let (region, id) = (self.index, self.id);
        let database = self.database.as_ref().filter(|database| database.halted().is_none())?;
        let node = self.node.as_mut()?;
        let step = node.current.map(|current| (current, database.next_registration_step(&current)));
        if let Some((current, RegistrationStep::Register)) = &step
            && database.incarnation() >= current.incarnation
        {
            let registration = Box::new(database.registration_request(current));
            // If the registration comes too late, the epoch has to be read again.
            node.current = None;
            return Some(RegionRequest::Register { region, registration });
        }
        let is_registered = step.is_none_or(|(_, step)| step == RegistrationStep::Registered);
        if database.epoch().is_none() || !is_registered {
            node.current = None;
            return Some(RegionRequest::Sync { region, id, report: None });
        }
        let report = self.report(now_ms).map(Box::new);
        Some(RegionRequest::Sync { region, id, report })
    }

    /// Begins the transactions that a reply calls for.
    pub(crate) fn receive(&mut self, reply: ArbiterReply) {
        if self.node.is_none() {
            return;
        }
        match reply {
            ArbiterReply::Sync { response, .. } => self.receive_sync(*response),
            ArbiterReply::Register(response) => match *response {
                RegisterResponse::Registered(accepted) => {
                    self.begin_transaction(HolderAction::Adopt(accepted));
                }
                RegisterResponse::Refused(reason) => {
                    self.begin_transaction(HolderAction::Halt(reason));
                }
                // The few pools of a simulation need no pages.
                RegisterResponse::ReadAgain
                | RegisterResponse::NextPage
                | RegisterResponse::MoreSeeds(_)
                | RegisterResponse::MoreSeedsWithSeats { .. } => {
                    if let Some(node) = &mut self.node {
                        node.current = None;
                    }
                }
            },
        }
    }

    fn receive_sync(&mut self, response: SyncResponse) {
        let Ok((current, update)) = response.into_parts() else { return };
        let Some(database) = &self.database else { return };
        let known_incarnation = database.incarnation();
        let step = database.next_registration_step(&current);
        if let Some(node) = &mut self.node {
            node.current = Some(current);
        }
        match step {
            RegistrationStep::Registered => {
                for slice in update.slices.iter().filter(|slice| slice.accepted.is_none()) {
                    self.return_up_to(&slice.pool, slice.return_up_to);
                }
                self.begin_transaction(HolderAction::Deliver(update));
            }
            RegistrationStep::Register if known_incarnation < current.incarnation => {
                self.begin_transaction(HolderAction::Observe(current.incarnation));
            }
            RegistrationStep::Superseded(reason) => {
                self.begin_transaction(HolderAction::Halt(reason));
            }
            RegistrationStep::Outdated
            | RegistrationStep::Register
            | RegistrationStep::ArbitersBehind(_) => {}
        }
    }

    /// Returns available tickets, until `total` tickets were ever returned.
    fn return_up_to(&mut self, pool: &PoolId, total: Tickets) {
        let (Some(database), Some(node)) = (&self.database, &self.node) else { return };
        let counters = database.counters(pool);
        let is_return =
            |(_, action): &(Epoch, HolderAction)| matches!(action, HolderAction::Return { .. });
        let tickets = total.saturating_sub(counters.returned).min(counters.available());
        if !tickets.is_zero() && !node.transactions.iter().any(is_return) {
            self.begin_transaction(HolderAction::Return { pool: *pool, tickets });
        }
    }

    /// The allocator: selects the buyers at the head of the queue whom the free tickets serve.
    /// Skips buyers that want more tickets than are free. With `reports_once`, only the
    /// beginning of a shortage causes a report.
    pub(crate) fn select_servable(&mut self, now_ms: u64, reports_once: bool) -> Vec<QueuedBuyer> {
        let mut served = Vec::new();
        let (Some(database), Some(node)) = (&self.database, &mut self.node) else { return served };
        let is_hold =
            |(_, action): &(Epoch, HolderAction)| matches!(action, HolderAction::Hold { .. });
        if database.epoch().is_none()
            || node.limits.check.is_some()
            || node.transactions.iter().any(is_hold)
        {
            return served;
        }
        let free = database.rows().iter().map(|(pool, row)| {
            let seats = database.seats(pool).map(|seats| seats.free.clone());
            FreeTickets::new(*pool, row.counters.available(), seats)
        });
        let mut free = free.collect::<Vec<_>>();
        let all_taken = |free: &[FreeTickets]| free.iter().all(|free| free.most.is_zero());
        let is_empty = all_taken(&free);
        let mut has_shortage = false;
        for buyer in self.queue.iter().filter(|buyer| !node.limits.is_busy(buyer.order, now_ms)) {
            match free.iter_mut().find(|it| buyer.quantity <= it.most && it.pool == buyer.pool) {
                Some(free) if served.len() < self.batch_orders => {
                    free.take(buyer.quantity, database.filled_from_middle());
                    served.push(*buyer);
                }
                Some(_) => break,
                None => has_shortage = true,
            }
            if has_shortage && all_taken(&free) {
                break;
            }
        }
        let is_idle_again = node.was_empty && !is_empty && served.is_empty();
        let was_short = std::mem::replace(&mut node.had_shortage, has_shortage);
        node.needs_report |= (has_shortage && !(reports_once && was_short)) || is_idle_again;
        node.needs_report &= database.halted().is_none();
        node.was_empty = is_empty;
        served
    }

    /// Begins the transactions that hold tickets.
    pub(crate) fn hold_tickets(&mut self, buyers: &[QueuedBuyer]) {
        for QueuedBuyer { order, pool, quantity, .. } in buyers {
            let (pool, order, tickets) = (*pool, *order, *quantity);
            self.begin_transaction(HolderAction::Hold { pool, order, tickets });
        }
    }
}
