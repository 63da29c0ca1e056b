//! A cache whose values are read once for all requests that overlap or follow soon.

use common::http::Refusal;
use parking_lot::Mutex;
use std::collections::HashMap;
use std::hash::Hash;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::OnceCell;
use tokio::time::Instant;

use crate::limits::SHARED_READ_TIMEOUT;

/// A value with the time at which it was read.
type SharedRead<Value> = Arc<OnceCell<(Instant, Arc<Value>)>>;

/// Keeps each value for a fixed time. Failures are not kept.
pub(crate) struct RecentReads<Key, Value> {
    life: Duration,
    reads: Mutex<HashMap<Key, SharedRead<Value>>>,
}

impl<Key: Eq + Hash, Value> RecentReads<Key, Value> {
    pub(crate) fn new(life: Duration) -> Self {
        Self { life, reads: Mutex::default() }
    }

    /// Awaits `read` only if no recent or running read has this key.
    pub(crate) async fn get(
        &self,
        key: Key,
        read: impl Future<Output = Result<Value, Refusal>>,
    ) -> Result<Arc<Value>, Refusal> {
        let shared = self.share(key);
        let stamped = async { read.await.map(|value| (Instant::now(), Arc::new(value))) };
        // After a failure, the waiting requests try one after another.
        let found = tokio::time::timeout(SHARED_READ_TIMEOUT, shared.get_or_try_init(|| stamped));
        let (_, value) = found.await.map_err(|_| Refusal::overloaded("the database is slow"))??;
        Ok(Arc::clone(value))
    }

    fn share(&self, key: Key) -> SharedRead<Value> {
        let is_current = |shared: &SharedRead<Value>| match shared.get() {
            Some((read_at, _)) => read_at.elapsed() < self.life,
            None => Arc::strong_count(shared) > 1,
        };
        let mut reads = self.reads.lock();
        if !reads.get(&key).is_some_and(is_current) {
            reads.retain(|_, shared| is_current(shared));
        }
        reads.entry(key).or_default().clone()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_value_is_kept_for_its_life_and_a_failure_is_not() {
        for (life, expected) in [(Duration::MAX, 1), (Duration::ZERO, 2)] {
            let cache = RecentReads::<&str, u8>::new(life);
            for key in ["hall", "unknown"] {
                assert!(cache.get(key, async { Err(Refusal::not_found("map")) }).await.is_err());
            }
            assert_eq!(*cache.get("hall", async { Ok(1) }).await.unwrap(), 1);
            assert_eq!(*cache.get("hall", async { Ok(2) }).await.unwrap(), expected);
            assert_eq!(cache.reads.lock().len(), 1);
        }
    }
}
