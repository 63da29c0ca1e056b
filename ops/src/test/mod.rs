//! `ops test`: checks formatting, lints and dependencies, and runs all tests or some of them.
//!
//! Nextest runs each test in its own process. Tests rely on that, because fail points and simulated
//! crashes affect the whole process.

mod lints;
mod nextest;
mod report;
mod selection;

pub use selection::TestArgs;

use anyhow::{Context as _, Result};
use cluster::{CommandContext, CommandFailure, output, packages};
use local::servers::python_program::{CARGO_DENY, CARGO_NEXTEST};
use local::servers::test_logs::TestRunLogs;
use local::servers::testing::stop_shared_if_unused;
use nextest::NextestOutcome;
use report::TestRunReport;
use starter::cargo::{cargo, cargo_plugin};
use std::path::Path;
use std::time::Instant;

/// Advisories are left out, because a new one would fail unchanged code.
const DENY: [&str; 6] = ["--log-level", "error", "check", "bans", "licenses", "sources"];
/// Most tests of `--long`, so that it stays short enough to be run.
const LONG_TESTS_MAX: usize = 60;
const NOT_BUILT: &str = "building the tests";

/// Runs all selected checks, also after a failure, and reports those that failed.
pub async fn run(context: &CommandContext, args: TestArgs) -> Result<()> {
    let (begun, mut report) = (Instant::now(), TestRunReport::default());
    packages::ensure(&[packages::POSTGRESQL, packages::REDIS, packages::PROTOC])?;
    packages::ensure(&packages::FOR_TESTS)?;
    packages::ensure(&[packages::PGBOUNCER])?;
    packages::ensure(&packages::TLS_CLIENTS)?;
    packages::ensure(&packages::FOR_CONTINUOUS_BACKUP)?;
    packages::ensure_fonts();
    if args.may_run_house_rules() {
        packages::ensure(&packages::FOR_SCRIPT_CHECKS)?;
    }
    let nextest = CARGO_NEXTEST.path()?;

    if args.has_source_checks() {
        check_namespaces()?;
        check_sources(&mut report)?;
    }

    let is_built = build(&nextest, &args)?;
    if args.has_source_checks() {
        output::note("== lints");
        if !lints::check()? {
            report.failed_steps.push("lints");
        }
    }
    if is_built {
        run_tests(&nextest, &args, &mut report)?;
    } else {
        report.failed_steps.push(NOT_BUILT);
    }
    report.finish(context, begun.elapsed())
}

/// Returns whether the tests compile. Single tests are built by their run, which saves a call of
/// Cargo.
fn build(nextest: &Path, args: &TestArgs) -> Result<bool> {
    if let Some(profile) = args.programs_to_build() {
        profile.build(&lab::docker::PROGRAMS)?;
    }
    if !args.is_whole_tier() {
        return Ok(true);
    }
    output::note("== building");
    Ok(nextest::build(nextest, &args.nextest_arguments())?.is_some())
}

fn is_long_run_within_budget(nextest: &Path) -> Result<bool> {
    let listed = nextest::build(nextest, &["--workspace", "--tests", "--profile", "long"])?;
    let tests = listed.unwrap_or(0);
    output::note(format_args!("--long has {tests} tests, of at most {LONG_TESTS_MAX}"));
    Ok((1..=LONG_TESTS_MAX).contains(&tests))
}

fn run_tests(nextest: &Path, args: &TestArgs, report: &mut TestRunReport) -> Result<()> {
    if args.is_whole_tier() && !is_long_run_within_budget(nextest)? {
        report.failed_steps.push("the number of long tests");
    }

    let logs = TestRunLogs::create()?;
    let outcome = nextest::run(nextest, &args.nextest_arguments(), &logs);
    stop_shared_if_unused();
    match outcome? {
        NextestOutcome::Finished(counts, tests) => report.add_tests(counts, tests, &logs),
        NextestOutcome::NotBuilt => report.failed_steps.push(NOT_BUILT),
        NextestOutcome::NoMatch => return Err(CommandFailure::Usage(args.no_match_error()).into()),
    }
    Ok(())
}

/// Fails before the long build if the tests that need a network of their own cannot get one.
fn check_namespaces() -> Result<()> {
    let mut unshare = std::process::Command::new("unshare");
    let status = unshare.args(["--map-root-user", "--net", "true"]).status();
    anyhow::ensure!(
        status.context("running unshare")?.success(),
        "some tests need user namespaces, which this system refuses. On Ubuntu, `sudo sysctl \
         kernel.apparmor_restrict_unprivileged_userns=0` allows them for all programs until the \
         next boot"
    );
    Ok(())
}

fn check_sources(report: &mut TestRunReport) -> Result<()> {
    for (name, mut command) in [
        ("formatting", cargo(["fmt", "--all", "--check"])),
        ("dependencies", cargo_plugin(CARGO_DENY.path()?, DENY)),
    ] {
        output::note(format_args!("== {name}"));
        if !command.status().with_context(|| format!("checking {name}"))?.success() {
            report.failed_steps.push(name);
        }
    }
    Ok(())
}
