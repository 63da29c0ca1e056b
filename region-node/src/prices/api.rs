//! `PUT /v1/reservations/{id}/prices`

use super::action::{choose_prices, find_entry};
use crate::app::AppState;
use crate::codes::of_hold::check_code_of_hold;
use crate::requests::handler_helpers::{PathParam, json_response};
use crate::reservation::home::change_owned;
use crate::reservation::reservation_lookup;
use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use http::request::Parts;
use orders::prices::choice::{PriceChoice, PriceChoiceError};
use region_api::wire::{PricesRequest, Reservation};
use std::sync::Arc;

/// Chooses a price category for each held ticket, until a payment is begun.
///
/// A refused request changes nothing. It gets `400` for a wrong number of names, a category that is
/// unknown or lacks its code, only categories with `needs_full_price`, a total that cannot be
/// charged, or a code without a discount for this tier.
///
/// A wrong code, or a limited one that did not come with the join, gets `403`, and too many wrong
/// ones `429`. A limited code with too few tickets left gets `409 sold_out`. `409 conflict` means
/// that the reservation is not held, or that its payment is begun with another choice.
#[utoipa::path(
    put, path = "/v1/reservations/{id}/prices",
    request_body = PricesRequest,
    security(("session" = []), ("cookie" = [])),
    responses(
        (status = 200, description = "The reservation", body = Reservation),
        (status = 403, description = "code_required"),
        (status = 409, description = "conflict"),
        (status = 429, description = "rate_limited"),
    ),
)]
pub(crate) async fn put_prices(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    change_owned(&app, &text, &parts, body.clone(), async |owned| {
        let request: PricesRequest = region_api::body::parse(&body)?;
        let entry = find_entry(&app, &owned).await?.ok_or(PriceChoiceError::NotHeld)?;
        let opened = match &request.code {
            Some(typed) => Some(
                check_code_of_hold(&app, &parts, &owned.view, &owned.id, typed)?.prices.as_slice(),
            ),
            None => None,
        };
        let choice = PriceChoice { names: request.prices.as_deref(), opened };
        choose_prices(&app, &owned, entry, choice).await?;
        if let Some(typed) = &request.code {
            app.used_codes.record(owned.view.concert_id(), entry, owned.id.user, typed);
        }

        let lookup = reservation_lookup::look_up_uncached(&app, &owned.view, &owned.id).await?;
        let shown = reservation_lookup::show(&app, &owned.view, &owned.id, text.clone(), &lookup);
        Ok(json_response(StatusCode::OK, &shown))
    })
    .await
}
