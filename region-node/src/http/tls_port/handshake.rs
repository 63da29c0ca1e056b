//! Accepts connections, makes their TLS handshakes, and passes them to their version of HTTP.
//!
//! Invariant: a client causes no cryptography before it is admitted, has sent its whole hello, and
//! has got a turn. During the handshake it counts as idle, so a full table may close it.

use anyhow::Context as _;
use common::connections::{ConnectionPermit, ConnectionTable};
use common::http_server::accept_connections;
use common::limits::DRAIN_TIMEOUT;
use futures::FutureExt as _;
use futures::future::BoxFuture;
use metrics::counter;
use nix::sys::prctl;
use nix::sys::socket::{setsockopt, sockopt};
use rustls::server::Acceptor;
use std::io;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;
use tokio::net::{TcpListener, TcpStream};
use tokio::time::error::Elapsed;
use tokio::time::timeout;
use tokio_rustls::LazyConfigAcceptor;
use tokio_rustls::server::TlsStream;
use tokio_util::sync::CancellationToken;

use super::batched_socket::BatchedSocket;
use super::client_admission::ClientAdmission;
use super::{http1, http2};
use crate::config::public_tls::{PublicTlsConfig, ShopCertificate};
use crate::limits;

/// A bound port and its certificate.
pub(crate) struct TlsPort {
    listener: TcpListener,
    certificate: ShopCertificate,
    idle_timeout: Duration,
}

impl TlsPort {
    pub(crate) fn new(listener: TcpListener, config: &PublicTlsConfig) -> anyhow::Result<Self> {
        // Connections inherit it. The kernel then ends those whose client takes no data.
        let unread_ms = limits::UNREAD_ANSWER_TIMEOUT.as_millis() as u32;
        setsockopt(&listener, sockopt::TcpUserTimeout, &unread_ms)
            .context("public.tls.listen: cannot set TCP_USER_TIMEOUT")?;
        // `h2` never touches half of its buffers. In huge pages, that half would take memory too.
        if let Err(error) = prctl::set_thp_disable(true) {
            tracing::warn!(%error, "tls.huge_pages_not_disabled");
        }
        let idle_timeout = Duration::from_millis(config.idle_timeout_ms);
        Ok(Self { listener, certificate: config.watch_certificate()?, idle_timeout })
    }

    /// Serves until `shutdown` fires and the requests in progress are answered.
    pub(crate) async fn serve<A: ClientAdmission>(
        self,
        clients: A,
        table: Arc<ConnectionTable>,
        shutdown: CancellationToken,
    ) {
        let Self { listener, certificate, idle_timeout } = self;
        let opener = Arc::new(ConnectionOpener { clients, table, certificate, idle_timeout });
        accept_connections(listener, &shutdown, DRAIN_TIMEOUT, |stream, address, watcher| {
            // Before the task runs, so that a long run queue cannot take all open files.
            let connected = address.ip().to_canonical();
            let Some(permit) = opener.take_place(connected) else { return };
            // A token of its own, because each look at a token takes its lock.
            let stop = shutdown.child_token();
            // Two boxes, so that an open connection does not keep the memory of its handshake.
            let opening = opener.clone().open(stream, connected, permit, stop).boxed();
            tokio::spawn(async move {
                let connection = opening.await;
                if let Some(connection) = connection {
                    connection.await;
                }
                drop(watcher);
            });
        })
        .await;
    }
}

#[derive(Debug, thiserror::Error)]
enum HandshakeError {
    #[error("the first certificate is not issued yet")]
    NoCertificate,
    #[error(transparent)]
    Failed(#[from] io::Error),
    #[error("the client is too slow")]
    TimedOut(#[from] Elapsed),
    #[error("no turn in time")]
    Overloaded,
}

struct ConnectionOpener<A> {
    clients: A,
    table: Arc<ConnectionTable>,
    certificate: ShopCertificate,
    idle_timeout: Duration,
}

impl<A: ClientAdmission> ConnectionOpener<A> {
    fn take_place(&self, address: IpAddr) -> Option<ConnectionPermit> {
        let permit = self.table.admit_unlimited(address).ok();
        if permit.is_none() {
            counter!("boxoffice_http_connections_refused_total", "reason" => "full").increment(1);
        }
        permit
    }

    /// Returns the future that serves the connection after its handshake.
    async fn open(
        self: Arc<Self>,
        mut stream: TcpStream,
        connected: IpAddr,
        mut permit: ConnectionPermit,
        stop: CancellationToken,
    ) -> Option<BoxFuture<'static, ()>> {
        let (client, service) = tokio::select! {
            biased;
            admitted = self.clients.admit(&mut stream, connected) => admitted?,
            () = permit.evicted() => return None,
        };
        if client != connected {
            drop(permit);
            permit = self.take_place(client)?;
        }

        let handshake = tokio::select! {
            biased;
            () = stop.cancelled() => return None,
            () = permit.evicted() => {
                counter!("boxoffice_http_connections_evicted_total").increment(1);
                return None;
            }
            handshake = self.shake_hands(stream) => handshake,
        };
        let stream = handshake.inspect_err(|error| record_failure(client, error)).ok()?;

        permit.set_idle();
        if stream.get_ref().1.alpn_protocol() == Some(b"h2".as_slice()) {
            counter!("boxoffice_tls_handshakes_total", "result" => "http2").increment(1);
            let socket = BatchedSocket::new(stream);
            return Some(http2::serve(socket, service, permit, self.idle_timeout, stop).boxed());
        }
        counter!("boxoffice_tls_handshakes_total", "result" => "http1").increment(1);
        Some(http1::serve(Box::new(stream), service, permit, self.idle_timeout, stop).boxed())
    }

    /// Each step has its own time limit. With a common one, an overloaded node would spend its
    /// turns on handshakes whose time is nearly over.
    async fn shake_hands(&self, stream: TcpStream) -> Result<TlsStream<TcpStream>, HandshakeError> {
        let settings = Option::clone(&self.certificate.load());
        let settings = settings.ok_or(HandshakeError::NoCertificate)?;
        let hello = LazyConfigAcceptor::new(Acceptor::default(), stream);
        let hello = timeout(limits::HANDSHAKE_STEP_TIMEOUT, hello).await??;

        let turn = self.clients.requests().wait_for_handshake();
        timeout(limits::HANDSHAKE_TURN_TIMEOUT, turn)
            .await
            .map_err(|_| HandshakeError::Overloaded)?;

        Ok(timeout(limits::HANDSHAKE_STEP_TIMEOUT, hello.into_stream(settings)).await??)
    }
}

fn record_failure(client: IpAddr, error: &HandshakeError) {
    let result = match error {
        HandshakeError::NoCertificate | HandshakeError::Failed(_) => "failed",
        HandshakeError::TimedOut(_) => "timed_out",
        HandshakeError::Overloaded => "overloaded",
    };
    counter!("boxoffice_tls_handshakes_total", "result" => result).increment(1);
    tracing::debug!(%client, %error, "tls.handshake_failed");
}
