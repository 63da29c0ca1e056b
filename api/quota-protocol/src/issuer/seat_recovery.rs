//! Seats after an accident: in registrations, in write-offs and at the end of a recovery.

use std::collections::BTreeMap;

use common_api::SeatSet;

use super::{
    ForgottenGrant, Issuer, RecoveryRefused, RegistrationRefused, SeatConflict, WriteOffRefused,
    command::CountedSales,
    seats::{NO_SEATS, first_runs},
};
use crate::{
    counters::SliceCounters,
    ids::{ConcertId, PoolId, RegionId},
    message::DatabaseState,
    tickets::Tickets,
};

impl Issuer {
    /// Checks the seats of a database that registers, after its counters.
    pub(super) fn check_owned_seats(
        &self,
        region: &RegionId,
        pool: PoolId,
        counters: &SliceCounters,
        owned: Option<&SeatSet>,
    ) -> Result<(), RegistrationRefused> {
        let seats = self.pools.get(&pool).and_then(|pool| pool.seats.as_ref());
        let (seats, owned) = match (seats, owned) {
            (Some(seats), Some(owned)) => (seats, owned),
            (None, None) => return Ok(()),
            (Some(_), None) if counters.granted.is_zero() => return Ok(()),
            _ => return Err(RegistrationRefused::OtherSeating(pool)),
        };
        if counters.granted.checked_sub(counters.returned) != Some(Tickets::of_seats(owned)) {
            return Err(RegistrationRefused::BrokenRow(pool));
        }
        // A refusal halts the database. So a seat that the restored pool lacks is accepted here,
        // and holds up the end of the recovery instead.
        let foreign = owned.difference(seats.slice(region));
        if !foreign.is_empty() && !self.waits_for(region) {
            return Err(RegistrationRefused::SeatsNotGranted { pool, seats: first_runs(&foreign) });
        }
        Ok(())
    }

    /// During a recovery, a database's seats and counters replace its slices. This drops a grant
    /// that never arrived: the database ignores the incarnation that made it, and the backup cannot
    /// tell which of its seats were returned since.
    pub(super) fn take_seats(&mut self, region: &RegionId, database: &DatabaseState) {
        if !self.waits_for(region) {
            return;
        }
        for (id, pool) in &mut self.pools {
            let (Some(seats), Some(slice)) = (&mut pool.seats, pool.slices.get_mut(region)) else {
                continue;
            };
            let counters = database.rows.get(id).copied().unwrap_or_default();
            let mut owned = database.owned.get(id).cloned().unwrap_or_default();
            if mutated!(RecoversUndeliveredGrant) {
                let undelivered = (slice.granted - counters.granted).get();
                owned = owned.union(&seats.slice(region).difference(&owned).lowest(undelivered));
            } else {
                (slice.granted, slice.accepted) = (counters.granted, counters.returned);
            }
            seats.set_slice(region, owned);
        }
    }

    /// Checks the seats that an operator names for the `sold` tickets of a write-off.
    pub(super) fn check_sold_seats(
        &self,
        region: &RegionId,
        pool: PoolId,
        sold: Tickets,
        named: Option<&SeatSet>,
    ) -> Result<(), WriteOffRefused> {
        let named = named.unwrap_or(&NO_SEATS);
        let possible = match self.pools.get(&pool).and_then(|pool| pool.seats.as_ref()) {
            None => &NO_SEATS,
            Some(_) if Tickets::of_seats(named) != sold => {
                return Err(WriteOffRefused::SeatCount { pool, sold, named: named.count() });
            }
            Some(seats) if self.waits_for(region) => &seats.all,
            Some(seats) => seats.slice(region),
        };
        let foreign = named.difference(possible);
        if !foreign.is_empty() {
            return Err(WriteOffRefused::SeatsNotOwned { pool, seats: first_runs(&foreign) });
        }
        Ok(())
    }

    /// Leaves only the sold seats in the slices of a region that is written off.
    pub(super) fn keep_sold_seats(&mut self, region: &RegionId, sales: &[CountedSales]) {
        for counted in sales {
            let Some(pool) = self.pools.get_mut(&counted.pool) else { continue };
            let Some(seats) = &mut pool.seats else { continue };
            let mut sold = counted.seats.clone().unwrap_or_default();
            if mutated!(WritesOffSoldSeat) {
                sold = seats.slice(region).lowest(sold.count());
            }
            seats.set_slice(region, sold);
            pool.recount_seats();
        }
    }

    /// Checks the slices at the end of a recovery, and returns the concerts that have to stop.
    ///
    /// An operator can move a seat into the tier of its slice, so the recovery waits for that. No
    /// move helps a seat in two slices, and the other concerts must not wait for it.
    pub(super) fn check_recovered_seats(
        &self,
    ) -> Result<BTreeMap<ConcertId, ForgottenGrant>, RecoveryRefused> {
        let mut by_concert: BTreeMap<ConcertId, Vec<RecoveredSlice<'_>>> = BTreeMap::new();
        for (id, pool) in &self.pools {
            let Some(seats) = &pool.seats else { continue };
            for (region, held) in &seats.slices {
                let slice = RecoveredSlice { pool: *id, region: *region, held, all: &seats.all };
                by_concert.entry(id.concert).or_default().push(slice);
            }
        }

        let mut conflicts = BTreeMap::new();
        for (concert, slices) in by_concert {
            if let Some(conflict) = self.find_seats_held_twice(&slices) {
                conflicts.insert(concert, conflict);
                continue;
            }
            for RecoveredSlice { pool, held, all, .. } in slices {
                let seats = first_runs(&held.difference(all));
                if !seats.is_empty() {
                    return Err(RecoveryRefused::SeatsOutsideTier { pool, seats });
                }
            }
        }
        Ok(conflicts)
    }

    fn find_seats_held_twice(&self, slices: &[RecoveredSlice<'_>]) -> Option<ForgottenGrant> {
        let mut pairs = slices
            .iter()
            .enumerate()
            .flat_map(|(index, one)| slices[index + 1..].iter().map(move |other| (one, other)));
        let (one, other) = pairs.find(|(one, other)| !one.held.is_disjoint(other.held))?;
        let seats = first_runs(&one.held.intersection(other.held));
        let conflict = SeatConflict::HeldTwice { region: other.region, pool: other.pool, seats };
        let granted = self.slice(&one.region, &one.pool).granted;
        let (region, pool, seats) = (one.region, one.pool, Some(Box::new(conflict)));
        Some(ForgottenGrant { region, pool, database: granted, granted, seats })
    }
}

/// The seats of a slice, and those of its pool.
struct RecoveredSlice<'a> {
    pool: PoolId,
    region: RegionId,
    held: &'a SeatSet,
    all: &'a SeatSet,
}
