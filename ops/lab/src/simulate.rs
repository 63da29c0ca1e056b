//! `ops simulate`: simulates the quota arbiter under faults, in virtual time.
//!
//! The simulation is a separate program, `simulate-quota`, so that this one builds without raft.

use anyhow::{Context as _, Result};
use cluster::{CommandContext, CommandFailure, output, packages};
use serde::{Deserialize, Serialize};
use std::process::{Command, ExitStatus, Stdio};
use std::time::{Duration, Instant};

/// Arguments of `ops simulate`.
#[derive(Debug, clap::Args)]
pub struct SimulateArgs {
    /// Number of seeds. Each seed runs twice and must give the same result
    #[arg(long, default_value_t = 100, value_parser = clap::value_parser!(u64).range(1..))]
    seeds: u64,
    /// First seed
    #[arg(long, default_value_t = 0)]
    first_seed: u64,
    /// Number of regions [default: 3]
    #[arg(long, value_parser = clap::value_parser!(u64).range(1..=200))]
    regions: Option<u64>,
    /// Number of tickets in each pool [default: 120]
    #[arg(long, value_parser = clap::value_parser!(u64).range(1..=1_000_000))]
    tickets: Option<u64>,
    /// Further arguments for the simulator (`-- --help` lists them)
    #[arg(last = true)]
    more: Vec<String>,
}

/// Report of the simulator.
#[derive(Debug, Serialize, Deserialize)]
struct SimulationReport {
    seeds: u64,
    failed: Vec<u64>,
    steps: u64,
    sales: u64,
    hash: String,
    #[serde(flatten)]
    more: serde_json::Map<String, serde_json::Value>,
}

/// Builds and runs the simulator. A failed seed is exit code 1.
pub async fn run(context: &CommandContext, args: SimulateArgs) -> Result<()> {
    packages::ensure(&[packages::PROTOC])?;
    let programs = starter::up::build(&["simulate-quota"])?;
    let program = programs.first().context("cargo did not build simulate-quota")?;
    let mut command = Command::new(program);
    let numbers = [("--seeds", Some(args.seeds)), ("--first-seed", Some(args.first_seed))];
    let sizes = [("--regions", args.regions), ("--tickets", args.tickets)];
    for (flag, number) in numbers.into_iter().chain(sizes) {
        if let Some(number) = number {
            command.args([flag, &number.to_string()]);
        }
    }
    command.args(&args.more).stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::inherit());
    let began = Instant::now();
    let ended = tokio::task::spawn_blocking(move || command.output())
        .await?
        .context("running simulate-quota")?;
    let text = String::from_utf8_lossy(&ended.stdout);
    let Some(simulated) =
        text.lines().last().and_then(|line| serde_json::from_str::<SimulationReport>(line).ok())
    else {
        // The arguments requested other output, such as `--trace`.
        output::line(text.trim_end());
        return check_exit_status(ended.status, &[]);
    };
    if context.json {
        output::json(&simulated)?;
    } else {
        output::line(simulated.table(began.elapsed()));
    }
    check_exit_status(ended.status, &simulated.failed)
}

impl SimulationReport {
    /// Formats the report as a table.
    fn table(&self, took: Duration) -> output::TextTable {
        let mut table = output::table(&["seeds", "failed", "steps", "sales", "hash", "took"]);
        let Self { seeds, failed, steps, sales, hash, .. } = self;
        let took = humantime::format_duration(Duration::from_millis(took.as_millis() as u64));
        table.add_row([
            seeds.to_string(),
            failed.len().to_string(),
            steps.to_string(),
            sales.to_string(),
            hash.clone(),
            took.to_string(),
        ]);
        table
    }
}

/// Converts the simulator's exit status into the result of the command.
fn check_exit_status(status: ExitStatus, failed: &[u64]) -> Result<()> {
    if failed.is_empty() && status.success() {
        return Ok(());
    }
    if status.code() == Some(2) {
        return Err(CommandFailure::Usage(
            "the simulator does not accept these arguments; see above".to_owned(),
        )
        .into());
    }
    if failed.is_empty() {
        return Err(CommandFailure::Check(format!("the simulator exited with {status}")).into());
    }
    let seeds: Vec<String> = failed.iter().map(ToString::to_string).collect();
    Err(CommandFailure::Check(format!(
        "failed seeds: {}; repeat one with --first-seed N --seeds 1",
        seeds.join(", ")
    ))
    .into())
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::Parser;
    use std::os::unix::process::ExitStatusExt as _;

    #[derive(Parser)]
    struct ParsedArgs {
        #[command(flatten)]
        args: SimulateArgs,
    }

    #[test]
    fn wrong_numbers_are_refused_before_anything_is_built() {
        let refused =
            |words: &[&str]| match ParsedArgs::try_parse_from([&["simulate"], words].concat()) {
                Ok(line) => panic!("accepted {words:?}: {:?}", line.args),
                Err(error) => error.to_string(),
            };
        assert!(refused(&["--seeds", "0"]).contains("--seeds"));
        assert!(refused(&["--regions", "0"]).contains("1..=200"));
        assert!(refused(&["--tickets", "many"]).contains("--tickets"));
        assert!(refused(&["--speed", "9"]).contains("--speed"));
        assert!(ParsedArgs::try_parse_from(["simulate", "--seeds", "5", "--", "--trace"]).is_ok());
    }

    #[test]
    fn the_simulators_report_becomes_a_table_and_unchanged_json() {
        let text = r#"{"seeds":3,"failed":[7],"steps":21000,"sales":260,"hash":"00ff"}"#;
        let simulated: SimulationReport = serde_json::from_str(text).unwrap();
        assert_eq!(serde_json::to_string(&simulated).unwrap(), text);
        let table = simulated.table(Duration::from_millis(61_500)).to_string();
        assert!(
            ["21000", "260", "00ff", "1m 1s 500ms"].iter().all(|cell| table.contains(cell)),
            "{table}"
        );
        let ended = |code: i32| ExitStatus::from_raw(code << 8);
        assert!(check_exit_status(ended(0), &[]).is_ok());
        assert_eq!(CommandFailure::exit_code(&check_exit_status(ended(1), &[7]).unwrap_err()), 1);
        assert_eq!(CommandFailure::exit_code(&check_exit_status(ended(2), &[]).unwrap_err()), 2);
        // Killed by a signal, so the report is missing.
        assert!(check_exit_status(ExitStatus::from_raw(9), &[]).is_err());
    }
}
