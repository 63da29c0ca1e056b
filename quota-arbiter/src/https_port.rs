//! Serves HTTP/1.1 over TLS at one port: bounded connections, time limits and a graceful end.
//!
//! One task accepts, each connection has a task of its own. Requests carry the role in the client's
//! certificate as [`ClientConnection`]; what a role may do is decided elsewhere.
//!
//! A connection is closed with its next response once the arbiter has new certificates or the
//! client's certificate has expired, so that the client must authenticate again.

use std::{
    io,
    net::SocketAddr,
    sync::Arc,
    time::{Duration, SystemTime},
};

use arbiter_api::CertificateRole;
use axum::{
    Extension, Router,
    extract::{Request, State},
    middleware::{self, Next},
    response::{IntoResponse as _, Response},
};
use common::http::secure_responses;
use common::{certificates, connections::ConnectionPermit};
use http::{HeaderValue, header::CONNECTION};
use hyper::server::conn::http1;
use hyper_util::{
    rt::{TokioIo, TokioTimer},
    server::graceful::{GracefulShutdown, Watcher},
    service::TowerToHyperService,
};
use region_api::Code;
use rustls::ServerConfig;
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::{TlsAcceptor, server::TlsStream};
use tokio_util::sync::CancellationToken;

use crate::{
    connections::{LogRateLimit, PortConnections},
    http::{Refusal, identify_requests},
    limits::{DRAIN_TIMEOUT, HANDSHAKE_TIMEOUT, HEADER_SIZE_MAX_BYTES, HEADER_TIMEOUT},
    tls::{self, ActiveCertificates, TlsIdentity},
};

/// The client of a connection, as a request extension.
#[derive(Clone, Debug)]
pub struct ClientConnection {
    /// The role in its certificate, or why there is none; `None` where no certificate is asked for.
    pub role: Option<Result<CertificateRole, String>>,
    permit: Arc<ConnectionPermit>,
}

impl ClientConnection {
    /// Protects the connection from eviction until it ends, because its client is known.
    pub(crate) fn protect(&self) {
        self.permit.set_busy();
    }
}

/// The limits of a connection's lifetime.
#[derive(Clone)]
struct ConnectionLifetime {
    certificates: Arc<ActiveCertificates>,
    /// The certificates at the time of the handshake.
    identity: Arc<TlsIdentity>,
    /// When the client's certificate expires.
    expires_at: Option<SystemTime>,
}

/// The two ports of an arbiter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ApiPort {
    /// For other arbiters, regions and operators with a client certificate.
    Peers,
    /// For operators with a token.
    Operators,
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
    certificates: Arc<ActiveCertificates>,
    router: Router,
    shutdown: CancellationToken,
) {
    let server = Arc::new(HttpsPort::new(port, certificates, router, shutdown.clone()));
    let graceful = GracefulShutdown::new();
    loop {
        let (stream, address) = tokio::select! {
            biased;
            () = shutdown.cancelled() => break,
            accepted = listener.accept() => match accepted {
                Ok(accepted) => accepted,
                Err(error) => {
                    // Mostly the limit on open files: connections wait in the kernel meanwhile.
                    tracing::warn!(%error, "http.accept_failed");
                    tokio::time::sleep(Duration::from_millis(50)).await;
                    continue;
                }
            },
        };
        match server.connections.begin_handshake(address.ip()) {
            Ok(handshake) => {
                let watcher = graceful.watcher();
                tokio::spawn(server.clone().serve_connection(stream, address, handshake, watcher));
            }
            Err(_) => count_refused(),
        }
    }
    drop(listener);
    if tokio::time::timeout(DRAIN_TIMEOUT, graceful.shutdown()).await.is_err() {
        tracing::warn!("http.requests_aborted_at_shutdown");
    }
}

/// Everything that the connections of one port share.
struct HttpsPort {
    port: ApiPort,
    certificates: Arc<ActiveCertificates>,
    router: Router,
    http: http1::Builder,
    connections: PortConnections,
    failure_log: LogRateLimit,
    shutdown: CancellationToken,
}

/// The certificate that a client showed.
struct ClientCertificate {
    role: Result<CertificateRole, String>,
    expires_at: Option<SystemTime>,
}

impl HttpsPort {
    fn new(
        port: ApiPort,
        certificates: Arc<ActiveCertificates>,
        router: Router,
        shutdown: CancellationToken,
    ) -> Self {
        let mut http = http1::Builder::new();
        http.timer(TokioTimer::new())
            .header_read_timeout(HEADER_TIMEOUT)
            .max_header_size(HEADER_SIZE_MAX_BYTES);
        let (connections, failure_log) = (PortConnections::new(), LogRateLimit::new());
        Self { port, certificates, router, http, connections, failure_log, shutdown }
    }

    async fn serve_connection(
        self: Arc<Self>,
        stream: TcpStream,
        address: SocketAddr,
        handshake: ConnectionPermit,
        watcher: Watcher,
    ) {
        let identity = self.certificates.now();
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
        let expires_at = certificate.as_ref().and_then(|certificate| certificate.expires_at);
        let role = certificate.map(|certificate| certificate.role);
        let known_role = role.clone().and_then(Result::ok);
        let Ok(permit) = self.connections.establish(known_role, address.ip()) else {
            return count_refused();
        };
        drop(handshake);
        let permit = Arc::new(permit);
        let client = ClientConnection { role, permit: permit.clone() };
        let certificates = self.certificates.clone();
        let lifetime = ConnectionLifetime { certificates, identity, expires_at };
        let service = connection_service(self.router.clone(), client, lifetime);
        let connection = self.http.serve_connection(TokioIo::new(stream), service);
        tokio::select! {
            ended = watcher.watch(connection) => if let Err(error) = ended {
                tracing::debug!(%error, %address, "http.connection_failed");
            },
            () = permit.evicted() => count_evicted(),
        }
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
    stream.set_nodelay(true)?;
    let accepting = TlsAcceptor::from(config).accept(stream);
    let timed_out = |_| io::Error::new(io::ErrorKind::TimedOut, "the handshake took too long");
    tokio::time::timeout(HANDSHAKE_TIMEOUT, accepting).await.map_err(timed_out)?
}

fn client_certificate(stream: &TlsStream<TcpStream>) -> Option<ClientCertificate> {
    let certificate = stream.get_ref().1.peer_certificates()?.first()?;
    let expires_at = certificates::expires_at(certificate);
    Some(ClientCertificate { role: tls::role(certificate), expires_at })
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
/// expired certificate.
async fn limit_lifetime(
    State(lifetime): State<ConnectionLifetime>,
    request: Request,
    next: Next,
) -> Response {
    let expired = lifetime.expires_at.is_some_and(|until| SystemTime::now() > until);
    let mut response = if expired {
        tracing::warn!(path = request.uri().path(), "http.expired_certificate_refused");
        Refusal::new(Code::Unauthenticated, "your certificate has expired").into_response()
    } else {
        next.run(request).await
    };
    if expired || !Arc::ptr_eq(&lifetime.certificates.now(), &lifetime.identity) {
        response.headers_mut().insert(CONNECTION, HeaderValue::from_static("close"));
    }
    response
}
