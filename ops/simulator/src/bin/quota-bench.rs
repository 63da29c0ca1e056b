//! `quota-bench`: measures what the quota protocol costs. Prints one JSON object per measurement,
//! each with a baseline from the same run. `cargo ops bench quota` runs it.

use std::{io::Write as _, path::PathBuf, time::Duration};

use anyhow::Context as _;
use arbiter_state::state::ReplicatedState;
use clap::{Parser, value_parser};
use quota_simulator::{EmptyMachine, commits_per_s, heartbeat_cost, log_sizes};

/// Measures what the quota protocol costs
#[derive(Parser)]
struct Arguments {
    /// Folder for the logs, on the disk to measure; it is created and not deleted
    #[arg(long)]
    folder: PathBuf,
    /// Seconds of each timed measurement
    #[arg(long, default_value_t = 5, value_parser = value_parser!(u64).range(1..=60))]
    turn_s: u64,
    /// Repetitions of the measurement of commits, of which the median is printed
    #[arg(long, default_value_t = 3, value_parser = value_parser!(u32).range(1..=20))]
    turns: u32,
    /// Commands in the log whose size is measured
    #[arg(
        long,
        default_value_t = 1_000_000,
        value_parser = value_parser!(u64).range(1_000..=10_000_000),
    )]
    commands: u64,
    /// Regions that send heartbeats
    #[arg(long, default_value_t = 1_000, value_parser = value_parser!(u64).range(1..=10_000))]
    regions: u64,
    /// Pools in each heartbeat
    #[arg(long, default_value_t = 100, value_parser = value_parser!(u64).range(1..=1_000))]
    pools: u64,
}

fn main() -> anyhow::Result<()> {
    let arguments = Arguments::parse();
    let folder = |name: String| {
        let folder = arguments.folder.join(name);
        let created = std::fs::create_dir_all(&folder);
        created.with_context(|| format!("cannot create {}", folder.display())).map(|()| folder)
    };
    let time = Duration::from_secs(arguments.turn_s);
    let (mut with_protocol, mut raft_alone) = (Vec::new(), Vec::new());
    for turn in 0..arguments.turns {
        with_protocol
            .push(commits_per_s::<ReplicatedState>(&folder(format!("with-{turn}"))?, time)?);
        raft_alone.push(commits_per_s::<EmptyMachine>(&folder(format!("without-{turn}"))?, time)?);
    }
    let name = "commands committed by three arbiters, beside raft alone";
    print_result(name, median(&mut with_protocol), "1/s", median(&mut raft_alone))?;

    let (regions, pools) = (arguments.regions as usize, arguments.pools as usize);
    for (busy, what) in [(false, "nothing"), (true, "every row")] {
        let name = format!(
            "heartbeats in which {what} changed: {regions} regions x {pools} pools, beside one \
             processor"
        );
        let cost = heartbeat_cost(regions, pools, busy, arguments.turn_s)?;
        print_result(&name, cost, "processor s/s", 1.0)?;
    }

    let sizes = log_sizes(&folder("sizes".to_owned())?, arguments.commands)?;
    let log_bytes = sizes.log_bytes as f64 * 1_000_000.0 / sizes.commands as f64;
    let name = "log per million commands, beside the snapshot that replaces it";
    print_result(name, log_bytes, "bytes", sizes.snapshot_bytes as f64)
}

fn median(values: &mut [f64]) -> f64 {
    values.sort_by(f64::total_cmp);
    values[values.len() / 2]
}

fn print_result(name: &str, value: f64, unit: &str, baseline: f64) -> anyhow::Result<()> {
    let ratio = value / baseline;
    let line = serde_json::json!({
        "bench": "quota", "name": name, "value": value, "unit": unit, "baseline": baseline,
        "ratio": ratio,
    });
    writeln!(std::io::stdout(), "{line}")?;
    Ok(())
}
