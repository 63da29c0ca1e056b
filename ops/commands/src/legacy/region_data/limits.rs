//! Limits of the conversion of a region's data.

use std::time::Duration;

/// Longest wait for a connection or for an answer of Redis. Generous, because no buyer waits.
pub(super) const SERVER_TIMEOUT: Duration = Duration::from_secs(30);

/// Queue entries per call. Redis serves no other client meanwhile.
pub(super) const ENTRIES_PER_READ: usize = 10_000;
