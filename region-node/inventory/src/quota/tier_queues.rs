//! Adds the waiting buyers of a concert to the demand for each of its tiers.
//!
//! A buyer counts for the first wish that still has unsold tickets anywhere, and also for the next
//! one if these are too few or too scattered. Unsold tickets may all be on hold, so each further
//! wish reports the smallest order that accepts it. A pass counts for those of its tiers that
//! [`PassDemand`] names.

use quota_protocol::limits::HEAD_QUANTITIES_MAX;
use region_api::{ProductNo, TierNo, TierPreferences, pack_products, unpack_products};
use sale::pass_demand::PassDemand;

use super::limits::LATER_TIERS_AFTER_MS;
use crate::catalog::concert_view::ConcertView;

/// Demand for one tier.
#[derive(Default)]
pub(super) struct TierQueue {
    pub(super) tickets: f64,
    /// Also with the passes that do not ask for this tier yet. They count for its rate, so that the
    /// reserves of all their tiers arrive together.
    pub(super) wanted_tickets: f64,
    head: Vec<u64>,
    smallest: Option<u64>,
    /// Arrival of the first waiting buyer, by the queue's clock.
    pub(super) first_ms: Option<u64>,
    /// The smallest order that accepts this tier after another one.
    later_wish: Option<LaterWish>,
    /// The queue could not be read, so this is only the demand in the deferred queue.
    pub(super) is_incomplete: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct LaterWish {
    quantity: u64,
    arrival_ms: u64,
}

impl TierQueue {
    /// Asks for at least the tickets of `later_wish`. The sum of all such orders would count a
    /// crowd once for each of its tiers.
    pub(super) fn with_later_wish(mut self) -> Self {
        if let Some(LaterWish { quantity, arrival_ms }) = self.later_wish {
            self.tickets = self.tickets.max(quantity as f64);
            self.wanted_tickets = self.wanted_tickets.max(self.tickets);
            self.note_quantity(quantity);
            self.first_ms.get_or_insert(arrival_ms);
        }
        self
    }

    fn note_arrival(&mut self, arrival_ms: u64) {
        self.first_ms = Some(self.first_ms.map_or(arrival_ms, |first_ms| first_ms.min(arrival_ms)));
    }

    fn note_quantity(&mut self, quantity: u64) {
        self.smallest = Some(self.smallest.map_or(quantity, |smallest| smallest.min(quantity)));
    }

    /// Quantities at the head of the queue. The smallest quantity is always included, if necessary
    /// as the last one.
    pub(super) fn head_quantities(mut self) -> Vec<u64> {
        self.head.truncate(HEAD_QUANTITIES_MAX);
        match self.smallest {
            Some(smallest) if !self.head.contains(&smallest) => {
                self.head.truncate(HEAD_QUANTITIES_MAX - 1);
                self.head.push(smallest);
            }
            _ => {}
        }
        self.head
    }
}

/// Buyers with the same wishes.
pub(super) struct WaitingGroup<'a> {
    /// Packed products, in order of preference.
    pub(super) wishes: &'a [u8],
    pub(super) tickets: f64,
    /// The fewest tickets that any of them accepts.
    pub(super) least: u64,
    pub(super) first_ms: u64,
    /// The fewest tickets that each of the first buyers accepts.
    pub(super) head: &'a [u64],
}

/// A set of tiers, with one bit for each.
#[derive(Clone, Copy, Default)]
struct TierBits(u64);

impl TierBits {
    fn add(&mut self, tiers: &[TierNo]) {
        self.0 = tiers.iter().fold(self.0, |bits, tier| bits | (1_u64 << tier));
    }

    fn select(self, queues: &mut [TierQueue]) -> impl Iterator<Item = &mut TierQueue> {
        let numbered = queues.iter_mut().enumerate();
        numbered.filter(move |(tier, _)| (self.0 >> tier) & 1 == 1).map(|(_, queue)| queue)
    }
}

/// The tiers for which a buyer counts.
#[derive(Default)]
struct CountedTiers {
    wanted: TierBits,
    /// The part of `wanted` that the region asks for now.
    asked: TierBits,
}

/// The demand of one concert, while its buyers are added in their order.
pub(super) struct TierQueues<'a> {
    pub(super) view: &'a ConcertView,
    pub(super) passes: PassDemand,
    pub(super) by_tier: Vec<TierQueue>,
    now_ms: u64,
}

impl<'a> TierQueues<'a> {
    pub(super) fn new(view: &'a ConcertView, now_ms: u64) -> Self {
        let tiers = &view.parts().concert.definition.tiers;
        let by_tier = tiers.iter().map(|_| TierQueue::default()).collect();
        Self { view, passes: PassDemand::default(), by_tier, now_ms }
    }

    pub(super) fn add(&mut self, group: &WaitingGroup<'_>) {
        let CountedTiers { wanted, asked } = self.counted_tiers(group.wishes, group.least);
        for queue in wanted.select(&mut self.by_tier) {
            queue.wanted_tickets += group.tickets;
        }
        for queue in asked.select(&mut self.by_tier) {
            queue.tickets += group.tickets;
            queue.note_quantity(group.least);
            queue.note_arrival(group.first_ms);
            queue.head.extend(group.head);
        }

        // The first wish has had time to arrive.
        if self.now_ms.saturating_sub(group.first_ms) >= LATER_TIERS_AFTER_MS {
            self.note_later_wishes(group);
        }
    }

    /// Notes an order behind the head of a queue, whose tickets are extrapolated.
    pub(super) fn note_quantity(&mut self, wishes: &[u8], quantity: u64) {
        let asked = self.counted_tiers(wishes, quantity).asked;
        asked.select(&mut self.by_tier).for_each(|queue| queue.note_quantity(quantity));
    }

    /// A tier with too few or too scattered tickets keeps the demand, because its seats would
    /// otherwise go to the regions again and hide its longest run. Such a pass does not: it would
    /// keep its other tiers from their buyers.
    fn counted_tiers(&mut self, wishes: &[u8], quantity: u64) -> CountedTiers {
        let (view, mut counted) = (self.view, CountedTiers::default());
        for product in unpack_products(wishes).filter_map(|number| view.products().get(number)) {
            let stock = view.product_stock(product.number);
            let is_short = is_sold_out_for(view, product.number, quantity);
            let is_gone = stock.is_sold_out() || stock.unsold_anywhere() == Some(0);
            if is_gone || (is_short && !product.is_tier()) {
                continue;
            }
            counted.wanted.add(&product.pools);
            counted.asked.add(self.passes.asked_pools(&product.pools, quantity));
            let need = u16::try_from(quantity).unwrap_or(u16::MAX);
            if !is_short && !view.lacks_run(product.number, need) {
                break;
            }
        }
        counted
    }

    fn note_later_wishes(&mut self, group: &WaitingGroup<'_>) {
        let (view, mut asked) = (self.view, TierBits::default());
        for number in unpack_products(group.wishes).skip(1) {
            if let Some(product) = view.products().get(number)
                && !is_sold_out_for(view, number, group.least)
            {
                asked.add(self.passes.asked_pools(&product.pools, group.least));
            }
        }

        let wish = LaterWish { quantity: group.least, arrival_ms: group.first_ms };
        for queue in asked.select(&mut self.by_tier) {
            queue.later_wish = Some(queue.later_wish.map_or(wish, |other| other.min(wish)));
        }
    }
}

fn is_sold_out_for(view: &ConcertView, product: ProductNo, quantity: u64) -> bool {
    view.is_sold_out_for(&pack_products::<TierPreferences>([product]), quantity)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_smallest_quantity_is_always_at_the_head() {
        let tier_queue = |head: &[u64], smallest| TierQueue {
            head: head.to_vec(),
            smallest,
            ..TierQueue::default()
        };
        assert_eq!(tier_queue(&[4, 2], Some(2)).head_quantities(), [4, 2]);
        assert_eq!(tier_queue(&[4, 2], Some(1)).head_quantities(), [4, 2, 1]);
        let full = tier_queue(&[4; 40], Some(1)).head_quantities();
        assert_eq!((full.len(), full.last()), (HEAD_QUANTITIES_MAX, Some(&1)));
        assert!(tier_queue(&[], None).head_quantities().is_empty());
    }

    #[test]
    fn a_later_wish_asks_for_one_order_and_does_not_lengthen_a_queue() {
        let later_wish = Some(LaterWish { quantity: 2, arrival_ms: 5 });
        let report = |queue: TierQueue| {
            let queue = TierQueue { later_wish, ..queue }.with_later_wish();
            (queue.tickets, queue.first_ms, queue.head_quantities())
        };
        assert_eq!(report(TierQueue::default()), (2.0, Some(5), vec![2]));
        let (head, first_ms) = (vec![4], Some(9));
        let own = TierQueue { tickets: 4.0, head, first_ms, ..TierQueue::default() };
        assert_eq!(report(own), (4.0, Some(9), vec![4, 2]));
    }
}
