//! Stores the contacts of a crowd in batches.
//!
//! A batch takes only the usual case: the first contact of a buyer who waits or has a hold. Changed
//! contacts, sold orders and locked rows each get a statement of their own.

use super::contact::{GivenContact, SoldAddress, store_contact};
use crate::limits::CONTACT_BATCH_MAX;
use serde_json::{Value, json};
use store::db::batcher::DbBatcher;
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _};

statements! {
    /// Returns the positions of the stored contacts. The lock makes a concurrent sale see the
    /// address. Sorted, because batches with the same contacts wait for each other.
    GIVE_FIRST finds ["reservation_pkey(concert_id, entry)"] = "
WITH given AS MATERIALIZED (
    SELECT DISTINCT ON (concert_id, entry, user_hash) g.*, n
    FROM unnest($1::jsonb[]) WITH ORDINALITY asked (fields, n)
    CROSS JOIN LATERAL jsonb_to_record(fields) g (concert_id integer, entry bigint, user_hash uuid,
        signed_id text, name text, email text, language text)
    ORDER BY concert_id, entry, user_hash, n
), stored AS (
    INSERT INTO contact (concert_id, entry, user_hash, signed_id, name, email, language)
    SELECT concert_id, entry, user_hash, signed_id, name, email, language FROM given g
    WHERE coalesce(
        (SELECT state = 'held' FROM reservation r
         WHERE r.concert_id = g.concert_id AND r.entry = g.entry FOR SHARE SKIP LOCKED),
        (SELECT false FROM reservation r WHERE r.concert_id = g.concert_id AND r.entry = g.entry),
        true)
    ON CONFLICT DO NOTHING RETURNING concert_id, entry, user_hash
)
SELECT n FROM given WHERE ((concert_id, entry, user_hash) IN (SELECT * FROM stored)) IS TRUE";
}

/// Handle of the task that stores contacts.
pub struct ContactWriter {
    db: Db,
    batcher: DbBatcher<Value, bool>,
}

impl ContactWriter {
    /// Starts its task, which ends when the writer is dropped.
    pub fn start(db: Db) -> Self {
        let shared = db.clone();
        let run_batch = move |batch| store_batch(shared.clone(), batch);
        Self { db, batcher: DbBatcher::spawn_for_crowd(CONTACT_BATCH_MAX, run_batch) }
    }

    /// Stores a buyer's contact. Returns `false` if it was changed too often, or if it would
    /// replace the address of a sold order, which needs new codes.
    pub async fn give(&self, given: &GivenContact<'_>) -> Result<bool, DbError> {
        let fields = json!({
            "concert_id": given.concert_id,
            "entry": given.entry.to_i64(),
            "user_hash": given.user.to_uuid(),
            "signed_id": given.signed_id,
            "name": given.contact.name.trim(),
            "email": given.contact.email,
            "language": given.language,
        });
        if self.batcher.run(fields).await? {
            return Ok(true);
        }
        store_contact(&self.db, &self.db.client().await?, given, SoldAddress::Keep).await
    }
}

/// Returns for each contact whether it was stored.
async fn store_batch(db: Db, batch: Vec<Value>) -> Result<Vec<bool>, DbError> {
    let rows = match db.query(GIVE_FIRST.sql, &[&batch]).await {
        Ok(rows) => rows,
        Err(error) if error.is_transient() => return Err(error),
        // One invalid contact fails the batch, and then only its own statement.
        // The error is not logged, because it may quote an address.
        Err(_) => {
            tracing::warn!(contacts = batch.len(), "contact.batch_failed");
            Vec::new()
        }
    };
    let mut stored = vec![false; batch.len()];
    for row in rows {
        stored[row.number("n") as usize - 1] = true;
    }
    Ok(stored)
}
