//! When buyers may return tickets. Pure.

use region_api::Timestamp;
use region_api::wire::{Concert, Ticket, TicketStatus};

/// Whether buyers may return tickets of this concert now.
pub fn may_return_tickets(concert: &Concert, now: Timestamp) -> bool {
    concert.refundable && concert.doors_open_at.or(concert.starts_at).is_none_or(|at| now < at)
}

/// Whether the buyer can return one of these tickets.
pub fn has_returnable(concert: &Concert, tickets: &[Ticket], now: Timestamp) -> bool {
    may_return_tickets(concert, now)
        && tickets.iter().any(|ticket| ticket.status == TicketStatus::Valid)
}
