//! The leader's own work in the node's thread: rounds of the policy, recoveries and members.

use std::collections::BTreeSet;

use arbiter_api::TicketPlace;
use arbiter_common::view;
use arbiter_raft::raft::MembershipChange;
use arbiter_state::{
    log_entry::{EntryPayload, OperatorCommand},
    state::{AppliedEntry, CommandEffect, EntryOutcome},
};
use quota_protocol::{
    CommandOutcome, PoolId, QuotaCommand, Tickets, command::CommandRefused, issuer::RecoveryRefused,
};
use region_api::Timestamp;

use super::{event_loop::EventLoop, proposals::ProposalWaiter};
use crate::limits::{BACKGROUND_ENTRIES_MAX, FINISH_RECOVERY_RETRY_MS, ROUND_MIN_MS};

impl EventLoop {
    /// Runs at every tick, and earlier when a region has run out of tickets.
    pub(super) fn run_leader_round(&mut self, ticked: bool) {
        if !self.driver.leads() {
            return;
        }
        let now_ms = view::now_ms(self.started);
        let urgent = self.leader.wants_early_round() && now_ms >= self.last_round_ms + ROUND_MIN_MS;
        // Without a majority, further rounds would only propose the same entries again.
        let blocked = self.proposals.background_count() > BACKGROUND_ENTRIES_MAX;
        if !(ticked || urgent) || blocked {
            return;
        }
        self.last_round_ms = now_ms;
        self.record_member_disks();
        if !self.driver.machine().is_bootstrapped() {
            // Comes last: a member with this entry has applied the one with the disks.
            if self.knows_all_disks() {
                let bootstrap = self.config.bootstrap.clone();
                self.propose_in_background(EntryPayload::Bootstrap(bootstrap));
            }
            return;
        }
        let now = Timestamp::from_ms(view::wall_ms());
        self.leader.plan_upcoming_sales(self.driver.machine(), now, now_ms);
        let round = self.leader.round(self.driver.machine(), now_ms);
        self.finish_recovery(now_ms);
        for commands in round.entries {
            self.propose_in_background(EntryPayload::Quota(commands));
        }
        for region in round.asked.into_iter().collect::<BTreeSet<_>>() {
            self.notify_region(&region);
        }
    }

    /// Ends a recovery once every region has registered and every channel is confirmed. The issuer
    /// may refuse until an operator has raised a total, so it is proposed again.
    fn finish_recovery(&mut self, now_ms: u64) {
        let awaited = self.driver.machine().issuer().recovering();
        let all_registered = awaited.is_some_and(BTreeSet::is_empty);
        let all_confirmed = self.driver.machine().channels().awaited.is_empty();
        if all_registered && all_confirmed && now_ms >= self.finish_recovery_at_ms {
            self.finish_recovery_at_ms = now_ms + FINISH_RECOVERY_RETRY_MS;
            self.propose_in_background(EntryPayload::Quota(vec![QuotaCommand::FinishRecovery]));
        }
    }

    pub(super) fn propose_in_background(&mut self, payload: EntryPayload) {
        match self.propose(payload) {
            Ok(id) => self.proposals.add(id, ProposalWaiter::Background),
            // The next round proposes it again.
            Err(error) => tracing::debug!(%error, "leader.proposal_refused"),
        }
    }

    /// Gives a learner that has caught up its vote, one at a time. Its disk must be recorded first.
    pub(super) fn promote_learner(&mut self) {
        for learner in self.driver.members().learners {
            if !self.driver.machine().member_disks().contains_key(&learner) {
                continue;
            }
            let id = self.next_id();
            if self.driver.change_members(id, MembershipChange::Promote(learner)).is_ok() {
                self.proposals.add(id, ProposalWaiter::Background);
                return;
            }
        }
    }

    /// Does the leader's part of an operator's command once the command is committed.
    pub(super) fn follow_up(
        &mut self,
        command: &OperatorCommand,
        applied: &AppliedEntry,
        now_ms: u64,
    ) {
        if !matches!(applied.outcome, EntryOutcome::Request(CommandEffect::Changed(_))) {
            return;
        }
        let state = self.driver.machine();
        match command {
            OperatorCommand::Move { pool, from: TicketPlace::Region(from), to, tickets } => {
                let to = match to {
                    TicketPlace::Pool => None,
                    TicketPlace::Region(to) => Some(*to),
                };
                self.leader.begin_manual_transfer(state, now_ms, *pool, (*from, to), *tickets);
                self.notify_region(from);
            }
            OperatorCommand::Rebalance { concert } => {
                let pools = state.concert(concert).into_iter().flat_map(|order| order.totals());
                self.leader.rebalance(pools.map(|(pool, _)| pool));
            }
            _ => {}
        }
    }

    /// See [`arbiter_state::leader::QuotaLeader::claim_tickets`].
    pub(super) fn claim_tickets(&mut self, pool: PoolId, wanted: Tickets) -> Tickets {
        let (state, now_ms) = (self.driver.machine(), view::now_ms(self.started));
        let spare = self.leader.claim_tickets(state, now_ms, pool, wanted);
        if spare >= wanted {
            for region in state.issuer().regions().keys().copied().collect::<Vec<_>>() {
                self.notify_region(&region);
            }
        }
        spare
    }

    /// Tells the operator why a recovery cannot be finished.
    pub(super) fn warn_of_totals(outcomes: &[CommandOutcome]) {
        for outcome in outcomes {
            let CommandOutcome::Refused(CommandRefused::Recovery(reason)) = outcome else {
                continue;
            };
            match reason {
                RecoveryRefused::TotalTooSmall { .. } => {
                    tracing::warn!(%reason, "recovery.total_too_small")
                }
                RecoveryRefused::SeatsOutsideTier { .. } => {
                    tracing::warn!(%reason, "recovery.seats_outside_tier")
                }
                _ => {}
            }
        }
    }
}
