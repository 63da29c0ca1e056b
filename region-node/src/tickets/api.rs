//! Routes for tickets. Every region answers for every ticket.
//!
//! A ticket's code names the region that sold it, which alone knows whether it was used. While that
//! region is lost, its backup region decides. Ticket ids name no region: this one looks first, and
//! asks the others if it does not have the ticket. While a region that may have it cannot be
//! reached, the answer is `503`, never that there is no such ticket.

use axum::extract::State;
use axum::response::Response;
use common::http::Refusal;
use http::request::Parts;
use std::sync::Arc;
use uuid::Uuid;

use super::action::{or_elsewhere, show_ticket};
use crate::app::AppState;
use crate::requests::handler_helpers::PathParam;
use crate::sessions::authentication;

/// Shows a ticket; with the suffix `.svg`, its QR code.
#[utoipa::path(
    get, path = "/v1/tickets/{ticket}",
    security(("session" = []), ("cookie" = [])),
    responses(
        (status = 200, description = "The ticket",
         content((region_api::wire::Ticket = "application/json"), (String = "image/svg+xml"))),
        (status = 409, description = "conflict"),
    ),
)]
pub(crate) async fn get_ticket(
    State(app): State<Arc<AppState>>,
    PathParam(name): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    let caller = authentication::authenticate_also_old(&app, &parts.headers)?;
    let (number, as_picture) = match name.strip_suffix(".svg") {
        Some(number) => (number, true),
        None => (name.as_str(), false),
    };
    let number: Uuid = number.parse().map_err(|_| Refusal::not_found("ticket"))?;
    let here = show_ticket(&app, &caller.session, caller.token, number, as_picture).await;
    or_elsewhere(&app, &parts, Some(caller.token), here).await
}
