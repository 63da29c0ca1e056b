//! A concert's tickets as people see them: with the names of their seats, and perhaps without
//! their codes. Reads no database.

use region_api::wire::{ConcertState, SoldTicket, Ticket};
use region_api::{SeatRun, TicketSeat, Timestamp};

use super::concert_view::ConcertView;

impl ConcertView {
    /// Whether buyers may exchange their seats. A tier for which others wait may still be closed.
    pub fn offers_seat_choice(&self, now_ms: u64) -> bool {
        let concert = &self.parts().concert;
        concert.definition.seat_choice.is_some_and(|mode| mode.is_for_buyers())
            && self.state(now_ms) == ConcertState::Open
            && !concert.awaits_draw()
    }

    /// Whether tickets have names.
    pub fn is_named(&self) -> bool {
        self.parts().concert.definition.named
    }

    /// The seats of an order of this tier, by the numbers of its tickets.
    pub fn ticket_seats(&self, tier: u8, seats: SeatRun) -> Vec<TicketSeat> {
        let tier = self.parts().concert.definition.tiers.get(usize::from(tier));
        let is_wheelchair = tier.is_some_and(|tier| tier.wheelchair);
        self.seat_map().map_or_else(Vec::new, |map| map.ticket_seats(seats, is_wheelchair))
    }

    /// The seat of a ticket of this concert, whichever region has sold it.
    pub fn seat_of(&self, sold: &SoldTicket) -> Option<TicketSeat> {
        let seat = SeatRun::new(sold.seat?, 1);
        self.ticket_seats(self.tier_no(&sold.tier)?, seat).pop()
    }

    /// When a ticket gets its code, if that is still withheld.
    pub fn code_from(&self, sold: &SoldTicket, now_ms: u64) -> Option<Timestamp> {
        self.parts().concert.definition.codes_before_ms?;
        self.whole_concert(now_ms).code_from(sold, now_ms)
    }

    /// Like [`Self::show_ticket`], for anybody but staff: without a code that is withheld.
    pub fn show_to_holder(&self, sold: &SoldTicket, now_ms: u64) -> Ticket {
        self.show_ticket(sold).withheld_until(self.code_from(sold, now_ms))
    }

    /// Like [`SoldTicket::show`], with the seat. A pass stays valid while it has a further day.
    pub fn show_ticket(&self, sold: &SoldTicket) -> Ticket {
        let days = self.parts().concert.admission_days(sold.tier.as_str());
        let status = days.status_at(sold, days.last_day());
        Ticket { seat: self.seat_of(sold), status, ..sold.show() }
    }
}
