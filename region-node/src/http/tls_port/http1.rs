//! An HTTP/1.1 connection of the TLS port. It is busy and idle like those of the plain port.

use axum::body::Body;
use common::connections::ConnectionPermit;
use common::http_server::{ClientBody, answer, protocol, run_connection};
use http::Request;
use hyper::body::Incoming;
use hyper::service::service_fn;
use hyper_util::rt::TokioIo;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use tokio::net::TcpStream;
use tokio_rustls::server::TlsStream;
use tokio_util::sync::CancellationToken;
use tower::util::MapRequest;

use super::client_admission::ConnectionService;
use crate::limits;

/// Serves the connection until it ends, is evicted, or has waited too long for its client.
pub(super) fn serve<S: ConnectionService>(
    stream: Box<TlsStream<TcpStream>>,
    service: S,
    permit: ConnectionPermit,
    idle_timeout: Duration,
    stop: CancellationToken,
) -> impl Future<Output = ()> + Send {
    let (permit, has_request) = (Arc::new(permit), Arc::new(AtomicBool::new(false)));
    let service = MapRequest::new(service, |request: Request<ClientBody>| request.map(Body::new));
    let service = service_fn({
        let (permit, has_request) = (permit.clone(), has_request.clone());
        move |request: Request<Incoming>| {
            has_request.store(true, Ordering::Relaxed);
            answer(&service, request, permit.clone())
        }
    });
    // With `half_close`, a client that leaves does not cancel its handler midway.
    let connection = protocol().half_close(true).serve_connection(TokioIo::new(stream), service);
    let mut connection = Box::pin(connection);

    run_connection(permit, idle_timeout, async move {
        let has_begun = pin!(async {
            tokio::time::sleep(limits::FIRST_REQUEST_TIMEOUT).await;
            has_request.load(Ordering::Relaxed)
        });
        tokio::select! {
            biased;
            ended = connection.as_mut() => return ended,
            false = has_begun => return Ok(()),
            () = stop.cancelled() => {}
        }
        connection.as_mut().graceful_shutdown();
        connection.await
    })
}
