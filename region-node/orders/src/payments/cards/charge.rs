//! Pays a winner's hold with the saved card.
//!
//! The payment intent is created, then stored, and only then confirmed. So at most one intent per
//! hold is ever confirmed, whatever fails in between. Its webhook sells the tickets.

use super::saving::CardError;
use super::sql::charges::{self, ChargeFailure, ChargePayment, DueCharge};
use crate::limits::CHARGE_CANCEL_WAIT_MAX;
use crate::payments::apply_report::SettleError;
use crate::payments::expiry::cancel_at_provider;
use crate::payments::service::PaymentService;
use crate::payments::sql::PayableReservation;
use crate::payments::start::PaymentStartError;
use crate::provider::turns::{PlannedCalls, wait_for_turn};
use crate::provider::{ProviderError, ProviderPayment, ProviderStatus};
use store::db::DbError;

/// Why an attempt to charge ended without a result. It is repeated.
#[derive(Debug, thiserror::Error)]
pub(super) enum ChargeError {
    #[error(transparent)]
    Card(#[from] CardError),
    #[error(transparent)]
    Provider(#[from] ProviderError),
    #[error(transparent)]
    Hold(#[from] PaymentStartError),
    #[error(transparent)]
    Settle(#[from] SettleError),
    #[error(transparent)]
    Db(#[from] DbError),
}

impl PaymentService {
    /// Makes one attempt to charge, or continues an earlier one.
    pub(super) async fn charge(&self, due: &DueCharge) -> Result<(), ChargeError> {
        // The opening time of the hold covers the call that creates the intent.
        let calls = if due.intent.is_some() { PlannedCalls::TWO } else { PlannedCalls::ONE };
        self.take_turn(calls).await?;
        // Also refuses a database that may not sell.
        let hold = match self.load_payable(due.concert_id, due.id.entry.to_i64()).await {
            Err(PaymentStartError::NotHeld) => return Ok(()),
            hold => hold?,
        };

        match &due.intent {
            None => self.begin_charge(due, &hold).await,
            Some(intent) => match self.0.provider.retrieve_payment(intent).await? {
                ProviderPayment { status: ProviderStatus::Open, .. } => {
                    self.confirm_charge(due, intent).await
                }
                payment => self.follow_charge(due, payment).await,
            },
        }
    }

    async fn begin_charge(
        &self,
        due: &DueCharge,
        hold: &PayableReservation,
    ) -> Result<(), ChargeError> {
        let inner = &*self.0;
        if !due.has_consent_for(hold) {
            return self.refuse_charge(due, ChargeFailure::AboveConsent).await;
        }
        if due.lacks_names {
            return self.refuse_charge(due, ChargeFailure::WithoutNames).await;
        }
        let Some(card) = &due.card else {
            return self.refuse_charge(due, ChargeFailure::Refused(None)).await;
        };
        let signed_id = inner.config.keys.as_ref().map(|keys| due.id.sign(&keys.load()));
        let new = self.describe_payment(hold, signed_id.as_deref(), None, None);
        let intent = match inner.provider.open_card_payment(&new, card).await {
            Err(error @ ProviderError::Refused { .. }) => {
                tracing::warn!(%error, concert.id = due.concert_id, "cards.payment_refused");
                return self.refuse_charge(due, ChargeFailure::Refused(None)).await;
            }
            opened => opened?.id,
        };
        fail::fail_point!("cards.charge.after_intent");

        let payment = ChargePayment {
            intent: &intent,
            provider: inner.provider.stored_name(),
            hold,
            signed_id,
        };
        if !charges::attach(&inner.db, due.concert_id, payment).await? {
            return Ok(());
        }
        fail::fail_point!("cards.charge.after_commit");

        self.confirm_charge(due, &intent).await
    }

    async fn confirm_charge(&self, due: &DueCharge, intent: &str) -> Result<(), ChargeError> {
        let confirmed = self.0.provider.charge_card(intent).await;
        fail::fail_point!("cards.charge.after_confirm");
        match confirmed {
            // Without a webhook, the next attempt finds the result.
            Ok(payment) if payment.status != ProviderStatus::Open => return Ok(()),
            Ok(_) => {}
            Err(ProviderError::Refused { code, .. }) => {
                tracing::info!(payment.intent = intent, code, "cards.charge_declined");
            }
            Err(error) => return Err(error.into()),
        }

        // The buyer waits for this call, so it is made even without a turn.
        wait_for_turn(&self.0.db, PlannedCalls::ONE_MORE, CHARGE_CANCEL_WAIT_MAX).await?;
        let payment = cancel_at_provider(self, intent).await?;
        fail::fail_point!("cards.charge.after_cancel");
        self.follow_charge(due, payment).await
    }

    /// Applies the final state of a charge's payment, if it has one.
    async fn follow_charge(
        &self,
        due: &DueCharge,
        payment: ProviderPayment,
    ) -> Result<(), ChargeError> {
        match payment.status {
            ProviderStatus::Succeeded => {
                if payment.has_reversal() || !self.0.card_sales.run(payment.clone()).await? {
                    self.apply_payment(&payment).await?;
                }
                Ok(())
            }
            ProviderStatus::Cancelled => {
                self.refuse_charge(due, ChargeFailure::Refused(Some(&payment.id))).await
            }
            ProviderStatus::Open | ProviderStatus::Processing => Ok(()),
        }
    }

    async fn refuse_charge(
        &self,
        due: &DueCharge,
        failure: ChargeFailure<'_>,
    ) -> Result<(), ChargeError> {
        if charges::refuse(&self.0.db, due, failure, self.0.config.rechecks.first).await? {
            let entry = due.id.entry.to_i64();
            tracing::info!(concert.id = due.concert_id, reservation.entry = entry, "cards.refused");
        }
        Ok(())
    }
}
