//! A minimal HTTP/1.1 client connection, without a task or a channel of its own.
//!
//! The caller formats the request and sets the timeout. All responses of a connection use the same
//! buffers.

use crate::limits::{READ_MIN_BYTES, RESPONSE_HEADERS_MAX, RESPONSE_MAX_BYTES};
use httparse::Status;
use std::io::{self, ErrorKind};
use std::mem::MaybeUninit;
use std::ops::Range;
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};

/// A connection that carries one request at a time.
pub struct HttpConnection<S> {
    stream: S,
    /// Bytes received since the last request.
    buffer: Vec<u8>,
    headers: Vec<HeaderPosition>,
    is_reusable: bool,
}

/// A complete response.
#[derive(Debug)]
pub struct HttpResponse<'a> {
    pub status: u16,
    /// The body, with its chunks joined.
    pub body: &'a [u8],
    buffer: &'a [u8],
    headers: &'a [HeaderPosition],
}

/// Position of a header in the buffer.
#[derive(Debug)]
struct HeaderPosition {
    name: Range<usize>,
    value: Range<usize>,
}

struct ResponseHead {
    status: u16,
    /// Position of the body in the buffer.
    end: usize,
    framing: BodyFraming,
    keeps_alive: bool,
}

/// How the end of a body is marked (RFC 9112, section 6.3).
#[derive(Clone, Copy, PartialEq, Eq)]
enum BodyFraming {
    Length(usize),
    Chunked,
    UntilClose,
}

/// Ends in the buffer. They differ for a chunked body, which shrinks when its chunks are joined.
struct ResponseEnds {
    body: usize,
    message: usize,
}

impl<'a> HttpResponse<'a> {
    /// First value of a header. The case of the name does not matter.
    pub fn header(&self, name: &str) -> Option<&'a str> {
        self.headers(name).next()
    }

    /// All values of a header that are valid UTF-8.
    pub fn headers(&self, name: &str) -> impl Iterator<Item = &'a str> {
        let buffer = self.buffer;
        self.headers
            .iter()
            .filter(move |header| buffer[header.name.clone()].eq_ignore_ascii_case(name.as_bytes()))
            .filter_map(move |header| std::str::from_utf8(&buffer[header.value.clone()]).ok())
    }
}

impl<S> HttpConnection<S> {
    /// Wraps a connected stream.
    pub fn new(stream: S) -> Self {
        Self { stream, buffer: Vec::new(), headers: Vec::new(), is_reusable: true }
    }

    /// False after an exchange that failed or was cancelled, and after the server's last response.
    pub(crate) fn is_reusable(&self) -> bool {
        self.is_reusable
    }

    /// The underlying stream.
    pub fn stream(&self) -> &S {
        &self.stream
    }

    /// Returns the stream and frees the buffers.
    pub fn into_stream(self) -> S {
        self.stream
    }
}

impl<S: AsyncRead + AsyncWrite + Unpin> HttpConnection<S> {
    /// Writes a complete request and reads its response, which borrows the connection's buffer.
    pub async fn exchange(&mut self, request: &[u8]) -> io::Result<HttpResponse<'_>> {
        if !std::mem::take(&mut self.is_reusable) {
            return Err(io::Error::new(ErrorKind::NotConnected, "the connection has ended"));
        }
        self.buffer.clear();
        self.stream.write_all(request).await?;
        self.stream.flush().await?;

        let mut head = self.read_head().await?;
        if matches!(head.status, 204 | 304) || request.starts_with(b"HEAD ") {
            head.framing = BodyFraming::Length(0);
        }
        let ends = self.read_body(&head).await?;

        // Surplus bytes mean that the next response could not be matched with its request.
        self.is_reusable = head.keeps_alive
            && head.framing != BodyFraming::UntilClose
            && ends.message == self.buffer.len();
        Ok(HttpResponse {
            status: head.status,
            body: &self.buffer[head.end..ends.body],
            buffer: &self.buffer,
            headers: &self.headers,
        })
    }

    /// Reads the head of the final response. Skips interim responses (`1xx`).
    async fn read_head(&mut self) -> io::Result<ResponseHead> {
        let mut start = 0;
        self.read_more().await?;
        loop {
            let head = parse_head(&self.buffer, start, &mut self.headers)?;
            match head {
                Some(head) if head.status >= 200 => return Ok(head),
                Some(interim) => start = interim.end,
                None => self.read_more().await?,
            }
        }
    }

    async fn read_body(&mut self, head: &ResponseHead) -> io::Result<ResponseEnds> {
        let end = match head.framing {
            BodyFraming::Chunked => return self.read_chunks(head.end).await,
            BodyFraming::Length(length) => self.read_range(head.end, length).await?.end,
            BodyFraming::UntilClose => {
                while self.read_once().await? > 0 {}
                self.buffer.len()
            }
        };
        Ok(ResponseEnds { body: end, message: end })
    }

    /// Joins the chunks in place, and skips the trailers.
    async fn read_chunks(&mut self, start: usize) -> io::Result<ResponseEnds> {
        let mut ends = ResponseEnds { body: start, message: start };
        loop {
            let line = self.read_line_at(ends.message).await?;
            ends.message = line.end;
            let size = match httparse::parse_chunk_size(&self.buffer[line]) {
                Ok(Status::Complete((_, 0))) => break,
                Ok(Status::Complete((_, size))) => usize::try_from(size).unwrap_or(usize::MAX),
                _ => return Err(invalid_response("unreadable chunk size")),
            };

            let chunk = self.read_range(ends.message, size).await?;
            ends.message = self.read_range(chunk.end, 2).await?.end;
            if !self.buffer[chunk.end..].starts_with(b"\r\n") {
                return Err(invalid_response("a chunk is longer than its size"));
            }
            self.buffer.copy_within(chunk, ends.body);
            ends.body += size;
        }

        loop {
            let trailer = self.read_line_at(ends.message).await?;
            ends.message = trailer.end;
            if self.buffer[trailer].starts_with(b"\r\n") {
                return Ok(ends);
            }
        }
    }

    /// Returns the position of a line, including its line break.
    async fn read_line_at(&mut self, start: usize) -> io::Result<Range<usize>> {
        let mut end = start;
        while !self.buffer[start..end].ends_with(b"\n") {
            end = self.read_range(end, 1).await?.end;
        }
        Ok(start..end)
    }

    /// Reads until the buffer has `length` bytes from `start` on, and returns their position.
    async fn read_range(&mut self, start: usize, length: usize) -> io::Result<Range<usize>> {
        let end = start.saturating_add(length);
        check_size(end)?;
        while self.buffer.len() < end {
            self.read_more().await?;
        }
        Ok(start..end)
    }

    async fn read_more(&mut self) -> io::Result<()> {
        if self.read_once().await? == 0 {
            let detail = "connection closed before message completed";
            return Err(io::Error::new(ErrorKind::UnexpectedEof, detail));
        }
        Ok(())
    }

    /// Returns the number of new bytes: 0 at the end of the stream.
    async fn read_once(&mut self) -> io::Result<usize> {
        self.buffer.reserve(READ_MIN_BYTES);
        let count = self.stream.read_buf(&mut self.buffer).await?;
        check_size(self.buffer.len())?;
        Ok(count)
    }
}

/// Parses the head at `start` and fills `positions`. Returns `None` if the head is incomplete.
fn parse_head(
    buffer: &[u8],
    start: usize,
    positions: &mut Vec<HeaderPosition>,
) -> io::Result<Option<ResponseHead>> {
    let mut headers = [const { MaybeUninit::uninit() }; RESPONSE_HEADERS_MAX];
    let mut response = httparse::Response::new(&mut []);
    let parsed = httparse::ParserConfig::default()
        .parse_response_with_uninit_headers(&mut response, &buffer[start..], &mut headers)
        .map_err(invalid_response)?;
    let (Status::Complete(length), Some(status)) = (parsed, response.code) else { return Ok(None) };

    let locate = |part: &[u8]| {
        let offset =
            if part.is_empty() { 0 } else { part.as_ptr().addr() - buffer.as_ptr().addr() };
        offset..offset + part.len()
    };
    positions.clear();
    positions.extend(response.headers.iter().map(|header| HeaderPosition {
        name: locate(header.name.as_bytes()),
        value: locate(header.value),
    }));

    let head = HttpResponse { status, body: &[], buffer, headers: positions };
    let framing = if has_token(&head, "transfer-encoding", "chunked") {
        BodyFraming::Chunked
    } else if let Some(text) = head.header("content-length") {
        BodyFraming::Length(text.parse().map_err(|_| invalid_response("unreadable length"))?)
    } else {
        BodyFraming::UntilClose
    };
    let keeps_alive = response.version == Some(1) && !has_token(&head, "connection", "close");
    Ok(Some(ResponseHead { status, end: start + length, framing, keeps_alive }))
}

/// True if the comma-separated list of a header contains `token`.
fn has_token(head: &HttpResponse<'_>, name: &str, token: &str) -> bool {
    let mut items = head.headers(name).flat_map(|value| value.split(','));
    items.any(|item| item.trim().eq_ignore_ascii_case(token))
}

fn check_size(size_bytes: usize) -> io::Result<()> {
    if size_bytes > RESPONSE_MAX_BYTES {
        return Err(invalid_response(format!("more than {RESPONSE_MAX_BYTES} bytes")));
    }
    Ok(())
}

fn invalid_response(reason: impl std::fmt::Display) -> io::Error {
    io::Error::new(ErrorKind::InvalidData, format!("invalid HTTP response: {reason}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::FutureExt as _;
    use rand::rngs::SmallRng;
    use rand::{RngExt, SeedableRng};
    use std::collections::VecDeque;
    use std::pin::Pin;
    use std::task::{Context, Poll};
    use tokio::io::{Join, ReadBuf, Sink};

    const REQUEST: &[u8] = b"GET / HTTP/1.1\r\n\r\n";
    const CHUNKED: &str = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";

    /// Returns one piece for each read, then the end of the stream.
    struct ScriptedReads(VecDeque<Vec<u8>>);

    impl AsyncRead for ScriptedReads {
        fn poll_read(
            mut self: Pin<&mut Self>,
            _: &mut Context<'_>,
            buffer: &mut ReadBuf<'_>,
        ) -> Poll<io::Result<()>> {
            buffer.put_slice(&self.0.pop_front().unwrap_or_default());
            Poll::Ready(Ok(()))
        }
    }

    type ScriptedConnection = HttpConnection<Join<ScriptedReads, Sink>>;

    fn receiving_pieces(pieces: VecDeque<Vec<u8>>) -> ScriptedConnection {
        HttpConnection::new(tokio::io::join(ScriptedReads(pieces), tokio::io::sink()))
    }

    fn receiving(text: &str) -> ScriptedConnection {
        receiving_pieces(text.as_bytes().chunks(READ_MIN_BYTES).map(<[u8]>::to_vec).collect())
    }

    fn split_randomly(mut bytes: &[u8], rng: &mut SmallRng) -> Vec<Vec<u8>> {
        let size_max = 1_usize << rng.random_range(0..13_u32);
        let mut pieces = Vec::new();
        while !bytes.is_empty() {
            let (piece, rest) = bytes.split_at(rng.random_range(1..=size_max).min(bytes.len()));
            pieces.push(piece.to_vec());
            bytes = rest;
        }
        pieces
    }

    fn encode_randomly(body: &[u8], rng: &mut SmallRng) -> Vec<u8> {
        let mut wire = Vec::new();
        if rng.random_bool(0.2) {
            wire.extend_from_slice(b"HTTP/1.1 103 Early Hints\r\nlink: </a>\r\n\r\n");
        }
        wire.extend_from_slice(b"HTTP/1.1 202 \r\nSet-Cookie: a\r\nempty:\r\nset-cookie: b\r\n");
        if rng.random_bool(0.5) {
            wire.extend_from_slice(format!("Content-Length: {}\r\n\r\n", body.len()).as_bytes());
            wire.extend_from_slice(body);
            return wire;
        }

        wire.extend_from_slice(b"transfer-encoding: chunked\r\n\r\n");
        for chunk in split_randomly(body, rng) {
            wire.extend_from_slice(format!("{:x}\r\n", chunk.len()).as_bytes());
            wire.extend_from_slice(&chunk);
            wire.extend_from_slice(b"\r\n");
        }
        let end = if rng.random_bool(0.5) { "0\r\n\r\n" } else { "0;a=b\r\nsum: 1\r\n\r\n" };
        wire.extend_from_slice(end.as_bytes());
        wire
    }

    #[tokio::test]
    async fn responses_are_the_same_however_they_are_split() {
        for seed in 0..200 {
            let rng = &mut SmallRng::seed_from_u64(seed);
            let (mut bodies, mut pieces) = (Vec::new(), VecDeque::new());
            for length_max in [300_usize, 20_000, 2] {
                let length = rng.random_range(0..length_max);
                let body: Vec<u8> = (0..length).map(|_| rng.random()).collect();
                let wire = encode_randomly(&body, rng);
                pieces.extend(split_randomly(&wire, rng));
                bodies.push(body);
            }

            let mut connection = receiving_pieces(pieces);
            for body in bodies {
                let response = connection.exchange(REQUEST).await.unwrap();
                assert_eq!((response.status, response.body), (202, &body[..]), "seed {seed}");
                assert_eq!(response.headers("set-cookie").collect::<Vec<_>>(), ["a", "b"]);
                assert_eq!((response.header("Empty"), response.header("link")), (Some(""), None));
                assert!(connection.is_reusable(), "seed {seed}");
            }
        }
    }

    #[tokio::test]
    async fn method_and_head_decide_about_the_body_and_the_reuse() {
        for (method, wire, body, is_reusable) in [
            ("GET", "HTTP/1.1 204 No Content\r\n\r\n", "", true),
            ("GET", "HTTP/1.1 304 Not Modified\r\ncontent-length: 5\r\n\r\n", "", true),
            ("HEAD", CHUNKED, "", true),
            ("GET", "HTTP/1.1 204 No Content\r\nConnection: te, Close\r\n\r\n", "", false),
            ("GET", "HTTP/1.0 200 OK\r\ncontent-length: 1\r\n\r\na", "a", false),
            ("GET", "HTTP/1.1 200 OK\r\ncontent-length: 1\r\n\r\nab", "a", false),
            ("GET", "HTTP/1.1 200 OK\r\n\r\nab", "ab", false),
        ] {
            let (mut connection, request) =
                (receiving(wire), format!("{method} / HTTP/1.1\r\n\r\n"));
            let response = connection.exchange(request.as_bytes()).await.unwrap();
            assert_eq!(response.body, body.as_bytes(), "{wire}");
            assert_eq!(connection.is_reusable(), is_reusable, "{wire}");
        }
    }

    #[tokio::test]
    async fn a_truncated_response_is_an_error() {
        let chunked = format!("{CHUNKED}2\r\nab\r\n0\r\n\r\n");
        for wire in [chunked.as_str(), "HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\nab"] {
            for end in 0..wire.len() {
                let error = receiving(&wire[..end]).exchange(REQUEST).await.unwrap_err();
                assert_eq!(error.kind(), ErrorKind::UnexpectedEof, "{}", &wire[..end]);
            }
        }
    }

    #[tokio::test]
    async fn malformed_and_oversized_responses_are_errors() {
        for wire in [
            "220 ready\r\n".to_owned(),
            "HTTP/1.1 200 OK\r\ncontent-length: -1\r\n\r\n".to_owned(),
            format!("HTTP/1.1 200 OK\r\ncontent-length: {}\r\n\r\n", usize::MAX),
            format!("HTTP/1.1 200 OK\r\n\r\n{}", "a".repeat(RESPONSE_MAX_BYTES)),
            format!("{CHUNKED}x\r\n"),
            format!("{CHUNKED}1\r\nab\r\n"),
            format!("{CHUNKED}ffffffffffffffff\r\n"),
        ] {
            let error = receiving(&wire).exchange(REQUEST).await.unwrap_err();
            assert_eq!(error.kind(), ErrorKind::InvalidData, "{wire:.80}");
        }
    }

    #[tokio::test]
    async fn a_late_response_does_not_answer_the_next_request() {
        let (client, mut server) = tokio::io::duplex(1024);
        let mut connection = HttpConnection::new(client);
        assert!(connection.exchange(REQUEST).now_or_never().is_none());

        server.write_all(b"HTTP/1.1 204 No Content\r\n\r\n").await.unwrap();
        let error = connection.exchange(REQUEST).await.unwrap_err();
        assert_eq!(error.kind(), ErrorKind::NotConnected);
    }
}
