//! The tiers, passes and trips of a view, with their stock and their availability.

use super::concert_view::{ConcertView, FEW_TICKETS};
use region_api::wire::{ConcertTier, Product, Products, TierAvailability};
use region_api::{FIRST_PASS, ProductNo, TierName, TierNo};
use store::concerts::snapshot::TierStock;

impl ConcertView {
    /// All that the concert sells.
    pub fn products(&self) -> &Products {
        self.products.get_or_init(|| Products::new(&self.parts().concert.definition))
    }

    /// Number of a tier, pass or trip.
    pub fn product_no(&self, name: &TierName) -> Option<ProductNo> {
        self.products().named(name.as_str()).map(|product| product.number)
    }

    /// Stock of a tier, pass or trip in this region. See [`TierStock::of_pools`].
    pub fn product_stock(&self, number: ProductNo) -> TierStock {
        if number < FIRST_PASS {
            return self.stock(number as TierNo);
        }
        let product = self.products().get(number);
        product.map(|it| TierStock::of_pools(&self.stock, &it.pools)).unwrap_or_default()
    }

    /// A tier, pass or trip as buyers see it, also a hidden one.
    pub fn concert_tier(&self, number: ProductNo) -> Option<ConcertTier> {
        self.products().get(number).map(|product| self.show_product(product))
    }

    /// Tiers, then passes. Needs no table, so that a list of trains does not build their trips.
    pub(super) fn listed_tiers(&self) -> &[ConcertTier] {
        self.listed_tiers.get_or_init(|| {
            let listed = self.parts().concert.definition.listed_products();
            listed.map(|product| self.show_product(&product)).collect()
        })
    }

    /// The last places of a train's legs stay in the pool or other regions until a buyer asks. One
    /// such leg must not make all trips over it look taken.
    fn leg_availability(&self, leg: TierNo) -> Option<TierAvailability> {
        let is_elsewhere = self.parts().concert.definition.is_train()
            && availability(self.stock(leg)) == TierAvailability::NoneHere
            && self.seats_left(leg) > 0;
        is_elsewhere.then_some(TierAvailability::Few)
    }

    fn show_product(&self, product: &Product) -> ConcertTier {
        let of_pool = |&pool: &TierNo| {
            (self.list_availability(pool))
                .or_else(|| self.seat_availability(pool))
                .or_else(|| self.leg_availability(pool))
                .unwrap_or_else(|| availability(self.stock(pool)))
        };
        let scarcest = product.pools.iter().map(of_pool).max().unwrap_or(TierAvailability::SoldOut);
        let mut shown = product.public(&self.parts().concert.definition, scarcest);
        let until = product.pools.iter().filter_map(|&pool| self.on_hold_until(pool)).max();
        if until.is_some() && scarcest != TierAvailability::SoldOut {
            (shown.availability, shown.on_hold_until) = (TierAvailability::NoneHere, until);
        } else if self.waiting() > 0 && self.product_stock(product.number).is_all_on_hold() {
            // The waiting list keeps the tickets from new joins, but not from those who queue.
            shown.on_hold_until = until;
        }
        shown
    }
}

fn availability(stock: TierStock) -> TierAvailability {
    let available = stock.available();
    if stock.is_sold_out() {
        TierAvailability::SoldOut
    } else if available == 0 {
        TierAvailability::NoneHere
    } else if available < FEW_TICKETS.max(stock.granted / 20) {
        TierAvailability::Few
    } else {
        TierAvailability::Plenty
    }
}
