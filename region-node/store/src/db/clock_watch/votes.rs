//! Decides from readings whether other machines contradict a clock.
//!
//! Each reading is tied to this node's monotonic clock, which nobody sets. So it stays usable, and
//! shows a jump at once, also while its machine is away.

use crate::limits::MONOTONIC_DRIFT_DIVISOR;
use std::cmp::Reverse;
use std::time::{Duration, Instant};

/// The time that a clock showed at one moment.
#[derive(Debug, Clone, Copy)]
pub struct ClockReading {
    at: Instant,
    time_ms: u64,
    pub(super) error_ms: u64,
}

impl ClockReading {
    /// An answer that has just arrived. Its clock was read at some moment since `asked`.
    pub fn answered(asked: Instant, time_ms: u64) -> Self {
        let error = asked.elapsed() / 2;
        Self { at: asked + error, time_ms, error_ms: error.as_millis() as u64 + 1 }
    }

    /// The same for HTTP's `Date`, which drops the milliseconds.
    pub fn of_date(asked: Instant, since_1970: Duration) -> Self {
        let reading = Self::answered(asked, since_1970.as_millis() as u64 + 500);
        Self { error_ms: reading.error_ms + 500, ..reading }
    }

    /// How far this clock is ahead of the other, and the part of that which no error explains.
    fn compare(self, other: Self) -> ClockOffset {
        let ms_since = |a: Instant, b: Instant| a.saturating_duration_since(b).as_millis() as i64;
        let passed_ms = ms_since(self.at, other.at) - ms_since(other.at, self.at);
        let ahead_ms = self.time_ms as i64 - other.time_ms as i64 - passed_ms;
        let drift_ms = passed_ms.unsigned_abs() / MONOTONIC_DRIFT_DIVISOR;
        let error_ms = self.error_ms + other.error_ms + drift_ms;
        ClockOffset { ahead_ms, certain_ms: ahead_ms.unsigned_abs().saturating_sub(error_ms) }
    }
}

struct ClockOffset {
    ahead_ms: i64,
    certain_ms: u64,
}

/// The readings of one outside clock. Nobody promises that a `Date` header is right, so a reading
/// that contradicts the counted one counts only when the next one agrees with it.
#[derive(Debug, Default)]
pub(super) struct ReadingHistory {
    counted: Option<ClockReading>,
    doubted: Option<ClockReading>,
}

impl ReadingHistory {
    pub(super) fn counted(&self) -> Option<ClockReading> {
        self.counted
    }

    /// Returns whether the reading counts.
    pub(super) fn add(&mut self, reading: ClockReading, tolerance_ms: u64) -> bool {
        let agrees = |former| reading.compare(former).certain_ms <= tolerance_ms;
        let counts = self.counted.is_none_or(agrees) || self.doubted.is_some_and(agrees);
        self.doubted = (!counts).then_some(reading);
        if counts {
            self.counted = Some(reading);
        }
        counts
    }
}

/// A machine whose clock is compared with those of the region.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OutsideClock {
    /// The payment provider.
    Provider,
    /// An arbiter on another machine.
    Arbiter,
    /// An arbiter on the node's machine, which probably has the database's clock.
    LocalArbiter,
}

impl OutsideClock {
    /// The provider outvotes one arbiter and all local ones, but not two on other machines.
    fn votes(self) -> u32 {
        match self {
            Self::Provider => 15,
            Self::Arbiter => 10,
            Self::LocalArbiter => 1,
        }
    }
}

/// The difference between a clock and an outside one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct ClockDistance {
    pub(super) from: OutsideClock,
    pub(super) ahead_ms: i64,
    /// The part of it that no error of the readings explains.
    pub(super) certain_ms: u64,
}

/// The distance within which half of the votes lie. `None` without readings.
pub(super) fn median_distance(
    own: ClockReading,
    others: impl Iterator<Item = (OutsideClock, ClockReading)>,
) -> Option<ClockDistance> {
    let distance = |(from, other): (OutsideClock, ClockReading)| {
        let ClockOffset { ahead_ms, certain_ms } = own.compare(other);
        ClockDistance { from, ahead_ms, certain_ms }
    };
    let mut distances: Vec<ClockDistance> = others.map(distance).collect();
    distances.sort_by_key(|it| (it.certain_ms, Reverse(it.from.votes())));

    let (all, mut votes) = (distances.iter().map(|it| it.from.votes()).sum::<u32>(), 0);
    distances.into_iter().find(|it| {
        votes += it.from.votes();
        votes * 2 >= all
    })
}

#[cfg(test)]
mod tests {
    use super::OutsideClock::{Arbiter, LocalArbiter, Provider};
    use super::*;

    const NOW_MS: u64 = 1_800_000_000_000;

    #[test]
    fn a_clock_is_contradicted_only_by_most_votes() {
        let at = Instant::now();
        let reading = |time_ms| ClockReading { at, time_ms, error_ms: 0 };
        let three = [Arbiter; 3];
        let cases: [(&str, &[OutsideClock], &[OutsideClock], bool); 8] = [
            ("nobody answers", &[], &[], false),
            ("a single machine", &[LocalArbiter; 5], &[Provider], true),
            ("the only arbiter has the same machine", &[Arbiter], &[Provider], true),
            ("the only arbiter is wrong", &[Provider], &[Arbiter], false),
            ("the leader is wrong", &three[1..], &[Arbiter], false),
            ("the leader has the same machine", &[Arbiter], &three[1..], true),
            ("the provider is wrong", &three, &[Provider], false),
            ("one of two arbiters is wrong", &[Arbiter], &[Arbiter], false),
        ];
        for (case, agreeing, differing, is_contradicted) in cases {
            let differing = differing.iter().map(|clock| (*clock, reading(NOW_MS - 280_000)));
            let others = differing.chain(agreeing.iter().map(|clock| (*clock, reading(NOW_MS))));
            let ahead_ms = median_distance(reading(NOW_MS), others).map_or(0, |it| it.ahead_ms);
            assert_eq!(ahead_ms, if is_contradicted { 280_000 } else { 0 }, "{case}");
        }
    }

    #[test]
    fn a_reading_that_contradicts_its_predecessor_counts_only_when_the_next_agrees() {
        let (at, mut readings) = (Instant::now(), ReadingHistory::default());
        let counted_s = [0, 60, 1, 60, 120, 121, 1, 0].map(|ahead_s| {
            readings
                .add(ClockReading { at, time_ms: NOW_MS + ahead_s * 1_000, error_ms: 0 }, 2_000);
            (readings.counted().unwrap().time_ms - NOW_MS) / 1_000
        });
        assert_eq!(counted_s, [0, 0, 1, 1, 1, 121, 121, 0]);
    }

    #[test]
    fn an_old_reading_shows_a_jump_but_no_drift() {
        let (start, day) = (Instant::now(), Duration::from_hours(24));
        let old = ClockReading { at: start, time_ms: NOW_MS, error_ms: 500 };
        for (ahead_ms, certain_ms) in [(0, 0), (9_000, 0), (-60_000, 50_850), (60_000, 50_850)] {
            let time_ms = (NOW_MS + 86_400_000).saturating_add_signed(ahead_ms);
            let own = ClockReading { at: start + day, time_ms, error_ms: 10 };
            let expected = ClockDistance { from: Provider, ahead_ms, certain_ms };
            assert_eq!(median_distance(own, [(Provider, old)].into_iter()), Some(expected));
        }
    }
}
