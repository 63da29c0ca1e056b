//! `[seller_webhook]` of the node configuration: which system of the seller gets messages about
//! orders and tickets.

use common::config::check_rules;
use common_api::{Checked, InvalidField};
use serde::Deserialize;
use std::path::PathBuf;
use url::{Host, Url};

/// `[seller_webhook]`
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SellerWebhookConfig {
    /// Address that receives the messages.
    pub url: Url,
    /// File with the secrets that sign them, `whsec_…`, one per line. There are two during a
    /// rotation, and then each message has two signatures.
    pub secret_file: PathBuf,
}

impl Checked for SellerWebhookConfig {
    fn check(&self) -> Result<(), InvalidField> {
        let is_loopback = match self.url.host() {
            Some(Host::Ipv4(address)) => address.is_loopback(),
            Some(Host::Ipv6(address)) => address.is_loopback(),
            Some(Host::Domain(_)) | None => false,
        };
        let is_confidential = match self.url.scheme() {
            "https" => self.url.has_host(),
            "http" => is_loopback,
            _ => false,
        };
        check_rules([
            (
                is_confidential,
                "seller_webhook.url",
                "must be an https address; http is allowed only to a loopback address such as \
                 127.0.0.1",
            ),
            (
                self.url.username().is_empty() && self.url.password().is_none(),
                "seller_webhook.url",
                "must not contain a user or a password; the signature authenticates the messages",
            ),
        ])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn messages_leave_the_machine_only_over_https() {
        let is_accepted = |url: &str| {
            let secret_file = PathBuf::from("webhook-secret");
            SellerWebhookConfig { url: url.parse().unwrap(), secret_file }.check().is_ok()
        };
        for url in ["https://shop.example/hook", "http://127.0.0.1:8000/hook", "http://[::1]/"] {
            assert!(is_accepted(url), "{url}");
        }
        for url in [
            "http://shop.example/hook",
            "http://10.0.0.1/hook",
            "http://localhost.example/",
            "https://user:password@shop.example/",
            "ftp://127.0.0.1/",
        ] {
            assert!(!is_accepted(url), "{url}");
        }
    }
}
