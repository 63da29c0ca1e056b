//! Marks of active concerts: those that buyers joined lately, or in which they wait. Background
//! tasks work only for these.
//!
//! Joins set and renew a mark. Only the allocator removes it, once nobody waits, so a mark outlasts
//! an outage of the allocator. A mark is separate from the call that stores entries, because on a
//! Redis Cluster that would cross slots. The catalog replaces a missing one when a buyer polls.

use super::client::Queue;
use super::limits::{ACTIVE_MARK_INTERVAL, MARK_RETRY_MAX, RECONNECT_PAUSE_MAX};
use super::redis_names::{
    ACTIVE_CONCERTS, ACTIVE_CONCERTS_KEY, MARK_ACTIVE, REMOVE_MARKS, slot_of,
};
use super::types::QueueError;
use foldhash::{HashMap, HashSet};
use redis::{ToRedisArgs, Value};
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

/// Older than every mark.
const ANY_AGE: Duration = Duration::from_secs(100 * 365 * 24 * 3_600);

/// Time since the last mark, by concert id.
pub type MarkAges = HashMap<i32, Duration>;

/// Decides which of a node's joins marks their concert.
#[derive(Debug)]
pub(super) struct MarkTimer {
    created: Instant,
    /// When the next mark is due, milliseconds after `created`.
    due_ms: AtomicU64,
}

impl Default for MarkTimer {
    fn default() -> Self {
        Self { created: Instant::now(), due_ms: AtomicU64::new(0) }
    }
}

impl MarkTimer {
    /// `true` for one caller per [`ACTIVE_MARK_INTERVAL`].
    pub(super) fn take_turn(&self) -> bool {
        let now_ms = self.created.elapsed().as_millis() as u64;
        let next_ms = now_ms + ACTIVE_MARK_INTERVAL.as_millis() as u64;
        let advance = |due_ms| (due_ms <= now_ms).then_some(next_ms);
        self.due_ms.fetch_update(Ordering::Relaxed, Ordering::Relaxed, advance).is_ok()
    }
}

impl Queue {
    /// Marks a concert as active.
    pub async fn mark_active(&self, concert_id: i32) -> Result<(), QueueError> {
        self.call_with_marks(MARK_ACTIVE, concert_id).await.map(drop)
    }

    /// Like [`Self::mark_active`], but repeats the call for a while if Redis fails.
    pub(super) async fn ensure_active(self, concert_id: i32) {
        let mark = async {
            while let Err(error) = self.mark_active(concert_id).await {
                tracing::debug!(%error, concert_id, "queue.active_concert_not_marked");
                tokio::time::sleep(RECONNECT_PAUSE_MAX).await;
            }
        };
        let _ = tokio::time::timeout(MARK_RETRY_MAX, mark).await;
    }

    /// Returns the ids of all active concerts.
    pub async fn active_concerts(&self) -> Result<HashSet<i32>, QueueError> {
        Ok(self.marks(None).await?.into_keys().collect())
    }

    /// Returns all marks, or those that are at most `age_max` old.
    pub async fn marks(&self, age_max: Option<Duration>) -> Result<MarkAges, QueueError> {
        let malformed = QueueError::Corrupt("malformed set of active concerts");
        let age_max_ms = age_max.unwrap_or(ANY_AGE).as_millis() as u64;
        let Value::Array(marks) = self.call_with_marks(ACTIVE_CONCERTS, age_max_ms).await? else {
            return Err(malformed);
        };
        let read = |mark: &[Value]| {
            let [Value::Int(id), Value::Int(age_ms)] = mark else { return None };
            // Negative if the clock of Redis was set back.
            let age = Duration::from_millis(u64::try_from(*age_ms).unwrap_or(0));
            Some((i32::try_from(*id).ok()?, age))
        };
        marks.chunks(2).map(read).collect::<Option<_>>().ok_or(malformed)
    }

    /// Removes the marks of these concerts that are at least `age_min` old.
    pub async fn remove_marks(&self, ids: &[i32], age_min: Duration) -> Result<(), QueueError> {
        if !ids.is_empty() {
            self.call_with_marks(REMOVE_MARKS, (age_min.as_millis() as u64, ids)).await?;
        }
        Ok(())
    }

    async fn call_with_marks(
        &self,
        function: &str,
        arguments: impl ToRedisArgs,
    ) -> Result<Value, QueueError> {
        let mut call = redis::cmd("FCALL");
        call.arg(function).arg(1).arg(ACTIVE_CONCERTS_KEY).arg(arguments);
        Ok(self.call(slot_of(ACTIVE_CONCERTS_KEY), call).await?)
    }
}
