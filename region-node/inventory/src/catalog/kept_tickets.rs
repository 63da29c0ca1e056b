//! The stock that new buyers see while tickets are kept for the waiting list. Joins that are in
//! the queue already, and the list's own calls, still see the whole stock.

use super::concert_view::{ConcertView, FEW_TICKETS};
use region_api::wire::TierAvailability;
use region_api::{ProductNo, unpack_products};
use store::concerts::snapshot::TierStock;

impl ConcertView {
    /// The stock that new joins see. `None` unless the list keeps tickets of one of its pools.
    pub fn open_tickets(&self, product: ProductNo) -> Option<u64> {
        let concert = &self.parts().concert;
        let has_list = concert.definition.waiting_list_hold_ms.is_some() && !concert.awaits_draw();
        self.product_stock(product).open_tickets.filter(|_| has_list)
    }

    /// Whether a new join for `need` tickets of these tiers could only get tickets of the list.
    pub fn is_kept_for_list(&self, tiers: &[u8], need: u64) -> bool {
        let is_kept = |product| self.open_tickets(product).is_some_and(|open| open < need);
        unpack_products(tiers).any(is_kept)
            && unpack_products(tiers).all(|it| is_kept(it) || self.has_too_few(it, need))
    }

    /// The most tickets that a new join could get without waiting, as far as this region knows.
    pub fn free_tickets(&self, product: ProductNo) -> u64 {
        let open_tickets = self.open_tickets(product);
        TierStock { open_tickets, ..self.product_stock(product) }.free_for_a_join()
    }

    /// `None` unless the list leaves few tickets or none.
    pub(super) fn list_availability(&self, tier: u8) -> Option<TierAvailability> {
        let open = self.open_tickets(tier.into()).filter(|open| *open < FEW_TICKETS)?;
        let is_sold_out = open == 0 || self.stock(tier).is_sold_out();
        Some(if is_sold_out { TierAvailability::SoldOut } else { TierAvailability::Few })
    }
}
