//! The seeds that the tests run. A failed test names the seed;
//! `simulate-quota --first-seed SEED --trace` shows what happens in it.

use std::ops::Range;

use quota_simulator::{LimitDefect, SimulationSettings, run, run_twice};
use test_size::small_or_full;

fn expect_no_problems(settings: SimulationSettings, seeds: Range<u64>) {
    let count = seeds.end - seeds.start;
    let mut sales = 0;
    for seed in seeds {
        // A second run only shows that runs are repeatable, for which a sample is enough.
        let is_repeated = seed.is_multiple_of(10);
        let result =
            if is_repeated { run_twice(settings, seed) } else { run(settings, seed, false) };
        assert!(result.problems.is_empty(), "seed {seed}, {settings:?}: {:#?}", result.problems);
        sales += result.sales;
    }
    let expected = count * u64::from(settings.tickets) / 4;
    assert!(sales > expected, "only {sales} sales in {count} runs");
}

#[test]
fn different_seeds_give_different_runs() {
    let hash = |seed| run_twice(SimulationSettings::default(), seed).hash;
    assert_ne!(hash(1), hash(2));
}

/// The runs can fail: without the checks, people exceed their limits.
#[test]
fn a_defect_in_the_limit_checks_is_found() {
    for (defect, seeds) in [(LimitDefect::AsksNobody, 3), (LimitDefect::StoresNoQuestions, 60)] {
        let settings = SimulationSettings { limit_defect: Some(defect), ..Default::default() };
        let mut problems = (0..seeds).flat_map(|seed| run(settings, seed, false).problems);
        assert!(problems.any(|problem| problem.starts_with("limits:")), "{defect:?}");
    }
}

#[test]
fn three_regions_seeds_0_to_249() {
    expect_no_problems(SimulationSettings::default(), 0..small_or_full(25, 250));
}

#[test]
fn three_regions_seeds_250_to_499() {
    expect_no_problems(SimulationSettings::default(), 250..small_or_full(275, 500));
}

#[test]
fn eight_regions() {
    let settings =
        SimulationSettings { regions: 8, tickets: 200, chaos_ms: 20_000, ..Default::default() };
    expect_no_problems(settings, 10_000..small_or_full(10_008, 10_060));
}

#[test]
fn two_regions_with_few_tickets() {
    let settings =
        SimulationSettings { regions: 2, tickets: 7, chaos_ms: 40_000, ..Default::default() };
    expect_no_problems(settings, 20_000..small_or_full(20_020, 20_150));
}
