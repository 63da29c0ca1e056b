//! When buyers may return tickets. Pure.

use region_api::wire::{Concert, Ticket, TicketStatus};
use region_api::{TierName, Timestamp};

/// Whether buyers may return tickets of this tier, pass or trip now, if somebody wants them where
/// the concert asks for that.
pub fn may_return(concert: &Concert, tier: &TierName, now: Timestamp) -> bool {
    let end = concert.ticket_schedule(tier.as_str()).returns_end(concert.refundable_until);
    concert.refundable && end.is_none_or(|at| now < at)
}

/// Whether the buyer can return one of these tickets.
pub fn has_returnable(concert: &Concert, tickets: &[Ticket], now: Timestamp) -> bool {
    tickets.iter().any(|it| it.status == TicketStatus::Valid && may_return(concert, &it.tier, now))
}
