//! The mails "Your codes are ready", from the promise in an earlier mail until they are due.
//!
//! They wait in their own table, because a notification that waits for months would count as stuck.

use crate::notifications::messages::sql::WAITING_MAILS;
use region_api::Timestamp;
use region_api::limits::MESSAGE_MAILS_PER_BATCH;
use store::db::statements::statements;
use store::db::{Db, DbError};
use uuid::Uuid;

statements! {
    /// A change of the concert advances only the promises that it sees. The lock puts this one
    /// before the change, or else shows the new version. A concert that is being changed shows
    /// none, since mails that wait for it would fill the pool.
    PROMISE finds ["ticket_pkey(ticket_id)"] = "
INSERT INTO codes_mail_due (ticket_id, transfers, concert_id, entry, due_at)
SELECT ticket_id, $2, concert_id, entry, CASE WHEN c.version = $4 THEN $3 ELSE now() END
FROM ticket t
LEFT JOIN LATERAL (
    SELECT version FROM concert c WHERE c.concert_id = t.concert_id FOR SHARE SKIP LOCKED) c ON true
WHERE ticket_id = $1
ON CONFLICT (ticket_id, transfers) DO UPDATE SET due_at = excluded.due_at";

    STORE_DUE finds ["codes_mail_due_at(due_at)"] = "
WITH due AS MATERIALIZED (
    SELECT ctid FROM codes_mail_due WHERE due_at <= now() ORDER BY due_at LIMIT $1
    FOR UPDATE SKIP LOCKED
), taken AS (
    DELETE FROM codes_mail_due WHERE ctid = ANY (ARRAY(SELECT ctid FROM due)) RETURNING *
)
INSERT INTO notification (notification_id, channel, event, concert_id, entry, ticket_id, transfers)
SELECT gen_random_uuid(), 'mail',
       CASE WHEN transfers = 0 THEN 'codes.ready' ELSE 'owner.codes_ready' END, concert_id, entry,
       CASE WHEN transfers > 0 THEN ticket_id END, nullif(transfers, 0)
FROM taken";
}

/// Who waits for codes.
#[derive(Debug, Clone, Copy)]
pub(crate) enum CodesRecipient {
    /// The buyer of the order that begins with this ticket.
    Buyer { first_ticket: Uuid },
    /// The person who has got the ticket with this transfer.
    Owner { ticket: Uuid, transfers: i32 },
}

/// Notes a mail for the time `at`, in place of an earlier promise to the same recipient.
///
/// `at` was read no earlier than `concert_version`. If the concert has changed since, the mail is
/// due at once, and is put back if it is too early.
pub(crate) async fn promise(
    db: &Db,
    to: CodesRecipient,
    at: Timestamp,
    concert_version: i64,
) -> Result<(), DbError> {
    let (ticket, transfers) = match to {
        CodesRecipient::Buyer { first_ticket } => (first_ticket, 0),
        CodesRecipient::Owner { ticket, transfers } => (ticket, transfers),
    };
    db.execute(PROMISE.sql, &[&ticket, &transfers, &at.to_datetime(), &concert_version])
        .await
        .map(drop)
}

/// Fills the queue of mails up to one batch, as a message to all buyers does.
pub(crate) async fn store_due(db: &Db) -> Result<(), DbError> {
    let most = MESSAGE_MAILS_PER_BATCH as i64;
    let waiting: i64 = db.query_one(WAITING_MAILS.sql, &[&most]).await?.get(0);
    db.execute(STORE_DUE.sql, &[&(most - waiting)]).await.map(drop)
}
