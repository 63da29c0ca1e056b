//! Cancels a reservation, reclaims its place, and counts its polls.

use super::home::{OwnedReservation, is_written_off};
use super::reservation_lookup::{self, ReservationLookup};
use crate::app::AppState;
use crate::legacy::guests;
use common::http::Refusal;
use inventory::allocator::allocate::QueuedRequest;
use inventory::catalog::concert_view::ConcertView;
use inventory::catalog::status::StoredReservation;
use inventory::holds::cancel::CancelReason;
use region_api::wire::{Reservation, ReservationReason, ReservationStatus};
use region_api::{Code, ReservationId};
use std::sync::Arc;
use std::time::Duration;
use store::db::write_error;

/// Looks up a reservation. Restores its queue entry if that was lost with Redis, at most once. A
/// reservation that was lost with its region has ended.
pub(crate) async fn look_up_or_reclaim(
    app: &AppState,
    OwnedReservation { id, view }: &OwnedReservation,
) -> Result<ReservationLookup, Refusal> {
    if is_written_off(app, id) {
        return Ok(ReservationLookup::Rejected(ReservationReason::RegionLost));
    }
    let lookup = reservation_lookup::look_up(app, view, id).await?;
    if !matches!(lookup, ReservationLookup::Lost) {
        return Ok(lookup);
    }
    if !guests::may_reclaim(&app.keys.load(), id) {
        return Ok(ReservationLookup::Rejected(ReservationReason::RegionLost));
    }
    let request = queued_request(id);
    let reclaimed = app.reclaimer.reclaim(&app.services, view.concert_id(), request).await;
    app.status_reader.invalidate(view.concert_id(), id.entry);
    reclaimed.map_err(write_error)?;
    Box::pin(reservation_lookup::look_up_uncached(app, view, id)).await
}

/// Counts a poll, and refuses one beyond the limit. A queued reservation is then voided; holds and
/// tickets are kept.
pub(super) async fn count_poll(
    app: &AppState,
    view: &ConcertView,
    id: &ReservationId,
) -> Result<(), Refusal> {
    // The entry of a lost region may be another buyer's here.
    if is_written_off(app, id) || !app.poll_counter.record_poll(view.concert_id(), id.entry) {
        return Ok(());
    }
    let lookup = reservation_lookup::look_up(app, view, id).await?;
    let detail = if lookup.status() == ReservationStatus::Queued {
        Box::pin(end_reservation(app, view, id, CancelReason::TooManyPolls)).await?;
        app.admission.metrics.voided.increment(1);
        "polled far too often (see poll_after_ms); the reservation was voided"
    } else {
        "polled far too often (see poll_after_ms)"
    };
    let wait = Duration::from_millis(sale::limits::POLL_WINDOW_MS);
    Err(Refusal::new(Code::RateLimited, detail).retry(wait))
}

/// Cancels a reservation. Refuses with `409` if its state does not allow it.
pub(crate) async fn cancel_owned(
    app: &AppState,
    OwnedReservation { id, view }: &OwnedReservation,
    text: String,
) -> Result<Reservation, Refusal> {
    // A reservation in a rejected range has no row yet. Cancelling it would create one and undo the
    // rejection.
    if let ReservationLookup::Rejected(_) = reservation_lookup::look_up(app, view, id).await? {
        return Err(Refusal::new(Code::Conflict, "a rejected reservation cannot be cancelled"));
    }
    let reason = if view.is_gate() { CancelReason::LeavesGate } else { CancelReason::BuyerRequest };
    let lookup = end_reservation(app, view, id, reason).await?;
    let shown = reservation_lookup::show(app, view, id, text, &lookup);
    if shown.status == ReservationStatus::Cancelled {
        return Ok(shown);
    }
    let status = serde_json::to_value(shown.status).map_err(Refusal::internal)?;
    let status = status.as_str().unwrap_or_default();
    let detail = format!("a reservation that is {status} cannot be cancelled");
    Err(Refusal::new(Code::Conflict, detail))
}

/// Leaves the queue, to join it again for other tickets. Returns `false` if tickets are held or
/// were sold meanwhile: they are kept.
pub(crate) async fn leave_queue(
    app: &AppState,
    OwnedReservation { id, view }: &OwnedReservation,
) -> Result<bool, Refusal> {
    // Cancelling would undo a rejection; see `cancel_owned`.
    if let ReservationLookup::Rejected(_) = reservation_lookup::look_up(app, view, id).await? {
        return Ok(true);
    }
    let status = end_reservation(app, view, id, CancelReason::OtherTickets).await?.status();
    Ok(!matches!(status, ReservationStatus::Held | ReservationStatus::Sold))
}

fn queued_request(id: &ReservationId) -> QueuedRequest {
    QueuedRequest {
        entry: id.entry,
        arrival_ms: id.arrival_ms,
        user: id.user,
        request_id: None,
        identity: id.identity,
        quantity: u16::from(id.quantity),
        tiers: id.tiers.clone(),
        any_quantity: id.any_quantity,
    }
}

/// Cancels or voids a reservation, and returns its status afterwards.
async fn end_reservation(
    app: &AppState,
    view: &ConcertView,
    id: &ReservationId,
    reason: CancelReason,
) -> Result<ReservationLookup, Refusal> {
    let concert_id = view.concert_id();
    let outcome = app.canceller.cancel(concert_id, queued_request(id), reason).await;
    app.status_reader.invalidate(concert_id, id.entry);
    let Some(row) = outcome.map_err(write_error)?.departure else {
        return reservation_lookup::look_up_uncached(app, view, id).await;
    };
    app.catalog.note_cancelled(concert_id, id.entry);
    Ok(ReservationLookup::Row(Arc::new(StoredReservation::Decided(row))))
}
