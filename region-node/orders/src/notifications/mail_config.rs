//! `[mail]` of the node configuration: how mails reach buyers.

use crate::limits;
use common::config::check_rules;
use common_api::{Checked, InvalidField};
use lettre::message::Mailbox;
use lettre::message::header::{HeaderName, HeaderValue};
use region_api::EmailAddress;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer};
use std::path::PathBuf;
use url::Url;

const PACE_PARAMETER: &str = "mails_per_s";

/// `[mail]`
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MailConfig {
    /// The mail server. `smtps://user@smtp.example` uses TLS,
    /// `smtp://user@smtp.example?tls=required` STARTTLS, and `smtp://127.0.0.1` neither. The
    /// parameter `mails_per_s`, 0.1 to 10000, limits the pace of this node.
    pub smtp_url: Url,
    /// File with the password of the user in `smtp_url`.
    pub password_file: Option<PathBuf>,
    /// Sender, such as `Boxoffice <tickets@example.org>`.
    #[serde(deserialize_with = "mailbox")]
    pub from: Mailbox,
    /// Address of the shop for links in mails. Default: `public.base_url`. Regions that share a
    /// name need it, because a buyer's cookies belong to that name.
    pub shop_url: Option<Url>,
    /// Connections of this node to the mail server at the same time, 1 to 64. Default: 16.
    #[serde(default = "default_connections")]
    pub connections: usize,
    /// A header for messages and reminders to all buyers of a concert, such as
    /// `X-PM-Message-Stream: broadcast` for Postmark.
    pub broadcast_header: Option<String>,
}

impl MailConfig {
    /// The pace of this node, if `smtp_url` limits it.
    pub fn mails_per_s(&self) -> Option<f64> {
        mails_per_s(&self.smtp_url)
    }
}

fn default_connections() -> usize {
    limits::DELIVERIES_AT_ONCE
}

/// Reads `Name: value`. Refuses the names of the headers that a node writes itself.
pub(super) fn read_header(line: &str) -> Option<HeaderValue> {
    let (name, value) = line.split_once(':')?;
    let is_name = name.bytes().all(|it| it.is_ascii_alphanumeric() || it == b'-')
        && (name.to_lowercase().starts_with("x-") || name.eq_ignore_ascii_case("Precedence"));
    let value = value.trim();
    let is_value = !value.is_empty() && value.bytes().all(|it| (b' '..=b'~').contains(&it));
    let name = HeaderName::new_from_ascii(name.to_owned()).ok().filter(|_| is_name && is_value)?;
    Some(HeaderValue::new(name, value.to_owned()))
}

/// The pace in `mail.smtp_url`, if it has a valid one.
pub(super) fn mails_per_s(smtp_url: &Url) -> Option<f64> {
    let (_, text) = smtp_url.query_pairs().find(|(key, _)| key == PACE_PARAMETER)?;
    text.parse::<f64>().ok().filter(|rate| limits::MAILS_PER_S.contains(rate))
}

/// Names of the parameters that have no effect. They are no error, because releases accept them.
pub(super) fn unknown_parameters(smtp_url: &Url) -> Vec<String> {
    let names = smtp_url.query_pairs().map(|(name, _)| name.into_owned());
    names.filter(|name| name != "tls" && name != PACE_PARAMETER).collect()
}

fn mailbox<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Mailbox, D::Error> {
    let text = String::deserialize(deserializer)?;
    let Mailbox { name, email } = text.trim().parse().map_err(D::Error::custom)?;
    // A sender may also be local, such as `tickets@localhost`.
    let email = match email.to_string().parse::<EmailAddress>() {
        Ok(address) => address.as_str().parse().map_err(D::Error::custom)?,
        Err(_) => email,
    };
    Ok(Mailbox::new(name, email))
}

impl Checked for MailConfig {
    fn check(&self) -> Result<(), InvalidField> {
        let Self { smtp_url, password_file, shop_url, .. } = self;
        let is_smtp = matches!(smtp_url.scheme(), "smtp" | "smtps") && smtp_url.has_host();
        let is_encrypted = smtp_url.scheme() == "smtps"
            || smtp_url.query_pairs().any(|(key, value)| key == "tls" && value == "required");
        let is_page = |url: &Url| matches!(url.scheme(), "http" | "https") && url.has_host();
        check_rules([
            (is_smtp, "mail.smtp_url", "must be an smtp or smtps address"),
            (
                !smtp_url.as_str().contains(PACE_PARAMETER) || mails_per_s(smtp_url).is_some(),
                "mail.smtp_url",
                "must give its pace, 0.1 to 10000, like `?mails_per_s=14` or \
                 `?tls=required&mails_per_s=14`",
            ),
            (
                smtp_url.password().is_none(),
                "mail.smtp_url",
                "must not contain a password; write it into `mail.password_file`",
            ),
            (
                smtp_url.username().is_empty() == password_file.is_none(),
                "mail.password_file",
                "must be given exactly if `mail.smtp_url` names a user",
            ),
            (
                smtp_url.username().is_empty() || is_encrypted,
                "mail.smtp_url",
                "must begin with `smtps:` or end with `?tls=required`, because it names a user",
            ),
            (
                shop_url.as_ref().is_none_or(is_page),
                "mail.shop_url",
                "must be an http or https address",
            ),
            (
                (1..=limits::MAIL_CONNECTIONS_MAX).contains(&self.connections),
                "mail.connections",
                "must be 1 to 64",
            ),
            (
                self.broadcast_header.as_deref().is_none_or(|line| read_header(line).is_some()),
                "mail.broadcast_header",
                "must be one line like `X-Name: value`, or `Precedence: bulk`",
            ),
        ])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_sender_s_domain_may_be_in_any_script() {
        let sender = |text: &str| mailbox(serde_json::json!(text)).unwrap().to_string();
        assert_eq!(sender("Shop <a@bücher.example> "), "Shop <a@xn--bcher-kva.example>");
        assert_eq!(sender("a@localhost"), "a@localhost");
    }

    #[test]
    fn passwords_are_sent_only_over_encrypted_connections() {
        let refused_field = |smtp_url: &str, has_password: bool| {
            let config = MailConfig {
                smtp_url: smtp_url.parse().unwrap(),
                password_file: has_password.then(|| PathBuf::from("mail-password")),
                from: "Boxoffice <tickets@example.org>".parse().unwrap(),
                shop_url: None,
                connections: 1,
                broadcast_header: None,
            };
            config.check().err().map(|error| error.field)
        };
        assert_eq!(refused_field("smtps://a@smtp.example", true), None);
        assert_eq!(refused_field("smtp://a@smtp.example?tls=required", true), None);
        assert_eq!(refused_field("smtp://127.0.0.1", false), None);
        for url in ["smtp://a@smtp.example", "smtp://a@smtp.example?tls=opportunistic"] {
            assert_eq!(refused_field(url, true).as_deref(), Some("mail.smtp_url"), "{url}");
        }
    }

    #[test]
    fn the_header_of_broadcasts_is_one_line_and_replaces_no_other() {
        assert!(read_header("X-PM-Message-Stream: broadcast").is_some());
        for line in ["broadcast", "X-A:", "X A: b", "X-A: b\r\nBcc: c@example.org", "Subject: a"] {
            assert!(read_header(line).is_none(), "{line}");
        }
    }

    #[test]
    fn the_pace_is_a_number_within_its_limits() {
        for (text, rate) in [("14", Some(14.0)), ("0.5", Some(0.5)), ("0", None), ("NaN", None)] {
            let url = format!("smtp://smtp.example?tls=required&mails_per_s={text}");
            let config = serde_json::json!({ "smtp_url": url, "from": "a@example.org" });
            let config: MailConfig = serde_json::from_value(config).unwrap();
            assert_eq!(mails_per_s(&config.smtp_url), rate);
            assert_eq!(config.check().is_ok(), rate.is_some(), "{text}");
        }
    }

    #[test]
    fn a_misspelt_parameter_is_refused_or_reported() {
        for (query, is_accepted, unknown) in [
            ("tls=required&mails_per_s=3", true, ""),
            ("mail_per_s=3&tsl=required", true, "mail_per_s tsl"),
            ("mails_per_second=3", false, "mails_per_second"),
            ("tls=required?mails_per_s=3", false, ""),
        ] {
            let url = format!("smtps://smtp.example?{query}");
            let config = serde_json::json!({ "smtp_url": url, "from": "a@example.org" });
            let config: MailConfig = serde_json::from_value(config).unwrap();
            assert_eq!(config.check().is_ok(), is_accepted, "{query}");
            assert_eq!(unknown_parameters(&config.smtp_url).join(" "), unknown);
        }
    }
}
