//! Follows the arbiters when a draft has got other tiers.
//!
//! Invariant: tiers are numbered anew only while no ticket and no request has their numbers. A
//! draft takes no grant, so that none can arrive before its last definition.

use super::concert_columns::changing_values;
use super::concert_lock::limit_waits;
use super::{ConcertRow, PutConcertError, load, raise_version, store_passes, upsert_tier};
use crate::db::{Db, DbError};
use crate::limits::DEFINITION_LOCK_WAIT;
use region_api::wire::ConcertDefinition;

/// Replaces the stored tiers if the definition cannot follow them, and they were never used.
/// Returns the concert as it is stored afterwards.
pub async fn replace_if_unused(
    db: &Db,
    stored: ConcertRow,
    definition: &ConcertDefinition,
) -> Result<ConcertRow, PutConcertError> {
    let (before, concert_id) = (&stored.definition, stored.concert_id);
    // A region that was away may have missed that the concert became a draft.
    let has_opened = !before.draft && before.joins_open_at().ms() <= crate::clock::now_ms();
    let keeps_tiers = definition.check_change(before).is_ok();
    let without_tiers = before.without_products();
    if has_opened || keeps_tiers || definition.check_change(&without_tiers).is_err() {
        return Ok(stored);
    }

    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    limit_waits(&tx, DEFINITION_LOCK_WAIT).await?;
    raise_version(&tx, concert_id).await?;
    let delete = "DELETE FROM quota WHERE concert_id = $1 AND granted = 0";
    if tx.execute(delete, &[&concert_id]).await? != before.tiers.len() as u64 {
        tx.rollback().await?;
        return Ok(stored);
    }

    tx.execute("DELETE FROM global_stock WHERE concert_id = $1", &[&concert_id]).await?;
    tx.execute("DELETE FROM tier WHERE concert_id = $1", &[&concert_id]).await?;
    for number in (0_i16..).take(definition.tiers.len()) {
        upsert_tier(&tx, concert_id, number, definition).await?;
    }
    store_passes(&tx, concert_id, definition).await?;
    // These columns refer to tiers, and must fit them at every moment.
    let update = "
        UPDATE concert c SET codes = given.codes, seat_map = given.seat_map,
            draw_totals = CASE WHEN c.draw_totals IS NOT NULL THEN given.draw_totals END
        FROM jsonb_populate_record(NULL::concert, $2) given WHERE c.concert_id = $1";
    let mut values = changing_values(definition, |_| false);
    values["draw_totals"] = definition.tiers.iter().map(|tier| tier.total).collect();
    tx.execute(update, &[&concert_id, &values]).await?;
    tx.commit().await?;
    drop(client);
    Ok(load(db, &stored.concert).await?.ok_or(DbError::NoConcert)?)
}
