//! Plans when waiting buyers leave, and what they do until then.
//!
//! Pure: the same seed gives the same plan. The shares are assumptions, not measurements.

use rand::rngs::SmallRng;
use rand::{RngExt, SeedableRng};
use std::ops::Range;
use std::time::Duration;

/// The queue's page asks for an address, but does not need one.
const ADDRESS_SHARE: f64 = 0.5;
/// Pages read the progress document, and apps need not. A crowd has both kinds.
const PROGRESS_SHARE: f64 = 0.5;
/// Enough for every run to have buyers who claim a kept place, and too few to end the sale.
const COMEBACK_SHARE: f64 = 0.1;
/// Length of an absence ÷ the mean patience. With a mean of 15 minutes that is 5 to 15 minutes,
/// which is long enough for the shop to notice.
const ABSENCE: Range<f64> = (1.0 / 3.0)..1.0;

/// How the buyers of a crowd wait.
#[derive(Debug, Clone, Copy)]
pub(crate) struct CrowdPatience {
    /// Mean of the exponentially distributed time that a buyer stays.
    pub(crate) mean: Duration,
    /// Leavers cancel their places, instead of falling silent.
    pub(crate) says_goodbye: bool,
    /// False if mails to invented addresses could reach a real mail server.
    pub(crate) allows_addresses: bool,
    /// Shortens the pauses that the server asks for.
    pub(crate) pause_max: Duration,
}

/// How one buyer waits.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct PlannedWait {
    /// Time from the join until the buyer leaves.
    pub(crate) stay: Duration,
    pub(crate) comeback: Option<PlannedComeback>,
    pub(crate) gives_address: bool,
    pub(crate) reads_progress: bool,
}

/// The second visit of a buyer who fell silent.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct PlannedComeback {
    pub(crate) absence: Duration,
    /// Time from the return until the buyer leaves for good.
    pub(crate) stay: Duration,
}

impl CrowdPatience {
    /// `seed` is the buyer's. Its complement keeps these choices apart from the buyer's others.
    pub(crate) fn plan(&self, seed: u64) -> PlannedWait {
        let mut rng = SmallRng::seed_from_u64(!seed);
        let mut draw_stay = || self.mean.mul_f64((1.0 - rng.random::<f64>()).recip().ln());
        let (stay, second_stay) = (draw_stay(), draw_stay());
        let absence = self.mean.mul_f64(rng.random_range(ABSENCE));
        let comes_back = rng.random_bool(COMEBACK_SHARE) && !self.says_goodbye;
        PlannedWait {
            stay,
            comeback: comes_back.then_some(PlannedComeback { absence, stay: second_stay }),
            gives_address: rng.random_bool(ADDRESS_SHARE) && self.allows_addresses,
            reads_progress: rng.random_bool(PROGRESS_SHARE),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MINUTE: Duration = Duration::from_mins(1);
    const SILENT: CrowdPatience = CrowdPatience {
        mean: Duration::from_mins(15),
        says_goodbye: false,
        allows_addresses: true,
        pause_max: Duration::MAX,
    };

    #[test]
    fn stays_are_exponential_and_a_tenth_comes_back_after_5_to_15_minutes() {
        let waits = Vec::from_iter((0..10_000).map(|seed| SILENT.plan(seed)));
        let assert_percent = |expected: usize, is_counted: fn(&PlannedWait) -> bool| {
            let count = waits.iter().filter(|wait| is_counted(wait)).count();
            assert!(count.abs_diff(expected * 100) <= 250, "{count} instead of {expected} %");
        };
        assert_percent(37, |wait| wait.stay > 15 * MINUTE);
        assert_percent(5, |wait| wait.stay > 45 * MINUTE);
        assert_percent(10, |wait| wait.comeback.is_some());
        assert_percent(50, |wait| wait.gives_address);
        assert_percent(50, |wait| wait.reads_progress);
        let mut comebacks = waits.iter().filter_map(|wait| wait.comeback);
        assert!(comebacks.all(|it| (5 * MINUTE..=15 * MINUTE).contains(&it.absence)));
    }

    #[test]
    fn buyers_who_say_goodbye_leave_at_the_same_times_and_for_good() {
        let polite = CrowdPatience { says_goodbye: true, ..SILENT };
        for seed in 0..200 {
            assert_eq!(polite.plan(seed), PlannedWait { comeback: None, ..SILENT.plan(seed) });
        }
    }
}
