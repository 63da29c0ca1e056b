//! Keeps the holds with a price while the payment provider does not answer.
//!
//! An outage begins with a call that has failed, and lasts until any call succeeds. Buyers on the
//! provider's page cause no calls, so the node makes its own meanwhile.

use super::service::PaymentService;
use crate::limits::{PROVIDER_PROBE_INTERVAL, PROVIDER_PROBE_TIMEOUT};
use store::db::DbError;
use store::db::background::BackgroundTask;
use store::hold_clock::{AffectedHolds, HoldClockReading, HoldOutage};
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

impl PaymentService {
    /// Runs until `shutdown`, on every node: each sees only its own calls.
    pub async fn keep_holds_in_outages(self, shutdown: CancellationToken) {
        let task = BackgroundTask::periodic("provider_outage", PROVIDER_PROBE_INTERVAL);
        task.run(&shutdown, (self, None), |(payments, outage)| {
            Box::pin(payments.follow_outage(outage))
        })
        .await;
    }

    async fn follow_outage(&self, outage: &mut Option<HoldOutage>) -> Result<(), DbError> {
        let (db, provider) = (&self.0.db, &self.0.provider);
        let has_failed = || provider.watch.counts().last.is_some_and(|call| !call.succeeded);
        if outage.is_none() && (!has_failed() || db.idle().is_idle()) {
            return Ok(());
        }
        let Some(clock) = HoldClockReading::read(db).await? else { return Ok(()) };

        if clock.has_holds && has_failed() {
            // The watch records the result.
            let probe = provider.list_payments_up_to(1, 0..=1, None);
            let _ = timeout(PROVIDER_PROBE_TIMEOUT, probe).await;
        }

        if clock.has_holds && has_failed() {
            let begun = HoldOutage { since: clock.now, holds: AffectedHolds::WithPrice };
            return outage.get_or_insert(begun).keep_holds(db, clock.now).await;
        }
        if let Some(ended) = outage {
            ended.end(db, clock.now).await?;
        }
        *outage = None;
        Ok(())
    }
}
