//! Stripe's limits of calls in live mode: <https://docs.stripe.com/rate-limits>.
//!
//! Pure: the time is an argument. Each limit allows a burst of one second's calls.

use super::limits::ENDPOINT_CALLS_PER_S;
use std::collections::HashMap;
use std::num::NonZeroU32;
use std::time::{Duration, Instant};

const SECOND: Duration = Duration::from_secs(1);

/// Until when the calls so far fill each limit.
#[derive(Debug, Default)]
pub(crate) struct RateLimits {
    total: Option<Instant>,
    by_endpoint: HashMap<String, Instant>,
    /// Calls that got `429`.
    pub(super) refused: u64,
}

impl RateLimits {
    /// Counts a call, or returns Stripe's name of the limit that refuses it.
    pub(super) fn admit(
        &mut self,
        calls_per_s: NonZeroU32,
        endpoint: &str,
        now: Instant,
    ) -> Result<(), &'static str> {
        let add_call = |used_until: Option<Instant>, per_s: u32| {
            let until = used_until.unwrap_or(now).max(now) + SECOND / per_s;
            (until <= now + SECOND).then_some(until)
        };
        let total = add_call(self.total, calls_per_s.get()).ok_or("global-rate")?;
        let own = add_call(self.by_endpoint.get(endpoint).copied(), ENDPOINT_CALLS_PER_S);
        self.by_endpoint.insert(endpoint.to_owned(), own.ok_or("endpoint-rate")?);
        self.total = Some(total);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::payment_provider::limits::CALLS_PER_S;

    #[test]
    fn an_endpoint_takes_25_calls_a_second_and_the_account_100() {
        let (mut limits, now) = (RateLimits::default(), Instant::now());
        let mut admitted = |endpoint, at| {
            (0..40).filter(|_| limits.admit(CALLS_PER_S, endpoint, at).is_ok()).count()
        };
        assert_eq!(["a", "b", "c", "d", "e"].map(|name| admitted(name, now)), [25, 25, 25, 25, 0]);
        assert_eq!(admitted("a", now + SECOND / 5), 5);
        assert_eq!(limits.admit(CALLS_PER_S, "a", now + SECOND / 5), Err("endpoint-rate"));
    }

    #[test]
    fn an_account_may_have_another_limit() {
        let (mut limits, now, limit) =
            (RateLimits::default(), Instant::now(), 40.try_into().unwrap());
        let admitted =
            |endpoint| (0..40).filter(|_| limits.admit(limit, endpoint, now).is_ok()).count();
        assert_eq!(["a", "b", "c"].map(admitted), [25, 15, 0]);
    }
}
