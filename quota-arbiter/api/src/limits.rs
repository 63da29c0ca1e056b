//! Limits of the arbiters' API, with their reasons.

/// How long a heartbeat may wait for news: the longest configurable interval between heartbeats.
pub const WAIT_MS_MAX: u64 = 10_000;

/// Body of a region's request: a few hundred concerts with 64 tiers each, and their demand.
pub const REGION_BODY_MAX_BYTES: usize = 16 * 1024 * 1024;

/// Body of an operator's request: several times the largest concert definition.
pub const OPERATOR_BODY_MAX_BYTES: usize = 256 * 1024;

/// Body with raft messages: the snapshot of a large cluster fits.
pub const RAFT_BODY_MAX_BYTES: usize = 64 * 1024 * 1024;

/// Entries in one page of the log.
pub const LOG_PAGE_MAX: usize = 1_000;

/// Characters in an operator's name and in the description of a fenced database.
pub const TEXT_MAX_CHARS: usize = 500;

/// The largest raft id. Every JSON parser reads numbers up to it exactly.
pub const MEMBER_ID_MAX: u64 = (1 << 53) - 1;
