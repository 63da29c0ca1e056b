//! Sends HTTP requests as bytes, including those that no client library would send.

use std::net::SocketAddr;
use std::time::Duration;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

/// Longer than any timeout of the node.
pub const PATIENCE: Duration = Duration::from_secs(30);

/// A response with its headers in their original order.
#[derive(Debug, Clone)]
pub struct RawAnswer {
    /// Status code.
    pub status: u16,
    /// Names in lower case, and values.
    pub headers: Vec<(String, String)>,
    /// Content.
    pub body: Vec<u8>,
}

impl RawAnswer {
    /// Returns the first header with this name.
    pub fn header(&self, name: &str) -> Option<&str> {
        self.headers
            .iter()
            .find(|(key, _)| key.eq_ignore_ascii_case(name))
            .map(|(_, value)| value.as_str())
    }

    /// Returns the body as text.
    pub fn text(&self) -> String {
        String::from_utf8_lossy(&self.body).into_owned()
    }

    /// Parses the body. Panics if it is not JSON.
    pub fn json(&self) -> serde_json::Value {
        serde_json::from_slice(&self.body).unwrap_or_else(|error| panic!("{error}: {self:?}"))
    }

    /// Parses the responses of a connection, in order. Stops at bytes that are no response.
    fn all(mut bytes: &[u8]) -> Vec<RawAnswer> {
        let mut answers = Vec::new();
        while let Some((answer, rest)) = RawAnswer::first(bytes) {
            answers.push(answer);
            bytes = rest;
        }
        answers
    }

    fn first(bytes: &[u8]) -> Option<(RawAnswer, &[u8])> {
        let end = bytes.windows(4).position(|window| window == b"\r\n\r\n")?;
        let head = String::from_utf8_lossy(&bytes[..end]).into_owned();
        let mut lines = head.split("\r\n");
        let status = lines.next()?.strip_prefix("HTTP/1.1 ")?.split(' ').next()?.parse().ok()?;
        let pairs = lines.filter_map(|line| line.split_once(':'));
        let headers: Vec<(String, String)> =
            pairs.map(|(k, v)| (k.to_lowercase(), v.trim().to_owned())).collect();
        let mut answer = RawAnswer { status, headers, body: Vec::new() };
        let rest = &bytes[end + 4..];
        let length = answer
            .header("content-length")
            .and_then(|length| length.parse().ok())
            .unwrap_or(rest.len());
        let (body, rest) = rest.split_at_checked(length)?;
        answer.body = body.to_vec();
        Some((answer, rest))
    }
}

/// The bytes of a request with a matching `content-length` and `connection: close`.
pub fn request(method: &str, path: &str, headers: &[(&str, &str)], body: &[u8]) -> Vec<u8> {
    let mut bytes =
        format!("{method} {path} HTTP/1.1\r\nhost: tickets.test\r\nconnection: close\r\n")
            .into_bytes();
    for (name, value) in headers {
        bytes.extend_from_slice(format!("{name}: {value}\r\n").as_bytes());
    }
    if !body.is_empty() || method == "POST" || method == "PUT" {
        bytes.extend_from_slice(format!("content-length: {}\r\n", body.len()).as_bytes());
    }
    bytes.extend_from_slice(b"\r\n");
    bytes.extend_from_slice(body);
    bytes
}

/// Sends bytes, and returns all responses until the node closes the connection.
pub async fn send(address: SocketAddr, bytes: &[u8]) -> Vec<RawAnswer> {
    exchange(address, bytes, true).await
}

/// Like [`send`], but shuts down the sending side, because the node keeps a persistent connection
/// open.
pub async fn send_and_finish(address: SocketAddr, bytes: &[u8]) -> Vec<RawAnswer> {
    exchange(address, bytes, false).await
}

async fn exchange(address: SocketAddr, bytes: &[u8], keep_open: bool) -> Vec<RawAnswer> {
    let stream = TcpStream::connect(address).await.unwrap();
    let (mut reading, mut writing) = stream.into_split();
    // The node may refuse the request and close the connection before it has read everything.
    let write = async move {
        let _ = writing.write_all(bytes).await;
        if !keep_open {
            let _ = writing.shutdown().await;
        }
        writing
    };
    let read = async move {
        let mut came = Vec::new();
        // A reset after the response also counts as the end.
        while let Ok(1..) = reading.read_buf(&mut came).await {}
        came
    };
    let both = async { tokio::join!(write, read) };
    let (_, came) =
        tokio::time::timeout(PATIENCE, both).await.expect("the node neither answers nor closes");
    RawAnswer::all(&came)
}

/// Sends one request and returns its response.
pub async fn ask(
    address: SocketAddr,
    method: &str,
    path: &str,
    headers: &[(&str, &str)],
    body: &[u8],
) -> RawAnswer {
    let answers = send(address, &request(method, path, headers, body)).await;
    let [answer] = answers.as_slice() else {
        panic!("{method} {path}: {} answers: {answers:?}", answers.len())
    };
    answer.clone()
}

/// The value of the header `authorization`.
pub fn bearer(token: &str) -> String {
    format!("Bearer {token}")
}

/// Sends a request with a bearer token. `Null` is an empty body.
pub async fn call(
    address: SocketAddr,
    token: &str,
    method: &str,
    path: &str,
    body: &serde_json::Value,
) -> RawAnswer {
    let body = if body.is_null() { Vec::new() } else { body.to_string().into_bytes() };
    ask(address, method, path, &[("authorization", &bearer(token))], &body).await
}

/// Panics unless the answer is a complete problem response with this status and code.
#[track_caller]
pub fn assert_refused(answer: &RawAnswer, status: u16, code: &str, what: &str) {
    let context =
        || format!("{what}: expected {status} {code}, got {} {}", answer.status, answer.text());
    assert_eq!(answer.status, status, "{}", context());
    assert_eq!(answer.header("content-type"), Some("application/problem+json"), "{}", context());
    assert!(answer.header("x-request-id").is_some_and(|id| !id.is_empty()), "{}", context());
    let body = answer.json();
    assert_eq!(body["code"], code, "{}", context());
    assert_eq!(body["status"], status, "{}", context());
    assert_eq!(body["side_effects"], "none", "{}", context());
    for field in ["type", "title", "detail"] {
        assert!(
            body[field].as_str().is_some_and(|text| !text.is_empty()),
            "{field}: {}",
            context()
        );
    }
    let waits = matches!(status, 429 | 503);
    assert_eq!(answer.header("retry-after").is_some(), waits, "{}", context());
    assert_eq!(body["retry_after_ms"].is_u64(), waits, "{}", context());
}
