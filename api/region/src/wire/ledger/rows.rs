//! Rows of the ledger pages. Every field is the database column of the same name.

use crate::SeatSet;
use crate::names::RegionName;
use crate::units::Timestamp;
use crate::wire::PaidBy;
use crate::wire::admin::QuotaCounters;
use crate::wire::reservation::ReservationReason;
use crate::wire::reversal::PaymentReversal;
use crate::wire::ticket::TicketStatus;
use crate::wire::{OrderLine, price_of_ticket};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

/// Ticket counters of one tier.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct QuotaRow {
    /// Tier number: position in the concert's definition.
    pub tier: i16,
    /// Cumulative counters of the quota protocol.
    #[serde(flatten)]
    pub columns: QuotaCounters,
    /// Number of the region's registration with the arbiters; 0 in a standalone region.
    pub epoch: i64,
    /// Part of `held_in` and `sold` without ledger rows here: tickets that databases sold which
    /// were lost before the region was written off.
    #[serde(default)]
    pub seeded: i64,
    /// Seats that were granted and not returned. The three sets are missing without seats.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub owned_seats: Option<SeatSet>,
    /// Those of them that are neither held nor sold.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub free_seats: Option<SeatSet>,
    /// Seats of the last return, until the arbiters have accepted it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub returning_seats: Option<SeatSet>,
}

/// A generation of one queue shard.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct GenerationRow {
    /// Queue shard.
    pub shard: i16,
    /// Number of the generation, from 1.
    pub generation: i16,
    /// Last sequence number that was decided.
    pub cursor_seq: i64,
    /// Highest sequence number known to have been assigned.
    pub tail_seq: i64,
    /// When Redis had lost entries of it and a new generation began; null for the current one.
    pub lost_at: Option<Timestamp>,
    /// Last sequence number that Redis still had then; null for the current generation.
    pub survived_seq: Option<i64>,
}

/// Ticket limits that a change of the concert has replaced. Buyers keep what they got under them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct FormerLimits {
    /// When this region replaced them. No later hold was decided by them.
    pub replaced_at: Timestamp,
    /// Most tickets in one order.
    pub max_per_order: u16,
    /// Most tickets of one buyer.
    pub max_per_person: u16,
    /// Most tickets for one identity document or personal code; null if there was no such limit.
    pub max_per_identity: Option<u16>,
}

/// A time in which the region held tickets without asking another one what its buyers have there.
/// Ticket limits may be exceeded then.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct UncheckedPeriod {
    /// The region that did not answer.
    pub region: RegionName,
    /// Beginning.
    pub began_at: Timestamp,
    /// End; null if it still lasts.
    pub ended_at: Option<Timestamp>,
}

/// Kind of a ticket movement.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum LedgerKind {
    /// From the pool to the region.
    Grant,
    /// From the region back to the pool.
    Return,
    /// From available to held.
    Hold,
    /// From held to available.
    Release,
    /// From held to sold.
    Sell,
    /// From sold to available.
    Refund,
    /// Sold tickets leave their seats, which become free. Changes no counter.
    Unseat,
    /// The same tickets get free seats, in the same transaction.
    Reseat,
}

/// A ticket movement.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct LedgerRow {
    /// Number of the row.
    pub ledger_id: i64,
    /// Commit sequence of its transaction; null for a sale.
    pub commit_seq: Option<i64>,
    /// Kind of the movement.
    pub kind: LedgerKind,
    /// Tier number.
    pub tier: i16,
    /// Queue entry of the reservation; null for grants and returns.
    pub entry: Option<i64>,
    /// Number of tickets.
    pub tickets: i32,
    /// Their seats; missing for a tier without seats.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seats: Option<SeatSet>,
    /// Time of the transaction.
    pub at: Timestamp,
}

/// A sale that was added to the ticket counters.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct SalesRollupRow {
    /// Ledger row of the sale.
    pub ledger_id: i64,
    /// Commit sequence of the transaction that added it.
    pub commit_seq: i64,
}

/// A sale that is not yet added to the ticket counters.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct SaleToRollUpRow {
    /// Ledger row of the sale.
    pub ledger_id: i64,
    /// Tier number.
    pub tier: i16,
    /// Number of tickets.
    pub tickets: i32,
}

/// State of a reservation in the database.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum ReservationRowState {
    /// Tickets are held.
    Held,
    /// The hold has ended and the payment provider is being asked. The tickets are still held.
    Expiring,
    /// Paid.
    Sold,
    /// Rejected; `reason` says why.
    Rejected,
    /// Not paid in time.
    Expired,
    /// Cancelled by the buyer.
    Cancelled,
    /// Ended because its owner polled too often.
    Voided,
    /// The money was paid back and the tickets are void.
    Refunded,
    /// A second entry of the same request; `alias_of` is the first.
    Alias,
}

/// A decided reservation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ReservationRow {
    /// Queue entry.
    pub entry: i64,
    /// Keyed hash of the user.
    pub user_hash: Uuid,
    /// Request id of the client; null if the reservation was restored from its signed id.
    pub request_id: Option<Uuid>,
    /// Keyed hash of the identity document, where the concert asks for one.
    pub identity_hash: Option<Uuid>,
    /// Time of the join, milliseconds since 1970.
    pub arrival_ms: i64,
    /// Current state.
    pub state: ReservationRowState,
    /// Why the reservation ended.
    pub reason: Option<ReservationReason>,
    /// Tier number; null if it never held tickets.
    pub tier: Option<i16>,
    /// Number of tickets.
    pub quantity: i16,
    /// Seat of its first ticket; the others have the next numbers. Missing without seats.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_seat: Option<u32>,
    /// How often its seats were exchanged, each time with a release and a hold. Missing if never.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub exchanges: Option<u16>,
    /// How many of them were refunded.
    #[serde(default)]
    pub refunded_tickets: i16,
    /// Price of all tickets in minor units, once they are held.
    pub amount: Option<i64>,
    /// The price of each ticket, by its number; missing if all cost the same, without fee or tax.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lines: Option<Vec<OrderLine>>,
    /// Begin of the hold.
    pub held_at: Option<Timestamp>,
    /// End of the hold.
    pub hold_expires_at: Option<Timestamp>,
    /// Whether the hold was extended, which is possible once.
    pub extended: bool,
    /// Whether a late payment revived the reservation, which is possible once.
    pub revived: bool,
    /// Payment intent.
    pub intent: Option<String>,
    /// How it was paid, if the box office has sold it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub paid_by: Option<PaidBy>,
    /// Of an alias: the first entry of the request.
    pub alias_of: Option<i64>,
    /// Commit sequence of the transaction that held the tickets.
    pub commit_seq: Option<i64>,
    /// Time of the last change.
    pub changed_at: Timestamp,
    /// Missing unless the allocator of a release after 0.1.2 has rejected it as sold out.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub refusal: Option<RefusalRecord>,
}

/// What a request wanted that was rejected as sold out.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct RefusalRecord {
    /// Commit sequence of the rejection.
    pub commit_seq: i64,
    /// All tiers that the buyer accepted.
    pub tiers: Vec<i16>,
    /// Fewest tickets that the buyer accepted.
    pub min_quantity: i16,
    /// Whether it lacked a place in the deferred queue, and not unsold tickets.
    pub waitlist_full: bool,
}

/// A deferred entry: one row for each tier that it accepts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct DeferredRow {
    /// Queue entry.
    pub entry: i64,
    /// Tier number.
    pub tier: i16,
    /// Fewest tickets that the buyer accepts.
    pub min_quantity: i16,
    /// Time of the join, milliseconds since 1970.
    pub arrival_ms: i64,
    /// Keyed hash of the user.
    pub user_hash: Uuid,
    /// Request id of the client; null if the entry was restored from its signed id.
    pub request_id: Option<Uuid>,
    /// Keyed hash of the identity document, where the concert asks for one.
    pub identity_hash: Option<Uuid>,
    /// Number of tickets asked for.
    pub quantity: i16,
    /// Whether the buyer also accepts fewer tickets.
    pub any_quantity: bool,
    /// All tiers that the buyer accepts, in order of preference.
    pub tiers: Vec<i16>,
    /// Whether the buyer is away, and is passed. Missing if not.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_away: bool,
}

/// A range of rejected queue entries: one row instead of one per entry.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct RejectedRangeRow {
    /// Queue shard.
    pub shard: i16,
    /// Queue generation.
    pub generation: i16,
    /// First sequence number.
    pub from_seq: i64,
    /// Last sequence number.
    pub to_seq: i64,
    /// `sold_out` or `sale_closed`.
    pub reason: ReservationReason,
    /// Unsold tickets per tier, capped at 32767: rejects only entries that these cannot serve.
    /// Null: rejects all entries of the range.
    pub unsold: Option<Vec<i16>>,
    /// Commit sequence of its transaction.
    pub commit_seq: i64,
    /// Time of the transaction.
    pub at: Timestamp,
    /// Its rows of the table `range_decision`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub decisions: Vec<RangeDecision>,
}

/// The transactions that stored or extended a range as sold out, for one cause. Draws and releases
/// up to 0.1.2 record none.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct RangeDecision {
    /// Whether the entries lacked places in the deferred queue. `unsold` of the range then has only
    /// the free tickets of each full tier.
    pub waitlist_full: bool,
    /// Commit sequence of the first.
    pub first_seq: i64,
    /// Commit sequence of the last.
    pub last_seq: i64,
    /// Whether the first was an operator's "End the queue", which needs no lack of tickets.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub ends_queue: bool,
}

/// State of a payment intent.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum PaymentStatus {
    /// Not yet paid.
    Open,
    /// Paid.
    Succeeded,
    /// Cancelled at the provider.
    Cancelled,
    /// Paid and refunded.
    Refunded,
}

/// A payment intent.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct PaymentRow {
    /// Id at the payment provider.
    pub intent: String,
    /// Payment provider.
    pub provider: String,
    /// Queue entry of the reservation.
    pub entry: i64,
    /// Amount in minor units.
    pub amount: i64,
    /// ISO 4217 code.
    pub currency: String,
    /// Current state.
    pub status: PaymentStatus,
    /// Whether the buyer's bank has taken the money back. Its tickets are void meanwhile.
    #[serde(default)]
    pub disputed: bool,
    /// Its rows of the table `reversal`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub reversals: Vec<PaymentReversal>,
    /// Time of its creation.
    pub created_at: Timestamp,
    /// Time of the last change.
    pub changed_at: Timestamp,
}

/// A refund.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct RefundRow {
    /// Id of the refund, also its idempotency key at the provider.
    pub refund_id: Uuid,
    /// Payment intent that is refunded.
    pub intent: String,
    /// Queue entry of the reservation.
    pub entry: i64,
    /// Amount in minor units.
    pub amount: i64,
    /// Whether nothing of the payment is left after it.
    pub is_last: bool,
    /// Why the payment is refunded.
    pub reason: String,
    /// Id at the payment provider; null until the provider has confirmed the refund.
    pub provider_refund: Option<String>,
    /// Time of the decision.
    pub created_at: Timestamp,
    /// When the money had arrived; null while some of it is owed.
    pub done_at: Option<Timestamp>,
    /// Minor units that have not arrived; null if the provider was not asked yet.
    #[serde(default)]
    pub open_amount: Option<i64>,
    /// The part of them that is pending at the provider.
    #[serde(default)]
    pub pending_amount: i64,
    /// Minor units that the buyer got without the provider, according to an operator.
    #[serde(default)]
    pub paid_otherwise: i64,
    /// Only if it repeats a failed refund that no node began, and so pays for no ticket: the minor
    /// units that the buyer was to have back in total.
    #[serde(default)]
    pub promised_total: Option<i64>,
}

impl RefundRow {
    /// Minor units that the buyer is still owed.
    pub fn owed(&self) -> i64 {
        if self.done_at.is_some() { 0 } else { self.open_amount.unwrap_or(self.amount) }
    }
}

/// A ticket.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct TicketRow {
    /// Id of the ticket.
    pub ticket_id: Uuid,
    /// Queue entry of the reservation.
    pub entry: i64,
    /// Number within its reservation, 1..=quantity.
    pub number: i16,
    /// Tier number.
    pub tier: i16,
    /// Number of its seat; missing for a tier without seats.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seat: Option<u32>,
    /// Keyed hash of the holder; random after a transfer.
    pub holder_hash: Uuid,
    /// Keyed hash of the user to whom it was transferred; missing if it never was.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub owner_hash: Option<Uuid>,
    /// Whether the ticket admits its holder.
    pub status: TicketStatus,
    /// Time of issue.
    pub issued_at: Timestamp,
    /// When it was checked at the door.
    pub used_at: Option<Timestamp>,
    /// When staff voided it without a refund; missing if they did not.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub voided_at: Option<Timestamp>,
    /// The refund that returned it; null if there was none.
    #[serde(default)]
    pub refund_id: Option<Uuid>,
}

/// The copy of a ticket that another region sold before its write-off.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct WrittenOffTicketRow {
    /// Id of the ticket.
    pub ticket_id: Uuid,
    /// The region that sold it.
    pub region: RegionName,
    /// Queue entry of the order in that region.
    pub entry: i64,
    /// Number within its order, 1..=quantity.
    pub number: i16,
    /// Tickets of the order.
    pub quantity: i16,
    /// Name of the tier.
    pub tier: String,
    /// Number of its seat; missing for a tier without seats.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seat: Option<u32>,
    /// Keyed hash of the buyer.
    pub user_hash: Uuid,
    /// Keyed hash of the identity document, if the concert requires one.
    pub identity_hash: Option<Uuid>,
    /// Keyed hash of the user to whom it was transferred; missing if it never was.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub owner_hash: Option<Uuid>,
    /// Price of all tickets of the order, minor units.
    pub amount: i64,
    /// Its category and price; missing if its order has no lines.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub line: Option<OrderLine>,
    /// ISO 4217.
    pub currency: String,
    /// Payment intent at the provider; null for free tickets.
    pub intent: Option<String>,
    /// How it was paid, if the box office has sold it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub paid_by: Option<PaidBy>,
    /// Whether the ticket admits its holder.
    pub status: TicketStatus,
    /// Whether its money has gone back for good. During a dispute it is only void.
    pub refunded: bool,
    /// Its payment's rows of the table `reversal`, as far as this region has read them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub reversals: Vec<PaymentReversal>,
    /// Time of the sale.
    pub issued_at: Timestamp,
    /// When it was checked at the door.
    pub used_at: Option<Timestamp>,
}

impl WrittenOffTicketRow {
    /// Price of this ticket, minor units.
    pub fn price(&self) -> i64 {
        price_of_ticket(self.line.as_ref(), self.amount, self.quantity)
    }

    /// The money that its buyer gets back: its price, or parts of it. Minor units.
    pub fn refunded_amount(&self) -> i64 {
        if self.refunded {
            self.price()
        } else {
            self.line.as_ref().map_or(0, OrderLine::refunded_parts)
        }
    }
}
