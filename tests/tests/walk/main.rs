//! A seeded random walk over all features, which checks that everybody gets what they are owed.
//! `docs/development/walk.md` explains how to run it, and how to add a step.
//!
//! A seed gives a [`plan`]. A [`walk`] takes its [`steps`], and compares the answers with its
//! [`model`]. The walks of a [`wave`] run at once, and share the cluster and its faults.

#![allow(clippy::unwrap_used, reason = "a test")]

mod breach;
mod clients;
mod days;
mod model;
mod plan;
mod revenue;
mod setup;
mod shrink;
mod steps;
mod stock;
mod walk;
mod wave;

use plan::WalkPlan;
use test_size::small_or_full;
use wave::WalkCluster;

/// With this many seeds, a kind of step that none has taken is a mistake in the walk.
const SEEDS_FOR_ALL_STEPS: usize = 100;

fn chosen_seeds() -> Vec<u64> {
    let default = small_or_full("1-12", "1-200");
    let text = std::env::var("BOXOFFICE_WALK_SEEDS").unwrap_or_else(|_| default.to_owned());
    let range = |part: &str| {
        let (first, last) = part.split_once('-').unwrap_or((part, part));
        Some(first.parse().ok()?..=last.parse().ok()?).filter(|range| !range.is_empty())
    };
    let ranges = text.split(',').map(range);
    ranges.flat_map(|it| it.expect("BOXOFFICE_WALK_SEEDS must be like 7,20-29")).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn everybody_gets_what_they_are_owed() {
    let seeds = chosen_seeds();
    let may_shrink = std::env::var_os("BOXOFFICE_WALK_NO_SHRINK").is_none();
    let mut cluster = WalkCluster::start(small_or_full(false, true)).await;

    let mut reports = cluster.run(seeds.iter().copied().map(WalkPlan::of_seed).collect()).await;
    let mut taken = Vec::from_iter(steps::STEP_KINDS.iter().map(|kind| {
        let steps = reports.iter().flat_map(|report| &report.taken.steps);
        (kind.name, steps.filter(|step| step.kind.name == kind.name).count())
    }));
    taken.push(("leave_and_come_back", reports.iter().filter(|it| it.has_leaver).count()));
    eprintln!("steps of {} seeds: {taken:?}", seeds.len());
    let verified = cluster.verify().await.inspect_err(|breach| eprintln!("{breach}"));

    reports.retain(|report| report.breach.is_some());
    reports.iter().for_each(|report| eprintln!("{report}"));
    let failed = Vec::from_iter(reports.iter().map(|report| report.taken.seed.to_string()));
    if may_shrink {
        for report in shrink::shortest_failures(&mut cluster, reports).await {
            eprintln!("shortest steps of {report}");
        }
    }
    assert!(failed.is_empty(), "these seeds failed: BOXOFFICE_WALK_SEEDS={}", failed.join(","));
    assert!(verified.is_ok(), "verify failed");
    let took_all = taken.iter().all(|(_, count)| *count > 0);
    assert!(took_all || seeds.len() < SEEDS_FOR_ALL_STEPS, "a kind of step was never taken");
}
