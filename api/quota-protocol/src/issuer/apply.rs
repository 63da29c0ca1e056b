//! Applies commands, and implements the operators' simple commands on pools and regions.

use common_api::SeatSet;

use super::{
    Issuer, Pool, PoolSeats, RegionRecord, RegionState, SeatsRefused,
    command::{CommandOutcome, CommandRefused, QuotaCommand},
};
use crate::{
    ids::{PoolId, RegionId},
    tickets::Tickets,
};

/// Result of one command, before a refusal is turned into an outcome.
pub(super) type CommandResult = Result<CommandOutcome, CommandRefused>;

impl Issuer {
    /// Applies a committed command.
    pub fn apply(&mut self, command: &QuotaCommand) -> CommandOutcome {
        let result = match command {
            QuotaCommand::CreatePool { pool, total, seats } => {
                self.create_pool(*pool, *total, seats.as_ref())
            }
            QuotaCommand::AddRegion { region } => Ok(self.add_region(*region)),
            QuotaCommand::GrantUpTo { region, epoch, pool, granted, seats } => {
                self.grant_up_to(region, *epoch, pool, *granted, seats.as_ref())
            }
            QuotaCommand::AcceptReturn { region, epoch, pool, returned, seats } => {
                self.accept_return(region, *epoch, pool, *returned, seats.as_ref())
            }
            QuotaCommand::RaiseFloors { updates } => Ok(self.raise_floors(updates)),
            QuotaCommand::Register(registration) => self.register(registration),
            QuotaCommand::RegisterPage { page, position } => self.register_page(page, *position),
            QuotaCommand::WriteOff { region, fenced, sales } => {
                self.write_off(region, fenced, sales)
            }
            QuotaCommand::SetTotal { pool, from, to } => self.set_total(pool, *from, *to),
            QuotaCommand::Drain { region } => self.set_state(region, RegionState::Draining),
            QuotaCommand::Resume { region } => self.set_state(region, RegionState::Active),
            QuotaCommand::Freeze { pool } => self.set_frozen(pool, true),
            QuotaCommand::Thaw { pool } => self.set_frozen(pool, false),
            QuotaCommand::BeginRecovery { incarnation, regions } => {
                self.begin_recovery(*incarnation, regions)
            }
            QuotaCommand::FinishRecovery => self.finish_recovery(),
            QuotaCommand::RemovePools { concert } => Ok(self.remove_pools(*concert)),
            QuotaCommand::SetSeats { pools } => self.set_seats(pools),
            QuotaCommand::Continue { fenced, registration } => {
                self.continue_region(fenced, registration)
            }
            QuotaCommand::AcceptLoss { region } => self.accept_loss(region),
        };
        result.unwrap_or_else(CommandOutcome::Refused)
    }

    pub(super) fn region_mut(
        &mut self,
        id: &RegionId,
    ) -> Result<&mut RegionRecord, CommandRefused> {
        self.regions.get_mut(id).ok_or(CommandRefused::NoSuchRegion(*id))
    }

    pub(super) fn pool_mut(&mut self, id: &PoolId) -> Result<&mut Pool, CommandRefused> {
        self.pools.get_mut(id).ok_or(CommandRefused::NoSuchPool(*id))
    }

    fn create_pool(
        &mut self,
        id: PoolId,
        total: Tickets,
        seats: Option<&SeatSet>,
    ) -> CommandResult {
        if self.is_removed(&id.concert) {
            return Err(CommandRefused::PoolsRemoved(id.concert));
        }
        self.check_seats_of_new_pool(id, total, seats)?;
        let may_change_kind = self.may_change_kind(&id);
        match self.pools.get_mut(&id) {
            Some(pool) if may_change_kind && pool.seats.is_some() != seats.is_some() => {
                (pool.total, pool.unallocated) = (total, total);
                pool.seats = seats.map(PoolSeats::new);
                return Ok(CommandOutcome::Done);
            }
            Some(pool) if pool.total == total => return Ok(CommandOutcome::Unchanged),
            Some(pool) => return Err(CommandRefused::OtherTotal(pool.total)),
            None => {}
        }
        let mut pool = Pool::new(total);
        if let Some(seats) = seats {
            pool.seats = Some(PoolSeats::new(seats));
            // The slices of a stopped concert may have seats that are in none of its pools.
            let disputed = self.pools_of(id.concert).find(|(_, other)| other.is_disputed());
            pool.forgotten = disputed.and_then(|(_, other)| other.forgotten.clone());
        }
        self.pools.insert(id, pool);
        Ok(CommandOutcome::Done)
    }

    pub(super) fn add_region(&mut self, region: RegionId) -> CommandOutcome {
        if self.regions.contains_key(&region) {
            return CommandOutcome::Unchanged;
        }
        self.regions.insert(region, RegionRecord::new());
        CommandOutcome::Done
    }

    fn set_total(&mut self, id: &PoolId, from: Tickets, to: Tickets) -> CommandResult {
        let pool = self.pools.get(id).ok_or(CommandRefused::NoSuchPool(*id))?;
        if pool.total != from {
            return Err(CommandRefused::TotalMoved(pool.total));
        }
        let unallocated = self.unallocated_with_total(pool, to)?;
        let pool = self.pool_mut(id)?;
        (pool.total, pool.unallocated) = (to, unallocated);
        Ok(CommandOutcome::Done)
    }

    /// The unallocated tickets that a pool would have with another total.
    ///
    /// # Errors
    /// If the pool cannot have this total.
    pub fn unallocated_with_total(
        &self,
        pool: &Pool,
        total: Tickets,
    ) -> Result<Tickets, CommandRefused> {
        if pool.seats.is_some() && total != pool.total {
            return Err(SeatsRefused::TotalFollowsSeats.into());
        }
        let recovering = self.recovery.is_some();
        // The number of unallocated tickets is unknown then, so only a higher total is safe.
        if total < pool.total && (recovering || pool.forgotten.is_some()) {
            return Err(CommandRefused::Recovering);
        }
        // `finish_recovery` computes the unallocated tickets from the total.
        if recovering {
            return Ok(pool.unallocated);
        }
        let unallocated = (pool.unallocated + total).checked_sub(pool.total);
        unallocated.ok_or(CommandRefused::TotalInUse(pool.unallocated))
    }

    fn set_state(&mut self, region: &RegionId, state: RegionState) -> CommandResult {
        let record = self.region_mut(region)?;
        if record.state == RegionState::WrittenOff {
            return Err(CommandRefused::WrittenOff);
        }
        Ok(replace(&mut record.state, state))
    }

    fn set_frozen(&mut self, pool: &PoolId, frozen: bool) -> CommandResult {
        Ok(replace(&mut self.pool_mut(pool)?.frozen, frozen))
    }
}

fn replace<T: PartialEq>(value: &mut T, new: T) -> CommandOutcome {
    if *value == new {
        return CommandOutcome::Unchanged;
    }
    *value = new;
    CommandOutcome::Done
}
