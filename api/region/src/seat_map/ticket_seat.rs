//! The seat of a ticket, as buyers, doors and the seller get it.

use super::{Seat, SeatMap, SeatNamePart};
use crate::SeatRun;
use serde::{Deserialize, Serialize};
use std::fmt;
use utoipa::ToSchema;

/// The seat of one ticket.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct TicketSeat {
    /// Section, row and seat.
    #[serde(flatten)]
    pub place: Seat,
    /// Only for a wheelchair space: how many people the ticket admits, with the companions.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub admits: Option<u8>,
    /// The companions' seats of a wheelchair space; missing if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub companions: Vec<Seat>,
}

impl TicketSeat {
    /// For operators, the seats of one order: `Stalls, row A, seat 7 to 9`.
    pub fn describe_order(seats: &[Self]) -> Option<String> {
        match seats {
            [] => None,
            [only] => Some(only.to_string()),
            [first, .., last] => {
                Some(format!("{} to {}", first.place, SeatNamePart::Seat.shorten(&last.place.seat)))
            }
        }
    }
}

/// For operators: `Stalls, row A, seat 1 (wheelchair space, admits 2)`.
impl fmt::Display for TicketSeat {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.admits {
            Some(people) => write!(f, "{} (wheelchair space, admits {people})", self.place),
            None => self.place.fmt(f),
        }
    }
}

impl SeatMap {
    /// The seat of a ticket. Outside a wheelchair tier, a space is a seat like any other.
    pub fn ticket_seat(&self, number: u32, is_wheelchair_tier: bool) -> Option<TicketSeat> {
        let space = is_wheelchair_tier.then(|| self.wheelchair_space(number)).flatten();
        let numbers = space.iter().flat_map(|space| space.companions.iter());
        let companions: Vec<Seat> = numbers.filter_map(|number| self.seat(number)).collect();
        let admits = space.and_then(|_| u8::try_from(companions.len() + 1).ok());
        Some(TicketSeat { place: self.seat(number)?, admits, companions })
    }

    /// The seats of an order's tickets, by their numbers.
    pub fn ticket_seats(&self, run: SeatRun, is_wheelchair_tier: bool) -> Vec<TicketSeat> {
        let numbers = run.first..run.end();
        numbers.map_while(|number| self.ticket_seat(number, is_wheelchair_tier)).collect()
    }
}
