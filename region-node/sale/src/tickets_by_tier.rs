//! The stock that allocation and early rejection decide by.

use smallvec::SmallVec;

/// Number of tickets by tier number. Tiers beyond the end have none.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TicketsByTier(SmallVec<[u64; 8]>);

impl TicketsByTier {
    /// Takes the numbers of tiers 0, 1, 2, …
    pub fn new(tickets: impl IntoIterator<Item = u64>) -> TicketsByTier {
        TicketsByTier(tickets.into_iter().collect())
    }

    /// Tickets of one tier.
    pub fn in_tier(&self, tier: u8) -> u64 {
        self.0.get(usize::from(tier)).copied().unwrap_or(0)
    }

    /// Whether no tier has any tickets.
    pub fn is_exhausted(&self) -> bool {
        self.0.iter().all(|&tickets| tickets == 0)
    }

    pub(crate) fn subtract(&mut self, tier: u8, quantity: u16) {
        let tickets = &mut self.0[usize::from(tier)];
        // An oversell would be a defect of `decide`, which has just compared the two numbers. It
        // must end the batch before anything is written.
        assert!(
            *tickets >= u64::from(quantity),
            "tier {tier} has {tickets} tickets, {quantity} were to be held"
        );
        *tickets -= u64::from(quantity);
    }
}
