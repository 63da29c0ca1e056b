//! The people of a run: accounts that join in several regions at the same moment or one after the
//! other, and that may share an identity document.

use std::fmt;

use quota_protocol::{OrderId, Tickets};
use sale::allocate::TicketLimits;

use super::{Event, Simulation, region::QueuedBuyer};
use crate::random::mix;

/// Limits of the concert. Buyers ask for up to four tickets at once.
pub(crate) const LIMITS: TicketLimits =
    TicketLimits { per_order: 4, per_person: 4, per_identity: Some(4) };

/// Time after which buyers of a lost region join elsewhere: then other regions take their joins.
const MOVES_AFTER_MS: u64 = 5_000;

/// An account or an identity document: each has a limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum LimitedBuyer {
    Account(u64),
    /// Shared by the accounts `2 n` and `2 n + 1`.
    Document(u64),
}

impl LimitedBuyer {
    /// The hash under which regions know the buyer.
    pub(crate) fn hash(self) -> u128 {
        match self {
            Self::Account(account) => u128::from(mix(account + 1)),
            Self::Document(document) => u128::from(mix(document + 1)) << 64 | 1,
        }
    }

    /// The accounts whose tickets count.
    pub(crate) fn accounts(self) -> std::ops::RangeInclusive<u64> {
        match self {
            Self::Account(account) => account..=account,
            Self::Document(document) => 2 * document..=2 * document + 1,
        }
    }
}

impl fmt::Display for LimitedBuyer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Account(account) => write!(f, "account {account}"),
            Self::Document(document) => write!(f, "document {document}"),
        }
    }
}

/// The id of an account's order contains the account.
fn order_id(account: u64, number: u64) -> OrderId {
    OrderId::new(u128::from(account) << 64 | u128::from(number))
}

/// The ids of all orders of an account.
pub(crate) fn orders_of(account: u64) -> std::ops::RangeInclusive<OrderId> {
    order_id(account, 0)..=order_id(account, u64::MAX)
}

/// The account of an order.
pub(crate) fn account_of(order: OrderId) -> LimitedBuyer {
    LimitedBuyer::Account((order.get() >> 64) as u64)
}

/// The identity document that the buyer of an order shows. Every fourth pair of accounts has one.
pub(crate) fn document_of(order: OrderId) -> Option<LimitedBuyer> {
    let document = (order.get() >> 65) as u64;
    document.is_multiple_of(4).then_some(LimitedBuyer::Document(document))
}

/// The account and the document of an order.
pub(crate) fn buyers_of(order: OrderId) -> impl Iterator<Item = LimitedBuyer> {
    std::iter::once(account_of(order)).chain(document_of(order))
}

impl Simulation {
    /// New accounts arrive. Each joins in several regions at the same moment, and some come back
    /// later. Most use the first region, so that tickets have to move.
    pub(crate) fn add_random_people(&mut self) {
        let (people, regions) = (self.settings.people, self.regions.len());
        let crowd = self.random.between(1, 1 + people / 12).min(people - self.last_account);
        for _ in 0..crowd {
            self.last_account += 1;
            let account = self.last_account;
            let first = if self.random.per_mille(800) { 0 } else { self.random_region() };
            let others = self.random.between(1, regions as u64) as usize;
            for region in first..=first + others {
                self.join(region % regions, account);
            }
            if self.random.per_mille(300) {
                let (region, delay_ms) = (self.random_region(), self.random.between(1, 9_000));
                self.schedule(delay_ms, Event::Join { region, account });
            }
        }
        if self.last_account < people {
            let delay_ms = self.random.between(100, 2_000);
            self.schedule(delay_ms, Event::Buyers);
        }
    }

    /// An account joins in a region. A second join there leads to the same place in the queue. If
    /// the region is lost, the buyer tries the next one.
    pub(crate) fn join(&mut self, region: usize, account: u64) {
        let others = (region..self.regions.len()).chain(0..region);
        let Some(region) = others.into_iter().find(|region| !self.regions[*region].is_lost) else {
            return;
        };
        let orders = orders_of(account);
        if self.regions[region].queue.iter().any(|buyer| orders.contains(&buyer.order)) {
            return;
        }
        self.last_order += 1;
        let order = order_id(account, self.last_order);
        let pool = self.pools[self.random.below(self.pools.len() as u64) as usize];
        let quantity = Tickets::from_u32(self.random.between(1, 4) as u32);
        let buyer = QueuedBuyer { order, pool, quantity, joined_ms: self.now_ms };
        self.regions[region].join_queue(buyer);
        self.people_auditor.note_join(region, order);
    }

    /// All processes of a region stop. Its buyers ask again elsewhere. The region returns with its
    /// data.
    pub(crate) fn lose_region(&mut self, region: usize) {
        if self.is_calm {
            return;
        }
        self.trace(|| format!("region {region} is lost"));
        self.regions[region].stop_node();
        self.regions[region].is_lost = true;
        let waiting = self.regions[region].queue.iter().map(|buyer| buyer.order);
        for order in waiting.collect::<Vec<_>>() {
            let account = (order.get() >> 64) as u64;
            let elsewhere = (region + 1 + self.random.below(2) as usize) % self.regions.len();
            let delay_ms = MOVES_AFTER_MS + self.random.below(3_000);
            self.schedule(delay_ms, Event::Join { region: elsewhere, account });
        }
        let delay_ms = self.random.between(8_000, 20_000);
        self.schedule(delay_ms, Event::ReturnRegion { region });
    }

    pub(crate) fn return_region(&mut self, region: usize) {
        let here = &mut self.regions[region];
        here.is_lost = false;
        if here.node.is_none() {
            here.start_node();
        }
    }
}
