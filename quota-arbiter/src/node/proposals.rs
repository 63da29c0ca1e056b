//! Proposals of this node whose outcome is not known yet.

use std::{
    collections::BTreeMap,
    time::{Duration, Instant},
};

use super::{NodeUnavailable, request::ReplySender};
use crate::limits::PROPOSAL_WAIT_MAX_MS;
use arbiter_raft::raft::{LogPosition, MembershipRefused, ProposalId, ProposalOutcome};
use arbiter_state::{
    log_entry::{EntryPayload, OperatorCommand, OperatorRequest},
    state::AppliedEntry,
};

/// The recipient of a proposal's outcome.
pub(super) enum ProposalWaiter {
    /// None: the leader proposed it by itself.
    Background,
    Request {
        reply: ReplySender<(LogPosition, AppliedEntry)>,
        follow_up: Option<OperatorCommand>,
    },
    Members(ReplySender<Result<(), MembershipRefused>>),
}

impl ProposalWaiter {
    /// The command in an entry, if the leader has more to do once the entry is applied.
    pub(super) fn follow_up(payload: &EntryPayload) -> Option<OperatorCommand> {
        use OperatorCommand::{Move, Rebalance};
        match payload {
            EntryPayload::Request(OperatorRequest {
                order: command @ (Move { .. } | Rebalance { .. }),
                ..
            }) => Some(command.clone()),
            _ => None,
        }
    }

    fn refuse(self, error: NodeUnavailable) {
        match self {
            Self::Background => {}
            Self::Request { reply, .. } => drop(reply.send(Err(error))),
            Self::Members(reply) => drop(reply.send(Err(error))),
        }
    }
}

#[derive(Default)]
pub(super) struct PendingProposals {
    waiting: BTreeMap<ProposalId, (Instant, ProposalWaiter)>,
}

impl PendingProposals {
    pub(super) fn add(&mut self, id: ProposalId, waiter: ProposalWaiter) {
        self.waiting.insert(id, (Instant::now(), waiter));
    }

    /// Number of entries that the leader proposed by itself.
    pub(super) fn background_count(&self) -> usize {
        let waiters = self.waiting.values();
        waiters.filter(|(_, waiter)| matches!(waiter, ProposalWaiter::Background)).count()
    }

    /// Sends the outcome of a proposal. Returns the command if the leader has more to do for it.
    pub(super) fn finish(
        &mut self,
        outcome: &ProposalOutcome,
        applied: &mut BTreeMap<u64, AppliedEntry>,
    ) -> Option<(OperatorCommand, AppliedEntry)> {
        let (id, result) = match outcome {
            ProposalOutcome::Committed { id, at } => (id, Ok(*at)),
            ProposalOutcome::Displaced(id) => (id, Err(NodeUnavailable::Displaced)),
            ProposalOutcome::Unknown(id) => (id, Err(NodeUnavailable::Unknown)),
        };
        let (_, waiter) = self.waiting.remove(id)?;
        let at = match result {
            Ok(at) => at,
            Err(error) => {
                waiter.refuse(error);
                return None;
            }
        };
        match waiter {
            ProposalWaiter::Background => None,
            ProposalWaiter::Members(reply) => {
                drop(reply.send(Ok(Ok(()))));
                None
            }
            ProposalWaiter::Request { reply, follow_up } => {
                let Some(applied) = applied.remove(&at.index) else {
                    drop(reply.send(Err(NodeUnavailable::Unknown)));
                    return None;
                };
                drop(reply.send(Ok((at, applied.clone()))));
                follow_up.map(|command| (command, applied))
            }
        }
    }

    /// Gives up old proposals: a node that lost its leadership may never learn their outcome.
    pub(super) fn expire(&mut self, now: Instant) {
        let age_max = Duration::from_millis(PROPOSAL_WAIT_MAX_MS);
        let old = self.waiting.extract_if(.., |_, (since, _)| now.duration_since(*since) > age_max);
        for (_, (_, waiter)) in old {
            waiter.refuse(NodeUnavailable::Unknown);
        }
    }
}
