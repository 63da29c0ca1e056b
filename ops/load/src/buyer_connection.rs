//! A buyer's own connection to a region, so that each visit costs the node a TLS handshake.

use crate::buyer_request::BuyerRequest;
use crate::http_connection::HttpConnection;
use crate::limits::{BUYER_REQUEST_TIMEOUT, HANDSHAKE_TIMEOUT};
use crate::opening_client::{GuestStream, GuestTarget};
use http::StatusCode;
use std::io::{self, ErrorKind};
use std::net::Ipv4Addr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use tokio::sync::Mutex;
use tokio::time::timeout;

/// Opens with the first request, and again after a failed one.
pub(crate) struct BuyerConnection {
    pub(crate) target: Arc<GuestTarget>,
    pub(crate) source: Ipv4Addr,
    /// From the mail of an offer.
    pub(crate) hold_key: Option<String>,
    /// Counts the requests of the whole crowd.
    pub(crate) requests: Arc<AtomicU64>,
    /// Without HTTP buffers, because a buyer mostly waits.
    pub(crate) stream: Mutex<Option<Box<dyn GuestStream>>>,
}

impl BuyerConnection {
    /// `None` if the request goes to another server.
    pub(crate) fn encode(&self, request: &BuyerRequest<'_>) -> Option<String> {
        let path = request.path_at(&self.target.origin)?;
        Some(request.encode_with_key(&self.target.host, path, self.hold_key.as_deref()))
    }

    /// Sends a request once, and returns the status and the body of its response.
    pub(crate) async fn send(&self, request: &[u8]) -> io::Result<(StatusCode, Vec<u8>)> {
        let mut kept = self.stream.lock().await;
        let stream = match kept.take() {
            Some(stream) => stream,
            None => {
                let opened = timeout(HANDSHAKE_TIMEOUT, self.target.connect(self.source)).await;
                opened.map_err(|_| timed_out("the TLS handshake"))??
            }
        };
        let mut connection = HttpConnection::new(stream);

        self.requests.fetch_add(1, Relaxed);
        let answered = timeout(BUYER_REQUEST_TIMEOUT, connection.exchange(request)).await;
        let response = answered.map_err(|_| timed_out("the request"))??;
        let status = StatusCode::from_u16(response.status).map_err(io::Error::other)?;
        let body = response.body.to_vec();

        if connection.is_reusable() {
            *kept = Some(connection.into_stream());
        }
        Ok((status, body))
    }
}

fn timed_out(step: &str) -> io::Error {
    io::Error::new(ErrorKind::TimedOut, format!("{step} timed out"))
}
