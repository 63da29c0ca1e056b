//! Accidents, and what operators do about them.

use std::rc::Rc;

use super::{
    checks::Violation,
    state::{DatabaseBackup, IssuerBackup, ModelBounds, ModelRegion, ModelState, pool},
    steps::ModelStep,
};
use crate::{
    command::{CommandOutcome, CommandRefused, CountedSales, QuotaCommand},
    counters::SliceCounters,
    holder::Holder,
    ids::Incarnation,
    issuer::RegionState,
    tickets::Tickets,
};

impl ModelState {
    pub(super) fn take_region_accident(
        &mut self,
        region: usize,
        step: ModelStep,
    ) -> Result<bool, Violation> {
        let here = Rc::make_mut(&mut self.regions[region]);
        match step {
            ModelStep::DebitReportedReturns | ModelStep::Crash => {
                let Some(database) = &mut here.database else { return Ok(false) };
                if step == ModelStep::Crash {
                    database.crash();
                } else {
                    database.debit_reported_returns(database.epoch().unwrap_or_default());
                }
            }
            ModelStep::BackUp => {
                let Some(database) = here.database.clone() else { return Ok(false) };
                here.accidents.backups += 1;
                let generation = here.facts.database_generation;
                here.backup = Some(DatabaseBackup { database, generation });
            }
            ModelStep::Failover => {
                let identity = here.new_identity();
                let Some(mut database) = here.database.take() else { return Ok(false) };
                database.crash();
                here.accidents.failovers += 1;
                // The arbiters cannot tell an empty standby from an empty disk and may refuse it.
                here.facts.is_intact &= database.stored_registration().is_some();
                // A synchronous standby has every row, and its promotion fences the old primary.
                here.database = Some(database.moved_to(identity));
            }
            ModelStep::Restore => return Ok(self.restore_database(region)),
            ModelStep::LoseDatabase => {
                here.note_last_counters();
                here.accidents.losses += 1;
                return Ok(here.database.take().is_some());
            }
            ModelStep::StartEmpty => {
                let record = self.issuer.regions().get(&here.id);
                here.start_empty(record.is_some_and(|r| r.state == RegionState::WrittenOff));
            }
            ModelStep::WriteOff => match self.write_off(region, "disk destroyed") {
                CommandOutcome::WrittenOff(_) => {
                    let facts = &mut Rc::make_mut(&mut self.regions[region]).facts;
                    facts.written_off_generation = Some(facts.generation);
                }
                CommandOutcome::Refused(CommandRefused::WrittenOff) => return Ok(false),
                other => {
                    let text = format!("a correct count after fencing is refused: {other:?}");
                    return Err(Violation(text));
                }
            },
            ModelStep::WriteOffUnfenced => {
                return Ok(matches!(self.write_off(region, ""), CommandOutcome::WrittenOff(_)));
            }
            _ => return Ok(false),
        }
        Ok(true)
    }

    /// An operator writes a region off and states its real sales.
    pub(super) fn write_off(&mut self, region: usize, fenced: &str) -> CommandOutcome {
        let here = &self.regions[region];
        let mut sales = Vec::new();
        let is_waiting = self.issuer.recovering().is_some_and(|waiting| waiting.contains(&here.id));
        if is_waiting || !self.issuer.slice(&here.id, &pool()).granted.is_zero() {
            let sold = Tickets::from_u32(here.facts.sold);
            let refunded = Tickets::from_u32(here.facts.refunded);
            let seats = self.pool_seats().map(|_| here.facts.sold_seats.clone());
            sales.push(CountedSales { pool: pool(), sold, refunded, seats });
        }
        let fenced = fenced.to_owned();
        self.issuer.apply(&QuotaCommand::WriteOff { region: here.id, fenced, sales })
    }

    /// Restores an older backup, unless it has lost sales that nobody could notice: either it has
    /// lost none, or the floor shows them, or the region was written off since.
    fn restore_database(&mut self, region: usize) -> bool {
        let floor = self.issuer.slice(&self.regions[region].id, &pool()).floor;
        let here = Rc::make_mut(&mut self.regions[region]);
        let Some(backup) = here.backup.clone() else { return false };
        here.note_last_counters();
        let facts = &mut here.facts;
        let (now, then) = (facts.last_counters, backup.database.counters(&pool()));
        let is_written_off =
            facts.written_off_generation.is_some_and(|last| backup.generation <= last);
        let is_same_generation = backup.generation == facts.generation;
        let lost_no_sale = is_same_generation && now.sold == then.sold;
        let floor_shows_loss = is_same_generation && now.sold > then.sold && floor.sold > then.sold;
        if !(is_written_off || lost_no_sale || floor_shows_loss) {
            return false;
        }
        if lost_no_sale {
            facts.lost_refunds += now.refunded.saturating_sub(then.refunded).get() as u32;
        }
        facts.is_intact = false;
        facts.database_generation = backup.generation;
        here.accidents.restores += 1;
        let identity = here.new_identity();
        here.database = Some(backup.database.moved_to(identity));
        true
    }

    pub(super) fn take_arbiter_accident(&mut self, step: ModelStep, bounds: &ModelBounds) -> bool {
        match step {
            ModelStep::BackUpArbiters => self.back_up_arbiters(),
            ModelStep::RestoreArbiters => {
                let latest = self.later_known_incarnation().unwrap_or(self.issuer.incarnation());
                self.restore_arbiters(bounds, latest, 10)
            }
            ModelStep::RestoreArbitersUnaware { higher } => {
                let backup = self.issuer_backup.as_ref();
                let last = backup.map(|backup| backup.issuer.incarnation()).unwrap_or_default();
                self.restore_arbiters(bounds, last, if higher { 20 } else { 0 })
            }
            _ => self.repeat_recovery(bounds),
        }
    }

    fn back_up_arbiters(&mut self) -> bool {
        let generations = self.regions.iter().map(|region| region.facts.generation).collect();
        self.issuer_backup =
            Some(Rc::new(IssuerBackup { issuer: self.issuer.clone(), generations }));
        true
    }

    /// The latest incarnation that a region knows, if it is later than the arbiters'.
    pub(super) fn later_known_incarnation(&self) -> Option<Incarnation> {
        let databases = self.regions.iter().filter_map(|region| region.database.as_ref());
        let known = databases.map(Holder::incarnation).max()?;
        self.issuer.behind(known).map(|behind| behind.known)
    }

    /// All arbiters are lost and start again from a backup. Their old messages may still arrive.
    fn restore_arbiters(&mut self, bounds: &ModelBounds, last: Incarnation, random: u32) -> bool {
        let Some(backup) = self.issuer_backup.as_deref().cloned() else { return false };
        self.issuer = backup.issuer;
        self.arbiter_restores += 1;
        for (region, generation) in self.regions.iter_mut().zip(backup.generations) {
            // A database that started empty since is below the floor in the backup, so it may be
            // refused. So may one that was continued.
            let ModelRegion { facts, accidents, .. } = Rc::make_mut(region);
            facts.is_intact &= facts.generation == generation && accidents.continuations == 0;
        }
        self.begin_recovery(bounds, last.following(random + self.arbiter_restores))
    }

    /// An operator begins the recovery again, above the incarnation that a region has reported.
    pub(super) fn repeat_recovery(&mut self, bounds: &ModelBounds) -> bool {
        let Some(last) = self.later_known_incarnation() else { return false };
        self.begin_recovery(bounds, last.following(30 + self.arbiter_restores))
    }

    fn begin_recovery(&mut self, bounds: &ModelBounds, incarnation: Incarnation) -> bool {
        let regions = self.regions.iter().map(|region| region.id).collect();
        self.issuer.apply(&QuotaCommand::BeginRecovery { incarnation, regions });
        for region in 0..self.regions.len() {
            let here = Rc::make_mut(&mut self.regions[region]);
            // The arbiters cannot know whether an empty database is the first one of its region.
            let database = here.database.as_ref();
            here.facts.is_intact &= database.is_none_or(|d| d.stored_registration().is_some());
            self.send_messages(region, bounds);
        }
        true
    }
}

impl ModelRegion {
    fn start_empty(&mut self, is_written_off: bool) {
        let identity = self.new_identity();
        self.database = Some(Holder::new(self.id, identity));
        let facts = &mut self.facts;
        facts.generation += 1;
        facts.database_generation = facts.generation;
        facts.last_counters = SliceCounters::ZERO;
        facts.lost_refunds = 0;
        // Only the first empty database to register is seeded. A second one may be refused.
        facts.is_intact = is_written_off && self.registrations.is_empty();
    }

    /// Records the counters before the present database is replaced, unless it is itself an older
    /// copy.
    fn note_last_counters(&mut self) {
        let is_latest = self.facts.database_generation == self.facts.generation;
        if self.database.is_some() && is_latest {
            self.facts.last_counters = self.counters();
        }
    }
}
