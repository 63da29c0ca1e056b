//! `GET /v1/queues/{region}/{concert}`: one document for all who wait.

use super::TierAvailability;
use crate::names::TierName;
use crate::units::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// How far a region has served a concert's queue. It is the same for all buyers, and tells each
/// when to poll.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct QueueProgress {
    /// Changes with every event that may concern all who wait, such as a pause or lost entries.
    pub epoch: u32,
    /// Up to 32 ascending pairs: a time in milliseconds since 1970, and the waiting buyers who
    /// arrived before it. Interpolate between them.
    #[schema(value_type = Vec<Vec<u64>>)]
    pub ahead: Vec<[u64; 2]>,
    /// Speed of the queue; 0 while it stands still, or waits for holds to end.
    pub decided_per_s: f64,
    /// The tiers that need no code.
    pub tiers: Vec<TierProgress>,
    /// For each queue shard, the entries that still wait in it.
    pub undecided: Vec<UndecidedEntries>,
    /// Shortest pause between two reads that no cache answers.
    pub poll_after_ms: u64,
    /// Time of the data.
    pub as_of: Timestamp,
}

/// How far one tier is served.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct TierProgress {
    /// Name of the tier.
    pub tier: TierName,
    /// How many tickets are left.
    pub availability: TierAvailability,
    /// Set while the tier is all on hold, as in the concert.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub on_hold_until: Option<Timestamp>,
    /// Latest arrival of a buyer who got a hold, milliseconds since 1970; 0 before the first hold.
    pub last_served_arrival_ms: u64,
    /// Changes with every hold. It is not a count.
    pub holds: u32,
    /// Pairs of a number of tickets and an arrival: a later buyer who needs at least as many is not
    /// next. Missing unless smaller orders have passed a crowd.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schema(value_type = Vec<Vec<u64>>)]
    pub fronts: Vec<[u64; 2]>,
}

/// Consecutive entries of a queue shard.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct UndecidedEntries {
    /// First sequence number.
    pub from: u64,
    /// Last sequence number; missing unless later ones are rejected.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub to: Option<u64>,
}

/// The values with which a buyer far back follows the queue's progress instead of polling.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ProgressLink {
    /// Path of the document, valid in every region.
    pub url: String,
    /// The document's `epoch` at the time of this answer.
    pub epoch: u32,
    /// Time of the join, milliseconds since 1970.
    pub arrival_ms: u64,
    /// Index into the document's `undecided`.
    pub shard: u16,
    /// Sequence number in that shard; null once the buyer is in the deferred queue.
    pub sequence: Option<u64>,
}
