//! The lifecycle of a reservation: which events a state allows, and which tickets they move.

use region_api::wire::ledger::LedgerKind;
use sale::reservation_state::ReservationState as State;

/// An event in the life of a reservation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum LifecycleEvent {
    /// The allocator holds tickets for it.
    Hold,
    /// The allocator or a rejected range rejects it, or the sale closes.
    Reject,
    /// The buyer cancels it.
    Cancel,
    /// Its owner polled too often.
    Void,
    /// The hold gives way. Only a hold that no answer and no mail has shown may.
    GiveWay,
    /// The hold ended and no payment was begun.
    Expire,
    /// The hold ended while a payment was begun.
    BeginExpiry,
    /// The payment is still being processed, so the hold is extended once.
    Extend,
    /// The payment was cancelled, or the tickets were kept for the longest time allowed.
    FinishExpiry,
    /// The payment succeeded.
    Pay,
    /// The payment succeeded after the end of the hold, and the tickets are still available.
    Revive,
    /// The payment was refunded or charged back.
    Refund,
}

impl LifecycleEvent {
    pub const ALL: [LifecycleEvent; 12] = [
        LifecycleEvent::Hold,
        LifecycleEvent::Reject,
        LifecycleEvent::Cancel,
        LifecycleEvent::Void,
        LifecycleEvent::GiveWay,
        LifecycleEvent::Expire,
        LifecycleEvent::BeginExpiry,
        LifecycleEvent::Extend,
        LifecycleEvent::FinishExpiry,
        LifecycleEvent::Pay,
        LifecycleEvent::Revive,
        LifecycleEvent::Refund,
    ];
}

/// Effect of an event on a reservation, all in one transaction.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LifecycleTransition {
    pub state: State,
    /// The ledger rows that are written, each for all tickets of the reservation.
    pub movements: &'static [LedgerKind],
}

/// Applies an event to a state; `None` if the state does not allow it.
pub fn transition(state: State, event: LifecycleEvent) -> Option<LifecycleTransition> {
    use LedgerKind::{Hold, Refund, Release, Sell};
    let (state, movements): (State, &[LedgerKind]) = match (state, event) {
        (State::Queued, LifecycleEvent::Hold) => (State::Held, &[Hold]),
        (State::Queued, LifecycleEvent::Reject) => (State::Rejected, &[]),
        (State::Queued, LifecycleEvent::Cancel) => (State::Cancelled, &[]),
        (State::Queued, LifecycleEvent::Void) => (State::Voided, &[]),

        (State::Held | State::Expiring, LifecycleEvent::Pay) => (State::Sold, &[Sell]),
        (State::Held | State::Expiring, LifecycleEvent::Cancel) => (State::Cancelled, &[Release]),
        (State::Held, LifecycleEvent::GiveWay) => (State::Queued, &[Release]),
        (State::Held, LifecycleEvent::Expire) => (State::Expired, &[Release]),
        (State::Held, LifecycleEvent::BeginExpiry) => (State::Expiring, &[]),
        (State::Expiring, LifecycleEvent::Extend) => (State::Held, &[]),
        (State::Expiring, LifecycleEvent::FinishExpiry) => (State::Expired, &[Release]),

        (State::Expired | State::Cancelled, LifecycleEvent::Revive) => (State::Sold, &[Hold, Sell]),
        (State::Sold, LifecycleEvent::Refund) => (State::Refunded, &[Refund]),
        _ => return None,
    };
    Some(LifecycleTransition { state, movements })
}

#[cfg(test)]
mod tests {
    use super::super::ledger::*;
    use super::*;
    use expect_test::expect;
    use proptest::prelude::*;
    use std::fmt::Write as _;

    #[test]
    fn only_the_listed_events_are_allowed() {
        let mut table = String::new();
        for state in State::ALL {
            for event in LifecycleEvent::ALL {
                if let Some(to) = transition(state, event) {
                    writeln!(table, "{state:?} {event:?} → {:?} {:?}", to.state, to.movements)
                        .unwrap();
                }
            }
        }
        expect![[r#"
            Queued Hold → Held [Hold]
            Queued Reject → Rejected []
            Queued Cancel → Cancelled []
            Queued Void → Voided []
            Held Cancel → Cancelled [Release]
            Held GiveWay → Queued [Release]
            Held Expire → Expired [Release]
            Held BeginExpiry → Expiring []
            Held Pay → Sold [Sell]
            Expiring Cancel → Cancelled [Release]
            Expiring Extend → Held []
            Expiring FinishExpiry → Expired [Release]
            Expiring Pay → Sold [Sell]
            Sold Refund → Refunded [Refund]
            Expired Revive → Sold [Hold, Sell]
            Cancelled Revive → Sold [Hold, Sell]
        "#]]
        .assert_eq(&table);
    }

    fn any_event() -> impl Strategy<Value = LifecycleEvent> {
        prop::sample::select(LifecycleEvent::ALL.to_vec())
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(5_000))]

        #[test]
        fn the_ledger_adds_up_after_any_sequence_of_events(
            events in prop::collection::vec(any_event(), 0..60),
            tickets in 1i64..5,
        ) {
            let mut state = State::Queued;
            let mut movements = Vec::new();
            let mut was_revived = false;
            for event in events {
                // `decide_payment` revives a reservation only once.
                if event == LifecycleEvent::Revive && was_revived {
                    continue;
                }
                let Some(to) = transition(state, event) else { continue };
                was_revived |= event == LifecycleEvent::Revive;
                state = to.state;
                movements.extend(to.movements.iter().map(|&movement| (movement, tickets)));
                prop_assert_eq!(invariant_movements_fit_state(state, &movements), Ok(()));
                let granted = std::iter::once((LedgerKind::Grant, tickets));
                let totals = add_up_movements(granted.chain(movements.iter().copied()));
                prop_assert_eq!(invariant_pool(&totals), Ok(()));
                let reservations = [(state, tickets)];
                prop_assert_eq!(invariant_reservations_match_ledger(&totals, reservations), Ok(()));
            }
        }
    }
}
