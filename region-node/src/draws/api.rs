//! The buyers' routes of a draw: its status, the ranks of wishes, and the receipt of an entry.

use axum::extract::State;
use axum::response::{IntoResponse as _, Response};
use bytes::Bytes;
use common::http::Refusal;
use http::header::CACHE_CONTROL;
use http::request::Parts;
use http::{HeaderValue, StatusCode};
use region_api::wire::{DrawReceipt, DrawStatus, WishesRequest};
use std::collections::BTreeSet;
use std::sync::Arc;

use super::action::{self, WishedEntry};
use crate::app::AppState;
use crate::app::large_documents::DocumentReader;
use crate::requests::caller::is_from_peer;
use crate::requests::handler_helpers::{PathParam, json_response};
use crate::reservation::home::{self, FoundReservation, ReservationHome};
use crate::sessions::authentication;

/// Shows the terms, state, seals and beacon of a draw.
///
/// The answer may be a second old.
#[utoipa::path(
    get, path = "/v1/draws/{draw}",
    responses((status = 200, description = "The draw", body = DrawStatus)),
)]
pub(crate) async fn get_draw(
    State(app): State<Arc<AppState>>,
    PathParam(draw): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    let reader = action::reader_of(&parts);
    let status = action::find_draw(&app, &draw, reader).await?;
    let mut answer = json_response(StatusCode::OK, &*status);
    if reader == DocumentReader::Public {
        answer.headers_mut().insert(CACHE_CONTROL, HeaderValue::from_static("public, max-age=1"));
    }
    Ok(answer)
}

/// Ranks the tiers of the buyer's entries, until the entry closes.
///
/// The wishes get the ranks 1, 2, … in their order. Other entries keep their ranks, by default 1,
/// 2, … in the order of their `tiers`. After the close, and for a withdrawn entry, the answer is
/// `409`. Each region stores the ranks of its own entries, so repeat a request that failed.
#[utoipa::path(
    put, path = "/v1/draws/{draw}/wishes",
    request_body = WishesRequest,
    security(("session" = []), ("cookie" = [])),
    responses(
        (status = 204, description = "Stored"),
        (status = 409, description = "conflict"),
    ),
)]
pub(crate) async fn put_wishes(
    State(app): State<Arc<AppState>>,
    PathParam(draw): PathParam,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    let caller = authentication::authenticate_change(&app, &parts.headers)?;
    let WishesRequest { wishes } = region_api::body::parse(&body)?;
    let status = action::find_draw(&app, &draw, DocumentReader::Public).await?;

    let (mut here, mut elsewhere) = (Vec::<WishedEntry<'_>>::new(), BTreeSet::new());
    for text in wishes.iter().map(|wish| wish.reservation.as_str()).collect::<BTreeSet<_>>() {
        match home::find_reservation(&app, &caller.session, text).await? {
            ReservationHome::ThisRegion(owned) => {
                let key = (&owned.id.concert, owned.id.entry);
                if here.iter().any(|other| (&other.owned.id.concert, other.owned.id.entry) == key) {
                    return Err(Refusal::invalid("wishes", "name one reservation by two ids"));
                }
                here.push(WishedEntry { text, owned });
            }
            ReservationHome::OtherRegion(id) => elsewhere.extend([id.region]),
            ReservationHome::WrittenOff(id) => return Err(home::region_lost(&id.region)),
        }
    }

    if !here.is_empty() {
        action::rank_wishes(&app, &status.settings, &here, &wishes).await?;
    }
    // Each region gets all wishes, and stores the ranks of its own entries.
    for region in elsewhere.iter().filter(|_| !is_from_peer(&parts)) {
        let answer = app.peers.forward(region, &parts, Some(caller.token), body.clone()).await?;
        if !answer.status().is_success() {
            return Ok(answer);
        }
    }
    Ok(StatusCode::NO_CONTENT.into_response())
}

/// Shows an entry's line in the sealed list, its Merkle path, its number and its result.
#[utoipa::path(
    get, path = "/v1/reservations/{id}/draw",
    security(("session" = []), ("cookie" = [])),
    responses(
        (status = 200, description = "The receipt", body = DrawReceipt),
        (status = 409, description = "conflict"),
    ),
)]
pub(crate) async fn get_receipt(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    let caller = authentication::authenticate_for_reservation(&app, &parts.headers, &text)?;
    let (session, token) = (&caller.session, caller.token);
    let owned =
        match home::find_or_forward(&app, session, token, &text, &parts, Bytes::new()).await? {
            FoundReservation::Here(owned) => owned,
            FoundReservation::Answered(answer) => return Ok(answer),
        };
    let receipt = app.draws.receipt(&app.db, &owned.view.parts().concert, &owned.id).await?;
    Ok(json_response(StatusCode::OK, &receipt.ok_or_else(|| Refusal::not_found("draw"))?))
}
