//! Stripe's refund and dispute objects: <https://docs.stripe.com/api/refunds/object> and
//! <https://docs.stripe.com/api/disputes/object>.

use crate::wire::reversal::{PaymentReversal, ReversalStatus};
use serde::Deserialize;
use std::collections::BTreeMap;

/// The fields that refunds and disputes share.
#[derive(Debug, Deserialize)]
pub struct StripeReversal {
    /// `re_…` or `dp_…`
    pub id: String,
    /// `None` for charges that this system did not make.
    pub payment_intent: Option<String>,
    /// Stripe's name of the status.
    pub status: Option<String>,
    object: String,
    amount: i64,
    metadata: Option<BTreeMap<String, String>>,
    failure_reason: Option<String>,
}

/// Whether a dispute with this status is only a question of the bank, which moves no money.
pub fn is_inquiry(status: &str) -> bool {
    status.starts_with("warning_")
}

/// Interprets the status of a refund or a dispute. `None` for inquiries and unknown statuses.
pub fn reversal_status(status: &str) -> Option<ReversalStatus> {
    Some(match status {
        "pending" | "requires_action" => ReversalStatus::Pending,
        "succeeded" => ReversalStatus::Succeeded,
        "failed" => ReversalStatus::Failed,
        "canceled" => ReversalStatus::Cancelled,
        "needs_response" | "under_review" | "appeal_needs_response" | "appeal_under_review" => {
            ReversalStatus::Disputed
        }
        "won" | "prevented" => ReversalStatus::DisputeWon,
        "lost" => ReversalStatus::DisputeLost,
        _ => return None,
    })
}

impl StripeReversal {
    /// `None` for an inquiry. An unknown status counts as undecided, so that its money is neither
    /// taken for paid nor sent again.
    pub fn into_reversal(self) -> Option<PaymentReversal> {
        let status = self.status.unwrap_or_default();
        if is_inquiry(&status) {
            return None;
        }
        let (undecided, metadata) = match self.object.as_str() {
            "dispute" => (ReversalStatus::Disputed, BTreeMap::new()),
            _ => (ReversalStatus::Pending, self.metadata.unwrap_or_default()),
        };
        let numbers = metadata.get("tickets").into_iter().flat_map(|list| list.split(','));
        Some(PaymentReversal {
            id: self.id,
            amount: self.amount,
            status: reversal_status(&status).unwrap_or(undecided),
            refund_id: metadata.get("refund").and_then(|id| id.parse().ok()),
            ticket_numbers: numbers.filter_map(|number| number.parse().ok()).collect(),
            failure: self.failure_reason,
        })
    }
}
