//! Limits of this crate, each with its reason.

use std::ops::RangeInclusive;
use std::time::Duration;

/// Interval of copying another region's tickets: a copy is to be at most five seconds old.
pub(crate) const TICKET_COPY_INTERVAL: Duration = Duration::from_secs(1);
/// Tickets in one message between regions: a megabyte of JSON.
pub const TICKET_COPIES_PER_MESSAGE: usize = 2_000;
/// Tickets whose links are asked for at once: 39 bytes each, so most of a body.
pub(crate) const LINK_DIGESTS_PER_MESSAGE: i64 = 350;
/// Longest time from a hold until its money arrives: the provider closes payment pages after a day.
pub(crate) const PAYMENT_LIFE: Duration = Duration::from_hours(26);
/// Payments in one check of expired holds. While webhooks are late, these checks make all sales, so
/// their batches are as large as those of webhooks.
pub(crate) const EXPIRY_CHECKS_MAX: i64 = 256;
/// Their concurrent calls to the provider: a batch has to end within its claim of five seconds.
pub(crate) const EXPIRY_CALLS_AT_ONCE: usize = 64;
/// Expired holds are marked so many batches ahead, because an unmarked one wastes its claim.
pub(crate) const EXPIRY_BATCHES_MARKED: i64 = 4;
/// Expired holds that one transaction releases: some tens of milliseconds under the concert lock.
pub(crate) const RELEASE_BATCH_MAX: usize = 512;
/// Waiting jobs in one queue of the payments' backlog: at most some megabytes.
pub(crate) const BACKLOG_QUEUE_MAX: usize = 8_192;
/// Its queues that work at the same time: half of the default pool. A locked concert occupies one.
pub(crate) const BACKLOG_QUEUES_AT_ONCE: usize = 8;
/// Concurrent jobs of one queue. Late money waits for other regions most of its time.
pub(crate) const BACKLOG_JOBS_AT_ONCE: usize = 4;
/// An opening counts as failed after this time, because its request may be dropped before the call
/// to the provider ends. Stripe normally answers within two seconds.
pub(crate) const OPENING_STALLED_AFTER: Duration = Duration::from_secs(5);
/// Pause between a node's own calls to a provider whose last call has failed.
pub(crate) const PROVIDER_PROBE_INTERVAL: Duration = Duration::from_secs(2);
/// Time for such a call: longer than Stripe's usual answer. No hold is moved meanwhile.
pub(crate) const PROVIDER_PROBE_TIMEOUT: Duration = Duration::from_secs(3);
/// Longest pause for a client that asks before its opening, which may move forward: a hold's poll.
pub(crate) const OPENING_RETRY_MAX: Duration = Duration::from_secs(5);
/// Payments on a page of the searches after a restore and for payers: the most that Stripe lists.
pub(crate) const RESTORE_PAGE_PAYMENTS: u8 = 100;
/// Difference between the provider's clock and the database's that the search for payers allows.
pub(crate) const PROVIDER_CLOCK_MARGIN: Duration = Duration::from_mins(10);
/// Orders on a page of a review: half a megabyte of JSON.
pub(crate) const REVIEW_PAGE_ORDERS: u16 = 2_000;
/// Providers forget an idempotency key after 24 hours. An older refund is looked up before it is
/// requested; an hour is left for clocks and slow requests.
pub(crate) const IDEMPOTENCY_KEY_LIFE: Duration = Duration::from_hours(23);
/// Pause before the provider is asked about a pending refund. Its webhook normally comes first, and
/// all refunds of a cancelled concert may be pending for days.
pub(crate) const PENDING_REFUND_PAUSE: Duration = Duration::from_hours(3);
/// The same for a refund that waits for a dispute, which takes weeks.
pub(crate) const DISPUTED_REFUND_PAUSE: Duration = Duration::from_hours(24);
/// From this attempt on, a refusal leaves a refund to an operator. Earlier refusals may come from a
/// refund or a dispute that began at the same moment.
pub(crate) const REFUND_ATTEMPTS_MAX: i32 = 5;
/// Pause between two counts of the open refunds: a usual interval of Prometheus.
pub(crate) const REFUND_METRICS_PAUSE: Duration = Duration::from_secs(15);
/// Lines in one page of an export: about 600 KB of JSON, and so short a transaction that a running
/// sale does not lack its connection.
pub const EXPORT_PAGE_LINES: usize = 1_000;
/// Open refunds in one answer: about 150 KB of JSON.
pub(crate) const OPEN_REFUNDS_PAGE: i64 = 500;
/// Reservations, and copied tickets, in one transaction of a cancellation: it ends in a fraction of
/// a second, so that buyers' payments do not wait long for their rows.
pub(crate) const CANCELLATION_BATCH_MAX: i64 = 200;
/// Copied tickets in one transaction of a cancelled day. Each reads the concert's copies from their
/// beginning, so there should be few.
pub(crate) const CANCELLED_DAY_COPIES_MAX: i64 = 2_000;
/// Refunds of an amount for one ticket. Its line lists them all, and goes into every copy and page.
pub(crate) const PART_REFUNDS_MAX: usize = 20;
/// Entries of its waiting list in one: a full list would come close to the statement timeout.
pub(crate) const CANCELLED_ENTRIES_MAX: i64 = 5_000;
/// Buyers' returns in one transaction: as many orders as in one of a cancellation.
pub(crate) const RETURN_BATCH_MAX: usize = 200;
/// Contacts in one statement: about ten milliseconds of database time.
pub(crate) const CONTACT_BATCH_MAX: usize = 256;
/// Discounts of joins in one statement: as many as there are joins in a batch of the queue.
pub(crate) const DISCOUNT_BATCH_MAX: usize = 2_000;
/// Discounts that wait in a node's memory while the database is down: about 30 MB.
pub(crate) const DISCOUNTS_WAITING_MAX: usize = 100_000;
/// Pause after a batch of several discounts, so that a crowd causes few commits.
pub(crate) const DISCOUNT_PAUSE: Duration = Duration::from_millis(10);
/// Joins of a node that wait for the write of their discounts: a small part of its request slots.
pub(crate) const DISCOUNT_WAITERS_MAX: usize = 32;
/// How long a join waits until its discount is stored, and the pause before another attempt.
pub(crate) const DISCOUNT_WAIT: Duration = Duration::from_secs(1);
/// Pause after a batch of several codes of joins: a node writes at most 2,000 in a second.
pub(crate) const CODE_PAUSE: Duration = Duration::from_secs(1);

/// Changes of orders whose summaries share a transaction of about 100 ms.
pub(crate) const SUMMARY_BATCH_MAX: i64 = 500;
/// Shortest time from one round over all concerts with changed orders to the next.
pub(crate) const SUMMARY_INTERVAL: Duration = Duration::from_millis(500);
/// During a sale, the task rests this many times as long as a batch took. Otherwise just as long.
pub(crate) const SUMMARY_REST_FACTOR: u32 = 9;
/// Ends the rest after a batch that has waited for a stalled database.
pub(crate) const SUMMARY_REST_MAX: Duration = Duration::from_secs(5);
/// Changes of a concert that a list or a report adds itself. More mean a rush, and wait.
pub(crate) const CATCH_UP_CHANGES_MAX: i64 = 200;
/// After this time, a list or a report begins no further batch.
pub(crate) const CATCH_UP_TIME_MAX: Duration = Duration::from_millis(500);
/// Pause of a list or a report while another transaction adds the same concert's changes.
pub(crate) const CATCH_UP_PAUSE: Duration = Duration::from_millis(25);
/// Pause after a batch of several returns, which leaves the concert lock to the allocator, and
/// before the return of a locked order is tried again.
pub(crate) const RETURN_PAUSE: Duration = Duration::from_millis(50);
/// Wait of a batch of returns for its connection and the concert lock. A buyer waits for two
/// batches, which fit into the ten seconds that other regions wait for a forwarded request.
pub(crate) const RETURN_LOCK_WAIT_MAX: Duration = Duration::from_secs(4);
/// Wait of a cancellation or a reversed payment for the concert's turn, and for its lock. Their
/// tasks serve all concerts, and repeat what has failed.
pub(crate) const REFUND_LOCK_WAIT_MAX: Duration = Duration::from_secs(3);
/// Payments whose refunds a node stores at the same time: a quarter of the default pool. The tasks
/// have 32 in progress, because calls to the provider take much longer.
pub(crate) const RECONCILING_MAX: usize = 4;
/// A longer round of webhooks makes refunds give way. A full round normally takes some tens of
/// milliseconds, and a buyer waits for up to two.
pub(crate) const SALES_ROUND_SLOW_AFTER: Duration = Duration::from_millis(250);
/// Calls of webhooks that one statement counts. Its cost does not depend on their number.
pub(crate) const WEBHOOK_CALLS_COUNTED_MAX: usize = 1_000;
/// Sales and refunds in one transaction of the numbering: some tens of milliseconds of work.
pub(crate) const INVOICE_BATCH_MAX: u64 = 500;
/// Pause between two of them: long enough to share a commit, and over before a buyer looks.
pub(crate) const INVOICE_INTERVAL: Duration = Duration::from_millis(250);
/// Corrections of an invoice after which only an operator can make more. Each takes two numbers.
pub(crate) const BUYER_CORRECTIONS_MAX: usize = 3;
/// Until this age, a mail waits for its invoice or credit note. Short, because it may have tickets.
pub(crate) const MAIL_INVOICE_WAIT: Duration = Duration::from_secs(10);
/// Pause between two removals of old billing addresses, each of which reads all of them.
pub(crate) const BILLING_REMOVAL_INTERVAL: Duration = Duration::from_hours(1);
/// Longest wait of a call about a saved card for its turn. Two of them fit into the ten seconds
/// that other regions wait for a forwarded request.
pub(crate) const CARD_TURN_WAIT_MAX: Duration = Duration::from_secs(4);
/// The same for the call that cancels a declined charge, which comes after a turn of its own.
pub(crate) const CHARGE_CANCEL_WAIT_MAX: Duration = Duration::from_secs(8);
/// A page for a card is open so long, from the start of the minute: Stripe's least is 30 minutes.
pub(crate) const CARD_PAGE_OPEN_S: i64 = 32 * 60;
/// Shortest pause between two readings of such a page, in the last seconds of the entry.
pub(crate) const CARD_PAGE_CHECK_MIN: Duration = Duration::from_secs(2);
/// Charges, readings and deletions that a node has in progress: 25 a second, with a slow bank.
pub(crate) const CARD_JOBS_MAX: usize = 64;
/// With a limit of calls, a node claims no more of them than the calls of so many seconds, so that
/// those of several nodes get their turn within [`CARD_TURN_WAIT_MAX`].
pub(crate) const CARD_JOBS_SECONDS: f64 = 1.0;
/// Pause between two claims while jobs are in progress, so that each claim takes several.
pub(crate) const CARD_JOBS_PAUSE: Duration = Duration::from_millis(100);
/// A hold is kept for a charge until so many attempts: an outage must not keep tickets for ever.
pub(crate) const CHARGE_ATTEMPTS_KEPT: i32 = 3;
/// Charges that one statement postpones or ends: some tens of milliseconds of database time.
pub(crate) const CHARGES_SCHEDULED_MAX: i64 = 2_000;
/// Longest pause between two looks at a winner's hold: short against the time to pay.
pub(crate) const CHARGE_CHECK_PAUSE_MAX: Duration = Duration::from_secs(15);
/// Times that the buyer of a reservation can change name and address. Each change after the sale
/// sends a mail, and nobody should be able to flood a stranger with them.
pub(crate) const CONTACT_CHANGES_MAX: i16 = 10;
/// A number of times at once, and then one in each period.
#[derive(Debug, Clone, Copy)]
pub struct BurstAndRate {
    /// Requests that may come at once.
    pub burst: u32,
    /// Time after which one more may come.
    pub every: Duration,
}

impl BurstAndRate {
    /// How much of the future may be used up when another time is still allowed.
    pub fn advance(self) -> Duration {
        self.every * (self.burst - 1)
    }
}

/// Mails of "Find my tickets" about one order. Strangers can ask for them, and the link in an
/// earlier one still works.
pub(crate) const LINK_MAILS_PER_ORDER: BurstAndRate =
    BurstAndRate { burst: 3, every: Duration::from_hours(4) };
/// Mails of a region for one such request: a season of concerts. The next request gets the others.
pub(crate) const LINK_MAILS_PER_REQUEST_MAX: i64 = 20;
/// Mails about a new date or venue that are stored at once: few, because others wait behind them.
pub(crate) const MOVE_MAILS_PER_BATCH: usize = 64;

/// Digits of a one-time code. All tries of a day find it with a chance of 1 in 130,000.
pub const ACCESS_CODE_DIGITS: usize = 8;
/// Tries for one code: enough for typing mistakes.
pub(crate) const ACCESS_CODE_TRIES: i16 = 5;
/// Life of a code after its last request. Longer than the pause between mails, so that a buyer who
/// cannot ask for another one has one that works.
pub(crate) const ACCESS_CODE_LIFE: Duration = Duration::from_mins(15);
/// If the mail with a code is older, the life of the code begins when the mail leaves.
pub(crate) const ACCESS_MAIL_LATE_AFTER: Duration = Duration::from_mins(1);
/// Mails with a code for one order. Only people who have the order's link can ask for them.
pub const ACCESS_MAILS_PER_ORDER: BurstAndRate =
    BurstAndRate { burst: 5, every: Duration::from_mins(10) };
/// How long a browser may act on an order after its code. It may be a borrowed one.
pub const ACCESS_GRANT_LIFE: Duration = Duration::from_hours(24);

/// Confirmed entries of one waiting list in one region. Far fewer tickets ever come back.
pub(crate) const LIST_ENTRIES_MAX: usize = 100_000;
/// How long a node uses its count of a list's entries. Counting a full list reads all of them.
pub(crate) const LIST_SIZE_LIVES: RangeInclusive<Duration> =
    Duration::from_secs(2)..=Duration::from_secs(20);
/// That time for each entry: about a thousand times what it takes to read.
pub(crate) const LIST_SIZE_LIFE_PER_ENTRY: Duration = Duration::from_millis(1);
/// First entries in one statement: some tens of milliseconds of the database.
pub(crate) const LIST_BATCH_MAX: usize = 256;
/// Confirmations in one batch. Each takes an advisory lock, and PostgreSQL plans for 64 locks.
pub(crate) const LIST_CONFIRMATIONS_MAX: usize = 64;
/// Pause after a single one of either; longer after a batch. From 50 a second, they share batches.
pub(crate) const LIST_BATCH_PAUSE: Duration = Duration::from_millis(20);
/// Requests for waiting lists in progress from which a confirmation shows no position, because that
/// needs a question to each other region.
pub(crate) const LIST_CROWD_REQUESTS: usize = 4;
/// Transactions of a node for other changes of entries: a quarter of the default pool.
pub(crate) const LIST_TRANSACTIONS_MAX: usize = 4;
/// Wait for one of them: half of what other regions wait for a forwarded request.
pub(crate) const LIST_TRANSACTION_WAIT_MAX: Duration = Duration::from_secs(5);
/// First mails of one waiting list to one mailbox. Anybody can enter a stranger's address.
pub(crate) const LIST_MAILS_PER_MAILBOX: BurstAndRate =
    BurstAndRate { burst: 3, every: Duration::from_hours(8) };
/// All mails to one mailbox about unconfirmed entries, unpaid holds and entries of draws: enough
/// for the dates of a tour.
pub(crate) const UNCONFIRMED_MAILS_PER_MAILBOX: BurstAndRate =
    BurstAndRate { burst: 8, every: Duration::from_hours(3) };
/// Mails about a win, or about a hold after a long queue, may go further in that limit. Their
/// buyers rely on them, so cheaper mails must not use up their room.
pub(crate) const AWAITED_MAILS_PER_MAILBOX: BurstAndRate =
    BurstAndRate { burst: 16, ..UNCONFIRMED_MAILS_PER_MAILBOX };
/// First mails that one user causes in one list, by correcting the address.
pub(crate) const LIST_MAILS_PER_USER: BurstAndRate =
    BurstAndRate { burst: 5, every: Duration::from_hours(1) };
/// After this time, a repeated entry sends its unanswered mail again. Earlier ones are retries.
pub(crate) const LIST_MAIL_AGAIN_AFTER: Duration = Duration::from_mins(5);
/// An entry for tickets on sale is called within seconds. If it still waits after this time, they
/// have sold out, and its offer has the full length.
pub(crate) const ON_SALE_MARK_LIFE: Duration = Duration::from_mins(1);
/// Codes in the key of an order in the revenue: two of its join, and two of its hold. The key is
/// part of an index.
pub(crate) const CODES_PER_ORDER_MAX: u8 = 4;
/// An unconfirmed entry is removed so many days after its mail: the address may be a stranger's.
pub(crate) const UNCONFIRMED_ENTRY_DAYS: i32 = 7;

/// Contacts that one statement reads for a message. A stadium's take a quarter of a minute.
pub(crate) const MESSAGE_CONTACTS_PER_BATCH: usize = 1_000;

/// Tests that staff send through one region: enough to polish a text, and too few for spam.
pub(crate) const TEST_MAILS_PER_REGION: BurstAndRate =
    BurstAndRate { burst: 10, every: Duration::from_mins(2) };

/// How long a message waits for another region. After that, a buyer of both may get it twice.
pub(crate) const MESSAGE_PEER_WAIT: Duration = Duration::from_mins(10);
/// Names and e-mail addresses are removed so many days after the concert.
pub(crate) const CONTACT_DAYS: i32 = 30;
/// The same after the last order of a concert without a date, whose tickets may be used much later.
pub(crate) const UNDATED_CONTACT_DAYS: i32 = 365;
/// Words of a name by which staff can find it. Each is a row.
pub(crate) const NAME_WORDS_MAX: usize = 12;
/// Characters of such a word that count. An entry of an index must be short.
pub(crate) const NAME_WORD_MAX_CHARS: usize = 40;
/// A typed word up to this length keeps its spelling, or `Joe` would find every John.
pub(crate) const SHORT_NAME_MAX_BYTES: usize = 3;
/// Parts of a pasted text that are tried as a number or id. Each costs up to three queries.
pub(crate) const PASTED_NUMBERS_MAX: usize = 6;
/// How soon tickets that were paid with a test key stop admitting, once the key is live.
pub(crate) const TEST_ORDERS_CHECK_INTERVAL: Duration = Duration::from_secs(10);
/// How long the box office can undo its last sale: while the customer is still near.
pub(crate) const UNDO_SALE_MINUTES: i32 = 30;
/// Matches that a search counts for each typed word to choose the rarest: a few milliseconds.
pub(crate) const NAME_MATCHES_COUNTED_MAX: i64 = 10_000;
/// The newest mails, and actions of staff, that the details of an order have.
pub(crate) const ORDER_EVENTS_SHOWN_MAX: i64 = 100;
/// Payment ids of an archived concert are kept this long: card networks allow disputes for up to
/// 540 days.
pub(crate) const ARCHIVED_PAYMENT_MONTHS: i32 = 18;
/// Rows of archived concerts that one transaction deletes: few enough not to delay a sale.
pub(crate) const DELETION_BATCH_ROWS: i64 = 2_000;
/// Blocks of a draw's lists that one transaction deletes: about 7 MB.
pub(crate) const DELETION_DRAW_BLOCKS: i64 = 100;
/// Archived concerts that are deleted together, so that small ones share their statements.
pub(crate) const DELETION_CONCERTS_MAX: i64 = 100;
/// Time between archiving and deletion: other nodes stop using the concert, so that they write no
/// new keys to Redis.
pub(crate) const DELETION_DELAY: Duration = Duration::from_secs(2);
/// How often a node looks for concerts that another node has archived, and for old payment ids.
pub(crate) const DELETION_INTERVAL: Duration = Duration::from_mins(1);
/// Notifications of one channel that a node delivers at the same time, so that a slow one does not
/// delay the others.
pub(crate) const DELIVERIES_AT_ONCE: usize = 16;
/// Pause after the record of one delivery; longer after a batch. Short beside a real mail server.
pub(crate) const DELIVERY_RECORD_PAUSE: Duration = Duration::from_millis(10);
/// An unused connection to the mail server is closed within twice this time: before a server or a
/// firewall drops it silently.
pub(crate) const MAIL_CONNECTION_IDLE_MAX: Duration = Duration::from_secs(10);
/// Highest `mail.connections`: each mail also reads from the database, which buyers need more.
pub(crate) const MAIL_CONNECTIONS_MAX: usize = 64;
/// `mails_per_s` of a node. At a slower pace, urgent mails would wait for minutes behind a claim.
pub(crate) const MAILS_PER_S: RangeInclusive<f64> = 0.1..=10_000.0;
/// With a pace, only the mails of so many seconds are in progress: urgent ones wait behind them.
pub(crate) const MAILS_IN_PROGRESS_S: f64 = 2.0;
/// So many new orders and entries of waiting lists whose mails still wait mean a rush.
pub(crate) const RUSH_MAILS_MIN: i64 = 50;
/// How long they count as new: longer than a stall of a running sale.
pub(crate) const RUSH_WINDOW: Duration = Duration::from_secs(10);
/// In a rush, mails rest this many times as long as their drawing took, which leaves four fifths of
/// the processors to buyers.
pub(crate) const MAIL_REST_FACTOR: u32 = 4;
/// Ends the rest after a drawing during which the machine stood still.
pub(crate) const MAIL_REST_MAX: Duration = Duration::from_mins(1);
/// Posters that a node keeps for its mails, each of about 10 kB.
pub(crate) const MAIL_POSTERS_MAX: usize = 256;
/// Transfers of one ticket that send mails. Two browsers could otherwise pass a ticket back and
/// forth, and mail any number of strangers.
pub(crate) const MAILED_TRANSFERS_MAX: i32 = 10;
/// Pause of a node's mails after a throttling answer. Short, because rates count per second.
pub(crate) const MAIL_THROTTLE_PAUSE: Duration = Duration::from_secs(1);
/// Longest pause of a node's mails while the server is unavailable. It grows with the outage, so
/// that a wrong password does not lock the account.
pub(crate) const MAIL_OUTAGE_PAUSE: Duration = Duration::from_secs(30);
/// A node logs in at a mail server that it has not used for this time, so that a fault is reported
/// within two minutes.
pub(crate) const MAIL_PROBE_INTERVAL: Duration = Duration::from_secs(30);
/// The same for a server that has worked, while no sale is near. Google throttles frequent logins.
pub(crate) const MAIL_PROBE_QUIET_INTERVAL: Duration = Duration::from_mins(5);
/// A sale is near so long before and after its opening: the time in which its crowd comes.
pub(crate) const SALE_NEAR_WITHIN: Duration = Duration::from_hours(1);
/// Interval of logins at the beginning of a fault, so that a single failure is not reported.
pub(crate) const MAIL_PROBE_REPEAT: Duration = Duration::from_secs(10);
/// Time for that login. Some servers delay their greeting by several seconds.
pub(crate) const MAIL_PROBE_TIMEOUT: Duration = Duration::from_secs(15);
/// A login ends a refusal that has not come again for so long. A waiting hold's mail, or a
/// throttled one, would have been tried meanwhile.
pub(crate) const MAIL_REFUSAL_LIFE: Duration = MAIL_PAUSE_MAX.saturating_mul(2);
/// Refused mails that a node remembers: about 2 MB. More mean that the server refuses all.
pub(crate) const MAIL_REFUSALS_KEPT_MAX: usize = 10_000;
/// Shortest pause of the throttled mail itself. Others pass it, in case only its recipient is
/// throttled.
pub(crate) const THROTTLED_MAIL_PAUSE_MIN: Duration = Duration::from_secs(5);
/// From this age of a mail, a throttling answer or an unavailable server counts as an attempt, so
/// that the attempts end.
pub(crate) const THROTTLED_MAIL_AGE_MAX: Duration = Duration::from_hours(3 * 24);
/// Shortest pause of a hold's mail that has failed twice: many attempts fit into ten minutes.
pub(crate) const HOLD_MAIL_PAUSE_MIN: Duration = Duration::from_secs(30);
/// Longest pause of a throttled mail or a hold's mail. Below the six minutes within which waiting
/// mails hold back those to losers and about a new date.
pub(crate) const MAIL_PAUSE_MAX: Duration = Duration::from_mins(5);
/// Time for one attempt to deliver a notification: slow mail servers check a mail while the sender
/// waits.
pub(crate) const DELIVERY_TIMEOUT: Duration = Duration::from_secs(30);
/// How long the notifications of a dead node stay claimed: a small part of a hold.
pub(crate) const DELIVERY_LEASE: Duration = Duration::from_secs(20);
/// Interval of a claim's renewals. The claim outlasts two that fail.
pub(crate) const DELIVERY_LEASE_RENEWAL: Duration = Duration::from_secs(4);
/// Pause of all webhooks to a seller's system that is overloaded and names no time itself.
pub(crate) const WEBHOOK_OVERLOAD_PAUSE: Duration = Duration::from_secs(5);
/// The same after `410`. Short enough that a replay after the repair is not delayed for long.
pub(crate) const WEBHOOK_GONE_PAUSE: Duration = Duration::from_mins(1);
/// Pauses between the attempts to deliver a notification, three days in total: a receiver may be
/// away for a weekend.
pub(crate) const DELIVERY_PAUSES: [Duration; 10] = [
    Duration::from_secs(2),
    Duration::from_secs(30),
    Duration::from_mins(5),
    Duration::from_mins(30),
    Duration::from_hours(2),
    Duration::from_hours(5),
    Duration::from_hours(10),
    Duration::from_hours(14),
    Duration::from_hours(20),
    Duration::from_secs(20 * 3_600 + 25 * 60),
];
/// Key that signs messages to the seller's system, bytes: as the specification Standard Webhooks
/// demands.
pub(crate) const WEBHOOK_KEY_SIZE_BYTES: RangeInclusive<usize> = 24..=64;
/// Between two rounds of the task that exports spans.
pub(crate) const TRACE_INTERVAL: Duration = Duration::from_secs(1);
/// Histories read per round, one after the other: bounds the database's work for traces.
pub(crate) const TRACES_READ_MAX: i64 = 100;
/// Longest pause between two readings of a traced reservation. Its spans appear that late.
pub(crate) const TRACE_READ_PAUSE_MAX: Duration = Duration::from_mins(5);
/// A trace ends after this time, even if its buyer is still in the deferred queue.
pub(crate) const TRACE_FOLLOWED_FOR: Duration = Duration::from_hours(24);
/// How long the trace id of a reservation is known. Collectors rarely keep traces longer.
pub(crate) const TRACE_KEPT_FOR: Duration = Duration::from_hours(14 * 24);
/// Results of sampled joins that wait for the next round: two each, for some slow rounds.
pub(crate) const TRACE_EVENTS_MAX: usize = 256;
/// Longest pause that another service can ask for, so that one wrong header does little harm.
pub(crate) const RETRY_AFTER_MAX: Duration = Duration::from_hours(1);
/// Spans that wait for a busy collector: about a megabyte in one request.
pub(crate) const TRACE_SPANS_WAITING_MAX: usize = 2_000;
/// Attempts to export spans. Their pauses double, and together cover a restart of the collector.
pub(crate) const TRACE_EXPORT_ATTEMPTS: u32 = 5;
/// Largest answer of a collector that is read: a number and one message.
pub(crate) const TRACE_ANSWER_MAX_BYTES: usize = 16 * 1024;
/// Time that a collector has for the spans of a round.
pub(crate) const TRACE_EXPORT_TIMEOUT: Duration = Duration::from_secs(5);
