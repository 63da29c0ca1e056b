//! Client of the payment provider: Stripe's HTTP API, which the sandbox provider implements too.
//! Callers hold no database transaction open while they wait for it.
//!
//! Never logs an API key or a client secret, and follows no redirects, because the credentials
//! would be sent along.

use super::errors::refusal;
use crate::provider::ProviderError;
use crate::provider::provider_watch::ProviderWatch;
use axum::body::{Body, to_bytes};
use common::reloaded::Reloaded;
use common::secret_versions::SecretVersions;
use futures::future::BoxFuture;
use region_api::payment_provider::{STRIPE_API_VERSION, STRIPE_TEST_PROVIDER};
use region_api::wire::diagnosis::ProviderKeyMode;
use std::time::{Duration, Instant};
use url::Url;

/// Time limit for a connection.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(3);
/// Stripe normally answers within two seconds.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(15);
/// A page of payments has 500 KB and more. Ten times that does not come from Stripe.
const RESPONSE_BYTES_MAX: usize = 5 * 1024 * 1024;
/// Shortest pauses before a request is repeated after `429`; up to half is added at random. Stripe
/// counts calls per second (<https://docs.stripe.com/rate-limits>).
const RATE_LIMIT_PAUSES_MS: [u64; 3] = [150, 300, 600];

/// A client of Stripe's API.
pub struct StripeClient {
    name: &'static str,
    base: Url,
    pub(super) key: Reloaded<SecretVersions>,
    pub(crate) client: reqwest::Client,
    /// Counts the calls.
    pub watch: ProviderWatch,
}

/// The HTTP client could not be created.
#[derive(Debug, thiserror::Error)]
#[error("the payment client could not be created: {0}")]
pub struct StripeClientError(String);

impl StripeClient {
    /// Name of a client without a provider. It sends nothing, and lists no payments.
    pub const ABSENT: &'static str = "none";

    /// Creates a client of the API at `base` (such as `https://api.stripe.com`). `name` is the
    /// provider's name in our API and database.
    pub fn new(
        name: &'static str,
        base: Url,
        key: Reloaded<SecretVersions>,
    ) -> Result<Self, StripeClientError> {
        let client = common::http_client::builder()
            .connect_timeout(CONNECT_TIMEOUT)
            .timeout(REQUEST_TIMEOUT)
            .build()
            .map_err(|error| StripeClientError(error.to_string()))?;
        Ok(Self { name, base, key, client, watch: ProviderWatch::default() })
    }

    pub(crate) fn url(&self, path: &[&str]) -> Result<Url, ProviderError> {
        if self.is_absent() {
            return Err(ProviderError::Unreachable("the node has no [payments]".into()));
        }
        let mut url = self.base.clone();
        let mut segments = url.path_segments_mut().map_err(|()| {
            ProviderError::Unreachable("the configured address cannot have a path".into())
        })?;
        segments.pop_if_empty().push("v1").extend(path);
        drop(segments);
        Ok(url)
    }

    pub(crate) async fn send<T: serde::de::DeserializeOwned>(
        &self,
        request: reqwest::RequestBuilder,
    ) -> Result<T, ProviderError> {
        Self::read(self.call(request).await?).await
    }

    /// The first half of [`Self::send`], for callers that need the headers. Repeats the request for
    /// a moment while it meets a rate limit.
    pub(crate) fn call(
        &self,
        request: reqwest::RequestBuilder,
    ) -> BoxFuture<'_, Result<reqwest::Response, ProviderError>> {
        Box::pin(async move {
            for pause_ms in RATE_LIMIT_PAUSES_MS {
                let Some(copy) = request.try_clone() else { break };
                let response = self.call_once(copy).await?;
                if response.status() != reqwest::StatusCode::TOO_MANY_REQUESTS {
                    return Ok(response);
                }
                let pause = Duration::from_millis(pause_ms + rand::random_range(0..=pause_ms / 2));
                tokio::time::sleep(pause).await;
            }
            self.call_once(request).await
        })
    }

    async fn call_once(
        &self,
        request: reqwest::RequestBuilder,
    ) -> Result<reqwest::Response, ProviderError> {
        let request = request.bearer_auth(self.key.load().active().reveal());
        let request = request.header("stripe-version", STRIPE_API_VERSION);
        let begun = Instant::now();
        let response = request.send().await;
        self.watch.note(begun, response.as_ref().ok().map(reqwest::Response::status));
        response.map_err(|error| {
            // The URL may contain a client secret.
            let error = error.without_url();
            if error.is_connect() {
                ProviderError::Unreachable(error.to_string())
            } else {
                ProviderError::Unknown(error.to_string())
            }
        })
    }

    pub(crate) async fn read<T: serde::de::DeserializeOwned>(
        response: reqwest::Response,
    ) -> Result<T, ProviderError> {
        let status = response.status();
        let body = Body::new(reqwest::Body::from(response));
        let body = to_bytes(body, RESPONSE_BYTES_MAX).await;
        let body = body.map_err(|error| ProviderError::Unknown(error.to_string()))?;
        if status.is_success() {
            return serde_json::from_slice(&body).map_err(|error| {
                ProviderError::Unknown(format!("the response is malformed: {error}"))
            });
        }
        Err(refusal(status.as_u16(), &body))
    }

    /// The provider's name in the rows of payments.
    pub fn stored_name(&self) -> &'static str {
        if self.has_test_key() { STRIPE_TEST_PROVIDER } else { self.name }
    }

    /// Whether buyers pay at Stripe with test cards.
    pub fn has_test_key(&self) -> bool {
        self.name == "stripe" && self.key_mode() == ProviderKeyMode::Test
    }

    /// The provider's name in the configuration.
    pub fn name(&self) -> &'static str {
        self.name
    }

    /// Whether the node has no provider.
    pub fn is_absent(&self) -> bool {
        self.name == Self::ABSENT
    }

    /// Whether payments move real money. Stripe's keys say so in their prefix.
    pub fn is_live(&self) -> bool {
        self.name == "stripe" && self.key_mode() == ProviderKeyMode::Live
    }

    /// Reads an event, in the same form as the body of its webhook.
    pub(crate) async fn retrieve_event(
        &self,
        id: &str,
    ) -> Result<serde_json::Value, ProviderError> {
        self.send(self.client.get(self.url(&["events", id])?)).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    #[tokio::test]
    async fn a_page_of_large_payments_is_read_and_an_endless_response_is_not() {
        let read = async |bytes_each: usize| {
            let page = json!({"data": vec!["x".repeat(bytes_each); 100]}).to_string();
            StripeClient::read::<Value>(http::Response::new(page).into()).await
        };
        assert!(read(20_000).await.is_ok());
        assert!(matches!(read(60_000).await, Err(ProviderError::Unknown(_))));
    }
}
