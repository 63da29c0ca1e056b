//! Calls that read, list and cancel payments.

use super::client::StripeClient;
use super::objects::{IntentResponse, SessionResponse};
use super::opening::locale;
use crate::provider::{PayerContact, PaymentPage, ProviderError, ProviderPayment};
use documents::texts::PageLanguage;
use futures::future::BoxFuture;
use region_api::payment_provider::is_payment_page;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use std::ops::RangeInclusive;

/// Payments on a page of a list. Each has about 5 KB with its charge.
const PAYMENTS_PER_PAGE: u8 = 40;

#[derive(Deserialize)]
pub(super) struct IntentListResponse<T> {
    pub(super) data: Vec<T>,
    pub(super) has_more: bool,
}

impl StripeClient {
    /// Reads a payment. The id is that of its intent or checkout session.
    pub fn retrieve_payment<'a>(
        &'a self,
        id: &'a str,
    ) -> BoxFuture<'a, Result<ProviderPayment, ProviderError>> {
        Box::pin(async move {
            if is_payment_page(id) {
                let request = self.client.get(self.url(&["checkout", "sessions", id])?);
                let request = request.query(&[("expand[]", "payment_intent.latest_charge")]);
                return self.send::<SessionResponse>(request).await?.try_into();
            }
            let request = self.client.get(self.url(&["payment_intents", id])?);
            let request = request.query(&[("expand[]", "latest_charge")]);
            self.send::<IntentResponse>(request).await?.try_into()
        })
    }

    /// The payer of a payment intent. `None` unless it was paid on a page that got an address.
    /// See <https://docs.stripe.com/api/checkout/sessions/list>.
    pub(crate) async fn find_payer(
        &self,
        intent: &str,
    ) -> Result<Option<PayerContact>, ProviderError> {
        let request = self.client.get(self.url(&["checkout", "sessions"])?);
        let list: Value = self.send(request.query(&[("payment_intent", intent)])).await?;
        let page = &list["data"][0];
        let email = page["customer_details"]["email"].as_str().or(page["customer_email"].as_str());
        let mut all = PageLanguage::offered().into_iter().chain(PageLanguage::all());
        let language = all.find(|it| page["locale"] == locale(Some(it.tag.as_str())));
        let language = language.filter(|_| page["locale"] != "auto");
        let language = language.unwrap_or_else(PageLanguage::shop_default);
        Ok(email.map(|email| PayerContact { email: email.to_owned(), language }))
    }

    /// The e-mail address in the billing details of a payment intent's charge.
    pub(crate) async fn find_billing_email(
        &self,
        intent: &str,
    ) -> Result<Option<String>, ProviderError> {
        let request = self.client.get(self.url(&["payment_intents", intent])?);
        let intent: Value = self.send(request.query(&[("expand[]", "latest_charge")])).await?;
        Ok(intent["latest_charge"]["billing_details"]["email"].as_str().map(str::to_owned))
    }

    /// Lists payment intents that were opened in this time (seconds since 1970), the newest first.
    /// `after` is the id of the last one on the page before.
    pub async fn list_payments(
        &self,
        opened_s: RangeInclusive<i64>,
        after: Option<&str>,
    ) -> Result<PaymentPage, ProviderError> {
        self.list_payments_up_to(PAYMENTS_PER_PAGE, opened_s, after).await
    }

    /// Like [`Self::list_payments`], with another size of the page.
    pub(crate) async fn list_payments_up_to(
        &self,
        most: u8,
        opened_s: RangeInclusive<i64>,
        after: Option<&str>,
    ) -> Result<PaymentPage, ProviderError> {
        let list = self.list_intents::<IntentResponse>(most, opened_s, after).await?;
        let payments = list.data.into_iter().map(ProviderPayment::try_from);
        Ok(PaymentPage { payments: payments.collect::<Result<_, _>>()?, more: list.has_more })
    }

    /// Lists payment intents with their charges.
    pub(super) async fn list_intents<T: DeserializeOwned>(
        &self,
        most: u8,
        opened_s: RangeInclusive<i64>,
        after: Option<&str>,
    ) -> Result<IntentListResponse<T>, ProviderError> {
        // Otherwise the searches after a restore or a write-off would never end.
        if self.is_absent() {
            return Ok(IntentListResponse { data: Vec::new(), has_more: false });
        }
        let (from, until) = (opened_s.start().to_string(), opened_s.end().to_string());
        let most = most.to_string();
        let mut query = vec![
            ("created[gte]", from.as_str()),
            ("created[lte]", until.as_str()),
            ("limit", most.as_str()),
            ("expand[]", "data.latest_charge"),
        ];
        query.extend(after.map(|id| ("starting_after", id)));
        let request = self.client.get(self.url(&["payment_intents"])?).query(&query);
        self.send(request).await
    }

    /// Cancels a payment: cancels its intent or expires its checkout session. Refused if it is
    /// paid, processing or already cancelled.
    pub(crate) async fn cancel_payment(&self, id: &str) -> Result<ProviderPayment, ProviderError> {
        if is_payment_page(id) {
            let url = self.url(&["checkout", "sessions", id, "expire"])?;
            let request = self.client.post(url).form(&[("expand[]", "payment_intent")]);
            return self.send::<SessionResponse>(request).await?.try_into();
        }
        let request = self.client.post(self.url(&["payment_intents", id, "cancel"])?);
        let request = request.form(&[("cancellation_reason", "abandoned")]);
        self.send::<IntentResponse>(request).await?.try_into()
    }
}
