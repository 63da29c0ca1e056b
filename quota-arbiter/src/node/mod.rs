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
mod view;

pub use handle::{
    ArbiterNodeConfig, ChangeMembersError, KnownLeader, MessageSender, NodeFailure, NodeHandle,
    NodeUnavailable, ReadConsistency, RunningNode, start,
};
pub use member_disks::PeerMessages;
pub(crate) use request::ReadCallback;
pub use request::{HeartbeatReply, RegionHeartbeat, RegionKnowledge};
pub(crate) use view::unsold;
pub use view::{ArbiterNodeStatus, NodeView};
