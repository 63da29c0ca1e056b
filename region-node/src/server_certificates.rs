//! Warns before the certificate of a PostgreSQL or Redis server expires.
//!
//! These servers read a renewed file only when they are told to, so the file proves nothing. The
//! node makes a TLS handshake with each one in its configuration, and looks at what it shows.

use anyhow::{Context as _, ensure};
use common::certificates::{ExpiryWarnings, expires_at};
use common::limits::CERTIFICATE_CHECK_INTERVAL;
use common::tls::{TlsConnector, client_config, read_authority};
use futures::FutureExt as _;
use rustls::pki_types::ServerName;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, SystemTime};
use store::db::background::BackgroundTask;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio_util::sync::CancellationToken;
use url::Url;

use crate::config::Config;

/// Time for connecting to one server and for its handshake.
const HANDSHAKE_MAX: Duration = Duration::from_secs(5);
/// Time for the server to close the connection afterwards.
const CLOSE_MAX: Duration = Duration::from_secs(1);
/// The message `SSLRequest` of PostgreSQL's protocol, which comes before the handshake.
const POSTGRES_TLS_REQUEST: [u8; 8] = [0, 0, 0, 8, 0x04, 0xd2, 0x16, 0x2f];
/// Port of a Redis whose URL has none.
const REDIS_PORT: u16 = 6379;

/// A PostgreSQL or Redis that the node reaches with TLS.
pub(crate) struct TlsServer {
    is_postgres: bool,
    host: String,
    port: u16,
    ca_file: PathBuf,
}

impl TlsServer {
    /// All such servers in a node's configuration.
    pub(crate) fn all_in(config: &Config) -> Vec<Self> {
        let (postgres, redis, mut servers) = (&config.postgres, &config.redis, Vec::new());
        if let Some(ca_file) = postgres.authority_file() {
            for host in std::iter::once(&postgres.host).chain(&postgres.standby_hosts) {
                let (host, port) = (host.clone(), postgres.port);
                servers.push(Self { is_postgres: true, host, port, ca_file: ca_file.clone() });
            }
        }
        if let Some(ca_file) = redis.authority_file() {
            for url in redis.urls.iter().filter_map(|url| Url::parse(url).ok()) {
                // A URL has an IPv6 address in brackets.
                let host = url.host_str().unwrap_or_default().trim_matches(['[', ']']).to_owned();
                let port = url.port().unwrap_or(REDIS_PORT);
                servers.push(Self { is_postgres: false, host, port, ca_file: ca_file.clone() });
            }
        }
        servers
    }

    pub(crate) fn name(&self) -> String {
        let product = if self.is_postgres { "postgres" } else { "redis" };
        format!("{product}://{}:{}", self.host, self.port)
    }

    /// The earliest end among the certificates that the server shows now.
    pub(crate) async fn certificate_end(&self) -> anyhow::Result<SystemTime> {
        let mut stream = TcpStream::connect((self.host.as_str(), self.port)).await?;
        if self.is_postgres {
            stream.write_all(&POSTGRES_TLS_REQUEST).await?;
            ensure!(stream.read_u8().await? == b'S', "the server offers no TLS");
        }
        let tls = Arc::new(client_config(read_authority("ca_file", &self.ca_file)?));
        let name = ServerName::try_from(self.host.clone())?;
        let mut stream = TlsConnector::from(tls).connect(name, stream).await?;
        let shown = stream.get_ref().1.peer_certificates().unwrap_or_default();
        let end = shown.iter().filter_map(expires_at).min();
        // Without an orderly end the server logs an error.
        let close = async {
            stream.shutdown().await?;
            tokio::io::copy(&mut stream, &mut tokio::io::sink()).await
        };
        let _ = tokio::time::timeout(CLOSE_MAX, close).await;
        end.context("the server shows no certificate")
    }
}

/// Looks at the servers' certificates until shutdown. The metric of a server that does not answer
/// keeps its last value; other alarms report that server.
pub(crate) async fn run(servers: Vec<TlsServer>, shutdown: CancellationToken) {
    let task = BackgroundTask::periodic("server_certificates", CERTIFICATE_CHECK_INTERVAL);
    task.run(&shutdown, (servers, ExpiryWarnings::default()), |(servers, warnings)| {
        Box::pin(check_all(servers, warnings).never_error())
    })
    .await;
}

async fn check_all(servers: &[TlsServer], warnings: &mut ExpiryWarnings) {
    for server in servers {
        let end = tokio::time::timeout(HANDSHAKE_MAX, server.certificate_end()).await;
        match end.context("no answer").flatten() {
            Ok(end) => warnings.report(server.name(), end),
            Err(error) => tracing::debug!(server = server.name(), %error, "certificate.not_seen"),
        }
    }
}
