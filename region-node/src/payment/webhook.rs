//! Webhooks of the payment provider.

use crate::app::AppState;
use crate::requests::caller;
use crate::requests::handler_helpers::json_response;
use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use http::request::Parts;
use orders::payments::WebhookError;
use orders::provider::provider_event::SoldTicketChange;
use orders::provider::stripe::signature;
use region_api::RegionName;
use std::sync::Arc;

fn webhook_received() -> Response {
    json_response(StatusCode::OK, &serde_json::json!({ "received": true }))
}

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
    let received = if caller::is_from_peer(&parts) {
        app.payments.receive_forwarded_webhook(&body).await
    } else {
        app.payments.receive_webhook(&body, signature, app.catalog.now_ms()).await
    };
    match received {
        Ok(()) => Ok(webhook_received()),
        Err(WebhookError::Signature(error)) => Err(Refusal::invalid(signature::HEADER, error)),
        Err(WebhookError::Malformed(error)) => Err(Refusal::invalid("body", error)),
        Err(WebhookError::Db(error)) => Err(error.into()),
        Err(WebhookError::Provider(error)) => {
            Err(Refusal::unavailable("the payment provider cannot be reached", error))
        }
        Err(WebhookError::CopiedTickets { region, intent, change, kind }) => {
            match &app.backups.heir_of(&region) {
                Some(backup) if app.backups.is_gone(backup) => Ok(webhook_received()),
                Some(backup) if !app.backups.is_heir_of(&region) => {
                    app.peers.forward(backup, &parts, None, body).await
                }
                _ => {
                    let name = match change {
                        SoldTicketChange::Suspend | SoldTicketChange::Refund => {
                            "money_taken_back".into()
                        }
                        SoldTicketChange::Reinstate | SoldTicketChange::Unchanged => kind.name(),
                    };
                    app.payments.follow_reversal(&intent, kind, &name).await?;
                    Ok(webhook_received())
                }
            }
        }
        Err(WebhookError::Foreign(_)) if app.config.payments.webhooks_to_all_regions => {
            Ok(webhook_received())
        }
        Err(WebhookError::Foreign(region)) => {
            let region =
                RegionName::new(&region).map_err(|error| Refusal::invalid("body", error))?;
            if app.backups.is_gone(&region) {
                return Ok(webhook_received());
            }
            app.peers.forward(&region, &parts, None, body).await
        }
    }
}
