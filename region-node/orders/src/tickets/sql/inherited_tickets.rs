//! Copies of tickets around a write-off: their count and import before it, and afterwards their
//! way from the heir to its backup region.
//!
//! Changes are numbered as in [`super::ticket_copies`].

use super::admitted_codes;
use super::door_events::WrongAdmission;
use super::ticket_copies::{self, ChangeWindow};
use super::tickets::note_unreadable;
use crate::tickets::door::report_wrong_admission;
use region_api::wire::ticket_copies::{CopiedSales, CopiedTierSales};
use region_api::wire::{CopyPosition, SoldTicket, TicketChangesAnswer};
use region_api::{ConcertName, RegionName, TierName, Timestamp};
use serde_json::json;
use std::collections::BTreeSet;
use store::concerts::concert_lock::record_operator_action;
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _, execute, query, to_i64};
use tokio_postgres::Row;
use uuid::Uuid;

/// A cancellation that voids copies waits for this lock, and so misses none.
const LOCK_COPIES: &str = "LOCK copied_region IN EXCLUSIVE MODE";

statements! {
    CHANGED_COPIES finds ["ticket_copy_changed(region, changed_in)"] = "
SELECT ticket_id, changed_in, to_json(c)::text AS ticket FROM ticket_copy c
WHERE region = $1 AND changed_in > $2 AND changed_in > 0
ORDER BY changed_in FETCH FIRST ($3) ROWS WITH TIES";

    /// A database that began after the write-off at `$2` has the unrefunded tickets as its first
    /// sales, and knows nothing of the refunded ones. A pass counts in each of its pools.
    COUNT_COPIES finds ["ticket_copy_changed(region)"] = "
WITH copied AS MATERIALIZED (
    SELECT concert, tier, count(*) FILTER (WHERE issued_at > $2 OR refund_id IS NULL) AS sold,
           count(*) FILTER (WHERE issued_at > $2 AND refunded) AS refunded,
           range_agg(int4range(seat, seat + 1))
               FILTER (WHERE seat IS NOT NULL AND NOT refunded) AS seats
    FROM ticket_copy WHERE region = $1 AND changed_in > 0 GROUP BY concert, tier
)
SELECT concert, coalesce(pool.name, tier) AS tier, sum(sold)::bigint AS sold,
       sum(refunded)::bigint AS refunded, range_agg(seats) AS seats
FROM copied LEFT JOIN LATERAL (
    SELECT (SELECT name FROM tier n WHERE n.concert_id = pass.concert_id AND n.tier = taken)
    FROM tier pass, unnest(pass.takes) taken
    WHERE pass.concert_id = (SELECT concert_id FROM concert c WHERE c.concert = copied.concert)
        AND pass.name = copied.tier OFFSET 0
) pool ON true
GROUP BY 1, 2";

    /// Either side may be newer, so a ticket only goes from valid to used to void. The later
    /// admission counts, because it may be that of a further day.
    MERGE_COPIES finds [] = "
INSERT INTO ticket_copy AS known
SELECT DISTINCT ON (ticket_id) * FROM json_populate_recordset(NULL::ticket_copy, $1::json) copied
WHERE (SELECT archived_at FROM concert c WHERE c.concert = copied.concert) IS NULL
ON CONFLICT (ticket_id) DO UPDATE SET status = excluded.status,
    used_at = greatest(known.used_at, excluded.used_at), refunded = excluded.refunded,
    refund_id = excluded.refund_id, voided_at = coalesce(known.voided_at, excluded.voided_at)
WHERE NOT known.refunded AND (excluded.refunded OR (known.status, excluded.status)
    IN (('valid', 'used'), ('valid', 'void'), ('used', 'void'))
    OR known.status = 'used' AND excluded.used_at > known.used_at)
RETURNING ticket_id";

    /// The side with more transfers has the present owner, whichever has the later status.
    MERGE_TRANSFERS finds [] = "
INSERT INTO ticket_copy AS known
SELECT DISTINCT ON (ticket_id) * FROM json_populate_recordset(NULL::ticket_copy, $1::json) copied
WHERE transfers > 0 AND (SELECT archived_at FROM concert c WHERE c.concert = copied.concert) IS NULL
ORDER BY ticket_id, transfers DESC
ON CONFLICT (ticket_id) DO UPDATE SET owner_hash = excluded.owner_hash, code = excluded.code,
    holder_hash = excluded.holder_hash, transfers = excluded.transfers,
    link_digest = excluded.link_digest
WHERE excluded.transfers > coalesce(known.transfers, 0)
RETURNING ticket_id";

    /// The side with more former seats has the present one.
    MERGE_SEATS finds [] = "
INSERT INTO ticket_copy AS known
SELECT DISTINCT ON (ticket_id) * FROM json_populate_recordset(NULL::ticket_copy, $1::json) copied
WHERE former_seats IS NOT NULL
    AND (SELECT archived_at FROM concert c WHERE c.concert = copied.concert) IS NULL
ORDER BY ticket_id, jsonb_array_length(former_seats) DESC
ON CONFLICT (ticket_id) DO UPDATE SET seat = excluded.seat, former_seats = excluded.former_seats
WHERE jsonb_array_length(excluded.former_seats)
    > coalesce(jsonb_array_length(known.former_seats), 0)
RETURNING ticket_id";

    /// Adds refunded parts of prices.
    MERGE_PARTS finds [] = "
INSERT INTO ticket_copy AS known
SELECT DISTINCT ON (ticket_id) * FROM json_populate_recordset(NULL::ticket_copy, $1::json) copied
WHERE line ? 'refunds'
    AND (SELECT archived_at FROM concert c WHERE c.concert = copied.concert) IS NULL
ON CONFLICT (ticket_id) DO UPDATE SET line = excluded.line
WHERE has_more_parts(excluded.line, known.line)
RETURNING ticket_id";

    /// Adds the refunds that staff have paid by hand.
    MERGE_PAID finds [] = "
INSERT INTO ticket_copy AS known
SELECT DISTINCT ON (ticket_id) * FROM json_populate_recordset(NULL::ticket_copy, $1::json) copied
WHERE paid_refunds IS NOT NULL
    AND (SELECT archived_at FROM concert c WHERE c.concert = copied.concert) IS NULL
ON CONFLICT (ticket_id) DO UPDATE SET paid_refunds = known.paid_refunds || excluded.paid_refunds
WHERE (known.paid_refunds @> excluded.paid_refunds) IS NOT TRUE
RETURNING ticket_id";
}

/// How far the tickets of a written-off region are copied from its heir.
#[derive(Debug)]
pub struct InheritedPosition {
    /// The last copied change.
    pub position: CopyPosition,
    /// Whether no change was left at the last message.
    pub is_complete: bool,
}

/// Loads about `most` copies that changed after `copied`, of what a region sold until its
/// write-off.
pub async fn changes(
    db: &Db,
    sold_by: &RegionName,
    written_off_at: Timestamp,
    copied: Option<&CopyPosition>,
    most: usize,
) -> Result<TicketChangesAnswer, DbError> {
    let client = db.client().await?;
    // A further write-off adds tickets without changing them, so the copying begins again.
    let window = ChangeWindow::open(&client, copied, &format!("@{}", written_off_at.ms())).await?;
    let (region, limit) = (sold_by.as_str(), to_i64(most as u64));
    let rows = query(&client, CHANGED_COPIES.sql, &[&region, &window.after, &limit]).await?;

    let read = |row: &Row| {
        ticket_copies::read(row).inspect_err(|it| note_unreadable(row.get("ticket_id"), it)).ok()
    };
    let tickets = rows.iter().filter_map(read).filter(|it| it.issued_at <= written_off_at);
    Ok(TicketChangesAnswer { tickets: tickets.collect(), ..window.close(&rows, most) })
}

/// Loads how far the tickets of a written-off region are copied from its heir.
pub async fn position(db: &Db, sold_by: &RegionName) -> Result<Option<InheritedPosition>, DbError> {
    let select = "SELECT database, change, is_complete FROM inherited_region WHERE region = $1";
    Ok(db.query_opt(select, &[&sold_by.as_str()]).await?.map(|row| InheritedPosition {
        position: CopyPosition { database: row.get("database"), change: row.number("change") },
        is_complete: row.get("is_complete"),
    }))
}

/// Stores an heir's answer to a request that was made at `before`. Without effect if another node
/// has stored an answer since.
pub async fn store(
    db: &Db,
    sold_by: &RegionName,
    before: Option<&CopyPosition>,
    answer: &TicketChangesAnswer,
) -> Result<(), DbError> {
    let advance = "
        INSERT INTO inherited_region AS known VALUES ($1, $2, $3, $4)
        ON CONFLICT (region) DO UPDATE SET database = $2, change = $3, is_complete = $4
        WHERE known.database = $5 AND known.change = $6";
    let (database, change) = (&answer.position.database, to_i64(answer.position.change));
    let (region, is_complete) = (sold_by.as_str(), !answer.more && !answer.is_blocked);
    let (old_database, old_change) =
        before.map(|at| (at.database.as_str(), to_i64(at.change))).unzip();
    let tickets = serde_json::to_string(&answer.tickets).map_err(corrupt)?;

    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    tx.batch_execute(LOCK_COPIES).await?;
    let advanced = execute(
        &tx,
        advance,
        &[&region, database, &change, &is_complete, &old_database, &old_change],
    )
    .await?;
    if advanced > 0 {
        execute(&tx, ticket_copies::STORE.sql, &[&tickets]).await?;
    }
    Ok(tx.commit().await?)
}

/// Whether this region has copied a region before its write-off, or from others since.
pub async fn has_copied(
    db: &Db,
    sold_by: &RegionName,
    written_off_at: Timestamp,
) -> Result<bool, DbError> {
    let select = "
        SELECT FROM copied_region WHERE region = $1 AND copied_since <= $2 AND NOT is_replaced
        UNION ALL SELECT FROM inherited_region WHERE region = $1";
    Ok(!db.query(select, &[&sold_by.as_str(), &written_off_at.to_datetime()]).await?.is_empty())
}

/// Records that no other region has further copies of a written-off region.
pub async fn mark_collected(db: &Db, sold_by: &RegionName) -> Result<(), DbError> {
    let insert = "INSERT INTO inherited_region VALUES ($1, '', 0, true) ON CONFLICT DO NOTHING";
    db.execute(insert, &[&sold_by.as_str()]).await.map(drop)
}

/// Adds missing copies, admissions, transfers and refunds. Returns the number of changed copies.
/// The changes of an `operator` go into the audit log.
pub async fn merge(
    db: &Db,
    tickets: &[SoldTicket],
    operator: Option<&str>,
) -> Result<u64, DbError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    tx.batch_execute(LOCK_COPIES).await?;
    let tickets = json!(tickets);
    let ids =
        |rows: Vec<Row>| rows.iter().map(|it| it.get::<_, Uuid>("ticket_id")).collect::<Vec<_>>();

    // Transfers come first, so that the new owner's admission replaces that of a former code.
    let transferred = ids(query(&tx, MERGE_TRANSFERS.sql, &[&tickets]).await?);
    let reopened = admitted_codes::reopen_copies(&tx, &transferred).await?;
    let mut others = ids(query(&tx, MERGE_COPIES.sql, &[&tickets]).await?);
    others.extend(ids(query(&tx, MERGE_SEATS.sql, &[&tickets]).await?));
    others.extend(ids(query(&tx, MERGE_PARTS.sql, &[&tickets]).await?));
    others.extend(ids(query(&tx, MERGE_PAID.sql, &[&tickets]).await?));

    let changed = BTreeSet::from_iter(transferred.iter().chain(&others)).len() as u64;
    if let Some(operator) = operator.filter(|_| changed > 0) {
        let details = json!({ "tickets": changed });
        record_operator_action(&tx, operator, "import ticket copies", &details).await?;
    }
    tx.commit().await?;
    for ticket in reopened {
        report_wrong_admission(ticket, WrongAdmission::Void);
    }
    Ok(changed)
}

/// Counts the copies of a region's tickets. `written_off_at`: its former write-off.
pub async fn count(
    db: &Db,
    region: &RegionName,
    written_off_at: Option<Timestamp>,
) -> Result<CopiedSales, DbError> {
    let since = written_off_at.unwrap_or(Timestamp::from_ms(0)).to_datetime();
    let mut copied = CopiedSales::default();
    for row in db.query(COUNT_COPIES.sql, &[&region.as_str(), &since]).await? {
        copied.tiers.push(CopiedTierSales {
            concert: ConcertName::new(row.get("concert")).map_err(corrupt)?,
            tier: TierName::new(row.get("tier")).map_err(corrupt)?,
            sold: row.number("sold"),
            refunded: row.number("refunded"),
            seats: row.seats("seats")?,
        });
    }
    for row in db.query("SELECT region FROM inherited_region WHERE is_complete", &[]).await? {
        copied.inherited.push(RegionName::new(row.get("region")).map_err(corrupt)?);
    }
    Ok(copied)
}

fn corrupt(error: impl std::fmt::Display) -> DbError {
    DbError::Corrupt(format!("the copy of a ticket: {error}"))
}
