//! Test suite for implementations of a holder: the one in memory and the one in SQL. [`run_rules`]
//! checks each rule by itself; [`run_random_walk`] compares every outcome and every state with the
//! holder in memory, which is the reference. [`run_seat_rules`] and [`run_seated_random_walk`] do
//! the same for a pool with numbered seats.

mod random_walk;
mod rules;
mod seat_rules;
mod seated_walk;

use std::collections::BTreeMap;

pub use random_walk::run_random_walk;
pub use rules::run_rules;
pub use seat_rules::run_seat_rules;
pub use seated_walk::run_seated_random_walk;

use common_api::{SeatRun, SeatSet};

use crate::{
    counters::SliceCounters,
    holder::{
        ActionEffect, ActionRefused, BuyerOrder, HaltReason, Holder, HolderAction, SliceRow,
        SliceSeats, StoredRegistration,
    },
    ids::{DatabaseIdentity, Epoch, Incarnation, OrderId, PoolId, RegionId},
    message::{GrantUpdate, RegistrationAccepted, SliceGrant},
    tickets::Tickets,
};

/// A region's database under test.
pub trait HolderUnderTest {
    /// Runs one transaction for a node that works in epoch `node`.
    ///
    /// # Errors
    /// The first broken rule, in the order of [`ActionRefused`]. Then nothing may have changed.
    fn apply(&mut self, node: Epoch, action: &HolderAction) -> Result<ActionEffect, ActionRefused>;

    /// Everything that the database stores.
    fn snapshot(&mut self) -> HolderSnapshot;

    /// Moves the rows to another database, as a promotion or a restore does.
    fn move_to(&mut self, identity: DatabaseIdentity);
}

/// Everything that a region's database stores.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HolderSnapshot {
    /// Latest incarnation of the arbiters that the region knows.
    pub incarnation: Incarnation,
    /// The last registration.
    pub registration: Option<StoredRegistration>,
    /// Why this very database has halted.
    pub halted: Option<HaltReason>,
    /// The region's slices.
    pub rows: BTreeMap<PoolId, SliceRow>,
    pub orders: BTreeMap<OrderId, BuyerOrder>,
}

impl HolderUnderTest for Holder {
    fn apply(&mut self, node: Epoch, action: &HolderAction) -> Result<ActionEffect, ActionRefused> {
        Holder::apply(self, node, action)
    }

    fn snapshot(&mut self) -> HolderSnapshot {
        HolderSnapshot {
            incarnation: self.incarnation(),
            registration: self.stored_registration(),
            halted: self.halted().cloned(),
            rows: self.rows().clone(),
            orders: self.orders().clone(),
        }
    }

    fn move_to(&mut self, identity: DatabaseIdentity) {
        *self = self.clone().moved_to(identity);
    }
}

/// A region's database whose pool has the seats of [`pool_seats`].
pub trait SeatedHolderUnderTest: HolderUnderTest {
    /// The seats that the database stores.
    fn seats_snapshot(&mut self) -> SeatsSnapshot;
}

/// The seats that a region's database stores.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SeatsSnapshot {
    /// The seats of each row in [`HolderSnapshot::rows`].
    pub slices: BTreeMap<PoolId, SliceSeats>,
    /// The seats of the last hold of each order, also if that hold has ended.
    pub orders: BTreeMap<OrderId, SeatRun>,
}

impl SeatedHolderUnderTest for Holder {
    fn seats_snapshot(&mut self) -> SeatsSnapshot {
        let slices = self.rows().keys().filter_map(|id| Some((*id, self.seats(id)?.clone())));
        SeatsSnapshot { slices: slices.collect(), orders: self.order_seats().clone() }
    }
}

/// All seats that the suite grants: 20 blocks of 9, which are `0-8,10-18` and so on.
pub fn pool_seats() -> SeatSet {
    (0..20).map(|block| SeatRun::new(block * 10, 9)).collect()
}

fn parsed<T: std::str::FromStr<Err: std::fmt::Debug>>(text: &str) -> T {
    match text.parse() {
        Ok(id) => id,
        Err(error) => panic!("{text}: {error:?}"),
    }
}

fn region() -> RegionId {
    parsed("east")
}

fn pool() -> PoolId {
    parsed("demo/A")
}

fn database(copy: u32) -> DatabaseIdentity {
    DatabaseIdentity { system: 7, timeline: 1, copy: u128::from(copy) }
}

fn tickets(number: u32) -> Tickets {
    Tickets::from_u32(number)
}

fn adopt(epoch: u64, copy: u32, seed: Option<SliceCounters>) -> HolderAction {
    HolderAction::Adopt(RegistrationAccepted {
        incarnation: Incarnation::new(1),
        epoch: Epoch::new(epoch),
        identity: database(copy),
        seeds: seed.map(|seed| (pool(), seed)).into_iter().collect(),
        seed_seats: Default::default(),
    })
}

fn deliver(epoch: u64, granted: u32, floor: SliceCounters) -> HolderAction {
    let granted = tickets(granted);
    let slice = SliceGrant {
        pool: pool(),
        granted,
        floor,
        return_up_to: Tickets::ZERO,
        accepted: None,
        seats: None,
        recall: None,
    };
    let (incarnation, epoch) = (Incarnation::new(1), Epoch::new(epoch));
    HolderAction::Deliver(GrantUpdate { incarnation, epoch, slices: vec![slice] })
}

fn hold(order: u128, number: u32) -> HolderAction {
    HolderAction::Hold { pool: pool(), order: OrderId::new(order), tickets: tickets(number) }
}

fn release(order: u128) -> HolderAction {
    HolderAction::Release { order: OrderId::new(order) }
}

fn sell(order: u128) -> HolderAction {
    HolderAction::Sell { order: OrderId::new(order) }
}

fn refund(order: u128) -> HolderAction {
    HolderAction::Refund { order: OrderId::new(order) }
}

fn give_back(number: u32) -> HolderAction {
    HolderAction::Return { pool: pool(), tickets: tickets(number) }
}
