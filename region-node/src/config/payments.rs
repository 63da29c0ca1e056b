//! `[payments]`: the payment provider, its limits and the methods that buyers may use.

use common::config::check_rules;
use common_api::InvalidField;
use orders::provider::stripe::check_methods;
use serde::Deserialize;
use std::collections::BTreeMap;
use std::path::PathBuf;
use url::Url;

/// Type of the payment provider.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum ProviderKind {
    /// The sandbox provider of `ops`.
    Sandbox,
    /// Stripe.
    Stripe,
}

/// `[payments]`
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PaymentProviderConfig {
    /// Type of the provider.
    pub provider: ProviderKind,
    /// Address of the provider's API.
    pub api_url: Url,
    /// File with the API key, as `ops keys` writes it. A new file is read without a restart.
    pub secret_key_file: PathBuf,
    /// File with the secrets that sign webhooks, in the same format.
    pub webhook_secret_file: PathBuf,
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

impl PaymentProviderConfig {
    pub(super) fn check(&self) -> Result<(), InvalidField> {
        let methods = check_methods(&self.methods).err();
        check_rules([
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

    /// The methods by currency in capitals. A variable, whose key is in lower case, overrides the
    /// file.
    pub fn methods_by_currency(&self) -> BTreeMap<String, Vec<String>> {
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
