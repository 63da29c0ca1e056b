//! Configuration, arguments, results and errors of the queue. Only data.

use crate::storage_checks::accepted_risks::AcceptedRisks;
use common::http::Refusal;
pub use common::secrets::Secret;
use region_api::{
    Code, ConcertName, Entry, IdentityHash, RegionName, ReservationId, TierPreferences, UserHash,
};
use std::time::Duration;
use uuid::Uuid;

/// How to reach Redis, and how joins are gathered into batches.
#[derive(Debug, Clone)]
pub struct QueueConfig {
    /// `redis://host:port` of the server and its replicas, or of some nodes of a Redis Cluster.
    pub urls: Vec<String>,
    /// Redis user; `None` for the default one.
    pub username: Option<String>,
    /// Password of the user.
    pub password: Option<Secret>,
    /// Authority of the servers' certificates. With it, all connections use TLS.
    pub ca_file: Option<std::path::PathBuf>,
    /// Whether the servers form a Redis Cluster.
    pub cluster: bool,
    /// Number of replicas that must confirm a join before it is answered.
    pub wait_replicas: u32,
    /// Unsafe settings with which a server still gets joins.
    pub accepted_risks: AcceptedRisks,
    /// Longest wait for an answer of Redis. The outcome of a join is unknown after that.
    pub response_timeout: Duration,
    /// Most joins in a batch.
    pub batch_items_max: usize,
    /// How long a batch may wait for more joins. A single join is never delayed.
    pub batch_wait_max: Duration,
    /// Most joins of this node that wait for Redis. More are refused as overloaded.
    pub inflight_max: usize,
}

impl QueueConfig {
    /// Default configuration for the single server at `url`.
    pub fn single(url: impl Into<String>) -> Self {
        Self {
            urls: vec![url.into()],
            username: None,
            password: None,
            ca_file: None,
            cluster: false,
            wait_replicas: 0,
            accepted_risks: AcceptedRisks::default(),
            response_timeout: Duration::from_millis(crate::limits::REDIS_RESPONSE_TIMEOUT_MS),
            batch_items_max: 2_000,
            batch_wait_max: Duration::from_millis(2),
            inflight_max: 50_000,
        }
    }
}

/// Identifies the queue of a concert.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct ConcertQueue {
    /// The region database's number of the concert.
    pub concert_id: i32,
    /// Number of queue shards, fixed when the concert was created.
    pub shards: u16,
}

/// A buyer's request for tickets, as the queue stores it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct QueueItem {
    /// Keyed hash of the user.
    pub user: UserHash,
    /// Idempotency key, chosen by the client.
    pub request_id: Uuid,
    /// Number of tickets, 1..=100.
    pub quantity: u8,
    /// Packed numbers of up to 8 tiers, passes or trips, in order of preference.
    pub tiers: TierPreferences,
    /// The buyer also accepts fewer tickets, down to one.
    pub any_quantity: bool,
    /// Keyed hash of the identity document, where the concert asks for one.
    pub identity: Option<IdentityHash>,
}

/// A successful join: the buyer's entry, new or existing.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AcceptedJoin {
    /// The user's entry.
    pub entry: Entry,
    /// When it was stored, by Redis's clock, milliseconds since 1970.
    pub arrival_ms: u64,
    /// Content of the entry. For an existing entry this is the item of the first join. Its
    /// identity is contained only if the repeated join has the same one.
    pub item: QueueItem,
    /// Whether the entry is new.
    pub outcome: JoinOutcome,
}

impl AcceptedJoin {
    /// Contents of the reservation's signed id.
    pub fn into_id(self, region: &RegionName, concert: &ConcertName) -> ReservationId {
        ReservationId {
            region: region.clone(),
            concert: concert.clone(),
            entry: self.entry,
            arrival_ms: self.arrival_ms,
            user: self.item.user,
            quantity: self.item.quantity,
            tiers: self.item.tiers,
            any_quantity: self.item.any_quantity,
            identity: self.item.identity,
        }
    }
}

/// Whether a join created its entry.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum JoinOutcome {
    /// The entry is new and durable.
    Fresh,
    /// The user has an undecided or held entry already, of this or of another request.
    Repeat,
    /// The same request has joined before, and its reservation has ended.
    Final,
}

/// Why a join was refused.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum JoinError {
    /// The request id was used before with other content. Nothing was stored.
    #[error("this request_id was used with other content")]
    Conflict,
    /// The user must wait after two holds that were not paid, or after a voided reservation.
    /// Nothing was stored.
    #[error("too soon after the last reservation; wait {0:?}")]
    CoolDown(Duration),
    /// Redis has no valid generation of this shard: it is new, was emptied, or was restored from an
    /// older copy. Nothing was stored. Begin a generation, then try again.
    #[error("queue shard {shard} has no current generation")]
    NoGeneration {
        /// Number of the shard.
        shard: u16,
    },
    /// Too many joins wait for Redis. Nothing was stored.
    #[error("too many joins wait for the queue")]
    Overloaded,
    /// Redis cannot be reached or has refused the join. Nothing was stored.
    #[error("the queue is unavailable: {0}")]
    Unavailable(String),
    /// Redis did not confirm the join, which may be stored. Repeat it with the same request id.
    #[error("the queue did not confirm the join: {0}")]
    Unknown(String),
}

impl From<QueueError> for JoinError {
    fn from(error: QueueError) -> Self {
        match error {
            QueueError::Unknown(text) => Self::Unknown(text),
            error => Self::Unavailable(error.to_string()),
        }
    }
}

/// An entry as the allocator reads it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct QueueEntry {
    /// Shard, generation and sequence number.
    pub entry: Entry,
    /// Time of the join by Redis's clock, milliseconds since 1970.
    pub arrival_ms: u64,
    /// Content of the entry.
    pub item: QueueItem,
}

/// State of a queue shard in Redis.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ShardState {
    /// Number of the shard.
    pub shard: u16,
    /// Current generation.
    pub generation: u16,
    /// First sequence number that the stream still contains; `tail_seq + 1` if it is empty.
    pub head_seq: u64,
    /// Last sequence number that was assigned.
    pub tail_seq: u64,
    /// Arrival of the last entry, milliseconds since 1970.
    pub tail_arrival_ms: u64,
}

/// Where the reading of a queue shard continues.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ReadPosition {
    /// Number of the shard.
    pub shard: u16,
    pub generation: u16,
    /// Entries up to this sequence number are left out.
    pub after_seq: u64,
}

/// A sequence number of a queue shard that was assigned.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AssignedSequence {
    /// Number of the shard.
    pub shard: u16,
    /// Its generation; 0 if nothing is known.
    pub generation: u16,
    /// The number.
    pub sequence: u64,
}

/// Why an operation other than a join failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum QueueError {
    /// The configuration is contradictory.
    #[error("configuration of the queue: {0}")]
    Config(String),
    /// The server would lose entries that it has confirmed.
    #[error("Redis at {server} must not be used for the queue: {problem}")]
    Unfit {
        /// Address of the server.
        server: String,
        /// The setting, its value and the required value.
        problem: String,
    },
    /// Redis cannot be reached or has refused the operation. Nothing was changed.
    #[error("the queue is unavailable: {0}")]
    Unavailable(String),
    /// Redis did not confirm the operation, which may have happened. It can be repeated safely.
    #[error("the queue did not confirm the operation: {0}")]
    Unknown(String),
    /// Redis has returned data that this version cannot read.
    #[error("the queue contains unreadable data: {0}")]
    Corrupt(&'static str),
}

/// An entry whose reservation has ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct FinalEntry {
    /// Keyed hash of the user.
    pub user: UserHash,
    /// The entry. Ignored if the user has a newer one.
    pub entry: Entry,
    /// How the reservation ended.
    pub outcome: FinalOutcome,
}

/// How a reservation ended, as far as it affects the next join of its user.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FinalOutcome {
    /// Sold or refunded: the user may join again at once.
    Done,
    /// The hold expired or was cancelled. After the second one the user must wait.
    Lapsed,
    /// Voided because of too many polls: the user must wait.
    Voided,
    /// Rejected, or cancelled in the queue. From the eighth time on the user must wait, because
    /// each leaves a row that the allocator reads again.
    Unserved,
}

/// How many entries a shard had at a time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ArrivalSample {
    /// Time by Redis's clock, milliseconds since 1970.
    pub arrival_ms: u64,
    /// Generation at that time.
    pub generation: u16,
    /// Last sequence number that was assigned before that time.
    pub sequence: u64,
}

/// State of the connections to Redis.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct QueueHealth {
    /// All servers that hold queue shards.
    pub servers: Vec<ServerHealth>,
    /// Whether all shards can store joins.
    pub ready: bool,
    /// Joins of this node that wait for Redis.
    pub joins_in_flight: usize,
}

/// State of the connection to one Redis server.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ServerHealth {
    /// `host:port`.
    pub address: String,
    /// Whether the server is connected.
    pub up: bool,
    /// Whether joins fail because too few replicas can confirm them.
    pub lacks_replicas: bool,
    /// Why it is not up, or a warning although it is.
    pub note: Option<String>,
}

impl From<QueueError> for Refusal {
    fn from(error: QueueError) -> Self {
        Self::unavailable("the queue is unavailable", error)
    }
}

impl From<JoinError> for Refusal {
    fn from(error: JoinError) -> Self {
        match error {
            JoinError::Conflict => {
                Self::new(Code::Conflict, "request_id: was used before with other content")
            }
            JoinError::CoolDown(wait) => {
                let detail = "too soon after two unpaid holds, or many cancelled or voided joins";
                Self::new(Code::RateLimited, detail).retry(wait)
            }
            JoinError::NoGeneration { .. } => {
                Self::unavailable("the queue is being set up; nothing was stored", error)
            }
            JoinError::Overloaded => Self::overloaded("the queue is full"),
            JoinError::Unavailable(cause) => {
                Self::unavailable("the queue is unavailable; nothing was stored", cause)
            }
            JoinError::Unknown(cause) => {
                let detail = "the queue did not confirm the join; retry with the same request_id";
                Self::unavailable(detail, cause).unknown()
            }
        }
    }
}
