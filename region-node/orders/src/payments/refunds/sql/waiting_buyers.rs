//! What the database knows about buyers who wait, for concerts that take tickets back only for
//! them.

use queue::ReadPosition;
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _};

statements! {
    /// The order keeps PostgreSQL from reading the whole waitlist of the concert.
    FIRST_OF_TIER finds ["waitlist_order(concert_id, tier)"] = "
SELECT FROM waitlist WHERE concert_id = $1 AND tier = $2 AND min_quantity > 0
ORDER BY min_quantity, arrival_ms, entry LIMIT 1";
}

/// Whether somebody on the waitlist accepts this tier.
pub async fn is_on_waitlist(db: &Db, concert_id: i32, tier: u8) -> Result<bool, DbError> {
    Ok(db.query_opt(FIRST_OF_TIER.sql, &[&concert_id, &i16::from(tier)]).await?.is_some())
}

/// Where the undecided entries of each shard begin.
pub async fn load_queue_heads(db: &Db, concert_id: i32) -> Result<Vec<ReadPosition>, DbError> {
    let select = "SELECT shard, generation, cursor_seq FROM queue_generation
                  WHERE concert_id = $1 AND lost_at IS NULL";
    let rows = db.query(select, &[&concert_id]).await?;
    let read = |row: &tokio_postgres::Row| ReadPosition {
        shard: row.small("shard"),
        generation: row.small("generation"),
        after_seq: row.number("cursor_seq"),
    };
    Ok(rows.iter().map(read).collect())
}
