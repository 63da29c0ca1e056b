//! The order that a payment bought, locked while its refunds and disputes are applied. Hides
//! whether its tickets are this region's or copies from a region that was written off.

use super::disputes::{NOTE_DISPUTE, SET_VOID};
use super::part_refunds;
use super::price::price_left;
use super::reconcile::ProviderReading;
use super::ticket_refunds::{OrdersToRefund, RefundCause, notify_refunds, refund_locked_tickets};
use crate::limits::REFUND_LOCK_WAIT_MAX;
use crate::payments::refunds::parts::is_refund_of_parts;
use crate::payments::sql::settle::{FIND, LOCK_RESERVATION, REVERSED};
use crate::tickets::sql::door_events::find_exited;
use deadpool_postgres::Transaction;
use region_api::wire::reversal::PaymentReversal;
use store::concerts::concert_lock::{self, FencingSource};
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _, execute, query, query_one, query_opt};
use tokio_postgres::Row;
use uuid::Uuid;

statements! {
    LOCK_OWN_TICKETS finds ["ticket_concert_id_entry_number_key(concert_id, entry)"] = "
SELECT ticket_id, number, refund_id, refund_id IS NOT NULL AS refunded, status, used_at,
       NULL::bigint AS price
FROM ticket WHERE concert_id = $1 AND entry = $2 ORDER BY number FOR NO KEY UPDATE";

    LOCK_COPIES finds ["ticket_copy_intent(intent)"] = concat!("
SELECT ticket_id, number, refund_id, refunded, status, used_at,
       ", price_left!("line", "ticket_copy"), " AS price
FROM ticket_copy WHERE intent = $1 FOR NO KEY UPDATE");

    TAKE_COPIES finds ["ticket_copy_pkey(ticket_id)"] = "
UPDATE ticket_copy SET status = 'void', refunded = true, refund_id = $2
WHERE ticket_id = ANY ($1::uuid[])";

    /// `$2`: a dispute is open. A trigger keeps the copies of a cancelled concert void.
    UPDATE_COPIES finds ["ticket_copy_intent(intent)"] = "
UPDATE ticket_copy SET refund_checked = CASE WHEN refunded THEN true ELSE refund_checked END,
    status = CASE WHEN $2 OR refunded THEN 'void' WHEN used_at IS NULL THEN 'valid' ELSE 'used' END
WHERE intent = $1";
}

/// Where the tickets of a payment are.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum OrderSource {
    /// This database has the payment, and its tickets if it bought any.
    Own,
    /// The payment went to a region that was written off. Its tickets may be copied here.
    Copied,
    /// The concert is archived.
    Archived,
    /// The payment belongs to no reservation.
    Unknown,
}

pub(super) struct OrderTicket {
    id: Uuid,
    pub(crate) number: u16,
    pub(super) refund_id: Option<Uuid>,
    state: OrderTicketState,
    was_used: bool,
    /// Minor units, only of a copy: the refunds of own tickets have their rows.
    price: Option<i64>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum OrderTicketState {
    Sold,
    Suspended,
    Refunded,
}

impl OrderTicket {
    fn read(row: &Row) -> Self {
        let state = match (row.get("refunded"), row.get::<_, &str>("status")) {
            (true, _) => OrderTicketState::Refunded,
            (false, "void") => OrderTicketState::Suspended,
            (false, _) => OrderTicketState::Sold,
        };
        Self {
            id: row.get("ticket_id"),
            number: row.small("number"),
            refund_id: row.get("refund_id"),
            state,
            was_used: row.get::<_, Option<time::OffsetDateTime>>("used_at").is_some(),
            price: row.get("price"),
        }
    }
}

pub(super) struct ReversedOrder<'a> {
    intent: &'a str,
    pub(super) source: OrderSource,
    /// 0 if the concert is unknown.
    pub(crate) concert_id: i32,
    pub(crate) entry: i64,
    /// Set if the concert lock is taken.
    pub(crate) commit_seq: Option<i64>,
    pub(super) tickets: Vec<OrderTicket>,
    /// The concert has begun or is settled.
    is_over: bool,
}

impl<'a> ReversedOrder<'a> {
    /// Finds and locks the order. With `fencing`, takes the concert lock for an own order first.
    pub(crate) async fn lock(
        tx: &Transaction<'_>,
        reading: &'a ProviderReading,
        fencing: Option<&(impl FencingSource + ?Sized)>,
    ) -> Result<Self, DbError> {
        let (intent, metadata) = (reading.intent.as_str(), reading.metadata.as_ref());
        let payment = query_opt(tx, FIND.sql, &[&intent]).await?;
        let own_concert: Option<i32> = payment.as_ref().map(|row| row.get("concert_id"));
        let own_entry: Option<i64> = payment.as_ref().map(|row| row.get("entry"));
        let find = "
            SELECT concert_id, archived_at IS NOT NULL AS is_archived,
                   settled_at IS NOT NULL OR coalesce(starts_at <= now(), false) AS is_over
            FROM concert
            WHERE concert_id = coalesce($1, (SELECT concert_id FROM concert WHERE concert = $2))";
        let name = metadata.map(|metadata| metadata.concert.as_str());
        let concert = query_opt(tx, find, &[&own_concert, &name]).await?;
        let concert_is = |column: &str| concert.as_ref().is_some_and(|row| row.get(column));
        let source = match payment {
            _ if concert_is("is_archived") => OrderSource::Archived,
            Some(_) => OrderSource::Own,
            None if reading.is_written_off => OrderSource::Copied,
            None => OrderSource::Unknown,
        };
        let concert_id = concert.as_ref().map_or(0, |row| row.get("concert_id"));
        let entry = own_entry.or(metadata.map(|metadata| metadata.entry)).unwrap_or(0);
        let is_over = concert_is("is_over");

        let (mut commit_seq, mut rows) = (None, Vec::new());
        if source == OrderSource::Own {
            if let Some(token) = fencing.map(|fencing| fencing.fencing_token(concert_id)) {
                let lock = concert_lock::lock_within(tx, concert_id, token, REFUND_LOCK_WAIT_MAX);
                commit_seq = Some(lock.await?.commit_seq);
            }
            let reservation = query_one(tx, LOCK_RESERVATION.sql, &[&concert_id, &entry]).await?;
            if reservation.get::<_, Option<&str>>("intent") == Some(intent) {
                rows = query(tx, LOCK_OWN_TICKETS.sql, &[&concert_id, &entry]).await?;
            }
        } else if source == OrderSource::Copied {
            rows = query(tx, LOCK_COPIES.sql, &[&intent]).await?;
        }
        let tickets = rows.iter().map(OrderTicket::read).collect();
        Ok(Self { intent, source, concert_id, entry, commit_seq, tickets, is_over })
    }

    fn remaining(&self) -> impl Iterator<Item = &OrderTicket> {
        self.tickets.iter().filter(|ticket| ticket.state != OrderTicketState::Refunded)
    }

    /// The tickets that are not refunded: those with these numbers, or all.
    pub(super) fn remaining_ids(&self, numbers: Option<&[u16]>) -> Vec<Uuid> {
        let is_named = |it: &&OrderTicket| numbers.is_none_or(|all| all.contains(&it.number));
        self.remaining().filter(is_named).map(|ticket| ticket.id).collect()
    }

    /// Positions of the tickets that a refund pays for, in ascending order.
    pub(super) fn numbers_of(&self, refund_id: Uuid) -> Vec<u16> {
        let paid_for = self.tickets.iter().filter(|ticket| ticket.refund_id == Some(refund_id));
        let mut numbers: Vec<u16> = paid_for.map(|ticket| ticket.number).collect();
        numbers.sort_unstable();
        numbers
    }

    /// Price of the copied tickets that a refund pays for, minor units.
    pub(super) fn price_of_copies(&self, refund_id: Uuid) -> i64 {
        let paid_for = self.tickets.iter().filter(|ticket| ticket.refund_id == Some(refund_id));
        paid_for.filter_map(|ticket| ticket.price).sum()
    }

    /// Whether the remaining tickets were used, or cannot be sold again.
    pub(super) async fn could_attend(&self, tx: &Transaction<'_>) -> Result<bool, DbError> {
        Ok(self.is_over
            || self.remaining().any(|ticket| ticket.was_used)
            || find_exited(tx, &self.remaining_ids(None)).await?.is_some())
    }

    /// Whether [`Self::take_back`] would need the concert lock.
    pub(super) fn lacks_concert_lock(&self) -> bool {
        self.source == OrderSource::Own && self.commit_seq.is_none()
    }

    /// Voids tickets for good. `refund_id` is that of the lost database which had refunded them;
    /// without it, the payment was reversed at the provider.
    pub(super) async fn take_back(
        &mut self,
        tx: &Transaction<'_>,
        db: &Db,
        tickets: &[Uuid],
        refund_id: Option<Uuid>,
    ) -> Result<(), DbError> {
        if let Some(commit_seq) = self.commit_seq {
            let order = OrdersToRefund {
                concert_id: self.concert_id,
                entries: &[self.entry],
                refund_ids: &[refund_id.unwrap_or_else(Uuid::now_v7)],
                only: Some(tickets),
                cause: refund_id.map_or(RefundCause::PaymentReversed, |_| RefundCause::Restored),
            };
            let refunds = refund_locked_tickets(tx, commit_seq, &order).await?;
            if refund_id.is_none() {
                notify_refunds(tx, db, self.concert_id, &refunds).await?;
                self.mark_refunded(tx).await?;
            }
        } else {
            execute(tx, TAKE_COPIES.sql, &[&tickets, &refund_id]).await?;
        }
        for ticket in self.tickets.iter_mut().filter(|ticket| tickets.contains(&ticket.id)) {
            (ticket.state, ticket.refund_id) = (OrderTicketState::Refunded, refund_id);
        }
        Ok(())
    }

    /// Books the refund of an amount that a lost database had made. The provider does not know for
    /// which tickets, so all that are left share it.
    pub(super) async fn restore_parts(
        &mut self,
        tx: &Transaction<'_>,
        refund: &PaymentReversal,
    ) -> Result<(), DbError> {
        let id = refund.refund_id.filter(is_refund_of_parts);
        let (Some(id), Some(ticket)) = (id, self.remaining().next()) else { return Ok(()) };
        if refund.status.is_unpaid_refund() || part_refunds::is_known(tx, id).await? {
            return Ok(());
        }

        let order = match self.source {
            OrderSource::Own => {
                part_refunds::lock_own(tx, self.concert_id, &[self.entry]).await?.pop()
            }
            _ => part_refunds::lock_copied(tx, ticket.id).await?,
        };
        let Some(mut order) = order else { return Ok(()) };
        if order.amount_of(id).is_none() && order.add_amount(id, refund.amount, None).is_err() {
            return Ok(());
        }
        if self.source == OrderSource::Own {
            return part_refunds::store_own(tx, self.concert_id, &[order]).await;
        }
        part_refunds::store_copied(tx, self.concert_id, order, false).await?;
        let rows = query(tx, LOCK_COPIES.sql, &[&self.intent]).await?;
        self.tickets = rows.iter().map(OrderTicket::read).collect();
        Ok(())
    }

    /// Notes that the seller keeps nothing of the payment.
    pub(super) async fn mark_refunded(&self, tx: &Transaction<'_>) -> Result<(), DbError> {
        execute(tx, REVERSED.sql, &[&[self.intent].as_slice()]).await.map(drop)
    }

    /// Makes the remaining tickets void while a dispute is open, and valid otherwise.
    pub(super) async fn suspend(&self, tx: &Transaction<'_>, void: bool) -> Result<(), DbError> {
        if self.source == OrderSource::Copied {
            return execute(tx, UPDATE_COPIES.sql, &[&self.intent, &void]).await.map(drop);
        }
        if self.remaining().any(|ticket| (ticket.state == OrderTicketState::Suspended) != void) {
            execute(tx, SET_VOID.sql, &[&self.intent, &void]).await?;
        }
        execute(tx, NOTE_DISPUTE.sql, &[&self.intent, &void]).await.map(drop)
    }
}
