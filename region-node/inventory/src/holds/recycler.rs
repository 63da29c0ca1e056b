//! The recycler returns the tickets of holds that expired before the buyer began to pay.
//!
//! Several recyclers may run at once: rows are locked with `SKIP LOCKED`, and every statement
//! checks the state again.

use super::release;
use crate::fencing::batch_loop::{self, BatchTask};
use crate::fencing::services::{RegionServices, RegionServicesError};
use metrics::counter;
use std::sync::Arc;
use std::time::Duration;
use store::concerts::concert_lock::CommittedBatch;
use store::db::DbError;
use store::db::due_work::WorkKind;
use tokio_util::sync::CancellationToken;

struct Recycler;

impl BatchTask for Recycler {
    const NAME: &'static str = "recycler";
    const WORK: Option<WorkKind> = Some(WorkKind::UnpaidHolds);
    const INTERVAL: Duration = Duration::from_millis(250);
    const BATCH_MAX: u64 = 1_000;
    const TAKES_CONCERT_LOCK: bool = true;

    async fn concerts_with_work(services: &RegionServices) -> Result<Vec<i32>, DbError> {
        release::concerts_with_expired_holds(&services.db).await
    }
    async fn concerts_besides(
        services: &RegionServices,
        stalled: &[i32],
    ) -> Result<Vec<i32>, DbError> {
        if stalled.is_empty() {
            return Self::concerts_with_work(services).await;
        }
        let rows = services.db.query(release::OTHERS_WITH_EXPIRED_HOLDS.sql, &[&stalled]).await?;
        Ok(rows.iter().map(|row| row.get(0)).collect())
    }
    async fn run_batch(
        &self,
        services: &RegionServices,
        concert_id: i32,
    ) -> Result<CommittedBatch, DbError> {
        release::expire_holds(&services.db, concert_id, Self::BATCH_MAX as i64, services).await
    }
    fn note_done(services: &RegionServices, expired: u64) {
        services.stock_returned.notify_one();
        counter!("boxoffice_holds_expired_total", "cancelled" => "no").increment(expired);
    }
}

/// Runs until shutdown.
pub async fn run(services: Arc<RegionServices>, shutdown: CancellationToken) {
    batch_loop::run(&Recycler, &services, &shutdown).await;
}

/// Expires one batch of holds in every concert that has expired ones. Returns the number of holds.
pub async fn round(services: &RegionServices) -> Result<u64, RegionServicesError> {
    batch_loop::round(&Recycler, services).await
}
