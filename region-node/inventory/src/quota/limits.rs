//! Time and size limits of the exchange with the arbiters.

use std::time::Duration;

/// After this the next arbiter is tried. A new leader serves within three seconds.
pub(super) const CONNECT_TIMEOUT: Duration = Duration::from_millis(1_500);
/// Time limit for a response, in addition to the requested long-poll time.
pub(super) const RESPONSE_TIMEOUT: Duration = Duration::from_secs(4);
/// Redirects per request: one to the leader, and more if the leader changes at that moment.
pub(super) const REDIRECTS_MAX: usize = 3;
/// How often the certificate files are checked for changes.
pub(super) const CERTIFICATE_CHECK_INTERVAL: Duration = Duration::from_secs(3);
/// Shortest heartbeat interval, whatever an arbiter requests.
pub(super) const HEARTBEAT_MIN: Duration = Duration::from_millis(50);
/// Longest heartbeat interval. Must stay below the time for which the stock of other regions counts
/// as fresh.
pub(super) const HEARTBEAT_MAX: Duration = Duration::from_secs(5);
/// How many heartbeats the assigned calls to the payment provider apply: fewer than the four after
/// which the arbiters give them to other regions.
pub(super) const ASSIGNED_CALLS_HEARTBEATS: u32 = 3;
/// After an early answer without changes, the region pauses for at most the heartbeat divided by
/// this number. A changed definition waits for the end of that pause.
pub(super) const REPORTS_PER_HEARTBEAT_MAX: u32 = 5;
/// Heartbeats after which a report is repeated if the next one is not ready: longer than its long
/// poll, and well below the four after which the region is silent.
pub(super) const REPEAT_AFTER_HEARTBEATS: f64 = 1.5;
/// Shortest time between two reports.
pub(super) const REPORT_GAP_MIN: Duration = Duration::from_millis(10);
/// Shortest time before a requested report, because it aborts the long poll of the previous one.
pub(super) const REQUESTED_REPORT_GAP: Duration = Duration::from_millis(50);
/// Aborted reports in a row after which the next one is answered at once, and not aborted.
pub(super) const ABORTED_REPORTS_MAX: u32 = 2;
/// How often the time of the last contact is stored, for the status and for nodes that wait for a
/// contact after their start.
pub(super) const CONTACT_STORE_INTERVAL: Duration = Duration::from_secs(2);
/// How often the stock of other regions is confirmed, so that it counts as fresh.
pub(super) const STOCK_CONFIRM_INTERVAL: Duration = Duration::from_secs(2);
/// How often a node that does not sync reads the registration and tries to take over.
pub(super) const IDLE_READ_INTERVAL: Duration = Duration::from_secs(1);
/// First delay after a failed exchange. It doubles with each failure.
pub(super) const BACKOFF_MIN: Duration = Duration::from_millis(100);
/// Longest delay, so that a restarted leader is found within a second.
pub(super) const BACKOFF_MAX: Duration = Duration::from_secs(1);
/// Entries at the head of each queue shard that are read for every report.
pub(super) const HEAD_ENTRIES_MAX: usize = 200;
/// Further entries of a long shard that are read with each report.
pub(super) const SCAN_ENTRIES_MAX: usize = 1_000;
/// Entries from which a deferred queue is not read for every report: about a millisecond of the
/// database.
pub(super) const LONG_DEFERRED_QUEUE_MIN: u64 = 1_000;
/// Such a deferred queue is counted again when one in so many of its tickets may have changed.
/// Seats are granted in as many portions.
pub(super) const DEFERRED_QUEUE_RECOUNT_ONE_IN: u64 = 20;
/// The same after this time, for which a region may keep tickets for a buyer who has left.
pub(super) const DEFERRED_QUEUE_COUNT_LIFE: Duration = Duration::from_secs(3);
/// A refresh of the catalog that ends this long after a mark has seen the joins of that mark. They
/// arrive within three seconds; the rest is for a slow refresh.
pub(super) const JOINS_SEEN_AFTER: Duration = Duration::from_secs(10);

/// Time for changed concerts in one exchange. The grants in the same answer wait meanwhile.
pub(super) const CONCERTS_TIME_MAX: Duration = Duration::from_millis(200);
/// Changed concerts that are stored even if that takes longer, unless one is locked. A slow region
/// would otherwise store one in each exchange, and takes no first seats until it has caught up.
pub(super) const CONCERTS_PER_EXCHANGE_MIN: usize = 8;
/// Time limit for a seat map: the largest one at 1 Mbit/s. Nothing else waits for it.
pub(super) const SEAT_MAP_TIMEOUT: Duration = Duration::from_secs(20);
/// Pause before a seat map is asked for again, with all concerts that changed after its own.
pub(super) const SEAT_MAP_RETRY_PAUSE: Duration = Duration::from_secs(2);
/// Largest page of concerts whose queues are created at once. Each shard costs a write to disk in
/// PostgreSQL and in Redis, so imported concerts get theirs when they need them.
pub(super) const QUEUES_PER_PAGE_MAX: usize = 8;
/// Concerts without waiting buyers whose tickets move in one exchange, each in a transaction.
pub(super) const QUIET_MOVES_MAX: usize = 50;
/// Time for which a report waits for new grants and returns. Slower ones go into a later report.
pub(super) const MOVES_AWAITED_MAX: Duration = Duration::from_millis(200);
/// Concerts with moves under way, beyond which only those with waiting buyers begin theirs. Above
/// the number that one shared transaction locks.
pub(super) const MOVING_CONCERTS_MAX: usize = 100;
/// How often the newest ledger rows are read again, for transactions that committed late.
pub(super) const LEDGER_RECHECK_INTERVAL: Duration = Duration::from_secs(1);
/// Each recheck also reads the counters of this many unchanged concerts: 2,000 in four minutes.
/// It only finds a transaction that took seconds and was the last one of its concert.
pub(super) const SWEPT_CONCERTS_MAX: usize = 8;
/// Wait after which a buyer also asks for the tiers after the first. Free tickets of the first tier
/// arrive from other regions within a few heartbeats.
pub(super) const LATER_TIERS_AFTER_MS: u64 = 3_000;

/// Time for the file or the answer of a console's call: a picture of 10 MiB at 5 Mbit/s.
pub(super) const CALL_BODY_TIMEOUT: Duration = Duration::from_secs(20);

/// Time for one arbiter to send the free seats of a concert. Buyers wait for them.
pub(super) const FREE_SEATS_TIMEOUT: Duration = Duration::from_millis(1_500);
/// Time after a change of a pool with seat choice in which the next report follows an answer at
/// once. Longer than a return and a grant take together.
pub(super) const SEAT_WISHES_EXPECTED_FOR: Duration = Duration::from_secs(2);
