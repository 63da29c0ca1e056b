//! Copies of tickets around a write-off: their age, their count, their import and refund by
//! operators, and the request for those that a region has inherited.

use crate::SeatSet;
use crate::body::{Checked, InvalidField};
use crate::names::{ConcertName, RegionName, TierName};
use crate::units::Money;
use crate::wire::PaidBy;
use crate::wire::admin::check_reason;
use crate::wire::ticket_changes::{CopyPosition, SoldTicket};
use common_api::limits::SEAT_NUMBERS;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

/// A region's backup region, and the regions whose tickets it copies.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct BackupStatus {
    /// The region that copies this one's tickets; null if there is none.
    pub region: Option<RegionName>,
    /// The copies in this region. Only nodes with the role `recycler` know their age.
    pub copies: Vec<TicketCopyAge>,
}

/// The age of the copies of one region's tickets.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct TicketCopyAge {
    /// The copied region.
    pub region: RegionName,
    /// Time since the copies were last known to be complete.
    pub age_ms: u64,
}

/// Body of `POST /v1/tickets/inherited`: asks for the changes of the tickets that a third region
/// sold before its write-off.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct InheritedTicketsRequest {
    /// The region that was written off.
    pub sold_by: RegionName,
    /// Null: nothing is copied yet.
    pub copied: Option<CopyPosition>,
}

impl Checked for InheritedTicketsRequest {
    fn check(&self) -> Result<(), InvalidField> {
        Ok(())
    }
}

/// Body of `POST /v1/tickets/links`: asks for the `link_digest` of tickets whose copies lack it.
/// The answer lists the digests in the same order.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct LinkDigestsRequest {
    /// Ids of the tickets. The size of a body limits their number.
    pub tickets: Vec<Uuid>,
}

impl Checked for LinkDigestsRequest {
    fn check(&self) -> Result<(), InvalidField> {
        Ok(())
    }
}

/// Answer to `GET /v1/copied-regions/{region}`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct CopiedSales {
    /// The copies of the region's tickets.
    pub tiers: Vec<CopiedTierSales>,
    /// Written-off regions whose tickets were copied completely from their heir.
    pub inherited: Vec<RegionName>,
}

/// The copies of one tier, counted as in the selling region's database.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct CopiedTierSales {
    /// Name of the concert.
    pub concert: ConcertName,
    /// Name of the tier.
    pub tier: TierName,
    /// Tickets sold, refunded ones included.
    pub sold: u64,
    /// Tickets refunded.
    pub refunded: u64,
    /// Seats of the tickets that were not refunded; missing if there are none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seats: Option<SeatSet>,
}

/// Body of `PUT /v1/ticket-copies`: tickets from the database of a region that is about to be
/// written off.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct TicketImportRequest {
    /// The tickets.
    pub tickets: Vec<SoldTicket>,
}

impl Checked for TicketImportRequest {
    fn check(&self) -> Result<(), InvalidField> {
        let is_wrong = |it: &SoldTicket| {
            !(1..=it.quantity).contains(&it.number)
                || !(0..=it.amount).contains(&it.price())
                || it.line.as_ref().is_some_and(|line| !line.has_sound_parts())
                || it.seat.is_some_and(|seat| seat >= SEAT_NUMBERS)
                || it.former_seats().iter().any(|former| former.seat >= SEAT_NUMBERS)
        };
        match self.tickets.iter().position(is_wrong) {
            Some(at) => {
                Err(InvalidField::new(format!("tickets[{at}]"), "has a wrong number or amount"))
            }
            None => Ok(()),
        }
    }
}

/// Answer to a [`TicketImportRequest`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct TicketImportAnswer {
    /// Copies that were missing or out of date.
    pub changed: u64,
}

/// Body of `POST /v1/ticket-copies/{ticket}/refund`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct CopyRefundRequest {
    /// Reason for the refund. Stored in the audit log.
    pub reason: String,
}

impl Checked for CopyRefundRequest {
    fn check(&self) -> Result<(), InvalidField> {
        check_reason(&self.reason)
    }

    fn clean_texts(&mut self) {
        self.reason = crate::title::clean_paragraphs(&self.reason);
    }
}

/// Answer to a [`CopyRefundRequest`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct CopyRefundAnswer {
    /// False if the ticket was refunded before.
    pub changed: bool,
    /// Price of the ticket.
    pub price: Money,
    /// Present for an order of the box office: no money is sent, and staff pay it back.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub paid_by: Option<PaidBy>,
}
