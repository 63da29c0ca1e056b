//! `PUT /v1/reservations/{id}/names`

use axum::extract::State;
use axum::response::{IntoResponse as _, Response};
use bytes::Bytes;
use common::http::Refusal;
use documents::texts::accepted_language;
use http::StatusCode;
use http::request::Parts;
use region_api::wire::TicketNames;
use std::sync::Arc;

use super::action::give_names;
use crate::app::AppState;
use crate::requests::handler_helpers::PathParam;
use crate::reservation::home::change_owned;

/// Sets the names on the tickets, until they are sold.
#[utoipa::path(
    put, path = "/v1/reservations/{id}/names",
    request_body = TicketNames,
    security(("session" = []), ("cookie" = [])),
    responses(
        (status = 204, description = "Stored"),
        (status = 409, description = "conflict"),
    ),
)]
pub(crate) async fn put_names(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    change_owned(&app, &text, &parts, body.clone(), async |owned| {
        let TicketNames { names } = region_api::body::parse(&body)?;
        give_names(&app, &owned, &text, &names, accepted_language(&parts.headers)).await?;
        Ok(StatusCode::NO_CONTENT.into_response())
    })
    .await
}
