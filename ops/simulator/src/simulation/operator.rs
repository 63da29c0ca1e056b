//! The operator of a run: creates pools, writes lost regions off with their real sales, replaces
//! arbiters and completes recoveries. It repeats each request with the same id until it has a
//! result.

use std::collections::BTreeMap;

use arbiter_raft::raft::MembershipChange;
use arbiter_state::{
    log_entry::{OperatorCommand, OperatorRequest, OperatorRequestId},
    state::ReplicatedState,
};
use quota_protocol::{
    CommandOutcome, Holder, Incarnation, QuotaCommand, Tickets,
    command::{CommandRefused, CountedSales},
    issuer::{RecoveryRefused, RegionState, WriteOffRefused},
};

use super::Simulation;
use crate::{
    arbiter::{ArbiterInput, ArbiterProcess},
    messages::RequestResult,
    random::mix,
};

#[derive(Debug, Default)]
pub(crate) struct Operator {
    requests: BTreeMap<u64, PendingRequest>,
    last_request: u64,
    /// The replacement of an arbiter, while it is under way.
    pub(crate) replacement: Option<ReplacementStage>,
    /// Highest total that any pool ever had.
    pub(crate) highest_total: Tickets,
    pub(crate) arbiter_backup: Option<Vec<u8>>,
    /// A run restores either the arbiters or the regions' databases. Both together may lose sales
    /// that nobody can notice.
    pub(crate) restores_arbiters: bool,
    /// The operator does not remember earlier incarnations when restoring the arbiters.
    pub(crate) ignores_incarnations: bool,
    pub(crate) last_incarnation: Incarnation,
    incarnations: u64,
}

#[derive(Clone, Debug)]
struct PendingRequest {
    request: OperatorRequest,
    goal: OperatorGoal,
}

/// Follow-up to the result of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum OperatorGoal {
    /// No follow-up.
    Change,
    /// Starts the region again on an empty database.
    WriteOff { region: usize },
    /// Tries again until the recovery is finished.
    FinishRecovery,
    /// Finishes the recovery that was begun again.
    RepeatRecovery,
}

/// Stage in the replacement of an arbiter, with the id of the arbiter to add or remove.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ReplacementStage {
    Add(u64),
    Promote(u64),
    Remove(u64),
}

impl Simulation {
    pub(crate) fn create_pools(&mut self) {
        self.operator.highest_total = self.total;
        self.operator.restores_arbiters = self.random.per_mille(250);
        self.operator.ignores_incarnations = mix(self.seed).is_multiple_of(2);
        for pool in self.pools.clone() {
            let total = self.total;
            let seats = self.hall.clone().filter(|_| self.seated_pool() == Some(pool));
            self.request(QuotaCommand::CreatePool { pool, total, seats }, OperatorGoal::Change);
        }
    }

    /// Queues a request for the next round.
    pub(crate) fn request(&mut self, command: QuotaCommand, goal: OperatorGoal) {
        let id = OperatorRequestId(self.random.next_u128());
        let request = OperatorRequest {
            id,
            who: "operator".to_owned(),
            order: OperatorCommand::Quota(command),
        };
        self.operator.last_request += 1;
        let number = self.operator.last_request;
        self.operator.requests.insert(number, PendingRequest { request, goal });
    }

    fn has_request(&self, goal: OperatorGoal) -> bool {
        self.operator.requests.values().any(|pending| pending.goal == goal)
    }

    /// The leader with the highest term.
    pub(crate) fn leader(&self) -> Option<&ArbiterProcess> {
        let leaders = self.arbiters.values().filter(|arbiter| arbiter.is_leader());
        let processes = leaders.filter_map(|arbiter| arbiter.process.as_ref());
        processes.max_by_key(|process| process.driver.term())
    }

    /// The state of the arbiter that has applied the most log entries.
    pub(crate) fn state(&self) -> Option<&ReplicatedState> {
        let processes = self.arbiters.values().filter_map(|arbiter| arbiter.process.as_ref());
        let latest = processes.max_by_key(|process| process.driver.applied().index)?;
        Some(latest.driver.machine())
    }

    /// Looks after regions, recovery and membership, then sends all pending requests.
    pub(crate) fn run_operator_round(&mut self) {
        for region in 0..self.regions.len() {
            self.look_after_region(region);
        }
        self.look_after_recovery();
        self.look_after_replacement();
        let pending = self.operator.requests.iter();
        let requests =
            pending.map(|(number, pending)| (*number, pending.request.clone())).collect::<Vec<_>>();
        let arbiters = self.arbiters.keys().copied().collect::<Vec<_>>();
        for (number, request) in requests {
            for arbiter in &arbiters {
                if !self.random.per_mille(self.network.drop_per_mille) {
                    let request = Box::new(request.clone());
                    self.send_to_arbiter(*arbiter, ArbiterInput::Operator { number, request });
                }
            }
        }
    }

    /// Writes a region off if its database is lost or has halted.
    fn look_after_region(&mut self, index: usize) {
        let region = &mut self.regions[index];
        if region.database.as_ref().is_some_and(|database| database.halted().is_some()) {
            // This fences the database: it never starts again.
            region.stop_node();
            region.database = None;
        }
        let goal = OperatorGoal::WriteOff { region: index };
        if region.database.is_none() && !self.has_request(goal) {
            let region = self.regions[index].id;
            let (fenced, sales) = ("its disk was destroyed".to_owned(), self.count_sales(index));
            self.request(QuotaCommand::WriteOff { region, fenced, sales }, goal);
        }
    }

    fn count_sales(&self, region: usize) -> Vec<CountedSales> {
        let Some(issuer) = self.state().map(ReplicatedState::issuer) else { return Vec::new() };
        let region = self.regions[region].id;
        let is_waiting = issuer.recovering().is_some_and(|waiting| waiting.contains(&region));
        let pools = issuer
            .pools()
            .keys()
            .filter(|pool| is_waiting || !issuer.slice(&region, pool).granted.is_zero());
        pools.map(|pool| self.auditor.counted_sales(region, *pool)).collect()
    }

    pub(crate) fn handle_result(&mut self, number: u64, result: RequestResult) {
        let outcome = match result {
            RequestResult::Outcome(outcome) => Some(outcome),
            RequestResult::AppliedBefore => None,
            RequestResult::Unknown => return,
        };
        let Some(PendingRequest { request, goal }) = self.operator.requests.remove(&number) else {
            return;
        };
        self.trace(|| format!("{:?}: {outcome:?}", request.order));
        match goal {
            OperatorGoal::Change => {}
            OperatorGoal::RepeatRecovery => {
                if !self.has_request(OperatorGoal::FinishRecovery) {
                    self.request(QuotaCommand::FinishRecovery, OperatorGoal::FinishRecovery);
                }
            }
            OperatorGoal::WriteOff { region } => self.handle_write_off(region, outcome),
            OperatorGoal::FinishRecovery => self.handle_finish_recovery(outcome),
        }
    }

    /// Starts a region again after its write-off. `outcome` is `None` if it was lost.
    fn handle_write_off(&mut self, region: usize, outcome: Option<CommandOutcome>) {
        match outcome {
            Some(
                CommandOutcome::WrittenOff(_)
                | CommandOutcome::Refused(
                    CommandRefused::WrittenOff | CommandRefused::NoSuchRegion(_),
                ),
            ) => {}
            // A grant was committed after the count. The next round counts again.
            Some(CommandOutcome::Refused(CommandRefused::WriteOff(
                WriteOffRefused::SalesMissing(_) | WriteOffRefused::SalesUnexpected(_),
            ))) => return,
            None => {
                let id = self.regions[region].id;
                let record = self.state().and_then(|state| state.issuer().regions().get(&id));
                if record.is_none_or(|record| record.state != RegionState::WrittenOff) {
                    return;
                }
            }
            Some(other) => {
                let text = format!("correct sales of region {region} are refused: {other:?}");
                self.auditor.problem(text);
                return;
            }
        }
        if self.regions[region].database.is_none() {
            self.regions[region].start_empty();
        }
    }

    fn handle_finish_recovery(&mut self, outcome: Option<CommandOutcome>) {
        match outcome {
            Some(CommandOutcome::Refused(CommandRefused::Recovery(
                RecoveryRefused::TotalTooSmall { pool, total: from, .. },
            ))) => {
                let to = self.operator.highest_total;
                self.request(QuotaCommand::SetTotal { pool, from, to }, OperatorGoal::Change);
            }
            Some(
                CommandOutcome::Done
                | CommandOutcome::Refused(CommandRefused::Recovery(RecoveryRefused::NotRecovering)),
            ) => return,
            _ => {}
        }
        if self.state().is_some_and(|state| state.issuer().recovering().is_some()) {
            self.request(QuotaCommand::FinishRecovery, OperatorGoal::FinishRecovery);
        }
    }

    /// Begins the recovery again if a region knows a later incarnation than the arbiters.
    fn look_after_recovery(&mut self) {
        let Some(issuer) = self.leader().map(|leader| leader.driver.machine().issuer()) else {
            return;
        };
        let databases = self.regions.iter().filter_map(|region| region.database.as_ref());
        let known = databases.map(Holder::incarnation).max();
        let Some(behind) = known.and_then(|known| issuer.behind(known)) else { return };
        if self.has_request(OperatorGoal::RepeatRecovery) {
            return;
        }
        self.trace(|| behind.to_string());
        let incarnation = behind.known.following(self.random_for_incarnation());
        self.operator.last_incarnation = incarnation;
        let regions = self.regions.iter().map(|region| region.id).collect();
        let command = QuotaCommand::BeginRecovery { incarnation, regions };
        self.request(command, OperatorGoal::RepeatRecovery);
    }

    /// Random bits for a new incarnation. They are drawn separately, so that the faults of a seed
    /// do not depend on them.
    pub(crate) fn random_for_incarnation(&mut self) -> u32 {
        self.operator.incarnations += 1;
        mix(self.seed ^ self.operator.incarnations) as u32
    }

    /// Takes the next step in the replacement of an arbiter.
    fn look_after_replacement(&mut self) {
        let Some(stage) = self.operator.replacement else { return };
        let Some(process) = self.leader() else { return };
        let (leader, members) = (process.driver.id(), process.driver.members());
        let mut others = members.voters.clone();
        others.retain(|id| *id != leader);
        let change = |change| Some(ArbiterInput::ChangeMembers(change));
        let (next, input) = match stage {
            ReplacementStage::Add(id) if members.learners.contains(&id) => {
                (Some(ReplacementStage::Promote(id)), None)
            }
            ReplacementStage::Add(id) => (Some(stage), change(MembershipChange::AddLearner(id))),
            ReplacementStage::Promote(id) if members.voters.contains(&id) => {
                others.retain(|other| *other != id);
                // Usually another arbiter leaves, so that there are three to five.
                let leaves = members.voters.len() > 4 || self.random.per_mille(700);
                let leaving = self.random.pick(&others).filter(|_| leaves);
                (leaving.map(ReplacementStage::Remove), None)
            }
            ReplacementStage::Promote(id) => (Some(stage), change(MembershipChange::Promote(id))),
            ReplacementStage::Remove(id) if !members.voters.contains(&id) => {
                self.arbiters.remove(&id);
                (None, None)
            }
            ReplacementStage::Remove(id) if id == leader => {
                let to = self.random.pick(&others).unwrap_or(leader);
                (Some(stage), Some(ArbiterInput::TransferLeadership { to }))
            }
            ReplacementStage::Remove(id) => (Some(stage), change(MembershipChange::Remove(id))),
        };
        if next != Some(stage) {
            self.trace(|| format!("arbiters: {stage:?}, then {next:?}"));
        }
        self.operator.replacement = next;
        if let Some(input) = input {
            self.send_to_arbiter(leader, input);
        }
    }
}
