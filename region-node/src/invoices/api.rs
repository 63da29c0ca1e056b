//! `/v1/reservations/{id}/invoices` and `/v1/reservations/{id}/billing-address`.

use axum::extract::State;
use axum::response::{IntoResponse as _, Response};
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use http::request::Parts;
use orders::invoices::issued;
use region_api::wire::{BillingAddress, InvoiceList};
use std::sync::Arc;

use super::action::{give_billing_address, set_billing_address};
use crate::app::AppState;
use crate::requests::handler_helpers::{PathParam, json_response};
use crate::reservation::home::{FoundReservation, change_owned, find_or_forward};
use crate::reservation::kept_invoices;
use crate::sessions::authentication::authenticate_for_reservation;

/// Lists the invoice and the credit notes of an order.
///
/// A document usually follows its sale or refund within a second. The route also answers after the
/// concert is archived. Show dates in `seller.time_zone`, or without it in `concert.time_zone`.
#[utoipa::path(
    get, path = "/v1/reservations/{id}/invoices",
    security(("session" = []), ("cookie" = [])),
    responses(
        (status = 200, description = "The documents", body = InvoiceList),
        (status = 409, description = "conflict"),
    ),
)]
pub(crate) async fn list_invoices(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    let caller = authenticate_for_reservation(&app, &parts.headers, &text)?;
    let session = &caller.session;
    let found = find_or_forward(&app, session, caller.token, &text, &parts, Bytes::new()).await;
    let list = match found {
        Ok(FoundReservation::Here(owned)) => {
            issued::load(&app.db, owned.view.concert_id(), &owned.id).await?
        }
        Ok(FoundReservation::Answered(answer)) => return Ok(answer),
        Err(refusal) => {
            let kept = kept_invoices::load_or_refuse(&app, &text, Some(session), None, refusal);
            InvoiceList { invoices: kept.await?, pending: false }
        }
    };
    Ok(json_response(StatusCode::OK, &list))
}

/// Sets whom the invoice names as the buyer. After the sale, that corrects the invoice.
///
/// The address may have six lines. The answer is `409` if the order gets no invoice, is refunded in
/// full, or has three corrections.
#[utoipa::path(
    put, path = "/v1/reservations/{id}/billing-address",
    request_body = BillingAddress,
    security(("session" = []), ("cookie" = [])),
    responses(
        (status = 204, description = "Stored"),
        (status = 409, description = "conflict"),
    ),
)]
pub(crate) async fn put_billing_address(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    change_owned(&app, &text, &parts, body.clone(), async |owned| {
        let address: BillingAddress = region_api::body::parse(&body)?;
        give_billing_address(&app, &owned, &address).await?;
        Ok(StatusCode::NO_CONTENT.into_response())
    })
    .await
}

/// Removes the billing address, while the tickets are on hold.
#[utoipa::path(
    delete, path = "/v1/reservations/{id}/billing-address",
    security(("session" = []), ("cookie" = [])),
    responses(
        (status = 204, description = "Removed"),
        (status = 409, description = "conflict"),
    ),
)]
pub(crate) async fn delete_billing_address(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    change_owned(&app, &text, &parts, Bytes::new(), async |owned| {
        set_billing_address(&app, &owned, None).await?;
        Ok(StatusCode::NO_CONTENT.into_response())
    })
    .await
}
