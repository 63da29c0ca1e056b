//! Numbered seats in a run: the hall, a region's work with them, and an operator's changes.

use std::ops::RangeInclusive;

use quota_protocol::{
    GrantUpdate, HolderAction, PoolId, QuotaCommand, SeatRun, SeatSet, Tickets,
    policy::{recalled_seats, seats_to_return},
};

use super::{Simulation, operator::OperatorGoal, region::SimulatedRegion};
use crate::random::SeededRandom;

/// A hall of `seats` seats in blocks of random lengths.
pub(crate) fn random_hall(seats: u32, lengths: RangeInclusive<u64>, seed: u64) -> SeatSet {
    let mut random = SeededRandom::new(seed ^ 0x5EA7);
    let (mut blocks, mut first, mut missing) = (Vec::new(), 0, seats);
    while missing > 0 {
        let length = missing.min(random.between(*lengths.start(), *lengths.end()) as u32);
        blocks.push(SeatRun::new(first, length));
        (first, missing) = (first + length + 1, missing - length);
    }
    blocks.into_iter().collect()
}

/// The free tickets of one pool, while the allocator decides a batch.
pub(crate) struct FreeTickets {
    pub(crate) pool: PoolId,
    /// The largest order that can be served.
    pub(crate) most: Tickets,
    seats: Option<SeatSet>,
}

impl FreeTickets {
    pub(crate) fn new(pool: PoolId, available: Tickets, seats: Option<SeatSet>) -> Self {
        let most = seats.as_ref().map_or(available, |it| Tickets::from_u32(it.longest_run()));
        Self { pool, most, seats }
    }

    /// Takes the tickets for an order of at most [`Self::most`].
    pub(crate) fn take(&mut self, quantity: Tickets, from_middle: &SeatSet) {
        let Some(seats) = &mut self.seats else {
            self.most -= quantity;
            return;
        };
        if let Some(run) = seats.best_run_in(quantity.get() as u32, from_middle) {
            seats.remove(run);
        }
        self.most = Tickets::from_u32(seats.longest_run());
    }
}

impl SimulatedRegion {
    /// The free seats of a pool; empty if it has none.
    pub(crate) fn free_seats(&self, pool: &PoolId) -> SeatSet {
        let seats = self.database.as_ref().and_then(|database| database.seats(pool));
        seats.map(|seats| seats.free.clone()).unwrap_or_default()
    }

    /// Remembers an answer's request for seats. Returns whether it asks for more than before.
    pub(crate) fn note_seat_request(&mut self, update: &GrantUpdate) -> bool {
        let slice = update.slices.iter().find(|slice| slice.accepted.is_some());
        let (Some(slice), Some(node)) = (slice, &mut self.node) else { return false };
        let asked = std::mem::replace(&mut node.seats_asked_up_to, slice.return_up_to);
        let recalled =
            std::mem::replace(&mut node.recall, slice.recall.clone().unwrap_or_default());
        asked < slice.return_up_to || !recalled.contains_all(&node.recall)
    }

    /// Returns short runs and requested seats. As in a node, this commits just before a report.
    pub(crate) fn return_seats(&mut self, pool: PoolId, now_ms: u64) {
        let (free, demand) = (self.free_seats(&pool), self.demand(&pool, now_ms));
        let (Some(database), Some(node)) = (&mut self.database, &self.node) else { return };
        let requested = node.seats_asked_up_to.saturating_sub(database.counters(&pool).returned);
        let recalled = recalled_seats(&free, &node.recall, &demand);
        let seats = seats_to_return(&free, requested, &demand).union(&recalled);
        if let Some(epoch) = database.epoch().filter(|_| !seats.is_empty()) {
            // Refused while an earlier return is open.
            let _ = database.apply(epoch, &HolderAction::ReturnSeats { pool, seats });
        }
    }
}

impl Simulation {
    /// The first pool, if it has seats.
    pub(crate) fn seated_pool(&self) -> Option<PoolId> {
        self.hall.as_ref().and(self.pools.first().copied())
    }

    /// All seats of a pool that are neither held nor sold, wherever they are.
    pub(crate) fn unsold_seats(&self, pool: &PoolId) -> Option<SeatSet> {
        let seats = self.state()?.issuer().pools().get(pool)?.seats.as_ref()?;
        let free = self.regions.iter().map(|region| region.free_seats(pool));
        Some(free.fold(seats.unallocated.clone(), |all, free| all.union(&free)))
    }

    /// Puts a new block on sale, or takes the worst unallocated seats out of sale.
    pub(crate) fn change_seats(&mut self, pool: PoolId, difference: Tickets, raises: bool) {
        let known = self.state().and_then(|state| state.issuer().pools().get(&pool));
        let Some(seats) = known.and_then(|pool| pool.seats.as_ref()) else { return };
        let all = if raises {
            let first = seats.all.runs().last().map_or(0, |run| run.end() + 1);
            seats.all.union(&SeatRun::new(first, difference.get() as u32).into())
        } else {
            seats.all.difference(&seats.unallocated.highest(difference.get()))
        };
        self.operator.highest_total = self.operator.highest_total.max(Tickets::of_seats(&all));
        self.request(QuotaCommand::SetSeats { pools: [(pool, all)].into() }, OperatorGoal::Change);
    }
}
