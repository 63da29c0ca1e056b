//! Stores many new concerts of the arbiters in one statement, and remembers how far the database
//! has their changes. Existing concerts are changed one by one, see [`crate::db::concerts`].

use crate::db::{Db, DbError, to_i64};
use arbiter_api::ConcertOrder;
use quota_protocol::{ConcertId, Incarnation};
use serde_json::{Value, json};
use std::collections::BTreeSet;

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
    rows.iter().map(|row| super::parse(row.get("concert"))).collect()
}

/// A new concert takes the region's registration. The shared lock keeps the region from being
/// registered in between.
const INSERT_CONCERTS: &str = "
WITH given AS MATERIALIZED (
    SELECT * FROM jsonb_to_recordset($1) AS given (concert text, title text, venue text,
        starts_at timestamptz, sale_opens_at timestamptz, sale_closes_at timestamptz,
        hold_ms bigint, max_per_order smallint, max_per_person smallint, max_per_identity smallint,
        guests boolean, challenge boolean, waitlist_factor double precision, shards smallint,
        refundable boolean, hash_key smallint)
), concerts AS (
    INSERT INTO concert (concert, title, venue, starts_at, sale_opens_at, sale_closes_at, hold_ms,
        max_per_order, max_per_person, max_per_identity, guests, challenge, waitlist_factor, shards,
        refundable, hash_key)
    SELECT * FROM given
    ON CONFLICT (concert) DO NOTHING RETURNING concert_id, concert
), locks AS (
    INSERT INTO concert_lock (concert_id, epoch, registered_identity, halted_identity)
    SELECT concert_id, r.* FROM concerts,
        (SELECT epoch, registered_identity, halted_identity FROM region FOR SHARE) r
), tiers AS (
    INSERT INTO tier (concert_id, tier, name, title, price_amount, price_currency)
    SELECT concert_id, t.* FROM concerts, jsonb_to_recordset($2::jsonb -> concert)
        AS t (tier smallint, name text, title text, price_amount bigint, price_currency text)
    RETURNING concert_id, tier
), quotas AS (
    INSERT INTO quota (concert_id, tier) SELECT concert_id, tier FROM tiers
)
INSERT INTO operator_action (operator, action, details)
SELECT $3, 'put concert', jsonb_build_object('concert', concert) FROM concerts";

/// Creates concerts from their checked definitions, without tickets. Skips those that exist.
/// `shards` applies to definitions that do not contain a number.
pub async fn insert_concerts(
    db: &Db,
    orders: &[ConcertOrder],
    shards: u16,
    operator: &str,
) -> Result<(), DbError> {
    let concerts: Value = orders.iter().map(|order| concert_columns(order, shards)).collect();
    let tiers = orders.iter().map(|order| (order.concert.as_str(), tier_columns(order)));
    db.execute(INSERT_CONCERTS, &[&concerts, &tiers.collect::<Value>(), &operator]).await?;
    Ok(())
}

/// The columns of `concert` are named like the fields of a definition.
fn concert_columns(order: &ConcertOrder, shards: u16) -> Value {
    let mut columns = json!(order.definition);
    columns["concert"] = json!(order.concert);
    columns["shards"] = json!(order.definition.shards.unwrap_or(shards));
    columns["sale_closes_at"] = json!(order.definition.sale_ends_at());
    columns["refundable"] = json!(order.definition.refundable);
    columns["hash_key"] = json!(order.hash_key);
    columns["tiers"] = Value::Null;
    columns
}

fn tier_columns(order: &ConcertOrder) -> Value {
    let tiers = order.definition.tiers.iter().enumerate().map(|(number, tier)| {
        json!({
            "tier": number, "name": tier.tier, "title": tier.title(),
            "price_amount": tier.price.amount, "price_currency": tier.price.currency,
        })
    });
    tiers.collect()
}
