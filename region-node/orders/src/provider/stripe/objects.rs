//! Payments and disputes as Stripe's API reports them.

use super::events::{amount_unit, parse_metadata};
use crate::provider::provider_event::ProviderEventKind;
use crate::provider::{ProviderDispute, ProviderError, ProviderPayment, ProviderStatus};
use serde::Deserialize;
use serde_json::Value;

/// A payment intent.
#[derive(Deserialize)]
pub(super) struct IntentResponse {
    id: String,
    status: String,
    #[serde(default)]
    amount_received: i64,
    currency: String,
    client_secret: Option<String>,
    latest_charge: Option<LatestCharge>,
    metadata: Option<Value>,
}

/// An object if the request expanded it, otherwise only its id.
#[derive(Deserialize)]
#[serde(untagged)]
enum LatestCharge {
    Expanded { refunded: bool, disputed: bool, amount_refunded: i64 },
    Id(#[expect(dead_code, reason = "only tells that the charge was not expanded")] String),
}

/// A checkout session. Its payment intent exists from the first attempt to pay.
///
/// Stripe's specification lets all these fields but the id be null. Only an intent has money, so a
/// session needs no currency. One without a status counts as open, which releases no ticket.
#[derive(Deserialize)]
pub(super) struct SessionResponse {
    id: String,
    status: Option<String>,
    currency: Option<String>,
    url: Option<String>,
    payment_intent: Option<SessionIntent>,
    metadata: Option<Value>,
}

/// An object if the request expanded it, otherwise only its id.
#[derive(Deserialize)]
#[serde(untagged)]
enum SessionIntent {
    Expanded(Box<IntentResponse>),
    Id(#[expect(dead_code, reason = "only tells that the intent was not expanded")] String),
}

/// A dispute, with its payment intent.
#[derive(Deserialize)]
pub(crate) struct DisputeResponse {
    status: String,
    payment_intent: Option<SessionIntent>,
}

impl TryFrom<IntentResponse> for ProviderPayment {
    type Error = ProviderError;
    fn try_from(answer: IntentResponse) -> Result<Self, ProviderError> {
        let status = match answer.status.as_str() {
            "requires_payment_method" | "requires_confirmation" | "requires_action" => {
                ProviderStatus::Open
            }
            // We never request manual capture. If it occurs, the money is reserved but not
            // received.
            "processing" | "requires_capture" => ProviderStatus::Processing,
            "succeeded" => ProviderStatus::Succeeded,
            "canceled" => ProviderStatus::Cancelled,
            other => return Err(ProviderError::Unknown(format!("unknown status {other:?}"))),
        };
        let unit = amount_unit(&answer.currency, answer.metadata.as_ref());
        let (undone, returned) = match answer.latest_charge {
            Some(LatestCharge::Expanded { refunded, disputed, amount_refunded }) => {
                (refunded || disputed, amount_refunded)
            }
            Some(LatestCharge::Id(_)) | None => (false, 0),
        };
        Ok(Self {
            id: answer.id,
            status,
            received: unit.to_minor(answer.amount_received),
            returned: unit.to_minor(returned),
            unit,
            currency: answer.currency.to_ascii_uppercase(),
            client_secret: answer.client_secret.unwrap_or_default(),
            checkout_url: None,
            undone,
            metadata: parse_metadata(answer.metadata.as_ref()),
        })
    }
}

impl TryFrom<SessionResponse> for ProviderPayment {
    type Error = ProviderError;
    fn try_from(answer: SessionResponse) -> Result<Self, ProviderError> {
        let intent = match answer.payment_intent {
            Some(SessionIntent::Expanded(intent)) => Some(Self::try_from(*intent)?),
            Some(SessionIntent::Id(_)) | None => None,
        };
        let session = answer.status.as_deref().unwrap_or("open");
        let status = match (session, intent.as_ref().map(|intent| intent.status)) {
            // From now on the intent is the payment: refunds and disputes refer to it.
            (_, Some(ProviderStatus::Succeeded)) => {
                return intent.ok_or_else(|| ProviderError::Unknown("no intent".to_owned()));
            }
            ("open" | "complete", Some(ProviderStatus::Processing)) => ProviderStatus::Processing,
            ("open", _) => ProviderStatus::Open,
            // Complete without money: the only attempt failed later.
            ("expired" | "complete", _) => ProviderStatus::Cancelled,
            (other, _) => {
                return Err(ProviderError::Unknown(format!("unknown session status {other:?}")));
            }
        };
        let currency = answer.currency.unwrap_or_default();
        Ok(Self {
            id: answer.id,
            status,
            received: 0,
            returned: 0,
            unit: amount_unit(&currency, answer.metadata.as_ref()),
            currency: currency.to_ascii_uppercase(),
            client_secret: String::new(),
            checkout_url: answer.url,
            undone: false,
            metadata: parse_metadata(answer.metadata.as_ref()),
        })
    }
}

impl From<DisputeResponse> for ProviderDispute {
    fn from(answer: DisputeResponse) -> Self {
        let kind = ProviderEventKind::of_dispute(&answer.status);
        let intent = match &answer.payment_intent {
            Some(SessionIntent::Expanded(intent)) => intent,
            Some(SessionIntent::Id(_)) | None => return Self { kind, metadata: None },
        };
        let is_refunded =
            matches!(intent.latest_charge, Some(LatestCharge::Expanded { refunded: true, .. }));
        let kind = match kind {
            // The seller wins because the buyer has the money already. Not `Refunded`, which is
            // skipped after our own refund: the dispute would stay open in the books.
            Some(ProviderEventKind::DisputeWon) if is_refunded => {
                Some(ProviderEventKind::RefundChanged)
            }
            kind => kind,
        };
        Self { kind, metadata: parse_metadata(intent.metadata.as_ref()) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refunded_or_disputed_charge_marks_the_payment_as_undone() {
        let read = |charge: &str| {
            let text = format!(
                r#"{{"id":"pi_1","status":"succeeded","currency":"eur","latest_charge":{charge}}}"#
            );
            ProviderPayment::try_from(serde_json::from_str::<IntentResponse>(&text).unwrap())
                .unwrap()
                .undone
        };
        assert!(!read("null") && !read("\"ch_1\""));
        assert!(!read(r#"{"amount_refunded":1,"refunded":false,"disputed":false}"#));
        assert!(read(r#"{"amount_refunded":2,"refunded":true,"disputed":false}"#));
        assert!(read(r#"{"amount_refunded":0,"refunded":false,"disputed":true}"#));
    }

    #[test]
    fn a_dispute_that_is_won_after_a_refund_returns_no_money_to_the_seller() {
        for (refunded, kind) in
            [(false, ProviderEventKind::DisputeWon), (true, ProviderEventKind::RefundChanged)]
        {
            let dispute = serde_json::json!({"status": "won", "payment_intent": {
                "id": "pi_1", "status": "succeeded", "currency": "eur",
                "latest_charge": {"amount_refunded": 0, "refunded": refunded, "disputed": true}}});
            let dispute: DisputeResponse = serde_json::from_value(dispute).unwrap();
            assert_eq!(ProviderDispute::from(dispute).kind, Some(kind));
        }
    }

    #[test]
    fn a_session_whose_nullable_fields_are_null_is_open() {
        let session = serde_json::json!({"id": "cs_1", "status": null, "currency": null,
            "url": null, "payment_intent": null, "metadata": null});
        let session: SessionResponse = serde_json::from_value(session).unwrap();
        assert_eq!(ProviderPayment::try_from(session).unwrap().status, ProviderStatus::Open);
    }

    #[test]
    fn a_session_is_paid_only_if_its_intent_is() {
        let read = |session: &str, intent: Option<&str>| {
            let intent = intent.map_or("null".to_owned(), |status| {
                format!(r#"{{"id":"pi_1","status":"{status}","currency":"eur"}}"#)
            });
            let text = format!(
                r#"{{"id":"cs_1","status":"{session}","currency":"eur","payment_intent":{intent}}}"#
            );
            let payment =
                ProviderPayment::try_from(serde_json::from_str::<SessionResponse>(&text).unwrap())
                    .unwrap();
            (payment.id, payment.status)
        };
        for (session, intent, id, status) in [
            ("open", None, "cs_1", ProviderStatus::Open),
            ("open", Some("requires_action"), "cs_1", ProviderStatus::Open),
            ("open", Some("processing"), "cs_1", ProviderStatus::Processing),
            ("complete", Some("succeeded"), "pi_1", ProviderStatus::Succeeded),
            ("complete", Some("requires_payment_method"), "cs_1", ProviderStatus::Cancelled),
            ("expired", Some("canceled"), "cs_1", ProviderStatus::Cancelled),
            ("expired", Some("succeeded"), "pi_1", ProviderStatus::Succeeded),
        ] {
            assert_eq!(read(session, intent), (id.to_owned(), status), "{session} {intent:?}");
        }
    }
}
