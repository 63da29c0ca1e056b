//! Refunds: undoes sales, stores what has to be paid back, and claims it for one node, which
//! requests it from the provider.

use super::seconds;
use super::settle::{PaymentReport, ReservationKey};
use crate::db::statements::statements;
use crate::db::{Db, DbError, execute};
use deadpool_postgres::Transaction;
use sale::payment::RefundReason;
use std::time::Duration;
use tokio_postgres::Row;
use uuid::Uuid;

statements! {
    UNDO_SALE finds [
        "reservation_pkey(concert_id, entry)", "ledger_entry(concert_id, entry)",
        "sale_to_roll_up_pkey(concert_id, ledger_id)",
        "ticket_concert_id_entry_number_key(concert_id, entry)",
    ] = "
WITH refunded AS (
    UPDATE reservation SET state = 'refunded', changed_at = now()
    WHERE concert_id = $1 AND entry = $2
    RETURNING tier, quantity, user_hash
), sale AS MATERIALIZED (
    SELECT s.ctid
    FROM (SELECT * FROM ledger WHERE concert_id = $1 AND entry = $2 AND kind = 'sell' OFFSET 0) l
    CROSS JOIN LATERAL (
        SELECT ctid FROM sale_to_roll_up s
        WHERE s.concert_id = l.concert_id AND s.ledger_id = l.ledger_id LIMIT 1
    ) s
), to_roll_up AS (
    DELETE FROM sale_to_roll_up
    WHERE ctid = ANY (ARRAY(SELECT ctid FROM sale)) RETURNING ledger_id, tickets
), rolled_up AS (
    INSERT INTO sales_rollup (ledger_id, concert_id, commit_seq)
    SELECT ledger_id, $1, $3 FROM to_roll_up
), ledger_rows AS (
    INSERT INTO ledger (concert_id, commit_seq, kind, tier, entry, tickets)
    SELECT $1, $3, 'refund', tier, $2, quantity FROM refunded
), counters AS (
    UPDATE quota q SET refunded = q.refunded + r.quantity,
        sold = q.sold + coalesce((SELECT sum(tickets) FROM to_roll_up), 0)::bigint
    FROM refunded r WHERE q.concert_id = $1 AND q.tier = r.tier
), messages AS (
    INSERT INTO outbox (concert_id, entry, user_hash, state)
    SELECT $1, $2, user_hash, 'refunded' FROM refunded
)
UPDATE ticket SET status = 'void' WHERE concert_id = $1 AND entry = $2";

    STORE_REFUND finds [] = "
INSERT INTO refund (refund_id, intent, concert_id, entry, amount, reason)
VALUES ($1, $2, $3, $4, $5, $6)
ON CONFLICT (intent) DO NOTHING";

    /// The reservation row is locked.
    NOTE_LATE_PAYMENT finds ["reservation_pkey(concert_id, entry)"] = "
WITH ended AS MATERIALIZED (SELECT state FROM reservation WHERE concert_id = $1 AND entry = $2)
UPDATE reservation SET reason = 'late_payment', changed_at = now()
WHERE concert_id = $1 AND entry = $2
    AND (SELECT state IN ('expired', 'cancelled', 'voided') FROM ended)";

    CLAIM_REFUNDS finds ["refund_open(try_after)"] = "
WITH due AS MATERIALIZED (
    SELECT ctid FROM refund WHERE done_at IS NULL AND try_after <= now()
    ORDER BY try_after LIMIT $1 FOR NO KEY UPDATE SKIP LOCKED
)
UPDATE refund SET attempts = attempts + 1,
    try_after = now() + make_interval(secs => $2::double precision * least(attempts + 1, 60))
WHERE ctid = ANY (ARRAY(SELECT ctid FROM due))
RETURNING refund_id, intent, amount, attempts";

    COMPLETE_REFUND finds ["refund_pkey(refund_id)", "payment_pkey(intent)"] = "
WITH open AS MATERIALIZED (SELECT done_at FROM refund WHERE refund_id = $1 FOR NO KEY UPDATE),
done AS (
    UPDATE refund SET done_at = now(), provider_refund = $2
    WHERE refund_id = $1 AND (SELECT done_at IS NULL FROM open)
    RETURNING intent
)
UPDATE payment SET status = 'refunded', changed_at = now()
WHERE intent = (SELECT intent FROM done)";
}

/// Refunds a sale: adds it to `quota.sold` if that has not happened yet, voids its tickets and
/// returns them to the stock.
pub(super) async fn undo_sale(
    tx: &Transaction<'_>,
    key: &ReservationKey,
    commit_seq: i64,
) -> Result<(), DbError> {
    execute(tx, UNDO_SALE.sql, &[&key.concert_id, &key.entry, &commit_seq]).await?;
    Ok(())
}

/// Stores a full refund, at most one per payment. A late payment is also noted as the reason in the
/// reservation.
pub(super) async fn store_refund(
    tx: &Transaction<'_>,
    key: &ReservationKey,
    report: &PaymentReport<'_>,
    reason: RefundReason,
    refund_id: Uuid,
) -> Result<(), DbError> {
    let ReservationKey { concert_id, entry } = key;
    let reason_text = reason.as_str();
    execute(
        tx,
        STORE_REFUND.sql,
        &[&refund_id, &report.intent, concert_id, entry, &report.amount, &reason_text],
    )
    .await?;
    if reason == RefundReason::Late {
        execute(tx, NOTE_LATE_PAYMENT.sql, &[concert_id, entry]).await?;
    }
    Ok(())
}

/// A refund to request from the provider.
#[derive(Debug, Clone)]
pub struct OwedRefund {
    /// Also the idempotency key at the provider.
    pub refund_id: Uuid,
    /// The payment to refund.
    pub intent: String,
    /// Amount in minor units.
    pub amount: i64,
    /// Number of attempts, including this one.
    pub attempts: i32,
}

impl OwedRefund {
    fn read(row: &Row) -> Self {
        Self {
            refund_id: row.get("refund_id"),
            intent: row.get("intent"),
            amount: row.get("amount"),
            attempts: row.get("attempts"),
        }
    }
}

/// Claims refunds to request. They can be claimed again after `lease`, which grows with each
/// attempt.
pub async fn claim_refunds(
    db: &Db,
    limit: i64,
    lease: Duration,
) -> Result<Vec<OwedRefund>, DbError> {
    let rows = db.query(CLAIM_REFUNDS.sql, &[&limit, &seconds(lease)]).await?;
    Ok(rows.iter().map(OwedRefund::read).collect())
}

/// Marks a refund as done. `provider_refund` is the provider's id, or `None` if the money had
/// already been returned in another way.
pub async fn complete_refund(
    db: &Db,
    refund: &OwedRefund,
    provider_refund: Option<&str>,
) -> Result<(), DbError> {
    db.execute(COMPLETE_REFUND.sql, &[&refund.refund_id, &provider_refund]).await?;
    Ok(())
}
