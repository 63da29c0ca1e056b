//! Tickets that an operator refunds, or that their buyer returns. They become void and are for sale
//! again, and their money goes back like that of a late payment.

use super::reconcile::load_stored_balance;
use super::refundable_order::{IS_SETTLED, RefundableOrder, SOLD_TICKETS};
use super::ticket_refunds::{
    OrdersToRefund, RefundCause, TicketRefund, lock_tickets, notify_refunds, refund_locked_tickets,
};
use crate::payments::sql::settle::LOCK_RESERVATION;
use region_api::wire::AboveLimit;
use serde_json::json;
use store::concerts::concert_lock::{self, FencingSource};
use store::db::statements::statements;
use store::db::{Db, DbError, execute, query, query_opt, to_i16, to_u64};
use uuid::Uuid;

statements! {
    STORE_LIMIT finds ["reservation_pkey(concert_id, entry)"] = "
UPDATE reservation SET refunded_above = $3 WHERE concert_id = $1 AND entry = $2";
}

/// The requester of a refund, and the tickets of the order to refund.
#[derive(Debug, Clone, Copy)]
pub enum RefundRequester<'a> {
    /// May also refund tickets that were used or whose payment is disputed.
    Operator {
        /// For the audit log.
        name: &'a str,
        /// For the audit log.
        why: &'a str,
        /// Positions of the tickets in the order; `None`: all.
        numbers: Option<&'a [u16]>,
    },
    /// An operator who cancels an order that is above the limit per person.
    Review { name: &'a str, why: &'a str, numbers: Option<&'a [u16]>, above: AboveLimit },
    /// May return only valid tickets that nobody else has.
    Buyer {
        /// Ids of the tickets.
        tickets: &'a [Uuid],
    },
}

/// Why nothing was refunded.
#[derive(Debug, thiserror::Error)]
pub enum ManualRefundError {
    /// The order has no ticket with this id or number.
    #[error("the order has no ticket {0}")]
    UnknownTicket(String),
    /// Only an operator can refund it.
    #[error("ticket {0} was used at the door and cannot be returned")]
    Used(Uuid),
    /// Only an operator can refund it.
    #[error("ticket {0} cannot be returned while its payment is disputed, or if it was voided")]
    Disputed(Uuid),
    /// Only an operator can refund it alone.
    #[error("the other tickets need one that is sold on its own: keep it, or return them too")]
    NeedsFullPrice,
    /// Only an operator can refund it.
    #[error("ticket {0} was transferred to somebody else and cannot be returned")]
    GivenAway(Uuid),
    /// The operator did not know that at the review.
    #[error("a ticket of the order has been used or transferred; review the orders again")]
    UsedOrTransferred,
    /// The books are final.
    #[error("the concert is settled, so its tickets cannot be refunded here any more")]
    Settled,
    /// See [`DbError`].
    #[error(transparent)]
    Db(#[from] DbError),
}

/// A refund that was committed.
#[derive(Debug, Clone, Copy)]
pub struct CommittedRefund {
    /// Commit sequence of its transaction.
    pub commit_seq: u64,
    /// The tickets and their price.
    pub refund: TicketRefund,
}

/// Fails if the books are halted or an older copy, like [`refund_order`], but takes no lock.
pub async fn check_may_refund(
    db: &Db,
    concert_id: i32,
    fencing: &impl FencingSource,
) -> Result<(), DbError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    concert_lock::check_may_write(&tx, concert_id, fencing.fencing_token(concert_id)).await
}

/// Refunds tickets of an order, all or none. Skips those that were refunded before, so a request
/// can be repeated. `None` if the order is not sold, or none of the tickets is left.
///
/// Each call is a transaction. The node batches the returns of buyers instead.
pub async fn refund_order(
    db: &Db,
    concert_id: i32,
    entry: i64,
    requester: RefundRequester<'_>,
    fencing: &impl FencingSource,
) -> Result<Option<CommittedRefund>, ManualRefundError> {
    let mut client = db.client_for_concert(concert_id).await?;
    let tx = client.transaction().await.map_err(DbError::from)?;
    let locked = concert_lock::lock(&tx, concert_id, fencing.fencing_token(concert_id)).await?;
    if query_opt(&tx, IS_SETTLED, &[&concert_id]).await?.is_some() {
        return Err(ManualRefundError::Settled);
    }
    let order = query_opt(&tx, LOCK_RESERVATION.sql, &[&concert_id, &entry]).await?;
    let Some(sold) = order.filter(|order| order.get::<_, &str>("state") == "sold") else {
        return Ok(None);
    };
    lock_tickets(&tx, concert_id, &[entry]).await?;
    let tickets = query(&tx, SOLD_TICKETS.sql, &[&concert_id, &[entry].as_slice()]).await?;

    let mut order = RefundableOrder { tickets, chosen: Vec::new() };
    match requester {
        RefundRequester::Operator { numbers, .. } => order.choose_for_operator(numbers)?,
        RefundRequester::Review { numbers, above, .. } => {
            order.choose_for_operator(numbers)?;
            if !above.even_if_used && order.has_chosen_used_or_transferred() {
                return Err(ManualRefundError::UsedOrTransferred);
            }
            execute(&tx, STORE_LIMIT.sql, &[&concert_id, &entry, &to_i16(above.limit)]).await?;
        }
        RefundRequester::Buyer { tickets } => order.choose_for_buyer(tickets)?,
    }
    let tickets = order.chosen;
    if tickets.is_empty() {
        return Ok(None);
    }

    let cause = match requester {
        RefundRequester::Operator { .. } => RefundCause::Operator,
        RefundRequester::Review { .. } => RefundCause::AboveLimit,
        RefundRequester::Buyer { .. } => RefundCause::Buyer,
    };
    let (entries, refund_ids) = (&[entry], &[Uuid::now_v7()]);
    let order = OrdersToRefund { concert_id, entries, refund_ids, only: Some(&tickets), cause };
    let refunds = refund_locked_tickets(&tx, locked.commit_seq, &order).await?;
    notify_refunds(&tx, db, concert_id, &refunds).await?;

    if let RefundRequester::Operator { name, why, .. } | RefundRequester::Review { name, why, .. } =
        requester
    {
        let amount = match sold.get::<_, Option<&str>>("intent") {
            Some(intent) => load_stored_balance(&tx, intent, sold.get("amount"))
                .await?
                .missing_of(refund_ids[0]),
            None => refunds.iter().map(|refund| refund.amount.amount).sum(),
        };
        let details = json!({
            "concert_id": concert_id, "entry": entry, "tickets": tickets, "amount": amount,
            "reason": why,
        });
        concert_lock::record_operator_action(&tx, name, "refund order", &details).await?;
    }
    tx.commit().await.map_err(DbError::from)?;
    let commit_seq = to_u64(locked.commit_seq);
    Ok(refunds.first().map(|&refund| CommittedRefund { commit_seq, refund }))
}
