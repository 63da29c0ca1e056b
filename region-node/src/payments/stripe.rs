//! Client of the payment provider: Stripe's HTTP API, which the sandbox provider implements too.
//! Callers hold no database transaction open while they wait for it.
//!
//! Never logs an API key or a client secret, and follows no redirects, because the credentials
//! would be sent along.

use super::provider_watch::ProviderWatch;
use super::stripe_objects::{DisputeResponse, IntentResponse, SessionResponse};
pub use super::stripe_objects::{ProviderDispute, ProviderPayment, ProviderStatus};
use axum::body::{Body, to_bytes};
use common::reloaded::Reloaded;
use common::secret_versions::SecretVersions;
use common::server::install_crypto_provider;
use region_api::payment_provider::STRIPE_API_VERSION;
use serde::Deserialize;
use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::time::{Duration, Instant};
use url::Url;

/// Time limit for a connection.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(3);
/// Stripe normally answers within two seconds.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(15);
/// Responses are a few KB long, and pages of payments up to 200 KB. A longer one does not come from
/// Stripe.
const RESPONSE_BYTES_MAX: usize = 256 * 1024;
/// Payments on a page of a list. Each has about 5 KB with its charge.
const PAYMENTS_PER_PAGE: &str = "40";
/// One page has all refunds of a payment: an order has at most 100 tickets.
const REFUNDS_PER_PAGE: &str = "100";

/// Request to open a payment.
#[derive(Debug, Clone)]
pub struct NewPayment {
    /// Repeating a request with the same key returns the same payment.
    pub idempotency_key: String,
    /// Minor units; at least 1.
    pub amount: i64,
    /// ISO 4217.
    pub currency: String,
    /// Attached to the payment and to every webhook about it.
    pub metadata: BTreeMap<&'static str, String>,
    /// Pay on a page of the provider. `None`: the client confirms a payment intent itself.
    pub page: Option<NewPaymentPage>,
}

/// Where the provider's page sends the buyer. Neither address proves anything.
#[derive(Debug, Clone)]
pub struct ReturnUrls {
    /// After paying.
    pub paid: String,
    /// Instead of paying.
    pub unpaid: String,
}

/// The provider's page for a payment.
#[derive(Debug, Clone)]
pub struct NewPaymentPage {
    /// Where the buyer goes from there.
    pub return_urls: ReturnUrls,
    /// Number of tickets, tier and concert, as shown to the buyer.
    pub description: String,
    /// When the provider closes the page by itself, in seconds since 1970.
    pub closes_s: i64,
}

/// Request for a refund.
#[derive(Debug, Clone)]
pub struct RefundRequest {
    /// Repeating a request with the same key returns the same refund, for a day. The key is also
    /// attached to the refund, for [`StripeClient::list_refunds`].
    pub idempotency_key: String,
    /// The payment to refund.
    pub intent: String,
    /// Minor units. `None`: all that is left of the payment.
    pub amount: Option<i64>,
}

/// Why a request to the provider failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ProviderError {
    /// The provider refused the request. A retry would be refused too.
    #[error("the payment provider refused ({code}): {message}")]
    Refused {
        /// The provider's error code, or the HTTP status.
        code: String,
        /// The provider's message.
        message: String,
    },
    /// The provider did not process the request.
    #[error("the payment provider cannot be reached: {0}")]
    Unreachable(String),
    /// The outcome is unknown. Retry with the same idempotency key.
    #[error("the payment provider may have processed the request: {0}")]
    Unknown(String),
}

impl ProviderError {
    /// Whether the provider refused with the error code `wanted`.
    pub fn is(&self, wanted: &str) -> bool {
        matches!(self, Self::Refused { code, .. } if code == wanted)
    }
}

/// A client of Stripe's API.
pub struct StripeClient {
    name: &'static str,
    base: Url,
    key: Reloaded<SecretVersions>,
    client: reqwest::Client,
    /// Counts the calls.
    pub watch: ProviderWatch,
}

/// The HTTP client could not be created.
#[derive(Debug, thiserror::Error)]
#[error("the payment client could not be created: {0}")]
pub struct StripeClientError(String);

/// A page of a list of payment intents.
#[derive(Debug)]
pub struct PaymentPage {
    /// The newest first.
    pub payments: Vec<ProviderPayment>,
    /// Whether there are older ones.
    pub more: bool,
}

#[derive(Deserialize)]
struct IntentListResponse {
    data: Vec<IntentResponse>,
    has_more: bool,
}

#[derive(Deserialize)]
struct RefundResponse {
    id: String,
    status: Option<String>,
    metadata: Option<BTreeMap<String, String>>,
}

impl RefundResponse {
    fn has_failed(&self) -> bool {
        matches!(self.status.as_deref(), Some("failed" | "canceled"))
    }
}

#[derive(Deserialize)]
struct RefundListResponse {
    data: Vec<RefundResponse>,
}

#[derive(Deserialize)]
struct ErrorResponse {
    error: ErrorBody,
}

#[derive(Deserialize)]
struct ErrorBody {
    code: Option<String>,
    #[serde(rename = "type")]
    kind: Option<String>,
    message: Option<String>,
}

impl StripeClient {
    /// Creates a client of the API at `base` (such as `https://api.stripe.com`). `name` is the
    /// provider's name in our API and database.
    pub fn new(
        name: &'static str,
        base: Url,
        key: Reloaded<SecretVersions>,
    ) -> Result<Self, StripeClientError> {
        install_crypto_provider();
        let client = reqwest::Client::builder()
            .connect_timeout(CONNECT_TIMEOUT)
            .timeout(REQUEST_TIMEOUT)
            .redirect(reqwest::redirect::Policy::none())
            .user_agent(concat!("boxoffice/", env!("CARGO_PKG_VERSION")))
            .build()
            .map_err(|error| StripeClientError(error.to_string()))?;
        Ok(Self { name, base, key, client, watch: ProviderWatch::default() })
    }

    fn url(&self, path: &[&str]) -> Result<Url, ProviderError> {
        let mut url = self.base.clone();
        let mut segments = url.path_segments_mut().map_err(|()| {
            ProviderError::Unreachable("the configured address cannot have a path".into())
        })?;
        segments.pop_if_empty().push("v1").extend(path);
        drop(segments);
        Ok(url)
    }

    async fn send<T: serde::de::DeserializeOwned>(
        &self,
        request: reqwest::RequestBuilder,
    ) -> Result<T, ProviderError> {
        let request = request.bearer_auth(self.key.load().active().reveal());
        let request = request.header("stripe-version", STRIPE_API_VERSION);
        let begun = Instant::now();
        let response = request.send().await;
        self.watch.note(begun, response.as_ref().ok().map(reqwest::Response::status));
        let response = response.map_err(|error| {
            // The URL may contain a client secret.
            let error = error.without_url();
            if error.is_connect() {
                ProviderError::Unreachable(error.to_string())
            } else {
                ProviderError::Unknown(error.to_string())
            }
        })?;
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

    /// The provider's name in the API and the database.
    pub fn name(&self) -> &'static str {
        self.name
    }

    /// Whether payments move real money. Stripe's keys say so in their prefix.
    pub fn is_live(&self) -> bool {
        self.name == "stripe" && self.key.load().active().reveal().get(2..8) == Some("_live_")
    }

    /// Opens a payment.
    pub async fn open_payment(&self, new: &NewPayment) -> Result<ProviderPayment, ProviderError> {
        let form = payment_form(new);
        let post = |url| {
            let request = self.client.post(url);
            request.header("idempotency-key", &new.idempotency_key).form(&form)
        };
        if new.page.is_some() {
            let request = post(self.url(&["checkout", "sessions"])?);
            return self.send::<SessionResponse>(request).await?.try_into();
        }
        let request = post(self.url(&["payment_intents"])?);
        self.send::<IntentResponse>(request).await?.try_into()
    }

    /// Reads a payment. The id is that of its intent or checkout session.
    pub async fn retrieve_payment(&self, id: &str) -> Result<ProviderPayment, ProviderError> {
        if is_checkout_session(id) {
            let request = self.client.get(self.url(&["checkout", "sessions", id])?);
            let request = request.query(&[("expand[]", "payment_intent.latest_charge")]);
            return self.send::<SessionResponse>(request).await?.try_into();
        }
        let request = self.client.get(self.url(&["payment_intents", id])?);
        let request = request.query(&[("expand[]", "latest_charge")]);
        self.send::<IntentResponse>(request).await?.try_into()
    }

    /// Lists payment intents that were opened in this time (seconds since 1970), the newest first.
    /// `after` is the id of the last one on the page before.
    pub async fn list_payments(
        &self,
        opened_s: RangeInclusive<i64>,
        after: Option<&str>,
    ) -> Result<PaymentPage, ProviderError> {
        let (from, until) = (opened_s.start().to_string(), opened_s.end().to_string());
        let mut query = vec![
            ("created[gte]", from.as_str()),
            ("created[lte]", until.as_str()),
            ("limit", PAYMENTS_PER_PAGE),
            ("expand[]", "data.latest_charge"),
        ];
        query.extend(after.map(|id| ("starting_after", id)));
        let request = self.client.get(self.url(&["payment_intents"])?).query(&query);
        let IntentListResponse { data, has_more } = self.send(request).await?;
        let payments = data.into_iter().map(ProviderPayment::try_from);
        Ok(PaymentPage { payments: payments.collect::<Result<_, _>>()?, more: has_more })
    }

    /// Cancels a payment: cancels its intent or expires its checkout session. Refused if it is
    /// paid, processing or already cancelled.
    pub async fn cancel_payment(&self, id: &str) -> Result<ProviderPayment, ProviderError> {
        if is_checkout_session(id) {
            let url = self.url(&["checkout", "sessions", id, "expire"])?;
            let request = self.client.post(url).form(&[("expand[]", "payment_intent")]);
            return self.send::<SessionResponse>(request).await?.try_into();
        }
        let request = self.client.post(self.url(&["payment_intents", id, "cancel"])?);
        let request = request.form(&[("cancellation_reason", "abandoned")]);
        self.send::<IntentResponse>(request).await?.try_into()
    }

    /// Refunds a payment. Returns the provider's id of the refund.
    pub async fn refund(&self, new: &RefundRequest) -> Result<String, ProviderError> {
        let amount = new.amount.map(|amount| amount.to_string());
        let mut form = vec![
            ("payment_intent", new.intent.as_str()),
            ("metadata[refund]", new.idempotency_key.as_str()),
        ];
        form.extend(amount.as_deref().map(|amount| ("amount", amount)));
        let request = self.client.post(self.url(&["refunds"])?);
        let request = request.header("idempotency-key", &new.idempotency_key).form(&form);
        let refund: RefundResponse = self.send(request).await?;
        if refund.has_failed() {
            let message = format!("{} has not returned the money", refund.id);
            return Err(ProviderError::Refused { code: "refund_failed".to_owned(), message });
        }
        Ok(refund.id)
    }

    /// The provider's ids of the refunds that nodes have made of a payment, by idempotency key.
    pub async fn list_refunds(
        &self,
        intent: &str,
    ) -> Result<BTreeMap<String, String>, ProviderError> {
        let query = [("payment_intent", intent), ("limit", REFUNDS_PER_PAGE)];
        let request = self.client.get(self.url(&["refunds"])?).query(&query);
        let RefundListResponse { data } = self.send(request).await?;
        let made = data.into_iter().filter(|refund| !refund.has_failed());
        Ok(made.filter_map(|it| Some((it.metadata?.remove("refund")?, it.id))).collect())
    }

    /// Whether the seller has lost a dispute about this payment.
    pub async fn has_lost_dispute(&self, intent: &str) -> Result<bool, ProviderError> {
        let request = self.client.get(self.url(&["disputes"])?);
        let list: serde_json::Value =
            self.send(request.query(&[("payment_intent", intent)])).await?;
        Ok(list["data"].as_array().into_iter().flatten().any(|dispute| dispute["status"] == "lost"))
    }

    /// Reads a dispute.
    pub async fn retrieve_dispute(&self, id: &str) -> Result<ProviderDispute, ProviderError> {
        let request = self.client.get(self.url(&["disputes", id])?);
        let request = request.query(&[("expand[]", "payment_intent.latest_charge")]);
        Ok(self.send::<DisputeResponse>(request).await?.into())
    }

    /// Reads an event, in the same form as the body of its webhook.
    pub async fn retrieve_event(&self, id: &str) -> Result<serde_json::Value, ProviderError> {
        self.send(self.client.get(self.url(&["events", id])?)).await
    }
}

/// Whether this is the id of a checkout session, and not of a payment intent.
fn is_checkout_session(payment: &str) -> bool {
    payment.starts_with("cs_")
}

/// Form fields that open a payment. Only cards, including those in Apple Pay and Google Pay: other
/// methods may take days, and a hold lasts minutes.
fn payment_form(new: &NewPayment) -> Vec<(String, String)> {
    let currency = new.currency.to_ascii_lowercase();
    let mut form = vec![("payment_method_types[0]".to_owned(), "card".to_owned())];
    let metadata = |field: &'static str| {
        new.metadata.iter().map(move |(name, value)| (format!("{field}[{name}]"), value.clone()))
    };
    form.extend(metadata("metadata"));
    let Some(NewPaymentPage { return_urls, description, closes_s }) = &new.page else {
        form.extend([
            ("amount".to_owned(), new.amount.to_string()),
            ("currency".to_owned(), currency),
        ]);
        return form;
    };
    form.extend(metadata("payment_intent_data[metadata]"));
    let fields = [
        ("mode", "payment".to_owned()),
        ("success_url", return_urls.paid.clone()),
        ("cancel_url", return_urls.unpaid.clone()),
        ("expires_at", closes_s.to_string()),
        ("line_items[0][quantity]", "1".to_owned()),
        ("line_items[0][price_data][currency]", currency),
        ("line_items[0][price_data][unit_amount]", new.amount.to_string()),
        ("line_items[0][price_data][product_data][name]", description.clone()),
    ];
    form.extend(fields.map(|(name, value)| (name.to_owned(), value)));
    form
}

/// Maps an error response to whether the request may have been processed.
fn refusal(status: u16, body: &[u8]) -> ProviderError {
    let error = serde_json::from_slice::<ErrorResponse>(body).ok().map(|answer| answer.error);
    let (code, kind, message) = match error {
        Some(error) => (error.code, error.kind, error.message.unwrap_or_default()),
        None => (None, None, String::new()),
    };
    let code = code.or(kind).unwrap_or_else(|| status.to_string());
    let message: String = message.chars().take(300).collect();
    match status {
        // An API key that has ended, a concurrent request with the same idempotency key, or the
        // rate limit. The request was not processed, and the answer says nothing about the payment.
        401 | 409 | 429 => ProviderError::Unreachable(format!("{status} {code}: {message}")),
        400..=499 => ProviderError::Refused { code, message },
        _ => ProviderError::Unknown(format!("{status} {code}: {message}")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn errors_tell_whether_the_request_may_have_been_processed() {
        let body = concat!(
            r#"{"error":{"type":"invalid_request_error","#,
            r#""code":"resource_missing","message":"No such"}}"#
        )
        .as_bytes();
        assert!(refusal(404, body).is("resource_missing"));
        assert!(refusal(400, b"<html>").is("400"));
        assert!(matches!(refusal(401, body), ProviderError::Unreachable(_)));
        assert!(matches!(refusal(429, b""), ProviderError::Unreachable(_)));
        assert!(matches!(refusal(409, body), ProviderError::Unreachable(_)));
        assert!(matches!(refusal(500, body), ProviderError::Unknown(_)));
        assert!(matches!(refusal(302, b""), ProviderError::Unknown(_)));
    }
}
