//! Reads and writes the rows of the table `tier`.
//!
//! A tier is defined by its row. Passes and trips are defined in `concert.settings`; their rows are
//! derived from it in the same transaction, for statements that need a price, a title or the pools.

use super::concert_columns::{self, PASS_KEYS, TIER_COLUMNS, of_table};
use super::{PutConcertError, corrupt, parse, seating};
use crate::db::{Db, DbError, to_u64};
use region_api::wire::{ConcertDefinition, Products, TierDefinition};
use region_api::{ConcertName, Currency, Money, SeatSet, TierName, Timestamp};
use serde_json::{Value, json};
use tokio_postgres::{Row, Transaction};

/// The tiers in a row of [`super::SELECT`].
pub(super) fn tier_definitions(row: &Row) -> Result<Vec<TierDefinition>, DbError> {
    let (names, titles): (Vec<&str>, Vec<String>) = (row.get("names"), row.get("titles"));
    let (amounts, currencies): (Vec<i64>, Vec<&str>) = (row.get("amounts"), row.get("currencies"));
    let totals: Vec<i64> = row.get("totals");
    let (fees, hidden): (Vec<Option<i64>>, Vec<bool>) = (row.get("fees"), row.get("hidden"));
    let prices: Vec<serde_json::Value> = row.get("prices");
    let (seats, wheelchair): (Vec<_>, Vec<bool>) = (row.get("seats"), row.get("wheelchair"));
    let times = |column: &str| -> Vec<Option<Timestamp>> {
        let stored: Vec<Option<_>> = row.get(column);
        stored.into_iter().map(|at| at.map(Timestamp::from_datetime)).collect()
    };
    let (admits_from, admits_until) = (times("admits_from"), times("admits_until"));
    let cancelled_at = times("tiers_cancelled_at");
    let mut tiers = Vec::with_capacity(names.len());
    for (index, (title, prices)) in titles.into_iter().zip(prices).enumerate() {
        let currency = Currency::new(currencies[index]).map_err(corrupt)?;
        tiers.push(TierDefinition {
            tier: TierName::new(names[index]).map_err(corrupt)?,
            title,
            price: Money { amount: amounts[index], currency },
            total: to_u64(totals[index]),
            fee: fees[index],
            prices: serde_json::from_value(prices).map_err(corrupt)?,
            hidden: hidden[index],
            seats: parse(seats[index])?,
            wheelchair: wheelchair[index],
            admits_from: admits_from[index],
            admits_until: admits_until[index],
            cancelled_at: cancelled_at[index],
        });
    }
    Ok(tiers)
}

/// What a new definition is compared with.
pub(super) struct StoredTier {
    pub(super) name: TierName,
    pub(super) total: i64,
    pub(super) seats: Option<SeatSet>,
}

/// Returns the tiers, by tier number.
pub(super) async fn tiers_of(
    tx: &Transaction<'_>,
    concert_id: i32,
) -> Result<Vec<StoredTier>, DbError> {
    let select = "SELECT name, granted - returned AS total, seats
                  FROM tier JOIN quota USING (concert_id, tier)
                  WHERE concert_id = $1 ORDER BY tier";
    let tier = |row: &Row| {
        let name = TierName::new(row.get("name")).map_err(corrupt)?;
        Ok(StoredTier { name, total: row.get("total"), seats: parse(row.get("seats"))? })
    };
    tx.query(select, &[&concert_id]).await?.iter().map(tier).collect()
}

/// Inserts or updates a tier and its quota row. Returns whether the tier changed.
pub(super) async fn upsert_tier(
    tx: &Transaction<'_>,
    concert_id: i32,
    number: i16,
    definition: &ConcertDefinition,
) -> Result<bool, PutConcertError> {
    let tier = &definition.tiers[usize::from(number.unsigned_abs())];
    let rows = json!([concert_columns::tier_values(definition, number)]);
    let changed = upsert_rows(tx, concert_id, &rows).await?;
    seating::prepare_quota(tx, concert_id, number, tier).await?;
    Ok(changed)
}

/// Returns whether a row changed.
async fn upsert_rows(tx: &Transaction<'_>, concert_id: i32, rows: &Value) -> Result<bool, DbError> {
    let (old, new) = (of_table("t", TIER_COLUMNS), of_table("excluded", TIER_COLUMNS));
    let upsert = format!(
        "INSERT INTO tier AS t (concert_id, tier, name, {TIER_COLUMNS})
         SELECT $1, tier, name, {TIER_COLUMNS} FROM jsonb_populate_recordset(NULL::tier, $2)
         ON CONFLICT (concert_id, tier) DO UPDATE SET ({TIER_COLUMNS}) = ({new})
         WHERE ({old}) IS DISTINCT FROM ({new})"
    );
    Ok(tx.execute(&upsert, &[&concert_id, rows]).await? > 0)
}

/// Inserts or updates the rows of all passes and trips. Requires the lock on the concert's row.
/// Fails if the definition lacks a stored one, which a concurrent change has added.
pub(super) async fn upsert_passes(
    tx: &Transaction<'_>,
    concert_id: i32,
    definition: &ConcertDefinition,
) -> Result<(), DbError> {
    let rows = Value::from(concert_columns::pass_values(definition));
    let lacking = "
        SELECT tier, name, takes FROM tier WHERE concert_id = $1 AND takes IS NOT NULL
        EXCEPT SELECT tier, name, takes FROM jsonb_populate_recordset(NULL::tier, $2)";
    if !tx.query(lacking, &[&concert_id, &rows]).await?.is_empty() {
        return Err(DbError::ConcurrentWrite);
    }
    upsert_rows(tx, concert_id, &rows).await.map(drop)
}

/// Stores the passes and trips of a definition without its other settings.
pub(super) async fn store_passes(
    tx: &Transaction<'_>,
    concert_id: i32,
    definition: &ConcertDefinition,
) -> Result<(), DbError> {
    let update = "
        UPDATE concert
        SET settings = nullif((coalesce(settings, '{}') - $2::text[]) || $3::jsonb, '{}')
        WHERE concert_id = $1";
    let settings = Value::from(concert_columns::fields_of(&json!(definition), &PASS_KEYS));
    tx.execute(update, &[&concert_id, &PASS_KEYS.as_slice(), &settings]).await?;
    upsert_passes(tx, concert_id, definition).await
}

/// Stores the windows and the timetable of a definition, also after the sale: a festival can be
/// postponed. Idempotent.
pub(super) async fn set_own_times(
    db: &Db,
    concert: &ConcertName,
    definition: &ConcertDefinition,
) -> Result<(), DbError> {
    let update = "
        WITH changed AS (
            UPDATE concert SET version = version + 1,
                settings = nullif((coalesce(settings, '{}') - 'stop_times') || $3::jsonb, '{}')
            WHERE concert = $1 RETURNING concert_id
        )
        UPDATE tier t SET (admits_from, admits_until, own_times, starts_at) =
            (given.admits_from, given.admits_until, given.own_times, given.starts_at)
        FROM changed, jsonb_populate_recordset(NULL::tier, $2) given
        WHERE t.concert_id = changed.concert_id AND t.tier = given.tier AND t.name = given.name";
    let products = Products::new(definition);
    let rows = products.iter().map(|it| concert_columns::product_values(definition, it));
    let times = Value::from(concert_columns::fields_of(&json!(definition), &["stop_times"]));
    db.execute(update, &[&concert.as_str(), &Value::from_iter(rows), &times]).await.map(drop)
}

/// Marks the stored tiers and passes that a definition has as cancelled, and takes cancelled days
/// from the other passes. A trigger then begins their refunds. Requires the lock on the concert's
/// row. Returns whether any is new.
pub(super) async fn store_cancellations(
    tx: &Transaction<'_>,
    concert_id: i32,
    definition: &ConcertDefinition,
) -> Result<bool, DbError> {
    let update = "
        UPDATE tier t SET (cancelled_at, own_times, starts_at) =
            (given.cancelled_at, given.own_times, given.starts_at)
        FROM jsonb_populate_recordset(NULL::tier, $2) given
        WHERE t.concert_id = $1 AND t.name = given.name
          AND (t.cancelled_at IS NULL AND given.cancelled_at IS NOT NULL
               OR t.takes IS NOT NULL AND t.own_times IS DISTINCT FROM given.own_times)";
    let products = definition.listed_products();
    let products = products.filter(|it| definition.cancelled_pools(&it.pools).next().is_some());
    let rows = products.map(|it| concert_columns::product_values(definition, &it));
    let has_changed = tx.execute(update, &[&concert_id, &Value::from_iter(rows)]).await? > 0;
    if has_changed {
        super::raise_version(tx, concert_id).await?;
    }
    Ok(has_changed)
}
