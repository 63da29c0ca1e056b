//! Stores the mails about a new date or venue, a batch at a time.
//!
//! A trigger marks the concert. Each batch commits with its position, so no buyer is left out.
//! The waiting list follows the buyers.
//!
//! A buyer gets the mail when the tickets no longer say the right start, end, opening of the doors,
//! venue or address. That includes another zone whose clocks differ. A correction of case, spaces
//! or punctuation causes none, nor does adding or removing an end, the doors, a zone or an address.

use crate::limits::MOVE_MAILS_PER_BATCH;
use store::db::statements::statements;
use store::db::{Db, DbError, execute, query, query_opt};
use store::notifications::event::NotificationEvent;
use store::notifications::store::{NotificationSubject, store};
use time::OffsetDateTime;
use tokio_postgres::types::ToSql;
use uuid::Uuid;

const ANY_MOVED: &str = "SELECT FROM concert WHERE mailed_to_entry IS NOT NULL LIMIT 1";
const ADVANCE: &str =
    "UPDATE concert SET mailed_to_entry = $2, mailed_to_user = $3 WHERE concert_id = $1";
/// The position among the buyers while the waiting list gets its mails.
const AFTER_BUYERS: i64 = i64::MAX;

statements! {
    /// Finds none while 100 mails are due or will soon be repeated: a stadium's mails must not use
    /// up the mail server's quota while it refuses others.
    LOCK_MOVED finds ["notification_due(channel, try_after)"] = "
SELECT concert_id, mailed_to_entry, mailed_to_user, mailed_moves_at FROM concert
WHERE mailed_to_entry IS NOT NULL AND NOT EXISTS (
    SELECT FROM notification
    WHERE channel = 'mail' AND state = 'waiting' AND try_after <= now() + interval '6 minutes'
    ORDER BY try_after OFFSET 99
) ORDER BY moved_at LIMIT 1 FOR NO KEY UPDATE SKIP LOCKED";

    /// Moves until `$3` had their mails. Buyers who got their hold after a move have seen it.
    NEXT_CONTACTS finds ["contact_pkey(concert_id, entry)", "reservation_pkey(concert_id, entry)"] =
        "
SELECT concert_id, entry, (
    SELECT r.state IN ('held', 'expiring', 'sold')
        AND product_moved_at($1, r.tier) > greatest($3, r.held_at)
    FROM reservation r
    WHERE r.concert_id = k.concert_id AND r.entry = k.entry
) IS TRUE AS is_concerned
FROM contact k WHERE concert_id = $1 AND entry > $2 GROUP BY concert_id, entry
ORDER BY entry LIMIT $4";

    /// The same for the next entries of the waiting list. `$5`: this region sends mails. Returns
    /// the users of the batch.
    MAIL_LIST_ENTRIES finds ["list_entry_pkey(concert_id, user_hash)"] = "
WITH batch AS MATERIALIZED (
    SELECT ctid, user_hash, state, tiers, waiting_since FROM list_entry
    WHERE concert_id = $1 AND user_hash > $2 ORDER BY user_hash LIMIT $4 FOR NO KEY UPDATE
), concerned AS (
    UPDATE list_entry SET mail_id = gen_random_uuid() WHERE ctid = ANY (ARRAY(
        SELECT ctid FROM batch WHERE $5 AND state = 'waiting' AND greatest($3, waiting_since) <
            (SELECT max(product_moved_at($1, wished)) FROM unnest(tiers) wished)))
    RETURNING mail_id
), mails AS (
    INSERT INTO notification (notification_id, channel, event, concert_id, entry)
    SELECT mail_id, 'mail', 'list.moved', $1, -1 FROM concerned
)
SELECT user_hash FROM batch ORDER BY user_hash";
}

/// Stores the next mails. Returns whether there may be more.
pub(crate) async fn store_next_mails(db: &Db) -> Result<bool, DbError> {
    if db.query_opt(ANY_MOVED, &[]).await?.is_none() {
        return Ok(false);
    }
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    let Some(concert) = query_opt(&tx, LOCK_MOVED.sql, &[]).await? else { return Ok(true) };
    let (id, after): (i32, i64) = (concert.get("concert_id"), concert.get("mailed_to_entry"));
    let mailed_until: Option<OffsetDateTime> = concert.get("mailed_moves_at");
    let (most, channels) = (MOVE_MAILS_PER_BATCH as i64, db.enabled_channels());

    let (entry, user) = if after == AFTER_BUYERS {
        let after: Option<Uuid> = concert.get("mailed_to_user");
        let values: [&(dyn ToSql + Sync); 5] =
            [&id, &after.unwrap_or_default(), &mailed_until, &most, &channels.mail];
        let rows = query(&tx, MAIL_LIST_ENTRIES.sql, &values).await?;
        let last: Option<Uuid> = rows.get(MOVE_MAILS_PER_BATCH - 1).map(|row| row.get(0));
        (last.map(|_| AFTER_BUYERS), last)
    } else {
        let rows = query(&tx, NEXT_CONTACTS.sql, &[&id, &after, &mailed_until, &most]).await?;
        let concerned = rows.iter().filter(|row| row.get("is_concerned"));
        let orders = Vec::from_iter(concerned.map(NotificationSubject::read));
        store(&tx, channels, NotificationEvent::ConcertMoved, orders.into_iter()).await?;
        let last = rows.get(MOVE_MAILS_PER_BATCH - 1).map(|row| row.get("entry"));
        (last.or(Some(AFTER_BUYERS)), None)
    };
    execute(&tx, ADVANCE, &[&id, &entry, &user]).await?;
    tx.commit().await?;
    Ok(true)
}
