//! One turn of one concert: housekeeping if it is due, then batches for as long as they are full.

use super::allocated_concert::AllocatedConcert;
use super::batch::{BatchDecider, NextBatch};
use super::deferred_queue_bound::DeferredBound;
use super::lanes::{TurnLanes, TurnSlot};
use super::sale_products::SaleProducts;
use super::{BATCH_WAIT, housekeeping};
use crate::fencing::generations::{self, QueueState};
use crate::fencing::services::{RegionServicesError, backoff};
use crate::limits;
use std::sync::Arc;
use std::time::{Duration, Instant};
use store::concerts::concert_activity::ConcertStamp;
use store::concerts::{self, ConcertRow};
use store::db::DbError;
use tokio::sync::Notify;

/// Interval of housekeeping while buyers join or wait.
const HOUSEKEEPING_INTERVAL: Duration = Duration::from_secs(1);
/// Housekeeping is not postponed for batches if the last one is older than this.
const HOUSEKEEPING_GAP_MAX: Duration = Duration::from_secs(3);
/// How long after a mark the queue is read in every round: until the next mark would have come.
const READ_AFTER_MARK: Duration = Duration::from_millis(700);
/// How long after a mark its joins may still arrive in Redis. Housekeeping finds these.
const JOINS_AFTER_MARK: Duration = Duration::from_secs(3);
/// How long after its opening a prepared sale stays prepared without any buyer.
const PREPARED_AFTER_OPENING: Duration = Duration::from_secs(10);
/// How long a sale stays hot after a batch of [`limits::HOT_BATCH_MIN`].
const HOT_FOR: Duration = Duration::from_secs(5);

/// A concert that the allocator looks after, and when it needs its next turn.
pub(super) struct ScheduledConcert {
    pub(super) concert_id: i32,
    /// `None` before the first turn, after an error, and while the concert is halted or deleted.
    state: Option<AllocatedConcert>,
    /// Time of its last mark, if it has one.
    marked_at: Option<Instant>,
    stamp: Option<ConcertStamp>,
    /// When the last housekeeping and the last batch began.
    housekeeping_at: Option<Instant>,
    batch_at: Instant,
    needs_batch: bool,
    /// Entries are undecided, or not yet trimmed.
    has_work: bool,
    hot_until: Instant,
    /// Set if `state` was read for a sale that opens soon, until its first buyers come.
    prepared_until: Option<Instant>,
    /// Failed turns in a row, and the end of the pause after them.
    failures: u32,
    paused_until: Instant,
}

impl ScheduledConcert {
    pub(super) fn new(concert_id: i32) -> Self {
        let now = Instant::now();
        Self {
            concert_id,
            state: None,
            marked_at: None,
            stamp: None,
            housekeeping_at: None,
            batch_at: now,
            needs_batch: false,
            has_work: false,
            hot_until: now,
            prepared_until: None,
            failures: 0,
            paused_until: now,
        }
    }

    pub(super) fn note_mark(&mut self, age: Duration) {
        self.marked_at = Instant::now().checked_sub(age);
    }

    /// `None`: the concert was deleted.
    pub(super) fn note_stamp(&mut self, stamp: Option<ConcertStamp>) {
        let definition = |stamp: ConcertStamp| (stamp.version, stamp.is_halted);
        if stamp.map(definition) != self.stamp.map(definition) {
            self.request_housekeeping();
        } else if stamp.map(|new| new.commit_seq) != self.stamp.map(|old| old.commit_seq) {
            self.needs_batch = true;
        }
        // Work would make the scheduler mark the concert again before its next turn.
        self.has_work &= stamp.is_some();
        self.stamp = stamp;
    }

    pub(super) fn request_housekeeping(&mut self) {
        self.housekeeping_at = None;
    }

    /// Whether buyers wait.
    pub(super) fn has_work(&self) -> bool {
        self.has_work
    }

    /// Whether the concert is halted or failing, so that another turn now would be in vain.
    pub(super) fn is_stopped(&self) -> bool {
        self.failures > 0 || self.stamp.is_some_and(|stamp| stamp.is_halted)
    }

    /// Whether no turn is needed until something changes.
    pub(super) fn is_quiet(&self) -> bool {
        let is_pending = self.housekeeping_at.is_none() || self.needs_batch;
        !is_pending && !self.has_work && !self.may_have_joins() && !self.awaits_opening()
    }

    /// Whether the concert is prepared for the first buyers of its sale.
    pub(super) fn awaits_opening(&self) -> bool {
        self.prepared_until.is_some_and(|until| until > Instant::now())
    }

    fn may_have_joins(&self) -> bool {
        self.marked_at
            .zip(self.housekeeping_at)
            .is_some_and(|(mark, at)| at < mark + JOINS_AFTER_MARK)
    }

    fn needs_housekeeping(&self) -> bool {
        let is_active = self.has_work || self.may_have_joins();
        self.housekeeping_at.is_none_or(|at| is_active && at.elapsed() >= HOUSEKEEPING_INTERVAL)
    }

    /// While sales wait for slots, new buyers come first. Housekeeping has little to do for a
    /// concert in which everybody was served so far.
    fn may_postpone_housekeeping(&self) -> bool {
        !self.has_work && self.housekeeping_at.is_some_and(|at| at.elapsed() < HOUSEKEEPING_GAP_MAX)
    }

    fn has_fresh_mark(&self) -> bool {
        self.marked_at.is_some_and(|at| self.batch_at < at + READ_AFTER_MARK)
    }

    pub(super) fn needs_turn(&self) -> bool {
        // With work, the scheduler reads the stamp in every round, which shows returned tickets.
        let is_blocked = self.has_work && self.state.as_ref().is_some_and(|it| it.awaits_tickets());
        let has_new_buyers = self.has_fresh_mark() && !is_blocked;
        self.paused_until <= Instant::now()
            && (self.needs_batch || has_new_buyers || self.needs_housekeeping())
    }

    /// Runs at most `batches_max` batches. After an error the concert pauses, and then begins again
    /// with the state in SQL. `marked` tells of buyers who join while it waits for a slot.
    pub(super) async fn take_turn(
        &mut self,
        decider: &BatchDecider,
        lanes: &TurnLanes,
        marked: &Notify,
        batches_max: usize,
    ) -> Result<NextBatch, RegionServicesError> {
        let mut next = NextBatch::AtOnce;
        for _ in 0..batches_max {
            let mut slot = if self.hot_until > Instant::now() {
                lanes.enter_hot().await
            } else if self.marked_at.is_some() || self.has_work {
                lanes.enter_small().await
            } else {
                tokio::select! {
                    slot = lanes.enter_without_buyers() => slot,
                    () = marked.notified() => lanes.enter_small().await,
                }
            };
            next = match self.step(decider, &mut slot).await {
                Ok(next) => next,
                Err(error) => return self.pause_after(error),
            };
            self.failures = 0;
            let has_more = matches!(next, NextBatch::AtOnce | NextBatch::AfterHousekeeping);
            if !has_more || !decider.allocator.decides(self.concert_id) {
                break;
            }
        }
        Ok(next)
    }

    fn pause_after(
        &mut self,
        error: RegionServicesError,
    ) -> Result<NextBatch, RegionServicesError> {
        (self.state, self.housekeeping_at) = (None, None);
        self.failures += 1;
        if matches!(error, RegionServicesError::AwaitingArbiters { .. }) {
            self.paused_until = Instant::now() + BATCH_WAIT;
            return Ok(NextBatch::Soon);
        }
        self.paused_until = Instant::now() + backoff(self.failures);
        Err(error)
    }

    /// Runs housekeeping if it is due and not postponed, and decides one batch.
    async fn step(
        &mut self,
        decider: &BatchDecider,
        slot: &mut TurnSlot<'_>,
    ) -> Result<NextBatch, RegionServicesError> {
        let is_asked = std::mem::take(&mut self.needs_batch) || self.has_fresh_mark();
        // Skips housekeeping before the first batch, because many sales may open together.
        if self.has_fresh_mark() && self.prepared_until.take().is_some() {
            self.housekeeping_at = self.housekeeping_at.map(|_| Instant::now());
        }
        let is_postponed = is_asked && self.may_postpone_housekeeping() && slot.is_lane_crowded();
        if self.needs_housekeeping() && !is_postponed {
            slot.release_if_stalled(Box::pin(self.run_housekeeping(decider))).await?;
        }
        self.batch_at = Instant::now();
        // A batch also tells the arbiters if tickets have returned and nobody here needs them.
        let is_useful = |state: &&mut AllocatedConcert| is_asked || self.has_work || state.no_stock;
        let Some(state) = self.state.as_mut().filter(is_useful) else {
            return Ok(NextBatch::AfterChange);
        };
        let progress = decider.decide_batch(state, slot).await?;
        self.has_work |= !state.is_idle() || state.deferred_queue > 0;
        self.needs_batch = progress.next != NextBatch::AfterChange || !state.to_trim.is_empty();
        if progress.decided >= limits::HOT_BATCH_MIN {
            self.hot_until = Instant::now() + HOT_FOR;
        }
        if progress.next == NextBatch::AfterHousekeeping {
            self.request_housekeeping();
        }
        Ok(progress.next)
    }

    /// Reads the concert again and runs [`housekeeping`]. Keeps what was read from its queue,
    /// unless that has changed.
    async fn run_housekeeping(
        &mut self,
        decider: &BatchDecider,
    ) -> Result<(), RegionServicesError> {
        let (services, mut earlier) = (&*decider.services, self.state.take());
        (self.housekeeping_at, self.prepared_until) = (Some(Instant::now()), None);
        let concert = concerts::load_these(&services.db, &[self.concert_id]).await?.pop();
        self.stamp = concert.as_ref().map(|row| ConcertStamp {
            version: row.version,
            commit_seq: row.commit_seq,
            is_halted: row.halted.is_some(),
            ..ConcertStamp::default()
        });
        // A halted concert keeps its mark, because its buyers may still wait.
        self.has_work = concert.is_some();
        let Some(concert) = concert.filter(|row| row.halted.is_none()) else { return Ok(()) };
        match services.check_not_rolled_back(&concert).await {
            Err(RegionServicesError::Db(DbError::DatabaseRolledBack { .. })) => return Ok(()),
            result => result?,
        }
        // The queue of a closed sale is not created again: it may have been archived.
        let QueueState { mut generations, tails } = match concert.closed_at_ms {
            None => generations::ensure(services, &concert).await?,
            Some(_) => QueueState::load(services, &concert).await?,
        };
        generations::note_tails(services, self.concert_id, &generations, &tails).await?;
        let mut bound =
            earlier.as_mut().map(|it| std::mem::take(&mut it.bound)).unwrap_or_default();
        let products = match &earlier {
            Some(state) if state.concert.definition == concert.definition => state.products.clone(),
            _ => Arc::new(SaleProducts::new(&concert.definition)),
        };
        let done = reject_all_unservable(decider, &concert, &products, &tails, &mut bound).await?;
        if done.cursors_advanced {
            generations = generations::sql::load(&services.db, self.concert_id).await?;
        }
        let kept = earlier.filter(|state| match concert.awaits_draw() {
            true => state.concert.awaits_draw(),
            false => !done.cursors_advanced && state.merged_queue.covers(&generations),
        });
        let state = kept.unwrap_or_else(|| {
            AllocatedConcert::new(concert.clone(), products.clone(), &generations)
        });
        self.has_work = housekeeping::has_undecided_entries(&generations, &tails)
            || done.deferred_queue > 0
            || !state.to_trim.is_empty();
        let opens_in_ms = concert.definition.sale_opens_at.ms().checked_sub(done.now_ms);
        let opens_in = opens_in_ms.map(Duration::from_millis);
        self.prepared_until = (opens_in.filter(|opens_in| *opens_in <= limits::QUEUE_LEAD))
            .map(|opens_in| Instant::now() + opens_in + PREPARED_AFTER_OPENING);
        let housekeeping::HousekeepingResult { deferred_queue, now_ms, .. } = done;
        self.state =
            Some(AllocatedConcert { concert, products, deferred_queue, bound, now_ms, ..state });
        Ok(())
    }
}

/// Repeats housekeeping until nobody is left to reject.
async fn reject_all_unservable(
    BatchDecider { services, deferred_queue_max, .. }: &BatchDecider,
    concert: &ConcertRow,
    products: &SaleProducts,
    tails: &[queue::ShardState],
    bound: &mut DeferredBound,
) -> Result<housekeeping::HousekeepingResult, RegionServicesError> {
    let mut cursors_advanced = false;
    loop {
        let run = housekeeping::run(services, concert, products, tails, bound, *deferred_queue_max);
        let done = match run.await {
            Err(RegionServicesError::Db(error)) => {
                services.halt_if_rolled_back(&concert.concert, &error).await?;
                return Err(error.into());
            }
            other => other?,
        };
        if let Some(commit_seq) = done.commit_seq {
            services.note_commit_seq(concert.concert_id, commit_seq);
        }
        cursors_advanced |= done.cursors_advanced;
        if done.rejected == 0 {
            return Ok(housekeeping::HousekeepingResult { cursors_advanced, ..done });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn concert(has_work: bool, since_housekeeping: Duration) -> ScheduledConcert {
        let housekeeping_at = Instant::now().checked_sub(since_housekeeping);
        let stamp = Some(ConcertStamp::default());
        ScheduledConcert { has_work, housekeeping_at, stamp, ..ScheduledConcert::new(1) }
    }

    #[test]
    fn housekeeping_is_not_postponed_for_long_nor_with_waiting_buyers_nor_after_a_change() {
        assert!(!concert(false, HOUSEKEEPING_GAP_MAX).may_postpone_housekeeping());
        assert!(!concert(true, Duration::ZERO).may_postpone_housekeeping());
        let mut served = concert(false, Duration::ZERO);
        assert!(served.may_postpone_housekeeping());
        served.note_stamp(Some(ConcertStamp { version: 1, ..Default::default() }));
        assert!(!served.may_postpone_housekeeping());
    }

    #[test]
    fn a_deleted_concert_has_no_work_even_before_its_next_turn() {
        let mut concert = concert(true, Duration::ZERO);
        concert.note_stamp(concert.stamp);
        assert!(concert.has_work());
        concert.note_stamp(None);
        assert!(!concert.has_work());
    }
}
