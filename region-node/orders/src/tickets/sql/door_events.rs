//! Check-ins that staff take back, and wrong admissions that doors report afterwards.
//!
//! A ticket whose check-in was taken back is valid again and has no `used_at`. Its event keeps that
//! time, which identifies the admission in messages between regions.

use deadpool_postgres::Transaction;
use region_api::wire::undo_check::{UndoCause, UndoneCheckIn};
use region_api::{RegionName, TicketCode, Timestamp};
use store::db::statements::statements;
use store::db::{Db, DbError, query_opt, to_i64};
use tokio_postgres::Row;
use uuid::Uuid;

statements! {
    /// With the status in its condition, the lock could scan the index of all ended tickets.
    /// A check-in at `$4` or later stays.
    UNDO finds ["ticket_pkey(ticket_id)"] = "
WITH locked AS MATERIALIZED (
    SELECT status, used_at FROM ticket WHERE ticket_id = $1 FOR NO KEY UPDATE
), used AS (
    SELECT * FROM locked WHERE status = 'used' AND used_at < $4
), event AS (
    INSERT INTO door_event (ticket_id, kind, admitted_at, concert)
    SELECT $1, $2::text, date_trunc('milliseconds', used_at), $3::text FROM used
    ON CONFLICT DO NOTHING
)
UPDATE ticket SET status = 'valid', used_at = NULL
WHERE ticket_id = $1 AND EXISTS (SELECT FROM used)";

    /// The report of the event replaces that of the admission.
    UNDO_COPY finds ["ticket_copy_pkey(ticket_id)"] = "
WITH locked AS MATERIALIZED (
    SELECT status, used_at, region FROM ticket_copy WHERE ticket_id = $1 FOR NO KEY UPDATE
), used AS (
    SELECT * FROM locked WHERE status = 'used' AND used_at < $4
), event AS (
    INSERT INTO door_event (ticket_id, kind, admitted_at, concert, report_to)
    SELECT $1, $2::text, date_trunc('milliseconds', used_at), $3::text, region FROM used
    ON CONFLICT DO NOTHING
)
UPDATE ticket_copy SET status = 'valid', used_at = NULL, use_to_report = NULL
WHERE ticket_id = $1 AND EXISTS (SELECT FROM used)";

    /// Always changes the ticket's row, so that its state is copied again. The exit of a guest with
    /// a replaced code is left out: it would keep the owner from passing the ticket on.
    RECORD_UNDONE finds [
        "ticket_pkey(ticket_id)", "door_event_pkey(ticket_id, kind, admitted_at)",
    ] = "
WITH changed AS (
    UPDATE ticket
    SET status = CASE WHEN status = 'used' AND date_trunc('milliseconds', used_at) = $3
                      THEN 'valid' ELSE status END,
        used_at = CASE WHEN date_trunc('milliseconds', used_at) <> $3 THEN used_at END
    WHERE ticket_id = $1 RETURNING concert_id, holder_hash
)
INSERT INTO door_event (ticket_id, kind, admitted_at, at, concert)
SELECT $1, $2::text, $3, $4::timestamptz,
       (SELECT concert FROM concert c WHERE c.concert_id = changed.concert_id)
FROM changed WHERE $2::text <> 'exit' OR holder_hash IS NULL OR NOT EXISTS (
    SELECT FROM door_event WHERE ticket_id = $1 AND kind = 'admitted_void' AND admitted_at = $3)
ON CONFLICT DO NOTHING";

    UNDONE_TO_REPORT finds ["door_event_to_report(report_to)"] = "
SELECT ticket_id, kind, admitted_at, at FROM door_event WHERE report_to = $1 LIMIT $2";

    MARK_UNDONE_REPORTED finds ["door_event_pkey(ticket_id, kind, admitted_at)"] = "
UPDATE door_event SET report_to = NULL WHERE ticket_id = $1 AND kind = $2 AND admitted_at = $3";

    KNOWN_SCAN finds ["door_event_pkey(ticket_id)"] = "
SELECT FROM door_event WHERE ticket_id = $1 AND scan_id = $2 LIMIT 1";

    /// The first request of the same scan may have checked the ticket in just now.
    RECORD_WRONG_ADMISSION finds ["door_event_pkey(ticket_id)"] = "
INSERT INTO door_event (ticket_id, kind, admitted_at, concert, scan_id)
SELECT $1::uuid, $2::text, date_trunc('milliseconds', now()), $3::text, $4::uuid
WHERE NOT EXISTS (SELECT FROM door_event WHERE ticket_id = $1 AND scan_id = $4)
ON CONFLICT DO NOTHING";

    EXITED finds ["door_event_pkey(ticket_id, kind)"] = "
SELECT e.ticket_id FROM unnest($1::uuid[]) asked (ticket_id) CROSS JOIN LATERAL (
    SELECT ticket_id FROM door_event e WHERE e.ticket_id = asked.ticket_id AND kind = 'exit' LIMIT 1
) e LIMIT 1";
}

/// A guest entered with a ticket that the selling region would have refused.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum WrongAdmission {
    /// Another door had admitted the ticket.
    Twice,
    /// The ticket was refunded or disputed, or a transfer had replaced the code.
    Void,
}

/// Makes a used ticket of this region valid again. Returns whether it was used.
pub async fn undo(db: &Db, code: &TicketCode, cause: UndoCause) -> Result<bool, DbError> {
    undo_before(db, UNDO.sql, code, cause, Timestamp::MAX).await
}

/// Like [`undo`], for the copy of a lost region's ticket.
pub(crate) async fn undo_copy(
    db: &Db,
    code: &TicketCode,
    cause: UndoCause,
) -> Result<bool, DbError> {
    undo_before(db, UNDO_COPY.sql, code, cause, Timestamp::MAX).await
}

/// Ends an admission from before the start of a day. One by a concurrent check stays in force.
pub(crate) async fn exit_if_used_before(
    db: &Db,
    code: &TicketCode,
    is_copy: bool,
    start: Timestamp,
) -> Result<(), DbError> {
    let sql = if is_copy { UNDO_COPY.sql } else { UNDO.sql };
    undo_before(db, sql, code, UndoCause::Exit, start).await.map(drop)
}

async fn undo_before(
    db: &Db,
    sql: &str,
    code: &TicketCode,
    cause: UndoCause,
    before: Timestamp,
) -> Result<bool, DbError> {
    let (cause, concert) = (cause.as_str(), code.concert.as_str());
    Ok(db.execute(sql, &[&code.ticket, &cause, &concert, &before.to_datetime()]).await? > 0)
}

/// Loads check-ins that were taken back here, and that the selling region has not recorded.
pub(crate) async fn undone_to_report(
    db: &Db,
    region: &RegionName,
    most: usize,
) -> Result<Vec<UndoneCheckIn>, DbError> {
    let rows = db.query(UNDONE_TO_REPORT.sql, &[&region.as_str(), &to_i64(most as u64)]).await?;
    let read = |row: &Row| UndoneCheckIn {
        ticket: row.get("ticket_id"),
        cause: if row.get::<_, &str>("kind") == "exit" {
            UndoCause::Exit
        } else {
            UndoCause::Mistake
        },
        admitted_at: Timestamp::from_datetime(row.get("admitted_at")),
        undone_at: Timestamp::from_datetime(row.get("at")),
    };
    Ok(rows.iter().map(read).collect())
}

/// Notes that the selling region has recorded this.
pub(crate) async fn mark_reported(db: &Db, undone: &UndoneCheckIn) -> Result<(), DbError> {
    let (cause, admitted_at) = (undone.cause.as_str(), undone.admitted_at.to_datetime());
    db.execute(MARK_UNDONE_REPORTED.sql, &[&undone.ticket, &cause, &admitted_at]).await.map(drop)
}

/// Records that the backup region took back a check-in of this region's ticket.
pub async fn record_undone(db: &Db, undone: &UndoneCheckIn) -> Result<(), DbError> {
    let (admitted_at, at) = (undone.admitted_at.to_datetime(), undone.undone_at.to_datetime());
    let cause = undone.cause.as_str();
    db.execute(RECORD_UNDONE.sql, &[&undone.ticket, &cause, &admitted_at, &at]).await.map(drop)
}

/// Whether an admission by this scan is recorded.
pub(crate) async fn is_scan_known(db: &Db, ticket: Uuid, scan: Uuid) -> Result<bool, DbError> {
    Ok(db.query_opt(KNOWN_SCAN.sql, &[&ticket, &scan]).await?.is_some())
}

/// Records what a door did without a connection. Returns whether that is new.
pub(crate) async fn record_wrong_admission(
    db: &Db,
    code: &TicketCode,
    wrong: WrongAdmission,
    scan: Uuid,
) -> Result<bool, DbError> {
    let kind = match wrong {
        WrongAdmission::Twice => "admitted_twice",
        WrongAdmission::Void => "admitted_void",
    };
    let concert = code.concert.as_str();
    Ok(db.execute(RECORD_WRONG_ADMISSION.sql, &[&code.ticket, &kind, &concert, &scan]).await? > 0)
}

/// Finds one of these locked tickets with which a guest has entered and left.
pub(crate) async fn find_exited(
    tx: &Transaction<'_>,
    tickets: &[Uuid],
) -> Result<Option<Uuid>, DbError> {
    Ok(query_opt(tx, EXITED.sql, &[&tickets]).await?.map(|row| row.get("ticket_id")))
}
