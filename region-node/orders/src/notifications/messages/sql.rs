//! The statements about messages, and the answers to operators and to other regions.

use region_api::wire::messages::{MessageList, MessageProgress, RecipientsQuestion};
use region_api::{ConcertName, Timestamp};
use store::db::statements::statements;
use store::db::{Db, DbError};
use time::OffsetDateTime;
use tokio_postgres::types::ToSql;
use uuid::Uuid;

statements! {
    /// One for each time at which tickets start. No reminder is due more than `$1` milliseconds
    /// before that. A window may begin up to a day before its concert, and up to a year after it.
    ADD_REMINDERS finds [] = "
INSERT INTO message (concert_id, is_reminder, at)
SELECT concert_id, true, own.starts_at FROM (
    SELECT concert_id, starts_at,
           now() + (settings ->> 'remind_before_ms')::bigint * interval '1 ms' AS due_until
    FROM concert
    WHERE settings ? 'remind_before_ms' AND cancelled_at IS NULL AND archived_at IS NULL
        AND starts_at > now() - interval '1 year' AND greatest(starts_at, ends_at) > now()
        AND starts_at <= now() + $1::bigint * interval '1 ms' + interval '1 day'
) c CROSS JOIN LATERAL (
    SELECT DISTINCT coalesce(t.starts_at, c.starts_at) AS starts_at FROM tier t
    WHERE t.concert_id = c.concert_id AND t.tier < 128 AND t.name NOT LIKE 'code-limit.%'
) own
WHERE c.starts_at <= due_until + interval '1 day'
    AND own.starts_at > now() AND own.starts_at <= due_until
    AND (SELECT true FROM message m
         WHERE m.concert_id = c.concert_id AND m.is_reminder AND m.at = own.starts_at) IS NULL
ON CONFLICT DO NOTHING";

    /// Unfinished lists come first, because other regions wait for them.
    OPEN_MESSAGES finds [] returns OpenMessageRow {
        message_id: i64, concert_id: i32, concert: String, hash_key: i16, is_reminder: bool,
        at: OffsetDateTime, listed_to_entry: Option<i64>, mailed_to: Uuid, may_wait: bool,
    } = "
SELECT m.*, c.concert, c.hash_key,
       m.answered_at > now() - make_interval(secs => $1::double precision) AS may_wait
FROM message m
CROSS JOIN LATERAL (SELECT * FROM concert c WHERE c.concert_id = m.concert_id LIMIT 1) c
WHERE m.mailed_to IS NOT NULL ORDER BY m.listed_to_entry IS NULL, m.message_id LIMIT 16";

    /// The buyers of a cancelled concert can still be written to. A reminder, with the time `$4`,
    /// goes only to those whose tickets start then.
    NEXT_CONTACTS finds [
        "contact_pkey(concert_id, entry)", "reservation_pkey(concert_id, entry)",
        "ticket_concert_id_entry_number_key(concert_id, entry)",
    ] returns BuyerContactRow { entry: i64, user_hash: Uuid, email: String, is_recipient: bool } = "
SELECT entry, user_hash, email, email <> '' AND (
    SELECT r.user_hash = k.user_hash
        AND ($4::timestamptz IS NULL OR product_starts_at($1, r.tier) = $4) AND (
        SELECT bool_or(t.status <> 'void'
            OR coalesce(t.refund_reason, r.reason) = 'concert_cancelled')
        FROM ticket t WHERE t.concert_id = k.concert_id AND t.entry = k.entry)
    FROM reservation r WHERE r.concert_id = k.concert_id AND r.entry = k.entry
) IS TRUE AS is_recipient
FROM contact k WHERE concert_id = $1 AND entry > $2 ORDER BY entry FETCH FIRST $3 ROWS WITH TIES";

    /// Moves the position from `$2` to `$3`. Without effect if another node was first.
    ADD_RECIPIENTS finds [] = "
WITH advanced AS (
    UPDATE message SET listed_to_entry = $3, answered_at = now()
    WHERE message_id = $1 AND listed_to_entry = $2 RETURNING message_id, concert_id
)
INSERT INTO message_recipient (message_id, concert_id, mail_id, entry, user_hash)
SELECT * FROM advanced, unnest($4::uuid[], $5::bigint[], $6::uuid[]) ON CONFLICT DO NOTHING";

    /// Counts up to `$1` mails that are due or will soon be repeated, such as throttled ones.
    WAITING_MAILS finds ["notification_due(channel, try_after)"] = "
SELECT count(*) FROM (
    SELECT FROM notification
    WHERE channel = 'mail' AND state = 'waiting' AND try_after <= now() + interval '6 minutes'
    ORDER BY try_after LIMIT $1
) n";

    NEXT_RECIPIENTS finds ["message_recipient_pkey(message_id, mail_id)"] = "
SELECT mail_id, entry FROM message_recipient WHERE message_id = $1 AND mail_id > $2
ORDER BY mail_id LIMIT $3";

    /// Moves the position like `ADD_RECIPIENTS`. `$4`: all other regions have answered.
    ADD_MAILS finds [] = "
WITH advanced AS (
    UPDATE message SET mailed_to = $3, answered_at = CASE WHEN $4 THEN now() ELSE answered_at END
    WHERE message_id = $1 AND mailed_to = $2 RETURNING message_id, concert_id
)
INSERT INTO notification (channel, event, message_id, concert_id, notification_id, entry)
SELECT 'mail', 'concert.message', * FROM advanced, unnest($5::uuid[], $6::bigint[])
ON CONFLICT DO NOTHING";

    KNOWN_RECIPIENTS finds ["message_recipient_pkey(message_id, mail_id)"] = "
SELECT ARRAY(
    SELECT id FROM unnest($4::uuid[]) id
    WHERE (SELECT true FROM message_recipient r WHERE r.message_id = m.message_id AND mail_id = id)
) FROM message m
WHERE concert_id = (SELECT concert_id FROM concert WHERE concert = $1)
    AND is_reminder = $2 AND at = $3 AND listed_to_entry IS NULL";

    MESSAGE_OF_MAIL finds ["notification_pkey(notification_id)"] returns MessageTextRow {
        is_reminder: bool, at: OffsetDateTime, subject: String, text: String,
    } = "
SELECT * FROM message
WHERE message_id = (SELECT message_id FROM notification WHERE notification_id = $1)";

    PROGRESS finds [
        "notification_message(message_id)", "message_recipient_pkey(message_id, mail_id)",
    ] returns MessageProgressRow {
        is_reminder: bool, at: OffsetDateTime, subject: String, text: String,
        sent: i64, waiting: i64, failed: i64, done: bool,
    } = "
SELECT m.*, n.sent, n.failed, m.mailed_to IS NULL AND n.waiting = 0 AS done, n.waiting + (
    SELECT count(*) FROM message_recipient r
    WHERE r.message_id = m.message_id AND r.mail_id > m.mailed_to
) AS waiting
FROM message m CROSS JOIN LATERAL (
    SELECT count(*) FILTER (WHERE state = 'delivered') AS sent,
           count(*) FILTER (WHERE state = 'waiting') AS waiting,
           count(*) FILTER (WHERE state = 'failed') AS failed
    FROM notification n WHERE n.message_id = m.message_id
) n
WHERE m.concert_id = (SELECT concert_id FROM concert WHERE concert = $1) ORDER BY m.at DESC";

    /// The orders with an address in the states `$2`; with `$3`, also those that the cancellation
    /// has refunded. `entry` is one of them, if possible a sold one. `$4` limits the products.
    AUDIENCE finds ["contact_pkey(concert_id)", "reservation_pkey(concert_id, entry)"]
    returns MailAudienceRow {
        orders: i64, addresses: i64, entry: Option<i64>, tier: Option<i16>,
    } = "
SELECT count(*) AS orders, count(DISTINCT lower(k.email) COLLATE \"C\") AS addresses,
       (min(ARRAY[(r.state <> 'sold')::integer, k.entry]))[2] AS entry,
       (min(ARRAY[(r.state <> 'sold')::integer, k.entry, r.tier]))[3]::smallint AS tier
FROM contact k CROSS JOIN LATERAL (
    SELECT * FROM reservation r WHERE r.concert_id = k.concert_id AND r.entry = k.entry LIMIT 1
) r
WHERE k.concert_id = $1 AND k.email <> '' AND r.user_hash = k.user_hash
    AND coalesce(r.tier = ANY ($4::smallint[]), true)
    AND (r.state::text = ANY ($2::text[])
         OR $3 AND r.state = 'refunded' AND r.reason = 'concert_cancelled')";
}

/// Loads the messages of a concert with the numbers of their mails.
pub async fn load_progress(db: &Db, concert: &ConcertName) -> Result<MessageList, DbError> {
    let rows = db.query(PROGRESS.sql, &[&concert.as_str()]).await?;
    let messages = rows.iter().map(MessageProgressRow::read).map(|row| MessageProgress {
        at: Timestamp::from_datetime(row.at),
        is_reminder: row.is_reminder,
        subject: row.subject,
        text: row.text,
        sent: row.sent.unsigned_abs(),
        waiting: row.waiting.unsigned_abs(),
        failed: row.failed.unsigned_abs(),
        done: row.done || !db.enabled_channels().mail,
    });
    Ok(MessageList { messages: messages.collect() })
}

/// The mails in question that need not be sent by the region that asks. `None` until this region
/// has listed its recipients.
pub async fn find_recipients(
    db: &Db,
    question: &RecipientsQuestion,
) -> Result<Option<Vec<Uuid>>, DbError> {
    let RecipientsQuestion { concert, at, is_reminder, mail_ids } = question;
    let values: [&(dyn ToSql + Sync); 4] =
        [&concert.as_str(), is_reminder, &at.to_datetime(), mail_ids];
    Ok(match db.query_opt(KNOWN_RECIPIENTS.sql, &values).await? {
        Some(row) => Some(row.get(0)),
        None if db.enabled_channels().mail => None,
        None => Some(Vec::new()),
    })
}
