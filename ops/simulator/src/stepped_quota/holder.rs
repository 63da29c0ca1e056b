//! A region's slices, and its exchange with the arbiters.

use quota_protocol::{Tickets, message::QueueDemand, policy::returnable_tickets};

use super::{
    HEARTBEAT_MS,
    leader::{AnsweredSlice, ReportedSlice, SteppedLeader},
};
use crate::random::SeededRandom;

/// Longest way of a message. It takes at least one step.
const DELAY_MAX_MS: u64 = 100;

/// The state of a region's long poll.
enum LongPoll {
    Reporting(Vec<ReportedSlice>),
    Waiting,
    Answering(Vec<AnsweredSlice>),
}

pub(crate) struct SteppedHolder {
    /// The present counters, and the demand of the latest report.
    pub(crate) slices: Vec<ReportedSlice>,
    /// By pool: unsold tickets of all regions, by the latest answer.
    pub(crate) unsold: Vec<u64>,
    /// By pool: a moving average of the requested tickets.
    rates_per_min: Vec<u32>,
    poll: LongPoll,
    poll_changes_ms: u64,
}

impl SteppedHolder {
    pub(crate) fn new(tickets: &[u32]) -> Self {
        let mut slices = vec![ReportedSlice::default(); tickets.len()];
        for (slice, granted) in slices.iter_mut().zip(tickets) {
            slice.counters.granted = Tickets::from_u32(*granted);
        }
        Self {
            slices,
            unsold: vec![u64::MAX; tickets.len()],
            rates_per_min: vec![0; tickets.len()],
            poll: LongPoll::Waiting,
            poll_changes_ms: 0,
        }
    }

    pub(crate) fn note_join(&mut self, pool: usize, quantity: u32) {
        self.rates_per_min[pool] += quantity * 60 / 5;
    }

    /// One step of the long poll, which the leader answers early if tickets are to move. Returns
    /// whether an answer has arrived. The region then adds its demand, and calls [`Self::report`].
    pub(crate) fn exchange(
        &mut self,
        index: usize,
        leader: &mut SteppedLeader,
        now_ms: u64,
        random: &mut SeededRandom,
    ) -> bool {
        if now_ms.is_multiple_of(HEARTBEAT_MS) {
            self.rates_per_min.iter_mut().for_each(|rate| *rate = *rate * 4 / 5);
        }
        let is_due = now_ms >= self.poll_changes_ms;
        let arrival_ms = now_ms + random.between(1, DELAY_MAX_MS);
        (self.poll, self.poll_changes_ms) = match &mut self.poll {
            LongPoll::Waiting => {
                let answer = leader.answer(index);
                let has_moves = answer.iter().zip(&self.slices).any(|(new, own)| {
                    new.granted > own.counters.granted || new.return_up_to > own.counters.returned
                });
                if !is_due && !has_moves {
                    return false;
                }
                (LongPoll::Answering(answer), arrival_ms)
            }
            _ if !is_due => return false,
            LongPoll::Reporting(report) => {
                leader.receive(index, std::mem::take(report), now_ms);
                (LongPoll::Waiting, now_ms + HEARTBEAT_MS)
            }
            LongPoll::Answering(answer) => {
                let answer = std::mem::take(answer);
                self.apply(&answer);
                self.poll_changes_ms = arrival_ms;
                return true;
            }
        };
        false
    }

    pub(crate) fn report(&mut self) {
        self.poll = LongPoll::Reporting(self.slices.clone());
    }

    /// Moves tickets, and empties the demand.
    fn apply(&mut self, answer: &[AnsweredSlice]) {
        let news = answer.iter().zip(&self.rates_per_min);
        for (ReportedSlice { counters, demand }, (new, rate)) in self.slices.iter_mut().zip(news) {
            let spare = returnable_tickets(counters.available().get(), demand);
            let requested = new.return_up_to.saturating_sub(counters.returned);
            counters.returned += requested.min(Tickets::new(spare).unwrap_or_default());
            counters.granted = new.granted;
            let rate_per_min = Tickets::from_u32(*rate);
            *demand = QueueDemand { rate_per_min, ..QueueDemand::default() };
        }
        self.unsold = answer.iter().map(|slice| slice.unsold.get()).collect();
    }
}
