//! [`PaymentService`]: its settings, the state that its tasks share, and the start of these tasks.
//! The other files of this module add its methods.

use super::backlog::{self, PaymentBacklog};
use super::context::PaymentContext;
use super::event_store::EventStore;
use super::refunds::{cancellation, reconcile, sender};
use super::sales_speed::SalesSpeed;
use super::sql::{AttachOutcome, PayableLookup, PaymentToAttach, RecheckSchedule};
use super::{batch_sale, cards, expiry, payer_search, restore_search, start, test_orders, webhook};
use crate::provider::ProviderPayment;
use crate::provider::provider_event::{PaymentMetadata, ProviderEvent};
use crate::provider::stripe::StripeClient;
use common::reloaded::Reloaded;
use common::secret_versions::SecretVersions;
use region_api::RegionName;
use region_api::payment_provider::is_other_installation;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use store::db::Db;
use store::db::background::BackgroundTask;
use store::db::batcher::DbBatcher;
use store::db::due_work::WorkKind;
use store::node_keys::NodeKeys;
use tokio::sync::Semaphore;
use tokio_util::sync::CancellationToken;

/// Payments opened at the same time; further requests queue in order. With a provider that needs
/// half a second per call, this allows 250 payments a second.
pub(super) const OPENING_MAX: usize = 128;

/// Settings of [`PaymentService`].
#[derive(Clone)]
pub struct PaymentsConfig {
    /// This region's name, attached to every payment as metadata.
    pub region: RegionName,
    /// The installation's id, also attached. Payments that name another one are ignored.
    pub installation: Option<String>,
    /// Secrets that sign webhooks. There are two during a rotation.
    pub webhook_secrets: Reloaded<SecretVersions>,
    /// The provider's names of the payment methods, by currency in capitals. Others have cards.
    pub methods: BTreeMap<String, Vec<String>>,
    /// How much longer a hold lasts while its payment is processing. Granted once.
    pub extension: Duration,
    /// How long a hold is kept after its end if the provider gives no clear answer.
    pub keep: Duration,
    /// Checks of expired holds are spread over this time, to protect the provider from bursts.
    pub jitter: Duration,
    /// Pause between two searches for work, while no task wakes the others.
    pub poll: Duration,
    /// Pause before failed work is repeated. It grows with each failure.
    pub retry: Duration,
    /// When to check cancelled payments again. The first check finds money that was in transit at
    /// the cancellation, the last one finds overnight bank transfers.
    pub rechecks: RecheckSchedule,
    /// Keys that hash saved cards and payers. Without them, neither is stored.
    pub keys: Option<Reloaded<NodeKeys>>,
}

impl PaymentsConfig {
    /// Configuration with the default times.
    pub fn new(region: RegionName, webhook_secrets: Reloaded<SecretVersions>) -> Self {
        Self {
            region,
            installation: None,
            webhook_secrets,
            methods: BTreeMap::new(),
            extension: Duration::from_mins(5),
            keep: Duration::from_mins(5),
            jitter: Duration::from_secs(2),
            poll: inventory::limits::IDLE_TASK_PAUSE,
            retry: Duration::from_secs(5),
            rechecks: RecheckSchedule {
                first: Duration::from_mins(2),
                last: Duration::from_hours(26),
            },
            keys: None,
        }
    }

    /// Time for an attempt to charge a saved card, which waits for its turn and for a bank.
    pub(super) fn card_lease(&self) -> Duration {
        self.retry * 2
    }

    /// Time for entering a card. Then the page is read, in case its webhook was lost.
    pub(super) fn card_page_pause(&self) -> Duration {
        self.retry * 6
    }
}

/// Handle of the payment service. Cheap to clone.
#[derive(Clone)]
pub struct PaymentService(pub(super) Arc<ServiceState>);

pub(super) struct ServiceState {
    pub(crate) db: Db,
    pub(crate) provider: Arc<StripeClient>,
    pub(super) context: Arc<dyn PaymentContext>,
    pub(super) config: PaymentsConfig,
    /// Limits how many payments are opened at the same time.
    pub(super) opening: Semaphore,
    /// Limits the connections that store refunds and disputes.
    pub(super) reconciling: Semaphore,
    pub(super) sales_speed: Arc<SalesSpeed>,
    /// Reads the reservations that buyers want to pay, by concert and entry.
    pub(super) payables: DbBatcher<(i32, i64), PayableLookup>,
    /// Stores opened payments.
    pub(super) openings: DbBatcher<PaymentToAttach, AttachOutcome>,
    /// Keeps the holds whose payments did not open, by concert and entry.
    pub(super) failed_openings: DbBatcher<(i32, i64), ()>,
    /// Sells to charged cards.
    pub(super) card_sales: DbBatcher<ProviderPayment, bool>,
    /// Stores webhooks, and tells whether each was a sale.
    pub(super) webhooks: DbBatcher<ProviderEvent, bool>,
    /// Counts the calls to the provider that webhooks need.
    pub(super) webhook_calls: DbBatcher<(), ()>,
    /// Whether [`PaymentService::run`] was called. Other nodes only store their webhooks.
    applies_events: Arc<AtomicBool>,
}

impl PaymentService {
    /// The provider's name in the rows of payments.
    pub fn provider_name(&self) -> &'static str {
        self.0.provider.stored_name()
    }

    /// Creates the service and starts the tasks that store payments and webhooks.
    pub fn new(
        db: Db,
        provider: StripeClient,
        context: Arc<dyn PaymentContext>,
        config: PaymentsConfig,
    ) -> Self {
        let store = EventStore {
            db: db.clone(),
            context: context.clone(),
            sells: Arc::default(),
            sales_speed: Arc::default(),
        };
        Self(Arc::new(ServiceState {
            applies_events: store.sells.clone(),
            sales_speed: store.sales_speed.clone(),
            opening: Semaphore::new(OPENING_MAX),
            reconciling: Semaphore::new(crate::limits::RECONCILING_MAX),
            payables: start::reading_task(db.clone(), context.clone()),
            openings: start::storing_task(db.clone()),
            webhook_calls: super::follow_ups::counting_task(db.clone()),
            failed_openings: start::keeping_task(db.clone()),
            card_sales: batch_sale::card_sales_task(db.clone(), context.clone()),
            webhooks: store.start(),
            db,
            provider: Arc::new(provider),
            context,
            config,
        }))
    }

    /// The client of the payment provider.
    pub fn provider(&self) -> &StripeClient {
        &self.0.provider
    }

    /// The same client, for another service.
    pub fn shared_provider(&self) -> Arc<StripeClient> {
        self.0.provider.clone()
    }

    /// Whether another installation on the same account of the provider has opened a payment.
    pub fn is_of_other_installation(&self, metadata: Option<&PaymentMetadata>) -> bool {
        let named = metadata.and_then(|metadata| metadata.installation.as_deref());
        is_other_installation(self.0.config.installation.as_deref(), named)
    }

    /// Runs the background work until `shutdown`. Interrupted work is claimed again later.
    pub async fn run(&self, shutdown: CancellationToken) {
        let backlog = PaymentBacklog::default();
        self.0.applies_events.store(true, Ordering::Relaxed);
        tokio::join!(
            backlog::run(self, &backlog, &shutdown),
            webhook::run(self, &backlog, &shutdown),
            reconcile::run(self, &shutdown),
            sender::export_metrics(self, &shutdown),
            expiry::run(self, &backlog, &shutdown),
            restore_search::run(self, &shutdown),
            payer_search::run(self, &shutdown),
            test_orders::run(self, &shutdown),
            cancellation::run(self, &shutdown),
            cards::jobs::run(self, &shutdown),
            sender::run(self, &shutdown)
        );
        self.0.applies_events.store(false, Ordering::Relaxed);
    }

    /// A background task of this service. Its rounds have claims, so they end before a shutdown.
    pub(super) fn task(&self, name: &'static str, kind: WorkKind) -> BackgroundTask<'_> {
        let task = BackgroundTask::on_work(name, &self.0.db, kind);
        task.polling_every(self.0.config.poll).finishing()
    }
}
