//! Stores the names of a reservation, and refuses to sell without them.

use crate::app::AppState;
use crate::reservation::home::OwnedReservation;
use crate::reservation::reservation_lookup;
use common::http::Refusal;
use orders::ticket_names;
use region_api::Code;
use region_api::wire::ReservationStatus;

/// Stores checked names for a reservation that waits or has a hold. A hold with fewer tickets also
/// takes as many names as the buyer asked for, because the client may not know of it yet.
pub(crate) async fn give_names(
    app: &AppState,
    OwnedReservation { id, view }: &OwnedReservation,
    text: &str,
    names: &[String],
    language: &str,
) -> Result<(), Refusal> {
    if !view.is_named() {
        return Err(Refusal::new(Code::Conflict, "the tickets of this concert have no names"));
    }
    let ended = || {
        let detail = "this reservation is sold or has ended; only the seller changes names now";
        Refusal::new(Code::Conflict, detail)
    };
    let status = reservation_lookup::look_up(app, view, id).await?.status();
    if !matches!(status, ReservationStatus::Queued | ReservationStatus::Held) {
        return Err(ended());
    }

    let asked = u16::from(id.quantity);
    let needed = ticket_names::load(&app.db, view.concert_id(), id).await?.held.unwrap_or(asked);
    if !(usize::from(needed)..=usize::from(asked.max(needed))).contains(&names.len()) {
        return Err(Refusal::invalid("names", format!("must be {needed}: one for each ticket")));
    }
    let is_stored = ticket_names::give(&app.db, view.concert_id(), (id, text), language, names);
    is_stored.await?.then_some(()).ok_or_else(ended)
}

/// Refuses a hold that lacks a name. Reads nothing unless the concert is `named`.
pub(crate) async fn check_hold(app: &AppState, owned: &OwnedReservation) -> Result<(), Refusal> {
    check_names(app, owned, 0).await
}

/// Like [`check_hold`], for an entry of a draw.
pub(crate) async fn check_entry(app: &AppState, owned: &OwnedReservation) -> Result<(), Refusal> {
    check_names(app, owned, owned.id.quantity.into()).await
}

async fn check_names(
    app: &AppState,
    OwnedReservation { id, view }: &OwnedReservation,
    needed_without_hold: u16,
) -> Result<(), Refusal> {
    if !view.is_named() {
        return Ok(());
    }
    let given = Box::pin(ticket_names::load(&app.db, view.concert_id(), id)).await?;
    if given.names.len() >= usize::from(given.held.unwrap_or(needed_without_hold)) {
        return Ok(());
    }
    let detail = "each ticket needs a name first: PUT /v1/reservations/{id}/names";
    Err(Refusal::new(Code::Conflict, detail))
}
