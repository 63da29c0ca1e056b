//! How many visitors a region of a gate admits now.
//!
//! Regions share the rate of a gate as they share its places: a region with a third of the places
//! has a third of the rate.
//!
//! Invariant: in any period a region admits at most its share of the rate for that period and for
//! [`ADMISSION_BURST_US`], and one visitor more.
//!
//! `quota.admitted_until` is the time up to which a region has used its share. A region that may
//! admit 60 visitors a minute moves it on by a second for each, and admits three at once after a
//! quiet time. If a grant doubles its places, the time that it may catch up is halved: the region
//! that had these places before has already admitted visitors for that time.

use crate::limits::{ADMISSION_BURST_US, ESTIMATED_WAIT_MAX_MS};

const MINUTE_US: i64 = 60_000_000;

/// A gate as one region sees it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct GatePlaces {
    /// Visitors at once in all regions.
    pub capacity: u64,
    /// Visits that may begin in a minute in all regions.
    pub admit_per_min: u32,
    /// Places of this region, taken or not.
    pub slice: u64,
    /// Visits in progress in this region.
    pub visits: u64,
    /// Places that the arbiters have asked for, and that are not returned yet.
    pub owed: u64,
    /// Up to this time the region's share of the rate is used, in microseconds. `None` before the
    /// first visit.
    pub admitted_until_us: Option<i64>,
}

impl GatePlaces {
    /// The number of visits that may begin now.
    pub fn admissions(&self, now_us: i64) -> u64 {
        let Some(interval_us) = self.interval_us() else { return 0 };
        let by_rate = (now_us - self.unused_since_us(now_us, interval_us)).max(0) / interval_us;
        self.free().min(by_rate.unsigned_abs())
    }

    /// The free places, unless this region's share of the rate is below one visit a minute.
    pub fn soon_available(&self) -> u64 {
        if self.interval_us().is_some_and(|it| it <= MINUTE_US) { self.free() } else { 0 }
    }

    /// The next `admitted_until_us`, after at most [`Self::admissions`] visits have begun.
    pub fn after_admitting(&self, visits: u64, now_us: i64) -> i64 {
        let Some(interval_us) = self.interval_us() else { return now_us };
        self.unused_since_us(now_us, interval_us) + interval_us * visits as i64
    }

    /// Estimated wait behind `ahead` visitors, if visits last `visit_ms`. Visits begin and end in
    /// waves, so the recent rate says little; this assumes that the present ones have just begun.
    pub fn wait_ms(&self, ahead: u64, visit_ms: u64) -> Option<u64> {
        let by_rate_ms = ahead.saturating_mul(self.interval_us()?.unsigned_abs()) / 1_000;
        let waves = (ahead + self.visits) / self.slice.min(self.capacity);
        let wait_ms = by_rate_ms.max(waves.saturating_mul(visit_ms));
        (wait_ms <= ESTIMATED_WAIT_MAX_MS).then_some(wait_ms)
    }

    fn free(&self) -> u64 {
        self.slice.saturating_sub(self.owed).min(self.capacity).saturating_sub(self.visits)
    }

    /// Time between two visits. `None` without places.
    fn interval_us(&self) -> Option<i64> {
        let share = u128::from(self.admit_per_min) * u128::from(self.slice.min(self.capacity));
        let minutes_us = MINUTE_US as u128 * u128::from(self.capacity);
        (share > 0).then(|| minutes_us.div_ceil(share))?.try_into().ok()
    }

    fn unused_since_us(&self, now_us: i64, interval_us: i64) -> i64 {
        let earliest_us = now_us - ADMISSION_BURST_US - interval_us;
        self.admitted_until_us.map_or(earliest_us, |until_us| until_us.max(earliest_us))
    }
}
