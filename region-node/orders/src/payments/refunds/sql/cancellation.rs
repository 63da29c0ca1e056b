//! Cancelled concerts: ends their holds, refunds their orders and voids the copies of their
//! tickets, in batches, and tells how far that has come.
//!
//! The batches go through the reservations once, in the order of their entries, under the concert
//! lock. That finds every order: after the cancellation no hold is made or revived, and a hold that
//! is paid meanwhile is either sold before its batch or refunded as a late payment after it.

use super::ticket_refunds::{OrdersToRefund, RefundCause, notify_refunds, refund_tickets};
use super::{day_cancellation, hand_refunds};
use crate::limits::{CANCELLATION_BATCH_MAX, CANCELLED_ENTRIES_MAX, REFUND_LOCK_WAIT_MAX};
use deadpool_postgres::Transaction;
use inventory::holds::release::record_release;
use region_api::wire::{CancellationAccount, Product, RefundTotals, ReservationReason};
use region_api::{Currency, RegionName, Timestamp};
use std::time::Duration;
use store::concerts::ConcertRow;
use store::concerts::concert_lock::{self, FencingSource};
use store::db::seconds;
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _, execute, query, query_one, to_u64};
use tokio_postgres::Row;
use uuid::Uuid;

statements! {
    CLAIM finds [] = "
UPDATE concert SET voiding_due_at = now() + make_interval(secs => $1)
WHERE concert_id = (
    SELECT concert_id FROM concert WHERE voiding_due_at <= now()
    ORDER BY voiding_due_at LIMIT 1 FOR NO KEY UPDATE SKIP LOCKED
)
RETURNING concert_id";

    /// Waits for payments that are being applied, and returns the states after them.
    LOCK_NEXT finds ["reservation_pkey(concert_id, entry)"] = "
SELECT entry, state::text, tier FROM reservation WHERE concert_id = $1 AND entry > $2
ORDER BY entry LIMIT $3 FOR NO KEY UPDATE";

    /// The holds are locked. A trigger has their payments closed at the provider.
    END_HOLDS finds ["reservation_pkey(concert_id, entry)"] = concat!("
WITH holds AS MATERIALIZED (
    SELECT r.ctid FROM unnest($3::bigint[]) hold (entry) CROSS JOIN LATERAL (
        SELECT ctid FROM reservation r WHERE r.concert_id = $1 AND r.entry = hold.entry LIMIT 1
    ) r
), released AS (
    UPDATE reservation SET state = 'cancelled', reason = $4, changed_at = now()
    WHERE ctid = ANY (ARRAY(SELECT ctid FROM holds))
    RETURNING entry, user_hash, tier, pools, quantity, first_seat
)", record_release!("cancelled"), "
SELECT count(*) FROM released");

    /// Ends the offers of the waiting list, and with `$2` its waiting entries: their many mails
    /// must not delay those about refunds. `$3`: this region sends mails. Returns how many it
    /// found, at most `$4`.
    END_LIST_ENTRIES finds ["list_entry_pkey(concert_id)"] = "
WITH batch AS MATERIALIZED (
    SELECT ctid FROM list_entry
    WHERE concert_id = $1 AND (state = 'offered' OR $2 AND state = 'waiting') LIMIT $4
), ended AS (
    UPDATE list_entry SET state = 'ended', mail_id = gen_random_uuid()
    WHERE ctid = ANY (ARRAY(SELECT ctid FROM batch)) RETURNING mail_id
), mails AS (
    INSERT INTO notification (notification_id, channel, event, concert_id, entry)
    SELECT mail_id, 'mail', 'list.cancelled', $1, -1 FROM ended WHERE $3
)
SELECT count(*) FROM batch";

    VOID_COPIES finds ["ticket_copy_not_cancelled(concert)", "ticket_copy_pkey(ticket_id)"] = "
UPDATE ticket_copy SET status = 'void', refund_owed = true WHERE ticket_id = ANY (ARRAY(
    SELECT ticket_id FROM ticket_copy WHERE concert = $1 AND refund_owed IS NULL LIMIT $2))";

    VOID_FREE_COPIES finds ["ticket_copy_not_cancelled(concert)", "ticket_copy_pkey(ticket_id)"] = "
UPDATE ticket_copy SET status = 'void', refund_owed = true WHERE ticket_id = ANY (ARRAY(
    SELECT ticket_id FROM ticket_copy WHERE concert = $1 AND refund_owed IS NULL LIMIT $2
    FOR NO KEY UPDATE SKIP LOCKED))";

    /// Also for tickets that the lost region had refunded: it may not have sent their money. The
    /// provider returns only what is left of a payment.
    REFUND_COPIES finds [
        "ticket_copy_refund_owed(region, issued_at)", "ticket_copy_pkey(ticket_id)",
    ] = "
WITH owed AS (
    UPDATE ticket_copy SET refund_owed = false, refunded = true, refund_checked = true
    WHERE ticket_id = ANY (ARRAY(
        SELECT ticket_id FROM ticket_copy WHERE region = $1 AND issued_at <= $2 AND refund_owed
        ORDER BY issued_at LIMIT $3 FOR NO KEY UPDATE SKIP LOCKED))
    RETURNING intent, concert, entry, amount, currency
), money AS (
    INSERT INTO refund (refund_id, intent, concert_id, entry, amount, currency, reason)
    SELECT gen_random_uuid(), intent,
           coalesce((SELECT concert_id FROM concert c WHERE c.concert = owed.concert), 0),
           entry, amount, currency,
           CASE WHEN (SELECT cancelled_at IS NULL FROM concert c WHERE c.concert = owed.concert)
               THEN 'day_cancelled' ELSE 'concert_cancelled' END
    FROM owed WHERE intent IS NOT NULL AND amount > 0
    ON CONFLICT (intent) WHERE is_last DO NOTHING
)
SELECT count(*) FROM owed";

    HAS_COPIES_TO_REFUND finds [
        "ticket_copy_refund_owed(region, issued_at)", "ticket_copy_parts_due(region, issued_at)",
    ] = "
SELECT EXISTS (SELECT FROM (
    (SELECT concert FROM ticket_copy WHERE region = $1 AND issued_at <= $2 AND refund_owed
     ORDER BY issued_at OFFSET 0)
    UNION ALL
    (SELECT concert FROM ticket_copy WHERE region = $1 AND issued_at <= $2 AND parts_due
     ORDER BY issued_at OFFSET 0)
) owed WHERE concert = $3)";

    PROGRESS finds ["payment_reservation(concert_id)"] = "
SELECT cancelled_at IS NOT NULL AND voiding_due_at IS NULL AS tickets_voided, (
    SELECT count(*) FROM (SELECT status FROM payment WHERE concert_id = $1 OFFSET 0) p
    WHERE status = 'open'
) AS open_payments
FROM concert WHERE concert_id = $1";

    /// `$2` is the reason of the cancellation's refunds, and `$3` its time. Other refunds count
    /// only for a whole concert.
    REFUND_TOTALS finds ["refund_concert(concert_id)"] = "
SELECT currency, count(done_at) FILTER (WHERE reason = $2) AS orders,
       count(done_at) FILTER (WHERE reason <> $2) AS other_refunds,
       sum(paid_otherwise + CASE WHEN provider_refund IS NULL THEN 0
           ELSE coalesce(nullif(sent_amount, 0), amount) END)::bigint AS refunded_amount,
       count(*) FILTER (WHERE done_at IS NULL) AS open,
       count(*) FILTER (WHERE done_at IS NULL AND disputed) AS disputed,
       count(*) FILTER (WHERE done_at IS NULL AND NOT disputed AND status = 'pending') AS pending,
       count(*) FILTER (WHERE done_at IS NULL AND NOT disputed AND status = 'failed') AS failed,
       coalesce(sum(coalesce(open_amount, amount)) FILTER (WHERE done_at IS NULL), 0)::bigint
           AS open_amount
FROM (SELECT * FROM refund WHERE concert_id = $1 OFFSET 0) r
WHERE coalesce(done_at >= $3, done_at IS NULL) AND (reason = $2 OR $2 = 'concert_cancelled')
GROUP BY currency";
}

/// Result of [`void_batch`].
#[derive(Debug, Clone, Copy)]
pub struct CancellationBatch {
    /// Commit sequence of its transaction.
    pub commit_seq: u64,
    /// Orders that were refunded.
    pub orders: usize,
    /// Holds that were ended.
    pub holds: usize,
    /// Whether nothing is left to do.
    pub is_done: bool,
}

/// Claims the cancelled concert that has waited longest for its next batch. If that batch fails,
/// the concert is due again after `lease`, and others have their turn meanwhile.
pub async fn claim(db: &Db, lease: Duration) -> Result<Option<i32>, DbError> {
    Ok(db.query_opt(CLAIM.sql, &[&seconds(lease)]).await?.map(|row| row.get("concert_id")))
}

/// Deals with the next reservations and copied tickets of a cancelled concert or day. Fails if the
/// concert stays locked, so that other concerts have their turn.
pub async fn void_batch(
    db: &Db,
    concert_id: i32,
    fencing: &(impl FencingSource + ?Sized),
) -> Result<CancellationBatch, DbError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    let lock_concert = "
        SELECT concert, voided_to_entry, settings ? 'waiting_list_hold_ms' IS TRUE AS has_list,
               CASE WHEN cancelled_at IS NULL THEN days_voided_to_entry END AS days_voided_to_entry
        FROM concert WHERE concert_id = $1 FOR NO KEY UPDATE";
    let concert = query_one(&tx, lock_concert, &[&concert_id]).await?;
    let token = fencing.fencing_token(concert_id);
    let commit_seq =
        concert_lock::lock_within(&tx, concert_id, token, REFUND_LOCK_WAIT_MAX).await?.commit_seq;
    let batch = match concert.get("days_voided_to_entry") {
        Some(after) => day_cancellation::void_next(&tx, db, concert_id, commit_seq, after).await?,
        None => void_next(&tx, db, concert_id, commit_seq, &concert).await?,
    };
    fail::fail_point!("cancellation.before_commit");
    tx.commit().await?;
    Ok(batch)
}

/// The batch of a concert that is cancelled as a whole. `concert` is its locked row.
async fn void_next(
    tx: &Transaction<'_>,
    db: &Db,
    concert_id: i32,
    commit_seq: i64,
    concert: &Row,
) -> Result<CancellationBatch, DbError> {
    let after: i64 = concert.get("voided_to_entry");
    let next = query(tx, LOCK_NEXT.sql, &[&concert_id, &after, &CANCELLATION_BATCH_MAX]).await?;
    let entries_in = |states: &[&str]| -> Vec<i64> {
        let found = next.iter().filter(|row| states.contains(&row.get("state")));
        found.map(|row| row.get("entry")).collect()
    };
    let (holds, sold) = (entries_in(&["held", "expiring"]), entries_in(&["sold"]));
    let reason = ReservationReason::ConcertCancelled.as_str();
    execute(tx, END_HOLDS.sql, &[&concert_id, &commit_seq, &holds, &reason]).await?;
    let refund_ids: Vec<Uuid> = sold.iter().map(|_| Uuid::now_v7()).collect();
    let cause = RefundCause::ConcertCancelled;
    let orders =
        OrdersToRefund { concert_id, entries: &sold, refund_ids: &refund_ids, only: None, cause };
    let refunds = refund_tickets(tx, commit_seq, &orders).await?;
    notify_refunds(tx, db, concert_id, &refunds).await?;
    let copies = void_copies(tx, concert.get("concert")).await?;
    let mut is_done = next.is_empty() && copies == 0;
    // The statement reads the whole list. Each offer has a hold, so most batches can skip it.
    if concert.get::<_, bool>("has_list") && (is_done || !holds.is_empty()) {
        let sends_mail = db.enabled_channels().mail;
        let (sql, most) = (END_LIST_ENTRIES.sql, CANCELLED_ENTRIES_MAX);
        let found = query_one(tx, sql, &[&concert_id, &is_done, &sends_mail, &most]).await?;
        is_done &= found.number("count") == 0;
    }
    let last: i64 = next.last().map_or(after, |row| row.get("entry"));
    let advance = "
        UPDATE concert SET voided_to_entry = $2, voiding_due_at = CASE WHEN NOT $3 THEN now() END
        WHERE concert_id = $1";
    execute(tx, advance, &[&concert_id, &last, &is_done]).await?;
    let commit_seq = to_u64(commit_seq);
    Ok(CancellationBatch { commit_seq, orders: sold.len(), holds: holds.len(), is_done })
}

/// Voids copies of other regions' tickets. A trigger voids those that are stored later; the lock
/// waits for a transaction that began to store some before the cancellation.
async fn void_copies(tx: &Transaction<'_>, concert: &str) -> Result<u64, DbError> {
    execute(tx, "SELECT FROM copied_region FOR SHARE", &[]).await?;
    match execute(tx, VOID_FREE_COPIES.sql, &[&concert, &CANCELLATION_BATCH_MAX]).await? {
        // Waits for a copy only while it has no other, because refunds lock them in another order.
        0 => execute(tx, VOID_COPIES.sql, &[&concert, &1_i64]).await,
        voided => Ok(voided),
    }
}

/// Stores refunds for a batch of the tickets of cancelled concerts that a region sold before its
/// write-off. Returns the number of tickets.
pub(crate) async fn refund_copies(
    db: &Db,
    region: &RegionName,
    written_off_at: Timestamp,
) -> Result<u64, DbError> {
    let (region, until) = (region.as_str(), written_off_at.to_datetime());
    let row = db.query_one(REFUND_COPIES.sql, &[&region, &until, &CANCELLATION_BATCH_MAX]).await?;
    Ok(row.number("count"))
}

/// Reads how far this region is with a cancellation. `written_off` are the regions for which it
/// answers. Reads in the order of the work, so that nothing seems done too early.
pub async fn load_account(
    db: &Db,
    region: RegionName,
    concert: &ConcertRow,
    written_off: &[(RegionName, Timestamp)],
) -> Result<CancellationAccount, DbError> {
    let cancelled_at = concert.cancelled_at_ms.map(Timestamp::from_ms);
    let progress = db.query_one(PROGRESS.sql, &[&concert.concert_id]).await?;
    let cause = (ReservationReason::ConcertCancelled, cancelled_at);
    read_account(db, region, concert, written_off, cause, &progress).await
}

/// The same for one tier. The refunds include those that other cancelled days had left open.
pub async fn load_day_account(
    db: &Db,
    region: RegionName,
    concert: &ConcertRow,
    day: &Product,
    written_off: &[(RegionName, Timestamp)],
) -> Result<CancellationAccount, DbError> {
    let concert_id = concert.concert_id;
    let progress = db.query_one(day_cancellation::DAY_PROGRESS.sql, &[&concert_id]).await?;
    let cause = (ReservationReason::DayCancelled, day.body.cancelled_at);
    read_account(db, region, concert, written_off, cause, &progress).await
}

async fn read_account(
    db: &Db,
    region: RegionName,
    concert: &ConcertRow,
    written_off: &[(RegionName, Timestamp)],
    (reason, cancelled_at): (ReservationReason, Option<Timestamp>),
    progress: &Row,
) -> Result<CancellationAccount, DbError> {
    let mut tickets_voided = cancelled_at.is_some() && progress.get("tickets_voided");
    for (lost, at) in written_off {
        let (lost, until, name) = (lost.as_str(), at.to_datetime(), concert.concert.as_str());
        let row = db.query_one(HAS_COPIES_TO_REFUND.sql, &[&lost, &until, &name]).await?;
        tickets_voided &= !row.get::<_, bool>(0);
    }
    let since = cancelled_at.map(Timestamp::to_datetime);
    let totals =
        db.query(REFUND_TOTALS.sql, &[&concert.concert_id, &reason.as_str(), &since]).await?;
    let by_hand = match tickets_voided {
        true => hand_refunds::load_by_order(db, concert.concert_id).await?,
        false => Vec::new(),
    };
    Ok(CancellationAccount {
        by_hand,
        concert: concert.concert.clone(),
        region,
        cancelled_at,
        tickets_voided,
        open_payments: progress.number("open_payments"),
        refunds: totals.iter().map(read_totals).collect::<Result<_, _>>()?,
    })
}

fn read_totals(row: &Row) -> Result<RefundTotals, DbError> {
    let currency = Currency::new(row.get("currency"));
    Ok(RefundTotals {
        currency: currency.map_err(|error| DbError::Corrupt(error.to_string()))?,
        orders: row.number("orders"),
        other_refunds: row.number("other_refunds"),
        refunded_amount: row.get("refunded_amount"),
        open: row.number("open"),
        disputed: row.number("disputed"),
        pending: row.number("pending"),
        failed: row.number("failed"),
        open_amount: row.get("open_amount"),
    })
}
