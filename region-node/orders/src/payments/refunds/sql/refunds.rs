//! Refunds: stores what has to be paid back, and claims it for one node, which requests it from the
//! provider.

use crate::history::lost_order::name_order;
use crate::limits;
use crate::payments::sql::settle::{FIND, PaymentReport, ReservationKey};
use crate::provider::provider_event::PaymentMetadata;
use deadpool_postgres::Transaction;
use sale::payment::RefundReason;
use std::time::Duration;
use store::concerts::concert_lock::{self, FencingSource};
use store::db::seconds;
use store::db::statements::statements;
use store::db::{Db, DbError, execute, query_opt};
use store::notifications::event::NotificationEvent;
use store::notifications::store::{NotificationSubject, store};
use tokio_postgres::Row;
use uuid::Uuid;

statements! {
    STORE_REFUND finds [] = "
INSERT INTO refund (refund_id, intent, concert_id, entry, amount, currency, reason)
VALUES ($1, $2, $3, $4, $5, $6, $7)
ON CONFLICT (intent) WHERE is_last DO NOTHING";

    STORE_LOST_REFUND finds [] = "
INSERT INTO refund (refund_id, intent, concert_id, entry, amount, currency, reason, lost_order)
VALUES ($1, $2, $3, $4, $5, $6, $7, $8)
ON CONFLICT (intent) WHERE is_last DO NOTHING";

    /// The reservation row is locked.
    NOTE_LATE_PAYMENT finds ["reservation_pkey(concert_id, entry)"] = "
WITH ended AS MATERIALIZED (SELECT state FROM reservation WHERE concert_id = $1 AND entry = $2)
UPDATE reservation SET reason = 'late_payment', changed_at = now()
WHERE concert_id = $1 AND entry = $2
    AND (SELECT state IN ('expired', 'cancelled', 'voided') FROM ended)";

    CLAIM_REFUNDS finds [
        "refund_open(try_after)", "payment_pkey(intent)", "reversal_pkey(intent)",
    ] = "
WITH due AS MATERIALIZED (
    SELECT ctid FROM refund WHERE done_at IS NULL AND try_after <= now()
    ORDER BY try_after LIMIT $1 FOR NO KEY UPDATE SKIP LOCKED
)
UPDATE refund SET attempts = attempts + 1, claimed_at = now(),
    try_after = now() + make_interval(secs => $2::double precision * least(attempts + 1, 60))
WHERE ctid = ANY (ARRAY(SELECT ctid FROM due))
RETURNING refund_id, intent, amount, is_last, attempts, currency, spent_keys, claimed_at,
          created_at < now() - make_interval(secs => $3) AS key_may_have_expired,
          is_last AND open_amount IS NULL
              AND amount IS NOT DISTINCT FROM
                  (SELECT amount FROM payment p WHERE p.intent = refund.intent)
              AND (SELECT count(*) FROM reversal v WHERE v.intent = refund.intent) = 0
              AS is_whole_payment";

    /// The entry is 0, because that of the refund may be another buyer's by now.
    NOTIFY_LOST_ORDERS finds ["refund_pkey(refund_id)"] = "
INSERT INTO notification (notification_id, channel, event, concert_id, entry, refund_id)
SELECT n.notification_id, 'mail', $3::text, f.concert_id, 0, n.refund_id
FROM unnest($1::uuid[], $2::uuid[]) n (notification_id, refund_id)
CROSS JOIN LATERAL (SELECT concert_id FROM refund f WHERE f.refund_id = n.refund_id LIMIT 1) f
WHERE (SELECT archived_at FROM concert c WHERE c.concert_id = f.concert_id) IS NULL";

    SPEND_KEY finds ["refund_pkey(refund_id)"] = "
UPDATE refund SET spent_keys = greatest(spent_keys, $2 + 1) WHERE refund_id = $1";

    GIVE_UP finds ["refund_pkey(refund_id)"] = "
UPDATE refund SET status = 'failed', failure = $2, try_after = 'infinity', disputed = false,
    open_amount = coalesce(open_amount, amount)
WHERE refund_id = $1 AND status = 'unsent' AND num_nulls(done_at) = 1";
}

/// Stores a full refund, at most one per payment. A late payment is also noted as the reason in the
/// reservation.
pub(crate) async fn store_refund(
    tx: &Transaction<'_>,
    key: &ReservationKey,
    report: &PaymentReport<'_>,
    reason: RefundReason,
    refund_id: Uuid,
) -> Result<(), DbError> {
    let ReservationKey { concert_id, entry } = key;
    let PaymentReport { intent, amount, currency, .. } = report;
    let reason_text = reason.as_str();
    execute(
        tx,
        STORE_REFUND.sql,
        &[&refund_id, &intent, concert_id, entry, &amount, &currency, &reason_text],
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
    /// Whether it returns all that is left of the payment.
    pub is_last: bool,
    /// Whether the provider may have forgotten an earlier request with this id.
    pub key_may_have_expired: bool,
    /// Number of attempts, including this one.
    pub attempts: i32,
    /// ISO 4217.
    pub currency: String,
    /// Number of its idempotency keys that can no longer succeed.
    pub spent_keys: i32,
    /// Whether it returns a whole payment, of which no refund or dispute is known.
    pub is_whole_payment: bool,
    /// The database's time.
    pub claimed_at: time::OffsetDateTime,
}

impl OwedRefund {
    fn read(row: &Row) -> Self {
        Self {
            refund_id: row.get("refund_id"),
            intent: row.get("intent"),
            amount: row.get("amount"),
            is_last: row.get("is_last"),
            key_may_have_expired: row.get("key_may_have_expired"),
            attempts: row.get("attempts"),
            currency: row.get("currency"),
            spent_keys: row.get("spent_keys"),
            is_whole_payment: row.get("is_whole_payment"),
            claimed_at: row.get("claimed_at"),
        }
    }
}

/// Claims refunds to request. They can be claimed again after `lease`, which grows with each
/// attempt.
pub(crate) async fn claim_refunds(
    db: &Db,
    limit: i64,
    lease: Duration,
) -> Result<Vec<OwedRefund>, DbError> {
    let key_life = seconds(limits::IDEMPOTENCY_KEY_LIFE);
    let rows = db.query(CLAIM_REFUNDS.sql, &[&limit, &seconds(lease), &key_life]).await?;
    Ok(rows.iter().map(OwedRefund::read).collect())
}

/// Gives the next attempt a new idempotency key.
pub(crate) async fn spend_key(db: &Db, refund: &OwedRefund) -> Result<(), DbError> {
    db.execute(SPEND_KEY.sql, &[&refund.refund_id, &refund.spent_keys]).await.map(drop)
}

/// Leaves a refund that the provider keeps refusing to an operator.
pub(crate) async fn give_up(db: &Db, refund: &OwedRefund, why: &str) -> Result<(), DbError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    if execute(&tx, GIVE_UP.sql, &[&refund.refund_id, &why]).await? > 0 {
        notify_failure(&tx, db, &refund.intent).await?;
    }
    Ok(tx.commit().await?)
}

/// Stores a mail about a failed refund. Without a row of the payment, the refund's entry may be
/// another buyer's.
pub(super) async fn notify_failure(
    tx: &Transaction<'_>,
    db: &Db,
    intent: &str,
) -> Result<(), DbError> {
    let payment = query_opt(tx, FIND.sql, &[&intent]).await?;
    let order = payment.map(|it| NotificationSubject::order(it.get("concert_id"), it.get("entry")));
    store(tx, db.enabled_channels(), NotificationEvent::RefundFailed, order.into_iter()).await
}

/// Stores a mail for each of these refunds, whose orders are lost. Skips ids without a row.
pub(super) async fn notify_lost_orders(
    tx: &Transaction<'_>,
    db: &Db,
    refunds: &[Uuid],
) -> Result<(), DbError> {
    if refunds.is_empty() || !db.enabled_channels().mail {
        return Ok(());
    }
    let ids: Vec<Uuid> = refunds.iter().map(|_| Uuid::now_v7()).collect();
    let event = NotificationEvent::OrderLost.as_str();
    execute(tx, NOTIFY_LOST_ORDERS.sql, &[&ids, &refunds, &event]).await.map(drop)
}

/// Stores the refund of money for a reservation that this database does not have. An older copy
/// must not do that: the newer one may have the reservation, and sell its tickets.
pub(crate) async fn refund_unknown_reservation(
    tx: &Transaction<'_>,
    db: &Db,
    report: &PaymentReport<'_>,
    metadata: &PaymentMetadata,
    fencing: &(impl FencingSource + ?Sized),
) -> Result<(), DbError> {
    let find = "SELECT concert_id, archived_at IS NULL AS has_lock FROM concert WHERE concert = $1";
    let found = query_opt(tx, find, &[&metadata.concert]).await?;
    let (concert_id, has_lock) =
        found.map_or((0, false), |row| (row.get("concert_id"), row.get("has_lock")));
    if has_lock {
        concert_lock::check_may_write(tx, concert_id, fencing.fencing_token(concert_id)).await?;
    }

    let (refund_id, reason) = (Uuid::now_v7(), RefundReason::UnknownReservation.as_str());
    let (PaymentReport { intent, amount, currency, .. }, entry) = (report, metadata.entry);
    let order = name_order(&metadata.region, &metadata.concert, entry);
    execute(
        tx,
        STORE_LOST_REFUND.sql,
        &[&refund_id, intent, &concert_id, &entry, amount, currency, &reason, &order],
    )
    .await?;
    notify_lost_orders(tx, db, &[refund_id]).await
}
