//! The address that a buyer gives for the invoice, while the tickets are on hold.

use crate::retention::ended_concerts;
use region_api::ReservationId;
use region_api::wire::BillingAddress;
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _};
use tokio_postgres::types::Json;

statements! {
    /// The lock makes a sale wait, so that its invoice has every address that was accepted. `$4` is
    /// NULL to remove the address.
    SET_ADDRESS finds [
        "reservation_pkey(concert_id, entry)", "billing_address_pkey(concert_id, entry)",
    ] = "
WITH found AS MATERIALIZED (
    SELECT entry, user_hash, state FROM reservation WHERE concert_id = $1 AND entry = coalesce(
        (SELECT alias_of FROM reservation WHERE concert_id = $1 AND entry = $2), $2)
    FOR SHARE
), hold AS (
    SELECT entry FROM found WHERE user_hash = $3 AND state = 'held'
), stored AS (
    INSERT INTO billing_address (concert_id, entry, user_hash, address)
    SELECT $1, entry, $3, $4::jsonb FROM hold WHERE $4::jsonb IS NOT NULL
    ON CONFLICT (concert_id, entry) DO UPDATE SET address = excluded.address
), removed AS (
    DELETE FROM billing_address
    WHERE concert_id = $1 AND entry = (SELECT entry FROM hold) AND $4::jsonb IS NULL
)
SELECT FROM hold";

    ADDRESS finds [
        "reservation_pkey(concert_id, entry)", "billing_address_pkey(concert_id, entry)",
    ] = "
WITH found AS MATERIALIZED (
    SELECT address, user_hash FROM billing_address WHERE concert_id = $1 AND entry = coalesce(
        (SELECT alias_of FROM reservation WHERE concert_id = $1 AND entry = $2), $2)
)
SELECT address FROM found WHERE user_hash = $3";

    REMOVE_OLD finds ["billing_address_pkey(concert_id)", "invoice_due_pkey(concert_id)"] = "
DELETE FROM billing_address b WHERE concert_id = ANY ($1::integer[])
    AND (SELECT due_id FROM invoice_due d WHERE d.concert_id = b.concert_id
         ORDER BY due_id LIMIT 1) IS NULL";
}

/// Stores or removes the address of a reservation. Returns false if it has no tickets on hold.
pub async fn set(
    db: &Db,
    concert_id: i32,
    id: &ReservationId,
    address: Option<&BillingAddress>,
) -> Result<bool, DbError> {
    let (entry, user) = (id.entry.to_i64(), id.user.to_uuid());
    let address = address.map(|address| Json(address.trimmed()));
    Ok(db.query_opt(SET_ADDRESS.sql, &[&concert_id, &entry, &user, &address]).await?.is_some())
}

/// Removes addresses when contacts are removed, unless an invoice is still due. Returns how many.
pub async fn remove_old(db: &Db) -> Result<u64, DbError> {
    let ended = ended_concerts(db).await?;
    db.execute(REMOVE_OLD.sql, &[&ended]).await
}

/// Loads the address of a reservation.
pub async fn load(
    db: &Db,
    concert_id: i32,
    id: &ReservationId,
) -> Result<Option<BillingAddress>, DbError> {
    let (entry, user) = (id.entry.to_i64(), id.user.to_uuid());
    let row = db.query_opt(ADDRESS.sql, &[&concert_id, &entry, &user]).await?;
    row.map_or(Ok(None), |row| row.json_or_null("address"))
}
