//! Webhooks of the payment provider.

use super::action::{self, WebhookOutcome};
use crate::app::AppState;
use crate::requests::caller;
use crate::requests::handler_helpers::json_response;
use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use http::request::Parts;
use orders::provider::stripe::signature;
use std::sync::Arc;

/// Receives a webhook of the payment provider.
///
/// Webhooks for a region that was written off change only the copies of its tickets: its backup
/// region searches for its payments.
#[utoipa::path(
    post, path = "/v1/webhooks/stripe",
    request_body = Object,
    responses((status = 200, description = "Received", body = Object)),
)]
pub(crate) async fn receive_webhook(
    State(app): State<Arc<AppState>>,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    let signature = parts.headers.get(signature::HEADER);
    let signature = signature.and_then(|value| value.to_str().ok()).unwrap_or_default();
    match action::receive_webhook(&app, &body, signature, caller::is_from_peer(&parts)).await? {
        WebhookOutcome::Received => {
            Ok(json_response(StatusCode::OK, &serde_json::json!({ "received": true })))
        }
        WebhookOutcome::ForwardTo(region) => app.peers.forward(&region, &parts, None, body).await,
    }
}
