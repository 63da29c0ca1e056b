//! Decides and writes one batch of a concert in one SQL transaction.

use super::buyer_check::BuyerCheck;
use super::{BATCH_MAX, decide};
use crate::db::allocate::{
    AllocatorConnection, CursorMove, Hold, PrefetchedReservations, QueuedRequest, UserReservation,
};
use crate::db::concert_lock::FencingSource as _;
use crate::db::concerts::ConcertRow;
use crate::db::{DbError, db_fail_point, to_u64};
use crate::fencing::services::RegionServices;
use crate::payments::pace::opening_delay;
use tokio::sync::Notify;

/// Limit of the waitlist.
#[derive(Debug, Clone, Copy)]
pub(super) struct WaitlistLimit {
    /// Entries on the waitlist now.
    pub(super) waitlist: u64,
    /// Entries allowed in addition to the number of unsold tickets.
    pub(super) extra_max: u64,
}

/// A batch to decide.
pub(super) struct BatchInput<'a> {
    /// Answers of the other regions about the buyers.
    pub(super) check: &'a BuyerCheck,
    /// Requests from the queue.
    pub(super) requests: &'a [QueuedRequest],
    /// The buyers' reservations, if they were prefetched.
    pub(super) prefetched: Option<&'a PrefetchedReservations>,
}

/// Result of one transaction.
#[derive(Default)]
pub(super) struct BatchResult {
    /// Requests that were put on hold, rejected or added to the waitlist.
    pub(super) decided: usize,
    /// Requests that were added to the waitlist.
    pub(super) waitlisted: usize,
    /// Requests that stay in the queue, counted from the end of the batch.
    pub(super) undecided: usize,
    /// No tier has tickets left.
    pub(super) no_stock: bool,
    /// The concert's definition changed since it was read; nothing was written.
    pub(super) definition_changed: bool,
    /// The transaction was committed, and has withdrawn the hold intent.
    pub(super) is_committed: bool,
    /// Cursors to trim in Redis.
    pub(super) cursors: Vec<CursorMove>,
    /// Commit sequence of the transaction, if exactly `rows` were written.
    pub(super) exact_commit_seq: Option<i64>,
    pub(super) rows: Vec<UserReservation>,
}

/// Decides and writes one batch. Notifies `writing` when only rows are left to write.
pub(super) async fn run_transaction(
    services: &RegionServices,
    connection: &AllocatorConnection,
    concert: &ConcertRow,
    input: BatchInput<'_>,
    waitlist_limit: WaitlistLimit,
    writing: &Notify,
) -> Result<BatchResult, DbError> {
    let BatchInput { check, requests, prefetched } = input;
    let id = concert.concert_id;
    let mut snapshot = connection
        .open(id, services.fencing_token(id), requests, prefetched, BATCH_MAX as i64)
        .await?;
    let definition_changed = snapshot.version != concert.version;
    // The region's autonomy may have ended while the batch waited for other regions or for a slot.
    if definition_changed || snapshot.sale_ended || !services.arbiter_lease.may_hold() {
        connection.roll_back().await?;
        return Ok(BatchResult {
            undecided: requests.len(),
            no_stock: snapshot.sale_ended,
            definition_changed,
            ..BatchResult::default()
        });
    }
    let mut all = std::mem::take(&mut snapshot.waitlist);
    let from_waitlist = all.len();
    // If the waitlist fills the batch, the queue has its turn in the next one.
    let room = BATCH_MAX.saturating_sub(from_waitlist).min(requests.len());
    all.extend_from_slice(&requests[..room]);
    let unsold: u64 = snapshot.stock.iter().map(|tier| tier.unsold()).sum();
    let room =
        unsold.saturating_add(waitlist_limit.extra_max).saturating_sub(waitlist_limit.waitlist);
    let outcome = decide::decide(
        &concert.definition,
        &snapshot,
        check,
        &all,
        from_waitlist,
        room,
        rand::random::<f64>,
    );
    let from_queue = outcome.taken.saturating_sub(from_waitlist);
    let mut decided = outcome.decided;
    if snapshot.has_provider_limit {
        pace_payments(connection, &mut decided.holds).await?;
    }
    let mut result = BatchResult {
        decided: decided.holds.len()
            + decided.non_holds.len()
            + decided.waitlisted.len()
            + decided.rejected_by_range.len(),
        waitlisted: decided.waitlisted.len(),
        undecided: requests.len() - from_queue,
        no_stock: outcome.no_stock,
        ..BatchResult::default()
    };
    if decided.is_empty() {
        connection.roll_back().await?;
        return Ok(result);
    }
    let whole = connection.commit(id, &snapshot, &all, &decided, writing).await?;
    services.note_commit_seq(id, to_u64(snapshot.locked.commit_seq));
    db_fail_point!("allocator.after_note");
    result.is_committed = true;
    result.exact_commit_seq = whole.then_some(snapshot.locked.commit_seq);
    result.rows = decided.new_reservations(&all);
    result.cursors = decided.cursors;
    Ok(result)
}

/// Gives each hold with a price the time from which it can be paid, if the provider has a limit.
async fn pace_payments(
    connection: &AllocatorConnection,
    holds: &mut [Hold],
) -> Result<(), DbError> {
    let priced: Vec<&mut Hold> = holds.iter_mut().filter(|hold| hold.amount > 0).collect();
    if priced.is_empty() {
        return Ok(());
    }
    let Some(openings) = connection.reserve_openings(priced.len()).await? else { return Ok(()) };
    for (number, hold) in (0..).zip(priced) {
        hold.opens_after_ms = opening_delay(openings, number).as_millis() as i64;
    }
    Ok(())
}
