//! Requests to the node's thread, and their replies.

use std::{collections::BTreeMap, time::Instant};

use arbiter_api::{ChangeCursor, ChangeSpan, ConcertOrder, ProviderCalls, ReplyMeta};
use arbiter_common::view::ReadCallback;
use arbiter_raft::raft::{LogPosition, MembershipChange, MembershipRefused};
use arbiter_state::{leader::ChangedPools, log_entry::EntryPayload, state::AppliedEntry};
use quota_protocol::{
    ConcertId, DatabaseIdentity, Epoch, Incarnation, PoolId, RegionId, RegionReport, Tickets,
};
use tokio::sync::oneshot;

use super::{NodeUnavailable, PeerMessages, ReadConsistency};

pub(super) type ReplySender<T> = oneshot::Sender<Result<T, NodeUnavailable>>;
pub(super) enum NodeRequest {
    Raft(PeerMessages),
    Unreachable(u64),
    SnapshotSent { to: u64, arrived: bool },
    Propose { payload: Box<EntryPayload>, reply: ReplySender<(LogPosition, AppliedEntry)> },
    Heartbeat(Box<(RegionHeartbeat, ReplySender<HeartbeatReply>)>),
    Read { consistency: ReadConsistency, read: ReadCallback },
    Members { change: MembershipChange, reply: ReplySender<Result<(), MembershipRefused>> },
    TransferRequest { to: Option<u64>, reply: ReplySender<Option<u64>> },
    ClaimTickets { pool: PoolId, wanted: Tickets, reply: ReplySender<Tickets> },
    ClaimSeats { concert: ConcertId, seats: quota_protocol::SeatSet, reply: ReplySender<()> },
    Drawn { region: RegionId, draws: Vec<ConcertId> },
    Stop { reply: ReplySender<()> },
}

#[derive(Debug)]
pub struct RegionHeartbeat {
    /// The region in the client's certificate.
    pub region: RegionId,
    /// Absent until the region has registered.
    pub report: Option<RegionReport>,
    /// The state that the region has stored.
    pub knows: RegionKnowledge,
    /// The changes in the report; `None` if it has all pools.
    pub report_span: Option<ChangeSpan>,
    /// Calls to the payment provider that wait in the region.
    pub provider_calls: u64,
    /// When to answer even if there is nothing new.
    pub wait_until: Option<Instant>,
    /// Buyers who wait in the region, if it has counted them.
    pub waiting_buyers: Option<u64>,
}

/// The state that a region has stored, to find out whether an answer has changes for it.
#[derive(Clone, Debug)]
pub struct RegionKnowledge {
    /// The arbiters' incarnation.
    pub incarnation: Incarnation,
    /// The epoch of its registration.
    pub epoch: Option<Epoch>,
    pub identity: DatabaseIdentity,
    /// The changes of pools that it has.
    pub answer_cursor: Option<ChangeCursor>,
    /// The incarnation from which it has its concerts.
    pub concerts_incarnation: Incarnation,
    pub concerts_version: u64,
}

/// The answer to a heartbeat.
#[derive(Clone, Debug)]
pub struct HeartbeatReply {
    /// The answering arbiter and its position in the log.
    pub meta: ReplyMeta,
    /// Grants, floors, requests to return tickets, and stock.
    pub pools: ChangedPools,
    /// The changes that the leader has from the region's reports.
    pub report_cursor: Option<ChangeCursor>,
    /// An operator has drained the region.
    pub draining: bool,
    /// Regions that were ever written off.
    pub write_offs: BTreeMap<RegionId, arbiter_api::sync::RegionWriteOff>,
    /// The backup region of each region.
    pub backup_regions: arbiter_api::sync::BackupAssignments,
    /// Version of the concerts that the region has with `concerts`.
    pub concerts_version: u64,
    /// The next page of changed concerts.
    pub concerts: Option<Vec<ConcertOrder>>,
    /// The commands that changed concerts up to `concerts_version`.
    pub operator_actions: Vec<arbiter_api::audit::OperatorAction>,
    /// Calls that the region may make to the payment provider, if there is a limit.
    pub provider_calls: Option<ProviderCalls>,
}
