//! The bounds to search, and the mutants that the search must detect. The small bounds take
//! seconds, and those of `--long` minutes. `QUOTA_MODEL_SCALE=1` raises either, and
//! `QUOTA_MODEL_SCALE=2` once more (hours).

use std::time::Instant;

use super::{
    search::{Counterexample, SearchOrder, search},
    state::{ModelBounds, RegionBounds},
};
use crate::mutant::{Mutant, with_mutant};
use test_size::small_or_full;

/// A region that only holds and sells.
pub(super) const SELLER: RegionBounds = RegionBounds {
    holds: 3,
    releases: 0,
    refunds: 0,
    returns: 0,
    reports: false,
    late_reports: 0,
    backups: 0,
    restores: 0,
    failovers: 0,
    losses: 0,
    continuations: 0,
};

/// A region in which everything happens except accidents.
pub(super) const TRADER: RegionBounds =
    RegionBounds { holds: 2, releases: 1, refunds: 1, returns: 1, ..SELLER };

pub(super) fn scale() -> u32 {
    std::env::var("QUOTA_MODEL_SCALE").ok().and_then(|scale| scale.parse().ok()).unwrap_or(0)
}

pub(super) fn bounds(total: u32, regions: &[RegionBounds]) -> ModelBounds {
    ModelBounds {
        total,
        has_seats: false,
        regions: regions.to_vec(),
        total_changes: 0,
        arbiter_restores: 0,
        unknown_incarnation: false,
        drop_useless_messages: true,
    }
}

fn describe(found: &Counterexample) -> String {
    let steps = found.steps.iter().map(|(region, step)| format!("  {region}: {step:?}\n"));
    format!("{}\n{}{}", found.violation.0, steps.collect::<String>(), found.state)
}

pub(super) fn expect_no_violation(bounds: &ModelBounds) {
    let began = Instant::now();
    match search(bounds, SearchOrder::DepthFirst) {
        Ok(size) => println!("{size:?} in {:.1} s", began.elapsed().as_secs_f32()),
        Err(found) => panic!("{}", describe(&found)),
    }
}

#[test]
fn two_regions_sell_three_tickets() {
    let more = scale();
    let trader = RegionBounds {
        holds: 3 + more,
        releases: 1 + more,
        refunds: 1 + more,
        returns: 2 + more,
        ..TRADER
    };
    expect_no_violation(&bounds(3, &[trader; 2]));
}

#[test]
fn two_regions_sell_four_tickets() {
    let trader = RegionBounds { holds: 3 + scale(), returns: 2, ..TRADER };
    expect_no_violation(&bounds(4, &[trader; 2]));
}

#[test]
fn three_regions_sell_three_tickets() {
    let more = scale();
    let trader = RegionBounds { holds: 1 + more, releases: more, refunds: 1, ..TRADER };
    expect_no_violation(&bounds(3, &[trader; 3]));
}

#[test]
fn the_invariants_hold_when_totals_change() {
    let more = scale();
    let trader = RegionBounds { holds: 2 + more, releases: more, returns: 2, ..TRADER };
    let bounds = ModelBounds { total_changes: 2 + more, ..bounds(3, &[trader; 2]) };
    expect_no_violation(&bounds);
}

#[test]
fn the_invariants_hold_when_databases_fail_over() {
    let more = scale();
    let first = RegionBounds {
        holds: small_or_full(1, 2),
        releases: more,
        refunds: more,
        failovers: 2,
        reports: true,
        late_reports: 1,
        ..TRADER
    };
    let other = RegionBounds { holds: 1 + more, ..SELLER };
    expect_no_violation(&bounds(small_or_full(2, 3), &[first, other]));
}

#[test]
fn backups_are_restored() {
    let more = scale();
    let first = RegionBounds {
        holds: small_or_full(1, 2),
        backups: 1,
        restores: 1,
        releases: more,
        refunds: 0,
        reports: true,
        failovers: more,
        late_reports: more as usize,
        ..TRADER
    };
    let other = RegionBounds { holds: small_or_full(1, 2), ..SELLER };
    expect_no_violation(&bounds(small_or_full(2, 3), &[first, other]));
}

#[test]
fn backups_are_restored_after_refunds_and_late_reports() {
    let more = scale();
    let first = RegionBounds {
        holds: small_or_full(1, 2),
        refunds: 1,
        backups: 1,
        restores: 1,
        reports: true,
        late_reports: 1,
        returns: more,
        ..SELLER
    };
    let other = RegionBounds { holds: 1 + more, ..SELLER };
    expect_no_violation(&bounds(small_or_full(2, 3), &[first, other]));
}

#[test]
fn regions_are_written_off() {
    let more = scale();
    let first = RegionBounds {
        holds: small_or_full(1, 2),
        losses: 2,
        failovers: more,
        releases: more,
        reports: true,
        late_reports: more as usize,
        ..TRADER
    };
    let other = RegionBounds { holds: 1 + more, ..SELLER };
    expect_no_violation(&bounds(small_or_full(2, 3), &[first, other]));
}

#[test]
fn backups_are_restored_after_a_write_off() {
    let more = scale();
    let first = RegionBounds {
        holds: 1 + more,
        returns: 1,
        losses: 1,
        backups: 1,
        restores: 1,
        refunds: more,
        reports: true,
        ..SELLER
    };
    let other = RegionBounds { holds: 1 + more, ..SELLER };
    expect_no_violation(&bounds(small_or_full(1, 3), &[first, other]));
}

#[test]
fn one_of_three_regions_has_accidents() {
    let more = scale();
    let first = RegionBounds {
        holds: 1,
        returns: 1,
        failovers: more,
        losses: 1,
        reports: true,
        refunds: more,
        ..SELLER
    };
    let other = RegionBounds { holds: 1, ..SELLER };
    expect_no_violation(&bounds(small_or_full(2, 4), &[first, other, other]));
}

/// Bounds with restored arbiters. All messages are kept: the arbiters reuse the epochs since their
/// backup, so an epoch alone does not show that a message is old.
pub(super) fn arbiters_restored(
    total: u32,
    arbiter_restores: u32,
    regions: &[RegionBounds],
) -> ModelBounds {
    ModelBounds { arbiter_restores, drop_useless_messages: false, ..bounds(total, regions) }
}

/// Bounds with arbiters restored twice, also by an operator who does not know of the first time.
pub(super) fn arbiters_restored_twice(regions: &[RegionBounds]) -> ModelBounds {
    ModelBounds { unknown_incarnation: true, ..arbiters_restored(1, 2, regions) }
}

#[test]
fn arbiters_are_restored() {
    let more = scale();
    let first = RegionBounds {
        holds: 1 + more,
        returns: 1,
        failovers: small_or_full(0, 1),
        reports: more > 0,
        ..SELLER
    };
    let other = RegionBounds { holds: 1, returns: more, ..SELLER };
    expect_no_violation(&arbiters_restored(1 + more, 1, &[first, other]));
}

#[test]
fn arbiters_are_restored_from_before_a_write_off() {
    let more = scale();
    let first = RegionBounds { holds: 1, returns: more, losses: 1 + more, ..SELLER };
    let other = RegionBounds { holds: 1, ..SELLER };
    expect_no_violation(&arbiters_restored(1 + more, 1, &[first, other]));
}

#[test]
fn arbiters_are_restored_twice() {
    let first = RegionBounds { holds: 1, returns: scale(), failovers: 1, ..SELLER };
    let others = vec![RegionBounds { holds: 1, ..SELLER }; scale() as usize];
    expect_no_violation(&arbiters_restored_twice(&[vec![first], others].concat()));
}

#[test]
fn arbiters_are_restored_twice_around_a_write_off() {
    let first = RegionBounds { holds: 1, returns: scale(), losses: 1, ..SELLER };
    expect_no_violation(&arbiters_restored_twice(&[first]));
}

/// Searches for the shortest counterexample with the defect enabled.
pub(super) fn expect_violation(mutant: Mutant, bounds: &ModelBounds) {
    match with_mutant(mutant, || search(bounds, SearchOrder::BreadthFirst)) {
        Ok(size) => panic!("{mutant:?} is not detected: {size:?}"),
        Err(found) => {
            println!("{mutant:?} after {} steps: {}", found.steps.len(), describe(&found));
        }
    }
}

#[test]
fn mutants_in_a_region_are_detected() {
    const ONE_SALE: RegionBounds = RegionBounds { holds: 1, ..SELLER };
    const ONE_RETURN: RegionBounds = RegionBounds { returns: 1, ..ONE_SALE };
    const ONE_LOSS: RegionBounds = RegionBounds { losses: 1, ..ONE_SALE };
    const OLD_BACKUP: RegionBounds = RegionBounds { backups: 1, restores: 1, ..ONE_RETURN };
    let mutants: [(Mutant, u32, &[RegionBounds]); 16] = [
        (Mutant::AddsGrantInsteadOfRaising, 2, &[SELLER]),
        (Mutant::AddsReturnInsteadOfRaising, 2, &[RegionBounds { returns: 1, ..SELLER }]),
        (Mutant::ReturnsHeldTickets, 2, &[RegionBounds { returns: 1, ..SELLER }]),
        (Mutant::ReportsReturnBeforeDebit, 1, &[ONE_RETURN, ONE_SALE]),
        (Mutant::SeizesSliceOfSilentRegion, 1, &[ONE_SALE, ONE_SALE]),
        (Mutant::GrantsToWrittenOffRegion, 1, &[RegionBounds { losses: 1, ..SELLER }]),
        (Mutant::AcceptsReturnOfOtherEpoch, 1, &[OLD_BACKUP, ONE_SALE]),
        (Mutant::SpendsBeforeRegistration, 1, &[OLD_BACKUP, ONE_SALE]),
        (Mutant::RegistersEmptyDatabaseAfterGrant, 1, &[ONE_LOSS]),
        (Mutant::RegistersDatabaseThatForgotReturn, 1, &[OLD_BACKUP, ONE_SALE]),
        (Mutant::RegistersWithOutdatedEpoch, 1, &[RegionBounds { failovers: 2, ..ONE_SALE }]),
        (
            Mutant::LowersFloor,
            1,
            &[RegionBounds {
                holds: 2,
                backups: 1,
                restores: 1,
                reports: true,
                late_reports: 1,
                ..SELLER
            }],
        ),
        (Mutant::IgnoresRefundsInWriteOff, 1, &[RegionBounds { refunds: 1, ..ONE_LOSS }]),
        (Mutant::RefundsOrderTwice, 2, &[RegionBounds { refunds: 2, ..SELLER }]),
        (Mutant::AdoptsSeedOfOtherDatabase, 1, &[RegionBounds { losses: 3, ..ONE_SALE }]),
        (Mutant::WritesOffWithoutFencing, 1, &[ONE_LOSS, ONE_SALE]),
    ];
    for (mutant, total, regions) in mutants {
        let bounds = bounds(total, regions);
        expect_violation(mutant, &ModelBounds { drop_useless_messages: false, ..bounds.clone() });
        // Within the same bounds, the correct protocol has no violation.
        expect_no_violation(&bounds);
    }
}

/// `arbiters_are_restored_twice` shows that the correct protocol has no violation.
#[test]
fn mutants_in_a_recovery_are_detected() {
    let bounds = arbiters_restored_twice(&[RegionBounds { holds: 1, ..SELLER }]);
    expect_violation(Mutant::RepeatsIncarnation, &bounds);
    expect_violation(Mutant::FollowsOutdatedArbiters, &bounds);
}
