//! Writes that arrive together share one transaction, so that they wait for the disk once.

use crate::db::DbError;
use std::future::Future;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{mpsc, oneshot};

/// Pause after a transaction of several writes, so that the next ones can share one.
const GATHER_PAUSE: Duration = Duration::from_millis(5);

/// A write, and the request that waits for its result.
struct PendingWrite<T, R> {
    write: T,
    result: oneshot::Sender<Result<R, Arc<DbError>>>,
}

/// Handle of the task that commits writes of one kind. The task ends with its last handle.
pub(super) struct GroupCommit<T, R>(mpsc::Sender<PendingWrite<T, R>>);

impl<T: Send + 'static, R: Send + 'static> GroupCommit<T, R> {
    /// `commit` writes up to `size_max` items in one transaction and returns one result for each.
    pub(super) fn spawn<F>(size_max: usize, commit: impl Fn(Vec<T>) -> F + Send + 'static) -> Self
    where
        F: Future<Output = Result<Vec<R>, DbError>> + Send,
    {
        let (sender, mut arrivals) = mpsc::channel::<PendingWrite<T, R>>(4 * size_max);
        tokio::spawn(async move {
            let mut batch = Vec::with_capacity(size_max);
            while arrivals.recv_many(&mut batch, size_max).await > 0 {
                let (writes, waiting): (Vec<T>, Vec<_>) =
                    batch.drain(..).map(|pending| (pending.write, pending.result)).unzip();
                let gathers = waiting.len() > 1;
                // A request that was aborted does not take its result.
                match commit(writes).await {
                    Ok(results) => waiting
                        .into_iter()
                        .zip(results)
                        .for_each(|(waiting, result)| drop(waiting.send(Ok(result)))),
                    Err(error) => {
                        let error = Arc::new(error);
                        waiting
                            .into_iter()
                            .for_each(|waiting| drop(waiting.send(Err(error.clone()))));
                    }
                }
                if gathers {
                    tokio::time::sleep(GATHER_PAUSE).await;
                }
            }
        });
        Self(sender)
    }

    /// Returns when the write is committed.
    pub(super) async fn commit(&self, write: T) -> Result<R, DbError> {
        let (result, committed) = oneshot::channel();
        // Cannot fail, because the task ends only with `self`.
        let sent = self.0.send(PendingWrite { write, result }).await;
        sent.map_err(|_| DbError::ConcurrentWrite)?;
        committed.await.map_err(|_| DbError::ConcurrentWrite)?.map_err(DbError::SharedFailure)
    }
}
