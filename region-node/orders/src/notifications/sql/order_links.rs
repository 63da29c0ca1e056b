//! Stores the mails that "Find my tickets" asks for, and reads the contact of an order link.

use crate::limits::{LINK_MAILS_PER_ORDER, LINK_MAILS_PER_REQUEST_MAX};
use region_api::{EmailAddress, ReservationId};
use store::db::statements::statements;
use store::db::{Db, DbError, query};
use store::notifications::event::NotificationEvent;
use store::notifications::store::{NotificationSubject, store};

statements! {
    /// Counts a mail for at most `$2` sold orders, first for those that had none lately. Each mail
    /// uses `$3` seconds, of which `$4` may lie in the future.
    COUNT_LINKS finds ["contact_email(lower(email))", "reservation_pkey(concert_id, entry)"] = "
WITH chosen AS MATERIALIZED (
    SELECT k.ctid FROM contact k
    WHERE lower(k.email) = lower($1)
        AND coalesce(k.links_used_until <= now() + make_interval(secs => $4), true)
        AND (SELECT r.state = 'sold' AND r.user_hash = k.user_hash FROM reservation r
             WHERE r.concert_id = k.concert_id AND r.entry = k.entry)
    ORDER BY k.links_used_until NULLS FIRST LIMIT $2 FOR NO KEY UPDATE SKIP LOCKED
)
UPDATE contact SET links_used_until = greatest(links_used_until, now()) + make_interval(secs => $3)
WHERE ctid = ANY (ARRAY(SELECT ctid FROM chosen))
RETURNING concert_id, entry";

    ADDRESS finds [
        "contact_pkey(concert_id, entry, user_hash)", "reservation_pkey(concert_id, entry)",
    ] = "
SELECT email FROM contact WHERE concert_id = $1 AND user_hash = $3 AND entry = coalesce(
    (SELECT alias_of FROM reservation WHERE concert_id = $1 AND entry = $2), $2
)";
}

/// Stores a mail for each sold order of this address, as far as the limits allow.
pub async fn request(db: &Db, address: &EmailAddress) -> Result<(), DbError> {
    let each_s = LINK_MAILS_PER_ORDER.every.as_secs_f64();
    let ahead_s = LINK_MAILS_PER_ORDER.advance().as_secs_f64();
    let (address, most) = (address.as_str(), LINK_MAILS_PER_REQUEST_MAX);
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    let rows = query(&tx, COUNT_LINKS.sql, &[&address, &most, &each_s, &ahead_s]).await?;
    let orders: Vec<_> = rows.iter().map(NotificationSubject::read).collect();
    store(&tx, db.enabled_channels(), NotificationEvent::LinkRequested, orders.into_iter()).await?;
    Ok(tx.commit().await?)
}

/// The address to which the mails about a reservation go now.
pub async fn load_address(
    db: &Db,
    concert_id: i32,
    id: &ReservationId,
) -> Result<Option<String>, DbError> {
    let (entry, user) = (id.entry.to_i64(), id.user.to_uuid());
    let row = db.query_opt(ADDRESS.sql, &[&concert_id, &entry, &user]).await?;
    Ok(row.map(|row| row.get::<_, String>("email")).filter(|email| !email.is_empty()))
}
