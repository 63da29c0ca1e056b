//! Limits the wrong codes of each client network. Every node counts separately.
//!
//! Clients behind a proxy have no common limit: one of them could then close a presale for all.

use common::connections::ClientNetwork;
use parking_lot::Mutex;
use std::time::Instant;

use super::client_rates::ClientRates;
use crate::limits::{GUESSING_NETWORKS_MAX, WRONG_CODES_PER_NETWORK};

/// The wrong codes of each network. Requests whose network is unknown share one limit.
#[derive(Default)]
pub(crate) struct GuessLimits(Mutex<ClientRates<Option<ClientNetwork>>>);

impl GuessLimits {
    /// Whether the network may learn the result of this guess. Only wrong ones are counted.
    pub(crate) fn admit(
        &self,
        network: Option<ClientNetwork>,
        is_wrong: bool,
        now: Instant,
    ) -> bool {
        let mut rates = self.0.lock();
        let is_allowed = rates.allows(&network, WRONG_CODES_PER_NETWORK, now);
        if is_allowed
            && is_wrong
            && (rates.contains(&network) || rates.make_room(GUESSING_NETWORKS_MAX, now))
        {
            rates.count(network, WRONG_CODES_PER_NETWORK, now);
        }
        is_allowed
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wrong_codes_close_a_network_to_all_codes_for_a_while_and_right_ones_cost_nothing() {
        let (limits, now) = (GuessLimits::default(), Instant::now());
        let admit = |client: u8, is_wrong, at| {
            limits.admit(Some(ClientNetwork::of([192, 0, 2, client].into())), is_wrong, at)
        };
        assert!((0..200).all(|_| admit(1, false, now)));
        let answered = (0..200).filter(|_| admit(1, true, now)).count();
        assert_eq!(answered, WRONG_CODES_PER_NETWORK.burst as usize);
        assert!(!admit(1, false, now) && admit(2, true, now));

        let later = now + WRONG_CODES_PER_NETWORK.every;
        assert!(admit(1, false, later) && admit(1, true, later) && !admit(1, false, later));
    }
}
