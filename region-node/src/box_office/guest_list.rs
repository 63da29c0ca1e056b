//! Operators' `POST /v1/concerts/{concert}/issue-preview`: which guests of a list have tickets
//! already, and with which `request_id` the others get theirs. Changes nothing.

use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use inventory::catalog::concert_view::ConcertView;
use orders::back_office::guest_attempts::{self, GuestAttempt};
use region_api::wire::guest_list::{GuestAnswer, GuestQuestion, GuestState, GuestTickets};
use std::collections::BTreeMap;
use std::sync::Arc;
use uuid::Uuid;

use super::anytime;
use crate::app::AppState;
use crate::concerts::lookup::find_concert;
use crate::join::action::buyer_hash;
use crate::requests::handler_helpers::{PathParam, json_response};

/// The route.
pub(crate) async fn preview_guests(
    State(app): State<Arc<AppState>>,
    PathParam(concert): PathParam,
    body: Bytes,
) -> Result<Response, Refusal> {
    let question: GuestQuestion = region_api::body::parse(&body)?;
    let view = find_concert(&app, &concert).await?;
    let mut guests = BTreeMap::new();
    for guest in &question.guests {
        guests.insert(guest.id, find_state(&app, &view, guest).await?);
    }

    // The stock is unknown until the arbiters give out the first tickets.
    let unsold = view
        .parts()
        .snapshot
        .stock
        .iter()
        .filter_map(|stock| Some((view.tier(stock.tier)?.0.clone(), stock.unsold_anywhere()?)));
    let sends_mails = app.mailer.is_some();
    let answer = GuestAnswer { guests, unsold_at_most: unsold.collect(), sends_mails };
    Ok(json_response(StatusCode::OK, &answer))
}

async fn find_state(
    app: &AppState,
    view: &ConcertView,
    guest: &GuestTickets,
) -> Result<GuestState, Refusal> {
    let (concert, mut id) = (&view.parts().concert, guest.id);
    loop {
        let user = buyer_hash(app, view, &guest.to_request(id).guest())?;
        match guest_attempts::find(&app.db, concert, user).await? {
            GuestAttempt::Issued(tickets) => return Ok(GuestState::Known(tickets)),
            GuestAttempt::Unused => break,
            GuestAttempt::Held(tickets) if tickets == guest.quantity => break,
            // This id can never issue these tickets.
            GuestAttempt::Held(_) | GuestAttempt::Ended => {
                id = Uuid::from_u128(id.as_u128().wrapping_add(1));
            }
        }
    }

    let refusal = match view.products().named(guest.tier.as_str()) {
        _ if concert.definition.draft => Some("the concert is a draft; publish it first".into()),
        None => Some(format!("this concert has no tier {}", guest.tier)),
        Some(product) => anytime::check_allowed(app, view, &product.body, guest.quantity)
            .map_err(|refusal| refusal.detail().to_owned())
            .err(),
    };
    Ok(refusal.map_or(GuestState::New(id), GuestState::Refused))
}
