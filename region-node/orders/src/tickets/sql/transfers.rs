//! The open link and the owner of a ticket, and the lists of transferred tickets.
//!
//! A transferred ticket has an `owner_hash`, a random `holder_hash` and a count of `transfers`. It
//! keeps them when it comes back to its buyer, so that no former code admits again.

use deadpool_postgres::{GenericClient, Transaction};
use region_api::wire::transfer::CurrentHolder;
use region_api::{ConcertName, RegionName, Timestamp, TransferKey, UserHash};
use store::db::statements::statements;
use store::db::{Db, DbError, execute, query_opt, to_i64};
use tokio_postgres::Row;
use uuid::Uuid;

statements! {
    LOCK_TICKET finds ["ticket_pkey(ticket_id)"] = "
SELECT concert_id FROM ticket WHERE ticket_id = $1 FOR NO KEY UPDATE";

    /// A guest who has entered and left has a valid ticket, but has used it.
    READ_OFFER finds ["ticket_pkey(ticket_id)", "door_event_pkey(ticket_id, kind)"] = "
SELECT owner_hash, offer_key, status = 'void' AS is_void,
       status = 'used' OR coalesce((
           SELECT true FROM door_event WHERE ticket_id = $1 AND kind = 'exit' LIMIT 1), false)
           AS is_used,
       (SELECT transferable AND cancelled_at IS NULL AND settled_at IS NULL FROM concert c
        WHERE c.concert_id = t.concert_id) IS TRUE AS is_allowed
FROM ticket t WHERE ticket_id = $1";

    SET_OFFER finds ["ticket_pkey(ticket_id)"] = "
UPDATE ticket SET offer_key = $2 WHERE ticket_id = $1";

    SET_OWNER finds ["ticket_pkey(ticket_id)"] = "
UPDATE ticket SET owner_hash = $2, holder_hash = gen_random_uuid(), offer_key = NULL,
    transfers = coalesce(transfers, 0) + 1, transferred_at = now()
WHERE ticket_id = $1";

    OF_OWNER finds ["ticket_owner(owner_hash)", "ticket_copy_owner(owner_hash)"] = "
SELECT DISTINCT t.ticket_id FROM unnest($1::uuid[]) u (owner_hash) CROSS JOIN LATERAL (
    (SELECT ticket_id FROM ticket t WHERE t.owner_hash = u.owner_hash LIMIT $2)
    UNION ALL
    (SELECT ticket_id FROM ticket_copy c WHERE c.owner_hash = u.owner_hash LIMIT $2)
) t ORDER BY 1";

    HOLDERS finds ["ticket_transferred(concert_id)"] = "
SELECT ticket_id, holder_hash, transfers FROM ticket WHERE concert_id = $1 AND transfers > 0";

    COPIED_HOLDERS finds ["ticket_copy_transferred(concert)"] = "
SELECT ticket_id, holder_hash, transfers FROM ticket_copy
WHERE concert = $1 AND transfers > 0 AND region = $2 AND issued_at <= $3";
}

/// What decides about the transfer of a ticket.
pub(crate) struct OfferRow {
    /// `None` before the first transfer.
    pub(crate) owner: Option<UserHash>,
    pub(crate) key: Option<TransferKey>,
    pub(crate) is_void: bool,
    pub(crate) is_used: bool,
    /// Whether the concert allows transfers now.
    pub(crate) is_allowed: bool,
}

/// Locks a ticket against check-ins, refunds and other transfers. Returns the id of its concert.
pub(crate) async fn lock(tx: &Transaction<'_>, ticket: Uuid) -> Result<Option<i32>, DbError> {
    Ok(query_opt(tx, LOCK_TICKET.sql, &[&ticket]).await?.map(|row| row.get("concert_id")))
}

pub(crate) async fn load_offer(
    client: &impl GenericClient,
    ticket: Uuid,
) -> Result<Option<OfferRow>, DbError> {
    Ok(query_opt(client, READ_OFFER.sql, &[&ticket]).await?.map(|row| OfferRow {
        owner: row.get::<_, Option<Uuid>>("owner_hash").map(UserHash::from_uuid),
        key: row.get::<_, Option<Uuid>>("offer_key").map(TransferKey::from_uuid),
        is_void: row.get("is_void"),
        is_used: row.get("is_used"),
        is_allowed: row.get("is_allowed"),
    }))
}

/// Opens the link of a locked ticket, or ends it.
pub(crate) async fn set_offer(
    tx: &Transaction<'_>,
    ticket: Uuid,
    key: Option<TransferKey>,
) -> Result<(), DbError> {
    execute(tx, SET_OFFER.sql, &[&ticket, &key.map(TransferKey::to_uuid)]).await.map(drop)
}

/// Gives a locked ticket another owner and another code, and ends its link.
pub(crate) async fn set_owner(
    tx: &Transaction<'_>,
    ticket: Uuid,
    owner: UserHash,
) -> Result<(), DbError> {
    execute(tx, SET_OWNER.sql, &[&ticket, &owner.to_uuid()]).await.map(drop)
}

/// Ids of the tickets and copies that were transferred to these users, at most `most` of each kind
/// for each.
pub(crate) async fn list_of_owner(
    db: &Db,
    users: &[UserHash],
    most: usize,
) -> Result<Vec<Uuid>, DbError> {
    let users: Vec<Uuid> = users.iter().map(|user| user.to_uuid()).collect();
    let rows = db.query(OF_OWNER.sql, &[&users, &to_i64(most as u64)]).await?;
    Ok(rows.iter().map(|row| row.get("ticket_id")).collect())
}

/// Lists the transferred tickets of a concert.
pub(crate) async fn list_holders(
    db: &Db,
    concert_id: i32,
) -> Result<Vec<(Uuid, CurrentHolder)>, DbError> {
    Ok(db.query(HOLDERS.sql, &[&concert_id]).await?.iter().map(read_holder).collect())
}

/// The same for the copies of what another region sold until `sold_until`.
pub(crate) async fn list_copied_holders(
    db: &Db,
    concert: &ConcertName,
    region: &RegionName,
    sold_until: Timestamp,
) -> Result<Vec<(Uuid, CurrentHolder)>, DbError> {
    let until = sold_until.to_datetime();
    let rows = db.query(COPIED_HOLDERS.sql, &[&concert.as_str(), &region.as_str(), &until]).await?;
    Ok(rows.iter().map(read_holder).collect())
}

fn read_holder(row: &Row) -> (Uuid, CurrentHolder) {
    // A damaged copy admits nobody, and must not keep the list from the doors.
    let holder = row.get::<_, Option<Uuid>>("holder_hash").unwrap_or_default();
    let transfers = row.get::<_, i32>("transfers").unsigned_abs();
    (row.get("ticket_id"), CurrentHolder { holder, transfers })
}
