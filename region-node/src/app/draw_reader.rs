//! Reads the statuses and receipts of draws for buyers, so that a crowd costs the database little.
//!
//! A status is read once a second, however many ask for it. Receipts are personal, so only the
//! number of concurrent reads is limited.

use common::http::Refusal;
use inventory::draws::{receipt, status};
use parking_lot::Mutex;
use region_api::draw::DrawName;
use region_api::wire::{DrawReceipt, DrawState, DrawStatus};
use region_api::{RegionName, ReservationId};
use std::collections::HashMap;
use std::sync::Arc;
use std::time::Instant;
use store::concerts::ConcertRow;
use store::db::Db;
use tokio::sync::{OnceCell, Semaphore, SemaphorePermit};

use crate::limits;

/// The result of one read, which overlapping requests share.
type SharedStatus = Arc<OnceCell<ReadStatus>>;

struct ReadStatus {
    read_at: Instant,
    /// `None` if there is no such draw.
    status: Option<Arc<DrawStatus>>,
}

/// Recent statuses, and the limits of reads.
pub(crate) struct DrawReader {
    statuses: Mutex<HashMap<DrawName, SharedStatus>>,
    status_reads: Semaphore,
    entry_reads: Semaphore,
}

impl Default for DrawReader {
    fn default() -> Self {
        Self {
            statuses: Mutex::default(),
            status_reads: Semaphore::new(limits::DRAW_READS_MAX),
            entry_reads: Semaphore::new(limits::DRAW_READS_MAX),
        }
    }
}

impl DrawReader {
    /// The status of a draw, about a second old at most.
    pub(crate) async fn status(
        &self,
        db: &Db,
        region: &RegionName,
        draw: &DrawName,
    ) -> Result<Arc<DrawStatus>, Refusal> {
        let shared = self.shared_status(draw);
        let read = || async {
            let _permit = wait_for_turn(&self.status_reads).await?;
            let status = status::load(db, region, draw).await?.map(Arc::new);
            Ok::<_, Refusal>(ReadStatus { read_at: Instant::now(), status })
        };
        // After a failure, the waiting requests try one after another.
        let found = tokio::time::timeout(limits::DRAW_STATUS_TIMEOUT, shared.get_or_try_init(read));
        let found = found.await.map_err(|_| too_many_reads())??;
        found.status.clone().ok_or_else(|| Refusal::not_found("draw"))
    }

    /// Like [`Self::status`], but has at least the state of a receipt that was just read.
    pub(crate) async fn status_since(
        &self,
        db: &Db,
        region: &RegionName,
        draw: &DrawName,
        state: DrawState,
    ) -> Result<Arc<DrawStatus>, Refusal> {
        let status = self.status(db, region, draw).await?;
        // A receipt is `open` also before the entry opens.
        if status.state.max(DrawState::Open) >= state {
            return Ok(status);
        }
        self.statuses.lock().remove(draw);
        self.status(db, region, draw).await
    }

    fn shared_status(&self, draw: &DrawName) -> SharedStatus {
        let is_current = |shared: &&SharedStatus| {
            shared.get().is_none_or(|read| read.read_at.elapsed() < limits::CATALOG_REFRESH)
        };
        let mut statuses = self.statuses.lock();
        if let Some(shared) = statuses.get(draw).filter(is_current) {
            return shared.clone();
        }

        if statuses.len() >= limits::DRAW_STATUSES_MAX {
            statuses.clear();
        }
        let shared = SharedStatus::default();
        statuses.insert(draw.clone(), shared.clone());
        shared
    }

    /// The receipt of a reservation; `None` if its concert has no draw.
    pub(crate) async fn receipt(
        &self,
        db: &Db,
        concert: &ConcertRow,
        id: &ReservationId,
    ) -> Result<Option<DrawReceipt>, Refusal> {
        let _permit = self.wait_to_read_entries().await?;
        Ok(receipt::load(db, concert, id).await?)
    }

    /// A turn for queries about one buyer's entries.
    pub(crate) async fn wait_to_read_entries(&self) -> Result<SemaphorePermit<'_>, Refusal> {
        wait_for_turn(&self.entry_reads).await
    }
}

async fn wait_for_turn(reads: &Semaphore) -> Result<SemaphorePermit<'_>, Refusal> {
    let permit = tokio::time::timeout(limits::DRAW_READ_WAIT, reads.acquire()).await;
    permit.ok().and_then(Result::ok).ok_or_else(too_many_reads)
}

fn too_many_reads() -> Refusal {
    Refusal::overloaded("too many requests about draws are waiting")
}
