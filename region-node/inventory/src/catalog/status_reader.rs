//! Reads reservations for polls: requests are collected for two milliseconds and answered by one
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
use store::db::{Db, DbError};
use tokio::sync::{Semaphore, mpsc, oneshot};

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

struct StatusRequest {
    key: EntryKey,
    response: oneshot::Sender<StatusResult>,
}

/// Reads reservations in batches.
pub struct StatusReader {
    requests: mpsc::Sender<StatusRequest>,
    hasher: RandomState,
    cache: Arc<[Mutex<StatusCache>]>,
}

impl StatusReader {
    /// Starts the collecting task, which ends when the reader is dropped.
    pub fn start(db: Db) -> Self {
        let (requests, inbox) = mpsc::channel(limits::STATUS_QUEUE_MAX);
        tokio::spawn(run_batches(db, inbox));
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
        let (response, received) = oneshot::channel();
        self.requests
            .try_send(StatusRequest { key, response })
            .map_err(|_| StatusReadError::Overloaded)?;
        let found = received.await.map_err(|_| StatusReadError::Overloaded)??;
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

async fn run_batches(db: Db, mut inbox: mpsc::Receiver<StatusRequest>) {
    let queries = Arc::new(Semaphore::new(QUERIES_MAX));
    while let Some(first) = inbox.recv().await {
        let mut batch = vec![first];
        let until = tokio::time::Instant::now() + limits::STATUS_GATHER;
        // A single request is not delayed: only a busy reader collects.
        let busy = queries.available_permits() < QUERIES_MAX;
        while batch.len() < limits::STATUS_BATCH_MAX {
            match inbox.try_recv() {
                Ok(request) => batch.push(request),
                Err(_) if busy => match tokio::time::timeout_at(until, inbox.recv()).await {
                    Ok(Some(request)) => batch.push(request),
                    _ => break,
                },
                Err(_) => break,
            }
        }
        let Ok(permit) = queries.clone().acquire_owned().await else { return };
        let db = db.clone();
        tokio::spawn(async move {
            answer_batch(&db, batch).await;
            drop(permit);
        });
    }
}

async fn answer_batch(db: &Db, batch: Vec<StatusRequest>) {
    let keys: Vec<EntryKey> = batch.iter().map(|request| request.key).collect();
    match status::load_statuses(db, &keys).await {
        Ok(found) => {
            for (request, found) in batch.into_iter().zip(found) {
                // The client may have disconnected.
                let _ = request.response.send(Ok(Arc::new(found)));
            }
        }
        Err(error) => {
            let error = Arc::new(error);
            for request in batch {
                let _ = request.response.send(Err(StatusReadError::Db(error.clone())));
            }
        }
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
