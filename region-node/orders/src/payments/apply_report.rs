//! Applies the provider's report about a payment, whether it came in a webhook or was fetched for
//! an expired hold. The transaction is in [`super::sql::settle`].
//!
//! Invariant: the rollback guard and the refund task are notified only after the commit.

use super::context::RevivalPermit;
use super::service::PaymentService;
use super::sql::settle::{self, PaymentReport, SettleMode, SettleOutcome};
use crate::history::lost_order::RestoreFacts;
use crate::provider::ProviderPayment;
use crate::provider::provider_event::PaymentMetadata;
use futures::future::BoxFuture;
use region_api::ConcertName;
use sale::payment::PaymentAction;
use store::db::DbError;
use store::db::due_work::WorkKind;
use store::leases::buyer_limits;
use uuid::Uuid;

/// Why a payment report could not be applied. The report stays stored and is retried.
#[derive(Debug, thiserror::Error)]
pub(super) enum SettleError {
    #[error(transparent)]
    Db(#[from] DbError),
    #[error("the end of the queue cannot be read from Redis: {0}")]
    Queue(String),
    #[error("the refunds and disputes of the payment cannot be applied: {0}")]
    Reversals(String),
    #[error("the reservation is missing, and the database may be an older copy: {0}")]
    DatabaseInDoubt(String),
}

impl PaymentService {
    /// Applies a received payment, as its webhook would.
    pub(super) async fn apply_payment(&self, payment: &ProviderPayment) -> Result<(), SettleError> {
        if payment.has_reversal() {
            let reconciled = self.reconcile_payment(&payment.id).await;
            return reconciled.map_err(|error| SettleError::Reversals(error.to_string()));
        }
        self.settle(PaymentReport::of_payment(payment)).await.map(drop)
    }

    /// Applies a provider's report. Takes the concert lock only if the first attempt, without it,
    /// finds that tickets must move.
    pub(super) fn settle<'a>(
        &'a self,
        report: PaymentReport<'a>,
    ) -> BoxFuture<'a, Result<SettleOutcome, SettleError>> {
        Box::pin(async move {
            let inner = &*self.0;
            let provider = inner.provider.stored_name();
            let mut outcome =
                settle::settle(&inner.db, report, SettleMode::Unlocked, &*inner.context, provider)
                    .await?;
            if let SettleOutcome::NeedsConcertLock { concert_id, entry, may_revive } = outcome {
                let permit = if may_revive && inner.context.may_hold() {
                    inner.context.permit_revival(concert_id, entry).await
                } else {
                    RevivalPermit::Refused
                };
                let settled = self.settle_locked(report, concert_id, permit).await;
                if let RevivalPermit::Granted { announcement: Some(batch) } = permit {
                    self.withdraw_announcement(batch, &settled).await;
                }
                outcome = settled?;
            }
            if outcome == SettleOutcome::NeedsDatabaseCheck {
                if let Some(metadata) = report.metadata
                    && let Ok(concert) = ConcertName::new(&metadata.concert)
                    && !self.is_of_lost_concert(metadata).await?
                {
                    inner
                        .context
                        .check_database(concert)
                        .await
                        .map_err(SettleError::DatabaseInDoubt)?;
                }
                let mode = SettleMode::LockedWithoutRevival;
                outcome =
                    settle::settle(&inner.db, report, mode, &*inner.context, provider).await?;
            }
            fail::fail_point!("payments.settle.after_commit");
            if outcome == SettleOutcome::UnknownReservation && report.metadata.is_some() {
                inner.db.wake(WorkKind::Refunds);
                tracing::error!(payment.intent = report.intent, "payments.reservation_unknown");
            }
            if let SettleOutcome::Applied { action, concert_id, commit_seq, entry } = outcome {
                if let Some(commit_seq) = commit_seq {
                    inner.context.note_commit_seq(concert_id, commit_seq);
                }
                if matches!(action, PaymentAction::Refund(_)) {
                    inner.db.wake(WorkKind::Refunds);
                }
                let name = action_name(action);
                metrics::counter!("boxoffice_payment_actions_total", "action" => name).increment(1);
                tracing::info!(
                    concert.id = concert_id,
                    reservation.entry = entry,
                    payment.intent = report.intent,
                    payment.action = action_name(action),
                    "payments.report_applied"
                );
            }
            Ok(outcome)
        })
    }

    /// Whether a payment's concert was lost with a database that an operator has given up. Without
    /// a concert, only the installation's id shows that the payment is not another shop's.
    async fn is_of_lost_concert(&self, metadata: &PaymentMetadata) -> Result<bool, DbError> {
        let own = &self.0.config.installation;
        if own.is_none() || metadata.installation != *own {
            return Ok(false);
        }
        Ok(RestoreFacts::load(&self.0.db, &metadata.concert).await?.has_lost_concert_of(metadata))
    }

    /// Applies a report under the concert lock.
    async fn settle_locked(
        &self,
        report: PaymentReport<'_>,
        concert_id: i32,
        permit: RevivalPermit,
    ) -> Result<SettleOutcome, SettleError> {
        let inner = &*self.0;
        let may_revive = permit != RevivalPermit::Refused;
        // Read only if needed, because Redis may be unavailable.
        let queue_tails = if may_revive {
            inner.context.queue_tails(concert_id).await.map_err(SettleError::Queue)?
        } else {
            Vec::new()
        };
        let mode = if may_revive {
            SettleMode::LockedWithRevival(&queue_tails)
        } else {
            SettleMode::LockedWithoutRevival
        };
        fail::fail_point!("payments.settle.before_lock");
        let provider = inner.provider.stored_name();
        Ok(settle::settle(&inner.db, report, mode, &*inner.context, provider).await?)
    }

    /// Withdraws the announcement of a late payment, so that its buyer need not wait in other
    /// regions. If that fails, it expires.
    async fn withdraw_announcement(
        &self,
        batch: Uuid,
        settled: &Result<SettleOutcome, SettleError>,
    ) {
        // The transaction may still be running.
        if matches!(settled, Err(SettleError::Db(_))) {
            return;
        }
        if let Err(error) = buyer_limits::withdraw(&self.0.db, batch).await {
            tracing::debug!(%error, "payments.announcement_not_withdrawn");
        }
    }
}

/// The name of an action in logs and metrics.
fn action_name(action: PaymentAction) -> &'static str {
    match action {
        PaymentAction::Nothing => "nothing",
        PaymentAction::Sell => "sell",
        PaymentAction::Revive => "revive",
        PaymentAction::Refund(reason) => reason.as_str(),
        PaymentAction::VoidTickets => "take_back",
    }
}
