//! `POST /v1/tickets/changes`: a region copies the tickets of another one, to answer for them while
//! that region is lost. The same message reports which of them it admitted meanwhile.

use crate::body::{Checked, InvalidField};
use crate::keys::ConcertHasher;
use crate::limits;
use crate::names::{ConcertName, IdentityHash, RegionName, TierName};
use crate::order_link::OrderKey;
use crate::units::{Currency, Timestamp};
use crate::wire::ticket::{Ticket, TicketStatus};
use crate::wire::transfer::TicketTransfer;
use crate::wire::{FormerSeat, PaidBy};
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
    /// Number of its seat in the concert's map; missing for a tier without seats.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seat: Option<u32>,
    /// Its earlier seats, oldest first; missing if it has the seat that was sold.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub former_seats: Option<Vec<FormerSeat>>,
    /// Keyed hash of the buyer.
    pub user_hash: Uuid,
    /// Keyed hash of the identity document, if the concert requires one.
    pub identity_hash: Option<Uuid>,
    /// Keyed hash of the user to whom it was transferred; missing if it never was.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub owner_hash: Option<Uuid>,
    /// The random holder in the code of a transferred ticket.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub holder_hash: Option<Uuid>,
    /// How often it was transferred.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub transfers: Option<u32>,
    /// Signed id of the reservation.
    pub reservation: String,
    /// Text of the QR code, which only the selling region can sign.
    pub code: String,
    /// Digest of the key in the order's link; nil if the order has no address. Only copies have
    /// it, and not those of releases up to 0.1.3.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub link_digest: Option<Uuid>,
    /// Price of all tickets of the reservation, minor units.
    pub amount: i64,
    /// Its category and price; missing if its order has no lines.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub line: Option<OrderLine>,
    /// Currency of the price.
    pub currency: Currency,
    /// Payment intent at the provider; null for free tickets.
    pub intent: Option<String>,
    /// How it was paid, if the box office has sold it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub paid_by: Option<PaidBy>,
    /// Ids of the refunds of its order that staff have paid by hand. Only copies have them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub paid_refunds: Option<Vec<Uuid>>,
    /// True if it was paid with Stripe's test key, otherwise missing. Only copies have it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub is_test: Option<bool>,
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
    /// The name on it. Only the selling region has it: it is not copied.
    #[serde(skip)]
    pub name: Option<String>,
    /// When staff voided it without a refund; missing if they did not.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub voided_at: Option<Timestamp>,
}

impl SoldTicket {
    /// The identity document that the ticket is bound to. A personal code binds no ticket.
    pub fn document_hash(&self) -> Option<IdentityHash> {
        self.identity_hash.map(IdentityHash::from_uuid).filter(|it| it.code_number().is_none())
    }

    /// Its earlier seats, oldest first.
    pub fn former_seats(&self) -> &[FormerSeat] {
        self.former_seats.as_deref().unwrap_or_default()
    }

    /// Price of this ticket, minor units.
    pub fn price(&self) -> i64 {
        price_of_ticket(self.line.as_ref(), self.amount, self.quantity)
    }

    /// Parts of its price that went back while it stayed valid, minor units.
    pub fn refunded_parts(&self) -> i64 {
        self.line.as_ref().map_or(0, OrderLine::refunded_parts)
    }

    /// Its price without these parts.
    pub fn price_left(&self) -> i64 {
        self.price() - self.refunded_parts()
    }

    /// Whether somebody else than its buyer has the ticket.
    pub fn is_given_away(&self) -> bool {
        self.owner_hash.is_some_and(|owner| owner != self.user_hash)
    }

    /// The key in `/tickets/{ticket}?key={key}`, the link for its new owner. Every region can
    /// compute it, and the next transfer ends it. `None` if the ticket was never transferred.
    pub fn owner_key(&self, hasher: &ConcertHasher<'_>) -> Option<OrderKey> {
        // An identity has no spaces, so no buyer can have this text hashed.
        let message = format!("owner link 1 {} {}", self.ticket_id, self.holder_hash?);
        Some(OrderKey(hasher.identity(&self.concert, &message).0))
    }

    /// Whether a transfer has replaced the code with this holder.
    pub fn has_replaced(&self, holder: [u8; 16]) -> bool {
        self.holder_hash.is_some_and(|current| current.into_bytes() != holder)
    }

    /// A transferred ticket for its new owner: as if it were the only one of an order that has no
    /// id and no payment.
    #[must_use]
    pub fn without_order(self) -> Self {
        Self {
            user_hash: self.owner_hash.unwrap_or(self.user_hash),
            reservation: String::new(),
            entry: 0,
            number: 1,
            quantity: 1,
            amount: self.price(),
            intent: None,
            refunded: false,
            refund_id: None,
            ..self
        }
    }

    /// The ticket as the user `user_hash` sees it: without its code and its use if it was given
    /// away. See [`Self::without_order`] for the new owner. It lacks its seat, whose name only the
    /// concert's map has.
    pub fn show(&self) -> Ticket {
        let (status, code, transfer) = match self.owner_hash {
            _ if self.is_given_away() => (TicketStatus::Void, "", Some(TicketTransfer::Given)),
            owner => (self.status, self.code.as_str(), owner.map(|_| TicketTransfer::Received)),
        };
        Ticket {
            ticket: self.ticket_id,
            reservation: self.reservation.clone(),
            status,
            code: code.to_owned(),
            code_from: None,
            transfer,
            concert: self.concert.clone(),
            tier: self.tier.clone(),
            seat: None,
            line: self.line.clone(),
            name: self.name.clone().filter(|_| !self.is_given_away()),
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
