//! When the payments of new holds open, so that the region makes no more calls than the payment
//! provider accepts.
//!
//! The allocator gives each hold the time from which its buyer can pay, in the order of the holds.
//! The buyer's time to pay begins then. Expired holds and refunds go first: the more of their calls
//! are due, the slower payments open.
//!
//! All allocators reserve these times in one row of the database, so together they keep the limit.
//!
//! [`PaymentPace`] works on the coordinator's node. The sync task stores the part of the calls that
//! the arbiters assign to this region. When the limits change, the coordinator stores them for all
//! nodes and moves the opening times of all waiting buyers. Holds that are being committed at that
//! moment keep theirs, so a few payments may open closer together than the limit allows. While
//! the limits stay, it passes on the `unused_openings`.

pub mod opening_watch;
pub mod sql;
pub(crate) mod unused_openings;

use crate::db::{Db, DbError};
use crate::limits::{FOLLOW_UPS_DONE_WITHIN, PAYMENT_WAIT_MIN};
use arbiter_api::ProviderCalls;
use opening_watch::OpeningWatch;
use parking_lot::Mutex;
use region_api::payment_provider::default_endpoint_calls_per_s;
use sql::{PaymentOpenings, ProviderLimits};
use std::sync::Arc;
use std::time::{Duration, Instant};
use unused_openings::UnusedOpenings;

/// Change of the limits, in either direction, that moves no waiting buyer.
const TOLERANCE: f64 = 0.1;
/// Largest part of the calls that open payments. As many are kept for the follow-ups of these
/// payments.
const PAYMENTS_PART_MAX: f64 = 0.5;
/// Smallest part, however many follow-ups are due.
const PAYMENTS_PART_MIN: f64 = 0.1;

/// How fast payments may open.
#[derive(Debug)]
pub struct PaymentPace {
    state: Mutex<PaceState>,
    /// Locked while waiting buyers are moved.
    changing: Arc<tokio::sync::Mutex<UnusedOpenings>>,
    opening_watch: OpeningWatch,
}

#[derive(Debug)]
struct PaceState {
    /// Calls per second of a region without arbiters, if there is a limit.
    own_limit: Option<f64>,
    /// Part of the calls that may go to one endpoint.
    endpoint_part: f64,
    /// The calls that the arbiters assigned. `None` if they know no limit.
    assigned: Option<AssignedCalls>,
    /// The limits that the present opening times follow. `None` without a limit.
    limits: Option<ProviderLimits>,
    /// Calls that are due for expired holds and refunds.
    due_follow_ups: u64,
    /// When the next payment can open, as last read.
    next: Instant,
}

/// Calls per second that the arbiters assigned to this region.
#[derive(Debug, Clone, Copy)]
struct AssignedCalls {
    calls: f64,
    /// Calls that the region may make without contact to the arbiters.
    reserved: f64,
    /// End of `calls`, unless the arbiters answer again.
    valid_until: Instant,
}

/// A change of the limits.
#[derive(Debug, Clone, Copy, PartialEq)]
struct PaceChange {
    limits: Option<ProviderLimits>,
    /// Factor by which the time until payments open changes, if buyers wait.
    factor: Option<f64>,
}

impl Default for PaymentPace {
    /// Without a limit.
    fn default() -> Self {
        let state = Mutex::new(PaceState {
            own_limit: None,
            endpoint_part: 1.0,
            assigned: None,
            limits: None,
            due_follow_ups: 0,
            next: Instant::now(),
        });
        Self { state, changing: Arc::default(), opening_watch: OpeningWatch::default() }
    }
}

impl PaymentPace {
    /// Sets the calls per second of a region without arbiters, and optionally those per endpoint.
    pub fn set_own_limits(&self, calls_per_s: Option<u32>, endpoint_calls_per_s: Option<u32>) {
        let mut state = self.state.lock();
        state.own_limit = calls_per_s.map(f64::from);
        state.endpoint_part = calls_per_s.map_or(1.0, |calls| {
            let endpoint = endpoint_calls_per_s.unwrap_or(default_endpoint_calls_per_s(calls));
            f64::from(endpoint.min(calls)) / f64::from(calls)
        });
    }

    /// Stores what the arbiters assigned.
    pub fn assign(&self, calls: Option<ProviderCalls>, valid_until: Instant) {
        let per_s = |per_min: u32| f64::from(per_min.max(1)) / 60.0;
        let permille = calls.and_then(|calls| calls.endpoint_permille).unwrap_or(1_000);
        let mut state = self.state.lock();
        state.endpoint_part = f64::from(permille.clamp(1, 1_000)) / 1_000.0;
        state.assigned = calls.map(|calls| AssignedCalls {
            calls: per_s(calls.per_min),
            reserved: per_s(calls.reserved_per_min),
            valid_until,
        });
    }

    /// Continues with the limits of an earlier coordinator.
    pub async fn resume(&self, db: &Db, is_standalone: bool) -> Result<(), DbError> {
        let stored = sql::load(db).await?;
        let now = Instant::now();
        let mut state = self.state.lock();
        state.next = now + stored.wait;
        state.limits = stored.limits;
        if let (false, None, Some(limits)) = (is_standalone, state.assigned, stored.limits) {
            let reserved = limits.reserved;
            state.endpoint_part = limits.endpoint / (limits.payments + limits.follow_ups);
            state.assigned = Some(AssignedCalls { calls: reserved, reserved, valid_until: now });
        }
        Ok(())
    }

    /// Number of calls to the provider that wait for their turn.
    pub fn waiting_calls(&self) -> u64 {
        self.state.lock().waiting_calls(Instant::now())
    }

    /// The openings that have failed on this node.
    pub fn opening_watch(&self) -> &OpeningWatch {
        &self.opening_watch
    }

    /// Adopts the present limits. A task of its own moves the opening times of waiting buyers, and
    /// the limits stay until it has ended. Does nothing without a limit.
    pub async fn follow_limits(&self, db: &Db) -> Result<(), DbError> {
        if !self.state.lock().is_limited(Instant::now()) {
            return Ok(());
        }
        let Ok(mut changing) = self.changing.clone().try_lock_owned() else { return Ok(()) };
        let is_idle = db.idle().is_idle() && self.waiting_calls() == 0;
        let due_follow_ups = if is_idle { 0 } else { sql::count_due_follow_ups(db).await? };
        let wait = if is_idle { Duration::ZERO } else { sql::load(db).await?.wait };

        // Taken first, so that a full pool cannot prevent the move after the limits have changed.
        let client = db.client().await?;
        let former = self.state.lock().limits;
        let change = self.state.lock().follow_limits(due_follow_ups, wait, Instant::now());
        let Some(PaceChange { limits, factor }) = change else {
            if let Some(limits) = former.filter(|_| wait > PAYMENT_WAIT_MIN) {
                tokio::spawn(async move {
                    if let Err(error) = changing.pass_on(&client, limits.payments).await {
                        tracing::warn!(%error, "payments.openings_not_moved");
                    }
                });
            }
            return Ok(());
        };
        if let Err(error) = sql::write_limits(&client, limits).await {
            self.state.lock().limits = former;
            return Err(error);
        }
        tracing::info!(?limits, "payments.pace_changed");

        if let Some(factor) = factor {
            tokio::spawn(async move {
                if let Err(error) = sql::scale_in_batches(&client, factor).await {
                    tracing::warn!(%error, "payments.openings_not_moved");
                }
                drop(changing);
            });
        }
        Ok(())
    }
}

impl PaceState {
    /// Calls per second that the region may make now.
    fn calls_per_s(&self, now: Instant) -> Option<f64> {
        match self.assigned {
            Some(assigned) if now < assigned.valid_until => Some(assigned.calls),
            Some(assigned) => Some(assigned.reserved),
            None => self.own_limit,
        }
    }

    fn is_limited(&self, now: Instant) -> bool {
        self.limits.is_some() || self.calls_per_s(now).is_some()
    }

    fn waiting_calls(&self, now: Instant) -> u64 {
        let wait = self.next.saturating_duration_since(now).as_secs_f64();
        let payments = self.limits.map_or(0.0, |limits| wait * limits.payments);
        payments.round() as u64 + self.due_follow_ups
    }

    /// `wait`: time until the next payment can open.
    fn follow_limits(
        &mut self,
        due_follow_ups: u64,
        wait: Duration,
        now: Instant,
    ) -> Option<PaceChange> {
        (self.due_follow_ups, self.next) = (due_follow_ups, now + wait);
        let reserved = self.assigned.map(|assigned| assigned.reserved);
        let limits = self.calls_per_s(now).map(|calls| {
            divide(calls, reserved.unwrap_or(calls), self.endpoint_part, due_follow_ups)
        });
        let factor = match (self.limits, limits) {
            (Some(old), Some(new)) if is_similar(old, new) => return None,
            (Some(old), Some(new)) => old.payments / new.payments,
            (Some(_), None) => 0.0,
            (None, Some(_)) => 1.0,
            (None, None) => return None,
        };
        self.limits = limits;
        self.next = now + wait.mul_f64(factor);
        Some(PaceChange { limits, factor: (!wait.is_zero()).then_some(factor) })
    }
}

/// Time until a hold of a batch can be paid. `number` counts the holds with a price from 0.
pub fn opening_delay(openings: PaymentOpenings, number: u32) -> Duration {
    let delay = openings.first_after + openings.interval * number;
    if delay < PAYMENT_WAIT_MIN { Duration::ZERO } else { delay }
}

/// Divides the region's calls per second. Payments get what is left if the due follow-ups are made
/// within [`FOLLOW_UPS_DONE_WITHIN`]. They may all open at the same endpoint.
fn divide(calls: f64, reserved: f64, endpoint_part: f64, due_follow_ups: u64) -> ProviderLimits {
    let left = calls - due_follow_ups as f64 / FOLLOW_UPS_DONE_WITHIN.as_secs_f64();
    let endpoint = calls * endpoint_part;
    let payments = left.clamp(calls * PAYMENTS_PART_MIN, calls * PAYMENTS_PART_MAX).min(endpoint);
    ProviderLimits { payments, follow_ups: calls - payments, reserved, endpoint }
}

fn is_similar(old: ProviderLimits, new: ProviderLimits) -> bool {
    let is_close = |old: f64, new: f64| (old / new - 1.0).abs() <= TOLERANCE;
    is_close(old.payments, new.payments)
        && is_close(old.follow_ups, new.follow_ups)
        && is_close(old.reserved, new.reserved)
        && is_close(old.endpoint, new.endpoint)
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    /// A region without arbiters that may open one payment a second.
    fn one_per_second(now: Instant) -> PaceState {
        let mut state = PaceState {
            own_limit: Some(2.0),
            endpoint_part: 1.0,
            assigned: None,
            limits: None,
            due_follow_ups: 0,
            next: now,
        };
        let limits =
            ProviderLimits { payments: 1.0, follow_ups: 1.0, reserved: 2.0, endpoint: 2.0 };
        let change = PaceChange { limits: Some(limits), factor: None };
        assert_eq!(state.follow_limits(0, Duration::ZERO, now), Some(change));
        state
    }

    #[test]
    fn payments_open_one_after_another_and_short_waits_are_left_out() {
        let openings = PaymentOpenings { first_after: SECOND / 4, interval: SECOND / 2 };
        let delays_ms = [0, 1, 2, 3].map(|number| opening_delay(openings, number).as_millis());
        assert_eq!(delays_ms, [0, 0, 1_250, 1_750]);
    }

    #[test]
    fn payments_open_no_faster_than_one_endpoint_allows() {
        let (pace, now) = (PaymentPace::default(), Instant::now());
        let payments = || {
            let change = pace.state.lock().follow_limits(0, Duration::ZERO, now);
            change.unwrap().limits.unwrap().payments
        };
        for (calls, endpoint, expected) in
            [(100, None, 25.0), (25, None, 12.5), (100, Some(80), 50.0)]
        {
            pace.set_own_limits(Some(calls), endpoint);
            assert_eq!(payments(), expected);
        }
        let part =
            ProviderCalls { per_min: 2_400, reserved_per_min: 400, endpoint_permille: Some(250) };
        pace.assign(Some(part), now + SECOND);
        assert_eq!(payments(), 10.0);
    }

    #[test]
    fn without_a_limit_nobody_waits() {
        let pace = PaymentPace::default();
        assert!(!pace.state.lock().is_limited(Instant::now()));
        assert_eq!(pace.waiting_calls(), 0);
    }

    #[test]
    fn payments_open_slower_while_many_follow_ups_are_due() {
        let payments = |due| divide(20.0, 20.0, 1.0, due).payments;
        assert_eq!([0, 100, 150, 10_000].map(payments), [10.0, 10.0, 5.0, 2.0]);
        assert_eq!(divide(20.0, 20.0, 1.0, 150).follow_ups, 15.0);
    }

    #[test]
    fn waiting_buyers_move_when_the_arbiters_assign_calls_and_when_these_end() {
        let now = Instant::now();
        let mut state = one_per_second(now);
        let valid_until = now + SECOND;
        state.assigned = Some(AssignedCalls { calls: 8.0, reserved: 1.0, valid_until });
        let factor = |change: Option<PaceChange>| change.and_then(|change| change.factor);
        assert_eq!(factor(state.follow_limits(0, SECOND * 8, now)), Some(0.25));
        assert_eq!(state.waiting_calls(now), 8);
        assert_eq!(state.follow_limits(0, SECOND * 3, now), None, "nothing has changed");
        assert_eq!(state.waiting_calls(now), 12, "allocators have reserved more openings");
        let lost = state.follow_limits(0, SECOND, valid_until);
        assert_eq!(factor(lost), Some(8.0), "contact is lost");
        state.assigned = None;
        state.own_limit = None;
        let unlimited = state.follow_limits(0, SECOND, valid_until);
        assert_eq!(factor(unlimited), Some(0.0), "no limit any more");
        assert_eq!(state.waiting_calls(valid_until), 0);
    }
}
