//! Copies of tickets in the backup region of the one that sold them.
//!
//! The selling region numbers changes by transaction ([`changes`]). The backup region stores them
//! together with its new position ([`store`]), so messages can be lost, repeated and reordered.
//! What it admitted while the selling region was lost is reported until that one has recorded it
//! ([`record_uses`]).

use super::door_events::WrongAdmission;
use super::tickets::{CheckInResult, EndedTickets, TicketRow, used_before};
use deadpool_postgres::GenericClient;
use region_api::wire::{CopyPosition, SoldTicket, TicketChangesAnswer, TicketUse};
use region_api::{ConcertName, RegionName, Timestamp};
use std::time::Duration;
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _, execute, query, query_one, to_i64};
use time::OffsetDateTime;
use tokio_postgres::Row;
use uuid::Uuid;

statements! {
    /// Includes all tickets of the last transaction.
    CHANGES finds [
        "ticket_changed(changed_in)", "reservation_pkey(concert_id, entry)",
        "ticket_pkey(ticket_id)", "payment_pkey(intent)",
    ] = "
SELECT t.*, CASE WHEN t.status = 'void' THEN
    (SELECT voided_at FROM ticket v WHERE v.ticket_id = t.ticket_id) END AS voided_at,
    CASE WHEN t.seat IS NOT NULL THEN
    (SELECT former_seats FROM ticket v WHERE v.ticket_id = t.ticket_id) END AS former_seats,
    CASE WHEN t.paid_by IS NOT NULL THEN
    (SELECT paid_refunds FROM ticket v WHERE v.ticket_id = t.ticket_id) END AS paid_refunds,
    (SELECT nullif(provider = 'stripe_test', false) FROM payment p WHERE p.intent = t.intent)
        AS is_test,
    NULL::text AS name
FROM ticket_with_seat t
WHERE changed_in > $1
ORDER BY changed_in FETCH FIRST ($2) ROWS WITH TIES";

    /// Changes every row, also of a ticket that was used or voided here, so that its state is
    /// copied again. Returns the wrong admissions. `$3` has the ids of messages to the seller's
    /// system; it is empty if the region sends none. Rows are changed by key, because a ticket may
    /// have got another `ctid` during the wait for its lock. An admission that was taken back since
    /// is skipped. Locks tickets in the same order as refunds, so that they cannot deadlock.
    /// An admission that is already recorded as void, like that of a replaced code, uses nothing.
    RECORD_USES finds [
        "ticket_pkey(ticket_id)", "door_event_pkey(ticket_id)", "door_event_pkey(ticket_id, kind)",
    ] = "
WITH known AS MATERIALIZED (
    SELECT reported.ticket_id, reported.used_at, reported.notification_id,
           t.used_at AS used_here_at, t.status, t.concert_id, t.entry
    FROM (
        SELECT sent.* FROM unnest($1::uuid[], $2::timestamptz[], $3::uuid[])
            sent (ticket_id, used_at, notification_id)
        CROSS JOIN LATERAL (SELECT * FROM ticket t WHERE t.ticket_id = sent.ticket_id LIMIT 1) t
        ORDER BY t.concert_id, t.entry, t.number OFFSET 0
    ) reported
    CROSS JOIN LATERAL (
        SELECT used_at, status, concert_id, entry FROM ticket t
        WHERE t.ticket_id = reported.ticket_id LIMIT 1
        FOR NO KEY UPDATE
    ) t
    WHERE reported.used_at <> ALL (ARRAY(
        SELECT admitted_at FROM door_event e
        WHERE e.ticket_id = reported.ticket_id AND kind NOT LIKE 'admitted%'))
), counted AS MATERIALIZED (
    SELECT * FROM known WHERE used_at <> ALL (ARRAY(
        SELECT admitted_at FROM door_event e
        WHERE e.ticket_id = known.ticket_id AND kind = 'admitted_void'))
), recorded AS (
    UPDATE ticket t
    SET status = CASE WHEN t.status = 'valid' AND t.ticket_id IN (SELECT ticket_id FROM counted)
                      THEN 'used' ELSE t.status END,
        used_at = coalesce(
            t.used_at, (SELECT min(used_at) FROM counted WHERE ticket_id = t.ticket_id))
    WHERE t.ticket_id = ANY (ARRAY(SELECT ticket_id FROM known))
), messages AS (
    INSERT INTO notification (notification_id, channel, event, concert_id, entry, ticket_id)
    SELECT notification_id, 'webhook', 'ticket.checked_in', concert_id, entry, ticket_id
    FROM counted WHERE status = 'valid' AND notification_id IS NOT NULL
)
INSERT INTO door_event (ticket_id, kind, admitted_at, concert)
SELECT ticket_id, CASE WHEN used_here_at IS NULL THEN 'admitted_void' ELSE 'admitted_twice' END,
       used_at, (SELECT concert FROM concert c WHERE c.concert_id = counted.concert_id)
FROM counted WHERE date_trunc('milliseconds', used_here_at) <> used_at
    OR status = 'void' AND used_here_at IS NULL
ON CONFLICT DO NOTHING RETURNING ticket_id, kind = 'admitted_void' AS is_void";

    USES_TO_REPORT finds ["ticket_copy_use_to_report(region)"] = "
SELECT ticket_id, used_at FROM ticket_copy WHERE region = $1 AND use_to_report LIMIT $2";

    /// A guest may have left and entered again during the report. That admission is not reported.
    MARK_REPORTED finds ["ticket_copy_pkey(ticket_id)"] = "
UPDATE ticket_copy SET use_to_report = NULL
WHERE ticket_id = ANY ($1::uuid[]) AND date_trunc('milliseconds', used_at)
    = ($2::timestamptz[])[array_position($1::uuid[], ticket_id)]";

    ENDED_COPIES finds ["ticket_copy_ended(concert)"] = "
SELECT ticket_id, status FROM ticket_copy
WHERE concert = $1 AND status <> 'valid' AND region = $2 AND issued_at <= $3";

    /// The selling region sends a ticket again after it has recorded a reported use.
    /// An older copy of its database takes back no refund, transfer or change of the seat.
    STORE finds [] = "
INSERT INTO ticket_copy AS known
SELECT * FROM json_populate_recordset(NULL::ticket_copy, $1::text::json) copied
WHERE (SELECT archived_at FROM concert c WHERE c.concert = copied.concert) IS NULL
ON CONFLICT (ticket_id) DO UPDATE SET status = excluded.status, used_at = excluded.used_at,
    intent = excluded.intent, code = excluded.code, refunded = excluded.refunded,
    refund_id = excluded.refund_id, owner_hash = excluded.owner_hash,
    holder_hash = excluded.holder_hash, transfers = excluded.transfers,
    voided_at = coalesce(known.voided_at, excluded.voided_at), link_digest = excluded.link_digest,
    is_test = coalesce(known.is_test, excluded.is_test),
    paid_refunds = (
        SELECT array_agg(DISTINCT id) FROM unnest(known.paid_refunds || excluded.paid_refunds) id),
    (seat, former_seats) = (
        SELECT * FROM (
            VALUES (excluded.seat, excluded.former_seats), (known.seat, known.former_seats)
        ) either (seat, former_seats)
        ORDER BY jsonb_array_length(either.former_seats) DESC NULLS LAST,
                 either.former_seats -> -1 ->> 'until' DESC LIMIT 1),
    line = CASE WHEN has_more_parts(known.line, excluded.line) THEN known.line
                ELSE coalesce(excluded.line, known.line) END
WHERE known.use_to_report IS NULL AND (excluded.refunded, coalesce(excluded.transfers, 0))
    >= (known.refunded, coalesce(known.transfers, 0))";

    REPORT_USES_AGAIN finds ["ticket_copy_changed(region, changed_in)"] = "
UPDATE ticket_copy SET use_to_report = true
WHERE region = $1 AND changed_in > 0 AND used_at IS NOT NULL AND NOT refunded";

    READ_COPY finds ["ticket_copy_pkey(ticket_id)"] = "
SELECT to_json(c)::text AS ticket FROM ticket_copy c WHERE ticket_id = $1";

    COPIES_OF_BUYER finds ["ticket_copy_user(user_hash)"] = "
SELECT to_json(c)::text AS ticket FROM unnest($1::uuid[]) u (user_hash)
CROSS JOIN LATERAL (SELECT * FROM ticket_copy c WHERE c.user_hash = u.user_hash LIMIT $2) c";

    CHECK_IN_COPY finds ["ticket_copy_pkey(ticket_id)"] = "
WITH used AS (
    UPDATE ticket_copy SET status = 'used', used_at = date_trunc('milliseconds', now()),
        use_to_report = true
    WHERE ticket_id = $1 AND status = 'valid' AND (holder_hash IS NULL OR holder_hash = $3)
    RETURNING used_at, concert
), scan AS (
    INSERT INTO door_event (ticket_id, kind, admitted_at, concert, scan_id, holder_hash)
    SELECT $1, 'admitted', used_at, concert, $2::uuid, $3 FROM used
    ON CONFLICT DO NOTHING
)
SELECT used_at FROM used";

    COPY_USED finds ["ticket_copy_pkey(ticket_id)"] = "
SELECT status, used_at, (holder_hash <> $2) IS TRUE AS is_replaced
FROM ticket_copy WHERE ticket_id = $1";
}

/// Tickets of this region that have changed.
#[derive(Debug)]
pub struct TicketChanges {
    /// How far they go.
    pub position: CopyPosition,
    /// Whether more follow.
    pub more: bool,
    /// Whether more wait for the end of an old transaction.
    pub is_blocked: bool,
    /// The tickets, oldest change first.
    pub tickets: Vec<TicketRow>,
}

/// The changes to read for one message.
///
/// A transaction that is open can still commit a change with a lower number than those read. So the
/// position stays before the oldest open one, and later changes are sent again until it has ended.
pub(super) struct ChangeWindow {
    database: String,
    /// The last change that is copied.
    pub(crate) after: i64,
    oldest_open: u64,
}

impl ChangeWindow {
    /// To be called before the changes are read. A position with another `suffix` does not count.
    pub(super) async fn open(
        client: &impl GenericClient,
        copied: Option<&CopyPosition>,
        suffix: &str,
    ) -> Result<Self, DbError> {
        let now = "SELECT database_identity() || $1::text AS database,
                          pg_snapshot_xmin(pg_current_snapshot())::text::bigint AS change";
        let now = query_one(client, now, &[&suffix]).await?;
        let (database, oldest_open): (String, _) = (now.get("database"), now.number("change"));
        let copied = copied.filter(|at| at.database == database && at.change < oldest_open);
        Ok(Self { database, after: copied.map_or(0, |at| to_i64(at.change)), oldest_open })
    }

    /// The answer for these rows, without their tickets. `most` rows were asked for.
    pub(super) fn close(self, rows: &[Row], most: usize) -> TicketChangesAnswer {
        let ended = rows.partition_point(|row| row.number("changed_in") < self.oldest_open);
        let last = rows[..ended].last().map(|row| row.number("changed_in"));
        let change = last.unwrap_or(self.after.unsigned_abs());
        TicketChangesAnswer {
            position: CopyPosition { database: self.database, change },
            more: rows.len() >= most && ended > 0,
            is_blocked: rows.len() >= most && ended == 0,
            tickets: Vec::new(),
        }
    }
}

/// Loads about `most` tickets of this region that changed after `copied`; from the beginning if
/// that is a position in another database, or in a newer copy of this one.
pub async fn changes(
    db: &Db,
    copied: Option<&CopyPosition>,
    most: usize,
) -> Result<TicketChanges, DbError> {
    let client = db.client().await?;
    let window = ChangeWindow::open(&client, copied, "").await?;
    let rows = query(&client, CHANGES.sql, &[&window.after, &to_i64(most as u64)]).await?;
    let TicketChangesAnswer { position, more, is_blocked, .. } = window.close(&rows, most);
    // A damaged ticket is logged, and must not stop the copying of all others.
    let tickets = rows.iter().filter_map(|row| TicketRow::read(row).ok()).collect();
    Ok(TicketChanges { position, more, is_blocked, tickets })
}

/// Records that the backup region admitted tickets of this region. Returns those that were admitted
/// here too.
pub async fn record_uses(db: &Db, uses: &[TicketUse]) -> Result<Vec<Uuid>, DbError> {
    let wrong = record_admissions(db, uses).await?.into_iter();
    Ok(wrong.filter(|(_, how)| *how == WrongAdmission::Twice).map(|(ticket, _)| ticket).collect())
}

/// Like [`record_uses`], but also returns the tickets that were void.
pub(crate) async fn record_admissions(
    db: &Db,
    uses: &[TicketUse],
) -> Result<Vec<(Uuid, WrongAdmission)>, DbError> {
    let tickets: Vec<Uuid> = uses.iter().map(|used| used.ticket).collect();
    let times: Vec<OffsetDateTime> = uses.iter().map(|used| used.used_at.to_datetime()).collect();
    let reported = uses.iter().filter(|_| db.enabled_channels().webhook);
    let messages: Vec<Uuid> = reported.map(|_| Uuid::now_v7()).collect();
    let rows = db.query(RECORD_USES.sql, &[&tickets, &times, &messages]).await?;
    let how = |is_void| if is_void { WrongAdmission::Void } else { WrongAdmission::Twice };
    Ok(rows.iter().map(|row| (row.get("ticket_id"), how(row.get("is_void")))).collect())
}

/// How far the tickets of another region are copied.
pub async fn position(db: &Db, region: &RegionName) -> Result<Option<CopyPosition>, DbError> {
    let select = "SELECT database, change FROM copied_region WHERE region = $1";
    let row = db.query_opt(select, &[&region.as_str()]).await?;
    Ok(row.map(|row| CopyPosition { database: row.get("database"), change: row.number("change") }))
}

/// The time since a change of another region's tickets was copied; zero if there was none.
pub(crate) async fn time_since_change(db: &Db, region: &RegionName) -> Result<Duration, DbError> {
    let select = "SELECT (extract(epoch FROM now() - changed_at) * 1000)::bigint AS age_ms
                  FROM copied_region WHERE region = $1";
    let row = db.query_opt(select, &[&region.as_str()]).await?;
    Ok(Duration::from_millis(row.map_or(0, |row| row.number("age_ms"))))
}

/// Lists copied tickets of a concert that are void or used, and were sold until `sold_until`.
pub async fn list_ended(
    db: &Db,
    concert: &ConcertName,
    region: &RegionName,
    sold_until: Timestamp,
) -> Result<EndedTickets, DbError> {
    let until = sold_until.to_datetime();
    let rows = db.query(ENDED_COPIES.sql, &[&concert.as_str(), &region.as_str(), &until]).await?;
    EndedTickets::read(&rows)
}

/// Loads admissions that the selling region has not recorded yet.
pub async fn uses_to_report(
    db: &Db,
    region: &RegionName,
    most: usize,
) -> Result<Vec<TicketUse>, DbError> {
    let rows = db.query(USES_TO_REPORT.sql, &[&region.as_str(), &to_i64(most as u64)]).await?;
    let read = |row: &Row| TicketUse {
        ticket: row.get("ticket_id"),
        used_at: Timestamp::from_datetime(row.get("used_at")),
    };
    Ok(rows.iter().map(read).collect())
}

/// Stores the answer to a request that was made at `before` and reported `uses`. Without effect if
/// another node has stored an answer since.
pub async fn store(
    db: &Db,
    region: &RegionName,
    before: Option<&CopyPosition>,
    uses: &[TicketUse],
    answer: &TicketChangesAnswer,
) -> Result<(), DbError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    let advance = "
        INSERT INTO copied_region AS known (region, database, change) VALUES ($1, $2, $3)
        ON CONFLICT (region) DO UPDATE
            SET database = excluded.database, change = excluded.change, changed_at = now()
        WHERE known.database = $4 AND known.change = $5";
    let (database, change) = (&answer.position.database, to_i64(answer.position.change));
    let (database_before, change_before) =
        before.map(|at| (at.database.as_str(), to_i64(at.change))).unzip();
    let advanced = execute(
        &tx,
        advance,
        &[&region.as_str(), database, &change, &database_before, &change_before],
    )
    .await?;
    if advanced == 0 {
        return Ok(());
    }
    if !uses.is_empty() {
        let reported: Vec<Uuid> = uses.iter().map(|used| used.ticket).collect();
        let times: Vec<_> = uses.iter().map(|used| used.used_at.to_datetime()).collect();
        execute(&tx, MARK_REPORTED.sql, &[&reported, &times]).await?;
    }
    // The selling region's database has gone back in time, and may lack admissions.
    if database_before == Some(database.as_str()) && change_before > Some(change) {
        execute(&tx, REPORT_USES_AGAIN.sql, &[&region.as_str()]).await?;
    }
    let tickets = serde_json::to_string(&answer.tickets)
        .map_err(|error| DbError::Corrupt(error.to_string()))?;
    execute(&tx, STORE.sql, &[&tickets]).await?;
    Ok(tx.commit().await?)
}

pub(super) fn read(row: &Row) -> Result<SoldTicket, DbError> {
    serde_json::from_str(row.get("ticket"))
        .map_err(|error| DbError::Corrupt(format!("the copy of a ticket: {error}")))
}

/// Loads the copy of a ticket.
pub async fn load(db: &Db, ticket: Uuid) -> Result<Option<SoldTicket>, DbError> {
    db.query_opt(READ_COPY.sql, &[&ticket]).await?.as_ref().map(read).transpose()
}

/// Loads the copies of a buyer's tickets, at most `most` for each of the buyer's hashes.
pub async fn load_of_buyer(
    db: &Db,
    users: &[Uuid],
    most: usize,
) -> Result<Vec<SoldTicket>, DbError> {
    let rows = db.query(COPIES_OF_BUYER.sql, &[&users, &to_i64(most as u64)]).await?;
    rows.iter().map(read).collect()
}

/// Like [`super::tickets::check_in_holder`], for a ticket of a lost region.
pub async fn check_in_holder(
    db: &Db,
    ticket: Uuid,
    holder: Uuid,
    scan: Option<Uuid>,
) -> Result<CheckInResult, DbError> {
    if let Some(row) = db.query_opt(CHECK_IN_COPY.sql, &[&ticket, &scan, &holder]).await? {
        return Ok(CheckInResult::Admitted(row.get("used_at")));
    }
    match db.query_opt(COPY_USED.sql, &[&ticket, &holder]).await? {
        Some(row) => used_before(&row),
        None => Ok(CheckInResult::Unknown),
    }
}
