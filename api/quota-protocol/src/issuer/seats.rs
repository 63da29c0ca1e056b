//! Pools with numbered seats: which seats their counters stand for.
//!
//! Each seat of a pool is unallocated or in exactly one slice, each set has as many seats as its
//! counters say, and the pools of a concert share no seat.

use std::collections::BTreeMap;

use common_api::SeatSet;
use serde::{Deserialize, Serialize};
use thiserror::Error;

use super::{
    Issuer, Pool,
    apply::CommandResult,
    command::{CommandIgnored, CommandOutcome, CommandRefused},
};
use crate::{
    ids::{PoolId, RegionId},
    limits::RUNS_IN_ERROR_MAX,
    tickets::Tickets,
};

pub(super) static NO_SEATS: SeatSet = SeatSet::EMPTY;

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PoolSeats {
    pub all: SeatSet,
    /// Seats that no region holds. Unknown during a recovery.
    pub unallocated: SeatSet,
    /// Seats that were granted to each region and not accepted back. A region may be missing.
    pub slices: BTreeMap<RegionId, SeatSet>,
}

/// Why a pool cannot have these seats. Of many seats, an error names the first.
#[derive(Clone, Debug, Error, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SeatsRefused {
    /// The total is not the number of seats.
    #[error("the total of a tier with numbered seats is the number of its seats; move seats")]
    TotalFollowsSeats,
    /// The pool exists with other seats, or without seats.
    #[error("{0} already exists with other seats; move seats instead")]
    OtherSeats(PoolId),
    /// The pool has no numbered seats.
    #[error("{0} has no numbered seats; change its total instead")]
    NotSeated(PoolId),
    /// The pools belong to several concerts.
    #[error("seats move only between the tiers of one concert")]
    SeveralConcerts,
    /// Two pools would share seats.
    #[error("the seats {seats} are in {pool}; a seat can be in only one tier")]
    Shared { pool: PoolId, seats: SeatSet },
    /// Seats that regions hold would leave their pool.
    #[error(
        "regions hold the seats {seats} of {pool}; sold seats cannot move, and for the others ask \
         the regions to return their tickets first"
    )]
    InUse { pool: PoolId, seats: SeatSet },
}

/// Evidence that a region and the arbiters disagree on seats.
#[derive(Clone, Debug, Error, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum SeatConflict {
    /// A return names seats that are not in the slice, or not as many as its counter adds.
    #[error(
        "the region returns the seats [{0}], which do not match its slice: the arbiters have lost \
         a grant or a return, because their disks were set back. They grant no more tickets of \
         this pool. Begin a recovery, in which every region registers again"
    )]
    WrongReturn(SeatSet),
    /// A recovery found the same seats in two slices.
    #[error(
        "{region} holds the seats {seats} too, in {pool}: a database is an older copy, or a \
         write-off named wrong seats. The arbiters grant no more tickets of this concert, but the \
         regions still sell what they hold. For an older copy, run \
         `boxoffice region continue`. Otherwise begin another recovery, and in it repeat the \
         write-off without these seats"
    )]
    HeldTwice {
        /// The other region.
        region: RegionId,
        /// The pool of its slice.
        pool: PoolId,
        /// The first of the seats.
        seats: SeatSet,
    },
}

impl PoolSeats {
    /// Seats that are all unallocated.
    pub fn new(all: &SeatSet) -> Self {
        Self { all: all.clone(), unallocated: all.clone(), slices: BTreeMap::new() }
    }

    /// The seats of a region's slice.
    pub fn slice(&self, region: &RegionId) -> &SeatSet {
        self.slices.get(region).unwrap_or(&NO_SEATS)
    }

    pub(super) fn set_slice(&mut self, region: &RegionId, seats: SeatSet) {
        if seats.is_empty() {
            self.slices.remove(region);
        } else {
            self.slices.insert(*region, seats);
        }
    }
}

impl Pool {
    /// The best unallocated seats, for a grant of `tickets`; `None` if the pool has no seats.
    pub fn lowest_seats(&self, tickets: Tickets) -> Option<SeatSet> {
        self.seats.as_ref().map(|seats| seats.unallocated.lowest(tickets.get()))
    }

    /// Whether a recovery found a seat of the pool's concert in two slices. Until another recovery
    /// ends without that, the slices are claims that contradict each other.
    pub fn is_disputed(&self) -> bool {
        let conflict = self.forgotten.as_ref().and_then(|evidence| evidence.seats.as_deref());
        matches!(conflict, Some(SeatConflict::HeldTwice { .. }))
    }

    /// Moves the seats of a grant of `more` tickets into the region's slice.
    pub(super) fn grant_seats(
        &mut self,
        region: &RegionId,
        more: Tickets,
        added: Option<&SeatSet>,
        needs_seeds: bool,
    ) -> Result<(), CommandIgnored> {
        let (seats, added) = match (&mut self.seats, added) {
            (None, None) => return Ok(()),
            (Some(seats), Some(added)) => (seats, added),
            _ => return Err(CommandIgnored::OtherSeats),
        };
        // The slice is the seed of the new database, which may still ask for it.
        let floor = self.slices.get(region).map(|slice| slice.floor).unwrap_or_default();
        if needs_seeds && !floor.granted.is_zero() {
            return Err(CommandIgnored::SeedNotReported);
        }
        if Tickets::of_seats(added) != more || !seats.unallocated.contains_all(added) {
            return Err(CommandIgnored::OtherSeats);
        }
        seats.unallocated = seats.unallocated.difference(added);
        seats.set_slice(region, seats.slice(region).union(added));
        Ok(())
    }

    /// Derives the total and the unallocated seats from the pool's seats and its slices.
    pub(super) fn recount_seats(&mut self) {
        let Some(seats) = &mut self.seats else { return };
        let in_slices = seats.slices.values().flat_map(SeatSet::runs).copied().collect();
        seats.unallocated = seats.all.difference(&in_slices);
        self.total = Tickets::of_seats(&seats.all);
        self.unallocated = Tickets::of_seats(&seats.unallocated);
    }
}

/// Moves the seats of a return of `more` tickets out of the region's slice.
pub(super) fn take_back_seats(
    seats: Option<&mut PoolSeats>,
    region: &RegionId,
    more: Tickets,
    returned: Option<&SeatSet>,
) -> Result<(), Box<SeatConflict>> {
    match (seats, returned) {
        (None, None) => Ok(()),
        (Some(seats), Some(returned))
            if Tickets::of_seats(returned) == more
                && seats.slice(region).contains_all(returned) =>
        {
            seats.unallocated = seats.unallocated.union(returned);
            seats.set_slice(region, seats.slice(region).difference(returned));
            Ok(())
        }
        _ => Err(SeatConflict::WrongReturn(first_runs(returned.unwrap_or(&NO_SEATS))).into()),
    }
}

impl Issuer {
    /// Whether [`crate::QuotaCommand::CreatePool`] may turn a pool without seats into one with
    /// seats, or back: in a recovery, while no grant of it is known. Restored arbiters may have
    /// created it from a definition that was changed after their backup.
    pub fn may_change_kind(&self, id: &PoolId) -> bool {
        let mut slices = self.pools.get(id).into_iter().flat_map(|pool| pool.slices.values());
        self.recovery.is_some() && slices.all(|slice| slice.granted.is_zero())
    }

    pub(super) fn check_seats_of_new_pool(
        &self,
        id: PoolId,
        total: Tickets,
        seats: Option<&SeatSet>,
    ) -> Result<(), SeatsRefused> {
        if seats.is_some_and(|seats| Tickets::of_seats(seats) != total) {
            return Err(SeatsRefused::TotalFollowsSeats);
        }
        if let Some(pool) = self.pools.get(&id) {
            let present = pool.seats.as_ref().map(|seats| &seats.all);
            if present == seats {
                return Ok(());
            }
            if present.is_some() == seats.is_some() || !self.may_change_kind(&id) {
                return Err(SeatsRefused::OtherSeats(id));
            }
        }
        let Some(seats) = seats else { return Ok(()) };
        let others = self.pools_of(id.concert);
        let others = others.filter_map(|(id, pool)| Some((*id, &pool.seats.as_ref()?.all)));
        check_disjoint([(id, seats)].into_iter().chain(others))
    }

    /// Whether [`crate::QuotaCommand::SetSeats`] would be accepted.
    ///
    /// # Errors
    /// If the pools cannot have these seats.
    pub(crate) fn check_set_seats(
        &self,
        new: &BTreeMap<PoolId, SeatSet>,
    ) -> Result<(), CommandRefused> {
        let Some(concert) = new.keys().next().map(|id| id.concert) else { return Ok(()) };
        for (id, all) in new {
            if id.concert != concert {
                return Err(SeatsRefused::SeveralConcerts.into());
            }
            let pool = self.pools.get(id).ok_or(CommandRefused::NoSuchPool(*id))?;
            let seats = pool.seats.as_ref().ok_or(SeatsRefused::NotSeated(*id))?;
            // `finish_recovery` compares the slices with the seats of their pools.
            if self.recovery.is_some() || seats.all == *all {
                continue;
            }
            if pool.forgotten.is_some() {
                return Err(CommandRefused::Recovering);
            }
            let in_use = seats.all.difference(all).difference(&seats.unallocated);
            if !in_use.is_empty() {
                return Err(SeatsRefused::InUse { pool: *id, seats: first_runs(&in_use) }.into());
            }
        }

        let others = self.pools_of(concert).filter(|(id, _)| !new.contains_key(id));
        let others = others.filter_map(|(id, pool)| Some((*id, &pool.seats.as_ref()?.all)));
        Ok(check_disjoint(new.iter().map(|(id, all)| (*id, all)).chain(others))?)
    }

    pub(super) fn set_seats(&mut self, new: &BTreeMap<PoolId, SeatSet>) -> CommandResult {
        self.check_set_seats(new)?;
        let mut outcome = CommandOutcome::Unchanged;
        for (id, all) in new {
            let pool = self.pool_mut(id)?;
            if let Some(seats) = pool.seats.as_mut().filter(|seats| seats.all != *all) {
                seats.all = all.clone();
                pool.recount_seats();
                outcome = CommandOutcome::Done;
            }
        }
        Ok(outcome)
    }
}

fn check_disjoint<'a>(
    pools: impl Iterator<Item = (PoolId, &'a SeatSet)>,
) -> Result<(), SeatsRefused> {
    let mut seen = SeatSet::EMPTY;
    for (pool, seats) in pools {
        let shared = seen.intersection(seats);
        if !shared.is_empty() {
            return Err(SeatsRefused::Shared { pool, seats: first_runs(&shared) });
        }
        seen = seen.union(seats);
    }
    Ok(())
}

/// The part of a set that an error names.
pub(crate) fn first_runs(seats: &SeatSet) -> SeatSet {
    seats.runs().iter().take(RUNS_IN_ERROR_MAX).copied().collect()
}
