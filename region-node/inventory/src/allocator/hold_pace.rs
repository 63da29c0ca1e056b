//! On an overloaded node, lets the allocator make holds no faster than buyers learn of them. A hold
//! runs out while its buyer's poll waits, and a place in the queue does not.
//!
//! Each concert has a balance of holds. A hold takes one, and the first answer that shows it gives
//! one back. Time adds a few, for buyers who have left or ask other nodes. After the overload each
//! answer gives two, because the whole queue at once would overload the node again.
//!
//! Time adds a concert's share of 25 holds a second. It starts with that share for a third of its
//! hold time: up to 5,000 holds of ten minutes. Draws and gates are exempt.

use crate::limits::{
    HOLD_PACE_LIFE, OVERLOAD_NOTED_FOR, PACED_HOLDS_PER_S_MIN, PACED_HOLDS_SAVED_MAX,
    REPORTED_HOLDS_KEPT_MAX,
};
use foldhash::{HashMap, HashSet};
use parking_lot::Mutex;
use region_api::Entry;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

/// The balances of a node's concerts. Costs a request one atomic read, unless there was overload.
#[derive(Debug, Default)]
pub struct HoldPace {
    is_active: AtomicBool,
    balances: Mutex<HoldBalances>,
}

#[derive(Debug, Default)]
struct HoldBalances {
    overloaded_at: Option<Instant>,
    by_concert: HashMap<i32, HoldBalance>,
}

#[derive(Debug)]
struct HoldBalance {
    holds: f64,
    refilled_at: Instant,
    reported: HashSet<Entry>,
}

impl HoldPace {
    /// Notes that requests have to wait for the node's processors.
    pub fn note_overload(&self) {
        self.balances.lock().overloaded_at = Some(Instant::now());
        self.is_active.store(true, Ordering::Relaxed);
    }

    /// Notes that an answer has shown a hold to its buyer.
    pub fn note_report(&self, concert_id: i32, entry: Entry) {
        if self.is_active.load(Ordering::Relaxed) {
            self.balances.lock().note_report(concert_id, entry, Instant::now());
        }
    }

    /// The holds that a concert may get now. `None` without a limit.
    pub(super) fn allowed(&self, concert_id: i32, hold_ms: u64) -> Option<usize> {
        let mut balances = self.is_active.load(Ordering::Relaxed).then(|| self.balances.lock())?;
        let allowed = balances.allowed(concert_id, hold_ms, Instant::now());
        self.is_active.store(allowed.is_some(), Ordering::Relaxed);
        allowed
    }

    pub(super) fn note_holds(&self, concert_id: i32, holds: usize) {
        if let Some(balance) = self.balances.lock().by_concert.get_mut(&concert_id) {
            balance.holds -= holds as f64;
        }
    }
}

impl HoldBalances {
    fn note_report(&mut self, concert_id: i32, entry: Entry, now: Instant) {
        let is_overloaded = self.overloaded_at.is_some_and(|at| now < at + OVERLOAD_NOTED_FOR);
        let Some(balance) = self.by_concert.get_mut(&concert_id) else { return };
        if balance.reported.len() == REPORTED_HOLDS_KEPT_MAX {
            balance.reported.clear();
        }
        if balance.reported.insert(entry) {
            balance.holds += if is_overloaded { 1.0 } else { 2.0 };
        }
    }

    fn allowed(&mut self, concert_id: i32, hold_ms: u64, now: Instant) -> Option<usize> {
        if self.overloaded_at.is_none_or(|at| now >= at + HOLD_PACE_LIFE) {
            self.by_concert.clear();
            return None;
        }

        // Even a slow node reports so many in a third of their time. Its concerts share them.
        let is_new = !self.by_concert.contains_key(&concert_id);
        let per_s = PACED_HOLDS_PER_S_MIN / (self.by_concert.len() + usize::from(is_new)) as f64;
        let first = (per_s * hold_ms as f64 / 3_000.0).max(1.0);
        let new = || HoldBalance { holds: first, refilled_at: now, reported: HashSet::default() };
        let balance = self.by_concert.entry(concert_id).or_insert_with(new);
        let passed = now - std::mem::replace(&mut balance.refilled_at, now);
        let most = first.max(PACED_HOLDS_SAVED_MAX);
        balance.holds = (balance.holds + per_s * passed.as_secs_f64()).min(most);
        Some(balance.holds as usize)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[test]
    fn holds_follow_their_reports_during_an_overload_and_speed_up_after_it() {
        let (mut balances, start) = (HoldBalances::default(), Instant::now());
        let mut take = |seconds: u64, reported: &[u64]| {
            let now = start + Duration::from_secs(seconds);
            for &sequence in reported {
                balances.note_report(1, Entry::new(0, 1, sequence).unwrap(), now);
            }
            let allowed = balances.allowed(1, 30_000, now);
            balances.by_concert.values_mut().for_each(|balance| balance.holds = 0.0);
            balances.overloaded_at = Some(start);
            allowed
        };
        assert_eq!(take(0, &[]), None, "before the overload");
        assert_eq!(take(0, &[]), Some(250));
        assert_eq!(take(0, &[]), Some(0));
        assert_eq!(take(0, &[1, 2, 2, 3]), Some(3), "each hold counts once");
        assert_eq!(take(1, &[3]), Some(25));
        assert_eq!(take(3, &[4, 5]), Some(50 + 4), "after the overload");
        assert_eq!(take(HOLD_PACE_LIFE.as_secs(), &[]), None);
    }
}
