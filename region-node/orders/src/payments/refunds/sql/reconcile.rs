//! Applies the provider's refunds and disputes of one payment, in one transaction: stores them,
//! voids or reinstates the tickets, and notes what is still owed. Can be repeated at any time.

use super::refunds::notify_failure;
use super::reversed_order::{OrderSource, ReversedOrder};
use super::ticket_refunds::client_within;
use crate::limits::{DISPUTED_REFUND_PAUSE, PENDING_REFUND_PAUSE, REFUND_LOCK_WAIT_MAX};
use crate::payments::refunds::refund_plan::{
    DebtRemainder, DebtScope, DebtStage, PaymentBalance, RefundDebt,
};
use crate::provider::provider_event::PaymentMetadata;
use deadpool_postgres::Transaction;
use futures::future::BoxFuture;
use region_api::wire::reversal::{OpenRefundStatus, PaymentReversal, ReversalStatus, ReversalSums};
use store::concerts::concert_lock::FencingSource;
use store::db::seconds;
use store::db::statements::statements;
use store::db::{Db, DbError, execute, query, query_one, to_u64};
use time::OffsetDateTime;
use tokio::sync::Semaphore;
use tokio_postgres::Row;
use tokio_postgres::types::{Json, ToSql};
use uuid::Uuid;

statements! {
    KNOWN_PAYMENT finds ["payment_pkey(intent)", "refund_intent(intent)"] = "
SELECT now() AS read_at, coalesce(p.disputed, false) AS is_disputed,
       coalesce(p.status IN ('succeeded', 'refunded'), false) OR r.refunds > 0
           OR EXISTS (SELECT FROM archived_payment WHERE intent = $1) AS is_applied,
       coalesce(r.is_sending_all, false) AS is_sending_all, r.refunds > 0 AS has_refunds
FROM (
    SELECT count(*) AS refunds,
           bool_or(is_last) AND bool_and(failure IS NULL AND NOT disputed) AS is_sending_all
    FROM refund WHERE intent = $1
) r LEFT JOIN (SELECT * FROM payment WHERE intent = $1 LIMIT 1) p ON true";

    REVERSALS finds ["reversal_pkey(intent)"] = "
SELECT coalesce(jsonb_agg(r), '[]') FROM reversal r WHERE intent = $1";

    /// Readings may overtake one another, and a repeated request gets its first answer. A refund
    /// only moves forward. A dispute can be reopened, so its later reading counts.
    STORE_REVERSALS finds [] = "
INSERT INTO reversal AS known (intent, id, concert_id, amount, status, refund_id, failure, read_at)
SELECT $1, id, $2, amount, status, refund_id, failure, $3
FROM jsonb_populate_recordset(NULL::reversal, $4)
ON CONFLICT (intent, id) DO UPDATE
SET amount = excluded.amount, status = excluded.status, failure = excluded.failure, read_at = $3,
    changed_at = CASE WHEN known.status = excluded.status THEN known.changed_at ELSE now() END
WHERE known.status = 'pending'
    OR known.status = 'succeeded' AND excluded.status IN ('failed', 'cancelled')
    OR known.status LIKE 'dispute%' AND known.read_at < $3";

    LOCK_DEBTS finds ["refund_intent(intent)"] = "
SELECT refund_id, amount, is_last, promised_total, reason, paid_otherwise, failure, created_at,
       done_at IS NOT NULL AS is_done, open_amount IS NULL AS is_new,
       paid_otherwise + coalesce(sent_amount, 0) + coalesce(open_amount, amount) AS net_amount
FROM refund WHERE intent = $1 FOR NO KEY UPDATE";

    INSERT_DEBT finds [] = "
INSERT INTO refund
    (refund_id, intent, concert_id, entry, amount, currency, is_last, reason, promised_total)
VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9)";

    /// `$2` is NULL if the debt is paid. A refund that stays unsent keeps its lease. `$8` is the
    /// pause before the provider is asked again. Returns whether the status is new.
    UPDATE_DEBT finds ["refund_pkey(refund_id)"] = "
WITH before AS MATERIALIZED (
    SELECT CASE WHEN done_at IS NOT NULL THEN NULL WHEN disputed THEN 'disputed' ELSE status END
        IS DISTINCT FROM $2::text AS has_changed
    FROM refund WHERE refund_id = $1
)
UPDATE refund SET status = coalesce($2, 'unsent'), disputed = coalesce($2 = 'disputed', false),
    done_at = CASE WHEN $2 IS NULL THEN coalesce(done_at, now()) END,
    open_amount = $3, pending_amount = $4, sent_amount = $5, provider_refund = $6, failure = $7,
    attempts = CASE WHEN $2 = 'unsent' AND has_changed THEN 0 ELSE attempts END,
    try_after = CASE WHEN $2 = 'failed' THEN 'infinity'
        WHEN $2 <> 'unsent' THEN now() + make_interval(secs => $8)
        WHEN has_changed THEN now() ELSE try_after END
FROM before WHERE refund_id = $1 RETURNING has_changed";
}

/// The database's knowledge of a payment before the provider is asked.
#[derive(Debug, Clone, Copy)]
pub(crate) struct KnownPayment {
    /// The database's time.
    pub(crate) read_at: OffsetDateTime,
    /// The payment has bought tickets, or its refund is decided.
    pub(crate) is_applied: bool,
    pub(crate) is_disputed: bool,
    pub(crate) has_refunds: bool,
    /// This region refunds all of it, without a failure or a dispute so far.
    pub(crate) is_sending_all: bool,
}

pub(crate) async fn load_known(db: &Db, intent: &str) -> Result<KnownPayment, DbError> {
    let row = db.query_one(KNOWN_PAYMENT.sql, &[&intent]).await?;
    Ok(KnownPayment {
        read_at: row.get("read_at"),
        is_applied: row.get("is_applied"),
        is_disputed: row.get("is_disputed"),
        has_refunds: row.get("has_refunds"),
        is_sending_all: row.get("is_sending_all"),
    })
}

/// A successful payment, as it was read at the provider.
#[derive(Debug)]
pub(crate) struct ProviderReading {
    pub(crate) intent: String,
    /// Minor units.
    pub(crate) charged: i64,
    pub(crate) currency: String,
    pub(crate) metadata: Option<PaymentMetadata>,
    /// The region that received it was written off since.
    pub(crate) is_written_off: bool,
    /// Refunds in the order of their creation, and disputes.
    pub(crate) reversals: Vec<PaymentReversal>,
    /// The database's time before the reading.
    pub(crate) read_at: OffsetDateTime,
}

/// Money to request from the provider.
#[derive(Debug)]
pub(crate) struct UnsentRefund {
    pub(crate) refund_id: Uuid,
    /// Minor units.
    pub(crate) amount: i64,
    /// Whether that is all that the provider has left of the payment.
    pub(crate) is_all: bool,
    /// Refunds that the provider has made for the same debt before.
    pub(crate) made_before: usize,
    pub(crate) ticket_numbers: Vec<u16>,
}

/// Result of [`apply`].
#[derive(Debug, Default)]
pub(crate) struct ReconciledPayment {
    pub(crate) concert_id: i32,
    /// Set if the concert lock was taken.
    pub(crate) commit_seq: Option<u64>,
    pub(crate) unsent: Vec<UnsentRefund>,
    /// Refunds that wait for an operator from now on.
    pub(crate) failed: Vec<Uuid>,
}

/// Result of [`try_apply`].
enum ReconcileAttempt {
    Committed(ReconciledPayment),
    /// Nothing was stored.
    NeedsConcertLock {
        concert_id: i32,
    },
}

/// Applies a reading. Takes the concert lock only if a first attempt finds that tickets must move.
/// Before they take a connection, the first attempt waits for one of `places`, and the second one
/// for the concert's turn.
pub(crate) fn apply<'a>(
    db: &'a Db,
    places: &'a Semaphore,
    reading: &'a ProviderReading,
    fencing: &'a (impl FencingSource + Sync + ?Sized),
) -> BoxFuture<'a, Result<ReconciledPayment, DbError>> {
    Box::pin(async move {
        let mut locking = None;
        let mut attempt = {
            let _place = places.acquire().await;
            let mut client = db.client().await?;
            try_apply(client.transaction().await?, db, reading, locking).await?
        };
        loop {
            let concert_id = match attempt {
                ReconcileAttempt::Committed(reconciled) => return Ok(reconciled),
                ReconcileAttempt::NeedsConcertLock { concert_id } => concert_id,
            };
            locking = Some(fencing);
            let mut client = client_within(db, concert_id, REFUND_LOCK_WAIT_MAX).await?;
            attempt = try_apply(client.transaction().await?, db, reading, locking).await?;
        }
    })
}

/// With `locking`, takes the concert lock.
async fn try_apply(
    tx: Transaction<'_>,
    db: &Db,
    reading: &ProviderReading,
    locking: Option<&(impl FencingSource + ?Sized)>,
) -> Result<ReconcileAttempt, DbError> {
    // A payment without an order has no row that could be locked.
    let lock = "SELECT pg_advisory_xact_lock(hashtextextended($1, 0))";
    execute(&tx, lock, &[&reading.intent]).await?;
    let mut order = ReversedOrder::lock(&tx, reading, locking).await?;
    let Some(balance) = apply_to_tickets(&tx, db, reading, &mut order).await? else {
        tx.rollback().await?;
        return Ok(ReconcileAttempt::NeedsConcertLock { concert_id: order.concert_id });
    };

    let reconciled = store_debts(&tx, reading, &order, &balance).await?;
    if !reconciled.failed.is_empty() {
        notify_failure(&tx, db, &reading.intent).await?;
    }
    tx.commit().await?;
    Ok(ReconcileAttempt::Committed(reconciled))
}

/// Stores the reversals and changes the tickets. `None` if that needs the concert lock.
async fn apply_to_tickets(
    tx: &Transaction<'_>,
    db: &Db,
    reading: &ProviderReading,
    order: &mut ReversedOrder<'_>,
) -> Result<Option<PaymentBalance>, DbError> {
    let ProviderReading { intent, reversals: history, read_at, .. } = reading;
    let before = load_reversals(tx, intent).await?;
    execute(tx, STORE_REVERSALS.sql, &[intent, &order.concert_id, read_at, &Json(history)]).await?;

    // A restored database, or a copy, may lack the return of tickets that the provider has paid.
    for refund in history {
        order.restore_parts(tx, refund).await?;
        let tickets = order.remaining_ids(Some(&refund.ticket_numbers));
        if refund.refund_id.is_none() || tickets.is_empty() {
            continue;
        }
        if order.lacks_concert_lock() {
            return Ok(None);
        }
        order.take_back(tx, db, &tickets, refund.refund_id).await?;
    }

    let mut balance = load_balance(tx, reading, order).await?;
    let remaining = order.remaining_ids(None);
    if !remaining.is_empty() && balance.ends_order(order.could_attend(tx).await?) {
        if order.lacks_concert_lock() {
            return Ok(None);
        }
        order.take_back(tx, db, &remaining, None).await?;
    }
    order.suspend(tx, balance.sums().disputed > 0).await?;

    if !balance.owes_rest() && keeps_nothing(order, history) {
        let (id, rest) = (Uuid::now_v7(), balance.rest());
        balance.add(RefundDebt::implied(id, rest, DebtScope::Rest, "payment_reversed"));
    }
    balance.note_failures(history, &before, Uuid::now_v7);
    Ok(Some(balance))
}

/// Whether the payment has no ticket left, so that all of it has to go back.
fn keeps_nothing(order: &ReversedOrder<'_>, history: &[PaymentReversal]) -> bool {
    match order.source {
        // The search after the write-off decides, unless a node has tried to refund the payment.
        OrderSource::Copied if order.tickets.is_empty() => {
            history.iter().any(|it| it.refund_id.is_some() && it.status.is_unpaid_refund())
        }
        OrderSource::Own | OrderSource::Copied => order.remaining_ids(None).is_empty(),
        OrderSource::Archived | OrderSource::Unknown => false,
    }
}

async fn load_reversals(
    tx: &Transaction<'_>,
    intent: &str,
) -> Result<Vec<PaymentReversal>, DbError> {
    let Json(reversals) = query_one(tx, REVERSALS.sql, &[&intent]).await?.try_get(0)?;
    Ok(reversals)
}

/// The rows of a payment's debts, the oldest first.
async fn lock_debts(tx: &Transaction<'_>, intent: &str) -> Result<Vec<Row>, DbError> {
    let mut rows = query(tx, LOCK_DEBTS.sql, &[&intent]).await?;
    rows.sort_by_key(|row| -> (OffsetDateTime, Uuid) {
        (row.get("created_at"), row.get("refund_id"))
    });
    Ok(rows)
}

/// Locks the stored debts of a payment, and reads the reversals that the provider has reported.
pub(super) async fn load_stored_balance(
    tx: &Transaction<'_>,
    intent: &str,
    charged: i64,
) -> Result<PaymentBalance, DbError> {
    let debts = lock_debts(tx, intent).await?.iter().map(read_debt).collect();
    Ok(PaymentBalance { charged, debts, reversals: load_reversals(tx, intent).await? })
}

/// Locks the stored debts, and adds those whose rows were lost with a region or archived.
async fn load_balance(
    tx: &Transaction<'_>,
    reading: &ProviderReading,
    order: &ReversedOrder<'_>,
) -> Result<PaymentBalance, DbError> {
    let reversals = load_reversals(tx, &reading.intent).await?;
    let rows = lock_debts(tx, &reading.intent).await?;
    let debts = rows.iter().map(read_debt).collect();
    let mut balance = PaymentBalance { charged: reading.charged, debts, reversals };

    if order.source == OrderSource::Copied {
        // A node of the lost region may still run. With its ids, the provider pays only once.
        for id in order.tickets.iter().filter_map(|ticket| ticket.refund_id) {
            let amount = order.price_of_copies(id);
            balance.add(RefundDebt::implied(id, amount, DebtScope::Tickets, "region_lost"));
        }
    } else if order.source == OrderSource::Archived && !balance.owes_rest() {
        // Rebuilt debts lack the part that other money has covered. Kept rows must count alike.
        for (debt, row) in balance.debts.iter_mut().zip(&rows) {
            if debt.paid_otherwise > 0 {
                debt.amount = row.get("net_amount");
            }
        }
        balance.add_archived_debts(&reading.reversals);
    }
    Ok(balance)
}

fn read_debt(row: &Row) -> RefundDebt {
    let scope = match (row.get("promised_total"), row.get("is_last")) {
        (Some(total), _) => DebtScope::Promise { total },
        (None, true) => DebtScope::Rest,
        (None, false) => DebtScope::Tickets,
    };
    let stage = match (row.get("is_done"), row.get("is_new")) {
        (true, _) => DebtStage::Done,
        (false, true) => DebtStage::New,
        (false, false) => DebtStage::Open,
    };
    RefundDebt {
        id: row.get("refund_id"),
        amount: row.get("amount"),
        scope,
        reason: row.get("reason"),
        paid_otherwise: row.get("paid_otherwise"),
        failure: row.get("failure"),
        stage,
    }
}

async fn store_debts(
    tx: &Transaction<'_>,
    reading: &ProviderReading,
    order: &ReversedOrder<'_>,
    balance: &PaymentBalance,
) -> Result<ReconciledPayment, DbError> {
    let (concert_id, commit_seq) = (order.concert_id, order.commit_seq.map(to_u64));
    let mut result = ReconciledPayment { concert_id, commit_seq, ..Default::default() };
    for (debt, left) in balance.debts.iter().zip(balance.remainders()) {
        let status = balance.status(debt, left);
        match (debt.stage, status) {
            (DebtStage::Implied, None) => continue,
            (DebtStage::Implied, Some(_)) => insert_debt(tx, reading, order, debt).await?,
            _ => {}
        }

        let has_changed = update_debt(tx, balance, debt, left).await?;
        let is_rest = debt.scope == DebtScope::Rest;
        match status {
            None if has_changed && is_rest => order.mark_refunded(tx).await?,
            Some(OpenRefundStatus::Failed) if has_changed => result.failed.push(debt.id),
            Some(OpenRefundStatus::Unsent) => result.unsent.push(UnsentRefund {
                refund_id: debt.id,
                amount: left.missing,
                is_all: is_rest && left.missing == balance.charged - balance.sums().sent(),
                made_before: balance.attempts(debt.id).count(),
                ticket_numbers: order.numbers_of(debt.id),
            }),
            _ => {}
        }
    }
    Ok(result)
}

async fn insert_debt(
    tx: &Transaction<'_>,
    ProviderReading { intent, currency, .. }: &ProviderReading,
    ReversedOrder { concert_id, entry, .. }: &ReversedOrder<'_>,
    RefundDebt { id, amount, scope, reason, .. }: &RefundDebt,
) -> Result<(), DbError> {
    let is_last = *scope == DebtScope::Rest;
    let promised = if let DebtScope::Promise { total } = scope { Some(total) } else { None };
    let values: [&(dyn ToSql + Sync); 9] =
        [id, intent, concert_id, entry, amount, currency, &is_last, reason, &promised];
    execute(tx, INSERT_DEBT.sql, &values).await.map(drop)
}

/// Returns whether the debt has a new status.
async fn update_debt(
    tx: &Transaction<'_>,
    balance: &PaymentBalance,
    debt: &RefundDebt,
    left: DebtRemainder,
) -> Result<bool, DbError> {
    let status = balance.status(debt, left);
    let pause = seconds(match status {
        Some(OpenRefundStatus::Disputed) => DISPUTED_REFUND_PAUSE,
        _ => PENDING_REFUND_PAUSE,
    });
    let (status, open) = (status.map(OpenRefundStatus::as_str), left.missing + left.pending);
    let sent = ReversalSums::of(balance.attempts(debt.id)).refunded;
    let arrived = balance.attempts(debt.id).find(|it| it.status == ReversalStatus::Succeeded);
    let arrived = arrived.map(|refund| refund.id.as_str());
    let values: [&(dyn ToSql + Sync); 8] =
        [&debt.id, &status, &open, &left.pending, &sent, &arrived, &debt.failure, &pause];
    Ok(query_one(tx, UPDATE_DEBT.sql, &values).await?.get("has_changed"))
}
