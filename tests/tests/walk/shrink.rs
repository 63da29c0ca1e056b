//! Shortens failed walks: runs them again without some steps, and keeps the shortest that breaks
//! the same rule. A failure that depends on a race or on the luck of a draw may stay longer.

use crate::plan::WalkPlan;
use crate::walk::WalkReport;
use crate::wave::{WAVE_SIZE, WalkCluster};
use std::collections::VecDeque;
use std::time::{Duration, Instant};

/// No wave begins after this time.
const SHRINKING_MAX: Duration = Duration::from_mins(5);

/// Returns the shortest walk that was found for each broken rule.
pub(crate) async fn shortest_failures(
    cluster: &mut WalkCluster,
    mut failures: Vec<WalkReport>,
) -> Vec<WalkReport> {
    let rule = |report: &WalkReport| report.breach.as_ref().map(|breach| breach.rule);
    failures.sort_by_key(|report| (rule(report), report.taken.steps.len()));
    failures.dedup_by_key(|report| rule(report));

    let untried = failures.iter().map(|report| shorter_plans(&report.taken));
    let (begun, mut untried) = (Instant::now(), Vec::from_iter(untried));
    while begun.elapsed() < SHRINKING_MAX {
        // The failures take turns at the places of a wave.
        let turns = (0..WAVE_SIZE).flat_map(|_| 0..failures.len());
        let candidates = turns.filter_map(|at| Some((at, untried[at].pop_front()?)));
        let (origins, plans): (Vec<_>, Vec<_>) = candidates.take(WAVE_SIZE).unzip();
        if plans.is_empty() {
            break;
        }

        for (at, report) in origins.into_iter().zip(cluster.run(plans).await) {
            let best = &mut failures[at];
            if rule(&report) == rule(best) && report.taken.steps.len() < best.taken.steps.len() {
                untried[at] = shorter_plans(&report.taken);
                *best = report;
            }
        }
    }
    failures
}

/// The plan without each half, each quarter and so on, down to single steps.
fn shorter_plans(plan: &WalkPlan) -> VecDeque<WalkPlan> {
    let (mut plans, mut size) = (VecDeque::new(), plan.steps.len());
    while size > 1 {
        size = size.div_ceil(2);
        for first in (0..plan.steps.len()).step_by(size) {
            let mut shorter = plan.clone();
            shorter.steps.drain(first..plan.steps.len().min(first + size));
            plans.push_back(shorter);
        }
    }
    plans
}
