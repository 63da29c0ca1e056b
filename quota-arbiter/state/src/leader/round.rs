//! One round of the leader: reports become log entries, and the policy plans which tickets move.

use std::collections::{BTreeMap, BTreeSet};

use quota_protocol::{
    Issuer, PoolId, QuotaCommand, RegionId, Tickets,
    command::FloorUpdate,
    issuer::{Pool, RegionState, ReportedChanges},
    policy::{self, GatePlan, PlannedMove, PlannerMemory, PoolView, RegionStock, plan_gate},
};

use super::QuotaLeader;
use crate::{
    limits::{
        COMMANDS_PER_ENTRY_MAX, FLOORS_PER_ENTRY_MAX, PLANNED_AFTER_CHANGE_HEARTBEATS,
        POOLS_PER_ROUND_MAX,
    },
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
        self.pool_changes.start(state, now_ms);
        let (mut commands, mut floors) = self.read_reports(issuer, now_ms);
        let mut round = RoundProposals::default();
        if issuer.recovering().is_none() {
            // Also in the round in which a transfer ends, so that its request is withdrawn.
            for pool in self.manual_transfers.pools() {
                self.pool_changes.note(pool, now_ms);
            }
            self.urgent_pools.extend(self.awaited_grants.take_ended(issuer, now_ms));
            let transfers = self.manual_transfers.grants(issuer, now_ms);
            commands.extend(self.awaited_grants.add_seats(issuer, transfers, now_ms));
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
    fn read_reports(
        &mut self,
        issuer: &Issuer,
        now_ms: u64,
    ) -> (Vec<QuotaCommand>, Vec<FloorUpdate>) {
        let (mut commands, mut floors) = (Vec::new(), Vec::new());
        for received in self.reports.values_mut().filter(|received| received.is_current(issuer)) {
            // The next answer repeats the grant, or halts an older database by its floor.
            for pool in received.rows_behind(issuer) {
                self.pool_changes.note(pool, now_ms);
            }
            let ReportedChanges { returns, floors: raised } = received.unapplied_changes(issuer);
            commands.extend(returns);
            floors.extend(raised);
        }
        (commands, floors)
    }

    /// Plans the pools that changed lately once per heartbeat interval, and urgent ones in each
    /// round.
    fn plan_due_pools(
        &mut self,
        state: &ReplicatedState,
        now_ms: u64,
        asked: &mut Vec<RegionId>,
    ) -> Vec<QuotaCommand> {
        let mut pools = std::mem::take(&mut self.urgent_pools);
        if now_ms >= self.plan_at_ms && self.due_pools.is_empty() {
            self.plan_at_ms = now_ms + self.policy.heartbeat_ms;
            self.plan_all_if_regions_changed(state.issuer(), now_ms);
            self.due_pools.extend(self.pool_changes.planned.keys());
        }
        let was_due = !self.due_pools.is_empty();
        pools.extend(
            self.due_pools.drain(self.due_pools.len().saturating_sub(POOLS_PER_ROUND_MAX)..),
        );
        let mut commands = Vec::new();
        for id in pools {
            if self.awaited_grants.contains(&id) {
                continue;
            }
            // A draft gets no tickets, whatever demand a region reports.
            let order = state.concert(&id.concert);
            let is_draft = order.is_some_and(|it| it.definition.draft && it.closed_at.is_none());
            match state.pool(&id).filter(|_| !is_draft) {
                Some(pool) => commands.extend(self.plan_moves(state, &id, &pool, now_ms, asked)),
                None => {
                    self.requested_returns.remove(&id);
                    self.recalls.remove(&id);
                }
            }
        }
        if was_due && self.due_pools.is_empty() {
            self.stop_planning_quiet_pools();
        }
        commands
    }

    /// A region that falls silent or reports again changes the shares in every pool.
    fn plan_all_if_regions_changed(&mut self, issuer: &Issuer, now_ms: u64) {
        let reporting = self.reports.iter().filter(|(_, received)| {
            received.is_complete && received.is_current(issuer) && self.is_fresh(received, now_ms)
        });
        let reporting: BTreeSet<_> = reporting.map(|(region, _)| *region).collect();
        if reporting != self.reporting {
            self.reporting = reporting;
            self.pool_changes.plan_all(issuer, now_ms);
        }
    }

    /// Drops the pools that had been quiet for long when the pass over them began.
    fn stop_planning_quiet_pools(&mut self) {
        let policy = &self.policy;
        let began_ms = self.plan_at_ms - policy.heartbeat_ms;
        let quiet_ms = policy.cooldown_ms + PLANNED_AFTER_CHANGE_HEARTBEATS * policy.heartbeat_ms;
        let planned = &mut self.pool_changes.planned;
        for (pool, _) in planned.extract_if(.., |_, changed_ms| *changed_ms + quiet_ms <= began_ms)
        {
            self.planner_memory.remove(&pool);
        }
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
        let mut view = self.pool_view(state, id, pool, now_ms);
        let is_kept = self.kept_slices.contains(id) && has_buyers(state, id);
        if is_kept {
            self.pool_changes.plan(*id, now_ms);
            if let Some(grant) = self.kept_slices.due_grant(issuer, id, pool, &view) {
                self.request_returns(id, BTreeMap::new(), now_ms);
                return vec![grant];
            }
            self.kept_slices.hide_spare_tickets(id, &mut view);
        }

        let (mut commands, mut seats) = (Vec::new(), BTreeMap::new());
        let moves = if let Some(capacity) = capacity_to_plan(state, id, pool) {
            let GatePlan { total, moves } = plan_gate(&view, pool.total, capacity, &self.policy);
            if total != pool.total {
                commands.push(QuotaCommand::SetTotal { pool: *id, from: pool.total, to: total });
            }
            moves
        } else if pool.seats.is_some() {
            let planned = self.plan_seats(state, id, pool, &mut view, asked);
            seats = planned.seats;
            planned.moves
        } else {
            let memory = self.planner_memory.entry(*id).or_default();
            let (moves, next) = policy::plan_moves(&view, memory, &self.policy);
            *memory = next;
            moves
        };
        let has_queue = view.regions.values().any(|stock| !stock.demand.queued.is_zero());
        let expects_demand = self.planner_memory.get(id).is_some_and(PlannerMemory::expects_demand);
        if !moves.is_empty() || has_queue || expects_demand {
            self.pool_changes.plan(*id, now_ms);
        }

        let mut requested = BTreeMap::new();
        for planned in moves {
            match planned {
                PlannedMove::Grant { region, granted } => {
                    let epoch = issuer.current_registration(&region).epoch;
                    commands.push(QuotaCommand::GrantUpTo {
                        region,
                        epoch,
                        pool: *id,
                        granted,
                        seats: seats.remove(&region),
                    });
                }
                PlannedMove::RequestReturn { region, .. }
                    if is_kept && self.kept_slices.keeps(&region, id) => {}
                PlannedMove::RequestReturn { region, return_up_to } => {
                    asked.push(region);
                    requested.insert(region, return_up_to);
                }
            }
        }
        self.request_returns(id, requested, now_ms);
        commands
    }

    /// Replaces the policy's requests to return tickets of a pool.
    fn request_returns(
        &mut self,
        id: &PoolId,
        requested: BTreeMap<RegionId, Tickets>,
        now_ms: u64,
    ) {
        let before = self.requested_returns.remove(id).unwrap_or_default();
        if requested != before {
            self.pool_changes.note(*id, now_ms);
        }
        for (region, return_up_to) in &requested {
            if before.get(region).is_none_or(|before| before < return_up_to) {
                self.pool_changes.note_urgent(*region);
            }
        }
        if !requested.is_empty() {
            self.requested_returns.insert(*id, requested);
        }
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
        let order = state.concert(&id.concert);
        let is_settling = order.is_some_and(|order| order.settling_since.is_some());
        let is_gate = order.is_some_and(|order| order.definition.gate.is_some());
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
            let report = self.usable_report(issuer, region, id, now_ms);
            let slice = pool.slices.get(region).copied().unwrap_or_default();
            let row = report.and_then(|received| received.row(id));
            let mut demand =
                row.filter(|_| !is_settling).map(|row| row.demand.clone()).unwrap_or_default();
            // Reports differ in age, and many visitors of a gate arrive within a heartbeat. The
            // same holds for the buyers of the best seats.
            if let Some(received) = report.filter(|_| is_gate || pool.seats.is_some()) {
                let age_ms = now_ms.saturating_sub(received.at_ms);
                demand.waited_ms = demand.waited_ms.saturating_add(age_ms);
            }
            let stock = RegionStock {
                draining: is_settling || known.state == RegionState::Draining,
                silent: report.is_none(),
                weight: state.weight(&id.concert, region),
                granted: slice.granted,
                counters: row.map_or(slice.floor, |row| row.counters),
                demand,
            };
            view.regions.insert(*region, stock);
        }
        view
    }
}

/// False for a gate, whose total follows its places, and for a settlement, which takes all back.
fn has_buyers(state: &ReplicatedState, id: &PoolId) -> bool {
    let order = state.concert(&id.concert);
    order.is_none_or(|order| order.settling_since.is_none() && order.definition.gate.is_none())
}

/// The capacity of a gate whose places are to be divided. While nothing can be granted, the regions
/// keep what is within the capacity. A settlement collects places like tickets.
fn capacity_to_plan(state: &ReplicatedState, id: &PoolId, pool: &Pool) -> Option<Tickets> {
    let order = state.concert(&id.concert).filter(|order| order.settling_since.is_none())?;
    let capacity = Tickets::new(order.definition.gate_capacity()?).ok()?;
    let is_above_capacity = pool.total.saturating_sub(pool.unallocated) > capacity;
    ((!pool.frozen || is_above_capacity) && pool.forgotten.is_none()).then_some(capacity)
}

#[cfg(test)]
mod tests {
    use quota_protocol::{
        DatabaseIdentity, Epoch, Incarnation, QuotaCommand, RegionReport, SliceCounters, Tickets,
        message::{DatabaseRegistration, PoolReport, QueueDemand},
        policy::RebalancingPolicy,
    };

    use super::*;
    use crate::log_entry::{EntryPayload, LogEntry};
    use arbiter_raft::raft::StateMachine as _;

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
        let create =
            |pool| QuotaCommand::CreatePool { pool, total: Tickets::from_u32(10), seats: None };
        apply(&mut state, vec![create(pool), create(other), QuotaCommand::Register(register)]);
        let mut leader = QuotaLeader::new(RebalancingPolicy::default());
        let counters = SliceCounters { granted: Tickets::from_u32(3), ..SliceCounters::ZERO };
        let row = PoolReport {
            pool,
            counters,
            demand: QueueDemand::default(),
            returning: None,
            taken: None,
        };
        let report = RegionReport { region, incarnation, epoch, pools: vec![row] };
        leader.receive_report(0, report.clone());
        for commands in leader.round(&state, 0).entries {
            apply(&mut state, commands);
        }
        assert!(state.issuer().forgotten().is_some());
        let grant = QuotaCommand::GrantUpTo {
            region,
            epoch,
            pool,
            granted: Tickets::from_u32(5),
            seats: None,
        };
        apply(&mut state, vec![grant]);
        assert_eq!(state.issuer().slice(&region, &pool).granted, Tickets::ZERO);
        assert_ne!(state.issuer().slice(&region, &other).granted, Tickets::ZERO);
        // The next report of the same tickets changes nothing, so it causes no log entry.
        leader.receive_report(100, report);
        let is_floor = |command: &QuotaCommand| matches!(command, QuotaCommand::RaiseFloors { .. });
        assert!(!leader.round(&state, 100).entries.iter().flatten().any(is_floor));
    }
}
