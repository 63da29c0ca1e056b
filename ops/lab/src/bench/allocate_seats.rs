//! `bench allocate --seats`: the allocator sells out a stadium with numbered seats, the same number
//! of tickets without seats, and the same number of seats in ten halls.
//!
//! Each sale has a region of its own and a full queue of parties. The ten halls are decided side by
//! side, so they are compared only by processor time.

use super::bench_region::BenchRegion;
use super::report::{BenchLimit, BenchResult};
use super::{BenchOptions, FILL_TIME_MAX, print_round};
use anyhow::{Result, ensure};
use load::bench_requests::{BenchUsers, JoinRequests};
use load::generator::{GeneratorLimits, run_generator};
use local::StateWait;
use region_api::SeatMap;
use region_api::seat_map::{SeatBlock, SeatPlan};
use serde_json::json;
use std::sync::Arc;
use std::time::{Duration, Instant};

const STADIUM_SEATS: u32 = 100_000;
const HALLS: u32 = 10;
/// Time limit for the allocator.
const SOLD_OUT_WITHIN: Duration = Duration::from_mins(2);

const PROGRESS: &str = "
SELECT (SELECT coalesce(sum(cursor_seq), 0)::bigint FROM queue_generation) AS decided,
       (SELECT bool_and(held_in = granted) FROM quota) AS is_sold_out";

/// Concerts that are sold out together.
#[derive(Clone, Copy)]
struct SaleShape {
    concerts: u32,
    /// Of each concert.
    tickets: u32,
    has_seats: bool,
}

/// Measured from the allocator's first batch to its last.
struct DecisionCost {
    decisions_per_s: f64,
    /// Of node, Redis and PostgreSQL, for one decision.
    processor_us: f64,
}

/// Runs the bench.
pub async fn run(options: &BenchOptions) -> Result<Vec<BenchResult>> {
    let stadium = SaleShape { concerts: 1, tickets: STADIUM_SEATS, has_seats: true };
    let standing = SaleShape { has_seats: false, ..stadium };
    let halls = SaleShape { concerts: HALLS, tickets: STADIUM_SEATS / HALLS, ..stadium };
    let (mut speeds, mut costs, mut costs_by_size) = (Vec::new(), Vec::new(), Vec::new());
    for round in 0..options.rounds {
        let seated = sell_out(stadium, options).await?;
        let unseated = sell_out(standing, options).await?;
        let smaller = sell_out(halls, options).await?;
        print_round(round, seated.processor_us, unseated.processor_us, smaller.processor_us);
        speeds.push((seated.decisions_per_s, unseated.decisions_per_s));
        costs.push((seated.processor_us, unseated.processor_us));
        costs_by_size.push((seated.processor_us, smaller.processor_us));
    }

    let line = |name, unit, rounds| BenchResult::with_baseline("allocate", name, unit, rounds);
    Ok(vec![
        line("decisions with 100,000 seats, beside no seats", "1/s", &speeds)
            .with_limit(BenchLimit::AtLeast(0.7)),
        line("processor time per decision, beside no seats", "µs", &costs),
        line("processor time per decision, beside 10,000 seats", "µs", &costs_by_size)
            .with_limit(BenchLimit::AtMost(2.0)),
    ])
}

/// Fills the queues, then starts the allocator and waits until every ticket is on hold.
async fn sell_out(shape: SaleShape, options: &BenchOptions) -> Result<DecisionCost> {
    let mut region = BenchRegion::start(&["intake"], options).await?;
    region.warm_up_log().await?;
    fill_queues(&region, shape, options).await?;
    region.restart_node(&["allocator"]).await?;

    let sql = region.sql().await?;
    let progress = sql.prepare(PROGRESS).await?;
    // Polls rarely, because each query takes processor time from the allocator.
    let wait = StateWait::at_most(SOLD_OUT_WITHIN).every_ms(20);
    let mut first = None;
    loop {
        let row = sql.query_one(&progress, &[]).await?;
        let decided: i64 = row.get("decided");
        if decided > 0 && first.is_none() {
            first = Some((Instant::now(), region.processor_times()?.all, decided));
        }
        if let (true, Some((since, time_before, before))) = (row.get("is_sold_out"), first) {
            let decisions = (decided - before) as f64;
            let decisions_per_s = decisions / since.elapsed().as_secs_f64();
            let time = region.processor_times()?.all.saturating_sub(time_before);
            let processor_us = time.as_secs_f64() * 1e6 / decisions;
            return Ok(DecisionCost { decisions_per_s, processor_us });
        }
        ensure!(wait.pause().await, "tickets are left after {decided} decisions");
    }
}

/// Parties ask for 1.3 times the tickets, so that there are buyers for the last single seats.
async fn fill_queues(region: &BenchRegion, shape: SaleShape, options: &BenchOptions) -> Result<()> {
    let tier =
        json!({"tier": "A", "price": {"amount": 1000, "currency": "EUR"}, "total": shape.tickets});
    let mut definition =
        json!({"hold_ms": 1_800_000, "max_per_order": 6, "max_per_person": 6, "tiers": [tier]});
    if shape.has_seats {
        let map = map_of(shape.tickets)?;
        region.store_seat_map(&map).await?;
        definition["seat_map"] = json!(map.id());
        definition["tiers"][0]["seats"] = json!(map.seats());
    }

    for number in 0..shape.concerts {
        let concert = format!("bench-{number}");
        region.define_concert(&concert, definition.clone()).await?;
        let fill = GeneratorLimits {
            address: region.public(),
            connections: options.connections,
            requests_max: u64::from(shape.tickets / 2),
            time_max: FILL_TIME_MAX,
        };
        let users = BenchUsers::new(region.ring()?, region.name(), 0);
        let joins = JoinRequests::new(users, &concert, region.public().to_string());
        run_generator(fill, Arc::new(joins.in_parties())).await?;
    }
    Ok(())
}

/// A hall with rows of 8 to 26 seats.
fn map_of(seats: u32) -> Result<SeatMap> {
    let (mut blocks, mut missing) = (Vec::new(), seats);
    while missing > 0 {
        let row = blocks.len() as u32 + 1;
        let length = (8 + row * 7 % 19).min(missing);
        let names = (1..=length).map(|seat| seat.to_string()).collect();
        blocks.push(SeatBlock::new(String::new(), row.to_string(), names, &[]));
        missing -= length;
    }
    Ok(SeatMap::new(&SeatPlan::new(blocks))?)
}
