//! Decides the consequences of payments: tickets, a refund, or nothing.
//!
//! Payment events may arrive late, twice and in any order. The decisions here depend only on the
//! state of the reservation and its payments, not on the order of events. Money that bought nothing
//! is refunded, in full and once.

use crate::reservation_state::ReservationState;

/// An event of one payment intent, as the payment provider reports it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum PaymentEvent {
    Succeeded,
    /// An attempt to pay was declined. The buyer may try again.
    Failed,
    /// The bank has not decided yet.
    Processing,
    /// The intent was cancelled.
    Cancelled,
    /// The whole amount went back to the buyer: a refund or a chargeback.
    Reversed,
}

impl PaymentEvent {
    pub const ALL: [PaymentEvent; 5] = [
        PaymentEvent::Succeeded,
        PaymentEvent::Failed,
        PaymentEvent::Processing,
        PaymentEvent::Cancelled,
        PaymentEvent::Reversed,
    ];
}

/// State of a payment and its reservation. The caller reads it with the reservation's row locked.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PaymentFacts {
    pub state: ReservationState,
    /// This payment bought the reservation's tickets, even if they were refunded since.
    pub bought_by_this: bool,
    /// This payment was refunded, or its refund is decided. It cannot buy tickets any more, even if
    /// the event of its success arrives later.
    pub is_refunded: bool,
    /// Amount and currency are those of the reservation.
    pub amount_matches: bool,
    /// The reservation was revived before. It can be revived only once.
    pub was_revived: bool,
    /// Enough tickets of the reservation's tier are available, and no other buyer waits for them.
    pub tickets_available: bool,
    /// User and identity stay within the ticket limits if they get these tickets.
    pub within_limits: bool,
    /// The concert takes place and its sale is not halted.
    pub sale_active: bool,
}

/// Consequence of a payment event.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum PaymentAction {
    /// Nothing changes.
    Nothing,
    /// Sell the held tickets.
    Sell,
    /// Hold and sell the tickets of a reservation that had ended.
    Revive,
    /// Refund this payment in full, once.
    Refund(RefundReason),
    /// Void the tickets and make them available again: their money went back.
    VoidTickets,
}

/// Why a payment is refunded.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum RefundReason {
    /// The payment came after the reservation had ended.
    Late,
    /// Another payment bought the reservation's tickets.
    Second,
    /// Amount or currency are not those of the reservation.
    WrongAmount,
    /// The database does not have the reservation: it is an older copy.
    UnknownReservation,
}

impl RefundReason {
    /// The database's spelling.
    pub fn as_str(self) -> &'static str {
        match self {
            RefundReason::Late => "late_payment",
            RefundReason::Second => "second_payment",
            RefundReason::WrongAmount => "wrong_amount",
            RefundReason::UnknownReservation => "unknown_reservation",
        }
    }
}

/// Decides the consequence of a payment event.
pub fn decide_payment(event: PaymentEvent, facts: &PaymentFacts) -> PaymentAction {
    match event {
        // The hold stays until it ends; the buyer may pay again until then.
        PaymentEvent::Failed | PaymentEvent::Processing | PaymentEvent::Cancelled => {
            PaymentAction::Nothing
        }
        PaymentEvent::Reversed if facts.state == ReservationState::Sold && facts.bought_by_this => {
            PaymentAction::VoidTickets
        }
        // The refund of a payment that bought nothing.
        PaymentEvent::Reversed => PaymentAction::Nothing,
        PaymentEvent::Succeeded => decide_success(facts),
    }
}

fn decide_success(facts: &PaymentFacts) -> PaymentAction {
    if facts.is_refunded || facts.bought_by_this {
        return PaymentAction::Nothing;
    }
    match facts.state {
        ReservationState::Sold => PaymentAction::Refund(RefundReason::Second),
        _ if !facts.amount_matches => PaymentAction::Refund(RefundReason::WrongAmount),
        ReservationState::Held | ReservationState::Expiring => PaymentAction::Sell,
        ReservationState::Expired | ReservationState::Cancelled
            if !facts.was_revived
                && facts.tickets_available
                && facts.within_limits
                && facts.sale_active =>
        {
            PaymentAction::Revive
        }
        // The payment does not replace the one whose money went back.
        ReservationState::Refunded => PaymentAction::Refund(RefundReason::Second),
        ReservationState::Expired
        | ReservationState::Cancelled
        | ReservationState::Queued
        | ReservationState::Rejected
        | ReservationState::Voided => PaymentAction::Refund(RefundReason::Late),
    }
}

/// The provider's answer about the payment intent of a hold that has ended: to a query, or to an
/// attempt to cancel the intent.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum ProviderAnswer {
    /// Not paid; the intent can be cancelled.
    Open,
    /// The bank has not decided yet.
    Processing,
    /// Paid.
    Succeeded,
    Cancelled,
    /// The provider refused to cancel the intent.
    CannotCancel,
    /// The provider gave no clear answer.
    Unreachable,
}

impl ProviderAnswer {
    pub const ALL: [ProviderAnswer; 6] = [
        ProviderAnswer::Open,
        ProviderAnswer::Processing,
        ProviderAnswer::Succeeded,
        ProviderAnswer::Cancelled,
        ProviderAnswer::CannotCancel,
        ProviderAnswer::Unreachable,
    ];
}

/// Next step for a hold that has ended while a payment was begun.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum ExpiryAction {
    /// Cancel the intent at the provider, then decide again with the provider's answer.
    CancelIntent,
    /// Apply the payment's success with [`decide_payment`]. If that does not sell the tickets,
    /// release them.
    ApplyPayment,
    ExtendHold,
    /// Keep the tickets and ask the provider again soon.
    AskAgain,
    /// Make the tickets available again. [`decide_payment`] handles a payment that succeeds later.
    ReleaseTickets,
}

/// Decides the next step for a hold that has ended while a payment was begun.
///
/// `extended`: the hold was extended before, which is possible only once. `past_deadline`: the
/// tickets have been kept for the longest time allowed.
pub fn decide_expiry(answer: ProviderAnswer, extended: bool, past_deadline: bool) -> ExpiryAction {
    match answer {
        ProviderAnswer::Succeeded => ExpiryAction::ApplyPayment,
        ProviderAnswer::Cancelled => ExpiryAction::ReleaseTickets,
        ProviderAnswer::Open => ExpiryAction::CancelIntent,
        ProviderAnswer::Processing | ProviderAnswer::CannotCancel | ProviderAnswer::Unreachable
            if past_deadline =>
        {
            ExpiryAction::ReleaseTickets
        }
        ProviderAnswer::Processing if extended => ExpiryAction::CancelIntent,
        ProviderAnswer::Processing => ExpiryAction::ExtendHold,
        // Not extended: one lost answer must not keep the tickets for a whole extension.
        ProviderAnswer::CannotCancel | ProviderAnswer::Unreachable => ExpiryAction::AskAgain,
    }
}
