//! Cancelled days: ends the holds that have one, refunds its tickets, gives passes its share, and
//! tells how far that has come.
//!
//! The batches work like those of [`super::cancellation`]. They begin again with each further day,
//! and skip what an order has got before.

use super::cancellation::{CancellationBatch, END_HOLDS, LOCK_NEXT};
use super::part_refunds;
use super::ticket_refunds::{OrdersToRefund, RefundCause, notify_refunds, refund_tickets};
use crate::limits::{CANCELLATION_BATCH_MAX, CANCELLED_DAY_COPIES_MAX};
use deadpool_postgres::Transaction;
use region_api::wire::{ConcertDefinition, Product, Products, ReservationReason};
use region_api::{RegionName, Timestamp};
use store::concerts::load_definition;
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _, execute, query, query_one, query_opt, to_u64};
use uuid::Uuid;

statements! {
    MAIL_OWNERS finds ["ticket_pkey(ticket_id)"] = "
SELECT mail_owner(t, 'owner.day_cancelled') FROM ticket t WHERE ticket_id = ANY ($1::uuid[])";

    /// `$2` has the products without a day left: a trigger voids their copies when they change.
    /// `$3` and `$4` are pairs of another pass and its cancelled day. Waits for no copy, because
    /// refunds lock them in another order. Returns how many it found, at most `$5`.
    MARK_COPIES finds ["ticket_copy_not_cancelled(concert)", "ticket_copy_pkey(ticket_id)"] = "
WITH due AS MATERIALIZED (
    SELECT ticket_id
    FROM (SELECT * FROM ticket_copy WHERE concert = $1 AND refund_owed IS NULL OFFSET 0) t
    WHERE tier = ANY ($2::text[]) OR NOT refunded AND parts_due IS NOT TRUE AND EXISTS (
        SELECT FROM unnest($3::text[], $4::text[]) lost (pass, day) WHERE lost.pass = t.tier
            AND (line -> 'refunds' @> jsonb_build_array(jsonb_build_object('day', day)))
                IS NOT TRUE)
    LIMIT $5
), marked AS (
    UPDATE ticket_copy SET parts_due = true WHERE ticket_id = ANY (ARRAY(
        SELECT ticket_id FROM ticket_copy WHERE ticket_id = ANY (ARRAY(SELECT ticket_id FROM due))
        FOR NO KEY UPDATE SKIP LOCKED))
)
SELECT count(*) FROM due";

    /// The lock keeps a further day from being cancelled while this copy is dealt with.
    NEXT_DUE_COPY finds ["ticket_copy_parts_due(region, issued_at)"] = "
SELECT ticket_id, (
    SELECT concert_id FROM concert c WHERE c.concert = t.concert AND archived_at IS NULL FOR SHARE
) FROM (
    SELECT ticket_id, concert FROM ticket_copy WHERE region = $1 AND issued_at <= $2 AND parts_due
    ORDER BY issued_at LIMIT 1
) t";

    /// Counts only the payments for holds that a cancelled day has ended.
    DAY_PROGRESS finds [
        "payment_reservation(concert_id)", "reservation_pkey(concert_id, entry)",
    ] = "
SELECT voiding_due_at IS NULL AS tickets_voided, (
    SELECT count(*) FROM (SELECT entry, status FROM payment WHERE concert_id = $1 OFFSET 0) p
    WHERE status = 'open' AND 'day_cancelled' =
        (SELECT reason FROM reservation r WHERE r.concert_id = $1 AND r.entry = p.entry)
) AS open_payments
FROM concert WHERE concert_id = $1";
}

/// Deals with the reservations after the entry `after`, and in the end with copied tickets.
/// Requires the locks of the concert and of its row.
pub(super) async fn void_next(
    tx: &Transaction<'_>,
    db: &Db,
    concert_id: i32,
    commit_seq: i64,
    after: i64,
) -> Result<CancellationBatch, DbError> {
    let definition = load_definition(tx, concert_id).await?;
    let products = Products::new(&definition);
    let next = query(tx, LOCK_NEXT.sql, &[&concert_id, &after, &CANCELLATION_BATCH_MAX]).await?;
    let (mut holds, mut ended, mut passes) = (Vec::new(), Vec::new(), Vec::new());
    for row in &next {
        let product =
            row.get::<_, Option<i16>>("tier").and_then(|no| products.get(no.unsigned_abs()));
        let is_hit = |it: &&Product| definition.cancelled_pools(&it.pools).next().is_some();
        let Some(product) = product.filter(is_hit) else { continue };
        let entry: i64 = row.get("entry");
        match row.get::<_, &str>("state") {
            "held" | "expiring" => holds.push(entry),
            "sold" if product.body.cancelled_at.is_some() => ended.push(entry),
            "sold" => passes.push(entry),
            _ => {}
        }
    }

    let reason = ReservationReason::DayCancelled.as_str();
    execute(tx, END_HOLDS.sql, &[&concert_id, &commit_seq, &holds, &reason]).await?;
    let refund_ids: Vec<Uuid> = ended.iter().map(|_| Uuid::now_v7()).collect();
    let cause = RefundCause::DayCancelled;
    let orders =
        OrdersToRefund { concert_id, entries: &ended, refund_ids: &refund_ids, only: None, cause };
    notify_refunds(tx, db, concert_id, &refund_tickets(tx, commit_seq, &orders).await?).await?;
    let shared = refund_shares(tx, db, concert_id, &definition, &passes).await?;

    // The other days go on selling, so the last batch need not be empty.
    let is_done =
        (next.len() as i64) < CANCELLATION_BATCH_MAX && mark_copies(tx, &definition).await? == 0;
    let last: i64 = next.last().map_or(after, |row| row.get("entry"));
    let advance = "
        UPDATE concert
        SET days_voided_to_entry = $2, voiding_due_at = CASE WHEN NOT $3 THEN now() END
        WHERE concert_id = $1";
    execute(tx, advance, &[&concert_id, &last, &is_done]).await?;
    let (commit_seq, orders) = (to_u64(commit_seq), ended.len() + shared);
    Ok(CancellationBatch { commit_seq, orders, holds: holds.len(), is_done })
}

/// Gives these locked orders of passes the shares that they lack. Returns how many lacked one.
async fn refund_shares(
    tx: &Transaction<'_>,
    db: &Db,
    concert_id: i32,
    definition: &ConcertDefinition,
    entries: &[i64],
) -> Result<usize, DbError> {
    let (mut changed, mut refunds) = (Vec::new(), Vec::new());
    for mut order in part_refunds::lock_own(tx, concert_id, entries).await? {
        let added = order.add_day_shares(definition);
        refunds.extend(added.iter().map(|id| (order.entry, *id)));
        changed.extend((!added.is_empty()).then_some(order));
    }

    part_refunds::store_own(tx, concert_id, &changed).await?;
    part_refunds::notify(tx, db, concert_id, &refunds).await?;
    let tickets = changed.iter().flat_map(|order| &order.tickets);
    let tickets: Vec<Uuid> = tickets.filter(|it| !it.is_refunded).map(|it| it.id).collect();
    execute(tx, MAIL_OWNERS.sql, &[&tickets]).await?;
    Ok(changed.len())
}

/// Voids or marks copies of other regions' tickets. A trigger does that for those that are stored
/// later; the lock waits for a transaction that began to store some before the cancellation.
async fn mark_copies(tx: &Transaction<'_>, definition: &ConcertDefinition) -> Result<u64, DbError> {
    execute(tx, "SELECT FROM copied_region FOR SHARE", &[]).await?;
    let (mut ended, mut passes, mut days) = (Vec::new(), Vec::new(), Vec::new());
    for product in definition.listed_products() {
        let name = product.body.tier.to_string();
        for day in definition.days_to_refund(&product) {
            passes.push(name.clone());
            days.push(day.tier.as_str());
        }
        ended.extend(product.body.cancelled_at.map(|_| name));
    }
    let concert = definition.concert.as_ref().map(|name| name.as_str());
    let (sql, most) = (MARK_COPIES.sql, CANCELLED_DAY_COPIES_MAX);
    Ok(query_one(tx, sql, &[&concert, &ended, &passes, &days, &most]).await?.number("count"))
}

/// Takes one order that a region sold before its write-off. Adds the shares that it lacks, and
/// stores the refunds of all its parts, because that region may not have sent them. Returns whether
/// there was such an order.
pub(crate) async fn refund_copied_parts(
    db: &Db,
    region: &RegionName,
    written_off_at: Timestamp,
) -> Result<bool, DbError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    let (region, until) = (region.as_str(), written_off_at.to_datetime());
    let Some(due) = query_opt(&tx, NEXT_DUE_COPY.sql, &[&region, &until]).await? else {
        return Ok(false);
    };
    let concert_id: Option<i32> = due.get("concert_id");
    if let Some(mut order) = part_refunds::lock_copied(&tx, due.get("ticket_id")).await? {
        if let Some(concert_id) = concert_id {
            order.add_day_shares(&load_definition(&tx, concert_id).await?);
        }
        part_refunds::store_copied(&tx, concert_id.unwrap_or(0), order, true).await?;
    }
    tx.commit().await?;
    Ok(true)
}
