//! `bench telemetry`: processor time per join with metrics and traces, compared with a node that
//! has neither.
//!
//! Two regions take the same number of joins in turn, and the first turn alternates. Each has its
//! processor time counted for the whole round, because traces are completed after the join. The
//! load generator and the collector do not count.

use super::bench_region::BenchRegion;
use super::bench_requests::{BenchUsers, JoinRequests};
use super::load_generator::{GeneratorLimits, run_generator};
use super::report::{BenchResult, median};
use super::{BenchOptions, FILL_TIME_MAX, print_round};
use anyhow::{Result, ensure};
use harness::span_collector::SpanCollector;
use std::sync::Arc;
use std::time::Duration;

const CONCERT: &str = "bench";

/// Runs the bench.
pub async fn run(options: &BenchOptions) -> Result<Vec<BenchResult>> {
    let collector = SpanCollector::start().await?;
    let with = BenchRegion::start_with(&["intake"], &collector.node_config(), options).await?;
    let without =
        BenchRegion::start_with(&["intake"], "[telemetry]\nmetrics = false\n", options).await?;
    let joins = options.requests / 4;
    for region in [&with, &without] {
        region.create_concert(CONCERT, 1_000_000, "10m").await?;
        send_joins(region, options.rounds, joins / 4, options).await?;
    }
    let per_join =
        |now: Duration, before: Duration| (now - before).as_secs_f64() * 1e6 / joins as f64;
    let (mut of_node, mut of_all) = (Vec::new(), Vec::new());
    for round in 0..options.rounds {
        let before = [with.processor_times()?, without.processor_times()?];
        for region in if round % 2 == 0 { [&with, &without] } else { [&without, &with] } {
            send_joins(region, round, joins, options).await?;
        }
        let texts = [with.fetch_metrics().await?, without.fetch_metrics().await?];
        let counts_joins = texts.map(|text| text.contains("route=\"join\""));
        ensure!(counts_joins == [true, false], "only the first node must count its joins");
        let now = [with.processor_times()?, without.processor_times()?];
        let node = [0, 1].map(|side| per_join(now[side].node, before[side].node));
        let all = [0, 1].map(|side| per_join(now[side].all, before[side].all));
        print_round(round, node[0], node[1], all[0]);
        of_node.push((node[0], node[1]));
        of_all.push((all[0], all[1]));
    }
    with.wait_for_queue_read().await;
    ensure!(!collector.spans().is_empty(), "no span has reached the collector");
    let extra = median(of_all.iter().map(|(with, without)| (with / without - 1.0) * 100.0));
    Ok(vec![
        BenchResult::with_baseline("telemetry", "node, per join", "µs", &of_node),
        BenchResult::with_baseline("telemetry", "with Redis and PostgreSQL", "µs", &of_all),
        BenchResult::without_baseline("telemetry", "cost of metrics and traces", extra, "%"),
    ])
}

/// Sends joins of buyers that only this round has.
async fn send_joins(
    region: &BenchRegion,
    round: u32,
    joins: u64,
    options: &BenchOptions,
) -> Result<()> {
    let users = BenchUsers::new(region.ring()?, region.name(), u64::from(round) << 32);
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
