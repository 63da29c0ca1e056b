//! `ops bench`: measures performance, each value with a baseline from the same run.
//!
//! Servers, databases and load generator share a fixed number of processors, two by default, so
//! that results of different machines are comparable. A bench fails only if a result is invalid,
//! such as a `202` that Redis does not have.

pub mod allocate;
pub mod allocate_seats;
mod back_office;
pub mod bench_region;
pub mod burst;
mod codes;
pub mod console;
pub mod crowd;
mod crowd_servers;
pub mod dns;
pub mod draw;
pub mod fleet;
pub mod gate;
pub mod intake;
pub mod memory;
pub mod page;
pub mod poll;
pub mod processor_quota;
pub mod processor_time;
pub mod purchase;
pub mod quota;
pub mod report;
pub mod sale;
pub mod scale;
pub mod scripted_region;
mod seat_exchange;
pub mod telemetry;
pub mod tour;
mod visit;

use anyhow::{Context as _, Result};
use cluster::{CommandContext, packages};
use starter::build_profile::continue_in_release_build;
use starter::up::build;
use std::path::PathBuf;
use std::time::Duration;

/// Time limit for filling a queue.
const FILL_TIME_MAX: Duration = Duration::from_mins(15);

/// The available benches.
#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub enum BenchName {
    /// Durable joins, compared with a bare axum echo
    Intake,
    /// Processor time per join with metrics and traces, compared with a node without them
    Telemetry,
    /// Processor time of a join with a personal code, compared with a plain one
    Codes,
    /// Status polls, compared with a bare axum GET
    Poll,
    /// The same for 100,000 buyers in the deferred queue
    Waitlist,
    /// Visits of a concert's page, compared with a bare axum GET of as many bytes
    Page,
    /// Paid purchases from the session to the ticket, compared with an echo of as many requests
    Purchase,
    /// Allocator decisions, compared with one row lock per order and with hand-written batches
    Allocate,
    /// Redis memory per reservation, and the cost of a join as the queue grows
    Memory,
    /// Time to accept half a million requests and hold all tickets, compared with an echo
    Burst,
    /// DNS queries per second of the edge's CPU time, compared with gdnsd and Knot
    Dns,
    /// Commands committed by three arbiters, compared with raft alone; cost of heartbeats; size of
    /// the log
    Quota,
    /// A skewed sale in three regions with three arbiters, compared with one region
    Sale,
    /// Cost of very many concerts: idle servers, import, restart, openings, and a hot sale
    Fleet,
    /// 200 concerts that open at once for buyers in all regions: one part of `fleet`, without its
    /// import
    Openings,
    /// Time and size of the console's pages, with 30 regions and very many concerts
    Console,
    /// Processor time per buyer of a whole opening in three regions, compared with a bare axum
    /// server
    Crowd,
    /// Joins with 1, 2 and 4 nodes and Redis shards, each under the same processor quota
    Scale,
    /// Time to seal a large draw and to serve its winners, compared with the time of its entries
    Draw,
    /// Checks of a gate's pass, compared with a bare axum GET
    Gate,
    /// Time of lists, searches and revenue with a million orders
    Orders,
    /// Time until a buyer has a chosen seat of the pool or of another region
    Exchange,
    /// A stadium tour with personal codes in three regions, with two faults, and the day after
    Tour,
    /// Processor time of a join after a check for humans, compared with a plain one
    HumanCheck,
    /// All benches but `tour`; `scale` only if this user may create cgroups
    All,
}

/// Measure performance, each value with a baseline from the same run
#[derive(Debug, Clone, clap::Args)]
pub struct BenchOptions {
    /// Bench to run
    #[arg(value_enum)]
    pub name: BenchName,
    /// Rounds; value and baseline alternate, and medians are printed. `fleet` has 9 by default, and
    /// `tour` has rounds only with `--programs`
    #[arg(long, default_value_t = 3, default_value_if("name", "fleet", "9"),
        value_parser = clap::value_parser!(u32).range(1..=50))]
    pub rounds: u32,
    /// Length of a timed round
    #[arg(long, default_value = "5s", value_parser = humantime::parse_duration)]
    pub time: Duration,
    /// Connections of the load generator, each with one request in flight
    #[arg(long, default_value_t = 1024, value_parser = connections)]
    pub connections: usize,
    /// Requests of `burst` and `draw`, longest queue of `memory`; a round of `telemetry` or
    /// `codes` has a quarter
    #[arg(long, default_value_t = 500_000,
        value_parser = clap::value_parser!(u64).range(10_000..=20_000_000))]
    pub requests: u64,
    /// Tickets of `sale`, and of each round of `purchase`, `crowd` and `draw`
    #[arg(long, default_value_t = 10_000,
        value_parser = clap::value_parser!(u64).range(200..=100_000))]
    pub tickets: u64,
    /// Compare `purchase` with invoices to the same without them, in alternating rounds
    #[arg(long)]
    pub invoices: bool,
    /// Compare `purchase` with this many people in the back office to the same without them
    #[arg(long, value_name = "PEOPLE", conflicts_with = "invoices",
        value_parser = clap::value_parser!(u32).range(1..=1_000))]
    pub staff: Option<u32>,
    /// Compare `purchase` with a continuous backup into a folder to the same without it
    #[arg(long, conflicts_with_all = ["invoices", "staff"])]
    pub(crate) backup: bool,
    /// Compare `allocate` in a stadium with numbered seats to the same without them, and to smaller
    /// halls
    #[arg(long)]
    pub seats: bool,
    /// Compare `allocate` for all trips of a train with 45 stops to a plain concert
    #[arg(long, conflicts_with = "seats")]
    pub train: bool,
    /// Buyers of each round of `crowd`; 500 by default with `--visit`
    #[arg(long, default_value_t = 100_000, default_value_if("visit", "true", "500"),
        value_parser = clap::value_parser!(u64).range(100..=10_000_000))]
    pub buyers: u64,
    /// Time over which the buyers of `crowd` arrive; by default as fast as they are served, and 250
    /// a second with `--visit`
    #[arg(long, value_name = "TIME", value_parser = humantime::parse_duration)]
    pub over: Option<Duration>,
    /// Put HAProxy with TLS before each region of `crowd`
    #[arg(long)]
    pub tls: bool,
    /// Compare `crowd` or `tour` with the region-node and quota-arbiter in this folder, in
    /// alternating rounds; `--visit` also needs its edge
    #[arg(long, value_name = "FOLDER", value_parser = crowd::parse_programs)]
    pub programs: Option<PathBuf>,
    /// Concerts of `fleet` and `console`; one in fifty is on sale
    #[arg(long, default_value_t = 100_000,
        value_parser = clap::value_parser!(u64).range(1..=1_000_000))]
    pub concerts: u64,
    /// One-way latency between the regions of `openings`; in `exchange` and `tour` also to each
    /// arbiter. `tour` has 40ms by default
    #[arg(long, default_value = "0ms", default_value_if("name", "tour", "40ms"),
        value_parser = humantime::parse_duration)]
    pub delay: Duration,
    /// Processors shared by all processes; 0 means no limit
    #[arg(long, default_value_t = 2)]
    pub processors: usize,
    #[command(flatten)]
    pub tour: Box<tour::TourOptions>,
}

/// The command line of `bench`.
#[derive(Debug, clap::Args)]
pub struct BenchArgs {
    #[command(flatten)]
    options: BenchOptions,
    #[command(flatten)]
    visit: visit::VisitOptions,
}

fn connections(text: &str) -> Result<usize, String> {
    match text.parse() {
        Ok(connections @ 1..=16_384) => Ok(connections),
        _ => Err("connections must be from 1 to 16384".into()),
    }
}

/// Runs the command.
pub async fn run_command(context: &CommandContext, args: BenchArgs) -> Result<()> {
    let BenchArgs { options, visit } = args;
    if !visit.visit {
        return run(context, options).await;
    }

    visit.check(&options)?;
    packages::ensure(&[packages::NGINX])?;
    build_servers(&BenchOptions { tls: true, ..options.clone() })?;
    pin_processors(options.processors)?;
    let lines = visit::run(&options, &visit).await.context("bench crowd --visit")?;
    if context.json {
        return print_json(&lines);
    }
    cluster::output::line(report::table(&lines));
    Ok(())
}

fn print_json(lines: &[report::BenchResult]) -> Result<()> {
    for line in lines {
        cluster::output::line(serde_json::to_string(line)?);
    }
    Ok(())
}

/// Runs the selected benches and prints their results.
pub async fn run(context: &CommandContext, options: BenchOptions) -> Result<()> {
    build_servers(&options)?;
    pin_processors(options.processors)?;
    let all = [
        BenchName::Crowd,
        BenchName::Intake,
        BenchName::Telemetry,
        BenchName::Codes,
        BenchName::HumanCheck,
        BenchName::Poll,
        BenchName::Waitlist,
        BenchName::Page,
        BenchName::Gate,
        BenchName::Purchase,
        BenchName::Allocate,
        BenchName::Memory,
        BenchName::Burst,
        BenchName::Draw,
        BenchName::Dns,
        BenchName::Quota,
        BenchName::Sale,
        BenchName::Exchange,
        BenchName::Fleet,
        BenchName::Console,
        BenchName::Orders,
        BenchName::Scale,
    ];
    let names = if options.name == BenchName::All { all.to_vec() } else { vec![options.name] };
    let mut lines = Vec::new();
    for name in names {
        if (options.name, name) == (BenchName::All, BenchName::Scale)
            && let Err(error) = scale::check_quotas_allowed()
        {
            cluster::output::note(format_args!("{name:?}: skipped: {error:#}"));
            continue;
        }
        cluster::output::note(format_args!("{name:?}: starting"));
        let measured = match name {
            BenchName::Intake => intake::run(&options).await,
            BenchName::Telemetry => telemetry::run(&options).await,
            BenchName::Codes | BenchName::HumanCheck => codes::run(name, &options).await,
            BenchName::Poll => poll::run(&options).await,
            BenchName::Waitlist => poll::run_on_deferred_queue(&options).await,
            BenchName::Page => page::run(&options).await,
            BenchName::Gate => gate::run(&options).await,
            BenchName::Purchase => purchase::run(&options).await,
            BenchName::Allocate if options.seats => allocate_seats::run(&options).await,
            BenchName::Allocate if options.train => allocate::run_with_train(&options).await,
            BenchName::Allocate => allocate::run(&options).await,
            BenchName::Memory => memory::run(&options).await,
            BenchName::Draw => draw::run(&options).await,
            BenchName::Dns => dns::run(&options).await,
            BenchName::Quota => quota::run(&options).await,
            BenchName::Sale => sale::run(&options).await,
            BenchName::Exchange => seat_exchange::run(&options).await,
            BenchName::Fleet => fleet::run(&options).await,
            BenchName::Openings => fleet::run_openings(&options).await,
            BenchName::Console => console::run(&options).await,
            BenchName::Orders => back_office::run(&options).await,
            BenchName::Crowd => crowd::run(&options).await,
            BenchName::Scale => scale::run(&options).await,
            // Prints its results in parts, because it may run for hours.
            BenchName::Tour => return tour::run(&options, context.json).await,
            BenchName::Burst | BenchName::All => burst::run(&options).await,
        };
        let measured = measured.with_context(|| format!("bench {name:?}"))?;
        if context.json {
            print_json(&measured)?;
        }
        lines.extend(measured);
    }
    if !context.json {
        for line in &mut lines {
            line.name = line.name.replace(burst::RELEASED_NAME, burst::SHOWN_NAME);
        }
        cluster::output::line(report::table(&lines));
    }
    Ok(())
}

/// Installs and builds the servers that benches start. Takes a second if nothing changed.
fn build_servers(options: &BenchOptions) -> Result<()> {
    packages::ensure(&[packages::POSTGRESQL, packages::REDIS, packages::PROTOC])?;
    let mut servers = vec!["region-node", "quota-arbiter", "echo"];
    if options.tls {
        packages::ensure(&[packages::HAPROXY])?;
        servers.push("edge");
    }
    if options.backup {
        packages::ensure(&packages::FOR_CONTINUOUS_BACKUP)?;
    }
    continue_in_release_build(&servers)?;
    build(&servers).map(drop)
}

/// Restricts this process and its children to the first processors.
fn pin_processors(processors: usize) -> Result<()> {
    if processors == 0 {
        return Ok(());
    }
    let mut set = nix::sched::CpuSet::new();
    for processor in 0..processors {
        set.set(processor).with_context(|| format!("there is no processor {processor}"))?;
    }
    // Existing threads are set one by one; new threads and processes inherit the setting.
    for thread in std::fs::read_dir("/proc/self/task").context("listing our threads")? {
        let Ok(thread) = thread?.file_name().to_string_lossy().parse::<i32>() else { continue };
        nix::sched::sched_setaffinity(nix::unistd::Pid::from_raw(thread), &set)
            .with_context(|| format!("this machine does not have {processors} processors"))?;
    }
    Ok(())
}

/// Prints the progress after each round.
fn print_round(round: u32, value: f64, baseline: f64, third: f64) {
    let ratio = value / baseline;
    cluster::output::note(format_args!(
        "  round {}: {value:.1}, baseline {baseline:.1}, ratio {ratio:.2}; {third:.1}",
        round + 1
    ));
}
