//! Information for buyers in the queue: their chance, the expected wait, and when to poll again.
//! Also counts their polls, because polling far too often ends a reservation.

use crate::limits;
use std::collections::VecDeque;

/// How likely a waiting buyer gets tickets.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum ChanceLevel {
    /// There are too few tickets, even if twice as many holds end unpaid as usual.
    Slight,
    /// There are enough tickets if twice as many holds end unpaid as usual, and if all tickets of
    /// other regions come here.
    Unlikely,
    /// There are enough tickets, even if only half as many holds end unpaid as usual.
    Likely,
}

/// One tier from the point of view of a waiting buyer, in tickets.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TierOutlook {
    /// Wanted by the entries before the buyer.
    pub wanted_before: u64,
    /// Available in this region.
    pub available: u64,
    /// On unpaid holds in this region.
    pub held: u64,
    /// Unsold outside this region: in other regions and in the pool.
    pub unsold_elsewhere: u64,
    /// Share of holds that are usually paid, per thousand. More than 1,000 counts as 1,000.
    pub paid_permille: u16,
}

impl TierOutlook {
    /// The chance of a buyer who accepts `min_quantity` tickets. Never better further back.
    fn chance(&self, min_quantity: u16) -> ChanceLevel {
        // In thousandths of a ticket. Products of two 64-bit counts need 128 bits.
        let thousandths = |tickets: u64| u128::from(tickets) * 1_000;
        let wanted = thousandths(self.wanted_before) + thousandths(min_quantity.into());
        let available = thousandths(self.available);
        let unpaid_permille = 1_000 - self.paid_permille.min(1_000);
        let usually_returned = u128::from(self.held) * u128::from(unpaid_permille);
        if 2 * wanted <= 2 * available + usually_returned {
            ChanceLevel::Likely
        } else if wanted <= available + thousandths(self.unsold_elsewhere) + 2 * usually_returned {
            ChanceLevel::Unlikely
        } else {
            ChanceLevel::Slight
        }
    }
}

/// The best chance that any of the wanted tiers offers.
pub fn best_chance(min_quantity: u16, tiers: impl IntoIterator<Item = TierOutlook>) -> ChanceLevel {
    let chances = tiers.into_iter().map(|tier| tier.chance(min_quantity));
    chances.max().unwrap_or(ChanceLevel::Slight)
}

/// Pause until a buyer's next poll, in milliseconds.
///
/// Grows from 5 s at the head of the queue to 30 s far back, which is also the pause for an unknown
/// position. Never more than a third of `hold_ms`, so that no hold ends between two polls.
pub fn poll_after_ms(position: Option<u64>, hold_ms: u64) -> u64 {
    let distance = position.unwrap_or(u64::MAX).min(limits::POLL_FAR_POSITION);
    let longest = (hold_ms / 3).clamp(limits::POLL_PAUSE_MIN_MS, limits::POLL_PAUSE_MAX_MS);
    let range = longest - limits::POLL_PAUSE_MIN_MS;
    limits::POLL_PAUSE_MIN_MS + range * distance / limits::POLL_FAR_POSITION
}

/// Estimated wait in milliseconds for a buyer behind `position` others.
///
/// `None` if nothing is being decided at the moment, or if the wait would exceed a day.
pub fn estimated_wait_ms(position: u64, decided_per_s: f64) -> Option<u64> {
    if decided_per_s.is_nan() || decided_per_s <= 0.0 {
        return None;
    }
    let wait_ms = (position as f64 * 1_000.0 / decided_per_s).ceil();
    (wait_ms <= limits::ESTIMATED_WAIT_MAX_MS as f64).then_some(wait_ms as u64)
}

/// Moving average of the decisions per second, computed from a counter that only grows.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct DecisionRate {
    last: Option<CounterReading>,
    per_s: Option<f64>,
}

#[derive(Debug, Clone, Copy, PartialEq)]
struct CounterReading {
    at_ms: u64,
    decided: u64,
}

impl DecisionRate {
    /// Adds a reading of the counter. Ignores one that is not later than the last.
    pub fn observe(&mut self, at_ms: u64, decided: u64) {
        let Some(last) = self.last else {
            self.last = Some(CounterReading { at_ms, decided });
            return;
        };
        if at_ms <= last.at_ms {
            return;
        }
        self.last = Some(CounterReading { at_ms, decided });
        let elapsed_ms = (at_ms - last.at_ms) as f64;
        let current = decided.saturating_sub(last.decided) as f64 * 1_000.0 / elapsed_ms;
        let weight_of_past = 0.5_f64.powf(elapsed_ms / limits::DECISION_RATE_HALF_LIFE_MS as f64);
        let average = |past: f64| past * weight_of_past + current * (1.0 - weight_of_past);
        self.per_s = Some(self.per_s.map_or(current, average));
    }

    /// Decisions per second; 0 before the second reading.
    pub fn per_s(&self) -> f64 {
        self.per_s.unwrap_or(0.0)
    }
}

/// The recent polls of one reservation by its owner: times in milliseconds, ascending.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct PollHistory(VecDeque<u64>);

impl PollHistory {
    /// Records a poll. Returns whether it exceeds the limit: 20 polls within 10 s.
    ///
    /// Starts anew if the clock was set back.
    pub fn record(&mut self, now_ms: u64) -> bool {
        if self.last_ms().is_some_and(|last| last > now_ms) {
            self.0.clear();
        }
        while self.0.front().is_some_and(|&first| now_ms - first >= limits::POLL_WINDOW_MS) {
            self.0.pop_front();
        }
        self.0.push_back(now_ms);
        let over_limit = self.0.len() > limits::POLLS_MAX as usize;
        if over_limit {
            self.0.pop_front();
        }
        over_limit
    }

    /// Time of the last poll.
    pub fn last_ms(&self) -> Option<u64> {
        self.0.back().copied()
    }
}
