//! A handle by which a drill steers a running crowd and reads its progress.

use crate::limits::{DISMISSAL_READ_INTERVAL, RATE_READ_INTERVAL};
use parking_lot::Mutex;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::time::{Duration, SystemTime};
use tokio::time::{Instant, sleep};

/// Shared by one crowd and its owner. By default, buyers arrive as the crowd's options say.
#[derive(Debug, Default)]
pub struct CrowdControl {
    /// Buyers per second; `None` follows the options.
    rate: Mutex<Option<f64>>,
    have_arrivals_ended: AtomicBool,
    is_dismissed: AtomicBool,
    pub(crate) arrived: AtomicU64,
    pub(crate) sold: AtomicU64,
    pub(crate) left: AtomicU64,
    /// `None` until [`Self::keep_payments`].
    payments: Mutex<Option<Vec<CrowdPayment>>>,
}

/// A payment that the provider has completed at once.
#[derive(Debug)]
pub struct CrowdPayment {
    /// Index of the buyer's region.
    pub region: usize,
    /// Payment intent at the provider.
    pub intent: String,
    /// Time of the provider's answer.
    pub paid_at: SystemTime,
}

impl CrowdControl {
    /// Buyers arrive at this rate until [`Self::end_arrivals`], whatever number the options have.
    pub fn with_rate(buyers_per_s: f64) -> Self {
        Self { rate: Mutex::new(Some(buyers_per_s)), ..Self::default() }
    }

    /// Changes the rate of a crowd that began [with one](Self::with_rate). Zero pauses arrivals.
    pub fn set_rate(&self, buyers_per_s: f64) {
        *self.rate.lock() = Some(buyers_per_s);
    }

    /// Buyers who arrive per second; zero for a crowd without a rate.
    pub fn rate(&self) -> f64 {
        self.rate.lock().unwrap_or_default()
    }

    /// Ends the arrivals at a rate. Buyers who have arrived go on.
    pub fn end_arrivals(&self) {
        self.have_arrivals_ended.store(true, Relaxed);
    }

    /// Also makes all buyers leave, as at the crowd's time limit.
    pub fn dismiss(&self) {
        self.end_arrivals();
        self.is_dismissed.store(true, Relaxed);
    }

    /// Buyers who have arrived so far.
    pub fn arrived(&self) -> u64 {
        self.arrived.load(Relaxed)
    }

    /// Buyers who have seen their tickets so far.
    pub fn sold(&self) -> u64 {
        self.sold.load(Relaxed)
    }

    /// Buyers who have arrived and not left.
    pub fn present(&self) -> u64 {
        self.arrived().saturating_sub(self.left.load(Relaxed))
    }

    /// Records the crowd's payments from now on.
    pub fn keep_payments(&self) {
        *self.payments.lock() = Some(Vec::new());
    }

    /// Ends that record, and returns it.
    pub fn take_payments(&self) -> Vec<CrowdPayment> {
        self.payments.lock().take().unwrap_or_default()
    }

    pub(crate) fn note_payment(&self, region: usize, intent: &str) {
        if let Some(payments) = self.payments.lock().as_mut() {
            let (intent, paid_at) = (intent.to_owned(), SystemTime::now());
            payments.push(CrowdPayment { region, intent, paid_at });
        }
    }

    pub(crate) fn has_rate(&self) -> bool {
        self.rate.lock().is_some()
    }

    pub(crate) fn is_dismissed(&self) -> bool {
        self.is_dismissed.load(Relaxed)
    }

    /// Waits for this time, or until the crowd is dismissed.
    pub(crate) async fn pause(&self, mut time: Duration) {
        while !time.is_zero() && !self.is_dismissed() {
            sleep(time.min(DISMISSAL_READ_INTERVAL)).await;
            time = time.saturating_sub(DISMISSAL_READ_INTERVAL);
        }
    }

    /// Calls `arrive` at the rate until arrivals end. Catches up after a delay, so that a busy
    /// machine does not reduce the load.
    pub(crate) async fn pace_arrivals(&self, mut arrive: impl FnMut()) {
        let (mut due, mut counted_at) = (0.0, Instant::now());
        while !self.have_arrivals_ended.load(Relaxed) {
            let now = Instant::now();
            due += self.rate() * (now - counted_at).as_secs_f64();
            counted_at = now;
            (0..due as u64).for_each(|_| arrive());
            due = f64::fract(due);
            sleep(RATE_READ_INTERVAL).await;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::FutureExt as _;

    #[tokio::test]
    async fn a_dismissal_ends_a_long_pause() {
        let control = CrowdControl::default();
        let mut pause = std::pin::pin!(control.pause(Duration::MAX));
        assert_eq!(pause.as_mut().now_or_never(), None);
        control.dismiss();
        pause.await;
    }

    #[tokio::test]
    async fn arrivals_begin_with_a_rate_and_last_until_they_are_ended() {
        let control = CrowdControl::with_rate(0.0);
        let mut arrivals = std::pin::pin!(control.pace_arrivals(|| {
            if control.arrived.fetch_add(1, Relaxed) == 100 {
                control.end_arrivals();
            }
        }));
        assert_eq!((arrivals.as_mut().now_or_never(), control.arrived()), (None, 0));

        control.set_rate(1_000.0);
        arrivals.await;
        assert!(control.present() > 100);
        assert!(!control.is_dismissed());
    }
}
