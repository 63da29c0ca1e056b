//! The stock that allocation and early rejection decide by.

use crate::passes::PassPools;
use common_api::product_numbers::ProductNo;
use smallvec::SmallVec;

/// Number of tickets by tier number. Tiers beyond the end have none.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TicketsByTier {
    tickets: SmallVec<u64, 8>,
    passes: PassPools,
}

impl TicketsByTier {
    /// Takes the numbers of tiers 0, 1, 2, …
    pub fn new(tickets: impl IntoIterator<Item = u64>) -> TicketsByTier {
        TicketsByTier { tickets: tickets.into_iter().collect(), passes: PassPools::default() }
    }

    /// The same tickets, from which these passes are sold too.
    pub fn with_passes(self, passes: &PassPools) -> TicketsByTier {
        TicketsByTier { passes: passes.clone(), ..self }
    }

    pub fn in_tier(&self, tier: u8) -> u64 {
        self.tickets.get(usize::from(tier)).copied().unwrap_or(0)
    }

    /// Tickets of the scarcest of these tiers.
    pub(crate) fn in_pools(&self, pools: &[u8]) -> u64 {
        pools.iter().map(|&pool| self.in_tier(pool)).min().unwrap_or(0)
    }

    /// Tickets of a tier or a pass.
    pub fn in_product(&self, product: ProductNo) -> u64 {
        self.in_pools(self.passes.of(product))
    }

    /// `None` if the product is a pass.
    pub(crate) fn as_tier(&self, product: ProductNo) -> Option<u8> {
        u8::try_from(product).ok().filter(|&tier| self.passes.of(product) == [tier])
    }

    /// Whether no tier has any tickets.
    pub fn is_exhausted(&self) -> bool {
        self.tickets.iter().all(|&tickets| tickets == 0)
    }

    pub(crate) fn subtract(&mut self, product: ProductNo, quantity: u16) {
        for &tier in self.passes.of(product) {
            let tickets = &mut self.tickets[usize::from(tier)];
            // An oversell would be a defect of `decide`, which has just compared the two numbers.
            // It must end the batch before anything is written.
            assert!(
                *tickets >= u64::from(quantity),
                "tier {tier} has {tickets} tickets, {quantity} were to be held"
            );
            *tickets -= u64::from(quantity);
        }
    }
}
