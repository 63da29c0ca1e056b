//! One request of an HTTP/2 connection. Handlers get it as from HTTP/1.1: with `Host`, and with
//! only path and query in its URI.
//!
//! A connection is busy while any stream waits for the node: for a handler whose request is
//! complete, or for the next event. Streams that wait for the client do not protect it.

use axum::body::{Body, HttpBody};
use bytes::Bytes;
use common::connections::ConnectionPermit;
use common::http::SECURITY_HEADERS;
use common::limits::HEADER_MAX_BYTES;
use futures::future::BoxFuture;
use h2::server::SendResponse;
use h2::{RecvStream, SendStream};
use http::header::{CONNECTION, CONTENT_LENGTH, DATE, HOST, STRICT_TRANSPORT_SECURITY};
use http::response::Parts;
use http::{HeaderValue, Method, Request, Response, StatusCode, Uri};
use http_body_util::BodyExt as _;
use hyper::body::{Frame, SizeHint};
use std::cell::RefCell;
use std::future::poll_fn;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicIsize, Ordering};
use std::task::{Context, Poll, ready};
use std::time::{Duration, UNIX_EPOCH};
use store::clock;
use tokio::time::{Instant, timeout_at};

use super::batched_socket::BatchedSocket;
use super::client_admission::ConnectionService;
use crate::limits;

thread_local! {
    /// The latest `Date`, and its second since 1970.
    static LATEST_DATE: RefCell<(u64, HeaderValue)> =
        const { RefCell::new((0, HeaderValue::from_static(""))) };
}

/// The state that the streams of a connection share. Only the connection's task changes it.
pub(super) struct ConnectionActivity {
    pub(super) socket: BatchedSocket,
    pub(super) permit: ConnectionPermit,
    busy_streams: AtomicIsize,
}

impl ConnectionActivity {
    pub(super) fn new(socket: BatchedSocket, permit: ConnectionPermit) -> Self {
        Self { socket, permit, busy_streams: AtomicIsize::new(0) }
    }

    fn begin_stream(self: &Arc<Self>) -> BusyStreamCount {
        self.add_busy_streams(1);
        BusyStreamCount { activity: self.clone(), added: 1 }
    }

    fn wait_for_client(self: &Arc<Self>) -> BusyStreamCount {
        self.add_busy_streams(-1);
        BusyStreamCount { activity: self.clone(), added: -1 }
    }

    fn add_busy_streams(&self, count: isize) {
        if self.busy_streams.fetch_add(count, Ordering::Relaxed) + count > 0 {
            self.permit.set_busy();
        } else {
            self.permit.set_idle();
        }
    }
}

/// A change of the number of busy streams. Dropping it takes the change back.
struct BusyStreamCount {
    activity: Arc<ConnectionActivity>,
    added: isize,
}

impl Drop for BusyStreamCount {
    fn drop(&mut self) {
        self.activity.add_busy_streams(-self.added);
    }
}

/// Whether the client still wanted the answer when it was ready.
pub(super) enum StreamOutcome {
    Answered,
    Reset,
    /// The answer is `429` with `Connection: close`.
    Flooded,
}

/// Returns the future that runs the handler and sends its answer.
pub(super) fn start_stream<S: ConnectionService>(
    service: &mut S,
    request: Request<RecvStream>,
    mut respond: SendResponse<Bytes>,
    activity: &Arc<ConnectionActivity>,
) -> BoxFuture<'static, StreamOutcome> {
    activity.socket.note_progress(HEADER_MAX_BYTES);
    let (busy, is_head) = (activity.begin_stream(), request.method() == Method::HEAD);
    let answering = tower::Service::call(service, convert_request(request, activity));
    Box::pin(async move {
        let Ok(response) = answering.await;
        let (head, body) = response.into_parts();
        if head.status == StatusCode::TOO_MANY_REQUESTS && head.headers.contains_key(CONNECTION) {
            return StreamOutcome::Flooded;
        }
        let has_body = !is_head && !body.is_end_stream();
        let Ok(stream) = respond.send_response(complete_head(head, &body), !has_body) else {
            return StreamOutcome::Reset;
        };
        if has_body {
            send_body(stream, body, &busy.activity).await;
        }
        drop(busy);
        StreamOutcome::Answered
    })
}

fn convert_request(
    request: Request<RecvStream>,
    activity: &Arc<ConnectionActivity>,
) -> Request<Body> {
    let (mut parts, stream) = request.into_parts();
    let uri = std::mem::take(&mut parts.uri).into_parts();
    if let Some(host) = uri.authority.and_then(|it| HeaderValue::from_str(it.as_str()).ok()) {
        parts.headers.insert(HOST, host);
    }
    parts.uri = uri.path_and_query.map(Uri::from).unwrap_or_default();
    if stream.is_end_stream() {
        return Request::from_parts(parts, Body::empty());
    }

    let length = parts.headers.get(CONTENT_LENGTH);
    let left_bytes = length.and_then(|length| length.to_str().ok()?.parse().ok());
    let body = ArrivingBody { stream, left_bytes, waiting: activity.wait_for_client() };
    Request::from_parts(parts, Body::new(body))
}

/// A request's body. Its stream waits for the client until the reader drops it.
struct ArrivingBody {
    stream: RecvStream,
    left_bytes: Option<u64>,
    waiting: BusyStreamCount,
}

impl HttpBody for ArrivingBody {
    type Data = Bytes;
    type Error = h2::Error;

    fn poll_frame(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, h2::Error>>> {
        let this = self.get_mut();
        let received = ready!(this.stream.poll_data(cx));
        Poll::Ready(received.map(|data| {
            let data = data?;
            this.stream.flow_control().release_capacity(data.len())?;
            this.left_bytes = this.left_bytes.map(|left| left.saturating_sub(data.len() as u64));
            this.waiting.activity.socket.note_progress(data.len());
            // A copy, because a slice of one byte would keep a whole read buffer.
            Ok(Frame::data(Bytes::copy_from_slice(&data)))
        }))
    }

    fn is_end_stream(&self) -> bool {
        self.stream.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.left_bytes.map(SizeHint::with_exact).unwrap_or_default()
    }
}

fn complete_head(mut head: Parts, body: &Body) -> Response<()> {
    let headers = &mut head.headers;
    headers.remove(CONNECTION);
    if let Some(length) = body.size_hint().exact().filter(|length| *length > 0) {
        headers.insert(CONTENT_LENGTH, length.into());
    }
    headers.entry(DATE).or_insert_with(present_date);
    // Sensitive values stay out of the connection's HPACK table. Each entry takes 150 bytes there,
    // which only the headers of every answer are worth.
    for (name, value) in headers.iter_mut() {
        let repeats = *name == STRICT_TRANSPORT_SECURITY
            || SECURITY_HEADERS.iter().any(|(fixed, _)| fixed == name);
        value.set_sensitive(!repeats);
    }
    Response::from_parts(head, ())
}

fn present_date() -> HeaderValue {
    let now_s = clock::now_ms() / 1_000;
    LATEST_DATE.with_borrow_mut(|(second, date)| {
        if *second != now_s {
            let text = httpdate::fmt_http_date(UNIX_EPOCH + Duration::from_secs(now_s));
            (*second, *date) = (now_s, HeaderValue::from_str(&text).expect("a date is ASCII"));
        }
        date.clone()
    })
}

/// `None` if the body fails, or the client resets the stream or reads too slowly. `h2` resets a
/// stream that is dropped before its end.
async fn send_body(
    mut stream: SendStream<Bytes>,
    mut body: Body,
    activity: &Arc<ConnectionActivity>,
) -> Option<()> {
    loop {
        let frame = tokio::select! {
            biased;
            frame = body.frame() => frame,
            _ = poll_fn(|cx| stream.poll_reset(cx)) => return None,
        };
        let Some(frame) = frame else { return stream.send_data(Bytes::new(), true).ok() };
        let mut data = frame.ok()?.into_data().unwrap_or_default();
        while !data.is_empty() {
            let part = data.split_to(data.len().min(limits::HTTP2_BATCH_BYTES));
            let is_last = data.is_empty() && body.is_end_stream();
            send_part(&mut stream, part, is_last, activity).await?;
            if is_last {
                return Some(());
            }
            activity.socket.note_progress(0);
        }
    }
}

/// Sends as the client's windows allow, so that `h2` keeps nothing without a time limit.
async fn send_part(
    stream: &mut SendStream<Bytes>,
    mut part: Bytes,
    is_last: bool,
    activity: &Arc<ConnectionActivity>,
) -> Option<()> {
    let mut deadline = None;
    stream.reserve_capacity(part.len());
    loop {
        let capacity = stream.capacity();
        if capacity >= part.len() {
            return stream.send_data(part, is_last).ok();
        }
        if capacity > 0 {
            stream.send_data(part.split_to(capacity), false).ok()?;
        }
        let end = *deadline.get_or_insert_with(|| Instant::now() + limits::UNREAD_ANSWER_TIMEOUT);
        let _waiting = activity.wait_for_client();
        let Ok(Some(Ok(_))) = timeout_at(end, poll_fn(|cx| stream.poll_capacity(cx))).await else {
            return None;
        };
    }
}
