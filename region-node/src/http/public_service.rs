//! The outer service of the public port: reads the body, takes a request slot, assigns the
//! `x-request-id`, answers the requests of a crowd without the router, turns panics into `500`, and
//! logs failures.
//!
//! This is one service instead of a stack of layers, because joins and polls must cost only a few
//! microseconds. Their futures are copied for each request, so their rare branches are boxed.
//!
//! Concurrency: here, a request waits only for its own client and holds nothing that others need.
//! Then it holds a slot (see `admission`) until its response is complete. Writing the response
//! needs no slot.

use axum::Router;
use axum::body::{Body, HttpBody};
use axum::extract::State;
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use common::http::{REQUEST_ID, Refusal};
use futures::FutureExt;
use futures::future::BoxFuture;
use http::request::Parts;
use http::{HeaderValue, Method, Request};
use region_api::Code;
use std::convert::Infallible;
use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::task::{Context, Poll};

use crate::app::AppState;
use crate::join::takeover::is_handed_over;
use crate::metrics::{HttpMetrics, RouteMetrics};
use crate::pages::assets::get_asset;
use crate::pages::server_clock::get_clock;
use crate::problems::ProblemReader;
use crate::requests::admission::RequestKind;
use crate::requests::caller::is_from_peer;
use crate::requests::client_address::ConnectionSource;
use crate::requests::code_sender::note_sender;
use crate::requests::handler_helpers::PathParam;
use crate::{gates, join, queue_progress, reservation, sessions};

/// The public API as the service of one connection.
#[derive(Clone)]
pub struct PublicService(Arc<(Arc<AppState>, Router, Option<ConnectionSource>)>);

impl PublicService {
    /// `router` handles everything but the requests of a crowd. Other regions have no `source`.
    pub(crate) fn new(
        app: Arc<AppState>,
        router: Router,
        source: Option<ConnectionSource>,
    ) -> Self {
        Self(Arc::new((app, router, source)))
    }
}

/// Requests that bypass the router.
enum FastPath<'a> {
    Join(&'a str),
    Status(&'a str),
    Progress { region: &'a str, concert: &'a str },
}

fn match_fast_path<'a>(method: &Method, path: &'a str) -> Option<FastPath<'a>> {
    if *method == Method::GET {
        if let Some(names) = path.strip_prefix("/v1/queues/") {
            let (region, concert) = names.split_once('/')?;
            let are_plain = is_plain(region) && is_plain(concert);
            return are_plain.then_some(FastPath::Progress { region, concert });
        }
        let id = path.strip_prefix("/v1/reservations/")?;
        return is_plain(id).then_some(FastPath::Status(id));
    }
    if *method == Method::POST {
        let concert = path.strip_prefix("/v1/concerts/")?.strip_suffix("/reservations")?;
        return is_plain(concert).then_some(FastPath::Join(concert));
    }
    None
}

/// Whether this is one segment of a path, and needs no decoding.
fn is_plain(segment: &str) -> bool {
    !segment.is_empty() && !segment.contains('/') && !segment.contains('%')
}

/// Calls the handlers that every new guest needs, and the router for the others. The router would
/// copy all headers for a handler, and allocate about ten times.
fn call_handler(
    app: &Arc<AppState>,
    router: &Router,
    parts: Parts,
    body: Bytes,
) -> BoxFuture<'static, Result<Response, Refusal>> {
    let (path, app) = (parts.uri.path(), State(app.clone()));
    let between = |method: Method, prefix: &str, suffix: &str| {
        let segment = path.strip_prefix(prefix)?.strip_suffix(suffix)?;
        (parts.method == method && is_plain(segment)).then(|| PathParam(segment.to_owned()))
    };
    if parts.method == Method::POST && path == "/v1/session" {
        sessions::api::create_session(app, parts, body).boxed()
    } else if let Some(concert) = between(Method::GET, "/concerts/", "") {
        join::page::show_linked_concert(app, concert, parts).boxed()
    } else if let Some(concert) = between(Method::POST, "/concerts/", "/join") {
        join::page::join_queue(app, concert, parts, body).boxed()
    } else if parts.method == Method::GET && path == "/clock" {
        get_clock(app).map(Ok).boxed()
    } else if let Some(file) = between(Method::GET, "/assets/", "") {
        get_asset(app, file, parts.headers).boxed()
    } else if let Some(reservation) = between(Method::GET, "/r/", "") {
        reservation::page::show_reservation(app, reservation, parts).boxed()
    } else {
        let request = Request::from_parts(parts, Body::from(body));
        tower::Service::call(&mut router.clone(), request).map(|Ok(response)| Ok(response)).boxed()
    }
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
        // Lent from here on: each `async fn` would keep its own copy in the future.
        let (mut parts, body) = request.into_parts();
        Box::pin(async move {
            let (app, router, source) = &*service;
            Ok(handle_request(app, router, source.as_ref(), &mut parts, body).await)
        })
    }
}

async fn handle_request<B>(
    app: &Arc<AppState>,
    router: &Router,
    source: Option<&ConnectionSource>,
    parts: &mut Parts,
    body: B,
) -> Response
where
    B: HttpBody<Data = Bytes> + Unpin,
    B::Error: Into<axum::BoxError>,
{
    let request_id = app.admission.request_id(&parts.headers);
    if let Some(concert) = checked_gate(parts) {
        return check_pass(app, concert, parts, request_id);
    }
    parts.headers.insert(REQUEST_ID, request_id.clone());
    let page_reader = ProblemReader::of(parts);
    let kind = RequestKind::of(&parts.method, parts.uri.path());
    let mut response = match app.admission.admit(slot_kind(kind, parts), body).await {
        Ok((_slot, body)) => {
            if let Some(source) = source {
                note_sender(parts, *source, &body);
            }
            handle_admitted(app, router, kind, parts, &request_id, body).await
        }
        Err(refusal) => {
            if kind == RequestKind::Join && refusal.code() == Code::Overloaded {
                app.refused_joins.fetch_add(1, Ordering::Relaxed);
            }
            refusal.into_response()
        }
    };
    if let Some(reader) = page_reader.filter(|_| response.status().as_u16() >= 400) {
        response = Box::pin(reader.explain(app, response)).await;
    }
    response.headers_mut().insert(REQUEST_ID, request_id);
    response
}

/// The gate for which a proxy asks about a pass.
fn checked_gate(parts: &Parts) -> Option<&str> {
    let concert = parts.uri.path().strip_prefix("/v1/gates/")?.strip_suffix("/check")?;
    (parts.method == Method::GET && is_plain(concert)).then_some(concert)
}

/// Takes neither a slot nor a turn: the crowd at a gate must not stop the visitors in the shop.
fn check_pass(app: &AppState, concert: &str, parts: &Parts, request_id: HeaderValue) -> Response {
    let metrics = &app.admission.metrics;
    let started = metrics.start_timer();
    let mut response = gates::check::handle_check(app, concert, parts);
    if let Some(started) = started {
        metrics.gate.record(response.status(), started.elapsed());
    }
    response.headers_mut().insert(REQUEST_ID, request_id);
    response
}

/// Other regions read a draw without a limit: if a crowd kept them from a list, its entrants would
/// be left out.
fn slot_kind(kind: RequestKind, parts: &Parts) -> RequestKind {
    let reads_draw = kind == RequestKind::BeforeJoin && parts.uri.path().starts_with("/v1/draws/");
    if reads_draw && is_from_peer(parts) { RequestKind::Health } else { kind }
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
    app: &Arc<AppState>,
    router: &Router,
    kind: RequestKind,
    parts: &mut Parts,
    request_id: &HeaderValue,
    body: Bytes,
) -> Response {
    let metrics = &app.admission.metrics;
    let started = metrics.start_timer();
    let tracer = app.tracer.as_ref().filter(|_| kind == RequestKind::Join);
    let span = tracer.and_then(|tracer| tracer.begin(parts));
    let (route, answered): (&RouteMetrics, _) =
        match match_fast_path(&parts.method, parts.uri.path()) {
            Some(FastPath::Join(concert)) => {
                let answer = join::api::handle_join(app, concert, parts, body);
                (&metrics.join, AssertUnwindSafe(answer).catch_unwind().await)
            }
            Some(FastPath::Status(id)) => {
                let answer = reservation::api::handle_poll(app, id, parts);
                (&metrics.status, AssertUnwindSafe(answer).catch_unwind().await)
            }
            Some(FastPath::Progress { region, concert }) => {
                let answer = queue_progress::api::handle_progress(app, region, concert, parts);
                (&metrics.other, AssertUnwindSafe(answer).catch_unwind().await)
            }
            None => {
                // The handler takes the request, and the log still needs its path.
                let owned = std::mem::replace(parts, Request::new(()).into_parts().0);
                parts.uri = owned.uri.clone();
                let answer =
                    call_handler(app, router, owned, body).map(IntoResponse::into_response);
                let route = routed_metrics(metrics, kind);
                (route, AssertUnwindSafe(answer).catch_unwind().await)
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
        app.admission.log(&mut response, parts.uri.path(), request_id);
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
    fn only_other_regions_read_draws_without_a_limit() {
        let kind = |method: Method, path: &str, is_peer: bool| {
            let request = Request::builder().method(method).uri(path).body(());
            let (mut parts, ()) = request.unwrap().into_parts();
            if is_peer {
                let west = "west".parse().unwrap();
                parts.extensions.insert(crate::requests::caller::CallingRegion(west));
            }
            slot_kind(RequestKind::of(&parts.method, path), &parts)
        };
        assert_eq!(kind(Method::GET, "/v1/draws/demo/lists/east", true), RequestKind::Health);
        assert_eq!(kind(Method::GET, "/v1/draws/demo/lists/east", false), RequestKind::BeforeJoin);
        assert_eq!(kind(Method::PUT, "/v1/draws/demo/wishes", true), RequestKind::Other);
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
}
