//! Makes refunds give way to sales on a node that is short of time.
//!
//! A refund and its webhook take several transactions, while hundreds of sales share one. A backlog
//! of refunds at full speed would keep the node and its database busy long after an overload.

use crate::limits::SALES_ROUND_SLOW_AFTER;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::Duration;

/// Whether the last round of webhooks was slow.
#[derive(Default)]
pub(super) struct SalesSpeed {
    is_slow: AtomicBool,
}

impl SalesSpeed {
    /// Records a round that has applied this number of events.
    pub(super) fn note_round(&self, events: usize, elapsed: Duration) {
        self.is_slow.store(events > 0 && elapsed > SALES_ROUND_SLOW_AFTER, Relaxed);
    }

    /// Refunds, or events about them, to claim now. Never none, so that they cannot starve.
    pub(super) fn limit_refunds(&self, batch_max: i64) -> i64 {
        if self.is_slow.load(Relaxed) { 1 } else { batch_max }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn refunds_go_one_by_one_only_while_sales_are_slow() {
        let (speed, quick) = (SalesSpeed::default(), SALES_ROUND_SLOW_AFTER);
        let slow = quick * 2;
        assert_eq!(speed.limit_refunds(32), 32);
        for (events, elapsed, limit) in [(5, slow, 1), (5, quick, 32), (1, slow, 1), (0, slow, 32)]
        {
            speed.note_round(events, elapsed);
            assert_eq!(speed.limit_refunds(32), limit, "{events} events in {elapsed:?}");
        }
    }
}
