//! Collects a node's cancellations into batches.
//!
//! Each concert has its own batches, so that its lock or its halt delays no other concert. Leaving
//! the queue and releasing holds are separate, because only a release waits for the concert lock.
//! If one row makes a batch fail, each of its requests runs again alone.
//!
//! Batches have pauses of 50 to 250 ms. One that waits 100 ms for a row is rolled back. This ends a
//! deadlock with the allocator or another node before PostgreSQL would cancel one of them.

use super::cancel::{self, CancelReason, CancelRequest, CancelResult, LeaveResult};
use crate::allocator::allocate::QueuedRequest;
use crate::catalog::status::ReservationRow;
use crate::fencing::services::RegionServices;
use crate::limits::{CANCEL_BATCH_MAX, CANCEL_PAUSE};
use futures::future::BoxFuture;
use region_api::Entry;
use std::sync::Arc;
use store::db::DbError;
use store::db::batcher::{DbBatcher, PerConcert};
use tokio_postgres::error::SqlState;

/// What a cancellation did.
#[derive(Debug)]
pub struct CancelOutcome {
    pub result: CancelResult,
    /// The new row of an entry that has left the queue.
    pub departure: Option<Box<ReservationRow>>,
}

/// Cancels reservations in batches.
pub struct Canceller {
    services: Arc<RegionServices>,
    concerts: PerConcert<CancelBatchers>,
}

/// The batchers of one concert.
struct CancelBatchers {
    departures: DbBatcher<CancelRequest, LeaveResult>,
    releases: DbBatcher<Entry, CancelResult>,
}

impl Canceller {
    /// The tasks of a concert start with its first cancellation.
    pub fn new(services: Arc<RegionServices>) -> Self {
        Self { services, concerts: PerConcert::default() }
    }

    /// Like [`cancel::cancel_reservation`]. After a release it also notes the commit sequence and
    /// wakes the allocator.
    pub fn cancel(
        &self,
        concert_id: i32,
        request: QueuedRequest,
        reason: CancelReason,
    ) -> BoxFuture<'_, Result<CancelOutcome, DbError>> {
        Box::pin(async move {
            let (services, batchers) = (&*self.services, self.batchers(concert_id));
            let asked = CancelRequest { request, reason };
            let left = match batchers.departures.run(asked.clone()).await {
                Err(error) if is_caused_by_one_row(&error) => {
                    cancel::leave_queue(&services.db, concert_id, &[asked], false, services)
                        .await?
                        .remove(0)
                }
                left => left?,
            };

            let (result, departure) = match left {
                LeaveResult::Left(row) => (CancelResult::LeftQueue, Some(row)),
                LeaveResult::Ended(result) => (result, None),
                LeaveResult::Held(entry) => match batchers.releases.run(entry).await {
                    Err(error) if is_caused_by_one_row(&error) => {
                        (release(services, concert_id, &[entry]).await?.remove(0), None)
                    }
                    released => (released?, None),
                },
            };
            Ok(CancelOutcome { result, departure })
        })
    }

    fn batchers(&self, concert_id: i32) -> Arc<CancelBatchers> {
        self.concerts.get_or_spawn(concert_id, || CancelBatchers::spawn(&self.services, concert_id))
    }
}

impl CancelBatchers {
    fn spawn(services: &Arc<RegionServices>, concert_id: i32) -> Self {
        let (for_departures, for_releases) = (services.clone(), services.clone());
        let leave_batch = move |batch: Vec<CancelRequest>| {
            let services = for_departures.clone();
            async move {
                let db = &services.db;
                cancel::leave_queue(db, concert_id, &batch, true, &*services).await
            }
        };
        let release_batch = move |entries: Vec<Entry>| {
            let services = for_releases.clone();
            async move { release(&services, concert_id, &entries).await }
        };
        Self {
            departures: DbBatcher::spawn_paced(CANCEL_BATCH_MAX, CANCEL_PAUSE, leave_batch),
            releases: DbBatcher::spawn_paced(CANCEL_BATCH_MAX, CANCEL_PAUSE, release_batch),
        }
    }
}

/// Notes the release here and not in the callers, because a batch commits even if they are gone.
async fn release(
    services: &RegionServices,
    concert_id: i32,
    entries: &[Entry],
) -> Result<Vec<CancelResult>, DbError> {
    let results = cancel::release_holds(&services.db, concert_id, entries, services).await?;
    let committed = results.iter().find_map(|result| match result {
        CancelResult::HoldReleased { commit_seq, .. } => Some(*commit_seq),
        _ => None,
    });
    if let Some(commit_seq) = committed {
        services.note_commit_seq(concert_id, commit_seq);
        services.stock_returned.notify_waiters();
    }
    Ok(results)
}

/// After these errors it is certain that the batch has stored nothing.
fn is_caused_by_one_row(error: &DbError) -> bool {
    let DbError::Postgres(error) = error.unshared() else { return false };
    let of_one_row =
        [SqlState::LOCK_NOT_AVAILABLE, SqlState::UNIQUE_VIOLATION, SqlState::CHECK_VIOLATION];
    error.code().is_some_and(|code| of_one_row.contains(code))
}
