//! Every limit of the protocol, with its reason.

/// Largest ticket counter: 2^53 - 1, the largest integer that every JSON reader keeps exactly.
pub const TICKETS_MAX: u64 = (1 << 53) - 1;

/// Longest name of a region, concert or tier. Names are stored inline, so that keys are `Copy`.
pub const NAME_SIZE_MAX_BYTES: usize = 40;

/// Most pools in one report or answer. More pools travel in several messages.
pub const POOLS_PER_MESSAGE_MAX: usize = 10_000;

/// Most requests at the head of a queue whose quantities a report lists. The policy needs them to
/// divide the last tickets of a pool.
pub const HEAD_QUANTITIES_MAX: usize = 32;

/// Longest note on how a database was fenced. The arbiters keep it forever.
pub const FENCE_NOTE_SIZE_MAX_BYTES: usize = 1_000;

/// Largest counter that a message may carry: far beyond any sale, and so far below [`TICKETS_MAX`]
/// that sums over all columns and thousands of regions stay within it.
pub const REPORTED_TICKETS_MAX: u64 = 1 << 40;

/// Largest epoch that a message may carry: one registration per millisecond for thirty years.
/// Later epochs must still be representable.
pub(crate) const REPORTED_EPOCH_MAX: u64 = 1 << 40;

/// Wait from which the places of a gate go only to regions with a queue: longer than an allocator
/// and a heartbeat need for a visitor who finds a free place.
pub(crate) const GATE_QUEUE_AFTER_MS: u64 = 3_000;
/// Visitors of different regions who arrive within this time share the places of a gate. With a
/// window near the age of a report, all places would move back and forth.
pub(crate) const GATE_ARRIVAL_WINDOW_MS: u64 = 10_000;

/// Most bytes that the sets of seats take in one page of reports, answers, rows or seeds. The
/// largest set takes about half of this, so each set fits into a page.
pub const PAGE_SEATS_SIZE_MAX_BYTES: usize = 2_000_000;

/// Most runs of seats that an error names. A whole set would fill a megabyte.
pub(crate) const RUNS_IN_ERROR_MAX: usize = 20;

/// Portions in which a rush gets the seats of a pool, one per round trip. All reserves together are
/// about one portion. So buyers who come together sit within about a twentieth of the hall.
pub(crate) const SEAT_PORTIONS: u64 = 20;

/// Most wishes for seats that a region reports for one pool. Each is served within a second, and
/// later ones then take their places.
pub const SEAT_WISHES_MAX: usize = 32;

/// Longest wait in a queue at which a tier is still quiet, so that buyers may choose seats. Tickets
/// arrive from other regions sooner.
pub const QUIET_WAIT_MAX_MS: u64 = 3_000;

/// With more on hold, every long wait ends the quiet. Reading the held seats every second, to see
/// whether they could serve the buyer, would slow down a rush.
pub const QUIET_HELD_SEATS_MAX: u64 = 500;
