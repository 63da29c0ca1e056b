//! Limits the requests of each client to "Find my tickets". Every node counts separately.

use common::connections::ClientNetwork;
use http::request::Parts;
use parking_lot::Mutex;
use std::time::Instant;

use super::client_rates::ClientRates;
use crate::limits::{FINDING_CLIENTS_MAX, FINDS_PER_CLIENT, FINDS_PER_PROXY};
use crate::requests::client_address::{client_network, connected_network};

/// A sender of requests.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum FindingClient {
    /// All requests over connections from this network.
    Connected(Option<ClientNetwork>),
    /// The requests of one client, through whichever trusted proxy.
    Single(Option<ClientNetwork>),
}

/// The requests of each client.
#[derive(Default)]
pub(crate) struct FindRequestLimits(Mutex<ClientRates<FindingClient>>);

impl FindRequestLimits {
    /// Counts a request if it is within the limits.
    pub(crate) fn admit(&self, request: &Parts, now: Instant) -> bool {
        let limits = [
            (FindingClient::Connected(connected_network(request)), FINDS_PER_PROXY),
            (FindingClient::Single(client_network(request)), FINDS_PER_CLIENT),
        ];
        let mut rates = self.0.lock();
        let is_allowed = rates.make_room(FINDING_CLIENTS_MAX, now)
            && limits.iter().all(|(client, limit)| rates.allows(client, *limit, now));
        if is_allowed {
            for (client, limit) in limits {
                rates.count(client, limit, now);
            }
        }
        is_allowed
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::requests::client_address::ConnectionSource;

    #[test]
    fn clients_behind_a_proxy_have_their_own_limit_and_a_common_one() {
        let (limits, now) = (FindRequestLimits::default(), Instant::now());
        let proxy = ConnectionSource::new([10, 0, 0, 1].into(), &["10.0.0.0/8".parse().unwrap()]);
        let admit = |client: u8, at| {
            let named = format!("192.0.2.1, 198.51.100.{client}");
            let request =
                http::Request::builder().extension(proxy).header("x-forwarded-for", named);
            limits.admit(&request.body(()).unwrap().into_parts().0, at)
        };
        assert_eq!((0..200).filter(|_| admit(0, now)).count(), 20);
        assert_eq!((1..200).filter(|&client| admit(client, now)).count(), 80);
        assert_eq!((0..200).filter(|_| admit(0, now + FINDS_PER_CLIENT.every)).count(), 1);
    }
}
