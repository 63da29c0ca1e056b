//! The places in the deferred queue of each tier. Pure, without I/O.
//!
//! Invariant: a tier is full only by requests that accept it. A request takes one place, in the
//! first of its tiers that has one and may still serve it. A request that is smaller than all
//! others always gets one: another region may have tickets that only it can use.
//!
//! A pass has places of its own. Otherwise buyers who wait for one of its pools would fill the
//! deferred queues of the others.

use region_api::wire::{ConcertDefinition, Product, Products};
use region_api::{FIRST_PASS, ProductNo, unpack_products};
use sale::early_rejection::deferred_queue_capacity;
use store::concerts::snapshot::TierStock;

/// Places of the tiers and passes, in the order of their numbers.
#[derive(Debug)]
pub(crate) struct DeferredPlaces(Vec<TierPlaces>);

#[derive(Debug)]
struct TierPlaces {
    capacity: u64,
    taken: TakenPlaces,
    largest_future_order: u16,
}

/// The requests that have a place in one tier.
#[derive(Debug, Clone, Copy)]
pub(super) struct TakenPlaces {
    product: ProductNo,
    requests: u64,
    smallest_order: u16,
}

impl TierPlaces {
    fn free(&self) -> u64 {
        self.capacity.saturating_sub(self.taken.requests)
    }

    fn largest_admitted(&self) -> u16 {
        match self.free() {
            0 => self.largest_future_order.min(self.taken.smallest_order.saturating_sub(1)),
            _ => self.largest_future_order,
        }
    }
}

impl DeferredPlaces {
    /// Empty places: `waitlist_factor` for each ticket that is unsold in any region. The products
    /// have equal shares of at most `extra_max` places beyond these tickets.
    pub(super) fn new(
        definition: &ConcertDefinition,
        products: &Products,
        stock: &[TierStock],
        extra_max: u64,
    ) -> Self {
        let count = products.iter().len() as u64;
        let places = |product: &Product| {
            let tier = TierStock::of_pools(stock, &product.pools);
            let unsold = tier.unsold_anywhere();
            let most = unsold.unwrap_or(product.body.total).saturating_add(extra_max / count);
            let capacity = match definition.waitlist_factor.zip(unsold) {
                Some((factor, unsold)) => deferred_queue_capacity(factor, unsold).min(most),
                None => most,
            };
            let largest_future_order = tier
                .largest_future_order()
                .and_then(|it| u16::try_from(it).ok())
                .unwrap_or(u16::MAX);
            let taken =
                TakenPlaces { product: product.number, requests: 0, smallest_order: u16::MAX };
            TierPlaces { capacity, taken, largest_future_order }
        };
        Self(products.iter().map(places).collect())
    }

    fn places_of(&mut self, product: ProductNo) -> Option<&mut TierPlaces> {
        let index = self.0.binary_search_by_key(&product, |it| it.taken.product).ok()?;
        self.0.get_mut(index)
    }

    fn tiers(&self) -> impl Iterator<Item = &TierPlaces> {
        self.0.iter().take_while(|it| it.taken.product < FIRST_PASS)
    }

    /// Continues with an earlier result of [`Self::taken`].
    pub(super) fn with_taken(mut self, taken: &[TakenPlaces]) -> Self {
        for taken in taken {
            if let Some(tier) = self.places_of(taken.product) {
                tier.taken = *taken;
            }
        }
        self
    }

    pub(super) fn taken(&self) -> Vec<TakenPlaces> {
        self.0.iter().map(|tier| tier.taken).collect()
    }

    /// Free places by tier number.
    pub(super) fn free(&self) -> impl Iterator<Item = u64> {
        self.tiers().map(TierPlaces::free)
    }

    /// The largest order that still gets a place, by tier number. `None` if the tier is not full.
    pub(super) fn limits(&self) -> impl Iterator<Item = Option<u16>> {
        self.tiers().map(|tier| (tier.free() == 0).then(|| tier.largest_admitted()))
    }

    /// Takes places for so many requests that need `min_quantity` tickets of one of these tiers.
    /// Returns whether each has got one.
    pub(super) fn take(&mut self, tiers: &[u8], min_quantity: u16, mut requests: u64) -> bool {
        for number in unpack_products(tiers) {
            // A tier that was added since has no bound yet.
            let Some(tier) = self.places_of(number) else { return true };
            if requests > 0 && min_quantity <= tier.largest_admitted() {
                let placed = requests.min(tier.free().max(1));
                tier.taken.requests += placed;
                tier.taken.smallest_order = tier.taken.smallest_order.min(min_quantity);
                requests -= placed;
            }
        }
        requests == 0
    }

    /// Frees the place of a request that leaves. Its tier is not known, so each gets one.
    pub(super) fn leave(&mut self, tiers: &[u8]) {
        for number in unpack_products(tiers) {
            if let Some(tier) = self.places_of(number) {
                tier.taken.requests = tier.taken.requests.saturating_sub(1);
            }
        }
    }
}
