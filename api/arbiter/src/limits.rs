//! Limits of the arbiters' API, with their reasons.

/// Name of a revoked certificate: a host name with room to spare.
pub(crate) const CERTIFICATE_NAME_MAX_BYTES: usize = 100;

/// How long a heartbeat may wait for changes: the longest configurable interval between heartbeats.
pub const WAIT_MS_MAX: u64 = 10_000;

/// Body of a region's request or of its answer: the largest pages of pools and concerts fit.
pub const REGION_BODY_MAX_BYTES: usize = 16 * 1024 * 1024;

/// Body of an operator's request: several times the largest concert definition.
pub const OPERATOR_BODY_MAX_BYTES: usize = 256 * 1024;

/// Concerts in one import request. The arbiters apply them in a few milliseconds.
pub const IMPORT_CONCERTS_MAX: usize = 500;

/// Concerts in one page of the list.
pub const CONCERTS_LISTED_MAX: usize = 1_000;

/// Tiers in one page of the list of channels.
pub const CHANNEL_TIERS_LISTED_MAX: usize = 1_000;

/// Body of a channel's call: three numbers.
pub const CHANNEL_BODY_MAX_BYTES: usize = 1024;

/// A channel's counters. Every JSON parser reads them exactly, and no sum of them overflows.
pub(crate) const CHANNEL_COUNTER_MAX: u64 = 1_000_000_000_000;

/// Entries in one page of the log.
pub const LOG_PAGE_MAX: usize = 1_000;

/// Characters in an operator's name and in the description of a fenced database.
pub const TEXT_MAX_CHARS: usize = 500;

/// The largest raft id. Every JSON parser reads numbers up to it exactly.
pub(crate) const MEMBER_ID_MAX: u64 = (1 << 53) - 1;

/// How long the leader keeps a node's vitals before it answers, which is also their interval.
pub const VITALS_WAIT_MS: u64 = 2_000;

/// How long a node waits for calls of the console before it asks again. A node that freezes
/// meanwhile loses the calls that it is given.
pub const CALLS_WAIT_MS: u64 = 2_000;

/// How long a node waits for a change of the team or the shop. It asks again at once, so this
/// bounds only the time that it spends at a leader that has been replaced.
pub const OFFICE_WAIT_MS: u64 = 2_000;

/// Lifetime of an invitation: a weekend. Logs are replayed with this number and the next one, so
/// they must not change.
pub const INVITATION_MS: u64 = 3 * 86_400_000;

/// Lifetime of a member's session: the night of a sale.
pub const MEMBER_SESSION_MS: u64 = 12 * 3_600_000;

/// Queues in a node's vitals. The console shows only the busiest concerts.
pub const REPORTED_QUEUES_MAX: usize = 50;

/// Draws in a node's vitals: about 40 kB. Those without an end come first.
pub const REPORTED_DRAWS_MAX: usize = 100;

/// Regions in the plan of an opening: as many as an edge serves.
pub const PLANNED_REGIONS_MAX: usize = 64;

/// Holds that a region counts for the console: a few milliseconds of its database.
pub const PAYING_COUNTED_MAX: u32 = 10_000;

/// Orders in a region's answer to one search. One address rarely has more.
pub const FOUND_ORDERS_MAX: usize = 20;

/// Pools in one report, answer or page of a registration: about 400 kB, which both sides handle
/// within milliseconds.
pub const POOLS_PER_PAGE_MAX: usize = 2_000;

/// Concerts in one answer. A region stores as many new ones within a fraction of a heartbeat.
pub const CONCERTS_PER_PAGE_MAX: usize = 500;

/// How long before the opening of a sale its pools are created and the regions get tickets. A
/// region that loses contact hours before the opening can still sell. `verify` replays logs with
/// this number, so it must not change.
pub const POOLS_BEFORE_SALE_MS: u64 = 24 * 3_600_000;

/// How long a continued region keeps the tickets of its former database. Its buyers get their
/// places back when their pages poll, which a hidden tab does once a minute.
pub const CONTINUED_SLICE_KEPT_MS: u64 = 120_000;

/// All stored seat maps: 16 of the largest, or about 2,000 theatres. Every snapshot has them, and
/// raft waits while one is written. `verify` replays logs with this number and the next two, so
/// they must not change.
pub const SEAT_MAPS_MAX_BYTES: usize = 32 << 20;

/// How long an imported map waits for its concert.
pub const UNUSED_MAP_KEPT_MS: u64 = 30 * 86_400_000;

/// The same if a new map needs its room, so that trial imports cannot block others for long.
pub const UNUSED_MAP_KEPT_MIN_MS: u64 = 3_600_000;

/// Longest time without an accepted report of a region, by its own account: many heartbeats.
pub(crate) const ARBITER_SILENCE_MAX_MS: u64 = 30_000;

/// Free share of a disk below which it gets a note.
pub(crate) const DISK_NOTE_RATIO: f64 = 0.15;

/// Free share of a disk below which a person must act. A busy sale writes gigabytes of log.
pub(crate) const DISK_URGENT_RATIO: f64 = 0.05;

/// Causes that one finding quotes, so that thirty regions with one fault fit on a screen.
pub(crate) const QUOTED_CAUSES_MAX: usize = 4;
