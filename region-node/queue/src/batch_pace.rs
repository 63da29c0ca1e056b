//! Decides whether a batch waits for more joins, and until when.
//!
//! A write to disk costs Redis as much processor time as dozens of joins, so a crowd's joins are
//! sent once per *window*. Windows begin at multiples of their length on the wall clock: the
//! batches of all nodes then reach a server together, and can share a write to disk.
//!
//! Clients that send their next join after the answer only lose by waiting. A single one never has
//! overlapping joins. Several are recognised by a window whose second half brings no join.

use crate::limits::GATHER_PAUSE_MAX;
use std::time::{Duration, Instant};

/// The pace of one committer.
#[derive(Debug)]
pub(crate) struct BatchPace {
    window: Duration,
    /// No batch waits before this time.
    paused_until: Instant,
    /// The pause after the next useless wait. The first may be chance, and causes none.
    next_pause: Duration,
}

impl BatchPace {
    pub(crate) fn new(window: Duration, now: Instant) -> Self {
        Self { window, paused_until: now, next_pause: Duration::ZERO }
    }

    /// Until when the next batch waits. The last one left at `sent`, `wall_clock` after 1970.
    /// `overlapping`: joins that were in that batch or arrived before its answer.
    pub(crate) fn deadline(
        &self,
        sent: Instant,
        wall_clock: Duration,
        overlapping: usize,
    ) -> Option<Instant> {
        let elapsed_us = wall_clock.as_micros().checked_rem(self.window.as_micros())?;
        let rest = self.window - Duration::from_micros(elapsed_us as u64);
        (overlapping > 1 && sent >= self.paused_until).then_some(sent + rest)
    }

    /// Notes how many joins arrived in the second half of a window.
    pub(crate) fn note_late_joins(&mut self, joins: usize, now: Instant) {
        if joins > 0 {
            self.next_pause = Duration::ZERO;
        } else {
            self.paused_until = now + self.next_pause;
            self.next_pause = (self.next_pause * 4).max(self.window).min(GATHER_PAUSE_MAX);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ms(milliseconds: u64) -> Duration {
        Duration::from_millis(milliseconds)
    }

    #[test]
    fn only_overlapping_joins_wait_and_only_until_the_window_ends() {
        let now = Instant::now();
        for (window_ms, clock_ms, overlapping, wait_ms) in [
            (20, 1_000, 2, Some(20)),
            (20, 1_013, 50, Some(7)),
            (20, 1_013, 1, None),
            (0, 1_013, 50, None),
        ] {
            let pace = BatchPace::new(ms(window_ms), now);
            let expected = wait_ms.map(|wait_ms| now + ms(wait_ms));
            assert_eq!(pace.deadline(now, ms(clock_ms), overlapping), expected);
        }
    }

    #[test]
    fn useless_waits_become_rare_until_one_is_useful() {
        let mut now = Instant::now();
        let mut pace = BatchPace::new(ms(20), now);
        let pauses_ms = [0, 0, 0, 0, 0, 0, 3, 0, 0].map(|late_joins| {
            pace.note_late_joins(late_joins, now);
            let waits = |after_ms: &u64| pace.deadline(now + ms(*after_ms), ms(0), 8).is_some();
            let pause_ms = (0..2_000).find(waits).unwrap();
            now += ms(pause_ms);
            pause_ms
        });
        assert_eq!(pauses_ms, [0, 20, 80, 320, 1_000, 1_000, 0, 0, 20]);
    }
}
