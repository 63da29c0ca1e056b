//! JSON objects and events in Stripe's format, as far as regions and Stripe's libraries use them.

use super::account::ProviderAccount;
use super::objects::{
    AccountEvent, CheckoutSession, IntentEventKind, IntentStatus, Payer, PaymentDispute,
    PaymentIntent, PaymentRefund, SandboxCustomer, SavedCard, SessionStatus,
};
use super::stripe_form::Expansion;
use region_api::payment_provider::STRIPE_API_VERSION;
use serde_json::{Value, json};

/// A payment intent. Its charge is included if `expand` names `latest_charge`.
pub(crate) fn intent(intent: &PaymentIntent, expand: &Expansion) -> Value {
    let received = if intent.status == IntentStatus::Succeeded { intent.amount } else { 0 };
    let error = intent.declined.then(|| {
        let [code, decline_code, message] = intent.decline_reason();
        json!({"type": "card_error", "code": code, "decline_code": decline_code,
               "message": message})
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
        "latest_charge": latest_charge, "customer": intent.customer,
        "payment_method": intent.payment_method,
    })
}

/// The charge of an intent; null before it is paid.
fn charge(intent: &PaymentIntent) -> Value {
    if intent.charge.is_none() {
        return Value::Null;
    }
    let Payer { fingerprint, last4, email } = &intent.payer;
    let brand = if fingerprint.is_some() { "visa" } else { "link" };
    let card = json!({"brand": brand, "last4": last4, "fingerprint": fingerprint});
    json!({
        "id": intent.charge, "object": "charge", "amount": intent.amount,
        "amount_refunded": intent.amount_refunded,
        "currency": intent.currency, "payment_intent": intent.id, "paid": true,
        "disputed": intent.disputes.iter().any(|dispute| dispute.status.is_chargeback()),
        "refunded": intent.amount_refunded >= intent.amount, "metadata": intent.metadata,
        "payment_method_details": {"type": "card", "card": card},
        "billing_details": {"address": null, "email": email, "name": null, "phone": null},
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
    let setup = session.setup.as_ref();
    let (mode, amount, payment_status) = match setup {
        Some(_) => ("setup", None, "no_payment_required"),
        None => ("payment", Some(session.amount), if paid { "paid" } else { "unpaid" }),
    };
    json!({
        "id": session.id, "object": "checkout.session", "mode": mode,
        "amount_subtotal": amount, "amount_total": amount,
        "currency": Some(&session.currency).filter(|currency| !currency.is_empty()),
        "status": session.status.as_str(), "payment_status": payment_status,
        "setup_intent": setup.map(|setup| &setup.id),
        "customer": setup.map(|setup| &setup.customer),
        "payment_intent": payment_intent, "payment_method_types": session.methods, "url": url,
        "locale": session.locale, "customer_email": session.email,
        "success_url": session.success_url, "cancel_url": session.cancel_url,
        "created": session.created_s, "expires_at": session.expires_s,
        "metadata": session.metadata, "livemode": false,
    })
}

/// The setup intent of a session; null in the mode `payment`.
fn setup_intent(session: &CheckoutSession) -> Value {
    let Some(setup) = &session.setup else { return Value::Null };
    let status = match session.status {
        SessionStatus::Open => "requires_payment_method",
        SessionStatus::Complete => "succeeded",
        SessionStatus::Expired => "canceled",
    };
    json!({
        "id": setup.id, "object": "setup_intent", "status": status, "usage": "off_session",
        "customer": setup.customer, "payment_method": setup.payment_method,
        "payment_method_types": session.methods, "metadata": session.intent_metadata,
        "created": session.created_s, "livemode": false,
    })
}

/// The same with its card, if `expand` names `payment_method`.
pub(crate) fn expanded_setup_intent(
    account: &ProviderAccount,
    session: &CheckoutSession,
    expand: &Expansion,
) -> Value {
    let mut answer = setup_intent(session);
    let card = answer["payment_method"].as_str().and_then(|id| account.card(id).ok());
    if let Some(card) = card.filter(|_| expand.names("payment_method")) {
        answer["payment_method"] = saved_card(account, card);
    }
    answer
}

/// A payment method. The deletion of its customer has detached it.
pub(crate) fn saved_card(account: &ProviderAccount, card: &SavedCard) -> Value {
    let customer = card.customer.as_ref().filter(|id| account.active_customer(id).is_ok());
    let brand = if card.fingerprint.is_some() { "visa" } else { "link" };
    json!({
        "id": card.id, "object": "payment_method", "type": "card", "customer": customer,
        "card": {"brand": brand, "last4": card.last4, "fingerprint": card.fingerprint},
        "created": card.created_s, "metadata": {}, "livemode": false,
    })
}

/// A customer. Of a deleted one, only the id is left.
pub(crate) fn customer(customer: &SandboxCustomer) -> Value {
    if customer.is_deleted {
        return json!({"id": customer.id, "object": "customer", "deleted": true});
    }
    json!({"id": customer.id, "object": "customer", "created": customer.created_s,
           "metadata": customer.metadata, "livemode": false})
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
        AccountEvent::SetupSucceeded(about) => ("setup_intent.succeeded", setup_intent(about)),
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
