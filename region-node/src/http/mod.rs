//! The region's two HTTP APIs: the public one for buyers and the operators' one. Other regions use
//! the public one and a few more routes at their own port, see `peer_port`.
//!
//! [`common::http_server`] owns the connections and knows nothing of the API. Every public request
//! first passes [`PublicService`], which answers joins and polls itself and leaves the rest to
//! [`router`].
//!
//! Resources that a client can occupy, and their limits:
//!
//! | resource | limit | module |
//! |---|---|---|
//! | connections | per client network; idle ones end, first those of a full node | `http_server` |
//! | memory of request bodies | size, deadline, total | `admission` |
//! | requests in progress | per kind of request | `admission` |
//! | event streams | per reservation and buyer | `event_streams` |
//! | requests forwarded to other regions | per region | `peer_regions` |

mod admin;
mod admission;
pub(crate) mod authentication;
mod buyer_limits;
pub(crate) mod buyer_overview;
pub(crate) mod concert_search;
pub(crate) mod concerts;
pub(crate) mod contact;
pub(crate) mod copied_reservations;
mod credentials;
mod errors;
mod event_streams;
mod headers;
mod identity_provider;
pub(crate) mod join;
mod openapi;
mod order_history;
pub(crate) mod payments;
pub(crate) mod peer_port;
pub(crate) mod peer_regions;
mod public_service;
pub(crate) mod refunds;
pub(crate) mod reservation_lookup;
pub(crate) mod reservations;
mod sale_changes;
pub(crate) mod sessions;
mod settlement;
pub(crate) mod takeover;
mod ticket_changes;
pub(crate) mod tickets;
mod webhook_messages;

use axum::Router;
use axum::extract::{FromRequestParts, Path, State};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post, put};
use common::http::{Refusal, identify_requests};
use http::header::{CACHE_CONTROL, CONTENT_TYPE};
use http::request::Parts;
use http::{HeaderMap, HeaderValue, StatusCode};
use region_api::Code;
use region_api::wire::admin::HealthStatus;
use region_api::wire::{HealthAnswer, ReadinessAnswer};
use std::sync::Arc;

pub use credentials::{Credentials, with_client};
pub use event_streams::EventStreams;
pub use headers::{cors, origins, with_headers};
pub use identity_provider::IdentityProviderKeys;
pub use peer_regions::PeerRegions;
pub use public_service::{PublicService, RequestAdmission};
pub use reservations::PollCounter;

use crate::app::AppState;
use crate::peers::peer_watch::JOINS;

/// The public interface, to be put behind [`PublicService`].
pub fn router(app: Arc<AppState>) -> Router {
    Router::new()
        .route("/v1/session", post(sessions::create_session).delete(sessions::delete_session))
        .route("/v1/challenge", get(sessions::issue_challenge))
        .route("/v1/concerts", get(concerts::list_concerts))
        .route("/v1/concerts/{concert}", get(concerts::get_concert))
        .route("/v1/concerts/{concert}/reservations", post(join::handle_join_routed))
        .route(
            "/v1/reservations/{id}",
            get(reservations::handle_poll_routed).delete(reservations::cancel_reservation),
        )
        .route("/v1/reservations/{id}/events", get(event_streams::stream_events))
        .route("/v1/reservations/{id}/reclaim", post(reservations::reclaim_reservation))
        .route("/v1/reservations/{id}/payment", post(payments::start_payment))
        .route("/v1/reservations/{id}/contact", put(contact::put_contact))
        .route("/v1/reservations/{id}/more-time", post(payments::extend_hold))
        .route("/v1/reservations/{id}/refund", post(refunds::refund_reservation))
        .route("/v1/me", get(buyer_overview::get_buyer_overview))
        .route("/v1/webhooks/stripe", post(payments::receive_webhook))
        .route("/v1/tickets/{ticket}", get(tickets::get_ticket))
        .route("/v1/tickets/check", post(tickets::check_ticket))
        .route("/v1/tickets/void", get(tickets::get_door_list))
        .route("/healthz", get(get_health))
        .route("/readyz", get(get_readiness))
        .route("/openapi.json", get(openapi::get_description))
        .route("/docs", get(openapi::show_description))
        .merge(crate::pages::router())
        .fallback(unknown_route)
        .method_not_allowed_fallback(unknown_method)
        .with_state(app)
}

/// The interface for other regions, to be put behind [`PublicService`].
fn peer_router(app: Arc<AppState>) -> Router {
    Router::new()
        .route("/v1/revocations", post(sessions::store_peer_revocations))
        .route("/v1/limits/tickets", post(buyer_limits::get_buyer_tickets))
        .route("/v1/tickets/changes", post(ticket_changes::get_ticket_changes))
        .method_not_allowed_fallback(unknown_method)
        .with_state(app.clone())
        .merge(router(app))
}

/// The operators' interface, complete.
pub fn admin_router(app: Arc<AppState>) -> Router {
    let authorization = axum::middleware::from_fn_with_state(app.clone(), admin::authorize_request);
    Router::new()
        .route("/v1/status", get(admin::get_status))
        .route("/v1/concerts", get(concerts::list_concerts))
        .route("/v1/concerts/{concert}", put(concerts::put_concert))
        .route("/v1/concerts/{concert}/close", post(concerts::close_concert))
        .route("/v1/concerts/{concert}/reopen", post(sale_changes::reopen_sale))
        .route("/v1/concerts/{concert}/cancel", post(sale_changes::cancel_concert))
        .route("/v1/concerts/{concert}/notice", put(sale_changes::set_notice))
        .route("/v1/concerts/{concert}/pause", post(concerts::pause_sale))
        .route("/v1/concerts/{concert}/resume", post(concerts::resume_sale))
        .route("/v1/concerts/{concert}/accept-books", post(admin::accept_books))
        .route("/v1/concerts/{concert}/refund-order", post(refunds::refund_order))
        .route("/v1/concerts/{concert}/cancellation", get(refunds::get_cancellation))
        .route("/v1/ledger", get(admin::get_ledger))
        .route("/v1/sessions/revoke", post(sessions::revoke_user_sessions))
        .route("/v1/queue", get(admin::get_queue_demand))
        .route("/v1/reservations/{id}/history", get(order_history::get_order_history))
        .route("/v1/webhooks", get(webhook_messages::list_webhook_messages))
        .route("/v1/webhooks/replay", post(webhook_messages::replay_webhook_messages))
        .route("/v1/drain", post(admin::start_draining))
        .route("/v1/resume", post(admin::stop_draining))
        .route("/metrics", get(admin::get_metrics))
        .route("/healthz", get(get_health))
        .route("/readyz", get(admin::get_readiness))
        .merge(settlement::routes())
        .fallback(unknown_route)
        .method_not_allowed_fallback(unknown_method)
        .layer(authorization)
        .layer(axum::middleware::from_fn(identify_requests))
        .with_state(app)
}

/// The percent-decoded variable segment of a route's path. One that is not valid UTF-8 gets `404`.
pub(crate) struct PathParam(pub(crate) String);

impl<S: Send + Sync> FromRequestParts<S> for PathParam {
    type Rejection = Refusal;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Refusal> {
        let path = Path::<String>::from_request_parts(parts, state).await;
        path.map(|Path(value)| Self(value)).map_err(|_| Refusal::not_found("route"))
    }
}

/// A JSON response that must not be cached.
fn json_response<T: serde::Serialize>(status: StatusCode, answer: &T) -> Response {
    let mut buffer = Vec::with_capacity(768);
    if let Err(error) = serde_json::to_writer(&mut buffer, answer) {
        return Refusal::internal(error).into_response();
    }
    let mut response = Response::new(buffer.into());
    *response.status_mut() = status;
    // Reserves room for the headers that every response gets, because a growing map is rehashed.
    let mut headers = HeaderMap::with_capacity(headers::HEADERS_PER_ANSWER);
    headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/json"));
    headers.insert(CACHE_CONTROL, HeaderValue::from_static("no-store"));
    *response.headers_mut() = headers;
    response
}

/// Answers as long as the node runs.
#[utoipa::path(
    get, path = "/healthz",
    responses((status = 200, description = "Alive", body = HealthAnswer)),
)]
async fn get_health() -> Response {
    json_response(StatusCode::OK, &HealthAnswer { status: HealthStatus::Alive })
}

/// Tells whether reservations are accepted. Addresses and errors of servers are only for operators.
#[utoipa::path(
    get, path = "/readyz",
    responses(
        (status = 200, description = "Ready", body = ReadinessAnswer),
        (status = 503, description = "What is missing", body = ReadinessAnswer),
    ),
)]
async fn get_readiness(State(app): State<Arc<AppState>>) -> Response {
    let problems = app.readiness_problems();
    let mut response = readiness_response(problems.into_iter().map(|p| p.name).collect());
    response.headers_mut().insert(JOINS, app.join_intake().to_header());
    response
}

fn readiness_response(missing: Vec<String>) -> Response {
    let ready = missing.is_empty();
    let status = if ready { StatusCode::OK } else { StatusCode::SERVICE_UNAVAILABLE };
    json_response(status, &ReadinessAnswer { ready, missing })
}

async fn unknown_route() -> Refusal {
    Refusal::not_found("route")
}

/// The router adds `Allow`.
async fn unknown_method() -> Refusal {
    Refusal::new(Code::MethodNotAllowed, "this route has other methods; see Allow")
}
