//! Chooses how long HAProxy keeps an idle connection. Pure.
//!
//! A waiting buyer keeps one connection for all polls. HAProxy cannot evict such a connection for
//! a new buyer, and no rule closes one of HTTP/2 after its answer. So near its limit it gets a file
//! with a short timeout, and the reload closes the idle connections.

use std::time::Instant;

use common_api::limits::BUYER_IDLE_TIMEOUT_S;

use crate::limits::{HAPROXY_CALM_TIME, HAPROXY_CROWDED_IDLE_S, HAPROXY_CROWDED_PERCENT};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum IdleTimeout {
    Long,
    Short { last_crowded: Instant },
}

impl IdleTimeout {
    pub(super) fn seconds(self) -> u64 {
        match self {
            Self::Long => BUYER_IDLE_TIMEOUT_S,
            Self::Short { .. } => HAPROXY_CROWDED_IDLE_S,
        }
    }

    /// The timeout after a reading of HAProxy's connections, in percent of its limit.
    pub(super) fn after(self, used_percent: u64, now: Instant) -> Self {
        // The same buyers would hold up to this share under the long timeout.
        let needed_percent = used_percent * BUYER_IDLE_TIMEOUT_S / self.seconds();
        match self {
            _ if needed_percent >= HAPROXY_CROWDED_PERCENT => Self::Short { last_crowded: now },
            Self::Short { last_crowded } if now < last_crowded + HAPROXY_CALM_TIME => self,
            _ => Self::Long,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[test]
    fn the_long_timeout_returns_only_when_the_crowd_has_fitted_for_ten_minutes() {
        let (start, mut timeout) = (Instant::now(), IdleTimeout::Long);
        for (at_s, used_percent, expected_s) in
            [(0, 89, 90), (1, 90, 10), (2, 0, 10), (700, 20, 10), (1_299, 5, 10), (1_300, 5, 90)]
        {
            timeout = timeout.after(used_percent, start + Duration::from_secs(at_s));
            assert_eq!(timeout.seconds(), expected_s, "after {at_s} s");
        }
    }
}
