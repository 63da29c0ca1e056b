//! Commands to the issuer and their outcomes. The arbiters' log stores commands, so a command must
//! never be removed or change its meaning.

use std::collections::BTreeMap;

use common_api::SeatSet;
use serde::{Deserialize, Serialize};
use thiserror::Error;

use super::{RecoveryRefused, RegistrationRefused, SeatsRefused, WriteOffRefused};
use crate::{
    counters::SliceCounters,
    ids::{ConcertId, Epoch, Incarnation, PoolId, RegionId},
    message::{DatabaseRegistration, PagePosition, RegistrationAccepted},
    tickets::Tickets,
};

/// A change of the issuer's state, applied with [`crate::Issuer::apply`].
///
/// Grants and returns name a new total, not a difference. Applying one twice is harmless, and it
/// can be proposed again without remembering whether an earlier proposal was committed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum QuotaCommand {
    /// Creates a pool, with all tickets unallocated.
    CreatePool {
        pool: PoolId,
        /// Its number of tickets.
        total: Tickets,
        /// Its seats, if they are numbered: as many as `total`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        seats: Option<SeatSet>,
    },
    AddRegion {
        region: RegionId,
    },
    /// Grants tickets of a pool to a region.
    GrantUpTo {
        region: RegionId,
        /// Its epoch when the grant was planned.
        epoch: Epoch,
        pool: PoolId,
        /// New total of tickets ever granted to the region.
        granted: Tickets,
        /// The added seats, if the pool has seats.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        seats: Option<SeatSet>,
    },
    /// Puts tickets that a region has returned back into the pool.
    AcceptReturn {
        region: RegionId,
        /// Epoch of the report with the return.
        epoch: Epoch,
        pool: PoolId,
        /// New total of tickets ever returned by the region.
        returned: Tickets,
        /// The seats of this return, if the pool has seats.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        seats: Option<SeatSet>,
    },
    /// Records the highest counters that regions have reported.
    RaiseFloors {
        /// One entry per changed slice.
        #[serde(rename = "heard")]
        updates: Vec<FloorUpdate>,
    },
    /// Registers a new database for a region.
    Register(DatabaseRegistration),
    /// Stores a page of a registration. The last page acts like `Register` with the rows of all.
    RegisterPage {
        /// The registration, with the rows of this page.
        page: DatabaseRegistration,
        /// Its place among the pages.
        position: PagePosition,
    },
    /// Gives up a region whose database can never commit again.
    WriteOff {
        region: RegionId,
        /// How the operator made sure that the database cannot commit. Must not be empty.
        fenced: String,
        /// Sales in all databases that the region ever had, counted after fencing; one entry per
        /// pool of which the region was granted tickets.
        sales: Vec<CountedSales>,
    },
    /// Changes the number of tickets in a pool.
    SetTotal {
        pool: PoolId,
        /// The total that the operator saw. The command is refused if it changed since.
        from: Tickets,
        /// The new total.
        to: Tickets,
    },
    /// Makes a region serve its queue, take no more joins and return its other tickets.
    Drain {
        region: RegionId,
    },
    /// Ends the draining of a region.
    Resume {
        region: RegionId,
    },
    /// Stops grants of a pool.
    Freeze {
        pool: PoolId,
    },
    /// Allows grants of a frozen pool again.
    Thaw {
        pool: PoolId,
    },
    /// Begins a new incarnation after the arbiters were restored from a backup. Nothing is granted
    /// until every region has registered again or is written off.
    BeginRecovery {
        /// The new incarnation, made with [`Incarnation::following`] from the latest known one.
        incarnation: Incarnation,
        /// Every region that ever existed, because the backup may be older than a region or than
        /// its write-off. Only a region that the backup knows as written off, and that never
        /// started again, may be missing.
        regions: Vec<RegionId>,
    },
    /// Ends the recovery once every region has registered, and allows grants again.
    FinishRecovery,
    /// Removes the pools of a concert forever. Nothing of it is granted again.
    RemovePools {
        concert: ConcertId,
    },
    /// Changes the seats of pools of one concert, and so their totals: of all, or of none. A seat
    /// leaves a pool only while it is unallocated, or during a recovery.
    SetSeats {
        /// All seats that each pool is to have.
        pools: BTreeMap<PoolId, SeatSet>,
    },
    /// Registers an older copy of a database that can never commit again.
    Continue {
        /// How the operator made sure of that. Must not be empty.
        fenced: String,
        /// The copy, without free tickets and without those of other regions.
        registration: DatabaseRegistration,
    },
    /// Records that an operator accepts the loss of sold tickets in a region's latest write-off.
    AcceptLoss {
        region: RegionId,
    },
}

impl QuotaCommand {
    /// The pools that the command names and that must exist for it.
    pub fn named_pools(&self) -> Vec<PoolId> {
        match self {
            Self::GrantUpTo { pool, .. }
            | Self::AcceptReturn { pool, .. }
            | Self::SetTotal { pool, .. }
            | Self::Freeze { pool }
            | Self::Thaw { pool } => vec![*pool],
            // Floors of zero belong to a region that only reports its demand.
            Self::RaiseFloors { updates } => {
                let raised = updates.iter().filter(|update| update.counters != SliceCounters::ZERO);
                raised.map(|update| update.pool).collect()
            }
            Self::Register(registration)
            | Self::Continue { registration, .. }
            | Self::RegisterPage { page: registration, .. } => {
                let databases = registration.database.iter();
                databases.flat_map(|database| database.rows.keys()).copied().collect()
            }
            Self::WriteOff { sales, .. } => sales.iter().map(|counted| counted.pool).collect(),
            Self::SetSeats { pools } => pools.keys().copied().collect(),
            Self::CreatePool { .. }
            | Self::AddRegion { .. }
            | Self::Drain { .. }
            | Self::Resume { .. }
            | Self::BeginRecovery { .. }
            | Self::FinishRecovery
            | Self::AcceptLoss { .. }
            | Self::RemovePools { .. } => Vec::new(),
        }
    }
}

/// Reported counters of one region's slice.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FloorUpdate {
    pub region: RegionId,
    /// Epoch of the report.
    pub epoch: Epoch,
    pub pool: PoolId,
    /// The reported counters.
    pub counters: SliceCounters,
}

/// Sales of one pool in a region that is written off, as counted by an operator.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CountedSales {
    pub pool: PoolId,
    /// Tickets ever sold.
    pub sold: Tickets,
    /// Sold tickets that were refunded.
    pub refunded: Tickets,
    /// The seats that are sold and not refunded, if the pool has seats.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seats: Option<SeatSet>,
}

/// Result of a command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CommandOutcome {
    /// The state changed.
    Done,
    /// The state was already as requested.
    Unchanged,
    /// So many more tickets are granted to the region.
    Granted(Tickets),
    /// So many tickets came back into the pool.
    Returned(Tickets),
    /// So many floors were raised.
    FloorsRaised(usize),
    /// The database is registered.
    Registered(RegistrationAccepted),
    /// The region is written off, and so many tickets returned to the pools.
    WrittenOff(Tickets),
    /// The command had no effect because it came late or twice. This is normal.
    Ignored(CommandIgnored),
    /// The command asks for something that is not allowed.
    Refused(CommandRefused),
}

/// Why a command had no effect although it was valid when it was proposed.
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
pub enum CommandIgnored {
    /// The region's epoch has changed.
    #[error("the region's epoch has changed")]
    OtherEpoch,
    /// The arbiters' incarnation has changed.
    #[error("the arbiters' incarnation has changed")]
    OtherIncarnation,
    /// An earlier page of the registration is missing.
    #[error("an earlier page of the registration is missing")]
    PageMissing,
    /// The total has already been reached.
    #[error("the total has already been reached")]
    Reached,
    /// The pool has too few unallocated tickets.
    #[error("the pool has too few unallocated tickets")]
    PoolTooSmall,
    /// The region is written off, or has no registered database.
    #[error("the region is written off, or has no registered database")]
    RegionTakesNoGrants,
    /// The pool is frozen, or the arbiters need a recovery.
    #[error("the pool is frozen, or the arbiters need a recovery")]
    Frozen,
    /// The seats are not unallocated, or not as many as the grant adds.
    #[error("the seats are not unallocated, or not as many as the grant adds")]
    OtherSeats,
    /// The region has started again after a write-off, and has not reported its seats yet.
    #[error("the region has not reported since it started again")]
    SeedNotReported,
}

/// Why a command is not allowed, and what to do about it.
#[derive(Clone, Debug, Error, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CommandRefused {
    /// The pool does not exist.
    #[error("there is no pool {0}; create its concert first")]
    NoSuchPool(PoolId),
    /// The concert's pools were removed.
    #[error("{0} is settled and its tickets no longer move; a new concert needs a new name")]
    PoolsRemoved(ConcertId),
    /// The region does not exist.
    #[error("there is no region {0}")]
    NoSuchRegion(RegionId),
    /// The pool exists with another total.
    #[error("the pool already exists with a total of {0}; change its total instead")]
    OtherTotal(Tickets),
    /// The total differs from the one that the command expects.
    #[error("the total is now {0}; read it again and repeat the command")]
    TotalMoved(Tickets),
    /// The pool has too few unallocated tickets to shrink so far.
    #[error("only {0} tickets are unallocated; ask the regions to return tickets first")]
    TotalInUse(Tickets),
    /// The region is written off.
    #[error("the region is written off; it can start again on an empty database")]
    WrittenOff,
    /// The arbiters are in recovery, or need one.
    #[error(
        "the arbiters are in recovery, or need one; repeat this when every region has registered \
         again"
    )]
    Recovering,
    /// The registration is not allowed.
    #[error(transparent)]
    Register(#[from] RegistrationRefused),
    /// The write-off is not allowed.
    #[error(transparent)]
    WriteOff(#[from] WriteOffRefused),
    /// The recovery cannot begin or end.
    #[error(transparent)]
    Recovery(#[from] RecoveryRefused),
    /// A pool cannot have these seats.
    #[error(transparent)]
    Seats(#[from] SeatsRefused),
    /// The database of a continuation is empty.
    #[error("the database is empty; restore a backup, or write the region off")]
    NothingToContinue,
    /// The database of a continuation was not fitted to the present slices.
    #[error("tickets of {0} have moved meanwhile; freeze its concert and repeat the command")]
    RoomChanged(PoolId),
    /// The database of a continuation has sold more tickets than other regions leave.
    #[error(
        "{pool} lacks {missing} unallocated tickets for the sales in this database; freeze its \
         concert, move as many into the pool or raise its total, and repeat the command"
    )]
    RoomTooSmall {
        pool: PoolId,
        /// The excess.
        missing: Tickets,
    },
    /// There is no loss to accept.
    #[error("the region was never written off")]
    NeverWrittenOff,
}

impl From<CommandIgnored> for CommandOutcome {
    fn from(ignored: CommandIgnored) -> Self {
        Self::Ignored(ignored)
    }
}
