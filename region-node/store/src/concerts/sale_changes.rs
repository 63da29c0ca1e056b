//! Pauses, closes, reopens and cancels a sale, and changes what buyers read about it. None of this
//! moves tickets.

use super::concert_columns::{self, ChangingColumns, of_table};
use super::tier_rows::store_cancellations;
use super::{ConcertRow, PutConcertError, concert_lock, load, load_definition};
use crate::db::{Db, DbError, query_opt};
use common::http::Refusal;
use region_api::wire::ConcertDefinition;
use region_api::wire::messages::ConcertDetails;
use region_api::wire::setting::ConcertSetting;
use region_api::{Code, ConcertName, TierName, Timestamp};
use serde_json::json;
use tokio_postgres::types::ToSql;

/// Closes the sale now. The allocator then rejects everybody who is still queued. Idempotent.
pub async fn close(db: &Db, concert: &ConcertName, operator: &str) -> Result<ConcertRow, DbError> {
    let only_if = "sale_closes_at IS NULL OR sale_closes_at > now()";
    change_sale(db, concert, operator, "close", only_if, "sale_closes_at = now()", &[]).await
}

/// Opens the sale again until `closes_at`. Without effect if that time has passed, or the concert
/// is cancelled. Idempotent.
pub async fn reopen(
    db: &Db,
    concert: &ConcertName,
    closes_at: Option<Timestamp>,
    operator: &str,
) -> Result<ConcertRow, DbError> {
    let only_if = "cancelled_at IS NULL AND coalesce($2::timestamptz > now(), true)
                   AND (closed_at IS NOT NULL OR sale_closes_at IS DISTINCT FROM $2)";
    let set = "closed_at = NULL, sale_closes_at = $2::timestamptz";
    let closes_at = closes_at.map(Timestamp::to_datetime);
    change_sale(db, concert, operator, "reopen", only_if, set, &[&closes_at]).await
}

/// Cancels the concert and closes its sale. A background task then ends its holds and refunds its
/// orders. Idempotent.
pub async fn cancel(db: &Db, concert: &ConcertName, operator: &str) -> Result<ConcertRow, DbError> {
    let set = "cancelled_at = now(), voiding_due_at = now(),
               sale_closes_at = least(sale_closes_at, now())";
    change_sale(db, concert, operator, "cancel concert", "cancelled_at IS NULL", set, &[]).await
}

/// Cancels one tier in a standalone region. A background task then ends the holds and refunds the
/// orders that have it. Idempotent.
pub async fn cancel_tier(
    db: &Db,
    concert: &ConcertName,
    tier: &TierName,
    operator: &str,
) -> Result<(), Refusal> {
    let mut client = db.client().await?;
    let tx = client.transaction().await.map_err(DbError::from)?;
    let lock = "
        SELECT concert_id, now(), cancelled_at IS NOT NULL AS is_cancelled,
               settling_since IS NOT NULL AS is_final
        FROM concert WHERE concert = $1 FOR NO KEY UPDATE";
    let row = query_opt(&tx, lock, &[&concert.as_str()]).await?;
    let row = row.ok_or_else(|| Refusal::not_found("concert"))?;
    if row.get("is_final") {
        return Err(PutConcertError::Final.into());
    } else if row.get("is_cancelled") {
        return Err(Refusal::new(Code::Conflict, format!("all of {concert} is cancelled")));
    }

    let concert_id = row.get("concert_id");
    let mut definition = load_definition(&tx, concert_id).await?;
    let cancelled = definition.cancel_tier(tier, Timestamp::from_datetime(row.get("now")));
    if cancelled.map_err(|refused| Refusal::new(refused.code(), refused.to_string()))? {
        store_cancellations(&tx, concert_id, &definition).await?;
        let details = json!({ "concert": concert, "tier": tier });
        concert_lock::record_operator_action(&tx, operator, "cancel tier", &details).await?;
    }
    Ok(tx.commit().await.map_err(DbError::from)?)
}

/// Takes the cancelled tiers from the arbiters' definition.
async fn follow_cancellations(
    db: &Db,
    concert_id: i32,
    definition: &ConcertDefinition,
) -> Result<(), DbError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    tx.execute("SELECT FROM concert WHERE concert_id = $1 FOR NO KEY UPDATE", &[&concert_id])
        .await?;
    store_cancellations(&tx, concert_id, definition).await?;
    Ok(tx.commit().await?)
}

/// Takes from a definition what still matters after the sale: title, venue, dates, cancelled tiers,
/// and whether tickets can be returned. Idempotent.
pub async fn set_details(
    db: &Db,
    concert: &ConcertName,
    definition: &ConcertDefinition,
    operator: &str,
) -> Result<ConcertRow, DbError> {
    let given = "jsonb_populate_record(NULL::concert, $2) AS given";
    let changing = ChangingColumns::after_sale();
    let columns = changing.names();
    let (old, new) = (of_table("concert", &columns), changing.updated("concert", "given"));
    let only_if = format!("SELECT ({old}) IS DISTINCT FROM ({new}) FROM {given}");
    let set = format!("(search_text, {columns}) = (SELECT search_text, {new} FROM {given})");
    let values = concert_columns::changing_values(definition, ConcertSetting::changes_after_sale);
    let mut row =
        change_sale(db, concert, operator, "put concert", &only_if, &set, &[&values]).await?;
    let mut tiers = row.definition.tiers.iter().zip(&definition.tiers);
    if tiers.any(|(old, new)| old.cancelled_at.is_none() && new.cancelled_at.is_some()) {
        follow_cancellations(db, row.concert_id, definition).await?;
        row = load(db, concert).await?.ok_or(DbError::NoConcert)?;
    }

    let moved = ConcertDetails::from(definition).move_times(&row.definition);
    if moved.tiers == row.definition.tiers && moved.stop_times == row.definition.stop_times {
        return Ok(row);
    }
    super::tier_rows::set_own_times(db, concert, &moved).await?;
    super::load(db, concert).await?.ok_or(DbError::NoConcert)
}

/// Sets or removes the message to everybody who waits. Idempotent.
pub async fn set_notice(
    db: &Db,
    concert: &ConcertName,
    notice: Option<&str>,
    operator: &str,
) -> Result<ConcertRow, DbError> {
    let only_if = "notice IS DISTINCT FROM $2::text";
    change_sale(db, concert, operator, "set notice", only_if, "notice = $2::text", &[&notice]).await
}

/// Pauses or resumes the sale. Idempotent.
pub async fn set_sale_paused(
    db: &Db,
    concert: &ConcertName,
    paused: bool,
    operator: &str,
) -> Result<ConcertRow, DbError> {
    if paused {
        let set = "sale_paused = true";
        change_sale(db, concert, operator, "pause sale", "NOT sale_paused", set, &[]).await
    } else {
        let set = "sale_paused = false";
        change_sale(db, concert, operator, "resume sale", "sale_paused", set, &[]).await
    }
}

/// Changes a concert's row where `only_if` holds, and records the operator's action. `values` are
/// the parameters from `$2` on. Without effect once its settlement has begun.
async fn change_sale(
    db: &Db,
    concert: &ConcertName,
    operator: &str,
    action: &str,
    only_if: &str,
    set: &str,
    values: &[&(dyn ToSql + Sync)],
) -> Result<ConcertRow, DbError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    let update = format!(
        "UPDATE concert SET {set}, version = version + 1
         WHERE concert = $1 AND settling_since IS NULL AND ({only_if})"
    );
    let name: [&(dyn ToSql + Sync); 1] = [&concert.as_str()];
    if tx.execute(&update, &[&name, values].concat()).await? > 0 {
        let details = json!({ "concert": concert });
        concert_lock::record_operator_action(&tx, operator, action, &details).await?;
    }
    tx.commit().await?;
    drop(client);
    load(db, concert).await?.ok_or(DbError::NoConcert)
}
