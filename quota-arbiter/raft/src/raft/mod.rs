//! Raft as a pure state machine around raft-rs. Nothing here uses a disk, a socket or a clock, so
//! production and the simulator run the same code.

mod driver;
mod log_mirror;
mod logger;
mod membership;
mod message_check;
mod state_machine;
#[cfg(test)]
mod tests;

pub use driver::{
    CommittedEntry, DriverFailure, DriverOutput, LogPosition, PersistRequest, ProposalId,
    ProposalOutcome, ProposalRefused, RaftDriver, RaftSettings,
};
pub use membership::{MembershipChange, MembershipRefused};
/// The messages between arbiters, as defined by raft-rs.
pub use raft::eraftpb::{Message, MessageType};
pub use state_machine::StateMachine;
