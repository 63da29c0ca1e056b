//! Admission of requests: first the body is read, with limits on size, time and memory, then the
//! request takes one of the slots of its kind.
//!
//! Nearly every body arrives together with its headers; it needs no timer, no lock and no shared
//! counter. A small body that arrives late fits into the connection's read buffer. The memory of
//! larger ones is counted. Beyond the limit, the body that has been arriving for longest is
//! dropped: an honest client needs one round trip for the rest, while an attacker must keep sending
//! to occupy the memory. `region_api::body` checks the content.
//!
//! Each kind of request has its own slots, so joins never keep buyers from polling or paying. A
//! slow client never holds a slot.

use axum::body::HttpBody;
use bytes::{Bytes, BytesMut};
use common::http::Refusal;
use futures::FutureExt;
use http::Method;
use http_body_util::BodyExt;
use parking_lot::Mutex;
use region_api::Code;
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;
use tokio_util::sync::CancellationToken;

use crate::limits;

/// Requests that share one limit.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum RequestKind {
    Join,
    /// Status of a reservation, its event stream, or the progress of its queue.
    Poll,
    /// Payments, cancellations and tickets. They wait for the payment provider or a database lock.
    Payment,
    /// Webhooks of the payment provider.
    Webhook,
    /// Documentation, assets, and questions of other regions.
    Other,
    /// Health checks. Never limited, because they decide whether the node counts as alive.
    Health,
    /// Sessions, concerts, draws and entries of waiting lists. They use the slots of `Other`, but
    /// wait for a turn like joins.
    BeforeJoin,
}

impl RequestKind {
    /// The kinds that have slots of their own.
    const ALL: [Self; 6] =
        [Self::Join, Self::Poll, Self::Payment, Self::Webhook, Self::Other, Self::Health];

    /// Derives the kind from method and path, whether or not such a route exists.
    pub(crate) fn of(method: &Method, path: &str) -> Self {
        let reads = matches!(*method, Method::GET | Method::HEAD);
        let starts_with_any = |starts: &[&str]| starts.iter().any(|start| path.starts_with(start));
        match path {
            "/healthz" | "/servingz" | "/readyz" => Self::Health,
            "/v1/webhooks/stripe" => Self::Webhook,
            _ if starts_with_any(&["/v1/reservations/", "/r/", "/v1/queues/"]) && reads => {
                Self::Poll
            }
            _ if starts_with_any(&["/v1/reservations/", "/r/", "/v1/tickets/", "/tickets/"]) => {
                Self::Payment
            }
            _ if (path.ends_with("/reservations") || path.ends_with("/join")) && !reads => {
                Self::Join
            }
            "/" | "/v1/session" | "/v1/challenge" => Self::BeforeJoin,
            _ if starts_with_any(&["/v1/concerts", "/concerts/"]) && reads => Self::BeforeJoin,
            _ if starts_with_any(&["/v1/draws/", "/draws/"]) && reads => Self::BeforeJoin,
            _ if path.ends_with("/waiting-list") => Self::BeforeJoin,
            _ => Self::Other,
        }
    }

    /// Label in metrics.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Join => "join",
            Self::Poll => "poll",
            Self::Payment => "payment",
            Self::Webhook => "webhook",
            Self::Other | Self::BeforeJoin => "other",
            Self::Health => "health",
        }
    }

    /// Largest accepted body, bytes.
    pub(super) fn body_max_bytes(self) -> usize {
        match self {
            Self::Webhook => limits::WEBHOOK_MAX_BYTES,
            _ => region_api::limits::BODY_MAX_BYTES,
        }
    }

    fn slots_percent(self) -> Option<usize> {
        match self {
            Self::Join => Some(limits::JOIN_SLOTS_PERCENT),
            Self::Poll => Some(limits::POLL_SLOTS_PERCENT),
            Self::Payment => Some(limits::PAYMENT_SLOTS_PERCENT),
            Self::Webhook => Some(limits::WEBHOOK_SLOTS_PERCENT),
            Self::Other | Self::BeforeJoin => Some(limits::OTHER_SLOTS_PERCENT),
            Self::Health => None,
        }
    }
}

/// The slots of all kinds.
pub(super) struct RequestSlots([KindSlots; RequestKind::ALL.len()]);

/// 128 bytes, because processors fetch cache lines of 64 bytes in pairs.
#[repr(align(128))]
struct KindSlots {
    used: AtomicUsize,
    max: usize,
}

impl RequestSlots {
    /// Divides `total` slots among the kinds. Every kind gets at least one.
    pub(crate) fn new(total: usize) -> Self {
        Self(RequestKind::ALL.map(|kind| {
            let max =
                kind.slots_percent().map_or(usize::MAX, |percent| (total * percent / 100).max(1));
            KindSlots { used: AtomicUsize::new(0), max }
        }))
    }

    /// Takes a slot. `None` if all slots of this kind are in use.
    pub(crate) fn take(&self, kind: RequestKind) -> Option<RequestSlot<'_>> {
        let kind = if kind == RequestKind::BeforeJoin { RequestKind::Other } else { kind };
        let KindSlots { used, max } = &self.0[kind as usize];
        let before = used.fetch_add(1, Ordering::Relaxed);
        let slot = RequestSlot(used);
        (before < *max).then_some(slot)
    }

    /// Slots that payments, cancellations and tickets use.
    pub(super) fn used_by_payments(&self) -> usize {
        self.0[RequestKind::Payment as usize].used.load(Ordering::Relaxed)
    }

    /// Slots in use, of all kinds.
    pub(crate) fn used(&self) -> usize {
        self.0.iter().map(|slots| slots.used.load(Ordering::Relaxed)).sum()
    }
}

/// A slot in use. Dropping it frees the slot.
pub(crate) struct RequestSlot<'a>(&'a AtomicUsize);

impl Drop for RequestSlot<'_> {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::Relaxed);
    }
}

async fn in_time(
    limit: Duration,
    receiving: impl Future<Output = Result<(), Refusal>>,
) -> Result<(), Refusal> {
    let late = |_| Err(Refusal::new(Code::InvalidRequest, "body: did not arrive in time"));
    tokio::time::timeout(limit, receiving).await.unwrap_or_else(late)
}

/// The part of a body that has arrived.
struct PartialBody<B> {
    body: B,
    max_bytes: usize,
    /// The first chunk. Most bodies are a single chunk, which is not copied.
    first: Bytes,
    rest: BytesMut,
}

impl<B> PartialBody<B>
where
    B: HttpBody<Data = Bytes> + Unpin,
    B::Error: Into<axum::BoxError>,
{
    fn new(body: B, max_bytes: usize) -> Result<Self, Refusal> {
        if body.size_hint().lower() > max_bytes as u64 {
            return Err(too_large(max_bytes));
        }
        Ok(Self { body, max_bytes, first: Bytes::new(), rest: BytesMut::new() })
    }

    fn len(&self) -> usize {
        self.first.len() + self.rest.len()
    }

    /// Waits for the next chunk. Returns whether the body is complete. Cancel-safe.
    async fn receive(&mut self) -> Result<bool, Refusal> {
        let Some(frame) = self.body.frame().await else { return Ok(true) };
        let cut_off =
            |_| Refusal::new(Code::InvalidRequest, "body: was cut off or not well framed");
        if let Ok(data) = frame.map_err(cut_off)?.into_data() {
            if self.len() + data.len() > self.max_bytes {
                return Err(too_large(self.max_bytes));
            }
            if self.first.is_empty() {
                self.first = data;
            } else {
                self.rest.extend_from_slice(&data);
            }
        }
        Ok(self.body.is_end_stream())
    }

    /// Takes all chunks that have already arrived. Returns whether the body is complete.
    fn receive_arrived(&mut self) -> Result<bool, Refusal> {
        let mut complete = self.body.is_end_stream();
        while !complete {
            let Some(received) = self.receive().now_or_never() else { return Ok(false) };
            complete = received?;
        }
        Ok(true)
    }

    fn into_bytes(self) -> Bytes {
        if self.rest.is_empty() {
            return self.first;
        }
        let mut whole = BytesMut::with_capacity(self.len());
        whole.extend_from_slice(&self.first);
        whole.extend_from_slice(&self.rest);
        whole.freeze()
    }
}

pub(crate) fn too_large(max_bytes: usize) -> Refusal {
    Refusal::new(Code::TooLarge, format!("body: at most {max_bytes} bytes"))
}

/// Limits the total memory of arriving bodies.
pub(crate) struct BodyMemory {
    max_bytes: usize,
    used: Mutex<UsedMemory>,
}

#[derive(Default)]
struct UsedMemory {
    bytes: usize,
    next_number: u64,
    /// By number, so the first one has been arriving for longest.
    bodies: BTreeMap<u64, CountedBody>,
}

struct CountedBody {
    bytes: usize,
    dropped: CancellationToken,
}

impl BodyMemory {
    pub(crate) fn new(max_bytes: usize) -> Self {
        Self { max_bytes, used: Mutex::default() }
    }

    /// Reads a complete body of at most `max_bytes`.
    pub(crate) async fn read_body<B>(&self, body: B, max_bytes: usize) -> Result<Bytes, Refusal>
    where
        B: HttpBody<Data = Bytes> + Unpin,
        B::Error: Into<axum::BoxError>,
    {
        let mut body = PartialBody::new(body, max_bytes)?;
        if !body.receive_arrived()? {
            let is_upload = max_bytes >= region_api::limits::PICTURE_UPLOAD_MAX_BYTES;
            let limit = if is_upload { limits::UPLOAD_TIMEOUT } else { limits::BODY_TIMEOUT };
            Box::pin(in_time(limit, self.receive_rest(&mut body))).await?;
        }
        Ok(body.into_bytes())
    }

    async fn receive_rest<B>(&self, body: &mut PartialBody<B>) -> Result<(), Refusal>
    where
        B: HttpBody<Data = Bytes> + Unpin,
        B::Error: Into<axum::BoxError>,
    {
        let mut share =
            MemoryShare { memory: self, number: None, dropped: CancellationToken::new() };
        loop {
            share.grow_to(body.len());
            let complete = tokio::select! {
                received = body.receive() => received?,
                () = share.dropped.cancelled() => {
                    let detail = "body: arrived too slowly while many others arrive";
                    return Err(Refusal::overloaded(detail));
                }
            };
            if complete {
                return Ok(());
            }
        }
    }
}

/// Memory that one body uses. Dropping it releases the memory.
struct MemoryShare<'a> {
    memory: &'a BodyMemory,
    number: Option<u64>,
    dropped: CancellationToken,
}

impl MemoryShare<'_> {
    /// Counts the body's memory. Drops the oldest bodies if the total exceeds the limit.
    fn grow_to(&mut self, bytes: usize) {
        if bytes <= limits::BODY_UNCOUNTED_BYTES {
            return;
        }
        let mut used = self.memory.used.lock();
        let used = &mut *used;
        let number = *self.number.get_or_insert_with(|| {
            used.next_number += 1;
            let body = CountedBody { bytes: 0, dropped: self.dropped.clone() };
            used.bodies.insert(used.next_number, body);
            used.next_number
        });
        // Absent if the body was dropped to make room.
        let Some(body) = used.bodies.get_mut(&number) else { return };
        let before = std::mem::replace(&mut body.bytes, bytes);
        used.bytes += bytes - before;
        while used.bytes > self.memory.max_bytes {
            let Some((_, oldest)) = used.bodies.pop_first() else { return };
            used.bytes -= oldest.bytes;
            oldest.dropped.cancel();
        }
    }
}

impl Drop for MemoryShare<'_> {
    fn drop(&mut self) {
        let Some(number) = self.number else { return };
        let mut used = self.memory.used.lock();
        if let Some(body) = used.bodies.remove(&number) {
            used.bytes -= body.bytes;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::body::Body;
    use futures::{StreamExt, stream};

    /// A body of equal chunks; `ends` decides whether it is complete after them.
    fn pieces(pieces: usize, size_bytes: usize, ends: bool) -> Body {
        let piece = Bytes::from(vec![b'x'; size_bytes]);
        let arrived =
            stream::iter((0..pieces).map(move |_| Ok::<_, std::io::Error>(piece.clone())));
        if ends {
            Body::from_stream(arrived)
        } else {
            Body::from_stream(arrived.chain(stream::pending()))
        }
    }

    #[tokio::test]
    async fn a_body_is_read_up_to_its_limit() {
        let memory = BodyMemory::new(100);
        let read = |body| memory.read_body(body, 30);
        assert_eq!(read(pieces(3, 10, true)).await.unwrap().len(), 30);
        assert_eq!(read(pieces(4, 10, true)).await.unwrap_err().code(), Code::TooLarge);
        assert_eq!(read(Body::from(vec![b'x'; 31])).await.unwrap_err().code(), Code::TooLarge);
        assert_eq!(read(Body::empty()).await.unwrap(), "");
    }

    #[tokio::test]
    async fn a_body_that_never_ends_is_given_up() {
        let mut body = PartialBody::new(pieces(1, 1, false), 30).unwrap();
        let memory = BodyMemory::new(100);
        let late =
            Box::pin(in_time(Duration::from_millis(20), memory.receive_rest(&mut body))).await;
        assert_eq!((late.unwrap_err().code(), body.len()), (Code::InvalidRequest, 1));
    }

    #[tokio::test]
    async fn the_body_that_began_first_makes_room_for_others() {
        let size = limits::BODY_UNCOUNTED_BYTES + 1;
        let memory = BodyMemory::new(3 * size);
        let begin = |size_bytes| memory.read_body(pieces(1, size_bytes, false), size).boxed();
        let small = begin(1);
        let mut arriving: Vec<_> =
            std::iter::once(small).chain((0..3).map(|_| begin(size))).collect();
        for body in &mut arriving {
            assert!(futures::poll!(body).is_pending());
        }
        assert!(futures::poll!(begin(size)).is_pending(), "a fourth large one is taken");
        let [small, first, second, _] = &mut arriving[..] else { unreachable!() };
        let dropped = first.await.unwrap_err();
        assert_eq!(dropped.code(), Code::Overloaded);
        assert!(futures::poll!(small).is_pending() && futures::poll!(second).is_pending());
        drop(arriving);
        let used = memory.used.into_inner();
        assert_eq!((used.bytes, used.bodies.len()), (0, 0));
    }

    #[test]
    fn joins_take_no_places_of_polls_and_payments() {
        let slots = RequestSlots::new(10);
        let joins: Vec<_> = std::iter::from_fn(|| slots.take(RequestKind::Join)).collect();
        assert_eq!((joins.len(), slots.used()), (5, 5));
        for kind in RequestKind::ALL {
            assert_eq!(slots.take(kind).is_some(), kind != RequestKind::Join, "{kind:?}");
        }
        drop(joins);
        assert!(slots.take(RequestKind::Join).is_some() && slots.used() == 0);
    }

    #[test]
    fn a_request_s_kind_follows_from_its_method_and_path() {
        for (method, path, kind) in [
            (Method::POST, "/v1/concerts/de%6do/reservations", RequestKind::Join),
            (Method::GET, "/v1/reservations/abc", RequestKind::Poll),
            (Method::GET, "/v1/reservations/abc/events", RequestKind::Poll),
            (Method::DELETE, "/v1/reservations/abc", RequestKind::Payment),
            (Method::POST, "/v1/reservations/abc/payment", RequestKind::Payment),
            (Method::GET, "/v1/tickets/abc.svg", RequestKind::Payment),
            (Method::POST, "/v1/webhooks/stripe", RequestKind::Webhook),
            (Method::POST, "/v1/session", RequestKind::BeforeJoin),
            (Method::GET, "/v1/concerts/demo", RequestKind::BeforeJoin),
            (Method::GET, "/concerts/demo", RequestKind::BeforeJoin),
            (Method::GET, "/v1/queues/east/demo", RequestKind::Poll),
            (Method::GET, "/assets/live.js", RequestKind::Other),
            (Method::PUT, "/v1/concerts/demo/waiting-list", RequestKind::BeforeJoin),
            (Method::POST, "/v1/waiting-lists", RequestKind::Other),
            (Method::GET, "/readyz", RequestKind::Health),
            (Method::POST, "/concerts/demo/join", RequestKind::Join),
            (Method::GET, "/r/abc", RequestKind::Poll),
            (Method::POST, "/r/abc/pay", RequestKind::Payment),
        ] {
            assert_eq!(RequestKind::of(&method, path), kind, "{method} {path}");
        }
    }
}
