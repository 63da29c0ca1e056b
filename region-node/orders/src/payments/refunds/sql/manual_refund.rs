//! Tickets that an operator refunds, or that their buyer returns. They become void and are for sale
//! again, and their money goes back like that of a late payment.

use super::ticket_refunds::{
    OrdersToRefund, RefundCause, TicketRefund, lock_tickets, notify_refunds, refund_tickets,
};
use crate::payments::sql::settle::LOCK_RESERVATION;
use crate::prices::offer::takes_last_full_price;
use crate::tickets::sql::door_events::find_exited;
use crate::tickets::sql::transfers::find_given_away;
use region_api::wire::OrderLine;
use serde_json::json;
use store::concerts::concert_lock::{self, FencingSource};
use store::db::{Db, DbError, ReadColumns as _, query_opt, to_u64};
use tokio_postgres::Row;
use uuid::Uuid;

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
    #[error("ticket {0} cannot be returned while its payment is disputed")]
    Disputed(Uuid),
    /// Only an operator can refund it alone.
    #[error("the other tickets need a full-price ticket: keep one, or return them too")]
    NeedsFullPrice,
    /// Only an operator can refund it.
    #[error("ticket {0} was transferred to somebody else and cannot be returned")]
    GivenAway(Uuid),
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
pub async fn refund_order(
    db: &Db,
    concert_id: i32,
    entry: i64,
    requester: RefundRequester<'_>,
    fencing: &impl FencingSource,
) -> Result<Option<CommittedRefund>, ManualRefundError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await.map_err(DbError::from)?;
    let locked = concert_lock::lock(&tx, concert_id, fencing.fencing_token(concert_id)).await?;
    let settled = "SELECT FROM concert WHERE concert_id = $1 AND settled_at IS NOT NULL";
    if query_opt(&tx, settled, &[&concert_id]).await?.is_some() {
        return Err(ManualRefundError::Settled);
    }
    let order = query_opt(&tx, LOCK_RESERVATION.sql, &[&concert_id, &entry]).await?;
    let Some(order) = order.filter(|order| order.get::<_, &str>("state") == "sold") else {
        return Ok(None);
    };
    let all = lock_tickets(&tx, concert_id, &[entry]).await?;
    // First, so that the buyer does not learn whether the new owner has used the ticket.
    if let RefundRequester::Buyer { tickets: asked } = requester {
        let left = all.iter().filter(|it| it.get::<_, Option<Uuid>>("refund_id").is_none());
        let left = left.map(|ticket| ticket.get::<_, Uuid>("ticket_id"));
        let asked: Vec<Uuid> = left.filter(|ticket| asked.contains(ticket)).collect();
        if let Some(ticket) = find_given_away(&tx, &asked).await? {
            return Err(ManualRefundError::GivenAway(ticket));
        }
    }
    let tickets = choose_tickets(&all, requester)?;
    if tickets.is_empty() {
        return Ok(None);
    }
    if matches!(requester, RefundRequester::Buyer { .. }) {
        check_full_price(&order, &all, &tickets)?;
    }
    let cause = match requester {
        RefundRequester::Operator { name, why, .. } => {
            let details = json!({
                "concert_id": concert_id, "entry": entry, "tickets": tickets, "reason": why,
            });
            concert_lock::record_operator_action(&tx, name, "refund order", &details).await?;
            RefundCause::Operator
        }
        RefundRequester::Buyer { .. } => match find_exited(&tx, &tickets).await? {
            Some(ticket) => return Err(ManualRefundError::Used(ticket)),
            None => RefundCause::Buyer,
        },
    };
    let (entries, refund_ids) = (&[entry], &[Uuid::now_v7()]);
    let order = OrdersToRefund { concert_id, entries, refund_ids, only: Some(&tickets), cause };
    let refunds = refund_tickets(&tx, locked.commit_seq, &order).await?;
    notify_refunds(&tx, db, concert_id, &refunds).await?;
    tx.commit().await.map_err(DbError::from)?;
    let commit_seq = to_u64(locked.commit_seq);
    Ok(refunds.first().map(|&refund| CommittedRefund { commit_seq, refund }))
}

/// Refuses the return of the last full-price ticket while others need it.
fn check_full_price(order: &Row, all: &[Row], returned: &[Uuid]) -> Result<(), ManualRefundError> {
    let lines: Vec<OrderLine> = order.json_or_null("lines")?.unwrap_or_default();
    let is_left = |ticket: &Row| ticket.get::<_, Option<Uuid>>("refund_id").is_none();
    let left = lines.iter().zip(all).filter(|(_, ticket)| is_left(ticket));
    let left = left.map(|(line, ticket)| (line, returned.contains(&ticket.get("ticket_id"))));
    if takes_last_full_price(left) { Err(ManualRefundError::NeedsFullPrice) } else { Ok(()) }
}

/// Returns the requested tickets that are not refunded yet, each once. `tickets` are the order's.
fn choose_tickets(
    tickets: &[Row],
    requester: RefundRequester<'_>,
) -> Result<Vec<Uuid>, ManualRefundError> {
    let id = |ticket: &Row| ticket.get::<_, Uuid>("ticket_id");
    let unknown = match requester {
        RefundRequester::Operator { numbers, .. } => {
            let is_known = |number: &&u16| tickets.iter().any(|t| t.small("number") == **number);
            numbers.into_iter().flatten().find(|number| !is_known(number)).map(u16::to_string)
        }
        RefundRequester::Buyer { tickets: asked } => {
            let is_known = |asked: &&Uuid| tickets.iter().any(|ticket| id(ticket) == **asked);
            asked.iter().find(|asked| !is_known(asked)).map(Uuid::to_string)
        }
    };
    if let Some(unknown) = unknown {
        return Err(ManualRefundError::UnknownTicket(unknown));
    }
    let mut chosen = Vec::new();
    for ticket in tickets.iter().filter(|t| t.get::<_, Option<Uuid>>("refund_id").is_none()) {
        match requester {
            RefundRequester::Operator { numbers, .. } => {
                if numbers.is_none_or(|numbers| numbers.contains(&ticket.small("number"))) {
                    chosen.push(id(ticket));
                }
            }
            RefundRequester::Buyer { tickets: asked } if !asked.contains(&id(ticket)) => {}
            RefundRequester::Buyer { .. } => match ticket.get::<_, &str>("status") {
                "valid" => chosen.push(id(ticket)),
                "used" => return Err(ManualRefundError::Used(id(ticket))),
                _ => return Err(ManualRefundError::Disputed(id(ticket))),
            },
        }
    }
    Ok(chosen)
}
