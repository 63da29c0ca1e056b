//! `GET /v1/webhooks` and `POST /v1/webhooks/replay` of operators: messages to the seller's own
//! system.

use crate::body::{Checked, InvalidField};
use crate::limits;
use crate::names::ConcertName;
use crate::units::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

/// Answer to `GET /v1/webhooks`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct WebhookMessageList {
    /// Messages, newest first.
    pub messages: Vec<WebhookMessage>,
    /// Value of `before` for older messages; null at the end.
    pub next: Option<Uuid>,
}

/// A message to the seller's system, and what became of it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct WebhookMessage {
    /// Value of its header `webhook-id`.
    pub id: Uuid,
    /// Its `type`, such as `order.paid`.
    pub event: String,
    /// Name of the concert.
    pub concert: ConcertName,
    /// Time of the event.
    pub created_at: Timestamp,
    /// Whether it was delivered.
    pub state: WebhookMessageState,
    /// Attempts so far, without those before a replay.
    pub attempts: u32,
    /// Time of the next attempt; null if none follows.
    pub next_attempt_at: Option<Timestamp>,
    /// Why the last attempt failed; null if it did not.
    pub last_result: Option<String>,
}

/// Whether a message was delivered.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum WebhookMessageState {
    /// Another attempt follows.
    Waiting,
    /// The seller's system accepted it.
    Delivered,
    /// Given up.
    Failed,
}

/// Body of `POST /v1/webhooks/replay`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct WebhookReplayRequest {
    /// Messages to send again.
    pub messages: Vec<Uuid>,
}

/// Answer to `POST /v1/webhooks/replay`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct WebhookReplayAnswer {
    /// Messages that will be sent again. The region does not have the others.
    pub messages: Vec<Uuid>,
}

impl Checked for WebhookReplayRequest {
    fn check(&self) -> Result<(), InvalidField> {
        let most = limits::WEBHOOK_MESSAGES_MAX;
        if (1..=most).contains(&self.messages.len()) {
            return Ok(());
        }
        Err(InvalidField::new("messages", format!("must name 1 to {most} messages")))
    }
}
