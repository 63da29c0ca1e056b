//! Finds the caller's reservation, or forwards the request to its home region.

use super::copied_reservations::CopiedReservation;
use super::{offered_hold, reservation_lookup};
use crate::app::AppState;
use crate::concerts::lookup;
use crate::legacy::guests;
use crate::requests::hold_link::hold_key_in;
use crate::sessions::visitor::PageVisitor;
use crate::sessions::{authentication, order_rights};
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use futures::FutureExt as _;
use futures::future::BoxFuture;
use http::request::Parts;
use inventory::catalog::concert_view::ConcertView;
use orders::order_access::ContactKey;
use region_api::{Code, RegionName, ReservationId, Session, Timestamp};
use sale::presence::is_late_hold;
use std::sync::Arc;

/// A reservation of this region that belongs to the caller.
pub(crate) struct OwnedReservation {
    /// Content of the signed id.
    pub(crate) id: ReservationId,
    /// The reservation's concert.
    pub(crate) view: Arc<ConcertView>,
}

/// Home region of a reservation.
pub(crate) enum ReservationHome {
    ThisRegion(OwnedReservation),
    /// Another region, which alone can verify the id.
    OtherRegion(ReservationId),
    /// A region, maybe this one, that was written off since it accepted the reservation.
    WrittenOff(ReservationId),
}

/// Checks that a reservation belongs to the caller. Only ids of this region are verified.
pub(crate) async fn find_reservation(
    app: &AppState,
    caller: &Session,
    text: &str,
) -> Result<ReservationHome, Refusal> {
    let id = ReservationId::parse_for_routing(text, &app.keys.load())?;
    if !caller.owns(&app.keys.load(), id.user) {
        return Err(not_owner());
    }
    if is_written_off(app, &id) {
        return Ok(ReservationHome::WrittenOff(id));
    }
    if id.region != app.config.region {
        return Ok(ReservationHome::OtherRegion(id));
    }
    let view = lookup::find_concert(app, id.concert.as_str()).await?;
    guests::check_rejection(&app.keys.load(), &id, || view.range_rejection(&id).is_some())?;
    Ok(ReservationHome::ThisRegion(OwnedReservation { id, view }))
}

fn not_owner() -> Refusal {
    Refusal::new(Code::Forbidden, "this reservation belongs to another user")
}

/// Finds another user's reservation whose one-time code the visitor has entered. Only its home
/// region knows that, so the request may be forwarded.
pub(super) fn find_granted<'a>(
    app: &'a AppState,
    visitor: &'a PageVisitor,
    text: &'a str,
    parts: &'a Parts,
    body: Bytes,
) -> BoxFuture<'a, Result<FoundReservation, Refusal>> {
    Box::pin(async move {
        let id = ReservationId::parse_for_routing(text, &app.keys.load())?;
        if is_written_off(app, &id) {
            return Err(not_owner());
        }
        if id.region != app.config.region {
            let token = Some(visitor.token.as_str());
            let answer = app.peers.forward(&id.region, parts, token, body).await?;
            return Ok(FoundReservation::Answered(answer));
        }

        let view = app.catalog.find(id.concert.as_str()).await?.ok_or_else(not_owner)?;
        let access = ContactKey::of(view.concert_id(), &id).load_access(&app.db).await?;
        if !order_rights::is_granted(app, &visitor.session, &access) {
            return Err(not_owner());
        }
        Ok(FoundReservation::Here(OwnedReservation { id, view }))
    })
}

/// Whether a reservation's region, which may be this one, was written off since.
pub(crate) fn is_written_off(app: &AppState, id: &ReservationId) -> bool {
    app.backups.is_written_off(&id.region, Timestamp::from_ms(id.arrival_ms))
}

/// The refusal of a change to a reservation that was lost with its region.
pub(crate) fn region_lost(region: &RegionName) -> Refusal {
    let detail = format!(
        "the region {region} was lost for good, so this reservation can no longer be changed; \
         its status shows whether it has tickets, which only the organiser can refund"
    );
    Refusal::new(Code::Conflict, detail)
}

/// The caller's reservation, or the answer of its home region.
pub(crate) enum FoundReservation {
    /// A reservation of this region.
    Here(OwnedReservation),
    /// The answer of another region, to which the request was forwarded.
    Answered(Response),
}

/// The caller's reservation for a request that only reads it.
pub(crate) enum ReadableReservation {
    /// A reservation of this region, or one that was lost with its region. The id of a lost one may
    /// be made up: use it only through `count_poll` and `look_up_or_reclaim` of [`super::action`].
    Here(OwnedReservation),
    /// A sold reservation of a lost region.
    Copied(CopiedReservation),
    /// The answer of another region, to which the request was forwarded.
    Answered(Response),
}

impl From<FoundReservation> for ReadableReservation {
    fn from(found: FoundReservation) -> Self {
        match found {
            FoundReservation::Here(owned) => Self::Here(owned),
            FoundReservation::Answered(answer) => Self::Answered(answer),
        }
    }
}

/// Like [`find_or_forward`]. While the home region is lost, its backup region answers for sold
/// reservations.
pub(crate) async fn find_to_read(
    app: &AppState,
    session: &Session,
    token: &str,
    text: &str,
    parts: &Parts,
) -> Result<ReadableReservation, Refusal> {
    let elsewhere = match find_reservation(app, session, text).await? {
        ReservationHome::ThisRegion(owned) => return Ok(ReadableReservation::Here(owned)),
        ReservationHome::WrittenOff(id) => find_written_off(app, id, token, parts).boxed(),
        ReservationHome::OtherRegion(id) => find_in_other_region(app, id, token, parts).boxed(),
    };
    elsewhere.await
}

async fn find_in_other_region(
    app: &AppState,
    id: ReservationId,
    token: &str,
    parts: &Parts,
) -> Result<ReadableReservation, Refusal> {
    if let Some(copied) = CopiedReservation::find(app, &id).await? {
        return Ok(ReadableReservation::Copied(copied));
    }
    let forward = |region| app.peers.forward(region, parts, Some(token), Bytes::new());
    let answer = forward(&id.region).await;
    let is_away = matches!(&answer, Err(refusal) if refusal.code() == Code::Unavailable);
    if is_away
        && let Some(backup) = app.backups.backup_of(&id.region)
        && let Ok(copied) = forward(backup).await
        && copied.status().is_success()
    {
        return Ok(ReadableReservation::Answered(copied));
    }
    Ok(ReadableReservation::Answered(answer?))
}

/// Finds what became of a reservation whose region was written off. Its heir knows it.
async fn find_written_off(
    app: &AppState,
    id: ReservationId,
    token: &str,
    parts: &Parts,
) -> Result<ReadableReservation, Refusal> {
    if let Some(heir) = app.backups.heir_of(&id.region)
        && heir != app.config.region
    {
        let answer = app.peers.forward(&heir, parts, Some(token), Bytes::new()).await?;
        return Ok(ReadableReservation::Answered(answer));
    }
    if let Some(copied) = CopiedReservation::find(app, &id).await? {
        return Ok(ReadableReservation::Copied(copied));
    }
    let view = lookup::find_concert(app, id.concert.as_str()).await?;
    Ok(ReadableReservation::Here(OwnedReservation { id, view }))
}

/// Finds the caller's reservation, or forwards the request to the reservation's home region.
/// `token` is the token of `session`.
pub(crate) fn find_or_forward<'a>(
    app: &'a AppState,
    session: &'a Session,
    token: &'a str,
    text: &'a str,
    parts: &'a Parts,
    body: Bytes,
) -> BoxFuture<'a, Result<FoundReservation, Refusal>> {
    Box::pin(async move {
        match find_reservation(app, session, text).await? {
            ReservationHome::ThisRegion(owned) => {
                // A sign of life. It also keeps a hold from giving way while it is being changed.
                if is_late_hold(owned.id.arrival_ms, app.catalog.now_ms()) {
                    reservation_lookup::look_up(app, &owned.view, &owned.id).await?;
                }
                Ok(FoundReservation::Here(owned))
            }
            ReservationHome::WrittenOff(id) => Err(region_lost(&id.region)),
            ReservationHome::OtherRegion(id) => {
                let answer = app.peers.forward(&id.region, parts, Some(token), body).await?;
                Ok(FoundReservation::Answered(answer))
            }
        }
    })
}

/// Answers an API request that changes the caller's reservation: with `change` if it is of this
/// region, else with the answer of its home region to `body`.
pub(crate) async fn change_owned(
    app: &AppState,
    text: &str,
    parts: &Parts,
    body: Bytes,
    change: impl AsyncFnOnce(OwnedReservation) -> Result<Response, Refusal>,
) -> Result<Response, Refusal> {
    let found = if let Some(key) = hold_key_in(&parts.uri) {
        offered_hold::find(app, parts, text, key, body).await?
    } else {
        let caller = authentication::authenticate_for_reservation(app, &parts.headers, text)?;
        if !parts.method.is_safe() {
            caller.check_origin(app, &parts.headers)?;
        }
        find_or_forward(app, &caller.session, caller.token, text, parts, body).await?
    };
    match found {
        FoundReservation::Here(owned) => change(owned).await,
        FoundReservation::Answered(answer) => Ok(answer),
    }
}
