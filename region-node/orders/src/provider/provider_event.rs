//! Events of the payment provider, in the form in which a region stores and applies them.

use region_api::Timestamp;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// Kind of a payment event.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ProviderEventKind {
    /// Paid.
    Succeeded,
    /// A payment attempt was declined. Another one may follow.
    Failed,
    /// The bank is processing the payment.
    Processing,
    /// The payment intent was cancelled.
    Cancelled,
    /// The payment was fully refunded.
    Refunded,
    /// A part of the payment was refunded, or a pending refund has a new status.
    RefundChanged,
    /// A refund did not reach the buyer.
    RefundFailed,
    /// The buyer's bank took the money back. The seller may object.
    Disputed,
    /// The seller got the disputed money back.
    DisputeWon,
    /// The buyer keeps the disputed money.
    DisputeLost,
}

impl ProviderEventKind {
    /// Name in the database.
    pub fn name(self) -> String {
        serde_json::json!(self).as_str().unwrap_or_default().to_owned()
    }

    /// Its effect on the tickets if it is about the whole payment. `None` for events that are not
    /// about a refund or a dispute.
    pub(crate) fn sold_ticket_change(self) -> Option<SoldTicketChange> {
        match self {
            Self::Refunded | Self::DisputeLost => Some(SoldTicketChange::Refund),
            Self::RefundChanged | Self::RefundFailed => Some(SoldTicketChange::Unchanged),
            Self::Disputed => Some(SoldTicketChange::Suspend),
            Self::DisputeWon => Some(SoldTicketChange::Reinstate),
            Self::Succeeded | Self::Failed | Self::Processing | Self::Cancelled => None,
        }
    }
}

/// The effect of a payment event on sold tickets.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SoldTicketChange {
    /// They are void during a dispute.
    Suspend,
    /// They are valid again.
    Reinstate,
    /// They are void for good, and the buyer has the money.
    Refund,
    /// Only money has moved.
    Unchanged,
}

/// The reservation that a payment is for. Attached to the payment when it was opened.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PaymentMetadata {
    /// The region's name.
    pub region: String,
    /// The concert's name.
    pub concert: String,
    /// The queue entry in that concert and region.
    pub entry: i64,
    /// The buyer paid on the provider's page. The region knows such a payment by the id of its
    /// checkout session.
    #[serde(default)]
    pub checkout: bool,
    /// When the tickets were put on hold, seconds since 1970. Tells apart the holds of one entry,
    /// because an empty or a restored database may assign its number again.
    #[serde(default)]
    pub held_at_s: Option<i64>,
    /// The choice of prices for which it was opened; `None` if the buyer has changed none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub prices_id: Option<Uuid>,
    /// The installation that opened the payment; `None` in payments of the release 76d8c98.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub installation: Option<String>,
}

impl PaymentMetadata {
    /// Whether the tickets were put on hold until this time.
    pub(crate) fn is_held_until(&self, until: Timestamp) -> bool {
        let until_s = i64::try_from(until.ms() / 1_000).unwrap_or(i64::MAX);
        self.held_at_s.is_some_and(|held_at_s| held_at_s <= until_s)
    }
}

/// One webhook event. Stored as JSON until it is applied.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProviderEvent {
    /// `evt_…`
    #[serde(rename = "event")]
    pub event_id: String,
    /// When it happened, seconds since 1970. Webhooks may overtake one another.
    #[serde(default)]
    pub created_s: i64,
    pub kind: ProviderEventKind,
    /// `pi_…`
    pub intent: String,
    /// Amount in minor units.
    pub amount: i64,
    /// ISO 4217, upper case.
    pub currency: String,
    /// The reservation it is for. Dispute events do not contain it.
    #[serde(rename = "attached")]
    pub metadata: Option<PaymentMetadata>,
    /// `dp_…`, only for events of disputes. Not stored.
    #[serde(skip)]
    pub dispute: Option<String>,
}

/// The body is not a valid event. Holds the name of the invalid field.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("invalid payment event: {0}")]
pub struct MalformedEvent(pub &'static str);
