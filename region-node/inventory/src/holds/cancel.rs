//! Cancels reservations, at the buyer's request or because of too many polls.
//!
//! A queued reservation is cancelled by inserting its row: whoever inserts first, this module or
//! the allocator, decides. A held one is released under the concert lock.
//!
//! Both steps take a batch of one concert. The allocator and the payments lock the same rows in
//! other orders, so a shared batch fails instead of waiting long for a row; see
//! [`super::canceller`]. A cancellation alone waits, and locks `waitlist` before `reservation`.

use super::release::{LOCK_RESERVATIONS, RELEASE_HOLDS};
use crate::allocator::allocate::QueuedRequest;
use crate::allocator::deferred_queue::LOCK_ENTRIES;
use crate::catalog::status::{ChosenPrices, ReservationRow};
use crate::limits;
use deadpool_postgres::Transaction;
use foldhash::{HashMap, HashSet};
use futures::try_join;
use region_api::{Entry, IdentityHash};
use sale::reservation_state::ReservationState;
use store::concerts::concert_lock::{self, FencingSource};
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _, db_fail_point, query, to_i16, to_i64, to_u64};
use tokio_postgres::Row;
use tokio_postgres::types::ToSql;
use uuid::Uuid;

statements! {
    LEAVE_QUEUE finds ["waitlist_pkey(concert_id, entry)"] = "
WITH leaving AS MATERIALIZED (
    SELECT * FROM unnest($2::bigint[], $3::uuid[], $4::uuid[], $5::uuid[], $6::bigint[],
        $7::boolean[], $8::smallint[])
        l (entry, user_hash, request_id, identity_hash, arrival_ms, is_voided, quantity)
), left_waitlist AS (
    DELETE FROM waitlist WHERE ctid = ANY (ARRAY(
        SELECT w.ctid FROM leaving l CROSS JOIN LATERAL (
            SELECT ctid FROM waitlist w
            WHERE w.concert_id = $1 AND w.entry = l.entry AND w.user_hash = l.user_hash OFFSET 0
        ) w))
    RETURNING entry, request_id
), cancelled AS (
    INSERT INTO reservation
        (concert_id, entry, user_hash, request_id, identity_hash, arrival_ms, state, reason,
            quantity)
    SELECT $1, l.entry, l.user_hash, coalesce(l.request_id, w.request_ids[1]), l.identity_hash,
        l.arrival_ms, CASE WHEN l.is_voided THEN 'voided' ELSE 'cancelled'::reservation_state END,
        CASE WHEN l.is_voided THEN 'too_many_polls' END, l.quantity
    FROM leaving l LEFT JOIN (
        SELECT entry, array_agg(request_id) AS request_ids FROM left_waitlist GROUP BY entry
    ) w USING (entry)
    ON CONFLICT (concert_id, entry) DO NOTHING
    RETURNING entry, user_hash, state, reason, quantity, changed_at
), messages AS (
    INSERT INTO outbox (concert_id, entry, user_hash, state)
    SELECT $1, entry, user_hash, state FROM cancelled
)
SELECT entry, user_hash, state::text, reason, quantity,
       (extract(epoch FROM changed_at) * 1000)::bigint AS changed_at_ms
FROM cancelled";

    /// Follows aliases.
    DECIDED_RESERVATIONS finds ["reservation_pkey(concert_id, entry)"] = "
SELECT asked.entry AS asked_entry, r.entry, r.user_hash, r.state::text
FROM unnest($2::bigint[]) asked (entry)
CROSS JOIN LATERAL (
    SELECT coalesce(alias_of, a.entry) AS entry FROM reservation a
    WHERE a.concert_id = $1 AND a.entry = asked.entry LIMIT 1
) a
CROSS JOIN LATERAL (
    SELECT * FROM reservation r WHERE r.concert_id = $1 AND r.entry = a.entry LIMIT 1
) r
WHERE r.state <> 'alias'";
}

/// Why a reservation is cancelled.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CancelReason {
    /// The buyer cancels: queued or held.
    BuyerRequest,
    /// The buyer joins again for other tickets: only while queued.
    OtherTickets,
    /// A visitor leaves a gate: only while queued, because a pass cannot be taken back.
    LeavesGate,
    /// Too many polls: only while queued.
    TooManyPolls,
}

/// Result of a cancellation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CancelResult {
    /// The queued entry left the queue.
    LeftQueue,
    /// The hold ended and its tickets were released. The payment service cancels an open payment at
    /// the provider.
    HoldReleased {
        /// Payment intent.
        intent: Option<String>,
        /// Commit sequence of the release.
        commit_seq: u64,
    },
    /// The reservation already had this state and keeps it.
    Unchanged(ReservationState),
    /// The entry belongs to another buyer: the queue that assigned the caller's id was lost.
    OtherBuyer,
}

/// A reservation to cancel.
#[derive(Clone)]
pub(super) struct CancelRequest {
    pub(super) request: QueuedRequest,
    pub(super) reason: CancelReason,
}

/// Result of the attempt to leave the queue.
pub(super) enum LeaveResult {
    /// The entry has left, and this is its row.
    Left(Box<ReservationRow>),
    /// The hold with this entry has to be released.
    Held(Entry),
    /// Nothing is left to do.
    Ended(CancelResult),
}

/// Cancels a reservation. `request` comes from its signed id, which does not contain `request_id`;
/// `identity` is optional. Idempotent.
pub async fn cancel_reservation(
    db: &Db,
    concert_id: i32,
    request: &QueuedRequest,
    ending: CancelReason,
    fencing: &impl FencingSource,
) -> Result<CancelResult, DbError> {
    let alone = [CancelRequest { request: request.clone(), reason: ending }];
    Ok(match leave_queue(db, concert_id, &alone, false, fencing).await?.remove(0) {
        LeaveResult::Left(_) => CancelResult::LeftQueue,
        LeaveResult::Held(entry) => {
            release_holds(db, concert_id, &[entry], fencing).await?.remove(0)
        }
        LeaveResult::Ended(result) => result,
    })
}

/// Ends the entries that are still queued, without the concert lock. Returns one result for each
/// request. Of several requests for one entry, the first decides. `others_wait`: further
/// cancellations are in this batch or may wait behind it.
pub(super) async fn leave_queue(
    db: &Db,
    concert_id: i32,
    batch: &[CancelRequest],
    others_wait: bool,
    fencing: &impl FencingSource,
) -> Result<Vec<LeaveResult>, DbError> {
    // Without a time limit, a row may wait for as long as the allocator has the concert lock.
    let (mut pooled, mut with_turn);
    let tx = if others_wait {
        pooled = db.client().await?;
        pooled.transaction().await?
    } else {
        with_turn = db.client_for_concert(concert_id).await?;
        with_turn.transaction().await?
    };
    db_fail_point!("cancel.before_insert");
    let ((), inserted) =
        try_join!(limit_lock_waits(&tx, others_wait), insert_departures(&tx, concert_id, batch))?;
    let departures = inserted.len();

    let mut decided = Vec::new();
    if departures < batch.len() {
        let entries: Vec<i64> = batch.iter().map(|it| it.request.entry.to_i64()).collect();
        decided = query(&tx, DECIDED_RESERVATIONS.sql, &[&concert_id, &entries]).await?;
    }
    let (mut inserted, decided) = (rows_by("entry", inserted), rows_by("asked_entry", decided));
    let mut results = Vec::with_capacity(batch.len());
    for cancel in batch {
        let entry = cancel.request.entry.to_i64();
        results.push(match inserted.remove(&entry) {
            Some(row) => LeaveResult::Left(Box::new(read_departure(&row)?)),
            None => read_decided(cancel, decided.get(&entry))?,
        });
    }

    if departures == 0 {
        tx.rollback().await?;
        return Ok(results);
    }
    concert_lock::check_may_write(&tx, concert_id, fencing.fencing_token(concert_id)).await?;
    db_fail_point!("cancel.before_commit");
    tx.commit().await?;
    Ok(results)
}

/// Returns the rows of the entries that had none.
async fn insert_departures(
    tx: &Transaction<'_>,
    concert_id: i32,
    batch: &[CancelRequest],
) -> Result<Vec<Row>, DbError> {
    let mut seen = HashSet::default();
    let first: Vec<_> = batch.iter().filter(|it| seen.insert(it.request.entry)).collect();
    let entries: Vec<i64> = first.iter().map(|it| it.request.entry.to_i64()).collect();
    let users: Vec<Uuid> = first.iter().map(|it| it.request.user.to_uuid()).collect();
    let request_ids: Vec<Option<Uuid>> = first.iter().map(|it| it.request.request_id).collect();
    let identities: Vec<Option<Uuid>> =
        first.iter().map(|it| it.request.identity.map(IdentityHash::to_uuid)).collect();
    let arrivals: Vec<i64> = first.iter().map(|it| to_i64(it.request.arrival_ms)).collect();
    let voided: Vec<bool> =
        first.iter().map(|it| it.reason == CancelReason::TooManyPolls).collect();
    let quantities: Vec<i16> = first.iter().map(|it| to_i16(it.request.quantity)).collect();

    let values: [&(dyn ToSql + Sync); 8] =
        [&concert_id, &entries, &users, &request_ids, &identities, &arrivals, &voided, &quantities];
    query(tx, LOCK_ENTRIES.sql, &[&vec![concert_id; entries.len()], &entries]).await?;
    query(tx, LEAVE_QUEUE.sql, &values).await
}

fn read_departure(row: &Row) -> Result<ReservationRow, DbError> {
    Ok(ReservationRow {
        entry: row.entry()?,
        user: row.user(),
        state: row.state()?,
        reason: row.get("reason"),
        tier: None,
        product: None,
        quantity: row.small("quantity"),
        first_seat: None,
        seats: Vec::new(),
        amount: None,
        prices: ChosenPrices::default(),
        hold_expires_at_ms: None,
        pay_opens_at_ms: None,
        more_time_available: false,
        last_payment: None,
        card_charge: None,
        tickets: Vec::new(),
        refunded_tickets: Vec::new(),
        has_contact: false,
        awaits_discount: false,
        is_unseen: false,
        changed_at_ms: row.number("changed_at_ms"),
    })
}

fn read_decided(cancel: &CancelRequest, row: Option<&Row>) -> Result<LeaveResult, DbError> {
    let Some(own) = row.filter(|row| row.user() == cancel.request.user) else {
        return Ok(LeaveResult::Ended(CancelResult::OtherBuyer));
    };
    let state = own.state()?;
    if cancel.reason == CancelReason::BuyerRequest && state.is_hold() {
        return Ok(LeaveResult::Held(own.entry()?));
    }
    Ok(LeaveResult::Ended(CancelResult::Unchanged(state)))
}

/// Cancels the reservations that are still held, under one concert lock. Returns one result for
/// each entry.
pub(super) async fn release_holds(
    db: &Db,
    concert_id: i32,
    entries: &[Entry],
    fencing: &impl FencingSource,
) -> Result<Vec<CancelResult>, DbError> {
    let entries: Vec<i64> = entries.iter().map(|entry| entry.to_i64()).collect();
    let mut client = db.client_for_concert(concert_id).await?;
    let tx = client.transaction().await?;
    let lock_rows = tx.prepare_cached(LOCK_RESERVATIONS.sql).await?;
    let release = tx.prepare_cached(RELEASE_HOLDS.sql).await?;

    let locked = concert_lock::lock(&tx, concert_id, fencing.fencing_token(concert_id)).await?;
    let to_lock: [&(dyn ToSql + Sync); 2] = [&concert_id, &entries];
    let to_release: [&(dyn ToSql + Sync); 3] = [&concert_id, &locked.commit_seq, &entries];
    // Sent in this order, because the statements are prepared.
    let ((), before, released) = try_join!(
        limit_lock_waits(&tx, entries.len() > 1),
        async { Ok::<_, DbError>(tx.query(&lock_rows, &to_lock).await?) },
        async { Ok::<_, DbError>(tx.query(&release, &to_release).await?) },
    )?;
    if released.is_empty() {
        tx.rollback().await?;
    } else {
        db_fail_point!("cancel.before_commit");
        tx.commit().await?;
    }

    let (before, mut released) = (rows_by("entry", before), rows_by("entry", released));
    let commit_seq = to_u64(locked.commit_seq);
    let mut results = Vec::with_capacity(entries.len());
    for entry in &entries {
        let state = before.get(entry).map(|row| row.state()).transpose()?;
        results.push(match (released.remove(entry), state) {
            (Some(row), _) => CancelResult::HoldReleased { intent: row.get("intent"), commit_seq },
            // The batch has this entry twice.
            (None, Some(state)) if state.is_hold() => {
                CancelResult::Unchanged(ReservationState::Cancelled)
            }
            (None, Some(state)) => CancelResult::Unchanged(state),
            (None, None) => CancelResult::OtherBuyer,
        });
    }
    Ok(results)
}

async fn limit_lock_waits(tx: &Transaction<'_>, others_wait: bool) -> Result<(), DbError> {
    if others_wait {
        let wait_ms = limits::SHARED_LOCK_WAIT_MAX.as_millis();
        let set = format!("SET LOCAL lock_timeout = {wait_ms}");
        tx.batch_execute(&set).await?;
    }
    Ok(())
}

fn rows_by(column: &str, rows: Vec<Row>) -> HashMap<i64, Row> {
    rows.into_iter().map(|row| (row.get::<_, i64>(column), row)).collect()
}
