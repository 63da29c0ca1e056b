//! Admissions of tickets with windows, by their days.

use region_api::wire::Product;
use region_api::wire::admission_days::AdmissionDays;
use region_api::{ConcertName, TicketCode, Timestamp};
use std::collections::HashSet;
use store::db::statements::statements;
use store::db::{Db, DbError};
use time::OffsetDateTime;
use uuid::Uuid;

statements! {
    HAS_WINDOWS finds [] = "
SELECT FROM tier
WHERE concert_id = (SELECT concert_id FROM concert WHERE concert = $1) AND admits_from IS NOT NULL";

    EXITS finds ["door_event_pkey(ticket_id, kind)"]
    returns TicketExitRow { admitted_at: OffsetDateTime, at: OffsetDateTime } = "
SELECT admitted_at, at FROM door_event WHERE ticket_id = $1 AND kind = 'exit'";

    RECORD_VISIT finds [] = "
INSERT INTO door_event (ticket_id, kind, admitted_at, concert, scan_id, report_to)
VALUES ($1, 'exit', $2, $3, $4, $5) ON CONFLICT DO NOTHING";

    USED_TODAY finds ["ticket_ended(concert_id)", "ticket_copy_ended(concert)"] = "
SELECT ticket_id FROM (
    SELECT ticket_id, used_at, array_position($3::smallint[], tier) AS place
    FROM ticket WHERE concert_id = $1 AND status <> 'valid'
    UNION ALL
    SELECT ticket_id, used_at, array_position($4::text[], tier)
    FROM ticket_copy WHERE concert = $2 AND status <> 'valid' OFFSET 0
) ended WHERE place IS NULL OR used_at >= ($5::timestamptz[])[place]";

    /// `place` is the position of the ticket's product in `$3` and `$4`, from 1.
    VISITS finds [
        "ticket_concert_id_entry_number_key(concert_id)", "ticket_copy_not_cancelled(concert)",
        "door_event_pkey(ticket_id, kind)",
    ] returns TicketVisitRow {
        ticket_id: Uuid, place: i32, admitted_at: OffsetDateTime, left_at: Option<OffsetDateTime>,
    } = "
SELECT t.ticket_id, t.place, visit.* FROM (
    SELECT ticket_id, status::text, used_at, array_position($3::smallint[], tier) AS place
    FROM ticket WHERE concert_id = $1
    UNION ALL
    SELECT ticket_id, status::text, used_at, array_position($4::text[], tier)
    FROM ticket_copy WHERE concert = $2 AND refund_owed IS NULL OFFSET 0
) t CROSS JOIN LATERAL (
    SELECT used_at AS admitted_at, NULL::timestamptz AS left_at WHERE status = 'used'
    UNION ALL
    SELECT admitted_at, at FROM door_event e WHERE e.ticket_id = t.ticket_id AND kind = 'exit'
    OFFSET 0
) visit WHERE place IS NOT NULL AND status <> 'void'";
}

/// The start of the present day for each product with windows, as parallel arrays.
#[derive(Default)]
pub(crate) struct DayStarts {
    pub(super) numbers: Vec<i16>,
    pub(super) names: Vec<String>,
    /// `None` for a product that is left out.
    pub(super) starts: Vec<Option<OffsetDateTime>>,
}

impl DayStarts {
    /// `start` gives `None` to leave a product out.
    pub(crate) fn new(
        products: &[(&Product, AdmissionDays)],
        start: impl Fn(&AdmissionDays) -> Option<Timestamp>,
    ) -> Self {
        let mut all = Self::default();
        for (product, days) in products {
            all.numbers.push(product.number.cast_signed());
            all.names.push(product.body.tier.to_string());
            all.starts.push(start(days).map(Timestamp::to_datetime));
        }
        all
    }
}

/// Much cheaper than loading the concert.
pub(crate) async fn has_windows(db: &Db, concert: &ConcertName) -> Result<bool, DbError> {
    Ok(!db.query(HAS_WINDOWS.sql, &[&concert.as_str()]).await?.is_empty())
}

pub(crate) async fn load_exits(db: &Db, ticket: Uuid) -> Result<Vec<TicketExitRow>, DbError> {
    Ok(db.query(EXITS.sql, &[&ticket]).await?.iter().map(TicketExitRow::read).collect())
}

/// Records an admission together with its exit. The ticket does not change.
pub(crate) async fn record_visit(
    db: &Db,
    code: &TicketCode,
    is_copy: bool,
    scan: Uuid,
    at: Timestamp,
) -> Result<(), DbError> {
    let (at, concert) = (at.to_datetime(), code.concert.as_str());
    let report_to = is_copy.then_some(code.region.as_str());
    db.execute(RECORD_VISIT.sql, &[&code.ticket, &at, &concert, &scan, &report_to]).await.map(drop)
}

/// Of the void and used tickets and copies, lists those without windows or with an admission today.
pub(crate) async fn list_used(
    db: &Db,
    concert_id: i32,
    concert: &ConcertName,
    days: &DayStarts,
) -> Result<HashSet<Uuid>, DbError> {
    let (DayStarts { numbers, names, starts }, concert) = (days, concert.as_str());
    let rows = db.query(USED_TODAY.sql, &[&concert_id, &concert, numbers, names, starts]).await?;
    Ok(rows.iter().map(|row| row.get("ticket_id")).collect())
}

/// All admissions of the tickets and copies of these products, also those that have ended.
pub(crate) async fn list_visits(
    db: &Db,
    concert_id: i32,
    concert: &ConcertName,
    DayStarts { numbers, names, .. }: &DayStarts,
) -> Result<Vec<TicketVisitRow>, DbError> {
    let rows = db.query(VISITS.sql, &[&concert_id, &concert.as_str(), numbers, names]).await?;
    Ok(rows.iter().map(TicketVisitRow::read).collect())
}
