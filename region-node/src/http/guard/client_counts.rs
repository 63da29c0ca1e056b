//! Counts the connections, requests and sessions of each client, and of each IPv6 /48.
//!
//! Memory is bounded: a full shard drops the less active half of its networks that have nothing
//! open. So new buyers are never refused for lack of room, and single requests from many addresses
//! do not erase the counts of an attacker.
//!
//! Concurrency: a /48 and its clients are in the same shard, so each count takes one lock.

use common::connections::ClientNetwork;
use ipnet::IpNet;
use parking_lot::{Mutex, MutexGuard};
use std::collections::HashMap;
use std::hash::{BuildHasher, RandomState};
use std::net::IpAddr;

use crate::config::public_clients::ClientsConfig;
use crate::limits::{
    CLIENT_FLOOD_FACTOR, CLIENT_SHARDS, CLIENT_SITE_FACTOR, CLIENTS_PER_SHARD_MAX,
};

const SITE_PREFIX_BITS: u8 = 48;

/// A kind of use that is limited per client.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ClientLimit {
    /// Open connections, or requests in progress that came through a proxy.
    Connections,
    /// New connections.
    Handshakes,
    Requests,
    Sessions,
}

impl ClientLimit {
    pub(super) const ALL: [Self; 4] =
        [Self::Connections, Self::Handshakes, Self::Requests, Self::Sessions];

    /// Label in metrics and logs.
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Connections => "connections",
            Self::Handshakes => "handshakes",
            Self::Requests => "requests",
            Self::Sessions => "sessions",
        }
    }

    fn max_in(self, config: &ClientsConfig) -> u32 {
        match self {
            Self::Connections => config.connections_max,
            // A client may open all its connections at once, or a new one for each request.
            Self::Handshakes => config.connections_max.max(config.requests_per_10s),
            Self::Requests => config.requests_per_10s,
            Self::Sessions => config.sessions_per_10min,
        }
    }
}

/// Events of the last period, estimated as in HAProxy: those of the previous window count in
/// proportion. A token bucket would allow twice the limit in the first period of a sale.
#[derive(Default)]
struct SlidingCount<const PERIOD_MS: u64> {
    window_start_ms: u64,
    current: u32,
    previous: u32,
}

impl<const PERIOD_MS: u64> SlidingCount<PERIOD_MS> {
    /// Moves the window to the present, and returns the estimate.
    fn advance(&mut self, now_ms: u64) -> u32 {
        let age_ms = now_ms.saturating_sub(self.window_start_ms);
        if age_ms >= 2 * PERIOD_MS || (self.current, self.previous) == (0, 0) {
            *self = Self { window_start_ms: now_ms, current: 0, previous: 0 };
        } else if age_ms >= PERIOD_MS {
            self.window_start_ms += PERIOD_MS;
            self.previous = std::mem::take(&mut self.current);
        }

        let overlap_ms = PERIOD_MS - age_ms % PERIOD_MS;
        self.current.saturating_add((u64::from(self.previous) * overlap_ms / PERIOD_MS) as u32)
    }
}

#[derive(Default)]
struct NetworkCounts {
    open: u32,
    handshakes: SlidingCount<10_000>,
    requests: SlidingCount<10_000>,
    sessions: SlidingCount<600_000>,
}

impl NetworkCounts {
    fn used(&mut self, limit: ClientLimit, now_ms: u64) -> u32 {
        match limit {
            ClientLimit::Connections => self.open,
            ClientLimit::Handshakes => self.handshakes.advance(now_ms),
            ClientLimit::Requests => self.requests.advance(now_ms),
            ClientLimit::Sessions => self.sessions.advance(now_ms),
        }
    }

    fn add(&mut self, limit: ClientLimit, change: i32) {
        let count = match limit {
            ClientLimit::Connections => &mut self.open,
            ClientLimit::Handshakes => &mut self.handshakes.current,
            ClientLimit::Requests => &mut self.requests.current,
            ClientLimit::Sessions => &mut self.sessions.current,
        };
        *count = count.saturating_add_signed(change);
    }

    /// Counts one more, and returns whether it is within `max`. Of refusals only requests count, so
    /// that a flood is refused until it ends.
    fn take(&mut self, limit: ClientLimit, max: u32, now_ms: u64) -> bool {
        let is_allowed = self.used(limit, now_ms) < max;
        if is_allowed || limit == ClientLimit::Requests {
            self.add(limit, 1);
        }
        is_allowed
    }

    fn activity(&mut self, now_ms: u64) -> u64 {
        ClientLimit::ALL.into_iter().map(|limit| u64::from(self.used(limit, now_ms))).sum()
    }
}

#[derive(Default)]
struct ClientShard {
    networks: HashMap<IpNet, NetworkCounts>,
    /// Networks that the last clean-up left.
    kept: usize,
}

impl ClientShard {
    fn counts_of(&mut self, network: IpNet) -> &mut NetworkCounts {
        self.networks.entry(network).or_default()
    }

    fn make_room(&mut self, now_ms: u64) {
        // Open connections can fill a shard. A clean-up for each request would then be in vain.
        if self.networks.len() < CLIENTS_PER_SHARD_MAX.max(self.kept + self.kept / 4) {
            return;
        }

        let closed = self.networks.values_mut().filter(|counts| counts.open == 0);
        let mut activities: Vec<u64> = closed.map(|counts| counts.activity(now_ms)).collect();
        activities.sort_unstable();
        let median = activities.get(activities.len() / 2).copied().unwrap_or_default();
        self.networks.retain(|_, counts| counts.open > 0 || counts.activity(now_ms) > median);
        self.kept = self.networks.len();
    }
}

/// The networks for which an address counts.
struct CountedNetworks {
    client: IpNet,
    /// Only IPv6 has one.
    site: Option<IpNet>,
}

impl CountedNetworks {
    fn of(address: IpAddr) -> Self {
        let address = address.to_canonical();
        let prefix = |bits| IpNet::new(address, bits).ok().map(|network| network.trunc());
        let client = prefix(ClientNetwork::IPV6_PREFIX_BITS).unwrap_or_else(|| address.into());
        Self { client, site: prefix(SITE_PREFIX_BITS) }
    }
}

/// The counts of all clients of a node.
pub(super) struct ClientCounts {
    /// In the order of [`ClientLimit::ALL`].
    maxima: [u32; ClientLimit::ALL.len()],
    hasher: RandomState,
    shards: Vec<Mutex<ClientShard>>,
}

impl ClientCounts {
    pub(super) fn new(config: &ClientsConfig) -> Self {
        Self {
            maxima: ClientLimit::ALL.map(|limit| limit.max_in(config)),
            hasher: RandomState::new(),
            shards: std::iter::repeat_with(Mutex::default).take(CLIENT_SHARDS).collect(),
        }
    }

    /// Counts one use, and returns whether the limits of the client and of its /48 allow it. A
    /// client beyond its own limit takes nothing from its neighbours.
    pub(super) fn take(&self, address: IpAddr, limit: ClientLimit, now_ms: u64) -> bool {
        let (networks, max) = (CountedNetworks::of(address), self.maxima[limit as usize]);
        let mut shard = self.lock_shard(&networks);
        shard.make_room(now_ms);

        if !shard.counts_of(networks.client).take(limit, max, now_ms) {
            return false;
        }
        if let Some(site) = networks.site
            && !shard.counts_of(site).take(limit, max.saturating_mul(CLIENT_SITE_FACTOR), now_ms)
        {
            if limit != ClientLimit::Requests {
                shard.counts_of(networks.client).add(limit, -1);
            }
            return false;
        }
        true
    }

    /// Whether the client or its /48 has sent many times its limit of requests.
    pub(super) fn is_flooding(&self, address: IpAddr, now_ms: u64) -> bool {
        let (networks, limit) = (CountedNetworks::of(address), ClientLimit::Requests);
        let max = self.maxima[limit as usize].saturating_mul(CLIENT_FLOOD_FACTOR);
        let site_max = max.saturating_mul(CLIENT_SITE_FACTOR);
        let mut shard = self.lock_shard(&networks);
        let mut requests_of = |network: IpNet| {
            shard.networks.get_mut(&network).map_or(0, |counts| counts.used(limit, now_ms))
        };
        requests_of(networks.client) > max || networks.site.map_or(0, requests_of) > site_max
    }

    /// Ends one use of [`ClientLimit::Connections`].
    pub(super) fn close(&self, address: IpAddr) {
        let networks = CountedNetworks::of(address);
        let mut shard = self.lock_shard(&networks);
        for network in networks.site.into_iter().chain([networks.client]) {
            shard.counts_of(network).add(ClientLimit::Connections, -1);
        }
    }

    fn lock_shard(&self, networks: &CountedNetworks) -> MutexGuard<'_, ClientShard> {
        let hash = self.hasher.hash_one(networks.site.unwrap_or(networks.client));
        self.shards[hash as usize % self.shards.len()].lock()
    }
}

#[cfg(test)]
mod tests {
    use super::ClientLimit::{Connections, Requests, Sessions};
    use super::*;

    /// A table whose limits are all ten.
    fn counts() -> ClientCounts {
        ClientCounts { maxima: [10; 4], ..ClientCounts::new(&ClientsConfig::default()) }
    }

    /// Makes a hundred attempts, and counts the allowed ones.
    fn allowed(counts: &ClientCounts, address: &str, limit: ClientLimit, now_ms: u64) -> usize {
        (0..100).filter(|_| counts.take(address.parse().unwrap(), limit, now_ms)).count()
    }

    #[test]
    fn a_household_is_one_client_and_a_site_gets_as_much_as_eight() {
        for limit in ClientLimit::ALL {
            let counts = counts();
            let of = |address: &str| allowed(&counts, address, limit, 0);
            assert_eq!(["192.0.2.1", "::ffff:192.0.2.1", "::ffff:192.0.2.2"].map(of), [10, 0, 10]);
            assert_eq!(["2001:db8:1:100::1", "2001:db8:1:1ff::2"].map(of), [10, 0]);
            let neighbours = (2..20).map(|number| of(&format!("2001:db8:1:{number}00::1")));
            assert_eq!(neighbours.sum::<usize>(), 70);
            assert_eq!(of("2001:db8:2::1"), 10);
        }
    }

    #[test]
    fn a_closed_connection_frees_a_place_of_its_client_and_of_its_site() {
        let counts = counts();
        let open = |number| allowed(&counts, &format!("2001:db8:1:{number}00::1"), Connections, 0);
        assert_eq!((1..=9).map(open).sum::<usize>(), 80);
        for next in [1, 9] {
            counts.close("2001:db8:1:100::1".parse().unwrap());
            assert_eq!(open(next), 1);
        }
    }

    #[test]
    fn sessions_return_gradually_and_requests_only_after_the_flood() {
        let counts = counts();
        let sessions = |minute: u64| allowed(&counts, "192.0.2.1", Sessions, minute * 60_000);
        assert_eq!([7, 16, 22, 60].map(sessions), [10, 0, 5, 10]);
        let requests = |second: u64| allowed(&counts, "192.0.2.2", Requests, second * 1_000);
        assert_eq!([0, 15, 25, 45].map(requests), [10, 0, 0, 10]);
    }

    #[test]
    fn ten_times_the_limit_of_requests_is_a_flood_until_it_pauses() {
        let counts = counts();
        let floods = |address: &str, now_ms| counts.is_flooding(address.parse().unwrap(), now_ms);
        for expected in [false, true] {
            allowed(&counts, "2001:db8:1::1", Requests, 0);
            assert_eq!(floods("2001:db8:1::1", 0), expected);
        }
        assert!(!floods("2001:db8:1:ff00::1", 0));
        for household in 1..=80 {
            allowed(&counts, &format!("2001:db8:1:{household}00::1"), Requests, 0);
        }
        assert!(floods("2001:db8:1:ff00::1", 0) && !floods("2001:db8:1::1", 20_000));
    }

    #[test]
    fn many_addresses_neither_fill_the_memory_nor_erase_a_count() {
        let mut counts = counts();
        counts.shards.truncate(1);
        assert_eq!(allowed(&counts, "192.0.2.1", Sessions, 0), 10);
        assert!(counts.take([192, 0, 2, 2].into(), Connections, 0));

        for number in 0..10_000_u32 {
            assert!(counts.take(number.to_be_bytes().into(), Sessions, 0));
            assert!(counts.shards[0].lock().networks.len() <= CLIENTS_PER_SHARD_MAX);
        }
        assert_eq!(allowed(&counts, "192.0.2.1", Sessions, 0), 0);
        assert_eq!(allowed(&counts, "192.0.2.2", Connections, 0), 9);
    }
}
