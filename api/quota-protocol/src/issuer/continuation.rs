//! Continuation: an operator fences a region's database, and the region goes on with an older copy.
//!
//! The copy may have tickets that the region has given back since. So it gives up all free tickets,
//! and keeps held and sold ones only within its *room*: the tickets that no other region has. Its
//! counters then replace the region's slices and floors.

use common_api::{SeatRun, SeatSet, limits::SEAT_NUMBERS};
use serde::{Deserialize, Serialize};

use super::{
    Issuer, Pool, RegionState, RegistrationRefused, Slice,
    apply::CommandResult,
    command::{CommandIgnored, CommandOutcome, CommandRefused},
    write_off::check_fence_note,
};
use crate::{
    broken_invariant::invariant_row,
    counters::SliceCounters,
    ids::{PoolId, RegionId},
    message::{DatabaseRegistration, DatabaseState},
    tickets::Tickets,
};

/// The part of a pool that a continued database may keep.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SliceRoom {
    /// The slice of the fenced database.
    pub former: Slice,
    /// Tickets that no other region has.
    pub tickets: Tickets,
    /// Their seats, if the pool has seats.
    pub seats: Option<SeatSet>,
}

impl SliceRoom {
    /// Tickets that a database without free ones must still book as granted and returned. Restored
    /// arbiters would take a lower `granted` for a grant that has not arrived, and deliver it. With
    /// seats they drop such a grant.
    pub fn forgotten_moves(&self, granted: u64, returned: u64) -> u64 {
        if self.seats.is_some() || mutated!(ContinuesWithLowerGrant) {
            return 0;
        }
        let grants = self.former.granted.get().saturating_sub(granted);
        grants.max(self.former.accepted.get().saturating_sub(returned))
    }
}

impl Issuer {
    /// A region's room in the pool with the name `id`. Regions that a recovery waits for do not
    /// count, so they must be halted too.
    pub fn room(&self, region: &RegionId, id: &PoolId, pool: &Pool) -> SliceRoom {
        let former = self.slice(region, id);
        let counts = |other: &RegionId| {
            other != region && !self.waits_for(other) && !mutated!(ContinuesWithReturnedTickets)
        };
        let Some(seats) = &pool.seats else {
            let others = pool.slices.iter().filter(|(other, _)| counts(other));
            let taken = others.map(|(_, slice)| slice.granted - slice.accepted).sum();
            return SliceRoom { former, tickets: pool.total.saturating_sub(taken), seats: None };
        };

        // Restored arbiters may lack a move of seats into this tier.
        let is_tier_known = self.recovery.is_none() && !pool.is_disputed();
        let any = SeatRun::new(0, SEAT_NUMBERS);
        let mut left = if is_tier_known { seats.all.clone() } else { SeatSet::from(any) };
        let tiers = self.pools_of(id.concert).filter_map(|(_, tier)| tier.seats.as_ref());
        for (_, taken) in tiers.flat_map(|tier| &tier.slices).filter(|(other, _)| counts(other)) {
            left = left.difference(taken);
        }
        SliceRoom { former, tickets: Tickets::of_seats(&left), seats: Some(left) }
    }

    pub(super) fn continue_region(
        &mut self,
        fenced: &str,
        registration: &DatabaseRegistration,
    ) -> CommandResult {
        let DatabaseRegistration { region, identity, database, .. } = registration;
        check_fence_note(fenced)?;
        if registration.incarnation != self.incarnation {
            return Ok(CommandIgnored::OtherIncarnation.into());
        }
        let record = self.region_mut(region)?;
        if record.state == RegionState::WrittenOff {
            return Err(CommandRefused::WrittenOff);
        }
        if registration.epoch_as_read != record.epoch {
            return Ok(CommandIgnored::OtherEpoch.into());
        }
        let database = database.as_ref().ok_or(CommandRefused::NothingToContinue)?;
        self.check_pools_are_known(database)?;
        for (id, pool) in &self.pools {
            self.check_room(region, id, pool, database)?;
        }

        self.replace_slices(region, database);
        let record = self.region_mut(region)?;
        record.start_epoch(record.epoch.max(database.epoch).next());
        // The lowered floors no longer refuse the region's other databases.
        record.oldest_epoch = record.epoch;
        (record.identity, record.seeded) = (Some(*identity), false);
        self.staged.remove(region);
        if let Some(waiting) = &mut self.recovery {
            waiting.remove(region);
        }
        let accepted = self.accepted_registration(region, identity);
        Ok(accepted.map_or(CommandIgnored::OtherEpoch.into(), CommandOutcome::Registered))
    }

    fn check_room(
        &self,
        region: &RegionId,
        id: &PoolId,
        pool: &Pool,
        database: &DatabaseState,
    ) -> Result<(), CommandRefused> {
        if pool.forgotten.is_some() && !pool.is_disputed() {
            return Err(CommandRefused::Recovering);
        }
        let counters = database.rows.get(id).copied().unwrap_or_default();
        let owned = database.owned.get(id);
        let kept = counters.granted.saturating_sub(counters.returned);
        if !counters.within_limits()
            || invariant_row(&counters).is_err()
            || owned.is_some_and(|owned| Tickets::of_seats(owned) != kept)
        {
            return Err(RegistrationRefused::BrokenRow(*id).into());
        }
        if !counters.granted.is_zero() && owned.is_some() != pool.seats.is_some() {
            return Err(RegistrationRefused::OtherSeating(*id).into());
        }

        let room = self.room(region, id, pool);
        if !counters.available().is_zero()
            || room.forgotten_moves(counters.granted.get(), counters.returned.get()) > 0
            || room.seats.as_ref().zip(owned).is_some_and(|(room, own)| !room.contains_all(own))
        {
            return Err(CommandRefused::RoomChanged(*id));
        }
        if kept > room.tickets {
            return Err(CommandRefused::RoomTooSmall { pool: *id, missing: kept - room.tickets });
        }
        Ok(())
    }

    fn replace_slices(&mut self, region: &RegionId, database: &DatabaseState) {
        for (id, pool) in &mut self.pools {
            if pool.is_disputed() {
                // The end of a recovery looks for seats in two slices again.
                pool.forgotten = None;
                self.recovery.get_or_insert_default();
            }
            let floor = database.rows.get(id).copied().unwrap_or_default();
            if floor == SliceCounters::ZERO && !pool.slices.contains_key(region) {
                continue;
            }
            let slice = Slice { granted: floor.granted, accepted: floor.returned, floor };
            pool.slices.insert(*region, slice);
            let out = pool.slices.values().map(|slice| slice.granted - slice.accepted).sum();
            pool.unallocated = pool.total.saturating_sub(out);
            if let Some(seats) = &mut pool.seats {
                seats.set_slice(region, database.owned.get(id).cloned().unwrap_or_default());
                pool.recount_seats();
            }
        }
    }
}
