//! Payments: opens them, receives the provider's webhooks, sells or releases the tickets.
//!
//! [`PaymentService::run`] does the background work: stored webhooks, expired holds, refunds,
//! cancelled concerts. Request handlers only call [`PaymentService::start`],
//! [`PaymentService::start_on_page`] and [`PaymentService::receive_webhook`].
//! Several nodes may run it at once, because each piece of work is claimed in the database.
//!
//! Order of every step: commit first, then act. The provider is never called while a transaction is
//! open.
//!
//! Invariants: a reservation has at most one payment, a payment without tickets is refunded, and no
//! money is refunded twice.

mod batcher;
mod cancellation;
mod expiry;
mod follow_ups;
pub mod pace;
pub mod provider_event;
pub mod provider_watch;
mod refunds;
pub mod signature;
mod start;
pub mod stripe;
mod stripe_objects;
pub mod tickets;
mod webhook;
mod written_off;

pub use start::{PaymentStartError, StartedPayment};
pub use webhook::WebhookError;

use crate::db::concert_lock::FencingSource;
use crate::db::payments::settle::{self, PaymentReport, QueueTail, SettleMode, SettleOutcome};
use crate::db::payments::{AttachOutcome, PayableLookup, PaymentToAttach, RecheckSchedule};
use crate::db::{Db, DbError, buyer_limits, concerts};
use crate::fencing::services::RegionServices;
use crate::queue::ShardState;
use batcher::DbBatcher;
use common::reloaded::Reloaded;
use common::secret_versions::SecretVersions;
use futures::FutureExt as _;
use futures::future::BoxFuture;
use provider_event::ProviderEvent;
use region_api::{ConcertName, RegionName, Timestamp};
use sale::payment::PaymentAction;
use std::sync::Arc;
use std::time::Duration;
use stripe::StripeClient;
use tokio::sync::{Notify, Semaphore};
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// Payments opened at the same time; further requests queue in order. With a provider that needs
/// half a second per call, this allows 250 payments a second.
const OPENING_MAX: usize = 128;

/// Whether an ended reservation may get its tickets after all.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RevivalPermit {
    /// The buyer may have tickets in other regions, or these did not answer.
    Refused,
    /// The buyer has no tickets elsewhere.
    Granted {
        /// Batch in `hold_intent`, to be withdrawn after the transaction. Until then, the buyer
        /// waits in other regions. `None` without other regions.
        announcement: Option<Uuid>,
    },
}

/// Services of the region that payments depend on.
pub trait PaymentContext: FencingSource + Send + Sync {
    /// Records a concert's commit sequence for the rollback guard. Called after the commit.
    fn note_commit_seq(&self, concert_id: i32, commit_seq: u64);
    /// Whether this database is registered with the arbiters, if there are any. An empty one learns
    /// before its registration what was lost with a former one.
    fn is_registered(&self) -> bool {
        true
    }
    /// Fails if the database may be an older copy, which lacks reservations of this concert.
    fn check_database(&self, _concert: ConcertName) -> BoxFuture<'_, Result<(), String>> {
        Box::pin(std::future::ready(Ok(())))
    }
    /// Whether the region may make new holds. A late payment needs one.
    fn may_hold(&self) -> bool;
    /// Decides whether the buyer of an ended reservation may get its tickets after all, with regard
    /// to what the buyer has in other regions.
    fn permit_revival(&self, _concert_id: i32, _entry: i64) -> BoxFuture<'_, RevivalPermit> {
        Box::pin(std::future::ready(RevivalPermit::Granted { announcement: None }))
    }
    /// When a region, which may be this one, was written off last, if another region refunds what
    /// was lost with it.
    fn written_off_at(&self, _region: &RegionName) -> Option<Timestamp> {
        None
    }
    /// Returns the last sequence number of each of the concert's queue shards.
    fn queue_tails(&self, concert_id: i32) -> BoxFuture<'_, Result<Vec<QueueTail>, String>>;
}

impl PaymentContext for RegionServices {
    fn note_commit_seq(&self, concert_id: i32, commit_seq: u64) {
        RegionServices::note_commit_seq(self, concert_id, commit_seq);
    }

    fn is_registered(&self) -> bool {
        self.arbiter_lease.is_registered()
    }

    fn check_database(&self, concert: ConcertName) -> BoxFuture<'_, Result<(), String>> {
        async move {
            let checked = self.check_not_rolled_back_by_name(&concert).await;
            checked.map_err(|error| error.to_string())
        }
        .boxed()
    }

    fn may_hold(&self) -> bool {
        self.arbiter_lease.may_hold()
    }

    fn permit_revival(&self, concert_id: i32, entry: i64) -> BoxFuture<'_, RevivalPermit> {
        async move {
            let Some(buyer_limits) = self.buyer_limits.get() else {
                return RevivalPermit::Granted { announcement: None };
            };
            let concerts = concerts::load_these(&self.db, &[concert_id]).await.unwrap_or_default();
            let Some(row) = concerts.first() else { return RevivalPermit::Refused };
            let concert = (concert_id, &row.concert);
            match buyer_limits.announce_late_payment(&self.db, concert, entry).await {
                Ok(Some(batch)) => RevivalPermit::Granted { announcement: Some(batch) },
                Ok(None) | Err(_) => RevivalPermit::Refused,
            }
        }
        .boxed()
    }

    fn written_off_at(&self, region: &RegionName) -> Option<Timestamp> {
        let has_other_regions = self.buyer_limits.get().is_some();
        let write_off = self.arbiter_lease.write_off(region).filter(|_| has_other_regions);
        write_off.map(|write_off| write_off.at)
    }

    fn queue_tails(&self, concert_id: i32) -> BoxFuture<'_, Result<Vec<QueueTail>, String>> {
        let tail = |state: ShardState| QueueTail {
            shard: state.shard,
            generation: state.generation,
            tail_seq: state.tail_seq,
        };
        async move {
            let concerts = concerts::load_these(&self.db, &[concert_id]).await;
            let concerts = concerts.map_err(|error| error.to_string())?;
            let queue = concerts.first().ok_or("the concert does not exist")?.queue();
            let shards = self.queue.shards(queue).await.map_err(|error| error.to_string())?;
            Ok(shards.into_iter().map(tail).collect())
        }
        .boxed()
    }
}

/// Settings of [`PaymentService`].
#[derive(Clone)]
pub struct PaymentsConfig {
    /// This region's name, attached to every payment as metadata.
    pub region: RegionName,
    /// Secrets that sign webhooks. There are two during a rotation.
    pub webhook_secrets: Reloaded<SecretVersions>,
    /// How much longer a hold lasts while its payment is processing. Granted once.
    pub extension: Duration,
    /// How long a hold is kept after its end if the provider gives no clear answer.
    pub keep: Duration,
    /// Checks of expired holds are spread over this time, to protect the provider from bursts.
    pub jitter: Duration,
    /// Pause between two searches for work.
    pub poll: Duration,
    /// Pause before failed work is repeated. It grows with each failure.
    pub retry: Duration,
    /// When to check cancelled payments again. The first check finds money that was in transit at
    /// the cancellation, the last one finds overnight bank transfers.
    pub rechecks: RecheckSchedule,
}

impl PaymentsConfig {
    /// Configuration with the default times.
    pub fn new(region: RegionName, webhook_secrets: Reloaded<SecretVersions>) -> Self {
        Self {
            region,
            webhook_secrets,
            extension: Duration::from_secs(300),
            keep: Duration::from_secs(300),
            jitter: Duration::from_secs(2),
            poll: crate::limits::IDLE_TASK_PAUSE,
            retry: Duration::from_secs(5),
            rechecks: RecheckSchedule {
                first: Duration::from_secs(120),
                last: Duration::from_secs(26 * 3600),
            },
        }
    }
}

/// Handle of the payment service. Cheap to clone.
#[derive(Clone)]
pub struct PaymentService(Arc<ServiceState>);

struct ServiceState {
    db: Db,
    provider: StripeClient,
    context: Arc<dyn PaymentContext>,
    config: PaymentsConfig,
    /// Limits how many payments are opened at the same time.
    opening: Semaphore,
    /// Reads the reservations that buyers want to pay, by concert and entry.
    payables: DbBatcher<(i32, i64), PayableLookup>,
    /// Stores opened payments.
    openings: DbBatcher<PaymentToAttach, AttachOutcome>,
    /// Stores webhooks.
    webhooks: DbBatcher<ProviderEvent, ()>,
    /// Notified when a webhook was stored.
    arrived: Notify,
    /// Notified when a refund was stored.
    owed: Notify,
}

/// Why a payment report could not be applied. The report stays stored and is retried.
#[derive(Debug, thiserror::Error)]
enum SettleError {
    #[error(transparent)]
    Db(#[from] DbError),
    #[error("the end of the queue cannot be read from Redis: {0}")]
    Queue(String),
    #[error("the reservation is missing, and the database may be an older copy: {0}")]
    DatabaseInDoubt(String),
}

impl PaymentService {
    /// Creates the service and starts the tasks that store payments and webhooks.
    pub fn new(
        db: Db,
        provider: StripeClient,
        context: Arc<dyn PaymentContext>,
        config: PaymentsConfig,
    ) -> Self {
        Self(Arc::new(ServiceState {
            opening: Semaphore::new(OPENING_MAX),
            payables: start::reading_task(db.clone(), context.clone()),
            arrived: Notify::new(),
            owed: Notify::new(),
            openings: start::storing_task(db.clone()),
            webhooks: webhook::storing_task(db.clone()),
            db,
            provider,
            context,
            config,
        }))
    }

    /// The client of the payment provider.
    pub fn provider(&self) -> &StripeClient {
        &self.0.provider
    }

    /// Runs the background work until `shutdown`. Interrupted work is claimed again later.
    pub async fn run(&self, shutdown: CancellationToken) {
        tokio::join!(
            webhook::run(self, &shutdown),
            expiry::run(self, &shutdown),
            cancellation::run(self, &shutdown),
            refunds::run(self, &shutdown)
        );
    }

    /// Applies a provider's report. Takes the concert lock only if the first attempt, without it,
    /// finds that tickets must move.
    async fn settle(&self, report: PaymentReport<'_>) -> Result<SettleOutcome, SettleError> {
        let inner = &*self.0;
        let provider = inner.provider.name();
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
            let named = report.metadata.and_then(|it| ConcertName::new(&it.concert).ok());
            if let Some(concert) = named {
                inner
                    .context
                    .check_database(concert)
                    .await
                    .map_err(SettleError::DatabaseInDoubt)?;
            }
            let mode = SettleMode::LockedWithoutRevival;
            outcome = settle::settle(&inner.db, report, mode, &*inner.context, provider).await?;
        }
        fail::fail_point!("payments.settle.after_commit");
        if outcome == SettleOutcome::UnknownReservation && report.metadata.is_some() {
            inner.owed.notify_one();
            tracing::error!(payment.intent = report.intent, "payments.reservation_unknown");
        }
        if let SettleOutcome::Applied { action, concert_id, commit_seq, entry } = outcome {
            if let Some(commit_seq) = commit_seq {
                inner.context.note_commit_seq(concert_id, commit_seq);
            }
            if matches!(action, PaymentAction::Refund(_)) {
                inner.owed.notify_one();
            }
            metrics::counter!("boxoffice_payment_actions_total", "action" => action_name(action))
                .increment(1);
            tracing::info!(
                concert.id = concert_id,
                reservation.entry = entry,
                payment.intent = report.intent,
                payment.action = action_name(action),
                "payments.report_applied"
            );
        }
        Ok(outcome)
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
        let provider = inner.provider.name();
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

/// Waits for `wake` or `at_most`. Returns `false` at shutdown.
async fn pause(shutdown: &CancellationToken, wake: Option<&Notify>, at_most: Duration) -> bool {
    let woken = async {
        match wake {
            Some(notify) => notify.notified().await,
            None => std::future::pending().await,
        }
    };
    tokio::select! {
        () = shutdown.cancelled() => false,
        () = tokio::time::sleep(at_most) => true,
        () = woken => true,
    }
}
