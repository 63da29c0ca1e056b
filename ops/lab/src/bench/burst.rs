//! `bench burst`: time to accept half a million requests and put all ten thousand tickets on hold,
//! compared with the time that an echo server needs for as many.
//!
//! The measurement ends when a sample of buyers has polled its state. Requests without a ticket
//! stay undecided in the queue, because the allocator stops without stock.

use super::bench_region::BenchRegion;
use super::report::BenchResult;
use super::{BenchOptions, print_round};
use anyhow::{Result, ensure};
use load::bench_requests::{BenchUsers, JoinRequests, PollRequests};
use load::generator::{GeneratorLimits, run_generator};
use local::StateWait;
use std::sync::Arc;
use std::time::Duration;

/// Buyers polled after the burst, evenly distributed.
const SAMPLE: u64 = 2_000;
/// Tickets in each of the two tiers.
const TICKETS: u64 = 5_000;
/// Time limit for deciding all requests.
const DECIDED_WITHIN: Duration = Duration::from_mins(2);

/// Name of the main result in `--json`, by which scripts select it.
pub(super) const RELEASED_NAME: &str = "accepted and decided";
/// Name of that result in the table.
pub(super) const SHOWN_NAME: &str = "accepted, and all tickets on hold";

/// Runs the bench.
pub async fn run(options: &BenchOptions) -> Result<Vec<BenchResult>> {
    let mut rounds = Vec::new();
    let mut accept = Vec::new();
    for round in 0..options.rounds {
        let region = BenchRegion::start(&["intake", "allocator", "recycler"], options).await?;
        let concert = region.create_concert("bench", TICKETS, "30m").await?;
        let users = BenchUsers::new(region.ring()?, region.name(), 0);
        let host = region.public().to_string();
        let bounds = |address| GeneratorLimits {
            address,
            connections: options.connections,
            requests_max: options.requests,
            time_max: super::FILL_TIME_MAX,
        };
        let echo = Arc::new(JoinRequests::new(users.clone(), &concert, host.clone()));
        let echoed = run_generator(bounds(region.echo()), echo).await?;
        let joins = Arc::new(
            JoinRequests::new(users.clone(), &concert, host.clone())
                .keep_ids((options.requests / SAMPLE).max(1)),
        );
        let accepted = run_generator(bounds(region.public()), Arc::clone(&joins)).await?;
        wait_until_decided(&region, &concert, options.requests).await?;
        let sample = joins.take_ids();
        let polls = GeneratorLimits {
            address: region.public(),
            requests_max: sample.len() as u64,
            ..bounds(region.public())
        };
        run_generator(polls, Arc::new(PollRequests::new(users, host, sample))).await?;
        let took = accepted.started.elapsed();
        print_round(
            round,
            took.as_secs_f64(),
            echoed.elapsed.as_secs_f64(),
            accepted.elapsed.as_secs_f64() * 1e3,
        );
        rounds.push((took.as_secs_f64(), echoed.elapsed.as_secs_f64()));
        accept.push((accepted.elapsed.as_secs_f64(), echoed.elapsed.as_secs_f64()));
    }
    Ok(vec![
        BenchResult::with_baseline("burst", format!("{} accepted", options.requests), "s", &accept),
        BenchResult::with_baseline(
            "burst",
            format!("{} {RELEASED_NAME}", options.requests),
            "s",
            &rounds,
        ),
    ])
}

async fn wait_until_decided(region: &BenchRegion, concert: &str, requests: u64) -> Result<()> {
    let wait = StateWait::at_most(DECIDED_WITHIN).every_ms(20);
    loop {
        let status = region.concert_status(concert).await?;
        let held: i64 = status.pools.iter().map(|pool| pool.columns.held()).sum();
        let available: i64 = status.pools.iter().map(|pool| pool.columns.available()).sum();
        let queued = status.queued;
        if available == 0 && held as u64 + queued == requests {
            return Ok(());
        }
        let seen = format!("{available} tickets free, {held} held, {queued} waiting");
        ensure!(wait.pause().await, "after {DECIDED_WITHIN:?}: {seen}, {requests} accepted");
    }
}
