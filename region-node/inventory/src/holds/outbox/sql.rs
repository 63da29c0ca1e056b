//! Final states of reservations that still have to be sent to Redis. Messages are sent first and
//! deleted afterwards; sending one twice is harmless.

use queue::{ConcertQueue, FinalEntry, FinalOutcome};
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _};
use tokio_postgres::Row;

statements! {
    OLDEST finds ["outbox_pkey()"] = "
SELECT outbox_id, concert_id, entry, user_hash, state::text,
       (SELECT shards FROM concert c WHERE c.concert_id = outbox.concert_id),
       CASE WHEN state = 'expired' THEN
           (SELECT gate IS NOT NULL FROM concert c WHERE c.concert_id = outbox.concert_id)
       END AS is_visit
FROM outbox ORDER BY outbox_id LIMIT $1";

    DELETE finds ["outbox_pkey(outbox_id)"] = "
DELETE FROM outbox WHERE outbox_id = ANY ($1::bigint[])";
}

/// A final state to send.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct OutboxMessage {
    /// Number of the message.
    pub outbox_id: i64,
    pub queue: ConcertQueue,
    /// The entry and its final state.
    pub final_entry: FinalEntry,
}

impl OutboxMessage {
    fn read(row: &Row) -> Result<Self, DbError> {
        let outcome = match row.get::<_, &str>("state") {
            // Every visit of a gate expires, so its end causes no cool-down.
            "expired" if row.get::<_, Option<bool>>("is_visit") == Some(true) => FinalOutcome::Done,
            "expired" => FinalOutcome::Lapsed,
            "voided" => FinalOutcome::Voided,
            "cancelled" | "rejected" => FinalOutcome::Unserved,
            _ => FinalOutcome::Done,
        };
        Ok(Self {
            outbox_id: row.get("outbox_id"),
            queue: ConcertQueue { concert_id: row.get("concert_id"), shards: row.small("shards") },
            final_entry: FinalEntry { user: row.user(), entry: row.entry()?, outcome },
        })
    }
}

/// Loads the oldest messages, at most `most`. Several tasks may load the same ones, because sending
/// is idempotent.
pub async fn load_oldest(db: &Db, most: i64) -> Result<Vec<OutboxMessage>, DbError> {
    db.query(OLDEST.sql, &[&most]).await?.iter().map(OutboxMessage::read).collect()
}

/// Deletes messages that were sent.
pub async fn delete(db: &Db, sent: &[i64]) -> Result<(), DbError> {
    db.execute(DELETE.sql, &[&sent]).await?;
    Ok(())
}
