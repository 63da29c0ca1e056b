//! Verifies the tokens of a check for humans at the provider's `siteverify`.
//!
//! Invariant: only the provider's own "success" passes a token. Silence and faults never do.
//!
//! Follows <https://developers.cloudflare.com/turnstile/get-started/server-side-validation/> and
//! <https://docs.hcaptcha.com/>.

use anyhow::{Context as _, bail};
use axum::body::{Body, to_bytes};
use common::connections::ClientNetwork;
use common::http::Refusal;
use common::reloaded::Reloaded;
use common::secret_versions::SecretVersions;
use parking_lot::Mutex;
use region_api::Code;
use region_api::wire::session::HumanCheckWidget;
use serde::Deserialize;
use std::collections::{BTreeMap, HashSet};
use std::net::IpAddr;
use std::time::Instant;
use tokio::sync::Semaphore;
use url::Url;

use crate::config::{Config, HumanCheckProvider, NodeSecrets};
use crate::limits;

/// The errors of `siteverify` that are not the fault of the buyer.
const FAULTS: [&str; 4] =
    ["missing-input-secret", "invalid-input-secret", "sitekey-secret-mismatch", "internal-error"];

/// The node's access to the provider.
pub(crate) struct HumanCheckClient {
    pub(crate) widget: HumanCheckWidget,
    /// The directives that the widget needs in a content security policy.
    pub(crate) directives: &'static [&'static str],
    /// Their sources.
    pub(crate) sources: String,
    provider: HumanCheckProvider,
    verify_url: String,
    hostnames: Vec<String>,
    secret: Reloaded<SecretVersions>,
    client: reqwest::Client,
    calls: Semaphore,
    /// The time of the last call, if the provider answered it without a fault.
    answered_at: Mutex<Option<Instant>>,
    failed_tokens: Mutex<FailedTokens>,
}

/// The tokens since the last one that passed. A made-up token proves little: hCaptcha refuses it
/// before it looks at the secret, and no provider compares it with the widget or the host.
#[derive(Default)]
struct FailedTokens {
    by_cause: BTreeMap<String, u32>,
    /// Only as many as the alarm needs.
    clients: HashSet<Option<ClientNetwork>>,
    last_at: Option<Instant>,
}

impl FailedTokens {
    fn add(&mut self, cause: String, buyer: Option<IpAddr>, now: Instant) {
        self.forget_if_old(now);
        self.last_at = Some(now);
        if self.clients.len() < limits::HUMAN_CHECK_FAILED_CLIENTS_MIN {
            self.clients.insert(buyer.map(ClientNetwork::of));
        }
        if self.by_cause.len() < limits::HUMAN_CHECK_FAILURES_MIN as usize
            || self.by_cause.contains_key(&cause)
        {
            *self.by_cause.entry(cause).or_default() += 1;
        }
    }

    fn forget_if_old(&mut self, now: Instant) {
        if self.last_at.is_some_and(|at| now - at >= limits::HUMAN_CHECK_FAILURES_KEPT) {
            *self = Self::default();
        }
    }

    fn find_fault(&mut self, now: Instant) -> Option<String> {
        self.forget_if_old(now);
        let (cause, _) = self.by_cause.iter().max_by_key(|(_, count)| **count)?;
        let is_fault = self.by_cause.values().sum::<u32>() >= limits::HUMAN_CHECK_FAILURES_MIN
            && self.clients.len() >= limits::HUMAN_CHECK_FAILED_CLIENTS_MIN;
        is_fault.then(|| format!("no token of a buyer passes, mostly because {cause}"))
    }
}

#[derive(Deserialize)]
struct SiteverifyAnswer {
    success: bool,
    hostname: Option<String>,
    #[serde(rename = "error-codes")]
    error_codes: Option<Vec<String>>,
}

#[derive(Debug, PartialEq, Eq)]
enum TokenVerdict {
    Passed,
    /// With the provider's first error code.
    Refused(String),
    OfOtherHost(String),
}

impl HumanCheckClient {
    /// `None` without `[human_check]`.
    pub(crate) fn new(
        config: &Config,
        secrets: &NodeSecrets,
        client: &reqwest::Client,
    ) -> Option<Self> {
        let (own, secret) = config.human_check.as_ref().zip(secrets.human_check.clone())?;
        let sandbox = config.payments.api_url.origin().ascii_serialization();
        let (name, sources, script_url, verify_url) = match own.provider {
            HumanCheckProvider::Turnstile => (
                "turnstile",
                "https://challenges.cloudflare.com",
                "https://challenges.cloudflare.com/turnstile/v0/api.js".to_owned(),
                "https://challenges.cloudflare.com/turnstile/v0/siteverify".to_owned(),
            ),
            HumanCheckProvider::Hcaptcha => (
                "hcaptcha",
                "https://hcaptcha.com https://*.hcaptcha.com",
                "https://js.hcaptcha.com/1/api.js".to_owned(),
                "https://api.hcaptcha.com/siteverify".to_owned(),
            ),
            HumanCheckProvider::Sandbox => (
                "sandbox",
                sandbox.as_str(),
                format!("{sandbox}/human-check/api.js"),
                format!("{sandbox}/human-check/siteverify"),
            ),
        };
        let (provider, site_key) = (name.to_owned(), own.site_key.clone());
        Some(Self {
            widget: HumanCheckWidget { provider, site_key, script_url },
            directives: match own.provider {
                HumanCheckProvider::Hcaptcha => {
                    &["script-src", "frame-src", "style-src", "connect-src"]
                }
                _ => &["script-src", "frame-src"],
            },
            sources: sources.to_owned(),
            provider: own.provider,
            verify_url,
            hostnames: hosts_of_shop(config).chain(own.hostnames.iter().cloned()).collect(),
            secret,
            client: client.clone(),
            calls: Semaphore::new(limits::HUMAN_CHECKS_MAX),
            answered_at: Mutex::default(),
            failed_tokens: Mutex::default(),
        })
    }

    /// Spends the token of the buyer at this address.
    pub(crate) async fn verify(&self, token: &str, buyer: Option<IpAddr>) -> Result<(), Refusal> {
        let busy = |_| Refusal::overloaded("too many checks for humans wait for their provider");
        let _permit = self.calls.try_acquire().map_err(busy)?;
        let refused = |why: &str| Err(Refusal::new(Code::Forbidden, format!("human_check: {why}")));
        let failed = |cause| self.failed_tokens.lock().add(cause, buyer, Instant::now());
        let (result, outcome) = match self.ask(token, buyer).await {
            Ok(TokenVerdict::Passed) => {
                *self.failed_tokens.lock() = FailedTokens::default();
                ("passed", Ok(()))
            }
            Ok(TokenVerdict::Refused(code)) => {
                failed(format!("the provider answered {code}"));
                ("refused", refused("is wrong, too old or used"))
            }
            Ok(TokenVerdict::OfOtherHost(host)) => {
                let why = format!("was passed at {host:?}, which is not in human_check.hostnames");
                failed(format!("it {why}"));
                ("other_host", refused(&why))
            }
            Err(error) => {
                failed(error.to_string());
                let detail = "the provider of the check for humans does not answer";
                ("unavailable", Err(Refusal::unavailable(detail, format!("{error:#}"))))
            }
        };
        ::metrics::counter!("boxoffice_human_checks_total", "result" => result).increment(1);
        outcome
    }

    /// Sends a made-up token, which the provider must refuse without an objection to the secret.
    pub(crate) async fn try_secret(&self) -> anyhow::Result<()> {
        if !matches!(self.ask("made-up", None).await?, TokenVerdict::Refused(_)) {
            *self.answered_at.lock() = None;
            bail!("the provider accepts a made-up token, as it does with a secret for tests");
        }
        Ok(())
    }

    /// Why buyers cannot pass the check: many tokens of several clients have failed and none has
    /// passed, or two calls of the node's own have failed.
    pub(crate) async fn find_fault(&self) -> Option<String> {
        let of_buyers = self.failed_tokens.lock().find_fault(Instant::now());
        if of_buyers.is_some() {
            return of_buyers;
        }

        let answered_at = *self.answered_at.lock();
        let is_known = answered_at.is_some_and(|at| at.elapsed() < limits::HUMAN_CHECK_TRIED_EVERY);
        if is_known || self.try_secret().await.is_ok() {
            return None;
        }
        self.try_secret().await.err().map(|error| format!("{error:#}"))
    }

    async fn ask(&self, token: &str, buyer: Option<IpAddr>) -> anyhow::Result<TokenVerdict> {
        let answer = self.call(token, buyer).await;
        let verdict = answer.and_then(|it| it.judge(self.provider, &self.hostnames));
        *self.answered_at.lock() = verdict.is_ok().then(Instant::now);
        verdict
    }

    async fn call(&self, token: &str, buyer: Option<IpAddr>) -> anyhow::Result<SiteverifyAnswer> {
        let (secrets, address) = (self.secret.load_full(), buyer.map(|it| it.to_canonical()));
        let address = address.map(|it| it.to_string());
        let mut form = vec![("secret", secrets.active().reveal()), ("response", token)];
        form.extend(address.as_deref().map(|it| ("remoteip", it)));
        // One secret of hCaptcha serves all sites of an account, also those with easier checks.
        if self.provider == HumanCheckProvider::Hcaptcha {
            form.push(("sitekey", self.widget.site_key.as_str()));
        }

        let request = self.client.post(&self.verify_url).timeout(limits::HUMAN_CHECK_TIMEOUT);
        let response = request.form(&form).send().await?;
        let status = response.status();
        if status.is_server_error() || status == http::StatusCode::TOO_MANY_REQUESTS {
            bail!("the provider answered {status}");
        }
        // Turnstile names a wrong secret in an answer with status 400.
        let body = Body::new(reqwest::Body::from(response));
        let body = to_bytes(body, limits::OUTSIDE_DOCUMENT_MAX_BYTES).await?;
        serde_json::from_slice(&body).with_context(|| format!("the provider answered {status}"))
    }
}

impl SiteverifyAnswer {
    fn judge(self, provider: HumanCheckProvider, hosts: &[String]) -> anyhow::Result<TokenVerdict> {
        if !self.success {
            let codes = self.error_codes.unwrap_or_default();
            if let Some(fault) = codes.iter().find(|it| FAULTS.contains(&it.as_str())) {
                bail!("the provider answered {fault}");
            }
            let code = codes.into_iter().next().unwrap_or_else(|| "no reason".to_owned());
            return Ok(TokenVerdict::Refused(code));
        }
        // hCaptcha leaves the host out while a site has much traffic, so just during a sale.
        let host = self.hostname.unwrap_or_default();
        let is_left_out = provider == HumanCheckProvider::Hcaptcha && host == "not-provided";
        if is_left_out || hosts.iter().any(|it| it.eq_ignore_ascii_case(&host)) {
            return Ok(TokenVerdict::Passed);
        }
        Ok(TokenVerdict::OfOtherHost(host))
    }
}

fn hosts_of_shop(config: &Config) -> impl Iterator<Item = String> {
    let origins = config.public.allowed_origins.iter();
    let origins = origins.filter_map(|origin| Url::parse(origin.to_str().ok()?).ok());
    let in_mails = config.mail.as_ref().and_then(|mail| mail.shop_url.clone());
    let all = origins.chain(in_mails).chain([config.public.base_url.clone()]);
    all.filter_map(|url| url.host_str().map(str::to_owned))
}

#[cfg(test)]
mod tests {
    use super::HumanCheckProvider::{Hcaptcha, Turnstile};
    use super::TokenVerdict::{OfOtherHost, Passed, Refused};
    use super::*;
    use serde_json::json;

    #[test]
    fn many_failed_tokens_are_a_fault_with_their_commonest_cause_until_they_are_old() {
        let (mut failed, now) = (FailedTokens::default(), Instant::now());
        failed.add("rare".to_owned(), None, now);
        for number in 1..limits::HUMAN_CHECK_FAILURES_MIN {
            assert_eq!(failed.find_fault(now), None);
            failed.add("common".to_owned(), Some(IpAddr::from(number.to_be_bytes())), now);
        }
        assert!(failed.find_fault(now).unwrap().ends_with("because common"));
        assert_eq!(failed.find_fault(now + limits::HUMAN_CHECK_FAILURES_KEPT), None);
    }

    #[test]
    fn the_tokens_of_one_client_are_no_fault_whichever_of_its_addresses_they_come_from() {
        let (mut failed, now) = (FailedTokens::default(), Instant::now());
        for number in 0..100_u16 {
            let address = IpAddr::from([0x2001, 0xdb8, 0, 0, 0, 0, 0, number]);
            failed.add("junk".to_owned(), Some(address), now);
        }
        assert_eq!(failed.find_fault(now), None);
    }

    #[test]
    fn only_a_success_at_a_host_of_the_shop_passes_and_a_wrong_secret_is_a_fault() {
        let at = |host: &str| json!({ "success": true, "hostname": host, "error-codes": [] });
        let error = |code: &str| json!({ "success": false, "error-codes": [code] });
        let refused = |code: &str| Some(Refused(code.to_owned()));
        let other = |host: &str| Some(OfOtherHost(host.to_owned()));
        for (provider, answer, expected) in [
            (Turnstile, at("Shop.example"), Some(Passed)),
            (Turnstile, at("a.shop.example"), other("a.shop.example")),
            (Turnstile, at("not-provided"), other("not-provided")),
            (Turnstile, json!({ "success": true }), other("")),
            (Turnstile, error("timeout-or-duplicate"), refused("timeout-or-duplicate")),
            (Turnstile, error("invalid-input-secret"), None),
            (Turnstile, error("internal-error"), None),
            (Hcaptcha, at("not-provided"), Some(Passed)),
            (Hcaptcha, at("other.example"), other("other.example")),
            (Hcaptcha, error("already-seen-response"), refused("already-seen-response")),
            (Hcaptcha, error("sitekey-secret-mismatch"), None),
            (
                Hcaptcha,
                json!({ "success": false, "hostname": "shop.example" }),
                refused("no reason"),
            ),
        ] {
            let read = SiteverifyAnswer::deserialize(&answer).unwrap();
            assert_eq!(
                read.judge(provider, &["shop.example".to_owned()]).ok(),
                expected,
                "{answer}"
            );
        }
    }
}
