//! Runs the tests with cargo-nextest and parses its summary.

use super::TestCounts;
use crate::cargo::cargo_plugin;
use crate::output;
use anyhow::{Context as _, Result};
use std::io::{BufRead as _, BufReader};
use std::path::Path;
use std::process::Stdio;

/// Cargo settings that compile the project's own crates without optimisation.
const UNOPTIMISED: &str = "tests/unoptimised.toml";

/// Runs the tests. Returns `None` if nextest printed no summary, because the tests do not compile.
pub(super) fn run(program: &Path, selection: &[&str]) -> Result<Option<TestCounts>> {
    let mut arguments =
        vec!["nextest", "run", "--workspace", "--release", "--no-fail-fast", "--cargo-quiet"];
    arguments.extend([
        "--status-level",
        "fail",
        "--final-status-level",
        "fail",
        "--no-tests",
        "pass",
        "--config",
        UNOPTIMISED,
    ]);
    arguments.extend(selection);
    output::note(format_args!("== cargo {}", arguments.join(" ")));
    let mut child = cargo_plugin(program, &arguments)
        .stderr(Stdio::piped())
        .spawn()
        .context("running cargo nextest")?;
    let mut counts = None;
    if let Some(stderr) = child.stderr.take() {
        for line in BufReader::new(stderr).lines() {
            let line = line.context("reading nextest's output")?;
            counts = parse_summary(&line).or(counts);
            output::note(line);
        }
    }
    let status = child.wait().context("waiting for nextest")?;
    // A failed exit code counts as a failed test, even if the summary reports none.
    Ok(counts.map(|counts| match counts {
        TestCounts { passed, failed: 0 } if !status.success() => TestCounts { passed, failed: 1 },
        counts => counts,
    }))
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
