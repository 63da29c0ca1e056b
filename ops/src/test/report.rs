//! The end of `ops test`: the slowest and costliest tests, lanes and phases, the failed tests with
//! their logs, and the counts.

use super::costs::TestRunCosts;
use super::lanes::TestLane;
use super::nextest::{FinishedTest, TestCounts};
use super::phases::{PhaseTimer, TestRunPhase};
use anyhow::Result;
use local::servers::test_logs::TestRunLogs;
use operator::{CommandContext, CommandFailure, output};
use serde::Serialize;
use std::path::PathBuf;

/// Length of the list of the slowest tests.
const SLOWEST: usize = 10;

#[derive(Default, Serialize)]
pub(super) struct TestRunReport {
    passed: usize,
    failed: usize,
    pub(super) failed_steps: Vec<&'static str>,
    elapsed_ms: u128,
    idle_percent: Option<u64>,
    pub(super) phases: Vec<TestRunPhase>,
    pub(super) lanes: Vec<TestLane>,
    slowest: Vec<FinishedTest>,
    #[serde(flatten)]
    pub(super) costs: TestRunCosts,
    failed_tests: Vec<FailedTest>,
}

#[derive(Serialize)]
struct FailedTest {
    #[serde(flatten)]
    test: FinishedTest,
    logs: Vec<PathBuf>,
}

impl TestRunReport {
    /// Runs `work` as a phase.
    pub(super) fn measure<T>(&mut self, name: &'static str, work: impl FnOnce() -> T) -> T {
        let timer = PhaseTimer::start();
        let result = work();
        self.phases.push(timer.finish(name));
        result
    }

    pub(super) fn add_tests(
        &mut self,
        counts: TestCounts,
        mut tests: Vec<FinishedTest>,
        logs: &TestRunLogs,
    ) {
        (self.passed, self.failed) = (counts.passed, counts.failed);
        for test in tests.iter().filter(|test| !test.passed) {
            let logs = logs.of_test(&test.program, &test.name);
            self.failed_tests.push(FailedTest { test: test.clone(), logs });
        }

        tests.sort_by_key(|test| std::cmp::Reverse(test.elapsed_ms));
        tests.truncate(SLOWEST);
        self.slowest = tests;
    }

    /// Prints the report. Returns an error if anything failed.
    pub(super) fn finish(
        mut self,
        context: &CommandContext,
        whole_run: TestRunPhase,
    ) -> Result<()> {
        (self.elapsed_ms, self.idle_percent) =
            (whole_run.elapsed_ms.into(), whole_run.idle_percent);
        self.print_slowest();
        output::note(self.costs.text());
        if !self.lanes.is_empty() {
            output::note(self.budget_text(&whole_run));
        }
        self.print_failed();
        output::note(format_args!("in {:.0} s", seconds(whole_run.elapsed_ms)));
        if context.json {
            output::json(&self)?;
        } else {
            output::line(format_args!("{} passed, {} failed", self.passed, self.failed));
        }

        if self.failed > 0 {
            self.failed_steps.push("tests");
        }
        if self.failed_steps.is_empty() {
            return Ok(());
        }
        Err(CommandFailure::Check(format!("failed: {}", self.failed_steps.join(", "))).into())
    }

    fn print_slowest(&self) {
        if !self.slowest.is_empty() {
            output::note("== slowest tests");
        }
        for test in &self.slowest {
            let seconds = seconds(test.elapsed_ms);
            output::note(format_args!("{seconds:7.1} s  {} {}", test.program, test.name));
        }
    }

    fn budget_text(&self, whole_run: &TestRunPhase) -> String {
        let mut lines =
            vec![format!("{:19}{:>8}{:>10}{:>10}", "== lanes", "tests", "summed", "ended")];
        for TestLane { name, tests, summed_ms, ended_ms } in &self.lanes {
            let (summed_s, ended_s) = (seconds(*summed_ms), seconds(*ended_ms));
            lines.push(format!("   {name:16}{tests:8}{summed_s:8.0} s{ended_s:8.0} s"));
        }

        lines.push(format!("{:19}{:>8}{:>10}", "== phases", "time", "idle"));
        for TestRunPhase { name, elapsed_ms, idle_percent } in self.phases.iter().chain([whole_run])
        {
            let idle = idle_percent.map(|percent| format!("{percent:8} %")).unwrap_or_default();
            lines.push(format!("   {name:16}{:6.0} s{idle}", seconds(*elapsed_ms)));
        }
        lines.join("\n")
    }

    fn print_failed(&self) {
        for FailedTest { test, logs } in &self.failed_tests {
            output::note(format_args!("== failed: {} {}", test.program, test.name));
            for log in logs {
                output::note(format_args!("   {}", log.display()));
            }
            for line in &test.panic {
                output::note(format_args!("   | {line}"));
            }
        }
    }
}

fn seconds(time_ms: u64) -> f64 {
    time_ms as f64 / 1e3
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_budget_lists_lanes_and_phases() {
        let phase =
            |name, elapsed_ms, idle_percent| TestRunPhase { name, elapsed_ms, idle_percent };
        let lane =
            TestLane { name: "clusters".into(), tests: 57, summed_ms: 900_000, ended_ms: 480_000 };
        let report = TestRunReport {
            phases: vec![phase("lints", 1_900, None)],
            lanes: vec![lane],
            ..TestRunReport::default()
        };
        let expected = [
            "== lanes              tests    summed     ended",
            "   clusters              57     900 s     480 s",
            "== phases              time      idle",
            "   lints                2 s",
            "   whole run          600 s       7 %",
        ];
        assert_eq!(report.budget_text(&phase("whole run", 600_000, Some(7))), expected.join("\n"));
    }
}
