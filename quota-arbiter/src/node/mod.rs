//! A running arbiter: one thread owns the raft driver, the store and the leader's knowledge. Others
//! send it requests through a [`NodeHandle`], so none of this state needs a lock.

mod event_loop;
mod handle;
mod heartbeats;
mod leader_tasks;
mod long_polls;
mod member_disks;
mod proposals;
mod reads;
mod request;
#[cfg(test)]
mod tests;

pub use arbiter_common::{
    problem::{KnownLeader, NodeUnavailable},
    view::{ArbiterNodeStatus, NodeView, ReadConsistency},
};
pub use handle::{
    ArbiterNodeConfig, ChangeMembersError, MessageSender, NodeFailure, NodeHandle, RunningNode,
    start,
};
pub use member_disks::PeerMessages;
pub use request::{HeartbeatReply, RegionHeartbeat, RegionKnowledge};
