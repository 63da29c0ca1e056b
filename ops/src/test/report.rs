//! The end of `ops test`: the failed tests with their logs, and the counts.

use super::nextest::{FinishedTest, TestCounts};
use anyhow::Result;
use cluster::{CommandContext, CommandFailure, output};
use local::servers::test_logs::TestRunLogs;
use serde::Serialize;
use std::path::PathBuf;
use std::time::Duration;

#[derive(Default, Serialize)]
pub(super) struct TestRunReport {
    passed: usize,
    failed: usize,
    pub(super) failed_steps: Vec<&'static str>,
    elapsed_ms: u128,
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
        tests: Vec<FinishedTest>,
        logs: &TestRunLogs,
    ) {
        (self.passed, self.failed) = (counts.passed, counts.failed);
        for test in tests.into_iter().filter(|test| !test.passed) {
            let logs = logs.of_test(&test.program, &test.name);
            self.failed_tests.push(FailedTest { test, logs });
        }
    }

    /// Prints the report. Returns an error if anything failed.
    pub(super) fn finish(mut self, context: &CommandContext, elapsed: Duration) -> Result<()> {
        self.elapsed_ms = elapsed.as_millis();
        self.print_failed();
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
