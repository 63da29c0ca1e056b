//! `POST /v1/concerts/{concert}/reservations`

use super::action::join_as;
use super::sale_window::check_accepts_joins;
use super::takeover::{self, ReceivedJoin};
use crate::app::AppState;
use crate::requests::handler_helpers::{PathParam, json_response};
use crate::sessions::authentication;
use axum::extract::State;
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use common::http::Refusal;
use http::request::Parts;
use region_api::Code;
use region_api::wire::{JoinAnswer, JoinRequest};
use std::sync::Arc;
use std::sync::atomic::Ordering;

/// Joins the queue.
// Only for unusual spellings of the path: `PublicService` calls `handle_join` for all others.
#[utoipa::path(
    post, path = "/v1/concerts/{concert}/reservations",
    request_body = JoinRequest,
    security(("session" = []), ("cookie" = [])),
    responses(
        (status = 202, description = "Added to the queue, on disk", body = JoinAnswer),
        (status = 200, description = "The user's existing reservation", body = JoinAnswer),
        (status = 401, description = "unauthenticated, challenge_required"),
        (status = 403, description = "forbidden, code_required"),
        (status = 409, description = "conflict, sale_not_open, sale_closed, sold_out"),
        (status = 422, description = "limit_exceeded"),
        (status = 429, description = "rate_limited"),
    ),
)]
pub(crate) async fn handle_join_routed(
    State(app): State<Arc<AppState>>,
    PathParam(concert): PathParam,
    parts: Parts,
    body: Bytes,
) -> Response {
    handle_join(&app, &concert, &parts, body).await
}

/// Handles a join, and counts it if it was refused for overload.
pub(crate) async fn handle_join(
    app: &AppState,
    concert: &str,
    parts: &Parts,
    body: Bytes,
) -> Response {
    try_join(app, concert, parts, body).await.unwrap_or_else(|refusal| {
        if refusal.code() == Code::Overloaded && check_accepts_joins(app).is_ok() {
            app.refused_joins.fetch_add(1, Ordering::Relaxed);
        }
        refusal.into_response()
    })
}

async fn try_join(
    app: &AppState,
    concert: &str,
    parts: &Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    let caller = authentication::authenticate_change(app, &parts.headers)?;
    let join = ReceivedJoin { concert, session: &caller.session, token: caller.token, parts, body };
    if let Some(answer) = takeover::forward_to_home(app, &join).await? {
        return Ok(answer);
    }
    let request: JoinRequest = region_api::body::parse(&join.body)?;
    match join_as(app, parts, join.session, concert, request).await {
        Ok((status, answer)) => Ok(json_response(status, &answer)),
        Err(refusal) if refusal.code() == Code::Overloaded && app.is_draining() => {
            Box::pin(takeover::hand_over(app, &join, refusal.into_response())).await
        }
        Err(refusal) => Err(refusal),
    }
}
