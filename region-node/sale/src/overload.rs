//! How overloaded a node is, and how much longer buyers then pause between polls.
//!
//! Overload never extends a pause beyond 60 s or a third of the hold time. For a buyer with a hold
//! it at most doubles, and only from the start of a payment to the bank's first answer: while
//! webhooks are late, these buyers send most polls. The page that confirms a payment then asks
//! every 5 s instead of 1.5 s. Pages at the head of the queue keep their pace.

use crate::{limits, waiting};

/// Degree of overload. The number is the value of the operators' gauge.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OverloadLevel {
    /// Requests wait briefly or not at all.
    Normal = 0,
    /// A request has recently waited for [`limits::OVERLOAD_HIGH_WAIT_MS`].
    High = 1,
    /// A request has recently waited for [`limits::OVERLOAD_SEVERE_WAIT_MS`].
    Severe = 2,
}

impl OverloadLevel {
    /// Factor for the pauses of queued buyers.
    pub fn pause_factor(self) -> u32 {
        match self {
            Self::Normal => 1,
            Self::High => 2,
            Self::Severe => 4,
        }
    }

    /// [`waiting::poll_after_ms`] at this level. Overload never extends the pause beyond a third of
    /// `hold_ms`, so that no hold ends between two polls.
    pub fn poll_after_ms(self, position: Option<u64>, hold_ms: u64) -> u64 {
        let normal_ms = waiting::poll_after_ms(position, hold_ms);
        let longest_ms = (hold_ms / 3).min(limits::OVERLOAD_POLL_PAUSE_MAX_MS).max(normal_ms);
        (normal_ms * u64::from(self.pause_factor())).min(longest_ms)
    }

    /// The pause of a buyer with a hold. Overload doubles it for one who is paying, in favour of
    /// buyers who do not know of their holds yet.
    pub fn hold_poll_after_ms(self, is_paying: bool, hold_ms: u64) -> u64 {
        let level = if is_paying && self != Self::Normal { Self::High } else { Self::Normal };
        level.poll_after_ms(Some(0), hold_ms)
    }
}

/// Derives the level from the waits of requests. It rises at once, and falls by one step in each
/// [`limits::OVERLOAD_STEP_MS`].
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct OverloadHistory {
    normal_at_ms: u64,
}

impl OverloadHistory {
    /// Records how long a request has waited for its turn. `now_ms` is from a monotonic clock.
    pub fn record(&mut self, now_ms: u64, waited_ms: u64) {
        let steps = u64::from(waited_ms >= limits::OVERLOAD_HIGH_WAIT_MS)
            + u64::from(waited_ms >= limits::OVERLOAD_SEVERE_WAIT_MS);
        self.normal_at_ms = self.normal_at_ms.max(now_ms + steps * limits::OVERLOAD_STEP_MS);
    }

    /// The level at `now_ms`, which is not before the last record.
    pub fn level(&self, now_ms: u64) -> OverloadLevel {
        match self.normal_at_ms.saturating_sub(now_ms).div_ceil(limits::OVERLOAD_STEP_MS) {
            0 => OverloadLevel::Normal,
            1 => OverloadLevel::High,
            _ => OverloadLevel::Severe,
        }
    }
}
