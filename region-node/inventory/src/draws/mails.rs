//! Stores the mails to the reserves and losers of a finished draw. Winners get the mail of their
//! hold.
//!
//! Mails are stored only as fast as they are sent, so that the mail of a hold, which is urgent,
//! never waits behind those of a crowd.

use super::stored_draw::StoredDraw;
use crate::fencing::services::RegionServices;
use crate::limits;
use store::db::statements::statements;
use store::db::{DbError, execute, query};
use store::notifications::event::NotificationEvent;
use store::notifications::store::{self as notifications, NotificationSubject};
use tokio_postgres::types::ToSql;

statements! {
    DUE_MAILS finds ["notification_due(channel, try_after)"] = "
SELECT count(*) FROM (
    SELECT FROM notification WHERE state = 'waiting' AND channel = 'mail' AND try_after <= now()
    ORDER BY try_after LIMIT $1
) due";

    /// A buyer who wins or waits with another entry of the draw has not lost. `$3` is the region.
    CONTACTS_AFTER finds [
        "contact_pkey(concert_id, entry)",
        "reservation_pkey(concert_id, entry)",
    ] = "
SELECT c.concert_id, c.entry,
       own.is_reserve IS TRUE AND r.entry IS NULL AS is_reserve,
       e.user_hash IS NOT DISTINCT FROM c.user_hash AND coalesce(r.state = 'rejected', true)
           AND placed.entry IS NULL AS has_lost
FROM (
    SELECT concert_id, entry, user_hash FROM contact WHERE concert_id = $1 AND entry > $2
    ORDER BY entry LIMIT $5
) c
LEFT JOIN LATERAL (
    SELECT user_hash FROM draw_entry e WHERE e.concert_id = $1 AND e.entry = c.entry LIMIT 1
) e ON true
LEFT JOIN LATERAL (
    SELECT entry, state FROM reservation r WHERE r.concert_id = $1 AND r.entry = c.entry LIMIT 1
) r ON true
LEFT JOIN LATERAL (
    SELECT tier IS NULL AS is_reserve FROM draw_place p
    WHERE p.concert_id = $1 AND p.region = $3 AND p.entry = c.entry LIMIT 1
) own ON true
LEFT JOIN LATERAL (
    SELECT o.entry FROM (SELECT * FROM draw_entry o WHERE o.user_hash = c.user_hash OFFSET 0) o
    CROSS JOIN LATERAL (
        SELECT draw FROM draw_place p
        WHERE p.concert_id = o.concert_id AND p.region = $3 AND p.entry = o.entry LIMIT 1
    ) p
    WHERE p.draw = $4 LIMIT 1
) placed ON true
ORDER BY c.entry";
}

const MOVE_ON: &str = "UPDATE draw SET mailed_to = $3 WHERE draw = $1 AND mailed_to = $2";

/// Stores the next mails after `mailed_to`, a concert id and an entry. `false` if too many others
/// wait.
pub(super) async fn store_next(
    services: &RegionServices,
    draw: &StoredDraw,
    mailed_to: &[i64],
) -> Result<bool, DbError> {
    let (db, most) = (&services.db, limits::DRAW_MAILS_AT_ONCE);
    if db.query_one(DUE_MAILS.sql, &[&most]).await?.get::<_, i64>(0) == most {
        return Ok(false);
    }
    let &[at_concert, after] = mailed_to else { return Ok(false) };

    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    let values: [&(dyn ToSql + Sync); 5] =
        [&(at_concert as i32), &after, &services.region.as_str(), &draw.name(), &most];
    let rows = query(&tx, CONTACTS_AFTER.sql, &values).await?;
    let ids = draw.concerts.iter().map(|concert| i64::from(concert.concert_id));
    let next = match rows.last() {
        Some(last) => Some(vec![at_concert, last.get("entry")]),
        None => ids.filter(|id| *id > at_concert).min().map(|id| vec![id, -1]),
    };
    if execute(&tx, MOVE_ON, &[&draw.name(), &mailed_to, &next]).await? == 0 {
        return Ok(true);
    }

    for (column, event) in
        [("is_reserve", NotificationEvent::DrawReserve), ("has_lost", NotificationEvent::DrawLost)]
    {
        let chosen = rows.iter().filter(|row| row.get(column));
        let about: Vec<_> = chosen.map(NotificationSubject::read).collect();
        notifications::store(&tx, db.enabled_channels(), event, about.into_iter()).await?;
    }
    tx.commit().await?;
    Ok(true)
}
