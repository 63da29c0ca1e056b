//! Reads tickets, and checks each one in exactly once.
//!
//! [`crate::payments::sql`] issues tickets and voids them; [`super::ticket_copies`] records uses
//! that the backup region reports.

use region_api::wire::ticket::TicketStatus;
use region_api::wire::{FormerSeat, OrderLine, PaidBy};
use region_api::{Entry, IdentityHash, Timestamp, UserHash};
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _};
use time::OffsetDateTime;
use tokio_postgres::Row;
use uuid::Uuid;

statements! {
    READ finds [
        "ticket_pkey(ticket_id)", "reservation_pkey(concert_id, entry)",
        "contact_pkey(concert_id, entry, user_hash)",
    ] = "
SELECT asked.n, t.*, CASE WHEN t.status = 'void' THEN
    (SELECT voided_at FROM ticket v WHERE v.ticket_id = t.ticket_id) END AS voided_at,
    CASE WHEN t.seat IS NOT NULL THEN
    (SELECT former_seats FROM ticket v WHERE v.ticket_id = t.ticket_id) END AS former_seats,
    (SELECT CASE WHEN c.settings ? 'named' THEN (
         SELECT names[t.number] FROM contact k
         WHERE k.concert_id = c.concert_id AND k.entry = t.entry AND k.user_hash = t.user_hash
         LIMIT 1) END
     FROM concert c WHERE c.concert = t.concert LIMIT 1) AS name,
    NULL::uuid[] AS paid_refunds, NULL::boolean AS is_test
FROM unnest($1::uuid[]) WITH ORDINALITY asked (ticket_id, n)
CROSS JOIN LATERAL (
    SELECT * FROM ticket_with_seat t WHERE t.ticket_id = asked.ticket_id LIMIT 1
) t";

    /// `$2` is the id of the message to the seller's system, or NULL if the region sends none.
    /// `$3` is the id of the scan, or NULL. `$4` is the holder in the code.
    CHECK_IN finds ["ticket_pkey(ticket_id)"] = "
WITH used AS (
    UPDATE ticket SET status = 'used', used_at = now()
    WHERE ticket_id = $1 AND status = 'valid' AND (owner_hash IS NULL OR holder_hash = $4)
    RETURNING ticket_id, concert_id, entry, used_at
), message AS (
    INSERT INTO notification (notification_id, channel, event, concert_id, entry, ticket_id)
    SELECT $2::uuid, 'webhook', 'ticket.checked_in', concert_id, entry, ticket_id FROM used
    WHERE $2::uuid IS NOT NULL
), scan AS (
    INSERT INTO door_event (ticket_id, kind, admitted_at, concert, scan_id)
    SELECT ticket_id, 'admitted', date_trunc('milliseconds', used_at),
           (SELECT concert FROM concert c WHERE c.concert_id = used.concert_id), $3::uuid
    FROM used WHERE $3::uuid IS NOT NULL ON CONFLICT DO NOTHING
)
SELECT used_at FROM used";

    USED finds ["ticket_pkey(ticket_id)"] = "
SELECT status, used_at, owner_hash IS NOT NULL AND holder_hash <> $2 AS is_replaced
FROM ticket WHERE ticket_id = $1";

    ENDED finds ["ticket_ended(concert_id)"] = "
SELECT ticket_id, status FROM ticket WHERE concert_id = $1 AND status <> 'valid'";
}

/// A ticket with the data for its code and its reservation id.
#[derive(Debug, Clone)]
pub struct TicketRow {
    /// Id of the ticket.
    pub ticket: Uuid,
    /// Name of the concert.
    pub concert: String,
    /// Name of the tier.
    pub tier: String,
    /// Number of the tier.
    pub tier_no: i16,
    /// Position of the ticket in the reservation, from 1.
    pub number: u16,
    /// Number of its seat in the concert's map, if its tier has seats.
    pub seat: Option<u32>,
    /// Its earlier seats, if staff have changed it.
    pub former_seats: Option<Vec<FormerSeat>>,
    /// Whether the ticket is valid, used or void.
    pub status: TicketStatus,
    /// Its refund, if it was refunded.
    pub refund_id: Option<Uuid>,
    /// Time of the sale.
    pub issued_at: Timestamp,
    /// Time of the first check at the entrance.
    pub used_at: Option<Timestamp>,
    /// When staff voided it.
    pub voided_at: Option<Timestamp>,
    /// Queue entry of the reservation.
    pub entry: Entry,
    /// Arrival time of the reservation, milliseconds since 1970.
    pub arrival_ms: u64,
    /// The buyer.
    pub user: UserHash,
    /// Number of tickets in the reservation.
    pub quantity: u16,
    /// The buyer's identity, if the concert requires one.
    pub identity: Option<IdentityHash>,
    /// The user to whom the ticket was transferred.
    pub owner_hash: Option<Uuid>,
    /// The holder in the code of a transferred ticket.
    pub holder_hash: Option<Uuid>,
    /// How often the ticket was transferred, if ever.
    pub transfers: Option<u32>,
    /// The reservation id as the buyer received it; `None` if the sale did not come from a buyer's
    /// request.
    pub signed_id: Option<String>,
    /// Price of all tickets of the reservation, minor units.
    pub amount: i64,
    /// The ticket's category and price, if its order has lines.
    pub line: Option<OrderLine>,
    /// Currency of the price.
    pub currency: String,
    /// Payment intent at the provider; `None` for free tickets.
    pub intent: Option<String>,
    /// How it was paid, if the box office has sold it.
    pub paid_by: Option<PaidBy>,
    /// The refunds of its order that staff have paid by hand. Read only for copies.
    pub(crate) paid_refunds: Option<Vec<Uuid>>,
    /// True if it was paid with Stripe's test key. Read only for copies.
    pub(crate) is_test: Option<bool>,
    /// The name on the ticket.
    pub name: Option<String>,
}

impl TicketRow {
    /// Logs a row that cannot be read.
    pub(crate) fn read(row: &Row) -> Result<Self, DbError> {
        Self::read_columns(row).inspect_err(|error| note_unreadable(row.get("ticket_id"), error))
    }

    fn read_columns(row: &Row) -> Result<Self, DbError> {
        let amount: Option<i64> = row.get("amount");
        let corrupt = |error: tokio_postgres::Error| DbError::Corrupt(error.to_string());
        let used_at: Option<OffsetDateTime> = row.try_get("used_at").map_err(corrupt)?;
        let voided_at: Option<OffsetDateTime> = row.try_get("voided_at").map_err(corrupt)?;
        Ok(Self {
            ticket: row.get("ticket_id"),
            concert: row.get("concert"),
            tier: row.get("tier"),
            tier_no: row.get("tier_no"),
            number: row.small("number"),
            seat: row.seat("seat"),
            former_seats: row.json_or_null("former_seats")?,
            status: status(row)?,
            refund_id: row.get("refund_id"),
            issued_at: Timestamp::from_datetime(row.try_get("issued_at").map_err(corrupt)?),
            used_at: used_at.map(Timestamp::from_datetime),
            voided_at: voided_at.map(Timestamp::from_datetime),
            entry: row.entry()?,
            arrival_ms: row.number("arrival_ms"),
            user: row.user(),
            quantity: row.small("quantity"),
            identity: row.identity(),
            owner_hash: row.get("owner_hash"),
            holder_hash: row.get("holder_hash"),
            transfers: row.get::<_, Option<i32>>("transfers").map(i32::unsigned_abs),
            signed_id: row.get("signed_id"),
            amount: amount.ok_or_else(|| DbError::Corrupt("a ticket without a price".into()))?,
            line: row.json_or_null("line")?,
            currency: row.get("price_currency"),
            intent: row.get("intent"),
            name: row.get("name"),
            paid_refunds: row.get("paid_refunds"),
            is_test: row.get("is_test"),
            paid_by: (row.get::<_, Option<&str>>("paid_by").map(str::parse::<PaidBy>).transpose())
                .map_err(|error| DbError::Corrupt(format!("paid_by {error}")))?,
        })
    }
}

/// Logs and counts a damaged ticket.
pub(crate) fn note_unreadable(ticket: Uuid, error: &DbError) {
    metrics::counter!("boxoffice_tickets_unreadable_total").increment(1);
    tracing::error!(%ticket, %error, "tickets.unreadable");
}

/// Loads a ticket.
pub async fn load(db: &Db, ticket: Uuid) -> Result<Option<TicketRow>, DbError> {
    Ok(load_many(db, &[ticket]).await?.pop().flatten())
}

/// Loads tickets with one query, in the same order.
pub(crate) async fn load_many(
    db: &Db,
    tickets: &[Uuid],
) -> Result<Vec<Option<TicketRow>>, DbError> {
    load_each(db, tickets).await?.into_iter().collect()
}

/// The result for one of several tickets.
pub type TicketLookup = Result<Option<TicketRow>, DbError>;

/// Like [`load_many`], but a damaged ticket is an error only for itself.
pub async fn load_each(db: &Db, tickets: &[Uuid]) -> Result<Vec<TicketLookup>, DbError> {
    let mut found: Vec<TicketLookup> = tickets.iter().map(|_| Ok(None)).collect();
    for row in db.query(READ.sql, &[&tickets]).await? {
        found[row.number("n") as usize - 1] = TicketRow::read(&row).map(Some);
    }
    Ok(found)
}

fn status(row: &Row) -> Result<TicketStatus, DbError> {
    match row.get::<_, &str>("status") {
        "valid" => Ok(TicketStatus::Valid),
        "void" => Ok(TicketStatus::Void),
        "used" => Ok(TicketStatus::Used),
        other => Err(DbError::Corrupt(format!("a ticket's status {other:?}"))),
    }
}

/// Result of a check-in, for the door staff.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CheckInResult {
    /// Valid; used from now on.
    Admitted(OffsetDateTime),
    /// Already used, at this time.
    AlreadyUsed(OffsetDateTime),
    /// Void: no admission.
    Void,
    /// A transfer has replaced the code: no admission, and the ticket is unchanged.
    Replaced,
    /// This region has no such ticket.
    Unknown,
}

/// Marks a ticket as used, and records which scan admitted it. Of several concurrent calls only one
/// gets `Admitted`. Without the holder in the code, no transferred ticket admits.
pub async fn check_in_holder(
    db: &Db,
    ticket: Uuid,
    holder: Uuid,
    scan: Option<Uuid>,
) -> Result<CheckInResult, DbError> {
    let message = db.enabled_channels().webhook.then(Uuid::now_v7);
    if let Some(row) = db.query_opt(CHECK_IN.sql, &[&ticket, &message, &scan, &holder]).await? {
        return Ok(CheckInResult::Admitted(row.get("used_at")));
    }
    match db.query_opt(USED.sql, &[&ticket, &holder]).await? {
        Some(row) => used_before(&row),
        None => Ok(CheckInResult::Unknown),
    }
}

/// The result for a code that was not admitted. Reads the columns `status`, `used_at` and
/// `is_replaced`.
pub(super) fn used_before(row: &Row) -> Result<CheckInResult, DbError> {
    match (status(row)?, row.get::<_, Option<OffsetDateTime>>("used_at")) {
        _ if row.get("is_replaced") => Ok(CheckInResult::Replaced),
        (TicketStatus::Used, Some(at)) => Ok(CheckInResult::AlreadyUsed(at)),
        (TicketStatus::Void, _) => Ok(CheckInResult::Void),
        // Staff have just taken the check-in back, or a dispute was won.
        (TicketStatus::Valid, _) => Err(DbError::ConcurrentWrite),
        _ => Err(DbError::Corrupt("a ticket that is neither valid, used nor void".into())),
    }
}

/// Tickets of a concert that admit nobody any more.
#[derive(Debug, Default)]
pub struct EndedTickets {
    /// Refunded or disputed tickets.
    pub void: Vec<Uuid>,
    /// Tickets that were used at a door.
    pub used: Vec<Uuid>,
}

impl EndedTickets {
    /// Reads the columns `ticket_id` and `status`.
    pub(crate) fn read(rows: &[Row]) -> Result<Self, DbError> {
        let mut ended = Self::default();
        for row in rows {
            // A damaged ticket admits nobody, and must not keep the list from the doors.
            let is_used = matches!(status(row), Ok(TicketStatus::Used));
            let list = if is_used { &mut ended.used } else { &mut ended.void };
            list.push(row.get("ticket_id"));
        }
        Ok(ended)
    }
}

/// Lists the tickets of a concert that are void or used.
pub async fn list_ended(db: &Db, concert_id: i32) -> Result<EndedTickets, DbError> {
    EndedTickets::read(&db.query(ENDED.sql, &[&concert_id]).await?)
}
