//! Bounds of the queue, each with its reason.

use std::time::Duration;

/// Most items of one shard in one call. Lua can pass about 7,900 values to a command, and storing
/// an item takes two.
pub(crate) const GROUP_ITEMS_MAX: usize = 2_000;

/// After a batch of this size the next one waits for more joins. A lower value delays clients that
/// send their next join after the answer: with 32, 250 such clients reached 32,000 joins/s instead
/// of 65,000.
pub(crate) const BUSY_ITEMS: usize = 500;

/// The wait after a batch of [`BUSY_ITEMS`]. Short, because the node is at full load.
pub(crate) const BUSY_PAUSE: Duration = Duration::from_millis(2);

/// A batch of this size does not wait for the end of its window. Its write to disk is a small part
/// of its cost, and most connections of a proxy's pool stay free for other requests.
pub(crate) const GATHER_ITEMS: usize = 128;

/// A waiting committer counts its joins whenever a group has grown by this many, not at each join.
pub(crate) const GATHER_CHECK_ITEMS: u32 = 8;

/// Longest time without waiting after useless waits. Clients that send their next join after the
/// answer lose less than two windows in it, and a new crowd is noticed after it.
pub(crate) const GATHER_PAUSE_MAX: Duration = Duration::from_secs(1);

/// The tiers of an item: eight trips. With up to 8 bytes, its stored form fits Redis's 48-byte
/// allocation class.
pub(crate) const TIERS_MAX_BYTES: usize = 16;

/// Most shards whose entries one call reads. Joins wait while it runs, so it must stay short.
pub(crate) const READ_SHARDS_MAX: usize = 16;

/// Longest wait for replicas. Shorter than any `redis.response_timeout_ms`, so that Redis answers
/// how many confirmed.
pub(crate) const WAIT_MAX: Duration = Duration::from_millis(700);

/// Longest wait for a new connection.
pub(crate) const CONNECT_MAX: Duration = Duration::from_millis(1_000);

/// First pause between two attempts to connect. Doubles up to [`RECONNECT_PAUSE_MAX`].
pub(crate) const RECONNECT_PAUSE_MIN: Duration = Duration::from_millis(20);

/// Longest pause between two attempts to connect: a restarted server is used within half a second.
pub(crate) const RECONNECT_PAUSE_MAX: Duration = Duration::from_millis(500);

/// Pause between two pings of an idle server: a hung one is noticed before the next join needs it.
pub(crate) const PING_PAUSE: Duration = Duration::from_secs(1);

/// How long a server may stay silent after a call has timed out, before it counts as lost. With the
/// shortest time-out that covers a stall of 3 s, and a second for the calls that have piled up.
pub(crate) const STALL_GRACE: Duration = Duration::from_secs(3);

/// Time in which the machine of a stalled server must accept a connection: many round trips within
/// a region. Its kernel does that without Redis.
pub(crate) const MACHINE_ANSWER_MAX: Duration = Duration::from_millis(250);

/// How long a call follows a slot that moves to another server.
pub(crate) const REDIRECT_MAX: Duration = Duration::from_millis(1_000);

/// Pause between two attempts while a slot moves.
pub(crate) const REDIRECT_PAUSE: Duration = Duration::from_millis(10);

/// How often the slots of a cluster are read again without a reason.
pub(crate) const SLOTS_REFRESH: Duration = Duration::from_secs(5);

/// How often a node marks a concert while buyers join it. The allocator reads the queue often only
/// while its mark is fresh. Each mark costs Redis an fsync.
pub(crate) const ACTIVE_MARK_INTERVAL: Duration = Duration::from_millis(500);

/// How long a mark is repeated while Redis fails: longer than its restart takes.
pub(crate) const MARK_RETRY_MAX: Duration = Duration::from_secs(10);

/// Most entries that are marked as final in one call: two values each, see [`GROUP_ITEMS_MAX`].
pub(crate) const FINAL_ENTRIES_MAX: usize = 2_000;

/// The unpaid hold after which the user must wait: one is forgiven.
pub(crate) const LAPSES_MAX: u32 = 2;

/// Wait after unpaid holds: long enough to slow down hoarding, short enough after an honest
/// mistake.
pub const LAPSE_COOL_DOWN: Duration = Duration::from_mins(5);

/// Wait after a reservation that was voided because of too many polls, and after many that ended
/// without a hold.
pub const VOID_COOL_DOWN: Duration = Duration::from_mins(1);

/// Default for the longest wait for an answer of Redis. Covers an fsync on a busy disk.
pub const REDIS_RESPONSE_TIMEOUT_MS: u64 = 1_000;

/// Time that a PostgreSQL or Redis server has to say whether it is the primary. A dead machine
/// delays each search by this.
pub const PRIMARY_SEARCH_TIMEOUT: Duration = Duration::from_secs(2);
/// Time that the other servers still have when one has answered with a new promotion. One of them
/// may have been promoted even later.
pub const PRIMARY_SEARCH_AFTER_PROMOTION: Duration = Duration::from_millis(300);
