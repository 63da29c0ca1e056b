//! Finds payments to check at the provider: those of expired holds, those without a hold, and
//! cancelled ones, whose money may still arrive.
//!
//! Claims ensure that two nodes never check the same payment at the same time.

use std::collections::HashSet;
use std::time::Duration;
use store::db::seconds;
use store::db::statements::statements;
use store::db::{Db, DbError};
use store::hold_time;
use tokio_postgres::Row;

/// Changes of an `UPDATE`. `$2` and `$3` are the seconds of a [`RecheckSchedule`].
macro_rules! set_cancelled {
    () => {
        "
SET status = 'cancelled',
    changed_at = CASE WHEN status = 'open' THEN now() ELSE changed_at END,
    check_after = CASE
        WHEN status = 'open' THEN now() + make_interval(secs => $2)
        WHEN now() < changed_at + make_interval(secs => $3)
            THEN changed_at + make_interval(secs => $3)
        ELSE 'infinity' END"
    };
}

statements! {
    /// The jitter spreads thousands of holds that expire together, to protect the provider.
    MARK_DUE finds ["reservation_hold_end(hold_expires_at)", "payment_pkey(intent)"] = concat!("
WITH due AS MATERIALIZED (
    SELECT ctid FROM reservation
    WHERE state = 'held' AND hold_expires_at <= ", hold_time!(), " AND intent IS NOT NULL
    ORDER BY hold_expires_at LIMIT $1 FOR NO KEY UPDATE SKIP LOCKED
), expiring AS (
    UPDATE reservation SET state = 'expiring', changed_at = now()
    WHERE ctid = ANY (ARRAY(SELECT ctid FROM due))
    RETURNING intent
)
UPDATE payment SET check_after = now() + random() * make_interval(secs => $2)
WHERE intent = ANY (ARRAY(SELECT intent FROM expiring))");

    /// Payments without a hold are checked at growing intervals of up to one hour.
    CLAIM_DUE finds ["payment_open(check_after)", "reservation_pkey(concert_id, entry)"] = "
WITH due AS MATERIALIZED (
    SELECT ctid, concert_id, entry FROM payment WHERE status = 'open' AND check_after <= now()
    ORDER BY check_after LIMIT $1 FOR NO KEY UPDATE SKIP LOCKED
)
UPDATE payment p SET check_after = CASE
        WHEN r.state = 'held' AND r.extended THEN
            least(greatest(r.hold_expires_at, now() + interval '1 second'),
                now() + make_interval(secs => $2))
        WHEN r.state = 'held' THEN greatest(r.hold_expires_at, now()) + interval '1 second'
        WHEN r.state = 'expiring' THEN now() + make_interval(secs => $2)
        ELSE now() + least(greatest(make_interval(secs => $2), (now() - p.changed_at) / 4),
            interval '1 hour')
    END
FROM due CROSS JOIN LATERAL (
    SELECT * FROM reservation r WHERE r.concert_id = due.concert_id AND r.entry = due.entry LIMIT 1
) r
WHERE p.ctid = due.ctid
RETURNING p.intent, p.concert_id, p.entry, r.state::text, r.extended,
          now() > r.changed_at + make_interval(secs => $3) AS overdue,
          r.intent IS NOT DISTINCT FROM p.intent AS is_current";

    FIND_RELEASABLE finds ["reservation_hold_end(hold_expires_at)", "payment_pkey(intent)"] = "
SELECT r.concert_id, r.entry
FROM (
    SELECT * FROM reservation
    WHERE state = 'expiring' AND hold_expires_at <= now() ORDER BY hold_expires_at
) r
LEFT JOIN LATERAL (SELECT status FROM payment p WHERE p.intent = r.intent LIMIT 1) p ON true
WHERE p.status IS DISTINCT FROM 'open' LIMIT $1";

    CLAIM_CANCELLED finds ["payment_cancelled(check_after)"] = "
WITH due AS MATERIALIZED (
    SELECT ctid FROM payment
    WHERE status = 'cancelled' AND check_after < 'infinity' AND check_after <= now()
    ORDER BY check_after LIMIT $1 FOR NO KEY UPDATE SKIP LOCKED
)
UPDATE payment SET check_after = now()
    + least(greatest(make_interval(secs => $2), (now() - changed_at) / 4), interval '1 hour')
WHERE ctid = ANY (ARRAY(SELECT ctid FROM due))
RETURNING intent, concert_id, entry";

    NOTE_CANCELLED finds ["payment_pkey(intent)"] = concat!("UPDATE payment", set_cancelled!(), "
WHERE intent = $1 AND status IN ('open', 'cancelled')");

    NOTE_ALL_CANCELLED finds ["payment_pkey(intent)"] = concat!("
WITH found AS MATERIALIZED (
    SELECT p.ctid, p.status FROM unnest($1::text[]) asked (intent) CROSS JOIN LATERAL (
        SELECT ctid, status FROM payment p
        WHERE p.intent = asked.intent LIMIT 1 FOR NO KEY UPDATE SKIP LOCKED
    ) p
)
UPDATE payment", set_cancelled!(), "
WHERE ctid = ANY (ARRAY(SELECT ctid FROM found WHERE status IN ('open', 'cancelled')))
RETURNING intent");
}

/// A payment to check at the provider.
#[derive(Debug, Clone)]
pub struct DuePayment {
    /// `pi_…`
    pub intent: String,
    pub concert_id: i32,
    /// The queue entry of its reservation.
    pub entry: i64,
    /// Why it is due.
    pub state: DuePaymentState,
}

impl DuePayment {
    fn read(row: &Row, state: DuePaymentState) -> Self {
        let (concert_id, entry) = (row.get("concert_id"), row.get("entry"));
        Self { intent: row.get("intent"), concert_id, entry, state }
    }
}

/// Why a payment is due.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DuePaymentState {
    /// The hold has expired.
    Expiring {
        /// The hold was already extended once.
        extended: bool,
        /// The hold was kept for the maximum time.
        overdue: bool,
    },
    /// The hold was extended because the payment is processing.
    Extended,
    /// The reservation is no longer held for this payment: it was cancelled, or sold by another
    /// payment.
    Ended,
    /// The payment was cancelled at the provider. Its money may have arrived anyway.
    Cancelled,
}

/// When to check a cancelled payment again, counted from its cancellation. Finds money that a bank
/// delivered anyway, if the webhook was lost.
#[derive(Debug, Clone, Copy)]
pub struct RecheckSchedule {
    /// First check.
    pub first: Duration,
    /// Last check.
    pub last: Duration,
}

/// Marks expired holds that have a payment as `expiring`. Returns how many.
pub async fn mark_due(db: &Db, limit: i64, jitter: Duration) -> Result<u64, DbError> {
    db.execute(MARK_DUE.sql, &[&limit, &seconds(jitter)]).await
}

/// Claims open payments to check. They can be claimed again after `lease`. `keep` is how long a
/// hold may outlast its end if the provider gives no clear answer.
pub async fn claim_due(
    db: &Db,
    limit: i64,
    lease: Duration,
    keep: Duration,
) -> Result<Vec<DuePayment>, DbError> {
    let rows = db.query(CLAIM_DUE.sql, &[&limit, &seconds(lease), &seconds(keep)]).await?;
    let due = |row: &Row| {
        let (is_current, extended): (bool, bool) = (row.get("is_current"), row.get("extended"));
        let state = match row.get::<_, &str>("state") {
            "held" if is_current && extended => DuePaymentState::Extended,
            // Not due yet.
            "held" if is_current => return None,
            "expiring" if is_current => {
                DuePaymentState::Expiring { extended, overdue: row.get("overdue") }
            }
            _ => DuePaymentState::Ended,
        };
        Some(DuePayment::read(row, state))
    };
    Ok(rows.iter().filter_map(due).collect())
}

/// Finds expired holds whose payment ended without a sale (refunded before it was applied, or of a
/// wrong amount). Returns concert and entry. The provider need not be asked.
pub async fn find_releasable(db: &Db, limit: i64) -> Result<Vec<(i32, i64)>, DbError> {
    let rows = db.query(FIND_RELEASABLE.sql, &[&limit]).await?;
    Ok(rows.iter().map(|row| (row.get("concert_id"), row.get("entry"))).collect())
}

/// Claims cancelled payments to check again. They can be claimed again after `lease`, which grows
/// with each attempt.
pub async fn claim_cancelled(
    db: &Db,
    limit: i64,
    lease: Duration,
) -> Result<Vec<DuePayment>, DbError> {
    let rows = db.query(CLAIM_CANCELLED.sql, &[&limit, &seconds(lease)]).await?;
    Ok(rows.iter().map(|row| DuePayment::read(row, DuePaymentState::Cancelled)).collect())
}

/// Stores that a payment without a hold is cancelled at the provider, and schedules the next check.
pub async fn note_cancelled(
    db: &Db,
    intent: &str,
    rechecks: RecheckSchedule,
) -> Result<(), DbError> {
    db.execute(NOTE_CANCELLED.sql, &[&intent, &seconds(rechecks.first), &seconds(rechecks.last)])
        .await?;
    Ok(())
}

/// Like [`note_cancelled`], for many payments. Skips locked ones, and returns the changed ones.
pub(crate) async fn note_all_cancelled(
    db: &Db,
    intents: &[&str],
    rechecks: RecheckSchedule,
) -> Result<HashSet<String>, DbError> {
    if intents.is_empty() {
        return Ok(HashSet::new());
    }
    let (first_s, last_s) = (seconds(rechecks.first), seconds(rechecks.last));
    let rows = db.query(NOTE_ALL_CANCELLED.sql, &[&intents, &first_s, &last_s]).await?;
    Ok(rows.iter().map(|row| row.get("intent")).collect())
}
