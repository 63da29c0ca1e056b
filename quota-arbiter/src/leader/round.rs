//! One round of the leader: reports become log entries, and the policy plans which tickets move.

use quota_protocol::{
    Issuer, PoolId, QuotaCommand, RegionId, Tickets,
    command::FloorUpdate,
    issuer::{Pool, RegionState, ReportedChanges},
    policy::{self, PlannedMove, PoolView, RegionStock},
};

use super::quota_leader::{QuotaLeader, is_current};
use crate::{
    limits::{COMMANDS_PER_ENTRY_MAX, FLOORS_PER_ENTRY_MAX},
    state::ReplicatedState,
};

/// The results of a round.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct RoundProposals {
    /// Commands to propose, one list for each log entry.
    pub entries: Vec<Vec<QuotaCommand>>,
    /// Regions that are asked to return tickets.
    pub asked: Vec<RegionId>,
}

impl QuotaLeader {
    /// Runs a round: at every tick, and earlier if [`QuotaLeader::wants_early_round`].
    pub fn round(&mut self, state: &ReplicatedState, now_ms: u64) -> RoundProposals {
        let issuer = state.issuer();
        let (mut commands, mut floors) = self.read_reports(issuer);
        let mut round = RoundProposals::default();
        if issuer.recovering().is_none() {
            commands.extend(self.manual_transfers.grants(issuer, now_ms));
            let grants = self.plan_due_pools(state, now_ms, &mut round.asked);
            // Floors come first if they fit: the next leader need not wait for a report whose
            // floor is in the log.
            let count = floors.len() + commands.len() + grants.len();
            if count < COMMANDS_PER_ENTRY_MAX && !floors.is_empty() {
                commands.push(QuotaCommand::RaiseFloors { updates: std::mem::take(&mut floors) });
            }
            commands.extend(grants);
        }
        round.entries.extend(commands.chunks(COMMANDS_PER_ENTRY_MAX).map(<[QuotaCommand]>::to_vec));
        let floors = floors.chunks(FLOORS_PER_ENTRY_MAX).map(<[FloorUpdate]>::to_vec);
        round.entries.extend(floors.map(|updates| vec![QuotaCommand::RaiseFloors { updates }]));
        round
    }

    /// Derives returns and floors from the reports, again in each round until they are applied. A
    /// report of an unknown registration is kept: this leader may not have applied it yet.
    fn read_reports(&mut self, issuer: &Issuer) -> (Vec<QuotaCommand>, Vec<FloorUpdate>) {
        let (mut commands, mut floors) = (Vec::new(), Vec::new());
        let reports = &self.reports;
        self.unsettled.retain(|region| {
            let Some(received) = reports.get(region) else { return false };
            let ReportedChanges { returns, floors: raised } = issuer.read_report(&received.report);
            let applied = returns.is_empty() && raised.is_empty();
            commands.extend(returns);
            floors.extend(raised);
            !(applied && is_current(issuer, &received.report))
        });
        (commands, floors)
    }

    /// Plans all pools once per heartbeat interval, and urgent ones in each round.
    fn plan_due_pools(
        &mut self,
        state: &ReplicatedState,
        now_ms: u64,
        asked: &mut Vec<RegionId>,
    ) -> Vec<QuotaCommand> {
        let urgent = std::mem::take(&mut self.urgent_pools);
        let pools = if now_ms >= self.plan_at_ms {
            self.plan_at_ms = now_ms + self.policy.heartbeat_ms;
            state.issuer().pools().keys().copied().collect::<Vec<_>>()
        } else {
            urgent.into_iter().collect()
        };
        let mut commands = Vec::new();
        for id in pools {
            if let Some(pool) = state.issuer().pools().get(&id) {
                commands.extend(self.plan_moves(state, &id, pool, now_ms, asked));
            }
        }
        commands
    }

    fn plan_moves(
        &mut self,
        state: &ReplicatedState,
        id: &PoolId,
        pool: &Pool,
        now_ms: u64,
        asked: &mut Vec<RegionId>,
    ) -> Vec<QuotaCommand> {
        let issuer = state.issuer();
        let view = self.pool_view(state, id, pool, now_ms);
        let memory = self.planner_memory.entry(*id).or_default();
        let (moves, next) = policy::plan_moves(&view, memory, &self.policy);
        *memory = next;
        self.requested_returns.remove(id);
        let mut commands = Vec::new();
        for planned in moves {
            match planned {
                PlannedMove::Grant { region, granted } => {
                    let epoch = issuer.current_registration(&region).epoch;
                    commands.push(QuotaCommand::GrantUpTo { region, epoch, pool: *id, granted });
                }
                PlannedMove::RequestReturn { region, return_up_to } => {
                    asked.push(region);
                    self.requested_returns.entry(*id).or_default().insert(region, return_up_to);
                }
            }
        }
        commands
    }

    /// The policy's input. SliceCounters of a region without a recent report are its floor.
    fn pool_view(
        &mut self,
        state: &ReplicatedState,
        id: &PoolId,
        pool: &Pool,
        now_ms: u64,
    ) -> PoolView {
        let issuer = state.issuer();
        let reserved = self.manual_transfers.reserved(issuer, id);
        // For a concert that is being settled, every region is like a draining one without buyers.
        let order = state.concerts().get(&id.concert);
        let is_settling = order.is_some_and(|order| order.settling_since.is_some());
        let free = match pool.frozen || is_settling {
            true => Tickets::ZERO,
            false => pool.unallocated.saturating_sub(reserved),
        };
        let at_once = self.forced_pools.remove(id);
        let mut view = PoolView { now_ms, grantable: free, at_once, ..PoolView::default() };
        for (region, known) in issuer.regions() {
            if known.state == RegionState::WrittenOff || known.identity.is_none() {
                continue;
            }
            let report = self.reports.get(region).filter(|received| {
                is_current(issuer, &received.report) && self.is_fresh(received, now_ms)
            });
            let slice = pool.slices.get(region).copied().unwrap_or_default();
            let row = report.and_then(|received| received.row(id));
            let demand = row.filter(|_| !is_settling);
            let stock = RegionStock {
                draining: is_settling || known.state == RegionState::Draining,
                silent: report.is_none(),
                weight: state.weight(&id.concert, region),
                granted: slice.granted,
                counters: row.map_or(slice.floor, |row| row.counters),
                demand: demand.map(|row| row.demand.clone()).unwrap_or_default(),
            };
            view.regions.insert(*region, stock);
        }
        view
    }
}

#[cfg(test)]
mod tests {
    use quota_protocol::{
        DatabaseIdentity, Epoch, Incarnation, QuotaCommand, RegionReport, SliceCounters, Tickets,
        message::{DatabaseRegistration, PoolReport, QueueDemand},
        policy::RebalancingPolicy,
    };

    use super::*;
    use crate::{
        log_entry::{EntryPayload, LogEntry},
        raft::StateMachine as _,
    };

    fn apply(state: &mut ReplicatedState, commands: Vec<QuotaCommand>) {
        state.apply(&LogEntry::new(5, EntryPayload::Quota(commands)).encode().unwrap()).unwrap();
    }

    #[test]
    fn a_report_of_more_than_was_granted_stops_its_pool_and_no_other() {
        let (pool, region) = ("demo/A".parse().unwrap(), "east".parse().unwrap());
        let identity = DatabaseIdentity { system: 1, timeline: 1, copy: 1 };
        let (incarnation, epoch) = (Incarnation::default(), Epoch::new(1));
        let register = DatabaseRegistration {
            region,
            identity,
            incarnation,
            epoch_as_read: Epoch::default(),
            database: None,
        };
        let mut state = ReplicatedState::default();
        let other = "demo/B".parse().unwrap();
        let create = |pool| QuotaCommand::CreatePool { pool, total: Tickets::from_u32(10) };
        apply(&mut state, vec![create(pool), create(other), QuotaCommand::Register(register)]);
        let mut leader = QuotaLeader::new(RebalancingPolicy::default());
        let counters = SliceCounters { granted: Tickets::from_u32(3), ..SliceCounters::ZERO };
        let row = PoolReport { pool, counters, demand: QueueDemand::default() };
        let report = RegionReport { region, incarnation, epoch, pools: vec![row] };
        leader.receive_report(0, report.clone());
        for commands in leader.round(&state, 0).entries {
            apply(&mut state, commands);
        }
        assert!(state.issuer().forgotten().is_some());
        let grant = QuotaCommand::GrantUpTo { region, epoch, pool, granted: Tickets::from_u32(5) };
        apply(&mut state, vec![grant]);
        assert_eq!(state.issuer().slice(&region, &pool).granted, Tickets::ZERO);
        assert_ne!(state.issuer().slice(&region, &other).granted, Tickets::ZERO);
        // The next report of the same tickets changes nothing, so it causes no log entry.
        leader.receive_report(100, report);
        let is_floor = |command: &QuotaCommand| matches!(command, QuotaCommand::RaiseFloors { .. });
        assert!(!leader.round(&state, 100).entries.iter().flatten().any(is_floor));
    }
}
