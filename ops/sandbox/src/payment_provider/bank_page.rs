//! The page of the buyer's bank, where a payment is confirmed or refused (3-D Secure).

use super::account::AccountUpdate;
use super::api::{parse_query, require_buyer};
use super::errors::ApiError;
use super::objects::{IntentStatus, PaymentIntent};
use super::page::{BuyerPage, Escaped, format_amount, not_found};
use super::state::{SandboxState, now_s, random_id};
use super::stripe_form::StripeForm;
use axum::Router;
use axum::body::Bytes;
use axum::extract::{Path, RawQuery, State};
use axum::http::StatusCode;
use axum::response::{IntoResponse, Redirect, Response};
use common::routing::{get, post};
use std::sync::Arc;

/// Routes of the page.
pub(super) fn router() -> Router<Arc<SandboxState>> {
    Router::new().route("/bank/{intent}", get(show).merge(post(answer)))
}

/// URL of the page for a payment.
pub(super) fn url(base_url: &str, intent: &PaymentIntent) -> String {
    format!("{base_url}/bank/{}?client_secret={}", intent.id, intent.client_secret)
}

/// Finds the payment, if the query has its client secret.
fn find(sandbox: &SandboxState, id: &str, query: RawQuery) -> Result<PaymentIntent, ApiError> {
    let mut query = parse_query(query)?;
    let intent = sandbox.read(|account| account.intent(id).cloned());
    require_buyer(&intent, &query.need("client_secret")?)?;
    intent
}

async fn show(
    State(sandbox): State<Arc<SandboxState>>,
    Path(id): Path<String>,
    query: RawQuery,
) -> Response {
    let Ok(intent) = find(&sandbox, &id, query) else { return not_found() };
    if intent.status != IntentStatus::RequiresAction {
        return go_back(&intent);
    }
    let amount = format_amount(intent.amount, &intent.currency);
    let content = format!(
        "<p>The seller gets {}.</p><form method=post>\
         <button class=primary name=answer value=confirm>Confirm</button>\
         <button name=answer value=refuse>Refuse</button></form>",
        Escaped(&amount)
    );
    let title = "Do you confirm this payment?";
    BuyerPage { status: StatusCode::OK, title, content: &content, refresh_s: None }.into_response()
}

async fn answer(
    State(sandbox): State<Arc<SandboxState>>,
    Path(id): Path<String>,
    query: RawQuery,
    body: Bytes,
) -> Response {
    let Ok(intent) = find(&sandbox, &id, query) else { return not_found() };
    let answer = StripeForm::parse(&body).ok().and_then(|mut form| form.take("answer"));
    let confirmed = answer.as_deref() == Some("confirm");
    let changed = sandbox.change(|account| {
        if account.intent(&id)?.status != IntentStatus::RequiresAction {
            return Ok((intent, AccountUpdate::default()));
        }
        if confirmed { account.succeed(now_s(), &id, random_id("ch_")) } else { account.fail(&id) }
    });
    match changed {
        Ok(intent) => go_back(&intent),
        Err(error) => error.into_response(),
    }
}

/// Sends the buyer to where the payment began.
fn go_back(intent: &PaymentIntent) -> Response {
    if let Some(url) = &intent.return_url {
        return Redirect::to(url).into_response();
    }
    let (title, content) = ("Thank you", "<p>Go back to the seller's page.</p>");
    BuyerPage { status: StatusCode::OK, title, content, refresh_s: None }.into_response()
}
