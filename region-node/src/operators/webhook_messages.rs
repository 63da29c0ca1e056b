//! Operators' routes for messages to the seller's own system and for mails: list them, and send
//! them again.

use axum::Extension;
use axum::extract::rejection::QueryRejection;
use axum::extract::{Query, State};
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use orders::notifications::sql::webhook_messages;
use region_api::Code;
use region_api::wire::{WebhookReplayAnswer, WebhookReplayRequest};
use serde::Deserialize;
use std::sync::Arc;
use store::notifications::event::NotificationChannel;
use uuid::Uuid;

use crate::app::AppState;
use crate::requests::credentials::OperatorName;
use crate::requests::handler_helpers::json_response;

/// Query parameters of the list.
#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct WebhookMessageQuery {
    /// Only messages older than this one.
    before: Option<Uuid>,
    /// Only messages that were given up.
    failed: bool,
}

/// `GET /v1/webhooks?failed=&before=`
pub(crate) async fn list_webhook_messages(
    State(app): State<Arc<AppState>>,
    query: Result<Query<WebhookMessageQuery>, QueryRejection>,
) -> Result<Response, Refusal> {
    let Query(WebhookMessageQuery { before, failed }) =
        query.map_err(|error| Refusal::invalid("query", error.body_text()))?;
    let list = webhook_messages::list(&app.db, before, failed).await?;
    Ok(json_response(StatusCode::OK, &list))
}

/// `POST /v1/webhooks/replay`
pub(crate) async fn replay_webhook_messages(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    body: Bytes,
) -> Result<Response, Refusal> {
    let request: WebhookReplayRequest = region_api::body::parse(&body)?;
    if app.seller_webhook.is_none() {
        let detail = "this region sends no webhooks: its configuration lacks [seller_webhook]";
        return Err(Refusal::new(Code::Conflict, detail));
    }
    let messages = webhook_messages::replay(&app.db, &request.messages, &operator).await?;
    Ok(json_response(StatusCode::OK, &WebhookReplayAnswer { messages }))
}

/// `GET /v1/mails?failed=&before=`
pub(crate) async fn list_mails(
    State(app): State<Arc<AppState>>,
    query: Result<Query<WebhookMessageQuery>, QueryRejection>,
) -> Result<Response, Refusal> {
    let Query(WebhookMessageQuery { before, failed }) =
        query.map_err(|error| Refusal::invalid("query", error.body_text()))?;
    let list = webhook_messages::list_channel(&app.db, NotificationChannel::Mail, before, failed);
    Ok(json_response(StatusCode::OK, &list.await?))
}

/// `POST /v1/mails/replay`
pub(crate) async fn replay_mails(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    body: Bytes,
) -> Result<Response, Refusal> {
    let WebhookReplayRequest { messages } = region_api::body::parse(&body)?;
    if app.mailer.is_none() {
        let detail = "this region sends no mails: its configuration lacks [mail]";
        return Err(Refusal::new(Code::Conflict, detail));
    }
    let channel = NotificationChannel::Mail;
    let messages = webhook_messages::replay_channel(&app.db, channel, &messages, &operator).await?;
    Ok(json_response(StatusCode::OK, &WebhookReplayAnswer { messages }))
}
