//! HTTP handlers of Stripe's API for checkout sessions.

use super::account::ProviderAccount;
use super::api::{
    ApiResult, SellerRequest, cancel_with_faults, idempotency_key, idempotent_response,
};
use super::checkout_session::{NewSessionRequest, SessionMode};
use super::errors::ApiError;
use super::faults::ApiOperation;
use super::objects::CheckoutSession;
use super::payment_rules::take_methods;
use super::state::{SandboxState, expire_on_time, now_s, random_id};
use super::stripe_form::{Expansion, ListPosition, StripeForm};
use super::{limits, stripe_format};
use axum::extract::Path;
use axum::response::IntoResponse;
use axum::{Json, Router};
use common::routing::{get, post};
use serde_json::Value;
use std::sync::Arc;

/// Routes of checkout sessions.
pub(super) fn router() -> Router<Arc<SandboxState>> {
    Router::new()
        .route("/v1/checkout/sessions", get(list).merge(post(create)))
        .route("/v1/checkout/sessions/{session}", get(retrieve))
        .route("/v1/checkout/sessions/{session}/expire", post(expire))
}

fn format(
    sandbox: &SandboxState,
    account: &ProviderAccount,
    session: &CheckoutSession,
    expand: &Expansion,
) -> Value {
    let intent = session.intent.as_deref().and_then(|intent| account.intent(intent).ok());
    let mut answer = stripe_format::session(session, intent, &sandbox.config.base_url, expand);
    if let Some(expand) = expand.within("setup_intent") {
        answer["setup_intent"] = stripe_format::expanded_setup_intent(account, session, &expand);
    }
    answer
}

async fn create(SellerRequest { sandbox, headers, mut form }: SellerRequest) -> ApiResult {
    sandbox.simulate_faults_before(ApiOperation::Create).await?;
    let key = idempotency_key(&headers, form.fingerprint("session"))?;
    let expand = form.expansion();
    let mut new = parse_new_session(&mut form)?;
    new.key = key;
    form.finish(&["payment_method_options", "client_reference_id"])?;
    let id = random_id("cs_test_");
    let created = sandbox.change(|account| account.create_session(now_s(), id, new))?;
    if !created.repeated {
        sandbox.job(expire_on_time(&created.object));
    }
    sandbox.simulate_faults_after(ApiOperation::Create)?;
    let answer = sandbox.read(|account| format(&sandbox, account, &created.object, &expand));
    Ok(idempotent_response(created.repeated, answer))
}

fn parse_new_session(form: &mut StripeForm) -> Result<NewSessionRequest, ApiError> {
    let (mode, items, intent_metadata) = match form.need("mode")?.as_str() {
        "payment" => {
            (SessionMode::Payment, LineItems::take(form)?, "payment_intent_data[metadata]")
        }
        "setup" => {
            let mode = SessionMode::Setup(form.take("customer"));
            (mode, LineItems::of_setup(form)?, "setup_intent_data[metadata]")
        }
        _ => return Err(ApiError::invalid("mode", "The sandbox supports `payment` and `setup`.")),
    };
    let now_s = now_s();
    let expires_s = form.number("expires_at")?.unwrap_or(now_s + limits::SESSION_S.end());
    if !limits::SESSION_S.contains(&(expires_s - now_s)) {
        let message = "Must be between 30 minutes and 24 hours from now.";
        return Err(ApiError::invalid("expires_at", message));
    }
    let LineItems { amount, currency, description } = items;
    let methods = take_methods(form, &currency)?;
    // <https://docs.stripe.com/payments/wechat-pay/accept-a-payment>
    if methods.iter().any(|method| method == "wechat_pay") {
        form.need("payment_method_options[wechat_pay][client]")?;
    }
    Ok(NewSessionRequest {
        mode,
        methods,
        locale: form.take("locale"),
        email: form.take("customer_email"),
        amount,
        currency,
        description,
        success_url: form
            .url("success_url")?
            .ok_or_else(|| ApiError::invalid("success_url", "Missing required param."))?,
        cancel_url: form.url("cancel_url")?,
        expires_s,
        metadata: form.metadata("metadata")?,
        intent_metadata: form.metadata(intent_metadata)?,
        key: None,
    })
}

/// Sum and names of a session's line items, all in one currency.
struct LineItems {
    amount: i64,
    currency: String,
    description: String,
}

impl LineItems {
    /// A setup has no items. It needs a currency unless it lists its payment methods.
    fn of_setup(form: &mut StripeForm) -> Result<Self, ApiError> {
        let needs_currency = form.has("currency") || !form.has("payment_method_types");
        let currency = if needs_currency { form.currency("currency")? } else { String::new() };
        Ok(Self { amount: 0, currency, description: String::new() })
    }

    /// Takes the fields `line_items[n][…]`.
    fn take(form: &mut StripeForm) -> Result<Self, ApiError> {
        let invalid = |message| ApiError::invalid("line_items", message);
        let mut items = Self { amount: 0, currency: String::new(), description: String::new() };
        for number in 0..limits::LINE_ITEMS_MAX {
            let field = |name: &str| format!("line_items[{number}]{name}");
            let Some(quantity) = form.take(&field("[quantity]")) else { break };
            let amount = form.take(&field("[price_data][unit_amount]")).unwrap_or_default();
            let total = match (quantity.parse::<i64>(), amount.parse::<i64>()) {
                (Ok(quantity), Ok(amount)) if quantity > 0 && amount >= 0 => {
                    quantity.checked_mul(amount)
                }
                _ => None,
            };
            let total = total.and_then(|total| items.amount.checked_add(total));
            items.amount = total.ok_or_else(|| invalid("Invalid quantity or unit_amount."))?;
            let currency = form.currency(&field("[price_data][currency]"))?;
            if number > 0 && currency != items.currency {
                return Err(invalid("All line items must have the same currency."));
            }
            items.currency = currency;
            let name = form
                .take(&field("[price_data][product_data][name]"))
                .ok_or_else(|| invalid("Missing product_data[name]."))?;
            if number > 0 {
                items.description.push_str(", ");
            }
            items.description.push_str(&name);
        }
        if items.currency.is_empty() { Err(invalid("Missing required param.")) } else { Ok(items) }
    }
}

async fn list(SellerRequest { sandbox, mut form, .. }: SellerRequest) -> ApiResult {
    sandbox.simulate_faults_before(ApiOperation::Retrieve).await?;
    let position = ListPosition::take(&mut form)?;
    let (intent, status) = (form.take("payment_intent"), form.take("status"));
    let expand = form.expansion().within("data").unwrap_or_default();
    form.finish(&[])?;
    let list = sandbox.read(|account| {
        let (page, has_more) = position.page(account.sessions(), |session| {
            (intent.is_none() || intent == session.intent)
                && status.as_ref().is_none_or(|status| status == session.status.as_str())
        })?;
        let data =
            page.into_iter().map(|session| format(&sandbox, account, session, &expand)).collect();
        Ok::<_, ApiError>(stripe_format::list("/v1/checkout/sessions", data, has_more))
    })?;
    Ok(Json(list).into_response())
}

async fn retrieve(Path(id): Path<String>, request: SellerRequest) -> ApiResult {
    let sandbox = request.sandbox.clone();
    let answer = request
        .retrieve(|account, expand| Ok(format(&sandbox, account, account.session(&id)?, expand)))
        .await?;
    sandbox.simulate_faults_after(ApiOperation::Retrieve)?;
    Ok(answer)
}

async fn expire(
    Path(id): Path<String>,
    SellerRequest { sandbox, mut form, .. }: SellerRequest,
) -> ApiResult {
    sandbox.simulate_faults_before(ApiOperation::Cancel).await?;
    let expand = form.expansion();
    form.finish(&[])?;
    let session = cancel_with_faults(&sandbox, &id, |account| account.expire_session(&id))?;
    let answer = sandbox.read(|account| format(&sandbox, account, &session, &expand));
    Ok(Json(answer).into_response())
}
