//! Database requests that arrive together share one statement or transaction. That saves round
//! trips, and writes wait for the disk once.
//!
//! One task per kind of request collects the batches. A batch begins after all its requests
//! were made, so a read sees everything that was committed before its request.

use super::DbError;
use crate::limits::{CROWD_BATCH_INTERVAL, PER_CONCERT_KEPT};
use deadpool_postgres::{PoolError, TimeoutType};
use foldhash::HashMap;
use parking_lot::Mutex;
use std::future::Future;
use std::iter;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{Semaphore, mpsc, oneshot};
use tokio::time::{Instant, timeout_at};

/// Pause after a batch of several requests, so that the next ones can share one.
const GATHER_PAUSE: Duration = Duration::from_millis(5);
/// Pauses after one batch of [`DbBatcher::spawn_paced`], so that a buyer hardly notices the wait.
const PACED_PAUSES_MAX: usize = 5;
/// How long a request waits for a place in one of the next batches, as for a pooled connection.
const PLACE_WAIT_MAX: Duration = Duration::from_secs(3);

/// Sizes and times of a [`DbBatcher`].
#[derive(Debug, Clone, Copy)]
pub struct BatchLimits {
    /// Requests in one batch.
    pub size_max: usize,
    /// Requests that may wait for a batch.
    pub waiting_max: usize,
    /// Batches that run at the same time.
    pub at_once: usize,
    /// How long a batch collects requests while another one runs. An idle batcher starts at once.
    pub gather: Duration,
    /// Pause after a batch of several requests.
    pub pause: Duration,
}

impl BatchLimits {
    fn one_at_a_time(size_max: usize, pause: Duration) -> Self {
        Self { size_max, waiting_max: 4 * size_max, at_once: 1, gather: Duration::ZERO, pause }
    }
}

/// When a batcher waits between two batches.
#[derive(Clone, Copy, PartialEq)]
enum BatchRhythm {
    PauseAfterSeveral,
    PausePerRequest,
    /// See [`DbBatcher::spawn_for_crowd`].
    Crowd,
}

/// A request, and the caller that waits for its result.
struct BatchedRequest<T, R> {
    request: T,
    result: oneshot::Sender<Result<R, DbError>>,
}

/// Handle of the task that runs requests of one kind. The task ends with its last handle.
pub struct DbBatcher<T, R>(mpsc::Sender<BatchedRequest<T, R>>);

// A derived one would require that requests and results can be cloned.
impl<T, R> Clone for DbBatcher<T, R> {
    fn clone(&self) -> Self {
        Self(self.0.clone())
    }
}

impl<T: Send + 'static, R: Send + 'static> DbBatcher<T, R> {
    /// `run_batch` gets up to `size_max` requests and returns one result for each, in their order.
    /// One batch runs at a time.
    pub fn spawn<F>(size_max: usize, run_batch: impl Fn(Vec<T>) -> F + Send + 'static) -> Self
    where
        F: Future<Output = Result<Vec<R>, DbError>> + Send + 'static,
    {
        Self::spawn_with(BatchLimits::one_at_a_time(size_max, GATHER_PAUSE), run_batch)
    }

    /// Like [`Self::spawn`], with other limits.
    pub fn spawn_with<F>(
        limits: BatchLimits,
        run_batch: impl Fn(Vec<T>) -> F + Send + 'static,
    ) -> Self
    where
        F: Future<Output = Result<Vec<R>, DbError>> + Send + 'static,
    {
        Self::start(limits, BatchRhythm::PauseAfterSeveral, run_batch)
    }

    /// Like [`Self::spawn`], with `pause` for each of the first few requests after every batch. So
    /// requests share batches although each would end before the next one arrives.
    pub fn spawn_paced<F>(
        size_max: usize,
        pause: Duration,
        run_batch: impl Fn(Vec<T>) -> F + Send + 'static,
    ) -> Self
    where
        F: Future<Output = Result<Vec<R>, DbError>> + Send + 'static,
    {
        let limits = BatchLimits::one_at_a_time(size_max, pause);
        Self::start(limits, BatchRhythm::PausePerRequest, run_batch)
    }

    /// Like [`Self::spawn`], for a step that every buyer takes. Starting a statement costs as much
    /// as 20 of its rows, so overlapping requests are collected for longer, or until they fill half
    /// a batch. A caller that is alone never waits.
    pub fn spawn_for_crowd<F>(
        size_max: usize,
        run_batch: impl Fn(Vec<T>) -> F + Send + 'static,
    ) -> Self
    where
        F: Future<Output = Result<Vec<R>, DbError>> + Send + 'static,
    {
        let limits = BatchLimits::one_at_a_time(size_max, Duration::ZERO);
        Self::start(limits, BatchRhythm::Crowd, run_batch)
    }

    fn start<F>(
        limits: BatchLimits,
        rhythm: BatchRhythm,
        run_batch: impl Fn(Vec<T>) -> F + Send + 'static,
    ) -> Self
    where
        F: Future<Output = Result<Vec<R>, DbError>> + Send + 'static,
    {
        let BatchLimits { size_max, waiting_max, at_once, gather, pause } = limits;
        let (sender, mut arrivals) = mpsc::channel::<BatchedRequest<T, R>>(waiting_max);
        let places = Arc::new(Semaphore::new(at_once));
        tokio::spawn(async move {
            let (mut batch, mut last_size, mut last_start) = (Vec::new(), 0, Instant::now());
            while arrivals.recv_many(&mut batch, 1).await > 0 {
                let is_busy = places.available_permits() < at_once;
                if is_busy && !gather.is_zero() && arrivals.len() + 1 < size_max {
                    tokio::time::sleep(gather).await;
                }
                let Ok(place) = places.clone().acquire_owned().await else { return };

                let is_crowded = rhythm == BatchRhythm::Crowd && (is_busy || last_size > 1);
                while is_crowded && batch.len() < size_max / 2 {
                    let next = timeout_at(last_start + CROWD_BATCH_INTERVAL, arrivals.recv());
                    let Ok(Some(next)) = next.await else { break };
                    batch.push(next);
                }
                let room = size_max - batch.len();
                batch.extend(iter::from_fn(|| arrivals.try_recv().ok()).take(room));
                (last_size, last_start) = (batch.len(), Instant::now());

                let pause = match rhythm {
                    BatchRhythm::PausePerRequest => pause * last_size.min(PACED_PAUSES_MAX) as u32,
                    _ => pause * u32::from(last_size > 1),
                };
                let (requests, waiting): (Vec<T>, Vec<_>) =
                    batch.drain(..).map(|batched| (batched.request, batched.result)).unzip();
                let results = run_batch(requests);
                tokio::spawn(async move {
                    let results = results.await;
                    // Without a pause, a caller's next request must find the batcher idle.
                    let kept_place = (!pause.is_zero()).then_some(place);
                    send_results(waiting, results);
                    if kept_place.is_some() {
                        tokio::time::sleep(pause).await;
                    }
                });
            }
        });
        Self(sender)
    }

    /// Like [`Self::run`], but fails at once if too many requests wait. Only the error of a batch
    /// is a [`DbError::SharedFailure`].
    pub async fn try_run(&self, request: T) -> Result<R, DbError> {
        let (result, ended) = oneshot::channel();
        let sent = self.0.try_send(BatchedRequest { request, result });
        sent.map_err(|_| PoolError::Timeout(TimeoutType::Wait))?;
        ended.await.map_err(|_| DbError::ConcurrentWrite)?
    }

    /// Returns when the request's batch has ended.
    pub async fn run(&self, request: T) -> Result<R, DbError> {
        let (result, ended) = oneshot::channel();
        let sent = self.0.send_timeout(BatchedRequest { request, result }, PLACE_WAIT_MAX).await;
        sent.map_err(|_| PoolError::Timeout(TimeoutType::Wait))?;
        ended.await.map_err(|_| DbError::ConcurrentWrite)?
    }
}

/// One value for each concert, usually its batchers, so that its lock delays no other concert.
pub struct PerConcert<T>(Mutex<HashMap<i32, Arc<T>>>);

impl<T> Default for PerConcert<T> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<T> PerConcert<T> {
    /// Returns the concert's value. Keep it while it is in use: other values may be dropped.
    pub fn get_or_spawn(&self, concert_id: i32, spawn: impl FnOnce() -> T) -> Arc<T> {
        let mut concerts = self.0.lock();
        if concerts.len() >= PER_CONCERT_KEPT && !concerts.contains_key(&concert_id) {
            concerts.retain(|_, value| Arc::strong_count(value) > 1);
        }
        concerts.entry(concert_id).or_insert_with(|| Arc::new(spawn())).clone()
    }
}

/// Sends each caller its result, or all of them the error. Skips callers that were aborted.
fn send_results<R>(
    callers: Vec<oneshot::Sender<Result<R, DbError>>>,
    results: Result<Vec<R>, DbError>,
) {
    match results.map_err(Arc::new) {
        Ok(results) => {
            for (caller, result) in callers.into_iter().zip(results) {
                let _ = caller.send(Ok(result));
            }
        }
        Err(error) => {
            for caller in callers {
                let _ = caller.send(Err(DbError::SharedFailure(error.clone())));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::poll;

    #[tokio::test]
    async fn a_crowd_fills_batches_and_its_last_request_waits_for_further_ones() {
        let batcher = DbBatcher::spawn_for_crowd(4, |batch: Vec<()>| async move {
            Ok(vec![batch.len(); batch.len()])
        });

        let begun = Instant::now();
        let sizes = futures::future::try_join_all([(); 5].map(|()| batcher.run(()))).await;
        assert_eq!(sizes.unwrap(), [4, 4, 4, 4, 1]);
        assert!(begun.elapsed() >= CROWD_BATCH_INTERVAL);
    }

    #[tokio::test]
    async fn requests_share_a_batch_while_all_places_are_taken_and_too_many_are_refused() {
        let (gather, pause) = (Duration::from_millis(2), Duration::ZERO);
        let limits = BatchLimits { size_max: 10, waiting_max: 3, at_once: 2, gather, pause };
        let (begun, mut batches) = mpsc::unbounded_channel();
        let batcher = DbBatcher::spawn_with(limits, move |batch: Vec<u8>| {
            let (end, ended) = oneshot::channel::<()>();
            begun.send((batch.clone(), end)).unwrap();
            async move { Ok(ended.await.map(|()| batch).unwrap()) }
        });

        let (mut requests, mut running) = (Vec::new(), Vec::new());
        for number in 0..5 {
            let mut request = Box::pin(batcher.try_run(number));
            assert!(poll!(&mut request).is_pending());
            requests.push(request);
            if number < 2 {
                running.push(batches.recv().await.unwrap().1);
            }
        }
        assert!(batcher.try_run(5).await.is_err());

        running.into_iter().for_each(|end| end.send(()).unwrap());
        let (batch, end) = batches.recv().await.unwrap();
        assert_eq!(batch, [2, 3, 4]);
        end.send(()).unwrap();
        assert_eq!(futures::future::try_join_all(requests).await.unwrap(), [0, 1, 2, 3, 4]);
    }
}
