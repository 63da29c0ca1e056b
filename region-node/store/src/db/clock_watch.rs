//! Knows whether other machines contradict the clock of the database or of Redis. While they do,
//! the region sells nothing and lets no deadline pass.
//!
//! Code that is about to act on the database's time has it judged first, so a jump ends nothing.
//! A clock that nobody contradicts counts as right, so a region that is cut off sells on.
//!
//! Invariant: only [`run`] ends a fault, and only after it has renewed the deadlines.

pub(crate) mod sql;
mod votes;

pub use votes::{ClockReading, OutsideClock};

use super::{Db, DbError, ReadColumns as _, query_one};
use crate::limits::{CLOCK_READING_ERROR_MAX_MS, WRONG_CLOCK_CHECK_INTERVAL};
use arbiter_api::server_findings::CLOCK_SETTING;
use arbiter_api::vitals::SettingFinding;
use deadpool_postgres::GenericClient;
use parking_lot::Mutex;
use queue::storage_checks::finding::stop;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;
use tokio::sync::Notify;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use votes::{ClockDistance, ReadingHistory, median_distance};

/// What a piece of work needs to know about the clock. Each level includes the one before.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum ClockNeed {
    /// It was not contradicted half a second ago. Costs no query.
    Uncontradicted,
    /// It is not contradicted now. For deadlines.
    Checked,
    /// Another machine has answered since the node's start, if it knows any. For deletions by age,
    /// because a clock that is wrong by years also makes every certificate invalid.
    Confirmed,
}

/// The readings of other clocks, and the verdict. Without [`Self::compare_with`], all is right.
#[derive(Debug, Default)]
pub struct ClockWatch {
    state: Mutex<ClockState>,
    /// Spares each join the lock.
    is_wrong: AtomicBool,
    fault_began: Notify,
}

#[derive(Debug, Default)]
struct ClockState {
    outside: Vec<(OutsideClock, ReadingHistory)>,
    redis: Vec<ClockReading>,
    tolerance_ms: u64,
    /// The server with the wrong clock.
    fault: Option<(&'static str, ClockDistance)>,
}

impl ClockState {
    fn distance(&self, own: ClockReading) -> Option<ClockDistance> {
        let counted = self.outside.iter().filter_map(|(clock, it)| Some((*clock, it.counted()?)));
        median_distance(own, counted)
    }

    fn find_fault(&self, database: ClockReading) -> Option<(&'static str, ClockDistance)> {
        // A clock at the limit must not stop and start the sale again and again.
        let limit_ms = self.tolerance_ms / if self.fault.is_some() { 2 } else { 1 };
        let redis = self.redis.iter().map(|reading| ("Redis", *reading));
        [("PostgreSQL", database)].into_iter().chain(redis).find_map(|(server, reading)| {
            Some((server, self.distance(reading).filter(|it| it.certain_ms > limit_ms)?))
        })
    }

    fn is_confirmed(&self) -> bool {
        let others = || self.outside.iter().filter(|it| it.0 != OutsideClock::LocalArbiter);
        others().next().is_none() || others().any(|(_, readings)| readings.counted().is_some())
    }
}

impl ClockWatch {
    /// Names the outside clocks, and the greatest offset that is no fault.
    pub fn compare_with(&self, clocks: impl Iterator<Item = OutsideClock>, tolerance_ms: u64) {
        let mut state = self.state.lock();
        state.outside = clocks.map(|clock| (clock, ReadingHistory::default())).collect();
        state.tolerance_ms = tolerance_ms;
    }

    /// Keeps a reading of the clock at this place of [`Self::compare_with`]. Returns `false` if it
    /// counts only once the next one agrees.
    pub fn note_outside(&self, place: usize, reading: ClockReading) -> bool {
        let mut state = self.state.lock();
        let tolerance_ms = state.tolerance_ms;
        state.outside.get_mut(place).is_none_or(|(_, readings)| readings.add(reading, tolerance_ms))
    }

    /// Keeps a reading of each primary of Redis.
    pub fn note_redis(&self, readings: Vec<ClockReading>) {
        self.state.lock().redis = readings;
    }

    /// Judges the time in an answer of the database that has just arrived. Returns whether the
    /// caller may act on it.
    pub fn accepts(&self, asked: Instant, database_ms: u64) -> bool {
        let mut state = self.state.lock();
        if let Some(fault) = state.find_fault(ClockReading::answered(asked, database_ms)) {
            if state.fault.replace(fault).is_none() {
                let (server, ClockDistance { from, ahead_ms, .. }) = fault;
                tracing::warn!(server, ahead_ms, ?from, "clock.contradicted");
            }
            self.is_wrong.store(true, Ordering::Relaxed);
            self.fault_began.notify_waiters();
        }
        state.fault.is_none()
    }

    /// Like [`Self::accepts`], but returns the database's time, or else that of the outside clocks.
    pub fn best_time_ms(&self, asked: Instant, database_ms: u64) -> u64 {
        if self.accepts(asked, database_ms) {
            return database_ms;
        }
        let distance = self.state.lock().distance(ClockReading::answered(asked, database_ms));
        database_ms.saturating_add_signed(distance.map_or(0, |it| -it.ahead_ms))
    }

    /// Reads the time on this connection for [`Self::accepts`]. A transaction calls it last.
    pub async fn check(&self, client: &impl GenericClient) -> Result<bool, DbError> {
        let asked = Instant::now();
        Ok(self.accepts(asked, read_time_ms(client).await?))
    }

    /// Whether sales and deadlines wait.
    pub fn is_wrong(&self) -> bool {
        self.is_wrong.load(Ordering::Relaxed)
    }

    /// Returns at once if they do.
    pub async fn wait_until_wrong(&self) {
        let began = self.fault_began.notified();
        if !self.is_wrong() {
            began.await;
        }
    }

    /// Which clock is wrong and by how much, while sales wait.
    pub fn fault(&self) -> Option<String> {
        let (server, ClockDistance { from, ahead_ms, .. }) = self.state.lock().fault?;
        let direction = if ahead_ms > 0 { "ahead of" } else { "behind" };
        let other =
            if from == OutsideClock::Provider { "the payment provider" } else { "the arbiters" };
        let offset_s = (ahead_ms.unsigned_abs() + 500) / 1_000;
        Some(format!("the clock of {server} is {offset_s} s {direction} {other}"))
    }

    /// The fault with its remedy.
    pub fn finding(&self) -> Option<SettingFinding> {
        let text = format!(
            "{}, so sales and deadlines wait: run `sudo chronyc makestep` on its machine",
            self.fault()?
        );
        Some(stop(CLOCK_SETTING, &text))
    }
}

impl Db {
    /// Whether work with this need may run now.
    pub async fn clock_permits(&self, need: ClockNeed) -> Result<bool, DbError> {
        let watch = self.clock();
        if need == ClockNeed::Uncontradicted || watch.state.lock().outside.is_empty() {
            return Ok(!watch.is_wrong());
        }
        if watch.is_wrong() || (need == ClockNeed::Confirmed && !watch.state.lock().is_confirmed())
        {
            return Ok(false);
        }
        watch.check(&self.client().await?).await
    }
}

async fn read_time_ms(client: &impl GenericClient) -> Result<u64, DbError> {
    let select = "SELECT (date_part('epoch', clock_timestamp()) * 1000)::bigint AS now_ms";
    Ok(query_one(client, select, &[]).await?.number("now_ms"))
}

/// Ends each fault when the clocks agree again, until shutdown.
pub async fn run(db: Db, shutdown: CancellationToken) {
    let recoveries = async {
        // The machine may have been restarted to correct its clock.
        if !db.clock().is_wrong()
            && let Err(error) = sql::advance_future_work(&db).await
        {
            tracing::warn!(%error, "clock.repair_failed");
        }
        loop {
            db.clock().wait_until_wrong().await;
            sleep(WRONG_CLOCK_CHECK_INTERVAL).await;
            if let Err(error) = recover_if_right(&db).await {
                tracing::warn!(%error, "clock.repair_failed");
            }
        }
    };
    shutdown.run_until_cancelled(recoveries).await;
}

async fn recover_if_right(db: &Db) -> Result<(), DbError> {
    let (watch, client) = (db.clock(), db.client().await?);
    let asked = Instant::now();
    let reading = ClockReading::answered(asked, read_time_ms(&client).await?);
    drop(client);
    let is_precise = reading.error_ms <= CLOCK_READING_ERROR_MAX_MS;
    if !is_precise || watch.state.lock().find_fault(reading).is_some() {
        return Ok(());
    }

    sql::renew_deadlines(db).await?;
    sql::advance_future_work(db).await?;
    let mut state = watch.state.lock();
    state.fault = None;
    watch.is_wrong.store(false, Ordering::Relaxed);
    db.idle().note_activity();
    tracing::info!("clock.agreed");
    Ok(())
}
