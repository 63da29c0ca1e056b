//! Every lookup of a waiting buyer's reservation is a sign of life: see [`inventory::presence`].

use inventory::catalog::concert_view::ConcertView;
use inventory::presence::signs::SignOfLife;
use region_api::ReservationId;
use region_api::wire::Chance;
use sale::presence::{READER_POLLS_AFTER_MS, TimeThere};

use super::queue_place::QueuePlace;
use crate::app::AppState;
use crate::limits::{FAR_BACK_AHEAD, SIGN_WAIT_MAX};

/// An entry of the deferred queue, after its sign of life.
#[derive(Debug, Clone, Copy)]
pub(crate) struct DeferredEntry {
    /// The time by which the deferred queue orders it.
    pub(crate) arrival_ms: u64,
    /// Whether its buyer stays there while reading the progress document in place of polls.
    pub(crate) may_read_document: bool,
}

/// Stores the sign, unless the stored time covers the pause that the answer asks for.
/// `there_until_ms` is `None` for a buyer who is never away.
pub(super) async fn note(
    app: &AppState,
    view: &ConcertView,
    id: &ReservationId,
    arrival_ms: u64,
    there_until_ms: Option<u64>,
) -> DeferredEntry {
    let Some(until_ms) = there_until_ms else {
        return DeferredEntry { arrival_ms, may_read_document: true };
    };
    let place = QueuePlace::of(view, id, Some(arrival_ms), app.admission.overload_level());
    let is_far_back = is_far_back(view, id, place);
    let time = TimeThere::after_answer(place.poll_after_ms, is_far_back);

    let mut is_covered = app.catalog.now_ms() + time.owed_ms <= until_ms;
    if !is_covered {
        is_covered = Box::pin(store(app, view.concert_id(), id, time.stored_ms)).await;
    }
    DeferredEntry { arrival_ms, may_read_document: is_far_back && is_covered }
}

/// Whoever may get a hold before a reader's next poll has to poll, or that hold would go to a
/// buyer whose absence is not known yet.
fn is_far_back(view: &ConcertView, id: &ReservationId, place: QueuePlace) -> bool {
    place.position() > Some(FAR_BACK_AHEAD)
        && place.chance(view, id).is_none_or(|chance| chance == Chance::Slight)
        && place.wait_ms(view, id).is_none_or(|wait_ms| wait_ms > READER_POLLS_AFTER_MS)
}

/// The buyer is answered also if the database takes no writes. That is the region's own silence.
async fn store(app: &AppState, concert_id: i32, id: &ReservationId, for_ms: u64) -> bool {
    let sign = SignOfLife { concert_id, entry: id.entry, for_ms };
    let stored = tokio::time::timeout(SIGN_WAIT_MAX, app.signs.store(sign)).await;
    app.status_reader.invalidate(concert_id, id.entry);
    let Ok(Ok(is_stored)) = stored else {
        app.admission.note_missed_poll();
        return false;
    };
    is_stored
}
