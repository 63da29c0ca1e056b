//! Finds the traces of buyers that keep a concert from being deleted.

use crate::db::statements::statements;
use crate::db::{Db, DbError};
use arbiter_api::deletion::ConcertUsage;

statements! {
    /// The counters come first, so that the rows of a large sale are not read. A cancelled payment
    /// may still bring money for a day.
    FIND_USAGE finds ["draw_entry_pkey(concert_id)", "payment_reservation(concert_id)"] = "
SELECT c.settling_since IS NOT NULL AS is_settling, CASE
    WHEN (SELECT sum(held_in - released) FROM quota q WHERE q.concert_id = c.concert_id) > 0
        THEN 'orders or tickets on hold'
    WHEN (SELECT count(*) FROM draw_entry e WHERE e.concert_id = c.concert_id) > 0
        THEN 'entries to its draw'
    WHEN (SELECT count(*) FILTER (WHERE status <> 'cancelled' OR check_after < 'infinity')
          FROM payment p WHERE p.concert_id = c.concert_id) > 0
        THEN 'payments (an abandoned one counts for a day)'
    END AS obstacle
FROM concert c WHERE c.concert = $1";
}

/// The usage in the database, which does not know the queue. An unknown concert has none.
pub async fn load(db: &Db, concert: &str) -> Result<ConcertUsage, DbError> {
    let row = db.query_opt(FIND_USAGE.sql, &[&concert]).await?;
    Ok(row.map_or_else(ConcertUsage::default, |row| ConcertUsage {
        obstacle: row.get("obstacle"),
        is_settling: row.get("is_settling"),
    }))
}
