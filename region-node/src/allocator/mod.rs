//! The allocator decides the requests in the queues, in batches of up to [`BATCH_MAX`], one SQL
//! transaction per batch.
//!
//! One allocator per region is active: the one whose connection holds an advisory lock. The
//! advisory lock only avoids duplicate work. Two active allocators are safe, because each
//! transaction moves the cursors by compare-and-set under the concert lock.
//!
//! Only active concerts cost work. [`scheduler`] finds them and gives each its [`turn`] in a task
//! of its own, so that a busy or failing concert does not delay the others.
//!
//! While one batch is written, the next one is read from Redis and its buyers are looked up in SQL,
//! and decided entries are trimmed from Redis.
//!
//! While an operator has paused a sale, its queue is neither read nor decided, and nobody in it is
//! rejected. The pause raises the version of the concert's definition, which each transaction
//! compares, so at most the one that is running then still writes its batch. The scheduler sees the
//! end of the pause within a second.
//!
//! A region with others first asks them about the buyers of a batch, see [`buyer_check`].
//!
//! Invariant: no decision exists only in memory. After any error the concert starts again from
//! the state in SQL.

mod allocated_concert;
mod batch;
mod buyer_check;
pub(crate) mod decide;
pub(crate) mod housekeeping;
mod inspection;
pub(crate) mod merged_queue;
mod prepared_batch;
mod scheduler;
mod transaction;
mod turn;

pub use scheduler::Allocator;

use crate::db::allocate::CONNECTION_LOCK;
use crate::db::{DbError, buyer_limits};
use crate::fencing::services::{RegionServices, RegionServicesError, backoff};
use metrics::{counter, gauge};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use tokio_util::sync::CancellationToken;

/// Requests per batch. Each batch takes the concert lock once.
pub const BATCH_MAX: usize = 2_000;
/// Pause between batches that were not full.
pub const BATCH_WAIT: Duration = Duration::from_millis(50);
/// How often a standby allocator tries to take the advisory lock.
const LOCK_RETRY_INTERVAL: Duration = Duration::from_secs(1);
/// The server ends the connection with the advisory lock if it is silent for this long, so that
/// another node takes over from one that hangs.
const LOCK_SILENCE_MAX: Duration = Duration::from_secs(10);
/// An allocator transaction older than this is stuck: the server's limits for statements and idle
/// transactions are shorter.
const STUCK_AFTER: Duration = Duration::from_secs(60);
/// Key of the advisory lock that the active allocator holds (an arbitrary number).
pub const ALLOCATOR_LOCK: i64 = 0x626f_786f_6666_0002;

/// Whether this node's allocator is active; shared with the status pages.
#[derive(Debug, Default)]
pub struct AllocatorState {
    active: AtomicBool,
}

impl AllocatorState {
    /// Whether this node holds the advisory lock.
    pub fn is_active(&self) -> bool {
        self.active.load(Ordering::Relaxed)
    }
}

/// Runs until shutdown. Takes the advisory lock, decides batches, and reconnects after every
/// failure.
pub async fn run(
    services: Arc<RegionServices>,
    state: Arc<AllocatorState>,
    shutdown: CancellationToken,
) {
    let mut failures = 0;
    while !shutdown.is_cancelled() {
        let result = tokio::select! {
            result = lead(&services, &state) => result,
            () = shutdown.cancelled() => break,
        };
        state.active.store(false, Ordering::Relaxed);
        gauge!("boxoffice_allocator_active").set(0.0);
        let pause = match result {
            Ok(()) => {
                failures = 0;
                LOCK_RETRY_INTERVAL
            }
            Err(error) => {
                failures += 1;
                counter!("boxoffice_allocator_failures_total").increment(1);
                tracing::warn!(%error, failures, "allocator.restarting");
                backoff(failures)
            }
        };
        tokio::select! {
            () = tokio::time::sleep(pause) => {}
            () = shutdown.cancelled() => break,
        }
    }
    state.active.store(false, Ordering::Relaxed);
}

/// Takes the advisory lock and decides batches until an error occurs. Returns `Ok` if another node
/// holds the lock.
async fn lead(
    services: &Arc<RegionServices>,
    state: &AllocatorState,
) -> Result<(), RegionServicesError> {
    let dedicated = services.db.dedicated("region-node allocator, lock").await?;
    let client = &dedicated.client;
    let locked = client.query_one("SELECT pg_try_advisory_lock($1)", &[&ALLOCATOR_LOCK]).await;
    if !locked.map_err(DbError::from)?.get::<_, bool>(0) {
        return Ok(());
    }
    let work = async {
        buyer_limits::withdraw_of_earlier_allocator(&services.db).await?;
        let is_standalone = services.arbiter_lease.is_standalone();
        services.payment_pace.resume(&services.db, is_standalone).await?;
        let allocator = Allocator::without_lock(services).await?;
        state.active.store(true, Ordering::Relaxed);
        gauge!("boxoffice_allocator_active").set(1.0);
        allocator.run().await
    };
    tokio::select! {
        result = work => result,
        result = keep_lock(client) => Ok(result?),
    }
}

/// Keeps the connection with the advisory lock in use, and returns when it is lost.
async fn keep_lock(client: &tokio_postgres::Client) -> Result<(), DbError> {
    let silence_max_ms = LOCK_SILENCE_MAX.as_millis();
    client.batch_execute(&format!("SET idle_session_timeout = {silence_max_ms}")).await?;
    loop {
        terminate_stuck_allocator(client, STUCK_AFTER).await?;
        for _ in 0..LOCK_SILENCE_MAX.as_secs() {
            tokio::time::sleep(Duration::from_secs(1)).await;
            client.batch_execute("").await?;
        }
    }
}

/// Terminates the connections of allocators whose transaction is older than `after`. Returns
/// whether there was one.
///
/// The server ends long statements and idle transactions by itself, but not a `COPY` whose client
/// stopped sending: that one would keep the concert locked for ever. A commit that waits for the
/// standby is left alone, because ending it would make it visible without a copy.
pub async fn terminate_stuck_allocator(
    client: &tokio_postgres::Client,
    after: Duration,
) -> Result<bool, DbError> {
    let query = "SELECT count(pg_terminate_backend(a.pid)) FROM pg_stat_activity a
                 JOIN pg_locks l ON l.pid = a.pid AND l.database = a.datid
                 WHERE a.datname = current_database() AND l.locktype = 'advisory' AND l.granted
                     AND l.objsubid = 1 AND a.wait_event IS DISTINCT FROM 'SyncRep'
                     AND (l.classid::bigint << 32) | l.objid::bigint = ANY ($1)
                     AND a.xact_start < clock_timestamp() - $2 * interval '1 ms'";
    let (locks, after_ms) = ([ALLOCATOR_LOCK, CONNECTION_LOCK], after.as_millis() as f64);
    let ended: i64 = client.query_one(query, &[&locks.as_slice(), &after_ms]).await?.get(0);
    if ended > 0 {
        tracing::warn!("allocator.stuck_connection_terminated");
    }
    Ok(ended > 0)
}
