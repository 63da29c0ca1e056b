//! Database requests that arrive together share one statement or transaction. That saves round
//! trips, and writes wait for the disk once.
//!
//! One task per kind of request runs one batch at a time. A batch begins after all its requests
//! were made, so a read sees everything that was committed before its request.

use super::DbError;
use deadpool_postgres::{PoolError, TimeoutType};
use std::future::Future;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{mpsc, oneshot};

/// Pause after a batch of several requests, so that the next ones can share one.
const GATHER_PAUSE: Duration = Duration::from_millis(5);
/// How long a request waits for a place in one of the next batches, as for a pooled connection.
const PLACE_WAIT_MAX: Duration = Duration::from_secs(3);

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
    pub fn spawn<F>(size_max: usize, run_batch: impl Fn(Vec<T>) -> F + Send + 'static) -> Self
    where
        F: Future<Output = Result<Vec<R>, DbError>> + Send,
    {
        let (sender, mut arrivals) = mpsc::channel::<BatchedRequest<T, R>>(4 * size_max);
        tokio::spawn(async move {
            let mut batch = Vec::with_capacity(size_max);
            while arrivals.recv_many(&mut batch, size_max).await > 0 {
                let (requests, waiting): (Vec<T>, Vec<_>) =
                    batch.drain(..).map(|batched| (batched.request, batched.result)).unzip();
                let gathers = waiting.len() > 1;
                send_results(waiting, run_batch(requests).await);
                if gathers {
                    tokio::time::sleep(GATHER_PAUSE).await;
                }
            }
        });
        Self(sender)
    }

    /// Returns when the request's batch has ended.
    pub async fn run(&self, request: T) -> Result<R, DbError> {
        let (result, ended) = oneshot::channel();
        let sent = self.0.send_timeout(BatchedRequest { request, result }, PLACE_WAIT_MAX).await;
        sent.map_err(|_| PoolError::Timeout(TimeoutType::Wait))?;
        ended.await.map_err(|_| DbError::ConcurrentWrite)?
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
