//! `bench poll`: status polls per second, compared with a bare axum GET with a response of the same
//! size.
//!
//! Reservations are polled in turn, so none is voided for polling too often.

use super::bench_region::BenchRegion;
use super::report::BenchResult;
use super::{BenchOptions, print_round};
use anyhow::Result;
use load::bench_requests::{BenchUsers, JoinRequests, PollRequests};
use load::generator::{GeneratorLimits, run_generator};
use std::sync::Arc;

/// At 80,000 polls per second, each reservation is polled less than once a second; 20 polls in 10 s
/// are allowed.
const RESERVATIONS: u64 = 100_000;

/// Runs the bench.
pub async fn run(options: &BenchOptions) -> Result<Vec<BenchResult>> {
    let region = BenchRegion::start(&["intake"], options).await?;
    let concert = region.create_concert("bench", 1_000_000, "10m").await?;
    let host = region.public().to_string();
    let users = BenchUsers::new(region.ring()?, region.name(), 0);
    let joins = Arc::new(JoinRequests::new(users.clone(), &concert, host.clone()).keep_ids(1));
    let fill = GeneratorLimits {
        address: region.public(),
        connections: options.connections,
        requests_max: RESERVATIONS,
        time_max: super::FILL_TIME_MAX,
    };
    run_generator(fill, Arc::clone(&joins)).await?;
    region.wait_for_queue_read().await;
    let polls = Arc::new(PollRequests::new(users, host, joins.take_ids()));
    let mut rounds = Vec::new();
    for round in 0..options.rounds {
        let bounds = |address| GeneratorLimits {
            address,
            requests_max: u64::MAX,
            time_max: options.time,
            ..fill
        };
        let bare = run_generator(bounds(region.echo()), Arc::clone(&polls)).await?;
        let measured = run_generator(bounds(region.public()), Arc::clone(&polls)).await?;
        print_round(
            round,
            measured.per_second(),
            bare.per_second(),
            measured.latency_us.value_at_quantile(0.99) as f64 / 1e3,
        );
        rounds.push((measured.per_second(), bare.per_second()));
    }
    Ok(vec![BenchResult::with_baseline("poll", "status polls", "1/s", &rounds)])
}
