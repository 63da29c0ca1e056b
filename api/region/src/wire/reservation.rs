//! Joining the queue, and what became of a reservation: `POST /v1/concerts/{concert}/reservations`
//! and `GET|DELETE /v1/reservations/{id}` with `/events` and `/reclaim`.

use super::{OrderLine, PriceCategory, price_of_ticket};
use crate::body::{Checked, InvalidField};
use crate::limits;
use crate::names::{ConcertName, RegionName, TierName};
use crate::seat_map::TicketSeat;
use crate::units::{Money, Timestamp};
use serde::{Deserialize, Serialize};
use smallvec::SmallVec;
use std::fmt;
use utoipa::ToSchema;
use uuid::Uuid;

/// Body of a join.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct JoinRequest {
    /// Idempotency key, chosen by the client: a repeated request needs the same one.
    pub request_id: Uuid,
    /// Number of tickets, 1..=100. The concert's limit is usually lower.
    #[schema(minimum = 1, maximum = 100)]
    pub quantity: u16,
    /// 1 to 8 different tiers in order of preference.
    #[schema(value_type = Vec<TierName>, min_items = 1, max_items = 8)]
    pub tiers: SmallVec<TierName, 4>,
    /// Whether the buyer also accepts fewer tickets, down to one.
    #[serde(default)]
    pub any_quantity: bool,
    /// The client's hash of an identity document, where the concert asks for one: 1 to 128 visible
    /// ASCII characters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(min_length = 1, max_length = 128, pattern = "^[!-~]+$")]
    pub identity: Option<String>,
    /// The code for a presale, a hidden tier or a discount.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(max_length = 64)]
    pub code: Option<String>,
    /// A second code, for a discount, if `code` is needed for the tickets themselves.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(max_length = 64)]
    pub price_code: Option<String>,
}

/// Hides the code and the identity: logs must not contain them, not even hashed.
impl fmt::Debug for JoinRequest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("JoinRequest")
            .field("request_id", &self.request_id)
            .field("quantity", &self.quantity)
            .field("tiers", &self.tiers)
            .field("any_quantity", &self.any_quantity)
            .field("identity", &self.identity.as_ref().map(|_| "…"))
            .field("code", &self.code.as_ref().map(|_| "…"))
            .field("price_code", &self.price_code.as_ref().map(|_| "…"))
            .finish()
    }
}

impl Checked for JoinRequest {
    fn check(&self) -> Result<(), InvalidField> {
        let must_be_1_to = |field: &str, most: usize| {
            Err(InvalidField::new(field, format!("must be 1 to {most}")))
        };
        if !(1..=limits::QUANTITY_MAX).contains(&self.quantity) {
            return must_be_1_to("quantity", limits::QUANTITY_MAX.into());
        }
        if !(1..=limits::TIERS_PER_REQUEST_MAX).contains(&self.tiers.len()) {
            return must_be_1_to("tiers", limits::TIERS_PER_REQUEST_MAX);
        }
        for (index, tier) in self.tiers.iter().enumerate() {
            if self.tiers[..index].contains(tier) {
                let message = format!("{tier} is named twice");
                return Err(InvalidField::new(format!("tiers[{index}]"), message));
            }
        }
        self.code.as_deref().map(super::AccessCode::check_typed).transpose()?;
        if let Some(typed) = &self.price_code {
            super::AccessCode::check_typed_in("price_code", typed)?;
        }
        check_identity(self.identity.as_deref())
    }
}

/// Checks the client's hash of an identity document, if there is one.
pub(super) fn check_identity(identity: Option<&str>) -> Result<(), InvalidField> {
    let most = limits::IDENTITY_MAX_BYTES;
    let is_valid = |text: &str| {
        (1..=most).contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_graphic())
    };
    if identity.is_none_or(is_valid) {
        return Ok(());
    }
    Err(InvalidField::new("identity", format!("must be 1 to {most} visible ASCII characters")))
}

/// Answer to a join: `202` for a new reservation, `200` for the one that the user already has.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct JoinAnswer {
    /// Signed reservation id.
    pub reservation: String,
    /// `queued` for a new reservation.
    pub status: ReservationStatus,
    /// Position in the queue, from 1; null once decided.
    pub position: Option<u64>,
    /// Estimated wait; null if unknown.
    pub estimated_wait_ms: Option<u64>,
    /// Pause until the next poll; null in a final state.
    pub poll_after_ms: Option<u64>,
    /// Home region of the reservation.
    pub region: RegionName,
    /// Absolute URL of the reservation in its home region.
    pub url: String,
}

/// A reservation as its owner sees it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Reservation {
    /// Signed reservation id.
    pub reservation: String,
    /// Name of the concert.
    pub concert: ConcertName,
    /// Current state.
    pub status: ReservationStatus,
    /// Why it ended; null if there is nothing to explain.
    pub reason: Option<ReservationReason>,
    /// Position in the queue, from 1, while queued.
    pub position: Option<u64>,
    /// Estimated wait while queued; null if unknown.
    pub estimated_wait_ms: Option<u64>,
    /// Chance of getting tickets, while queued.
    pub chance: Option<Chance>,
    /// Pause until the next poll, 5 s near the head of the queue to 60 s far back; null in a final
    /// state.
    pub poll_after_ms: Option<u64>,
    /// Tier of the tickets, once held.
    pub tier: Option<TierName>,
    /// Number of tickets: asked for while queued, held afterwards.
    pub quantity: u16,
    /// Price of all tickets, once held.
    pub amount: Option<Money>,
    /// The price of each ticket, in the order of `tickets`. Missing if all have the same price and
    /// no category was chosen, until they are sold with a fee or a tax.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub lines: Vec<OrderLine>,
    /// The price categories that the buyer can choose now, `full` first. Missing if the tier has
    /// none, and once a payment is begun.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub prices: Vec<PriceCategory>,
    /// When the buyer can pay, if that time has not come yet.
    #[serde(default)]
    pub pay_opens_at: Option<Timestamp>,
    /// End of the hold, while held; null until `pay_opens_at`.
    pub hold_expires_at: Option<Timestamp>,
    /// Whether the buyer can get more time to pay, once.
    #[serde(default)]
    pub more_time_available: bool,
    /// The bank's answer to the last attempt to pay, while held; null without an answer.
    #[serde(default)]
    pub last_payment: Option<LastPayment>,
    /// At a gate, the shop's address with a pass: open it within a minute. Missing unless a visit
    /// has two minutes left.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pass_url: Option<String>,
    /// Ids of the tickets, once sold.
    pub tickets: Vec<Uuid>,
    /// Those of `tickets` that were refunded; missing if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub refunded_tickets: Vec<Uuid>,
    /// The seat of each ticket, in the order of `tickets`, while held and once sold. Refunded
    /// tickets stay in this list. Missing in a tier without seats.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub seats: Vec<TicketSeat>,
    /// Number of the first of `seats` in the seat map. The others have the next numbers, unless
    /// staff have changed seats after the sale.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_seat: Option<u32>,
    /// The concert's `notice`, while queued; missing if there is none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub notice: Option<String>,
    /// Home region of the reservation.
    pub region: RegionName,
    /// Time of this answer.
    pub as_of: Timestamp,
}

impl Reservation {
    /// The price of the ticket with this index in `tickets`, once held.
    pub fn ticket_price(&self, index: usize) -> Option<Money> {
        let total = self.amount?;
        let amount = price_of_ticket(self.lines.get(index), total.amount, self.quantity);
        Some(Money { amount, ..total })
    }

    /// The price of the refunded tickets, once held.
    pub fn refunded_amount(&self) -> Option<Money> {
        let indexes = 0..self.tickets.len();
        let refunded = indexes.filter(|at| self.refunded_tickets.contains(&self.tickets[*at]));
        let prices = refunded.filter_map(|index| self.ticket_price(index));
        Some(Money { amount: prices.map(|price| price.amount).sum(), ..self.amount? })
    }
}

/// State of a reservation as its owner sees it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum ReservationStatus {
    /// In the queue or in the deferred queue.
    Queued,
    /// Tickets are held until `hold_expires_at`.
    Held,
    /// Paid, tickets are issued.
    Sold,
    /// Rejected; `reason` says why.
    Rejected,
    /// Not paid in time.
    Expired,
    /// Cancelled by the buyer, or with the concert.
    Cancelled,
    /// Ended because its owner polled too often.
    Voided,
    /// The money of all tickets was paid back, and they are void.
    Refunded,
}

impl ReservationStatus {
    /// Whether the reservation has ended. Only `sold` can change after that, to `refunded`.
    pub fn is_final(self) -> bool {
        !matches!(self, ReservationStatus::Queued | ReservationStatus::Held)
    }
}

/// Why a reservation ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum ReservationReason {
    /// No accepted tier can get enough tickets any more.
    SoldOut,
    /// Over a ticket limit.
    Limit,
    /// The sale closed before the reservation was decided.
    SaleClosed,
    /// More than 20 polls within 10 s.
    TooManyPolls,
    /// Paid after the end of the hold, and refunded.
    LatePayment,
    /// The buyer got tickets in another region.
    HeldElsewhere,
    /// The region was lost for good before it sold any tickets. Money that it received is refunded.
    RegionLost,
    /// The concert was cancelled.
    ConcertCancelled,
    /// The tier of its tickets, or a day of its passes, was cancelled.
    DayCancelled,
}

impl ReservationReason {
    /// All reasons.
    pub const ALL: [ReservationReason; 9] = [
        ReservationReason::SoldOut,
        ReservationReason::Limit,
        ReservationReason::SaleClosed,
        ReservationReason::TooManyPolls,
        ReservationReason::LatePayment,
        ReservationReason::HeldElsewhere,
        ReservationReason::RegionLost,
        ReservationReason::ConcertCancelled,
        ReservationReason::DayCancelled,
    ];

    /// The spelling in JSON and in the database.
    pub fn as_str(self) -> &'static str {
        match self {
            ReservationReason::SoldOut => "sold_out",
            ReservationReason::Limit => "limit",
            ReservationReason::SaleClosed => "sale_closed",
            ReservationReason::TooManyPolls => "too_many_polls",
            ReservationReason::LatePayment => "late_payment",
            ReservationReason::HeldElsewhere => "held_elsewhere",
            ReservationReason::RegionLost => "region_lost",
            ReservationReason::ConcertCancelled => "concert_cancelled",
            ReservationReason::DayCancelled => "day_cancelled",
        }
    }
}

impl std::str::FromStr for ReservationReason {
    type Err = UnknownReason;
    fn from_str(text: &str) -> Result<Self, UnknownReason> {
        let mut all = ReservationReason::ALL.into_iter();
        all.find(|reason| reason.as_str() == text).ok_or(UnknownReason)
    }
}

/// A text that is no [`ReservationReason`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("unknown reason")]
pub struct UnknownReason;

/// The answer of the buyer's bank to the last attempt to pay.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum LastPayment {
    /// Nothing was charged. The buyer can try again.
    Refused,
    /// Not decided yet. The tickets stay on hold.
    Processing,
}

/// Chance of getting tickets, while queued.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Chance {
    /// The available tickets and those that usually come back are enough.
    Likely,
    /// Only if more holds end unpaid than usual.
    Unlikely,
    /// Only if nearly all holds end unpaid.
    Slight,
}
