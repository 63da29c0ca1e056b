//! `[payments]`: the payment provider, its limits and the methods that buyers may use.

use super::is_http;
use common::config::{ConfigError, check_rules};
use common::reloaded::Reloaded;
use common::secret_versions::SecretVersions;
use common_api::InvalidField;
use orders::provider::stripe::{check_methods, refund_days};
use region_api::wire::ConcertDefinition;
use region_api::wire::diagnosis::ProviderKeyMode;
use serde::Deserialize;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use url::Url;

/// Type of the payment provider.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum ProviderKind {
    /// The sandbox provider of `ops`.
    Sandbox,
    /// Stripe.
    Stripe,
    /// No provider: only free concerts sell.
    None,
}

/// `[payments]`
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PaymentProviderConfig {
    /// Type of the provider. With `none`, the other keys are not used.
    pub provider: ProviderKind,
    /// Address of the provider's API. No default: every provider needs it.
    #[serde(default = "no_url")]
    pub api_url: Url,
    /// File with the API key, as `ops keys` writes it. A new file is read without a restart.
    /// No default: every provider needs it.
    #[serde(default = "no_file")]
    pub secret_key_file: PathBuf,
    /// File with the secrets that sign webhooks, in the same format.
    /// No default: every provider needs it.
    #[serde(default = "no_file")]
    pub webhook_secret_file: PathBuf,
    /// Stripe's publishable key, `pk_…`, which phone apps get with a payment intent.
    pub publishable_key: Option<String>,
    /// Calls per second that the provider accepts; by default without a limit. Only for a region
    /// without arbiters: the others get a part of `payments.calls_per_s` of the arbiters.
    pub calls_per_s: Option<u32>,
    /// How many of `calls_per_s` one route of the provider's API accepts. Default: a quarter, and
    /// at least 25.
    pub endpoint_calls_per_s: Option<u32>,
    /// Payment methods by currency, such as `EUR = ["card", "ideal"]`. Default: cards.
    #[serde(default)]
    pub methods: BTreeMap<String, Vec<String>>,
    /// Custom domain of the provider's payment pages, such as `https://pay.tickets.example`.
    pub checkout_origin: Option<Url>,
    /// Set it if the provider sends its webhooks to every region. Events about the payments of
    /// other regions are then dropped instead of forwarded.
    #[serde(default)]
    pub webhooks_to_all_regions: bool,
}

/// A concert has a price, and the node has no provider.
#[derive(Debug, thiserror::Error)]
#[error("the concert has a price, but the node has no payment provider: configure [payments]")]
pub(crate) struct NoProviderError;

fn no_url() -> Url {
    Url::parse("about:blank").expect("a valid URL")
}

fn no_file() -> PathBuf {
    PathBuf::new()
}

impl Default for PaymentProviderConfig {
    fn default() -> Self {
        Self {
            provider: ProviderKind::None,
            api_url: no_url(),
            secret_key_file: no_file(),
            webhook_secret_file: no_file(),
            publishable_key: None,
            calls_per_s: None,
            endpoint_calls_per_s: None,
            methods: BTreeMap::new(),
            checkout_origin: None,
            webhooks_to_all_regions: false,
        }
    }
}

impl PaymentProviderConfig {
    /// Refuses a concert with a price if there is no provider.
    pub(crate) fn check_can_sell(
        &self,
        concert: &ConcertDefinition,
    ) -> Result<(), NoProviderError> {
        let can_sell = self.provider != ProviderKind::None || concert.is_free();
        if can_sell { Ok(()) } else { Err(NoProviderError) }
    }

    /// A warning if the publishable key is not of the secret key's `mode`.
    pub(crate) fn publishable_key_warning(&self, mode: ProviderKeyMode) -> Option<String> {
        let is_test = self.publishable_key.as_ref()?.starts_with("pk_test_");
        let text = "phone apps cannot pay: only one of payments.publishable_key and \
                    payments.secret_key_file has a test key";
        (is_test != (mode == ProviderKeyMode::Test)).then(|| text.to_owned())
    }

    /// Follows a file of secrets. Without a provider the secret is random, so that no webhook is
    /// accepted.
    pub(super) fn watch_secret(
        &self,
        key: &'static str,
        file: &Path,
    ) -> Result<Reloaded<SecretVersions>, ConfigError> {
        if self.provider == ProviderKind::None {
            let unknown = rand::random::<u128>().to_string();
            return Ok(Reloaded::fixed(SecretVersions::single(&unknown)));
        }
        SecretVersions::watch(key, file)
    }

    pub(super) fn check(&self) -> Result<(), InvalidField> {
        if self.provider != ProviderKind::None {
            check_rules([
                (self.api_url != no_url(), "payments.api_url", "is missing"),
                (is_http(&self.api_url), "payments.api_url", "must be an http or https address"),
                (self.secret_key_file != no_file(), "payments.secret_key_file", "is missing"),
                (
                    self.webhook_secret_file != no_file(),
                    "payments.webhook_secret_file",
                    "is missing",
                ),
            ])?;
        }

        let methods = check_methods(&self.methods).err();
        check_rules([
            (
                self.publishable_key.as_ref().is_none_or(|key| key.starts_with("pk_")),
                "payments.publishable_key",
                "must begin with pk_, because every buyer can read it",
            ),
            (self.calls_per_s != Some(0), "payments.calls_per_s", "must be at least 1"),
            (
                self.endpoint_calls_per_s
                    .is_none_or(|calls| calls > 0 && self.calls_per_s.is_some()),
                "payments.endpoint_calls_per_s",
                "must be at least 1, and needs payments.calls_per_s",
            ),
            (
                self.checkout_origin.as_ref().is_none_or(is_plain_origin),
                "payments.checkout_origin",
                "must be an http or https address without a path",
            ),
            (methods.is_none(), "payments.methods", methods.as_deref().unwrap_or_default()),
        ])
    }

    /// By currency: the methods whose payments can be refunded only for some days.
    pub(crate) fn refund_days(&self) -> BTreeMap<String, BTreeMap<String, u16>> {
        let methods = self.methods_by_currency().into_iter();
        methods.map(|(currency, names)| (currency, refund_days(&names))).collect()
    }

    /// The methods by currency in capitals. A variable, whose key is in lower case, overrides the
    /// file.
    pub(crate) fn methods_by_currency(&self) -> BTreeMap<String, Vec<String>> {
        self.methods.iter().map(|(key, names)| (key.to_ascii_uppercase(), names.clone())).collect()
    }
}

/// Whether the address can stand in a content security policy.
fn is_plain_origin(url: &Url) -> bool {
    let is_allowed = |letter: char| letter.is_ascii_alphanumeric() || ".-".contains(letter);
    matches!(url.scheme(), "http" | "https")
        && url.path() == "/"
        && url.host_str().is_some_and(|host| host.chars().all(is_allowed))
}
