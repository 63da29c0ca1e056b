//! Compatibility with release afaddab: the page of a payment intent, and two fields of
//! `/control/payments`.

use super::account::ProviderAccount;
use super::api::{finish_if_processing, parse_card, parse_query, require_buyer, take_payer};
use super::control::ProviderPaymentsPage;
use super::errors::ApiError;
use super::objects::{IntentStatus, PaymentIntent};
use super::page::{BuyerPage, Escaped, format_amount, not_found};
use super::state::{SandboxState, now_s, random_id};
use super::stripe_form::{Expansion, StripeForm};
use super::stripe_format;
use axum::Router;
use axum::body::Bytes;
use axum::extract::{Path, RawQuery, State};
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use common::routing::{get, post};
use region_api::payment_provider::ProviderPayment;
use serde::Serialize;
use serde_json::{Value, json};
use std::sync::Arc;

/// [`ProviderPaymentsPage`] with the old fields.
#[derive(Serialize)]
pub(super) struct LegacyPaymentsPage {
    payments: Vec<LegacyListedPayment>,
    next: Option<usize>,
}

#[derive(Serialize)]
struct LegacyListedPayment {
    #[serde(flatten)]
    payment: ProviderPayment,
    succeeded_s: Option<i64>,
    refunds: Vec<String>,
}

impl LegacyPaymentsPage {
    pub(super) fn new(account: &ProviderAccount, page: ProviderPaymentsPage) -> Self {
        let payments = page.payments.into_iter().map(|payment| LegacyListedPayment {
            succeeded_s: account.intent(&payment.intent).ok().and_then(|it| it.succeeded_s),
            refunds: account.refunds_of(&payment.intent).into_keys().collect(),
            payment,
        });
        Self { payments: payments.collect(), next: page.next }
    }
}

/// An intent in Stripe's format, with the URL of its page unless it belongs to a checkout session.
pub(super) fn intent_json(
    sandbox: &SandboxState,
    intent: &PaymentIntent,
    expand: &Expansion,
) -> Value {
    let mut answer = stripe_format::intent(intent, expand);
    if intent.session.is_none() {
        let (base_url, id, secret) = (&sandbox.config.base_url, &intent.id, &intent.client_secret);
        answer["checkout_url"] = json!(format!("{base_url}/checkout/{id}?client_secret={secret}"));
    }
    answer
}

/// Routes of the page.
pub(super) fn router() -> Router<Arc<SandboxState>> {
    Router::new().route("/checkout/{intent}", get(show_intent).merge(post(pay_intent)))
}

async fn show_intent(
    State(sandbox): State<Arc<SandboxState>>,
    Path(id): Path<String>,
    query: RawQuery,
) -> Result<Response, ApiError> {
    let Some(intent) = find(&sandbox, &id, &mut parse_query(query)?) else {
        return Ok(not_found());
    };
    Ok(render(&intent, ""))
}

async fn pay_intent(
    State(sandbox): State<Arc<SandboxState>>,
    Path(id): Path<String>,
    body: Bytes,
) -> Result<Response, ApiError> {
    let mut form = StripeForm::parse(&body)?;
    let Some(before) = find(&sandbox, &id, &mut form) else { return Ok(not_found()) };
    Ok(match confirm(&sandbox, &id, &mut form) {
        Ok(intent) if intent.declined => render(&intent, "Your card was declined."),
        Ok(intent) => render(&intent, ""),
        Err(error) => render(&before, &error.message),
    })
}

/// Finds the intent, if the form has its client secret.
fn find(sandbox: &SandboxState, id: &str, form: &mut StripeForm) -> Option<PaymentIntent> {
    common::legacy::warn_renamed("/checkout/INTENT", "/pay/SESSION");
    let intent = sandbox.read(|account| account.intent(id).cloned());
    require_buyer(&intent, &form.take("client_secret")?).ok()?;
    intent.ok().filter(|intent| intent.session.is_none())
}

fn confirm(
    sandbox: &SandboxState,
    id: &str,
    form: &mut StripeForm,
) -> Result<PaymentIntent, ApiError> {
    let (card, charge) = (parse_card(&form.need("payment_method")?)?, random_id("ch_"));
    let payer = take_payer(form)?;
    let intent =
        sandbox.change(|account| account.confirm(now_s(), id, None, charge, card, payer))?;
    finish_if_processing(sandbox, &intent, card);
    Ok(intent)
}

fn render(intent: &PaymentIntent, problem: &str) -> Response {
    let title = match intent.status {
        IntentStatus::RequiresPaymentMethod | IntentStatus::RequiresConfirmation => "Not paid yet",
        IntentStatus::RequiresAction | IntentStatus::Processing => "Your bank is working on it",
        IntentStatus::Succeeded => "Paid. Thank you.",
        IntentStatus::Canceled => "Cancelled: this can no longer be paid",
    };
    let amount = format_amount(intent.amount, &intent.currency);
    let mut content = format!("<p>{}</p>", Escaped(&amount));
    if !problem.is_empty() {
        content += &format!("<p role=alert>{}</p>", Escaped(problem));
    }
    if intent.status == IntentStatus::RequiresPaymentMethod {
        content += &format!(
            "<form method=post><input type=hidden name=client_secret value=\"{}\">\
             <button class=primary name=payment_method value=pm_card_visa>Pay</button>\
             <button name=payment_method value=pm_card_visa_chargeDeclined>\
             Use a card that is refused</button>\
             <button name=payment_method value=pm_card_processing>\
             Use a card of a slow bank</button></form>",
            Escaped(&intent.client_secret)
        );
    }
    BuyerPage { status: StatusCode::OK, title, content: &content, refresh_s: None }.into_response()
}
