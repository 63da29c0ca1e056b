//! Holds of which the buyer learns by mail: offers of the waiting list, those of a draw, and those
//! after a long wait in the queue. Their time begins when the mail leaves.
//!
//! Invariant: such a hold does not expire during the first three days of a late mail, unless the
//! recipient's mailbox is the cause, its tickets can no longer be sold, or the region sends no
//! mails. A buyer who has begun to pay needs no mail.
//!
//! Such a hold also waits for the mail with its one-time code. The 15 minutes of that code, and the
//! 7 days to confirm an entry, begin with their mails too.

use store::db::statements::statements;
use store::db::{Db, DbError};

/// SQL: whether a mail's last result blames the recipient's address or mailbox (RFC 3463), or the
/// server refuses only this mail. Exchange's `554 5.2.2` is about the sender's mailbox:
/// <https://learn.microsoft.com/exchange/troubleshoot/send-emails/smtp-submission-improvements>
#[macro_export]
macro_rules! is_recipient_blamed {
    () => {
        "coalesce(last_result ~ '((?<!554) [45][.][12][.][12]|[(]only this mail[)])$', false)"
    };
}

/// SQL: whether the buyer of the hold `r` has queued for so long that they may have left the page.
#[macro_export]
macro_rules! has_queued_long {
    () => {
        "(to_timestamp(r.arrival_ms / 1000.0) < r.held_at - interval '5 min')"
    };
}

/// SQL: the end of the hold `r` if its time began now. NULL unless it waits for a late mail.
///
/// - A mail is late after a minute, or after a tenth of a shorter hold.
/// - Any failure may be a dead mailbox, so a mail counts only for three days, a weekend.
/// - Buyers who have queued for less than five minutes are on the page. Their holds end as usual,
///   so that a mail outage does not stop a sale.
/// - `only_row` avoids a sequential scan, whose penalty would let PostgreSQL sort all holds.
macro_rules! restarted_hold_end {
    () => {
        concat!(
            "(
    SELECT least(greatest(now(), r.pay_opens_at) + h.length, c.ends_at,
        CASE WHEN e.is_offer THEN c.sale_closes_at END, ",
            store::product_sale_end!(),
            ")
    FROM (
        SELECT min(created_at) FILTER (WHERE state = 'waiting'
            AND event IN ('tickets.held', 'card.refused', 'access.requested')
            AND NOT ",
            $crate::is_recipient_blamed!(),
            " AND created_at > now() - interval '3 days') AS since
        FROM notification n WHERE n.concert_id = r.concert_id AND n.entry = r.entry
    ) mail
    CROSS JOIN LATERAL (
        SELECT * FROM concert WHERE concert_id = r.concert_id AND mail.since IS NOT NULL LIMIT 1
    ) c
    LEFT JOIN LATERAL (
        SELECT state = 'offered' AND entry = r.entry AS is_offer,
               coalesce(called_at < on_sale_until, false) AS was_on_sale
        FROM list_entry WHERE concert_id = c.concert_id AND user_hash = r.user_hash LIMIT 1
    ) e ON true
    CROSS JOIN LATERAL (
        SELECT interval '1 ms' * coalesce(CASE WHEN e.is_offer AND NOT e.was_on_sale
            THEN (c.settings ->> 'waiting_list_hold_ms')::bigint END, c.hold_ms) AS length
    ) h
    WHERE mail.since < now() - least(h.length / 10, interval '1 min') AND c.gate IS NULL
        AND (e.is_offer OR ",
            $crate::has_queued_long!(),
            "
            OR (SELECT true FROM draw_place p
                WHERE p.concert_id = r.concert_id AND p.entry = r.entry
                    AND p.region = (SELECT region FROM region WHERE only_row) LIMIT 1)))"
        )
    };
}
pub(super) use restarted_hold_end;

/// Continues a `WITH` whose query `late` has holds and their new ends.
macro_rules! move_hold_ends {
    () => {
        "
UPDATE reservation r SET hold_expires_at = late.ends_at, changed_at = now() FROM late
WHERE r.ctid = late.ctid AND CASE WHEN r.state = 'held' AND r.intent IS NULL
    THEN late.ends_at > greatest(r.hold_expires_at, now()) END"
    };
}

statements! {
    RESTART_ONE finds [
        "reservation_pkey(concert_id, entry)", "notification_reservation(concert_id, entry)",
        "list_entry_pkey(concert_id, user_hash)", "draw_place_entry(concert_id, region, entry)",
    ] = concat!("
WITH late AS MATERIALIZED (
    SELECT ctid, ", restarted_hold_end!(), " AS ends_at FROM reservation r
    WHERE concert_id = $1 AND entry = $2
)", move_hold_ends!());

    RESTART_DUE finds [
        "reservation_hold_end(hold_expires_at)", "notification_reservation(concert_id, entry)",
        "list_entry_pkey(concert_id, user_hash)", "draw_place_entry(concert_id, region, entry)",
    ] = concat!("
WITH late AS MATERIALIZED (
    SELECT ctid, ", restarted_hold_end!(), " AS ends_at FROM reservation r
    WHERE concert_id = $1 AND state = 'held' AND hold_expires_at <= now() AND intent IS NULL
    ORDER BY hold_expires_at FOR NO KEY UPDATE SKIP LOCKED
)", move_hold_ends!());
}

/// Starts the time of a hold again if its mail is late. Precedes each attempt to send that mail,
/// which then names the new end. From then on the hold does not give way.
pub async fn restart(db: &Db, concert_id: i32, entry: i64) -> Result<(), DbError> {
    super::unseen::note_seen(db, vec![(concert_id, entry)]).await?;
    db.execute(RESTART_ONE.sql, &[&concert_id, &entry]).await.map(drop)
}

/// The same for all holds of a concert whose time is over.
pub(super) async fn restart_due(db: &Db, concert_id: i32) -> Result<(), DbError> {
    db.execute(RESTART_DUE.sql, &[&concert_id]).await.map(drop)
}
