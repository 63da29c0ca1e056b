//! The bounds to search with numbered seats, and the mutants that the search must detect.

use super::{
    state::{ModelBounds, RegionBounds},
    tests::{
        SELLER, TRADER, arbiters_restored, arbiters_restored_twice, bounds, expect_no_violation,
        expect_violation, scale,
    },
};
use crate::mutant::Mutant;
use test_size::small_or_full;

/// A region that only takes grants.
const IDLE: RegionBounds = RegionBounds { holds: 0, ..SELLER };
const ONE_SALE: RegionBounds = RegionBounds { holds: 1, ..SELLER };

fn seated(bounds: ModelBounds) -> ModelBounds {
    ModelBounds { has_seats: true, ..bounds }
}

#[test]
fn two_regions_sell_three_seats() {
    let more = scale();
    let first =
        RegionBounds { holds: small_or_full(1, 2) + more, returns: small_or_full(1, 2), ..TRADER };
    let other = RegionBounds { returns: more, ..ONE_SALE };
    expect_no_violation(&seated(bounds(3, &[first, other])));
}

#[test]
fn seats_go_out_of_sale_and_come_back() {
    let region = RegionBounds { returns: 1 + scale(), ..ONE_SALE };
    expect_no_violation(&seated(ModelBounds { total_changes: 2, ..bounds(3, &[region, IDLE]) }));
}

#[test]
fn a_database_with_seats_fails_over() {
    let more = scale();
    let first = RegionBounds { returns: 2, failovers: 1, reports: true, holds: more, ..SELLER };
    expect_no_violation(&seated(bounds(small_or_full(2, 3), &[first])));
}

#[test]
fn a_backup_with_seats_is_restored() {
    let more = scale();
    let first = RegionBounds {
        returns: 1,
        backups: 1,
        restores: 1,
        refunds: more,
        reports: true,
        ..ONE_SALE
    };
    expect_no_violation(&seated(bounds(2 + more, &small_or_full(vec![first], vec![first, IDLE]))));
}

#[test]
fn a_region_with_seats_is_written_off_and_starts_again() {
    let more = scale();
    let first = RegionBounds {
        holds: small_or_full(1, 2),
        returns: 1,
        losses: 1 + more,
        refunds: more,
        reports: true,
        ..SELLER
    };
    expect_no_violation(&seated(bounds(small_or_full(2, 3), &[first])));
}

#[test]
fn arbiters_with_seats_are_restored() {
    let first = RegionBounds { returns: 1, holds: scale(), ..SELLER };
    expect_no_violation(&seated(arbiters_restored(2, 1, &[first, IDLE])));
}

#[test]
fn arbiters_with_seats_are_restored_around_a_write_off() {
    let first = RegionBounds { losses: 1, returns: scale(), ..ONE_SALE };
    expect_no_violation(&seated(arbiters_restored(small_or_full(1, 2), 1, &[first])));
}

#[test]
fn arbiters_with_seats_are_restored_twice() {
    let first = RegionBounds { returns: scale(), ..ONE_SALE };
    expect_no_violation(&seated(arbiters_restored_twice(&[first])));
}

#[test]
fn mutants_with_seats_are_detected() {
    let mutants = [
        (Mutant::TakesSeatsFromBeforeReturn, RegionBounds { returns: 1, ..IDLE }),
        (Mutant::BeginsSecondReturn, RegionBounds { returns: 2, ..IDLE }),
        (Mutant::WritesOffSoldSeat, RegionBounds { losses: 1, ..ONE_SALE }),
    ];
    for (mutant, region) in mutants {
        let bounds = seated(bounds(3, &[region]));
        expect_violation(mutant, &ModelBounds { drop_useless_messages: false, ..bounds.clone() });
        // Within the same bounds, the correct protocol has no violation.
        expect_no_violation(&bounds);
    }
}

/// `arbiters_with_seats_are_restored` shows that the correct protocol has no violation.
#[test]
fn a_recovery_that_keeps_undelivered_seats_is_detected() {
    let regions = [RegionBounds { returns: 1, ..IDLE }, IDLE];
    expect_violation(Mutant::RecoversUndeliveredGrant, &seated(arbiters_restored(2, 1, &regions)));
}
