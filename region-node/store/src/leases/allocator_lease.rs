//! The leases of a region's allocators: advisory locks that end with their connection.
//!
//! The id of a lease is the process id of that connection in PostgreSQL. Every connection that
//! writes batches names its lease in a second lock, so that other nodes can find it.

use super::buyer_limits;
use crate::db::{Db, DbError, DedicatedConnection};
use std::time::Duration;
use tokio_postgres::{Client, Statement};

/// First key of a lease's lock; the second is its id. All three numbers are arbitrary.
pub const LEASE_LOCK: i32 = 0x626f_0011;
/// First key of the shared lock of an `AllocatorConnection`; the second is the id of its lease.
pub const CONNECTION_LOCK: i32 = 0x626f_0010;
/// Key of the lock that the coordinator holds.
const COORDINATOR_LOCK: i64 = 0x626f_786f_6666_0002;

/// SQL for the advisory locks with two keys, as `(pid, kind, lease)`.
macro_rules! two_key_locks {
    () => {
        "SELECT pid, classid::integer AS kind, objid::integer AS lease FROM pg_locks
         WHERE locktype = 'advisory' AND objsubid = 2 AND granted
             AND database = (SELECT oid FROM pg_database WHERE datname = current_database())"
    };
}

const RENEW: &str = concat!(
    "SELECT CASE WHEN $1 THEN true ELSE pg_try_advisory_lock($2) END AS is_coordinator,
            ARRAY(SELECT lease FROM (",
    two_key_locks!(),
    ") locks WHERE kind = $3) AS leases"
);

const TERMINATE_STUCK: &str = concat!(
    "WITH locks AS MATERIALIZED (",
    two_key_locks!(),
    ")
SELECT count(pg_terminate_backend(a.pid, 1000)) FROM locks c JOIN pg_stat_activity a USING (pid)
WHERE c.kind = $1 AND a.wait_event IS DISTINCT FROM 'SyncRep'
    AND (a.xact_start < clock_timestamp() - make_interval(secs => $3)
        OR a.state_change < clock_timestamp() - make_interval(secs => $4)
            AND c.lease NOT IN (SELECT lease FROM locks WHERE kind = $2))"
);

/// When a connection of an allocator counts as stuck.
#[derive(Debug, Clone, Copy)]
pub struct StuckAfter {
    /// Age of its transaction.
    pub transaction: Duration,
    /// Time since its last statement began or ended, if its lease is gone.
    pub without_lease: Duration,
}

/// The lease of this node's allocator. Ends when dropped.
pub struct AllocatorLease {
    connection: DedicatedConnection,
    renew: Statement,
    /// Number of the lease.
    pub id: i32,
    /// Once true, it stays so until the lease ends.
    pub is_coordinator: bool,
}

impl AllocatorLease {
    /// Takes a lease that the server ends after `silence_max` without a statement.
    pub async fn take(db: &Db, silence_max: Duration) -> Result<Self, DbError> {
        let connection = db.dedicated("region-node allocator, lease").await?;
        let (client, silence_max_ms) = (&connection.client, silence_max.as_millis());
        client.batch_execute(&format!("SET idle_session_timeout = {silence_max_ms}")).await?;
        let lock = "SELECT pg_backend_pid(), pg_advisory_lock($1, pg_backend_pid())";
        let id = client.query_one(lock, &[&LEASE_LOCK]).await?.get(0);
        let renew = client.prepare(RENEW).await?;
        Ok(Self { connection, renew, id, is_coordinator: false })
    }

    /// Renews the lease, and becomes the coordinator if there is none. Returns the ids of all
    /// leases in ascending order.
    pub async fn renew(&mut self) -> Result<Vec<i32>, DbError> {
        let (client, was_coordinator) = (&self.connection.client, self.is_coordinator);
        let row = client
            .query_one(&self.renew, &[&was_coordinator, &COORDINATOR_LOCK, &LEASE_LOCK])
            .await?;
        self.is_coordinator = row.get("is_coordinator");
        if self.is_coordinator && !was_coordinator {
            client.batch_execute("LISTEN report_requested").await?;
        }
        let mut leases: Vec<i32> = row.get("leases");
        leases.sort_unstable();
        Ok(leases)
    }

    /// Asks the coordinator for a report to the arbiters. If the message is lost, the next
    /// heartbeat has the report.
    pub async fn request_report(&self) -> Result<(), DbError> {
        Ok(self.connection.client.batch_execute("NOTIFY report_requested").await?)
    }

    /// Waits for [`Self::request_report`] of another node. Only the coordinator receives it.
    pub async fn report_requested(&self) {
        self.connection.notified.notified().await;
    }

    /// Ends what dead and hanging allocators have left behind: first their connections, then their
    /// hold intents.
    pub async fn clean_up(&self, after: StuckAfter) -> Result<(), DbError> {
        terminate_stuck_connections(&self.connection.client, after).await?;
        buyer_limits::withdraw_of_ended_allocators(&self.connection.client).await
    }
}

/// Terminates the stuck connections of all allocators. Returns whether there was one.
///
/// The server ends long statements and idle transactions by itself, but not a `COPY` whose client
/// stopped sending: that one would keep the concert locked for ever. A commit that waits for the
/// standby is left alone, because ending it would make it visible without a copy.
pub async fn terminate_stuck_connections(
    client: &Client,
    after: StuckAfter,
) -> Result<bool, DbError> {
    let (transaction_s, without_lease_s) =
        (after.transaction.as_secs_f64(), after.without_lease.as_secs_f64());
    let ended: i64 = client
        .query_one(
            TERMINATE_STUCK,
            &[&CONNECTION_LOCK, &LEASE_LOCK, &transaction_s, &without_lease_s],
        )
        .await?
        .get(0);
    if ended > 0 {
        tracing::warn!(connections = ended, "allocator.stuck_connection_terminated");
    }
    Ok(ended > 0)
}
