//! The names on the tickets of an order. They are an array on its contact, and end with it.
//!
//! The buyer writes them until the sale, under the lock of the reservation. Afterwards a name
//! changes only under the lock of its ticket, by a transfer or by staff.

use deadpool_postgres::Transaction;
use region_api::ReservationId;
use region_api::wire::SoldTicket;
use serde_json::Value;
use store::db::statements::statements;
use store::db::{Db, DbError, execute, query};
use tokio_postgres::types::ToSql;
use uuid::Uuid;

/// The tickets that were transferred to the users `$1`, or to the present owner's address `$2`.
macro_rules! received_tickets {
    () => {
        "SELECT t.* FROM unnest($1::uuid[]) u (owner_hash)
CROSS JOIN LATERAL (SELECT * FROM ticket t WHERE t.owner_hash = u.owner_hash OFFSET 0) t
UNION ALL
SELECT t.* FROM (SELECT * FROM owner_contact WHERE lower(email) = lower($2) OFFSET 0) o
CROSS JOIN LATERAL (SELECT * FROM ticket t WHERE t.ticket_id = o.ticket_id LIMIT 1) t
WHERE t.transfers = o.transfers AND t.owner_hash <> ALL ($1)"
    };
}
pub(crate) use received_tickets;

statements! {
    READ_NAMES finds [
        "reservation_pkey(concert_id, entry)", "contact_pkey(concert_id, entry, user_hash)",
    ] returns NamesRow { names: Option<Vec<String>>, has_address: bool, held: Option<i16> } = "
SELECT array_remove(k.names, NULL) AS names, (k.email <> '') IS TRUE AS has_address, (
    SELECT CASE WHEN state IN ('held', 'expiring') THEN quantity END FROM reservation r
    WHERE r.concert_id = $1 AND r.entry = own.entry LIMIT 1) AS held
FROM (
    SELECT coalesce((SELECT alias_of FROM reservation WHERE concert_id = $1 AND entry = $2), $2)
        AS entry OFFSET 0
) own LEFT JOIN LATERAL (
    SELECT names, email FROM contact k
    WHERE k.concert_id = $1 AND k.entry = own.entry AND k.user_hash = $3 LIMIT 1
) k ON true";

    GIVE_NAMES finds ["reservation_pkey(concert_id, entry)"] = "
WITH own AS MATERIALIZED (
    SELECT entry, state FROM reservation WHERE concert_id = $1 AND entry = coalesce(
        (SELECT alias_of FROM reservation WHERE concert_id = $1 AND entry = $2), $2
    ) FOR SHARE
)
INSERT INTO contact (concert_id, entry, user_hash, signed_id, name, email, language, names)
SELECT $1, coalesce((SELECT entry FROM own), $2), $3::uuid, $4::text, '', '', $5::text, $6::text[]
WHERE NOT EXISTS (SELECT FROM own WHERE state::text NOT IN ('queued', 'held', 'expiring'))
ON CONFLICT (concert_id, entry, user_hash) DO UPDATE SET names = excluded.names";

    /// The contact may have been deleted. `$7` is the record of a change by staff, or NULL.
    SET_NAME finds [] = "
WITH words_due AS (
    INSERT INTO summary_due (concert_id, entry) VALUES ($1, $2)
)
INSERT INTO contact (concert_id, entry, user_hash, signed_id, name, email, language, names)
VALUES ($1, $2, $3, $4, '', '', '', array_fill($6::text, ARRAY[1], ARRAY[$5::integer]))
ON CONFLICT (concert_id, entry, user_hash) DO UPDATE SET names[$5] = $6,
    changes = CASE WHEN $7::jsonb IS NULL THEN contact.changes ELSE coalesce(contact.changes, '{}')
        || jsonb_build_object(extract(epoch FROM now())::text, $7::jsonb) END";

    RECEIVED_TICKETS finds [
        "ticket_owner(owner_hash)", "owner_contact_email(lower(email))", "ticket_pkey(ticket_id)",
    ] returns ReceivedTicket { concert_id: i32, entry: i64, number: i32 } = concat!("
SELECT concert_id, entry, number::integer AS number FROM (", received_tickets!(), ") t");

    /// Leaves the names of new owners.
    CLEAR_BOUGHT finds [
        "contact_email(lower(email))", "contact_pkey(user_hash)",
        "ticket_concert_id_entry_number_key(concert_id, entry)",
    ] = "
UPDATE contact k SET names = ARRAY(
    SELECT CASE WHEN (
        SELECT bool_or(t.number = place AND t.owner_hash <> k.user_hash) FROM ticket t
        WHERE t.concert_id = k.concert_id AND t.entry = k.entry) THEN names[place] END
    FROM generate_series(1, array_upper(names, 1)) place ORDER BY place)
WHERE (user_hash = ANY ($1) OR lower(email) = lower($2)) AND names IS NOT NULL
RETURNING jsonb_build_object('concert_id', concert_id, 'entry', entry, 'user_hash', user_hash,
    'signed_id', signed_id, 'names', names)";

    RESTORE_NAMES finds [] = "
INSERT INTO contact (concert_id, entry, user_hash, signed_id, name, email, language, names)
SELECT concert_id, entry, user_hash, signed_id, '', '', '', names FROM jsonb_to_recordset($1)
    k (concert_id integer, entry bigint, user_hash uuid, signed_id text, names text[])
WHERE array_remove(names, NULL) <> '{}' RETURNING concert_id, entry";

    CLEAR_NAME finds ["contact_pkey(concert_id, entry)"] = "
WITH cleared AS (
    UPDATE contact SET names[$3::integer] = NULL
    WHERE concert_id = $1 AND entry = $2 AND names[$3::integer] IS NOT NULL
    RETURNING concert_id, entry
)
INSERT INTO summary_due (concert_id, entry) SELECT concert_id, entry FROM cleared";
}

/// What a buyer has given for a reservation that is not sold yet.
#[derive(Default)]
pub struct GivenNames {
    /// By the numbers of the tickets. A hold may have fewer tickets.
    pub names: Vec<String>,
    /// Whether the reservation has an address for mails.
    pub has_address: bool,
    /// The number of tickets on hold, if there are any.
    pub held: Option<u16>,
}

/// Loads the names of a reservation.
pub async fn load(db: &Db, concert_id: i32, id: &ReservationId) -> Result<GivenNames, DbError> {
    let (entry, user) = (id.entry.to_i64(), id.user.to_uuid());
    let row = db.query_one(READ_NAMES.sql, &[&concert_id, &entry, &user]).await?;
    let NamesRow { names, has_address, held } = NamesRow::read(&row);
    let (names, held) = (names.unwrap_or_default(), held.map(i16::unsigned_abs));
    Ok(GivenNames { names, has_address, held })
}

/// Stores checked names. Returns `false` if the reservation is sold or has ended.
pub async fn give(
    db: &Db,
    concert_id: i32,
    (id, signed_id): (&ReservationId, &str),
    language: &str,
    names: &[String],
) -> Result<bool, DbError> {
    let (entry, user) = (id.entry.to_i64(), id.user.to_uuid());
    let values: [&(dyn ToSql + Sync); 6] =
        [&concert_id, &entry, &user, &signed_id, &language, &names];
    Ok(db.execute(GIVE_NAMES.sql, &values).await? > 0)
}

/// Replaces the name on a locked ticket. `record` is kept for the order's history.
pub(crate) async fn set(
    tx: &Transaction<'_>,
    concert_id: i32,
    ticket: &SoldTicket,
    name: &str,
    record: Option<Value>,
) -> Result<(), DbError> {
    let (SoldTicket { entry, user_hash, reservation, .. }, number) =
        (ticket, i32::from(ticket.number));
    let values: [&(dyn ToSql + Sync); 7] =
        [&concert_id, entry, user_hash, reservation, &number, &name, &record];
    execute(tx, SET_NAME.sql, &values).await.map(drop)
}

/// Removes the name from a ticket. Returns whether it had one.
pub(crate) async fn clear(
    tx: &Transaction<'_>,
    concert_id: i32,
    entry: i64,
    number: i32,
) -> Result<bool, DbError> {
    Ok(execute(tx, CLEAR_NAME.sql, &[&concert_id, &entry, &number]).await? > 0)
}

/// Removes the names from the tickets that were transferred to a person. Returns the concert and
/// the entry of each.
pub(crate) async fn forget_received(
    tx: &Transaction<'_>,
    users: &[Uuid],
    email: Option<&str>,
) -> Result<Vec<(i32, i64)>, DbError> {
    let mut cleared = Vec::new();
    for row in query(tx, RECEIVED_TICKETS.sql, &[&users, &email]).await? {
        let ReceivedTicket { concert_id, entry, number } = ReceivedTicket::read(&row);
        if clear(tx, concert_id, entry, number).await? {
            cleared.push((concert_id, entry));
        }
    }
    Ok(cleared)
}

/// The names on tickets that a buyer has given away. They belong to other people.
pub(crate) struct NewOwnersNames(Value);

/// Removes the names from the tickets that a person has bought and kept.
pub(crate) async fn forget_bought(
    tx: &Transaction<'_>,
    users: &[Uuid],
    email: Option<&str>,
) -> Result<NewOwnersNames, DbError> {
    let rows = query(tx, CLEAR_BOUGHT.sql, &[&users, &email]).await?;
    Ok(NewOwnersNames(rows.iter().map(|row| row.get::<_, Value>(0)).collect()))
}

/// Stores these names again, after their contacts were deleted. Returns the concert and the entry
/// of each order.
pub(crate) async fn restore(
    tx: &Transaction<'_>,
    NewOwnersNames(names): NewOwnersNames,
) -> Result<Vec<(i32, i64)>, DbError> {
    let rows = query(tx, RESTORE_NAMES.sql, &[&names]).await?;
    Ok(rows.iter().map(|row| (row.get("concert_id"), row.get("entry"))).collect())
}
