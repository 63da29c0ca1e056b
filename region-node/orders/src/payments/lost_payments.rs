//! Lists the payments that a restored database lacks, and whose money the seller still has. Changes
//! nothing: the operator's command has their orders issued again before the sale resumes.

use super::refunds::written_off::SearchError;
use super::restore_search::is_of_this_database;
use super::service::PaymentService;
use super::sql::restore_search::{self, BookedMoney};
use crate::provider::ProviderStatus;
use arbiter_api::continuation::{LostPayment, LostPaymentPage, LostPaymentPosition};
use common::http::Refusal;
use region_api::Code;
use time::OffsetDateTime;

impl PaymentService {
    /// Makes one call to the provider. The pages go from the newest payment to the oldest.
    pub async fn find_lost_payments(
        &self,
        position: Option<LostPaymentPosition>,
    ) -> Result<LostPaymentPage, Refusal> {
        self.read_lost_payments(position).await.map_err(|error| match error {
            SearchError::Db(error) => error.into(),
            SearchError::Provider(error @ crate::provider::ProviderError::Refused { .. }) => {
                Refusal::new(Code::Conflict, error.to_string())
            }
            error => Refusal::unavailable("the payment provider cannot be reached", error),
        })
    }

    async fn read_lost_payments(
        &self,
        position: Option<LostPaymentPosition>,
    ) -> Result<LostPaymentPage, SearchError> {
        let (db, now) = (&self.0.db, OffsetDateTime::now_utc());
        let (from_s, after) = match position {
            Some(LostPaymentPosition { from_s, after }) => (from_s, Some(after)),
            None => (restore_search::load_lost_time_start(db).await?.unix_timestamp(), None),
        };
        let opened_s = from_s..=(now + crate::limits::PAYMENT_LIFE).unix_timestamp();
        let page = self.0.provider.list_charged(opened_s, after.as_deref()).await?;

        let mut paid = Vec::new();
        for (payment, charge) in page.payments {
            if let Some(hold) = &payment.metadata
                && payment.status == ProviderStatus::Succeeded
                && !payment.has_reversal()
                && is_of_this_database(self, hold)
                && let Some(held_at_s) = hold.held_at_s
            {
                paid.push(LostPayment {
                    concert: hold.concert.clone(),
                    entry: hold.entry,
                    held_at_s,
                    paid_at_s: charge.created_s.max(held_at_s),
                    intent: payment.id,
                    amount: payment.received,
                    currency: payment.currency,
                    email: charge.email,
                    metadata: charge.metadata,
                });
            }
        }

        let (intents, concerts): (Vec<String>, Vec<String>) =
            paid.iter().map(|it| (it.intent.clone(), it.concert.clone())).unzip();
        let booked = restore_search::load_booked(db, now, &intents, &concerts).await?;
        let missing = paid.into_iter().zip(booked).filter(|it| it.1 == BookedMoney::Missing);
        Ok(LostPaymentPage {
            payments: missing.map(|(payment, _)| payment).collect(),
            next: page.last.map(|after| LostPaymentPosition { from_s, after }),
        })
    }
}
