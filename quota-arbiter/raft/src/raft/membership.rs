//! Changes of the members, one at a time. A new node joins as a learner without a vote.

use raft::eraftpb::{ConfChangeSingle, ConfChangeType, ConfChangeV2, ConfState};
use thiserror::Error;

use super::{LogPosition, ProposalId, ProposalRefused, RaftDriver, StateMachine};

/// Why a change of members was refused.
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
pub enum MembershipRefused {
    /// The change could not be proposed.
    #[error(transparent)]
    Propose(#[from] ProposalRefused),
    /// The previous change is not committed yet.
    #[error("another change of members is under way")]
    AnotherUnderWay,
    /// The node is not in the state that the change requires.
    #[error("node {0} is not in the state that this change starts from")]
    WrongState(u64),
    /// The learner has not caught up yet.
    #[error("node {0} has not caught up yet")]
    Behind(u64),
    /// The leader cannot remove itself.
    #[error("the leader does not remove itself; transfer leadership first")]
    Leader,
    /// A cluster needs at least one voter.
    #[error("the last voter stays")]
    LastVoter,
    /// The voters after the change could not commit anything.
    #[error(
        "only {active} of the {voters} arbiters that would vote then have answered lately, which \
         is no majority; bring back one that is down, or remove that one first"
    )]
    NoActiveMajority {
        /// Voters after the change that answered lately.
        active: usize,
        /// Voters after the change.
        voters: usize,
    },
}

/// A change of the members.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MembershipChange {
    /// Adds a node without a vote.
    AddLearner(u64),
    /// Gives a learner a vote.
    Promote(u64),
    /// Removes a node for good. Its id must not be used again.
    Remove(u64),
}

impl<M: StateMachine> RaftDriver<M> {
    /// Proposes a change of members.
    ///
    /// # Errors
    /// If the change was not proposed.
    pub fn change_members(
        &mut self,
        id: ProposalId,
        change: MembershipChange,
    ) -> Result<LogPosition, MembershipRefused> {
        self.idle();
        if !self.leads() {
            return Err(ProposalRefused::NotLeader(self.leader()).into());
        }
        // raft-rs would silently replace a second change by an empty entry.
        if self.raw.raft.has_pending_conf() {
            return Err(MembershipRefused::AnotherUnderWay);
        }
        let members = self.members();
        let (kind, node) = match change {
            MembershipChange::AddLearner(node) => {
                if members.voters.contains(&node) || members.learners.contains(&node) {
                    return Err(MembershipRefused::WrongState(node));
                }
                (ConfChangeType::AddLearnerNode, node)
            }
            MembershipChange::Promote(node) => {
                if !members.learners.contains(&node) {
                    return Err(MembershipRefused::WrongState(node));
                }
                let matched = self.matched(node).unwrap_or(0);
                if matched + self.settings.log_trail_entries < self.applied.index || matched == 0 {
                    return Err(MembershipRefused::Behind(node));
                }
                self.check_active_majority(members.voters.iter().copied().chain([node]))?;
                (ConfChangeType::AddNode, node)
            }
            MembershipChange::Remove(node) => {
                if !members.voters.contains(&node) && !members.learners.contains(&node) {
                    return Err(MembershipRefused::WrongState(node));
                }
                if node == self.settings.id {
                    return Err(MembershipRefused::Leader);
                }
                if members.voters == [node] {
                    return Err(MembershipRefused::LastVoter);
                }
                let others = members.voters.iter().copied().filter(|voter| *voter != node);
                self.check_active_majority(others)?;
                (ConfChangeType::RemoveNode, node)
            }
        };
        let single = ConfChangeSingle { change_type: kind as i32, node_id: node };
        let change = ConfChangeV2 { changes: vec![single], ..ConfChangeV2::default() };
        let context = id.0.to_be_bytes().to_vec();
        self.raw.propose_conf_change(context, change).map_err(|_| ProposalRefused::Busy)?;
        Ok(self.note_proposal(id))
    }

    /// The present voters commit the change, but only the new ones can undo it.
    fn check_active_majority(
        &self,
        voters: impl Iterator<Item = u64>,
    ) -> Result<(), MembershipRefused> {
        let answers = voters.map(|voter| self.is_active(voter)).collect::<Vec<_>>();
        let active = answers.iter().filter(|is_active| **is_active).count();
        if 2 * active > answers.len() {
            return Ok(());
        }
        Err(MembershipRefused::NoActiveMajority { active, voters: answers.len() })
    }

    /// Starts to hand leadership to another voter. If that fails within an election timeout, this
    /// node continues to lead.
    pub fn transfer(&mut self, to: u64) {
        self.idle();
        self.raw.transfer_leader(to);
    }
}

/// raft-rs keeps members in hash sets. Sorting makes snapshots of all nodes identical.
pub(super) fn sorted(mut members: ConfState) -> ConfState {
    members.voters.sort_unstable();
    members.learners.sort_unstable();
    members
}
