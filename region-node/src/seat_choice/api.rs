//! The routes of seat choice: free seats, seat maps, and the exchange.

use axum::Extension;
use axum::extract::{Query, State};
use axum::response::{IntoResponse as _, Response};
use bytes::Bytes;
use common::http::{NO_STORE, Refusal};
use http::StatusCode;
use http::header::{CACHE_CONTROL, CONTENT_ENCODING, CONTENT_TYPE, VARY};
use http::request::Parts;
use inventory::catalog::concert_view::ConcertView;
use inventory::seat_choice::exchange::SeatExchangeError;
use region_api::wire::{ConcertSeats, Reservation, ReservationStatus, SeatsRequest};
use region_api::{SeatMapId, TierName};
use serde::Deserialize;
use std::sync::Arc;

use super::action::exchange_owned;
use crate::app::AppState;
use crate::app::seat_reader::{PreparedJson, SeatSetFormat, write_body};
use crate::concerts::{lookup::find_concert, preview};
use crate::pages::assets::accepts_gzip;
use crate::requests::credentials::OperatorName;
use crate::requests::handler_helpers::{PathParam, json_response};
use crate::reservation::home::change_owned;
use crate::reservation::reservation_lookup;

#[derive(Deserialize)]
struct FreeSeatsQuery {
    #[serde(default)]
    format: SeatSetFormat,
}

/// Shows the free seats of all regions, if the concert has seat choice.
///
/// With `?format=bits`, `free` is base 64, and seat n is bit `n % 8` of byte `n / 8`.
///
/// Use that for a stadium: with gzip, 100,000 seats then take under 30 kB however scattered the
/// free ones are. Caches may keep the answer for a second. Hidden tiers are left out, and concerts
/// without seat choice get `404`.
///
/// `open` is false outside the sale, until a draw is done, and with `quiet` while a buyer whom its
/// unsold seats could serve has waited over 3 s for the tier.
#[utoipa::path(
    get, path = "/v1/concerts/{concert}/seats",
    params(("format" = Option<String>, Query, pattern = "^(runs|bits)$")),
    responses(
        (status = 200, description = "The same for all buyers", body = ConcertSeats),
        (status = 400, description = "invalid_request"),
    ),
)]
pub(crate) async fn get_free_seats(
    State(app): State<Arc<AppState>>,
    operator: Option<Extension<OperatorName>>,
    PathParam(concert): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    let is_staff = operator.is_some();
    let view = find_concert(&app, &concert).await?;
    if !is_staff && !view.is_public(app.catalog.now_ms()) {
        let seats = preview::free_seats(&app, &parts, &view)?;
        let tiers = Vec::from_iter(seats.tiers.keys().cloned());
        return Ok(respond(&write_body(&seats, &tiers, format_in(&parts)?), &parts, NO_STORE));
    }
    if !is_staff {
        require_buyers_choice(&view)?;
    }
    let cache = if is_staff { NO_STORE } else { "public, max-age=1" };
    let all = &view.parts().concert.definition.tiers;
    let tiers = all.iter().filter(|it| is_staff || !it.hidden).map(|it| it.tier.clone()).collect();
    respond_with_seats(&app, &view, tiers, &parts, cache).await
}

/// Shows the free seats of a hold's tier, which may be a hidden one.
#[utoipa::path(
    get, path = "/v1/reservations/{id}/seats",
    security(("session" = []), ("cookie" = [])),
    responses(
        (status = 200, description = "Without the hold's own seats", body = ConcertSeats),
        (status = 400, description = "invalid_request"),
        (status = 409, description = "conflict"),
    ),
)]
pub(crate) async fn get_seats_of_hold(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    change_owned(&app, &text, &parts, Bytes::new(), async |owned| {
        require_buyers_choice(&owned.view)?;
        let lookup = reservation_lookup::look_up_uncached(&app, &owned.view, &owned.id).await?;
        let hold = reservation_lookup::show(&app, &owned.view, &owned.id, text.clone(), &lookup);
        let (ReservationStatus::Held, Some(tier)) = (hold.status, hold.tier) else {
            return Err(SeatExchangeError::NotHeld.into());
        };
        respond_with_seats(&app, &owned.view, vec![tier], &parts, NO_STORE).await
    })
    .await
}

/// Exchanges the seats of a hold, until a payment is begun. A refusal leaves the hold as it was.
///
/// The request waits up to 8 s for seats of other regions, and repeating it changes nothing. Seats
/// that are not a run of the tier get `400`, and held or sold ones `seat_taken`. `conflict` means
/// that the tier is not open, the reservation is not held, its payment is begun, or an earlier
/// choice still waits. While the arbiters or the seats' region do not answer, the result is `503`.
///
/// `single_seat` means that one free seat would be left before a taken one or an aisle. That is
/// allowed if the free run, with the buyer's own seats, is one longer than the order, and in a
/// wheelchair tier. A hold gets `429` after 10 exchanges, or after asking 30 times for seats
/// outside its region.
#[utoipa::path(
    put, path = "/v1/reservations/{id}/seats",
    request_body = SeatsRequest,
    security(("session" = []), ("cookie" = [])),
    responses(
        (status = 200, description = "The reservation", body = Reservation),
        (status = 409, description = "seat_taken, conflict"),
        (status = 422, description = "single_seat"),
        (status = 429, description = "rate_limited"),
    ),
)]
pub(crate) async fn put_seats(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    change_owned(&app, &text, &parts, body.clone(), async |owned| {
        let request: SeatsRequest = region_api::body::parse(&body)?;
        let shown = exchange_owned(&app, &owned, text.clone(), request.first_seat).await?;
        Ok(json_response(StatusCode::OK, &shown))
    })
    .await
}

/// Shows a map on which buyers choose their seats. It never changes.
#[utoipa::path(
    get, path = "/v1/seat-maps/{sha256}",
    responses((status = 200, description = "Blocks of adjacent seats", body = Object)),
)]
pub(crate) async fn get_public_seat_map(
    State(app): State<Arc<AppState>>,
    PathParam(id): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    let id: SeatMapId = id.parse().map_err(|_| Refusal::not_found("seat map"))?;
    let json = app.seats.public_map(&app.db, id).await?;
    Ok(respond(&json, &parts, "public, max-age=31536000, immutable"))
}

fn require_buyers_choice(view: &ConcertView) -> Result<(), Refusal> {
    match view.parts().concert.definition.seat_choice {
        Some(mode) if mode.is_for_buyers() => Ok(()),
        _ => Err(Refusal::not_found("choice of seats")),
    }
}

/// The free seats of these tiers, in the format that the query names.
pub(crate) async fn respond_with_seats(
    app: &AppState,
    view: &ConcertView,
    tiers: Vec<TierName>,
    parts: &Parts,
    cache: &'static str,
) -> Result<Response, Refusal> {
    let format = format_in(parts)?;
    let reading = app.seats.read(&app.db, view).await?;
    Ok(respond(&reading.body(tiers, format), parts, cache))
}

fn format_in(parts: &Parts) -> Result<SeatSetFormat, Refusal> {
    let query = Query::<FreeSeatsQuery>::try_from_uri(&parts.uri);
    Ok(query.map_err(|_| Refusal::invalid("format", "must be runs or bits"))?.format)
}

fn respond(json: &PreparedJson, parts: &Parts, cache: &'static str) -> Response {
    let headers =
        [(CONTENT_TYPE, "application/json"), (CACHE_CONTROL, cache), (VARY, "accept-encoding")];
    if accepts_gzip(&parts.headers) {
        return (headers, [(CONTENT_ENCODING, "gzip")], json.compressed.clone()).into_response();
    }
    (headers, json.plain.clone()).into_response()
}
