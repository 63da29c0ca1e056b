//! Writes the small batches of several concerts in one transaction. A transaction of its own costs
//! a small batch far more than its rows do. Batches use this only while their lane is crowded.
//!
//! One task runs one transaction at a time, and the next batches gather meanwhile. It is only an
//! attempt: if one concert fails, is locked for long or has nothing to write, each batch gets its
//! own transaction afterwards. That is also safe after an unconfirmed commit, for the same reason
//! for which two allocators may decide the same batch.
//!
//! The times for opening payments that a failed transaction had reserved stay unused.

use super::AllocatorState;
use super::connections::SpareConnections;
use super::transaction::{BatchInput, BatchResult, run_transaction};
use crate::fencing::services::RegionServices;
use crate::limits;
use std::sync::Arc;
use store::db::DbError;
use store::db::batcher::DbBatcher;
use tokio::sync::Notify;

/// Handle of the task, which ends with its last handle.
#[derive(Clone)]
pub(super) struct SharedTransactions(DbBatcher<Arc<BatchInput>, BatchResult>);

impl SharedTransactions {
    pub(super) fn spawn(
        services: Arc<RegionServices>,
        allocator: Arc<AllocatorState>,
        connections: Arc<SpareConnections>,
    ) -> Self {
        Self(DbBatcher::spawn(limits::SHARED_BATCHES_MAX, move |inputs| {
            write_all(services.clone(), allocator.clone(), connections.clone(), inputs)
        }))
    }

    /// Decides and writes a batch in the next shared transaction. `None` if that did not commit.
    pub(super) async fn try_write(&self, input: Arc<BatchInput>) -> Option<BatchResult> {
        self.0.run(input).await.ok().filter(|batch| batch.is_committed)
    }
}

async fn write_all(
    services: Arc<RegionServices>,
    allocator: Arc<AllocatorState>,
    connections: Arc<SpareConnections>,
    inputs: Vec<Arc<BatchInput>>,
) -> Result<Vec<BatchResult>, DbError> {
    // Batches still wait here after their allocator has lost its lease or has been shut down.
    if !inputs.iter().all(|input| allocator.decides(input.concert.concert_id)) {
        return Err(DbError::ConcurrentWrite);
    }
    let connection = connections.take().await?;
    // Also for a single batch, because all later ones wait for this task.
    let lock_wait_max = Some(limits::SHARED_LOCK_WAIT_MAX);
    let written =
        run_transaction(&services, &connection, &inputs, lock_wait_max, &Notify::new()).await;
    match &written {
        Ok(_) => connections.put_back(connection),
        Err(error) => tracing::warn!(%error, "allocator.shared_transaction_failed"),
    }
    written
}
