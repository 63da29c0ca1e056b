//! `ops test`: checks formatting, lints and dependencies, and runs all tests or some of them.
//!
//! Nextest runs each test in its own process. Tests rely on that, because fail points and simulated
//! crashes affect the whole process.

mod nextest;
mod report;
mod selection;

pub use selection::TestArgs;

use anyhow::{Context as _, Result};
use local::servers::python_program::{CARGO_DENY, CARGO_NEXTEST};
use local::servers::test_logs::TestRunLogs;
use local::servers::testing::stop_shared_if_unused;
use nextest::NextestOutcome;
use operator::cargo::{cargo, cargo_plugin};
use operator::{CommandContext, CommandFailure, output, packages};
use report::TestRunReport;
use std::time::Instant;

const CLIPPY: [&str; 6] = ["clippy", "--workspace", "--all-targets", "--", "-D", "warnings"];
/// Advisories are left out, because a new one would fail unchanged code.
const DENY: [&str; 6] = ["--log-level", "error", "check", "bans", "licenses", "sources"];

/// Runs all selected checks, also after a failure, and reports those that failed.
pub async fn run(context: &CommandContext, args: TestArgs) -> Result<()> {
    let begun = Instant::now();
    packages::ensure(&[packages::POSTGRESQL, packages::REDIS, packages::PROTOC])?;
    packages::ensure(&packages::FOR_TESTS)?;
    packages::ensure(&[packages::PGBOUNCER])?;
    packages::ensure_fonts();
    if args.may_run_house_rules() {
        packages::ensure(&packages::FOR_SCRIPT_CHECKS)?;
    }
    let nextest = CARGO_NEXTEST.path()?;

    let mut report = TestRunReport::default();
    if args.has_source_checks() {
        report.failed_steps = check_sources()?;
    }

    if let Some(profile) = args.programs_to_build() {
        profile.build(&crate::docker::PROGRAMS)?;
    }
    let logs = TestRunLogs::create()?;
    let outcome = nextest::run(&nextest, &args.nextest_arguments(), &logs);
    stop_shared_if_unused();
    match outcome? {
        NextestOutcome::Finished(counts, tests) => report.add_tests(counts, tests, &logs),
        NextestOutcome::NotBuilt => report.failed_steps.push("building the tests"),
        NextestOutcome::NoMatch => return Err(CommandFailure::Usage(args.no_match_error()).into()),
    }
    report.finish(context, begun.elapsed())
}

/// Returns the names of the checks that failed.
fn check_sources() -> Result<Vec<&'static str>> {
    let mut failed = Vec::new();
    for (name, mut command) in [
        ("formatting", cargo(["fmt", "--all", "--check"])),
        ("lints", cargo(CLIPPY)),
        ("dependencies", cargo_plugin(CARGO_DENY.path()?, DENY)),
    ] {
        output::note(format_args!("== {name}"));
        if !command.status().with_context(|| format!("checking {name}"))?.success() {
            failed.push(name);
        }
    }
    Ok(failed)
}
