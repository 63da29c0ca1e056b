//! This machine's clock, for session expiry, caches and polling only.
//!
//! Hold times use the database's clock, arrivals the clock of Redis.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

/// Milliseconds since 1970.
pub fn now_ms() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |d| d.as_millis() as u64)
}

/// Time until the next multiple of `interval`. Periodic tasks that sleep so long wake together,
/// which costs much less than waking an idle processor for each.
pub fn until_next(interval: Duration) -> Duration {
    interval - Duration::from_millis(now_ms() % (interval.as_millis() as u64).max(1))
}
