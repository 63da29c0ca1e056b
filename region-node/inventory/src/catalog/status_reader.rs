//! Reads reservations for polls: overlapping requests are collected briefly and answered by one
//! query, and results are cached for about a second.
//!
//! One task collects requests, and each batch runs in its own task. Final states are cached longer,
//! because only a refund can change them. A node that changes a reservation invalidates its cached
//! row.

use common::http::Refusal;
use foldhash::fast::RandomState;
use parking_lot::Mutex;
use region_api::Entry;
use std::collections::HashMap;
use std::hash::BuildHasher;
use std::sync::Arc;
use std::time::{Duration, Instant};
use store::db::batcher::{BatchLimits, DbBatcher};
use store::db::{Db, DbError};

use super::status::{self, StoredReservation};
use crate::limits;

const SHARDS: usize = 32;
/// Concurrent queries. Most database connections are reserved for other work.
const QUERIES_MAX: usize = 4;
/// How long a final state is cached, and so how late a refund may show.
const FINAL_STATE_LIFETIME: Duration = Duration::from_secs(5);

type EntryKey = (i32, Entry);
type StatusResult = Result<Arc<StoredReservation>, StatusReadError>;
type StatusCache = HashMap<EntryKey, (Instant, Arc<StoredReservation>), RandomState>;

/// Why a reservation could not be read.
#[derive(Debug, Clone, thiserror::Error)]
pub enum StatusReadError {
    /// Too many requests are waiting.
    #[error("too many status requests are waiting")]
    Overloaded,
    /// The database query failed.
    #[error(transparent)]
    Db(Arc<DbError>),
}

/// Reads reservations in batches.
pub struct StatusReader {
    requests: DbBatcher<EntryKey, StoredReservation>,
    hasher: RandomState,
    cache: Arc<[Mutex<StatusCache>]>,
}

impl StatusReader {
    /// Starts the collecting task, which ends when the reader is dropped.
    pub fn start(db: Db) -> Self {
        let batches = BatchLimits {
            size_max: limits::STATUS_BATCH_MAX,
            waiting_max: limits::STATUS_QUEUE_MAX,
            at_once: QUERIES_MAX,
            gather: limits::STATUS_GATHER,
            pause: limits::STATUS_GATHER,
        };
        let requests = DbBatcher::spawn_with(batches, move |keys: Vec<EntryKey>| {
            let db = db.clone();
            async move { status::load_statuses(&db, &keys).await }
        });
        let cache =
            std::iter::repeat_with(|| Mutex::new(StatusCache::default())).take(SHARDS).collect();
        Self { requests, hasher: RandomState::default(), cache }
    }

    fn shard(&self, key: &EntryKey) -> &Mutex<StatusCache> {
        &self.cache[self.hasher.hash_one(key) as usize % SHARDS]
    }

    /// Reads the reservation of an entry. The result may be about a second old.
    pub async fn read(&self, concert_id: i32, entry: Entry) -> StatusResult {
        let key = (concert_id, entry);
        if let Some((at, found)) = self.shard(&key).lock().get(&key)
            && at.elapsed() < cache_lifetime(found)
        {
            return Ok(found.clone());
        }
        self.read_now(concert_id, entry).await
    }

    /// Like [`Self::read`], but bypasses the cache.
    pub async fn read_now(&self, concert_id: i32, entry: Entry) -> StatusResult {
        let key = (concert_id, entry);
        let found = match self.requests.try_run(key).await {
            Ok(found) => Arc::new(found),
            Err(DbError::SharedFailure(error)) => return Err(StatusReadError::Db(error)),
            Err(_) => return Err(StatusReadError::Overloaded),
        };
        let mut cache = self.shard(&key).lock();
        if cache.len() >= limits::STATUS_CACHE_MAX / SHARDS {
            cache.retain(|_, (at, found)| at.elapsed() < cache_lifetime(found));
            if cache.len() >= limits::STATUS_CACHE_MAX / SHARDS {
                cache.clear();
            }
        }
        cache.insert(key, (Instant::now(), found.clone()));
        Ok(found)
    }

    /// Removes a reservation that this node has changed from the cache.
    pub fn invalidate(&self, concert_id: i32, entry: Entry) {
        let key = (concert_id, entry);
        self.shard(&key).lock().remove(&key);
    }
}

fn cache_lifetime(found: &StoredReservation) -> Duration {
    match found {
        StoredReservation::Decided(row) if !row.state.is_hold() => FINAL_STATE_LIFETIME,
        _ => limits::STATUS_FRESH,
    }
}

impl From<StatusReadError> for Refusal {
    fn from(error: StatusReadError) -> Self {
        match error {
            StatusReadError::Overloaded => Self::overloaded("too many polls at once"),
            StatusReadError::Db(error) if error.is_transient() => {
                Self::unavailable("the database is unavailable", error)
            }
            StatusReadError::Db(error) => Self::internal(error),
        }
    }
}
