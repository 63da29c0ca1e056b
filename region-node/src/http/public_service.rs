//! The outer service of the public port: reads the body, takes a request slot, assigns the
//! `x-request-id`, answers joins and polls without the router, turns panics into `500`, and logs
//! failures.
//!
//! This is one service instead of a stack of layers, because joins and polls must cost only a few
//! microseconds.
//!
//! Concurrency: here, a request waits only for its own client and holds nothing that others need.
//! Then it holds a slot (see `admission`) until its response is complete. Writing the response
//! needs no slot.

use axum::Router;
use axum::body::{Body, HttpBody};
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use common::http::{Cause, REQUEST_ID, Refusal, client_request_id};
use futures::FutureExt;
use futures::future::BoxFuture;
use http::request::Parts;
use http::{HeaderMap, HeaderValue, Method, Request};
use region_api::Code;
use std::convert::Infallible;
use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::task::{Context, Poll};

use super::admission::{BodyMemory, RequestKind, RequestSlot, RequestSlots};
use super::takeover::is_handed_over;
use super::{join, reservations};
use crate::app::AppState;
use crate::clock;
use crate::limits;
use crate::metrics::{HttpMetrics, RouteMetrics};
use crate::pages::ProblemReader;

/// Admits requests, and counts and logs their results.
pub struct RequestAdmission {
    slots: RequestSlots,
    pub(super) bodies: BodyMemory,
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
    async fn admit<B>(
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
    fn request_id(&self, headers: &HeaderMap) -> HeaderValue {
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
    fn log(&self, response: &mut Response, path: &str, id: &HeaderValue) {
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

/// The public API as the service of one connection.
#[derive(Clone)]
pub struct PublicService(Arc<(Arc<AppState>, Router)>);

impl PublicService {
    /// `router` handles everything but joins and polls.
    pub fn new(app: Arc<AppState>, router: Router) -> Self {
        Self(Arc::new((app, router)))
    }
}

/// Requests that bypass the router.
enum FastPath<'a> {
    Join(&'a str),
    Status(&'a str),
}

fn match_fast_path<'a>(method: &Method, path: &'a str) -> Option<FastPath<'a>> {
    let plain =
        |segment: &str| !segment.is_empty() && !segment.bytes().any(|b| b == b'/' || b == b'%');
    if *method == Method::GET {
        let id = path.strip_prefix("/v1/reservations/")?;
        return plain(id).then_some(FastPath::Status(id));
    }
    if *method == Method::POST {
        let concert = path.strip_prefix("/v1/concerts/")?.strip_suffix("/reservations")?;
        return plain(concert).then_some(FastPath::Join(concert));
    }
    None
}

impl<B> tower::Service<Request<B>> for PublicService
where
    B: HttpBody<Data = Bytes> + Send + Unpin + 'static,
    B::Error: Into<axum::BoxError>,
{
    type Response = Response;
    type Error = Infallible;
    type Future = BoxFuture<'static, Result<Response, Infallible>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: Request<B>) -> Self::Future {
        let Self(service) = self.clone();
        Box::pin(async move {
            let (app, router) = &*service;
            Ok(handle_request(app, router, request).await)
        })
    }
}

async fn handle_request<B>(app: &AppState, router: &Router, request: Request<B>) -> Response
where
    B: HttpBody<Data = Bytes> + Unpin,
    B::Error: Into<axum::BoxError>,
{
    let (mut parts, body) = request.into_parts();
    let request_id = app.admission.request_id(&parts.headers);
    parts.headers.insert(REQUEST_ID, request_id.clone());
    let page_reader = ProblemReader::of(&parts);
    let kind = RequestKind::of(&parts.method, parts.uri.path());
    let mut response = match app.admission.admit(kind, body).await {
        Ok((_slot, body)) => handle_admitted(app, router, kind, parts, &request_id, body).await,
        Err(refusal) => {
            if kind == RequestKind::Join && refusal.code() == Code::Overloaded {
                app.refused_joins.fetch_add(1, Ordering::Relaxed);
            }
            refusal.into_response()
        }
    };
    if let Some(reader) = page_reader {
        response = reader.explain(app, response).await;
    }
    response.headers_mut().insert(REQUEST_ID, request_id);
    response
}

/// Metrics of a request that the router answers.
fn routed_metrics(metrics: &HttpMetrics, kind: RequestKind) -> &RouteMetrics {
    match kind {
        RequestKind::Join => &metrics.join,
        RequestKind::Health => &metrics.health,
        _ => &metrics.other,
    }
}

async fn handle_admitted(
    app: &AppState,
    router: &Router,
    kind: RequestKind,
    mut parts: Parts,
    request_id: &HeaderValue,
    body: Bytes,
) -> Response {
    let metrics = &app.admission.metrics;
    let started = metrics.start_timer();
    let tracer = app.tracer.as_ref().filter(|_| kind == RequestKind::Join);
    let span = tracer.and_then(|tracer| tracer.begin(&mut parts));
    let (route, answered, uri): (&RouteMetrics, _, _) =
        match match_fast_path(&parts.method, parts.uri.path()) {
            Some(FastPath::Join(concert)) => {
                let answer = join::handle_join(app, concert, &parts, body);
                (&metrics.join, AssertUnwindSafe(answer).catch_unwind().await, parts.uri)
            }
            Some(FastPath::Status(id)) => {
                let answer = reservations::handle_poll(app, id, &parts);
                (&metrics.status, AssertUnwindSafe(answer).catch_unwind().await, parts.uri)
            }
            None => {
                let uri = parts.uri.clone();
                let request = Request::from_parts(parts, Body::from(body));
                let answer =
                    tower::Service::call(&mut router.clone(), request).map(|Ok(response)| response);
                let route = routed_metrics(metrics, kind);
                (route, AssertUnwindSafe(answer).catch_unwind().await, uri)
            }
        };
    let mut response =
        answered.unwrap_or_else(|_| Refusal::internal("a handler panicked").into_response());
    // While this region drains, others ask it first and then take the join. That is no failure.
    let is_handed_over = kind == RequestKind::Join && is_handed_over(&response);
    if let Some(started) = started.filter(|_| !is_handed_over) {
        route.record(response.status(), started.elapsed());
    }
    if let (Some(tracer), Some(span)) = (tracer, span) {
        tracer.end(*span, &response);
    }
    if response.status().is_server_error() {
        app.admission.log(&mut response, uri.path(), request_id);
    }
    response
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_plain_paths_bypass_the_router() {
        let join =
            |path| matches!(match_fast_path(&Method::POST, path), Some(FastPath::Join("demo")));
        assert!(join("/v1/concerts/demo/reservations"));
        assert!(
            !join("/v1/concerts/de%6do/reservations") && !join("/v1/concerts/demo/reservations/")
        );
        assert!(match_fast_path(&Method::POST, "/v1/concerts//reservations").is_none());
        assert!(matches!(
            match_fast_path(&Method::GET, "/v1/reservations/abc"),
            Some(FastPath::Status("abc"))
        ));
        assert!(match_fast_path(&Method::GET, "/v1/reservations/abc/events").is_none());
        assert!(match_fast_path(&Method::DELETE, "/v1/reservations/abc").is_none());
        assert!(match_fast_path(&Method::GET, "/v1/reservations/").is_none());
    }

    #[test]
    fn joins_with_a_form_and_health_checks_have_their_own_metrics() {
        let metrics = HttpMetrics::default();
        for (method, path, expected) in [
            (Method::POST, "/concerts/demo/join", &metrics.join),
            (Method::GET, "/concerts/demo/join", &metrics.other),
            (Method::GET, "/readyz", &metrics.health),
            (Method::GET, "/healthz", &metrics.health),
            (Method::GET, "/r/abc", &metrics.other),
        ] {
            let route = routed_metrics(&metrics, RequestKind::of(&method, path));
            assert!(std::ptr::eq(route, expected), "{method} {path}");
        }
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
