//! `POST /v1/reservations/{id}/more-time`

use super::action::extend_owned;
use crate::app::AppState;
use crate::requests::handler_helpers::{PathParam, json_response};
use crate::reservation::home::change_owned;
use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use http::request::Parts;
use region_api::wire::Reservation;
use std::sync::Arc;

/// Extends a hold, once.
///
/// The hold lasts 3 minutes longer, but not beyond the day or departure of its tickets.
#[utoipa::path(
    post, path = "/v1/reservations/{id}/more-time",
    security(("session" = []), ("cookie" = [])),
    responses(
        (status = 200, description = "The reservation", body = Reservation),
        (status = 409, description = "conflict"),
    ),
)]
pub(crate) async fn extend_hold(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    change_owned(&app, &text, &parts, Bytes::new(), async |owned| {
        Ok(json_response(StatusCode::OK, &extend_owned(&app, &owned, text.clone()).await?))
    })
    .await
}
