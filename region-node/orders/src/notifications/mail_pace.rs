//! Spaces the mails of a node, and pauses them while the server throttles or is unavailable.

use std::time::{Duration, Instant};

/// The times at which a node may send.
pub(super) struct MailPace {
    interval: Duration,
    next_turn: Instant,
    paused_until: Instant,
}

impl MailPace {
    /// Without a rate, only throttling answers delay mails.
    pub(super) fn new(mails_per_s: Option<f64>, now: Instant) -> Self {
        let interval = Duration::from_secs_f64(mails_per_s.map_or(0.0, f64::recip));
        Self { interval, next_turn: now, paused_until: now }
    }

    /// Reserves the next turn, and returns the time until then.
    pub(super) fn take_turn(&mut self, now: Instant) -> Duration {
        let turn = self.next_turn.max(self.paused_until).max(now);
        self.next_turn = turn + self.interval;
        turn - now
    }

    pub(super) fn pause(&mut self, now: Instant, length: Duration) {
        self.paused_until = now + length;
    }

    pub(super) fn remaining_pause(&self, now: Instant) -> Duration {
        self.paused_until.saturating_duration_since(now)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mails_keep_their_distance_after_idle_time_and_after_a_pause() {
        for (rate, expected_ms) in [(Some(4.0), [0, 250]), (None, [0, 0])] {
            let start = Instant::now();
            let (mut pace, now) = (MailPace::new(rate, start), start + Duration::from_mins(1));
            assert_eq!([now; 2].map(|now| pace.take_turn(now).as_millis()), expected_ms);

            pace.pause(now, Duration::from_secs(1));
            assert_eq!([now; 2].map(|now| pace.take_turn(now).as_millis() - 1_000), expected_ms);
        }
    }
}
