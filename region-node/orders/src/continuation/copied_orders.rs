//! Books the sales, refunds, transfers, other seats and admissions that only the backup region's
//! copies have.
//!
//! A missing order is sold like one with a late payment, and gets the ids of its copies, so that
//! its codes stay valid. Invariant: a ticket only moves forward, because a copy may be the older.

use super::holds::{self, RestoredHold};
use crate::back_office::other_seats::{SeatChange, book_seats};
use crate::payments::refunds::sql::part_refunds;
use crate::payments::refunds::sql::reconcile::KNOWN_PAYMENT;
use crate::payments::refunds::sql::ticket_refunds::{OrdersToRefund, RefundCause, refund_tickets};
use crate::payments::sql::checkout::REPLACE_SESSION_IDS;
use crate::payments::sql::sell::{HoldToSell, SUCCEEDED, sell};
use crate::payments::sql::settle::{LOCK_RESERVATION, STORE_PAYMENT};
use crate::ticket_names;
use crate::tickets::order_links;
use arbiter_api::continuation::RestoredTickets;
use region_api::payment_provider::STRIPE_TEST_PROVIDER;
use region_api::wire::{ConcertDefinition, PartRefund, SoldTicket};
use region_api::{ProductNo, ReservationId, SeatRun, SeatSet, unpack_products};
use serde_json::json;
use std::collections::BTreeMap;
use store::db::statements::statements;
use store::db::{Db, DbError, execute, query_one, to_i16, to_i64};
use store::holder::continuation::{ContinuedConcert, ContinuedQuota};
use uuid::Uuid;

statements! {
    BOOKED_TICKETS finds [
        "ticket_pkey(ticket_id)", "reservation_pkey(concert_id, entry)",
    ] returns BookedTicket {
        ticket_id: Uuid, is_refunded: bool, is_voided: bool, transfers: Option<i32>,
        used_at: Option<time::OffsetDateTime>, parts: Option<i32>, seat: Option<i32>,
        seat_changes: Option<i32>, paid_refunds: Vec<Uuid>,
    } = "
SELECT ticket_id, refund_id IS NOT NULL AS is_refunded, voided_at IS NOT NULL AS is_voided,
       transfers, used_at, seat, jsonb_array_length(former_seats) AS seat_changes, (
           SELECT jsonb_array_length(r.lines -> (t.number - 1) -> 'refunds') FROM reservation r
           WHERE r.concert_id = t.concert_id AND r.entry = t.entry) AS parts,
       coalesce(paid_refunds, '{}') AS paid_refunds
FROM ticket t WHERE ticket_id = ANY ($1::uuid[])";

    /// `$5` is the copy of the first ticket. Changes nothing if the entry is another order by now.
    /// Other seats than those of its hold count as one exchange. The same join may have got another
    /// tier or quantity after its hold gave way.
    STORE_ENDED_HOLD finds [] = "
INSERT INTO reservation AS r (concert_id, commit_seq, tier, arrival_ms, state, entry, user_hash,
    identity_hash, quantity, amount, first_seat, signed_id, paid_by, held_at, hold_expires_at,
    pools)
SELECT $1, $2, $3::smallint, $4, 'expired', entry, user_hash, identity_hash, quantity, amount, seat,
       reservation, paid_by, issued_at, issued_at, nullif($6::smallint[], ARRAY[$3::smallint])
FROM jsonb_populate_record(NULL::ticket_copy, $5)
ON CONFLICT (concert_id, entry) DO UPDATE SET tier = excluded.tier, quantity = excluded.quantity,
    amount = excluded.amount, first_seat = excluded.first_seat, signed_id = excluded.signed_id,
    paid_by = excluded.paid_by, identity_hash = excluded.identity_hash, pools = excluded.pools,
    exchanges = CASE WHEN r.first_seat <> excluded.first_seat
        THEN coalesce(r.exchanges, 0) + 1 ELSE r.exchanges END
WHERE r.user_hash = excluded.user_hash AND r.state NOT IN ('sold', 'refunded', 'alias')
    AND (r.commit_seq IS NULL OR r.arrival_ms = excluded.arrival_ms
        OR (r.tier, r.quantity, r.first_seat IS NULL)
        IS NOT DISTINCT FROM (excluded.tier, excluded.quantity, excluded.first_seat IS NULL))";

    /// Replaces the ids, times and prices of a sale by those of the lost one.
    BACKDATE_SALE finds [
        "reservation_pkey(concert_id, entry)", "waitlist_pkey(concert_id, entry)",
        "ticket_concert_id_entry_number_key(concert_id, entry)",
    ] = "
WITH sold AS (
    UPDATE reservation SET held_at = $3, lines = $4 WHERE concert_id = $1 AND entry = $2
), served AS (
    DELETE FROM waitlist WHERE concert_id = $1 AND entry = $2
)
UPDATE ticket SET ticket_id = ($5::uuid[])[number], issued_at = $3
WHERE concert_id = $1 AND entry = $2";

    /// The mail with the tickets may still have waited in the lost database. `payer.asked` finds
    /// its address by the link's digest `$3`.
    MAIL_AGAIN finds ["ticket_concert_id_entry_number_key(concert_id, entry)"] = "
WITH linked AS (
    UPDATE ticket SET link_digest = $3 WHERE concert_id = $1 AND entry = $2
)
INSERT INTO notification (notification_id, channel, event, concert_id, entry)
SELECT gen_random_uuid(), 'mail', 'payer.asked', concert_id, $2 FROM concert
WHERE concert_id = $1 AND $4 AND coalesce(ends_at, starts_at) > now()";

    RESTORE_TRANSFER finds ["ticket_pkey(ticket_id)"] = "
UPDATE ticket SET owner_hash = $2, holder_hash = $3, transfers = $4, offer_key = NULL,
    transferred_at = now()
WHERE ticket_id = $1 AND coalesce(transfers, 0) < $4";

    RESTORE_VOID finds ["ticket_pkey(ticket_id)"] = "
UPDATE ticket SET status = 'void', voided_at = coalesce(voided_at, $2) WHERE ticket_id = $1";

    /// Copies do not show who paid, so the money counts in no till.
    RESTORE_PAID finds [] = "
UPDATE hand_refund SET done_at = now()
WHERE concert_id = $1 AND entry = $2 AND refund_id = ANY ($3::uuid[]) AND done_at IS NULL";

    /// Skips an admission that was taken back, or that had a void or replaced code.
    RESTORE_USE finds ["ticket_pkey(ticket_id)", "door_event_pkey(ticket_id)"] = "
UPDATE ticket SET status = CASE status WHEN 'valid' THEN 'used' ELSE status END, used_at = $2
WHERE ticket_id = $1 AND (used_at IS NULL OR used_at < $2) AND coalesce(transfers, 0) <= $3
    AND $2::timestamptz <> ALL (ARRAY(
        SELECT admitted_at FROM door_event e WHERE e.ticket_id = $1 AND kind <> 'admitted'))";
}

impl BookedTicket {
    fn is_behind(&self, copy: &SoldTicket) -> bool {
        copy.refund_id.is_some() && !self.is_refunded
            || copy.used_at > self.used_at.map(region_api::Timestamp::from_datetime)
            || copy.voided_at.is_some() && !self.is_voided
            || copy.transfers > self.transfers.map(i32::unsigned_abs)
            || parts_of(copy).len() > self.parts.unwrap_or(0) as usize
            || self.next_seat(copy).is_some()
            || copy.paid_refunds.iter().flatten().any(|id| !self.paid_refunds.contains(id))
    }

    /// The latest change of the copy's seat, if it is the next one for this ticket.
    fn next_seat(&self, copy: &SoldTicket) -> Option<SeatChange> {
        let (&from, earlier) = copy.former_seats().split_last()?;
        let is_next = earlier.len() == self.seat_changes.unwrap_or(0) as usize
            && self.seat == Some(from.seat.cast_signed())
            && !self.is_refunded;
        is_next.then_some(SeatChange { ticket: copy.ticket_id, from, to: copy.seat? })
    }
}

fn parts_of(copy: &SoldTicket) -> &[PartRefund] {
    copy.line.as_ref().map_or(&[], |line| &line.refunds)
}

/// Books copies, one order in a transaction. They must be in the order of their sale, so that a
/// seat is refunded before its next sale. An order comes again, in a later call, for each change
/// of its seats. `is_signed` tells whether this region has issued a copy.
pub async fn restore_tickets(
    db: &Db,
    concert: ContinuedConcert,
    copies: &[SoldTicket],
    provider: &str,
    is_signed: &(dyn Fn(&SoldTicket) -> bool + Sync),
) -> Result<RestoredTickets, DbError> {
    let Some(first) = copies.first() else { return Ok(RestoredTickets::default()) };
    let stored = store::concerts::load(db, &first.concert).await?;
    let ids: Vec<Uuid> = copies.iter().map(|copy| copy.ticket_id).collect();
    let rows = db.query(BOOKED_TICKETS.sql, &[&ids]).await?;
    let booked: BTreeMap<Uuid, BookedTicket> =
        rows.iter().map(BookedTicket::read).map(|it| (it.ticket_id, it)).collect();
    let orders: Vec<&[SoldTicket]> =
        copies.chunk_by(|a, b| (a.entry, a.issued_at) == (b.entry, b.issued_at)).collect();

    let (mut result, mut held) = (RestoredTickets::default(), None);
    let mut client = db.client().await?;
    for order in orders {
        if order.iter().all(|it| booked.get(&it.ticket_id).is_some_and(|own| !own.is_behind(it))) {
            continue;
        }
        let tx = client.transaction().await?;
        let quota = concert.lock(&tx).await?;
        if !booked.contains_key(&order[0].ticket_id) {
            if held.is_none() {
                held = Some(holds::load(&quota).await?);
            }
            let is_sound = order.iter().map(|it| it.number).eq(1..=order[0].quantity)
                && order.iter().all(|it| it.former_seats().is_empty() && is_signed(it));
            let held = held.as_deref().unwrap_or_default();
            let definition = &stored.as_ref().ok_or(DbError::NoConcert)?.definition;
            if !is_sound || !add_order(&quota, definition, order, held, provider).await? {
                result.refused.extend_from_slice(order);
                continue;
            }
            if let Some(digest) = order[0].link_digest {
                let (entry, sends_mails) = (order[0].entry, db.enabled_channels().mail);
                let sql = MAIL_AGAIN.sql;
                execute(&tx, sql, &[&quota.concert_id, &entry, &digest, &sends_mails]).await?;
            }
            result.added += order.len() as u64;
        }
        apply_changes(&quota, order, &booked).await?;
        tx.commit().await?;
    }
    if result.added > 0 {
        // The batches of a cancelled day may have passed these orders.
        let repeat = "
            UPDATE concert SET days_voided_to_entry = -1, voiding_due_at = now()
            WHERE concert = $1 AND days_voided_to_entry IS NOT NULL";
        execute(&client, repeat, &[&first.concert.as_str()]).await?;
    }
    drop(client);
    order_links::restore(db, copies).await?;
    Ok(result)
}

/// Returns false if the order contradicts the books. Roll back then.
async fn add_order(
    quota: &ContinuedQuota<'_>,
    definition: &ConcertDefinition,
    order: &[SoldTicket],
    held: &[RestoredHold],
    provider: &str,
) -> Result<bool, DbError> {
    let ContinuedQuota { tx, concert_id, commit_seq } = *quota;
    let first = &order[0];
    holds::give_up(quota, &ended_holds(first, held)).await?;
    let Some(pools) = store_ended_hold(quota, definition, first, provider).await? else {
        return Ok(false);
    };
    let seats = seats_of_order(first);
    for pool in pools {
        if !quota.grant(pool, first.quantity.into(), seats.clone()).await? {
            return Ok(false);
        }
    }

    let (entry, intent, quantity) = (first.entry, first.intent.as_deref(), to_i16(first.quantity));
    sell(tx, &[HoldToSell { concert_id, entry, intent, quantity }], Some(commit_seq)).await?;
    let lines: Option<Vec<_>> = order.iter().map(|copy| copy.line.as_ref()).collect();
    let (sold_at, lines) = (first.issued_at.to_datetime(), lines.map(|lines| json!(lines)));
    let ids: Vec<Uuid> = order.iter().map(|copy| copy.ticket_id).collect();
    execute(tx, BACKDATE_SALE.sql, &[&concert_id, &entry, &sold_at, &lines, &ids]).await?;
    Ok(true)
}

pub(super) fn seats_of_order(first: &SoldTicket) -> Option<SeatSet> {
    first.seat.map(|seat| SeatSet::from(SeatRun::new(seat, first.quantity.into())))
}

/// The entries of the holds that had ended before the sale of an order, or with it.
pub(super) fn ended_holds(first: &SoldTicket, held: &[RestoredHold]) -> Vec<i64> {
    let seats = seats_of_order(first);
    let has_ended = |hold: &&RestoredHold| {
        hold.user_hash == first.user_hash
            || hold.identity_hash.is_some() && hold.identity_hash == first.identity_hash
            || seats.as_ref().is_some_and(|seats| !seats.is_disjoint(&hold.seats()))
    };
    held.iter().filter(has_ended).map(|hold| hold.entry).collect()
}

/// Stores an order as an ended hold with its payment, and returns its pools. `None` if it
/// contradicts the books. Roll back then.
pub(super) async fn store_ended_hold(
    quota: &ContinuedQuota<'_>,
    definition: &ConcertDefinition,
    first: &SoldTicket,
    provider: &str,
) -> Result<Option<Vec<i16>>, DbError> {
    let ContinuedQuota { tx, concert_id, commit_seq } = *quota;
    let Ok(id) = ReservationId::parse_unverified(&first.reservation) else { return Ok(None) };
    let tier = quota.find_tier(first.tier.as_str()).await?;
    let pools = find_pools(definition, &id, tier.unsigned_abs()).ok_or(DbError::NoConcert)?;
    let (arrival_ms, copy) = (to_i64(id.arrival_ms), json!(first));
    let sql = STORE_ENDED_HOLD.sql;
    let stored =
        execute(tx, sql, &[&concert_id, &commit_seq, &tier, &arrival_ms, &copy, &pools]).await?;
    Ok((stored > 0 && add_payment(quota, first, provider).await?).then_some(pools))
}

/// The pools of an order. Only its id shows whether it has counted for the limit of a code.
fn find_pools(
    definition: &ConcertDefinition,
    id: &ReservationId,
    sold: ProductNo,
) -> Option<Vec<i16>> {
    let wished = unpack_products(&id.tiers).find(|wish| definition.sold_as(*wish) == sold);
    let product = definition.product(wished.unwrap_or(sold))?;
    Some(product.pools.into_iter().map(i16::from).collect())
}

/// Returns false if the database has already decided to send the money back.
async fn add_payment(
    quota: &ContinuedQuota<'_>,
    copy: &SoldTicket,
    provider: &str,
) -> Result<bool, DbError> {
    let ContinuedQuota { tx, concert_id, .. } = *quota;
    let SoldTicket { intent: Some(intent), entry, amount, .. } = copy else { return Ok(true) };
    if query_one(tx, KNOWN_PAYMENT.sql, &[intent]).await?.get::<_, bool>("is_applied") {
        return Ok(false);
    }

    let (intents, concerts) = (vec![intent.as_str()], vec![copy.concert.as_str()]);
    let (entries, any_hold) = (vec![*entry], vec![None::<i64>]);
    execute(tx, REPLACE_SESSION_IDS.sql, &[&intents, &concerts, &entries, &any_hold]).await?;
    let provider = if copy.is_test == Some(true) { STRIPE_TEST_PROVIDER } else { provider };
    let (sql, currency) = (STORE_PAYMENT.sql, copy.currency.as_str());
    execute(tx, sql, &[intent, &provider, &concert_id, entry, amount, &currency]).await?;
    execute(tx, SUCCEEDED.sql, &[&intents]).await?;
    Ok(true)
}

/// Refunds keep their ids, so the provider pays each once. The restore search finds disputes.
async fn apply_changes(
    quota: &ContinuedQuota<'_>,
    order: &[SoldTicket],
    booked: &BTreeMap<Uuid, BookedTicket>,
) -> Result<(), DbError> {
    let ContinuedQuota { tx, concert_id, commit_seq } = *quota;
    let entry = order[0].entry;
    query_one(tx, LOCK_RESERVATION.sql, &[&concert_id, &entry]).await?;

    restore_parts(quota, order).await?;
    restore_seats(quota, order, booked).await?;

    let mut refunds: BTreeMap<Uuid, Vec<Uuid>> = BTreeMap::new();
    for copy @ SoldTicket { ticket_id, owner_hash, .. } in order {
        let count = copy.transfers.unwrap_or(0).cast_signed();
        if let Some(holder) = copy.holder_hash
            && execute(tx, RESTORE_TRANSFER.sql, &[ticket_id, owner_hash, &holder, &count]).await?
                > 0
        {
            // The new code may have come with another name. The former one would refuse its owner.
            ticket_names::clear(tx, concert_id, entry, copy.number.into()).await?;
        }
        if let Some(used_at) = copy.used_at {
            execute(tx, RESTORE_USE.sql, &[ticket_id, &used_at.to_datetime(), &count]).await?;
        }
        if let Some(voided_at) = copy.voided_at {
            execute(tx, RESTORE_VOID.sql, &[ticket_id, &voided_at.to_datetime()]).await?;
        }
        if let Some(refund_id) = copy.refund_id
            && booked.get(ticket_id).is_none_or(|own| !own.is_refunded)
        {
            refunds.entry(refund_id).or_default().push(*ticket_id);
        }
    }

    for (refund_id, tickets) in refunds {
        let refund = OrdersToRefund {
            concert_id,
            entries: &[entry],
            refund_ids: &[refund_id],
            only: Some(&tickets),
            cause: RefundCause::Restored,
        };
        refund_tickets(tx, commit_seq, &refund).await?;
    }

    for paid in order.iter().filter_map(|copy| copy.paid_refunds.as_ref()) {
        execute(tx, RESTORE_PAID.sql, &[&concert_id, &entry, paid]).await?;
    }
    Ok(())
}

/// Gives the tickets of a locked order their next seats. They keep theirs if one of these is sold.
async fn restore_seats(
    quota: &ContinuedQuota<'_>,
    copies: &[SoldTicket],
    booked: &BTreeMap<Uuid, BookedTicket>,
) -> Result<(), DbError> {
    let changes = copies.iter().filter_map(|copy| booked.get(&copy.ticket_id)?.next_seat(copy));
    let changes = Vec::from_iter(changes);
    let seats: SeatSet = changes.iter().map(|it| it.to).collect();
    if seats.is_empty() {
        return Ok(());
    }

    let held = holds::load(quota).await?.into_iter();
    let ended = held.filter(|hold| !seats.is_disjoint(&hold.seats())).map(|hold| hold.entry);
    holds::give_up(quota, &Vec::from_iter(ended)).await?;
    let SoldTicket { tier, entry, .. } = &copies[0];
    if !quota.grant(quota.find_tier(tier.as_str()).await?, seats.count(), Some(seats)).await? {
        tracing::warn!(entry, "continuation.seats_not_restored");
        return Ok(());
    }
    book_seats(quota.tx, (quota.concert_id, *entry), quota.commit_seq, &changes).await
}

/// Books the refunded parts of prices that the copies of a locked order have.
async fn restore_parts(quota: &ContinuedQuota<'_>, copies: &[SoldTicket]) -> Result<(), DbError> {
    if copies.iter().all(|copy| parts_of(copy).is_empty()) {
        return Ok(());
    }
    let ContinuedQuota { tx, concert_id, .. } = *quota;
    let mut orders = part_refunds::lock_own(tx, concert_id, &[copies[0].entry]).await?;
    for ticket in orders.iter_mut().flat_map(|order| &mut order.tickets) {
        let copy = copies.iter().filter(|copy| copy.ticket_id == ticket.id);
        for part in copy.flat_map(parts_of) {
            let is_new = ticket.line.refunds.iter().all(|known| known.id != part.id);
            if is_new && part.amount <= ticket.line.price_left() {
                ticket.line.refunds.push(part.clone());
            }
        }
    }
    part_refunds::store_own(tx, concert_id, &orders).await
}
