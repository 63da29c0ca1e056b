//! The port and the client of a connection, as the routes see them.

use std::sync::Arc;

use arbiter_api::CertificateRole;
use common::connections::ConnectionPermit;

/// The client of a connection, as a request extension.
#[derive(Clone, Debug)]
pub struct ClientConnection {
    /// The role in its certificate, or why there is none; `None` where no certificate is asked for.
    pub role: Option<Result<CertificateRole, String>>,
    pub(crate) permit: Arc<ConnectionPermit>,
}

impl ClientConnection {
    /// Protects the connection from eviction until it ends, because its client is known.
    pub(crate) fn protect(&self) {
        self.permit.set_busy();
    }
}

/// The two ports of an arbiter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ApiPort {
    /// For other arbiters, regions and operators with a client certificate.
    Peers,
    /// For operators with a token.
    Operators,
}
