//! Limits of the server, each with its reason, and those of the crates below it. Limits of messages
//! and signatures are in `region_api::limits`.

pub use inventory::limits::*;
pub use orders::limits::*;
pub use queue::limits::{
    PRIMARY_SEARCH_AFTER_PROMOTION, PRIMARY_SEARCH_TIMEOUT, REDIS_RESPONSE_TIMEOUT_MS,
};
pub use store::limits::*;

use std::time::Duration;

/// Largest webhook body, bytes: Stripe's events with expanded objects exceed all other requests.
pub(crate) const WEBHOOK_MAX_BYTES: usize = 256 * 1024;
/// Time for a body after its headers: a phone with a bad connection needs a second.
pub(crate) const BODY_TIMEOUT: Duration = Duration::from_secs(10);
/// Memory for arriving bodies of all clients, bytes. A client whose body takes a round trip of 0.3
/// s is only affected if others send 200 MB per second.
pub(crate) const BODY_MEMORY_MAX_BYTES: usize = 64 * 1024 * 1024;
/// Smaller bodies are not counted: they fit into the read buffer of each connection. Joins have 300
/// bytes.
pub(crate) const BODY_UNCOUNTED_BYTES: usize = 4 * 1024;
/// Time for an uploaded picture: the largest one at 1 Mbit/s.
pub(crate) const UPLOAD_TIMEOUT: Duration = Duration::from_secs(90);
/// Wait of a picture for the conversion of others, each of which takes a few seconds at most.
pub(crate) const CONVERSION_WAIT_MAX: Duration = Duration::from_secs(15);
/// Pictures in memory: at least 250 posters.
pub(crate) const CACHED_PICTURES_MAX_BYTES: usize = 64 << 20;
/// Requests that wait for a picture from the database. Each holds a slot that pages need too.
pub(crate) const PICTURE_READS_WAITING_MAX: usize = 256;
/// Time for a picture from another region, or for its turn at the database.
pub(crate) const PICTURE_TIMEOUT: Duration = Duration::from_secs(5);
/// Default for open connections of buyers: each takes about 10 KiB, so all take about 650 MiB.
/// Those of `public.tls` take up to four times as much.
pub(crate) const CONNECTIONS_MAX: usize = 65_536;
/// Default for open connections of one client network: providers put hundreds of customers behind
/// one address, and a browser opens up to six.
pub(crate) const CONNECTIONS_PER_NETWORK_MAX: usize = 1_000;
/// Share of open files for connections from buyers and from other regions, percent. The rest is for
/// databases, calls to other regions, and files.
pub(crate) const CONNECTION_FILES_PERCENT: usize = 85;
/// Accept backlog. When it is full, clients retry after a second. The kernel's `net.core.somaxconn`
/// (4,096 by default) limits it too.
pub const BACKLOG: u32 = 16_384;
/// Default for requests in progress: with more, a request would wait longer than its client does.
pub(crate) const REQUESTS_MAX: usize = 30_000;
/// Share of request slots for joins, percent: most requests at the opening of a sale.
pub(crate) const JOIN_SLOTS_PERCENT: usize = 50;
/// Share for status polls: each waits for one database query that many share.
pub(crate) const POLL_SLOTS_PERCENT: usize = 25;
/// Share for payments, cancellations and tickets: few at a time, but each may wait seconds for the
/// payment provider.
pub(crate) const PAYMENT_SLOTS_PERCENT: usize = 10;
/// Share that the returns of one concert may take: a fifth of the slots for payments, so that a
/// locked concert leaves most of them to other concerts and doors.
pub(crate) const RETURN_SLOTS_PERCENT: usize = 2;
/// A return is answered after this time even if its batch still runs: before the ten seconds that
/// other regions wait for a forwarded request.
pub(crate) const RETURN_TIMEOUT: Duration = Duration::from_secs(9);
/// Share that entries of waiting lists may take: a fifth of the slots in which other regions ask
/// about ticket limits. A region whose answers fail is skipped.
pub(crate) const LIST_SLOTS_PERCENT: usize = 2;
/// Share for webhooks: separate from payments, because webhooks complete them.
pub(crate) const WEBHOOK_SLOTS_PERCENT: usize = 5;
/// Share for sessions and concerts, which are answered from memory.
pub(crate) const OTHER_SLOTS_PERCENT: usize = 10;
/// Tasks in tokio's shared run queue above which joins and polls wait for a turn. Fewer take some
/// tens of milliseconds, which does not justify scheduling each request twice.
pub(crate) const RUNNABLE_TASKS_MAX: usize = 1_024;
/// Unanswered payments per worker thread above which joins and polls wait too. A node that gets
/// little processor time needs a second for far fewer tasks than [`RUNNABLE_TASKS_MAX`].
pub(crate) const PAYMENTS_PER_WORKER_MAX: usize = 8;
/// A longer round of turns halves their number. Opening a payment takes some twenty rounds.
pub(crate) const TURN_ROUND_MAX: Duration = Duration::from_millis(20);
/// Turns in the run queue per worker thread: a payment waits a few milliseconds behind them.
pub(crate) const TURNS_PER_WORKER_MAX: usize = 32;
/// The same while other tasks fill the run queue, so that they cannot stop joins and polls.
/// Only payments that pile up lower it.
pub(crate) const TURNS_PER_WORKER_MIN: usize = 8;
/// Turns of joins for each turn of an earlier poll. Polls need a share, because they report holds.
pub(crate) const JOIN_TURNS_PER_POLL: u64 = 3;
/// Turns of requests for each turn of a handshake: about those of a new buyer. So a node completes
/// the visits that it has begun, and a flood of handshakes cannot stop connected buyers.
pub(crate) const REQUEST_TURNS_PER_HANDSHAKE: u64 = 6;
/// Time for a client's TLS hello, and again for the rest of its handshake: enough to lose a packet
/// three times.
pub(crate) const HANDSHAKE_STEP_TIMEOUT: Duration = Duration::from_secs(10);
/// Largest TLS record that the node sends: a page fits. The allocator would reuse the memory of
/// larger ones for `h2`'s buffers of 8 and 16 KiB, whose unused parts would then be resident.
pub(crate) const TLS_RECORD_MAX_BYTES: usize = 6_000;
/// Longest wait of a handshake for its turn. Chromium gives up after 30 s.
pub(crate) const HANDSHAKE_TURN_TIMEOUT: Duration = Duration::from_secs(25);
/// Time from the handshake to the headers of the first request, as in HAProxy's file.
pub(crate) const FIRST_REQUEST_TIMEOUT: Duration = Duration::from_secs(5);
/// Time in which a client of the TLS port must take the next part of an answer. A phone may be
/// without a signal for some seconds.
pub(crate) const UNREAD_ANSWER_TIMEOUT: Duration = Duration::from_secs(20);
/// Open streams of an HTTP/2 connection: the least that RFC 9113 recommends. Clients assume it
/// until they have the server's settings.
pub(crate) const HTTP2_STREAMS_MAX: usize = 100;
/// Reset and refused streams beyond the answered ones: a browser may cancel all its streams twice.
pub(crate) const HTTP2_RESETS_MAX: usize = 2 * HTTP2_STREAMS_MAX;
/// Bytes that a client may send beyond the need of its requests: twice the window, which the rest
/// of a refused body may fill.
pub(crate) const HTTP2_OVERHEAD_MAX_BYTES: usize = 128 * 1024;
/// Allowance for each part of a body: a frame's header, or window updates and a ping.
pub(crate) const HTTP2_FRAMING_BYTES: usize = 128;
/// Bytes that a connection reads before it gives way to others, and collects before it writes. All
/// assets of a page fit.
pub(crate) const HTTP2_BATCH_BYTES: usize = 32 * 1024;
/// Polls of a connection before it gives way to others. An answer from memory needs two.
pub(crate) const HTTP2_POLLS_PER_BATCH_MAX: usize = 4;
/// Idle time of a connection while the node stops. A sleeping phone never confirms the `GOAWAY`.
pub(crate) const HTTP2_STOP_IDLE_TIMEOUT: Duration = Duration::from_secs(2);
/// Default for event streams of a node: each needs a task and a timer while it is open.
pub(crate) const EVENT_STREAMS_MAX: usize = 10_000;
/// Event streams of one reservation: a phone and a computer. A further one replaces the oldest,
/// which may belong to a lost connection.
pub(crate) const EVENT_STREAMS_PER_RESERVATION_MAX: usize = 2;
/// Event streams of one buyer, for all reservations: three concerts on two devices.
pub(crate) const EVENT_STREAMS_PER_BUYER_MAX: usize = 6;
/// Default for requests being forwarded to one other region: if that region does not respond, they
/// occupy only a part of the request slots.
pub(crate) const FORWARDS_PER_REGION_MAX: usize = 1_000;
/// Longest pause in another region's response: event streams send something every
/// [`EVENTS_KEEPALIVE`].
pub(crate) const FORWARD_SILENCE_MAX: Duration = Duration::from_secs(45);
/// Life of another region's connection, after which a node that came back gets its share.
pub(crate) const PEER_CONNECTION_LIFE: Duration = Duration::from_mins(1);
/// The same while the node is not ready. Not zero: if no node is ready, each request would cost a
/// handshake.
pub(crate) const PEER_CONNECTION_LIFE_NOT_READY: Duration = Duration::from_secs(2);
/// Reservations of one buyer in an overview: more than a person makes in a year.
pub(crate) const OVERVIEW_RESERVATIONS_MAX: usize = 200;
/// Copied tickets of one buyer in an overview: as many as a concert may allow one person.
pub(crate) const OVERVIEW_TICKETS_MAX: usize = region_api::limits::PER_PERSON_MAX as usize;
/// Such requests of one client network: enough for the guests in a venue's wireless network.
pub(crate) const FINDS_PER_CLIENT: BurstAndRate =
    BurstAndRate { burst: 20, every: Duration::from_secs(30) };
/// The same for all clients behind one proxy, which may invent them. Each asks every region.
pub(crate) const FINDS_PER_PROXY: BurstAndRate =
    BurstAndRate { burst: 100, every: Duration::from_millis(200) };
/// Clients whose requests a node counts, a megabyte. Further ones have to wait.
pub(crate) const FINDING_CLIENTS_MAX: usize = 10_000;
/// Shortest time of such a request. Storing mails takes less, so it does not reveal a buyer.
pub(crate) const FIND_DURATION_MIN: Duration = Duration::from_millis(300);
/// Default for open connections of one client of the TLS port. This and the next two are HAProxy's,
/// and suit 500 buyers behind one address of a mobile carrier: four connections each.
pub(crate) const CLIENT_CONNECTIONS_MAX: u32 = 2_000;
/// Default for its requests: ten of each buyer.
pub(crate) const CLIENT_REQUESTS_PER_10S: u32 = 5_000;
/// Default for its sessions: two of each buyer.
pub(crate) const CLIENT_SESSIONS_PER_10MIN: u32 = 1_000;
/// Pause of a client at one of these limits: the period in which requests are counted.
pub(crate) const CLIENT_RETRY_AFTER: Duration = Duration::from_secs(10);
/// Requests, as a multiple of the limit, beyond which a client's connections are closed. Refusals
/// take the processors of the sale, and buyers who pause as asked never send so many.
pub(crate) const CLIENT_FLOOD_FACTOR: u32 = 10;
/// Limits of an IPv6 /48, as a multiple of one client's. Anybody can get a /48, with 256 times a
/// client's /56, for free; a mobile carrier may have 65,000 phones in one.
pub(crate) const CLIENT_SITE_FACTOR: u32 = 8;
/// Parts of the table of clients, each with a lock. Making room in one takes some microseconds.
pub(crate) const CLIENT_SHARDS: usize = 256;
/// Networks in each part, unless most of them have open connections. All parts take about 40 MB.
pub(crate) const CLIENTS_PER_SHARD_MAX: usize = 800;
/// Time for the header of the PROXY protocol. Some balancers send it with the first data.
pub(crate) const PROXY_HEADER_TIMEOUT: Duration = Duration::from_secs(5);
/// Life of a connection to the port that redirects: one small request, and an ACME client's answer.
pub(crate) const REDIRECT_CONNECTION_LIFE: Duration = Duration::from_secs(10);
/// Requests to the ACME client at once. An authority checks a name from a few places.
pub(crate) const ACME_REQUESTS_MAX: usize = 16;
/// Largest answer of the ACME client, bytes. A key authorization has about 90.
pub(crate) const ACME_ANSWER_MAX_BYTES: usize = 4_096;
/// Wrong codes of one client network: the typing errors of hundreds of buyers behind one address.
/// That is 8,640 guesses a day at each node.
pub(crate) const WRONG_CODES_PER_NETWORK: BurstAndRate =
    BurstAndRate { burst: 30, every: Duration::from_secs(10) };
/// Networks whose wrong codes a node counts, a megabyte. Further ones are not limited, because
/// refusing them would close the presale.
pub(crate) const GUESSING_NETWORKS_MAX: usize = 10_000;
/// How long sessions that were signed ahead are given to new guests, who lose that much of their
/// half hour.
pub(crate) const GUEST_STOCK_LIFE_MS: u64 = 1_000;
/// New guests in that time whose tokens are signed alone. A batch costs as much as these.
pub(crate) const GUESTS_BEFORE_STOCK: usize = 4;
/// Longest wait of the box office for its tickets: enough for a move from another region, and
/// short for a customer at the counter.
pub(crate) const ISSUE_WAIT: Duration = Duration::from_secs(8);
/// Interval at which it looks for them: about one batch of the allocator.
pub(crate) const ISSUE_POLL: Duration = Duration::from_millis(100);
/// Its longest wait for the number of an invoice, which usually comes within a quarter of a second.
pub(crate) const ISSUE_INVOICE_WAIT: Duration = Duration::from_secs(3);

/// Greatest offset of a clock with which a region sells. It is the head start that the buyers of
/// one region could get, and more than clocks differ while they are synchronised.
pub(crate) const CLOCK_TOLERANCE_MS: u64 = 2_000;
/// The same without other regions, where an offset is the same for all buyers.
pub(crate) const CLOCK_TOLERANCE_ALONE_MS: u64 = 10_000;
/// How often other clocks are read. A jump of the database's clock shows without a new reading.
pub(crate) const CLOCK_READ_INTERVAL: Duration = Duration::from_secs(30);
/// The same for Redis, while a clock is wrong, and for a server that has never answered.
pub(crate) const CLOCK_RETRY_INTERVAL: Duration = Duration::from_secs(2);
/// Enough for a handshake with another continent. It delays the start of a node that is cut off.
pub(crate) const CLOCK_READ_TIMEOUT: Duration = Duration::from_secs(2);

/// Longest wait for chosen seats: less than another region waits for the answer.
pub(crate) const SEAT_WISH_WAIT: Duration = Duration::from_secs(8);
/// First interval at which a request looks for them: less than a round trip between regions.
pub(crate) const SEAT_WISH_POLL: Duration = Duration::from_millis(25);
/// Time for which the free seats of a concert are kept. Each read is a request to the leader.
pub(crate) const FREE_SEATS_LIFE: Duration = Duration::from_secs(1);
/// The same for a compressed seat map. That of a stadium takes a tenth of a second.
pub(crate) const PUBLIC_SEAT_MAP_LIFE: Duration = Duration::from_mins(1);
/// Longest wait for either, which another request may be reading.
pub(crate) const SHARED_READ_TIMEOUT: Duration = Duration::from_secs(10);
/// How long a count of a concert's demand is kept. Each reads all its joins and reservations.
pub(crate) const DEMAND_KEPT: Duration = Duration::from_secs(4);
/// How long it stays open after the start of a concert without an end. The shop lists one as long.
pub(crate) const CONCERT_LENGTH_MS: u64 = 12 * 3_600_000;
/// Time to solve a challenge. Its nonce is remembered as used for as long.
pub(crate) const CHALLENGE_LIFE: Duration = Duration::from_mins(5);
/// Difficulty of a challenge, leading zero bits: about a quarter of a million hashes, a second on a
/// phone.
pub(crate) const CHALLENGE_BITS: u8 = 18;
/// Time for a sign-in at the identity provider: enough to open an account and wait for an SMS.
pub(crate) const SIGN_IN_LIFE: Duration = Duration::from_mins(30);
/// Sign-ins that one browser can have begun. Each has up to 800 bytes, and a cookie at most 4,096.
pub(crate) const SIGN_IN_TABS_MAX: usize = 4;
/// Sign-ins that wait for the identity provider at once. A slow provider then leaves most slots of
/// their kind to the pages of concerts.
pub(crate) const CODE_EXCHANGES_MAX: usize = 512;
/// Checks for humans that wait for their provider at once, for the same reason.
pub(crate) const HUMAN_CHECKS_MAX: usize = 512;
/// Longest wait for that provider. Its answers usually take a tenth of a second.
pub(crate) const HUMAN_CHECK_TIMEOUT: Duration = Duration::from_secs(3);
/// Pause after which a node tries that provider itself. While it is away, no buyer has a token.
pub(crate) const HUMAN_CHECK_TRIED_EVERY: Duration = Duration::from_mins(1);
/// Failed tokens in a row that raise an alarm. Buyers' own mistakes are rare.
pub(crate) const HUMAN_CHECK_FAILURES_MIN: u32 = 20;
/// Client networks that they must come from, because the alarm advises turning the check off.
pub(crate) const HUMAN_CHECK_FAILED_CLIENTS_MIN: usize = 5;
/// How long they count after the last one, so that a bot's visit to a quiet shop is forgotten.
pub(crate) const HUMAN_CHECK_FAILURES_KEPT: Duration = Duration::from_mins(10);
/// How long a spent token is remembered: longer than those of both providers last.
pub(crate) const HUMAN_CHECK_TOKEN_LIFE: Duration = Duration::from_mins(6);
/// The time in which ended holds are compared with paid ones: three holds of the default length.
pub(crate) const UNPAID_HOLDS_PERIOD: Duration = Duration::from_mins(30);
/// Tickets of unpaid holds in that time below which there is no alarm: ten orders of four.
pub(crate) const UNPAID_TICKETS_MIN: u64 = 40;
/// Longest wait for the provider's token: shorter than a buyer waits for a page.
pub(crate) const CODE_EXCHANGE_TIMEOUT: Duration = Duration::from_secs(10);
/// Largest answer with the provider's tokens, which may list hundreds of groups.
pub(crate) const TOKEN_ANSWER_MAX_BYTES: usize = 256 * 1024;
/// Characters of the name or the number on an identity document: longer than any that is printed.
pub(crate) const DOCUMENT_TEXT_MAX_CHARS: usize = 200;
/// Passes that a node makes for each wallet at once. The pages of further buyers try again.
pub(crate) const PASSES_AT_ONCE_MAX: usize = 64;
/// Time for a pass with its calls to Google: less than another region waits for the answer.
pub(crate) const PASS_TIMEOUT: Duration = Duration::from_secs(8);
/// Warning before the certificate of passes expires: 30 days, as for other certificates.
pub(crate) const PASS_CERTIFICATE_WARNING_MS: u64 = 30 * 86_400_000;
/// Seconds until the page of a buyer who got no turn asks for the pass again.
pub(crate) const PASS_RETRY_S: u64 = 10;
/// Google takes 20 calls a second: <https://developers.google.com/wallet/docs/faq>.
pub(crate) const GOOGLE_CALL_INTERVAL: Duration = Duration::from_millis(50);
/// Mean pauses before a call to a busy Google is repeated: together within [`PASS_TIMEOUT`].
pub(crate) const GOOGLE_RETRY_PAUSES: [Duration; 3] =
    [Duration::from_millis(500), Duration::from_secs(1), Duration::from_secs(2)];
/// Interval of the search for passes at Google that are out of date.
pub(crate) const GOOGLE_UPDATE_INTERVAL: Duration = Duration::from_secs(3);
/// Passes that a node updates at once. A buyer's call waits for at most so many of their turns.
pub(crate) const GOOGLE_UPDATES_AT_ONCE: u64 = 8;
/// Longest time for an update, after which any node tries it again.
pub(crate) const GOOGLE_UPDATE_LEASE: Duration = Duration::from_mins(1);
/// Use of one access token of Google, which lasts an hour.
pub(crate) const GOOGLE_SESSION_MAX: Duration = Duration::from_mins(10);
/// Largest key set or discovery document. Keys with their certificates have 2 KB each.
pub(crate) const OUTSIDE_DOCUMENT_MAX_BYTES: usize = 256 * 1024;
/// Longest wait for such a document, during which sign-ins wait too.
pub(crate) const OUTSIDE_DOCUMENT_TIMEOUT: Duration = Duration::from_secs(5);
/// Age at which the identity provider's keys are fetched again.
pub(crate) const JWKS_FRESH: Duration = Duration::from_mins(10);
/// Shortest interval between fetches that tokens of unknown keys cause.
pub(crate) const JWKS_RETRY: Duration = Duration::from_secs(15);
/// Characters of a search: longer than a title.
pub(crate) const SEARCH_LENGTH_MAX: usize = 200;
/// Public pages kept for a second each: a few languages of all concerts that people look at, 10 KB
/// each.
pub(crate) const PUBLIC_PAGES_MAX: usize = 1_000;
/// Prepared page parts of one kind per thread: enough for the rounded places of a long queue. The
/// largest kind has a few kilobytes for a usual concert.
pub(crate) const PREPARED_PARTS_MAX: usize = 1_000;
/// Default for undecided reservations of a region: 200 bytes of Redis memory each, two gigabytes in
/// total.
pub(crate) const QUEUE_MAX: u64 = 10_000_000;
/// Interval at which an event stream checks for changes.
pub(crate) const EVENTS_CADENCE: Duration = Duration::from_secs(1);
/// Interval of keep-alive comments in an idle event stream, so that proxies keep the connection.
pub(crate) const EVENTS_KEEPALIVE: Duration = Duration::from_secs(15);
/// Longest life of an event stream. Browsers reconnect automatically.
pub(crate) const EVENTS_LIFE: Duration = Duration::from_mins(30);
/// Time for another region's part of a search or count at a door.
pub(crate) const DOOR_REGION_WAIT: Duration = Duration::from_secs(3);
/// The same for this region's own part. The door page and the console wait 10 s.
pub(crate) const DOOR_DATABASE_WAIT: Duration = Duration::from_secs(8);
/// Shortest bearer token of operators, monitoring and door staff: 16 random bytes in Base64.
pub(crate) const TOKEN_MIN_BYTES: usize = 22;
/// Operators with their own tokens: each request is compared with all of them.
pub(crate) const OPERATORS_MAX: usize = 100;
/// Failed authentications of one client network that are answered without delay.
pub const REFUSED_CREDENTIALS_FREE: u32 = 200;
/// One failed authentication per network is forgiven in this time.
pub const REFUSED_CREDENTIALS_EVERY: Duration = Duration::from_millis(500);
/// Longest delay of a response to a failed authentication.
pub(crate) const REFUSED_CREDENTIALS_DELAY_MAX: Duration = Duration::from_secs(5);
/// Delayed responses at once: each occupies a connection and a request slot.
pub(crate) const REFUSED_CREDENTIALS_WAITING_MAX: usize = 200;
/// Networks whose failed authentications are counted. Further ones are not delayed.
pub(crate) const REFUSED_CREDENTIALS_NETWORKS_MAX: usize = 10_000;
/// Entries at the head of each queue shard in which a return looks for a buyer. The allocator moves
/// those that it cannot serve to the deferred queue, so later ones count soon.
pub(crate) const RETURN_DEMAND_ENTRIES_MAX: usize = 200;
/// A larger form for one visitor is compressed, so that a first visit stays below 30 kB.
pub(crate) const PLAIN_FORM_MAX_BYTES: usize = 10_000;
/// Wrong codes of links that a node remembers, 8 bytes each. It then forgets them all.
pub(crate) const WRONG_LINKS_MAX: usize = 10_000;
/// A buyer's choices in the address to which a sign-in returns. With path and language, that
/// address has at most 255 bytes.
pub(crate) const CHOICES_QUERY_MAX_BYTES: usize = 190;
/// Queue entries read at once to determine the queue's demand.
pub(crate) const QUEUE_DEMAND_PAGE: usize = 1_000;
/// Queue entries read in total for that: a thousand reads, some seconds of Redis time.
pub(crate) const QUEUE_DEMAND_READ_MAX: usize = 1_000_000;
/// Joins per second that a node may trace. The history of each is read about ten times.
pub(crate) const TRACES_PER_S_MAX: u32 = 10;
/// Sets of request counters. Up to this many threads count without sharing a cache line.
pub(crate) const REQUEST_COUNT_SHARDS: usize = 16;
/// Pause between two attempts of a starting node to reach its database.
pub(crate) const DATABASE_RETRY: Duration = Duration::from_millis(500);
/// Shortest pause between two reports of vitals, even while an operator's search keeps failing.
pub(crate) const VITALS_GAP_MIN: Duration = Duration::from_millis(100);
/// Time limit for reading the draws for the vitals: a hundred short queries of a busy database.
pub(crate) const DRAW_VITALS_TIMEOUT: Duration = Duration::from_secs(10);
/// The same for the metrics, which must also be served while the database hangs.
pub(crate) const DRAW_METRICS_TIMEOUT: Duration = Duration::from_secs(2);
/// How long after its time a finished draw keeps its metrics, and so its alarms: a day.
pub(crate) const DRAW_METRICS_KEPT_MS: u64 = 86_400_000;
/// Interval between two calls to the beacon while an operator looks at a draw's readiness list.
pub(crate) const BEACON_CHECK_INTERVAL: Duration = Duration::from_secs(30);
/// Age of the round that such a call asks for, so that every relay has it: three periods.
pub(crate) const BEACON_CHECK_AGE_MS: u64 = 10_000;
/// Running calls of the console at which a node leaves further ones to other nodes.
pub(crate) const RELAYED_CALLS_MAX: usize = 16;
/// Time limit of such a call: twice the console's longest wait.
pub(crate) const RELAYED_CALL_TIMEOUT: Duration = Duration::from_mins(1);
/// How long a member's call waits for the copy of the team that the leader already has. It usually
/// arrives within milliseconds, and after an election within [`VITALS_RETRY_PAUSE`].
pub(crate) const TEAM_COPY_WAIT: Duration = Duration::from_secs(2);
/// Pause after vitals that no arbiter took: about an election.
pub(crate) const VITALS_RETRY_PAUSE: Duration = Duration::from_secs(1);
/// Time limit of a query for the console. Vitals must arrive also while the database hangs.
pub(crate) const VITALS_QUERY_TIMEOUT: Duration = Duration::from_secs(2);
/// The same for one page of an export. The next vitals must arrive before the last ones expire.
pub(crate) const EXPORT_QUERY_TIMEOUT: Duration = Duration::from_secs(4);
/// Time for each attempt of a diagnosis. The longest makes five calls to the payment provider.
pub(crate) const DIAGNOSIS_PROBE_TIMEOUT: Duration = Duration::from_secs(8);
/// Period over which the rates in vitals are averaged, as the arbiters do for sales.
pub(crate) const VITALS_RATE_PERIOD: Duration = Duration::from_secs(10);
/// Interval for reading the certificate files for vitals.
pub(crate) const VITALS_SLOW_INTERVAL: Duration = Duration::from_secs(10);
/// Interval between calls that only check the payment provider. They count against its limit.
pub(crate) const PROVIDER_CHECK_INTERVAL: Duration = Duration::from_secs(30);
/// Pause between two checks of disks, certificates and refunds. An alert is due in two minutes.
pub(crate) const FINDINGS_INTERVAL: Duration = Duration::from_secs(10);
/// Concerts that a node names for one kind of finding, so that its vitals stay small.
pub(crate) const FOUND_CONCERTS_MAX: usize = 3;
/// Time for which the mail server must have failed, so that a restart of it is no finding.
pub(crate) const MAIL_FAULT_MIN: Duration = Duration::from_secs(20);
/// Longest wait of a starting node for its holds to be moved. Commits may wait for a lost standby.
pub(crate) const HOLD_CLOCK_START_WAIT: Duration = Duration::from_secs(2);
/// Failed calls to the provider in the period of rates below which there is no alarm.
pub(crate) const PROVIDER_FAILURES_MIN: u64 = 3;
/// Shortest pause of a buyer whose payment opens soon: far from polling too often.
pub(crate) const OPENING_POLL_PAUSE_MIN_MS: u64 = 1_000;
/// Buyers ahead from which a place is far back. Before it, the usual pause between polls is short
/// enough to show a hold within 10 s.
pub(crate) const FAR_BACK_AHEAD: u64 = 2_000;
/// Longest wait of an answer for its sign of life: several slow commits.
pub(crate) const SIGN_WAIT_MAX: Duration = Duration::from_secs(2);
/// Estimated wait from which a slight chance doubles the pause: two of the longest pauses.
pub(crate) const LONG_WAIT_MS: u64 = 120_000;
/// Pause of a page in a hidden tab, as in `live.js`. Browsers allow no shorter one for long.
pub(crate) const HIDDEN_TAB_POLL_MS: u64 = 60_000;
/// Pause between two reads of the progress document. A hold is seen within 10 s: 1 s for the view,
/// 3 s in a cache that counts whole seconds, and this pause with 30 % of jitter.
pub(crate) const PROGRESS_PAUSE_MS: u64 = 4_000;
/// How long shared caches keep that document. The cache of a browser would add to its age.
pub(crate) const PROGRESS_CACHE_CONTROL: &str = "public, max-age=0, s-maxage=2";
/// Its points of time and position. Pages show only two digits of a position.
pub(crate) const PROGRESS_POINTS_MAX: usize = 32;

/// Longest pause of an entrant while a draw is far: a million open pages then make about a thousand
/// requests a second, and still show a notice soon.
pub(crate) const DRAW_POLL_MAX_MS: u64 = 15 * 60_000;
/// After the time of a draw, entrants read why it waits. A draw without faults has ended by then.
pub(crate) const DRAW_LATE_MS: u64 = 60_000;
/// Concurrent reads of draws' statuses for buyers, and as many of their entries. Most database
/// connections are reserved for other work.
pub(crate) const DRAW_READS_MAX: usize = 3;
/// Longest wait for the turn of such a read. Beyond it, the buyer is told to try again.
pub(crate) const DRAW_READ_WAIT: Duration = Duration::from_secs(5);
/// Longest wait for the status of a draw, which another request may be reading.
pub(crate) const DRAW_STATUS_TIMEOUT: Duration = Duration::from_secs(10);
/// Statuses kept for a second each, including the names of draws that do not exist.
pub(crate) const DRAW_STATUSES_MAX: usize = 1_000;
/// Estimated length of an entry in a draw's list, bytes: a name of 32 letters and two wishes.
pub(crate) const DRAW_LINE_BYTES: u64 = 100;
/// Memory for the lists and files of draws that are being sent, bytes: the file of a million
/// entries, and all its lists.
pub(crate) const LARGE_DOCUMENTS_MAX_BYTES: u64 = 256 * 1024 * 1024;
/// Interval at which such a file leaves the memory if no download uses it.
pub(crate) const LARGE_DOCUMENT_LIFE: Duration = Duration::from_mins(1);
/// Wait for the end of a sale before its concert is deleted. Commands wait for 10 s.
pub(crate) const DELETION_CLOSE_TIMEOUT: Duration = Duration::from_secs(8);
/// Pause between two looks at that sale.
pub(crate) const DELETION_CLOSE_POLL: Duration = Duration::from_millis(100);
/// Size of the pieces of a download, bytes. A phone reads one within the idle timeout.
pub(crate) const DOWNLOAD_CHUNK_BYTES: usize = 256 * 1024;
/// Public downloads at once that may take longer than the idle timeout of a connection.
pub(crate) const LONG_DOWNLOADS_MAX: usize = 100;
pub use region_api::limits::{
    COLOUR_CONTRAST_MIN, LOGO_MAX_BYTES, SELLER_ADDRESS_MAX_CHARS, SELLER_TEXT_MAX_CHARS,
};
/// Languages with texts of the seller. Every page links to each.
pub(crate) const SELLER_LANGUAGES_MAX: usize = 40;
/// Size of a seller's Fluent file: several times a whole translation in UTF-16.
pub(crate) const TEXT_FILE_MAX_BYTES: usize = 500_000;
/// Characters of a description in the preview of a link. Messengers show only a few lines.
pub(crate) const PREVIEW_TEXT_MAX_CHARS: usize = 200;
/// Hosts of pictures. A header of every page names them all.
pub(crate) const PICTURE_HOSTS_MAX: usize = 10;
/// Shortest secret of gates. Every visitor gets a signed text, and can try secrets against it.
pub(crate) const GATE_SECRET_MIN_BYTES: usize = 32;
/// Content of the cookie of a gate, bytes. Browsers keep cookies of 4,096 (RFC 6265, 6.1).
pub(crate) const GATE_COOKIE_MAX_BYTES: usize = 3_500;
/// Life of that cookie, seconds: the entry of a draw may be open for days.
pub(crate) const GATE_COOKIE_LIFE_S: u64 = 7 * 86_400;
/// Time after a visit in which a returning visitor reads that it has ended.
pub(crate) const ENDED_VISIT_SHOWN_MS: u64 = 10 * 60_000;
/// Every pass admits for a minute, so the shop has refused one whose visitor is back earlier.
pub(crate) const PASS_REPEAT_MS: u64 = 60_000;
/// Refused passes in a row after which a visitor gets an explanation instead of another redirect.
pub(crate) const PASS_REPEATS_MAX: u8 = 2;

/// With a longer queue, a concert's page has no map for choosing seats: they would be gone at the
/// buyer's turn, and a crowd would ask for the map. A shorter queue is decided in a moment.
pub(crate) const SEAT_PICKER_QUEUE_MAX: u64 = 50;
/// Runs of seats on one page of the list of rows, which then takes about 2 kB compressed.
pub(crate) const LISTED_SEAT_OFFERS_MAX: usize = 200;

/// The page of an entry waits so long for its position in the waiting list, and else omits it.
pub(crate) const LIST_POSITION_TIMEOUT: Duration = Duration::from_secs(2);
