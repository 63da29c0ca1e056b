//! Counts a node's calls to the payment provider, for the operators' console.

use parking_lot::Mutex;
use std::time::{Duration, Instant};

/// A node's calls to the payment provider since its start.
#[derive(Debug, Default)]
pub struct ProviderWatch(Mutex<ProviderCallCounts>);

/// The counts of a [`ProviderWatch`] at one moment.
#[derive(Debug, Default, Clone, Copy)]
pub struct ProviderCallCounts {
    pub calls: u64,
    /// Calls that the provider did not answer, or refused because of the key or its own state.
    pub failed: u64,
    /// The latest call.
    pub last: Option<FinishedProviderCall>,
}

/// One call to the payment provider.
#[derive(Debug, Clone, Copy)]
pub struct FinishedProviderCall {
    /// Its end.
    pub at: Instant,
    pub took: Duration,
    /// Whether the provider worked.
    pub succeeded: bool,
}

impl ProviderWatch {
    /// Counts a call. `status` is `None` if there was no answer.
    pub(crate) fn note(&self, begun: Instant, status: Option<http::StatusCode>) {
        let succeeded =
            status.is_some_and(|status| !matches!(status.as_u16(), 401 | 403 | 429 | 500..));
        let mut counts = self.0.lock();
        counts.calls += 1;
        counts.failed += u64::from(!succeeded);
        counts.last =
            Some(FinishedProviderCall { at: Instant::now(), took: begun.elapsed(), succeeded });
    }

    /// The present counts.
    pub fn counts(&self) -> ProviderCallCounts {
        *self.0.lock()
    }
}
