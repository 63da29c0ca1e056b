//! Lists the cards and accounts that paid. See
//! <https://docs.stripe.com/api/charges/object#charge_object-payment_method_details>.

use super::client::StripeClient;
use super::objects::IntentResponse;
use crate::limits::RESTORE_PAGE_PAYMENTS;
use crate::provider::{
    ChargeDetails, ChargedPage, ChargedPayer, PayerPage, ProviderError, ProviderPayment,
};
use serde::Deserialize;
use serde_json::Value;
use std::ops::RangeInclusive;

/// The fields that identify a card or an account. PayPal has the second, and BLIK the third.
const PAYER_FIELDS: [&str; 3] = ["fingerprint", "payer_id", "buyer_id"];
/// iDEAL and Bancontact have the first two, and EPS and P24 only the third.
const BANK_FIELDS: [&str; 3] = ["bic", "iban_last4", "bank"];

#[derive(Deserialize)]
struct ChargedIntent {
    id: String,
    status: String,
    #[serde(default)]
    latest_charge: Value,
}

impl StripeClient {
    /// Like [`Self::list_payments`], for the payers.
    pub(crate) async fn list_payers(
        &self,
        opened_s: RangeInclusive<i64>,
        after: Option<&str>,
    ) -> Result<PayerPage, ProviderError> {
        let list = self.list_intents::<ChargedIntent>(RESTORE_PAGE_PAYMENTS, opened_s, after);
        let list = list.await?;
        let paid = list.data.iter().filter(|intent| intent.status == "succeeded");
        Ok(PayerPage {
            paid: paid.map(|intent| read_payer(&intent.id, &intent.latest_charge)).collect(),
            listed: list.data.len(),
            last: list.data.last().filter(|_| list.has_more).map(|intent| intent.id.clone()),
        })
    }

    /// Like [`Self::list_payments`], with the payers' addresses and all metadata.
    pub(crate) async fn list_charged(
        &self,
        opened_s: RangeInclusive<i64>,
        after: Option<&str>,
    ) -> Result<ChargedPage, ProviderError> {
        let list = self.list_intents::<Value>(RESTORE_PAGE_PAYMENTS, opened_s, after).await?;
        let mut payments = Vec::new();
        for intent in &list.data {
            let read = IntentResponse::deserialize(intent);
            let read = read.map_err(|error| ProviderError::Unknown(error.to_string()))?;
            let (payment, charge) = (ProviderPayment::try_from(read)?, &intent["latest_charge"]);
            let details = ChargeDetails {
                created_s: charge["created"].as_i64().unwrap_or(0),
                email: read_payer(&payment.id, charge).email,
                metadata: Deserialize::deserialize(&intent["metadata"]).unwrap_or_default(),
            };
            payments.push((payment, details));
        }
        let last = payments.last().filter(|_| list.has_more).map(|it| it.0.id.clone());
        Ok(ChargedPage { payments, last })
    }
}

fn read_payer(intent: &str, charge: &Value) -> ChargedPayer {
    let details = &charge["payment_method_details"];
    let method = details["type"].as_str().unwrap_or_default();
    let mut ids = PAYER_FIELDS.iter().filter_map(|field| details[method][field].as_str());
    let email = charge["billing_details"]["email"].as_str().or(charge["receipt_email"].as_str());
    ChargedPayer {
        intent: intent.to_owned(),
        payer: ids.find(|id| !id.is_empty()).map(|id| format!("{method} {id}")),
        account_holder: read_account_holder(&details[method]),
        email: email.map(str::to_owned),
    }
}

/// Needs the name, because thousands of a bank's customers share the last four digits.
fn read_account_holder(details: &Value) -> Option<String> {
    let name = details["verified_name"].as_str()?.to_lowercase();
    let name = Vec::from_iter(name.split_whitespace()).join(" ");
    let bank = BANK_FIELDS.map(|field| details[field].as_str().unwrap_or_default());
    (!name.is_empty()).then(|| format!("{} {name}", bank.join(" ")))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn each_method_names_its_payer_in_a_field_of_its_own() {
        for (method, details, payer) in [
            ("card", json!({"fingerprint": "F", "last4": "4242"}), Some("card F")),
            ("alipay", json!({"buyer_id": "B", "fingerprint": "F"}), Some("alipay F")),
            ("paypal", json!({"payer_id": "P", "transaction_id": "T"}), Some("paypal P")),
            ("blik", json!({"buyer_id": "B"}), Some("blik B")),
            ("card", json!({"fingerprint": null, "last4": "0000"}), None),
            ("swish", json!({"fingerprint": ""}), None),
            ("link", json!({"country": "DE"}), None),
            ("ideal", json!(7), None),
        ] {
            let charge = json!({"payment_method_details": {"type": method, method: details}});
            assert_eq!(read_payer("pi_1", &charge).payer.as_deref(), payer, "{charge}");
        }
        assert_eq!(read_payer("pi_1", &json!("ch_1")).payer, None);
    }

    #[test]
    fn a_bank_payment_names_the_holder_of_its_account() {
        let holder = |method: &str, details: Value| {
            let charge = json!({"payment_method_details": {"type": method, method: details}});
            read_payer("pi_1", &charge).account_holder
        };
        for method in ["ideal", "bancontact"] {
            let of = |last4: &str, name: Value| {
                holder(method, json!({"bic": "B", "iban_last4": last4, "verified_name": name}))
            };
            assert_eq!(of("1234", json!(" A  NAME")).as_deref(), Some("B 1234  a name"));
            assert_ne!(of("1234", json!("A Name")), of("4321", json!("A Name")));
            assert_eq!((of("1234", Value::Null), of("1234", json!(" "))), (None, None));
        }
        for method in ["eps", "p24"] {
            let of = |bank: &str| holder(method, json!({"bank": bank, "verified_name": "A Name"}));
            assert!(of("one").is_some() && of("one") != of("other"));
        }
        assert_eq!(holder("twint", json!({})), None);
    }
}
