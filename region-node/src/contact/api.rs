//! `PUT /v1/reservations/{id}/contact`: name and e-mail address of the buyer.

use axum::extract::State;
use axum::response::{IntoResponse as _, Response};
use bytes::Bytes;
use common::http::Refusal;
use documents::texts::accepted_language;
use http::StatusCode;
use http::request::Parts;
use region_api::wire::Contact;
use std::sync::Arc;

use super::action::give_contact;
use crate::app::AppState;
use crate::requests::handler_helpers::PathParam;
use crate::reservation::home::change_owned;

/// Sets where the buyer gets mails.
///
/// It works in every state. If the tickets are sold already, they are sent at once. The language is
/// that of the header `Accept-Language`. After ten changes the answer is `409`.
///
/// If a sold order had another address, its unused tickets get new codes, so read them again. The
/// codes stay once the doors are open, and if they are bound to an identity document.
///
/// Spaces and invisible marks around an address are ignored, as are `mailto:` and the name in
/// `Ann <ann@example.org>`. Full-width characters are narrowed, and a domain in any script is
/// stored in its ASCII form. Searches by address follow the same rules and ignore capitals.
#[utoipa::path(
    put, path = "/v1/reservations/{id}/contact",
    request_body = Contact,
    security(("session" = []), ("cookie" = [])),
    responses(
        (status = 204, description = "Stored"),
        (status = 409, description = "conflict"),
    ),
)]
pub(crate) async fn put_contact(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    change_owned(&app, &text, &parts, body.clone(), async |owned| {
        let contact: Contact = region_api::body::parse(&body)?;
        give_contact(&app, &owned, &text, &contact, accepted_language(&parts.headers)).await?;
        Ok(StatusCode::NO_CONTENT.into_response())
    })
    .await
}
