//! Parses webhook bodies. Keeps only what a region needs; names, addresses and card data of buyers
//! are never stored.
//!
//! Never panics on any input.

use crate::provider::provider_event::{
    MalformedEvent, PaymentMetadata, ProviderEvent, ProviderEventKind,
};
use region_api::payment_provider::reversals::{is_inquiry, reversal_status};
use region_api::payment_provider::{AmountUnit, INSTALLATION_KEY};
use region_api::wire::reversal::ReversalStatus;
use serde_json::Value;

impl ProviderEventKind {
    /// `data` has the event's object, and for an update the former values of its changed fields.
    fn parse(kind: &str, data: &Value) -> Option<Self> {
        let (object, before) = (&data["object"], &data["previous_attributes"]);
        Some(match kind {
            "payment_intent.succeeded" => Self::Succeeded,
            "payment_intent.payment_failed" => Self::Failed,
            "payment_intent.processing" => Self::Processing,
            "payment_intent.canceled" => Self::Cancelled,
            "charge.refunded" if object["refunded"] == true => Self::Refunded,
            "charge.refunded" => Self::RefundChanged,
            "refund.failed" => Self::RefundFailed,
            // Most refunds are also updated when the bank's reference is known.
            "refund.updated" | "charge.refund.updated"
                if before.is_null() || before.get("status").is_some() =>
            {
                match object["status"].as_str().and_then(reversal_status) {
                    Some(status) if status.is_unpaid_refund() => Self::RefundFailed,
                    _ => Self::RefundChanged,
                }
            }
            _ => return None,
        })
    }

    /// Interprets a dispute's status. `None` for inquiries, which move no money.
    pub(super) fn of_dispute(status: &str) -> Option<Self> {
        match reversal_status(status) {
            Some(ReversalStatus::DisputeWon) => Some(Self::DisputeWon),
            Some(ReversalStatus::DisputeLost) => Some(Self::DisputeLost),
            Some(_) => Some(Self::Disputed),
            None if is_inquiry(status) => None,
            // Events have the endpoint's version of the API. The dispute is read with ours.
            None => {
                tracing::warn!(status, "payments.dispute_status_unknown");
                Some(Self::Disputed)
            }
        }
    }
}

/// Longest accepted id. Stripe guarantees at most 255 bytes.
const ID_BYTES_MAX: usize = 255;

fn parse_id(value: Option<&Value>, field: &'static str) -> Result<String, MalformedEvent> {
    let text = value.and_then(Value::as_str).ok_or(MalformedEvent(field))?;
    let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'_';
    let is_valid = (1..=ID_BYTES_MAX).contains(&text.len()) && text.bytes().all(is_allowed);
    if is_valid { Ok(text.to_owned()) } else { Err(MalformedEvent(field)) }
}

/// Parses a body. Returns `None` for events that have no effect here.
pub fn parse(body: &[u8]) -> Result<Option<ProviderEvent>, MalformedEvent> {
    let event: Value = serde_json::from_slice(body).map_err(|_| MalformedEvent("not JSON"))?;
    if event["object"] == "v2.core.event" {
        tracing::error!("payments.thin_event_refused");
        return Err(MalformedEvent("a thin event; give the endpoint the payload style Snapshot"));
    }
    let name = event.get("type").and_then(Value::as_str).ok_or(MalformedEvent("type"))?;
    let event_id = parse_id(event.get("id"), "id")?;
    let object = event.pointer("/data/object");
    let status = object.and_then(|object| object.get("status")).and_then(Value::as_str);
    let is_dispute = name.starts_with("charge.dispute.");
    let kind = if is_dispute {
        status.and_then(ProviderEventKind::of_dispute)
    } else {
        ProviderEventKind::parse(name, &event["data"])
    };
    let Some(kind) = kind else { return Ok(None) };
    let object = object.ok_or(MalformedEvent("data.object"))?;
    let of_charge = kind.sold_ticket_change().is_some();
    // Charges without an intent were not made by this system.
    if of_charge && object.get("payment_intent").is_none_or(Value::is_null) {
        return Ok(None);
    }
    let intent = if of_charge { "payment_intent" } else { "id" };
    let amount = if kind == ProviderEventKind::Succeeded { "amount_received" } else { "amount" };
    let amount = object
        .get(amount)
        .and_then(Value::as_i64)
        .filter(|amount| *amount >= 0)
        .ok_or(MalformedEvent("amount"))?;
    let currency =
        object.get("currency").and_then(Value::as_str).ok_or(MalformedEvent("currency"))?;
    if currency.len() != 3 || !currency.bytes().all(|byte| byte.is_ascii_alphabetic()) {
        return Err(MalformedEvent("currency"));
    }
    Ok(Some(ProviderEvent {
        event_id,
        created_s: event.get("created").and_then(Value::as_i64).unwrap_or_default(),
        kind,
        intent: parse_id(object.get(intent), "intent")?,
        amount: amount_unit(currency, object.get("metadata")).to_minor(amount),
        currency: currency.to_ascii_uppercase(),
        metadata: parse_metadata(object.get("metadata")),
        dispute: is_dispute.then(|| parse_id(object.get("id"), "id")).transpose()?,
    }))
}

/// The unit of a payment or its charge. Refunds and disputes lack that metadata, so their amounts
/// count only when they are read together with their payment.
pub(super) fn amount_unit(currency: &str, metadata: Option<&Value>) -> AmountUnit {
    AmountUnit::of_payment(
        currency,
        metadata.is_some_and(|all| all.get(AmountUnit::MARK).is_some()),
    )
}

/// Ignores metadata that this system did not write.
pub(super) fn parse_metadata(metadata: Option<&Value>) -> Option<PaymentMetadata> {
    let text = |name: &str| metadata?.get(name)?.as_str();
    let region = region_api::RegionName::new(text("region")?).ok()?;
    let concert = region_api::ConcertName::new(text("concert")?).ok()?;
    let entry = text("entry")?.parse().ok().filter(|entry| *entry >= 0)?;
    let checkout = text("checkout").is_some();
    let held_at_s = text("held_at").and_then(|at| at.parse::<i64>().ok()).filter(|at| *at > 0);
    Some(PaymentMetadata {
        region: region.to_string(),
        concert: concert.to_string(),
        entry,
        checkout,
        held_at_s,
        prices_id: text("prices").and_then(|id| id.parse().ok()),
        installation: text(INSTALLATION_KEY).map(str::to_owned),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use serde_json::json;

    fn event(kind: &str, object: Value) -> Vec<u8> {
        json!({"id": "evt_1", "type": kind, "data": {"object": object}}).to_string().into_bytes()
    }

    #[test]
    fn a_success_event_contains_our_metadata() {
        let body = event(
            "payment_intent.succeeded",
            json!({"id": "pi_1", "amount": 500, "amount_received": 500, "currency": "eur",
                   "metadata": {"region": "east", "concert": "demo", "entry": "7",
                                "held_at": "1800000000"}}),
        );
        let metadata = Some(PaymentMetadata {
            region: "east".into(),
            concert: "demo".into(),
            entry: 7,
            checkout: false,
            held_at_s: Some(1_800_000_000),
            prices_id: None,
            installation: None,
        });
        let event = parse(&body).unwrap().unwrap();
        assert_eq!(
            (event.kind, event.amount, event.currency.as_str()),
            (ProviderEventKind::Succeeded, 500, "EUR")
        );
        assert_eq!((event.intent.as_str(), event.metadata), ("pi_1", metadata));
    }

    #[test]
    fn every_change_of_a_refund_s_status_is_an_event() {
        use ProviderEventKind::{RefundChanged, RefundFailed, Refunded};
        let (none, pending) = (Value::Null, json!({"status": "pending"}));
        for (name, field, value, before, kind) in [
            ("charge.refunded", "refunded", json!(true), &none, Some(Refunded)),
            ("charge.refunded", "refunded", json!(false), &none, Some(RefundChanged)),
            ("refund.failed", "status", json!("failed"), &none, Some(RefundFailed)),
            ("refund.updated", "status", json!("succeeded"), &pending, Some(RefundChanged)),
            ("charge.refund.updated", "status", json!("canceled"), &pending, Some(RefundFailed)),
            ("refund.updated", "status", json!("succeeded"), &json!({"metadata": {}}), None),
            ("customer.created", "status", json!("failed"), &none, None),
        ] {
            let mut object = json!({"payment_intent": "pi_1", "amount": 5, "currency": "eur"});
            object[field] = value;
            let data = json!({"object": object, "previous_attributes": before});
            let body = json!({"id": "evt_1", "type": name, "data": data}).to_string();
            let read = parse(body.as_bytes()).unwrap().map(|event| (event.kind, event.intent));
            assert_eq!(read, kind.map(|kind| (kind, "pi_1".to_owned())), "{body}");
        }
    }

    #[test]
    fn a_thin_event_is_refused_with_the_name_of_the_right_style() {
        let thin = json!({"id": "evt_1", "object": "v2.core.event",
                          "type": "v1.payment_intent.succeeded"});
        assert!(parse(thin.to_string().as_bytes()).unwrap_err().to_string().contains("Snapshot"));
    }

    #[test]
    fn the_status_of_a_dispute_decides_and_inquiries_are_ignored() {
        for (status, kind) in [
            ("needs_response", Some(ProviderEventKind::Disputed)),
            ("under_review", Some(ProviderEventKind::Disputed)),
            ("won", Some(ProviderEventKind::DisputeWon)),
            ("lost", Some(ProviderEventKind::DisputeLost)),
            ("prevented", Some(ProviderEventKind::DisputeWon)),
            ("appeal_needs_response", Some(ProviderEventKind::Disputed)),
            ("appeal_under_review", Some(ProviderEventKind::Disputed)),
            ("not_invented_yet", Some(ProviderEventKind::Disputed)),
            ("warning_needs_response", None),
            ("warning_under_review", None),
            ("warning_closed", None),
        ] {
            let mut dispute = json!({"id": "dp_1", "payment_intent": "pi_1", "amount": 5,
                                     "currency": "eur", "status": status});
            let read = parse(&event("charge.dispute.updated", dispute.clone())).unwrap();
            assert_eq!(read.map(|event| event.kind), kind, "{status}");
            dispute["payment_intent"] = Value::Null;
            assert_eq!(parse(&event("charge.dispute.updated", dispute)), Ok(None));
        }
    }

    #[test]
    fn malformed_events_are_refused() {
        let ok = json!({"id": "pi_1", "amount_received": 5, "currency": "eur"});
        for (field, value) in [
            ("id", json!("pi_\u{0}")),
            ("id", json!("")),
            ("id", json!(7)),
            ("amount_received", json!(-1)),
            ("amount_received", json!("5")),
            ("currency", json!("euro")),
            ("currency", Value::Null),
        ] {
            let mut object = ok.clone();
            object[field] = value;
            assert!(parse(&event("payment_intent.succeeded", object)).is_err(), "{field}");
        }
        for body in [&b""[..], b"[]", b"{}", b"{\"type\":\"x\"}", b"null", &[0xff]] {
            assert!(parse(body).is_err());
        }
    }

    proptest! {
        #[test]
        fn arbitrary_bytes_never_panic(body: Vec<u8>) {
            let _ = parse(&body);
        }

        #[test]
        fn arbitrary_field_values_never_panic(
            kind in "[a-z_.]{0,30}|payment_intent.succeeded|charge.refunded|charge.dispute.created",
            text in ".{0,20}",
            amount: i64,
        ) {
            let object = json!({"id": text, "payment_intent": text, "amount": amount,
                                "currency": text, "metadata": {"entry": text},
                                "status": "lost"});
            let _ = parse(&event(&kind, object));
        }
    }
}
