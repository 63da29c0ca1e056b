//! The console's only way to the arbiter and the regions.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use arbiter_api::{CommandReply, calls::RelayedCall};
use arbiter_state::{
    log_entry::{OperatorCommand, OperatorRequestId},
    team::Team,
};
use bytes::Bytes;
use common::http::Refusal;
use futures::future::BoxFuture;
use quota_protocol::{ConcertId, RegionId};
use region_api::{RegionName, Timestamp};
use tokio::sync::oneshot;

use crate::{
    node_reports::RegionVitals,
    problem::{KnownLeader, NodeUnavailable},
    route_roles::TokenOwner,
    view::{NodeView, ReadCallback, ReadConsistency},
};

/// The server behind the console. Use it as `dyn`, so that the pages are compiled once.
pub trait ConsoleBackend: Send + Sync + 'static {
    /// Queues a function for the thread that owns the state. `read` also waits for its result.
    fn begin_read(
        &self,
        consistency: ReadConsistency,
        read: ReadCallback,
    ) -> Result<(), NodeUnavailable>;

    /// Checks and commits a command as the API does, under the operator's name.
    fn propose(
        self: Arc<Self>,
        operator: String,
        command: ConsoleCommand,
    ) -> BoxFuture<'static, Result<CommandReply, Refusal>>;

    /// Offers a call to the nodes of a region, and waits at most `patience` for the answer.
    fn call_region<'a>(
        &'a self,
        region: &'a RegionName,
        call: RelayedCall,
        upload: Bytes,
        patience: Duration,
    ) -> BoxFuture<'a, Result<CallAnswer, CallFailure>>;

    /// The regions of which a node has reported lately.
    fn vitals(&self) -> BTreeMap<RegionId, RegionVitals>;

    /// The team as this arbiter knows it, without a request to raft's thread. It has every change
    /// that `propose` has answered.
    fn team(&self) -> Arc<Team>;

    /// `None` if the token is not accepted.
    fn token_owner(&self, token: &str) -> Option<&TokenOwner>;

    /// The leader, if it is another arbiter with a known address.
    fn other_leader(&self) -> Option<KnownLeader>;

    /// The console's own address without a slash, if it has one.
    fn console_url(&self) -> Option<&str>;

    /// The earliest expiry in this server's chain of certificates.
    fn certificate_expires_at(&self) -> Option<Timestamp>;
}

impl dyn ConsoleBackend {
    /// Runs a function on the node's state. Raft waits meanwhile, so it should only copy.
    pub async fn read<T: Send + 'static>(
        &self,
        consistency: ReadConsistency,
        read: impl FnOnce(&NodeView<'_>) -> T + Send + 'static,
    ) -> Result<T, NodeUnavailable> {
        let (reply, response) = oneshot::channel();
        self.begin_read(consistency, Box::new(move |view| drop(reply.send(view.map(read)))))?;
        response.await.unwrap_or(Err(NodeUnavailable::ShuttingDown))
    }
}

/// A change that the console asks for. A deletion takes several log entries.
pub enum ConsoleCommand {
    Single(OperatorRequestId, Box<OperatorCommand>),
    DeleteConcert(ConcertId),
}

/// A node's answer.
#[derive(Debug, PartialEq, Eq)]
pub struct CallAnswer {
    pub status: u16,
    pub body: Bytes,
}

/// Why a call has no answer.
#[derive(Debug, PartialEq, Eq)]
pub enum CallFailure {
    /// Too many other calls were open. Nothing was done.
    Busy,
    /// No node asked for it. Nothing was done.
    NotTaken,
    /// A node has it, and may have run it.
    Unanswered,
}
