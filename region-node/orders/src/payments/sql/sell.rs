//! Turns paid holds into sales. Many are sold in one transaction, so that buyers see their tickets
//! at once even if thousands pay in the same second.
//!
//! A sale locks only the rows of its reservation and payment. Invariants: a payment is sold once,
//! and a refunded payment sells nothing.

use super::checkout::replace_session_ids;
use super::settle::{PaidReservation, PaymentReport, paid_columns};
use super::webhooks::{self, MARK_PROCESSED};
use crate::provider::provider_event::ProviderEvent;
use deadpool_postgres::Transaction;
use futures::try_join;
use sale::payment::{PaymentAction, PaymentEvent, decide_payment};
use std::collections::{BTreeMap, BTreeSet, HashSet};
use store::concerts::concert_lock::{FencingSource, check_permission, permission_columns};
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _, execute, query};
use store::notifications::event::NotificationEvent;
use store::notifications::store::{NotificationSubject, store};
use tokio_postgres::types::ToSql;
use uuid::Uuid;

statements! {
    /// Locks payments and their reservations. Skips rows that are already locked, because a
    /// transaction that locks many rows could deadlock if it waited.
    PAID finds ["payment_pkey(intent)", "reservation_pkey(concert_id, entry)"] = concat!("
SELECT report.n, p.status AS payment_status, r.concert_id, r.entry, ", paid_columns!(), "
FROM unnest($1::text[]) WITH ORDINALITY report (intent, n)
CROSS JOIN LATERAL (
    SELECT concert_id, entry FROM payment p WHERE p.intent = report.intent LIMIT 1
) known
CROSS JOIN LATERAL (
    SELECT * FROM reservation r
    WHERE r.concert_id = known.concert_id AND r.entry = known.entry LIMIT 1
    FOR NO KEY UPDATE SKIP LOCKED
) r
CROSS JOIN LATERAL (
    SELECT status FROM payment p
    WHERE p.intent = report.intent LIMIT 1 FOR NO KEY UPDATE SKIP LOCKED
) p");

    PERMISSIONS finds [] = concat!("
SELECT concert_id, ", permission_columns!(), " FROM concert_lock l WHERE concert_id = ANY ($1)");

    /// The reservation rows are locked. With a commit sequence (`$6`), expired holds are made
    /// again. Orders with a tax or a fee get their lines here, if the buyer has chosen none, and
    /// all lines get the tax rate of the time of the sale.
    ///
    /// The id of a paid ticket is a UUID of version 7, made of the hold's start, a hash of the
    /// payment, and the ticket's number. A sale that is repeated after a restore so has the codes
    /// of the lost one. Other tickets take their ids from `$5`.
    SELL finds ["reservation_pkey(concert_id, entry)"] = "
WITH paid AS MATERIALIZED (
    SELECT r.ctid, paid.concert_id, r.tier, paid.intent, paid.tickets_before,
           lpad(to_hex(floor(extract(epoch FROM r.held_at))::bigint * 1000), 12, '0') || '7'
               || overlay(left(encode(sha256(convert_to(paid.intent, 'UTF8')), 'hex'), 17)
                          PLACING '8' FROM 4) AS id_prefix
    FROM unnest($1::integer[], $2::bigint[], $3::text[], $4::integer[])
        paid (concert_id, entry, intent, tickets_before)
    CROSS JOIN LATERAL (
        SELECT ctid, tier, held_at FROM reservation r
        WHERE r.concert_id = paid.concert_id AND r.entry = paid.entry LIMIT 1
    ) r
), itemized AS MATERIALIZED (
    SELECT t.concert_id, t.tier, t.fee, c.vat_rate
    FROM (SELECT DISTINCT concert_id, tier FROM paid) paid
    CROSS JOIN LATERAL (SELECT * FROM concert c WHERE c.concert_id = paid.concert_id LIMIT 1) c
    CROSS JOIN LATERAL (
        SELECT * FROM tier t WHERE t.concert_id = paid.concert_id AND t.tier = paid.tier LIMIT 1
    ) t
), sold AS (
    UPDATE reservation r SET state = 'sold', reason = NULL, intent = paid.intent,
        changed_at = now(),
        lines = coalesce((
            SELECT (
                SELECT jsonb_agg(jsonb_strip_nulls(jsonb_build_object('vat_rate', i.vat_rate)
                    || coalesce((r.lines -> n) - 'vat_rate', jsonb_build_object(
                        'amount', r.amount / r.quantity,
                        'fee', CASE WHEN i.fee > r.amount / r.quantity
                            THEN r.amount / r.quantity ELSE i.fee END))) ORDER BY n)
                FROM generate_series(0, r.quantity - 1) n)
            FROM itemized i WHERE i.concert_id = r.concert_id AND i.tier = r.tier
                AND (i.fee IS NOT NULL OR i.vat_rate IS NOT NULL OR r.lines IS NOT NULL)), r.lines),
        revived = r.revived OR $6::bigint IS NOT NULL, commit_seq = coalesce($6, r.commit_seq),
        held_at = CASE WHEN $6 IS NULL THEN r.held_at ELSE now() END,
        hold_expires_at = CASE WHEN $6 IS NULL THEN r.hold_expires_at ELSE now() END
    FROM paid WHERE r.ctid = paid.ctid
    RETURNING r.concert_id, r.entry, r.tier, r.pools, r.quantity, r.user_hash, r.identity_hash,
        paid.tickets_before, paid.id_prefix, r.first_seat,
        seat_run(r.first_seat, r.quantity) AS seats
), by_pool AS (
    SELECT concert_id, unnest(coalesce(pools, ARRAY[tier])) AS tier, entry, quantity, seats
    FROM sold
), held_again AS (
    INSERT INTO ledger (concert_id, commit_seq, kind, tier, entry, tickets, seats)
    SELECT concert_id, $6, 'hold', tier, entry, quantity, multirange(seats)
    FROM by_pool WHERE $6 IS NOT NULL
), counters AS (
    UPDATE quota q SET held_in = q.held_in + sums.tickets, free_seats = q.free_seats - sums.seats
    FROM (SELECT concert_id, tier, sum(quantity)::bigint AS tickets, range_agg(seats) AS seats
          FROM by_pool GROUP BY 1, 2) sums
    WHERE q.concert_id = sums.concert_id AND q.tier = sums.tier AND $6 IS NOT NULL
), ledger_rows AS (
    INSERT INTO ledger (concert_id, kind, tier, entry, tickets, seats)
    SELECT concert_id, 'sell', tier, entry, quantity, multirange(seats) FROM by_pool
    RETURNING ledger_id, concert_id, tier, tickets
), to_roll_up AS (
    INSERT INTO sale_to_roll_up (ledger_id, concert_id, tier, tickets)
    SELECT ledger_id, concert_id, tier, tickets FROM ledger_rows
), messages AS (
    INSERT INTO outbox (concert_id, entry, user_hash, state)
    SELECT concert_id, entry, user_hash, 'sold' FROM sold
)
INSERT INTO ticket (ticket_id, concert_id, entry, number, tier, holder_hash, status, seat)
SELECT coalesce((sold.id_prefix || lpad(to_hex(number), 2, '0'))::uuid,
                ($5::uuid[])[sold.tickets_before + number]),
       sold.concert_id, sold.entry, number, sold.tier,
       coalesce(sold.identity_hash, sold.user_hash), 'valid', sold.first_seat + number - 1
FROM sold CROSS JOIN LATERAL generate_series(1, sold.quantity) number";

    SUCCEEDED finds ["payment_pkey(intent)"] = "
UPDATE payment SET status = 'succeeded', changed_at = now() WHERE intent = ANY ($1::text[])";
}

/// A hold to sell. Its row is locked.
#[derive(Debug, Clone, Copy)]
pub(crate) struct HoldToSell<'a> {
    pub(crate) concert_id: i32,
    pub(crate) entry: i64,
    /// `None` for free tickets.
    pub(crate) intent: Option<&'a str>,
    pub(crate) quantity: i16,
}

/// Sells holds and issues their tickets. With `commit_seq`, expired holds are made again first, in
/// the same statement.
pub(crate) async fn sell(
    tx: &Transaction<'_>,
    sales: &[HoldToSell<'_>],
    commit_seq: Option<i64>,
) -> Result<(), DbError> {
    let concerts: Vec<i32> = sales.iter().map(|sale| sale.concert_id).collect();
    let entries: Vec<i64> = sales.iter().map(|sale| sale.entry).collect();
    let intents: Vec<Option<&str>> = sales.iter().map(|sale| sale.intent).collect();
    let mut tickets: Vec<Uuid> = Vec::with_capacity(sales.len());
    let mut tickets_before: Vec<i32> = Vec::with_capacity(sales.len());
    for sale in sales {
        tickets_before.push(tickets.len() as i32);
        tickets.extend((0..sale.quantity).map(|_| Uuid::now_v7()));
    }
    let values: [&(dyn ToSql + Sync); 6] =
        [&concerts, &entries, &intents, &tickets_before, &tickets, &commit_seq];
    let issued = execute(tx, SELL.sql, &values).await?;
    assert_eq!(issued, tickets.len() as u64, "a sale issues as many tickets as were paid");
    Ok(())
}

/// Sells the holds of all reports that need no further decision: still held, and paid in full.
/// Returns the indexes of these reports; the others need [`super::settle::settle`].
pub async fn sell_paid(
    db: &Db,
    reports: &[PaymentReport<'_>],
    fencing: &(impl FencingSource + ?Sized),
) -> Result<BTreeSet<usize>, DbError> {
    Ok(sell_and_store(db, reports, &[], fencing).await?.sold)
}

/// Result of [`sell_and_store`].
#[derive(Default)]
pub(crate) struct CommittedSales {
    /// Indexes of the reports that were sales.
    pub(crate) sold: BTreeSet<usize>,
    /// Number of the events that were not stored before.
    pub(crate) new_events: u64,
}

/// Like [`sell_paid`], and stores `unstored`: the events of the reports, if they have just arrived,
/// and any others. Writes nothing without a sale.
pub(crate) async fn sell_and_store(
    db: &Db,
    reports: &[PaymentReport<'_>],
    unstored: &[ProviderEvent],
    fencing: &(impl FencingSource + ?Sized),
) -> Result<CommittedSales, DbError> {
    fencing.check_may_sell()?;
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    replace_session_ids(&tx, reports).await?;
    let (sold, sales) = lock_paid_holds(&tx, reports).await?;
    if sales.is_empty() {
        tx.rollback().await?;
        return Ok(CommittedSales::default());
    }
    check_concerts(&tx, &sales, fencing).await?;
    let intents: Vec<&str> = sold.iter().map(|&index| reports[index].intent).collect();
    let events: Vec<&str> = sold.iter().filter_map(|&index| reports[index].event_id).collect();
    let orders = sales.iter().map(|sale| NotificationSubject::order(sale.concert_id, sale.entry));
    let note_events = async {
        match unstored {
            [] => execute(&tx, MARK_PROCESSED.sql, &[&events]).await.map(|_| 0),
            _ => webhooks::store_in(&tx, unstored, &events).await,
        }
    };
    let ((), _, new_events, ()) = try_join!(
        sell(&tx, &sales, None),
        async { execute(&tx, SUCCEEDED.sql, &[&intents]).await },
        note_events,
        store(&tx, db.enabled_channels(), NotificationEvent::OrderPaid, orders),
    )?;
    fail::fail_point!("payments.settle.before_commit");
    tx.commit().await?;
    Ok(CommittedSales { sold, new_events })
}

/// Fails if one of the concerts is halted or fenced.
async fn check_concerts(
    tx: &Transaction<'_>,
    sales: &[HoldToSell<'_>],
    fencing: &(impl FencingSource + ?Sized),
) -> Result<(), DbError> {
    // Taken before the query, because a later token may name a commit that the query does not see.
    let mut tokens = BTreeMap::new();
    for sale in sales {
        tokens.entry(sale.concert_id).or_insert_with(|| fencing.fencing_token(sale.concert_id));
    }
    let concerts: Vec<i32> = tokens.keys().copied().collect();

    let rows = query(tx, PERMISSIONS.sql, &[&concerts]).await?;
    for row in &rows {
        let concert_id: i32 = row.get("concert_id");
        check_permission(concert_id, row, row.number("commit_seq"), tokens[&concert_id])?;
    }
    if rows.len() == concerts.len() { Ok(()) } else { Err(DbError::NoConcert) }
}

/// Locks the reservations of the payments. Returns the indexes of the reports that are sales, and
/// the holds to sell. A reservation is sold to its first payment only; further ones are refunded
/// later.
async fn lock_paid_holds<'a>(
    tx: &Transaction<'_>,
    reports: &[PaymentReport<'a>],
) -> Result<(BTreeSet<usize>, Vec<HoldToSell<'a>>), DbError> {
    let intents: Vec<&str> = reports.iter().map(|report| report.intent).collect();
    let rows = query(tx, PAID.sql, &[&intents]).await?;
    let (mut sold, mut sales, mut reservations) = (BTreeSet::new(), Vec::new(), HashSet::new());
    for row in &rows {
        let index = row.get::<_, i64>("n") as usize - 1;
        let (concert_id, entry): (i32, i64) = (row.get("concert_id"), row.get("entry"));
        let (report, reservation) = (&reports[index], PaidReservation::read(row)?);
        let status: &str = row.get("payment_status");
        let is_unsettled = !report.undone && matches!(status, "open" | "cancelled");
        let sells = is_unsettled
            && decide_payment(PaymentEvent::Succeeded, &reservation.facts(report, status))
                == PaymentAction::Sell;
        if sells && reservations.insert((concert_id, entry)) {
            sold.insert(index);
            sales.push(HoldToSell {
                concert_id,
                entry,
                intent: Some(report.intent),
                quantity: reservation.quantity,
            });
        }
    }
    Ok((sold, sales))
}
