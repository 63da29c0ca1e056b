//! Applies many received payments at once, whether webhooks or checks of expired holds report them.
//!
//! One transaction makes all ordinary sales, and one query finds the reports that were applied
//! before. Only the others need a transaction each.

use super::backlog::BacklogQueue;
use super::context::PaymentContext;
use super::service::PaymentService;
use super::sql::sell::sell_paid;
use super::sql::settle::PaymentReport;
use super::sql::unsold::{UnsoldReport, load_unsold};
use crate::limits::CARD_JOBS_MAX;
use crate::provider::ProviderPayment;
use std::collections::BTreeSet;
use std::sync::Arc;
use store::db::batcher::DbBatcher;
use store::db::{Db, DbError};

/// Result of a batch for one report.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum BatchSaleOutcome {
    /// Sold, and its event is marked as processed.
    Sold,
    /// The payment has bought its tickets before, or is refunded.
    AppliedBefore,
    /// The report needs a transaction of its own, in this queue.
    NeedsJob(BacklogQueue),
}

impl PaymentService {
    /// Returns the outcomes in the order of the reports. After an error, report them again later:
    /// single transactions would add work to a busy database.
    pub(super) async fn sell_batch(
        &self,
        reports: &[PaymentReport<'_>],
    ) -> Result<Vec<BatchSaleOutcome>, DbError> {
        let (db, context) = (&self.0.db, &*self.0.context);
        let sold = match sell(db, context, reports).await {
            Err(error) if error.is_transient() => return Err(error),
            sold => sold.ok(),
        };

        let mut rest = Vec::from_iter(0..reports.len());
        rest.retain(|index| sold.as_ref().is_none_or(|sold| !sold.contains(index)));
        let unsold = load_unsold(db, &pick(reports, &rest), context).await?;
        let mut outcomes = vec![BatchSaleOutcome::Sold; reports.len()];
        let mut held = Vec::new();
        for (index, unsold) in rest.into_iter().zip(unsold) {
            outcomes[index] = match unsold {
                UnsoldReport::AppliedBefore => BatchSaleOutcome::AppliedBefore,
                UnsoldReport::Held { concert_id } => {
                    held.push(index);
                    BatchSaleOutcome::NeedsJob(BacklogQueue::RowsOnly(Some(concert_id)))
                }
                UnsoldReport::Ended { concert_id } => {
                    BatchSaleOutcome::NeedsJob(BacklogQueue::Locking(concert_id))
                }
                UnsoldReport::Other { concert_id } => {
                    BatchSaleOutcome::NeedsJob(BacklogQueue::RowsOnly(concert_id))
                }
            };
        }

        // A halted concert fails the whole transaction. The other concerts get one without it.
        if sold.is_none() {
            for number in sell(db, context, &pick(reports, &held)).await.unwrap_or_default() {
                outcomes[held[number]] = BatchSaleOutcome::Sold;
            }
        }
        Ok(outcomes)
    }
}

fn pick<'a>(reports: &[PaymentReport<'a>], indexes: &[usize]) -> Vec<PaymentReport<'a>> {
    indexes.iter().map(|&index| reports[index]).collect()
}

/// Creates the task that sells to charged cards whose webhooks are late. Its result is whether the
/// hold was sold.
pub(super) fn card_sales_task(
    db: Db,
    context: Arc<dyn PaymentContext>,
) -> DbBatcher<ProviderPayment, bool> {
    DbBatcher::spawn(CARD_JOBS_MAX, move |paid: Vec<ProviderPayment>| {
        let (db, context) = (db.clone(), context.clone());
        async move {
            let reports: Vec<_> = paid.iter().map(PaymentReport::of_payment).collect();
            let sold = match sell(&db, &*context, &reports).await {
                Err(error) if error.is_transient() => return Err(error),
                // A halted concert fails the batch, and then only its own charges.
                sold => sold.unwrap_or_default(),
            };
            Ok((0..paid.len()).map(|index| sold.contains(&index)).collect())
        }
    })
}

/// Returns the indexes of the reports that were sales.
async fn sell(
    db: &Db,
    context: &(impl PaymentContext + ?Sized),
    reports: &[PaymentReport<'_>],
) -> Result<BTreeSet<usize>, DbError> {
    if reports.is_empty() {
        return Ok(BTreeSet::new());
    }
    let sold = sell_paid(db, reports, context).await.inspect_err(|error| {
        tracing::warn!(%error, payments = reports.len(), "payments.batch_sale_failed");
    })?;
    note_sales(sold.len());
    Ok(sold)
}

/// Counts the sales of a committed transaction.
pub(super) fn note_sales(payments: usize) {
    fail::fail_point!("payments.settle.after_commit");
    metrics::counter!("boxoffice_payment_actions_total", "action" => "sell")
        .increment(payments as u64);
    tracing::info!(payments, "payments.sold");
}
