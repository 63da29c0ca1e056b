//! The concerts whose names and addresses are no longer needed.

use store::db::statements::statements;
use store::db::{Db, DbError};

use crate::limits::{CONTACT_DAYS, UNDATED_CONTACT_DAYS};

statements! {
    /// A concert without a date may still be on sale, so it waits for each buyer who has no answer
    /// or a hold. Only one that has opened long ago is read beyond its row.
    ENDED_CONCERTS finds [
        "ticket_concert_id_entry_number_key(concert_id)", "reservation_pkey(concert_id)",
        "waitlist_pkey(concert_id)",
    ] = "
SELECT concert_id FROM concert c WHERE CASE
    WHEN coalesce(ends_at, starts_at) IS NOT NULL
        THEN coalesce(ends_at, starts_at) < now() - make_interval(days => $1)
    WHEN sale_opens_at > now() - make_interval(days => $2) THEN false
    WHEN (SELECT bool_or(issued_at > now() - make_interval(days => $2)) FROM (
        SELECT issued_at FROM ticket t WHERE t.concert_id = c.concert_id ORDER BY entry OFFSET 0) t)
        THEN false
    WHEN closed_at IS NULL AND draw_name IS NOT NULL
        AND NOT EXISTS (SELECT FROM draw d WHERE d.draw = c.draw_name AND d.state = 'done')
        THEN false
    ELSE (SELECT bool_or(state IN ('held', 'expiring')) FROM (
            SELECT state FROM reservation r WHERE r.concert_id = c.concert_id
            ORDER BY entry OFFSET 0) r) IS NOT TRUE
        AND (SELECT entry FROM waitlist w WHERE w.concert_id = c.concert_id
             ORDER BY entry LIMIT 1) IS NULL
        AND NOT EXISTS (SELECT FROM queue_generation g WHERE g.concert_id = c.concert_id
                        AND lost_at IS NULL AND cursor_seq < tail_seq)
    END";
}

/// The concerts that ended [`CONTACT_DAYS`] ago, and those without a date whose last order in this
/// region is [`UNDATED_CONTACT_DAYS`] old.
pub(crate) async fn ended_concerts(db: &Db) -> Result<Vec<i32>, DbError> {
    let rows = db.query(ENDED_CONCERTS.sql, &[&CONTACT_DAYS, &UNDATED_CONTACT_DAYS]).await?;
    Ok(rows.iter().map(|row| row.get("concert_id")).collect())
}
