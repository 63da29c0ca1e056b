//! Messages between regions and arbiters. They carry cumulative counters, never differences, so
//! each may be lost, duplicated, delayed or reordered, and is simply sent again. [`crate::wire`]
//! adds the protocol version and checks what arrives.

use std::collections::BTreeMap;

use common_api::SeatSet;
use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::{
    counters::SliceCounters,
    ids::{DatabaseIdentity, Epoch, Incarnation, PoolId, RegionId},
    tickets::Tickets,
};

/// Region to arbiters, with every heartbeat: the region's counters and its demand.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct RegionReport {
    pub region: RegionId,
    /// Incarnation of the arbiters that registered the region's database.
    pub incarnation: Incarnation,
    /// Epoch of that registration.
    pub epoch: Epoch,
    /// The region's slices.
    pub pools: Vec<PoolReport>,
}

/// One slice in a [`RegionReport`].
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PoolReport {
    pub pool: PoolId,
    /// Counters of the slice, as they are stored.
    pub counters: SliceCounters,
    /// Demand of the region's queue.
    pub demand: QueueDemand,
    /// Seats of the last return, until an answer has shown it as accepted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub returning: Option<SeatSet>,
    /// Only with seat choice: the seats that are held or sold here. All others of the slice are
    /// free, also while a grant or a return is on its way.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub taken: Option<SeatSet>,
}

/// Tickets of one pool that buyers in a region ask for.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct QueueDemand {
    /// Tickets that the whole queue asks for.
    pub queued: Tickets,
    /// Quantities of the first requests, in order; at most [`crate::limits::HEAD_QUANTITIES_MAX`].
    /// If the smallest quantity in the queue is not among them, it replaces the last one: the last
    /// single ticket of a pool has to find the one buyer who wants a single ticket.
    pub head_quantities: Vec<Tickets>,
    /// How long the first request has waited. The policy compares these times between regions, so
    /// the clocks of two regions need not agree. The clocks of a region's Redis, which stamps
    /// arrivals, and of its PostgreSQL should.
    #[serde(default)]
    pub waited_ms: u64,
    /// Tickets requested per minute, as measured lately.
    pub rate_per_min: Tickets,
    /// The seats that a draw has given to winners who still wait. They can use no others.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub won_seats: Option<SeatSet>,
    /// The runs for which holds want to exchange their seats, without the seats that they have.
    /// Oldest first; at most [`crate::limits::SEAT_WISHES_MAX`].
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub wishes: Vec<SeatSet>,
}

/// Arbiters to region: everything granted to the region so far.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct GrantUpdate {
    /// The arbiters' incarnation.
    pub incarnation: Incarnation,
    /// The region's epoch.
    pub epoch: Epoch,
    /// The region's slices.
    pub slices: Vec<SliceGrant>,
}

/// One slice in a [`GrantUpdate`].
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SliceGrant {
    pub pool: PoolId,
    /// Tickets ever granted to the region.
    pub granted: Tickets,
    /// Highest counters ever reported. A database with lower ones is an older copy and halts.
    pub floor: SliceCounters,
    /// Total that the region should have returned by now. Only a request: the region returns only
    /// tickets that it can spare.
    pub return_up_to: Tickets,
    /// Returned tickets that the arbiters have accepted. Present for every pool with seats.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub accepted: Option<Tickets>,
    /// All seats of the slice, until the region has reported `granted`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seats: Option<SeatSet>,
    /// Seats that a buyer in another region wishes for. Only a request: the region returns those
    /// that are still free.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recall: Option<SeatSet>,
}

/// Registration that the arbiters have on record for a region. A region reads it linearizably
/// before it registers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct CurrentRegistration {
    /// The arbiters' incarnation.
    pub incarnation: Incarnation,
    /// The region's epoch.
    pub epoch: Epoch,
    /// The registered database, if there is one.
    pub identity: Option<DatabaseIdentity>,
}

/// Region to arbiters: a new database asks to become the region's database.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DatabaseRegistration {
    pub region: RegionId,
    pub identity: DatabaseIdentity,
    /// Latest incarnation that the database has stored, even if the arbiters just reported an
    /// earlier one: a database never registers with outdated arbiters.
    pub incarnation: Incarnation,
    /// The region's epoch, as just read from the arbiters.
    pub epoch_as_read: Epoch,
    /// State of the database; `None` if it is empty.
    pub database: Option<DatabaseState>,
}

impl DatabaseRegistration {
    /// The same registration with other rows and their seats. An empty database stays empty.
    pub(crate) fn with_rows(
        &self,
        rows: BTreeMap<PoolId, SliceCounters>,
        owned: BTreeMap<PoolId, SeatSet>,
    ) -> Self {
        let database =
            self.database.as_ref().map(|own| DatabaseState { epoch: own.epoch, rows, owned });
        Self { database, ..*self }
    }
}

/// Place of a page in a registration whose rows do not fit into one message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PagePosition {
    /// Random, and the same in all pages that come from one read of the database.
    pub upload: u64,
    /// From 0, without gaps.
    pub number: u32,
    /// No page follows.
    pub is_last: bool,
}

/// State of a database that was registered before.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DatabaseState {
    /// Epoch of the last registration that it stored.
    pub epoch: Epoch,
    pub rows: BTreeMap<PoolId, SliceCounters>,
    /// Seats that it owns, for each row of a pool with seats.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub owned: BTreeMap<PoolId, SeatSet>,
}

/// Arbiters to region: the database is registered.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RegistrationAccepted {
    /// The arbiters' incarnation.
    pub incarnation: Incarnation,
    /// The region's new epoch. The database must store it before it sells anything.
    pub epoch: Epoch,
    /// The registered database. Any other database ignores the message.
    pub identity: DatabaseIdentity,
    /// First counters for a database that starts empty after a write-off. They never replace
    /// existing counters.
    pub seeds: BTreeMap<PoolId, SliceCounters>,
    /// Seats that stay sold, for each seed of a pool with seats.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub seed_seats: BTreeMap<PoolId, SeatSet>,
}

/// The arbiters are of an earlier incarnation than a region already knows: they were restored from
/// a backup by an operator who did not know the latest incarnation, or the message is very old. The
/// region ignores such arbiters and goes on selling its slices.
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
#[error(
    "the arbiters are of incarnation {arbiters}, but this region knows the later incarnation \
     {known}: the arbiters were restored from a backup without knowledge of it. Begin their \
     recovery again, above incarnation {known}. Until then this region ignores them and sells \
     what it has"
)]
pub struct ArbitersBehind {
    /// Latest incarnation that the region knows.
    pub known: Incarnation,
    pub arbiters: Incarnation,
}

impl ArbitersBehind {
    /// Compares the latest incarnation that a region knows with the arbiters' own.
    pub fn check(known: Incarnation, arbiters: Incarnation) -> Option<Self> {
        (known > arbiters).then_some(Self { known, arbiters })
    }
}
