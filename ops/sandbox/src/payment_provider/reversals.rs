//! The rules by which refunds and disputes change. Pure, like [`super::account`].
//!
//! - A refund may stay pending, and may fail even after it has succeeded. Its money is then the
//!   seller's again: <https://docs.stripe.com/refunds#failed-refunds>.
//! - A pending refund fails when its payment is disputed: `failure_reason` in
//!   <https://docs.stripe.com/api/refunds/object>.
//! - A refund in the dashboard may be partial, and has none of our metadata:
//!   <https://docs.stripe.com/refunds>.
//! - A dispute may have another amount than its payment: `amount` in
//!   <https://docs.stripe.com/api/disputes/object>.
//! - A payment may have several disputes, and cannot be refunded while one is open:
//!   <https://docs.stripe.com/disputes/how-disputes-work>.

use super::account::{AccountUpdate, CreatedObject, NewRefundRequest, ProviderAccount};
use super::errors::ApiError;
use super::objects::{
    AccountChange, AccountEvent, DisputeStatus, IntentEventKind, IntentStatus, PaymentDispute,
    PaymentIntent, PaymentRefund, RefundProgress,
};
use super::stripe_form::Expansion;
use super::stripe_format;
use serde_json::json;

type ChangedIntent = Result<(PaymentIntent, AccountUpdate), ApiError>;

impl ProviderAccount {
    /// Refunds a payment. For a repeated idempotency key, returns the first response.
    pub(crate) fn create_refund(
        &mut self,
        now_s: i64,
        id: String,
        new: NewRefundRequest,
    ) -> Result<(CreatedObject<PaymentRefund>, AccountUpdate), ApiError> {
        let mut update = AccountUpdate::default();
        if let Some(made) = self.find_earlier_result(new.key.as_ref())? {
            let made = self.refund(made)?.clone();
            let object = PaymentRefund { status: made.first_status, failure: None, ..made };
            return Ok((CreatedObject { object, repeated: true }, update));
        }

        let mut intent = self.intent(&new.intent)?.clone();
        let amount = refundable_amount(&intent, new.amount)?;
        intent.amount_refunded += amount;
        let refund = PaymentRefund {
            id,
            intent: new.intent,
            amount,
            created_s: now_s,
            metadata: new.metadata,
            status: new.status,
            first_status: new.status,
            failure: None,
        };
        self.apply_intent(&mut update, IntentEventKind::Refunded, &intent);
        self.apply(&mut update, AccountChange::Refund(refund.clone()));
        self.keep_result(&mut update, new.key, &refund.id);
        Ok((CreatedObject { object: refund, repeated: false }, update))
    }

    /// The refunds of a payment that have not failed, the oldest first.
    fn living_refunds(&self, intent: &str) -> Vec<PaymentRefund> {
        let of_payment = self.refunds_of(intent).into_values();
        of_payment.filter(|refund| refund.status != RefundProgress::Failed).collect()
    }

    /// Lets the oldest pending refund of a payment succeed, or with a `failure` the newest fail.
    pub(crate) fn end_refund(&mut self, id: &str, failure: Option<&str>) -> ChangedIntent {
        let (mut intent, mut update) = (self.intent(id)?.clone(), AccountUpdate::default());
        let mut refunds = self.living_refunds(id).into_iter();
        let refund = match failure {
            Some(_) => refunds.next_back(),
            None => refunds.find(|refund| refund.status == RefundProgress::Pending),
        };
        let refund = refund.ok_or_else(|| ApiError::missing("refund of", id))?;
        self.update_refund(&mut update, &mut intent, refund, failure);
        self.apply(&mut update, AccountChange::Intent(intent.clone()));
        Ok((intent, update))
    }

    /// The events are those of <https://docs.stripe.com/api/events/types>.
    fn update_refund(
        &mut self,
        update: &mut AccountUpdate,
        intent: &mut PaymentIntent,
        mut refund: PaymentRefund,
        failure: Option<&str>,
    ) {
        let before = json!({ "status": refund.status });
        let mut kinds = vec!["refund.updated", "charge.refund.updated"];
        refund.status = RefundProgress::Succeeded;
        if let Some(failure) = failure {
            (refund.status, refund.failure) = (RefundProgress::Failed, Some(failure.to_owned()));
            intent.amount_refunded -= refund.amount;
            kinds.push("refund.failed");
        }

        let object = stripe_format::refund(&refund, &intent.currency);
        for kind in kinds {
            let mut data = json!({ "object": object });
            if kind.ends_with(".updated") {
                data["previous_attributes"] = before.clone();
            }
            update.events.push(AccountEvent::Reversal(kind, intent.clone(), data));
        }
        self.apply(update, AccountChange::Refund(refund));
    }

    /// Moves the oldest dispute that can get this status, or opens one, as the buyer's bank would.
    /// A new one is about `amount`, by default all that the seller has.
    pub(crate) fn dispute(
        &mut self,
        id: &str,
        status: DisputeStatus,
        amount: Option<i64>,
    ) -> ChangedIntent {
        use DisputeStatus::{Lost, NeedsResponse, WarningClosed, WarningNeedsResponse, Won};
        let (mut intent, mut update) = (self.intent(id)?.clone(), AccountUpdate::default());
        if amount.is_some_and(|amount| !(1..=intent.amount).contains(&amount)) {
            return Err(ApiError::invalid("amount", "Must be between 1 and the charged amount."));
        }
        let earlier = intent.disputes.iter().position(|dispute| match dispute.status {
            WarningNeedsResponse => matches!(status, NeedsResponse | WarningClosed),
            NeedsResponse => matches!(status, Won | Lost),
            WarningClosed | Won | Lost => false,
        });
        let is_paid = intent.status == IntentStatus::Succeeded;
        let kind = match (earlier, status) {
            (Some(_), NeedsResponse) => "charge.dispute.updated",
            (Some(_), _) => "charge.dispute.closed",
            (None, WarningNeedsResponse | NeedsResponse) if is_paid => "charge.dispute.created",
            (None, _) => return Err(ApiError::unexpected_state("dispute", &intent)),
        };

        for refund in self.living_refunds(id) {
            if status == NeedsResponse && refund.status == RefundProgress::Pending {
                let failure = Some("charge_for_pending_refund_disputed");
                self.update_refund(&mut update, &mut intent, refund, failure);
            }
        }
        let index = earlier.unwrap_or(intent.disputes.len());
        if earlier.is_none() {
            let kept = Some(intent.amount_kept()).filter(|kept| *kept > 0);
            intent.add_dispute(status, amount.or(kept).unwrap_or(intent.amount));
        }
        intent.disputes[index].status = status;

        let object =
            stripe_format::dispute(&intent.disputes[index], &intent, &Expansion::default());
        update.events.push(AccountEvent::Reversal(kind, intent.clone(), json!({"object": object})));
        self.apply(&mut update, AccountChange::Intent(intent.clone()));
        Ok((intent, update))
    }

    /// Finds a dispute and its payment.
    pub(crate) fn find_dispute(
        &self,
        id: &str,
    ) -> Result<(&PaymentDispute, &PaymentIntent), ApiError> {
        let intent =
            id.split('_').nth(1).and_then(|part| self.intents().get(&format!("pi_{part}")));
        let dispute = intent.and_then(|intent| intent.disputes.iter().find(|it| it.id == id));
        dispute.zip(intent).ok_or_else(|| ApiError::missing("dispute", id))
    }
}

/// Minor units to refund: `wanted`, or the rest.
fn refundable_amount(intent: &PaymentIntent, wanted: Option<i64>) -> Result<i64, ApiError> {
    let left = intent.amount_kept();
    if intent.status != IntentStatus::Succeeded {
        return Err(ApiError::unexpected_state("refund", intent));
    }
    let is_disputed = intent.disputes.iter().any(|it| it.status == DisputeStatus::NeedsResponse);
    if is_disputed || intent.is_charged_back() && left <= 0 {
        return Err(ApiError::charge("charge_disputed", "This charge has been charged back."));
    }
    if left == 0 {
        let message = "This charge has already been refunded.";
        return Err(ApiError::charge("charge_already_refunded", message));
    }
    let amount = wanted.unwrap_or(left);
    if amount < 1 || amount > left {
        let message = "Refund amount is not between 1 and what is left of the charge.";
        return Err(ApiError::invalid("amount", message));
    }
    Ok(amount)
}
