//! Refunds of tickets, by their buyer or by an operator, and the account of a cancelled concert.

use super::admin::check_reason;
use crate::body::{Checked, InvalidField};
use crate::limits;
use crate::names::{ConcertName, RegionName};
use crate::provider_amounts::amount_step;
use crate::units::{Currency, Money, Timestamp};
use crate::wire::{HandRefund, PaidBy};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

/// Body of `POST /v1/reservations/{id}/refund`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct RefundRequest {
    /// Ids of the tickets to return. Those that were refunded before are skipped.
    #[schema(min_items = 1, max_items = 100)]
    pub tickets: Vec<Uuid>,
}

impl Checked for RefundRequest {
    fn check(&self) -> Result<(), InvalidField> {
        let most = usize::from(limits::QUANTITY_MAX);
        if (1..=most).contains(&self.tickets.len()) {
            return Ok(());
        }
        Err(InvalidField::new("tickets", format!("must name 1 to {most} tickets")))
    }
}

/// Body of `POST /v1/concerts/{concert}/refund-order`: voids tickets of an order and returns their
/// money.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct RefundOrderRequest {
    /// Queue entry of the order, as in the ledger.
    pub entry: i64,
    /// Positions of the tickets in the order, from 1. By default all that are left.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ticket_numbers: Option<Vec<u16>>,
    /// Reason for the refund. Stored for ever.
    pub reason: String,
    /// Present if a review cancels the order. The buyer's mail then names the limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub above_limit: Option<AboveLimit>,
}

/// The limit per person that an order exceeds together with others.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct AboveLimit {
    /// Tickets that a person may have.
    pub limit: u16,
    /// Without it, a used or transferred ticket refuses the request.
    #[serde(default)]
    pub even_if_used: bool,
}

impl Checked for RefundOrderRequest {
    fn check(&self) -> Result<(), InvalidField> {
        let most = limits::PER_PERSON_MAX;
        if self.above_limit.is_some_and(|it| !(1..=most).contains(&it.limit)) {
            return Err(InvalidField::new("above_limit.limit", format!("must be 1 to {most}")));
        }
        check_ticket_numbers(self.ticket_numbers.as_deref())?;
        check_reason(&self.reason)
    }

    fn clean_texts(&mut self) {
        self.reason = crate::title::clean_paragraphs(&self.reason);
    }
}

fn check_ticket_numbers(numbers: Option<&[u16]>) -> Result<(), InvalidField> {
    if numbers.is_some_and(<[u16]>::is_empty) {
        let message = "must not be empty; leave it out to refund all tickets";
        return Err(InvalidField::new("ticket_numbers", message));
    }
    Ok(())
}

/// Body of `POST /v1/concerts/{concert}/refund-amount`: returns a part of an order's money. The
/// tickets stay valid.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct RefundAmountRequest {
    /// Chosen by the client. A request that repeats it for the same order refunds nothing.
    pub request_id: Uuid,
    /// Queue entry of the order, as in the ledger.
    pub entry: i64,
    /// Positions of the tickets in the order, from 1. By default all that are left.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ticket_numbers: Option<Vec<u16>>,
    /// For all these tickets together. They share it in proportion to what is left of their prices.
    #[serde(deserialize_with = "crate::body::object")]
    pub amount: Money,
    /// Reason for the refund. Stored for ever.
    pub reason: String,
}

impl Checked for RefundAmountRequest {
    fn check(&self) -> Result<(), InvalidField> {
        check_ticket_numbers(self.ticket_numbers.as_deref())?;
        let step = Money { amount: amount_step(self.amount.currency), ..self.amount };
        if self.amount.amount <= 0 {
            return Err(InvalidField::new("amount", "must be more than 0"));
        } else if self.amount.amount % step.amount != 0 {
            return Err(InvalidField::new("amount", format!("must be a multiple of {step}")));
        }
        check_reason(&self.reason)
    }

    fn clean_texts(&mut self) {
        self.reason = crate::title::clean_paragraphs(&self.reason);
    }
}

/// Answer to `POST /v1/concerts/{concert}/refund-order` and `refund-amount`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct RefundOrderAnswer {
    /// Whether this request refunded tickets. False if the order is not sold, or they were refunded
    /// before.
    pub refunded: bool,
    /// How many.
    pub tickets: u16,
    /// The money that goes back for them; null if there are none.
    pub amount: Option<Money>,
    /// Present for an order of the box office: no money is sent, and staff pay it back.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub paid_by: Option<PaidBy>,
}

/// Answer to `GET /v1/concerts/{concert}/cancellation`: how far a region is with a cancelled
/// concert. `GET /v1/concerts/{concert}/tiers/{tier}/cancellation` gives the same for one tier.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct CancellationAccount {
    /// Name of the concert.
    pub concert: ConcertName,
    /// Region that answers.
    pub region: RegionName,
    /// When the region learned of the cancellation; null if it has not.
    pub cancelled_at: Option<Timestamp>,
    /// Whether all holds have ended, all tickets are void, and each paid order has its refund
    /// stored. Includes the copied orders of a region that was written off.
    pub tickets_voided: bool,
    /// Payments that were begun and are not closed at the provider yet. Money that still arrives
    /// is refunded.
    pub open_payments: u64,
    /// Refunds that were not done before the cancellation, by currency.
    pub refunds: Vec<RefundTotals>,
    /// Orders of the box office that staff still have to pay back. Listed once
    /// `tickets_voided` is true.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub by_hand: Vec<HandRefund>,
}

/// Refunds in one currency. Amounts are in minor units.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct RefundTotals {
    /// Their currency.
    pub currency: Currency,
    /// Orders whose refund the provider has confirmed.
    pub orders: u64,
    /// Other confirmed refunds, such as those of payments that came after the cancellation.
    pub other_refunds: u64,
    /// Money of both.
    pub refunded_amount: i64,
    /// Refunds that the provider has not confirmed yet.
    pub open: u64,
    /// Those of them that wait for the end of a dispute.
    pub disputed: u64,
    /// Open refunds that the provider has accepted. Left out if there are none.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub pending: u64,
    /// Open refunds that have failed and wait for an operator. Left out if there are none.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub failed: u64,
    /// Money of the open refunds.
    pub open_amount: i64,
}

fn is_zero(count: &u64) -> bool {
    *count == 0
}
