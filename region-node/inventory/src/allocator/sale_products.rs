//! What a concert sells, prepared once for all batches of one definition.

use region_api::TierNo;
use region_api::wire::{ConcertDefinition, Products};
use sale::allocate::TicketsByTier;
use sale::passes::PassPools;

/// The tiers, passes and trips of a concert.
#[derive(Debug, Default)]
pub(crate) struct SaleProducts {
    pub(crate) table: Products,
    passes: PassPools,
}

impl SaleProducts {
    pub(crate) fn new(definition: &ConcertDefinition) -> Self {
        let table = Products::new(definition);
        Self { passes: pass_pools(&table), table }
    }

    /// The stock of all products, from that of each tier.
    pub(crate) fn stock(&self, by_tier: impl IntoIterator<Item = u64>) -> TicketsByTier {
        TicketsByTier::new(by_tier).with_passes(&self.passes)
    }

    /// Continues unsold tickets by tier number with those of the passes. An unknown number has
    /// enough, because it may have been added since.
    pub(crate) fn unsold_by_number(&self, by_tier: &[u16]) -> Vec<u16> {
        let of_pool = |pool: &TierNo| by_tier.get(usize::from(*pool)).copied();
        let mut unsold = by_tier.to_vec();
        for pass in self.table.iter().filter(|it| !it.is_tier()) {
            unsold.resize(pass.number.into(), u16::MAX);
            unsold.push(pass.pools.iter().filter_map(of_pool).min().unwrap_or(u16::MAX));
        }
        unsold
    }
}

/// The passes and trips among these products.
pub(crate) fn pass_pools(products: &Products) -> PassPools {
    let passes = products.iter().filter(|it| !it.is_tier());
    PassPools::new(passes.map(|it| (it.number, it.pools.clone())))
}
