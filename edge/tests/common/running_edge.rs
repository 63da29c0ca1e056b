//! A running edge in this process, and regions whose health can be changed.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use axum::Router;
use axum::http::StatusCode;
use axum::routing::get;
use edge::server::RunningEdge;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpStream, UdpSocket};

/// A region with readiness and status.
pub(crate) struct FakeRegion {
    pub(crate) address: SocketAddr,
    pub(crate) ready: Arc<AtomicBool>,
    pub(crate) status: Arc<parking_lot::Mutex<String>>,
    pub(crate) asked: Arc<AtomicU64>,
    /// Number of first checks that fail.
    pub(crate) slow_checks: Arc<AtomicU64>,
    _server: tokio_util::task::AbortOnDropHandle<()>,
}

impl FakeRegion {
    pub(crate) async fn start() -> Self {
        let ready = Arc::new(AtomicBool::new(true));
        let status = Arc::new(parking_lot::Mutex::new("{}".to_owned()));
        let (asked, slow_checks) = (Arc::new(AtomicU64::new(0)), Arc::new(AtomicU64::new(0)));
        let (r, s, a, slow) = (ready.clone(), status.clone(), asked.clone(), slow_checks.clone());
        let readyz = move || {
            let check = a.fetch_add(1, Ordering::Relaxed);
            let ready = r.load(Ordering::Relaxed) && check >= slow.load(Ordering::Relaxed);
            async move { if ready { StatusCode::OK } else { StatusCode::SERVICE_UNAVAILABLE } }
        };
        let status_text = move || {
            let text = s.lock().clone();
            async move { text }
        };
        let router =
            Router::new().route("/readyz", get(readyz)).route("/v1/status", get(status_text));
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let server = tokio::spawn(async move { axum::serve(listener, router).await.unwrap() });
        Self {
            address,
            ready,
            status,
            asked,
            slow_checks,
            _server: tokio_util::task::AbortOnDropHandle::new(server),
        }
    }
}

/// Writes a configuration with short intervals to its own folder.
pub(crate) struct EdgeSetup {
    pub(crate) folder: tempfile::TempDir,
    pub(crate) path: PathBuf,
    pub(crate) regions: Vec<FakeRegion>,
}

impl EdgeSetup {
    pub(crate) async fn new(tail: &str) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let mut regions = Vec::new();
        for _ in 0..3 {
            regions.push(FakeRegion::start().await);
        }
        let setup = Self { path: folder.path().join("edge.toml"), folder, regions };
        setup.write(tail);
        setup
    }

    /// Writes the configuration again with other last lines.
    pub(crate) fn write(&self, tail: &str) {
        let database = Path::new(env!("CARGO_MANIFEST_DIR")).join("data/country.mmdb");
        let mut text = super::CONFIG.replace("state_folder", "udp_threads = 2\nstate_folder");
        for (name, region) in ["east", "west", "south"].into_iter().zip(&self.regions) {
            let urls = format!(
                "name = \"{name}\"\nready_url = \"http://{0}/readyz\"\n\
                 status_url = \"http://{0}/v1/status\"",
                region.address
            );
            text = text.replace(&format!("name = \"{name}\""), &urls);
        }
        let health =
            "[health]\ninterval_ms = 20\ntimeout_ms = 5000\nup_after = 20\ndown_after = 10";
        text = format!("{text}\n{tail}\n{health}\n[geo]\ndatabases = [{database:?}]\n");
        std::fs::write(&self.path, text).unwrap();
    }

    pub(crate) async fn start(&self) -> RunningEdge {
        RunningEdge::start(&self.path, None).await.unwrap()
    }
}

/// Sends one query over UDP, to which an answer is expected.
pub(crate) async fn udp(to: SocketAddr, packet: &[u8]) -> Option<Vec<u8>> {
    udp_within(Duration::from_secs(10), to, packet).await
}

/// Sends one query over UDP; `None` if no answer comes in time.
pub(crate) async fn udp_within(most: Duration, to: SocketAddr, packet: &[u8]) -> Option<Vec<u8>> {
    let socket = UdpSocket::bind("127.0.0.1:0").await.unwrap();
    socket.send_to(packet, to).await.unwrap();
    let mut answer = vec![0; 4096];
    let len = tokio::time::timeout(most, socket.recv(&mut answer)).await.ok()?.unwrap();
    answer.truncate(len);
    Some(answer)
}

/// Sends one query over TCP; `None` if the server closes the connection.
pub(crate) async fn tcp(stream: &mut TcpStream, packet: &[u8]) -> Option<Vec<u8>> {
    let len = u16::try_from(packet.len()).unwrap();
    stream.write_all(&[&len.to_be_bytes()[..], packet].concat()).await.ok()?;
    read_frame(stream).await
}

pub(crate) async fn read_frame(stream: &mut TcpStream) -> Option<Vec<u8>> {
    let read = async {
        let len = stream.read_u16().await.ok()?;
        let mut answer = vec![0; usize::from(len)];
        stream.read_exact(&mut answer).await.ok()?;
        Some(answer)
    };
    tokio::time::timeout(Duration::from_secs(9), read).await.unwrap()
}
