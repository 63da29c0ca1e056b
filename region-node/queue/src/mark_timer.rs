//! Decides when a join renews the mark of its concert.

use crate::limits::ACTIVE_MARK_INTERVAL;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Instant;

/// Decides which of a node's joins marks their concert.
#[derive(Debug)]
pub(crate) struct MarkTimer {
    created: Instant,
    /// When the next mark is due, milliseconds after `created`.
    due_ms: AtomicU64,
}

impl Default for MarkTimer {
    fn default() -> Self {
        Self { created: Instant::now(), due_ms: AtomicU64::new(0) }
    }
}

impl MarkTimer {
    /// `true` for one caller per [`ACTIVE_MARK_INTERVAL`].
    pub(crate) fn take_turn(&self) -> bool {
        let now_ms = self.created.elapsed().as_millis() as u64;
        let next_ms = now_ms + ACTIVE_MARK_INTERVAL.as_millis() as u64;
        let advance = |due_ms| (due_ms <= now_ms).then_some(next_ms);
        self.due_ms.try_update(Ordering::Relaxed, Ordering::Relaxed, advance).is_ok()
    }
}
