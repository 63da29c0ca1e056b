//! Refunds payments to regions that were written off, if no copied ticket was bought with them,
//! or if its concert is cancelled. Also sends the money for tickets that such a region had taken
//! back, as far as the provider has not returned it.
//!
//! Only the provider still knows all payments of a lost region. Its heir looks at them,
//! page by page, and once an hour again, because buyers may pay until their payment page closes.
//! The progress is in the database, so one node at a time works on a page, and another one can
//! continue.

use super::sql::written_off::{self, LostPayment, PaymentSearch, RefundedCopy};
use super::sql::{cancellation, day_cancellation};
use crate::payments::service::PaymentService;
use crate::provider::{
    PaymentPage, ProviderError, ProviderPayment, ProviderRefusal, ProviderStatus,
};
use inventory::peers::backup_regions::BackupRegions;
use region_api::{RegionName, Timestamp};
use std::time::Duration;
use store::db::DbError;
use store::db::background::{BackgroundTask, NextRound};
use store::db::clock_watch::ClockNeed;
use store::db::due_work::WorkKind;
use tokio_util::sync::CancellationToken;

/// Pause before the next search through the same payments.
pub(crate) const REPEAT_PAUSE: Duration = Duration::from_hours(1);
/// Another node may repeat a page after this time. Longer than the provider may take.
pub(crate) const PAGE_LEASE: Duration = Duration::from_mins(1);
/// Pause before each check of a refund, because the regions that still sell share the provider's
/// limit. A check makes up to four calls.
const REFUND_CHECK_PAUSE: Duration = Duration::from_millis(400);

#[derive(Debug, thiserror::Error)]
pub(crate) enum SearchError {
    #[error(transparent)]
    Db(#[from] DbError),
    #[error(transparent)]
    Provider(#[from] ProviderError),
    #[error(transparent)]
    Reconcile(#[from] super::reconcile::ReconcileError),
}

impl PaymentService {
    /// Refunds payments without a ticket to the regions that were written off and whose heir this
    /// region is. Runs until `shutdown`.
    pub async fn refund_lost_payments(
        &self,
        backups: &BackupRegions,
        shutdown: &CancellationToken,
    ) {
        if common::fail_points::is_switched_off("payments.written_off_refunds") {
            return shutdown.cancelled().await;
        }
        let task = BackgroundTask::periodic("lost_payments", self.0.config.retry).finishing();
        let task = task.needing_clock(&self.0.db, ClockNeed::Uncontradicted);
        task.run(shutdown, (self, backups), |(payments, backups)| {
            Box::pin(async move {
                let more = payments.search_page(backups).await?;
                Ok::<_, SearchError>(if more { NextRound::AT_ONCE } else { NextRound::WHEN_DUE })
            })
        })
        .await;
    }

    /// Deals with the next copied tickets that lack a refund, or else with the next page of
    /// payments, or else with the next refunded order. Returns whether there were any.
    async fn search_page(&self, backups: &BackupRegions) -> Result<bool, SearchError> {
        let inner = &*self.0;
        let regions = backups.written_off();
        // A former database of this region lacks the latest copies.
        if regions.is_empty() || !inner.context.is_registered() {
            return Ok(false);
        }
        for (region, written_off_at) in &regions {
            written_off::begin_search(&inner.db, region, *written_off_at).await?;
            if day_cancellation::refund_copied_parts(&inner.db, region, *written_off_at).await?
                || cancellation::refund_copies(&inner.db, region, *written_off_at).await? > 0
            {
                inner.db.wake(WorkKind::Refunds);
                return Ok(true);
            }
        }
        let Some(search) = written_off::claim_search(&inner.db, PAGE_LEASE).await? else {
            return self.check_next_refund(&regions).await;
        };
        let opened_s = search.opened_s.clone();
        let PaymentPage { payments, more } =
            inner.provider.list_payments(opened_s, search.position.as_deref()).await?;
        let last = payments.last().filter(|_| more).map(|payment| payment.id.clone());
        self.follow_lost_reversals(&search, &payments).await?;
        let payments = self.keep_in_scope(&search, payments).await?;
        let paid: Vec<LostPayment> = payments
            .into_iter()
            .filter(|payment| !self.is_of_other_installation(payment.metadata.as_ref()))
            .filter_map(|payment| paid_to(&search, payment))
            .collect();
        let refunds = written_off::refund_without_ticket(&inner.db, &paid).await?;
        if refunds > 0 {
            inner.db.wake(WorkKind::Refunds);
            tracing::info!(region = search.region, refunds, "payments.lost_payments_refunded");
        }
        match last {
            Some(last) => written_off::advance_search(&inner.db, &search, &last).await?,
            None => written_off::end_search(&inner.db, &search, REPEAT_PAUSE).await?,
        }
        Ok(true)
    }

    /// Reads the refunds and disputes of copied orders, whose rows were lost with their region.
    async fn follow_lost_reversals(
        &self,
        search: &PaymentSearch,
        payments: &[ProviderPayment],
    ) -> Result<(), SearchError> {
        for payment in payments.iter().filter(|payment| payment.undone || payment.returned > 0) {
            let seller = payment.metadata.as_ref().and_then(|it| self.written_off_seller(it));
            if seller.is_some_and(|seller| seller.as_str() == search.region)
                && written_off::lacks_reversals(&self.0.db, &payment.id).await?
            {
                tokio::time::sleep(REFUND_CHECK_PAUSE).await;
                self.reconcile_payment(&payment.id).await?;
            }
        }
        Ok(())
    }

    /// Removes old payments for concerts that have taken place.
    async fn keep_in_scope(
        &self,
        search: &PaymentSearch,
        mut payments: Vec<ProviderPayment>,
    ) -> Result<Vec<ProviderPayment>, DbError> {
        let concerts: Vec<&str> =
            payments.iter().filter_map(|it| Some(it.metadata.as_ref()?.concert.as_str())).collect();
        let scope = written_off::RefundScope::load(&self.0.db, search, &concerts).await?;
        payments.retain(|payment| {
            payment.metadata.as_ref().is_some_and(|it| scope.includes(&it.concert, it.held_at_s))
        });
        Ok(payments)
    }

    /// Compares one order with refunded tickets with the provider. Returns whether there was one.
    async fn check_next_refund(
        &self,
        regions: &[(RegionName, Timestamp)],
    ) -> Result<bool, SearchError> {
        let inner = &*self.0;
        for (region, written_off_at) in regions {
            let next = written_off::next_refund_to_check(&inner.db, region, *written_off_at);
            let Some(RefundedCopy { ticket_id, intent }) = next.await? else { continue };
            let Some(intent) = intent else {
                written_off::mark_checked(&inner.db, ticket_id).await?;
                return Ok(true);
            };
            tokio::time::sleep(REFUND_CHECK_PAUSE).await;
            let is_of_region = |payment: &ProviderPayment| {
                payment.metadata.as_ref().is_some_and(|it| it.region == region.as_str())
            };
            match inner.provider.retrieve_payment(&intent).await {
                Ok(payment) if is_of_region(&payment) => {
                    self.reconcile_payment(&intent).await?;
                    written_off::mark_checked(&inner.db, ticket_id).await?;
                }
                Err(error) if !error.is_refusal(ProviderRefusal::NotFound) => {
                    return Err(error.into());
                }
                // The copy is wrong or forged. It must not delay all others.
                Ok(_) | Err(_) => {
                    tracing::error!(payment.intent = intent, "payments.copied_payment_unknown");
                    written_off::mark_checked(&inner.db, ticket_id).await?;
                }
            }
            return Ok(true);
        }
        Ok(false)
    }
}

/// The payment, if the lost region received it for one of its holds and nobody has returned it.
fn paid_to(search: &PaymentSearch, payment: ProviderPayment) -> Option<LostPayment> {
    let has_money =
        payment.status == ProviderStatus::Succeeded && payment.returned < payment.received;
    let metadata = payment.metadata.filter(|metadata| {
        metadata.region == search.region && metadata.is_held_until(search.written_off_at)
    })?;
    (has_money && payment.received > 0).then_some(LostPayment {
        region: metadata.region,
        intent: payment.id,
        amount: payment.received,
        currency: payment.currency,
        concert: metadata.concert,
        entry: metadata.entry,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::provider::provider_event::PaymentMetadata;

    #[test]
    fn only_money_for_holds_of_the_lost_database_is_refunded() {
        let search = PaymentSearch {
            region: "east".to_owned(),
            written_off_at: Timestamp::from_ms(50_000),
            opened_s: 0..=100,
            position: None,
        };
        let is_refunded = |region: &str, held_at_s: i64, status: ProviderStatus, undone: bool| {
            let payment = ProviderPayment {
                id: "pi_1".to_owned(),
                status,
                received: 500,
                unit: region_api::payment_provider::AmountUnit::Minor,
                returned: if undone { 500 } else { 0 },
                currency: "EUR".to_owned(),
                client_secret: String::new(),
                checkout_url: None,
                undone,
                metadata: Some(PaymentMetadata {
                    region: region.to_owned(),
                    concert: "demo".to_owned(),
                    entry: 7,
                    checkout: false,
                    held_at_s: Some(held_at_s),
                    prices_id: None,
                    installation: None,
                }),
            };
            paid_to(&search, payment).is_some()
        };
        let paid = ProviderStatus::Succeeded;
        assert!(is_refunded("east", 49, paid, false));
        assert!(!is_refunded("east", 51, paid, false), "held by its new database");
        assert!(!is_refunded("west", 49, paid, false));
        assert!(!is_refunded("east", 49, ProviderStatus::Open, false));
        assert!(!is_refunded("east", 49, paid, true), "refunded before");
    }
}
