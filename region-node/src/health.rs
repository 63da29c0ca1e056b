//! `/healthz`, `/servingz` and `/readyz`: whether the node runs, whether it serves anything, and
//! whether it accepts reservations.

use crate::app::AppState;
use crate::requests::handler_helpers::json_response;
use axum::extract::State;
use axum::response::Response;
use http::{HeaderValue, StatusCode};
use inventory::peers::peer_watch::JOINS;
use region_api::wire::admin::HealthStatus;
use region_api::wire::{HealthAnswer, ReadinessAnswer};
use std::sync::Arc;

/// Answers as long as the node runs.
#[utoipa::path(
    get, path = "/healthz",
    responses((status = 200, description = "Alive", body = HealthAnswer)),
)]
pub(crate) async fn get_health() -> Response {
    json_response(StatusCode::OK, &HealthAnswer { status: HealthStatus::Alive })
}

/// Tells whether a balancer should send requests. Succeeds also while joins are refused, because
/// buyers can still pay then.
#[utoipa::path(
    get, path = "/servingz",
    responses(
        (status = 200, description = "Serving", body = ReadinessAnswer),
        (status = 503, description = "Starting or stopping", body = ReadinessAnswer),
    ),
)]
pub(crate) async fn get_serving(State(app): State<Arc<AppState>>) -> Response {
    let missing = if app.stopping.is_cancelled() {
        vec!["the node is stopping".to_owned()]
    } else if app.catalog.age_ms().is_none() {
        vec!["the node is starting".to_owned()]
    } else {
        Vec::new()
    };
    readiness_response(missing)
}

/// Tells whether reservations are accepted. Addresses and errors of servers are only for operators.
#[utoipa::path(
    get, path = "/readyz",
    responses(
        (status = 200, description = "Ready", body = ReadinessAnswer),
        (status = 503, description = "What is missing", body = ReadinessAnswer),
    ),
)]
pub(crate) async fn get_readiness(State(app): State<Arc<AppState>>) -> Response {
    let problems = app.readiness_problems();
    let mut response = readiness_response(problems.into_iter().map(|p| p.name).collect());
    response.headers_mut().insert(JOINS, app.join_intake().to_header());
    // Without it, nodes of release 0.1.4 sign each guest alone. Later ones do not read it.
    response.headers_mut().insert("x-boxoffice-signature-format", HeaderValue::from_static("2"));
    response
}

pub(crate) fn readiness_response(missing: Vec<String>) -> Response {
    let ready = missing.is_empty();
    let status = if ready { StatusCode::OK } else { StatusCode::SERVICE_UNAVAILABLE };
    json_response(status, &ReadinessAnswer { ready, missing })
}
