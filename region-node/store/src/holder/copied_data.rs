//! Stores the data that a region copies from the arbiters' answers: new concerts, operators'
//! commands for the audit log, write-offs, the stock of all regions, and whether the region drains.
//!
//! The sync task writes it. Existing concerts are changed one by one, see [`crate::concerts`].
//!
//! Invariants: nothing here moves tickets, and storing the same answer again is harmless.

use super::stored_state::parse;
use crate::concerts::concert_columns::{
    ChangingColumns, FIXED_COLUMNS, TIER_COLUMNS, new_values, pass_values, tier_values,
};
use crate::db::{Db, DbError, to_i64};
use arbiter_api::audit::OperatorAction;
use arbiter_api::sync::{BackupAssignments, RegionWriteOff};
use arbiter_api::{ConcertOrder, PoolStock};
use quota_protocol::{ConcertId, Incarnation, PoolId, RegionId};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// The changes of concerts that a database has. It is stored with them, so an older copy of the
/// database asks for what it lacks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ConcertsCursor {
    /// The arbiters that numbered the changes.
    pub incarnation: Incarnation,
    /// The database has all changes up to this version.
    pub version: u64,
}

/// Stores the cursor, also a lower one: a node that has stored older definitions than another one
/// must cause the newer ones to be sent again.
pub async fn store_concerts_cursor(db: &Db, cursor: ConcertsCursor) -> Result<(), DbError> {
    let store = "UPDATE region SET concerts_incarnation = $1, concerts_version = $2";
    db.execute(store, &[&to_i64(cursor.incarnation.get()), &to_i64(cursor.version)]).await?;
    Ok(())
}

/// The concerts among `orders` that the database has.
pub async fn existing_concerts(
    db: &Db,
    orders: &[ConcertOrder],
) -> Result<BTreeSet<ConcertId>, DbError> {
    let names: Vec<&str> = orders.iter().map(|order| order.concert.as_str()).collect();
    let rows = db.query("SELECT concert FROM concert WHERE concert = ANY ($1)", &[&names]).await?;
    rows.iter().map(|row| parse(row.get("concert"))).collect()
}

/// A new concert takes the region's registration. The shared lock keeps the region from being
/// registered in between.
fn insert_concerts_sql() -> String {
    let columns =
        format!("{FIXED_COLUMNS}, search_text, {}", ChangingColumns::during_sale().names());
    format!(
        "
WITH concerts AS (
    INSERT INTO concert ({columns})
    SELECT {columns} FROM jsonb_populate_recordset(NULL::concert, $1)
    ON CONFLICT (concert) DO NOTHING RETURNING concert_id, concert
), locks AS (
    INSERT INTO concert_lock (concert_id, epoch, registered_identity, halted_identity)
    SELECT concert_id, r.* FROM concerts,
        (SELECT epoch, registered_identity, halted_identity FROM region FOR SHARE) r
), tiers AS (
    INSERT INTO tier (concert_id, tier, name, {TIER_COLUMNS})
    SELECT concerts.concert_id, tier, name, {TIER_COLUMNS}
    FROM concerts, jsonb_populate_recordset(NULL::tier, $2::jsonb -> concert)
    RETURNING concert_id, tier, takes,
              CASE WHEN seats IS NOT NULL THEN int4multirange() END AS no_seats
), quotas AS (
    INSERT INTO quota (concert_id, tier, owned_seats, free_seats)
    SELECT concert_id, tier, no_seats, no_seats FROM tiers WHERE takes IS NULL
)
INSERT INTO operator_action (operator, action, details)
SELECT $3, 'put concert', jsonb_build_object('concert', concert) FROM concerts"
    )
}

/// Creates concerts from their checked definitions, without tickets. Skips those that exist.
/// `shards` applies to definitions that do not contain a number.
pub async fn insert_concerts(
    db: &Db,
    orders: &[ConcertOrder],
    shards: u16,
    operator: &str,
) -> Result<(), DbError> {
    let row = |order: &ConcertOrder| {
        new_values(order.concert.as_str(), &order.definition, shards, order.hash_key)
    };
    let concerts: Value = orders.iter().map(row).collect();
    let tiers = orders.iter().map(|order| (order.concert.as_str(), tier_columns(order)));
    db.execute(&insert_concerts_sql(), &[&concerts, &tiers.collect::<Value>(), &operator]).await?;
    Ok(())
}

fn tier_columns(order: &ConcertOrder) -> Value {
    let numbers = (0..).take(order.definition.tiers.len());
    let tiers = numbers.map(|number| tier_values(&order.definition, number));
    tiers.chain(pass_values(&order.definition)).collect()
}

const INSERT_ACTIONS: &str = "
INSERT INTO operator_action (arbiter_number, at, operator, action, details)
SELECT number, at, who, 'arbiter command',
       jsonb_build_object('command', command, 'concerts', string_to_array(concerts, ' '))
FROM jsonb_to_recordset($1)
    AS given (number bigint, at timestamptz, who text, command text, concerts text)
ON CONFLICT DO NOTHING";

/// Copies the commands with which operators changed concerts at the arbiters into the audit log.
pub async fn store_operator_actions(db: &Db, actions: &[OperatorAction]) -> Result<(), DbError> {
    if actions.is_empty() {
        return Ok(());
    }
    let rows = actions.iter().map(|OperatorAction { number, at, who, order, concerts, .. }| {
        json!({"number": number, "at": at, "who": who, "command": order, "concerts": concerts})
    });
    db.execute(INSERT_ACTIONS, &[&rows.collect::<serde_json::Value>()]).await?;
    Ok(())
}

/// The latest write-off of each region that had one.
pub type WriteOffs = BTreeMap<RegionId, RegionWriteOff>;

/// Nothing is unchecked in a region that is gone, and only an heir searches for payments.
const STORE_WRITE_OFFS: &str = "
WITH checked AS (
    UPDATE unchecked_region SET ended_at = now()
    WHERE ended_at IS NULL AND $1::text::jsonb -> region ->> 'has_restarted' = 'false'
), searches AS (
    DELETE FROM payment_search s
    WHERE $1::text::jsonb -> s.region ->> 'heir' <> (SELECT r.region FROM region r)
)
UPDATE region SET write_offs = write_offs || $1::text::jsonb";

/// Stores write-offs. Keeps those that the arbiters no longer have because they were restored from
/// a backup.
pub async fn store_write_offs(db: &Db, write_offs: &WriteOffs) -> Result<(), DbError> {
    let write_offs =
        serde_json::to_string(write_offs).map_err(|error| DbError::Corrupt(error.to_string()))?;
    db.execute(STORE_WRITE_OFFS, &[&write_offs]).await?;
    Ok(())
}

/// Stores the backup region of each region.
pub async fn store_backup_regions(db: &Db, assigned: &BackupAssignments) -> Result<(), DbError> {
    db.execute("UPDATE region SET backup_regions = $1", &[&json!(assigned)]).await?;
    Ok(())
}

/// Stores the unsold tickets of all regions together. Unknown pools are ignored.
pub async fn store_global_stock(
    db: &Db,
    stock: &BTreeMap<PoolId, PoolStock>,
) -> Result<(), DbError> {
    let concerts: Vec<&str> = stock.keys().map(|pool| pool.concert.as_str()).collect();
    let tiers: Vec<&str> = stock.keys().map(|pool| pool.tier.as_str()).collect();
    let unsold: Vec<i64> = stock.values().map(|stock| to_i64(stock.unsold_at_most.get())).collect();
    let sold_out: Vec<bool> = stock.values().map(|stock| stock.sold_out).collect();
    let runs: Vec<Option<i64>> = stock.values().map(|it| it.longest_run.map(i64::from)).collect();
    let recovers = stock.values().any(|stock| stock.is_recovering);
    let free: Vec<Option<i64>> =
        stock.values().map(|it| it.free_at_most.map(|free| to_i64(free.get()))).collect();
    db.execute(
        STORE_GLOBAL_STOCK,
        &[&concerts, &tiers, &unsold, &sold_out, &runs, &recovers, &free],
    )
    .await?;
    Ok(())
}

const STORE_GLOBAL_STOCK: &str = "
INSERT INTO global_stock AS g
    (concert_id, tier, unsold_at_most, sold_out, longest_run, is_recovering, free_at_most)
SELECT t.concert_id, t.tier, s.unsold, s.sold_out, s.longest_run, $6::boolean, s.free
FROM unnest($1::text[], $2::text[], $3::bigint[], $4::boolean[], $5::bigint[], $7::bigint[])
    s (concert, name, unsold, sold_out, longest_run, free)
CROSS JOIN LATERAL (
    SELECT concert_id, tier FROM tier
    WHERE concert_id = (SELECT concert_id FROM concert WHERE concert = s.concert) AND name = s.name
    LIMIT 1
) t
ON CONFLICT (concert_id, tier) DO UPDATE SET unsold_at_most = excluded.unsold_at_most,
    sold_out = excluded.sold_out, longest_run = excluded.longest_run, is_recovering = $6,
    free_at_most = excluded.free_at_most
WHERE (g.unsold_at_most, g.sold_out, g.longest_run, g.is_recovering, g.free_at_most)
    IS DISTINCT FROM (excluded.unsold_at_most, excluded.sold_out, excluded.longest_run, $6,
                      excluded.free_at_most)";

/// Records that the stored stock of all regions is up to date. It counts for some seconds.
pub async fn confirm_global_stock(db: &Db) -> Result<(), DbError> {
    db.execute("UPDATE region SET stock_confirmed_at = now()", &[]).await?;
    Ok(())
}

/// Stores whether the region drains, for all its nodes. Returns whether that has changed.
pub async fn store_draining(db: &Db, draining: bool) -> Result<bool, DbError> {
    let set = "UPDATE region SET draining = $1 WHERE draining <> $1";
    Ok(db.execute(set, &[&draining]).await? > 0)
}
