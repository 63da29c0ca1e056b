//! Limits of the replicated state and of the leader, with their reasons.

/// Concerts in a snapshot that is not compressed: below a megabyte.
pub(crate) const PLAIN_SNAPSHOT_CONCERTS_MAX: usize = 1_000;

/// Operators' requests whose results are remembered, so that repetitions have no effect. Operators
/// repeat a request within minutes.
pub(crate) const REQUESTS_REMEMBERED_MAX: usize = 1_000;

/// How long every action of an operator stays in the replicated state: five years. Each has usually
/// less than 300 bytes.
pub(crate) const ACTIONS_KEPT_MS: u64 = 5 * 366 * 86_400_000;

/// The latest actions stay regardless of their age, so that a wrong clock cannot remove them.
pub(crate) const ACTIONS_KEPT_MIN: usize = 100_000;

/// Texts of operators' actions after which an answer to a region ends: about a thousand commands.
pub(crate) const ACTIONS_PER_PAGE_MAX_BYTES: usize = 100 * 1024;

/// A command or its result in the record of an action is cut after this size. Only commands about
/// many concerts are longer, and the record lists the changed concerts separately.
pub(crate) const ACTION_TEXT_MAX_BYTES: usize = 500;

/// Commands in one log entry.
pub(crate) const COMMANDS_PER_ENTRY_MAX: usize = 1_000;

/// Size of one log entry. The floors of a thousand regions with a hundred pools each are split into
/// several entries below it.
pub(crate) const ENTRY_SIZE_MAX_BYTES: usize = 1024 * 1024;

/// All messages to buyers together. Every snapshot has them.
pub(crate) const MESSAGES_SIZE_MAX_BYTES: usize = 8 * 1024 * 1024;

/// Messages of one concert. Regions get all of them with each change of it.
pub(crate) const MESSAGES_PER_CONCERT_MAX: usize = 50;

/// Messages in one page of changed concerts. More than one concert can have.
pub(crate) const MESSAGES_PER_PAGE_MAX_BYTES: usize = 1024 * 1024;

/// How long a message waits for a region that is away.
pub(crate) const MESSAGES_KEPT_MS: u64 = 30 * 24 * 3_600_000;

/// Rows in one entry that raises floors. With about 300 bytes each they stay below
/// [`ENTRY_SIZE_MAX_BYTES`].
pub(crate) const FLOORS_PER_ENTRY_MAX: usize = 2_000;

/// Missed heartbeats after which a region counts as silent. Three may be lost.
pub(crate) const SILENT_AFTER_HEARTBEATS: u64 = 4;

/// Highest demand accepted from a region. Higher than any crowd, low enough for sums over all
/// regions.
pub(crate) const DEMAND_MAX_TICKETS: u32 = 1 << 31;

/// Ticket moves kept for operators.
pub(crate) const MOVES_REMEMBERED_MAX: usize = 1_000;

/// Unfinished transfers ordered by operators.
pub(crate) const MANUAL_TRANSFERS_MAX: usize = 1_000;

/// How long a region is asked to return tickets for a manual transfer: several heartbeats, because
/// the region may be selling them.
pub(crate) const MANUAL_TRANSFER_MAX_MS: u64 = 30_000;

/// How long tickets are collected for a channel that does not repeat its call: several heartbeats.
/// Buyers who arrive meanwhile cannot get them.
pub(crate) const CHANNEL_CLAIM_MAX_MS: u64 = 10_000;

/// How long seats stay in the pool after the last claim of their move: time for its commit, and
/// for the wish of the order that is to get them.
pub(crate) const SEAT_CLAIM_MS: u64 = 1_500;

/// Tickets in one tier, low enough for sums of all counters.
pub(crate) const TOTAL_MAX_TICKETS: u32 = 10_000_000;

/// Shortest interval between two rounds of the leader.
pub const ROUND_MIN_MS: u64 = 20;

/// Uncommitted entries that the leader proposed by itself. No further rounds run above it.
pub const BACKGROUND_ENTRIES_MAX: usize = 64;

/// Heartbeats for which a pool is still planned after its last change and the cooldown. The policy
/// moves tickets only after two rounds off target.
pub(crate) const PLANNED_AFTER_CHANGE_HEARTBEATS: u64 = 4;

/// How long a pool with seats waits for a proposed grant before it is planned again: several times
/// a commit. The grant may have been ignored or lost.
pub(crate) const SEAT_GRANTS_AWAITED_MS: u64 = 1_000;

/// Free seats of a tier that stay in the pool once a block is divided: about two rows. With so few,
/// an order in the middle of a run may take the last place of a party.
pub(crate) const LAST_SEATS: u64 = 30;

/// Pools that one round plans beside the urgent ones. Raft waits meanwhile, and after an election
/// all pools are due at once.
pub(crate) const POOLS_PER_ROUND_MAX: usize = 1_000;

/// Interval between two searches of all announced concerts for sales that open within a day.
pub(crate) const UPCOMING_SALES_INTERVAL_MS: u64 = 60_000;

/// Revoked keys in the replicated state, where they stay. Each is one stolen machine.
pub(crate) const REVOKED_KEYS_MAX: usize = 1_000;

/// Members of the team: the staff of a large festival. Each request of the console searches all.
/// Logs are replayed with this number and the next three, so they must not change.
pub(crate) const TEAM_MEMBERS_MAX: usize = 500;

/// Passkeys of one member: several devices and spare keys.
pub(crate) const MEMBER_PASSKEYS_MAX: usize = 10;

/// Sessions of one member. Above it, that member's oldest one ends.
pub(crate) const MEMBER_SESSIONS_MAX: usize = 20;

/// Id, key and label of a passkey: the longest id of WebAuthn and an RSA key of 4096 bits fit.
pub(crate) const PASSKEY_MAX_BYTES: usize = 4 * 1024;

/// Time in which a ticket that has come back reaches a waiting buyer, also in another region.
pub(crate) const FREED_LATELY_MS: u64 = 15_000;
