//! The HTTP client of one guest of an opening: its connection, headers, cookies and retries.

use crate::http_connection::HttpConnection;
use crate::limits::{ATTEMPTS_MAX, REDIRECTS_MAX, RETRY_PAUSE};
use anyhow::{Context as _, Result, anyhow, bail, ensure};
use common::tls::{TlsConnector, client_config, read_authority};
use nix::sys::socket::{setsockopt, sockopt};
use rustls::client::Resumption;
use rustls::pki_types::ServerName;
use serde::de::DeserializeOwned;
use std::io;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpSocket, TcpStream};

const API_HEADERS: &str = "User-Agent: boxoffice-load\r\nAccept: application/json\r\n";
const BROWSER_HEADERS: &str = "Connection: keep-alive\r\n\
    sec-ch-ua: \"Chromium\";v=\"140\", \"Not=A?Brand\";v=\"24\", \"Google Chrome\";v=\"140\"\r\n\
    sec-ch-ua-mobile: ?0\r\nsec-ch-ua-platform: \"Windows\"\r\n\
    User-Agent: Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 \
    (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36\r\n\
    Accept-Encoding: gzip, deflate, br, zstd\r\nAccept-Language: en-US,en;q=0.9\r\n\
    Sec-Fetch-Site: same-origin\r\n";
const NAVIGATION_HEADERS: &str = "Upgrade-Insecure-Requests: 1\r\n\
    Accept: text/html,application/xhtml+xml,application/xml;q=0.9,image/avif,image/webp,\
    image/apng,*/*;q=0.8,application/signed-exchange;v=b3;q=0.7\r\n\
    Sec-Fetch-Mode: navigate\r\nSec-Fetch-User: ?1\r\nSec-Fetch-Dest: document\r\n";
const REFRESH_HEADERS: &str =
    "Accept: text/html\r\nSec-Fetch-Mode: cors\r\nSec-Fetch-Dest: empty\r\n";

/// Decides the headers of a request.
#[derive(Clone, Copy, PartialEq, Eq)]
enum RequestStyle {
    Api,
    Navigation,
    Refresh,
}

/// A server that guests connect to.
pub(crate) struct GuestTarget {
    address: SocketAddr,
    pub(crate) host: String,
    pub(crate) origin: String,
    tls: Option<TlsConnector>,
}

pub(crate) trait GuestStream: AsyncRead + AsyncWrite + Unpin + Send {}

impl<S: AsyncRead + AsyncWrite + Unpin + Send> GuestStream for S {}

impl GuestTarget {
    /// With an authority, every connection begins with a full TLS handshake.
    pub(crate) fn new(address: SocketAddr, authority_file: Option<&Path>) -> Result<Self> {
        let authority = authority_file.map(|file| read_authority("authority_file", file));
        let tls = authority.transpose()?.map(|authority| {
            let mut config = client_config(authority);
            config.resumption = Resumption::disabled();
            TlsConnector::from(Arc::new(config))
        });
        let scheme = if tls.is_some() { "https" } else { "http" };
        let (host, origin) = (address.to_string(), format!("{scheme}://{address}"));
        Ok(Self { address, host, origin, tls })
    }

    pub(crate) async fn connect(&self, source: Ipv4Addr) -> io::Result<Box<dyn GuestStream>> {
        let stream = connect_from(source, self.address).await?;
        let Some(tls) = &self.tls else { return Ok(Box::new(stream)) };

        // The first request directly follows the last message of the handshake.
        stream.set_nodelay(true)?;
        // Boxed, so that guests without TLS stay small.
        let handshake = Box::pin(tls.connect(ServerName::from(self.address.ip()), stream));
        Ok(Box::new(handshake.await?))
    }
}

/// Guests have 65,536 addresses, so that even millions reach neither HAProxy's limits per client
/// nor the end of an address's ports.
pub(crate) fn source_address(number: u64) -> Ipv4Addr {
    let [.., high, low] = number.to_be_bytes();
    Ipv4Addr::new(127, 32, high, low)
}

pub(crate) async fn connect_from(source: Ipv4Addr, server: SocketAddr) -> io::Result<TcpStream> {
    let socket = TcpSocket::new_v4()?;
    // Leaves the choice of the port to `connect`. The search of `bind` becomes slow with many
    // sockets in TIME_WAIT.
    setsockopt(&socket, sockopt::IpBindAddressNoPort, &true)?;
    socket.bind(SocketAddr::from((source, 0)))?;
    socket.connect(server).await
}

/// The state of a guest that outlasts a connection.
#[derive(Clone)]
pub(crate) struct GuestIdentity {
    target: Arc<GuestTarget>,
    source: Ipv4Addr,
    /// Bearer token. Empty for a browser.
    pub(crate) token: String,
    /// Pairs `name=value`.
    cookies: Vec<String>,
}

impl GuestIdentity {
    /// A guest without a session.
    pub(crate) fn new(target: Arc<GuestTarget>, number: u64) -> Self {
        Self { target, source: source_address(number), token: String::new(), cookies: Vec::new() }
    }

    fn set_cookie(&mut self, header: &str) {
        let pair = header.split_once(';').map_or(header, |(pair, _)| pair);
        self.cookies.retain(|known| known.split('=').next() != pair.split('=').next());
        self.cookies.push(pair.to_owned());
    }

    fn write_request(&self, style: RequestStyle, method: &str, path: &str, body: &str) -> String {
        let (host, origin) = (self.target.host.as_str(), self.target.origin.as_str());
        let mut text = String::with_capacity(2048);
        text.extend([method, " ", path, " HTTP/1.1\r\nHost: ", host, "\r\n"]);
        match style {
            RequestStyle::Api => text.push_str(API_HEADERS),
            RequestStyle::Navigation => text.extend([BROWSER_HEADERS, NAVIGATION_HEADERS]),
            RequestStyle::Refresh => text.extend([BROWSER_HEADERS, REFRESH_HEADERS]),
        }

        if !self.token.is_empty() {
            text.extend(["Authorization: Bearer ", self.token.as_str(), "\r\n"]);
        }
        if !self.cookies.is_empty() {
            text.extend(["Cookie: ", self.cookies.join("; ").as_str(), "\r\n"]);
        }

        if method == "POST" {
            if style == RequestStyle::Api {
                text.push_str("Content-Type: application/json\r\n");
            } else {
                text.push_str("Content-Type: application/x-www-form-urlencoded\r\n");
                text.extend(["Origin: ", origin, "\r\n"]);
            }
            text.extend(["Content-Length: ", body.len().to_string().as_str(), "\r\n"]);
        }
        text.extend(["\r\n", body]);
        text
    }
}

enum GuestAnswer {
    /// Holds the body, unless that is a page.
    Success(Vec<u8>),
    Redirect {
        path: String,
        keeps_method: bool,
    },
    Busy {
        status: u16,
        pause: Duration,
    },
    Failure(String),
}

/// One visit of a guest. The connection opens with the first request and closes with this value.
pub(crate) struct GuestClient {
    pub(crate) identity: GuestIdentity,
    pub(crate) requests: u64,
    pub(crate) retries: u64,
    pub(crate) body_bytes: u64,
    connection: Option<HttpConnection<Box<dyn GuestStream>>>,
}

impl GuestClient {
    pub(crate) fn new(identity: GuestIdentity) -> Self {
        Self { identity, requests: 0, retries: 0, body_bytes: 0, connection: None }
    }

    /// Calls the API, and parses the answer.
    pub(crate) async fn call<T: DeserializeOwned>(
        &mut self,
        method: &str,
        path: &str,
        body: &str,
    ) -> Result<T> {
        let answer = self.send(RequestStyle::Api, method, path, body).await?;
        let GuestAnswer::Success(body) = answer else { bail!("{method} {path} was redirected") };
        serde_json::from_slice(&body).with_context(|| format!("the answer to {method} {path}"))
    }

    /// Loads a page, following redirects.
    pub(crate) async fn open_page(&mut self, path: &str) -> Result<()> {
        let mut address = path.to_owned();
        for _ in 0..REDIRECTS_MAX {
            match self.send(RequestStyle::Navigation, "GET", &address, "").await? {
                GuestAnswer::Redirect { path, .. } => address = path,
                _ => return Ok(()),
            }
        }
        bail!("GET {path}: too many redirects")
    }

    /// Loads a page again, as its script `live.js` does.
    pub(crate) async fn refresh_page(&mut self, path: &str) -> Result<()> {
        let answer = self.send(RequestStyle::Refresh, "GET", path, "").await?;
        ensure!(matches!(answer, GuestAnswer::Success(_)), "GET {path} was redirected");
        Ok(())
    }

    /// Sends a form, and returns the path of the page that it leads to.
    pub(crate) async fn submit_form(&mut self, path: &str, form: &str) -> Result<String> {
        let mut address = path.to_owned();
        for _ in 0..REDIRECTS_MAX {
            match self.send(RequestStyle::Navigation, "POST", &address, form).await? {
                GuestAnswer::Redirect { path, keeps_method: true } => address = path,
                GuestAnswer::Redirect { path, keeps_method: false } => return Ok(path),
                _ => bail!("POST {path} was not redirected"),
            }
        }
        bail!("POST {path}: too many redirects")
    }

    /// Repeats a request until its answer is a success or a redirect.
    async fn send(
        &mut self,
        style: RequestStyle,
        method: &str,
        path: &str,
        body: &str,
    ) -> Result<GuestAnswer> {
        let mut problem = String::new();
        for _ in 0..ATTEMPTS_MAX {
            let request = self.identity.write_request(style, method, path, body);
            let pause = match self.exchange(style, &request).await {
                Ok(GuestAnswer::Failure(text)) => bail!("{method} {path} was answered {text}"),
                Ok(GuestAnswer::Busy { status, pause }) => {
                    problem = format!("status {status}");
                    pause
                }
                Ok(answer) => return Ok(answer),
                Err(error) if error.kind() == io::ErrorKind::ConnectionRefused => {
                    bail!("connecting to {}: {error}", self.identity.target.host)
                }
                // Servers close connections that are silent for too long.
                Err(error) => {
                    self.connection = None;
                    problem = error.to_string();
                    RETRY_PAUSE
                }
            };
            self.retries += 1;
            tokio::time::sleep(pause).await;
        }
        Err(anyhow!("{method} {path} failed {ATTEMPTS_MAX} times, last with {problem}"))
    }

    async fn exchange(&mut self, style: RequestStyle, request: &str) -> io::Result<GuestAnswer> {
        let identity = &mut self.identity;
        let connection = match self.connection.take().filter(HttpConnection::is_reusable) {
            Some(connection) => connection,
            None => HttpConnection::new(identity.target.connect(identity.source).await?),
        };
        let response = self.connection.insert(connection).exchange(request.as_bytes()).await?;
        self.requests += 1;
        self.body_bytes += response.body.len() as u64;
        if style != RequestStyle::Api {
            response.headers("set-cookie").for_each(|cookie| identity.set_cookie(cookie));
        }

        Ok(match response.status {
            200..=299 if style == RequestStyle::Api => GuestAnswer::Success(response.body.to_vec()),
            200..=299 => GuestAnswer::Success(Vec::new()),
            status @ (301..=303 | 307 | 308) => {
                let path = response.header("location").unwrap_or_default().to_owned();
                GuestAnswer::Redirect { path, keeps_method: status >= 307 }
            }
            status @ (429 | 503) => {
                let seconds = response.header("retry-after").and_then(|text| text.parse().ok());
                let pause = seconds.map_or(RETRY_PAUSE, Duration::from_secs);
                GuestAnswer::Busy { status, pause }
            }
            status => {
                let body = String::from_utf8_lossy(response.body);
                GuestAnswer::Failure(format!("{status}: {body}"))
            }
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
    use tokio::net::TcpListener;

    #[tokio::test]
    async fn a_form_is_repeated_with_the_latest_cookies_until_it_leads_to_a_page() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let target = GuestTarget::new(listener.local_addr().unwrap(), None).unwrap();
        let server = tokio::spawn(async move {
            let (mut stream, source) = listener.accept().await.unwrap();
            let (reader, mut writer) = stream.split();
            let (mut lines, mut seen) = (BufReader::new(reader).lines(), Vec::new());
            for head in [
                "307 X\r\nlocation: /again\r\nset-cookie: a=1; Path=/\r\nset-cookie: ab=2",
                "503 X\r\nretry-after: 0\r\nset-cookie: a=3",
                "303 X\r\nlocation: /r/1",
            ] {
                while let Some(it) = lines.next_line().await.unwrap().filter(|it| !it.is_empty()) {
                    seen.push(it);
                }
                let answer = format!("HTTP/1.1 {head}\r\ncontent-length: 0\r\n\r\n");
                writer.write_all(answer.as_bytes()).await.unwrap();
            }
            seen.retain(|line| line.starts_with("POST") || line.starts_with("Cookie"));
            (source, seen)
        });

        let mut client = GuestClient::new(GuestIdentity::new(Arc::new(target), 258));
        assert_eq!(client.submit_form("/join", "").await.unwrap(), "/r/1");
        assert_eq!((client.requests, client.retries), (3, 1));
        let (source, seen) = server.await.unwrap();
        assert_eq!(source.ip(), Ipv4Addr::new(127, 32, 1, 2));
        let (first, again) = ("POST /join HTTP/1.1", "POST /again HTTP/1.1");
        assert_eq!(seen, [first, again, "Cookie: a=1; ab=2", again, "Cookie: ab=2; a=3"]);
    }
}
