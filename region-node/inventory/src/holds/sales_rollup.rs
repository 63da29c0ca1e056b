//! The sales rollup adds recorded sales to `quota.sold` in batches, so that payments do not wait
//! for the concert lock.
//!
//! Everything that reads stock also counts the sales that are not rolled up yet.

pub mod sql;

use crate::fencing::batch_loop::{self, BatchTask};
use crate::fencing::services::{RegionServices, RegionServicesError};
use std::sync::Arc;
use std::time::Duration;
use store::concerts::concert_lock::CommittedBatch;
use store::db::DbError;
use store::db::due_work::WorkKind;
use tokio_util::sync::CancellationToken;

struct SalesRollup;

impl BatchTask for SalesRollup {
    const NAME: &'static str = "sales_rollup";
    const WORK: Option<WorkKind> = Some(WorkKind::Sales);
    const INTERVAL: Duration = Duration::from_millis(500);
    const BATCH_MAX: u64 = 5_000;
    const TAKES_CONCERT_LOCK: bool = true;

    async fn concerts_with_work(services: &RegionServices) -> Result<Vec<i32>, DbError> {
        sql::concerts_with_sales_to_roll_up(&services.db).await
    }
    async fn run_batch(
        &self,
        services: &RegionServices,
        concert_id: i32,
    ) -> Result<CommittedBatch, DbError> {
        sql::roll_up_sales(&services.db, concert_id, Self::BATCH_MAX as i64, services).await
    }
    fn note_done(_: &RegionServices, _: u64) {}
}

/// Runs until shutdown.
pub async fn run(services: Arc<RegionServices>, shutdown: CancellationToken) {
    batch_loop::run(&SalesRollup, &services, &shutdown).await;
}

/// Rolls up one batch of every concert that has new sales. Returns the number of sales.
pub async fn round(services: &RegionServices) -> Result<u64, RegionServicesError> {
    batch_loop::round(&SalesRollup, services).await
}
