//! Admission of connections by the role in their certificates.
//!
//! Nothing is known of a client before its TLS handshake, so all handshakes share one small table.
//! Afterwards each role has a table of its own: no connection of anonymous clients, regions or
//! operators takes a place from an arbiter.

use std::{collections::HashMap, hash::Hash, net::IpAddr, sync::Arc};

use super::{ConnectionLimits, ConnectionPermit, ConnectionRefused, ConnectionTable};
use parking_lot::Mutex;

/// Limits of one [`PortConnections`].
#[derive(Debug, Clone, Copy)]
pub struct RoleLimits {
    /// TLS handshakes under way.
    pub handshakes_max: usize,
    /// Open connections of one role.
    pub per_role_max: usize,
    /// Open connections of all clients without a role.
    pub without_role_max: usize,
}

pub struct PortConnections<Role> {
    limits: RoleLimits,
    handshakes: Arc<ConnectionTable>,
    /// `None`: clients that have not shown a certificate with a role.
    by_role: Mutex<HashMap<Option<Role>, Arc<ConnectionTable>>>,
}

impl<Role: Eq + Hash> PortConnections<Role> {
    /// A port without connections.
    pub fn new(limits: RoleLimits) -> Self {
        Self { limits, handshakes: table(limits.handshakes_max), by_role: Mutex::default() }
    }

    /// Registers a connection whose client is unknown. It may be evicted until the permit is
    /// dropped.
    pub fn begin_handshake(&self, address: IpAddr) -> Result<ConnectionPermit, ConnectionRefused> {
        self.handshakes.admit(address)
    }

    /// Registers a connection after its handshake. It may be evicted until its permit is set busy.
    pub fn establish(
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
