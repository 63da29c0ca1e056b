//! Webhooks: verified, stored and acknowledged. Most sales are made [while they are
//! stored](super::event_store). All other events are applied afterwards, in batches, with retries.
//!
//! Duplicates are acknowledged like the first delivery. The order of delivery does not matter,
//! because each effect depends only on the current state of the database.

use super::apply_report::SettleError;
use super::backlog::{BacklogQueue, PaymentBacklog, PaymentJob};
use super::batch_sale::BatchSaleOutcome;
use super::event_store::to_report;
use super::follow_ups::count_webhook_call;
use super::service::PaymentService;
use super::sql::settle::PaymentReport;
use super::sql::{self, last_payment};
use crate::provider::ProviderError;
use crate::provider::provider_event::{self, ProviderEvent, ProviderEventKind, SoldTicketChange};
use crate::provider::stripe::{events, saved_cards, signature};
use crate::settlement::archive::{self, LateEventRecord};
use region_api::RegionName;
use std::time::{Duration, Instant};
use store::db::DbError;
use store::db::background::NextRound;
use store::db::due_work::WorkKind;
use tokio_util::sync::CancellationToken;

/// Webhooks claimed per round, and sales per transaction: about ten milliseconds of database time.
const CLAIM: usize = 256;
/// Pause after sales, so that the next ones share a transaction. Short, because buyers poll once a
/// second.
const SELL_PAUSE: Duration = Duration::from_millis(50);
/// In a round with fewer sales, starting the statements is much of the cost. After several, but
/// fewer than these, the pause is three times as long.
const SMALL_ROUND: usize = 64;

/// Why a webhook was rejected. Nothing was stored.
#[derive(Debug, thiserror::Error)]
pub enum WebhookError {
    /// The signature is invalid: 400.
    #[error(transparent)]
    Signature(#[from] signature::SignatureError),
    /// The signature is valid, but the body is not: 400.
    #[error(transparent)]
    Malformed(#[from] provider_event::MalformedEvent),
    /// The payment belongs to this other region. Forward the body to it.
    #[error("this webhook belongs to region {0}")]
    Foreign(String),
    /// Money has moved for tickets that a region sold before its write-off. Only its backup region
    /// has them: forward the webhook to it, or call [`PaymentService::reconcile_payment`] there.
    #[error("this webhook is about tickets of region {region} from before its write-off")]
    CopiedTickets {
        /// The region that was written off.
        region: RegionName,
        /// `pi_…`
        intent: String,
        /// The effect on the tickets.
        change: SoldTicketChange,
        kind: ProviderEventKind,
    },
    /// A dispute or a forwarded event cannot be read: 503. The provider sends the webhook again.
    #[error(transparent)]
    Provider(ProviderError),
    /// The database is unavailable: 503. The provider sends the webhook again.
    #[error(transparent)]
    Db(#[from] DbError),
}

impl PaymentService {
    /// Receives a webhook. On success the event is committed, or it is irrelevant here. `header` is
    /// the value of `Stripe-Signature`. `now_ms` is the database's clock, because a wrong clock of
    /// this machine must not reject payments.
    pub async fn receive_webhook(
        &self,
        body: &[u8],
        header: &str,
        now_ms: u64,
    ) -> Result<(), WebhookError> {
        let inner = &*self.0;
        let now_s = i64::try_from(now_ms / 1_000).unwrap_or(i64::MAX);
        signature::verify(&inner.config.webhook_secrets.load(), header, body, now_s)?;
        self.store_event(body).await
    }

    /// Receives a webhook that another region has forwarded. The signature is for that region, so
    /// only the event's id is used, and the event is read from the provider.
    pub async fn receive_forwarded_webhook(&self, body: &[u8]) -> Result<(), WebhookError> {
        let Some(claimed) = events::parse(body)? else {
            // Only makes a check due, so it needs no proof. It is not forwarded again.
            return match self.receive_other_event(body).await {
                Err(WebhookError::Foreign(_)) => Ok(()),
                received => received,
            };
        };
        // A provider may send every event to every region.
        if sql::is_event_stored(&self.0.db, &claimed.event_id).await? {
            return Ok(());
        }
        count_webhook_call(&self.0.webhook_calls).await;
        let event = self.0.provider.retrieve_event(&claimed.event_id).await;
        self.store_event(event.map_err(WebhookError::Provider)?.to_string().as_bytes()).await
    }

    /// Stores an event that is known to come from the provider.
    async fn store_event(&self, body: &[u8]) -> Result<(), WebhookError> {
        let inner = &*self.0;
        let Some(event) = events::parse(body)? else { return self.receive_other_event(body).await };
        let event = self.add_refund_metadata(event).await?;
        let Some(event) = self.refresh_dispute(event).await? else { return Ok(()) };
        if self.is_of_other_installation(event.metadata.as_ref()) {
            return Ok(());
        }
        if let Some(region) = self.written_off_region(&event) {
            let Some(change) = event.kind.sold_ticket_change() else { return Ok(()) };
            let ProviderEvent { intent, kind, .. } = event;
            return Err(WebhookError::CopiedTickets { region, intent, change, kind });
        }
        let foreign = event
            .metadata
            .as_ref()
            .filter(|metadata| metadata.region != inner.config.region.as_str());
        if let Some(metadata) = foreign {
            return Err(WebhookError::Foreign(metadata.region.clone()));
        }
        fail::fail_point!("payments.webhook.before_store");
        let is_reversal = event.kind.sold_ticket_change().is_some();
        let is_sold = inner.webhooks.run(event).await?;
        fail::fail_point!("payments.webhook.after_store");
        if !is_sold {
            inner.db.wake(if is_reversal { WorkKind::Reversals } else { WorkKind::PaymentEvents });
        }
        Ok(())
    }

    /// Takes an event that is not about money. Most of them have no effect.
    async fn receive_other_event(&self, body: &[u8]) -> Result<(), WebhookError> {
        match saved_cards::parse_completed_page(body) {
            Some(page) => self.receive_card_page(page).await,
            None => Ok(()),
        }
    }

    /// The region that made the hold, if it was written off afterwards. It may be this one, on a
    /// new database. Its backup region searches for payments without a ticket.
    fn written_off_region(&self, event: &ProviderEvent) -> Option<RegionName> {
        self.written_off_seller(event.metadata.as_ref()?)
    }

    /// Applies events in batches: first the sales, then the attempts, and last those without an
    /// effect. The others go to the backlog.
    async fn apply_events(
        &self,
        backlog: &PaymentBacklog,
        events: Vec<ProviderEvent>,
    ) -> Result<(), DbError> {
        let add_job = |queue: BacklogQueue, event: ProviderEvent| {
            backlog.add(queue, event.event_id.clone(), PaymentJob::ApplyEvent(Box::new(event)));
        };
        let (mut paid, mut attempts, mut done) = (Vec::new(), Vec::new(), Vec::new());
        for event in events {
            match event.kind {
                // Events may have been stored before this database knew of the write-off.
                _ if self.written_off_region(&event).is_some() => done.push(event.event_id),
                _ if backlog.contains(&event.event_id) => {}
                ProviderEventKind::Succeeded => paid.push(event),
                ProviderEventKind::Failed | ProviderEventKind::Processing => attempts.push(event),
                // After a cancelled payment the hold continues, and the buyer may pay again.
                ProviderEventKind::Cancelled => done.push(event.event_id),
                // Events about refunds and disputes are claimed by another task.
                _ => {}
            }
        }

        let reports: Vec<PaymentReport<'_>> = paid.iter().map(to_report).collect();
        let outcomes = self.sell_batch(&reports).await?;
        for (event, outcome) in paid.into_iter().zip(outcomes) {
            match outcome {
                BatchSaleOutcome::Sold => {}
                BatchSaleOutcome::AppliedBefore => {
                    metrics::counter!("boxoffice_payment_actions_total", "action" => "nothing")
                        .increment(1);
                    done.push(event.event_id);
                }
                BatchSaleOutcome::NeedsJob(queue) => add_job(queue, event),
            }
        }

        let noted = match last_payment::note_all(&self.0.db, &attempts).await {
            Err(error) if error.is_transient() => return Err(error),
            // One invalid event fails the batch, and then only its own job.
            noted => noted.unwrap_or_default(),
        };
        for event in attempts.into_iter().filter(|event| !noted.contains(&event.event_id)) {
            add_job(BacklogQueue::RowsOnly(None), event);
        }

        let done: Vec<&str> = done.iter().chain(&noted).map(String::as_str).collect();
        sql::mark_processed(&self.0.db, &done).await
    }

    /// Applies one event in a transaction of its own.
    pub(super) async fn apply_event(&self, event: &ProviderEvent) -> Result<(), SettleError> {
        let db = &self.0.db;
        // Money for a payment that was cancelled goes back, like any money without a reservation.
        if let LateEventRecord::Recorded { was_cancelled } =
            archive::record_late_event(db, &event.intent, &event.kind.name()).await?
            && !(was_cancelled && event.kind == ProviderEventKind::Succeeded)
        {
            return Ok(sql::mark_processed(db, &[&event.event_id]).await?);
        }
        match event.kind {
            ProviderEventKind::Failed => last_payment::note(db, event, "refused").await?,
            ProviderEventKind::Processing => last_payment::note(db, event, "processing").await?,
            _ => {
                self.settle(to_report(event)).await?;
            }
        }
        Ok(())
    }
}

/// Applies stored webhooks until `shutdown`.
pub(super) async fn run(
    payments: &PaymentService,
    backlog: &PaymentBacklog,
    shutdown: &CancellationToken,
) {
    let task = payments.task("payment_events", WorkKind::PaymentEvents);
    let state = (payments, backlog);
    task.run(shutdown, state, |(payments, backlog)| Box::pin(apply_batch(payments, backlog))).await;
}

async fn apply_batch(
    payments: &PaymentService,
    backlog: &PaymentBacklog,
) -> Result<NextRound, DbError> {
    let (inner, begun) = (&*payments.0, Instant::now());
    // An unregistered database would refund payments whose tickets another one has sold.
    if !inner.context.is_registered() {
        return Ok(NextRound::WHEN_DUE);
    }
    let claimed = sql::claim_events(&inner.db, CLAIM as i64, inner.config.retry).await?;
    let count = claimed.len();
    fail::fail_point!("payments.webhook.after_claim");
    let applied = payments.apply_events(backlog, claimed).await;
    inner.sales_speed.note_round(count, begun.elapsed());
    applied?;

    let pause = if (2..SMALL_ROUND).contains(&count) { SELL_PAUSE * 3 } else { SELL_PAUSE };
    Ok(NextRound::after_batch(count as u64, CLAIM as u64, pause))
}
