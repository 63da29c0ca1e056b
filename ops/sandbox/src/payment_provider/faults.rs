//! Faults that the sandbox can simulate, set through its control interface.

use super::limits;
use super::objects::RefundProgress;
use serde::{Deserialize, Serialize};

/// API operations to which faults can be limited.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ApiOperation {
    /// Create a payment intent, a checkout session or a customer.
    Create,
    /// Read payment intents, checkout sessions or disputes.
    Retrieve,
    /// Pay.
    Confirm,
    /// Cancel a payment intent, expire a checkout session or delete a customer.
    Cancel,
    /// Create or read a refund.
    Refund,
}

/// Whether a payment still succeeds after its cancellation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum PaidAfterCancel {
    #[default]
    Never,
    /// Cancels with a success response, then completes the payment.
    CancelOk,
    /// Responds to the cancellation with an error, then completes the payment.
    CancelFails,
}

/// The simulated faults. `PUT /control/faults` replaces all of them; missing fields mean no fault.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct SandboxFaults {
    /// Delay of every webhook.
    pub webhook_delay_ms: u64,
    /// Maximum of an additional random delay, which changes the order of webhooks.
    pub webhook_jitter_ms: u64,
    /// Number of deliveries of every webhook.
    pub webhook_copies: u32,
    /// Share of events that are never delivered, from 0 to 1.
    pub webhook_drop: f64,
    /// Holds webhooks back until `POST /control/webhooks/release`.
    pub webhook_hold: bool,
    /// New refunds stay pending, as when the seller's balance is too low.
    pub refunds_pending: bool,
    /// Share of requests that fail with status 500 and no effect, from 0 to 1.
    pub fail_before: f64,
    /// Share of requests that take effect but fail with status 500, from 0 to 1.
    pub fail_after: f64,
    /// Delay of every request.
    pub slow_ms: u64,
    /// Operations that fail or are delayed; empty means all.
    pub operations: Vec<ApiOperation>,
    /// Whether payments succeed after their cancellation.
    pub paid_after_cancel: PaidAfterCancel,
    /// Delay between cancellation and payment.
    pub paid_after_cancel_ms: u64,
    /// The beacon publishes no round. `GET /control/beacon/{round}` still answers.
    pub beacon_withheld: bool,
    /// The check for humans verifies no token.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub human_check_silent: bool,
}

impl Default for SandboxFaults {
    fn default() -> Self {
        Self {
            webhook_delay_ms: 0,
            webhook_jitter_ms: 0,
            webhook_copies: 1,
            webhook_drop: 0.0,
            webhook_hold: false,
            refunds_pending: false,
            fail_before: 0.0,
            fail_after: 0.0,
            slow_ms: 0,
            operations: Vec::new(),
            paid_after_cancel: PaidAfterCancel::Never,
            paid_after_cancel_ms: 0,
            beacon_withheld: false,
            human_check_silent: false,
        }
    }
}

impl SandboxFaults {
    /// Returns an error if a value is out of bounds.
    pub fn check(&self) -> Result<(), &'static str> {
        let share = |share: f64| (0.0..=1.0).contains(&share);
        if !(share(self.webhook_drop) && share(self.fail_before) && share(self.fail_after)) {
            return Err("webhook_drop, fail_before and fail_after must be from 0 to 1");
        }
        if !(1..=limits::COPIES_MAX).contains(&self.webhook_copies) {
            return Err("webhook_copies is out of bounds");
        }
        let delays = [
            self.webhook_delay_ms,
            self.webhook_jitter_ms,
            self.slow_ms,
            self.paid_after_cancel_ms,
        ];
        if delays.iter().any(|delay| *delay > limits::DELAY_MAX_MS) {
            return Err("a delay is too long");
        }
        Ok(())
    }

    /// The status that new refunds begin with.
    pub(super) fn refund_status(&self) -> RefundProgress {
        if self.refunds_pending { RefundProgress::Pending } else { RefundProgress::Succeeded }
    }

    /// True if request faults apply to this operation.
    pub fn apply_to(&self, operation: ApiOperation) -> bool {
        self.operations.is_empty() || self.operations.contains(&operation)
    }
}
