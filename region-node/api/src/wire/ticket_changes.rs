//! `POST /v1/tickets/changes`: a region copies the tickets of another one, to answer for them while
//! that region is lost. The same message reports which of them it admitted meanwhile.

use crate::body::{Checked, InvalidField};
use crate::limits;
use crate::names::{ConcertName, RegionName, TierName};
use crate::units::{Currency, Timestamp};
use crate::wire::ticket::{Ticket, TicketStatus};
use crate::wire::{OrderLine, price_of_ticket};
use serde::{Deserialize, Serialize};
use std::fmt;
use utoipa::ToSchema;
use uuid::Uuid;

/// How far the tickets of a region are copied.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct CopyPosition {
    /// Identity of the copied database. Another one is copied from its beginning.
    pub database: String,
    /// The last copied change.
    pub change: u64,
}

/// A ticket that the backup region admitted while the selling region was lost.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct TicketUse {
    /// Id of the ticket.
    pub ticket: Uuid,
    /// Time of the admission.
    pub used_at: Timestamp,
}

/// Asks for the tickets that changed since the last copy.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct TicketChangesRequest {
    /// Null: nothing is copied yet.
    pub copied: Option<CopyPosition>,
    /// Admissions to record first. Repetitions have no effect.
    pub used: Vec<TicketUse>,
    /// Whether more admissions may follow: they did not fit, or the backup region still admits.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub more_used: bool,
}

impl Checked for TicketChangesRequest {
    fn check(&self) -> Result<(), InvalidField> {
        let most = limits::TICKET_USES_PER_MESSAGE_MAX;
        if self.used.len() > most {
            return Err(InvalidField::new("used", format!("more than {most} tickets")));
        }
        Ok(())
    }
}

/// Answer to a [`TicketChangesRequest`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct TicketChangesAnswer {
    /// How far the tickets are copied with this answer.
    pub position: CopyPosition,
    /// Whether more changes follow.
    pub more: bool,
    /// Whether more changes wait for the end of an old transaction in the copied database.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_blocked: bool,
    /// Changed tickets, oldest change first.
    pub tickets: Vec<SoldTicket>,
}

/// A ticket with everything that a region needs to show and check it. The fields are the columns of
/// the table `ticket_copy`.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct SoldTicket {
    /// Id of the ticket.
    pub ticket_id: Uuid,
    /// Region that sold it.
    pub region: RegionName,
    /// Name of the concert.
    pub concert: ConcertName,
    /// Tier of the ticket.
    pub tier: TierName,
    /// Queue entry of the reservation.
    pub entry: i64,
    /// Position of the ticket in the reservation, from 1.
    pub number: u16,
    /// Tickets of the reservation.
    pub quantity: u16,
    /// Keyed hash of the buyer.
    pub user_hash: Uuid,
    /// Keyed hash of the identity document, if the concert requires one.
    pub identity_hash: Option<Uuid>,
    /// Signed id of the reservation.
    pub reservation: String,
    /// Text of the QR code, which only the selling region can sign.
    pub code: String,
    /// Price of all tickets of the reservation, minor units.
    pub amount: i64,
    /// Its category and price; missing if its order has no lines.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub line: Option<OrderLine>,
    /// Currency of the price.
    pub currency: Currency,
    /// Payment intent at the provider; null for free tickets.
    pub intent: Option<String>,
    /// Whether the ticket admits its holder.
    pub status: TicketStatus,
    /// Whether it was refunded, and so is void for good.
    #[serde(default)]
    pub refunded: bool,
    /// Id of its refund in the selling region, which is the idempotency key at the provider.
    #[serde(default)]
    pub refund_id: Option<Uuid>,
    /// Time of the sale.
    pub issued_at: Timestamp,
    /// Time of the first check at the entrance.
    pub used_at: Option<Timestamp>,
}

impl SoldTicket {
    /// Price of this ticket, minor units.
    pub fn price(&self) -> i64 {
        price_of_ticket(self.line.as_ref(), self.amount, self.quantity)
    }

    /// The ticket as its owner sees it.
    pub fn show(&self) -> Ticket {
        Ticket {
            ticket: self.ticket_id,
            reservation: self.reservation.clone(),
            status: self.status,
            code: self.code.clone(),
            concert: self.concert.clone(),
            tier: self.tier.clone(),
            line: self.line.clone(),
        }
    }
}

/// Hides the buyer.
impl fmt::Debug for SoldTicket {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("SoldTicket")
            .field("ticket_id", &self.ticket_id)
            .field("region", &self.region)
            .field("status", &self.status)
            .finish_non_exhaustive()
    }
}
