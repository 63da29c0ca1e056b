//! Routes that transfer a ticket. Every region forwards them to the one that sold it.

use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use documents::texts::accepted_language;
use http::request::Parts;
use http::{Method, StatusCode};
use orders::tickets::sql::owner_contacts::OwnerContact;
use orders::tickets::transfers::TransferableTicket;
use region_api::wire::TicketNames;
use region_api::wire::transfer::{AcceptTransferRequest, TransferOffer};
use region_api::{EmailAddress, Session, TransferKey};
use std::sync::Arc;

use super::action::{
    FoundTicket, TransferRequest, accept_url, is_user_of, needs_address, needs_name,
    prepare_acceptance,
};
use crate::app::AppState;
use crate::requests::handler_helpers::{PathParam, json_response};
use crate::sessions::authentication;

/// Authenticates a request, and answers it in the region that sold the ticket.
async fn answer_caller(
    app: &AppState,
    parts: &Parts,
    ticket: &str,
    body: Bytes,
    answer: impl AsyncFnOnce(&Session, TransferableTicket<'_>) -> Result<Response, Refusal>,
) -> Result<Response, Refusal> {
    let caller = authentication::authenticate(app, &parts.headers)?;
    if !matches!(parts.method, Method::GET | Method::HEAD) {
        caller.check_origin(app, &parts.headers)?;
    }
    let request = TransferRequest { app, parts, ticket, token: Some(caller.token), body };
    match request.find().await? {
        FoundTicket::Here(ticket) => answer(&caller.session, *ticket).await,
        FoundTicket::Answered(forwarded) => Ok(forwarded),
    }
}

fn show_offer(
    app: &AppState,
    parts: &Parts,
    ticket: &TransferableTicket<'_>,
    key: Option<TransferKey>,
) -> Result<Response, Refusal> {
    let url = key.map(|key| accept_url(app, parts, ticket.sold.ticket_id, key)).transpose()?;
    Ok(json_response(StatusCode::OK, &TransferOffer { key: key.map(TransferKey::to_text), url }))
}

/// Shows the open link of the caller's ticket.
#[utoipa::path(
    get, path = "/v1/tickets/{ticket}/transfer",
    security(("session" = []), ("cookie" = [])),
    responses(
        (status = 200, description = "The link, if one is open", body = TransferOffer),
        (status = 409, description = "conflict"),
    ),
)]
pub(crate) async fn get_offer(
    State(app): State<Arc<AppState>>,
    PathParam(id): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    answer_caller(&app, &parts, &id, Bytes::new(), async |session, ticket| {
        let state = ticket.state().await?;
        state.check_owner(is_user_of(&app, session))?;
        show_offer(&app, &parts, &ticket, state.key)
    })
    .await
}

/// Opens a link that transfers an unused ticket, if its concert is `transferable`. A repeated
/// request gets the same link.
///
/// Transfers end at `doors_open_at`, or else two hours before `starts_at`, or with the ticket's own
/// day or departure. A link that is open then cannot be accepted.
#[utoipa::path(
    post, path = "/v1/tickets/{ticket}/transfer",
    security(("session" = []), ("cookie" = [])),
    responses(
        (status = 200, description = "The link", body = TransferOffer),
        (status = 409, description = "conflict"),
    ),
)]
pub(crate) async fn open_offer(
    State(app): State<Arc<AppState>>,
    PathParam(id): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    answer_caller(&app, &parts, &id, Bytes::new(), async |session, ticket| {
        let key = ticket.offer(is_user_of(&app, session), &*app.services).await?;
        show_offer(&app, &parts, &ticket, Some(key))
    })
    .await
}

/// Withdraws the open link of the caller's ticket.
#[utoipa::path(
    delete, path = "/v1/tickets/{ticket}/transfer",
    security(("session" = []), ("cookie" = [])),
    responses(
        (status = 200, description = "No link is open", body = TransferOffer),
        (status = 409, description = "conflict"),
    ),
)]
pub(crate) async fn withdraw_offer(
    State(app): State<Arc<AppState>>,
    PathParam(id): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    answer_caller(&app, &parts, &id, Bytes::new(), async |session, ticket| {
        ticket.withdraw(is_user_of(&app, session), &*app.services).await?;
        show_offer(&app, &parts, &ticket, None)
    })
    .await
}

/// Accepts a ticket with the key of its link. The ticket gets a new code. For its present owner,
/// the request changes nothing.
///
/// A key that is wrong, withdrawn or used gets `409`, and so does a ticket that cannot move.
#[utoipa::path(
    post, path = "/v1/tickets/{ticket}/accept",
    request_body = AcceptTransferRequest,
    security(("session" = []), ("cookie" = [])),
    responses(
        (status = 200, description = "The ticket", body = region_api::wire::Ticket),
        (status = 409, description = "conflict"),
    ),
)]
pub(crate) async fn accept_ticket(
    State(app): State<Arc<AppState>>,
    PathParam(id): PathParam,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    answer_caller(&app, &parts, &id, body.clone(), async |session, ticket| {
        let AcceptTransferRequest { key, email, name } = region_api::body::parse(&body)?;
        let name = needs_name(&app, &ticket).await?.then(|| name.unwrap_or_default());
        let ticket = ticket.with_new_name(name.as_deref().map(TicketNames::read_name).transpose()?);
        let email = email.map(|text| text.parse::<EmailAddress>()).transpose();
        let email = email.map_err(|error| Refusal::invalid("email", error))?;
        if email.is_none() && needs_address(&app, &ticket.sold).await? {
            return Err(Refusal::invalid("email", "is needed, because the code comes later"));
        }
        let language = accepted_language(&parts.headers).to_owned();
        let contact = email.map(|email| OwnerContact { email, language });
        let (key, is_caller) = (TransferKey::parse(&key), is_user_of(&app, session));
        let user = prepare_acceptance(&app, session, &ticket).await?;
        ticket.accept_with(contact.as_ref(), key, user, &is_caller, &*app.services).await?;
        let sold = app.tickets.find_for_holder(ticket.sold.ticket_id, is_caller).await?;
        Ok(json_response(StatusCode::OK, &app.tickets.show(&sold).await?))
    })
    .await
}
