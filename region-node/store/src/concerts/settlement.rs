//! The stages of a concert after its sale: settling, settled and archived.
//!
//! Archiving deletes the concert's row of `concert_lock`. From that commit on no transaction moves
//! its tickets and no node loads it. `orders::settlement::archive` deletes the other rows later.

use super::concert_lock::{limit_waits, record_operator_action};
use crate::db::statements::statements;
use crate::db::{Db, DbError, ReadColumns as _, execute, query, query_one};
use crate::limits::DEFINITION_LOCK_WAIT;
use deadpool_postgres::{GenericClient, Transaction};
use region_api::wire::ConcertDefinition;
use region_api::wire::settlement::{
    SettlementRefused, SettlementRequest, SettlementStage, SettlementStatus,
};
use region_api::{ConcertName, Timestamp};
use serde_json::json;
use time::OffsetDateTime;
use tokio_postgres::Row;

statements! {
    /// The counters have a pass once for each of its pools.
    STORE_SUMMARY finds ["reservation_pkey(concert_id)"] = "
WITH repeated AS MATERIALIZED (
    SELECT sum(quantity * (cardinality(pools) - 1)) FILTER (WHERE state IN ('sold', 'refunded'))
               AS sales,
           sum(refunded_tickets * (cardinality(pools) - 1)) AS refunds
    FROM reservation
    WHERE concert_id = $1 AND EXISTS (SELECT FROM tier WHERE concert_id = $1 AND takes IS NOT NULL)
)
UPDATE concert SET (tickets_sold, tickets_refunded) = (
    SELECT coalesce(sum(sold), 0) - coalesce(sales, 0),
           coalesce(sum(refunded), 0) - coalesce(refunds, 0)
    FROM quota WHERE concert_id = $1)
FROM repeated WHERE concert_id = $1";

    /// `searches` includes those that have not begun yet. A message to buyers that no node begins
    /// counts only for a minute, because the region may have no mail server.
    STATUS finds [
        "payment_reservation(concert_id)", "refund_concert(concert_id)", "payment_search",
        "notification_reservation(concert_id)", "ticket_copy_ended(concert)",
        "invoice_due_pkey(concert_id)", "ticket_copy_parts_due(region, issued_at)",
    ] = "
SELECT c.concert, c.starts_at, c.ends_at, c.archive_sha256,
       c.cancelled_at IS NOT NULL AS cancelled,
       c.cancelled_at IS NOT NULL OR coalesce(c.sale_closes_at <= now(), false) AS ended,
       c.closed_at IS NOT NULL AS closed, c.settling_since IS NOT NULL AS settling,
       c.settled_at IS NOT NULL AS settled, c.archived_at IS NOT NULL AS archived,
       c.deleted_at IS NOT NULL AS deleted, c.voiding_due_at IS NOT NULL AS voiding,
       (SELECT halt_reason FROM concert_lock l WHERE l.concert_id = c.concert_id) AS halt_reason,
       (SELECT count(*) FROM restore_search) AS restores,
       CASE WHEN c.draw_name IS NOT NULL THEN (
            SELECT o.draw_name FROM concert o
            WHERE o.draw_name = c.draw_name AND o.closed_at IS NULL
              AND NOT EXISTS (SELECT FROM draw d WHERE d.draw = c.draw_name AND d.state = 'done')
            LIMIT 1) END AS running_draw,
       (SELECT coalesce(sum(held_in - released - sold), 0)::bigint FROM quota q
        WHERE q.concert_id = c.concert_id) AS held,
       (SELECT count(*) FILTER (WHERE NOT isempty(free_seats) OR NOT isempty(returning_seats))
        FROM quota q WHERE q.concert_id = c.concert_id
            AND (SELECT mode = 'arbiters' FROM region)) AS returns,
       (SELECT count(*) FILTER (WHERE status = 'open') FROM payment p
        WHERE p.concert_id = c.concert_id) AS payments,
       (SELECT count(*) FILTER (WHERE done_at IS NULL AND status <> 'failed') FROM refund r
        WHERE r.concert_id = c.concert_id) AS refunds,
       (SELECT count(*) FILTER (WHERE done_at IS NULL AND status = 'failed') FROM refund r
        WHERE r.concert_id = c.concert_id) AS failed_refunds,
       (SELECT count(*) FILTER (WHERE done_at IS NULL) FROM hand_refund h
        WHERE h.concert_id = c.concert_id) AS hand_refunds,
       (SELECT count(*) FILTER (WHERE status = 'cancelled' AND check_after < 'infinity')
        FROM payment p WHERE p.concert_id = c.concert_id) AS rechecks,
       (SELECT count(*) FILTER (WHERE state = 'waiting') FROM notification n
        WHERE n.concert_id = c.concert_id)
       + (SELECT count(*) FROM message m WHERE m.concert_id = c.concert_id AND mailed_to IS NOT NULL
            AND (listed_to_entry IS DISTINCT FROM -1 OR answered_at > now() - interval '1 min'))
           AS messages,
       (SELECT count(*) FROM invoice_due d WHERE d.concert_id = c.concert_id) AS invoices,
       (SELECT count(*) FILTER (WHERE (refund_owed OR refunded AND refund_checked IS NULL)
            AND issued_at
            <= (SELECT written_off_at FROM copied_write_off w WHERE w.region = t.region))
        FROM ticket_copy t WHERE t.concert = c.concert AND status <> 'valid')
       + (SELECT count(*) FILTER (WHERE t.concert = c.concert) FROM copied_write_off w
          CROSS JOIN LATERAL (
            SELECT concert FROM ticket_copy
            WHERE region = w.region AND issued_at <= w.written_off_at AND parts_due
            ORDER BY issued_at OFFSET 0) t) AS owed_copies,
       greatest((SELECT count(*) FROM payment_search WHERE try_after < 'infinity'), (
            SELECT count(*) FROM copied_write_off
            WHERE copied_since <= written_off_at AND written_off_at <> ALL (ARRAY(
                SELECT s.written_off_at FROM payment_search s WHERE try_after = 'infinity'))
       )) AS searches
FROM concert c WHERE c.concert = ANY ($1::text[])";
}

/// Why concerts of a standalone region did not get their next stage.
#[derive(Debug, thiserror::Error)]
pub enum SettlementError {
    /// The rules forbid it.
    #[error(transparent)]
    Refused(#[from] SettlementRefused),
    /// See [`DbError`].
    #[error(transparent)]
    Db(#[from] DbError),
}

/// Loads the status of those concerts that exist or were archived.
pub async fn load(db: &Db, concerts: &[ConcertName]) -> Result<Vec<SettlementStatus>, DbError> {
    load_in(&db.client().await?, concerts).await
}

async fn load_in(
    client: &impl GenericClient,
    concerts: &[ConcertName],
) -> Result<Vec<SettlementStatus>, DbError> {
    let names: Vec<&str> = concerts.iter().map(ConcertName::as_str).collect();
    query(client, STATUS.sql, &[&names]).await?.iter().map(read_status).collect()
}

fn read_status(row: &Row) -> Result<SettlementStatus, DbError> {
    let stages = [
        ("archived", SettlementStage::Archived),
        ("settled", SettlementStage::Settled),
        ("settling", SettlementStage::Settling),
        ("ended", SettlementStage::Ended),
    ];
    let reached = stages.into_iter().find(|(column, _)| row.get(column));
    let stage = reached.map_or(SettlementStage::Selling, |(_, stage)| stage);
    let concert = ConcertName::new(row.get("concert"));
    Ok(SettlementStatus {
        concert: concert.map_err(|error| DbError::Corrupt(error.to_string()))?,
        stage,
        ends_at: row.get::<_, Option<_>>("ends_at").map(Timestamp::from_datetime),
        starts_at: row.get::<_, Option<_>>("starts_at").map(Timestamp::from_datetime),
        cancelled: row.get("cancelled"),
        waits_for: open_work(row, stage),
        archive_sha256: row.get("archive_sha256"),
    })
}

fn open_work(row: &Row, stage: SettlementStage) -> Vec<String> {
    let mut work = Vec::new();
    if stage == SettlementStage::Archived {
        work.extend((!row.get::<_, bool>("deleted")).then(|| "the deletion of its rows".into()));
        return work;
    }
    if let Some(reason) = row.get::<_, Option<&str>>("halt_reason") {
        work.push(format!("an operator, because it is halted: {reason}"));
    }
    if !row.get::<_, bool>("closed") {
        work.push("the answers to its last buyers".to_owned());
    }
    if row.get("voiding") {
        work.push("the end of its cancellation".to_owned());
    }
    let mut counts = vec![
        ("held", "tickets on hold"),
        ("payments", "open payments"),
        ("refunds", "refunds"),
        ("failed_refunds", "failed refunds (see `ops refund list --failed`)"),
        ("hand_refunds", "refunds to pay back by hand (see `ops refund list`)"),
        ("owed_copies", "refunds of tickets of written-off regions"),
        ("invoices", "invoices and credit notes (they need the seller's name and address)"),
    ];
    // A return of seats ends with a commit here after the arbiters have their final figures. That
    // commit would change the books during the audit.
    if stage == SettlementStage::Settling {
        counts.push(("returns", "tiers whose unsold seats go back to the arbiters"));
    }
    // A mail server that is down delays only the archive, which would delete its mails.
    if stage == SettlementStage::Settled {
        // The terms of a shared draw name the tiers of all its concerts.
        let draw = row.get::<_, Option<&str>>("running_draw");
        work.extend(draw.map(|draw| format!("the end of the draw {draw}")));
        counts.push(("restores", "search for the payments that a restore has lost"));
        counts.push(("messages", "unsent mails and webhooks"));
        counts.push(("rechecks", "cancelled payments, which are checked for a day for late money"));
        counts.push(("searches", "searches for payments to written-off regions"));
    }
    for (column, what) in counts {
        if let count @ 1.. = row.number(column) {
            work.push(format!("{count} {what}"));
        }
    }
    work
}

/// The archived ones of these concerts.
pub async fn find_archived(db: &Db, names: &[&str]) -> Result<Vec<String>, DbError> {
    let select = "SELECT concert FROM concert WHERE concert = ANY ($1) AND archived_at IS NOT NULL";
    Ok(db.query(select, &[&names]).await?.iter().map(|row| row.get(0)).collect())
}

/// Brings concerts of a standalone region to a stage, all or none. Idempotent.
pub async fn advance(
    db: &Db,
    request: &SettlementRequest,
    operator: &str,
) -> Result<(), SettlementError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await.map_err(DbError::from)?;
    let names: Vec<&str> = request.concerts.iter().map(ConcertName::as_str).collect();
    let lock = "SELECT FROM concert WHERE concert = ANY ($1) ORDER BY concert FOR NO KEY UPDATE";
    query(&tx, lock, &[&names]).await?;
    let now = Timestamp::from_datetime(query_one(&tx, "SELECT now()", &[]).await?.get(0));
    let changes = request.changes(&load_in(&tx, &request.concerts).await?, now)?;
    for concert in &changes.concerts {
        let sha256 = changes.archives.get(concert).map(String::as_str);
        set_stage(&tx, concert, changes.stage, sha256, operator).await?;
    }
    Ok(tx.commit().await.map_err(DbError::from)?)
}

/// Gives a concert the stage that the arbiters have decided. An archived concert that this database
/// never had gets its summary row, so that late copies of its tickets are refused. Idempotent.
///
/// Fails with [`DbError::is_busy`] if the concert stays locked, because heartbeats wait meanwhile.
pub async fn follow_arbiters(
    db: &Db,
    concert: &ConcertName,
    definition: &ConcertDefinition,
    stage: SettlementStage,
    archive_sha256: Option<&str>,
    operator: &str,
) -> Result<(), DbError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    limit_waits(&tx, DEFINITION_LOCK_WAIT).await?;
    if stage == SettlementStage::Archived {
        let insert = "
            INSERT INTO concert (concert, title, venue, starts_at, sale_opens_at, sale_closes_at,
                closed_at, hold_ms, max_per_order, max_per_person, shards)
            SELECT $1, $2, '', $3, now(), now(), now(), 1000, 1, 1, 1
            WHERE NOT EXISTS (SELECT FROM concert WHERE concert = $1)";
        let starts_at: Option<OffsetDateTime> = definition.starts_at.map(Timestamp::to_datetime);
        execute(&tx, insert, &[&concert.as_str(), &definition.title, &starts_at]).await?;
    }
    set_stage(&tx, concert, stage, archive_sha256, operator).await?;
    Ok(tx.commit().await?)
}

async fn set_stage(
    tx: &Transaction<'_>,
    concert: &ConcertName,
    stage: SettlementStage,
    archive_sha256: Option<&str>,
    operator: &str,
) -> Result<(), DbError> {
    let (action, column) = match stage {
        SettlementStage::Selling | SettlementStage::Ended => return Ok(()),
        SettlementStage::Settling => ("begin settlement", "settling_since"),
        SettlementStage::Settled => ("settle concert", "settled_at"),
        SettlementStage::Archived => ("archive concert", "archived_at"),
    };
    // A region that was away gets several stages at once.
    let update = format!(
        "UPDATE concert SET settling_since = coalesce(settling_since, now()),
             settled_at = coalesce(settled_at, CASE WHEN $2 THEN now() END),
             archived_at = CASE WHEN $3 THEN now() END, archive_sha256 = $4,
             closed_at = coalesce(closed_at, CASE WHEN $3 THEN now() END),
             voiding_due_at = CASE WHEN NOT $3 THEN voiding_due_at END, version = version + 1
         WHERE concert = $1 AND {column} IS NULL RETURNING concert_id"
    );
    let (settled, archived) =
        (stage >= SettlementStage::Settled, stage == SettlementStage::Archived);
    let values = [&concert.as_str() as _, &settled as _, &archived as _, &archive_sha256 as _];
    let Some(row) = query(tx, &update, &values).await?.pop() else { return Ok(()) };
    if archived {
        let concert_id: i32 = row.get("concert_id");
        execute(tx, "DELETE FROM concert_lock WHERE concert_id = $1", &[&concert_id]).await?;
        execute(tx, STORE_SUMMARY.sql, &[&concert_id]).await?;
    }
    record_operator_action(tx, operator, action, &json!({ "concert": concert })).await
}

/// Takes the stage `Settling` back, because the sale is reopened. Without effect in other stages.
pub async fn abandon(db: &Db, concert: &ConcertName) -> Result<(), DbError> {
    let update = "UPDATE concert SET settling_since = NULL, version = version + 1
                  WHERE concert = $1 AND settling_since IS NOT NULL AND settled_at IS NULL";
    db.execute(update, &[&concert.as_str()]).await.map(drop)
}

/// Whether the settlement of a concert has begun. Locks its row, so that the result holds until the
/// transaction ends.
pub(super) async fn has_begun(
    tx: &Transaction<'_>,
    concert: &ConcertName,
) -> Result<bool, DbError> {
    let select =
        "SELECT settling_since IS NOT NULL FROM concert WHERE concert = $1 FOR NO KEY UPDATE";
    Ok(query(tx, select, &[&concert.as_str()]).await?.pop().is_some_and(|row| row.get(0)))
}
