//! Reads the refunds and disputes of a payment at the provider, and makes the books follow them.
//!
//! An event about a refund or a dispute only says which payment to read. So events may be repeated
//! or reordered, and a later one makes up for one that was lost. They have a task of their own,
//! because sales must not wait for calls to the provider.

use super::sql::disputes;
use super::sql::reconcile::{self, ProviderReading, UnsentRefund};
use crate::payments::apply_report::SettleError;
use crate::payments::follow_ups::FollowUpPace;
use crate::payments::service::PaymentService;
use crate::payments::sql::settle::PaymentReport;
use crate::payments::sql::{mark_processed, webhooks};
use crate::provider::provider_event::{PaymentMetadata, ProviderEvent, ProviderEventKind};
use crate::provider::{ProviderError, ProviderRefusal, ProviderStatus};
use crate::settlement::archive::{self, LateEventRecord};
use common::http::Refusal;
use futures::future::BoxFuture;
use region_api::RegionName;
use region_api::wire::reversal::ReversalSums;
use store::db::DbError;
use store::db::background::NextRound;
use store::db::due_work::WorkKind;
use tokio_util::sync::CancellationToken;

/// Events claimed per round. They are applied concurrently.
const CLAIM: i64 = 16;
/// Calls of a reading: the payment, its refunds and perhaps its disputes.
pub(super) const READING_CALLS: usize = 3;

/// Why the books could not follow the provider. Repeating the call is safe.
#[derive(Debug, thiserror::Error)]
pub enum ReconcileError {
    /// See [`DbError`].
    #[error(transparent)]
    Db(#[from] DbError),
    /// See [`ProviderError`].
    #[error(transparent)]
    Provider(#[from] ProviderError),
    /// The payment itself cannot be applied yet.
    #[error("{0}")]
    Postponed(String),
}

impl From<SettleError> for ReconcileError {
    fn from(error: SettleError) -> Self {
        Self::Postponed(error.to_string())
    }
}

impl PaymentService {
    /// Reads a payment with its refunds and disputes, and applies them. For a payment to a region
    /// that was written off, call it only in the region that answers for its tickets.
    pub async fn reconcile_payment(&self, intent: &str) -> Result<(), ReconcileError> {
        if let Some(reading) = self.read_payment(intent).await?
            && !self.apply_reading(&reading).await?.is_empty()
        {
            self.0.db.wake(WorkKind::Refunds);
        }
        Ok(())
    }

    /// The region that made the hold, if it was written off afterwards. It may be this one, on a
    /// new database.
    pub fn written_off_seller(&self, metadata: &PaymentMetadata) -> Option<RegionName> {
        let region = RegionName::new(&metadata.region).ok()?;
        let written_off_at = self.0.context.written_off_at(&region)?;
        metadata.is_held_until(written_off_at).then_some(region)
    }

    /// Reads a payment, and applies its success if that event has not come yet. `None` if it is
    /// unpaid or not this region's.
    pub(super) fn read_payment<'a>(
        &'a self,
        intent: &'a str,
    ) -> BoxFuture<'a, Result<Option<ProviderReading>, ReconcileError>> {
        Box::pin(async move {
            let inner = &*self.0;
            let known = reconcile::load_known(&inner.db, intent).await?;
            let payment = inner.provider.retrieve_payment(intent).await?;
            let metadata =
                payment.metadata.as_ref().filter(|it| !self.is_of_other_installation(Some(it)));
            let is_written_off = metadata.and_then(|it| self.written_off_seller(it)).is_some();
            let is_own = metadata.is_some_and(|it| it.region == inner.config.region.as_str());
            if payment.status != ProviderStatus::Succeeded
                || !(known.is_applied || is_own || is_written_off)
            {
                return Ok(None);
            }
            if !known.is_applied && !inner.context.is_registered() {
                return Err(ReconcileError::Postponed("the database is not registered".to_owned()));
            }

            let with_disputes = payment.undone || known.is_disputed;
            let reversals = inner.provider.list_reversals(&payment, with_disputes).await?;
            if !known.is_applied && !is_written_off {
                let (sums, amount) = (ReversalSums::of(&reversals), payment.received);
                let (intent, currency) = (payment.id.as_str(), payment.currency.as_str());
                let undone = sums.sent() + sums.lost >= amount;
                self.settle(PaymentReport {
                    intent,
                    amount,
                    currency,
                    undone,
                    metadata,
                    event_id: None,
                })
                .await?;
            }
            Ok(Some(ProviderReading {
                intent: payment.id,
                charged: payment.received,
                currency: payment.currency,
                metadata: payment.metadata,
                is_written_off,
                reversals,
                read_at: known.read_at,
            }))
        })
    }

    /// Commits a reading. Returns the refunds of its payment that have to be sent.
    pub(super) async fn apply_reading(
        &self,
        reading: &ProviderReading,
    ) -> Result<Vec<UnsentRefund>, DbError> {
        let inner = &*self.0;
        let applied =
            reconcile::apply(&inner.db, &inner.reconciling, reading, &*inner.context).await?;
        if let Some(commit_seq) = applied.commit_seq {
            inner.context.note_commit_seq(applied.concert_id, commit_seq);
            metrics::counter!("boxoffice_payment_actions_total", "action" => "take_back")
                .increment(1);
        }
        for refund in applied.failed {
            tracing::warn!(%refund, payment.intent = reading.intent, "payments.refund_failed");
        }
        Ok(applied.unsent)
    }

    /// Acts on an event about a refund or a dispute. For an archived concert it is recorded under
    /// `name`. Returns whether the provider was asked.
    pub async fn follow_reversal(
        &self,
        intent: &str,
        kind: ProviderEventKind,
        name: &str,
    ) -> Result<bool, ReconcileError> {
        let db = &self.0.db;
        let is_archived =
            archive::record_late_event(db, intent, name).await? != LateEventRecord::NotArchived;
        let known = reconcile::load_known(db, intent).await?;
        let has_news = match kind {
            ProviderEventKind::RefundFailed => true,
            // The answer to our own request says the same. Saves most calls of a cancellation.
            ProviderEventKind::Refunded if known.is_sending_all => false,
            _ => !is_archived || known.has_refunds,
        };
        if has_news {
            self.reconcile_payment(intent).await?;
        }
        Ok(has_news)
    }

    /// Applies a stored event. Returns whether the provider was asked.
    async fn apply_reversal_event(&self, event: &ProviderEvent) -> Result<bool, ReconcileError> {
        let db = &self.0.db;
        // Events may have been stored before this database knew of the write-off.
        let is_lost = event.metadata.as_ref().and_then(|it| self.written_off_seller(it)).is_some();
        let followed = match is_lost {
            true => Ok(false),
            false => self.follow_reversal(&event.intent, event.kind, &event.kind.name()).await,
        };
        let asked = match followed {
            Err(ReconcileError::Provider(error @ ProviderError::Refused { .. })) => {
                tracing::warn!(%error, payment.intent = event.intent, "payments.reading_refused");
                // With a restricted API key, the event is all that is known.
                match event.kind {
                    ProviderEventKind::Disputed => disputes::suspend_tickets(db, event).await?,
                    ProviderEventKind::DisputeWon => disputes::reinstate_tickets(db, event).await?,
                    _ if error.is_refusal(ProviderRefusal::NotFound) => {}
                    _ => return Err(error.into()),
                }
                true
            }
            followed => followed?,
        };
        mark_processed(db, &[&event.event_id]).await?;
        Ok(asked)
    }
}

/// Returns the number of calls that an event may have cost.
async fn apply_or_postpone(payments: &PaymentService, event: ProviderEvent) -> usize {
    let asked = payments.apply_reversal_event(&event).await.unwrap_or_else(|error| {
        tracing::warn!(%error, payment.event = event.event_id, "payments.webhook_postponed");
        true
    });
    if asked { READING_CALLS } else { 0 }
}

/// Applies the stored events about refunds and disputes until `shutdown`.
pub(crate) async fn run(payments: &PaymentService, shutdown: &CancellationToken) {
    let task = payments.task("reversals", WorkKind::Reversals);
    let state = (payments, FollowUpPace::new(CLAIM));
    task.run(shutdown, state, |(payments, pace)| Box::pin(apply_batch(payments, pace))).await;
}

async fn apply_batch(
    payments: &PaymentService,
    pace: &mut FollowUpPace,
) -> Result<NextRound, DbError> {
    let inner = &*payments.0;
    if !inner.context.is_registered() {
        return Ok(NextRound::WHEN_DUE);
    }
    let batch_max = inner.sales_speed.limit_refunds(pace.batch_max);
    let claimed = webhooks::claim_reversal_events(&inner.db, batch_max, inner.config.retry).await?;
    let is_full = claimed.len() as i64 == batch_max;

    let applying = claimed.into_iter().map(|event| apply_or_postpone(payments, event));
    let calls = futures::future::join_all(applying).await.into_iter().sum();
    pace.count(&inner.db, calls).await;
    Ok(pace.next_round(is_full))
}

impl From<ReconcileError> for Refusal {
    fn from(error: ReconcileError) -> Self {
        match error {
            ReconcileError::Db(error) => error.into(),
            error => {
                Refusal::unavailable("the payment cannot be compared with the provider", error)
            }
        }
    }
}
