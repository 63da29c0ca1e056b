//! Decides the next batch of one concert: reads its queue, asks the other regions, runs the
//! transaction and trims Redis.

use super::AllocatorState;
use super::allocate::{CursorMove, StockPreview};
use super::allocated_concert::AllocatedConcert;
use super::announcer::BuyerAnnouncer;
use super::buyer_check::{
    BuyerCheck, ServableRequests, check_buyers, deferred_queue_entries_needed, end_check,
};
use super::connections::SpareConnections;
use super::lanes::TurnSlot;
use super::prepared_batch::PreparedBatch;
use super::shared_transactions::SharedTransactions;
use super::transaction::{BatchInput, BatchResult, DeferredLimit, run_transaction};
use super::won_seats::WonSeats;
use crate::fencing::services::{RegionServices, RegionServicesError};
use crate::limits;
use futures::future::try_join_all;
use queue::QueueEntry;
use std::sync::Arc;
use std::time::{Duration, Instant};
use store::concerts::ConcertRow;
use store::db::db_fail_point;
use tokio::sync::Notify;

/// Requests per batch. Each batch takes the concert lock once.
pub const BATCH_MAX: usize = 2_000;
/// Pause between batches that were not full.
pub const BATCH_WAIT: Duration = Duration::from_millis(50);

/// Full batches that are trimmed from Redis together, because each trim costs an fsync there.
const TRIM_EVERY: usize = 8;

/// Decides batches of any concert, several at once. Cheap to clone.
#[derive(Clone)]
pub(super) struct BatchDecider {
    pub(super) services: Arc<RegionServices>,
    pub(super) allocator: Arc<AllocatorState>,
    /// `None` in a region without others.
    pub(super) announcer: Option<BuyerAnnouncer>,
    pub(super) connections: Arc<SpareConnections>,
    pub(super) shared: SharedTransactions,
    pub(super) deferred_queue_max: u64,
    /// See [`sale::presence::QUEUE_WAIT_MAX_MS`].
    pub(super) queue_wait_max_ms: u64,
}

/// When a concert needs its next batch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum NextBatch {
    /// Without a pause.
    AtOnce,
    /// After the usual pause.
    Soon,
    /// When buyers join or tickets move.
    AfterChange,
    /// When its definition has been read again.
    AfterHousekeeping,
}

/// The answers about the buyers of a batch.
struct CheckedBatch {
    check: BuyerCheck,
    /// Requests to decide at most.
    size_max: usize,
    only_defers: bool,
}

/// Result of [`BatchDecider::decide_batch`].
#[derive(Debug, Clone, Copy)]
pub(super) struct BatchProgress {
    /// Requests that were decided.
    pub(super) decided: usize,
    pub(super) next: NextBatch,
}

impl BatchProgress {
    fn none(next: NextBatch) -> Self {
        Self { decided: 0, next }
    }
}

impl BatchDecider {
    /// Decides one batch of a concert. If no tickets are left, moves requests to the deferred
    /// queue. After an error, drop `state`.
    pub(super) async fn decide_batch(
        &self,
        state: &mut AllocatedConcert,
        slot: &mut TurnSlot<'_>,
    ) -> Result<BatchProgress, RegionServicesError> {
        let progress = self.serve(state, slot).await?;
        let may_write = !state.concert.sale_paused && self.services.may_allocate();
        let is_due = state.deferred_at.is_none_or(|at| at.elapsed() >= limits::DEFERRING_PAUSE);
        if state.no_stock && !state.is_idle() && may_write && is_due {
            state.deferred_at = Some(Instant::now());
            Box::pin(self.move_to_deferred_queue(state, slot)).await?;
        }
        Ok(progress)
    }

    /// Moves requests that have waited for some time into the table, which notes their buyers'
    /// signs of life. Those without a place there stay in the queue. An overloaded node waits.
    async fn move_to_deferred_queue(
        &self,
        state: &mut AllocatedConcert,
        slot: &mut TurnSlot<'_>,
    ) -> Result<(), RegionServicesError> {
        let (id, hold_ms) = (state.concert.concert_id, state.concert.definition.hold_ms);
        let is_old = |it: &QueueEntry| it.arrival_ms + self.queue_wait_max_ms <= state.now_ms;
        state.merged_queue.put_back(state.next.take().map_or_else(Vec::new, |next| next.taken));
        if !state.merged_queue.heads().any(is_old)
            || self.allocator.hold_pace.allowed(id, hold_ms).is_some()
        {
            return Ok(());
        }

        state.merged_queue.refill(&self.services.queue).await?;
        let mut taken = state.merged_queue.take(BATCH_MAX);
        state.merged_queue.put_back(taken.split_off(taken.partition_point(is_old)));
        let check =
            CheckedBatch { check: BuyerCheck::of_nobody(), size_max: BATCH_MAX, only_defers: true };
        self.decide_taken(state, PreparedBatch::of(taken), check, slot).await.map(drop)
    }

    /// Decides one batch, if the concert has open requests and available tickets.
    async fn serve(
        &self,
        state: &mut AllocatedConcert,
        slot: &mut TurnSlot<'_>,
    ) -> Result<BatchProgress, RegionServicesError> {
        let services = &*self.services;
        let closed = state.concert.closed_at_ms.is_some();
        if state.concert.sale_paused || closed || !services.may_allocate() {
            trim_all(services, state).await?;
            return Ok(BatchProgress::none(NextBatch::AfterChange));
        }
        let Some(size_max) = self.limit_batch(state) else {
            return Ok(BatchProgress::none(NextBatch::Soon));
        };
        if state.is_idle() {
            state.merged_queue.refill(&services.queue).await?;
        }
        let is_gate = state.concert.definition.gate.is_some();
        let (available, deferred_queue) = if state.no_stock || state.is_idle() || is_gate {
            self.check_stock_and_deferred_queue(&state.concert).await?
        } else {
            (BATCH_MAX, true)
        };
        if available == 0 {
            state.no_stock = true;
            trim_all(services, state).await?;
            self.notify_arbiters(state, deferred_queue || !state.is_idle());
            return Ok(BatchProgress::none(NextBatch::AfterChange));
        }
        // A few returned tickets need only the head of a long queue. The surplus is for requests
        // that take none.
        let size = if state.no_stock { available + limits::HOT_BATCH_MIN } else { BATCH_MAX };
        let size = size.min(size_max);
        let mut batch =
            state.next.take().unwrap_or_else(|| PreparedBatch::of(state.merged_queue.take(size)));
        if batch.taken.len() < limits::HOT_BATCH_MIN && !state.is_idle() {
            // If the shards were read in several calls, as in a Redis Cluster, their newest entries
            // can be merged only after another read. That costs less than a second transaction.
            state.merged_queue.put_back(batch.taken);
            state.merged_queue.refill(&services.queue).await?;
            batch = PreparedBatch::of(state.merged_queue.take(size));
        }
        if batch.taken.is_empty() && !deferred_queue {
            if std::mem::take(&mut state.no_stock) {
                // Tickets were returned and no request here needs them; another region may.
                services.arbiter_lease.request_report();
            }
            trim_all(services, state).await?;
            let next = if state.is_idle() { NextBatch::AfterChange } else { NextBatch::Soon };
            return Ok(BatchProgress::none(next));
        }
        let check = self.check_batch(state, &mut batch, size_max, slot).await?;
        self.decide_taken(state, batch, check, slot).await
    }

    /// Requests in the concert's next batch: few while buyers could not use their holds, because
    /// payments fail to open or polls wait. `None` if the batch has to wait.
    fn limit_batch(&self, state: &mut AllocatedConcert) -> Option<usize> {
        let ConcertRow { concert_id, definition, .. } = &state.concert;
        // A gate has its own pace, and the winners of a draw get a mail.
        let has_polls = definition.gate.is_none() && state.concert.draw.is_none();
        let paced = self.allocator.hold_pace.allowed(*concert_id, definition.hold_ms);
        let is_failing = self.services.payment_pace.opening_watch().is_failing();
        let (size_max, pause) = match paced.filter(|holds| has_polls && *holds < BATCH_MAX) {
            _ if is_failing && state.has_prices() => {
                (limits::SLOWED_BATCH_MAX, limits::SLOWED_BATCH_PAUSE)
            }
            Some(holds) => (holds, limits::PACED_BATCH_PAUSE),
            None => {
                state.slowed_at = None;
                return Some(BATCH_MAX);
            }
        };
        if size_max == 0 || state.slowed_at.is_some_and(|at| at.elapsed() < pause) {
            return None;
        }
        state.slowed_at = Some(Instant::now());
        Some(size_max)
    }

    /// Decides a batch that was taken from the queue, and puts back what stays undecided.
    async fn decide_taken(
        &self,
        state: &mut AllocatedConcert,
        PreparedBatch { taken, requests, prefetched }: PreparedBatch,
        CheckedBatch { check, size_max, only_defers }: CheckedBatch,
        slot: &mut TurnSlot<'_>,
    ) -> Result<BatchProgress, RegionServicesError> {
        let full = taken.len() >= BATCH_MAX / 2 && !only_defers;
        let (concert, products) = (state.concert.clone(), state.products.clone());
        let deferred_queue_limit =
            DeferredLimit { taken: state.bound.taken.clone(), extra_max: self.deferred_queue_max };
        let input = Arc::new(BatchInput {
            concert,
            products,
            check,
            requests,
            prefetched,
            deferred_queue_limit,
            size_max,
            only_defers,
        });
        let written = self.write_batch(state, &input, full, slot).await;
        if !written.as_ref().is_ok_and(|(batch, _)| batch.is_committed) {
            end_check(&self.services, &input.check).await;
        }
        let (batch, mut next) = written?;
        state.note_cursors(batch.cursors);
        if let (Some(prefetched), Some(commit_seq)) =
            (next.as_mut().and_then(|next| next.prefetched.as_mut()), batch.exact_commit_seq)
        {
            prefetched.note_own_batch(commit_seq, batch.rows);
        }
        if batch.undecided > 0 {
            // Undecided entries go back in front of those that were read after them.
            state.merged_queue.put_back(next.take().map_or_else(Vec::new, |next| next.taken));
            let decided = input.requests.len() - batch.undecided;
            state.merged_queue.put_back(taken.into_iter().skip(decided).collect());
        }
        state.next = next;
        state.deferred_queue += batch.deferred as u64;
        if batch.is_committed {
            state.bound.taken = batch.places_taken;
            self.allocator.hold_pace.note_holds(state.concert.concert_id, batch.holds);
        }
        state.no_stock = batch.no_stock;
        if batch.no_stock || batch.deferred == 0 {
            state.notified_arbiters = false;
        }
        self.notify_arbiters(state, batch.deferred > 0 || (batch.no_stock && !state.is_idle()));
        let next = if batch.definition_changed {
            NextBatch::AfterHousekeeping
        } else if batch.no_stock {
            NextBatch::AfterChange
        } else if full || batch.decided >= BATCH_MAX / 2 {
            NextBatch::AtOnce
        } else if batch.decided > 0 || !state.is_idle() || state.busy_buyers.any() {
            NextBatch::Soon
        } else {
            NextBatch::AfterChange
        };
        Ok(BatchProgress { decided: batch.decided, next })
    }

    /// Asks the other regions about the buyers who may get tickets next. Leaves the rest of the
    /// batch in the queue.
    async fn check_batch(
        &self,
        state: &mut AllocatedConcert,
        batch: &mut PreparedBatch,
        mut size_max: usize,
        slot: &mut TurnSlot<'_>,
    ) -> Result<CheckedBatch, RegionServicesError> {
        let Some(announcer) = &self.announcer else {
            return Ok(CheckedBatch { check: BuyerCheck::default(), size_max, only_defers: false });
        };
        let id = state.concert.concert_id;
        let connection = self.connections.take().await?;
        let mut stock = connection.preview_of(&state.concert).await?;
        // The free seats may be those of any winner, so their number must not end the search.
        if WonSeats::apply_to(&state.concert) {
            stock.available = vec![u64::MAX];
        }
        let needed = deferred_queue_entries_needed(&stock, &state.busy_buyers);
        let deferred_queue = match stock.has_deferred_queue {
            true => connection.preview_deferred_queue(id, needed as i64).await?,
            false => Vec::new(),
        };
        self.connections.put_back(connection);
        // The queue must not overtake the entries that were not read.
        if deferred_queue.len() >= needed {
            size_max = size_max.min(needed);
        }
        let (products, busy) = (&state.products, &mut state.busy_buyers);
        let servable =
            ServableRequests::find(&stock, products, &deferred_queue, &batch.requests, busy);
        let decided_now = servable.queued;
        let check = check_buyers(announcer, slot, busy, &state.concert, &servable).await?;
        batch.requests.truncate(decided_now);
        state.merged_queue.put_back(batch.taken.split_off(decided_now));
        Ok(CheckedBatch { check, size_max, only_defers: false })
    }

    /// Writes one batch: together with others if it is small and they wait too, otherwise alone.
    async fn write_batch(
        &self,
        state: &mut AllocatedConcert,
        input: &Arc<BatchInput>,
        full: bool,
        slot: &mut TurnSlot<'_>,
    ) -> Result<(BatchResult, Option<PreparedBatch>), RegionServicesError> {
        // A deferred queue can fill a batch, or leave it with nothing to write.
        let is_small =
            (1..limits::HOT_BATCH_MIN).contains(&input.requests.len()) && state.deferred_queue == 0;
        if is_small && slot.is_lane_crowded() {
            let shared = self.shared.try_write(input.clone());
            let meanwhile = trim_all(&self.services, state);
            let both = futures::future::join(shared, meanwhile);
            let (batch, trimmed) = slot.release_during(both).await;
            trimmed?;
            if let Some(batch) = batch {
                return Ok((batch, None));
            }
        }
        self.write_alone(state, input, full, slot).await
    }

    /// Writes one batch. Meanwhile prepares the next one and trims decided entries from Redis.
    async fn write_alone(
        &self,
        state: &mut AllocatedConcert,
        input: &Arc<BatchInput>,
        full: bool,
        slot: &mut TurnSlot<'_>,
    ) -> Result<(BatchResult, Option<PreparedBatch>), RegionServicesError> {
        let connection = self.connections.take().await?;
        let trims =
            if full && state.untrimmed_batches < TRIM_EVERY { vec![] } else { state.take_trims() };
        let services = &*self.services;
        let (concert, merged_queue) = (&state.concert, &mut state.merged_queue);
        // The next batch is prepared only once this one has nothing but rows left to write: before
        // that, both would compete for the processor while the concert lock is held.
        let writing = Notify::new();
        let transaction =
            run_transaction(services, &connection, std::slice::from_ref(input), None, &writing);
        let meanwhile = async {
            slot.release_if_stalled(Box::pin(writing.notified())).await;
            let next = async {
                // Tickets or buyers have run out, so a prefetch would be outdated before its use.
                if !full {
                    if !merged_queue.is_empty() {
                        merged_queue.refill(&services.queue).await?;
                    }
                    return Ok::<_, RegionServicesError>(None);
                }
                PreparedBatch::read(services, &connection, concert.concert_id, merged_queue).await
            };
            tokio::join!(next, trim(services, concert, trims))
        };
        let (done, (next, trimmed)) = tokio::join!(transaction, meanwhile);
        let batch = match done {
            Ok(mut batches) => batches.remove(0),
            Err(error) => {
                services.halt_if_rolled_back(&concert.concert, &error).await?;
                return Err(error.into());
            }
        };
        let next = next?;
        self.connections.put_back(connection);
        trimmed?;
        Ok((batch, next))
    }

    /// Notifies the arbiters once when buyers wait for tickets that this region does not have.
    fn notify_arbiters(&self, state: &mut AllocatedConcert, buyers_wait: bool) {
        if buyers_wait && !state.notified_arbiters {
            self.services.arbiter_lease.request_report();
        }
        state.notified_arbiters = buyers_wait;
    }

    /// Returns the number of available tickets, and whether the deferred queue has entries.
    async fn check_stock_and_deferred_queue(
        &self,
        concert: &ConcertRow,
    ) -> Result<(usize, bool), RegionServicesError> {
        let connection = self.connections.take().await?;
        let StockPreview { available, has_deferred_queue, .. } =
            connection.preview_of(concert).await?;
        self.connections.put_back(connection);
        Ok((available.iter().sum::<u64>() as usize, has_deferred_queue))
    }
}

/// Trims everything that is decided in SQL and still in Redis.
async fn trim_all(
    services: &RegionServices,
    state: &mut AllocatedConcert,
) -> Result<(), RegionServicesError> {
    let trims = state.take_trims();
    trim(services, &state.concert, trims).await
}

/// Removes decided entries from Redis, in all shards at once.
async fn trim(
    services: &RegionServices,
    concert: &ConcertRow,
    trims: Vec<CursorMove>,
) -> Result<(), RegionServicesError> {
    let trim_shard = |CursorMove { shard, generation, to_seq, .. }| async move {
        services.queue.trim(concert.queue(), shard, generation, to_seq, false).await?;
        db_fail_point!("allocator.between_trims");
        Ok::<_, RegionServicesError>(())
    };
    try_join_all(trims.into_iter().map(trim_shard)).await.map(drop)
}
