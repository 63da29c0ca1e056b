//! A region whose buyers leave: its queue and its holds.

use std::collections::{BTreeSet, VecDeque};

use quota_protocol::{SliceCounters, Tickets, limits::HEAD_QUANTITIES_MAX};
use sale::waiting::TierOutlook;

use super::{
    QueueRules,
    buyer::{LeavingBuyer, PlannedHold},
};
use crate::{
    random::SeededRandom,
    stepped_quota::{SteppedHolder, SteppedLeader},
};

const ONE_TICKET: Tickets = Tickets::from_u32(1);
/// The provider opens 25 payments a second, for all regions together.
const OPENING_GAP_MS: u64 = 40;
/// As in a node: the share of paid holds by which chances are estimated.
const PAID_PER_MILLE: u16 = 800;

/// Buyers are named by their index, which is their place in the queue.
pub(super) struct CrowdRegion {
    rules: QueueRules,
    holder: SteppedHolder,
    buyers: Vec<LeavingBuyer>,
    joined: usize,
    /// The waiting buyers who count as there, ascending.
    there: VecDeque<usize>,
    away: BTreeSet<usize>,
    /// Times and buyers, descending.
    comebacks: Vec<(u64, usize)>,
    holds: Vec<(usize, PlannedHold)>,
}

impl CrowdRegion {
    pub(super) fn new(rules: QueueRules, buyers: Vec<LeavingBuyer>, slice: &[u32]) -> Self {
        let comebacks = buyers.iter().enumerate().filter(|(_, it)| !it.comeback_ms.is_empty());
        let mut comebacks = Vec::from_iter(comebacks.map(|(at, it)| (it.comeback_ms.start, at)));
        comebacks.sort_unstable_by(|left, right| right.cmp(left));
        Self {
            rules,
            holder: SteppedHolder::new(slice),
            buyers,
            joined: 0,
            there: VecDeque::new(),
            away: BTreeSet::new(),
            comebacks,
            holds: Vec::new(),
        }
    }

    fn counters(&mut self) -> &mut SliceCounters {
        &mut self.holder.slices[0].counters
    }

    pub(super) fn has_waiting_buyers(&self) -> bool {
        !self.there.is_empty()
    }

    pub(super) fn held(&self) -> usize {
        self.holds.len()
    }

    pub(super) fn admit_joins(&mut self, now_ms: u64) {
        while self.buyers.get(self.joined).is_some_and(|buyer| buyer.joined_ms <= now_ms) {
            self.there.push_back(self.joined);
            self.holder.note_join(0, 1);
            self.joined += 1;
        }
    }

    /// Unseen holds give way only if a buyer of any region awaits their tickets.
    pub(super) fn end_holds(&mut self, now_ms: u64, is_awaited: bool, sold_ms: &mut Vec<u64>) {
        let releases_unseen = is_awaited && self.rules == QueueRules::Presence;
        let counters = &mut self.holder.slices[0].counters;
        self.holds.retain(|(buyer, hold)| {
            let has_ended = hold.ends_ms <= now_ms;
            if has_ended && hold.is_paid {
                counters.sold += ONE_TICKET;
                sold_ms.push(now_ms);
            } else if has_ended {
                counters.released += ONE_TICKET;
            } else if releases_unseen && hold.unseen_ms.contains(&now_ms) {
                counters.released += ONE_TICKET;
                self.away.insert(*buyer);
            } else {
                return true;
            }
            false
        });
    }

    /// Returns the number of buyers whom it has taken for leavers, although they are present.
    pub(super) fn find_leavers(&mut self, now_ms: u64) -> usize {
        match self.rules {
            QueueRules::WholeHolds => {}
            QueueRules::Goodbyes => self.there.retain(|&at| now_ms < self.buyers[at].leaves_ms),
            QueueRules::Presence => return self.mark_silent_buyers(now_ms),
        }
        0
    }

    /// Takes the polls that are due, and then marks those whose time has passed.
    fn mark_silent_buyers(&mut self, now_ms: u64) -> usize {
        while let Some((_, buyer)) = self.comebacks.pop_if(|(at_ms, _)| *at_ms <= now_ms) {
            if self.away.remove(&buyer) {
                self.there.insert(self.there.partition_point(|&other| other < buyer), buyer);
            }
        }

        let (available, held) = (self.counters().available().get(), self.holds.len() as u64);
        let mut outlook = TierOutlook {
            wanted_before: 0,
            available,
            held,
            unsold_elsewhere: self.holder.unsold[0].saturating_sub(available + held),
            paid_permille: PAID_PER_MILLE,
        };
        let mut passed = 0;
        self.there.retain(|&at| {
            let buyer = &mut self.buyers[at];
            buyer.poll(now_ms, &outlook);
            let is_there = now_ms <= buyer.there_until_ms;
            if is_there {
                outlook.wanted_before += 1;
            } else {
                passed += usize::from(buyer.is_present(now_ms));
                self.away.insert(at);
            }
            is_there
        });
        passed
    }

    /// Lets the earliest away buyers have the free tickets, while nobody else waits.
    pub(super) fn readmit_away_buyers(&mut self) {
        for _ in 0..self.counters().available().get() {
            let Some(buyer) = self.away.pop_first() else { return };
            self.there.insert(self.there.partition_point(|&other| other < buyer), buyer);
        }
    }

    /// `opening_ms` is the latest time that any region has given to a payment.
    pub(super) fn allocate(&mut self, now_ms: u64, opening_ms: &mut u64) {
        while !self.counters().available().is_zero()
            && let Some(at) = self.there.pop_front()
        {
            if self.rules == QueueRules::Goodbyes && self.buyers[at].leaves_ms <= now_ms {
                continue;
            }
            *opening_ms = now_ms.max(*opening_ms + OPENING_GAP_MS);
            self.counters().held_in += ONE_TICKET;
            self.holds.push((at, self.buyers[at].plan_hold(now_ms, *opening_ms)));
        }
    }

    /// Reports only the buyers who count as there.
    pub(super) fn exchange(
        &mut self,
        index: usize,
        leader: &mut SteppedLeader,
        now_ms: u64,
        random: &mut SeededRandom,
    ) {
        if self.holder.exchange(index, leader, now_ms, random) {
            let demand = &mut self.holder.slices[0].demand;
            demand.queued = Tickets::from_u32(self.there.len() as u32);
            demand.head_quantities = vec![ONE_TICKET; self.there.len().min(HEAD_QUANTITIES_MAX)];
            demand.waited_ms =
                self.there.front().map_or(0, |&at| now_ms - self.buyers[at].joined_ms);
            self.holder.report();
        }
    }
}
