//! Serves HTTP/1.1 over TLS at one port: bounded connections, time limits and a graceful end.
//!
//! One task accepts, each connection has a task of its own. Requests carry the role in the client's
//! certificate as [`ClientConnection`]; what a role may do is decided elsewhere.
//!
//! A connection is closed with its next response once the arbiter has new certificates or the
//! client's certificate has expired or was revoked, so that the client must authenticate again.
//!
//! A ready-made server such as `axum-server` cannot limit or evict connections by their role.

use std::{io, net::SocketAddr, sync::Arc, time::SystemTime};

use arbiter_api::{CertificateRole, KeyFingerprint};
use axum::{
    Extension, Router,
    extract::{Request, State},
    middleware::{self, Next},
    response::{IntoResponse as _, Response},
};
use common::{
    certificates,
    connections::{ConnectionPermit, PortConnections, RoleLimits},
    http::secure_responses,
    http_server::{accept_connections, shown_certificate},
    logging::LogRateLimit,
};
use http::{HeaderValue, header::CONNECTION};
use hyper::server::conn::http1;
use hyper_util::{
    rt::{TokioIo, TokioTimer},
    server::graceful::Watcher,
    service::TowerToHyperService,
};
use region_api::Code;
use rustls::ServerConfig;
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::{TlsAcceptor, server::TlsStream};
use tokio_util::sync::CancellationToken;

use arbiter_common::connection::ClientConnection;

pub use crate::http::router::ApiPort;
use crate::{
    http::{ApiContext, Refusal, identify_requests, router},
    limits::{
        CONNECTIONS_PER_ROLE_MAX, CONNECTIONS_WITHOUT_ROLE_MAX, DRAIN_TIMEOUT, HANDSHAKE_TIMEOUT,
        HANDSHAKES_MAX, HEADER_SIZE_MAX_BYTES, HEADER_TIMEOUT,
    },
    tls::{self, TlsIdentity},
};

const ROLE_LIMITS: RoleLimits = RoleLimits {
    handshakes_max: HANDSHAKES_MAX,
    per_role_max: CONNECTIONS_PER_ROLE_MAX,
    without_role_max: CONNECTIONS_WITHOUT_ROLE_MAX,
};

/// The limits of a connection's lifetime.
#[derive(Clone)]
struct ConnectionLifetime {
    server: Arc<HttpsPort>,
    /// The arbiter's certificates at the time of the handshake.
    identity: Arc<TlsIdentity>,
    client: Option<ClientCertificate>,
}

impl ApiPort {
    fn config(self, identity: &TlsIdentity) -> Arc<ServerConfig> {
        match self {
            Self::Peers => identity.peer_server.clone(),
            Self::Operators => identity.operator_server.clone(),
        }
    }
}

/// Serves until `shutdown` fires and the requests under way are answered.
pub async fn serve(
    listener: TcpListener,
    port: ApiPort,
    context: Arc<ApiContext>,
    shutdown: CancellationToken,
) {
    let server = Arc::new(HttpsPort::new(port, context, shutdown.clone()));
    accept_connections(listener, &shutdown, DRAIN_TIMEOUT, |stream, address, watcher| {
        let Ok(handshake) = server.connections.begin_handshake(address.ip()) else {
            return count_refused();
        };
        tokio::spawn(server.clone().serve_connection(stream, address, handshake, watcher));
    })
    .await;
}

/// Everything that the connections of one port share.
struct HttpsPort {
    port: ApiPort,
    context: Arc<ApiContext>,
    router: Router,
    http: http1::Builder,
    connections: PortConnections<CertificateRole>,
    failure_log: LogRateLimit,
    shutdown: CancellationToken,
}

/// The certificate that a client showed.
#[derive(Clone)]
struct ClientCertificate {
    role: Result<CertificateRole, String>,
    expires_at: Option<SystemTime>,
    key: Option<KeyFingerprint>,
}

impl HttpsPort {
    fn new(port: ApiPort, context: Arc<ApiContext>, shutdown: CancellationToken) -> Self {
        let mut http = http1::Builder::new();
        http.timer(TokioTimer::new())
            .header_read_timeout(HEADER_TIMEOUT)
            .max_header_size(HEADER_SIZE_MAX_BYTES);
        let (connections, failure_log) =
            (PortConnections::new(ROLE_LIMITS), LogRateLimit::default());
        let router = router(context.clone(), port);
        Self { port, context, router, http, connections, failure_log, shutdown }
    }

    async fn serve_connection(
        self: Arc<Self>,
        stream: TcpStream,
        address: SocketAddr,
        handshake: ConnectionPermit,
        watcher: Watcher,
    ) {
        let identity = self.context.certificates.load_full();
        let config = self.port.config(&identity);
        let accepted = tokio::select! {
            accepted = accept_tls(stream, config) => accepted,
            () = handshake.evicted() => return count_evicted(),
            () = self.shutdown.cancelled() => return,
        };
        let stream = match accepted {
            Ok(stream) => stream,
            Err(error) => return self.note_failed_handshake(address, &error),
        };
        let certificate = client_certificate(&stream).filter(|_| self.port == ApiPort::Peers);
        let role = certificate.as_ref().map(|certificate| certificate.role.clone());
        // A thief must not take the places of the region whose certificate was stolen.
        let valid = certificate.as_ref().filter(|shown| self.why_invalid(shown).is_none());
        let known_role = valid.and_then(|certificate| certificate.role.clone().ok());
        let Ok(permit) = self.connections.establish(known_role, address.ip()) else {
            return count_refused();
        };
        drop(handshake);
        let permit = Arc::new(permit);
        let client = ClientConnection { role, permit: permit.clone() };
        let lifetime = ConnectionLifetime { server: self.clone(), identity, client: certificate };
        let service = connection_service(self.router.clone(), client, lifetime);
        let connection = self.http.serve_connection(TokioIo::new(stream), service);
        tokio::select! {
            ended = watcher.watch(connection) => if let Err(error) = ended {
                tracing::debug!(%error, %address, "http.connection_failed");
            },
            () = permit.evicted() => count_evicted(),
        }
    }

    /// Why a certificate that passed the handshake is not accepted now.
    fn why_invalid(&self, certificate: &ClientCertificate) -> Option<&'static str> {
        if certificate.expires_at.is_some_and(|until| SystemTime::now() > until) {
            return Some("your certificate has expired");
        }
        let status = self.context.node.status();
        let is_revoked = certificate.key.is_some_and(|key| status.revoked_keys.contains(&key));
        is_revoked.then_some("your certificate was revoked; ask an operator for its replacement")
    }

    /// The cause is the client: no certificate, a foreign or expired one, or not TLS at all.
    fn note_failed_handshake(&self, address: SocketAddr, error: &io::Error) {
        metrics::counter!("boxoffice_arbiter_handshakes_failed_total").increment(1);
        if let Some(suppressed) = self.failure_log.allow() {
            tracing::info!(%error, %address, suppressed, "tls.handshake_failed");
        }
    }
}

fn count_refused() {
    metrics::counter!("boxoffice_arbiter_connections_refused_total").increment(1);
}

fn count_evicted() {
    metrics::counter!("boxoffice_arbiter_connections_evicted_total").increment(1);
}

async fn accept_tls(
    stream: TcpStream,
    config: Arc<ServerConfig>,
) -> io::Result<TlsStream<TcpStream>> {
    let accepting = TlsAcceptor::from(config).accept(stream);
    let timed_out = |_| io::Error::new(io::ErrorKind::TimedOut, "the handshake took too long");
    tokio::time::timeout(HANDSHAKE_TIMEOUT, accepting).await.map_err(timed_out)?
}

fn client_certificate(stream: &TlsStream<TcpStream>) -> Option<ClientCertificate> {
    let certificate = shown_certificate(stream)?;
    let expires_at = certificates::expires_at(certificate);
    let key = certificates::key_fingerprint(certificate).map(KeyFingerprint);
    Some(ClientCertificate { role: tls::role(certificate), expires_at, key })
}

fn connection_service(
    router: Router,
    client: ClientConnection,
    lifetime: ConnectionLifetime,
) -> TowerToHyperService<Router> {
    let limit_lifetime = middleware::from_fn_with_state(lifetime, limit_lifetime);
    let router = router.layer(Extension(client)).layer(limit_lifetime);
    let router = router.layer(middleware::from_fn(secure_responses));
    TowerToHyperService::new(router.layer(middleware::from_fn(identify_requests)))
}

/// Closes a connection whose lifetime is over with its next response. Refuses requests with an
/// expired or revoked certificate.
async fn limit_lifetime(
    State(lifetime): State<ConnectionLifetime>,
    request: Request,
    next: Next,
) -> Response {
    let ConnectionLifetime { server, identity, client } = lifetime;
    let invalid = client.as_ref().and_then(|certificate| server.why_invalid(certificate));
    let mut response = match invalid {
        None => next.run(request).await,
        Some(reason) => {
            if let Some(suppressed) = server.failure_log.allow() {
                let path = request.uri().path();
                tracing::warn!(path, reason, suppressed, "http.certificate_refused");
            }
            Refusal::new(Code::Unauthenticated, reason).into_response()
        }
    };
    if invalid.is_some() || !Arc::ptr_eq(&server.context.certificates.load(), &identity) {
        response.headers_mut().insert(CONNECTION, HeaderValue::from_static("close"));
    }
    response
}

#[cfg(test)]
mod tests {
    use std::net::{IpAddr, Ipv4Addr};

    use common::connections::ConnectionRefused;

    use super::*;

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
}
