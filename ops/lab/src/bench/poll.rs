//! `bench poll` and `bench waitlist`: status polls per second, compared with a bare axum GET with a
//! response of the same size. A node answers for the queue from memory, and for the deferred queue
//! from the database.
//!
//! Reservations are polled in turn, so none is voided for polling too often.

use super::bench_region::BenchRegion;
use super::report::BenchResult;
use super::{BenchOptions, print_round};
use anyhow::{Result, ensure};
use load::bench_requests::{BenchUsers, JoinRequests, PollRequests};
use load::generator::{GeneratorLimits, run_generator};
use std::sync::Arc;
use std::time::{Duration, Instant};

/// At 80,000 polls per second, each reservation is polled less than once a second; 20 polls in 10 s
/// are allowed.
const RESERVATIONS: u64 = 100_000;

/// Tickets on hold in front of the deferred queue. Its tier has that many places, and 50,000 more.
const HELD_TICKETS: u64 = 50_000;

/// Runs `bench poll`.
pub async fn run(options: &BenchOptions) -> Result<Vec<BenchResult>> {
    let rounds = measure(&["intake"], 0, options).await?;
    Ok(vec![BenchResult::with_baseline("poll", "status polls", "1/s", &rounds)])
}

/// Runs `bench waitlist`. The second tier stays free, so the allocator reads the whole queue.
pub(crate) async fn run_on_deferred_queue(options: &BenchOptions) -> Result<Vec<BenchResult>> {
    let rounds = measure(&["intake", "allocator"], HELD_TICKETS, options).await?;
    Ok(vec![BenchResult::with_baseline("waitlist", "polls in the deferred queue", "1/s", &rounds)])
}

/// Returns each round's polls per second with their baseline. The first `held` buyers do not poll.
async fn measure(
    roles: &[&'static str],
    held: u64,
    options: &BenchOptions,
) -> Result<Vec<(f64, f64)>> {
    let region = BenchRegion::start(roles, options).await?;
    let tickets = if held > 0 { held } else { 1_000_000 };
    let concert = region.create_concert("bench", tickets, "10m").await?;
    let host = region.public().to_string();
    let users = BenchUsers::new(region.ring()?, region.name(), 0);
    let joins = JoinRequests::new(users.clone(), &concert, host.clone()).keep_ids(1);
    let joins = Arc::new(if held > 0 { joins.for_tiers(&["A".to_owned()]) } else { joins });
    let fill = GeneratorLimits {
        address: region.public(),
        connections: options.connections,
        requests_max: held + RESERVATIONS,
        time_max: super::FILL_TIME_MAX,
    };
    run_generator(fill, Arc::clone(&joins)).await?;
    region.wait_for_queue_read().await;
    let began = Instant::now();
    while held > 0 && region.concert_status(&concert).await?.deferred_queue < RESERVATIONS {
        ensure!(began.elapsed() < super::FILL_TIME_MAX, "the deferred queue has not filled");
        tokio::time::sleep(Duration::from_millis(200)).await;
    }

    let mut ids = joins.take_ids();
    ids.retain(|(number, _)| *number >= held);
    let polls = Arc::new(PollRequests::new(users, host, ids));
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
    Ok(rounds)
}
