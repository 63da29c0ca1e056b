//! This machine's clock, for session expiry, caches and polling only.
//!
//! Hold times use the database's clock, arrivals the clock of Redis.

use std::time::{SystemTime, UNIX_EPOCH};

/// Milliseconds since 1970.
pub fn now_ms() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |d| d.as_millis() as u64)
}
