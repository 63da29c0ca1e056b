//! Calls and events that save a card and charge it later:
//! <https://docs.stripe.com/payments/checkout/save-and-reuse>.

use super::client::StripeClient;
use super::methods::method_fields;
use super::objects::IntentResponse;
use super::opening::{locale, payment_form};
use crate::provider::{
    CardPage, CardPageStatus, CompletedCardPage, NewCardPage, NewPayment, ProviderCard,
    ProviderError, ProviderPayment, ProviderRefusal,
};
use region_api::payment_provider::{INSTALLATION_KEY, STRIPE_API_VERSION};
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::Value;
use std::collections::BTreeMap;

#[derive(Deserialize)]
struct CustomerResponse {
    id: String,
}

#[derive(Deserialize)]
struct NewSetupResponse {
    id: String,
    url: String,
}

/// A checkout session in the mode `setup`, with its expanded setup intent.
#[derive(Deserialize)]
struct SetupResponse {
    /// May be null, which counts as `open`.
    status: Option<String>,
    setup_intent: Option<SetupIntentResponse>,
}

#[derive(Deserialize)]
struct SetupIntentResponse {
    status: String,
    payment_method: Option<MethodResponse>,
}

#[derive(Deserialize)]
struct MethodResponse {
    id: String,
    card: Option<CardResponse>,
}

#[derive(Deserialize)]
struct CardResponse {
    /// A bank account in Link is a card without one:
    /// <https://docs.stripe.com/payments/link/bank-payments-passthrough-mode>.
    fingerprint: Option<String>,
}

impl From<SetupResponse> for CardPageStatus {
    fn from(answer: SetupResponse) -> Self {
        let intent = answer.setup_intent.map(|intent| (intent.status, intent.payment_method));
        match intent {
            Some((status, Some(method))) if status == "succeeded" => {
                let fingerprint = method.card.and_then(|card| card.fingerprint).unwrap_or_default();
                Self::Saved { payment_method: method.id, fingerprint }
            }
            Some((status, _)) if status == "processing" => Self::Open,
            _ if answer.status.is_none_or(|status| status == "open") => Self::Open,
            _ => Self::Closed,
        }
    }
}

fn metadata_fields(metadata: &BTreeMap<&'static str, String>) -> Vec<(String, String)> {
    metadata.iter().map(|(name, value)| (format!("metadata[{name}]"), value.clone())).collect()
}

impl StripeClient {
    /// Creates the customer to which a card is attached, and returns its id.
    pub(crate) async fn create_customer(
        &self,
        idempotency_key: &str,
        metadata: &BTreeMap<&'static str, String>,
    ) -> Result<String, ProviderError> {
        let form = metadata_fields(metadata);
        let response = self.create(&["customers"], idempotency_key, &form).await?;
        Ok(Self::read::<CustomerResponse>(response).await?.id)
    }

    /// Deletes a customer with its cards. Idempotent.
    pub(crate) async fn delete_customer(&self, id: &str) -> Result<(), ProviderError> {
        match self.send::<IgnoredAny>(self.client.delete(self.url(&["customers", id])?)).await {
            Err(error) if !error.is_refusal(ProviderRefusal::NotFound) => Err(error),
            _ => Ok(()),
        }
    }

    /// Opens the page on which a buyer enters a card.
    pub(crate) async fn open_card_page(
        &self,
        new: &NewCardPage,
    ) -> Result<CardPage, ProviderError> {
        let mut form = method_fields(&[], STRIPE_API_VERSION);
        form.extend(metadata_fields(&new.metadata));
        let fields = [
            ("mode", "setup".to_owned()),
            ("customer", new.customer.clone()),
            ("currency", new.currency.to_ascii_lowercase()),
            ("success_url", new.return_urls.paid.clone()),
            ("cancel_url", new.return_urls.unpaid.clone()),
            ("expires_at", new.closes_s.to_string()),
            ("locale", locale(new.language.as_deref()).to_owned()),
        ];
        form.extend(fields.map(|(name, value)| (name.to_owned(), value)));

        let response = self.create(&["checkout", "sessions"], &new.idempotency_key, &form).await?;
        let NewSetupResponse { id, url } = Self::read(response).await?;
        Ok(CardPage { id, url })
    }

    /// Reads whether a card was saved on that page.
    pub(crate) async fn retrieve_card_page(
        &self,
        id: &str,
    ) -> Result<CardPageStatus, ProviderError> {
        let request = self.client.get(self.url(&["checkout", "sessions", id])?);
        let request = request.query(&[("expand[]", "setup_intent.payment_method")]);
        match self.send::<SetupResponse>(request).await {
            Err(error) if error.is_refusal(ProviderRefusal::NotFound) => Ok(CardPageStatus::Closed),
            answered => answered.map(CardPageStatus::from),
        }
    }

    /// Opens a payment intent for a saved card. Only [`Self::charge_card`] moves money.
    pub(crate) async fn open_card_payment(
        &self,
        new: &NewPayment,
        card: &ProviderCard,
    ) -> Result<ProviderPayment, ProviderError> {
        self.check_new_payment(new)?;
        let mut form = payment_form(&NewPayment { methods: Vec::new(), page: None, ..new.clone() });
        form.push(("customer".to_owned(), card.customer.clone()));
        form.push(("payment_method".to_owned(), card.payment_method.clone()));
        let response = self.create(&["payment_intents"], &new.idempotency_key, &form).await?;
        Self::read::<IntentResponse>(response).await?.try_into()
    }

    /// Confirms that intent without the buyer. Refused if the bank declines or asks for the buyer.
    /// Needs no idempotency key: an intent is paid at most once, and loses a declined card.
    pub(crate) async fn charge_card(&self, intent: &str) -> Result<ProviderPayment, ProviderError> {
        let request = self.client.post(self.url(&["payment_intents", intent, "confirm"])?);
        self.send::<IntentResponse>(request.form(&[("off_session", "true")])).await?.try_into()
    }
}

/// Reads a webhook about a page on which a card was saved. `None` for any other body.
pub(crate) fn parse_completed_page(body: &[u8]) -> Option<CompletedCardPage> {
    let event: Value = serde_json::from_slice(body).ok()?;
    let object = &event["data"]["object"];
    if event["type"] != "checkout.session.completed" || object["mode"] != "setup" {
        return None;
    }
    let text = |value: &Value| value.as_str().filter(|it| !it.contains('\0')).map(str::to_owned);
    Some(CompletedCardPage {
        id: text(&object["id"])?,
        region: text(&object["metadata"]["region"])?,
        installation: text(&object["metadata"][INSTALLATION_KEY]),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_card_is_saved_only_by_a_successful_setup() {
        let saved = |fingerprint: &str| CardPageStatus::Saved {
            payment_method: "pm_1".into(),
            fingerprint: fingerprint.into(),
        };
        for (session, intent, fingerprint, expected) in [
            (Some("complete"), "succeeded", Some("f"), saved("f")),
            (Some("complete"), "succeeded", None, saved("")),
            (Some("complete"), "processing", Some("f"), CardPageStatus::Open),
            (Some("open"), "requires_action", Some("f"), CardPageStatus::Open),
            (None, "requires_action", Some("f"), CardPageStatus::Open),
            (Some("expired"), "canceled", Some("f"), CardPageStatus::Closed),
        ] {
            let method = json!({"id": "pm_1", "card": {"fingerprint": fingerprint}});
            let answer = json!({"status": session,
                "setup_intent": {"status": intent, "payment_method": method}});
            let answer: SetupResponse = serde_json::from_value(answer).unwrap();
            assert_eq!(CardPageStatus::from(answer), expected, "{session:?} {intent}");
        }
    }
}
