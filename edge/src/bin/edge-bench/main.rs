//! Compares the edge with gdnsd and Knot for `ops bench dns`; prints one JSON object per line.

mod comparison;
mod reference_servers;
mod udp_load;

use std::io::Write;
use std::path::PathBuf;
use std::time::Duration;

use anyhow::Context;
use clap::Parser;
use comparison::{ComparisonPlan, run_comparison};

/// Queries per second of processor time of the edge, gdnsd and Knot (Debian packages gdnsd, knot,
/// dnsperf).
#[derive(Parser)]
struct Args {
    /// The program `edge`; by default the one beside this program.
    #[arg(long)]
    program: Option<PathBuf>,
    /// Geo database with country codes.
    #[arg(long, default_value = "edge/data/country.mmdb")]
    database: PathBuf,
    /// Folder to work in; empty or absent.
    #[arg(long)]
    folder: PathBuf,
    /// Duration of each turn in seconds.
    #[arg(long, default_value_t = 2)]
    turn_s: u64,
    /// Turns per server.
    #[arg(long, default_value_t = 3)]
    turns: usize,
}

fn main() -> anyhow::Result<()> {
    let args = Args::parse();
    let beside = || {
        Ok::<_, anyhow::Error>(std::env::current_exe()?.parent().context("no folder")?.join("edge"))
    };
    let plan = ComparisonPlan {
        program: args.program.map_or_else(beside, Ok)?,
        database: std::fs::canonicalize(&args.database)
            .with_context(|| args.database.display().to_string())?,
        folder: std::path::absolute(args.folder)?,
        turn: Duration::from_secs(args.turn_s.clamp(1, 60)),
        turns: args.turns.clamp(1, 20),
    };
    let mut out = std::io::stdout().lock();
    for line in run_comparison(&plan)? {
        writeln!(out, "{}", serde_json::to_string(&line)?)?;
    }
    Ok(())
}
