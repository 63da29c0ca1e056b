//! Requests to the node's thread, and their replies.

use std::{collections::BTreeMap, sync::Arc, time::Instant};

use arbiter_api::{ConcertOrder, PoolStock, ProviderCalls, ReplyMeta};
use quota_protocol::{
    DatabaseIdentity, Epoch, Incarnation, PoolId, RegionId, RegionReport, Tickets,
    wire::SyncResponse,
};
use tokio::sync::oneshot;

use super::{NodeUnavailable, NodeView, PeerMessages, ReadConsistency};
use crate::{
    log_entry::EntryPayload,
    raft::{LogPosition, MembershipChange, MembershipRefused},
    state::AppliedEntry,
};

pub(super) type ReplySender<T> = oneshot::Sender<Result<T, NodeUnavailable>>;
pub(super) type ReadCallback = Box<dyn FnOnce(Result<&NodeView<'_>, NodeUnavailable>) + Send>;

pub(super) enum NodeRequest {
    Raft(PeerMessages),
    Unreachable(u64),
    SnapshotSent { to: u64, arrived: bool },
    Propose { payload: Box<EntryPayload>, reply: ReplySender<(LogPosition, AppliedEntry)> },
    Heartbeat(Box<(RegionHeartbeat, ReplySender<HeartbeatReply>)>),
    Read { consistency: ReadConsistency, read: ReadCallback },
    Members { change: MembershipChange, reply: ReplySender<Result<(), MembershipRefused>> },
    TransferRequest { to: Option<u64>, reply: ReplySender<Option<u64>> },
    Stop { reply: ReplySender<()> },
}

/// A heartbeat of a region.
#[derive(Debug)]
pub struct RegionHeartbeat {
    /// The region in the client's certificate.
    pub region: RegionId,
    /// Absent until the region has registered.
    pub report: Option<RegionReport>,
    /// The state that the region has stored.
    pub knows: RegionKnowledge,
    /// Version of the concerts that the region has stored.
    pub concerts_version: u64,
    /// Calls to the payment provider that wait in the region.
    pub provider_calls: u64,
    /// When to answer even if there is nothing new.
    pub wait_until: Option<Instant>,
    /// Buyers who wait in the region, if it has counted them.
    pub waiting_buyers: Option<u64>,
}

/// The state that a region has stored, to find out whether an answer has news for it.
#[derive(Clone, Debug)]
pub struct RegionKnowledge {
    /// The arbiters' incarnation.
    pub incarnation: Incarnation,
    /// The epoch of its registration.
    pub epoch: Option<Epoch>,
    /// Its database.
    pub identity: DatabaseIdentity,
    /// Tickets granted and returned, by pool.
    pub rows: BTreeMap<PoolId, (Tickets, Tickets)>,
}

/// The answer to a heartbeat.
#[derive(Clone, Debug)]
pub struct HeartbeatReply {
    /// The answering arbiter and its position in the log.
    pub meta: ReplyMeta,
    /// Grants, floors and requests to return tickets.
    pub answer: SyncResponse,
    /// An operator has drained the region.
    pub draining: bool,
    /// Tickets left in all regions together.
    pub stock: Arc<BTreeMap<PoolId, PoolStock>>,
    /// Regions that were ever written off.
    pub write_offs: BTreeMap<RegionId, arbiter_api::sync::RegionWriteOff>,
    /// Version of the concerts.
    pub concerts_version: u64,
    /// All concerts, if the region has another version.
    pub concerts: Option<Vec<ConcertOrder>>,
    /// Calls that the region may make to the payment provider, if there is a limit.
    pub provider_calls: Option<ProviderCalls>,
}
