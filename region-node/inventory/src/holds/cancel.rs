//! Cancels reservations, at the buyer's request or because of too many polls.
//!
//! A queued reservation is cancelled by inserting its row: whoever inserts first, this module or
//! the allocator, decides. A held one is released under the concert lock.

use super::release;
use crate::allocator::allocate::QueuedRequest;
use region_api::{Entry, IdentityHash};
use sale::reservation_state::ReservationState;
use store::concerts::concert_lock::{self, FencingSource};
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _, db_fail_point, execute, to_i16, to_i64, to_u64};

statements! {
    LEAVE_QUEUE finds ["waitlist_pkey(concert_id, entry)"] = "
WITH left_waitlist AS (
    DELETE FROM waitlist
    WHERE concert_id = $1 AND entry = $2 AND user_hash = $3 RETURNING request_id
), cancelled AS (
    INSERT INTO reservation
        (concert_id, entry, user_hash, request_id, identity_hash, arrival_ms, state, reason,
            quantity)
    SELECT $1, $2, $3, coalesce($4::uuid, (SELECT request_id FROM left_waitlist LIMIT 1)), $5, $6,
        $7::text::reservation_state, $8, $9
    ON CONFLICT (concert_id, entry) DO NOTHING
    RETURNING entry, user_hash, state
)
INSERT INTO outbox (concert_id, entry, user_hash, state)
SELECT $1, entry, user_hash, state FROM cancelled";

    OWN_RESERVATION finds ["reservation_pkey(concert_id, entry)"] = "
WITH request AS MATERIALIZED (
    SELECT concert_id, coalesce(alias_of, entry) AS entry FROM reservation
    WHERE concert_id = $1 AND entry = $2
)
SELECT r.entry, r.state::text FROM request CROSS JOIN LATERAL (
    SELECT * FROM reservation r
    WHERE r.concert_id = request.concert_id AND r.entry = request.entry LIMIT 1
) r
WHERE r.user_hash = $3 AND r.state <> 'alias'";
}

/// Why a reservation is cancelled.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CancelReason {
    /// The buyer cancels: queued or held.
    BuyerRequest,
    /// The buyer joins again for other tickets: only while queued.
    OtherTickets,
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

/// Cancels a reservation. `request` comes from its signed id, which does not contain `request_id`;
/// `identity` is optional. Idempotent.
pub async fn cancel_reservation(
    db: &Db,
    concert_id: i32,
    request: &QueuedRequest,
    ending: CancelReason,
    fencing: &impl FencingSource,
) -> Result<CancelResult, DbError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    db_fail_point!("cancel.before_insert");
    let (state, reason) = match ending {
        CancelReason::BuyerRequest | CancelReason::OtherTickets => ("cancelled", None),
        CancelReason::TooManyPolls => ("voided", Some("too_many_polls")),
    };
    let inserted = execute(
        &tx,
        LEAVE_QUEUE.sql,
        &[
            &concert_id,
            &request.entry.to_i64(),
            &request.user.to_uuid(),
            &request.request_id,
            &request.identity.map(IdentityHash::to_uuid),
            &to_i64(request.arrival_ms),
            &state,
            &reason,
            &to_i16(request.quantity),
        ],
    )
    .await?;
    if inserted == 1 {
        concert_lock::check_may_write(&tx, concert_id, fencing.fencing_token(concert_id)).await?;
        db_fail_point!("cancel.before_commit");
        tx.commit().await?;
        return Ok(CancelResult::LeftQueue);
    }
    // Already decided: discard the insert and look at the existing row.
    tx.rollback().await?;
    drop(client);
    end_decided(db, concert_id, request, ending, fencing).await
}

async fn end_decided(
    db: &Db,
    concert_id: i32,
    request: &QueuedRequest,
    ending: CancelReason,
    fencing: &impl FencingSource,
) -> Result<CancelResult, DbError> {
    let Some((entry, state)) = find_own(db, concert_id, request).await? else {
        return Ok(CancelResult::OtherBuyer);
    };
    if ending != CancelReason::BuyerRequest || !state.is_hold() {
        return Ok(CancelResult::Unchanged(state));
    }
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    let locked = concert_lock::lock(&tx, concert_id, fencing.fencing_token(concert_id)).await?;
    let released =
        release::release_hold(&tx, concert_id, locked.commit_seq, entry, "cancelled").await?;
    let Some(hold) = released else {
        tx.rollback().await?;
        drop(client);
        let now = find_own(db, concert_id, request).await?;
        return Ok(
            now.map_or(CancelResult::OtherBuyer, |(_, state)| CancelResult::Unchanged(state))
        );
    };
    db_fail_point!("cancel.before_commit");
    tx.commit().await?;
    Ok(CancelResult::HoldReleased { intent: hold.intent, commit_seq: to_u64(locked.commit_seq) })
}

/// Finds the buyer's own reservation for an entry; follows an alias.
async fn find_own(
    db: &Db,
    concert_id: i32,
    request: &QueuedRequest,
) -> Result<Option<(Entry, ReservationState)>, DbError> {
    let row = db
        .query_opt(
            OWN_RESERVATION.sql,
            &[&concert_id, &request.entry.to_i64(), &request.user.to_uuid()],
        )
        .await?;
    row.map(|row| Ok((row.entry()?, row.state()?))).transpose()
}
