//! Sends stored refunds to the provider, and follows them until their money has arrived.
//!
//! Each attempt first reads the payment, and asks only for what is missing. Attempts that may run
//! at the same time have the same idempotency key. The key changes only when the provider has a
//! result under it: a refund, or an error that it would repeat. A request for an amount keeps its
//! key after an error with an unknown outcome, until the provider forgets that error.
//!
//! The refund of a whole payment needs no reading: it names no amount, and the provider pays only
//! what is left. So a cancellation costs one call for most orders.

use super::reconcile::{READING_CALLS, ReconcileError};
use super::sql::open_refunds;
use super::sql::reconcile::ProviderReading;
use super::sql::refunds::{self, OwedRefund};
use super::stripe::{RefundAnswer, RefundRequest};
use crate::limits::{REFUND_ATTEMPTS_MAX, REFUND_METRICS_PAUSE};
use crate::payments::follow_ups::FollowUpPace;
use crate::payments::service::PaymentService;
use crate::provider::ProviderError;
use futures::StreamExt;
use metrics::gauge;
use region_api::wire::reversal::OpenRefundStatus;
use store::db::background::{BackgroundTask, NextRound};
use store::db::due_work::WorkKind;
use store::db::{Db, DbError};
use tokio_util::sync::CancellationToken;

/// Concurrent requests to the provider.
const AT_ONCE: usize = 16;
/// Refunds claimed per round.
const CLAIM: i64 = 32;

/// Processes refunds until `shutdown`.
pub(crate) async fn run(payments: &PaymentService, shutdown: &CancellationToken) {
    let task = payments.task("refunds", WorkKind::Refunds);
    let state = (payments, FollowUpPace::new(CLAIM));
    task.run(shutdown, state, |(payments, pace)| Box::pin(send_batch(payments, pace))).await;
}

async fn send_batch(
    payments: &PaymentService,
    pace: &mut FollowUpPace,
) -> Result<NextRound, DbError> {
    let inner = &*payments.0;
    // The lease must be longer than a call to the provider may take.
    let lease = inner.config.retry;
    let batch_max = inner.sales_speed.limit_refunds(pace.batch_max);
    let claimed = refunds::claim_refunds(&inner.db, batch_max, lease).await?;
    let is_full = claimed.len() as i64 == batch_max;

    let look_ups = claimed.iter().filter(|owed| needs_reading(owed)).count() * READING_CALLS;
    pace.count(&inner.db, claimed.len() + look_ups).await;
    let requests: Vec<_> = claimed.into_iter().map(|owed| refund(payments, owed)).collect();
    futures::stream::iter(requests).buffer_unordered(AT_ONCE).collect::<()>().await;
    Ok(pace.next_round(is_full))
}

/// Exports the number and the age of open refunds until `shutdown`.
pub(crate) async fn export_metrics(payments: &PaymentService, shutdown: &CancellationToken) {
    let task = BackgroundTask::periodic("refund_metrics", REFUND_METRICS_PAUSE);
    task.run(shutdown, &payments.0.db, |db| Box::pin(measure_open_refunds(db))).await;
}

async fn measure_open_refunds(db: &Db) -> Result<(), DbError> {
    let counts = open_refunds::count(db).await?;
    for status in OpenRefundStatus::AT_PROVIDER.map(OpenRefundStatus::as_str) {
        let open = counts.iter().find(|count| count.status == status);
        gauge!("boxoffice_open_refunds", "status" => status)
            .set(open.map_or(0.0, |open| open.refunds as f64));
        gauge!("boxoffice_oldest_open_refund_seconds", "status" => status)
            .set(open.map_or(0.0, |open| open.oldest_age_s));
    }
    Ok(())
}

fn needs_reading(owed: &OwedRefund) -> bool {
    !owed.is_whole_payment || owed.key_may_have_expired
}

async fn refund(payments: &PaymentService, owed: OwedRefund) {
    let sent = match needs_reading(&owed) {
        true => send_missing(payments, &owed).await,
        false => send_whole_payment(payments, &owed).await,
    };
    let intent = &owed.intent;
    match sent {
        Ok(()) => {
            fail::fail_point!("payments.refund.after_commit");
        }
        Err(ReconcileError::Provider(error @ ProviderError::Refused { .. }))
            if owed.attempts >= REFUND_ATTEMPTS_MAX =>
        {
            tracing::error!(%error, payment.intent = intent, "payments.refund_refused");
            if let Err(error) = refunds::give_up(&payments.0.db, &owed, &error.to_string()).await {
                tracing::warn!(%error, payment.intent = intent, "payments.refund_not_stored");
            }
        }
        Err(error) => tracing::warn!(%error, payment.intent = intent, "payments.refund_postponed"),
    }
}

async fn send_whole_payment(
    payments: &PaymentService,
    owed: &OwedRefund,
) -> Result<(), ReconcileError> {
    match request(payments, owed, 0, None, &[]).await {
        Ok(RefundAnswer::Made(refund)) if refund.amount == owed.amount => {
            let reading = ProviderReading {
                intent: owed.intent.clone(),
                charged: owed.amount,
                currency: owed.currency.clone(),
                metadata: None,
                is_written_off: false,
                reversals: vec![refund],
                read_at: owed.claimed_at,
            };
            Ok(payments.apply_reading(&reading).await.map(drop)?)
        }
        // The provider knows more about this payment than the books.
        Ok(_) | Err(ProviderError::Refused { .. }) => send_missing(payments, owed).await,
        Err(error) => Err(error.into()),
    }
}

async fn send_missing(payments: &PaymentService, owed: &OwedRefund) -> Result<(), ReconcileError> {
    let reading = payments.read_payment(&owed.intent).await?;
    let unpaid = || ReconcileError::Postponed("the provider has no money to refund".to_owned());
    let mut reading = reading.ok_or_else(unpaid)?;
    let unsent = payments.apply_reading(&reading).await?;
    let Some(due) = unsent.iter().find(|it| it.refund_id == owed.refund_id) else { return Ok(()) };

    let amount = (!due.is_all).then_some(due.amount);
    let tickets = if due.is_all { &[] } else { due.ticket_numbers.as_slice() };
    match request(payments, owed, due.made_before, amount, tickets).await? {
        RefundAnswer::Made(refund) if refund.amount == due.amount => {
            reading.reversals.retain(|known| known.id != refund.id);
            reading.reversals.push(refund);
            Ok(payments.apply_reading(&reading).await.map(drop)?)
        }
        RefundAnswer::Made(_) => payments.reconcile_payment(&owed.intent).await,
        // The next attempt reads the payment again, and finds a refund that this key has made.
        RefundAnswer::KeySpent => Ok(refunds::spend_key(&payments.0.db, owed).await?),
    }
}

/// Calls the provider. `made_before` is the number of its earlier refunds for the same row.
async fn request(
    payments: &PaymentService,
    owed: &OwedRefund,
    made_before: usize,
    amount: Option<i64>,
    ticket_numbers: &[u16],
) -> Result<RefundAnswer, ProviderError> {
    // The first key is the one that every release and the backup region use.
    let idempotency_key = match (made_before, owed.spent_keys) {
        (0, 0) => owed.refund_id.to_string(),
        (made, spent) => format!("{}-{made}-{spent}", owed.refund_id),
    };
    let new = RefundRequest { idempotency_key, intent: owed.intent.clone(), amount };
    fail::fail_point!("payments.refund.before_call");
    let answer =
        payments.0.provider.send_refund(&new, &owed.currency, owed.refund_id, ticket_numbers).await;
    fail::fail_point!("payments.refund.after_call");
    answer
}
