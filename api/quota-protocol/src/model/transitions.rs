//! Carries out the steps that move messages and tickets.

use std::rc::Rc;

use super::{
    checks::Violation,
    state::{ModelBounds, ModelRegion, ModelState, SentReport, SentReturn, pool},
    steps::{ModelStep, first_order},
};
use crate::{
    command::{CommandOutcome, FloorUpdate, QuotaCommand},
    holder::{ActionEffect, Holder, HolderAction, OrderState, RegistrationStep},
    ids::{Epoch, OrderId},
    message::{CurrentRegistration, RegistrationAccepted},
    tickets::Tickets,
};

const ONE: Tickets = Tickets::from_u32(1);

impl ModelState {
    /// Takes a possible step. Returns whether it changed anything.
    pub(super) fn take_step(
        &mut self,
        region: usize,
        step: ModelStep,
        bounds: &ModelBounds,
    ) -> Result<bool, Violation> {
        let id = self.regions[region].id;
        Ok(match step {
            ModelStep::Grant => {
                let granted = self.issuer.slice(&id, &pool()).granted + ONE;
                let epoch = self.issuer.current_registration(&id).epoch;
                let (pool, seats) = (pool(), None);
                self.apply(&QuotaCommand::GrantUpTo { region: id, epoch, pool, granted, seats })
            }
            ModelStep::DeliverUpdate(number) => {
                let update = self.regions[region].updates[usize::from(number)].clone();
                return self.deliver(region, &HolderAction::Deliver(update));
            }
            ModelStep::AcceptReturn(number) => {
                let sent = self.regions[region].returns[usize::from(number)].clone();
                let SentReturn { incarnation, epoch, returned, seats } = sent;
                let (region, pool) = (id, pool());
                let command = QuotaCommand::AcceptReturn { region, epoch, pool, returned, seats };
                // Arbiters ignore reports of another incarnation, and a proposal does not outlive
                // their log.
                incarnation == self.issuer.incarnation() && self.apply(&command)
            }
            ModelStep::Hold
            | ModelStep::Release
            | ModelStep::Sell
            | ModelStep::Refund
            | ModelStep::RepeatRefund
            | ModelStep::Return => self.spend(region, step),
            ModelStep::SendReport
            | ModelStep::LoseReport(_)
            | ModelStep::DeliverReport(_)
            | ModelStep::SendAndDeliverReport => self.take_report_step(region, step),
            ModelStep::SendRegistration
            | ModelStep::DeliverRegistration(_)
            | ModelStep::RepeatRegistration
            | ModelStep::DeliverAcceptance(_) => {
                return self.take_registration_step(region, step);
            }
            ModelStep::RaiseTotal | ModelStep::LowerTotal => {
                let from = self.issuer.pools()[&pool()].total;
                let raised = (step == ModelStep::RaiseTotal).then_some(from + ONE);
                let Some(to) = raised.or(from.checked_sub(ONE)) else { return Ok(false) };
                self.total_changes += 1;
                self.apply(&QuotaCommand::SetTotal { pool: pool(), from, to })
            }
            ModelStep::BeginContinuation { has_copies } => {
                self.begin_continuation(region, has_copies)?
            }
            ModelStep::DeliverContinuation => self.deliver_continuation(region),
            ModelStep::Seats(step) => self.take_seat_step(region, step),
            ModelStep::FinishRecovery => self.apply(&QuotaCommand::FinishRecovery),
            ModelStep::BackUpArbiters
            | ModelStep::RestoreArbiters
            | ModelStep::RestoreArbitersUnaware { .. }
            | ModelStep::RepeatRecovery => self.take_arbiter_accident(step, bounds),
            _ => return self.take_region_accident(region, step),
        })
    }

    /// Applies a command. Returns whether the issuer accepted it.
    pub(super) fn apply(&mut self, command: &QuotaCommand) -> bool {
        matches!(
            self.issuer.apply(command),
            CommandOutcome::Done
                | CommandOutcome::Granted(_)
                | CommandOutcome::Returned(_)
                | CommandOutcome::FloorsRaised(_)
        )
    }

    /// Delivers a message of the arbiters to a region's database.
    fn deliver(&mut self, region: usize, message: &HolderAction) -> Result<bool, Violation> {
        // Most messages change nothing, and then the rest of the region need not be copied.
        let region = &mut self.regions[region];
        let Some(mut database) = region.database.clone() else { return Ok(false) };
        match database.apply(Epoch::default(), message) {
            Ok(ActionEffect::Unchanged) | Err(_) => Ok(false),
            Ok(ActionEffect::Halted(reason)) if region.facts.is_intact => {
                Err(Violation(format!("a database that lost nothing halts: {reason}")))
            }
            Ok(ActionEffect::Changed | ActionEffect::Halted(_)) => {
                Rc::make_mut(region).database = Some(database);
                Ok(true)
            }
        }
    }

    /// Changes an order or returns a ticket. The region's node works in the epoch that its database
    /// had when the node read it.
    fn spend(&mut self, region: usize, step: ModelStep) -> bool {
        let region = Rc::make_mut(&mut self.regions[region]);
        let Some(database) = &mut region.database else { return false };
        let Some(node) = database.rows().get(&pool()).map(|row| row.epoch) else { return false };
        let order = |state| first_order(database, state);
        let action = match step {
            ModelStep::Hold => {
                let order = OrderId::new(database.orders().len() as u128);
                Some(HolderAction::Hold { pool: pool(), order, tickets: ONE })
            }
            ModelStep::Release => {
                order(OrderState::Held).map(|order| HolderAction::Release { order })
            }
            ModelStep::Sell => order(OrderState::Held).map(|order| HolderAction::Sell { order }),
            ModelStep::Refund => {
                order(OrderState::Sold).map(|order| HolderAction::Refund { order })
            }
            ModelStep::RepeatRefund => {
                order(OrderState::Refunded).map(|order| HolderAction::Refund { order })
            }
            _ => Some(HolderAction::Return { pool: pool(), tickets: ONE }),
        };
        let Some(action) = action else { return false };
        if database.apply(node, &action) != Ok(ActionEffect::Changed) {
            return false;
        }
        let facts = &mut region.facts;
        if let HolderAction::Sell { order } | HolderAction::Refund { order } = &action
            && let Some(run) = database.order_seats().get(order)
        {
            facts.note_seats(step, *run);
            return true;
        }
        match step {
            ModelStep::Sell => facts.sold += 1,
            ModelStep::Refund if facts.lost_refunds > 0 => facts.lost_refunds -= 1,
            ModelStep::Refund => facts.refunded += 1,
            _ => {}
        }
        true
    }

    fn take_report_step(&mut self, region: usize, step: ModelStep) -> bool {
        let here = Rc::make_mut(&mut self.regions[region]);
        let report = here.report().and_then(|report| {
            let counters = report.pools.first()?.counters;
            Some(SentReport { incarnation: report.incarnation, epoch: report.epoch, counters })
        });
        let delivered = match step {
            ModelStep::SendReport => {
                let new = report.filter(|report| !here.reports.contains(report));
                here.reports.extend(new);
                return new.is_some();
            }
            ModelStep::LoseReport(number) => {
                here.reports.remove(usize::from(number));
                return true;
            }
            ModelStep::DeliverReport(number) => Some(here.reports[usize::from(number)]),
            _ => report,
        };
        let Some(SentReport { incarnation, epoch, counters }) = delivered else { return false };
        let update = FloorUpdate { region: here.id, epoch, pool: pool(), counters };
        incarnation == self.issuer.incarnation()
            && self.apply(&QuotaCommand::RaiseFloors { updates: vec![update] })
    }

    fn take_registration_step(
        &mut self,
        region: usize,
        step: ModelStep,
    ) -> Result<bool, Violation> {
        let here = Rc::make_mut(&mut self.regions[region]);
        Ok(match step {
            ModelStep::SendRegistration => {
                let current = self.issuer.current_registration(&here.id);
                return here.send_registration(&current);
            }
            ModelStep::DeliverRegistration(number) => {
                let sent = here.registrations[usize::from(number)].clone();
                let is_own = here.database.as_ref().map(Holder::identity) == Some(sent.identity);
                match self.issuer.apply(&QuotaCommand::Register(sent)) {
                    CommandOutcome::Registered(accepted) => here.add_acceptance(accepted),
                    CommandOutcome::Refused(reason) if is_own && here.facts.is_intact => {
                        let text = format!("a database that lost nothing is refused: {reason}");
                        return Err(Violation(text));
                    }
                    _ => false,
                }
            }
            ModelStep::RepeatRegistration => {
                let Some(database) = &here.database else { return Ok(false) };
                let current = self.issuer.current_registration(&here.id);
                let request = database.registration_request(&current);
                match self.issuer.apply(&QuotaCommand::Register(request)) {
                    CommandOutcome::Registered(accepted) => here.add_acceptance(accepted),
                    _ => false,
                }
            }
            ModelStep::DeliverAcceptance(number) => {
                let accepted = here.acceptances[usize::from(number)].clone();
                let is_current = accepted.incarnation == self.issuer.incarnation();
                let changed = self.deliver(region, &HolderAction::Adopt(accepted))?;
                // The arbiters have accepted this database, whatever it had lost. Arbiters that
                // were restored since may know less.
                Rc::make_mut(&mut self.regions[region]).facts.is_intact |= changed && is_current;
                changed
            }
            _ => false,
        })
    }
}

impl ModelRegion {
    fn add_acceptance(&mut self, accepted: RegistrationAccepted) -> bool {
        let is_new = !self.acceptances.contains(&accepted);
        self.acceptances.extend(is_new.then_some(accepted));
        is_new
    }

    fn send_registration(&mut self, current: &CurrentRegistration) -> Result<bool, Violation> {
        let Some(database) = self.database.as_mut().filter(|holder| holder.halted().is_none())
        else {
            return Ok(false);
        };
        match database.next_registration_step(current) {
            RegistrationStep::Register => {
                let observe = HolderAction::Observe(current.incarnation);
                let _ = database.apply(Epoch::default(), &observe);
                let request = database.registration_request(current);
                if self.registrations.contains(&request) || self.registrations.len() > 2 {
                    return Ok(false);
                }
                self.registrations.push(request);
                Ok(true)
            }
            RegistrationStep::Superseded(reason) if self.facts.is_intact => {
                Err(Violation(format!("a database that lost nothing halts: {reason}")))
            }
            _ => Ok(false),
        }
    }
}
