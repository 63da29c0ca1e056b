//! Admission of connections at one port.
//!
//! Nothing is known of a client before its TLS handshake, so all handshakes share one small table.
//! Afterwards each role has a table of its own: no connection of anonymous clients, regions or
//! operators takes a place from an arbiter.

use std::{
    collections::HashMap,
    hash::Hash,
    net::IpAddr,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Instant,
};

use common::connections::{ConnectionLimits, ConnectionPermit, ConnectionRefused, ConnectionTable};
use parking_lot::Mutex;

/// Limits of one [`PortConnections`].
#[derive(Debug, Clone, Copy)]
pub(crate) struct RoleLimits {
    /// TLS handshakes under way.
    pub(crate) handshakes_max: usize,
    /// Open connections of one role.
    pub(crate) per_role_max: usize,
    /// Open connections of all clients without a role.
    pub(crate) without_role_max: usize,
}

/// The connections of one port.
pub(crate) struct PortConnections<Role> {
    limits: RoleLimits,
    handshakes: Arc<ConnectionTable>,
    /// `None`: clients that have not shown a certificate with a role.
    by_role: Mutex<HashMap<Option<Role>, Arc<ConnectionTable>>>,
}

impl<Role: Eq + Hash> PortConnections<Role> {
    /// A port without connections.
    pub(crate) fn new(limits: RoleLimits) -> Self {
        Self { limits, handshakes: table(limits.handshakes_max), by_role: Mutex::default() }
    }

    /// Registers a connection whose client is unknown. It may be evicted until the permit is
    /// dropped.
    pub(crate) fn begin_handshake(
        &self,
        address: IpAddr,
    ) -> Result<ConnectionPermit, ConnectionRefused> {
        self.handshakes.admit(address)
    }

    /// Registers a connection after its handshake. It may be evicted until its permit is set busy.
    pub(crate) fn establish(
        &self,
        role: Option<Role>,
        address: IpAddr,
    ) -> Result<ConnectionPermit, ConnectionRefused> {
        let total_max = match role {
            Some(_) => self.limits.per_role_max,
            None => self.limits.without_role_max,
        };
        let table = self.by_role.lock().entry(role).or_insert_with(|| table(total_max)).clone();
        table.admit(address)
    }
}

/// A table without a limit per network: when it is full, the largest network loses a connection,
/// which also lets in an operator who shares an address with an attacker.
fn table(total_max: usize) -> Arc<ConnectionTable> {
    let trusted_networks = Vec::new();
    ConnectionTable::new(ConnectionLimits {
        total_max,
        per_network_max: usize::MAX,
        trusted_networks,
    })
}

/// Lets one log line per second pass, so that a flood of connections cannot fill the disk.
pub(crate) struct LogRateLimit {
    started: Instant,
    last_second: AtomicU64,
    suppressed: AtomicU64,
}

impl Default for LogRateLimit {
    fn default() -> Self {
        let (last_second, suppressed) = (AtomicU64::new(0), AtomicU64::new(0));
        Self { started: Instant::now(), last_second, suppressed }
    }
}

impl LogRateLimit {
    /// The number of lines suppressed since the last one, if another may be written now.
    pub(crate) fn allow(&self) -> Option<u64> {
        let second = self.started.elapsed().as_secs() + 1;
        if self.last_second.swap(second, Ordering::Relaxed) == second {
            self.suppressed.fetch_add(1, Ordering::Relaxed);
            return None;
        }
        Some(self.suppressed.swap(0, Ordering::Relaxed))
    }
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;

    use arbiter_api::CertificateRole;

    use super::*;
    use crate::https_port::ROLE_LIMITS;
    use crate::limits::{CONNECTIONS_WITHOUT_ROLE_MAX, HANDSHAKES_MAX};

    fn address(number: usize) -> IpAddr {
        Ipv4Addr::from_bits(number as u32).into()
    }

    #[test]
    fn no_number_of_other_connections_takes_an_arbiters_place() {
        let connections = PortConnections::new(ROLE_LIMITS);
        let arbiter = connections.establish(Some(CertificateRole::Arbiter(2)), address(1)).unwrap();
        arbiter.set_busy();
        let silent =
            (0..2 * HANDSHAKES_MAX).map(|number| connections.begin_handshake(address(number)));
        assert!(silent.collect::<Vec<_>>().iter().all(Result::is_ok), "a newcomer is refused");
        for role in [None, Some(CertificateRole::Region("east".parse().unwrap()))] {
            let establish = |number| {
                let permit = connections.establish(role.clone(), address(number))?;
                permit.set_busy();
                Ok::<_, ConnectionRefused>(permit)
            };
            let busy = (0..2 * CONNECTIONS_WITHOUT_ROLE_MAX).map(establish).collect::<Vec<_>>();
            assert!(busy.iter().any(Result::is_err), "{role:?} has no limit");
        }
        connections.establish(Some(CertificateRole::Arbiter(2)), address(1)).unwrap();
        connections.establish(Some(CertificateRole::Arbiter(3)), address(2)).unwrap();
    }

    #[test]
    fn one_log_line_passes_per_second() {
        let limit = LogRateLimit::default();
        let passed = (0..1000).filter_map(|_| limit.allow()).count();
        assert!((1..=2).contains(&passed), "{passed}");
    }
}
