//! The time of holds runs only while buyers can pay.
//!
//! While a region has holds, each node that can take payments stores the time once a second. So a
//! gap in that time is an outage whatever its cause: stopped nodes, a database that is away, full,
//! unsafe or halted, or a wrong clock.
//!
//! Invariant: no hold ends later than the stored time (see [`hold_time!`](crate::hold_time)), and
//! that time passes an outage only after the holds have got the outage's length back.
//!
//! A halted concert and a silent payment provider concern only some holds. They do not stop the
//! clock: a [`HoldOutage`] moves those holds before they end.

pub(crate) mod outage;

pub use outage::{AffectedHolds, HoldOutage};

use crate::db::background::{BackgroundTask, NextRound};
use crate::db::statements::statements;
use crate::db::{Db, DbError};
use crate::limits::{HOLD_CLOCK_INTERVAL, HOLD_OUTAGE_MIN};
use std::time::{Instant, SystemTime, UNIX_EPOCH};
use tokio_util::sync::{CancellationToken, DropGuard};

/// SQL: the time up to which holds may end. `only_row` avoids a sequential scan, whose penalty
/// would let PostgreSQL sort all holds.
#[macro_export]
macro_rules! hold_time {
    () => {
        "(SELECT least(running_at, now()) FROM hold_clock WHERE only_row)"
    };
}

/// SQL: whether the clock has stopped before the end of the hold `r`, which will get that time
/// back. 5 s is `HOLD_OUTAGE_MIN`. The clock also rests while there is no hold, hence `held_at`.
#[macro_export]
macro_rules! is_owed_time {
    () => {
        "(r.state = 'held' AND (
            SELECT running_at < r.hold_expires_at
                AND greatest(running_at, r.held_at) < now() - interval '5 s'
            FROM hold_clock WHERE only_row
        )) IS TRUE"
    };
}

/// SQL: when the day or trip of the hold `r` can no longer be sold, or NULL. `c` is its concert.
#[macro_export]
macro_rules! product_sale_end {
    () => {
        "(SELECT min(least(t.admits_until, t.cancelled_at,
                          CASE WHEN c.settings ? 'stop_times' THEN t.starts_at END))
         FROM tier t
         WHERE t.concert_id = r.concert_id AND t.tier = ANY (coalesce(r.pools, ARRAY[r.tier])))"
    };
}

statements! {
    READ_CLOCK finds ["reservation_hold_end(hold_expires_at)"] = "
SELECT now(), running_at, (
    SELECT true FROM reservation
    WHERE state IN ('held', 'expiring') AND hold_expires_at > '-infinity'
    ORDER BY hold_expires_at LIMIT 1
) IS TRUE AS has_holds, ARRAY(
    SELECT concert_id FROM concert_lock WHERE halt_reason IS NOT NULL ORDER BY concert_id
) AS halted
FROM hold_clock WHERE only_row";

    /// The idle watch expects at most one such commit between two of its samples.
    ADVANCE_CLOCK finds [] = "
UPDATE hold_clock SET running_at = $1::timestamptz
WHERE only_row AND (running_at BETWEEN $1::timestamptz - interval '0.7 s'
    AND now() + interval '1 s') IS NOT TRUE";
}

/// The clock of holds at one moment.
#[derive(Debug)]
pub struct HoldClockReading {
    /// The database's time.
    pub now: SystemTime,
    /// Whether the region has any hold.
    pub has_holds: bool,
    running_at: Option<SystemTime>,
    halted: Vec<i32>,
}

impl HoldClockReading {
    /// `None` while the database's own clock is wrong.
    pub async fn read(db: &Db) -> Result<Option<Self>, DbError> {
        let asked = Instant::now();
        let row = db.query_one(READ_CLOCK.sql, &[]).await?;
        let now: SystemTime = row.get("now");
        let now_ms = now.duration_since(UNIX_EPOCH).unwrap_or_default().as_millis() as u64;
        Ok(db.clock().accepts(asked, now_ms).then(|| Self {
            now,
            has_holds: row.get("has_holds"),
            running_at: row.get("running_at"),
            halted: row.get("halted"),
        }))
    }
}

/// One node's part in the clock of holds. A new one takes all time before it for an outage, unless
/// another node has kept the clock running.
#[derive(Debug, Default)]
pub struct HoldClock {
    /// The latest round in which this node could take payments.
    working_at: Option<Instant>,
    /// The latest round, if it found no hold.
    empty_at: Option<Instant>,
    halt: Option<HoldOutage>,
}

impl HoldClock {
    /// Advances the clock if this node `takes_payments`, and moves the holds of an outage.
    pub async fn round(&mut self, db: &Db, takes_payments: bool) -> Result<(), DbError> {
        let began = Instant::now();
        if !db.idle().is_idle_since(self.empty_at) {
            let Some(reading) = HoldClockReading::read(db).await? else { return Ok(()) };
            let has_worked = self.working_at.is_some_and(|at| at.elapsed() < HOLD_OUTAGE_MIN);
            let stopped_at = reading.running_at.filter(|_| reading.has_holds && !has_worked);
            if let Some(since) = stopped_at {
                let outage = HoldOutage { since, holds: AffectedHolds::All };
                match takes_payments {
                    true => outage.end(db, reading.now).await?,
                    false => outage.keep_holds(db, reading.now).await?,
                }
            }

            self.follow_halts(db, &reading).await?;
            if takes_payments && (reading.has_holds || reading.running_at.is_none()) {
                db.execute(ADVANCE_CLOCK.sql, &[&reading.now]).await?;
            }
            self.empty_at = (!reading.has_holds).then_some(began);
        }

        if takes_payments {
            self.working_at = Some(began);
        }
        Ok(())
    }

    async fn follow_halts(&mut self, db: &Db, reading: &HoldClockReading) -> Result<(), DbError> {
        let holds = AffectedHolds::OfConcerts(reading.halted.clone());
        match &self.halt {
            Some(halt) if halt.holds == holds => return halt.keep_holds(db, reading.now).await,
            Some(halt) => halt.end(db, reading.now).await?,
            None => {}
        }
        let is_halted = !reading.halted.is_empty();
        self.halt = is_halted.then_some(HoldOutage { since: reading.now, holds });
        Ok(())
    }
}

/// Runs until shutdown. Drops `first_round` when that has ended.
pub async fn run(
    db: Db,
    takes_payments: impl Fn() -> bool,
    first_round: DropGuard,
    shutdown: CancellationToken,
) {
    let (mut clock, mut first_round) = (HoldClock::default(), Some(first_round));
    let mut task = BackgroundTask::periodic("hold_clock", HOLD_CLOCK_INTERVAL);
    while let Some(ended) = shutdown.run_until_cancelled(clock.round(&db, takes_payments())).await {
        drop(first_round.take());
        let pause = NextRound::After(db.idle().align(HOLD_CLOCK_INTERVAL));
        let next = task.note_round(ended.map(|()| pause));
        shutdown.run_until_cancelled(task.wait(next)).await;
    }
}
