//! The statements about messages, and the answers to operators and to other regions.

use region_api::wire::messages::{MessageList, MessageProgress, RecipientsQuestion};
use region_api::{ConcertName, Timestamp};
use serde_json::Value;
use store::concerts::messages::read_audience;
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
        listed_to_user: Uuid, is_for_list: bool, products: Option<Vec<i16>>,
        without_address: Option<i64>,
    } = "
SELECT m.*, c.concert, c.hash_key, tier_products(m.concert_id, m.audience ->> 'tier') AS products,
       (m.audience #>> '{}' = 'waiting_list') IS TRUE AS is_for_list,
       m.answered_at > now() - make_interval(secs => $1::double precision) AS may_wait
FROM message m
CROSS JOIN LATERAL (SELECT * FROM concert c WHERE c.concert_id = m.concert_id LIMIT 1) c
WHERE m.mailed_to IS NOT NULL ORDER BY m.listed_to_entry IS NULL, m.message_id LIMIT 16";

    /// The buyers of a cancelled concert can still be written to. A reminder, with the time `$4`,
    /// goes only to those whose tickets start then. `$5` limits the products.
    NEXT_CONTACTS finds [
        "contact_pkey(concert_id, entry)", "reservation_pkey(concert_id, entry)",
        "ticket_concert_id_entry_number_key(concert_id, entry)",
    ] returns BuyerContactRow { entry: i64, user_hash: Uuid, email: String, is_recipient: bool } = "
SELECT entry, user_hash, email, email <> '' AND (
    SELECT r.user_hash = k.user_hash AND coalesce(r.tier = ANY ($5::smallint[]), true)
        AND ($4::timestamptz IS NULL OR product_starts_at($1, r.tier) = $4) AND (
        SELECT bool_or(gets_message(t, r.reason, $5 IS NOT NULL))
        FROM ticket t WHERE t.concert_id = k.concert_id AND t.entry = k.entry)
    FROM reservation r WHERE r.concert_id = k.concert_id AND r.entry = k.entry
) IS TRUE AS is_recipient
FROM contact k WHERE concert_id = $1 AND entry > $2 ORDER BY entry FETCH FIRST $3 ROWS WITH TIES";

    /// Moves the position from `$2` to `$3`. Without effect if another node was first.
    ADD_RECIPIENTS finds [] = "
WITH advanced AS (
    UPDATE message
    SET listed_to_entry = $3, answered_at = now(), steps = steps + 1, without_address = $7
    WHERE message_id = $1 AND listed_to_entry = $2 RETURNING message_id, concert_id
)
INSERT INTO message_recipient (message_id, concert_id, mail_id, entry, user_hash)
SELECT * FROM advanced, unnest($4::uuid[], $5::bigint[], $6::uuid[]) ON CONFLICT DO NOTHING";

    NEXT_LIST_ENTRIES finds ["list_entry_pkey(concert_id, user_hash)"] returns BuyerContactRow = "
SELECT -1::bigint AS entry, user_hash, email, state IN ('waiting', 'offered') AS is_recipient
FROM list_entry WHERE concert_id = $1 AND user_hash > $2 ORDER BY user_hash LIMIT $3";

    /// Like `ADD_RECIPIENTS`, for a waiting list.
    ADD_LIST_RECIPIENTS finds [] = "
WITH advanced AS (
    UPDATE message SET listed_to_user = coalesce($3::uuid, listed_to_user), answered_at = now(),
        listed_to_entry = CASE WHEN $3 IS NOT NULL THEN listed_to_entry END, steps = steps + 1
    WHERE message_id = $1 AND listed_to_user = $2 AND listed_to_entry IS NOT NULL
    RETURNING message_id, concert_id, -1 AS entry
)
INSERT INTO message_recipient (message_id, concert_id, entry, mail_id, list_user)
SELECT * FROM advanced, unnest($4::uuid[], $5::uuid[]) ON CONFLICT DO NOTHING";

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
    UPDATE message SET mailed_to = $3, steps = steps + 1,
        answered_at = CASE WHEN $4 THEN now() ELSE answered_at END
    WHERE message_id = $1 AND mailed_to = $2 RETURNING message_id, concert_id
)
INSERT INTO notification (channel, event, message_id, concert_id, notification_id, entry)
SELECT 'mail', $7::text, * FROM advanced, unnest($5::uuid[], $6::bigint[])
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

    MESSAGE_OF_LIST_MAIL finds [
        "notification_pkey(notification_id)", "message_recipient_pkey(message_id, mail_id)",
    ] returns ListMessageRow { subject: String, text: String, list_user: Option<Uuid> } = "
SELECT subject, text, (
    SELECT list_user FROM message_recipient r WHERE r.message_id = m.message_id AND r.mail_id = $1
) FROM message m
WHERE message_id = (SELECT message_id FROM notification WHERE notification_id = $1)";

    PROGRESS finds [
        "notification_message(message_id)", "message_recipient_pkey(message_id, mail_id)",
    ] returns MessageProgressRow {
        is_reminder: bool, at: OffsetDateTime, subject: String, text: String,
        sent: i64, waiting: i64, failed: i64, done: bool,
        audience: Option<Value>, without_address: Option<i64>,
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

    /// The same for the buyers' mails about the latest move. The orders are those of today.
    MOVE_PROGRESS finds [
        "notification_reservation(concert_id)", "reservation_pkey(concert_id)",
        "contact_pkey(concert_id, entry, user_hash)",
    ] returns MessageProgressRow = "
SELECT false AS is_reminder, c.moved_at AS at, '' AS subject, '' AS text, NULL::jsonb AS audience,
       n.*, c.mailed_to_entry IS NULL AND n.waiting = 0 AS done, (
    SELECT count(*) FROM (
        SELECT * FROM reservation WHERE concert_id = c.concert_id ORDER BY entry OFFSET 0
    ) r
    WHERE CASE WHEN r.state = 'sold' AND (
        SELECT email <> '' FROM contact k
        WHERE k.concert_id = r.concert_id AND k.entry = r.entry AND k.user_hash = r.user_hash
    ) IS NOT TRUE
    THEN product_moved_at(r.concert_id, r.tier) > greatest(c.mailed_moves_at, r.held_at) END
) AS without_address
FROM concert c CROSS JOIN LATERAL (
    SELECT count(*) FILTER (WHERE state = 'delivered') AS sent,
           count(*) FILTER (WHERE state = 'waiting') AS waiting,
           count(*) FILTER (WHERE state = 'failed') AS failed
    FROM (SELECT * FROM notification n WHERE n.concert_id = c.concert_id OFFSET 0) n
    WHERE event = 'concert.moved' AND created_at >= c.moved_at
) n
WHERE c.concert = $1 AND c.moved_at IS NOT NULL";

    /// The orders whose tickets get a message, and the holds in the states `$2`. `$3` limits the
    /// products, and `$4` their start. `$5`: cancelled days count. `entry` is one with an
    /// address, if possible a sold one.
    AUDIENCE finds [
        "reservation_pkey(concert_id)", "contact_pkey(concert_id, entry, user_hash)",
        "ticket_concert_id_entry_number_key(concert_id, entry)",
        "owner_contact_pkey(ticket_id, transfers)",
    ] returns MailAudienceRow {
        orders: i64, addresses: i64, without_address: i64, given: i64, given_with_address: i64,
        entry: Option<i64>, tier: Option<i16>,
    } = "
SELECT count(k.email) AS orders, count(DISTINCT lower(k.email) COLLATE \"C\") AS addresses,
       count(*) FILTER (WHERE k.email IS NULL AND t.tickets > 0) AS without_address,
       coalesce(sum(t.given), 0)::bigint AS given,
       coalesce(sum(t.given_with_address), 0)::bigint AS given_with_address,
       (min(ARRAY[(r.state <> 'sold')::integer, r.entry])
           FILTER (WHERE k.email <> ''))[2] AS entry,
       (min(ARRAY[(r.state <> 'sold')::integer, r.entry, r.tier])
           FILTER (WHERE k.email <> ''))[3]::smallint AS tier
FROM (SELECT * FROM reservation WHERE concert_id = $1 ORDER BY entry OFFSET 0) r
CROSS JOIN LATERAL (
    SELECT count(*) AS tickets, count(*) FILTER (WHERE t.owner_hash <> r.user_hash) AS given,
           count((SELECT true FROM owner_contact o WHERE t.owner_hash <> r.user_hash
                  AND o.ticket_id = t.ticket_id AND o.transfers = t.transfers))
               AS given_with_address
    FROM ticket t WHERE t.concert_id = r.concert_id AND t.entry = r.entry
        AND gets_message(t, r.reason, $5)
) t
LEFT JOIN LATERAL (
    SELECT nullif(email, '') AS email FROM contact k
    WHERE k.concert_id = r.concert_id AND k.entry = r.entry AND k.user_hash = r.user_hash LIMIT 1
) k ON true
WHERE coalesce(r.tier = ANY ($3::smallint[]), true)
    AND ($4::timestamptz IS NULL OR product_starts_at($1, r.tier) = $4)
    AND (t.tickets > 0 OR r.state::text = ANY ($2::text[]))";

    /// The entries in the states `$2` that want one of the products `$3`, or any.
    LIST_AUDIENCE finds ["list_entry_pkey(concert_id)"] = "
SELECT count(*) FROM (SELECT state, tiers FROM list_entry WHERE concert_id = $1 OFFSET 0) e
WHERE state = ANY ($2::text[]) AND coalesce(tiers && $3::smallint[], true)";
}

/// The orders that a mail concerns.
#[derive(Default)]
pub(super) struct OrderAudience {
    /// The states of the holds that count too.
    pub(super) holds: &'static [&'static str],
    /// `None` for all.
    pub(super) products: Option<Vec<i16>>,
    /// Only those whose tickets start then.
    pub(super) start: Option<OffsetDateTime>,
    /// Also those that the cancellation of a day has refunded.
    pub(super) has_cancelled_days: bool,
}

impl OrderAudience {
    pub(super) async fn count(&self, db: &Db, concert_id: i32) -> Result<MailAudienceRow, DbError> {
        let values: [&(dyn ToSql + Sync); 5] =
            [&concert_id, &self.holds, &self.products, &self.start, &self.has_cancelled_days];
        Ok(MailAudienceRow::read(&db.query_one(AUDIENCE.sql, &values).await?))
    }
}

/// Loads the messages of a concert with the numbers of their mails.
pub async fn load_progress(db: &Db, concert: &ConcertName) -> Result<MessageList, DbError> {
    let read = |row| {
        let row = MessageProgressRow::read(&row);
        Ok::<_, DbError>(MessageProgress {
            at: Timestamp::from_datetime(row.at),
            is_reminder: row.is_reminder,
            subject: row.subject,
            text: row.text,
            sent: row.sent.unsigned_abs(),
            waiting: row.waiting.unsigned_abs(),
            failed: row.failed.unsigned_abs(),
            done: row.done || !db.enabled_channels().mail,
            to: read_audience(row.audience)?,
            without_address: row.without_address.unwrap_or(0).unsigned_abs(),
        })
    };
    let rows = db.query(PROGRESS.sql, &[&concert.as_str()]).await?;
    let messages = rows.into_iter().map(read).collect::<Result<_, _>>()?;
    let last_move = db.query_opt(MOVE_PROGRESS.sql, &[&concert.as_str()]).await?;
    Ok(MessageList { messages, last_move: last_move.map(read).transpose()? })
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
