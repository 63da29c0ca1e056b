//! The entrance without a ticket's code: search, admission by id, the count of guests, and the
//! sign-in of phones.

use crate::body::{Checked, InvalidField};
use crate::limits;
use crate::names::{ConcertName, RegionName};
use crate::search_text::fold;
use crate::seat_map::TicketSeat;
use crate::units::Timestamp;
use crate::wire::ticket::{TicketCheckAnswer, TicketRefusal, TicketStatus};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use utoipa::ToSchema;
use uuid::Uuid;

/// Body of `POST /v1/tickets/search`. Not `Debug`: logs must not name a guest.
#[derive(Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct DoorSearchRequest {
    /// The concert of this door.
    pub concert: ConcertName,
    /// An order number, or the beginnings of the words of a buyer's name.
    pub search: String,
}

impl Checked for DoorSearchRequest {
    fn check(&self) -> Result<(), InvalidField> {
        if self.search.len() > limits::DOOR_SEARCH_MAX_BYTES {
            return Err(InvalidField::new("search", "is longer than any name"));
        }
        let letters: String = fold(&self.search).matches(char::is_alphanumeric).collect();
        if letters.len() < limits::DOOR_SEARCH_MIN_BYTES {
            return Err(InvalidField::new("search", "needs at least three letters"));
        }
        Ok(())
    }
}

/// A ticket that a search has found.
#[derive(Clone, Serialize, Deserialize, ToSchema)]
pub struct DoorTicket {
    /// Id of the ticket.
    pub ticket: Uuid,
    /// The region that answers for it.
    pub region: RegionName,
    /// The buyer's name; empty if it is not known.
    pub name: String,
    /// Order number.
    pub order: String,
    /// Position of the ticket in its order, from 1.
    pub number: u16,
    /// Titles of its tier and its price category.
    pub title: String,
    /// Its seat; missing in a tier without seats.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seat: Option<TicketSeat>,
    /// Whether it admits the buyer.
    pub status: TicketStatus,
    /// With the status `void`: the buyer has given the ticket away.
    pub transferred: bool,
}

impl DoorTicket {
    /// Whether staff can admit the buyer with it.
    pub fn admits(&self) -> bool {
        self.status == TicketStatus::Valid
    }

    /// The status for operators.
    pub fn status_text(&self) -> &'static str {
        match self.status {
            TicketStatus::Valid => "valid",
            TicketStatus::Used => "inside",
            TicketStatus::Void if self.transferred => "given away",
            TicketStatus::Void => "not valid",
        }
    }
}

/// Answer to `POST /v1/tickets/search`.
#[derive(Clone, Default, Serialize, Deserialize, ToSchema)]
pub struct DoorSearchAnswer {
    /// At most 20 tickets. The valid ones come first.
    pub tickets: Vec<DoorTicket>,
    /// Whether further tickets match.
    pub more: bool,
    /// Regions that did not answer.
    pub missing_regions: Vec<RegionName>,
}

impl DoorSearchAnswer {
    /// Adds a region's tickets. A region and its backup region may both have found one.
    pub fn extend(&mut self, tickets: Vec<DoorTicket>) {
        for ticket in tickets {
            if self.tickets.iter().all(|known| known.ticket != ticket.ticket) {
                self.tickets.push(ticket);
            }
        }
        let place = |it: &DoorTicket| (!it.admits(), fold(&it.name), it.order.clone(), it.number);
        self.tickets.sort_by_cached_key(place);
        self.more |= self.tickets.len() > limits::DOOR_TICKETS_MAX;
        self.tickets.truncate(limits::DOOR_TICKETS_MAX);
    }
}

/// Body of `POST /v1/tickets/admit`.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct AdmitRequest {
    /// The concert of this door.
    pub concert: ConcertName,
    /// Id of the ticket.
    pub ticket: Uuid,
    /// The ticket's `region` in the search. Only saves time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub region: Option<RegionName>,
}

impl Checked for AdmitRequest {
    fn check(&self) -> Result<(), InvalidField> {
        Ok(())
    }
}

impl TicketCheckAnswer {
    /// The answer to an [`AdmitRequest`] for operators: a sentence, or why nobody was admitted.
    pub fn describe_admission(&self) -> Result<String, &'static str> {
        match self.reason {
            None if self.first_use => {
                let seat = self.seat.as_ref().map(|seat| format!(" {seat}."));
                let proof = self.proof.as_ref().map(|proof| format!(" Ask to see: {proof}"));
                let name = self.name.as_ref().map(|name| format!(" Name: {name}."));
                Ok(format!(
                    "Admitted.{}",
                    String::from_iter([name, seat, proof].into_iter().flatten())
                ))
            }
            None => Err("the ticket is already used"),
            Some(_) if self.transferred => Err("the ticket was given away; scan its new code"),
            Some(TicketRefusal::Void) => Err("the ticket is refunded, disputed or void"),
            Some(TicketRefusal::OtherConcert) => Err("the ticket is for another concert"),
            Some(TicketRefusal::OtherDay) => Err("the ticket is for another day or time"),
            Some(TicketRefusal::Unknown | TicketRefusal::Forged) => Err("there is no such ticket"),
        }
    }
}

/// Answer to `GET /v1/tickets/count`.
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
pub struct DoorCount {
    /// Tickets that are checked in.
    pub inside: u64,
    /// All tickets that are not void, except those for other days.
    pub tickets: u64,
    /// Regions that did not answer. Their tickets are not counted.
    pub missing_regions: Vec<RegionName>,
}

/// The facts that a door shows about its concert, which may be in no public list.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct DoorConcert {
    /// Title of the concert.
    pub title: String,
    /// Titles of all tiers, passes and trips, by their names.
    pub tiers: BTreeMap<String, String>,
    /// Whether tickets are sold to an identity document.
    pub personal: bool,
    /// Whether doors may search by name.
    pub door_search: bool,
    /// Whether tickets have names.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub named: bool,
}

/// Answer to `POST /v1/concerts/{concert}/door-tokens`. Not `Debug`, because of the token.
#[derive(Clone, Serialize, Deserialize)]
pub struct DoorSignIn {
    /// Bearer token for the routes of doors.
    pub token: String,
    /// Address of the door page that signs a phone in.
    pub link: String,
    /// End of the token, by the concert's present date.
    pub valid_until: Option<Timestamp>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_search_needs_three_letters_or_a_chinese_character() {
        let is_allowed = |search: &str| {
            let concert = ConcertName::new("demo").unwrap();
            DoorSearchRequest { concert, search: search.to_owned() }.check().is_ok()
        };
        for search in ["ann", "Li W", "李", "EAST-0-1-1"] {
            assert!(is_allowed(search), "{search}");
        }
        for search in ["", " an ", "Öl", "%%%", "a\0\0", &"a".repeat(5_000)] {
            assert!(!is_allowed(search), "{search}");
        }
    }
}
