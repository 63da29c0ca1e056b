//! The operators' API: status of a node, health checks, demand in the queue, and the bodies of
//! `accept-books` and `refund-order`.

use crate::body::{Checked, InvalidField};
use crate::limits;
use crate::names::{ConcertName, RegionName, TierName};
use crate::units::Timestamp;
use crate::wire::concert::ConcertState;
use crate::wire::ticket_copies::BackupStatus;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

/// Answer to `GET /v1/status`.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct NodeStatus {
    /// Region of the node.
    pub region: RegionName,
    /// Name of the node.
    pub node: String,
    /// Version of its program.
    pub version: String,
    /// Its roles: `intake`, `allocator`, `recycler`.
    pub roles: Vec<String>,
    /// Whether this node is one of the region's allocators at the moment.
    pub allocating: bool,
    /// Whether an operator stopped new reservations on this node or in the whole region.
    pub draining: bool,
    /// Whether the node accepts reservations.
    pub ready: bool,
    /// Reasons why the node is not ready.
    pub missing: Vec<String>,
    /// Risks with which the node still sells.
    #[serde(default)]
    pub warnings: Vec<String>,
    /// Faults of this node and of the servers that it uses.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub findings: Vec<ServerFinding>,
    /// Identity of the region's database.
    pub identity: Option<Uuid>,
    /// Last contact with an arbiter; null in a standalone region.
    pub last_arbiter_contact: Option<Timestamp>,
    /// Contact with the arbiters; absent in a standalone region.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub arbiter: Option<ArbiterContactStatus>,
    /// The backup region, and the age of the copies in this one.
    #[serde(default)]
    pub backup: BackupStatus,
    /// Load and capacity of the region's intake.
    pub intake: IntakeStatus,
    /// Concerts that are halted, active, new or about to open, up to a limit; with `?concert=`,
    /// that one.
    pub concerts: Vec<ConcertStatus>,
    /// Tickets of the concerts on sale that are not listed, up to 30 seconds old.
    #[serde(default)]
    pub other_concerts: TicketSums,
    /// Time of this status.
    pub as_of: Timestamp,
}

/// A fault that a node or an arbiter has measured.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ServerFinding {
    /// The part that has the fault.
    pub kind: ServerFindingKind,
    /// Whether a person must act now.
    pub is_urgent: bool,
    /// The measurement or the error, in words.
    pub cause: String,
}

/// The subject of a [`ServerFinding`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum ServerFindingKind {
    /// PostgreSQL answers with SQLSTATE 53100.
    DatabaseFull,
    /// A disk has little room left.
    Disk,
    /// Other clocks contradict that of the database.
    Clock,
    /// The mail server accepts no mails.
    Mail,
    /// Most calls of a standalone region to the payment provider fail.
    Provider,
    /// A certificate expires soon, or has expired.
    Certificate,
    /// Refunds have failed.
    Refunds,
    /// A concert demands a check for humans, which cannot be verified. The cause begins with the
    /// concert's name and a colon.
    HumanCheck,
    /// Most holds of a concert end unpaid while buyers wait. The cause begins in the same way.
    UnpaidHolds,
    /// A kind of a later release.
    #[serde(other)]
    Other,
}

/// Tickets of some concerts in one region.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct TicketSums {
    /// Number of concerts.
    pub concerts: u64,
    /// Tickets that can be put on hold.
    pub available: i64,
    /// Tickets on hold.
    pub held: i64,
    /// Tickets sold and not refunded.
    pub sold: i64,
}

impl std::iter::Sum for TicketSums {
    fn sum<I: Iterator<Item = Self>>(parts: I) -> Self {
        parts.fold(Self::default(), |sum, part| Self {
            concerts: sum.concerts + part.concerts,
            available: sum.available + part.available,
            held: sum.held + part.held,
            sold: sum.sold + part.sold,
        })
    }
}

/// Load and capacity of a region's intake. Edges use it to send buyers to another region when this
/// one is full.
#[derive(Debug, Clone, Copy, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct IntakeStatus {
    /// Undecided reservations of all concerts.
    pub queue: u64,
    /// At this number of undecided reservations, joins are refused.
    pub queue_max: u64,
    /// Joins per second that all nodes of the region can accept together; null if not configured.
    pub capacity_per_s: Option<f64>,
    /// Joins that this node has refused since its start because the region was full.
    pub refused: u64,
}

/// A region's contact with the arbiters, as the answering node knows it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ArbiterContactStatus {
    /// Whether this node's last request to an arbiter succeeded. One node of a region sends them.
    pub connected: bool,
    /// Address of the leader, if known.
    pub leader_url: Option<String>,
    /// The region's last contact.
    pub last_contact: Option<Timestamp>,
    /// Newest incarnation of the arbiters that the region knows: a restore from a backup begins a
    /// new one.
    pub incarnation: u64,
    /// Number of the region's registration; 0 before the first.
    pub epoch: u64,
    /// Identity of the database: system, timeline, copy.
    pub identity: Option<String>,
    /// Whether this database is the registered one.
    pub registered: bool,
    /// How long the region will continue to hold tickets without contact; null without a limit.
    pub autonomy_left_ms: Option<u64>,
    /// Whether the region holds tickets for new buyers.
    pub holding: bool,
    /// Why the sale is halted and what an operator can do; null if it is not.
    pub halted: Option<String>,
}

/// A concert in one region.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct ConcertStatus {
    /// Name of the concert.
    pub concert: ConcertName,
    /// State of its sale.
    pub state: ConcertState,
    /// Version of its definition.
    pub version: i64,
    /// Commit sequence: number of transactions that moved tickets of this concert.
    pub commit_seq: i64,
    /// Why the sale is halted; null if it is not.
    pub halted: Option<String>,
    /// Whether this node decides the concert's queue at the moment.
    #[serde(default)]
    pub allocating: bool,
    /// Undecided reservations, in the queue and in the deferred queue.
    pub queued: u64,
    /// Reservations in the deferred queue.
    #[serde(rename = "waitlist")]
    pub deferred_queue: u64,
    /// Queue shards.
    pub shards: Vec<ShardStatus>,
    /// Tickets, one element per tier.
    pub pools: Vec<PoolStatus>,
}

/// A shard of a concert's queue.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ShardStatus {
    /// Number of the shard.
    pub shard: u16,
    /// Current generation.
    pub generation: u16,
    /// Last sequence number that was decided.
    pub cursor_seq: u64,
    /// Last sequence number that was assigned.
    pub tail_seq: u64,
    /// Generations of which Redis lost entries.
    pub lost_generations: Vec<u16>,
}

/// Ticket counters of one tier in one region, as the quota protocol defines them. They never
/// decrease.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct QuotaCounters {
    /// Tickets ever granted to the region.
    pub granted: i64,
    /// Tickets ever returned to the pool.
    pub returned: i64,
    /// Tickets ever put on hold.
    pub held_in: i64,
    /// Tickets whose hold ended without a sale.
    pub released: i64,
    /// Tickets ever sold.
    pub sold: i64,
    /// Tickets ever refunded.
    pub refunded: i64,
}

impl QuotaCounters {
    /// Tickets on hold now.
    pub fn held(&self) -> i64 {
        self.held_in - self.released - self.sold
    }

    /// Tickets that may be held now.
    pub fn available(&self) -> i64 {
        self.granted - self.returned - self.held_in + self.released + self.refunded
    }
}

/// Tickets of one tier in one region.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct PoolStatus {
    /// Name of the tier.
    pub tier: TierName,
    /// Cumulative counters.
    #[serde(flatten)]
    pub columns: QuotaCounters,
    /// Sold tickets that are not yet added to `sold`.
    pub sales_to_roll_up: i64,
    /// Tickets on hold, without those in `sales_to_roll_up`.
    pub held: i64,
    /// Tickets that may be held now.
    pub available: i64,
}

/// Answer to `GET /healthz`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct HealthAnswer {
    /// Always `alive`.
    pub status: HealthStatus,
}

/// The only value of [`HealthAnswer::status`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum HealthStatus {
    /// The program answers.
    Alive,
}

/// Answer to `GET /readyz`, with status `200` if ready and `503` otherwise.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ReadinessAnswer {
    /// Whether the node accepts reservations.
    pub ready: bool,
    /// Reasons why the node is not ready, in words.
    pub missing: Vec<String>,
}

/// Answer to `GET /v1/queue?concert=`: the tickets that undecided queue entries ask for.
///
/// `ops verify` uses it to find tickets that are available in one region while buyers wait for them
/// in another.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct QueueDemand {
    /// Name of the concert.
    pub concert: ConcertName,
    /// Region of the queue.
    pub region: RegionName,
    /// Number of entries that were read.
    pub requests: u64,
    /// Whether all entries were read. Of a long queue only the head is.
    pub complete: bool,
    /// Demand by accepted tiers.
    #[serde(rename = "wishes")]
    pub by_tiers: Vec<TierDemand>,
}

/// The queue entries that accept the same tiers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct TierDemand {
    /// Tier numbers in order of preference. A trip's number is two values above 127.
    pub tiers: Vec<u8>,
    /// Number of entries.
    pub requests: u64,
    /// Fewest tickets that one of them accepts.
    pub least: u64,
}

/// Body of `POST /v1/concerts/{concert}/accept-books`: continues a sale that was halted because the
/// database seemed to be an older copy.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct AcceptBooksRequest {
    /// Why the database is the right one. Stored for ever.
    pub reason: String,
}

impl Checked for AcceptBooksRequest {
    fn check(&self) -> Result<(), InvalidField> {
        check_reason(&self.reason)
    }

    fn clean_texts(&mut self) {
        self.reason = crate::title::clean_paragraphs(&self.reason);
    }
}

pub(super) fn check_reason(reason: &str) -> Result<(), InvalidField> {
    if reason.trim().is_empty() {
        return Err(InvalidField::new("reason", "must say why"));
    }
    if reason.len() > limits::REASON_MAX_BYTES {
        let message = format!("longer than {} bytes", limits::REASON_MAX_BYTES);
        return Err(InvalidField::new("reason", message));
    }
    Ok(())
}
