//! Runs the tests with cargo-nextest, shows its progress and parses its results.

use anyhow::{Context as _, Result};
use cluster::output;
use local::servers::test_logs::TestRunLogs;
use serde::Serialize;
use starter::cargo::cargo_plugin;
use std::io::{BufRead as _, BufReader};
use std::path::Path;
use std::process::Stdio;

/// Options on which the parsers depend: one plain line for each test.
const OPTIONS: [&str; 4] =
    ["--color=never", "--status-level=pass", "--final-status-level=none", "--no-tests=fail"];
/// Variable with the number of tests that run at the same time.
const THREADS: &str = "NEXTEST_TEST_THREADS";
/// Nextest's exit code `NO_TESTS_RUN`.
const NO_TESTS_RUN: i32 = 4;
/// How much of a failed test's panics the report repeats.
const PANIC_LINES_MAX: usize = 10;

/// Number of passed and failed tests.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct TestCounts {
    pub(super) passed: usize,
    pub(super) failed: usize,
}

/// The result of one test.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub(super) struct FinishedTest {
    pub(super) program: String,
    pub(super) name: String,
    pub(super) passed: bool,
    pub(super) elapsed_ms: u64,
    /// The start of its output from the first panic on.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) panic: Vec<String>,
}

impl FinishedTest {
    /// Takes a line that follows the test's result.
    fn note_output(&mut self, line: &str) {
        let has_begun = !self.panic.is_empty() || line.contains(" panicked at ");
        if !self.passed && has_begun && self.panic.len() < PANIC_LINES_MAX {
            self.panic.push(format!("{:.400}", line.trim()));
        }
    }
}

pub(super) enum NextestOutcome {
    Finished(TestCounts, Vec<FinishedTest>),
    /// Nextest printed no summary, because the tests do not compile.
    NotBuilt,
    /// The selection contains no test.
    NoMatch,
}

/// Builds the tests and returns their number, or `None` if they do not compile.
pub(super) fn build(program: &Path, selection: &[&str]) -> Result<Option<usize>> {
    let mut command = cargo_plugin(program, ["nextest", "show-config", "test-groups"]);
    command.args(["--show-default", "--color=never"]).args(selection);
    let shown = command.stdout(Stdio::piped()).stderr(Stdio::inherit()).output();
    let shown = shown.context("running cargo nextest")?;
    Ok(shown.status.success().then(|| count_tests(&String::from_utf8_lossy(&shown.stdout))))
}

/// In the output of `show-config test-groups`, only the names of tests are indented this far.
fn count_tests(groups: &str) -> usize {
    groups.lines().filter(|line| line.len() - line.trim_start().len() == 10).count()
}

/// Runs the tests, and removes the logs of those that pass.
pub(super) fn run(
    program: &Path,
    selection: &[&str],
    logs: &TestRunLogs,
) -> Result<NextestOutcome> {
    output::note(format_args!("== cargo nextest run {}", selection.join(" ")));
    let mut command = cargo_plugin(program, ["nextest", "run"]);
    logs.collect_from(command.args(OPTIONS).args(selection));
    // Debian has the folder of servers such as HAProxy only in the `PATH` of root.
    command.env("PATH", std::env::var("PATH").unwrap_or_default() + ":/usr/sbin");
    if std::env::var_os(THREADS).is_none() {
        // Two for each core, because most tests wait for servers.
        let cores = std::thread::available_parallelism().context("counting the cores")?;
        command.env(THREADS, (2 * cores.get()).to_string());
    }
    let mut child = command.stderr(Stdio::piped()).spawn().context("running cargo nextest")?;

    let (mut counts, mut tests) = (None, Vec::<FinishedTest>::new());
    let stderr = child.stderr.take().context("nextest has no output")?;
    for line in BufReader::new(stderr).split(b'\n') {
        let line = line.context("reading nextest's output")?;
        let line = String::from_utf8_lossy(&line);
        counts = parse_summary(&line).or(counts);
        if let Some(test) = parse_result(&line) {
            if test.passed {
                logs.remove(&test.program, &test.name);
            }
            if !tests.iter().any(|known| known.name == test.name && known.program == test.program) {
                tests.push(test);
            }
        } else if let Some(test) = tests.last_mut() {
            test.note_output(&line);
        }
        output::note(line);
    }

    let status = child.wait().context("waiting for nextest")?;
    if status.code() == Some(NO_TESTS_RUN) {
        return Ok(NextestOutcome::NoMatch);
    }
    let Some(mut counts) = counts else { return Ok(NextestOutcome::NotBuilt) };
    // A failed exit code counts as a failed test, even if the summary reports none.
    if !status.success() {
        counts.failed = counts.failed.max(1);
    }
    Ok(NextestOutcome::Finished(counts, tests))
}

/// Parses `PASS [   0.006s] ( 1/11) tests::main joins::sells`.
fn parse_result(line: &str) -> Option<FinishedTest> {
    let (status, rest) = line.trim_start().split_once(" [")?;
    let (seconds, rest) = rest.split_once("s] (")?;
    let (program, name) = rest.split_once(") ")?.1.split_once(' ')?;
    Some(FinishedTest {
        program: program.to_owned(),
        name: name.to_owned(),
        passed: ["PASS", "LEAK"].contains(&status),
        elapsed_ms: (seconds.trim().parse::<f64>().ok()? * 1e3).round() as u64,
        panic: Vec::new(),
    })
}

/// Parses `Summary [ 6.1s] 11 tests run: 9 passed (1 slow), 1 failed, 1 timed out, 2 skipped`.
fn parse_summary(line: &str) -> Option<TestCounts> {
    let (_, counts) = line.trim_start().strip_prefix("Summary [")?.split_once("run: ")?;
    let mut total = TestCounts::default();
    for part in counts.split(", ") {
        let (number, what) = part.trim().split_once(' ')?;
        let number: usize = number.parse().ok()?;
        match what {
            what if what.starts_with("passed") => total.passed += number,
            what if what.starts_with("skipped") => {}
            _ => total.failed += number,
        }
    }
    Some(total)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_tests_of_all_groups_are_counted() {
        let groups = "\
group: clusters (max threads = 1)
  * override for default profile with filter 'binary(cluster)' (from .config/nextest.toml):
      tests::cluster:
          draws::a
          draws::b
group: searches (max threads = 1)
    (no matches)
group: @global
  * from default settings:
      edge:
          draws::a
";
        assert_eq!(count_tests(groups), 3);
    }

    #[test]
    fn only_the_last_line_about_a_test_is_a_result() {
        for (status, passed) in [
            ("PASS", true),
            ("LEAK", true),
            ("FAIL", false),
            ("TIMEOUT", false),
            ("SIGABRT", false),
        ] {
            let line = format!("{status:>12} [  61.006s] (  7/110) tests::main joins::sells");
            let (program, name) = ("tests::main".to_owned(), "joins::sells".to_owned());
            let expected =
                FinishedTest { program, name, passed, elapsed_ms: 61_006, panic: Vec::new() };
            assert_eq!(parse_result(&line), Some(expected));
        }
        for line in [
            "        SLOW [> 60.000s] (───────) tests::main joins::sells",
            " TERMINATING [>300.000s] (───────) tests::main joins::sells",
            "     Summary [  25.100s] 11 tests run: 11 passed (1 slow), 1 skipped",
        ] {
            assert_eq!(parse_result(line), None, "{line}");
        }
    }

    #[test]
    fn a_failed_test_keeps_the_start_of_its_panic() {
        let mut test = parse_result("FAIL [ 1.0s] (1/1) tests::main joins::sells").unwrap();
        let output = ["running 1 test", "  thread 'sells' panicked at joins.rs:8:7:", "  no hold"];
        output.into_iter().chain(["a frame"; 30]).for_each(|line| test.note_output(line));
        assert_eq!(test.panic[..2], ["thread 'sells' panicked at joins.rs:8:7:", "no hold"]);
        assert_eq!(test.panic.len(), PANIC_LINES_MAX);
    }

    #[test]
    fn the_summary_is_parsed() {
        let read = |line| parse_summary(line).map(|counts| (counts.passed, counts.failed));
        assert_eq!(
            read("     Summary [   6.079s] 11 tests run: 11 passed, 1 skipped"),
            Some((11, 0))
        );
        assert_eq!(read("     Summary [   6.079s] 1 test run: 1 passed, 0 skipped"), Some((1, 0)));
        let bad = "     Summary [ 25.1s] 11 tests run: 9 passed (1 slow), 1 failed, 1 timed out, \
                   1 skipped";
        assert_eq!(read(bad), Some((9, 2)));
        assert_eq!(read("        PASS [   0.006s] (1/11) ops x"), None);
    }
}
