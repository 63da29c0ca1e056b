//! Sends the last report again while the next one is slow, so that a busy region is not silent.
//!
//! Between two reports lie a dozen round trips to PostgreSQL and Redis, and on an overloaded node
//! each waits in the run queue. There is no timer: a report is repeated only when the exchange
//! wakes. So a region whose database hangs falls silent. Repetitions are harmless, because
//! reports carry totals.

use futures::future::BoxFuture;
use parking_lot::Mutex;
use std::future::poll_fn;
use std::pin::pin;
use std::time::{Duration, Instant};
use tokio::task::JoinSet;

/// The last report of a sync session, while it may be repeated.
#[derive(Default)]
pub(super) struct ReportRepeater(Mutex<Option<SentReport>>);

struct SentReport {
    send: Box<dyn Fn() -> BoxFuture<'static, ()> + Send>,
    sent_at: Instant,
    gap: Duration,
    repetitions: JoinSet<()>,
}

impl ReportRepeater {
    /// Notes that a report is being sent. `send` sends it again, at most once in each `gap`.
    pub(super) fn remember(
        &self,
        gap: Duration,
        send: impl Fn() -> BoxFuture<'static, ()> + Send + 'static,
    ) {
        let mut last = self.0.lock();
        // A repetition that is under way goes on, since it may arrive before the new report.
        let repetitions = last.take().map(|last| last.repetitions).unwrap_or_default();
        *last =
            Some(SentReport { send: Box::new(send), sent_at: Instant::now(), gap, repetitions });
    }

    /// Ends the repetitions until the next report.
    pub(super) fn forget(&self) {
        *self.0.lock() = None;
    }

    /// Runs an exchange, and repeats the report between its steps. An error ends the repetitions.
    pub(super) async fn during<T, E>(
        &self,
        exchange: impl Future<Output = Result<T, E>>,
    ) -> Result<T, E> {
        let mut exchange = pin!(exchange);
        let stepping = poll_fn(|context| {
            let polled = exchange.as_mut().poll(context);
            if polled.is_pending() {
                self.repeat_if_due();
            }
            polled
        });
        stepping.await.inspect_err(|_| self.forget())
    }

    fn repeat_if_due(&self) {
        let mut last = self.0.lock();
        if let Some(last) = last.as_mut().filter(|last| last.sent_at.elapsed() >= last.gap) {
            while last.repetitions.try_join_next().is_some() {}
            last.sent_at = Instant::now();
            last.repetitions.spawn((last.send)());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::Arc;
    use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
    use tokio::task::yield_now;

    fn count_repetitions(gap: Duration) -> (ReportRepeater, impl Fn() -> usize) {
        let (repeater, sent) = (ReportRepeater::default(), Arc::new(AtomicUsize::new(0)));
        let counted = sent.clone();
        repeater.remember(gap, move || {
            sent.fetch_add(1, Relaxed);
            Box::pin(async {})
        });
        (repeater, move || counted.load(Relaxed))
    }

    async fn take_steps(count: usize, result: Result<(), ()>) -> Result<(), ()> {
        for _ in 0..count {
            yield_now().await;
        }
        result
    }

    #[tokio::test]
    async fn only_an_overdue_report_is_repeated_between_the_steps_of_an_exchange() {
        for (gap, expected) in [(Duration::ZERO, 3), (Duration::MAX, 0)] {
            let (repeater, sent) = count_repetitions(gap);
            repeater.during(take_steps(3, Ok(()))).await.unwrap();
            assert_eq!(sent(), expected);
        }
    }

    #[tokio::test]
    async fn a_region_falls_silent_while_a_step_hangs() {
        let (repeater, sent) = count_repetitions(Duration::ZERO);
        tokio::spawn(async move { repeater.during::<(), ()>(std::future::pending()).await });
        take_steps(10, Ok(())).await.unwrap();
        assert_eq!(sent(), 1, "only at the start of the step");
    }

    #[tokio::test]
    async fn a_region_falls_silent_after_a_failed_exchange() {
        let (repeater, sent) = count_repetitions(Duration::ZERO);
        repeater.during(take_steps(0, Err(()))).await.unwrap_err();
        repeater.during(take_steps(3, Ok(()))).await.unwrap();
        assert_eq!(sent(), 0);
    }
}
