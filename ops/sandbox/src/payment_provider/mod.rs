//! Payment provider for tests and local clusters. Implements the part of Stripe's API that regions
//! use.
//!
//! Has payment intents, checkout sessions with a payment page, customers with saved cards, refunds,
//! disputes, idempotency keys, signed webhooks with retries, and a control interface that simulates
//! faults. Records every payment and refund, so that `ops verify` can compare a region with it.
//! Moves no money; never enter real card data.
//!
//! Like Stripe, it sends every event to all regions, refuses the amounts that Stripe refuses,
//! counts in its units, and answers `500` again if a call that got `500` is repeated with the same
//! idempotency key.

mod account;
mod api;
mod bank_page;
mod checkout_api;
mod checkout_page;
mod checkout_session;
mod control;
mod errors;
pub mod faults;
mod human_check;
mod limits;
mod objects;
pub(crate) mod page;
mod payment_rules;
mod rate_limits;
mod record_file;
mod reversals;
mod saved_cards;
mod saved_cards_api;
mod seller_calls;
mod state;
mod stripe_form;
mod stripe_format;
mod webhooks;

use cluster::sandbox_beacon::SandboxBeacon;
use cluster::secrets::RegionSecretFiles;
use common::reloaded::Reloaded;
use common::secret_versions::SecretVersions;
use common::server::install_crypto_provider;
use std::num::NonZeroU32;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;
use tokio::net::TcpListener;
use tokio::sync::Semaphore;
use tokio_util::sync::CancellationToken;

pub use control::{ProviderPaymentsPage, ProviderRefund};
pub use webhooks::signature;

/// Configuration of the sandbox.
#[derive(Debug, Clone)]
pub struct SandboxConfig {
    /// Public base URL without a trailing slash.
    pub base_url: String,
    /// The seller's API keys, `sk_…`: that of the operators, and one for each region.
    pub api_keys: Vec<Reloaded<SecretVersions>>,
    /// Bearer token of the control interface; must differ from the API keys.
    pub control_token: String,
    /// Receivers of events.
    pub webhooks: Vec<Arc<WebhookEndpoint>>,
    /// File that keeps payments across restarts; `None` keeps them in memory only.
    pub record: Option<PathBuf>,
    /// How long `pm_card_processing` stays in processing, and refunds to `pm_card_refundFail` last.
    pub processing: Duration,
    /// Delay before the first retry of a webhook; doubles with every retry.
    pub retry_first: Duration,
    /// Largest delay between retries.
    pub retry_most: Duration,
    /// Deliveries of an event to one URL before it is dropped.
    pub attempts_max: u32,
    /// Whether calls above Stripe's limits get `429`, as they do by default.
    pub has_rate_limits: bool,
    /// With `has_rate_limits`, the calls that the whole account may make in a second.
    pub calls_per_s: NonZeroU32,
}

impl SandboxConfig {
    /// Configuration with default times and without webhooks.
    pub fn new(base_url: &str, secret_key: &str, control_token: &str) -> Self {
        Self {
            base_url: base_url.trim_end_matches('/').to_owned(),
            api_keys: vec![Reloaded::fixed(SecretVersions::single(secret_key))],
            control_token: control_token.to_owned(),
            webhooks: Vec::new(),
            record: None,
            processing: Duration::from_secs(5),
            retry_first: Duration::from_millis(500),
            retry_most: Duration::from_mins(1),
            attempts_max: 60,
            has_rate_limits: true,
            calls_per_s: limits::CALLS_PER_S,
        }
    }

    /// Adds a receiver of all events of the account, as at Stripe
    /// (<https://docs.stripe.com/webhooks>). A test may limit it to one region's payments.
    pub fn add_webhook(&mut self, region: Option<&str>, url: String, secret: &str) {
        self.add_endpoint(region, url, Reloaded::fixed(SecretVersions::single(secret)));
    }

    /// Like [`Self::add_webhook`], and accepts the region's API keys. Follows the region's files.
    pub fn add_region(
        &mut self,
        files: &RegionSecretFiles,
        events_of: Option<&str>,
        url: String,
    ) -> anyhow::Result<()> {
        self.api_keys.push(SecretVersions::watch("API key", &files.payment_key)?);
        let secrets = SecretVersions::watch("webhook secret", &files.webhook_secret)?;
        self.add_endpoint(events_of, url, secrets);
        Ok(())
    }

    fn add_endpoint(
        &mut self,
        region: Option<&str>,
        url: String,
        secrets: Reloaded<SecretVersions>,
    ) {
        let region = region.map(str::to_owned);
        let deliveries = Semaphore::new(limits::DELIVERIES_IN_FLIGHT_MAX);
        self.webhooks.push(Arc::new(WebhookEndpoint { region, url, secrets, deliveries }));
    }

    fn is_api_key(&self, given: &str) -> bool {
        self.api_keys.iter().any(|keys| keys.load().accepted().any(|key| key.matches(given)))
    }

    /// Receivers of the events of a payment of this region.
    fn webhooks_of(&self, region: Option<&str>) -> Vec<Arc<WebhookEndpoint>> {
        let all = self.webhooks.iter();
        all.filter(|to| to.region.is_none() || to.region.as_deref() == region).cloned().collect()
    }
}

/// A receiver of events. As at Stripe, each has a secret of its own.
#[derive(Debug)]
pub struct WebhookEndpoint {
    region: Option<String>,
    url: String,
    secrets: Reloaded<SecretVersions>,
    /// A limit of its own, so that a receiver that hangs does not delay the others.
    deliveries: Semaphore,
}

/// Serves until `shutdown`, then finishes open requests. Fails if the record file cannot be read.
pub async fn run(
    listener: TcpListener,
    config: SandboxConfig,
    shutdown: CancellationToken,
) -> anyhow::Result<()> {
    install_crypto_provider();
    anyhow::ensure!(
        !config.is_api_key(&config.control_token),
        "control_token must differ from the API keys"
    );
    let (sandbox, jobs) = state::SandboxState::open(config)?;
    let sender = tokio::spawn(webhooks::run(sandbox.clone(), jobs, shutdown.clone()));
    let (beacon, of_faults) = (SandboxBeacon::new(&sandbox.config.control_token), sandbox.clone());
    let app = api::router()
        .merge(crate::beacon::router(beacon, move || of_faults.faults().beacon_withheld))
        .merge(checkout_api::router())
        .merge(saved_cards_api::router())
        .merge(control::router())
        .merge(checkout_page::router())
        .merge(bank_page::router())
        .merge(human_check::router())
        .layer(axum::middleware::from_fn_with_state(sandbox.clone(), seller_calls::handle))
        .with_state(sandbox);
    let app = app
        .layer(axum::extract::DefaultBodyLimit::max(limits::BODY_SIZE_MAX_BYTES))
        .layer(tower::limit::GlobalConcurrencyLimitLayer::new(limits::IN_FLIGHT_MAX));
    axum::serve(listener, app).with_graceful_shutdown(shutdown.cancelled_owned()).await?;
    sender.await?;
    Ok(())
}
