//! Watches this node's own outages, during which other regions answer for its region.
//!
//! One task queries the database about once a second, on a reserved connection: a full pool is no
//! outage. The age of the catalog cannot replace that, because its refresh also waits for Redis.
//!
//! After a start or an outage, the backup region may have admitted tickets of this region. The node
//! admits none until these are reported, or until no report came for [`limits::USE_REPORT_WAIT`].

use metrics::gauge;
use parking_lot::Mutex;
use std::sync::Arc;
use std::time::Duration;
use store::db::{Db, DbError};
use tokio::time::{Instant, sleep, timeout};
use tokio_util::sync::CancellationToken;

use crate::limits;

/// Interval at which a waiting ticket check looks for the report.
const REPORT_POLL_INTERVAL: Duration = Duration::from_millis(50);

/// Outages of this node and of its database. Cheap to read.
#[derive(Debug)]
pub struct OutageWatch {
    database_answered_at: Mutex<Instant>,
    /// In the past if no report of the backup region is awaited.
    report_awaited_until: Mutex<Instant>,
}

impl OutageWatch {
    /// For a node that has just connected to its database.
    pub fn at_start() -> Self {
        Self {
            database_answered_at: Mutex::new(Instant::now()),
            report_awaited_until: Mutex::new(Instant::now() + limits::USE_REPORT_WAIT),
        }
    }

    /// Whether the database has not answered for [`limits::DATABASE_LOST_AFTER`].
    pub fn is_database_lost(&self) -> bool {
        self.database_answered_at.lock().elapsed() >= limits::DATABASE_LOST_AFTER
    }

    /// Whether the backup region may have admitted tickets that are not recorded here.
    pub fn awaits_report(&self) -> bool {
        self.is_database_lost() || Instant::now() < *self.report_awaited_until.lock()
    }

    /// Waits for at most [`limits::TICKET_CHECK_WAIT`]. Returns whether tickets may be admitted.
    pub async fn wait_for_report(&self) -> bool {
        let reported = async {
            while self.awaits_report() {
                sleep(REPORT_POLL_INTERVAL).await;
            }
        };
        timeout(limits::TICKET_CHECK_WAIT, reported).await.is_ok()
    }

    /// Notes a report of the backup region, after its admissions were recorded.
    pub fn note_report(&self, more_follow: bool) {
        let wait = if more_follow { limits::USE_REPORT_WAIT } else { Duration::ZERO };
        *self.report_awaited_until.lock() = Instant::now() + wait;
    }

    fn note_database_answer(&self) {
        // Also true after the process was suspended.
        if self.is_database_lost() {
            *self.report_awaited_until.lock() = Instant::now() + limits::USE_REPORT_WAIT;
        }
        *self.database_answered_at.lock() = Instant::now();
    }
}

/// Checks the database until shutdown.
pub async fn run(watch: Arc<OutageWatch>, db: Db, shutdown: CancellationToken) {
    let db = db.reserved();
    let checks = async {
        loop {
            let answer = timeout(limits::DATABASE_LOST_AFTER, is_working(&db)).await;
            let works = matches!(answer, Ok(Ok(true)));
            gauge!("boxoffice_database_busy").set(u8::from(works && db.is_pool_full()));
            if works {
                watch.note_database_answer();
            }
            sleep(db.idle().align(limits::PEER_CHECK_INTERVAL)).await;
        }
    };
    shutdown.run_until_cancelled(checks).await;
}

/// A server whose commits fill the pool while they wait for a lost standby answers, but serves
/// nobody.
async fn is_working(db: &Db) -> Result<bool, DbError> {
    // The idle watch has just had an answer.
    if db.idle().is_idle() {
        return Ok(true);
    }
    if !db.is_pool_full() {
        return db.query_one("SELECT 1", &[]).await.map(|_| true);
    }
    let commits = "SELECT NOT EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep'
                       AND query_start < now() - make_interval(secs => $1))";
    Ok(db.query_one(commits, &[&limits::STANDBY_SILENT_AFTER.as_secs_f64()]).await?.get(0))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_report_is_awaited_after_a_start_and_after_an_outage_for_a_limited_time() {
        let watch = OutageWatch::at_start();
        assert!(watch.awaits_report());
        watch.note_report(true);
        assert!(watch.awaits_report(), "more admissions follow");
        watch.note_report(false);
        watch.note_database_answer();
        assert!(!watch.awaits_report());
        *watch.database_answered_at.lock() -= limits::DATABASE_LOST_AFTER;
        assert!(watch.awaits_report(), "a ticket check may reach the database first");
        watch.note_database_answer();
        assert!(watch.awaits_report() && !watch.is_database_lost());
        *watch.report_awaited_until.lock() -= limits::USE_REPORT_WAIT;
        assert!(!watch.awaits_report(), "the backup region is away");
    }
}
