//! All limits of the arbiter, with their reasons.

use std::time::Duration;

pub use arbiter_common::limits::*;
pub use arbiter_console::limits::*;
pub use arbiter_raft::limits::*;
pub use arbiter_state::limits::*;

/// Concerts that one request for the list looks at: a few milliseconds of the node's thread.
pub(crate) const CONCERTS_SEARCHED_MAX: usize = 10_000;

/// Room in a write-off for the sales of each tier that exists: the longest names and numbers.
pub(crate) const WRITE_OFF_TIER_SIZE_BYTES: usize = 200;

/// The same for each seat: a number of six digits and a comma.
pub(crate) const WRITE_OFF_SEAT_SIZE_BYTES: usize = 7;

/// A command with seats in the program's log. The sets of a stadium would fill a megabyte.
pub(crate) const LOGGED_SEATS_COMMAND_MAX_CHARS: usize = 4_000;

/// Time after an election until all nodes have sent vitals: one wait at the former leader, and the
/// pause before a repetition.
pub(crate) const NODES_FIND_LEADER_MS: u64 = arbiter_api::limits::VITALS_WAIT_MS + 1_000;

/// How long the first use of a new format waits for servers to show their support: longer than
/// that time, and well below the timeout of `ops`.
pub(crate) const SUPPORT_WAIT: Duration = Duration::from_secs(4);

/// Wait for the tickets that the lower limit of a code takes back. Commands wait for 10 s.
pub(crate) const LOWER_LIMIT_WAIT: Duration = Duration::from_secs(5);
/// Wait for the seats that a move takes from regions. Commands wait for 10 s.
pub(crate) const SEAT_RECALL_WAIT: Duration = Duration::from_secs(5);
/// Pause between two checks of these seats. Each renews their claim.
pub(crate) const SEAT_RECALL_PAUSE: Duration = Duration::from_millis(100);
/// Wait for regions to say which of them are sold or held: shorter than a claim lasts.
pub(crate) const TAKEN_SEATS_WAIT: Duration = Duration::from_secs(1);
/// Pause between two checks of the pool of a limit: about one round trip to a far region.
pub(crate) const LOWER_LIMIT_PAUSE: Duration = Duration::from_millis(200);

/// Wait for the regions' held seats. A node waits 2 s for the free seats that depend on them.
pub(crate) const HELD_SEATS_WAIT: Duration = Duration::from_secs(1);

/// Interval between two looks during that wait.
pub(crate) const SUPPORT_POLL: Duration = Duration::from_millis(100);

/// Wait for a backup region to count its copies before a write-off. Commands wait for 10 s.
pub(crate) const COPIES_WAIT: Duration = Duration::from_secs(5);

/// Wait for the regions before a deletion, and again after the close. Commands wait for 10 s.
pub(crate) const DELETION_STEP_TIMEOUT: Duration = Duration::from_millis(4500);

/// Open calls of the console to the regions: ten people who each ask six regions.
pub(crate) const OPEN_CALLS_MAX: usize = 64;

/// How long a call waits for a node: nodes find a new leader within this time.
pub(crate) const CALL_TAKEN_TIMEOUT: Duration = Duration::from_millis(NODES_FIND_LEADER_MS);

/// When a channel should repeat that call. Regions return tickets within a round trip.
pub(crate) const CHANNEL_RETRY_AFTER: Duration = Duration::from_secs(1);

/// Tokens of channels. Each call is compared with all of them.
pub(crate) const CHANNEL_TOKENS_MAX: usize = 1_000;

/// Requests waiting for the node's thread. Further requests are refused and further raft messages
/// dropped.
pub(crate) const REQUESTS_WAITING_MAX: usize = 4_096;

/// Requests handled in one transaction. A full queue costs only a few disk syncs.
pub(crate) const REQUESTS_PER_TURN_MAX: usize = 1_024;

/// Ticks repeated after the process was suspended: less than an election timeout.
pub(crate) const TICKS_CAUGHT_UP_MAX: u32 = 5;

/// Waiting heartbeats of one region: one for each node, and some of broken connections.
pub(crate) const POLLS_PER_REGION_MAX: usize = 8;

/// How long a client waits for a proposal. An election takes two seconds.
pub(crate) const PROPOSAL_WAIT_MAX_MS: u64 = 5_000;

/// Interval between two attempts of a linearizable read.
pub(crate) const READ_RETRY_MS: u64 = 300;

/// How long a linearizable read may take in total.
pub(crate) const READ_WAIT_MAX_MS: u64 = 3_000;

/// TLS handshakes under way at one port. A further one evicts about the oldest, so an attacker
/// needs this many connections per round trip to disturb others.
pub(crate) const HANDSHAKES_MAX: usize = 2_048;

/// Open connections of one role, for instance of all nodes of one region. A node needs a few.
pub(crate) const CONNECTIONS_PER_ROLE_MAX: usize = 512;

/// Open connections at one port whose clients have no certificate with a role. Those without a
/// valid token are evicted when there are more.
pub(crate) const CONNECTIONS_WITHOUT_ROLE_MAX: usize = 1_024;

/// Open files that an arbiter needs under attack: handshakes and anonymous connections of two
/// ports, and a few thousand connections of regions.
pub(crate) const OPEN_FILES_MIN: u64 = 16_384;

/// A TLS handshake must be complete this long after the connection opened: time to repeat a lost
/// packet twice.
pub(crate) const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(5);

/// Time for a request's headers, from the handshake or the previous response. Arbiters and regions
/// send a request each second.
pub(crate) const HEADER_TIMEOUT: Duration = Duration::from_secs(30);

/// Size of request line and headers.
pub(crate) const HEADER_SIZE_MAX_BYTES: usize = 16 * 1024;

/// Time for the remaining requests during shutdown.
pub(crate) const DRAIN_TIMEOUT: Duration = Duration::from_secs(5);

/// Time to connect to another arbiter.
pub(crate) const PEER_CONNECT_TIMEOUT: Duration = Duration::from_secs(1);

/// Bytes for which a request with raft messages may take a millisecond longer: 8 Mbit/s.
/// A snapshot or a write-off is a single message that grows with the concerts.
pub(crate) const PEER_BYTES_PER_MS: u64 = 1_000;

/// Time for a request with a snapshot, in addition to that for its size: 64 MiB at 2 Mbit/s.
pub(crate) const PEER_SNAPSHOT_TIMEOUT: Duration = Duration::from_mins(5);

/// Messages waiting for one arbiter. The oldest are dropped above it; raft sends them again.
pub(crate) const PEER_QUEUE_MAX: usize = 1_024;

/// Size of a request with raft messages, unless it has only one.
pub(crate) const PEER_BATCH_MAX_BYTES: usize = 1024 * 1024;

/// How long a leader waits during shutdown until another one has taken over.
pub(crate) const LEADERSHIP_TRANSFER_TIMEOUT: Duration = Duration::from_secs(3);

/// Pause after a failed request to another arbiter: less than a heartbeat.
pub(crate) const PEER_RETRY_PAUSE: Duration = Duration::from_millis(50);

/// Raft messages in one request. A sender's queue is shorter.
pub(crate) const RAFT_MESSAGES_PER_REQUEST_MAX: usize = 2 * PEER_QUEUE_MAX;

/// Interval between two attempts to finish a recovery. Each is a log entry.
pub(crate) const FINISH_RECOVERY_RETRY_MS: u64 = 5_000;

/// Personal tokens. Each request is compared with all of them.
pub(crate) const OPERATORS_MAX: usize = 1_000;

/// Open connections at the console's public port. Those without a session are evicted above it.
pub(crate) const CONSOLE_CONNECTIONS_MAX: usize = 2_048;

/// Members' requests in progress there. Each may take one of a follower's connections at the
/// leader, most of which must stay free for raft.
pub(crate) const CONSOLE_MEMBER_REQUESTS_MAX: usize = 64;

/// An upload counts as one more request for each of these, so that all together hold 256 MiB.
pub(crate) const CONSOLE_BYTES_PER_REQUEST: u64 = 4 * 1024 * 1024;

/// Requests without a session in progress there. Only sign-ins need them.
pub(crate) const CONSOLE_STRANGER_REQUESTS_MAX: usize = 4;

/// Least time of such a request: at most 100 a second reach the leader, and 25 of one network.
pub(crate) const CONSOLE_STRANGER_TURN: Duration = Duration::from_millis(40);

/// Lines in which they wait, by network. With all of them full, a turn comes after 2.6 s.
pub(crate) const CONSOLE_STRANGER_LINES: usize = 256;

/// Their bodies: a new passkey has a few kilobytes. All connections together hold 128 MiB.
pub(crate) const CONSOLE_STRANGER_BODY_MAX_BYTES: usize = 64 * 1024;

/// How long a browser's request waits for a leader: several elections.
pub(crate) const CONSOLE_LEADER_WAIT: Duration = Duration::from_secs(15);

/// Interval between two attempts during that wait.
pub(crate) const CONSOLE_LEADER_POLL: Duration = Duration::from_millis(200);

/// Longest silence of a leader that has such a request: more than any export takes.
pub(crate) const CONSOLE_RELAY_TIMEOUT: Duration = Duration::from_mins(15);
