//! Finds the concerts that need the allocator, and starts their turns. One task owns the schedule;
//! a concert belongs to the task of its turn while that runs.
//!
//! A concert gets a turn if buyers have joined it (see `queue::marks`), if its tickets have moved
//! while buyers wait, or if its sale opens soon or has ended. [`inspection`] finds whatever these
//! have missed. All other concerts cost nothing, and so do those of other allocators.

use super::announcer::BuyerAnnouncer;
use super::batch::{BatchDecider, NextBatch};
use super::concert_share::ConcertShare;
use super::connections::SpareConnections;
use super::lanes::TurnLanes;
use super::shared_transactions::SharedTransactions;
use super::turn::ScheduledConcert;
use super::{AllocatorState, BATCH_WAIT, deferred_queue, inspection};
use crate::fencing::services::{RegionServices, RegionServicesError};
use crate::limits;
use foldhash::HashMap;
use metrics::counter;
use queue::MarkAges;
use std::sync::Arc;
use std::time::{Duration, Instant};
use store::concerts::concert_activity;
use tokio::sync::Notify;
use tokio::task::{JoinError, JoinSet};

/// Interval of the passes, which look at all active and due concerts.
const PASS_INTERVAL: Duration = Duration::from_secs(1);
/// Between passes, only marks up to this age are read.
const RECENT_MARKS: Duration = Duration::from_secs(2);
/// Pause between rounds while no concert is active. The first buyer of a quiet sale waits as long.
const IDLE_WAIT: Duration = Duration::from_millis(200);
/// One of so many passes searches the database for waiting buyers in concerts without a mark.
const SEARCH_PASSES: u32 = 60;

/// A concert after its turn.
type EndedTurn = (ScheduledConcert, Result<NextBatch, RegionServicesError>);

/// The allocator of a node. After an error, drop it and create a new one.
pub struct Allocator {
    decider: BatchDecider,
    lanes: Arc<TurnLanes>,
    /// The share that the schedule follows.
    share: Arc<ConcertShare>,
    /// Due concerts of other allocators, which the next pass skips to reach its own.
    due_elsewhere: Vec<i32>,
    /// Active concerts between their turns.
    waiting: HashMap<i32, ScheduledConcert>,
    /// Concerts in their turns, each with its signal for a mark that has come meanwhile.
    running: HashMap<i32, Arc<Notify>>,
    turns: JoinSet<EndedTurn>,
    /// When the next pass is due, and how many there were.
    pass_at: Instant,
    passes: u32,
    /// The region was idle at the latest pass.
    has_skipped_pass: bool,
}

impl Allocator {
    /// Creates an allocator for all concerts, without a lease: for tests that run two at once.
    pub async fn without_lock(services: &Arc<RegionServices>) -> Result<Self, RegionServicesError> {
        let state = AllocatorState::default();
        state.set_share(ConcertShare::everything());
        Self::new(services, Arc::new(state)).await
    }

    pub(super) async fn new(
        services: &Arc<RegionServices>,
        allocator: Arc<AllocatorState>,
    ) -> Result<Self, RegionServicesError> {
        let connections = SpareConnections::connect(services.db.clone(), allocator.lease()).await?;
        let (connections, deferred_queue_max) = (Arc::new(connections), limits::DEFERRED_QUEUE_MAX);
        let shared =
            SharedTransactions::spawn(services.clone(), allocator.clone(), connections.clone());
        let announcer = services.buyer_limits.get().map(|buyer_limits| {
            BuyerAnnouncer::spawn(services.db.clone(), buyer_limits.clone(), allocator.lease())
        });
        let services = services.clone();
        Ok(Self {
            share: allocator.share.load_full(),
            due_elsewhere: Vec::new(),
            decider: BatchDecider {
                services,
                allocator,
                announcer,
                connections,
                shared,
                deferred_queue_max,
                queue_wait_max_ms: sale::presence::QUEUE_WAIT_MAX_MS,
            },
            lanes: Arc::default(),
            waiting: HashMap::default(),
            running: HashMap::default(),
            turns: JoinSet::new(),
            pass_at: Instant::now(),
            passes: 0,
            has_skipped_pass: false,
        })
    }

    /// Replaces the deferred queue limit, [`limits::DEFERRED_QUEUE_MAX`].
    #[must_use]
    pub fn with_deferred_queue_max(mut self, deferred_queue_max: u64) -> Self {
        self.decider.deferred_queue_max = deferred_queue_max;
        self
    }

    /// Moves requests to the deferred queue as soon as no tickets are left. For tests.
    #[must_use]
    pub fn without_queue_wait(mut self) -> Self {
        self.decider.queue_wait_max_ms = 0;
        self
    }

    /// Decides batches until the database or Redis is lost. Nothing waits for a turn to end.
    pub(super) async fn run(mut self) -> Result<!, RegionServicesError> {
        let (services, state) = (self.decider.services.clone(), self.decider.allocator.clone());
        let schedule = async {
            loop {
                let began = Instant::now();
                while let Some(ended) = self.turns.try_join_next() {
                    self.end_turn(ended).or_else(tolerate_error_of_one_concert)?;
                }
                self.follow_share();
                if let Err(error) = self.start_turns(usize::MAX).await {
                    tolerate_busy_server(&services, error)?;
                    tokio::time::sleep(IDLE_WAIT).await;
                }
                self.pause(began).await;
            }
        };
        tokio::select! {
            result = schedule => result,
            never = inspection::run(&services, &state) => never,
        }
    }

    /// Decides one batch of every active concert, then pauses unless one of them has more to
    /// decide. Returns the first error. For tests that go step by step. In place of the
    /// inspection, the first round gives every concert on sale a turn.
    pub async fn round(&mut self) -> Result<(), RegionServicesError> {
        let began = Instant::now();
        if self.passes == 0 {
            let on_sale = concert_activity::on_sale(&self.decider.services.db).await?;
            for concert_id in on_sale {
                self.schedule(concert_id);
            }
        }
        self.start_turns(1).await?;
        let mut results = Vec::new();
        while let Some(ended) = self.turns.join_next().await {
            results.push(self.end_turn(ended));
        }
        let next = results.into_iter().collect::<Result<Vec<_>, _>>()?;
        if !next.contains(&NextBatch::AtOnce) {
            self.pause(began).await;
        }
        Ok(())
    }

    /// Drops the concerts that have moved to another allocator; their marks stay. A pass finds
    /// those that have moved here.
    fn follow_share(&mut self) {
        let share = self.decider.allocator.share.load_full();
        if share != self.share {
            self.waiting.retain(|concert_id, _| share.contains(*concert_id));
            self.due_elsewhere.clear();
            (self.share, self.pass_at, self.passes) = (share, Instant::now(), 0);
        }
    }

    async fn pause(&self, round_began: Instant) {
        let is_idle = self.running.is_empty() && self.waiting.is_empty();
        let interval = if is_idle { IDLE_WAIT } else { BATCH_WAIT };
        let rest = interval.saturating_sub(round_began.elapsed()).max(Duration::from_millis(1));
        let is_aligned = self.decider.services.db.idle().is_idle();
        let rest = if is_aligned { store::clock::until_next(interval) } else { rest };
        tokio::select! {
            () = tokio::time::sleep(rest) => {}
            () = self.decider.services.stock_returned.notified() => {}
        }
    }

    /// Starts a turn of at most `batches_max` batches for every concert that needs one.
    async fn start_turns(&mut self, batches_max: usize) -> Result<(), RegionServicesError> {
        let services = self.decider.services.clone();
        if !services.arbiter_lease.is_registered() {
            return Ok(());
        }
        let has_woken = self.has_skipped_pass && !services.db.idle().is_idle();
        let is_pass = has_woken || self.pass_at <= Instant::now();
        let mut marks = MarkAges::default();
        if !services.db.idle().is_idle() || services.queue.has_marks().await? {
            marks = services.queue.marks((!is_pass).then_some(RECENT_MARKS)).await?;
        }
        if !marks.is_empty() {
            services.db.idle().note_activity();
        }
        marks.retain(|concert_id, _| self.share.contains(*concert_id));
        for (&concert_id, &age) in &marks {
            if let Some(marked) = self.running.get(&concert_id) {
                marked.notify_one();
            } else if let Some(concert) = self.schedule(concert_id) {
                concert.note_mark(age);
            }
        }
        let watched = self.waiting.values().filter(|concert| is_pass || concert.has_work());
        let watched: Vec<i32> = watched.map(|concert| concert.concert_id).collect();
        let stamps = concert_activity::load_stamps(&services.db, &watched).await?;
        for concert_id in watched {
            if let Some(concert) = self.waiting.get_mut(&concert_id) {
                concert.note_stamp(stamps.get(&concert_id).copied());
            }
        }
        // Turns begin also after a failed pass.
        let mut result = Ok(());
        if is_pass {
            result = self.run_pass(&services, &marks).await;
            self.pass_at = Instant::now() + PASS_INTERVAL;
        }
        for (concert_id, mut concert) in self.waiting.extract_if(|_, known| known.needs_turn()) {
            let (decider, lanes) = (self.decider.clone(), self.lanes.clone());
            let marked = Arc::new(Notify::new());
            self.running.insert(concert_id, marked.clone());
            self.turns.spawn(async move {
                let result = concert.take_turn(&decider, &lanes, &marked, batches_max).await;
                (concert, result)
            });
        }
        result
    }

    /// Adds a concert to the active ones. `None` while it has its turn, and if another allocator
    /// decides it.
    fn schedule(&mut self, concert_id: i32) -> Option<&mut ScheduledConcert> {
        let new = || ScheduledConcert::new(concert_id);
        let may_wait = self.share.contains(concert_id) && !self.running.contains_key(&concert_id);
        may_wait.then(|| self.waiting.entry(concert_id).or_insert_with(new))
    }

    fn end_turn(
        &mut self,
        ended: Result<EndedTurn, JoinError>,
    ) -> Result<NextBatch, RegionServicesError> {
        let (concert, result) = match ended.map_err(JoinError::try_into_panic) {
            Ok(ended) => ended,
            Err(Ok(panic)) => std::panic::resume_unwind(panic),
            // The runtime is shutting down.
            Err(Err(_)) => return Ok(NextBatch::AfterChange),
        };
        let concert_id = concert.concert_id;
        self.running.remove(&concert_id);
        if self.share.contains(concert_id) {
            self.waiting.insert(concert_id, concert);
        }
        result.inspect_err(|error| match error.is_transient() {
            true => tracing::warn!(%error, concert_id, "allocator.concert_retrying"),
            false => tracing::error!(%error, concert_id, "allocator.concert_failed"),
        })
    }

    /// Drops the concerts that have become quiet, and schedules those that are due.
    async fn run_pass(
        &mut self,
        services: &RegionServices,
        marks: &MarkAges,
    ) -> Result<(), RegionServicesError> {
        let db = &services.db;
        let has_concerts = !self.waiting.is_empty() || !self.running.is_empty();
        let searches = self.passes.is_multiple_of(SEARCH_PASSES);
        self.has_skipped_pass = db.idle().is_idle() && !has_concerts && !searches;
        if self.share.is_coordinator && !db.clock().is_wrong() {
            services.payment_pace.follow_limits(db).await?;
        }
        if self.has_skipped_pass {
            self.decider.connections.prepare(0, false).await;
            self.passes = self.passes.wrapping_add(1);
            return Ok(());
        }

        if self.share.is_coordinator {
            concert_activity::close_sales_without_queue(db, limits::SALES_CLOSED_MAX).await?;
        }
        self.follow_marks(services, marks).await?;
        let needless = (self.waiting.values())
            .filter(|concert| concert.is_stopped() || concert.awaits_opening());
        let skipped = self.running.keys().chain(&self.due_elsewhere).copied();
        let except: Vec<i32> = needless.map(|concert| concert.concert_id).chain(skipped).collect();
        let room = limits::DUE_CONCERTS_MAX.saturating_sub(self.running.len()).max(1);
        let mut due = concert_activity::due(db, limits::QUEUE_LEAD, &except, room).await?;
        if due.len() < room {
            self.due_elsewhere.clear();
        } else {
            self.due_elsewhere.extend(due.iter().filter(|id| !self.share.contains(**id)));
        }
        if searches {
            due.extend(deferred_queue::concerts_with_waiting_buyers(db).await?);
        }
        for concert_id in due {
            if let Some(concert) = self.schedule(concert_id) {
                concert.request_housekeeping();
            }
        }
        if self.running.is_empty() {
            let openings = self.waiting.values().filter(|concert| concert.awaits_opening()).count();
            self.decider.connections.prepare(openings, !marks.is_empty()).await;
        }
        self.passes = self.passes.wrapping_add(1);
        Ok(())
    }

    /// Marks the concerts in which buyers wait, and drops quiet ones with their marks.
    async fn follow_marks(
        &mut self,
        services: &RegionServices,
        marks: &MarkAges,
    ) -> Result<(), RegionServicesError> {
        let (mut missing, mut expired) = (Vec::new(), Vec::new());
        self.waiting.retain(|concert_id, concert| match marks.get(concert_id) {
            None if concert.has_work() => {
                missing.push(*concert_id);
                true
            }
            None => !concert.is_quiet(),
            Some(age) if *age >= limits::MARK_LIFE && concert.is_quiet() => {
                expired.push(*concert_id);
                false
            }
            Some(_) => true,
        });
        for concert_id in missing {
            services.queue.mark_active(concert_id).await?;
        }
        Ok(services.queue.remove_marks(&expired, limits::MARK_LIFE).await?)
    }
}

/// A round is repeated while both servers are there. A node that has lost one gives up its lease,
/// because other nodes may still reach it.
fn tolerate_busy_server(
    services: &RegionServices,
    error: RegionServicesError,
) -> Result<(), RegionServicesError> {
    let is_redis_lost = matches!(error, RegionServicesError::Queue(_))
        && services.queue.health().servers.iter().any(|server| !server.up);
    if !error.is_transient() || error.is_primary_lost() || is_redis_lost {
        return Err(error);
    }
    tracing::warn!(%error, "allocator.round_retrying");
    Ok(())
}

/// Only the loss of the primary database concerns all concerts: the allocator then has to take a
/// new lease.
fn tolerate_error_of_one_concert(
    error: RegionServicesError,
) -> Result<NextBatch, RegionServicesError> {
    if error.is_primary_lost() {
        return Err(error);
    }
    counter!("boxoffice_allocator_failures_total").increment(1);
    Ok(NextBatch::AfterChange)
}
