//! Marks of active concerts: those that buyers joined lately, or in which they wait. Background
//! tasks work only for these.
//!
//! Joins set and renew a mark. Only the allocator removes it, once nobody waits, so a mark outlasts
//! an outage of the allocator. A mark is separate from the call that stores entries, because on a
//! Redis Cluster that would cross slots. The catalog replaces a missing one when a buyer polls.

use crate::client::Queue;
use crate::limits::{MARK_RETRY_MAX, RECONNECT_PAUSE_MAX};
use crate::redis_names::{
    ACTIVE_CONCERTS, ACTIVE_CONCERTS_KEY, MARK_ACTIVE, REMOVE_MARKS, slot_of,
};
use crate::types::QueueError;
use foldhash::{HashMap, HashSet};
use redis::{ToRedisArgs, Value};
use std::time::Duration;

/// Older than every mark.
const ANY_AGE: Duration = Duration::from_hours(100 * 365 * 24);

/// Time since the last mark, by concert id.
pub type MarkAges = HashMap<i32, Duration>;

impl Queue {
    /// Marks a concert as active.
    pub async fn mark_active(&self, concert_id: i32) -> Result<(), QueueError> {
        self.call_with_marks(MARK_ACTIVE, concert_id).await.map(drop)
    }

    /// Like [`Self::mark_active`], but repeats the call for a while if Redis fails.
    pub(crate) async fn ensure_active(self, concert_id: i32) {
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

    /// Whether any concert is active. Cheaper than [`Self::marks`], because it runs no function.
    pub async fn has_marks(&self) -> Result<bool, QueueError> {
        let mut exists = redis::cmd("EXISTS");
        exists.arg(ACTIVE_CONCERTS_KEY);
        Ok(self.call(slot_of(ACTIVE_CONCERTS_KEY), exists).await? != Value::Int(0))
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
