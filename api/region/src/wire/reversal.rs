//! Refunds and disputes as the provider has them, and the refunds that a region still owes.

use super::admin::check_reason;
use crate::body::{Checked, InvalidField};
use crate::names::ConcertName;
use crate::units::{Money, Timestamp};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

/// A refund or a dispute at the provider, whoever began it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct PaymentReversal {
    /// The provider's id.
    pub id: String,
    /// Minor units. A dispute may be about a part of the payment, or about more than is left.
    pub amount: i64,
    /// Current state.
    pub status: ReversalStatus,
    /// The region's refund that it pays; null if no node began it.
    pub refund_id: Option<Uuid>,
    /// Positions in the order of the tickets that it pays for, if the provider has them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub ticket_numbers: Vec<u16>,
    /// The provider's reason for a failure.
    pub failure: Option<String>,
}

/// State of a refund or a dispute at the provider.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum ReversalStatus {
    /// The refund is on its way.
    Pending,
    /// The refund has arrived. The buyer's bank may still send it back.
    Succeeded,
    /// The refund came back to the seller.
    Failed,
    /// The seller withdrew the refund.
    Cancelled,
    /// The buyer's bank has the money until the dispute is decided.
    Disputed,
    /// The seller has the disputed money.
    DisputeWon,
    /// The buyer has the disputed money.
    DisputeLost,
}

impl ReversalStatus {
    /// Whether this is a refund that ended without paying the buyer.
    pub fn is_unpaid_refund(self) -> bool {
        matches!(self, Self::Failed | Self::Cancelled)
    }
}

/// Amounts of reversals by state, in minor units.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct ReversalSums {
    /// Refunds that have arrived.
    pub refunded: i64,
    /// Refunds on their way.
    pub pending: i64,
    /// Refunds that came back.
    pub failed: i64,
    /// Open disputes.
    pub disputed: i64,
    /// Lost disputes.
    pub lost: i64,
}

impl ReversalSums {
    /// Adds reversals up.
    pub fn of<'a>(reversals: impl IntoIterator<Item = &'a PaymentReversal>) -> Self {
        let mut sums = Self::default();
        for PaymentReversal { amount, status, .. } in reversals {
            match status {
                ReversalStatus::Succeeded => sums.refunded += amount,
                ReversalStatus::Pending => sums.pending += amount,
                ReversalStatus::Failed => sums.failed += amount,
                ReversalStatus::Disputed => sums.disputed += amount,
                ReversalStatus::DisputeLost => sums.lost += amount,
                ReversalStatus::Cancelled | ReversalStatus::DisputeWon => {}
            }
        }
        sums
    }

    /// Refunds that have arrived or are on their way.
    pub fn sent(self) -> i64 {
        self.refunded + self.pending
    }
}

/// Why a refund has not arrived.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum OpenRefundStatus {
    /// The provider has not accepted it yet.
    Unsent,
    /// The provider has accepted it.
    Pending,
    /// A dispute about its payment has to end first.
    Disputed,
    /// An operator has to send it again, or pay it in another way.
    Failed,
    /// The box office took the money, so staff have to pay it back.
    ByHand,
}

impl OpenRefundStatus {
    /// The states of a refund that goes through the provider.
    pub const AT_PROVIDER: [Self; 4] = [Self::Unsent, Self::Pending, Self::Disputed, Self::Failed];

    /// Name in the API, the database and metrics.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Unsent => "unsent",
            Self::Pending => "pending",
            Self::Disputed => "disputed",
            Self::Failed => "failed",
            Self::ByHand => "by_hand",
        }
    }
}

/// Money that a buyer has not got back yet.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct OpenRefund {
    /// Id of the refund in the region.
    pub id: Uuid,
    /// The provider's id of the payment. Empty for the box office.
    pub intent: String,
    /// The number of the order, if the box office sold it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub order: Option<String>,
    /// Null if the region does not know the concert.
    pub concert: Option<ConcertName>,
    /// Queue entry of the order in the region that sold it.
    pub entry: i64,
    /// Current state.
    pub status: OpenRefundStatus,
    /// The money that has not arrived. Of a failed refund, only the part that failed.
    pub owed: Money,
    /// Why the money goes back.
    pub reason: String,
    /// The provider's reason for a failure.
    pub failure: Option<String>,
    /// Time of the decision.
    pub created_at: Timestamp,
}

impl OpenRefund {
    /// What names it to an operator.
    pub fn payment_or_order(&self) -> &str {
        self.order.as_ref().unwrap_or(&self.intent)
    }
}

/// Answer to `GET /v1/refunds`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct OpenRefundList {
    /// Ordered by id.
    pub refunds: Vec<OpenRefund>,
    /// Value of `after` for the next page; null on the last one.
    pub next: Option<Uuid>,
}

/// Body of `POST /v1/refunds/{id}/paid`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct RefundPaidRequest {
    /// How the buyer got the money. Stored for ever.
    pub reason: String,
}

impl Checked for RefundPaidRequest {
    fn check(&self) -> Result<(), InvalidField> {
        check_reason(&self.reason)
    }

    fn clean_texts(&mut self) {
        self.reason = crate::title::clean_paragraphs(&self.reason);
    }
}

/// Answer to an operator's request about a failed refund or a payment.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct RefundActionAnswer {
    /// False if no such refund waits for an operator here, or this region does not answer for the
    /// payment.
    pub applied: bool,
}
