//! The runner of background tasks. A task is a name and a round, and runs when it has work.
//!
//! The [idle watch](super::idle_watch) finds the due work of all tasks with one statement, and
//! wakes them. Code that has just stored work may wake its task sooner, with [`Db::wake`].
//!
//! Invariant: a wake-up only saves time. The work is in the database, and a task that nobody wakes
//! runs every [`UNWOKEN_ROUND_INTERVAL`]. While the watch is missing or late, tasks poll.
//!
//! A full batch is followed by the next at once. A failed round runs again after 0.1 s, then with
//! doubling pauses of up to a second, or up to the interval of a periodic task. Tasks poll every
//! second once the watch has had no answer for 2 s.

use super::Db;
use super::clock_watch::ClockNeed;
use super::due_work::WorkKind;
use crate::limits::{
    FAILED_ROUND_PAUSE_MIN, UNWATCHED_POLL_INTERVAL, UNWOKEN_ROUND_INTERVAL,
    WRONG_CLOCK_CHECK_INTERVAL,
};
use futures::future::{BoxFuture, OptionFuture};
use std::fmt::Display;
use std::time::Duration;
use tokio::sync::{Notify, watch};
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

/// When a task runs again.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NextRound {
    /// After this pause, because work is left.
    After(Duration),
    /// When there is new work, but not before this pause. Small batches cost nearly as much as
    /// large ones.
    WhenDue(Duration),
}

impl NextRound {
    /// Without a pause.
    pub const AT_ONCE: Self = Self::After(Duration::ZERO);
    /// As soon as there is new work.
    pub const WHEN_DUE: Self = Self::WhenDue(Duration::ZERO);

    /// After a batch of `rows`. Only one that was not full is followed by `pause`.
    pub fn after_batch(rows: u64, rows_max: u64, pause: Duration) -> Self {
        match rows {
            0 => Self::WHEN_DUE,
            rows if rows < rows_max => Self::WhenDue(pause),
            _ => Self::AT_ONCE,
        }
    }
}

/// A round without a result has done all its work.
impl From<()> for NextRound {
    fn from((): ()) -> Self {
        Self::WHEN_DUE
    }
}

/// One round of a task with the state `S`.
pub type TaskRound<S, R, E> = for<'a> fn(&'a mut S) -> BoxFuture<'a, Result<R, E>>;

/// The name of a task, and what starts its rounds.
pub struct BackgroundTask<'a> {
    name: &'static str,
    /// `None` for a periodic task.
    wake_ups: Option<(&'a Db, watch::Receiver<()>)>,
    notified: Option<&'a Notify>,
    /// Rounds wait until the clock meets this need.
    clock: Option<(Db, ClockNeed)>,
    /// The period, or the interval of polling. Also the longest pause after a failure.
    interval: Duration,
    finishes_round: bool,
    /// Failed rounds in a row.
    failures: u32,
}

impl<'a> BackgroundTask<'a> {
    /// A task that runs when work of this kind is due.
    pub fn on_work(name: &'static str, db: &'a Db, kind: WorkKind) -> Self {
        let wake_ups = Some((db, db.due_work().subscribe(kind)));
        let clock = kind.clock_need().map(|need| (db.clone(), need));
        Self { wake_ups, clock, ..Self::periodic(name, UNWATCHED_POLL_INTERVAL) }
    }

    /// A task that is due `interval` after each round.
    pub fn periodic(name: &'static str, interval: Duration) -> Self {
        Self {
            name,
            wake_ups: None,
            notified: None,
            clock: None,
            interval,
            finishes_round: false,
            failures: 0,
        }
    }

    /// Replaces the interval of polling, and so the longest pause after a failure.
    #[must_use]
    pub fn polling_every(self, interval: Duration) -> Self {
        Self { interval, ..self }
    }

    /// Makes a periodic task due at each notification too.
    #[must_use]
    pub fn woken_by(self, notified: &'a Notify) -> Self {
        Self { notified: Some(notified), ..self }
    }

    /// For a periodic task that acts on the database's time.
    #[must_use]
    pub fn needing_clock(self, db: &Db, need: ClockNeed) -> Self {
        Self { clock: Some((db.clone(), need)), ..self }
    }

    /// Lets the present round end at a shutdown, so that its claims need not expire.
    #[must_use]
    pub fn finishing(self) -> Self {
        Self { finishes_round: true, ..self }
    }

    /// Runs rounds until `shutdown`, the first one at once.
    pub async fn run<S, R: Into<NextRound>, E: Display>(
        mut self,
        shutdown: &CancellationToken,
        mut state: S,
        round: TaskRound<S, R, E>,
    ) {
        shutdown.run_until_cancelled(self.wait_for_clock()).await;
        while !shutdown.is_cancelled() {
            let next = tokio::select! {
                ended = round(&mut state) => self.note_round(ended.map(R::into)),
                () = shutdown.cancelled(), if !self.finishes_round => return,
            };
            shutdown.run_until_cancelled(self.wait(next)).await;
        }
    }

    /// Turns the result of a round into the time of the next. A failed round is repeated, with
    /// pauses and log lines that grow further apart.
    pub fn note_round(&mut self, ended: Result<NextRound, impl Display>) -> NextRound {
        let error = match ended {
            Ok(next) => {
                self.failures = 0;
                return next;
            }
            Err(error) => format!("{error:#}"),
        };

        self.failures = self.failures.saturating_add(1);
        let Self { name: task, failures, .. } = *self;
        if failures.is_power_of_two() {
            tracing::warn!(task, error, failures, "task.round_failed");
        }
        let pause = FAILED_ROUND_PAUSE_MIN.saturating_mul(2_u32.saturating_pow(failures - 1));
        NextRound::After(pause.min(self.interval))
    }

    /// Waits for the next round. For a task that has to poll other futures meanwhile; cancel-safe.
    pub fn wait(&mut self, next: NextRound) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            match next {
                NextRound::After(Duration::ZERO) => tokio::task::yield_now().await,
                NextRound::After(pause) => sleep(pause).await,
                NextRound::WhenDue(pause) => {
                    futures::future::join(sleep(pause), self.wait_until_due()).await;
                }
            }
            self.wait_for_clock().await;
            // The round finds all work that was stored until now.
            if let Some((_, wake_ups)) = &mut self.wake_ups {
                wake_ups.mark_unchanged();
            }
        })
    }

    fn wait_for_clock(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let Some((db, need)) = &self.clock else { return };
            // Other tasks report a database that is away.
            while !db.clock_permits(*need).await.unwrap_or(false) {
                sleep(WRONG_CLOCK_CHECK_INTERVAL).await;
            }
        })
    }

    async fn wait_until_due(&mut self) {
        let interval = self.interval;
        let Some((db, wake_ups)) = &mut self.wake_ups else {
            tokio::select! {
                () = sleep(interval) => {}
                Some(()) = OptionFuture::from(self.notified.map(Notify::notified)) => {}
            }
            return;
        };

        let unwatched = async {
            db.idle().pause(interval).await;
            while db.due_work().is_watched() {
                db.idle().pause(interval).await;
            }
        };
        tokio::select! {
            _ = wake_ups.changed() => {}
            () = unwatched => {}
            () = db.idle().pause(UNWOKEN_ROUND_INTERVAL) => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pauses_after_failures_grow_up_to_the_interval_and_a_success_ends_them() {
        let mut task = BackgroundTask::periodic("test", Duration::from_millis(500));
        let after = |ms| NextRound::After(Duration::from_millis(ms));
        let pauses: Vec<_> = (0..100).map(|_| task.note_round(Err("failed"))).collect();
        assert_eq!(pauses[..4], [100, 200, 400, 500].map(after));
        assert_eq!(pauses[99], after(500));

        assert_eq!(task.note_round(Ok::<_, &str>(NextRound::WHEN_DUE)), NextRound::WHEN_DUE);
        assert_eq!(task.note_round(Err("failed")), after(100));
    }
}
