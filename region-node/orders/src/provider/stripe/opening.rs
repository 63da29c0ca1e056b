//! The call that opens a payment: its form and its idempotency key.

use super::client::StripeClient;
use super::methods::{CARD, method_fields};
use super::objects::{IntentResponse, SessionResponse};
use crate::provider::{NewPayment, NewPaymentPage, ProviderError, ProviderPayment};
use region_api::payment_provider::{AmountUnit, STRIPE_API_VERSION};
use region_api::wire::diagnosis::{ProviderKeyMode, TEST_CONCERT_PREFIX};
use sha2::{Digest, Sha256};
use uuid::Uuid;

/// Origin of Stripe's payment pages, unless the seller has a custom domain.
pub const CHECKOUT_ORIGIN: &str = "https://checkout.stripe.com";
/// Longest name of a product that is sent. Titles of concert and tier together may be longer.
const DESCRIPTION_MAX_CHARS: usize = 250;

impl StripeClient {
    /// Opens a payment. If Stripe refuses the buyer's address, or a method that the account or the
    /// amount does not allow, the buyer can still pay by card.
    pub async fn open_payment(&self, new: &NewPayment) -> Result<ProviderPayment, ProviderError> {
        self.check_new_payment(new)?;
        let error = match self.create_payment(new).await {
            Err(error @ ProviderError::Refused { .. }) => error,
            answered => return answered,
        };

        let mut plain = new.clone();
        if plain.methods.iter().any(|method| method == CARD) {
            plain.methods.clear();
        }
        let email = plain.page.as_mut().and_then(|page| page.email.take());
        if payment_form(&plain) == payment_form(new) {
            return Err(error);
        }
        // Stripe's message may quote the address.
        let error = email.iter().fold(error.to_string(), |text, email| text.replace(email, "…"));
        tracing::warn!(error, currency = new.currency, "payments.options_refused");
        self.create_payment(&plain).await
    }

    /// Refuses a payment that must not reach the provider.
    pub(super) fn check_new_payment(&self, new: &NewPayment) -> Result<(), ProviderError> {
        // `doctor` does not see every node behind a balancer, and keys may change during its sale.
        let is_test =
            new.metadata.get("concert").is_some_and(|name| name.starts_with(TEST_CONCERT_PREFIX));
        if is_test && self.key_mode() != ProviderKeyMode::Test {
            let message = "a test concert needs a test key".to_owned();
            return Err(ProviderError::Refused { code: "not_a_test".to_owned(), message });
        }

        // Only a price from before the check of prices can have a fraction of Stripe's unit.
        let unit = AmountUnit::of_currency(&new.currency);
        if unit.to_minor(unit.to_provider(new.amount)) != new.amount {
            let message = format!("fractions of {} cannot be charged", new.currency);
            return Err(ProviderError::Refused { code: "invalid_amount".to_owned(), message });
        }
        Ok(())
    }

    async fn create_payment(&self, new: &NewPayment) -> Result<ProviderPayment, ProviderError> {
        let (key, form) = (&new.idempotency_key, payment_form(new));
        if new.page.is_some() {
            let response = self.create(&["checkout", "sessions"], key, &form).await?;
            return Self::read::<SessionResponse>(response).await?.try_into();
        }
        let response = self.create(&["payment_intents"], key, &form).await?;
        Self::read::<IntentResponse>(response).await?.try_into()
    }

    /// Stripe refuses a key that is repeated with other parameters, and repeats a `500` for its key
    /// (<https://docs.stripe.com/api/idempotent_requests>). Another key is safe in both cases: only
    /// the one object that is stored is ever used.
    pub(super) async fn create(
        &self,
        path: &[&str],
        idempotency_key: &str,
        form: &[(String, String)],
    ) -> Result<reqwest::Response, ProviderError> {
        let url = self.url(path)?;
        let post = |suffix: String| {
            let key = format!("{idempotency_key}-{suffix}");
            self.client.post(url.clone()).header("idempotency-key", key).form(form)
        };

        let hash = Sha256::digest(serde_json::json!(form).to_string());
        let hash = hex::encode(&hash[..8]);
        let response = self.call(post(hash)).await?;
        if response.status().is_server_error() {
            return self.call(post(Uuid::new_v4().simple().to_string())).await;
        }
        Ok(response)
    }
}

/// Form fields that open a payment.
pub(super) fn payment_form(new: &NewPayment) -> Vec<(String, String)> {
    let currency = new.currency.to_ascii_lowercase();
    let amount = AmountUnit::of_currency(&currency).to_provider(new.amount).to_string();
    let mut metadata = new.metadata.clone();
    if AmountUnit::differs(&currency) {
        metadata.insert(AmountUnit::MARK, "true".to_owned());
    }
    let metadata_in = |field: &'static str| {
        metadata.iter().map(move |(name, value)| (format!("{field}[{name}]"), value.clone()))
    };

    let mut form = method_fields(&new.methods, STRIPE_API_VERSION);
    form.extend(metadata_in("metadata"));
    let Some(NewPaymentPage { return_urls, description, closes_s, language, email }) = &new.page
    else {
        form.extend([("amount".to_owned(), amount), ("currency".to_owned(), currency)]);
        return form;
    };

    form.extend(metadata_in("payment_intent_data[metadata]"));
    let name: String = description.chars().take(DESCRIPTION_MAX_CHARS).collect();
    let fields = [
        ("mode", "payment".to_owned()),
        ("success_url", return_urls.paid.clone()),
        ("cancel_url", return_urls.unpaid.clone()),
        ("expires_at", closes_s.to_string()),
        ("locale", locale(language.as_deref()).to_owned()),
        ("line_items[0][quantity]", "1".to_owned()),
        ("line_items[0][price_data][currency]", currency),
        ("line_items[0][price_data][unit_amount]", amount),
        ("line_items[0][price_data][product_data][name]", name),
    ];
    form.extend(fields.map(|(name, value)| (name.to_owned(), value)));
    form.extend(email.clone().map(|email| ("customer_email".to_owned(), email)));
    form
}

/// Stripe's name for a language of the shop. With `auto` it follows the browser.
/// See `locale` in <https://docs.stripe.com/api/checkout/sessions/create>.
pub(super) fn locale(language: Option<&str>) -> &'static str {
    const LOCALES: &str = "bg cs da de el en en-GB es es-419 et fi fil fr fr-CA hr hu id it ja ko \
        lt lv ms mt nb nl pl pt pt-BR ro ru sk sl sv th tr vi zh zh-HK zh-TW";
    let tag = match language.unwrap_or_default() {
        "pt" => "pt-BR",
        "zh-Hant" => "zh-TW",
        other => other,
    };
    let find = |wanted: &str| LOCALES.split(' ').find(|locale| *locale == wanted);
    find(tag).or_else(|| find(tag.split_once('-')?.0)).unwrap_or("auto")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::provider::ReturnUrls;
    use axum::http::StatusCode;
    use common::reloaded::Reloaded;
    use common::secret_versions::SecretVersions;
    use std::collections::BTreeMap;

    async fn refuse_addresses(form: String) -> (StatusCode, &'static str) {
        if form.contains("customer_email=") {
            return (StatusCode::BAD_REQUEST, r#"{"error": {"code": "email_invalid"}}"#);
        }
        let session = r#"{"id": "cs_1", "status": "open", "currency": "eur",
                          "url": "https://pay.example/cs_1"}"#;
        (StatusCode::OK, session)
    }

    #[test]
    fn the_payment_page_gets_the_closest_language_that_stripe_has() {
        let tags = ["de", "pt", "pt-PT", "fr-CA", "zh-Hans", "zh-Hant", "cy"];
        let expected = ["de", "pt-BR", "pt", "fr-CA", "zh", "zh-TW", "auto"];
        assert_eq!(tags.map(|tag| locale(Some(tag))), expected);
    }

    #[tokio::test]
    async fn a_page_opens_without_the_address_that_stripe_refuses() {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        let provider = axum::Router::new().fallback(refuse_addresses);
        tokio::spawn(axum::serve(listener, provider).into_future());
        let key = Reloaded::fixed(SecretVersions::single("sk_test"));
        let client = StripeClient::new("sandbox", url.parse().unwrap(), key).unwrap();
        let new = NewPayment {
            idempotency_key: "hold".to_owned(),
            amount: 5_000,
            currency: "EUR".to_owned(),
            metadata: BTreeMap::new(),
            methods: Vec::new(),
            page: Some(NewPaymentPage {
                return_urls: ReturnUrls { paid: url.clone(), unpaid: url },
                description: "1 ticket".to_owned(),
                closes_s: 0,
                language: None,
                email: Some("kim@example.org".to_owned()),
            }),
        };

        assert!(client.create_payment(&new).await.is_err_and(|error| error.is("email_invalid")));
        assert_eq!(client.open_payment(&new).await.unwrap().id, "cs_1");
    }

    #[tokio::test]
    async fn a_live_key_opens_no_payment_for_a_test_concert() {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        let provider: axum::Router = axum::Router::new();
        tokio::spawn(axum::serve(listener, provider).into_future());

        for (key, concert, calls) in [
            ("sk_live_1", "boxoffice-doctor-1", 0),
            ("unknown", "boxoffice-doctor-1", 0),
            ("sk_test_1", "boxoffice-doctor-1", 1),
            ("sk_live_1", "doctor-who", 1),
        ] {
            let versions = Reloaded::fixed(SecretVersions::single(key));
            let client = StripeClient::new("stripe", url.parse().unwrap(), versions).unwrap();
            let new = NewPayment {
                idempotency_key: "hold".to_owned(),
                amount: 500,
                currency: "EUR".to_owned(),
                metadata: BTreeMap::from([("concert", concert.to_owned())]),
                methods: Vec::new(),
                page: None,
            };
            assert!(client.open_payment(&new).await.is_err());
            assert_eq!(client.watch.counts().calls, calls, "{key} {concert}");
        }
    }
}
