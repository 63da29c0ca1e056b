//! `bench allocate`: decisions per second of the allocator, compared with two simpler programs that
//! write the same rows.
//!
//! * One row lock per order: eight connections, one transaction per order, as most shops do it.
//!   Each locks the quota row, reads the buyer's other reservations as the allocator does, and
//!   writes. Measured again without that read.
//! * Hand-written batches: one connection that copies batches of 2,000 generated rows, without a
//!   queue and without decisions.
//!
//! All use the same database server, one after another, each with a concert of its own.

use super::bench_region::BenchRegion;
use super::report::{BenchLimit, BenchResult};
use super::{BenchOptions, FILL_TIME_MAX, print_round};
use anyhow::{Context, Result, ensure};
use load::bench_requests::{BenchUsers, JoinRequests};
use load::generator::{GeneratorLimits, run_generator};
use local::StateWait;
use serde_json::json;
use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering::Relaxed};
use std::time::{Duration, Instant};
use tokio_postgres::Client;
use uuid::Uuid;

/// Reservations per round, for the allocator and the hand-written batches.
const RESERVATIONS: u64 = 200_000;
/// Connections of the program with row locks.
const CONNECTIONS: usize = 8;
/// The longest train. Its trips have 15 legs on average.
const STOPS: usize = 45;
/// Time limit for the allocator.
const DECIDED_WITHIN: Duration = Duration::from_mins(2);

/// Runs the bench.
pub async fn run(options: &BenchOptions) -> Result<Vec<BenchResult>> {
    let mut by_lock = Vec::new();
    let mut by_bare_lock = Vec::new();
    let mut by_hand = Vec::new();
    for round in 0..options.rounds {
        let mut region = BenchRegion::start(&["intake"], options).await?;
        region.warm_up_log().await?;
        let joins = create_plain(&region).await?;
        let allocated = measure_allocator(&mut region, options, joins).await?;
        let batches = measure_batches(&region).await?;
        let locks = measure_row_locks(&region, options.time, true).await?;
        let bare = measure_row_locks(&region, options.time, false).await?;
        print_round(round, allocated, batches, locks);
        by_lock.push((allocated, locks));
        by_bare_lock.push((allocated, bare));
        by_hand.push((allocated, batches));
    }
    Ok(vec![
        BenchResult::with_baseline(
            "allocate",
            "decisions, beside one row lock per order",
            "1/s",
            &by_lock,
        ),
        BenchResult::with_baseline(
            "allocate",
            "decisions, beside one that looks up nothing",
            "1/s",
            &by_bare_lock,
        ),
        BenchResult::with_baseline(
            "allocate",
            "decisions, beside the same batch by hand",
            "1/s",
            &by_hand,
        ),
    ])
}

/// `bench allocate --train`. Each sale has a region of its own, and every buyer gets a hold.
pub(super) async fn run_with_train(options: &BenchOptions) -> Result<Vec<BenchResult>> {
    let mut rounds = Vec::new();
    for round in 0..options.rounds {
        let mut rates = Vec::new();
        for is_train in [true, false] {
            let mut region = BenchRegion::start(&["intake"], options).await?;
            region.warm_up_log().await?;
            let joins =
                if is_train { create_train(&region).await? } else { create_plain(&region).await? };
            rates.push(measure_allocator(&mut region, options, joins).await?);
        }
        print_round(round, rates[0], rates[1], rates[0] / rates[1]);
        rounds.push((rates[0], rates[1]));
    }
    let name = "decisions of a train, beside a plain concert";
    let result = BenchResult::with_baseline("allocate", name, "1/s", &rounds);
    Ok(vec![result.with_limit(BenchLimit::AtLeast(0.2))])
}

async fn create_plain(region: &BenchRegion) -> Result<JoinRequests> {
    joins_of(region, &region.create_concert("bench", RESERVATIONS * 2, "30m").await?)
}

/// The buyers ask for each trip equally often.
async fn create_train(region: &BenchRegion) -> Result<JoinRequests> {
    let stops = Vec::from_iter((1..=STOPS).map(|number| format!("Stop {number}")));
    let price = json!({"amount": 1000, "currency": "EUR"});
    let class = json!({"class": "A", "price": price, "total": RESERVATIONS * 2});
    let train = json!({"hold_ms": 1_800_000, "stops": stops, "classes": [class]});
    region.define_concert("bench", train).await?;

    let trips_from = |from: usize| (from + 1..=STOPS).map(move |to| format!("A-{from}-{to}"));
    Ok(joins_of(region, "bench")?.for_tiers(&Vec::from_iter((1..STOPS).flat_map(trips_from))))
}

fn joins_of(region: &BenchRegion, concert: &str) -> Result<JoinRequests> {
    let users = BenchUsers::new(region.ring()?, region.name(), 0);
    Ok(JoinRequests::new(users, concert, region.public().to_string()))
}

/// Fills a queue, then starts the allocator. Measures from its first batch to its last.
async fn measure_allocator(
    region: &mut BenchRegion,
    options: &BenchOptions,
    joins: JoinRequests,
) -> Result<f64> {
    let fill = GeneratorLimits {
        address: region.public(),
        connections: options.connections,
        requests_max: RESERVATIONS,
        time_max: FILL_TIME_MAX,
    };
    run_generator(fill, Arc::new(joins)).await?;
    region.restart_node(&["allocator"]).await?;
    let sql = region.sql().await?;
    let decided = async || -> Result<i64> {
        let row = sql
            .query_one("SELECT coalesce(sum(cursor_seq), 0)::bigint FROM queue_generation", &[])
            .await?;
        Ok(row.get(0))
    };
    // Polls rarely, because each query takes processor time from the allocator.
    let wait = StateWait::at_most(DECIDED_WITHIN).every_ms(20);
    let mut first = None;
    loop {
        let now = decided().await?;
        if now > 0 && first.is_none() {
            first = Some((Instant::now(), now));
        }
        if let (true, Some((since, before))) = (now as u64 >= RESERVATIONS, first) {
            let rate = (now - before) as f64 / since.elapsed().as_secs_f64();
            return Ok(rate);
        }
        ensure!(wait.pause().await, "decided {now} of {RESERVATIONS} in {DECIDED_WITHIN:?}");
    }
}

/// Creates a concert for a baseline, with one tier.
async fn create_baseline_concert(sql: &Client, name: &str) -> Result<i32> {
    let row = sql
        .query_one(
            "INSERT INTO concert (concert, title, venue, sale_opens_at, hold_ms, max_per_order, \
             max_per_person, shards) VALUES ($1, 'baseline', '', now(), 600000, 4, 4, 1) \
             RETURNING concert_id",
            &[&name],
        )
        .await?;
    let concert: i32 = row.get(0);
    sql.execute(
        "INSERT INTO tier (concert_id, tier, name, title, price_amount, price_currency) VALUES \
         ($1, 0, 'A', 'A', 1, 'EUR')",
        &[&concert],
    )
    .await?;
    sql.execute("INSERT INTO concert_lock (concert_id) VALUES ($1)", &[&concert]).await?;
    sql.execute(
        "INSERT INTO quota (concert_id, tier, granted) VALUES ($1, 0, 1000000000)",
        &[&concert],
    )
    .await?;
    Ok(concert)
}

async fn measure_row_locks(region: &BenchRegion, time: Duration, looks_up: bool) -> Result<f64> {
    let name = if looks_up { "by-lock" } else { "by-bare-lock" };
    let concert = create_baseline_concert(&region.sql().await?, name).await?;
    let next = Arc::new(AtomicI64::new(1));
    let started = Instant::now();
    let mut tasks = Vec::new();
    for _ in 0..CONNECTIONS {
        let mut sql = region.sql().await?;
        let next = Arc::clone(&next);
        tasks.push(tokio::spawn(async move {
            let lock = sql
                .prepare(
                    "UPDATE quota SET held_in = held_in + 1 WHERE concert_id = $1 AND tier = 0 \
                     AND granted > held_in",
                )
                .await?;
            let owned = sql.prepare(OWNED_BY_ONE).await?;
            let insert = sql.prepare(INSERT_ONE).await?;
            let ledger = sql
                .prepare(
                    "INSERT INTO ledger (concert_id, commit_seq, kind, tier, entry, tickets)
                     VALUES ($1, 1, 'hold', 0, $2, 1)",
                )
                .await?;
            while started.elapsed() < time {
                let entry = next.fetch_add(1, Relaxed);
                let order = sql.transaction().await?;
                order.execute(&lock, &[&concert]).await?;
                let user = Uuid::new_v4();
                if looks_up {
                    order.query_one(&owned, &[&concert, &user]).await?;
                }
                order.execute(&insert, &[&concert, &entry, &user, &Uuid::new_v4()]).await?;
                order.execute(&ledger, &[&concert, &entry]).await?;
                order.commit().await?;
            }
            anyhow::Ok(())
        }));
    }
    for task in tasks {
        task.await.context("a connection's task panicked")??;
    }
    Ok((next.load(Relaxed) - 1) as f64 / started.elapsed().as_secs_f64())
}

const OWNED_BY_ONE: &str = "SELECT coalesce(sum(quantity), 0) FROM reservation \
     WHERE concert_id = $1 AND user_hash = $2 AND state IN ('held', 'expiring', 'sold')";

const INSERT_ONE: &str = "INSERT INTO reservation \
     (concert_id, entry, user_hash, request_id, arrival_ms, state, tier, quantity, amount, \
     held_at, hold_expires_at, commit_seq) \
     VALUES ($1, $2, $3, $4, 0, 'held', 0, 1, 1, now(), now() + interval '10 minutes', 1)";

async fn measure_batches(region: &BenchRegion) -> Result<f64> {
    let sql = region.sql().await?;
    let concert = create_baseline_concert(&sql, "by-hand").await?;
    load::sql_batches::write_batches(sql, concert, RESERVATIONS as i64).await
}
