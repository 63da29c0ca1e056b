//! Limits of raft and its log, with their reasons.

/// Entries in one raft message. Small, so that a heartbeat never waits long behind an append.
pub(crate) const RAFT_MESSAGE_SIZE_MAX_BYTES: u64 = 64 * 1024;

/// Proposals that are not committed yet. Further ones are refused instead of piling up while a
/// majority is unreachable.
pub(crate) const RAFT_UNCOMMITTED_SIZE_MAX_BYTES: u64 = 4 * 1024 * 1024;

/// Unacknowledged appends to one follower.
pub(crate) const RAFT_INFLIGHT_MAX: usize = 256;

/// Log size that triggers a snapshot. A million commands are about 290 MB; this limit keeps a
/// restart under a second.
pub const LOG_SIZE_MAX_BYTES: u64 = 16 * 1024 * 1024;

/// Entries kept in the log behind a snapshot, so that a follower slightly behind needs no snapshot.
pub(crate) const LOG_TRAIL_ENTRIES: u64 = 1_000;

/// Pages of the log's file that are kept in memory. Raft reads from its own copy, so only audits
/// use them.
pub(crate) const DISK_CACHE_SIZE_BYTES: usize = 8 * 1024 * 1024;

/// Default size of the committed entries kept behind the last snapshot: about 3.7 million commands.
pub const HISTORY_SIZE_DEFAULT_BYTES: u64 = 1024 * 1024 * 1024;

/// Size after which a page of the history ends. A single entry can have megabytes.
pub(crate) const HISTORY_PAGE_MAX_BYTES: usize = 4 * 1024 * 1024;
