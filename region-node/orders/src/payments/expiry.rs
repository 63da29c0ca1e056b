//! Expired holds with an open payment, and payments that have no hold any more.
//!
//! The provider is asked first, then the payment is cancelled there, and only then are the tickets
//! released. If the payment cannot be cancelled, or the provider does not answer, the hold is kept
//! for a limited time. No transaction is open during a call to the provider.

use super::apply_report::SettleError;
use super::follow_ups::FollowUpPace;
use super::service::{PaymentService, pause};
use super::sql::settle::PaymentReport;
use super::sql::{self, DuePayment, DuePaymentState, expire};
use crate::provider::{ProviderError, ProviderPayment, ProviderRefusal, ProviderStatus};
use futures::StreamExt;
use sale::payment::{ExpiryAction, ProviderAnswer, decide_expiry};
use std::collections::BTreeMap;
use std::time::{Duration, Instant};
use tokio_util::sync::CancellationToken;

/// Concurrent requests to the provider.
const AT_ONCE: usize = 16;
/// Payments claimed per round.
const CLAIM: i64 = 64;

/// How much work a batch found.
enum BatchFill {
    Empty,
    Partial,
    /// More work may be waiting.
    Full,
}

/// Decision about the hold of a due payment.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum ExpiryVerdict {
    /// Nothing: already handled, or checked again later.
    KeepHold,
    /// Release the tickets; the payment is cancelled at the provider.
    ReleaseCancelled,
    /// Release the tickets; the payment remains open and is checked again.
    ReleaseOpen,
}

/// Handles due payments until `shutdown`.
pub(super) async fn run(payments: &PaymentService, shutdown: &CancellationToken) {
    let config = &payments.0.config;
    let mut pace = FollowUpPace::new(CLAIM);
    let mut worked_at = Instant::now();
    loop {
        let fill = handle_batch(payments, &mut pace).await.unwrap_or_else(|error| {
            tracing::warn!(%error, "payments.expiry_failed");
            BatchFill::Partial
        });
        if !matches!(fill, BatchFill::Empty) {
            worked_at = Instant::now();
        }
        let rest = pace.pause().max(match fill {
            BatchFill::Full => Duration::ZERO,
            // The check of an expired hold is due at most `jitter` after the batch that found it.
            _ if worked_at.elapsed() <= config.jitter => config.poll,
            _ => config.idle_poll(),
        });
        if shutdown.is_cancelled() || !rest.is_zero() && !pause(shutdown, None, rest).await {
            return;
        }
    }
}

/// Handles one batch.
async fn handle_batch(
    payments: &PaymentService,
    pace: &mut FollowUpPace,
) -> Result<BatchFill, SettleError> {
    let inner = &*payments.0;
    let config = &inner.config;
    let marked = sql::mark_due(&inner.db, CLAIM, config.jitter).await?;
    fail::fail_point!("payments.expiry.after_mark");
    let batch_max = pace.batch_max;
    let mut due = sql::claim_due(&inner.db, batch_max, config.retry, config.keep).await?;
    fail::fail_point!("payments.expiry.after_claim");
    // Payments that hold tickets come first. Cancelled ones can wait.
    let room = batch_max - due.len() as i64;
    if room > 0 {
        due.extend(sql::claim_cancelled(&inner.db, room, config.retry).await?);
    }
    let fill = if marked == CLAIM as u64 || due.len() as i64 == batch_max {
        BatchFill::Full
    } else if marked > 0 || !due.is_empty() {
        BatchFill::Partial
    } else {
        BatchFill::Empty
    };
    let calls = due.iter().map(|due| calls_for(due.state)).sum();
    pace.count_spread(&inner.db, calls, due.len()).await;
    let checks = due.into_iter().map(|due| async move {
        let verdict = check_payment(payments, &due).await;
        (due, verdict)
    });
    let checked: Vec<_> = futures::stream::iter(checks).buffer_unordered(AT_ONCE).collect().await;
    let mut releases: BTreeMap<(i32, bool), Vec<i64>> = BTreeMap::new();
    for (due, verdict) in checked {
        match verdict {
            Ok(ExpiryVerdict::KeepHold) => {}
            Ok(ExpiryVerdict::ReleaseCancelled) => {
                releases.entry((due.concert_id, true)).or_default().push(due.entry)
            }
            Ok(ExpiryVerdict::ReleaseOpen) => {
                releases.entry((due.concert_id, false)).or_default().push(due.entry)
            }
            Err(error) => {
                tracing::warn!(%error, payment.intent = due.intent, "payments.check_postponed");
            }
        }
    }
    for (concert_id, entry) in sql::find_releasable(&inner.db, CLAIM).await? {
        releases.entry((concert_id, false)).or_default().push(entry);
    }
    fail::fail_point!("payments.expiry.before_expire");
    for ((concert_id, cancelled), entries) in releases {
        let recheck_after = cancelled.then_some(config.rechecks.first);
        let expired =
            expire::expire(&inner.db, concert_id, &entries, recheck_after, &*inner.context).await;
        let batch = match expired {
            Ok(batch) => batch,
            // A halted concert must not keep the tickets of the others on hold.
            Err(error) if !error.is_transient() => {
                tracing::warn!(%error, concert.id = concert_id, "payments.expiry_postponed");
                continue;
            }
            Err(error) => return Err(error.into()),
        };
        fail::fail_point!("payments.expiry.after_commit");
        inner.context.note_commit_seq(concert_id, batch.commit_seq);
        let cancelled = if cancelled { "yes" } else { "no" };
        metrics::counter!("boxoffice_holds_expired_total", "cancelled" => cancelled)
            .increment(batch.rows);
    }
    Ok(fill)
}

/// Calls that a check normally needs: the first asks for the payment's state, the second closes it.
fn calls_for(state: DuePaymentState) -> usize {
    match state {
        DuePaymentState::Expiring { .. } | DuePaymentState::Ended => 2,
        DuePaymentState::Extended | DuePaymentState::Cancelled => 1,
    }
}

/// Asks the provider for a payment's status. Applies what does not release tickets, and returns
/// what to do with the hold.
async fn check_payment(
    payments: &PaymentService,
    due: &DuePayment,
) -> Result<ExpiryVerdict, SettleError> {
    if common::fail_points::is_switched_off("payments.status_check") {
        let is_over = matches!(due.state, DuePaymentState::Expiring { .. });
        return Ok(if is_over { ExpiryVerdict::ReleaseOpen } else { ExpiryVerdict::KeepHold });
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
        DuePaymentState::Extended => {
            if provider_answer(&response) == ProviderAnswer::Succeeded {
                apply_payment(payments, response).await?;
            }
            Ok(ExpiryVerdict::KeepHold)
        }
        DuePaymentState::Ended => close_unheld_payment(payments, due, response).await,
        DuePaymentState::Cancelled => recheck_cancelled(payments, due, response).await,
    }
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
) -> Result<ExpiryVerdict, SettleError> {
    let mut status = provider_answer(&response);
    loop {
        match decide_expiry(status, extended, overdue) {
            // If this sells nothing (refunded since, or a wrong amount), the next round releases
            // the tickets: see `find_releasable`.
            ExpiryAction::ApplyPayment => {
                apply_payment(payments, response).await?;
                return Ok(ExpiryVerdict::KeepHold);
            }
            ExpiryAction::ExtendHold => {
                let config = &payments.0.config;
                expire::extend(
                    &payments.0.db,
                    due.concert_id,
                    due.entry,
                    config.extension,
                    config.retry,
                )
                .await?;
                fail::fail_point!("payments.expiry.after_extend");
                return Ok(ExpiryVerdict::KeepHold);
            }
            ExpiryAction::AskAgain => return Ok(ExpiryVerdict::KeepHold),
            ExpiryAction::ReleaseTickets if status == ProviderAnswer::Cancelled => {
                return Ok(ExpiryVerdict::ReleaseCancelled);
            }
            ExpiryAction::ReleaseTickets => return Ok(ExpiryVerdict::ReleaseOpen),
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
) -> Result<ExpiryVerdict, SettleError> {
    if matches!(provider_answer(&response), ProviderAnswer::Open | ProviderAnswer::Processing) {
        response = cancel_at_provider(payments, &due.intent).await;
        fail::fail_point!("payments.expiry.after_cancel");
    }
    match provider_answer(&response) {
        ProviderAnswer::Succeeded => apply_payment(payments, response).await?,
        ProviderAnswer::Cancelled => note_cancelled(payments, due).await?,
        _ => {}
    }
    Ok(ExpiryVerdict::KeepHold)
}

/// Checks a cancelled payment again. A bank may still deliver its money, and the webhook about that
/// may be lost.
async fn recheck_cancelled(
    payments: &PaymentService,
    due: &DuePayment,
    response: Result<ProviderPayment, ProviderError>,
) -> Result<ExpiryVerdict, SettleError> {
    match response {
        Ok(ProviderPayment { status: ProviderStatus::Succeeded, .. }) => {
            apply_payment(payments, response).await?
        }
        Ok(ProviderPayment { status: ProviderStatus::Cancelled, .. }) => {
            note_cancelled(payments, due).await?;
        }
        // The provider does not know the payment, so it holds no money.
        Err(error) if error.is_refusal(ProviderRefusal::NotFound) => {
            note_cancelled(payments, due).await?
        }
        // Not final yet, or our API key may not read it: checked again.
        Ok(_) | Err(_) => {}
    }
    Ok(ExpiryVerdict::KeepHold)
}

async fn note_cancelled(payments: &PaymentService, due: &DuePayment) -> Result<(), SettleError> {
    Ok(sql::note_cancelled(&payments.0.db, &due.intent, payments.0.config.rechecks).await?)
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

/// Applies a received payment, as its webhook would.
pub(super) async fn apply_payment(
    payments: &PaymentService,
    response: Result<ProviderPayment, ProviderError>,
) -> Result<(), SettleError> {
    let Ok(payment) = response else { return Ok(()) };
    if payment.undone || payment.returned > 0 {
        let reconciled = payments.reconcile_payment(&payment.id).await;
        return reconciled.map_err(|error| SettleError::Reversals(error.to_string()));
    }
    let report = PaymentReport {
        intent: &payment.id,
        amount: payment.received,
        currency: &payment.currency,
        undone: payment.undone,
        metadata: payment.metadata.as_ref(),
        event_id: None,
    };
    payments.settle(report).await?;
    Ok(())
}
