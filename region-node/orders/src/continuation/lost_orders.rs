//! Issues the paid orders of a restore's lost time again, from the metadata of their payments.
//!
//! Invariant: no such order admits twice. Its tickets get the ids and codes of the lost ones (see
//! [`sell`]), and it is issued only while no door can have admitted these. Every other payment is
//! left to the restore search, which refunds it.

use super::copied_orders::{ended_holds, seats_of_order, store_ended_hold};
use super::holds::{self, RestoredHold};
use crate::payments::order_metadata::OrderMetadata;
use crate::payments::sql::sell::{HoldToSell, sell};
use crate::payments::sql::settle::LOCK_RESERVATION;
use arbiter_api::continuation::{LostPayment, ReissueRooms};
use common_api::limits::SEAT_NUMBERS;
use deadpool_postgres::Transaction;
use region_api::wire::ticket_schedule::TicketSchedule;
use region_api::wire::{ConcertDefinition, OrderLine, Product, SoldTicket};
use region_api::{EmailAddress, Entry, KeyRing, ReservationId, Timestamp};
use serde_json::json;
use std::collections::BTreeSet;
use store::concerts::ConcertRow;
use store::concerts::concert_lock::{FencingToken, check_region_may_write, record_operator_action};
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _, execute, query_one, to_i16};
use store::holder::continuation::{ContinuedConcert, ContinuedQuota};
use store::notifications::event::NotificationEvent;
use store::notifications::store::{NotificationSubject, store};
use tokio_postgres::types::ToSql;
use uuid::Uuid;

statements! {
    /// The ids of the tickets follow from `held_at`.
    RESTORE_HOLD finds ["reservation_pkey(concert_id, entry)"] = "
UPDATE reservation SET held_at = $3, lines = $4 WHERE concert_id = $1 AND entry = $2";

    /// `$3` is the start of the lost hold, and `$4` the time of its payment.
    RESTORE_TIMES finds [
        "reservation_pkey(concert_id, entry)", "waitlist_pkey(concert_id, entry)",
        "ticket_concert_id_entry_number_key(concert_id, entry)",
    ] = "
WITH sold AS (
    UPDATE reservation SET held_at = $3 WHERE concert_id = $1 AND entry = $2
), served AS (
    DELETE FROM waitlist WHERE concert_id = $1 AND entry = $2
)
UPDATE ticket SET issued_at = $4 WHERE concert_id = $1 AND entry = $2";

    /// An address that the database has stays.
    ADD_ADDRESS finds [] = "
INSERT INTO contact (concert_id, entry, user_hash, signed_id, name, email, language)
VALUES ($1, $2, $3, $4, '', $5, $6)
ON CONFLICT (concert_id, entry, user_hash) DO UPDATE
SET email = coalesce(nullif(contact.email, ''), excluded.email)
RETURNING email <> '' AS has_address";
}

/// Takes the concert lock in spite of a halt. The concert stays halted until its books are
/// accepted, also if no node has noticed the restore.
const LOCK_AND_HALT: &str = "
UPDATE concert_lock SET commit_seq = commit_seq + 1, halt_reason = coalesce(halt_reason,
    'lost orders were issued again; finish with `boxoffice region accept-books`')
WHERE concert_id = $1 RETURNING commit_seq";

const READ_POOL: &str = "
SELECT granted - returned AS owned, held_in - released - refunded AS taken,
       coalesce(free_seats @> seat_run($3::integer, $4::smallint),
                free_seats IS NULL AND $3 IS NULL) AS has_seats
FROM quota WHERE concert_id = $1 AND tier = $2";

/// A lost order whose doors have not opened.
pub struct LostOrder {
    /// Its place in the queue of the lost database.
    pub entry: Entry,
    /// Its first ticket as a copy would describe it, without id and code.
    first: SoldTicket,
    lines: Option<Vec<OrderLine>>,
    held_at: Timestamp,
    email: Option<EmailAddress>,
    language: String,
}

impl LostOrder {
    /// `None` if the payment describes no order of this concert, or its tickets may have been used.
    pub fn read(
        payment: &LostPayment,
        concert: &ConcertRow,
        keys: &KeyRing,
        now: Timestamp,
    ) -> Option<Self> {
        let OrderMetadata { mut signed_id, tickets, language } =
            OrderMetadata::read(&payment.metadata)?;
        let (id, entry) = (ReservationId::parse(&signed_id, keys).ok()?, payment.entry);
        let product = concert.definition.product_named(&tickets.product)?;
        let fits_payment = |lines: &Vec<OrderLine>| {
            lines.len() == usize::from(tickets.quantity)
                && lines.iter().map(|line| i128::from(line.amount)).sum::<i128>()
                    == i128::from(payment.amount)
        };
        if id.concert != concert.concert
            || !(1..=u16::from(id.quantity)).contains(&tickets.quantity)
            || tickets.first_seat.is_some_and(|seat| seat >= SEAT_NUMBERS)
            || product.body.price.currency.as_str() != payment.currency
            || !tickets.lines.as_ref().is_none_or(fits_payment)
            || first_admission(&concert.definition, &product)? <= now
        {
            return None;
        }

        let own_entry = Entry::from_i64(entry)?;
        // The buyer had the id of an alias, which is lost too.
        if id.entry != own_entry {
            signed_id = ReservationId { entry: own_entry, ..id.clone() }.sign(keys);
        }
        let at = |s: i64| Some(Timestamp::from_ms(u64::try_from(s).ok()?.checked_mul(1_000)?));
        let first = json!({
            "region": id.region, "concert": id.concert, "entry": entry, "reservation": signed_id,
            "user_hash": id.user.to_uuid(), "identity_hash": id.identity.map(|it| it.to_uuid()),
            "tier": tickets.product, "quantity": tickets.quantity, "seat": tickets.first_seat,
            "intent": payment.intent, "amount": payment.amount, "currency": payment.currency,
            "issued_at": at(payment.paid_at_s)?, "number": 1, "status": "valid",
            "ticket_id": Uuid::nil(), "code": "",
        });
        Some(Self {
            entry: own_entry,
            first: serde_json::from_value(first).ok()?,
            lines: tickets.lines,
            held_at: at(payment.held_at_s)?,
            email: payment.email.as_ref().and_then(|email| email.parse().ok()),
            language: language.unwrap_or_default(),
        })
    }
}

/// The earliest time at which doors admit a product. `None` without a date: they may do so already.
fn first_admission(definition: &ConcertDefinition, product: &Product) -> Option<Timestamp> {
    let ConcertDefinition { starts_at, doors_open_at, .. } = *definition;
    let schedule = TicketSchedule { starts_at, doors_open_at, ..TicketSchedule::default() };
    schedule.with_own(definition.own_times(product)).admission_start()
}

/// Issues lost orders of one concert.
pub struct OrderReissue<'a> {
    /// The restored database.
    pub db: &'a Db,
    pub concert: &'a ConcertRow,
    /// Only in a continuation. Otherwise the orders take the tickets that the region has.
    pub rooms: Option<&'a ReissueRooms>,
    /// Refuses an unregistered database, outside a continuation.
    pub fencing: FencingToken,
    /// The entries of all lost payments. Their holds do not give way to other orders.
    pub paid_entries: &'a BTreeSet<i64>,
    /// The provider's name in the rows of payments.
    pub provider: &'a str,
    /// For the audit log.
    pub operator: &'a str,
}

impl OrderReissue<'_> {
    /// Books each order in a transaction, and returns the payments of those that were issued. Of
    /// two orders for one seat, the first in the list gets it.
    pub async fn issue(&self, orders: &[LostOrder]) -> Result<Vec<String>, DbError> {
        let (mut issued, mut client) = (Vec::new(), self.db.client().await?);
        for order in orders {
            let tx = client.transaction().await?;
            if self.book(&self.lock(&tx).await?, order).await? {
                tx.commit().await?;
                issued.extend(order.first.intent.clone());
            }
        }
        Ok(issued)
    }

    async fn lock<'t>(&self, tx: &'t Transaction<'t>) -> Result<ContinuedQuota<'t>, DbError> {
        if let Some(&ReissueRooms { identity, concert, .. }) = self.rooms {
            return ContinuedConcert { identity, concert }.lock(tx).await;
        }
        check_region_may_write(tx, self.fencing).await?;
        let concert_id = self.concert.concert_id;
        let commit_seq = query_one(tx, LOCK_AND_HALT, &[&concert_id]).await?.get(0);
        Ok(ContinuedQuota { tx, concert_id, commit_seq })
    }

    /// Returns false if the order has no address, or no longer fits. Roll back then.
    async fn book(&self, quota: &ContinuedQuota<'_>, order: &LostOrder) -> Result<bool, DbError> {
        let ContinuedQuota { tx, concert_id, commit_seq } = *quota;
        let LostOrder { first, language, .. } = order;
        let SoldTicket { entry, user_hash, reservation, .. } = first;
        let email = order.email.as_ref().map_or("", EmailAddress::as_str);
        let contact: [&(dyn ToSql + Sync); 6] =
            [&concert_id, entry, user_hash, reservation, &email, language];
        if !query_one(tx, ADD_ADDRESS.sql, &contact).await?.get::<_, bool>("has_address") {
            return Ok(false);
        }

        let held = holds::load(quota).await?;
        holds::release(quota, &ended_holds(first, &held)).await?;
        let stored = store_ended_hold(quota, &self.concert.definition, first, self.provider);
        let Some(pools) = stored.await? else { return Ok(false) };
        let hold = query_one(tx, LOCK_RESERVATION.sql, &[&concert_id, entry]).await?;
        if !hold.get::<_, bool>("selling") || !self.free_tickets(quota, first, &pools).await? {
            return Ok(false);
        }

        let (held_at, paid_at) = (order.held_at.to_datetime(), first.issued_at.to_datetime());
        let lines = order.lines.as_ref().map(|lines| json!(lines));
        execute(tx, RESTORE_HOLD.sql, &[&concert_id, entry, &held_at, &lines]).await?;
        let (intent, quantity) = (first.intent.as_deref(), to_i16(first.quantity));
        let sale = HoldToSell { concert_id, entry: *entry, intent, quantity };
        sell(tx, &[sale], Some(commit_seq)).await?;
        execute(tx, RESTORE_TIMES.sql, &[&concert_id, entry, &held_at, &paid_at]).await?;

        let details = json!({ "concert_id": concert_id, "entry": entry });
        record_operator_action(tx, self.operator, "issue order again", &details).await?;
        let about = [NotificationSubject::order(concert_id, *entry)].into_iter();
        store(tx, self.db.enabled_channels(), NotificationEvent::OrderPaid, about).await?;
        Ok(true)
    }

    /// Makes the order's tickets free in each of its pools. Unpaid holds give way, the earliest
    /// first, because some of them had ended in the lost time.
    async fn free_tickets(
        &self,
        quota: &ContinuedQuota<'_>,
        first: &SoldTicket,
        pools: &[i16],
    ) -> Result<bool, DbError> {
        let quantity = u64::from(first.quantity);
        let seats = seats_of_order(first);
        let (seat, count) = (first.seat.map(u32::cast_signed), to_i16(first.quantity));
        for pool in pools {
            let values: [&(dyn ToSql + Sync); 4] = [&quota.concert_id, pool, &seat, &count];
            let stock = query_one(quota.tx, READ_POOL, &values).await?;
            let (capacity, has_seats) = match self.rooms {
                None => (stock.number("owned"), stock.get("has_seats")),
                Some(rooms) => {
                    let tier = &self.concert.definition.tiers[usize::from(pool.unsigned_abs())];
                    let room = rooms.tiers.iter().find(|it| it.0.as_str() == tier.tier.as_str());
                    let Some((_, room)) = room else { return Ok(false) };
                    let both = room.seats.as_ref().zip(seats.as_ref());
                    (room.tickets.get(), both.is_none_or(|(room, own)| room.contains_all(own)))
                }
            };
            let missing = (stock.number("taken") + quantity).saturating_sub(capacity);
            if !has_seats || !self.end_unpaid_holds(quota, *pool, missing).await? {
                return Ok(false);
            }
        }

        if self.rooms.is_some() {
            quota.return_free().await?;
            for &pool in pools {
                if !quota.grant(pool, quantity, seats.clone()).await? {
                    return Ok(false);
                }
            }
        }
        Ok(true)
    }

    /// Returns false if they have fewer than these tickets.
    async fn end_unpaid_holds(
        &self,
        quota: &ContinuedQuota<'_>,
        pool: i16,
        mut tickets: u64,
    ) -> Result<bool, DbError> {
        if tickets == 0 {
            return Ok(true);
        }
        let mut ended = Vec::new();
        for RestoredHold { entry, pools, quantity, .. } in holds::load(quota).await? {
            if tickets > 0 && pools.contains(&pool) && !self.paid_entries.contains(&entry) {
                tickets = tickets.saturating_sub(quantity.unsigned_abs().into());
                ended.push(entry);
            }
        }
        holds::release(quota, &ended).await?;
        Ok(tickets == 0)
    }
}
