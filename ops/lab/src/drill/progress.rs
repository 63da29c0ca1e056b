//! Waits for work whose length depends on the machine, such as a backlog or a search.

use anyhow::{Result, bail};
use std::fmt::Debug;
use std::time::Duration;
use tokio::time::{Instant, sleep, timeout};

const LOOK_INTERVAL: Duration = Duration::from_millis(250);

/// Result of one look at the work.
pub(super) enum WaitProgress<T, P> {
    Done(T),
    /// Not done. Each change of this position, such as the number of open items, is progress.
    At(P),
}

/// When a wait gives up.
#[derive(Clone, Copy)]
pub(super) struct WaitLimits {
    /// Longest time without progress.
    pub(super) stall: Duration,
    /// Longest time in all, for work that changes and never ends.
    pub(super) total: Duration,
}

/// Repeats `look` until it is done. Gives up after 90 s without progress, or 10 minutes in all.
pub(super) async fn wait_while_progressing<T, P: PartialEq + Debug>(
    what: &str,
    look: impl AsyncFnMut() -> Result<WaitProgress<T, P>>,
) -> Result<T> {
    let limits = WaitLimits { stall: Duration::from_secs(90), total: Duration::from_mins(10) };
    limits.wait(what, look).await
}

impl WaitLimits {
    /// Like [`wait_while_progressing`]. An error of `look` counts as no progress.
    pub(super) async fn wait<T, P: PartialEq + Debug>(
        self,
        what: &str,
        mut look: impl AsyncFnMut() -> Result<WaitProgress<T, P>>,
    ) -> Result<T> {
        let (Self { stall, total }, begun) = (self, Instant::now());
        let (mut position, mut moved_at) = (None, begun);
        loop {
            let looked = timeout(stall, look()).await;
            let looked_at = Instant::now();
            let seen = match looked {
                Ok(Ok(WaitProgress::Done(found))) => return Ok(found),
                Ok(Ok(WaitProgress::At(now))) => {
                    let seen = format!("at {now:?}");
                    if position.as_ref() != Some(&now) {
                        (position, moved_at) = (Some(now), looked_at);
                    }
                    seen
                }
                Ok(Err(error)) => format!("{error:#}"),
                Err(_) => "no answer".to_owned(),
            };
            if looked_at - moved_at > stall {
                bail!("waited until {what}: no progress for {stall:?} ({seen})");
            }
            if begun.elapsed() >= total {
                bail!("waited until {what}: still in progress after {total:?} ({seen})");
            }
            sleep(LOOK_INTERVAL).await;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Work that is done after these positions. Any look without progress is a stall.
    async fn wait_through(positions: &[u64], total: Duration) -> Result<(), String> {
        let mut positions = positions.iter().copied();
        let waited = WaitLimits { stall: Duration::ZERO, total }.wait("done", async || {
            Ok(positions.next().map_or(WaitProgress::Done(()), WaitProgress::At))
        });
        waited.await.map_err(|error| error.to_string())
    }

    #[tokio::test]
    async fn a_wait_lasts_while_work_advances_and_says_why_it_gives_up() {
        assert_eq!(wait_through(&[3, 2], Duration::MAX).await, Ok(()));
        let stalled = wait_through(&[3, 3], Duration::MAX).await.unwrap_err();
        assert_eq!(stalled, "waited until done: no progress for 0ns (at 3)");
        let endless = wait_through(&[3, 2], Duration::ZERO).await.unwrap_err();
        assert_eq!(endless, "waited until done: still in progress after 0ns (at 3)");
    }
}
