//! `bench crowd`: the cost of a whole opening in three regions, compared with bare axum servers
//! that answer the same requests, and with another build.
//!
//! Each round has a new cluster, and three parts:
//!
//! 1. The opening ends when all guests have joined and the tickets are on hold.
//! 2. The last guests of the queue poll once more.
//! 3. Some holders pay.
//!
//! Processor times are those of the servers. Load generator and sandbox provider run in this
//! process. `ops plan` finds the results by their names.
//!
//! New guests, spread 60/25/15, each ask for two tickets: half by the API, half as a browser. One
//! in forty leaves at once. Each has its own connection, with at most 5,000 open. With `--tls`,
//! spread their arrival with `--over`, or the handshakes overload two cores. A slow crowd costs
//! more per buyer, because batches stay small and periodic work counts too.

use super::BenchOptions;
use super::crowd_servers::{CrowdCluster, CrowdServers};
use super::processor_time::{ProgramUsage, own_processor_time};
use super::report::{BenchResult, median};
use anyhow::{Context as _, Result, ensure};
use cluster::output::note;
use load::opening::{
    Opening, OpeningResult, TICKETS_PER_GUEST, TimedOpening, run_opening, run_timed_opening,
};
use load::opening_visits::{find_holders, run_polls, run_purchases};
use std::path::{Path, PathBuf};
use std::time::Instant;

/// The echo server has routes for this name.
const CONCERT: &str = "crowd";
/// Guests of another concert before the measurement, so that the servers have opened their
/// connections and prepared their statements. All of them get tickets.
const WARM_UP_BUYERS: u64 = 1_000;
/// Guests who poll again. Like the purchases, they take a few seconds.
const POLLS_MAX: u64 = 10_000;
const PURCHASES_MAX: usize = 500;
/// Each of the three regions may keep fewer tickets than one guest wants.
const LEFT_OVER_MAX: u64 = 3 * (TICKETS_PER_GUEST - 1);

/// Runs the bench.
pub async fn run(options: &BenchOptions) -> Result<Vec<BenchResult>> {
    // The servers inherit the limit.
    common::open_files::raise_open_files_limit().context("raising the limit on open files")?;
    let (mut ours, mut echo, mut theirs) = (Vec::new(), Vec::new(), Vec::new());
    for round in 1..=options.rounds {
        echo.push(measure_echo(options, round).await.context("the echo servers")?);

        // The builds take turns at being first.
        let other = options.programs.as_deref();
        let (before, after) = if round.is_multiple_of(2) { (other, None) } else { (None, other) };
        if let Some(folder) = before {
            theirs.push(measure_other(options, round, folder).await.context("the other build")?);
        }
        ours.push(measure_own(options, round).await?);
        if let Some(folder) = after {
            theirs.push(measure_other(options, round, folder).await.context("the other build")?);
        }
    }

    let mut lines = compare(&ours, &echo);
    for line in compare(&ours, &theirs).into_iter().filter(|line| line.baseline.is_some()) {
        lines.push(BenchResult { name: format!("{} ÷ other build", line.name), ..line });
    }
    Ok(lines)
}

/// Parses `--programs`. The result is absolute, because servers run in their own folders.
pub(super) fn parse_programs(text: &str) -> Result<PathBuf, String> {
    let folder = std::path::absolute(text).map_err(|error| error.to_string())?;
    match ["region-node", "quota-arbiter"].into_iter().find(|name| !folder.join(name).is_file()) {
        Some(name) => Err(format!("the folder has no program {name}")),
        None => Ok(folder),
    }
}

async fn measure_echo(options: &BenchOptions, number: u32) -> Result<CrowdRound> {
    let mut round = CrowdRound::new(number, "echo");
    let servers = CrowdServers::start_echo(options).await?;
    let part = round.begin_part("opening", &servers)?;
    let crowd = round.send_crowd(options, &servers).await?;
    round.end_part(part, "buyer", crowd.joined as f64)?;
    Ok(round)
}

async fn measure_other(options: &BenchOptions, number: u32, folder: &Path) -> Result<CrowdRound> {
    let mut round = CrowdRound::new(number, "other build");
    let cluster = CrowdCluster::start(options, Some(folder)).await?;
    round.measure_opening(options, &cluster).await?;
    Ok(round)
}

async fn measure_own(options: &BenchOptions, number: u32) -> Result<CrowdRound> {
    let mut round = CrowdRound::new(number, "this build");
    let cluster = CrowdCluster::start(options, None).await?;
    let mut crowd = round.measure_opening(options, &cluster).await?;
    round.add("buyers", crowd.joined as f64, "count");

    let part = round.begin_part("polls", &cluster.servers)?;
    let polls = run_polls(crowd.last_guests).await?;
    round.end_part(part, "poll", polls as f64)?;

    // Half of the guests use the API, and not all of those need to have a hold.
    crowd.first_guests.truncate(8 * PURCHASES_MAX);
    let mut holders = find_holders(crowd.first_guests).await?;
    ensure!(!holders.is_empty(), "none of the first guests holds tickets: raise --tickets");
    holders.truncate(PURCHASES_MAX);

    let part = round.begin_part("purchases", &cluster.servers)?;
    let purchases = run_purchases(holders, cluster.provider()?).await?;
    cluster.wait_until_booked().await?;
    round.end_part(part, "purchase", purchases as f64)?;
    Ok(round)
}

/// The figures of one set of servers in one round.
struct CrowdRound {
    label: String,
    figures: Vec<RoundFigure>,
}

struct RoundFigure {
    name: String,
    value: f64,
    unit: &'static str,
}

/// A part of a round that is being measured.
struct RunningPart<'a> {
    name: &'static str,
    servers: &'a CrowdServers,
    usage: Vec<(&'static str, ProgramUsage)>,
    began: Instant,
    /// Position of its first figure.
    position: usize,
}

impl CrowdRound {
    fn new(number: u32, servers: &str) -> Self {
        Self { label: format!("round {number}, {servers}"), figures: Vec::new() }
    }

    fn add(&mut self, name: &str, value: f64, unit: &'static str) {
        self.figures.push(RoundFigure { name: name.to_owned(), value, unit });
    }

    fn value_of(&self, name: &str) -> Option<f64> {
        self.figures.iter().find(|figure| figure.name == name).map(|figure| figure.value)
    }

    async fn measure_opening(
        &mut self,
        options: &BenchOptions,
        cluster: &CrowdCluster,
    ) -> Result<OpeningResult> {
        let demand = |crowd: &OpeningResult| (crowd.joined - crowd.left) * TICKETS_PER_GUEST;
        cluster.create_concert("warm-up", 20 * WARM_UP_BUYERS).await?;
        cluster.create_concert(CONCERT, options.tickets).await?;
        let warm_up = run_opening(cluster.servers.opening("warm-up", WARM_UP_BUYERS)).await?;
        let held_before = demand(&warm_up);
        cluster.wait_until_held(held_before).await?;
        let before = cluster.read_queues().await?;

        let part = self.begin_part("opening", &cluster.servers)?;
        let crowd = self.send_crowd(options, &cluster.servers).await?;
        let wanted = demand(&crowd).min(options.tickets - LEFT_OVER_MAX);
        let held = cluster.wait_until_held(held_before + wanted).await? - held_before;
        self.add("until all have joined and tickets are held", part.elapsed_s(), "s");
        let buyers = crowd.joined as f64;
        let growth_bytes = self.end_part(part, "buyer", buyers)?;

        let after = cluster.read_queues().await?;
        let (joined, queued) = (crowd.joined, after.buyers.saturating_sub(before.buyers));
        ensure!(queued >= joined, "{joined} joins were accepted, but the queues have {queued}");
        let redis_bytes = after.memory_bytes.saturating_sub(before.memory_bytes);
        self.add("memory per buyer", growth_bytes as f64 / buyers, "bytes");
        self.add("Redis memory per buyer", redis_bytes as f64 / buyers, "bytes");
        self.add("holds", (held / TICKETS_PER_GUEST) as f64, "count");
        Ok(crowd)
    }

    /// Sends the guests, and adds the figures that the load generator measures.
    async fn send_crowd(
        &mut self,
        options: &BenchOptions,
        servers: &CrowdServers,
    ) -> Result<OpeningResult> {
        let (over, sample) = (options.over.unwrap_or_default(), POLLS_MAX.min(options.buyers / 2));
        let opening = Opening { over, sample, ..servers.opening(CONCERT, options.buyers) };
        let used = own_processor_time()?;
        let TimedOpening { crowd, connection_wait_us } = run_timed_opening(opening).await?;
        let used = own_processor_time()?.saturating_sub(used);

        let buyers = crowd.joined as f64;
        self.add("buyers a second", buyers / crowd.elapsed.as_secs_f64(), "1/s");
        for (name, latency_us, quantile) in [
            ("join, median", &crowd.join_latency_us, 0.5),
            ("join, p99", &crowd.join_latency_us, 0.99),
            ("from arrival to join, median", &crowd.arrival_latency_us, 0.5),
            ("wait for a connection of the generator, median", &connection_wait_us, 0.5),
        ] {
            self.add(name, latency_us.value_at_quantile(quantile) as f64 / 1e3, "ms");
        }
        self.add("generator per buyer", used.as_secs_f64() * 1e6 / buyers, "µs");
        self.add("requests per buyer", crowd.requests as f64 / buyers, "count");
        self.add("bodies of answers per buyer", crowd.body_bytes as f64 / buyers, "bytes");
        self.add("repeated requests", crowd.retries as f64, "count");
        Ok(crowd)
    }

    fn begin_part<'a>(
        &self,
        name: &'static str,
        servers: &'a CrowdServers,
    ) -> Result<RunningPart<'a>> {
        let (usage, position) = (servers.read_usage()?, self.figures.len());
        note(format_args!("  {}: start of {name}", self.label));
        Ok(RunningPart { name, servers, usage, began: Instant::now(), position })
    }

    /// Adds the processor time for each of `count` items before the part's other figures. Returns
    /// the growth of the servers' memory in bytes.
    fn end_part(&mut self, part: RunningPart<'_>, item: &str, count: f64) -> Result<u64> {
        let elapsed_s = part.elapsed_s();
        let (mut times_us, mut growth_bytes) = (vec![("servers", 0.0_f64)], 0);
        for ((kind, after), (_, before)) in part.servers.read_usage()?.iter().zip(&part.usage) {
            let time_us = after.time.saturating_sub(before.time).as_secs_f64() * 1e6 / count;
            times_us[0].1 += time_us;
            times_us.push((*kind, time_us));
            growth_bytes += after.memory_bytes.saturating_sub(before.memory_bytes);
        }

        let (mut shown, others) = (Vec::new(), self.figures.split_off(part.position));
        for (kind, time_us) in times_us {
            self.add(&format!("{kind} per {item}"), time_us, "µs");
            shown.push(format!("{kind} {time_us:.1}"));
        }
        self.figures.extend(others);
        let (label, name, shown) = (&self.label, part.name, shown.join(", "));
        note(format_args!("  {label}: end of {name}, {elapsed_s:.1} s; µs per {item}: {shown}"));
        Ok(growth_bytes)
    }
}

impl RunningPart<'_> {
    fn elapsed_s(&self) -> f64 {
        self.began.elapsed().as_secs_f64()
    }
}

/// One line for each figure of `rounds`, with a baseline if it is above zero in all `baselines`.
fn compare(rounds: &[CrowdRound], baselines: &[CrowdRound]) -> Vec<BenchResult> {
    let mut lines = Vec::new();
    for RoundFigure { name, unit, .. } in rounds.iter().take(1).flat_map(|round| &round.figures) {
        let values = rounds.iter().filter_map(|round| round.value_of(name));
        let others = baselines.iter().filter_map(|round| round.value_of(name));
        let pairs: Vec<_> = values.clone().zip(others.filter(|other| *other > 0.0)).collect();
        lines.push(match pairs.len() == rounds.len() {
            true => BenchResult::with_baseline("crowd", name, unit, &pairs),
            false => BenchResult::without_baseline("crowd", name, median(values), unit),
        });
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    fn round(figures: &[(&str, f64)]) -> CrowdRound {
        let mut round = CrowdRound::new(1, "test");
        figures.iter().for_each(|(name, value)| round.add(name, *value, "µs"));
        round
    }

    #[test]
    fn figures_are_compared_by_name_and_never_with_zero() {
        let ours = round(&[("servers", 30.0), ("nodes", 20.0), ("repeated", 5.0)]);
        let lines = compare(&[ours], &[round(&[("repeated", 0.0), ("servers", 10.0)])]);
        let found: Vec<_> = lines.iter().map(|line| (line.value, line.ratio)).collect();
        assert_eq!(found, [(30.0, Some(3.0)), (20.0, None), (5.0, None)]);
    }

    #[test]
    fn a_folder_of_programs_needs_both_servers() {
        let folder = tempfile::tempdir().unwrap();
        let parse = || parse_programs(folder.path().to_str().unwrap());
        std::fs::write(folder.path().join("region-node"), "").unwrap();
        assert_eq!(parse().unwrap_err(), "the folder has no program quota-arbiter");
        std::fs::write(folder.path().join("quota-arbiter"), "").unwrap();
        assert_eq!(parse().unwrap(), folder.path());
    }
}
