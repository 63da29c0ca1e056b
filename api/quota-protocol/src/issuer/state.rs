//! The replicated state and how to read it.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
};

use serde::{Deserialize, Serialize};
use thiserror::Error;

use super::{PoolSeats, SeatConflict, registration_pages::StagedRegistration};
use crate::{
    counters::SliceCounters,
    ids::{ConcertId, DatabaseIdentity, Epoch, Incarnation, PoolId, RegionId},
    message::{ArbitersBehind, CurrentRegistration, GrantUpdate, SliceGrant},
    tickets::Tickets,
};

/// The state that all arbiters agree on.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Issuer {
    pub(super) incarnation: Incarnation,
    /// During a recovery, the regions that have not registered again yet.
    pub(super) recovery: Option<BTreeSet<RegionId>>,
    pub(super) regions: BTreeMap<RegionId, RegionRecord>,
    pub(super) pools: BTreeMap<PoolId, Pool>,
    /// Concerts whose pools were removed. Their names are never used again.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(super) removed: BTreeSet<ConcertId>,
    /// Registrations whose last page has not arrived.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) staged: BTreeMap<RegionId, StagedRegistration>,
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(super) accepted_losses: BTreeSet<RegionId>,
}

/// A region as the issuer knows it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RegionRecord {
    /// Whether the region may be granted tickets.
    pub state: RegionState,
    /// The region's epoch. Every registration and every write-off raises it.
    pub epoch: Epoch,
    /// A database that stored an earlier epoch than this may not register. This is the epoch of the
    /// last report, or the one after the last write-off.
    #[serde(rename = "oldest")]
    pub oldest_epoch: Epoch,
    /// The region has reported in the present epoch.
    #[serde(rename = "heard")]
    pub has_reported: bool,
    /// The registered database.
    pub identity: Option<DatabaseIdentity>,
    /// The registered database started empty after a write-off and needs seeds.
    pub seeded: bool,
    /// How an operator fenced the database of the last write-off.
    pub fenced: Option<String>,
}

/// Whether a region may be granted tickets, and for whom.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RegionState {
    /// The region may be granted tickets.
    Active,
    /// The region takes no joins. It gets tickets only for the buyers who already wait there, and
    /// should return all others.
    Draining,
    /// The region was given up. Its database can never commit again.
    WrittenOff,
}

/// The tickets of one tier of one concert.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Pool {
    pub total: Tickets,
    /// Tickets that no region holds.
    #[serde(rename = "pool")]
    pub unallocated: Tickets,
    /// An operator has stopped grants of this pool.
    pub frozen: bool,
    /// Evidence that the arbiters have lost a grant of this pool. It stops all grants of the pool
    /// until a recovery begins.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub forgotten: Option<ForgottenGrant>,
    pub slices: BTreeMap<RegionId, Slice>,
    /// Which seats the counters stand for, if the seats are numbered.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seats: Option<PoolSeats>,
}

/// The part of a pool that one region may sell, as the issuer knows it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Slice {
    /// Tickets ever granted to the region.
    pub granted: Tickets,
    /// Tickets ever returned by the region and put back into the pool.
    pub accepted: Tickets,
    /// Highest counters ever reported.
    pub floor: SliceCounters,
}

/// Evidence that the arbiters have lost a grant: their disks were set back to an earlier state, for
/// instance from a snapshot of a virtual machine, and nobody began a recovery.
#[derive(Clone, Debug, Error, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ForgottenGrant {
    /// The region that reported the grant.
    pub region: RegionId,
    pub pool: PoolId,
    /// Tickets that the region was granted, or that it returned, by its own report.
    pub database: Tickets,
    /// Tickets that the arbiters remember to have granted.
    pub granted: Tickets,
    /// Present if the evidence is in the seats, not in the counters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seats: Option<Box<SeatConflict>>,
}

impl fmt::Display for ForgottenGrant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { region, pool, database, granted, seats } = self;
        match seats {
            Some(conflict) => write!(f, "{region}, {pool}: {conflict}"),
            None => write!(
                f,
                "{region} has {database} tickets of {pool}, but the arbiters know only of \
                 {granted}: they have forgotten what they did, because their disks were set back. \
                 They grant no more tickets of this pool. Begin a recovery, in which every region \
                 registers again"
            ),
        }
    }
}

impl Pool {
    /// A pool whose tickets are all unallocated.
    pub fn new(total: Tickets) -> Self {
        Self {
            total,
            unallocated: total,
            frozen: false,
            forgotten: None,
            slices: BTreeMap::new(),
            seats: None,
        }
    }

    /// A region's slice of this pool, which has the name `id`, as it is sent to the region.
    pub fn slice_grant(&self, id: PoolId, region: &RegionId, return_up_to: Tickets) -> SliceGrant {
        let Slice { granted, accepted, floor } =
            self.slices.get(region).copied().unwrap_or_default();
        let accepted = self.seats.is_some().then_some(accepted);
        let unreported = self.seats.as_ref().filter(|_| floor.granted < granted);
        let seats = unreported.map(|seats| seats.slice(region).clone());
        SliceGrant { pool: id, granted, floor, return_up_to, accepted, seats, recall: None }
    }
}

impl RegionRecord {
    pub(super) fn new() -> Self {
        Self {
            state: RegionState::Active,
            epoch: Epoch::default(),
            oldest_epoch: Epoch::default(),
            has_reported: false,
            identity: None,
            seeded: false,
            fenced: None,
        }
    }

    /// Records that the registered database has reported: from now on no database of an earlier
    /// epoch may register.
    pub(super) fn note_report(&mut self) {
        self.has_reported = true;
        self.oldest_epoch = self.epoch;
    }

    pub(super) fn start_epoch(&mut self, epoch: Epoch) {
        self.epoch = epoch;
        self.has_reported = false;
    }
}

impl Issuer {
    /// The arbiters' incarnation.
    pub fn incarnation(&self) -> Incarnation {
        self.incarnation
    }

    /// Whether a region knows a later incarnation than this one. Such a region never registers
    /// here, so a recovery would wait for it forever.
    pub fn behind(&self, known: Incarnation) -> Option<ArbitersBehind> {
        ArbitersBehind::check(known, self.incarnation)
    }

    /// During a recovery, the regions that have not registered again yet.
    pub fn recovering(&self) -> Option<&BTreeSet<RegionId>> {
        self.recovery.as_ref()
    }

    /// Evidence that the arbiters have lost a grant, if there is any.
    pub fn forgotten(&self) -> Option<&ForgottenGrant> {
        self.pools.values().find_map(|pool| pool.forgotten.as_ref())
    }

    pub fn regions(&self) -> &BTreeMap<RegionId, RegionRecord> {
        &self.regions
    }

    /// Whether an operator has drained a region.
    pub fn is_draining(&self, region: &RegionId) -> bool {
        self.regions.get(region).is_some_and(|record| record.state == RegionState::Draining)
    }

    pub fn pools(&self) -> &BTreeMap<PoolId, Pool> {
        &self.pools
    }

    /// The pools of one concert.
    pub fn pools_of(&self, concert: ConcertId) -> impl Iterator<Item = (&PoolId, &Pool)> {
        let from_concert = self.pools.range(PoolId::before_all_of(concert)..);
        from_concert.take_while(move |(id, _)| id.concert == concert)
    }

    /// A region's slice of a pool; all zero if nothing was granted.
    pub fn slice(&self, region: &RegionId, pool: &PoolId) -> Slice {
        let pool = self.pools.get(pool);
        pool.and_then(|pool| pool.slices.get(region)).copied().unwrap_or_default()
    }

    /// The registration on record for a region. A region that was written off has no database.
    pub fn current_registration(&self, region: &RegionId) -> CurrentRegistration {
        let record = self.regions.get(region);
        let not_written_off = record.filter(|record| record.state != RegionState::WrittenOff);
        CurrentRegistration {
            incarnation: self.incarnation,
            epoch: record.map(|record| record.epoch).unwrap_or_default(),
            identity: not_written_off.and_then(|record| record.identity),
        }
    }

    /// Everything granted to a region; `None` if the region is unknown or written off.
    /// `return_up_to` gives the total of each pool that the region should have returned.
    pub fn grant_update(
        &self,
        region: &RegionId,
        return_up_to: impl Fn(&PoolId) -> Tickets,
    ) -> Option<GrantUpdate> {
        let record = self.regions.get(region)?;
        if record.state == RegionState::WrittenOff {
            return None;
        }
        let slices =
            self.pools.iter().map(|(id, pool)| pool.slice_grant(*id, region, return_up_to(id)));
        let slices = slices.collect();
        Some(GrantUpdate { incarnation: self.incarnation, epoch: record.epoch, slices })
    }
}
