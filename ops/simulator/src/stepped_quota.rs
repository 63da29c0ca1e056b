//! The quota protocol with the shipped policy in steps of virtual time, with delayed messages but
//! without raft. That is fast enough for sales that take hours.

mod holder;
mod leader;

pub(crate) use self::{holder::SteppedHolder, leader::SteppedLeader};

pub(crate) const STEP_MS: u64 = 50;
pub(crate) const HEARTBEAT_MS: u64 = 1_000;
