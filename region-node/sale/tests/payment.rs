//! Tests of the payment decisions: the important cases by name, then every combination of facts.

use sale::payment::*;
use sale::reservation_state::ReservationState;
use std::assert_matches;

/// A payment that arrives in time and is correct in every respect.
const IN_TIME: PaymentFacts = PaymentFacts {
    state: ReservationState::Held,
    bought_by_this: false,
    is_refunded: false,
    amount_matches: true,
    was_revived: false,
    tickets_available: true,
    within_limits: true,
    sale_active: true,
};

fn all_facts() -> impl Iterator<Item = PaymentFacts> {
    ReservationState::ALL.into_iter().flat_map(|state| {
        (0u8..128).map(move |bits| {
            let bit = |index: u8| bits >> index & 1 == 1;
            PaymentFacts {
                state,
                bought_by_this: bit(0),
                is_refunded: bit(1),
                amount_matches: bit(2),
                was_revived: bit(3),
                tickets_available: bit(4),
                within_limits: bit(5),
                sale_active: bit(6),
            }
        })
    })
}

fn decide_success(facts: PaymentFacts) -> PaymentAction {
    decide_payment(PaymentEvent::Succeeded, &facts)
}

#[test]
fn a_payment_in_time_sells_the_held_tickets() {
    for state in [ReservationState::Held, ReservationState::Expiring] {
        assert_eq!(decide_success(PaymentFacts { state, ..IN_TIME }), PaymentAction::Sell);
    }
}

#[test]
fn a_late_payment_revives_the_reservation_if_tickets_are_available() {
    for state in [ReservationState::Expired, ReservationState::Cancelled] {
        assert_eq!(decide_success(PaymentFacts { state, ..IN_TIME }), PaymentAction::Revive);
    }
}

#[test]
fn a_late_payment_is_refunded_otherwise() {
    let expired = PaymentFacts { state: ReservationState::Expired, ..IN_TIME };
    for facts in [
        PaymentFacts { tickets_available: false, ..expired },
        PaymentFacts { within_limits: false, ..expired },
        PaymentFacts { was_revived: true, ..expired },
        PaymentFacts { sale_active: false, ..expired },
        PaymentFacts { state: ReservationState::Queued, ..IN_TIME },
        PaymentFacts { state: ReservationState::Rejected, ..IN_TIME },
        PaymentFacts { state: ReservationState::Voided, ..IN_TIME },
    ] {
        let late = PaymentAction::Refund(RefundReason::Late);
        assert_eq!(decide_success(facts), late, "{facts:?}");
    }
}

#[test]
fn a_repeated_event_of_the_payment_that_bought_the_tickets_changes_nothing() {
    let sold = PaymentFacts { state: ReservationState::Sold, bought_by_this: true, ..IN_TIME };
    assert_eq!(decide_success(sold), PaymentAction::Nothing);
}

#[test]
fn a_second_payment_is_refunded() {
    for state in [ReservationState::Sold, ReservationState::Refunded] {
        let facts = PaymentFacts { state, ..IN_TIME };
        assert_eq!(decide_success(facts), PaymentAction::Refund(RefundReason::Second));
        let wrong_amount = PaymentFacts { amount_matches: false, ..facts };
        assert_matches!(decide_success(wrong_amount), PaymentAction::Refund(_));
    }
}

#[test]
fn a_reversed_payment_voids_the_tickets_that_it_bought_once() {
    let sold = PaymentFacts { state: ReservationState::Sold, bought_by_this: true, ..IN_TIME };
    let decide = |facts| decide_payment(PaymentEvent::Reversed, &facts);
    assert_eq!(decide(sold), PaymentAction::VoidTickets);
    let refunded = PaymentFacts { state: ReservationState::Refunded, ..sold };
    assert_eq!(decide(refunded), PaymentAction::Nothing);
    // The refund of a second payment must not void the tickets of the first.
    let second = PaymentFacts { bought_by_this: false, ..sold };
    assert_eq!(decide(second), PaymentAction::Nothing);
}

#[test]
fn a_success_that_is_reported_after_its_refund_buys_nothing() {
    for facts in all_facts().filter(|facts| facts.is_refunded) {
        assert_eq!(decide_success(facts), PaymentAction::Nothing, "{facts:?}");
    }
}

#[test]
fn a_wrong_amount_is_refunded() {
    let wrong_amount = PaymentFacts { amount_matches: false, ..IN_TIME };
    assert_eq!(decide_success(wrong_amount), PaymentAction::Refund(RefundReason::WrongAmount));
}

#[test]
fn failed_processing_and_cancelled_payments_change_nothing() {
    for facts in all_facts() {
        for event in [PaymentEvent::Failed, PaymentEvent::Processing, PaymentEvent::Cancelled] {
            assert_eq!(
                decide_payment(event, &facts),
                PaymentAction::Nothing,
                "{event:?} {facts:?}"
            );
        }
    }
}

/// Independent of the decision table: conditions that every action requires.
#[test]
fn every_action_fits_the_facts_and_no_money_is_kept_without_tickets() {
    for facts in all_facts() {
        for event in PaymentEvent::ALL {
            let action = decide_payment(event, &facts);
            let allowed = match action {
                PaymentAction::Sell => facts.state.is_hold() && facts.amount_matches,
                PaymentAction::Revive => {
                    matches!(facts.state, ReservationState::Expired | ReservationState::Cancelled)
                        && facts.amount_matches
                        && facts.tickets_available
                        && facts.within_limits
                        && facts.sale_active
                        && !facts.was_revived
                }
                PaymentAction::VoidTickets => {
                    facts.state == ReservationState::Sold && facts.bought_by_this
                }
                PaymentAction::Refund(_) => {
                    event == PaymentEvent::Succeeded && !facts.is_refunded && !facts.bought_by_this
                }
                PaymentAction::Nothing => {
                    event != PaymentEvent::Succeeded || facts.is_refunded || facts.bought_by_this
                }
            };
            assert!(allowed, "{event:?} {facts:?}: {action:?}");
        }
    }
}

#[test]
fn an_expiring_hold_follows_the_providers_answer() {
    use ExpiryAction::{ApplyPayment, AskAgain, CancelIntent, ExtendHold, ReleaseTickets};
    use ProviderAnswer::{Cancelled, CannotCancel, Open, Processing, Succeeded, Unreachable};
    // Answer, extended before, past the deadline, expected action.
    for (answer, extended, past_deadline, expected) in [
        (Open, false, false, CancelIntent),
        (Open, true, true, CancelIntent),
        (Cancelled, false, false, ReleaseTickets),
        (Succeeded, true, true, ApplyPayment),
        (Processing, false, false, ExtendHold),
        (Processing, true, false, CancelIntent),
        (Processing, true, true, ReleaseTickets),
        (CannotCancel, false, false, AskAgain),
        (CannotCancel, true, false, AskAgain),
        (CannotCancel, true, true, ReleaseTickets),
        (Unreachable, false, false, AskAgain),
        (Unreachable, true, false, AskAgain),
        (Unreachable, true, true, ReleaseTickets),
    ] {
        let action = decide_expiry(answer, extended, past_deadline);
        assert_eq!(action, expected, "{answer:?} {extended} {past_deadline}");
    }
}

#[test]
fn a_hold_is_extended_once_and_never_past_the_deadline() {
    for answer in ProviderAnswer::ALL {
        assert_ne!(decide_expiry(answer, true, false), ExpiryAction::ExtendHold, "{answer:?}");
        for extended in [false, true] {
            let action = decide_expiry(answer, extended, true);
            let keeps_tickets = [ExpiryAction::ExtendHold, ExpiryAction::AskAgain];
            assert!(!keeps_tickets.contains(&action), "{answer:?} {extended}");
        }
    }
}

/// Otherwise the caller would cancel in an endless loop.
#[test]
fn an_answer_to_a_cancellation_never_leads_to_another_one() {
    use ProviderAnswer::{Cancelled, CannotCancel, Succeeded, Unreachable};
    for answer in [CannotCancel, Cancelled, Succeeded, Unreachable] {
        assert_ne!(decide_expiry(answer, true, false), ExpiryAction::CancelIntent, "{answer:?}");
    }
}
