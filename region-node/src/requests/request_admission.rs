//! Admits a public request, gives it an id, and logs its failure.

use super::admission::{BodyMemory, RequestKind, RequestSlot, RequestSlots};
use crate::limits;
use crate::metrics::HttpMetrics;
use axum::body::HttpBody;
use axum::response::Response;
use bytes::Bytes;
use common::http::{Cause, Refusal, client_request_id};
use http::{HeaderMap, HeaderValue};
use std::sync::atomic::{AtomicU64, Ordering};
use store::clock;

/// Admits requests, and counts and logs their results.
pub struct RequestAdmission {
    slots: RequestSlots,
    pub(crate) bodies: BodyMemory,
    id_prefix: u32,
    id_next: AtomicU64,
    logged_at_s: AtomicU64,
    /// Metrics of the HTTP side.
    pub metrics: HttpMetrics,
}

impl RequestAdmission {
    /// `requests_max`: slots for requests, divided among their kinds.
    pub fn new(requests_max: usize) -> Self {
        Self {
            slots: RequestSlots::new(requests_max),
            bodies: BodyMemory::new(limits::BODY_MEMORY_MAX_BYTES),
            id_prefix: rand::random(),
            id_next: AtomicU64::new(1),
            logged_at_s: AtomicU64::new(0),
            metrics: HttpMetrics::default(),
        }
    }

    /// Reads the body, then takes a slot: in this order, so that no slow client holds one.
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
        let slot = self.slots.take(kind).ok_or_else(|| {
            ::metrics::counter!("boxoffice_http_refused_total", "kind" => kind.name()).increment(1);
            Refusal::overloaded("too many requests of this kind are in progress")
        })?;
        Ok((slot, body))
    }

    /// Requests in progress.
    pub fn inflight(&self) -> usize {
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
    use common::http::REQUEST_ID;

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
