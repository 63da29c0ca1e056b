//! The tiers whose own sale has ended. Buyers who still wait get none of their tickets.

use region_api::wire::{ConcertDefinition, Products};
use region_api::{TierNo, unpack_products};

/// Numbers of the tiers that are not sold any more. Usually none.
pub(super) struct PastDays(Vec<TierNo>);

impl PastDays {
    pub(super) fn at(definition: &ConcertDefinition, now_ms: u64) -> Self {
        let tiers = (0..TierNo::MAX).take(definition.tiers.len());
        // No hold may follow a cancellation, also if the arbiters' clock is ahead.
        let is_past = |no: &TierNo| {
            definition.tier_sale_end(*no).is_some_and(|at| at.ms() <= now_ms)
                || definition.cancelled_pools(&[*no]).next().is_some()
        };
        Self(tiers.filter(is_past).collect())
    }

    /// The same tickets by tier number, with none for a past day.
    pub(super) fn leave_out<T: Default>(&self, by_tier: impl IntoIterator<Item = T>) -> Vec<T> {
        let tiers = (0..TierNo::MAX).zip(by_tier);
        tiers.map(|(no, left)| if self.0.contains(&no) { T::default() } else { left }).collect()
    }

    /// Whether one of these tiers or passes needs a past day.
    pub(super) fn is_among(&self, wishes: &[u8], products: &Products) -> bool {
        let wished = unpack_products(wishes).filter_map(|number| products.get(number));
        wished.flat_map(|product| &product.pools).any(|pool| self.0.contains(pool))
    }
}
