//! `ops test`: checks formatting, lints and dependencies, and runs all tests.
//!
//! Nextest runs each test in its own process. Tests rely on that, because fail points and simulated
//! crashes affect the whole process.

mod nextest;

use crate::cargo::{cargo, cargo_plugin};
use crate::cli::{CommandContext, CommandFailure};
use crate::output;
use crate::up::packages;
use anyhow::{Context as _, Result};
use harness::local::python_program::{CARGO_DENY, CARGO_NEXTEST};
use harness::local::testing::stop_shared;
use serde::Serialize;
use std::process::Command;
use std::time::Instant;

const CLIPPY: [&str; 8] =
    ["clippy", "--quiet", "--workspace", "--all-targets", "--release", "--", "-D", "warnings"];
/// Advisories are left out, because a new one would fail unchanged code.
const DENY: [&str; 6] = ["--log-level", "error", "check", "bans", "licenses", "sources"];
/// Nextest's arguments that select the tests of `--docker`.
const IN_CONTAINERS: [&str; 3] = ["--run-ignored", "only", "in_containers"];

/// Arguments of `ops test`.
#[derive(Debug, clap::Args)]
pub struct TestArgs {
    /// Run only tests whose name contains one of these texts, and skip all other checks
    filters: Vec<String>,
    /// Run only the tests that need the whole cluster in containers. Other runs leave them out
    #[arg(long, conflicts_with = "filters")]
    docker: bool,
}

/// Number of passed and failed tests.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
struct TestCounts {
    passed: usize,
    failed: usize,
}

#[derive(Serialize)]
struct TestRunReport {
    passed: usize,
    failed: usize,
    failed_steps: Vec<&'static str>,
    elapsed_ms: u128,
}

/// Runs all checks, also after a failure, and reports those that failed.
pub async fn run(context: &CommandContext, args: TestArgs) -> Result<()> {
    let begun = Instant::now();
    packages::ensure(&[packages::POSTGRESQL, packages::REDIS, packages::PROTOC])?;
    packages::ensure(&packages::FOR_TESTS)?;
    let (nextest, deny) = (CARGO_NEXTEST.path()?, CARGO_DENY.path()?);
    let mut failed_steps = Vec::new();
    let selection = match args.docker {
        true => IN_CONTAINERS.to_vec(),
        false => args.filters.iter().map(String::as_str).collect(),
    };
    if selection.is_empty() {
        let mut check = |name: &'static str, mut command: Command| -> Result<()> {
            output::note(format_args!("== {name}"));
            if !command.status().with_context(|| format!("checking {name}"))?.success() {
                failed_steps.push(name);
            }
            Ok(())
        };
        check("formatting", cargo(["fmt", "--all", "--check"]))?;
        check("lints", cargo(CLIPPY))?;
        check("dependencies", cargo_plugin(deny, DENY))?;
    }
    let counts = nextest::run(&nextest, &selection);
    // All tests have ended, so the shared server is no longer used.
    stop_shared();
    let counts = match counts? {
        Some(counts) => counts,
        None => {
            failed_steps.push("building the tests");
            TestCounts::default()
        }
    };
    finish(context, counts, failed_steps, begun)
}

fn finish(
    context: &CommandContext,
    counts: TestCounts,
    failed_steps: Vec<&'static str>,
    begun: Instant,
) -> Result<()> {
    let TestCounts { passed, failed } = counts;
    let elapsed_ms = begun.elapsed().as_millis();
    output::note(format_args!("in {:.0} s", begun.elapsed().as_secs_f64()));
    let bad = failed > 0 || !failed_steps.is_empty();
    let why = format!(
        "failed: {}",
        [&failed_steps[..], if failed > 0 { &["tests"] } else { &[] }].concat().join(", ")
    );
    if context.json {
        output::json(&TestRunReport { passed, failed, failed_steps, elapsed_ms })?;
    }
    if bad {
        output::note(&why);
    }
    if !context.json {
        output::line(format_args!("{passed} passed, {failed} failed"));
    }
    if bad { Err(CommandFailure::Check(why).into()) } else { Ok(()) }
}
