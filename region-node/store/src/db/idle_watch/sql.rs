//! The two questions of the idle watch: whether anything was committed, and whether work is due.

use crate::db::due_work::{self, WorkKind};
use crate::db::statements::statements;
use crate::db::{Db, DbError, ReadColumns as _};
use crate::limits::IDLE_LOOK_AHEAD;
use std::time::{Instant, SystemTime};

/// Only a transaction that writes gets an id. All ids below `xmax` have ended, except those listed.
const SAMPLE: &str = "
SELECT pg_snapshot_xmax(pg_current_snapshot())::text::bigint
           - cardinality(ARRAY(SELECT pg_snapshot_xip(pg_current_snapshot()))) AS transactions,
       (date_part('epoch', pg_postmaster_start_time()) * 1000)::bigint AS started_ms,
       (date_part('epoch', now()) * 1000)::bigint AS now_ms,
       CASE WHEN stock_confirmed_at > now() - interval '10 seconds' THEN stock_confirmed_at END
           AS heartbeat_at,
       (SELECT running_at FROM hold_clock WHERE only_row) AS hold_clock_at
FROM region";

statements! {
    /// Whether the allocator or the sync task has work within `$1` seconds. In doubt, yes.
    HAS_WORK finds [] = "
SELECT coalesce(
    (SELECT true FROM staff_demand WHERE expires_at > now() LIMIT 1),
    (SELECT true FROM concert WHERE closed_at IS NULL AND sale_closes_at <= soon
     ORDER BY sale_closes_at LIMIT 1),
    (SELECT true FROM concert WHERE closed_at IS NULL AND NOT has_queue AND sale_opens_at <= soon
     ORDER BY sale_opens_at LIMIT 1),
    (SELECT true FROM concert WHERE sale_opens_at > now() AND sale_opens_at <= soon
     ORDER BY sale_opens_at LIMIT 1),
    false) AS has_work
FROM (SELECT now() + make_interval(secs => $1) AS soon) horizon";
}

/// The transactions of the database's server until one moment.
#[derive(Debug, Clone, Copy)]
pub(super) struct CommitSample {
    /// Those that have written and ended, also in the server's other databases.
    transactions: u64,
    /// Identifies the server.
    started_ms: u64,
    /// The latest confirmation of the other regions' stock, while that counts as fresh.
    heartbeat_at: Option<SystemTime>,
    hold_clock_at: Option<SystemTime>,
    pub(super) now_ms: u64,
}

impl CommitSample {
    pub(super) async fn read(db: &Db) -> Result<Self, DbError> {
        let _turn = db.idle().sample_turn.lock().await;
        let asked = Instant::now();
        let row = db.query_one(SAMPLE, &[]).await?;
        // So a jump is known before it wakes any task.
        db.clock().accepts(asked, row.number("now_ms"));
        Ok(Self {
            transactions: row.number("transactions"),
            started_ms: row.number("started_ms"),
            heartbeat_at: row.get("heartbeat_at"),
            hold_clock_at: row.get("hold_clock_at"),
            now_ms: row.number("now_ms"),
        })
    }

    /// Whether nothing was committed but one heartbeat and one step of the clock of holds, which
    /// store only their times.
    pub(super) fn is_unchanged_since(&self, earlier: &Self) -> bool {
        let heartbeats = u64::from(self.heartbeat_at != earlier.heartbeat_at);
        let steps = u64::from(self.hold_clock_at != earlier.hold_clock_at);
        self.started_ms == earlier.started_ms
            && self.heartbeat_at.is_some() == earlier.heartbeat_at.is_some()
            && self.transactions == earlier.transactions + heartbeats + steps
    }

    /// In the form of HTTP's `ETag`.
    pub(super) fn tag(&self) -> String {
        format!("\"{}-{}\"", self.started_ms, self.transactions)
    }
}

pub(super) async fn has_work(db: &Db) -> Result<bool, DbError> {
    // A region without mails stores messages too, and never sends them.
    let has_task = |kind: &WorkKind| *kind != WorkKind::Messages || db.enabled_channels().mail;
    if due_work::find(db, IDLE_LOOK_AHEAD).await?.iter().any(has_task) {
        return Ok(true);
    }
    Ok(db.query_one(HAS_WORK.sql, &[&IDLE_LOOK_AHEAD.as_secs_f64()]).await?.get("has_work"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    fn sample(started_ms: u64, transactions: u64, heartbeat_s: Option<u64>) -> CommitSample {
        let heartbeat_at = heartbeat_s.map(|s| SystemTime::UNIX_EPOCH + Duration::from_secs(s));
        CommitSample { transactions, started_ms, heartbeat_at, hold_clock_at: None, now_ms: 0 }
    }

    #[test]
    fn everything_but_a_heartbeat_is_a_change() {
        let stepped =
            |sample| CommitSample { hold_clock_at: Some(SystemTime::UNIX_EPOCH), ..sample };
        for (case, later, is_unchanged) in [
            ("a step of the clock of holds", stepped(sample(1, 71, Some(5))), true),
            ("a step and a commit", stepped(sample(1, 72, Some(5))), false),
            ("nothing", sample(1, 70, Some(5)), true),
            ("a heartbeat", sample(1, 71, Some(7)), true),
            ("a commit", sample(1, 71, Some(5)), false),
            ("both", sample(1, 72, Some(7)), false),
            ("the stock is no longer fresh", sample(1, 70, None), false),
            ("a registration", sample(1, 71, None), false),
            ("another server", sample(2, 70, Some(5)), false),
        ] {
            assert_eq!(later.is_unchanged_since(&sample(1, 70, Some(5))), is_unchanged, "{case}");
        }
    }
}
