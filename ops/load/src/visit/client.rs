//! The network side of one browser: its connection, TLS tickets, cookies, redirects and retries.

use super::connection::{BrowserConnection, HTTP2};
use super::request::BrowserRequest;
use crate::limits::{ATTEMPTS_MAX, REDIRECTS_MAX, RESPONSE_MAX_BYTES, RETRY_PAUSE, VISIT_TIME_MAX};
use anyhow::{Context as _, Result, anyhow, bail};
use common::tls::{TlsConnector, read_authority};
use flate2::bufread::GzDecoder;
use http::header::{CONTENT_ENCODING, CONTENT_LOCATION, LOCATION, RETRY_AFTER, SET_COOKIE};
use http::{HeaderName, HeaderValue, Response};
use rustls::client::Resumption;
use rustls::{CipherSuite, ClientConfig};
use std::io::{ErrorKind, Read as _};
use std::net::{Ipv4Addr, SocketAddr};
use std::ops::AddAssign;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::{sleep, timeout};

/// Room for the TLS tickets of one server.
const TICKETS_MAX: usize = 16;

pub(super) type BrowserAnswer = Response<Vec<u8>>;

/// The work that buyers have caused.
#[derive(Debug, Clone, Copy, Default)]
pub struct VisitCounts {
    /// Answered requests of all kinds.
    pub requests: u64,
    /// TLS handshakes, full and resumed.
    pub handshakes: u64,
    /// Handshakes among them that used a ticket.
    pub resumed_handshakes: u64,
    /// Polls of the buyers' own pages.
    pub own_polls: u64,
    /// Polls of the document that all buyers share.
    pub shared_polls: u64,
    /// Repetitions after `429`, `503` or a refused handshake.
    pub retries: u64,
    /// Size of the bodies of all answers, as sent.
    pub body_bytes: u64,
}

impl AddAssign for VisitCounts {
    fn add_assign(&mut self, other: Self) {
        self.requests += other.requests;
        self.handshakes += other.handshakes;
        self.resumed_handshakes += other.resumed_handshakes;
        self.own_polls += other.own_polls;
        self.shared_polls += other.shared_polls;
        self.retries += other.retries;
        self.body_bytes += other.body_bytes;
    }
}

/// Prefers AES-128, as Chromium does.
pub(super) fn build_tls_config(authority_file: &Path) -> Result<ClientConfig> {
    let mut provider = common::server::crypto_provider();
    provider.cipher_suites.sort_by_key(|it| it.suite() != CipherSuite::TLS13_AES_128_GCM_SHA256);
    let mut config = ClientConfig::builder_with_provider(Arc::new(provider))
        .with_safe_default_protocol_versions()?
        .with_root_certificates(read_authority("authority_file", authority_file)?)
        .with_no_client_auth();
    config.alpn_protocols = vec![HTTP2.to_vec()];
    Ok(config)
}

/// Connects with the first request, and again whenever the server has closed.
pub(super) struct BrowserClient {
    pub(super) counts: VisitCounts,
    /// Path of the page that the browser shows.
    pub(super) page_path: String,
    /// Whether that page has passed a cache.
    pub(super) has_cache: bool,
    source: Ipv4Addr,
    server: SocketAddr,
    origin: String,
    tls: TlsConnector,
    /// Pairs `name=value`.
    cookies: Vec<HeaderValue>,
    connection: Option<BrowserConnection>,
}

impl BrowserClient {
    pub(super) fn new(source: Ipv4Addr, server: SocketAddr, mut tls: ClientConfig) -> Self {
        // No browser has the tickets of another.
        tls.resumption = Resumption::in_memory_sessions(TICKETS_MAX);
        Self {
            counts: VisitCounts::default(),
            page_path: String::new(),
            has_cache: false,
            source,
            server,
            origin: format!("https://{server}"),
            tls: TlsConnector::from(Arc::new(tls)),
            cookies: Vec::new(),
            connection: None,
        }
    }

    /// Follows redirects to a page, which becomes the current one. Returns its HTML.
    pub(super) async fn load_page(&mut self, mut request: BrowserRequest) -> Result<String> {
        for _ in 0..REDIRECTS_MAX {
            let answer = self.send(&request).await?;
            if answer.status().is_success() {
                let named = read_header(&answer, CONTENT_LOCATION);
                self.page_path = named.map_or(request.path, str::to_owned);
                self.has_cache = answer.headers().contains_key("cache-status");
                return read_text(answer);
            }

            let location = read_header(&answer, LOCATION).context("a redirect has no location")?;
            match answer.status().as_u16() {
                307 | 308 => request.path = location.to_owned(),
                _ => request = BrowserRequest::get(request.cause, location.to_owned()),
            }
        }
        bail!("{}: too many redirects", request.path)
    }

    pub(super) async fn send(&mut self, request: &BrowserRequest) -> Result<BrowserAnswer> {
        self.send_all(std::slice::from_ref(request)).await?.pop().context("no answer")
    }

    /// Sends the requests at once, and repeats them until each is a success or a redirect.
    pub(super) async fn send_all(
        &mut self,
        requests: &[BrowserRequest],
    ) -> Result<Vec<BrowserAnswer>> {
        let Some(BrowserRequest { method, path, .. }) = requests.first() else {
            return Ok(Vec::new());
        };
        // Boxed, so that buyers who pause stay small.
        let answers = timeout(VISIT_TIME_MAX, Box::pin(self.repeat(requests))).await;
        let answers = answers.unwrap_or_else(|_| Err(anyhow!("no answer")));
        answers.with_context(|| format!("{method} {}{path}", self.origin))
    }

    async fn repeat(&mut self, requests: &[BrowserRequest]) -> Result<Vec<BrowserAnswer>> {
        let mut problem = String::new();
        for _ in 0..ATTEMPTS_MAX {
            let mut connection = match self.connection.take() {
                Some(connection) => connection,
                None => Box::pin(self.connect()).await?,
            };
            let mut built = Vec::with_capacity(requests.len());
            for request in requests {
                built.push(request.build(&self.origin, &self.page_path, &self.cookies)?);
            }
            let answers = match connection.exchange(built).await {
                Ok(answers) => answers,
                // The server has closed the connection. A browser opens another at once.
                Err(error) => {
                    problem = error.to_string();
                    continue;
                }
            };
            self.connection = Some(connection);

            let Some(pause) = self.record_answers(&answers)? else { return Ok(answers) };
            problem = "429 or 503".to_owned();
            self.counts.retries += 1;
            sleep(pause).await;
        }
        bail!("failed {ATTEMPTS_MAX} times, last with {problem}")
    }

    async fn connect(&mut self) -> Result<BrowserConnection> {
        // An overloaded server closes new connections.
        const CLOSED: [ErrorKind; 3] =
            [ErrorKind::UnexpectedEof, ErrorKind::ConnectionReset, ErrorKind::BrokenPipe];
        for _ in 0..ATTEMPTS_MAX {
            match BrowserConnection::open(self.source, self.server, &self.tls).await {
                Ok(connection) => {
                    self.counts.handshakes += 1;
                    self.counts.resumed_handshakes += u64::from(connection.is_resumed);
                    return Ok(connection);
                }
                Err(error) if CLOSED.contains(&error.kind()) => self.counts.retries += 1,
                Err(error) => bail!("connecting: {error}"),
            }
            sleep(RETRY_PAUSE).await;
        }
        bail!("the server refused {ATTEMPTS_MAX} handshakes")
    }

    /// Counts the answers and keeps their cookies. Returns the pause that a busy server asks for.
    fn record_answers(&mut self, answers: &[BrowserAnswer]) -> Result<Option<Duration>> {
        let mut pause = None;
        for answer in answers {
            self.counts.requests += 1;
            self.counts.body_bytes += answer.body().len() as u64;
            for header in answer.headers().get_all(SET_COOKIE) {
                let pair = header.to_str()?.split(';').next().unwrap_or_default();
                let name = pair.split_inclusive('=').next().unwrap_or_default();
                self.cookies.retain(|known| !known.as_bytes().starts_with(name.as_bytes()));
                self.cookies.push(HeaderValue::from_str(pair)?);
            }

            match answer.status().as_u16() {
                200..=399 => {}
                429 | 503 => {
                    let seconds = read_header(answer, RETRY_AFTER).and_then(|it| it.parse().ok());
                    pause = Some(seconds.map_or(RETRY_PAUSE, Duration::from_secs));
                }
                status => bail!("answered {status}: {}", String::from_utf8_lossy(answer.body())),
            }
        }
        Ok(pause)
    }

    /// Sleeps for `pause` divided by `speed`.
    pub(super) async fn pause(&mut self, pause: Duration, speed: u32) {
        if let Some(connection) = &mut self.connection {
            connection.idle_for += pause;
        }
        sleep(pause / speed).await;
    }

    pub(super) async fn disconnect(&mut self) {
        if let Some(connection) = self.connection.take() {
            connection.close().await;
        }
    }
}

fn read_header(answer: &BrowserAnswer, name: HeaderName) -> Option<&str> {
    answer.headers().get(name)?.to_str().ok()
}

/// The body, which may have been compressed.
pub(super) fn read_text(answer: BrowserAnswer) -> Result<String> {
    if read_header(&answer, CONTENT_ENCODING) != Some("gzip") {
        return String::from_utf8(answer.into_body()).context("an answer is not text");
    }
    let mut text = String::with_capacity(4 * answer.body().len());
    let mut reader = GzDecoder::new(answer.body().as_slice()).take(RESPONSE_MAX_BYTES as u64);
    reader.read_to_string(&mut text).context("decompressing an answer")?;
    Ok(text)
}
