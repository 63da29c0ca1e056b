//! Serves HTTP/1.1, plain or over TLS, with limits per client and a graceful shutdown.
//!
//! Concurrency: one task accepts, and each connection has its own task. All end when `shutdown`
//! fires and their requests have been answered, or after the drain time. Connections share a
//! [`ConnectionTable`], which is locked when a connection opens or closes, never for a request.
//!
//! A connection is busy from the last byte of a request until its response is made. The rest of the
//! time it waits for its client: by default for [`limits::IDLE_TIMEOUT`]. A full table may close it
//! earlier to make room. So clients that stay silent, send half a request or read no responses
//! cannot keep others out.

use crate::certificates::CertificateHolder;
use crate::connections::{ConnectionLimits, ConnectionPermit, ConnectionRefused, ConnectionTable};
use crate::http::{NO_STORE, SECURITY_HEADERS};
use axum::body::{Body, Bytes, HttpBody};
use axum::response::Response;
use common_api::{Code, Problem};
use http::Request;
use http_body_util::BodyExt as _;
use hyper::body::{Frame, Incoming, SizeHint};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::TokioIo;
use hyper_util::server::graceful::{GracefulShutdown, Watcher};
use rustls::pki_types::CertificateDer;
use std::convert::Infallible;
use std::net::{IpAddr, SocketAddr};
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::server::TlsStream;
use tokio_util::sync::CancellationToken;

use crate::limits;
use crate::tls::TlsAcceptor;

/// Limits of a port for operators.
pub fn admin_connections() -> ConnectionLimits {
    let most = limits::ADMIN_CONNECTIONS_MAX;
    ConnectionLimits { total_max: most, per_network_max: most, trusted_networks: Vec::new() }
}

/// Serves until `shutdown` fires and the requests in progress are answered. Connections beyond the
/// limits get `429` or `503` and are closed. `service` creates a service for each connection: it is
/// cloned for each request, and a reference count shared by all connections would move between
/// processors with every request.
pub async fn serve<S>(
    listener: TcpListener,
    tls: Option<TlsAcceptor>,
    service: impl Fn(IpAddr) -> S,
    connections: ConnectionLimits,
    shutdown: CancellationToken,
) where
    S: tower::Service<Request<ClientBody>, Response = Response, Error = Infallible>,
    S: Clone + Send + 'static,
    S::Future: Send,
{
    serve_with_changing_tls(listener, || tls.clone(), service, connections, shutdown).await;
}

/// Like [`serve`], but asks `tls` for each new connection. If the client shows a certificate with a
/// role, its requests have the extension `Arc<CertificateHolder>`.
pub async fn serve_with_changing_tls<S>(
    listener: TcpListener,
    tls: impl Fn() -> Option<TlsAcceptor>,
    service: impl Fn(IpAddr) -> S,
    connections: ConnectionLimits,
    shutdown: CancellationToken,
) where
    S: tower::Service<Request<ClientBody>, Response = Response, Error = Infallible>,
    S: Clone + Send + 'static,
    S::Future: Send,
{
    let idle_timeout = limits::IDLE_TIMEOUT;
    serve_with_idle_timeout(listener, tls, service, connections, idle_timeout, shutdown).await;
}

/// Like [`serve_with_changing_tls`], but a connection waits for its client for `idle_timeout`.
pub(crate) async fn serve_with_idle_timeout<S>(
    listener: TcpListener,
    tls: impl Fn() -> Option<TlsAcceptor>,
    service: impl Fn(IpAddr) -> S,
    connections: ConnectionLimits,
    idle_timeout: Duration,
    shutdown: CancellationToken,
) where
    S: tower::Service<Request<ClientBody>, Response = Response, Error = Infallible>,
    S: Clone + Send + 'static,
    S::Future: Send,
{
    let connections = ConnectionTable::new(connections);
    serve_in_table(listener, tls, service, connections, idle_timeout, shutdown).await;
}

/// Like [`serve_with_idle_timeout`], with a table that other ports may share.
pub async fn serve_in_table<S>(
    listener: TcpListener,
    tls: impl Fn() -> Option<TlsAcceptor>,
    service: impl Fn(IpAddr) -> S,
    connections: Arc<ConnectionTable>,
    idle_timeout: Duration,
    shutdown: CancellationToken,
) where
    S: tower::Service<Request<ClientBody>, Response = Response, Error = Infallible>,
    S: Clone + Send + 'static,
    S::Future: Send,
{
    accept_connections(listener, &shutdown, limits::DRAIN_TIMEOUT, |stream, address, watcher| {
        let permit = match connections.admit(address.ip()) {
            Ok(permit) => Arc::new(permit),
            Err(reason) => return refuse(&stream, reason),
        };
        let (service, tracked) = (service(address.ip()), permit.clone());
        let Some(tls) = tls() else {
            let service = service_fn(move |request| answer(&service, request, tracked.clone()));
            let connection =
                watcher.watch(protocol().serve_connection(TokioIo::new(stream), service));
            tokio::spawn(run_connection(permit, idle_timeout, connection));
            return;
        };
        let (handshake, shutdown) = (tls.accept(stream), shutdown.clone());
        tokio::spawn(run_connection(permit, idle_timeout, async move {
            let Some(stream) = shutdown.run_until_cancelled(handshake).await else { return Ok(()) };
            let stream = stream?;
            let holder = shown_certificate(&stream).and_then(CertificateHolder::of).map(Arc::new);
            let service = service_fn(move |mut request: Request<Incoming>| {
                if let Some(holder) = &holder {
                    request.extensions_mut().insert(holder.clone());
                }
                answer(&service, request, tracked.clone())
            });
            let connection = protocol().serve_connection(TokioIo::new(stream), service);
            watcher.watch(connection).await.map_err(std::io::Error::other)
        }));
    })
    .await;
}

/// Gives each new connection to `start`, which admits it and spawns its task. When `shutdown`
/// fires, closes the port and waits up to `drain_timeout` for the connections that have a watcher.
pub async fn accept_connections(
    listener: TcpListener,
    shutdown: &CancellationToken,
    drain_timeout: Duration,
    mut start: impl FnMut(TcpStream, SocketAddr, Watcher),
) {
    let graceful = GracefulShutdown::new();
    while let Some(accepted) = shutdown.run_until_cancelled(listener.accept()).await {
        match accepted {
            // Each response is one small write; Nagle's algorithm would only delay it.
            Ok((stream, address)) if stream.set_nodelay(true).is_ok() => {
                start(stream, address, graceful.watcher());
            }
            // Usually out of file descriptors. Waiting loses no connection; some will close.
            Err(error) if !is_connection_error(&error) => {
                tracing::warn!(%error, "http.accept_failed");
                tokio::time::sleep(limits::ACCEPT_RETRY).await;
            }
            // The client has reset the connection already.
            Ok(_) | Err(_) => {}
        }
    }
    drop(listener);
    if tokio::time::timeout(drain_timeout, graceful.shutdown()).await.is_err() {
        tracing::warn!("http.drain_timed_out");
    }
}

/// The certificate that the client showed in its handshake.
pub fn shown_certificate(stream: &TlsStream<TcpStream>) -> Option<&CertificateDer<'static>> {
    stream.get_ref().1.peer_certificates()?.first()
}

/// Settings of HTTP/1.1.
pub fn protocol() -> http1::Builder {
    let mut builder = http1::Builder::new();
    // hyper's own timeout would cost each request a timer.
    builder.header_read_timeout(None::<Duration>).max_header_size(limits::HEADER_MAX_BYTES);
    builder
}

/// Runs a connection until it ends, is evicted, or has waited too long for its client.
pub async fn run_connection<E: std::fmt::Display>(
    permit: Arc<ConnectionPermit>,
    idle_timeout: Duration,
    connection: impl Future<Output = Result<(), E>>,
) {
    tokio::select! {
        biased;
        // Errors are the client's: connection reset, not HTTP. There is nothing to clean up.
        ended = connection => if let Err(error) = ended {
            tracing::debug!(%error, "http.connection_failed");
        },
        () = permit.evicted() => {
            ::metrics::counter!("boxoffice_http_connections_evicted_total").increment(1);
        }
        () = permit.idle_for(idle_timeout) => {}
    }
}

fn is_connection_error(error: &std::io::Error) -> bool {
    use std::io::ErrorKind::{ConnectionAborted, ConnectionRefused, ConnectionReset};
    matches!(error.kind(), ConnectionAborted | ConnectionRefused | ConnectionReset)
}

/// Sends the reason for closing a new connection: a single write, without reading a request.
fn refuse(stream: &TcpStream, reason: ConnectionRefused) {
    let (name, code, detail) = match reason {
        ConnectionRefused::NetworkLimit => {
            ("network_limit", Code::RateLimited, "too many connections from your network")
        }
        ConnectionRefused::Full => ("full", Code::Overloaded, "too many connections"),
    };
    ::metrics::counter!("boxoffice_http_connections_refused_total", "reason" => name).increment(1);
    let retry = limits::RETRY_AFTER;
    let problem = Problem::new(code, detail).retry_after_ms(retry.as_millis() as u64);
    let body = serde_json::to_string(&problem).unwrap_or_default();
    let security_headers = SECURITY_HEADERS
        .each_ref()
        .map(|(name, value)| format!("{name}: {}\r\n", value.to_str().unwrap_or_default()))
        .concat();
    let answer = format!(
        "HTTP/1.1 {} {}\r\ncontent-type: {}\r\nretry-after: {}\r\nconnection: close\r\n\
         cache-control: {NO_STORE}\r\n{security_headers}content-length: {}\r\n\r\n{body}",
        problem.status,
        problem.title,
        Problem::CONTENT_TYPE,
        retry.as_secs(),
        body.len(),
    );
    if stream.try_write(answer.as_bytes()).is_err() {
        tracing::debug!("http.refusal_not_sent");
    }
}

/// Handles a request, and marks its connection as busy meanwhile.
pub fn answer<S>(
    service: &S,
    request: Request<Incoming>,
    connection: Arc<ConnectionPermit>,
) -> impl Future<Output = Result<Response, Infallible>> + Send + use<S>
where
    S: tower::Service<Request<ClientBody>, Response = Response, Error = Infallible> + Clone,
    S::Future: Send,
{
    let complete = request.body().is_end_stream();
    let request = request.map(|incoming| ClientBody { incoming, connection: connection.clone() });
    let answering = tower::Service::call(&mut service.clone(), request);
    async move {
        // Not earlier: hyper polls this future only after the client has read the previous
        // responses.
        if complete {
            connection.set_busy();
        } else {
            // The body has a time limit of its own.
            connection.set_idle();
        }
        let Ok(answer) = answering.await;
        let idle_later = IdleWhenDropped(connection);
        if answer.body().size_hint().exact().is_some() {
            return Ok(answer);
        }
        // An event stream keeps its connection busy until it ends.
        Ok(answer.map(|body| {
            Body::new(body.map_frame(move |frame| {
                idle_later.0.set_busy();
                frame
            }))
        }))
    }
}

/// Marks a connection as idle when its response has been made.
struct IdleWhenDropped(Arc<ConnectionPermit>);

impl Drop for IdleWhenDropped {
    fn drop(&mut self) {
        self.0.set_idle();
    }
}

/// A request's body. The connection becomes busy when its last byte has arrived.
pub struct ClientBody {
    incoming: Incoming,
    connection: Arc<ConnectionPermit>,
}

impl HttpBody for ClientBody {
    type Data = Bytes;
    type Error = hyper::Error;

    fn poll_frame(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, hyper::Error>>> {
        let this = self.get_mut();
        let frame = Pin::new(&mut this.incoming).poll_frame(cx);
        // The end of a chunked body is only visible as `None`.
        if matches!(frame, Poll::Ready(None)) || frame.is_ready() && this.incoming.is_end_stream() {
            this.connection.set_busy();
        }
        frame
    }

    fn is_end_stream(&self) -> bool {
        self.incoming.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.incoming.size_hint()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::Router;
    use axum::routing::{get, post};
    use tokio::io::{AsyncReadExt, AsyncWriteExt};

    /// Lets a test decide how long a request to `/slow` is in progress.
    #[derive(Clone, Default)]
    struct SlowRequest {
        begun: CancellationToken,
        may_end: CancellationToken,
    }

    async fn start(
        total_max: usize,
        per_network_max: usize,
        slow: SlowRequest,
    ) -> (SocketAddr, CancellationToken, tokio::task::JoinHandle<()>) {
        let limits = ConnectionLimits { total_max, per_network_max, trusted_networks: Vec::new() };
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let wait = move || {
            slow.begun.cancel();
            slow.may_end.clone().cancelled_owned()
        };
        let router = Router::new()
            .route("/", get(|| async { "hello" }))
            .route("/echo", post(|body: String| async { body }))
            .route("/slow", get(wait));
        let shutdown = CancellationToken::new();
        let task =
            tokio::spawn(serve(listener, None, move |_| router.clone(), limits, shutdown.clone()));
        (address, shutdown, task)
    }

    async fn read_all(stream: &mut TcpStream) -> String {
        let mut text = Vec::new();
        stream.read_to_end(&mut text).await.unwrap();
        String::from_utf8(text).unwrap()
    }

    /// Opens a connection and waits until the server has accepted it.
    async fn connect(address: SocketAddr, request: &str) -> TcpStream {
        let mut stream = TcpStream::connect(address).await.unwrap();
        stream.write_all(request.as_bytes()).await.unwrap();
        tokio::time::sleep(Duration::from_millis(50)).await;
        stream
    }

    const SLOW: &str = "GET /slow HTTP/1.1\r\nhost: x\r\n\r\n";

    #[tokio::test]
    async fn a_full_server_refuses_connections_only_while_all_others_are_busy() {
        let slow = SlowRequest::default();
        let (address, shutdown, _task) = start(1, 1_000, slow.clone()).await;
        let mut first = connect(address, SLOW).await;
        slow.begun.cancelled().await;
        let answer = read_all(&mut connect(address, "").await).await;
        assert!(
            answer.starts_with("HTTP/1.1 503 ") && answer.contains("retry-after: 2"),
            "{answer}"
        );
        assert_eq!(problem(&answer).code, Code::Overloaded);
        slow.may_end.cancel();
        let mut begun = [0; 12];
        first.read_exact(&mut begun).await.unwrap();
        assert_eq!(&begun, b"HTTP/1.1 200", "the busy connection was kept");
        let mut second =
            connect(address, "GET / HTTP/1.1\r\nhost: x\r\nconnection: close\r\n\r\n").await;
        assert!(read_all(&mut second).await.ends_with("hello"));
        read_all(&mut first).await;
        shutdown.cancel();
    }

    #[tokio::test]
    async fn a_half_sent_body_does_not_keep_a_connection_open_on_a_full_server() {
        let (address, shutdown, _task) = start(1, 1_000, SlowRequest::default()).await;
        let head = "POST /echo HTTP/1.1\r\nhost: x\r\ncontent-length: 9\r\n\r\nhalf";
        let mut half = connect(address, head).await;
        let _newcomer = connect(address, SLOW).await;
        assert_eq!(read_all(&mut half).await, "", "closed without an answer");
        shutdown.cancel();
    }

    #[tokio::test]
    async fn a_network_with_too_many_connections_gets_a_problem_document() {
        let (address, shutdown, _task) = start(100, 2, SlowRequest::default()).await;
        let _open = [connect(address, "").await, connect(address, "").await];
        assert_eq!(
            problem(&read_all(&mut connect(address, "").await).await).code,
            Code::RateLimited
        );
        shutdown.cancel();
    }

    #[tokio::test]
    async fn shutdown_waits_for_requests_in_progress() {
        let slow = SlowRequest::default();
        let (address, shutdown, task) = start(100, 100, slow.clone()).await;
        let mut stream = TcpStream::connect(address).await.unwrap();
        stream.write_all(b"GET /slow HTTP/1.1\r\nhost: x\r\n\r\n").await.unwrap();
        slow.begun.cancelled().await;
        shutdown.cancel();
        tokio::time::sleep(Duration::from_millis(50)).await;
        assert!(!task.is_finished(), "the server did not wait");
        slow.may_end.cancel();
        assert!(read_all(&mut stream).await.starts_with("HTTP/1.1 200 "));
        task.await.unwrap();
        assert!(
            TcpStream::connect(address).await.is_err(),
            "no connection may be accepted after shutdown"
        );
    }

    fn problem(answer: &str) -> Problem {
        let (head, body) = answer.split_once("\r\n\r\n").unwrap();
        assert!(head.contains(&format!("\r\ncontent-length: {}", body.len())), "{head}");
        assert!(head.contains("\r\nx-content-type-options: nosniff\r\n"), "{head}");
        let problem: Problem = serde_json::from_str(body).unwrap();
        assert!(head.starts_with(&format!("HTTP/1.1 {} ", problem.status)), "{head}");
        problem
    }

    #[tokio::test]
    async fn a_malformed_request_gets_an_error_and_ends_its_connection() {
        let (address, shutdown, _task) = start(100, 100, SlowRequest::default()).await;
        let valid = "GET / HTTP/1.1\r\nhost: x\r\n\r\n";
        let after_valid = format!("{valid}hello\r\n\r\n");
        // Exactly as many bytes as the server reads before it responds: with unread bytes, closing
        // the connection would discard the response.
        let long = "a".repeat(limits::HEADER_MAX_BYTES);
        let long = format!("GET / HTTP/1.1\r\nhost: x\r\nx-long: {long}");
        for (malformed, status) in [(&after_valid, 400), (&long, 431)] {
            let answers = read_all(&mut connect(address, malformed).await).await;
            let last = &answers[answers.rfind("HTTP/1.1 ").unwrap()..];
            assert!(last.starts_with(&format!("HTTP/1.1 {status} ")), "{answers}");
        }
        shutdown.cancel();
    }
}
