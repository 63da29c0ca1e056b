//! `[human_check]` of the node configuration: the provider of the check for humans.

use common::config::{ConfigError, check_rules};
use common::reloaded::Reloaded;
use common::secret_versions::SecretVersions;
use common_api::InvalidField;
use serde::Deserialize;
use std::path::PathBuf;

use super::payments::{PaymentProviderConfig, ProviderKind};

/// `[human_check]`
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct HumanCheckConfig {
    /// `turnstile`, `hcaptcha`, or `sandbox`, which lets everybody pass.
    pub provider: HumanCheckProvider,
    /// The public key of the widget. Default: none, which only the sandbox accepts.
    #[serde(default)]
    pub site_key: String,
    /// File with the secret key. A changed file is used without a restart. The sandbox takes
    /// `payments.secret_key_file` by default.
    pub secret_file: Option<PathBuf>,
    /// Host names at which buyers see the shop, besides those of `public.base_url`,
    /// `public.allowed_origins` and `mail.shop_url`.
    #[serde(default)]
    pub hostnames: Vec<String>,
}

/// The services that can check buyers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum HumanCheckProvider {
    /// Cloudflare Turnstile.
    Turnstile,
    /// hCaptcha.
    Hcaptcha,
    /// The sandbox at `payments.api_url`.
    Sandbox,
}

impl HumanCheckConfig {
    pub(super) fn check(&self, payments: &PaymentProviderConfig) -> Result<(), InvalidField> {
        let is_sandbox = self.provider == HumanCheckProvider::Sandbox;
        let is_host = |name: &String| url::Host::parse(name).is_ok();
        check_rules([
            (
                !is_sandbox || payments.provider == ProviderKind::Sandbox,
                "human_check.provider",
                "can be the sandbox only if `payments.provider` is",
            ),
            (is_sandbox || !self.site_key.is_empty(), "human_check.site_key", "is needed"),
            (is_sandbox || self.secret_file.is_some(), "human_check.secret_file", "is needed"),
            (
                self.hostnames.iter().all(is_host),
                "human_check.hostnames",
                "must be names such as tickets.example, without scheme or port",
            ),
        ])
    }

    pub(super) fn watch_secret(
        &self,
        payments: &PaymentProviderConfig,
    ) -> Result<Reloaded<SecretVersions>, ConfigError> {
        let file = self.secret_file.as_ref().unwrap_or(&payments.secret_key_file);
        SecretVersions::watch("human_check.secret_file", file)
    }
}
