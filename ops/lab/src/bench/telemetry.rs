//! `bench telemetry`: processor time per join with metrics and traces, compared with a node that
//! has neither.
//!
//! The cost is smaller than the differences between two seconds of a machine, or two starts of a
//! program. So two regions take the same number of joins at the same time, and after each round
//! their nodes restart with the other's configuration. Processor time is counted until the traces
//! are exported and the metrics are fetched. The load generator and the collector do not count.

use super::bench_region::{BenchRegion, RegionProcessorTimes};
use super::report::{BenchLimit, BenchResult, median};
use super::{BenchOptions, FILL_TIME_MAX, print_round};
use anyhow::{Result, ensure};
use load::bench_requests::{BenchUsers, JoinRequests};
use load::generator::{GeneratorLimits, run_generator};
use local::span_collector::SpanCollector;
use std::sync::Arc;
use std::time::Duration;

const BENCH: &str = "telemetry";
const CONCERT: &str = "bench";
/// Goal for the cost, in percent.
const COST_MAX: f64 = 3.0;

/// Runs the bench.
pub async fn run(options: &BenchOptions) -> Result<Vec<BenchResult>> {
    let collector = SpanCollector::start().await?;
    let mut with = BenchRegion::start(&["intake"], options).await?;
    let mut without = BenchRegion::start(&["intake"], options).await?;
    for region in [&with, &without] {
        region.create_concert(CONCERT, 1_000_000, "10m").await?;
    }
    let (mut of_node, mut of_all) = (Vec::new(), Vec::new());
    for round in 0..options.rounds {
        with.reconfigure_node(&collector.node_config()).await?;
        without.reconfigure_node("[telemetry]\nmetrics = false\n").await?;
        let [costly, plain] = measure_round([&with, &without], round, options).await?;
        let per_join = |time: Duration| time.as_secs_f64() * 1e6 / (options.requests / 4) as f64;
        print_round(round, per_join(costly.node), per_join(plain.node), per_join(costly.all));
        of_node.push((per_join(costly.node), per_join(plain.node)));
        of_all.push((per_join(costly.all), per_join(plain.all)));
        std::mem::swap(&mut with, &mut without);
    }
    ensure!(!collector.spans().is_empty(), "no span has reached the collector");
    Ok([describe("the node", &of_node), describe("node, Redis and PostgreSQL", &of_all)].concat())
}

/// Warms both regions up, and returns the time that each uses for the joins of a round.
async fn measure_round(
    [with, without]: [&BenchRegion; 2],
    round: u32,
    options: &BenchOptions,
) -> Result<[RegionProcessorTimes; 2]> {
    let send_to_both = async |batch, joins| {
        let send = |region| send_joins(region, batch, joins, options);
        tokio::try_join!(send(with), send(without))
    };
    send_to_both(2 * round, options.requests / 32).await?;
    with.wait_for_queue_read().await;
    let before = [with.processor_times()?, without.processor_times()?];
    send_to_both(2 * round + 1, options.requests / 4).await?;
    // Also long enough for two rounds of the task that exports spans.
    with.wait_for_queue_read().await;
    let texts = [with.fetch_metrics().await?, without.fetch_metrics().await?];
    let counts_joins = texts.map(|text| text.contains("route=\"join\""));
    ensure!(counts_joins == [true, false], "only the first node must count its joins");
    let now = [with.processor_times()?, without.processor_times()?];
    Ok([0, 1].map(|side| RegionProcessorTimes {
        node: now[side].node - before[side].node,
        all: now[side].all - before[side].all,
    }))
}

/// The time per join, the cost, and how far the rounds are from their median.
fn describe(servers: &str, rounds: &[(f64, f64)]) -> Vec<BenchResult> {
    let costs = || rounds.iter().map(|(with, without)| (with / without - 1.0) * 100.0);
    let cost = median(costs());
    let deviation = median(costs().map(|of_round| (of_round - cost).abs()));
    vec![
        BenchResult::with_baseline(BENCH, format!("{servers}, per join"), "µs", rounds),
        BenchResult::without_baseline(BENCH, format!("{servers}, extra time"), cost, "%")
            .with_limit(BenchLimit::AtMost(COST_MAX)),
        BenchResult::without_baseline(
            BENCH,
            format!("{servers}, median deviation"),
            deviation,
            "%",
        ),
    ]
}

/// Sends joins of buyers that only this batch has.
async fn send_joins(
    region: &BenchRegion,
    batch: u32,
    joins: u64,
    options: &BenchOptions,
) -> Result<()> {
    let users = BenchUsers::new(region.ring()?, region.name(), u64::from(batch) << 32);
    let requests = Arc::new(JoinRequests::new(users, CONCERT, region.public().to_string()));
    let limits = GeneratorLimits {
        address: region.public(),
        connections: options.connections,
        requests_max: joins,
        time_max: FILL_TIME_MAX,
    };
    let answered = run_generator(limits, requests).await?.answered;
    ensure!(answered == joins, "only {answered} of {joins} joins were answered in time");
    Ok(())
}
