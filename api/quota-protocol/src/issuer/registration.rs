//! Registration: decides which database speaks for a region. A restored backup, a promoted standby
//! and the database that they replace may all ask at the same time. The issuer refuses every
//! database that may have lost a sale, a return or a hold that others rely on.

use std::collections::BTreeMap;

use common_api::SeatSet;
use serde::{Deserialize, Serialize};
use thiserror::Error;

use super::{
    Issuer, RegionRecord, RegionState,
    apply::CommandResult,
    command::{CommandIgnored, CommandOutcome},
};
use crate::{
    broken_invariant::invariant_row,
    counters::{CounterColumn, CounterDecrease, SliceCounters},
    ids::{DatabaseIdentity, Epoch, PoolId, RegionId},
    message::{DatabaseRegistration, DatabaseState, RegistrationAccepted},
    tickets::Tickets,
};

/// Why a database may not speak for its region. The database halts and shows this text.
#[derive(Clone, Debug, Error, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RegistrationRefused {
    /// The region was written off and the database is not empty.
    #[error(
        "the region was written off and this database is from before that; start it on an empty \
         database, and keep this one for the accounts"
    )]
    WrittenOff,
    /// A later database has reported for the region.
    #[error(
        "this database is an older copy: it has stored epoch {database}, but a database of epoch \
         {heard} has reported since; bring back the newer database, or fence it and run \
         `boxoffice region continue`"
    )]
    OlderDatabase {
        database: Epoch,
        /// Earliest epoch that may still register.
        heard: Epoch,
    },
    /// The arbiters never issued the database's epoch.
    #[error(
        "this database has stored epoch {database}, but the arbiters have only reached epoch \
         {current}; if they were restored from a backup, start them in recovery"
    )]
    UnknownEpoch {
        database: Epoch,
        /// Epoch of the region.
        current: Epoch,
    },
    /// The database is empty, but its region was granted tickets.
    #[error(
        "this database has no row of {pool}, of which the region was granted {granted} tickets; \
         bring back the region's database or its standby, or fence it, restore a backup and run \
         `boxoffice region continue`. Without a backup, write the region off"
    )]
    WithoutRow {
        pool: PoolId,
        /// Tickets ever granted to the region.
        granted: Tickets,
    },
    /// The database is empty, and the arbiters do not know yet what its region was granted.
    #[error(
        "the arbiters are in recovery and this database is empty; write the region off, then start \
         it again"
    )]
    EmptyInRecovery,
    /// The database was granted more tickets than the arbiters remember.
    #[error(
        "this database has {database} tickets of {pool}, but the arbiters granted {granted}; if \
         they were restored from a backup, start them in recovery"
    )]
    GrantedTooMuch {
        pool: PoolId,
        /// Tickets granted according to the database.
        database: Tickets,
        /// Tickets granted according to the arbiters.
        granted: Tickets,
    },
    /// The database has lost a return that the arbiters accepted.
    #[error(
        "this database is an older copy: it has returned {database} tickets of {pool}, but \
         {accepted} were accepted; bring back the newer database, or fence it and run \
         `boxoffice region continue`"
    )]
    ReturnForgotten {
        pool: PoolId,
        /// Tickets returned according to the database.
        database: Tickets,
        /// Returned tickets that the arbiters accepted.
        accepted: Tickets,
    },
    /// A counter is lower than its region has reported.
    #[error(
        "this database is an older copy: {column} of {pool} is {database}, but {floor} was \
         reported; bring back the newer database, or fence it and run `boxoffice region continue`"
    )]
    BelowFloor {
        pool: PoolId,
        column: CounterColumn,
        /// Its value in the database.
        database: Tickets,
        /// The highest value ever reported.
        floor: Tickets,
    },
    /// Counters contradict each other.
    #[error("this database's counters of {0} contradict each other; the database is damaged")]
    BrokenRow(PoolId),
    /// The database has tickets of a pool that the arbiters do not know.
    #[error("this database has a row of {0}, which the arbiters do not know; create its concert")]
    UnknownPool(PoolId),
    /// The database has seats of a pool without seats, or tickets without seats of one with seats.
    #[error(
        "this database and the arbiters disagree on whether {0} has numbered seats; the arbiters \
         need the definition of the concert that the region knows"
    )]
    OtherSeating(PoolId),
    /// The database owns seats that are not in its region's slice.
    #[error(
        "this database has the seats {seats} of {pool}, which the arbiters did not grant to it; if \
         they were restored from a backup, start them in recovery"
    )]
    SeatsNotGranted {
        pool: PoolId,
        /// The first of these seats.
        seats: SeatSet,
    },
}

impl Issuer {
    pub(super) fn register(&mut self, registration: &DatabaseRegistration) -> CommandResult {
        let DatabaseRegistration { region, identity, database, .. } = registration;
        if registration.incarnation != self.incarnation {
            return Ok(CommandIgnored::OtherIncarnation.into());
        }
        let mut record = self.regions.get(region).cloned().unwrap_or_else(RegionRecord::new);
        // The same request again: its response was lost.
        if registration.epoch_as_read.next() == record.epoch
            && let Some(accepted) = self.accepted_registration(region, identity)
        {
            return Ok(CommandOutcome::Registered(accepted));
        }
        if registration.epoch_as_read != record.epoch && !mutated!(RegistersWithOutdatedEpoch) {
            return Ok(CommandIgnored::OtherEpoch.into());
        }
        match database {
            None => {
                self.check_empty(region, &record)?;
                record.seeded = record.state == RegionState::WrittenOff;
                if record.seeded {
                    record.state = RegionState::Active;
                }
                record.start_epoch(record.epoch.next());
            }
            Some(database) => {
                self.check_database(region, &record, database)?;
                record.seeded = false;
                record.oldest_epoch = record.oldest_epoch.max(database.epoch);
                record.start_epoch(record.epoch.max(database.epoch).next());
                self.take_counters(region, database);
                self.take_seats(region, database);
            }
        }
        record.identity = Some(*identity);
        self.regions.insert(*region, record);
        self.staged.remove(region);
        if let Some(waiting) = &mut self.recovery {
            waiting.remove(region);
        }
        Ok(match self.accepted_registration(region, identity) {
            Some(accepted) => CommandOutcome::Registered(accepted),
            None => CommandIgnored::OtherEpoch.into(),
        })
    }

    /// The response to a registered database. `None` for any other database.
    pub(super) fn accepted_registration(
        &self,
        region: &RegionId,
        identity: &DatabaseIdentity,
    ) -> Option<RegistrationAccepted> {
        let record = self.regions.get(region)?;
        if record.identity != Some(*identity) || record.state == RegionState::WrittenOff {
            return None;
        }
        let mut seeds = BTreeMap::new();
        // The floor is the seed only until the first report: then the database has its own rows.
        if record.seeded && !record.has_reported {
            for pool in self.pools.keys() {
                let floor = self.slice(region, pool).floor;
                if !floor.granted.is_zero() {
                    seeds.insert(*pool, floor);
                }
            }
        }
        let (incarnation, epoch) = (self.incarnation, record.epoch);
        let seated = seeds.keys().filter_map(|id| Some((*id, self.pools.get(id)?.seats.as_ref()?)));
        let seed_seats = seated.map(|(id, seats)| (id, seats.slice(region).clone())).collect();
        Some(RegistrationAccepted { incarnation, epoch, identity: *identity, seeds, seed_seats })
    }

    /// Whether the arbiters are in recovery and do not know yet what the region was granted.
    pub(super) fn waits_for(&self, region: &RegionId) -> bool {
        self.recovery.as_ref().is_some_and(|waiting| waiting.contains(region))
    }

    fn check_empty(&self, id: &RegionId, record: &RegionRecord) -> Result<(), RegistrationRefused> {
        if record.state == RegionState::WrittenOff {
            return Ok(());
        }
        if self.waits_for(id) {
            return Err(RegistrationRefused::EmptyInRecovery);
        }
        for pool in self.pools.keys() {
            let granted = self.slice(id, pool).granted;
            if !granted.is_zero() && !mutated!(RegistersEmptyDatabaseAfterGrant) {
                return Err(RegistrationRefused::WithoutRow { pool: *pool, granted });
            }
        }
        Ok(())
    }

    fn check_database(
        &self,
        id: &RegionId,
        record: &RegionRecord,
        database: &DatabaseState,
    ) -> Result<(), RegistrationRefused> {
        if record.state == RegionState::WrittenOff {
            return Err(RegistrationRefused::WrittenOff);
        }
        if database.epoch < record.oldest_epoch {
            let heard = record.oldest_epoch;
            return Err(RegistrationRefused::OlderDatabase { database: database.epoch, heard });
        }
        // The region may have registered after the backup of the recovering arbiters was made.
        if database.epoch > record.epoch && !self.waits_for(id) {
            let current = record.epoch;
            return Err(RegistrationRefused::UnknownEpoch { database: database.epoch, current });
        }
        self.check_pools_are_known(database)?;
        for pool in self.pools.keys() {
            // The first grant creates the row. A database without it, such as a standby that was
            // promoted just before, has lost nothing.
            let counters = database.rows.get(pool).copied().unwrap_or_default();
            self.check_counters(id, *pool, &counters)?;
            self.check_owned_seats(id, *pool, &counters, database.owned.get(pool))?;
        }
        Ok(())
    }

    pub(super) fn check_pools_are_known(
        &self,
        database: &DatabaseState,
    ) -> Result<(), RegistrationRefused> {
        let is_known =
            |pool: &PoolId| self.pools.contains_key(pool) || self.is_removed(&pool.concert);
        if let Some(unknown) = database.rows.keys().find(|pool| !is_known(pool)) {
            return Err(RegistrationRefused::UnknownPool(*unknown));
        }
        Ok(())
    }

    fn check_counters(
        &self,
        region: &RegionId,
        pool: PoolId,
        counters: &SliceCounters,
    ) -> Result<(), RegistrationRefused> {
        let slice = self.slice(region, &pool);
        if invariant_row(counters).is_err() {
            return Err(RegistrationRefused::BrokenRow(pool));
        }
        if counters.granted > slice.granted && !self.waits_for(region) {
            let (database, granted) = (counters.granted, slice.granted);
            return Err(RegistrationRefused::GrantedTooMuch { pool, database, granted });
        }
        if counters.returned < slice.accepted && !mutated!(RegistersDatabaseThatForgotReturn) {
            let (database, accepted) = (counters.returned, slice.accepted);
            return Err(RegistrationRefused::ReturnForgotten { pool, database, accepted });
        }
        match counters.first_decrease(&slice.floor) {
            Some(CounterDecrease { column, before: floor, now: database }) => {
                Err(RegistrationRefused::BelowFloor { pool, column, database, floor })
            }
            None => Ok(()),
        }
    }

    /// Raises the floors to the database's counters. During a recovery, the region's grants and
    /// returns are taken from them too.
    fn take_counters(&mut self, region: &RegionId, database: &DatabaseState) {
        let waiting = self.waits_for(region);
        for (id, counters) in &database.rows {
            let Some(pool) = self.pools.get_mut(id) else { continue };
            if *counters == SliceCounters::ZERO && !pool.slices.contains_key(region) {
                continue;
            }
            let slice = pool.slices.entry(*region).or_default();
            slice.floor = slice.floor.max(counters);
            if waiting {
                slice.granted = slice.granted.max(counters.granted);
                slice.accepted = slice.accepted.max(counters.returned);
            }
        }
    }
}
