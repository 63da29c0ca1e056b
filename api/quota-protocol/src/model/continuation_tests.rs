//! The bounds to search with continuations, and the mutants that the search must detect.

use super::{
    state::{ModelBounds, RegionBounds},
    tests::{SELLER, arbiters_restored, bounds, expect_no_violation, expect_violation, scale},
};
use crate::mutant::Mutant;

const ONE_SALE: RegionBounds = RegionBounds { holds: 1, ..SELLER };
const CONTINUED: RegionBounds = RegionBounds { continuations: 1, ..ONE_SALE };
const RESTORED: RegionBounds = RegionBounds { backups: 1, restores: 1, ..CONTINUED };

#[test]
fn a_continuation_keeps_no_ticket_that_was_given_back_to_another_region() {
    let first = RegionBounds { releases: 1, refunds: 1, returns: 1, ..RESTORED };
    for has_seats in [false, true] {
        let bounds = ModelBounds { has_seats, ..bounds(1 + scale(), &[first, ONE_SALE]) };
        expect_no_violation(&bounds);
        expect_violation(Mutant::ContinuesWithReturnedTickets, &bounds);
    }
}

#[test]
fn a_continuation_keeps_copied_sales_and_frees_the_others() {
    let first = RegionBounds { reports: true, holds: 1 + scale(), ..RESTORED };
    for has_seats in [false, true] {
        expect_no_violation(&ModelBounds { has_seats, ..bounds(2, &[first]) });
    }
}

#[test]
fn a_continuation_is_repeated_after_a_failover() {
    let first = RegionBounds { continuations: 2, failovers: 1, returns: 1, ..ONE_SALE };
    expect_no_violation(&bounds(1 + scale(), &[first, ONE_SALE]));
}

#[test]
fn arbiters_are_restored_around_a_continuation() {
    let first = RegionBounds { holds: scale(), ..CONTINUED };
    let bounds = arbiters_restored(1, 1, &[first, ONE_SALE]);
    expect_no_violation(&bounds);
    expect_violation(Mutant::ContinuesWithLowerGrant, &bounds);
    expect_no_violation(&ModelBounds { has_seats: true, ..bounds });
}
