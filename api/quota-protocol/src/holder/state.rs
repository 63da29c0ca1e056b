//! The rows that a region's database stores, and how to read them.

use std::collections::BTreeMap;

use common_api::{SeatRun, SeatSet};
use serde::{Deserialize, Serialize};

use super::{BuyerOrder, HaltReason, SliceSeats};
use crate::{
    counters::SliceCounters,
    ids::{DatabaseIdentity, Epoch, Incarnation, OrderId, PoolId, RegionId},
    tickets::Tickets,
};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct SliceRow {
    pub counters: SliceCounters,
    /// Only nodes that work in this epoch may spend the slice.
    pub epoch: Epoch,
    /// Only this database may spend the slice.
    pub registered_as: DatabaseIdentity,
    /// Part of `sold` that was sold in a database that was written off. There are no orders for
    /// these tickets here.
    pub seeded: Tickets,
}

/// The last registration, as the database stores it. A copy of the database has it too.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct StoredRegistration {
    /// Incarnation of the arbiters. Restored arbiters may use the same epochs again.
    pub incarnation: Incarnation,
    /// The region's epoch.
    pub epoch: Epoch,
    /// The database that was registered.
    pub registered_as: DatabaseIdentity,
}

/// A halt of one database. It does not concern a copy of that database, which has another identity
/// and is checked when it registers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HaltRecord {
    /// The database that halted.
    pub identity: DatabaseIdentity,
    /// The reason, for an operator.
    pub reason: HaltReason,
}

/// Everything that a region's database stores, except its orders.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoredHolder {
    pub region: RegionId,
    /// The database that this runs on. A backup does not contain it.
    pub identity: DatabaseIdentity,
    /// Latest incarnation of the arbiters that the region knows.
    pub incarnation: Incarnation,
    /// The last registration, of this database or of the one that it is a copy of.
    pub registration: Option<StoredRegistration>,
    /// The last halt, of this database or of the one that it is a copy of.
    pub halted: Option<HaltRecord>,
    /// The region's slices.
    pub rows: BTreeMap<PoolId, SliceRow>,
    /// The seats of each row whose pool has seats.
    pub seats: BTreeMap<PoolId, SliceSeats>,
}

/// A region's database, in memory.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Holder {
    pub(super) stored: StoredHolder,
    pub(super) orders: BTreeMap<OrderId, BuyerOrder>,
    /// The seats of the last hold of each order that has seats.
    pub(super) order_seats: BTreeMap<OrderId, SeatRun>,
    pub(super) from_middle: SeatSet,
    /// For a mutant: returns that were reported, but not yet debited.
    #[cfg(test)]
    pub(super) undebited: BTreeMap<PoolId, Tickets>,
}

impl Holder {
    /// An empty database.
    pub fn new(region: RegionId, identity: DatabaseIdentity) -> Self {
        Self::from_stored(StoredHolder {
            region,
            identity,
            incarnation: Incarnation::default(),
            registration: None,
            halted: None,
            rows: BTreeMap::new(),
            seats: BTreeMap::new(),
        })
    }

    /// A holder without orders. The region's node uses it to decide on messages from the arbiters,
    /// which do not depend on orders.
    pub fn from_stored(stored: StoredHolder) -> Self {
        Self {
            stored,
            orders: BTreeMap::new(),
            order_seats: BTreeMap::new(),
            from_middle: SeatSet::EMPTY,
            #[cfg(test)]
            undebited: BTreeMap::new(),
        }
    }

    /// The same rows in another database: a promoted standby or a restored backup.
    #[must_use]
    pub fn moved_to(mut self, identity: DatabaseIdentity) -> Self {
        self.stored.identity = identity;
        self
    }

    pub fn region(&self) -> RegionId {
        self.stored.region
    }

    /// The database that this runs on.
    pub fn identity(&self) -> DatabaseIdentity {
        self.stored.identity
    }

    /// Latest incarnation of the arbiters that the region knows.
    pub fn incarnation(&self) -> Incarnation {
        self.stored.incarnation
    }

    /// The region's slices.
    pub fn rows(&self) -> &BTreeMap<PoolId, SliceRow> {
        &self.stored.rows
    }

    /// Counters of one slice; all zero if nothing was granted.
    pub fn counters(&self, pool: &PoolId) -> SliceCounters {
        self.stored.rows.get(pool).map(|row| row.counters).unwrap_or_default()
    }

    pub fn orders(&self) -> &BTreeMap<OrderId, BuyerOrder> {
        &self.orders
    }

    /// The last registration, of this database or of the one that it is a copy of.
    pub(crate) fn stored_registration(&self) -> Option<StoredRegistration> {
        self.stored.registration
    }

    /// The registration of this very database.
    pub fn own_registration(&self) -> Option<StoredRegistration> {
        self.stored.registration.filter(|stored| stored.registered_as == self.stored.identity)
    }

    /// The epoch in which this database may sell; `None` if it is not registered.
    pub fn epoch(&self) -> Option<Epoch> {
        self.own_registration().map(|own| own.epoch)
    }

    /// Why this very database has halted, if it has.
    pub fn halted(&self) -> Option<&HaltReason> {
        let halted = self.stored.halted.as_ref()?;
        (halted.identity == self.stored.identity || self.is_continuing()).then_some(&halted.reason)
    }

    /// Whether it has halted for a continuation.
    pub fn is_continuing(&self) -> bool {
        self.stored.halted.as_ref().is_some_and(|halted| halted.reason == HaltReason::Continuing)
    }
}
