//! Limits that the arbiter and its console share, with their reasons.

use std::time::Duration;

/// How long sales are kept for the console: the night of a sale.
pub(crate) const SALES_HISTORY_S: u64 = 2 * 3_600;

/// Concerts whose sales are kept per second, with up to 200 kB each. Others are kept per minute.
pub(crate) const DETAILED_CONCERTS_MAX: usize = 50;

/// Points in a chart of sales: about one for four pixels.
pub(crate) const CHART_POINTS_MAX: u64 = 120;

/// Period over which the console's rate of sales is averaged. Regions count sales in batches, so a
/// shorter one would jump.
pub const SALES_RATE_PERIOD_S: u64 = 10;

/// How long a node's vitals count. Three may be lost.
pub(crate) const VITALS_VALID: Duration =
    Duration::from_millis(4 * arbiter_api::limits::VITALS_WAIT_MS);

/// Nodes of one region whose vitals are kept, so that a stolen certificate cannot fill the memory.
pub const NODES_PER_REGION_MAX: usize = 128;

/// Concerts that the list of seat maps reads at once: less than a millisecond of raft's thread.
pub(crate) const MAP_USES_PER_READ: usize = 2_000;

/// Pause before regions are asked again whether they have received a change of a concert.
pub const CONCERT_CHANGE_POLL: Duration = Duration::from_millis(200);

/// Time for a request's body; for raft messages, the longest pause within it.
pub(crate) const BODY_TIMEOUT: Duration = Duration::from_secs(20);

/// Time for a request with raft messages: an election timeout.
pub const PEER_TIMEOUT: Duration = Duration::from_secs(2);

/// Sent to clients as `Retry-After` when no leader is known or the arbiter is busy.
pub const RETRY_AFTER: Duration = Duration::from_secs(1);
