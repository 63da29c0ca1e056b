//! `PUT|GET|DELETE /v1/concerts/{concert}/waiting-list`

use axum::extract::State;
use axum::response::{IntoResponse as _, Response};
use bytes::Bytes;
use common::http::Refusal;
use documents::texts::accepted_language;
use http::StatusCode;
use http::request::Parts;
use region_api::wire::{WaitingListEntry, WaitingListRequest};
use std::sync::Arc;

use super::action;
use super::regions::ListEntryCaller;
use crate::app::AppState;
use crate::concerts::lookup::find_public_concert;
use crate::requests::handler_helpers::{PathParam, json_response};
use crate::sessions::authentication::{AuthenticatedCaller, authenticate, authenticate_change};

fn no_entry() -> Refusal {
    Refusal::not_found("entry")
}

/// Enters the waiting list, or changes the entry and keeps its place.
///
/// The request has the checks of a join except those of the stock. After 5 minutes, a repetition
/// also repeats an unanswered mail. It changes nothing while an offer is open, and enters at the
/// end after an offer has ended. An address waits once in a region: a second confirmed entry
/// replaces the first, and gets the time at which that was made.
///
/// With `reservation`, the entry gets that join's arrival as `since`, unless the buyer has had a
/// hold since. After a draw, `since` lies in the day before the close, in the order of the numbers;
/// a loser or a reserve needs no `reservation` for it. The codes and the `identity` of that join,
/// or of the present entry, may be left out.
///
/// `conflict` means that there is no list or no mail server, or that 100,000 entries wait in the
/// region. `sale_not_open` also applies until a draw is done. `429` limits the first mails of a
/// region. Until one is confirmed, a mailbox gets 3 a day for a concert, and 8 a day together with
/// those about unpaid holds. One user causes 5, then one an hour.
#[utoipa::path(
    put, path = "/v1/concerts/{concert}/waiting-list",
    request_body = WaitingListRequest,
    security(("session" = []), ("cookie" = [])),
    responses(
        (status = 200, description = "The entry", body = WaitingListEntry),
        (status = 401, description = "unauthenticated, challenge_required"),
        (status = 403, description = "forbidden, code_required"),
        (status = 409, description = "conflict, sale_not_open, sale_closed"),
        (status = 422, description = "limit_exceeded"),
        (status = 429, description = "rate_limited"),
    ),
)]
pub(crate) async fn put_list_entry(
    State(app): State<Arc<AppState>>,
    PathParam(concert): PathParam,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    let AuthenticatedCaller { session, token, .. } = authenticate_change(&app, &parts.headers)?;
    let caller = ListEntryCaller { app: &app, parts: &parts, session: &session, token };
    let request: WaitingListRequest = region_api::body::parse(&body)?;
    if let Some(answer) = caller.forward(request.reservation.as_deref(), None, body).await? {
        return Ok(answer);
    }

    let view = find_public_concert(&app, &concert).await?;
    let language = accepted_language(&parts.headers);
    let entry = Box::pin(action::enter(caller, &view, &request, language)).await?;
    Ok(json_response(StatusCode::OK, &entry.ok_or_else(no_entry)?))
}

/// Shows the caller's entry in the waiting list.
#[utoipa::path(
    get, path = "/v1/concerts/{concert}/waiting-list",
    security(("session" = []), ("cookie" = [])),
    responses(
        (status = 200, description = "The entry", body = WaitingListEntry),
    ),
)]
pub(crate) async fn get_list_entry(
    State(app): State<Arc<AppState>>,
    PathParam(concert): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    let AuthenticatedCaller { session, token, .. } = authenticate(&app, &parts.headers)?;
    let caller = ListEntryCaller { app: &app, parts: &parts, session: &session, token };
    let view = find_public_concert(&app, &concert).await?;
    match action::find_own(caller, &view).await? {
        Some(entry) => Ok(json_response(StatusCode::OK, &action::show(&app, &view, &entry))),
        None => caller.ask_others().await?.ok_or_else(no_entry),
    }
}

/// Leaves the waiting list, and gives an offer back.
#[utoipa::path(
    delete, path = "/v1/concerts/{concert}/waiting-list",
    security(("session" = []), ("cookie" = [])),
    responses(
        (status = 204, description = "The caller has no entry now"),
    ),
)]
pub(crate) async fn delete_list_entry(
    State(app): State<Arc<AppState>>,
    PathParam(concert): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    let AuthenticatedCaller { session, token, .. } = authenticate_change(&app, &parts.headers)?;
    let caller = ListEntryCaller { app: &app, parts: &parts, session: &session, token };
    action::leave_own(caller, &find_public_concert(&app, &concert).await?).await?;
    Ok(StatusCode::NO_CONTENT.into_response())
}
