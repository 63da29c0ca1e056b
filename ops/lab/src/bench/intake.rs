//! `bench intake`: durable joins per second, compared with a bare axum echo of the same requests.
//!
//! Rounds alternate between the two servers, both at full load. Afterwards, the number of `202`
//! answers must equal the number of reservations in Redis.

use super::bench_region::BenchRegion;
use super::report::BenchResult;
use super::{BenchOptions, print_round};
use anyhow::{Result, ensure};
use load::bench_requests::{BenchUsers, JoinRequests};
use load::generator::{GeneratorLimits, run_generator};
use std::sync::Arc;
use std::time::Duration;

/// Largest acceptable p99 latency in milliseconds.
const P99_MAX_MS: f64 = 250.0;

/// Runs the bench.
pub async fn run(options: &BenchOptions) -> Result<Vec<BenchResult>> {
    let region = BenchRegion::start(&["intake"], options).await?;
    let concert = region.create_concert("bench", 1_000_000, "10m").await?;
    let mut rounds = Vec::new();
    let mut p99_ms = Vec::new();
    let mut accepted = 0;
    for round in 0..options.rounds {
        let users = BenchUsers::new(region.ring()?, region.name(), u64::from(round) << 32);
        let host = region.public().to_string();
        let bounds = |address| GeneratorLimits {
            address,
            connections: options.connections,
            requests_max: u64::MAX,
            time_max: options.time,
        };
        let echo = run_generator(
            bounds(region.echo()),
            Arc::new(JoinRequests::new(users.clone(), &concert, host.clone())),
        )
        .await?;
        let joins = Arc::new(JoinRequests::new(users, &concert, host));
        let measured = run_generator(bounds(region.public()), Arc::clone(&joins)).await?;
        accepted += joins.accepted();
        let p99 =
            Duration::from_micros(measured.latency_us.value_at_quantile(0.99)).as_secs_f64() * 1e3;
        print_round(round, measured.per_second(), echo.per_second(), p99);
        rounds.push((measured.per_second(), echo.per_second()));
        p99_ms.push(p99);
    }
    let queued = region.count_queued().await?;
    ensure!(queued == accepted, "{accepted} joins were answered 202, but Redis holds {queued}");
    let p99 = super::report::median(p99_ms.into_iter());
    ensure!(p99 < P99_MAX_MS, "p99 is {p99:.0} ms, the limit is {P99_MAX_MS} ms");
    Ok(vec![
        BenchResult::with_baseline("intake", "durable joins", "1/s", &rounds),
        BenchResult::without_baseline("intake", "p99", p99, "ms"),
        BenchResult::without_baseline("intake", "counted in Redis", queued as f64, "reservations"),
    ])
}
