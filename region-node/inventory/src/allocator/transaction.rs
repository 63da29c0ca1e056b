//! Decides and writes batches in one SQL transaction: one batch of a concert, or small batches of
//! several concerts.

use super::allocate::{
    AllocatorConnection, BatchDecision, BatchSnapshot, BatchToRead, BatchToWrite, CursorMove,
    PrefetchedReservations, QueuedRequest, UserReservation,
};
use super::buyer_check::BuyerCheck;
use super::deferred_queue_places::{DeferredPlaces, TakenPlaces};
use super::sale_products::SaleProducts;
use super::{BATCH_MAX, decide};
use crate::fencing::services::RegionServices;
use futures::future::BoxFuture;
use metrics::{counter, histogram};
use std::sync::Arc;
use std::time::{Duration, Instant};
use store::concerts::ConcertRow;
use store::concerts::concert_lock::FencingSource as _;
use store::db::{DbError, db_fail_point, to_u64};
use store::payment_pace::opening_delay;
use store::seat_maps::filled_from_middle;
use tokio::sync::Notify;

/// Limit of the deferred queue.
#[derive(Debug)]
pub(super) struct DeferredLimit {
    /// Places that are taken now, by tier.
    pub(super) taken: Vec<TakenPlaces>,
    /// Entries allowed in addition to the number of unsold tickets.
    pub(super) extra_max: u64,
}

/// A batch to decide.
pub(super) struct BatchInput {
    pub(super) concert: ConcertRow,
    pub(super) products: Arc<SaleProducts>,
    /// Answers of the other regions about the buyers.
    pub(super) check: BuyerCheck,
    /// Requests from the queue.
    pub(super) requests: Vec<QueuedRequest>,
    /// The buyers' reservations, if they were prefetched.
    pub(super) prefetched: Option<PrefetchedReservations>,
    pub(super) deferred_queue_limit: DeferredLimit,
    /// Requests to decide at most, from the deferred queue and the queue together.
    pub(super) size_max: usize,
    /// The batch holds nothing, and only moves requests from the queue to the deferred queue.
    pub(super) only_defers: bool,
}

/// Result of one batch.
#[derive(Default)]
pub(super) struct BatchResult {
    /// Requests that were put on hold, rejected or added to the deferred queue.
    pub(super) decided: usize,
    /// Requests that were put on hold.
    pub(super) holds: usize,
    /// Requests that were added to the deferred queue.
    pub(super) deferred: usize,
    /// Places in the deferred queue that are taken afterwards, by tier.
    pub(super) places_taken: Vec<TakenPlaces>,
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

/// A batch that is decided under its concert lock, and not yet written.
struct PendingBatch {
    snapshot: BatchSnapshot,
    /// Requests from the deferred queue, then those from the queue.
    requests: Vec<QueuedRequest>,
    decided: BatchDecision,
    result: BatchResult,
}

/// Decides and writes batches of different concerts, and returns a result for each. Writes all or
/// none: if one has nothing to write, no result is committed, and only that one is meaningful.
/// Notifies `writing` when only rows are left to write. After an error, drop the connection.
pub(super) async fn run_transaction(
    services: &RegionServices,
    connection: &AllocatorConnection,
    inputs: &[Arc<BatchInput>],
    lock_wait_max: Option<Duration>,
    writing: &Notify,
) -> Result<Vec<BatchResult>, DbError> {
    let began = Instant::now();
    let done = decide_and_write(services, connection, inputs, lock_wait_max, writing).await;
    if done.is_err() {
        // Rolls back at once to free the concert locks. The result is ignored: a broken connection
        // rolls back by itself.
        let _ = connection.roll_back().await;
    }
    writing.notify_one();
    let results = done?;
    let committed = results.iter().filter(|batch| batch.is_committed);
    let deferred = committed.clone().map(|it| it.deferred as u64);
    let decided = committed.map(|it| it.decided as u64);
    histogram!("boxoffice_allocator_batch_duration_seconds").record(began.elapsed());
    counter!("boxoffice_allocator_waitlisted_total").increment(deferred.sum());
    counter!("boxoffice_allocator_decided_total").increment(decided.sum());
    Ok(results)
}

fn decide_and_write<'a>(
    services: &'a RegionServices,
    connection: &'a AllocatorConnection,
    inputs: &'a [Arc<BatchInput>],
    lock_wait_max: Option<Duration>,
    writing: &'a Notify,
) -> BoxFuture<'a, Result<Vec<BatchResult>, DbError>> {
    Box::pin(async move {
        let to_read: Vec<_> = inputs.iter().map(|input| input.to_read(services)).collect();
        let mut halls = Vec::new();
        for input in inputs {
            halls.push(filled_from_middle(&services.db, input.concert.definition.seat_map).await?);
        }
        let size_max = inputs.iter().map(|input| input.size_max).max().unwrap_or(BATCH_MAX);
        let asked = std::time::Instant::now();
        let mut snapshots = connection.open(&to_read, size_max as i64, lock_wait_max).await?;
        let is_on_time =
            snapshots.first().is_none_or(|it| services.db.clock().accepts(asked, it.now_ms()));
        for ((input, snapshot), from_middle) in inputs.iter().zip(&mut snapshots).zip(halls) {
            snapshot.from_middle = from_middle;
            snapshot.gate = connection.read_gate(&input.concert).await?;
            snapshot.won_seats = connection.read_won_seats(&input.concert).await?;
        }
        // The region's autonomy may have ended while the batches waited for other regions or a
        // slot.
        let may_hold = is_on_time && services.may_allocate();
        let mut batches: Vec<PendingBatch> = inputs
            .iter()
            .zip(snapshots)
            .map(|(input, read)| input.decide(read, may_hold))
            .collect();
        if batches.iter().any(|batch| batch.decided.is_empty()) {
            connection.roll_back().await?;
            return Ok(batches.into_iter().map(|batch| batch.result).collect());
        }
        pace_payments(connection, &mut batches).await?;
        let to_write: Vec<_> = (to_read.iter().zip(&batches))
            .map(|(read, PendingBatch { snapshot, requests, decided, .. })| BatchToWrite {
                concert_id: read.concert_id,
                snapshot,
                requests,
                decided,
            })
            .collect();
        if common::fail_points::is_switched_off("allocator.atomic_cursors") {
            AllocatorConnection::write_cursors_apart(&services.db, &to_write).await?;
        }
        let is_whole = connection.commit(&to_write, writing).await?;
        for batch in to_write {
            services.note_commit_seq(batch.concert_id, to_u64(batch.snapshot.locked.commit_seq));
        }
        db_fail_point!("allocator.after_note");
        let committed = |PendingBatch { snapshot, requests, decided, result }| BatchResult {
            is_committed: true,
            exact_commit_seq: is_whole.then_some(snapshot.locked.commit_seq),
            rows: decided.new_reservations(&requests),
            cursors: decided.cursors,
            ..result
        };
        Ok(batches.into_iter().map(committed).collect())
    })
}

impl BatchInput {
    fn to_read(&self, services: &RegionServices) -> BatchToRead<'_> {
        let concert_id = self.concert.concert_id;
        let (requests, prefetched) = (&self.requests, self.prefetched.as_ref());
        BatchToRead { concert_id, token: services.fencing_token(concert_id), requests, prefetched }
    }

    fn decide(&self, mut snapshot: BatchSnapshot, may_hold: bool) -> PendingBatch {
        let Self { concert, products, check, requests: queued, deferred_queue_limit, .. } = self;
        let mut requests = std::mem::take(&mut snapshot.deferred_queue);
        let definition_changed = snapshot.version != concert.version;
        if definition_changed || snapshot.sale_ended || !may_hold {
            let result = BatchResult {
                undecided: queued.len(),
                no_stock: snapshot.sale_ended,
                definition_changed,
                ..BatchResult::default()
            };
            return PendingBatch { snapshot, requests, decided: BatchDecision::default(), result };
        }
        if self.only_defers {
            requests.clear();
        } else if self.size_max < BATCH_MAX {
            requests.truncate(self.size_max);
        }
        let from_deferred_queue = requests.len();
        // If the deferred queue fills the batch, the queue has its turn in the next one.
        let room = self.size_max.saturating_sub(from_deferred_queue).min(queued.len());
        requests.extend_from_slice(&queued[..room]);
        let (definition, extra_max) = (&concert.definition, deferred_queue_limit.extra_max);
        let mut places =
            DeferredPlaces::new(definition, &products.table, &snapshot.stock, extra_max)
                .with_taken(&deferred_queue_limit.taken);
        let decide::DecidedBatch { mut decided, taken, no_stock } = decide::decide(
            decide::HoldTerms { definition, products, jitter: rand::random() },
            &snapshot,
            check,
            &requests,
            from_deferred_queue,
            self.only_defers,
            &mut places,
        );
        let held = decided.holds.iter().map(|hold| hold.request_index);
        let now_ms = snapshot.now_ms();
        decided.unseen = held.filter(|&n| may_give_way(concert, &requests[n], now_ms)).collect();
        let result = BatchResult {
            decided: decided.holds.len()
                + decided.non_holds.len()
                + decided.deferred.len()
                + decided.rejected_by_range.len(),
            holds: decided.holds.len(),
            deferred: decided.deferred.len(),
            places_taken: places.taken(),
            undecided: queued.len() - taken.saturating_sub(from_deferred_queue),
            no_stock,
            ..BatchResult::default()
        };
        PendingBatch { snapshot, requests, decided, result }
    }
}

/// A gate's pass cannot be taken back, and the entrants of a draw were told that they may leave.
fn may_give_way(concert: &ConcertRow, request: &QueuedRequest, now_ms: u64) -> bool {
    let entered_until_ms = concert.draw.as_ref().map_or(0, |it| it.settings.entry_closes_at.ms());
    concert.definition.gate.is_none()
        && request.arrival_ms >= entered_until_ms
        && sale::presence::is_late_hold(request.arrival_ms, now_ms)
}

/// Gives each hold with a price the time from which it can be paid, if the provider has a limit.
/// If the transaction then fails, these times stay unused, which delays later payments as long.
async fn pace_payments(
    connection: &AllocatorConnection,
    batches: &mut [PendingBatch],
) -> Result<(), DbError> {
    let limited = batches.iter_mut().filter(|batch| batch.snapshot.has_provider_limit);
    let holds = limited.flat_map(|batch| &mut batch.decided.holds);
    let priced: Vec<_> = holds.filter(|hold| hold.amount > 0).collect();
    if priced.is_empty() {
        return Ok(());
    }
    let Some(openings) = connection.reserve_openings(priced.len()).await? else { return Ok(()) };
    for (number, hold) in (0..).zip(priced) {
        hold.opens_after_ms = opening_delay(openings, number).as_millis() as i64;
    }
    Ok(())
}
