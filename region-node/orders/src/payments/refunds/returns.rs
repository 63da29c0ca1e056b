//! When buyers may return tickets. Pure.

use region_api::Timestamp;
use region_api::wire::{Concert, Ticket, TicketStatus};

/// The time from which a refundable concert takes no tickets back. `None` if it has no date.
pub fn returns_end(concert: &Concert) -> Option<Timestamp> {
    concert.refundable_until.or(concert.doors_open_at).or(concert.starts_at)
}

/// Whether buyers may return tickets of this concert now, if somebody wants them where the concert
/// asks for that.
pub fn may_return_tickets(concert: &Concert, now: Timestamp) -> bool {
    concert.refundable && returns_end(concert).is_none_or(|at| now < at)
}

/// Whether the buyer can return one of these tickets.
pub fn has_returnable(concert: &Concert, tickets: &[Ticket], now: Timestamp) -> bool {
    may_return_tickets(concert, now)
        && tickets.iter().any(|ticket| ticket.status == TicketStatus::Valid)
}
