//! The addresses of people who have accepted a ticket, and the mails about a transfer.
//!
//! An address belongs to one transfer of a ticket. Triggers store the mails about a void ticket, a
//! moved concert, and those with a message.

use deadpool_postgres::Transaction;
use region_api::EmailAddress;
use store::db::statements::statements;
use store::db::{Db, DbError, execute};
use store::notifications::event::NotificationEvent;
use uuid::Uuid;

use crate::limits::MAILED_TRANSFERS_MAX;

statements! {
    /// `$3` is the new owner's address, and `$5` the event for the buyer. Both may be NULL.
    /// A buyer who gets the ticket back and repeats the order's address gets no second mail.
    MAIL_TRANSFER finds [
        "ticket_pkey(ticket_id)", "contact_pkey(concert_id, entry)",
        "owner_contact_pkey(ticket_id, transfers)",
    ] = "
WITH t AS MATERIALIZED (
    SELECT t.*, k.email AS buyer_email,
           CASE WHEN ($5::text = 'order.paid' AND lower(k.email) = lower($3::text)) IS NOT TRUE
                THEN $3::text END AS owner_email
    FROM ticket t LEFT JOIN LATERAL (
        SELECT email FROM contact k WHERE k.concert_id = t.concert_id AND k.entry = t.entry LIMIT 1
    ) k ON true WHERE t.ticket_id = $1 AND t.transfers <= $2
), added AS (
    INSERT INTO owner_contact (ticket_id, transfers, concert_id, owner_hash, email, language)
    SELECT ticket_id, transfers, concert_id, owner_hash, owner_email, $4::text FROM t
    WHERE owner_email IS NOT NULL
)
INSERT INTO notification (notification_id, channel, event, concert_id, entry, ticket_id, transfers)
SELECT gen_random_uuid(), 'mail', m.event, t.concert_id, t.entry, t.ticket_id, m.transfers
FROM t CROSS JOIN LATERAL (VALUES
    ('owner.received', t.transfers, t.owner_email),
    ('owner.gave', t.transfers - 1, (
        SELECT email FROM owner_contact o WHERE o.ticket_id = $1 AND o.transfers = t.transfers - 1
    )),
    ($5::text, NULL, t.buyer_email)
) m (event, transfers, email)
WHERE m.event IS NOT NULL AND m.email <> ''";

    OWNER_OF_MAIL finds [
        "notification_pkey(notification_id)", "owner_contact_pkey(ticket_id, transfers)",
        "ticket_pkey(ticket_id)",
    ] returns OwnerContactRow {
        ticket_id: Uuid, transfers: i32, email: String, language: String, is_cancelled: bool,
        concert_version: i64,
        /// Of the seller's message; `None` in other mails, also in a reminder.
        subject: Option<String>, text: Option<String>,
        /// Whether the mail is a reminder of the present start, which is still ahead.
        is_due_reminder: bool,
        /// Whether the ticket was refunded because its day is cancelled.
        is_day_cancelled: bool,
    } = "
SELECT o.ticket_id, o.transfers, o.email, o.language, c.cancelled_at IS NOT NULL AS is_cancelled,
       c.version AS concert_version,
       CASE WHEN NOT m.is_reminder THEN m.subject END AS subject,
       CASE WHEN NOT m.is_reminder THEN m.text END AS text,
       (SELECT refund_reason = 'day_cancelled' FROM ticket t WHERE t.ticket_id = n.ticket_id)
           IS TRUE AS is_day_cancelled,
       (m.is_reminder AND m.at > now() AND m.at = product_starts_at(
           o.concert_id, (SELECT tier FROM ticket t WHERE t.ticket_id = o.ticket_id))
       ) IS TRUE AS is_due_reminder
FROM notification n CROSS JOIN LATERAL (
    SELECT * FROM owner_contact o WHERE o.ticket_id = n.ticket_id AND o.transfers = n.transfers
    LIMIT 1
) o
CROSS JOIN LATERAL (SELECT * FROM concert c WHERE c.concert_id = o.concert_id LIMIT 1) c
LEFT JOIN LATERAL (SELECT * FROM message m WHERE m.message_id = n.message_id LIMIT 1) m ON true
WHERE n.notification_id = $1";

    /// Reads the whole table, once an hour.
    REMOVE_OLD_OWNERS finds ["owner_contact"] = "
DELETE FROM owner_contact WHERE concert_id = ANY ($1::integer[])";
}

/// The address that a person gives when accepting a ticket.
#[derive(Debug, Clone)]
pub struct OwnerContact {
    pub email: EmailAddress,
    /// Tag of the language for mails.
    pub language: String,
}

/// Stores the new owner's address and the mails to both sides, after the owner was changed.
pub(crate) async fn mail_transfer(
    tx: &Transaction<'_>,
    ticket: Uuid,
    contact: Option<&OwnerContact>,
    for_buyer: Option<NotificationEvent>,
) -> Result<(), DbError> {
    let (email, language) = contact.map(|it| (it.email.as_str(), it.language.as_str())).unzip();
    let (sql, event) = (MAIL_TRANSFER.sql, for_buyer.map(NotificationEvent::as_str));
    execute(tx, sql, &[&ticket, &MAILED_TRANSFERS_MAX, &email, &language, &event]).await.map(drop)
}

/// The recipient of a notification. `None` if the address was deleted.
pub(crate) async fn load(db: &Db, notification: Uuid) -> Result<Option<OwnerContactRow>, DbError> {
    Ok(db.query_opt(OWNER_OF_MAIL.sql, &[&notification]).await?.as_ref().map(OwnerContactRow::read))
}

/// Removes addresses together with those of the buyers of these concerts.
pub(crate) async fn remove_old(db: &Db, concerts: &[i32]) -> Result<(), DbError> {
    db.execute(REMOVE_OLD_OWNERS.sql, &[&concerts]).await.map(drop)
}
