//! A region in a sale of passes: its queue, its holds, and its exchange with the arbiters.

use quota_protocol::{Tickets, limits::HEAD_QUANTITIES_MAX, message::QueueDemand};
use sale::{allocate::TicketsByTier, pass_demand::PassDemand};

use super::{PassBuyer, PassSaleResult};
use crate::{
    random::SeededRandom,
    stepped_quota::{SteppedHolder, SteppedLeader},
};

/// As in a node: the wait after which a buyer also asks for later wishes.
const LATER_WISHES_AFTER_MS: u64 = 3_000;

struct PassHold<'a> {
    buyer: &'a PassBuyer,
    pools: &'a [u8],
    ends_ms: u64,
}

pub(super) struct PassRegion<'a> {
    holder: SteppedHolder,
    /// Buyers with their numbers.
    queue: Vec<(usize, &'a PassBuyer)>,
    holds: Vec<PassHold<'a>>,
    passes: PassDemand,
    /// Buyers, tickets or an answer have arrived since the last allocation.
    may_serve: bool,
}

impl<'a> PassRegion<'a> {
    pub(super) fn new(tickets: &[u32]) -> Self {
        Self {
            holder: SteppedHolder::new(tickets),
            queue: Vec::new(),
            holds: Vec::new(),
            passes: PassDemand::default(),
            may_serve: false,
        }
    }

    pub(super) fn available(&self) -> Vec<u64> {
        self.holder.slices.iter().map(|slice| slice.counters.available().get()).collect()
    }

    pub(super) fn waiting(&self) -> impl Iterator<Item = &PassBuyer> {
        self.queue.iter().map(|(_, buyer)| *buyer)
    }

    pub(super) fn is_idle(&self) -> bool {
        self.queue.is_empty() && self.holds.is_empty()
    }

    pub(super) fn join(&mut self, number: usize, buyer: &'a PassBuyer) {
        let Some(pools) = buyer.wishes_within(&self.holder.unsold).next() else { return };
        for &pool in pools {
            self.holder.note_join(pool.into(), buyer.quantity);
        }
        self.queue.push((number, buyer));
        self.may_serve = true;
    }

    pub(super) fn end_holds(&mut self, now_ms: u64, result: &mut PassSaleResult) {
        for hold in self.holds.extract_if(.., |hold| hold.ends_ms <= now_ms) {
            let (tickets, pays) = (Tickets::from_u32(hold.buyer.quantity), hold.buyer.pays);
            for &pool in hold.pools {
                let counters = &mut self.holder.slices[usize::from(pool)].counters;
                *if pays { &mut counters.sold } else { &mut counters.released } += tickets;
            }
            self.may_serve |= !pays;
            if pays {
                result.tickets += tickets.get();
                result.legs += tickets.get() * hold.pools.len() as u64;
            }
        }
    }

    /// Returns the numbers of the buyers who got a hold.
    pub(super) fn allocate(&mut self, now_ms: u64) -> Vec<usize> {
        let mut served = Vec::new();
        if !std::mem::take(&mut self.may_serve) {
            return served;
        }
        let mut available = self.available();
        self.queue.retain(|&(number, buyer)| {
            let Some(pools) = buyer.wishes_within(&available).next() else { return true };
            for pool in pools.iter().copied().map(usize::from) {
                available[pool] -= u64::from(buyer.quantity);
                self.holder.slices[pool].counters.held_in += Tickets::from_u32(buyer.quantity);
            }
            self.holds.push(PassHold { buyer, pools, ends_ms: now_ms + buyer.hold_ms });
            served.push(number);
            false
        });
        served
    }

    /// After each answer of the arbiters, rejects the buyers whose wishes are sold out.
    pub(super) fn exchange(
        &mut self,
        index: usize,
        leader: &mut SteppedLeader,
        now_ms: u64,
        random: &mut SeededRandom,
    ) {
        if self.holder.exchange(index, leader, now_ms, random) {
            self.may_serve = true;
            let unsold = &self.holder.unsold;
            self.queue.retain(|(_, buyer)| buyer.wishes_within(unsold).next().is_some());
            self.measure_demand(now_ms);
            self.holder.report();
        }
    }

    fn measure_demand(&mut self, now_ms: u64) {
        self.passes.begin_report(now_ms, TicketsByTier::new(self.available()));
        for (_, buyer) in &self.queue {
            let (quantity, waited_ms) =
                (Tickets::from_u32(buyer.quantity), now_ms - buyer.joined_ms);
            let wishes = if waited_ms < LATER_WISHES_AFTER_MS { 1 } else { usize::MAX };
            for (rank, pools) in buyer.wishes_within(&self.holder.unsold).take(wishes).enumerate() {
                for &pool in self.passes.asked_pools(pools, quantity.get()) {
                    let demand = &mut self.holder.slices[usize::from(pool)].demand;
                    add_request(demand, quantity, rank == 0);
                    demand.waited_ms = demand.waited_ms.max(waited_ms);
                }
            }
        }
    }
}

/// Of later wishes only the smallest counts. A full head keeps the smallest quantity.
fn add_request(demand: &mut QueueDemand, quantity: Tickets, is_first_wish: bool) {
    let head = &mut demand.head_quantities;
    if !is_first_wish && head.iter().any(|other| *other <= quantity) {
        return;
    }
    demand.queued += quantity;
    match head.get_mut(HEAD_QUANTITIES_MAX - 1) {
        Some(last) => *last = quantity.min(*last),
        None => head.push(quantity),
    }
}
