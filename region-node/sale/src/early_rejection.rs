//! Early rejection: which queue entries can never be served, and how many a bounded deferred queue
//! keeps.
//!
//! A buyer is rejected before their turn only if it is certain that they cannot get tickets.
//! Tickets on unpaid holds count as unsold, in every region, because each of these holds may end.

use crate::tickets_by_tier::TicketsByTier;
use common_api::product_numbers::unpack_products;

/// The fewest tickets that a buyer accepts.
pub fn min_quantity(quantity: u16, any_quantity: bool) -> u16 {
    if any_quantity { 1 } else { quantity }
}

/// Whether none of these tiers or passes can ever serve `min_quantity` tickets.
///
/// `unsold` is, per tier, pool + granted − returned − sold + refunded, summed over all regions.
pub fn is_unservable(tiers: &[u8], min_quantity: u16, unsold: &TicketsByTier) -> bool {
    unpack_products(tiers).all(|product| unsold.in_product(product) < u64::from(min_quantity))
}

/// How many undecided entries a deferred queue keeps: `factor` times the unsold tickets.
///
/// A factor below 1 counts as 1, so that nobody is rejected who would get a ticket if every entry
/// before them bought one.
pub fn deferred_queue_capacity(factor: f64, unsold_tickets: u64) -> u64 {
    // `max` also turns NaN into 1, and the conversion saturates.
    (factor.max(1.0) * unsold_tickets as f64).ceil() as u64
}
