//! `[alerts]` of the installation's file.

use crate::description::{AlertsDescription, InstallationFile};
use crate::source::SourceText;
use anyhow::Result;
use operator::alerts::{AlertMailSettings, AlertSettings};
use toml::Spanned;
use url::Url;

/// The settings of the watcher. Fails with the line of a mistake.
pub(crate) fn settings(source: &SourceText, file: &InstallationFile) -> Result<AlertSettings> {
    let AlertsDescription { webhook_url, webhook_format, heartbeat_url, mail_to, mail } =
        &file.alerts;
    let web_address = |url: &Spanned<Url>| {
        let is_web = matches!(url.get_ref().scheme(), "http" | "https");
        source.require(is_web, url, "must begin with https://").map(|()| url.get_ref().clone())
    };
    if let Some(own) = mail {
        source.require(!mail_to.is_empty(), &own.smtp_url, "add alerts.mail_to")?;
    }

    let by_mail = |first: &Spanned<String>| {
        let mistake = |problem: String| source.mistake(first.span().start, problem);
        let server = mail.as_ref().or(file.mail.as_ref());
        let server = server.ok_or_else(|| mistake("needs [mail] or [alerts.mail]".to_owned()))?;
        let password = server.password_file.as_ref().map(|it| source.named_file(it)).transpose()?;
        let settings = AlertMailSettings {
            smtp_url: server.smtp_url.get_ref().clone(),
            password: password.map(|text| text.trim_end().to_owned()),
            from: server.from.clone(),
            to: mail_to.iter().map(|address| address.get_ref().clone()).collect(),
        };
        settings.check().map_err(|error| mistake(format!("the alerts' mail: {error}")))?;
        anyhow::Ok(settings)
    };
    Ok(AlertSettings {
        webhook_url: webhook_url.as_ref().map(web_address).transpose()?,
        webhook_format: *webhook_format,
        heartbeat_url: heartbeat_url.as_ref().map(web_address).transpose()?,
        mail: mail_to.first().map(by_mail).transpose()?,
    })
}
