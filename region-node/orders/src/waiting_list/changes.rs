//! Makes, confirms and removes entries.
//!
//! An address has one waiting entry in a list. A second one stays unconfirmed until the reader of
//! the mailbox confirms it, and then replaces the first. So a stranger can neither block an address
//! nor end its entry. Lock order: address, entry, mail limits, `list_due`.

use common::http::Refusal;
use deadpool_postgres::Transaction;
use queue::QueueItem;
use region_api::wire::{Contact, WaitingListStatus};
use region_api::{Code, unpack_products};
use std::time::Duration;
use store::db::statements::statements;
use store::db::{Db, DbError, execute, query_one, query_opt, to_i16, to_i64};
use store::notifications::event::NotificationEvent;
use tokio_postgres::types::ToSql;
use uuid::Uuid;

use super::mail_limit;
use super::sizes::WaitingListSizes;
use super::stored::{LOCK, StoredListEntry};
use crate::limits::{LIST_MAIL_AGAIN_AFTER, ON_SALE_MARK_LIFE, UNCONFIRMED_ENTRY_DAYS};

/// The first key of the advisory locks of addresses. The number is arbitrary.
pub(super) const ADDRESS_LOCK: i32 = 1_835_100_524;
const LOCK_ADDRESS: &str = "SELECT pg_advisory_xact_lock($1, hashtext(lower($2)))";

/// SQL that marks an entry `e` of the concert `$1` for `$3` seconds if a join would get its
/// tickets, from this region or from the others, so that it does not buy a long hold. Reads the
/// counters, because a view may still show tickets that are gone.
macro_rules! on_sale_until {
    () => {
        "coalesce((
    SELECT now() + make_interval(secs => $3)
    FROM unnest(e.tiers) wished JOIN tier t ON t.concert_id = $1 AND t.tier = sold_as($1, wished)
    WHERE e.min_quantity <= (
        SELECT min(least(d.open_tickets, greatest(
            least(q.longest_free_run, q.granted - q.returned - q.held_in + q.released + q.refunded),
            (SELECT least(g.longest_run, g.free_at_most,
                          g.unsold_at_most - q.held_in + q.released + q.sold)
             FROM global_stock g
             WHERE g.concert_id = $1 AND g.tier = q.tier AND NOT g.is_recovering))))
        FROM quota q LEFT JOIN list_due d USING (concert_id, tier)
        WHERE q.concert_id = $1 AND q.tier = ANY (coalesce(t.takes, ARRAY[t.tier])))
    LIMIT 1
), on_sale_until)"
    };
}
pub(super) use on_sale_until;

statements! {
    IS_ADDRESS_FREE finds ["list_entry_email(lower(email))"] = "
SELECT count(*) FILTER (WHERE concert_id = $1 AND state IN ('waiting', 'offered')) = 0
FROM list_entry WHERE lower(email) = lower($2)";

    /// `$12` is the id of a mail, or NULL for none. A repeated entry keeps its place.
    STORE finds [] = "
WITH mail AS (
    INSERT INTO notification (notification_id, channel, event, concert_id, entry)
    SELECT $12::uuid, 'mail', $13::text, $1::integer, -1 WHERE $12::uuid IS NOT NULL
)
INSERT INTO list_entry AS e (concert_id, user_hash, identity_hash, quantity, any_quantity, tiers,
    name, email, language, place_ms, state, mail_id, codes, later_tiers)
VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $14, $15)
ON CONFLICT (concert_id, user_hash) DO UPDATE
SET identity_hash = $3, quantity = $4, any_quantity = $5, tiers = $6, name = $7, email = $8,
    language = $9, place_ms = least(e.place_ms, $10), state = $11, codes = $14, reason = NULL,
    later_tiers = $15, mail_id = coalesce($12, e.mail_id),
    mailed_at = CASE WHEN $12 IS NULL THEN e.mailed_at ELSE now() END,
    link_key = CASE WHEN lower(e.email) = lower($8) THEN e.link_key ELSE excluded.link_key END,
    missed_supply =
        CASE WHEN e.min_quantity = excluded.min_quantity THEN e.missed_supply ELSE '{}' END";

    /// The entry takes over the time of the one that it replaces, but not the place of a rejected
    /// reservation: its owner could hand that on again after each offer.
    CONFIRM finds ["list_entry_email(lower(email))", "list_entry_pkey(concert_id, user_hash)"] = "
WITH same AS MATERIALIZED (
    SELECT ctid, concert_id, state, request_id FROM list_entry WHERE lower(email) = lower($3)
), replaced AS (
    DELETE FROM list_entry WHERE ctid = ANY (ARRAY(
        SELECT ctid FROM same WHERE concert_id = $1 AND state = 'waiting' AND request_id IS NULL
    ))
    RETURNING (date_part('epoch', created_at) * 1000)::bigint AS created_ms
)
UPDATE list_entry
SET state = 'waiting', place_ms = least(place_ms, (SELECT min(created_ms) FROM replaced))
WHERE concert_id = $1 AND user_hash = $2";

    NOTE_ON_SALE finds ["list_entry_pkey(concert_id, user_hash)"] = concat!("
UPDATE list_entry e
SET on_sale_until = CASE WHEN state = 'waiting' THEN ", on_sale_until!(), " ELSE on_sale_until END
WHERE concert_id = $1 AND user_hash = $2");

    REMOVE finds ["list_entry_pkey(concert_id, user_hash)"] = "
DELETE FROM list_entry WHERE concert_id = $1 AND user_hash = $2";

    /// Reads the whole table, once an hour. The days begin when the mail has left or was given up.
    REMOVE_UNCONFIRMED finds ["list_entry", "notification_pkey(notification_id)"] = "
DELETE FROM list_entry e
WHERE state = 'unconfirmed' AND mailed_at < now() - make_interval(days => $1)
    AND (SELECT state = 'waiting' OR try_after > now() - make_interval(days => $1)
         FROM notification WHERE notification_id = e.mail_id) IS NOT TRUE";
}

/// Why an entry was not stored or confirmed.
#[derive(Debug, thiserror::Error)]
pub enum ListEntryError {
    /// The list has its most entries.
    #[error("the waiting list is full")]
    Full,
    /// Another mail is allowed after this time.
    #[error("email: too many mails were asked for; use the link in an earlier one, or try later")]
    TooManyMails(Duration),
    /// The address cannot change during a call.
    #[error("tickets are being reserved for this entry; try again in a moment")]
    Called,
    /// The database failed.
    #[error(transparent)]
    Db(#[from] DbError),
}

impl From<ListEntryError> for Refusal {
    fn from(error: ListEntryError) -> Self {
        let detail = error.to_string();
        match error {
            ListEntryError::Full => Self::new(Code::Conflict, detail),
            ListEntryError::TooManyMails(wait) => Self::new(Code::RateLimited, detail).retry(wait),
            ListEntryError::Called => Self::overloaded(detail),
            ListEntryError::Db(error) => error.into(),
        }
    }
}

/// A checked request for an entry.
pub struct RequestedListEntry<'a> {
    /// Number of the concert.
    pub concert_id: i32,
    /// The buyer and the tickets. Its request id is not used.
    pub join: QueueItem,
    /// Whether it also accepts tiers that go on sale later.
    pub later_tiers: bool,
    /// The folded shared codes.
    pub codes: Vec<String>,
    /// Name and address, as they are stored.
    pub contact: Contact,
    /// Tag of the language for mails.
    pub language: &'a str,
    /// The place, unless the buyer has an earlier one.
    pub place_ms: u64,
    /// The reservation of the buyer's former offer, if its hold has ended.
    pub ended_offer: Option<String>,
    /// Whether the buyer is signed in or comes from a mail, and so needs no confirmation.
    pub has_account: bool,
}

/// Stores an entry with its mail, or changes the buyer's entry. One with an offer stays as it is.
pub async fn enter(
    db: &Db,
    sizes: &WaitingListSizes,
    new: &RequestedListEntry<'_>,
) -> Result<(), ListEntryError> {
    let (concert_id, user, email) = (new.concert_id, new.join.user.to_uuid(), &new.contact.email);
    let is_full = sizes.is_full(db, concert_id).await?;
    let mut client = db.client().await?;
    let tx = client.transaction().await.map_err(DbError::from)?;
    let mut former = lock(&tx, concert_id, user, email).await?;
    let has_ended = |it: &mut StoredListEntry| match it.status {
        WaitingListStatus::Offered => it.signed_id == new.ended_offer,
        status => status == WaitingListStatus::Ended,
    };
    if former.take_if(has_ended).is_some() {
        execute(&tx, REMOVE.sql, &[&concert_id, &user]).await?;
    }
    let same = former.as_ref().filter(|it| it.email.eq_ignore_ascii_case(email));
    match &former {
        Some(it) if it.status == WaitingListStatus::Offered => return Ok(()),
        Some(it) if it.is_called && same.is_none() => return Err(ListEntryError::Called),
        _ => {}
    }
    if former.is_none() && is_full {
        return Err(ListEntryError::Full);
    }

    let mut is_confirmed = same.is_some_and(|it| it.status == WaitingListStatus::Waiting);
    if !is_confirmed && new.has_account {
        is_confirmed = query_one(&tx, IS_ADDRESS_FREE.sql, &[&concert_id, email]).await?.get(0);
    }
    let needs_mail =
        same.is_none_or(|it| !is_confirmed && it.mail_age_s > LIST_MAIL_AGAIN_AFTER.as_secs_f64());
    if needs_mail
        && let Some(wait) = mail_limit::count_mail(&tx, concert_id, new.join.user, email).await?
    {
        return Err(ListEntryError::TooManyMails(wait));
    }

    let state = if is_confirmed { "waiting" } else { "unconfirmed" };
    store_entry(&tx, new, state, needs_mail.then(Uuid::now_v7)).await?;
    Ok(commit(tx, concert_id, user).await?)
}

async fn commit(tx: Transaction<'_>, concert_id: i32, user: Uuid) -> Result<(), DbError> {
    execute(&tx, NOTE_ON_SALE.sql, &[&concert_id, &user, &ON_SALE_MARK_LIFE.as_secs_f64()]).await?;
    Ok(tx.commit().await?)
}

async fn lock(
    tx: &Transaction<'_>,
    concert_id: i32,
    user: Uuid,
    email: &str,
) -> Result<Option<StoredListEntry>, DbError> {
    execute(tx, LOCK_ADDRESS, &[&ADDRESS_LOCK, &email]).await?;
    StoredListEntry::read(query_opt(tx, LOCK.sql, &[&concert_id, &user]).await?)
}

async fn store_entry(
    tx: &Transaction<'_>,
    new: &RequestedListEntry<'_>,
    state: &str,
    mail: Option<Uuid>,
) -> Result<(), DbError> {
    let tiers: Vec<i16> = unpack_products(&new.join.tiers).map(to_i16).collect();
    let values: [&(dyn ToSql + Sync); 15] = [
        &new.concert_id,
        &new.join.user.to_uuid(),
        &new.join.identity.map(|identity| identity.to_uuid()),
        &i16::from(new.join.quantity),
        &new.join.any_quantity,
        &tiers,
        &new.contact.name.trim(),
        &new.contact.email,
        &new.language,
        &to_i64(new.place_ms),
        &state,
        &mail,
        &NotificationEvent::ListEntered.as_str(),
        &new.codes,
        &new.later_tiers,
    ];
    execute(tx, STORE.sql, &values).await.map(drop)
}

/// Lets an unconfirmed entry count, unless its address has changed since it was read.
pub async fn confirm(
    db: &Db,
    sizes: &WaitingListSizes,
    entry: &StoredListEntry,
) -> Result<(), ListEntryError> {
    let (concert_id, user, email) = (entry.concert_id, entry.user.to_uuid(), &entry.email);
    let is_full = sizes.is_full(db, concert_id).await?;
    let mut client = db.client().await?;
    let tx = client.transaction().await.map_err(DbError::from)?;
    let latest = lock(&tx, concert_id, user, email).await?;
    let latest = latest.filter(|it| it.link.key == entry.link.key);
    if latest.is_none_or(|it| it.status != WaitingListStatus::Unconfirmed) {
        return Ok(());
    }
    if is_full {
        return Err(ListEntryError::Full);
    }

    mail_limit::reset(&tx, concert_id, email).await?;
    execute(&tx, CONFIRM.sql, &[&concert_id, &user, email]).await?;
    Ok(commit(tx, concert_id, user).await?)
}

/// Deletes an entry with its contact.
pub async fn remove(db: &Db, entry: &StoredListEntry) -> Result<(), DbError> {
    db.execute(REMOVE.sql, &[&entry.concert_id, &entry.user.to_uuid()]).await.map(drop)
}

/// Deletes entries that stayed unconfirmed, and counts of mails that limit nothing any more.
pub(crate) async fn remove_old(db: &Db) -> Result<(), DbError> {
    db.execute(REMOVE_UNCONFIRMED.sql, &[&UNCONFIRMED_ENTRY_DAYS]).await?;
    mail_limit::remove_old(db).await
}
