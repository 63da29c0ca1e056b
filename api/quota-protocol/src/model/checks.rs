//! Checks of one state: the invariants hold, and the system can come to rest from there with every
//! ticket accounted for.

use std::{fmt, rc::Rc};

use super::state::{ModelBounds, ModelRegion, ModelState, pool};
use crate::{
    command::{CommandOutcome, FloorUpdate, QuotaCommand},
    holder::{ActionEffect, HolderAction, RegistrationStep},
    ids::Epoch,
    invariant::{
        BrokenInvariant, invariant_agreement, invariant_conservation, invariant_growth,
        invariant_no_oversell, invariant_nothing_stranded, invariant_orders, invariant_row,
    },
    issuer::RegionState,
    tickets::Tickets,
};

/// Description of what is wrong in a state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Violation(pub(super) String);

impl From<BrokenInvariant> for Violation {
    fn from(broken: BrokenInvariant) -> Self {
        Self(broken.to_string())
    }
}

impl ModelState {
    /// Checks the invariants. `before` is the state before the last step.
    pub(super) fn check(&self, before: Option<&Self>) -> Result<(), Violation> {
        let issuer_pool = &self.issuer.pools()[&pool()];
        invariant_conservation(&self.issuer, issuer_pool)?;
        if let Some(forgotten) = self.issuer.forgotten() {
            return Err(Violation(forgotten.to_string()));
        }
        if let Some(seats) = &issuer_pool.seats {
            self.check_seats(seats)?;
        }
        let mut promised = Tickets::ZERO;
        for (index, region) in self.regions.iter().enumerate() {
            promised += Tickets::from_u32(region.facts.sold_net());
            let Some(database) = &region.database else { continue };
            let counters = database.counters(&pool());
            invariant_row(&counters)?;
            invariant_orders(database)?;
            let earlier = before.and_then(|before| before.regions[index].database.as_ref());
            if let Some(earlier) = earlier.filter(|last| last.identity() == database.identity()) {
                invariant_growth(&earlier.counters(&pool()), &counters)?;
            }
            let Some(epoch) = database.epoch() else { continue };
            promised += counters.held();
            let record = &self.issuer.regions()[&region.id];
            if record.state == RegionState::WrittenOff {
                continue;
            }
            let slice = self.issuer.slice(&region.id, &pool());
            // During a recovery, the arbiters do not know all grants.
            if self.issuer.recovering().is_none() {
                invariant_agreement(&slice, &counters)?;
            }
            if epoch == record.epoch {
                invariant_growth(&slice.floor, &counters)?;
            }
        }
        Ok(invariant_no_oversell(promised, issuer_pool.total)?)
    }

    /// Brings a copy of the state to rest: every message arrives, every database registers or is
    /// written off, and nobody buys. Then checks that every ticket is accounted for.
    pub(super) fn check_at_rest(&self, bounds: &ModelBounds) -> Result<(), Violation> {
        let mut state = self.clone();
        state.repeat_recovery(bounds);
        for region in 0..state.regions.len() {
            state.register_or_write_off(region)?;
        }
        if state.issuer.recovering().is_some() {
            let outcome = state.issuer.apply(&QuotaCommand::FinishRecovery);
            if outcome != CommandOutcome::Done {
                return Err(Violation(format!("at rest, the recovery cannot end: {outcome:?}")));
            }
        }
        for region in 0..state.regions.len() {
            // A grant of seats that has crossed a return needs a second exchange.
            for _ in 0..=u8::from(bounds.has_seats) {
                state.exchange_counters(region, bounds)?;
            }
        }
        state.check(None)?;
        let mut slices = Vec::new();
        for region in &state.regions {
            let slice = state.issuer.slice(&region.id, &pool());
            let sold = Tickets::from_u32(region.facts.sold_net());
            let Some(database) = &region.database else {
                if slice.granted - slice.accepted != sold {
                    let text = format!("written off with {sold} tickets sold, but {slice:?}");
                    return Err(Violation(text));
                }
                slices.push(slice.floor);
                continue;
            };
            let counters = database.counters(&pool());
            if (counters.granted, counters.returned) != (slice.granted, slice.accepted) {
                return Err(Violation(format!("at rest, {counters:?} and {slice:?} differ")));
            }
            if counters.sold_net() != sold + Tickets::from_u32(region.facts.lost_refunds) {
                let text = format!("at rest, {sold} tickets are sold, but {counters:?}");
                return Err(Violation(text));
            }
            slices.push(counters);
        }
        let issuer_pool = &state.issuer.pools()[&pool()];
        let (unallocated, total) = (issuer_pool.unallocated, issuer_pool.total);
        invariant_nothing_stranded(unallocated, slices.into_iter(), total)?;
        state.check_seats_at_rest(bounds)
    }

    /// Registers the region's database. If it is refused for a good reason, destroys it and writes
    /// the region off.
    pub(super) fn register_or_write_off(&mut self, region: usize) -> Result<(), Violation> {
        let id = self.regions[region].id;
        // A registration takes up to three steps: register, adopt, and see the result.
        for _ in 0..4 {
            let here = Rc::make_mut(&mut self.regions[region]);
            let ModelRegion { database: Some(database), facts, .. } = here else { break };
            if database.halted().is_some() {
                break;
            }
            let current = self.issuer.current_registration(&id);
            let accepted = match database.next_registration_step(&current) {
                RegistrationStep::Registered => return Ok(()),
                RegistrationStep::Outdated => {
                    return Err(Violation("at rest, the latest answer is outdated".to_owned()));
                }
                RegistrationStep::Register => {
                    let observe = HolderAction::Observe(current.incarnation);
                    let _ = database.apply(Epoch::default(), &observe);
                    let request = database.registration_request(&current);
                    match self.issuer.apply(&QuotaCommand::Register(request)) {
                        CommandOutcome::Registered(accepted) => Some(accepted),
                        outcome if facts.is_intact => {
                            return Err(Violation(format!(
                                "at rest, a database that lost nothing is refused: {outcome:?}"
                            )));
                        }
                        _ => break,
                    }
                }
                RegistrationStep::Superseded(reason) if facts.is_intact => {
                    let text = format!("at rest, a database that lost nothing halts: {reason}");
                    return Err(Violation(text));
                }
                RegistrationStep::Superseded(_) => break,
                RegistrationStep::ArbitersBehind(behind) => {
                    return Err(Violation(format!("at rest, {behind}")));
                }
            };
            let adopted = accepted
                .map(|accepted| database.apply(Epoch::default(), &HolderAction::Adopt(accepted)));
            if !matches!(adopted, Some(Ok(ActionEffect::Changed))) {
                let text = format!("at rest, a registration is not adopted: {adopted:?}");
                return Err(Violation(text));
            }
            facts.is_intact = true;
        }
        Rc::make_mut(&mut self.regions[region]).database = None;
        let record = self.issuer.regions().get(&id);
        if record.is_none_or(|record| record.state == RegionState::WrittenOff) {
            return Ok(());
        }
        match self.write_off(region, "destroyed at rest") {
            CommandOutcome::WrittenOff(_) => Ok(()),
            outcome => {
                let text =
                    format!("at rest, a correct count after fencing is refused: {outcome:?}");
                Err(Violation(text))
            }
        }
    }

    /// Delivers the latest grants to a region, and its latest report to the arbiters.
    fn exchange_counters(&mut self, region: usize, bounds: &ModelBounds) -> Result<(), Violation> {
        let may_report = bounds.regions[region].reports;
        let here = Rc::make_mut(&mut self.regions[region]);
        let id = here.id;
        let Some(update) = self.issuer.grant_update(&id, |_| Tickets::ZERO) else { return Ok(()) };
        let Some(database) = &mut here.database else { return Ok(()) };
        let epoch = database.epoch().unwrap_or_default();
        database.debit_reported_returns(epoch);
        let delivered = database.apply(epoch, &HolderAction::Deliver(update));
        if !matches!(delivered, Ok(ActionEffect::Changed | ActionEffect::Unchanged)) {
            return Err(Violation(format!("at rest, a grant is not stored: {delivered:?}")));
        }
        let Some(report) = here.report() else { return Ok(()) };
        for slice in report.pools {
            let (epoch, pool, counters) = (report.epoch, slice.pool, slice.counters);
            if may_report {
                let updates = vec![FloorUpdate { region: id, epoch, pool, counters }];
                self.issuer.apply(&QuotaCommand::RaiseFloors { updates });
            }
            let (region, returned, seats) = (id, counters.returned, slice.returning);
            self.issuer.apply(&QuotaCommand::AcceptReturn { region, epoch, pool, returned, seats });
        }
        Ok(())
    }
}

impl fmt::Display for ModelState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let issuer_pool = &self.issuer.pools()[&pool()];
        write!(f, "total {}, unallocated {}", issuer_pool.total, issuer_pool.unallocated)?;
        if let Some(seats) = &issuer_pool.seats {
            write!(f, "\n{seats:?}")?;
        }
        for region in &self.regions {
            write!(f, "\n{}: {:?}", region.id, self.issuer.regions()[&region.id])?;
            write!(f, "\n  {:?}", self.issuer.slice(&region.id, &pool()))?;
            match &region.database {
                Some(database) => {
                    let (identity, counters) = (database.identity(), database.counters(&pool()));
                    let stored = database.stored_registration();
                    write!(f, "\n  database {identity} {stored:?} {counters:?}")?;
                }
                None => write!(f, "\n  no database")?,
            }
            if let Some(seats) = region.seats() {
                write!(f, "\n  {seats:?}")?;
            }
            write!(f, "\n  {:?}", region.facts)?;
        }
        Ok(())
    }
}
