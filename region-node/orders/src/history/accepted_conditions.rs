//! The hashes of the conditions that a buyer has accepted, for the order's history.

use region_api::Entry;
use store::db::statements::statements;
use store::db::{Db, DbError};

statements! {
    /// An entry of a draw has no reservation yet. An order that was sold accepts nothing more.
    ACCEPT finds ["reservation_pkey(concert_id, entry)"] = "
WITH own AS MATERIALIZED (
    SELECT entry, state FROM reservation WHERE concert_id = $1 AND entry = coalesce(
        (SELECT alias_of FROM reservation WHERE concert_id = $1 AND entry = $2), $2)
)
INSERT INTO accepted_conditions (concert_id, entry, hash, language)
SELECT $1, coalesce((SELECT entry FROM own), $2), $3::text, $4::text
WHERE coalesce((SELECT state = 'held' FROM own), true)
ON CONFLICT DO NOTHING";
}

/// `language` is the tag of the page that showed them. Idempotent.
pub async fn store(
    db: &Db,
    concert_id: i32,
    entry: Entry,
    hash: &str,
    language: Option<&str>,
) -> Result<(), DbError> {
    db.execute(ACCEPT.sql, &[&concert_id, &entry.to_i64(), &hash, &language]).await.map(drop)
}
