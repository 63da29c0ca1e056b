//! `bench memory`: Redis memory per queued reservation, including deduplication, and the cost of a
//! join as the queue grows.
//!
//! The queue grows tenfold in each step. After every step, joins are measured at full load, and an
//! echo server right before them.

use super::bench_region::BenchRegion;
use super::report::BenchResult;
use super::{BenchOptions, FILL_TIME_MAX, print_round};
use anyhow::Result;
use load::bench_requests::{BenchUsers, JoinRequests};
use load::generator::{GeneratorLimits, run_generator};
use std::sync::Arc;

/// Queue lengths to measure, as far as `--requests` allows.
const STEPS: [u64; 4] = [10_000, 100_000, 1_000_000, 10_000_000];

/// Runs the bench.
pub async fn run(options: &BenchOptions) -> Result<Vec<BenchResult>> {
    let region = BenchRegion::start(&["intake"], options).await?;
    let concert = region.create_concert("bench", 1_000_000, "10m").await?;
    let host = region.public().to_string();
    let empty = region.read_redis_memory().await?;
    let mut lines = Vec::new();
    let mut queued = 0;
    let mut first_ratio = None;
    for (step, length) in STEPS.into_iter().filter(|length| *length <= options.requests).enumerate()
    {
        let joins = |first: u64| -> Result<Arc<JoinRequests>> {
            Ok(Arc::new(JoinRequests::new(
                BenchUsers::new(region.ring()?, region.name(), first),
                &concert,
                host.clone(),
            )))
        };
        let bounds = |address, requests_max, time_max| GeneratorLimits {
            address,
            connections: options.connections,
            requests_max,
            time_max,
        };
        run_generator(
            bounds(region.public(), length.saturating_sub(queued), FILL_TIME_MAX),
            joins(queued)?,
        )
        .await?;
        queued = region.count_queued().await?;
        let memory = (region.read_redis_memory().await? - empty) as f64 / queued as f64;
        lines.push(BenchResult::without_baseline(
            "memory",
            format!("Redis per reservation, {queued} queued"),
            memory,
            "bytes",
        ));
        let echo =
            run_generator(bounds(region.echo(), u64::MAX, options.time), joins(queued)?).await?;
        let measured =
            run_generator(bounds(region.public(), u64::MAX, options.time), joins(queued)?).await?;
        print_round(step as u32, measured.per_second(), echo.per_second(), memory);
        let ratio = measured.per_second() / echo.per_second();
        let first = *first_ratio.get_or_insert(ratio);
        let name =
            format!("joins against echo at {queued} queued, beside the same at {}", STEPS[0]);
        lines.push(BenchResult::with_baseline("memory", name, "ratio", &[(ratio, first)]));
        queued = region.count_queued().await?;
    }
    Ok(lines)
}
