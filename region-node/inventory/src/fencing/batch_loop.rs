//! Common loop of the recycler, the sales rollup and the numbering of invoices: one batch at a time
//! of every concert that has work.
//!
//! If the database or Redis is unavailable, the whole round is retried with increasing pauses. An
//! error that concerns only one concert does not stop the others: that concert is retried with
//! increasing pauses.

use super::services::{RegionServices, RegionServicesError, backoff};
use crate::limits::IDLE_TASK_PAUSE;
use foldhash::{HashMap, HashMapExt as _};
use metrics::gauge;
use std::time::{Duration, Instant};
use store::concerts::concert_lock::CommittedBatch;
use store::concerts::{self, ConcertRow};
use store::db::DbError;
use tokio_util::sync::CancellationToken;

/// Work that is done for every concert, in batches.
#[allow(async_fn_in_trait, reason = "only tasks of known types are spawned")]
pub trait BatchTask {
    /// Name in logs and metrics.
    const NAME: &'static str;
    /// Pause after a round without a full batch. It doubles while there is no work.
    const INTERVAL: Duration;
    /// Size of a full batch.
    const BATCH_MAX: u64;
    /// Returns the concerts that have work.
    async fn concerts_with_work(services: &RegionServices) -> Result<Vec<i32>, DbError>;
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
    let (mut failures, mut pause) = (0, W::INTERVAL);
    let mut failing = FailingConcerts(HashMap::new());
    let failing_concerts = gauge!("boxoffice_failing_concerts", "task" => W::NAME);
    loop {
        pause = match process_due(task, services, &mut failing).await {
            Ok(round) => {
                failures = 0;
                next_pause(pause, W::INTERVAL, round.rows, W::BATCH_MAX)
            }
            Err(error) => {
                failures += 1;
                tracing::warn!(task = W::NAME, %error, failures, "batch_loop.retrying");
                backoff(failures)
            }
        };
        failing_concerts.set(failing.0.len() as f64);
        tokio::select! {
            () = tokio::time::sleep(pause) => {}
            () = shutdown.cancelled() => return,
        }
    }
}

/// Pause after a round that processed `rows`. Doubles while there is no work.
pub fn next_pause(last: Duration, interval: Duration, rows: u64, rows_max: u64) -> Duration {
    match rows {
        0 => (last * 2).clamp(interval, IDLE_TASK_PAUSE),
        rows if rows < rows_max => interval,
        _ => Duration::ZERO,
    }
}

/// Runs one batch of every concert that has work. Returns the number of rows, or the first error
/// after all concerts were tried.
pub async fn round<W: BatchTask>(
    task: &W,
    services: &RegionServices,
) -> Result<u64, RegionServicesError> {
    let round = process_due(task, services, &mut FailingConcerts::default()).await?;
    round.first_error.map_or(Ok(round.rows), Err)
}

/// Result of one round.
#[derive(Default)]
struct RoundResult {
    rows: u64,
    /// The first error that concerned only its own concert.
    first_error: Option<RegionServicesError>,
}

async fn process_due<W: BatchTask>(
    task: &W,
    services: &RegionServices,
    failing: &mut FailingConcerts,
) -> Result<RoundResult, RegionServicesError> {
    let due = W::concerts_with_work(services).await?;
    let mut round = RoundResult::default();
    if due.is_empty() {
        return Ok(round);
    }
    for concert in &concerts::load_these(&services.db, &due).await? {
        if concert.halted.is_some() || failing.is_backing_off(concert.concert_id) {
            continue;
        }
        match process_concert(task, services, concert).await {
            Ok(rows) => {
                failing.0.remove(&concert.concert_id);
                round.rows += rows;
            }
            Err(error) if error.is_transient() => return Err(error),
            Err(error) => {
                failing.note_failure(concert.concert_id);
                tracing::error!(
                    task = W::NAME, concert = %concert.concert, %error, "batch_loop.concert_failed"
                );
                round.first_error.get_or_insert(error);
            }
        }
    }
    Ok(round)
}

async fn process_concert<W: BatchTask>(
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
