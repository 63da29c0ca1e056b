//! The times of the tiers `A` and `B`: two days of a festival, or two legs of a train. Pure.
//!
//! Invariant: each time has passed when it is set, or lies hours ahead. So only a step begins or
//! ends a day, and never the clock. `B` begins only after `A` is over, and never ends.

use region_api::Timestamp;

const HOUR_MS: u64 = 3_600_000;
/// With the wait for `B`, less than the day for which a waiting list holds tickets.
const WINDOW_MS: u64 = 5 * HOUR_MS;
const WAIT_PER_DAY_MS: u64 = 6 * HOUR_MS;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Timing {
    Ahead,
    Open,
    /// The window has ended, or the train has left the leg's first stop.
    Over,
}

use Timing::{Ahead, Open, Over};

/// The timings of both days that a walk can have, in the order of time.
pub(crate) const FESTIVAL_STAGES: [[Timing; 2]; 4] =
    [[Ahead, Ahead], [Open, Ahead], [Over, Ahead], [Over, Open]];
pub(crate) const TRAIN_STAGES: [[Timing; 2]; 2] = [[Ahead, Ahead], [Over, Ahead]];

#[derive(Debug, Clone)]
pub(crate) struct Day {
    pub(crate) timing: Timing,
    /// The start of the window, or the departure.
    pub(crate) from: Timestamp,
    pub(crate) until: Timestamp,
    pub(crate) is_cancelled: bool,
    /// Whether its start has ever changed, or its end was brought forward.
    pub(crate) has_moved: bool,
}

impl Day {
    pub(crate) fn new(index: usize, timing: Timing, now: Timestamp) -> Self {
        let from = match timing {
            Ahead => now.plus_ms((index as u64 + 1) * WAIT_PER_DAY_MS),
            Open => now,
            Over => Timestamp::from_ms(now.ms() - 1),
        };
        let until = if timing == Over { now } else { from.plus_ms(WINDOW_MS) };
        Self { timing, from, until, is_cancelled: false, has_moved: false }
    }

    /// The same start with another end, which has passed or lies hours ahead.
    pub(crate) fn set_end(&mut self, timing: Timing, now: Timestamp) {
        self.timing = timing;
        self.has_moved |= timing == Over;
        self.until = if timing == Over { now } else { now.plus_ms(WINDOW_MS) };
    }

    pub(crate) fn is_on_sale(&self) -> bool {
        self.timing != Over && !self.is_cancelled
    }
}

pub(crate) fn now() -> Timestamp {
    Timestamp::from_datetime(time::OffsetDateTime::now_utc())
}
