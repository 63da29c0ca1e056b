//! `POST /v1/limits/tickets`: how many tickets buyers have in another region. Regions ask each
//! other before they hold tickets, so that limits per person apply to all regions together.

use crate::body::{Checked, InvalidField};
use crate::limits;
use crate::names::{ConcertName, RegionName};
use crate::units::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

/// Buyers about whom a region asks.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct BuyerTicketsRequest {
    /// Name of the concert.
    pub concert: ConcertName,
    /// Keyed hashes of users.
    pub users: Vec<Uuid>,
    /// Keyed hashes of identity documents.
    pub identities: Vec<Uuid>,
}

impl BuyerTicketsRequest {
    /// The users, then the identity documents.
    pub fn buyers(&self) -> impl Iterator<Item = Uuid> {
        self.users.iter().chain(&self.identities).copied()
    }
}

impl Checked for BuyerTicketsRequest {
    fn check(&self) -> Result<(), InvalidField> {
        let most = limits::BUYERS_PER_MESSAGE_MAX;
        if self.users.len() + self.identities.len() > most {
            return Err(InvalidField::new("users", format!("more than {most} with identities")));
        }
        Ok(())
    }
}

/// Body of `POST /v1/limits/concerts`. The answer is a list with a [`BuyerTicketsAnswer`] for each
/// request, in their order.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct BuyerTicketsMessage {
    /// Requests about any concerts.
    pub requests: Vec<BuyerTicketsRequest>,
}

impl Checked for BuyerTicketsMessage {
    fn check(&self) -> Result<(), InvalidField> {
        let most = limits::BUYERS_PER_MESSAGE_MAX;
        if self.requests.iter().flat_map(BuyerTicketsRequest::buyers).count() > most {
            return Err(InvalidField::new("requests", format!("more than {most} buyers")));
        }
        Ok(())
    }
}

/// Answer to a [`BuyerTicketsRequest`].
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct BuyerTicketsAnswer {
    /// The buyers who have tickets here or are about to get some. All others have none.
    pub buyers: Vec<BuyerTickets>,
    /// Earlier questions of other regions about those buyers whose registrar this region is.
    #[serde(default)]
    pub questions: Vec<BuyerQuestion>,
}

/// A region has asked about a buyer, and may hold tickets for them since.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct BuyerQuestion {
    /// Hash of the user or of the identity document.
    pub buyer: Uuid,
    /// The region that asked.
    pub region: RegionName,
}

/// Tickets of one buyer in one region.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct BuyerTickets {
    /// Hash of the user or of the identity document.
    pub buyer: Uuid,
    /// Tickets on hold or sold.
    pub tickets: u32,
    /// Whether some of them are on hold.
    pub on_hold: bool,
    /// When the last of them were put on hold.
    pub last_held_at: Option<Timestamp>,
    /// Whether the region is deciding now whether the buyer gets tickets.
    pub is_deciding: bool,
}
