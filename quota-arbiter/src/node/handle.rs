//! Starts a node, and gives others access to it through a handle.

use std::{
    sync::{Arc, mpsc},
    time::Duration,
};

use arbiter_common::{
    problem::NodeUnavailable,
    view::{ArbiterNodeStatus, NodeView, ReadCallback, ReadConsistency},
};
use arbiter_raft::{
    raft::{
        DriverFailure, LogPosition, MembershipChange, MembershipRefused, Message, RaftSettings,
    },
    store::{LogStore, LogStoreError, StoredRaftState},
};
use arbiter_state::{
    log_entry::{ClusterBootstrap, EntryPayload, MemberAddress, OperatorRequest},
    state::AppliedEntry,
};
use parking_lot::RwLock;
use quota_protocol::{ConcertId, PoolId, RegionId, SeatSet, Tickets, policy::RebalancingPolicy};
use thiserror::Error;
use tokio::sync::oneshot;

use super::{
    event_loop::EventLoop,
    member_disks::PeerMessages,
    request::{HeartbeatReply, NodeRequest, RegionHeartbeat},
};
use crate::limits::REQUESTS_WAITING_MAX;

/// Sends raft messages to other arbiters. Messages may be lost. The sender reports each snapshot
/// with [`NodeHandle::report_snapshot`] and unreachable arbiters with
/// [`NodeHandle::report_unreachable`].
pub trait MessageSender: Send {
    /// Sends or drops the messages without waiting.
    fn send(&mut self, messages: Vec<Message>);
    /// Replaces the list of members and their addresses.
    fn set_members(&mut self, members: &[(u64, MemberAddress)]);
}

/// The configuration of a node.
#[derive(Clone, Debug)]
pub struct ArbiterNodeConfig {
    /// Raft settings, including the node's id.
    pub raft: RaftSettings,
    /// Interval between two raft ticks.
    pub tick: Duration,
    /// The policy that decides which tickets move.
    pub policy: RebalancingPolicy,
    /// Calls per second that the payment provider accepts from all regions together.
    pub provider_calls_per_s: Option<u32>,
    /// Thousandths of them that one endpoint accepts.
    pub provider_endpoint_permille: Option<u32>,
    /// Written into the log by the first leader of a new cluster.
    pub bootstrap: ClusterBootstrap,
}

/// Why a node ended. The process must end as well and show this text.
#[derive(Debug, Error)]
pub enum NodeFailure {
    /// The log could not be read or written.
    #[error(transparent)]
    Store(#[from] LogStoreError),
    /// An entry or a snapshot could not be applied.
    #[error(transparent)]
    Driver(#[from] DriverFailure),
    /// The thread could not be started.
    #[error("the node's thread could not be started: {0}")]
    Thread(#[from] std::io::Error),
}

/// Why the members were not changed.
#[derive(Clone, Debug, Error, PartialEq, Eq)]
pub enum ChangeMembersError {
    /// The request did not reach a leader, or its outcome is unknown.
    #[error(transparent)]
    Unavailable(#[from] NodeUnavailable),
    /// The leader refused the change.
    #[error(transparent)]
    Refused(#[from] MembershipRefused),
}

#[derive(Debug)]
pub struct RunningNode {
    /// Access to the node.
    pub handle: NodeHandle,
    /// Resolves when the node ends; with `Ok` after [`NodeHandle::stop`].
    pub ended: oneshot::Receiver<Result<(), NodeFailure>>,
}

/// Access to a node. Cheap to clone.
#[derive(Clone, Debug)]
pub struct NodeHandle {
    requests: mpsc::SyncSender<NodeRequest>,
    status: Arc<RwLock<Arc<ArbiterNodeStatus>>>,
}

/// Starts a node from the contents of its store.
///
/// # Errors
/// If the stored state cannot be used.
pub fn start(
    config: ArbiterNodeConfig,
    store: Box<dyn LogStore + Send>,
    stored: StoredRaftState,
    sender: Box<dyn MessageSender>,
) -> Result<RunningNode, NodeFailure> {
    let (requests, inbox) = mpsc::sync_channel(REQUESTS_WAITING_MAX);
    let (end, ended) = oneshot::channel();
    let event_loop = EventLoop::new(config, store, stored, sender)?;
    let status = event_loop.status();
    std::thread::Builder::new().name("arbiter".to_owned()).spawn(move || {
        // The receiver is dropped when the process ends for another reason.
        drop(end.send(event_loop.run(&inbox)));
    })?;
    Ok(RunningNode { handle: NodeHandle { requests, status }, ended })
}

impl NodeHandle {
    /// The node's status, without a request to its thread.
    pub fn status(&self) -> Arc<ArbiterNodeStatus> {
        self.status.read().clone()
    }

    /// Passes on raft messages from another arbiter. They are dropped if the node is busy.
    pub fn step(&self, messages: PeerMessages) {
        if self.requests.try_send(NodeRequest::Raft(messages)).is_err() {
            metrics::counter!("boxoffice_arbiter_raft_messages_dropped_total").increment(1);
        }
    }

    /// Reports that another arbiter could not be reached. Raft would notice it later by itself.
    pub(crate) fn report_unreachable(&self, id: u64) {
        drop(self.requests.try_send(NodeRequest::Unreachable(id)));
    }

    /// Reports whether a snapshot reached another arbiter. Returns `false` if the node is busy. The
    /// report must be repeated then, because the other arbiter gets nothing else before it.
    pub(crate) fn report_snapshot(&self, to: u64, arrived: bool) -> bool {
        let reported = self.requests.try_send(NodeRequest::SnapshotSent { to, arrived });
        !matches!(reported, Err(mpsc::TrySendError::Full(_)))
    }

    /// Reports the draws whose winners a region has computed. It repeats them with its vitals.
    pub(crate) fn report_drawn(&self, region: RegionId, draws: Vec<ConcertId>) {
        drop(self.requests.try_send(NodeRequest::Drawn { region, draws }));
    }

    /// Carries out an operator's request. A repetition with the same id has no further effect.
    ///
    /// # Errors
    /// [`NodeUnavailable`]
    pub async fn request(
        &self,
        request: OperatorRequest,
    ) -> Result<(LogPosition, AppliedEntry), NodeUnavailable> {
        self.propose(EntryPayload::Request(request)).await
    }

    /// Has the leader collect tickets for a channel, if enough are spare. Returns the spare ones.
    ///
    /// # Errors
    /// [`NodeUnavailable`]
    pub(crate) async fn claim_tickets(
        &self,
        pool: PoolId,
        wanted: Tickets,
    ) -> Result<Tickets, NodeUnavailable> {
        self.call(|reply| NodeRequest::ClaimTickets { pool, wanted, reply }).await
    }

    /// Keeps seats in the pool for a moment, and recalls those that regions have.
    pub(crate) async fn claim_seats(
        &self,
        concert: ConcertId,
        seats: SeatSet,
    ) -> Result<(), NodeUnavailable> {
        self.call(|reply| NodeRequest::ClaimSeats { concert, seats, reply }).await
    }

    /// Proposes a log entry and waits until this node has applied it.
    ///
    /// # Errors
    /// [`NodeUnavailable`]
    pub(crate) async fn propose(
        &self,
        payload: EntryPayload,
    ) -> Result<(LogPosition, AppliedEntry), NodeUnavailable> {
        let payload = Box::new(payload);
        self.call(|reply| NodeRequest::Propose { payload, reply }).await
    }

    /// Handles a region's heartbeat. The answer may wait until there is something new.
    ///
    /// # Errors
    /// [`NodeUnavailable`]
    pub(crate) async fn heartbeat(
        &self,
        heartbeat: RegionHeartbeat,
    ) -> Result<HeartbeatReply, NodeUnavailable> {
        self.call(|reply| NodeRequest::Heartbeat(Box::new((heartbeat, reply)))).await
    }

    /// Runs a function on the node's state.
    ///
    /// # Errors
    /// [`NodeUnavailable`]
    pub async fn read<T: Send + 'static>(
        &self,
        consistency: ReadConsistency,
        read: impl FnOnce(&NodeView<'_>) -> T + Send + 'static,
    ) -> Result<T, NodeUnavailable> {
        self.call(|reply: oneshot::Sender<Result<T, NodeUnavailable>>| NodeRequest::Read {
            consistency,
            // The client may have disconnected meanwhile.
            read: Box::new(move |view| drop(reply.send(view.map(read)))),
        })
        .await
    }

    /// Like [`Self::read`], without waiting.
    pub(crate) fn begin_read(
        &self,
        consistency: ReadConsistency,
        read: ReadCallback,
    ) -> Result<(), NodeUnavailable> {
        self.send(NodeRequest::Read { consistency, read })
    }

    /// Changes the members and waits until the change is committed.
    ///
    /// # Errors
    /// [`ChangeMembersError`]
    pub(crate) async fn change_members(
        &self,
        change: MembershipChange,
    ) -> Result<(), ChangeMembersError> {
        Ok(self.call(|reply| NodeRequest::Members { change, reply }).await??)
    }

    /// Starts to hand leadership to a voter; to the one with the longest log if `to` is `None`.
    /// Returns the voter, or `None` if there is no such voter.
    ///
    /// # Errors
    /// [`NodeUnavailable`]
    pub async fn transfer(&self, to: Option<u64>) -> Result<Option<u64>, NodeUnavailable> {
        self.call(|reply| NodeRequest::TransferRequest { to, reply }).await
    }

    pub async fn stop(&self) {
        drop(self.call::<()>(|reply| NodeRequest::Stop { reply }).await);
    }

    async fn call<T>(
        &self,
        request: impl FnOnce(oneshot::Sender<Result<T, NodeUnavailable>>) -> NodeRequest,
    ) -> Result<T, NodeUnavailable> {
        let (reply, response) = oneshot::channel();
        self.send(request(reply))?;
        response.await.unwrap_or(Err(NodeUnavailable::ShuttingDown))
    }

    fn send(&self, request: NodeRequest) -> Result<(), NodeUnavailable> {
        self.requests.try_send(request).map_err(|refused| match refused {
            mpsc::TrySendError::Full(_) => NodeUnavailable::Busy,
            mpsc::TrySendError::Disconnected(_) => NodeUnavailable::ShuttingDown,
        })
    }
}
