//! Expired holds with an open payment, and payments that have no hold any more.
//!
//! The provider is asked first, then the payment is cancelled there, and only then are the tickets
//! released. If the payment cannot be read or cancelled, the hold is kept for a limited time, and
//! throughout a [`super::provider_outage`]. No transaction is open during a call to the provider.
//!
//! Paid holds are sold in one transaction for each batch. Work that may wait for a lock goes to the
//! [`super::backlog`].

use super::backlog::{BacklogQueue, PaymentBacklog, PaymentJob};
use super::batch_sale::BatchSaleOutcome;
use super::follow_ups::FollowUpPace;
use super::service::PaymentService;
use super::sql::settle::PaymentReport;
use super::sql::{self, DuePayment, DuePaymentState};
use crate::limits::{EXPIRY_BATCHES_MARKED, EXPIRY_CALLS_AT_ONCE, EXPIRY_CHECKS_MAX};
use crate::provider::{ProviderError, ProviderPayment, ProviderRefusal, ProviderStatus};
use futures::StreamExt;
use sale::payment::{ExpiryAction, ProviderAnswer, decide_expiry};
use store::db::DbError;
use store::db::background::NextRound;
use store::db::due_work::WorkKind;
use tokio_util::sync::CancellationToken;

/// Decision about a due payment and its hold.
enum ExpiryVerdict {
    /// Nothing: checked again later.
    KeepHold,
    /// Apply the received payment.
    Paid(Box<ProviderPayment>),
    /// Extend the hold.
    Extend,
    /// Release the tickets. A payment that is not cancelled remains open and is checked again.
    Release { cancelled: bool },
    /// The payment has no hold, and is cancelled at the provider.
    Cancelled,
}

/// Handles due payments until `shutdown`.
pub(super) async fn run(
    payments: &PaymentService,
    backlog: &PaymentBacklog,
    shutdown: &CancellationToken,
) {
    let task = payments.task("payment_checks", WorkKind::PaymentChecks);
    let state = (payments, backlog, FollowUpPace::new(EXPIRY_CHECKS_MAX));
    task.run(shutdown, state, |(payments, backlog, pace)| {
        Box::pin(handle_batch(payments, backlog, pace))
    })
    .await;
}

/// Handles one batch.
async fn handle_batch(
    payments: &PaymentService,
    backlog: &PaymentBacklog,
    pace: &mut FollowUpPace,
) -> Result<NextRound, DbError> {
    // A batch may have failed after its calls.
    if !pace.pause().is_zero() {
        return Ok(NextRound::After(pace.pause()));
    }
    let inner = &*payments.0;
    let config = &inner.config;
    let marked_max = pace.batch_max * EXPIRY_BATCHES_MARKED;
    let marked = sql::mark_due(&inner.db, marked_max, config.jitter).await?;
    fail::fail_point!("payments.expiry.after_mark");
    let batch_max = pace.batch_max;
    let mut due = sql::claim_due(&inner.db, batch_max, config.retry, config.keep).await?;
    fail::fail_point!("payments.expiry.after_claim");
    // Payments that hold tickets come first. Cancelled ones can wait.
    let room = batch_max - due.len() as i64;
    if room > 0 {
        due.extend(sql::claim_cancelled(&inner.db, room, config.retry).await?);
    }
    let is_full = marked == marked_max as u64 || due.len() as i64 == batch_max;

    // The provider is not asked again about a payment that waits for its concert.
    due.retain(|due| !backlog.contains(&due.intent));
    let calls = due.iter().map(|due| calls_for(due.state)).sum();
    pace.count_spread(&inner.db, calls, due.len()).await;
    let checks = due.into_iter().map(|due| async move {
        let verdict = check_payment(payments, &due).await;
        (due, verdict)
    });
    let checked: Vec<_> =
        futures::stream::iter(checks).buffer_unordered(EXPIRY_CALLS_AT_ONCE).collect().await;
    fail::fail_point!("payments.expiry.before_expire");
    let applied = apply_verdicts(payments, backlog, checked).await;

    for (concert_id, entry) in sql::find_releasable(&inner.db, EXPIRY_CHECKS_MAX).await? {
        let job = PaymentJob::Release { concert_id, entry, cancelled: false };
        backlog.add(BacklogQueue::Locking(concert_id), format!("{concert_id}/{entry}"), job);
    }
    applied?;
    Ok(if is_full { NextRound::AT_ONCE } else { NextRound::WhenDue(config.poll) })
}

async fn apply_verdicts(
    payments: &PaymentService,
    backlog: &PaymentBacklog,
    checked: Vec<(DuePayment, ExpiryVerdict)>,
) -> Result<(), DbError> {
    let (mut paid, mut closed) = (Vec::new(), Vec::new());
    for (DuePayment { intent, concert_id, entry, .. }, verdict) in checked {
        let locking = BacklogQueue::Locking(concert_id);
        let rows_only = BacklogQueue::RowsOnly(Some(concert_id));
        match verdict {
            ExpiryVerdict::KeepHold => {}
            ExpiryVerdict::Paid(payment) if payment.has_reversal() => {
                backlog.add(locking, intent, PaymentJob::ApplyPayment(payment));
            }
            ExpiryVerdict::Paid(payment) => paid.push((intent, payment)),
            ExpiryVerdict::Extend => {
                backlog.add(rows_only, intent, PaymentJob::Extend { concert_id, entry });
            }
            ExpiryVerdict::Release { cancelled } => {
                backlog.add(locking, intent, PaymentJob::Release { concert_id, entry, cancelled });
            }
            ExpiryVerdict::Cancelled => closed.push((intent, rows_only)),
        }
    }

    let inner = &*payments.0;
    let intents: Vec<&str> = closed.iter().map(|(intent, _)| intent.as_str()).collect();
    let noted = sql::due::note_all_cancelled(&inner.db, &intents, inner.config.rechecks).await?;
    for (intent, queue) in closed.into_iter().filter(|(intent, _)| !noted.contains(intent)) {
        backlog.add(queue, intent.clone(), PaymentJob::NoteCancelled { intent });
    }

    // Last, because it fails for as long as a setting stops sales.
    let reports: Vec<_> = paid.iter().map(|(_, paid)| PaymentReport::of_payment(paid)).collect();
    let outcomes = payments.sell_batch(&reports).await?;
    for ((intent, payment), outcome) in paid.into_iter().zip(outcomes) {
        if let BatchSaleOutcome::NeedsJob(queue) = outcome {
            backlog.add(queue, intent, PaymentJob::ApplyPayment(payment));
        }
    }
    Ok(())
}

/// Calls that a check normally needs: the first asks for the payment's state, the second closes it.
fn calls_for(state: DuePaymentState) -> usize {
    match state {
        DuePaymentState::Expiring { .. } | DuePaymentState::Ended => 2,
        DuePaymentState::Extended | DuePaymentState::Cancelled => 1,
    }
}

/// Asks the provider for a payment's status, and cancels it there if necessary. Stores nothing.
async fn check_payment(payments: &PaymentService, due: &DuePayment) -> ExpiryVerdict {
    if common::fail_points::is_switched_off("payments.status_check") {
        return match due.state {
            DuePaymentState::Expiring { .. } => ExpiryVerdict::Release { cancelled: false },
            _ => ExpiryVerdict::KeepHold,
        };
    }
    let response = payments.0.provider.retrieve_payment(&due.intent).await;
    fail::fail_point!("payments.expiry.after_ask");
    if let Err(error) = &response {
        tracing::warn!(%error, payment.intent = due.intent, "payments.status_unavailable");
    }
    match due.state {
        DuePaymentState::Expiring { extended, overdue } => {
            expire_hold(payments, due, response, extended, overdue).await
        }
        DuePaymentState::Extended => apply_if_paid(response),
        DuePaymentState::Ended => close_unheld_payment(payments, due, response).await,
        DuePaymentState::Cancelled => recheck_cancelled(response),
    }
}

fn apply_if_paid(response: Result<ProviderPayment, ProviderError>) -> ExpiryVerdict {
    let paid = response.ok().filter(|payment| payment.status == ProviderStatus::Succeeded);
    paid.map(Box::new).map_or(ExpiryVerdict::KeepHold, ExpiryVerdict::Paid)
}

fn provider_answer(response: &Result<ProviderPayment, ProviderError>) -> ProviderAnswer {
    match response {
        Ok(intent) => match intent.status {
            ProviderStatus::Open => ProviderAnswer::Open,
            ProviderStatus::Processing => ProviderAnswer::Processing,
            ProviderStatus::Succeeded => ProviderAnswer::Succeeded,
            ProviderStatus::Cancelled => ProviderAnswer::Cancelled,
        },
        Err(_) => ProviderAnswer::Unreachable,
    }
}

/// Handles an expired hold.
async fn expire_hold(
    payments: &PaymentService,
    due: &DuePayment,
    mut response: Result<ProviderPayment, ProviderError>,
    extended: bool,
    overdue: bool,
) -> ExpiryVerdict {
    let mut status = provider_answer(&response);
    loop {
        match decide_expiry(status, extended, overdue) {
            // If this sells nothing (refunded since, or a wrong amount), the next round releases
            // the tickets: see `find_releasable`.
            ExpiryAction::ApplyPayment => return apply_if_paid(response),
            ExpiryAction::ExtendHold => return ExpiryVerdict::Extend,
            ExpiryAction::AskAgain => return ExpiryVerdict::KeepHold,
            ExpiryAction::ReleaseTickets => {
                return ExpiryVerdict::Release { cancelled: status == ProviderAnswer::Cancelled };
            }
            ExpiryAction::CancelIntent => {
                response = cancel_at_provider(payments, &due.intent).await;
                fail::fail_point!("payments.expiry.after_cancel");
                status = match provider_answer(&response) {
                    // The cancellation had no effect.
                    ProviderAnswer::Open | ProviderAnswer::Processing => {
                        ProviderAnswer::CannotCancel
                    }
                    status => status,
                };
            }
        }
    }
}

/// Handles a payment whose reservation is no longer held, or was sold by another payment.
async fn close_unheld_payment(
    payments: &PaymentService,
    due: &DuePayment,
    mut response: Result<ProviderPayment, ProviderError>,
) -> ExpiryVerdict {
    if matches!(provider_answer(&response), ProviderAnswer::Open | ProviderAnswer::Processing) {
        response = cancel_at_provider(payments, &due.intent).await;
        fail::fail_point!("payments.expiry.after_cancel");
    }
    match provider_answer(&response) {
        ProviderAnswer::Cancelled => ExpiryVerdict::Cancelled,
        _ => apply_if_paid(response),
    }
}

/// Checks a cancelled payment again. A bank may still deliver its money, and the webhook about that
/// may be lost.
fn recheck_cancelled(response: Result<ProviderPayment, ProviderError>) -> ExpiryVerdict {
    match response {
        Ok(ProviderPayment { status: ProviderStatus::Cancelled, .. }) => ExpiryVerdict::Cancelled,
        // The provider does not know the payment, so it holds no money.
        Err(error) if error.is_refusal(ProviderRefusal::NotFound) => ExpiryVerdict::Cancelled,
        // Checked again if it is not final yet, or if our API key may not read it.
        response => apply_if_paid(response),
    }
}

/// Cancels a payment. If the provider refuses, returns the payment's current state.
pub(super) async fn cancel_at_provider(
    payments: &PaymentService,
    intent: &str,
) -> Result<ProviderPayment, ProviderError> {
    let provider = &payments.0.provider;
    match provider.cancel_payment(intent).await {
        Err(ProviderError::Refused { .. }) => provider.retrieve_payment(intent).await,
        answered => answered,
    }
}
