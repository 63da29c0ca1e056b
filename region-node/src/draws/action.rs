//! Finds a draw, and ranks a buyer's wishes.

use common::http::Refusal;
use futures::future::BoxFuture;
use http::request::Parts;
use inventory::draws::status;
use inventory::draws::wishes::{self, RankedEntry};
use region_api::draw::DrawName;
use region_api::wire::{DrawSettings, DrawStatus, ReservationStatus, ReservationWish};
use region_api::{Code, Timestamp};
use std::sync::Arc;
use store::db::write_error;

use crate::app::AppState;
use crate::app::large_documents::DocumentReader;
use crate::requests::caller::is_from_peer;
use crate::requests::credentials::OperatorName;
use crate::reservation::home::OwnedReservation;
use crate::reservation::reservation_lookup;

/// Parses the name of a draw that must exist.
pub(super) fn parse_draw_name(draw: &str) -> Result<DrawName, Refusal> {
    DrawName::new(draw).map_err(|_| Refusal::not_found("draw"))
}

/// Whether a request comes from another region or an operator.
pub(super) fn reader_of(parts: &Parts) -> DocumentReader {
    match is_from_peer(parts) || parts.extensions.get::<OperatorName>().is_some() {
        true => DocumentReader::Trusted,
        false => DocumentReader::Public,
    }
}

/// The status of a draw. Trusted readers get a new one, and never wait behind a crowd.
pub(super) fn find_draw<'a>(
    app: &'a AppState,
    draw: &'a str,
    reader: DocumentReader,
) -> BoxFuture<'a, Result<Arc<DrawStatus>, Refusal>> {
    Box::pin(async move {
        let (draw, region) = (parse_draw_name(draw)?, &app.config.region);
        if reader == DocumentReader::Public {
            let status = app.draws.status(&app.db, region, &draw).await?;
            return check_announced(app, &status).await.map(|()| status);
        }
        let status = status::load(&app.db, region, &draw).await?;
        status.map(Arc::new).ok_or_else(|| Refusal::not_found("draw"))
    })
}

/// The terms name all concerts of a draw, so they wait for the last announcement. Once the entry is
/// open, the entrants of any public concert need them.
async fn check_announced(app: &AppState, status: &DrawStatus) -> Result<(), Refusal> {
    let (now_ms, mut has_hidden) = (app.catalog.now_ms(), false);
    for concert in &status.concerts {
        let Some(view) = app.catalog.find(concert.as_str()).await? else { continue };
        if !view.is_public(now_ms) {
            has_hidden = true;
        } else if status.settings.entry_opens_at.ms() <= now_ms {
            return Ok(());
        }
    }
    if has_hidden { Err(Refusal::not_found("draw")) } else { Ok(()) }
}

/// A reservation that wishes name, and its id as they spell it.
pub(super) struct WishedEntry<'a> {
    pub(super) text: &'a str,
    pub(super) owned: OwnedReservation,
}

/// Gives the tiers of these entries the ranks that they have in `wishes`, which may also name
/// entries of other regions.
pub(super) async fn rank_wishes(
    app: &AppState,
    settings: &DrawSettings,
    entries: &[WishedEntry<'_>],
    wishes: &[ReservationWish],
) -> Result<(), Refusal> {
    let closed = || {
        let detail =
            format!("the entry closed at {}, and wishes are final", settings.entry_closes_at);
        Refusal::new(Code::Conflict, detail)
    };
    if Timestamp::from_ms(app.catalog.now_ms()) >= settings.entry_closes_at {
        return Err(closed());
    }

    let mut ranked = Vec::new();
    for entry in entries {
        let OwnedReservation { id, view } = &entry.owned;
        let ranks = ranks_of(settings, entry, wishes)?;
        if reservation_lookup::look_up(app, view, id).await?.status() != ReservationStatus::Queued {
            let detail = format!("the entry for {} was withdrawn", id.concert);
            return Err(Refusal::new(Code::Conflict, detail));
        }
        let (concert_id, entry, user) = (view.concert_id(), id.entry, id.user);
        ranked.push(RankedEntry { concert_id, entry, user, ranks });
    }

    let _permit = app.draws.wait_to_read_entries().await?;
    let is_stored = wishes::store(&app.db, settings, &ranked).await.map_err(write_error)?;
    is_stored.then_some(()).ok_or_else(closed)
}

/// The rank of each tier of an entry, in the order of its join.
fn ranks_of(
    settings: &DrawSettings,
    WishedEntry { text, owned: OwnedReservation { id, view } }: &WishedEntry<'_>,
    wishes: &[ReservationWish],
) -> Result<Vec<u8>, Refusal> {
    let draw = view.parts().concert.draw.as_ref().map(|draw| &draw.settings.name);
    let mut ranks = vec![None; id.tiers.len()];
    for (index, wish) in wishes.iter().enumerate().filter(|(_, wish)| wish.reservation == *text) {
        if draw != Some(&settings.name) {
            let problem = format!("{} is not a concert of this draw", id.concert);
            return Err(Refusal::invalid(&format!("wishes[{index}].reservation"), problem));
        }
        let position = id.tiers.iter().position(|&no| Some(no) == view.tier_no(&wish.tier));
        let position = position.ok_or_else(|| {
            let problem = format!("the reservation has no tier {}", wish.tier);
            Refusal::invalid(&format!("wishes[{index}].tier"), problem)
        })?;
        ranks[position] = u8::try_from(index + 1).ok();
    }

    ranks.into_iter().collect::<Option<_>>().ok_or_else(|| {
        let problem = format!("must have every tier of the reservation for {}", id.concert);
        Refusal::invalid("wishes", problem)
    })
}
