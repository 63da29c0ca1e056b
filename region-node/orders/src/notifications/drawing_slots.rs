//! Limits how many mails and attachments a node draws at once, and measures that work.

use parking_lot::Mutex;
use std::time::{Duration, Instant};
use tokio::sync::Semaphore;

/// One slot for each processor. More threads would only take time from buyers' requests.
pub(super) struct DrawingSlots {
    free: Semaphore,
    count: u32,
    used: Mutex<Duration>,
}

impl DrawingSlots {
    pub(super) fn for_this_machine() -> Self {
        let count = std::thread::available_parallelism().map_or(1, usize::from);
        Self { free: Semaphore::new(count), count: count as u32, used: Mutex::default() }
    }

    /// Awaits `drawing` when a slot is free.
    pub(super) async fn run<T>(&self, drawing: impl Future<Output = T>) -> T {
        let _slot = self.free.acquire().await;
        let began = Instant::now();
        let drawn = drawing.await;
        *self.used.lock() += began.elapsed();
        drawn
    }

    /// The mean time for which a slot was in use so far.
    pub(super) fn time_used(&self) -> Duration {
        *self.used.lock() / self.count
    }
}
