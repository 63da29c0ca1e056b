//! The end of `ops test`: the slowest tests, the failed ones with their logs, and the counts.

use super::nextest::{FinishedTest, TestCounts};
use anyhow::Result;
use local::servers::test_logs::TestRunLogs;
use operator::{CommandContext, CommandFailure, output};
use serde::Serialize;
use std::path::PathBuf;
use std::time::Duration;

/// Length of the list of the slowest tests.
const SLOWEST: usize = 10;

#[derive(Default, Serialize)]
pub(super) struct TestRunReport {
    passed: usize,
    failed: usize,
    pub(super) failed_steps: Vec<&'static str>,
    elapsed_ms: u128,
    slowest: Vec<FinishedTest>,
    failed_tests: Vec<FailedTest>,
}

#[derive(Serialize)]
struct FailedTest {
    #[serde(flatten)]
    test: FinishedTest,
    logs: Vec<PathBuf>,
}

impl TestRunReport {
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
    pub(super) fn finish(mut self, context: &CommandContext, elapsed: Duration) -> Result<()> {
        self.elapsed_ms = elapsed.as_millis();
        self.print_tests();
        output::note(format_args!("in {:.0} s", elapsed.as_secs_f64()));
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

    fn print_tests(&self) {
        if !self.slowest.is_empty() {
            output::note("== slowest tests");
        }
        for test in &self.slowest {
            let seconds = test.elapsed_ms as f64 / 1e3;
            output::note(format_args!("{seconds:7.1} s  {} {}", test.program, test.name));
        }
        for FailedTest { test, logs } in &self.failed_tests {
            output::note(format_args!("== failed: {} {}", test.program, test.name));
            for log in logs {
                output::note(format_args!("   {}", log.display()));
            }
        }
    }
}
