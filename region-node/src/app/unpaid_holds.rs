//! Notices a sale in which most holds end unpaid, as when a program keeps tickets from buyers.
//!
//! Reads only the counters that the catalog has in memory.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use crate::limits::{UNPAID_HOLDS_PERIOD, UNPAID_TICKETS_MIN};

/// The tickets of a concert's ended holds.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct EndedHolds {
    pub(super) unpaid: u64,
    pub(super) paid: u64,
}

/// The changes of a concert's counters in the latest period.
pub(super) struct HoldHistory {
    /// The counters before that period.
    before: EndedHolds,
    changes: VecDeque<(Instant, EndedHolds)>,
}

impl HoldHistory {
    /// The history of a sale that has been open for so long. Its earlier holds count only if all
    /// of them are in the period.
    pub(super) fn begin(open_for: Duration, total: EndedHolds) -> Self {
        let before = if open_for > UNPAID_HOLDS_PERIOD { total } else { EndedHolds::default() };
        Self { before, changes: VecDeque::new() }
    }

    /// Notes the counters. Returns the period's figures in words if most of its holds were unpaid.
    pub(super) fn judge(&mut self, now: Instant, total: EndedHolds) -> Option<String> {
        if total != self.changes.back().map_or(self.before, |(_, last)| *last) {
            self.changes.push_back((now, total));
        }
        while let Some(&(at, oldest)) = self.changes.front()
            && now - at > UNPAID_HOLDS_PERIOD
        {
            self.before = oldest;
            self.changes.pop_front();
        }

        let unpaid = total.unpaid.saturating_sub(self.before.unpaid);
        let paid = total.paid.saturating_sub(self.before.paid);
        (unpaid >= UNPAID_TICKETS_MIN && unpaid > paid)
            .then(|| format!("holds of {unpaid} tickets ended unpaid lately, and {paid} were paid"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_many_unpaid_holds_of_the_last_half_hour_count() {
        let (total, start) = (EndedHolds { unpaid: 500, paid: 0 }, Instant::now());
        let at_once =
            |open_s| HoldHistory::begin(Duration::from_secs(open_s), total).judge(start, total);
        assert_eq!([60, 86_400].map(|open_s| at_once(open_s).is_some()), [true, false]);

        let mut history = HoldHistory::begin(Duration::ZERO, total);
        for (minute, unpaid, paid, is_found) in [
            (0, 39, 0, false),
            (1, 300, 5_000, false),
            (40, 500, 5_020, true),
            (69, 500, 5_020, true),
            (71, 500, 5_020, false),
        ] {
            let now = start + Duration::from_mins(minute);
            let found = history.judge(now, EndedHolds { unpaid, paid });
            assert_eq!(found.is_some(), is_found, "minute {minute}");
        }
    }
}
