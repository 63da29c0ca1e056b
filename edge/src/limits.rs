//! All fixed limits of the edge, each with its reason. Limits that an operator may change are in
//! `config`.

use std::time::Duration;

/// Maximum size of a UDP answer, in bytes: fits an IPv6 packet of 1,280 bytes without fragmentation
/// (DNS flag day 2020).
pub(crate) const UDP_ANSWER_MAX_BYTES: usize = 1232;
/// UDP answer size that every resolver accepts without EDNS, in bytes (RFC 1035 §4.2.1).
pub(crate) const UDP_ANSWER_PLAIN_BYTES: usize = 512;
/// Maximum size of a TCP answer, in bytes: the length prefix has 16 bits.
pub(crate) const TCP_ANSWER_MAX_BYTES: usize = 65_535;
/// Maximum size of a query, in bytes. The longest name with all known options needs below 600.
pub(crate) const QUERY_MAX_BYTES: usize = 4096;
/// Records read in one query: a normal one has an OPT record and at most a TSIG.
pub(crate) const QUERY_RECORDS_MAX: usize = 16;
/// Regions of one edge: shares and rankings are arrays of this size.
pub(crate) const REGIONS_MAX: usize = 64;
/// Fixed names in a zone. The edge serves one sale.
pub(crate) const ZONE_NAMES_MAX: usize = 10_000;
/// Networks with preferred regions: each costs up to 128 nodes of a binary trie.
pub(crate) const OVERRIDES_MAX: usize = 100_000;
/// Aliases followed inside the zone; ends loops.
pub const CNAME_DEPTH_MAX: usize = 8;
/// Datagrams per system call: 32 take about 100 µs, so no answer waits long.
pub(crate) const UDP_BATCH: usize = 32;
/// Receive buffer of each UDP socket, in bytes: half a second of a burst while its thread is not
/// scheduled.
pub(crate) const UDP_RECEIVE_BUFFER_BYTES: usize = 4 << 20;
/// Slots of the response-rate limiter, 8 bytes each. Networks that share a slot share a limit, so
/// there are many.
pub(crate) const RATE_SLOTS: usize = 1 << 17;
/// Maximum body on the admin port, in bytes: a load report has below 300.
pub(crate) const ADMIN_BODY_MAX_BYTES: usize = 16 * 1024;
/// Shortest token of operators: sixteen random characters cannot be guessed over a network.
pub(crate) const ADMIN_TOKEN_MIN_BYTES: usize = 16;
/// Maximum status of a region, in bytes: it lists every concert.
pub(crate) const STATUS_MAX_BYTES: usize = 4 << 20;
/// HAProxy's buffer for a request, in bytes: a node's largest body (16 KiB), its headers, and 1 KiB
/// that HAProxy keeps free. HAProxy waits for a body only while the buffer has room.
pub(crate) const HAPROXY_BUFFER_BYTES: usize = 32 * 1024;
/// Maximum headers of a request with a body, in bytes. With HAProxy's overhead of 8 bytes for each
/// of up to 101 headers they leave room for the largest body. Browsers send below 4 KiB.
pub(crate) const HAPROXY_HEADERS_MAX_BYTES: usize = 14 * 1024;
/// Time that HAProxy waits for a request's body, in milliseconds: enough to repeat two packets of a
/// phone on a bad line. Meanwhile the request takes one of HAProxy's buffers and nothing of a node.
pub(crate) const HAPROXY_BODY_WAIT_MS: u64 = 4_000;
/// Time for a TLS handshake, and for a client that does not read its answer, in seconds.
pub(crate) const HAPROXY_SLOW_CLIENT_S: u64 = 10;
/// Idle timeout of the frontend before shop and console, in seconds: longer than any of theirs.
pub(crate) const HAPROXY_ENTRANCE_IDLE_S: u64 = 600;
/// Share of `connections_max` from which HAProxy is crowded. The rest is for the buyers who arrive
/// until its reload.
pub(crate) const HAPROXY_CROWDED_PERCENT: u64 = 90;
/// Idle timeout of a crowded HAProxy, in seconds. Buyers at the head of a queue poll sooner.
pub(crate) const HAPROXY_CROWDED_IDLE_S: u64 = 10;
/// Time with few connections until the long idle timeout returns. A reload resets the counters per
/// client, so this is as long as their longest window.
pub(crate) const HAPROXY_CALM_TIME: Duration = Duration::from_mins(10);
/// Limits of an IPv6 /48, as a multiple of one client's. Anybody can get a /48, with 256 times a
/// client's /56, for free; a mobile carrier may have 65,000 phones in one.
pub(crate) const HAPROXY_SITE_FACTOR: u32 = 8;
/// Time for a node's answer to HAProxy's check of readiness, in seconds. Three checks end before
/// the 10 s after which other regions take the region of a hanging node for lost.
pub(crate) const HAPROXY_READY_CHECK_S: u32 = 2;
/// The same for the check that a node lives. Longer, because its failure cuts payments.
pub(crate) const HAPROXY_ALIVE_CHECK_S: u32 = 3;
/// The same for the last resort: three checks take as long as HAProxy waits for any answer.
pub(crate) const HAPROXY_LAST_RESORT_CHECK_S: u32 = 20;
/// Time after `health.timeout_ms` in which a late answer still counts. With the defaults it ends
/// before the ten failed checks that take a silent region out.
pub(crate) const CHECK_LATE_MAX: Duration = Duration::from_secs(7);
/// Time to open a connection for a check: over TLS three round trips to the other side of the
/// world, and one repeated packet.
pub(crate) const CHECK_CONNECT_TIMEOUT: Duration = Duration::from_secs(3);
/// Between two looks at the names in the configuration, whose time to live counts in seconds.
pub(crate) const NAME_CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// Shortest time for which the address of a name is used: a change takes a reload.
pub(crate) const NAME_LIFE_MIN: Duration = Duration::from_secs(5);
/// Time until a name that was not found is looked up again.
pub(crate) const NAME_RETRY: Duration = Duration::from_secs(10);
/// Failed checks in a row until a region that was never up counts as down: an edge that has just
/// started may itself be slow.
pub(crate) const FIRST_CHECKS_BAD: u32 = 3;
/// Answers up to this multiple of their query's size on the wire are not rate-limited: an attacker
/// with a forged source address gains little over sending packets to the victim directly.
pub(crate) const UNLIMITED_AMPLIFICATION: usize = 2;
/// Size of a packet's IPv4 and UDP headers, in bytes.
pub(crate) const PACKET_HEADER_BYTES: usize = 28;
/// Distinct records in a geo database: a city file has some hundred thousand.
pub(crate) const GEO_RECORDS_MAX: usize = 4_000_000;

/// Between two lookups of a proxy's names. Their time to live does not count: Docker gives ten
/// minutes to the address of a container that may be replaced at any time.
pub(crate) const PROXY_LOOKUP_INTERVAL: Duration = Duration::from_secs(2);
/// Time for the requests under way when a proxy stops. Kubernetes kills a pod after 30 s.
pub(crate) const PROXY_STOP_TIMEOUT: Duration = Duration::from_secs(20);
/// Open files that HAProxy needs for listeners, threads and health checks.
pub(crate) const PROXY_RESERVED_FILES: u64 = 256;
