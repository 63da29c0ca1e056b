//! Steps and checks for a pool with numbered seats. A grant or a return may name any seats, so the
//! model covers every policy, and grants that were planned in an earlier state.

use std::rc::Rc;

use common_api::{SeatRun, SeatSet};

use super::{
    checks::Violation,
    state::{ModelBounds, ModelRegion, ModelState, RegionFacts, pool},
    steps::ModelStep,
};
use crate::{
    command::QuotaCommand,
    holder::{ActionEffect, HolderAction, OrderState, SliceSeats},
    ids::OrderId,
    invariant::{invariant_order_seats, invariant_seat_agreement},
    issuer::{PoolSeats, RegionState},
    tickets::Tickets,
};

/// An event that names seats. Bit `n` of a number stands for seat `n`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SeatStep {
    Grant(u8),
    Return(u8),
    HoldPair,
    /// An operator leaves only these seats in the pool.
    Set(u8),
}

/// Replaces each step that moves tickets by all its choices of seats.
pub(super) fn with_seats(plain: Vec<ModelStep>, total: u32) -> Vec<ModelStep> {
    let choices = |step: fn(u8) -> SeatStep| (1..1 << total).map(step).map(ModelStep::Seats);
    let mut steps = Vec::new();
    for step in plain {
        match step {
            ModelStep::Grant => steps.extend(choices(SeatStep::Grant)),
            ModelStep::Return => steps.extend(choices(SeatStep::Return)),
            ModelStep::RaiseTotal => steps.extend(choices(SeatStep::Set)),
            ModelStep::LowerTotal => {}
            ModelStep::Hold => steps.extend([step, ModelStep::Seats(SeatStep::HoldPair)]),
            _ => steps.push(step),
        }
    }
    steps
}

fn seats_of(bits: u8) -> SeatSet {
    (0..u8::BITS).filter(|seat| bits >> seat & 1 == 1).collect()
}

impl ModelRegion {
    pub(super) fn seats(&self) -> Option<&SliceSeats> {
        self.database.as_ref()?.seats(&pool())
    }
}

impl RegionFacts {
    /// Records a sale or a refund.
    pub(super) fn note_seats(&mut self, step: ModelStep, run: SeatRun) {
        if step == ModelStep::Sell {
            self.sold += run.length;
            self.sold_seats.insert(run);
        } else if self.sold_seats.contains(run.first) {
            self.refunded += run.length;
            self.sold_seats.remove(run);
        } else {
            self.lost_refunds -= run.length;
        }
    }
}

impl ModelState {
    pub(super) fn pool_seats(&self) -> Option<&PoolSeats> {
        self.issuer.pools()[&pool()].seats.as_ref()
    }

    pub(super) fn take_seat_step(&mut self, region: usize, step: SeatStep) -> bool {
        match step {
            SeatStep::Grant(bits) => self.grant_seats(region, seats_of(bits)),
            SeatStep::Return(bits) => {
                self.act(region, &HolderAction::ReturnSeats { pool: pool(), seats: seats_of(bits) })
            }
            SeatStep::HoldPair => {
                let database = self.regions[region].database.as_ref();
                let order = OrderId::new(database.map_or(0, |own| own.orders().len() as u128));
                let tickets = Tickets::from_u32(2);
                self.act(region, &HolderAction::Hold { pool: pool(), order, tickets })
            }
            SeatStep::Set(bits) => {
                self.total_changes += 1;
                self.apply(&QuotaCommand::SetSeats { pools: [(pool(), seats_of(bits))].into() })
            }
        }
    }

    fn grant_seats(&mut self, region: usize, seats: SeatSet) -> bool {
        let (region, pool) = (self.regions[region].id, pool());
        let granted = self.issuer.slice(&region, &pool).granted + Tickets::of_seats(&seats);
        let epoch = self.issuer.current_registration(&region).epoch;
        self.apply(&QuotaCommand::GrantUpTo { region, epoch, pool, granted, seats: Some(seats) })
    }

    fn act(&mut self, region: usize, action: &HolderAction) -> bool {
        let Some(database) = &mut Rc::make_mut(&mut self.regions[region]).database else {
            return false;
        };
        let Some(node) = database.rows().get(&pool()).map(|row| row.epoch) else { return false };
        database.apply(node, action) == Ok(ActionEffect::Changed)
    }

    /// No seat is promised twice, no order is apart, and I5 holds in the regions.
    pub(super) fn check_seats(&self, pool_seats: &PoolSeats) -> Result<(), Violation> {
        let (mut promised, mut promises) = (SeatSet::EMPTY, 0);
        for region in &self.regions {
            promised = promised.union(&region.facts.sold_seats);
            promises += u64::from(region.facts.sold_net());
            let Some(database) = &region.database else { continue };
            invariant_order_seats(database)?;
            let Some(own) = region.seats().filter(|_| database.epoch().is_some()) else { continue };
            for (id, order) in database.orders() {
                if order.state == OrderState::Held {
                    promised.insert(database.order_seats()[id]);
                    promises += order.tickets.get();
                }
            }
            let is_written_off = self.issuer.regions()[&region.id].state == RegionState::WrittenOff;
            if self.issuer.recovering().is_none() && !is_written_off {
                invariant_seat_agreement(pool_seats.slice(&region.id), own)?;
            }
        }
        if promised.count() != promises || !pool_seats.all.contains_all(&promised) {
            return Err(Violation(format!("{promises} tickets have the seats {promised}")));
        }
        Ok(())
    }

    /// At rest every region has exactly its slice, no return is open, and a region that reports can
    /// be granted more.
    pub(super) fn check_seats_at_rest(&self, bounds: &ModelBounds) -> Result<(), Violation> {
        let Some(pool_seats) = self.pool_seats() else { return Ok(()) };
        for (index, region) in self.regions.iter().enumerate() {
            let slice = pool_seats.slice(&region.id);
            let own = match &region.database {
                Some(_) => region.seats().cloned().unwrap_or_default(),
                None => SliceSeats::seed(&region.facts.sold_seats),
            };
            let is_sold_seat_kept =
                own.owned.difference(&own.free).contains_all(&region.facts.sold_seats);
            if own.owned != *slice || own.open_return().is_some() || !is_sold_seat_kept {
                return Err(Violation(format!("at rest, the slice is {slice}, but {own:?}")));
            }

            let left = &pool_seats.unallocated;
            let reports = region.database.is_some() && bounds.regions[index].reports;
            if reports && !left.is_empty() && !self.clone().grant_seats(index, left.clone()) {
                return Err(Violation(format!("at rest, {} takes no grant", region.id)));
            }
        }
        Ok(())
    }
}
