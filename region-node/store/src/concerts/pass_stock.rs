//! The stock of a pass, which has no counters of its own: it is that of its scarcest pool.

use super::snapshot::{GlobalStock, RejectedRange, TierStock};
use region_api::wire::Products;
use region_api::{Entry, ProductNo, TierNo, unpack_products};

impl TierStock {
    /// The stock of a product with these pools. `stock` is by tier number.
    ///
    /// For several pools, the counters are made up so that each method gives the minimum.
    /// `held_in` still rises with every hold.
    pub fn of_pools(stock: &[TierStock], pools: &[TierNo]) -> TierStock {
        let row = |pool: &TierNo| stock.get(usize::from(*pool)).copied().unwrap_or_default();
        if let [pool] = pools {
            return row(pool);
        }

        let rows = || pools.iter().map(row);
        let least = |of: fn(&TierStock) -> u64| rows().map(|it| of(&it)).min().unwrap_or(0);
        let (granted, unsold) = (least(|it| it.granted), least(TierStock::unsold));
        let held = unsold.saturating_sub(least(TierStock::available));
        let held_in: u64 = rows().map(|it| it.held_in).sum();
        let sold_out = rows().any(|it| it.is_sold_out());
        let global = match rows().filter_map(|it| it.unsold_anywhere()).min() {
            _ if rows().all(|it| it.global == GlobalStock::Standalone) => GlobalStock::Standalone,
            Some(unsold_at_most) => GlobalStock::Reported { unsold_at_most, sold_out },
            None => GlobalStock::Unknown,
        };
        TierStock {
            tier: pools.first().copied().unwrap_or_default(),
            granted,
            returned: granted.saturating_sub(unsold),
            held_in,
            released: held_in.saturating_sub(held),
            last_served_arrival_ms: least(|it| it.last_served_arrival_ms),
            global,
            reported_free: rows().filter_map(|it| it.free_anywhere()).min(),
            open_tickets: rows().filter_map(|it| it.open_tickets).min(),
            ..TierStock::default()
        }
    }
}

impl RejectedRange {
    /// Like [`Self::rejects`], for a packed list of tiers and passes. One short pool is enough to
    /// reject a pass.
    pub fn rejects_products(
        &self,
        entry: Entry,
        need: u16,
        wishes: &[u8],
        products: &Products,
    ) -> bool {
        let is_short = |pool: &TierNo| self.rejects(entry, need, &[*pool]);
        let is_unservable = |number: ProductNo| {
            products.get(number).is_some_and(|it| it.pools.iter().any(is_short))
        };
        self.covers(entry) && (self.unsold.is_none() || unpack_products(wishes).all(is_unservable))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_number_of_a_pass_is_the_least_of_its_pools() {
        let mostly_held = TierStock { granted: 9, held_in: 8, sold: 2, ..TierStock::default() };
        let mostly_sold = TierStock { granted: 20, held_in: 16, sold: 16, ..TierStock::default() };
        let pass = TierStock::of_pools(&[mostly_held, mostly_sold], &[0, 1]);
        assert_eq!((pass.available(), pass.held(), pass.unsold()), (1, 3, 4));
        assert_eq!((pass.largest_future_order(), pass.is_sold_out()), (Some(4), false));
    }

    #[test]
    fn a_pass_is_sold_out_only_if_one_pool_is_sold_out_in_all_regions() {
        let reported = |left| GlobalStock::Reported { unsold_at_most: left, sold_out: left == 0 };
        let stock = [GlobalStock::Unknown, GlobalStock::Unknown, reported(5), reported(0)]
            .map(|global| TierStock { global, ..TierStock::default() });
        for (pools, left) in [([0, 1], None), ([1, 2], Some(5)), ([2, 3], Some(0))] {
            let pass = TierStock::of_pools(&stock, &pools);
            assert_eq!((pass.largest_future_order(), pass.is_sold_out()), (left, left == Some(0)));
        }
    }
}
