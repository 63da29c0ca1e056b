//! Keeps the calls for expired holds and refunds within the region's part of the provider's limit.
//!
//! All nodes of the region count their calls in one database row. A task counts the calls of a
//! batch before it makes them, and pauses before the next batch until the limit allows more.

use crate::limits::WEBHOOK_CALLS_COUNTED_MAX;
use std::time::{Duration, Instant};
use store::db::Db;
use store::db::background::NextRound;
use store::db::batcher::DbBatcher;
use store::payment_pace;

/// Payments in the first batch: few, because the limit is not known yet.
const FIRST_BATCH_MAX: i64 = 8;
/// Calls that close a payment: the first asks for its state.
const CALLS_PER_PAYMENT: f64 = 2.0;

/// Pace of one background task.
pub(super) struct FollowUpPace {
    /// Largest batch without a limit.
    unlimited_batch_max: i64,
    /// Largest next batch.
    pub(super) batch_max: i64,
    next_at: Instant,
}

impl FollowUpPace {
    /// `unlimited_batch_max` is the largest batch if the provider has no limit.
    pub(crate) fn new(unlimited_batch_max: i64) -> Self {
        Self { unlimited_batch_max, batch_max: FIRST_BATCH_MAX, next_at: Instant::now() }
    }

    /// Counts calls that are about to be made.
    pub(super) async fn count(&mut self, db: &Db, calls: usize) {
        self.count_spread(db, calls, calls).await;
    }

    /// Like [`Self::count`], for calls of which at most `per_endpoint` go to the same endpoint.
    pub(super) async fn count_spread(&mut self, db: &Db, calls: usize, per_endpoint: usize) {
        if calls == 0 {
            return;
        }
        match payment_pace::sql::count_spread_calls(db, calls, per_endpoint).await {
            Ok(Some(limit)) => {
                // A batch makes its calls at once, so it has no more than those of one second.
                let payments_per_s = (limit.calls_per_s / CALLS_PER_PAYMENT) as i64;
                self.batch_max = payments_per_s.clamp(1, self.unlimited_batch_max);
                self.next_at = Instant::now() + limit.pause;
            }
            Ok(None) => self.batch_max = self.unlimited_batch_max,
            Err(error) => tracing::warn!(%error, "payments.calls_not_counted"),
        }
    }

    /// Time until the next batch may begin.
    pub(super) fn pause(&self) -> Duration {
        self.next_at.saturating_duration_since(Instant::now())
    }

    /// The round after a batch.
    pub(super) fn next_round(&self, was_full: bool) -> NextRound {
        if was_full { NextRound::After(self.pause()) } else { NextRound::WhenDue(self.pause()) }
    }
}

/// Starts the task of [`count_webhook_call`], so that only one connection waits for the row.
pub(super) fn counting_task(db: Db) -> DbBatcher<(), ()> {
    DbBatcher::spawn(WEBHOOK_CALLS_COUNTED_MAX, move |calls: Vec<()>| {
        let db = db.clone();
        async move {
            payment_pace::sql::count_spread_calls(&db, calls.len(), 0).await?;
            Ok(calls)
        }
    })
}

/// Counts a call that a webhook needs. It cannot wait, so the background tasks make room for it.
pub(super) async fn count_webhook_call(calls: &DbBatcher<(), ()>) {
    if let Err(error) = calls.run(()).await {
        tracing::warn!(%error, "payments.calls_not_counted");
    }
}
