//! How tests, drills and benches wait for a state.

use anyhow::ensure;
use std::time::{Duration, Instant};

const PAUSE_MIN: Duration = Duration::from_millis(10);
const PAUSE_MAX: Duration = Duration::from_millis(200);

/// The time limit of one wait, and the pauses between its checks.
#[derive(Debug, Clone, Copy)]
pub struct StateWait {
    begun: Instant,
    most: Duration,
    fixed_pause: Option<Duration>,
}

impl StateWait {
    /// Begins a wait. Its pause grows, because many checks start a program or open a connection.
    pub fn at_most(most: Duration) -> Self {
        Self { begun: Instant::now(), most, fixed_pause: None }
    }

    /// Like [`Self::at_most`].
    pub fn seconds(most: u64) -> Self {
        Self::at_most(Duration::from_secs(most))
    }

    /// Fixes the pause: to measure a time, to catch a passing state, or to obey a rate limit.
    #[must_use]
    pub fn every_ms(self, pause_ms: u64) -> Self {
        Self { fixed_pause: Some(Duration::from_millis(pause_ms)), ..self }
    }

    /// Sleeps until the next check. Returns false at once if the time is over.
    pub async fn pause(self) -> bool {
        let waited = self.begun.elapsed();
        let Some(left) = self.most.checked_sub(waited) else { return false };
        let growing = (waited / 5).clamp(PAUSE_MIN, PAUSE_MAX).min(left);
        tokio::time::sleep(self.fixed_pause.unwrap_or(growing)).await;
        true
    }

    /// Repeats a check until it passes. Returns its last error when the time is over.
    pub async fn until_ok<T, E, F: Future<Output = Result<T, E>>>(
        self,
        mut check: impl FnMut() -> F,
    ) -> Result<T, E> {
        loop {
            let result = check().await;
            if result.is_ok() || !self.pause().await {
                return result;
            }
        }
    }

    /// Waits until a condition holds. An error of the condition ends the wait at once.
    pub async fn until<F: Future<Output = anyhow::Result<bool>>>(
        self,
        what: &str,
        mut holds: impl FnMut() -> F,
    ) -> anyhow::Result<()> {
        while !holds().await? {
            ensure!(self.pause().await, "not within {:?}: {what}", self.most);
        }
        Ok(())
    }
}
