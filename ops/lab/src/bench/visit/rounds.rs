//! Sends the buyers through each setup in turn, and measures the servers.
//!
//! Buyers who wait meet shortened idle timeouts. Those would close the connections of buyers who
//! stand by for a rush, so the other parts have rounds of their own, with the real timeouts.

use super::figures::{
    BENCH, BuyerFigure, PeriodUsage, VisitFigures, describe, per_buyer, subtract,
};
use super::filled_cluster::{CONCERT, FilledCluster};
use super::limits::{
    ARRIVAL_GAP, IDLE_CONNECTION_WAIT, IDLE_CONNECTIONS, IDLE_CONNECTIONS_OVER, IDLE_TIME,
    QUIET_AFTER, RUSH_BUYERS, SETTLING_TIME, SPEED, WAITING_TIME, WARM_UP_BUYERS,
};
use super::options::{VisitOptions, VisitPart, VisitSetup, name_of};
use super::setups::SetupStarter;
use crate::bench::BenchOptions;
use crate::bench::crowd_servers::{CrowdServers, SPREAD, TIER, issue_shop_certificate};
use crate::bench::processor_time::{ProgramUsage, usage_of};
use crate::bench::report::{BenchLimit, BenchResult};
use anyhow::{Context as _, Result, ensure};
use clap::ValueEnum as _;
use cluster::certificates::CertificateFiles;
use cluster::output::note;
use common::open_files::raise_open_files_limit;
use futures::future::try_join_all;
use load::visit::VisitStep::{Arrive, Join, Leave, Wait};
use load::visit::{VisitCrowd, VisitPlan};
use local::servers::testing;
use std::net::SocketAddr;
use std::time::{Duration, Instant};
use tokio::time::sleep;

/// Runs the bench.
pub(crate) async fn run(
    options: &BenchOptions,
    selected: &VisitOptions,
) -> Result<Vec<BenchResult>> {
    // The servers inherit the limit.
    let open_files = raise_open_files_limit().context("raising the limit on open files")?;
    let needed = 2 * options.buyers.max(RUSH_BUYERS);
    ensure!(needed <= open_files, "these buyers need {needed} open files: raise `ulimit -n`");

    let folder = testing::temporary_folder("tls")?;
    let files = issue_shop_certificate(folder.path())?;
    let mut bench = VisitBench { options, selected, files, clusters: Vec::new() };
    for setup in selected.setups_for(VisitPart::value_variants(), options) {
        if bench.cluster_of(setup).is_err() {
            note(format_args!("{}: starting a cluster and filling its queues", name_of(setup)));
            let programs = options.programs.as_deref().filter(|_| setup == VisitSetup::Other);
            bench.clusters.push(FilledCluster::start(options, programs).await?);
        }
    }

    let mut figures = VisitFigures::default();
    bench.run_rounds(&[VisitPart::Visit, VisitPart::Arrival], SPEED, &mut figures).await?;
    bench.run_rounds(&[VisitPart::Rush, VisitPart::Prepared], 1, &mut figures).await?;
    let mut lines = figures.results();
    if selected.includes(VisitSetup::Node, VisitPart::Memory) {
        let connections = IDLE_CONNECTIONS.min(open_files / 4 * 3);
        lines.push(bench.measure_memory(connections).await.context("node, memory")?);
    }
    Ok(lines)
}

struct VisitBench<'a> {
    options: &'a BenchOptions,
    selected: &'a VisitOptions,
    files: CertificateFiles,
    clusters: Vec<FilledCluster>,
}

struct RunningSetup {
    setup: VisitSetup,
    servers: CrowdServers,
}

impl VisitBench<'_> {
    fn cluster_of(&self, setup: VisitSetup) -> Result<&FilledCluster> {
        let is_other = setup == VisitSetup::Other;
        let found = self.clusters.iter().find(|cluster| cluster.programs.is_some() == is_other);
        found.context("the setup has no cluster")
    }

    /// Starts and warms up the setups that measure these parts, with idle timeouts divided by
    /// `speed`.
    async fn start_setups(&mut self, parts: &[VisitPart], speed: u32) -> Result<Vec<RunningSetup>> {
        for cluster in &mut self.clusters {
            cluster.restart_nodes(&self.files, speed).await?;
        }

        let starter = SetupStarter { options: self.options, files: &self.files, speed };
        let mut running = Vec::new();
        for setup in self.selected.setups_for(parts, self.options) {
            let starting = || format!("starting the setup {}", name_of(setup));
            let servers =
                starter.start(setup, self.cluster_of(setup)?).await.with_context(starting)?;
            let mut crowd = self.create_crowd(&servers.entrances, SPREAD, WARM_UP_BUYERS)?;
            let over = arrival_time(WARM_UP_BUYERS);
            crowd.run(&[Arrive, Join, Leave], over).await.with_context(starting)?;
            running.push(RunningSetup { setup, servers });
        }
        Ok(running)
    }

    fn create_crowd(
        &self,
        entrances: &[SocketAddr],
        spread: [u32; 3],
        buyers: u64,
    ) -> Result<VisitCrowd> {
        VisitCrowd::new(VisitPlan {
            concert: CONCERT.to_owned(),
            tier: TIER.to_owned(),
            targets: entrances.iter().copied().zip(spread).collect(),
            authority_file: self.files.ca_file.clone(),
            buyers,
            speed: SPEED,
        })
    }

    async fn run_rounds(
        &mut self,
        parts: &[VisitPart],
        speed: u32,
        figures: &mut VisitFigures,
    ) -> Result<()> {
        if self.selected.setups_for(parts, self.options).is_empty() {
            return Ok(());
        }
        let mut setups = self.start_setups(parts, speed).await?;
        for round in 1..=self.options.rounds {
            note(format_args!("round {round}; figures per buyer, times in µs"));
            let idle = measure_idle(&setups).await?;
            for (running, idle) in setups.iter().zip(&idle) {
                self.measure_setup(running, parts, idle, figures).await?;
            }
            setups.reverse();
        }
        try_join_all(self.clusters.iter().map(FilledCluster::check_queues)).await.map(drop)
    }

    async fn measure_setup(
        &self,
        RunningSetup { setup, servers }: &RunningSetup,
        parts: &[VisitPart],
        idle: &PeriodUsage,
        figures: &mut VisitFigures,
    ) -> Result<()> {
        note(format_args!("  {}, idle work in ms a second: {}", name_of(*setup), idle.describe()));
        let mut measured = Vec::new();
        for &part in parts.iter().filter(|part| self.selected.includes(*setup, **part)) {
            let name = format!("{}, {}", name_of(*setup), name_of(part));
            let costs =
                self.measure_part(&name, part, servers, idle).await.context(name.clone())?;
            figures.add(&name, &costs);
            measured.push((part, costs));
        }

        if let [(VisitPart::Visit, visit), (VisitPart::Arrival, arrival)] = measured.as_slice() {
            figures.add(&format!("{}, waiting", name_of(*setup)), &subtract(visit, arrival));
        }
        Ok(())
    }

    async fn measure_part(
        &self,
        name: &str,
        part: VisitPart,
        servers: &CrowdServers,
        idle: &PeriodUsage,
    ) -> Result<Vec<BuyerFigure>> {
        let BenchOptions { buyers, over, .. } = *self.options;
        let (buyers, over) = match part {
            VisitPart::Rush | VisitPart::Prepared => (RUSH_BUYERS, Duration::ZERO),
            _ => (buyers, over.unwrap_or(arrival_time(buyers))),
        };
        let mut crowd = self.create_crowd(&servers.entrances, SPREAD, buyers)?;
        let steps = match part {
            VisitPart::Visit => vec![Arrive, Join, Wait(WAITING_TIME), Leave],
            VisitPart::Prepared => {
                crowd.run(&[Arrive], over).await?;
                vec![Join]
            }
            _ => vec![Arrive, Join, Leave],
        };

        sleep(SETTLING_TIME).await;
        note(format_args!("  start of {name}"));
        let before = UsageReading::take(servers)?;
        let counts = crowd.run(&steps, over).await?;
        sleep(SETTLING_TIME).await;
        let used = before.used_since(servers)?;
        let refused = counts.retries;
        ensure!(refused == 0, "{refused} requests were refused: the machine is too busy");

        let costs = per_buyer(&used, idle, &counts, buyers);
        note(format_args!("  end of {name}, {:.1} s: {}", used.elapsed_s, describe(&costs)));
        crowd.run(&[Leave], Duration::ZERO).await?;
        Ok(costs)
    }

    /// The growth of newly started nodes by buyers who have joined and polled, and stay connected.
    async fn measure_memory(&mut self, connections: u64) -> Result<BenchResult> {
        self.clusters.retain(|cluster| cluster.programs.is_none());
        self.start_setups(&[VisitPart::Memory], 1).await?;
        let cluster = self.cluster_of(VisitSetup::Node)?;
        let nodes = cluster.node_pids();
        let before_bytes = usage_of(&nodes)?.memory_bytes;

        note(format_args!("opening {connections} connections"));
        let mut crowd = self.create_crowd(&cluster.tls_ports, [1; 3], connections)?;
        crowd.run(&[Arrive, Join, Wait(IDLE_CONNECTION_WAIT)], IDLE_CONNECTIONS_OVER).await?;
        sleep(IDLE_TIME).await;
        let growth_bytes = usage_of(&nodes)?.memory_bytes.saturating_sub(before_bytes);

        let mut open = 0;
        for node in nodes {
            open += std::fs::read_dir(format!("/proc/{node}/fd"))?.count() as u64;
        }
        ensure!(open >= connections, "the nodes have kept only {open} files open");
        let name = format!("node, memory: each of {connections} idle connections");
        let each_kb = growth_bytes as f64 / connections as f64 / 1e3;
        let line = BenchResult::without_baseline(BENCH, name, each_kb, "kB");
        Ok(line.with_limit(BenchLimit::AtMost(40.0)))
    }
}

fn arrival_time(buyers: u64) -> Duration {
    ARRIVAL_GAP.mul_f64(buyers as f64)
}

/// The periodic work of each setup, while no buyer is there.
async fn measure_idle(setups: &[RunningSetup]) -> Result<Vec<PeriodUsage>> {
    sleep(QUIET_AFTER).await;
    let until = tokio::time::Instant::now() + IDLE_TIME;
    let readings = setups.iter().map(|running| UsageReading::take(&running.servers));
    let readings = readings.collect::<Result<Vec<_>>>()?;
    tokio::time::sleep_until(until).await;
    readings.iter().zip(setups).map(|(before, it)| before.used_since(&it.servers)).collect()
}

/// The processor time of a setup at one moment.
struct UsageReading {
    at: Instant,
    usage: Vec<(&'static str, ProgramUsage)>,
}

impl UsageReading {
    fn take(servers: &CrowdServers) -> Result<Self> {
        Ok(Self { at: Instant::now(), usage: servers.read_usage()? })
    }

    fn used_since(&self, servers: &CrowdServers) -> Result<PeriodUsage> {
        let now = Self::take(servers)?;
        let times_s = now.usage.iter().zip(&self.usage).map(|((kind, after), (_, before))| {
            (*kind, after.time.saturating_sub(before.time).as_secs_f64())
        });
        Ok(PeriodUsage { elapsed_s: (now.at - self.at).as_secs_f64(), times_s: times_s.collect() })
    }
}
