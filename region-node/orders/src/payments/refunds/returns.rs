//! When buyers may return tickets. Pure.

use region_api::wire::{Concert, Ticket, TicketStatus};
use region_api::{TierName, Timestamp};

/// The time from which a refundable concert takes no tickets back, except those with a window or a
/// departure. `None` if it has no date.
pub fn returns_end(concert: &Concert) -> Option<Timestamp> {
    concert.schedule().returns_end(concert.refundable_until)
}

/// Whether buyers may return such tickets of this concert now, if somebody wants them where the
/// concert asks for that.
pub fn may_return_tickets(concert: &Concert, now: Timestamp) -> bool {
    concert.refundable && returns_end(concert).is_none_or(|at| now < at)
}

/// The same for the tickets of any tier, pass or trip.
#[doc(hidden)]
pub fn may_return(concert: &Concert, tier: &TierName, now: Timestamp) -> bool {
    let end = concert.ticket_schedule(tier.as_str()).returns_end(concert.refundable_until);
    concert.refundable && end.is_none_or(|at| now < at)
}

/// Whether the buyer can return one of these tickets.
pub fn has_returnable(concert: &Concert, tickets: &[Ticket], now: Timestamp) -> bool {
    tickets.iter().any(|it| it.status == TicketStatus::Valid && may_return(concert, &it.tier, now))
}
