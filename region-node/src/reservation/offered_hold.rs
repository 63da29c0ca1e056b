//! Requests with the key of a hold, from the mail about an offer of the waiting list.
//!
//! The key replaces the session. It changes the reservation only while its tickets are held, and
//! afterwards shows no more than an order link.

use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use documents::texts::PageLanguage;
use futures::future::BoxFuture;
use http::request::Parts;
use orders::notifications::sql::order_links::load_address;
use region_api::hold_key::HoldKey;
use region_api::order_link::OrderKey;
use region_api::wire::{Reservation, ReservationStatus};
use region_api::{Code, ReservationId};

use super::action::look_up_or_reclaim;
use super::home::{self, FoundReservation, OwnedReservation};
use super::reservation_lookup::{ReservationLookup, look_up_uncached};
use crate::app::AppState;
use crate::concerts::lookup;
use crate::pages::frame::{PageRequest, redirect};
use crate::pages::price_form::PriceNotice;
use crate::requests::hold_link::hold_key_in;

/// Finds the reservation of a key, or forwards the request. Refuses a wrong key with `403`, and a
/// change after the end of the hold with `409`.
pub(super) fn find<'a>(
    app: &'a AppState,
    parts: &'a Parts,
    signed_id: &'a str,
    key: HoldKey,
    body: Bytes,
) -> BoxFuture<'a, Result<FoundReservation, Refusal>> {
    Box::pin(async move {
        let id = ReservationId::parse_for_routing(signed_id, &app.keys.load())?;
        if home::is_written_off(app, &id) {
            return Err(wrong_key());
        }
        if id.region != app.config.region {
            let answer = app.peers.forward(&id.region, parts, None, body).await?;
            return Ok(FoundReservation::Answered(answer));
        }

        let view = lookup::find_concert(app, id.concert.as_str()).await?;
        let email = load_address(&app.db, view.concert_id(), &id).await?;
        let expected = email.and_then(|email| HoldKey::new(&app.keys.load(), signed_id, &email));
        if !expected.is_some_and(|expected| expected.matches(key)) {
            return Err(wrong_key());
        }

        if !parts.method.is_safe()
            && look_up_uncached(app, &view, &id).await?.status() != ReservationStatus::Held
        {
            return Err(Refusal::new(Code::Conflict, "the tickets of this key are no longer held"));
        }
        Ok(FoundReservation::Here(OwnedReservation { id, view }))
    })
}

/// Looks up a reservation to show it. The mail with a key may be newer than the cached status.
pub(super) async fn look_up(
    app: &AppState,
    parts: &Parts,
    owned: &OwnedReservation,
) -> Result<ReservationLookup, Refusal> {
    if hold_key_in(&parts.uri).is_some() {
        return Box::pin(look_up_uncached(app, &owned.view, &owned.id)).await;
    }
    look_up_or_reclaim(app, owned).await
}

/// Tells the buyer of an offer that it lacks the discount of the entry's code.
pub(super) async fn find_price_notice(
    app: &AppState,
    OwnedReservation { id, view }: &OwnedReservation,
    hold: &Reservation,
    language: &PageLanguage,
) -> Result<Option<PriceNotice>, Refusal> {
    // An offer cannot be extended, so most other holds need no look at the list.
    let has_list = view.parts().concert.definition.waiting_list_hold_ms.is_some();
    if !has_list || hold.status != ReservationStatus::Held || hold.more_time_available {
        return Ok(None);
    }
    let entry = app.list_writer.find_of_user(view.concert_id(), id.user).await?;
    let entry = entry.filter(|entry| entry.signed_id.as_ref() == Some(&hold.reservation));
    let news = entry.and_then(|entry| entry.reason).map(|reason| language.say(&reason.text_id()));
    Ok(news.is_some().then(|| PriceNotice { news, ..PriceNotice::default() }))
}

/// Leads from the page of a paid hold to the order link, which shows the tickets.
pub(super) async fn redirect_to_order(
    app: &AppState,
    parts: &Parts,
    OwnedReservation { id, view }: &OwnedReservation,
    signed_id: &str,
) -> Result<Response, Refusal> {
    let email = load_address(&app.db, view.concert_id(), id).await?;
    let key = email.and_then(|email| OrderKey::new(&app.keys.load(), signed_id, &email));
    let key = key.ok_or_else(wrong_key)?.to_parameter();
    redirect(&PageRequest::of(app, parts).link_without_key(&format!("/r/{signed_id}"), &key))
}

fn wrong_key() -> Refusal {
    Refusal::new(Code::Forbidden, "this key does not open the hold, or not any more")
}
