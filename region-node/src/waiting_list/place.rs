//! The place that a rejected or waiting reservation gives its buyer in the waiting list.

use common::http::Refusal;
use inventory::catalog::concert_view::ConcertView;
use inventory::draws::entries;
use orders::waiting_list::stored::had_hold_since;
use region_api::wire::{DrawResult, ReservationReason, ReservationStatus};
use region_api::{ReservationId, Session};

use crate::app::AppState;
use crate::join::action::buyer_hash;
use crate::reservation::home::{ReservationHome, find_reservation};
use crate::reservation::reservation_lookup;

/// The numbers of a draw are spread over this time before its close, ahead of all later joins.
const DRAW_PLACES_MS: u64 = 24 * 3_600_000;

/// Checks the field `reservation`. `None` if its region, which alone can verify it, was lost.
pub(super) async fn find_rejected(
    app: &AppState,
    session: &Session,
    view: &ConcertView,
    text: &str,
) -> Result<Option<ReservationId>, Refusal> {
    let ReservationHome::ThisRegion(owned) = find_reservation(app, session, text).await? else {
        return Ok(None);
    };
    if owned.view.concert_id() != view.concert_id() {
        return Err(Refusal::invalid("reservation", "belongs to another concert"));
    }
    if !gives_place(app, view, &owned.id).await? {
        return Err(Refusal::invalid("reservation", "neither waits nor was rejected as sold out"));
    }
    Ok(Some(owned.id))
}

/// The caller's entry in the concert's draw, if it has not won.
pub(super) async fn find_draw_entry(
    app: &AppState,
    session: &Session,
    view: &ConcertView,
) -> Result<Option<ReservationId>, Refusal> {
    let concert = &view.parts().concert;
    if concert.draw.is_none() || concert.awaits_draw() {
        return Ok(None);
    }
    for user in session.users() {
        let permit = app.draws.wait_to_read_entries().await?;
        let stored = entries::of_user(&app.db, buyer_hash(app, view, &user)?).await?;
        drop(permit);
        for entry in stored.iter().filter(|entry| entry.concert_id == concert.concert_id) {
            let id = entry.id(app.config.region.clone());
            if gives_place(app, view, &id).await? {
                return Ok(Some(id));
            }
        }
    }
    Ok(None)
}

/// Whether a join was rejected as sold out, or waits. An entry of a draw must be a reserve.
pub(super) async fn gives_place(
    app: &AppState,
    view: &ConcertView,
    id: &ReservationId,
) -> Result<bool, Refusal> {
    let lookup = reservation_lookup::look_up_uncached(app, view, id).await?;
    let concert = &view.parts().concert;
    if lookup.status() == ReservationStatus::Queued {
        let closes_at = concert.draw.as_ref().map(|draw| draw.settings.entry_closes_at);
        if closes_at.is_none_or(|at| at.ms() <= id.arrival_ms) {
            return Ok(true);
        }
        let receipt = app.draws.receipt(&app.db, concert, id).await?;
        return Ok(receipt.is_some_and(|it| it.result == DrawResult::Reserve));
    }
    let reason = reservation_lookup::show(app, view, id, String::new(), &lookup).reason;
    Ok(reason == Some(ReservationReason::SoldOut))
}

/// The place as a time. A rejection counts only until the buyer's next hold; otherwise a buyer who
/// ignores each offer would stay first for ever.
pub(super) async fn find_place_ms(
    app: &AppState,
    view: &ConcertView,
    rejected: Option<&ReservationId>,
) -> Result<u64, Refusal> {
    let (concert, now_ms) = (&view.parts().concert, app.catalog.now_ms());
    let Some(id) = rejected else { return Ok(now_ms) };
    if had_hold_since(&app.db, view.concert_id(), id).await? {
        return Ok(now_ms);
    }
    let closes_ms = concert.draw.as_ref().map(|draw| draw.settings.entry_closes_at.ms());
    let Some(closes_ms) = closes_ms.filter(|ms| id.arrival_ms < *ms) else {
        return Ok(id.arrival_ms);
    };

    let number = app.draws.receipt(&app.db, concert, id).await?.and_then(|it| it.number);
    Ok(place_of_number(closes_ms, number.as_deref()))
}

/// An entry without a number, for instance for lack of a card, comes after all numbers.
fn place_of_number(closes_ms: u64, number: Option<&str>) -> u64 {
    let head = number.and_then(|hex| u32::from_str_radix(hex.get(..8)?, 16).ok());
    let offset_ms = head.map_or(DRAW_PLACES_MS, |head| (u64::from(head) * DRAW_PLACES_MS) >> 32);
    closes_ms.saturating_sub(DRAW_PLACES_MS) + offset_ms
}

#[cfg(test)]
mod tests {
    use super::*;
    use region_api::draw::DrawHash;

    #[test]
    fn the_losers_of_a_draw_wait_in_the_order_of_their_numbers_before_all_later_joins() {
        let closes_ms = 1_800_000_000_000;
        let numbers = [0, 1, 128, 255].map(|byte| DrawHash([byte; 32]).to_string());
        let places = numbers.map(|number| place_of_number(closes_ms, Some(number.as_str())));
        assert!(places.is_sorted_by(|one, next| one < next) && places[3] < closes_ms, "{places:?}");
        assert_eq!(place_of_number(closes_ms, None), closes_ms);
    }
}
