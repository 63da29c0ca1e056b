//! Routes of one reservation: status polls (the most frequent request), cancellation and reclaim.
//!
//! Only the owner has access: other users get `403`, an id with an invalid signature `404`.
//! Requests for reservations of other regions are forwarded. A reservation that is polled far too
//! often is voided.

use axum::extract::State;
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use http::request::Parts;
use region_api::wire::{ProgressLink, Reservation};
use serde::Serialize;
use std::sync::Arc;

use super::action::{cancel_owned, count_poll, look_up_or_reclaim};
use super::home::{ReadableReservation, change_owned, find_to_read};
use super::{offered_hold, reservation_lookup};
use crate::app::AppState;
use crate::requests::handler_helpers::{PathParam, json_response};
use crate::requests::hold_link::hold_key_in;
use crate::sessions::authentication;

/// The answer to a poll far back.
#[derive(Serialize)]
struct FarBackAnswer<'a> {
    #[serde(flatten)]
    shown: &'a Reservation,
    progress: ProgressLink,
}

/// Shows the status of a reservation.
///
/// `poll_after_ms` is 5 s near the head of the queue and up to 30 s far back. It doubles for a
/// `slight` chance behind 2,000 others, unless the turn is two minutes away or less. An overloaded
/// node asks queued buyers for up to four times that pause, 60 s at most, and paying buyers for up
/// to 10 s. For an entry of a draw it is a third of the time until the draw: at most 15 minutes,
/// and at least 5 to 30 s, by the size of the crowd.
///
/// Keep polling while the status is `queued`. Three minutes after a missed poll, the buyer is away
/// and is passed, until the next request restores the place. After an answer with `progress`, the
/// poll may be five minutes later. A hold that an answer has shown never returns to `queued`.
// Only for `HEAD` and unusual spellings of the path: `PublicService` calls `handle_poll` itself.
#[utoipa::path(
    get, path = "/v1/reservations/{id}",
    security(("session" = []), ("cookie" = [])),
    responses(
        (status = 200, description = "The reservation", body = Reservation),
        (status = 429, description = "rate_limited"),
    ),
)]
pub(crate) async fn handle_poll_routed(
    State(app): State<Arc<AppState>>,
    PathParam(id): PathParam,
    parts: Parts,
) -> Response {
    handle_poll(&app, &id, &parts).await
}

/// `GET /v1/reservations/{id}`, called without the router.
pub(crate) async fn handle_poll(app: &AppState, text: &str, parts: &Parts) -> Response {
    poll(app, text, parts).await.unwrap_or_else(Refusal::into_response)
}

async fn find_polled(
    app: &AppState,
    text: &str,
    parts: &Parts,
) -> Result<ReadableReservation, Refusal> {
    if let Some(key) = hold_key_in(&parts.uri) {
        return Ok(offered_hold::find(app, parts, text, key, Bytes::new()).await?.into());
    }
    let caller = authentication::authenticate_for_reservation(app, &parts.headers, text)?;
    find_to_read(app, &caller.session, caller.token, text, parts).await
}

async fn poll(app: &AppState, text: &str, parts: &Parts) -> Result<Response, Refusal> {
    let owned = match find_polled(app, text, parts).await? {
        ReadableReservation::Here(owned) => owned,
        ReadableReservation::Copied(copied) => {
            return Ok(json_response(StatusCode::OK, &Box::pin(copied.show(app)).await?));
        }
        ReadableReservation::Answered(answer) => return Ok(answer),
    };
    count_poll(app, &owned.view, &owned.id).await?;
    let lookup = offered_hold::look_up(app, parts, &owned).await?;
    let (text, overload) = (text.to_owned(), app.note_overload());
    let shown =
        reservation_lookup::show_at_level(app, &owned.view, &owned.id, text, &lookup, overload);
    Ok(match lookup.progress_link(&owned.view, &owned.id, &shown) {
        Some(progress) => json_response(StatusCode::OK, &FarBackAnswer { shown: &shown, progress }),
        None => json_response(StatusCode::OK, &shown),
    })
}

/// Cancels a reservation.
///
/// Tickets on hold are available again at once.
#[utoipa::path(
    delete, path = "/v1/reservations/{id}",
    security(("session" = []), ("cookie" = [])),
    responses(
        (status = 200, description = "The reservation", body = Reservation),
        (status = 409, description = "conflict"),
    ),
)]
pub(crate) async fn cancel_reservation(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    change_owned(&app, &text, &parts, Bytes::new(), async |owned| {
        Ok(json_response(StatusCode::OK, &cancel_owned(&app, &owned, text.clone()).await?))
    })
    .await
}

/// Restores a reservation that was lost with the queue.
#[utoipa::path(
    post, path = "/v1/reservations/{id}/reclaim",
    security(("session" = []), ("cookie" = [])),
    responses(
        (status = 200, description = "The reservation", body = Reservation),
        (status = 409, description = "conflict"),
    ),
)]
pub(crate) async fn reclaim_reservation(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    change_owned(&app, &text, &parts, Bytes::new(), async |owned| {
        let lookup = look_up_or_reclaim(&app, &owned).await?;
        let shown = reservation_lookup::show(&app, &owned.view, &owned.id, text.clone(), &lookup);
        Ok(json_response(StatusCode::OK, &shown))
    })
    .await
}
