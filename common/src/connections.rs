//! Admission of TCP connections: a limit in total, a limit per client network, and eviction of idle
//! connections.
//!
//! An attacker can open connections faster than they time out. A plain limit would then refuse all
//! other clients. Here a full table closes an idle connection to make room, preferably one of the
//! network that has the most connections, so that silent connections cannot keep others out. Idle
//! connections of trusted networks go last: a proxy has many, and opens them again for the next
//! client.
//!
//! Concurrency: the accepting task calls [`ConnectionTable::admit`]; the task of each connection
//! owns its [`ConnectionPermit`] and marks it busy or idle without a lock. The table's mutex is
//! held for a bounded time: eviction looks at a fixed number of connections, chosen at random,
//! instead of keeping them in order.

mod by_role;

pub use by_role::{PortConnections, RoleLimits};
use ipnet::IpNet;
use parking_lot::Mutex;
use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::time::{Duration, Instant};
use tokio_util::sync::CancellationToken;

/// Connections looked at to find one to evict. If at least one tenth of all connections is idle,
/// fewer than two searches in a thousand find none.
const EVICTION_SAMPLE: usize = 64;
/// `idle_since_ms` of a connection that is being served.
const BUSY: u64 = u64::MAX;
/// `position` of a connection that is no longer in the table.
const REMOVED: usize = usize::MAX;

/// The part of an address that one customer of an access provider controls: one IPv4 address, or an
/// IPv6 /56.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct ClientNetwork(IpAddr);

impl ClientNetwork {
    /// Prefix length for IPv6: what access providers usually give to one household.
    pub const IPV6_PREFIX_BITS: u8 = 56;

    /// The network that an address belongs to. An IPv4 address mapped into IPv6 counts as IPv4.
    pub fn of(address: IpAddr) -> Self {
        Self(match address.to_canonical() {
            IpAddr::V6(address) => IpAddr::V6(
                (address.to_bits() & (u128::MAX << (128 - Self::IPV6_PREFIX_BITS))).into(),
            ),
            address => address,
        })
    }
}

/// Limits of one [`ConnectionTable`].
#[derive(Debug, Clone)]
pub struct ConnectionLimits {
    /// Open connections in total.
    pub total_max: usize,
    /// Open connections of one client network.
    pub per_network_max: usize,
    /// Networks without a limit of their own, because one address serves many clients: load
    /// balancers, proxies.
    pub trusted_networks: Vec<IpNet>,
}

/// Why a connection was refused.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ConnectionRefused {
    /// The client's network has as many connections as it may have.
    NetworkLimit,
    /// The table is full, and no idle connection was found to evict.
    Full,
}

/// The open connections of one or more listeners.
#[derive(Debug)]
pub struct ConnectionTable {
    limits: ConnectionLimits,
    started: Instant,
    open: Mutex<OpenConnections>,
}

#[derive(Debug, Default)]
struct OpenConnections {
    list: Vec<Arc<OpenConnection>>,
    per_network: HashMap<ClientNetwork, usize>,
}

#[derive(Debug)]
struct OpenConnection {
    network: ClientNetwork,
    is_trusted: bool,
    /// Index in [`OpenConnections::list`], or [`REMOVED`]. Written only while the table is locked.
    position: AtomicUsize,
    /// Milliseconds since the table was made, or [`BUSY`].
    idle_since_ms: AtomicU64,
    evicted: CancellationToken,
}

impl ConnectionTable {
    /// An empty table.
    pub fn new(limits: ConnectionLimits) -> Arc<Self> {
        Arc::new(Self { limits, started: Instant::now(), open: Mutex::default() })
    }

    /// Registers a new connection as idle, evicting another idle one if the table is full.
    pub fn admit(self: &Arc<Self>, address: IpAddr) -> Result<ConnectionPermit, ConnectionRefused> {
        self.admit_up_to(address, self.limits.per_network_max)
    }

    /// Like [`Self::admit`], for a port that has its own limit per client network.
    pub fn admit_unlimited(
        self: &Arc<Self>,
        address: IpAddr,
    ) -> Result<ConnectionPermit, ConnectionRefused> {
        self.admit_up_to(address, usize::MAX)
    }

    fn admit_up_to(
        self: &Arc<Self>,
        address: IpAddr,
        per_network_max: usize,
    ) -> Result<ConnectionPermit, ConnectionRefused> {
        let (network, is_trusted) = (ClientNetwork::of(address), self.is_trusted(address));
        let mut open = self.open.lock();
        let of_network = open.per_network.get(&network).copied().unwrap_or(0);
        if of_network >= per_network_max && !is_trusted {
            return Err(ConnectionRefused::NetworkLimit);
        }
        if open.list.len() >= self.limits.total_max {
            let victim = open.eviction_candidate().ok_or(ConnectionRefused::Full)?;
            victim.evicted.cancel();
            open.remove(&victim);
        }
        let connection = Arc::new(OpenConnection {
            network,
            is_trusted,
            position: AtomicUsize::new(open.list.len()),
            idle_since_ms: AtomicU64::new(self.now_ms()),
            evicted: CancellationToken::new(),
        });
        open.list.push(connection.clone());
        *open.per_network.entry(network).or_default() += 1;
        Ok(ConnectionPermit { table: self.clone(), connection })
    }

    /// Open connections now.
    pub fn len(&self) -> usize {
        self.open.lock().list.len()
    }

    /// Whether there are no open connections.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    fn is_trusted(&self, address: IpAddr) -> bool {
        let address = address.to_canonical();
        self.limits.trusted_networks.iter().any(|network| network.contains(&address))
    }

    fn now_ms(&self) -> u64 {
        u64::try_from(self.started.elapsed().as_millis()).unwrap_or(BUSY - 1)
    }
}

impl OpenConnections {
    /// Of a random sample: the idle connection whose network has the most connections, and of those
    /// the one that has been idle for longest. A trusted network counts as if it had none.
    fn eviction_candidate(&self) -> Option<Arc<OpenConnection>> {
        let count = self.list.len();
        let random = |_| rand::random_range(0..count);
        let sample: Vec<usize> = if count <= EVICTION_SAMPLE {
            (0..count).collect()
        } else {
            (0..EVICTION_SAMPLE).map(random).collect()
        };
        let idle = sample.into_iter().filter_map(|position| {
            let connection = &self.list[position];
            let since_ms = connection.idle_since_ms.load(Ordering::Relaxed);
            let of_network = match connection.is_trusted {
                true => 0,
                false => self.per_network.get(&connection.network).copied().unwrap_or(0),
            };
            (since_ms != BUSY).then_some((of_network, u64::MAX - since_ms, connection))
        });
        idle.max_by_key(|(of_network, idle_for, _)| (*of_network, *idle_for))
            .map(|(.., connection)| connection.clone())
    }

    fn remove(&mut self, connection: &OpenConnection) {
        let position = connection.position.swap(REMOVED, Ordering::Relaxed);
        if position == REMOVED {
            return;
        }
        self.list.swap_remove(position);
        if let Some(moved) = self.list.get(position) {
            moved.position.store(position, Ordering::Relaxed);
        }
        if let Some(count) = self.per_network.get_mut(&connection.network) {
            *count -= 1;
            if *count == 0 {
                self.per_network.remove(&connection.network);
            }
        }
    }
}

/// A connection's place in the table; dropping it frees the place.
#[derive(Debug)]
pub struct ConnectionPermit {
    table: Arc<ConnectionTable>,
    connection: Arc<OpenConnection>,
}

impl ConnectionPermit {
    /// Protects the connection from eviction while a request is being answered.
    pub fn set_busy(&self) {
        self.connection.idle_since_ms.store(BUSY, Ordering::Relaxed);
    }

    /// Allows eviction again: the connection waits for its client.
    pub fn set_idle(&self) {
        self.connection.idle_since_ms.store(self.table.now_ms(), Ordering::Relaxed);
    }

    /// Resolves when the connection has been idle for this long.
    pub async fn idle_for(&self, limit: Duration) {
        loop {
            let idle_since_ms = self.connection.idle_since_ms.load(Ordering::Relaxed);
            // A busy connection is idle from now on at the earliest.
            let idle_ms = self.table.now_ms().saturating_sub(idle_since_ms);
            match limit.checked_sub(Duration::from_millis(idle_ms)) {
                None | Some(Duration::ZERO) => return,
                Some(left) => tokio::time::sleep(left).await,
            }
        }
    }

    /// Resolves when the connection was evicted; its task must then close it.
    pub async fn evicted(&self) {
        self.connection.evicted.cancelled().await;
    }
}

impl Drop for ConnectionPermit {
    fn drop(&mut self) {
        self.table.open.lock().remove(&self.connection);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn table(total_max: usize, per_network_max: usize) -> Arc<ConnectionTable> {
        let trusted_networks = vec!["192.0.2.0/24".parse().unwrap()];
        ConnectionTable::new(ConnectionLimits { total_max, per_network_max, trusted_networks })
    }

    fn address(text: &str) -> IpAddr {
        text.parse().unwrap()
    }

    fn is_evicted(permit: &ConnectionPermit) -> bool {
        permit.connection.evicted.is_cancelled()
    }

    #[test]
    fn a_network_has_its_own_limit_and_ipv6_counts_by_household() {
        let table = table(100, 2);
        let home = ["2001:db8:1:100::1", "2001:db8:1:1ff::2"]
            .map(|text| table.admit(address(text)).unwrap());
        assert_eq!(
            table.admit(address("2001:db8:1:122::3")).unwrap_err(),
            ConnectionRefused::NetworkLimit
        );
        table.admit(address("2001:db8:1:200::1")).unwrap();
        drop(home);
        table.admit(address("2001:db8:1:122::3")).unwrap();
        let balancer: Vec<_> =
            (0..10).map(|_| table.admit(address("::ffff:192.0.2.7")).unwrap()).collect();
        assert_eq!(table.len(), balancer.len());
    }

    #[test]
    fn a_full_table_evicts_an_idle_connection_of_the_largest_network() {
        let table = table(4, 4);
        let attacker: Vec<_> =
            (0..3).map(|_| table.admit(address("198.51.100.1")).unwrap()).collect();
        let buyer = table.admit(address("203.0.113.5")).unwrap();
        let newcomer = table.admit(address("203.0.113.6")).unwrap();
        assert_eq!(attacker.iter().filter(|permit| is_evicted(permit)).count(), 1);
        assert!(!is_evicted(&buyer) && !is_evicted(&newcomer));
        assert_eq!(table.len(), 4);
        drop(attacker);
        assert_eq!(table.len(), 2, "an evicted connection is not counted down twice");
    }

    #[test]
    fn idle_connections_of_a_trusted_network_are_evicted_last() {
        let table = table(4, 4);
        let proxy: Vec<_> = (0..3).map(|_| table.admit(address("192.0.2.7")).unwrap()).collect();
        let client = table.admit(address("198.51.100.1")).unwrap();
        table.admit(address("203.0.113.5")).unwrap();
        assert!(is_evicted(&client) && !proxy.iter().any(is_evicted));
        drop(client);
        let newcomers = [0; 2].map(|_| table.admit(address("192.0.2.8")).unwrap());
        assert_eq!(proxy.iter().chain(&newcomers).filter(|permit| is_evicted(permit)).count(), 1);
    }

    #[test]
    fn a_busy_connection_is_never_evicted() {
        let table = table(2, 2);
        let busy = table.admit(address("198.51.100.1")).unwrap();
        busy.set_busy();
        let idle = table.admit(address("198.51.100.2")).unwrap();
        idle.set_busy();
        assert_eq!(table.admit(address("203.0.113.5")).unwrap_err(), ConnectionRefused::Full);
        idle.set_idle();
        table.admit(address("203.0.113.5")).unwrap();
        assert!(is_evicted(&idle) && !is_evicted(&busy));
    }

    #[tokio::test]
    async fn only_a_connection_that_waits_for_its_client_becomes_idle() {
        let (table, limit) = (table(2, 2), Duration::from_millis(50));
        let permit = table.admit(address("198.51.100.1")).unwrap();
        permit.set_busy();
        assert!(tokio::time::timeout(limit * 3, permit.idle_for(limit)).await.is_err());
        let begun = Instant::now();
        permit.set_idle();
        permit.idle_for(limit).await;
        assert!(begun.elapsed() >= limit - Duration::from_millis(1));
    }
}
