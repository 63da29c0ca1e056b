//! A TLS port on loopback with a few test routes, and its clients.

use axum::Router;
use axum::body::Body;
use axum::routing::{get, post};
use bytes::Bytes;
use common::connections::{ConnectionLimits, ConnectionTable};
use common::tls::TlsConnector;
use futures::{StreamExt as _, stream};
use h2::client::SendRequest;
use harness::NodeTls;
use harness::cluster::certificates::{CertificateAuthority, CertificateFiles, CertificateRequest};
use http::{HeaderMap, Request, Response, Uri};
use serde_json::json;
use std::convert::Infallible;
use std::net::{IpAddr, Ipv4Addr};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use tempfile::TempDir;
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinHandle;
use tokio_rustls::client::TlsStream;
use tokio_util::sync::CancellationToken;

use super::{ClientAdmission, TlsPort};
use crate::config::public_tls::PublicTlsConfig;
use crate::requests::request_admission::RequestAdmission;

// Types and flags of frames (RFC 9113, section 6).
pub(super) const DATA: u8 = 0;
pub(super) const HEADERS: u8 = 1;
pub(super) const RST_STREAM: u8 = 3;
pub(super) const SETTINGS: u8 = 4;
pub(super) const PING: u8 = 6;
pub(super) const GOAWAY: u8 = 7;
pub(super) const CONTINUATION: u8 = 9;
const END_STREAM: u8 = 1;
const END_HEADERS: u8 = 4;

/// The handlers of `/slow`, which wait for the test.
#[derive(Default)]
pub(super) struct SlowHandlers {
    pub(super) begun: AtomicUsize,
    pub(super) ended: AtomicUsize,
    pub(super) may_end: CancellationToken,
}

struct AllClients(Router, RequestAdmission);

impl ClientAdmission for AllClients {
    type Service = Router;

    async fn admit(&self, _: &mut TcpStream, connected: IpAddr) -> Option<(IpAddr, Router)> {
        Some((connected, self.0.clone()))
    }

    fn requests(&self) -> &RequestAdmission {
        &self.1
    }
}

fn routes(slow: Arc<SlowHandlers>) -> Router {
    let wait = move || async move {
        slow.begun.fetch_add(1, Ordering::Relaxed);
        slow.may_end.cancelled().await;
        slow.ended.fetch_add(1, Ordering::Relaxed);
        "done"
    };
    let site = |uri: Uri, headers: HeaderMap| async move {
        ([("connection", "close")], format!("{:?} {uri}", headers["host"]))
    };
    let events = || async {
        Body::from_stream(stream::iter([Ok::<_, Infallible>("event")]).chain(stream::pending()))
    };
    Router::new()
        .route("/", get(|| async { "hello" }))
        .route("/echo", post(|body: Bytes| async { body }))
        .route("/events", get(events))
        .route("/site", get(site))
        .route("/slow", get(wait))
}

/// Writes a certificate with a new key.
pub(super) fn issue_certificate(folder: &Path) -> CertificateFiles {
    let request = CertificateRequest::new(None, &[Ipv4Addr::LOCALHOST.into()]);
    CertificateAuthority::ensure(folder).unwrap().issue("shop", &request).unwrap()
}

pub(super) struct TestTlsPort {
    pub(super) tls: NodeTls,
    pub(super) config: PublicTlsConfig,
    pub(super) table: Arc<ConnectionTable>,
    pub(super) slow: Arc<SlowHandlers>,
    pub(super) shutdown: CancellationToken,
    pub(super) task: JoinHandle<()>,
    pub(super) folder: TempDir,
}

impl TestTlsPort {
    /// A port whose idle timeout is longer than any test.
    pub(super) async fn start(connections_max: usize) -> Self {
        Self::with_idle_timeout(connections_max, 7_200_000).await
    }

    pub(super) async fn with_idle_timeout(total_max: usize, idle_timeout_ms: u64) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let files = issue_certificate(folder.path());
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let config = json!({
            "listen": address, "idle_timeout_ms": idle_timeout_ms,
            "certificate_file": files.certificate_file, "key_file": files.key_file,
        });
        let config: PublicTlsConfig = serde_json::from_value(config).unwrap();

        let limits = ConnectionLimits { total_max, per_network_max: 1, trusted_networks: vec![] };
        let (table, shutdown) = (ConnectionTable::new(limits), CancellationToken::new());
        let slow = Arc::new(SlowHandlers::default());
        let clients = AllClients(routes(slow.clone()), RequestAdmission::new(100));
        let port = TlsPort::new(listener, &config).unwrap();
        let task = tokio::spawn(port.serve(clients, table.clone(), shutdown.clone()));
        Self { tls: NodeTls { address, files }, config, table, slow, shutdown, task, folder }
    }

    pub(super) async fn connect(&self) -> TcpStream {
        let stream = TcpStream::connect(self.tls.address).await.unwrap();
        stream.set_nodelay(true).unwrap();
        stream
    }

    pub(super) async fn shake_hands(&self, protocol: &str) -> TlsStream<TcpStream> {
        let connector = TlsConnector::from(self.tls.client_config(&[protocol]).unwrap());
        connector.connect(self.tls.address.ip().into(), self.connect().await).await.unwrap()
    }

    /// An HTTP/1.1 connection that has sent a request.
    pub(super) async fn http1(&self, path: &str) -> TlsStream<TcpStream> {
        let mut stream = self.shake_hands("http/1.1").await;
        let request = format!("GET {path} HTTP/1.1\r\nhost: shop.example\r\n\r\n");
        stream.write_all(request.as_bytes()).await.unwrap();
        stream
    }

    /// A connection that has got its first answer.
    pub(super) async fn buyer(&self) -> Http2Buyer {
        let (requests, frames) = h2::client::handshake(self.shake_hands("h2").await).await.unwrap();
        tokio::spawn(frames);
        let buyer = Http2Buyer(requests);
        buyer.assert_served().await;
        buyer
    }

    /// A connection that has only sent its preface.
    pub(super) async fn silent_client(&self) -> FrameClient {
        let mut client = FrameClient(self.shake_hands("h2").await);
        client.send(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n").await;
        client.send(&frame(SETTINGS, 0, 0, &[])).await;
        client
    }

    /// A connection whose stream 1 is answered.
    pub(super) async fn frame_client(&self) -> FrameClient {
        let mut client = self.silent_client().await;
        client.send(&get_frame(1, "/")).await;
        assert_eq!(client.next(DATA).await, b"hello");
        client
    }
}

/// A client that follows the protocol.
pub(super) struct Http2Buyer(SendRequest<Bytes>);

impl Http2Buyer {
    pub(super) async fn ask(&self, method: &str, path: &str, body: &[u8]) -> Response<Vec<u8>> {
        let request = Request::builder().method(method).uri(format!("https://shop.example{path}"));
        let mut requests = self.0.clone().ready().await.unwrap();
        let (answer, mut stream) =
            requests.send_request(request.body(()).unwrap(), body.is_empty()).unwrap();
        if !body.is_empty() {
            stream.send_data(Bytes::copy_from_slice(body), true).unwrap();
        }
        let ((head, mut parts), mut whole) = (answer.await.unwrap().into_parts(), Vec::new());
        while let Some(part) = parts.data().await.transpose().unwrap() {
            parts.flow_control().release_capacity(part.len()).unwrap();
            whole.extend_from_slice(&part);
        }
        Response::from_parts(head, whole)
    }

    pub(super) async fn assert_served(&self) {
        assert_eq!(self.ask("GET", "/", b"").await.body(), b"hello");
    }
}

/// A client that sends any frames, and confirms none.
pub(super) struct FrameClient(pub(super) TlsStream<TcpStream>);

impl FrameClient {
    /// The server may close the connection before it has read all.
    pub(super) async fn send(&mut self, frames: &[u8]) {
        let _ = self.0.write_all(frames).await;
        let _ = self.0.flush().await;
    }

    /// The payload of the next frame of this type.
    pub(super) async fn next(&mut self, kind: u8) -> Vec<u8> {
        loop {
            let mut head = [0; 9];
            self.0.read_exact(&mut head).await.unwrap();
            let mut payload = vec![0; usize::from(u16::from_be_bytes([head[1], head[2]]))];
            self.0.read_exact(&mut payload).await.unwrap();
            if head[3] == kind {
                return payload;
            }
        }
    }

    /// Sends frames, and waits until the server has read them.
    pub(super) async fn deliver(&mut self, frames: &[u8]) {
        self.send(frames).await;
        self.send(&frame(PING, 0, 0, &[0; 8])).await;
        self.next(PING).await;
    }
}

/// Reads until the server closes or resets the connection.
pub(super) async fn read_until_closed(mut stream: impl AsyncRead + Unpin) -> String {
    let mut bytes = Vec::new();
    let _ = stream.read_to_end(&mut bytes).await;
    String::from_utf8_lossy(&bytes).into_owned()
}

pub(super) fn frame(kind: u8, flags: u8, stream: u32, payload: &[u8]) -> Vec<u8> {
    let length = (payload.len() as u32).to_be_bytes();
    [&length[1..], &[kind, flags], &stream.to_be_bytes(), payload].concat()
}

/// In HPACK's static table, 2 is `GET`, 3 `POST`, 7 `https` and 4 `:path`.
pub(super) fn get_frame(stream: u32, path: &str) -> Vec<u8> {
    let block = [&[0x82, 0x87, 0x04, path.len() as u8][..], path.as_bytes()].concat();
    frame(HEADERS, END_STREAM | END_HEADERS, stream, &block)
}

/// A request whose body never comes.
pub(super) fn unfinished_post(stream: u32) -> Vec<u8> {
    frame(HEADERS, END_HEADERS, stream, b"\x83\x87\x04\x05/echo")
}

pub(super) fn reset_frame(stream: u32) -> Vec<u8> {
    frame(RST_STREAM, 0, stream, &u32::from(h2::Reason::CANCEL).to_be_bytes())
}

/// Sets the window of all streams to zero, so that the server can send no body.
pub(super) fn closed_window() -> Vec<u8> {
    frame(SETTINGS, 0, 0, &[0, 4, 0, 0, 0, 0])
}
