//! The seats in the definition of a stored concert: their checks, and moves between tiers.
//!
//! In a standalone region a tier's `owned_seats` follow its seats in the definition, as its
//! counters follow a total.
//!
//! Invariants: the quota row of a seated tier always has sets, and only free seats leave it.

use super::concert_lock::{self, FencingSource};
use super::seated_quota::SeatedQuota;
use super::{
    ConcertRow, PutConcertError, SELECT, concert_row, load, raise_version, settlement, upsert_tier,
};
use crate::db::{Db, DbError, ReadColumns as _, SeatColumn};
use crate::seat_maps;
use region_api::body::Checked as _;
use region_api::wire::{ConcertDefinition, SeatMove, TierDefinition};
use region_api::{ConcertName, InvalidField, SeatMap, Timestamp};
use serde_json::json;
use tokio_postgres::Transaction;

/// Refuses a definition of a standalone region whose seats do not fit its map, or have changed.
pub(super) async fn check_change(
    db: &Db,
    definition: &ConcertDefinition,
    before: Option<&ConcertRow>,
) -> Result<(), PutConcertError> {
    if let Some(before) = before {
        definition.check_seats_stay(&before.definition)?;
    }
    let Some(id) = definition.seat_map else { return Ok(()) };
    if !seat_maps::is_stored(db, id).await? {
        let message = "no such map is stored; store it with `ops seats import`";
        return Err(InvalidField::new("seat_map", message).into());
    }
    Ok(definition.check_seats_in(&seat_maps::load(db, id).await?)?)
}

/// Creates the quota row of a tier, with empty sets if the tier has seats. Under arbiters a tier
/// may get or lose its seats until its first grant.
pub(super) async fn prepare_quota(
    tx: &Transaction<'_>,
    concert_id: i32,
    number: i16,
    tier: &TierDefinition,
) -> Result<(), DbError> {
    // `ON CONFLICT` alone would wait for a transaction that moves tickets.
    let prepare = "
        WITH changed AS (
            UPDATE quota SET owned_seats = $3, free_seats = $3
            WHERE concert_id = $1 AND tier = $2 AND granted = 0 AND owned_seats IS DISTINCT FROM $3
        )
        INSERT INTO quota (concert_id, tier, owned_seats, free_seats) SELECT $1, $2, $3, $3
        WHERE NOT EXISTS (SELECT FROM quota WHERE concert_id = $1 AND tier = $2)
        ON CONFLICT DO NOTHING";
    let sets = tier.seats.as_ref().map(|_| SeatColumn::default());
    tx.execute(prepare, &[&concert_id, &number, &sets]).await?;
    Ok(())
}

/// Moves free seats of a standalone region between tiers, or in and out of sale, all or none.
/// Idempotent.
pub async fn move_seats(
    db: &Db,
    concert: &ConcertName,
    moved: &SeatMove,
    operator: &str,
    fencing: &impl FencingSource,
) -> Result<ConcertRow, PutConcertError> {
    let stored = load(db, concert).await?.ok_or(DbError::NoConcert)?;
    let id = stored.definition.seat_map;
    let id = id.ok_or_else(|| InvalidField::new("seats", "the concert has no seat map"))?;
    let map = seat_maps::load(db, id).await?;

    let mut client = db.client_for_concert(stored.concert_id).await?;
    let tx = client.transaction().await?;
    if settlement::has_begun(&tx, concert).await? {
        return Err(PutConcertError::Final);
    }
    let select = format!("{SELECT} WHERE c.concert = $1");
    let before = concert_row(&tx.query_one(&select, &[&concert.as_str()]).await?)?;
    let changed = checked_move(&before, &map, moved)?;
    if changed == before.definition {
        return Ok(before);
    }

    let concert_id = before.concert_id;
    let locked = concert_lock::lock(&tx, concert_id, fencing.fencing_token(concert_id)).await?;
    move_quota(&tx, &before, &changed, &map, locked.commit_seq).await?;
    for number in (0_i16..).take(changed.tiers.len()) {
        upsert_tier(&tx, concert_id, number, &changed).await?;
    }
    let totals = "UPDATE concert SET draw_totals = ARRAY(
                      SELECT granted - returned FROM quota WHERE concert_id = $1 ORDER BY tier)
                  WHERE concert_id = $1 AND draw_totals IS NOT NULL";
    tx.execute(totals, &[&concert_id]).await?;
    raise_version(&tx, concert_id).await?;
    let details = json!({ "concert": concert, "seats": moved.seats, "to": moved.to });
    concert_lock::record_operator_action(&tx, operator, "move seats", &details).await?;
    tx.commit().await?;
    drop(client);

    Ok(load(db, concert).await?.ok_or(DbError::NoConcert)?)
}

/// The definition after a move, if the concert's state allows it.
fn checked_move(
    before: &ConcertRow,
    map: &SeatMap,
    moved: &SeatMove,
) -> Result<ConcertDefinition, PutConcertError> {
    if before.closed_at_ms.is_some() || before.cancelled_at_ms.is_some() {
        return Err(PutConcertError::Over);
    }
    let changed = before.definition.with_seats_moved(map, moved)?;
    changed.check()?;
    let (now, is_drawn) = (Timestamp::from_ms(crate::clock::now_ms()), !before.awaits_draw());
    changed.check_draw_change(&before.concert, Some(&before.definition), now, is_drawn)?;
    Ok(changed)
}

/// Writes all returns before the first grant, so that no seat is in two tiers at any row of the
/// ledger. Requires the concert lock.
async fn move_quota(
    tx: &deadpool_postgres::Transaction<'_>,
    before: &ConcertRow,
    changed: &ConcertDefinition,
    map: &SeatMap,
    commit_seq: i64,
) -> Result<(), PutConcertError> {
    let concert_id = before.concert_id;
    let select = "SELECT tier, owned_seats, free_seats FROM quota WHERE concert_id = $1
                  ORDER BY tier FOR NO KEY UPDATE";
    let mut arriving = Vec::new();
    for (row, tier) in tx.query(select, &[&concert_id]).await?.iter().zip(&changed.tiers) {
        let Some(wanted) = &tier.seats else { continue };
        let quota = SeatedQuota { tx, concert_id, tier: row.get("tier"), commit_seq };
        let owned = row.seats("owned_seats")?.unwrap_or_default();
        let leaving = owned.difference(wanted);
        let in_use = leaving.difference(&row.seats("free_seats")?.unwrap_or_default());
        if !in_use.is_empty() {
            return Err(PutConcertError::SeatsInUse(map.describe(&in_use)));
        }
        if !leaving.is_empty() {
            quota.give_up(leaving).await?;
        }
        arriving.push((quota, wanted.difference(&owned)));
    }
    for (quota, seats) in arriving {
        quota.grant(seats, None).await?;
    }
    Ok(())
}

/// Takes the map and the seats of the stored tiers from the arbiters' definition of a concert
/// whose sale is over. A region that was away may have grants of these seats, and the settlement
/// waits until it has returned them. Idempotent.
pub async fn set_seats(
    db: &Db,
    stored: &ConcertRow,
    definition: &ConcertDefinition,
    operator: &str,
) -> Result<(), PutConcertError> {
    if stored.definition.seat_map.is_none() && definition.seat_map.is_none() {
        return Ok(());
    }
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    let (concert_id, map) = (stored.concert_id, definition.seat_map.map(String::from));
    let set_map = "UPDATE concert SET seat_map = $2 WHERE concert_id = $1";
    tx.execute(set_map, &[&concert_id, &map]).await?;

    let mut changed = stored.definition.seat_map != definition.seat_map;
    let mut seated = stored.definition.clone();
    for (number, old) in (0_i16..).zip(&stored.definition.tiers) {
        let Some(new) = definition.tiers.iter().find(|new| new.tier == old.tier) else { continue };
        let (seats, wheelchair) = (new.seats.clone(), new.wheelchair);
        let tier = TierDefinition { seats, wheelchair, ..old.clone() };
        if tier != *old {
            seated.tiers[usize::from(number.unsigned_abs())] = tier;
            changed |= upsert_tier(&tx, concert_id, number, &seated).await?;
        }
    }
    if changed {
        super::note_new_definition(&tx, concert_id, &stored.concert, operator).await?;
    }
    Ok(tx.commit().await?)
}
