//! Functions that a release offered and the node no longer calls. They keep their released paths.
//!
//! Some end a refund without the provider's report, which the node must not do.

use crate::payments::refunds::sql::disputes::{DROP_REFUND, POSTPONE_REFUND};
use crate::payments::refunds::sql::refunds::{COMPLETE_REFUND, OwedRefund};
use crate::payments::refunds::sql::waiting_buyers::load_smallest_order;
use crate::payments::refunds::sql::written_off::REFUND_UNSENT;
use crate::provider::ProviderError;
use crate::provider::stripe::StripeClient;
use std::time::Duration;
use store::db::{Db, DbError, seconds};
use uuid::Uuid;

/// Marks a refund as done. `provider_refund` is the provider's id, or `None` if the money had
/// already been returned in another way.
pub async fn complete_refund(
    db: &Db,
    refund: &OwedRefund,
    provider_refund: Option<&str>,
) -> Result<(), DbError> {
    db.execute(COMPLETE_REFUND.sql, &[&refund.refund_id, &provider_refund]).await?;
    Ok(())
}

/// Tries a refund again after this time, because the buyer's bank has the money.
pub async fn postpone_refund(db: &Db, refund_id: Uuid, by: Duration) -> Result<(), DbError> {
    db.execute(POSTPONE_REFUND.sql, &[&refund_id, &seconds(by)]).await?;
    Ok(())
}

/// Ends an owed refund, because the buyer got the money back through the bank.
pub async fn drop_refund(db: &Db, intent: &str) -> Result<(), DbError> {
    db.execute(DROP_REFUND.sql, &[&intent]).await?;
    Ok(())
}

/// Stores those refunds of a payment's copied tickets that the provider has not made. `returned` is
/// the amount that it has paid back, and `sent` has the idempotency keys of its refunds. Has this
/// effect once. Returns whether it stored any.
pub async fn refund_unsent(
    db: &Db,
    intent: &str,
    returned: i64,
    sent: &[String],
) -> Result<bool, DbError> {
    Ok(db.execute(REFUND_UNSENT.sql, &[&intent, &returned, &sent]).await? > 0)
}

/// Whether somebody on the waitlist accepts this tier.
pub async fn is_on_waitlist(db: &Db, concert_id: i32, tier: u8) -> Result<bool, DbError> {
    Ok(load_smallest_order(db, concert_id, tier).await?.is_some())
}

impl StripeClient {
    /// Whether the seller has lost a dispute about this payment.
    pub async fn has_lost_dispute(&self, intent: &str) -> Result<bool, ProviderError> {
        let request = self.client.get(self.url(&["disputes"])?);
        let list: serde_json::Value =
            self.send(request.query(&[("payment_intent", intent)])).await?;
        Ok(list["data"].as_array().into_iter().flatten().any(|dispute| dispute["status"] == "lost"))
    }
}

pub(crate) mod tickets {
    use crate::tickets::sql::tickets::{CheckInResult, check_in_holder};
    use store::db::{Db, DbError};
    use uuid::Uuid;

    /// Marks a ticket as used. Of several concurrent calls only one gets `Admitted`.
    pub async fn check_in(db: &Db, ticket: Uuid) -> Result<CheckInResult, DbError> {
        check_in_scan(db, ticket, None).await
    }

    /// Like [`check_in`], and records which scan admitted the ticket.
    pub async fn check_in_scan(
        db: &Db,
        ticket: Uuid,
        scan: Option<Uuid>,
    ) -> Result<CheckInResult, DbError> {
        check_in_holder(db, ticket, Uuid::nil(), scan).await
    }
}

pub(crate) mod ticket_copies {
    use crate::provider::provider_event::SoldTicketChange;
    use crate::tickets::sql::ticket_copies::{SET_VOID, check_in_holder};
    use crate::tickets::sql::tickets::CheckInResult;
    use store::db::{Db, DbError};
    use uuid::Uuid;

    /// Voids the copied tickets that a payment bought, or makes them valid again.
    pub async fn follow_payment(
        db: &Db,
        intent: &str,
        change: SoldTicketChange,
    ) -> Result<(), DbError> {
        if change == SoldTicketChange::Unchanged {
            return Ok(());
        }
        let (void, refunded) =
            (change != SoldTicketChange::Reinstate, change == SoldTicketChange::Refund);
        db.execute(SET_VOID.sql, &[&intent, &void, &refunded]).await?;
        Ok(())
    }

    /// Marks a ticket of a lost region as used. Of several concurrent calls only one gets
    /// `Admitted`.
    pub async fn check_in(db: &Db, ticket: Uuid) -> Result<CheckInResult, DbError> {
        check_in_scan(db, ticket, None).await
    }

    /// Like [`check_in`], and records which scan admitted the ticket.
    pub async fn check_in_scan(
        db: &Db,
        ticket: Uuid,
        scan: Option<Uuid>,
    ) -> Result<CheckInResult, DbError> {
        check_in_holder(db, ticket, Uuid::nil(), scan).await
    }
}
