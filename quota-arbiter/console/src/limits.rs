//! Limits of the console, with their reasons.

use std::time::Duration;

/// Concerts on a page of the console's list. Each region reports their revenue in one call.
pub(crate) const CONCERTS_PER_CONSOLE_PAGE: usize = 50;

/// Changed concerts that the node's thread copies for the console's search at a time.
pub(crate) const INDEXED_PER_READ_MAX: usize = 1_000;

/// A concert without an end is listed as upcoming for this long after its start, so that box
/// office and door find it.
pub(crate) const CONCERT_LENGTH_ASSUMED_MS: u64 = 12 * 3_600_000;

/// Concerts on the console's live screen.
pub(crate) const LISTED_CONCERTS_MAX: usize = 10;

/// How long all viewers get the same overview: half of the interval of its page.
pub(crate) const OVERVIEW_SHARED_TIME: Duration = Duration::from_millis(500);

/// Moves of tickets in the overview.
pub(crate) const LISTED_FLOWS_MAX: usize = 5;

/// Draws in the overview. Each has a row for every region.
pub(crate) const LISTED_DRAWS_MAX: usize = 5;

/// How long before its entry and after its time a draw is shown among all sales.
pub(crate) const DRAW_SHOWN_MS: u64 = 86_400_000;

/// Delay of a round after which the console raises an alarm: three periods of the beacon.
pub(crate) const BEACON_LATE_MS: u64 = 10_000;

/// How long winners may wait for tickets without an alarm. Moving them takes seconds.
pub(crate) const WINNERS_WAITING_MS: u64 = 60_000;

/// Shortest entry, time for the seals and wait for winners that the readiness list accepts. Sealing
/// a million entries or a failover may take as long.
pub(crate) const DRAW_STEP_MS_MIN: u64 = 60_000;

/// After an entry of this length, few winners have their page open.
pub(crate) const BALLOT_ENTRY_MS: u64 = 86_400_000;

/// Shortest hold that the readiness list accepts for them: time to notice a mail.
pub(crate) const BALLOT_HOLD_MS_MIN: u64 = 3_600_000;

/// How long an operator waits for the regions' answers about an order: several of their vitals.
pub(crate) const ORDER_SEARCH_TIMEOUT: Duration = Duration::from_secs(10);

/// Wait for the regions' sold seats. They arrive like the result of a search.
pub(crate) const TAKEN_SEATS_TIMEOUT: Duration = ORDER_SEARCH_TIMEOUT;

/// Names and ranges in a field for rows or seats. Each is compared with all names of the hall.
pub(crate) const TYPED_SEAT_NAMES_MAX: usize = 50;

/// Such questions for the link to a concert that was just saved: for three heartbeats.
pub(crate) const SHOP_LINK_ATTEMPTS: u32 = 15;

/// How long a download waits for one page of an export: a node's pause after failed vitals, its
/// measurements and its query.
pub(crate) const EXPORT_PAGE_TIMEOUT: Duration = Duration::from_secs(8);

/// Questions for one page of an export. The second one reaches another node if the first has died.
pub(crate) const EXPORT_PAGE_ATTEMPTS: usize = 2;

/// An export in the console, which the leader keeps in memory: about 200,000 tickets.
pub(crate) const EXPORT_FILE_MAX_BYTES: usize = 64 * 1024 * 1024;

/// Personal codes in a download: about as much memory as [`EXPORT_FILE_MAX_BYTES`].
pub(crate) const CODES_PER_DOWNLOAD_MAX: u32 = 2_500_000;

/// Exports in memory at once: the tickets and the invoices of one concert.
pub(crate) const EXPORTS_AT_ONCE_MAX: usize = 2;

/// Invoices and credit notes in a download: about as much memory as [`EXPORT_FILE_MAX_BYTES`].
pub(crate) const EXPORTED_DOCUMENTS_MAX: usize = 100_000;

/// Those that a page adds up, which takes about a second.
pub(crate) const SUMMED_DOCUMENTS_MAX: usize = 10_000;

/// Those that a page lists.
pub(crate) const LISTED_DOCUMENTS_MAX: usize = 200;

/// PDF files that a download asks for at once: enough to hide the network, little beside a sale.
pub(crate) const PDF_CALLS_MAX: usize = 4;

/// Bars in the chart of sales by day, so that each is visible on a phone.
pub(crate) const CHART_BARS_MAX: usize = 92;

/// Path and JSON of one call. All open calls fit into one answer to a node, also when escaped.
pub(crate) const CALL_JSON_MAX_BYTES: usize = 64 * 1024;

/// How long a list or a sum waits for a region, before it shows the others.
pub(crate) const LIST_CALL_TIMEOUT: Duration = Duration::from_secs(4);

/// How long a call to one region may take: as long as that of a command.
pub(crate) const CALL_TIMEOUT: Duration = Duration::from_secs(10);

/// The same for a call that sends or makes a file.
pub(crate) const SLOW_CALL_TIMEOUT: Duration = Duration::from_secs(30);

/// How long one request issues the tickets of a guest list. Then the page offers to go on, long
/// before a proxy or a browser gives up.
pub(crate) const GUEST_IMPORT_TIME: Duration = Duration::from_secs(20);

/// How long a file waits for the console's thread: the work for several large ones.
pub(crate) const FILE_THREAD_WAIT: Duration = Duration::from_secs(30);

/// A file in a form: the largest hall. `files.js` has the same number.
pub(crate) const CONSOLE_FILE_MAX_BYTES: usize = 16 * 1024 * 1024;

/// A form with files: two of these, or a poster for print that a browser without scripts sends
/// whole. It must be read to find the texts behind it.
pub const CONSOLE_UPLOAD_MAX_BYTES: usize = 64 * 1024 * 1024;

/// Time for such a form: the largest file at 1 Mbit/s.
pub const CONSOLE_UPLOAD_TIMEOUT: Duration = Duration::from_secs(150);

/// Plans that an arbiter keeps, each of a few kilobytes at most. A further one replaces the oldest.
pub(crate) const PLANS_KEPT_MAX: usize = 1_000;

/// How long regions go on calling the payment provider after a readiness list was shown.
pub(crate) const READINESS_WATCH_TIME: Duration = Duration::from_secs(20);

/// Different characters that nodes look up in their fonts: more than everyday Chinese has, and few
/// enough for a node's vitals.
pub(crate) const WATCHED_CHARACTERS_MAX: usize = 4_000;

/// Offset of a region's clock that the readiness list accepts. Synchronised clocks stay far below.
pub(crate) const CLOCK_OFFSET_MAX_MS: u64 = 100;

/// How long certificates should last beyond the opening of a sale: time to renew them calmly.
pub(crate) const CERTIFICATE_RESERVE_MS: u64 = 7 * 86_400_000;

/// How long a call to the payment provider shows that it works. Nodes repeat it twice as often.
pub(crate) const PROVIDER_CALL_VALID_MS: u64 = 60_000;

/// How long a backup, a load test and a check of the books count for the readiness list.
pub(crate) const DAILY_CHECK_VALID: Duration = Duration::from_hours(24);

/// The same for the state of the edges, which is quick to ask for.
pub(crate) const HOURLY_CHECK_VALID: Duration = Duration::from_hours(1);

/// How long buyers may wait without any sale before the console raises an alarm. After an opening,
/// the first buyers need a minute to pay.
pub(crate) const SALES_STALLED_MS: u64 = 120_000;

/// How long a buyer must have waited for free tickets to count for that alarm. Tickets from another
/// region need a few seconds.
pub(crate) const UNSERVED_WAIT_MS: u64 = 15_000;

/// Tickets on hold of which some are paid in that time if payments work: ten orders of four.
pub(crate) const STALLED_HOLDS_MIN: u64 = 40;

/// Time between two questions of "Live" for a concert's demand. Longer than an answer may take.
pub(crate) const DEMAND_REFRESH: Duration = Duration::from_secs(5);

/// How long "Live" waits for its first figures of the demand, before it goes on without them.
pub(crate) const DEMAND_FIRST_WAIT: Duration = Duration::from_millis(500);

/// Time after an election in which every region should have reported to the new leader.
pub(crate) const FIRST_REPORTS_MS: u64 = 10_000;

/// Period for which the console shows moves of tickets.
pub(crate) const RECENT_MOVES_MS: u64 = 60_000;

/// Sessions of operators in the console. Above it, the oldest one ends.
pub(crate) const CONSOLE_SESSIONS_MAX: usize = 1_000;

/// Lifetime of a session in the console: the night of a sale.
pub(crate) const CONSOLE_SESSION_TIME: Duration = Duration::from_hours(12);

/// Time to answer a passkey's challenge: enough to fetch a phone and set up its PIN.
pub(crate) const PASSKEY_CHALLENGE_TIME: Duration = Duration::from_mins(10);

/// The name of a passkey, which fits into a row of its list.
pub(crate) const PASSKEY_LABEL_MAX_CHARS: usize = 60;

/// Nesting in a passkey's answer. Real ones have four levels, and each level takes stack.
pub(crate) const CBOR_DEPTH_MAX: usize = 8;

/// Refused logins and invitations of one network in a period: more than an office makes by mistake.
pub(crate) const WRONG_TRIES_MAX: u32 = 20;

/// That period.
pub(crate) const WRONG_TRIES_PERIOD: Duration = Duration::from_mins(1);

/// Networks that are counted in a period. It bounds the memory, and the lines in the log.
pub(crate) const WRONG_TRIES_NETWORKS_MAX: usize = 1_000;

/// A form of an operator who is logged in: the largest definition with seats, or the sold seats of
/// several stadiums, with every comma as three characters.
pub(crate) const CONSOLE_FORM_MAX_BYTES: usize = 4 * 1024 * 1024;

/// Time for which the findings of `alerts watch` count: several of its rounds.
pub(crate) const WATCHED_FINDINGS_VALID: Duration = Duration::from_mins(1);

/// Difference from a region's clock at which the leader's is a finding. Up to this one, a single
/// region does not contradict its own clock either.
pub(crate) const LEADER_CLOCK_OFFSET_MAX_MS: u64 = 10_000;

/// How long one request cancels the orders of a review, for the reason of [`GUEST_IMPORT_TIME`].
pub(crate) const REVIEW_REFUND_TIME: Duration = GUEST_IMPORT_TIME;

/// Orders that it cancels at once: enough to hide the network, little beside a sale.
pub(crate) const REVIEW_REFUNDS_AT_ONCE: usize = 4;
