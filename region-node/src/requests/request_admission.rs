//! Admits a public request, gives it an id, and logs its failure.

use super::admission::{BodyMemory, RequestKind, RequestSlot, RequestSlots};
use super::turns::RequestTurns;
use crate::limits;
use crate::metrics::HttpMetrics;
use axum::body::HttpBody;
use axum::response::Response;
use bytes::Bytes;
use common::http::{Cause, Refusal, client_request_id};
use http::{HeaderMap, HeaderValue};
use sale::overload::OverloadLevel;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use store::clock;

/// Admits requests, and counts and logs their results.
pub struct RequestAdmission {
    slots: RequestSlots,
    turns: Arc<RequestTurns>,
    pub(crate) bodies: BodyMemory,
    id_prefix: u32,
    id_next: AtomicU64,
    logged_at_s: AtomicU64,
    has_missed_polls: AtomicBool,
    /// Metrics of the HTTP side.
    pub metrics: HttpMetrics,
}

impl RequestAdmission {
    /// `requests_max`: slots for requests, divided among their kinds.
    pub fn new(requests_max: usize) -> Self {
        Self {
            slots: RequestSlots::new(requests_max),
            turns: Arc::new(RequestTurns::new()),
            bodies: BodyMemory::new(limits::BODY_MEMORY_MAX_BYTES),
            id_prefix: rand::random(),
            id_next: AtomicU64::new(1),
            logged_at_s: AtomicU64::new(0),
            has_missed_polls: AtomicBool::new(false),
            metrics: HttpMetrics::default(),
        }
    }

    /// Reads the body, then takes a slot: in this order, so that no slow client holds one.
    /// During overload, joins and polls then wait for a turn.
    pub(crate) async fn admit<B>(
        &self,
        kind: RequestKind,
        body: B,
    ) -> Result<(RequestSlot<'_>, Bytes), Refusal>
    where
        B: HttpBody<Data = Bytes> + Unpin,
        B::Error: Into<axum::BoxError>,
    {
        let body = self.bodies.read_body(body, kind.body_max_bytes()).await.inspect_err(|_| {
            ::metrics::counter!("boxoffice_http_bodies_refused_total").increment(1);
        })?;

        let must_wait = self.turns.must_wait(kind, self.slots.used_by_payments());
        // A waiting crowd would fill the few slots that questions of other regions need too.
        let waits_as_join = must_wait && kind == RequestKind::BeforeJoin;
        let slot_kind = if waits_as_join { RequestKind::Join } else { kind };
        let slot = self.slots.take(slot_kind).or_else(|| {
            // While turns are quick, the joins wait for Redis, which pages do not need.
            let is_quick = waits_as_join && self.turns.level() == OverloadLevel::Normal;
            is_quick.then(|| self.slots.take(kind))?
        });
        let slot = slot.ok_or_else(|| {
            ::metrics::counter!("boxoffice_http_refused_total", "kind" => kind.name()).increment(1);
            if kind == RequestKind::Poll {
                self.note_missed_poll();
            }
            Refusal::overloaded("too many requests of this kind are in progress")
        })?;

        if must_wait {
            self.turns.wait(kind).await;
        }
        Ok((slot, body))
    }

    /// Waits until a TLS handshake may take the processor. One costs as much as ten polls, so even
    /// a short run queue of them would delay a payment. Cancel-safe.
    pub(crate) async fn wait_for_handshake(&self) {
        let payments = self.slots.used_by_payments();
        if self.turns.must_wait(RequestKind::BeforeJoin, payments) || payments > 0 {
            self.turns.wait_for_handshake().await;
        }
    }

    /// How overloaded the node is.
    pub(crate) fn overload_level(&self) -> OverloadLevel {
        self.turns.level()
    }

    /// Notes that a buyer's sign of life was lost through no fault of the buyer.
    pub(crate) fn note_missed_poll(&self) {
        self.has_missed_polls.store(true, Ordering::Relaxed);
    }

    /// Whether that has happened since the last call. During severe overload, a balancer may give
    /// up on polls that the node never sees.
    pub(crate) fn take_missed_polls(&self) -> bool {
        self.has_missed_polls.swap(false, Ordering::Relaxed)
            || self.overload_level() == OverloadLevel::Severe
    }

    /// Requests in progress.
    pub(crate) fn inflight(&self) -> usize {
        self.slots.used()
    }

    /// The client's request id if it is valid, otherwise a new one: a random prefix per process,
    /// and a counter.
    pub(crate) fn request_id(&self, headers: &HeaderMap) -> HeaderValue {
        if let Some(id) = client_request_id(headers) {
            return id.clone();
        }
        const HEX: &[u8; 16] = b"0123456789abcdef";
        let mut text = [b'-'; 21];
        let mut number = self.id_next.fetch_add(1, Ordering::Relaxed);
        let mut prefix = self.id_prefix;
        for at in (0..8).rev() {
            text[at] = HEX[(prefix & 15) as usize];
            prefix >>= 4;
        }
        for at in (9..21).rev() {
            text[at] = HEX[(number & 15) as usize];
            number >>= 4;
        }
        HeaderValue::from_bytes(&text).unwrap_or_else(|_| HeaderValue::from_static("unknown"))
    }

    /// Logs a failed request: every `500`, but at most one `503` a second, because an outage causes
    /// thousands.
    pub(crate) fn log(&self, response: &mut Response, path: &str, id: &HeaderValue) {
        let status = response.status().as_u16();
        let cause = response.extensions_mut().remove::<Cause>();
        let cause = cause.as_ref().map(|Cause(cause)| cause.as_str());
        let second = clock::now_ms() / 1000;
        if status == 500 {
            tracing::error!(request.id = ?id, request.path = path, cause, "http.internal_error");
        } else if cause.is_some() && self.logged_at_s.swap(second, Ordering::Relaxed) != second {
            tracing::warn!(
                request.id = ?id, request.path = path, status, cause,
                "http.request_refused"
            );
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::body::Body;
    use common::http::REQUEST_ID;
    use futures::FutureExt as _;
    use parking_lot::Mutex;

    /// Makes all requests runnable at once. Returns their indexes in the order of admission.
    fn admit_together(kinds: &[RequestKind]) -> Vec<usize> {
        let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
        let admission = Arc::new(RequestAdmission::new(limits::REQUESTS_MAX));
        let order = Arc::new(Mutex::new(Vec::new()));
        let mut tasks = Vec::new();
        for (index, &kind) in kinds.iter().enumerate() {
            let (admission, order) = (admission.clone(), order.clone());
            tasks.push(runtime.spawn(async move {
                assert!(admission.admit(kind, Body::empty()).await.is_ok(), "{index} is refused");
                order.lock().push(index);
            }));
        }
        runtime.block_on(futures::future::try_join_all(tasks)).unwrap();
        assert_eq!(admission.inflight(), 0);
        Arc::into_inner(order).unwrap().into_inner()
    }

    #[test]
    fn payments_overtake_a_crowd_and_its_joins_overtake_polls() {
        use RequestKind::{BeforeJoin, Health, Join, Other, Payment, Poll, Webhook};
        let mut kinds = vec![Poll; 3_000];
        kinds.extend([BeforeJoin, Join].repeat(5_000));
        kinds.extend([Payment, Webhook, Health, Other]);

        let order = admit_together(&kinds);
        let place = |index: usize| order.iter().position(|&other| other == index).unwrap();
        let (last_poll, middle_join, last_join) = (place(2_999), place(8_000), place(12_999));
        assert!((13_000..kinds.len()).all(|urgent| place(urgent) < middle_join));
        assert!(middle_join < last_poll, "joins overtake polls");
        assert!(last_poll < last_join, "polls do not starve");
        let joins = order.iter().filter(|&&index| matches!(kinds[index], BeforeJoin | Join));
        assert!(joins.is_sorted());
    }

    #[tokio::test]
    async fn polls_wait_while_payments_pile_up_although_the_run_queue_is_short() {
        let admission = RequestAdmission::new(limits::REQUESTS_MAX);
        let at_once = |kind| admission.admit(kind, Body::empty()).now_or_never();
        let mut payments = Vec::new();
        for _ in 0..=limits::PAYMENTS_PER_WORKER_MAX {
            assert!(at_once(RequestKind::Poll).is_some());
            payments.push(at_once(RequestKind::Payment).unwrap());
        }
        assert!(at_once(RequestKind::Poll).is_none());
        assert!(at_once(RequestKind::Payment).is_some());
        // Payments that wait for the provider or a lock keep nobody out.
        assert!(admission.admit(RequestKind::Poll, Body::empty()).await.is_ok());
        assert_eq!(admission.inflight(), payments.len());

        let _stalled_joins: Vec<_> =
            std::iter::from_fn(|| admission.slots.take(RequestKind::Join)).collect();
        assert!(admission.admit(RequestKind::BeforeJoin, Body::empty()).await.is_ok());
    }

    #[tokio::test]
    async fn handshakes_take_turns_while_a_payment_is_in_progress() {
        let admission = RequestAdmission::new(limits::REQUESTS_MAX);
        assert!(admission.wait_for_handshake().now_or_never().is_some());
        let _payment = admission.slots.take(RequestKind::Payment).unwrap();
        assert!(admission.wait_for_handshake().now_or_never().is_none());
        admission.wait_for_handshake().await;
    }

    #[test]
    fn a_short_run_queue_keeps_the_order_of_arrival() {
        let kinds = [RequestKind::Poll, RequestKind::Join, RequestKind::Payment];
        assert!(admit_together(&kinds.repeat(limits::RUNNABLE_TASKS_MAX / 3)).is_sorted());
    }

    #[test]
    fn a_valid_request_id_is_kept_and_an_invalid_one_replaced() {
        let admission = RequestAdmission::new(1);
        let id = |value: &'static str| {
            let mut headers = HeaderMap::new();
            headers.insert(REQUEST_ID, HeaderValue::from_static(value));
            admission.request_id(&headers).to_str().unwrap().to_owned()
        };
        assert_eq!(id("abc-123"), "abc-123");
        assert_ne!(id("a b"), "a b");
        assert_ne!(id(""), "");
        let (one, two) =
            (admission.request_id(&HeaderMap::new()), admission.request_id(&HeaderMap::new()));
        assert!(one != two && one.len() == 21);
    }
}
