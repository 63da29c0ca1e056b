//! Reads the next batch from the queue while the allocator writes the current one.

use super::BATCH_MAX;
use super::allocate::{AllocatorConnection, PrefetchedReservations, QueuedRequest};
use super::merged_queue::MergedQueue;
use crate::fencing::services::{RegionServices, RegionServicesError};
use queue::QueueEntry;

/// Queue entries of the next batch.
pub(super) struct PreparedBatch {
    pub(super) taken: Vec<QueueEntry>,
    pub(super) requests: Vec<QueuedRequest>,
    /// The buyers' reservations, if they were prefetched.
    pub(super) prefetched: Option<PrefetchedReservations>,
}

impl PreparedBatch {
    pub(super) fn of(taken: Vec<QueueEntry>) -> Self {
        let requests = taken.iter().cloned().map(QueuedRequest::from).collect();
        Self { taken, requests, prefetched: None }
    }

    /// Takes the next batch from the queue (at least half of [`BATCH_MAX`]), prefetches its buyers'
    /// reservations and reads more entries from Redis.
    pub(super) async fn read(
        services: &RegionServices,
        connection: &AllocatorConnection,
        concert_id: i32,
        merged_queue: &mut MergedQueue,
    ) -> Result<Option<Self>, RegionServicesError> {
        let mut taken = merged_queue.take(BATCH_MAX);
        let refilled = taken.len() < BATCH_MAX;
        if refilled {
            merged_queue.put_back(taken);
            merged_queue.refill(&services.queue).await?;
            taken = merged_queue.take(BATCH_MAX);
        }
        if taken.len() < BATCH_MAX / 2 {
            merged_queue.put_back(taken);
            return Ok(None);
        }
        let mut next = Self::of(taken);
        let refill =
            async { if refilled { Ok(()) } else { merged_queue.refill(&services.queue).await } };
        let (prefetched, refill) =
            tokio::join!(connection.prefetch(concert_id, &next.requests), refill);
        refill?;
        next.prefetched = Some(prefetched?);
        Ok(Some(next))
    }
}
