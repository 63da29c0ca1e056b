//! Messages from and to the arbiters. A message that arrives late, twice or for another database
//! has no effect. A database with lower counters than its region has reported is an older copy, and
//! halts.

use serde::{Deserialize, Serialize};
use thiserror::Error;

use super::{
    ActionEffect, ActionRefused, HaltRecord, Holder, SliceRow, SliceSeats, StoredRegistration,
};
use crate::{
    counters::{CounterColumn, CounterDecrease, SliceCounters},
    ids::{DatabaseIdentity, Epoch, Incarnation, PoolId},
    issuer::RegistrationRefused,
    message::{
        ArbitersBehind, CurrentRegistration, DatabaseRegistration, DatabaseState, GrantUpdate,
        PoolReport, QueueDemand, RegionReport, RegistrationAccepted, SliceGrant,
    },
    tickets::Tickets,
};

/// Why a database has halted, and what an operator can do about it.
#[derive(Clone, Debug, Error, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum HaltReason {
    /// A counter is lower than its region has reported.
    #[error(
        "this database has gone back in time: {column} of {pool} is {own}, but {floor} was \
         reported; bring back the newer database, or fence it and run `boxoffice region continue`"
    )]
    BelowFloor {
        pool: PoolId,
        column: CounterColumn,
        /// Its value in this database.
        own: Tickets,
        /// The highest value ever reported.
        floor: Tickets,
    },
    /// The arbiters refused to register the database.
    #[error(transparent)]
    Refused(RegistrationRefused),
    /// Another database was registered for the region after this one.
    #[error(
        "another database ({by}, epoch {epoch}) now speaks for this region; keep this one fenced. \
         To continue with this one instead, fence the other and run `boxoffice region continue`"
    )]
    Superseded {
        /// The other database.
        by: DatabaseIdentity,
        /// Epoch of its registration.
        epoch: Epoch,
    },
    /// An operator prepares the database for a continuation. The only halt that ends, and the only
    /// one that also stops copies: the database books grants that the arbiters have yet to confirm.
    #[error("`boxoffice region continue` has not finished; repeat it if it was interrupted")]
    Continuing,
}

/// Next step of a database that has read its region's registration from the arbiters.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RegistrationStep {
    /// Nothing: it is registered and has stored the epoch.
    Registered,
    /// Nothing: the answer is older than this database's registration. Read it again.
    Outdated,
    /// Store the incarnation, then register; also if the response to a registration was lost.
    Register,
    /// Halt: another database was registered after this one.
    Superseded(HaltReason),
    /// Ignore the arbiters, go on selling, and warn the operator. The database itself is in order,
    /// so it does not halt.
    ArbitersBehind(ArbitersBehind),
}

impl Holder {
    /// The next step, given the registration that the arbiters have on record.
    pub fn next_registration_step(&self, current: &CurrentRegistration) -> RegistrationStep {
        let behind = ArbitersBehind::check(self.incarnation(), current.incarnation);
        if let Some(behind) = behind.filter(|_| !mutated!(FollowsOutdatedArbiters)) {
            return RegistrationStep::ArbitersBehind(behind);
        }
        let own = self.own_registration();
        let own = own.filter(|own| own.incarnation == current.incarnation);
        let Some(StoredRegistration { epoch, .. }) = own else { return RegistrationStep::Register };
        match current.identity {
            Some(identity) if epoch == current.epoch && identity == self.identity() => {
                RegistrationStep::Registered
            }
            // Answers may be late, or come from a leader that was replaced.
            _ if epoch >= current.epoch => RegistrationStep::Outdated,
            Some(by) if by != self.identity() => {
                RegistrationStep::Superseded(HaltReason::Superseded { by, epoch: current.epoch })
            }
            _ => RegistrationStep::Register,
        }
    }

    /// The registration to send. It names the incarnation that this database has stored, not the
    /// one just read. Arbiters of any other incarnation ignore it, and this database ignores grants
    /// of earlier ones, so no late grant can raise counters that were already sent here.
    ///
    /// If the arbiters have registered this database already, the response was lost. The same
    /// request gets it again. A new one would begin another epoch, which an empty database may do
    /// only once.
    pub fn registration_request(&self, current: &CurrentRegistration) -> DatabaseRegistration {
        let rows = || self.rows().iter().map(|(pool, row)| (*pool, row.counters)).collect();
        let owned = || self.stored.seats.iter().map(|(id, own)| (*id, own.owned.clone())).collect();
        let mut incarnation = self.incarnation();
        if mutated!(FollowsOutdatedArbiters) {
            incarnation = current.incarnation;
        }
        let is_repeated = current.identity == Some(self.identity());
        DatabaseRegistration {
            region: self.region(),
            identity: self.identity(),
            incarnation,
            epoch_as_read: if is_repeated { current.epoch.previous() } else { current.epoch },
            database: self.stored_registration().map(|stored| DatabaseState {
                epoch: stored.epoch,
                rows: rows(),
                owned: owned(),
            }),
        }
    }

    /// The report to send; `None` if this database is not registered. Report only counters that are
    /// durable.
    pub fn report(&self, demand: impl Fn(&PoolId) -> QueueDemand) -> Option<RegionReport> {
        let StoredRegistration { incarnation, epoch, .. } = self.own_registration()?;
        let pools = self.rows().iter().map(|(pool, row)| {
            #[cfg_attr(not(test), expect(unused_mut, reason = "a mutant changes the counters"))]
            let mut counters = row.counters;
            #[cfg(test)]
            if let Some(undebited) = self.undebited.get(pool) {
                counters.returned += *undebited;
            }
            let returning = self.seats(pool).and_then(SliceSeats::open_return).cloned();
            PoolReport { pool: *pool, counters, demand: demand(pool), returning, taken: None }
        });
        let pools = pools.collect();
        Some(RegionReport { region: self.region(), incarnation, epoch, pools })
    }

    pub(super) fn deliver(&mut self, update: &GrantUpdate) -> Result<ActionEffect, ActionRefused> {
        if self.halted().is_some() {
            return Err(ActionRefused::Halted);
        }
        let own = self.own_registration().ok_or(ActionRefused::NotRegistered)?;
        let StoredRegistration { incarnation, epoch, registered_as } = own;
        if (update.incarnation, update.epoch) != (incarnation, epoch)
            || update.incarnation != self.incarnation()
        {
            return Ok(ActionEffect::Unchanged);
        }
        for SliceGrant { pool, floor, .. } in &update.slices {
            let decrease = self.counters(pool).first_decrease(floor);
            if let Some(CounterDecrease { column, before: floor, now: own }) = decrease {
                return Ok(self.halt(HaltReason::BelowFloor { pool: *pool, column, own, floor }));
            }
        }
        let mut effect = ActionEffect::Unchanged;
        for slice @ SliceGrant { pool, granted, .. } in &update.slices {
            if self.close_return(slice) {
                effect = ActionEffect::Changed;
            }
            let has_seats = slice.accepted.is_some() || self.seats(pool).is_some();
            if has_seats && !self.take_granted_seats(slice) {
                continue;
            }
            if granted.is_zero() && !self.rows().contains_key(pool) {
                continue;
            }
            let new_row = SliceRow {
                counters: SliceCounters::ZERO,
                epoch,
                registered_as,
                seeded: Tickets::ZERO,
            };
            let counters = &mut self.stored.rows.entry(*pool).or_insert(new_row).counters;
            let mut higher = counters.granted.max(*granted);
            if mutated!(AddsGrantInsteadOfRaising) {
                higher = counters.granted + *granted;
            }
            if higher != counters.granted {
                counters.granted = higher;
                effect = ActionEffect::Changed;
            }
        }
        Ok(effect)
    }

    pub(super) fn observe(&mut self, incarnation: Incarnation) -> ActionEffect {
        if incarnation <= self.incarnation() {
            return ActionEffect::Unchanged;
        }
        self.stored.incarnation = incarnation;
        ActionEffect::Changed
    }

    pub(super) fn adopt(
        &mut self,
        accepted: &RegistrationAccepted,
    ) -> Result<ActionEffect, ActionRefused> {
        if self.halted().is_some() && !self.is_continuing() {
            return Err(ActionRefused::Halted);
        }
        let registered_as = self.identity();
        let for_this_database =
            accepted.identity == registered_as || mutated!(AdoptsSeedOfOtherDatabase);
        let last = self.stored_registration();
        if !for_this_database
            || accepted.incarnation < self.incarnation()
            || last.is_some_and(|last| accepted.epoch <= last.epoch)
        {
            return Ok(ActionEffect::Unchanged);
        }
        let RegistrationAccepted { incarnation, epoch, ref seeds, .. } = *accepted;
        // Seeds are only for a database without rows: an older copy must keep its own, so that they
        // can be compared with the floor.
        if last.is_none() {
            for (pool, seed) in seeds {
                let row = SliceRow { counters: *seed, epoch, registered_as, seeded: seed.sold };
                self.stored.rows.entry(*pool).or_insert(row);
                if let Some(sold) = accepted.seed_seats.get(pool) {
                    self.stored.seats.entry(*pool).or_insert_with(|| SliceSeats::seed(sold));
                }
            }
        }
        self.stored.incarnation = incarnation;
        self.stored.registration = Some(StoredRegistration { incarnation, epoch, registered_as });
        if self.is_continuing() {
            self.stored.halted = None;
        }
        for row in self.stored.rows.values_mut() {
            (row.epoch, row.registered_as) = (epoch, registered_as);
        }
        Ok(ActionEffect::Changed)
    }

    pub(super) fn halt(&mut self, reason: HaltReason) -> ActionEffect {
        if self.halted().is_none() {
            let identity = self.identity();
            self.stored.halted = Some(HaltRecord { identity, reason: reason.clone() });
        }
        ActionEffect::Halted(reason)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::RegionId;
    use std::assert_matches;

    fn database(copy: u128) -> DatabaseIdentity {
        DatabaseIdentity { system: 1, timeline: 1, copy }
    }

    /// A database that was registered in epoch 5, after another one.
    fn registered() -> Holder {
        let region: RegionId = "east".parse().unwrap();
        let mut holder = Holder::new(region, database(2));
        let accepted = RegistrationAccepted {
            incarnation: Incarnation::default(),
            epoch: Epoch::new(5),
            identity: database(2),
            seeds: Default::default(),
            seed_seats: Default::default(),
        };
        assert_eq!(holder.adopt(&accepted), Ok(ActionEffect::Changed));
        holder
    }

    fn step(epoch: u64, identity: Option<DatabaseIdentity>) -> RegistrationStep {
        let (incarnation, epoch) = (Incarnation::default(), Epoch::new(epoch));
        registered().next_registration_step(&CurrentRegistration { incarnation, epoch, identity })
    }

    #[test]
    fn only_a_later_registration_supersedes_a_database() {
        assert_eq!(step(5, Some(database(2))), RegistrationStep::Registered);
        assert_eq!(step(4, Some(database(1))), RegistrationStep::Outdated, "a late answer");
        assert_eq!(step(4, None), RegistrationStep::Outdated);
        assert_matches!(step(6, Some(database(3))), RegistrationStep::Superseded(_));
        assert_eq!(step(6, None), RegistrationStep::Register, "written off since");
    }
}
