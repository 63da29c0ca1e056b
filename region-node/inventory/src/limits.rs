//! Limits of this crate, each with its reason.

use std::ops::RangeInclusive;
use std::time::Duration;

/// Time for another region's response.
pub const FORWARD_TIMEOUT: Duration = Duration::from_secs(10);
/// Time without joins after which other regions take those of a region's buyers: longer than a
/// restart behind a load balancer, shorter than a buyer's patience.
pub const TAKEOVER_AFTER: Duration = Duration::from_secs(5);
/// Time without an answer after which a node reports its database as lost. Other regions act
/// [`TAKEOVER_AFTER`] later, so a restart of PostgreSQL moves no buyers.
pub const DATABASE_LOST_AFTER: Duration = Duration::from_secs(5);
/// Time for opening a connection to another region: two round trips around the world.
pub(crate) const PEER_CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
/// Time before the next node of a region is tried too. Their round trips differ by less.
pub(crate) const PEER_NODE_HEAD_START: Duration = Duration::from_millis(25);
/// Life of an unused connection to another region: shorter than at the server, which could
/// otherwise close it while a request is on its way.
pub(crate) const PEER_IDLE_TIMEOUT: Duration = Duration::from_secs(10);
/// Interval of asking another region whether it takes joins.
pub(crate) const PEER_CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// Time for the answer to that: round trips around the world to open a connection and to ask, and
/// some time for a busy region.
pub const PEER_CHECK_TIMEOUT: Duration = Duration::from_secs(2);
/// Age of copies from which a node warns: longer than a restart or a request that times out.
pub(crate) const TICKET_COPY_AGE_MAX: Duration = Duration::from_secs(15);
/// How long a node that returns waits for the backup region to report its admissions: load
/// balancers and the backup region each need a few seconds to notice the return.
pub(crate) const USE_REPORT_WAIT: Duration = Duration::from_secs(10);
/// How long one ticket check waits for that report: usually enough, and a person waits at the door.
pub(crate) const TICKET_CHECK_WAIT: Duration = Duration::from_secs(2);
/// Interval of reading the stock and the queues of active concerts. Changed definitions are looked
/// for twice as often.
pub const CATALOG_REFRESH: Duration = Duration::from_secs(1);
/// Passed buyers from which a view has the fronts of the deferred queue. Fewer are near enough to
/// the head of the queue to poll anyway.
pub(crate) const PASSED_CROWD: u64 = 1_000;
/// Orders of one tier and size that count as next. The first few may be skipped, because another
/// region is deciding about their buyers.
pub(crate) const DEFERRED_QUEUE_FRONT: i64 = 100;
/// A concert leaves the cache if no request has used it for this long.
pub(crate) const CACHED_CONCERT_LIFE: Duration = Duration::from_mins(1);
/// Requests that may wait for concerts that are not cached. Further ones are refused.
pub(crate) const CONCERT_LOOKUPS_MAX: usize = 10_000;
/// Time for loading a concert or a list for a request: longer than a busy database needs.
pub(crate) const CONCERT_LOOKUP_TIMEOUT: Duration = Duration::from_secs(5);
/// The newest concerts, and as many halted ones, are always cached and in a node's status.
pub(crate) const NOTABLE_CONCERTS_MAX: usize = 20;
/// Concerts in a node's status and metrics, 1 KB each: edges read the status every second.
pub(crate) const STATUS_CONCERTS_MAX: usize = 250;
/// Bounds of the interval of summing up the tickets of all concerts on sale. Active concerts are
/// reported singly, so these sums change slowly.
pub(crate) const TICKET_SUMS_INTERVALS: RangeInclusive<Duration> =
    Duration::from_secs(10)..=Duration::from_secs(30);
/// That interval for each concert on sale: about a thousand times what its rows take to read.
pub(crate) const TICKET_SUMS_PAUSE_PER_CONCERT: Duration = Duration::from_millis(15);
/// Longest pause of a background task that polls and finds no work.
pub const IDLE_TASK_PAUSE: Duration = Duration::from_secs(1);
/// Pages of lists that a node keeps, each up to a megabyte.
pub(crate) const CACHED_LISTS_MAX: usize = 32;
/// A concert gets its queue this long before its sale opens: enough for some thousand that open
/// together.
pub(crate) const QUEUE_LEAD: Duration = Duration::from_mins(1);
/// A concert stays active this long after its last join, even if nobody waits: the rate of its
/// demand and its metrics need some time to settle.
pub(crate) const MARK_LIFE: Duration = Duration::from_mins(1);
/// Queues that the allocator creates in a second, and sales that it closes: some milliseconds each.
pub(crate) const DUE_CONCERTS_MAX: usize = 300;
/// Sales without a queue that are closed in a second, by one statement.
pub(crate) const SALES_CLOSED_MAX: usize = 2_000;
/// A batch of this size makes a sale hot. A smaller one costs mostly its round trips, so it is
/// filled up first if further entries have been read, and is written without `COPY`.
pub const HOT_BATCH_MIN: usize = 100;
/// Hot sales that are decided at once. Each needs two database connections and keeps about one
/// processor of the database busy.
pub(crate) const HOT_SALES_AT_ONCE: usize = 2;
/// Small sales that are decided at once, with two connections each. They mostly wait for commits.
pub const SMALL_SALES_AT_ONCE: usize = 4;
/// Turns of small sales, including those that wait for other regions or for a shared transaction.
/// They wait for up to two round trips: at 120 ms, that allows about 400 turns a second.
pub(crate) const SMALL_TURNS_MAX: usize = 128;
/// Batches in one shared transaction. It keeps the locks of all their concerts, for up to 6,400
/// rows.
pub(crate) const SHARED_BATCHES_MAX: usize = 64;
/// Longest wait of a shared transaction for a lock, so that one concert does not delay the others.
/// It also ends a deadlock before PostgreSQL looks for one and may cancel the other transaction.
pub(crate) const SHARED_LOCK_WAIT_MAX: Duration = Duration::from_millis(100);
/// Work on a concert counts as stalled after this time, and other concerts no longer wait for it.
/// Several times as long as a full batch keeps the concert lock.
pub(crate) const STALLED_AFTER: Duration = Duration::from_secs(1);
/// Stalled concerts that a batch loop passes over. Each keeps a connection, and a database that is
/// slow for all concerts must not get ever more work at once.
pub(crate) const STALLED_CONCERTS_MAX: usize = 4;
/// Stalled turns that give up their slots. With more, locked small sales could occupy all of the
/// allocator's connections, and a hot sale would get none.
pub(crate) const STALLED_TURNS_MAX: usize = 2;
/// Pairs of connections of an allocator: for the slots of its three lanes, and for the shared
/// transactions. Installations have sized `max_connections` for this number.
pub(crate) const ALLOCATOR_CONNECTIONS_MAX: usize = HOT_SALES_AT_ONCE + SMALL_SALES_AT_ONCE + 2;
/// Lost entries that one transaction restores: some tens of milliseconds under the concert lock.
pub(crate) const RECLAIM_BATCH_MAX: usize = 500;
/// Cancellations in one transaction: some tens of milliseconds of the database.
pub(crate) const CANCEL_BATCH_MAX: usize = 1_000;
/// Pause after a single cancellation of a concert; longer after a batch. From 20 a second, they
/// share transactions.
pub(crate) const CANCEL_PAUSE: Duration = Duration::from_millis(50);
/// Age of the catalog at which `/readyz` reports the database as unavailable. Joins are still
/// accepted.
pub const CATALOG_STALE: Duration = Duration::from_secs(10);
/// That age while the database answers and is only busy: twice the time limit of a statement.
pub(crate) const BUSY_CATALOG_STALE: Duration = Duration::from_mins(1);
/// A commit that waits this long for its standby shows that the standby is away, not busy.
pub(crate) const STANDBY_SILENT_AFTER: Duration = Duration::from_secs(2);
/// Time during which status requests are collected for one query, once they overlap. Starting the
/// query costs more than reading a few rows.
pub(crate) const STATUS_GATHER: Duration = Duration::from_millis(20);
/// Status requests in one query.
pub(crate) const STATUS_BATCH_MAX: usize = 1_000;
/// Status requests that may wait. Further ones are refused.
pub(crate) const STATUS_QUEUE_MAX: usize = 20_000;
/// How long a reservation's row is cached for polls.
pub(crate) const STATUS_FRESH: Duration = Duration::from_millis(900);
/// Cached rows of a node, about 200 bytes each.
pub(crate) const STATUS_CACHE_MAX: usize = 500_000;
/// Deferred entries of a concert beyond its unsold tickets, in equal shares for its tiers. Each
/// needs a row per tier, and would only be served after all before it gave up. Further entries are
/// rejected as sold out.
pub(crate) const DEFERRED_QUEUE_MAX: u64 = 100_000;
/// Interval of looking for silent buyers, and of the clock of polls. Each look reads the deferred
/// queue.
pub(crate) const PRESENCE_INTERVAL: Duration = Duration::from_secs(5);
/// A longer gap in that clock is an outage. Buyers make up for a shorter one within their grace.
pub(crate) const POLL_CLOCK_GAP_MAX: Duration = Duration::from_secs(15);
/// Time that every buyer gets after the region's own silence: the longest pause between polls, the
/// age of the progress document, and the three minutes of grace. New rows of `waitlist` get it too.
pub(crate) const TIME_AFTER_SILENCE: Duration = Duration::from_secs(270);
/// Signs of life in one statement: some milliseconds.
pub(crate) const SIGNS_PER_BATCH_MAX: usize = 2_000;
/// Away buyers or unseen holds that one statement changes: as many as a batch of the allocator.
pub(crate) const AWAY_BUYERS_AT_ONCE: i64 = 2_000;
/// Time for which a buyer who was asked to come back keeps the chance from the next one.
pub(crate) const REMINDER_AWAITED_FOR: Duration = Duration::from_mins(10);
/// Time after which a gate gives a spare place to an away visitor. That visit is nearly always
/// wasted, but a gate never sells out, and would otherwise keep its deferred queue for ever.
pub(crate) const GATE_PLACE_KEPT: Duration = Duration::from_hours(1);
/// Pause between two batches that only move requests to the deferred queue: 100,000 take a minute.
pub(crate) const DEFERRING_PAUSE: Duration = Duration::from_millis(900);
/// Entries of a deferred queue that a batch reads at least, so that it also passes some that take
/// no tickets.
pub(crate) const DEFERRED_QUEUE_READ_MIN: u64 = 32;
/// Batches of the queue that one housekeeping reads to bound the deferred queue. No hold of the
/// concert is made meanwhile.
pub(crate) const DEFERRED_QUEUE_SCAN_BATCHES_MAX: usize = 10;
/// How long after its own timestamp a row may become visible (the timestamp is the start of its
/// transaction), milliseconds.
pub(crate) const LATE_ROWS_MS: u64 = 30_000;
/// Buyers that a node remembers, 24 bytes each. For others only the allocator checks the limit per
/// person.
pub(crate) const BUYERS_MAX: usize = 1_000_000;
/// Sales read in one query for that: a fraction of a second of database time at the first start.
pub(crate) const BUYERS_READ_MAX: u32 = 50_000;
/// Such queries in one refresh of the catalog. The next refresh reads the rest.
pub(crate) const BUYERS_READS_MAX: u32 = 8;
/// Revocations that a node remembers, about 60 bytes each: as many sign-outs as a large sale has
/// buyers. Beyond it the oldest are ignored. Revocations by operators count separately.
pub(crate) const REVOCATIONS_MAX: usize = 1_000_000;
/// Interval of reading all revocations, which drops expired ones. They are valid for at least a
/// week.
pub(crate) const REVOCATIONS_RELOAD: Duration = Duration::from_hours(1);
/// Longest pause between two attempts to send revocations to another region.
pub(crate) const REVOCATIONS_SEARCH: Duration = Duration::from_secs(5);
/// Extension of a hold at the buyer's request, once: enough to look for another card. The next
/// buyer waits as long.
pub const MORE_TIME: Duration = Duration::from_mins(3);

/// How often the coordinator looks for draws whose entry has opened.
pub(crate) const DRAW_SEARCH_INTERVAL: Duration = Duration::from_secs(1);
/// Pause of a draw that waits for entries, lists, the beacon or winners.
pub(crate) const DRAW_STEP_INTERVAL: Duration = Duration::from_millis(500);
/// The queue is read once more so long after the close, in milliseconds, because arrivals have the
/// clock of Redis and the close that of PostgreSQL.
pub(crate) const DRAW_CLOSE_MARGIN_MS: u64 = 1_000;
/// Entries of a draw that one statement writes or reads: a fraction of a second.
pub(crate) const DRAW_ENTRIES_AT_ONCE: usize = 10_000;
/// Blocks of a list that one statement reads: some megabytes.
pub(crate) const DRAW_BLOCKS_AT_ONCE: i64 = 64;
/// Entries of one buyer that are listed: several ballots with all their concerts.
pub(crate) const DRAW_ENTRIES_OF_USER_MAX: i64 = 200;
/// Entries of another region's list. Ten million take about two gigabytes while they are drawn.
pub(crate) const DRAW_LIST_ENTRIES_MAX: u64 = 10_000_000;
/// Longest line of a list: person, concert, entry, two quantities and eight wishes.
pub(crate) const DRAW_LINE_MAX_BYTES: usize = 256;
/// Another region's status of a draw: the longest terms, and a copy of them in each of 64 seals.
pub(crate) const DRAW_STATUS_MAX_BYTES: usize = 20 << 20;
/// A round of the beacon has about 250 bytes.
pub(crate) const BEACON_ANSWER_MAX_BYTES: usize = 4_096;
/// Wait for the answer of a region or a relay: two periods of the beacon.
pub(crate) const DRAW_ANSWER_TIMEOUT: Duration = Duration::from_secs(6);
/// Further wait for each entry of a list: a link of 5 Mbit/s is enough.
pub(crate) const DRAW_ENTRY_TRANSFER_MAX: Duration = Duration::from_micros(100);
/// Pause before a refused list is fetched again, and between log lines about one source.
pub(crate) const DRAW_FAILURE_PAUSE: Duration = Duration::from_secs(3);
/// Tickets that reserves may ask for, as a multiple of a tier's total, without `waitlist_factor`.
/// Enough if three of four holds end unpaid.
pub(crate) const RESERVE_FACTOR_DEFAULT: f64 = 3.0;
/// Numbers that are kept to tell buyers their place: 8 KiB, and exact to a thousandth.
pub(crate) const DRAW_NUMBER_SAMPLES: usize = 1_024;
/// Mails to losers that are stored at once, and only while fewer than this many are due soon.
pub(crate) const DRAW_MAILS_AT_ONCE: i64 = 100;
/// Draws in a node's report to the arbiters. Each costs a few queries.
pub const DRAWS_REPORTED_MAX: i64 = 32;
/// Requests in a concert's batch while payments fail to open: enough to notice the recovery soon.
pub(crate) const SLOWED_BATCH_MAX: usize = 5;
/// Pause between these batches. An outage of ten minutes then makes 3,000 holds.
pub(crate) const SLOWED_BATCH_PAUSE: Duration = Duration::from_secs(1);
/// Holds per second that an overloaded node makes without any poll: Stripe's limit.
pub(crate) const PACED_HOLDS_PER_S_MIN: f64 = 25.0;
/// Holds that a concert may save up for one batch, unless it began with more: a second of a node.
pub(crate) const PACED_HOLDS_SAVED_MAX: f64 = 500.0;
/// Pause between two batches of such a concert, so that an overloaded node has few of them.
pub(crate) const PACED_BATCH_PAUSE: Duration = Duration::from_millis(250);
/// A node counts as overloaded for so long after a request has seen that.
pub(crate) const OVERLOAD_NOTED_FOR: Duration = Duration::from_secs(2);
/// Holds are paced for so long after it: time to double their rate with each of several polls.
pub(crate) const HOLD_PACE_LIFE: Duration = Duration::from_secs(30);
/// Reported holds of a concert that a node remembers: a megabyte. Forgotten ones count again.
pub(crate) const REPORTED_HOLDS_KEPT_MAX: usize = 100_000;
/// A hold of staff is sold at once. This is the time to repeat a request that was interrupted.
pub(crate) const STAFF_HOLD: Duration = Duration::from_mins(2);

/// Exchanges of one hold's seats. Each takes the concert lock, and adds two rows to the ledger.
pub(crate) const EXCHANGES_PER_HOLD_MAX: u16 = 10;
/// Wishes of one hold. Each may cost the arbiters a return and a grant.
pub(crate) const WISHES_PER_HOLD_MAX: u16 = 30;
/// Longest wait for the leader's free seats, after which buyers see those of this region.
pub(crate) const LEADER_SEATS_WAIT: Duration = Duration::from_secs(2);

/// Pause between two rounds of the waiting lists. A hold may last only a second, and must become an
/// offer before it ends.
pub(crate) const LIST_ROUND_PAUSE: Duration = Duration::from_millis(750);
/// Pause for a concert whose list only waits for holds to end, which may take a day.
pub(crate) const QUIET_LIST_PAUSE: Duration = Duration::from_secs(2);
/// Concerts in one question for waiting lists: each takes ten statements of the other region.
pub(crate) const LISTS_PER_QUESTION_MAX: usize = 20;
/// Entries, waiting joins and ledger rows that a round reads of a concert, each: about 40 kB.
pub(crate) const LIST_WISHES_MAX: i64 = 200;
/// Entries that a round reads of each kind at least, so that a skipped one does not hide the next.
pub(crate) const LIST_WISHES_OF_KIND_MIN: i64 = 5;
/// Time until all regions have the stock after a sale: its rollup, a report and an answer.
pub(crate) const SALE_REPORTED_AFTER: Duration = Duration::from_secs(4);
/// Time for a call to get its hold. Tickets move within seconds, also after an election.
pub(crate) const CALL_LIFE_MS: u64 = 30_000;
/// Shortest time between two calls of an entry: each failed one leaves a reservation.
pub(crate) const CALL_PAUSE: Duration = Duration::from_secs(3);
/// Time for which an entry is skipped whose buyer has another hold, or a place in the queue.
pub(crate) const BUSY_ENTRY_PAUSE: Duration = Duration::from_secs(15);

/// All pictures of a region: about 20,000 posters, which are in each of its backups.
pub(crate) const PICTURES_MAX_BYTES: i64 = 5 << 30;
/// Days for which an unused picture is kept. Shared links and calendars still name it.
pub(crate) const UNUSED_PICTURE_DAYS: i32 = 30;
/// Longest pause between two searches for a missing picture, whose region may be down for days.
pub(crate) const PICTURE_RETRY_MAX_S: i32 = 300;

/// Time between two writes of a node's joins for the demand. A crash loses so much of them.
pub(crate) const JOIN_LOG_INTERVAL: Duration = Duration::from_secs(1);
/// Joins that a node keeps while it cannot write them, about 25 MB. Further ones are not recorded.
pub(crate) const JOIN_LOG_UNWRITTEN_MAX: usize = 500_000;
/// Repeated and refused joins that a node remembers, so that a script adds each only once.
pub(crate) const JOIN_LOG_REPEATS_MAX: usize = 100_000;
/// Recorded joins that a count of the demand reads: about three million, in 250 MB of memory.
pub(crate) const JOIN_LOG_READ_MAX_BYTES: i64 = 64 << 20;
