//! `secrets/alerts.json`: the receivers of alerts, which `init` writes into the home.

use super::webhook_format::WebhookFormat;
use anyhow::{Context as _, Result, ensure};
use cluster::home::ClusterHome;
use cluster::secrets::write_if_changed;
use lettre::message::Mailbox;
use lettre::transport::smtp::authentication::Credentials;
use lettre::{AsyncSmtpTransport, Tokio1Executor};
use serde::{Deserialize, Serialize};
use std::path::PathBuf;
use url::Url;

/// The receivers. The addresses may contain secrets, so no message quotes them.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct AlertSettings {
    pub webhook_url: Option<Url>,
    /// Default: that of the service at `webhook_url`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub webhook_format: Option<WebhookFormat>,
    pub heartbeat_url: Option<Url>,
    pub mail: Option<AlertMailSettings>,
}

/// The mail server for alerts, and their recipients.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AlertMailSettings {
    pub smtp_url: Url,
    pub password: Option<String>,
    pub from: String,
    pub to: Vec<String>,
}

impl AlertSettings {
    fn file(home: &ClusterHome) -> PathBuf {
        home.secrets().join("alerts.json")
    }

    /// Without the file, there are no receivers.
    pub fn read(home: &ClusterHome) -> Result<Self> {
        let file = Self::file(home);
        let read = || -> Result<Self> { Ok(serde_json::from_slice(&std::fs::read(&file)?)?) };
        let settings = file.exists().then(read).transpose();
        Ok(settings.with_context(|| format!("reading {}", file.display()))?.unwrap_or_default())
    }

    /// A running watcher takes the new settings in its next round.
    pub fn write(&self, home: &ClusterHome) -> Result<()> {
        if *self != Self::default() || Self::file(home).exists() {
            write_if_changed(&Self::file(home), &serde_json::to_string_pretty(self)?)?;
        }
        Ok(())
    }
}

impl AlertMailSettings {
    /// Fails unless addresses and login are usable. Connects to nothing.
    pub fn check(&self) -> Result<()> {
        let url = &self.smtp_url;
        let is_smtp = matches!(url.scheme(), "smtp" | "smtps") && url.has_host();
        let form = "smtp_url must be like smtps://user@smtp.example.org, without the password";
        ensure!(is_smtp && url.password().is_none(), form);
        ensure!(
            url.username().is_empty() == self.password.is_none(),
            "password_file must be given exactly if smtp_url names a user"
        );
        let is_encrypted = url.scheme() == "smtps"
            || url.query_pairs().any(|(key, value)| key == "tls" && value == "required");
        ensure!(
            self.password.is_none() || is_encrypted,
            "smtp_url must begin with `smtps:` or end with `?tls=required`, because it names a user"
        );
        self.to.iter().chain([&self.from]).try_for_each(|address| mailbox(address).map(drop))
    }

    pub(super) fn transport(&self) -> Result<AsyncSmtpTransport<Tokio1Executor>> {
        self.check()?;
        common::server::install_crypto_provider();
        let server = common::smtp_url::for_lettre(&self.smtp_url);
        let mut smtp = AsyncSmtpTransport::<Tokio1Executor>::from_url(server.as_str())?;
        if let Some(password) = &self.password {
            let user = percent_encoding::percent_decode_str(self.smtp_url.username());
            let user = user.decode_utf8_lossy().into_owned();
            smtp = smtp.credentials(Credentials::new(user, password.clone()));
        }
        Ok(smtp.build())
    }
}

pub(super) fn mailbox(text: &str) -> Result<Mailbox> {
    text.trim().parse().with_context(|| format!("{text:?} is no mail address"))
}
