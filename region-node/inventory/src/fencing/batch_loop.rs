//! Common round of the recycler, the sales rollup and the numbering of invoices: one batch at a
//! time of every concert that has work.
//!
//! If the database or Redis is unavailable, the whole round is retried with increasing pauses. An
//! error that concerns only one concert does not stop the others: that concert is retried with
//! increasing pauses.
//!
//! A batch that stalls at its concert lock goes on waiting beside the loop, so it keeps its place
//! at the lock. Rounds skip its concert meanwhile.

use super::services::{RegionServices, RegionServicesError, backoff};
use crate::limits::{STALLED_AFTER, STALLED_CONCERTS_MAX};
use foldhash::HashMap;
use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use metrics::gauge;
use std::pin::{Pin, pin};
use std::time::{Duration, Instant};
use store::concerts::concert_lock::CommittedBatch;
use store::concerts::{self, ConcertRow};
use store::db::DbError;
use store::db::background::{BackgroundTask, NextRound};
use store::db::due_work::WorkKind;
use tokio_util::sync::CancellationToken;

/// Work that is done for every concert, in batches.
#[allow(async_fn_in_trait, reason = "only tasks of known types are spawned")]
pub trait BatchTask {
    /// Name in logs and metrics.
    const NAME: &'static str;
    /// The work that wakes the task. Without it, the task polls.
    const WORK: Option<WorkKind> = None;
    /// Pause after a round without a full batch.
    const INTERVAL: Duration;
    /// The pause grows by [`Self::INTERVAL`] for each concert that had work, up to so many. Small
    /// batches cost nearly as much as large ones, and a tour sells many concerts at once.
    const INTERVALS_MAX: u32 = 1;
    /// Size of a full batch.
    const BATCH_MAX: u64;
    /// Whether batches wait for the concert lock. Otherwise no two of them ever run at once.
    const TAKES_CONCERT_LOCK: bool = false;
    /// Returns the concerts that have work.
    async fn concerts_with_work(services: &RegionServices) -> Result<Vec<i32>, DbError>;
    /// Like [`Self::concerts_with_work`]. A search with a limit has to skip the stalled concerts.
    async fn concerts_besides(
        services: &RegionServices,
        _stalled: &[i32],
    ) -> Result<Vec<i32>, DbError> {
        Self::concerts_with_work(services).await
    }
    /// Runs one batch of a concert. Returns its commit sequence and the number of rows.
    async fn run_batch(
        &self,
        services: &RegionServices,
        concert_id: i32,
    ) -> Result<CommittedBatch, DbError>;
    /// Called after a batch that processed `count` rows.
    fn note_done(services: &RegionServices, count: u64);
}

/// Concerts whose last batch failed: number of failures in a row, and time of the next attempt.
#[derive(Default)]
struct FailingConcerts(HashMap<i32, (u32, Instant)>);

impl FailingConcerts {
    fn is_backing_off(&self, concert_id: i32) -> bool {
        self.0.get(&concert_id).is_some_and(|(_, until)| Instant::now() < *until)
    }
    fn note_failure(&mut self, concert_id: i32) {
        let (failures, until) = self.0.entry(concert_id).or_insert((0, Instant::now()));
        *failures += 1;
        *until = Instant::now() + backoff(*failures);
    }
}

/// Runs until shutdown.
pub async fn run<W: BatchTask>(task: &W, services: &RegionServices, shutdown: &CancellationToken) {
    let mut runner = match W::WORK {
        Some(kind) => BackgroundTask::on_work(W::NAME, &services.db, kind),
        None => BackgroundTask::periodic(W::NAME, W::INTERVAL),
    };
    let mut batches = RunningBatches::new(W::NAME);
    let failing_concerts = gauge!("boxoffice_failing_concerts", "task" => W::NAME);
    loop {
        let start = |concert| process_concert(task, services, concert);
        let ended = batches.run_round::<W>(services, start).await;
        let rows = std::mem::take(&mut batches.rows);
        let intervals = std::mem::take(&mut batches.with_rows).clamp(1, W::INTERVALS_MAX);
        let next = NextRound::after_batch(rows, W::BATCH_MAX, W::INTERVAL * intervals);
        let next = runner.note_round(ended.map(|()| next));
        failing_concerts.set(batches.failing.0.len() as f64);
        tokio::select! {
            () = runner.wait(next) => {}
            Some(ended) = batches.running.next() => batches.note_end(ended),
            () = shutdown.cancelled() => return batches.finish().await,
        }
    }
}

/// Runs one batch of every concert that has work. Returns the number of rows, or the first error
/// after all concerts were tried.
pub async fn round<W: BatchTask>(
    task: &W,
    services: &RegionServices,
) -> Result<u64, RegionServicesError> {
    let mut batches = RunningBatches::new(W::NAME);
    let start = |concert| process_concert(task, services, concert);
    let result = batches.run_round::<W>(services, start).await;
    batches.finish().await;
    result?;
    batches.outage.or(batches.first_error).map_or(Ok(batches.rows), Err)
}

/// A concert, and the number of rows that its batch has processed.
type EndedBatch = (ConcertRow, Result<u64, RegionServicesError>);

/// The batches of one task: the current one and the stalled ones. Every wait has to poll them,
/// because they may hold locks.
struct RunningBatches<F> {
    task: &'static str,
    running: FuturesUnordered<Pin<Box<F>>>,
    /// The concerts of `running`.
    concert_ids: Vec<i32>,
    failing: FailingConcerts,
    /// Rows of the batches that have ended.
    rows: u64,
    /// Number of those batches that had rows.
    with_rows: u32,
    /// An error that concerns all concerts, and ends the round.
    outage: Option<RegionServicesError>,
    /// The first error that concerned only its own concert.
    first_error: Option<RegionServicesError>,
}

impl<F: Future<Output = EndedBatch>> RunningBatches<F> {
    fn new(task: &'static str) -> Self {
        let (running, concert_ids, failing) = Default::default();
        Self {
            task,
            running,
            concert_ids,
            failing,
            rows: 0,
            with_rows: 0,
            outage: None,
            first_error: None,
        }
    }

    async fn run_round<W: BatchTask>(
        &mut self,
        services: &RegionServices,
        start: impl Fn(ConcertRow) -> F,
    ) -> Result<(), RegionServicesError> {
        let stalled_max = if W::TAKES_CONCERT_LOCK { STALLED_CONCERTS_MAX } else { 0 };
        let mut search = pin!(load_due::<W>(services, self.concert_ids.clone()));
        let due = loop {
            tokio::select! {
                due = &mut search => break due?,
                Some(ended) = self.running.next() => self.note_end(ended),
            }
        };

        for concert in due {
            let concert_id = concert.concert_id;
            if concert.halted.is_some() || self.failing.is_backing_off(concert_id) {
                continue;
            }
            self.concert_ids.push(concert_id);
            self.running.push(Box::pin(start(concert)));
            self.wait_for(concert_id, stalled_max).await;
            if self.outage.is_some() {
                break;
            }
        }
        self.outage.take().map_or(Ok(()), Err)
    }

    /// Waits until the concert's batch has ended, or may go on as a stalled one.
    async fn wait_for(&mut self, concert_id: i32, stalled_max: usize) {
        let stalled_at = tokio::time::Instant::now() + STALLED_AFTER;
        while self.concert_ids.contains(&concert_id) {
            let has_room = self.concert_ids.len() <= stalled_max;
            tokio::select! {
                Some(ended) = self.running.next() => self.note_end(ended),
                () = tokio::time::sleep_until(stalled_at), if has_room => return,
            }
        }
    }

    async fn finish(&mut self) {
        while let Some(ended) = self.running.next().await {
            self.note_end(ended);
        }
    }

    fn note_end(&mut self, (ConcertRow { concert_id, concert, .. }, result): EndedBatch) {
        self.concert_ids.retain(|running| *running != concert_id);
        match result {
            Ok(rows) => {
                self.failing.0.remove(&concert_id);
                self.rows += rows;
                self.with_rows += u32::from(rows > 0);
            }
            Err(RegionServicesError::Db(error)) if error.is_busy() => {
                tracing::warn!(task = self.task, %concert, %error, "batch_loop.concert_busy");
                self.first_error.get_or_insert(error.into());
            }
            Err(error) if error.is_transient() => self.outage = Some(error),
            Err(error) => {
                self.failing.note_failure(concert_id);
                tracing::error!(task = self.task, %concert, %error, "batch_loop.concert_failed");
                self.first_error.get_or_insert(error);
            }
        }
    }
}

async fn load_due<W: BatchTask>(
    services: &RegionServices,
    stalled: Vec<i32>,
) -> Result<Vec<ConcertRow>, DbError> {
    let mut due = W::concerts_besides(services, &stalled).await?;
    due.retain(|concert_id| !stalled.contains(concert_id));
    if due.is_empty() {
        return Ok(Vec::new());
    }
    concerts::load_these(&services.db, &due).await
}

async fn process_concert<W: BatchTask>(
    task: &W,
    services: &RegionServices,
    concert: ConcertRow,
) -> EndedBatch {
    let result = run_checked_batch(task, services, &concert).await;
    (concert, result)
}

async fn run_checked_batch<W: BatchTask>(
    task: &W,
    services: &RegionServices,
    concert: &ConcertRow,
) -> Result<u64, RegionServicesError> {
    services.check_not_rolled_back(concert).await?;
    let batch = match task.run_batch(services, concert.concert_id).await {
        Err(error @ DbError::DatabaseRolledBack { .. }) => {
            services.halt_if_rolled_back(&concert.concert, &error).await?;
            return Err(error.into());
        }
        other => other?,
    };
    if batch.rows > 0 {
        services.note_commit_seq(concert.concert_id, batch.commit_seq);
        W::note_done(services, batch.rows);
    }
    Ok(batch.rows)
}
