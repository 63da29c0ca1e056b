//! Stores the name and e-mail address of a buyer.
//!
//! A sale that commits at the same time either sees the address or is seen here, because both lock
//! the reservation. So a buyer who gives an address always gets the tickets by mail.

use crate::limits;
use crate::tickets::sql::owner_contacts;
use deadpool_postgres::GenericClient;
use region_api::wire::{Contact, SoldTicket};
use region_api::{Entry, ReservationId, UserHash};
use store::db::statements::statements;
use store::db::{Db, DbError, query_opt};
use tokio_postgres::types::ToSql;
use uuid::Uuid;

/// Stores an invoice recipient for each contact in `deleted` whose order has an invoice, or will
/// get one.
macro_rules! keep_invoice_recipients {
    () => {
        "
INSERT INTO invoice_recipient (signed_id, concert_id, entry, user_hash, email_hash, email)
SELECT signed_id, concert_id, entry, user_hash, hash_email(email), email FROM deleted
WHERE email <> '' AND has_invoice(concert_id, entry, user_hash)
ON CONFLICT (signed_id) DO UPDATE SET email_hash = excluded.email_hash, email = excluded.email"
    };
}
pub(crate) use keep_invoice_recipients;

statements! {
    /// `$9` is the id of a mail with the tickets, which is stored if they are sold already, or NULL
    /// if this region sends no mails. Each attempt to pay repeats the address, which is no change.
    /// Unless `$10`, a sold order keeps the address that it has.
    GIVE finds ["reservation_pkey(concert_id, entry)"] = "
WITH own AS MATERIALIZED (
    SELECT entry, user_hash, state FROM reservation WHERE concert_id = $1 AND entry = coalesce(
        (SELECT alias_of FROM reservation WHERE concert_id = $1 AND entry = $2), $2
    ) FOR SHARE
), given AS (
    INSERT INTO contact (concert_id, entry, user_hash, signed_id, name, email, language)
    VALUES ($1, coalesce((SELECT entry FROM own), $2), $3, $4, $5, $6, $7)
    ON CONFLICT (concert_id, entry, user_hash) DO UPDATE
    SET name = excluded.name, email = excluded.email,
        language = excluded.language, times_given = contact.times_given + (
            contact.email <> excluded.email OR EXISTS (SELECT FROM own WHERE state = 'sold')
        )::integer
    WHERE contact.times_given < $8 AND ($10 OR lower(contact.email) IN ('', lower(excluded.email))
        OR NOT EXISTS (SELECT FROM own WHERE state = 'sold' AND user_hash = $3))
    RETURNING entry
), tickets AS (
    INSERT INTO notification (notification_id, channel, event, concert_id, entry)
    SELECT $9, 'mail', 'order.paid', $1, given.entry FROM given, own
    WHERE own.state = 'sold' AND own.user_hash = $3 AND $9::uuid IS NOT NULL
), words_due AS (
    INSERT INTO summary_due (concert_id, entry)
    SELECT $1, given.entry FROM given, own WHERE own.state IN ('sold', 'refunded')
)
SELECT entry FROM given";

    REMOVE_OLD finds ["contact_pkey(concert_id)"] = concat!("
WITH deleted AS (
    DELETE FROM contact WHERE concert_id = ANY ($1::integer[]) RETURNING *
)", keep_invoice_recipients!());

    /// The list of a concert without a date may still be open, so an entry gets `$2` days.
    REMOVE_OLD_LIST_ENTRIES finds ["list_entry_pkey(concert_id)"] = "
DELETE FROM list_entry l WHERE concert_id = ANY ($1::integer[])
    AND (created_at < now() - make_interval(days => $2) OR (
        SELECT coalesce(ends_at, starts_at) FROM concert c WHERE c.concert_id = l.concert_id
    ) IS NOT NULL)";

    CONTACT_NAME finds ["contact_pkey(concert_id, entry, user_hash)"] = "
SELECT nullif(name, '') FROM contact WHERE concert_id = $1 AND entry = $2 AND user_hash = $3";

    /// `$4` to `$6` belong to the new reservation.
    COPY_CONTACT finds ["contact_pkey(concert_id, entry, user_hash)"] = "
INSERT INTO contact (concert_id, entry, user_hash, signed_id, name, email, language, names)
SELECT concert_id, $4::bigint, $5::uuid, $6::text, name, email, language, names FROM contact
WHERE concert_id = $1 AND entry = $2 AND user_hash = $3
ON CONFLICT DO NOTHING RETURNING email <> '' AS has_address";
}

/// The contact that a buyer gives for a reservation.
#[derive(Debug, Clone, Copy)]
pub struct GivenContact<'a> {
    /// Concert of the reservation.
    pub concert_id: i32,
    /// Queue entry of the reservation.
    pub entry: Entry,
    /// The buyer.
    pub user: UserHash,
    /// The reservation id as the buyer has it, for links.
    pub signed_id: &'a str,
    /// Name and address. They were checked. A guest of the box office may have no address.
    pub contact: &'a Contact,
    /// Tag of the language for mails.
    pub language: &'a str,
}

/// What happens if a sold order gets another address.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum SoldAddress {
    Keep,
    Replace,
}

/// Stores a contact, or replaces the earlier one. If the reservation is sold, its tickets are sent
/// to the new address, with the same codes. Returns `false` if the contact was changed too often.
pub async fn give(db: &Db, given: &GivenContact<'_>) -> Result<bool, DbError> {
    store_contact(db, &db.client().await?, given, SoldAddress::Replace).await
}

/// Like [`give`], on a connection of `db`. Also returns `false` if the order keeps its address.
pub(crate) async fn store_contact(
    db: &Db,
    client: &impl GenericClient,
    given: &GivenContact<'_>,
    sold: SoldAddress,
) -> Result<bool, DbError> {
    let GivenContact { concert_id, entry, user, signed_id, contact, language } = given;
    let (entry, user) = (entry.to_i64(), user.to_uuid());
    let mail = (db.enabled_channels().mail && !contact.email.is_empty()).then(Uuid::now_v7);
    let values: [&(dyn ToSql + Sync); 10] = [
        concert_id,
        &entry,
        &user,
        signed_id,
        &contact.name.trim(),
        &contact.email,
        language,
        &limits::CONTACT_CHANGES_MAX,
        &mail,
        &(sold == SoldAddress::Replace),
    ];
    Ok(query_opt(client, GIVE.sql, &values).await?.is_some())
}

/// Copies the contact of a reservation to the one that the buyer has chosen instead, whose id is
/// `signed_id`. Returns `false` if there is no address.
pub async fn copy(
    db: &Db,
    concert_id: i32,
    former: &ReservationId,
    new: &ReservationId,
    signed_id: &str,
) -> Result<bool, DbError> {
    let [former_entry, entry] = [former, new].map(|id| id.entry.to_i64());
    let [former_user, user] = [former, new].map(|id| id.user.to_uuid());
    let values: [&(dyn ToSql + Sync); 6] =
        [&concert_id, &former_entry, &former_user, &entry, &user, &signed_id];
    Ok(db.query_opt(COPY_CONTACT.sql, &values).await?.is_some_and(|row| row.get("has_address")))
}

/// The name on a ticket: the one that the box office has entered for its guest.
pub async fn load_guest_name(
    db: &Db,
    concert_id: i32,
    ticket: &SoldTicket,
) -> Result<Option<String>, DbError> {
    if ticket.paid_by.is_none() {
        return Ok(None);
    }
    let row =
        db.query_opt(CONTACT_NAME.sql, &[&concert_id, &ticket.entry, &ticket.user_hash]).await?;
    Ok(row.and_then(|row| row.get(0)))
}

/// Removes the contacts and waiting lists of concerts that ended long enough ago.
pub async fn remove_old(db: &Db) -> Result<(), DbError> {
    let ended = crate::retention::ended_concerts(db).await?;
    db.execute(REMOVE_OLD.sql, &[&ended]).await?;
    db.execute(REMOVE_OLD_LIST_ENTRIES.sql, &[&ended, &limits::UNDATED_CONTACT_DAYS]).await?;
    crate::waiting_list::changes::remove_old(db).await?;
    owner_contacts::remove_old(db, &ended).await
}
