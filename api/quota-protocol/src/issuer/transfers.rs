//! Moves tickets between the pool and the regions, and records what regions report.

use common_api::SeatSet;

use super::{
    ForgottenGrant, Issuer, RegionRecord, RegionState, Slice,
    apply::CommandResult,
    command::{CommandIgnored, CommandOutcome, CommandRefused, FloorUpdate, QuotaCommand},
    seats::take_back_seats,
};
use crate::{
    ids::{Epoch, PoolId, RegionId},
    message::{PoolReport, RegionReport},
    tickets::Tickets,
};

/// Changes that a report calls for.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ReportedChanges {
    /// Commands that accept the returned tickets.
    pub returns: Vec<QuotaCommand>,
    /// Floors to raise. One [`QuotaCommand::RaiseFloors`] can carry those of many reports.
    pub floors: Vec<FloorUpdate>,
}

impl Issuer {
    /// The changes that a report calls for. There are none if the report is of another epoch or
    /// incarnation, or has nothing new. The same report calls for the same changes until they are
    /// applied, or until they have shown that the arbiters have lost a grant of the pool.
    pub fn read_report(&self, report: &RegionReport) -> ReportedChanges {
        let mut changes = ReportedChanges::default();
        let RegionReport { region, incarnation, epoch, .. } = *report;
        let Some(record) = self.regions.get(&region) else { return changes };
        if (incarnation, epoch) != (self.incarnation, record.epoch)
            || record.state == RegionState::WrittenOff
        {
            return changes;
        }
        for PoolReport { pool, counters, returning, .. } in &report.pools {
            if self.is_removed(&pool.concert) {
                continue;
            }
            let (pool, counters, slice) = (*pool, *counters, self.slice(&region, pool));
            let is_forgotten = self.pools.get(&pool).is_some_and(|known| known.forgotten.is_some());
            if is_forgotten && counters.granted > slice.granted {
                continue;
            }
            if counters.returned > slice.accepted && !is_forgotten {
                let (returned, seats) = (counters.returned, returning.clone());
                changes.returns.push(QuotaCommand::AcceptReturn {
                    region,
                    epoch,
                    pool,
                    returned,
                    seats,
                });
            }
            if !record.has_reported || slice.floor.first_decrease(&counters).is_some() {
                changes.floors.push(FloorUpdate { region, epoch, pool, counters });
            }
        }
        changes
    }

    /// The region, unless its epoch has changed.
    fn region_in_epoch(
        &mut self,
        region: &RegionId,
        epoch: Epoch,
    ) -> Result<Option<&mut RegionRecord>, CommandRefused> {
        Ok(Some(self.region_mut(region)?).filter(|record| record.epoch == epoch))
    }

    pub(super) fn grant_up_to(
        &mut self,
        region: &RegionId,
        epoch: Epoch,
        pool: &PoolId,
        granted: Tickets,
        seats: Option<&SeatSet>,
    ) -> CommandResult {
        if self.recovery.is_some() {
            return Ok(CommandIgnored::Frozen.into());
        }
        let Some(record) = self.region_in_epoch(region, epoch)? else {
            return Ok(CommandIgnored::OtherEpoch.into());
        };
        let takes_grants =
            record.state != RegionState::WrittenOff || mutated!(GrantsToWrittenOffRegion);
        // An empty database may not register once its region was granted tickets, so the first
        // registration has to come first.
        if !takes_grants || record.identity.is_none() {
            return Ok(CommandIgnored::RegionTakesNoGrants.into());
        }
        let needs_seeds = record.seeded && !record.has_reported;
        let pool = self.pool_mut(pool)?;
        if pool.frozen || pool.forgotten.is_some() {
            return Ok(CommandIgnored::Frozen.into());
        }
        let granted_before = pool.slices.get(region).map(|slice| slice.granted).unwrap_or_default();
        let more = granted.saturating_sub(granted_before);
        if more.is_zero() {
            return Ok(CommandIgnored::Reached.into());
        }
        #[cfg(test)]
        if mutated!(SeizesSliceOfSilentRegion) {
            pool.seize_from_others(region);
        }
        let Some(unallocated) = pool.unallocated.checked_sub(more) else {
            return Ok(CommandIgnored::PoolTooSmall.into());
        };
        if let Err(ignored) = pool.grant_seats(region, more, seats, needs_seeds) {
            return Ok(ignored.into());
        }
        pool.unallocated = unallocated;
        pool.slices.entry(*region).or_default().granted = granted;
        Ok(CommandOutcome::Granted(more))
    }

    pub(super) fn accept_return(
        &mut self,
        region: &RegionId,
        epoch: Epoch,
        id: &PoolId,
        returned: Tickets,
        seats: Option<&SeatSet>,
    ) -> CommandResult {
        // During a recovery, returns are read from registrations and from later reports.
        if self.recovery.is_some() {
            return Ok(CommandIgnored::Frozen.into());
        }
        match self.region_in_epoch(region, epoch)? {
            Some(record) => record.note_report(),
            None if mutated!(AcceptsReturnOfOtherEpoch) => {}
            // A restored backup may have forgotten this return and hold its tickets again.
            None => return Ok(CommandIgnored::OtherEpoch.into()),
        }
        let pool = self.pool_mut(id)?;
        let granted = pool.slices.get(region).map(|slice| slice.granted).unwrap_or_default();
        if returned > granted {
            let evidence = ForgottenGrant {
                region: *region,
                pool: *id,
                database: returned,
                granted,
                seats: None,
            };
            pool.forgotten.get_or_insert(evidence);
        }
        if pool.forgotten.is_some() {
            return Ok(CommandIgnored::Frozen.into());
        }
        let Some(slice) = pool.slices.get_mut(region) else {
            return Ok(CommandIgnored::Reached.into());
        };
        let mut more = returned.saturating_sub(slice.accepted);
        if mutated!(AddsReturnInsteadOfRaising) {
            more = returned;
        }
        if more.is_zero() {
            return Ok(CommandIgnored::Reached.into());
        }
        if let Err(conflict) = take_back_seats(pool.seats.as_mut(), region, more, seats) {
            let (region, seats) = (*region, Some(conflict));
            pool.forgotten =
                Some(ForgottenGrant { region, pool: *id, database: returned, granted, seats });
            return Ok(CommandIgnored::Frozen.into());
        }
        slice.accepted += more;
        pool.unallocated += more;
        Ok(CommandOutcome::Returned(more))
    }

    pub(super) fn raise_floors(&mut self, updates: &[FloorUpdate]) -> CommandOutcome {
        let mut raised = 0;
        for FloorUpdate { region, epoch, pool: id, counters } in updates {
            let Ok(Some(record)) = self.region_in_epoch(region, *epoch) else { continue };
            if record.state == RegionState::WrittenOff {
                continue;
            }
            record.note_report();
            let Some(pool) = self.pools.get_mut(id) else { continue };
            let Slice { granted, floor, .. } = pool.slices.entry(*region).or_default();
            if counters.granted > *granted {
                let (database, granted) = (counters.granted, *granted);
                let evidence =
                    ForgottenGrant { region: *region, pool: *id, database, granted, seats: None };
                pool.forgotten.get_or_insert(evidence);
                continue;
            }
            let mut higher = floor.max(counters);
            if mutated!(LowersFloor) {
                higher = *counters;
            }
            if higher != *floor {
                *floor = higher;
                raised += 1;
            }
        }
        CommandOutcome::FloorsRaised(raised)
    }
}

#[cfg(test)]
impl super::Pool {
    /// For a mutant: takes the tickets that other regions have not reported as sold.
    fn seize_from_others(&mut self, region: &RegionId) {
        for (_, slice) in self.slices.iter_mut().filter(|(id, _)| *id != region) {
            let seized = (slice.granted - slice.accepted).saturating_sub(slice.floor.sold_net());
            slice.accepted += seized;
            self.unallocated += seized;
        }
    }
}
