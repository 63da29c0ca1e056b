//! JSON objects and events in Stripe's format, as far as regions and Stripe's libraries use them.

use super::objects::{
    AccountEvent, CheckoutSession, IntentEventKind, IntentStatus, PaymentDispute, PaymentIntent,
    PaymentRefund, SessionStatus,
};
use super::stripe_form::Expansion;
use region_api::payment_provider::STRIPE_API_VERSION;
use serde_json::{Value, json};

/// A payment intent. Its charge is included if `expand` names `latest_charge`.
pub(crate) fn intent(intent: &PaymentIntent, expand: &Expansion) -> Value {
    let received = if intent.status == IntentStatus::Succeeded { intent.amount } else { 0 };
    let error = intent.declined.then(|| {
        json!({"type": "card_error", "code": "card_declined", "decline_code": "generic_decline",
               "message": "Your card was declined."})
    });
    let latest_charge =
        if expand.names("latest_charge") { charge(intent) } else { json!(intent.charge) };
    json!({
        "id": intent.id, "object": "payment_intent", "amount": intent.amount,
        "amount_received": received,
        "currency": intent.currency, "status": intent.status.as_str(),
        "client_secret": intent.client_secret,
        "created": intent.created_s, "metadata": intent.metadata, "capture_method": "automatic",
        "payment_method_types": intent.methods, "last_payment_error": error, "livemode": false,
        "latest_charge": latest_charge,
    })
}

/// The charge of an intent; null before it is paid.
fn charge(intent: &PaymentIntent) -> Value {
    if intent.charge.is_none() {
        return Value::Null;
    }
    json!({
        "id": intent.charge, "object": "charge", "amount": intent.amount,
        "amount_refunded": intent.amount_refunded,
        "currency": intent.currency, "payment_intent": intent.id, "paid": true,
        "disputed": intent.disputes.iter().any(|dispute| dispute.status.is_chargeback()),
        "refunded": intent.amount_refunded >= intent.amount, "metadata": intent.metadata,
        "livemode": false,
    })
}

/// A dispute. Disputes have no metadata of the payment.
pub(crate) fn dispute(
    dispute: &PaymentDispute,
    about: &PaymentIntent,
    expand: &Expansion,
) -> Value {
    let PaymentDispute { id, amount, status } = dispute;
    let payment_intent = match expand.within("payment_intent") {
        Some(expand) => intent(about, &expand),
        None => json!(about.id),
    };
    json!({
        "id": id, "object": "dispute", "amount": amount,
        "currency": about.currency, "charge": about.charge, "payment_intent": payment_intent,
        "status": status.as_str(), "reason": "general", "livemode": false, "metadata": {},
    })
}

/// A refund.
pub(crate) fn refund(refund: &PaymentRefund, currency: &str) -> Value {
    json!({
        "id": refund.id, "object": "refund", "amount": refund.amount, "currency": currency,
        "payment_intent": refund.intent, "created": refund.created_s, "status": refund.status,
        "metadata": refund.metadata, "failure_reason": refund.failure,
    })
}

/// A checkout session. `url` is its page, which exists only while it can be paid. `payment` is its
/// payment intent, if `expand` names it.
pub(crate) fn session(
    session: &CheckoutSession,
    payment: Option<&PaymentIntent>,
    base_url: &str,
    expand: &Expansion,
) -> Value {
    let paid = session.status == SessionStatus::Complete;
    let url = (session.status == SessionStatus::Open)
        .then(|| format!("{base_url}{}", page_path(&session.id)));
    let payment_intent = match (expand.within("payment_intent"), payment) {
        (Some(expand), Some(payment)) => intent(payment, &expand),
        _ => json!(session.intent),
    };
    json!({
        "id": session.id, "object": "checkout.session", "mode": "payment",
        "amount_subtotal": session.amount, "amount_total": session.amount,
        "currency": session.currency, "status": session.status.as_str(),
        "payment_status": if paid { "paid" } else { "unpaid" },
        "payment_intent": payment_intent, "payment_method_types": session.methods, "url": url,
        "locale": session.locale, "customer_email": session.email,
        "success_url": session.success_url, "cancel_url": session.cancel_url,
        "created": session.created_s, "expires_at": session.expires_s,
        "metadata": session.metadata, "livemode": false,
    })
}

/// Path of a checkout session's page.
pub(crate) fn page_path(session: &str) -> String {
    format!("/pay/{session}")
}

/// A page of a list, newest first.
pub(crate) fn list(path: &str, data: Vec<Value>, has_more: bool) -> Value {
    json!({"object": "list", "url": path, "data": data, "has_more": has_more})
}

/// A webhook event.
pub(crate) fn event(id: &str, now_s: i64, event: &AccountEvent) -> Value {
    let unexpanded = Expansion::default();
    let (kind, object) = match event {
        AccountEvent::Session(about) => {
            let kind = match about.status {
                SessionStatus::Complete => "checkout.session.completed",
                SessionStatus::Open | SessionStatus::Expired => "checkout.session.expired",
            };
            (kind, session(about, None, "", &unexpanded))
        }
        AccountEvent::Intent(kind, about) => match kind {
            IntentEventKind::Succeeded => ("payment_intent.succeeded", intent(about, &unexpanded)),
            IntentEventKind::Failed => {
                ("payment_intent.payment_failed", intent(about, &unexpanded))
            }
            IntentEventKind::RequiresAction => {
                ("payment_intent.requires_action", intent(about, &unexpanded))
            }
            IntentEventKind::Processing => {
                ("payment_intent.processing", intent(about, &unexpanded))
            }
            IntentEventKind::Canceled => ("payment_intent.canceled", intent(about, &unexpanded)),
            IntentEventKind::Refunded => ("charge.refunded", charge(about)),
        },
        AccountEvent::Reversal(kind, _, data) => return envelope(id, now_s, kind, data),
    };
    envelope(id, now_s, kind, &json!({ "object": object }))
}

fn envelope(id: &str, now_s: i64, kind: &str, data: &Value) -> Value {
    json!({"id": id, "object": "event", "type": kind, "created": now_s, "livemode": false,
           "api_version": STRIPE_API_VERSION, "data": data})
}
