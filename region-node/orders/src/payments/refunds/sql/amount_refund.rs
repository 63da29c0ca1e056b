//! An operator's refund of an amount. The tickets stay valid, and a later refund of one gives back
//! only the rest of its price.

use super::part_refunds;
use super::refundable_order::IS_SETTLED;
use crate::limits::PART_REFUNDS_MAX;
use crate::payments::refunds::parts::LinedOrder;
use crate::payments::sql::settle::LOCK_RESERVATION;
use common::http::Refusal;
use region_api::wire::RefundAmountRequest;
use region_api::{Code, Currency, Money};
use serde_json::json;
use store::concerts::concert_lock::{self, FencingSource};
use store::db::due_work::WorkKind;
use store::db::statements::statements;
use store::db::{Db, DbError, query_opt, to_u64, write_error};
use uuid::Uuid;

statements! {
    /// Money that went back in the provider's dashboard. It would count as a part of this refund.
    REFUNDED_OUTSIDE finds ["reversal_pkey(intent)", "reservation_pkey(concert_id, entry)"] = "
SELECT FROM reversal WHERE refund_id IS NULL AND status IN ('pending', 'succeeded')
    AND intent = (SELECT intent FROM reservation WHERE concert_id = $1 AND entry = $2) LIMIT 1";
}

/// Why no amount was refunded.
#[derive(Debug, thiserror::Error)]
pub enum AmountRefundError {
    #[error("this region has no paid order with this entry")]
    NotSold,
    #[error("the order has no ticket {0}")]
    UnknownTicket(u16),
    #[error("ticket {0} is refunded already")]
    Refunded(u16),
    #[error("must be in {0}, like the order")]
    OtherCurrency(Currency),
    #[error("only {0} is left of the price of these tickets")]
    TooMuch(Money),
    #[error("a ticket can get at most {PART_REFUNDS_MAX} refunds of an amount")]
    TooOften,
    #[error("a part of this payment went back in the provider's dashboard; refund more there too")]
    RefundedOutside,
    #[error("request_id: was used for a refund of {0}; use a new one")]
    OtherRequest(Money),
    #[error("the concert is settled, so its tickets cannot be refunded here any more")]
    Settled,
    #[error(transparent)]
    Db(#[from] DbError),
}

impl From<AmountRefundError> for Refusal {
    fn from(error: AmountRefundError) -> Self {
        match error {
            AmountRefundError::NotSold => Self::new(Code::NotFound, error.to_string()),
            AmountRefundError::UnknownTicket(_) => Self::invalid("ticket_numbers", error),
            AmountRefundError::OtherCurrency(_) => Self::invalid("amount", error),
            AmountRefundError::Db(error) => write_error(error),
            conflict => Self::new(Code::Conflict, conflict.to_string()),
        }
    }
}

/// The refund of a request.
#[derive(Debug, Clone, Copy)]
pub struct RefundedAmount {
    /// Commit sequence of its transaction. `None` if an earlier request with this id has made it.
    pub commit_seq: Option<u64>,
    /// The number of tickets that share it.
    pub tickets: u16,
}

/// Refunds an amount, once for each `request_id` of an order.
pub async fn refund_amount(
    db: &Db,
    concert_id: i32,
    request: &RefundAmountRequest,
    operator: &str,
    fencing: &impl FencingSource,
) -> Result<RefundedAmount, AmountRefundError> {
    let RefundAmountRequest { request_id, entry, amount, reason, .. } = request;
    let mut client = db.client_for_concert(concert_id).await?;
    let tx = client.transaction().await.map_err(DbError::from)?;
    let locked = concert_lock::lock(&tx, concert_id, fencing.fencing_token(concert_id)).await?;
    query_opt(&tx, LOCK_RESERVATION.sql, &[&concert_id, entry]).await?;
    let order = part_refunds::lock_own(&tx, concert_id, &[*entry]).await?.pop();
    let mut order = order.ok_or(AmountRefundError::NotSold)?;

    let id = order.refund_id(request_id.as_bytes());
    let count = |order: &LinedOrder| order.parts().filter(|part| part.id == id).count() as u16;
    match order.amount_of(id).map(|amount| Money { amount, currency: order.currency }) {
        Some(earlier) if earlier != *amount => {
            return Err(AmountRefundError::OtherRequest(earlier));
        }
        Some(_) => return Ok(RefundedAmount { commit_seq: None, tickets: count(&order) }),
        None => {}
    }
    if query_opt(&tx, IS_SETTLED, &[&concert_id]).await?.is_some() {
        return Err(AmountRefundError::Settled);
    }
    add_parts(&mut order, id, request)?;
    if query_opt(&tx, REFUNDED_OUTSIDE.sql, &[&concert_id, entry]).await?.is_some() {
        return Err(AmountRefundError::RefundedOutside);
    }

    let tickets = count(&order);
    part_refunds::store_own(&tx, concert_id, &[order]).await?;
    part_refunds::notify(&tx, db, concert_id, &[(*entry, id)]).await?;
    let details = json!({
        "concert_id": concert_id, "entry": entry, "amount": amount, "refund": id, "reason": reason,
    });
    concert_lock::record_operator_action(&tx, operator, "refund amount", &details).await?;
    tx.commit().await.map_err(DbError::from)?;
    db.wake(WorkKind::Refunds);
    Ok(RefundedAmount { commit_seq: Some(to_u64(locked.commit_seq)), tickets })
}

fn add_parts(
    order: &mut LinedOrder,
    id: Uuid,
    RefundAmountRequest { amount, ticket_numbers, .. }: &RefundAmountRequest,
) -> Result<(), AmountRefundError> {
    if amount.currency != order.currency {
        return Err(AmountRefundError::OtherCurrency(order.currency));
    }
    for &number in ticket_numbers.iter().flatten() {
        let ticket = order.tickets.iter().find(|ticket| ticket.number == number);
        if ticket.ok_or(AmountRefundError::UnknownTicket(number))?.is_refunded {
            return Err(AmountRefundError::Refunded(number));
        }
    }

    let added = order.add_amount(id, amount.amount, ticket_numbers.as_deref());
    added.map_err(AmountRefundError::TooMuch)?;
    let mut parts = order.tickets.iter().map(|ticket| &ticket.line.refunds);
    if parts.any(|all| all.iter().filter(|part| part.day.is_none()).count() > PART_REFUNDS_MAX) {
        return Err(AmountRefundError::TooOften);
    }
    Ok(())
}
