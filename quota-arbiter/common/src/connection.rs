//! The client of a connection, as the routes see it.

use std::{net::IpAddr, sync::Arc};

use arbiter_api::CertificateRole;
use common::connections::ConnectionPermit;

/// The client of a connection, as a request extension.
#[derive(Clone, Debug)]
pub struct ClientConnection {
    /// The role in its certificate, or why there is none; `None` where no certificate is asked for.
    pub role: Option<Result<CertificateRole, String>>,
    pub permit: Arc<ConnectionPermit>,
}

impl ClientConnection {
    /// Protects the connection from eviction until it ends, because its client is known.
    pub fn protect(&self) {
        self.permit.set_busy();
    }
}

/// A request extension: the request came by the console's own address, at this arbiter or at a
/// follower that passed it on. No client can set it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConsoleOrigin {
    /// The browser's origin without a slash, such as `https://office.example.org`.
    pub origin: String,
    /// The browser's address.
    pub client: IpAddr,
}

impl ConsoleOrigin {
    /// Whether this is a local cluster. Only its arbiters serve plain HTTP, and only on loopback.
    pub fn is_local(&self) -> bool {
        self.origin.starts_with("http://")
    }
}
