//! `bench draw`: time to seal the list of a large draw and to serve its winners, compared with the
//! time that its entries took; and the entry of people with accounts during a flood of guests.
//!
//! The bench closes the entry in the database as soon as its last join is answered.

use super::bench_region::BenchRegion;
use super::report::BenchResult;
use super::{BenchOptions, FILL_TIME_MAX, print_round};
use anyhow::{Result, ensure};
use load::bench_requests::{BenchUsers, JoinRequests};
use load::generator::{GeneratorLimits, run_generator};
use local::StateWait;
use region_api::Timestamp;
use region_api::draw::{round_at, time_of_round};
use serde_json::json;
use std::sync::Arc;
use std::time::{Duration, Instant, SystemTime};
use tokio_postgres::Client;

const CONCERT: &str = "bench";
const ROLES: [&str; 3] = ["intake", "allocator", "recycler"];
/// People with accounts who enter during the flood, and the connections that they share.
const PEOPLE: u64 = 1_000;
const PEOPLE_AT_ONCE: usize = 10;
/// From the close to the draw: the goal for the seal of a million entries.
const SEAL_TIME: Duration = Duration::from_mins(1);
/// Time limit for each step of the draw.
const STEP_TIME_MAX: Duration = Duration::from_mins(10);

/// Runs the bench.
pub async fn run(options: &BenchOptions) -> Result<Vec<BenchResult>> {
    let (mut sealed, mut served) = (Vec::new(), Vec::new());
    for round in 0..options.rounds {
        let region = start_draw(options, true).await?;
        let users = BenchUsers::new(region.ring()?, region.name(), 0);
        let joins = Arc::new(JoinRequests::new(users, CONCERT, region.public().to_string()));
        let entering_s = run_generator(crowd(&region, options), joins).await?.elapsed.as_secs_f64();

        let sql = region.sql().await?;
        let closed = Instant::now();
        let round_at = close_and_seal(&sql, options.requests).await?;
        let sealing_s = closed.elapsed().as_secs_f64();
        wait_for(&sql, "SELECT state = 'done' FROM draw").await?;
        let holds = sql.query_one("SELECT count(*), max(held_at) FROM reservation", &[]).await?;
        let (held, winners) = (holds.get::<_, i64>(0) as u64, options.tickets / 2 * 2);
        ensure!(held == winners.min(options.requests), "{held} holds for {winners} tickets");

        let last_hold = Timestamp::from_datetime(holds.get(1));
        let serving_s = last_hold.ms().saturating_sub(round_at.ms()) as f64 / 1e3;
        print_round(round, sealing_s, entering_s, serving_s);
        sealed.push((sealing_s, entering_s));
        served.push((serving_s, entering_s));
    }
    let p99_ms = enter_during_flood(options).await?;
    Ok(vec![
        BenchResult::with_baseline("draw", format!("{} sealed", options.requests), "s", &sealed),
        BenchResult::with_baseline("draw", "from the beacon to the last hold", "s", &served),
        BenchResult::without_baseline("draw", "p99 of accounts among refused guests", p99_ms, "ms"),
    ])
}

/// Returns the p99 of the people's joins in milliseconds. Only they may be in the list.
async fn enter_during_flood(options: &BenchOptions) -> Result<f64> {
    let region = start_draw(options, false).await?;
    let (guests, host) = (BenchUsers::new(region.ring()?, region.name(), 0), region.public());
    let people = JoinRequests::new(guests.clone().with_accounts(), CONCERT, host.to_string());
    let flood = JoinRequests::new(guests, CONCERT, host.to_string()).forbidden();
    let all = crowd(&region, options);
    let few = GeneratorLimits { connections: PEOPLE_AT_ONCE, requests_max: PEOPLE, ..all };
    let (flood, entered) = tokio::try_join!(
        run_generator(all, Arc::new(flood)),
        run_generator(few, Arc::new(people))
    )?;
    ensure!(entered.elapsed < flood.elapsed, "the flood ended too early; raise --requests");

    close_and_seal(&region.sql().await?, PEOPLE).await?;
    Ok(entered.latency_us.value_at_quantile(0.99) as f64 / 1e3)
}

/// Starts a region with a draw whose entry is open.
async fn start_draw(options: &BenchOptions, guests: bool) -> Result<BenchRegion> {
    let region = BenchRegion::start(&ROLES, options).await?;
    let now = Timestamp::from_datetime(SystemTime::now().into());
    let price = json!({ "amount": 1000, "currency": "EUR" });
    let tier = |name: &str| json!({ "tier": name, "price": price, "total": options.tickets / 2 });
    let definition = json!({
        "sale_opens_at": now.plus_ms(FILL_TIME_MAX.as_millis() as u64),
        "draw": { "entry_opens_at": now },
        "guests": guests,
        "tiers": [tier("A"), tier("B")],
    });
    region.define_concert(CONCERT, definition).await?;
    wait_for(&region.sql().await?, "SELECT EXISTS (SELECT FROM queue_generation)").await?;
    Ok(region)
}

fn crowd(region: &BenchRegion, options: &BenchOptions) -> GeneratorLimits {
    GeneratorLimits {
        address: region.public(),
        connections: options.connections,
        requests_max: options.requests,
        time_max: FILL_TIME_MAX,
    }
}

/// Closes the entry, and waits for a list of so many entries. Returns the time of the round.
async fn close_and_seal(sql: &Client, entries: u64) -> Result<Timestamp> {
    let closes_at = Timestamp::from_datetime(SystemTime::now().into()).plus_ms(1);
    let draw_at = closes_at.plus_ms(SEAL_TIME.as_millis() as u64);
    let close =
        "UPDATE concert SET draw = draw || $1, sale_opens_at = now(), version = version + 1";
    sql.execute(close, &[&json!({ "entry_closes_at": closes_at, "draw_at": draw_at })]).await?;

    wait_for(sql, "SELECT EXISTS (SELECT FROM draw_list)").await?;
    let listed = sql.query_one("SELECT entries FROM draw_list", &[]).await?.get::<_, i64>(0) as u64;
    ensure!(listed == entries, "{entries} entries were accepted, but the list has {listed}");
    Ok(time_of_round(round_at(draw_at)))
}

async fn wait_for(sql: &Client, condition: &str) -> Result<()> {
    let holds = || async { Ok(sql.query_one(condition, &[]).await?.get(0)) };
    StateWait::at_most(STEP_TIME_MAX).every_ms(50).until(condition, holds).await
}
