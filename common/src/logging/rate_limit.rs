//! A limit for log lines that clients can cause.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Instant;

/// Lets one log line per second pass, so that a flood of connections cannot fill the disk.
pub struct LogRateLimit {
    started: Instant,
    last_second: AtomicU64,
    suppressed: AtomicU64,
}

impl Default for LogRateLimit {
    fn default() -> Self {
        let (last_second, suppressed) = (AtomicU64::new(0), AtomicU64::new(0));
        Self { started: Instant::now(), last_second, suppressed }
    }
}

impl LogRateLimit {
    /// The number of lines suppressed since the last one, if another may be written now.
    pub fn allow(&self) -> Option<u64> {
        let second = self.started.elapsed().as_secs() + 1;
        if self.last_second.swap(second, Ordering::Relaxed) == second {
            self.suppressed.fetch_add(1, Ordering::Relaxed);
            return None;
        }
        Some(self.suppressed.swap(0, Ordering::Relaxed))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_log_line_passes_per_second() {
        let limit = LogRateLimit::default();
        let passed = (0..1000).filter_map(|_| limit.allow()).count();
        assert!((1..=2).contains(&passed), "{passed}");
    }
}
