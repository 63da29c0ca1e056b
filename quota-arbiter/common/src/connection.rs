//! The client of a connection, as the routes see it.

use std::sync::Arc;

use arbiter_api::CertificateRole;
use common::connections::ConnectionPermit;

/// The client of a connection, as a request extension.
#[derive(Clone, Debug)]
pub struct ClientConnection {
    /// The role in its certificate, or why there is none; `None` where no certificate is asked for.
    pub role: Option<Result<CertificateRole, String>>,
    #[doc(hidden)]
    pub permit: Arc<ConnectionPermit>,
}

impl ClientConnection {
    /// Protects the connection from eviction until it ends, because its client is known.
    #[doc(hidden)]
    pub fn protect(&self) {
        self.permit.set_busy();
    }
}
