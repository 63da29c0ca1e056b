//! `POST /v1/reservations/{id}/payment`

use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use http::request::Parts;
use orders::provider::ReturnUrls;
use region_api::Timestamp;
use region_api::wire::{PaymentAnswer, PaymentRequest, ProviderName};
use std::sync::Arc;
use url::Url;

use super::action::open_payment;
use crate::app::AppState;
use crate::requests::handler_helpers::{PathParam, json_response};
use crate::reservation::home::change_owned;

/// Opens the payment of a hold.
#[utoipa::path(
    post, path = "/v1/reservations/{id}/payment",
    request_body = Option<PaymentRequest>,
    security(("session" = []), ("cookie" = [])),
    responses(
        (status = 200, description = "The payment", body = PaymentAnswer),
        (status = 409, description = "conflict"),
    ),
)]
pub(crate) async fn start_payment(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    change_owned(&app, &text, &parts, body.clone(), async |owned| {
        let return_urls = parse_return_url(&body)?;
        let started = open_payment(&app, &owned, &text, return_urls.as_ref(), None, None).await?;
        let provider = if started.provider.starts_with("stripe") {
            ProviderName::Stripe
        } else {
            ProviderName::Sandbox
        };
        let has_intent = started.checkout_url.is_none();
        let payment = PaymentAnswer {
            provider,
            intent: started.intent,
            client_secret: has_intent.then_some(started.client_secret),
            publishable_key: app.config.payments.publishable_key.clone().filter(|_| has_intent),
            seller_name: has_intent.then(|| app.pages.brand().name().to_owned()),
            checkout_url: started.checkout_url,
            expires_at: Timestamp::from_datetime(started.expires_at),
        };
        Ok(json_response(StatusCode::OK, &payment))
    })
    .await
}

/// Parses the body of a payment request. Returns where the provider's page sends the buyer, or
/// `None` if the client confirms a payment intent itself.
fn parse_return_url(body: &[u8]) -> Result<Option<ReturnUrls>, Refusal> {
    if body.is_empty() {
        return Ok(None);
    }
    let request: PaymentRequest = region_api::body::parse(body)?;
    request.return_url.as_deref().map(check_return_url).transpose()
}

/// Checks the field `return_url` of a request.
pub(crate) fn check_return_url(text: &str) -> Result<ReturnUrls, Refusal> {
    match Url::parse(text) {
        Ok(url) if matches!(url.scheme(), "http" | "https") => {
            Ok(ReturnUrls { paid: url.to_string(), unpaid: url.into() })
        }
        _ => Err(Refusal::invalid("return_url", "must be an http or https URL")),
    }
}
