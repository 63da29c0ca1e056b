//! The state of a draw in this region, for buyers, operators and other regions.

use super::lists;
use super::stored_draw::{StoredDraw, corrupt};
use crate::limits;
use region_api::RegionName;
use region_api::draw::DrawName;
use region_api::wire::{DrawState, DrawStatus};
use store::db::statements::statements;
use store::db::{Db, DbError, to_u64};

statements! {
    WAITING finds ["waitlist_arrival(concert_id)"] = "
SELECT count(*) FROM (
    SELECT FROM waitlist WHERE concert_id = $1 AND tier = tiers[1] ORDER BY arrival_ms
) w";

    WAITING_AMONG_OTHERS finds [
        "waitlist_arrival(concert_id)", "draw_place_entry(concert_id, region, entry)",
    ] = "
SELECT count(*) FROM (
    SELECT entry, tier FROM waitlist WHERE concert_id = $1 AND tier = tiers[1]
    ORDER BY arrival_ms OFFSET 0
) w CROSS JOIN LATERAL (
    SELECT tier FROM draw_place p
    WHERE p.concert_id = $1 AND p.region = (SELECT region FROM region) AND p.entry = w.entry LIMIT 1
) p WHERE p.tier = w.tier";
}

/// Draws whose entry has opened, and one of whose sales is not closed. Those with work come first;
/// `$1` leaves out the others. `OFFSET 0` keeps PostgreSQL from reading all open sales.
const RUNNING: &str = "
SELECT name FROM (
    SELECT c.name, coalesce(d.state <> 'done' OR d.mailed_to IS NOT NULL, true) AS has_work,
           d.changed_at
    FROM (
        SELECT DISTINCT draw_name AS name FROM (
            SELECT draw_name, draw FROM concert WHERE draw_name IS NOT NULL AND closed_at IS NULL
            ORDER BY draw_name OFFSET 0
        ) with_draw
        WHERE (draw ->> 'entry_opens_at')::timestamptz <= now()
    ) c LEFT JOIN draw d ON d.draw = c.name
) found WHERE has_work OR NOT $1 ORDER BY has_work DESC, changed_at DESC LIMIT $2";

/// Loads the status of a draw. `None` if no concert has it.
pub async fn load(
    db: &Db,
    region: &RegionName,
    name: &DrawName,
) -> Result<Option<DrawStatus>, DbError> {
    let Some(draw) = StoredDraw::load(db, name).await? else { return Ok(None) };
    let has_opened = draw.settings.entry_opens_at <= draw.now;
    let unstored = if has_opened { DrawState::Open } else { DrawState::Announced };
    Ok(Some(DrawStatus {
        draw: name.clone(),
        state: draw.state.unwrap_or(unstored),
        concerts: draw.concerts.iter().map(|row| row.concert.clone()).collect(),
        terms: draw.terms.to_string(),
        round: draw.terms.round,
        paused: draw.is_paused(),
        entries: draw.entries,
        seals: lists::load_seals(db, &draw.terms).await?,
        beacon: draw.beacon.map(|signature| signature.to_string()),
        winners_waiting: count_waiting_winners(db, &draw).await?,
        region: region.clone(),
        as_of: draw.now,
        settings: draw.settings,
        missing: draw.missing,
        skipped: draw.skipped,
        winners: draw.winners,
    }))
}

/// Loads the draws whose entry has opened and one of whose sales is not closed: at most
/// [`limits::DRAWS_REPORTED_MAX`], the unfinished ones first.
pub async fn load_running(db: &Db, region: &RegionName) -> Result<Vec<DrawStatus>, DbError> {
    let mut all = Vec::new();
    for name in find_running(db, false, limits::DRAWS_REPORTED_MAX).await? {
        all.extend(load(db, region, &name).await?);
    }
    Ok(all)
}

pub(super) async fn find_running(
    db: &Db,
    only_with_work: bool,
    most: i64,
) -> Result<Vec<DrawName>, DbError> {
    let rows = db.query(RUNNING, &[&only_with_work, &most]).await?;
    rows.iter().map(|row| row.get::<_, &str>(0).parse().map_err(corrupt)).collect()
}

/// While `drawn`, the deferred queue has only winners. Those who still wait at `done` are counted
/// only if a region was skipped, because that one may return with their tickets.
pub(super) async fn count_waiting_winners(db: &Db, draw: &StoredDraw) -> Result<u64, DbError> {
    let count = match draw.state {
        Some(DrawState::Drawn) => WAITING.sql,
        Some(DrawState::Done) if !draw.skipped.is_empty() => WAITING_AMONG_OTHERS.sql,
        _ => return Ok(0),
    };
    let mut waiting = 0;
    for concert in &draw.concerts {
        waiting += to_u64(db.query_one(count, &[&concert.concert_id]).await?.get(0));
    }
    Ok(waiting)
}
