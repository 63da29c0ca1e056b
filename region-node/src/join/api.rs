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
///
/// The buyer gets the first tier that fits from the tickets that the region has at that moment. So
/// a later tier may win while the first is in the pool or in another region, as small tiers with
/// seats often are. A tier whose own sale has closed is skipped; without another one, the answer is
/// `sale_closed`.
///
/// Once a join is rejected as `sold_out` or `sale_closed`, the region may forget its `request_id`
/// to free memory. A repetition then counts as a new join, and can get another reservation.
///
/// `code_required` means that the code is missing, wrong, revoked or for something else, or cannot
/// be combined with the other code. A shared code with too few tickets left gets `sold_out`, and a
/// `quantity` above `max_per_code` gets `limit_exceeded`. A join that needs no code is accepted
/// without a discount if `code` is wrong, or if its network has guessed too often. A wrong
/// `price_code` always refuses the join. A buyer who has a reservation gets it again without a
/// code.
///
/// While its database is down, a node accepts joins only for the concerts in its memory: active
/// ones, the 20 newest, those that open within 30 s, and those used in the minute before. Other
/// joins get `503`, even if the concert is on sale.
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
