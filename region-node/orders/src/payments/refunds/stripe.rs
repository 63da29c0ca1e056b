//! Calls to Stripe about refunds and disputes.

use crate::provider::stripe::StripeClient;
use crate::provider::stripe::objects::DisputeResponse;
use crate::provider::{ProviderDispute, ProviderError, ProviderPayment};
use region_api::payment_provider::AmountUnit;
use region_api::payment_provider::reversals::{StripeReversal, is_inquiry, reversal_status};
use region_api::wire::reversal::PaymentReversal;
use serde::Deserialize;
use std::collections::BTreeMap;
use uuid::Uuid;

/// Stripe's largest page.
const REFUNDS_PER_PAGE: &str = "100";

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
struct ReversalListResponse {
    data: Vec<StripeReversal>,
    has_more: bool,
}

#[derive(Debug, Clone)]
pub struct RefundRequest {
    /// Repeating a request with the same key returns the same refund, for a day. The key is also
    /// attached to the refund, so that it can be looked up later.
    pub idempotency_key: String,
    /// The payment to refund.
    pub intent: String,
    /// Minor units. `None`: all that is left of the payment.
    pub amount: Option<i64>,
}

/// Result of a request for a refund.
#[derive(Debug)]
pub(super) enum RefundAnswer {
    /// The refund, as it was when it was made.
    Made(PaymentReversal),
    /// The provider has stored an error or another request under the idempotency key. A new key
    /// is safe after another reading of the payment.
    KeySpent,
}

fn read_reversal(object: StripeReversal, unit: AmountUnit) -> Option<PaymentReversal> {
    let status = object.status.as_deref().unwrap_or_default();
    if reversal_status(status).is_none() && !is_inquiry(status) {
        tracing::error!(status, payment.reversal = object.id, "payments.status_unknown");
    }
    object
        .into_reversal()
        .map(|read| PaymentReversal { amount: unit.to_minor(read.amount), ..read })
}

impl StripeClient {
    /// Requests a refund. Its metadata names the region's refund and the tickets, so that a
    /// database which has lost both can find them.
    pub(super) async fn send_refund(
        &self,
        new: &RefundRequest,
        currency: &str,
        refund_id: Uuid,
        ticket_numbers: &[u16],
    ) -> Result<RefundAnswer, ProviderError> {
        let unit = match AmountUnit::differs(currency) {
            true => self.retrieve_payment(&new.intent).await?.unit,
            false => AmountUnit::Minor,
        };
        let mut form = vec![
            ("payment_intent", new.intent.clone()),
            ("metadata[refund]", refund_id.to_string()),
        ];
        form.extend(new.amount.map(|amount| ("amount", unit.to_provider(amount).to_string())));
        if !ticket_numbers.is_empty() {
            let numbers: Vec<String> = ticket_numbers.iter().map(u16::to_string).collect();
            form.push(("metadata[tickets]", numbers.join(",")));
        }
        let request = self.client.post(self.url(&["refunds"])?);
        let request = request.header("idempotency-key", &new.idempotency_key).form(&form);

        // Stripe stores errors under the key too: <https://docs.stripe.com/error-low-level>.
        let response = self.call(request).await?;
        let is_stored_error = !response.status().is_success()
            && response.headers().get("idempotent-replayed").is_some_and(|value| value == "true");
        // Stripe may still make a refund after its `500`, so a new key could pay an amount twice.
        // Without an amount, only what is left is paid. The sandbox makes nothing late, and never
        // forgets a key.
        let keeps_key = new.amount.is_some() && self.name() != "sandbox";
        match Self::read(response).await.map(|refund| read_reversal(refund, unit)) {
            Ok(Some(refund)) => Ok(RefundAnswer::Made(refund)),
            Ok(None) => Err(ProviderError::Unknown("the answer is no refund".to_owned())),
            Err(error @ ProviderError::Unknown(_)) if keeps_key => Err(error),
            // The other request with this key may have ended with `500`.
            Err(error) if keeps_key && error.is("idempotency_error") => {
                Err(ProviderError::Unknown(error.to_string()))
            }
            Err(error) if is_stored_error || error.is("idempotency_error") => {
                tracing::warn!(%error, payment.intent = new.intent, "payments.refund_key_spent");
                Ok(RefundAnswer::KeySpent)
            }
            Err(error) => Err(error),
        }
    }

    /// Reads all refunds of a payment, the oldest first, and on request its disputes.
    pub(crate) async fn list_reversals(
        &self,
        payment: &ProviderPayment,
        with_disputes: bool,
    ) -> Result<Vec<PaymentReversal>, ProviderError> {
        let mut all = self.list_of_payment("refunds", &payment.id).await?;
        if with_disputes {
            all.extend(self.list_of_payment("disputes", &payment.id).await?);
        }
        Ok(all.into_iter().rev().filter_map(|object| read_reversal(object, payment.unit)).collect())
    }

    /// Reads all pages of a list, the newest object first.
    async fn list_of_payment(
        &self,
        objects: &str,
        intent: &str,
    ) -> Result<Vec<StripeReversal>, ProviderError> {
        let mut all: Vec<StripeReversal> = Vec::new();
        loop {
            let mut query = vec![("payment_intent", intent), ("limit", REFUNDS_PER_PAGE)];
            query.extend(all.last().map(|last| ("starting_after", last.id.as_str())));
            let request = self.client.get(self.url(&[objects])?).query(&query);
            let ReversalListResponse { data, has_more } = self.send(request).await?;
            let is_last = !has_more || data.is_empty();
            all.extend(data);
            if is_last {
                return Ok(all);
            }
        }
    }

    /// Refunds a payment. Returns the provider's id of the refund.
    pub async fn refund(&self, new: &RefundRequest) -> Result<String, ProviderError> {
        let amount = match new.amount {
            Some(minor) => {
                Some(self.retrieve_payment(&new.intent).await?.unit.to_provider(minor).to_string())
            }
            None => None,
        };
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

    /// Reads a dispute.
    pub(crate) async fn retrieve_dispute(
        &self,
        id: &str,
    ) -> Result<ProviderDispute, ProviderError> {
        let request = self.client.get(self.url(&["disputes", id])?);
        let request = request.query(&[("expand[]", "payment_intent.latest_charge")]);
        Ok(self.send::<DisputeResponse>(request).await?.into())
    }
}
