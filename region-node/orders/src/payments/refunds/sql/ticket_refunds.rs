//! Takes sold tickets back: voids them, returns them to the stock, and stores the refund of their
//! money. Every kind of refund of tickets ends here.
//!
//! Invariants: a ticket is refunded once; an order stays `sold` until its last ticket is refunded;
//! the refunds of an order add up to its price.

use super::price::price_left;
use deadpool_postgres::{PoolError, TimeoutType, Transaction};
use region_api::wire::ReservationReason;
use region_api::{Currency, Money};
use std::time::Duration;
use store::db::statements::statements;
use store::db::{ConcertClient, Db, DbError, ReadColumns as _, query};
use store::notifications::event::NotificationEvent;
use store::notifications::store::{NotificationSubject, store};
use tokio_postgres::Row;
use tokio_postgres::types::ToSql;
use uuid::Uuid;

statements! {
    LOCK_TICKETS finds ["ticket_concert_id_entry_number_key(concert_id, entry)"] = "
SELECT t.* FROM unnest($2::bigint[]) o (entry) CROSS JOIN LATERAL (
    SELECT ticket_id, number, status, refund_id FROM ticket t
    WHERE t.concert_id = $1 AND t.entry = o.entry ORDER BY t.number FOR NO KEY UPDATE
) t";

    /// The orders and their tickets are locked. `$5` names unrefunded tickets of each order, or
    /// is NULL for all that are left. `$6` is the reason of the refunds, or NULL if no money is to
    /// be sent. A sale that is not in `quota.sold` yet is added first.
    REFUND_TICKETS finds [
        "reservation_pkey(concert_id, entry)", "ledger_entry(concert_id, entry)",
        "sale_to_roll_up_pkey(concert_id, ledger_id)",
        "ticket_concert_id_entry_number_key(concert_id, entry)",
    ] = concat!("
WITH chosen AS MATERIALIZED (
    SELECT r.ctid, o.entry, o.refund_id, r.tier, r.pools, r.user_hash, r.intent, n.tickets,
           n.tickets = r.quantity - r.refunded_tickets AS is_last,
           taken.amount, taken.seats,
           (SELECT price_currency FROM tier t WHERE t.concert_id = $1 AND t.tier = r.tier)
               AS currency
    FROM unnest($3::bigint[], $4::uuid[]) o (entry, refund_id)
    CROSS JOIN LATERAL (
        SELECT ctid, * FROM reservation r WHERE r.concert_id = $1 AND r.entry = o.entry LIMIT 1
    ) r
    CROSS JOIN LATERAL (
        SELECT coalesce(sum(", price_left!("r.lines -> (t.number - 1)", "r"), "), 0)::bigint
                   AS amount,
               range_agg(seat_run(t.seat, 1)) AS seats, count(*) AS tickets
        FROM (
            SELECT ticket_id, number, refund_id, seat FROM ticket t
            WHERE t.concert_id = $1 AND t.entry = o.entry ORDER BY t.number OFFSET 0
        ) t
        WHERE t.refund_id IS NULL
            AND ($5::uuid[] IS NULL OR array_position($5::uuid[], t.ticket_id) > 0)
    ) taken
    CROSS JOIN LATERAL (
        SELECT CASE WHEN $5::uuid[] IS NULL THEN r.quantity - r.refunded_tickets
                    ELSE taken.tickets::smallint END
    ) n (tickets)
), orders AS (
    UPDATE reservation r SET refunded_tickets = r.refunded_tickets + chosen.tickets,
        state = CASE WHEN chosen.is_last THEN 'refunded' ELSE r.state END, reason = $7::text,
        changed_at = CASE WHEN chosen.is_last THEN now() ELSE r.changed_at END
    FROM chosen WHERE r.ctid = chosen.ctid
), chosen_tickets AS MATERIALIZED (
    SELECT t.ctid, chosen.refund_id FROM chosen CROSS JOIN LATERAL (
        SELECT ctid, ticket_id, refund_id FROM ticket t
        WHERE t.concert_id = $1 AND t.entry = chosen.entry ORDER BY t.number
    ) t WHERE t.refund_id IS NULL AND ($5 IS NULL OR array_position($5, t.ticket_id) > 0)
), voided AS (
    UPDATE ticket t SET status = 'void', refund_id = chosen_tickets.refund_id,
        refund_reason = coalesce($6::text, 'payment_reversed')
    FROM chosen_tickets WHERE t.ctid = chosen_tickets.ctid
), sales AS MATERIALIZED (
    SELECT s.ctid FROM chosen
    CROSS JOIN LATERAL (
        SELECT ledger_id FROM ledger l
        WHERE l.concert_id = $1 AND l.entry = chosen.entry AND l.kind = 'sell' OFFSET 0
    ) l
    CROSS JOIN LATERAL (
        SELECT ctid FROM sale_to_roll_up s
        WHERE s.concert_id = $1 AND s.ledger_id = l.ledger_id LIMIT 1
    ) s
), to_roll_up AS (
    DELETE FROM sale_to_roll_up
    WHERE ctid = ANY (ARRAY(SELECT ctid FROM sales)) RETURNING ledger_id, tier, tickets
), rolled_up AS (
    INSERT INTO sales_rollup (ledger_id, concert_id, commit_seq)
    SELECT ledger_id, $1, $2 FROM to_roll_up
), by_pool AS (
    SELECT unnest(coalesce(pools, ARRAY[tier])) AS tier, entry, tickets, seats FROM chosen
), ledger_rows AS (
    INSERT INTO ledger (concert_id, commit_seq, kind, tier, entry, tickets, seats)
    SELECT $1, $2, 'refund', tier, entry, tickets, seats FROM by_pool
), counters AS (
    UPDATE quota q SET refunded = q.refunded + sums.tickets, free_seats = sums.seats + q.free_seats,
        sold = q.sold + (SELECT coalesce(sum(tickets), 0) FROM to_roll_up s WHERE s.tier = q.tier)
    FROM (SELECT tier, sum(tickets) AS tickets, range_agg(seats) AS seats
          FROM by_pool GROUP BY tier) sums
    WHERE q.concert_id = $1 AND q.tier = sums.tier
), messages AS (
    INSERT INTO outbox (concert_id, entry, user_hash, state)
    SELECT $1, entry, user_hash, 'refunded' FROM chosen WHERE is_last
), money AS (
    INSERT INTO refund (refund_id, intent, concert_id, entry, amount, currency, is_last, reason)
    SELECT refund_id, intent, $1, entry, amount, currency, is_last, $6::text FROM chosen
    WHERE $6::text IS NOT NULL AND intent IS NOT NULL AND amount > 0
    ON CONFLICT (intent) WHERE is_last DO NOTHING
)
SELECT entry, refund_id, tickets, is_last, amount, currency FROM chosen");
}

/// Why tickets are refunded.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum RefundCause {
    /// The money has gone back already: in the provider's dashboard, or by a lost dispute.
    PaymentReversed,
    /// A newer copy of the database had taken them back, according to a refund at the provider.
    Restored,
    Operator,
    /// An operator, after a review of the orders.
    AboveLimit,
    Buyer,
    ConcertCancelled,
    DayCancelled,
}

impl RefundCause {
    /// Reason in the table `refund`. `None` if no money is to be sent.
    pub(super) fn refund_reason(self) -> Option<&'static str> {
        match self {
            Self::PaymentReversed => None,
            Self::Restored => Some("restored"),
            Self::Operator => Some("operator"),
            Self::AboveLimit => Some("above_limit"),
            Self::Buyer => Some("buyer"),
            Self::ConcertCancelled => Some(ReservationReason::ConcertCancelled.as_str()),
            Self::DayCancelled => Some(ReservationReason::DayCancelled.as_str()),
        }
    }
}

/// Sold orders of one concert whose tickets are to be refunded. Their rows are locked.
pub(crate) struct OrdersToRefund<'a> {
    pub(crate) concert_id: i32,
    pub(crate) entries: &'a [i64],
    /// A new id for each order.
    pub(crate) refund_ids: &'a [Uuid],
    /// Unrefunded tickets, at least one of each order. `None`: all that are left.
    pub(crate) only: Option<&'a [Uuid]>,
    pub(crate) cause: RefundCause,
}

/// Tickets of one order that were refunded together.
#[derive(Debug, Clone, Copy)]
pub struct TicketRefund {
    entry: i64,
    pub refund_id: Uuid,
    /// Whether the order has no tickets left.
    is_last: bool,
    /// Number of tickets.
    pub tickets: u16,
    /// Their price, without the parts that went back before.
    pub amount: Money,
}

impl TicketRefund {
    fn read(row: &Row) -> Result<Self, DbError> {
        let currency = Currency::new(row.get("currency"));
        let currency = currency.map_err(|error| DbError::Corrupt(error.to_string()))?;
        Ok(Self {
            entry: row.get("entry"),
            refund_id: row.get("refund_id"),
            is_last: row.get("is_last"),
            tickets: row.small("tickets"),
            amount: Money { amount: row.get("amount"), currency },
        })
    }
}

/// Like [`Db::client_for_concert`], with a shorter wait.
pub(super) async fn client_within(
    db: &Db,
    concert_id: i32,
    wait_max: Duration,
) -> Result<ConcertClient, DbError> {
    let client = tokio::time::timeout(wait_max, db.client_for_concert(concert_id)).await;
    client.map_err(|_| PoolError::Timeout(TimeoutType::Wait))?
}

/// Locks the tickets of orders, so that no door admits one while it is voided.
pub(super) async fn lock_tickets(
    tx: &Transaction<'_>,
    concert_id: i32,
    entries: &[i64],
) -> Result<Vec<Row>, DbError> {
    query(tx, LOCK_TICKETS.sql, &[&concert_id, &entries]).await
}

/// Refunds tickets. Requires the concert lock.
pub(crate) async fn refund_tickets(
    tx: &Transaction<'_>,
    commit_seq: i64,
    orders: &OrdersToRefund<'_>,
) -> Result<Vec<TicketRefund>, DbError> {
    lock_tickets(tx, orders.concert_id, orders.entries).await?;
    refund_locked_tickets(tx, commit_seq, orders).await
}

/// Like [`refund_tickets`], if all tickets of the orders are locked.
pub(super) async fn refund_locked_tickets(
    tx: &Transaction<'_>,
    commit_seq: i64,
    orders: &OrdersToRefund<'_>,
) -> Result<Vec<TicketRefund>, DbError> {
    let OrdersToRefund { concert_id, entries, refund_ids, only, cause } = orders;
    let refund_reason = cause.refund_reason();
    let is_cancelled = matches!(cause, RefundCause::ConcertCancelled | RefundCause::DayCancelled);
    let order_reason = refund_reason.filter(|_| is_cancelled);
    let values: [&(dyn ToSql + Sync); 7] =
        [concert_id, &commit_seq, entries, refund_ids, only, &refund_reason, &order_reason];
    query(tx, REFUND_TICKETS.sql, &values).await?.iter().map(TicketRefund::read).collect()
}

/// Stores the mails and the messages to the seller about these refunds.
pub(crate) async fn notify_refunds(
    tx: &Transaction<'_>,
    db: &Db,
    concert_id: i32,
    refunds: &[TicketRefund],
) -> Result<(), DbError> {
    use NotificationEvent::{OrderRefunded, TicketsRefunded};
    for (event, is_last) in [(OrderRefunded, true), (TicketsRefunded, false)] {
        let subjects = refunds.iter().filter(|refund| refund.is_last == is_last).map(|refund| {
            let (entry, refund_id) = (refund.entry, Some(refund.refund_id));
            NotificationSubject { concert_id, entry, refund_id }
        });
        store(tx, db.enabled_channels(), event, subjects.collect::<Vec<_>>().into_iter()).await?;
    }
    Ok(())
}
