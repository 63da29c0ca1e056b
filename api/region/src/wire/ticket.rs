//! `GET /v1/tickets/{ticket}`, `POST /v1/tickets/check` and `GET /v1/me`.

use crate::body::{Checked, InvalidField};
use crate::names::{ConcertName, RegionName, TierName};
use crate::scanned_code::ScannedCode;
use crate::seat_map::TicketSeat;
use crate::ticket_code::TicketCode;
use crate::units::Timestamp;
use crate::wire::door::DoorConcert;
use crate::wire::reservation::{Reservation, check_identity};
use crate::wire::transfer::{CurrentHolder, TicketTransfer};
use crate::wire::{AdmissionWindow, CategoryName, OrderLine};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt;
use utoipa::ToSchema;
use uuid::Uuid;

/// A ticket as its owner sees it.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Ticket {
    /// Id of the ticket.
    pub ticket: Uuid,
    /// Name of the concert.
    pub concert: ConcertName,
    /// Tier of the ticket.
    pub tier: TierName,
    /// Its seat; missing in a tier without seats.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seat: Option<TicketSeat>,
    /// Its category and price; missing if its order has no lines.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub line: Option<OrderLine>,
    /// Signed id of the reservation that bought it.
    pub reservation: String,
    /// Whether the ticket admits its holder.
    pub status: TicketStatus,
    /// Signed text of its QR code. Empty until `code_from`, and if the ticket was given away.
    pub code: String,
    /// When the ticket gets its code; missing once it has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub code_from: Option<Timestamp>,
    /// Missing if the ticket was never transferred.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub transfer: Option<TicketTransfer>,
    /// The name on it, if the concert is `named`. A ticket that was given away has none, and
    /// neither has one whose region is lost.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
}

impl Ticket {
    /// Removes the code if it is withheld until a time.
    #[must_use]
    pub fn withheld_until(self, at: Option<Timestamp>) -> Self {
        let Some(at) = at else { return self };
        let code_from = (self.status == TicketStatus::Valid).then_some(at);
        Self { code: String::new(), code_from, ..self }
    }

    /// Whether the user who sees it has bought it, and somebody else has it now.
    pub fn is_given_away(&self) -> bool {
        self.transfer == Some(TicketTransfer::Given)
    }

    /// Whether the user who sees it has it from somebody else's order.
    pub fn is_of_other_order(&self) -> bool {
        self.transfer == Some(TicketTransfer::Received) && self.reservation.is_empty()
    }
}

/// Whether a ticket admits its holder.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum TicketStatus {
    /// The ticket admits its holder.
    Valid,
    /// The ticket was refunded or voided by staff, or its payment charged back.
    Void,
    /// The ticket was checked at the door.
    Used,
}

/// Body of `POST /v1/tickets/check`.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct TicketCheckRequest {
    /// Text of the QR code.
    pub code: String,
    /// Hash of the document that the holder shows, as in a join. With it the answer says whether
    /// the ticket is this person's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(min_length = 1, max_length = 128, pattern = "^[!-~]+$")]
    pub identity: Option<String>,
    /// The concert of this door. A ticket for another one is refused and stays unused.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub concert: Option<ConcertName>,
}

/// Answer to `GET /v1/me`: everything that a buyer has, in all regions.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct BuyerOverview {
    /// The buyer's reservations, newest first.
    pub reservations: Vec<Reservation>,
    /// The tickets of these reservations, and those that were transferred to the buyer.
    pub tickets: Vec<Ticket>,
    /// The concerts on whose waiting lists the buyer waits.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub waiting_lists: Vec<ConcertName>,
    /// Regions that did not answer, or not completely. What is missing here is kept there.
    pub unreachable: Vec<RegionName>,
}

/// Hides the code: it admits whoever shows it.
impl fmt::Debug for Ticket {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Ticket")
            .field("ticket", &self.ticket)
            .field("status", &self.status)
            .finish_non_exhaustive()
    }
}

/// Hides the code: it admits whoever shows it.
impl fmt::Debug for TicketCheckRequest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("TicketCheckRequest(…)")
    }
}

impl Checked for TicketCheckRequest {
    fn check(&self) -> Result<(), InvalidField> {
        check_code(&self.code)?;
        check_identity(self.identity.as_deref())
    }
}

pub(super) fn check_code(code: &str) -> Result<(), InvalidField> {
    if code.is_empty() || ScannedCode::new(code).as_str().len() > TicketCode::TEXT_MAX {
        return Err(InvalidField::new("code", "is not a ticket's code"));
    }
    Ok(())
}

/// Answer to `POST /v1/tickets/check`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct TicketCheckAnswer {
    /// Whether the ticket is genuine and not void. Also true for a ticket that was used before.
    pub valid: bool,
    /// Whether this was the first check. Door staff admit the holder only if `valid` and
    /// `first_use`.
    pub first_use: bool,
    /// Time of the first check.
    pub first_used_at: Option<Timestamp>,
    /// Why the ticket is not valid.
    pub reason: Option<TicketRefusal>,
    /// With the reason `void`: the ticket was transferred, and has another code now. Missing
    /// otherwise.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub transferred: bool,
    /// Id of the ticket, if genuine.
    pub ticket: Option<Uuid>,
    /// Name of the concert, if genuine.
    pub concert: Option<ConcertName>,
    /// Tier of the ticket, if genuine.
    pub tier: Option<TierName>,
    /// Seat of a valid ticket; missing in a tier without seats.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seat: Option<TicketSeat>,
    /// Price category of a valid ticket; missing for the tier's own price.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub category: Option<CategoryName>,
    /// Title of that category.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub category_title: Option<String>,
    /// What the holder has to show for that category.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub proof: Option<String>,
    /// Whether the ticket is the person's whose `identity` was sent. Null without an `identity`,
    /// and for tickets that were sold without one.
    #[serde(default)]
    pub holder: Option<bool>,
    /// The name on a valid ticket, if the concert is `named`. A backup region does not know it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
}

/// Content of the signed answer to `GET /v1/tickets/void`: tickets of a concert that admit nobody
/// any more, for doors without a connection.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct DoorTicketList {
    /// Name of the concert.
    pub concert: ConcertName,
    /// Time of the list.
    pub as_of: Timestamp,
    /// Tickets that were refunded or whose payment is disputed.
    pub void: Vec<Uuid>,
    /// Tickets that were used at a door; those with windows only if that was on the present day.
    pub used: Vec<Uuid>,
    /// When tickets admit, by tier and pass. Absent if none has a window.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub windows: BTreeMap<String, Vec<AdmissionWindow>>,
    /// For those whose windows were changed: which days an admission at a time uses up. For the
    /// others, each window starts a day.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub days: BTreeMap<String, Vec<super::admission_days::DayStart>>,
    /// Transferred tickets by their id. A code with another holder admits nobody. Absent if there
    /// are none.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub transferred: BTreeMap<Uuid, CurrentHolder>,
    /// Regions that did not answer. Of their tickets, the list has those that were copied.
    pub unreachable: Vec<RegionName>,
    /// For each code that release afaddab issued for the concert, the first 16 bytes of the SHA-256
    /// of its text, in base64url. Absent if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub legacy_digests: Vec<String>,
    /// Titles and rules of the concert.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub about: Option<DoorConcert>,
}

impl DoorTicketList {
    /// Adds transferred tickets. A copy may be older than its ticket, so the later transfer counts.
    pub fn add_transferred(&mut self, tickets: impl IntoIterator<Item = (Uuid, CurrentHolder)>) {
        for (ticket, holder) in tickets {
            let known = self.transferred.entry(ticket).or_insert(holder);
            if known.transfers < holder.transfers {
                *known = holder;
            }
        }
    }
}

/// Why a ticket is not valid.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum TicketRefusal {
    /// The code has no valid signature.
    Forged,
    /// The signature is valid, but no region has sold the ticket.
    Unknown,
    /// The ticket was refunded or its payment charged back, or a transfer has replaced the code.
    Void,
    /// The request named a concert, and the ticket is for another one.
    OtherConcert,
    /// The ticket has windows, and none of them is open.
    OtherDay,
}
