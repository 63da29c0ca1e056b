//! `simulate-quota`: runs seeds of the simulation and reports which of them failed. Prints one JSON
//! object on standard output; progress and problems go to standard error.

mod seat_options;

use std::{
    io::Write,
    ops::Range,
    panic::catch_unwind,
    process::ExitCode,
    sync::{
        Mutex,
        atomic::{AtomicBool, AtomicU64, Ordering::Relaxed},
    },
    time::{Duration, Instant},
};

use clap::{Parser, value_parser};
use quota_simulator::{
    LeavingCrowd, PassRush, PassRushResults, QueueRules, SeatChoiceResults, SimulationSettings,
    run, run_twice,
};

/// Simulates the quota protocol under faults, in virtual time, with the code that the arbiters run.
/// Each seed runs twice and must give the same result. At the end of a run all faults are healed,
/// and every ticket must be accounted for.
#[derive(Parser)]
#[command(
    name = "simulate-quota",
    after_help = "Exit codes: 0 all seeds passed, 1 a seed failed, 2 wrong usage.\n\
                  To see what happens in a failed seed, use --first-seed SEED --trace with the \
                  same --regions, --tickets, --people and --chaos-s."
)]
struct Arguments {
    /// Number of seeds
    #[arg(long, default_value_t = 100, value_parser = value_parser!(u64).range(1..))]
    seeds: u64,
    /// First seed
    #[arg(long, default_value_t = 0)]
    first_seed: u64,
    /// Number of regions
    #[arg(long, default_value_t = 3, value_parser = value_parser!(u64).range(1..=200))]
    regions: u64,
    /// Tickets in each of the two pools
    #[arg(long, default_value_t = 120, value_parser = value_parser!(u32).range(1..=1_000_000))]
    tickets: u32,
    /// Virtual seconds with faults, before everything is healed
    #[arg(long, default_value_t = 30, value_parser = value_parser!(u64).range(0..=86_400))]
    chaos_s: u64,
    /// Number of accounts, each of which joins in several regions at once
    #[arg(long, default_value_t = 200, value_parser = value_parser!(u64).range(0..=1_000_000))]
    people: u64,
    /// Number of threads; each seed runs on one
    #[arg(long, default_value_t = 1, value_parser = value_parser!(u64).range(1..=256))]
    threads: u64,
    /// Accepted for consistency with other commands: the output is always JSON
    #[arg(long)]
    json: bool,
    /// Run only the first seed, once, and print what happens on standard error
    #[arg(long, conflicts_with = "json")]
    trace: bool,
    /// Instead, sell random trips over so many pools of --tickets each, in three regions and in one
    #[arg(long, value_name = "POOLS", value_parser = value_parser!(u8).range(2..=64))]
    #[arg(conflicts_with_all = ["regions", "chaos_s", "people", "trace", "SeatOptions"])]
    passes: Option<u8>,
    /// Instead, time the sale of 5,000 tickets to 100,000 buyers who leave after a mean of so many
    /// minutes: with whole holds for all, with the shipped rules, and if leavers say goodbye
    #[arg(long, value_name = "MINUTES", value_parser = value_parser!(u64).range(1..=1_440))]
    #[arg(conflicts_with_all = ["regions", "tickets", "chaos_s", "people", "trace"])]
    #[arg(conflicts_with_all = ["passes", "SeatOptions"])]
    patience: Option<u64>,
    #[command(flatten)]
    seats: seat_options::SeatOptions,
}

/// Results of all seeds so far.
#[derive(Default)]
struct Totals {
    seeds: AtomicU64,
    steps: AtomicU64,
    sales: AtomicU64,
    /// Exclusive or of all hashes, so that the order of the seeds does not matter.
    hash: AtomicU64,
    failed: Mutex<Vec<u64>>,
    finished: AtomicBool,
}

fn main() -> anyhow::Result<ExitCode> {
    let arguments = Arguments::parse();
    let Arguments { seeds, first_seed, regions, tickets, chaos_s, people, .. } = arguments;
    let Arguments { threads, trace, passes, patience, seats, .. } = arguments;
    if let Some(minutes) = patience {
        return time_leaving_crowd(minutes, first_seed..first_seed.saturating_add(seeds));
    }
    if let Some(pools) = passes {
        let rush = PassRush { pools, places: tickets, cut_ms: 0..0 };
        let results = rush.measure(first_seed..first_seed.saturating_add(seeds));
        writeln!(std::io::stdout(), "{}", pass_report(&results))?;
        return Ok(exit_code(results.stuck_buyers == 0));
    }
    if seats.seat_choice {
        let results = SeatChoiceResults::measure(first_seed..first_seed.saturating_add(seeds));
        writeln!(std::io::stdout(), "{}", seat_options::choice_report(&results))?;
        return Ok(exit_code(results.problems.is_empty()));
    }
    if let Some(results) = seats.run(first_seed..first_seed.saturating_add(seeds)) {
        writeln!(std::io::stdout(), "{}", seat_options::report(&results))?;
        return Ok(exit_code(results.problems.is_empty()));
    }
    let settings = SimulationSettings {
        regions: regions as usize,
        tickets,
        chaos_ms: chaos_s * 1_000,
        people,
        limit_defect: None,
    };
    if trace {
        let result = run(settings, first_seed, true);
        writeln!(std::io::stdout(), "{result:#?}")?;
        return Ok(exit_code(result.problems.is_empty()));
    }
    let (totals, next) = (Totals::default(), AtomicU64::new(0));
    std::thread::scope(|scope| {
        let progress = scope.spawn(|| totals.print_progress(seeds));
        let work = || {
            loop {
                let index = next.fetch_add(1, Relaxed);
                if index >= seeds {
                    return;
                }
                totals.run_seed(settings, first_seed + index);
            }
        };
        let workers = (0..threads).map(|_| scope.spawn(work)).collect::<Vec<_>>();
        for worker in workers {
            let _ = worker.join();
        }
        totals.finished.store(true, Relaxed);
        progress.thread().unpark();
    });
    let Totals { steps, sales, hash, failed, .. } = totals;
    let mut failed = failed.into_inner().unwrap_or_default();
    failed.sort_unstable();
    let report = serde_json::json!({
        "seeds": seeds,
        "failed": failed,
        "steps": steps.into_inner(),
        "sales": sales.into_inner(),
        "hash": format!("{:016x}", hash.into_inner()),
    });
    writeln!(std::io::stdout(), "{report}")?;
    Ok(exit_code(failed.is_empty()))
}

/// Prints the medians of the minutes until a share is sold; `null` is more than three hours.
fn time_leaving_crowd(patience_min: u64, seeds: Range<u64>) -> anyhow::Result<ExitCode> {
    let crowd =
        LeavingCrowd { buyers: 100_000, tickets: 5_000, patience_ms: patience_min * 60_000 };
    let (mut report, mut passed) = (serde_json::Map::new(), true);
    for (name, rules) in [
        ("whole_holds", QueueRules::WholeHolds),
        ("presence", QueueRules::Presence),
        ("floor", QueueRules::Goodbyes),
    ] {
        let results = crowd.measure(rules, seeds.clone());
        let minutes = results.sold_ms.map(|sold| sold.map(|ms| (ms / 6_000) as f64 / 10.0));
        let fields = serde_json::json!({
            "minutes_until_sold": {"99": minutes[0], "99.9": minutes[1], "all": minutes[2]},
            "oversold": results.oversold,
            "passed_pollers": results.passed_pollers,
        });
        report.insert(name.to_owned(), fields);
        passed &= results.oversold == 0 && results.passed_pollers == 0;
    }
    writeln!(std::io::stdout(), "{}", serde_json::Value::Object(report))?;
    Ok(exit_code(passed))
}

fn pass_report(results: &PassRushResults) -> serde_json::Value {
    serde_json::json!({
        "tickets": results.tickets,
        "tickets_of_one_region": results.tickets_of_one_region,
        "legs": results.legs,
        "legs_of_one_region": results.legs_of_one_region,
        "unsold_legs": results.unsold_legs,
        "stuck_buyers": results.stuck_buyers,
        "stalled_max_ms": results.stalled_max_ms,
    })
}

fn exit_code(passed: bool) -> ExitCode {
    if passed { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

impl Totals {
    fn run_seed(&self, settings: SimulationSettings, seed: u64) {
        let problems = match catch_unwind(|| run_twice(settings, seed)) {
            Ok(result) => {
                self.steps.fetch_add(result.steps, Relaxed);
                self.sales.fetch_add(result.sales, Relaxed);
                self.hash.fetch_xor(result.hash, Relaxed);
                result.problems
            }
            Err(_) => vec!["the simulation panicked".to_owned()],
        };
        if !problems.is_empty() {
            print_message(&format!("seed {seed}: {}", problems.join("; ")));
            if let Ok(mut failed) = self.failed.lock() {
                failed.push(seed);
            }
        }
        self.seeds.fetch_add(1, Relaxed);
    }

    /// Prints the progress every few seconds until all seeds have finished.
    fn print_progress(&self, seeds: u64) {
        const INTERVAL: Duration = Duration::from_secs(5);
        let began = Instant::now();
        let mut printed_at = began;
        while !self.finished.load(Relaxed) {
            std::thread::park_timeout(INTERVAL);
            if printed_at.elapsed() >= INTERVAL && !self.finished.load(Relaxed) {
                printed_at = Instant::now();
                let failed = self.failed.lock().map_or(0, |failed| failed.len());
                let (done, elapsed_s) = (self.seeds.load(Relaxed), began.elapsed().as_secs());
                print_message(&format!("{done} of {seeds} seeds, {failed} failed, {elapsed_s} s"));
            }
        }
    }
}

fn print_message(line: &str) {
    // Standard error may be closed. The result on standard output still counts.
    let _ = writeln!(std::io::stderr(), "{line}");
}
