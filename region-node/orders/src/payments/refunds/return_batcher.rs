//! Collects the returns of a node's buyers into batches.
//!
//! Each concert has its own batches, one at a time. So its lock occupies one connection and a
//! limited number of requests, and delays no other concert.

use super::sql::manual_refund::ManualRefundError;
use super::sql::return_batch::{ReturnRequest, ReturnResult, return_batch};
use crate::limits::{RETURN_BATCH_MAX, RETURN_LOCK_WAIT_MAX, RETURN_PAUSE};
use crate::payments::context::PaymentContext;
use futures::future::BoxFuture;
use std::sync::Arc;
use std::time::{Duration, Instant};
use store::db::batcher::{BatchLimits, DbBatcher, PerConcert};
use store::db::{Db, DbError};
use uuid::Uuid;

/// Takes buyers' tickets back in batches.
pub struct ReturnBatcher {
    db: Db,
    context: Arc<dyn PaymentContext>,
    limits: BatchLimits,
    concerts: PerConcert<DbBatcher<ReturnRequest, ReturnResult>>,
}

impl ReturnBatcher {
    /// About `requests_max` returns of one concert may be in progress: half of them in the running
    /// batch, and half in the next one.
    pub fn new(db: Db, context: Arc<dyn PaymentContext>, requests_max: usize) -> Self {
        let size_max = (requests_max / 2).clamp(2, RETURN_BATCH_MAX);
        // The first request of the next batch waits outside the channel.
        let (waiting_max, gather, pause) = (size_max - 1, Duration::ZERO, RETURN_PAUSE);
        let limits = BatchLimits { size_max, waiting_max, at_once: 1, gather, pause };
        Self { db, context, limits, concerts: PerConcert::default() }
    }

    /// Refunds tickets of an order, all or none, and notes the commit sequence. Skips those that
    /// were refunded before. The error is [`DbError::is_busy`] if the concert stays locked, or if
    /// too many of its returns wait.
    pub fn return_tickets<'a>(
        &'a self,
        concert_id: i32,
        entry: i64,
        tickets: &'a [Uuid],
    ) -> BoxFuture<'a, Result<(), ManualRefundError>> {
        Box::pin(async move {
            let began = Instant::now();
            let batcher = self.concerts.get_or_spawn(concert_id, || self.spawn(concert_id));
            let request = || ReturnRequest { entry, tickets: tickets.to_vec() };
            loop {
                let result = match batcher.try_run(request()).await {
                    Err(error) if may_be_caused_by_one_order(&error) => {
                        let alone = [request()];
                        return_batch(&self.db, concert_id, &alone, &*self.context).await?.remove(0)
                    }
                    result => result?,
                };

                let is_order_locked =
                    matches!(result, Err(ManualRefundError::Db(DbError::ConcurrentWrite)));
                if !is_order_locked || began.elapsed() >= RETURN_LOCK_WAIT_MAX {
                    return result;
                }
                tokio::time::sleep(RETURN_PAUSE).await;
            }
        })
    }

    fn spawn(&self, concert_id: i32) -> DbBatcher<ReturnRequest, ReturnResult> {
        let (db, context) = (self.db.clone(), self.context.clone());
        DbBatcher::spawn_with(self.limits, move |requests: Vec<ReturnRequest>| {
            let (db, context) = (db.clone(), context.clone());
            async move { return_batch(&db, concert_id, &requests, &*context).await }
        })
    }
}

/// After these errors it is certain that the batch has stored nothing.
fn may_be_caused_by_one_order(error: &DbError) -> bool {
    matches!(error.unshared(), DbError::Postgres(_) | DbError::Corrupt(_)) && !error.is_transient()
}
