//! One HTTP/2 connection with Chromium's settings.

use crate::limits::RESPONSE_MAX_BYTES;
use crate::opening_client::connect_from;
use anyhow::{Result, ensure};
use bytes::Bytes;
use common::tls::TlsConnector;
use h2::client::{Builder, SendRequest};
use h2::{Ping, PingPong};
use http::{Request, Response};
use rustls::HandshakeKind;
use rustls::pki_types::ServerName;
use std::future::poll_fn;
use std::io::{self, ErrorKind};
use std::net::{Ipv4Addr, SocketAddr};
use std::time::Duration;
use tokio::task::JoinSet;

/// Name of HTTP/2 in a TLS handshake.
pub(super) const HTTP2: &[u8] = b"h2";
/// After this silence, Chromium sends a ping with its next request.
const PING_AFTER: Duration = Duration::from_secs(10);

/// Closes when it is dropped.
pub(super) struct BrowserConnection {
    pub(super) is_resumed: bool,
    /// Sum of the unshortened pauses since the last request.
    pub(super) idle_for: Duration,
    sender: SendRequest<Bytes>,
    pings: Option<PingPong>,
    /// The task that owns the socket.
    driver: JoinSet<Result<(), h2::Error>>,
}

impl BrowserConnection {
    pub(super) async fn open(
        source: Ipv4Addr,
        server: SocketAddr,
        tls: &TlsConnector,
    ) -> io::Result<Self> {
        let stream = connect_from(source, server).await?;
        stream.set_nodelay(true)?;
        let stream = tls.connect(ServerName::from(server.ip()), stream).await?;
        if stream.get_ref().1.alpn_protocol() != Some(HTTP2) {
            return Err(io::Error::new(ErrorKind::InvalidData, "the server offers no HTTP/2"));
        }
        let is_resumed = stream.get_ref().1.handshake_kind() == Some(HandshakeKind::Resumed);

        let mut settings = Builder::new();
        settings.enable_push(false).header_table_size(64 << 10).max_header_list_size(256 << 10);
        settings.initial_window_size(6 << 20).initial_connection_window_size(15 << 20);
        let (sender, mut connection) = settings.handshake(stream).await.map_err(as_io_error)?;
        let (pings, mut driver) = (connection.ping_pong(), JoinSet::new());
        driver.spawn(connection);
        Ok(Self { is_resumed, idle_for: Duration::ZERO, sender, pings, driver })
    }

    /// Sends all requests, and then reads their answers. Fails if the server has closed.
    pub(super) async fn exchange(
        &mut self,
        requests: Vec<Request<Bytes>>,
    ) -> Result<Vec<Response<Vec<u8>>>> {
        let mut pending = Vec::with_capacity(requests.len());
        for request in requests {
            poll_fn(|context| self.sender.poll_ready(context)).await?;
            let (head, body) = request.into_parts();
            let (answer, mut stream) =
                self.sender.send_request(Request::from_parts(head, ()), body.is_empty())?;
            if !body.is_empty() {
                stream.send_data(body, true)?;
            }
            pending.push(answer);
        }
        if std::mem::take(&mut self.idle_for) > PING_AFTER
            && let Some(pings) = &mut self.pings
        {
            // A server that is closing may still answer the requests.
            let _ = pings.ping(Ping::opaque()).await;
        }

        let mut answers = Vec::with_capacity(pending.len());
        for answer in pending {
            let (head, mut stream) = answer.await?.into_parts();
            let mut body = Vec::new();
            while let Some(chunk) = stream.data().await.transpose()? {
                stream.flow_control().release_capacity(chunk.len())?;
                body.extend_from_slice(&chunk);
                ensure!(body.len() <= RESPONSE_MAX_BYTES, "more than {RESPONSE_MAX_BYTES} bytes");
            }
            answers.push(Response::from_parts(head, body));
        }
        Ok(answers)
    }

    /// Returns when the socket is closed.
    pub(super) async fn close(mut self) {
        self.driver.shutdown().await;
    }
}

/// Keeps the kind, which tells whether the server has closed the connection.
fn as_io_error(error: h2::Error) -> io::Error {
    io::Error::new(error.get_io().map_or(ErrorKind::Other, io::Error::kind), error)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_close_before_the_preface_keeps_its_kind() {
        let (client, _) = tokio::io::duplex(64);
        let error = h2::client::handshake(client).await.unwrap_err();
        assert_eq!(as_io_error(error).kind(), ErrorKind::BrokenPipe);
    }
}
