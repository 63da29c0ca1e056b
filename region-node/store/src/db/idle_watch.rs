//! Notices that the region is idle: nothing commits, nobody joins, and no work is due soon.
//! Background tasks then skip their queries, whose answers would be the same as before.
//!
//! One task per node counts PostgreSQL's transactions twice a second. So no writer has to announce
//! its work, and no message can be lost. Without that task, a region is never idle. While it is not
//! idle, the same task wakes those whose [work is due](super::due_work).
//!
//! Invariant: a check that fails or is late ends the idle time.
//!
//! Idle means no active concert, no commit for 3 s, and no work within 90 s. The stored time of a
//! heartbeat is no such commit. Heartbeats, leases, the search for joins and the checks of other
//! regions and of settings keep their pace. Most of them run at the same moment, so that the
//! processor wakes less often.

pub(crate) mod sql;

use super::{Db, DbError, due_work};
use crate::clock;
use crate::limits::{
    IDLE_AFTER, IDLE_CHECK_INTERVAL, IDLE_PAUSE_MAX, IDLE_SEARCH_INTERVAL_MS, IDLE_WAKE_GAP,
};
use parking_lot::Mutex;
use sql::CommitSample;
use std::pin::pin;
use std::time::{Duration, Instant};
use tokio::sync::Notify;
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;

/// Whether the region is idle, as of at most half a second ago.
#[derive(Debug)]
pub struct IdleWatch {
    activity: Mutex<RegionActivity>,
    idle_ended: Notify,
    /// Tasks wake one after the other. Together they would each open a connection.
    wake_turn: tokio::sync::Mutex<()>,
    /// The same for the samples that several tasks read at each full second.
    sample_turn: tokio::sync::Mutex<()>,
}

#[derive(Debug, Clone, Copy)]
enum RegionActivity {
    /// With the time of the latest sign of work.
    Active(Instant),
    Idle(IdlePeriod),
}

#[derive(Debug, Clone, Copy)]
struct IdlePeriod {
    since: Instant,
    first: CommitSample,
    checked_at: Instant,
    latest: CommitSample,
}

impl Default for IdleWatch {
    fn default() -> Self {
        let activity = Mutex::new(RegionActivity::Active(Instant::now()));
        let (idle_ended, wake_turn, sample_turn) = Default::default();
        Self { activity, idle_ended, wake_turn, sample_turn }
    }
}

impl IdleWatch {
    /// Whether the region is idle.
    pub fn is_idle(&self) -> bool {
        self.period().is_some()
    }

    /// Whether a read that began at this time is still current. `None`: there was no read.
    pub fn is_idle_since(&self, read_at: Option<Instant>) -> bool {
        self.period().is_some_and(|period| Some(period.since) <= read_at)
    }

    /// Ends the idle time, and postpones the next one.
    pub fn note_activity(&self) {
        let active = RegionActivity::Active(Instant::now());
        let before = std::mem::replace(&mut *self.activity.lock(), active);
        if matches!(before, RegionActivity::Idle(_)) {
            tracing::debug!("region.active");
            self.idle_ended.notify_waiters();
        }
    }

    /// Waits until the region is not idle.
    pub async fn wait_for_activity(&self) {
        let ended = self.idle_ended.notified();
        if self.is_idle() {
            ended.await;
        }
    }

    /// Sleeps for `pause`, and then for as long as the region is idle. For a task whose work
    /// ends the idle time.
    pub async fn pause(&self, pause: Duration) {
        sleep(pause).await;
        if self.is_idle() {
            let _ = timeout(IDLE_PAUSE_MAX, self.wait_for_activity()).await;
            let _turn = self.wake_turn.lock().await;
            sleep(IDLE_WAKE_GAP).await;
        }
    }

    /// The pause of a task that also runs in an idle region: at most `interval`.
    pub fn align(&self, interval: Duration) -> Duration {
        if self.is_idle() { clock::until_next(interval) } else { interval }
    }

    fn period(&self) -> Option<IdlePeriod> {
        let RegionActivity::Idle(period) = *self.activity.lock() else { return None };
        // The process may have been suspended.
        (period.checked_at.elapsed() < IDLE_CHECK_INTERVAL * 2).then_some(period)
    }

    fn was_active_lately(&self) -> bool {
        matches!(*self.activity.lock(), RegionActivity::Active(at) if at.elapsed() < IDLE_AFTER)
    }

    fn note_no_work(&self, latest: CommitSample) {
        let (mut activity, checked_at) = (self.activity.lock(), Instant::now());
        let (since, first) = match *activity {
            RegionActivity::Active(at) if at.elapsed() < IDLE_AFTER => return,
            RegionActivity::Active(_) => {
                tracing::debug!("region.idle");
                (checked_at, latest)
            }
            RegionActivity::Idle(period) => (period.since, period.first),
        };
        *activity = RegionActivity::Idle(IdlePeriod { since, first, checked_at, latest });
    }
}

/// Checks that the region is idle at this very moment. If two calls return the same tag, nothing
/// was committed between them. A region that is not idle has no tag, and needs no query for that.
pub async fn read_tag(db: &Db) -> Option<String> {
    let period = db.idle().period()?;
    let sample = CommitSample::read(db).await.ok()?;
    sample.is_unchanged_since(&period.latest).then(|| period.first.tag())
}

/// Runs until shutdown.
pub async fn run(db: Db, shutdown: CancellationToken) {
    let mut checker = IdleChecker::default();
    let checks = async {
        loop {
            sleep(clock::until_next(IDLE_CHECK_INTERVAL)).await;
            let mut check = pin!(checker.check(&db));
            match timeout(IDLE_CHECK_INTERVAL, &mut check).await {
                Ok(Ok(())) => {}
                // Other tasks report a database that is away.
                Ok(Err(_)) => db.idle().note_activity(),
                Err(_) => {
                    db.idle().note_activity();
                    let _ = check.await;
                    db.idle().note_activity();
                }
            }
        }
    };
    shutdown.run_until_cancelled(checks).await;
}

/// State of the task.
#[derive(Default)]
struct IdleChecker {
    previous: Option<CommitSample>,
    /// The latest search for work, by the database's clock.
    searched_at_ms: u64,
}

impl IdleChecker {
    async fn check(&mut self, db: &Db) -> Result<(), DbError> {
        self.check_activity(db).await?;
        if !db.idle().is_idle() && db.due_work().has_tasks() {
            due_work::find(db, Duration::ZERO).await?.into_iter().for_each(|kind| db.wake(kind));
        }
        db.due_work().note_watched();
        Ok(())
    }

    async fn check_activity(&mut self, db: &Db) -> Result<(), DbError> {
        let (watch, sample) = (db.idle(), CommitSample::read(db).await?);
        if self.previous.replace(sample).is_none_or(|it| !sample.is_unchanged_since(&it)) {
            watch.note_activity();
        }
        if watch.was_active_lately() {
            return Ok(());
        }

        let search_age_ms = sample.now_ms.abs_diff(self.searched_at_ms);
        if !watch.is_idle() || search_age_ms >= IDLE_SEARCH_INTERVAL_MS {
            self.searched_at_ms = sample.now_ms;
            if sql::has_work(db).await? {
                watch.note_activity();
                return Ok(());
            }
        }
        watch.note_no_work(sample);
        Ok(())
    }
}
