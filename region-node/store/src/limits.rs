//! Limits of this crate, each with its reason.

use std::ops::RangeInclusive;
use std::time::Duration;

/// Concerts in a node's cache besides the active ones, about 5 KB each. The check for changes reads
/// three rows for each.
pub const CACHED_CONCERTS_MAX: usize = 2_000;
/// A concert is cached this long before its sale opens, so that its first buyers need no query.
/// Below inventory's `CACHED_CONCERT_LIFE`, so that it is still cached when they come.
pub(crate) const CACHE_LEAD: Duration = Duration::from_secs(30);
/// A page of the ledger ends with the row that reaches so many runs of seats: about 250 kB. One
/// grant may have thousands.
pub const LEDGER_PAGE_SEAT_RUNS_MAX: usize = 20_000;
/// Time for which the reader of a ledger snapshot may take no page. The snapshot occupies a pooled
/// connection, and PostgreSQL ends a transaction that is idle for longer.
pub(crate) const LEDGER_READER_SILENCE_MAX: Duration = Duration::from_secs(10);
/// Time for which a migration waits for a table, and the sale behind it. Above PostgreSQL's
/// `deadlock_timeout` of 1 s, after which an autovacuum gives way.
pub(crate) const MIGRATION_LOCK_WAIT_MAX: Duration = Duration::from_secs(2);
/// Pause before a blocked migration is tried again, in which the sale catches up.
pub(crate) const MIGRATION_RETRY_PAUSE: Duration = Duration::from_secs(5);
/// Pause between two checks of PostgreSQL's settings. A node sells so long after a bad change.
pub(crate) const SETTINGS_CHECK_INTERVAL: Duration = Duration::from_secs(2);
/// Time limit of one such check, so that a dead primary does not delay the check of the next one.
pub(crate) const SETTINGS_CHECK_TIMEOUT: Duration = Duration::from_secs(5);
/// Time in which the first standby must become synchronous after it has caught up. Covers two of
/// Patroni's rounds, which take 10 s by default.
pub(crate) const NEW_STANDBY_GRACE: Duration = Duration::from_secs(20);
/// A standby whose slot is at most this far behind has caught up: one file of the log.
pub(crate) const STANDBY_CURRENT_LAG_MAX_BYTES: i64 = 16 << 20;
/// Wait for a concert's turn at the pool. It occupies no connection, and has to cover several of
/// the allocator's batches on a busy machine.
pub(crate) const CONCERT_TURN_WAIT_MAX: Duration = Duration::from_secs(10);
/// For so many connections of a pool, one concert may have a second turn. Few sales are that busy.
pub(crate) const CONNECTIONS_PER_SECOND_TURN: usize = 8;
/// One of so many connections never waits for a concert lock, so that reads and doors go on.
pub(crate) const CONNECTIONS_PER_UNLOCKED_ONE: usize = 4;
/// Time from one batch of a crowd's payments to the next: a tenth of a call to the provider.
pub(crate) const CROWD_BATCH_INTERVAL: Duration = Duration::from_millis(50);
/// Keys in one shared query: some tens of milliseconds of the database.
pub(crate) const SHARED_QUERY_KEYS_MAX: usize = 512;
/// Pause after a shared query for one key; longer after a batch. From 100 a second, they share one.
pub(crate) const SHARED_QUERY_PAUSE: Duration = Duration::from_millis(10);
/// Concerts in a `PerConcert` before the unused ones are dropped. Each may have idle tasks.
pub(crate) const PER_CONCERT_KEPT: usize = 256;
/// Pause between two searches for a promoted standby while the pool is full. Each connects to all
/// standbys. Shorter than a search that waits for a dead server.
pub(crate) const BUSY_SEARCH_PAUSE: Duration = Duration::from_millis(100);
/// Connections of `postgres.pool_size` that only `Db::urgent` takes: one may wait for a commit
/// while the other reads.
pub const URGENT_CONNECTIONS: usize = 2;
/// Wait of a grant or return for the concert lock, while those of other concerts wait behind it.
pub(crate) const BRIEF_LOCK_WAIT: Duration = Duration::from_millis(100);
/// Wait of a definition from the arbiters for a lock: longer than a batch of the allocator, and
/// shorter than a heartbeat.
pub(crate) const DEFINITION_LOCK_WAIT: Duration = Duration::from_millis(500);
/// Concerts in one answer: about 700 KiB.
pub const CONCERTS_LISTED_MAX: usize = 1_000;
/// Shortest wait before a payment that buyers are told of. They need that long to press the button.
pub(crate) const PAYMENT_WAIT_MIN: Duration = Duration::from_secs(1);
/// Opening times that one statement moves: their rows are locked for some tens of milliseconds.
pub(crate) const OPENINGS_MOVED_MAX: usize = 1_000;
/// The openings of so many seconds are kept without gaps: longer than a late pass of the allocator.
pub(crate) const NEAR_OPENINGS_S: f64 = 5.0;
/// Interval of closing the later gaps, so that buyers see a true wait. It reads all waiting holds.
pub(crate) const ALL_OPENINGS_READ_EVERY: Duration = Duration::from_secs(15);
/// Openings that join the sample in a second. Two minutes of them are exact to a few percent.
pub(crate) const OPENING_SAMPLES_PER_PASS: usize = 4;
/// Ages at which they count. Most buyers who pay have begun after a minute.
pub(crate) const OPENING_SAMPLE_AGES: RangeInclusive<Duration> =
    Duration::from_mins(1)..=Duration::from_mins(3);
/// A later payment of such a hold still counts for this long: twice a stadium's wait at Stripe.
pub(crate) const OPENING_SAMPLE_LIFE: Duration = Duration::from_mins(30);
/// Factor for the buyers who begin to pay even later.
pub(crate) const LATE_OPENINGS_MARGIN: f64 = 1.1;
/// Least share of the openings that counts as used. Bounds the excess when the next buyers all pay.
pub(crate) const USED_OPENINGS_SHARE_MIN: f64 = 0.5;
/// Holds in a row with a failed opening, after which a node makes fewer. A provider that fails
/// every fifth call causes that once in ten million.
pub(crate) const OPENING_FAILURES_MIN: usize = 10;
/// These failures count so long after the last one: time for the next buyers to try.
pub(crate) const OPENING_FAILURES_LIFE: Duration = Duration::from_mins(1);
/// Calls for expired holds and refunds should be made this soon, because the next buyers wait for
/// the tickets. Payments open slower if necessary.
pub(crate) const FOLLOW_UPS_DONE_WITHIN: Duration = Duration::from_secs(10);

/// Time without a commit or an active concert after which a region may be idle. Longer than the
/// pauses between the steps of background work.
pub(crate) const IDLE_AFTER: Duration = Duration::from_secs(3);
/// Interval of looking for commits and due work. Buyers poll less often.
pub(crate) const IDLE_CHECK_INTERVAL: Duration = Duration::from_millis(500);
/// Interval at which an idle region looks for work that becomes due without a commit.
pub(crate) const IDLE_SEARCH_INTERVAL_MS: u64 = 20_000;
/// How far it looks ahead: more than that interval and the minute in which a sale is prepared.
pub(crate) const IDLE_LOOK_AHEAD: Duration = Duration::from_secs(90);
/// Longest rest of a task, in case that search misses its work.
pub(crate) const IDLE_PAUSE_MAX: Duration = Duration::from_mins(2);
/// Time between two tasks that wake: enough for a query that finds nothing.
pub(crate) const IDLE_WAKE_GAP: Duration = Duration::from_millis(5);

/// Tasks rely on wake-ups for so long after a search for due work: it may be late three times.
pub(crate) const WORK_WATCH_LIFE: Duration = Duration::from_secs(2);
/// After that, they look for their work themselves at this interval.
pub(crate) const UNWATCHED_POLL_INTERVAL: Duration = Duration::from_secs(1);
/// Longest delay of work whose wake-up is lost, in a region that is not idle.
pub(crate) const UNWOKEN_ROUND_INTERVAL: Duration = Duration::from_secs(8);
/// Pause after the first failed round of a task. It doubles with each further one.
pub(crate) const FAILED_ROUND_PAUSE_MIN: Duration = Duration::from_millis(100);

/// The monotonic clock may drift by this part of the age of a reading: 100 ppm, a poor crystal.
pub(crate) const MONOTONIC_DRIFT_DIVISOR: u64 = 10_000;
/// A less precise reading of the database's clock does not show that it is right again.
pub(crate) const CLOCK_READING_ERROR_MAX_MS: u64 = 500;
/// How often a wrong clock is read again, and how often tasks look whether they may go on.
pub(crate) const WRONG_CLOCK_CHECK_INTERVAL: Duration = Duration::from_millis(500);

/// How often a node confirms that buyers can pay. A hold ends up to this much later.
pub(crate) const HOLD_CLOCK_INTERVAL: Duration = Duration::from_secs(1);
/// A shorter gap is no outage: a slow commit, or a wait that buyers take for a slow page.
pub(crate) const HOLD_OUTAGE_MIN: Duration = Duration::from_secs(5);
/// Most time that a hold gets to pay after an outage, unless it had more: enough to notice its end.
pub(crate) const HOLD_RENEWAL_MAX: Duration = Duration::from_mins(10);
/// During an outage, holds are moved so long before their end: longer than a page takes to reload.
pub(crate) const HOLDS_KEPT_AHEAD: Duration = Duration::from_mins(1);
/// Holds that one statement moves: a few tenths of a second.
pub(crate) const HOLDS_MOVED_MAX: i64 = 5_000;

/// Entries of a waiting list that one statement gives a new tier: far below the statement timeout.
pub(crate) const LIST_ENTRIES_PER_BATCH: i64 = 5_000;

/// JSON of the seat maps in a node's memory: 16 stadiums, or 3,000 theatres. Reading triples it.
pub(crate) const CACHED_SEAT_MAPS_MAX_BYTES: usize = 32 << 20;
/// Days for which a map without a concert is kept: longer than a theatre's break between seasons.
pub(crate) const UNUSED_SEAT_MAP_DAYS: i32 = 180;
