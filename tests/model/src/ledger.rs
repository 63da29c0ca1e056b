//! Invariants of a region's ledger and reservations, one named function each.
//!
//! Every function recomputes its numbers from rows and trusts no counter that it does not check.

use region_api::wire::QuotaCounters;
use region_api::wire::ledger::LedgerKind;
use sale::allocate::TicketLimits;
use sale::reservation_state::ReservationState as State;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;

/// An invariant that does not hold.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct InvariantViolation {
    /// Name of the function that found it.
    pub invariant: &'static str,
    /// The numbers that contradict each other.
    pub detail: String,
}

fn require(
    invariant: &'static str,
    holds: bool,
    detail: impl FnOnce() -> String,
) -> Result<(), InvariantViolation> {
    if holds { Ok(()) } else { Err(InvariantViolation { invariant, detail: detail() }) }
}

/// Adds up ledger rows, given as kind and number of tickets.
pub fn add_up_movements(rows: impl IntoIterator<Item = (LedgerKind, i64)>) -> QuotaCounters {
    let mut totals = QuotaCounters::default();
    let counts =
        |row: &(LedgerKind, i64)| !matches!(row.0, LedgerKind::Unseat | LedgerKind::Reseat);
    for (movement, tickets) in rows.into_iter().filter(counts) {
        *counter_of(&mut totals, movement) += tickets;
    }
    totals
}

/// The counter that a kind of movement adds to.
pub fn counter_of(counters: &mut QuotaCounters, movement: LedgerKind) -> &mut i64 {
    match movement {
        LedgerKind::Grant => &mut counters.granted,
        LedgerKind::Return => &mut counters.returned,
        LedgerKind::Hold => &mut counters.held_in,
        LedgerKind::Release => &mut counters.released,
        LedgerKind::Sell => &mut counters.sold,
        LedgerKind::Refund => &mut counters.refunded,
        LedgerKind::Unseat | LedgerKind::Reseat => panic!("a change of seats has no counter"),
    }
}

fn all_counters(totals: &QuotaCounters) -> [i64; 6] {
    let QuotaCounters { granted, returned, held_in, released, sold, refunded } = *totals;
    [granted, returned, held_in, released, sold, refunded]
}

/// No number of tickets is negative, and no more tickets are refunded than sold.
pub fn invariant_pool(totals: &QuotaCounters) -> Result<(), InvariantViolation> {
    let holds = totals.available() >= 0
        && totals.held() >= 0
        && totals.refunded <= totals.sold
        && all_counters(totals).iter().all(|&tickets| tickets >= 0);
    require("invariant_pool", holds, || {
        format!("available {}, held {}, {totals:?}", totals.available(), totals.held())
    })
}

/// No cumulative column ever decreases.
pub fn invariant_only_grows(
    before: &QuotaCounters,
    after: &QuotaCounters,
) -> Result<(), InvariantViolation> {
    let grows = all_counters(before).iter().zip(all_counters(after)).all(|(&old, new)| old <= new);
    require("invariant_only_grows", grows, || format!("before {before:?}, after {after:?}"))
}

/// No more tickets are held and sold than the region has, and it has no more than `total` exist.
pub fn invariant_no_oversell(total: i64, totals: &QuotaCounters) -> Result<(), InvariantViolation> {
    let held_or_sold = totals.held() + totals.sold - totals.refunded;
    let in_region = totals.granted - totals.returned;
    require("invariant_no_oversell", held_or_sold <= in_region && in_region <= total, || {
        format!("{held_or_sold} held or sold, {in_region} in the region, {total} in all")
    })
}

/// The counters equal the ledger. `sales_to_roll_up`: sold tickets that are in the ledger and not
/// yet in the counter `sold`.
pub fn invariant_counters_match_ledger(
    counters: &QuotaCounters,
    sales_to_roll_up: i64,
    ledger: &QuotaCounters,
) -> Result<(), InvariantViolation> {
    let expected = QuotaCounters { sold: ledger.sold - sales_to_roll_up, ..*ledger };
    require("invariant_counters_match_ledger", *counters == expected, || {
        format!("counters {counters:?}, ledger {ledger:?}, {sales_to_roll_up} sales to roll up")
    })
}

/// The reservations of one pool, given as state and tickets, hold and own what the ledger says.
pub fn invariant_reservations_match_ledger(
    ledger: &QuotaCounters,
    reservations: impl IntoIterator<Item = (State, i64)>,
) -> Result<(), InvariantViolation> {
    let (mut held, mut sold, mut refunded) = (0, 0, 0);
    for (state, tickets) in reservations {
        match state {
            State::Held | State::Expiring => held += tickets,
            State::Sold => sold += tickets,
            State::Refunded => refunded += tickets,
            _ => {}
        }
    }
    let holds = held == ledger.held()
        && sold == ledger.sold - ledger.refunded
        && refunded == ledger.refunded;
    require("invariant_reservations_match_ledger", holds, || {
        format!("reservations: held {held}, sold {sold}, refunded {refunded}; {ledger:?}")
    })
}

/// The ledger rows of one reservation, in order, are possible and lead to its state.
pub fn invariant_movements_fit_state(
    state: State,
    movements: &[(LedgerKind, i64)],
) -> Result<(), InvariantViolation> {
    use LedgerKind::{Hold, Refund, Release, Sell};
    // A hold that gave way may have had another quantity.
    let mut rest = movements;
    while let [(Hold, held), (Release, released), later @ ..] = rest
        && held == released
    {
        rest = later;
    }

    let kinds: Vec<LedgerKind> = rest.iter().map(|(kind, _)| *kind).collect();
    let fits = match state {
        State::Queued | State::Rejected | State::Voided | State::Cancelled => kinds.is_empty(),
        State::Held | State::Expiring => kinds == [Hold],
        State::Expired => kinds.is_empty() && !movements.is_empty(),
        State::Sold => kinds == [Hold, Sell],
        State::Refunded => kinds == [Hold, Sell, Refund],
    };
    let same_tickets = movements.iter().all(|(_, tickets)| *tickets > 0)
        && rest.iter().all(|(_, tickets)| *tickets == rest[0].1);
    require("invariant_movements_fit_state", fits && same_tickets, || {
        format!("{} after {movements:?}", state.as_str())
    })
}

/// No owner holds and owns more than `limit` tickets. Reservations are given as owner (a user or an
/// identity), tickets and state.
pub fn invariant_within_limit<Owner: Ord + Debug>(
    limit: u16,
    reservations: impl IntoIterator<Item = (Owner, i64, State)>,
) -> Result<(), InvariantViolation> {
    let mut owned: BTreeMap<Owner, i64> = BTreeMap::new();
    for (owner, tickets, state) in reservations {
        if state.is_hold() || state == State::Sold {
            *owned.entry(owner).or_default() += tickets;
        }
    }
    let over = owned.iter().find(|&(_, &tickets)| tickets > i64::from(limit));
    require("invariant_within_limit", over.is_none(), || format!("{over:?}, at most {limit}"))
}

/// No order has more tickets than allowed, and none is empty.
pub fn invariant_within_order(
    limits: &TicketLimits,
    tickets: i64,
) -> Result<(), InvariantViolation> {
    let holds = (1..=i64::from(limits.per_order)).contains(&tickets);
    require("invariant_within_order", holds, || {
        format!("{tickets} tickets in one order, at most {}", limits.per_order)
    })
}

/// No user has two active reservations. Takes the users of all active ones.
pub fn invariant_one_active<User: Ord + Debug>(
    users: impl IntoIterator<Item = User>,
) -> Result<(), InvariantViolation> {
    let mut seen = BTreeSet::new();
    let twice = users.into_iter().find_map(|user| seen.replace(user));
    require("invariant_one_active", twice.is_none(), || format!("{twice:?}"))
}

/// A sold reservation keeps the money of exactly one payment, any other of none. `payments_kept`:
/// payments that succeeded and are neither refunded nor about to be.
pub fn invariant_one_payment_kept(
    state: State,
    payments_kept: usize,
) -> Result<(), InvariantViolation> {
    let expected = usize::from(state == State::Sold);
    require("invariant_one_payment_kept", payments_kept == expected, || {
        format!("{} with {payments_kept} payments kept", state.as_str())
    })
}

/// Each invariant accepts correct books and names itself for every single corruption.
#[cfg(test)]
mod tests {
    use super::*;
    use LedgerKind::{Grant, Hold, Refund, Release, Return, Sell};

    const GOOD: QuotaCounters =
        QuotaCounters { granted: 10, returned: 1, held_in: 8, released: 2, sold: 4, refunded: 1 };

    fn assert_violates(invariant: &str, found: Result<(), InvariantViolation>) {
        assert_eq!(found.map_err(|violation| violation.invariant), Err(invariant));
    }

    #[test]
    fn impossible_ticket_numbers_of_a_pool_are_found() {
        assert_eq!((GOOD.available(), GOOD.held()), (4, 2));
        assert_eq!(invariant_pool(&GOOD), Ok(()));
        for wrong in [
            QuotaCounters { granted: 5, ..GOOD },
            QuotaCounters { returned: 6, ..GOOD },
            QuotaCounters { held_in: 13, ..GOOD },
            QuotaCounters { released: 5, ..GOOD },
            QuotaCounters { sold: 7, ..GOOD },
            QuotaCounters { refunded: 5, ..GOOD },
            QuotaCounters { returned: -1, ..GOOD },
        ] {
            assert_violates("invariant_pool", invariant_pool(&wrong));
        }
    }

    #[test]
    fn a_column_that_decreased_is_found() {
        assert_eq!(invariant_only_grows(&GOOD, &GOOD), Ok(()));
        for movement in [Grant, Return, Hold, Release, Sell, Refund] {
            let mut lower = GOOD;
            *counter_of(&mut lower, movement) -= 1;
            assert_violates("invariant_only_grows", invariant_only_grows(&GOOD, &lower));
            assert_eq!(invariant_only_grows(&lower, &GOOD), Ok(()));
        }
    }

    #[test]
    fn an_oversell_of_the_region_or_of_the_concert_is_found() {
        assert_eq!(invariant_no_oversell(10, &GOOD), Ok(()));
        assert_violates("invariant_no_oversell", invariant_no_oversell(8, &GOOD));
        let over = QuotaCounters { sold: 10, held_in: 14, ..GOOD };
        assert_violates("invariant_no_oversell", invariant_no_oversell(10, &over));
    }

    #[test]
    fn counters_and_reservations_that_differ_from_the_ledger_are_found() {
        let rows =
            [(Grant, 10), (Return, 1), (Hold, 5), (Hold, 3), (Release, 2), (Sell, 4), (Refund, 1)];
        let ledger = add_up_movements(rows);
        assert_eq!(ledger, GOOD);
        let counters = QuotaCounters { sold: 1, ..GOOD };
        assert_eq!(invariant_counters_match_ledger(&counters, 3, &ledger), Ok(()));
        for (counters, sales_to_roll_up) in
            [(counters, 2), (GOOD, 3), (QuotaCounters { held_in: 9, ..counters }, 3)]
        {
            let found = invariant_counters_match_ledger(&counters, sales_to_roll_up, &ledger);
            assert_violates("invariant_counters_match_ledger", found);
        }
        let reservations = [
            (State::Held, 1),
            (State::Expiring, 1),
            (State::Sold, 3),
            (State::Refunded, 1),
            (State::Expired, 2),
        ];
        assert_eq!(invariant_reservations_match_ledger(&ledger, reservations), Ok(()));
        for index in 0..reservations.len() - 1 {
            let mut wrong = reservations;
            wrong[index].1 += 1;
            let found = invariant_reservations_match_ledger(&ledger, wrong);
            assert_violates("invariant_reservations_match_ledger", found);
        }
    }

    #[test]
    fn ledger_rows_that_contradict_a_reservation_are_found() {
        let check = |state, kinds: &[LedgerKind]| {
            let rows: Vec<(LedgerKind, i64)> = kinds.iter().map(|&kind| (kind, 2)).collect();
            invariant_movements_fit_state(state, &rows)
        };
        for (state, kinds) in [
            (State::Cancelled, &[][..]),
            (State::Cancelled, &[Hold, Release]),
            (State::Expiring, &[Hold]),
            (State::Queued, &[Hold, Release]),
            (State::Held, &[Hold, Release, Hold]),
            (State::Sold, &[Hold, Release, Hold, Sell]),
            (State::Refunded, &[Hold, Release, Hold, Sell, Refund]),
        ] {
            assert_eq!(check(state, kinds), Ok(()), "{state:?} {kinds:?}");
        }
        for (state, kinds) in [
            (State::Rejected, &[Hold][..]),
            (State::Held, &[]),
            (State::Held, &[Hold, Hold, Release]),
            (State::Expired, &[Hold]),
            (State::Sold, &[Sell]),
            (State::Sold, &[Hold, Release, Release, Hold, Sell]),
            (State::Refunded, &[Hold, Sell]),
        ] {
            assert_violates("invariant_movements_fit_state", check(state, kinds));
        }
        for rows in [[(Hold, 2), (Sell, 1)], [(Hold, 0), (Sell, 0)]] {
            let found = invariant_movements_fit_state(State::Sold, &rows);
            assert_violates("invariant_movements_fit_state", found);
        }
    }

    #[test]
    fn exceeded_limits_and_second_reservations_are_found() {
        let rows = [
            ("a", 2, State::Sold),
            ("a", 2, State::Held),
            ("b", 4, State::Expiring),
            ("a", 9, State::Expired),
        ];
        assert_eq!(invariant_within_limit(4, rows), Ok(()));
        assert_violates("invariant_within_limit", invariant_within_limit(3, rows));
        let limits = TicketLimits { per_order: 4, per_person: 6, per_identity: None };
        assert_eq!(invariant_within_order(&limits, 4), Ok(()));
        for tickets in [0, 5] {
            let found = invariant_within_order(&limits, tickets);
            assert_violates("invariant_within_order", found);
        }
        assert_eq!(invariant_one_active(["a", "b"]), Ok(()));
        assert_violates("invariant_one_active", invariant_one_active(["a", "b", "a"]));
    }

    #[test]
    fn money_kept_twice_or_without_tickets_is_found() {
        assert_eq!(invariant_one_payment_kept(State::Sold, 1), Ok(()));
        assert_eq!(invariant_one_payment_kept(State::Expired, 0), Ok(()));
        for (state, kept) in [(State::Sold, 0), (State::Sold, 2), (State::Expired, 1)] {
            let found = invariant_one_payment_kept(state, kept);
            assert_violates("invariant_one_payment_kept", found);
        }
    }
}
