//! Early rejection: which queue entries can never be served, and how many a bounded waitlist keeps.
//!
//! A buyer is rejected before their turn only if it is certain that they cannot get tickets.
//! Tickets on unpaid holds count as unsold, in every region, because each of these holds may end.

use crate::tickets_by_tier::TicketsByTier;

/// The fewest tickets that a buyer accepts.
pub fn min_quantity(quantity: u16, any_quantity: bool) -> u16 {
    if any_quantity { 1 } else { quantity }
}

/// Whether none of these tiers can ever serve `min_quantity` tickets.
///
/// `unsold` is, per tier, pool + granted − returned − sold + refunded, summed over all regions.
pub fn is_unservable(tiers: &[u8], min_quantity: u16, unsold: &TicketsByTier) -> bool {
    tiers.iter().all(|&tier| unsold.in_tier(tier) < u64::from(min_quantity))
}

/// How many undecided entries a waitlist keeps: `factor` times the unsold tickets.
///
/// A factor below 1 counts as 1, so that nobody is rejected who would get a ticket if every entry
/// before them bought one.
pub fn waitlist_capacity(factor: f64, unsold_tickets: u64) -> u64 {
    // `max` also turns NaN into 1, and the conversion saturates.
    (factor.max(1.0) * unsold_tickets as f64).ceil() as u64
}

/// The length of the queue up to a time of arrival.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct QueueLength {
    /// Time of arrival, milliseconds since 1970.
    pub arrival_ms: u64,
    /// Undecided entries of all shards that arrived by then.
    pub entries: u64,
}

/// The last time of arrival that a waitlist of `capacity` entries keeps; `None` if it keeps all.
///
/// `lengths` ascend. The result is the first of their times by which the waitlist is full, so it
/// may keep more entries than `capacity`, never fewer.
pub fn waitlist_cutoff(capacity: u64, lengths: &[QueueLength]) -> Option<u64> {
    let total = lengths.last()?.entries;
    let cutoff = lengths.iter().find(|length| length.entries >= capacity)?;
    (cutoff.entries < total).then_some(cutoff.arrival_ms)
}
