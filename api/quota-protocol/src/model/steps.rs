//! The steps that are possible in a state. Each is one atomic event: a committed command, a
//! transaction, the arrival of a message, or an accident.

use super::{
    seats::{SeatStep, with_seats},
    state::{ModelBounds, ModelState},
};
use crate::{
    holder::{Holder, OrderState},
    ids::OrderId,
    tickets::Tickets,
};

/// One event in a region. Numbers are positions in the lists of messages under way.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ModelStep {
    Grant,
    DeliverUpdate(u8),
    Hold,
    Release,
    Sell,
    Refund,
    /// The event that caused a refund arrives again.
    RepeatRefund,
    Return,
    DebitReportedReturns,
    AcceptReturn(u8),
    SendReport,
    LoseReport(u8),
    DeliverReport(u8),
    /// Sends a report that arrives at once.
    SendAndDeliverReport,
    SendRegistration,
    DeliverRegistration(u8),
    /// Sends a registration again whose response was lost; it arrives at once.
    RepeatRegistration,
    DeliverAcceptance(u8),
    Crash,
    BackUp,
    Failover,
    Restore,
    LoseDatabase,
    StartEmpty,
    WriteOff,
    WriteOffUnfenced,
    BeginContinuation {
        has_copies: bool,
    },
    DeliverContinuation,
    RaiseTotal,
    LowerTotal,
    BackUpArbiters,
    RestoreArbiters,
    /// An operator who knows only the backup's incarnation restores the arbiters. The random part
    /// of the new incarnation is higher or lower than in other recoveries.
    RestoreArbitersUnaware {
        higher: bool,
    },
    /// A region has reported a later incarnation than the arbiters', so their recovery begins
    /// again.
    RepeatRecovery,
    FinishRecovery,
    Seats(SeatStep),
}

/// All steps that do not concern a message under way.
const UNNUMBERED_STEPS: [ModelStep; 31] = [
    ModelStep::Grant,
    ModelStep::Hold,
    ModelStep::Release,
    ModelStep::Sell,
    ModelStep::Refund,
    ModelStep::RepeatRefund,
    ModelStep::Return,
    ModelStep::DebitReportedReturns,
    ModelStep::SendReport,
    ModelStep::SendAndDeliverReport,
    ModelStep::SendRegistration,
    ModelStep::RepeatRegistration,
    ModelStep::Crash,
    ModelStep::BackUp,
    ModelStep::Failover,
    ModelStep::Restore,
    ModelStep::LoseDatabase,
    ModelStep::StartEmpty,
    ModelStep::WriteOff,
    ModelStep::WriteOffUnfenced,
    ModelStep::BeginContinuation { has_copies: false },
    ModelStep::BeginContinuation { has_copies: true },
    ModelStep::DeliverContinuation,
    ModelStep::RaiseTotal,
    ModelStep::LowerTotal,
    ModelStep::BackUpArbiters,
    ModelStep::RestoreArbiters,
    ModelStep::RestoreArbitersUnaware { higher: false },
    ModelStep::RestoreArbitersUnaware { higher: true },
    ModelStep::RepeatRecovery,
    ModelStep::FinishRecovery,
];

impl ModelState {
    /// The steps that the bounds allow in a region. Some of them may turn out to change nothing.
    pub(super) fn possible_steps(&self, region: usize, bounds: &ModelBounds) -> Vec<ModelStep> {
        let here = &self.regions[region];
        let mut steps = UNNUMBERED_STEPS.to_vec();
        steps.retain(|step| match step {
            // Steps of the arbiters and their operators: once, not for every region.
            ModelStep::RaiseTotal
            | ModelStep::LowerTotal
            | ModelStep::BackUpArbiters
            | ModelStep::RestoreArbiters
            | ModelStep::RestoreArbitersUnaware { .. }
            | ModelStep::RepeatRecovery
            | ModelStep::FinishRecovery => region == 0 && self.allows_arbiter_step(*step, bounds),
            _ => self.allows_region_step(region, *step, bounds),
        });
        if bounds.has_seats {
            steps = with_seats(steps, bounds.total);
        }
        let numbers = |count: usize| 0..count as u8;
        steps.extend(numbers(here.updates.len()).map(ModelStep::DeliverUpdate));
        steps.extend(numbers(here.returns.len()).map(ModelStep::AcceptReturn));
        steps.extend(numbers(here.reports.len()).map(ModelStep::DeliverReport));
        steps.extend(numbers(here.reports.len()).map(ModelStep::LoseReport));
        steps.extend(numbers(here.registrations.len()).map(ModelStep::DeliverRegistration));
        steps.extend(numbers(here.acceptances.len()).map(ModelStep::DeliverAcceptance));
        steps
    }

    fn allows_arbiter_step(&self, step: ModelStep, bounds: &ModelBounds) -> bool {
        let may_restore = self.arbiter_restores < bounds.arbiter_restores;
        match step {
            ModelStep::RaiseTotal | ModelStep::LowerTotal => {
                self.total_changes < bounds.total_changes
            }
            // One backup per incarnation.
            ModelStep::BackUpArbiters => {
                let last = self.issuer_backup.as_ref().map(|backup| backup.issuer.incarnation());
                may_restore && last != Some(self.issuer.incarnation())
            }
            ModelStep::RestoreArbiters => may_restore && self.issuer_backup.is_some(),
            ModelStep::RestoreArbitersUnaware { .. } => {
                bounds.unknown_incarnation && may_restore && self.issuer_backup.is_some()
            }
            ModelStep::RepeatRecovery => self.later_known_incarnation().is_some(),
            _ => self.issuer.recovering().is_some(),
        }
    }

    fn allows_region_step(&self, region: usize, step: ModelStep, bounds: &ModelBounds) -> bool {
        let (here, bounds) = (&self.regions[region], &bounds.regions[region]);
        let (database, accidents) = (here.database.as_ref(), &here.accidents);
        let counters = here.counters();
        let below = |bound: u32, tickets: Tickets| tickets < Tickets::from_u32(bound);
        let has = |state| database.is_some_and(|holder| first_order(holder, state).is_some());
        match step {
            ModelStep::Hold => {
                below(bounds.holds, counters.held_in) && !counters.available().is_zero()
            }
            ModelStep::Release => {
                below(bounds.releases, counters.released) && has(OrderState::Held)
            }
            ModelStep::Sell => has(OrderState::Held),
            ModelStep::Refund => below(bounds.refunds, counters.refunded) && has(OrderState::Sold),
            ModelStep::RepeatRefund => {
                below(bounds.refunds, counters.refunded) && has(OrderState::Refunded)
            }
            ModelStep::Return => {
                below(bounds.returns, counters.returned) && counters.granted > counters.returned
            }
            ModelStep::DebitReportedReturns | ModelStep::Crash => {
                database.is_some_and(|holder| !holder.undebited_sum().is_zero())
            }
            ModelStep::SendReport => bounds.reports && here.reports.len() < bounds.late_reports,
            ModelStep::SendAndDeliverReport => bounds.reports,
            ModelStep::BackUp => accidents.backups < bounds.backups,
            ModelStep::Failover => accidents.failovers < bounds.failovers,
            ModelStep::Restore => accidents.restores < bounds.restores && here.backup.is_some(),
            ModelStep::LoseDatabase => accidents.losses < bounds.losses,
            ModelStep::BeginContinuation { .. } => accidents.continuations < bounds.continuations,
            ModelStep::DeliverContinuation => here.continuation.is_some(),
            ModelStep::StartEmpty | ModelStep::WriteOff => database.is_none(),
            ModelStep::WriteOffUnfenced => database.is_some() && bounds.losses > 0,
            ModelStep::SendRegistration | ModelStep::RepeatRegistration => {
                database.is_some_and(|holder| {
                    let own = (holder.epoch().unwrap_or_default(), Some(holder.identity()));
                    let current = self.issuer.current_registration(&here.id);
                    let is_repeated = current.identity == Some(holder.identity());
                    own != (current.epoch, current.identity)
                        && is_repeated == (step == ModelStep::RepeatRegistration)
                })
            }
            _ => true,
        }
    }
}

pub(super) fn first_order(holder: &Holder, state: OrderState) -> Option<OrderId> {
    holder.orders().iter().find(|(_, order)| order.state == state).map(|(id, _)| *id)
}
