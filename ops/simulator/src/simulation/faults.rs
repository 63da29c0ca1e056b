//! Faults of a run, drawn from its seed. They stay within what the protocol promises to survive: a
//! majority of the arbiters keeps its disks, and a restored backup has lost no sale.

use arbiter_raft::{raft::StateMachine, store::StoredRaftState};
use arbiter_state::state::ReplicatedState;
use quota_protocol::{
    Holder, HolderAction, Incarnation, QuotaCommand, Tickets, holder::OrderState,
    issuer::RegionState,
};

use super::{
    Event, Simulation,
    operator::{OperatorGoal, ReplacementStage},
};
use crate::{arbiter::ArbiterInput, network::NetworkNode};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Fault {
    CrashArbiter,
    CutArbiter,
    CutRegion,
    HealLinks,
    ChangeNetworkQuality,
    ChangeDiskSpeed,
    CrashRegionNode,
    FailOverDatabase,
    LoseDatabase,
    TakeBackups,
    RestoreDatabase,
    ReplaceArbiter,
    TransferLeadership,
    DrainOrResume,
    ChangeTotal,
    RestoreArbiters,
}

/// Faults with their weights.
const FAULTS: [(u64, Fault); 16] = [
    (20, Fault::CrashArbiter),
    (12, Fault::CutArbiter),
    (12, Fault::CutRegion),
    (16, Fault::HealLinks),
    (10, Fault::ChangeNetworkQuality),
    (5, Fault::ChangeDiskSpeed),
    (20, Fault::CrashRegionNode),
    (8, Fault::FailOverDatabase),
    (3, Fault::LoseDatabase),
    (5, Fault::TakeBackups),
    (5, Fault::RestoreDatabase),
    (10, Fault::ReplaceArbiter),
    (5, Fault::TransferLeadership),
    (4, Fault::DrainOrResume),
    (3, Fault::ChangeTotal),
    (1, Fault::RestoreArbiters),
];

impl Simulation {
    /// Causes a random fault. Returns the time until the next one.
    pub(crate) fn cause_fault(&mut self) -> u64 {
        let mut drawn = self.random.below(FAULTS.iter().map(|(weight, _)| weight).sum());
        for (weight, fault) in FAULTS {
            if drawn < weight {
                self.trace(|| format!("{fault:?}"));
                self.cause(fault);
                break;
            }
            drawn -= weight;
        }
        self.random.between(100, 1_500)
    }

    fn cause(&mut self, fault: Fault) {
        match fault {
            Fault::CrashArbiter => self.crash_arbiter(),
            Fault::CutArbiter => {
                if let Some(id) = self.random_running_arbiter() {
                    self.cut_links(NetworkNode::Arbiter(id));
                }
            }
            Fault::CutRegion => {
                let region = self.random_region();
                self.cut_links(NetworkNode::Region(region));
            }
            Fault::HealLinks => self.network.heal_links(),
            Fault::ChangeNetworkQuality => {
                let mut draw = |values: &[u64]| self.random.pick(values).unwrap_or_default();
                self.network.drop_per_mille = draw(&[0, 20, 100, 300]);
                self.network.duplicate_per_mille = draw(&[0, 50, 200]);
                self.network.slow_per_mille = draw(&[0, 20, 100]);
            }
            Fault::ChangeDiskSpeed => {
                self.disk_delay_max_ms = self.random.pick(&[5, 20, 150, 400]).unwrap_or(5);
            }
            Fault::CrashRegionNode => self.crash_region_node(false),
            Fault::FailOverDatabase => self.crash_region_node(true),
            Fault::LoseDatabase => {
                let region = self.random_region();
                self.regions[region].stop_node();
                self.regions[region].database = None;
                self.backups.remove(&region);
            }
            Fault::TakeBackups => self.take_backups(),
            Fault::RestoreDatabase => self.restore_database(),
            Fault::ReplaceArbiter => {
                if self.operator.replacement.is_none() && self.leader().is_some() {
                    let id = self.add_arbiter(StoredRaftState::default());
                    self.operator.replacement = Some(ReplacementStage::Add(id));
                }
            }
            Fault::TransferLeadership => self.transfer_leadership(),
            Fault::DrainOrResume => self.drain_or_resume(),
            Fault::ChangeTotal => self.change_total(),
            Fault::RestoreArbiters => self.restore_arbiters(),
        }
    }

    pub(crate) fn random_region(&mut self) -> usize {
        self.random.below(self.regions.len() as u64) as usize
    }

    fn random_running_arbiter(&mut self) -> Option<u64> {
        let running = self.arbiters.values().filter(|arbiter| arbiter.process.is_some());
        self.random.pick(&running.map(|arbiter| arbiter.id).collect::<Vec<_>>())
    }

    fn crash_arbiter(&mut self) {
        let Some(id) = self.random_running_arbiter() else { return };
        let written = self.random.per_mille(500);
        if let Some(arbiter) = self.arbiters.get_mut(&id) {
            arbiter.crash(written);
        }
        let delay_ms = self.random.between(50, 8_000);
        self.schedule(delay_ms, Event::StartArbiter { arbiter: id });
    }

    /// Cuts links of one node, in one direction or both, to some of the others or to all.
    fn cut_links(&mut self, node: NetworkNode) {
        let arbiters = self.arbiters.keys().copied().map(NetworkNode::Arbiter);
        let regions = (0..self.regions.len()).map(NetworkNode::Region);
        let mut others = arbiters.chain(regions).collect::<Vec<_>>();
        others.retain(|other| *other != node);
        let both_ways = self.random.per_mille(600);
        if self.random.per_mille(500) {
            others.retain(|_| self.random.per_mille(500));
        }
        if self.random.per_mille(500) {
            self.network.cut(&[node], &others, both_ways);
        } else {
            self.network.cut(&others, &[node], both_ways);
        }
    }

    fn crash_region_node(&mut self, promote_standby: bool) {
        let index = self.random_region();
        let region = &mut self.regions[index];
        region.stop_node();
        if promote_standby {
            let identity = region.new_identity();
            region.database = region.database.take().map(|database| database.moved_to(identity));
            self.backups.remove(&index);
        }
        let delay_ms = self.random.between(50, 6_000);
        self.schedule(delay_ms, Event::StartRegion { region: index });
    }

    /// Backs up one region's database and the arbiters.
    fn take_backups(&mut self) {
        let region = self.random_region();
        if let Some(database) = &self.regions[region].database {
            self.backups.insert(region, database.clone());
        }
        let complete = self.state().filter(|s| s.issuer().pools().len() == self.pools.len());
        if let Some(snapshot) = complete.map(StateMachine::snapshot) {
            self.operator.arbiter_backup = Some(snapshot);
        }
    }

    /// Restores a backup that has lost holds, releases and returns, but no sale and no refund. The
    /// protocol cannot notice the loss of a sale that was never reported.
    fn restore_database(&mut self) {
        let index = self.random_region();
        if self.operator.restores_arbiters {
            return;
        }
        let Some(backup) = self.backups.get(&index).cloned() else { return };
        let Some(database) = &self.regions[index].database else { return };
        let sales = |holder: &Holder| {
            let counters = self.pools.iter().map(|pool| holder.counters(pool));
            counters.map(|counters| (counters.sold, counters.refunded)).collect::<Vec<_>>()
        };
        if sales(&backup) != sales(database) {
            return;
        }
        let region = &mut self.regions[index];
        region.stop_node();
        let identity = region.new_identity();
        region.database = Some(backup.moved_to(identity));
        region.has_lost_rows = true;
        // The backup contains holds that have ended since. The region's recycler releases them.
        for order in self.regions[index].orders(OrderState::Held) {
            let delay_ms = self.random.between(1_500, 6_000);
            let action = HolderAction::Release { order };
            self.schedule(delay_ms, Event::OrderAction { region: index, action });
        }
        let delay_ms = self.random.between(50, 3_000);
        self.schedule(delay_ms, Event::StartRegion { region: index });
    }

    fn transfer_leadership(&mut self) {
        let Some(process) = self.leader() else { return };
        let (leader, voters) = (process.driver.id(), process.driver.members().voters);
        if let Some(to) = self.random.pick(&voters) {
            self.send_to_arbiter(leader, ArbiterInput::TransferLeadership { to });
        }
    }

    fn drain_or_resume(&mut self) {
        let region = self.random_region();
        let region = self.regions[region].id;
        if self.random.per_mille(500) {
            self.request(QuotaCommand::Drain { region }, OperatorGoal::Change);
        } else {
            self.resume_drained_regions();
        }
    }

    pub(crate) fn resume_drained_regions(&mut self) {
        let regions = self.state().into_iter().flat_map(|state| state.issuer().regions());
        let drained = regions.filter(|(_, record)| record.state == RegionState::Draining);
        for region in drained.map(|(id, _)| *id).collect::<Vec<_>>() {
            self.request(QuotaCommand::Resume { region }, OperatorGoal::Change);
        }
    }

    fn change_total(&mut self) {
        if self.operator.restores_arbiters {
            return;
        }
        let Some(pool) = self.random.pick(&self.pools) else { return };
        let known = self.state().and_then(|state| state.issuer().pools().get(&pool));
        let Some(from) = known.map(|pool| pool.total) else { return };
        let difference_max = u64::from(self.settings.tickets) / 10 + 1;
        let difference = Tickets::from_u32(self.random.between(1, difference_max) as u32);
        let raises = self.random.per_mille(500);
        if self.seated_pool() == Some(pool) {
            return self.change_seats(pool, difference, raises);
        }
        let to = if raises { from + difference } else { from.saturating_sub(difference) };
        self.operator.highest_total = self.operator.highest_total.max(to);
        self.request(QuotaCommand::SetTotal { pool, from, to }, OperatorGoal::Change);
    }

    /// Loses all arbiters with their disks, and starts three new ones from an older backup.
    fn restore_arbiters(&mut self) {
        if !self.operator.restores_arbiters {
            return;
        }
        let Some(backup) = self.operator.arbiter_backup.take() else { return };
        let is_aware = !self.operator.ignores_incarnations;
        let last = if is_aware { self.operator.last_incarnation } else { Incarnation::default() };
        // Also regions that are written off now: the backup may not know of their write-off.
        let regions = self.regions.iter().map(|region| region.id).collect();
        let random = self.random_for_incarnation();
        let state = match ReplicatedState::restored(&backup, last, random, regions) {
            Ok(state) => state,
            Err(error) => {
                self.auditor.problem(error);
                return;
            }
        };
        let incarnation = state.issuer().incarnation();
        self.operator.last_incarnation = self.operator.last_incarnation.max(incarnation);
        self.trace(|| self.describe_pools());
        self.arbiters.clear();
        self.auditor.begin_log(incarnation);
        self.operator.replacement = None;
        self.add_arbiters(&state);
        self.trace(|| self.describe_pools());
        self.request(QuotaCommand::FinishRecovery, OperatorGoal::FinishRecovery);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::SimulationSettings;
    use crate::simulation::SimulationStart;

    /// Random faults seldom do this.
    #[test]
    fn arbiters_that_are_restored_twice_sell_no_ticket_twice() {
        for seed in 0..4 {
            let settings = SimulationSettings { people: 0, ..Default::default() };
            let mut simulation = Simulation::start(settings, SimulationStart::new(5), seed, false);
            simulation.operator.restores_arbiters = true;
            for _ in 0..2 {
                while simulation.operator.arbiter_backup.is_none() {
                    simulation.run_until(simulation.now_ms + 2_000);
                    simulation.take_backups();
                }
                let backup = simulation.operator.arbiter_backup.clone();
                simulation.run_until(simulation.now_ms + 4_000);

                let new_arbiter = simulation.add_arbiter(StoredRaftState::default());
                simulation.operator.arbiter_backup = backup;
                simulation.restore_arbiters();
                assert!(!simulation.arbiters.contains_key(&new_arbiter), "seed {seed}");
            }

            simulation.run_until(settings.chaos_ms);
            simulation.come_to_rest();
            assert_eq!(simulation.auditor.problems, [""; 0], "seed {seed}");
            assert!(simulation.auditor.sold_order_count > 0, "seed {seed}");
        }
    }
}
