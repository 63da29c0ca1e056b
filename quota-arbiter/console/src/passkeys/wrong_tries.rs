//! Counts the refused sign-ins and invitations of each client network.
//!
//! Only refusals consult it. So a stranger at a member's address cannot lock that member out.

use std::{collections::HashMap, net::IpAddr, time::Instant};

use common::connections::ClientNetwork;
use parking_lot::Mutex;

use crate::limits::{WRONG_TRIES_MAX, WRONG_TRIES_NETWORKS_MAX, WRONG_TRIES_PERIOD};

#[derive(Default)]
pub(crate) struct WrongTries(Mutex<CountedPeriod>);

#[derive(Default)]
struct CountedPeriod {
    ends_at: Option<Instant>,
    tries: HashMap<ClientNetwork, u32>,
}

impl WrongTries {
    /// Counts a try. Returns whether it is within the limit.
    pub(crate) fn admit(&self, client: IpAddr, now: Instant) -> bool {
        let mut period = self.0.lock();
        if period.ends_at.is_none_or(|end| end <= now) {
            period.ends_at = Some(now + WRONG_TRIES_PERIOD);
            period.tries.clear();
        }
        if period.tries.len() >= WRONG_TRIES_NETWORKS_MAX {
            return false;
        }
        let tries = period.tries.entry(ClientNetwork::of(client)).or_default();
        *tries = tries.saturating_add(1);
        *tries <= WRONG_TRIES_MAX
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_network_has_its_own_tries_in_each_period() {
        let (tries, now) = (WrongTries::default(), Instant::now());
        let admit = |client: &str, at| tries.admit(client.parse().unwrap(), at);
        assert!((0..WRONG_TRIES_MAX).all(|_| admit("2001:db8::1", now)));
        assert!(!admit("2001:db8::2", now));
        assert!(admit("192.0.2.1", now));
        assert!(admit("2001:db8::1", now + WRONG_TRIES_PERIOD));
    }
}
