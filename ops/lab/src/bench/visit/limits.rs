//! The sizes and times of `bench crowd --visit`, each with its reason.

use std::time::Duration;

/// Time that a buyer waits in the queue, before it is shortened.
pub(super) const WAITING_TIME: Duration = Duration::from_mins(10);
/// Divisor of pauses and idle timeouts. The longest pause then ends 200 ms before the timeout,
/// which a busy machine still keeps apart.
pub(super) const SPEED: u32 = 60;
/// Default time between two arrivals. Two processors keep up with it in the slowest setup.
pub(super) const ARRIVAL_GAP: Duration = Duration::from_millis(4);
/// Buyers who come at once. The slowest setup serves them within HAProxy's timeouts.
pub(super) const RUSH_BUYERS: u64 = 1_000;
/// Buyers before the first round, so that servers have opened connections and filled caches.
pub(super) const WARM_UP_BUYERS: u64 = 100;

/// Position from which a page's pause is the longest.
pub(super) const FAR_POSITION: u64 = 50_000;
/// Further entries in each queue, because positions are estimates.
pub(super) const FILL_MARGIN: u64 = 2_000;
/// Connections that fill one queue.
pub(super) const FILL_CONNECTIONS: usize = 256;
/// Most tickets that one of those entries wants.
pub(super) const FILL_QUANTITY_MAX: u64 = 6;
/// Pause between two polls of a reservation. Much faster polls would void it.
pub(super) const POSITION_CHECK_EVERY: Duration = Duration::from_secs(1);

/// Time without buyers in which a round measures periodic work. Whole seconds, like most periods.
pub(super) const IDLE_TIME: Duration = Duration::from_secs(4);
/// Time before that, in which the nodes read the queues that the last buyers have changed.
pub(super) const QUIET_AFTER: Duration = Duration::from_secs(1);
/// Time for the work that follows the last answer, such as closing connections.
pub(super) const SETTLING_TIME: Duration = Duration::from_millis(100);

/// Open connections whose memory is measured. Spread over three nodes, they fit a limit of 20,000
/// open files.
pub(super) const IDLE_CONNECTIONS: u64 = 15_000;
/// Time over which they open: slow enough for two processors, and well below the idle timeout.
pub(super) const IDLE_CONNECTIONS_OVER: Duration = Duration::from_secs(25);
/// Wait of each of them, before it is shortened: long enough for a poll.
pub(super) const IDLE_CONNECTION_WAIT: Duration = Duration::from_secs(80);
